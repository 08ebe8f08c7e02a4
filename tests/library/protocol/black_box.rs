//! Checks runs from outside: what clients request, receive and when, and what servers have stored at the end. The
//! program's own guarantees are not used.
//!
//! Every write is `x+=1` or `y+=1`, so later values are larger. Then a stale read, a lost write or a repeated one is
//! visible without any knowledge of the protocol. Meanwhile servers crash, pause and come back, links are cut, and
//! messages are lost, copied and delayed. Then everything is repaired, clients without an answer retry, and within
//! [`TIMEOUT`] all must be served and all servers agree.
//!
//! `JUDGED_EVENTS=10000000 cargo test-full --test library black_box` plays more events of each protocol.

mod contracts;

use crate::common::options::switches;
use crate::common::tier::by_tier;
use proptest::collection::vec;
use proptest::prelude::*;
use proptest::sample::select;
use proptest::test_runner::{RngAlgorithm, TestCaseError, TestRng, TestRunner};
use std::cell::Cell;
use std::collections::{BTreeMap, BTreeSet};
use synod::catalog::{self, Setup};
use synod::model::{
    Activity, AdminCommand, Datum, Event, Link, NodeId, NodeSet, PartitionGroups, ReadMode, Request,
    RequestStatus, TimeRange,
};
use synod::session::Session;
use synod::sim::Simulation;

/// The default number of events for each protocol.
const EVENTS: usize = by_tier(2_000, 60_000);
/// Virtual milliseconds until all clients are served after the repair.
const TIMEOUT: u64 = 20_000;
/// Virtual milliseconds until a client retries.
const AGAIN: u64 = 400;
/// The maximum number of clients that wait at the same time.
const MAX_OPEN: usize = 6;

