//! What must not matter to `synod judge`: the order of the nodes' files, the time of day at which a run began, and how
//! much of the time its clock shows.

use crate::commands::Place;
use crate::common::tier::in_parallel;
use crate::judge::judge;
use serde_json::{Value, json};
use std::ops::Range;

/// In milliseconds, like all times here.
const MINUTE: u64 = 60_000;
const HOUR: u64 = 60 * MINUTE;
const DAY: u64 = 24 * HOUR;

const ORDERS: [[&str; 3]; 6] = [
    ["n1", "n2", "n3"],
    ["n1", "n3", "n2"],
    ["n2", "n1", "n3"],
    ["n2", "n3", "n1"],
    ["n3", "n1", "n2"],
    ["n3", "n2", "n1"],
];

/// n1 is down from 600 to 2,200 ms, while the others elect two leaders. Then it helps to elect a third.
const AFTER_ABSENCE: &str = "run 600ms\nrequest leader x=1\nrun 200ms\nkill n2\nkill n3\nrestart n2\nrestart n3\n\
                             run 600ms\nrequest leader x=2\nrun 200ms\nrestart n1\nrun 200ms\nkill leader\n\
                             run 600ms\nrequest leader x=3\nrun 100ms\n";
/// A part of that absence in which a leader sends heartbeats, before and after an election.
const ABSENCE: Range<u64> = 1200..2200;

#[derive(Clone, Copy, Debug, PartialEq)]
enum Story {
    /// The file of n1 begins when it joins.
    LateNode,
    AbsentNode,
    TwoLeaders,
    /// A follower starts an election just after a heartbeat.
    EarlyTimeout,
}

impl Story {
    const ALL: [Story; 4] = [Story::LateNode, Story::AbsentNode, Story::TwoLeaders, Story::EarlyTimeout];

    fn script(self, seed: u64) -> String {
        let commands = match self {
            Story::LateNode => format!("\nkill n1\nrun 600ms\n{AFTER_ABSENCE}"),
            Story::AbsentNode => format!("\nrun 600ms\nkill n1\n{AFTER_ABSENCE}"),
            Story::TwoLeaders => {
                " break=forget-vote\nfire n1 election\ndeliver n1>n2\ndeliver n2>n1\nkill n2\n\
                                  restart n2\nfire n3 election\ndeliver n3>n2\ndeliver n2>n3\n"
                    .into()
            }
            Story::EarlyTimeout => "\nfire n1 election\nrun 1s\nsettle\nfire n2 election\nrun 100ms\n".into(),
        };
        format!("cluster raft seed={seed}{commands}")
    }

    fn trace(self, seed: u64) -> Vec<Value> {
        let place = Place::new();
        let output = place.play(self.script(seed), &["--quiet", "--trace", "t"]);
        assert!(output.err.is_empty(), "{output:?}");

        let mut lines: Vec<Value> =
            place.read("t").lines().map(|line| serde_json::from_str(line).unwrap()).collect();
        if self == Story::LateNode {
            assert_eq!(lines.remove(1)["kind"], "crash");
        }
        lines
    }

    fn is_correct(self) -> bool {
        matches!(self, Story::LateNode | Story::AbsentNode)
    }
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum Clock {
    Missing,
    MinutesAndSeconds,
    WholeSeconds,
    TimeOfDay,
    Dated,
}

impl Clock {
    fn write(self, time: u64) -> Value {
        let minutes = format!("{:02}:{:02}", time / MINUTE % 60, time / 1000 % 60);
        let (day, hour, millis) = (1 + time / DAY, time / HOUR % 24, time % 1000);
        match self {
            Clock::Missing => Value::Null,
            Clock::MinutesAndSeconds => json!(format!("{minutes}.{millis:03}")),
            Clock::WholeSeconds => json!(format!("{hour:02}:{minutes}")),
            Clock::TimeOfDay => json!(format!("{hour:02}:{minutes}.{millis:03}")),
            Clock::Dated => json!(format!("2026-03-{day:02}T{hour:02}:{minutes}.{millis:03}Z")),
        }
    }

