//! Whether one order explains all answers to clients, compared with stateright, which tries all orders.

use crate::common::random::Rng;
use crate::common::tier::by_tier;
use stateright::semantics::{ConsistencyTester, LinearizabilityTester, SequentialSpec};
use std::assert_matches;
use std::collections::BTreeSet;
use synod::catalog::{PROTOCOLS, Setup};
use synod::model::{
    ClientReply, Clients, Command, CommandResult, Datum, Event, EventTime, LinearizabilityViolation, NodeId,
    RandomSource, ReadMode, ReadResult, Request, RequestStatus, Store, Ticket,
};
use synod::sim::Simulation;

/// A key on a single server.
#[derive(Clone, Default)]
struct Key(Store);

/// A write, or a read of the named key.
#[derive(Clone, Debug)]
enum Asks {
    Write(Command),
    Read(Command),
}

impl SequentialSpec for Key {
    type Op = Asks;
    /// The value of a read; a write is only confirmed.
    type Ret = Option<Datum>;

    fn invoke(&mut self, asks: &Asks) -> Option<Datum> {
        match asks {
            Asks::Write(command) => {
                self.0.execute(command, RandomSource { seed: 0, node: NodeId::FIRST, command_index: 0 });
                None
            }
            Asks::Read(key) => Some(self.0.get(key.as_str())),
        }
    }
}

/// Tries all orders of the requests about a key.
fn by_definition(clients: &Clients, key: &str) -> bool {
    let is_about = |request: &Request| match request.read_mode {
        Some(_) => request.command.as_str() == key,
        None => request.command.written_key() == key,
    };
    let about = || clients.newest_first().filter(|(_, request)| is_about(request));
    // At the same event, requests come before answers.
    let asked = about().map(|(number, request)| (request.made_at.step, false, number));
    let told =
        about().filter_map(|(number, request)| Some((request.reply()?.received_at.step, true, number)));
    let mut tester = LinearizabilityTester::new(Key::default());
    for (_, is_told, number) in asked.chain(told).collect::<BTreeSet<_>>() {
        let request = clients.get(number).unwrap();
        let reads = request.read_mode.is_some();
        if is_told {
            let value = request.reply().unwrap().result.value.clone();
            tester.on_return(number, reads.then_some(value)).unwrap();
        } else if !matches!(request.status, RequestStatus::Refused(_)) {
            let command = request.command.clone();
            tester.on_invoke(number, if reads { Asks::Read(command) } else { Asks::Write(command) }).unwrap();
        }
    }
    tester.is_consistent()
}

fn agrees(clients: &Clients) -> bool {
    let right = ["x", "y"].iter().all(|key| by_definition(clients, key));
    assert_eq!(clients.violation.is_none(), right, "{:?}\n{clients:#?}", clients.violation);
    right
}

fn when(step: u64) -> EventTime {
    EventTime { step, time: step }
}

fn done(command: &str, step: u64) -> ClientReply {
    ClientReply {
        result: CommandResult { command: command.into(), index: Some(1), value: Datum::Nothing },
        received_at: when(step),
    }
}

/// A random history: two replicas execute the requests in different orders, and either may answer.
fn made_up(rng: &mut Rng) -> Clients {
    let (mut clients, mut open) = (Clients::default(), Vec::new());
    let mut copies = [Store::default(), Store::default()];
    let dice = RandomSource { seed: 0, node: NodeId::FIRST, command_index: 0 };
    for step in 1..=14 {
        if clients.len() < 7 && rng.below(2) == 0 {
            let (number, reads) = (clients.len(), rng.below(2) == 0);
            let command: Command =
                if reads { "x" } else { rng.one_of(&["x=1", "x=2", "x=3", "x+=1", "x*=2", "x-=1"]) }.into();
            let ticket = Ticket { epoch: 0, index: number };
            clients.record_request((NodeId::FIRST, &command, when(step)), Ok(ticket));
            if reads {
                clients.mark_as_read(ReadMode::Local);
            }
            open.push((number, command, reads));
        } else if !open.is_empty() {
            let (number, command, reads) = open.swap_remove(rng.below(open.len()));
            let copy = rng.below(3) % 2;
            if reads {
                clients.record_read_reply(
                    number,
                    ReadResult { value: copies[copy].get("x"), last_write_index: 0 },
                    when(step),
                );
            } else {
                copies[0].execute(&command, dice);
                copies[1].execute(&command, dice);
                if rng.below(3) > 0 {
                    clients.record_reply(
                        NodeId::FIRST,
                        Ticket { epoch: 0, index: number },
                        done(command.as_str(), step),
                        true,
                    );
                }
            }
        } else if rng.below(3) == 0 {
            copies[1].execute(&"x=2".into(), dice);
        }
    }
    clients
}

