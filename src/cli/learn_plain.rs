//! `synod learn --plain`: a lesson as plain text, for screen readers, pipes and tests.
//!
//! A lesson is a sequence of pages. Where the terminal UI plays an animation, this prints its text and one line for each
//! node that has changed. On a terminal, synod waits for Enter after each page. From a file or a pipe, it reads only
//! answers and the learner's commands.
//!
//! The `Runner` plays the lesson, which consists of *tasks*. The pages of a task are its text or question, its
//! animations ([`Page::Animation`]), the learner's *turn* to type commands, and the answer. A task may quote an
//! *article*, the pseudocode of the protocol, and then shows which of its lines have run.

use super::report::{CommandResult, Failure, Output};
use super::script::LineReader;
use crate::i18n::MessageCatalog;
use crate::model::lookalike::fold_to_ascii;
use crate::model::{Event, Facts, UiText};
use crate::session::{CommandError, describe};
use crate::sim::script::resolve::command_of;
use crate::teaching::lesson::markup::{Block, plain_lines};
use crate::teaching::lesson::{Page, Runner, runner::ParagraphKind};
use crate::teaching::progress::store::ProgressStore;
use crate::util::text::{join, parse_number};

mod ending;
mod mission;

/// Tells the runner to finish a search before it returns, because printed text cannot be updated later.
const WAIT_FOR_RESULT: bool = true;

/// Prints a lesson from the runner's current page. `name` is its name on the command line.
pub fn run(
    mut runner: Runner,
    name: String,
    store: ProgressStore,
    catalog: &'static MessageCatalog,
) -> CommandResult {
    runner.key_of_action = command_for_key;
    if let Some(record) = store.lesson(&runner.lesson().record_name()) {
        runner.resume_missions(record);
    }

    let input = LineReader::open(None)?;
    let mut lesson = PlainLesson {
        runner,
        name,
        store,
        catalog,
        out: Output::new(),
        input,
        last_quote: None,
        notes: Vec::new(),
    };

    lesson.print_title();
    let result = lesson.run_to_end();
    lesson.out.flush();
    super::report::print_notices(lesson.store.retry_save(), catalog);

    result?;
    lesson.out.end()
}

/// The typed command that replaces a key.
fn command_for_key(name: &str) -> Option<String> {
    let word = match name {
        "step" | "enter" => "deliver",
        "down" | "up" => "FROM>TO",
        "node" => "n1 … n9",
        "time-out" => "fire",
        "links" => "cut",
        "lab" => "break",
        other => other,
    };
    Some(format!("`{word}`"))
}

/// A lesson in progress, with its input and output.
struct PlainLesson {
    runner: Runner,
    name: String,
    store: ProgressStore,
    catalog: &'static MessageCatalog,
    out: Output,
    input: LineReader,
    last_quote: Option<PrintedQuote>,
    /// The notes of the picture, such as its violations, as of the last page or move.
    notes: Vec<String>,
}

/// A part of the article that was printed, and which of its lines had been executed then.
struct PrintedQuote {
    name: &'static str,
    executed: Vec<usize>,
}

/// What follows a page.
#[derive(PartialEq, Eq)]
enum Flow {
    NextPage,
    /// The lesson is over, the learner has left, or the input has ended.
    Stop,
}

/// What asking for a hint has done to the learner's turn.
#[derive(PartialEq, Eq)]
enum Hint {
    KeepsTurn,
    ShowsSolution,
}

impl PlainLesson {
    fn print_title(&mut self) {
        self.out.line(self.runner.title());
        // The objective would give away a secret bug.
        if !self.runner.lesson().setup.config.hides_bugs {
            self.out.line(self.runner.objective());
        }
    }

    /// Prints one page after another, until the lesson or the input ends.
    fn run_to_end(&mut self) -> Result<(), Failure> {
        let mut current_task = None;
        while !self.out.is_closed() {
            self.save_progress();
            if self.offer_exam()? == Flow::Stop {
                break;
            }

            let position = self.runner.position();
            if current_task != Some(position.task) {
                current_task = Some(position.task);
                let values = [("task", (position.task + 1).into()), ("tasks", position.task_count.into())];
                self.out.line(format!("\n{}", self.catalog.fill("story.place", &values)));
            }
            self.print_page(position.page);

            let flow = match position.page {
                Page::End => return self.end_lesson(),
                Page::Text if !self.runner.answer_options().is_empty() => self.ask_question()?,
                Page::Exercise if self.runner.is_mission() => self.play_mission()?,
                Page::Exercise => self.play_turn()?,
                Page::Text | Page::Animation { .. } | Page::Answer | Page::Exam => self.wait_for_enter()?,
            };
            if flow == Flow::Stop {
                break;
            }

            if let Err(refusal) = self.runner.advance() {
                self.print_message(&refusal);
            }
        }
        Ok(())
    }

