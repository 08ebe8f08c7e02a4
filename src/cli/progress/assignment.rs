//! The lessons that a class report is about, and the questions in them that students missed.
//!
//! Each student's progress has a *record* for each lesson that was begun, with the first answer to each of its
//! questions. A question is a task of a lesson, and is identified by that task's id.

use crate::cli::check::lessons_in;
use crate::cli::learn::load_lesson;
use crate::cli::report::Failure;
use crate::i18n::MessageCatalog;
use crate::model::{Datum, Diagnostic};
use crate::session::describe;
use crate::session::incidents::incidents;
use crate::teaching::lesson::format::TaskKind;
use crate::teaching::lesson::groups;
use crate::teaching::lesson::markup;
use crate::teaching::lesson::{Lesson, Runner, course, library};
use crate::teaching::progress::record::{LessonRecord, Progress, lesson_id};
use crate::teaching::progress::status::LessonStatus;
use crate::util::text::{distinct, escape_controls};
use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::sync::Arc;

/// The maximum number of questions listed.
const MAX_LISTED_QUESTIONS: usize = 12;

/// A lesson of the report, or one of its missions.
#[derive(Default)]
pub struct AssignedLesson {
    /// The lesson's id, the mission's address, or the name of the records if the lesson is unknown.
    pub id: String,
    /// `None` for a lesson of another version, or for a teacher's own whose file was not named.
    lesson: Option<Arc<Lesson>>,
    /// The id of the mission, if that is assigned without the rest of its lesson.
    lone_mission: Option<String>,
    /// The ids of its questions, including guesses. For an unknown lesson, those that some student has answered.
    questions: Vec<String>,
    /// The ids of the guesses among them. For an unknown lesson, those that some student's answer marks as one.
    guesses: Vec<String>,
    /// The ids of its missions. For an unknown lesson, those that some student has solved.
    pub missions: Vec<String>,
    /// The same for its exercises.
    pub exercises: Vec<String>,
}

/// A question that some students answered wrongly at first.
pub struct MissedQuestion<'a> {
    pub lesson: &'a AssignedLesson,
    pub task: &'a str,
    pub wrong_count: usize,
    pub answered_count: usize,
    /// The id of the wrong option that was chosen most often.
    pub commonest_wrong_option: String,
}

impl AssignedLesson {
    fn of(lesson: Arc<Lesson>) -> AssignedLesson {
        let mut questions = Vec::new();
        let mut missions = Vec::new();
        let mut exercises = Vec::new();
        for (index, task) in lesson.tasks.iter().enumerate() {
            let id = task.id.get_ref().clone();
            match task.kind {
                TaskKind::Read => {}
                TaskKind::Predict => questions.push(id),
                TaskKind::Exercise if lesson.is_mission(index) => missions.push(id),
                TaskKind::Exercise => exercises.push(id),
            }
        }

        let guesses = questions.iter().filter(|id| lesson.is_unscored_guess(id)).cloned().collect();
        AssignedLesson {
            id: lesson.id.get_ref().clone(),
            lesson: Some(lesson),
            lone_mission: None,
            questions,
            guesses,
            missions,
            exercises,
        }
    }

    /// The mission of a built-in lesson that has this address in a link, such as `raft-commit/both-sides`.
    fn of_mission(address: &str) -> Option<AssignedLesson> {
        let (id, task) = address.split_once('/')?;
        let (lesson, index) = library::locate_task(library::lesson(id).ok()?, task);
        let index = index.filter(|index| lesson.is_mission(*index))?;

        let mission = lesson.tasks[index].id.get_ref().clone();
        Some(AssignedLesson {
            id: format!("{}/{mission}", lesson.id.get_ref()),
            lesson: Some(lesson),
            lone_mission: Some(mission.clone()),
            missions: vec![mission],
            ..AssignedLesson::default()
        })
    }

    /// The lessons that `--lessons` names, in that order and each once. A whole lesson includes its missions.
    pub fn named(names: &[String], class: &[&Progress]) -> Result<Vec<AssignedLesson>, Failure> {
        let mut lessons = Vec::new();
        for name in names.iter().map(|name| name.trim()) {
            if let Some(sources) = expand(name)? {
                for source in sources {
                    lessons.push(AssignedLesson::of(load_lesson(&source)?.lesson));
                }
            } else if let Some(mission) = AssignedLesson::of_mission(name) {
                lessons.push(mission);
            } else {
                lessons.extend(AssignedLesson::recorded_as(name, class)?);
            }
        }

        let mut seen = BTreeSet::new();
        lessons.retain(|lesson| seen.insert((lesson.record_name(), lesson.lone_mission.clone())));
        lessons
            .retain(|lesson| lesson.lone_mission.is_none() || !seen.contains(&(lesson.record_name(), None)));
        Ok(lessons)
    }

