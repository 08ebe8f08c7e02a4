//! Describes what a step did. Every view takes its text from here, so that all views agree.
//!
//! A [`StepDescription`] lists what happened in a step as [`Statement`]s, each with its outcome, its cause and its
//! [`Weight`]. The history, the sequence diagram, `synod play` and exported pages render those. An [`Explanation`]
//! picks at most three sentences from the descriptions of a step or a phase, and `answer` words a statement as the
//! answer to a question.
//!
//! A *wording* is the group of catalog entries about a rule or an event; see [`crate::i18n`]. A rule's usual wording is
//! general enough to be true whenever a node applies the rule, even after the node has lost its disk. Each protocol has
//! a [`Narrator`], which weighs the rules and replaces general wordings with the case at hand. For facts that the step
//! does not show, such as a vote that was forgotten, the narrator looks at the step's [`StepContext`].

use crate::catalog;
use crate::explain::pseudocode::CheckChangedByBug;
use crate::i18n::MessageCatalog;
use crate::model::{Clients, Command, Event, Field, NodeId, NodeSet, Request, RequestStatus, Rule, UiText};
use crate::protocol::classify::{is_denied_vote, is_rejection};
use crate::sim::history::History;
use crate::sim::{Simulation, Step};
use narrator::Narrator;

mod answer;
mod context;
pub(crate) mod event;
mod explanation;
mod idle;
mod narrator;
mod order;
mod rank;
pub(super) mod sentence;
mod statement;

pub(crate) use context::{StepContext, StepDescriber, has_bug_acted};
pub(crate) use explanation::Explanation;
pub(crate) use idle::{acknowledges_heartbeat, answers_heartbeat, belongs_to_heartbeat, is_idle_heartbeat};
pub(crate) use rank::{Impact, Rank, is_refusal};
pub(crate) use sentence::Sentence;
pub(crate) use statement::{SentenceLength, Statement, Weight};

/// The number of requests that are searched for the client of a reply.
const RECENT_REQUESTS: usize = 64;

/// What happened in one step.
#[derive(Clone, Debug)]
pub(crate) struct StepDescription {
    pub step: Step,
    pub impact: Impact,
    /// The event itself.
    pub event: Statement,
    /// What the node did, in order.
    pub actions: Vec<Statement>,
    /// In Paxos, the number of acceptors that the proposal has, if this step added one.
    pub acceptor_count: Option<usize>,
    /// The value that this step made chosen. No rule says so, because the last acceptor does not know it.
    pub newly_chosen: Option<NewlyChosenValue>,
    /// The commands that were acknowledged to clients, unless an action already says so.
    pub acknowledged_commands: Vec<Command>,
    /// The name of the violation, if a read has returned a value that no order of the requests explains.
    pub wrong_read: Option<UiText>,
    /// Whether an action already names all messages that were sent, and their receivers.
    names_sent_messages: bool,
}

/// A value that a majority has just accepted.
#[derive(Clone, Debug)]
pub(crate) struct NewlyChosenValue {
    pub statement: Statement,
    /// Whether any node has decided on it.
    pub is_learned: bool,
}

impl StepDescription {
    /// The description of a step of a run. A [`StepDescriber`] provides the context of any step in a history.
    pub fn of(context: &StepContext<'_>) -> StepDescription {
        let mut description = StepDescription::of_step_alone(context.step);
        (Narrator::of(context.cluster_after.profile()).add_context)(&mut description, context);
        description.replace_changed_checks(context);
        event::explain_restart(&mut description, context);
        event::explain_heal(&mut description, context);
        event::explain_loss(&mut description, context);
        description.omit_replies_to_gone_clients(context.cluster_after.clients());
        description.wrong_read = wrong_read(context.step, context.cluster_after.clients());
        description
    }

    /// The description of a step that has been tried on a copy of the present cluster, which is now `after`.
    pub fn of_preview(history: &History, step: &Step, after: &dyn Simulation) -> StepDescription {
        let safety_before = history.cluster().safety();
        StepDescription::of(&StepContext {
            history,
            moment_before: history.cursor(),
            step,
            safety_before,
            cluster_after: after,
        })
    }

