//! The texts of a touch screen name only what a phone has.
//!
//! The tests read every entry of the catalogs, every key that a lesson can name, and the screens that random taps reach.

use crate::common::random::Rng;
use crate::common::tier::{by_tier, in_parallel, sample};
use crate::screen::app::touch::{open, panel, picture, tap, text};
use std::collections::BTreeSet;
use std::time::Duration;
use synod::catalog::PROTOCOLS;
use synod::i18n::Language;
use synod::model::NodeId;
use synod::teaching::lesson::library::library;
use synod::teaching::lesson::markup::all_action_keys;
use synod::teaching::lesson::runner::Page;
use synod::tui::app::{State, update};
use synod::tui::home::missions;
use synod::tui::widgets::touch::text::{button_label, is_key, lab_button_label};
use synod::tui::widgets::touch::{Item, Look, Panel, ScreenKind};

/// The beginnings of the entries that a touch screen never shows.
#[rustfmt::skip]
const NOT_ON_A_PHONE: &[&str] = &[
    // The command line, its checks of a lesson, and the pages that it writes.
    "argument.", "topic.", "learn.", "course.retry-plain", "linearizable.", "check.", "mission.solves-itself", "skeleton.",
    "page.",
    // A terminal.
    "error.dumb", "error.lesson-terminal", "error.screen", "error.terminal", "notice.copy-large", "notice.how-to-quit",
    "help.mouse", "keys.mouse", "notice.mouse-",
    // The keys that a window lists, and the windows that have another form on a phone.
    "finder.keys-", "inspect.keys", "prompt.hint", "menu.form-about", "palette.none",
    // The answers to a key that does nothing.
    "exercise.lab-key", "exercise.no-enter", "exercise.start-mission", "notice.close-first", "notice.field-key",
    "notice.key-of-", "notice.menu-key", "notice.not-a-list", "notice.unknown-key",
];

/// The columns and rows of the picture.
const PHONE: (u16, u16) = (48, 22);
const TABLET: (u16, u16) = (110, 40);

const KEY_NAMES: [&str; 7] = ["enter", "esc", "space", "tab", "ctrl", "shift", "空格"];
const DESKTOP_THINGS: [&str; 11] = [
    "terminal",
    "mouse",
    "click",
    "footer",
    "bar under",
    "This key",
    "drop it on",
    "终端",
    "鼠标",
    "下方的横条",
    "拖到",
];

/// What a text names that a phone lacks.
fn missing_thing(text: &str) -> Option<String> {
    // The fact-checked tutorial has a term of its own.
    let text = &text.replace("log terminal", "").replace("日志终端", "");
    if let Some(thing) = DESKTOP_THINGS.into_iter().find(|thing| text.contains(thing)) {
        return Some(thing.into());
    }

    let words: Vec<&str> = text.split(|ch: char| ch.is_whitespace() || ",;.，；。".contains(ch)).collect();
    for pair in words.windows(2) {
        let is_pressed = ["Press", "press", "pressing"].contains(&pair[0]) || pair[0].ends_with('按');
        let is_key = pair[1].parse().is_ok_and(|ch: char| ch.is_ascii_graphic() || "←→↑↓".contains(ch));
        // As a verb, "enter" is about typing.
        let is_named =
            |word: &&str| KEY_NAMES.contains(word) && (is_pressed || !["enter", "shift"].contains(word));
        if (is_pressed && is_key) || pair.iter().any(is_named) || pair[0].contains("按空格") {
            return Some(pair.join(" "));
        }
    }
    None
}

fn phone_languages() -> impl Iterator<Item = Language> {
    Language::all().map(|language| language.with_touch(true))
}

#[test]
fn every_entry_of_the_catalogs_names_only_what_a_phone_has() {
    let (mut faults, mut unneeded) = (Vec::new(), BTreeSet::from_iter(NOT_ON_A_PHONE));
    for catalog in phone_languages().map(|language| language.with_detail(true).catalog()) {
        for (key, entry) in catalog.all() {
            let parts: Vec<&str> = entry.split('`').collect();
            let prose: Vec<&str> = parts.iter().copied().step_by(2).collect();
            let keys: Vec<&str> = parts.iter().copied().skip(1).step_by(2).collect();

            let lacks_button =
                |key: &&&str| !key.starts_with("{{") && lab_button_label(key, catalog) == **key;
            let fault = missing_thing(&prose.join("BUTTON"))
                .or_else(|| keys.iter().find(lacks_button).map(|key| key.to_string()))
                // In the menu of the network, a tap needs no confirmation.
                .or_else(|| {
                    (key.starts_with("hint.") && keys.ends_with(&["x", "enter"])).then(|| "enter".into())
                });
            let Some(fault) = fault else { continue };

            match NOT_ON_A_PHONE.iter().find(|start| key.starts_with(**start)) {
                Some(start) => drop(unneeded.remove(start)),
                None => faults.push(format!("{key} in {}: {fault}", catalog.language.code())),
            }
        }
    }
    assert!(faults.is_empty(), "add a variant `-touch`, or list the entry in NOT_ON_A_PHONE: {faults:#?}");
    assert!(unneeded.is_empty(), "remove from NOT_ON_A_PHONE: {unneeded:?}");
}

