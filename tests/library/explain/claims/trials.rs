//! Checks what `why-not` reports of its trial runs, by typing the same help into a copy of the session as a user would.

use super::past::get;
use super::runs::Run;
use super::{Claim, Question, slots};
use synod::catalog::{Setup, protocol};
use synod::model::{Datum, Facts, NodeFacts, NodeId, RequestStatus, UiText};
use synod::protocol::raft::raft_record;
use synod::session::Session;
use synod::sim::{Simulation, Step};

/// What ends a trial.
#[derive(Clone, Copy, Debug, PartialEq)]
enum Ending {
    Reached,
    Lost,
    Violated(&'static str),
}

/// A session in the same state.
fn copy(run: &Run) -> Session {
    let mut session = Session::new(Setup::new(protocol(run.now().profile.name).unwrap())).unwrap();
    for line in run.session.script().lines() {
        session.read(line, &mut |_| {}).unwrap();
    }
    if session.now() < run.session.now() {
        session.read(&format!("run {}ms", run.session.now() - session.now()), &mut |_| {}).unwrap();
    }
    session
}

/// The commands that end the outage.
fn repairs(facts: &Facts) -> Vec<String> {
    let held = facts.messages.iter().filter(|it| it.held).map(|it| format!("release {}", it.message.id()));
    let down = facts.down().iter().map(|node| format!("restart {node}"));
    let paused = facts.paused().iter().map(|node| format!("resume {node}"));
    let mut commands: Vec<String> = held.chain(down).chain(paused).collect();
    if facts.cut_links.iter().any(|cut| !cut.is_empty()) {
        commands.push("heal".into());
    }
    commands
}

/// A `why-not` question in a run.
struct Asked<'a> {
    run: &'a Run,
    word: &'a str,
    values: Vec<Datum>,
}

impl Asked<'_> {
    /// Whether a step has brought about what was asked for, or has ruled it out.
    fn ending(&self, step: &Step, cluster: &dyn Simulation) -> Option<Ending> {
        if let Some(violation) = step.violations.first() {
            return Some(Ending::Violated(violation.guarantee));
        }
        let (_, node) = step.before_and_after.as_ref()?;
        let (is_reached, is_lost) = match (self.word, &self.values[..]) {
            ("choose", [value]) => {
                let chosen = super::answers::chosen(&cluster.facts());
                let times_before =
                    super::answers::chosen(self.run.now()).iter().filter(|it| *it == value).count();
                let is_chosen = chosen.iter().filter(|it| *it == value).count() > times_before;
                (is_chosen, node.profile.name == "paxos" && !is_chosen && !chosen.is_empty())
            }
            (_, [Datum::Node(asked), ..]) if *asked != node.id => return None,
            ("commit", [_, Datum::Number(index)]) => {
                let digest = |node: &NodeFacts| node.log().unwrap().digest_at(*index);
                let held = digest(self.run.node(node.id));
                (node.knows_committed(*index), held.is_some() && held != digest(node))
            }
            ("decide", [_]) => (node.field("decided") != Some(Datum::Nothing), false),
            ("decide", [_, Datum::Number(slot)]) => (node.knows_committed(*slot), false),
            ("apply", [_, Datum::Number(slot)]) => {
                ((1..=*slot).all(|slot| node.knows_committed(slot)), false)
            }
            ("acknowledge", [_, Datum::Number(write)]) => {
                let is_pending = super::losses::is_pending(&cluster.facts(), node.id, *write);
                (!is_pending, node.field("role") != Some("primary".into()))
            }
            ("outcome", [_, number]) => {
                let states = node.field("transactions").unwrap().items().unwrap();
                let is_in =
                    |state: &str| states.iter().any(|it| it.to_string() == format!("{number}:{state}"));
                (is_in("commit"), is_in("abort"))
            }
            other => panic!("no check for {other:?}"),
        };
        if is_lost { Some(Ending::Lost) } else { is_reached.then_some(Ending::Reached) }
    }

    /// The first ending after these commands, each group of which is followed by a second of waiting.
    fn after(&self, stages: &[Vec<String>]) -> Option<Ending> {
        let mut session = copy(self.run);
        let mut cluster = session.cluster().fork();
        for line in stages.iter().flat_map(|lines| lines.iter().map(String::as_str).chain(["run 1000ms"])) {
            let mut steps = Vec::new();
            // A message that was duplicated and delayed is released only once.
            let _ = session.read(line, &mut |step| steps.push(step.clone()));
            for step in steps {
                cluster.apply(&step.event, step.time).unwrap();
                if let Some(ending) = self.ending(&step, &*cluster) {
                    return Some(ending);
                }
            }
        }
        None
    }
}

/// A chosen command of Multi-Paxos is stuck only if its client's node has not applied the slot.
fn slot_to_apply(facts: &Facts, command: &Datum) -> Option<Vec<Datum>> {
    let slot = (1..100).find(|slot| slots::chosen(facts, *slot).contains(command))?;
    let mut requests = facts.clients.newest_first().map(|(_, request)| request);
    let waiting = requests
        .find(|it| matches!(it.status, RequestStatus::Pending) && Datum::from(&it.command) == *command)?;
    Some(vec![waiting.node.into(), slot.into()])
}

