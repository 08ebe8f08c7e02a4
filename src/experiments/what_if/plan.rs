//! Chooses the clusters in which runs are generated.
//!
//! A *scenario* is a setup together with the kinds of events that its runs contain. The user's setup is the first. If its
//! injected bugs have no effect without some option, as a bug in joint consensus has none without `joint=on`, a second
//! scenario has that option. Each scenario is then tried in several sizes, which gives the [`Variant`]s.
//!
//! Runs take snapshots, change members or read only if the options or the injected bugs involve that, because every
//! extra kind of event makes each other failure rarer.
//!
//! A variant's *weight* is its share of the runs. The *change* under test is the set of injected bugs, or the
//! *external server*, which is a learner's own program.

use crate::catalog::Setup;
use crate::model::config::ACCEPTOR_COUNT;
use crate::model::{BugEffect, Diagnostic, Family, InjectedBug, MAX_NODES, Profile, UiText};
use crate::protocol::paxos::roles;
use crate::protocol::raft::{CHECK_QUORUM, INITIAL_MEMBERS, JOINT, LEASE, SERIALS};
use crate::search::recovery::harm::is_helper_invariant;
use crate::search::recovery::run::{Run, SearchContext};
use crate::util::text::distinct;
use std::sync::Arc;

/// The usual cluster sizes. Some failures need five nodes, and a wrong majority needs an even number.
const USUAL_SIZES: [Size; 3] = [
    Size { nodes: 3, members: None, weight: 6 },
    Size { nodes: 5, members: None, weight: 3 },
    Size { nodes: 4, members: None, weight: 1 },
];
/// The weight of a size that the user has asked for, which is that of all usual sizes together.
const ONLY_SIZE_WEIGHT: usize = 10;
/// The usual sizes for runs with membership changes.
const MEMBERSHIP_SIZES: [Size; 5] = [
    Size { nodes: 3, members: Some(2), weight: MEMBERSHIP_SIZE_WEIGHT },
    Size { nodes: 3, members: Some(3), weight: MEMBERSHIP_SIZE_WEIGHT },
    Size { nodes: 4, members: Some(3), weight: MEMBERSHIP_SIZE_WEIGHT },
    Size { nodes: 4, members: Some(4), weight: MEMBERSHIP_SIZE_WEIGHT },
    Size { nodes: 5, members: Some(3), weight: MEMBERSHIP_SIZE_WEIGHT },
];
/// The weight of any size with membership changes.
const MEMBERSHIP_SIZE_WEIGHT: usize = 2;
/// The weight of the scenario in which the injected bugs have an effect. Other scenarios have the weight 1.
const BUG_SCENARIO_WEIGHT: usize = 4;

/// The optional kinds of events.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct EventKinds {
    pub snapshots: bool,
    /// Membership changes.
    pub member_changes: bool,
    pub reads: bool,
    /// Transfers of leadership.
    pub leader_transfers: bool,
    pub retries: bool,
}

/// One cluster in which runs are generated.
pub struct Variant {
    pub setup: Setup,
    pub event_kinds: EventKinds,
    /// Its share of the runs.
    pub share_of_runs: usize,
    /// Whether it has options or kinds of events that the user did not ask for, to give a bug an effect.
    pub has_extra_options: bool,
    /// The run without any events.
    pub empty_run: Run,
    /// The start without the injected bugs and the external server, if there are any.
    pub bug_free_run: Option<Run>,
}

/// A run, and the variant in which it was generated.
pub struct VariantRun {
    /// The index of the variant.
    pub variant_index: usize,
    pub run: Run,
}

/// A setup, before it is tried in several sizes.
struct Scenario {
    setup: Setup,
    features: EventKinds,
    weight: usize,
}

/// The size of a cluster, and its share of the runs of a scenario.
#[derive(Clone, Copy, PartialEq)]
struct Size {
    nodes: u8,
    /// How many of the nodes are members at first, if the members can change, or are acceptors, if the roles are
    /// separate.
    members: Option<u8>,
    weight: usize,
}

impl Size {
    fn with_members(nodes: u8, members: u8) -> Size {
        Size { nodes, members: Some(members), weight: MEMBERSHIP_SIZE_WEIGHT }
    }

