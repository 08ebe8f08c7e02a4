//! What happened in a short span of a run: the sentences about it, and the step at which the lab opens.

use super::finished_run::{ClusterState, Overwrite};
use super::{FinishedRun, Kind, Outage, Request, TimeSpan, seconds};
use crate::i18n::MessageCatalog;
use crate::model::{NodeSet, UiText};
use crate::sim::history::{History, MomentId};
use std::ops::Range;

pub(crate) struct TimeWindow<'a> {
    pub run: &'a FinishedRun,
    pub span: Range<u64>,
    /// The kind of requests to look at.
    pub request_kind: Kind,
}

impl<'a> TimeWindow<'a> {
    /// The requests that were made in the span.
    pub fn requests(&self) -> impl DoubleEndedIterator<Item = &'a Request> {
        let all = &self.run.requests;
        let first_from = |time| all.partition_point(|request| request.first_arrival_ms() < time);
        all[first_from(self.span.start)..first_from(self.span.end)]
            .iter()
            .filter(|request| request.kind == self.request_kind)
    }

    /// The request that fared worst: a lost or stale one, an unanswered one, or else the slowest.
    pub fn worst_request(&self) -> Option<&'a Request> {
        self.requests()
            .rev()
            .max_by_key(|request| (request.is_lost_or_stale, request.latency().unwrap_or(u64::MAX)))
    }

    fn changes(&self) -> impl DoubleEndedIterator<Item = &'a ClusterState> {
        self.run.states.iter().filter(|state| self.span.contains(&state.since_ms))
    }

    /// The last step of the span in which a node discarded writes that count as lost, and those writes.
    fn loss(&self) -> Option<(&'a Overwrite, Vec<&'a Request>)> {
        let overwrites = self.run.overwrites.iter().filter(|overwrite| self.span.contains(&overwrite.time));
        let losses = overwrites.map(|overwrite| {
            let is_lost_here = |write: &&Request| {
                write.is_lost_or_stale && overwrite.discarded_commands.contains(&write.command)
            };
            (overwrite, self.run.requests.iter().filter(is_lost_here).collect::<Vec<_>>())
        });
        losses.rev().find(|(_, writes)| !writes.is_empty())
    }

    /// A lost write that was made in the span, or else the last one that was discarded in it.
    pub fn lost_write(&self) -> Option<&'a Request> {
        let made_here =
            self.worst_request().filter(|request| request.kind == Kind::Write && request.is_lost_or_stale);
        made_here.or_else(|| self.loss()?.1.pop())
    }

    /// The outages that overlap the span.
    pub fn outages(&self) -> impl Iterator<Item = (Outage, TimeSpan)> {
        self.run.outages.iter().copied().filter(|(_, span)| span.overlaps(&self.span))
    }

    /// The step that says most about the span: a loss of writes, a change of leader, or else the worst request.
    pub fn most_telling_moment(&self, history: &History) -> MomentId {
        let loss = self.loss().map(|(overwrite, _)| overwrite.moment);
        let role_change = self.changes().rfind(|state| !state.is_caused_by_fault).map(|state| state.moment);
        let telling = loss.or(role_change).or(self.worst_request().map(|request| request.moment));

        let is_past =
            |id: &MomentId| history.moment(*id).is_some_and(|moment| moment.time <= self.span.start);
        // The faults at the start of the span have always happened.
        let at_start = (1..=history.len()).take_while(is_past).last();
        telling.max(at_start).unwrap_or(0)
    }

    /// The state of the cluster, how it changed, and what became of the worst request.
    pub fn describe(&self, catalog: &MessageCatalog) -> String {
        let mut texts = self.describe_cluster();
        if let Some((overwrite, writes)) = self.loss() {
            texts.push(overwrite.text("tradeoffs.discards").with("count", writes.len()));
        } else if let Some(request) = self.worst_request() {
            texts.extend(self.describe_request(request));
        }

        let longest = self.outages().max_by_key(|(_, span)| span.length());
        if let Some((outage, span)) = longest {
            let key = match outage {
                Outage::NoMajority => "tradeoffs.no-majority-here",
                Outage::NoLeader => "tradeoffs.no-leader-here",
                Outage::NoPrimary => "tradeoffs.no-primary-here",
            };
            texts.push(UiText::plain(key).with("time", span.describe(catalog)));
        }
        let gaps = self.run.figures.gaps.iter().filter(|gap| gap.overlaps(&self.span));
        // An outage that lasts to the end already tells how long the gap is.
        if let Some(gap) = gaps.max_by_key(|gap| gap.length())
            && longest.is_none_or(|(_, span)| span.end.is_some())
        {
            let key = match self.request_kind {
                Kind::Write => "tradeoffs.write-gap-here",
                Kind::Read => "tradeoffs.read-gap-here",
            };
            texts.push(UiText::plain(key).with("time", gap.describe(catalog)));
        }
        catalog.join_sentences(texts.iter().map(|text| catalog.format(text)))
    }

    fn describe_cluster(&self) -> Vec<UiText> {
        let Some(first) = self.run.states.iter().rfind(|state| state.since_ms <= self.span.start) else {
            return Vec::new();
        };
        let about =
            |key, nodes: NodeSet| (!nodes.is_empty()).then(|| UiText::plain(key).with("names", nodes));
        let with_role =
            |text: UiText, state: &ClusterState| text.with("name", UiText::plain(state.leader_role_key));

        let mut texts = Vec::new();
        texts.extend(about("tradeoffs.is-down", first.down));
        texts.extend(about("tradeoffs.is-cut-off", first.cut_off));
        if first.slow == NodeSet::full(first.node_count) {
            texts.push(UiText::plain("tradeoffs.all-slow"));
        } else {
            texts.extend(about("tradeoffs.is-slow", first.slow.without(first.down)));
        }
        texts.extend(about("tradeoffs.leads", first.leaders).map(|text| with_role(text, first)));

        let mut leaders = first.leaders;
        for state in self.changes().filter(|state| state.since_ms > self.span.start) {
            let change = match state.deposed_leader_and_cause {
                // The sentence about the loss names the same message.
                Some(_) if self.loss().is_some() => None,
                Some((node, sender)) => {
                    Some(UiText::plain("tradeoffs.deposed").with("node", node).with("sender", sender))
                }
                None => about("tradeoffs.takes-over", state.leaders.without(leaders))
                    .map(|text| with_role(text, state))
                    .or(about("tradeoffs.steps-down", leaders.without(state.leaders))),
            };
            texts.extend(change.map(|text| text.with("time", seconds(state.since_ms))));
            leaders = state.leaders;
        }
        texts
    }

    fn describe_request(&self, request: &Request) -> Vec<UiText> {
        let key = match (request.kind, request.reply, request.tried_nodes.len()) {
            (Kind::Write, None, _) => "tradeoffs.write-unanswered",
            (Kind::Write, Some(_), 1) => "tradeoffs.write-answered",
            (Kind::Write, Some(_), _) => "tradeoffs.write-retried",
            (Kind::Read, None, _) => "tradeoffs.read-unanswered",
            (Kind::Read, Some(_), 1) => "tradeoffs.read-answered",
            (Kind::Read, Some(_), _) => "tradeoffs.read-retried",
        };
        let outcome = UiText::plain(key)
            .with("text", &request.command)
            .with("node", request.reply.map(|reply| reply.from))
            .with("time", request.latency())
            .with("count", request.tried_nodes.len())
            .with("start", request.tried_nodes.first().copied());

        let harm = request.is_lost_or_stale.then(|| match request.kind {
            Kind::Read => UiText::plain("tradeoffs.was-stale"),
            Kind::Write => self.run.describe_loss(request),
        });
        [outcome].into_iter().chain(harm).collect()
    }
}
