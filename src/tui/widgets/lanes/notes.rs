//! The rows below the lanes. They name a partition and the faulty links, and count the messages that are out of view.
//!
//! ```text
//!      │             │      ┃      │             │             │
//!            minority   partition   majority
//! cut: n3 → n4   slow: n5 ↔ n3, n4                       ↓ 3 more
//! ```

use super::Lanes;
use super::rows::{Note, VisibleRows};
use super::texts::ArrowSpan;
use crate::diagram::links::{FaultyLinks, LinkGroup, each_link_once, groups};
use crate::diagram::sequence::lanes::Symbol;
use crate::model::{Datum, NodeId, NodeNames, UiText};
use crate::tui::theme::Theme;
use crate::tui::widgets::frame::SIDE_MARGINS;
use crate::tui::widgets::map::{MapScene, group_letter, group_size_text};
use crate::util::text::{distinct, join};
use crate::util::text_layout::{cut, width};
use ratatui::layout::Rect;

/// The blanks between two parts of a row.
const GAP: u16 = 3;

impl Lanes<'_, '_> {
    /// Draws a note in each row. The last one also counts the hidden messages.
    pub(super) fn draw_notes(&mut self, area: Rect, notes: &[Note], window: &VisibleRows<'_>) {
        for (note, line) in notes.iter().zip(area.rows()) {
            let is_last = line.bottom() == area.bottom();
            let rest = if is_last { self.draw_hidden_count(line, window) } else { line };
            match note {
                Note::Partition => self.name_partition(rest.inner(SIDE_MARGINS)),
                Note::Links => self.name_links(rest.inner(SIDE_MARGINS)),
                Note::Drawn(links) => self.draw_links(rest, *links),
                Note::OnlyCount => {}
            }
        }
    }

    /// Says at the right of a line how many messages are hidden, if any. Returns the rest of the line.
    pub(super) fn draw_hidden_count(&mut self, line: Rect, window: &VisibleRows<'_>) -> Rect {
        let Some(text) = window.hidden.label(self.painter) else { return line };
        let rest = Rect { width: line.width.saturating_sub(width(&text) as u16), ..line };
        self.write(rest.right(), line, &text, self.painter.theme.strong);
        rest
    }

    /// Names the partition and the sizes of its groups: around the bottom of its wall, or else as a list.
    fn name_partition(&mut self, line: Rect) {
        let theme = self.painter.theme;
        let name = format!(" {} ", self.painter.catalog.get("map.partition"));
        let forms = self.size_forms();
        if self.name_wall(line, &name, &forms) {
            return;
        }

        let x = self.write(line.x, line, &name, theme.alert_tag()) + 1;
        let room = usize::from(line.right().saturating_sub(x));
        let separator = format!(" {} ", Symbol::PartitionWall.character(!theme.glyphs.is_unicode));
        let lists: Vec<String> = forms.iter().map(|sizes| join(sizes, &separator)).collect();
        let Some(list) = lists.iter().find(|list| width(list) <= room).or(lists.last()) else { return };
        self.write(x, line, &cut(list, room, theme.glyphs.more), theme.bad.not_bold());
    }

    /// Writes the name below a single wall, and a size on each side if both fit. A list would put the sizes below the
    /// wrong lanes. Returns whether there is such a wall.
    fn name_wall(&mut self, line: Rect, name: &str, forms: &[Vec<String>]) -> bool {
        let theme = self.painter.theme;
        let (&[wall], 2) = (&self.walls[..], self.shown_groups().len()) else { return false };
        let length = width(name) as u16;
        let start = wall.saturating_sub(length / 2).min(line.right().saturating_sub(length)).max(line.x);
        let end = self.write(start, line, name, theme.alert_tag());

        let fits = |sizes: &&Vec<String>| {
            width(&sizes[0]) < start.saturating_sub(line.x).into()
                && width(&sizes[1]) < line.right().saturating_sub(end).into()
        };
        if let Some([left, right]) = forms.iter().find(fits).map(Vec::as_slice) {
            self.write(start - 1 - width(left) as u16, line, left, theme.bad.not_bold());
            self.write(end + 1, line, right, theme.bad.not_bold());
        }
        true
    }

