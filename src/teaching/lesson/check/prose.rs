//! Checks every text of a lesson, in all languages, in the state where it is read.
//!
//! Its translations must agree, its values must be computable, and the claims that it cites must hold. It must also not
//! state anything that is [unproved](super::unproved).
//!
//! In `[[leads|n1 leads term {{ n1.term }}]] [[src:raft]]`, `leads` is a *claim*, the id of an expression that proves
//! these words. `{{ … }}` is a *placeholder* for a value, and `raft` is a *source*.

use super::literals::numbers;
use super::unproved::{Finding, MaskedText};
use super::{Checker, OK, depends_on_run};
use crate::expr::CompiledExpr;
use crate::i18n::Language;
use crate::model::{ABSENT_TEXT, Diagnostic, ErrorKind, Facts, UiText};
use crate::teaching::lesson::format::Mission;
use crate::teaching::lesson::format::{CitedSource, Claims, Lesson, Prose, Task, Translated};
use crate::teaching::lesson::markup::{PlaceholderContent, Reference, all_action_keys, key_of_action};
use crate::teaching::lesson::playthrough::{PlayedState, PlayedTask, Playthrough};
use std::collections::BTreeSet;

/// One text in all its languages, with the rules that apply to it.
struct Passage<'a> {
    texts: Vec<(Language, &'a Prose)>,
    /// The state in which it is read, if the run got there.
    facts: Option<&'a Facts>,
    kind: PassageKind,
}

/// How much of a text needs a proof.
#[derive(Clone, Copy, PartialEq)]
enum PassageKind {
    /// It is true of every run, like the answer to the exam question, so it needs none.
    General,
    /// It is a name, such as "Week 7", and states nothing.
    Title,
    /// It is an option of a question. Its numbers may be wrong on purpose, and `holds` says whether they are.
    Choice,
    /// It introduces or asks something, so it may name nodes without a claim.
    Prompt,
    /// It says what has happened, so each sentence about a node needs a claim.
    Statement,
}

impl<'a> Passage<'a> {
    fn new(
        kind: PassageKind,
        texts: Vec<(Language, &'a Prose)>,
        played_state: Option<&'a PlayedState>,
    ) -> Self {
        Passage { texts, facts: played_state.map(|played_state| &*played_state.facts), kind }
    }

    fn general(text: &'a Translated<Prose>) -> Self {
        Passage::new(PassageKind::General, text.all().collect(), None)
    }

    fn title(text: &'a Translated<Prose>, played_state: Option<&'a PlayedState>) -> Self {
        Passage::new(PassageKind::Title, text.all().collect(), played_state)
    }

    fn prompt(text: &'a Translated<Prose>, played_state: Option<&'a PlayedState>) -> Self {
        Passage::new(PassageKind::Prompt, text.all().collect(), played_state)
    }

    fn statement(text: &'a Translated<Prose>, played_state: Option<&'a PlayedState>) -> Self {
        Passage::new(PassageKind::Statement, text.all().collect(), played_state)
    }

    /// The references to claims and sources, in all languages.
    fn references(&self) -> impl Iterator<Item = &Reference> {
        self.texts.iter().flat_map(|(_, prose)| &prose.text.references)
    }

    fn cites_claim(&self, id: &str) -> bool {
        self.texts.iter().any(|(_, prose)| prose.text.refers_to_claim(id))
    }
}

/// Passages that may cite the same claims.
struct Scope<'a> {
    claims: &'a Claims,
    passages: Vec<Passage<'a>>,
}

const NO_CLAIMS: &Claims = &Vec::new();

/// Checks each text, and that every claim and every source is cited somewhere.
pub(super) fn check_texts(checker: &mut Checker<'_>, playthrough: &Playthrough) {
    let mut cited_sources = BTreeSet::new();
    for Scope { claims, passages } in scopes(checker.lesson, playthrough) {
        for passage in &passages {
            check_passage(checker, passage, claims);
            let sources = passage.references().filter(|reference| reference.is_source);
            cited_sources.extend(sources.map(|source| source.id.clone()));
        }

        for (id, _) in claims {
            if !passages.iter().any(|passage| passage.cites_claim(id.get_ref())) {
                let message = UiText::plain("check.claim-unused")
                    .of_kind(ErrorKind::MissingPart)
                    .with("word", id.get_ref().clone());
                checker.report(&id.span(), message);
            }
        }
    }

    for CitedSource { id, .. } in &checker.lesson.sources {
        if !cited_sources.contains(id.get_ref()) {
            checker.report_inside(
                id,
                0,
                Diagnostic::about_word("check.source-unused", id.get_ref()).of_kind(ErrorKind::MissingPart),
            );
        }
    }
}

