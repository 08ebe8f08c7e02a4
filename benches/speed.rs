//! Measures the speed of runs: `cargo bench --bench speed`.
//!
//! Some figures have a reference from the same run: the same operation early in a run.

#![allow(
    clippy::unwrap_used,
    clippy::print_stdout,
    missing_docs,
    reason = "a benchmark prints its results and may panic"
)]

use std::hint::black_box;
use std::sync::atomic::AtomicUsize;
use std::time::{Duration, Instant};
use synod::catalog::{self, Setup};
use synod::diagram::Visibility;
use synod::experiments::measure::Plan;
use synod::model::{
    ClientReply, Clients, CommandResult, Datum, Event, EventTime, NodeId, RandomSource, ReadMode, ReadResult,
    Store, Ticket,
};
use synod::search;
use synod::session::Session;
use synod::sim::Simulation;
use synod::teaching::practice::{CasePool, Consequence, WrongAnswerOutcome, one_node_rules};

fn main() {
    let arguments: Vec<String> = std::env::args().collect();
    match arguments.get(1).map(String::as_str) {
        Some("--moments") => println!("{}", megabytes_of_moments()),
        _ => table(),
    }
}

fn table() {
    println!("| what | measured | goal | yardstick of the same run |");
    println!("|---|---|---|---|");
    events();
    runs();
    answers();
    record();
    moments();
    practice();
}

fn row(what: &str, measured: &str, goal: &str, yardstick: &str) {
    println!("| {what} | {measured} | {goal} | {yardstick} |");
}

fn micros(time: Duration) -> f64 {
    time.as_secs_f64() * 1e6
}

fn median(mut times: Vec<Duration>) -> Duration {
    times.sort_unstable();
    times[times.len() / 2]
}

fn raft(nodes: u8) -> Setup {
    let mut setup = Setup::new(catalog::protocol("raft").unwrap());
    setup.config.nodes = nodes;
    setup
}

/// A five-node Raft cluster with a leader and logs of this length.
fn with_logs(entries: u64) -> Box<dyn Simulation> {
    let mut sim = raft(5).start().unwrap();
    while sim.facts().leaders().next().is_none() {
        advance(&mut *sim);
    }
    let leader = sim.facts().leaders().next().unwrap().id;
    for n in 0..entries {
        let time = sim.time();
        sim.apply(&Event::Request(leader, format!("x={n}").into()), time).unwrap();
        for _ in 0..8 {
            advance(&mut *sim);
        }
    }
    sim
}

fn advance(sim: &mut dyn Simulation) {
    let (event, time) = sim.next_event().unwrap();
    black_box(sim.apply(&event, time).unwrap());
}

/// Events per second, when 2% of the events are client requests.
fn pace(sim: &mut dyn Simulation, events: u64) -> f64 {
    let leader = sim.facts().leaders().next().unwrap().id;
    let start = Instant::now();
    for n in 0..events {
        if n % 50 == 0 {
            let time = sim.time();
            sim.apply(&Event::Request(leader, format!("y={n}").into()), time).unwrap();
        } else {
            advance(sim);
        }
    }
    events as f64 / start.elapsed().as_secs_f64()
}

fn events() {
    let short = pace(&mut *with_logs(10), 50_000);
    let mut sim = with_logs(1_000);
    let long = pace(&mut *sim, 200_000);
    assert!(sim.safety().violations.is_empty());
    row(
        "events through five-node Raft, logs of 1,000 entries, all guarantees judged",
        &format!("{long:.0} a second"),
        "200,000",
        &format!("{:.2} × the pace with logs of 10 entries", long / short),
    );
}

