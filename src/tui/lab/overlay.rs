//! Modal windows over the lab: menus, the link matrix, the log form and the command prompt.
//!
//! Each widget has one module with its state, key handling and drawing.

use super::Lab;
use crate::i18n::MessageCatalog;
use crate::tui::action::{Action, Binding, LinkChoice, MenuKind, UiCommand, bind};
use crate::tui::terminal::KeyCode;
use crate::tui::widgets::frame::has_frames;
use crate::tui::widgets::input::TextInput;
use crate::tui::widgets::paint::Painter;
use crate::tui::widgets::touch::{Item, Panel};
use form::LogForm;
use links::Links;
use menu::Menu;
use prompt::Prompt;
use ratatui::layout::Rect;

pub mod form;
pub mod links;
pub mod menu;
pub mod prompt;

/// The width that the link matrix of nine nodes and the log form need.
const MIN_FORM_WIDTH: u16 = 57;

/// A window that covers a part of the lab and takes the keys.
#[derive(Debug)]
pub enum Overlay {
    Menu(Menu),
    Links(Links),
    Form(LogForm),
    Prompt(Prompt),
}

impl Overlay {
    /// The binding of a key in this overlay. Text input is handled separately.
    pub fn binding(&self, lab: &Lab, code: KeyCode) -> Option<Binding> {
        if code == KeyCode::Esc {
            return match self {
                Overlay::Menu(menu) if menu.parent.is_some() => bind("keys.return", UiCommand::Back),
                Overlay::Links(links) if links.returns_to_matrix() => {
                    bind("keys.return", UiCommand::Action(Action::Link(LinkChoice::Groups)))
                }
                _ => bind("keys.close", UiCommand::Close),
            };
        }

        let confirms = code == KeyCode::Char(' ') && !self.has_text_field();
        let code = if confirms { KeyCode::Enter } else { code };
        match self {
            Overlay::Menu(menu) => menu.binding(lab, code),
            Overlay::Links(links) => links.binding(lab, code),
            Overlay::Form(_) => form::binding(code),
            Overlay::Prompt(_) => None,
        }
    }

    pub(crate) fn has_text_field(&self) -> bool {
        self.has_filter() || matches!(self, Overlay::Form(_) | Overlay::Prompt(_))
    }

    /// Whether it has a list that typing narrows down.
    pub(crate) fn has_filter(&self) -> bool {
        match self {
            Overlay::Menu(menu) => menu.input.is_some(),
            Overlay::Prompt(prompt) => prompt.is_command() || prompt.is_search(),
            Overlay::Links(_) | Overlay::Form(_) => false,
        }
    }

    /// The keys that the footer names, the most important first.
    pub fn keys(&self) -> &'static [&'static str] {
        match self {
            Overlay::Links(_) => &links::KEYS,
            Overlay::Form(_) => &form::KEYS,
            Overlay::Menu(menu) if menu.kind == MenuKind::BreakRule => &["g", "enter", "↓", "tab"],
            Overlay::Menu(_) | Overlay::Prompt(_) => &["enter", "1-9", "↓"],
        }
    }

    /// Whether it names its keys in its own frame on this screen, and so needs no footer.
    pub(crate) fn shows_its_keys(&self, screen: Rect) -> bool {
        matches!(self, Overlay::Menu(menu) if menu.kind != MenuKind::BreakRule) && has_frames(screen)
    }

    /// The selection or the typed text, for screen readers.
    pub fn screen_reader_lines(&self, lab: &Lab, catalog: &MessageCatalog) -> Vec<String> {
        match self {
            Overlay::Menu(menu) => menu.screen_reader_lines(catalog),
            Overlay::Links(links) => links.screen_reader_lines(lab, catalog),
            Overlay::Form(form) => form.screen_reader_lines(catalog),
            Overlay::Prompt(prompt) => prompt.screen_reader_lines(catalog),
        }
    }

    /// The overlay on a touch screen. Its last row of buttons begins with one that closes it.
    pub fn touch_panel(&self, lab: &Lab, catalog: &MessageCatalog) -> Panel {
        let mut panel = match self {
            Overlay::Menu(menu) => menu.touch_panel(lab, catalog),
            Overlay::Links(links) => links.touch_panel(lab, catalog),
            Overlay::Form(form) => form.touch_panel(catalog),
            Overlay::Prompt(prompt) => prompt.touch_panel(catalog),
        };
        panel.page = panel.title.clone();

        let mut last_row = panel.controls.pop().unwrap_or_default();
        last_row.insert(0, Item::button("close", catalog.get("keys.close"), [UiCommand::Close]));
        panel.controls.push(last_row);
        panel
    }

    /// Replaces the text that is being typed.
    pub fn set_input(&mut self, input: TextInput, lab: &Lab) {
        match self {
            Overlay::Menu(menu) => menu.set_input(input),
            Overlay::Form(form) => form.set_input(input),
            Overlay::Prompt(prompt) => prompt.set_input(input, &lab.session),
            Overlay::Links(_) => {}
        }
    }

    /// Draws over the lab, and returns the room that it has used. A click outside closes the overlay, except for the
    /// prompt, which would lose its text.
    pub fn draw(&self, painter: &mut Painter<'_>, lab: &Lab, place: Place) -> Rect {
        let outside = if matches!(self, Overlay::Prompt(_)) { None } else { Some(UiCommand::Close) };
        painter.click(painter.buffer.area, outside);
        match self {
            Overlay::Menu(menu) if menu.kind == MenuKind::BreakRule => menu.draw_featured(painter, lab),
            Overlay::Menu(menu) => menu.draw(painter, place),
            Overlay::Links(links) => links.draw(painter, lab, place),
            Overlay::Form(form) => {
                form.draw(painter, place);
                Rect::ZERO
            }
            Overlay::Prompt(prompt) => {
                prompt.draw(painter, place);
                Rect::ZERO
            }
        }
    }
}

/// Where a window opens.
#[derive(Clone, Copy, Debug)]
pub struct Place {
    /// The lab's right column.
    pub panel: Rect,
    /// The node table with the logs.
    pub table: Rect,
}

impl Place {
    /// The rows between the status line and the table.
    fn rows_above_table(self, screen: Rect) -> u16 {
        let bottom = if self.table.is_empty() { screen.height - 1 } else { self.table.y };
        bottom.saturating_sub(1)
    }
}

/// Opens a window over the right column, and returns the room inside its frame. That has `rows` rows if the screen allows
/// it. The window grows upward, and covers the table only if it needs more than all rows above it.
fn window(painter: &mut Painter<'_>, place: Place, title: &str, rows: u16) -> Rect {
    let screen = painter.buffer.area;
    let panel = place.panel;
    let above = place.rows_above_table(screen);
    // Without a frame, a window still has the row of its title.
    let edges = if has_frames(screen) { 2 } else { 1 };

    // The first row is the status line, the last one the footer.
    let height = (rows + edges).max(panel.height.min(above)).min(screen.height - 2);
    let width = panel.width.max(MIN_FORM_WIDTH).min(screen.width);
    let y = panel.y.min(1 + above.saturating_sub(height));
    let area = Rect { x: screen.right() - width, y, width, height };

    painter.click(area, None);
    painter.window(area, title)
}
