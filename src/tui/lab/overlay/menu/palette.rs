//! The items of the palette, which finds any action, node, question, situation, command or lesson by name.

use super::items::{
    cluster_sizes, item_for_action_row, printed_view_item, situation_item, untranslated_label,
};
use super::{DIGITS, MenuItem, item, network, options, questions};
use crate::i18n::Language;
use crate::model::UiText;
use crate::session::complete::{self, Suggestion};
use crate::session::show::history_views;
use crate::session::situations;
use crate::sim::parse;
use crate::sim::script::ScriptCommand;
use crate::teaching::lesson::library::LessonCard;
use crate::tui::action::{LabCommand, UiCommand};
use crate::tui::home::theme_texts;
use crate::tui::lab::Lab;
use crate::tui::lab::keys::{self, ActionRow, KeySet, LabAction};
use crate::tui::lab::panes::Target;
use crate::tui::terminal::IN_BROWSER;
use crate::tui::theme::ThemeName;

/// The actions that the palette does not list. It has an item for each node in place of `SelectNode`.
const UNLISTED_ACTIONS: [LabAction; 5] =
    [LabAction::Palette, LabAction::SelectNode, LabAction::Close, LabAction::Up, LabAction::Down];

/// What the selected node or message can do. These actions come first.
const ON_SELECTION: [LabAction; 16] = [
    LabAction::Request,
    LabAction::Read,
    LabAction::Crash,
    LabAction::DropSent,
    LabAction::Restart,
    LabAction::Wipe,
    LabAction::PauseNode,
    LabAction::TimeOut,
    LabAction::Compact,
    LabAction::Transfer,
    LabAction::Promote,
    LabAction::Remove,
    LabAction::Deliver,
    LabAction::Drop,
    LabAction::Hold,
    LabAction::Duplicate,
];

/// What only typing finds: every theme, node, question, option, situation and script command.
pub fn search_only_items(lab: &Lab) -> Vec<MenuItem> {
    let mut items: Vec<MenuItem> = ThemeName::all().map(theme_item).collect();
    items.extend(node_items(lab));
    items.extend(history_views(lab.run.facts().profile).map(|view| printed_view_item(&lab.panes, view)));

    items.extend(questions::all(&lab.run, &lab.selection));
    if lab.run.mode().why_forbidden(&ScriptCommand::Reset).is_none() {
        items.extend(cluster_sizes(&lab.run));
        items.extend(options::items(&lab.run));
        items.extend(situations::all().map(|situation| situation_item(&lab.run, situation)));
    }

    let lines =
        complete::possible_commands(lab.run.session()).into_iter().filter(|choice| is_allowed(lab, choice));
    items.extend(lines.map(command_item));
    items
}

/// The rows of the table of actions, and the faults of the network. The palette lists these while nothing is typed.
pub fn action_items(lab: &Lab) -> Vec<MenuItem> {
    let mut rows: Vec<&ActionRow> =
        KeySet::of(lab).rows().filter(|row| row.exists_in_protocol(lab.run.facts().profile)).collect();
    rows.sort_by_key(|row| {
        ON_SELECTION.iter().position(|action| *action == row.action).unwrap_or(usize::MAX)
    });
    if lab.run.is_from_script_or_trace() {
        // A lecturer returns to the script's start after opening it, and after each experiment.
        rows.sort_by_key(|row| row.action != LabAction::FirstStep);
    }

    let mut items = Vec::new();
    for row in rows {
        if !UNLISTED_ACTIONS.contains(&row.action) && !is_shadowed(row, lab) {
            items
                .push(MenuItem { key: row.key_label().unwrap_or_default(), ..item_for_action_row(lab, row) });
        }
    }

    items.extend(
        network::items(&lab.run, lab.selection.node).into_iter().map(|item| MenuItem { key: "", ..item }),
    );

    // A web page cannot quit.
    if IN_BROWSER {
        items.retain(|item| item.command != UiCommand::Quit);
    }
    items
}

/// Whether the key of a row stands for another row now.
fn is_shadowed(row: &ActionRow, lab: &Lab) -> bool {
    let Some(label) = row.key_label() else { return false };
    let (event, _) = keys::key_by_label(label);
    keys::resolve(lab, event).is_some_and(|(action, _)| action != row.action)
}

/// The items that select a node.
fn node_items(lab: &Lab) -> Vec<MenuItem> {
    let mut items = Vec::new();
    for (node, key) in lab.run.facts().nodes.iter().zip(DIGITS) {
        let select = LabCommand::Select(lab.panes.focus(), Some(Target::Node(node.id)));
        let label = UiText::plain("palette.node").with("node", node.id);
        items.push(MenuItem { key, ..item(label, select).described("help.node") });
    }
    items
}

/// Whether the open lesson allows a command.
fn is_allowed(lab: &Lab, choice: &Suggestion) -> bool {
    // Complete an unfinished command with a number so that it parses.
    let needs_argument = choice.needs_more;
    let line = format!("{}{}", choice.text, if needs_argument { " 1" } else { "" });

    let Ok(Some(command)) = parse::parse(&line, &lab.run.session().grammar()) else { return true };
    lab.run.mode().why_forbidden(&command).is_none()
}

/// The item for a script command. One that needs more arguments opens the prompt.
fn command_item(suggestion: Suggestion) -> MenuItem {
    let text = suggestion.text;
    let command = if suggestion.needs_more {
        item(
            untranslated_label(format!("{text} …")),
            LabCommand::OpenPrompt { prefix: ":".into(), text: format!("{text} ") },
        )
    } else {
        item(untranslated_label(text.clone()), LabCommand::RunText(text))
    };
    MenuItem { key: ":", ..command.described(suggestion.description) }
}

fn theme_item(theme: ThemeName) -> MenuItem {
    let (label, about) = theme_texts(theme);
    item(label, UiCommand::SetTheme(theme)).described(about)
}

/// The item for a lesson that a search has found.
pub fn lesson_item(card: &'static LessonCard, language: Language) -> MenuItem {
    let label = UiText::plain("palette.lesson").with("title", card.title(language).to_string());
    item(label, UiCommand::OpenLesson(&card.id)).described("palette.lesson-about")
}
