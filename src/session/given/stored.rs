//! Writes `given` and `plant` commands for a journal.
//!
//! A journal names its format, so it is replayed as a stored script: a comma never ends a node, and no state is
//! [filled in afresh](super::filling). A typed command may therefore have to be recorded in other words.

use crate::model::NodeSet;
use crate::protocol::Given;
use crate::session::Session;
use crate::sim::parse::Commas;
use crate::sim::script::{ScriptCommand, fill_values};

impl Session {
    /// Ends the rules of a stored script, because the user types the next commands.
    pub(crate) fn end_stored_script(&mut self) {
        self.is_stored_script = false;
    }

    /// The initial state to which a command is about to add. `None` unless it is `given` or `plant`.
    pub(crate) fn state_before(&self, command: &ScriptCommand) -> Option<Given> {
        let sets_state = matches!(command, ScriptCommand::Given(_) | ScriptCommand::Plant(..));
        sets_state.then(|| if self.history.is_empty() { self.setup.plants.clone() } else { Vec::new() })
    }

    /// The lines that take a stored script from the `earlier` initial state to the one that `line` has just set.
    pub(crate) fn stored_lines(&self, line: &str, earlier: &Given) -> Vec<String> {
        // Naming a node without fields removes what was filled in for it.
        let emptied = |nodes: NodeSet| nodes.iter().map(|node| (node, Vec::new())).collect::<Given>();
        let mut all_typed = fill_values(&self.setup.typed());
        all_typed.extend(emptied(nodes_of(earlier).without(nodes_of(&all_typed))));

        let with_semicolons = self.parse(line).ok().flatten().map(|command| command.to_string());
        let candidates =
            [Some(line.into()), with_semicolons, Some(ScriptCommand::Given(all_typed).to_string())];
        if let Some(line) = candidates.into_iter().flatten().find(|line| self.is_restored_by(line, earlier)) {
            return vec![line];
        }

        // `plant` can set any state, but what was filled in then counts as typed.
        let nodes = earlier.iter().chain(&self.setup.plants).map(|(node, _)| *node).collect();
        let mut commands = vec![ScriptCommand::Given(emptied(nodes))];
        commands.extend(self.setup.plant_commands());
        commands.iter().map(ScriptCommand::to_string).collect()
    }

    /// Whether a line of a stored script leads from the `earlier` initial state to the present one.
    fn is_restored_by(&self, line: &str, earlier: &Given) -> bool {
        let mut replayed = self.setup.with_plants(earlier.clone());
        match self.parse_with(line, Commas::StayInNode) {
            Ok(Some(ScriptCommand::Given(given))) => replayed = replayed.extended_by(&given),
            Ok(Some(ScriptCommand::Plant(node, fields))) => replayed.plants.push((node, fields)),
            _ => return false,
        }
        replayed.has_plants_of(&self.setup)
    }
}

fn nodes_of(plants: &Given) -> NodeSet {
    plants.iter().map(|(node, _)| *node).collect()
}