#[test]
fn verdicts_agree_with_trying_all_orders() {
    let (mut numbers, mut right, mut wrong) = (Rng(7), 0, 0);
    for _ in 0..by_tier(400, 4_000) {
        if agrees(&made_up(&mut numbers)) { right += 1 } else { wrong += 1 }
    }
    assert!(right.min(wrong) > by_tier(40, 400), "{right} {wrong}");
}

/// Twelve rounds with a concurrent write and read; some writes are unanswered, and some reads are stale.
fn long(rng: &mut Rng) -> Clients {
    let (mut clients, mut store, mut late) = (Clients::default(), Store::default(), Datum::Nothing);
    let (dice, mut lost) = (RandomSource { seed: 0, node: NodeId::FIRST, command_index: 0 }, 0);
    for step in (0..12).map(|round| 1 + 4 * round) {
        let (number, command) = (clients.len(), rng.one_of(&["x+=1", "x+=2", "x=3", "x=4"]).into());
        let ticket = Ticket { epoch: 0, index: number };
        clients.record_request((NodeId::FIRST, &command, when(step)), Ok(ticket));
        clients.record_request((NodeId::FIRST, &"x".into(), when(step + 1)), Ok(Ticket::default()));
        clients.mark_as_read(ReadMode::Local);
        let before = store.get("x");
        let is_lost = lost < 2 && rng.below(6) == 0;
        lost += u32::from(is_lost);
        if !is_lost || rng.below(2) == 0 {
            store.execute(&command, dice);
        }
        if !is_lost {
            clients.record_reply(NodeId::FIRST, ticket, done(command.as_str(), step + 2), true);
        }
        let value =
            if rng.below(40) == 0 { late.clone() } else { rng.one_of(&[before.clone(), store.get("x")]) };
        clients.record_read_reply(number + 1, ReadResult { value, last_write_index: 0 }, when(step + 3));
        late = before;
    }
    clients
}

#[test]
fn long_histories_are_judged_in_parts_with_the_same_result() {
    let (mut numbers, mut right, mut wrong) = (Rng(5), 0, 0);
    for _ in 0..by_tier(12, 60) {
        if agrees(&long(&mut numbers)) { right += 1 } else { wrong += 1 }
    }
    assert!(right.min(wrong) > by_tier(0, 5), "{right} {wrong}");
}

/// A random run in which clients write and read a few times, from any server and in any way.
fn random_run(sim: &mut dyn Simulation, rng: &mut Rng) {
    let modes = sim.profile().read_modes;
    let most = 4 + rng.below(3) as u64;
    for _ in 0..60 + rng.below(60) {
        let node = NodeId::new(1 + rng.below(3) as u8).unwrap();
        let asks = sim.clients().len() < most && rng.below(8) == 0;
        let event = match rng.below(2) {
            _ if !asks => rng.one_of(&sim.enabled_events()),
            0 => Event::Request(node, rng.one_of(&["x=1", "x=2", "x+=1", "y=1", "y*=2"]).into()),
            _ => Event::Read(node, rng.one_of(&["x", "x", "y"]).into(), rng.one_of(modes)),
        };
        // Crashes and timeouts are rarer than messages.
        let is_rare = matches!(event, Event::Crash(_) | Event::Timeout(..)) && rng.below(4) > 0;
        if !is_rare && sim.check(&event).is_ok() {
            let time = sim.time() + 1;
            sim.apply(&event, time).unwrap();
        }
    }
}

#[test]
fn verdicts_agree_in_every_protocol() {
    let mut wrong = 0;
    for entry in PROTOCOLS.iter().filter(|entry| !entry.profile.read_modes.is_empty()) {
        let (mut numbers, mut right) = (Rng(3), 0);
        for _ in 0..by_tier(45, 300) {
            let mut setup = Setup::new(entry);
            setup.config.nodes = 3;
            let mut sim = setup.start().unwrap();
            random_run(&mut *sim, &mut numbers);
            if agrees(sim.clients()) { right += 1 } else { wrong += 1 }
        }
        assert!(right > by_tier(2, 20), "{}: {right}", entry.profile.name);
    }
    assert!(wrong > by_tier(0, 10), "{wrong}");
}