    /// On a terminal, leaves out the exam question unless the learner asks for it. A script has no line for that choice,
    /// and gets the question with its answer.
    fn offer_exam(&mut self) -> Result<Flow, Failure> {
        if self.runner.position().page != Page::Exam || !self.input.is_interactive {
            return Ok(Flow::NextPage);
        }

        self.print_message(&UiText::plain("learn.offer-exam"));
        let Some(line) = self.read_input()? else { return Ok(Flow::Stop) };
        if !["e", "exam"].contains(&fold_to_ascii(&line).trim()) {
            self.runner.leave_out_exam();
        }
        Ok(Flow::NextPage)
    }

    fn save_progress(&mut self) {
        let changes = self.runner.take_changes();
        if let Some(warning) = self.store.save_lesson(&self.runner.lesson().record_name(), changes) {
            self.print_message(&warning);
        }
    }

    /// Prints what is new on a page. A quoted article comes before a text, but after an animation.
    fn print_page(&mut self, page: Page) {
        // The text may cite the results of searches, so they are run first.
        self.runner.start_searches(WAIT_FOR_RESULT);
        if let Some(notice) = self.runner.notice_that_nodes_differ() {
            self.print_message(&notice);
        }

        if matches!(page, Page::Animation { .. }) {
            self.print_new_paragraphs(page);
            if let Some(before) = self.runner.facts_before() {
                self.print_changes(&before);
            }
            self.print_indented(self.runner.measurement_lines());
            self.print_article();
        } else {
            self.print_article();
            self.print_new_paragraphs(page);
            self.print_indented(plain_lines(&self.runner.full_argument()));
        }
        self.print_new_notes();

        for source in self.runner.sources() {
            let values = [("reference", String::from(source).into())];
            self.out.line(self.catalog.fill("learn.sources", &values));
        }
    }

    /// Prints the paragraphs of a page, except those that it repeats from the pages before it.
    fn print_new_paragraphs(&mut self, page: Page) {
        // The last page repeats the exam question above its answer.
        let repeated = usize::from(page == Page::End);
        for paragraph in self.runner.text().into_iter().skip(repeated) {
            let is_new = match paragraph.kind {
                ParagraphKind::Text => !matches!(page, Page::Animation { .. }),
                // The learner's answer first appears with the first animation of the task.
                ParagraphKind::GivenAnswer => page == Page::Animation { beat: 0 },
                // An animation repeats the captions of those before it.
                ParagraphKind::BeatExplanation { newest } => newest,
                // The explanation of a wrong answer, the conclusion, the result of a search, and a hint.
                ParagraphKind::WhyWrong
                | ParagraphKind::Conclusion
                | ParagraphKind::SearchResult
                | ParagraphKind::Hint => true,
            };
            if is_new {
                self.print_blocks(&paragraph.blocks);
            }
        }
    }

    /// Prints the part of the article for the task once, and then only its newly executed lines.
    fn print_article(&mut self) {
        let Some(quote) = self.runner.lesson().excerpt_of_task(self.runner.position().task) else { return };
        let excerpt = quote.excerpt;
        let lines: Vec<&str> = excerpt.lines(self.catalog.language).collect();
        let executed = self.runner.executed_excerpt_lines();
        let previous = self.last_quote.take();

        let is_new_excerpt = previous.as_ref().is_none_or(|previous| previous.name != excerpt.name);
        if is_new_excerpt {
            for line in lines.iter().filter(|line| !line.is_empty()) {
                self.out.line(format_args!("    {line}"));
            }
        }

        let has_run_other_lines = previous.is_none_or(|previous| previous.executed != executed);
        if has_run_other_lines && !executed.is_empty() {
            self.print_message(&UiText::plain("learn.ran"));
            for number in &executed {
                self.out.line(format_args!("    {}", lines[number - 1]));
            }
        }
        self.last_quote = Some(PrintedQuote { name: excerpt.name, executed });
    }

