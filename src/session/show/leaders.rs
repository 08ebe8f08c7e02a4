//! The view `show leaders`: who led and when, what ended each leadership, and how long the cluster had no leader.
//!
//! The facts list the leaderships with their times, but not with their causes. Those are found by going through the
//! steps of the run once.
//!
//! An *epoch* is a term, a view or a round, whichever the protocol has.

use super::lines;
use crate::account::Weight;
use crate::i18n::{Language, MessageCatalog};
use crate::model::{
    Activity, Datum, Earlier, Event, Facts, Field, Lead, NodeFacts, NodeId, Profile, Reason, UiText,
};
use crate::session::{Session, describe};
use crate::sim::Step;
use crate::why::Past;
use std::collections::{BTreeMap, VecDeque};

/// For each leader and term, how its leaderships ended, oldest first. There can be several, because a primary leads
/// the same view again after a restart.
type Endings = BTreeMap<(NodeId, u64), VecDeque<Ending>>;

/// How a leadership ended.
struct Ending {
    /// The step in which the leadership began; 0 for the initial state.
    first_step: u64,
    last_step: u64,
    /// Whether the leader crashed. Otherwise it stepped down.
    is_crash: bool,
    /// The sentences that explain the end.
    causes: Vec<UiText>,
}

/// A protocol may have leaders of another kind than Raft's, such as a primary. It then has its own sentences.
pub(super) fn has_leaderships(profile: &Profile) -> bool {
    profile.has_leaders() || Language::En.catalog().has(&format!("show.leads-{}", profile.name))
}

impl Session {
    /// Prints one line for each leadership, and then the availability of the cluster.
    pub(super) fn show_leaders(&self, facts: &Facts, catalog: &MessageCatalog) -> String {
        if !has_leaderships(facts.profile) {
            return lines([catalog.get("show.no-leaders").into()]);
        }

        let service = &facts.clients.service;
        let mut past = Past::new(self.history());
        let mut endings = find_endings(&mut past);

        let mut output = Vec::new();
        for leadership in service.leaderships() {
            let ending = endings.get_mut(&(leadership.node, leadership.term)).and_then(VecDeque::pop_front);
            output.push(describe_leadership(leadership, ending, facts.profile.name, catalog));
        }

        for leader in facts.leaders() {
            if let Some(ahead) = facts.superseded_by(leader) {
                output.push(
                    catalog.fill("show.superseded", &[("node", leader.id.into()), ("names", ahead.into())]),
                );
            }
        }

        // Availability is measured by Raft's rule, a majority without a higher term.
        if facts.has_leaders() {
            output.push(catalog.format(&service.summary(facts.time)));
            let waiting = facts.leaders().filter_map(|leader| uncommitted(leader, facts.time, &mut past));
            output.extend(waiting.map(|text| catalog.format(&text)));
        }

        if output.is_empty() {
            output.push(catalog.get("show.no-leader-yet").into());
        }
        lines(output)
    }
}

/// Describes a leadership that still lasts, or one that has ended and why.
fn describe_leadership(
    leadership: Lead,
    ending: Option<Ending>,
    protocol: &str,
    catalog: &MessageCatalog,
) -> String {
    let (Some(until), Some(ending)) = (leadership.until, ending) else {
        return catalog.format(&leadership_text("show.leads", protocol, &leadership));
    };

    let start = match ending.first_step {
        0 => catalog.get("show.from-start").into(),
        step => catalog.fill("show.from-step", &[("moment", step.into())]),
    };
    let end_key = if ending.is_crash { "show.until-crash" } else { "show.until-step-down" };
    let key = if until == leadership.since { "show.brief" } else { "show.led" };
    let summary = leadership_text(key, protocol, &leadership)
        .with("start", start)
        .with("kind", String::from(end_key))
        .with("moment", ending.last_step)
        .with("until", until);

    let sentences = std::iter::once(&summary).chain(&ending.causes);
    describe::sentences(sentences.map(|text| catalog.format(text)))
}

/// The protocol's version of a sentence about a leadership.
fn leadership_text(key: &str, protocol: &str, leadership: &Lead) -> UiText {
    UiText::plain(format!("{key}-{protocol}"))
        .with("node", leadership.node)
        .with("term", leadership.term)
        .with("since", leadership.since)
}

