//! The recent past of a run, with one short line for each event that matters.
//!
//! Messages that change nothing get no line, except for a failed consistency check.
//! Nodes that do the same thing one after another share a line, and
//! so do repeated events. Heartbeats are folded into one line, which the next event replaces.

use crate::catalog;
use crate::history::timeline::ChangedFields;
use crate::history::{History, HistoryReader, Moment};
use crate::i18n::MessageCatalog;
use crate::model::overview::{Headline, Tile, Tone};
use crate::model::{Activity, Event, NodeId, NodeSet, UiText};
use crate::protocol::news::{is_mismatch, rejection};
use crate::session::describe;
use crate::sim::Step;
use crate::why::past::about_message;
use std::collections::VecDeque;
use std::iter::successors;

/// The number of lines that are kept.
const MAX_LINES: usize = 48;
/// After a jump, the number of steps that are examined and the number of those that are replayed.
const MAX_EXAMINED: usize = 20_000;
const MAX_REPLAYED: usize = 4 * MAX_LINES;
const HEARTBEATS: &str = "history.heartbeats";

/// The most recent lines, oldest first.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Recap {
    lines: VecDeque<RecapLine>,
}

/// One line of a [`Recap`].
#[derive(Clone, Debug, PartialEq)]
pub struct RecapLine {
    subject: Subject,
    repeats: usize,
}

#[derive(Clone, Debug, PartialEq)]
enum Subject {
    Headline(Headline),
    /// A rare event, which is described by its usual sentence.
    Event(Event),
}

impl Subject {
    fn is_heartbeat(&self) -> bool {
        matches!(self, Subject::Headline(line) if line.text.key == HEARTBEATS)
    }
}

impl RecapLine {
    /// The text of the line.
    pub fn text(&self, catalog: &MessageCatalog) -> String {
        let text = match &self.subject {
            Subject::Headline(line) => catalog.format(&line.text.clone().with("names", line.nodes)),
            Subject::Event(event) => {
                describe::event_sentence(event, None, catalog).trim_end_matches(['.', '。']).into()
            }
        };
        match self.repeats {
            1 => text,
            count => catalog.fill("history.repeated", &[("text", text.into()), ("count", count.into())]),
        }
    }

    /// Whether the line is good or bad news.
    pub fn tone(&self) -> Tone {
        match &self.subject {
            Subject::Headline(line) => line.tone,
            Subject::Event(Event::Cut(_) | Event::Partition(_) | Event::Wipe(_) | Event::Break(_)) => {
                Tone::Bad
            }
            Subject::Event(_) => Tone::Neutral,
        }
    }
}

impl Recap {
    /// The lines up to the current moment of a run.
    pub fn of(history: &History) -> Recap {
        let parent = |id: &usize| history.moment(*id).map(|moment| moment.parent);
        let path =
            successors(Some(history.cursor()), parent).filter_map(|id| Some((id, history.moment(id)?)));
        let mut replayed = 0;
        let recent = path.take(MAX_EXAMINED).take_while(|(_, moment)| {
            replayed += usize::from(may_matter(moment));
            replayed <= MAX_REPLAYED
        });
        let (mut recap, mut reader) = (Recap::default(), HistoryReader::new(history, 0));
        for (id, moment) in recent.collect::<Vec<_>>().into_iter().rev() {
            if may_matter(moment) {
                reader.read(history, id).iter().for_each(|step| recap.push(step));
            } else if let Event::Fire(node, ..) = moment.event {
                recap.add(heartbeat(node));
            }
        }
        recap
    }

    /// The lines, oldest first.
    pub fn lines(&self) -> impl DoubleEndedIterator<Item = &RecapLine> + ExactSizeIterator {
        self.lines.iter()
    }

    /// Adds the lines of the next step.
    pub fn push(&mut self, step: &Step) {
        let change = step.change.as_ref();
        let is_running = change.is_some_and(|(before, after)| before.up && after.up);
        let changes =
            change.filter(|_| is_running).map_or(Vec::new(), |(old, new)| catalog::headlines(old, new));
        if let Some(subject) = event_line(step, !changes.is_empty()) {
            self.add(subject);
        }
        for line in changes {
            self.add(Subject::Headline(line));
        }
        if step.sent.iter().any(|message| is_mismatch(&**message))
            && let (Some(request), Some((before, _))) = (&step.letter, change)
            && let Some(line) = rejection(&**request, before)
        {
            self.add(Subject::Headline(line));
        }
        let node = step.node.unwrap_or_default();
        for (command, _) in &step.told {
            let line = Headline::new("history.replies", node).with("value", Tile::label(Some(command)));
            self.add(Subject::Headline(line.tone(Tone::Good)));
        }
        for violation in &step.broke {
            let name = format!("guarantee.{}.name", violation.guarantee);
            self.add(Subject::Headline(
                Headline::new("history.violated", node).with("kind", name).tone(Tone::Bad),
            ));
        }
    }