    /// The lessons that only the students' records know by this name, which may leave out the title after the id.
    fn recorded_as(name: &str, class: &[&Progress]) -> Result<Vec<AssignedLesson>, Diagnostic> {
        let records = record_names(class);
        let matching = records.iter().filter(|record| **record == name || lesson_id(record) == name);
        let lessons: Vec<_> = matching.map(|record| AssignedLesson::of_record(record, class)).collect();
        if !lessons.is_empty() {
            return Ok(lessons);
        }

        let groups = groups::names();
        let error = Diagnostic::about_word("class.unknown-lesson", name).with("names", Datum::texts(&groups));
        let known: Vec<&str> = groups.into_iter().chain(built_in_ids()).collect();
        Err(error.suggest_nearest(name, known.into_iter().chain(records)))
    }

    /// The lessons that at least one student has a record of, the built-in ones first.
    pub fn all_begun_by(class: &[&Progress]) -> Vec<AssignedLesson> {
        let mut names = Vec::from_iter(record_names(class));
        names.sort_by_cached_key(|name| position_in_course(name));
        names.into_iter().map(|name| AssignedLesson::of_record(name, class)).collect()
    }

    /// The lesson whose records have this name.
    fn of_record(name: &str, class: &[&Progress]) -> AssignedLesson {
        if let Ok(lesson) = library::lesson(lesson_id(name))
            && lesson.record_name() == name
        {
            return AssignedLesson::of(lesson);
        }

        let records = class.iter().filter_map(|progress| progress.lessons.get(name));
        let questions = distinct(records.clone().flat_map(|record| record.answers.keys().cloned()));
        let is_guess = |id: &&String| records.clone().any(|record| record.was_unscored_guess(id));
        let guesses = questions.iter().filter(is_guess).cloned().collect();
        let missions =
            distinct(records.clone().flat_map(|record| record.solved_missions().map(String::from)));
        let exercises = distinct(records.flat_map(|record| record.exercises.iter().cloned()));
        AssignedLesson { id: name.into(), questions, guesses, missions, exercises, ..Default::default() }
    }

    fn record_name(&self) -> String {
        self.lesson.as_ref().map_or_else(|| self.id.clone(), |lesson| lesson.record_name())
    }

    /// Whether students are told that a question is not scored.
    pub fn is_unscored_guess(&self, question: &str) -> bool {
        self.guesses.iter().any(|guess| guess == question)
    }

    /// The ids of the questions that are not guesses.
    pub fn scored_questions(&self) -> impl Iterator<Item = &String> {
        self.questions.iter().filter(|question| !self.is_unscored_guess(question))
    }

    /// A student's record of this lesson. A mission alone is finished once it is solved.
    pub fn record(&self, progress: &Progress) -> Option<LessonRecord> {
        let Some(lesson) = &self.lesson else { return progress.lessons.get(&self.id).cloned() };
        let mut record = progress.record_of(lesson)?;

        if let Some(mission) = &self.lone_mission {
            record.retain_tasks(|task| task == mission);
            record.task.take_if(|task| task != mission);
            record.known_from_test = false;
            record.finished = record.has_won(mission);
        }
        Some(record)
    }

    /// Whether a placement test has let a student skip the lesson.
    pub fn is_known(&self, progress: &Progress) -> bool {
        self.lone_mission.is_none() && progress.status(&self.record_name()) == LessonStatus::Known
    }

    /// The number of scored questions that were added too late for the student with this record.
    pub fn never_asked_count(&self, record: &LessonRecord) -> usize {
        let name = self.record_name();
        self.scored_questions().filter(|question| record.was_never_asked(&name, question)).count()
    }

    /// The title, or the id of an unknown lesson.
    pub fn title(&self, catalog: &MessageCatalog) -> String {
        let title = self.lesson.as_ref().and_then(|lesson| {
            let mission = self.lone_mission.as_ref().and_then(|id| lesson.mission(lesson.task_index(id)?));
            mission.map_or(&lesson.title, |mission| &mission.title).get(catalog.language)
        });
        escape_controls(title.map_or(self.id.as_str(), |title| title.source.get_ref().trim())).into_owned()
    }
}