    /// Explains the steps that the learner has made since an earlier state.
    fn print_explanation(&mut self, before: &Facts) {
        let steps = self.runner.facts().step.saturating_sub(before.step);
        let Some(explanation) = self.runner.explain_moves(steps) else { return };
        if let Some(whole) = explanation.ever_shorter_texts(self.catalog).first() {
            self.out.line(whole);
        }
    }

    fn print_changes(&mut self, before: &Facts) {
        self.print_indented(self.runner.changed_node_lines(before));
    }

    fn print_new_notes(&mut self) {
        let printed = std::mem::replace(&mut self.notes, self.runner.note_lines());
        let new_notes = self.notes.iter().filter(|note| !printed.contains(note)).cloned().collect();
        self.print_indented(new_notes);
    }

    fn print_indented(&mut self, lines: Vec<String>) {
        for line in lines {
            self.out.line(format_args!("  {line}"));
        }
    }

    /// Lists the answers to a question, and reads lines until the learner chooses one.
    fn ask_question(&mut self) -> Result<Flow, Failure> {
        if let Some(note) = self.runner.unscored_guess_note() {
            self.out.line(format_args!("{note}"));
        }

        let options = self.runner.answer_options();
        for (index, option) in options.iter().enumerate() {
            self.out.line(format_args!("{}. {}", index + 1, plain_lines(option).join(" ")));
        }

        loop {
            self.print_message(&UiText::plain("learn.choose").with("count", options.len()));
            let Some(line) = self.read_input()? else { return Ok(Flow::Stop) };
            let Some(index) = parse_choice(&line) else { continue };

            let is_accepted = self.runner.choose(index);
            if is_accepted {
                return Ok(Flow::NextPage);
            }
        }
    }

    /// Lets the learner type commands until the task is solved or its solution is shown.
    fn play_turn(&mut self) -> Result<Flow, Failure> {
        for (aim, _) in self.runner.conditions_with_status() {
            self.out.line(format_args!("- {}", plain_lines(&aim).join(" ")));
        }
        self.print_event_count();
        self.print_message(&UiText::plain("learn.your-turn"));

        while self.is_task_open() {
            let Some(line) = self.read_input()? else { return Ok(Flow::Stop) };
            match fold_to_ascii(&line).trim() {
                "" => {}
                "?" | "help" => self.print_possible_commands(),
                "back" => self.go_back(Runner::undo),
                "undo" => self.go_back(Runner::undo_last_key_press),
                "phase" => self.report_moves(Runner::deliver_phase),
                "rewind" => self.start_over(),
                "hint" => {
                    let hint = self.give_hint();
                    if hint == Hint::ShowsSolution {
                        break;
                    }
                }
                command => self.report_moves(|runner| runner.run_command(command, &mut |_| {})),
            }
            self.save_progress();
        }
        Ok(Flow::NextPage)
    }

    /// Takes moves back, and prints what that has changed.
    fn go_back(&mut self, undo: fn(&mut Runner) -> bool) {
        let before = self.runner.facts();
        let has_undone = undo(&mut self.runner);
        if !has_undone {
            return self.print_message(&UiText::plain("notice.no-undo"));
        }

        self.runner.assess_moves(WAIT_FOR_RESULT);
        let undone = match before.step.checked_sub(self.runner.facts().step) {
            Some(count) => UiText::plain("exercise.undone").with("count", count),
            None => UiText::plain("exercise.undone-rewind"),
        };
        self.print_message(&undone);
        self.print_changes(&before);
        self.print_new_notes();
    }

    fn start_over(&mut self) {
        let before = self.runner.facts();
        self.runner.start_over();

        self.print_message(&UiText::plain("learn.rewound"));
        self.print_changes(&before);
        self.print_new_notes();
    }

    /// Prints the next hint. After the last one, prints the first page of the solution.
    fn give_hint(&mut self) -> Hint {
        // This reveals the next hint. If there is none left, it turns the page to the solution, if there is one.
        let has_revealed = self.runner.show_next_hint();
        if !has_revealed {
            self.print_message(&UiText::plain("learn.no-hint"));
            return Hint::KeepsTurn;
        }

        let page = self.runner.position().page;
        let has_turned_page = page != Page::Exercise;
        if has_turned_page {
            self.print_page(page);
            return Hint::ShowsSolution;
        }

        if let Some(hint) = self.runner.text().iter().find(|paragraph| paragraph.kind == ParagraphKind::Hint)
        {
            self.print_blocks(&hint.blocks);
        }
        Hint::KeepsTurn
    }

