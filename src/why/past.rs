//! Walks backward through a run to find the event that wrote a value, its causes and effects, and the fate of
//! a message.

use super::{Findings, Place, is_compacted, is_role, value_of};
use crate::catalog::{PROTOCOLS, with_empty_disks};
use crate::history::timeline::Timeline;
use crate::history::{History, MomentId};
use crate::i18n::Language;
use crate::model::rule::{RECORDED, SUSPECTED};
use crate::model::{
    Activity, AnyEnvelope, Datum, Earlier, Event, Field, FieldPart, MessageId, NodeId, Profile, Reason, Rule,
    SafetyHistory, Selector, UiText, Verb, labels,
};
use crate::sim::{Simulation, Step};
use std::collections::BTreeMap;
use std::sync::Arc;

/// How many later events are searched for effects.
const MAX_EFFECT_DISTANCE: u64 = 256;
/// How many events are cached.
const MAX_CACHED_STEPS: usize = 1024;
/// How many entries of a message are traced to their authors: the newest ones.
const MAX_TRACED_ENTRIES: usize = 40;

/// A causal link between two events: a message, or a value that one wrote and the other read.
#[derive(Clone, Debug, PartialEq)]
pub struct CausalLink {
    /// The step number of the cause. 0 is the start.
    pub cause: u64,
    /// The step number of the effect.
    pub effect: u64,
    /// A description of the message or value that was passed on.
    pub what: UiText,
    /// Where the value is stored. `None` for a message.
    pub place: Option<Place>,
}

/// Whether a reason is about one of the values that an event passed on. Without `passed_on`, any value
/// counts.
pub fn concerns(reason: &Reason, passed_on: Option<&[CausalLink]>) -> bool {
    let Some(links) = passed_on else { return true };
    let is_of = |link: &CausalLink, field: &'static Field| matches!(link.place, Some(Place::Of(_, part)) if part == field.whole());
    reason.rule.only.iter().all(|field| links.iter().any(|link| is_of(link, field)))
}

/// A view of the current branch for causal queries, with a cache of replayed steps.
#[derive(Debug)]
pub struct Past<'a> {
    /// The history being queried.
    pub history: &'a History,
    /// The timeline of the current branch.
    pub trail: Timeline<'a>,
    steps: BTreeMap<u64, Arc<Step>>,
    start: Box<dyn Simulation>,
}

impl<'a> Past<'a> {
    /// Creates a view of a history's current branch.
    pub fn new(history: &'a History) -> Past<'a> {
        let last = history.last().map(|step| (step.number, step.clone()));
        Past {
            history,
            trail: Timeline::of(history),
            steps: last.into_iter().collect(),
            start: history.start(),
        }
    }

    /// The step number of the current moment.
    pub fn here(&self) -> u64 {
        self.trail.here()
    }

    /// The cluster at the current moment.
    pub fn present(&self) -> &'a dyn Simulation {
        self.history.present()
    }

    /// The id of the moment with this step number; 0 if there is none.
    pub fn id(&self, number: u64) -> MomentId {
        self.trail.id(number).unwrap_or(0)
    }

    /// An answer with one sentence and its supporting event.
    pub fn tells(&self, mut text: UiText, number: u64) -> Findings {
        // A node did not vote, promise or commit in a step that only changed its disk, or in the initial state.
        let variant = match self.trail.moment(number).map(|moment| &moment.event) {
            _ if number == 0 => Some(format!("{}-given", text.key)),
            Some(Event::Restore(..) | Event::Crash(_) | Event::Restart(_)) => {
                Some(format!("{}-stored", text.key))
            }
            _ => None,
        };
        if let Some(key) = variant.filter(|key| Language::default().catalog().has(key)) {
            text.key = key.into();
        }
        Findings::new(text.with("moment", number)).shown(number)
    }

    /// The step with this number, replayed if necessary; `None` for the start.
    pub fn step(&mut self, number: u64) -> Option<Arc<Step>> {
        if let Some(step) = self.steps.get(&number) {
            return Some(step.clone());
        }
        // Replaying up to the next keyframe costs about as much as replaying one event.
        self.trail.id(number).filter(|id| *id > 0)?;
        let id = self.trail.id(self.trail.replay_chunk_end(number))?;
        if self.steps.len() > MAX_CACHED_STEPS {
            self.steps.clear();
        }
        let replayed = self.history.replay(id).1.into_iter();
        self.steps.extend(replayed.map(|(_, step)| (step.number, Arc::new(step))));
        self.steps.get(&number).cloned()
    }

