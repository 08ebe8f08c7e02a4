//! The cards of a map. Their shape shows a node's state, so that it can be seen without colors.
//!
//! ```text
//! ╭n2 follower──╮ ╭[n4]candidate╮ ╭n1 ⊗ crashed╌╮ ╔n3 acceptor══╗
//! │term 2       │ │term 2       │ ╎term 1       ╎ ║promised 1.n1║
//! │voted n4     │ │voted n4     │ ╎voted n1     ╎ ║has X in 1.n1║
//! ╰━━━━━━━━━────╯ ╰━━━━━━───────╯ ╰╌╌╌╌╌╌╌╌╌╌╌╌╌╯ ╚═ decided X ═╝
//! ```
//! The lower edge is the node's timer. A leader is filled, and a stale one dimmed. Brackets mark the selected node. A
//! card of one row has only its sides.
//!
//! The *title* is the node's name and role, and the *body* its state. On a board whose tracker does not count a node's
//! votes, a *meter* has a square for each one that the node needs.

use super::MapScene;
use crate::diagram::contents::Card;
use crate::diagram::map::CARD_ROWS;
use crate::model::overview::{CardKind, NodeRow, QuorumProgress, StateCell, Tone};
use crate::model::{Activity, NodeId, NodeNames};
use crate::tui::theme::Theme;
use crate::tui::widgets::paint::{Painter, Wording, left_of};
use crate::util::text::join;
use crate::util::text_layout::{cut, width};
use ratatui::layout::Rect;
use ratatui::style::Style;
use ratatui::symbols::border;

/// The share of a timer below which it is about to fire.
const NEARLY_OUT: f32 = 0.25;
/// The share of a timer below which the edge of a filled card fades. A shorter gap would look like a flaw in the card.
const FADING: f32 = 0.75;
/// The last row of a filled card.
const HALF_BLOCK: &str = "▀";
/// The width of the letter of a partition's group.
const LETTER_WIDTH: u16 = 3;
/// The width below which a card has no edges, and shows only its name and the symbol of its role.
const MIN_EDGED_WIDTH: u16 = 6;
/// The width from which a card can spare a blank before its texts, and room in its title for the letter of a group.
const ROOMY_WIDTH: u16 = 18;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Shape {
    Outline,
    /// A candidate or a proposer.
    Asking,
    /// A leader.
    Filled,
    /// A stale leader.
    Dimmed,
    /// A node that is down.
    Dashed,
    /// A node that knows the decision.
    Double,
}

/// Whether a card has at least one row between its edges. Otherwise its title is all that it shows.
fn is_framed(card: Rect) -> bool {
    card.height >= CARD_ROWS
}

/// The lines and colors of a card.
struct Look {
    /// `None` for a filled card.
    border: Option<border::Set<'static>>,
    edge: Style,
    title: Style,
    caption: Style,
}

/// A node as its card shows it.
struct Node<'a> {
    card: &'a Card,
    row: &'a NodeRow,
    shape: Shape,
    hue: u64,
    is_selected: bool,
    /// The share of its timer that is left.
    timer: Option<f32>,
}

impl Node<'_> {
    /// Its name, in brackets if it is selected.
    fn name(&self, names: &NodeNames) -> String {
        let name = names.of(self.card.id);
        if self.is_selected { format!("[{name}]") } else { name.into() }
    }
}

fn shape(card: &Card, row: &NodeRow) -> Shape {
    if !card.up {
        return Shape::Dashed;
    }
    match row.activity.unwrap_or(card.activity()) {
        _ if row.kind == CardKind::OnlyProposer => Shape::Asking,
        Activity::Leading if row.kind == CardKind::AlsoProposer => Shape::Asking,
        Activity::Leading if row.superseded_role.is_some() => Shape::Dimmed,
        Activity::Leading => Shape::Filled,
        Activity::Campaigning => Shape::Asking,
        Activity::Decided => Shape::Double,
        _ => {
            let counts_votes = row.vote_progress.is_some();
            if counts_votes { Shape::Asking } else { Shape::Outline }
        }
    }
}

