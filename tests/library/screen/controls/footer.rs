//! The keys in the lab's footer, and the answer to a key that does nothing.

use crate::common::tier::{Thin, sample};
use crate::screen::course::missions;
use crate::screen::driver::press;
use crate::screen::harness::{
    App, NARROW, WIDE, home_lab, lab, narrow_screen, screen, screen_buffer, screen_prose, until_quiet,
};
use crate::screen::walk::steadiness::key_columns;
use std::collections::BTreeMap;
use synod::catalog::PROTOCOLS;
use synod::i18n::Language;
use synod::tui::lab::Notice;
use synod::tui::theme::{ColorDepth, Theme, ThemeName};

#[test]
fn a_key_that_is_ignored_gets_a_visible_answer() {
    for size in [(40, 12), NARROW, (120, 36)] {
        for keys in ["Z", "N Z", "N →", "x 9", "w Z", "x [Single links] Z", "x a"] {
            let shown = screen(&mut home_lab("raft", keys), size);
            assert!(
                shown.contains(if keys == "x a" { "No link is cut" } else { "does nothing" }),
                "{keys}\n{shown}"
            );
        }
    }
}

#[test]
fn the_footer_has_the_main_keys_at_eighty_columns() {
    for entry in PROTOCOLS {
        let footer = footer_cells(&home_lab(entry.profile.name, "1"), NARROW).concat();
        let request = if entry.profile.name == "paxos" { "propose" } else { "write" };
        let keys = format!(" → phase  1-5 node  k kill n1  r restart  c {request}  u undo  p play");
        assert_eq!(footer, format!("{keys:74}? help"));
    }
}

pub fn footer_cells(app: &App, (columns, rows): (u16, u16)) -> Vec<String> {
    let buffer = screen_buffer(app, (columns, rows));
    (0..columns).map(|x| buffer[(x, rows - 1)].symbol().into()).collect()
}

#[test]
fn no_key_of_the_footer_moves_at_any_width() {
    for entry in sample(PROTOCOLS, 2).thin(2) {
        let mut app = home_lab(entry.profile.name, "");
        let mut first_keys = BTreeMap::new();
        for keys in ["", "→ →", "space", "k", "2", "r", "x [in the minority]", "p", "k", "p", "i", "esc", "u"]
        {
            press(&mut app, keys);
            for language in [Language::Zh, Language::En] {
                app.language = language;
                for size in [(40, 12), NARROW, (120, 30), (260, 50)].thin(2) {
                    let footer = screen(&mut app, size).lines().last().unwrap().to_string();
                    let first = first_keys.entry((language.code(), size)).or_insert(key_columns(&footer));
                    assert_eq!(key_columns(&footer), *first, "after {keys:?}: {footer}");
                }
            }
        }
    }
}

#[test]
fn a_key_that_is_impossible_is_dimmed() {
    for (keys, dimmed) in [("", "r u"), ("→", "r"), ("→ k", "c"), ("→ k k", "k c")] {
        let mut app = home_lab("raft", keys);
        let footer = narrow_screen(&mut app).lines().last().unwrap().to_string();
        let buffer = screen_buffer(&app, NARROW);
        let is_dim = |column: usize| Some(buffer[(column as u16, NARROW.1 - 1)].fg) == app.theme.dim.fg;
        let found: Vec<_> =
            key_columns(&footer).into_iter().filter(|(_, x)| is_dim(*x)).map(|(key, _)| key).collect();
        assert_eq!(found.join(" "), dimmed, "{keys}");
    }
}

#[test]
fn the_ascii_footer_has_the_same_keys() {
    let mut app = home_lab("paxos", "");
    app.theme = Theme::new(ThemeName::Dark, ColorDepth::None, true);
    let footer = footer_cells(&app, NARROW).concat();
    assert!(footer.starts_with(" -> phase") && footer.contains("p play"), "{footer}");
}

#[test]
fn the_footer_does_not_say_that_the_network_menu_heals() {
    let mut app = home_lab("raft", "`:isolate n1` enter");
    let shown = screen_prose(&mut app, WIDE);
    assert!(shown.contains("x network") && !shown.contains("x heal"), "{shown}");
}

#[test]
fn the_footer_names_the_selected_node() {
    for (keys, expected) in [("3", "k kill n3"), ("3 k", "k kill n3"), ("→ k", "k discard")] {
        let footer = footer_cells(&home_lab("raft", keys), NARROW).concat();
        assert!(footer.contains(expected), "{footer}");
    }
}

#[test]
fn below_a_menu_the_footer_names_its_keys_on_every_screen() {
    for size in [NARROW, WIDE, (200, 50)] {
        for keys in ["x", "f"] {
            let footer = footer_cells(&home_lab("raft", keys), size).concat();
            assert!(footer.contains("enter confirm") && !footer.contains("kill"), "{footer}");
        }
    }
}

