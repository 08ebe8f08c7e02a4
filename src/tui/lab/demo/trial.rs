//! A [`BugTrial`] lets the user cause the failure of a featured bug with their own moves.

use super::featured::FeaturedBug;
use crate::catalog::Setup;
use crate::model::{Event, Facts, InjectedBug, UiText};
use crate::session::{CommandError, situations};
use crate::tui::action::{LabCommand, MenuKind};
use crate::tui::home::DEFAULT_LAB_SEED;
use crate::tui::lab::{Lab, Notice};

/// A run that begins like the demo of a featured bug, but has none of its moves.
#[derive(Debug)]
pub(crate) struct BugTrial {
    pub setup: Setup,
    goal: Goal,
    /// The events of the demo.
    pub demo_events: Vec<Event>,
}

impl BugTrial {
    pub(super) fn of(featured: FeaturedBug) -> Result<BugTrial, CommandError> {
        let (demo, subject) = featured.run()?;
        let history = demo.history();
        let events = history.moments_to(history.cursor()).map(|moment| moment.event.clone());

        let goal = match subject.violated_guarantee {
            Some(guarantee) => Goal::Violation(guarantee),
            None => Goal::NoLeaderBefore { term: lowest_term(&demo.facts()) },
        };

        // Its own seed tells the trial from the demo, which may replace it while it has no steps.
        let mut setup = demo.setup().clone();
        setup.config.seed = DEFAULT_LAB_SEED;
        Ok(BugTrial { setup, goal, demo_events: events.collect() })
    }

    /// What to cause, until it has happened.
    pub fn open_goal(&self, facts: &Facts) -> Option<UiText> {
        (!self.goal.is_reached(facts)).then(|| self.goal.text())
    }
}

/// The harm that a demo shows.
#[derive(Clone, Copy, Debug)]
enum Goal {
    /// This guarantee is violated.
    Violation(&'static str),
    /// All nodes reach this term, and no earlier one has had a leader. A bug in a timer violates no guarantee.
    NoLeaderBefore { term: u64 },
}

impl Goal {
    fn is_reached(self, facts: &Facts) -> bool {
        match self {
            Goal::Violation(guarantee) => {
                facts.safety.violations.iter().any(|violation| violation.guarantee == guarantee)
            }
            Goal::NoLeaderBefore { term } => {
                let mut leaderships = facts.clients.availability.leaderships();
                lowest_term(facts) >= term && leaderships.all(|lead| lead.term >= term)
            }
        }
    }

    fn text(self) -> UiText {
        match self {
            Goal::Violation(guarantee) => UiText::plain("failure.goal")
                .with("kind", UiText::plain(format!("guarantee.{guarantee}.plain"))),
            Goal::NoLeaderBefore { term } => UiText::plain("failure.goal-no-leader").with("term", term),
        }
    }
}

fn lowest_term(facts: &Facts) -> u64 {
    facts.nodes.iter().map(|node| node.epoch).min().unwrap_or(0)
}

impl Lab {
    /// Whether a bug is tried on the cluster of its demo, because the user has no run of their own to inject it into.
    /// A trial that they have played is their own for its bug.
    pub(super) fn tries_afresh(&self, bug: &InjectedBug) -> bool {
        let setup = self.run.session().setup();
        let is_bug_of_trial = self.run.has_played_bug_trial() && setup.injected_bugs.contains(&bug);
        let has_own_steps = self.run.has_step_by_user() && !self.run.is_in_bug_demo();
        let is_own_run = is_bug_of_trial || (setup.injected_bugs.is_empty() && has_own_steps);
        self.is_opened_for_bug_demos() && !is_own_run
    }

    pub(super) fn open_trial(&mut self, featured: FeaturedBug) {
        let leaves_played_trial = self.run.has_played_bug_trial();
        if let Err(stop) = self.begin_trial(featured) {
            self.refuse(stop);
        } else if leaves_played_trial {
            self.notice = Some(Notice::Hint("failure.new-trial".into()));
        }
    }

    fn begin_trial(&mut self, featured: FeaturedBug) -> Result<(), CommandError> {
        let mut trial = BugTrial::of(featured)?;
        let situation = situations::of_timer_bug(featured.bug);
        if let Some(situation) = situation {
            self.open_situation(situation);
        }

        self.change_run(|editor| {
            if situation.is_none() {
                editor.begin_run(trial.setup.clone())?;
            }

            trial.setup = editor.session().setup().clone();
            editor.set_bug_trial(trial);
            Ok(())
        })
    }

    /// Undoes the last key. If that leaves a bug for the run that *Break a rule* has prepared, which the user has never
    /// played, the list of bugs opens again.
    pub(crate) fn undo_or_list_bugs(&mut self) {
        let bugs =
            self.run.bug_demo().map_or(&self.run.session().setup().injected_bugs, |demo| &demo.subject.bugs);
        let bug = bugs.first().copied();
        let left = self.run.step_id();
        self.undo();
        self.run.note_undo_from(left);

        let has_left_bug = bug.is_some()
            && self.run.session().setup().injected_bugs.is_empty()
            && !self.run.is_in_bug_demo();
        if has_left_bug && self.is_opened_for_bug_demos() && !self.run.has_step_by_user() {
            self.notice = None;
            self.last_left_bug = bug;
            self.commands.pending_action = Some(LabCommand::Menu(MenuKind::FeaturedBugs));
        }
    }
}
