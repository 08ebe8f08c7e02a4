//! The text of a page as [items](SheetItem) for the screen: paragraphs, options and conditions, each with its
//! [role](TextRole).
//!
//! [`sheet`](crate::teaching::lesson::sheet) wraps the items into rows. Front ends that only print text use
//! [`Runner::text`] instead.

use super::{Page, ParagraphKind, Runner};
use crate::i18n::Language;
use crate::teaching::lesson::format::{AnswerOption, TaskKind};
use crate::teaching::lesson::markup::{Block, Span};
use crate::teaching::lesson::sheet::{Click, SheetItem, TextRole};

// Buttons look like options.
const SELECTED_BUTTON: TextRole = TextRole::OpenOption { is_selected: true };
const UNSELECTED_BUTTON: TextRole = TextRole::OpenOption { is_selected: false };

impl Runner {
    /// The items of the current page, in display order.
    pub fn page_items(&self) -> Vec<SheetItem> {
        let mut items = match self.page {
            Page::Text => self.task_items(),
            Page::Exercise if self.is_mission() => self.mission_items(),
            Page::Exercise => self.exercise_items(),
            Page::Animation { .. } if self.ends_with_answer_verdict() => self.answer_items(),
            Page::Animation { .. } => self.beat_items(),
            Page::Answer => self.answer_items(),
            Page::Exam => self.exam_items(),
            Page::End => return self.end_items(),
        };
        for result in self.search_results() {
            items.push(SheetItem::new(TextRole::Explanation, result));
        }
        items
    }

    /// The task's text, and the possible answers if it is a question.
    fn task_items(&self) -> Vec<SheetItem> {
        let TaskText { introduction, main } = self.task_text();
        let is_question = self.task().kind == TaskKind::Predict && main.len() == 1;
        let role = if is_question { TextRole::Important } else { TextRole::Explanation };
        let mut items = vec![SheetItem::new(TextRole::Explanation, introduction), SheetItem::new(role, main)];

        for (index, option) in self.answer_options().into_iter().enumerate() {
            let is_selected = self.chosen_option() == Some(index);
            let item = SheetItem::new(TextRole::OpenOption { is_selected }, option);
            items.push(item.with_key(option_key(index), Click::ChooseOption { index }));
        }
        items
    }

    /// On the page that asks for a guess, the note that it is not scored. It is not among the
    /// [items](Runner::page_items), because an exported page keeps no score.
    pub(crate) fn unscored_guess_note(&self) -> Option<&str> {
        let is_guess = self.page == Page::Text && self.lesson.is_unscored_guess(self.task().id.get_ref());
        is_guess.then(|| self.language.catalog().get("story.guess"))
    }

    /// The instructions of an exercise, the conditions to reach, the number of moves, the newest hint and the result.
    fn exercise_items(&self) -> Vec<SheetItem> {
        let mut items = self.task_items();
        items.extend(self.condition_items());
        if let Some(event_count) = self.event_score() {
            items.push(SheetItem::plain(TextRole::EarlierText, self.language.catalog().format(&event_count)));
        }
        if let Some(hint) = self.newest_hint() {
            items.push(SheetItem::new(TextRole::Hint, hint).with_key("?", Click::None));
        }
        items.extend(self.result_item());
        items
    }

    /// Says that the exercise is solved, or that it is lost.
    fn result_item(&self) -> Option<SheetItem> {
        if self.is_solved() && !self.is_measuring_layout {
            let text = self.language.catalog().get("story.solved");
            return Some(SheetItem::plain(TextRole::CorrectOption, text).with_key("-", Click::None));
        }
        self.loss_notice().map(|notice| SheetItem::new(TextRole::Conclusion, notice))
    }

    /// The title and the goals of a mission. A hint, or the notice of an autoplayed win, takes the place of its
    /// introduction.
    fn mission_items(&self) -> Vec<SheetItem> {
        let mut items =
            vec![SheetItem::plain(TextRole::Important, self.mission_heading().unwrap_or_default())];
        items.push(match self.newest_hint() {
            _ if self.is_won_without_credit() => {
                SheetItem::new(TextRole::Conclusion, self.played_win_notice())
            }
            Some(hint) => SheetItem::new(TextRole::Hint, hint).with_key("?", Click::None),
            None => SheetItem::new(TextRole::Explanation, self.fill(&self.task().text, self.initial_facts())),
        });
        items.extend(self.condition_items());
        items
    }

