//! The keys in the lab's footer, and the answer to a key that does nothing.

use crate::common::tier::{Thin, sample};
use crate::screen::course::missions;
use crate::screen::driver::press;
use crate::screen::harness::{
    App, NARROW, WIDE, home_lab, lab, screen, screen_buffer, screen_prose, until_quiet,
};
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
        let mut app = home_lab(entry.profile.name, "");
        let shown = screen(&mut app, NARROW);
        let footer = shown.lines().last().unwrap();
        for key in ["→ phase", "space step", "u undo", "1-5 node", "k kill n", " x ", "? help"] {
            assert!(footer.contains(key), "{key}: {footer}");
        }
        assert!(footer.contains(if entry.profile.name == "paxos" { "c propose" } else { "c write" }));
    }
}

/// The column of a key of one character in the footer.
fn column_of(key: &str, footer: &[String]) -> Option<usize> {
    footer.windows(3).position(|cells| cells == [" ", key, " "])
}

pub fn footer_cells(app: &App, (columns, rows): (u16, u16)) -> Vec<String> {
    let buffer = screen_buffer(app, (columns, rows));
    (0..columns).map(|x| buffer[(x, rows - 1)].symbol().into()).collect()
}

#[test]
fn the_keys_of_the_footer_move_only_to_make_room_for_restarting() {
    for entry in sample(PROTOCOLS, 2).thin(2) {
        let mut app = home_lab(entry.profile.name, "");
        let mut columns = BTreeMap::new();
        for keys in ["", "→ →", "space", "k", "2", "r", "x [in the minority]", "p", "p", "a", "esc", "u"]
        {
            press(&mut app, keys);
            for language in [Language::Zh, Language::En] {
                app.language = language;
                for size in [(40, 12), NARROW, (120, 30)].thin(2) {
                    let footer = footer_cells(&app, size);
                    assert!(column_of("u", &footer).is_some() || size.0 < 80, "{}", footer.concat());

                    let has_both =
                        column_of("k", &footer).zip(column_of("r", &footer)).is_some_and(|(k, r)| k < r);
                    for key in ["→", "u", "c", "x", "i", "b", "w", "?"] {
                        // Beside `r`, the keys after `k` may have other columns, and at 120 columns only `?`. In Chinese,
                        // the victim's name also takes some room from `→`.
                        let moving: &[&str] =
                            if language == Language::Zh { &["u", "c", "x"] } else { &["c", "x"] };
                        let is_squeezed =
                            has_both && (key == "?" || (size == NARROW && moving.contains(&key)));
                        // At 80 columns, `c propose` leaves `k` no spare room for the longer `r` that replaces it.
                        let is_pushed = footer.concat().contains("c propose")
                            && size == NARROW
                            && column_of("r", &footer).is_some()
                            && ["c", "x", "?"].contains(&key);
                        // At 40 columns, `space` gives way to `r`.
                        if key == "u" && !footer.concat().contains("space") {
                            assert!(size.0 == 40 && column_of("r", &footer).is_some(), "{}", footer.concat());
                            continue;
                        }
                        let Some(column) = column_of(key, &footer) else { continue };
                        let first = *columns
                            .entry((language.code(), size, key, is_squeezed, is_pushed))
                            .or_insert(column);
                        assert_eq!(column, first, "{key} after {keys:?}: {}", footer.concat());
                    }
                }
            }
        }
    }
}

#[test]
fn the_ascii_footer_has_the_same_keys() {
    let mut app = home_lab("paxos", "");
    app.theme = Theme::new(ThemeName::Dark, ColorDepth::None, true);
    let footer = footer_cells(&app, NARROW).concat();
    assert!(footer.starts_with("-> phase") && footer.contains("x network"), "{footer}");
}

#[test]
fn the_footer_does_not_say_that_the_network_menu_heals() {
    let mut app = home_lab("raft", "`:isolate n1` enter");
    let shown = screen_prose(&mut app, WIDE);
    assert!(shown.contains("x network") && !shown.contains("x heal"), "{shown}");
}

#[test]
fn the_footer_names_the_selected_node() {
    for (keys, expected) in [("3", "k kill n3"), ("3 k", "r restart n3")] {
        let footer = footer_cells(&home_lab("raft", keys), NARROW).concat();
        assert!(footer.contains(expected) && footer.contains("x network"), "{footer}");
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
        assert_footer_has(&mut app, &[80], &["→", "space", "u", "1-5", "k", "c", "r", "?"]);
        assert_footer_has(&mut app, &[99, 100, 120], &["→", "space", "u", "1-5", "k", "c", "x", "r", "?"]);
        assert_footer_has(&mut app, &[60, 70], &["1-5", "r", "?"]);
        press(&mut app, "p");
        assert_footer_has(&mut app, &[80, 100, 120], &["1-5", "p", "r", "?"]);
    }
}

#[test]
fn in_a_mission_the_restart_leaves_the_hint_and_the_digits() {
    let mut app = missions::open("stop-writes", Language::En);
    press(&mut app, "2 k 1");
    let digits = format!("1-{}", lab(&app).run.facts().nodes.len());
    assert_footer_has(&mut app, &[80, 100, 120], &[&digits, "r", "H", "?"]);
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
fn the_offer_of_a_hint_leaves_the_restart() {
    for keys in ["→*3 1 k 2 k 4 k", "→*3 1 k 2 k 4 k 3"].thin(2) {
        let mut app = missions::open("stop-writes", Language::En);
        press(&mut app, keys);
        ask_for_offer(&mut app);
        until_quiet(&mut app);
        assert_footer_has(&mut app, &[80, 100, 120], &["1-5", "r", "enter", "H", "?"]);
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