    /// The description as far as the step alone shows it. Its causes may cite a check that a bug has removed, so it is
    /// only for the public functions that are not given the run.
    pub fn of_step_alone(step: &Step) -> StepDescription {
        let mut description = StepDescription {
            step: step.clone(),
            impact: Impact::of(step),
            event: event::statement(step),
            actions: Vec::new(),
            acceptor_count: None,
            newly_chosen: None,
            acknowledged_commands: step.acknowledged.iter().map(|(command, _)| command.clone()).collect(),
            wrong_read: None,
            names_sent_messages: false,
        };
        let Some((before, after)) = &step.before_and_after else { return description };
        let narrator = Narrator::of(after.profile);

        for reason in &step.reasons {
            let mut action = Statement::of_reason(reason, after.profile.name, narrator.weight(reason.rule));
            if is_redundant(reason.rule, step) && !action.is_caused_by_bug {
                action.is_minor = true;
            }
            description.actions.push(action);
        }
        (narrator.refine_wording)(&mut description);

        // A recorded node may change without giving a reason.
        if step.reasons.is_empty() && before.up && after.up {
            description.actions =
                catalog::headlines(before, after).into_iter().map(Statement::of_change).collect();
        }
        description
    }

    /// Replaces each cause that cites a check which an injected bug has changed, unless a bug has acted in the step.
    fn replace_changed_checks(&mut self, context: &StepContext<'_>) {
        if self.step.breaks_rule() {
            return;
        }

        for action in &mut self.actions {
            let Some(rule) = action.rule else { continue };
            let Some(check) = CheckChangedByBug::of_rule_in_step(
                rule,
                context.step,
                context.history,
                context.moment_before,
                || context.cluster_after.facts_without_messages(),
            ) else {
                continue;
            };
            action.set("name", check.bug_name());
            match check {
                CheckChangedByBug::Skipped(_) => action.set_cause("account.check-skipped"),
                CheckChangedByBug::CountsStaleReply(_, sender) => {
                    action.set("sender", sender).set_cause("account.miscounted")
                }
            };
        }
    }

    /// The names of the guarantees that the step violates, and of linearizability if a read violates that.
    pub fn violated_names(&self) -> Vec<UiText> {
        self.step.violations.iter().map(event::guarantee_name_key).chain(self.wrong_read.clone()).collect()
    }

    /// The actions that are worth a clause of their own.
    pub fn main_actions(&self) -> impl Iterator<Item = &Statement> {
        self.actions.iter().filter(|action| !action.is_minor)
    }

    /// The actions, after the event if they do not imply it.
    pub fn statements(&self) -> Vec<&Statement> {
        let mut statements: Vec<&Statement> = self.main_actions().collect();
        if statements.is_empty() || matches!(self.step.event, Event::Crash(_)) {
            statements.insert(0, &self.event);
        }
        statements
    }

    /// The statement that matters most, and the earliest of those that matter equally.
    pub fn main_statement(&self) -> &Statement {
        // `max_by_key` returns the last among equals.
        let latest_first = self.statements().into_iter().rev();
        latest_first.max_by_key(|statement| statement.weight).unwrap_or(&self.event)
    }

    /// What the step did, in one sentence.
    pub fn summary(&self, catalog: &MessageCatalog) -> String {
        self.summary_sentence().render(catalog)
    }

    /// The [summary](Self::summary) before it is translated.
    pub fn summary_sentence(&self) -> Sentence {
        let main = self.main_statement();
        let mut outcome = main.outcome(SentenceLength::Brief);
        if self.has_reply_to(main) && outcome.can_take_addition() {
            outcome.mention_reply();
        }
        outcome
    }

    /// Whether the step answers a client with the result of this statement.
    fn has_reply_to(&self, statement: &Statement) -> bool {
        // A slot that closes a gap also lets the clients of later slots be answered, which does not count.
        if statement.optional("slot").is_truthy() {
            self.acknowledged_commands.iter().any(|command| *statement.optional("value") == command.into())
        } else {
            !self.acknowledged_commands.is_empty()
        }
    }

