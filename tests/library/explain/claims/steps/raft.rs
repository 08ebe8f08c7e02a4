//! The checks for sentences about particular cases in Raft.

use super::super::committed::is_committed_after;
use super::{Claim, has_bug, is_refusal, loss_holds};
use synod::model::{AnyEnvelope, Datum, Entry, Event, Facts, NodeFacts, NodeId};

pub(super) fn holds(claim: Claim<'_>, rule: &str, part: &str) -> Option<bool> {
    election(claim, rule, part)
        .or_else(|| replication(claim, rule, part))
        .or_else(|| restraint(claim, rule, part))
}

/// The sentences about a rule that keeps a node from doing something.
fn restraint(claim: Claim<'_>, rule: &str, part: &str) -> Option<bool> {
    let has_leases = claim.now().config.option_is(&synod::protocol::raft::LEASE, "on");
    let has_handed_over = || {
        claim.each_step(|_, before, _| {
            claim.has_sent(before.id, "timeout-now", |it| it.epoch() == before.epoch)
        })
    };

    Some(match (rule, part) {
        ("already-there", "keeps") => claim.each_step(|step, before, after| {
            let Some(Datum::Entries(sent)) = step.message.as_ref().and_then(|it| it.field("entries")) else {
                return false;
            };
            let kept = Datum::Range(sent.last_index() + 1, after.log().unwrap().last_index());
            before.log() == after.log() && claim.value("range") == kept
        }),
        ("restart", "voted") => claim.each_step(|_, _, after| after.vote() == Some(claim.value("vote"))),
        ("not-candidate", "crashed") => claim.has_happened(|step| {
            let Some((before, _)) = &step.before_and_after else { return false };
            let was_candidate =
                before.field("role") == Some("candidate".into()) && before.epoch == claim.number("term");
            matches!(step.event, Event::Crash(_)) && was_candidate
        }),
        ("read-asks", "leases-off") => !has_leases,
        ("read-asks", "lease-given-up") => has_handed_over(),
        ("read-asks", "lease-expired") => has_leases && !has_handed_over(),
        _ => return None,
    })
}

