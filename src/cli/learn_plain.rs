//! `synod learn --plain`: a lesson as plain text, for screen readers, pipes and tests.
//!
//! Each beat prints its text and one line per changed node. On a terminal, synod waits after each page. From a file or
//! a pipe, it reads only answers and the learner's commands.

use super::play::LineReader;
use super::report::{CommandResult, Failure, Output};
use crate::i18n::MessageCatalog;
use crate::lesson::course::{self, Next, pages};
use crate::lesson::markup::{Block, plain};
use crate::lesson::{Page, Runner, playthrough, runner::ParagraphKind};
use crate::model::lookalike::fold;
use crate::model::text::{join, number};
use crate::model::{Event, Facts, UiText};
use crate::progress::store::ProgressStore;
use crate::session::describe;
use crate::sim::script::resolve::line_of;
use std::sync::Arc;

/// Prints a lesson from the runner's current page. `name` is its name on the command line.
pub fn run(
    mut runner: Runner,
    name: String,
    store: ProgressStore,
    catalog: &'static MessageCatalog,
) -> CommandResult {
    runner.keys = key;
    let (out, lines) = (Output::new(), LineReader::open(None)?);
    let mut printer = PlainLesson { runner, name, store, words: catalog, out, lines, told: None };
    printer.out.line(printer.runner.title());
    if !printer.runner.lesson().setup.config.secret {
        printer.out.line(printer.runner.objective());
    }
    printer.lesson()?;
    printer.out.end()
}

/// The typed command that replaces a key.
fn key(name: &str) -> Option<String> {
    let word = match name {
        "step" | "enter" => "deliver",
        "down" | "up" => "?",
        "node" => "n1 … n9",
        "time-out" => "fire",
        "links" => "cut",
        "lab" => "break",
        other => other,
    };
    Some(format!("`{word}`"))
}

struct PlainLesson {
    runner: Runner,
    name: String,
    store: ProgressStore,
    words: &'static MessageCatalog,
    out: Output,
    lines: LineReader,
    /// The part of the article that was printed last, and which of its lines had been executed.
    told: Option<(&'static str, Vec<usize>)>,
}

impl PlainLesson {
    fn lesson(&mut self) -> Result<(), Failure> {
        let mut task = None;
        while !self.out.is_closed() {
            let text = self.store.keep(&self.runner.lesson().record_name(), self.runner.record());
            self.note(text);
            let position = self.runner.position();
            if task.replace(position.task) != Some(position.task) {
                let values = [("task", (position.task + 1).into()), ("tasks", position.tasks.into())];
                self.out.line(format!("\n{}", self.words.fill("story.place", &values)));
            }
            self.page(position.page);
            let goes = match position.page {
                Page::End => false,
                Page::Text if !self.runner.options().is_empty() => self.ask()?,
                Page::Turn => self.act()?,
                _ => !self.lines.prompts || self.read_input(Some("learn.go-on"))?.is_some(),
            };
            if !goes {
                break;
            }
            let refused = self.runner.advance().err();
            self.note(refused);
        }
        Ok(())
    }

    fn page(&mut self, page: Page) {
        self.runner.prove(true);
        let is_animation = matches!(page, Page::Film(_));
        if !is_animation {
            self.article();
        }
        for paragraph in self.runner.text() {
            let is_new = match paragraph.part {
                ParagraphKind::Text => !is_animation,
                ParagraphKind::Answered => matches!(page, Page::Film(0)),
                ParagraphKind::Said { newest } => newest,
                ParagraphKind::Why | ParagraphKind::So | ParagraphKind::Proved | ParagraphKind::Hint => true,
            };
            if is_new {
                self.blocks(&paragraph.blocks);
            }
        }
        if is_animation {
            let before = self.runner.facts_before();
            if let Some(before) = before {
                self.changes(&before);
            }
            self.indented(self.runner.measured());
            self.article();
        }
        for source in self.runner.sources() {
            let values = [("reference", String::from(source).into())];
            self.out.line(self.words.fill("learn.sources", &values));
        }
        if page == Page::End {
            self.note(UiText::plain("learn.over"));
            self.what_follows();
        }
    }

    /// Prints the next lesson, the choice between two, or the closing page of the course.
    fn what_follows(&mut self) {
        let (page, lessons) = match self.runner.next {
            None => return,
            Some(Next::Lesson(card)) => (Vec::new(), vec![card]),
            Some(Next::Choice) => (pages::choice(self.words), course::choices().collect()),
            Some(Next::Closing) => (pages::closing(self.words), Vec::new()),
        };
        for item in page {
            self.blocks(&item.blocks);
        }
        for card in lessons {
            let (title, name) = (card.title(self.words.language), card.name.as_ref().unwrap_or(&card.id));
            self.note(
                UiText::plain("learn.next").with("title", String::from(title)).with("lesson", name.clone()),
            );
        }
    }

