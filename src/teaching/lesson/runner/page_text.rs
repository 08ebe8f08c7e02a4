//! The text of a page, in the learner's language and with its placeholders filled in.
//!
//! Each text is filled with the facts of the state in which it is read: a question with those before its beats, and a
//! caption with those after its beat.
//!
//! A *beat* is a few commands with a sentence, its *caption*. A task's pages are its text ([`Page::Text`]), an animation
//! of each beat ([`Page::Animation`]), the learner's turn in an exercise ([`Page::Exercise`]), and the conclusion
//! ([`Page::Answer`]). [`Page::Exam`] and [`Page::End`] close the lesson.

use super::{Page, Runner};
use crate::model::{Facts, UiText};
use crate::teaching::lesson::format::{Prose, TaskKind, Translated};
use crate::teaching::lesson::markup::{Block, Span, paragraph};
use crate::teaching::lesson::sheet::TextRole;

/// Stands in for a number of an unfinished search while a page is measured.
const PLACEHOLDER_NUMBER: &str = "100000";

/// The role of a paragraph on a page.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ParagraphKind {
    /// The task's text, or a remark about the result.
    Text,
    /// The learner's answer, or the correct one.
    GivenAnswer,
    /// The explanation of a beat.
    BeatExplanation {
        /// Whether this is the most recent beat.
        newest: bool,
    },
    /// Why the learner's answer is wrong.
    WhyWrong,
    /// The conclusion of the task, or the answer to the exam question.
    Conclusion,
    /// The result of a search, with its numbers.
    SearchResult,
    /// The most recent hint.
    Hint,
}

const EARLIER_CAPTION: ParagraphKind = ParagraphKind::BeatExplanation { newest: false };
const NEWEST_CAPTION: ParagraphKind = ParagraphKind::BeatExplanation { newest: true };

/// A paragraph of a page.
#[derive(Clone, Debug, PartialEq)]
pub struct Paragraph {
    /// Lets a front end leave out what an earlier page has said.
    pub kind: ParagraphKind,
    /// Its text, with the placeholders filled in.
    pub blocks: Vec<Block>,
}

impl Paragraph {
    fn new(kind: ParagraphKind, blocks: Vec<Block>) -> Paragraph {
        Paragraph { kind, blocks }
    }
}

impl Runner {
    /// The current text. The [options](Runner::answer_options) of a question and the
    /// [conditions](Runner::conditions_with_status) of an exercise are separate.
    pub fn text(&self) -> Vec<Paragraph> {
        let mut paragraphs = Vec::from_iter(self.opening_paragraph());
        match self.page {
            Page::Text | Page::Answer => {}
            Page::Animation { beat: newest_beat } => {
                for beat in 0..newest_beat {
                    paragraphs.push(Paragraph::new(EARLIER_CAPTION, self.beat_text(beat)));
                }
                paragraphs.push(Paragraph::new(NEWEST_CAPTION, self.caption()));
            }
            Page::Exercise => {
                if let Some(heading) = self.mission_heading() {
                    paragraphs.insert(0, Paragraph::new(ParagraphKind::Text, paragraph(heading)));
                }
                if let Some(hint) = self.newest_hint() {
                    paragraphs.push(Paragraph::new(ParagraphKind::Hint, hint));
                }
            }
            Page::Exam => return self.exam_paragraphs(ParagraphKind::Text),
            Page::End => return self.exam_paragraphs(ParagraphKind::Conclusion),
        }

        if self.page == Page::Answer || self.ends_with_answer_verdict() {
            if let Some(chosen) = self.chosen_option() {
                paragraphs.push(Paragraph::new(ParagraphKind::WhyWrong, self.correction(chosen)));
            }
            paragraphs.extend(self.outcome());
        }
        for result in self.search_results() {
            paragraphs.push(Paragraph::new(ParagraphKind::SearchResult, result));
        }
        paragraphs.retain(|paragraph| !paragraph.blocks.is_empty());
        paragraphs
    }

