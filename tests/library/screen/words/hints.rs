//! A hint fits its moment: each key that it names is pressed, and must do what the hint says.

use crate::common::random::Rng;
use crate::common::tier::{Thin, by_tier};
use crate::screen::driver::{labels, parse, press, send};
use crate::screen::harness::{
    App, NARROW, WIDE, app, assert_shows, five_node_lab, home_lab, lab, last_event, screen, screen_prose,
    session, until_quiet,
};
use std::assert_matches;
use std::collections::BTreeSet;
use synod::catalog::PROTOCOLS;
use synod::i18n::Language;
use synod::model::{Datum, Event, NodeId, UiText};
use synod::tui::app::bindings::binding;
use synod::tui::lab::keys::{self, ACTION_ROWS};

fn value(hint: &UiText, name: &str) -> Option<Datum> {
    hint.arguments.iter().find(|(known, _)| *known == name).map(|(_, value)| value.clone())
}

fn node_of(hint: &UiText) -> NodeId {
    let Some(Datum::Node(node)) = value(hint, "node") else { panic!("{hint:?} names no node") };
    node
}

/// Checks that a request goes to this node and is not rejected.
fn send_request(app: &mut App, node: NodeId) {
    press(app, "c enter");
    assert_matches!(last_event(app), Event::Request(to, _) if to == node, "{}", last_event(app));
    let (_, request) = lab(app).run.facts().clients.newest_first().next().unwrap();
    assert!(!matches!(request.status, synod::model::RequestStatus::Refused(_)), "{request:?}");
}

/// Follows the current hint, and checks its promise. Returns the hint's name.
fn follow(app: &mut App) -> String {
    let Some(hint) = lab(app).hint.clone() else { return "none".into() };
    let text = app.catalog().format(&hint);
    let named: Vec<&str> = text.split('`').skip(1).step_by(2).collect();
    if let Some(digit) = named.iter().find(|key| key.len() == 1 && key.parse::<u8>().is_ok()) {
        press(app, digit);
    }
    for label in ACTION_ROWS.iter().filter_map(|row| row.key_label()).filter(|label| named.contains(label)) {
        // After `c` or `x`, `enter` belongs to the prompt or the menu.
        let is_in_prompt = label == "enter" && (named.contains(&"c") || named.contains(&"x"));
        assert!(
            is_in_prompt || binding(app, keys::key_by_label(label).0).is_some(),
            "{label} does nothing: {text}"
        );
    }

    let name = hint.key.strip_prefix("hint.").unwrap_or("conclusion");
    check_promise(&name.replace("select-", ""), &hint, app);
    name.into()
}

