//! Checks the questions of the lab: there are few, each has a true premise, and each has an answer.

use super::obstacles::transaction_state;
use super::past::get;
use super::runs::Run;
use super::{Claim, answers};
use synod::explain::why::CausalHistory;
use synod::explain::why::question::{self, AnswerPart, Question, ScreenContext};
use synod::i18n::Language;
use synod::model::{Activity, AnyEnvelope, Datum, Event, NodeFacts, NodeId, NodeSet, RequestStatus, UiText};
use synod::sim::Step;

fn focus(run: &Run) -> ScreenContext {
    let facts = run.now();
    let selected_node = facts.nodes[facts.step as usize % facts.nodes.len()].id;
    let selected_message = facts.messages.first().map(|in_flight| in_flight.message.id());
    ScreenContext {
        first_explained_step: facts.step.saturating_sub(facts.step % 4),
        selected_node,
        selected_message,
    }
}

/// Every question, after a check that the offered ones are few, distinct and answered.
pub fn listed(run: &Run) -> Vec<Question> {
    let history = run.session.history();
    let facts = run.session.facts();
    let offered = question::offered(history, &facts, focus(run));
    assert!(offered.len() <= 5, "{offered:?}");

    let mut wordings = Vec::new();
    for question in &offered {
        let wording = Language::En.catalog().format(&question.text);
        assert!(
            wording.ends_with('?') && !wordings.contains(&wording),
            "{wording}\n{}",
            run.session.script()
        );
        let answer = question.answer(&mut CausalHistory::new(history), &facts);
        assert!(!answer.sentences.is_empty(), "no answer to {wording}\n{}", run.session.script());
        let is_forecast =
            |text: &UiText| ["why-not.tried-", "why-not.trial-"].iter().any(|it| text.key.starts_with(it));
        assert!(
            !answer.sentences.iter().any(is_forecast),
            "a forecast for {wording}\n{}",
            run.session.script()
        );
        wordings.push(wording);
    }
    question::all(history, &facts, focus(run))
}

/// The sentences of an answer that no `why` or `why-not` question has.
pub fn own_sentences(run: &Run, question: &Question) -> Vec<UiText> {
    let mut sentences = Vec::new();
    for part in question
        .answer_parts
        .iter()
        .filter(|part| !matches!(part, AnswerPart::Why(_) | AnswerPart::WhyNot(_)))
    {
        let says =
            part.answer(&mut CausalHistory::new(run.session.history()), &run.session.facts()).sentences;
        // The rest of this answer is that of `why-not win`.
        let count = if *part == AnswerPart::ElectableNodes { 1 } else { says.len() };
        sentences.extend(says.into_iter().take(count));
    }
    sentences
}

/// Whether every argument that the text prints has a value, in every language.
pub fn is_complete(text: &UiText) -> bool {
    Language::all().all(|language| {
        let entry = language.with_detail(true).catalog().get(&text.key);
        let mut names = entry.split("{{ ").skip(1).filter_map(|placeholder| placeholder.split(' ').next());
        entry != text.key && names.all(|name| text.arguments.iter().any(|(known, _)| *known == name))
    })
}

/// Whether the premise of a question is true; `None` if it has no check.
pub fn premise_holds(claim: &Claim<'_>, question: &Question) -> Option<bool> {
    let key = &*claim.text.key;
    if key.starts_with("rule.asked.") || key == "question.bug" {
        return did_it(claim, question);
    }
    let mut verdicts = Vec::new();
    for node in named(claim, "node").iter() {
        verdicts.push(about_node(claim, key, claim.run.node(node))?);
    }
    if verdicts.is_empty() { about_cluster(claim, key) } else { Some(!verdicts.contains(&false)) }
}

/// The nodes of an argument, which may hold one or several.
pub fn named(claim: &Claim<'_>, name: &str) -> NodeSet {
    match claim.value(name) {
        Datum::Node(node) => [node].into_iter().collect(),
        Datum::Nodes(nodes) => nodes,
        _ => NodeSet::default(),
    }
}