    fn add(&mut self, subject: Subject) {
        if self.lines.back().is_some_and(|last| last.subject.is_heartbeat())
            && let Some(mut last) = self.lines.pop_back()
            && subject.is_heartbeat()
            && let (Subject::Headline(all), Subject::Headline(next)) = (&mut last.subject, &subject)
        {
            // Several leaders beat at the same rate, so only the first one's heartbeats are counted.
            last.repeats += usize::from(all.nodes.iter().next() == next.nodes.iter().next());
            all.nodes = all.nodes.iter().chain(next.nodes.iter()).collect();
            return self.lines.push_back(last);
        }
        match (self.lines.back_mut(), &subject) {
            (Some(last), _) if last.subject == subject => last.repeats += 1,
            (Some(RecapLine { subject: Subject::Headline(last), repeats: 1 }), Subject::Headline(next))
                if last.text == next.text && last.nodes.among(next.nodes).is_empty() =>
            {
                last.nodes = last.nodes.iter().chain(next.nodes.iter()).collect();
            }
            _ => self.lines.push_back(RecapLine { subject, repeats: 1 }),
        }
        if self.lines.len() > MAX_LINES {
            self.lines.pop_front();
        }
    }
}

/// Whether a moment must be replayed to find its lines.
fn may_matter(moment: &Moment) -> bool {
    let is_quiet = moment.mark.touch == ChangedFields::default() && moment.mark.broke.is_empty();
    match moment.event {
        Event::Deliver(_) => !is_quiet || moment.mark.sent.iter().any(|message| is_mismatch(&**message)),
        Event::Fire(_, timer, _) => !(timer.beats && is_quiet),
        // The scheduler drops only messages that cannot arrive.
        Event::Drop(_) => !moment.scheduled,
        _ => true,
    }
}

fn heartbeat(node: NodeId) -> Subject {
    Subject::Headline(Headline::new(HEARTBEATS, node))
}

/// The line for an event itself, unless the lines for its changes say enough.
fn event_line(step: &Step, has_changes: bool) -> Option<Subject> {
    let on_message = |key: &'static str| {
        let message = step.letter.as_deref()?;
        // Copies of one message to several nodes share a line.
        let mut values = about_message(message).values;
        values.retain(|(name, _)| !["to", "message"].contains(name));
        let nodes: NodeSet = [message.to()].into_iter().collect();
        Some(Headline { text: UiText { key: key.into(), values }, nodes, tone: Tone::Neutral })
    };
    let before = step.change.as_ref().map(|(before, _)| before);
    let headline = match &step.event {
        Event::Deliver(_) | Event::Turn(_) => None,
        Event::Drop(_) => on_message("history.dropped").filter(|_| step.lost.is_none()),
        Event::Duplicate(_) => on_message("history.duplicated"),
        Event::Hold(_) => on_message("history.delayed"),
        Event::Release(_) => on_message("history.released"),
        Event::Fire(node, timer, _) if timer.beats => return Some(heartbeat(*node)),
        Event::Fire(..) | Event::Order(_, crate::model::AdminCommand::Compact) if has_changes => None,
        Event::Request(node, _) if before.is_some_and(|it| !has_changes && (it.profile.refuses)(it)) => {
            Some(Headline::new("history.rejects", *node))
        }
        Event::Request(node, command) => {
            Some(Headline::new("history.request", *node).with("value", Tile::label(Some(command))))
        }
        Event::Crash(node) => {
            let role = before.map(|before| before.status).filter(|status| status.doing == Activity::Leads);
            let role = role.map(|status| status.word).filter(|word| word.starts_with("word."));
            let key = if role.is_some() { "history.crashes-as" } else { "history.crashes" };
            Some(Headline::new(key, *node).with("role", role).tone(Tone::Bad))
        }
        Event::Restart(node) => Some(Headline::new("history.restarts", *node)),
        other => return Some(Subject::Event(other.clone())),
    };
    headline.map(Subject::Headline)
}
