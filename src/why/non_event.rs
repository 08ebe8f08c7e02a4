//! Answers `why-not` questions: what prevented an event.
//!
//! Each protocol lists its questions and their conditions ([`WhyNot`]), which this module checks against the
//! history. Questions about impossible commands work for every protocol. If the event did happen, the answer
//! says when.

use super::past::{MessageFate, Past, sent};
use super::subject::{Inquiry, index};
use super::{Findings, Place, given, remedy, trial};
use crate::model::{
    Activity, AnyEnvelope, Datum, Diagnostic, Earlier, Event, Facts, Grant, NodeFacts, NodeId, Obstacle,
    QuestionArgument, Timer, UiText, WhyNot, text::distinct, text::number,
};
use crate::sim::Simulation;
use crate::sim::parse::stored_verb;
use crate::sim::parse::{CommandWords, Grammar, Word, rest, wrong};
use crate::sim::script::{Address, ScriptCommand};
use std::fmt;

/// Something that did not happen, as the subject of a `why-not` question.
#[derive(Clone, Debug, PartialEq)]
pub enum NonEvent {
    /// A protocol's question with its arguments, optionally followed by the actual value. A node that the user
    /// left out is [`Datum::Nothing`].
    Known(&'static WhyNot, Vec<Datum>),
    /// A command that is rejected or has no effect.
    Line(ScriptCommand),
}

impl fmt::Display for NonEvent {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            NonEvent::Line(line) => line.fmt(f),
            NonEvent::Known(known, values) => {
                f.write_str(known.word)?;
                values.iter().take(known.blanks.len()).try_for_each(|value| match value {
                    Datum::Nothing => Ok(()),
                    Datum::Text(text) => write!(f, " {text}"),
                    value => write!(f, " {value}"),
                })
            }
        }
    }
}

impl NonEvent {
    /// The question as a sentence.
    pub fn question_text(&self) -> UiText {
        match self {
            NonEvent::Line(line) => UiText::plain("why-not.ask-line").with("line", line.to_string()),
            NonEvent::Known(_, values) if values.first() == Some(&Datum::Nothing) => {
                UiText::plain("why-not.ask-line").with("line", self.to_string())
            }
            NonEvent::Known(known, values) => {
                // The actual value follows the arguments.
                let names = known.blanks.iter().map(|blank| blank.name()).chain(["other"]);
                let values = names.zip(values.iter().cloned()).collect();
                UiText { key: format!("why-not.ask-{}", known.word).into(), values }
            }
        }
    }

    /// The questions that make sense now: those of the protocol, and impossible commands for the selected
    /// node.
    pub fn open(facts: &Facts, node: Option<NodeId>) -> Vec<NonEvent> {
        let known = facts.profile.why_not.iter();
        let all = known.flat_map(|it| (it.open)(facts).into_iter().map(|with| NonEvent::Known(it, with)));
        let node = node.and_then(|node| facts.node(node));
        let lines = node.map(|node| ineffective_commands(node, facts)).unwrap_or_default();
        all.chain(lines.into_iter().map(NonEvent::Line)).collect()
    }

    /// Parses a question. Its first word may be inflected: both `accept` and `accepted` are valid.
    pub fn read(mut words: CommandWords<'_>, grammar: &Grammar) -> Result<NonEvent, Diagnostic> {
        let all = words;
        let first = words.need("question")?;
        let Some(known) = grammar.profile.why_not.iter().find(|known| first.text.starts_with(known.word))
        else {
            return NonEvent::line(all, first, grammar);
        };
        let mut values = Vec::new();
        for blank in known.blanks {
            let next = words.rest().text;
            values.push(match blank {
                QuestionArgument::Node if may_omit_node(known, next) => Datum::Nothing,
                QuestionArgument::Node | QuestionArgument::From => grammar.need_node(&mut words)?.into(),
                QuestionArgument::Index => index(words.need("number")?)?.into(),
                QuestionArgument::Value => rest(&mut words, "command")?.text.into(),
            });
        }
        words.end()?;
        Ok(NonEvent::Known(known, values))
    }

    fn line(all: CommandWords<'_>, first: Word<'_>, grammar: &Grammar) -> Result<NonEvent, Diagnostic> {
        if stored_verb(first.text).is_some() {
            let acts = |line: &ScriptCommand| {
                matches!(
                    line,
                    ScriptCommand::Event(_) | ScriptCommand::Message(..) | ScriptCommand::Restore(..)
                )
            };
            let line = grammar.parse(all)?.filter(acts);
            return line.map(NonEvent::Line).ok_or_else(|| wrong("error.no-event", first));
        }
        let known = grammar.profile.why_not.iter().map(|known| known.word);
        let valid = known.chain(["deliver", "request", "fire"]);
        let more = ["drop", "duplicate", "delay", "release", "kill", "restart", "inject", "fix"];
        let unknown = Diagnostic::unknown("error.question", first.text, valid.clone()).at(first.column);
        Err(unknown.nearest(first.text, valid.chain(more)))
    }

