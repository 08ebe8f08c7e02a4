//! Checks the lab's explanations of steps and of phases against the trace.
//!
//! Every sentence must be true of the steps that it explains, and a sentence about a particular case fails the test
//! unless it has a check here. Some things must not go unsaid either, such as a refusal or a forgotten vote.

use super::runs::{self, Run};
use crate::common::random::Rng;
use crate::common::tier::{by_size, by_tier};
use crate::screen::harness::{app, session};
use crate::screen::picture::overview::argument;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use synod::i18n::Language;
use synod::model::{AnyEnvelope, Datum, Event, Facts, NodeFacts, NodeId, NodeSet, UiText};
use synod::sim::Step;
use synod::sim::history::History;
use synod::sim::script::ScriptCommand;

mod paxos;
mod raft;
mod series;
mod trail;

/// The number of phases that are played after each random run.
const PHASES: usize = 6;
/// The parts of a wording that only restate the values of the rule that a node applied.
const USUAL_PARTS: [&str; 7] = ["outcome", "brief", "short", "general", "cause", "consequence", "several"];

/// The steps of a branch, and the state before the first and after each.
struct Trace {
    steps: Vec<Arc<Step>>,
    states: Vec<Facts>,
    /// The numbers of the steps that an injected bug has changed without saying so.
    silently_changed: Vec<u64>,
}

impl Trace {
    fn of(history: &History) -> Trace {
        let mut sim = history.initial_cluster();
        let mut trace = Trace { steps: Vec::new(), states: vec![sim.facts()], silently_changed: Vec::new() };
        for id in history.path(history.cursor()) {
            let moment = history.moment(id).unwrap();
            let is_correct =
                sim.facts().injected_bugs.is_empty() || !matches!(moment.event, Event::Deliver(_));
            let is_changed = !is_correct && !runs::is_unaffected(&*sim, &moment.event, moment.time);
            let step = sim.apply(&moment.event, moment.time).unwrap();
            if is_changed && !has_bug(&step) {
                trace.silently_changed.push(step.number);
            }
            trace.steps.push(Arc::new(step));
            trace.states.push(sim.facts());
        }
        trace
    }
}

/// What the lab said about the steps after `from`, up to and including `to`.
struct Shown {
    /// The number of steps before the key, which may have passed idle ones up to `from`.
    before_key: usize,
    from: usize,
    to: usize,
    texts: Vec<UiText>,
}

/// One sentence of an explanation.
#[derive(Clone, Copy)]
struct Claim<'a> {
    trace: &'a Trace,
    shown: &'a Shown,
    text: &'a UiText,
}

impl<'a> Claim<'a> {
    fn value(self, name: &str) -> Datum {
        let found = self.text.arguments.iter().find(|(known, _)| *known == name);
        found.map_or(Datum::Nothing, |(_, value)| value.clone())
    }

    fn nodes(self, name: &str) -> NodeSet {
        match self.value(name) {
            Datum::Node(node) => [node].into_iter().collect(),
            Datum::Nodes(nodes) => nodes,
            _ => NodeSet::default(),
        }
    }

    fn node(self, name: &str) -> NodeId {
        self.nodes(name).iter().next().unwrap_or_else(|| panic!("{:?} has no {name}", self.text))
    }

    fn number(self, name: &str) -> u64 {
        let Datum::Number(number) = self.value(name) else { panic!("{:?} has no {name}", self.text) };
        number
    }

