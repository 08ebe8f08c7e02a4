//! What fails a test that presses seeded keys.
//!
//! With the seed in its source, any finding does. The nightly soak sets a new seed, and thousands of new runs nearly
//! always contain some rare omission. A test that failed every night would warn of nothing, so it then tolerates a few
//! [untidy](Kind::Untidy) runs. It never tolerates a [false](Kind::False) screen, or a panic.

use std::io::Write;

/// With a new seed, one run in this many may be untidy.
const RUNS_PER_UNTIDY_RUN: usize = 200;

/// What is wrong with a screen that breaks a rule. If in doubt, it is false.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// It states something false.
    False,
    /// It is true, but incomplete or untidy.
    Untidy,
}

#[derive(Clone, Copy, Debug)]
pub struct Seed {
    pub number: u64,
    pub is_new: bool,
}

/// How many runs were played, and how many of them had findings of each kind.
#[derive(Clone, Copy, Debug, Default)]
pub struct Tally {
    pub runs: usize,
    false_runs: usize,
    untidy_runs: usize,
}

impl Seed {
    /// The new seed in `SYNOD_MONKEY_SEED`, or else the test's own.
    pub fn new_or(fixed: u64) -> Seed {
        let new = std::env::var("SYNOD_MONKEY_SEED").ok().map(|text| text.parse().unwrap());
        Seed { number: new.unwrap_or(fixed), is_new: new.is_some() }
    }
}

impl Tally {
    /// Counts a run, given the kinds of its findings.
    pub fn add_run(&mut self, kinds: impl IntoIterator<Item = Kind>) {
        let kinds = Vec::from_iter(kinds);
        self.runs += 1;
        self.false_runs += usize::from(kinds.contains(&Kind::False));
        self.untidy_runs += usize::from(kinds.contains(&Kind::Untidy));
    }

    pub fn merge(&mut self, other: Tally) {
        self.runs += other.runs;
        self.false_runs += other.false_runs;
        self.untidy_runs += other.untidy_runs;
    }

    pub fn passes(self, seed: Seed) -> bool {
        let tolerated = if seed.is_new { self.runs / RUNS_PER_UNTIDY_RUN } else { 0 };
        self.runs > 0 && self.false_runs == 0 && self.untidy_runs <= tolerated
    }

    /// Fails with the report of the findings, or prints it if they are tolerated. Each finding's headline begins with `* `.
    pub fn assert_passes(self, seed: Seed, report: &str) {
        let Tally { runs, false_runs, untidy_runs } = self;
        let summary =
            format!("seed {}: {false_runs} false and {untidy_runs} untidy of {runs} runs", seed.number);
        assert!(self.passes(seed), "{summary}\n{report}");

        if untidy_runs > 0 {
            // `.ci/stage` copies the lines that begin with this word into its summary.
            let report = report.replace("\n* ", "\nTolerated: ");
            // The test harness would hide what `eprintln!` prints in a test that passes.
            writeln!(std::io::stderr().lock(), "\nTolerated with {summary}\n{report}").unwrap();
        }
    }
}
