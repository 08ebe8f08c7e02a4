//! The recent past of a run in the order of time, with one short line for each thing that matters.
//!
//! The lines come from the *account* of each step, which says what its node did.
//! Only neighbors are folded: nodes that do the same thing one after
//! another share a line, and so do repeated events. Heartbeats are folded into one line, which the next event replaces.

use crate::account::{Account, AccountReader, Sentence, is_idle};
use crate::history::History;
use crate::history::timeline::Timeline;
use crate::i18n::MessageCatalog;
use crate::model::overview::Tone;
use crate::model::{Clients, Event, NodeId, NodeSet, UiText};
use crate::sim::Step;
use std::collections::VecDeque;

/// The number of lines that are kept.
const MAX_LINES: usize = 48;
/// How many steps are examined to rebuild the lines after a jump.
const MAX_EXAMINED: usize = 20_000;
/// How many of those are replayed. Idle heartbeats need no replay.
const MAX_REPLAYED: usize = 4 * MAX_LINES;

/// The most recent lines, oldest first.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Recap {
    lines: VecDeque<RecapLine>,
}

/// One line of a [`Recap`].
#[derive(Clone, Debug, PartialEq)]
pub struct RecapLine {
    subject: Subject,
    /// How often it has happened, from 1.
    repeats: usize,
}

#[derive(Clone, Debug, PartialEq)]
enum Subject {
    News(Sentence),
    /// These nodes have sent heartbeats since the last news.
    Heartbeats(NodeSet),
    /// The user has dropped messages of this node. The sentence is about the first of them.
    Drops(NodeId, Sentence),
}

impl RecapLine {
    /// The text of the line.
    pub fn text(&self, catalog: &MessageCatalog) -> String {
        let text = match &self.subject {
            Subject::Drops(node, _) if self.repeats > 1 => {
                let text = UiText::plain("account.several-dropped").with("node", *node);
                return catalog.format(&text.with("count", self.repeats));
            }
            Subject::News(sentence) | Subject::Drops(_, sentence) => {
                sentence.clause(catalog.language.with_detail(false).catalog())
            }
            Subject::Heartbeats(nodes) => catalog.fill("account.heartbeats", &[("node", (*nodes).into())]),
        };
        match self.repeats {
            1 => text,
            count => catalog.fill("account.repeated", &[("text", text.into()), ("count", count.into())]),
        }
    }

    /// Whether the line is good or bad news.
    pub fn tone(&self) -> Tone {
        match &self.subject {
            Subject::News(sentence) => sentence.tone(),
            Subject::Heartbeats(_) | Subject::Drops(..) => Tone::Neutral,
        }
    }
}

impl Recap {
    /// The lines up to the current moment of a run.
    pub fn of(history: &History) -> Recap {
        let timeline = Timeline::of(history);
        let mut recap = Recap::default();
        let mut reader = AccountReader::new(history);

        let current_step = timeline.here();
        for number in first_step(&timeline)..=current_step {
            let Some(id) = timeline.id(number) else { break };
            let Some(moment) = timeline.moment(number) else { break };

            if !is_idle(&timeline, number) {
                if let Some(account) = reader.read(id) {
                    recap.add_account(&account);
                }
            } else if let Event::Fire(node, ..) = moment.event {
                recap.add_heartbeat(node);
            }
        }
        recap
    }

    /// The lines, oldest first.
    pub fn lines(&self) -> impl DoubleEndedIterator<Item = &RecapLine> + ExactSizeIterator {
        self.lines.iter()
    }

    /// Adds the lines of the next step, as far as that step alone shows them.
    pub fn push(&mut self, step: &Step) {
        self.add_account(&Account::without_run(step));
    }

    /// Like [`Recap::push`], without the replies that none of these clients has received.
    pub fn push_with_clients(&mut self, step: &Step, clients: &Clients) {
        let mut account = Account::without_run(step);
        account.omit_unheard_replies(clients);
        self.add_account(&account);
    }

    /// Adds the lines of the next step.
    fn add_account(&mut self, account: &Account) {
        let step = &account.step;
        if let Event::Fire(node, timer, _) = step.event
            && timer.beats
        {
            self.add_heartbeat(node);
        }
        for sentence in account.history() {
            self.remove_heartbeats();
            match (&step.event, step.message()) {
                (Event::Drop(_), Some(message)) => self.add_drop(message.from(), sentence),
                _ => self.add_news(sentence),
            }
        }
    }

    fn remove_heartbeats(&mut self) {
        if self.lines.back().is_some_and(|last| matches!(last.subject, Subject::Heartbeats(_))) {
            self.lines.pop_back();
        }
    }

    /// Counts a dropped message with those of the same sender just before it.
    fn add_drop(&mut self, sender: NodeId, sentence: Sentence) {
        match self.lines.back_mut() {
            Some(RecapLine { subject: Subject::Drops(node, _), repeats }) if *node == sender => *repeats += 1,
            _ => self.add(Subject::Drops(sender, sentence)),
        }
    }

    fn add_heartbeat(&mut self, node: NodeId) {
        let Some(RecapLine { subject: Subject::Heartbeats(nodes), repeats }) = self.lines.back_mut() else {
            self.add(Subject::Heartbeats(NodeSet::from_iter([node])));
            return;
        };

        // Several leaders beat at the same rate, so only the first one's heartbeats are counted.
        if nodes.iter().next() == Some(node) {
            *repeats += 1;
        }
        nodes.insert(node);
    }

    /// Adds a sentence, or folds it into the last line.
    fn add_news(&mut self, sentence: Sentence) {
        if let Some(RecapLine { subject: Subject::News(last), repeats }) = self.lines.back_mut() {
            if last.says_the_same(&sentence) {
                *repeats += 1;
                return;
            }
            if *repeats == 1
                && let Some(merged) = last.merged_with(&sentence)
            {
                *last = merged;
                self.fold_repeated_round();
                return;
            }
        }
        self.add(Subject::News(sentence));
    }

    /// Folds the last line into the one before it, if the same nodes have now done the same again.
    fn fold_repeated_round(&mut self) {
        let mut newest_first = self.lines.iter_mut().rev();
        let Some(RecapLine { subject: Subject::News(last_news), .. }) = newest_first.next() else { return };
        let Some(previous) = newest_first.next() else { return };

        if matches!(&previous.subject, Subject::News(previous_news) if last_news.says_the_same(previous_news))
        {
            previous.repeats += 1;
            self.lines.pop_back();
        }
    }

    fn add(&mut self, subject: Subject) {
        self.lines.push_back(RecapLine { subject, repeats: 1 });
        if self.lines.len() > MAX_LINES {
            self.lines.pop_front();
        }
    }
}

/// The step from which the lines are rebuilt after a jump.
fn first_step(timeline: &Timeline<'_>) -> u64 {
    let recent = (1..=timeline.here()).rev().take(MAX_EXAMINED);
    let oldest = recent.clone().last().unwrap_or(1);

    let mut eventful = recent.filter(|number| !is_idle(timeline, *number));
    eventful.nth(MAX_REPLAYED).map_or(oldest, |number| number + 1)
}
