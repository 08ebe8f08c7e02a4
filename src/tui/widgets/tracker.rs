//! The round tracker: the phases of a round in order, with the current one highlighted, and a slot for each reply needed.
//!
//! ```text
//! Election of n5  Timeout ▸ RequestVote ▸ [Votes]  n5   n3  [  ] awaits 1 vote ▸ Leader
//! ```
//!
//! A *round* is one attempt of a node to get something agreed, such as an election or the replication of an entry. Two
//! rivals have a row each. A row that is too long is shortened step by step; see [`Squeeze`].

use super::paint::{Painter, Wording, widest};
use crate::i18n::MessageCatalog;
use crate::model::UiText;
use crate::model::overview::{
    AwaitedReply, ReplyBoxGroup, ReplyBoxes, ReplyBoxesState, RoundKind, RoundState, TrackedRound,
};
use crate::tui::theme::Theme;
use crate::util::text_layout::pad;
use ratatui::layout::Rect;
use ratatui::text::{Line, Span};
use std::borrow::Cow;
use std::cmp::Ordering;
use strum::VariantArray;

/// The width from which the lab uses long words. Below it, a word would grow and shrink from step to step.
const LONG_WORD_COLUMNS: u16 = 98;
/// The catalog keys for the two groups of slots in joint consensus.
const GROUP_NAMES: [&str; 2] = ["tracker.old", "tracker.new"];
/// The phase of a Raft entry in which its leader marks it committed. A reply to the client may follow.
const COMMIT_PHASE: usize = 2;

/// How much a row has given up in order to fit. Each step includes the earlier ones.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, VariantArray)]
enum Squeeze {
    Nothing,
    ShortWords,
    /// Leaves out the first phase, if it is over.
    NoFirstPhase,
    /// Leaves out the phases before the current one, unless they have slots.
    NoEarlierPhases,
    NoLaterPhases,
    /// Leaves out “awaits 1 vote”.
    NoRemainder,
    /// Draws each slot as a square.
    NoNames,
}

/// How a row words the last phases of a Raft entry.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Ending {
    MarkAndReply,
    Mark,
    /// A finished round keeps its own last phase, if the row has left out the earlier ones.
    LastPhase,
}

/// From the longest.
const ENDINGS: [Ending; 3] = [Ending::MarkAndReply, Ending::Mark, Ending::LastPhase];

/// Draws the rounds of the lab. Candidates and rivals have short titles, because their cards say the rest.
pub fn draw_with_short_titles(painter: &mut Painter<'_>, area: Rect, rounds: &[&TrackedRound]) {
    let least = if area.width < LONG_WORD_COLUMNS { Squeeze::ShortWords } else { Squeeze::Nothing };
    let titles = match rounds {
        [only] if only.kind != RoundKind::Election => Wording::Full,
        _ => Wording::Short,
    };
    draw_rows(painter, area, rounds, least, titles);
}

/// Draws the most relevant rounds, one on each row of the area.
pub fn draw(painter: &mut Painter<'_>, area: Rect, rounds: &[TrackedRound]) {
    draw_rows(painter, area, &most_relevant(rounds, area.height.into()), Squeeze::Nothing, Wording::Full);
}

/// The rounds that get one of `room` rows.
pub(super) fn most_relevant(rounds: &[TrackedRound], room: usize) -> Vec<&TrackedRound> {
    let mut rounds: Vec<&TrackedRound> = rounds.iter().collect();
    while rounds.len() > room
        && let Some(index) = superseded_round(&rounds)
    {
        rounds.remove(index);
    }
    rounds.split_off(rounds.len().saturating_sub(room))
}

/// The first stuck round that would push a running round or a decision off the screen, unless it is the newest.
fn superseded_round(rounds: &[&TrackedRound]) -> Option<usize> {
    let matters =
        |round: &&TrackedRound| round.state == RoundState::Running || round.kind == RoundKind::Decision;
    let first = rounds.iter().position(matters)?;
    (first + 1..rounds.len() - 1).find(|index| matches!(rounds[*index].state, RoundState::Stuck(_)))
}

fn draw_rows(
    painter: &mut Painter<'_>,
    area: Rect,
    rounds: &[&TrackedRound],
    least: Squeeze,
    titles: Wording,
) {
    let Painter { theme, catalog, .. } = *painter;
    let columns = usize::from(area.width);

    let squeezes = Squeeze::VARIANTS.iter().copied().filter(|squeeze| *squeeze >= least);
    let writers =
        squeezes.flat_map(|squeeze| ENDINGS.map(|ending| Writer { theme, catalog, squeeze, titles, ending }));

    let mut lines = Vec::new();
    for writer in writers {
        lines = writer.lines(rounds, columns);
        if lines.iter().all(|line| line.width() <= columns) {
            break;
        }
    }
    painter.lines(area, &lines);

    // A line that is too long even in its shortest form ends with an ellipsis.
    for (line, row) in lines.iter().zip(area.rows()) {
        if line.width() > columns {
            let last_cell = Rect { x: row.right().saturating_sub(1), width: 1, ..row }.intersection(row);
            painter.clear(last_cell, theme.background);
            painter.put(last_cell, last_cell.as_position(), theme.glyphs.more, theme.dim);
        }
    }
}

