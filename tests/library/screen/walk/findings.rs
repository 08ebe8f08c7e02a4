//! What a walk has seen: how often each rule applied, and the shortest keys to each kind of fault.

use super::rule;
use crate::common::seeds::{Kind, Seed, Tally};
use std::collections::{BTreeMap, BTreeSet};
use synod::i18n::Language;

#[derive(Default)]
pub struct Findings {
    tally: Tally,
    pub frames: usize,
    pub faulty_frames: usize,
    /// The fingerprints of the cluster's states.
    pub states: BTreeSet<u128>,
    /// The number of frames to which each rule applied, in each protocol and in each language.
    applied: BTreeMap<Place, usize>,
    faults: BTreeMap<Place, Example>,
}

/// The fault of a rule, and the name of a protocol or the code of a language.
type Place = (&'static str, &'static str);

pub struct Example {
    pub kind: Kind,
    pub count: usize,
    pub keys: Vec<String>,
    pub screen: String,
}

impl Findings {
    pub fn count(&mut self, place: Place, frames: usize) {
        *self.applied.entry(place).or_default() += frames;
    }

    pub fn has_applied(&self, place: Place) -> bool {
        self.applied.contains_key(&place)
    }

    pub fn add(&mut self, place: Place, mut example: Example) {
        if let Some(known) = self.faults.remove(&place) {
            let count = known.count + example.count;
            example = Example { count, ..std::cmp::min_by_key(known, example, |it| it.keys.len()) };
        }
        self.faults.insert(place, example);
    }

    /// Counts these findings as those of one run.
    pub fn into_run(mut self) -> Findings {
        self.tally.add_run(self.faults.values().map(|example| example.kind));
        self
    }

    pub fn merge(&mut self, other: Findings) {
        self.tally.merge(other.tally);
        self.frames += other.frames;
        self.faulty_frames += other.faulty_frames;
        self.states.extend(other.states);
        for (place, frames) in other.applied {
            self.count(place, frames);
        }
        for (place, example) in other.faults {
            self.add(place, example);
        }
    }

    pub fn assert_none(&self, walk: &str) {
        self.print_counts(walk);
        assert!(self.frames > 0 && self.faults.is_empty(), "{}", self.report(walk));
    }

    /// Like [`Findings::assert_none`], for runs whose seed may be new.
    pub fn assert_passes(&self, seed: Seed, walk: &str) {
        self.print_counts(walk);
        assert!(self.frames > 0, "{walk} checked no screen");
        self.tally.assert_passes(seed, &self.report(walk));
    }

    #[allow(clippy::print_stdout, reason = "`--nocapture` shows how much was checked")]
    fn print_counts(&self, walk: &str) {
        let Findings { tally: Tally { runs, .. }, frames, faulty_frames, states, applied, .. } = self;
        println!("{walk}: {runs} runs, {} states, {frames} frames, {faulty_frames} faulty", states.len());
        for rule in rule::chosen() {
            let places = applied.iter().filter(|((fault, _), _)| *fault == rule.fault);
            let counts: String = places.map(|((_, place), frames)| format!(" {place}={frames}")).collect();
            println!("  {} ({:?}):{counts}", rule.fault, rule.kind);
        }
    }

    fn report(&self, walk: &str) -> String {
        let mut report = String::from(walk);
        for ((fault, protocol), Example { kind, count, keys, screen }) in &self.faults {
            let keys = keys.join(" ");
            report += &format!("\n* {fault} ({kind:?}, {protocol}, {count} frames): {keys}\n{screen}\n");
        }
        report
    }

    /// Each rule must have applied in each of its protocols, and in each language.
    pub fn assert_every_rule_applied(&self) {
        let mut silent = Vec::new();
        for rule in rule::chosen() {
            let places =
                rule.applies_in.iter().copied().chain([Language::En, Language::Zh].map(Language::code));
            silent
                .extend(places.map(|place| (rule.fault, place)).filter(|it| !self.applied.contains_key(it)));
        }
        assert!(silent.is_empty(), "these rules never applied: {silent:#?}");
    }
}

#[test]
fn only_a_new_seed_tolerates_findings_and_only_one_untidy_run_in_200() {
    let passes = |is_new, kind, faulty_runs| {
        let mut all = Findings::default();
        for run in 0..400 {
            let mut findings = Findings::default();
            for fault in ["one", "another"].into_iter().filter(|_| run < faulty_runs) {
                findings.add(
                    (fault, "raft"),
                    Example { kind, count: 3, keys: Vec::new(), screen: String::new() },
                );
            }
            all.merge(findings.into_run());
        }
        all.tally.passes(Seed { number: 0, is_new })
    };

    assert!(passes(false, Kind::Untidy, 0));
    assert!(!passes(false, Kind::Untidy, 1));
    assert!(!passes(false, Kind::False, 1));

    assert!(passes(true, Kind::Untidy, 2));
    assert!(!passes(true, Kind::Untidy, 3));
    assert!(!passes(true, Kind::False, 1));
}
