//! A failing run as a sequence diagram that marks the change, followed by the state of each node.
//!
//! The change is what the user has done to the protocol: an injected bug, or an external server. The rows are those of
//! an ordinary sequence diagram, except that the step in which the change first makes a difference is marked, and that a
//! server's step is contrasted with what the unchanged node would do.
//!
//! The [`AnnotatedRun`] of a [`FailingRun`] says for each step what a server did, and how that differs from the unchanged
//! node. Each row covers a [`StepRange`]. A *helper invariant* is one that the proof of the unchanged protocol uses, so
//! violating it need not do harm.

use crate::cli::report::{Failure, stdout_columns};
use crate::diagram::sequence::outline::{RowOutline, StepRange};
use crate::diagram::sequence::{Row, RowEvent, Sequence, result};
use crate::experiments::what_if::annotated_run::{self, AnnotatedRun, AnnotatedStep};
use crate::experiments::what_if::{self as engine, Action, FailingRun, is_proof_invariant};
use crate::explain::step::{self, StepDescriber};
use crate::i18n::MessageCatalog;
use crate::model::{Event, NodeFacts, UiText};
use crate::session::Session;
use crate::sim::history::History;
use crate::sim::history::timeline::Timeline;
use crate::util::text_layout::{self, Alignment};

/// How many steps of a failed recovery are drawn, unless the change acts later.
const RECOVERY_STEPS: u64 = 16;
/// How many steps are drawn after the one in which the change acts.
const STEPS_AFTER_CHANGE: u64 = 2;

/// A failing run, ready to print.
pub struct PrintableRun {
    pub diagram: String,
    /// The number of steps of a failed recovery that the diagram leaves out.
    pub hidden_steps: u64,
    /// One line for each node.
    pub final_node_lines: Vec<String>,
}

impl PrintableRun {
    pub fn of(
        finding: &FailingRun,
        ascii: bool,
        catalog: &'static MessageCatalog,
    ) -> Result<PrintableRun, Failure> {
        let run = AnnotatedRun::of(finding)?;
        let session = Session::of_failing_run(finding)?;
        let total = finding.events.len() as u64;
        let shown = steps_to_draw(finding, &run);

        let writer = Writer { finding, run: &run, history: session.history(), catalog };
        let outline = RowOutline::of(&Timeline::of(session.history()), 1..=shown);
        let mut reader = StepDescriber::new(session.history());
        let mut rows = Vec::new();
        for range in writer.ranges(&outline) {
            rows.extend(writer.row(range, &mut reader));
        }

        let lane_names = run.final_nodes.iter().map(|node| node.id.to_string()).collect();
        Ok(PrintableRun {
            diagram: Sequence { lane_names, rows }.wrapped_text(stdout_columns(), ascii, catalog),
            hidden_steps: total - shown,
            final_node_lines: final_state(&run.final_nodes, catalog),
        })
    }
}

/// How many steps of a run are drawn. A run that is stuck ends in a long, futile recovery, of which the start is enough.
fn steps_to_draw(finding: &FailingRun, run: &AnnotatedRun) -> u64 {
    let total = finding.events.len() as u64;
    let engine::Failure::Stuck { events_before_recovery: steps_before_recovery, .. } = finding.failure else {
        return total;
    };

    let to_show_recovery = steps_before_recovery as u64 + RECOVERY_STEPS;
    let to_show_change = run.first_deviating_step.map_or(0, |step| step + STEPS_AFTER_CHANGE);
    to_show_recovery.max(to_show_change).min(total)
}

/// Writes the rows of the diagram.
struct Writer<'a> {
    finding: &'a FailingRun,
    run: &'a AnnotatedRun,
    history: &'a History,
    catalog: &'static MessageCatalog,
}

