//! A page of a lesson on a touch screen.
//!
//! The page is described to the host as a [`Panel`]. Only the diagram is drawn in cells. Each button does what a key
//! does in the terminal, and is found by that key's label. On a page that is the learner's *turn*, further rows of
//! buttons select a node and act on it.

use super::{CachedLayout, LessonScreen, view};
use crate::i18n::MessageCatalog;
use crate::model::Event;
use crate::teaching::lesson::markup::Block;
use crate::teaching::lesson::runner::{Page, TaskLayout, TextRows};
use crate::teaching::lesson::sheet::{SheetItem, TextRole};
use crate::tui::action::{LabCommand, UiCommand};
use crate::tui::app::State;
use crate::tui::app::bindings::{binding_of, command_of, key_button};
use crate::tui::lab::keys::{LabAction, lesson_actions};
use crate::tui::lab::panes::algorithm::command::AlgorithmCommand;
use crate::tui::widgets::paint::to_area;
use crate::tui::widgets::touch::text::{self, button_label, is_key};
use crate::tui::widgets::touch::{Item, Look, Panel, PictureSize, ScreenKind};
use ratatui::layout::Rect;

/// The text of the page, and the buttons that turn it or make a move.
pub fn panel(state: &State, screen: &LessonScreen) -> Panel {
    let catalog = state.catalog();
    let position = screen.runner.position();
    let (title, progress) = screen.header(catalog);
    let mut items = page_items(state, screen);

    // Closing first ends an explanation or an animation, so leaving may take several commands.
    let close_count =
        1 + usize::from(screen.why_explanation.is_some()) + usize::from(screen.playback.is_some());
    let mut panel = Panel {
        screen: ScreenKind::Lesson,
        page_id: format!(
            "{}/{}/{:?}/{}",
            screen.id(),
            position.task,
            position.page,
            screen.why_explanation.is_some()
        ),
        title,
        progress_text: progress,
        leave: Some(Item::button(
            "leave",
            catalog.get(screen.leave_label_key(&state.home)),
            vec![UiCommand::Close; close_count],
        )),
        picture: picture_size(screen, &items),
        ..Panel::default()
    };
    if screen.has_colored_names() {
        panel.node_colors = text::node_colors(view::shown_diagram(screen), state.theme, catalog.names());
    }

    let next = next_button(state, screen);
    if !screen.is_question() && !screen.awaits_action() {
        panel.on_picture_tap = next.commands.first().cloned();
    }
    if screen.awaits_action() && screen.why_explanation.is_none() {
        panel.controls = turn_controls(state, screen, &items);
    } else if screen.runner.offers_best_solution() || screen.runner.is_won_without_credit() {
        panel.controls.push(vec![rewind_button(state)]);
    } else if screen.offers_comparison() {
        panel.controls.push(vec![key_button(state, "compare", "v", "keys.both-protocols")]);
    } else if screen.rule_bug().is_some() {
        panel.controls.push(vec![key_button(state, "break", "b", "course.break-rule")]);
    }
    if screen.offered_cases().is_some() {
        let skip = Item::button("skip", catalog.get("course.skip-cases"), [UiCommand::SkipPage]);
        panel.controls.push(vec![skip]);
    }
    if panel.button("break").is_none() {
        panel.controls.extend(named_break_button(state, &items).map(|button| vec![button]));
    }
    if screen.offers_solution {
        let accept = key_button(state, "solution", "enter", "keys.watch-solution");
        panel.controls.insert(0, vec![accept]);
    }
    // The texts name this button, so it has one label whether it undoes an action or turns the page.
    let undoes_move = command_of(state, "←") == Some(UiCommand::UndoLastMove);
    let undoes_rewind = screen.is_exercise() && screen.runner.can_undo_rewind();
    let back_key = if undoes_move || undoes_rewind { "u" } else { "←" };
    let back = Item::button("back", catalog.get("keys.back"), command_of(state, back_key));
    panel.controls.push(vec![back, middle_button(state, screen), next]);

    if screen.rewound {
        panel.add([Item::text(Look::Dim, format!("↶ {}", catalog.get("story.back")))]);
    }
    if screen.runner.is_mission() {
        text::replace_keys_with_buttons(&mut items, catalog);
    }
    if screen.shown_milestone().is_some() {
        items.extend(screen.runner.exit_buttons());
    }
    add_text(&mut panel, items, screen, catalog);
    panel.add(screen.legend(usize::MAX, state.theme, catalog).map(|legend| Item::text(Look::Dim, legend)));
    if let Some(question) = screen.tradeoff().filter(|_| screen.is_last_page()) {
        let link = Item::choice("tradeoff", question.title.get(catalog.language), [UiCommand::OpenTradeoff]);
        panel.add([Item { aside: catalog.get("tradeoffs.one").into(), ..link }]);
    }
    panel
}