#[test]
fn a_contradiction_names_the_answers_that_show_it() {
    // Each is a write with its answer, a read with its value, or a write without an answer.
    let told = |all: &[&str]| {
        let mut clients = Clients::default();
        for (text, step) in all.iter().zip((1..).step_by(10)) {
            let (number, node) = (clients.len(), NodeId::FIRST);
            let (command, answer) = text.split_once(": ").unwrap_or((text, ""));
            let ticket = Ticket { epoch: 0, index: number };
            clients.record_request((node, &command.into(), when(step)), Ok(ticket));
            match answer.parse::<u64>() {
                Ok(held) => {
                    clients.mark_as_read(ReadMode::Local);
                    clients.record_read_reply(
                        number,
                        ReadResult { value: held.into(), last_write_index: 0 },
                        when(step + 1),
                    );
                }
                Err(_) if answer == "done" => {
                    clients.record_reply(node, ticket, done(command, step + 1), true)
                }
                Err(_) => {}
            }
        }
        clients.violation
    };
    assert_eq!(told(&["x=1: done", "x=1: done", "x: 1"]), None);
    assert_eq!(
        told(&["x=1: done", "x=2: done", "x: 1"]),
        Some(LinearizabilityViolation::StaleRead { newer: 1, read: 2 })
    );
    assert_eq!(
        told(&["x=1: done", "x=2", "x: 2", "x: 1"]),
        Some(LinearizabilityViolation::StaleRead { newer: 2, read: 3 })
    );
    assert_eq!(
        told(&["x=1", "x=2", "x: 2", "x: 1", "x: 2"]),
        Some(LinearizabilityViolation::StaleRead { newer: 3, read: 4 })
    );
    assert_eq!(told(&["x=1: done", "x: 7"]), Some(LinearizabilityViolation::UnexplainedReply { request: 1 }));
    // Two keys are independent.
    assert_eq!(told(&["x=1: done", "y=1: done", "y: 1", "x: 1"]), None);
}

#[test]
fn unanswered_requests_contradict_nothing() {
    let mut before = Clients::default();
    before.record_request((NodeId::FIRST, &"x=1".into(), when(1)), Ok(Ticket::default()));
    before.record_request((NodeId::FIRST, &"x".into(), when(2)), Ok(Ticket::default()));
    before.mark_as_read(ReadMode::Local);
    let mut after = before.clone();
    after.record_request((NodeId::FIRST, &"y".into(), when(9)), Err(None));
    // It was accepted in another term.
    after.record_reply(NodeId::FIRST, Ticket { epoch: 7, index: 0 }, done("x=1", 10), true);
    assert!(after.violation.is_none() && !after.has_replies() && after.len() == 3);
    assert_matches!(after.get(0).unwrap().status, RequestStatus::Pending);
    assert_matches!(after.get(2).unwrap().status, RequestStatus::Refused(None));
    after.record_read_reply(1, ReadResult { value: 7_u64.into(), last_write_index: 0 }, when(11));
    assert!(before.violation.is_none() && after.violation.is_some());
    assert!(before.get(1).unwrap().reply().is_none() && after.get(1).unwrap().reply().is_some());
}

#[test]
fn all_clients_get_the_same_requested_value() {
    let all = |values: &[(&str, bool)]| {
        let mut clients = Clients::default();
        for ((value, wished), step) in values.iter().zip(1..) {
            let node = NodeId::new(step as u8).unwrap();
            clients.record_request((node, &format!("V{step}").into(), when(step)), Ok(Ticket::default()));
            let result = CommandResult { command: (*value).into(), index: None, value: Datum::Nothing };
            clients.record_reply(
                node,
                Ticket::default(),
                ClientReply { result, received_at: when(10 + step) },
                *wished,
            );
        }
        clients.violation
    };
    assert_eq!(all(&[("X", true), ("X", true)]), None);
    assert_eq!(
        all(&[("X", true), ("X", true), ("Y", true)]),
        Some(LinearizabilityViolation::ConflictingValues { first: 0, second: 2 })
    );
    assert_eq!(
        all(&[("X", true), ("Z", false)]),
        Some(LinearizabilityViolation::UnexplainedReply { request: 1 })
    );
}
