//! Draws the state.
//!
//! Each screen has its own module, as does each pane of the lab. [`paint`] has the shared drawing helpers.

use super::overlay::{Overlay, Place};
use super::state::{HitMap, Screen, State};
use crate::i18n::text_layout::{cut, pad, width, wrap};
use paint::{Context, Painter, TextRow, TextRows, below, shortened, to_area, to_rect};
use ratatui::buffer::Buffer;

mod article;
pub(crate) mod board;
pub mod cluster_diagram;
mod course;
mod footer;
pub mod frame;
mod home;
pub mod lab;
mod lab_footer;
mod lesson;
mod map;
pub mod node_table;
pub mod paint;
mod pixels;
mod practice;
mod review;
pub(crate) mod screen_reader;
mod sheet;
pub mod touch;
pub mod tracker;

pub use screen_reader::screen_reader_lines;

const MIN_SIZE: (u16, u16) = (20, 6); // columns and rows below which nothing fits

pub fn draw(state: &State, buffer: &mut Buffer) -> HitMap {
    let (area, theme, catalog) = (buffer.area, state.theme, state.catalog());
    let mut painter = Painter { buffer, theme, catalog, hit_map: HitMap::default() };
    painter.clear(area, theme.background);
    let min = if state.screens.lab().is_some() { lab::MIN_SIZE } else { MIN_SIZE };
    if area.width < min.0 || area.height < min.1 {
        painter.paragraph(area, catalog.get("lab.too-small"), theme.text);
        return painter.hit_map;
    }
    match state.screens.full() {
        Screen::Lab(lab) => lab::draw(&mut painter, Context { theme, catalog, lab }),
        Screen::Lesson(screen) => lesson::draw(&mut painter, area, screen),
        Screen::Practice(practice) => practice::draw(&mut painter, area, practice),
        _ => home::draw(&mut painter, area, state),
    }
    if let Some(first) = state.screens.help() {
        painter.hit_map.regions.clear();
        footer::help(&mut painter, area, state, first);
    }
    if let (Some(lab), Some(overlay)) = (state.screens.lab(), state.screens.overlay()) {
        let layout = lab::LabLayout::of(area, lab.facts.nodes.len(), &lab.panes);
        let window = overlay.draw(&mut painter, lab, Place { panel: layout.window, table: layout.logs });
        lab::draw_covered_notice(&mut painter, window, layout.hint, Context { theme, catalog, lab });
    }
    // A prompt takes the last row.
    if !matches!(state.screens.overlay(), Some(Overlay::Prompt(_))) {
        footer::draw(&mut painter, area, state);
    }
    painter.hit_map
}

/// Draws the screen and stores the hit map. Draws again if the amount of visible text changed, because the
/// footer depends on it.
pub fn render(state: &mut State, buffer: &mut Buffer) {
    state.size = (buffer.area.width, buffer.area.height);
    if let Some(screen) = state.screens.lesson_mut() {
        lesson::update_layout(screen, state.size);
    }
    let before = state.hit_map.text_rows;
    state.hit_map = draw(state, buffer);
    if state.hit_map.text_rows != before {
        state.hit_map = draw(state, buffer);
    }
}
