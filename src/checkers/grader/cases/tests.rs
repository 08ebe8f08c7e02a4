//! Tests by mutation that the cases cover the boundaries of each rule.
//!
//! `tests/mutate.py` changes each comparison, bound and loop of a solved server. A mutant must fail a single-step
//! level, or else be harmless: `what-if` must find it neither unsafe nor stuck. The harmless ones are listed in
//! `tests/golden/mutants`, so that a mutant whose harm is rare cannot start to pass unnoticed.
//!
//! `UPDATE_GOLDENFILES=1 MUTANT_STEPS=100000 cargo test-full --lib mutants` renews the lists with a longer search.

use crate::checkers::grader::levels::{self, TestSuite};
use crate::checkers::grader::server_under_test::ServerUnderTest;
use crate::checkers::grader::tests::{AllCases, PROVIDED, PythonServer, has_python};
use crate::checkers::grader::{cluster, runner};
use crate::experiments::what_if::Budget;
use crate::model::ExternalProgram;
use serde::Deserialize;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::Arc;

#[derive(Deserialize)]
struct Mutant {
    name: String,
    /// The changed handlers.
    source: String,
}

fn path(file: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join(file)
}

/// Grades servers that consist of a protocol's template and some handlers.
struct Mutation {
    suite: &'static TestSuite,
    template: String,
    all: AllCases,
    /// The responses of the solved server, which are correct.
    solved: Vec<String>,
}

impl Mutation {
    fn new(name: &str, solved: &str) -> Mutation {
        let suite = levels::suite_for(name).unwrap();
        let template = std::fs::read_to_string(path(&format!("assets/templates/server/{name}.py"))).unwrap();
        let mut mutation = Mutation { suite, template, all: AllCases::new(suite), solved: Vec::new() };
        assert!(!mutation.fails_a_level(solved));
        mutation.solved = mutation.all.responses(&mutation.server(solved), "").collect();
        mutation
    }

    fn server(&self, handlers: &str) -> String {
        let marker = format!("# {PROVIDED}");
        self.template.replace(&marker, &format!("{handlers}\n{marker}"))
    }

    fn start(&self, handlers: &str) -> Arc<dyn ExternalProgram> {
        Arc::new(PythonServer::run(&self.server(handlers), "", Stdio::piped()))
    }

    fn fails_a_level(&self, handlers: &str) -> bool {
        let start = || self.start(handlers);
        let mut subject = None;

        // Only a response that differs from the solved server's can be wrong, so only those are graded.
        for (index, response) in self.all.responses(&self.server(handlers), "").enumerate() {
            if self.solved.get(index) == Some(&response) {
                continue;
            }
            let subject = subject.get_or_insert_with(|| ServerUnderTest::new(&start));
            if runner::run(self.suite, &self.all.cases[index..=index], subject).smallest_failure.is_some() {
                return true;
            }
        }
        false
    }

    fn is_harmful(&self, handlers: &str, steps: u64) -> bool {
        let budget = Budget { steps, ..Budget::default() };
        let report =
            cluster::search_for_failure(self.suite.protocol, self.start(handlers), budget, |_| true).unwrap();
        cluster::server_failure(&report).is_some() || report.error.is_some()
    }
}

fn check_mutants(name: &str, harmful: &str) {
    let solved = path(&format!("assets/templates/solved/{name}.py"));
    let output = Command::new("python3").arg(path("tests/mutate.py")).arg(&solved).output().unwrap();
    let lines = String::from_utf8(output.stdout).unwrap();
    let mutants: Vec<Mutant> = lines.lines().map(|line| serde_json::from_str(line).unwrap()).collect();
    let mutation = Mutation::new(name, &std::fs::read_to_string(solved).unwrap());
    let steps = std::env::var("MUTANT_STEPS").map_or(2_000, |steps| steps.parse().unwrap());

    // Make sure that the search is able to find harm.
    let known_harmful = mutants.iter().find(|mutant| mutant.name == harmful).unwrap();
    assert!(mutation.is_harmful(&known_harmful.source, steps));

    let passing: Vec<&Mutant> =
        mutants.iter().filter(|mutant| !mutation.fails_a_level(&mutant.source)).collect();
    let missed = passing.iter().filter(|mutant| mutation.is_harmful(&mutant.source, steps));
    let missed: Vec<&String> = missed.map(|mutant| &mutant.name).collect();
    assert!(missed.is_empty(), "these harmful mutants pass every level: {missed:#?}");

    let file = path(&format!("tests/golden/mutants/{name}.txt"));
    if std::env::var_os("UPDATE_GOLDENFILES").is_some() {
        let names: String = passing.iter().map(|mutant| mutant.name.clone() + "\n").collect();
        std::fs::write(&file, names).unwrap();
    }

    let listed = std::fs::read_to_string(file).unwrap();
    let unlisted =
        passing.iter().map(|mutant| &mutant.name).filter(|name| listed.lines().all(|line| line != *name));
    assert_eq!(unlisted.collect::<Vec<_>>(), Vec::<&String>::new(), "these mutants used to fail a level");
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn heavy_harmful_mutants_of_raft_fail_a_level() {
    if has_python() {
        check_mutants("raft", "is_majority: 2 * count > len(nodes)  =>  True");
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn heavy_harmful_mutants_of_paxos_fail_a_level() {
    if has_python() {
        check_mutants("paxos", "is_majority: 2 * count > len(nodes)  =>  True");
    }
}
