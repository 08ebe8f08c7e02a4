//! The built-in lessons: finding them, their order, and the names of their records.
//!
//! A *card* has the metadata of a lesson, and is much quicker to load. A *record* holds a learner's results in one
//! lesson. The *open chapter* is a list of lesson files that the user has opened together, which then follow one
//! another.

use super::cards::{card, chapter_index, head};
use super::file::LessonFile;
use super::format::Lesson;
use super::{course, from_script, index};
use crate::i18n::Language;
use crate::model::Diagnostic;
use crate::session::incidents::incidents;
use crate::util::text::distinct;
use std::sync::{Arc, OnceLock};

pub use super::cards::{LessonCard, files, library};

/// The index of a lesson file's chapter, and its sort key within the chapter.
pub fn sort_key(file: &[u8]) -> Option<(usize, i64)> {
    let head: toml::Table = head(file)?.parse().ok()?;
    let chapter = head.get("chapter")?.as_str()?;
    let order = head.get("order")?.as_integer()?;
    Some((chapter_index(chapter)?, order))
}

/// The lesson files that [`register_chapter`] has registered.
static OPEN_CHAPTER: OnceLock<Vec<LessonCard>> = OnceLock::new();

/// Registers lesson files, each with its file name, as a chapter for [`next_lesson`]. Only the first call has an
/// effect.
pub fn register_chapter(lessons: impl Iterator<Item = (String, Arc<Lesson>)>) {
    OPEN_CHAPTER.get_or_init(|| lessons.filter_map(|(name, lesson)| file_card(name, &lesson)).collect());
}

/// The card of a lesson that is not built in. Cards live as long as the program, so the text is leaked.
fn file_card(file_name: String, lesson: &Lesson) -> Option<LessonCard> {
    let text = String::leak(lesson.file.text().into());
    let mut card = LessonCard::read(text.as_bytes())?;
    card.command_line_name = Some(file_name);
    Some(card)
}

pub(crate) fn is_in_registered_chapter(id: &str) -> bool {
    OPEN_CHAPTER.get().is_some_and(|cards| cards.iter().any(|card| card.id == id))
}

/// The lesson that follows this one: in the opened chapter, in the course, or among the optional lessons.
pub fn next_lesson(id: &str) -> Option<&'static LessonCard> {
    if is_in_registered_chapter(id) {
        return OPEN_CHAPTER.get()?.iter().skip_while(|card| card.id != id).nth(1);
    }

    // The last lesson of the course does not lead on to the optional ones.
    let next = course::all_lessons_in_order().skip_while(|card| card.id != id).nth(1)?;
    if course::is_in_course(&next.id) == course::is_in_course(id) { Some(next) } else { None }
}

/// A lesson and the index of its task with this id. A task of a built-in lesson may have moved to another one.
pub(crate) fn locate_task(lesson: Arc<Lesson>, task: &str) -> (Arc<Lesson>, Option<usize>) {
    if let Some((new_id, new_task)) = course::new_place_of_task(&lesson.record_name(), task)
        && let Ok(new_lesson) = self::lesson(new_id)
    {
        let index = new_lesson.task_index(new_task);
        return (new_lesson, index);
    }

    let index = lesson.task_index(task);
    (lesson, index)
}

/// The codes of all languages of the program and its lessons.
pub fn languages() -> Vec<&'static str> {
    let taught = library().iter().flat_map(|card| &card.languages).map(String::as_str);
    distinct(Language::codes().chain(taught))
}

/// Finds one of the [`languages`] by its code, or by a locale such as `de_AT.UTF-8`.
pub fn language(code: &str) -> Option<Language> {
    if let Some(language) = Language::find(code) {
        return Some(language);
    }
    let language_part = code.split(['_', '-', '.', '@']).next()?.to_lowercase();
    languages().into_iter().find(|known| *known == language_part).and_then(Language::of_lesson)
}

/// Searches the library for a topic or a question, which may be in any language. The best match comes first. An empty
/// query finds every lesson.
pub fn find(query: &str, _language: Language) -> Vec<&'static LessonCard> {
    if query.trim().is_empty() { library().iter().collect() } else { index::lessons(query) }
}

impl Lesson {
    /// The key of the learner's record. For a built-in lesson this is the id. Two teachers may choose the same id, so
    /// the key of any other lesson includes its title, as in `my-lesson/a-title`.
    pub fn record_name(&self) -> String {
        if let Some(names) = self.file.released_names.get() {
            return names.record_name.clone();
        }
        let id = self.id.get_ref();
        if is_built_in(&self.file) {
            return id.clone();
        }
        let Some((_, title)) = self.title.all().next() else { return id.clone() };

        let words = title.source.get_ref().split(|ch: char| !ch.is_alphanumeric());
        let words: Vec<String> = words.filter(|word| !word.is_empty()).map(str::to_lowercase).collect();
        format!("{id}/{}", words.join("-"))
    }
}

/// The key that version 0.2.0 used for this record: the bare id, unless a built-in lesson has the same one.
pub fn legacy_record_name(name: &str) -> Option<&str> {
    let (id, _) = name.split_once('/')?;
    if card(id).is_some() { None } else { Some(id) }
}

/// Whether a file is equal to a built-in lesson.
pub(super) fn is_built_in(file: &LessonFile) -> bool {
    library().iter().any(|card| card.file == file.text().as_bytes())
}

/// The lesson with this id, or an incident of this name as a lesson.
pub fn lesson(id: &str) -> Result<Arc<Lesson>, Diagnostic> {
    if let Some(card) = card(id) {
        return Ok(card.lesson());
    }
    if let Some(incident) = from_script::incident_lesson(id) {
        return Ok(incident);
    }

    let known_ids = library().iter().map(|card| card.id.as_str()).chain(incidents());
    Err(Diagnostic::about_word("lesson.unknown", id).suggest_nearest(id, known_ids))
}
