//! Checks every text of a lesson, in all languages, in the state where it is read. Also reports unproved statements:
//! literal numbers, colors, sentences about a node without a claim, and string literals that no client writes.
//!
//! The parser catches misspelled facts, rules and roles. Any other string, as in `n1.accepted_value == 'Mommo'`, would
//! never be equal to anything, which would make "nobody has accepted it" true. Such a string must therefore occur in
//! the lesson's commands.

use super::{Checker, OK, depends_on_run};
use crate::expr::CompiledExpr;
use crate::i18n::Language;
use crate::lesson::format::{Claims, Lesson, Prose, Source, Task, Translated};
use crate::lesson::markup::{Insert, KEYS, Reference, Text, key};
use crate::lesson::playthrough::{Checkpoint, PlayedTask, Playthrough};
use crate::model::{Diagnostic, Facts, NOTHING, NodeId, UiText};
use std::collections::BTreeSet;
use std::ops::Range;
use std::sync::Arc;

/// Masks bytes that are markup rather than prose. The second constant masks the start of a claim or source reference.
const MASK: char = '\u{1}';
const REFERENCE_MASK: char = '\u{2}';
const SENTENCE_ENDS: [char; 6] = ['.', '!', '?', '。', '！', '？'];
/// Color names, which texts must avoid because the learner's terminal may show other colors or none.
const COLORS: [(Language, &[&str]); 2] = [
    (Language::En, &["red", "green", "blue", "yellow", "orange", "purple", "grey", "gray"]),
    (Language::Zh, &["红色", "绿色", "蓝色", "黄色", "橙色", "紫色", "灰色"]),
];

struct Passage<'a> {
    texts: Vec<(Language, &'a Prose)>,
    facts: Option<&'a Arc<Facts>>, // the state in which it is read, if the run got there
    /// Whether it makes statements about the run. The introduction to a question or exercise does not.
    needs_proof: bool,
    /// Whether it is true of every run, so it has no values.
    is_general: bool,
}

impl<'a> Passage<'a> {
    /// A text that may name nodes without a claim.
    fn prompt(texts: &'a Translated<Prose>, checkpoint: Option<&'a Checkpoint>) -> Passage<'a> {
        let facts = checkpoint.map(|checkpoint| &checkpoint.facts);
        Passage { texts: texts.all().collect(), facts, needs_proof: false, is_general: false }
    }

    fn statement(texts: &'a Translated<Prose>, checkpoint: Option<&'a Checkpoint>) -> Passage<'a> {
        Passage { needs_proof: true, ..Passage::prompt(texts, checkpoint) }
    }

    fn general(texts: &'a Translated<Prose>) -> Passage<'a> {
        Passage { is_general: true, ..Passage::prompt(texts, None) }
    }
}

const NO_CLAIMS: &Claims = &Vec::new();

pub(super) fn prove(checker: &mut Checker<'_>, play: &Playthrough) {
    let mut cited = BTreeSet::new();
    for (claims, passages) in passages(checker.lesson, play) {
        for passage in &passages {
            check_passage(checker, passage, claims);
        }

        let texts = passages.iter().flat_map(|passage| &passage.texts);
        let marks = texts.flat_map(|(_, prose)| &prose.text.marks);
        let (sources, used): (Vec<&Reference>, Vec<&Reference>) = marks.partition(|mark| mark.is_source);
        cited.extend(sources.into_iter().map(|mark| mark.id.clone()));
        for (id, _) in claims.iter().filter(|(id, _)| used.iter().all(|mark| mark.id != *id.get_ref())) {
            let what = UiText::plain("check.claim-unused").with("word", id.get_ref().clone());
            checker.report(&id.span(), what);
        }
    }

    for Source { id, .. } in &checker.lesson.sources {
        if !cited.contains(id.get_ref()) {
            checker.report_inside(id, 0, Diagnostic::word("check.source-unused", id.get_ref()));
        }
    }
}

fn check_passage(checker: &mut Checker<'_>, passage: &Passage<'_>, claims: &Claims) {
    languages(checker, passage);
    for (language, prose) in &passage.texts {
        check_values(checker, prose, passage.facts);
        secret(checker, prose);
        for mark in &prose.text.marks {
            check_reference(checker, prose, mark, claims);
        }
        if !passage.is_general {
            for (at, what) in checker.literals.unproved(&prose.text, *language, passage.needs_proof) {
                checker.report_inside(&prose.written, at, Diagnostic::new(what));
            }
        }
    }

    let Some(facts) = passage.facts else { return };
    for (id, expr) in claims {
        let is_referenced = passage.texts.iter().any(|(_, prose)| prose.text.claims(id.get_ref()));
        if is_referenced && checker.holds(expr, facts) == Some(false) {
            let what = UiText::plain("check.claim-false").with("word", id.get_ref().clone());
            checker.report_expr(expr, facts, what);
        }
    }
}

