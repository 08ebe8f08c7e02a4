//! The text of the practice screen: the question with its answers, the feedback on an answer, and the final result.
//!
//! A *case* is one question about what a node should do with a message. There are three games: a *round* of questions
//! with feedback, a *night shift*, in which the learner answers for one node until a mistake does harm, and *sabotage*,
//! in which the learner looks for the harmful answer. Each text is a [`SheetItem`], whose [`TextRole`] decides its style.

use super::{Mistake, Phase, Practice, PracticeMode};
use crate::explain::inspect::fields_line;
use crate::i18n::MessageCatalog;
use crate::model::{Datum, NodeSet};
use crate::session::describe;
use crate::teaching::lesson::course::NextInCourse;
use crate::teaching::lesson::sheet::{Click, SheetItem, TextRole};
use crate::teaching::practice::{
    Consequence, NightShift, PracticeCase, PracticeRound, SABOTAGE_CASES, Sabotage, WrongAnswerOutcome,
};

/// The tone of the learner's answer if it is wrong.
const WRONG_ANSWER: TextRole = TextRole::Answer { is_correct: false };

/// A sentence that stands out, such as a question or a result.
fn emphasized(text: impl Into<String>) -> SheetItem {
    SheetItem::plain(TextRole::Important, text)
}

/// Ordinary text.
fn explanation(text: impl Into<String>) -> SheetItem {
    SheetItem::plain(TextRole::Explanation, text)
}

/// The sentence to remember.
fn conclusion(text: impl Into<String>) -> SheetItem {
    SheetItem::plain(TextRole::Conclusion, text)
}

/// The fields of the message that a case is about, if it is about one.
fn message_fields(case: &PracticeCase, catalog: &MessageCatalog) -> Option<SheetItem> {
    let receiver = NodeSet::from_iter([case.learner_node()]);
    let profile = case.run_before().cluster().profile();
    Some(explanation(fields_line(&**case.message()?, receiver, profile, catalog)))
}

impl Practice {
    /// All text beside the nodes.
    pub fn items(&self, catalog: &MessageCatalog) -> Vec<SheetItem> {
        if self.is_over() {
            return self.summary(catalog);
        }
        let mut items = self.question(catalog);
        items.extend(self.feedback(catalog));
        items
    }

    /// The question with its answers. Its height stays the same after an answer.
    pub fn question(&self, catalog: &MessageCatalog) -> Vec<SheetItem> {
        if let Some(mistake) = self.mistake()
            && let Some(other_case) = mistake.other_case()
        {
            return other_case_question(other_case, mistake, catalog);
        }

        let case = self.current_question();
        let mut items = Vec::new();
        if self.shows_message_fields {
            items.extend(case.case().and_then(|case| message_fields(case, catalog)));
        }
        for fact in case.extra_facts() {
            items.push(explanation(catalog.format(&fact)));
        }

        items.push(emphasized(catalog.format(&case.question_text())));
        if matches!(self.mode, PracticeMode::Sabotage(_)) {
            items.push(emphasized(catalog.get("saboteur.asks")));
        }

        for (index, answer) in case.answers().enumerate() {
            items.push(self.answer_item(index, catalog.format(&answer)));
        }
        items
    }

    /// The feedback on the answer.
    pub fn feedback(&self, catalog: &MessageCatalog) -> Vec<SheetItem> {
        let mut items = match &self.phase {
            Phase::WrongClusterAnswer => {
                let takeaway = catalog.format(&self.current_question().takeaway());
                vec![self.verdict(catalog), conclusion(takeaway)]
            }
            // The animation appears when it is ready.
            Phase::Correct | Phase::FindingConsequence(_) => vec![self.verdict(catalog)],
            Phase::HarmlessMistake(aftermath) => {
                vec![self.verdict(catalog), harmless_feedback(aftermath, catalog)]
            }
            Phase::ShowingConsequence(mistake) => self.mistake_feedback(mistake, catalog),
            Phase::Asking | Phase::RunningNightShift(_) | Phase::FindingCase(_) | Phase::End => {
                return Vec::new();
            }
        };
        items.extend(self.rule_items(catalog));
        items
    }

    /// After a wrong answer, what its rule protects, and the link to the rule's lesson.
    fn rule_items(&self, catalog: &MessageCatalog) -> Vec<SheetItem> {
        let Some(rule) = self.missed_rule() else { return Vec::new() };
        let mut items = vec![conclusion(catalog.get(&format!("practice.purpose.{}", rule.name)))];

        if let Some(card) = self.related_lesson() {
            let title = card.title(catalog.language).to_string();
            let link = catalog.fill("article.lesson", &[("title", title.into())]);
            items.push(
                SheetItem::plain(TextRole::OpenOption { is_selected: false }, link)
                    .with_key("l", Click::OpenNamedLesson),
            );
        }
        items
    }

