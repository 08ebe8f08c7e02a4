//! Makes a [`BugDemo`] of a run: finds the step that decides it, and the words about that step.

use super::{BugDemo, DemoSubject, DemoVersion};
use crate::experiments::what_if::deciding_violation;
use crate::explain::pseudocode::Pseudocode;
use crate::explain::step::{Sentence, SentenceLength, Statement, StepDescriber};
use crate::explain::why::CausalHistory;
use crate::model::InjectedBug;
use crate::session::Session;
use crate::sim::history::commands::ScheduledEventStyle;
use crate::sim::history::{History, MomentId};
use crate::tui::lab::panes::verdicts;
use crate::tui::lab::run::LabRun;
use crate::tui::lab::run::trail::bug_demo_trail;

/// A run of the user's that is longer than this keeps the usual picture.
const MAX_STEPS: u64 = 500;

impl BugDemo {
    /// The way to the current step, if that step violates a guarantee.
    pub(crate) fn of_violation(run: &LabRun) -> Option<BugDemo> {
        let last_step = run.session().history().last_step()?;
        let is_failure = !last_step.violations.is_empty() && last_step.number <= MAX_STEPS;
        let is_demo = is_failure && verdicts::check_applicable(run).is_ok();
        is_demo.then(|| BugDemo::failing(run.session(), DemoSubject::default()))
    }

    /// The demo that ends at a session's current step, with the step of its bug.
    pub(super) fn failing(session: &Session, subject: DemoSubject) -> BugDemo {
        let history = session.history();
        let facts = session.facts();
        let violation = match subject.violated_guarantee {
            Some(guarantee) => {
                facts.safety.violations.iter().rfind(|violation| violation.guarantee == guarantee)
            }
            None if subject.failing_run.is_none() => history
                .last_step()
                .and_then(|step| deciding_violation(&step.violations).or(step.violations.last())),
            None => None,
        };

        // If the bug acts in several steps, the demo and its replay without the bug mark the same one.
        let prevented =
            subject.prevention.and_then(|moment| history.step_to(moment)).filter(|step| step.breaks_rule());
        let marked_step = match violation {
            _ if let Some(step) = prevented => Some(step.number),
            Some(violation) => {
                CausalHistory::new(history).bug_action_behind(violation).map(|culprit| culprit.step)
            }
            None => last_step_of_bug(history),
        };
        let guarantee = violation.map(|violation| violation.guarantee);
        BugDemo::new(
            session,
            history.cursor(),
            DemoSubject { bugs: facts.injected_bugs.clone(), violated_guarantee: guarantee, ..subject },
            DemoVersion::WithBugs,
            marked_step,
        )
    }

    pub(super) fn new(
        session: &Session,
        end: MomentId,
        subject: DemoSubject,
        version: DemoVersion,
        decisive_step: Option<u64>,
    ) -> BugDemo {
        let history = session.history();
        let marked = decisive_step.and_then(|step| history.moment_at(history.branch_of(end), step));
        BugDemo {
            run: session.run_name(),
            setup: session.setup().clone(),
            moves: history.commands_for(&history.path(end), ScheduledEventStyle::Explicit),
            end,
            last_step: history.depth(end),
            height: bug_demo_trail(history, end, decisive_step).row_count(history, end),
            decisive_step,
            marked_sentences: marked
                .and_then(|moment| outcome_and_cause(history, moment, &subject.bugs))
                .unwrap_or_default(),
            version,
            subject,
        }
    }
}

/// For a run that has no violation whose causes could be followed.
fn last_step_of_bug(history: &History) -> Option<u64> {
    let mut reader = StepDescriber::new(history);
    let descriptions =
        history.path(history.cursor()).into_iter().filter_map(|moment| reader.describe(moment));
    descriptions
        .filter(|description| description.step.breaks_rule())
        .map(|description| description.step.number)
        .max()
}

/// What a node did in a step, and why. The tag beside these sentences already says if that was a bug.
fn outcome_and_cause(history: &History, moment: MomentId, bugs: &[&InjectedBug]) -> Option<Vec<Sentence>> {
    let description = StepDescriber::new(history).describe(moment)?;
    let harmful =
        description.actions.iter().find(|action| action.is_caused_by_bug && !action.is_bug_harmless);

    // Without the bug, the point is the line that it had changed, even if the step has bigger news.
    let lines = || Pseudocode::of(history.cluster().profile()).lines().map(|(_, line)| line);
    let follows_changed_line = |statement: &&Statement| {
        let mut changed =
            lines().filter(|line| bugs.iter().any(|bug| line.change_by_bug(bug.name).is_some()));
        changed.any(|line| statement.rule.is_some_and(|rule| line.has_rule(rule.name)))
    };
    let restored = std::iter::once(description.main_statement())
        .chain(description.main_actions())
        .find(follows_changed_line);

    let statement = harmful.or(restored).unwrap_or_else(|| description.main_statement());
    let outcome = statement.outcome(SentenceLength::Full).without_remark();
    Some(std::iter::once(outcome).chain(statement.cause()).collect())
}
