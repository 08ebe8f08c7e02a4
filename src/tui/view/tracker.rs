//! The round tracker: one row for each round, with its phases in order and the current one highlighted.
//!
//! ```text
//! Entry 3 (y=7)   Append ▸ Replicate: has 2 confirmed copies, needs 1 more ▸ Commit ▸ Reply to client
//! ```

use super::Painter;
use crate::i18n::MessageCatalog;
use crate::i18n::text_layout::{pad, width};
use crate::model::UiText;
use crate::model::overview::{Count, Round, RoundState};
use crate::tui::theme::Theme;
use ratatui::layout::Rect;
use ratatui::text::{Line, Span};

/// Which parts of a row are shortened.
#[derive(Clone, Copy)]
struct Form {
    short_title: bool,
    short_phases: bool,
    short_count: bool,
    only_current: bool,
    /// Whether a count says only how many more are needed.
    only_missing: bool,
}

const FULL: Form = Form {
    short_title: false,
    short_phases: false,
    short_count: false,
    only_current: false,
    only_missing: false,
};
const SHORT: Form = Form { short_title: true, short_phases: true, short_count: true, ..FULL };
/// The forms from the longest to the shortest.
const FORMS: [Form; 7] = [
    FULL,
    Form { short_phases: true, ..FULL },
    Form { short_count: true, ..FULL },
    Form { short_title: false, ..SHORT },
    SHORT,
    Form { only_current: true, ..SHORT },
    Form { only_current: true, only_missing: true, ..SHORT },
];

/// Draws the most relevant rounds, one on each row of the area, and the number of other running ones if it fits.
/// A round that has not started gives way to a running one.
pub fn draw(painter: &mut Painter<'_>, area: Rect, rounds: &[Round]) {
    let theme = painter.theme;
    let room = usize::from(area.height);
    let mut rounds = rounds.to_vec();
    if rounds.len() > room && rounds.iter().any(|round| round.state == RoundState::Running) {
        rounds.retain(|round| round.state != RoundState::Waiting);
    }
    let (hidden, shown) = rounds.split_at(rounds.len().saturating_sub(room));

    let lines = lines(shown, area.width.into(), theme, painter.catalog);
    painter.lines(area, &lines);
    for (_, row) in lines.iter().zip(area.rows()).filter(|(line, _)| line.width() > area.width.into()) {
        let end = Rect { x: row.right().saturating_sub(1), width: 1, ..row }.intersection(row);
        painter.clear(end, theme.background);
        painter.put(end, (end.x, end.y), theme.glyphs.more, theme.dim);
    }

    let running = hidden.iter().filter(|round| round.state == RoundState::Running).count();
    let narrowest = lines.iter().zip(area.rows()).min_by_key(|(line, _)| line.width());
    if running > 0
        && let Some((line, row)) = narrowest
    {
        let more = UiText::plain("tracker.more").with("count", running);
        let forms = [false, true].map(|short| painter.catalog.format_as(&more, short));
        if let Some(text) = forms.iter().find(|text| line.width() + 2 + width(text) <= area.width.into()) {
            painter.put(row, (row.right() - width(text) as u16, row.y), text, theme.dim);
        }
    }
}

/// One line for each round, in the longest form that fits into `columns`, or else in the shortest.
pub fn lines(rounds: &[Round], columns: usize, theme: Theme, catalog: &MessageCatalog) -> Vec<Line<'static>> {
    let mut lines = Vec::new();
    for form in FORMS {
        lines = lines_in_form(rounds, form, columns, theme, catalog);
        if lines.iter().all(|line| line.width() <= columns) {
            break;
        }
    }
    lines
}

fn lines_in_form(
    rounds: &[Round],
    form: Form,
    columns: usize,
    theme: Theme,
    catalog: &MessageCatalog,
) -> Vec<Line<'static>> {
    let titles: Vec<String> =
        rounds.iter().map(|it| catalog.format_as(&it.title, form.short_title)).collect();
    let title_width = titles.iter().map(|title| width(title)).max().unwrap_or(0).min(columns / 2);
    let gap = if form.short_count { " " } else { "   " };

    let mut lines = Vec::new();
    for (round, title) in rounds.iter().zip(&titles) {
        let is_idle = matches!(round.state, RoundState::Stuck(_) | RoundState::Waiting);
        let title = pad(title, title_width, theme.glyphs.more) + gap;
        let mut spans = vec![Span::styled(title, if is_idle { theme.dim } else { theme.strong })];
        if form.short_count && !form.only_current {
            spans.push(Span::raw(" "));
        }
        spans.extend(phases(round, form, theme, catalog));
        lines.push(Line::from(spans));
    }
    lines
}

/// The rounds that have begun as plain text, each with only its current phase.
pub fn describe(rounds: &[Round], catalog: &MessageCatalog) -> Vec<String> {
    let newest = &rounds[rounds.len().saturating_sub(2)..];
    newest.iter().filter_map(|round| describe_round(round, catalog)).collect()
}

fn describe_round(round: &Round, catalog: &MessageCatalog) -> Option<String> {
    // Nobody drives a round that has not begun.
    round.node?;
    let phase = catalog.format(round.phases.get(round.current)?);
    let state = match (&round.state, &round.count) {
        (RoundState::Waiting, _) => return None,
        (RoundState::Stuck(why), _) => catalog.format(why),
        (_, Some(count)) => format!("{phase} ({})", catalog.format(&count.text())),
        (_, None) => phase,
    };
    let title = catalog.format(&round.title);
    Some(catalog.fill("tracker.counted", &[("phase", title.into()), ("count", state.into())]))
}

fn phases(round: &Round, form: Form, theme: Theme, catalog: &MessageCatalog) -> Vec<Span<'static>> {
    let mut parts = Vec::new();
    for (index, phase) in round.phases.iter().enumerate() {
        let name = catalog.format_as(phase, form.short_phases);
        let is_current = index == round.current;
        parts.push(match (&round.state, &round.count) {
            (RoundState::Stuck(_), _) if form.only_current || index > round.current => continue,
            _ if form.only_current && !is_current => continue,
            (RoundState::Running, Some(count)) if is_current => {
                let key = if form.only_missing { "tracker.missing" } else { count.key };
                let count = catalog.format_as(&Count { key, ..count.clone() }.text(), form.short_count);
                let text =
                    catalog.fill("tracker.counted", &[("phase", name.into()), ("count", count.into())]);
                current(&text, theme)
            }
            (RoundState::Running, None) if is_current => current(&name, theme),
            (RoundState::Done, _) if is_current => {
                Span::styled(format!("{name} {}", theme.glyphs.yes), theme.good().bold())
            }
            (RoundState::Running | RoundState::Done, _) if index < round.current => {
                Span::styled(name, theme.text)
            }
            _ => Span::styled(name, theme.dim),
        });
    }
    if let RoundState::Stuck(why) = &round.state {
        let why = catalog.format_as(why, form.short_count);
        parts.push(Span::styled(format!("{} {why}", theme.glyphs.no), theme.bad.not_bold()));
    }
    let separator = Span::styled(format!(" {} ", theme.glyphs.selected), theme.faint);
    parts.into_iter().flat_map(|part| [separator.clone(), part]).skip(1).collect()
}

/// The current phase. Without background colors it is also bracketed.
fn current(text: &str, theme: Theme) -> Span<'static> {
    Span::styled(
        if theme.has_backgrounds() { format!(" {text} ") } else { format!("[{text}]") },
        theme.highlight,
    )
}