    fn condition_items(&self) -> Vec<SheetItem> {
        let mut items = Vec::new();
        for (index, (mut condition, is_met)) in self.conditions_with_status().into_iter().enumerate() {
            if !is_met
                && let Some(reason) = self.why_not_counted(index)
                && let Some(last) = condition.last_mut()
            {
                last.spans.push(Span::plain(format!(" {}", self.language.catalog().get(reason))));
            }

            // A solution may break a condition for a while, so it is marked only once the exercise is lost.
            let is_broken = !is_met && self.moves_to_undo_loss().is_some() && self.held_at_start(index);
            let role =
                if is_broken { TextRole::ConditionNoLongerMet } else { TextRole::Condition { is_met } };
            items.push(SheetItem::new(role, condition).with_key("-", Click::None));
        }
        items
    }

    /// If a condition holds in a spoiled run, the catalog key of the reason why that does not count.
    fn why_not_counted(&self, condition: usize) -> Option<&'static str> {
        let turn = self.learner_run().filter(|turn| turn.attempt.is_lost)?;
        let condition = self.task().win_conditions.get(condition).filter(|it| it.is_true(&turn.facts()))?;
        let came_with_mistake = turn.attempt.is_met_by_spoiling_move(condition);
        Some(if came_with_mistake { "exercise.wrong-way" } else { "exercise.too-late" })
    }

    fn held_at_start(&self, condition: usize) -> bool {
        self.task()
            .win_conditions
            .get(condition)
            .is_some_and(|condition| condition.is_true(self.initial_facts()))
    }

    /// A reminder of the task and of the learner's answer, while a beat plays.
    fn beat_items(&self) -> Vec<SheetItem> {
        let answer = self.answer_statement().unwrap_or_default();
        vec![
            SheetItem::new(TextRole::EarlierText, self.task_text().main),
            SheetItem::new(TextRole::EarlierText, answer),
        ]
    }

    /// The question with its marked options, why the learner's answer is wrong, and the conclusion. Below a caption,
    /// only the chosen and the correct option are repeated.
    fn answer_items(&self) -> Vec<SheetItem> {
        let task = self.task();
        let mut items = Vec::new();
        if task.kind == TaskKind::Predict && !self.ends_with_answer_verdict() {
            items.push(SheetItem::new(TextRole::Explanation, self.task_text().main));
        }
        for (index, option) in task.options.iter().enumerate() {
            items.push(self.marked_option(index, option));
        }
        if self.ends_with_answer_verdict() {
            items.retain(|item| item.role != TextRole::OtherOption);
        }

        if let Some(chosen) = self.chosen_option()
            && self.correct_option() != Some(chosen)
        {
            items.push(SheetItem::new(TextRole::Explanation, self.why_wrong(chosen)));
        }

        for paragraph in self.outcome() {
            let is_conclusion = paragraph.kind == ParagraphKind::Conclusion;
            let role = if is_conclusion { TextRole::Conclusion } else { TextRole::Explanation };
            items.push(SheetItem::new(role, paragraph.blocks));
        }
        items
    }

    /// An option after the learner has answered. It begins with a label if it is the chosen or the correct one.
    fn marked_option(&self, index: usize, option: &AnswerOption) -> SheetItem {
        let is_chosen = self.chosen_option() == Some(index);
        let is_correct = self.correct_option() == Some(index);
        let (role, label_key) = match (is_chosen, is_correct) {
            (true, true) => (TextRole::Answer { is_correct }, Some("diagram.mine-right")),
            (true, false) => (TextRole::Answer { is_correct }, Some("diagram.mine")),
            (false, true) => (TextRole::CorrectOption, Some("diagram.right")),
            (false, false) => (TextRole::OtherOption, None),
        };

        let mut blocks = self.fill(&option.text, self.initial_facts());
        if let Some(key) = label_key
            && let Some(first_block) = blocks.first_mut()
        {
            first_block.spans.insert(0, self.option_label(key));
        }
        SheetItem::new(role, blocks).with_key(option_key(index), Click::None)
    }

    /// The label with this catalog key, followed by a space except in Chinese.
    fn option_label(&self, key: &str) -> Span {
        let label = self.language.catalog().get(key).trim_end();
        let is_chinese = self.language.base() == Language::Zh;
        if is_chinese { Span::plain(label) } else { Span::plain(format!("{label} ")) }
    }

    /// The exam question, or its answer. The question is about the correct protocol, which the picture may not show.
    fn exam_items(&self) -> Vec<SheetItem> {
        let mut items = Vec::new();
        if self.page == Page::Exam && self.draws_nodes() && !self.facts().injected_bugs.is_empty() {
            items.push(SheetItem::plain(
                TextRole::EarlierText,
                self.language.catalog().get("exam.broken-run"),
            ));
        }
        items.extend(self.exam_text().into_iter().map(|(role, blocks)| SheetItem::new(role, blocks)));
        items
    }

    /// The answer to the exam question, or else the lesson's summary, and the buttons to continue and to leave.
    fn end_items(&self) -> Vec<SheetItem> {
        let catalog = self.language.catalog();
        let mut items = self.exam_items();
        if items.is_empty() {
            let (heading, summary) = self.closing_summary();
            items.push(SheetItem::with_role_marker(
                TextRole::CorrectOption,
                catalog.get("course.lesson-done"),
            ));
            items.push(SheetItem::plain(TextRole::EarlierText, heading));
            items.push(SheetItem::plain(TextRole::Conclusion, summary));
        }

        if let Some(next) = self.next_in_course {
            if let Some(question) = self.teaser_for_next_lesson() {
                items.push(SheetItem::plain(TextRole::Important, question));
            }
            let next_button = SheetItem::plain(SELECTED_BUTTON, next.button_text(catalog));
            items.push(next_button.with_key("space", Click::NextLesson));
        }

        items.extend(self.exit_buttons());
        items
    }

    /// The buttons of the last page that do not lead on in the course.
    pub(crate) fn exit_buttons(&self) -> Vec<SheetItem> {
        let catalog = self.language.catalog();
        let mut items = Vec::new();
        if self.offers_exam() {
            let exam_button = SheetItem::plain(UNSELECTED_BUTTON, catalog.get("story.try-exam"));
            items.push(exam_button.with_key("e", Click::OpenExam));
        }

        let leave_button = SheetItem::plain(UNSELECTED_BUTTON, catalog.get("diagram.enough"));
        items.push(leave_button.with_key("esc", Click::LeaveLesson));
        items
    }

    /// The text that precedes the current beat.
    pub fn previous_text(&self) -> Vec<Block> {
        let Page::Animation { beat } = self.page else { return Vec::new() };
        if beat > 0 {
            return self.beat_text(beat - 1);
        }

        let blocks = self.fill(&self.task().text, self.initial_facts());
        if self.task().kind == TaskKind::Read { blocks } else { TaskText::split(blocks).main }
    }

    /// The text of the task. Only a question or an exercise has an introduction.
    fn task_text(&self) -> TaskText {
        let blocks = self.fill(&self.task().text, self.initial_facts());
        if self.task().kind == TaskKind::Predict || self.page == Page::Exercise {
            TaskText::split(blocks)
        } else {
            TaskText::without_introduction(blocks)
        }
    }
}

/// The key that selects the option with this index: 1 for the first.
fn option_key(index: usize) -> String {
    (index + 1).to_string()
}

/// The text of a task, in two parts.
struct TaskText {
    introduction: Vec<Block>,
    /// The question, or the whole text if it does not end with one.
    main: Vec<Block>,
}

impl TaskText {
    fn without_introduction(main: Vec<Block>) -> TaskText {
        TaskText { introduction: Vec::new(), main }
    }

    /// If the last paragraph ends with a question, the paragraphs before it become the introduction.
    fn split(mut blocks: Vec<Block>) -> TaskText {
        let last_span = blocks.last().and_then(|block| block.spans.last());
        let ends_with_question = last_span.is_some_and(|span| span.text.trim_end().ends_with(['?', '？']));
        if !ends_with_question {
            return TaskText::without_introduction(blocks);
        }

        let main = blocks.split_off(blocks.len() - 1);
        TaskText { introduction: blocks, main }
    }
}
