//! `synod practice --sheet`: an exam to print. The questions have no choices, and the solutions are in a
//! separate file.
//!
//! If possible, the last question is of another kind: it names a wrong answer, and asks for a run in which that answer
//! does harm.
//!
//! A *rule* is the subject of a kind of question. A question about one step of one node has a *case*, and its *given
//! state* is the table of the state that it starts from. The *key* is the part of the exam with the solutions. The
//! values in `context!` have the names that `sheet.html` uses.

use super::shares::Shares;
use crate::cli::page::{languages_starting_with, render};
use crate::diagram::overview;
use crate::explain::step::{StepDescriber, StepDescription, event};
use crate::i18n::{Language, MessageCatalog};
use crate::model::{Datum, Diagnostic, Event, Facts};
use crate::session::describe;
use crate::teaching::practice::{
    CasePool, Consequence, ExampleRun, GivenState, PracticeRule, Question, one_node_rule,
    other_case_with_harm,
};
use minijinja::{Value, context};
use siphasher::sip::SipHasher13;
use std::hash::Hasher;

const PAGE: &str = include_str!("../../../assets/templates/html/sheet.html");
/// How many questions are tried to find one with harm from a wrong answer, which the learner is asked to show.
const MAX_ATTEMPTS: usize = 6;
/// The number of questions about one node before each question about a whole cluster.
const NODE_QUESTIONS: usize = 2;
/// The width of a history's timeline, in characters.
const TIMELINE_WIDTH: usize = 72;
/// The number of colors in the page's style sheet.
const HUES: u64 = 4;

/// What the command line asks for.
pub struct ExamRequest<'a> {
    pub rules_by_topic: Vec<Vec<PracticeRule>>,
    /// The topics as they were given, to print the command that makes the same sheet.
    pub topics: &'a [&'a str],
    pub count: u64,
    pub seed: u64,
    pub title: Option<&'a str>,
}

/// A wrong answer, and a run that shows the harm that it does.
struct Harm {
    /// The index of the answer.
    answer: usize,
    example: Box<ExampleRun>,
}

/// A question on the sheet.
struct ExamQuestion {
    question: Question,
    /// Set if the student is asked to show the harm of a wrong answer, and not to give the right one.
    harm: Option<Harm>,
}

/// A part of a solution that earns points.
#[derive(Clone, Copy)]
struct Criterion {
    /// The catalog key of its name.
    key: &'static str,
    points: usize,
}

const ANSWER: Criterion = Criterion { key: "practice.sheet.for-answer", points: 1 };
const NEW_STATE: Criterion = Criterion { key: "practice.sheet.for-state", points: 1 };
const REASON: Criterion = Criterion { key: "practice.sheet.for-reason", points: 2 };
const HARMFUL_RUN: Criterion = Criterion { key: "practice.sheet.for-run", points: 4 };

impl ExamQuestion {
    /// What earns points in this question.
    ///
    /// A question that asks for a harmful run gives no points for the right answer. It names a wrong one, and even the
    /// hint that some answer is harmful would reveal that the cautious one is right.
    fn criteria(&self) -> &'static [Criterion] {
        if self.harm.is_some() {
            &[REASON, HARMFUL_RUN]
        } else if self.question.case().is_some() {
            &[ANSWER, NEW_STATE, REASON]
        } else {
            &[ANSWER, REASON]
        }
    }

    fn points(&self) -> usize {
        self.criteria().iter().map(|criterion| criterion.points).sum()
    }
}

/// Which part of an exam a file contains.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum ExamPart {
    Questions,
    AnswerKey,
}

/// An exam with its solutions, in every language.
pub struct Sheet {
    articles: Vec<Value>,
    pub fingerprint: String,
}

impl Sheet {
    /// Draws the questions at random. The language `first` is shown first, and sets the level of detail.
    pub fn new(exam: &ExamRequest<'_>, first: Language) -> Result<Sheet, Diagnostic> {
        let mut pool = CasePool::new(exam.seed, interleave(&exam.rules_by_topic.concat()));
        let mut shares = Shares::new(&exam.rules_by_topic, exam.count);
        let mut questions = Vec::new();
        for _ in 1..exam.count {
            pool.skip_to_rule(|rule| shares.has_room_for(rule));
            let question = pool.next_question()?;
            shares.add(question.rule().name);
            questions.push(ExamQuestion { question, harm: None });
        }
        questions.push(last_question(&mut pool, &shares)?);

        let languages = languages_starting_with(first).into_iter();
        let articles = languages.map(|language| article(exam, &questions, language)).collect();
        Ok(Sheet { articles, fingerprint: fingerprint(&questions) })
    }

    pub fn page(&self, part: ExamPart) -> String {
        render(PAGE, context! { articles => self.articles.clone(), is_key => part == ExamPart::AnswerKey })
    }
}

