//! Tracks through the lessons: a short one for an exam or an interview, the outages, and the subjects for review.
//! They are defined in `assets/curriculum/tracks.toml`.

use super::cards::{LessonCard, card};
use super::{Lesson, exam::Exam};
use crate::i18n::MessageCatalog;
use crate::model::UiText;
use serde::Deserialize;
use std::sync::{Arc, OnceLock};

const FILE: &str = include_str!("../../../assets/curriculum/tracks.toml");

#[derive(Deserialize)]
struct Tracks {
    /// The steps of the short track. Each is the id of a lesson, or `practice PROTOCOL`.
    exam: Vec<String>,
    #[serde(rename = "outage")]
    outages: Vec<Incident>,
    #[serde(rename = "subject")]
    subjects: Vec<ExamSubject>,
}

/// An outage, a bug or a what-if, and what to know before playing it.
#[derive(Debug, Deserialize)]
pub(crate) struct Incident {
    /// The name of its [script](crate::session::incidents).
    pub name: String,
    /// Where it was observed, as the suffix of the catalog key `outage.seen-<seen>`.
    seen: String,
    /// The id of the lesson to take first.
    needs: String,
    /// What follows the name in the key of its stored record.
    #[serde(rename = "record")]
    pub record_suffix: String,
    /// The ids of its answers in the order of the screen, if that is not the script's.
    #[serde(rename = "options", default)]
    pub answer_order: Vec<String>,
}

impl Incident {
    /// Says whether it happened in production, and which lesson it needs.
    pub fn preface(&self, catalog: &MessageCatalog) -> String {
        let seen = UiText::plain(format!("outage.seen-{}", self.seen));
        let title = card(&self.needs).map_or("", |card| card.title(catalog.language)).to_string();
        catalog.fill("outage.preface", &[("seen", seen.into()), ("title", title.into())])
    }
}

/// A heading in the review, with the ids of the lessons whose answers it lists.
#[derive(Deserialize)]
struct ExamSubject {
    name: String,
    lessons: Vec<String>,
}

/// A step of the short track.
#[derive(Clone, Copy, Debug)]
pub(crate) enum TrackStep {
    Lesson(&'static LessonCard),
    /// Cases of this protocol to practice.
    Practice(&'static str),
}

/// A model answer to review.
#[derive(Debug)]
pub(crate) struct ExamAnswer {
    /// The name of its subject. Its catalog key is `exam.subject-<name>`.
    pub subject: &'static str,
    pub card: &'static LessonCard,
    lesson: Arc<Lesson>,
}

impl ExamAnswer {
    pub fn exam(&self) -> &Exam {
        self.lesson.exam.as_ref().expect("only lessons that have an answer are listed")
    }
}

fn tracks() -> &'static Tracks {
    static TRACKS: OnceLock<Tracks> = OnceLock::new();
    TRACKS.get_or_init(|| toml::from_str(FILE).unwrap_or_else(|error| panic!("a test reads it: {error}")))
}

/// The short track, for an exam or an interview.
pub(crate) fn exam_track() -> impl Iterator<Item = TrackStep> {
    tracks().exam.iter().filter_map(|step| match step.strip_prefix("practice ") {
        Some(protocol) => Some(TrackStep::Practice(protocol)),
        None => card(step).map(TrackStep::Lesson),
    })
}

/// The lessons of the short track.
pub(super) fn exam_track_lessons() -> impl Iterator<Item = &'static LessonCard> {
    exam_track().filter_map(|step| if let TrackStep::Lesson(card) = step { Some(card) } else { None })
}

/// The lesson that follows this one on the short track.
pub(crate) fn next_on_exam_track(id: &str) -> Option<&'static LessonCard> {
    exam_track_lessons().skip_while(|card| card.id != id).nth(1)
}

/// The outages in the order of their track, which starts with the easiest one that happened in production.
pub(crate) fn outages() -> impl Iterator<Item = &'static Incident> {
    tracks().outages.iter()
}

/// The outage with this name.
pub(crate) fn outage(name: &str) -> Option<&'static Incident> {
    outages().find(|outage| outage.name == name)
}

/// All answers of the lessons, by subject.
pub(crate) fn model_answers() -> &'static [ExamAnswer] {
    static ANSWERS: OnceLock<Vec<ExamAnswer>> = OnceLock::new();
    ANSWERS.get_or_init(|| {
        let mut answers = Vec::new();
        for subject in &tracks().subjects {
            for card in subject.lessons.iter().filter_map(|id| card(id)) {
                let lesson = card.lesson();
                if lesson.exam.is_some() {
                    answers.push(ExamAnswer { subject: &subject.name, card, lesson });
                }
            }
        }
        answers
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::teaching::lesson::cards::library;

    #[test]
    fn each_lesson_has_one_subject_and_the_short_track_has_fourteen_lessons() {
        let mut named: Vec<&str> =
            tracks().subjects.iter().flat_map(|subject| &subject.lessons).map(String::as_str).collect();
        let mut all: Vec<&str> = library().iter().map(|card| card.id.as_str()).collect();
        named.sort_unstable();
        all.sort_unstable();
        assert_eq!(named, all);
        assert_eq!(model_answers().len(), all.len(), "each has an answer");

        let (lessons, practice): (Vec<TrackStep>, Vec<TrackStep>) =
            exam_track().partition(|step| matches!(step, TrackStep::Lesson(_)));
        assert_eq!((lessons.len(), lessons.len() + practice.len()), (14, tracks().exam.len()));
        assert!(lessons.iter().all(
            |step| matches!(step, TrackStep::Lesson(card) if !card.topic(Default::default()).is_empty())
        ));
    }
}