    /// The full argument behind the task's text. Empty if it has none, or if the page is not that of the text.
    pub(crate) fn full_argument(&self) -> Vec<Block> {
        if self.page == Page::Text {
            self.fill(&self.task().full_argument, self.initial_facts())
        } else {
            Vec::new()
        }
    }

    /// What a page of a task begins with: the answer that was given, or else the task's text while it still applies.
    fn opening_paragraph(&self) -> Option<Paragraph> {
        if let Some(statement) = self.answer_statement() {
            return Some(Paragraph::new(ParagraphKind::GivenAnswer, statement));
        }

        let shows_task_text = match self.page {
            Page::Exercise => true,
            Page::Text | Page::Animation { .. } => self.task().kind != TaskKind::Exercise,
            Page::Answer | Page::Exam | Page::End => false,
        };
        if !shows_task_text {
            return None;
        }
        Some(Paragraph::new(ParagraphKind::Text, self.fill(&self.task().text, self.initial_facts())))
    }

    fn exam_paragraphs(&self, kind: ParagraphKind) -> Vec<Paragraph> {
        self.exam_text().into_iter().map(|(_, blocks)| Paragraph::new(kind, blocks)).collect()
    }

    /// The explanation of the beat with this index.
    pub(super) fn beat_text(&self, beat: usize) -> Vec<Block> {
        if let Some(caption) = self.replay_caption() {
            return caption;
        }
        self.fill(&self.task().beats[beat].explanation, &self.played().after_beats[beat].facts)
    }

    /// The caption of the current animation. Empty on other pages.
    pub fn caption(&self) -> Vec<Block> {
        let Page::Animation { beat } = self.page else { return Vec::new() };

        // The solution to a goal may be given as bare commands, without an explanation.
        let task = self.task();
        if task.goal.is_some() && task.beats[beat].explanation.is_empty() {
            return paragraph(self.language.catalog().get("lesson.one-way"));
        }
        self.beat_text(beat)
    }

    /// The result of the task: a note if the diagram is not from the learner's run, the comparison with the par, and
    /// the conclusion.
    pub(super) fn outcome(&self) -> Vec<Paragraph> {
        let catalog = self.language.catalog();
        let mut paragraphs = Vec::new();
        let shows_authors_run = self.shows_authors_solution();
        if shows_authors_run {
            paragraphs.push(Paragraph::new(ParagraphKind::Text, paragraph(catalog.get("lesson.elsewhere"))));
        }
        if let Some(comparison) = self.comparison_with_par() {
            paragraphs.push(Paragraph::new(ParagraphKind::Text, paragraph(catalog.format(&comparison))));
        }

        let conclusion = self.fill(&self.task().conclusion, &self.facts());
        paragraphs.push(Paragraph::new(ParagraphKind::Conclusion, conclusion));
        paragraphs
    }

    /// The results of the page's finished searches. During layout, unfinished ones count too, with placeholder numbers.
    pub(super) fn search_results(&self) -> Vec<Vec<Block>> {
        let mut results = Vec::new();
        for (index, proof) in self.lesson.proof_searches.iter().enumerate() {
            let numbers = self.searches.get(&index).and_then(|result| result.get());
            let is_shown = numbers.is_some() || self.is_measuring_layout;
            if !is_shown || !self.cites_search(proof) {
                continue;
            }
            let Some(prose) = proof.text.get(self.language) else { continue };

            let look_up_number = |name: &str| match numbers {
                Some(numbers) => numbers.get(name).cloned(),
                None => Some(PLACEHOLDER_NUMBER.into()),
            };
            if let Ok(blocks) =
                prose.text.fill(self.initial_facts(), &self.placeholder_lookup(), &look_up_number)
            {
                results.push(blocks);
            }
        }
        results
    }

