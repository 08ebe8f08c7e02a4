//! Practice on a touch screen. The table and the animation are the picture, and the question is text with buttons.
//!
//! Each question is described to the host as a [`Panel`]. Each button does what a key does in the terminal, and is
//! found by that key's label. A *case* is one question about what a node should do.

use super::{Practice, view};
use crate::teaching::lesson::sheet::TextRole;
use crate::tui::action::UiCommand;
use crate::tui::app::State;
use crate::tui::app::bindings::{binding_of, command_of};
use crate::tui::widgets::paint::Painter;
use crate::tui::widgets::touch::{Item, Look, Panel, PictureSize, ScreenKind, text};
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;

/// The question or its feedback, and the buttons that replay, open the lab, and continue.
pub fn panel(state: &State, practice: &Practice) -> Panel {
    let catalog = state.catalog();
    let heading = view::heading(practice, catalog);
    let mistake = practice.mistake();
    let is_playing = practice.is_animating();

    // Closing first ends the animation.
    let leave = vec![UiCommand::Close; 1 + usize::from(is_playing)];
    let mut panel = Panel {
        screen: ScreenKind::Practice,
        page_id: format!("{}/{}", heading.position, practice.is_over()),
        title: heading.game,
        progress_text: heading.position,
        leave: Some(Item::button("leave", catalog.get(state.home.leave_practice_label_key()), leave)),
        picture: match mistake {
            Some(_) => PictureSize::Half,
            None if practice.is_over() => PictureSize::Hidden,
            None => PictureSize::Fitted,
        },
        ..Panel::default()
    };

    let next = match binding_of(state, "space") {
        Some((label, command)) => Item::main_button(&catalog.format(&label), [command]),
        None => Item::main_button(catalog.get("keys.next-message"), []),
    };
    if is_playing {
        panel.on_picture_tap = Some(UiCommand::Close);
    } else if !practice.is_asking() && !practice.is_over() {
        panel.on_picture_tap = next.commands.first().cloned();
    }
    let again = Item::for_binding("again", binding_of(state, "r"), "keys.again", catalog);
    let lab = Item::button("lab", catalog.get("keys.lab"), command_of(state, "tab"));
    panel.controls = vec![vec![again, lab, next]];

    if !practice.is_over() {
        panel.add([Item::text(Look::Dim, heading.situation)]);
    }
    if !practice.is_finding_case() {
        add_case(&mut panel, state, practice);
    }
    panel
}

/// Adds what the node knows, the message that it receives, and the question or its feedback.
fn add_case(panel: &mut Panel, state: &State, practice: &Practice) {
    let catalog = state.catalog();
    let mistake = practice.mistake();
    if let Some(mistake) = mistake {
        panel.node_colors = text::node_colors(mistake.playback.frame().diagram, state.theme, catalog.names());
    }

    let shows_other_case = mistake.is_some_and(|mistake| mistake.other_case().is_some());
    if !practice.is_over() && !shows_other_case {
        let question = practice.current_question();
        if mistake.is_none() {
            add_given_state(panel, state, practice);
        }
        panel.add(question.message_text().map(|message| Item::text(Look::Plain, catalog.format(&message))));
    }

    // The explanation needs the room of the answers that are neither chosen nor right.
    let items = practice.items(catalog).into_iter().filter(|item| item.role != TextRole::OtherOption);
    panel.add(items.filter_map(|item| text::from_sheet_item(item, catalog)));
}

/// Gives the picture the rows for the tracker and the table. A table that is too wide for it becomes text.
fn add_given_state(panel: &mut Panel, state: &State, practice: &Practice) {
    let catalog = state.catalog();
    let given_state = practice.current_question().given_state();
    let mut scratch = Buffer::default();
    let painter = Painter::new(&mut scratch, state.theme, catalog);

    let table_rows = view::table_rows(&painter, practice, state.hit_map.picture_columns);
    panel.picture_rows = u16::from(given_state.round.is_some()) + table_rows.unwrap_or(0);
    if table_rows.is_none() {
        panel.add(given_state.lines(catalog).into_iter().map(|line| Item::text(Look::Plain, line)));
    }
}

pub fn draw(painter: &mut Painter<'_>, area: Rect, practice: &Practice) {
    if !practice.is_finding_case() {
        view::draw_picture(painter, area, practice);
    }
}
