//! Checks sentences about the past and the present against the trace.

use super::runs::Run;
use super::{Claim, Question};
use synod::explain::why::Subject;
use synod::model::{
    Activity, AnyEnvelope, Datum, Event, Facts, FieldPart, NodeFacts, NodeId, NodeSet, Selector,
};

/// Whether the sentence is true; `None` if it is not about the past or the present.
pub fn holds(claim: &Claim<'_>) -> Option<bool> {
    let key = &*claim.text.key;
    if key.starts_with("rule.") || key.starts_with("bug.") || key.starts_with("pane.chosen") {
        // A node gave this reason itself, or it is a fact that other tests cover.
        return Some(true);
    }
    request(claim, key)
        .or_else(|| message(claim, key))
        .or_else(|| outage(claim, key))
        .or_else(|| elections(claim, key))
        .or_else(|| entries(claim, key))
        .or_else(|| paxos(claim, key))
        .or_else(|| transactions(claim, key))
        .or_else(|| health(claim, key))
        .or_else(|| field(claim, key))
}

pub fn get(facts: &Facts, node: NodeId, name: &str) -> Datum {
    facts.node(node).unwrap().field(name).unwrap_or(Datum::Nothing)
}

fn number(value: Option<Datum>) -> u64 {
    if let Some(Datum::Number(number)) = value { number } else { 0 }
}

fn is_delivered(run: &Run, id: &str) -> bool {
    run.steps.iter().any(|step| matches!(step.event, Event::Deliver(known) if known.to_string() == id))
}

/// Whether a request is one that the question is about.
fn is_relevant(claim: &Claim<'_>, request: &dyn AnyEnvelope, is_newest: bool) -> bool {
    let entries = request.field("entries").map_or(0, |entries| entries.last_index());
    let last = entries.max(number(request.field("last_included_index")));
    let sender = claim.run.node(request.from());
    match claim.question {
        Question::WhyNot("commit", values) => {
            last.max(number(request.field("leader_commit"))) >= number(values.get(1).cloned())
        }
        Question::WhyNot("append", _) if sender.status.activity == Activity::Leading => {
            request.epoch() == sender.epoch && last >= sender.log().unwrap().last_index()
        }
        // A chosen command may wait for an earlier slot.
        Question::WhyNot("choose", values) => {
            request.field("value").is_none_or(|value| value == values[0])
                || is_chosen(claim.run.now(), &values[0])
        }
        Question::WhyNot("decide" | "propose" | "apply", _) => true,
        // A node that has lost its term may campaign for the same term twice.
        Question::WhyNot("lead", _) if !claim.run.is_correct() => {
            is_newest || request.epoch() == sender.epoch
        }
        _ => is_newest,
    }
}

/// Sentences about a request for a vote, an acknowledgment, a promise or an acceptance.
fn request(claim: &Claim<'_>, key: &str) -> Option<bool> {
    let (outcome, word) = key.strip_prefix("why-not.")?.split_once('-')?;
    let (kinds, reply): (&[&str], &str) = match word {
        "vote" => (&["vote"], "vote-reply"),
        "prevote" => (&["prevote"], "prevote-reply"),
        "append" => (&["append", "snapshot"], "append-reply"),
        "promise" => (&["prepare"], "promise"),
        "accept" => (&["propose"], "accepted"),
        _ => return None,
    };
    let (run, node) = (claim.run, claim.node("node"));
    if outcome == "itself" {
        return Some(word == "append" || get(run.now(), node, "voted_for") != node.into());
    }
    let from = claim.node("from");
    let is_request =
        |it: &dyn AnyEnvelope| (it.from(), it.to()) == (from, node) && kinds.contains(&it.kind().script_name);
    let newest = run.sent().rev().find(|it| is_request(*it)).map(|it| it.id());
    let fits = |it: &dyn AnyEnvelope| is_request(it) && is_relevant(claim, it, Some(it.id()) == newest);
    Some(match outcome {
        "never" => newest.is_none(),
        "open" => {
            let id = claim.value("message").to_string();
            run.sent().any(|it| fits(it) && it.id().to_string() == id) && !is_delivered(run, &id)
        }
        _ => run.step(claim.number("moment")).is_some_and(|step| {
            let is_denial =
                |it: &dyn AnyEnvelope| it.fields().iter().any(|(_, it)| *it == Datum::Flag(false));
            let granted = step.sent.iter().any(|it| it.kind().script_name == reply && !is_denial(&**it));
            matches!(step.event, Event::Deliver(_))
                && step.message.as_deref().is_some_and(fits)
                && granted == (outcome == "did")
        }),
    })
}

