//! A page of a lesson on a touch screen.

use super::text::{self, button_label, is_key};
use crate::lesson::markup::Block;
use crate::lesson::runner::{Page, TaskLayout};
use crate::lesson::sheet::{SheetItem, Tone};
use crate::tui::state::action::CodeChoice;
use crate::tui::state::bindings::screen_binding;
use crate::tui::state::keys::{key, lesson_actions};
use crate::tui::state::lesson::CachedLayout;
use crate::tui::state::touch::{Item, Look, Panel, Picture, ScreenKind};
use crate::tui::state::{Action, LessonScreen, State, UiCommand};
use crate::tui::view::{Painter, lesson, to_area};
use ratatui::layout::Rect;

pub fn panel(state: &State, screen: &LessonScreen) -> Panel {
    let catalog = state.catalog();
    let runner = &screen.runner;
    let position = screen.runner.position();
    // Closing first ends an explanation or an animation.
    let open = 1 + usize::from(screen.why.is_some()) + usize::from(screen.playback.is_some());
    let shown = screen.playback.as_ref().map_or(&screen.diagram, |playback| playback.frame().picture);
    let items = page_items(state, screen);
    let next = next_button(state, screen);
    let continues = !screen.is_question() && !screen.awaits_action();
    let mut panel = Panel {
        screen: ScreenKind::Lesson,
        page: format!("{}/{}/{:?}/{}", screen.id(), position.task, position.page, screen.why.is_some()),
        title: runner.title(),
        position: catalog
            .fill("story.place", &[("task", (position.task + 1).into()), ("tasks", position.tasks.into())]),
        leave: Some(Item::button("leave", catalog.get("keys.home"), vec![UiCommand::Close; open])),
        picture: match position.page {
            Page::Exam | Page::End => Picture::Hidden,
            _ if runner.is_about_timeline() => Picture::Hidden,
            _ if items.iter().flat_map(|item| &item.blocks).any(|block| !block.cells().is_empty()) => {
                Picture::Small
            }
            _ if screen.twin_diagram.is_some() || runner.lesson().quote(position.task).is_some() => {
                Picture::Tall
            }
            _ => Picture::Half,
        },
        on_picture: if continues { next.commands.first().cloned() } else { None },
        node_colors: text::node_colors(shown, state.theme),
        ..Panel::default()
    };
    if screen.awaits_action() && screen.why.is_none() {
        panel.controls = turn_controls(state, screen, &items);
    }
    let bound = |label| screen_binding(state, key(label).0);
    let (name, binding) = match position.page {
        Page::End => ("practice", bound("p")),
        _ if screen.why.is_none() && (screen.awaits_action() || runner.offers_best()) => ("hint", bound("H")),
        _ => ("why", bound("w")),
    };
    let otherwise = if position.page == Page::End { "keys.practise" } else { "keys.why" };
    // The texts name this button, so it has one label whether it undoes an action or turns the page.
    let back = Item::button("back", catalog.get("keys.back"), bound("←").map(|(_, command)| command));
    panel.controls.push(vec![back, Item::bound(name, binding, otherwise, catalog), next]);

    if screen.rewound {
        panel.add([Item::text(Look::Dim, format!("↶ {}", catalog.get("story.back")))]);
    }
    panel.add(items.into_iter().filter_map(|item| text::of_sheet(item, catalog)));
    panel
}

/// The text of the page, or as much of its caption as the animation has reached.
fn page_items(state: &State, screen: &LessonScreen) -> Vec<SheetItem> {
    let caption = screen.runner.caption();
    match screen.playback.as_ref().map(|playback| playback.frame().said) {
        Some(0) => vec![SheetItem::new(Tone::Was, screen.lingering_text().to_vec())],
        Some(chars) => vec![SheetItem::new(Tone::Say, first_chars(caption, chars))],
        None if caption.is_empty() || screen.why.is_some() => screen.items(state.catalog()),
        None => vec![SheetItem::new(Tone::Say, caption)],
    }
}

fn first_chars(mut blocks: Vec<Block>, mut count: usize) -> Vec<Block> {
    for span in blocks.iter_mut().flat_map(|block| &mut block.spans) {
        span.words = span.words.chars().take(count).collect();
        count -= span.words.chars().count();
    }
    blocks
}

fn next_button(state: &State, screen: &LessonScreen) -> Item {
    let catalog = state.catalog();
    match screen_binding(state, key("space").0) {
        Some((_, UiCommand::Deliver)) => {
            let message = screen.selected_message();
            let note =
                message.map(|message| format!("{} → {}", message.from, message.to)).unwrap_or_default();
            Item { note, ..Item::main(catalog.get("browser.deliver"), message.map(|_| UiCommand::Deliver)) }
        }
        Some((label, command)) => {
            let lacks_answer =
                command == UiCommand::Continue && screen.is_question() && screen.runner.chosen().is_none();
            Item::main(&catalog.format(&label), (!lacks_answer).then_some(command))
        }
        None => Item::main(catalog.get("keys.go-on"), []),
    }
}

/// A button for each node, and one for each action that the task needs or its text names.
fn turn_controls(state: &State, screen: &LessonScreen, items: &[SheetItem]) -> Vec<Vec<Item>> {
    let catalog = state.catalog();
    let spans = || items.iter().flat_map(|item| &item.blocks).flat_map(|block| &block.spans);
    let is_named = |label: &str| spans().any(|span| is_key(span) && span.words == label);
    let label = |key: &str| button_label(key, false, catalog);
    let mut actions: Vec<Item> = Vec::new();
    for (action, key) in lesson_actions().filter_map(|action| Some((action, action.label()?))) {
        if screen.needs(action.verb) || is_named(key) {
            let command = screen.command_for(action.verb);
            let label = if command.as_deref() == Some("heal") {
                catalog.get("keys.mend-all").into()
            } else {
                label(key)
            };
            actions.push(Item::button(action.name, &label, command.map(|_| UiCommand::Do(action.verb))));
        }
    }
    let has_node_actions = actions.iter().any(|action| action.name != "drop");
    if is_named("↓") {
        let has_others = screen.deliverable().nth(1).is_some();
        actions.push(Item::button("select", &label("↓"), has_others.then_some(UiCommand::MoveSelection(1))));
    }
    if is_named("tab b") {
        let commands = [UiCommand::Lab, UiCommand::Action(Action::Code(CodeChoice::NextChangeable))];
        actions.push(Item::button("break", &label("tab b"), commands));
    }

    let mut nodes = Vec::new();
    if has_node_actions {
        for node in screen.show.nodes.iter() {
            let button = Item::choice(
                format!("node-{}", node.number()),
                &node.to_string(),
                [UiCommand::SelectNode(node)],
            );
            nodes.push(Item { selected: node == screen.node, ..button });
        }
    }
    [nodes, actions].into_iter().filter(|row: &Vec<Item>| !row.is_empty()).collect()
}

/// Gives the whole picture to the diagram.
pub fn update_layout(screen: &mut LessonScreen, area: Rect) {
    let key = (screen.runner.scene(), (area.width, area.height), screen.runner.language);
    if screen.cached_layout.as_ref().is_none_or(|cached| cached.key != key) {
        let TaskLayout { page, boards } = screen.runner.diagram_layout(to_area(area));
        screen.cached_layout = Some(CachedLayout { key, layout: page, boards });
    }
}

pub fn draw(painter: &mut Painter<'_>, screen: &LessonScreen) {
    if let Some(layout) = &screen.cached_layout {
        lesson::draw_diagram(painter, screen, layout);
    }
}