/// The values with which the template shows the exam in one language.
fn article(exam: &ExamRequest<'_>, questions: &[ExamQuestion], language: Language) -> Value {
    let catalog = language.catalog();
    let total: usize = questions.iter().map(ExamQuestion::points).sum();
    let edition = catalog.fill(
        "practice.sheet.edition",
        &[("version", env!("CARGO_PKG_VERSION").into()), ("fingerprint", fingerprint(questions).into())],
    );
    let questions: Vec<Value> = questions.iter().map(|question| render_question(question, catalog)).collect();
    context! {
        code => language.code(),
        title => exam.title.unwrap_or(catalog.get("practice.sheet.title")),
        language => catalog.get("page.language"),
        command => command_to_regenerate(exam, language),
        words => Value::from_pairs(catalog.all()),
        edition,
        total,
        questions,
    }
}

/// A short hash of the questions and their answers, by which a teacher matches a key to an exam.
fn fingerprint(questions: &[ExamQuestion]) -> String {
    let mut hasher = SipHasher13::new();
    for ExamQuestion { question, harm } in questions {
        let wrong_answer = harm.as_ref().map_or_default(|harm| harm.answer.to_string());
        hasher.write(format!("{} {wrong_answer}\n", question.stable_id()).as_bytes());
    }
    format!("{:08x}", hasher.finish() as u32)
}

/// The command that makes this sheet again. The exam must not show it.
pub fn command_to_regenerate(exam: &ExamRequest<'_>, language: Language) -> String {
    let ExamRequest { topics, count, seed, title, .. } = exam;
    let about = if topics.is_empty() { String::new() } else { format!(" --about {}", topics.join(",")) };
    let detail = if language.is_detailed() { "field" } else { "plain" };
    let title = title.map_or_default(|title| format!(" --title='{}'", title.replace('\'', r"'\''")));
    format!(
        "synod practice --sheet {count} --seed {seed}{about} --lang {} --words {detail}{title}",
        language.code()
    )
}

/// Spreads the rules about whole clusters among the others, so that a short exam has both kinds.
fn interleave(rules: &[PracticeRule]) -> Vec<PracticeRule> {
    let (node_rules, cluster_rules): (Vec<PracticeRule>, Vec<PracticeRule>) =
        rules.iter().partition(|candidate| one_node_rule(candidate.name).is_some());
    let mut cluster_rules = cluster_rules.into_iter();

    let mut mixed = Vec::new();
    for chunk in node_rules.chunks(NODE_QUESTIONS) {
        mixed.extend_from_slice(chunk);
        mixed.extend(cluster_rules.next());
    }
    mixed.extend(cluster_rules);
    mixed
}

/// A question in which a wrong answer does harm, if one can be found. Otherwise the next that fits the shares.
fn last_question(pool: &mut CasePool, shares: &Shares<'_>) -> Result<ExamQuestion, Diagnostic> {
    let mut harmless = Vec::new();
    for attempt in 1..=MAX_ATTEMPTS {
        // Until the last attempt, no rule is skipped, because a seed's later questions depend on the earlier draws.
        if attempt == MAX_ATTEMPTS && harmless.is_empty() {
            pool.skip_to_rule(|rule| shares.has_room_for(rule));
        }
        let question = pool.next_question()?;
        if !shares.has_room_for(question.rule().name) {
            continue;
        }

        if let Some(harm) = find_harm(&question) {
            return Ok(ExamQuestion { question, harm: Some(harm) });
        }
        harmless.push(question);
    }

    if let Some(variant) = harmless.iter().find_map(harmful_variant) {
        return Ok(variant);
    }
    Ok(ExamQuestion { question: harmless.swap_remove(0), harm: None })
}

/// The same question about another situation, in which one of its wrong answers does harm.
fn harmful_variant(question: &Question) -> Option<ExamQuestion> {
    let case = question.case()?;
    for index in 0..case.answers().count() {
        // The same answer may have another index in the other case.
        if let Some((other_case, Consequence::Harm(example))) = other_case_with_harm(case, index)
            && let Some(answer) = case.same_answer_index_in(&other_case, index)
        {
            let question = Question::AsOneNode(other_case.into());
            return Some(ExamQuestion { question, harm: Some(Harm { answer, example }) });
        }
    }
    None
}

/// The first answer to a question that does harm.
fn find_harm(question: &Question) -> Option<Harm> {
    let case = question.case()?;
    (0..case.answers().count()).find_map(|answer| match case.consequence_of_answer(answer) {
        Consequence::Harm(example) => Some(Harm { answer, example }),
        _ => None,
    })
}

fn answer_text(question: &Question, index: usize, catalog: &MessageCatalog) -> String {
    question.answers().nth(index).map_or_default(|answer| catalog.format(&answer))
}

