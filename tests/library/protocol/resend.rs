//! The option `resend` of two-phase commit: a restarted coordinator sends Commit again.

use crate::common::random::Rng;
use crate::common::tier::by_tier;
use crate::explain::explanations::{play, run, shows};
use synod::diagram::overview;
use synod::model::Event;
use synod::model::overview::RoundState;
use synod::session::Session;

/// n1 has committed a transfer between n2 and n3, and both Commit messages are in flight. n4 takes no part.
fn committed(resend: &str) -> Session {
    play(&format!(
        "two-phase-commit nodes=4 option=resend={resend}; request n1 n2-=30 n3+=30; deliver n1>n2; deliver n1>n3; \
         deliver n2>n1; deliver n3>n1"
    ))
}

const LOSE_DECISION: &str = "drop n1>n2; drop n1>n3; crash n1";

fn in_flight(session: &Session) -> Vec<String> {
    let messages = session.facts().messages;
    messages
        .iter()
        .map(|flight| format!("{} {}", flight.message.kind().script_name, flight.message.to()))
        .collect()
}

fn tracker(session: &Session) -> &'static str {
    let history = session.history();
    match overview::after_step_from_facts(history, history.cursor(), None, &session.facts(), None).rounds[0]
        .state
    {
        RoundState::Done => "done",
        RoundState::Stuck(_) => "blocked",
        _ => "running",
    }
}

#[test]
fn only_with_the_option_does_a_restart_resend_commit() {
    for (resend, expected) in [("off", &[][..]), ("on", &["commit n2", "commit n3"])] {
        let mut session = committed(resend);
        run(&mut session, LOSE_DECISION);
        assert!(in_flight(&session).is_empty(), "a node that is down sends nothing");
        run(&mut session, "restart n1");
        assert_eq!(in_flight(&session), expected);
    }
}

#[test]
fn a_lost_done_gets_a_second_commit_that_changes_nothing() {
    let mut session = committed("on");
    run(&mut session, "deliver n1>n2; deliver n1>n3; deliver n2>n1; drop n3>n1; crash n1; restart n1");
    assert_eq!(in_flight(&session), ["commit n3"]);
    run(&mut session, "settle; expect n3.balance == 130; crash n1; restart n1; expect messages == []");
}

#[test]
fn an_undecided_transaction_is_still_presumed_aborted() {
    let mut session =
        play("two-phase-commit option=resend=on; request n1 n2-=5 n3+=5; deliver n1>n2; drop n2>n1");
    run(&mut session, "drop n1>n3; crash n1; restart n1; expect messages == []");
    run(&mut session, "fire n2 inquire; settle; expect in_doubt == [] and n2.balance == 100");
}

#[test]
fn the_tracker_and_the_explanations_follow_the_resent_decision() {
    let mut session = committed("on");
    run(&mut session, LOSE_DECISION);
    assert_eq!(tracker(&session), "blocked");
    shows(&mut session, "dead-end", &["search.no-progress", "outage.down nodes=n1"]);
    shows(&mut session, "why-not outcome n2 1", &["why-not.in-doubt", "why-not.did-commit node=n1"]);
    // The resent messages arrive even if the coordinator crashes again.
    run(&mut session, "restart n1; crash n1");
    assert_eq!(tracker(&session), "running");
    shows(&mut session, "dead-end", &["search.alive-two-phase-commit count=2"]);
    run(&mut session, "deliver n1>n2 commit");
    shows(&mut session, "why", &["resend-commit"]);
    run(&mut session, "deliver n1>n3 commit");
    assert_eq!(tracker(&session), "done");
}

#[test]
fn after_any_run_a_restart_completes_every_committed_transaction() {
    let mut completed = 0;
    for seed in 0..by_tier(20, 500) {
        let (mut session, mut random) = (committed("on"), Rng(seed));
        run(&mut session, "request n1 n3-=5 n4+=5");
        for _ in 0..random.below(30) {
            let mut events = session.cluster().enabled_events();
            events.extend(session.facts().messages.iter().map(|flight| Event::Drop(flight.message.id())));
            session.apply(&random.pick(&events).unwrap(), &mut |_| {}).unwrap();
        }
        for node in session.facts().down().iter() {
            run(&mut session, &format!("restart {node}"));
        }
        run(&mut session, "settle");
        completed += u32::from(session.read("expect n2.balance == 70", &mut |_| {}).is_err());
        // `settle` fires no timer, so no participant asks.
        run(&mut session, "crash n1; restart n1; settle; expect violated == []");
        run(&mut session, "expect '1:commit' in n2.transactions and '1:commit' in n3.transactions");
        run(&mut session, "expect ('2:commit' in n1.transactions) == (n4.balance == 105)");
    }
    assert!(completed > 0, "no run needed the resent decision");
}
