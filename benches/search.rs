//! Measures the speed of the search: `cargo bench --bench search`.
//!
//! The reference is stateright, an independent model checker, measured in the same run on the same model: single-decree
//! Paxos with three nodes, two of them proposers with one ballot each, message by message. For two threads it is the
//! speed-up of a loop without shared data. Nothing here passes or fails; `docs/performance.md` has the results.
//! The last rows search all states of the correct protocols.

#![allow(
    clippy::unwrap_used,
    clippy::print_stdout,
    missing_docs,
    reason = "a benchmark may stop where it stands"
)]

#[path = "../tests/library/search/oracle/mod.rs"]
mod oracle;

use oracle::Relation;
use stateright::{Checker, Model};
use std::hint::black_box;
use std::time::Instant;
use synod::catalog::{self, Setup};
use synod::model::NodeId;
use synod::search::outlook::{OutlookSearch, outlook_bounds};
use synod::search::{self, Bounds, Granularity, Search, SearchEnd, SearchProgress};
use synod::session::Session;

/// The number of states that the slow reference must visit.
const ENOUGH: usize = 100_000;
/// How often the two searches take turns. The round with the median ratio is reported.
const ROUNDS: usize = 5;

fn main() {
    println!("| what | measured | goal | yardstick of the same run |");
    println!("|---|---|---|---|");
    pace();
    figure_7();
    exhaust("Paxos, 2 proposers, 2 ballots each, by exchange", "paxos", &[]);
    exhaust("Raft up to term 3, 2 requests, 1 crash, by exchange", "raft", &[("crashes", "1")]);
}

fn row(what: &str, measured: &str, goal: &str, yardstick: &str) {
    println!("| {what} | {measured} | {goal} | {yardstick} |");
}

/// The exact outlook of Figure 7 of the Raft paper, beside the bounded search from the same state.
fn figure_7() {
    let script = "cluster raft nodes=7\ngiven n1 1,1,1,4,4,5,5,6,6,6; n2 1,1,1,4,4,5,5,6,6; n3 1,1,1,4; \
        n4 1,1,1,4,4,5,5,6,6,6,6; n5 1,1,1,4,4,5,5,6,6,6,7,7; n6 1,1,1,4,4,4,4; n7 1,1,1,2,2,2,3,3,3,3,3";
    let (session, _) = Session::from_script(script).unwrap();
    let start = Instant::now();
    black_box(session.exact_outlook().unwrap());
    let exact = start.elapsed().as_secs_f64() * 1e3;
    let start = Instant::now();
    let mut bounded = OutlookSearch::new(session.cluster(), outlook_bounds(session.cluster()), 1);
    while bounded.advance(u64::MAX) {}
    let yardstick = format!("bounded search: {} ms", start.elapsed().as_millis());
    row("exact outlook of Figure 7", &format!("{exact:.2} ms"), "< 100 ms", &yardstick);
}

fn setup(protocol: &str) -> Setup {
    Setup::new(catalog::protocol(protocol).unwrap())
}

const VIOLATED: &str = "violated|length > 0";
/// The same without symmetry reduction, so that it sees the same states as the reference.
const PLAINLY: &str = "violated|length > 0 and nodes|length > 0";

/// Runs a search to completion, and returns it with its duration in seconds.
fn run(setup: &Setup, until: &str, bounds: &Bounds, threads: usize) -> (SearchProgress, f64) {
    let sim = setup.start().unwrap();
    let mut search = Search::new(&*sim, until, bounds, threads).unwrap();
    let start = Instant::now();
    while search.progress().end.is_none() {
        search.advance(1_000_000).unwrap();
    }
    (search.progress(), start.elapsed().as_secs_f64())
}

/// One ballot for each of two proposers, in the message grain.
fn by_message(setup: &Setup) -> Bounds {
    let mut bounds = search::default_bounds(setup.profile());
    for (name, value) in [("timeouts", "0"), ("max-round", "any"), ("requests", "2")] {
        search::set_bound(&mut bounds, name, value).unwrap();
    }
    Bounds { granularity: Granularity::Message, ..bounds }
}

/// The number of states per second that stateright checks for a model.
fn stateright<M>(model: M, states: usize) -> f64
where
    M: Model + Send + Sync + 'static,
    M::State: std::hash::Hash + std::fmt::Debug + PartialEq + Clone + Send + Sync + 'static,
    M::Action: Clone + PartialEq + Send + Sync,
{
    let start = Instant::now();
    let checker = model.checker().threads(1).target_state_count(states).spawn_bfs().join();
    checker.unique_state_count() as f64 / start.elapsed().as_secs_f64()
}

