//! The lab's help.

use crate::screen::harness::{NARROW, home_lab, screen, screen_prose};
use synod::i18n::Language;
use synod::tui::lab::keys::help_lines;
use synod::tui::theme::{ColorDepth, Theme, ThemeName};

#[test]
fn the_first_page_of_the_help_has_every_key() {
    let mut app = home_lab("raft", "?");
    for (language, is_ascii) in [(Language::En, false), (Language::En, true), (Language::Zh, false)] {
        app.language = language;
        app.theme = Theme::new(ThemeName::Dark, ColorDepth::True, is_ascii);
        for size in [NARROW, (120, 30), (120, 36), (200, 55)] {
            let page = screen(&mut app, size);
            for line in help_lines() {
                let texts = [format!("{}-short", line.description_key), line.description_key];
                assert!(
                    texts.iter().any(|key| page.contains(app.catalog().get(key))),
                    "{}\n{page}",
                    line.key_label
                );
            }
        }
    }
}

#[test]
fn a_command_can_be_typed_while_the_help_is_open() {
    let mut app = home_lab("raft", "? `:kill n2` enter");
    assert!(app.screens.help_page().is_none());
    assert!(screen_prose(&mut app, NARROW).contains("n2 crashes"));
}

#[test]
fn the_help_begins_with_the_keys_of_a_beginner() {
    let first: Vec<&str> = help_lines().take(11).map(|line| line.key_label).collect();
    assert_eq!(first, ["→", "space", "u", "1-9", "k", "r", "c", "x", "i", "w", "esc"]);
}
