//! Checks the remedies that `why-not` names, by typing them into a copy of the session as a user would.

use super::past::get;
use super::runs::Run;
use super::{Claim, Question, slots};
use synod::catalog::{Setup, protocol};
use synod::model::{Answer, Datum, Facts, NodeFacts, NodeId, Reading, UiText};
use synod::protocol::raft::terms;
use synod::session::Session;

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
    let held = facts.messages.iter().filter(|it| it.held).map(|it| format!("release {}", it.letter.id()));
    let down = facts.down().iter().map(|node| format!("restart {node}"));
    let paused = facts.paused().iter().map(|node| format!("resume {node}"));
    held.chain(down)
        .chain(paused)
        .chain(facts.cuts.iter().any(|it| !it.is_empty()).then(|| "heal".into()))
        .collect()
}

/// Whether the subject of a question happens in a state, or can no longer happen in the way that was asked about.
fn is_settled(word: &str, values: &[Datum], before: &Facts, after: &NodeFacts, chosen: &[Datum]) -> bool {
    let entry = |node: &NodeFacts, index| node.log().and_then(|log| log.entry(index).cloned());
    match (word, values) {
        ("choose", [value]) => chosen.contains(value) || before.profile.name == "paxos" && !chosen.is_empty(),
        (_, [Datum::Node(node), ..]) if *node != after.id => false,
        ("commit", [_, Datum::Number(index)]) => {
            let held = entry(before.node(after.id).unwrap(), *index);
            after.is_final(*index) || held.is_some() && held != entry(after, *index)
        }
        ("decide", [_]) => after.field("decided") != Some(Datum::Nothing),
        ("decide", [_, Datum::Number(slot)]) => after.is_final(*slot),
        ("apply", [_, Datum::Number(slot)]) => (1..=*slot).all(|slot| after.is_final(slot)),
        ("outcome", [_, number]) => {
            let states = after.field("transactions").unwrap().items().unwrap();
            ["commit", "abort", "no"].iter().any(|state| states.contains(&format!("{number}:{state}").into()))
        }
        other => panic!("no check for {other:?}"),
    }
}

/// Whether the subject is settled after these commands, each group of which is followed by a second of waiting.
fn happens(run: &Run, (word, values): (&str, &[Datum]), stages: &[Vec<String>]) -> bool {
    let (mut session, mut changed) = (copy(run), Vec::new());
    for line in stages.iter().flat_map(|lines| lines.iter().map(String::as_str).chain(["run 1000ms"])) {
        // A message that was duplicated and delayed is released only once.
        let _ = session
            .read(line, &mut |step| changed.extend(step.change.iter().map(|(_, after)| after.clone())));
    }
    let facts = session.facts();
    if let ("acknowledge", [Datum::Node(node), Datum::Number(write)]) = (word, values) {
        return !super::losses::is_pending(&facts, *node, *write);
    }
    let chosen: Vec<Datum> =
        match facts.profile.facts.iter().find(|it| it.name.name == "chosen").map(|it| &it.read) {
            Some(Reading::Outcome(read)) if facts.profile.name == "paxos" => {
                read(&facts.ledger).items().unwrap()
            }
            Some(_) => (1..100).flat_map(|slot| slots::chosen(&facts, slot)).collect(),
            None => Vec::new(),
        };
    changed.iter().any(|after| is_settled(word, values, run.now(), after, &chosen))
}

/// Whether the remedy works, and the milder ones do not; `None` if the sentence is of another kind.
pub fn holds(claim: &Claim<'_>) -> Option<bool> {
    let (run, remedy) = (claim.run, claim.text.key.strip_prefix("why-not.tried-")?);
    let Question::WhyNot(word, values) = claim.question else { return None };
    // A chosen command is stuck only if its client's node has not applied the slot.
    let mut pending =
        run.now().clients.newest().map(|(_, it)| it).filter(|it| matches!(it.answer, Answer::Nothing));
    let is_log = *word == "choose" && run.now().profile.name == "multi-paxos";
    let applies = is_log.then(|| {
        let slot = (1..100).find(|slot| slots::chosen(run.now(), *slot).contains(&values[0]))?;
        Some([pending.find(|it| Datum::from(&it.command) == values[0])?.node.into(), slot.into()])
    });
    let applies: Option<[Datum; 2]> = applies.flatten();
    let asked = applies.as_ref().map_or((*word, &values[..]), |values| ("apply", &values[..]));
    let waits = || happens(run, asked, &[Vec::new()]);
    let repaired = || happens(run, asked, &[repairs(run.now())]);
    let requested = || {
        let value = (run.now().profile.wish)(run.now().clients.len() as usize + 1);
        happens(run, asked, &[repairs(run.now()), vec![format!("request {} {value}", claim.node("contact"))]])
    };
    Some(match remedy {
        "waiting" => waits(),
        "repair" => !waits() && repaired(),
        "request" | "repair-and-request" => !waits() && !repaired() && requested(),
        _ => !waits() && !requested(),
    })
}

/// An answer must not leave out an obstacle that outlasts the others, or a commit that the node has not heard of.
pub fn check_first_obstacle(run: &Run, word: &str, values: &[Datum], sentences: &[UiText]) {
    let (facts, position) =
        (run.now(), |key: &str| sentences.iter().position(|text| text.key.starts_with(key)));
    let context = || format!("why-not {word} {values:?}: {sentences:?}\n{}", run.session.script());
    match (word, values) {
        ("commit", [Datum::Node(node), Datum::Number(index)]) if !run.node(*node).is_final(*index) => {
            let is_committed =
                terms(&facts.ledger).committed.common(&run.node(*node).log().unwrap()) >= *index;
            assert_eq!(position("why-not.commit-known") == Some(0), is_committed, "{}", context());
        }
        ("lead", [Datum::Node(node)])
            if position("why-not.votes-missing").is_some() && is_behind_all(facts, *node) =>
        {
            let refusal = position("why-not.would-refuse");
            assert!(
                refusal.is_some_and(|at| position("why.lost").is_none_or(|lost| at < lost)),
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
    let is_plain =
        facts.broken.is_empty() && get(facts, node, "members") == Datum::Nodes(facts.config.all().collect());
    is_plain
        && facts.nodes.iter().all(|other| other.id == node || end(other) > end(facts.node(node).unwrap()))
}