/// Every text of the lesson, grouped by the claims that it may refer to.
fn passages<'a>(lesson: &'a Lesson, play: &'a Playthrough) -> Vec<(&'a Claims, Vec<Passage<'a>>)> {
    let start = play.begin.as_ref();
    let mut of_lesson =
        vec![Passage::prompt(&lesson.title, start), Passage::prompt(&lesson.objective, start)];
    if let Some(exam) = lesson.exam() {
        of_lesson.push(Passage::general(&exam.question));
        of_lesson.extend(exam.answer.iter().map(|sentence| Passage::general(&sentence.text)));
    }
    of_lesson.extend(lesson.topic().filter(|topic| !topic.is_empty()).map(Passage::general));
    let mut all = vec![(NO_CLAIMS, of_lesson)];

    for (index, task) in lesson.tasks.iter().enumerate() {
        let played = play.scenes.get(index);
        all.push((&task.claims, task_passages(task, played)));
        for (index, beat) in task.beats.iter().enumerate() {
            let end = played.and_then(|played| played.beats.get(index));
            all.push((&beat.claims, vec![Passage::statement(&beat.say, end)]));
        }
    }

    for explore in &lesson.explores {
        all.push((NO_CLAIMS, vec![Passage::prompt(&explore.text, play.since(explore.from, lesson))]));
    }
    all
}

/// The texts of a task, except for those of its beats.
fn task_passages<'a>(task: &'a Task, played: Option<&'a PlayedTask>) -> Vec<Passage<'a>> {
    let begin = played.map(|played| &played.begin);
    let mut passages = vec![Passage::prompt(&task.text, begin)];
    passages.extend(task.options.iter().map(|option| Passage::prompt(&option.text, begin)));
    for texts in by_position(&task.aims).chain(by_position(&task.hints)) {
        passages.push(Passage { texts, ..Passage::prompt(&task.text, begin) });
    }

    let end = played.filter(|played| played.beats.len() == task.beats.len()).map(PlayedTask::end);
    passages.extend(task.options.iter().map(|option| Passage::statement(&option.why, end)));
    passages.push(Passage::statement(&task.so, end));
    passages
}

/// The first text in each language, the second one in each, and so on.
fn by_position(lists: &Translated<Vec<Prose>>) -> impl Iterator<Item = Vec<(Language, &Prose)>> {
    let max = lists.all().map(|(_, list)| list.len()).max().unwrap_or_default();
    let nth = |index| lists.all().filter_map(move |(language, list)| Some((language, list.get(index)?)));
    (0..max).map(move |index| nth(index).collect())
}

/// Checks that a text exists in every language, with the same claims, sources and values.
fn languages(checker: &mut Checker<'_>, passage: &Passage<'_>) {
    let Some(((first, original), translations)) = passage.texts.split_first() else { return };
    for language in &checker.lesson.languages {
        if !passage.texts.iter().any(|(known, prose)| known == language && !prose.text.is_empty()) {
            let what = UiText::plain("check.no-language").with("language", language.code().to_string());
            checker.report(&original.written.span(), what);
        }
    }

    let expected = contents(original);
    for (language, prose) in translations {
        let found = contents(prose);
        for item in expected.iter().chain(&found).collect::<BTreeSet<_>>() {
            let one = expected.iter().filter(|known| *known == item).count();
            let other = found.iter().filter(|known| *known == item).count();
            if one == other {
                continue;
            }

            // The error points at the text that has fewer.
            let (lacking, text) = if one < other { (first, original) } else { (language, prose) };
            let what = UiText::plain("check.other").with("word", item.clone());
            let what = what.with("language", lacking.code().to_string()).with("most", one.max(other));
            checker.report(&text.written.span(), what.with("count", one.min(other)));
        }
    }
}

/// The parts of a text that must be the same in every language: claims, sources and values.
fn contents(prose: &Prose) -> Vec<String> {
    let marks = prose.text.marks.iter().filter(|mark| mark.is_source || mark.id != OK);
    let marks = marks.map(|mark| {
        if mark.is_source { format!("[[src:{}]]", mark.id) } else { format!("[[{}|…]]", mark.id) }
    });

    let gaps = prose.text.gaps.iter().map(|gap| match &gap.insert {
        Insert::Key(name) => format!("key(\"{name}\")"),
        Insert::Number(name) => name.clone(),
        Insert::Timeline { with_order } => format!("timeline({})", if *with_order { "'order'" } else { "" }),
        Insert::Label(key) => key.replace("message.", "label "),
        // Words that join a list depend on the language.
        Insert::Value(compiled) => {
            let parts = compiled.text().split(['\'', '"']).enumerate();
            parts.map(|(index, part)| if index % 2 == 0 { part.trim() } else { "'…'" }).collect()
        }
    });
    marks.chain(gaps).collect()
}

