//! The phrases that can follow each verb at the current moment, such as `n1>n2 vote` after `deliver`.
//!
//! For a verb that stands for one event at a node, all candidates are listed and the simulator says which of them are
//! possible. Every other verb has a method that lists its phrases.

use super::{Completer, Suggestion};
use crate::catalog::{PROTOCOLS, shown_name};
use crate::explain::why::{NonEvent, StateLocation};
use crate::model::{
    AnyEnvelope, AnyInFlight, InjectedBug, MessageId, NodeFacts, NodeId, NodeNames, NodeSet, PartitionGroups,
    UiText,
};
use crate::session::describe;
use crate::session::show::{VIEWS, displayed_view_name};
use crate::sim::history::MomentId;
use crate::sim::parse::canonical_verb;
use crate::sim::script::{MessageAction, MessageSelector, ScriptCommand};
use std::collections::{BTreeMap, BTreeSet};
use std::iter;

/// How many of the newest moments, requests or log entries are suggested.
const MAX_RECENT: usize = 8;

/// A list of suggestions. It is lazy, so asking whether a verb has any phrase computes only the first.
type Choices<'a> = Box<dyn Iterator<Item = Suggestion> + 'a>;

/// How a suggestion refers to a message.
#[derive(Clone, Copy)]
enum AddressStyle {
    /// By its number: `m12`.
    Number,
    /// By its route, its kind and its position among such messages: `n1>n2 vote #2`.
    Route,
}

/// Numbers the messages that have the same sender, receiver and kind, as the `#2` in an address does.
#[derive(Default)]
struct RouteCounter {
    routes: BTreeMap<(NodeId, NodeId, &'static str), SeenOnRoute>,
}

#[derive(Default)]
struct SeenOnRoute {
    count: u64,
    last: Option<MessageId>,
}

/// Where a message is among those of its route and kind.
struct Position {
    /// Counts from 1.
    nth: u64,
    /// Whether it is a copy of the message before it.
    is_duplicate: bool,
}

impl RouteCounter {
    /// Counts the next message, and returns its position.
    fn count(&mut self, message: &dyn AnyEnvelope) -> Position {
        let seen = self.routes.entry((message.from(), message.to(), message.kind().script_name)).or_default();
        let is_duplicate = seen.last == Some(message.id());
        seen.count += 1;
        seen.last = Some(message.id());
        Position { nth: seen.count, is_duplicate }
    }
}

impl Completer<'_> {
    /// The phrases that can follow a verb. They are not filtered by the `typed` text, which only chooses among the
    /// forms of a phrase: message numbers, for example, are suggested once an `m` has been typed.
    pub(super) fn phrases<'a>(&'a self, verb: &'a str, typed: &str) -> Choices<'a> {
        // This is another name of `cut`, but takes a node instead of a link.
        if verb == "isolate" {
            return Box::new(self.nodes());
        }

        let verb = canonical_verb(verb).unwrap_or_default();
        if let Some(candidates) = self.event_candidates(verb) {
            return Box::new(candidates.filter(move |phrase| self.can_happen(verb, phrase)));
        }
        if let Some(verb) = MessageAction::from_name(verb) {
            let style = if typed.starts_with('m') { AddressStyle::Number } else { AddressStyle::Route };
            return self.messages(verb, style);
        }

        match verb {
            "cluster" => protocols(),
            "given" => Box::new(self.nodes().map(Suggestion::unfinished)),
            "plant" if self.session.history().is_empty() => {
                Box::new(self.nodes().map(Suggestion::unfinished))
            }
            "add" => self.next_node(),
            "fire" => self.timers(),
            "timeouts" => Box::new(self.nodes().map(|node| node.followed_by("=600..900"))),
            "cut" => Box::new(self.links_to_cut().chain(self.partitions())),
            "heal" => Box::new(self.links_to_heal()),
            "restore" => self.backups(),
            "slow" => self.delays(),
            "loss" => loss_rates(),
            "break" => self.bugs_to_inject(),
            "mend" => self.bugs_to_remove(),
            "run" => run_limits(),
            "goto" => self.moments(),
            "switch" => self.branches(),
            "show" if typed.starts_with("why ") => self.why_subjects(),
            "show" if typed.starts_with("why-not ") => self.why_not_questions(),
            "show" => self.views(),
            _ => Box::new(iter::empty()),
        }
    }