/// The speed of stateright with synod's own cluster.
fn stateright_with_cluster() -> f64 {
    let cluster = Relation {
        setup: setup("paxos"),
        asked: NodeId::all(2).collect(),
        requests: 2,
        timeouts: 0,
        crashes: 0,
        guarantee: None,
    };
    stateright(cluster, ENOUGH)
}

/// One search by stateright with a Paxos written for it, followed by one of the same states by synod.
struct Round {
    by_hand: f64,
    progress: SearchProgress,
    seconds: f64,
}

impl Round {
    fn run(paxos: &Setup) -> Round {
        let model = oracle::paxos::Paxos { nodes: 3, proposers: 2, requests: 2, own_value: false };
        let by_hand = stateright(model, usize::MAX);
        let (progress, seconds) = run(paxos, PLAINLY, &by_message(paxos), 1);
        Round { by_hand, progress, seconds }
    }

    fn ratio(&self) -> f64 {
        self.progress.states as f64 / self.seconds / self.by_hand
    }
}

/// The speed-up of two threads without shared data.
fn independent() -> f64 {
    fn work() -> u64 {
        (0..400_000_000_u64).fold(1, |sum, n| black_box(sum.rotate_left(5) ^ n).wrapping_mul(0x9E37_79B9))
    }
    let start = Instant::now();
    black_box((work(), work()));
    let alone = start.elapsed().as_secs_f64();
    let start = Instant::now();
    std::thread::scope(|scope| {
        scope.spawn(|| black_box(work()));
        black_box(work());
    });
    alone / start.elapsed().as_secs_f64()
}

fn pace() {
    let paxos = setup("paxos");
    let bounds = by_message(&paxos);
    let cluster = stateright_with_cluster();

    let mut rounds: Vec<Round> = (0..ROUNDS).map(|_| Round::run(&paxos)).collect();
    rounds.sort_by(|one, other| one.ratio().total_cmp(&other.ratio()));
    let ratios: Vec<String> = rounds.iter().map(|round| format!("{:.2}", round.ratio())).collect();
    row("times as fast as stateright, in each round", &ratios.join(", "), "6", "–");

    let Round { by_hand, progress, seconds: one } = rounds.swap_remove(ROUNDS / 2);
    let pace = progress.states as f64 / one;
    row(
        "states a second on one thread, Paxos by message",
        &format!("{pace:.0}"),
        "150,000 and 1.5 ×",
        &format!(
            "{:.1} × stateright over the same states of a Paxos written for it ({by_hand:.0})",
            pace / by_hand
        ),
    );
    row(
        "the same",
        &format!("{pace:.0}"),
        "–",
        &format!(
            "{:.1} × stateright over the same cluster ({cluster:.0}, its first 100,000)",
            pace / cluster
        ),
    );
    let (again, two) = run(&paxos, PLAINLY, &bounds, 2);
    assert_eq!((progress.states, progress.transitions), (again.states, again.transitions));
    let (faster, loops) = (one / two, independent());
    row(
        "two threads",
        &format!("{faster:.2} × one"),
        "0.85 × a loop",
        &format!("{:.2} × what they give a loop that shares nothing ({loops:.2})", faster / loops),
    );
    row("bytes a state", &(progress.bytes / progress.states).to_string(), "–", "–");
    told("Paxos, 2 proposers, 1 ballot each, by message", &progress, one);
}

fn exhaust(what: &str, protocol: &str, rows: &[(&str, &str)]) {
    let setup = setup(protocol);
    let mut bounds = search::default_bounds(setup.profile());
    rows.iter().for_each(|(name, value)| search::set_bound(&mut bounds, name, value).unwrap());
    let (progress, seconds) = run(&setup, VIOLATED, &bounds, 2);
    told(what, &progress, seconds);
}

fn told(what: &str, progress: &SearchProgress, seconds: f64) {
    assert_eq!(progress.end, Some(SearchEnd::Exhausted), "{what}");
    let (states, transitions, depth) = (progress.states, progress.transitions, progress.depth);
    let measured = format!("{states} states, {transitions} transitions, depth {depth}, no violation");
    row(&format!("exhausted: {what}"), &measured, "–", &format!("{seconds:.1} s"));
}
