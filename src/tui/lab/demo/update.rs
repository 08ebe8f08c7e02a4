//! Opens a demo as a run of its own, plays it, and replays its moves without the bug.

use super::featured::{self, FeaturedBug};
use super::{BugDemo, DemoSubject, DemoVersion};
use crate::catalog::Setup;
use crate::experiments::what_if::FailingRun;
use crate::model::{Event, InjectedBug};
use crate::session::compare::{Comparison, Variation};
use crate::session::situations::{self, Situation};
use crate::session::{CommandError, OtherRun, Session};
use crate::sim::history::History;
use crate::sim::history::commands::ScheduledEventStyle;
use crate::sim::script::ScriptCommand;
use crate::tui::lab::panes::{Pane, verdicts};
use crate::tui::lab::{Lab, Notice};
use std::sync::Arc;

impl Lab {
    /// Plays the next part of the demo, or else opens one about the injected bugs.
    pub fn advance_bug_demo(&mut self) {
        let opened = if let Some(demo) = self.run.bug_demo() {
            if self.run.facts().step < demo.last_step {
                return self.toggle_play();
            }
            self.open_correct_version(demo.subject.clone())
        } else if let Some(situation) = self.run.timer_bug_situation() {
            return self.open_beside_correct_run(situation);
        } else if let Some(finding) = self.verdicts.failing_run(&self.run, &self.panes).cloned() {
            self.open_finding(finding)
        } else if let Some(featured) =
            self.run.injected_featured_bug().filter(|_| !verdicts::are_shown(&self.run, &self.panes))
        {
            self.open_featured(featured)
        } else {
            return self.wait_for_finding();
        };
        self.play_opened(opened);
    }

    /// Opens the verdicts, whose search has yet to find a failing run.
    fn wait_for_finding(&mut self) {
        if !verdicts::are_shown(&self.run, &self.panes) {
            self.focus(Pane::Algorithm);
        }
        self.notice = Some(Notice::Info(self.verdicts.await_failing_run(&self.run, &self.panes)));
    }

    /// Plays the stored demo of a bug. Where options change the algorithm, injects the bug and searches instead.
    pub(crate) fn play_bug_demo(&mut self, bug: &'static InjectedBug) {
        if let Some(situation) = situations::of_timer_bug(bug) {
            return self.open_beside_correct_run(situation);
        }

        let is_stored_apt = self.run.runs_basic_algorithm() || self.run.is_in_bug_demo();
        if let Some(featured) = featured::find(self.run.facts().profile, bug).filter(|_| is_stored_apt) {
            let opened = self.open_featured(featured);
            return self.play_opened(opened);
        }

        if !self.run.facts().injected_bugs.contains(&bug) {
            self.toggle_bug(bug);
        }
        if !self.shows_refusal() {
            self.advance_bug_demo();
        }
    }

    /// Opens the situation of a timer bug, or returns to its start. The correct run beside it has its own timers.
    fn open_beside_correct_run(&mut self, situation: &'static Situation) {
        self.pause();
        match self.run.phases().situation.filter(|open| open.name == situation.name) {
            Some(open) => {
                // The way through its end leaves any branch of the user's own.
                self.run_command(ScriptCommand::Goto(open.script_ends_at));
                self.run_command(ScriptCommand::Goto(open.learner_joins_at));
            }
            None => self.open_situation(situation),
        }
        if self.shows_refusal() {
            return;
        }

        self.compare(Some(OtherRun::SameFaults(Variation::Bugs)));
        self.update_hint();
    }

    /// Shows the way to the current step as a demo, if that step violates a guarantee.
    pub(crate) fn show_violation_as_demo(&mut self) {
        if let Some(demo) = BugDemo::of_violation(&self.run) {
            self.change_run(|editor| editor.set_bug_demo(demo));
        }
    }

    /// Plays a demo that was just added from its start.
    fn play_opened(&mut self, opened: Result<(), CommandError>) {
        self.playback.playing = false;
        self.selection.event = None;
        self.notice = None;

        let rewound = self.change_run(|editor| {
            editor.refresh();
            opened.and_then(|()| editor.run(ScriptCommand::Goto(0)))
        });
        if let Err(stop) = rewound {
            return self.refuse(stop);
        }
        self.focus(Pane::InFlight);
        self.toggle_play();
    }