/// A thousand runs of 300 events each, on all processors.
fn runs() {
    let plan = Plan::new(&raft(5), &[], 1_000).unwrap();
    let processors = search::processors();
    let time = |threads| {
        let start = Instant::now();
        black_box(plan.play(&["step 300"], "time", threads, &AtomicUsize::new(0)).unwrap());
        start.elapsed().as_secs_f64()
    };
    let (one, all) = (time(1), time(processors));
    row(
        "1,000 runs of 300 events with 5 nodes",
        &format!("{all:.2} s"),
        "2 s",
        &format!("{:.1} × as fast as on one processor; there are {processors}", one / all),
    );
}

/// Checks the answers to this many requests about one key; returns milliseconds. Writes and reads overlap, every tenth
/// write is unanswered, and every read comes from a replica that is a little behind, so the newest answer never fits
/// after all others.
fn judged(requests: u64) -> f64 {
    let (mut clients, mut copy, mut late) = (Clients::default(), Store::default(), Datum::Nothing);
    let when = |step| EventTime { step, time: step };
    let node = NodeId::FIRST;
    let start = Instant::now();
    for (number, step) in (0..requests).step_by(2).zip((1..).step_by(4)) {
        let (ticket, command) =
            (Ticket { epoch: 0, index: number }, ["x+=5", "x+=10", "x=0"][number as usize / 2 % 3].into());
        clients.record_request((node, &command, when(step)), Ok(ticket));
        clients.record_request((node, &"x".into(), when(step + 1)), Ok(Ticket::default()));
        clients.mark_as_read(ReadMode::Local);
        copy.execute(&command, RandomSource { seed: 0, node, command_index: number });
        if number % 20 != 0 {
            let result = CommandResult { command, index: Some(number), value: Datum::Nothing };
            clients.record_reply(node, ticket, ClientReply { result, received_at: when(step + 2) }, true);
        }
        clients.record_read_reply(
            number + 1,
            ReadResult { value: late, last_write_index: 0 },
            when(step + 3),
        );
        late = copy.get("x");
    }
    assert!(clients.violation.is_none());
    start.elapsed().as_secs_f64() * 1e3
}

/// A log of this many lines by three servers with one leader. Each line has only the new entries.
fn log_of(lines: u64) -> String {
    let mut text = String::from(
        "{\"schema\":\"consensus-trace/1\",\"protocol\":\"raft\",\"nodes\":[\"a\",\"b\",\"c\"]}\n",
    );
    let state = |role: &str, more: &str| {
        format!("{{\"role\":\"{role}\",\"current_term\":1,\"voted_for\":\"a\",{more}}}")
    };
    let mut line = |node: &str, kind: &str, more: String, state: String| {
        text.push_str(&format!(
            "{{\"node\":\"{node}\",\"kind\":\"{kind}\",{more}\"states\":{{\"{node}\":{state}}}}}\n"
        ));
    };
    let empty = "\"log\":[],\"commit_index\":0";
    line("a", "timeout", String::new(), state("candidate", empty));
    for peer in ["b", "c"] {
        let (asks, yes) = (
            "\"type\":\"request_vote\",\"from\":\"a\"",
            "\"type\":\"request_vote_response\",\"vote_granted\":true",
        );
        let asks = format!(
            "\"message\":{{{asks},\"to\":\"{peer}\",\"term\":1,\"last_log_index\":0,\"last_log_term\":0}},"
        );
        line(peer, "deliver", asks, state("follower", empty));
        let yes = format!("\"message\":{{{yes},\"from\":\"{peer}\",\"to\":\"a\",\"term\":1}},");
        line("a", "deliver", yes, state("leader", empty));
    }
    for index in 1..=lines / 5 {
        let (last, prev) = (index - 1, u64::from(index > 1));
        let entry = format!("{{\"term\":1,\"index\":{index},\"command\":\"x={index}\"}}");
        let log = |commit: u64| format!("\"log_from\":{index},\"log\":[{entry}],\"commit_index\":{commit}");
        let known = |b: u64, c: u64| {
            format!("\"match_index\":{{\"b\":{b},\"c\":{c}}},{}", log(if b > last { index } else { last }))
        };
        line("a", "client_request", String::new(), state("leader", &known(last, last)));
        for (peer, is_last) in [("b", false), ("c", true)] {
            let said = format!("\"from\":\"a\",\"to\":\"{peer}\",\"term\":1,\"id\":\"{index}{peer}\"");
            let append = format!(
                "\"message\":{{\"type\":\"append_entries\",{said},\"prev_log_index\":{last},\"prev_log_term\":{prev},\"entries\":[{entry}],\"leader_commit\":{last}}},"
            );
            line(peer, "deliver", append, state("follower", &log(last)));
            let said = format!("\"from\":\"{peer}\",\"to\":\"a\",\"term\":1,\"id\":\"{peer}{index}\"");
            let reply = format!(
                "\"message\":{{\"type\":\"append_entries_response\",{said},\"success\":true,\"match_index\":{index}}},"
            );
            line("a", "deliver", reply, state("leader", &known(index, if is_last { index } else { last })));
        }
    }
    text
}