/// Sentences about the fate of a message.
fn message(claim: &Claim<'_>, key: &str) -> Option<bool> {
    let (run, id) = (claim.run, claim.value("message").to_string());
    let step = || run.step(claim.number("moment")).unwrap();
    let did = |verb: &str| step().event.to_string() == format!("{verb} {id}");
    let copies = || run.now().messages.iter().filter(|it| it.message.id().to_string() == id);
    Some(match key {
        "why.message-sent" => step().sent.iter().any(|it| it.id().to_string() == id),
        "why.arrived" => did("deliver"),
        "why.lost" | "why-not.dropped" => did("drop") && !is_delivered(run, &id) && copies().count() == 0,
        "why.held" | "why-not.delayed" => did("hold") && copies().count() > 0 && copies().all(|it| it.held),
        "why.flies" | "why-not.in-flight" => copies().any(|it| !it.held),
        _ => return None,
    })
}

fn outage(claim: &Claim<'_>, key: &str) -> Option<bool> {
    let since = |holds: &dyn Fn(&Facts) -> bool| claim.run.exactly_since(claim.number("moment"), holds);
    let is_slow = |from, to| claim.run.now().slow_links.iter().any(|(link, _)| *link == (from, to));
    Some(match key {
        "why-not.down" => since(&|facts| facts.down().contains(claim.node("node"))),
        "why-not.paused" => since(&|facts| facts.paused().contains(claim.node("node"))),
        "why-not.cut" => since(&|facts| facts.is_cut(claim.node("from"), claim.node("to"))),
        "why-not.slow-link" => is_slow(claim.node("from"), claim.node("to")),
        "why-not.slow-node" => {
            let node = claim.node("node");
            claim
                .run
                .now()
                .config
                .node_ids()
                .all(|other| other == node || (is_slow(node, other) && is_slow(other, node)))
        }
        "why-not.changed-timeouts" => {
            let mut events = claim.run.steps.iter().map(|step| &step.event);
            let last = events
                .rfind(|event| matches!(event, Event::SetTimeouts(node, _) if *node == claim.node("node")));
            matches!(last, Some(Event::SetTimeouts(_, Some(_))))
        }
        "why-not.commit-down" | "why-not.decide-down" | "why.memory-lost" => {
            !claim.run.node(claim.node("node")).up
        }
        _ => return None,
    })
}

/// Whether the sentence counts these nodes correctly, and they are not a quorum.
fn is_short_of_quorum(claim: &Claim<'_>, nodes: NodeSet) -> bool {
    let Datum::Record(joint) = get(claim.run.now(), claim.node("node"), "joint") else {
        return nodes.len() as u64 == claim.number("count") && claim.number("count") < claim.number("quorum");
    };
    let parts = ["old", "new"].map(|part| {
        let Some((_, Datum::Nodes(voters))) = joint.iter().find(|(name, _)| *name == part) else {
            unreachable!()
        };
        let stated = (claim.number(&format!("{part}_count")), claim.number(&format!("{part}_quorum")));
        let actual = (nodes.intersection(*voters).len() as u64, voters.len() as u64 / 2 + 1);
        (stated == actual, actual.0 < actual.1)
    });
    parts.iter().all(|(is_right, _)| *is_right) && parts.iter().any(|(_, is_short)| *is_short)
}

