//! A menu that describes its selected item. The command palette is a menu of all actions with a text filter.
//!
//! A menu opens over the lab. Its items are computed once, when it opens, by the submodule for its [`MenuKind`]. Each
//! item holds the command that choosing it performs. A menu with a filter shows only the items that match what is
//! typed.

use super::links::LinkMatrix;
use crate::catalog::{PROTOCOLS, ProtocolEntry};
use crate::i18n::{Language, MessageCatalog};
use crate::model::UiText;
use crate::teaching::lesson::index::ItemIndex;
use crate::tui::action::{Binding, LabCommand, MenuKind, UiCommand, bind};
use crate::tui::footer_key::FooterKey;
use crate::tui::lab::Lab;
use crate::tui::lab::keys::{LabAction, action_label};
use crate::tui::lab::run::LabRun;
use crate::tui::lab::selection::Selection;
use crate::tui::list::{self, step_wrapping};
use crate::tui::terminal::{KeyCode, KeyEvent};
use crate::tui::widgets::input::TextInput;
use crate::tui::widgets::touch::{Item, Look, Panel};
use crate::util::text::join;

mod bugs;
mod comparisons;
mod draw;
mod featured;
mod items;
mod network;
mod options;
mod palette;
mod questions;
mod ranking;

/// The keys of the first nine items.
pub(super) const DIGITS: [&str; 9] = ["1", "2", "3", "4", "5", "6", "7", "8", "9"];

/// A row of a menu.
#[derive(Clone, Debug)]
pub struct MenuItem {
    /// The key that is shown before the label. It is empty if there is none, and `:` for a script command.
    pub key: &'static str,
    /// Whether the item is a toggle that is on.
    pub checked: bool,
    /// Whether the item is impossible now.
    pub disabled: bool,
    /// The catalog key of the heading above it, if it begins a group.
    pub heading: Option<&'static str>,
    pub label: UiText,
    pub description: Vec<UiText>,
    pub command: UiCommand,
}

/// An enabled item without a key or a description.
fn item(label: UiText, command: impl Into<UiCommand>) -> MenuItem {
    MenuItem {
        key: "",
        checked: false,
        disabled: false,
        heading: None,
        label,
        description: Vec::new(),
        command: command.into(),
    }
}

impl MenuItem {
    /// Describes the item with one text.
    fn described(self, description: impl Into<UiText>) -> MenuItem {
        MenuItem { description: vec![description.into()], ..self }
    }
}

fn items_of(kind: MenuKind, lab: &Lab) -> Vec<MenuItem> {
    let Lab { run, selection, .. } = lab;
    match kind {
        MenuKind::Palette => palette::action_items(lab),
        MenuKind::View => items::views(lab),
        MenuKind::NewRun => items::new_runs(lab),
        MenuKind::Options => items::options(run),
        MenuKind::Network => network::items(run, selection.node),
        MenuKind::FeaturedBugs => bugs::featured(run),
        MenuKind::FindBug => bugs::all(run),
        MenuKind::LineBugs => bugs::of_selected_line(&lab.algorithm, run),
        MenuKind::LeaderToName => items::leader_choices(run, selection.node),
        MenuKind::Compare => comparisons::items(lab),
        MenuKind::CompareBug => comparisons::bugs(run),
        MenuKind::Why => questions::offered(run, selection),
        MenuKind::FindQuestion => questions::all(run, selection),
        MenuKind::Protocol => items::protocols(),
        MenuKind::ClusterSize => items::cluster_sizes(run),
    }
}

/// Gives each of the first nine items its digit as a key, unless it has a key already.
fn assign_digits(items: &mut [MenuItem]) {
    for (item, digit) in items.iter_mut().zip(DIGITS) {
        if item.key.is_empty() {
            item.key = digit;
        }
    }
}

/// The item that a menu opens at, in the menus that do not simply open at the first one.
fn preselected(kind: MenuKind, items: &[MenuItem], lab: &Lab) -> Option<usize> {
    match kind {
        MenuKind::Compare => items.iter().position(|item| item.checked),
        MenuKind::FeaturedBugs => bugs::next_featured_index(&lab.run, lab.last_left_bug),
        MenuKind::Network => lab.menu_index_of_hinted_move(items),
        MenuKind::ClusterSize => Some(lab.run.facts().nodes.len() - 1),
        MenuKind::Protocol => {
            PROTOCOLS.iter().position(|entry| entry.profile.name == items::other_protocol(&lab.run))
        }
        _ => None,
    }
}

/// Whether the lab is as *Break a rule* has prepared it, so that the user has seen nothing of it but the list.
fn is_only_prepared(lab: &Lab) -> bool {
    let is_blank =
        !lab.run.has_step_by_user() && !lab.run.is_in_bug_demo() && lab.run.facts().injected_bugs.is_empty();
    lab.returns_to_bug_list() && is_blank && !lab.is_anything_open()
}

