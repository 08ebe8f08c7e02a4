//! Measurements of lessons over many runs.
//!
//! Runs are deterministic on all machines, so the results for built-in lessons are stored in a file. A test verifies
//! the file by repeating every run. `UPDATE_GOLDENFILES=1 cargo test-full --lib measured` regenerates it.
//!
//! A measurement plays some commands in many random runs and evaluates an expression after each, such as the time until
//! there is a leader. Its result is one distribution of those values for each configuration that it
//! compares.

use super::file::LessonProblem;
use super::format::{Lesson, MeasurementSpec};
use super::library;
use crate::experiments::measure::{MeasureError, Plan};
use crate::model::{Distribution, Measurement};
use crate::search;
use siphasher::sip::SipHasher13;
use std::collections::BTreeMap;
use std::sync::atomic::AtomicUsize;
use std::sync::{Arc, LazyLock, Mutex, MutexGuard, PoisonError};

const FILE: &str = include_str!("../../../assets/generated/measured.json");

/// The precomputed results, by cache key.
static PRECOMPUTED: LazyLock<BTreeMap<String, Vec<Distribution>>> =
    LazyLock::new(|| serde_json::from_str(FILE).expect("a test has written the file"));

/// Finished measurements of this process.
static CACHE: Mutex<BTreeMap<String, Arc<Measurement>>> = Mutex::new(BTreeMap::new());

fn lock_cache() -> MutexGuard<'static, BTreeMap<String, Arc<Measurement>>> {
    CACHE.lock().unwrap_or_else(PoisonError::into_inner)
}

impl MeasurementSpec {
    /// The cache key: the id of the measurement, and a hash of everything that the results depend on.
    fn cache_key(&self) -> String {
        let lines: Vec<&String> = self.commands.iter().map(|line| line.source.get_ref()).collect();
        let setups: Vec<String> =
            self.plan.variants.iter().map(|choice| choice.setup.cluster_command()).collect();
        let inputs =
            format!("{:?}", (setups, lines, self.value.source.get_ref(), self.plan.runs_per_variant));
        format!("{} {:016x}", self.id.get_ref(), SipHasher13::new().hash(inputs.as_bytes()))
    }

    /// Returns a function that plays all runs.
    fn job(&self) -> impl FnOnce() -> Result<Vec<Distribution>, MeasureError> + Send + 'static {
        let lines: Vec<String> = self.commands.iter().map(|line| line.source.get_ref().clone()).collect();
        let expression = self.value.source.get_ref().clone();
        let plan = Plan { isolate_keeps_cuts: false, ..self.plan.clone() };
        move || {
            let values = plan.play(&lines, &expression, search::processors(), &AtomicUsize::new(0))?;
            Ok(plan.distributions(&values))
        }
    }

    /// The result of the measurement, or the error in one of its commands or its expression.
    pub(super) fn play(&self, lesson: &Lesson) -> Result<Arc<Measurement>, LessonProblem> {
        let key = self.cache_key();
        if let Some(measured) = lock_cache().get(&key) {
            return Ok(measured.clone());
        }

        let id = self.id.get_ref().clone();
        let job = self.job();
        let measured = if library::is_built_in(&lesson.file) {
            // A built-in lesson has no errors to report, so its results can wait until they are needed.
            let precomputed = PRECOMPUTED.get(&key).cloned();
            let results = move || precomputed.unwrap_or_else(|| job().unwrap_or_default());
            Measurement { id, distributions: LazyLock::new(Box::new(results)) }
        } else {
            let results = job().map_err(|stopped| self.fault(stopped, lesson))?;
            Measurement { id, distributions: LazyLock::new(Box::new(|| results)) }
        };

        let measured = Arc::new(measured);
        lock_cache().insert(key, measured.clone());
        Ok(measured)
    }

    /// Locates the command or the expression that stopped a run, and names that run's seed.
    fn fault(&self, stopped: MeasureError, lesson: &Lesson) -> LessonProblem {
        let written = match stopped.line {
            Some(index) => &self.commands[index].source,
            None => &self.value.source,
        };

        let mut problem = lesson.file.stopped(written, stopped.cause);
        if let Some(seed) = stopped.seed {
            problem.evidence.insert(0, format!("seed = {seed}"));
        }
        problem
    }
}

#[cfg(test)]
mod tests {
    use super::PRECOMPUTED;
    use crate::model::Distribution;
    use crate::teaching::lesson::library::library;
    use std::collections::BTreeMap;

    #[test]
    #[cfg_attr(not(full_tests), ignore = "cargo test-full")]
    fn heavy_precomputed_measurements_are_current() {
        let mut counted = BTreeMap::new();
        for card in library() {
            let lesson = card.lesson();
            for measure in lesson.measurements() {
                let job = measure.job();
                let results = job().unwrap_or_else(|stopped| panic!("{}: {stopped:?}", card.id));
                counted.insert(measure.cache_key(), results);
            }
        }

        if std::env::var_os("UPDATE_GOLDENFILES").is_some() {
            let text = serde_json::to_string_pretty(&counted).unwrap();
            std::fs::write(
                concat!(env!("CARGO_MANIFEST_DIR"), "/assets/generated/measured.json"),
                text + "\n",
            )
            .unwrap();
            return;
        }
        let renew = "UPDATE_GOLDENFILES=1 cargo test-full --lib measured";
        let written: &BTreeMap<String, Vec<Distribution>> = &PRECOMPUTED;
        assert_eq!(written.keys().collect::<Vec<_>>(), counted.keys().collect::<Vec<_>>(), "{renew}");
        assert_eq!(written, &counted, "{renew}");
    }
}
