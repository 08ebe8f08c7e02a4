//! The home screen on a touch screen. One tap opens an item, so every item shows its description.

use super::text;
use crate::lesson::article::statements;
use crate::lesson::sheet::{SheetItem, Tone};
use crate::lesson::{index, tracks};
use crate::tui::state::bindings::screen_binding;
use crate::tui::state::home::{ARTICLE, CHOICE, CLOSING, REVIEW};
use crate::tui::state::keys::key;
use crate::tui::state::touch::{Item, Look, Panel, Picture, ScreenKind};
use crate::tui::state::{State, UiCommand};
use crate::tui::view::{article, course, home, review};

pub fn panel(state: &State) -> Panel {
    let catalog = state.catalog();
    let home = &state.home;
    let query = home.filter.as_ref().map(|filter| filter.text());
    let close = screen_binding(state, key("esc").0).map(|(_, command)| command);
    let mut panel = Panel {
        screen: ScreenKind::Home,
        page: format!("home/{query:?}"),
        title: "synod".into(),
        leave: close.map(|close| Item::button("leave", catalog.get("keys.close"), [close])),
        ..Panel::default()
    };
    match (query, home.open) {
        (None, Some(section @ (ARTICLE | REVIEW))) => add_details_list(&mut panel, state, section),
        (Some(query), _) => {
            let absent =
                index::absent(&query).map(|name| catalog.fill("home.absent", &[("name", name.into())]));
            panel.add(absent.map(|text| Item::text(Look::Strong, text)));
            add_items(&mut panel, state);
            panel.input = Some(query);
            panel.needs_typing = true;
        }
        (None, Some(page @ (CHOICE | CLOSING))) => {
            panel.title = catalog.get("course.title").into();
            panel.page = page.into();
            panel.add(course::text(state).into_iter().filter_map(|item| text::of_sheet(item, catalog)));
            add_items(&mut panel, state);
        }
        (None, Some(section)) => {
            panel.title = home::path(state).unwrap_or_default();
            panel.page = format!("home/{section}/{:?}", home.rules_of);
            add_items(&mut panel, state);
        }
        (None, None) => {
            panel.picture = Picture::Small;
            panel.add([Item::text(Look::Strong, course::headline(state))]);
            add_items(&mut panel, state);
            panel.controls = vec![vec![
                Item::button("language", catalog.get("keys.language"), [UiCommand::Language]),
                Item::button("find", catalog.get("keys.find"), [UiCommand::Find]),
            ]];
        }
    }
    panel
}

fn add_items(panel: &mut Panel, state: &State) {
    let lines = home::lines(state);
    let items = state.home.items(state.language);
    let legend = home::status_legend(state);
    if lines.is_empty() {
        panel.add([Item::text(Look::Dim, state.catalog().get("home.none"))]);
    }
    panel.add(lines.into_iter().zip(items).enumerate().map(|(index, (line, item))| {
        // Selecting the selected item would open it, too.
        let select = (index != state.home.selected).then_some(UiCommand::SelectIndex(index));
        // The marks are explained once, and not below every chapter and rule.
        let note =
            if line.description == [legend.as_str()] { String::new() } else { line.description.join(" ") };
        let name = format!("{}-{index}", item.kind());
        Item {
            aside: line.detail,
            note,
            selected: index == state.home.selected,
            ..Item::choice(name, line.text.trim(), select.into_iter().chain([UiCommand::Open]))
        }
    }));
}

/// The tutorial's statements or the review questions, with the details below the selected one.
fn add_details_list(panel: &mut Panel, state: &State, section: &str) {
    let catalog = state.catalog();
    let selected = state.home.selected;
    let (title, items, details): (_, Vec<SheetItem>, _) = if section == ARTICLE {
        let items = statements().iter().map(|statement| statement.text(catalog.language));
        let items = items.map(|text| SheetItem::plain(Tone::Open(false), text));
        ("home.article", items.collect(), article::details(state))
    } else {
        let answers = tracks::answers();
        let items = answers.iter().map(|answer| answer.exam().question(catalog.language));
        let items = items.map(|blocks| SheetItem::new(Tone::Open(false), blocks));
        ("exam.revise", items.collect(), review::details(catalog, selected))
    };
    panel.title = catalog.get(title).into();
    panel.page = section.into();
    for (index, item) in items.into_iter().enumerate() {
        let is_open = index == selected;
        let select = (!is_open).then_some(UiCommand::SelectIndex(index));
        panel.add([Item {
            blocks: item.blocks,
            selected: is_open,
            ..Item::choice(format!("option-{index}"), "", select)
        }]);
        if is_open {
            let details = details.iter().filter_map(|item| text::of_sheet(item.clone(), catalog));
            panel.add(details.map(|item| Item { indent: 1, ..item }));
        }
    }

    let open = screen_binding(state, key("enter").0).map(|(_, command)| command);
    panel.controls = vec![vec![Item::main(catalog.get("keys.lesson"), open)]];
}
