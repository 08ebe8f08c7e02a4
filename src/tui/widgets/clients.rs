//! A request to each node, above its card, with what its client knows.
//!
//! ```text
//! ▾ client: X no reply                              client: Y waiting ▾
//! ```

use crate::tui::widgets::paint::Painter;
use crate::util::text_layout::{cut, width};
use ratatui::layout::Rect;
use ratatui::style::Style;
use ratatui::text::{Line, Span};

/// The width of the pointer and its blank.
const POINTER_WIDTH: u16 = 2;
/// A longer command is cut if its outcome needs the room.
const MAX_SUBJECT_WIDTH: usize = 14;

pub struct ShownClient {
    /// The card of the node that has received the request.
    pub node_card_area: Rect,
    /// The request as the learner reads it.
    pub command: String,
    /// What the client knows.
    pub outcome: String,
    pub short_outcome: String,
    pub outcome_style: Style,
}

/// Draws clients from left to right. A text runs to the right of its pointer if it can, and otherwise to the left.
pub fn draw(painter: &mut Painter<'_>, row: Rect, clients: &[ShownClient]) {
    let theme = painter.theme;
    let mut free_from = row.x;
    for (index, client) in clients.iter().enumerate() {
        let card = client.node_card_area;
        let limit = clients.get(index + 1).map_or(row.right(), |next| next.node_card_area.x);
        let right_room = limit.saturating_sub(card.x + 1 + POINTER_WIDTH);
        let left_room = card.right().saturating_sub(free_from + POINTER_WIDTH);

        // Rather than be cut, a text takes the blanks around its pointer.
        let room = usize::from(right_room.max(left_room));
        let shortest = width(&client.command) + 1 + width(&client.short_outcome);
        let is_tight = (room + 1..=usize::from(right_room + POINTER_WIDTH)).contains(&shortest);

        let line = wording(client, if is_tight { shortest } else { room }, painter);
        let columns = line.width() as u16;
        let (pointer_x, x) = if is_tight {
            (card.x, card.x + 1)
        } else if columns <= right_room {
            (card.x + 1, card.x + 1 + POINTER_WIDTH)
        } else {
            (card.right() - 1, card.right().saturating_sub(POINTER_WIDTH + columns))
        };

        painter.put(row, (pointer_x, row.y), theme.glyphs.client, theme.dim);
        painter.lines(Rect { x, width: columns, ..row }.intersection(row), [&line]);
        free_from = (x + columns).max(pointer_x + 1) + 2;
    }
}

/// A request in at most `room` columns. It gives up the word “client” first, and then shortens what the client knows.
fn wording(client: &ShownClient, room: usize, painter: &Painter<'_>) -> Line<'static> {
    let Painter { theme, catalog, .. } = *painter;
    let ellipsis = theme.glyphs.more;

    let outcome = Span::styled(format!(" {}", client.outcome), client.outcome_style);
    let subject_room = room.saturating_sub(outcome.width()).max(MAX_SUBJECT_WIDTH).min(room);
    let subject = Span::styled(cut(&client.command, subject_room, ellipsis), theme.text);
    let label = Span::styled(format!("{} ", catalog.get("lanes.client")), theme.dim);

    if label.width() + subject.width() + outcome.width() <= room {
        return Line::from(vec![label, subject, outcome]);
    }
    if subject.width() + outcome.width() <= room {
        return Line::from(vec![subject, outcome]);
    }

    let rest = cut(&format!(" {}", client.short_outcome), room.saturating_sub(subject.width()), ellipsis);
    Line::from(vec![subject, Span::styled(rest, client.outcome_style)])
}