    fn steps(self) -> &'a [Arc<Step>] {
        &self.trace.steps[self.shown.from..self.shown.to]
    }

    /// All steps up to the last one that is explained.
    fn past(self) -> &'a [Arc<Step>] {
        &self.trace.steps[..self.shown.to]
    }

    fn now(self) -> &'a Facts {
        &self.trace.states[self.shown.to]
    }

    /// Whether a list is not empty, and each of its nodes passes a test.
    fn each(self, name: &str, test: impl Fn(NodeId) -> bool) -> bool {
        !self.nodes(name).is_empty() && self.nodes(name).iter().all(test)
    }

    /// Whether each acting node has a step that passes a test, given the node before and after it.
    fn each_step(self, test: impl Fn(&Step, &NodeFacts, &NodeFacts) -> bool) -> bool {
        self.each("node", |node| {
            let mut own = self.steps().iter().filter(|step| step.node == Some(node));
            own.any(|step| {
                step.before_and_after.as_ref().is_some_and(|(before, after)| test(step, before, after))
            })
        })
    }

    /// Whether a state after one of the steps passes a test.
    fn once(self, test: impl Fn(&Facts) -> bool) -> bool {
        self.trace.states[self.shown.from + 1..=self.shown.to].iter().any(test)
    }

    /// Whether a node has ever sent a message of this type that passes a test.
    fn has_sent(self, node: NodeId, kind: &str, test: impl Fn(&dyn AnyEnvelope) -> bool) -> bool {
        let mut sent = self.past().iter().flat_map(|step| &step.sent);
        sent.any(|it| it.from() == node && it.kind().script_name == kind && test(&**it))
    }

    /// The messages of this type that the acting node has received from another.
    fn received(self, from: NodeId, kind: &'static str) -> impl Iterator<Item = &'a dyn AnyEnvelope> {
        let deliveries = self.past().iter().filter(|step| matches!(step.event, Event::Deliver(_)));
        let messages = deliveries.filter_map(|step| step.message.as_deref());
        messages.filter(move |it| it.from() == from && it.kind().script_name == kind)
    }

    fn has_happened(self, test: impl Fn(&Step) -> bool) -> bool {
        self.past().iter().any(|step| step.event.node() == Some(self.node("node")) && test(step))
    }

    /// Whether a message's field has the value of an argument.
    fn agrees(self, message: &dyn AnyEnvelope, field: &str, argument: &str) -> bool {
        message.field(field) == Some(self.value(argument))
    }
}

fn is_refusal(message: &dyn AnyEnvelope) -> bool {
    let is_false = |name| message.field(name) == Some(Datum::Flag(false));
    ["refuse", "no"].contains(&message.kind().script_name) || is_false("vote_granted") || is_false("success")
}

/// Whether a leader knows that a follower's log matches up to this index, and has no later entry to check.
pub fn has_confirmed(leader: &NodeFacts, follower: NodeId, index: u64) -> bool {
    let of_follower = |field| match leader.field(field) {
        Some(Datum::PerNode(numbers)) => numbers.get(follower),
        other => panic!("{other:?}"),
    };
    of_follower("match_index") == index && of_follower("next_index") <= index + 1
}

fn has_bug(step: &Step) -> bool {
    step.reasons.iter().any(|reason| reason.bug.is_some())
}

