//! The registry of protocols, and the [`Setup`] from which a cluster is started.

use crate::conformance::external_server;
pub use crate::conformance::{FileLine, ORDER, Recorded, Recording, Remark, SCHEMA, TraceReader};
pub(crate) use crate::conformance::{Finding, IrregularStep, RENUMBERED, Replay, parse_line};
use crate::model::config::RunFormat;
use crate::model::overview::{Headline, Overview, Source, generic_changes};
use crate::model::text::number;
use crate::model::{
    BugSet, Config, Diagnostic, InjectedBug, Latency, MAX_NODES, NodeFacts, NodeId, Profile, Program, UiText,
};
use crate::protocol::two_phase_commit;
use crate::protocol::{Given, Protocol, active::Active, multi_paxos::MultiPaxos, passive::Passive};
use crate::protocol::{paxos::Paxos, raft::Raft};
use crate::sim::Simulation;
use crate::sim::cluster::{Cluster, InitialFields};
use crate::sim::parse;
use crate::sim::script::ClusterCommand;
use std::sync::{Arc, OnceLock, PoisonError, RwLock};

/// A registered protocol.
#[derive(Debug)]
pub struct ProtocolEntry {
    /// The description of the protocol.
    pub profile: &'static Profile,
    start: Start,
    complete: fn(&mut Given, u8) -> Result<(), UiText>,
    /// Whether external programs can run its nodes.
    pub(crate) supports_external: fn() -> bool,
    overview: fn(&Source<'_>) -> Overview,
    headlines: fn(&NodeFacts, &NodeFacts) -> Vec<Headline>,
}

type Start = fn(Config, BugSet, &[(NodeId, InitialFields)]) -> Result<Box<dyn Simulation>, Diagnostic>;

impl ProtocolEntry {
    /// Creates the entry for protocol `P`.
    pub const fn of<P: Protocol>() -> ProtocolEntry {
        let start: Start = |config, broken, initial_state| {
            let cluster = Cluster::<P>::start(config, broken, initial_state)?;
            Ok(Box::new(cluster.with_adapter(external_server::<P>())))
        };
        ProtocolEntry {
            profile: P::PROFILE,
            start,
            complete: P::complete,
            supports_external: || external_server::<P>().is_some(),
            overview: P::overview,
            headlines: P::headlines,
        }
    }
}

/// The built-in protocols, in display order.
pub static PROTOCOLS: &[ProtocolEntry] = &[
    ProtocolEntry::of::<Paxos>(),
    ProtocolEntry::of::<Raft>(),
    ProtocolEntry::of::<MultiPaxos>(),
    ProtocolEntry::of::<Passive>(),
    ProtocolEntry::of::<Active>(),
    ProtocolEntry::of::<two_phase_commit::Server>(),
];

/// The protocols that other crates have registered.
static REGISTERED: RwLock<Vec<&'static ProtocolEntry>> = RwLock::new(Vec::new());

/// Registers another protocol, so that it can be used by name everywhere.
pub fn register(entry: &'static ProtocolEntry) {
    REGISTERED.write().unwrap_or_else(PoisonError::into_inner).push(entry);
}

/// The name of the default protocol.
pub const DEFAULT_PROTOCOL: &str = "raft";

/// The names that the screen uses for protocols, with the names that files contain. Help uses the first of each.
const ALIASES: [(&str, &str); 4] = [
    ("primary-backup", "passive"),
    ("active-replication", "active"),
    ("two-phase-commit", "two-phase-commit"),
    ("2pc", "two-phase-commit"),
];

/// Finds a built-in or registered protocol by name or by its title on the screen, such as `Primary-backup` or `2PC`.
pub fn protocol(name: &str) -> Result<&'static ProtocolEntry, Diagnostic> {
    let has_name = |entry: &&'static ProtocolEntry| entry.profile.name == name;
    let registered =
        || REGISTERED.read().unwrap_or_else(PoisonError::into_inner).iter().copied().find(has_name);
    let known = PROTOCOLS.iter().find(has_name).or_else(registered);
    known.or_else(|| titled(name)).ok_or_else(|| Diagnostic::unknown("error.protocol", name, shown_names()))
}

