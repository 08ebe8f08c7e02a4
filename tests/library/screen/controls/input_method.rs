//! Keys that an input method has changed.

use crate::screen::harness::{app, lab, screen, session};
use synod::i18n::Language;
use synod::tui::terminal::KeyCode;

#[test]
fn a_full_width_colon_opens_the_prompt_and_typed_text_keeps_its_characters() {
    let mut app = app(session("paxos", &[], &[]), Language::En);
    for line in ["：crash Ｎ１", "：request n2 你好，世界"] {
        for code in line.chars().map(KeyCode::Char).chain([KeyCode::Enter]) {
            app.key(code.into());
        }
    }
    let script = lab(&app).run.session().script();
    assert!(script.contains("crash n1\n") && script.contains("request n2 你好，世界\n"), "{script}");
    app.key(KeyCode::Char('к').into());
    assert!(screen(&mut app, (120, 36)).contains("Switch the input method"));
}