    /// Says whether the answer was right, and why. The marks beside the answers alone are easy to miss.
    fn verdict(&self, catalog: &MessageCatalog) -> SheetItem {
        let case = self.current_question();
        let correct_index = case.correct_index();
        let key = if self.selected_answer == Some(correct_index) { "round.correct" } else { "round.wrong" };
        explanation(catalog.fill(key, &[("why", case.explanation(catalog).into())]))
    }

    /// The text beside the animation of a mistake.
    fn mistake_feedback(&self, mistake: &Mistake, catalog: &MessageCatalog) -> Vec<SheetItem> {
        let mut items = Vec::new();
        if let PracticeMode::Sabotage(game) = &self.mode
            && let Some(selected) = self.selected_answer
        {
            items.push(explanation(sabotage_feedback(game, selected, catalog)));
        } else if mistake.other_case().is_none() {
            items.push(self.verdict(catalog));
        }

        items.push(emphasized(mistake.feedback(catalog)));
        items.push(conclusion(catalog.format(&mistake.takeaway)));
        items
    }

    /// The row of one of the answers. It is marked as right or wrong once the learner has answered.
    fn answer_item(&self, index: usize, text: String) -> SheetItem {
        let is_selected = self.selected_answer == Some(index);
        let is_right = self.expected_answer() == index;

        // A night shift does not reveal mistakes while it runs.
        let tone = if matches!(self.phase, Phase::Asking | Phase::RunningNightShift(_)) {
            TextRole::OpenOption { is_selected }
        } else if is_selected {
            TextRole::Answer { is_correct: is_right }
        } else if is_right {
            TextRole::CorrectOption
        } else {
            TextRole::OtherOption
        };
        let click = if self.is_asking() { Click::ChooseOption { index } } else { Click::None };
        SheetItem::plain(tone, text).with_key((index + 1).to_string(), click)
    }

    /// The index of the expected answer. A saboteur is expected to choose the harmful one.
    fn expected_answer(&self) -> usize {
        match &self.mode {
            PracticeMode::Sabotage(game) => game.harmful_answer_index(),
            PracticeMode::Round(_) | PracticeMode::NightShift(_) => self.current_question().correct_index(),
        }
    }

    /// The result, and what to remember.
    pub fn summary(&self, catalog: &MessageCatalog) -> Vec<SheetItem> {
        if let Some((round, start)) = self.round().zip(self.recommended_start) {
            return placement_summary(round, start, catalog);
        }

        let mut items = match &self.mode {
            PracticeMode::Round(round) => score(round, catalog),
            PracticeMode::NightShift(night) => night_summary(night, catalog),
            PracticeMode::Sabotage(game) => {
                let values = [("right", game.win_count().into()), ("all", SABOTAGE_CASES.into())];
                vec![emphasized(catalog.fill("saboteur.end", &values))]
            }
        };
        if let Some(mistake) = &self.last_mistake {
            items.push(explanation(mistake.feedback(catalog)));
            items.push(conclusion(catalog.format(&mistake.takeaway)));
        }
        items.extend(self.rule_items(catalog));

        let again =
            if matches!(self.mode, PracticeMode::NightShift(_)) { "night.again" } else { "round.again" };
        items.extend(closing_choices(catalog.get(again).into(), catalog));
        items
    }
}

/// The question and the learner's answer, moved to another case in which that answer does harm.
fn other_case_question(case: &PracticeCase, mistake: &Mistake, catalog: &MessageCatalog) -> Vec<SheetItem> {
    let key = if case.message().is_some() { "round.elsewhere" } else { "round.elsewhere-asked" };
    vec![
        explanation(describe_arrival(case, key, catalog)),
        fixed_answer(WRONG_ANSWER, catalog.format(&mistake.answer)),
    ]
}

/// The choice at the end of a game: to continue as this text says, or to stop.
fn closing_choices(go_on: String, catalog: &MessageCatalog) -> [SheetItem; 2] {
    let selected = TextRole::OpenOption { is_selected: true };
    let unselected = TextRole::OpenOption { is_selected: false };
    [
        SheetItem::plain(selected, go_on).with_key("space", Click::NextLesson),
        SheetItem::plain(unselected, catalog.get("diagram.enough")).with_key("esc", Click::LeaveLesson),
    ]
}

/// An answer that is only shown and cannot be chosen.
fn fixed_answer(tone: TextRole, text: String) -> SheetItem {
    SheetItem::plain(tone, text).with_key(" ", Click::None)
}

/// Says what came of a wrong answer that did no harm, and whether it would in another case.
fn harmless_feedback(aftermath: &WrongAnswerOutcome, catalog: &MessageCatalog) -> SheetItem {
    let mut sentences = Vec::new();
    let run_in_this_case = aftermath.in_this_case.example_run();
    if let Some(outcome) = run_in_this_case.and_then(|run| run.sentences.last()) {
        sentences.push(catalog.format(outcome));
    }

    let harms_in_other_case = aftermath.in_other_case.is_some();
    if harms_in_other_case {
        sentences.push(catalog.get("round.not-always").into());
    }
    explanation(describe::join_sentences(sentences.into_iter()))
}

