//! The clusters to try. Runs take snapshots, change members or read only if the options or the injected bugs involve
//! that, because every extra kind of event makes each other failure rarer.

use super::harm::is_helper;
use super::run::{Context, Family, Run};
use crate::catalog::Setup;
use crate::model::text::distinct;
use crate::model::{BugEffect, Diagnostic, InjectedBug, MAX_NODES, Profile, UiText};
use crate::protocol::raft::{CHECK_QUORUM, JOINT, LEASE, SERIALS, SIZE};
use std::sync::Arc;

/// The cluster sizes, each with its weight. Some failures need five nodes, and a wrong majority needs an even number.
const SIZES: [(u8, usize); 3] = [(3, 6), (5, 3), (4, 1)];
/// For membership changes: the number of nodes, and how many of them are members at first.
const MEMBERSHIPS: [(u8, u8); 5] = [(3, 2), (3, 3), (4, 3), (4, 4), (5, 3)];

/// The optional kinds of events.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Features {
    pub snapshots: bool,
    pub members: bool,
    pub reads: bool,
    pub transfers: bool,
    pub retries: bool,
}

/// One cluster in which runs are generated.
pub struct Variant {
    pub setup: Setup,
    pub features: Features,
    /// Its share of the runs.
    pub weight: usize,
    /// Whether it has an option that the user did not set, because a bug has no effect without it.
    pub has_extra_options: bool,
    pub start: Run,
    /// The start without the injected bugs and the external server, if there are any.
    pub unchanged: Option<Run>,
}

/// A setup, before it is tried in several sizes.
struct Theme {
    setup: Setup,
    features: Features,
    weight: usize,
}

pub fn variants(
    setup: &Setup,
    nodes: Option<u8>,
    context: &Arc<Context>,
) -> Result<Vec<Variant>, Diagnostic> {
    let mut given = setup.clone();
    given.plants.clear();
    given.latency = None;
    given.recording = None;
    given.config.secret = false;

    let mut variants = Vec::new();
    for (index, theme) in themes(&given, context.has_retries)?.into_iter().enumerate() {
        for (setup, weight) in sized(&theme, nodes)? {
            let unchanged = Setup::clone(&setup).without_change();
            let unchanged = unchanged.map(|setup| setup.start()).transpose()?;
            variants.push(Variant {
                start: Run::new(&*setup.start()?, context),
                unchanged: unchanged.map(|start| Run::new(&*start, context)),
                features: theme.features,
                weight: weight * theme.weight,
                has_extra_options: index > 0,
                setup,
            });
        }
    }
    Ok(variants)
}

impl Setup {
    /// This setup without its injected bugs and external server, or `None` if it has neither.
    fn without_change(mut self) -> Option<Setup> {
        if self.broken.is_empty() && self.program.is_none() {
            return None;
        }

        self.broken.clear();
        self.program = None;
        Some(self)
    }
}

/// Whether clients retry. They do if the user has thought of it, because without serial numbers a retry is always unsafe.
pub fn has_retries(setup: &Setup, options: &[String]) -> bool {
    let is_named = options.iter().any(|option| option.split('=').next() == Some(SERIALS.name));
    Family::of(setup.profile()) == Family::Raft && (is_named || setup.config.is(&SERIALS, "on"))
}

/// The setup as it was given, and then those in which its bugs can have an effect.
fn themes(given: &Setup, retries: bool) -> Result<Vec<Theme>, Diagnostic> {
    let is_raft = Family::of(given.profile()) == Family::Raft;
    let features = if is_raft { raft_features(given, retries) } else { Features::default() };
    let mut themes = vec![Theme { setup: given.clone(), features, weight: 1 }];
    if given.program.is_some() {
        return Ok(themes);
    }

    let needed = needed_by_bugs(given, features, is_raft)?;
    if needed.features != features || needed.setup.config != given.config {
        themes.push(needed);
    } else if is_raft && given.broken.iter().any(|bug| has_no_known_harm(given.profile(), bug)) {
        let more = Features { snapshots: true, reads: true, transfers: true, ..features };
        for features in [more, Features { members: true, ..more }] {
            themes.push(Theme { setup: given.clone(), features, weight: 1 });
        }
    }
    Ok(themes)
}

/// The kinds of events that the options and the injected bugs involve.
fn raft_features(given: &Setup, retries: bool) -> Features {
    let config = given.config;
    let affects_reads = [&LEASE, &SERIALS, &CHECK_QUORUM].into_iter().any(|option| config.is(option, "on"));
    Features {
        snapshots: has_bug_in_row(given, "snapshot"),
        members: config.is(&JOINT, "on") || config.number(&SIZE).is_some(),
        reads: has_bug_in_row(given, "read") || affects_reads,
        transfers: has_bug_in_row(given, "transfer"),
        retries,
    }
}

/// Whether an injected bug breaks a rule in this row of the rule card.
fn has_bug_in_row(setup: &Setup, row: &str) -> bool {
    let mut rules = setup.profile().rules.iter().filter(|rule| rule.row == row);
    rules.any(|rule| rule.breakages.iter().any(|bug| setup.broken.contains(bug)))
}

