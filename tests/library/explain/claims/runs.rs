//! Random runs of every protocol, with the state after each step.

use crate::common::options;
use crate::common::random::Rng;
use std::ops::Range;
use std::sync::Arc;
use synod::catalog::{Setup, protocol};
use synod::model::{AnyEnvelope, Datum, Event, Facts, NodeFacts, NodeId, Profile};
use synod::session::Session;
use synod::sim::{Simulation, Step};

const RAFT_OPTIONS: [&str; 10] = [
    "",
    "option=prevote=on",
    "option=members=3",
    "option=lease=on",
    "option=leader_noop=on option=batch=1",
    "option=witnesses=1",
    "",
    "option=prevote=on option=check_quorum=on option=members=2",
    "option=prevote=on option=lease=on",
    "option=members=2",
];

/// In place of a protocol's name: Raft runs that begin with a change by joint consensus.
pub const JOINT_RAFT: &str = "raft with joint consensus";

/// In place of a protocol's name: Paxos runs with two separate proposers, some of whose rounds are given.
pub const SEPARATE_PAXOS: &str = "paxos with separate roles";

/// In place of a protocol's name: Multi-Paxos runs with `elections=on`.
pub const ELECTING_PAXOS: &str = "multi-paxos with elections";

/// Runs from this seed on also have lost disks, reads, given states and more bugs.
pub const MESSY: u64 = 1000;

/// Runs from this seed on have competing proposers or a stale leader. Most also have an injected bug, a wiped disk or a
/// branch.
pub const CONTESTED: u64 = 2000;

/// The seeds of `count` ordinary runs, half as many messy ones, and as many contested ones.
pub fn seeds(count: u64) -> impl Iterator<Item = u64> {
    (0..count).chain(MESSY..MESSY + count.div_ceil(2)).chain(CONTESTED..CONTESTED + count)
}

pub struct Run {
    pub session: Session,
    /// The trace. Step `n` is at index `n - 1`.
    pub steps: Vec<Arc<Step>>,
    /// The state after each step, from the start.
    pub states: Vec<Facts>,
    /// Whether the run began in a given state.
    pub is_given: bool,
}

impl Run {
    pub fn random(name: &str, seed: u64, random: &mut Rng) -> Run {
        let is_joint = name == JOINT_RAFT;
        let is_separate = name == SEPARATE_PAXOS;
        let has_elections = name == ELECTING_PAXOS;
        let name = name.split(' ').next().unwrap();
        let mut session = Session::new(Setup::new(protocol(name).unwrap())).unwrap();
        let cluster = cluster(session.setup().profile(), is_joint, seed, random);
        session.read(&cluster, &mut |_| {}).unwrap();
        if has_elections {
            session.read(&format!("{cluster} option=elections=on"), &mut |_| {}).unwrap();
        }
        if is_separate {
            let count = session.facts().nodes.len();
            session
                .read(&format!("cluster nodes={} option=acceptors={count}", count + 2), &mut |_| {})
                .unwrap();
        }

        let may_be_given = (MESSY..CONTESTED).contains(&seed) && session.facts().nodes.len() == 3;
        let is_given =
            may_be_given && given(name, seed).is_some_and(|line| session.read(line, &mut |_| {}).is_ok());

        if is_joint {
            attempt(&mut session, joint_change(random));
        }
        if seed >= CONTESTED {
            contest(&mut session, seed, random);
        } else if !(is_given && seed.is_multiple_of(4)) {
            let count = 4 + random.below(36);
            wander(&mut session, 0..count, seed >= MESSY, random);
        }
        attempt(&mut session, ending(name, seed));

        Run::of(session, is_given)
    }

    /// The run that leads to the current moment of a session. Other branches are not part of it.
    pub fn of(session: Session, is_given: bool) -> Run {
        synod::i18n::require_arguments();
        let history = session.history();
        let mut sim = history.initial_cluster();
        let mut steps = Vec::new();
        let mut states = vec![sim.facts()];
        for id in history.path(history.cursor()) {
            let moment = history.moment(id).unwrap();
            steps.push(Arc::new(sim.apply(&moment.event, moment.time).unwrap()));
            states.push(sim.facts());
        }
        Run { session, steps, states, is_given }
    }

