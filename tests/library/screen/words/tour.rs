//! A user who obeys the row of hints, and otherwise presses `→`, gets a tour of the protocol.

use crate::common::tier::Thin;
use crate::screen::driver::{key, press};
use crate::screen::harness::{App, NARROW, home_lab, lab, screen, until_quiet};
use synod::model::Event;

/// Five minutes, at five seconds for each screen.
const MAX_SCREENS: usize = 60;

/// The keys of the first thing that a row tells the user to do.
pub fn keys_in(row: &str) -> Vec<&str> {
    let Some((_, instruction)) = row.split_once("Press ") else { return vec!["→"] };
    let first_choice = instruction.split(", or ").next().unwrap();
    let words: Vec<&str> = first_choice.split([' ', ',']).filter(|word| !word.is_empty()).collect();

    let mut keys = vec![words[0]];
    keys.extend(words.windows(2).filter(|pair| pair[0] == "then").map(|pair| pair[1]));
    assert!(keys.iter().all(|name| key(name).is_some()), "{row}");
    keys
}

/// Obeys the screen until it suggests a broken rule or another run, or shows a violation. Returns the user's actions.
fn follow(app: &mut App) -> String {
    let mut seen = Vec::new();
    for _ in 0..MAX_SCREENS {
        let shown = screen(app, NARROW);
        // A long notice takes the row above the hint too.
        let rows: Vec<&str> = shown.lines().collect();
        let first = if lab(app).notice.is_some() { 21 } else { 22 };
        let row = &rows[first..23].concat();
        seen.push(format!("{} {row}", lab(app).run.facts().step));

        if !lab(app).run.facts().safety.violations.is_empty() {
            return format!("{} violation", actions(app).join(" "));
        }
        let keys = keys_in(row);
        if let ["b" | "N"] = keys[..] {
            return format!("{} {}", actions(app).join(" "), keys[0]);
        }
        let before = lab(app).run.facts().clone();
        let is_moving = before.messages.iter().any(|flight| lab(app).run.will_arrive(flight));
        assert!(keys == ["→"] || !is_moving, "the hint comes early: {seen:#?}");

        press(app, &keys.join(" "));
        if app.screens.overlay().is_some() {
            press(app, "enter");
        }
        assert!(lab(app).run.facts().step > before.step, "nothing happens: {seen:#?}");
    }
    panic!("the tour does not end: {seen:#?}");
}

fn actions(app: &App) -> Vec<&'static str> {
    let history = lab(app).run.session().history();
    let name = |id| match history.moment(id)?.event {
        Event::Request(..) => Some("request"),
        Event::Crash(_) => Some("kill"),
        Event::Restart(_) => Some("restart"),
        Event::Partition(_) => Some("partition"),
        Event::Heal(_) => Some("heal"),
        _ => None,
    };
    history.path(history.cursor()).into_iter().filter_map(name).collect()
}

fn tour(protocol: &str) -> String {
    follow(&mut home_lab(protocol, ""))
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn raft_writes_on_both_sides_of_a_partition() {
    assert_eq!(tour("raft"), "request kill request restart partition request request heal b");
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn multi_paxos_loses_its_leader_and_is_partitioned() {
    assert_eq!(tour("multi-paxos"), "request kill request restart partition request heal b");
}

#[test]
fn the_second_proposer_of_paxos_adopts_the_chosen_value() {
    let mut app = home_lab("paxos", "");
    assert_eq!(follow(&mut app), "request kill restart request b");
    let answers: Vec<String> = lab(&app)
        .run
        .facts()
        .clients
        .newest_first()
        .map(|(_, request)| format!("{:?}", request.status))
        .collect();
    assert!(answers.iter().all(|answer| answer.contains("\"X\"")), "{answers:?}");
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn after_a_broken_rule_the_hints_lead_back_to_a_healthy_cluster() {
    for protocol in ["raft", "paxos"].thin(2) {
        let mut app = home_lab(protocol, "");
        follow(&mut app);
        let own_actions = actions(&app);

        press(&mut app, "b enter");
        for key in ["g", "g", "g", "u", "u"] {
            let shown = screen(&mut app, NARROW);
            assert_eq!(keys_in(shown.lines().nth(22).unwrap()), [key], "{shown}");
            press(&mut app, key);
            until_quiet(&mut app);
        }

        assert!(screen(&mut app, NARROW).contains("Press N"), "{}", screen(&mut app, NARROW));
        let facts = lab(&app).run.facts();
        assert!(facts.injected_bugs.is_empty() && facts.safety.violations.is_empty());
        assert_eq!(facts.nodes.iter().filter(|node| node.up).count(), 5);
        assert_eq!(actions(&app), own_actions);
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn primary_backup_loses_its_primary_and_is_partitioned() {
    assert_eq!(tour("passive"), "request kill request restart partition request heal N");
}

#[test]
fn active_replication_diverges_after_a_node_has_missed_a_command() {
    assert_eq!(tour("active"), "request kill request restart partition request violation");
}

#[test]
fn two_phase_commit_loses_a_participant_and_is_partitioned() {
    assert_eq!(tour("two-phase-commit"), "request kill request restart partition request heal b");
}
