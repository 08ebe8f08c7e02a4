//! Tests that each level has messages and cases, and that the cases reveal common mistakes.

use super::cases::{self, TestCase};
use super::levels::TestSuite;
use super::runner;
use super::server_under_test::ServerUnderTest;
use super::{cluster, levels};
use crate::experiments::what_if::Budget;
use crate::i18n::Language;
use crate::model::{ErrorKind, ExternalProgram, NodeId, ProgramError, UiText};
use crate::session::Session;
use crate::sim::Step;
use std::io::{BufRead, BufReader, Write};
use std::path::Path;
use std::process::{Child, ChildStdout, Command, Stdio};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, LazyLock, Mutex};

const PROTOCOLS: [&str; 3] = ["raft", "paxos", "two-phase-commit"];

#[test]
fn levels_have_titles() {
    for language in Language::all() {
        for name in PROTOCOLS {
            let suite = levels::suite_for(name).unwrap();
            let names = suite.levels.iter().map(|level| level.name).chain(["unchecked"]);
            for key in names.map(|part| format!("try.{name}.{part}")) {
                assert!(language.catalog().has(&key), "{key} in {}", language.code());
            }
        }
    }
}

#[test]
fn rare_runs_can_be_played() {
    for text in PROTOCOLS.iter().flat_map(|name| levels::suite_for(name).unwrap().scripted_runs) {
        let (_, stop) = Session::from_script(text).unwrap();
        assert!(stop.is_none(), "{stop:?} in {text}");
    }
}