/// The values with which the template shows a question and its solution.
fn render_question(exam_question: &ExamQuestion, catalog: &'static MessageCatalog) -> Value {
    let question = &exam_question.question;
    let harm = exam_question.harm.as_ref();

    let criteria = exam_question.criteria().iter();
    let criteria =
        criteria.map(|criterion| catalog.fill(criterion.key, &[("count", criterion.points.into())]));
    let marking = Datum::texts(criteria);

    let correct_index = question.correct_index();
    let given_state = question.given_state();
    let state_after = match question.case() {
        Some(case) if harm.is_none() => Some(case.persistent_state_after(catalog)),
        _ => None,
    };
    context! {
        protocol => catalog.get(&format!("protocol.{}", question.rule().protocol)),
        intro => catalog.format(&question.intro()),
        table => table(&given_state, catalog),
        timeline => given_state.client_timeline_lines(TIMELINE_WIDTH),
        message => question.message_text().map(|message| catalog.format(&message)),
        facts => question.extra_facts().iter().map(|fact| catalog.format(fact)).collect::<Vec<_>>(),
        asks => catalog.format(&question.question_text()),
        answer => answer_text(question, correct_index, catalog),
        after => state_after,
        why => question.explanation(catalog),
        remember => catalog.format(&question.takeaway()),
        points => catalog.fill("practice.sheet.points", &[("count", exam_question.points().into())]),
        marking => catalog.fill("practice.sheet.marking", &[("list", marking)]),
        wrong => harm.map(|harm| answer_text(question, harm.answer, catalog)),
        run => harm.map(|harm| render_run(&harm.example, catalog)),
    }
}

/// The table of the given state.
fn table(given_state: &GivenState, catalog: &MessageCatalog) -> Value {
    let mut rows = Vec::new();
    for (row, (name, texts)) in given_state.rows(catalog).into_iter().enumerate() {
        let mut cells = Vec::new();
        for (column, text) in texts.into_iter().enumerate() {
            cells.push(context! { text, class => color_class(given_state, row, column) });
        }
        rows.push(context! { name, cells });
    }
    context! { headings => given_state.headings(catalog), rows, legend => given_state.legend("✓", catalog) }
}

/// The class that colors a cell, if it holds a log entry. The columns of the log follow those of the other state.
fn color_class(given_state: &GivenState, row: usize, column: usize) -> Option<String> {
    let node = given_state.table.rows.get(row)?.id;
    let log_column = column.checked_sub(given_state.table.columns.len())?;
    let tile = given_state.table.grid.columns.get(log_column)?.tiles[node.index()].as_ref()?;

    // Hue 0 has a class of its own, and the others take turns.
    let hue = if tile.hue == 0 { 0 } else { 1 + (tile.hue - 1) % HUES };
    Some(format!("h{hue}"))
}

/// A run that goes wrong: the state of all nodes at its start, its steps, and the harm.
fn render_run(example: &ExampleRun, catalog: &'static MessageCatalog) -> Value {
    let history = example.session.history();
    let start = history.cluster_at(example.before_wrong_answer).facts();
    let mut reader = StepDescriber::new(history);

    let mut steps = Vec::new();
    for id in history.path(history.cursor()).into_iter().filter(|id| *id > example.before_wrong_answer) {
        let Some(description) = reader.describe(id) else { continue };

        // Switching a bug on and off is only the means by which the simulator makes the mistake.
        if !matches!(description.step.event, Event::InjectBug(_) | Event::FixBug(_)) {
            steps.push(describe_step(&description, steps.len(), &start, catalog));
        }
    }

    let harm_texts = example.sentences.iter();
    let harm = describe::join_sentences(harm_texts.map(|text| catalog.format(text)));
    context! { table => table(&start_of_run(&start), catalog), steps, harm }
}

/// The state of all nodes, without the columns that a reader does not need to follow a run.
fn start_of_run(facts: &Facts) -> GivenState {
    let has_leader = facts.newest_leader().is_some();

    let mut given_state = GivenState::of_table(overview::of(facts).table);
    given_state.table.columns.retain(|column| match column.id {
        "timeout" | "next" | "store" => false,
        "match" => has_leader,
        _ => true,
    });
    given_state.table.grid.columns.retain(|column| column.tiles.iter().any(Option::is_some));
    given_state
}

/// Describes a step of a run that begins in the state `start`. The first step is the mistake.
fn describe_step(
    description: &StepDescription,
    index: usize,
    start: &Facts,
    catalog: &'static MessageCatalog,
) -> String {
    let step = &description.step;

    // The run does not show an earlier message being sent, so it lists the message's fields.
    let was_in_flight = start.messages.iter().any(|flight| step.event == Event::Deliver(flight.message.id()));
    let event_catalog = if was_in_flight { catalog.language.with_detail(true).catalog() } else { catalog };
    let mut sentences = vec![event::describe_without_message_id(step, event_catalog)];

    let is_mistake = index == 0;
    if is_mistake {
        sentences.push(catalog.get("practice.sheet.mistake").into());
    } else {
        if was_in_flight {
            sentences.push(catalog.get("practice.sheet.in-flight").into());
        }
        sentences.extend(description.sentences_with_rules(catalog).into_iter().map(|(text, _)| text));
    }
    describe::join_sentences(sentences.into_iter())
}
