//! Checks the sentences that name an obstacle, the cause of a violation, or the state of an election.

use super::future::{self, Freedom};
use super::past::get;
use super::runs::Run;
use super::{Claim, Question};
use crate::common::random::Rng;
use synod::explain::why::Subject;
use synod::model::{Activity, AnyEnvelope, Datum, Event, Facts, NodeFacts, NodeId, NodeSet};
use synod::protocol::raft::raft_record;

/// Whether the sentence is true; `None` if it is of another kind.
pub fn holds(claim: &Claim<'_>, random: &mut Rng) -> Option<bool> {
    let key = &*claim.text.key;
    violation(claim, key)
        .or_else(|| logs(claim, key, random))
        .or_else(|| leaders(claim, key, random))
        .or_else(|| ballots(claim, key))
        .or_else(|| transactions(claim, key, random))
}

fn violation(claim: &Claim<'_>, key: &str) -> Option<bool> {
    let step = || claim.run.step(claim.number("moment")).unwrap();
    Some(match key {
        "why.bug-acted" => {
            let mut bugs = step().reasons.iter().filter_map(|reason| reason.bug);
            bugs.any(|bug| claim.value("name") == String::from(bug.name).into())
        }
        "why-not.rule-changed" => {
            let mut bugs = claim.run.now().injected_bugs.iter();
            bugs.any(|bug| claim.value("name") == String::from(bug.name).into())
        }
        "why-not.moved-on" => {
            let mut sent = claim.run.sent();
            sent.any(|message| {
                // With `skip-prepare`, a ballot begins with Propose.
                ["prepare", "propose"].contains(&message.kind().script_name)
                    && message.field("ballot") == Some(claim.value("ballot"))
            })
        }
        "why.broken-at" => {
            let Question::Why(Subject::Violation(id)) = claim.question else { return None };
            // A given state may violate a guarantee from the start.
            claim.number("moment") == 0
                || step().violations.iter().any(|violation| violation.guarantee == *id)
        }
        // The checks of guarantees have their own tests.
        _ if key.starts_with("guarantee.") => true,
        _ => return None,
    })
}

fn log_end(node: &NodeFacts) -> (u64, u64) {
    let log = node.log().unwrap();
    (log.last_term(), log.last_index())
}

fn logs(claim: &Claim<'_>, key: &str, random: &mut Rng) -> Option<bool> {
    let run = claim.run;
    let own = || run.node(claim.node("node"));
    let from_leader = || {
        let route = (claim.node("leader"), claim.node("node"));
        run.sent().filter(move |it| (it.from(), it.to()) == route && it.kind().script_name == "append")
    };
    let last_entry = |message: &dyn AnyEnvelope| message.field("entries").unwrap().last_index();
    let has_rival = || {
        let conflict = claim.number("conflict");
        let committed = &super::committed::committed_log(&run.states);
        conflict <= claim.number("index")
            && committed.digest_at(conflict) != own().log().unwrap().digest_at(conflict)
            && claim.value("entry") == committed.entry(conflict).into()
    };

    Some(match key.strip_prefix("why-not.")? {
        "log-empty" => log_end(own()) == (0, 0),
        "log-end" => log_end(own()) == (claim.number("term"), claim.number("index")),
        "entry-unsent" => {
            let term = run.node(claim.node("leader")).epoch;
            !from_leader().any(|it| it.epoch() == term && last_entry(it) >= claim.number("index"))
        }
        "commit-capped" => from_leader().any(|it| {
            it.field("leader_commit") == Some(claim.value("commit"))
                && last_entry(it) == claim.number("index")
        }),
        "rival-committed" => has_rival(),
        "doomed" => {
            let index = claim.number("index");
            let entry = own().log().unwrap().digest_at(index);
            let stays_out =
                |facts: &Facts| Some(raft_record(&facts.safety).longest_applied.digest_at(index) != entry);
            has_rival() && future::always(run.session.cluster(), Freedom::Everything, random, stays_out)
        }
        "stale-leader" | "stale-leader-cut" => {
            let is_cut = |other| !key.ends_with("-cut") || run.now().is_cut(other, own().id);
            let is_ahead = |other| run.node(other).epoch > claim.number("term") && is_cut(other);
            own().status.activity == Activity::Leading
                && own().epoch == claim.number("term")
                && !claim.nodes("names").is_empty()
                && claim.nodes("names").iter().all(is_ahead)
        }
        _ => return None,
    })
}