/// Checks that each value can be computed and that each named key and label exists.
fn check_values(checker: &mut Checker<'_>, prose: &Prose, facts: Option<&Arc<Facts>>) {
    for gap in &prose.text.gaps {
        let error = match &gap.insert {
            Insert::Key(name) if key(name).is_none() => {
                Diagnostic::word("check.key", name).nearest(name, KEYS.map(|(name, _)| name))
            }
            Insert::Label(key) if !labels().any(|known| known == *key) => {
                let (of, name) = key.rsplit_once('.').unwrap_or_default();
                let known: Vec<String> = labels().filter(|known| known.starts_with(of)).collect();
                let names = known.iter().filter_map(|known| known.rsplit('.').next());
                Diagnostic::unknown("check.label", name, names)
            }
            Insert::Value(compiled) if !depends_on_run(compiled) => {
                Diagnostic::word("check.value-empty", compiled.text())
            }
            Insert::Value(compiled) => match facts.map(|facts| compiled.value(facts)) {
                Some(Ok(value)) if value == NOTHING && compiled.names().contains("measured") => {
                    Diagnostic::word("check.measured", compiled.text())
                }
                Some(Err(error)) => error,
                _ => continue,
            },
            _ => continue,
        };
        checker.report_inside(&prose.written, gap.at.start, error);
    }
}

/// The catalog keys of the message labels that have no parameters.
fn labels() -> impl Iterator<Item = String> {
    let all = Language::En.catalog().all();
    all.filter(|(key, template)| key.starts_with("message.") && !template.contains("{{")).map(|(key, _)| key)
}

/// Checks that a text does not reveal the secret injected bug.
fn secret(checker: &mut Checker<'_>, prose: &Prose) {
    let setup = &checker.lesson.setup;
    if setup.config.secret
        && let Some(bug) = setup.broken.first()
        && let Some(at) = prose.text.source().find(bug.name)
    {
        checker.report_inside(&prose.written, at, Diagnostic::word("check.secret-told", bug.name));
    }
}

/// Checks that a claim or a source in a text exists.
fn check_reference(checker: &mut Checker<'_>, prose: &Prose, mark: &Reference, claims: &Claims) {
    let lesson = checker.lesson;
    let (key, known): (_, Vec<&str>) = if mark.is_source {
        ("check.source", lesson.sources.iter().map(|source| source.id.get_ref().as_str()).collect())
    } else {
        let ids = claims.iter().map(|(id, _)| id).chain(lesson.explores.iter().map(|explore| &explore.id));
        ("check.claim", ids.map(|id| id.get_ref().as_str()).chain([OK]).collect())
    };
    if !known.contains(&mark.id.as_str()) {
        let error = Diagnostic::word(key, &mark.id);
        checker.report_inside(&prose.written, mark.at.start, error.nearest(&mark.id, known));
    }
}

/// The numbers and strings in the lesson's commands, which texts and expressions may repeat.
pub(super) struct Literals {
    numbers: BTreeSet<String>,
    words: BTreeSet<String>,
}

impl Literals {
    pub(super) fn of(lesson: &Lesson) -> Literals {
        let lines = || lesson.lines().map(|line| line.written.get_ref().as_str());
        let varied = lesson.measures().flat_map(|measure| &measure.vary).map(|vary| vary.get_ref().as_str());
        let wrong_solutions = lesson.goal().into_iter().flat_map(|goal| goal.wrong.iter().flatten());
        let mut words = BTreeSet::new();
        for line in lines().chain(wrong_solutions.map(|line| line.written.get_ref().as_str())) {
            let command = line.split_whitespace().skip(2).collect::<Vec<_>>().join(" ");
            words.extend(line.split([' ', ',', ':', '=']).map(String::from).chain([command]));
        }
        let numbers = lines().chain(varied).flat_map(|line| numbers(line).map(|at| line[at].to_string()));
        Literals { numbers: numbers.collect(), words }
    }

    /// An error for the first string literal in an expression that no client writes.
    pub(super) fn unknown(&self, compiled: &CompiledExpr) -> Option<Diagnostic> {
        let free = |word: &str| {
            let is_number = word.chars().all(|ch| !ch.is_alphabetic());
            is_number || word.split('.').next_back().is_some_and(|node| node.parse::<NodeId>().is_ok())
        };
        let mut texts = compiled.open_texts.iter().filter(|(_, word)| !free(word));
        let (column, word) = texts.find(|(_, word)| !self.words.contains(word))?;
        let error = Diagnostic::word("check.string", word).at(*column);
        Some(error.nearest(word, self.words.iter().map(String::as_str)))
    }