/// The built-in protocol with this name or alias, whatever its capitals, hyphens and spaces.
fn titled(title: &str) -> Option<&'static ProtocolEntry> {
    let letters = |name: &str| name.to_lowercase().replace(['-', '_', ' '], "");
    let alias = ALIASES.into_iter().find(|(alias, _)| letters(alias) == letters(title));
    let name = letters(alias.map_or(title, |(_, name)| name));
    PROTOCOLS.iter().find(|entry| letters(entry.profile.name) == name)
}

/// The name that help and hints use for a protocol.
pub(crate) fn shown_name(name: &'static str) -> &'static str {
    ALIASES.into_iter().find(|(_, stored)| *stored == name).map_or(name, |(shown, _)| shown)
}

/// The names that help and hints use for the built-in protocols.
pub(crate) fn shown_names() -> impl Iterator<Item = &'static str> {
    names().map(shown_name)
}

/// The registered protocol with exactly this profile. Another one of the same name has other node types.
fn entry_of(profile: &'static Profile) -> Option<&'static ProtocolEntry> {
    protocol(profile.name).ok().filter(|entry| std::ptr::eq(entry.profile, profile))
}

/// The protocol's own overview of a state, or the generic one if the protocol is not registered.
pub(crate) fn overview(source: &Source<'_>) -> Overview {
    entry_of(source.facts.profile).map_or_else(|| Overview::generic(source), |entry| (entry.overview)(source))
}

/// The protocol's own description of what a step changed at a node.
pub(crate) fn headlines(before: &NodeFacts, after: &NodeFacts) -> Vec<Headline> {
    entry_of(after.profile)
        .map_or_else(|| generic_changes(before, after), |entry| (entry.headlines)(before, after))
}

/// Starts a cluster with the same configuration and empty disks, if its protocol is registered.
pub fn with_empty_disks(start: &dyn Simulation) -> Option<Box<dyn Simulation>> {
    let mut setup = Setup::new(protocol(start.profile().name).ok()?);
    setup.config = *start.config();
    setup.start().ok()
}

/// Iterates over the names of the built-in protocols.
pub fn names() -> impl Iterator<Item = &'static str> {
    PROTOCOLS.iter().map(|entry| entry.profile.name)
}

/// Rewrites the error for an unknown bug or option if another protocol has one of that name.
pub(crate) fn name_owner(error: Diagnostic) -> Diagnostic {
    let value =
        |name: &str| error.what.values.iter().find(|(known, _)| *known == name).map(|(_, it)| it.to_string());
    let (Some(word), Some(asked)) = (value("word"), value("protocol")) else { return error };

    let mut profiles = PROTOCOLS.iter().map(|entry| entry.profile);
    let (key, owner) = match &*error.what.key {
        "error.bug" => ("error.bug-elsewhere", profiles.find(|profile| profile.bug(&word).is_some())),
        "error.option" => (
            "error.option-elsewhere",
            profiles.find(|profile| profile.choices.iter().any(|it| it.name == word)),
        ),
        _ => return error,
    };
    let Some(owner) = owner else { return error };

    let asked = titled(&asked).map_or(asked, |entry| shown_name(entry.profile.name).into());
    let elsewhere = Diagnostic::word(key, &word).with("name", shown_name(owner.name)).with("protocol", asked);
    Diagnostic { column: error.column, ..elsewhere }
}

/// The keys of the `cluster` command.
pub(crate) const KEYS: [&str; 7] = ["nodes", "seed", "bug", "option", "latency", "trace", "format"];

/// Loads a recorded run by name. It may consist of several files.
type TraceLoader = fn(&str) -> Result<Recording, Diagnostic>;

/// Set by the top layer, which has access to files.
static TRACE_LOADER: OnceLock<TraceLoader> = OnceLock::new();

/// Installs the function that loads `trace=FILE` in `cluster` commands. Only the first call has an effect.
pub fn set_trace_loader(loader: TraceLoader) {
    // Keep the first loader.
    let _ = TRACE_LOADER.set(loader);
}