fn about_cluster(claim: &Claim<'_>, key: &str) -> Option<bool> {
    let facts = claim.run.now();
    let value = claim.value("value");
    Some(match key {
        "question.violation" => {
            let mut names =
                facts.safety.violations.iter().map(|it| format!("guarantee.{}.name", it.guarantee));
            names.any(|name| claim.value("kind") == UiText::plain(name).into())
        }
        "why.nobody-leads" => facts.leaders().next().is_none(),
        "question.chosen" => claim.value("values").items() == Some(answers::chosen(facts)),
        "question.chosen-slots" => !answers::chosen(facts).is_empty(),
        "why-not.ask-choose" | "question.chance" => !answers::chosen(facts).contains(&value),
        "question.entry-chance" => {
            let committed = &synod::protocol::raft::raft_record(&facts.safety).longest_applied;
            committed.term_at(claim.number("index")) != Some(claim.number("term"))
        }
        "question.accepted-only" => {
            let has_accepted = |node| get(facts, node, "accepted_value") == value;
            !answers::chosen(facts).contains(&value) && claim.nodes("names").iter().all(has_accepted)
        }
        "question.message" => claim.run.sent().any(|it| claim.value("message") == it.id().to_string().into()),
        "why.who-can-win" => true,
        _ => return None,
    })
}

fn about_node(claim: &Claim<'_>, key: &str, node: &NodeFacts) -> Option<bool> {
    let run = claim.run;
    let facts = run.now();
    let leads = node.status.activity == Activity::Leading;
    let has_request = |argument: &str, is_so: fn(&RequestStatus) -> bool| {
        let mut requests = facts.clients.newest_first().map(|(_, request)| request);
        requests.any(|it| {
            it.node == node.id && Datum::from(&it.command) == claim.value(argument) && is_so(&it.status)
        })
    };

    Some(match key.strip_suffix(&format!("-{}", facts.profile.name)).unwrap_or(key) {
        "why.client-waits" => has_request("command", |answer| matches!(answer, RequestStatus::Pending)),
        "why.reader-waits" => has_request("key", |answer| matches!(answer, RequestStatus::Pending)),
        "why.client-unanswered" => has_request("command", |answer| matches!(answer, RequestStatus::Unknown)),
        "question.office" => leads && node.field("role") == Some(claim.value("value")),
        "question.request" => node.up && would_reject(run, node.id),
        "question.cannot-win" => {
            let mut random = crate::common::random::Rng(0);
            !super::future::can_win_with_log(run.session.cluster(), node.id, &mut random)
        }
        "question.on-majority" => {
            let entry = |node: &NodeFacts| node.log().unwrap().digest_at(claim.number("index"));
            let Some(Datum::Nodes(voters)) = node.field("members") else { return Some(false) };
            let copies = voters.iter().filter(|voter| entry(run.node(*voter)) == entry(node)).count();
            leads && !node.knows_committed(claim.number("index")) && 2 * copies > voters.len()
        }
        "question.no-election" => node.status.activity == Activity::Following,
        "question.stale" => leads && facts.leaders().any(|other| other.status.epoch > node.status.epoch),
        _ => return has_not_happened(claim, key.strip_prefix("why-not.ask-")?, node),
    })
}

fn has_not_happened(claim: &Claim<'_>, word: &str, node: &NodeFacts) -> Option<bool> {
    let run = claim.run;
    let index = || claim.number("index");
    let requester = || run.node(claim.node("from"));
    let has_granted = |reply: &str| {
        let mut requests = run.sent().filter(|it| (it.from(), it.to()) == (requester().id, node.id));
        let request =
            requests.rfind(|it| ["vote", "prevote", "prepare", "propose"].contains(&it.kind().script_name));
        let answers_it =
            |it: &dyn AnyEnvelope| request.is_some_and(|request| it.reply_to() == Some(request.id()));
        run.sent().any(|it| answers_it(it) && it.kind().script_name == reply && !is_refusal(it))
    };

    Some(match word {
        "win" => true,
        "lead" => node.status.activity != Activity::Leading,
        "vote" => {
            let has_voted = node.epoch == requester().epoch && node.vote() == Some(requester().id.into());
            // A given state has votes without messages.
            !has_granted("vote-reply") && (!has_voted || run.is_given)
        }
        "prevote" => !has_granted("prevote-reply"),
        "promise" => !has_granted("promise"),
        "accept" => !has_granted("accepted"),
        "append" => {
            let log = requester().log().unwrap();
            node.log().unwrap().common_prefix_len(&log) < log.last_index()
        }
        "commit" => !node.knows_committed(index()),
        "apply" => matches!(node.field("last_applied"), Some(Datum::Number(last)) if last < index()),
        "decide" => node.field("decided") == Some(Datum::Nothing) && !answers::chosen(run.now()).is_empty(),
        "acknowledge" => super::losses::is_pending(run.now(), node.id, index()),
        "outcome" => ["yes", "open"].contains(&transaction_state(run.now(), node.id, index()).as_str()),
        "propose" => {
            let newest = run.sent().rfind(|it| it.from() == node.id && it.kind().script_name == "propose");
            newest.is_some_and(|it| it.field("value") == Some(claim.value("other")))
                && claim.value("other") != claim.value("value")
        }
        _ => return None,
    })
}

