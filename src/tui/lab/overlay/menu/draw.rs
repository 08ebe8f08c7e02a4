//! Draws a menu as a [list](crate::tui::widgets::list) in a window. What is typed into its filter follows the title.

use super::{Menu, MenuItem};
use crate::tui::action::UiCommand;
use crate::tui::lab::panes::drawing::PaneContext;
use crate::tui::widgets::frame::WINDOW_FRAME;
use crate::tui::widgets::list::{FILTERED_LIST_ROWS, List, ListItem};
use crate::tui::widgets::paint::Painter;
use crate::util::text::join;
use crate::util::text_layout::width;
use ratatui::layout::Rect;

impl Menu {
    /// The rows that the menu wants inside its frame. With a filter, they do not depend on what is typed.
    pub(in crate::tui::lab::overlay) fn rows(&self, columns: u16, cx: PaneContext<'_>) -> usize {
        let list = self.list_of(self.items[..self.main_items].iter(), cx);
        if self.filter_input.is_some() {
            FILTERED_LIST_ROWS + list.max_description_rows(columns)
        } else {
            list.needed_rows(columns)
        }
    }

    pub(in crate::tui::lab::overlay) fn draw(
        &self,
        painter: &mut Painter<'_>,
        window: Rect,
        cx: PaneContext<'_>,
    ) {
        let catalog = cx.catalog;
        let inner = window.inner(WINDOW_FRAME);
        let name = catalog.get(self.title());
        let field_x = inner.x + width(name) as u16 + 1;
        let field_width = inner.right().saturating_sub(field_x);
        let field =
            self.filter_input.as_ref().map(|input| input.visible(field_width.into(), cx.theme.glyphs.more));
        let title = field.as_ref().map_or(name.into(), |field| format!("{name} {}", field.text));

        let list = self.list_of(self.visible_items().into_iter(), cx);
        list.draw_window(painter, window, &title);

        if list.items.is_empty() {
            painter.paragraph(inner, catalog.get("palette.none"), cx.theme.text);
        }
        painter.hit_map.text_cursor = field.map(|field| (field_x + field.cursor, window.y));
    }

    /// These items as a list.
    pub(super) fn list_of<'a>(&self, items: impl Iterator<Item = &'a MenuItem>, cx: PaneContext<'_>) -> List {
        let items = items.enumerate().map(|(index, item)| list_item(item, index, cx));
        List {
            items: items.collect(),
            selected: Some(self.selected),
            is_filtered: self.filter_input.is_some(),
        }
    }
}

fn list_item(item: &MenuItem, index: usize, cx: PaneContext<'_>) -> ListItem {
    let PaneContext { theme, catalog, .. } = cx;
    let mut sentences: Vec<String> = item.description.iter().map(|text| catalog.format(text)).collect();
    if item.disabled {
        sentences.insert(0, catalog.get("palette.not-now").into());
    }

    ListItem {
        heading: item.heading.map(|key| catalog.get(key).into()),
        key: theme.key_label(item.key).into(),
        is_checked: item.checked,
        is_disabled: item.disabled,
        description: theme.spell_arrows(join(sentences, " ").trim()).into(),
        ..ListItem::new(
            theme.spell_arrows(&catalog.format(&item.label)).into(),
            Some(UiCommand::OpenIndex(index)),
        )
    }
}