/// Everything that determines the initial state of a run.
#[derive(Clone, Debug)]
pub struct Setup {
    entry: &'static ProtocolEntry,
    /// The size, seed and options.
    pub config: Config,
    /// The injected bugs.
    pub broken: Vec<&'static InjectedBug>,
    /// The initial state of nodes, from `plant` and `given` commands.
    pub plants: Vec<(NodeId, InitialFields)>,
    /// The message latency, or `None` for the default.
    pub latency: Option<Arc<Latency>>,
    /// A recorded run of another implementation, which the nodes replay.
    pub recording: Option<Arc<Recording>>,
    /// The external programs that run nodes. They come only from the command line, never from a script.
    pub(crate) program: Option<Arc<dyn Program>>,
}

impl PartialEq for Setup {
    fn eq(&self, other: &Setup) -> bool {
        self.line() == other.line() && self.plants == other.plants
    }
}

impl Setup {
    /// Creates the default setup for a protocol.
    pub fn new(entry: &'static ProtocolEntry) -> Setup {
        let (config, broken, initial_state) = (Config::default(), Vec::new(), Vec::new());
        Setup { entry, config, broken, plants: initial_state, latency: None, recording: None, program: None }
    }

    /// Creates a Raft setup that replays a recorded run.
    pub fn of_recording(recording: Arc<Recording>) -> Result<Setup, Diagnostic> {
        let mut setup = Setup::new(protocol(Raft::PROFILE.name)?);
        setup.config.nodes = recording.names.len() as u8;
        for option in &recording.options {
            // Ignore options that this version does not know.
            let _ = setup.set("option", option);
        }
        setup.recording = Some(recording);
        Ok(setup)
    }

