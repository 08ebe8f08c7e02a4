//! Small parts of the screen: text input, colours, the clipboard.

use crossterm::event::{KeyCode, KeyEvent, KeyModifiers};
use ratatui::style::Color;
use synod::tui::terminal::clipboard_payload;
use synod::tui::theme::{ColorDepth, ThemeName};
use synod::tui::widgets::input::TextInput;

fn press(input: &mut TextInput, codes: &[KeyCode]) {
    for code in codes {
        input.handle_key(KeyEvent::new(*code, KeyModifiers::NONE));
    }
}

#[test]
fn typing_replaces_a_suggested_text() {
    for (codes, text) in [
        (&[KeyCode::Char('Y')][..], "Y"),
        (&[KeyCode::Backspace, KeyCode::Char('Z')], "Z"),
        (&[KeyCode::End, KeyCode::Char('0')], "x=10"),
    ] {
        let mut input = TextInput::with_placeholder("x=1");
        press(&mut input, codes);
        assert_eq!(input.text(), text);
        assert!(!input.is_placeholder());
    }
    let mut input = TextInput::with_placeholder("x=1");
    input.insert("pasted");
    assert_eq!(input.text(), "pasted");
}

#[test]
fn a_line_is_edited_at_its_cursor() {
    let mut input = TextInput::new("drop n1");
    press(
        &mut input,
        &[KeyCode::Home, KeyCode::Delete, KeyCode::Char('c'), KeyCode::End, KeyCode::Backspace],
    );
    assert_eq!(input.text(), "crop n");
    input.insert("领\u{7}导");
    assert_eq!(input.text(), "crop n领导");
    input.handle_key(KeyEvent::new(KeyCode::Char('w'), KeyModifiers::CONTROL));
    assert_eq!(input.text(), "crop ");
    input.handle_key(KeyEvent::new(KeyCode::Char('u'), KeyModifiers::CONTROL));
    assert_eq!(input.text(), "");
}

#[test]
fn a_word_ends_at_a_space_and_an_accent_belongs_to_its_letter() {
    let mut input = TextInput::new("cut n1>n2  cafe\u{301}!");
    press(&mut input, &[KeyCode::Left, KeyCode::Backspace]);
    assert_eq!(input.text(), "cut n1>n2  caf!");
    for rest in ["cut n1>n2  !", "cut !", "!", "!"] {
        input.handle_key(KeyEvent::new(KeyCode::Char('w'), KeyModifiers::CONTROL));
        assert_eq!((input.text().as_str(), input.byte_offset()), (rest, rest.len() - 1));
    }
}

#[test]
fn each_theme_is_complete_and_has_its_name() {
    let known = [ThemeName::Dark, ThemeName::Light, ThemeName::Contrast, ThemeName::Mono];
    assert_eq!(ThemeName::all().collect::<Vec<_>>(), known);
    for tone in known {
        assert_eq!(ThemeName::find(tone.name()), Some(tone));
        for depth in [ColorDepth::Sixteen, ColorDepth::Indexed, ColorDepth::True] {
            let palette = tone.palette(depth);
            assert_ne!(palette.text, palette.background);
            assert!(tone == ThemeName::Mono || palette.good != palette.bad, "{tone:?} {depth:?}");
        }
    }
    // On white, yellow and bright colours are hard to read; greys are the terminal's own text colour.
    let on_white = [Color::Red, Color::Green, Color::Cyan, Color::Blue, Color::Magenta];
    assert!(
        ThemeName::Light.palette(ColorDepth::Sixteen).terms.iter().all(|colour| on_white.contains(colour))
    );
    let light = synod::tui::theme::Theme::new(ThemeName::Light, ColorDepth::Sixteen, false);
    assert!((1..=5).all(|term| on_white.contains(&light.term_text(term).fg.unwrap())));
    assert_eq!(ThemeName::Mono.palette(ColorDepth::Sixteen).terms, [Color::Reset; 5]);
    assert_eq!(
        known.map(ThemeName::next),
        [ThemeName::Light, ThemeName::Contrast, ThemeName::Mono, ThemeName::Dark]
    );
}

#[test]
fn copying_writes_one_invisible_sequence() {
    for (text, coded) in [
        ("", ""),
        ("f", "Zg=="),
        ("fo", "Zm8="),
        ("step\nsettle\n", "c3RlcApzZXR0bGUK"),
        ("领导 ✓", "6aKG5a+8IOKckw=="),
        ("\u{1b}]52;c;!\u{7}", "G101MjtjOyEH"),
    ] {
        assert_eq!(clipboard_payload(text).unwrap(), format!("\u{1b}]52;c;{coded}\u{1b}\\"), "{text:?}");
    }
}

#[test]
fn a_copy_that_a_terminal_would_drop_is_refused() {
    let most = 74_991;
    assert!(clipboard_payload(&"x".repeat(most)).unwrap().len() <= 100_000);
    let said = clipboard_payload(&"x".repeat(most + 1)).unwrap_err();
    assert_eq!(said.key, "notice.copy-large");
    assert!(said.arguments.iter().all(|(_, value)| value.to_string().len() == 2), "{said:?}");
}
