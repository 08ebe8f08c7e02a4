//! What a walk has seen, and the shortest keys to each kind of fault.

use std::collections::{BTreeMap, BTreeSet};

#[derive(Default)]
pub struct Findings {
    pub runs: usize,
    pub frames: usize,
    pub faulty_frames: usize,
    /// The fingerprints of the cluster's states.
    pub states: BTreeSet<u128>,
    faults: BTreeMap<String, Example>,
}

pub struct Example {
    pub count: usize,
    pub keys: Vec<String>,
    pub screen: String,
}

impl Findings {
    pub fn add(&mut self, fault: String, mut example: Example) {
        if let Some(known) = self.faults.remove(&fault) {
            let count = known.count + example.count;
            example = Example { count, ..std::cmp::min_by_key(known, example, |it| it.keys.len()) };
        }
        self.faults.insert(fault, example);
    }

    pub fn merge(&mut self, other: Findings) {
        self.runs += other.runs;
        self.frames += other.frames;
        self.faulty_frames += other.faulty_frames;
        self.states.extend(other.states);
        for (fault, example) in other.faults {
            self.add(fault, example);
        }
    }

    #[allow(clippy::print_stdout, reason = "`--nocapture` shows how much was checked")]
    pub fn assert_none(&self, walk: &str) {
        let Findings { runs, frames, faulty_frames, states, faults } = self;
        println!("{walk}: {runs} runs, {} states, {frames} frames, {faulty_frames} faulty", states.len());

        let mut report = String::new();
        for (fault, Example { count, keys, screen }) in faults {
            report += &format!("\n* {fault} ({count} frames): {}\n{screen}\n", keys.join(" "));
        }
        assert!(*frames > 0 && faults.is_empty(), "{walk}{report}");
    }
}