/// Whether the trial ends as reported, and not already with less help; `None` if the sentence is of another kind.
pub fn holds(claim: &Claim<'_>) -> Option<bool> {
    let run = claim.run;
    let expected = match &*claim.text.key {
        "why-not.ignores-recording" => return Some(run.session.history().has_future()),
        "why-not.tried-all" => None,
        "why-not.trial-loses" => Some(Ending::Lost),
        "why-not.trial-violates" => {
            let guarantees = run.now().profile.guarantees.iter();
            let mut named = guarantees.filter(|it| {
                claim.value("kind") == UiText::plain(format!("guarantee.{}.name", it.id)).into()
            });
            Some(Ending::Violated(named.next().unwrap().id))
        }
        key if key.starts_with("why-not.tried-") => Some(Ending::Reached),
        _ => return None,
    };
    let Question::WhyNot(word, values) = claim.question else { return None };
    let is_about_applying = (run.now().profile.name, *word) == ("multi-paxos", "choose")
        && claim.value("kind") != UiText::plain("why-not.then-chosen-slot").into();
    let unapplied = if is_about_applying { slot_to_apply(run.now(), &values[0]) } else { None };
    let asked = match unapplied {
        Some(values) => Asked { run, word: "apply", values },
        None => Asked { run, word, values: values.clone() },
    };

    let command = (run.now().profile.default_command)(run.now().clients.len() as usize + 1);
    let request = vec![format!("request {} {command}", claim.node("contact"))];
    let waiting = vec![Vec::new()];
    let repair = vec![repairs(run.now())];
    let (stages, lesser) = match claim.value("way") {
        Datum::Keyword("why-not.way-waiting") => (waiting, Vec::new()),
        Datum::Keyword("why-not.way-repair") => (repair, vec![waiting]),
        Datum::Keyword("why-not.way-request") => (vec![Vec::new(), request], vec![waiting, repair]),
        _ => (vec![repairs(run.now()), request], vec![waiting, repair]),
    };
    Some(lesser.iter().all(|less| asked.after(less).is_none()) && asked.after(&stages) == expected)
}

/// An answer must not leave out an obstacle that outlasts the others, nor a commit that the node has not heard of. A
/// violation in its trial run comes first or last.
pub fn check_first_obstacle(run: &Run, word: &str, values: &[Datum], sentences: &[UiText]) {
    let facts = run.now();
    let position = |key: &str| sentences.iter().position(|text| text.key.starts_with(key));
    let context = || format!("why-not {word} {values:?}: {sentences:?}\n{}", run.session.script());
    let has_trial = position("why-not.tried-").or(position("why-not.trial-")).is_some();
    let caveat = position("why-not.ignores-recording");
    assert_eq!(caveat.is_some(), has_trial && run.session.history().has_future(), "{}", context());
    // A violation takes two sentences.
    let violation = position("why-not.trial-violates");
    assert!(
        violation.is_none_or(|at| at == 0 || at + 2 == caveat.unwrap_or(sentences.len())),
        "{}",
        context()
    );
    assert_ne!(position("why-not.tried-"), Some(0), "{}", context());
    let first = Some(if violation == Some(0) { 2 } else { 0 });

    match (word, values) {
        ("commit", [Datum::Node(node), Datum::Number(index)]) if !run.node(*node).knows_committed(*index) => {
            let committed = &raft_record(&facts.safety).longest_applied;
            let log = run.node(*node).log().unwrap();
            // A bug can get two entries committed at one index. The conflict with the applied one then comes first.
            let has_rival = committed.common_prefix_len(&log) < committed.last_index().min(*index);
            assert_eq!(
                position("why-not.commit-known") == first,
                !has_rival && super::committed::is_committed_after(&log, *index, &run.states),
                "{}",
                context()
            );

            let is_replaced =
                committed.entry(*index).zip(log.entry(*index)).is_some_and(|(one, other)| one != other);
            let rival = position("why-not.doomed").or(position("why-not.rival-committed"));
            assert!(!is_replaced || rival == first, "{}", context());
        }
        ("lead", [Datum::Node(node)])
            if position("why-not.votes-missing").is_some() && is_behind_all(facts, *node) =>
        {
            assert!(
                position("why-not.log-behind").is_some() && position("why-not.dropped").is_none(),
                "{}",
                context()
            );
        }
        _ => {}
    }
}

/// Whether every other node of a correct cluster with fixed members has a more up-to-date log.
fn is_behind_all(facts: &Facts, node: NodeId) -> bool {
    let end = |node: &NodeFacts| node.log().map(|log| (log.last_term(), log.last_index()));
    let is_plain = facts.injected_bugs.is_empty()
        && get(facts, node, "members") == Datum::Nodes(facts.config.node_ids().collect());
    is_plain
        && facts.nodes.iter().all(|other| other.id == node || end(other) > end(facts.node(node).unwrap()))
}
