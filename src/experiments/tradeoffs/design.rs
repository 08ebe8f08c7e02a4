//! One side of an experiment: a cluster, and the settings of it that the user can change.
//!
//! A setting is offered only if the model has both its benefit and its cost. That excludes `batch`, as bandwidth is free,
//! and `leader_noop`, as the writer never pauses.

use super::sites::Sites;
use super::{Kind, with_commas};
use crate::catalog::{self, Setup};
use crate::i18n::MessageCatalog;
use crate::model::{MAX_NODES, ProtocolOption, ReadMode, UiText};
use crate::protocol::passive::ACK_MODE;
use crate::protocol::raft::{CHECK_QUORUM, ELECTION_TIMEOUTS, LEASE, PREVOTE, SERIALS};

static OPTIONS: [&ProtocolOption; 4] = [&ACK_MODE, &ELECTION_TIMEOUTS, &PREVOTE, &CHECK_QUORUM];
/// The range that the default of [`ELECTION_TIMEOUTS`] stands for.
const DEFAULT_TIMEOUTS: &str = "150..300";
const TIMEOUT_RANGES: [&str; 4] = ["60..120", DEFAULT_TIMEOUTS, "300..600", "600..1200"];
const PLACEMENTS: [&str; 9] = ["2+1", "2+2", "3+2", "2+3", "3+3", "1+1+1", "2+2+1", "3+1+1", "3+3+3"];

/// A cluster, and how clients read from it.
#[derive(Clone, Debug, PartialEq)]
pub struct Design {
    setup: Setup,
    /// `None` if there is no reader.
    read_mode: Option<ReadMode>,
    sites: Sites,
    /// A smaller cluster would look better only because the question's faults miss it.
    min_nodes: u8,
}

/// Something about a design that can be changed.
#[derive(Clone, Copy, Debug)]
pub enum Setting {
    Nodes,
    Sites,
    ReadMode,
    Option(&'static ProtocolOption),
}

impl Setting {
    /// Its name in links and in the files of the questions.
    pub fn name(self) -> &'static str {
        match self {
            Setting::Nodes => "nodes",
            Setting::Sites => "sites",
            Setting::ReadMode => "read",
            Setting::Option(option) => option.name,
        }
    }
}

impl Design {
    /// Returns `None` if the protocol or one of the settings, which have the form `name=value`, is unknown.
    pub(super) fn new(protocol: &str, settings: &[String], min_nodes: u8) -> Option<Design> {
        let setup = Setup::new(catalog::protocol(protocol).ok()?);
        let mut design = Design { setup, read_mode: None, sites: Sites::default(), min_nodes };
        if design.has_option(&SERIALS) {
            // Without serial numbers, a retry could be executed twice.
            design.set_option(&SERIALS, "on")?;
        }

        let known = [Setting::Nodes, Setting::Sites, Setting::ReadMode]
            .into_iter()
            .chain(OPTIONS.map(Setting::Option));
        for text in settings {
            let (name, value) = text.split_once('=')?;
            design.set(known.clone().find(|setting| setting.name() == name)?, value)?;
        }
        Some(design)
    }