    /// Every change that the step made, or else its summary.
    #[cfg(feature = "screen")]
    pub fn describe_changes(&self, catalog: &MessageCatalog) -> String {
        let mut statements = self.statements();
        statements.retain(|statement| statement.weight >= Weight::Change);
        if statements.len() < 2 {
            return self.summary(catalog);
        }
        catalog.join_sentences(
            statements.iter().map(|statement| statement.outcome(SentenceLength::Short).render(catalog)),
        )
    }

    /// The event with its message. A restart is left out if one of the actions already reports it.
    pub fn event_in_full(&self, catalog: &MessageCatalog) -> Option<String> {
        let is_reported = matches!(self.step.event, Event::Restart(_))
            && self.actions.iter().any(|action| !action.is_caused_by_bug);
        if is_reported { None } else { Some(event::describe(&self.step, catalog)) }
    }

    /// The lines that the step adds to the history: its changes, its replies to clients, and its violations.
    pub fn history_lines(&self) -> Vec<Sentence> {
        let mut statements = self.statements();
        statements.retain(|statement| statement.weight >= Weight::Change);
        let mut lines: Vec<Sentence> =
            statements.iter().map(|statement| statement.outcome(SentenceLength::Short)).collect();

        // A request has a line of its own unless the node's first action names its command.
        if event::is_request(&self.step.event) && !self.actions.is_empty() {
            let is_named =
                lines.first().is_some_and(|line| line.names_command(self.event.optional("command")));
            if !is_named {
                lines.insert(0, self.event.outcome(SentenceLength::Short));
            }
        }

        self.add_replies(&mut lines);
        for violation in &self.step.violations {
            let text =
                UiText::plain("account.violates.short").with("kind", event::guarantee_name_key(violation));
            lines.push(Sentence::clause_of(text, Weight::Bug));
        }
        lines
    }

    /// The step's most important outcome in its short form. It does not mention a bug or a violation.
    pub fn short_outcome(&self) -> Sentence {
        if let Some(chosen) = self.newly_chosen.as_ref().filter(|_| !self.step.breaks_rule()) {
            return chosen.statement.outcome(SentenceLength::Short);
        }

        let mut lines = self.history_lines();
        lines.truncate(lines.len() - self.step.violations.len());
        // What a node has achieved says more than the reply that follows from it.
        let weightiest = lines.iter().map(|line| line.weight).max();
        let mut candidates = lines.into_iter().filter(|line| Some(line.weight) == weightiest);
        let line =
            if weightiest >= Some(Weight::Success) { candidates.next() } else { candidates.next_back() };

        let mut result = line.unwrap_or_else(|| self.main_statement().outcome(SentenceLength::Short));
        result.remove_bug_remark();
        result
    }

    /// Other true sentences, by which a result about several nodes can include this step's node. The first two say the
    /// main statement: in its short form, and with less detail.
    pub fn alternative_outcomes(&self) -> Vec<Sentence> {
        let main = self.main_statement();
        let general = main.part("general").unwrap_or_else(|| main.outcome(SentenceLength::Full));
        let short_forms = self.main_actions().map(|action| action.outcome(SentenceLength::Short));
        [main.outcome(SentenceLength::Short), general]
            .into_iter()
            .chain(short_forms)
            .map(Sentence::without_remark)
            .collect()
    }

    /// If the node ignores a denied vote, the sentence that it shares with the denials that came in time.
    pub(crate) fn outcome_as_late_denial(&self) -> Option<Sentence> {
        let denial = self.step.message.as_deref().filter(|message| is_denied_vote(*message))?;
        if self.short_outcome().weight != Weight::Ignored {
            return None;
        }
        let text = UiText::plain("rule.raft.vote-denied.short").with("node", denial.to());
        Some(Sentence::clause_of(text.with("from", denial.from()), Weight::Ignored))
    }

