//! Questions about the logs of a Raft cluster: who can be elected, which entries are safe, and whether they can occur.
//!
//! Each kind of question is drafted from random logs. A log is the list of the terms of its entries, such as
//! `[1, 1, 3]`. Only logs that set a *trap*, which invites a common mistake, make a question. For any others the draft
//! is `None`, and the caller tries again.

use super::{Draft, text};
use crate::model::overview::{StateCell, Tile};
use crate::model::{NodeId, NodeSet, UiText, majority_size};
use crate::search::exact::logs::{self, EntryStatus, EntryVerdict};
use crate::teaching::practice::given_state::GivenState;
use crate::teaching::practice::rng::Rng;
use std::cmp::Reverse;
use std::collections::BTreeSet;

/// The terms of each node's entries.
type Logs = Vec<Vec<u64>>;

/// The size of the cluster in the questions about elections and safe entries.
const LARGE_CLUSTER: usize = 5;
/// The size of the cluster in the question of whether logs can occur, whose explanation tells the whole run.
const SMALL_CLUSTER: usize = 3;
const MAX_TERM: u64 = 4;
const MAX_ENTRIES: usize = 3;
/// The fewest different logs that make a question interesting.
const MIN_DIFFERENT: usize = 3;

fn nodes(logs: &Logs) -> impl Iterator<Item = NodeId> + use<> {
    NodeId::all(logs.len() as u8)
}

/// The result of a random run of a simplified Raft.
struct Run {
    logs: Logs,
    /// A sentence about each leader that changed a log.
    explanation: Vec<UiText>,
}

/// A run with one leader in each term. `None` if the logs end up too similar.
fn random_run(rng: &mut Rng, node_count: usize) -> Option<Run> {
    let mut logs: Logs = vec![Vec::new(); node_count];
    let mut explanation = Vec::new();

    for term in 1..=MAX_TERM {
        let candidates: Vec<NodeId> = logs::electable(&logs).iter().collect();
        let leader = *rng.pick(&candidates)?;

        // The leader appends up to two entries.
        let log = &mut logs[leader.index()];
        let appended = rng.below(3).min(MAX_ENTRIES - log.len());
        log.extend(std::iter::repeat_n(term, appended));

        // One time in three, it does not get to send its last entry.
        let mut sent = log.clone();
        if rng.below(3) == 2 {
            sent.pop();
        }
        let reached = replicate(rng, &mut logs, leader, &sent);

        let sentence = if appended == 0 && reached.is_empty() {
            continue;
        } else if appended == 0 {
            text("term-copies")
        } else if reached.is_empty() {
            text("term-appends")
        } else {
            text("term-both")
        };
        let sentence = sentence.with("index", sent.len()).with("term", term).with("node", leader);
        explanation.push(sentence.with("count", appended).with("names", reached));
    }

    let different_logs = logs.iter().collect::<BTreeSet<_>>().len();
    if different_logs >= MIN_DIFFERENT { Some(Run { logs, explanation }) } else { None }
}

/// Sends entries to each follower with a chance of two in five. Returns the followers whose logs have changed.
fn replicate(rng: &mut Rng, logs: &mut Logs, leader: NodeId, sent: &[u64]) -> NodeSet {
    let mut changed = NodeSet::default();
    for follower in nodes(logs).filter(|node| *node != leader) {
        let log = &mut logs[follower.index()];
        if rng.below(5) < 2 && !log.starts_with(sent) {
            *log = sent.to_vec();
            changed.insert(follower);
        }
    }
    changed
}

/// The table with each node's log.
fn given_state(logs: &Logs) -> GivenState {
    let mut given_state = GivenState::default();
    for (node, log) in nodes(logs).zip(logs) {
        given_state.add_row(node);
        for (index, term) in (1..).zip(log) {
            given_state.set_entry(index, node, Tile::new(StateCell::new(format!("t{term}")).text, *term));
        }
    }
    given_state.legend.push("practice.table.entries".into());
    given_state
}

/// The nodes whose logs are the best by some measure.
fn nodes_with_best_log<K: Ord>(logs: &Logs, measure: impl Fn(&Vec<u64>) -> K) -> NodeSet {
    let best = logs.iter().map(&measure).max();
    nodes(logs).filter(|node| Some(measure(&logs[node.index()])) == best).collect()
}

