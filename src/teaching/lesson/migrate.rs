//! Finds the saved-run format of a lesson that names none.
//!
//! The same commands can play differently in different [formats](RunFormat), and older releases saved lessons without
//! naming theirs. Such a lesson is checked in each format that could make a difference, and takes the one with the
//! fewest faults. If several tie and the lesson plays differently in them, its format cannot be told, and it gets a
//! notice. A tie goes to format 3, the last that saved lessons without one, then to later formats, and then to earlier
//! ones.

use super::check::check;
use super::file::LessonProblem;
use super::format::Lesson;
use super::library::is_built_in;
use super::playthrough::{PlayedTask, Playthrough};
use super::read::read_as;
use crate::model::{Datum, Facts, RunFormat, UiText};
use crate::session::migrate;
use siphasher::sip::SipHasher13;
use std::hash::{Hash, Hasher};
use std::sync::Arc;

/// The order of preference among formats that tie. Format 3 is that of the last release that saved lessons without one.
const PREFERENCE: [RunFormat; 5] =
    [RunFormat::V3, RunFormat::V4, RunFormat::V5, RunFormat::V2, RunFormat::V1];

/// The number of threads with which the checker skips its searches, which would be too slow here.
const WITHOUT_SEARCHES: usize = 0;

/// How badly a lesson fits a format. Less is better.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Misfit {
    /// An impossible command is only one fault, but it hides all later ones.
    stops_early: bool,
    faults: usize,
}

/// The result of playing and checking a lesson in one format.
struct Trial {
    format: RunFormat,
    misfit: Misfit,
    /// A hash of the states that the learner sees.
    fingerprint: u64,
}

impl Lesson {
    /// Parses as much of a file as possible: the lesson, if it can be played, and all errors.
    pub fn parse_leniently(bytes: &[u8]) -> (Option<Lesson>, Vec<LessonProblem>) {
        let newest = read_as(bytes, RunFormat::CURRENT);
        let (Some(lesson), _) = &newest else { return newest };
        let commands = commands(lesson);
        let candidates = candidates(lesson, &commands);
        if candidates.len() < 2 {
            return newest;
        }

        let oldest = oldest_format(lesson).max(migrate::oldest_format(commands.iter().map(String::as_str)));
        let best = best_trials(bytes, &candidates, oldest);
        let Some(chosen) = preferred(&best) else { return newest };
        let (lesson, problems) = read_as(bytes, chosen.format);

        let rival = best.iter().find(|trial| trial.fingerprint != chosen.fingerprint);
        if let (Some(lesson), Some(rival)) = (&lesson, rival) {
            let notice = UiText::plain("kept.lesson-format")
                .with("format", chosen.format.number())
                .with("other", rival.format.number());
            lesson.file.format_notice.get_or_init(|| notice);
        }
        (lesson, problems)
    }

    /// The notice for a lesson whose format cannot be told.
    pub(crate) fn unknown_format_notice(&self) -> Option<UiText> {
        self.file.format_notice.get().cloned()
    }

    /// The same notice as a warning at the `[cluster]` table, where the format belongs.
    pub(super) fn format_warning(&self) -> Option<LessonProblem> {
        let table = self.file.text().find("\n[cluster]").map_or(0, |newline| newline + 1);
        Some(self.file.error_at(&(table..table), self.unknown_format_notice()?))
    }
}

/// The commands that set up the lesson's clusters, and those that it runs.
fn commands(lesson: &Lesson) -> Vec<String> {
    let twins = (0..lesson.tasks.len()).filter_map(|task| lesson.twin_of_task(task)).map(|twin| &twin.setup);
    let clusters = twins.chain([&lesson.setup]).map(|setup| setup.cluster_command());
    let task_commands = lesson.tasks.iter().flat_map(|task| task.commands());
    let commands = lesson.setup_commands.iter().chain(task_commands).map(|command| command.source.get_ref());
    clusters.chain(commands.cloned()).collect()
}