    /// The texts of the page that can cite a claim, a search or a source.
    pub(super) fn page_texts(&self) -> Vec<&Translated<Prose>> {
        let task = self.task();
        let results = task.options.iter().map(|option| &option.why_wrong).chain([&task.conclusion]);
        match self.page {
            Page::Text | Page::Exercise => vec![&task.text],
            Page::Animation { .. } if self.ends_with_answer_verdict() => {
                task.beats.iter().map(|beat| &beat.explanation).chain(results).collect()
            }
            Page::Animation { beat: last } => {
                task.beats.iter().take(last + 1).map(|beat| &beat.explanation).collect()
            }
            Page::Answer => results.collect(),
            Page::Exam => Vec::new(),
            Page::End => {
                let answer = self.asked_exam().into_iter().flat_map(|exam| &exam.answer);
                answer.map(|sentence| &sentence.text).collect()
            }
        }
    }

    /// The possible answers; empty without a question.
    pub fn answer_options(&self) -> Vec<Vec<Block>> {
        if self.page != Page::Text {
            return Vec::new();
        }
        self.task().options.iter().map(|option| self.fill(&option.text, self.initial_facts())).collect()
    }

    /// The exam question, or the answer on the page after it.
    pub(crate) fn exam_text(&self) -> Vec<(TextRole, Vec<Block>)> {
        let Some(exam) = self.asked_exam() else { return Vec::new() };
        let question = exam.question(self.language);
        if self.page == Page::Exam {
            let lead = paragraph(self.language.catalog().get("exam.lead"));
            return vec![(TextRole::Explanation, lead), (TextRole::Important, question)];
        }

        let mut parts =
            vec![(TextRole::Important, question), (TextRole::Explanation, exam.answer(self.language))];
        if let Some(cite) = &exam.cite {
            parts.push((TextRole::EarlierText, paragraph(format!("({cite})"))));
        }
        parts
    }

    /// The title of the lesson.
    pub fn title(&self) -> String {
        self.heading_text(&self.lesson.title)
    }

    /// The learning objective of the lesson.
    pub fn objective(&self) -> String {
        self.heading_text(&self.lesson.objective)
    }

    /// The heading and the text with which the lesson ends: its rule, or else its objective.
    pub(crate) fn closing_summary(&self) -> (&str, String) {
        let catalog = self.language.catalog();
        if self.lesson.takeaway_rule.is_empty() {
            (catalog.get("story.end"), self.objective())
        } else {
            (catalog.get("story.rule"), self.heading_text(&self.lesson.takeaway_rule))
        }
    }

    /// The question at the end of the lesson that leads to the next one, if there is one.
    pub fn teaser_for_next_lesson(&self) -> Option<String> {
        let task = self.lesson.tasks.last()?;
        let blocks = self.fill(&task.conclusion, &self.playthrough.played_tasks.last()?.end_state().facts);
        let last_paragraph = Span::concat(&blocks.last()?.spans);
        let text = last_paragraph.trim_end();

        // The question begins after the end of the sentence before it.
        let before_mark = text.strip_suffix(['?', '？'])?;
        let last_sentence = before_mark.rsplit(['.', '!', '?', '。', '！', '？']).next()?;
        let start = before_mark.len() - last_sentence.len();
        Some(text[start..].trim().into())
    }

    /// The citations of the sources that the page refers to.
    pub fn sources(&self) -> Vec<&str> {
        let mut sources = Vec::new();
        for prose in self.page_texts().into_iter().filter_map(|text| text.get(self.language)) {
            for reference in prose.text.references.iter().filter(|reference| reference.is_source) {
                sources.extend(self.lesson.citation(&reference.id, self.language));
            }
        }
        sources.dedup();
        sources
    }

