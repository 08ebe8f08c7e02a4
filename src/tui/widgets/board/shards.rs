//! Draws keys that move between shards. Each shard is a row, and each key a column in the color of its old shard.
//!
//! ```text
//! Shard A  ■ ■ □
//! Shard B      │ ■ ■ □
//! Shard C      ■     ■
//! ```

use crate::diagram::board::shards::Resharding;
use crate::tui::widgets::frame::SIDE_MARGINS;
use crate::tui::widgets::paint::{Painter, below, widest};
use ratatui::layout::Rect;

pub(super) fn draw(painter: &mut Painter<'_>, area: Rect, picture: &Resharding) {
    let Painter { theme, catalog, .. } = *painter;
    let (key_sign, vacated_sign) = theme.glyphs.segments;
    let area = area.inner(SIDE_MARGINS);

    let letters = ('A'..).take(picture.shard_count as usize).map(String::from);
    let mut names: Vec<String> =
        letters.clone().map(|letter| catalog.fill("board.shard", &[("name", letter.into())])).collect();
    if widest(&names) + 2 + picture.old_and_new_shards.len() > area.width.into() {
        names = letters.collect();
    }
    let name_width = widest(&names) as u16 + 2;
    let key_count = picture.old_and_new_shards.len() as u16;
    let pitch = if name_width + 2 * key_count <= area.width { 2 } else { 1 };
    let left = area.x + area.width.saturating_sub(name_width + pitch * key_count) / 2;

    for ((shard, name), row) in (0..).zip(&names).zip(area.rows()) {
        painter.put(row, (left, row.y), name, theme.term_text(shard + 1).bold());
        for (index, &(old, new)) in (0..).zip(&picture.old_and_new_shards) {
            let (sign, style) = if shard == new {
                (key_sign, theme.term_text(old + 1))
            } else if shard == old {
                (vacated_sign, theme.dim)
            } else if (old.min(new)..old.max(new)).contains(&shard) {
                (theme.glyphs.border.vertical_left, theme.faint)
            } else {
                continue;
            };
            painter.put(row, (left + name_width + index * pitch, row.y), sign, style);
        }
    }

    let signs =
        if picture.moved_keys() == 0 { key_sign.into() } else { format!("{vacated_sign} → {key_sign}") };
    let summary = format!("{signs}  {}", catalog.format(&picture.summary()));
    let last_row = below(area, names.len() as u16);
    painter.put(last_row, (left, last_row.y), &summary, theme.dim);
}
