//! The menus that change an experiment. Each entry opens another menu, or holds the experiment that it leads to.

use super::Tradeoffs;
use super::command::{Command, MenuKind};
use crate::experiments::tradeoffs::{Design, Experiment, Fault, FaultAction, Setting, Site, Target, seconds};
use crate::i18n::MessageCatalog;
use crate::model::{NodeId, NodeSet, UiText};
use crate::tui::action::digit_index;
use strum::VariantArray;

/// The latency of a link that the user slows down.
const SLOW_MS: (u64, u64) = (60, 80);
const MAX_SEED: u64 = 50;

pub(super) struct Menu {
    pub title: String,
    pub entries: Vec<Entry>,
    pub selected: usize,
}

impl Menu {
    /// The index that a digit chooses. Among numbers, it stands for itself and not for a position.
    pub fn index_of_digit(&self, digit: char) -> Option<usize> {
        let lists_numbers = self.entries.iter().all(|entry| entry.label.parse::<u64>().is_ok());
        if lists_numbers {
            self.entries.iter().position(|entry| entry.label == digit.to_string())
        } else {
            Some(digit_index(digit))
        }
    }
}

pub(super) struct Entry {
    pub label: String,
    /// A value at the right.
    pub right_text: String,
    /// What the entry means, where its label is only a name.
    pub note: String,
    pub command: Command,
}

impl Entry {
    fn new(label: impl Into<String>, command: Command) -> Entry {
        Entry { label: label.into(), right_text: String::new(), note: String::new(), command }
    }

    fn with_right_text(self, right_text: String) -> Entry {
        Entry { right_text, ..self }
    }

    fn with_note(self, note: impl Into<String>) -> Entry {
        Entry { note: note.into(), ..self }
    }

    /// Shows the time of a fault at the right.
    fn with_time_of(self, fault: &Fault) -> Entry {
        self.with_right_text(format!("{} s", seconds(fault.at)))
    }

    fn opens(&self, menu: MenuKind) -> bool {
        matches!(self.command, Command::ShowMenu { kind, .. } if kind == menu)
    }
}

impl Tradeoffs {
    /// Selects an entry of the open menu, if it has one with this index. Returns the one that was selected.
    pub(crate) fn select_entry(&mut self, index: usize, catalog: &MessageCatalog) -> Option<usize> {
        let has_entry = index < self.open_menu(catalog)?.entries.len();
        let (_, selected) = self.menu.as_mut().filter(|_| has_entry)?;
        Some(std::mem::replace(selected, index))
    }

    pub(super) fn open_menu(&self, catalog: &MessageCatalog) -> Option<Menu> {
        let (kind, selected) = self.menu?;
        Some(Menu {
            title: self.menu_title(kind, catalog)?,
            entries: self.menu_entries(kind, catalog)?,
            selected,
        })
    }

    /// `None` for a setting that the selected design does not have.
    fn menu_title(&self, kind: MenuKind, catalog: &MessageCatalog) -> Option<String> {
        let at_cursor = |key| catalog.format(&UiText::plain(key).with("time", seconds(self.cursor_ms())));

        Some(match kind {
            MenuKind::FaultTargets(FaultAction::Kill) => at_cursor("tradeoffs.menu-kill"),
            MenuKind::FaultTargets(FaultAction::Restart) => at_cursor("tradeoffs.menu-restart"),
            MenuKind::FaultTargets(FaultAction::Slow { .. }) => at_cursor("tradeoffs.menu-slow"),
            MenuKind::FaultTargets(FaultAction::Isolate | FaultAction::Cut) | MenuKind::PartitionSide(_) => {
                at_cursor("tradeoffs.menu-isolate")
            }
            MenuKind::FaultTargets(FaultAction::Heal) | MenuKind::NetworkFaults => {
                at_cursor("tradeoffs.menu-network")
            }
            MenuKind::RemoveFault => catalog.get("tradeoffs.menu-remove").into(),
            MenuKind::Settings => self.question.design_names(&self.experiment, catalog)[self.design].clone(),
            MenuKind::SettingValues { setting } => setting_name(self.setting_at(setting)?, catalog).into(),
            MenuKind::Seeds => catalog.get("tradeoffs.seed").into(),
        })
    }

    /// `None` for a setting that the selected design does not have.
    fn menu_entries(&self, kind: MenuKind, catalog: &MessageCatalog) -> Option<Vec<Entry>> {
        Some(match kind {
            MenuKind::FaultTargets(action) => self.target_entries(action, catalog),
            MenuKind::NetworkFaults => self.network_entries(catalog),
            MenuKind::PartitionSide(side) => self.split_entries(side, catalog),
            MenuKind::RemoveFault => self.removal_entries(catalog),
            MenuKind::Settings => self.setting_entries(catalog),
            MenuKind::SettingValues { setting } => self.value_entries(self.setting_at(setting)?, catalog),
            MenuKind::Seeds => self.seed_entries(),
        })
    }

