//! Whether one order explains all answers to clients, compared with stateright, which tries all orders.

use crate::common::random::Numbers;
use crate::common::tier::by_tier;
use stateright::semantics::{ConsistencyTester, LinearizabilityTester, SequentialSpec};
use std::collections::BTreeSet;
use synod::catalog::{PROTOCOLS, Setup};
use synod::model::{
    Answer, ClientReply, Clients, Command, CommandResult, Contradiction, Datum, Event, EventTime, NodeId,
    RandomSource, ReadResult, Request, Store, Ticket,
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
                self.0.execute(command, RandomSource { seed: 0, node: NodeId::FIRST, place: 0 });
                None
            }
            Asks::Read(key) => Some(self.0.get(key)),
        }
    }
}

/// Tries all orders of the requests about a key.
fn by_definition(clients: &Clients, key: &str) -> bool {
    let is_about = |request: &Request| match request.mode {
        Some(_) => *request.command == *key,
        None => Store::key(&request.command) == key,
    };
    let about = || clients.newest().filter(|(_, request)| is_about(request));
    // At the same event, requests come before answers.
    let asked = about().map(|(number, request)| (request.asked.step, false, number));
    let told = about().filter_map(|(number, request)| Some((request.reply()?.when.step, true, number)));
    let mut tester = LinearizabilityTester::new(Key::default());
    for (_, is_told, number) in asked.chain(told).collect::<BTreeSet<_>>() {
        let request = clients.get(number).unwrap();
        let reads = request.mode.is_some();
        if is_told {
            let held = request.reply().unwrap().done.held.clone();
            tester.on_return(number, reads.then_some(held)).unwrap();
        } else if !matches!(request.answer, Answer::Refused(_)) {
            let command = request.command.clone();
            tester.on_invoke(number, if reads { Asks::Read(command) } else { Asks::Write(command) }).unwrap();
        }
    }
    tester.is_consistent()
}

fn agrees(clients: &Clients) -> bool {
    let right = ["x", "y"].iter().all(|key| by_definition(clients, key));
    assert_eq!(clients.contradiction().is_none(), right, "{:?}\n{clients:#?}", clients.contradiction());
    right
}

fn when(step: u64) -> EventTime {
    EventTime { step, time: step }
}

fn done(command: &str, step: u64) -> ClientReply {
    ClientReply {
        done: CommandResult { command: command.into(), place: Some(1), held: Datum::Nothing },
        when: when(step),
    }
}

/// A random history: two replicas execute the requests in different orders, and either may answer.
fn made_up(numbers: &mut Numbers) -> Clients {
    let (mut clients, mut open) = (Clients::default(), Vec::new());
    let mut copies = [Store::default(), Store::default()];
    let dice = RandomSource { seed: 0, node: NodeId::FIRST, place: 0 };
    for step in 1..=14 {
        if clients.len() < 7 && numbers.below(2) == 0 {
            let (number, reads) = (clients.len(), numbers.below(2) == 0);
            let command: Command =
                if reads { "x" } else { numbers.one_of(&["x=1", "x=2", "x=3", "x+=1", "x*=2", "x-=1"]) }
                    .into();
            let ticket = Ticket { epoch: 0, index: number };
            clients.record_request((NodeId::FIRST, &command, when(step)), Ok(ticket));
            if reads {
                clients.reads("local");
            }
            open.push((number, command, reads));
        } else if !open.is_empty() {
            let (number, command, reads) = open.swap_remove(numbers.below(open.len()));
            let copy = numbers.below(3) % 2;
            if reads {
                clients.answer(number, ReadResult { held: copies[copy].get("x"), version: 0 }, when(step));
            } else {
                copies[0].execute(&command, dice);
                copies[1].execute(&command, dice);
                if numbers.below(3) > 0 {
                    clients.record_reply(
                        NodeId::FIRST,
                        Ticket { epoch: 0, index: number },
                        done(&command, step),
                        true,
                    );
                }
            }
        } else if numbers.below(3) == 0 {
            copies[1].execute("x=2", dice);
        }
    }
    clients
}

#[test]
fn verdicts_agree_with_trying_all_orders() {
    let (mut numbers, mut right, mut wrong) = (Numbers(7), 0, 0);
    for _ in 0..by_tier(400, 4_000) {
        if agrees(&made_up(&mut numbers)) { right += 1 } else { wrong += 1 }
    }
    assert!(right.min(wrong) > by_tier(40, 400), "{right} {wrong}");
}

/// Twelve rounds with a concurrent write and read; some writes are unanswered, and some reads are stale.
fn long(numbers: &mut Numbers) -> Clients {
    let (mut clients, mut store, mut late) = (Clients::default(), Store::default(), Datum::Nothing);
    let (dice, mut lost) = (RandomSource { seed: 0, node: NodeId::FIRST, place: 0 }, 0);
    for step in (0..12).map(|round| 1 + 4 * round) {
        let (number, command) = (clients.len(), numbers.one_of(&["x+=1", "x+=2", "x=3", "x=4"]).into());
        let ticket = Ticket { epoch: 0, index: number };
        clients.record_request((NodeId::FIRST, &command, when(step)), Ok(ticket));
        clients.record_request((NodeId::FIRST, &"x".into(), when(step + 1)), Ok(Ticket::default()));
        clients.reads("local");
        let before = store.get("x");
        let is_lost = lost < 2 && numbers.below(6) == 0;
        lost += u32::from(is_lost);
        if !is_lost || numbers.below(2) == 0 {
            store.execute(&command, dice);
        }
        if !is_lost {
            clients.record_reply(NodeId::FIRST, ticket, done(&command, step + 2), true);
        }
        let held = if numbers.below(40) == 0 {
            late.clone()
        } else {
            numbers.one_of(&[before.clone(), store.get("x")])
        };
        clients.answer(number + 1, ReadResult { held, version: 0 }, when(step + 3));
        late = before;
    }
    clients
}