fn is_prevoting(node: &NodeFacts) -> bool {
    let field = node.profile.fields.iter().find(|field| field.name == "prevotes");
    field.is_some_and(|field| node.read(field.whole()).length() > 0)
}

fn leaders(claim: &Claim<'_>, key: &str, random: &mut Rng) -> Option<bool> {
    let run = claim.run;
    let facts = run.now();
    let running = facts.nodes.iter().filter(|node| node.up && !node.paused);
    let candidates: NodeSet = running
        .filter(|it| it.status.activity == Activity::Campaigning || is_prevoting(it))
        .map(|it| it.id)
        .collect();
    let mut winners = || -> NodeSet {
        facts
            .config
            .node_ids()
            .filter(|node| future::can_win_with_log(run.session.cluster(), *node, random))
            .collect()
    };

    if key == "show.timer" {
        // Time may have passed since the last step.
        let now = run.session.facts().time;
        let due = now + claim.number("time");
        let mut timers = run.node(claim.node("node")).timers.iter();
        return Some(timers.any(|(timer, time)| timer.name == "election" && due == now.max(*time)));
    }

    Some(match key.strip_prefix("why.")? {
        "own-copy" => {
            let mut unanswered =
                facts.clients.newest_first().filter(|(_, request)| request.reply().is_none());
            facts.profile.name == "active"
                && unanswered.any(|(_, request)| request.node == claim.node("node"))
        }
        "no-quorum" => !super::screen::raw::has_majority(facts),
        "rival-candidates" => claim.nodes("names") == candidates,
        "no-candidate" => candidates.is_empty(),
        "leader-down" => {
            let led = |facts: &Facts| {
                facts.leaders().any(|it| (it.id, it.epoch) == (claim.node("node"), claim.number("term")))
            };
            candidates.is_empty() && facts.down().contains(claim.node("node")) && run.states.iter().any(led)
        }
        "winners" | "winners-all" | "winners-none" => claim.nodes("names") == winners(),
        "unaware-raft" | "unaware-multi-paxos" | "unaware-passive" => {
            let deliveries = run.steps.iter().filter(|step| matches!(step.event, Event::Deliver(_)));
            let mut received = deliveries.filter_map(|step| step.message.as_deref());
            received.all(|it| it.to() != claim.node("node") || it.epoch() <= claim.number("term"))
                && run.node(claim.node("other")).status.activity == Activity::Leading
        }
        _ => return None,
    })
}

/// The values that were sent as proposals in the ballot of the claim.
fn proposed(claim: &Claim<'_>) -> Vec<Datum> {
    let proposals = claim.run.sent().filter(|it| it.kind().script_name == "propose");
    let own = proposals.filter(|it| it.field("ballot") == Some(claim.value("ballot")));
    own.filter_map(|it| it.field("value")).collect()
}

/// Whether a node has ever held a value as accepted.
fn has_accepted(run: &Run, node: NodeId, value: &Datum) -> bool {
    run.states.iter().any(|facts| get(facts, node, "accepted_value") == *value)
}

