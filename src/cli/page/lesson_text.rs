//! The text of a lesson's current page, as the values that `page.html` needs.
//!
//! A lesson has pages for a text or question, for each animation ([`Page::Animation`]), for the learner's turn, for the
//! answer, and for the closing exam question. Each paragraph has a `TextRole`, which becomes one of the template's
//! classes:
//!
//! | Class | Paragraph |
//! |---|---|
//! | `say` | The main text |
//! | `tell` | An explanation |
//! | `was` | Text that is repeated from an earlier page |
//! | `keep` | The conclusion |
//! | `aim` | A condition that the learner must reach |
//! | `options`, `answers` | The options of a question, before and after it is answered |

use crate::teaching::lesson::format::TaskKind;
use crate::teaching::lesson::{Page, Runner, markup::Block, sheet::TextRole};
use minijinja::value::Serde;
use minijinja::{Value, context};

/// What the text of a step needs to know beyond the lesson.
#[derive(Default)]
pub struct StepInfo<'a> {
    /// The command that opens the task in a terminal.
    pub terminal_command: &'a str,
    /// Whether the reader can solve the task on the page.
    pub is_playable: bool,
    /// Whether the animation begins at an earlier moment of the run.
    pub begins_with_rewind: bool,
    /// Whether the step will be read on paper.
    pub is_handout: bool,
}

/// A paragraph after the class by which the template styles it. The template unpacks it as a pair.
type Paragraph = (&'static str, Vec<Block>);

/// The text beside the diagram, and the part of the article for the task.
pub fn page_text(runner: &Runner, info: &StepInfo<'_>) -> Value {
    let page = runner.position().page;

    // The template puts the command back between these pieces, formatted as code.
    let key = if runner.task().beats.is_empty() {
        "page.turn-without-solution"
    } else if info.is_handout {
        "page.turn-on-paper"
    } else if info.is_playable {
        "page.own"
    } else {
        "page.turn"
    };
    let instructions =
        runner.language.catalog().fill(key, &[("command", info.terminal_command.to_string().into())]);
    let around_command: Vec<&str> = instructions.split(info.terminal_command).collect();

    let paragraphs = if page == Page::End { exam_paragraphs(runner) } else { paragraphs(runner) };
    let ends_without_exam = page == Page::End && runner.lesson().exam.is_none();
    let (ending_heading, ending) = runner.closing_summary();

    // The names on the left are those of the template.
    context! {
        said => Serde(paragraphs),
        is_back => info.begins_with_rewind,
        is_turn => page == Page::Exercise,
        is_own => info.is_playable,
        is_mission => runner.is_mission(),
        // The lesson continues from the answer, so whatever follows a question may give it away.
        ends_sheet => info.is_handout && page == Page::Text && runner.task().kind == TaskKind::Predict,
        is_end => ends_without_exam,
        command => info.terminal_command,
        article => Serde(quoted_article(runner)),
        ending_heading,
        ending => Serde(ending),
        options => Serde(runner.answer_options()),
        answers => if page == Page::Answer { answers(runner) } else { Vec::new() },
        sources => Serde(runner.sources()),
        proof => Serde(runner.full_argument()),
        hints => Serde(runner.every_hint()),
        way => Serde(around_command),
        lines => if info.is_handout { solution_commands(runner) } else { Vec::new() },
    }
}

/// The commands of the current page, if it shows a part of a solution. A handout has no picture of them.
fn solution_commands(runner: &Runner) -> Vec<String> {
    let task = runner.task();
    match runner.position().page {
        Page::Animation { beat } if task.kind == TaskKind::Exercise => {
            task.beats[beat].commands.iter().map(|command| command.source.get_ref().clone()).collect()
        }
        _ => Vec::new(),
    }
}

/// The paragraphs of any page but the last.
fn paragraphs(runner: &Runner) -> Vec<Paragraph> {
    let page = runner.position().page;

    let mut paragraphs: Vec<Paragraph> = Vec::new();
    for mut item in runner.page_items() {
        // The keys of the terminal do not work on a page. A mission keeps them, because it is played in the lab.
        if page == Page::Exercise && !runner.is_mission() {
            item.blocks.retain(|block| !mentions_key(block));
        }
        let Some(class) = class_of(item.role, &item.blocks, runner) else { continue };

        // The template prints all options of a question where it finds the first one.
        let is_option = item.role.is_option();
        let continues_options =
            is_option && paragraphs.last().is_some_and(|(previous, _)| *previous == class);
        if !continues_options {
            paragraphs.push((class, item.blocks));
        }
    }

    if matches!(page, Page::Animation { .. }) {
        paragraphs.push(("say", runner.caption()));
    }
    paragraphs
}

/// Whether a block names a key of the keyboard.
fn mentions_key(block: &Block) -> bool {
    block.spans.iter().any(|span| span.style.is_key_name && !span.style.is_placeholder_value)
}

/// The class of a paragraph, or `None` if it is left out.
fn class_of(role: TextRole, blocks: &[Block], runner: &Runner) -> Option<&'static str> {
    let page = runner.position().page;

    // Beside an animation, earlier text is repeated only if it is a question.
    let hides_earlier_text =
        matches!(page, Page::Animation { .. }) && runner.task().kind != TaskKind::Predict;

    match role {
        // The options of a question.
        TextRole::OpenOption { .. }
        | TextRole::Answer { .. }
        | TextRole::CorrectOption
        | TextRole::OtherOption => Some(if page == Page::Text { "options" } else { "answers" }),
        TextRole::Condition { .. } | TextRole::ConditionNoLongerMet | TextRole::NewRule => Some("aim"),
        // Hints are passed to the template separately, and the list of deliverable messages is for the terminal.
        TextRole::Hint | TextRole::Message { .. } => None,
        TextRole::EarlierText if hides_earlier_text => None,
        TextRole::Important | TextRole::Explanation | TextRole::EarlierText | TextRole::Conclusion
            if blocks.is_empty() =>
        {
            None
        }
        TextRole::Important => Some("say"),
        TextRole::Explanation => Some("tell"),
        TextRole::EarlierText => Some("was"),
        TextRole::Conclusion => Some("keep"),
    }
}

/// The paragraphs of the last page: the exam question and its model answer.
fn exam_paragraphs(runner: &Runner) -> Vec<Paragraph> {
    let paragraphs = runner.exam_text().into_iter().map(|(role, blocks)| match role {
        TextRole::EarlierText => ("was", blocks),
        TextRole::Explanation => ("tell", blocks),
        _ => ("say", blocks),
    });
    paragraphs.collect()
}

/// Each possible answer to the current question, and why it is right or wrong.
fn answers(runner: &Runner) -> Vec<Value> {
    let played_task = &runner.playthrough().played_tasks[runner.position().task];
    let correct = played_task.correct_option(runner.task());

    let mut answers = Vec::new();
    for (index, option) in runner.task().options.iter().enumerate() {
        let text = runner.fill(&option.text, &played_task.start_state.facts);
        let why = runner.fill(&option.why_wrong, &played_task.end_state().facts);
        answers.push(context! { is_right => correct == Some(index), text => Serde(text), why => Serde(why) });
    }
    answers
}

/// The lines that the task quotes from an article, each with whether it was executed.
fn quoted_article(runner: &Runner) -> Option<Vec<(&str, bool)>> {
    let quote = runner.lesson().excerpt_of_task(runner.position().task)?;
    let executed = runner.executed_excerpt_lines();
    let lines = quote.excerpt.lines(runner.language).zip(1..).filter(|(line, _)| !line.trim().is_empty());
    Some(lines.map(|(line, number)| (line, executed.contains(&number))).collect())
}