    /// Phrases for a verb that applies an event to a node, whether it is possible now or not.
    fn event_candidates(&self, verb: &str) -> Option<Choices<'_>> {
        match verb {
            "crash" | "restart" | "wipe" | "pause" | "resume" | "compact" => Some(Box::new(self.nodes())),
            "promote" | "remove" => Some(Box::new(self.nodes())),
            "members" => Some(self.all_nodes_as_members()),
            "request" | "read" => Some(Box::new(self.nodes().map(Suggestion::unfinished))),
            "force" => Some(self.single_member_configurations()),
            "transfer" => Some(self.transfers()),
            "ballot" => Some(self.next_rounds()),
            "again" => Some(self.retries()),
            _ => None,
        }
    }

    /// Whether the simulator would accept the event that a verb and a phrase stand for.
    fn can_happen(&self, verb: &str, phrase: &Suggestion) -> bool {
        // Any word will do for the argument that the user has yet to type.
        let placeholder = if phrase.needs_more { " x" } else { "" };
        let line = format!("{verb} {}{placeholder}", phrase.text);

        let Ok(Some(command)) = self.session.parse(&line) else { return false };
        let event = match &command {
            ScriptCommand::Members(change) => self.session.membership_request(change).ok(),
            _ => self.session.history().event_of(&command).and_then(Result::ok),
        };
        event.is_some_and(|event| self.session.cluster().check(&event).is_ok())
    }

    /// For `force`: each node as the only member of its cluster.
    fn single_member_configurations(&self) -> Choices<'_> {
        let nodes = self.facts.nodes.iter();
        Box::new(nodes.map(|node| suggest_node(node).followed_by(&format!(" members={}", node.name()))))
    }

    /// For `ballot`: each node with the lowest round that it may use.
    fn next_rounds(&self) -> Choices<'_> {
        Box::new(
            self.facts
                .nodes
                .iter()
                .map(|node| suggest_node(node).followed_by(&format!(" {}", node.epoch + 1))),
        )
    }

    /// For `transfer`: every node to every other one.
    fn transfers(&self) -> Choices<'_> {
        Box::new(self.links().filter_map(|(from, to)| {
            let target = self.facts.node(to)?;
            Some(Suggestion::new(self.route(from, to), about_node(target)))
        }))
    }

    /// For `again`: each of the newest requests without a reply, at each node. Commands number requests from 1.
    fn retries(&self) -> Choices<'_> {
        Box::new(self.nodes().flat_map(|node| {
            let unanswered =
                self.facts.clients.newest_first().filter(|(_, request)| request.reply().is_none());
            unanswered.take(MAX_RECENT).map(move |(number, _)| node.clone().preceded_by(number + 1))
        }))
    }

    fn all_nodes_as_members(&self) -> Choices<'_> {
        let nodes: NodeSet = self.facts.config.node_ids().collect();
        Box::new(iter::once(Suggestion::new(
            self.facts.names.text(&nodes),
            UiText::plain("fact.node.members"),
        )))
    }

    /// The node that `add` would create, unless the cluster has its maximum size.
    fn next_node(&self) -> Choices<'_> {
        let next = NodeId::new(self.facts.config.nodes + 1);
        Box::new(
            next.into_iter()
                .map(|node| Suggestion::new(self.facts.names.of(node), UiText::plain("line.add"))),
        )
    }

    /// Nodes that are down, each with earlier moments whose disk could be restored.
    fn backups(&self) -> Choices<'_> {
        let down = self.facts.nodes.iter().filter(|node| !node.up);
        Box::new(down.flat_map(move |node| {
            self.recent_moments().map(move |moment| self.suggest_moment(moment).preceded_by(node.name()))
        }))
    }

    /// The messages that the verb applies to, oldest first. Duplicates share one suggestion.
    fn messages(&self, verb: MessageAction, style: AddressStyle) -> Choices<'_> {
        let mut counter = RouteCounter::default();
        let candidates = self.facts.messages.iter().filter(move |in_flight| verb.applies_to(in_flight.held));

        Box::new(candidates.filter_map(move |in_flight| {
            let message = &*in_flight.message;
            let from = message.from();
            let to = message.to();

            // A message that is not suggested is counted too, because it still has a position on its route.
            let Position { nth, is_duplicate } = counter.count(message);
            let is_undeliverable = verb == MessageAction::Deliver && !self.facts.can_deliver(from, to);
            if is_duplicate || is_undeliverable {
                return None;
            }

            let address = match style {
                AddressStyle::Number => MessageSelector::Id(message.id()),
                AddressStyle::Route => MessageSelector::Route { from, to, kind: Some(message.kind()), nth },
            };
            Some(Suggestion::new(
                self.facts.names.text(&address),
                about_message(in_flight, &self.facts.names),
            ))
        }))
    }

    fn nodes(&self) -> impl Iterator<Item = Suggestion> {
        self.facts.nodes.iter().map(suggest_node)
    }

    /// The sender and the receiver of every link.
    fn links(&self) -> impl Iterator<Item = (NodeId, NodeId)> {
        let config = &self.session.setup().config;
        config.node_ids().flat_map(move |from| config.others(from).map(move |to| (from, to)))
    }

    /// The armed timers of the nodes that are running.
    fn timers(&self) -> Choices<'_> {
        let running = self.facts.nodes.iter().filter(|node| node.up && !node.paused);
        Box::new(running.flat_map(|node| self.timers_of(node)))
    }

    /// The armed timers of a node. A timer that needs a choice of a node is listed once for each choice.
    fn timers_of(&self, node: &NodeFacts) -> Vec<Suggestion> {
        let mut suggestions = Vec::new();
        for (timer, due) in &node.timers {
            let about = UiText::plain("complete.timer").with("time", *due);
            let suggestion = Suggestion::new(format!("{} {timer}", node.name()), about);

            let choices = self.session.cluster().timeout_choices(timer);
            if choices.is_empty() {
                suggestions.push(suggestion);
                continue;
            }
            for choice in choices.iter() {
                suggestions.push(suggestion.clone().followed_by(&format!(" {}", node.names.of(choice))));
            }
        }
        suggestions
    }

    fn links_to_cut(&self) -> impl Iterator<Item = Suggestion> {
        let intact = self.links().filter(|(from, to)| !self.facts.is_cut(*from, *to));
        intact.map(|(from, to)| self.suggest_link("complete.cut", from, to))
    }

    fn links_to_heal(&self) -> impl Iterator<Item = Suggestion> {
        let cut = self.links().filter(|(from, to)| self.facts.is_cut(*from, *to));
        cut.map(|(from, to)| self.suggest_link("complete.heal", from, to))
    }

    fn suggest_link(&self, key: &'static str, from: NodeId, to: NodeId) -> Suggestion {
        Suggestion::new(self.route(from, to), UiText::plain(key).with("from", from).with("to", to))
    }

    /// A link as a command names it: `n1>n2`.
    fn route(&self, from: NodeId, to: NodeId) -> String {
        self.facts.names.join([from, to], ">")
    }

    /// For `slow`: first the slow links, to end their delay, and then every node and link with an example of a delay.
    fn delays(&self) -> Choices<'_> {
        let slow_links = self.facts.slow_links.iter().map(|((from, to), _)| self.route(*from, *to));
        let restored = slow_links.map(|link| suggest_slow("complete.slow-no-more", link));

        let targets = self.nodes().chain(self.links_to_cut()).chain(self.links_to_heal());
        let delayed = targets.map(|target| suggest_slow("complete.slow", target.text).followed_by(" 200ms"));
        Box::new(restored.chain(delayed))
    }

    /// For each node, the partition that separates it from the others.
    fn partitions(&self) -> Choices<'_> {
        let config = &self.session.setup().config;
        if config.nodes <= 1 {
            return Box::new(iter::empty());
        }

        Box::new(config.node_ids().map(|node| {
            let groups = PartitionGroups(vec![iter::once(node).collect(), config.others(node).collect()]);
            Suggestion::new(
                self.facts.names.text(&groups),
                UiText::plain("complete.alone").with("node", node),
            )
        }))
    }

    fn bugs_to_inject(&self) -> Choices<'_> {
        Box::new(self.facts.profile.bugs().filter(|bug| !self.is_injected(bug)).map(suggest_bug))
    }

    fn bugs_to_remove(&self) -> Choices<'_> {
        Box::new(self.facts.profile.bugs().filter(|bug| self.is_injected(bug)).map(suggest_bug))
    }

    fn is_injected(&self, bug: &'static InjectedBug) -> bool {
        self.facts.injected_bugs.contains(&bug)
    }

    /// The start, the first and last moments of branches, and the most recent moments.
    fn moments(&self) -> Choices<'_> {
        let history = self.session.history();

        let mut moments: BTreeSet<MomentId> = self.recent_moments().collect();
        moments.insert(0);
        moments.extend(history.branches().iter().flat_map(|branch| [branch.fork_point, branch.tip]));
        moments.remove(&history.cursor());
        Box::new(moments.into_iter().map(|moment| self.suggest_moment(moment)))
    }

    /// The last few moments before the current one, newest first.
    fn recent_moments(&self) -> impl Iterator<Item = MomentId> {
        let history = self.session.history();
        let path = iter::successors(Some(history.cursor()), |id| Some(history.moment(*id)?.parent));
        path.skip(1).take(MAX_RECENT)
    }

    fn suggest_moment(&self, id: MomentId) -> Suggestion {
        let about = match self.session.history().moment(id) {
            Some(moment) => UiText::plain("complete.moment")
                .with("line", self.facts.names.text(&moment.command))
                .with("time", moment.time),
            None => UiText::plain("complete.start"),
        };
        Suggestion::new(id.to_string(), about)
    }

    /// The branches whose newest moment is not the current one, and the other runs.
    fn branches(&self) -> Choices<'_> {
        let history = self.session.history();
        let branches = history
            .branches()
            .iter()
            .filter(|branch| history.has_future() || branch.name != history.branch().name)
            .map(|branch| suggest_branch(branch.name.clone(), history.depth(branch.tip)));
        let runs = self
            .session
            .other_runs()
            .map(|(name, _)| Suggestion::new(name, UiText::plain("complete.other-run")));
        Box::new(branches.chain(runs))
    }

    /// What `show why` can explain: nodes, their fields and log entries, violated guarantees, and messages in flight.
    fn why_subjects(&self) -> Choices<'_> {
        let mut subjects: Vec<Suggestion> = self.nodes().collect();

        for field in self.facts.profile.why_fields() {
            for node in &self.facts.nodes {
                let about = StateLocation::Field(node.id, field.whole()).text(Some(node));
                subjects.push(Suggestion::new(format!("{} {}", field.why_name, node.name()), about));
            }
        }
        for node in &self.facts.nodes {
            subjects.extend(self.newest_entries(node));
        }
        for violation in &self.facts.safety.violations {
            let about = UiText::plain(format!("guarantee.{}.name", violation.guarantee));
            subjects.push(Suggestion::new(violation.guarantee, about));
        }

        // Every message in flight can be dropped, so this lists them all.
        let messages = self.messages(MessageAction::Drop, AddressStyle::Route);
        Box::new(subjects.into_iter().chain(messages).map(|subject| subject.preceded_by("why")))
    }

    fn newest_entries(&self, node: &NodeFacts) -> Vec<Suggestion> {
        let Some(log) = self.facts.profile.log_field else { return Vec::new() };
        let last_index = node.read(log.whole()).last_index();

        let mut entries = Vec::new();
        for index in (1..=last_index).rev().take(MAX_RECENT) {
            let about = StateLocation::Field(node.id, log.index(index)).text(Some(node));
            entries.push(Suggestion::new(format!("entry {} {index}", node.name()), about));
        }
        entries
    }

    /// What `show why-not` can explain. Several nodes can raise the same question, which is listed once.
    fn why_not_questions(&self) -> Choices<'_> {
        let questions =
            self.facts.nodes.iter().flat_map(|node| NonEvent::applicable(&self.facts, Some(node.id)));
        let suggestions = questions.map(|question| {
            Suggestion::new(
                format!("why-not {}", self.facts.names.show(&question)),
                question.question_text(&self.facts.names),
            )
        });

        let mut seen = BTreeSet::new();
        Box::new(suggestions.filter(move |suggestion| seen.insert(suggestion.text.clone())))
    }

    /// What `show` can print: its views, each node, and the comparisons with other branches.
    fn views(&self) -> Choices<'_> {
        let suitable = VIEWS.iter().filter(|view| (view.suits)(self.facts.profile)).map(|view| view.name);
        let views = suitable.filter(|view| self.has_content(view)).map(suggest_view);

        let current = &self.session.history().branch().name;
        let other_branches = self.branches().filter(move |branch| branch.text != *current);
        let comparisons = other_branches.map(|branch| branch.preceded_by("compare"));
        Box::new(views.chain(self.nodes()).chain(comparisons))
    }

    fn has_content(&self, view: &str) -> bool {
        match view {
            "members" => self.supports_membership(),
            "twin" => self.session.twin().is_some(),
            "compare" => self.session.history().branches().len() > 1,
            "why-not" => self.why_not_questions().next().is_some(),
            _ => true,
        }
    }
}

