//! The lab's clients: the latest ones [above the cards](above_cards), and all of them in a table.
//!
//! The *subject* of a request is its command, and the *outcome* is what its client knows. What is true stands beside
//! the logs.

use super::drawing::PaneContext;
use crate::model::RequestStatus;
use crate::model::overview::Tone;
use crate::session::clients::attempts::AttemptRow;
use crate::tui::widgets::paint::TextRows;
use ratatui::style::Style;
use ratatui::text::Line;

pub(crate) mod above_cards;

/// What the client knows. An answer that is wrong, or names another value, does not look like a success.
pub(crate) fn client_status_text(request: &AttemptRow, cx: PaneContext<'_>) -> (String, Style) {
    let theme = cx.theme;
    let text = request.client_knowledge(cx.catalog);
    match request.attempt.status {
        RequestStatus::Pending | RequestStatus::Unknown => (text, theme.dim),
        RequestStatus::Refused(_) => (text, theme.bad.not_bold()),
        RequestStatus::Acknowledged(_) if request.tone() != Tone::Good => (text, theme.warn),
        RequestStatus::Acknowledged(_) => (format!("{} {text}", theme.glyphs.yes), theme.good()),
    }
}

/// The table of all requests, for the *Clients* view.
pub fn table(cx: PaneContext<'_>, rows: &mut TextRows) {
    for line in cx.run.session().client_table(cx.run.facts(), rows.columns, cx.catalog) {
        let style = if line.tone == Tone::Neutral { cx.theme.text } else { cx.theme.tone(line.tone) };
        rows.push(Line::styled(line.text, style));
    }
}
