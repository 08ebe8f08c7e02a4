//! Starting points for random runs. In them, a node has stored or promised something that others do not know, which is
//! rare in random runs.
//!
//! They are fixed lists of events in `assets/practice/scenarios.toml`, so that editing a lesson changes no seeded exam.

use super::questions::{ClusterKind, NO_OPTION, RUN_FORMAT};
use super::rng::Rng;
use crate::catalog::{Setup, TraceReader, protocol};
use crate::model::{Diagnostic, Event};
use crate::session::Session;
use crate::sim::script::{MessageSelector, ScriptCommand};
use serde::Deserialize;
use std::sync::{Arc, LazyLock};

/// How many numbers are drawn to find a suitable scenario.
const MAX_ATTEMPTS: usize = 4;

static FILE: LazyLock<ScenarioFile> = LazyLock::new(|| {
    toml::from_str(include_str!("../../../assets/practice/scenarios.toml"))
        .expect("a test reads the scenarios")
});

#[derive(Deserialize)]
struct ScenarioFile {
    /// How many numbers can be drawn. Some have no scenario.
    numbers: usize,
    scenarios: Vec<StoredScenario>,
}

#[derive(Deserialize)]
struct StoredScenario {
    number: usize,
    protocol: String,
    nodes: u8,
    seed: u64,
    /// A recorded run, which the nodes replay.
    trace: Option<String>,
    /// The `plant` commands that fill the disks.
    #[serde(default)]
    plants: Vec<String>,
    /// One script command for each event.
    events: Vec<String>,
}

/// A cluster, and the events with which a run begins.
pub(super) struct Scenario {
    pub setup: Setup,
    pub events: Vec<Event>,
}

/// A random prefix of a random scenario for this kind of cluster. `None` if no suitable one is found.
pub(super) fn draw(rng: &mut Rng, kind: &ClusterKind) -> Option<Scenario> {
    let stored = (0..MAX_ATTEMPTS).find_map(|_| {
        let number = rng.below(FILE.numbers);
        FILE.scenarios.iter().find(|stored| stored.number == number && stored.suits(kind))
    })?;
    let length = 1 + rng.below(stored.events.len());
    let mut scenario = stored.prefix(length).expect("a test reads every scenario");

    // Learners cannot see which links are cut.
    if scenario.events.iter().any(|event| matches!(event, Event::Cut(_) | Event::Partition(_))) {
        scenario.events.push(Event::Heal(None));
    }
    Some(scenario)
}

impl StoredScenario {
    fn suits(&self, kind: &ClusterKind) -> bool {
        self.protocol == kind.protocol
            && kind.options.contains(&NO_OPTION)
            && kind.cluster_sizes.contains(&self.nodes)
    }

    /// The scenario with its first `length` events, or `None` if the file has a mistake.
    fn prefix(&self, length: usize) -> Option<Scenario> {
        let mut session = self.setup().and_then(Session::new).ok()?;
        for plant in &self.plants {
            session.read(plant, &mut |_| {}).ok()?;
        }

        let mut events = Vec::new();
        for line in &self.events[..length] {
            events.push(match session.parse(line).ok()?? {
                ScriptCommand::Event(event) => event,
                ScriptCommand::Message(verb, MessageSelector::Id(id)) => verb.event(id),
                _ => return None,
            });
        }
        Some(Scenario { setup: session.setup().clone(), events })
    }

    fn setup(&self) -> Result<Setup, Diagnostic> {
        let mut setup = match &self.trace {
            Some(trace) => {
                let recording = TraceReader::parse("trace", trace).map_err(|(_, error)| error)?;
                Setup::of_recording(Arc::new(recording))?
            }
            None => Setup::new(protocol(&self.protocol)?),
        };
        setup.config.nodes = self.nodes;
        setup.config.seed = self.seed;
        setup.config.format = RUN_FORMAT;
        Ok(setup)
    }
}

#[cfg(test)]
mod tests {
    use super::FILE;

    #[test]
    fn every_scenario_can_be_read() {
        for stored in &FILE.scenarios {
            assert!(stored.prefix(stored.events.len()).is_some(), "scenario {}", stored.number);
        }
    }
}