impl Writer<'_> {
    /// What happens in a step. Steps count from 1.
    fn annotated_step(&self, step: u64) -> &AnnotatedStep {
        &self.run.steps[step as usize - 1]
    }

    fn is_drop(&self, step: u64) -> bool {
        matches!(self.annotated_step(step).step.event, Event::Drop(_))
    }

    /// The steps that each row covers. The outline already folds idle heartbeats into one range.
    fn ranges(&self, outline: &RowOutline) -> Vec<StepRange> {
        let mut ranges: Vec<StepRange> = Vec::new();
        for range in outline.step_ranges() {
            // The step in which the change first acts needs a row of its own, so its range is unfolded.
            let steps = range.first..=range.last;
            if self.run.first_deviating_step.is_some_and(|step| steps.contains(&step)) {
                ranges.extend(steps.map(|step| StepRange { first: step, last: step }));
                continue;
            }

            // Consecutive drops share a row.
            if let Some(previous) = ranges.last_mut()
                && (previous.first..=range.last).all(|step| self.is_drop(step))
            {
                previous.last = range.last;
            } else {
                ranges.push(*range);
            }
        }
        ranges
    }

    /// The ordinary row for a range, with its result rewritten for this report.
    fn row(&self, range: StepRange, reader: &mut StepDescriber<'_>) -> Option<Row> {
        let mut row = Row::of(range, reader, self.catalog)?;

        if range.first == range.last {
            let annotated = self.annotated_step(range.first);
            let result = self.replacement_result(annotated).unwrap_or(row.result);
            row.result = self.with_marks(result, annotated);
        } else if self.is_drop(range.first) {
            let count = range.last - range.first + 1;
            row.event = RowEvent::ClusterWide;
            row.label = self.catalog.fill("what-if.messages", &[("count", count.into())]);
            row.result = self.catalog.get("what-if.dropped").into();
        }
        Some(row)
    }

    /// The result of a step, if the ordinary one would be wrong.
    fn replacement_result(&self, annotated: &AnnotatedStep) -> Option<String> {
        if let Some(actions) = &annotated.actions {
            return Some(self.describe_server_step(annotated, actions));
        }
        if annotated.step.violations.is_empty() {
            return None;
        }

        // The ordinary result reports any violated guarantee of the unchanged protocol, but a changed protocol need
        // not keep them all. `with_marks` adds those that matter.
        let moment = Timeline::of(self.history).moment_id(annotated.step.number)?;
        let mut description = StepDescriber::new(self.history).describe(moment)?;
        description.step.violations.clear();
        let plain_catalog = self.catalog.language.with_detail(false).catalog();
        let voters = self.finding.setup.config.acceptors().len() as u8;
        Some(result::step_result_text(&description, voters, step::SentenceLength::Brief, plain_catalog))
    }

    /// What a server did in a step, and then how the unchanged node differs.
    fn describe_server_step(&self, annotated: &AnnotatedStep, actions: &[Action]) -> String {
        let mentioned = actions_to_mention(annotated, actions);
        let key = match annotated.step.event {
            Event::Crash(_) if mentioned.is_empty() => "what-if.crashes",
            Event::Crash(_) => "what-if.crashes-and",
            Event::Restart(_) if mentioned.is_empty() => "what-if.restarts",
            Event::Restart(_) => "what-if.restarts-and",
            _ if mentioned.is_empty() => "what-if.does-nothing",
            _ => "what-if.does",
        };
        let phrase = self.join_actions(&mentioned, VerbForm::Present);
        let sentence = UiText::plain(key).with("node", annotated.step.node).with("actions", phrase);
        let text = self.catalog.format(&sentence);

        if annotated.difference.is_empty() { text } else { self.with_contrast(text, annotated, &mentioned) }
    }

    /// Adds a clause such as "the unchanged node would not grant the vote" to a text about the `mentioned` actions.
    fn with_contrast(&self, text: String, annotated: &AnnotatedStep, mentioned: &[Action]) -> String {
        let only_server = &annotated.difference.extra_actions;
        let only_unchanged = &annotated.difference.omitted_actions;
        let is_crash = matches!(annotated.step.event, Event::Crash(_));
        // If the text names exactly the server's extra actions, the clause need not repeat them.
        let text_names_extras = only_server == mentioned;

        let (key, contrasted) = if is_crash && text_names_extras {
            // The server has lost something in the crash.
            ("what-if.would-keep", only_server)
        } else if only_unchanged.is_empty() && text_names_extras {
            // All that the text names is the server's own doing.
            ("what-if.would-do-nothing", only_server)
        } else if only_unchanged.is_empty() {
            // The server does what the unchanged node does, and more.
            ("what-if.would-not", only_server)
        } else if only_server.is_empty() && !mentioned.is_empty() {
            // The server does only a part of what the unchanged node does.
            ("what-if.would-also", only_unchanged)
        } else {
            // The server does something else, or nothing.
            ("what-if.would", only_unchanged)
        };

        let phrase = self.join_actions(contrasted, VerbForm::Infinitive);
        self.catalog.fill(key, &[("text", text.into()), ("actions", phrase.into())])
    }

    /// Joins actions to one phrase, with a conjunction before the last.
    fn join_actions(&self, actions: &[Action], form: VerbForm) -> String {
        let mut text = String::new();
        for (index, action) in actions.iter().enumerate() {
            let next = self.catalog.format(&action.text.clone().with("form", form as u64));
            if index == 0 {
                text = next;
                continue;
            }

            let key = if index + 1 == actions.len() { "what-if.last-action" } else { "what-if.next-action" };
            text = self.catalog.fill(key, &[("text", text.into()), ("next", next.into())]);
        }
        text
    }

    /// Marks a result if its step violates a helper invariant, is the first that the change affects, or ends the run
    /// with a violation.
    fn with_marks(&self, mut text: String, annotated: &AnnotatedStep) -> String {
        let catalog = self.catalog;
        for violation in &annotated.step.violations {
            if is_proof_invariant(violation.guarantee) {
                let name = UiText::plain(format!("guarantee.{}.name", violation.guarantee));
                text = catalog.fill("what-if.with-note", &[("text", text.into()), ("name", name.into())]);
            }
        }

        if self.run.first_deviating_step == Some(annotated.step.number) {
            text = catalog.fill("what-if.change", &[("text", text.into())]);
        }

        let is_last = annotated.step.number == self.run.steps.len() as u64;
        if is_last && let Some(name) = self.finding.failure.name() {
            text = catalog.fill("what-if.violation", &[("name", name.into()), ("text", text.into())]);
        }
        text
    }
}

/// The most important actions of a step, and those that the unchanged node would not take. In a crash, all of them.
fn actions_to_mention(annotated: &AnnotatedStep, actions: &[Action]) -> Vec<Action> {
    let mut mentioned = actions.to_vec();
    if !matches!(annotated.step.event, Event::Crash(_)) {
        let heaviest = actions.iter().map(|action| action.weight).max();
        mentioned.retain(|action| {
            Some(action.weight) == heaviest || annotated.difference.extra_actions.contains(action)
        });
    }
    mentioned
}

/// The form of a verb, as the number with which the catalog selects it.
#[derive(Clone, Copy)]
enum VerbForm {
    Present = 1,
    Infinitive = 2,
}

/// A line for each node, with its role and what it has stored.
fn final_state(nodes: &[NodeFacts], catalog: &MessageCatalog) -> Vec<String> {
    let rows = nodes.iter().map(|node| {
        let role = format!("{} {}", node.id, catalog.get(node.status.role_key));
        vec![role, catalog.format(&annotated_run::describe_stored_state(node))]
    });
    text_layout::table(&rows.collect::<Vec<_>>(), Alignment::Left)
}
