//! The view `show leaders`: who led and when, what ended each leadership, and how long the cluster had no leader.

use super::lines;
use crate::i18n::MessageCatalog;
use crate::model::{Activity, Datum, Earlier, Event, Facts, Lead, NodeFacts, NodeId, UiText};
use crate::session::{Session, describe};
use crate::sim::Step;
use crate::why::Past;
use std::collections::{BTreeMap, VecDeque};

/// How a leadership ended.
struct Ending {
    /// The step in which the leadership began; 0 for the initial state.
    first_step: u64,
    last_step: u64,
    is_crash: bool,
    causes: Vec<UiText>,
}

impl Session {
    pub(super) fn leaders(&self, facts: &Facts, catalog: &MessageCatalog) -> String {
        // A protocol with leaders of another kind than Raft's has its own sentences.
        if !facts.has_leaders() && !catalog.has(&format!("show.leads-{}", facts.profile.name)) {
            return lines([catalog.get("show.no-leaders").into()]);
        }
        let service = &facts.clients.service;
        let mut past = Past::new(self.history());
        let mut endings = endings(&mut past);

        let mut all = Vec::new();
        for lead in service.leaderships() {
            let ending = endings.get_mut(&(lead.node, lead.term)).and_then(VecDeque::pop_front);
            all.push(describe_leadership(lead, ending, facts.profile.name, catalog));
        }

        // Availability is measured by Raft's rule, a majority without a higher term.
        if facts.has_leaders() {
            all.push(catalog.format(&service.summary(facts.time)));
            let waiting = facts.leaders().filter_map(|leader| uncommitted(leader, facts.time, &mut past));
            all.extend(waiting.map(|text| catalog.format(&text)));
        }
        if all.is_empty() {
            all.push(catalog.get("show.no-leader-yet").into());
        }
        lines(all)
    }
}

fn describe_leadership(
    lead: Lead,
    ending: Option<Ending>,
    protocol: &str,
    catalog: &MessageCatalog,
) -> String {
    let sentence = |key: &str| {
        let text = UiText::plain(format!("{key}-{protocol}")).with("node", lead.node);
        text.with("term", lead.term).with("since", lead.since)
    };
    let (Some(until), Some(ending)) = (lead.until, ending) else {
        return catalog.format(&sentence("show.leads"));
    };

    let start = match ending.first_step {
        0 => catalog.get("show.from-start").into(),
        step => catalog.fill("show.from-step", &[("moment", step.into())]),
    };
    let end = if ending.is_crash { "show.until-crash" } else { "show.until-step-down" };
    let span = sentence(if until == lead.since { "show.brief" } else { "show.led" })
        .with("start", start)
        .with("kind", String::from(end))
        .with("moment", ending.last_step)
        .with("until", until);
    describe::sentences([span].iter().chain(&ending.causes).map(|text| catalog.format(text)))
}

/// How long a leader has had its first uncommitted entry. A reachable majority does not show that it commits.
fn uncommitted(leader: &NodeFacts, now: u64, past: &mut Past<'_>) -> Option<UiText> {
    let Datum::Number(commit) = leader.committed() else { return None };
    let index = commit + 1;
    leader.log()?.entry(index)?;

    let entry = Earlier::Wrote(leader.id, leader.profile.log?.index(index));
    let written = past.event(&entry, past.here() + 1).and_then(|number| past.trail.moment(number));
    let since = written.map_or(0, |moment| moment.time);
    if since >= now {
        return None;
    }
    Some(
        UiText::plain("show.uncommitted")
            .with("node", leader.id)
            .with("index", index)
            .with("time", now - since),
    )
}

/// For each leader and term, how its leaderships ended. A primary leads the same view again after a restart.
fn endings(past: &mut Past<'_>) -> BTreeMap<(NodeId, u64), VecDeque<Ending>> {
    let epoch_name = past.present().profile().epoch();
    // The terms of the initial state did not begin in this run.
    let start = past.history.start().facts();
    let mut beginnings: BTreeMap<u64, Option<UiText>> =
        start.nodes.iter().map(|it| (it.epoch, None)).collect();
    let mut in_office_since: BTreeMap<NodeId, u64> = BTreeMap::new();

    let mut endings: BTreeMap<_, VecDeque<Ending>> = BTreeMap::new();
    for number in 1..=past.here() {
        let Some(step) = past.step(number) else { continue };
        let Some((before, after)) = &step.change else { continue };
        beginnings.entry(after.epoch).or_insert_with(|| beginning(&step, after, epoch_name));
        if after.status == before.status {
            continue;
        }

        if before.status.doing == Activity::Leads {
            let is_crash = matches!(step.event, Event::Crash(_));
            let mut causes = if is_crash { Vec::new() } else { step_down_cause(&step, past) };
            if after.epoch > before.status.epoch {
                causes.extend(beginnings[&after.epoch].clone());
            }
            let first_step = in_office_since.get(&before.id).copied().unwrap_or(0);
            let ending = Ending { first_step, last_step: number, is_crash, causes };
            endings.entry((before.id, before.status.epoch)).or_default().push_back(ending);
        }
        in_office_since.insert(after.id, number);
    }
    endings
}

/// The sentence about the step that began a term or view. Several proposers may use the same round, so that has no
/// single beginning.
fn beginning(step: &Step, node: &NodeFacts, epoch_name: &str) -> Option<UiText> {
    let key = match epoch_name {
        "term" => "show.began-term",
        "view" => "show.began-view",
        _ => return None,
    };
    let text = UiText::plain(key).with("node", node.id).with("term", node.epoch);
    Some(text.with("moment", step.number).with("time", step.time))
}

fn step_down_cause(step: &Step, past: &mut Past<'_>) -> Vec<UiText> {
    let profile = past.present().profile();
    // An event can have several reasons. The one that ended the leadership read the role.
    let mut reasons = step.reasons.iter().rev();
    let ending =
        reasons.find(|reason| reason.looks.iter().any(|look| Some(look.part.field) == profile.office));
    let Some(reason) = ending.or(step.reasons.first()) else { return Vec::new() };

    let deed = past.deeds(step.number).into_iter().find(|deed| deed.reason.rule.name == reason.rule.name);
    deed.map_or_else(|| vec![reason.text(profile.name)], |deed| deed.answer)
}