    /// Opens the menu that leads to this one, at the entry that does. `None` if a key leads there.
    pub(super) fn return_from_submenu(&self, submenu: MenuKind, catalog: &MessageCatalog) -> Option<Command> {
        // A partition begins without any node.
        let submenu = match submenu {
            MenuKind::PartitionSide(_) => MenuKind::PartitionSide(NodeSet::default()),
            other => other,
        };

        for kind in [MenuKind::NetworkFaults, MenuKind::Settings] {
            let entries = self.menu_entries(kind, catalog)?;
            if let Some(selected) = entries.iter().position(|entry| entry.opens(submenu)) {
                return Some(Command::ShowMenu { kind, selected });
            }
        }
        None
    }

    /// Opens the menu of a fault's targets. The nodes come first, for their digits, and the entry after them is selected.
    pub(super) fn choose_target(&self, action: FaultAction) -> Command {
        Command::ShowMenu { kind: MenuKind::FaultTargets(action), selected: self.nodes().count() }
    }

    /// Opens the list of faults at the one that is nearest to the cursor, if there are any.
    pub(super) fn choose_removal(&self) -> Option<Command> {
        let faults = self.experiment.faults.iter().enumerate();
        let (nearest, _) = faults.min_by_key(|(_, fault)| fault.at.abs_diff(self.cursor_ms()))?;
        Some(Command::ShowMenu { kind: MenuKind::RemoveFault, selected: nearest })
    }

    fn selected_design(&self) -> &Design {
        &self.experiment.designs[self.design]
    }

    fn setting_at(&self, index: usize) -> Option<Setting> {
        self.selected_design().settings().get(index).copied()
    }

    /// The nodes of the larger design.
    fn nodes(&self) -> impl Iterator<Item = NodeId> {
        let [first, second] = &self.experiment.designs;
        NodeId::all(first.nodes().max(second.nodes()))
    }

    /// The sites that either design has.
    fn sites(&self) -> impl Iterator<Item = Target> {
        let designs = &self.experiment.designs;
        let exists = |site: &Site| designs.iter().any(|design| design.sites().nodes_of(*site).is_some());
        Site::VARIANTS.iter().copied().filter(exists).map(Target::Site)
    }

    /// The command that replaces the experiment with an edited copy.
    fn change(&self, edit: impl FnOnce(&mut Experiment)) -> Command {
        let mut changed = self.experiment.clone();
        edit(&mut changed);
        Command::SetExperiment(Box::new(changed))
    }

    fn add_fault(&self, action: FaultAction, target: Target) -> Command {
        self.change(|changed| changed.add_fault(Fault { at: self.cursor_ms(), action, target }))
    }

    fn target_entries(&self, action: FaultAction, catalog: &MessageCatalog) -> Vec<Entry> {
        let entry = |target: Target| Entry::new(target.name(catalog), self.add_fault(action, target));

        let mut entries = Vec::new();
        for node in self.nodes() {
            entries.push(entry(Target::Nodes(NodeSet::from_iter([node]))));
        }
        entries.extend(self.other_site_entries(action, catalog));
        entries.extend(self.sites().map(entry));
        if action != FaultAction::Restart {
            entries.push(entry(Target::Leader));
        }
        if action != FaultAction::Cut {
            entries.push(entry(Target::All));
        }

        let note = if action == FaultAction::Kill { catalog.get("tradeoffs.about-kill") } else { "" };
        entries.into_iter().map(|entry| entry.with_note(note)).collect()
    }

    /// If this has already happened to a site, lets it happen to another one instead.
    fn other_site_entries(&self, action: FaultAction, catalog: &MessageCatalog) -> Vec<Entry> {
        let faults = &self.experiment.faults;
        let hits_site = |fault: &Fault| fault.action == action && matches!(fault.target, Target::Site(_));
        let Some(index) = faults.iter().position(hits_site) else { return Vec::new() };
        let fault = &faults[index];

        let mut entries = Vec::new();
        for site in self.sites().filter(|site| *site != fault.target) {
            let label = UiText::plain("tradeoffs.instead")
                .with("name", site.name(catalog))
                .with("old", fault.target.name(catalog));
            let move_fault = self.change(|changed| changed.faults[index].target = site);
            entries.push(Entry::new(catalog.format(&label), move_fault).with_time_of(fault));
        }
        entries
    }

    fn network_entries(&self, catalog: &MessageCatalog) -> Vec<Entry> {
        let (low, high) = SLOW_MS;
        let isolate = self.choose_target(FaultAction::Cut);
        let split = Command::ShowMenu { kind: MenuKind::PartitionSide(NodeSet::default()), selected: 0 };
        let slow = self.choose_target(FaultAction::Slow { low, high });
        let heal = self.add_fault(FaultAction::Heal, Target::All);

        vec![
            Entry::new(catalog.get("tradeoffs.isolate"), isolate),
            Entry::new(catalog.get("tradeoffs.split"), split),
            Entry::new(catalog.get("tradeoffs.slow"), slow).with_right_text(format!("{low}–{high} ms")),
            Entry::new(catalog.get("tradeoffs.heal"), heal),
        ]
    }