    /// Delays that do not hide a whole turn of the clock from all nodes.
    fn delays(self) -> Vec<Delay> {
        let (pauses, stretches): (&[u64], &[u64]) = match self {
            Clock::Missing | Clock::WholeSeconds => (&[], &[]),
            Clock::MinutesAndSeconds => {
                (&[4 * MINUTE, 40 * MINUTE, 55 * MINUTE], &[40 * MINUTE, 130 * MINUTE])
            }
            Clock::TimeOfDay => (&[4 * MINUTE, 11 * HOUR, 13 * HOUR, 22 * HOUR], &[13 * HOUR, 30 * HOUR]),
            Clock::Dated => (&[13 * HOUR], &[]),
        };
        let pauses = pauses.iter().map(|length| Delay::Pause(*length));
        let stretches = stretches.iter().map(|length| Delay::Stretch(*length));
        [Delay::None].into_iter().chain(pauses).chain(stretches).collect()
    }
}

/// Time that is added to the [`ABSENCE`].
#[derive(Clone, Copy, Debug, PartialEq)]
enum Delay {
    None,
    /// At its end, where no node writes a line meanwhile.
    Pause(u64),
    /// Evenly, so that the other nodes keep writing.
    Stretch(u64),
}

impl Delay {
    fn at(self, time: u64) -> u64 {
        match self {
            Delay::Pause(length) if time >= ABSENCE.end => length,
            Delay::Stretch(length) => {
                let passed = time.clamp(ABSENCE.start, ABSENCE.end) - ABSENCE.start;
                length * passed / (ABSENCE.end - ABSENCE.start)
            }
            Delay::None | Delay::Pause(_) => 0,
        }
    }
}

/// The full hour and midnight come during a run, during a delay, or not at all.
const STARTS: [u64; 5] = [HOUR + 10 * MINUTE, 8 * HOUR + 56 * MINUTE, 13 * HOUR - 700, 19 * HOUR, DAY - 700];

#[derive(Clone, Copy, Debug)]
struct Case {
    story: Story,
    clock: Clock,
    start: u64,
    delay: Delay,
    has_sends: bool,
    /// `None` stands for one file with all nodes.
    order: Option<[&'static str; 3]>,
}

impl Case {
    fn all(story: Story) -> Vec<Case> {
        let clocks: &[Clock] = match story {
            // The other clocks do not show when a timer fires.
            Story::EarlyTimeout => &[Clock::TimeOfDay, Clock::Dated],
            _ => &[
                Clock::Missing,
                Clock::MinutesAndSeconds,
                Clock::WholeSeconds,
                Clock::TimeOfDay,
                Clock::Dated,
            ],
        };

        let mut cases = Vec::new();
        for &clock in clocks {
            let starts = if matches!(clock, Clock::Missing | Clock::Dated) { &STARTS[..1] } else { &STARTS };
            let delays = if story.is_correct() { clock.delays() } else { vec![Delay::None] };
            for (&start, &delay) in starts.iter().flat_map(|start| delays.iter().map(move |it| (start, it))) {
                for order in ORDERS.map(Some).into_iter().chain([None]) {
                    cases.extend([true, false].map(|has_sends| Case {
                        story,
                        clock,
                        start,
                        delay,
                        has_sends,
                        order,
                    }));
                }
            }
        }
        cases
    }

    /// The file of one node, or of all.
    fn file(&self, trace: &[Value], node: Option<&str>) -> String {
        let mut text = format!("{}\n", trace[0]);
        for line in trace[1..].iter().filter(|line| node.is_none_or(|node| line["node"] == node)) {
            let time = line["time"].as_u64().unwrap();
            let mut line = line.clone();
            line["time"] = self.clock.write(self.start + time + self.delay.at(time));

            // Without these, only the times show when a timer fires and whether a line is missing.
            let is_kept =
                |name: &str| !["timers", "step"].contains(&name) && (self.has_sends || name != "sent");
            line.as_object_mut().unwrap().retain(|name, _| is_kept(name));
            text += &format!("{line}\n");
        }
        text
    }