fn protocols() -> Choices<'static> {
    Box::new(PROTOCOLS.iter().map(|protocol| {
        let name = protocol.profile.name;
        Suggestion::new(shown_name(name), UiText::plain(format!("protocol.{name}")))
    }))
}

/// The two ways to end `run`: a condition and a duration.
fn run_limits() -> Choices<'static> {
    let until = Suggestion::new("until", UiText::plain("complete.until")).unfinished();
    let duration = Suggestion::new("100ms", UiText::plain("complete.wait"));
    Box::new([until, duration].into_iter())
}

fn loss_rates() -> Choices<'static> {
    let lossy = Suggestion::new("20%", UiText::plain("complete.loss"));
    let reliable = Suggestion::new("0%", UiText::plain("complete.loss-no-more"));
    Box::new([lossy, reliable].into_iter())
}

fn suggest_node(node: &NodeFacts) -> Suggestion {
    Suggestion::new(node.name(), about_node(node))
}

/// Suggests a node or a link for `slow`, with a description that repeats it.
fn suggest_slow(key: &'static str, ends: String) -> Suggestion {
    Suggestion::new(ends.clone(), UiText::plain(key).with("ends", ends))
}

fn suggest_bug(bug: &InjectedBug) -> Suggestion {
    Suggestion::new(bug.name, UiText::plain(format!("bug.{}.about", bug.name)))
}

fn suggest_branch(name: String, last_step: u64) -> Suggestion {
    Suggestion::new(name, UiText::plain("complete.branch").with("moment", last_step))
}

fn suggest_view(name: &'static str) -> Suggestion {
    let suggestion =
        Suggestion::new(displayed_view_name(name), UiText::plain(format!("complete.show-{name}")));
    if name == "why-not" { suggestion.unfinished() } else { suggestion }
}

fn about_message(in_flight: &AnyInFlight, names: &NodeNames) -> UiText {
    let key = if in_flight.held { "complete.held" } else { "complete.message" };
    let contents = describe::message_contents(&*in_flight.message, names);
    UiText::plain(key).with("message", in_flight.message.id().to_string()).with("contents", contents)
}

/// The role of a node, with its term or view if it has one.
fn about_node(node: &NodeFacts) -> UiText {
    let role = node.status.role_key;
    let epoch_name = node.profile.epoch_name();
    if node.status.epoch == 0 || epoch_name.is_empty() {
        return UiText::plain(role);
    }

    UiText::plain("complete.node")
        .with("doing", role)
        .with("epoch", epoch_name)
        .with("number", node.status.epoch)
}
