//! The view `show leaders`: who led and when, what ended each leadership, and how long the cluster had no leader.

use super::lines;
use crate::i18n::MessageCatalog;
use crate::model::{Activity, Datum, Earlier, Event, Facts, Lead, NodeFacts, NodeId, Reason, UiText};
use crate::session::{Session, describe};
use crate::sim::Step;
use crate::why::Past;
use std::collections::{BTreeMap, VecDeque};
use std::iter::once;

impl Session {
    pub(super) fn leaders(&self, facts: &Facts, catalog: &MessageCatalog) -> String {
        // A protocol with leaders of another kind than Raft's has its own sentences.
        if !facts.has_leaders() && !catalog.has(&format!("show.leads-{}", facts.profile.name)) {
            return lines([catalog.get("show.no-leaders").into()]);
        }
        let (service, mut past) = (&facts.clients.service, Past::new(self.history()));
        let mut ends = ends(&mut past, catalog);
        let line = |lead: Lead| {
            let key = match lead.until {
                Some(until) if until == lead.since => "show.brief",
                Some(_) => "show.led",
                None => "show.leads",
            };
            let text = UiText::plain(format!("{key}-{}", facts.profile.name)).with("node", lead.node);
            let text = text.with("term", lead.term).with("since", lead.since).with("until", lead.until);
            let text = catalog.format(&text.with("long", lead.until.map(|until| until - lead.since)));
            let end = lead.until.and_then(|_| ends.get_mut(&(lead.node, lead.term))?.pop_front());
            describe::sentences(once(text).chain(end))
        };
        let mut all: Vec<String> = service.leaderships().map(line).collect();
        // Availability is measured by Raft's rule, a majority without a higher term.
        if facts.has_leaders() {
            let waiting = facts.leaders().filter_map(|leader| uncommitted(leader, facts.time, &mut past));
            all.extend(once(service.summary(facts.time)).chain(waiting).map(|text| catalog.format(&text)));
        }
        if all.is_empty() { lines([catalog.get("show.no-leader-yet").into()]) } else { lines(all) }
    }
}

/// How long a leader has had its first uncommitted entry. A reachable majority does not show that it commits.
fn uncommitted(leader: &NodeFacts, now: u64, past: &mut Past<'_>) -> Option<UiText> {
    let Datum::Number(commit) = leader.committed() else { return None };
    let (index, log) = (commit + 1, leader.profile.log?);
    leader.log()?.entry(index)?;
    let written = past.event(&Earlier::Wrote(leader.id, log.index(index)), past.here() + 1);
    let since = written.and_then(|number| past.trail.moment(number)).map_or(0, |moment| moment.time);
    let text = UiText::plain("show.uncommitted").with("node", leader.id).with("index", index);
    (since < now).then(|| text.with("time", now - since))
}

/// For each leader and term, the steps that ended its leaderships. A primary leads the same view again after a restart.
fn ends(past: &mut Past<'_>, catalog: &MessageCatalog) -> BTreeMap<(NodeId, u64), VecDeque<String>> {
    let profile = past.present().profile();
    let explain = |step: &Step, reason: Option<&Reason>| match reason {
        Some(reason) if !matches!(step.event, Event::Crash(_)) => catalog.reason(profile.name, reason),
        _ => describe::event_sentence(&step.event, step.letter.as_deref(), catalog),
    };
    // The terms of the initial state did not begin in this run.
    let start = past.history.start().facts();
    let mut begun: BTreeMap<u64, Option<String>> = start.nodes.iter().map(|it| (it.epoch, None)).collect();
    let mut ends: BTreeMap<_, VecDeque<String>> = BTreeMap::new();
    for number in 1..=past.here() {
        let Some(step) = past.step(number) else { continue };
        let Some((before, after)) = &step.change else { continue };
        let at = |key: String, reason| {
            let text = UiText::plain(key).with("moment", number).with("time", step.time);
            catalog.format(&text.with("term", after.epoch).with("reason", explain(&step, reason)))
        };
        // Several proposers may use the same round, so only terms and views have one beginning.
        begun.entry(after.epoch).or_insert_with(|| {
            let key = format!("show.began-{}", profile.epoch());
            catalog.has(&key).then(|| at(key, step.reasons.first()))
        });
        let lead = before.status;
        if lead.doing == Activity::Leads && after.status != lead {
            // An event can have several reasons. The one that ended the leadership read the role.
            let reads_role =
                |reason: &&Reason| reason.looks.iter().any(|look| Some(look.part.field) == profile.office);
            let ended =
                at("show.ended".into(), step.reasons.iter().rev().find(reads_role).or(step.reasons.first()));
            let cause = begun[&after.epoch].clone().filter(|_| after.epoch > lead.epoch);
            ends.entry((before.id, lead.epoch))
                .or_default()
                .push_back(describe::sentences(once(ended).chain(cause)));
        }
    }
    ends
}
