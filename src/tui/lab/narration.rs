//! What the lab says about the last step, in words. It is cached, so that drawing a frame needs no replay.
//!
//! An [`Account`] lists everything that a node did in one step. An [`Explanation`] is the few sentences of it that are
//! shown above the map. Both need the state before the step, which otherwise has to be rebuilt by replaying the run.

use super::Lab;
use crate::account::{Account, AccountReader, Explanation, Scene, is_idle};
use crate::history::MomentId;
use crate::history::timeline::Timeline;
use crate::model::{Event, Facts, UiText};
use crate::sim::Step;
use std::sync::Arc;

/// What is said about the current step. After a key, it is about what that key did.
#[derive(Clone, Debug, Default)]
pub(crate) struct Narration {
    /// The account of the last step.
    pub last_step: Option<Account>,
    /// The explanation. Idle heartbeats replace it only if a key has played nothing else.
    news: Option<Explanation>,
}

impl Lab {
    /// The explanation above the map: of the phase that `→` has played, or else of the latest news.
    pub(crate) fn shown_explanation(&self) -> Option<&Explanation> {
        match self.explained_phase() {
            Some(phase) => phase.explanation.as_ref(),
            None => self.cache.narration.news.as_ref(),
        }
    }

    /// The sentences of that explanation before they are translated.
    pub fn explanation_texts(&self) -> Vec<UiText> {
        let Some(explanation) = self.shown_explanation() else { return Vec::new() };
        explanation.sentences.iter().map(|sentence| sentence.text.clone()).collect()
    }

    /// Explains the last `count` steps, which only emptied the network.
    pub(crate) fn explain_last_arrivals(&mut self, count: usize) {
        let mut explanation = Explanation::of_last_steps(self.session.history(), count);
        // After the outcome and its cause, the replies to idle heartbeats would only say the same again.
        if self.is_last_step_idle()
            && let Some(explanation) = &mut explanation
            && explanation.outcome == 0
        {
            explanation.sentences.truncate(2);
            explanation.dispensable = None;
        }
        self.cache.narration.news = explanation;
    }

    /// Puts back an explanation that a refresh has replaced.
    pub(crate) fn show_explanation(&mut self, explanation: Option<Explanation>) {
        self.cache.narration.news = explanation;
    }

    /// After a key has moved the run from `origin`, replaces an explanation that is older than that key.
    pub(crate) fn explain_move_from(&mut self, origin: (MomentId, usize)) {
        let (from, runs_started) = origin;
        let history = self.session.history();
        let is_single_step = history.moment(self.cache.moment).is_some_and(|moment| moment.parent == from);
        let is_explained = from == self.cache.moment || (is_single_step && !self.clock.playing);
        if runs_started != self.session.starts() || is_explained || !self.is_last_step_idle() {
            return;
        }

        let timeline = Timeline::of(history);
        let mut new_steps = history.depth(from) + 1..timeline.here();
        if new_steps.all(|number| is_idle(&timeline, number)) {
            self.cache.narration.news = Explanation::of_last_steps(history, 1);
        }
    }

    fn is_last_step_idle(&self) -> bool {
        let timeline = Timeline::of(self.session.history());
        self.cache.narration.last_step.as_ref().is_none_or(|step| step.is_idle(&timeline))
    }

    /// Explains the phase that has led to the current step, as `→` would have. Its last step alone may be a side issue.
    pub fn explain_last_phase(&mut self) {
        let history = self.session.history();
        let steps = self.session.steps_in_phase();
        let timeline = Timeline::of(history);
        let mut phase = (0..steps).filter_map(|back| timeline.moment(timeline.here() - back));
        // On a lossy network, `→` stops even for a lost heartbeat.
        let has_loss = self.loss() > 0 && phase.any(|step| matches!(step.event, Event::Drop(_)));
        let has_news = has_loss || (steps > 1 && !self.is_last_step_idle());

        // A trace opens at the one step that its verdict is about.
        if has_news && self.session.setup().recording.is_none() {
            self.cache.narration.news = Explanation::of_last_steps(history, steps as usize);
            self.mark_recent_after(self.facts.step - steps);
        }
    }

    /// Narrates the step at the history's cursor. Call this while `self.cache.moment` is still the step that was shown before.
    /// If the cursor has moved one step forward, the facts of that earlier step save a replay.
    pub(crate) fn update_narration(&mut self, earlier_facts: Option<&Facts>) {
        let history = self.session.history();
        let moment = history.cursor();
        let is_next = history.moment(moment).is_some_and(|next| next.parent == self.cache.moment);

        if moment == self.cache.moment && earlier_facts.is_some() {
            self.cache.narration.news = self.shown_explanation().cloned();
        } else if is_next
            && let Some(before) = earlier_facts
            && let Some(step) = history.last()
            && !is_deliberate_drop(step)
        {
            self.cache.narration = self.narrate_next_step(step, before);
        } else {
            self.cache.narration = Narration {
                last_step: AccountReader::new(history).read(moment),
                news: Explanation::of_latest_news(history),
            };
        }
    }

    /// Narrates a step without a replay. During playback, an idle heartbeat leaves the explanation as it is.
    fn narrate_next_step(&self, step: &Arc<Step>, before: &Facts) -> Narration {
        let history = self.session.history();
        let scene = Scene {
            history,
            previous: self.cache.moment,
            step,
            earlier: before.safety(),
            cluster: history.present(),
        };
        let account = Account::of(&scene);

        let news = match self.shown_explanation() {
            Some(shown) if self.clock.playing && account.is_idle(&Timeline::of(history)) => shown.clone(),
            _ => Explanation::of(std::slice::from_ref(&account), &scene),
        };
        Narration { last_step: Some(account), news: Some(news) }
    }
}

/// Whether a step drops a message that could have arrived. Such a step is explained together with the drops just before
/// it, which needs a replay.
pub(super) fn is_deliberate_drop(step: &Step) -> bool {
    matches!(step.event, Event::Drop(_)) && step.lost.is_none()
}