    /// Whether the nodes follow the protocol, keep their disks, and have no past before the trace.
    pub fn is_correct(&self) -> bool {
        self.now().injected_bugs.is_empty() && !self.is_given && !self.has_lost_disk()
    }

    pub fn has_lost_disk(&self) -> bool {
        self.steps.iter().any(|step| matches!(step.event, Event::Wipe(_) | Event::Restore(..)))
    }

    pub fn now(&self) -> &Facts {
        self.states.last().unwrap()
    }

    pub fn node(&self, node: NodeId) -> &NodeFacts {
        self.now().node(node).unwrap()
    }

    pub fn step(&self, number: u64) -> Option<&Step> {
        Some(self.steps.get(number.checked_sub(1)? as usize)?)
    }

    pub fn sent(&self) -> impl DoubleEndedIterator<Item = &dyn AnyEnvelope> {
        self.steps.iter().flat_map(|step| &step.sent).map(|message| &**message)
    }

    /// Whether a condition has held in every state from this step on.
    pub fn since(&self, number: u64, holds: impl Fn(&Facts) -> bool) -> bool {
        self.states[number as usize..].iter().all(holds)
    }

    /// Whether a condition became true in this step and has held ever since.
    pub fn exactly_since(&self, number: u64, holds: impl Fn(&Facts) -> bool) -> bool {
        self.since(number, &holds) && (number == 0 || !holds(&self.states[number as usize - 1]))
    }
}

/// Whether an event has the same result without the injected bugs.
pub fn is_unaffected(before: &dyn Simulation, event: &Event, time: u64) -> bool {
    let result = |mut sim: Box<dyn Simulation>| {
        let step = sim.apply(event, time).ok()?;
        let node = sim.node(step.node?);
        let fields: Vec<Datum> = sim.profile().fields.iter().map(|field| node.read(field.whole())).collect();
        let sent: Vec<_> = step.sent.iter().map(|it| (it.to(), it.kind().script_name, it.fields())).collect();
        Some(format!("{fields:?} {sent:?}"))
    };

    let mut correct = before.fork();
    for bug in before.facts().injected_bugs {
        correct.apply(&Event::FixBug(bug), before.time()).unwrap();
    }
    result(before.fork()) == result(correct)
}

/// The command that sets up the cluster, with the size, options and injected bug of this seed.
fn cluster(profile: &Profile, is_joint: bool, seed: u64, random: &mut Rng) -> String {
    let name = profile.name;
    let nodes = if is_joint { 5 } else { [3, 3, 4, 3, 5, 3, 3][seed as usize % 7] };
    let joint = if is_joint { "option=members=3 option=joint=on" } else { "" };
    let options = match name {
        "raft" => RAFT_OPTIONS[seed as usize % RAFT_OPTIONS.len()],
        "two-phase-commit" if seed % 2 == 1 => "option=resend=on",
        "passive" => ["", "option=ack=majority", "option=ack=none"][seed as usize % 3],
        _ => "",
    };

    let has_bug = match seed {
        CONTESTED.. => seed % 2 == 1,
        MESSY.. => seed % 3 == 2,
        _ => seed % 9 == 8,
    };
    let bugs: Vec<_> = profile.bugs().collect();
    let bug = match random.pick(&bugs) {
        Some(bug) if has_bug => format!("break={}", bug.name),
        _ => String::new(),
    };
    format!("cluster {name} nodes={nodes} seed={seed} {options} {joint} {bug}")
}

/// Runs commands, and skips those that are impossible.
fn attempt(session: &mut Session, lines: impl IntoIterator<Item = impl AsRef<str>>) {
    for line in lines {
        for line in at_proposer(line.as_ref(), &session.facts()) {
            session.read(&line, &mut |_| {}).ok();
        }
    }
}

/// With separate roles, moves a request from an acceptor to one of the two proposers, and sometimes sets its round.
fn at_proposer(line: &str, facts: &Facts) -> Vec<String> {
    let acceptors = options::acceptors(facts).len();
    let request = line.strip_prefix("request n").and_then(|rest| rest.split_once(' '));
    let Some((node, value)) = request.filter(|_| acceptors < facts.nodes.len()) else {
        return vec![line.into()];
    };

    let proposer = acceptors + 1 + (node.parse::<usize>().unwrap() + acceptors + 1) % 2;
    let mut lines = vec![format!("request n{proposer} {value}")];
    let number = facts.config.seed + facts.step;
    if number.is_multiple_of(3) {
        lines.insert(0, format!("ballot n{proposer} {}", 1 + number % 7));
    }
    lines
}