/// Adds the text of a page. The explanation of the last move has a look of its own, which the host keeps in view.
fn add_text(panel: &mut Panel, items: Vec<SheetItem>, screen: &LessonScreen, catalog: &MessageCatalog) {
    let outcome = screen.with_last_move(Vec::new(), catalog).concat();
    for item in items {
        let is_outcome = outcome.iter().any(|version| version.blocks == item.blocks);
        let Some(item) = text::from_sheet_item(item, catalog) else { continue };
        panel.add([if is_outcome { Item { look: Look::Outcome, ..item } } else { item }]);
    }
}

/// How much of the screen the picture gets on a page with these items.
fn picture_size(screen: &LessonScreen, items: &[SheetItem]) -> PictureSize {
    let runner = &screen.runner;
    let position = runner.position();
    let has_table = items.iter().flat_map(|item| &item.blocks).any(|block| !block.cells().is_empty());

    if matches!(position.page, Page::Exam | Page::End)
        || (!runner.draws_nodes() && runner.excerpt().is_none())
    {
        PictureSize::Hidden
    } else if has_table {
        PictureSize::Small
    } else if screen.twin.is_some() || runner.lesson().excerpt_of_task(position.task).is_some() {
        PictureSize::Tall
    } else {
        PictureSize::Half
    }
}

/// The button between Back and Next: the export or practice at the end, a hint during a turn, and otherwise an
/// explanation.
fn middle_button(state: &State, screen: &LessonScreen) -> Item {
    if binding_of(state, "S").is_some() {
        key_button(state, "export", "S", "browser.take-along")
    } else if screen.runner.position().page == Page::End {
        key_button(state, "practice", "p", "keys.practise")
    } else if screen.is_inspecting {
        key_button(state, "why", "i", "keys.close")
    } else if screen.why_explanation.is_none()
        && (screen.awaits_action() || screen.awaits_mission() || screen.runner.offers_best_solution())
    {
        key_button(state, "hint", "H", "keys.why")
    } else {
        key_button(state, "why", "w", "keys.why")
    }
}

/// The text of the page, or as much of its caption as the animation has reached.
fn page_items(state: &State, screen: &LessonScreen) -> Vec<SheetItem> {
    let caption = screen.runner.caption();
    let revealed_chars = screen.playback.as_ref().map(|playback| playback.frame().caption_chars);
    match revealed_chars {
        // Until the first event, the text of the previous page stays, dimmed.
        Some(0) => vec![SheetItem::new(TextRole::EarlierText, screen.text_kept_during_animation().to_vec())],
        Some(chars) => vec![SheetItem::new(TextRole::Explanation, first_chars(caption, chars))],
        None => screen.text_items(state.catalog()),
    }
}

/// Cuts a text off after this many characters.
fn first_chars(mut blocks: Vec<Block>, mut count: usize) -> Vec<Block> {
    for span in blocks.iter_mut().flat_map(|block| &mut block.spans) {
        span.text = span.text.chars().take(count).collect();
        count -= span.text.chars().count();
    }
    blocks
}

