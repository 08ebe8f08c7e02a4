//! The notes of a board: the injected bugs, the violated guarantees, and the groups of nodes that a text compares.

use super::shards::Resharding;
use super::story::{StoryState, TranslatedPhrase};
use crate::i18n::MessageCatalog;
use crate::model::overview::{Overview, RoundKind, RoundState};
use crate::model::{Datum, Facts, NodeSet, UiText, Violation};
use crate::model::{NodeId, Request};
use crate::util::text::join;

/// Some nodes that a lesson names together, such as a majority.
#[derive(Clone, Debug)]
pub(crate) struct NamedNodeGroup {
    pub nodes: NodeSet,
    pub name: TranslatedPhrase,
}

/// What a board shows besides the cluster.
#[derive(Clone, Debug, Default)]
pub(crate) struct BoardNotes {
    /// That bugs are injected. The text may take their titles as `names`.
    pub injected_bugs_text: Option<UiText>,
    pub bug_titles: Vec<UiText>,
    /// Whether this is a twin whose copied timeouts hide the effect of a timer bug.
    pub is_timer_bug_masked: bool,
    /// The ids of the violated guarantees, the newest first.
    pub violated_guarantees: Vec<&'static str>,
    /// The requests of the clients that are shown.
    pub client_requests: Vec<Request>,
    pub hides_verdicts: bool,
    /// The lines that the lesson adds to the cards.
    pub card_labels: Vec<(NodeId, TranslatedPhrase)>,
    pub groups: Vec<NamedNodeGroup>,
    /// The picture that takes the place of the cluster.
    pub shards: Option<Resharding>,
    pub story: Option<StoryState>,
    /// Whether the cards stand where those of a story do, even if this page has logs.
    pub keeps_story_card_width: bool,
}

impl BoardNotes {
    pub fn request_at(&self, node: NodeId) -> Option<&Request> {
        self.client_requests.iter().find(|request| request.node == node)
    }

    /// Whether a request is shown as a read that has returned a stale value.
    pub fn is_stale_read(&self, request: &Request) -> bool {
        request.is_stale_read && !self.hides_verdicts
    }

    pub fn labels_of(&self, node: NodeId) -> impl Iterator<Item = &TranslatedPhrase> {
        self.card_labels.iter().filter(move |(owner, _)| *owner == node).map(|(_, text)| text)
    }

    pub fn bugs_text(&self, catalog: &MessageCatalog) -> Option<UiText> {
        let titles = join(self.bug_titles.iter().map(|title| catalog.format(title)), "; ");
        Some(self.injected_bugs_text.clone()?.with("names", titles))
    }

    /// Whether there is a bug or a violation to report.
    pub fn has_bug_or_violation(&self) -> bool {
        self.injected_bugs_text.is_some() || !self.violated_guarantees.is_empty()
    }

    /// Describes the newest violation, if there is one. A row has no room to explain several, and a short row keeps
    /// only the plain words.
    #[cfg(feature = "screen")]
    pub fn describe_violation(&self, columns: usize, catalog: &MessageCatalog) -> Option<String> {
        let guarantee = self.violated_guarantees.first()?;
        let whole = describe_violation(guarantee, catalog);
        let fits = crate::util::text_layout::width(&whole) <= columns;
        Some(if fits { whole } else { catalog.get(&format!("guarantee.{guarantee}.plain")).into() })
    }

    /// The nodes that are in both of two groups.
    pub fn group_overlap(&self) -> NodeSet {
        match &self.groups[..] {
            [first, second] => first.nodes.intersection(second.nodes),
            _ => NodeSet::default(),
        }
    }

    /// Names the nodes that are in both of two groups, if there are any.
    pub fn describe_group_overlap(&self, catalog: &MessageCatalog) -> Option<String> {
        let shared = self.group_overlap();
        let nodes = join(shared.iter(), &catalog.comma());
        (!shared.is_empty()).then(|| catalog.fill("board.in-both", &[("nodes", nodes.into())]))
    }

    /// All notes, for screen readers.
    pub fn describe(&self, catalog: &MessageCatalog) -> Vec<String> {
        let mut lines: Vec<String> =
            self.violated_guarantees.iter().map(|guarantee| describe_violation(guarantee, catalog)).collect();
        lines.extend(self.bugs_text(catalog).map(|bugs| catalog.format(&bugs)));
        lines.extend(self.is_timer_bug_masked.then(|| catalog.get("versus.timeouts-copied").into()));
        lines.extend(self.card_labels.iter().map(|(node, text)| format!("{node}: {}", text.get(catalog))));
        for group in &self.groups {
            let name = String::from(group.name.get(catalog));
            let nodes = join(group.nodes.iter(), &catalog.comma());
            lines.push(catalog.fill("board.group", &[("name", name.into()), ("nodes", nodes.into())]));
        }
        lines.extend(self.describe_group_overlap(catalog));
        lines.extend(self.shards.iter().map(|shards| catalog.format(&shards.summary())));
        lines
    }
}

fn guarantee_name(guarantee: &str) -> UiText {
    UiText::plain(format!("guarantee.{guarantee}.name"))
}

/// Says in plain words what has gone wrong, and then names the guarantee, which the learner may not have met yet.
fn describe_violation(guarantee: &str, catalog: &MessageCatalog) -> String {
    let text = |part: &str| catalog.get(&format!("guarantee.{guarantee}.{part}")).to_string();
    catalog.fill("board.violated", &[("plain", text("plain").into()), ("name", text("name").into())])
}

/// Says that bugs are injected. Their names are left out if they are secret, or could answer a question.
pub(super) fn injected_bugs(facts: &Facts, hides_names: bool) -> Option<UiText> {
    if facts.config.hides_bugs {
        return Some("status.secret-bug".into());
    }
    if facts.injected_bugs.is_empty() {
        return None;
    }

    let key = if hides_names { "board.unnamed-bugs" } else { "status.bugs" };
    Some(UiText::plain(key).with("count", facts.injected_bugs.len()))
}

/// Shows as failures the successes that make up a violation: the elections of two leaders, or two chosen values.
pub(super) fn mark_violation(overview: &mut Overview, violation: &Violation, facts: &Facts) {
    let is_witnessed = |value: &String| violation.values.iter().any(|(_, it)| it.to_string() == *value);
    let columns = &overview.table.grid.columns;
    let is_about_choice = columns.iter().filter_map(|column| column.chosen_value.as_ref()).any(is_witnessed);

    let rivals = rival_leaders(violation, facts);
    for round in &mut overview.rounds {
        let is_involved = match round.kind {
            RoundKind::Election => round.owner.is_some_and(|node| rivals.contains(node)),
            _ => is_about_choice,
        };
        if is_involved && round.state == RoundState::Done {
            round.state = RoundState::Stuck(guarantee_name(violation.guarantee));
        }
    }
}

/// The nodes that were elected in the same term, and are still in it.
fn rival_leaders(violation: &Violation, facts: &Facts) -> NodeSet {
    let Datum::Nodes(leaders) = violation.value("leaders") else { return NodeSet::default() };
    let in_term = facts.nodes.iter().filter(|node| node.epoch == violation.number("term"));
    leaders.intersection(in_term.map(|node| node.id).collect())
}
