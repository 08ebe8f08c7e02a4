//! Every text field scrolls to its cursor, and a pasted line break joins nothing.

use super::contexts::{after, play};
use crate::common::tier::Thin;
use crate::screen::course::lesson::{NORMAL, screen};
use crate::screen::harness::render;
use synod::i18n::Language;
use synod::tui::app::{State, touch, update};

const SEARCHES: [&str; 4] = ["/", "↓ ↓ enter f", "↓ ↓ enter b /", "↓ ↓ enter /"];
const OTHER_FIELDS: [&str; 3] = ["↓ ↓ enter :", "↓ ↓ enter c", "↓ ↓ enter N [given logs]"];

fn typed(state: &State) -> String {
    touch::panel(state).input.unwrap()
}

/// The text of the cursor's row before the cursor, and from there on.
fn around_cursor(state: &mut State) -> (String, String) {
    let buffer = render(state);
    let (x, y) = state.hit_map.text_cursor.unwrap();
    assert!(x < buffer.area.width);

    let text = |columns: std::ops::Range<u16>| columns.map(|x| buffer[(x, y)].symbol().trim()).collect();
    (text(0..x), text(x..buffer.area.width))
}

#[test]
fn every_field_scrolls_to_its_cursor() {
    for (index, keys) in SEARCHES.into_iter().chain(OTHER_FIELDS).enumerate().thin(3) {
        let (language, filler) = if index % 2 == 0 { (Language::En, "x") } else { (Language::Zh, "长") };
        let mut state = after(keys, language);
        update::paste(&mut state, &format!("AB{}YZ", filler.repeat(130)));

        for size in [(40, 12), NORMAL, (120, 36)] {
            state.size = size;
            let (before, _) = around_cursor(&mut state);
            assert!(before.ends_with("YZ") && before.contains('…'), "{keys} {size:?}: {before}");

            play(&mut state, "ctrl-a");
            let (_, after) = around_cursor(&mut state);
            assert!(after.starts_with("AB") && after.contains('…'), "{keys} {size:?}: {after}");
            play(&mut state, "ctrl-e");
        }
    }
}

#[test]
fn a_line_break_in_a_search_becomes_a_space() {
    for keys in SEARCHES {
        let mut state = after(keys, Language::En);
        update::paste(&mut state, "split\nvote\r\nin\rraft");
        assert_eq!(typed(&state), "split vote in raft", "{keys}");
    }
}

#[test]
fn a_request_keeps_the_first_line_and_says_so() {
    for language in Language::all() {
        for (pasted, is_cut) in [("a=1\nb=2", true), ("\r\na=1\r\nb=2\r\n", true), ("a=1\n", false)] {
            let mut state = after("↓ ↓ enter c", language);
            update::paste(&mut state, pasted);

            let says_so =
                screen(&mut state, NORMAL).concat().contains(language.catalog().get("prompt.first-line"));
            assert_eq!((typed(&state).as_str(), says_so), ("a=1", is_cut), "{pasted:?}");
        }
    }
}

#[test]
fn ctrl_n_moves_in_the_suggestions_of_a_command_and_ctrl_p_also_recalls_one() {
    let with_tab = after("↓ ↓ enter `:re` tab", Language::En);
    let mut state = after("↓ ↓ enter `:kill n2` enter `:re` ctrl-n ctrl-n ctrl-p", Language::En);
    assert_eq!(typed(&state), typed(&with_tab));

    play(&mut state, "esc : ctrl-p");
    assert_eq!(typed(&state), "kill n2");
}