    fn apply_to(self, setup: &Setup) -> Result<Setup, Diagnostic> {
        let mut setup = setup.clone();
        setup.config.nodes = self.nodes;
        if let Some(members) = self.members {
            let option = if setup.config.has_separate_roles() { &ACCEPTOR_COUNT } else { &INITIAL_MEMBERS };
            setup.set("option", &format!("{}={members}", option.name))?;
        }
        Ok(setup)
    }
}

/// The clusters to try for a setup. If `nodes` is given, they all have that size.
pub fn variants(
    setup: &Setup,
    nodes: Option<u8>,
    context: &Arc<SearchContext>,
) -> Result<Vec<Variant>, Diagnostic> {
    let given = from_empty_disks(setup);

    let mut variants = Vec::new();
    for (index, scenario) in scenarios(&given, context.clients_retry)?.into_iter().enumerate() {
        for size in sizes_of_scenario(&scenario, nodes) {
            let setup = size.apply_to(&scenario.setup)?;
            let unchanged = match without_change(&setup) {
                Some(unchanged) => Some(Run::new(&*unchanged.start()?, context)),
                None => None,
            };

            variants.push(Variant {
                empty_run: Run::new(&*setup.start()?, context),
                bug_free_run: unchanged,
                event_kinds: scenario.features,
                share_of_runs: size.weight * scenario.weight,
                has_extra_options: index > 0,
                setup,
            });
        }
    }
    Ok(variants)
}

/// Keeps only the protocol, its options and the change. Any initial state, latency or recorded run is removed.
fn from_empty_disks(setup: &Setup) -> Setup {
    let mut plain = setup.clone();
    plain.given_state.clear();
    plain.latency = None;
    plain.recording = None;
    plain.config.hides_bugs = false;
    plain
}

/// A setup without its injected bugs and external server, or `None` if it has neither.
fn without_change(setup: &Setup) -> Option<Setup> {
    if setup.injected_bugs.is_empty() && setup.program.is_none() {
        return None;
    }

    let mut unchanged = setup.clone();
    unchanged.injected_bugs.clear();
    unchanged.program = None;
    Some(unchanged)
}

/// Whether clients retry. Without serial numbers a retry is always unsafe, so they do only if that option is on, or if
/// the user has named it among the `options`.
pub fn clients_retry(setup: &Setup, options: &[String]) -> bool {
    let is_named = options.iter().any(|option| option_name(option) == SERIALS.name);
    is_raft(setup) && (is_named || setup.config.option_is(&SERIALS, "on"))
}

fn is_raft(setup: &Setup) -> bool {
    setup.profile().family == Family::Raft
}

/// The name in `name=value`.
fn option_name(option: &str) -> &str {
    option.split_once('=').map_or(option, |(name, _)| name)
}

/// The setup as it was given, and then those in which its bugs can have an effect.
fn scenarios(given: &Setup, retries: bool) -> Result<Vec<Scenario>, Diagnostic> {
    let features = if is_raft(given) { raft_features(given, retries) } else { EventKinds::default() };
    let mut scenarios = vec![Scenario { setup: given.clone(), features, weight: 1 }];

    // It is not known which options the change in an external server needs.
    if given.program.is_some() {
        return Ok(scenarios);
    }

    let bug_scenario = scenario_for_bugs(given, features)?;
    let bugs_need_more = bug_scenario.features != features || bug_scenario.setup.config != given.config;
    if bugs_need_more {
        scenarios.push(bug_scenario);
    } else if is_raft(given) && given.injected_bugs.iter().any(|bug| has_no_known_harm(given.profile(), bug))
    {
        // Nothing is known about what the bug needs, so every kind of event is worth trying.
        let with_fixed_members =
            EventKinds { snapshots: true, reads: true, leader_transfers: true, ..features };
        let with_changing_members = EventKinds { member_changes: true, ..with_fixed_members };
        for features in [with_fixed_members, with_changing_members] {
            scenarios.push(Scenario { setup: given.clone(), features, weight: 1 });
        }
    }
    Ok(scenarios)
}

