//! Decides what the last key did. No other part of the lab chooses a step to be about.
//!
//! A key may take many steps, and the last is often a side issue, such as a vote that is no longer needed. The
//! [`KeyNarration`] has the words about them, and the one step that those words lead with:
//!
//! | Part of the screen | What it reads |
//! |---|---|
//! | The words | The explanation |
//! | The algorithm, the tracker, `w` and the causes | The explained step |
//! | The marks on cards and logs, and the bright rows of the trail | The moment at which the key began |

use super::LabRun;
use crate::explain::step::{Explanation, StepContext, StepDescription};
use crate::model::{AnyEnvelope, Event, Facts, UiText};
use crate::sim::Step;
use crate::sim::history::timeline::Timeline;
use crate::sim::history::{History, MomentId};
use std::sync::Arc;

/// What a key did.
#[derive(Clone, Debug, Default)]
pub(crate) struct KeyNarration {
    /// The moment at which it began.
    pub start_moment: MomentId,
    /// `None` at the start of a run.
    told: Option<Arc<Told>>,
    /// The steps of a phase that have delivered or dropped the messages which were in flight when the key was pressed.
    pub steps_ending_earlier_messages: Vec<u64>,
    /// The descriptions of the other steps that the words cover. The trail takes them, which saves it a replay.
    pub other_descriptions: Vec<StepDescription>,
}

#[derive(Clone, Debug)]
struct Told {
    explanation: Explanation,
    /// The description of the step that has the explanation's outcome.
    description: StepDescription,
}

/// How the run has come to its current step.
#[derive(Debug)]
pub(crate) enum ReachedBy {
    /// By a command that began at this moment. It may have gone back, or to another branch.
    Command(MomentId),
    /// By a phase of this many steps. Heartbeats may lie between `from` and the phase.
    Phase { from: MomentId, steps: usize },
    /// By one step of playback.
    PlaybackStep,
    /// By heartbeats during playback, which leave the words as they are.
    PlaybackHeartbeats,
    /// By returning to a screen that was shown before.
    Return(KeyNarration),
}

impl KeyNarration {
    fn new(start_moment: MomentId, explained: Option<(Explanation, Vec<StepDescription>)>) -> KeyNarration {
        let (explanation, mut descriptions) = explained.unwrap_or_default();
        let main = descriptions
            .iter()
            .position(|description| Some(description.step.number) == explanation.main_step);
        let told = main.map(|main| Arc::new(Told { explanation, description: descriptions.remove(main) }));
        KeyNarration {
            start_moment,
            told,
            steps_ending_earlier_messages: Vec::new(),
            other_descriptions: descriptions,
        }
    }

    /// For a step that no key has led to: the latest news after step number `after`, as if a key had just played it.
    pub(super) fn of_latest_news(history: &History, after: u64) -> KeyNarration {
        let news = Explanation::of_latest_non_idle_step(history, after);
        let first_step = news.as_ref().map_or(0, |(explanation, _)| explanation.first_step);
        KeyNarration::new(
            Timeline::of(history).moment_id(first_step.saturating_sub(1)).unwrap_or_default(),
            news,
        )
    }

    /// The same for a key that has played a phase. Its words may pass over messages that the user has seen in flight.
    fn of_phase(self, history: &History) -> KeyNarration {
        let timeline = Timeline::of(history);
        let began = history.depth(self.start_moment);
        let ends_flight = |step: &u64| {
            let is_end = timeline
                .moment(*step)
                .is_some_and(|moment| matches!(moment.event, Event::Deliver(_) | Event::Drop(_)));
            is_end && timeline.message(*step).is_some_and(|message| message.sent_in_step() <= began)
        };

        let steps_ending_earlier_messages =
            (began + 1..=timeline.current_step_number()).filter(ends_flight).collect();
        KeyNarration { steps_ending_earlier_messages, ..self }
    }

    pub fn description(&self) -> Option<&StepDescription> {
        self.told.as_ref().map(|told| &told.description)
    }
}

impl LabRun {
    /// The words about the last key.
    pub(crate) fn shown_explanation(&self) -> Option<&Explanation> {
        self.cache.narration.told.as_ref().filter(|_| !self.hides_verdicts()).map(|told| &told.explanation)
    }

