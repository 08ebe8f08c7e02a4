//! The checks for sentences about particular cases in Paxos and Multi-Paxos.

use super::{Claim, has_bug, loss_holds};
use crate::common::options;
use std::sync::Arc;
use synod::model::{AnyEnvelope, Datum, Event, Facts, NodeId, NodeSet};
use synod::sim::Step;

pub(super) fn holds(claim: Claim<'_>, rule: &str, part: &str) -> Option<bool> {
    acceptor(claim, rule, part)
        .or_else(|| proposer(claim, rule, part))
        .or_else(|| elections(claim, rule, part))
}

/// The sentences of Multi-Paxos with `elections=on`.
fn elections(claim: Claim<'_>, rule: &str, part: &str) -> Option<bool> {
    Some(match (rule, part) {
        ("new-ballot", "campaigns") => claim.each_step(|step, _, _| {
            matches!(step.event, Event::Timeout(_, timer, _) if timer.name == "election")
                && step.sent.iter().any(|it| it.kind().script_name == "prepare")
        }),
        ("hear-leader", "follows") => claim.each_step(|_, _, after| {
            after.field("promised") == Some(claim.value("ballot"))
                && after.field("proposer") == Some(Datum::Nothing)
        }),
        ("behind", "cause") => claim.each_step(|step, before, _| {
            !before.knows_committed(claim.number("hole"))
                && step.message.as_ref().is_some_and(|it| claim.agrees(&**it, "last_applied", "last"))
        }),
        _ => return None,
    })
}

/// Whether the value of a sentence is chosen in single-decree Paxos.
fn is_chosen(claim: Claim<'_>, facts: &Facts) -> bool {
    let chosen = synod::protocol::paxos::safety_history::paxos_record(&facts.safety).chosen.iter();
    chosen.map(Datum::from).any(|value| value == claim.value("value"))
}