fn check_passage(checker: &mut Checker<'_>, passage: &Passage<'_>, claims: &Claims) {
    check_translations(checker, passage);
    for (language, prose) in &passage.texts {
        check_values(checker, prose, passage.facts);
        check_secret(checker, prose);
        for reference in &prose.text.references {
            check_reference(checker, prose, reference, claims);
        }
        check_unproved(checker, prose, *language, passage.kind, claims);
    }

    let Some(facts) = passage.facts else { return };
    for (id, expr) in claims {
        if passage.cites_claim(id.get_ref()) && checker.holds(expr, facts) == Some(false) {
            let message = UiText::plain("check.claim-false").with("word", id.get_ref().clone());
            checker.report_expr(expr, facts, message);
        }
    }
}

/// Reports what a text states without a proof, as far as its kind needs one.
fn check_unproved(
    checker: &mut Checker<'_>,
    prose: &Prose,
    language: Language,
    kind: PassageKind,
    claims: &Claims,
) {
    if matches!(kind, PassageKind::General | PassageKind::Title) {
        return;
    }

    let text = MaskedText::new(&prose.text);
    let mut findings = text.hard_coded_numbers(&checker.literals);
    findings.retain(|number| kind != PassageKind::Choice && !is_claimed(prose, number.offset, claims));
    findings.extend(text.color_mentions(language, &checker.literals));
    if kind == PassageKind::Statement {
        findings.extend(text.unproved_sentences());
    }

    for Finding { offset, message } in findings {
        checker.report_inside(&prose.source, offset, Diagnostic::new(message));
    }
}

/// Whether the number at this byte offset is inside a claim whose expression has the same number.
fn is_claimed(prose: &Prose, offset: usize, claims: &Claims) -> bool {
    let number = prose.text.source()[offset..].split(|ch: char| !ch.is_ascii_digit()).next();
    let references = &prose.text.references;
    let Some(reference) = references.iter().find(|reference| reference.byte_range.contains(&offset)) else {
        return false;
    };
    let Some((_, claim)) = claims.iter().find(|(id, _)| *id.get_ref() == reference.id) else { return false };

    let expression = claim.source.get_ref();
    numbers(expression).any(|range| Some(&expression[range]) == number)
}

/// Every text of the lesson, grouped by the claims that it may refer to.
fn scopes<'a>(lesson: &'a Lesson, playthrough: &'a Playthrough) -> Vec<Scope<'a>> {
    let mut scopes = vec![Scope {
        claims: NO_CLAIMS,
        passages: lesson_passages(lesson, playthrough.start_state.as_ref()),
    }];

    for (task_index, task) in lesson.tasks.iter().enumerate() {
        let played = playthrough.played_tasks.get(task_index);
        let mut passages = task_passages(task, played);
        let begin = played.map(|played| &played.start_state);
        passages.push(Passage::prompt(&task.full_argument, begin));
        if let Some(mission) = lesson.mission(task_index) {
            passages.extend(mission_passages(mission, begin));
        }
        scopes.push(Scope { claims: &task.claims, passages });

        for (beat_index, beat) in task.beats.iter().enumerate() {
            let end = played.and_then(|played| played.after_beats.get(beat_index));
            scopes.push(Scope {
                claims: &beat.claims,
                passages: vec![Passage::statement(&beat.explanation, end)],
            });
        }
    }

    for proof in &lesson.proof_searches {
        let start = playthrough.state_at(proof.start_point, lesson);
        scopes.push(Scope { claims: NO_CLAIMS, passages: vec![Passage::prompt(&proof.text, start)] });
    }
    scopes
}

/// The texts about the lesson as a whole.
fn lesson_passages<'a>(lesson: &'a Lesson, start: Option<&'a PlayedState>) -> Vec<Passage<'a>> {
    let mut passages = vec![Passage::title(&lesson.title, start), Passage::prompt(&lesson.objective, start)];
    if let Some(exam) = &lesson.exam {
        passages.push(Passage::general(&exam.question));
        passages.extend(exam.answer.iter().map(|sentence| Passage::general(&sentence.text)));
    }
    passages.push(Passage::general(&lesson.topic));
    if !lesson.takeaway_rule.is_empty() {
        passages.push(Passage::general(&lesson.takeaway_rule));
    }
    passages
}