    /// What prevented it, or when it happened.
    pub fn answer(&self, past: &mut Past<'_>, facts: &Facts) -> Findings {
        let present = past.present();
        let mut inquiry = Inquiry { past, facts };
        let answer = match self {
            NonEvent::Known(known, values) if values.first() == Some(&Datum::Nothing) => {
                let of = |node: NodeId| [&[node.into()], &values[1..]].concat();
                match default_nodes(known, facts)[..] {
                    [only] => NonEvent::Known(known, of(only)).answer(inquiry.past, facts),
                    ref all => {
                        inquiry.all(all.iter().map(|node| Obstacle::Because(known, of(*node))).collect())
                    }
                }
            }
            NonEvent::Known(known, values) => {
                let tried = |obstacle| match obstacle {
                    Obstacle::Trial(node, goal) => Obstacle::Says(remedy::find(present, facts, node, &goal)),
                    other => other,
                };
                inquiry.all((known.grounds)(facts, values).into_iter().map(tried).collect())
            }
            NonEvent::Line(line) => inquiry.possible(line),
        };
        // Several obstacles may lead to the same outage.
        Findings { says: distinct(answer.says), ..answer }
    }
}

/// Whether the rest of a question is complete without its node, as in `lead` and `commit 1`.
fn may_omit_node(known: &WhyNot, rest: &str) -> bool {
    match known.blanks {
        [QuestionArgument::Node] => rest.is_empty(),
        [QuestionArgument::Node, QuestionArgument::Index] => number(rest).is_some(),
        _ => false,
    }
}

/// The nodes that a question without a node is about: the leader where one decides, and otherwise all.
fn default_nodes(known: &WhyNot, facts: &Facts) -> Vec<NodeId> {
    let leader = facts.newest_leader().filter(|_| ["lead", "commit"].contains(&known.word));
    leader.map_or_else(|| facts.config.all().collect(), |leader| vec![leader.id])
}

/// Commands for a node that are impossible now or would have no effect.
fn ineffective_commands(node: &NodeFacts, facts: &Facts) -> Vec<ScriptCommand> {
    let armed = |timer: &Timer| node.timers.iter().any(|(armed, _)| *armed == timer);
    let refuses = !node.up || (node.profile.refuses)(node);
    let request = refuses.then(|| Event::Request(node.id, "x".into()));
    let used = |timer: &Timer| timer.only.is_none_or(|choice| !facts.config.is(choice, choice.usual));
    let why_silent = node.profile.timers.iter().filter(|timer| !armed(timer) && used(timer));
    let fires = why_silent.map(|timer| Event::Fire(node.id, timer, None));
    let other = if node.up { Event::Restart(node.id) } else { Event::Crash(node.id) };
    request.into_iter().chain(fires).chain([other]).map(ScriptCommand::Event).collect()
}

impl Inquiry<'_, '_> {
    pub(super) fn all(&mut self, obstacles: Vec<Obstacle>) -> Findings {
        obstacles
            .into_iter()
            .filter_map(|obstacle| self.one(obstacle))
            .fold(Findings::default(), Findings::with)
    }

    /// Checks one condition. Returns `None` if it prevented nothing.
    fn one(&mut self, obstacle: Obstacle) -> Option<Findings> {
        Some(match obstacle {
            Obstacle::Says(text) => Findings::new(given::qualify(text, self.past.history)),
            Obstacle::At(text, earlier) => {
                let number = self.event(&earlier).unwrap_or(0);
                self.past.tells(text, number)
            }
            Obstacle::If(text, earlier) => {
                self.event(&earlier).map(|number| self.past.tells(text, number))?
            }
            Obstacle::Names(text, earlier) => {
                Findings { moments: Vec::new(), ..self.one(Obstacle::At(text, earlier))? }
            }
            Obstacle::Shows(earlier) => Findings::default().with_evidence_from(self.event(&earlier)),
            Obstacle::Stopped(node) => self.stopped(node)?,
            Obstacle::LostDisk(node) => self.lost_disk(node, 0)?,
            Obstacle::Apart(one, other) => self.cut_off(one, other).or_else(|| self.cut_off(other, one))?,
            Obstacle::Refused(grant, by, requester) => self.refused(grant, by, requester),
            Obstacle::Requests(grant, by, requester, predicate) => {
                self.requests(grant, &predicate).unwrap_or_else(|| {
                    let unsent = UiText::plain("why-not.unsent").with("node", by).with("from", requester);
                    Findings::new(unsent).with(self.cut_off(requester, by).unwrap_or_default())
                })
            }
            Obstacle::Election(node, start, explain) => {
                self.all(explain(self.facts, &trial::with_later(self.past.present(), node, start)))
            }
            Obstacle::Trial(..) => return None,
            Obstacle::Sent(predicate, explain) => {
                let (_, message) = sent(self.past, predicate)?;
                self.all(explain(self.facts, &*message))
            }
            Obstacle::Message(predicate) => MessageFate::of_newest(self.past, predicate)?.answer(self.past),
            Obstacle::Missing(predicate) => match MessageFate::of_newest(self.past, predicate)? {
                fate if fate.arrived() => return None,
                fate => fate.answer(self.past),
            },
            Obstacle::Asked(grant, predicate) => match MessageFate::of_newest(self.past, predicate)? {
                fate if fate.arrived() => self.answered(grant, fate.shown()),
                fate => fate.answer(self.past),
            },
            Obstacle::Answered(grant, predicate) => {
                let fate = MessageFate::of_newest(self.past, predicate).filter(MessageFate::arrived)?;
                self.answered(grant, fate.shown())
            }
            Obstacle::Abandoned(node, request) => self.abandoned(node, request)?,
            Obstacle::Because(known, values) => self.all((known.grounds)(self.facts, &values)),
            Obstacle::First(alternatives) => {
                let mut answers = alternatives.into_iter().map(|obstacles| self.all(obstacles));
                answers.find(|answer| !answer.says.is_empty())?
            }
        })
    }

