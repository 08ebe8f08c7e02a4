//! The end of a plain lesson: its rule, its score, and what follows it in the course.

use super::{Flow, PlainLesson, command_for_key};
use crate::cli::report::Failure;
use crate::model::UiText;
use crate::model::lookalike::fold_to_ascii;
use crate::teaching::lesson::course::{self, NextInCourse, pages};
use crate::teaching::lesson::library::LessonCard;
use crate::teaching::lesson::sheet::SheetItem;
use crate::teaching::lesson::{Page, Runner};
use crate::teaching::progress::score::Score;

impl PlainLesson {
    pub(super) fn end_lesson(&mut self) -> Result<(), Failure> {
        if let Some(milestone) = self.store.progress().milestone(&self.runner.lesson().record_name()) {
            self.print_course_page(&milestone.learned_rules(self.runner.language));
            let position = milestone
                .completion_sentence(self.catalog)
                .unwrap_or_else(|| milestone.lessons_done_text(self.catalog));
            self.out.line(format!("\n{position}"));
        } else if !self.runner.lesson().takeaway_rule.is_empty() {
            let (heading, rule) = self.runner.closing_summary();
            self.out.line(format!("{heading}\n{rule}"));
        }

        self.print_message(&UiText::plain("learn.over"));
        let record = self.store.lesson(&self.runner.lesson().record_name());
        let score = record
            .map(|record| Score::of_answers(record, |task| self.runner.lesson().is_unscored_guess(task)));
        if let Some(score) = score.and_then(|score| score.text(self.catalog)) {
            self.print_message(&UiText::plain("course.your-score").with("score", score));
        }

        self.runner.next_in_course.map_or(Ok(()), |next| self.continue_with(next))
    }

    fn continue_with(&mut self, next: NextInCourse) -> Result<(), Failure> {
        match next {
            NextInCourse::Lesson(card) => self.print_link(card),
            // Practice needs a screen.
            NextInCourse::Cases(_) => {}
            NextInCourse::PartScore(part) => {
                if self.end_part(part)? == Flow::NextPage {
                    self.continue_with(self.store.progress().course().after_part(part))?;
                }
            }
            NextInCourse::PartChoice => {
                self.print_course_page(&pages::part_choice_page(self.catalog));
                course::first_lessons_of_later_parts().for_each(|card| self.print_link(card));
            }
            NextInCourse::ClosingPage => {
                let completion = self.store.progress().scores().completion_sentence(self.catalog);
                self.print_course_page(&pages::closing_page(completion, self.catalog));
                if let Some(sequel) = self.store.progress().course().pending_sequel {
                    self.print_link(sequel);
                }
            }
        }
        Ok(())
    }

    /// Prints the score of a part, and asks its missed questions for as long as the learner wants.
    fn end_part(&mut self, part: &str) -> Result<Flow, Failure> {
        loop {
            let scores = self.store.progress().scores();
            self.print_course_page(&scores.part_score_page(part, self.catalog));

            let missed = scores.total(Some(part)).missed_questions;
            if missed.is_empty() || !self.wants_retry(missed.len())? {
                return Ok(Flow::NextPage);
            }
            for (card, task) in missed {
                if self.retry(card, &task)? == Flow::Stop {
                    return Ok(Flow::Stop);
                }
            }
        }
    }

    /// Offers the missed questions. The lesson is over, so the end of the input simply declines.
    fn wants_retry(&mut self, count: usize) -> Result<bool, Failure> {
        self.print_message(&UiText::plain("course.retry-plain").with("count", count));
        self.out.flush();
        Ok(self.input.next_line()?.is_some_and(|line| fold_to_ascii(&line).trim() == "retry"))
    }

    /// Asks one question without the rest of its lesson, and prints the pages that answer it.
    fn retry(&mut self, card: &LessonCard, task_id: &str) -> Result<Flow, Failure> {
        self.runner =
            Runner::new(card.lesson(), self.catalog.language).map_err(|problem| problem.diagnostic)?;
        self.runner.key_of_action = command_for_key;
        self.runner.go_to(self.runner.lesson().task_index(task_id).unwrap_or_default());
        self.name.clone_from(&card.id);
        self.notes.clear();
        self.out.line("");
        self.print_message(&UiText::plain("course.retrying").with("title", self.runner.title()));

        // The question may refer to what has happened earlier in its lesson.
        let start = self.runner.playthrough().played_tasks[0].start_state.facts.clone();
        self.print_changes(&start);

        loop {
            let page = self.runner.position().page;
            self.print_page(page);
            let flow = if page == Page::Text { self.ask_question()? } else { self.wait_for_enter()? };
            if flow == Flow::Stop || page == Page::Answer || self.runner.advance().is_err() {
                return Ok(flow);
            }

            if let Some(warning) = self.store.save_standalone_task(&card.id, self.runner.take_changes()) {
                self.print_message(&warning);
            }
        }
    }

    fn print_course_page(&mut self, items: &[SheetItem]) {
        self.out.line("");
        for item in items {
            self.print_blocks(&item.blocks);
        }
    }

    /// Prints the title of a lesson, and the command that opens it.
    fn print_link(&mut self, card: &LessonCard) {
        let title = card.title(self.catalog.language).to_string();
        let name = card.command_line_name.as_ref().unwrap_or(&card.id);
        self.print_message(&UiText::plain("learn.next").with("title", title).with("lesson", name.clone()));
    }
}