fn holds(claim: Claim<'_>) -> Option<bool> {
    if let Some(holds) = raft::refusal_holds(claim) {
        return Some(holds);
    }

    let path: Vec<&str> = claim.text.key.split('.').collect();
    match path[..] {
        ["rule", _, rule, part] if part.ends_with("span") || part == "summary" => {
            series::holds(claim, rule, part)
        }
        ["rule", _, _, "alone" | "alone-short"] | ["account", "no-heartbeat", _] => {
            // The only voter may send heartbeats to learners once it has won.
            let is_silent = |step: &Step| step.sent.iter().all(|it| it.kind().script_name == "append");
            let is_campaign = ["election-timeout", "ask-first"].contains(&path[2]);
            Some(claim.each_step(|step, _, _| step.sent.is_empty() || (is_campaign && is_silent(step))))
        }
        ["rule", "raft", "back-up", "outdated"] => Some(
            claim.each_step(|_, before, _| has_confirmed(before, claim.node("from"), claim.number("match"))),
        ),
        ["undrawn", end] => Some(undrawn_holds(claim, end == "lost")),
        ["rule", _, _, "late"] => Some(series::is_late(claim)),
        ["rule", "raft", rule, part] => raft::holds(claim, rule, part).or_else(|| usual(claim, rule, part)),
        ["rule", "paxos" | "multi-paxos", rule, part] => {
            paxos::holds(claim, rule, part).or_else(|| usual(claim, rule, part))
        }
        ["rule", _, rule, part] => replication(claim, rule, part).or_else(|| usual(claim, rule, part)),
        // The cause of a restart is what a bug did in the crash.
        ["bug", name, ..] => {
            let acts =
                |step: &Arc<Step>| step.reasons.iter().any(|it| it.bug.is_some_and(|bug| bug.name == name));
            let is_restart = claim.steps().iter().any(|step| matches!(step.event, Event::Restart(_)));
            let steps = if is_restart { claim.past() } else { claim.steps() };
            Some(steps.iter().any(acts))
        }
        ["account", "miscounted"] => {
            Some(runs::has_miscounted(claim.past(), claim.node("node"), claim.node("sender")))
        }
        ["account", "check-skipped"] => {
            let is_injected = claim
                .now()
                .injected_bugs
                .iter()
                .any(|bug| claim.value("name") == String::from(bug.name).into());
            let mut own = claim
                .steps()
                .iter()
                .filter(|step| step.node.is_some_and(|it| claim.nodes("node").contains(it)));
            let is_same = own.all(|step| !claim.trace.silently_changed.contains(&step.number));
            Some(is_injected && is_same)
        }
        ["event", "crash", "in-term" | "in-view"] => Some(claim.each_step(|_, before, _| {
            before.status.activity == synod::model::Activity::Leading && before.epoch == claim.number("epoch")
        })),
        ["event", "crash", "in-ballot"] => Some(claim.each_step(|_, before, _| {
            let ballot = synod::model::Ballot { round: before.status.epoch, proposer: before.id };
            before.status.activity == synod::model::Activity::Leading
                && claim.value("ballot") == ballot.into()
        })),
        ["account", subject, _] => network_and_clients(claim, subject),
        ["event", "restart", part @ ("wiped" | "restored")] => Some(has_lost_disk(claim, part == "wiped")),
        ["event", "slow", "timed-out"] => Some(claim.once(|facts| {
            let link = (claim.node("from"), claim.node("node"));
            let mut on_link = facts.messages.iter().filter(|it| (it.message.from(), it.message.to()) == link);
            facts.slow_links.iter().any(|(slow, _)| *slow == link)
                && on_link.any(|it| it.due == it.sent_at + claim.number("time"))
        })),
        ["event", "heal", "idle"] => {
            Some(claim.trace.states[claim.shown.from].cut_links.iter().all(|cut| cut.is_empty()))
        }
        ["event", "crash", "in-office"] => {
            Some(claim.each_step(|_, before, _| claim.value("role") == before.status.role_key.into()))
        }
        ["event", name, ..] => Some(claim.steps().iter().any(|step| {
            let verb = name.split('-').next().unwrap().replace("partition", "cut");
            step.event.to_string().starts_with(&verb)
        })),
        _ => None,
    }
}

/// Checks a sentence that an answer quotes from the account of a step; `None` if it is of another kind.
pub fn quotation_holds(run: &Run, text: &UiText) -> Option<bool> {
    let Datum::Number(step) = argument(text, "moment") else { return None };
    let key = match argument(text, "clause") {
        Datum::Nothing => text.key.to_string(),
        clause => clause.to_string(),
    };
    if !["rule.", "bug.", "account.", "event."].iter().any(|section| key.starts_with(section)) {
        return None;
    }

    let quoted = text.clone().reworded(key);
    let from = step as usize - 1;
    let shown = Shown { before_key: from, from, to: step as usize, texts: Vec::new() };
    let trace = Trace::of(run.session.history());
    Some(holds(Claim { trace: &trace, shown: &shown, text: &quoted }) == Some(true))
}

/// Whether two sentences name what a node did in one step in the wrong order. A series is told as its last member.
fn is_out_of_order(trace: &Trace, shown: &Shown) -> bool {
    let steps = &trace.steps[shown.from..shown.to];
    let is_only_step = |step: &&Arc<Step>| steps.iter().filter(|other| other.node == step.node).count() == 1;

    steps.iter().filter(is_only_step).any(|step| {
        let positions = shown.texts.iter().filter_map(|text| {
            let is_about_node = Claim { trace, shown, text }.nodes("node").contains(step.node?);
            let rule = text.key.strip_prefix("rule.")?.split('.').nth(1).filter(|_| is_about_node)?;
            step.reasons
                .iter()
                .rposition(|it| it.rule.name == rule && it.argument("slot") == argument(text, "slot"))
        });
        !positions.is_sorted()
    })
}

/// Each node that is named applied the rule, and no bug changed it.
fn usual(claim: Claim<'_>, wording: &str, part: &str) -> Option<bool> {
    // Acceptances share one sentence, whether or not they raise a promise.
    let is_worded =
        |rule: &str| wording.starts_with(rule) || (wording, rule) == ("accept", "accept-raises-promise");
    let applies =
        |step: &Step| step.reasons.iter().any(|reason| reason.bug.is_none() && is_worded(reason.rule.name));
    USUAL_PARTS.contains(&part).then(|| claim.each_step(|step, _, _| applies(step)))
}

