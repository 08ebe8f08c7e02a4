//! What a walk has seen: how often each rule applied, and the shortest keys to each kind of fault.

use super::rule;
use std::collections::{BTreeMap, BTreeSet};
use synod::i18n::Language;

#[derive(Default)]
pub struct Findings {
    pub runs: usize,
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
    pub count: usize,
    pub keys: Vec<String>,
    pub screen: String,
}

impl Findings {
    pub fn count(&mut self, place: Place, frames: usize) {
        *self.applied.entry(place).or_default() += frames;
    }

    pub fn add(&mut self, place: Place, mut example: Example) {
        if let Some(known) = self.faults.remove(&place) {
            let count = known.count + example.count;
            example = Example { count, ..std::cmp::min_by_key(known, example, |it| it.keys.len()) };
        }
        self.faults.insert(place, example);
    }

    pub fn merge(&mut self, other: Findings) {
        self.runs += other.runs;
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

    #[allow(clippy::print_stdout, reason = "`--nocapture` shows how much was checked")]
    pub fn assert_none(&self, walk: &str) {
        let Findings { runs, frames, faulty_frames, states, applied, faults } = self;
        println!("{walk}: {runs} runs, {} states, {frames} frames, {faulty_frames} faulty", states.len());
        for rule in rule::chosen() {
            let places = applied.iter().filter(|((fault, _), _)| *fault == rule.fault);
            let counts: String = places.map(|((_, place), frames)| format!(" {place}={frames}")).collect();
            println!("  {}:{counts}", rule.fault);
        }

        let mut report = String::new();
        for ((fault, protocol), Example { count, keys, screen }) in faults {
            report += &format!("\n* {fault} ({protocol}, {count} frames): {}\n{screen}\n", keys.join(" "));
        }
        assert!(*frames > 0 && faults.is_empty(), "{walk}{report}");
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