fn election(claim: Claim<'_>, rule: &str, part: &str) -> Option<bool> {
    let is_in_term = |message: &dyn AnyEnvelope| claim.agrees(message, "term", "term");
    let votes = || match claim.now().node(claim.node("node")).unwrap().field("votes_granted") {
        Some(Datum::Nodes(votes)) => votes,
        other => panic!("{other:?}"),
    };

    Some(match (rule, part) {
        ("election-timeout", "timer") => {
            claim.each_step(|step, _, _| matches!(step.event, Event::Timeout(..)))
        }
        ("grant-vote", "outcome") => {
            claim.each_step(|_, _, after| after.field("voted_for") == Some(claim.value("from")))
        }
        // A node that votes for a second candidate must be said to have lost its first vote.
        ("grant-vote", "cause") => claim.each("node", |node| {
            let is_other =
                |it: &dyn AnyEnvelope| is_in_term(it) && !is_refusal(it) && it.to() != claim.node("from");
            !claim.has_sent(node, "vote-reply", is_other)
        }),
        ("grant-vote", "first" | "first-without-log") => claim.each("node", |node| {
            let is_other =
                |it: &dyn AnyEnvelope| is_in_term(it) && !is_refusal(it) && it.to() != claim.node("from");
            !claim.has_sent(node, "vote-reply", is_other) && !claim.has_sent(node, "vote", is_in_term)
        }),
        ("grant-vote", _) if part.starts_with("lost") => {
            let voter = claim.node("node");
            let candidate = claim.nodes("vote").iter().next().unwrap_or(voter);
            let had_voted = claim.trace.states[..claim.shown.to].iter().any(|facts| {
                let node = facts.node(voter).unwrap();
                node.epoch == claim.number("term") && node.field("voted_for") == Some(candidate.into())
            });
            had_voted && loss_holds(claim, part)
        }
        ("grant-vote", "despite") => claim.each_step(|step, before, _| {
            let earlier = claim.nodes("vote").iter().next().unwrap_or(before.id);
            has_bug(step) && before.field("voted_for") == Some(earlier.into())
        }),
        ("delete-conflict", "committed") => claim.each_step(|step, before, _| {
            let earlier = &claim.trace.states[step.number as usize - 1];
            let committed = &synod::protocol::raft::raft_record(&earlier.safety).longest_applied;
            let index = claim.number("index");
            committed.entry(index).is_some() && committed.entry(index) == before.log().unwrap().entry(index)
        }),
        ("too-few-would-vote", "denied") => {
            claim.each("from", |from| claim.received(from, "prevote-reply").any(is_refusal))
        }
        (_, "refused") => claim.each("node", |node| claim.has_sent(node, "vote-reply", is_refusal)),
        ("up-to-date", "longer" | "later" | "empty" | "several") => claim.each_step(|step, before, _| {
            let Some(request) = step.message.as_deref() else { return false };
            let [term, index] = ["last_log_term", "last_log_index"].map(|name| match request.field(name) {
                Some(Datum::Number(number)) => number,
                _ => u64::MAX,
            });
            let (own_term, own_index) = log_end(before);
            match part {
                "longer" => own_term == term && own_index == claim.number("own_index") && own_index > index,
                "later" => own_term == claim.number("own_term") && own_term > term,
                "empty" => index == 0 && own_index > 0,
                _ => (own_term, own_index) > (term, index),
            }
        }),
        ("votes-missing", "outcome" | "brief") => votes().len() as u64 >= claim.number("count"),
        ("votes-missing", "own") => votes() == claim.nodes("node"),
        ("votes-missing", "voters") => claim.each("names", |voter| votes().contains(voter)),
        ("vote-denied", "hopeless" | "all-hopeless" | "too-few-left") => claim.each("node", |candidate| {
            let Some(Datum::Nodes(members)) = claim.now().node(candidate).unwrap().field("members") else {
                return false;
            };
            let in_flight =
                || claim.now().messages.iter().map(|flight| &*flight.message).filter(|it| is_in_term(*it));
            let may_count = |voter: &NodeId| {
                let own =
                    in_flight().filter(|it| it.from() == *voter && it.kind().script_name == "vote-reply");
                let mut replies = claim.received(*voter, "vote-reply").chain(own);
                let has_granted = replies.any(|it| it.to() == candidate && is_in_term(it) && !is_refusal(it));

                let (state, asker) =
                    (claim.now().node(*voter).unwrap(), claim.now().node(candidate).unwrap());
                let is_free =
                    [Some(Datum::Nothing), Some(candidate.into())].contains(&state.field("voted_for"));
                let would_grant = state.epoch < asker.epoch
                    || (state.epoch == asker.epoch && is_free && log_end(state) <= log_end(asker));
                let is_asked = in_flight()
                    .any(|it| it.kind().script_name == "vote" && (it.from(), it.to()) == (candidate, *voter));
                *voter == candidate || has_granted || (is_asked && would_grant)
            };
            members.iter().filter(may_count).count() <= members.len() / 2
        }),
        ("vote-denied", "beaten") => {
            [("node", "candidate"), ("leader", "leader")].iter().all(|(name, role)| {
                let node = claim.now().node(claim.node(name)).unwrap();
                node.epoch == claim.number("term") && node.field("role") == Some((*role).into())
            })
        }
        ("not-candidate", "won") => {
            claim.each_step(|_, before, _| before.field("role") == Some("leader".into()))
        }
        ("nothing-new", "follows" | "announced") => claim.each_step(|_, before, after| {
            after.known_leader() == Some(claim.node("from")) && before.known_leader() != after.known_leader()
        }),
        _ => return None,
    })
}