    /// Returns the description of the protocol.
    pub fn profile(&self) -> &'static Profile {
        self.entry.profile
    }

    /// Checks that external programs can run the nodes. They implement only the protocol with its default
    /// options.
    pub(crate) fn check_supports_external(&self) -> Result<(), Diagnostic> {
        if !(self.entry.supports_external)() {
            let valid =
                PROTOCOLS.iter().filter(|entry| (entry.supports_external)()).map(|entry| entry.profile.name);
            return Err(Diagnostic::unknown("written.protocol", self.profile().name, valid));
        }
        let set = self.profile().choices.iter().find(|option| !self.config.is(option, option.usual));
        set.map_or(Ok(()), |option| Err(Diagnostic::word("written.option", option.name)))
    }

    /// Completes the initial state with the values that follow from the given ones.
    pub(crate) fn complete(&mut self) -> Result<(), UiText> {
        (self.entry.complete)(&mut self.plants, self.config.nodes)
    }

    /// Clears the initial membership option, so that all nodes are members.
    pub(crate) fn clear_initial_members(&mut self) {
        if self.profile().choices.iter().any(|option| option.name == "members") {
            let known = self.set("option", "members=off");
            debug_assert!(known.is_ok(), "it can be switched off");
        }
    }

    /// Creates the cluster in its initial state.
    pub fn start(&self) -> Result<Box<dyn Simulation>, Diagnostic> {
        let mut broken = BugSet::default();
        self.broken.iter().for_each(|bug| broken.set(bug, true));
        if let Some(recording) = &self.recording {
            let cluster = Cluster::<Raft>::start(self.config, broken, &self.plants)?;
            return Ok(Box::new(cluster.recorded(recording.clone())));
        }
        let mut cluster = (self.entry.start)(self.config, broken, &self.plants)?;
        if let Some(latency) = &self.latency {
            let nodes = self.config.nodes;
            if latency.nodes().is_some_and(|known| known != usize::from(nodes)) {
                return Err(Diagnostic::plain("error.latency-nodes").with("count", u64::from(nodes)));
            }
            cluster.set_latency(latency.clone());
        }
        cluster.set_program(self.program.clone());
        Ok(cluster)
    }

    /// Applies one `key=value` argument of the `cluster` command.
    pub fn set(&mut self, key: &str, value: &str) -> Result<(), Diagnostic> {
        let invalid = |key: &'static str| move || Diagnostic::word(key, value);
        let unknown = || Diagnostic::unknown("error.cluster-key", key, KEYS);
        match key {
            "nodes" => {
                let nodes = number(value).filter(|nodes| (1..=u64::from(MAX_NODES)).contains(nodes));
                self.config.nodes = nodes.ok_or_else(invalid("error.nodes"))? as u8;
            }
            "seed" => self.config.seed = number(value).ok_or_else(invalid("error.seed"))?,
            "format" => {
                let unknown = || invalid("error.run-format")().with("newest", RunFormat::CURRENT.number());
                self.config.format = number(value).and_then(RunFormat::from_number).ok_or_else(unknown)?;
            }
            "bug" | "break" => {
                for name in value.split(',') {
                    let bug = parse::injected_bug(self.profile(), name).map_err(name_owner)?;
                    if !self.broken.contains(&bug) {
                        self.broken.push(bug);
                    }
                }
            }
            "option" => {
                let (name, value) = value.split_once('=').unwrap_or((value, ""));
                let options = self.profile().choices;
                let option = options.iter().find(|option| option.name == name).ok_or_else(|| {
                    let names = options.iter().map(|option| option.name);
                    name_owner(
                        Diagnostic::unknown("error.option", name, names)
                            .with("protocol", self.profile().name),
                    )
                })?;
                // The first nodes can be given as a list or as a count: `members=n1,n2,n3` equals
                // `members=3`.
                let listed: Option<Vec<NodeId>> = value.split(',').map(|name| name.parse().ok()).collect();
                let count = listed
                    .filter(|listed| NodeId::all(MAX_NODES).take(listed.len()).eq(listed.iter().copied()));
                let counted = count.map_or_else(|| value.into(), |listed| listed.len().to_string());
                option.set(&mut self.config, &counted).ok_or_else(|| {
                    let invalid =
                        Diagnostic::word("error.option-value", value).with("name", name.to_string());
                    invalid.with("right", option.valid_values())
                })?;
            }
            "latency" => {
                self.latency = Some(Arc::new(Latency::read(value).ok_or_else(invalid("error.latency"))?));
            }
            "trace" => {
                let loader = TRACE_LOADER.get().ok_or_else(unknown)?;
                *self = Setup::of_recording(Arc::new(loader(value)?))?;
            }
            _ if self.profile().choices.iter().any(|option| option.name == key) => {
                return Err(Diagnostic { nearest: Some(format!("option={key}={value}")), ..unknown() });
            }
            _ => return Err(unknown()),
        }
        Ok(())
    }

    /// Applies all `key=value` arguments of a `cluster` command.
    pub fn take(&mut self, line: &ClusterCommand) -> Result<(), Diagnostic> {
        line.pairs.iter().try_for_each(|(key, value, column)| {
            let value_column = column + key.chars().count() + 1;
            let at = if KEYS.contains(&key.as_str()) || key == "break" { value_column } else { *column };
            self.set(key, value).map_err(|error| error.at(at))
        })
    }

    /// Returns the `cluster` command that describes this setup.
    pub fn line(&self) -> String {
        let Config { nodes, seed, .. } = self.config;
        let mut line = format!("cluster {} nodes={nodes} seed={seed}", self.profile().name);
        for bug in &self.broken {
            line.push_str(&format!(" break={}", bug.name));
        }
        if let Some(latency) = &self.latency {
            line.push_str(&format!(" latency={latency}"));
        }
        if let Some(recording) = &self.recording {
            line.push_str(&format!(" trace={}", recording.files.join(",")));
        }
        for option in self.profile().choices {
            let value = option.get(&self.config);
            if value != option.get(&Config::default()) {
                line.push_str(&format!(" option={}={value}", option.name));
            }
        }
        if self.config.format != RunFormat::CURRENT {
            line.push_str(&format!(" format={}", self.config.format.number()));
        }
        line
    }

    /// Like [`Setup::line`], but always with the format version, for a file that later releases must replay.
    pub(crate) fn versioned_line(&self) -> String {
        match self.config.format {
            RunFormat::CURRENT => format!("{} format={}", self.line(), RunFormat::CURRENT.number()),
            _ => self.line(),
        }
    }
}

old_names!(catalog);