fn would_reject(run: &Run, node: NodeId) -> bool {
    let mut cluster = run.session.cluster().fork();
    let command = (run.now().profile.default_command)(run.now().clients.len() as usize + 1);
    super::future::apply(&mut *cluster, &Event::Request(node, command.into()));
    cluster
        .clients()
        .newest_first()
        .next()
        .is_some_and(|(_, request)| matches!(request.status, RequestStatus::Refused(_)))
}

fn is_refusal(message: &dyn AnyEnvelope) -> bool {
    let kind = message.kind();
    kind.script_name == "refuse" || message.field(kind.outcome_field) == Some(Datum::Flag(false))
}

/// The name of the rule in the key of a question or answer, with its special case.
fn rule(claim: &Claim<'_>) -> String {
    claim.text.key.rsplit('.').next().unwrap().into()
}

/// Whether each node that a question names did that, in a step that the answer covers.
fn did_it(claim: &Claim<'_>, question: &Question) -> Option<bool> {
    let mut doers = NodeSet::default();
    // The causes of a timeout belong to the answer, and are no deed.
    for part in question.answer_parts.iter().filter(|part| !matches!(part, AnswerPart::WhyTimeout { .. })) {
        let AnswerPart::WhyAction { step, .. } = part else { return Some(false) };
        let step = claim.run.step(*step)?;
        doers.insert(step.node?);
        if !has_effect(&rule(claim), step)? {
            return Some(false);
        }
    }
    Some(doers == named(claim, "node"))
}

/// Whether a step has the effect that the question about a rule presumes.
fn has_effect(rule: &str, step: &Step) -> Option<bool> {
    let (before, after) = step.before_and_after.as_ref()?;
    let sends = |kind: &str| step.sent.iter().any(|it| it.kind().script_name == kind && !is_refusal(&**it));
    let agrees = || step.sent.iter().any(|it| !is_refusal(&**it));
    let changes = |field: &str| before.field(field) != after.field(field);
    let is_one_of =
        |rules: &str| rules.split(' ').any(|known| rule == known || rule.starts_with(&format!("{known}-")));
    let protocol = after.profile.name;

    Some(match rule {
        "bug" => step.reasons.iter().any(|reason| reason.bug.is_some()),
        "ask-first" => sends("prevote") || after.epoch > before.epoch,
        "grant-vote" => sends("vote-reply"),
        "majority-of-votes" | "lead" | "take-over" => after.status.activity == Activity::Leading,
        "newer-term" => after.epoch > before.epoch,
        "step-down" | "candidate-yields" | "quorum-silent" | "leader-removed" | "lead-ends" | "deposed" => {
            after.status != before.status
        }
        "delete-conflict" => before.log()?.common_prefix_len(&after.log()?) < before.log()?.last_index(),
        "append-entries" => changes("log"),
        "back-up" => changes("next_index"),
        "commit-by-majority" | "follow-commit" => changes("commit_index"),
        "withdraw" => {
            before.status.activity == Activity::Campaigning && after.status.activity == Activity::Following
        }
        "behind" => sends("learn"),
        "send-snapshot" => sends("snapshot"),
        "promise" | "promise-reports" => sends("promise"),
        "accept" | "accept-raises-promise" => sends("accepted"),
        "chosen" | "learn" => changes("decided"),
        "take-state" => changes("number") || changes("view"),
        "execute" => changes(if protocol == "active" { "executed" } else { "number" }),
        "send-to-all" => step.sent.len() > 1 || after.id == NodeId::FIRST,
        "begin" | "retry" => sends("prepare"),
        "yes" => sends("yes"),
        "locked" | "too-little" => sends("no"),
        "commit" | "tell-commit" => sends("commit"),
        "presume-abort" => sends("abort"),
        "in-doubt" => sends("inquire"),
        "read-waits" | "read-asks" => matches!(step.event, Event::Read(..)) || step.message.is_some(),
        "change-waits" => !changes("members"),
        "old-view" => before.has_same_state(after),
        _ if is_one_of("tell") => !step.acknowledged.is_empty(),
        _ if is_one_of("abort do undo") => changes("transactions"),
        _ if is_one_of("election-timeout called") => after.epoch > before.epoch,
        _ if is_one_of("new-ballot") => sends("prepare"),
        _ if is_one_of("free-choice adopt-highest fill-hole") => sends("propose"),
        _ if is_one_of(
            "one-vote stale-vote up-to-date lease-holds leads-itself hears-leader would-refuse",
        ) =>
        {
            !agrees()
        }
        _ if is_one_of("stale-append entry-missing entry-differs refuse late-promise") => !agrees(),
        _ if is_one_of("not-leader no-leader not-primary not-coordinator request") => step.sent.is_empty(),
        _ => return None,
    })
}

