//! Says what a mark on a message means, on the first page of a lesson that has it.

use super::LessonScreen;
use crate::diagram::Diagram;
use crate::diagram::contents::ShownMessage;
use crate::diagram::sequence::lanes::Symbol;
use crate::diagram::trail::End;
use crate::i18n::MessageCatalog;
use crate::i18n::text_layout::{cut, width};
use crate::lesson::runner::LessonPosition;
use crate::tui::theme::Theme;

/// The marks that do not explain themselves, each with the catalog key of its meaning.
const MARKS: [(Symbol, &str); 3] = [
    (Symbol::Dropped, "story.mark-lost"),
    (Symbol::Refused, "story.mark-rejected"),
    (Symbol::SentEarlier, "story.mark-earlier"),
];

/// For each of the [`MARKS`], the page on which the learner first saw it.
#[derive(Debug, Default)]
pub(super) struct FirstMarks([Option<LessonPosition>; MARKS.len()]);

impl LessonScreen {
    /// Notes the marks that the picture has for the first time.
    pub(super) fn note_marks(&mut self) {
        let drawn = self.drawn_marks();
        for ((symbol, _), first_page) in MARKS.iter().zip(&mut self.marks.0) {
            if drawn.contains(symbol) {
                first_page.get_or_insert(self.runner.position());
            }
        }
    }

    /// Leaves the marks that the screen had no room for to a later page. Returns whether there were any.
    pub(crate) fn postpone_marks_except(&mut self, drawn: &[Symbol]) -> bool {
        if self.playback.is_some() {
            return false;
        }

        let mut has_postponed = false;
        for ((symbol, _), first_page) in MARKS.iter().zip(&mut self.marks.0) {
            has_postponed |= first_page
                .take_if(|page| *page == self.runner.position() && !drawn.contains(symbol))
                .is_some();
        }
        has_postponed
    }

    /// The marks that are new on this page with their meanings, in at most this many columns.
    pub(super) fn legend(&self, columns: usize, theme: Theme, catalog: &MessageCatalog) -> Option<String> {
        if self.playback.is_some() || self.why.is_some() {
            return None;
        }

        let mut entries = Vec::new();
        for ((symbol, key), first_page) in MARKS.iter().zip(self.marks.0) {
            if first_page == Some(self.runner.position()) {
                entries.push(format!("{} {}", symbol.character(!theme.glyphs.is_unicode), catalog.get(key)));
            }
        }
        if entries.is_empty() {
            return None;
        }

        let marks = entries.join("   ");
        let introduced = catalog.fill("story.legend", &[("marks", marks.clone().into())]);
        Some(if width(&introduced) <= columns { introduced } else { cut(&marks, columns, theme.glyphs.more) })
    }

    fn drawn_marks(&self) -> Vec<Symbol> {
        let mut marks = Vec::new();
        if !self.runner.has_cluster() || !self.diagram.spreads.is_empty() {
            return marks;
        }

        let twin = self.twin_diagram.as_ref().map(|diagram| (diagram, &self.twin_overview));
        for (diagram, overview) in [(&self.diagram, &self.overview)].into_iter().chain(twin) {
            for arrow in overview.trail.iter().flat_map(|row| &row.arrows) {
                if arrow.end == End::Lost {
                    marks.push(Symbol::Dropped);
                }
                if arrow.end == End::Refused || arrow.message.class().is_rejection {
                    marks.push(Symbol::Refused);
                }
                if arrow.is_sent_earlier {
                    marks.push(Symbol::SentEarlier);
                }
            }
            for message in overview.in_flight(diagram) {
                if is_blocked(message, diagram) {
                    marks.push(Symbol::Dropped);
                }
                if message.class().is_rejection {
                    marks.push(Symbol::Refused);
                }
            }
        }
        marks
    }
}

/// Whether the link or the receiver of a message in flight is down.
fn is_blocked(&ShownMessage { from, to, .. }: &ShownMessage, diagram: &Diagram) -> bool {
    let crosses_partition = diagram.groups().iter().any(|group| group.contains(from) != group.contains(to));
    crosses_partition || diagram.cuts.contains(&(from, to)) || diagram.card(to).is_some_and(|card| !card.up)
}
