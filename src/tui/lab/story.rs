//! A *story*: a failing run, or its moves under the correct rules, which the lab shows whole in one picture.
//!
//! A [featured] bug has a stored story. Others come from a search, or from a script that ends in a violation. [`update`]
//! opens and plays them, and [`view`] has their words. A story is an ordinary run of the session, so every key works in
//! it, and a step of the user's own leaves it.

use super::Lab;
use crate::catalog::Setup;
use crate::experiments::what_if::FailingRun;
use crate::explain::step::Sentence;
use crate::model::{InjectedBug, UiText, Violation};
use crate::session::situations::{self, Situation};
use crate::sim::history::MomentId;
use crate::sim::script::ScriptCommand;
use featured::FeaturedBug;
use std::sync::Arc;
use trial::Trial;

pub mod featured;
pub(super) mod keys;
pub(super) mod trial;
mod update;
pub(super) mod view;

/// The stories that the lab has opened.
#[derive(Debug, Default)]
pub(super) struct Stories {
    /// At most one for each run.
    opened: Vec<BugStory>,
    /// The index of the current run's.
    current: Option<usize>,
    trials: Vec<Trial>,
    /// The bug from whose story or trial `u` has last led back to the list.
    pub left_bug: Option<&'static InjectedBug>,
}

#[derive(Debug)]
pub struct BugStory {
    /// The name and the setup of its run.
    run: String,
    setup: Setup,
    moves: Vec<ScriptCommand>,
    /// The moment of its last step.
    end: MomentId,
    pub last_step: u64,
    /// The number of rows of its trail.
    pub(super) height: usize,
    /// The step in which the bug acts, or the rule prevents the harm.
    pub marked_step: Option<u64>,
    /// What happens in that step, and why.
    marked_sentences: Vec<Sentence>,
    pub version: Version,
    pub subject: Subject,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Version {
    Failing,
    /// The same moves without the bugs, except for this many that are then impossible.
    Correct {
        skipped: u64,
    },
}

/// What both versions of a story are about.
#[derive(Clone, Debug, Default)]
pub struct Subject {
    pub bugs: Vec<&'static InjectedBug>,
    /// The guarantee that the failing run violates. A run that only stalls has none.
    pub guarantee: Option<&'static str>,
    /// The moment of the failing run whose move the correct rule answers differently. Only a stored story names it.
    prevention: Option<MomentId>,
    pub(crate) finding: Option<Arc<FailingRun>>,
}

impl BugStory {
    pub(super) fn is_failing(&self) -> bool {
        self.version == Version::Failing
    }

    /// Whether playback pauses after this step.
    pub(super) fn stops_at(&self, step: u64) -> bool {
        step == self.last_step || (self.is_failing() && Some(step) == self.marked_step)
    }

    fn has_correct_version(&self) -> bool {
        self.is_failing() && !self.subject.bugs.is_empty()
    }

    pub(super) fn end(&self) -> MomentId {
        self.end
    }
}

impl Lab {
    /// Looks up the story of a run that has just become the current one.
    pub(super) fn find_story(&mut self) {
        let run = self.session.run_name();
        self.stories.opened.retain(|story| story.run != run || story.setup == *self.session.setup());
        self.stories.current = self.stories.opened.iter().position(|story| story.run == run);
    }

    /// The story in the current run, wherever the user is.
    pub(super) fn story_of_run(&self) -> Option<&BugStory> {
        let story = self.stories.opened.get(self.stories.current?)?;
        let is_in_history =
            self.cache.start == self.session.run_generation() && story.end <= self.session.history().len();
        is_in_history.then_some(story)
    }

    /// The story, while the current step is a part of it.
    pub fn story(&self) -> Option<&BugStory> {
        let history = self.session.history();
        self.story_of_run().filter(|story| {
            history.is_ancestor(history.cursor(), story.end)
                && history.is_ancestor(story.end, history.branch().tip)
        })
    }

    pub(crate) fn is_watching(&self) -> bool {
        self.story().is_some()
    }

    /// The story, unless the user has asked for something that its picture leaves out, such as a message in flight.
    pub(super) fn pictured_story(&self) -> Option<&BugStory> {
        let panes = &self.panes;
        let has_other_view = panes.has_map() || panes.has_sequence() || panes.has_timeline();
        let needs_messages =
            self.selection.event.is_some() || panes.has_inspector() || panes.is_typing_command();
        self.story().filter(|_| !has_other_view && !needs_messages && !self.has_open_pane())
    }

    pub(super) fn has_seen_story(&self) -> bool {
        !self.stories.opened.is_empty()
    }

    /// Whether a story about exactly the injected bugs has been opened.
    pub(super) fn has_seen_bugs_fail(&self) -> bool {
        self.stories.opened.iter().any(|story| story.subject.bugs == self.facts.injected_bugs)
    }

    /// The one violation that the screen names: that of the story's guarantee, or else the latest.
    pub(super) fn named_violation(&self) -> Option<&Violation> {
        let violations = &self.facts.safety.violations;
        let guarantee = self.story().and_then(|story| story.subject.guarantee);
        violations.iter().find(|violation| Some(violation.guarantee) == guarantee).or(violations.last())
    }

    /// The featured bug whose stored story is about the protocol as it is now.
    fn injected_featured_bug(&self) -> Option<FeaturedBug> {
        let [bug] = self.facts.injected_bugs[..] else { return None };
        featured::find(self.facts.profile, bug).filter(|_| self.runs_basic_algorithm())
    }

    /// The situation that shows the harm of the injected bugs, if all of them are in timers.
    pub(super) fn timer_bug_situation(&self) -> Option<&'static Situation> {
        let bugs = &self.facts.injected_bugs;
        situations::of_timer_bug(bugs.first()?).filter(|_| bugs.iter().all(|bug| bug.is_timer_bug()))
    }

    /// Whether no option or external server changes the algorithm. The roles of Paxos do not.
    fn runs_basic_algorithm(&self) -> bool {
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
    pub(super) fn story_hint(&self, story: &BugStory) -> UiText {
        let step = self.facts.step;
        if step < story.last_step {
            let is_before_failure = self.facts.safety.violations.is_empty();
            let key =
                if story.stops_at(step) && is_before_failure { "hint.bug-acts" } else { "hint.watch-on" };
            return UiText::plain(key).with("step", step);
        }

        UiText::plain(match (story.has_correct_version(), self.can_leave_story()) {
            (true, true) if self.returns_to_users_run() => "hint.correct-or-return",
            (true, true) => "hint.correct-or-leave",
            (true, false) => "hint.correct",
            (false, true) if self.returns_to_users_run() => "hint.watched-return",
            (false, true) => "hint.watched-leave",
            (false, false) => "hint.watched",
        })
    }

    /// What `→` says at the violation that ends a story. It stops there, so that the picture stays on the screen.
    pub(super) fn violation_advice(&self) -> Option<UiText> {
        let is_at_end = self.facts.step == self.story()?.last_step;
        (is_at_end && self.named_violation().is_some()).then(|| "phase.violated".into())
    }
}
