//! Checks the answers to `why-not lead` in Multi-Paxos against the trace, and the facts about its leaders.

use super::Claim;
use super::past::get;
use crate::common::sessions::session_from_script;
use synod::i18n::Language;
use synod::model::{Activity, Datum, Event, Facts};
use synod::session::Outcome;

/// Whether the sentence is true; `None` if it is of another kind.
pub fn holds(claim: &Claim<'_>) -> Option<bool> {
    let run = claim.run;
    let is_idle = || run.node(claim.node("node")).status.activity == Activity::Following;
    let has_timer = || run.node(claim.node("node")).timers.iter().any(|(timer, _)| timer.name == "election");

    Some(match &*claim.text.key {
        "why-not.leads-ballot" => {
            let Datum::Ballot(ballot) = claim.value("ballot") else { return Some(false) };
            let leads = |facts: &Facts| {
                facts.leaders().any(|it| (it.id, it.status.epoch) == (ballot.proposer, ballot.round))
            };
            ballot.proposer == claim.node("node") && run.exactly_since(claim.number("moment"), leads)
        }
        "why-not.no-ballot" => is_idle() && !has_timer(),
        "why-not.awaits-timeout" => is_idle() && has_timer(),
        "why-not.follows-ballot" => {
            let (node, leader) = (claim.node("node"), claim.node("leader"));
            let deliveries = run.steps.iter().filter(|step| matches!(step.event, Event::Deliver(_)));
            let mut received = deliveries.filter_map(|step| step.message.as_deref());
            is_idle()
                && received.any(|it| (it.from(), it.to()) == (leader, node))
                && matches!(get(run.now(), node, "promised"), Datum::Ballot(it) if it.proposer == leader)
                && run.now().leaders().any(|it| it.id == leader)
        }
        _ => return None,
    })
}

const ELECTED: &str = "cluster multi-paxos nodes=3 option=elections=on\ntimeout n3\nsettle\n";

#[test]
fn multi_paxos_has_the_facts_about_past_leaders() {
    for script in [
        "expect led|length == 1 and led[0].node == 'n3' and downtime == 0",
        "cut n1-n3\nrun 2s\nexpect led|length > 3",
        "kill n3\nrun 100ms\nexpect downtime == 100 and led[0].until == 0",
        // n3 can reach n2, but n2 has promised a higher ballot.
        "timeout n1\ndeliver n1>n2\nkill n1\ndrop n1>n3\nrun 20ms\nexpect leaders == ['n3'] and downtime == 20",
    ] {
        session_from_script(&format!("{ELECTED}{script}"));
    }
}

#[test]
fn why_not_lead_has_an_answer_for_each_role() {
    for (commands, node, answer) in [
        ("", "n3", "n3 has led with ballot 1.n3 since step"),
        ("", "n1", "n1 follows n3"),
        ("kill n3", "n3", "n3 has been down"),
        ("kill n3", "", "n1 and n2 are not running a ballot"),
        ("kill n3\ntimeout n1", "n1", "n3 has been down"),
    ] {
        let mut session = session_from_script(&format!("{ELECTED}{commands}"));
        let outcome = session.read(&format!("show why-not lead {node}"), &mut |_| {}).unwrap();
        let Outcome::Show(view) = outcome else { panic!("{outcome:?}") };
        let shown = session.show(view.as_ref(), Language::En.catalog()).unwrap();
        assert!(shown.contains(answer), "{commands}: {shown}");
    }
}