/// The main button, which does what `space` does. It is disabled without a message to deliver or an answer to submit.
pub(crate) fn next_button(state: &State, screen: &LessonScreen) -> Item {
    let catalog = state.catalog();
    match binding_of(state, "space") {
        Some((_, UiCommand::Deliver)) => {
            let message = screen.message_to_deliver();
            let note = message.map_or_default(|message| message.description(catalog));
            Item {
                note,
                ..Item::main_button(catalog.get("browser.deliver"), message.map(|_| UiCommand::Deliver))
            }
        }
        Some((label, command)) => {
            let lacks_answer = command == UiCommand::Continue
                && screen.is_question()
                && screen.runner.chosen_option().is_none();
            let command = if lacks_answer { None } else { Some(command) };
            let allows_quick_presses = !screen.is_question() && !screen.runner.is_past_tasks();
            Item { allows_quick_presses, ..Item::main_button(&catalog.format(&label), command) }
        }
        None => Item::main_button(catalog.get("keys.go-on"), []),
    }
}

/// The rows of buttons for the learner's turn: the nodes, if an action needs one, and the actions.
fn turn_controls(state: &State, screen: &LessonScreen, items: &[SheetItem]) -> Vec<Vec<Item>> {
    let catalog = state.catalog();
    let mut actions = action_buttons(state, screen, items);
    // Dropping is the only action that applies to a message and not to a node.
    let has_node_actions = actions.iter().any(|button| button.name != LabAction::Drop.name());

    // A tap selects an arrow, but some may be out of view, and a screen reader cannot tap them.
    actions.push(Item::button("select", &button_label("↓", catalog), command_of(state, "↓")));
    actions.push(Item::button("phase", &button_label("→", catalog), command_of(state, "→")));
    actions.extend(named_break_button(state, items));
    actions.push(rewind_button(state));

    let nodes = if has_node_actions { node_buttons(screen) } else { Vec::new() };
    [nodes, actions].into_iter().filter(|row| !row.is_empty()).collect()
}

/// The button that opens the algorithm in the lab, if the text of a page names it.
fn named_break_button(state: &State, items: &[SheetItem]) -> Option<Item> {
    let next_line = UiCommand::LabCommand(LabCommand::Algorithm(AlgorithmCommand::NextLineWithBug));
    let label = button_label("tab b", state.catalog());
    names_key(items, "tab b").then(|| Item::button("break", &label, [UiCommand::OpenLab, next_line]))
}

fn rewind_button(state: &State) -> Item {
    key_button(state, "rewind", "R", "keys.rewind")
}

/// A button for each action that the task needs or its text names.
fn action_buttons(state: &State, screen: &LessonScreen, items: &[SheetItem]) -> Vec<Item> {
    let catalog = state.catalog();
    let mut buttons = Vec::new();
    for row in lesson_actions() {
        let Some(key) = row.key_label() else { continue };
        if !screen.needs_verb(row.script_verb) && !names_key(items, key) {
            continue;
        }

        let event = screen.move_for(row.script_verb).ok();
        let heals = event == Some(Event::Heal(None));
        let label = if heals { catalog.get("keys.mend-all").into() } else { button_label(key, catalog) };
        buttons.push(Item::button(
            row.action.name(),
            &label,
            event.map(|_| UiCommand::ApplyVerb(row.script_verb)),
        ));
    }
    buttons
}

/// Whether the text of a page mentions the key with this label.
fn names_key(items: &[SheetItem], label: &str) -> bool {
    let mut spans = items.iter().flat_map(|item| &item.blocks).flat_map(|block| &block.spans);
    spans.any(|span| is_key(span) && span.text == label)
}

fn node_buttons(screen: &LessonScreen) -> Vec<Item> {
    let mut buttons = Vec::new();
    for node in screen.visibility.nodes.iter() {
        let name = format!("node-{}", node.number());
        let button = Item::choice(name, &node.to_string(), [UiCommand::SelectNode(node)]);
        buttons.push(Item { selected: node == screen.selected_node, ..button });
    }
    buttons
}

/// Gives the whole picture to the diagram.
pub fn update_layout(screen: &mut LessonScreen, area: Rect) {
    let task_index = screen.runner.layout_id();
    let key = (task_index, (area.width, area.height), screen.runner.language);
    if screen.cached_layout.as_ref().is_none_or(|cached| cached.key != key || cached.is_outdated) {
        let TaskLayout { page, boards } = screen.runner.diagram_layout(to_area(area), &screen.views());
        screen.cached_layout = Some(CachedLayout {
            key,
            layout: page,
            boards,
            text_rows: TextRows::default(),
            is_outdated: false,
        });
    }
}