fn check_promise(name: &str, hint: &UiText, app: &mut App) {
    let before = lab(app).run.facts().clone();
    let branches = lab(app).run.session().history().branches().len();
    match name {
        "write" | "propose" | "successor" | "surplus" | "minority" | "majority" | "compete" => {
            send_request(app, node_of(hint))
        }
        "kill" | "kill-node" | "kill-acceptor" | "restart-proposer" | "playing" => {
            press(app, "k");
            assert_eq!(last_event(app), Event::Crash(node_of(hint)));
        }
        "restart" | "restart-first" | "no-majority" | "no-proposer" | "playing-restart" => {
            press(app, "r");
            assert_eq!(last_event(app), Event::Restart(node_of(hint)));
        }
        "left" => {
            press(app, "k");
            let dropped = before.messages.len() - lab(app).run.facts().messages.len();
            assert_eq!(Some(Datum::from(dropped)), value(hint, "count"));
            assert_eq!(lab(app).run.facts().down(), before.down());
        }
        "heal" | "cut" | "minority-waits" => {
            press(app, "x enter");
            assert!(lab(app).run.facts().cut_links.iter().all(|cut| cut.is_empty()));
        }
        "partition" => {
            press(app, "x enter");
            assert_matches!(last_event(app), Event::Partition(_) | Event::Heal(None));
        }
        "replay" | "replay-next" | "replay-later" | "stepped-back" | "stepped-back-later" => {
            press(app, "→");
            assert!(lab(app).run.facts().step > before.step);
            assert_eq!(lab(app).run.session().history().branches().len(), branches);
        }
        "replay-or-skip" => {
            press(app, "enter");
            assert_matches!(last_event(app), Event::Deliver(_) | Event::Drop(_) | Event::Timeout(..));
            assert_eq!(lab(app).run.session().history().branches().len(), branches + 1);
        }
        "late-promise" => {
            press(app, "←");
            let mut messages = lab(app).run.facts().messages.iter().map(|flight| &flight.message);
            assert!(
                messages.any(|message| message.from() == node_of(hint) && message.kind().script_name == "promise")
            );
        }
        "playing-recorded" => {
            press(app, "p");
            assert!(!lab(app).playback.playing);
        }
        "election-message" => {
            press(app, "d");
            assert_eq!(lab(app).run.facts().messages.len(), before.messages.len() - 1);
        }
        "election" | "minority-alone" | "majority-waits" => {
            press(app, "→");
            assert!(lab(app).run.facts().step > before.step || lab(app).notice.is_some());
        }
        // These only name keys, which were checked.
        "timer" | "ballot" | "break" | "situations" | "situations-or-partition" | "conclusion" => {}
        other => panic!("nothing checks the hint {other}"),
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn each_hint_appears_at_its_moment_and_its_key_does_what_it_says() {
    for (protocol, keys, expected) in [
        ("raft", "", "timer"),
        ("raft", "→", "none"),
        ("raft", "<elect-leader>", "none"),
        ("raft", "<elect-leader> → 3", "write"),
        ("raft", "<elect-leader> <commit-write> →", "kill"),
        ("raft", "<elect-leader> <commit-write> → 3", "select-kill"),
        ("raft", "<elect-leader> c enter space k", "left"),
        ("raft", "<elect-leader> c enter space k 3", "select-left"),
        ("raft", "<elect-leader> k k", "election"),
        ("raft", "<elect-leader> k k →", "election-message"),
        ("raft", "<elect-leader> → k →*4 <commit-write> →", "restart"),
        ("raft", "<elect-leader> k ←", "replay-or-skip"),
        ("raft", "<elect-leader> k ← ←", "stepped-back-later"),
        ("raft", "<elect-leader> k ← shift-←", "replay-later"),
        ("raft", "<elect-leader> ←", "stepped-back"),
        ("raft", "<elect-leader> shift-←", "replay"),
        ("raft", "<elect-leader> → x [in the minority]", "minority"),
        ("raft", "<elect-leader> → x [in the minority] c enter → →", "minority-alone"),
        ("raft", "<elect-leader> → x [in the minority] c enter →*6 c enter d d", "majority-waits"),
        ("raft", "<elect-leader> → x [in the minority] c enter →*6 c enter →*3", "minority-waits"),
        ("raft", "<elect-leader> → x [in the minority] c enter →*6", "majority"),
        ("raft", "<elect-leader> → x [in the majority]", "write"),
        ("raft", "<elect-leader> 3 k 4 k 5 k", "no-majority"),
        ("multi-paxos", "→*6 x [in the minority]", "write"),
        ("paxos", "<decide-value> x [in the minority]", "cut"),
        ("raft", "<elect-leader> p", "playing"),
        ("raft", "<elect-leader> p k", "playing-restart"),
        ("raft", "<elect-leader> ← ← p", "playing-recorded"),
        ("paxos", "→", "ballot"),
        ("paxos", "<send-proposal>", "select-compete"),
        ("paxos", "<send-proposal> space k k", "successor"),
        (
            "paxos",
            "<send-proposal> space k k 2 c enter → `:deliver n2>n2` enter `:deliver n4>n2` enter `:deliver n5>n2` enter `:deliver n3>n2` enter",
            "late-promise",
        ),
        ("active", "→*3", "select-kill-node"),
        ("paxos", "<decide-value>", "break"),
        ("paxos", "<decide-value> k ←", "replay-next"),
    ] {
        assert_eq!(follow(&mut five_node_lab(protocol, keys)), expected, "{protocol} {keys:?}");
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn hints_keep_their_promises_after_random_keys() {
    const KEYS: [&str; 16] =
        ["→", "→", "→", "→", "→ →", "space", "←", "k", "r", "c enter", "x enter", "1", "2", "3", "d", "t"];
    let mut random = Rng(7);
    let mut followed = BTreeSet::new();
    for entry in PROTOCOLS.iter().cycle().take(by_tier(6, 240)) {
        let mut app = home_lab(entry.profile.name, "");
        for _ in 0..by_tier(14, 40) {
            press(&mut app, random.one_of(&KEYS));
            if app.screens.overlay().is_none() && random.below(2) == 0 {
                followed.insert(follow(&mut app));
            }
        }
    }
    assert!(followed.len() >= by_tier(4, 18), "{followed:?}");
}

#[test]
fn every_hint_fits_eighty_columns() {
    for catalog in Language::all().map(Language::catalog) {
        for (key, _) in catalog.all().filter(|(key, _)| key.starts_with("hint.") && !key.ends_with("-touch"))
        {
            let kind = if key.contains("replay") { "hint.replays-request" } else { "hint.harm-earlier" };
            let texts = [("node", "n1"), ("other", "main"), ("digits", "1-5"), ("name", "run-10")];
            let mut values: Vec<_> = texts.map(|(name, text)| (name, Datum::from(String::from(text)))).into();
            values.push(("kind", UiText::plain(kind).into()));
            values.extend(["number", "count", "step", "ballot"].map(|name| (name, Datum::Number(4))));

            // Without a short form, this is the text itself.
            let short = catalog.fill(&format!("{key}-short"), &values).replace('`', "");
            assert!(synod::util::text_layout::width(&short) <= 78, "{key}: {short}");
        }
    }
}

#[test]
fn no_hint_is_shown_under_a_menu() {
    let mut app = home_lab("raft", "");
    assert!(screen(&mut app, (120, 36)).contains("is a timer"));
    press(&mut app, "x");
    assert!(!screen(&mut app, (120, 36)).contains("is a timer"));
    press(&mut app, "esc");
    assert!(screen(&mut app, (120, 36)).contains("is a timer"));
}

#[test]
fn a_log_repair_is_not_interrupted_by_another_experiment() {
    // The first leader is down, and the second one repairs the log of n5.
    let mut app = home_lab(
        "raft",
        "<elect-leader> 5 k 1 c enter → → c enter → → k k `:run until leaders|length == 1` enter `:settle` enter 5 r",
    );
    let mut repairing = 0;
    for _ in 0..8 {
        press(&mut app, "→");
        let lab = lab(&app);
        if lab.run.facts().nodes[4].log() != lab.run.facts().newest_leader().unwrap().log() {
            repairing += 1;
            assert_eq!(lab.hint, None);
        }
    }
    assert!(repairing > 0);
}

#[test]
fn no_successor_is_suggested_without_a_majority() {
    let app = five_node_lab("paxos", "<send-proposal> → 1 k 2 k 3 k");
    assert_eq!(lab(&app).hint.as_ref().unwrap().key, "hint.no-majority");
}

#[test]
fn a_blocked_transaction_names_the_participants_that_wait() {
    for (keys, blocked) in [("→*3 1 k k →", "n2 and n3 are"), ("→*3 space 1 k k → →", "n2 is")] {
        let shown = screen_prose(&mut home_lab("two-phase-commit", keys), WIDE);
        assert!(
            shown.contains(&format!(
                "{blocked} blocked in transaction 1 at least until the coordinator restarts. Press r"
            )),
            "{shown}"
        );
    }
}

#[test]
fn an_idle_leader_says_what_would_commit_an_entry_of_an_earlier_term() {
    let lines = [
        "fire n1 election",
        "settle",
        "request n1 x=1",
        "drop n1>n2",
        "drop n1>n3",
        "crash n1",
        "restart n1",
        "fire n1 election",
    ];
    let mut app = app(session("raft", &[], &lines), Language::En);
    press(&mut app, "→*10");
    let shown = screen_prose(&mut app, WIDE);
    assert!(shown.contains("Entry 1, from an earlier term, is not committed. Press c"), "{shown}");
}

#[test]
fn following_the_hints_shows_a_write_stall_in_the_minority_and_get_replaced() {
    let mut app = home_lab("raft", "<elect-leader> →");
    for (keys, text) in [
        ("x [in the minority]", "Leader n1 is in the minority. Press c to try a write there."),
        ("c enter → →", "n3, n4 and n5 are cut off from n1. Press → to continue, or x, then enter, to heal."),
        ("→*4 x [Heal] →*3", "n1 and n2 have extra entries. Press c"),
        ("c enter →", "n1 and n2 replace x=1 with x=2 at index 1"),
    ] {
        press(&mut app, keys);
        assert_shows(&mut app, text);
    }
    press(&mut app, "w");
    assert!(labels(&app)[0].ends_with("delete their entry 1?"), "{:?}", labels(&app));
}

#[test]
fn a_write_to_a_replaced_leader_stalls_too() {
    let mut app = home_lab("raft", "<elect-leader> → x [in the minority] →*4");
    assert_shows(&mut app, "n1 still leads the minority. Press 1, then c, to write there.");
    press(&mut app, "1");
    assert_shows(&mut app, "Press c to try a write there");
    press(&mut app, "c enter →*3");
    assert_shows(&mut app, "n3, n4 and n5 are cut off from n1");
}

#[test]
fn following_the_hints_makes_two_proposers_compete() {
    let mut app = five_node_lab("paxos", "");
    for (keys, text) in [
        ("<send-proposal>", "or 2, c and enter to make n2 a competing proposer."),
        ("2", "Press c, then enter, to make n2 a competing proposer."),
        ("c enter → →", "accepted X"),
    ] {
        press(&mut app, keys);
        assert_shows(&mut app, text);
    }
    for entry in PROTOCOLS.iter().filter(|entry| entry.profile.name != "paxos") {
        assert!(!screen_prose(&mut five_node_lab(entry.profile.name, "→"), NARROW).contains("competing"));
    }
}

#[test]
fn at_eighty_columns_the_hints_fit_and_the_first_page_of_the_help_has_the_other_keys() {
    let help = screen(&mut home_lab("raft", "?"), NARROW);
    assert!([" esc  ", " w  ", " s  ", " c  "].iter().all(|key| help.contains(key)), "{help}");
    for (protocol, keys) in [
        ("raft", "→*3 x [in the minority] c enter →*5 x [Heal] → 3 → c enter → →"),
        ("paxos", "→*6"),
        ("raft", "N [Log repair] →*6"),
    ]
    .thin(3)
    {
        for language in [Language::En, Language::Zh] {
            let mut app = home_lab(protocol, "");
            app.language = language;
            for input in parse(keys) {
                send(&mut app, input);
                let shown = screen(&mut app, NARROW);
                let is_cut_off = shown.lines().nth(5).unwrap().ends_with('…');
                assert!(!is_cut_off || app.screens.overlay().is_some(), "{shown}");
            }
        }
    }
}

#[test]
fn a_story_that_has_already_failed_does_not_offer_to_show_what_fails() {
    let mut app = home_lab("paxos", "b [Treat half as a majority] g");
    until_quiet(&mut app);
    let shown = screen_prose(&mut app, NARROW) + &screen_prose(&mut app, WIDE);
    assert!(shown.contains("VIOLATED") && !shown.contains("what fails"), "{shown}");
    assert_eq!(lab(&app).hint.as_ref().unwrap().key, "hint.watch-on");
}

#[test]
fn the_keys_for_messages_are_named_once() {
    let mut app = home_lab("raft", "<elect-leader> k →");
    let (narrow, wide) = (screen_prose(&mut app, NARROW), screen_prose(&mut app, WIDE));
    assert!(narrow.contains("↑↓ selects a message") && !narrow.contains("d drop "), "{narrow}");
    assert!(wide.contains("d drop ↑↓ select") && !wide.contains("selects a message"), "{wide}");
}