/// Says how long a leader has had its first uncommitted entry, because a leader can reach a majority and still fail
/// to commit.
fn uncommitted(leader: &NodeFacts, now: u64, past: &mut Past<'_>) -> Option<UiText> {
    let Datum::Number(commit_index) = leader.committed() else { return None };
    let index = commit_index + 1;
    let has_uncommitted_entry = leader.log().is_some_and(|log| log.entry(index).is_some());
    if !has_uncommitted_entry {
        return None;
    }

    // An entry that no step has written is part of the initial state.
    let write = Earlier::Wrote(leader.id, leader.profile.log?.index(index));
    let next_step = past.here() + 1;
    let write_step = past.event(&write, next_step);
    let timeline = &past.trail;
    let written_at = write_step.and_then(|number| timeline.moment(number)).map_or(0, |moment| moment.time);
    if written_at >= now {
        return None;
    }

    let age = now - written_at;
    Some(UiText::plain("show.uncommitted").with("node", leader.id).with("index", index).with("time", age))
}

/// Goes through the run, and explains each step in which a node stopped leading.
fn find_endings(past: &mut Past<'_>) -> Endings {
    let epoch_name = past.present().profile().epoch();

    // The sentence about how each term began. The terms of the initial state did not begin in this run.
    let start = past.history.start().facts();
    let mut term_beginnings: BTreeMap<u64, Option<UiText>> =
        start.nodes.iter().map(|node| (node.epoch, None)).collect();
    // The step in which each node's status last changed. For a leader, that is when it began to lead.
    let mut status_since: BTreeMap<NodeId, u64> = BTreeMap::new();

    let mut endings = Endings::new();
    let last_step = past.here();
    for number in 1..=last_step {
        let Some(step) = past.step(number) else { continue };
        let Some((before, after)) = &step.change else { continue };
        term_beginnings.entry(after.epoch).or_insert_with(|| beginning(&step, after, epoch_name));
        if after.status == before.status {
            continue;
        }

        let old_status_since = status_since.insert(after.id, number).unwrap_or(0);
        let was_leader = before.status.doing == Activity::Leads;
        if !was_leader {
            continue;
        }

        let is_crash = matches!(step.event, Event::Crash(_));
        let mut causes = if is_crash { Vec::new() } else { step_down_cause(&step, past) };
        // If a newer term has deposed the leader, also say where that term came from.
        if after.epoch > before.status.epoch {
            causes.extend(term_beginnings[&after.epoch].clone());
        }

        let ending = Ending { first_step: old_status_since, last_step: number, is_crash, causes };
        endings.entry((before.id, before.status.epoch)).or_default().push_back(ending);
    }
    endings
}

/// The sentence about the step that began a term or a view. A Paxos round has none, because several proposers may begin
/// the same round.
fn beginning(step: &Step, node: &NodeFacts, epoch_name: &str) -> Option<UiText> {
    let key = match epoch_name {
        "term" => "show.began-term",
        "view" => "show.began-view",
        _ => return None,
    };
    let text = UiText::plain(key).with("node", node.id).with("term", node.epoch);
    Some(text.with("moment", step.number).with("time", step.time))
}

/// The sentences that explain why a leader stepped down in a step.
fn step_down_cause(step: &Step, past: &mut Past<'_>) -> Vec<UiText> {
    let profile = past.present().profile();

    let Some(account) = past.account(step.number).filter(|_| !step.reasons.is_empty()) else {
        return Vec::new();
    };

    // An event can have several reasons. The one that ended the leadership is the last that read the role and had an effect.
    let about_role = (0..step.reasons.len()).filter(|index| has_read(&step.reasons[*index], profile.office));
    let deciding =
        about_role.max_by_key(|index| account.actions[*index].weight > Weight::Ignored).unwrap_or(0);
    account.actions[deciding].answer(step.number)
}

fn has_read(reason: &Reason, field: Option<&'static Field>) -> bool {
    let reads = &reason.looks;
    reads.iter().any(|read| Some(read.part.field) == field)
}