    pub fn protocol(&self) -> &'static str {
        self.setup.profile().name
    }

    pub fn nodes(&self) -> u8 {
        self.setup.config.nodes
    }

    pub fn read_mode(&self) -> Option<ReadMode> {
        self.read_mode
    }

    /// The requests that its chart and its gaps are about: the reads if there is a reader.
    pub(super) fn subject(&self) -> Kind {
        if self.read_mode.is_some() { Kind::Read } else { Kind::Write }
    }

    pub(crate) fn sites(&self) -> &Sites {
        &self.sites
    }

    pub(super) fn setup(&self, seed: u64) -> Setup {
        let mut setup = self.setup.clone();
        setup.config.seed = seed;
        setup
    }

    fn has_option(&self, option: &ProtocolOption) -> bool {
        self.setup.profile().options.iter().any(|known| known.name == option.name)
    }

    /// Whether a leader needs the votes of a majority, unlike a backup that takes over.
    pub(super) fn elects(&self) -> bool {
        !self.has_option(&ACK_MODE)
    }

    /// Whether a node refuses all candidates until its own election timer fires.
    pub(super) fn delays_elections(&self) -> bool {
        self.elects()
            && [&PREVOTE, &LEASE].into_iter().any(|option| self.setup.config.option_is(option, "on"))
    }

    pub(super) fn confirms_at_once(&self) -> bool {
        !self.elects() && self.setup.config.option_is(&ACK_MODE, "none")
    }

    /// Whether a node can take over without a write that was confirmed.
    pub fn can_lose_writes(&self) -> bool {
        if self.elects() {
            return false;
        }
        let config = &self.setup.config;
        let majority_is_all = config.quorum() == usize::from(config.nodes);
        self.confirms_at_once() || (config.option_is(&ACK_MODE, "majority") && !majority_is_all)
    }

    /// Whether a read can be stale although all clocks run at the same speed.
    pub fn can_read_stale(&self) -> bool {
        matches!(self.read_mode, Some(ReadMode::Local | ReadMode::Leader))
    }

    pub(super) fn reads_at_follower(&self) -> bool {
        self.read_mode == Some(ReadMode::Local)
    }

    /// Whether even the longest election timeout is shorter than this.
    pub(crate) fn times_out_within(&self, time_ms: u64) -> bool {
        let range = self.elects().then(|| self.get(Setting::Option(&ELECTION_TIMEOUTS)));
        let longest = range.and_then(|range| range.split_once("..")?.1.parse::<u64>().ok());
        longest.is_some_and(|longest| longest < time_ms)
    }

    pub fn settings(&self) -> Vec<Setting> {
        let mut settings = vec![if self.sites.is_empty() { Setting::Nodes } else { Setting::Sites }];
        settings.extend(self.read_mode.map(|_| Setting::ReadMode));
        settings.extend(OPTIONS.into_iter().filter(|option| self.has_option(option)).map(Setting::Option));
        settings
    }

    /// The values that are offered for a setting.
    pub fn offered_values(&self, setting: Setting) -> Vec<String> {
        let words: &[&str] = match setting {
            Setting::Nodes => return (self.min_nodes..=MAX_NODES).map(|count| count.to_string()).collect(),
            Setting::Sites => &PLACEMENTS,
            Setting::ReadMode => &self.setup.profile().read_mode_names(),
            Setting::Option(option) if option.accepts_range => &TIMEOUT_RANGES,
            Setting::Option(option) => option.keywords,
        };
        words.iter().copied().map(String::from).collect()
    }

    pub fn get(&self, setting: Setting) -> String {
        match setting {
            Setting::Nodes => self.nodes().to_string(),
            Setting::Sites => self.sites.sizes_text(),
            Setting::ReadMode => self.read_mode.map_or("", ReadMode::name).into(),
            Setting::Option(option) if option.accepts_range && self.is_default(option) => {
                DEFAULT_TIMEOUTS.into()
            }
            Setting::Option(option) => option.get(&self.setup.config),
        }
    }

    fn is_default(&self, option: &'static ProtocolOption) -> bool {
        option.get(&self.setup.config) == option.default_value
    }

    /// Returns `None` if the value is not offered.
    #[must_use]
    pub fn set(&mut self, setting: Setting, value: &str) -> Option<()> {
        if !self.offered_values(setting).iter().any(|offered| offered == value) {
            return None;
        }

        match setting {
            Setting::Nodes => self.setup.set("nodes", value).ok(),
            Setting::Sites => {
                self.sites = Sites::parse(value)?;
                self.setup.config.nodes = self.sites.all_nodes().len() as u8;
                self.setup.set("latency", &self.sites.link_latencies_option()).ok()
            }
            Setting::ReadMode => {
                self.read_mode = self.setup.profile().read_mode(value);
                // Without the option, the leader never has a lease and falls back to ReadIndex.
                self.set_option(&LEASE, if value == "lease" { "on" } else { "off" })
            }
            Setting::Option(option) if value == DEFAULT_TIMEOUTS => self.set_option(option, "random"),
            Setting::Option(option) => self.set_option(option, value),
        }
    }

    fn set_option(&mut self, option: &ProtocolOption, value: &str) -> Option<()> {
        self.setup.set("option", &format!("{}={value}", option.name)).ok()
    }

    /// The protocol and its size, with the options that differ from their defaults or from the original design.
    pub(super) fn describe(&self, original: &Design, catalog: &MessageCatalog) -> String {
        let mut parts = vec![catalog.get(&format!("protocol.{}", self.protocol())).to_string()];
        for setting in self.settings() {
            let value = self.get(setting);
            match setting {
                Setting::Nodes => {
                    parts.push(catalog.format(&UiText::plain("tradeoffs.size").with("count", value)))
                }
                // The sites follow every name.
                Setting::Sites => {}
                Setting::Option(option)
                    if self.elects() && self.is_default(option) && value == original.get(setting) => {}
                Setting::ReadMode => {
                    let key = if self.reads_at_follower() {
                        "tradeoffs.read-at-follower"
                    } else {
                        "tradeoffs.read-at-leader"
                    };
                    parts.push(catalog.format(&UiText::plain(key).with("text", value)));
                }
                Setting::Option(_) => parts.push(format!("{}={value}", setting.name())),
            }
        }
        with_commas(parts, catalog)
    }
}