/// What a key does in the link matrix, as a command that opens the matrix first.
fn matrix_binding(run: &LabRun, selection: &Selection, code: KeyCode) -> Option<Binding> {
    let (label, command) = LinkMatrix::new(selection.node.index()).binding(run, code)?;
    let UiCommand::LabCommand(action) = command else { return None };
    Some((label, UiCommand::LabCommand(LabCommand::InLinkMatrix(Box::new(action)))))
}

/// An open menu.
#[derive(Debug)]
pub struct Menu {
    pub kind: MenuKind,
    pub items: Vec<MenuItem>,
    /// The number of items, from the first, that are listed while nothing is typed.
    main_items: usize,
    /// An index into the visible items.
    pub selected: usize,
    /// What is searched for, if the menu has a filter.
    pub filter_input: Option<TextInput>,
    /// The items that match what was typed, the best match first.
    matching_items: Vec<MenuItem>,
    index: ItemIndex,
    /// The language in which lessons are shown, if the menu offers them.
    lesson_language: Option<Language>,
    /// The protocols between which `tab` switches. Only a lab that was opened to watch bugs has any.
    tabs: Vec<&'static ProtocolEntry>,
    /// The menu whose item has opened this one. `esc` returns to it.
    pub(crate) parent: Option<Box<Menu>>,
    /// Whether it is the list of bugs that stands between the home screen and the lab, so that `esc` leaves both.
    pub(super) returns_home: bool,
}

impl Menu {
    /// Opens a menu with the items that the lab has now.
    pub fn new(kind: MenuKind, lab: &Lab, language: Language) -> Menu {
        let mut items = items_of(kind, lab);
        if language.is_touch() {
            let mouse = action_label(lab, LabAction::Mouse);
            items.retain(|item| item.label != mouse);
        }
        let main_items = items.len();
        if kind == MenuKind::Palette {
            items.extend(palette::search_only_items(lab));
        }

        let has_filter = matches!(
            kind,
            MenuKind::Palette | MenuKind::FindBug | MenuKind::CompareBug | MenuKind::FindQuestion
        );
        // In a menu with a filter, digits are typed text.
        if !has_filter {
            assign_digits(&mut items);
        }

        let offers_lessons = kind == MenuKind::Palette && lab.run.mode().allows_other_runs();
        let mut menu = Menu {
            kind,
            selected: preselected(kind, &items, lab).unwrap_or(0),
            items,
            main_items,
            filter_input: if has_filter { Some(TextInput::default()) } else { None },
            matching_items: Vec::new(),
            index: ItemIndex::with_names(lab.run.session().names()),
            tabs: lab.bug_menu_protocols.clone(),
            parent: None,
            returns_home: kind == MenuKind::FeaturedBugs && is_only_prepared(lab),
            lesson_language: if offers_lessons { Some(language) } else { None },
        };
        menu.apply_filter();
        menu
    }

    /// The list of bugs that the user has left for the lab, with the bug of its run selected.
    pub(crate) fn earlier_bug_list(lab: &Lab, language: Language) -> Menu {
        let selected = bugs::current_featured_index(&lab.run).unwrap_or(0);
        Menu { selected, returns_home: true, ..Menu::new(MenuKind::FeaturedBugs, lab, language) }
    }

    pub(super) fn footer_keys(&self) -> Vec<FooterKey> {
        let arrows = FooterKey::as_bound("↓");
        if self.kind != MenuKind::FeaturedBugs {
            return vec![FooterKey::as_bound("enter"), FooterKey::as_bound("1-9"), arrows];
        }

        let enter = FooterKey::varying("enter", ["failure.key-try", "failure.key-fix", "keys.confirm"]);
        if self.tabs.is_empty() {
            return vec![FooterKey::new("g", "failure.key-watch"), enter, arrows];
        }
        let try_it = FooterKey::new("t", "failure.key-try");
        vec![enter.or("failure.key-watch"), try_it, arrows, FooterKey::as_bound("tab")]
    }