    fn event(&mut self, earlier: &Earlier) -> Option<u64> {
        self.past.event(earlier, self.past.here() + 1)
    }

    /// What became of the newest request from one node to another.
    fn refused(&mut self, grant: &'static Grant, by: NodeId, requester: NodeId) -> Findings {
        // A snapshot is sent in place of entries, and answered in the same way.
        let is_request = |message: &dyn AnyEnvelope| {
            let is_snapshot = grant.asks.tells == "entries" && message.kind().line == "snapshot";
            (message.from(), message.to()) == (requester, by)
                && (message.kind().line == grant.asks.line || is_snapshot)
        };
        let newest = MessageFate::of_newest(self.past, is_request);
        let answer = newest.and_then(|newest| self.requests(grant, &|message| message.id() == newest.id));
        answer.unwrap_or_else(|| {
            Findings::new(about("never", grant, by, requester)).with(self.why_silent(requester))
        })
    }

    /// What became of the requests for one thing: the fate of the newest if it has not arrived, and the answer to the
    /// last one that did. Returns `None` if none was sent.
    fn requests(&mut self, grant: &Grant, predicate: &dyn Fn(&dyn AnyEnvelope) -> bool) -> Option<Findings> {
        let (at, newest) = sent(self.past, predicate)?;
        let (fate, from, to) = (MessageFate::of(newest.id(), at, self.past), newest.from(), newest.to());
        let answer = last_delivered(&predicate, self.past).map(|number| self.answered(grant, number));
        if fate.arrived() {
            return answer;
        }
        let open = Findings::new(about("open", grant, to, from).with("message", newest.id().to_string()));
        let open = open.with(fate.answer(self.past)).with(self.cut_off(from, to).unwrap_or_default());
        Some(open.with(answer.unwrap_or_default()))
    }

    /// Why a node sends no request: it is down or paused, or has another role.
    fn why_silent(&mut self, node: NodeId) -> Findings {
        let role = self.facts.profile.office.map(|field| Place::Of(node, field.whole()));
        self.stopped(node).or_else(|| Some(self.about_place(role?))).unwrap_or_default()
    }

    /// Whether an event granted the request in its message.
    fn granted(&mut self, grant: &Grant, number: u64) -> bool {
        let is_granted = |message: &dyn AnyEnvelope| {
            let yes = grant.flag.is_empty() || message.field(grant.flag) == Some(Datum::Flag(true));
            message.kind().line == grant.grants.line && yes
        };
        self.past.step(number).is_some_and(|step| step.sent.iter().any(|message| is_granted(&**message)))
    }

    /// The answer to the request that arrived with this event.
    fn answered(&mut self, grant: &Grant, number: u64) -> Findings {
        let Some(message) = self.past.trail.message(number) else { return Findings::default() };
        if message.step() == number {
            // Some traces record deliveries but not sends, so the reply is unknown.
            return Findings::default().shown(number);
        }
        let is_granted = self.granted(grant, number);
        let text = about(if is_granted { "did" } else { "refused" }, grant, message.to(), message.from());
        let lost = self.lost_disk(message.to(), number).filter(|_| is_granted).unwrap_or_default();
        self.past.tells(text.with("message", message.id().to_string()), number).with(lost)
    }