fn has_lost_disk(claim: Claim<'_>, is_wiped: bool) -> bool {
    claim.has_happened(|step| match step.event {
        Event::Wipe(_) => is_wiped,
        Event::Restore(..) => !is_wiped,
        _ => false,
    })
}

/// The way in which a sentence says that its node lost something.
fn loss_holds(claim: Claim<'_>, part: &str) -> bool {
    match part {
        "lost-in-crash" => claim.has_happened(|step| matches!(step.event, Event::Crash(_)) && has_bug(step)),
        "lost-with-disk" => has_lost_disk(claim, true) || has_lost_disk(claim, false),
        _ => true,
    }
}

fn network_and_clients(claim: Claim<'_>, subject: &str) -> Option<bool> {
    let verb = match subject {
        "replies" => return Some(claim.each_step(|step, _, _| !step.acknowledged.is_empty())),
        "violates" => {
            let mut violations = claim.steps().iter().flat_map(|step| &step.violations);
            return Some(violations.any(|it| claim.value("kind").to_string().contains(it.guarantee)));
        }
        "dropped" | "dropped-own" | "cut-off" | "undeliverable" => "drop",
        "own-proposal" | "own-command" | "own-message" => "drop",
        "arrives" => "deliver",
        "duplicated" => "duplicate",
        "delayed" => "hold",
        "released" => "release",
        _ => return None,
    };

    // Messages that were dropped one after another share an explanation.
    let before = claim.trace.steps[..claim.shown.from].iter().rev();
    let first = claim.shown.from - before.take_while(|step| matches!(step.event, Event::Drop(_))).count();

    let happened = |from: NodeId, to: NodeId| {
        let mut steps = claim.past()[first..].iter().filter(|step| step.event.to_string().starts_with(verb));
        let is_explained = match subject {
            "cut-off" => claim.now().is_cut(from, to),
            "undeliverable" | "own-proposal" | "own-command" | "own-message" => {
                claim.now().down().contains(to)
            }
            _ => true,
        };
        is_explained
            && steps.any(|step| step.message.as_ref().is_some_and(|it| (it.from(), it.to()) == (from, to)))
    };
    Some(claim.each("from", |from| claim.each("to", |to| happened(from, to))))
}