/// The formats in which the lesson could behave differently, newest first. Empty if its format is known.
fn candidates(lesson: &Lesson, commands: &[String]) -> Vec<RunFormat> {
    let candidates = RunFormat::distinct_for(commands.iter().map(String::as_str));
    if candidates.len() < 2 || names_format(lesson) || is_built_in(&lesson.file) {
        return Vec::new();
    }
    candidates
}

fn names_format(lesson: &Lesson) -> bool {
    let file = lesson.file.text().parse::<toml::Table>().unwrap_or_default();
    file.get("cluster").is_some_and(|cluster| cluster.get("format").is_some())
}

/// The format of the oldest release that knew all keys of the lesson.
fn oldest_format(lesson: &Lesson) -> RunFormat {
    let has_citation = lesson.exam.as_ref().is_some_and(|exam| exam.cite.is_some());
    if lesson.tasks.iter().any(|task| task.mission.is_some() || !task.setup_commands.is_empty()) {
        RunFormat::V4
    } else if has_citation || lesson.tasks.iter().any(|task| task.shows_timeouts) {
        RunFormat::V3
    } else if lesson.exam.is_some() || !lesson.topic.is_empty() {
        RunFormat::V2
    } else {
        RunFormat::V1
    }
}

/// The trials with the best fit, newest first. Those before `oldest` count only if no later one fits as well.
fn best_trials(bytes: &[u8], candidates: &[RunFormat], oldest: RunFormat) -> Vec<Trial> {
    let mut trials: Vec<Trial> = candidates.iter().filter_map(|format| Trial::run(bytes, *format)).collect();

    let best_fit = trials.iter().map(|trial| trial.misfit).min();
    trials.retain(|trial| Some(trial.misfit) == best_fit);

    if trials.iter().any(|trial| trial.format >= oldest) {
        trials.retain(|trial| trial.format >= oldest);
    }
    trials
}

/// The trial to use. The [`PREFERENCE`] decides how the lesson plays. Of the formats that play it in that way, the newest
/// is taken, because it is the best for what the learner does afterward in the lab.
fn preferred(trials: &[Trial]) -> Option<&Trial> {
    let favorite =
        PREFERENCE.iter().find_map(|format| trials.iter().find(|trial| trial.format == *format))?;
    trials.iter().find(|trial| trial.fingerprint == favorite.fingerprint)
}

impl Trial {
    /// `None` if the lesson cannot even start in this format.
    fn run(bytes: &[u8], format: RunFormat) -> Option<Trial> {
        let (lesson, read_problems) = read_as(bytes, format);
        let lesson = Arc::new(lesson?);
        let (play, stopped) = Playthrough::play(&lesson).ok()?;

        let problems = read_problems.len() + check(&lesson, WITHOUT_SEARCHES).problems.len();
        let misfit = Misfit { stops_early: stopped.is_some(), faults: problems };
        Some(Trial { format, misfit, fingerprint: fingerprint(&play.played_tasks) })
    }
}

/// A hash of all states that the learner sees in these tasks.
fn fingerprint(tasks: &[PlayedTask]) -> u64 {
    let mut hasher = SipHasher13::new();
    for task in tasks {
        for played_state in task.played_states() {
            for facts in with_twin(&played_state.facts) {
                hash_cluster(facts, &mut hasher);
            }
        }

        // The record of the clients only grows, so its last version covers the earlier ones.
        for facts in with_twin(&task.end_state().facts) {
            format!("{:?}", facts.clients).hash(&mut hasher);
        }
    }
    hasher.finish()
}

fn with_twin(facts: &Facts) -> impl Iterator<Item = &Facts> {
    std::iter::once(facts).chain(facts.twin.as_deref())
}

fn hash_cluster(facts: &Facts, hasher: &mut SipHasher13) {
    (facts.step, facts.time, facts.sent_count).hash(hasher);
    for node in &facts.nodes {
        let fields: Vec<(&str, Datum)> = node.fields().collect();
        format!("{fields:?}").hash(hasher);
    }
}
