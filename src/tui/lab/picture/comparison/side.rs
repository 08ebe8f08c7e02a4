//! The words around each of two compared pictures: its title, its leader, and what became of its requests.

use super::has_leader_in_title;
use crate::i18n::MessageCatalog;
use crate::model::overview::NodeTable;
use crate::model::{Activity, Facts, NodeSet, RequestStatus, UiText};
use crate::session::OtherRun;
use crate::session::clients::attempts::AttemptRow;
use crate::session::compare::text::{describe_bugs, describe_impossible};
use crate::session::compare::{Variation, leader_of};
use crate::tui::lab::panes::clients::client_status_text;
use crate::tui::lab::panes::drawing::PaneContext;
use crate::tui::widgets::paint::Wording;
use crate::util::text::join;
use ratatui::text::{Line, Span};

/// A read is explained while it is among this many of the last requests.
const RECENT_REQUESTS: usize = 3;

/// One of the two runs.
pub(super) struct Side<'a> {
    pub title: String,
    /// What is written beside the title, which may be nothing.
    pub title_status: Span<'static>,
    pub facts: &'a Facts,
    pub table: &'a NodeTable,
    pub requests: &'a [AttemptRow],
    /// Why the run does not do what the other one does.
    pub divergence_reason: Option<String>,
}

impl<'a> Side<'a> {
    /// The user's run and the other one.
    pub fn both(cx: PaneContext<'a>) -> Option<[Side<'a>; 2]> {
        let PaneContext { catalog, run, .. } = cx;
        let (twin, other) = run.session().twin().zip(run.compared_run())?;
        let history = run.session().history();

        let [title, other_title] = match other.kind {
            OtherRun::Branch { .. } => twin.names(history, catalog),
            OtherRun::Bugs(_) | OtherRun::SameFaults(Variation::Bugs) => {
                [&**run.facts(), &other.facts].map(|facts| bugs_title(facts, catalog))
            }
            OtherRun::Cluster(_) | OtherRun::SameFaults(_) => {
                twin.titles(history, [run.facts(), &other.facts], catalog)
            }
        };
        let has_same_faults = matches!(other.kind, OtherRun::SameFaults(_));
        let refusal = twin.refusal(history.cursor()).map(|refusal| {
            if has_same_faults {
                catalog.fill("versus.not-copied", &[("reason", refusal.clone().into())])
            } else {
                describe_impossible(refusal, catalog)
            }
        });
        let has_other_protocol = other.kind == OtherRun::SameFaults(Variation::Protocol);
        let retries = retry_remark(run.facts(), catalog).filter(|_| has_other_protocol);
        let reads = read_remark(&run.cache().client_requests, &other.requests, catalog)
            .filter(|_| has_other_protocol);
        Some([
            Side {
                title,
                title_status: state(run.facts(), cx).unwrap_or_default(),
                facts: run.facts(),
                table: &run.cache().overview.table,
                requests: &run.cache().client_requests,
                divergence_reason: idle_remark(run.facts(), catalog).filter(|_| has_same_faults).or(retries),
            },
            Side {
                title: other_title,
                title_status: state(&other.facts, cx).unwrap_or_default(),
                facts: &other.facts,
                table: &other.table,
                requests: &other.requests,
                divergence_reason: refusal.or_else(|| bug_remark(&other.facts, cx)).or(reads),
            },
        ])
    }