fn elections(claim: &Claim<'_>, key: &str) -> Option<bool> {
    let run = claim.run;
    let since = |name: &str, value: Datum| {
        run.since(claim.number("moment"), |facts| get(facts, claim.node("node"), name) == value)
    };
    let in_term = || since("current_term", claim.value("term"));
    // Every listed node granted the request, and they are too few.
    let are_too_few = |reply: &str| {
        let (node, votes) = (claim.node("node"), claim.nodes("votes"));
        let granted = |voter| {
            let mut replies =
                run.sent().filter(|it| (it.from(), it.to(), it.kind().script_name) == (voter, node, reply));
            voter == node || replies.any(|it| it.field("vote_granted") == Some(true.into()))
        };
        votes.iter().all(granted) && is_short_of_quorum(claim, votes)
    };
    Some(match key.strip_prefix("why-not.")? {
        "did-lead" => since("role", "leader".into()) && in_term(),
        "voted-itself" => since("voted_for", claim.value("node")),
        "commit-candidate" => since("role", "candidate".into()),
        "commit-alone" => since("leader", Datum::Nothing),
        "timer-reset" => {
            let leader = run.node(claim.node("leader"));
            let follows = |node| {
                run.node(node).known_leader() == Some(leader.id) && run.node(node).epoch == leader.epoch
            };
            leader.status.activity == Activity::Leading
                && super::questions::named(claim, "node").iter().all(follows)
        }
        "follows" => {
            let leader = run.node(claim.node("leader")).status;
            since("leader", claim.value("leader"))
                && (leader.activity, leader.epoch) == (Activity::Leading, claim.number("term"))
        }
        "higher-term" => run.node(claim.node("other")).epoch == claim.number("term"),
        "votes-missing" | "votes-missing-joint" => {
            since("role", "candidate".into()) && in_term() && are_too_few("vote-reply")
        }
        "prevotes-missing" | "prevotes-missing-joint" => are_too_few("prevote-reply"),
        _ => return None,
    })
}

fn entries(claim: &Claim<'_>, key: &str) -> Option<bool> {
    let (run, index) = (claim.run, || claim.number("index"));
    let entry = |facts: &Facts, node| facts.node(node).unwrap().log().unwrap().entry(index()).cloned();
    let lacks = |facts: &Facts| entry(facts, claim.node("node")).is_none();
    let commit = |facts: &Facts, name| number(Some(get(facts, claim.node(name), "commit_index")));
    let has_it = |other| entry(run.now(), other) == entry(run.now(), claim.node("node"));
    let is_open = || commit(run.now(), "node") < index();
    let is_correct = run.is_correct();
    let leads = || {
        let leader = run.node(claim.node("leader")).status;
        (leader.activity, leader.epoch) == (Activity::Leading, run.node(claim.node("node")).epoch)
    };
    Some(match key {
        "why.commit-reached" => {
            run.exactly_since(claim.number("moment"), |facts| commit(facts, "node") >= index())
        }
        "why.no-entry" if run.now().profile.name == "raft" => run.since(0, lacks),
        "why.no-entry" | "why-not.no-entry" => lacks(run.now()),
        "why-not.entry-gone" => run.exactly_since(claim.number("moment"), lacks),
        "why-not.unheard" => has_it(claim.node("other")),
        "why-not.no-majority" | "why-not.no-majority-joint" => {
            (!is_correct || claim.nodes("holders").iter().all(has_it))
                && is_short_of_quorum(claim, claim.nodes("holders"))
        }
        "why-not.commit-leader" => commit(run.now(), "leader") < index() && is_open() && leads(),
        "why.entry-held" => claim.value("value") == entry(run.now(), claim.node("node")).as_ref().into(),
        "why-not.applies-committed" => {
            !is_correct
                || run.now().nodes.iter().all(|it| it.field("last_applied") == it.field("commit_index"))
        }
        "why-not.commit-no-leader" => {
            !leads() && get(run.now(), claim.node("node"), "leader") == claim.value("leader")
        }
        "why-not.commit-known" => {
            let log = run.node(claim.node("node")).log().unwrap();
            let is_committed =
                |step: &usize| super::committed::is_committed_after(&log, index(), &run.states[..=*step]);
            let first = (0..run.states.len()).find(is_committed);
            is_open() && (!is_correct || first == Some(claim.number("moment") as usize))
        }
        "why-not.commit-not-sent" => !run.sent().any(|it| {
            let told = number(it.field("leader_commit")).max(number(it.field("last_included_index")));
            (it.from(), it.to()) == (claim.node("leader"), claim.node("node")) && told >= index()
        }),
        "why-not.needs-snapshot" => run.node(claim.node("leader")).snapshot_index() >= index(),
        "why-not.commit-counted" | "why-not.commit-pending" => !is_correct && is_open(),
        _ => return None,
    })
}