/// The kinds of events that the options and the injected bugs involve.
fn raft_features(given: &Setup, retries: bool) -> EventKinds {
    let config = given.config;
    let affects_reads =
        [&LEASE, &SERIALS, &CHECK_QUORUM].into_iter().any(|option| config.option_is(option, "on"));
    EventKinds {
        snapshots: has_bug_in_row(given, "snapshot"),
        member_changes: config.option_is(&JOINT, "on") || config.option_number(&INITIAL_MEMBERS).is_some(),
        reads: has_bug_in_row(given, "read") || affects_reads,
        leader_transfers: has_bug_in_row(given, "transfer"),
        retries,
    }
}

/// Whether an injected bug breaks a rule in this row of the rule card, which groups the rules by topic.
fn has_bug_in_row(setup: &Setup, row: &str) -> bool {
    let rules = setup.profile().rules.iter().filter(|rule| rule.row == row);
    rules.flat_map(|rule| rule.bugs).any(|bug| setup.injected_bugs.contains(bug))
}

/// The setup with the options and events without which its bugs have no effect.
fn scenario_for_bugs(given: &Setup, features: EventKinds) -> Result<Scenario, Diagnostic> {
    let profile = given.profile();
    let mut scenario = Scenario { setup: given.clone(), features, weight: BUG_SCENARIO_WEIGHT };
    let mut options: Vec<&str> =
        given.injected_bugs.iter().flat_map(|bug| needed_options(profile, bug)).collect();

    if is_raft(given) && has_bug_in_row(given, "joint") {
        scenario.features.member_changes = true;
        options.push("joint=on");
    }
    if is_raft(given) && has_bug_in_row(given, "members") {
        scenario.features.member_changes = true;
    }

    // An option to which the user has given another value than its default stays as it is.
    for option in options {
        let name = option_name(option);
        if name == INITIAL_MEMBERS.name {
            // The number of members is set later, with the size of the cluster.
            scenario.features.member_changes = true;
        } else if has_default_value(given, name) {
            scenario.setup.set("option", option)?;
        }
    }
    Ok(scenario)
}

fn has_default_value(setup: &Setup, name: &str) -> bool {
    setup
        .profile()
        .options
        .iter()
        .any(|option| option.name == name && setup.config.option_is(option, option.default_value))
}

/// The options of the known counterexamples in which a bug violates a guarantee.
fn needed_options(profile: &Profile, bug: &InjectedBug) -> Vec<&'static str> {
    let mut options = Vec::new();
    for counterexample in profile.counterexamples_of(bug) {
        if matches!(counterexample.effect, BugEffect::Violates(_)) {
            // Its command-line arguments are pairs such as `("option", "joint=on")`.
            let arguments = counterexample.bounds.iter();
            options.extend(arguments.filter(|(name, _)| *name == "option").map(|(_, option)| *option));
        }
    }
    options
}

/// Whether the known counterexamples of a bug violate nothing but helper invariants. Log Matching is an exception:
/// once logs differ in that way, ordinary events are enough to do harm.
fn has_no_known_harm(profile: &Profile, bug: &InjectedBug) -> bool {
    let mut counterexamples = profile.counterexamples_of(bug);
    counterexamples.all(
        |example| matches!(example.effect, BugEffect::Violates(id) if is_helper_invariant(id) && id != "log_matching"),
    )
}

/// The sizes in which a scenario is tried. `nodes` is the size that the user has asked for, if any.
fn sizes_of_scenario(scenario: &Scenario, nodes: Option<u8>) -> Vec<Size> {
    if nodes.is_none()
        && let Some(acceptors) = scenario.setup.config.option_number(&ACCEPTOR_COUNT)
    {
        return sizes_with_acceptors(&scenario.setup, acceptors.min(MAX_NODES.into()) as u8);
    }
    if !scenario.features.member_changes {
        return match nodes {
            Some(nodes) => vec![Size { nodes, members: None, weight: ONLY_SIZE_WEIGHT }],
            None => USUAL_SIZES.to_vec(),
        };
    }

    let members = scenario
        .setup
        .config
        .option_number(&INITIAL_MEMBERS)
        .map(|members| members.min(MAX_NODES.into()) as u8);
    match (nodes, members) {
        (Some(nodes), Some(members)) => vec![Size::with_members(nodes, members)],
        (Some(nodes), None) => {
            let all_but_one = nodes.max(2) - 1;
            distinct([Size::with_members(nodes, nodes), Size::with_members(nodes, all_but_one)])
        }
        (None, Some(members)) => {
            // Up to two spare nodes can join, and a cluster has at least three.
            let node_counts = (members..=members + 2).map(|nodes| nodes.clamp(3, MAX_NODES));
            distinct(node_counts.map(|nodes| Size::with_members(nodes, members)))
        }
        (None, None) => MEMBERSHIP_SIZES.to_vec(),
    }
}