    /// Whether the event with this step number wrote a location.
    pub fn wrote(&mut self, number: u64, place: Place) -> bool {
        let profile = self.present().profile();
        let may = self.trail.moment(number).is_some_and(|moment| place.may_be_written(moment, profile));
        match place {
            // Only a replay shows which part of a field was written.
            Place::Of(_, part) if may && part.of != Selector::All => self.step(number).is_some_and(|step| {
                let change = step.change.as_ref();
                change.is_some_and(|(before, after)| {
                    if is_compacted(before, part) || is_compacted(after, part) {
                        return value_of(before, part) != value_of(after, part);
                    }
                    part.differs(&*before.kept, &*after.kept)
                })
            }),
            // A partition names every link, but changes only some.
            Place::Link(from, to) if may => {
                let is_cut =
                    |number| Some(self.history.replay(self.trail.id(number)?).0.facts().is_cut(from, to));
                is_cut(number - 1) != is_cut(number)
            }
            _ => may,
        }
    }

    /// The last event in `since..before` that wrote a location.
    pub fn writer(&mut self, place: Place, before: u64, since: u64) -> Option<u64> {
        (since.max(1)..before).rev().find(|number| self.wrote(*number, place))
    }

    /// The event since which a value has been the same. A role begins again with a restart.
    pub(super) fn since(&mut self, place: Place, before: u64) -> Option<u64> {
        let changed = self.last_change(place, before);
        let Place::Of(node, part) = place else { return changed };
        let restarts =
            |number: &u64| self.trail.moment(*number).is_some_and(|it| it.event == Event::Restart(node));
        is_role(part.field).then(|| (changed.unwrap_or(0)..before).rev().find(restarts)).flatten().or(changed)
    }

    /// The last event that changed a value. A later one may have written it again, such as a proposal in another phase.
    fn last_change(&mut self, place: Place, before: u64) -> Option<u64> {
        let mut number = self.writer(place, before, 1)?;
        while let Place::Of(_, part) = place
            && let Some(step) = self.step(number)
            && let Some((old, new)) = &step.change
            && value_of(old, part) == value_of(new, part)
        {
            // Having no vote is the same in every term.
            let is_empty = value_of(new, part) == Datum::Nothing;
            let is_same = is_empty || (part.field.epoch)(&*old.kept) == (part.field.epoch)(&*new.kept);
            match self.writer(place, number, 1) {
                Some(earlier) if is_same => number = earlier,
                None if is_empty => return None,
                _ => break,
            }
        }
        Some(number)
    }

    /// The last event before this one that matches a description.
    pub fn event(&mut self, earlier: &Earlier, before: u64) -> Option<u64> {
        match earlier {
            Earlier::Wrote(node, part) => self.since(Place::Of(*node, *part), before),
            Earlier::Reached(node, part, number) => self.reached(*node, *part, *number, before),
            Earlier::Followed(node, rules, since) => {
                let since = self.writer(Place::Of(*node, *since), before, 1).unwrap_or(1);
                (since..before).rev().find(|number| self.followed(*number, *node, rules))
            }
            Earlier::Since(is) => self.first(before.checked_sub(1)?, is),
            Earlier::Became(node, part, is) => (1..before).rev().find(|number| {
                let step = self.wrote(*number, Place::Of(*node, *part)).then(|| self.step(*number)).flatten();
                step.is_some_and(|step| step.change.as_ref().is_some_and(|(old, new)| !is(old) && is(new)))
            }),
        }
    }

    /// The event since which a number has been at least this high.
    fn reached(&mut self, node: NodeId, part: FieldPart, least: u64, before: u64) -> Option<u64> {
        let is_reached = |value: Datum| matches!(value, Datum::Number(number) if number >= least);
        let mut number = before;
        loop {
            // Without an earlier writer, the number was this high in the initial state.
            number = self.writer(Place::Of(node, part), number, 1)?;
            let step = self.step(number)?;
            let (was, is) = step.change.as_ref()?;
            if !is_reached(is.read(part)) {
                return None;
            } else if !is_reached(was.read(part)) {
                return Some(number);
            }
        }
    }

    fn followed(&mut self, number: u64, node: NodeId, rules: &[&Rule]) -> bool {
        let there = self.trail.mark(number).is_some_and(|summary| summary.node == Some(node));
        let is_one = |reason: &Reason| rules.iter().any(|rule| rule.name == reason.rule.name);
        there && self.step(number).is_some_and(|step| step.reasons.iter().any(is_one))
    }

    /// The first event after which a condition about the whole history holds. Such a condition stays true.
    fn first(&self, last: u64, is: &dyn Fn(&SafetyHistory) -> bool) -> Option<u64> {
        let holds = |number| self.trail.id(number).is_some_and(|id| is(self.history.replay(id).0.ledger()));
        let (mut first, mut known) = (0, holds(last).then_some(last)?);
        while first < known {
            let middle = first.midpoint(known);
            (first, known) = if holds(middle) { (first, middle) } else { (middle + 1, known) };
        }
        Some(known)
    }