/// The position of a lesson in the course. Lessons outside it come after the last one.
fn position_in_course(id: &str) -> usize {
    course::all_lessons_in_order().take_while(|card| card.id != id).count()
}

/// The names of all records in a class.
fn record_names<'a>(class: &[&'a Progress]) -> BTreeSet<&'a str> {
    class.iter().flat_map(|progress| progress.lessons.keys().map(String::as_str)).collect()
}

fn built_in_ids() -> impl Iterator<Item = &'static str> {
    library().iter().map(|card| card.id.as_str()).chain(incidents())
}

/// The ids or files of the lessons that one name stands for, if it is a built-in lesson, a group or a path.
fn expand(name: &str) -> Result<Option<Vec<String>>, Diagnostic> {
    if built_in_ids().any(|id| id == name) {
        return Ok(Some(vec![name.into()]));
    }
    if let Some(group) = groups::lesson_ids(name) {
        return Ok(Some(group));
    }
    if Path::new(name).is_dir() {
        return lessons_in(Path::new(name)).map(Some);
    }
    Ok(name.ends_with(".toml").then(|| vec![name.into()]))
}

/// The questions with the most wrong first answers. Among equals, the one that fewer students answered comes first.
pub fn most_missed<'a>(lessons: &'a [AssignedLesson], class: &[&Progress]) -> Vec<MissedQuestion<'a>> {
    let mut missed_questions = Vec::new();
    for lesson in lessons {
        let records: Vec<_> = class.iter().filter_map(|progress| lesson.record(progress)).collect();
        for task in &lesson.questions {
            missed_questions.extend(MissedQuestion::tally(lesson, task, &records));
        }
    }

    missed_questions.sort_by_key(|missed| (std::cmp::Reverse(missed.wrong_count), missed.answered_count));
    missed_questions.truncate(MAX_LISTED_QUESTIONS);
    missed_questions
}

/// A missed question as students read it.
pub struct MissedTexts {
    pub question: String,
    /// The most frequent wrong answer, if the lesson still has it.
    pub commonest_wrong_answer: Option<String>,
}

impl<'a> MissedQuestion<'a> {
    /// Counts the answers to one question. Returns `None` if none of them is wrong.
    fn tally(
        lesson: &'a AssignedLesson,
        task: &'a str,
        records: &[LessonRecord],
    ) -> Option<MissedQuestion<'a>> {
        let answers: Vec<_> = records.iter().filter_map(|record| record.answers.get(task)).collect();

        let mut wrong_by_option: BTreeMap<&str, usize> = BTreeMap::new();
        for answer in answers.iter().filter(|answer| !answer.right) {
            *wrong_by_option.entry(&answer.option).or_default() += 1;
        }

        let (option, _) = wrong_by_option.iter().max_by_key(|(_, count)| **count)?;
        let wrong_count = wrong_by_option.values().sum();
        Some(MissedQuestion {
            lesson,
            task,
            wrong_count,
            answered_count: answers.len(),
            commonest_wrong_option: option.to_string(),
        })
    }

    /// The texts of the question and of its usual wrong answer. `None` if the lesson is unknown.
    pub fn texts(&self, catalog: &MessageCatalog) -> Option<MissedTexts> {
        let lesson = self.lesson.lesson.as_ref()?;

        // The texts may contain values from the lesson's run, so the lesson is played.
        let runner = Runner::new(lesson.clone(), catalog.language).ok()?;
        let index = lesson.task_index(self.task)?;
        let task = &lesson.tasks[index];
        let played_task = runner.playthrough().played_tasks.get(index)?;
        let facts = &played_task.start_state.facts;

        let question = one_line(&runner.fill(&task.text, facts));
        let option = task.options.iter().find(|option| *option.id.get_ref() == self.commonest_wrong_option);
        let commonest_wrong_answer = option.map(|option| one_line(&runner.fill(&option.text, facts)));
        Some(MissedTexts { question, commonest_wrong_answer })
    }
}

/// A text of a lesson without markup, line breaks or control characters.
fn one_line(blocks: &[markup::Block]) -> String {
    let paragraphs = markup::plain_lines(blocks);
    let lines = paragraphs.iter().flat_map(|paragraph| paragraph.lines()).map(String::from);
    escape_controls(&describe::join_sentences(lines)).into_owned()
}
