//! A trade-off on a touch screen. The charts are the picture, and a tap on them moves the cursor.

use super::charts::Charts;
use super::menu::Menu;
use super::text::{self, Role};
use super::{Tradeoffs, keys};
use crate::experiments::tradeoffs::seconds;
use crate::i18n::MessageCatalog;
use crate::tui::action::UiCommand;
use crate::tui::terminal::KeyCode;
use crate::tui::widgets::paint::Painter;
use crate::tui::widgets::touch::{Item, Look, Panel, PictureSize, ScreenKind};
use ratatui::layout::Rect;

pub(crate) fn panel(screen: &Tradeoffs, catalog: &MessageCatalog) -> Panel {
    if let Some(menu) = screen.open_menu(catalog) {
        return menu_panel(screen, menu, catalog);
    }

    let command = |code| keys::binding(screen, code, catalog).map(|(_, command)| command);
    let button = |name, label, key| Item::button(name, catalog.get(label), command(KeyCode::Char(key)));
    let mut panel = Panel {
        screen: ScreenKind::Tradeoffs,
        page_id: format!("{}/{}/{}/{}", screen.question.id, screen.design, screen.cursor, screen.undo.len()),
        title: screen.question.title.get(catalog.language).into(),
        progress_text: format!("{} s", seconds(screen.cursor_ms())),
        leave: Some(Item::button("leave", catalog.get("tradeoffs.key-leave"), [UiCommand::Close])),
        picture: PictureSize::Half,
        ..Panel::default()
    };

    panel.add(text::all(screen, catalog).map(|paragraph| {
        let look = match paragraph.role {
            Role::Plain | Role::Design { .. } => Look::Plain,
            Role::Warning => Look::Warning,
            Role::Caveat => Look::Dim,
        };
        Item::text(look, paragraph.full_text())
    }));
    panel.body.push(vec![
        button("remove", "tradeoffs.key-remove", 'd'),
        button("reset", "tradeoffs.key-reset", 'R'),
        button("lesson", "tradeoffs.key-lesson", 'l'),
    ]);

    let options = ["browser.upper-options", "browser.lower-options"][screen.design];
    let design = screen.question.design_names(&screen.experiment, catalog)[screen.design].clone();
    panel.controls = vec![
        vec![Item { note: design, ..button("options", options, 'o') }],
        vec![
            button("crash", "tradeoffs.key-kill", 'k'),
            button("restart", "tradeoffs.restart", 'r'),
            button("links", "tradeoffs.key-network", 'x'),
            button("undo", "tradeoffs.key-undo", 'u'),
        ],
        vec![
            Item::button("earlier", catalog.get("tradeoffs.earlier"), command(KeyCode::Left)),
            Item::button("later", catalog.get("tradeoffs.later"), command(KeyCode::Right)),
            Item::main_button(catalog.get("tradeoffs.key-lab"), [UiCommand::OpenLab]),
        ],
    ];
    panel
}

fn menu_panel(screen: &Tradeoffs, menu: Menu, catalog: &MessageCatalog) -> Panel {
    let page_id = format!("{}/{}", screen.question.id, menu.title);
    let mut panel = Panel { page_id, title: menu.title, ..Panel::default() };
    for (index, entry) in menu.entries.into_iter().enumerate() {
        let choice =
            Item::choice(format!("option-{index}"), &entry.label, [UiCommand::Tradeoff(entry.command)]);
        panel.add([Item {
            aside: entry.right_text,
            note: entry.note,
            selected: index == menu.selected,
            ..choice
        }]);
    }
    panel.controls = vec![vec![Item::button("close", catalog.get("keys.close"), [UiCommand::Close])]];
    panel
}

pub(crate) fn draw(painter: &mut Painter<'_>, area: Rect, screen: &Tradeoffs) {
    let charts = Charts::new(screen, area, 0);
    charts.draw(painter);
    charts.explain_gaps(painter);
}
