//! A [`Trial`] lets the user cause the failure of a featured bug with their own moves.

use super::featured::FeaturedBug;
use crate::catalog::Setup;
use crate::model::{Event, UiText};
use crate::session::{CommandError, situations};
use crate::tui::action::{LabCommand, MenuKind};
use crate::tui::home::SEED;
use crate::tui::lab::Lab;

/// A run that begins like the story of a featured bug, but has none of its moves.
#[derive(Debug)]
pub(crate) struct Trial {
    setup: Setup,
    /// The guarantee that the story violates.
    guarantee: Option<&'static str>,
    /// The events of the story.
    pub events: Vec<Event>,
}

impl Lab {
    /// The trial that the current run is, until the user fixes its bug or adds another.
    pub(crate) fn trial(&self) -> Option<&Trial> {
        let trial = self.stories.trials.iter().find(|trial| trial.setup == *self.session.setup())?;
        (trial.setup.injected_bugs == self.facts.injected_bugs).then_some(trial)
    }

    /// What to cause in a trial, until it has happened.
    pub(crate) fn trial_goal(&self) -> Option<UiText> {
        let guarantee = self.trial()?.guarantee?;
        let is_reached =
            self.facts.safety.violations.iter().any(|violation| violation.guarantee == guarantee);
        (!is_reached)
            .then(|| UiText::plain("failure.goal").with("kind", format!("guarantee.{guarantee}.plain")))
    }

    /// Whether a bug is tried on the cluster of its story, because the user has no run of their own to inject it into.
    pub(super) fn tries_bugs_afresh(&self) -> bool {
        let began_with_bug = !self.session.setup().injected_bugs.is_empty();
        self.is_for_watching() && (began_with_bug || !self.has_users_step())
    }

    pub(super) fn open_trial(&mut self, featured: FeaturedBug) {
        if let Some(situation) = situations::of_timer_bug(featured.bug) {
            return self.open_situation(situation);
        }

        let begun = self.begin_trial(featured);
        self.refresh();
        if let Err(stop) = begun {
            self.refuse(stop);
        }
    }

    fn begin_trial(&mut self, featured: FeaturedBug) -> Result<(), CommandError> {
        let (story, subject) = featured.run()?;
        let history = story.history();
        let events = history.moments_to(history.cursor()).map(|moment| moment.event.clone());

        // Its own seed tells the trial from the story, which may replace it while it has no steps.
        let mut setup = story.setup().clone();
        setup.config.seed = SEED;
        self.begin_run(setup)?;

        let setup = self.session.setup().clone();
        self.stories.trials.retain(|earlier| earlier.setup != setup);
        self.stories.trials.push(Trial { setup, guarantee: subject.guarantee, events: events.collect() });
        Ok(())
    }

    /// Undoes the last key. If that leaves a bug for the run that *Break a rule* has prepared, which the user has never
    /// played, the list of bugs opens again.
    pub(crate) fn undo_or_list_bugs(&mut self) {
        let bugs = self.story().map_or(&self.session.setup().injected_bugs, |story| &story.subject.bugs);
        let bug = bugs.first().copied();
        self.undo();

        let has_left_bug =
            bug.is_some() && self.session.setup().injected_bugs.is_empty() && !self.is_watching();
        if has_left_bug && self.is_for_watching() && !self.has_users_step() {
            self.notice = None;
            self.stories.left_bug = bug;
            self.commands.pending_action = Some(LabCommand::Menu(MenuKind::BreakRule));
        }
    }
}