/// The nodes that have sent a message of this kind for the ballot of the claim.
fn senders(claim: &Claim<'_>, kind: &str) -> NodeSet {
    let fits = |it: &&dyn AnyEnvelope| {
        it.kind().script_name == kind && it.field("ballot") == Some(claim.value("ballot"))
    };
    let fits =
        |it: &&dyn AnyEnvelope| fits(it) && it.field("slot").is_none_or(|it| it == claim.value("slot"));
    let has_value =
        |it: &&dyn AnyEnvelope| kind != "accepted" || it.field("value") == Some(claim.value("value"));
    claim.run.sent().filter(fits).filter(has_value).map(|it| it.from()).collect()
}

fn is_chosen(facts: &Facts, value: &Datum) -> bool {
    let fact = facts.profile.facts.iter().find(|fact| fact.signature.name == "chosen").unwrap();
    let synod::model::FactSource::SafetyHistory(read) = fact.source else { unreachable!() };
    read(&facts.safety).items().unwrap().iter().any(|item| match item {
        Datum::Record(parts) => parts.iter().any(|(name, part)| *name == "value" && part == value),
        item => item == value,
    })
}

fn paxos(claim: &Claim<'_>, key: &str) -> Option<bool> {
    let (run, value) = (claim.run, claim.value("value"));
    let chosen_since = || run.exactly_since(claim.number("moment"), |facts| is_chosen(facts, &value));
    let is_open = || match claim.value("slot") {
        Datum::Number(slot) => !super::slots::chosen(run.now(), slot).contains(&value),
        _ => !is_chosen(run.now(), &value),
    };
    // Injected bugs may accept without replying, or reply without accepting.
    let replied =
        |nodes: NodeSet, kind| !run.is_correct() || nodes.intersection(senders(claim, kind)) == nodes;
    let proposes = |name| {
        let Datum::Record(parts) = get(run.now(), claim.node("node"), "proposer") else { return false };
        parts.contains(&("value", claim.value(name)))
    };
    Some(match key.strip_prefix("why-not.")? {
        "did-choose" | "did-choose-slot" => chosen_since(),
        "not-told" => chosen_since() && get(run.now(), claim.node("node"), "decided") == Datum::Nothing,
        "other-chosen" | "slot-taken" => is_open() && is_chosen(run.now(), &claim.value("other")),
        "nobody-proposes" | "not-proposing" => is_open(),
        "none-accepted" => is_open() && (!run.is_correct() || senders(claim, "accepted").is_empty()),
        "few-accepted" | "few-known" | "other-ballot" => {
            is_open() && replied(claim.nodes("voters"), "accepted")
        }
        "few-promises" => is_open() && replied(claim.nodes("promises"), "promise"),
        "did-propose" => proposes("value"),
        "must-propose" => proposes("other"),
        "did-decide" => {
            run.since(claim.number("moment"), |it| get(it, claim.node("node"), "decided") == value)
        }
        "nothing-chosen" => {
            run.now().safety.requested().into_iter().all(|it| !is_chosen(run.now(), &it.into()))
        }
        "heard" => claim.nodes("voters").iter().all(|voter| {
            let mut received = run.steps.iter().filter_map(|step| step.message.as_deref());
            received.any(|it| {
                (it.from(), it.to(), it.kind().script_name) == (voter, claim.node("node"), "accepted")
            })
        }),
        "proposer-not-told" => {
            !run.sent().any(|it| it.kind().script_name == "decide" && it.to() == claim.node("node"))
        }
        "nobody-tells" => !run.sent().any(|it| {
            let is_news = it.kind().script_name == "decide" && it.to() == claim.node("node");
            is_news && it.field("value") == Some(value.clone())
        }),
        _ => return None,
    })
}

fn transactions(claim: &Claim<'_>, key: &str) -> Option<bool> {
    let state = |facts: &Facts| {
        super::obstacles::transaction_state(facts, claim.node("node"), claim.number("transaction"))
    };
    let since = |name: &str| claim.run.exactly_since(claim.number("moment"), |facts| state(facts) == name);
    Some(match key.strip_prefix("why-not.")? {
        "did-commit" => since("commit"),
        "did-abort" => since("abort"),
        "did-refuse" => since("no"),
        "in-doubt" => state(claim.run.now()) == "yes",
        "yes-missing" => state(claim.run.now()) == "open",
        "no-transaction" => state(claim.run.now()).is_empty(),
        _ => return None,
    })
}

