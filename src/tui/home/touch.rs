//! The home screen on a touch screen. One tap opens an item, so every item shows its description.
//!
//! The home screen is described to the host as a [`Panel`]. Two sections are lists with details below the selected
//! item: the statements of a tutorial, and the questions for an exam.

use super::{HomeItem, Section, article, course_pages, lines, review};
use crate::teaching::lesson::article::statements;
use crate::teaching::lesson::sheet::{SheetItem, TextRole};
use crate::teaching::lesson::{index, tracks};
use crate::tui::action::UiCommand;
use crate::tui::app::State;
use crate::tui::app::bindings::{binding_of, command_of};
use crate::tui::widgets::touch::{Item, Look, Panel, PictureSize, ScreenKind, text};

/// The list that is open: the results of a search, a page of the course, a section, or the main list.
pub fn panel(state: &State) -> Panel {
    let catalog = state.catalog();
    let home = &state.home;
    let query = home.search.as_ref().map(|search| search.text());
    let close = command_of(state, "esc");
    let mut panel = Panel {
        screen: ScreenKind::Home,
        page_id: format!("home/{query:?}"),
        title: "synod".into(),
        leave: close.map(|close| Item::button("leave", catalog.get("keys.close"), [close])),
        ..Panel::default()
    };

    if let Some(query) = query {
        show_search(&mut panel, state, query);
        return panel;
    }
    match home.section {
        Some(section @ (Section::Statements | Section::ModelAnswers)) => {
            add_details_list(&mut panel, state, section)
        }
        Some(page) if home.course_page().is_some() => show_course_page(&mut panel, state, page),
        Some(section) => show_section(&mut panel, state, section),
        None => show_main_list(&mut panel, state),
    }
    panel
}

/// Shows the text field and the results. If the query names a feature that synod lacks, a line says so.
fn show_search(panel: &mut Panel, state: &State, query: String) {
    if let Some(notice) = index::uncovered_topic_notice(&query, state.catalog()) {
        panel.add([Item::text(Look::Strong, notice)]);
    }
    add_items(panel, state);
    panel.input = Some(query);
    panel.needs_typing = true;
}

/// Shows a page of the course or the fact-check: its text, and the choices of how to continue.
fn show_course_page(panel: &mut Panel, state: &State, page: Section) {
    let catalog = state.catalog();
    panel.title = course_pages::title(state);
    panel.page_id = if page == Section::FactCheck {
        format!("{}/{}", page.name(), state.home.fact_check.claim_index)
    } else {
        page.name().into()
    };
    panel.add(course_pages::text(state).into_iter().filter_map(|item| text::from_sheet_item(item, catalog)));
    add_items(panel, state);

    if state.home.is_asking() {
        let has_answer = matches!(state.home.selected_item(), Some(HomeItem::ClaimVerdict(..)));
        panel.controls = vec![vec![Item::main_button(
            catalog.get("keys.answer"),
            has_answer.then_some(UiCommand::OpenSelected),
        )]];
    }
}

fn show_section(panel: &mut Panel, state: &State, section: Section) {
    panel.title = lines::breadcrumb(state).unwrap_or_default();
    panel.page_id = format!("home/{}/{:?}", section.name(), state.home.practice_protocol);
    add_items(panel, state);
}

fn show_main_list(panel: &mut Panel, state: &State) {
    let catalog = state.catalog();
    panel.picture = PictureSize::Small;
    panel.add([Item::text(Look::Strong, course_pages::headline(state))]);
    add_items(panel, state);
    panel.controls = vec![vec![
        Item::button("language", catalog.get("keys.language"), [UiCommand::NextLanguage]),
        Item::button("find", catalog.get("keys.find"), [UiCommand::StartSearch]),
    ]];
}

/// Adds a button for each item of the open list.
fn add_items(panel: &mut Panel, state: &State) {
    let lines = lines::lines(state);
    if lines.is_empty() {
        panel.add([Item::text(Look::Dim, state.catalog().get(state.home.empty_text()))]);
    }

    let items = state.home.items();
    let legend = lines::status_legend(state);
    for (index, (line, item)) in lines.into_iter().zip(items).enumerate() {
        let selected = index == state.home.selected;
        let commands = [line.click(index)];
        // The legend of the marks is not repeated below every chapter and rule.
        let note =
            if line.description == [legend.as_str()] { String::new() } else { line.description.join(" ") };

        let button = Item::choice(format!("{}-{index}", item.kind()), line.text.trim(), commands);
        panel.add([Item { aside: line.detail, note, selected, ..button }]);
    }
}

/// The tutorial's statements or the review questions, with the details below the selected one.
fn add_details_list(panel: &mut Panel, state: &State, section: Section) {
    let catalog = state.catalog();
    let selected = state.home.selected;

    let mut items = Vec::new();
    let details = if section == Section::Statements {
        panel.title = catalog.get("article.list").into();
        for statement in statements() {
            items.push(SheetItem::plain(
                TextRole::OpenOption { is_selected: false },
                statement.text(catalog.language),
            ));
        }
        article::details(state)
    } else {
        panel.title = catalog.get("exam.revise").into();
        for answer in tracks::model_answers().iter() {
            items.push(SheetItem::new(
                TextRole::OpenOption { is_selected: false },
                answer.exam().question(catalog.language),
            ));
        }
        review::details(catalog, selected)
    };
    panel.page_id = section.name().into();

    for (index, item) in items.into_iter().enumerate() {
        if section == Section::Statements {
            panel
                .add(article::heading_above(index, catalog).map(|heading| Item::text(Look::Strong, heading)));
        }
        let is_open = index == selected;
        let select = if is_open { None } else { Some(UiCommand::SelectIndex(index)) };
        panel.add([Item {
            blocks: item.blocks,
            selected: is_open,
            ..Item::choice(format!("option-{index}"), "", select)
        }]);

        if is_open {
            let details = details.iter().filter_map(|item| text::from_sheet_item(item.clone(), catalog));
            panel.add(details.map(|item| Item { indent: 1, ..item }));
        }
    }

    let (label, open) = binding_of(state, "enter").unzip();
    let label = catalog.format(&label.unwrap_or_else(|| "keys.lesson".into()));
    panel.controls = vec![vec![Item::main_button(&label, open)]];
}