fn ballots(claim: &Claim<'_>, key: &str) -> Option<bool> {
    let run = claim.run;
    let value = claim.value("value");
    // A node that has lost its disk may use a ballot twice.
    let is_unproposed = || proposed(claim).is_empty() || !run.is_correct();

    Some(match key {
        "why-not.higher-promise" => {
            let (Datum::Ballot(promised), Datum::Ballot(ballot)) =
                (claim.value("promised"), claim.value("ballot"))
            else {
                return Some(false);
            };
            promised > ballot && get(run.now(), claim.node("node"), "promised") == promised.into()
        }
        "why-not.never-proposed" | "why.proposer-stopped" => is_unproposed(),
        "why-not.other-proposed" => proposed(claim).contains(&claim.value("other")),
        // If it was proposed, the sentence has further checks.
        "why-not.none-accepted" | "why-not.did-propose" if !proposed(claim).contains(&value) => false,
        "why-not.unreported" => claim.nodes("names").iter().all(|acceptor| {
            let Datum::Nodes(counted) = get(run.now(), claim.node("node"), "promises") else { return false };
            has_accepted(run, acceptor, &value) && !counted.contains(acceptor)
        }),
        "why.majority-accepted" => {
            let voters = claim.nodes("voters");
            voters.len() >= run.now().config.quorum() && voters.iter().all(|it| has_accepted(run, it, &value))
        }
        "why.chance-adopted" | "why.chance-open" | "why.chance-in-progress" | "why.chance-none" => {
            // `outlook` tries to refute these verdicts.
            let outlook = run.session.exact_outlook().unwrap();
            let is_possible = outlook.verdicts.iter().any(|finding| {
                let synod::search::exact::ItemVerdict::Value(found) = finding else { return false };
                Datum::from(found.value.clone().flatten()) == value && finding.has_witness_run()
            });
            is_possible != (key == "why.chance-none")
        }
        "why.entry-at-risk" | "why.entry-doomed" | "why.entry-leader-lacks" | "why.entry-rival-wins" => {
            entry_chances(claim, key)
        }
        "why.earlier-slots" => run.now().nodes.iter().any(|node| node.log().unwrap().last_index() > 5),
        _ => return None,
    })
}

/// Whether the named nodes have the entry, or lack it, and its verdict is the one that `outlook` tries to refute.
fn entry_chances(claim: &Claim<'_>, key: &str) -> bool {
    use synod::search::exact::{ItemVerdict, logs::EntryStatus};
    let (index, term) = (claim.number("index"), claim.number("term"));
    let has_entry = |node| claim.run.node(node).log().unwrap().term_at(index) == Some(term);
    let verdict = if key == "why.entry-doomed" { EntryStatus::Doomed } else { EntryStatus::AtRisk };

    let outlook = claim.run.session.exact_outlook().unwrap();
    let has_verdict = outlook.verdicts.iter().any(|finding| {
        matches!(finding, ItemVerdict::Entry(entry) if (entry.index, entry.term, entry.status) == (index, term, verdict))
    });
    has_verdict
        && match key {
            "why.entry-leader-lacks" | "why.entry-rival-wins" => !has_entry(claim.node("node")),
            _ => {
                claim.nodes("names")
                    == claim.run.now().config.node_ids().filter(|node| has_entry(*node)).collect()
            }
        }
}

/// A node's state of a transaction, or an empty text.
pub fn transaction_state(facts: &Facts, node: NodeId, transaction: u64) -> String {
    let prefix = format!("{transaction}:");
    let states = get(facts, node, "transactions").items().unwrap();
    states
        .iter()
        .find_map(|state| state.to_string().strip_prefix(&prefix).map(String::from))
        .unwrap_or_default()
}

fn transactions(claim: &Claim<'_>, key: &str, random: &mut Rng) -> Option<bool> {
    let run = claim.run;
    let state = |facts: &Facts| transaction_state(facts, claim.node("node"), claim.number("transaction"));
    let changed = || {
        let step = claim.number("moment") as usize;
        (state(&run.states[step - 1]), state(&run.states[step]))
    };
    let is_about = |message: &dyn AnyEnvelope, kind: &str| {
        message.kind().script_name == kind && message.field("transaction") == Some(claim.value("transaction"))
    };

    Some(match key.strip_prefix("why-not.")? {
        "did-abort-crash" => {
            let event = &run.step(claim.number("moment")).unwrap().event;
            *event == Event::Crash(claim.node("node")) && changed() == ("open".into(), "abort".into())
        }
        "commit-lost" => changed().0 == "commit" && state(run.now()) != "commit",
        "record-lost" => !changed().0.is_empty() && changed().1.is_empty() && state(run.now()).is_empty(),
        "no-participant" => {
            let asked: NodeSet = run.sent().filter(|it| is_about(*it, "prepare")).map(|it| it.to()).collect();
            asked == claim.nodes("names") && !asked.contains(claim.node("node"))
        }
        word @ ("presumes-abort" | "answers-abort") => {
            let never_commits = |facts: &Facts| Some(state(facts) == "abort");
            run.node(claim.node("node")).up == (word == "answers-abort")
                && future::always(run.session.cluster(), Freedom::Everything, random, never_commits)
        }
        _ => return None,
    })
}