impl Look {
    fn of(node: &Node<'_>, theme: Theme) -> Look {
        let glyphs = theme.glyphs;
        let colored = theme.term_text(node.hue);
        let outline =
            Look { border: Some(glyphs.border), edge: theme.border, title: theme.strong, caption: colored };

        match node.shape {
            Shape::Outline => outline,
            Shape::Asking => {
                let own_vote = node
                    .row
                    .card_lines
                    .iter()
                    .find(|line| line.vote.is_some_and(|vote| vote.node == node.row.id));
                let edge = theme.candidate_text(node.hue, own_vote.and_then(|line| line.rival_status));
                Look { edge, title: edge.bold(), ..outline }
            }
            Shape::Dashed => {
                Look { border: Some(glyphs.dashed), edge: theme.faint, title: theme.bad, caption: theme.dim }
            }
            Shape::Double => {
                Look { border: Some(glyphs.double), edge: theme.good(), caption: theme.good(), ..outline }
            }
            Shape::Filled if theme.has_backgrounds() => {
                Look::filled(theme.text_on(theme.term_background(node.hue)))
            }
            Shape::Filled => Look::filled(theme.text.reversed()),
            Shape::Dimmed if theme.has_backgrounds() => {
                Look::filled(theme.text_on(theme.pale_term_background(node.hue)))
            }
            Shape::Dimmed => {
                let dimmed = theme.text.reversed().dim();
                Look { title: dimmed, ..Look::filled(dimmed) }
            }
        }
    }

    fn filled(style: Style) -> Look {
        Look { border: None, edge: style, title: style.bold(), caption: style }
    }
}

/// A style for text on an edge. Where there are no shades, the cells of an edge are dim.
pub fn style_on_border(style: Style) -> Style {
    Style::new().not_dim().patch(style)
}

/// The first text that fits, or else the last one, cut.
fn first_fitting(texts: &[String], columns: u16, theme: Theme) -> String {
    let columns = usize::from(columns);
    let fitting = texts.iter().find(|text| width(text) <= columns).or(texts.last());
    fitting.map_or_default(|text| cut(text, columns, theme.glyphs.more))
}

/// Draws the card of a node. `letter` names its group, if no line shows the partition.
pub fn draw(painter: &mut Painter<'_>, scene: &MapScene<'_>, node: NodeId, area: Rect, letter: Option<char>) {
    if !area.is_empty() {
        CardPainter { painter, scene }.draw_card(node, area, letter);
    }
}

struct CardPainter<'a, 'p> {
    painter: &'a mut Painter<'p>,
    scene: &'a MapScene<'a>,
}