    /// What is wrong with the program's answer, if anything.
    fn fault(self, trace: &[Value]) -> Option<String> {
        // The names follow the order, so that neither can decide.
        let files = match self.order {
            Some(nodes) => {
                ["a", "b", "c"].into_iter().zip(nodes.map(|node| self.file(trace, Some(node)))).collect()
            }
            None => vec![("run", self.file(trace, None))],
        };
        let output = judge(&files, &["--json"]);
        let report: Value = serde_json::from_str(&output.out).unwrap();

        let (verdict, severity) = match self.story {
            Story::TwoLeaders => ("wrong", json!("violates")),
            Story::EarlyTimeout => ("wrong", json!("departs")),
            _ if self.has_sends => ("right", Value::Null),
            _ => ("partly", Value::Null),
        };
        let is_right = report["verdict"] == verdict
            && report["severity"] == severity
            && !output.out.contains("earlier timestamp");
        (!is_right).then(|| format!("{self:?}: {:.600}", report.to_string()))
    }
}

/// Checks every `step`th case of each story.
fn assert_judged_rightly(stories: &[Story], seed: u64, step: usize) {
    let mut faults = Vec::new();
    for story in stories {
        let trace = story.trace(seed);
        let cases = Case::all(*story).into_iter().rev().step_by(step);
        faults.extend(in_parallel(cases, |case| case.fault(&trace)).into_iter().flatten());
    }
    assert!(faults.is_empty(), "{} faults:\n\n{}", faults.len(), faults[..faults.len().min(20)].join("\n\n"));
}

#[test]
fn a_node_may_join_after_the_full_hour() {
    let trace = Story::LateNode.trace(1);
    let case = Case {
        story: Story::LateNode,
        clock: Clock::MinutesAndSeconds,
        start: 56 * MINUTE,
        delay: Delay::Pause(4 * MINUTE),
        has_sends: true,
        order: Some(ORDERS[0]),
    };
    assert_eq!(case.fault(&trace), None);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_sample_of_orders_and_clocks_is_judged_rightly() {
    assert_judged_rightly(&Story::ALL, 1, 13);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn heavy_no_order_of_files_or_time_of_day_changes_a_verdict() {
    assert_judged_rightly(&Story::ALL, 2, 1);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn misplaced_lines_are_sorted_at_any_time_of_day() {
    let trace = Story::LateNode.trace(1);
    for start in STARTS {
        let clock = Clock::MinutesAndSeconds;
        let delay = Delay::Pause(4 * MINUTE);
        let case = Case { story: Story::LateNode, clock, start, delay, has_sends: true, order: None };

        // The nodes' lines follow one another, beginning with those of the late node.
        let steps = |node| case.file(&trace, Some(node)).split_once('\n').unwrap().1.to_string();
        let text = format!("{}\n{}", trace[0], ORDERS[0].map(steps).concat());
        let output = judge(&[("run", text)], &[]);
        assert!(output.out.starts_with("Right"), "{start}: {output:?}");
    }
}

#[test]
fn every_header_may_give_an_initial_state() {
    let state =
        json!({"role": "follower", "current_term": 4, "voted_for": "a", "log": [], "commit_index": 0});
    let header = json!({"schema": "consensus-trace/1", "nodes": ["a", "b", "c"]});
    let mut own_header = header.clone();
    own_header["initial"] = json!({"b": state});
    let votes_again = json!({"states": {"b": {"current_term": 4, "voted_for": "c"}}});

    let output = judge(&[("a", header.to_string()), ("b", format!("{own_header}\n{votes_again}"))], &[]);
    assert!(output.code == Some(1) && output.out.contains("One vote per term"), "{output:?}");
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_saved_run_keeps_the_order_of_its_files() {
    let place = Place::new();
    for (node, terms) in [("n1", 1..=1), ("n2", 1..=2)] {
        let header = json!({"schema": "consensus-trace/1", "nodes": ["n1", "n2", "n3"]});
        let lines = terms.map(|term| {
            let state = json!({"role": "candidate", "current_term": term, "voted_for": node});
            format!("{}\n", json!({"kind": "timeout", "node": node, "states": {node: state}}))
        });
        place.write(node, format!("{header}\n{}", lines.collect::<String>()));
    }

    let script = "cluster raft trace=n2,n1\nstep 2\nexpect n2.current_term == 2 and n1.current_term == 0\n";
    place.play(script, &["--quiet"]).good();
}