/// What the empty slots mean. One reply may fill a slot in each of two groups, so those get no number.
fn remainder(boxes: &ReplyBoxes, round: &TrackedRound) -> Option<UiText> {
    let (key, group) = match (boxes.state, &boxes.groups[..]) {
        (ReplyBoxesState::Unfillable, _) if round.is_split_vote => return Some("tracker.split-vote".into()),
        (ReplyBoxesState::Unfillable, _) => return Some(beaten_key(boxes.awaited).into()),
        (ReplyBoxesState::Waiting, _) if round.is_preempted => return Some("observed.preempted".into()),
        (ReplyBoxesState::Waiting, [group]) => (awaited_key(boxes.awaited), group),
        (ReplyBoxesState::RuleChangedByBug | ReplyBoxesState::PhaseEnded, [group]) => {
            ("tracker.missing-with-bug", group)
        }
        _ => return None,
    };
    (group.empty_count() > 0).then(|| UiText::plain(key).with("missing", group.empty_count()))
}

fn beaten_key(wanted: AwaitedReply) -> &'static str {
    match wanted {
        AwaitedReply::PreVotes | AwaitedReply::Votes => "tracker.beaten",
        AwaitedReply::YesVotes => "tracker.cannot-commit",
        _ => "tracker.outvoted",
    }
}

fn awaited_key(wanted: AwaitedReply) -> &'static str {
    match wanted {
        AwaitedReply::PreVotes => "tracker.awaits-pre-votes",
        AwaitedReply::Votes | AwaitedReply::YesVotes => "tracker.awaits-votes",
        AwaitedReply::Promises => "tracker.awaits-promises",
        AwaitedReply::Acceptances => "tracker.awaits-acceptances",
        AwaitedReply::Copies | AwaitedReply::ReadConfirmations | AwaitedReply::Acks => "tracker.awaits-acks",
    }
}

/// Words rounds in one form.
struct Writer<'a> {
    theme: Theme,
    catalog: &'a MessageCatalog,
    squeeze: Squeeze,
    /// The form of the titles while there is room.
    titles: Wording,
    ending: Ending,
}