/// The sentences about acceptors and learners.
fn acceptor(claim: Claim<'_>, rule: &str, part: &str) -> Option<bool> {
    let is_of_ballot = |message: &dyn AnyEnvelope| claim.agrees(message, "ballot", "ballot");
    let is_single = claim.now().profile.name == "paxos";

    Some(match (rule, part) {
        ("restart", "accepted") => {
            claim.each_step(|_, _, after| after.field("accepted_value") == Some(claim.value("value")))
        }
        ("restart", "slots") => claim.each_step(|_, _, after| {
            after.field("accepted").is_some_and(|slots| slots != Datum::Slots(Default::default()))
        }),
        ("restart", "forgot-decision") => claim.has_happened(|step| {
            step.before_and_after.as_ref().is_some_and(|(before, after)| {
                !after.up && before.field("decided").is_some_and(|it| it.is_truthy())
            })
        }),
        // A reader takes this to mean that the node has never accepted anything.
        ("promise-reports", "general") | ("promise", "short") => claim.each("node", |node| {
            claim.has_sent(node, "promise", |it| it.field("ballot") == Some(claim.value("ballot")))
        }),
        ("promise", "cause") if is_single => {
            claim.each("node", |node| !claim.has_sent(node, "accepted", |_| true))
        }
        ("accept", _) if part.starts_with("lost") => {
            let Datum::Ballot(ballot) = claim.value("ballot") else { return Some(false) };
            let is_that = |it: &dyn AnyEnvelope| claim.agrees(it, "ballot", "earlier");
            matches!(claim.value("earlier"), Datum::Ballot(earlier) if earlier > ballot)
                && claim.each("node", |node| claim.has_sent(node, "promise", is_that))
                && loss_holds(claim, part)
        }
        ("promise", _) if part.starts_with("lost") && !is_single => {
            let is_that = |it: &dyn AnyEnvelope| claim.agrees(it, "value", "value");
            claim.each("node", |node| claim.has_sent(node, "accepted", is_that)) && loss_holds(claim, part)
        }
        ("promise", _) if part.starts_with("lost") => {
            let states = claim.trace.states[..claim.shown.to].iter();
            let mut held = states.filter_map(|facts| facts.node(claim.node("node"))?.field("accepted_value"));
            held.any(|value| value == claim.value("value")) && loss_holds(claim, part)
        }
        ("promise", "nothing" | "reports") => claim.each_step(|_, before, _| {
            (before.field("accepted") == Some(Datum::Slots(Default::default()))) == (part == "nothing")
        }),
        ("tell", "outdated" | "outdated-short" | "known") => claim.each("from", |asker| {
            claim.steps().iter().any(|step| {
                let state = &claim.trace.states[step.number as usize].nodes[asker.index()];
                let is_known = |it: &dyn AnyEnvelope| {
                    it.to() == asker
                        && matches!(it.field("slot"), Some(Datum::Number(slot)) if state.knows_committed(slot))
                };
                !step.sent.is_empty() && step.sent.iter().all(|it| is_known(&**it))
            })
        }),
        ("tell", "unknown" | "unknown-short" | "nothing" | "nothing-short" | "asked") => {
            let hole = claim.number("hole");
            let lacks_it = claim.each_step(|step, _, after| step.sent.is_empty() && !after.knows_committed(hole));
            // "Either" and "too" say that the node that has asked still lacks it.
            let askers_lack_it = claim.each("from", |asker| {
                claim.each_step(|step, _, _| {
                    let is_answer =
                        step.sent.is_empty() && step.message.as_ref().is_some_and(|it| it.from() == asker);
                    is_answer && !claim.trace.states[step.number as usize].nodes[asker.index()].knows_committed(hole)
                })
            });
            lacks_it && (askers_lack_it || !part.starts_with("unknown"))
        }
        ("accept", "again") => {
            claim.each_step(|_, before, after| before.field("accepted") == after.field("accepted"))
        }
        ("accept", "chosen" | "chosen-brief" | "majority") => {
            let has_accepted = |node| {
                let is_that = |it: &dyn AnyEnvelope| is_of_ballot(it) && claim.agrees(it, "value", "value");
                // A given state has acceptances from before the trace.
                claim.has_sent(node, "accepted", is_that)
                    || claim.trace.states[0].node(node).unwrap().field("promised").unwrap().is_truthy()
            };
            let is_new = !is_single || !is_chosen(claim, &claim.trace.states[claim.shown.from]);
            is_new
                && claim.each("names", has_accepted)
                && claim.nodes("names").len() >= claim.now().config.quorum()
        }
        ("accept", "unknown") => {
            !is_single
                || claim.now().nodes.iter().all(|node| node.field("decided") != Some(claim.value("value")))
        }
        ("learn", "founded") => !is_single || is_chosen(claim, claim.now()),
        ("learn", "acceptors-only") => {
            claim.each("names", |node| !claim.has_sent(claim.node("from"), "decide", |it| it.to() == node))
        }
        ("learn", "unfounded") => !is_single || !is_chosen(claim, claim.now()),
        _ => return None,
    })
}