/// Feedback on the answer in a sabotage game.
fn sabotage_feedback(game: &Sabotage, selected: usize, catalog: &MessageCatalog) -> String {
    if selected == game.harmful_answer_index() {
        return catalog.get("saboteur.found").into();
    }
    let consequence = game.consequences(selected).map(|aftermath| &aftermath.in_this_case);
    let key = match consequence {
        Some(Consequence::AnswerIsCorrect) => "saboteur.right",
        Some(Consequence::Slower(_)) => "saboteur.slower",
        _ => "saboteur.lucky",
    };
    catalog.get(key).into()
}

/// The result of the placement test, and where to start.
fn placement_summary(round: &PracticeRound, start: NextInCourse, catalog: &MessageCatalog) -> Vec<SheetItem> {
    let right = round.asked().iter().filter(|asked| asked.was_correct == Some(true)).count();
    let result = catalog.fill("round.end", &[("right", right.into()), ("all", round.asked().len().into())]);
    let advice = match start {
        NextInCourse::Lesson(card) => {
            catalog.fill("placement.start", &[("title", card.title(catalog.language).to_string().into())])
        }
        _ => catalog.get("placement.all-known").into(),
    };
    let mut items = vec![explanation(result), emphasized(advice)];
    items.extend(closing_choices(start.button_text(catalog), catalog));
    items
}

/// The total score of a round, and a line for each rule.
fn score(round: &PracticeRound, catalog: &MessageCatalog) -> Vec<SheetItem> {
    let mut items = Vec::new();
    let mut total_right = 0;
    let mut total_asked = 0;
    for (rule, right, asked) in round.score_by_rule() {
        total_right += right;
        total_asked += asked;

        let name = catalog.get(&format!("practice.rule.{rule}")).to_string();
        let values = [("rule", Datum::from(name)), ("right", right.into()), ("all", asked.into())];
        let item = SheetItem::plain(
            TextRole::Condition { is_met: right == asked },
            catalog.fill("round.score", &values),
        );
        items.push(item.with_key("-", Click::None));
    }

    let total = catalog.fill("round.end", &[("right", total_right.into()), ("all", total_asked.into())]);
    items.insert(0, emphasized(total));
    items
}

/// The number of survived messages, and the fatal answer with the right one.
fn night_summary(night: &NightShift, catalog: &MessageCatalog) -> Vec<SheetItem> {
    let key = match night.violating_run() {
        Some(_) => "night.lost",
        None if night.mistakes() > 0 => "night.lucky",
        None => "night.morning",
    };
    let values = [("count", night.answered_count().into()), ("wrong", night.mistakes().into())];
    let mut items = vec![emphasized(catalog.fill(key, &values))];

    if night.violating_run().is_some()
        && let Some((case, wrong_index)) = night.harmful_mistake()
    {
        items.extend([
            explanation(describe_arrival(case, "night.began", catalog)),
            fixed_answer(WRONG_ANSWER, answer_text(case, wrong_index, catalog)),
            fixed_answer(TextRole::CorrectOption, answer_text(case, case.correct_index(), catalog)),
            explanation(case.explanation(catalog)),
        ]);
    }
    items
}

fn answer_text(case: &PracticeCase, index: usize, catalog: &MessageCatalog) -> String {
    case.answers().nth(index).map_or_default(|answer| catalog.format(&answer))
}

/// Fills a catalog entry with the message of a case, its receiver, and its sender if it has one.
fn describe_arrival(case: &PracticeCase, key: &str, catalog: &MessageCatalog) -> String {
    let text = case.message_text();
    let receiver = case.learner_node();
    let mut values = vec![("node", Datum::from(receiver)), ("message", text.into())];
    if let Some(message) = case.message() {
        values.push(("from", message.from().into()));
    }
    catalog.fill(key, &values)
}

impl Mistake {
    /// Describes the harm, and after how many steps it occurs.
    pub fn feedback(&self, catalog: &MessageCatalog) -> String {
        let Some(example) = self.example_run() else { return String::new() };
        let violation = example.sentences.last();
        let violation_text = violation.map_or_default(|text| catalog.format(text));

        let steps = example.events_after_answer();
        let key = match steps {
            0 => "round.at-once",
            1 => "round.next-step",
            _ => "round.later",
        };
        let mut sentences =
            vec![catalog.fill(key, &[("steps", steps.into()), ("broke", violation_text.into())])];

        // For some guarantees, a sentence says what their violation costs a client.
        let mut violations = example.session.cluster().safety().violations.iter();
        let described = violations.find(|known| Some(&known.text()) == violation);
        let guarantee = described.map_or("", |violation| violation.guarantee);
        let cost_key = format!("practice.cost.{guarantee}");
        if catalog.has(&cost_key) {
            sentences.push(catalog.get(&cost_key).into());
        }
        describe::join_sentences(sentences.into_iter())
    }
}