    /// Adds the replies to the lines of the history. A single one joins the last line if that names its command.
    fn add_replies(&self, lines: &mut Vec<Sentence>) {
        if let ([command], Some(last)) = (&self.acknowledged_commands[..], lines.last_mut())
            && last.can_take_addition()
            && last.names_command(&command.into())
        {
            last.mention_reply_briefly();
            return;
        }

        let reply_key =
            if self.decides_one_value() { "account.replies.chosen" } else { "account.replies.short" };
        for command in &self.acknowledged_commands {
            let text = UiText::plain(reply_key).with("command", command);
            lines.push(Sentence::clause_of(text.with("node", self.step.node), Weight::Success));
        }
    }

    /// Whether the protocol is single-decree Paxos. There, a reply names the chosen value, which need not be the
    /// client's.
    fn decides_one_value(&self) -> bool {
        self.step.before_and_after.as_ref().is_some_and(|(_, after)| after.profile.liveness.is_single_decree)
    }

    /// Leaves out the replies that no client received, because it had given up. `clients` may be of any later step.
    pub fn omit_replies_to_gone_clients(&mut self, clients: &Clients) {
        // The one decided value is the reply to any request, whatever it asked for.
        let answers_any = self.decides_one_value();
        let step = &self.step;
        self.acknowledged_commands.retain(|command| {
            !is_unheard(|request| answers_any || request.command == *command, step, clients)
        });
    }

    /// The sentences of every action, also of the minor ones, with the rule that each follows.
    pub fn sentences_with_rules(&self, catalog: &MessageCatalog) -> Vec<(String, Option<&'static Rule>)> {
        let chosen = self.newly_chosen.as_ref().map(|chosen| &chosen.statement);

        let mut paragraphs = Vec::new();
        for statement in self.actions.iter().chain(chosen) {
            let text = catalog.join_sentences(statement.sentences(catalog).into_iter());
            paragraphs.push((text, statement.rule));
        }
        paragraphs
    }

    /// The event and every action, without the sources of the rules.
    pub fn paragraph(&self, catalog: &MessageCatalog) -> String {
        let actions = self.sentences_with_rules(catalog).into_iter().map(|(text, _)| text);
        catalog.join_sentences(self.event_in_full(catalog).into_iter().chain(actions))
    }

    /// The messages that the node sent, unless an action names them.
    pub fn describe_sent_messages(&self, catalog: &MessageCatalog) -> Option<String> {
        if self.names_sent_messages { None } else { event::describe_sent_messages(&self.step, catalog) }
    }

    /// The Paxos acceptor whose promise has just reported another value than was proposed, too late to count.
    #[cfg(feature = "screen")]
    pub fn late_promise_sender(&self) -> Option<NodeId> {
        self.actions
            .iter()
            .find(|action| narrator::is_about_late_promise(action))?
            .nodes("from")
            .iter()
            .next()
    }

    /// Whether a rule of the step's protocol is one that sets this field.
    pub fn rule_sets_field(&self, rule: &Rule, field: &Field) -> bool {
        self.step
            .before_and_after
            .as_ref()
            .is_some_and(|(_, after)| Narrator::of(after.profile).rule_sets_field(rule, field))
    }

    /// Whether a learner is unlikely to expect a rule of the step's protocol.
    pub fn is_surprise(&self, rule: &Rule) -> bool {
        self.step
            .before_and_after
            .as_ref()
            .is_some_and(|(_, after)| Narrator::of(after.profile).is_surprise(rule))
    }

    /// Whether the node correctly applied this rule.
    fn follows(&self, rule: &Rule) -> bool {
        self.actions.iter().any(|action| action.follows(rule))
    }

    /// The action in which the node correctly applied this rule, unless the node has named a special case of it.
    fn action_mut(&mut self, rule: &Rule) -> Option<&mut Statement> {
        self.actions.iter_mut().find(|action| action.has_usual_wording(rule))
    }

    /// Like [`StepDescription::action_mut`], if the step has sent no message, as in a cluster of one.
    fn silent_action_mut(&mut self, rule: &Rule) -> Option<&mut Statement> {
        if self.step.sent.is_empty() { self.action_mut(rule) } else { None }
    }

