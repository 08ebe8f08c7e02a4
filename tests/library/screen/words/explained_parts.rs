//! What the lab shows when a column of the table or a step is explained.

use crate::screen::driver::press;
use crate::screen::harness::{app, screen, session};
use synod::i18n::Language;

const SIZE: (u16, u16) = (80, 24);
const ONE_WRITE: [&str; 4] = ["timeout n1", "settle", "write n1 x=1", "settle"];

#[test]
fn the_table_shows_the_column_that_it_explains() {
    let mut app = app(session("raft", &[], &ONE_WRITE), Language::En);
    app.screens.lab_mut().unwrap().panes.has_timeline = false;
    screen(&mut app, SIZE);
    press(&mut app, "tab tab");

    let mut explained = Vec::new();
    for _ in 0..8 {
        let text = screen(&mut app, SIZE);
        for name in ["timeout", "nextIndex", "matchIndex"] {
            if text.contains(&format!(" {name}:")) {
                let headings = text.lines().find(|row| row.contains("  index 1")).unwrap();
                assert!(headings.contains(name), "{text}");
                explained.push(name);
            }
        }
        press(&mut app, "↓");
    }
    assert_eq!(explained.len(), 3, "{explained:?}");
}

#[test]
fn the_explanation_of_a_step_begins_with_its_event() {
    let mut app = app(session("raft", &[], &["timeout n1", "deliver n1>n2", "deliver n1>n3"]), Language::En);
    screen(&mut app, SIZE);
    press(&mut app, "s ↑ w");

    let text = screen(&mut app, SIZE);
    let position = |part| text.find(part).unwrap_or_else(|| panic!("no `{part}` in\n{text}"));
    assert!(position("receives RequestVote") < position("moves to term 1"), "{text}");
}