fn has_elections(session: &Session) -> bool {
    session.setup().profile().name == "raft" || session.setup().cluster_command().contains("elections=on")
}

/// Runs a random command for each number. Number 0 starts the protocol.
fn wander(session: &mut Session, numbers: Range<usize>, has_mishaps: bool, random: &mut Rng) {
    let name = session.setup().profile().name;
    for number in numbers {
        let line = match number {
            0 if has_elections(session) => String::from("fire n1 election"),
            0 => request(name, 1, 0),
            _ => command(session, number, random),
        };
        attempt(session, [line]);
        if has_mishaps {
            let lines = mishap(session, random);
            attempt(session, lines);
        }
    }
}

/// Delivers up to `most` messages in random order, which stops in the middle of a round.
fn shuffle(session: &mut Session, most: usize, random: &mut Rng) {
    for _ in 0..random.below(most + 1) {
        let Some(message) = random.pick(&session.facts().messages) else { return };
        attempt(session, [format!("deliver {}", message.message.id())]);
    }
}

/// n1 and n2 compete, and a node may crash in the middle of that. Some runs then go back and continue on a branch.
fn contest(session: &mut Session, seed: u64, random: &mut Rng) {
    let name = session.setup().profile().name;
    let nodes = session.facts().nodes.len();
    let has_elections = has_elections(session);
    let campaign = |node: usize| match name {
        _ if has_elections => vec![format!("fire n{node} election")],
        "passive" if node > 1 => vec![format!("fire n{node} takeover"), request(name, node, node)],
        _ => vec![request(name, node, node - 1)],
    };

    attempt(session, campaign(1));
    let is_stale = seed.is_multiple_of(3);
    if is_stale {
        // n1 has taken a request that it cannot finish, and does not hear of its successor.
        attempt(session, ["settle", &request(name, 1, 6)]);
        shuffle(session, 2, random);
        attempt(session, ["isolate n1"]);
        attempt(session, campaign(2));
        attempt(session, ["settle", &request(name, 2, 8), "settle"]);
        attempt(session, random.pick(&["heal", "step 2"]));
    } else {
        shuffle(session, 3 * nodes, random);
        attempt(session, campaign(2));
        shuffle(session, 3 * nodes, random);
    }

    let victim = 1 + random.below(nodes);
    let mishaps: [&[&str]; 5] =
        [&[], &["crash"], &["crash", "restart"], &["crash", "wipe"], &["crash", "wipe", "restart"]];
    let mishap = mishaps[random.below(mishaps.len())];
    attempt(session, mishap.iter().map(|verb| format!("{verb} n{victim}")));
    shuffle(session, 3 * nodes, random);

    if seed % 5 < 2 {
        let steps = session.facts().step as usize;
        attempt(session, [format!("back {}", 1 + random.below(steps / 2 + 1))]);
        shuffle(session, 2 * nodes, random);
    }
    let count = random.below(6);
    wander(session, 10..10 + count, false, random);
}

/// An initial state for every second run. A majority with one value may have chosen it before.
fn given(protocol: &str, seed: u64) -> Option<&'static str> {
    let states = match protocol {
        "raft" => ["given n1 1,1,2 leader; n2 1,1; n3 1", "given n1 1,2 term=3; n2 1,2 down; n3 1"],
        "paxos" => {
            ["given n1 1.1:v1; n2 2.2:v1; n3 promised=2.2", "given n1 1.1:v1; n2 2.2:v2; n3 promised=2.2"]
        }
        "multi-paxos" => [
            "given n1 1.1:a,1.1:b; n2 2.2:a; n3 promised=2.2",
            "given n1 1.1:a,1.1:b chosen=1; n2 1.1:a,2.2:b",
        ],
        _ => return None,
    };
    seed.is_multiple_of(2).then(|| states[usize::from(!seed.is_multiple_of(3))])
}

/// Now and then, a read, or a crash with a restart. In between, the disk may be wiped or restored.
fn mishap(session: &Session, random: &mut Rng) -> Vec<String> {
    let facts = session.facts();
    let node = random.below(facts.nodes.len()) + 1;
    let between = match random.below(32) {
        0 => format!("wipe n{node}"),
        1 => format!("restore n{node} {}", random.below(facts.step as usize + 1)),
        2 => String::from("run 30ms"),
        3 => return vec![format!("read n{node} x")],
        _ => return Vec::new(),
    };
    vec![format!("crash n{node}"), between, format!("restart n{node}")]
}

