//! The checks refute what synod 0.6.0 said in these states. Each claim is put in the words of the current catalog.

use super::{Audit, Claim, Results, conclude, stalls, tracker};
use crate::screen::harness::{lab, session};
use synod::model::{NodeId, NodeSet, UiText};

fn about(key: &'static str, node: u8) -> UiText {
    UiText::plain(key).with("node", NodeId::new(node))
}

fn names(numbers: &[u8]) -> NodeSet {
    numbers.iter().filter_map(|number| NodeId::new(*number)).collect()
}

/// The lab after a script and some keys. Its own screen is checked too.
fn open<'a>(script: &str, keys: &str, results: &'a mut Results) -> Audit<'a> {
    let protocol = script.split([' ', ';']).next().unwrap();
    let session = session(protocol, &[], &format!("cluster {script}").split("; ").collect::<Vec<_>>());

    let mut audit = Audit::new(session, results);
    audit.press(keys);
    audit.check_screen();
    audit
}

#[test]
fn false_hints_counts_and_verdicts_are_refuted() {
    let cases = [
        (
            "raft nodes=5; timeout n1; settle; isolate n1; write n1 x=1; timeout n2; settle; \
             partition n1 | n2 | n3,n4,n5",
            about("hint.majority", 2),
        ),
        (
            "raft nodes=5; timeout n1; settle; partition n1,n2 | n3,n4,n5; kill n2; kill n5",
            about("hint.no-majority", 2).with("kind", "blocked.request"),
        ),
        (
            "raft nodes=5 option=members=3; timeout n3; settle; write n3 x=1; settle; promote n4; settle; \
             remove n1; settle; kill n2,n3,n4; restart n3",
            UiText::plain("hint.election"),
        ),
        (
            "raft; timeout n1; settle; write n1 x=1; settle; kill n1; timeout n2; settle",
            UiText::plain("phase.idle-earlier-term").with("index", 1_u64),
        ),
        (
            "paxos bug=no-ballots; propose n1 X; step 6; propose n3 Y; deliver n3>n2 prepare; \
             deliver n3>n3 prepare",
            UiText::plain("tracker.preempted"),
        ),
        ("passive option=ack=none; isolate n1; write n1 x=1; settle", UiText::plain(tracker::DONE)),
    ];

    let mut results = Results::default();
    for (script, text) in &cases {
        let audit = open(script, "", &mut results);
        let claim =
            Claim { raw: &audit.raw(), text, round: lab(&audit.app).run.cache().overview.rounds.first() };
        assert_eq!(claim.holds(), Some(false), "{script}");
    }
    conclude(&results, &[]);
}

#[test]
fn false_and_incomplete_stall_notices_are_refuted() {
    let cases = [
        (
            "paxos nodes=5; propose n1 X; step 10; deliver n1>n2 propose; isolate n1",
            "→ →",
            [about("round.cut-off", 1).with("names", names(&[3, 4, 5]))],
            stalls::COMPLETE,
        ),
        (
            "raft; timeout n1; settle; cut n2>n1; cut n3>n1; write n1 x=1",
            "→",
            [about("round.request-cut", 1).with("names", names(&[2, 3]))],
            "round.request-cut",
        ),
        (
            "raft; timeout n1; settle; kill n3; write n1 x=1; drop n1>n2",
            "→",
            [about("round.down", 1).with("names", names(&[3]))],
            stalls::COMPLETE,
        ),
    ];

    let mut results = Results::default();
    for (script, keys, notice, fault) in cases {
        let audit = open(script, keys, &mut results);
        let mut verdicts =
            stalls::verdicts(&notice, lab(&audit.app).run.cache().overview.rounds.last(), &audit.raw());
        verdicts.retain(|(_, holds)| *holds != Some(true));
        assert_eq!(verdicts, [(String::from(fault), Some(false))], "{script}");
    }
    conclude(&results, &[stalls::COMPLETE]);
}
