//! Nodes as cards in a ring, as rows, or as chips.

use super::{DiagramPainter, signed_distance};
use crate::diagram::areas::Area;
use crate::diagram::contents::{Card, Tally};
use crate::diagram::placement::LARGE_CHAR_COLUMNS;
use crate::model::Activity;
use crate::tui::view::pixels::glyph;
use crate::tui::view::{cut, pad, to_rect, width};
use ratatui::style::{Color, Style};
use ratatui::widgets::{Block, Widget};
use ratatui::{buffer::Buffer, symbols::border};

const GLOW: f32 = 5.0; // in pixels
const FADE_MS: u64 = 400; // how long a crashed node fades, in milliseconds

impl DiagramPainter<'_> {
    pub(super) fn card(&mut self, card: &Card) {
        let Some(area) = self.placement.card(card.id) else { return };
        let theme = self.theme;
        let is_selected = self.scene.node == Some(card.id);
        let news = self.scene.recent_changes.iter().find(|(node, _)| *node == card.id).map(|(_, ago)| *ago);
        if is_selected {
            self.corners(area);
        }
        if card.is_leader() && news.is_some() {
            self.rays(area, theme.hue(card.hue));
        }

        if card.up && theme.has_backgrounds() {
            self.body(card, area);
        } else if !card.up && area.rows < 3 {
            self.canvas.fill(to_rect(area), theme.colors.background);
        } else {
            self.outline(area, card, is_selected);
        }

        match news {
            Some(ago) if !card.up && ago < FADE_MS => self.fade_out(area, ago),
            _ => self.card_text(card, area),
        }
    }

    /// The main number in large digits, and the lines next to it.
    fn card_text(&mut self, card: &Card, area: Area) {
        let theme = self.theme;
        let scale = self.placement.scale;
        let style = if card.up { theme.on(self.background(card)).bold() } else { theme.dim };
        let name = card.id.to_string();
        let mut lines = self.lines(card);
        let mut large = card.main_number().unwrap_or_default();

        // A large card with nothing else to show has its name in large letters.
        let is_bare = large.is_empty() && lines.iter().map(|line| line.trim_end()).eq([name.as_str()]);
        let fits =
            area.rows > 2 * scale + 1 && area.columns >= 4 + name.len() as u16 * LARGE_CHAR_COLUMNS * scale;
        if is_bare && fits && scale > 0 && theme.has_pixels() {
            large = &name;
            lines.clear();
        }

        if scale > 0 {
            let is_gray = !card.up && theme.has_backgrounds();
            let color = if is_gray { theme.colors.dim } else { style.fg.unwrap_or(Color::White) };
            let top = area.row * 2 + (area.rows * 2).saturating_sub(5 * scale) / 2;
            for (index, ch) in (0..).zip(large.bytes()) {
                let column = area.column + 2 + index * LARGE_CHAR_COLUMNS * scale;
                self.canvas.stamp((column, top), (glyph(ch), 3), scale.into(), color);
            }
        }

        let left = area.column + 2 + (large.len() as u16 * LARGE_CHAR_COLUMNS).max(1) * scale;
        let top = area.row + area.rows.saturating_sub(lines.len() as u16) / 2;
        let room = usize::from((area.column + area.columns).saturating_sub(left));
        for (row, line) in (top..area.row + area.rows).zip(lines) {
            self.label((left, row), cut(&line, room, theme.glyphs.more), style);
        }
    }

    /// The background of a node: strong for a leader, pale for a follower.
    fn background(&self, card: &Card) -> Color {
        if card.is_leader() { self.theme.hue(card.hue) } else { self.theme.pale(card.hue) }
    }

    /// The background of a card; with enough shades it has soft corners, and the leader a glow.
    fn body(&mut self, card: &Card, area: Area) {
        let (color, ((left, top), (right, low))) = (self.background(card), area.corners());
        if !self.theme.is_soft() {
            return self.canvas.fill(to_rect(area), color);
        }
        if card.is_leader() {
            self.glow(area, color, GLOW);
        }
        self.canvas.shade(area.corners(), color, |(x, y)| {
            let is_corner = (x < left + 1.0 || x > right - 1.0) && (y < top + 1.0 || y > low - 1.0);
            f32::from(!is_corner)
        });
    }

    /// A glow around a leader, if there are enough shades.
    fn glow(&mut self, area: Area, color: Color, reach: f32) {
        let ((left, top), (right, low)) = area.corners();
        let around = ((left - reach, top - reach), (right + reach, low + reach));
        if self.theme.is_soft() {
            self.canvas.shade(around, color, |at| (1.0 - signed_distance(area, at) / reach).max(0.0) * 0.3);
        }
    }

    fn lines(&self, card: &Card) -> Vec<String> {
        let mut lines = vec![format!("{} {}", card.id, self.role(card))];
        // The main number is printed once: in large digits, if the card has them.
        let large = card.main_number().filter(|_| self.placement.scale > 0 && self.theme.has_pixels());
        let is_repeated = |fact: &String| large.is_some() && fact.strip_prefix("= ") == large;
        lines.extend(card.facts(self.catalog).into_iter().filter(|fact| !is_repeated(fact)));
        if let Some(tally) = card.tally {
            let (word, segments) = (self.catalog.get(tally.word), self.segments(tally));
            let count = tally.count(self.catalog);
            match self.placement.is_split {
                true => lines.extend([format!("{word} {count}"), segments]),
                false => lines.push(format!("{word} {segments} {count}")),
            }
        }
        lines
    }

    /// A segment for each node, with a bar at a majority.
    fn segments(&self, tally: Tally) -> String {
        let ((full, empty), bar) = (self.theme.glyphs.segments, self.theme.glyphs.commit_bar);
        let segment = |index: usize| {
            let after = if index + 1 == tally.needed { bar } else { "" };
            [if index < tally.yes { full } else { empty }, after].concat()
        };
        (0..tally.of).map(segment).collect()
    }

    fn role(&self, card: &Card) -> String {
        let word = card.role_text(self.catalog);
        format!("{} {word}", self.role_glyph(card)).trim().into()
    }

    fn role_glyph(&self, card: &Card) -> &'static str {
        let activity = card.status.map_or(Activity::Rests, |status| status.doing);
        self.theme.glyphs.role(card.up, card.paused, activity).unwrap_or_default()
    }

    /// An outline for a node without background color.
    fn outline(&mut self, area: Area, card: &Card, selected: bool) {
        let theme = self.theme;
        let area = to_rect(area);
        let set = if !theme.glyphs.is_unicode {
            theme.glyphs.border
        } else if selected && !theme.has_backgrounds() {
            border::DOUBLE
        } else if !card.up {
            border::LIGHT_DOUBLE_DASHED
        } else if card.is_leader() {
            border::THICK
        } else {
            border::PLAIN
        };

        let mut lines = Buffer::empty(area);
        Block::bordered().border_set(set).render(area, &mut lines);
        self.canvas.fill(area, theme.colors.background);
        for at in area.positions().filter(|at| lines[*at].symbol() != " ") {
            let style = if selected { theme.strong } else { theme.dim };
            self.canvas.mark((f32::from(at.x), f32::from(at.y) * 2.0), lines[at].symbol(), style);
        }
    }

    /// A crashed node fades out like an old television.
    fn fade_out(&mut self, area: Area, ago: u64) {
        let ((left, top), (right, low)) = area.corners();
        let (middle, left_over) = ((top + low) / 2.0, 1.0 - ago as f32 / FADE_MS as f32);
        let half = ((low - top) / 2.0 * (left_over * 2.0 - 1.0)).max(0.5);
        let inset = (right - left) / 2.0 * (1.0 - left_over * 2.0).clamp(0.0, 1.0);
        let body = ((left + inset, (middle - half).floor()), (right - inset, (middle + half).floor()));
        self.canvas.shade(body, self.theme.colors.text, |_| 1.0);
    }

    /// The style of a node without a card.
    fn row_style(&self, card: &Card) -> Style {
        match card.up {
            false => self.theme.dim,
            true if !self.theme.has_backgrounds() && card.is_leader() => self.theme.highlight,
            true => self.theme.on(self.background(card)),
        }
    }

    pub(super) fn row(&mut self, card: &Card) {
        let Some(seat) = self.placement.node_area(card.id) else { return };
        let placement = self.placement;
        let theme = self.theme;
        let style = if self.scene.node == Some(card.id) { theme.highlight } else { self.row_style(card) };
        let role = if placement.role > 1 { self.role(card) } else { self.role_glyph(card).into() };
        let name = format!(" {} {role}", card.id);

        let (fields, joint_counts) = card.row_texts(self.catalog);
        let fields = if placement.fact > 0 { fields } else { String::new() };
        let fields = cut(&fields, placement.fact.into(), theme.glyphs.more);
        let room = usize::from(placement.header_width()).saturating_sub(width(&fields) + 1).max(width(&name));
        self.label((seat.column, seat.row), format!("{}{fields} ", pad(&name, room, "")), style);
        if self.scene.diagram.cut_off().contains(card.id) {
            self.mark_cut_off(seat);
        }

        if placement.tally == 0 {
            return;
        }
        let counts = match card.tally {
            Some(tally) => {
                let word = self.catalog.get(tally.word);
                format!("{word} {} {}", self.segments(tally), tally.count(self.catalog))
            }
            None => joint_counts,
        };
        self.label((seat.column + placement.header_width() + 1, seat.row), counts, theme.text);
    }

    /// Rows have no wall between them. The mark goes before the row, or else into its first column.
    fn mark_cut_off(&mut self, seat: Area) {
        let theme = self.theme;
        let edge = self.placement.area.column;
        let mark = format!("{} {} ", theme.glyphs.down, self.catalog.get("diagram.cut-off"));
        // Its last space may overlap the space that the row begins with.
        match (seat.column + 1).checked_sub(width(&mark) as u16) {
            Some(left) if left >= edge => {
                self.label((left.saturating_sub(1).max(edge), seat.row), mark, theme.bad)
            }
            _ => self.label((seat.column, seat.row), theme.glyphs.down, theme.on(theme.colors.lost)),
        }
    }

    pub(super) fn chip(&mut self, card: &Card) {
        let Some(seat) = self.placement.node_area(card.id).filter(|seat| seat.rows > 0) else { return };
        let asks = card.tally.filter(|_| card.up && !card.is_leader());
        let named = |sign: &str| format!("{} {sign}", card.id);
        let count = asks
            .map(|tally| named(&tally.count(self.catalog)))
            .filter(|text| width(text) <= seat.columns.into());
        let text = pad(&count.unwrap_or_else(|| named(self.role_glyph(card))), seat.columns.into(), "");
        self.label((seat.column, seat.row), text, self.row_style(card));
    }
}