#[test]
fn every_key_that_a_lesson_can_name_has_a_button() {
    for catalog in phone_languages().map(Language::catalog) {
        for (_, key) in all_action_keys() {
            for label in [button_label(key, catalog), lab_button_label(key, catalog)] {
                assert!(label != *key && !label.contains('.'), "{key}: {label}");
            }
        }
    }
}

#[test]
fn an_error_has_quotation_marks_and_keeps_what_the_user_has_typed() {
    let quoted = |language: Language, key: &str, name: &'static str| {
        language.with_touch(true).catalog().fill(key, &[(name, "`a`".into())])
    };
    assert_eq!(quoted(Language::En, "error.verb", "word"), "Unknown command “`a`”.");
    assert!(
        quoted(Language::En, "health.waits-paused", "node").contains("“resume `a`” (under More › Command)")
    );
    assert!(
        quoted(Language::Zh, "health.waits-paused", "node")
            .contains("输入“resume `a`”（位于“更多 › 命令”）让")
    );
}

/// What is wrong with the texts of the screen and of its picture.
fn faults_of(state: &mut State, panel: &Panel, size: (u16, u16)) -> Vec<String> {
    let mut texts = vec![picture(state, size), panel.title.clone()];
    for item in panel.items() {
        texts.extend([text(item), item.note.clone(), item.aside.clone()]);
    }

    let mut faults = Vec::new();
    for line in texts.iter().flat_map(|text| text.lines()) {
        let fault = missing_thing(line).or_else(|| line.contains('`').then(|| "a backtick".into()));
        faults.extend(fault.map(|fault| format!("{fault}, in: {}", line.trim())));
    }

    // The lab names the buttons that it shows beside its cluster. Some appear only after a tap on a message or a node.
    let labels: Vec<String> = panel.items().filter(|item| !item.name.is_empty()).map(text).collect();
    let later = ["enter", "d", "k", "r"].map(|key| button_label(key, state.catalog()));
    for item in panel.items().filter(|_| panel.button("sequence").is_some()) {
        for span in item.blocks.iter().flat_map(|block| &block.spans).filter(|span| span.style.is_key_name) {
            let is_card = panel.button("nodes").is_some() && span.text.parse::<NodeId>().is_ok();
            let is_elsewhere = is_card || later.contains(&span.text) || span.text.contains(['›', '–']);
            if !is_elsewhere && !labels.iter().any(|label| label.starts_with(&span.text)) {
                faults.push(format!("no button {}, in: {}", span.text, text(item)));
            }
        }
    }
    faults
}

#[test]
fn the_explanation_of_the_start_of_a_run_names_buttons() {
    for language in phone_languages() {
        let mut state = open("lab=cluster raft nodes=3", language);
        tap(&mut state, &["why"]);
        let start = panel(&state);
        assert_eq!(faults_of(&mut state, &start, PHONE), [""; 0]);
    }
}

/// The buttons that the text of a lesson's page names, and that neither it nor its More menu has.
fn missing_buttons(state: &mut State) -> Vec<String> {
    let page = panel(state);
    tap(state, &["more"]);
    let more = panel(state);
    tap(state, &["close"]);

    let has = |panel: &Panel, label: &str| {
        panel.items().any(|item| !item.name.is_empty() && text(item).starts_with(label))
    };
    let exists = |label: &str| match label.split_once(" › ") {
        Some((_, entry)) => has(&more, entry),
        // The buttons of the nodes are named as a range.
        None => label.split('–').all(|end| has(&page, end)),
    };
    let spans = page.items().flat_map(|item| &item.blocks).flat_map(|block| &block.spans);
    let missing = spans.filter(|span| is_key(span) && !exists(&span.text));
    missing.map(|span| format!("{}: {}", page.page_id, span.text)).collect()
}