/// Gives the same response to each request.
#[derive(Debug)]
struct ConstantServer(&'static str);

fn constant(response: &'static str) -> Arc<dyn ExternalProgram> {
    Arc::new(ConstantServer(response))
}

impl ExternalProgram for ConstantServer {
    fn runs_node(&self, _: NodeId) -> bool {
        true
    }

    fn run_step(&self, _: NodeId, _: &str) -> Result<Arc<str>, UiText> {
        Ok(self.0.into())
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn doing_nothing_fails_each_level() {
    for name in PROTOCOLS {
        let suite = levels::suite_for(name).unwrap();
        let levels = if cfg!(full_tests) { suite.levels.len() } else { 1 };
        for (index, level) in suite.levels.iter().enumerate().take(levels) {
            let cases: Vec<TestCase> = cases::generate(suite, index, 3, || false).unwrap();
            let run =
                |response| runner::run(suite, &cases, &mut ServerUnderTest::new(&|| constant(response)));
            let idle = run("{}");
            assert!(idle.case_count >= 50, "{name}, {}: {}", level.name, idle.case_count);
            assert_eq!((idle.passed, idle.smallest_failure.is_some()), (0, true), "{name}, {}", level.name);
            let left = run("null");
            assert!(left.is_unimplemented && left.smallest_failure.is_none(), "{name}, {}", level.name);
        }
    }
}

/// How a cluster of this program fails within this many steps.
fn cluster_failure(protocol: &str, program: Arc<dyn ExternalProgram>, steps: u64) -> Option<String> {
    let budget = Budget { steps, checks_server_steps: true, ..Budget::default() };
    let report = cluster::search_for_failure(protocol, program, budget, |_| true).unwrap();
    let failure = cluster::server_failure(&report).map(|finding| format!("{:?}", finding.failure));
    failure.or(report.error.map(|error| format!("{error:?}")))
}

#[test]
fn the_protocol_itself_passes() {
    for name in PROTOCOLS {
        let failure = |answer| cluster_failure(name, constant(answer), 1_000);
        assert_eq!(failure("null"), None, "{name}");
        assert!(failure("{}").is_some(), "{name}");
    }
}

/// The comment above the part of a template that a solution may leave out.
pub(super) const PROVIDED: &str = "The rest of this file connects your handlers to synod";

/// The interpreter itself. `python3` may be the script of a version manager, which is slow to start hundreds of times.
static PYTHON: LazyLock<Option<String>> = LazyLock::new(|| {
    let output = Command::new("python3").args(["-c", "import sys; print(sys.executable)"]).output().ok()?;
    // macOS and Windows have a stand-in that only offers to install Python.
    output.status.success().then(|| String::from_utf8_lossy(&output.stdout).trim().to_string())
});

pub(super) fn has_python() -> bool {
    PYTHON.is_some()
}

/// A running variant of a Python fixture.
#[derive(Debug)]
pub(super) struct PythonServer {
    process: Mutex<Process>,
    has_exited: AtomicBool,
}

#[derive(Debug)]
struct Process {
    child: Child,
    responses: BufReader<ChildStdout>,
}

impl Process {
    /// The next response, which is empty once the server has exited.
    fn read_response(&mut self) -> String {
        let mut line = String::new();
        self.responses.read_line(&mut line).unwrap();
        line
    }
}

/// The complete Python fixture of a protocol.
pub(super) fn fixture(protocol: &str) -> String {
    let fixture = python_file("tests/fixtures/servers", protocol);
    if !fixture.contains(PROVIDED) {
        return fixture;
    }

    // The fixture ends at the marker, and the rest comes from the template.
    let template = python_file("assets/templates/server", protocol);
    let (_, from_marker) = template.split_once(PROVIDED).unwrap_or_default();
    let (_, provided) = from_marker.split_once('\n').unwrap_or_default();
    fixture + provided
}

fn python_file(folder: &str, protocol: &str) -> String {
    let name = format!("{folder}/{}.py", protocol.replace('-', "_"));
    std::fs::read_to_string(Path::new(env!("CARGO_MANIFEST_DIR")).join(name)).unwrap()
}

impl PythonServer {
    fn read_response(&mut self) -> String {
        self.process.get_mut().unwrap().read_response()
    }

    pub(super) fn start(protocol: &str, mistake: &str) -> PythonServer {
        PythonServer::run(&fixture(protocol), mistake, Stdio::piped())
    }

    pub(super) fn run(source: &str, argument: &str, requests: Stdio) -> PythonServer {
        let mut command = Command::new(PYTHON.as_ref().unwrap());
        // `-S` skips the site packages, which take longer to load than the server.
        command.args(["-S", "-c", source, argument]).stdin(requests).stdout(Stdio::piped());
        let mut child = command.stderr(Stdio::null()).spawn().unwrap();

        let responses = BufReader::new(child.stdout.take().unwrap());
        PythonServer { process: Mutex::new(Process { child, responses }), has_exited: AtomicBool::new(false) }
    }
}

/// The cases of all levels, for many servers that differ in only a few responses.
pub(super) struct AllCases {
    /// One of each level in turn, so that any mistake shows early.
    pub cases: Vec<TestCase>,
    requests: tempfile::NamedTempFile,
}

impl AllCases {
    pub(super) fn new(suite: &TestSuite) -> AllCases {
        let levels = (0..suite.levels.len()).map(|level| cases::generate(suite, level, 1, || false).unwrap());
        let mut numbered: Vec<_> = levels.flat_map(|cases| cases.into_iter().rev().enumerate()).collect();
        numbered.sort_by_key(|(number, _)| *number);
        let cases: Vec<TestCase> = numbered.into_iter().map(|(_, case)| case).collect();

        let mut requests = tempfile::NamedTempFile::new().unwrap();
        for case in &cases {
            writeln!(requests, "{}", case.request).unwrap();
        }
        AllCases { cases, requests }
    }

    /// A server's response to each case, without a round trip for each. They are empty once the server has crashed.
    pub(super) fn responses(&self, source: &str, argument: &str) -> impl Iterator<Item = String> + use<> {
        let mut server = PythonServer::run(source, argument, self.requests.reopen().unwrap().into());
        (0..self.cases.len()).map(move |_| server.read_response())
    }
}

impl ExternalProgram for PythonServer {
    fn runs_node(&self, _: NodeId) -> bool {
        true
    }

    fn run_step(&self, _: NodeId, request: &str) -> Result<Arc<str>, UiText> {
        let mut process = self.process.lock().unwrap();
        let is_sent =
            process.child.stdin.as_mut().unwrap().write_all(format!("{request}\n").as_bytes()).is_ok();
        let response = if is_sent { process.read_response() } else { String::new() };
        self.has_exited.store(response.is_empty(), Ordering::Relaxed);

        match self.first_error() {
            Some(failure) => Err(failure),
            None => Ok(response.trim().into()),
        }
    }

    fn first_error(&self) -> Option<UiText> {
        if self.has_exited.load(Ordering::Relaxed) {
            Some(
                UiText::plain("written.ended-silently")
                    .of_kind(ErrorKind::Program(ProgramError::Exited { has_message: false })),
            )
        } else {
            None
        }
    }
}

impl Drop for PythonServer {
    fn drop(&mut self) {
        let child = &mut self.process.get_mut().unwrap().child;
        child.kill().unwrap();
        child.wait().unwrap();
    }
}

/// Correct Rafts that make other choices than synod does. The fixture prefixes these names with `right-`.
pub(super) const CORRECT_RAFTS: &str = "fast-backup plain no-op pipeline floor from-start halve match-hint echo leader-id \
    from-match one-entry two-entries capped-commit on-all retry-later commit-on-heartbeat announce-commit \
    silent-denial drop-stale vote-for-leader delete-early skip-committed next-starts-at-1 silent-winner \
    batch-on-timer reports-disk omits-zeros other-json next-from-reply leads-late votes-by-message commit-to-prev \
    trusts-own-term";

/// The faulty variants of the Python Raft. Each string lists those that first fail at one level, in the order of the
/// levels, and is empty if there are none. The last group needs a whole cluster.
pub(super) const WRONG_RAFTS: &[&str] = &[
    "votes-twice keeps-vote votes-once old-candidate leads-on vote-not-recorded forgets-vote misspells-field",
    "any-log longer-log both-newer",
    "no-check old-leader heartbeat-yes asks-on higher-prev append-clears-vote clears-log loses-command \
     silent-rejection commit-falls yields-on-success",
    "keeps-conflict higher-stays first-entry-only",
    "commits-all literal-commit follower-never-commits",
    "votes-stay late-vote same-vote wrong-prev-term half-the-votes forgets-own-vote wrong-last-term match-starts-high \
     sends-log-end never-leads",
    "no-heartbeat",
    "ignores-clients anybody-writes commits-at-once",
    "no-back-up match-falls late-answer half-the-copies next-zero next-rises next-stays match-own-end",
    "old-term never-commits",
    "",
    "keeps-match hint-too-high hint-sets-match no-entries hides-commit",
];

/// Tests variants of one fixture with the cases of the default seed.
struct Grading {
    suite: &'static TestSuite,
    cases: Vec<Vec<TestCase>>,
}

impl Grading {
    fn new(protocol: &str) -> Grading {
        Grading { suite: levels::suite_for(protocol).unwrap(), cases: Vec::new() }
    }

    /// The first level that a variant fails, from 1, with the reason. The cluster comes after the last level.
    fn first_failure(&mut self, variant: &str, steps: u64) -> Option<(usize, String)> {
        let suite = self.suite;
        let start = || Arc::new(PythonServer::start(suite.protocol, variant)) as Arc<dyn ExternalProgram>;
        let mut subject = ServerUnderTest::new(&start);
        for level in 0..suite.levels.len() {
            if level == self.cases.len() {
                self.cases.push(cases::generate(suite, level, 1, || false).unwrap());
            }
            let result = runner::run(suite, &self.cases[level], &mut subject);
            assert!(!result.is_unimplemented, "{variant}");
            if let Some(failed) = result.smallest_failure {
                return Some((level + 1, format!("{} {:?}", failed.request, explanation(&failed.step))));
            }
        }

        let failure = cluster_failure(suite.protocol, subject.program.clone(), steps)?;
        Some((suite.levels.len() + 1, failure))
    }

    /// Asserts that the correct variants pass, and that each group of mistakes fails at its level.
    fn check(mut self, correct: &str, wrong: &[&str]) {
        if !has_python() {
            return;
        }

        let mut surprises = Vec::new();
        for name in correct.split_whitespace() {
            surprises.extend(self.surprise(&format!("right-{name}"), None));
        }
        for (level, names) in (1..).zip(wrong) {
            for name in names.split_whitespace() {
                surprises.extend(self.surprise(name, Some(level)));
            }
        }
        assert!(surprises.is_empty(), "{}", surprises.join("\n"));
    }

    /// Describes the result of a variant, unless the first level that it fails is the expected one.
    fn surprise(&mut self, variant: &str, expected_level: Option<usize>) -> Option<String> {
        // A search ends at its first failure, so only the correct variants use all of their steps.
        let steps = if expected_level.is_some() { 300_000 } else { 5_000 };
        let failure = self.first_failure(variant, steps);

        if failure.as_ref().map(|(level, _)| *level) == expected_level {
            return None;
        }
        Some(format!("{variant}: expected {expected_level:?}, got {failure:?}"))
    }
}

fn explanation(step: &Step) -> Option<String> {
    cases::broken_rule(step).map(|reason| Language::En.catalog().format(&reason.text("")))
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn mistakes_in_voting_fail_the_first_level() {
    Grading::new("raft").check("", &["votes-twice misspells-field"]);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn heavy_correct_rafts_pass() {
    Grading::new("raft").check(CORRECT_RAFTS, &[]);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn heavy_wrong_rafts_fail_at_their_level() {
    Grading::new("raft").check("", WRONG_RAFTS);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn heavy_only_correct_variants_of_paxos_pass() {
    let wrong = [
        "no-promise forgets-promise reports-nothing promises-lower",
        "keeps-promise accepts-all",
        "keeps-acceptances",
        "own-value",
        "counts-values half",
    ];
    Grading::new("paxos")
        .check("plain strict tells-decision skips-rounds majority-only second-request", &wrong);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn heavy_only_correct_variants_of_two_phase_commit_pass() {
    let wrong = ["no-lock always-yes", "", "aborts-alone", "", "one-yes commits-late-yes"];
    Grading::new("two-phase-commit").check("plain remembers-abort ignores-late-yes", &wrong);
}
