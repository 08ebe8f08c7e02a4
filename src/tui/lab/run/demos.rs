//! Whether the run is a [demo](crate::tui::lab::demo) or a [`BugTrial`], and how far it has come.

use super::LabRun;
use super::editor::RunEditor;
use crate::model::{Facts, UiText, Violation};
use crate::session::situations::{self, Situation};
use crate::tui::lab::demo::BugDemo;
use crate::tui::lab::demo::featured::{self, FeaturedBug};
use crate::tui::lab::demo::trial::BugTrial;

impl RunEditor<'_> {
    /// Makes this the demo of the current run, whose trail then keeps all rows.
    pub(crate) fn set_bug_demo(&mut self, demo: BugDemo) {
        self.run.demos.opened.retain(|earlier| earlier.run != demo.run);
        self.run.demos.opened.push(demo);
        self.run.find_demo();
        self.run.reset_trail();
        self.refresh();
    }

    /// Notes that the runs with the setup of this trial are that trial.
    pub(crate) fn set_bug_trial(&mut self, trial: BugTrial) {
        self.run.demos.trials.retain(|earlier| earlier.setup != trial.setup);
        self.run.demos.trials.push(trial);
        self.refresh();
    }
}

impl LabRun {
    /// Looks up the demo of a run that has just become the current one.
    pub(super) fn find_demo(&mut self) {
        let run = self.session.run_name();
        self.demos.opened.retain(|demo| demo.run != run || demo.setup == *self.session.setup());
        self.demos.current = self.demos.opened.iter().position(|demo| demo.run == run);
    }

    pub(crate) fn opened_demos(&self) -> &[BugDemo] {
        &self.demos.opened
    }

    /// The demo in the current run, wherever the user is.
    pub(crate) fn demo_of_run(&self) -> Option<&BugDemo> {
        let demo = self.demos.opened.get(self.demos.current?)?;
        let is_in_history = self.cache.runs_started == self.session.run_generation()
            && demo.end <= self.session.history().len();
        is_in_history.then_some(demo)
    }

    /// The demo, while the current step is a part of it.
    pub fn bug_demo(&self) -> Option<&BugDemo> {
        let history = self.session.history();
        self.demo_of_run().filter(|demo| {
            history.is_ancestor(history.cursor(), demo.end)
                && history.is_ancestor(demo.end, history.branch().tip)
        })
    }

    pub(crate) fn is_in_bug_demo(&self) -> bool {
        self.bug_demo().is_some()
    }

    pub(crate) fn has_seen_bug_demo(&self) -> bool {
        !self.demos.opened.is_empty()
    }

    /// Whether a demo about exactly the injected bugs has been opened.
    pub(crate) fn has_seen_bugs_fail(&self) -> bool {
        self.demos.opened.iter().any(|demo| demo.subject.bugs == self.facts.injected_bugs)
    }

    /// The one violation that the screen names: that of the demo's guarantee, or else the latest.
    pub(crate) fn shown_violation(&self) -> Option<&Violation> {
        let violations = if self.hides_verdicts() { &[][..] } else { &self.facts.safety.violations };
        let guarantee = self.bug_demo().and_then(|demo| demo.subject.violated_guarantee);
        violations.iter().find(|violation| Some(violation.guarantee) == guarantee).or(violations.last())
    }

    /// The featured bug whose stored demo is about the protocol as it is now.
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
        let Facts { profile, config, .. } = &*self.facts;
        let mut changed =
            profile.options.iter().filter(|option| !config.option_is(option, option.default_value));
        changed.all(|option| option.name == crate::model::config::ACCEPTOR_COUNT.name)
            && self.session.setup().program.is_none()
    }

    /// What to press next in a demo.
    pub(crate) fn bug_demo_hint(&self, demo: &BugDemo) -> UiText {
        let step = self.facts.step;
        if step < demo.last_step {
            let is_before_failure = self.facts.safety.violations.is_empty();
            let key =
                if demo.stops_at(step) && is_before_failure { "hint.bug-acts" } else { "hint.watch-on" };
            return UiText::plain(key).with("step", step);
        }

        UiText::plain(match (demo.has_correct_version(), self.can_undo_out_of_bug_demo()) {
            (true, true) if self.undo_returns_to_users_run() => "hint.correct-or-return",
            (true, true) => "hint.correct-or-leave",
            (true, false) => "hint.correct",
            (false, true) if self.undo_returns_to_users_run() => "hint.watched-return",
            (false, true) => "hint.watched-leave",
            (false, false) => "hint.watched",
        })
    }

    /// What `→` says at the violation that ends a demo. It stops there, so that the picture stays on the screen.
    pub(crate) fn violation_advice(&self) -> Option<UiText> {
        let is_at_end = self.facts.step == self.bug_demo()?.last_step;
        (is_at_end && self.shown_violation().is_some()).then(|| "phase.violated".into())
    }

    /// The trial as which the current run has begun.
    pub(crate) fn trial_of_run(&self) -> Option<&BugTrial> {
        self.demos.trials.iter().find(|trial| trial.setup == *self.session.setup())
    }

    /// The trial that the current run is, until the user fixes its bug or adds another.
    pub(crate) fn bug_trial(&self) -> Option<&BugTrial> {
        let trial = self.trial_of_run()?;
        // The demo of a timer bug is the same run, beside a correct one.
        let is_demo = self.compared_run.is_some() && self.timer_bug_situation().is_some();
        (trial.setup.injected_bugs == self.facts.injected_bugs && !is_demo).then_some(trial)
    }

    pub(crate) fn has_played_bug_trial(&self) -> bool {
        self.trial_of_run().is_some() && self.has_step_by_user()
    }
}