    /// Keeps those words to what the page of a task has introduced.
    pub(super) fn reword_for_task(&mut self) {
        let Some(mut told) = self.cache.narration.told.take() else { return };
        if self.mode.task().is_some() {
            let explanation = &mut Arc::make_mut(&mut told).explanation;
            for sentence in explanation.sentences.iter_mut().chain(&mut explanation.short_main_sentence) {
                self.mode.reword_without_hidden_fields(&mut sentence.text);
            }
        }
        self.cache.narration.told = Some(told);
    }

    /// The sentences of that explanation, and those about messages that the trail lacks, before they are translated.
    pub fn explanation_texts(&self) -> Vec<UiText> {
        let Some(explanation) = self.shown_explanation() else { return Vec::new() };
        let sentences = explanation.sentences.iter().map(|sentence| &sentence.text);
        sentences.chain(&self.cache.trail.undrawn_message_sentences).cloned().collect()
    }

    /// The step that the words lead with, unless an animation has yet to reach it.
    pub(crate) fn explained_step(&self) -> Option<&Step> {
        self.cache
            .narration
            .description()
            .map(|description| &description.step)
            .filter(|step| step.number <= self.facts.step)
    }

    /// Call this while the cache still has the step that was shown before. `shown` are that step's facts, unless they
    /// belong to another run.
    pub(super) fn narrate(&self, reached_by: ReachedBy, shown: Option<&Facts>) -> KeyNarration {
        let history = self.session.history();
        let earlier = &self.cache.narration;
        let with_earlier_words = || KeyNarration {
            start_moment: self.cache.moment,
            steps_ending_earlier_messages: Vec::new(),
            ..earlier.clone()
        };

        match (reached_by, shown) {
            (ReachedBy::Return(narration), _) => narration,
            (ReachedBy::Phase { from, steps }, _) if steps > 0 => {
                KeyNarration::new(from, Explanation::with_descriptions(history, steps)).of_phase(history)
            }
            (_, None) => KeyNarration::of_latest_news(history, 0),
            _ if history.cursor() == self.cache.moment => earlier.clone(),
            (ReachedBy::PlaybackHeartbeats, _) => with_earlier_words(),
            (ReachedBy::PlaybackStep, Some(shown)) => {
                let narration = self.narrate_command(self.cache.moment, shown);
                let is_idle = narration
                    .description()
                    .is_some_and(|description| description.is_idle_heartbeat(&Timeline::of(history)));
                if is_idle && earlier.told.is_some() { with_earlier_words() } else { narration }
            }
            (ReachedBy::Phase { from, .. }, Some(shown)) => {
                self.narrate_command(from, shown).of_phase(history)
            }
            (ReachedBy::Command(from), Some(shown)) => self.narrate_command(from, shown),
        }
    }

    fn narrate_command(&self, from: MomentId, shown: &Facts) -> KeyNarration {
        let history = self.session.history();
        let cursor = history.cursor();
        let is_single_step =
            from == self.cache.moment && history.moment(cursor).is_some_and(|step| step.parent == from);

        if is_single_step && let Some(step) = history.last_step().filter(|step| !is_deliberate_drop(step)) {
            // The facts on the screen save a replay.
            let context = StepContext {
                history,
                moment_before: from,
                step,
                safety_before: &shown.safety,
                cluster_after: history.cluster(),
            };
            let descriptions = vec![StepDescription::of(&context)];
            KeyNarration::new(from, Some((Explanation::of(&descriptions, &context), descriptions)))
        } else if let Some(phase) = self.phases.played.get(&cursor) {
            phase.narration.clone()
        } else if history.is_ancestor(from, cursor) {
            KeyNarration { start_moment: from, ..KeyNarration::of_latest_news(history, history.depth(from)) }
        } else {
            KeyNarration::of_latest_news(history, history.depth(cursor).saturating_sub(1))
        }
    }

    /// The message that the words are about: the one that their step has handled, or else the first that it has sent.
    pub(crate) fn explained_message(&self) -> Option<&dyn AnyEnvelope> {
        let step = &self.cache.narration.description()?.step;
        step.message.as_deref().or(step.sent.first().map(|message| &**message))
    }
}

/// Whether a step drops a message that could have arrived. Such a step is explained together with the drops just before
/// it, which needs a replay.
pub(crate) fn is_deliberate_drop(step: &Step) -> bool {
    matches!(step.event, Event::Drop(_)) && step.drop_cause.is_none()
}