/// Asks which nodes can win the next election.
pub(super) fn electable(rng: &mut Rng) -> Option<Draft> {
    let logs = random_run(rng, LARGE_CLUSTER)?.logs;
    let winners = logs::electable(&logs);
    let most_up_to_date = nodes_with_best_log(&logs, |log| (log.last().copied(), log.len()));
    let longest = nodes_with_best_log(&logs, Vec::len);

    let trap = if longest.iter().any(|node| !winners.contains(node)) {
        "longest-loses"
    } else if most_up_to_date != winners {
        "behind-but-electable"
    } else {
        return None;
    };

    // The explanation is about the two nodes that are closest to the boundary.
    let losers = nodes(&logs).filter(|node| !winners.contains(*node));
    let weakest_winner = winners.iter().min_by_key(|node| logs::voters(&logs, *node).len())?;
    let strongest_loser = losers.max_by_key(|node| logs::voters(&logs, *node).len())?;
    let why = vec![
        explain_votes("can-win", weakest_winner, &logs),
        explain_votes("cannot-win", strongest_loser, &logs),
    ];

    // Wrong answers: the nodes with the best or the longest logs, one node too many or too few, and all nodes.
    let one_more = winners.iter().chain([strongest_loser]).collect();
    let one_less = winners.iter().filter(|node| *node != weakest_winner).collect();
    let tempting = [most_up_to_date, longest, one_more, one_less, nodes(&logs).collect()];
    let other_answers = tempting.into_iter().filter(|nodes| !nodes.is_empty()).map(nodes_answer).collect();

    Some(Draft { trap, given_state: given_state(&logs), right: nodes_answer(winners), other_answers, why })
}

fn nodes_answer(nodes: NodeSet) -> UiText {
    text("nodes").with("names", nodes)
}

fn explain_votes(name: &str, candidate: NodeId, logs: &Logs) -> UiText {
    let voters = logs::voters(logs, candidate);
    text(name).with("node", candidate).with("names", voters).with("count", voters.len())
}

/// Asks for the last entry that can never be overwritten.
pub(super) fn safe_entries(rng: &mut Rng) -> Option<Draft> {
    let logs = random_run(rng, LARGE_CLUSTER)?.logs;
    let verdicts = logs::entry_verdicts(&logs)?;
    let (safe, mut not_safe): (Vec<_>, Vec<_>) =
        verdicts.iter().partition(|entry| entry.status == EntryStatus::Safe);
    let last_safe = safe.last().copied();

    // The most tempting wrong answer is the unsafe entry with the most copies. The explanation names the election that
    // overwrites it, so a single election must be enough.
    not_safe.sort_by_key(|entry| (Reverse(copies(&logs, entry)), entry.index));
    let tempting = *not_safe.first()?;
    if tempting.needs_log_changes_to_lose() {
        return None;
    }
    let (winner, voters) = tempting.overwritten_by()?;

    let trap = if copies(&logs, tempting) >= majority_size(logs.len()) {
        "majority-at-risk"
    } else if last_safe.is_some() {
        "safe-prefix"
    } else {
        return None;
    };

    let mut why = Vec::new();
    if let Some(entry) = last_safe {
        why.push(about_entry("is-safe", entry));
    }
    why.push(about_entry("at-risk", tempting).with("node", winner).with("names", voters));

    let right = last_safe.map_or(text("no-entry"), |entry| about_entry("entry", entry));
    let mut other_answers = vec![about_entry("entry", tempting), text("no-entry")];
    other_answers.extend(safe.iter().chain(&not_safe).map(|entry| about_entry("entry", entry)));
    Some(Draft { trap, given_state: given_state(&logs), right, other_answers, why })
}

/// The number of logs that have an entry.
fn copies(logs: &Logs, entry: &EntryVerdict) -> usize {
    logs.iter().filter(|log| log.get(entry.index as usize - 1) == Some(&entry.term)).count()
}

fn about_entry(name: &str, entry: &EntryVerdict) -> UiText {
    text(name).with("index", entry.index).with("term", entry.term)
}

/// Asks whether some logs can occur. They are those of a real run, or the same with the term of one entry changed.
pub(super) fn possible(rng: &mut Rng) -> Option<Draft> {
    let Run { mut logs, explanation } = random_run(rng, SMALL_CLUSTER)?;
    let other_answers = vec![text("can-occur"), text("cannot-occur")];
    let keeps_real_logs = rng.below(2) == 0;
    if keeps_real_logs {
        return Some(Draft {
            trap: "logs-possible",
            given_state: given_state(&logs),
            right: text("can-occur"),
            other_answers,
            why: explanation,
        });
    }

    let node = rng.below(logs.len());
    let index = rng.below(MAX_ENTRIES);
    let term = 1 + rng.below(MAX_TERM as usize) as u64;
    *logs[node].get_mut(index)? = term;

    // Terms that decrease are too easy to spot.
    if !logs[node].is_sorted() {
        return None;
    }
    let why = vec![logs::contradiction(&logs)?.text()];
    Some(Draft {
        trap: "logs-impossible",
        given_state: given_state(&logs),
        right: text("cannot-occur"),
        other_answers,
        why,
    })
}