/// `synod judge` on a million lines. The reference reads them as JSON with one thread.
fn record() {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("run.jsonl");
    let text = log_of(1_000_000);
    std::fs::write(&file, &text).unwrap();
    let start = Instant::now();
    text.lines().for_each(|line| drop(black_box(serde_json::from_str::<serde_json::Value>(line).unwrap())));
    let plain = start.elapsed().as_secs_f64();
    let megabytes = text.len() / 1_000_000;
    drop(text);
    let start = Instant::now();
    let mut child = std::process::Command::new(env!("CARGO_BIN_EXE_synod"));
    child.arg("judge").arg(&file).env("SYNOD_STATE_DIR", folder.path()).stdout(std::process::Stdio::null());
    let mut child = child.spawn().unwrap();
    let mut most = 0;
    while child.try_wait().unwrap().is_none() {
        let status = std::fs::read_to_string(format!("/proc/{}/status", child.id())).unwrap_or_default();
        let line = status.lines().find(|line| line.starts_with("VmHWM")).unwrap_or_default();
        most = line.split_whitespace().nth(1).and_then(|number| number.parse().ok()).unwrap_or(0).max(most);
        std::thread::sleep(Duration::from_millis(20));
    }
    let judged = start.elapsed().as_secs_f64();
    row(
        &format!("`synod judge`: 1,000,000 lines of three nodes, {megabytes} MB"),
        &format!("{judged:.1} s, {} MB", most / 1024),
        "as long as reading them as JSON, 500 MB",
        &format!("{:.2} × reading them as JSON ({plain:.1} s)", judged / plain),
    );
}

fn answers() {
    let (few, many) = (judged(500), judged(5_000));
    row(
        "checking linearizability after each of 5,000 requests",
        &format!("{many:.0} ms"),
        "–",
        &format!("{:.1} × ten times as long as for 500", many / few / 10.0),
    );
}

/// A session with this many states and logs of at least 1,000 entries, and the average cost of a step around step
/// 100 and at the end.
fn long_session(moments: usize) -> (Session, Duration, Duration) {
    let mut session = Session::new(raft(5)).unwrap();
    let log: Vec<String> = (0..1_000).map(|n| format!("1:x={n}")).collect();
    for node in 1..=5 {
        session.read(&format!("plant n{node} log={}", log.join(",")), &mut |_| {}).unwrap();
    }
    session.read("run until leaders|length == 1", &mut |_| {}).unwrap();
    let leader = session.facts().leaders().next().unwrap().id;
    let (mut early, mut late) = (Duration::ZERO, Duration::ZERO);
    for n in session.history().len()..moments {
        let start = Instant::now();
        if n % 50 == 0 {
            session.apply(&Event::Request(leader, format!("y={n}").into()), &mut |_| {}).unwrap();
        } else {
            session.advance(&mut |_| {}).expect("there is room");
        }
        match n {
            100..1_100 => early += start.elapsed(),
            n if n >= moments - 1_000 => late += start.elapsed(),
            _ => {}
        }
    }
    (session, early / 1_000, late / 1_000)
}