    /// Prints the part of the article for the task once, and then only its newly executed lines.
    fn article(&mut self) {
        let Some(quote) = self.runner.lesson().quote(self.runner.position().task) else { return };
        let (excerpt, ran) = (quote.excerpt, self.runner.executed_lines());
        let lines: Vec<&str> = excerpt.lines(self.words.language).collect();
        let description = self.told.replace((excerpt.name, ran.clone()));
        if description.as_ref().is_none_or(|(name, _)| *name != excerpt.name) {
            let lines = lines.iter().filter(|line| !line.is_empty());
            lines.for_each(|line| self.out.line(format_args!("    {line}")));
        }
        if !ran.is_empty() && description.is_none_or(|(_, known)| known != ran) {
            self.note(UiText::plain("learn.ran"));
            ran.iter().for_each(|line| self.out.line(format_args!("    {}", lines[line - 1])));
        }
    }

    fn changes(&mut self, before: &Arc<Facts>) {
        self.indented(self.runner.changes(before));
    }

    fn indented(&mut self, lines: Vec<String>) {
        lines.iter().for_each(|line| self.out.line(format_args!("  {line}")));
    }

    /// Returns false at the end of the input.
    fn ask(&mut self) -> Result<bool, Failure> {
        let options = self.runner.options();
        for (index, option) in options.iter().enumerate() {
            self.out.line(format_args!("{}. {}", index + 1, plain(option).join(" ")));
        }
        loop {
            self.note(UiText::plain("learn.choose").with("count", options.len()));
            let Some(line) = self.read_input(None)? else { return Ok(false) };
            let chosen =
                number(fold(&line).trim().trim_end_matches('.')).and_then(|number| number.checked_sub(1));
            if chosen.is_some_and(|option| self.runner.choose(option as usize)) {
                return Ok(true);
            }
        }
    }

    /// Lets the learner act until the task is solved or shown. Returns false if the learner leaves.
    fn act(&mut self) -> Result<bool, Failure> {
        for (aim, _) in self.runner.aims() {
            self.out.line(format_args!("- {}", plain(&aim).join(" ")));
        }
        self.note(UiText::plain("learn.your-turn"));
        while self.runner.turn().is_some_and(|turn| turn.attempt.reached.is_none()) {
            let Some(line) = self.read_input(None)? else { return Ok(false) };
            match fold(&line).trim() {
                "" => {}
                "?" | "help" => self.possible(),
                "back" => {
                    self.runner.undo();
                    self.runner.assess_moves(true);
                }
                "hint" => {
                    if !self.runner.hint() {
                        self.note(UiText::plain("learn.no-hint"));
                    } else if self.runner.position().page == Page::Turn {
                        let newest = self.runner.text().pop();
                        if let Some(hint) = newest {
                            self.blocks(&hint.blocks);
                        }
                    } else {
                        // The animation begins where the next page is printed.
                        self.page(self.runner.position().page);
                        return Ok(true);
                    }
                }
                line => self.line(line),
            }
        }
        Ok(true)
    }

    /// Runs the learner's command, and prints its effects and whether it solved the task.
    fn line(&mut self, line: &str) {
        let before = self.runner.facts();
        let text = match self.runner.act(line, &mut |_| {}) {
            Ok(()) => {
                self.changes(&before);
                self.article();
                self.outcome()
            }
            Err(stop) => describe::stop(&stop, self.words),
        };
        self.out.line(text);
        let is_open = self.runner.turn().is_some_and(|turn| turn.attempt.reached.is_none());
        let counted = self.runner.counted().filter(|_| is_open);
        self.note(counted);
    }

    /// Whether the task is solved, lost or still open.
    fn outcome(&mut self) -> String {
        self.runner.assess_moves(true);
        let text = if let Some(events) = self.runner.turn().and_then(|turn| turn.attempt.reached) {
            UiText::plain("learn.act-done").with("count", events)
        } else if let Some(moves) = self.runner.lost_moves() {
            UiText::plain("way.notice-plain")
                .with("statement", self.runner.loss_statement())
                .with("count", moves)
        } else {
            UiText::plain("learn.not-yet")
        };
        self.words.format(&text)
    }

    /// Lists the commands that are possible now.
    fn possible(&mut self) {
        let Some(turn) = self.runner.turn() else { return };
        let default = |event: &Event| {
            matches!(event, Event::Deliver(_) | Event::Fire(..) | Event::Crash(_) | Event::Restart(_))
        };
        let run = turn.run.present();
        let lines = run.enabled().into_iter().filter(default).map(|event| line_of(&event, run));
        let lines = lines.filter(|line| playthrough::allows(self.runner.task(), line).is_ok());
        self.note(UiText::plain("learn.possible").with("lines", join(lines, ", ")));
    }

    /// The next line of input. Returns `None` at its end, or if the learner leaves.
    fn read_input(&mut self, asks: Option<&'static str>) -> Result<Option<String>, Failure> {
        if self.lines.prompts {
            self.note(asks.map(UiText::plain));
            self.out.put("> ");
        }
        self.out.flush();
        let line = self.lines.next()?;
        if line.is_none() {
            let (lesson, task) = (self.name.clone(), self.runner.record().task);
            self.note(UiText::plain("learn.input-ends").with("lesson", lesson).with("task", task));
        }
        Ok(line.filter(|line| !["quit", "q"].contains(&fold(line).trim())))
    }

    fn blocks(&mut self, blocks: &[Block]) {
        self.out.line(plain(blocks).join("\n"));
    }

    fn note(&mut self, text: impl Into<Option<UiText>>) {
        if let Some(text) = text.into() {
            self.out.line(self.words.format(&text));
        }
    }
}