    /// Whether a value comes from the initial setup: a planted disk or an injected bug.
    fn planted(&self, place: Place) -> bool {
        match place {
            Place::Rule(_) => true,
            Place::Of(node, part) if part.field.is_on_disk() => {
                let fresh = with_empty_disks(&*self.start).map(|fresh| fresh.node(node).read(part));
                fresh.is_some_and(|fresh| fresh != self.start.node(node).read(part))
            }
            Place::Of(..) | Place::Up(_) | Place::Link(..) => false,
        }
    }

    /// The direct causes of an event, no earlier than `since`: its message, then the values that the relevant
    /// rules read.
    fn links(&mut self, number: u64, since: u64, passed_on: Option<&[CausalLink]>) -> Vec<CausalLink> {
        let mut links = Vec::new();
        let (Some(moment), Some(step)) = (self.trail.moment(number), self.step(number)) else { return links };
        let mut link = |cause: u64, place: Option<Place>, what: UiText| {
            let link = CausalLink { cause, effect: number, what, place };
            if cause >= since && !links.contains(&link) {
                links.push(link);
            }
        };
        let route = moment.mark.route.filter(|route| route.sent < number);
        if let Some((message, route)) = step.letter.as_ref().zip(route) {
            link(route.sent, None, about_message(&**message));
        }
        let barrier = moment.mark.route.filter(|_| step.lost.is_some()).map(|route| {
            // A paused node loses nothing, so the receiver was down or the link was cut.
            let is_down = self.trail.activities(number)[route.to.index()] == Activity::Down;
            (if is_down { Place::Up(route.to) } else { Place::Link(route.from, route.to) }, true)
        });
        let before = step.change.as_ref().map(|(before, _)| before);
        for (place, old) in barrier.into_iter().chain(looks(&step, passed_on)) {
            if !old && self.wrote(number, place) {
                continue;
            }
            match self.writer(place, number, since) {
                Some(cause) => link(cause, Some(place), place.text(before)),
                None if since == 0 && self.planted(place) => link(0, Some(place), place.text(before)),
                None => {}
            }
        }
        links
    }

    /// The direct causes of an event.
    pub fn causes(&mut self, number: u64) -> Vec<CausalLink> {
        self.links(number, 0, None)
    }

    /// The effects of an event, up to the end of the branch or the search limit.
    pub fn effects(&mut self, number: u64) -> Vec<CausalLink> {
        if number == 0 {
            return Vec::new();
        }
        let last = self.trail.last().min(number.saturating_add(MAX_EFFECT_DISTANCE));
        let links = (number + 1..=last).flat_map(|later| self.links(later, number, None));
        links.filter(|link| link.cause == number).collect()
    }

    /// All causes of an event, the newest first, each with the values that it passed on. Stops after `max`,
    /// and returns how many known causes were left out. Rules that only forward a value are followed only for
    /// that value.
    pub fn chain(&mut self, number: u64, max: usize) -> (Vec<(u64, Vec<CausalLink>)>, usize) {
        let mut open: BTreeMap<u64, Vec<CausalLink>> = BTreeMap::new();
        let mut chain: Vec<(u64, Vec<CausalLink>)> = Vec::new();
        let mut at = number;
        loop {
            let passed_on = chain.last().map(|(_, links)| links.as_slice());
            for link in self.links(at, 0, passed_on) {
                open.entry(link.cause).or_default().push(link);
            }
            let next = if chain.len() < max { open.pop_last() } else { None };
            let Some((number, links)) = next else { return (chain, open.len()) };
            chain.push((number, links));
            at = number;
        }
    }
}

/// The places that the node of an event read, each with whether it saw the value from before the event; then
/// the entries that it sent.
fn looks(step: &Step, passed_on: Option<&[CausalLink]>) -> Vec<(Place, bool)> {
    let mut places: Vec<(Place, bool)> = Vec::new();
    let Some(node) = step.node else { return places };
    let mut look = |place: Place, before: bool| {
        if !places.iter().any(|(known, _)| *known == place) {
            places.push((place, before));
        }
    };
    for reason in step.reasons.iter().filter(|reason| concerns(reason, passed_on)) {
        reason.looks.iter().for_each(|it| look(Place::Of(node, it.part), it.before));
        let broken = reason.broken.filter(|bug| ![&RECORDED, &SUSPECTED].contains(bug));
        if let Some(bug) = broken {
            look(Place::Rule(bug), true);
        }
    }
    if passed_on.is_none_or(|links| links.iter().any(|link| link.place.is_none())) {
        for place in sent_entries(step) {
            look(place, false);
        }
    }
    places
}