    /// The catalog key of the title.
    fn title(&self) -> &'static str {
        match self.kind {
            MenuKind::Palette => "palette.title",
            MenuKind::View => "menu.view",
            MenuKind::NewRun => "menu.new-run",
            MenuKind::Options => "menu.options",
            MenuKind::Network => "network.title",
            MenuKind::FeaturedBugs => "algorithm.menu-break",
            MenuKind::FindBug | MenuKind::CompareBug => "algorithm.menu-find",
            MenuKind::LineBugs => "algorithm.menu-line",
            MenuKind::LeaderToName => "menu.leaders",
            MenuKind::Compare => "menu.beside",
            MenuKind::Why | MenuKind::FindQuestion => "menu.why",
            MenuKind::Protocol => "menu.protocols",
            MenuKind::ClusterSize => "menu.sizes",
        }
    }

    /// All items, or those that match what was typed, the best match first.
    pub fn visible_items(&self) -> Vec<&MenuItem> {
        let items = if self.filter_input.is_some() { &self.matching_items } else { &self.items };
        items.iter().collect()
    }

    /// Searches again after the typed text has changed.
    fn apply_filter(&mut self) {
        let Some(input) = &self.filter_input else { return };
        self.matching_items = ranking::matching(
            &self.items,
            self.main_items,
            &mut self.index,
            self.lesson_language,
            &input.text(),
        );
        self.selected = 0;
    }

    /// Replaces the typed text, if the menu has a filter.
    pub fn set_input(&mut self, input: TextInput) {
        if self.filter_input.is_some() {
            self.filter_input = Some(input);
            self.apply_filter();
        }
    }

    /// The title, and the selected item with its description.
    pub fn screen_reader_lines(&self, catalog: &MessageCatalog) -> Vec<String> {
        let mut lines = vec![catalog.get(self.title()).into()];
        if let Some(item) = self.visible_items().get(self.selected) {
            lines.push(catalog.format(&item.label));
            lines.extend(item.description.iter().map(|text| catalog.format(text)));
        } else {
            lines.push(catalog.get("palette.none").into());
        }
        lines
    }

    pub fn binding(&self, run: &LabRun, selection: &Selection, code: KeyCode) -> Option<Binding> {
        if self.kind == MenuKind::FeaturedBugs
            && let Some(binding) = self.featured_binding(run, code)
        {
            return Some(binding);
        }
        match code {
            KeyCode::Char(key @ ('0'..='9' | '/' | 'v')) if self.filter_input.is_none() => {
                let index = self.items.iter().position(|item| item.key.chars().eq([key]))?;
                bind("keys.pick", UiCommand::OpenIndex(index))
            }
            KeyCode::Char('a' | 'o' | 'g' | 'h' | 'x') if self.kind == MenuKind::Network => {
                matrix_binding(run, selection, code)
            }
            KeyCode::Char('q') if self.filter_input.is_none() => bind("keys.close", UiCommand::Close),
            KeyCode::Enter => {
                let injects_bug = matches!(self.kind, MenuKind::FindBug | MenuKind::LineBugs);
                bind(if injects_bug { "keys.break-it" } else { "keys.confirm" }, UiCommand::OpenSelected)
            }
            _ => list::binding(code),
        }
    }

    /// Types into the palette; false if the key does something else.
    pub fn handle_typing(&mut self, key: KeyEvent) -> bool {
        let Some(input) = &mut self.filter_input else { return false };
        let earlier = input.text();
        let is_typed = input.handle_filter_key(key);
        if input.text() != earlier {
            self.apply_filter();
        }
        is_typed
    }

    pub fn paste(&mut self, text: &str) {
        if let Some(input) = &mut self.filter_input {
            input.insert(text);
            self.apply_filter();
        }
    }

    /// Moves the selection, or returns the command of the item that is opened.
    pub fn choose(&mut self, command: &UiCommand) -> Option<UiCommand> {
        match *command {
            UiCommand::OpenIndex(index) if index < self.visible_items().len() => {
                self.selected = index;
                self.command_of(index)
            }
            UiCommand::Back => {
                *self = *self.parent.take()?;
                None
            }
            UiCommand::OpenSelected => self.command_of(self.selected),
            UiCommand::SelectIndex(index) if index < self.visible_items().len() => {
                self.selected = index;
                None
            }
            UiCommand::MoveSelection { by } => {
                self.selected = step_wrapping(self.selected, by, self.visible_items().len());
                None
            }
            _ => None,
        }
    }

    /// The command of the visible item with this index.
    fn command_of(&self, index: usize) -> Option<UiCommand> {
        self.visible_items().get(index).map(|item| item.command.clone())
    }

    /// The menu on a touch screen, where one tap opens an item.
    pub fn touch_panel(&self, run: &LabRun, catalog: &MessageCatalog) -> Panel {
        if self.kind == MenuKind::FeaturedBugs {
            return self.featured_touch_panel(run, catalog);
        }
        let input = self.filter_input.as_ref().map(TextInput::text);
        let mut panel = Panel { title: catalog.get(self.title()).into(), input, ..Panel::default() };
        let shown = self.visible_items();
        if shown.is_empty() {
            panel.add([Item::text(Look::Dim, catalog.get("home.none"))]);
        }

        for (index, item) in shown.into_iter().enumerate() {
            let commands = if item.disabled { None } else { Some(UiCommand::OpenIndex(index)) };
            panel.add([Item {
                mark: if item.checked { "●" } else { "" },
                note: join(item.description.iter().map(|about| catalog.format(about)), " "),
                ..Item::choice(format!("option-{index}"), &catalog.format(&item.label), commands)
            }]);
        }
        panel
    }
}