    /// A check box for each node, and the entry that cuts off the checked ones.
    fn split_entries(&self, side: NodeSet, catalog: &MessageCatalog) -> Vec<Entry> {
        let mut entries = Vec::new();
        for node in self.nodes() {
            let is_checked = side.contains(node);
            let mark = if is_checked { 'x' } else { ' ' };

            let alone = NodeSet::from_iter([node]);
            let toggled = if is_checked { side.without(alone) } else { side.union(alone) };
            let toggle = Command::ShowMenu { kind: MenuKind::PartitionSide(toggled), selected: node.index() };
            entries.push(Entry::new(format!("[{mark}] {node}"), toggle));
        }

        if !side.is_empty() {
            let split = self.add_fault(FaultAction::Cut, Target::Nodes(side));
            entries.push(Entry::new(catalog.get("tradeoffs.split-these"), split));
        }
        entries
    }

    fn removal_entries(&self, catalog: &MessageCatalog) -> Vec<Entry> {
        let mut entries = Vec::new();
        for (index, fault) in self.experiment.faults.iter().enumerate() {
            let label = self.fault_label(&[*fault], catalog);
            let remove = self.change(|changed| {
                changed.faults.remove(index);
            });
            entries.push(Entry::new(label, remove).with_time_of(fault));
        }
        entries
    }

    /// The settings of the selected design, and then the seed. Each opens its values at the current one.
    fn setting_entries(&self, catalog: &MessageCatalog) -> Vec<Entry> {
        let design = self.selected_design();

        let mut entries = Vec::new();
        for (index, setting) in design.settings().into_iter().enumerate() {
            let value = design.get(setting);
            let offered = design.offered_values(setting);
            let selected = offered.iter().position(|offered| *offered == value).unwrap_or(0);
            let open = Command::ShowMenu { kind: MenuKind::SettingValues { setting: index }, selected };

            let note = setting_note(setting, &value, catalog);
            entries.push(
                Entry::new(setting_name(setting, catalog), open).with_right_text(value).with_note(note),
            );
        }

        entries.push(self.seed_setting_entry(catalog));
        entries
    }

    fn seed_setting_entry(&self, catalog: &MessageCatalog) -> Entry {
        let seed = self.experiment.seed;
        let selected = seed.clamp(1, MAX_SEED) as usize - 1;
        let open = Command::ShowMenu { kind: MenuKind::Seeds, selected };

        Entry::new(catalog.get("tradeoffs.seed"), open)
            .with_right_text(seed.to_string())
            .with_note(catalog.get("tradeoffs.about-seed"))
    }

    fn seed_entries(&self) -> Vec<Entry> {
        let entry = |seed: u64| Entry::new(seed.to_string(), self.change(|changed| changed.seed = seed));
        (1..=MAX_SEED).map(entry).collect()
    }

    /// The offered values of a setting that the selected design accepts.
    fn value_entries(&self, setting: Setting, catalog: &MessageCatalog) -> Vec<Entry> {
        let mut entries = Vec::new();
        for value in self.selected_design().offered_values(setting) {
            let mut changed = self.experiment.clone();
            let is_accepted = changed.designs[self.design].set(setting, &value).is_some();
            if is_accepted {
                let note = value_note(setting, &value, catalog);
                entries.push(Entry::new(value, Command::SetExperiment(Box::new(changed))).with_note(note));
            }
        }
        entries
    }
}

/// What a setting means, or else what its current value does.
fn setting_note(setting: Setting, value: &str, catalog: &MessageCatalog) -> String {
    match setting {
        Setting::Option(option) if option.accepts_range => catalog.get("tradeoffs.about-timeouts").into(),
        Setting::Option(option) => catalog.get(&format!("option.{}", option.name)).into(),
        Setting::Sites => catalog.get("tradeoffs.about-sites").into(),
        Setting::Nodes | Setting::ReadMode => value_note(setting, value, catalog),
    }
}

fn value_note(setting: Setting, value: &str, catalog: &MessageCatalog) -> String {
    match setting {
        Setting::ReadMode => catalog.get(&format!("tradeoffs.mode-{value}")).into(),
        Setting::Nodes | Setting::Sites | Setting::Option(_) => String::new(),
    }
}

fn setting_name(setting: Setting, catalog: &MessageCatalog) -> &str {
    match setting {
        Setting::Nodes => catalog.get("tradeoffs.nodes"),
        Setting::Sites => catalog.get("tradeoffs.sites"),
        Setting::ReadMode => catalog.get("tradeoffs.read-mode"),
        Setting::Option(option) => option.name,
    }
}