fn resident_kilobytes() -> u64 {
    let status = std::fs::read_to_string("/proc/self/status").unwrap_or_default();
    let line = status.lines().find(|line| line.starts_with("VmRSS")).unwrap_or_default();
    line.split_whitespace().nth(1).and_then(|number| number.parse().ok()).unwrap_or(0)
}

fn megabytes_of_moments() -> u64 {
    let before = resident_kilobytes();
    let (session, ..) = long_session(100_000);
    let used = resident_kilobytes() - before;
    assert_eq!(session.history().len(), 100_000);
    used / 1024
}

fn moments() {
    let output =
        std::process::Command::new(std::env::current_exe().unwrap()).arg("--moments").output().unwrap();
    let megabytes = String::from_utf8_lossy(&output.stdout).trim().to_string();
    row("100,000 steps with logs of 1,000 entries", &format!("{megabytes} MB"), "400 MB", "–");
    let (mut session, early, late) = long_session(100_000);
    let jumps = (1..=200).map(|n| {
        let target = n * 499 % 100_000;
        let start = Instant::now();
        session.read(&format!("goto {target}"), &mut |_| {}).unwrap();
        start.elapsed()
    });
    let jumps: Vec<Duration> = jumps.collect();
    let worst = jumps.iter().max().copied().unwrap_or_default();
    let (median, worst) = (micros(median(jumps)) / 1e3, micros(worst) / 1e3);
    row("a jump to any of them", &format!("{median:.2} ms (worst of 200: {worst:.2} ms)"), "5 ms", "–");
    row(
        "a step after 100,000 steps",
        &format!("{:.1} µs", micros(late)),
        "the same",
        &format!("{:.2} × a step after 100 ({:.1} µs)", micros(late) / micros(early), micros(early)),
    );
}

/// Cases for all rules, and the animations after wrong answers. The reference is the time of an event.
fn practice() {
    let event = 1e3 / pace(&mut *with_logs(10), 50_000);
    let mut pool = CasePool::new(7, one_node_rules("").collect());
    let (mut drawn, mut answered, mut kinds) = (Vec::new(), Vec::new(), [0; 4]);
    for _ in 0..150 {
        let start = Instant::now();
        let case = pool.next_case().unwrap();
        drawn.push(start.elapsed());
        for place in (0..case.answers().count()).filter(|place| *place != case.correct_index()) {
            let start = Instant::now();
            let after = WrongAnswerOutcome::of(&case, place);
            if let Some(tale) = after.consequence().example_run() {
                let facts = tale.session.facts();
                black_box(tale.animation(&Visibility::default_for(facts.profile, facts.nodes.len() as u8)));
            }
            answered.push(start.elapsed());
            kinds[match (&after.in_this_case, &after.in_other_case) {
                (Consequence::Harm(_), _) => 0,
                (Consequence::Slower(_), _) => 1,
                (_, Some(_)) => 2,
                (_, None) => 3,
            }] += 1;
        }
    }
    for (what, mut times, goal) in [
        ("generating a practice case", drawn, "50 ms"),
        ("finding and animating the consequence of a wrong answer", answered, "300 ms"),
    ] {
        times.sort_unstable();
        let at = |part: usize| micros(times[(times.len() - 1) * part / 100]) / 1e3;
        let yardstick = format!("as long as {:.0} events; the median is {:.1} ms", at(95) / event, at(50));
        row(what, &format!("{:.1} ms for 95 of 100", at(95)), goal, &yardstick);
    }
    let share = |kind: usize| 100 * kinds[kind] / kinds.iter().sum::<usize>();
    let shares =
        format!("{} % do harm, {} % cost time, {} % hurt in another case", share(0), share(1), share(2));
    row(
        "consequences of wrong answers",
        &shares,
        "0 without a consequence",
        &format!("{} without", kinds[3]),
    );
}