/// The texts of a task, except for those of its beats.
fn task_passages<'a>(task: &'a Task, played: Option<&'a PlayedTask>) -> Vec<Passage<'a>> {
    let begin = played.map(|played| &played.start_state);
    let mut passages = vec![Passage::prompt(&task.text, begin)];
    passages.extend(
        task.options
            .iter()
            .map(|option| Passage::new(PassageKind::Choice, option.text.all().collect(), begin)),
    );
    for texts in by_position(&task.condition_texts).chain(by_position(&task.hints)) {
        passages.push(Passage::new(PassageKind::Prompt, texts, begin));
    }

    let end = played.filter(|played| played.has_all_beats_of(task)).map(PlayedTask::end_state);
    passages.extend(task.options.iter().map(|option| Passage::statement(&option.why_wrong, end)));
    passages.push(Passage::statement(&task.conclusion, end));
    passages
}

/// The title of a mission, and the texts of each goal.
fn mission_passages<'a>(mission: &'a Mission, begin: Option<&'a PlayedState>) -> Vec<Passage<'a>> {
    let mut passages = vec![Passage::title(&mission.title, begin)];
    for goal in &mission.goals {
        passages.push(Passage::prompt(&goal.text, begin));
        let reasons = goal.losing_conditions.iter().map(|miss| &miss.why).filter(|why| !why.is_empty());
        passages.extend(reasons.map(|why| Passage::prompt(why, begin)));
        passages
            .extend(by_position(&goal.hints).map(|texts| Passage::new(PassageKind::Prompt, texts, begin)));
    }
    passages
}

/// Regroups a list of texts for each language into the translations of the first text, those of the second, and so on.
fn by_position(lists: &Translated<Vec<Prose>>) -> impl Iterator<Item = Vec<(Language, &Prose)>> {
    let mut rows: Vec<Vec<_>> = Vec::new();
    for (language, list) in lists.all() {
        rows.resize(rows.len().max(list.len()), Vec::new());
        for (row, prose) in rows.iter_mut().zip(list) {
            row.push((language, prose));
        }
    }
    rows.into_iter()
}

/// Checks that a text exists in every language, with the same claims, sources and values.
fn check_translations(checker: &mut Checker<'_>, passage: &Passage<'_>) {
    let Some(((original_language, original), translations)) = passage.texts.split_first() else { return };
    for language in &checker.lesson.languages {
        if !passage.texts.iter().any(|(known, prose)| known == language && !prose.text.is_empty()) {
            let message = UiText::plain("check.no-language")
                .of_kind(ErrorKind::MissingTranslation)
                .with("language", language.code().to_string());
            checker.report(&original.source.span(), message);
        }
    }

    let original = Translation::new(*original_language, original);
    for (language, prose) in translations {
        compare_translations(checker, &original, &Translation::new(*language, prose));
    }
}

/// A text in one language, with the parts that every language must have.
struct Translation<'a> {
    language: Language,
    prose: &'a Prose,
    invariant_parts: Vec<String>,
}