/// Two-phase commit, primary-backup and active replication.
fn replication(claim: Claim<'_>, rule: &str, part: &str) -> Option<bool> {
    let is_of_transaction = |message: &dyn AnyEnvelope| claim.agrees(message, "transaction", "transaction");
    let forgets_votes = claim.now().injected_bugs.iter().any(|bug| bug.name == "forget-yes");
    let state = |node: &NodeFacts, state| {
        let wanted = Datum::Transaction { number: claim.number("transaction"), state };
        node.field("transactions").and_then(|all| all.items()).is_some_and(|all| all.contains(&wanted))
    };

    Some(match (rule, part) {
        ("execute", "conflict" | "conflict-named") => {
            let log = claim.now().node(claim.node("other")).unwrap().log().unwrap();
            let rival = log.entry(claim.number("place")).and_then(|entry| entry.command.as_ref());
            let has_lost_disk =
                claim.past().iter().any(|it| matches!(it.event, Event::Wipe(_) | Event::Restore(..)));
            let is_rival = has_lost_disk || rival.map(Datum::from) == Some(claim.value("rival"));
            is_rival && claim.value("rival") != claim.value("command")
        }
        ("in-doubt", "again") => {
            let inquiries = claim
                .past()
                .iter()
                .flat_map(|step| &step.sent)
                .filter(|it| it.kind().script_name == "inquire");
            inquiries.filter(|it| it.from() == claim.node("node") && is_of_transaction(&***it)).count() > 1
        }
        ("restart", "unpersisted") => {
            let had_committed = claim.has_sent(claim.node("node"), "commit", is_of_transaction);
            had_committed && claim.each_step(|_, _, after| !state(after, "commit"))
        }
        ("restart", "missed") => claim.each_step(|_, _, after| {
            let applied = |node: &NodeFacts| node.log().unwrap().last_index();
            claim.now().nodes.iter().any(|other| applied(other) > applied(after))
        }),
        // Nodes with either reason share this sentence.
        ("locked" | "too-little", "outcome") => {
            claim.each_step(|_, before, after| !state(before, "no") && state(after, "no"))
        }
        ("yes", "persisted") => !forgets_votes,
        ("yes", "volatile") => forgets_votes,
        ("abort" | "yes-missing", "cause") => {
            claim.each("missing", |from| !claim.received(from, "yes").any(is_of_transaction))
        }
        ("abort-after-no", "cause") => claim.has_sent(claim.node("voter"), "no", is_of_transaction),
        ("once", "repeats-no" | "seen") => claim.each_step(|_, before, _| state(before, "no")),
        ("restart", "primary") => {
            claim.each_step(|_, _, after| after.field("role") == Some("primary".into()))
        }
        ("restart", "committed") => claim.each_step(|_, _, after| {
            let states = after.field("transactions").and_then(|all| all.items()).unwrap_or_default();
            states.last().is_some_and(|newest| newest.to_string().ends_with(":commit"))
        }),
        ("restart", "idle") => claim.each_step(|_, _, after| {
            let states = after.field("transactions").and_then(|all| all.items()).unwrap_or_default();
            !states.iter().any(|state| state.to_string().ends_with(":yes"))
        }),
        ("restart", "in-doubt") => claim.each_step(|_, _, after| state(after, "yes")),
        ("restart", "undecided") => {
            claim.each_step(|_, _, after| !state(after, "commit") && !state(after, "open"))
        }
        ("restart", "presumes") => {
            claim.each_step(|_, _, after| after.field("transactions").unwrap().to_string().contains(":abort"))
        }
        ("take-state", "loses" | "loses-many" | "lacks") => claim.each_step(|_, before, after| {
            let [old, new] =
                [before, after].map(|node| node.read(synod::protocol::passive::fields::WRITES.whole()));
            let (old, new) = (old.log().unwrap(), new.log().unwrap());
            old.last_index() - old.common_prefix_len(new) == claim.number("count")
        }),
        ("tell", "one") => claim.each_step(|step, _, _| {
            step.acknowledged.iter().any(|(it, _)| Datum::from(it) == claim.value("command"))
        }),
        ("tell", "all") => claim.value("count") == claim.value("backups"),
        ("take-state", "follows" | "later") => claim.each_step(|_, before, after| before.epoch < after.epoch),
        ("tell", "at-once") => claim.each_step(|step, _, _| matches!(step.event, Event::Request(..))),
        ("wait", "missing") => claim.each("names", |from| {
            let view = claim.now().node(claim.node("node")).unwrap().epoch;
            !claim
                .received(from, "update-reply")
                .any(|it| it.epoch() == view && claim.agrees(it, "number", "number"))
                || claim.has_happened(|step| matches!(step.event, Event::Crash(_)))
        }),
        _ => return None,
    })
}

/// Whether the key has lost or delivered as many messages of the named senders as the text counts.
fn undrawn_holds(claim: Claim<'_>, is_lost: bool) -> bool {
    let has_ended = |step: &&Arc<Step>| match step.event {
        Event::Drop(_) => is_lost,
        Event::Deliver(_) => !is_lost,
        _ => false,
    };
    let steps = &claim.past()[claim.shown.before_key..];
    let messages = steps.iter().filter(has_ended).filter_map(|step| step.message.as_deref());
    let senders: Vec<NodeId> =
        messages.map(AnyEnvelope::from).filter(|from| claim.nodes("from").contains(*from)).collect();
    claim.each("from", |node| senders.contains(&node)) && senders.len() as u64 >= claim.number("count")
}

/// What an explanation leaves out, although it is the news of its steps.
fn omission(trace: &Trace, shown: &Shown) -> Option<&'static str> {
    let steps = &trace.steps[shown.from..shown.to];
    let says = |words: &[&str]| {
        let mut sentences = shown.texts.iter().map(|text| Language::En.catalog().format(text));
        sentences.any(|sentence| words.iter().any(|word| sentence.contains(word)))
    };
    // The messages that have no row are named after the explanation.
    let count = shown.texts.iter().filter(|text| !text.key.starts_with("undrawn.")).count();
    let is_full = count == 3;

    if !(1..=3).contains(&count) {
        return Some("one to three sentences");
    }
    if is_out_of_order(trace, shown) {
        return Some("the order of events");
    }
    if steps.iter().any(|step| !step.violations.is_empty()) && !says(&["violates"]) {
        return Some("the violation");
    }
    let refuses = |step: &Arc<Step>| !has_bug(step) && step.sent.iter().any(|it| is_refusal(&**it));
    if steps.iter().any(refuses) && !is_full && !says(&["refus", "reject", " No "]) {
        return Some("the refusal");
    }

    let reports = |step: &Arc<Step>| {
        let is_late = step.reasons.iter().any(|reason| reason.rule.name == "late-promise");
        let reported =
            step.message.as_ref().and_then(|it| it.field("accepted_value")).filter(Datum::is_truthy);
        is_late && reported.is_some_and(|value| value != step.reasons[0].argument("value"))
    };
    let ignores_reports = trace.states[shown.to].injected_bugs.iter().any(|bug| bug.name == "own-value");
    let is_silent =
        !ignores_reports && !shown.texts.iter().any(|text| text.key.starts_with("rule.paxos.late-promise"));
    (steps.iter().any(reports) && is_silent && !steps.iter().any(|step| has_bug(step)))
        .then_some("the report that came too late")
}

