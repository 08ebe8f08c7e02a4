//! Says what a mark on a message or a lane means, on the first page of a lesson that has it.

use super::LessonScreen;
use crate::diagram::Diagram;
use crate::diagram::contents::ShownMessage;
use crate::diagram::sequence::NodeEvent;
use crate::diagram::sequence::lanes::Symbol;
use crate::diagram::trail::MessageOutcome;
use crate::i18n::MessageCatalog;
use crate::teaching::lesson::runner::LessonPosition;
use crate::tui::theme::Theme;
use crate::util::text::join;
use crate::util::text_layout::{cut, width};

/// The marks that do not explain themselves, each with the catalog key of its meaning.
const MARKS: [(Symbol, &str); 5] = [
    (Symbol::Dropped, "story.mark-lost"),
    (Symbol::Refused, "story.mark-rejected"),
    (Symbol::TailSentEarlier, "story.mark-earlier"),
    (Symbol::ClientRequest, "story.mark-request"),
    (Symbol::ToSelf, "story.mark-to-itself"),
];
/// What separates two entries of the legend.
const GAP: &str = "   ";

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
    pub(crate) fn postpone_undrawn_symbols(&mut self, drawn: &[Symbol]) -> bool {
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
        let entries = self.legend_entries(columns, theme, catalog);
        if entries.is_empty() {
            return None;
        }

        let marks = join(entries.iter().map(|(_, entry)| entry), GAP);
        let introduced = catalog.fill("story.legend", &[("marks", marks.clone().into())]);
        Some(if width(&introduced) <= columns { introduced } else { cut(&marks, columns, theme.glyphs.more) })
    }

    /// The new marks that this many columns have room for, but at least one, each with its text in the legend.
    pub(super) fn legend_entries(
        &self,
        columns: usize,
        theme: Theme,
        catalog: &MessageCatalog,
    ) -> Vec<(Symbol, String)> {
        let mut entries = Vec::new();
        if self.playback.is_some() || self.why_explanation.is_some() {
            return entries;
        }

        let mut used_columns = 0;
        for ((symbol, key), first_page) in MARKS.iter().zip(self.marks.0) {
            let entry = format!("{} {}", symbol.character(!theme.glyphs.is_unicode), catalog.get(key));
            let fits = entries.is_empty() || used_columns + width(&entry) <= columns;
            if first_page == Some(self.runner.position()) && fits {
                used_columns += width(&entry) + GAP.len();
                entries.push((*symbol, entry));
            }
        }
        entries
    }

    fn drawn_marks(&self) -> Vec<Symbol> {
        let mut marks = Vec::new();
        if !self.runner.draws_nodes() || !self.diagram.distributions.is_empty() {
            return marks;
        }

        let twin = self.twin.as_ref().map(|twin| (&twin.diagram, &twin.board_state));
        for (diagram, overview) in [(&self.diagram, &self.board_state)].into_iter().chain(twin) {
            for arrow in overview.trail.iter().flat_map(|row| &row.arrows) {
                if arrow.outcome == MessageOutcome::Lost {
                    marks.push(Symbol::Dropped);
                }
                if arrow.outcome == MessageOutcome::Refused || arrow.message.class.is_rejection {
                    marks.push(Symbol::Refused);
                }
                if arrow.is_sent_earlier {
                    marks.push(Symbol::TailSentEarlier);
                }
                if arrow.message.from == arrow.message.to {
                    marks.push(Symbol::ToSelf);
                }
            }
            if overview
                .trail
                .iter()
                .flat_map(|row| &row.node_events)
                .any(|mark| mark.event == NodeEvent::Client)
            {
                marks.push(Symbol::ClientRequest);
            }
            for message in overview.in_flight(diagram) {
                if is_blocked(message, diagram) {
                    marks.push(Symbol::Dropped);
                }
                if message.class.is_rejection {
                    marks.push(Symbol::Refused);
                }
                if message.from == message.to {
                    marks.push(Symbol::ToSelf);
                }
            }
        }
        marks
    }
}

/// Whether the link or the receiver of a message in flight is down.
fn is_blocked(&ShownMessage { from, to, .. }: &ShownMessage, diagram: &Diagram) -> bool {
    let crosses_partition =
        diagram.partition_groups.iter().any(|group| group.contains(from) != group.contains(to));
    crosses_partition
        || diagram.cut_links.contains(&(from, to))
        || diagram.card(to).is_some_and(|card| !card.up)
}
