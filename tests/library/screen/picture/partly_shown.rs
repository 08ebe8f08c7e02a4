//! What has room only in part says so, or is left out wholly.

use crate::screen::course::lesson::screen;
use crate::screen::course::lost_task;
use crate::screen::driver::press;
use crate::screen::harness::{NARROW, WIDE, render};
use crate::screen::picture::torn_text::{RAFT_WRITE, from_home};
use ratatui::style::Modifier;
use synod::i18n::Language;
use synod::tui::theme::{ColorDepth, Theme, ThemeName};

fn rows_after(keys: &str, size: (u16, u16)) -> Vec<String> {
    screen(&mut from_home(keys, size, Language::En), size)
}

#[test]
fn the_help_of_a_lesson_leaves_no_slivers_beside_it() {
    let mut state = lost_task::open("raft-log-repair", "save");
    press(&mut state, "?");
    let rows = screen(&mut state, NARROW);
    assert!(rows.iter().any(|row| row.starts_with("│ Keys")), "{}", rows.join("\n"));
}

#[test]
fn the_help_leaves_no_log_without_its_headings() {
    let shown = rows_after("↓ ↓ enter N [Log repair] → → ? ?", NARROW).join("\n");
    assert!(shown.contains("Marks of messages") && !shown.contains("t1 x=1"), "{shown}");
}

#[test]
fn a_table_of_the_inspected_nodes_says_that_there_are_others() {
    let rows = rows_after(&format!("{RAFT_WRITE} i"), NARROW);
    assert!(rows.iter().any(|row| row.starts_with(" …") && row.contains("index 1")), "{}", rows.join("\n"));
}

#[test]
fn a_preview_that_lacks_a_changed_line_says_so() {
    for (size, is_cut) in [((40, 12), true), (WIDE, false)] {
        let rows = rows_after("↓ ↓ enter b", size);
        let last_change = rows.iter().rfind(|row| row.contains('−')).unwrap();
        assert_eq!(last_change.contains('↓'), is_cut, "{}", rows.join("\n"));
    }
}

#[test]
fn a_result_that_has_lost_several_nodes_begins_with_an_ellipsis() {
    let shown = rows_after("↓ enter →*4 5 c enter →*3", (200, 50)).join("\n");
    assert!(shown.contains("… promise 1.n5 and report X"), "{shown}");
}

#[test]
fn a_folded_row_keeps_its_arrows_rather_than_its_values() {
    let shown =
        rows_after("↓ ↓ enter →*4 x [Slow down] c enter c `name=alexandria` enter →*5", (120, 30)).join("\n");
    assert!(shown.contains("● Append ×") && !shown.contains("n1 ·▷"), "{shown}");
}

#[test]
fn an_empty_form_shows_no_bare_command() {
    let rows = rows_after("↓ ↓ enter N [given logs]", WIDE);
    assert!(!rows.iter().any(|row| row.trim_matches(['│', ' ']) == "given"), "{}", rows.join("\n"));
}

#[test]
fn a_pane_is_as_long_as_the_menu_beside_it() {
    let rows = rows_after(&format!("{RAFT_WRITE} a `/`"), (100, 30));
    assert!(rows.iter().any(|row| row.contains("╯│")), "{}", rows.join("\n"));
}

#[test]
fn without_colors_the_field_for_a_request_differs_from_the_leader_below_it() {
    let mut state = from_home("↓ ↓ enter →*4 c", NARROW, Language::En);
    state.theme = Theme::new(ThemeName::Dark, ColorDepth::None, false);
    let buffer = render(&mut state);
    assert!(!buffer[state.hit_map.text_cursor.unwrap()].modifier.contains(Modifier::REVERSED));
}
