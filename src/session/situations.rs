//! Prepared situations: short scripts that the lab joins just before the interesting moment.
//!
//! The rest of a script becomes the recorded future. Its `expect` commands check what the situation's texts say.

use crate::model::{Config, InjectedBug};

/// The comment that marks where the learner joins.
const JOIN: &str = "# The learner joins here.";

/// A situation. Its texts are the catalog entries `situation.<name>`, and the same with `-about`, `-start` and `-end`.
#[derive(Debug, PartialEq, Eq)]
pub struct Situation {
    /// The name of its script in `assets/situations`.
    pub name: &'static str,
    /// Whether the labs of the other protocols offer it too.
    pub is_offered_in_all_labs: bool,
    pub(crate) script: &'static str,
}

/// Makes a situation from the script of this name.
macro_rules! situation {
    ($name:literal, is_classic: $is_classic:literal) => {
        Situation {
            name: $name,
            is_offered_in_all_labs: $is_classic,
            script: include_str!(concat!("../../assets/situations/", $name, ".synod")),
        }
    };
}

/// All situations.
static SITUATIONS: [Situation; 10] = [
    situation!("split-vote", is_classic: true),
    situation!("log-repair", is_classic: true),
    situation!("figure-8", is_classic: true),
    situation!("figure-7", is_classic: false),
    situation!("dueling-proposers", is_classic: true),
    situation!("adopted-value", is_classic: false),
    situation!("unfinished-slot", is_classic: false),
    situation!("split-brain", is_classic: false),
    situation!("different-orders", is_classic: false),
    situation!("coordinator-crash", is_classic: false),
];

/// The Paxos situations with separate proposers. Each has the title and description of the one that it is named after.
static WITH_SEPARATE_ROLES: [Situation; 2] = [
    situation!("dueling-proposers-separate", is_classic: false),
    situation!("adopted-value-separate", is_classic: false),
];

/// The situations in which a timer bug prevents an election. Each is named after its bug, and has no title or
/// description.
static OF_TIMER_BUGS: [Situation; 2] =
    [situation!("refusal-resets-timer", is_classic: false), situation!("old-heartbeat", is_classic: false)];

pub(crate) fn of_timer_bug(bug: &InjectedBug) -> Option<&'static Situation> {
    OF_TIMER_BUGS.iter().find(|situation| situation.name == bug.name)
}

pub(crate) fn named(name: &str) -> Option<&'static Situation> {
    all().chain(&WITH_SEPARATE_ROLES).chain(&OF_TIMER_BUGS).find(|situation| situation.name == name)
}

pub(crate) fn all() -> impl Iterator<Item = &'static Situation> {
    SITUATIONS.iter()
}

/// The situations that a protocol's lab offers: its own, and then the classic ones of other protocols.
pub(crate) fn offered_in(protocol: &str) -> impl Iterator<Item = &'static Situation> {
    let own = all().filter(move |situation| situation.protocol() == protocol);
    let classics =
        all().filter(move |situation| situation.is_offered_in_all_labs && situation.protocol() != protocol);
    own.chain(classics)
}

impl Situation {
    /// The version of this situation that keeps a cluster's separate roles, if there is one.
    pub(crate) fn for_cluster(&'static self, config: &Config) -> &'static Situation {
        let version =
            WITH_SEPARATE_ROLES.iter().find(|other| other.name.strip_suffix("-separate") == Some(self.name));
        version.filter(|_| config.has_separate_roles()).unwrap_or(self)
    }

    /// The protocol in the script's `cluster` command.
    pub(crate) fn protocol(&self) -> &'static str {
        let arguments = self.script.lines().find_map(|line| line.strip_prefix("cluster "));
        arguments.and_then(|arguments| arguments.split(' ').next()).unwrap_or_default()
    }

    /// The commands before the learner joins, and those after it, without the `expect` commands.
    pub(crate) fn commands_before_and_after_joining(&self) -> [impl Iterator<Item = &'static str>; 2] {
        let (before, after) = self.script.split_once(JOIN).unwrap_or((self.script, ""));
        [before, after].map(|part| part.lines().filter(|line| !line.starts_with("expect ")))
    }
}