    /// A sentence that quotes the learner's answer, such as `You said: “…”`. On the page of the answer it also says
    /// whether that was right. If the question was skipped, it quotes the correct answer there.
    pub(super) fn answer_statement(&self) -> Option<Vec<Block>> {
        let correct = self.correct_option();
        match (self.page, self.chosen_option()) {
            (Page::Animation { .. }, Some(chosen)) => self.quote_option("lesson.you-said", chosen),
            (Page::Answer, Some(chosen)) if correct == Some(chosen) => {
                self.quote_option("lesson.right", chosen)
            }
            (Page::Answer, Some(chosen)) => self.quote_option("lesson.wrong", chosen),
            (Page::Answer, None) => self.quote_option("lesson.answer", correct?),
            _ => None,
        }
    }

    /// The author's explanation of why the option with this index is wrong. Empty for the correct one.
    pub(super) fn why_wrong(&self, option: usize) -> Vec<Block> {
        self.fill(&self.task().options[option].why_wrong, &self.played().end_state().facts)
    }

    /// Why the chosen option is wrong, followed in the same paragraph by the correct answer.
    fn correction(&self, chosen: usize) -> Vec<Block> {
        let mut explanation = self.why_wrong(chosen);
        let Some(correct) = self.correct_option().filter(|correct| *correct != chosen) else {
            return explanation;
        };
        let Some(answer) = self.quote_option("lesson.answer", correct) else { return explanation };

        let Some(last_block) = explanation.last_mut() else { return answer };
        last_block.spans.push(Span::plain(" "));
        last_block.spans.extend(answer.into_iter().flat_map(|block| block.spans));
        explanation
    }

    /// Quotes an option inside the catalog message with this key.
    fn quote_option(&self, key: &'static str, option: usize) -> Option<Vec<Block>> {
        let mut blocks = self.fill(&self.task().options[option].text, self.initial_facts());
        let (before, after) = self.language.catalog().format_around("words", &UiText::plain(key))?;
        let (mut before, mut after) = (before.as_str(), after.as_str());

        if is_one_quotation(&unstyled(&blocks)) {
            // A quotation needs no second pair of marks.
            before = before.trim_end_matches('“');
            after = after.trim_start_matches('”');
        } else {
            // A quotation inside another one has single marks.
            for span in blocks.iter_mut().flat_map(|block| &mut block.spans) {
                span.text = span.text.replace('“', "‘").replace('”', "’");
            }
        }

        blocks.first_mut()?.spans.insert(0, Span::plain(before));
        blocks.last_mut()?.spans.push(Span::plain(after));
        Some(blocks)
    }

    /// A text about the whole lesson as a plain string, with the values at the start of the first task.
    fn heading_text(&self, text: &Translated<Prose>) -> String {
        unstyled(&self.fill(text, &self.playthrough.played_tasks[0].start_state.facts))
    }

    /// A text in the learner's language, with its placeholders filled from these facts.
    pub fn fill(&self, text: &Translated<Prose>, facts: &Facts) -> Vec<Block> {
        text.get(self.language).map_or_default(|prose| self.fill_prose(prose, facts))
    }

    /// Fills the placeholders of one text. If a value cannot be computed, which the checker reports, the text is empty.
    pub(super) fn fill_prose(&self, prose: &Prose, facts: &Facts) -> Vec<Block> {
        prose.text.fill(facts, &self.placeholder_lookup(), &|_| None).unwrap_or_default()
    }

    /// Looks up key names, and message labels at the learner's chosen level of detail.
    fn placeholder_lookup(&self) -> impl Fn(&str) -> Option<String> {
        let catalog = self.language.catalog();
        move |name: &str| {
            if catalog.has(name) { Some(catalog.get(name).into()) } else { (self.key_of_action)(name) }
        }
    }
}

fn unstyled(blocks: &[Block]) -> String {
    blocks.iter().flat_map(|block| &block.spans).map(|span| span.text.as_str()).collect()
}

/// Whether a text is enclosed in a single pair of quotation marks.
fn is_one_quotation(text: &str) -> bool {
    text.starts_with('“') && text.ends_with('”') && text.matches('”').count() == 1
}