    /// The unproved statements in a text, each with its byte offset. If `needs_proof` is false, the text may mention
    /// nodes without a claim.
    pub(super) fn unproved(
        &self,
        text: &Text,
        language: Language,
        needs_proof: bool,
    ) -> Vec<(usize, UiText)> {
        let masked = mask(text);
        let mut found = Vec::new();
        for at in numbers(&masked).filter(|at| !self.numbers.contains(&masked[at.clone()])) {
            found.push((at.start, UiText::plain("check.number").with("word", masked[at].to_string())));
        }

        let colors = COLORS.iter().filter(|(known, _)| *known == language).flat_map(|(_, names)| *names);
        for name in colors {
            if let Some(at) = whole_word(&masked, name) {
                found.push((at, UiText::plain("check.colour").with("word", name.to_string())));
            }
        }
        if !needs_proof {
            return found;
        }

        for sentence in sentences(&masked) {
            let words = &masked[sentence.clone()];
            if words.trim_end().ends_with(['?', '？']) || words.contains(REFERENCE_MASK) {
                continue;
            }
            if let Some((at, node)) = first_node(words) {
                found.push((
                    sentence.start + at,
                    UiText::plain("check.unproved").with("word", node.to_string()),
                ));
            }
        }
        found
    }
}

/// The text with references and values masked, keeping its length. The text inside a claim counts as one sentence.
fn mask(text: &Text) -> String {
    let source = text.source();
    let mut bytes: Vec<u8> = source.bytes().collect();
    for mark in &text.marks {
        let Range { start, end } = mark.at;
        let bar = if mark.is_source { None } else { source[start..end].find('|') };
        let words = bar.map_or(end, |bar| start + bar + 1);
        bytes[start..words].fill(REFERENCE_MASK as u8);
        if words == end {
            continue;
        }

        let inside = &source[words..end - "]]".len()];
        for (at, stop) in inside.match_indices(SENTENCE_ENDS) {
            if at + stop.len() < inside.len() {
                bytes[words + at..][..stop.len()].fill(MASK as u8);
            }
        }
        bytes[end - "]]".len()..end].fill(MASK as u8);
    }

    for gap in &text.gaps {
        bytes[gap.at.clone()].fill(MASK as u8);
    }
    String::from_utf8(bytes).unwrap_or_default()
}

/// Numbers that are not part of a node's name.
fn numbers(text: &str) -> impl Iterator<Item = Range<usize>> {
    // Skip section numbers such as §5.2 and names such as KIP-101.
    let is_named = |before: &str| {
        let name = before.trim_end_matches(|ch: char| ch.is_ascii_digit() || ch == '.');
        name.ends_with('§') || name.strip_suffix('-').is_some_and(|name| name.ends_with(char::is_uppercase))
    };
    let starts = text.char_indices().filter(move |(at, ch)| {
        let before = &text[..*at];
        let is_inside = before.ends_with(|before: char| before.is_ascii_alphanumeric());
        ch.is_ascii_digit() && !is_inside && !is_named(before)
    });
    starts.map(|(at, _)| {
        let length = text[at..].find(|ch: char| !ch.is_ascii_digit()).unwrap_or(text.len() - at);
        at..at + length
    })
}

fn sentences(text: &str) -> impl Iterator<Item = Range<usize>> {
    let mut start = 0;
    let ends = text.char_indices().filter(|(at, ch)| match ch {
        '。' | '！' | '？' => true,
        '.' | '!' | '?' => text[at + 1..].chars().next().is_none_or(|next| !next.is_alphanumeric()),
        '\n' => text[at + 1..].starts_with(['\n', '-']),
        _ => false,
    });
    let ends: Vec<usize> = ends.map(|(at, ch)| at + ch.len_utf8()).chain([text.len()]).collect();
    ends.into_iter().map(move |end| std::mem::replace(&mut start, end)..end)
}

/// The first node in a text, and its position.
fn first_node(text: &str) -> Option<(usize, NodeId)> {
    text.match_indices('n').find_map(|(at, _)| {
        let node = text.get(at..at + 2)?.parse().ok()?;
        let touches = |ch: char| ch.is_ascii_alphanumeric();
        (!text[..at].ends_with(touches) && !text[at + 2..].starts_with(touches)).then_some((at, node))
    })
}

/// The byte offset of a word, ignoring occurrences inside a longer ASCII word.
fn whole_word(text: &str, word: &str) -> Option<usize> {
    let touches = |ch: char| ch.is_ascii_alphabetic();
    let whole = |at: &usize| !text[..*at].ends_with(touches) && !text[at + word.len()..].starts_with(touches);
    text.match_indices(word).map(|(at, _)| at).find(whole)
}
