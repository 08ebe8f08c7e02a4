//! The mission about Figure 8 sends a learner back only when the fate of the deposit is settled, not when a majority
//! merely has a copy.

use super::missions::{alone, history, open};
use crate::common::random::Rng;
use crate::common::sessions::session_from_script;
use crate::common::tier::by_tier;
use synod::i18n::Language;
use synod::session::Outcome;
use synod::teaching::lesson::Runner;
use synod::tui::home::missions;

/// The two endings. Once one is reached, the mission warns when the other becomes impossible.
const SURVIVES: &str = "crash n1; settle; fire n2 election; settle; request n2 balance+=20; settle";
const VANISHES: &str =
    "drop n1>n2,n3 append; crash n1; fire n2 election; settle; request n2 balance+=20; settle";

/// n1 has the deposit of term 1, and n2 has another entry of term 2. Both have crashed, and n1 has restarted.
const RIVALS: &str = "drop n1>n2,n3 append; crash n1; fire n2 election; settle; request n2 balance+=20; \
    drop n2>n3 append; crash n2; settle; restart n1; fire n1 election; settle";

const SAFE: &str = "The $50 can no longer be lost.";
const REPLACED: &str = "Another entry has taken the $50’s place for good.";

/// The mission at its start again, after this ending.
fn mission_after(ending: &str) -> Runner {
    let mission = missions().iter().find(|mission| mission.task == "mid-write").unwrap();
    let mut runner = open(&alone(mission.lesson, "mid-write"), "mid-write");
    let start = history(&runner).cursor();
    play(&mut runner, &format!("{ending}; goto {start}"));
    runner
}

fn why_missed(runner: &Runner) -> Option<String> {
    runner.why_mission_is_lost(&runner.facts())
}

fn goals_reached(runner: &Runner) -> usize {
    runner.conditions_with_status().iter().filter(|(_, is_reached)| *is_reached).count()
}

fn play(runner: &mut Runner, moves: &str) {
    for line in moves.split("; ") {
        runner.run_command(line, &mut |_| {}).unwrap_or_else(|stop| panic!("{line}: {stop:?}"));
    }
}

/// Plays moves, none of which may be taken for a miss.
fn play_on(runner: &mut Runner, moves: &str) {
    for line in moves.split("; ") {
        play(runner, line);
        assert_eq!(why_missed(runner), None, "after {line}");
    }
}

fn assert_holds(runner: &Runner, condition: &str) {
    session_from_script(&format!("{}\nexpect {condition}\n", runner.learner_run().unwrap().run.script()));
}

#[test]
fn a_deposit_that_reaches_a_majority_in_a_later_term_can_still_be_lost() {
    let mut runner = mission_after(SURVIVES);
    play_on(&mut runner, RIVALS);
    play_on(&mut runner, "fire n1 election; settle");
    assert_holds(&runner, "n1.log[0].term == 1 and n3.log == n1.log");

    play_on(&mut runner, "crash n1; restart n2; fire n2 election; settle; fire n2 election; settle");
    play(&mut runner, "request n2 balance+=10; settle");
    assert_eq!(goals_reached(&runner), 3);
}

#[test]
fn a_deposit_can_still_survive_if_its_rival_reaches_a_majority_in_a_later_term() {
    let mut runner = mission_after(VANISHES);
    play_on(&mut runner, RIVALS);
    play_on(
        &mut runner,
        "fire n1 election; deliver n1>n3 vote; deliver n3>n1 vote-reply; request n1 balance+=5",
    );
    play_on(&mut runner, "crash n1; drop n1>n3 append; drop n1>n3 append; settle");
    play_on(&mut runner, "restart n2; fire n2 election; settle; fire n2 election; settle");
    assert_holds(&runner, "n2.log[0].term == 2 and n3.log == n2.log");

    play_on(&mut runner, "crash n2; restart n1; fire n1 election; settle; fire n1 election; settle");
    play(&mut runner, "request n1 balance+=10; settle");
    assert_eq!(goals_reached(&runner), 3);
}

#[test]
fn a_deposit_that_reaches_a_majority_in_its_own_term_can_no_longer_be_lost() {
    let mut runner = mission_after(SURVIVES);
    play(&mut runner, "deliver n1>n2 append; crash n1; fire n2 election");
    assert_eq!(why_missed(&runner).unwrap(), SAFE);

    play_on(&mut runner, "back 3");
}

#[test]
fn a_rival_that_reaches_a_majority_in_its_own_term_takes_the_place_for_good() {
    let mut runner = mission_after(VANISHES);
    play_on(&mut runner, "drop n1>n2,n3 append; crash n1; fire n2 election; settle; request n2 balance+=20");
    play(&mut runner, "deliver n2>n3 append");
    assert_eq!(why_missed(&runner).unwrap(), REPLACED);
}

#[test]
fn a_deposit_that_is_copied_later_is_safe_if_it_has_no_rival_or_a_new_entry_follows_it() {
    let without_rival = "drop n1>n2,n3 append; crash n1; restart n1";
    for (before, settling) in [
        (without_rival.into(), "fire n1 election; settle"),
        (format!("{RIVALS}; fire n1 election; settle; request n1 balance+=10"), "deliver n1>n3 append"),
    ] {
        let mut runner = mission_after(SURVIVES);
        play_on(&mut runner, &before);
        play(&mut runner, settling);
        assert_eq!(why_missed(&runner).unwrap(), SAFE);
    }
}

fn random_move(random: &mut Rng) -> String {
    let [node, other] = [(); 2].map(|()| 1 + random.below(3));
    match random.below(12) {
        0 => format!("crash n{node}"),
        1 | 2 => format!("restart n{node}"),
        3..6 => format!("timeout n{node}"),
        6 => format!("request n{node} x=1"),
        7 => format!("drop n{node}>n{other}"),
        8 => "settle".into(),
        _ => format!("step {}", 1 + random.below(4)),
    }
}

/// Whether synod's analysis of all futures says that the deposit can still be either lost or committed.
fn is_at_risk(runner: &Runner) -> bool {
    let mut run = session_from_script(&runner.learner_run().unwrap().run.script());
    let Ok(Outcome::Show(view)) = run.read("show outcomes", &mut |_| {}) else { panic!() };
    let outcomes = run.show(view.as_ref(), Language::En.catalog()).unwrap();
    outcomes.lines().any(|line| line.starts_with("index 1, term 1:") && line.contains("at risk"))
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn no_random_run_is_sent_back_while_the_deposit_is_at_risk() {
    let openings = ["drop n1>n2,n3 append; crash n1", RIVALS];
    let mut misses = Vec::new();
    for seed in 0..by_tier(60, 2_000) {
        let mut random = Rng(seed);
        let mut runner = mission_after(random.one_of(&[SURVIVES, VANISHES]));
        play(&mut runner, random.one_of(&openings));

        let first_miss = (0..40).find_map(|_| {
            runner.run_command(&random_move(&mut random), &mut |_| {}).ok();
            why_missed(&runner)
        });
        if let Some(why) = first_miss.filter(|why| why == SAFE || why == REPLACED) {
            assert!(!is_at_risk(&runner), "{why}\n{}", runner.learner_run().unwrap().run.script());
            misses.push(why);
        }
    }
    assert!([SAFE, REPLACED].iter().all(|why| misses.iter().any(|miss| miss == why)), "{misses:?}");
}
