//! How many messages a Multi-Paxos node needs to get the decisions that it has missed.

use crate::common::tier::by_tier;
use synod::model::Datum;
use synod::session::Session;

/// Runs commands, and counts the Learn messages and their answers.
fn catch_up_messages(session: &mut Session, lines: &[&str]) -> u64 {
    let mut count = 0;
    for line in lines {
        session
            .read(line, &mut |step| {
                let is_answer =
                    step.message.as_ref().is_some_and(|message| message.kind().script_name == "learn");
                count +=
                    step.sent.iter().filter(|sent| is_answer || sent.kind().script_name == "learn").count()
                        as u64;
            })
            .unwrap();
    }
    count
}

/// A cluster in which n3 has just forgotten this many decisions.
fn after_restart(settings: &str, writes: u64) -> Session {
    let writes: Vec<String> = (1..=writes).map(|number| format!("write n1 x={number}\nrun 50ms")).collect();
    let script = format!("cluster multi-paxos {settings}\n{}\nkill n3\nrestart n3", writes.join("\n"));
    let (session, stop) = Session::from_script(&script).unwrap();
    assert!(stop.is_none(), "{stop:?}");
    session
}

fn applied_by_n3(session: &Session) -> u64 {
    let Some(Datum::Number(slot)) = session.facts().nodes[2].field("last_applied") else {
        panic!("no such field")
    };
    slot
}

#[test]
fn each_missed_slot_is_sent_once() {
    let missed = by_tier(100, 1000);
    let mut session = after_restart("", missed);
    assert_eq!(catch_up_messages(&mut session, &["write n1 x=0", "run 200ms"]), missed + 1);
    assert_eq!(applied_by_n3(&session), missed + 1);
}

#[test]
fn writes_during_the_catch_up_do_not_multiply_it() {
    for seed in 1..=by_tier(1, 10) {
        for pause in ["run 0ms", "run 2ms"] {
            let mut session = after_restart(&format!("seed={seed}"), 100);
            let mut lines = ["write n1 y=1", pause].repeat(20);
            lines.push("run 200ms");
            let count = catch_up_messages(&mut session, &lines);
            assert!(count <= 3 * 120, "{count} messages with seed {seed} and {pause}");
            assert_eq!(applied_by_n3(&session), 120);
        }
    }
}

#[test]
fn later_writes_make_up_for_lost_requests_and_answers() {
    for seed in 1..=by_tier(1, 10) {
        let mut session = after_restart(&format!("seed={seed}"), 100);
        let lines = [vec!["loss 30%"], ["write n1 y=1", "run 500ms"].repeat(25)].concat();
        let count = catch_up_messages(&mut session, &lines);
        assert!(count <= 3 * 100 && applied_by_n3(&session) >= 100, "{count} messages with seed {seed}");
    }
}

#[test]
fn a_run_in_format_4_replays_with_all_its_messages() {
    let mut session = after_restart("format=4", 20);
    catch_up_messages(&mut session, &["write n1 x=0", "run 200ms"]);
    // As counted by synod 0.7.0.
    assert_eq!(session.facts().sent_count, 444);
}

/// How often each slot is sent to n3, which returns over a link with this latency and gets no request.
fn copies_after_heartbeats(latency: &str, more_lines: &[&str]) -> Vec<usize> {
    const MISSED: usize = 20;
    let writes = "write n1 x=1\nsettle\n".repeat(MISSED);
    let script = format!(
        "cluster multi-paxos option=elections=on\ntimeout n1\nsettle\nkill n3\n{writes}\
         slow n1-n3 {latency}\nrun 500ms\nrestart n3"
    );
    let (mut session, stop) = Session::from_script(&script).unwrap();
    assert!(stop.is_none(), "{stop:?}");

    let mut sent = Vec::new();
    for line in more_lines.iter().chain(&["run 1500ms"]) {
        session.read(line, &mut |step| sent.extend(step.sent.iter().cloned())).unwrap();
    }
    assert!(applied_by_n3(&session) >= MISSED as u64);

    sent.retain(|message| message.to().number() == 3 && message.kind().script_name == "decide");
    let copies = |slot: u64| sent.iter().filter(|message| message.field("slot") == Some(slot.into())).count();
    (1..=MISSED as u64).map(copies).collect()
}

#[test]
fn with_elections_each_missed_slot_is_sent_once_however_slow_the_link_is() {
    for latency in ["100ms", "400ms"] {
        assert_eq!(copies_after_heartbeats(latency, &[]), [1; 20], "{latency}");
    }
    assert_eq!(copies_after_heartbeats("100ms", &["write n1 y=1", "run 30ms"].repeat(10)), [1; 20]);
}

#[test]
fn with_elections_a_lost_answer_is_sent_again() {
    assert_eq!(
        copies_after_heartbeats("100ms", &["run 160ms", "cut n1>n3", "run 90ms", "heal n1>n3"]),
        [2; 20]
    );
}
