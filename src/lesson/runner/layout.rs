//! The layout of a task. All its pages share one diagram, so nothing jumps, and there is room for the longest text.

use super::{Page, Runner};
use crate::diagram::areas::Area;
use crate::diagram::board::layout::BoardLayout;
use crate::diagram::placement::{Form, Placement};
use crate::diagram::{Animation, Diagram};
use crate::i18n::Language;
use crate::lesson::format::{Choice, TaskKind};
use crate::lesson::markup::{Block, Span, plain};
use crate::lesson::sheet::{Click, Compactness, SheetItem, Tone};
use crate::model::Facts;
use arrange::LayoutInput;
use std::sync::Arc;

mod arrange;

const SIDE_BY_SIDE_COLUMNS: u16 = 100; // minimum width for text beside the diagram
/// The maximum width of text in columns. Longer lines are hard to read.
pub const LONGEST: u16 = 72;
/// The minimum screen height that gets an empty row above the footer.
pub const ROOMY: u16 = 16;

/// Where the diagram and the text of a task go on the screen.
#[derive(Clone, Debug)]
pub struct PageLayout {
    /// The diagram, or two of them for a comparison.
    pub stages: Vec<Placement>,
    /// The whole area of the diagrams.
    pub area: Area,
    /// The area of the tutorial excerpt. It has no rows if there is no room.
    pub code: Area,
    /// The area of the text.
    pub words: Area,
    /// The area of the animation's caption.
    pub film: Area,
    /// How compact the text is.
    pub air: Compactness,
    /// The number of rows by which the longest page overflows.
    pub surplus: usize,
}

/// The layout of a task, with that of each board.
#[derive(Clone, Debug)]
pub(crate) struct TaskLayout {
    pub page: PageLayout,
    /// The board of the lesson's run, and that of its twin.
    pub boards: Vec<BoardLayout>,
}

impl TaskLayout {
    fn has_form(&self, form: Form) -> bool {
        self.boards.iter().all(|board| board.placement.form == form)
    }
}

impl PageLayout {
    /// Whether the text is beside the diagram rather than below it.
    pub fn is_side_by_side(&self) -> bool {
        self.words != self.film
    }
}

impl Runner {
    /// The items of the current page, in display order.
    pub fn items(&self) -> Vec<SheetItem> {
        let (task, mut items) = (self.task(), Vec::new());
        let asks = task.kind == TaskKind::Predict || self.page == Page::Turn;
        let text = self.fill(&task.text, self.begin());
        let (lead, asked) = if asks { question(text) } else { (Vec::new(), text) };
        match self.page {
            Page::Exam => {
                items.extend(self.exam().into_iter().map(|(tone, blocks)| SheetItem::new(tone, blocks)))
            }
            Page::End => return self.ending(),
            Page::Film(_) => {
                let message = self.answered().unwrap_or_default();
                items.extend([asked, message].map(|blocks| SheetItem::new(Tone::Was, blocks)));
            }
            Page::Answer => {
                items.extend(asks.then(|| SheetItem::new(Tone::Say, asked)));
                items.extend(self.marked_options());
                let chosen = self
                    .progress()
                    .chosen
                    .filter(|chosen| self.played().correct_option(task) != Some(*chosen));
                let why =
                    chosen.map(|option| self.fill(&task.options[option].why, &self.played().end().facts));
                items.extend(why.map(|why| SheetItem::new(Tone::Tell, why)));
                let tone = |part| if part == super::ParagraphKind::So { Tone::Keep } else { Tone::Tell };
                items.extend(self.outcome().map(|(part, blocks)| SheetItem::new(tone(part), blocks)));
            }
            Page::Text | Page::Turn => match self.loss_notice() {
                // The notice takes the rows of the instructions and the hint, which no longer apply.
                Some(notice) => {
                    items.extend(self.aim_items());
                    items.push(SheetItem::new(Tone::Keep, notice));
                }
                None => {
                    items.extend([SheetItem::new(Tone::Tell, lead), SheetItem::new(Tone::Say, asked)]);
                    items.extend(self.open());
                }
            },
        }
        items.extend(self.proved().into_iter().map(|blocks| SheetItem::new(Tone::Tell, blocks)));
        items
    }

    /// The possible answers, or the conditions to reach.
    fn open(&self) -> Vec<SheetItem> {
        let options = self.options().into_iter().enumerate().map(|(index, blocks)| {
            let tone = Tone::Open(self.progress().chosen == Some(index));
            SheetItem::new(tone, blocks).keyed((index + 1).to_string(), Click::Option(index))
        });
        if self.page != Page::Turn {
            return options.collect();
        }
        let counted = self
            .counted()
            .map(|message| SheetItem::plain(Tone::Was, self.language.catalog().format(&message)));
        let hint = self.newest_hint().map(|hint| SheetItem::new(Tone::Hint, hint).keyed("?", Click::None));
        self.aim_items().chain(counted).chain(hint).collect()
    }

