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
        if self.entries.iter().all(|entry| entry.label.parse::<u64>().is_ok()) {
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
}

impl Tradeoffs {
    /// Selects an entry of the open menu, if it has one with this index.
    pub(crate) fn select_entry(&mut self, index: usize, catalog: &MessageCatalog) {
        if self.open_menu(catalog).is_some_and(|menu| index < menu.entries.len()) {
            self.menu = self.menu.map(|(kind, _)| (kind, index));
        }
    }

    pub(super) fn open_menu(&self, catalog: &MessageCatalog) -> Option<Menu> {
        let (kind, selected) = self.menu?;
        let at_cursor = |key| catalog.format(&UiText::plain(key).with("time", seconds(self.cursor_ms())));

        let (title, entries) = match kind {
            MenuKind::FaultTargets(action) => {
                let key = match action {
                    FaultAction::Kill => "tradeoffs.menu-kill",
                    FaultAction::Restart => "tradeoffs.menu-restart",
                    FaultAction::Isolate | FaultAction::Cut => "tradeoffs.menu-isolate",
                    FaultAction::Slow(..) => "tradeoffs.menu-slow",
                    FaultAction::Heal => "tradeoffs.menu-network",
                };
                (at_cursor(key), self.target_entries(action, catalog))
            }
            MenuKind::NetworkFaults => (at_cursor("tradeoffs.menu-network"), self.network_entries(catalog)),
            MenuKind::PartitionSide(side) => {
                (at_cursor("tradeoffs.menu-isolate"), self.split_entries(side, catalog))
            }
            MenuKind::RemoveFault => {
                (catalog.get("tradeoffs.menu-remove").into(), self.removal_entries(catalog))
            }
            MenuKind::Settings => {
                let names = self.question.design_names(&self.experiment, catalog);
                (names[self.design].clone(), self.setting_entries(catalog))
            }
            MenuKind::SettingValues { setting: index } => {
                let setting = *self.selected_design().settings().get(index)?;
                (setting_name(setting, catalog).into(), self.value_entries(setting, catalog))
            }
            MenuKind::Seeds => {
                let entry =
                    |seed: u64| Entry::new(seed.to_string(), self.change(|changed| changed.seed = seed));
                (catalog.get("tradeoffs.seed").into(), (1..=MAX_SEED).map(entry).collect())
            }
        };
        Some(Menu { title, entries, selected })
    }

