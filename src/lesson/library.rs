//! The built-in lessons: finding them, their order, and the names of their records.

use super::cards::head;
use super::file::LessonFile;
use super::format::{CHAPTERS, Lesson};
use super::{course, from_script, index};
use crate::i18n::Language;
use crate::model::{Diagnostic, text::distinct};
use crate::session::incidents::incidents;
use std::cmp::Reverse;
use std::sync::{Arc, OnceLock};

pub use super::cards::{LessonCard, files, library};

/// The index of a lesson file's chapter, and its sort key within the chapter.
pub fn sort_key(file: &[u8]) -> Option<(usize, i64)> {
    let head: toml::Table = head(file)?.parse().ok()?;
    let chapter = head.get("chapter")?.as_str()?;
    Some((CHAPTERS.iter().position(|known| *known == chapter)?, head.get("order")?.as_integer()?))
}

static OPEN_CHAPTER: OnceLock<Vec<LessonCard>> = OnceLock::new();

/// Registers lesson files, each with its file name, as a chapter for [`after`]. Only the first call has an effect.
pub fn open_chapter(lessons: impl Iterator<Item = (String, Arc<Lesson>)>) {
    let card = |(name, lesson): (String, Arc<Lesson>)| {
        let mut card = LessonCard::read(String::leak(lesson.file.text().into()).as_bytes())?;
        card.name = Some(name);
        Some(card)
    };
    OPEN_CHAPTER.get_or_init(|| lessons.filter_map(card).collect());
}

pub(crate) fn is_in_open_chapter(id: &str) -> bool {
    OPEN_CHAPTER.get().is_some_and(|cards| cards.iter().any(|card| card.id == id))
}

/// The lesson that follows this one: in the opened chapter, in the course, or among the optional lessons.
pub fn after(id: &str) -> Option<&'static LessonCard> {
    if is_in_open_chapter(id) {
        return OPEN_CHAPTER.get()?.iter().skip_while(|card| card.id != id).nth(1);
    }
    let next = course::in_order().skip_while(|card| card.id != id).nth(1);
    next.filter(|next| course::is_on_route(&next.id) == course::is_on_route(id))
}

/// A lesson and the index of its task with this id. A task of a built-in lesson may have moved to another one.
pub(crate) fn with_task(lesson: Arc<Lesson>, task: &str) -> (Arc<Lesson>, Option<usize>) {
    let moved = course::moved(&lesson.record_name(), task);
    let moved = moved.and_then(|(id, task)| Some((self::lesson(id).ok()?, task)));
    let (lesson, task) = moved.unwrap_or((lesson, task));
    let index = lesson.task(task);
    (lesson, index)
}

/// The codes of all languages of the program and its lessons.
pub fn languages() -> Vec<&'static str> {
    let taught = library().iter().flat_map(|card| &card.languages).map(String::as_str);
    distinct(Language::codes().chain(taught))
}

/// Finds such a language by its code, or by a locale such as `de_AT.UTF-8`.
pub fn language(code: &str) -> Option<Language> {
    Language::find(code).or_else(|| {
        let first = code.split(['_', '-', '.', '@']).next()?.to_lowercase();
        languages().into_iter().find(|known| *known == first).and_then(Language::of_lesson)
    })
}

/// Returns a predicate that matches texts containing every word of the query, or a synonym of it.
pub fn has(query: &str, language: Language) -> impl Fn(&str) -> bool + use<> {
    let same = |word: &str| {
        let groups = language.catalog().get("home.same").lines().map(str::split_whitespace);
        let is_one = |known: &str| known.split('-').any(|part| part.starts_with(word));
        groups.filter(|group| group.clone().any(is_one)).flatten().chain([word]).map(String::from).collect()
    };
    let words: Vec<Vec<String>> = query.to_lowercase().split_whitespace().map(same).collect();
    move |text| {
        let text = text.to_lowercase();
        words.iter().all(|same| same.iter().any(|word| text.contains(word.as_str())))
    }
}

/// Searches the library. Lessons that teach the term come first, then those that match in the title or id, then those
/// that match anywhere, the ones that use the words most often first.
pub fn find(query: &str, language: Language) -> Vec<&'static LessonCard> {
    let taught = index::named(query).into_iter();
    let taught = taught.filter_map(|found| library().iter().find(|card| card.id == found.lesson));

    let subject = index::subject_words(query);
    let matches = has(&if subject.is_empty() { query.into() } else { subject.join(" ") }, language);
    let in_title = library().iter().filter(|card| matches(card.title(language)) || matches(&card.id));

    let text_of = |card: &LessonCard| std::str::from_utf8(card.file).unwrap_or_default();
    let mut in_text: Vec<&LessonCard> = library().iter().filter(|card| matches(text_of(card))).collect();
    in_text.sort_by_cached_key(|card| {
        let text = text_of(card).to_lowercase();
        Reverse(subject.iter().map(|word| text.matches(word.as_str()).count()).min())
    });

    let mut found: Vec<&'static LessonCard> = Vec::new();
    for card in taught.chain(in_title).chain(in_text) {
        if found.iter().all(|known| known.id != card.id) {
            found.push(card);
        }
    }
    found
}

impl Lesson {
    /// The key of the learner's record. For a built-in lesson this is the id. Two teachers may choose the same id, so
    /// the key of any other lesson includes its title, as in `my-lesson/a-title`.
    pub fn record_name(&self) -> String {
        let id = self.id.get_ref();
        let title = self.title.all().next().filter(|_| !is_built_in(&self.file));
        let Some((_, title)) = title else { return id.clone() };
        let words = title.written.get_ref().split(|ch: char| !ch.is_alphanumeric());
        let words: Vec<String> = words.filter(|word| !word.is_empty()).map(str::to_lowercase).collect();
        format!("{id}/{}", words.join("-"))
    }
}

/// The key that version 0.2.0 used for this record: the bare id, unless a built-in lesson has the same one.
pub fn legacy_record_name(name: &str) -> Option<&str> {
    let (id, _) = name.split_once('/')?;
    (!library().iter().any(|card| card.id == id)).then_some(id)
}

/// Whether a file is equal to a built-in lesson.
pub(super) fn is_built_in(file: &LessonFile) -> bool {
    library().iter().any(|card| card.file == file.text().as_bytes())
}

/// The lesson with this id, or an incident of this name as a lesson.
pub fn lesson(id: &str) -> Result<Arc<Lesson>, Diagnostic> {
    let ids = library().iter().map(|card| card.id.as_str()).chain(incidents());
    let card = library().iter().find(|card| card.id == id).map(LessonCard::lesson);
    let lesson = card.or_else(|| from_script::lesson(id));
    lesson.ok_or_else(|| Diagnostic::word("lesson.unknown", id).nearest(id, ids))
}

old_names!(lesson::library);
