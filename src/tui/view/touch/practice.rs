//! Practice on a touch screen.

use super::text;
use crate::lesson::sheet::Tone;
use crate::tui::state::bindings::screen_binding;
use crate::tui::state::keys::key;
use crate::tui::state::touch::{Item, Look, Panel, Picture, ScreenKind};
use crate::tui::state::{Practice, State, UiCommand};
use crate::tui::view::{Painter, practice};
use ratatui::layout::Rect;

pub fn panel(state: &State, practice: &Practice) -> Panel {
    let catalog = state.catalog();
    let mistake = practice.mistake();
    let (name, who, position) = practice::heading(practice, catalog);
    let bound = |label| screen_binding(state, key(label).0);
    let next = match bound("space") {
        Some((label, command)) => Item::main(&catalog.format(&label), [command]),
        None => Item::main(catalog.get("keys.next-message"), []),
    };
    // Closing first ends the animation.
    let is_playing = mistake.is_some_and(|mistake| !mistake.playback.is_over());
    let leave = vec![UiCommand::Close; 1 + usize::from(is_playing)];
    let mut panel = Panel {
        screen: ScreenKind::Practice,
        page: format!("{position}/{}", practice.is_over()),
        title: name,
        position,
        leave: Some(Item::button("leave", catalog.get("keys.home"), leave)),
        picture: match mistake {
            Some(_) => Picture::Half,
            None if practice.is_over() => Picture::Hidden,
            None => Picture::Small,
        },
        on_picture: match () {
            () if is_playing => Some(UiCommand::Close),
            () => next.commands.first().cloned().filter(|_| !practice.is_asking() && !practice.is_over()),
        },
        controls: vec![vec![
            Item::bound("again", bound("r"), "keys.again", catalog),
            Item::button("lab", catalog.get("keys.lab"), bound("tab").map(|(_, command)| command)),
            next,
        ]],
        ..Panel::default()
    };
    panel.add((!practice.is_over()).then(|| Item::text(Look::Dim, who)));
    if practice.is_finding_case() {
        return panel;
    }
    if let Some(mistake) = mistake {
        panel.node_colors = text::node_colors(mistake.playback.frame().picture, state.theme);
    }
    if !practice.is_over() && mistake.is_none_or(|mistake| mistake.other_case().is_none()) {
        let question = practice.case();
        // The picture may be too small for the table, and the answer depends on it.
        let rows = if mistake.is_none() { question.givens().lines(catalog) } else { Vec::new() };
        let message = question.message_text().map(|message| catalog.format(&message));
        panel.add(rows.into_iter().chain(message).map(|line| Item::text(Look::Plain, line)));
    }
    // The explanation needs the room of the answers that are neither chosen nor right.
    let items = practice.items(catalog).into_iter().filter(|item| item.tone != Tone::Past);
    panel.add(items.filter_map(|item| text::of_sheet(item, catalog)));
    panel
}

pub fn draw(painter: &mut Painter<'_>, area: Rect, practice: &Practice) {
    if !practice.is_finding_case() {
        practice::draw_picture(painter, area, practice);
    }
}