    /// The last requests, each with what its client knows and, if that fits, what is true.
    pub fn request_lines(&self, count: usize, columns: usize, cx: PaneContext<'_>) -> Vec<Line<'static>> {
        let PaneContext { theme, catalog, .. } = cx;
        let mut lines = Vec::new();
        for request in &self.requests[self.requests.len().saturating_sub(count)..] {
            let values = [("text", request.request_label(catalog).into()), ("node", request.node().into())];
            let subject = Span::styled(catalog.fill("versus.request", &values) + "  ", theme.text);
            let (known, style) = match request.attempt.status {
                // Whether a reply can still come depends on the protocol, and the client cannot tell.
                RequestStatus::Pending => (catalog.get("fate.waiting").into(), theme.dim),
                _ => client_status_text(request, cx),
            };
            let mut line = Line::from(vec![subject, Span::styled(known, style)]);

            if let Some(truth) = request.actual_outcome_text() {
                let forms = Wording::LONGEST_FIRST.map(|wording| {
                    let text = format!(" {} {}", theme.glyphs.dot, wording.format(&truth, catalog));
                    Span::styled(text, theme.tone(request.tone()))
                });
                let room = columns.saturating_sub(line.width());
                line.spans.extend(forms.into_iter().find(|form| form.width() <= room));
            }
            lines.push(line);
        }
        lines
    }
}

/// The latest violation or else who leads.
fn state(facts: &Facts, cx: PaneContext<'_>) -> Option<Span<'static>> {
    let PaneContext { theme, catalog, .. } = cx;
    if let Some(violation) = facts.safety.violations.last() {
        let name = catalog.format(&UiText::plain(format!("guarantee.{}.name", violation.guarantee)));
        return Some(Span::styled(format!("{} {name}", theme.glyphs.no), theme.bad));
    }
    if !has_leader_in_title(facts) {
        return None;
    }

    let leader = leader_of(facts);
    let stale: NodeSet = facts.leaders().map(|node| node.id).filter(|id| Some(*id) != leader).collect();
    let mut parts = Vec::from_iter(leader.map(|node| UiText::plain("versus.leader").with("node", node)));
    if !stale.is_empty() {
        parts.push(UiText::plain("versus.stale").with("names", stale));
    } else if leader.is_none() {
        parts.push("versus.no-leader".into());
    }

    // Elections that nobody wins are what PreVote and random timeouts prevent.
    let term = facts.nodes.iter().map(|node| node.epoch).max().unwrap_or(0);
    let leader_term = leader.and_then(|leader| facts.node(leader)).map_or(0, |leader| leader.epoch);
    if compares_option(cx) && term > leader_term {
        parts.push(UiText::plain("versus.highest-term").with("term", term));
    }
    Some(Span::styled(join(parts.iter().map(|part| catalog.format(part)), &catalog.comma()), theme.strong))
}

fn compares_option(cx: PaneContext<'_>) -> bool {
    let kind = cx.run.compared_run().map(|other| &other.kind);
    matches!(kind, Some(OtherRun::SameFaults(variation)) if *variation != Variation::Protocol)
}

fn bugs_title(facts: &Facts, catalog: &MessageCatalog) -> String {
    if facts.injected_bugs.is_empty() {
        return describe_bugs(facts, catalog);
    }
    join(facts.injected_bugs.iter().map(|bug| catalog.format(&bug.title())), &catalog.comma())
}

/// Says why a bug makes no difference here, or how to see its point.
fn bug_remark(other: &Facts, cx: PaneContext<'_>) -> Option<String> {
    if cx.run.session().twin()?.hides_timer_bug(cx.run.session().history()) {
        return Some(cx.catalog.get("versus.timeouts-copied").into());
    }
    (super::is_safe(other) && cx.run.bug_only_in_other_run().is_some())
        .then(|| cx.catalog.get("versus.bug-harmless").into())
}

/// Says why only the user's Raft may execute a retried write twice.
fn retry_remark(facts: &Facts, catalog: &MessageCatalog) -> Option<String> {
    let mut retried = facts.clients.retried.iter().filter_map(|number| facts.clients.get(*number));
    let has_retried_write = retried.any(|request| request.read_mode.is_none());
    (has_retried_write && Variation::executes_retries_again(facts.profile, &facts.config))
        .then(|| catalog.get("versus.repeats-retries").into())
}

/// Says why only the other run, which is then Multi-Paxos, logs a recent read.
fn read_remark(own: &[AttemptRow], other: &[AttemptRow], catalog: &MessageCatalog) -> Option<String> {
    let last_mode = |requests: &[AttemptRow]| {
        requests.iter().rev().take(RECENT_REQUESTS).find_map(|row| row.request.read_mode)
    };
    let (own_mode, other_mode) = last_mode(own).zip(last_mode(other))?;
    (own_mode != other_mode).then(|| catalog.get("versus.logs-reads").into())
}

/// Says why Multi-Paxos does not replace its leader although it could, if it has no elections.
fn idle_remark(facts: &Facts, catalog: &MessageCatalog) -> Option<String> {
    let has_heartbeats = facts.profile.has_heartbeats(&facts.config);
    if has_heartbeats || facts.leaders().any(|leader| facts.reaches_majority_of_followers(leader)) {
        return None;
    }

    // A node with a waiting client has a timer, and tries again by itself.
    let able: Vec<_> = facts
        .nodes
        .iter()
        .filter(|node| facts.connected_to(node.id).len() >= facts.config.quorum())
        .collect();
    if able.is_empty()
        || able.iter().any(|node| node.activity() == Activity::Campaigning || !node.timers.is_empty())
    {
        return None;
    }
    let is_any_busy =
        facts.nodes.iter().any(|node| matches!(node.activity(), Activity::Campaigning | Activity::Leading));
    let key = if is_any_busy { "versus.waits-for-other" } else { "versus.waits" };
    Some(catalog.get(key).into())
}