/// The kind of an event, and a number that chooses among the possible ones.
type Move = (&'static str, u16);

/// One in three events is not from the schedule.
const MOVES: &[&str] = &[
    "go", "go", "go", "go", "go", "go", "go", "go", "go", "go", "go", "go", "go", "go", "go", "go", "go",
    "go", "go", "go", "go", "go", "go", "go", "go", "go", "go", "go", "write", "write", "write", "write",
    "read", "read", "read", "again", "crash", "restart", "restart", "pause", "resume", "resume", "lose",
    "copy", "hold", "release", "release", "cut", "part", "heal", "heal", "compact", "transfer", "members",
    "timers",
];

/// The expectations for a protocol.
struct Contract {
    protocol: &'static str,
    /// The ways to read that are never stale.
    reads: &'static [&'static str],
    /// Whether a read is also at least as new as any earlier one.
    one_order: bool,
    /// The choices for each option, besides Raft's on/off options. A run takes one of each.
    options: &'static [&'static [&'static str]],
    /// The injected bug.
    broken: Option<&'static str>,
}

const RAFT: Contract = Contract {
    protocol: "raft",
    reads: &["index", "log", "lease"],
    one_order: true,
    options: &[&["members=3", "batch=1", "batch=3"], &["witnesses=off", "witnesses=1"]],
    broken: None,
};
const MULTI_PAXOS: Contract =
    Contract { protocol: "multi-paxos", reads: &["log"], one_order: true, options: &[], broken: None };
/// A primary may show writes that its backups do not have yet, but confirmed ones are everywhere.
const PASSIVE: Contract = Contract {
    protocol: "passive",
    reads: &["leader", "local"],
    one_order: false,
    options: &[&["ack=all"]],
    broken: None,
};
const TWO_PHASE_COMMIT: Contract =
    Contract { protocol: "two-phase-commit", reads: &[], one_order: true, options: &[], broken: None };

fn pick<T: Clone>(of: &[T], number: u16) -> Option<T> {
    of.get(usize::from(number) % of.len().max(1)).cloned()
}

/// A cluster with its clients.
struct Run {
    contract: &'static Contract,
    setup: Setup,
    sim: Box<dyn Simulation>,
    /// The events; `None` for one of the schedule.
    events: Vec<Option<Event>>,
    /// Requests for writes, including retries.
    asked: u64,
}

impl Run {
    fn new(contract: &'static Contract, draw: u16) -> Run {
        let mut setup = Setup::new(catalog::protocol(contract.protocol).unwrap());
        setup.set("nodes", if draw.is_multiple_of(2) { "3" } else { "5" }).unwrap();
        setup.set("seed", &(draw / 2).to_string()).unwrap();
        contract.broken.into_iter().for_each(|name| setup.set("break", name).unwrap());
        let switches = if contract.protocol == "raft" { switches("raft", &["joint"]) } else { Vec::new() };
        for (place, name) in switches.iter().enumerate() {
            let value = pick(&["on", "off"], draw >> (place + 1)).unwrap();
            setup.set("option", &format!("{name}={value}")).unwrap();
        }
        for (place, choices) in (switches.len()..).zip(contract.options) {
            setup.set("option", pick(choices, draw >> (place + 1)).unwrap()).unwrap();
        }
        // A node that is unaware of its removal disrupts the others forever, unless it uses PreVote (§4.2.3, §9.6).
        if setup.config.option_number(&synod::protocol::raft::INITIAL_MEMBERS).is_some() {
            setup.set("option", "prevote=on").unwrap();
        }
        let sim = setup.start().unwrap();
        Run { contract, setup, sim, events: Vec::new(), asked: 0 }
    }

    fn nodes(&self) -> Vec<NodeId> {
        self.setup.config.node_ids().collect()
    }

    fn leaders(&self) -> Vec<NodeId> {
        let leads =
            |id: &NodeId| self.sim.node(*id).up && self.sim.node(*id).status.activity == Activity::Leading;
        self.nodes().into_iter().filter(leads).collect()
    }

    /// Performs the next event of the schedule.
    fn go(&mut self) -> bool {
        let Some((event, time)) = self.sim.next_event() else { return false };
        self.sim.apply(&event, time).unwrap();
        self.events.push(None);
        true
    }

    /// Returns whether the event was possible.
    fn act(&mut self, event: Event) -> bool {
        let time = self.sim.time();
        let done = self.sim.apply(&event, time).is_ok();
        if done {
            self.events.push(Some(event));
        }
        done
    }

    /// Requests without an answer, numbered from 1.
    fn open(&self) -> Vec<(u64, Request)> {
        let clients = self.sim.clients();
        let requests =
            (0..clients.len()).filter_map(|number| Some((number + 1, clients.get(number)?.clone())));
        requests.filter(|(_, request)| !is_served(request)).collect()
    }

    fn again(&mut self, number: u64, node: NodeId) {
        let writes = self.sim.clients().get(number - 1).is_some_and(|request| request.read_mode.is_none());
        self.asked += u64::from(self.act(Event::Retry(number, node)) && writes);
    }

    fn write(&mut self, number: u16) {
        let nodes = self.nodes();
        let at = pick(&self.leaders(), number / 8).filter(|_| !number.is_multiple_of(4));
        let at = at.or(pick(&nodes, number / 8)).unwrap();
        let command = if self.contract.reads.is_empty() {
            let [from, to] = [number, number / 16].map(|number| pick(&nodes[1..], number).unwrap());
            format!("{from}-={} {to}+={0}", 1 + number % 60)
        } else {
            format!("{}+=1", if number.is_multiple_of(2) { "x" } else { "y" })
        };
        self.asked += u64::from(self.act(Event::Request(at, command.as_str().into())));
    }

    /// A request to add or remove a server.
    fn members(&self, number: u16) -> Option<Event> {
        let leader = pick(&self.leaders(), number)?;
        let Some(Datum::Nodes(mut members)) = self.sim.node(leader).field("members") else { return None };
        let other = pick(&self.nodes(), number / 8)?;
        let _ = members.insert(other) || members.remove(other);
        // One in three new servers is a learner first.
        let learns = pick(&self.nodes(), number / 64);
        let learns = learns.filter(|node| number.is_multiple_of(3) && !members.contains(*node));
        let learns = learns.map_or(String::new(), |node| format!(",{node}:learner"));
        Some(Event::Request(leader, format!("members={members}{learns}").as_str().into()))
    }

    fn play(&mut self, (what, number): Move) {
        let flights = self.sim.messages_in_flight();
        let message = |held| {
            let fits: Vec<_> = flights.iter().filter(|flight| flight.held == held).collect();
            pick(&fits, number).map(|flight| flight.message.id())
        };
        let nodes = self.nodes();
        let node = pick(&nodes, number).unwrap();
        let open = self.open();
        let event = match what {
            "write" if open.len() < MAX_OPEN => return self.write(number),
            "read" if open.len() < MAX_OPEN => pick(self.contract.reads, number / 8).map(|name| {
                let mode = self.sim.profile().read_mode(name).unwrap();
                let at =
                    pick(&self.leaders(), number / 32).filter(|_| !number.is_multiple_of(4)).unwrap_or(node);
                Event::Read(at, if number.is_multiple_of(2) { "x" } else { "y" }.into(), mode)
            }),
            "again" => return pick(&open, number / 8).map_or((), |(number, _)| self.again(number, node)),
            "crash" => Some(Event::Crash(node)),
            "restart" => nodes.into_iter().find(|node| !self.sim.node(*node).up).map(Event::Restart),
            "pause" => Some(Event::Pause(node)),
            "resume" => nodes.into_iter().find(|node| self.sim.node(*node).paused).map(Event::Resume),
            "lose" => message(false).map(Event::Drop),
            "copy" => message(false).map(Event::Duplicate),
            "hold" => message(false).map(Event::Hold),
            "release" => message(true).map(Event::Release),
            "cut" => pick(&nodes, number / 8)
                .filter(|to| *to != node)
                .map(|to| Event::Cut(Link::one_way(node, to))),
            "part" => {
                let (left, right): (Vec<NodeId>, Vec<NodeId>) =
                    nodes.into_iter().partition(|node| (number >> node.index()) & 1 == 0);
                let groups = [left, right].into_iter().filter(|group| !group.is_empty());
                Some(Event::Partition(PartitionGroups(groups.map(NodeSet::from_iter).collect())))
            }
            "heal" => Some(Event::Heal(None)),
            "timers" => {
                let span = TimeRange(100 + u64::from(number % 400), 600);
                Some(Event::SetTimeouts(node, (!number.is_multiple_of(3)).then_some(span)))
            }
            "compact" => Some(Event::Admin(node, AdminCommand::Compact)),
            "transfer" => pick(&self.leaders(), number / 8)
                .map(|leader| Event::Admin(leader, AdminCommand::TransferLeadership(node))),
            "members" if self.setup.config.nodes > 3 => self.members(number),
            _ => {
                self.go();
                return;
            }
        };
        event.map(|event| self.act(event));
    }

    /// Repairs everything, and continues until all clients are served and all servers agree.
    fn recover(&mut self) -> Result<(), String> {
        self.act(Event::Heal(None));
        for node in self.nodes() {
            let _ = self.act(Event::Restart(node)) || self.act(Event::Resume(node));
        }
        for flight in self.sim.messages_in_flight().iter().filter(|flight| flight.held) {
            self.act(Event::Release(flight.message.id()));
        }
        let (start, mut next, mut turn) = (self.sim.time(), self.sim.time(), 0);
        // A node that has missed an update catches up by the next request at the latest.
        for node in self.nodes().into_iter().filter(|_| self.contract.protocol == "multi-paxos") {
            self.act(Event::Read(node, "x".into(), ReadMode::Log));
        }
        while !self.is_over() {
            let time = self.sim.time();
            if time > start + TIMEOUT || turn as u64 > TIMEOUT / AGAIN {
                return Err(format!("after {TIMEOUT} ms {}", self.what_is_left()));
            }
            if time >= next {
                (next, turn) = (time + AGAIN, turn + 1);
                let nodes = self.nodes();
                for (number, request) in self.open() {
                    if !matches!(request.status, RequestStatus::Pending) {
                        self.again(number, nodes[(number as usize + turn) % nodes.len()]);
                    }
                }
            }
            if !self.go() && !self.is_over() {
                if self.open().iter().all(|(_, request)| matches!(request.status, RequestStatus::Pending)) {
                    return Err(format!("nothing happens any more, and {}", self.what_is_left()));
                }
                next = time;
            }
        }
        Ok(())
    }

    /// The waiting clients, or else the differences between servers.
    fn what_is_left(&self) -> String {
        let open: Vec<String> = self.open().iter().map(|(number, it)| told(*number, it)).collect();
        let stores: Vec<String> = self.stores().iter().map(Datum::to_string).collect();
        if open.is_empty() { format!("servers differ: {stores:?}") } else { format!("these wait: {open:?}") }
    }

    /// Whether all clients are served and all servers agree.
    fn is_over(&self) -> bool {
        self.open().is_empty() && self.agree()
    }

    /// The stores of the servers, or of the members if there is a configuration.
    fn stores(&self) -> Vec<Datum> {
        let members = self.leaders().first().and_then(|leader| self.sim.node(*leader).field("members"));
        let is_member = |node: &NodeId| match &members {
            Some(Datum::Nodes(members)) => members.contains(*node),
            _ => true,
        };
        // Witnesses have no store.
        let witnesses = self.setup.config.option_number(&synod::protocol::raft::WITNESSES).unwrap_or(0);
        let witnesses = if self.contract.protocol == "raft" { witnesses as usize } else { 0 };
        let full = self.nodes().len() - witnesses;
        let all = self.nodes().into_iter().take(full).filter(is_member);
        all.filter_map(|node| self.sim.node(node).field("store")).collect()
    }

    fn agree(&self) -> bool {
        if self.contract.reads.is_empty() {
            return self.nodes()[1..]
                .iter()
                .all(|node| self.sim.node(*node).field("locked") != Some(true.into()));
        }
        self.stores().windows(2).all(|two| two[0] == two[1])
    }

    /// Checks the answers to clients, and the stores at the end.
    fn judge(&self) -> Result<(), String> {
        let clients = self.sim.clients();
        let requests: Vec<&Request> = (0..clients.len()).filter_map(|number| clients.get(number)).collect();
        if self.contract.reads.is_empty() {
            self.judge_money(&requests)
        } else {
            self.judge_counts(&requests)
        }
    }

    fn judge_counts(&self, requests: &[&Request]) -> Result<(), String> {
        let stores = self.stores();
        for key in ["x", "y"] {
            let of_key = |request: &&&Request| request.command.as_str().split('+').next() == Some(key);
            let answer = |request: &&'_ &'_ Request| {
                Some((request.reply()?.received_at.step, count(&request.reply()?.result.value)))
            };
            let all: Vec<&&Request> = requests.iter().filter(of_key).collect();
            let writes = all.iter().filter(|request| request.read_mode.is_none());
            let mut answers = BTreeSet::new();
            for (_, value) in writes.clone().filter_map(answer) {
                if !answers.insert(value) {
                    return Err(format!("two writes of {key} were answered with {value}"));
                }
            }
            for (place, late) in all.iter().enumerate().filter(|(_, request)| request.reply().is_some()) {
                let seen = late.reply().map_or(0, |told| count(&told.result.value));
                let before = all.iter().filter(|early| self.contract.one_order || early.read_mode.is_none());
                let before = before.filter_map(answer).filter(|(when, _)| *when < late.made_at.step);
                if let Some((when, value)) =
                    before.max_by_key(|(_, value)| *value).filter(|(_, value)| *value > seen)
                {
                    return Err(format!(
                        "{value} is told at event {when}, and less later: {}",
                        told(place as u64, late)
                    ));
                }
            }
            let (held, once) =
                (stores.first().map_or(0, |store| count(&get(store, key))), writes.count() as u64);
            let repeats = self.contract.protocol == "passive" || !self.is_once();
            if held < once || held > if repeats { self.asked } else { once } {
                return Err(format!("{key} is {held} after {once} writes, asked for {} times", self.asked));
            }
        }
        Ok(())
    }

    /// Whether a retried write is executed once.
    fn is_once(&self) -> bool {
        self.contract.protocol != "raft" || self.setup.config.option_is(&synod::protocol::raft::SERIALS, "on")
    }

    /// Money is neither created nor lost, and confirmed transfers were executed.
    fn judge_money(&self, requests: &[&Request]) -> Result<(), String> {
        let mut right: BTreeMap<&str, i64> =
            self.nodes()[1..].iter().map(|node| (node.name(), 100)).collect();
        for change in
            requests.iter().filter(|it| it.reply().is_some()).flat_map(|it| it.command.as_str().split(' '))
        {
            let (node, by) = change.split_once('=').unwrap();
            let by: i64 = by.parse().unwrap();
            let (node, sign) = node.split_at(node.len() - 1);
            *right.get_mut(node).unwrap() += if sign == "-" { -by } else { by };
        }
        let held = |node: &&str| self.sim.node(node.parse().unwrap()).field("balance").unwrap();
        let wrong =
            right.iter().find(|(node, balance)| held(node) != Datum::from(**balance) || **balance < 0);
        wrong.map_or(Ok(()), |(node, balance)| Err(format!("{node} has {}, not {balance}", held(node))))
    }

    /// The run as script commands.
    fn script(&self) -> String {
        let mut session = Session::new(self.setup.clone()).unwrap();
        for event in &self.events {
            let _ = match event {
                None => session.read("step", &mut |_| {}).map(drop).map_err(|stop| format!("{stop:?}")),
                Some(event) => {
                    session.apply(event, &mut |_| {}).map(drop).map_err(|stop| format!("{stop:?}"))
                }
            };
        }
        session.script()
    }
}

/// Whether a client has a final answer: success, an aborted transaction, or an impossible membership change.
fn is_served(request: &Request) -> bool {
    let is_last_word = match &request.status {
        RequestStatus::Acknowledged(_) => true,
        RequestStatus::Refused(reason) => {
            reason.as_ref().is_some_and(|it| it.argument("answer").to_string() == "abort")
        }
        _ => false,
    };
    is_last_word || request.command.as_str().starts_with("members=")
}

fn told(number: u64, request: &Request) -> String {
    let answer = match &request.status {
        RequestStatus::Acknowledged(told) => {
            format!("told {} at event {}", told.result.value, told.received_at.step)
        }
        RequestStatus::Refused(reason) => {
            format!("refused: {}", reason.as_ref().map_or("", |reason| reason.rule.name))
        }
        other => format!("{other:?}"),
    };
    let (mode, asked) = (request.read_mode.map_or("write", ReadMode::name), request.made_at.step);
    format!("{number}: {} {mode} {} asked at event {asked}, {answer}", request.node, request.command)
}

fn count(held: &Datum) -> u64 {
    if let Datum::Number(number) = held { *number } else { 0 }
}

fn get(store: &Datum, key: &str) -> Datum {
    if let Datum::Store(store) = store { store.get(key) } else { Datum::Nothing }
}

/// Plays random runs up to a number of events or the first failure, and then tries to shorten that run.
fn fault(contract: &'static Contract, wanted: usize, max_shrink_time: u32) -> Option<String> {
    let (events, served) = (Cell::new(0), Cell::new(0));
    for seed in 0_u64.. {
        if events.get() >= wanted {
            break;
        }
        let bytes: Vec<u8> = seed.to_le_bytes().into_iter().chain([7; 8]).collect();
        let rng = TestRng::from_seed(RngAlgorithm::XorShift, &bytes);
        let config = ProptestConfig {
            cases: 8,
            max_shrink_time,
            max_shrink_iters: if max_shrink_time > 0 { u32::MAX - 1 } else { 0 },
            failure_persistence: None,
            ..ProptestConfig::default()
        };
        let mut runner = TestRunner::new_with_rng(config, rng);
        let moves = vec((select(MOVES), any::<u16>()), 400);
        let result = runner.run(&(any::<u16>(), moves), |(draw, moves)| {
            let mut run = Run::new(contract, draw);
            moves.into_iter().for_each(|what| run.play(what));
            let verdict = run.recover().and_then(|()| run.judge());
            events.set(events.get() + run.events.len());
            served.set(served.get() + run.sim.clients().len());
            verdict.map_err(|wrong| TestCaseError::fail(format!("{wrong}\n{}", run.script())))
        });
        if let Err(failure) = result {
            return Some(format!("{} after {} events: {failure}", contract.protocol, events.get()));
        }
    }
    println!("{}: {} events, {} requests", contract.protocol, events.get(), served.get());
    assert!(served.get() as usize > events.get() / 200, "only {} requests", served.get());
    None
}