/// The given acceptors with the usual proposers, and more acceptors if the known counterexample of a bug has more.
fn sizes_with_acceptors(setup: &Setup, acceptors: u8) -> Vec<Size> {
    let examples = setup.injected_bugs.iter().flat_map(|bug| setup.profile().counterexamples_of(bug));
    let arguments = examples.flat_map(|example| example.bounds);
    let known_counts =
        arguments.filter(|(name, _)| *name == "nodes").filter_map(|(_, count)| count.parse().ok());
    let needed = known_counts.fold(acceptors, u8::max);

    let size = |count| Size {
        nodes: roles::default_cluster_size(count),
        members: Some(count),
        weight: ONLY_SIZE_WEIGHT,
    };
    distinct([size(acceptors), size(needed)])
}

/// The numbers of nodes of these variants, in ascending order.
pub fn cluster_sizes(variants: &[Variant]) -> Vec<u8> {
    let mut sizes = distinct(variants.iter().map(|variant| variant.setup.config.nodes));
    sizes.sort_unstable();
    sizes
}

/// The kinds of events that no run in these variants contains.
pub fn untried_event_kinds(variants: &[Variant]) -> Vec<UntriedEventKind> {
    let Some(first) = variants.first() else { return Vec::new() };
    let setup = &first.setup;
    let profile = setup.profile();
    let tried = combined_features(variants);

    // Each row is the id and the catalog key of a kind of event, and whether that kind is untried.
    let kinds = [
        ("timers", "what-if.untried-timers", !profile.timers.is_empty()),
        ("links", "what-if.untried-links", true),
        ("disks", "what-if.untried-disks", true),
        ("retries", "what-if.untried-retries", !tried.retries),
        ("reads", "what-if.untried-reads", !tried.reads && !profile.read_modes.is_empty()),
        (
            "lease-reads",
            "what-if.untried-lease-reads",
            is_raft(setup) && tried.reads && setup.config.option_is(&LEASE, "on"),
        ),
        ("snapshots", "what-if.untried-snapshots", is_raft(setup) && !tried.snapshots),
        ("members", "what-if.untried-members", is_raft(setup) && !tried.member_changes),
        ("transfers", "what-if.untried-transfers", is_raft(setup) && !tried.leader_transfers),
    ];
    kinds
        .into_iter()
        .filter(|(.., is_untried)| *is_untried)
        .map(|(id, key, _)| UntriedEventKind { id, text: key.into() })
        .collect()
}

/// A kind of event that no run has.
#[derive(Clone, Debug)]
pub struct UntriedEventKind {
    /// Its name in JSON.
    pub id: &'static str,
    pub text: UiText,
}

/// The kinds of events that at least one variant has.
fn combined_features(variants: &[Variant]) -> EventKinds {
    let mut combined = EventKinds::default();
    for Variant { event_kinds, .. } in variants {
        combined.snapshots |= event_kinds.snapshots;
        combined.member_changes |= event_kinds.member_changes;
        combined.reads |= event_kinds.reads;
        combined.leader_transfers |= event_kinds.leader_transfers;
        combined.retries |= event_kinds.retries;
    }
    combined
}

/// Says what synod keeps in a crash for a server that has no restart handler.
pub fn restart_note(variant: &Variant) -> UiText {
    let key = match variant.empty_run.family {
        Family::Paxos => "what-if.kept-paxos",
        Family::TwoPhaseCommit => "what-if.kept-two-phase-commit",
        _ => "what-if.kept-raft",
    };
    UiText::plain(key)
}
