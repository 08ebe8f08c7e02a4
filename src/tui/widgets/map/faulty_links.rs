//! Single links that are cut or slow. Each gets a faint line, and on it a label that names the fault.

use super::lines::{LineSet, Stroke};
use super::{Map, cells_around};
use crate::diagram::links::each_link_once;
use crate::model::NodeId;

/// The share of its line at which a label is placed, if there is room.
const LABEL_POSITION: f32 = 0.5;

#[derive(Clone, Copy)]
enum Fault {
    Cut,
    Slow,
}

/// A link that is cut or slow, in one direction or in both.
struct FaultyLink {
    from: NodeId,
    to: NodeId,
    is_one_way: bool,
    fault: Fault,
}

impl Map<'_, '_> {
    /// The cut and the slow links. A fault in both directions is listed once.
    fn faulty_links(&self) -> Vec<FaultyLink> {
        let diagram = self.scene.diagram;
        let mut faulty = Vec::new();
        for (links, fault) in [(&diagram.cut_links, Fault::Cut), (&diagram.slow_links, Fault::Slow)] {
            for (from, to) in each_link_once(links) {
                faulty.push(FaultyLink { from, to, is_one_way: !links.contains(&(to, from)), fault });
            }
        }
        faulty
    }

    /// Draws the lines of the faulty links, so that their labels do not float in the air.
    pub(super) fn draw_faulty_links(&mut self) {
        let style = self.painter.theme.faint;
        for link in self.faulty_links() {
            let stroke =
                Stroke { line_id: LineSet::link(link.from, link.to), style, is_dotted: true, ascii: '.' };
            self.lines.draw(&self.path(link.from, link.to), stroke);
        }
    }

    pub(super) fn label_faulty_links(&mut self) {
        for link in self.faulty_links() {
            self.label_faulty_link(&link);
        }
    }

    /// Names the fault of a link. Where room is short, only its sign is shown, if necessary over other lines.
    fn label_faulty_link(&mut self, link: &FaultyLink) {
        let theme = self.painter.theme;
        let catalog = self.painter.catalog;
        let (sign, word, style) = match link.fault {
            Fault::Cut => (theme.glyphs.down, catalog.get("diagram.cut"), theme.alert_tag()),
            Fault::Slow => (theme.glyphs.held, catalog.get("diagram.slow"), theme.text_on(theme.colors.card)),
        };

        let arrow = if link.is_one_way { self.arrow(link.from, link.to) } else { "" };
        let whole = format!(" {} ", [sign, word, arrow].join(" ").trim_end());
        let brief = format!("{sign}{arrow}");

        let own_line = LineSet::link(link.from, link.to);
        let cells = cells_around(&self.path(link.from, link.to), LABEL_POSITION);
        for (text, may_cover) in [(&whole, own_line), (&brief, own_line), (&brief, LineSet::ALL)] {
            if let Some(spot) = self.spot_on(&cells, text, may_cover) {
                return self.put_label(spot, text, style);
            }
        }
    }
}