    /// The last event after a step that wiped or restored a node's disk.
    fn lost_disk(&self, node: NodeId, after: u64) -> Option<Findings> {
        (after + 1..=self.past.here()).rev().find_map(|number| {
            let key = match self.past.trail.moment(number)?.event {
                Event::Wipe(own) if own == node => "why-not.wiped",
                Event::Restore(own, _) if own == node => "why-not.restored",
                _ => return None,
            };
            Some(self.past.tells(UiText::plain(key).with("node", node), number))
        })
    }

    /// The last event that ended a node's leadership while a request was pending.
    fn abandoned(&self, node: NodeId, request: u64) -> Option<Findings> {
        let doing = |number: u64| self.past.trail.activities(number)[node.index()];
        let is_pending = |number: u64| {
            let (sim, _) = self.past.history.replay(self.past.id(number));
            sim.clients().get(request).is_some_and(|it| it.node == node && it.is_pending())
        };
        let number = (1..=self.past.here()).rev().find(|number| {
            doing(number - 1) == Activity::Leads
                && doing(*number) != Activity::Leads
                && is_pending(number - 1)
        })?;
        let key = if doing(number) == Activity::Down {
            "why-not.abandoned-crash"
        } else {
            "why-not.abandoned-step-down"
        };
        Some(self.past.tells(UiText::plain(key).with("node", node).with("number", request + 1), number))
    }

    /// Why messages from one node to another are lost.
    fn cut_off(&mut self, from: NodeId, to: NodeId) -> Option<Findings> {
        self.stopped(to).or_else(|| {
            let text = UiText::plain("why-not.cut").with("from", from).with("to", to);
            let is_cut = self.facts.is_cut(from, to);
            let number = is_cut.then(|| self.writer(Place::Link(from, to)))?;
            Some(self.past.tells(text, number))
        })
    }

    /// Why a command is rejected now or, if it is possible, what it would do.
    fn possible(&mut self, line: &ScriptCommand) -> Findings {
        let sim = self.past.present();
        match self.past.history.event_of(line) {
            None => Findings::default(),
            Some(Err(refusal)) => Findings::new(refusal).with(self.message_fate(line).unwrap_or_default()),
            Some(Ok(event)) => match sim.check(&event) {
                Err(refusal) => Findings::new(refusal).with_evidence_from(self.blocking_events(&event)),
                Ok(()) => dry_run(&event, sim),
            },
        }
    }

    /// The fate of the newest message that matches a command.
    fn message_fate(&self, line: &ScriptCommand) -> Option<Findings> {
        let ScriptCommand::Message(_, address @ Address::Route { .. }) = line else { return None };
        Some(MessageFate::of_newest(self.past, |message| address.fits(message))?.answer(self.past))
    }

    /// The events that made an event impossible.
    fn blocking_events(&mut self, event: &Event) -> Vec<u64> {
        let node = event.node().and_then(|node| self.facts.node(node));
        let runs = node.is_some_and(|node| node.up && !node.paused);
        let office = self.facts.profile.office;
        let place = match event {
            Event::Fire(node, ..) if runs => office.map(|field| Place::Of(*node, field.whole())),
            Event::Request(..) | Event::Read(..) | Event::Again(..) | Event::Order(..) if runs => None,
            other => other.node().map(Place::Up),
        };
        let number = place.map(|place| self.writer(place));
        let message = event.message().and_then(|id| {
            let envelope = &self.facts.messages.iter().find(|in_flight| in_flight.letter.id() == id)?.letter;
            let cut_off = self.cut_off(envelope.from(), envelope.to());
            let barrier = cut_off.and_then(|answer| answer.moments.first().copied());
            barrier.or_else(|| MessageFate::of(id, envelope.step(), self.past).ended)
        });
        number.into_iter().chain(message).collect()
    }
}

fn about(key: &str, grant: &Grant, by: NodeId, requester: NodeId) -> UiText {
    UiText::plain(format!("why-not.{key}-{}", grant.word)).with("node", by).with("from", requester)
}

/// The last event that delivered such a message.
fn last_delivered(predicate: &impl Fn(&dyn AnyEnvelope) -> bool, past: &Past<'_>) -> Option<u64> {
    (1..=past.here()).rev().find(|number| {
        let moment = past.trail.moment(*number);
        moment.is_some_and(|moment| matches!(moment.event, Event::Deliver(_)))
            && past.trail.message(*number).is_some_and(|message| predicate(&**message))
    })
}

/// Describes the effect of an event by applying it to a copy of the cluster.
fn dry_run(event: &Event, sim: &dyn Simulation) -> Findings {
    let mut answer = Findings::new(UiText::plain("why-not.possible"));
    if let Ok(step) = sim.fork().apply(event, sim.time()) {
        answer.says.extend(step.reasons.iter().map(|reason| reason.text(sim.profile().name)));
    }
    answer
}

old_names!(why::non_event);
