//! The screens for a touch device, where the host shows text and buttons itself.
//!
//! [`panel`] describes the text and the buttons of the current screen, and [`render`] draws only its picture.

use super::State;
use super::bindings::{binding_of, command_of};
use super::screen_keys::screen_binding;
use super::screens::Screen;
use super::view::MIN_SIZE;
use crate::tui::action::UiCommand;
use crate::tui::lab::context::Context;
use crate::tui::lab::picture::marks;
use crate::tui::lab::view;
use crate::tui::terminal::KeyCode;
use crate::tui::widgets::hit_map::HitMap;
use crate::tui::widgets::paint::Painter;
use crate::tui::widgets::touch::{Item, Look, Panel, PictureSize, capitalized};
use crate::tui::{home, lesson, practice, tradeoffs};
use ratatui::buffer::Buffer;

/// The keys outside the lab whose actions are listed under More, each with the name of its button.
const OTHER_KEYS: [(&str, &str); 13] = [
    ("H", "hint"),
    ("w", "why"),
    ("i", "fields"),
    ("r", "again"),
    ("p", "play"),
    ("k", "crash"),
    ("t", "time-out"),
    ("c", "request"),
    ("x", "links"),
    ("d", "drop"),
    ("T", "tradeoff"),
    ("tab", "lab"),
    ("O", "open-file"),
];

/// The text and the buttons of the current screen.
pub fn panel(state: &State) -> Panel {
    Panel { more_below_label: state.catalog().get("browser.more-below").into(), ..top_panel(state) }
}

fn top_panel(state: &State) -> Panel {
    let catalog = &state.catalog_with_node_names();
    let context = state.screens.lab().map(|lab| Context { theme: state.theme, catalog, lab });
    let mut panel = match (state.screens.top(), context) {
        (Screen::Help { .. }, _) => return other_actions(state),
        (Screen::Overlay(overlay), Some(cx)) => {
            return Panel { notice: view::touch::notice(cx), ..overlay.touch_panel(&cx.lab.run, catalog) };
        }
        (Screen::Lab(_), Some(cx)) => view::touch::panel(screen_binding(state, KeyCode::Esc.into()), cx),
        (Screen::Lesson(screen), _) => lesson::touch::panel(state, screen),
        (Screen::Practice(practice), _) => practice::touch::panel(state, practice),
        (Screen::Tradeoffs(screen), _) => tradeoffs::touch::panel(screen, catalog),
        _ => home::touch::panel(state),
    };

    panel.more = Some(Item::button("more", catalog.get("browser.more"), [UiCommand::Help]));
    if let Some(notice) = state.notice.as_ref().or(state.unsaved_warning()) {
        panel.notice = Some(Item::text(Look::Warning, catalog.format(notice)));
    }
    panel
}

/// The menu that takes the place of the help: the actions without a button of their own, and the settings.
fn other_actions(state: &State) -> Panel {
    let catalog = &state.catalog_with_node_names();
    let mut panel =
        Panel { title: catalog.get("browser.more").into(), page_id: "more".into(), ..Panel::default() };

    if let Some(lab) = state.screens.lab() {
        panel.add(view::touch::more_menu_items(lab, catalog));
    } else {
        for (label, name) in OTHER_KEYS {
            if let Some((description, command)) = binding_of(state, label) {
                panel.add([choice_item(name, &catalog.format(&description), command)]);
            }
        }
        if let Some(command) = command_of(state, "pgdn").filter(|command| *command == UiCommand::SkipPage) {
            panel.add([choice_item("skip", catalog.get("browser.skip"), command)]);
        }
    }
    panel.add([
        choice_item("share", catalog.get("browser.share"), UiCommand::ShareLink),
        choice_item("export", catalog.get("browser.take-along"), UiCommand::ExportProgress),
        Item::text(Look::Heading, catalog.get("browser.settings")),
        choice_item("language", catalog.get("keys.language"), UiCommand::NextLanguage),
        choice_item("detail", catalog.get("keys.words"), UiCommand::ToggleDetail),
        choice_item("theme", catalog.get("keys.theme"), UiCommand::NextTheme),
    ]);
    if let Screen::Lesson(lesson) = state.screens.below_help() {
        for row in marks::lesson_legend(&lesson.runner.facts(), state.theme, catalog) {
            let look = if row.label.is_empty() { Look::Heading } else { Look::Dim };
            panel.add([Item::text(look, format!("{} {}", row.label, row.description).trim_start())]);
        }
    }

    panel.controls = vec![vec![Item::button("close", catalog.get("keys.close"), [UiCommand::Help])]];
    panel
}

pub(crate) fn choice_item(name: &str, label: &str, command: UiCommand) -> Item {
    Item::choice(name, &capitalized(label), [command])
}

/// Draws the picture of a panel into the whole buffer, and stores the hit map.
pub fn render(state: &mut State, panel: &Panel, buffer: &mut Buffer) {
    state.with_shown_step(|state| render_step(state, panel, buffer));
}

fn render_step(state: &mut State, panel: &Panel, buffer: &mut Buffer) {
    let area = buffer.area;
    let theme = state.theme;
    let catalog = &state.catalog_with_node_names();
    let mut painter = Painter::new(buffer, theme, catalog);
    painter.clear(area, theme.background);

    let (min_columns, min_rows) = MIN_SIZE;
    let has_room =
        area.width >= min_columns && (area.height >= min_rows || panel.picture == PictureSize::Fitted);
    if panel.picture != PictureSize::Hidden && has_room {
        if state.screens.lab().is_none()
            && let Some(screen) = state.screens.lesson_mut()
        {
            lesson::touch::update_layout(screen, area);
        }
        match state.screens.full_screen() {
            Screen::Lab(lab) => view::touch::draw(&mut painter, Context { theme, catalog, lab }),
            Screen::Lesson(screen) => lesson::view::draw_diagram(&mut painter, screen),
            Screen::Practice(practice) => practice::touch::draw(&mut painter, area, practice),
            Screen::Tradeoffs(screen) => tradeoffs::touch::draw(&mut painter, area, screen),
            _ => home::view::draw_animation(&mut painter, area, &state.home),
        }
    }

    // Nodes can be selected only in the lab and in the learner's turn. Any other picture but a chart is one button.
    let is_turn = state.screens.lesson().is_some_and(|screen| screen.awaits_action());
    let has_selectable_nodes =
        state.screens.overlay().is_none() && (state.screens.lab().is_some() || is_turn);
    if !has_selectable_nodes && !matches!(state.screens.top(), Screen::Tradeoffs(_)) {
        painter.register_click(area, panel.on_picture_tap.clone());
    }
    painter.assert_no_torn_text();
    state.hit_map = HitMap { picture_columns: area.width, ..painter.hit_map };
}
