//! Opens a story as a run of its own, plays it, and replays its moves without the bug.

use super::featured::{self, FeaturedBug};
use super::{BugStory, StorySubject, StoryVersion};
use crate::catalog::Setup;
use crate::experiments::what_if::{FailingRun, deciding_violation};
use crate::explain::pseudocode::Pseudocode;
use crate::explain::step::{Sentence, SentenceLength, Statement, StepDescriber};
use crate::explain::why::CausalHistory;
use crate::model::{Event, InjectedBug};
use crate::session::compare::{Comparison, Variation};
use crate::session::situations::{self, Situation};
use crate::session::{CommandError, OtherRun, Session};
use crate::sim::history::commands::ScheduledEventStyle;
use crate::sim::history::{History, MomentId};
use crate::sim::script::ScriptCommand;
use crate::tui::lab::panes::{Pane, verdicts};
use crate::tui::lab::run::trail::bug_story_trail;
use crate::tui::lab::{Lab, Notice};
use std::sync::Arc;

/// A run of the user's that is longer than this keeps the usual picture.
const MAX_STEPS: u64 = 500;

impl Lab {
    /// Plays the next part of the story, or else opens one about the injected bugs.
    pub fn advance_bug_story(&mut self) {
        let opened = if let Some(story) = self.run.bug_story() {
            if self.run.facts().step < story.last_step {
                return self.toggle_play();
            }
            self.open_correct_version(story.subject.clone())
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

    /// Plays the stored story of a bug. Where options change the algorithm, injects the bug and searches instead.
    pub(crate) fn play_bug_story(&mut self, bug: &'static InjectedBug) {
        if let Some(situation) = situations::of_timer_bug(bug) {
            return self.open_beside_correct_run(situation);
        }

        let is_stored_apt = self.run.runs_basic_algorithm() || self.run.is_in_bug_story();
        if let Some(featured) = featured::find(self.run.facts().profile, bug).filter(|_| is_stored_apt) {
            let opened = self.open_featured(featured);
            return self.play_opened(opened);
        }

        if !self.run.facts().injected_bugs.contains(&bug) {
            self.toggle_bug(bug);
        }
        if !self.shows_refusal() {
            self.advance_bug_story();
        }
    }

    /// Opens the situation of a timer bug, or returns to its start. The correct run beside it has its own timers.
    fn open_beside_correct_run(&mut self, situation: &'static Situation) {
        self.pause();
        match self.run.phases.situation.filter(|open| open.name == situation.name) {
            Some(open) => {
                // The way through its end leaves any branch of the user's own.
                self.run_command(ScriptCommand::Goto(open.script_ends_at as u64));
                self.run_command(ScriptCommand::Goto(open.learner_joins_at as u64));
            }
            None => self.open_situation(situation),
        }
        if self.shows_refusal() {
            return;
        }

        self.compare(Some(OtherRun::SameFaults(Variation::Bugs)));
        self.update_hint();
    }

    /// Shows the way to the current step as a story, if that step violates a guarantee.
    pub(crate) fn show_violation_as_story(&mut self) {
        let last_step = self.run.session().history().last_step();
        let is_failure =
            last_step.is_some_and(|step| !step.violations.is_empty() && step.number <= MAX_STEPS);
        if is_failure && verdicts::check_applicable(&self.run).is_ok() {
            self.add_failing_story(StorySubject::default());
        }
    }

    /// Plays a story that was just added from its start.
    fn play_opened(&mut self, opened: Result<(), CommandError>) {
        let rewound = opened.and_then(|()| self.run.edit().run(ScriptCommand::Goto(0)));
        self.playback.playing = false;
        self.selection.event = None;
        self.notice = None;
        self.refresh();
        if let Err(stop) = rewound {
            return self.refuse(stop);
        }
        self.focus(Pane::InFlight);
        self.toggle_play();
    }

    fn open_featured(&mut self, featured: FeaturedBug) -> Result<(), CommandError> {
        let (session, subject) = featured.run()?;
        self.copy_run(session.setup(), session.history())?;
        self.add_failing_story(subject);
        Ok(())
    }

    fn open_finding(&mut self, finding: Arc<FailingRun>) -> Result<(), CommandError> {
        let session = Session::of_failing_run(&finding)?;
        self.copy_run(session.setup(), session.history())?;
        let violated_guarantee = finding.failure.guarantee();
        self.add_failing_story(StorySubject {
            violated_guarantee,
            failing_run: Some(finding),
            ..StorySubject::default()
        });
        Ok(())
    }

    /// From the end of a failing run, opens its twin without bugs.
    fn open_correct_version(&mut self, subject: StorySubject) -> Result<(), CommandError> {
        let mut setup = self.run.session().setup().clone();
        let twin =
            Comparison::new(OtherRun::with_bugs(&[], setup.profile()), &setup, self.run.session().history())?;
        let history = twin.history();
        let impossible_moves = self.run.facts().step - history.depth(history.cursor());
        let prevention = subject.prevention.filter(|moment| twin.refusal(*moment).is_none());
        let marked_step =
            prevention.and_then(|moment| twin.counterpart_of(moment)).map(|moment| history.depth(moment));

        setup.injected_bugs.clear();
        self.copy_run(&setup, history)?;
        self.add_story(subject, StoryVersion::WithoutBugs { impossible_moves }, marked_step);
        Ok(())
    }

    /// Repeats the way to a history's current step in a new run. A session has room for only so many runs, so a story
    /// that was opened before gets its old one.
    fn copy_run(&mut self, setup: &Setup, history: &History) -> Result<(), CommandError> {
        let moves = history.commands_for(&history.path(history.cursor()), ScheduledEventStyle::Explicit);
        let known =
            self.run.stories.opened.iter().find(|story| story.setup == *setup && story.moves == moves);
        let commands = if let Some(story) = known {
            let switch = (story.run != self.run.session().run_name())
                .then(|| ScriptCommand::SwitchBranch(story.run.clone()));
            switch.into_iter().chain([ScriptCommand::Goto(story.end as u64)]).collect()
        } else {
            self.run.edit().begin_run(setup.clone())?;
            moves
        };
        commands.into_iter().try_for_each(|command| self.run.edit().run(command).map(drop))
    }

    /// Adds the story that ends at the current step, and finds the step of its bug.
    fn add_failing_story(&mut self, subject: StorySubject) {
        let history = self.run.session().history();
        let facts = self.run.session().facts();
        let violation = match subject.violated_guarantee {
            Some(guarantee) => {
                facts.safety.violations.iter().rfind(|violation| violation.guarantee == guarantee)
            }
            None if subject.failing_run.is_none() => history
                .last_step()
                .and_then(|step| deciding_violation(&step.violations).or(step.violations.last())),
            None => None,
        };

        // If the bug acts in several steps, the story and its replay without the bug mark the same one.
        let prevented =
            subject.prevention.and_then(|moment| history.step_to(moment)).filter(|step| step.breaks_rule());
        let marked_step = match violation {
            _ if prevented.is_some() => prevented.map(|step| step.number),
            Some(violation) => {
                CausalHistory::new(history).bug_action_behind(violation).map(|culprit| culprit.step)
            }
            None => last_step_of_bug(history),
        };
        let guarantee = violation.map(|violation| violation.guarantee);
        self.add_story(
            StorySubject { bugs: facts.injected_bugs.clone(), violated_guarantee: guarantee, ..subject },
            StoryVersion::WithBugs,
            marked_step,
        );
    }

    fn add_story(&mut self, subject: StorySubject, version: StoryVersion, decisive_step: Option<u64>) {
        let history = self.run.session().history();
        let end = history.cursor();
        let marked = decisive_step.and_then(|step| history.moment_at(history.branch_index(), step));
        let story = BugStory {
            run: self.run.session().run_name(),
            setup: self.run.session().setup().clone(),
            moves: history.commands_for(&history.path(end), ScheduledEventStyle::Explicit),
            end,
            last_step: history.depth(end),
            height: bug_story_trail(history, end, decisive_step).row_count(history, end),
            decisive_step,
            marked_sentences: marked
                .and_then(|moment| outcome_and_cause(history, moment, &subject.bugs))
                .unwrap_or_default(),
            version,
            subject,
        };

        self.run.set_bug_story(story);
        self.refresh();
    }

    /// Injects a bug, opens its [trial](super::trial) or fixes it, and shows the cluster.
    pub(crate) fn set_bug_injected(&mut self, bug: &'static InjectedBug, is_wanted: bool) {
        self.pause();
        self.notice = None;
        self.focus(Pane::InFlight);

        // A story from a file may have been about another protocol than this run.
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