/// The setup with the options and events without which its bugs have no effect.
fn needed_by_bugs(given: &Setup, features: Features, is_raft: bool) -> Result<Theme, Diagnostic> {
    let profile = given.profile();
    let mut theme = Theme { setup: given.clone(), features, weight: 4 };
    let mut options: Vec<&str> = given.broken.iter().flat_map(|bug| needed_options(profile, bug)).collect();
    if is_raft && has_bug_in_row(given, "joint") {
        theme.features.members = true;
        options.push("joint=on");
    }
    theme.features.members |= is_raft && has_bug_in_row(given, "members");

    for option in options {
        let name = option.split('=').next().unwrap_or_default();
        let is_unset =
            profile.choices.iter().any(|known| known.name == name && given.config.is(known, known.usual));
        if name == SIZE.name {
            theme.features.members = true;
        } else if is_unset {
            theme.setup.set("option", option)?;
        }
    }
    Ok(theme)
}

/// The options with which the rule table says that a bug violates a guarantee.
fn needed_options(profile: &Profile, bug: &InjectedBug) -> Vec<&'static str> {
    let rows = profile.counterexamples_of(bug).filter(|row| matches!(row.damage, BugEffect::Guarantee(_)));
    let limits = rows.flat_map(|row| row.within);
    limits.filter(|(name, _)| *name == "option").map(|(_, option)| *option).collect()
}

/// Whether the rule table lists at most a helper invariant for a bug. Every kind of event is then worth trying.
fn has_no_known_harm(profile: &Profile, bug: &InjectedBug) -> bool {
    profile.counterexamples_of(bug).all(|row| matches!(row.damage, BugEffect::Guarantee(id) if is_helper(id)))
}

/// A theme's setup in each size, with a weight.
fn sized(theme: &Theme, nodes: Option<u8>) -> Result<Vec<(Setup, usize)>, Diagnostic> {
    let with_nodes = |nodes: u8| {
        let mut setup = theme.setup.clone();
        setup.config.nodes = nodes;
        setup
    };
    if !theme.features.members {
        let sizes = nodes.map_or(SIZES.to_vec(), |nodes| vec![(nodes, 10)]);
        return Ok(sizes.into_iter().map(|(nodes, weight)| (with_nodes(nodes), weight)).collect());
    }

    let members = theme.setup.config.number(&SIZE).map(|members| members.min(MAX_NODES.into()) as u8);
    let pairs = match (nodes, members) {
        (Some(nodes), Some(members)) => vec![(nodes, members)],
        (Some(nodes), None) => vec![(nodes, nodes), (nodes, nodes.max(2) - 1)],
        (None, Some(members)) => (0..3).map(|more| ((members + more).clamp(3, MAX_NODES), members)).collect(),
        (None, None) => MEMBERSHIPS.to_vec(),
    };

    let mut setups = Vec::new();
    for (nodes, members) in distinct(pairs) {
        let mut setup = with_nodes(nodes);
        setup.set("option", &format!("{}={members}", SIZE.name))?;
        setups.push((setup, 2));
    }
    Ok(setups)
}

pub fn sizes(variants: &[Variant]) -> Vec<u8> {
    let mut sizes = distinct(variants.iter().map(|variant| variant.setup.config.nodes));
    sizes.sort_unstable();
    sizes
}

/// What no run in these variants does.
pub fn untried(variants: &[Variant]) -> Vec<UiText> {
    let Some(first) = variants.first() else { return Vec::new() };
    let profile = first.setup.profile();
    let is_raft = first.start.family == Family::Raft;
    let lacks = |has: fn(&Features) -> bool| !variants.iter().any(|variant| has(&variant.features));
    let lacks_reads = lacks(|features| features.reads);

    let all = [
        ("what-if.untried-timers", !profile.timers.is_empty()),
        ("what-if.untried-links", true),
        ("what-if.untried-disks", true),
        ("what-if.untried-retries", lacks(|features| features.retries)),
        ("what-if.untried-reads", lacks_reads && !profile.reads.is_empty()),
        ("what-if.untried-lease-reads", !lacks_reads && is_raft && first.setup.config.is(&LEASE, "on")),
        ("what-if.untried-snapshots", is_raft && lacks(|features| features.snapshots)),
        ("what-if.untried-members", is_raft && lacks(|features| features.members)),
        ("what-if.untried-transfers", is_raft && lacks(|features| features.transfers)),
    ];
    all.into_iter().filter(|(_, is_untried)| *is_untried).map(|(key, _)| key.into()).collect()
}

/// What synod keeps in a crash for a server that has no restart handler.
pub fn restart_note(variant: &Variant) -> UiText {
    UiText::plain(match variant.start.family {
        Family::Paxos => "what-if.kept-paxos",
        Family::TwoPhaseCommit => "what-if.kept-two-phase-commit",
        _ => "what-if.kept-raft",
    })
}