    fn aim_items(&self) -> impl Iterator<Item = SheetItem> {
        self.aims().into_iter().map(|(aim, met)| SheetItem::new(Tone::Aim(met), aim).keyed("-", Click::None))
    }

    /// The options after the learner has answered, with the chosen and the correct one marked.
    fn marked_options(&self) -> Vec<SheetItem> {
        let catalog = self.language.catalog();
        let (chosen, truth) = (self.progress().chosen, self.played().correct_option(self.task()));
        let one = |(index, option): (usize, &Choice)| {
            let (tone, key) = match (chosen == Some(index), truth == Some(index)) {
                (true, right) => {
                    (Tone::Answer(right), if right { "diagram.mine-right" } else { "diagram.mine" })
                }
                (false, true) => (Tone::Right, "diagram.right"),
                _ => (Tone::Past, ""),
            };
            let mut blocks = self.fill(&option.text, self.begin());
            if let Some(first) = blocks.first_mut().filter(|_| !key.is_empty()) {
                let blank = if self.language.with_detail(false) == Language::Zh { "" } else { " " };
                first
                    .spans
                    .insert(0, super::page_text::plain(&format!("{}{blank}", catalog.get(key).trim_end())));
            }
            SheetItem::new(tone, blocks).keyed((index + 1).to_string(), Click::None)
        };
        self.task().options.iter().enumerate().map(one).collect()
    }

    fn ending(&self) -> Vec<SheetItem> {
        let catalog = self.language.catalog();
        let mut items: Vec<SheetItem> =
            self.exam().into_iter().map(|(tone, blocks)| SheetItem::new(tone, blocks)).collect();
        if items.is_empty() {
            items.push(SheetItem::plain(Tone::Was, catalog.get("story.end")));
            items.push(SheetItem::plain(Tone::Keep, self.objective()));
        }
        if let Some(next) = self.next {
            items.extend(self.open_question().map(|question| SheetItem::plain(Tone::Say, question)));
            let next = SheetItem::plain(Tone::Open(true), next.announcement(catalog));
            items.push(next.keyed("space", Click::Next));
        }
        items.push(
            SheetItem::plain(Tone::Open(false), catalog.get("diagram.enough")).keyed("esc", Click::Leave),
        );
        items
    }

    /// The text that precedes the current beat.
    pub fn before(&self) -> Vec<Block> {
        match self.page {
            Page::Film(0) if self.task().kind == TaskKind::Read => self.fill(&self.task().text, self.begin()),
            Page::Film(0) => question(self.fill(&self.task().text, self.begin())).1,
            Page::Film(beat) => self.beat(beat - 1),
            _ => Vec::new(),
        }
    }

    /// How many characters of the caption to reveal in this state, or `usize::MAX` for all. Sentences appear one by one
    /// as their claims become true.
    pub fn revealed_chars(&self, facts: &Arc<Facts>) -> usize {
        let Page::Film(beat) = self.page else { return usize::MAX };
        let beat = &self.task().beats[beat];
        let Some(prose) = beat.say.get(self.language) else { return usize::MAX };
        // A claim may have several spans, and is evaluated once.
        let mut last = (0, true);
        let holds = |span: &&Span| {
            let claim = span.style.claim;
            if claim != last.0 {
                let mark = usize::from(claim).checked_sub(1).and_then(|index| prose.text.marks.get(index));
                let asked = mark.and_then(|mark| beat.claims.iter().find(|(id, _)| *id.get_ref() == mark.id));
                last = (claim, asked.is_none_or(|(_, asked)| asked.is_true(facts)));
            }
            last.1
        };
        let blocks = self.caption();
        let spans = || blocks.iter().flat_map(|block| &block.spans);
        let chars: Vec<char> = spans().flat_map(|span| span.words.chars()).collect();
        let known: usize = spans().take_while(holds).map(|span| span.words.chars().count()).sum();
        let ends = |end: &usize| {
            // A closing quotation mark belongs to the sentence before it.
            let closes = |index: usize| "”’".contains(chars[index]);
            let last = chars[if closes(end - 1) { end.saturating_sub(2) } else { end - 1 }];
            let is_end = ".!?".contains(last) && chars[*end].is_whitespace() || "。！？".contains(last);
            is_end && !closes(*end)
        };
        if known == chars.len() { usize::MAX } else { (1..=known).rev().find(ends).unwrap_or(0) }
    }