    /// Rewords the heartbeat of a leader that has nobody to send it to.
    fn refine_unsent_heartbeat(&mut self, rule: &Rule) {
        if let Some(heartbeat) = self.silent_action_mut(rule) {
            heartbeat.set_outcome("account.no-heartbeat.outcome").omit_details();
        }
    }

    /// Changes the weight of each action that follows one of these rules.
    fn set_weight(&mut self, rules: &[&Rule], weight: Weight) {
        for action in self.actions.iter_mut().filter(|action| action.follows_any(rules)) {
            action.weight = weight;
        }
    }

    /// Marks the actions that follow these rules as minor, so that only the full description mentions them.
    fn mark_minor(&mut self, rules: &[&Rule]) {
        for action in self.actions.iter_mut().filter(|action| action.follows_any(rules)) {
            action.is_minor = true;
        }
    }

    /// The node's state before and after the step, as its protocol's own type.
    fn states<P: 'static>(step: &Step) -> Option<(&P, &P)> {
        step.before_and_after.as_ref().map(|(before, after)| (before.state_as(), after.state_as()))
    }
}

/// The weight of the most important rule of a step. Unlike a description, it takes no wording, so it suits a whole run.
pub(crate) fn weight_of_rules(step: &Step) -> Weight {
    let Some((before, after)) = &step.before_and_after else { return Weight::Ignored };
    let narrator = Narrator::of(after.profile);
    let weightiest = step.reasons.iter().map(|reason| narrator.weight(reason.rule)).max();

    // A recorded node may change without giving a reason.
    weightiest.unwrap_or_else(|| if before.has_same_state(after) { Weight::Ignored } else { Weight::Change })
}

/// Whether a learner would notice a step, whatever its event was.
pub(crate) fn is_noticeable(step: &Step) -> bool {
    let is_delivered = matches!(step.event, Event::Deliver(_));
    let receives_rejection = is_delivered && step.message.as_deref().is_some_and(is_rejection);

    // Bookkeeping counts only if it has changed the node's state.
    let has_changed =
        step.before_and_after.as_ref().is_some_and(|(before, after)| !before.has_same_state(after));
    let min_weight = if has_changed { Weight::Bookkeeping } else { Weight::Change };

    !step.is_correct()
        || !step.acknowledged.is_empty()
        || receives_rejection
        || StepDescription::of_step_alone(step).main_actions().any(|action| action.weight >= min_weight)
}

/// Whether the client of such a request had given up on the node that replies to it in this step.
fn is_unheard(is_answered: impl Fn(&Request) -> bool, step: &Step, clients: &Clients) -> bool {
    let mut has_given_up = false;
    for (_, request) in clients.newest_first().take(RECENT_REQUESTS) {
        if Some(request.node) != step.node || !is_answered(request) {
            continue;
        }
        match &request.status {
            RequestStatus::Acknowledged(reply) if reply.received_at.step == step.number => return false,
            RequestStatus::Unknown => has_given_up = true,
            _ => {}
        }
    }
    has_given_up
}

/// The nodes of a set that pass a test.
fn nodes_where(nodes: NodeSet, test: impl Fn(NodeId) -> bool) -> NodeSet {
    nodes.iter().filter(|node| test(*node)).collect()
}

/// Whether the step has also applied another rule whose wording makes this rule's redundant.
pub(crate) fn is_redundant(rule: &Rule, step: &Step) -> bool {
    step.reasons.iter().any(|reason| reason.rule.is_among(rule.redundant_beside))
}

/// Names the violation, if a step has answered a read with a value that is not linearizable.
fn wrong_read(step: &Step, clients: &Clients) -> Option<UiText> {
    clients.violation?;
    let mut recent = clients.newest_first().take(RECENT_REQUESTS).map(|(_, request)| request);
    let is_answered_now =
        |request: &Request| request.reply().is_some_and(|reply| reply.received_at.step == step.number);
    let read = recent.find(|request| is_answered_now(request) && !request.passed_check)?;

    // A read also fails its check if that runs out of its budget.
    match read.is_stale_read {
        true => Some("sequence.stale-read".into()),
        false => (!clients.is_inconclusive).then(|| "sequence.linearizability".into()),
    }
}