impl Writer<'_> {
    /// One line for each round, with the titles aligned in a column.
    fn lines(&self, rounds: &[&TrackedRound], columns: usize) -> Vec<Line<'static>> {
        let theme = self.theme;
        let titles = self.titles(rounds);
        let title_width = widest(&titles).min(columns / 2);

        let mut lines = Vec::new();
        for (round, title) in rounds.iter().zip(&titles) {
            let style = if round.state == RoundState::NotStarted {
                theme.dim
            } else {
                theme.candidate_text(round.hue, round.rival_status).bold()
            };
            let mut spans = vec![Span::styled(pad(title, title_width, theme.glyphs.more) + "  ", style)];
            spans.extend(self.phases(&self.as_drawn(round)));
            lines.push(Line::from(spans));
        }
        lines
    }

    /// Titles are shortened only if they still tell the rounds apart.
    fn titles(&self, rounds: &[&TrackedRound]) -> Vec<String> {
        let worded = |wording: Wording| -> Vec<String> {
            rounds.iter().map(|round| wording.format(&round.title, self.catalog)).collect()
        };

        // A lesson that compares two rounds refers to their full titles.
        let shortened_at = if rounds.len() > 1 { Squeeze::NoNames } else { Squeeze::ShortWords };
        let titles = worded(if self.squeeze >= shortened_at { Wording::Short } else { self.titles });
        if titles.array_windows().any(|[a, b]| a == b) { worded(Wording::Full) } else { titles }
    }

    /// Joins the last phases of an entry, which take one step. A phase “Commit” would still be ahead of an entry that a
    /// majority has already committed.
    fn as_drawn<'r>(&self, round: &'r TrackedRound) -> Cow<'r, TrackedRound> {
        let keeps_last_phase = self.ending == Ending::LastPhase
            && round.state == RoundState::Done
            && self.squeeze >= Squeeze::NoEarlierPhases;
        if keeps_last_phase || !matches!(round.kind, RoundKind::ReplicateEntry(_)) {
            return Cow::Borrowed(round);
        }

        let names_reply = self.ending == Ending::MarkAndReply && round.phases.len() > COMMIT_PHASE + 1;
        let last_phase = if names_reply { "tracker.mark-and-reply" } else { "tracker.mark" };

        let mut drawn = round.clone();
        drawn.phases.truncate(COMMIT_PHASE);
        drawn.phases.push(last_phase.into());
        drawn.current_phase = round.current_phase.min(COMMIT_PHASE);
        Cow::Owned(drawn)
    }

    fn format(&self, text: &UiText) -> String {
        self.catalog.format_as(text, self.squeeze >= Squeeze::ShortWords)
    }

    /// The phases of a round with separators between them. A round that is stuck ends with the reason.
    fn phases(&self, round: &TrackedRound) -> Vec<Span<'static>> {
        let theme = self.theme;
        let current = round.current_phase;
        let is_stuck = matches!(round.state, RoundState::Stuck(_));

        let mut parts = Vec::new();
        for index in round.first_phase..round.phases.len() {
            let boxes = round.reply_boxes.as_ref().filter(|boxes| boxes.phase == index);
            let is_shown = match index.cmp(&current) {
                Ordering::Less if index == 0 => self.squeeze < Squeeze::NoFirstPhase,
                Ordering::Less => self.squeeze < Squeeze::NoEarlierPhases,
                Ordering::Equal => !is_stuck || self.squeeze < Squeeze::NoLaterPhases,
                Ordering::Greater => !is_stuck && self.squeeze < Squeeze::NoLaterPhases,
            };
            if is_shown || boxes.is_some() {
                let mut spans = vec![self.phase(round, index)];
                spans.extend(boxes.into_iter().flat_map(|boxes| self.slots(boxes, round)));
                parts.push(spans);
            }
        }

        if let RoundState::Stuck(reason) = &round.state {
            let (mark, style) = if round.has_chosen {
                (theme.glyphs.yes, theme.good())
            } else {
                (theme.glyphs.no, theme.bad)
            };
            parts.push(vec![Span::styled(format!("{mark} {}", self.format(reason)), style.not_bold())]);
        }
        parts.join(&Span::styled(format!(" {} ", theme.glyphs.selected), theme.dim))
    }

    /// The phase with this index, in a style that says whether it is over, current or yet to come.
    fn phase(&self, round: &TrackedRound, index: usize) -> Span<'static> {
        let theme = self.theme;
        let name = self.format(&round.phases[index]);
        let current = round.current_phase;

        match round.state {
            RoundState::Running if index == current => {
                let text = if theme.has_backgrounds() { format!(" {name} ") } else { format!("[{name}]") };
                Span::styled(text, theme.highlight)
            }
            RoundState::Done if index == current => {
                Span::styled(format!("{name} {}", theme.glyphs.yes), theme.good().bold())
            }
            RoundState::Running | RoundState::Done if index < current => Span::styled(name, theme.text),
            _ => Span::styled(name, theme.dim),
        }
    }

    fn slots(&self, boxes: &ReplyBoxes, round: &TrackedRound) -> Vec<Span<'static>> {
        let theme = self.theme;
        let mut spans = Vec::new();
        for (group, name) in boxes.groups.iter().zip(GROUP_NAMES) {
            if boxes.groups.len() > 1 {
                spans.push(Span::styled(format!(" {}", self.catalog.get(name)), theme.text));
            }
            spans.extend(self.group(group, round));
        }

        if let Some(text) = remainder(boxes, round).filter(|_| self.squeeze < Squeeze::NoRemainder) {
            let style = if boxes.state == ReplyBoxesState::Waiting { theme.text } else { theme.warn };
            spans.push(Span::styled(format!(" {}", self.format(&text)), style));
        }
        spans
    }

    fn group(&self, group: &ReplyBoxGroup, round: &TrackedRound) -> Vec<Span<'static>> {
        let theme = self.theme;
        if self.squeeze >= Squeeze::NoNames {
            let (full, empty) = theme.glyphs.segments;
            let squares = format!(
                " {}{}",
                full.repeat(group.voters_in_reply_order.len()),
                empty.repeat(group.empty_count())
            );
            return vec![Span::styled(squares, theme.candidate_text(round.hue, round.rival_status))];
        }

        let mut spans = Vec::new();
        for voter in &group.voters_in_reply_order {
            spans.extend([
                Span::raw(" "),
                Span::styled(
                    format!(" {} ", self.catalog.names().of(*voter)),
                    theme.candidate_tile(round.hue, round.rival_status).bold(),
                ),
            ]);
        }
        spans.push(Span::styled(" [  ]".repeat(group.empty_count()), theme.dim));
        spans
    }
}

/// The two newest rounds as plain text, if they have begun, each with only its current phase.
pub fn describe(rounds: &[TrackedRound], catalog: &MessageCatalog) -> Vec<String> {
    let newest = &rounds[rounds.len().saturating_sub(2)..];
    newest.iter().filter_map(|round| describe_round(round, catalog)).collect()
}

/// A round as plain text, with its count in place of the slots; `None` if it has not begun.
pub fn describe_round(round: &TrackedRound, catalog: &MessageCatalog) -> Option<String> {
    round.owner?;
    let phase = catalog.format(round.phases.get(round.current_phase)?);

    let state = match (&round.state, &round.quorum_progress) {
        (RoundState::NotStarted, _) => return None,
        (RoundState::Stuck(why), _) => catalog.format(why),
        (_, Some(count)) => format!("{phase} ({})", catalog.format(&count.text())),
        (_, None) => phase,
    };

    let title = round.title.clone();
    Some(catalog.fill("tracker.counted", &[("phase", title.into()), ("count", state.into())]))
}