#[test]
fn long_histories_are_judged_in_parts_with_the_same_result() {
    let (mut numbers, mut right, mut wrong) = (Numbers(5), 0, 0);
    for _ in 0..by_tier(12, 60) {
        if agrees(&long(&mut numbers)) { right += 1 } else { wrong += 1 }
    }
    assert!(right.min(wrong) > by_tier(0, 5), "{right} {wrong}");
}

/// A random run in which clients write and read a few times, from any server and in any way.
fn random_run(sim: &mut dyn Simulation, numbers: &mut Numbers) {
    let modes = sim.profile().reads;
    let most = 4 + numbers.below(3) as u64;
    for _ in 0..60 + numbers.below(60) {
        let node = NodeId::new(1 + numbers.below(3) as u8).unwrap();
        let asks = sim.clients().len() < most && numbers.below(8) == 0;
        let event = match numbers.below(2) {
            _ if !asks => numbers.one_of(&sim.enabled()),
            0 => Event::Request(node, numbers.one_of(&["x=1", "x=2", "x+=1", "y=1", "y*=2"]).into()),
            _ => Event::Read(node, numbers.one_of(&["x", "x", "y"]).into(), numbers.one_of(modes)),
        };
        // Crashes and timeouts are rarer than messages.
        let is_rare = matches!(event, Event::Crash(_) | Event::Fire(..)) && numbers.below(4) > 0;
        if !is_rare && sim.check(&event).is_ok() {
            let time = sim.time() + 1;
            sim.apply(&event, time).unwrap();
        }
    }
}

#[test]
fn verdicts_agree_in_every_protocol() {
    let mut wrong = 0;
    for entry in PROTOCOLS.iter().filter(|entry| !entry.profile.reads.is_empty()) {
        let (mut numbers, mut right) = (Numbers(3), 0);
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
                    clients.reads("local");
                    clients.answer(number, ReadResult { held: held.into(), version: 0 }, when(step + 1));
                }
                Err(_) if answer == "done" => {
                    clients.record_reply(node, ticket, done(command, step + 1), true)
                }
                Err(_) => {}
            }
        }
        clients.contradiction()
    };
    assert_eq!(told(&["x=1: done", "x=1: done", "x: 1"]), None);
    assert_eq!(told(&["x=1: done", "x=2: done", "x: 1"]), Some(Contradiction::Stale(1, 2)));
    assert_eq!(told(&["x=1: done", "x=2", "x: 2", "x: 1"]), Some(Contradiction::Stale(2, 3)));
    assert_eq!(told(&["x=1", "x=2", "x: 2", "x: 1", "x: 2"]), Some(Contradiction::Stale(3, 4)));
    assert_eq!(told(&["x=1: done", "x: 7"]), Some(Contradiction::Unasked(1)));
    // Two keys are independent.
    assert_eq!(told(&["x=1: done", "y=1: done", "y: 1", "x: 1"]), None);
}

#[test]
fn unanswered_requests_contradict_nothing() {
    let mut before = Clients::default();
    before.record_request((NodeId::FIRST, &"x=1".into(), when(1)), Ok(Ticket::default()));
    before.record_request((NodeId::FIRST, &"x".into(), when(2)), Ok(Ticket::default()));
    before.reads("local");
    let mut after = before.clone();
    after.record_request((NodeId::FIRST, &"y".into(), when(9)), Err(None));
    // It was accepted in another term.
    after.record_reply(NodeId::FIRST, Ticket { epoch: 7, index: 0 }, done("x=1", 10), true);
    assert!(after.contradiction().is_none() && !after.has_answers() && after.len() == 3);
    assert!(matches!(after.get(0).unwrap().answer, Answer::Nothing));
    assert!(matches!(after.get(2).unwrap().answer, Answer::Refused(None)));
    after.answer(1, ReadResult { held: 7_u64.into(), version: 0 }, when(11));
    assert!(before.contradiction().is_none() && after.contradiction().is_some());
    assert!(before.get(1).unwrap().reply().is_none() && after.get(1).unwrap().reply().is_some());
}

#[test]
fn all_clients_get_the_same_requested_value() {
    let all = |values: &[(&str, bool)]| {
        let mut clients = Clients::default();
        for ((value, wished), step) in values.iter().zip(1..) {
            let node = NodeId::new(step as u8).unwrap();
            clients.record_request((node, &format!("V{step}").into(), when(step)), Ok(Ticket::default()));
            let done = CommandResult { command: (*value).into(), place: None, held: Datum::Nothing };
            clients.record_reply(
                node,
                Ticket::default(),
                ClientReply { done, when: when(10 + step) },
                *wished,
            );
        }
        clients.contradiction()
    };
    assert_eq!(all(&[("X", true), ("X", true)]), None);
    assert_eq!(all(&[("X", true), ("X", true), ("Y", true)]), Some(Contradiction::TwoValues(0, 2)));
    assert_eq!(all(&[("X", true), ("Z", false)]), Some(Contradiction::Unasked(1)));
}
