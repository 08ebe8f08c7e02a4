//! Stepping by phase, in runs with random faults.

use crate::common::random::Rng;
use crate::common::tier::{Thin, by_tier, sample};
use crate::screen::driver::press;
use crate::screen::harness::{App, NARROW, assert_shows, five_node_lab, holds, home_lab, lab, screen};
use crossterm::event::{KeyCode, KeyEvent, KeyModifiers};
use std::assert_matches;
use synod::catalog::PROTOCOLS;
use synod::i18n::Language;
use synod::model::{Event, RequestStatus};
use synod::session::Session;
use synod::tui::app::screen_reader::screen_reader_lines;

fn back_one_phase(app: &mut App) {
    let _ = app.key(KeyEvent::new(KeyCode::Left, KeyModifiers::SHIFT));
}

/// The notice about a stalled round, or an empty text.
fn notice(app: &App) -> String {
    let Some(synod::tui::lab::Notice::Stall(stall)) = &lab(app).notice else { return String::new() };
    stall.texts().map(|text| app.catalog().format(text) + " ").collect()
}

/// Presses `→` at the end of a branch, and checks the phase that it played.
fn check_phase(app: &mut App, context: &str) {
    let from = lab(app).run.cache().moment;
    press(app, "→");
    let (to, moments) = (lab(app).run.cache().moment, lab(app).run.session().history().len());
    assert!(to != from || lab(app).notice.is_some(), "{context}: nothing happened, and nothing says why");
    if to == from {
        return;
    }
    let steps = &lab(app).run.phases().played[&to].steps;
    let arrived: Vec<_> = steps.iter().filter_map(|step| step.message.clone()).collect();
    if let Some(first) = arrived.first() {
        // Its own replies arrive only if they are the last messages, and lead to nothing.
        for step in steps
            .iter()
            .filter(|step| step.message.as_ref().is_some_and(|it| it.sent_in_step() >= steps[0].number))
        {
            let is_unchanged = step.before_and_after.as_ref().is_none_or(|(old, new)| {
                old.status == new.status
                    && old.log() == new.log()
                    && old.commit_progress() == new.commit_progress()
            });
            let is_idle = is_unchanged && step.sent.is_empty() && step.acknowledged.is_empty();
            assert!(
                is_idle && lab(app).run.facts().messages.is_empty(),
                "{context}: a phase delivered its own message"
            );
        }
        let mut left = lab(app)
            .run
            .facts()
            .messages
            .iter()
            .filter(|it| !it.held && it.message.sent_in_step() < steps[0].number);
        let is_straggler = left.any(|it| {
            let same_round =
                (it.message.epoch(), it.message.field("ballot")) == (first.epoch(), first.field("ballot"));
            same_round && it.message.kind() == first.kind()
        });
        assert!(
            !is_straggler || steps.iter().any(|step| !step.is_correct()),
            "{context}: a straggler is left"
        );
    }
    for language in [Language::Zh, Language::En] {
        app.language = language;
        let text = screen_reader_lines(app).join("\n");
        assert!(!["names", "-all", "phase.", "{{"].iter().any(|raw| text.contains(raw)), "{context}: {text}");
    }
    back_one_phase(app);
    assert_eq!(lab(app).run.cache().moment, from, "{context}");
    press(app, "→");
    assert_eq!(lab(app).run.cache().moment, to, "{context}: the replay stopped elsewhere");
    assert_eq!(lab(app).run.session().history().len(), moments, "{context}: the replay changed the past");
}

#[test]
fn a_phase_delivers_its_stragglers_but_not_its_replies_and_replays_the_same() {
    const KEYS: [&str; 12] =
        ["c enter", "space", "space*3", "d", "t", "1 k", "1 r", "2 k", "2 r", "3", "x enter", "3 c enter"];
    for entry in PROTOCOLS.thin(3) {
        for seed in 0..by_tier(1, 40) {
            let (mut random, mut app) = (Rng(seed), home_lab(entry.profile.name, ""));
            let mut context = format!("{} ", entry.profile.name);
            for _ in 0..by_tier(8, 40) {
                let keys = KEYS.get(random.below(2 * KEYS.len())).copied().unwrap_or_default();
                press(&mut app, keys);
                context += &format!(" {keys} →");
                check_phase(&mut app, &format!("{context:?}"));
            }
            let (saved, stop) = Session::from_script(&lab(&app).run.session().script()).unwrap();
            assert!(stop.is_none(), "{context:?}: {stop:?}");
            assert_eq!(saved.cluster().fingerprint(), lab(&app).run.session().cluster().fingerprint());
        }
    }
}

