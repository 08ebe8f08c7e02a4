//! The text of a lesson keeps its place and continues on further pages, and a story puts clients into the picture.

use crate::common::tier::Thin;
use crate::screen::course::lesson::{NORMAL, home, lesson_after, screen};
use crate::screen::course::one_picture::turn_page;
use crate::screen::driver::press;
use crate::screen::harness::{assert_text_snapshot, render};
use ratatui::style::Modifier;
use std::collections::BTreeSet;
use std::sync::Arc;
use synod::i18n::Language;
use synod::teaching::lesson::Lesson;
use synod::tui::app::State;

const SHOP: &str = r#"
schema = 2
id = "shop"
chapter = "agree"
order = 9
level = "easy"
minutes = 1
languages = ["en"]
title.en = "A shop"
objective.en = "Count the stock."

[cluster]
protocol = "raft"
nodes = 3
start = ["timeout n1", "settle", "request n1 x=7", "settle", "request n1 x+=2", "settle"]
show = ["role", "store", "clients"]

[story]
value.en = "{} hats"

[[story.request]]
command = "x+=2"
client.en = "Ann"
text.en = "return two"

[[task]]
id = "count"
"#;

pub fn open_source(source: &str) -> State {
    let lesson = Arc::new(Lesson::parse(source.as_bytes()).unwrap());
    let mut state = State { reduced_motion: true, size: NORMAL, ..home(Language::En) };
    synod::tui::lesson::update::open(&mut state, lesson, Some(0)).unwrap();
    render(&mut state);
    state
}

fn after(state: &mut State, keys: &str) -> String {
    press(state, keys);
    screen(state, NORMAL).join("\n")
}

/// Twelve paragraphs of one row.
fn long_text() -> String {
    let paragraphs: Vec<String> = (1..=12).map(|number| format!("Paragraph {number}.")).collect();
    format!("text.en = {:?}\n", paragraphs.join("\n\n"))
}

#[test]
fn the_first_lesson_shows_clients_balances_and_the_order_of_commands() {
    for language in Language::all() {
        let seen = after(&mut lesson_after("one-server", 2, "3 space", language), "space");
        assert_text_snapshot(&format!("story-bank-80x24-{}", language.code()), &seen);
    }
}

#[test]
fn any_lesson_can_tell_a_story() {
    let seen = after(&mut open_source(&format!("{SHOP}text.en = 'Look.'")), "");
    for part in ["Ann: return two", "▼ confirmed", "9 hats", "x=7   x+=2"] {
        assert!(seen.contains(part), "{part}\n{seen}");
    }
    assert_eq!(seen.matches("x=7   x+=2").count(), 3, "{seen}");
}

#[test]
fn mistakes_in_a_story_are_reported() {
    for (right, wrong, error) in [("{} hats", "hats", "must contain"), ("client.en", "clint.en", "clint")] {
        let source = format!("{SHOP}text.en = 'Look.'").replace(right, wrong);
        let faults = Lesson::parse(source.as_bytes()).unwrap_err();
        assert!(faults[0].to_string().contains(error), "{}", faults[0]);
    }
}

#[test]
fn a_long_text_continues_below_the_same_picture() {
    let short = after(&mut open_source(&format!("{SHOP}text.en = 'Paragraph'")), "");
    let picture = short.split_once("Paragraph").unwrap().0;

    for key in ["space", "enter", "→", "pgdn"].thin(3) {
        let mut state = open_source(&format!("{SHOP}{}", long_text()));
        let [first, second] = ["", key].map(|keys| after(&mut state, keys));
        assert!(first.starts_with(picture) && second.starts_with(picture), "{first}\n{second}");
        assert_eq!(first.matches("Paragraph").count() + second.matches("Paragraph").count(), 12, "{key}");
        assert_eq!(after(&mut state, "←"), first);
    }
}

#[test]
fn a_digit_turns_to_the_question_with_all_its_options() {
    let options = "option = [{ id = 'a', holds = 'n1.up', text.en = 'It is up.' }, \
        { id = 'b', holds = 'not n1.up', text.en = 'It is down.', why.en = 'No.' }]";
    let text = long_text().replace("Paragraph 12.", r"One.\n\nTwo.\n\nThree.\n\nIs n1 up?");
    let mut state = open_source(&format!("{SHOP}kind = 'predict'\n{text}{options}"));

    let first = after(&mut state, "");
    assert!(first.contains("space more") && !first.contains("It is up."), "{first}");
    assert!(after(&mut state, "→ →").contains("It is up."));
    let last = after(&mut state, "← 2");
    assert!(
        ["Is n1 up?", "It is up.", "It is down.", "space answer"].iter().all(|part| last.contains(part)),
        "{last}"
    );
}

#[test]
fn only_the_key_phrase_of_a_text_a_caption_or_a_conclusion_is_bold() {
    let text = "'One **key** phrase.'";
    let mut state = open_source(&format!(
        "{SHOP}text.en = {text}\nso.en = {text}\nbeat = [{{ do = ['crash n3'], say.en = {text} }}]"
    ));
    for _ in 0..3 {
        let buffer = render(&mut state);
        let area = state.screens.lesson().unwrap().cached_layout.as_ref().unwrap().layout.text_area;
        let cells = (area.column..area.column + area.columns).map(|x| &buffer[(x, area.row)]);
        let bold: String =
            cells.filter(|cell| cell.modifier.contains(Modifier::BOLD)).map(|cell| cell.symbol()).collect();
        assert_eq!((buffer[(area.column, area.row)].symbol(), bold.as_str()), ("O", "key"));
        press(&mut state, "space");
    }
}

#[test]
fn the_text_begins_at_one_place_throughout_a_lesson() {
    for (id, size) in [("one-decides", NORMAL), ("quorum", NORMAL), ("raft-replicate", (120, 36))].thin(3) {
        let mut state = lesson_after(id, 0, "", Language::En);
        let mut places = BTreeSet::new();
        while turn_page(&mut state) {
            screen(&mut state, size);
            let layout = &state.screens.lesson().unwrap().cached_layout.as_ref().unwrap().layout;
            // A text without a picture begins at the top.
            if !layout.diagrams.is_empty() {
                places.insert((layout.text_area.column, layout.text_area.row));
            }
        }
        assert_eq!(places.len(), 1, "{id}: {places:?}");
    }
}