/// Whether the reason that is given for a deed is true of its step; `None` if the sentence is of another kind. Most
/// reasons only repeat values that the node compared. These checks cover what a sentence adds to them.
pub fn reason_holds(claim: &Claim<'_>) -> Option<bool> {
    claim.text.key.strip_prefix("rule.because.")?;
    let run = claim.run;
    let step = run.step(claim.number("moment"))?;
    let (before, after) = step.before_and_after.as_ref()?;
    let received = |kind: &'static str| {
        let earlier =
            run.steps[..step.number as usize].iter().filter(|it| matches!(it.event, Event::Deliver(_)));
        earlier
            .filter_map(|it| it.message.as_deref())
            .filter(move |it| it.to() == before.id && it.kind().script_name == kind)
    };
    let is_majority = |name| claim.nodes(name).len() >= run.now().config.quorum();
    let everyone = Some(Datum::Nodes(run.now().config.node_ids().collect()));
    let is_plain_raft = || before.field("members") == everyone && after.field("members") == everyone;
    let end = |term, index| (claim.number(term), claim.number(index));
    let has_no_higher_promise = || match (before.field("promised"), claim.value("ballot")) {
        (Some(Datum::Ballot(promised)), Datum::Ballot(ballot)) => promised <= ballot,
        _ => true,
    };

    let holds = match &*rule(claim) {
        "election-timeout" | "ask-first" | "retry" | "take-over" => matches!(step.event, Event::Timeout(..)),
        "election-timeout-prevote" => step.message.as_ref()?.kind().script_name == "prevote-reply",
        "grant-vote" => {
            let is_free = before.epoch < claim.number("term") || before.vote() == Some(Datum::Nothing);
            is_free && end("last_term", "last_index") >= end("own_term", "own_index")
        }
        "back-up-outdated" => super::steps::has_confirmed(before, claim.node("from"), claim.number("match")),
        "one-vote" | "one-vote-own" => before.vote() == Some(claim.value("vote")),
        "up-to-date" => claim.number("own_term") > claim.number("last_term"),
        "up-to-date-empty" | "up-to-date-longer" => claim.number("own_index") > claim.number("last_index"),
        "majority-of-votes" => !is_plain_raft() || is_majority("votes"),
        "commit-by-majority" => !is_plain_raft() || is_majority("holders"),
        "promise" | "promise-reports" | "accept" | "accept-raises-promise" => has_no_higher_promise(),
        "refuse-prepare" | "refuse-propose" | "refuse-heartbeat" => !has_no_higher_promise(),
        "behind" => {
            !before.knows_committed(claim.number("hole")) && claim.number("hole") <= claim.number("last")
        }
        "lead" => is_majority("promises"),
        "chosen" => is_majority("voters"),
        "free-choice" if before.profile.name == "paxos" => {
            let counted = |it: &&dyn AnyEnvelope| {
                it.field("ballot") == Some(claim.value("ballot"))
                    && claim.nodes("promises").contains(it.from())
            };
            let reports_nothing = |it: &dyn AnyEnvelope| it.field("accepted_value") == Some(Datum::Nothing);
            let mut promisers = claim.nodes("promises").iter();
            is_majority("promises")
                && promisers.all(|node| {
                    received("promise").filter(counted).any(|it| it.from() == node && reports_nothing(it))
                })
        }
        "abort-after-no" => step
            .message
            .as_ref()
            .is_some_and(|it| it.kind().script_name == "no" && it.from() == claim.node("voter")),
        "abort" => {
            let is_late = |it: &dyn AnyEnvelope| {
                it.field("transaction") == Some(claim.value("transaction"))
                    && claim.nodes("missing").contains(it.from())
            };
            !claim.nodes("missing").is_empty() && !received("yes").chain(received("no")).any(is_late)
        }
        _ => true,
    };
    Some(holds && before.id == claim.node("node") && step.reasons.iter().all(|reason| reason.bug.is_none()))
}