#[test]
fn going_back_finds_the_phases_of_a_run_that_was_typed() {
    let mut app = five_node_lab("paxos", "`:request n1 X` enter `:settle` enter");
    let mut steps = Vec::new();
    while lab(&app).run.facts().step > 0 {
        steps.push(lab(&app).run.facts().step);
        back_one_phase(&mut app);
    }
    assert_eq!(steps, [25, 21, 16, 11, 6, 1]);
}

#[test]
fn a_round_that_cannot_advance_says_what_is_missing() {
    for (protocol, keys, missing) in [
        ("raft", "<elect-leader> x [in the minority] c enter → →", "n3, n4 and n5 are cut off from n1."),
        ("paxos", "3 k 4 k 5 k 1 →*3", "n3, n4 and n5 are down."),
        (
            "two-phase-commit",
            "→ → 1 k → →",
            "are blocked in transaction 1 at least until the coordinator restarts",
        ),
        ("passive", "3 k 1 c enter → →", "n3 is down."),
    ]
    .thin(3)
    {
        let said = notice(&five_node_lab(protocol, keys));
        assert!(said.contains(missing), "{protocol}: {said}");
    }

    // The words have the count, so the notice leaves it out.
    let mut app = home_lab("raft", "<elect-leader> x [in the minority] c enter → →");
    assert!(screen(&mut app, (200, 40)).contains("n1 counts 2 copies of that entry and needs 1 more"));
    assert!(notice(&app).starts_with("n3, n4 and n5 are cut off"), "{}", notice(&app));
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_round_that_advances_is_never_called_stalled() {
    for entry in PROTOCOLS {
        let mut app = home_lab(entry.profile.name, "");
        for _ in 0..12 {
            press(&mut app, "→");
            assert_eq!(notice(&app), "", "{}", entry.profile.name);
        }
    }
}

#[test]
fn heartbeats_are_skipped_until_a_follower_times_out() {
    let app = home_lab("raft", "<elect-leader> k →");
    let event = &lab(&app).run.session().history().last_step().unwrap().event;
    assert_matches!(event, Event::Timeout(_, timer, _) if timer.name == "election", "{event}");
}

#[test]
fn a_finished_run_stays_as_it_is() {
    let mut app = five_node_lab("paxos", "<decide-value>");
    let steps = lab(&app).run.facts().step;
    press(&mut app, "→");
    assert_eq!((lab(&app).run.facts().step, app.time_to_next_tick()), (steps, None));
    assert!(screen(&mut app, (80, 24)).contains("Press N to start over"));
}

#[test]
fn leftovers_for_a_killed_node_take_no_key_of_their_own() {
    let mut app = five_node_lab("paxos", "<send-proposal> space k k c enter →");
    let explanation = screen(&mut app, (120, 36));
    assert!(explanation.contains("to reject ballots below 2.n2"), "{explanation}");
}

#[test]
fn slots_that_are_chosen_in_one_phase_are_all_named() {
    let mut app = home_lab("multi-paxos", "→*3 c enter →");
    let seen = screen(&mut app, (160, 45));
    let named = ["slot 1, x=1 is now chosen", "slot 2, x=2 is now chosen"].map(|text| seen.contains(text));
    assert_eq!(named, [true, true], "{seen}");
}

#[test]
fn a_round_that_nobody_waits_for_is_not_called_stalled() {
    let seen = screen(&mut home_lab("active", "→ → 2 k c enter →"), (120, 36));
    assert!(seen.contains("n2 is missing x=2, and this protocol never resends"), "{seen}");
}

#[test]
fn a_refused_command_leaves_the_explanation_as_it_is() {
    let mut app = home_lab("paxos", "→ →");
    let before = lab(&app).run.explanation_texts();
    press(&mut app, "`:wipe n3` enter");
    assert!(lab(&app).notice.is_some());
    assert_eq!(lab(&app).run.explanation_texts(), before);
}

#[test]
fn paxos_decides_in_five_phases_and_every_node_knows_after_the_sixth() {
    let mut app = five_node_lab("paxos", "");
    for (expected_text, state) in [
        ("n1 starts ballot 1.n1", "n1.promised is none"),
        ("n1, n2, n3, n4 and n5 promise to reject ballots below 1.n1", "n1.promises == []"),
        ("n1 proposes its own value, X", "n1.accepted_value is none"),
        (
            "X is now chosen. A majority (n1, n2, n3, n4 and n5) has accepted it",
            "chosen == ['X'] and n1.decided is none",
        ),
        ("n1 learns that X is chosen", "n1.decided == 'X' and n2.decided is none"),
        (
            "n2, n3, n4 and n5 learn that X is chosen. n1 has announced it",
            "nodes|selectattr('decided', 'none')|list == []",
        ),
    ] {
        press(&mut app, "→");
        let shown = screen(&mut app, NARROW).split_whitespace().collect::<Vec<_>>().join(" ");
        assert!(shown.contains(expected_text) && holds(&app, state), "{expected_text}; {state}\n{shown}");
    }
}

#[test]
fn raft_elects_a_leader_in_three_phases_and_answers_a_write_in_two() {
    let mut app = home_lab("raft", "→*3");
    assert!(holds(&app, "leaders|length == 1"));
    press(&mut app, "c enter → →");
    assert!(holds(&app, "told|length == 1"));
}

#[test]
fn a_write_is_answered_within_four_phases_whatever_is_in_flight() {
    for steps in sample(0..24, 6).thin(2) {
        let mut app = home_lab("raft", &format!("<elect-leader> space*{steps} c enter"));
        let is_waiting = |app: &App| {
            lab(app)
                .run
                .facts()
                .clients
                .newest_first()
                .any(|(_, it)| matches!(it.status, RequestStatus::Pending))
        };
        let mut presses = 0;
        while is_waiting(&app) && presses <= 4 {
            press(&mut app, "→");
            presses += 1;
        }
        assert!((1..=4).contains(&presses), "{presses} after {steps} steps");
    }
}

#[test]
fn every_protocol_serves_a_request_within_six_phases() {
    for entry in PROTOCOLS.thin(4) {
        // Raft opens with an election instead of a request.
        let keys = if entry.profile.name == "raft" { "→*3 c enter → →" } else { "→*6" };
        let app = home_lab(entry.profile.name, keys);
        assert!(holds(&app, "told|length > 0 and violated == []"), "{}", entry.profile.name);
    }
}

#[test]
fn the_first_election_has_one_candidate_even_step_by_step() {
    for keys in ["", "N [number of nodes] [3 nodes]"] {
        let app = home_lab("raft", &format!("{keys} `:run until leaders|length == 1` enter `:settle` enter"));
        assert!(holds(
            &app,
            "nodes|map(attribute='voted_for')|unique|list == ['n1'] and n1.current_term == 1"
        ));
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn the_phase_key_sends_only_the_request_that_opens_a_run() {
    for entry in PROTOCOLS {
        let mut app = home_lab(entry.profile.name, "→*12");
        let opens_itself = entry.profile.name == "raft";
        let requests = |app: &App| lab(app).run.facts().clients.newest_first().count();
        assert_eq!(requests(&app), usize::from(!opens_itself), "{}", entry.profile.name);
        let beats = lab(&app)
            .run
            .facts()
            .nodes
            .iter()
            .flat_map(|node| &node.timers)
            .any(|(timer, _)| timer.is_heartbeat);
        assert_shows(&mut app, if beats { "Only heartbeats remain." } else { "Nothing more will happen" });
        if entry.profile.name != "paxos" {
            assert_shows(&mut app, "Press c to send n1 a request.");
            press(&mut app, "c enter →*7");
            assert_eq!(requests(&app), 1 + usize::from(!opens_itself));
        }
    }
    assert_shows(&mut home_lab("raft", "<elect-leader> 3 → →"), "Press c to send n1 a request.");
}
