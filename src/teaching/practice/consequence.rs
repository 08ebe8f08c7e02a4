//! What can follow from a learner's answer, and the example run that shows it.
//!
//! The learner plays one node in a *case*, which is a question with the run up to it. To act out a wrong answer, the
//! node handles its event with a bug that is injected for this one step: [`Event::InjectBug`] enables a bug, and
//! [`Event::FixBug`] disables it. [`wrong_answer`](super::wrong_answer) finds out which consequence the answer has.

use super::case::PracticeCase;
use super::questions::AnswerEffect;
use crate::catalog::Setup;
use crate::diagram::{Animation, Visibility};
use crate::expr::CompiledExpr;
use crate::model::{Diagnostic, Event, InjectedBug, UiText};
use crate::session::Session;
use crate::sim::history::MomentId;

/// The maximum number of events in the animation of a delay.
const MAX_SHOWN_EVENTS: usize = 60;

/// What happens after the learner's answer.
#[derive(Debug)]
pub enum Consequence {
    /// The answer is correct.
    AnswerIsCorrect,
    /// A guarantee is violated.
    Harm(Box<ExampleRun>),
    /// Nothing is violated, but it takes longer.
    Slower(Box<ExampleRun>),
    /// The answer is wrong, but no run shows a consequence: it is harmless this time, or no injected bug acts like it.
    /// [`other_case_with_harm`](super::other_case_with_harm) looks for a case in which the same mistake does harm.
    Harmless(Box<ExampleRun>),
}

impl Consequence {
    /// The example run that shows the consequence, or `None` for a correct answer.
    pub fn example_run(&self) -> Option<&ExampleRun> {
        match self {
            Consequence::AnswerIsCorrect => None,
            Consequence::Harm(example) | Consequence::Slower(example) | Consequence::Harmless(example) => {
                Some(example)
            }
        }
    }
}

/// A run that continues from a case with a wrong answer.
#[derive(Debug)]
pub struct ExampleRun {
    /// The run at its end. It can be played, saved and explained like any other.
    pub session: Session,
    /// The state just before the wrong answer.
    pub before_wrong_answer: MomentId,
    /// The sentences that explain the run. The last one is the most important.
    pub sentences: Vec<UiText>,
}

impl ExampleRun {
    /// The animation of the run from the answer to the end.
    pub fn animation(&self, show: &Visibility) -> Animation {
        let history = self.session.history();
        Animation::between(history, self.before_wrong_answer, history.cursor(), show)
    }

    /// The number of events after the answer.
    pub fn events_after_answer(&self) -> usize {
        let history = self.session.history();
        let since_begin =
            history.path(history.cursor()).into_iter().filter(|id| *id > self.before_wrong_answer);
        let moments = since_begin.filter_map(|id| history.moment(id));

        // Neither the answer itself nor enabling or disabling a bug counts as a step.
        let events =
            moments.filter(|moment| !matches!(moment.event, Event::InjectBug(_) | Event::FixBug(_))).count();
        events.saturating_sub(1)
    }

    /// A run without any events.
    pub(super) fn start(setup: Setup) -> Result<ExampleRun, Diagnostic> {
        Ok(ExampleRun { session: Session::new(setup)?, before_wrong_answer: 0, sentences: Vec::new() })
    }

    /// The run of a case, up to just before the answer.
    pub(super) fn before_answer(case: &PracticeCase) -> ExampleRun {
        let session = case.run_before().copy_until(case.run_before().history().cursor());
        let before_wrong_answer = session.history().cursor();
        ExampleRun { session, before_wrong_answer, sentences: Vec::new() }
    }

    /// Applies an event, and records violated guarantees. Returns `None` if the event is impossible.
    pub(super) fn act(&mut self, event: &Event) -> Option<()> {
        let result = self.session.apply(event, &mut |step| {
            self.sentences.extend(step.violations.iter().map(|violation| violation.text()));
        });
        result.ok()
    }

    pub(super) fn act_all(&mut self, events: &[Event]) -> Option<()> {
        events.iter().try_for_each(|event| self.act(event))
    }

    /// Makes the learner's node act out an answer with this effect. Returns `None` if that is impossible here.
    pub(super) fn answer(&mut self, case: &PracticeCase, effect: AnswerEffect) -> Option<()> {
        let me = case.learner_node();
        let event = case.event().clone();
        match effect {
            AnswerEffect::SameAsCorrect => self.act(&event),
            AnswerEffect::IgnoresEvent => match event {
                Event::Deliver(id) => self.act(&Event::Drop(id)),
                _ => Some(()),
            },
            AnswerEffect::WithBugs(bugs) => self.act_with_bugs(bugs, &[event]),
            AnswerEffect::LosesData(bugs) => {
                self.act(&event)?;
                self.act_with_bugs(bugs, &[Event::Crash(me), Event::Restart(me)])
            }
            AnswerEffect::OnlyDescribed(_) => None,
            AnswerEffect::NotPersisted => {
                let restore_old_disk =
                    self.session.history().restore_event(me, self.before_wrong_answer).ok()?;
                self.act_all(&[event, Event::Crash(me), restore_old_disk, Event::Restart(me)])
            }
        }
    }

    /// Applies events while these bugs are enabled.
    fn act_with_bugs(&mut self, bugs: &[&InjectedBug], events: &[Event]) -> Option<()> {
        self.switch_bugs("break", bugs)?;
        self.act_all(events)?;
        self.switch_bugs("mend", bugs)
    }

    /// Runs the script command `break` or `mend` for each bug.
    fn switch_bugs(&mut self, verb: &str, bugs: &[&InjectedBug]) -> Option<()> {
        for bug in bugs {
            self.session.read(&format!("{verb} {}", bug.name), &mut |_| {}).ok()?;
        }
        Some(())
    }

    /// Continues by the schedule until this time, to show the delay.
    pub(super) fn run_until(&mut self, time: u64) {
        for _ in 0..MAX_SHOWN_EVENTS {
            if self.session.cluster().time() >= time {
                return;
            }
            let has_advanced = self.session.advance(&mut |_| {}).unwrap_or(false);
            if !has_advanced {
                return;
            }
        }
    }

    /// Whether an expression is true in the current state.
    pub(super) fn satisfies(&self, expression: &str) -> bool {
        let setup = self.session.setup();
        let Ok(condition) = CompiledExpr::new(expression, setup.profile(), setup.config.nodes) else {
            return false;
        };
        condition.is_true(&self.session.facts())
    }
}
