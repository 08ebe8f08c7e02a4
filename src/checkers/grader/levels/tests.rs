//! Tests that `synod try` and `synod judge` give the same verdict on each step of every variant of the Python Raft.

use crate::checkers::grader::cases::{self, TestCase};
use crate::checkers::grader::recording::RecordingProgram;
use crate::checkers::grader::server_under_test::ServerUnderTest;
use crate::checkers::grader::tests::{
    AllCases, CORRECT_RAFTS, PythonServer, WRONG_RAFTS, fixture, has_python,
};
use crate::checkers::grader::{extra_fields, levels};
use crate::conformance::{Replay, TraceReader};
use crate::model::{ExternalProgram, Reason, Risk};
use crate::protocol::raft::{Raft, Role};
use crate::sim::Step;
use serde_json::{Value, json};
use std::collections::BTreeSet;
use std::sync::Arc;

/// The name of a broken rule, and the key of the sentence that explains it.
type Finding = Option<(&'static str, &'static str)>;

/// The variants that need the fields which they add to their messages.
const WITH_EXTRA_FIELDS: [&str; 4] = ["right-fast-backup", "right-echo", "right-leader-id", "hint-too-high"];

fn finding(reason: Option<&Reason>) -> Finding {
    reason.filter(|reason| reason.bug.is_some()).map(|reason| (reason.rule.name, reason.text_name))
}

/// What the judge finds in the exported trace of a step.
fn judged(case: &TestCase, step: &Step) -> Finding {
    let before = &*case.situation.before;
    let [header, mut line] = crate::session::trace::single_step_trace(before, step);
    // synod runs the timers of a learner's server.
    line.as_object_mut().unwrap().shift_remove("timers");

    // The state in a header does not name the leader, so a heartbeat does.
    let facts = before.node(step.node.unwrap());
    let node: &Raft = facts.state_as();
    let mut lines = vec![header];
    if node.role == Role::Follower
        && let Some(leader) = node.leader
    {
        let message = json!({
            "type": "append_entries", "from": leader.name(), "to": node.id.name(), "term": node.term(),
            "prev_log_index": 0, "prev_log_term": 0, "entries": [], "leader_commit": 0,
        });
        lines.push(json!({"kind": "deliver", "node": node.id.name(), "message": message}));
    }
    lines.push(line);

    let lines: Vec<String> = lines.iter().map(Value::to_string).collect();
    let recording = TraceReader::parse("step", &lines.join("\n")).unwrap();
    let last = Replay::new(&recording, *before.config()).last()?;
    if last.number != recording.steps().len() as u64 {
        return None;
    }
    finding(last.reasons.first())
}

/// Whether a trace can show what `try` has found. It has no disk, compares no commands, and may leave work for later.
fn is_in_trace(reason: &Reason, variant: &str) -> bool {
    let is_about_commands = variant == "loses-command" && reason.text_name == "log";
    reason.risk != Risk::NoProgress && reason.text_name != "not-persisted" && !is_about_commands
}

/// Lets a variant handle a case. Returns its step, unless the case does not apply.
fn handled(case: &TestCase, variant: &str, subject: &ServerUnderTest<'_>) -> Option<Step> {
    let request: Value = serde_json::from_str(&case.request).unwrap();
    let mut added = None;
    if WITH_EXTRA_FIELDS.contains(&variant) && request["kind"] == "deliver" {
        let extra = extra_fields::of(&case.situation, &request, subject)
            .filter(|extra| extra.fit_reference_message)?;
        added = Some(Value::Object(extra.fields).to_string().into());
    }

    let recorder = Arc::new(RecordingProgram::for_case(subject.program.clone(), &case.request, added));
    let (step, _) = case.situation.play(Some(recorder))?;
    let has_no_response = cases::broken_rule(&step).is_some_and(cases::lacks_valid_response);
    if has_no_response { None } else { Some(step) }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn heavy_try_and_judge_agree_on_every_step() {
    if !has_python() {
        return;
    }
    let all = AllCases::new(levels::suite_for("raft").unwrap());
    let source = fixture("raft");
    let correct = CORRECT_RAFTS.split_whitespace().map(|name| format!("right-{name}"));
    let wrong = WRONG_RAFTS.iter().flat_map(|names| names.split_whitespace()).map(String::from);

    let mut compared = BTreeSet::new();
    let mut rules = BTreeSet::new();
    let mut differences = Vec::new();
    for variant in correct.chain(wrong) {
        let start = || Arc::new(PythonServer::start("raft", &variant)) as Arc<dyn ExternalProgram>;
        let subject = ServerUnderTest::new(&start);
        for (index, (case, response)) in all.cases.iter().zip(all.responses(&source, &variant)).enumerate() {
            // Most variants give the same response to most cases.
            if !compared.insert((index, response.clone())) && !WITH_EXTRA_FIELDS.contains(&&*variant) {
                continue;
            }
            let Some(step) = handled(case, &variant, &subject) else { continue };

            let tried = finding(cases::broken_rule(&step).filter(|reason| is_in_trace(reason, &variant)));
            let judged = judged(case, &step);
            rules.extend(tried.map(|(rule, _)| rule));
            if tried != judged {
                differences.push(format!(
                    "{variant}: try {tried:?}, judge {judged:?}\n{}\n{response}",
                    case.request
                ));
                break;
            }
        }
    }

    assert!(differences.is_empty(), "{}", differences.join("\n"));
    assert!(rules.len() >= 20, "{rules:?} in {} steps", compared.len());
}
