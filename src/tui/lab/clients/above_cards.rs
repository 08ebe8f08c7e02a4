//! The latest request to each node, above its card, with what its client knows.
//!
//! ```text
//! ▾ client: X no reply                              client: Y waiting ▾
//! ```

use super::{MAX_SUBJECT_WIDTH, knowledge};
use crate::i18n::MessageCatalog;
use crate::i18n::text_layout::cut;
use crate::model::{Activity, Answer, NodeId, UiText};
use crate::session::clients::attempts::AttemptRow;
use crate::tui::lab::Lab;
use crate::tui::lab::context::Context;
use crate::tui::widgets::paint::{Painter, Wording};
use ratatui::layout::Rect;
use ratatui::text::{Line, Span};

/// The width of the pointer and its blank.
const POINTER_WIDTH: u16 = 2;

/// Draws the clients into a row. A text runs to the right of its pointer if it can, and otherwise to the left.
pub(in crate::tui::lab) fn draw(
    painter: &mut Painter<'_>,
    row: Rect,
    cards: &[(NodeId, Rect)],
    cx: Context<'_>,
) {
    let clients: Vec<(&AttemptRow, Rect)> =
        cards.iter().filter_map(|(node, card)| Some((request_at(*node, cx.lab)?, *card))).collect();

    let mut free_from = row.x;
    for (index, (request, card)) in clients.iter().enumerate() {
        let limit = clients.get(index + 1).map_or(row.right(), |(_, next)| next.x);
        let right_room = limit.saturating_sub(card.x + 1 + POINTER_WIDTH);
        let left_room = card.right().saturating_sub(free_from + POINTER_WIDTH);

        let line = wording(request, right_room.max(left_room).into(), cx);
        let columns = line.width() as u16;
        let (pointer_x, x) = if columns <= right_room {
            (card.x + 1, card.x + 1 + POINTER_WIDTH)
        } else {
            (card.right() - 1, card.right().saturating_sub(POINTER_WIDTH + columns))
        };
        painter.put(row, (pointer_x, row.y), cx.theme.glyphs.client, cx.theme.dim);
        painter.lines(Rect { x, width: columns, ..row }.intersection(row), [&line]);
        free_from = (x + columns).max(pointer_x + 1) + 2;
    }
}

/// The latest request to a node. A rejection is shown only in its own step, so that it hides no other client. A client
/// with an answer from a former leader leaves when another node takes a request.
fn request_at(node: NodeId, lab: &Lab) -> Option<&AttemptRow> {
    let facts = &lab.facts;
    let newest_first = || lab.cache.requests.iter().rev();
    let is_rejected =
        |row: &AttemptRow| row.attempt.is_refused() && (row.is_retried || !row.request.is_aborted);
    let is_current = |request: &AttemptRow| !is_rejected(request) || request.attempt.sent.step == facts.step;
    let request = newest_first().find(|request| request.node() == node && is_current(request))?;

    let is_present = match request.attempt.answer {
        Answer::Nothing | Answer::Unknown => !request.is_retried,
        Answer::Refused(_) if is_rejected(request) => true,
        Answer::Refused(_) | Answer::Told(_) => {
            let last_taken = newest_first().find(|request| !is_rejected(request))?;
            last_taken.node() == node
                || !facts.has_leaders()
                || facts.node(node)?.activity() == Activity::Leads
        }
    };
    is_present.then_some(request)
}

impl Lab {
    /// The number of the request above a node's card, from 1, and what its client knows.
    pub fn client_at(&self, node: NodeId, catalog: &MessageCatalog) -> Option<(u64, UiText)> {
        request_at(node, self).map(|request| (request.number, request.knowledge_text(catalog)))
    }
}

/// A request in at most `room` columns. It gives up the word “client” first, and then shortens what the client knows.
fn wording(request: &AttemptRow, room: usize, cx: Context<'_>) -> Line<'static> {
    let Context { theme, catalog, .. } = cx;
    let ellipsis = theme.glyphs.more;
    let (outcome, style) = knowledge(request, cx);
    let outcome = Span::styled(format!(" {outcome}"), style);

    let subject_room = room.saturating_sub(outcome.width()).max(MAX_SUBJECT_WIDTH).min(room);
    let subject = Span::styled(cut(&request.subject(catalog), subject_room, ellipsis), theme.text);
    let label = Span::styled(format!("{} ", catalog.get("lanes.client")), theme.dim);
    if label.width() + subject.width() + outcome.width() <= room {
        return Line::from(vec![label, subject, outcome]);
    }

    if subject.width() + outcome.width() <= room {
        return Line::from(vec![subject, outcome]);
    }

    let short = Wording::Short.format(&request.knowledge_text(catalog), catalog);
    let rest = cut(&format!(" {short}"), room.saturating_sub(subject.width()), ellipsis);
    Line::from(vec![subject, Span::styled(rest, style)])
}