    /// Opens the menu that leads to this one, at the entry that does. `None` if a key leads there.
    pub(super) fn return_from_submenu(&self, submenu: MenuKind, catalog: &MessageCatalog) -> Option<Command> {
        // A partition begins without any node.
        let submenu = if let MenuKind::PartitionSide(_) = submenu {
            MenuKind::PartitionSide(NodeSet::default())
        } else {
            submenu
        };
        let opens_it = |entry: &Entry| matches!(entry.command, Command::ShowMenu { kind, selected: _ } if kind == submenu);

        let parents = [
            (MenuKind::NetworkFaults, self.network_entries(catalog)),
            (MenuKind::Settings, self.setting_entries(catalog)),
        ];
        parents.into_iter().find_map(|(kind, entries)| {
            Some(Command::ShowMenu { kind, selected: entries.iter().position(opens_it)? })
        })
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

    fn change(&self, edit: impl FnOnce(&mut Experiment)) -> Command {
        let mut changed = self.experiment.clone();
        edit(&mut changed);
        Command::SetExperiment(Box::new(changed))
    }

    fn add_fault(&self, action: FaultAction, target: Target) -> Command {
        self.change(|changed| changed.add_fault(Fault { at: self.cursor_ms(), action, target }))
    }

    fn target_entries(&self, action: FaultAction, catalog: &MessageCatalog) -> Vec<Entry> {
        let mut targets: Vec<Target> =
            self.nodes().map(|node| Target::Nodes(NodeSet::from_iter([node]))).collect();
        targets.extend(self.sites());
        if action != FaultAction::Restart {
            targets.push(Target::Leader);
        }
        if action != FaultAction::Cut {
            targets.push(Target::All);
        }

        let note = if action == FaultAction::Kill { catalog.get("tradeoffs.about-kill") } else { "" };
        let entry = |target: Target| Entry::new(target.name(catalog), self.add_fault(action, target));
        let mut entries: Vec<Entry> = targets.into_iter().map(entry).collect();
        let after_nodes = self.nodes().count();
        entries.splice(after_nodes..after_nodes, self.other_site_entries(action, catalog));
        entries.into_iter().map(|entry| Entry { note: note.into(), ..entry }).collect()
    }

    /// If this has already happened to a site, lets it happen to another one instead.
    fn other_site_entries(&self, action: FaultAction, catalog: &MessageCatalog) -> Vec<Entry> {
        let faults = &self.experiment.faults;
        let hits_site = |fault: &Fault| fault.action == action && matches!(fault.target, Target::Site(_));
        let Some(index) = faults.iter().position(hits_site) else { return Vec::new() };
        let fault = faults[index];

        let entry = |site: Target| {
            let label = UiText::plain("tradeoffs.instead")
                .with("name", site.name(catalog))
                .with("old", fault.target.name(catalog));
            let command = self.change(|changed| changed.faults[index].target = site);
            Entry {
                right_text: format!("{} s", seconds(fault.at)),
                ..Entry::new(catalog.format(&label), command)
            }
        };
        self.sites().filter(|site| *site != fault.target).map(entry).collect()
    }

    fn network_entries(&self, catalog: &MessageCatalog) -> Vec<Entry> {
        let (low, high) = SLOW_MS;
        let slow =
            Entry::new(catalog.get("tradeoffs.slow"), self.choose_target(FaultAction::Slow(low, high)));
        vec![
            Entry::new(catalog.get("tradeoffs.isolate"), self.choose_target(FaultAction::Cut)),
            Entry::new(
                catalog.get("tradeoffs.split"),
                Command::ShowMenu { kind: MenuKind::PartitionSide(NodeSet::default()), selected: 0 },
            ),
            Entry { right_text: format!("{low}–{high} ms"), ..slow },
            Entry::new(catalog.get("tradeoffs.heal"), self.add_fault(FaultAction::Heal, Target::All)),
        ]
    }

    fn split_entries(&self, side: NodeSet, catalog: &MessageCatalog) -> Vec<Entry> {
        let mut entries = Vec::new();
        for node in self.nodes() {
            let alone = NodeSet::from_iter([node]);
            let (mark, toggled) =
                if side.contains(node) { ('x', side.without(alone)) } else { (' ', side.union(alone)) };
            entries.push(Entry::new(
                format!("[{mark}] {node}"),
                Command::ShowMenu { kind: MenuKind::PartitionSide(toggled), selected: node.index() },
            ));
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
            let remove = self.change(|changed| {
                changed.faults.remove(index);
            });
            entries.push(Entry {
                right_text: format!("{} s", seconds(fault.at)),
                ..Entry::new(self.fault_label(&[*fault], catalog), remove)
            });
        }
        entries
    }

    fn setting_entries(&self, catalog: &MessageCatalog) -> Vec<Entry> {
        let design = self.selected_design();
        let mut entries = Vec::new();
        for (index, setting) in design.settings().into_iter().enumerate() {
            let value = design.get(setting);
            let current =
                design.offered_values(setting).iter().position(|offered| *offered == value).unwrap_or(0);
            let note = match setting {
                Setting::Option(option) if option.accepts_range => {
                    catalog.get("tradeoffs.about-timeouts").into()
                }
                Setting::Option(option) => catalog.get(&format!("option.{}", option.name)).into(),
                Setting::Sites => catalog.get("tradeoffs.about-sites").into(),
                Setting::Nodes | Setting::ReadMode => value_note(setting, &value, catalog),
            };
            let command =
                Command::ShowMenu { kind: MenuKind::SettingValues { setting: index }, selected: current };
            entries.push(Entry {
                label: setting_name(setting, catalog).into(),
                right_text: value,
                note,
                command,
            });
        }

        let seed = self.experiment.seed;
        entries.push(Entry {
            label: catalog.get("tradeoffs.seed").into(),
            right_text: seed.to_string(),
            note: catalog.get("tradeoffs.about-seed").into(),
            command: Command::ShowMenu {
                kind: MenuKind::Seeds,
                selected: seed.clamp(1, MAX_SEED) as usize - 1,
            },
        });
        entries
    }

    fn value_entries(&self, setting: Setting, catalog: &MessageCatalog) -> Vec<Entry> {
        let entry = |value: String| {
            let mut changed = self.experiment.clone();
            changed.designs[self.design].set(setting, &value)?;
            let note = value_note(setting, &value, catalog);
            Some(Entry { note, ..Entry::new(value, Command::SetExperiment(Box::new(changed))) })
        };
        self.selected_design().offered_values(setting).into_iter().filter_map(entry).collect()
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