/// Asserts that the footer has these keys in both languages, at each of these widths.
#[track_caller]
fn assert_footer_has(app: &mut App, widths: &[u16], keys: &[&str]) {
    for language in [Language::En, Language::Zh] {
        app.language = language;
        for columns in widths {
            let footer = footer_cells(app, (*columns, 24)).concat();
            let words: Vec<&str> = footer.split_whitespace().collect();
            assert!(keys.iter().all(|key| words.contains(key)), "{keys:?} at {columns}: {footer}");
        }
    }
}

#[test]
fn the_footer_offers_a_restart_while_any_node_is_down() {
    for (protocol, keys) in [("raft", "→*4 k →*3"), ("paxos", "→ 1 k 4")].thin(2) {
        let mut app = home_lab(protocol, keys);
        assert_footer_has(&mut app, &[80], &["→", "u", "1-5", "k", "c", "r", "?"]);
        assert_footer_has(&mut app, &[100, 120], &["→", "space", "u", "1-5", "k", "c", "x", "r", "?"]);
        assert_footer_has(&mut app, &[60, 70], &["1-5", "r", "?"]);
        press(&mut app, "p");
        assert_footer_has(&mut app, &[80, 100, 120], &["1-5", "p", "r", "?"]);
    }
}

#[test]
fn a_mission_has_the_hint_and_the_digits() {
    let mut app = missions::open("stop-writes", Language::En);
    press(&mut app, "2 k 1");
    let digits = format!("1-{}", lab(&app).run.facts().nodes.len());
    assert_footer_has(&mut app, &[80], &[&digits, "H", "?"]);
    assert_footer_has(&mut app, &[120], &[&digits, "r", "H", "?"]);
}

/// Asks for hints until one offers to play a move.
fn ask_for_offer(app: &mut App) {
    /// More than the written hints of any goal.
    const MAX_HINTS: usize = 10;

    for _ in 0..MAX_HINTS {
        press(app, "H");
        if matches!(lab(app).notice, Some(Notice::HintOffer(_))) {
            return;
        }
    }
    panic!("no hint makes an offer:\n{}", screen(app, NARROW));
}

#[test]
#[should_panic(expected = "no hint makes an offer")]
fn asking_for_an_offer_fails_where_there_is_none() {
    ask_for_offer(&mut home_lab("raft", ""));
}

#[test]
fn the_victim_keeps_its_name_beside_the_restart() {
    for (protocol, keys) in
        [("raft", "→*4 k →*3"), ("paxos", "→ 1 k 4"), ("two-phase-commit", "2 k 3")].thin(3)
    {
        let mut app = home_lab(protocol, keys);
        let victim = lab(&app).selection.node;
        for is_ascii in [false, true] {
            app.theme = Theme::new(ThemeName::Dark, ColorDepth::None, is_ascii);
            assert_footer_has(&mut app, &[80, 90, 100, 120], &["k", victim.name(), "c", "r", "?"]);
        }
    }
}

#[test]
fn the_offer_of_a_hint_names_its_keys_and_leaves_the_footer() {
    for keys in ["→*3 1 k 2 k 4 k", "→*3 1 k 2 k 4 k 3"].thin(2) {
        let mut app = missions::open("stop-writes", Language::En);
        press(&mut app, keys);
        let before = key_columns(&footer_cells(&app, NARROW).concat());
        ask_for_offer(&mut app);
        until_quiet(&mut app);
        assert!(narrow_screen(&mut app).contains("enter"));
        assert_eq!(key_columns(&footer_cells(&app, NARROW).concat()), before);
    }
}

#[test]
fn from_120_columns_the_footer_names_the_way_out() {
    for protocol in ["raft", "paxos"] {
        for keys in ["", "1 k", "1 k 2"] {
            assert_footer_has(&mut home_lab(protocol, keys), &[120, 130, 140, 200], &["w", "esc"]);
        }
        assert_footer_has(&mut home_lab(protocol, ""), &[120], &["p", "esc"]);
    }
}

#[test]
fn two_blanks_stand_before_every_key_at_every_width() {
    for (protocol, keys) in
        [("raft", ""), ("raft", "→*3 k →*3"), ("paxos", "→ 1 k 4"), ("raft", "→*3 k →*3 w enter")].thin(3)
    {
        let mut app = home_lab(protocol, keys);
        for language in [Language::En, Language::Zh] {
            app.language = language;
            for columns in [40, 50, 60, 70, 80, 90, 120] {
                let footer = footer_cells(&app, (columns, 24)).concat();
                for key in ["space", "u", "1-5", "k", "c", "x", "r", "esc", "?"] {
                    let padded = format!("{footer} ");
                    assert!(
                        !padded.contains(&format!(" {key} ")) || padded.contains(&format!("  {key} ")),
                        "{footer}"
                    );
                }
            }
        }
    }
}
