//! The *result* of a row of a [trail](super): the one sentence that stands for all of its steps.

use super::{Entry, Trail};
use crate::explain::step::{Impact, Rank, Sentence, StepDescriber, StepDescription, Weight};
use crate::model::Event;
use crate::protocol::classify::is_reply;
use crate::sim::history::History;
use std::cmp::Reverse;

/// What one step has to offer for the result of its row.
#[derive(Debug)]
pub(super) struct Outcome {
    sentence: Option<Sentence>,
    /// See [`StepDescription::alternative_outcomes`]. Only the receivers of a broadcast and denied votes need them.
    others: Vec<Sentence>,
    rank: Rank,
    pub has_bug: bool,
    pub has_violation: bool,
}

impl Trail {
    /// Finds the results of the last rows at the present step. Known descriptions on the way there save a replay.
    pub fn compute_row_results<'a>(
        &mut self,
        history: &History,
        known: impl IntoIterator<Item = &'a StepDescription>,
    ) {
        self.update_to(history, history.cursor());
        let parts = self.last_parts(history.depth(history.cursor()));

        let mut missing = Vec::new();
        for part in parts {
            for (position, entry) in self.entries(part).iter().enumerate() {
                if entry.outcome.is_none() {
                    missing.push((entry.moment, part.index, position));
                }
            }
        }

        // Steps that are read in order need the fewest replays.
        missing.sort_unstable();

        let known: Vec<&StepDescription> = known.into_iter().collect();
        let mut describer = StepDescriber::new(history);
        for (moment, row, position) in missing {
            let step = history.depth(moment);
            let outcome = match known.iter().find(|description| description.step.number == step) {
                Some(description) => Some(Outcome::of(description)),
                None => describer.describe(moment).as_ref().map(Outcome::of),
            };
            self.rows[row].entries[position].outcome = outcome.map(Box::new);
        }
    }
}

/// The outcome with the highest rank, about all receivers that have done the same.
pub(super) fn result_of_row(entries: &[Entry]) -> Option<Sentence> {
    let mut candidates: Vec<(&Entry, &Outcome)> = Vec::new();
    for entry in entries {
        if let Some(outcome) = &entry.outcome
            && outcome.sentence.is_some()
        {
            candidates.push((entry, outcome));
        }
    }

    let &(main_entry, main) = candidates.iter().max_by_key(|(entry, outcome)| {
        // As in the words, the first receiver of a broadcast leads, and a later reply outdates an earlier count.
        let is_receiver = entry.passage().is_some_and(|passage| !passage.is_reply());
        let precedence_as_receiver = is_receiver.then_some(Reverse(entry.step));
        (outcome.has_bug, outcome.has_violation, outcome.rank, precedence_as_receiver)
    })?;
    let specific = main.sentence.clone()?;
    if main_entry.passage().is_none() {
        return Some(specific);
    }

    // The outcomes of the other messages in the row.
    candidates.retain(|(entry, _)| entry.passage().is_some() && entry.step != main_entry.step);
    let fellows: Vec<&Outcome> = candidates.into_iter().map(|(_, outcome)| outcome).collect();

    let (mut best, mut covered) = shared_with(specific, &fellows);
    for form in main.others.iter().take(2) {
        if covered == fellows.len() {
            break;
        }

        let (shared, count) = shared_with(form.clone(), &fellows);
        if count > covered {
            best = shared;
            covered = count;
        }
    }
    Some(best)
}

/// Extends a sentence to the nodes of those outcomes that say the same, and counts them.
fn shared_with(mut sentence: Sentence, outcomes: &[&Outcome]) -> (Sentence, usize) {
    let is_bug = sentence.weight == Weight::Bug;
    let mut count = 0;
    for outcome in outcomes {
        let forms = outcome.sentence.iter().chain(&outcome.others);
        let mut like_forms = forms.filter(|form| (form.weight == Weight::Bug) == is_bug);
        if let Some(merged) = like_forms.find_map(|form| sentence.merged_with(form)) {
            sentence = merged;
            count += 1;
        }
    }
    (sentence, count)
}

impl Outcome {
    fn of(description: &StepDescription) -> Outcome {
        let step = &description.step;
        let has_bug = description.actions.iter().any(|action| action.is_caused_by_bug);
        let has_violation = !description.violated_names().is_empty();

        let sentence = description.short_outcome();
        let is_drawn = match step.event {
            Event::Crash(_) | Event::Restart(_) | Event::Pause(_) | Event::Resume(_) => true,
            Event::Wipe(_) | Event::Restore(..) | Event::Drop(_) => true,
            Event::Timeout(..) => sentence.weight == Weight::Ignored,
            _ => false,
        };

        // A mark shows its own event, so it does not outrank the refusals of its messages.
        let effect = if step.message.is_some() { description.impact } else { Impact::None };
        let rank = Rank::of(sentence.weight, effect);

        let is_receiver = step.message.as_deref().is_some_and(|message| !is_reply(message))
            && description.newly_chosen.is_none();
        let mut others = if is_receiver { description.alternative_outcomes() } else { Vec::new() };
        others.extend(description.outcome_as_late_denial());

        let sentence = if is_drawn && !has_bug { None } else { Some(sentence) };
        Outcome { sentence, others, rank, has_bug, has_violation }
    }
}