/// Steps through a run in the lab, then plays some more phases. Returns the trace and all that was said.
fn watch(run: Run) -> (Trace, Vec<Shown>) {
    let length = run.steps.len();
    let mut app = app(run.session, Language::En);
    let lab = app.screens.lab_mut().unwrap();
    let mut all: Vec<Shown> = Vec::new();

    lab.run_command(ScriptCommand::Back(length as u64));
    for to in 1..=length {
        lab.run_command(ScriptCommand::Forward(1));
        all.push(Shown { before_key: to - 1, from: to - 1, to, texts: lab.run.explanation_texts() });
    }

    for _ in 0..PHASES {
        let (start, before_key) = (lab.run.cache().moment, lab.run.facts().step as usize);
        lab.play_phase();
        if lab.run.cache().moment == start {
            break;
        }
        let Some(phase) = lab.run.phases().played.get(&lab.run.cache().moment) else { continue };
        let to = lab.run.facts().step as usize;
        all.push(Shown { before_key, from: to - phase.steps.len(), to, texts: lab.run.explanation_texts() });
    }
    (Trace::of(lab.run.session().history()), all)
}

/// Whether a single step leaves the explanation of an earlier one on the screen, as an idle heartbeat may.
fn is_kept(trace: &Trace, shown: &Shown, previous: Option<&Shown>) -> bool {
    let step = &trace.steps[shown.from];
    let is_quiet = step.violations.is_empty()
        && step.acknowledged.is_empty()
        && !step.sent.iter().any(|it| is_refusal(&**it));
    let is_traffic = matches!(step.event, Event::Timeout(..) | Event::Deliver(_) | Event::Drop(_));
    shown.to == shown.from + 1 && is_quiet && is_traffic && previous.is_some_and(|it| it.texts == shown.texts)
}

/// Checks random runs. The sentences in `expected` must occur, so that the test cannot pass vacuously.
fn refute(protocol: &str, runs: u64, expected: &[&str]) {
    let mut checked = BTreeSet::new();
    let mut refuted: BTreeMap<String, String> = BTreeMap::new();

    for seed in runs::seeds(runs) {
        let (trace, all) = watch(Run::random(protocol, seed, &mut Rng(seed)));
        for (index, shown) in all.iter().enumerate() {
            if is_kept(&trace, shown, index.checked_sub(1).map(|previous| &all[previous])) {
                continue;
            }

            let sentences: Vec<String> =
                shown.texts.iter().map(|it| Language::En.catalog().format(it)).collect();
            let report =
                format!("seed {seed}, steps {} to {}: {}", shown.from + 1, shown.to, sentences.join(" / "));
            if let Some(missing) = omission(&trace, shown) {
                refuted.entry(format!("{missing} is missing")).or_insert_with(|| report.clone());
            }

            for (text, sentence) in shown.texts.iter().zip(&sentences) {
                checked.insert(text.key.to_string());
                let problem = match holds(Claim { trace: &trace, shown, text }) {
                    None => "has no check",
                    Some(false) => "is false",
                    Some(true) if !super::views::is_prose(sentence) => "is not prose",
                    Some(true) => continue,
                };
                refuted.entry(format!("{} {problem}", text.key)).or_insert_with(|| report.clone());
            }
        }
    }

    let reports: Vec<String> =
        refuted.iter().map(|(problem, report)| format!("## {problem}: {report}")).collect();
    assert!(reports.is_empty(), "\n{}", reports.join("\n"));
    let missing: Vec<_> = expected.iter().filter(|key| !checked.contains(**key)).collect();
    assert!(missing.is_empty(), "{missing:?} did not occur");
}