fn proposer(claim: Claim<'_>, rule: &str, part: &str) -> Option<bool> {
    let is_of_ballot = |message: &dyn AnyEnvelope| claim.agrees(message, "ballot", "ballot");
    let promises = |from: NodeId| claim.received(from, "promise").filter(|it| is_of_ballot(*it));
    let reports = |promise: &dyn AnyEnvelope| promise.field("accepted_value").filter(Datum::is_truthy);
    let is_single = claim.now().profile.name == "paxos";

    Some(match (rule, part) {
        ("new-ballot", "asked") => claim.each_step(|step, _, _| matches!(step.event, Event::Request(..))),
        ("new-ballot", "retried") => claim.each_step(|step, _, _| matches!(step.event, Event::Timeout(..))),
        ("new-ballot", "reused") => {
            let preparing = claim.past().iter().filter(|step| {
                step.sent.iter().any(|it| it.kind().script_name == "prepare" && is_of_ballot(&**it))
            });
            preparing.count() > 1
        }
        ("promises-missing", "fewer") => {
            claim.now().injected_bugs.iter().any(|bug| bug.name == "quorum-half")
        }
        ("repeat", "nothing") => claim.number("count") == 0,
        ("free-choice", "again") => {
            let is_earlier =
                |it: &dyn AnyEnvelope| !claim.agrees(it, "slot", "slot") && claim.agrees(it, "value", "wish");
            let had_slot = claim.has_sent(claim.node("node"), "propose", is_earlier);
            let is_timeout = claim.each_step(|step, _, _| matches!(step.event, Event::Timeout(..)));
            is_timeout && (had_slot || claim.past().iter().any(|step| has_bug(step)))
        }
        ("free-choice", "stale") => claim.each("names", |node| {
            match (claim.now().node(node).unwrap().field("promised"), claim.value("ballot")) {
                (Some(Datum::Ballot(promised)), Datum::Ballot(ballot)) => promised > ballot,
                _ => false,
            }
        }),
        ("promises-missing", "own") => claim.nodes("promises") == claim.nodes("node"),
        ("accepted-missing", "hopeless" | "outbid") => {
            let Datum::Ballot(ballot) = claim.value("ballot") else { return Some(false) };
            let is_outbid = claim.each("names", |node| {
                let promised = claim.now().node(node).unwrap().field("promised");
                let is_that = |it: &dyn AnyEnvelope| {
                    is_of_ballot(it) && (is_single || claim.agrees(it, "slot", "slot"))
                };
                matches!(promised, Some(Datum::Ballot(higher)) if higher > ballot)
                    && !claim.has_sent(node, "accepted", is_that)
            });
            is_outbid
                && options::acceptors(claim.now()).len() - claim.nodes("names").len()
                    < claim.now().config.quorum()
        }
        ("accepted-missing", "own") => claim.nodes("voters") == claim.nodes("node"),
        ("free-choice", "cause" | "majority" | "outruns") if is_single => {
            let are_empty = claim.each("promises", |from| promises(from).any(|it| reports(it).is_none()));
            let is_miscounted = claim.past().iter().any(|step| has_bug(step));
            let has_lost = part != "outruns" || !is_chosen_later(claim);
            let is_majority = claim.nodes("promises").len() >= claim.now().config.quorum();
            (are_empty || is_miscounted) && has_lost && (is_majority || part == "cause")
        }
        ("adopt-highest", "instead") => claim.value("value") != claim.value("wish"),
        ("adopt-highest", "as-new-leader") => claim.each_step(|_, before, after| {
            before.status.activity != synod::model::Activity::Leading
                && after.status.activity == synod::model::Activity::Leading
        }),
        ("adopt-highest", "proven") if !is_chosen(claim, claim.now()) => false,
        ("adopt-highest", "reported" | "highest" | "proven" | "by-rule") => claim.each("names", |from| {
            promises(from).any(|it| {
                claim.agrees(it, "accepted_value", "value") && claim.agrees(it, "accepted_ballot", "reported")
            })
        }),
        ("late-promise", "reports" | "after") => {
            claim.each("from", |from| promises(from).any(|it| reports(it) == Some(claim.value("other"))))
        }
        _ => return None,
    })
}

/// Whether the ballot that a sentence rules out gets a majority after all, while every node keeps its disk.
fn is_chosen_later(claim: Claim<'_>) -> bool {
    let is_fault =
        |step: &&Arc<Step>| matches!(step.event, Event::Wipe(_) | Event::Restore(..) | Event::InjectBug(_));
    let sent = claim.trace.steps.iter().take_while(|step| !is_fault(step)).flat_map(|step| &step.sent);
    let acceptances =
        sent.filter(|it| it.kind().script_name == "accepted" && claim.agrees(&***it, "ballot", "rival"));
    acceptances.map(|it| it.from()).collect::<NodeSet>().len() >= claim.now().config.quorum()
}