fn replication(claim: Claim<'_>, rule: &str, part: &str) -> Option<bool> {
    let has =
        |facts: &Facts, node: NodeId, index: &str| entry(facts.node(node).unwrap(), claim.number(index));
    let commit_index =
        |node: &NodeFacts| if let Datum::Number(index) = node.commit_progress() { index } else { 0 };

    Some(match (rule, part) {
        ("heartbeat", "resends" | "instead") => claim.each("names", |to| {
            let mut sent = claim.steps().iter().flat_map(|step| &step.sent);
            sent.any(|it| it.to() == to && it.field("entries").is_some_and(|entries| entries.length() > 0))
        }),
        ("append-request", "stale") => {
            claim.each("names", |node| claim.now().nodes[node.index()].epoch > claim.number("term"))
        }
        ("append-entries", "one" | "no-op") => claim.each_step(|_, before, after| {
            let index = claim.number("last");
            entry(before, index) != entry(after, index) && command(after, index) == claim.value("command")
        }),
        ("append-entries", "first") => claim.number("prev") == 0,
        ("append-entries", "matches") => claim.each_step(|_, before, _| {
            before.log().unwrap().term_at(claim.number("prev")) == Some(claim.number("prev_term"))
        }),
        ("delete-conflict", "replaces" | "replaces-one") => claim.each_step(|_, before, after| {
            let index = claim.number("index");
            let names_both = (command(before, index), command(after, index))
                == (claim.value("command"), claim.value("other"));
            entry(before, index) != entry(after, index) && (part == "replaces" || names_both)
        }),
        ("follow-commit", "cause") => claim.number("leader_commit") == claim.number("commit"),
        ("match", "committed") => {
            claim.each_step(|_, before, _| commit_index(before) >= claim.number("match"))
        }
        ("match", "short-of-majority") => claim.each_step(|_, _, after| {
            claim.number("count") < claim.number("quorum")
                && after.field("quorum") == Some(claim.value("quorum"))
        }),
        ("commit-by-majority", "one") => claim.each_step(|_, before, after| {
            let index = claim.number("index");
            commit_index(before) + 1 == index && command(after, index) == claim.value("command")
        }),
        ("commit-by-majority", "verified") => claim.once(|facts| {
            claim.each("holders", |node| has(facts, node, "index") == has(facts, claim.node("node"), "index"))
        }),
        ("commit-by-majority", "mistaken") => claim.once(|facts| {
            claim.each("names", |node| has(facts, node, "index") != has(facts, claim.node("node"), "index"))
        }),
        ("commit-by-majority", "dooms") => {
            let rival = has(claim.now(), claim.node("names"), "index");
            let is_ever_committed = claim.trace.states.iter().flat_map(|facts| &facts.nodes).any(|node| {
                commit_index(node) >= claim.number("index") && entry(node, claim.number("index")) == rival
            });
            let has_later_fault = claim.trace.steps[claim.shown.to..]
                .iter()
                .any(|step| matches!(step.event, Event::Wipe(_) | Event::Restore(..) | Event::InjectBug(_)));
            rival.is_some() && claim.now().injected_bugs.is_empty() && (!is_ever_committed || has_later_fault)
        }
        ("commit-own-term", "outcome" | "brief" | "unaware" | "unaware-brief") => {
            commit_index(claim.now().node(claim.node("node"))?) < claim.number("index")
        }
        ("commit-own-term", "earlier") => {
            let log = claim.now().node(claim.node("node"))?.log()?;
            log.term_at(claim.number("index"))? < claim.number("term")
                && is_committed_after(&log, claim.number("index"), &claim.trace.states[..=claim.shown.to])
        }
        _ => return None,
    })
}

fn entry(node: &NodeFacts, index: u64) -> Option<Entry> {
    node.log()?.entry(index).cloned()
}

fn command(node: &NodeFacts, index: u64) -> Datum {
    entry(node, index).and_then(|entry| entry.command).into()
}

fn log_end(node: &NodeFacts) -> (u64, u64) {
    node.log().map_or((0, 0), |log| (log.last_term(), log.last_index()))
}

/// Voters that refuse by different rules share a sentence, which names no reason. `None` for any other sentence.
pub(super) fn refusal_holds(claim: Claim<'_>) -> Option<bool> {
    let name = claim.text.key.strip_prefix("rule.raft.")?;
    let (kind, term) = match &*name.replace(".summary", ".outcome") {
        "one-vote.short" | "one-vote-own.short" | "up-to-date.short" => ("vote", Some(claim.number("term"))),
        "stale-vote.short" => ("vote", Some(claim.number("old"))),
        "lease-holds.outcome"
        | "outside-candidate.short"
        | "one-vote.outcome"
        | "one-vote-own.outcome"
        | "up-to-date.outcome"
        | "stale-vote.outcome" => ("vote", None),
        "stale-append.general" | "entry-missing.outcome" | "entry-differs.outcome" => ("append", None),
        "leads-itself.outcome" | "hears-leader.outcome" | "would-refuse.outcome" => ("prevote", None),
        _ => return None,
    };
    let holds = claim.each_step(|step, _, _| {
        let is_named = |request: &dyn AnyEnvelope| {
            request.kind().script_name == kind
                && (name.ends_with(".summary") || request.from() == claim.node("from"))
                && term.is_none_or(|it| it == request.epoch())
        };
        step.message.as_deref().is_some_and(is_named) && step.sent.iter().any(|reply| is_refusal(&**reply))
    });
    // A lease refuses pre-votes in the same words, and then the rule's own check applies.
    Some(holds).filter(|holds| *holds || !name.starts_with("lease-holds"))
}
