//! The measurements and searches that run while the learner reads.
//!
//! The measurements start with the lesson. A search starts when the learner reaches a page that cites it, and its
//! result is added to that page once it has finished.
//!
//! A *measurement* repeats some commands in many random runs, for a chart. A *search* (a [`ProofSearch`]) proves that
//! something always or never happens.

use super::Runner;
use crate::teaching::lesson::explore;
use crate::teaching::lesson::format::ProofSearch;
use crate::util::background::Background;
use std::sync::LazyLock;

impl Runner {
    /// Starts to compute the lesson's measurements, one at a time.
    pub(super) fn start_measurements(&mut self) {
        // The last state of the lesson has the measurements of all tasks.
        let Some(last_task) = self.playthrough.played_tasks.last() else { return };
        let measurements = last_task.end_state().facts.measurements.clone();
        if measurements.is_empty() {
            return;
        }

        let mut remaining = measurements.into_iter();
        self.run_in_background(move || {
            let Some(measurement) = remaining.next() else { return false };
            let distributions = &measurement.distributions;
            LazyLock::force(distributions);
            true
        });
    }

    /// Starts the searches that the page refers to, and waits for them if `wait` is set. Their results appear in the
    /// text once they finish.
    pub fn start_searches(&mut self, wait: bool) {
        let lesson = self.lesson.clone();
        for (index, proof) in lesson.proof_searches.iter().enumerate() {
            let has_started = self.searches.contains_key(&index);
            if has_started || !self.cites_search(proof) {
                continue;
            }
            let Some(played_state) = self.playthrough.state_at(proof.start_point, &lesson) else {
                continue;
            };

            let start = self.playthrough.run.history().cluster_at(played_state.moment);
            let (result, mut advance) = explore::incremental_search(&lesson, index, &*start);
            self.searches.insert(index, result);
            if wait {
                while advance() {}
            } else {
                self.run_in_background(advance);
            }
        }
    }

    /// Whether a text on the page refers to this search.
    pub(super) fn cites_search(&self, proof: &ProofSearch) -> bool {
        self.page_texts().iter().any(|text| text.cites_claim(proof.id.get_ref()))
    }

    /// Polls the background work, and returns whether a started search has no result yet.
    pub fn poll_searches(&self) -> bool {
        for work in &self.background {
            work.poll();
        }
        self.searches.values().any(|result| result.get().is_none())
    }

    /// Calls `advance` in the background until it returns false, which means that no work remains.
    fn run_in_background(&mut self, mut advance: impl FnMut() -> bool + Send + 'static) {
        self.background.push(Background::start((), move || ((), advance())));
    }
}