    /// Calls `visit` for each page of the current task, with each answer and each hint.
    fn each_page(&mut self, visit: &mut dyn FnMut(&Runner)) {
        let (page, chosen, options) = (self.page, self.progress().chosen, self.task().options.len());
        let (id, hints) = (self.task().id.get_ref().clone(), self.record.hints.clone());
        let animations = (0..self.task().beats.len()).map(Page::Film);
        let first = if self.task().kind == TaskKind::Act { Page::Turn } else { Page::Text };
        let is_last = self.task + 1 == self.lesson.tasks.len() && self.lesson.exam().is_none();
        let end = [Page::Answer].into_iter().chain(is_last.then_some(Page::End));
        let pages: Vec<Page> = match self.is_over() {
            true => vec![page],
            false => std::iter::once(first).chain(animations).chain(end).collect(),
        };
        // The layout must not depend on the learner's moves.
        let guidance = self.progress_mut().guidance.take();
        self.is_measuring_layout = true;
        for page in pages {
            self.page = page;
            let forms = match page {
                Page::Answer => options.max(1),
                Page::Turn => self.every_hint().len() + 1,
                _ => 1,
            };
            for form in 0..forms {
                self.progress_mut().chosen = (options > 0).then_some(form);
                self.record.hints.insert(id.clone(), form);
                visit(self);
            }
        }

        self.page = page;
        self.progress_mut().chosen = chosen;
        self.progress_mut().guidance = guidance;
        self.record.hints = hints;
        self.is_measuring_layout = false;
    }

    /// All diagrams of the current task: one list for the main run, and a second if there is a twin.
    pub fn diagrams(&self) -> Vec<Vec<Diagram>> {
        let show = self.lesson.show(self.task);
        let checkpoints = std::iter::once(&self.played().begin).chain(&self.played().beats);
        let own = self.turn().map(super::Turn::facts);
        let facts: Vec<Arc<Facts>> =
            checkpoints.map(|checkpoint| checkpoint.facts.clone()).chain(own).collect();
        let twins = facts.iter().filter_map(|facts| Some((facts, facts.twin.as_ref()?)));
        let twin_diagrams: Vec<_> =
            twins.map(|(facts, twin)| Diagram::of(twin, &show.beside(facts, twin))).collect();
        let mut here: Vec<_> = facts.iter().map(|facts| Diagram::of(facts, show)).collect();
        if !twin_diagrams.is_empty() {
            return vec![here, twin_diagrams];
        }
        // Diagrams within animations need room, too.
        let animations = self.played().beats.iter().enumerate().map(|(beat, end)| {
            let begin = self.played().before(beat);
            Animation::between(self.play.run.history(), begin.moment, end.moment, show)
        });
        let steps = animations.flat_map(|animation| animation.rounds).flat_map(|round| round.steps);
        here.splice(1..1, steps.map(|step| step.picture));
        vec![here]
    }

    /// The layout of the current task on a screen of this size. `page_items` returns the items of a page.
    pub fn layouts(
        &mut self,
        size: (u16, u16),
        page_items: &dyn Fn(&Runner) -> Vec<SheetItem>,
    ) -> PageLayout {
        self.task_layout(size, page_items).page
    }

    /// Like [`Runner::layouts`], with the layouts of the boards.
    pub(crate) fn task_layout(
        &mut self,
        (columns, rows): (u16, u16),
        page_items: &dyn Fn(&Runner) -> Vec<SheetItem>,
    ) -> TaskLayout {
        let (mut pages, mut captions) = (Vec::new(), Vec::new());
        self.each_page(&mut |runner| {
            let caption = plain(&runner.caption()).join("\n");
            if caption.is_empty() || columns >= SIDE_BY_SIDE_COLUMNS {
                pages.push(page_items(runner));
            }
            captions.push(caption);
        });
        let diagrams = self.diagrams();
        let quote = self.lesson.quote(self.task);
        let code = quote.map(|quote| quote.excerpt);
        let boards = self.board_sizes(&diagrams);
        // Only logs that have entries need a row for each node.
        let has_entries =
            diagrams[0].iter().flat_map(|diagram| &diagram.cards).any(|card| !card.row.is_empty());
        let min_rows = if has_entries { diagrams[0][0].cards.len() } else { 1 };
        let room = LayoutInput { columns, rows, pages, captions, boards, min_rows, code };
        if self.is_about_timeline() {
            return room.text_only();
        }
        room.side_by_side(self).unwrap_or_else(|| room.below(self))
    }

    /// The layout of the current task in an area without any text, which a touch screen shows elsewhere.
    pub(crate) fn diagram_layout(&self, area: Area) -> TaskLayout {
        let (Area { columns, rows, .. }, none, diagrams) = (area, Area::default(), self.diagrams());
        let code = self.lesson.quote(self.task).map(|quote| quote.excerpt);
        let boards = self.board_sizes(&diagrams);
        let room = LayoutInput { columns, rows, pages: vec![], captions: vec![], boards, min_rows: 1, code };
        let (code, boards) = room.boards(area, self);
        let stages = boards.iter().map(|board| board.placement.clone()).collect();
        let page =
            PageLayout { stages, area, code, words: none, film: none, air: Compactness::Free, surplus: 0 };
        TaskLayout { page, boards }
    }
}

/// A text in two parts: the introduction, and the question or the conditions.
fn question(mut blocks: Vec<Block>) -> (Vec<Block>, Vec<Block>) {
    let asks = |words: &str| words.trim_end().ends_with(['?', '？']);
    match blocks.pop_if(|block| block.spans.last().is_some_and(|span| asks(&span.words))) {
        Some(asked) => (blocks, vec![asked]),
        None => (Vec::new(), blocks),
    }
}

old_names!(lesson::runner::layout);
