//! No client waits forever: after an outage, every request, read and membership change is answered or refused, or its
//! client knows that there will be no answer.

use crate::common::sessions::session;
use crate::common::tier::by_tier;
use crate::protocol::properties::{event_of, schedule_with_admin_commands};
use proptest::prelude::ProptestConfig;
use proptest::strategy::{Strategy, ValueTree};
use proptest::test_runner::{RngAlgorithm, TestRng, TestRunner};
use synod::catalog::PROTOCOLS;
use synod::model::{Event, NodeId, Profile, RequestStatus};
use synod::session::Session;

const SEEDS: u8 = by_tier(1, 12);
/// Every tenth event is a read.
const READS: usize = 10;
/// Virtual milliseconds until the last answer: some elections and retries.
const SOON: u64 = 10_000;
const STEP: u64 = 200;

/// Each choice of each option, except for equal timeouts, which show that elections can fail forever.
fn settings(profile: &'static Profile) -> Vec<Vec<(&'static str, String)>> {
    let words = profile.options.iter().flat_map(|choice| {
        let numbers = choice.accepts_number.then_some(if choice.name == "members" { "3" } else { "1" });
        let all = choice.keywords.iter().copied().chain(numbers);
        all.filter(|word| ![choice.default_value, "equal"].contains(word))
            .map(|word| ("option", format!("{}={word}", choice.name)))
    });
    let mut all: Vec<Vec<(&str, String)>> = words.map(|option| vec![option]).collect();
    all.push(Vec::new());
    all
}

/// The waiting clients, as the program reports them.
fn waiting(session: &Session) -> Vec<String> {
    let facts = session.facts();
    let waits =
        facts.clients.newest_first().filter(|(_, request)| matches!(request.status, RequestStatus::Pending));
    waits
        .map(|(number, request)| format!("{}: {} at {}", number + 1, request.command, request.node))
        .collect()
}

/// Plays a schedule with reads, repairs everything, and continues until no client waits.
fn play(session: &mut Session, seed: u8) {
    let rng = TestRng::from_seed(RngAlgorithm::XorShift, &[seed; 16]);
    let mut runner = TestRunner::new_with_rng(ProptestConfig::default(), rng);
    let moves = schedule_with_admin_commands().new_tree(&mut runner).unwrap().current();
    let (reads, nodes) = (session.setup().profile().read_modes, session.setup().config.nodes);
    for (asked, what) in moves.iter().enumerate() {
        let read = asked / READS;
        let event = if asked % READS == 0 && !reads.is_empty() {
            let node = NodeId::new(1 + (read % usize::from(nodes)) as u8).unwrap();
            Some(Event::Read(node, "v1".into(), reads[read / usize::from(nodes) % reads.len()]))
        } else {
            event_of(session, *what, asked)
        };
        // Some events are refused, such as a request to a node that is down.
        event.into_iter().for_each(|event| drop(session.apply(&event, &mut |_| {})));
    }
    session.read("heal", &mut |_| {}).unwrap();
    for node in session.facts().down().iter() {
        session.read(&format!("restart {node}"), &mut |_| {}).unwrap();
    }
    for _ in 0..SOON / STEP {
        if waiting(session).is_empty() {
            return;
        }
        session.read(&format!("run {STEP}ms"), &mut |_| {}).unwrap();
    }
}

#[test]
fn after_an_outage_every_client_gets_an_answer() {
    let mut late = Vec::new();
    for profile in PROTOCOLS.iter().map(|entry| entry.profile) {
        for options in settings(profile) {
            for seed in 1..=SEEDS {
                let (nodes, number) = (if seed % 2 == 0 { "3" } else { "5" }, seed.to_string());
                let fixed = [("nodes", nodes), ("seed", number.as_str())];
                let options = options.iter().map(|(key, value)| (*key, value.as_str()));
                let all: Vec<(&str, &str)> = fixed.into_iter().chain(options).collect();
                let mut session = session(profile.name, &all);
                play(&mut session, seed);
                let who = waiting(&session);
                if !who.is_empty() {
                    late.push(format!("{} {all:?}: {who:?}", profile.name));
                }
            }
        }
    }
    assert!(late.is_empty(), "{} runs:\n{}", late.len(), late.join("\n"));
}