    fn open_featured(&mut self, featured: FeaturedBug) -> Result<(), CommandError> {
        let (session, subject) = featured.run()?;
        self.open_demo(session.setup(), session.history(), |copy| BugDemo::failing(copy, subject))
    }

    fn open_finding(&mut self, finding: Arc<FailingRun>) -> Result<(), CommandError> {
        let session = Session::of_failing_run(&finding)?;
        let violated_guarantee = finding.failure.guarantee();
        let subject =
            DemoSubject { violated_guarantee, failing_run: Some(finding), ..DemoSubject::default() };
        self.open_demo(session.setup(), session.history(), |copy| BugDemo::failing(copy, subject))
    }

    /// From the end of a failing run, opens its twin without bugs.
    fn open_correct_version(&mut self, subject: DemoSubject) -> Result<(), CommandError> {
        let mut setup = self.run.session().setup().clone();
        let twin =
            Comparison::new(OtherRun::with_bugs(&[], setup.profile()), &setup, self.run.session().history())?;
        let history = twin.history();
        let impossible_moves = self.run.facts().step - history.depth(history.cursor());
        let prevention = subject.prevention.filter(|moment| twin.refusal(*moment).is_none());
        let marked_step =
            prevention.and_then(|moment| twin.counterpart_of(moment)).map(|moment| history.depth(moment));

        setup.injected_bugs.clear();
        let version = DemoVersion::WithoutBugs { impossible_moves };
        self.open_demo(&setup, history, |copy| {
            BugDemo::new(copy, copy.history().cursor(), subject, version, marked_step)
        })
    }

    /// Repeats the way to a history's current step in a new run, and makes a demo of that copy. A session has room for
    /// only so many runs, so a demo that was opened before gets its old one.
    fn open_demo(
        &mut self,
        setup: &Setup,
        history: &History,
        demo_of: impl FnOnce(&Session) -> BugDemo,
    ) -> Result<(), CommandError> {
        let moves = history.commands_for(&history.path(history.cursor()), ScheduledEventStyle::Explicit);
        let known = self.run.opened_demos().iter().find(|demo| demo.setup == *setup && demo.moves == moves);
        let known_end = known.map(|demo| (demo.run.clone(), demo.end));

        self.change_run(|editor| {
            if let Some((run, end)) = known_end {
                if run != editor.session().run_name() {
                    editor.run(ScriptCommand::SwitchBranch(run))?;
                }
                editor.run(ScriptCommand::Goto(end))?;
            } else {
                editor.begin_run(setup.clone())?;
                for command in moves {
                    editor.run(command)?;
                }
            }

            editor.set_bug_demo(demo_of(editor.session()));
            Ok(())
        })
    }

    /// Injects a bug, opens its [trial](super::trial) or fixes it, and shows the cluster.
    pub(crate) fn set_bug_injected(&mut self, bug: &'static InjectedBug, is_wanted: bool) {
        self.pause();
        self.notice = None;
        self.focus(Pane::InFlight);

        // A demo from a file may have been about another protocol than this run.
        let Some(bug) = self.run.facts().profile.bug(bug.name) else { return };
        let featured = featured::find(self.run.facts().profile, bug);
        if let Some(featured) = featured.filter(|_| is_wanted && self.tries_afresh(bug)) {
            self.compare(None);
            self.keeping_resumable_run(|lab| lab.open_trial(featured));
        } else if self.run.facts().injected_bugs.contains(&bug) != is_wanted {
            self.run_command(if is_wanted { Event::InjectBug(bug) } else { Event::FixBug(bug) }.into());
        }
    }

    /// Injects a bug or undoes it, and shows its line.
    pub(crate) fn toggle_bug(&mut self, bug: &'static InjectedBug) {
        let event = if self.run.facts().injected_bugs.contains(&bug) {
            Event::FixBug(bug)
        } else {
            Event::InjectBug(bug)
        };
        self.pause();
        self.run_command(event.into());
        if !self.shows_refusal() {
            self.focus(Pane::Algorithm);
        }
    }
}