impl<'a> Translation<'a> {
    fn new(language: Language, prose: &'a Prose) -> Translation<'a> {
        Translation { language, prose, invariant_parts: invariant_parts(prose) }
    }

    fn count(&self, part: &str) -> usize {
        self.invariant_parts.iter().filter(|known| *known == part).count()
    }
}

/// Reports each claim, source or value that occurs more often in one text than in the other.
fn compare_translations(checker: &mut Checker<'_>, original: &Translation<'_>, translated: &Translation<'_>) {
    let parts: BTreeSet<&String> =
        original.invariant_parts.iter().chain(&translated.invariant_parts).collect();
    for part in parts {
        let in_original = original.count(part);
        let in_translated = translated.count(part);
        if in_original == in_translated {
            continue;
        }

        // The error points at the text that has fewer.
        let lacking = if in_original < in_translated { original } else { translated };
        let message = UiText::plain("check.other")
            .of_kind(ErrorKind::MissingPart)
            .with("word", part.clone())
            .with("language", lacking.language.code().to_string())
            .with("most", in_original.max(in_translated))
            .with("count", in_original.min(in_translated));
        checker.report(&lacking.prose.source.span(), message);
    }
}

/// The parts of a text that must be the same in every language: claims, sources and values.
fn invariant_parts(prose: &Prose) -> Vec<String> {
    let mut parts = Vec::new();
    for reference in &prose.text.references {
        if reference.is_source {
            parts.push(format!("[[src:{}]]", reference.id));
        } else if reference.id != OK {
            parts.push(format!("[[{}|…]]", reference.id));
        }
    }

    for placeholder in &prose.text.placeholders {
        parts.push(match &placeholder.content {
            PlaceholderContent::ActionKey(name) => format!("key(\"{name}\")"),
            PlaceholderContent::SearchNumber(name) => name.clone(),
            PlaceholderContent::ClientTimeline { marks_valid_order: true } => "timeline('order')".into(),
            PlaceholderContent::ClientTimeline { marks_valid_order: false } => "timeline()".into(),
            PlaceholderContent::MessageLabel(key) => key.replace("message.", "label "),
            // The strings in an expression, such as the word that joins a list, depend on the language.
            PlaceholderContent::Value(compiled) => without_strings(compiled.text()),
        });
    }
    parts
}

/// An expression with each string literal replaced by `'…'`.
fn without_strings(expression: &str) -> String {
    let mut text = String::new();
    for (index, part) in expression.split(['\'', '"']).enumerate() {
        let is_quoted = index % 2 == 1;
        text += if is_quoted { "'…'" } else { part.trim() };
    }
    text
}

/// Checks that each value can be computed and that each named key and label exists.
fn check_values(checker: &mut Checker<'_>, prose: &Prose, facts: Option<&Facts>) {
    for placeholder in &prose.text.placeholders {
        if let Some(error) = placeholder_error(&placeholder.content, facts) {
            checker.report_inside(&prose.source, placeholder.byte_range.start, error);
        }
    }
}

fn placeholder_error(content: &PlaceholderContent, facts: Option<&Facts>) -> Option<Diagnostic> {
    match content {
        PlaceholderContent::ActionKey(name) if key_of_action(name).is_none() => {
            Some(Diagnostic::unknown_word("check.key", name, all_action_keys().map(|(name, _)| *name)))
        }
        PlaceholderContent::MessageLabel(key) if !labels().any(|known| known == *key) => {
            Some(unknown_label(key))
        }
        PlaceholderContent::Value(compiled) => value_error(compiled, facts),
        _ => None,
    }
}

/// The error in a value that is a constant, cannot be computed in this state, or is missing from a measurement.
fn value_error(compiled: &CompiledExpr, facts: Option<&Facts>) -> Option<Diagnostic> {
    if !depends_on_run(compiled) {
        return Some(Diagnostic::about_word("check.value-empty", compiled.text()));
    }
    match compiled.value(facts?) {
        Ok(value) if value == ABSENT_TEXT && compiled.names().contains("measured") => {
            Some(Diagnostic::about_word("check.measured", compiled.text()))
        }
        Ok(_) => None,
        Err(error) => Some(error),
    }
}

/// The error for a label that does not exist, with the labels of the same protocol.
fn unknown_label(key: &str) -> Diagnostic {
    let (prefix, name) = key.rsplit_once('.').unwrap_or_default();
    let siblings: Vec<String> = labels().filter(|label| label.starts_with(prefix)).collect();
    Diagnostic::unknown_word(
        "check.label",
        name,
        siblings.iter().filter_map(|label| label.rsplit('.').next()),
    )
}

/// The catalog keys of the message labels that have no parameters.
fn labels() -> impl Iterator<Item = String> {
    let entries = Language::En.catalog().all();
    entries
        .filter(|(key, template)| key.starts_with("message.") && !template.contains("{{"))
        .map(|(key, _)| key)
}

/// Checks that a text does not reveal the secret injected bug.
fn check_secret(checker: &mut Checker<'_>, prose: &Prose) {
    let setup = &checker.lesson.setup;
    if setup.config.hides_bugs
        && let Some(bug) = setup.injected_bugs.first()
        && let Some(at) = prose.text.source().find(bug.name)
    {
        checker.report_inside(&prose.source, at, Diagnostic::about_word("check.secret-told", bug.name));
    }
}

/// Checks that a claim or a source in a text exists.
fn check_reference(checker: &mut Checker<'_>, prose: &Prose, reference: &Reference, claims: &Claims) {
    let lesson = checker.lesson;
    let (key, known): (_, Vec<&str>) = if reference.is_source {
        ("check.source", lesson.sources.iter().map(|source| source.id.get_ref().as_str()).collect())
    } else {
        let ids = claims.iter().map(|(id, _)| id).chain(lesson.proof_searches.iter().map(|proof| &proof.id));
        ("check.claim", ids.map(|id| id.get_ref().as_str()).chain([OK]).collect())
    };
    if !known.contains(&reference.id.as_str()) {
        let mut error = Diagnostic::about_word(key, &reference.id);
        if !reference.is_source {
            error = error.of_kind(ErrorKind::MissingPart);
        }
        checker.report_inside(
            &prose.source,
            reference.byte_range.start,
            error.suggest_nearest(&reference.id, known),
        );
    }
}
