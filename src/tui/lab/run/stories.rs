//! Whether the run is a [story](crate::tui::lab::story) or a [`BugTrial`], and how far it has come.

use super::LabRun;
use super::editor::RunEditor;
use crate::model::{UiText, Violation};
use crate::session::situations::{self, Situation};
use crate::tui::lab::story::BugStory;
use crate::tui::lab::story::featured::{self, FeaturedBug};
use crate::tui::lab::story::trial::BugTrial;

impl RunEditor<'_> {
    /// Makes this the story of the current run, whose trail then keeps all rows.
    pub(crate) fn set_bug_story(&mut self, story: BugStory) {
        self.run.stories.opened.retain(|earlier| earlier.run != story.run);
        self.run.stories.opened.push(story);
        self.run.find_story();
        self.run.reset_trail();
        self.refresh();
    }

    /// Notes that the runs with the setup of this trial are that trial.
    pub(crate) fn set_bug_trial(&mut self, trial: BugTrial) {
        self.run.stories.trials.retain(|earlier| earlier.setup != trial.setup);
        self.run.stories.trials.push(trial);
        self.refresh();
    }
}

impl LabRun {
    /// Looks up the story of a run that has just become the current one.
    pub(super) fn find_story(&mut self) {
        let run = self.session.run_name();
        self.stories.opened.retain(|story| story.run != run || story.setup == *self.session.setup());
        self.stories.current = self.stories.opened.iter().position(|story| story.run == run);
    }

    /// The story in the current run, wherever the user is.
    pub(super) fn story_of_run(&self) -> Option<&BugStory> {
        let story = self.stories.opened.get(self.stories.current?)?;
        let is_in_history = self.cache.runs_started == self.session.run_generation()
            && story.end <= self.session.history().len();
        is_in_history.then_some(story)
    }

    /// The story, while the current step is a part of it.
    pub fn bug_story(&self) -> Option<&BugStory> {
        let history = self.session.history();
        self.story_of_run().filter(|story| {
            history.is_ancestor(history.cursor(), story.end)
                && history.is_ancestor(story.end, history.branch().tip)
        })
    }

    pub(crate) fn is_in_bug_story(&self) -> bool {
        self.bug_story().is_some()
    }

    pub(crate) fn has_seen_bug_story(&self) -> bool {
        !self.stories.opened.is_empty()
    }

    /// Whether a story about exactly the injected bugs has been opened.
    pub(crate) fn has_seen_bugs_fail(&self) -> bool {
        self.stories.opened.iter().any(|story| story.subject.bugs == self.facts.injected_bugs)
    }

    /// The one violation that the screen names: that of the story's guarantee, or else the latest.
    pub(crate) fn shown_violation(&self) -> Option<&Violation> {
        let violations = &self.facts.safety.violations;
        let guarantee = self.bug_story().and_then(|story| story.subject.violated_guarantee);
        violations.iter().find(|violation| Some(violation.guarantee) == guarantee).or(violations.last())
    }

    /// The featured bug whose stored story is about the protocol as it is now.
    pub(crate) fn injected_featured_bug(&self) -> Option<FeaturedBug> {
        let [bug] = self.facts.injected_bugs[..] else { return None };
        featured::find(self.facts.profile, bug).filter(|_| self.runs_basic_algorithm())
    }

    /// The situation that shows the harm of the injected bugs, if all of them are in timers.
    pub(crate) fn timer_bug_situation(&self) -> Option<&'static Situation> {
        let bugs = &self.facts.injected_bugs;
        situations::of_timer_bug(bugs.first()?).filter(|_| bugs.iter().all(|bug| bug.is_timer_bug()))
    }

    /// Whether no option or external server changes the algorithm. The roles of Paxos do not.
    pub(crate) fn runs_basic_algorithm(&self) -> bool {
        let config = &self.facts.config;
        let mut changed = self
            .facts
            .profile
            .options
            .iter()
            .filter(|option| !config.option_is(option, option.default_value));
        changed.all(|option| option.name == crate::model::config::ACCEPTOR_COUNT.name)
            && self.session.setup().program.is_none()
    }

    /// What to press next in a story.
    pub(crate) fn bug_story_hint(&self, story: &BugStory) -> UiText {
        let step = self.facts.step;
        if step < story.last_step {
            let is_before_failure = self.facts.safety.violations.is_empty();
            let key =
                if story.stops_at(step) && is_before_failure { "hint.bug-acts" } else { "hint.watch-on" };
            return UiText::plain(key).with("step", step);
        }

        UiText::plain(match (story.has_correct_version(), self.can_undo_out_of_bug_story()) {
            (true, true) if self.undo_returns_to_users_run() => "hint.correct-or-return",
            (true, true) => "hint.correct-or-leave",
            (true, false) => "hint.correct",
            (false, true) if self.undo_returns_to_users_run() => "hint.watched-return",
            (false, true) => "hint.watched-leave",
            (false, false) => "hint.watched",
        })
    }

    /// What `→` says at the violation that ends a story. It stops there, so that the picture stays on the screen.
    pub(crate) fn violation_advice(&self) -> Option<UiText> {
        let is_at_end = self.facts.step == self.bug_story()?.last_step;
        (is_at_end && self.shown_violation().is_some()).then(|| "phase.violated".into())
    }

    /// The trial that the current run is, until the user fixes its bug or adds another.
    pub(crate) fn bug_trial(&self) -> Option<&BugTrial> {
        let trial = self.stories.trials.iter().find(|trial| trial.setup == *self.session.setup())?;
        // The story of a timer bug is the same run, beside a correct one.
        let is_story = self.compared_run.is_some() && self.timer_bug_situation().is_some();
        (trial.setup.injected_bugs == self.facts.injected_bugs && !is_story).then_some(trial)
    }

    pub(crate) fn has_played_bug_trial(&self) -> bool {
        let is_trial = self.stories.trials.iter().any(|trial| trial.setup == *self.session.setup());
        is_trial && self.has_step_by_user()
    }
}