/// Reads a lesson with the help of its hints and solutions. The texts of a mission name the buttons of its lab.
fn missing_buttons_in_lesson(id: &str, language: Language) -> Vec<String> {
    let (mut state, mut missing) = (open(id, language), Vec::new());
    for _ in 0..200 {
        let Some(screen) = state.screens.lesson() else { return missing };
        let (is_end, is_turn) =
            (screen.page() == Page::End, screen.awaits_action() || screen.awaits_mission());
        // The menu would cancel the offer of the solution.
        if !screen.awaits_mission() && panel(&state).button("solution").is_none() {
            missing.extend(missing_buttons(&mut state));
        }
        if is_end {
            return missing;
        }

        let page = panel(&state);
        let ways: &[&str] = if is_turn { &["solution", "hint"] } else { &["next", "option-0"] };
        tap(&mut state, &[ways.iter().find(|name| page.button(name).is_some()).unwrap()]);
    }
    panic!("{id} does not end: {:#?}", panel(&state));
}

#[test]
fn the_end_of_a_task_has_the_button_that_it_names() {
    for task in ["raft-election-restriction/lose-a-write", "one-decides/thief", "mystery-a/again"] {
        assert_eq!(missing_buttons_in_lesson(task, Language::En.with_touch(true)), [""; 0]);
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn heavy_every_page_of_a_lesson_has_the_buttons_that_it_names() {
    let cases = library().iter().flat_map(|card| phone_languages().map(move |language| (card, language)));
    let missing = in_parallel(cases, |(card, language)| missing_buttons_in_lesson(&card.id, language));
    assert_eq!(BTreeSet::from_iter(missing.concat()), BTreeSet::new());
}

#[test]
fn a_practice_case_states_its_table_once() {
    let is_row_of_n1 = |row: &str| row.trim_start_matches(|ch: char| !ch.is_alphanumeric()).starts_with("n1");
    for columns in [20, 40, 45, 110] {
        let mut state = open("practice=raft", Language::En);
        while panel(&state).button("option-0").is_none() {
            update::tick(&mut state, Duration::ZERO);
        }
        picture(&mut state, (columns, 1));
        let case = panel(&state);
        let is_drawn = picture(&mut state, (columns, case.picture_rows)).lines().any(is_row_of_n1);
        let is_written = case.items().any(|item| text(item).starts_with("n1 · "));
        assert!(is_drawn != is_written && (is_drawn || columns < 110), "{columns}");
    }
}

fn tap_at_random(address: &str, language: Language, seed: u64) -> BTreeSet<String> {
    let mut random = Rng(seed);
    let mut state = open(address, language);
    let mut faults = BTreeSet::new();
    for _ in 0..by_tier(60, 300) {
        let panel = panel(&state);
        faults.extend(faults_of(&mut state, &panel, random.one_of(&[PHONE, TABLET])));
        if panel.screen == ScreenKind::Home && !address.is_empty() {
            state = open(address, language);
            continue;
        }

        let is_usable = |item: &&Item| !item.commands.is_empty() && !is_avoided(item);
        let buttons: Vec<&Item> = panel.items().filter(is_usable).collect();
        let main = buttons.iter().find(|item| item.look == Look::Main).filter(|_| random.below(3) == 0);
        let Some(button) = main.copied().or_else(|| random.pick(&buttons)) else { break };
        update::touch::press(&mut state, button);
        update::tick(&mut state, Duration::ZERO);
    }
    faults
}

/// Whether a button writes a file, leaves the screen or the language under test, or gives two messages one name.
fn is_avoided(button: &Item) -> bool {
    let about = format!("{} {} {:?}", text(button), button.note, button.commands).to_lowercase();
    ["export", "language", "leave"].contains(&button.name.as_str())
        || ["save", "svg", "duplicate", "复制"].iter().any(|word| about.contains(word))
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn the_screens_that_random_taps_reach_name_only_what_a_phone_has() {
    let mut addresses = Vec::from(["", "practice=raft", "wait-or-not", "article"].map(String::from));
    addresses.extend(PROTOCOLS.iter().map(|entry| format!("lab=cluster {} nodes=5", entry.profile.name)));
    addresses
        .extend(sample(missions(), 6).map(|mission| format!("{}/{}/lab", mission.lesson.id, mission.task)));
    addresses.extend(sample(library(), 12).map(|card| card.id.clone()));

    let cases =
        addresses.iter().flat_map(|address| phone_languages().map(move |language| (address, language)));
    let faults =
        in_parallel(cases.zip(0..), |((address, language), seed)| tap_at_random(address, language, seed));
    let faults: BTreeSet<String> = faults.into_iter().flatten().collect();
    assert!(faults.is_empty(), "{faults:#?}");
}