impl<'a> CardPainter<'a, '_> {
    /// Draws the edges of a card, its timer, its title and its body, as far as its height allows.
    fn draw_card(&mut self, id: NodeId, area: Rect, letter: Option<char>) {
        let Some(node) = self.node(id) else { return };
        let theme = self.painter.theme;
        let mut look = Look::of(&node, theme);
        if !is_framed(area) && node.shape == Shape::Outline {
            // The title is all that can have the color of the node's term.
            look.title = look.caption.bold();
        }
        if area.width < MIN_EDGED_WIDTH {
            return self.draw_bare(area, &node, &look, letter);
        }

        let area = self.widened_for_role(area, &node);
        self.draw_edges(area, &look);
        let lines = if is_framed(area) { self.lines(&node, &look, area.width - 2) } else { Vec::new() };
        let inner_rows = if self.scene.has_captions { usize::from(area.height.saturating_sub(2)) } else { 0 };
        let has_free_edge = lines.len() <= inner_rows;
        let can_trim = is_framed(area) && self.scene.has_captions && has_free_edge;
        if can_trim && look.border.is_none() && theme.has_half_blocks() {
            self.trim_filled_card(area, &node, &look);
        } else if is_framed(area)
            && let Some(share) = node.timer
        {
            self.draw_timer(area, &node, &look, share);
        }

        for (y, (text, style)) in (area.y + 1..).zip(lines.iter().take(inner_rows)) {
            let indent = u16::from(area.width >= ROOMY_WIDTH && width(text) + 2 < area.width.into());
            self.painter.put(area, (area.x + 1 + indent, y), text, style_on_border(*style));
        }

        // The texts in the edges make way for the letter of a side.
        let edge_line = lines.get(inner_rows);
        let edge_columns = edge_line.map_or(0, |(text, _)| width(text) as u16);
        let tag = letter.map_or(Rect::ZERO, |letter| self.draw_tag(area, &look, letter, edge_columns));
        if let Some((text, style)) = edge_line {
            let lower_edge = Rect { x: area.x + 1, y: area.bottom() - 1, width: area.width - 2, height: 1 };
            self.draw_in_lower_edge(left_of(lower_edge, tag), text, *style);
        }
        self.draw_title(area, tag, &node, &look);
    }

    /// A framed card that is one column too narrow for its role grows into the gap after it.
    fn widened_for_role(&self, area: Rect, node: &Node<'_>) -> Rect {
        let title_width = width(node.card.id.name())
            + 1
            + width(&Wording::Short.format(&node.row.role, self.painter.catalog));
        let lacks_one_column = title_width + 1 == usize::from(area.width);
        let can_grow = is_framed(area) && area.right() < self.painter.buffer.area.right();
        Rect { width: area.width + u16::from(lacks_one_column && can_grow), ..area }
    }

    /// Draws a card without edges. The letter of its group is in the gap after it, unless the role's symbol needs that.
    fn draw_bare(&mut self, area: Rect, node: &Node<'_>, look: &Look, letter: Option<char>) {
        let theme = self.painter.theme;
        let card = node.card;
        let symbol = self.role_symbol(node).unwrap_or("");
        let name =
            cut(self.painter.catalog.names().of(card.id), usize::from(area.width - 1), theme.glyphs.more);
        let name = if node.is_selected { format!("[{name}]") } else { name };

        let indent = area.width.saturating_sub(width(&name) as u16) / 2;
        let is_symbol_in_gap = !symbol.is_empty() && usize::from(area.width - indent) == width(&name);
        let letter = letter.filter(|_| !is_symbol_in_gap);
        self.painter.clear(area, theme.window_background.patch(look.title));
        // The selected node may need the gap, for its closing bracket or for the symbol after that.
        let room = area.width - indent + u16::from(node.is_selected && letter.is_none());
        self.painter.write((area.x + indent, area.y), &(name + symbol), room, look.title);
        if let Some(letter) = letter {
            self.painter.write((area.right(), area.y), &letter.to_string(), 1, theme.bad);
        }
    }

    /// Draws the letter of a node's side in a partition, at the right of an edge. It leaves `edge_columns` of the lower
    /// edge to the text there. Returns its cells.
    fn draw_tag(&mut self, area: Rect, look: &Look, letter: char, edge_columns: u16) -> Rect {
        // A narrow card needs its upper edge for the title.
        let is_below = area.width < ROOMY_WIDTH;
        let y = if is_below { area.bottom() - 1 } else { area.y };

        // Where room is short, the letter has no blanks around it, and then it takes the corner.
        let is_crowded = is_below && edge_columns > 0 && edge_columns + LETTER_WIDTH + 2 > area.width;
        let text =
            if area.width > 3 * LETTER_WIDTH && !is_crowded { format!(" {letter} ") } else { letter.into() };
        let columns = text.len() as u16;
        let x = area.right() - columns - u16::from(area.width > MIN_EDGED_WIDTH && !is_crowded);

        let theme = self.painter.theme;
        let is_on_fill = self.painter.buffer[(x, y)].symbol() != HALF_BLOCK && look.border.is_none();
        let style = if is_on_fill { look.title } else { theme.background.patch(theme.bad) };
        self.painter.write((x, y), &text, columns, style_on_border(style));
        Rect::new(x, y, columns, 1)
    }

    /// Collects what the diagram and the table say about a node.
    fn node(&self, id: NodeId) -> Option<Node<'a>> {
        let scene = self.scene;
        let card = scene.diagram.card(id)?;
        let row = scene.table.rows.iter().find(|row| row.id == id)?;
        let gauge =
            scene.table.timer_column().and_then(|column| column.cells.get(id.index())?.timer_progress);
        let timer = gauge.map(|(remaining_ms, total_ms)| {
            (remaining_ms as f32 - scene.elapsed_ms) / total_ms.max(1) as f32
        });
        let is_selected = scene.selected_node == Some(id);
        let hue = if scene.uses_table_colors { row.hue.unwrap_or(card.hue) } else { card.hue };
        Some(Node { card, row, hue, shape: shape(card, row), is_selected, timer })
    }

    /// Draws the background and the edges of a card.
    fn draw_edges(&mut self, area: Rect, look: &Look) {
        let theme = self.painter.theme;
        let Some(border) = look.border else {
            return self.painter.clear(area, theme.background.patch(look.edge));
        };

        if area.height > 1 {
            self.painter.clear(area, theme.background);
            self.painter.outline(area, border, look.edge);
            return;
        }
        self.painter.clear(area, theme.window_background);
        let is_round = border == theme.glyphs.border;
        let (left, right) = if is_round { ("(", ")") } else { (border.vertical_left, border.vertical_right) };
        self.painter.write((area.x, area.y), left, 1, look.edge);
        self.painter.write((area.right() - 1, area.y), right, 1, look.edge);
    }

    /// Ends a filled card in the middle of its empty last row, where the lower edge of an outline is. That edge fades
    /// from the right as the node's timer runs down.
    fn trim_filled_card(&mut self, area: Rect, node: &Node<'_>, look: &Look) {
        let theme = self.painter.theme;
        let Some(color) = look.edge.bg else { return };
        let last_row = Rect { y: area.bottom() - 1, height: 1, ..area };
        self.painter.clear(last_row, theme.background);

        let share = node.timer.filter(|share| *share < FADING).unwrap_or(1.0).max(0.0);
        let remaining = (share * f32::from(area.width)).ceil() as u16;
        let faded = if node.shape == Shape::Filled {
            theme.pale_term_background(node.hue)
        } else {
            theme.colors.raised
        };
        let edge = HALF_BLOCK.repeat(area.width.into());
        self.painter.write(last_row.as_position(), &edge, area.width, Style::new().fg(faded));
        self.painter.write(last_row.as_position(), &edge, remaining, Style::new().fg(color));
    }

    /// Draws the share of the timer that is left as a bar over the lower edge, to half a cell.
    fn draw_timer(&mut self, area: Rect, node: &Node<'_>, look: &Look, share: f32) {
        let theme = self.painter.theme;
        let room = area.width - 2;
        let halves = (share.clamp(0.0, 1.0) * f32::from(2 * room)).ceil() as usize;
        let (whole, _) = theme.glyphs.gauge;
        // Half a cell of the bar continues as the edge, which a filled card lacks.
        let half = if look.border.is_some() { theme.glyphs.half_gauge } else { whole };
        let bar = whole.repeat(halves / 2) + &half.repeat(halves % 2);

        let style = if node.shape == Shape::Filled && theme.has_backgrounds() {
            look.edge.fg(theme.pale_term_background(node.hue))
        } else if look.border.is_none() {
            look.edge
        } else if share < NEARLY_OUT {
            theme.warn.not_dim()
        } else {
            theme.dim.not_dim()
        };
        self.painter.write((area.x + 1, area.bottom() - 1), &bar, room, style);
    }

    /// Writes the name and the role. Rather than lose the role, a long title covers the corners, but never the `tag`.
    fn draw_title(&mut self, card: Rect, tag: Rect, node: &Node<'_>, look: &Look) {
        let is_inside = is_framed(card) && !self.scene.has_captions;
        let whole_row = Rect { y: card.y + u16::from(is_inside), height: 1, ..card };
        let free = left_of(whole_row, tag);
        // The first cell of a tag counts as the right corner.
        let has_tag = free != whole_row;
        let row = Rect { width: free.width + u16::from(has_tag), ..free };

        let titles = self.titles(node, card);
        let between_corners =
            titles[..titles.len() - 1].iter().find(|title| width(title) + 2 <= row.width.into());
        // The brackets of the selected node may need the gap after its card.
        let room = free.width + u16::from(node.is_selected && is_framed(card) && !has_tag);
        let covering = || {
            // The symbol of the role matters more than the blank before it.
            let compact =
                self.role_symbol(node).map(|symbol| node.name(self.painter.catalog.names()) + symbol);
            first_fitting(&[&titles[1..], compact.as_slice()].concat(), room, self.painter.theme)
        };
        let mut title = between_corners.cloned().unwrap_or_else(covering);

        let is_airy = row.width >= ROOMY_WIDTH || !self.scene.has_captions;
        if is_airy && width(&title) + 4 <= row.width.into() {
            title = format!(" {title} ");
        }
        if !is_framed(card) && width(&title) + 1 == usize::from(row.width) && !has_tag {
            // One side alone would look like a part of the title.
            title.insert(0, ' ');
        }
        let x = row.x + u16::from(width(&title) < free.width.into());
        self.painter.write((x, row.y), &title, room, style_on_border(look.title));
    }

    /// The symbol that stands for a role if there is no room for its name. A stale leader does not get that of a leader.
    fn role_symbol(&self, node: &Node<'_>) -> Option<&'static str> {
        let card = node.card;
        let is_stale = node.row.superseded_role.is_some();
        let is_proposing = node.row.kind != CardKind::Usual && card.activity() == Activity::Leading;
        let activity = if is_proposing { Activity::Campaigning } else { card.activity() };
        self.painter
            .theme
            .glyphs
            .role_symbol(card.up, card.paused, activity)
            .filter(|_| !is_stale || card.paused)
    }

    /// The name with the role, from the longest form to the shortest. Only the last one lacks the role.
    fn titles(&self, node: &Node<'_>, area: Rect) -> Vec<String> {
        let card = node.card;
        let name = node.name(self.painter.catalog.names());
        let with_symbol = self.role_symbol(node).map_or(name.clone(), |symbol| format!("{name} {symbol}"));

        let mut titles = Vec::new();
        let mut role = &node.row.role;
        if !is_framed(area) {
            // The title has to stand in for the body.
            titles.extend(
                node.row.vote_progress.iter().map(|meter| format!("{with_symbol} {}", self.segments(meter))),
            );
            role = node.row.one_line_summary.as_ref().or(node.row.superseded_role.as_ref()).unwrap_or(role);
        }
        let roles = self.painter.both_forms(role);
        if !card.up || card.paused {
            titles.push(format!("{with_symbol} {}", roles[0]));
        }
        titles.extend(roles.iter().map(|role| format!("{name} {role}")));
        if node.is_selected && is_framed(area) {
            // The bracket separates the name from the role, so the blank goes before a corner does.
            titles.push(format!("{name}{}", roles[1]));
        }
        titles.push(with_symbol);

        // A lesson may show no roles.
        for title in &mut titles {
            title.truncate(title.trim_end().len());
        }
        titles
    }

    /// The lines of the body and then the meter, each in the longest form that fits.
    fn lines(&self, node: &Node<'_>, look: &Look, room: u16) -> Vec<(String, Style)> {
        let Painter { theme, catalog, .. } = *self.painter;
        let body = node.row.card_lines.iter().map(|line| {
            (self.painter.text_fitting(&line.text, room.into()), self.line_style(line, node, look))
        });
        let meter = node.row.vote_progress.iter().map(|meter| {
            let segments = self.segments(meter);
            let named = format!("{} {segments}", catalog.get(meter.text_key));
            (first_fitting(&[named, segments], room, theme), look.caption)
        });
        body.chain(meter).collect()
    }

    /// A line has the color of its own term or ballot, and is bold if it has just changed.
    fn line_style(&self, line: &StateCell, node: &Node<'_>, look: &Look) -> Style {
        let theme = self.painter.theme;
        let style = if look.border.is_none() || node.shape == Shape::Dashed {
            look.caption
        } else if line.tone != Tone::Neutral {
            theme.tone(line.tone)
        } else if line.text.arguments.is_empty() {
            // It only says that there is no value.
            theme.dim
        } else {
            theme.candidate_text(line.hue, line.rival_status)
        };
        if line.changed { style.bold() } else { style }
    }

    /// Writes a text into the right part of the lower edge. A timer runs down toward the left, so its end stays visible.
    fn draw_in_lower_edge(&mut self, edge: Rect, text: &str, style: Style) {
        let room = usize::from(edge.width);
        let more = self.painter.theme.glyphs.more;
        let text = if width(text) + 2 <= room { format!(" {text} ") } else { cut(text, room, more) };
        let x = edge.right() - width(&text) as u16;
        self.painter.write((x, edge.y), &text, edge.width, style_on_border(style));
    }

    /// A segment for each vote that is needed, filled if the node has it. A joint configuration needs two sets.
    fn segments(&self, meter: &QuorumProgress) -> String {
        let (full, empty) = self.painter.theme.glyphs.segments;
        let sets = meter.quorums.iter().map(|quorum| {
            let have = quorum.agreed.min(quorum.needed);
            full.repeat(have) + &empty.repeat(quorum.needed - have)
        });
        join(sets, "+")
    }
}