fn health(claim: &Claim<'_>, key: &str) -> Option<bool> {
    let facts = claim.run.now();
    let has_leaders = !["two-phase-commit", "active"].contains(&facts.profile.name);
    let leads = || claim.run.node(claim.node("node")).status.activity == Activity::Leading;
    let has_moved_on = |other: &NodeFacts| {
        let leader = claim.run.node(claim.node("node"));
        match (other.field("promised"), leader.field("proposer")) {
            (Some(Datum::Ballot(promised)), Some(Datum::Record(parts))) => {
                parts.iter().any(|(_, part)| matches!(part, Datum::Ballot(own) if *own < promised))
            }
            (promised, _) => promised.is_none() && other.epoch > leader.epoch,
        }
    };
    let is_deserted = || {
        facts.nodes.iter().filter(|it| it.id != claim.node("node")).all(has_moved_on)
            && claim.number("of") > 1
    };
    Some(match key.strip_prefix("health.")? {
        "still-leads" => has_leaders && leads(),
        "leads" | "leads-alone" | "leads-new" => has_leaders && leads() && !is_deserted(),
        "superseded" => leads() && claim.nodes("names").iter().all(|it| has_moved_on(claim.run.node(it))),
        "nobody" | "nobody-yet" | "nobody-any-more" => has_leaders && facts.leaders().next().is_none(),
        "coordinator" | "coordinator-down" => {
            facts.profile.name == "two-phase-commit" && facts.nodes[0].up == (key == "health.coordinator")
        }
        "in-doubt" => facts
            .config
            .node_ids()
            .all(|it| claim.nodes("names").contains(it) == (get(facts, it, "locked") == true.into())),
        "room" => {
            facts.config.node_ids().all(|it| facts.connected_to(it).len() as u64 <= claim.number("count"))
        }
        "next-try" => {
            let due = facts.time + claim.number("time");
            has_leaders
                && claim
                    .run
                    .node(claim.node("node"))
                    .timers
                    .iter()
                    .any(|(_, it)| (*it).max(facts.time) == due)
        }
        _ => return None,
    })
}

/// The value of a field. An entry stays the same when a snapshot replaces it.
fn read(node: &NodeFacts, part: FieldPart) -> Datum {
    match (part.selector, node.read(part)) {
        (Selector::Index(index), _) if index <= node.snapshot_index() => {
            node.log().unwrap().entry(index).into()
        }
        (_, log @ Datum::Entries(_)) => log.last_index().into(),
        (_, value) => value,
    }
}

/// Sentences that give the value of a field and its age.
fn field(claim: &Claim<'_>, key: &str) -> Option<bool> {
    let (run, suffix) = (claim.run, key.strip_prefix("why.")?.rsplit('-').next()?);
    if !["is", "start", "none", "gone", "cleared"].contains(&suffix) {
        return None;
    }
    let (profile, node, value) = (run.now().profile, claim.node("node"), claim.value("value"));
    let word = if key.starts_with("why.field") {
        claim.value("field").to_string()
    } else {
        key[4..].split('-').next()?.into()
    };
    let field = match claim.question {
        Question::Why(Subject::Field(_, part)) => part.field,
        Question::Why(Subject::Node(_)) => profile.fields.iter().find(|field| field.why_name == word)?,
        _ => profile.role_field?,
    };
    let part =
        if let Datum::Number(index) = claim.value("index") { field.index(index) } else { field.whole() };
    // The initial values of a crashed node are not its knowledge.
    if !run.node(node).up && !field.is_on_disk() {
        return Some(false);
    }
    // A node that is down has no role, unless that is fixed.
    if word == "role"
        && profile.name != "two-phase-commit"
        && !run.since(claim.number("moment"), |it| !it.down().contains(node))
    {
        return Some(false);
    }
    if suffix == "cleared" && word == "vote" {
        return Some(
            run.exactly_since(claim.number("moment"), |facts| read(facts.node(node).unwrap(), part) == value),
        );
    }
    Some(run.since(claim.number("moment"), |facts| read(facts.node(node).unwrap(), part) == value))
}