/// The newest entries of each sent message, as places in the sender's log.
fn sent_entries(step: &Step) -> Vec<Place> {
    let log = step.change.as_ref().and_then(|(_, after)| Some((after.id, after.profile.log?)));
    let Some((node, log)) = log else { return Vec::new() };
    let runs = step.sent.iter().flat_map(|message| message.fields()).filter_map(|(_, value)| match value {
        Datum::Entries(entries) => Some(entries),
        _ => None,
    });
    let indexes = runs.flat_map(|run| (run.after() + 1..=run.last_index()).rev().take(MAX_TRACED_ENTRIES));
    indexes.map(|index| Place::Of(node, log.index(index))).collect()
}

/// Refers to a message by its sender, label, receiver and number.
pub fn about_message(message: &dyn AnyEnvelope) -> UiText {
    let kind = message.kind();
    let knows = |profile: &&Profile| profile.kinds.iter().any(|known| std::ptr::eq(*known, kind));
    let label = match PROTOCOLS.iter().map(|entry| entry.profile).find(knows) {
        Some(profile) => labels::message(message, profile, false, &labels::in_sentence),
        None => UiText::plain(kind.line),
    };
    let mut link = UiText::plain("why.message")
        .with("from", message.from())
        .with("to", message.to())
        .with("kind", label.key.into_owned())
        .with("message", message.id().to_string());
    link.values.extend(label.values);
    link
}

/// The newest matching message on the path, with the event that sent it.
pub fn sent(past: &Past<'_>, is: impl Fn(&dyn AnyEnvelope) -> bool) -> Option<(u64, Arc<dyn AnyEnvelope>)> {
    (1..=past.here()).rev().find_map(|number| {
        let sent = &past.trail.mark(number)?.sent;
        sent.iter().rev().find(|message| is(&***message)).map(|message| (number, message.clone()))
    })
}

/// What happened to a message.
#[derive(Clone, Copy, Debug)]
pub struct MessageFate {
    /// The message.
    pub id: MessageId,
    /// The step number of the event that sent the message.
    pub sent: u64,
    /// The step number of the event that delivered, dropped or held the message.
    pub ended: Option<u64>,
    key: &'static str,
}

impl MessageFate {
    /// Follows a message from its sending to the current moment. A duplicated message has arrived once any copy has,
    /// and is lost only if all copies are.
    pub fn of(id: MessageId, sent: u64, past: &Past<'_>) -> MessageFate {
        let fate = |key, ended| MessageFate { id, sent, ended, key };
        let (mut copies, mut held) = (1, None);
        for number in sent..=past.here() {
            let done = past.trail.moment(number).and_then(|moment| moment.event.on_message());
            match done.filter(|(_, other)| *other == id).map(|(verb, _)| verb) {
                Some(Verb::Deliver) => return fate("why.arrived", Some(number)),
                Some(Verb::Drop) if copies == 1 => return fate("why.lost", Some(number)),
                Some(Verb::Drop) => copies -= 1,
                Some(Verb::Duplicate) => copies += 1,
                Some(Verb::Hold) => held = Some(number),
                Some(Verb::Release) | None => {}
            }
        }
        let flights = past.present().flights().into_iter().filter(|flight| flight.letter.id() == id);
        match flights.map(|flight| flight.held).min() {
            Some(false) => fate("why.flies", None),
            Some(true) => fate("why.held", held),
            // A recorded run has no event for a message that never arrives.
            None => fate("why.undelivered", None),
        }
    }

    /// The fate of the newest message that matches a predicate.
    pub fn of_newest(past: &Past<'_>, is: impl Fn(&dyn AnyEnvelope) -> bool) -> Option<MessageFate> {
        sent(past, is).map(|(at, message)| MessageFate::of(message.id(), at, past))
    }

    /// Whether the message was delivered.
    pub fn arrived(&self) -> bool {
        self.key == "why.arrived"
    }

    /// The event to show for the message: the one that ended its flight, otherwise the one that sent it.
    pub fn shown(&self) -> u64 {
        self.ended.unwrap_or(self.sent)
    }

    /// Describes the fate, with its event as evidence.
    pub fn answer(&self, past: &Past<'_>) -> Findings {
        let sent = past.trail.mark(self.sent).into_iter().flat_map(|summary| &summary.sent);
        let ends = sent.filter(|message| message.id() == self.id).map(|it| (it.from(), it.to())).next();
        let text = UiText::plain(self.key).with("message", self.id.to_string());
        past.tells(
            text.with("from", ends.map(|ends| ends.0)).with("to", ends.map(|ends| ends.1)),
            self.shown(),
        )
    }
}

old_names!(why::past);