/// Commands that begin a change, often during an outage that keeps it in the joint configuration.
fn joint_change(random: &mut Rng) -> Vec<String> {
    let outages =
        ["heal", "cut n1,n2,n3 | n4,n5", "cut n1,n4,n5 | n2,n3", "cut n1,n2 | n3,n4,n5", "crash n4"];
    let lists = ["n3,n4,n5", "n1,n4,n5", "n4,n5,n2:learner", "n1,n2,n3,n4,n5", "n4"];
    let (outage, list) = (random.pick(&outages).unwrap(), random.pick(&lists).unwrap());
    let (change, steps) = (format!("members {list}"), format!("step {}", 1 + random.below(20)));
    ["fire n1 election", "settle", "request n1 x=0", "settle", outage, &change, &steps]
        .map(String::from)
        .into()
}

/// Commands that end some runs: two partitions in a row, a read of a missing key, or a wait without an event.
fn ending(protocol: &str, seed: u64) -> Vec<String> {
    match seed % 8 {
        2 => vec!["isolate n1".into(), request(protocol, 1, 77), "step 4".into(), "cut n1 | n2 | n3".into()],
        4 => vec!["read n1 missing local".into(), "crash n1".into(), "run 40ms".into()],
        _ => Vec::new(),
    }
}

/// A client request that the protocol understands.
pub fn request(protocol: &str, node: usize, number: usize) -> String {
    match protocol {
        "two-phase-commit" => format!("request n1 n2-={0} n3+={0}", [30, 300][number % 2]),
        "paxos" => format!("request n{node} v{}", number % 3),
        _ => format!("request n{node} x={number}"),
    }
}

fn command(session: &Session, number: usize, random: &mut Rng) -> String {
    let (facts, sim) = (session.facts(), session.cluster());
    let count = facts.nodes.len();
    let (node, other) = (random.below(count) + 1, random.below(count) + 1);
    let leader = facts.newest_leader().map_or(node, |leader| usize::from(leader.id.number()));
    let message = random.pick(&facts.messages).map_or(String::new(), |it| it.message.id().to_string());
    let timers: Vec<Event> =
        sim.enabled_events().into_iter().filter(|it| matches!(it, Event::Timeout(..))).collect();
    let is_raft = facts.profile.name == "raft";
    match random.below(36) {
        0..8 => format!("deliver {message}"),
        8..13 => "settle".into(),
        13 => "step 5".into(),
        14..17 => request(facts.profile.name, leader, number),
        17 => request(facts.profile.name, node, number),
        18..21 => random.pick(&timers).map_or(String::new(), |timer| timer.to_string()),
        21 | 22 => format!("crash n{node}"),
        23 | 24 => facts.down().iter().next().map_or(String::new(), |node| format!("restart {node}")),
        25 => format!("cut n{node}{}n{other}", [">", "-"][number % 2]),
        26 => "heal".into(),
        27 | 28 => format!("drop {message}"),
        29 => format!("{} {message}", ["duplicate", "hold"][number % 2]),
        30 => format!("{} n{node}", ["pause", "resume"][number % 2]),
        31 | 32 if is_raft => format!("compact n{leader}"),
        33 if is_raft => format!("{} n{node}", ["remove", "promote"][number % 2]),
        34 if is_raft => String::from("members n1,n2,n3:learner"),
        35 if is_raft => format!("transfer n{leader}>n{node}"),
        _ => "step 3".into(),
    }
}

/// Whether a node has counted a reply from `sender` against the rules, since its last timeout.
pub fn has_miscounted(
    steps: &[std::sync::Arc<Step>],
    node: synod::model::NodeId,
    sender: synod::model::NodeId,
) -> bool {
    let own = steps.iter().rev().filter(|step| step.node == Some(node));
    let mut current = own.take_while(|step| !matches!(step.event, Event::Timeout(..)));
    current.any(|step| {
        step.message.as_ref().is_some_and(|reply| reply.from() == sender)
            && step.reasons.iter().any(|reason| reason.bug.is_some())
    })
}