    /// Runs the learner's command, and prints its effects and whether it solved the task.
    fn report_moves(&mut self, command: impl FnOnce(&mut Runner) -> Result<(), CommandError>) {
        let before = self.runner.facts();
        let text = match command(&mut self.runner) {
            Ok(()) => {
                self.print_explanation(&before);
                self.print_changes(&before);
                self.print_new_notes();
                self.print_article();
                self.assess_outcome()
            }
            Err(stop) => describe::command_error(&stop, self.catalog),
        };
        self.out.line(text);

        if self.is_task_open() {
            self.print_event_count();
        }
    }

    /// Says how many events the learner has used, in a task that counts them.
    fn print_event_count(&mut self) {
        if let Some(event_count) = self.runner.event_score() {
            self.print_message(&event_count);
        }
    }

    /// Whether it is the learner's turn, and the goal is not reached yet.
    fn is_task_open(&self) -> bool {
        self.runner.learner_run().is_some_and(|turn| turn.attempt.solved_after_events.is_none())
    }

    /// Assesses the learner's moves, and says whether the task is solved, lost or still open.
    fn assess_outcome(&mut self) -> String {
        self.runner.assess_moves(WAIT_FOR_RESULT);
        let text = if let Some(events) =
            self.runner.learner_run().and_then(|turn| turn.attempt.solved_after_events)
        {
            UiText::plain("learn.act-done").with("count", events)
        } else if let Some(moves) = self.runner.moves_to_undo_loss() {
            let key =
                if self.runner.is_loss_unproved() { "way.notice-open-plain" } else { "way.notice-plain" };
            UiText::plain(key).with("statement", self.runner.describe_loss()).with("count", moves)
        } else {
            UiText::plain("learn.not-yet")
        };
        self.catalog.format(&text)
    }

    /// Lists the commands that are possible now.
    fn print_possible_commands(&mut self) {
        let Some(turn) = self.runner.learner_run() else { return };
        let cluster = turn.run.cluster();

        let mut lines = Vec::new();
        for event in cluster.enabled_events() {
            if matches!(event, Event::Deliver(_) | Event::Timeout(..) | Event::Crash(_) | Event::Restart(_)) {
                lines.push(command_of(&event, cluster));
            }
        }
        let task = self.runner.position().task;
        lines.retain(|line| self.runner.lesson().check_allowed(task, line).is_ok());
        self.print_message(&UiText::plain("learn.possible").with("lines", join(lines, ", ")));
    }

    /// On a terminal, waits until the learner has read the page.
    fn wait_for_enter(&mut self) -> Result<Flow, Failure> {
        if !self.input.is_interactive {
            return Ok(Flow::NextPage);
        }

        self.print_message(&UiText::plain("learn.go-on"));
        match self.read_input()? {
            Some(_) => Ok(Flow::NextPage),
            None => Ok(Flow::Stop),
        }
    }

    /// The next line of input. Returns `None` at its end, if the learner quits, or if nobody reads the output.
    fn read_input(&mut self) -> Result<Option<String>, Failure> {
        if self.input.is_interactive {
            self.out.write_escaped("> ");
        }
        self.out.flush();
        if self.out.is_closed() {
            return Ok(None);
        }

        let Some(line) = self.input.next_line()? else {
            let task = self.runner.progress_record().task;
            self.print_message(
                &UiText::plain("learn.input-ends").with("lesson", self.name.clone()).with("task", task),
            );
            return Ok(None);
        };
        let wants_to_quit = ["quit", "q"].contains(&fold_to_ascii(&line).trim());
        Ok(if wants_to_quit { None } else { Some(line) })
    }

    fn print_blocks(&mut self, blocks: &[Block]) {
        self.out.line(plain_lines(blocks).join("\n"));
    }

    fn print_message(&mut self, message: &UiText) {
        self.out.line(self.catalog.format(message));
    }
}

/// The index of the answer that a line such as `2` or `2.` chooses. The learner counts from 1.
fn parse_choice(line: &str) -> Option<usize> {
    let typed_number = parse_number(fold_to_ascii(line).trim().trim_end_matches('.'))?;
    Some(typed_number.checked_sub(1)? as usize)
}