    /// The sizes of all groups in each form, such as `minority`, `2 of 5` and `2`. All sizes of a form count the same
    /// thing.
    fn size_forms(&self) -> Vec<Vec<String>> {
        let MapScene { table, diagram, .. } = self.scene.map;
        let size_of =
            |group: &usize| group_size_text(table, self.seats.len(), diagram.partition_groups[*group]);
        let sizes: Option<Vec<UiText>> = self.shown_groups().iter().map(size_of).collect();
        let Some(sizes) = sizes else { return Vec::new() };

        let catalog = self.painter.catalog;
        let mut forms: Vec<Vec<String>> =
            vec![sizes.iter().map(|size| catalog.format_as(size, true)).collect()];
        let is_joint = sizes.iter().any(|size| size.argument("new_all") != Datum::Nothing);
        if !is_joint && distinct(sizes.iter().map(|size| size.argument("all"))).len() == 1 {
            forms.push(sizes.iter().map(|size| catalog.fill("lanes.share", &size.arguments)).collect());
            // Beside another run, a bare number would not be understood.
            if !self.scene.is_one_of_two {
                forms.push(sizes.iter().map(|size| size.argument("count").to_string()).collect());
            }
        }

        if self.has_letters() {
            for (size, group) in forms.iter_mut().flat_map(|sizes| sizes.iter_mut().zip(self.shown_groups()))
            {
                *size = format!("{} = {size}", group_letter(group));
            }
        }
        forms
    }

    /// Draws faulty links as a dashed line. It has a mark at each end that their messages do not reach in time.
    fn draw_links(&mut self, line: Rect, links: FaultyLinks) {
        let theme = self.painter.theme;
        let (group, key, mark, style) = match links {
            FaultyLinks::Cut(group) => (group, "lanes.cut", Symbol::Dropped, theme.bad.not_bold()),
            FaultyLinks::Slow(group) => (group, "lanes.slow", Symbol::Waiting, theme.warn),
        };
        let named = UiText::plain(key).with("links", name_group(group, theme, self.painter.catalog.names()));
        let [text, short] = self.painter.both_forms(&named);

        let tail = self.lane(group.start);
        let spans: Vec<ArrowSpan> =
            group.ends.iter().map(|end| ArrowSpan { tail, head: self.lane(end) }).collect();
        let mut points = vec![(tail, if group.is_mutual { mark } else { Symbol::ArrowTail })];
        points.extend(spans.iter().map(|span| (span.head, mark)));

        let mut gaps = self.gaps(&points, &spans);
        let label = gaps.place_beside_arrows(&text, tail).or_else(|| gaps.place_beside_arrows(&short, tail));
        let Some(label) = label.filter(|_| line.width == self.area.width) else {
            self.draw_text(line, &text, style);
            return;
        };

        for span in spans {
            self.fill(line, span.columns(), Symbol::Delayed, style);
        }
        for (x, symbol) in points {
            self.put_symbol(x, line, symbol, style);
        }
        self.write(label.columns.start, line, &label.text, style);
    }

    /// Names the cut and the slow links and the rate of loss. If the links do not fit, they are counted.
    fn name_links(&mut self, line: Rect) {
        let theme = self.painter.theme;
        let catalog = self.painter.catalog;
        let diagram = self.scene.map.diagram;

        // The delay is named if all slow links have the same one.
        let slow_links = self.scene.facts.iter().flat_map(|facts| &facts.slow_links);
        let slow = match distinct(slow_links.map(|(_, delay)| *delay))[..] {
            [delay] => UiText::plain("lanes.slow-by").with("time", delay.to_string().replace("..", "–")),
            _ => UiText::plain("lanes.slow"),
        };

        let mut named = Vec::new();
        let mut counted = Vec::new();
        for (links, naming, counting) in [
            (&diagram.cut_links, UiText::plain("lanes.cut"), "lanes.cut-count"),
            (&diagram.slow_links, slow, "lanes.slow-count"),
        ] {
            if !links.is_empty() {
                named.push(catalog.format(&naming.with("links", list_links(links, theme, catalog.names()))));
                counted.push(catalog.fill(counting, &[("count", each_link_once(links).count().into())]));
            }
        }
        if self.scene.loss_percent > 0 {
            let loss = catalog.fill("lanes.loss", &[("percent", u64::from(self.scene.loss_percent).into())]);
            named.push(loss.clone());
            counted.push(loss);
        }

        let [named, counted] = [named, counted].map(|parts| parts.join(&" ".repeat(GAP.into())));
        let room = usize::from(line.width);
        let text = if width(&named) <= room { named } else { cut(&counted, room, theme.glyphs.more) };
        self.write(line.x, line, &text, theme.warn);
    }
}

/// Lists links as `n1 → n2; n5 ↔ n3, n4`.
pub(crate) fn list_links(links: &[(NodeId, NodeId)], theme: Theme, names: &NodeNames) -> String {
    join(groups(links).into_iter().map(|group| name_group(group, theme, names)), "; ")
}

fn name_group(group: LinkGroup, theme: Theme, names: &NodeNames) -> String {
    let both_ways = if theme.glyphs.is_unicode { "↔" } else { "<>" };
    let arrow = if group.is_mutual { both_ways } else { theme.glyphs.arrow };
    format!("{} {arrow} {}", names.of(group.start), names.join(group.ends.iter(), ", "))
}