/// The trace of a script, and its last step as if these texts explained it.
fn last_step(protocol: &str, bugs: &[&str], script: &str, texts: Vec<UiText>) -> (Trace, Shown) {
    let lines: Vec<&str> = script.split("; ").collect();
    let trace = Trace::of(session(protocol, bugs, &lines).history());
    let to = trace.steps.len();
    (trace, Shown { before_key: to - 1, from: to - 1, to, texts })
}

#[test]
fn the_wording_of_the_correct_rule_is_refuted_where_a_fault_makes_it_false() {
    let node = |number: u8| NodeId::new(number).unwrap();
    let two_candidates = "fire n1 election; fire n3 election; deliver n1>n2; crash n2";
    let first_vote = UiText::plain("rule.raft.grant-vote.first").with("from", node(3)).with("term", 1_u64);
    let accepted = "request n1 X; deliver n1>n1; deliver n1>n2; deliver n1>n1; deliver n2>n1; deliver n1>n2";

    let cases: [(&str, &[&str], String, UiText); 4] = [
        (
            "raft",
            &["forget-vote"],
            format!("{two_candidates}; restart n2; deliver n3>n2"),
            first_vote.clone(),
        ),
        ("raft", &[], format!("{two_candidates}; wipe n2; restart n2; deliver n3>n2"), first_vote),
        (
            "paxos",
            &[],
            format!("{accepted}; crash n2; wipe n2; restart n2; request n3 Y; deliver n3>n2"),
            UiText::plain("rule.paxos.promise.cause"),
        ),
        (
            "two-phase-commit",
            &["forget-yes"],
            String::from("request n1 n2-=30 n3+=30; deliver n1>n2"),
            UiText::plain("rule.two-phase-commit.yes.persisted"),
        ),
    ];
    for (protocol, bugs, script, text) in cases {
        let (trace, shown) = last_step(protocol, bugs, &script, vec![text.with("node", node(2))]);
        let claim = Claim { trace: &trace, shown: &shown, text: &shown.texts[0] };
        assert_eq!(holds(claim), Some(false), "{script}");
    }
}

#[test]
fn an_explanation_that_hides_a_refusal_is_refuted() {
    let script = "fire n1 election; settle; request n1 x=1; settle; fire n1 heartbeat; fire n2 election; \
                  fire n3 election; deliver n3>n2 vote";
    let text = UiText::plain("rule.raft.newer-term.outcome").with("node", NodeId::new(2)).with("term", 2_u64);
    let (trace, shown) = last_step("raft", &[], script, vec![text]);
    assert_eq!(omission(&trace, &shown), Some("the refusal"));
}

#[test]
fn steps_and_phases_of_raft_are_explained_truly() {
    let usual = ["rule.raft.grant-vote.first", "rule.raft.commit-by-majority.verified"];
    refute("raft", by_tier(3, 250), &usual);
}

#[test]
fn steps_and_phases_of_paxos_are_explained_truly() {
    refute("paxos", by_size(2, by_tier(4, 300)), &["rule.paxos.accept.chosen"]);
}

#[test]
fn steps_with_separate_roles_are_explained_truly() {
    refute(super::runs::SEPARATE_PAXOS, by_size(1, by_tier(3, 40)), &["rule.paxos.accept.chosen"]);
}

#[test]
fn steps_and_phases_of_multi_paxos_are_explained_truly() {
    refute("multi-paxos", by_size(1, by_tier(2, 200)), &["rule.multi-paxos.accept.chosen"]);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn steps_and_phases_of_multi_paxos_with_elections_are_explained_truly() {
    let expected = ["rule.multi-paxos.hear-leader.follows", "rule.paxos.new-ballot.campaigns"];
    refute(super::runs::ELECTING_PAXOS, by_tier(8, 200), &expected);
}

#[test]
fn steps_and_phases_of_two_phase_commit_are_explained_truly() {
    refute("two-phase-commit", by_size(2, by_tier(4, 300)), &["rule.two-phase-commit.yes.persisted"]);
}

#[test]
fn steps_and_phases_of_simple_replication_are_explained_truly() {
    refute("passive", by_size(1, by_tier(2, 100)), &["rule.passive.wait.missing"]);
    refute("active", by_size(1, by_tier(2, 100)), &["rule.active.execute.outcome"]);
}
