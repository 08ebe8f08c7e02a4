//! The subjects of *why* questions, their syntax, and the event that answers each.

use super::past::{MessageFate, Past, about_message, sent};
use super::{Findings, Place, about, given, is_role};
use crate::expr::fact_table;
use crate::history::MomentId;
use crate::model::{
    Datum, Diagnostic, Earlier, Facts, Field, FieldPart, MessageId, NodeId, Profile, Reading, SafetyHistory,
    Selector, UiText, Verb, text::distinct, text::number,
};
use crate::sim::parse::{CommandWords, Grammar, Word, wrong};
use crate::sim::script::{Address, ScriptCommand};

/// The number of slots that an answer about a whole log lists.
const MAX_SLOTS: usize = 5;
/// The sentences about unused fields, which an answer about a whole node leaves out.
const UNUSED: [&str; 9] = [
    "why.field-none",
    "why.heard-none",
    "why.decision-none",
    "why.store-none",
    "why.balance-none",
    "why.locked-none",
    "why.open-none",
    "why.yes-none",
    "why.yes-cleared",
];

/// The subject of a `why` question.
#[derive(Clone, Debug, PartialEq)]
pub enum Subject {
    /// The event that led to a moment.
    Moment(MomentId),
    /// The current state of a node.
    Node(NodeId),
    /// A message and its fate.
    Message(MessageId),
    /// A field of a node, or a part of it.
    Part(NodeId, FieldPart),
    /// A numeric field of a node having reached at least this value.
    Reached(NodeId, FieldPart, u64),
    /// The violation of the guarantee with this id.
    Guarantee(&'static str),
    /// The answer to the client request with this number, from 1.
    Answer(u64),
    /// The chosen values.
    Chosen,
}

impl Subject {
    /// The first words of all questions.
    pub fn words(profile: &Profile) -> Vec<&'static str> {
        let fields = profile.questions().map(|field| field.word);
        let own = ["moment", "step", "answer"].into_iter().chain(profile.log.map(|_| "entry"));
        let own = own.chain(chosen_values(profile).map(|_| "chosen"));
        fields.chain(own).chain(profile.guarantees.iter().map(|guarantee| guarantee.id)).collect()
    }

    /// Parses the words that follow `why`.
    pub fn read(
        mut words: CommandWords<'_>,
        grammar: &Grammar,
        past: &Past<'_>,
    ) -> Result<Subject, Diagnostic> {
        let subject = Subject::parse_prefix(&mut words, grammar, past)?;
        words.end()?;
        Ok(subject)
    }

    fn parse_prefix(
        words: &mut CommandWords<'_>,
        grammar: &Grammar,
        past: &Past<'_>,
    ) -> Result<Subject, Diagnostic> {
        let (mut all, profile) = (*words, grammar.profile);
        let first = words.need("subject")?;
        if let Ok(node) = grammar.node(first) {
            return Ok(Subject::Node(node));
        }
        let number_of = |id: &str| number(id).is_some();
        if first.text.contains('>') || first.text.strip_prefix('m').is_some_and(number_of) {
            let address = grammar.address(&mut all)?;
            *words = all;
            return message(first, address, past);
        }
        if let Some(guarantee) = profile.guarantees.iter().find(|guarantee| guarantee.id == first.text) {
            return Ok(Subject::Guarantee(guarantee.id));
        }
        if first.text == "answer" {
            return Ok(Subject::Answer(index(words.need("number")?)?));
        }
        if first.text == "chosen" && chosen_values(profile).is_some() {
            return Ok(Subject::Chosen);
        }
        if matches!(first.text, "moment" | "step") {
            let word = words.need("number")?;
            let id = number(word.text).ok_or_else(|| wrong("error.number", word))?;
            return Ok(Subject::Moment(usize::try_from(id).unwrap_or(usize::MAX)));
        }
        let log = profile.log.filter(|_| first.text == "entry");
        let is_named = |field: &&Field| {
            field.word == first.text || fact_table::field_named(first.text, &[field.name]).is_some()
        };
        let Some(field) = log.or_else(|| profile.questions().find(is_named)) else {
            let unknown = Diagnostic::unknown("error.subject", first.text, Subject::words(profile));
            return Err(unknown.at(first.column));
        };
        let node = grammar.need_node(words)?;
        if log.is_some() {
            return Ok(Subject::Part(node, field.index(index(words.need("number")?)?)));
        }
        let counts = matches!(past.present().node(node).read(field.whole()), Datum::Number(_));
        match if counts { words.next() } else { None } {
            Some(word) => Ok(Subject::Reached(node, field.whole(), index(word)?)),
            None => Ok(Subject::Part(node, field.whole())),
        }
    }

    /// Answers the question. Fails if the subject does not exist in this run.
    pub fn answer(&self, past: &mut Past<'_>, facts: &Facts) -> Result<Findings, Diagnostic> {
        let mut inquiry = Inquiry { past, facts };
        match *self {
            Subject::Moment(id) => {
                let number = inquiry.past.trail.number(id);
                let number = number.ok_or_else(|| Diagnostic::plain("why.elsewhere").with("moment", id))?;
                Ok(Findings::default().shown(number))
            }
            Subject::Node(node) => Ok(inquiry.about_node(node)),
            Subject::Message(id) => inquiry.about_message(id),
            Subject::Part(node, part) => inquiry.about_part(node, part),
            Subject::Reached(node, part, least) => inquiry.reached(node, part, least),
            Subject::Guarantee(id) => inquiry.about_guarantee(id),
            Subject::Answer(number) => inquiry.about_answer(number),
            Subject::Chosen => Ok(inquiry.about_chosen()),
        }
    }
}

/// The run, and the visible facts of its current moment.
pub(super) struct Inquiry<'a, 'b> {
    pub(super) past: &'a mut Past<'b>,
    pub(super) facts: &'a Facts,
}

impl Inquiry<'_, '_> {
    /// The last event that wrote a location. 0 is the start.
    pub(super) fn writer(&mut self, place: Place) -> u64 {
        self.past.writer(place, self.past.here() + 1, 1).unwrap_or(0)
    }

    /// The last event that wrote a value, and the value.
    pub(super) fn about_place(&mut self, place: Place) -> Findings {
        let number = self.past.since(place, self.past.here() + 1).unwrap_or(0);
        let node = if let Place::Of(node, _) = place { self.facts.node(node) } else { None };
        self.past.tells(place.sentence(if number == 0 { "-start" } else { "-is" }, node), number)
    }

    fn about_part(&mut self, node: NodeId, part: FieldPart) -> Result<Findings, Diagnostic> {
        if let Some(answer) = self.about_decision(node, part) {
            return Ok(answer);
        }
        if let Some(answer) = self.lost_memory(node, part.field) {
            return Ok(answer);
        }
        let Selector::Index(index) = part.of else { return Ok(self.about_field(node, part.field)) };
        let answer = self.about_place(Place::Of(node, part));
        let last = self.facts.node(node).map_or(0, |node| node.read(part.field.whole()).last_index());
        if answer.moments != [0] || index <= last {
            return Ok(answer);
        }
        let what = UiText::plain("why.no-entry").with("node", node).with("index", index);
        Err(Diagnostic::new(what.with("last", last)))
    }

    /// For a volatile field of a crashed node, whose initial value must not pass for its knowledge, and for its role.
    fn lost_memory(&mut self, node: NodeId, field: &'static Field) -> Option<Findings> {
        self.facts.node(node).filter(|node| !node.up && (!field.is_on_disk() || is_role(field)))?;
        Some(self.stopped(node)?.and(UiText::plain("why.memory-lost").with("node", node)))
    }

    /// A whole field. One with a value for each slot gets a sentence for each of the last slots.
    fn about_field(&mut self, node: NodeId, field: &'static Field) -> Findings {
        let has_slots = self.facts.profile.message_fields.iter().any(|it| it.name == "slot");
        let Some(facts) = self.facts.node(node) else { return Findings::default() };
        let mut slots: Vec<u64> = match facts.read(field.whole()) {
            Datum::Slots(slots) => slots.iter().map(|(slot, _)| *slot).collect(),
            Datum::Commands(log) if has_slots => (1..=log.last_index()).collect(),
            _ => return self.about_place(Place::Of(node, field.whole())),
        };
        slots.retain(|slot| facts.read(field.index(*slot)) != Datum::Nothing);
        if slots.is_empty() {
            return Findings::new(
                UiText::plain(if field.is_on_disk() { "why.no-slot-accepted" } else { "why.no-slot-known" })
                    .with("node", node),
            );
        }
        let last = slots[slots.len().saturating_sub(MAX_SLOTS)..].iter();
        last.fold(Findings::default(), |all, slot| {
            all.with(self.about_place(Place::Of(node, field.index(*slot))))
        })
    }

    /// A coordinator's decision on its newest transaction. The field holds only a commit, so the protocol is asked.
    fn about_decision(&mut self, node: NodeId, part: FieldPart) -> Option<Findings> {
        let mut known = self.facts.profile.why_not.iter().filter(|_| part.field.word == "decision");
        let outcome = known.find(|known| known.word == "outcome")?;
        Some(self.all((outcome.grounds)(self.facts, &[node.into()]))).filter(|answer| !answer.says.is_empty())
    }

    /// The chosen values, and the event that chose the last of them.
    fn about_chosen(&mut self) -> Findings {
        let read = chosen_values(self.facts.profile).unwrap_or(|_| Datum::Nothing);
        let chosen = read(&self.facts.ledger);
        let value = |item: Datum| match item {
            Datum::Record(parts) => parts.into_iter().next_back().map_or(Datum::Nothing, |(_, value)| value),
            value => value,
        };
        let values: Vec<Datum> = chosen.items().into_iter().flatten().map(value).collect();
        if values.is_empty() {
            return Findings::new(given::qualify(UiText::plain("why-not.nothing-chosen"), self.past.history));
        }
        let since = Earlier::since(move |history| read(history) == chosen);
        let number = self.past.event(&since, self.past.here() + 1).unwrap_or(0);
        self.past.tells(UiText::plain("why.chosen").with("values", values), number)
    }

    /// The event with which a number reached a value.
    fn reached(&mut self, node: NodeId, part: FieldPart, least: u64) -> Result<Findings, Diagnostic> {
        if let Some(answer) = self.lost_memory(node, part.field) {
            return Ok(answer);
        }
        let value = self.facts.node(node).map(|node| node.read(part));
        let is_reached = matches!(value, Some(Datum::Number(number)) if number >= least);
        let text = |end| about(node, part, end).with("index", least).with("value", value.clone());
        if !is_reached {
            return Err(Diagnostic::new(text("-below")));
        }
        let number = self.past.event(&Earlier::Reached(node, part, least), self.past.here() + 1);
        Ok(self.past.tells(text("-reached"), number.unwrap_or(0)))
    }

    /// For a node that is down or paused: the event that stopped it.
    pub(super) fn stopped(&mut self, node: NodeId) -> Option<Findings> {
        let node = self.facts.node(node).filter(|node| !node.up || node.paused)?;
        let number = self.writer(Place::Up(node.id));
        let key = if node.up { "why-not.paused" } else { "why-not.down" };
        Some(self.past.tells(UiText::plain(key).with("node", node.id), number))
    }

    /// The fields of a node, each with the event that wrote it, and the newest of these events.
    fn about_node(&mut self, node: NodeId) -> Findings {
        let (profile, mut answer) = (self.facts.profile, self.stopped(node).unwrap_or_default());
        let fields =
            if profile.told.is_empty() { profile.questions().collect() } else { profile.told.to_vec() };
        for field in fields {
            let part = self.about_decision(node, field.whole()).or_else(|| self.lost_memory(node, field));
            let part = part.unwrap_or_else(|| self.about_field(node, field));
            // A field that has never had a value belongs to another role.
            if part.says.iter().any(|text| UNUSED.contains(&&*text.key)) {
                continue;
            }
            answer.says.extend(part.says);
            answer.moments.extend(part.moments);
        }
        answer.says = distinct(answer.says);
        answer.moments.sort_unstable_by(|one, other| other.cmp(one));
        answer.moments.dedup();
        answer
    }

    /// The event that sent a message, and the fate of the message.
    fn about_message(&self, id: MessageId) -> Result<Findings, Diagnostic> {
        let missing = || Diagnostic::plain("why.no-message").with("message", id.to_string());
        let (at, message) = sent(self.past, |message| message.id() == id).ok_or_else(missing)?;
        let mut text = about_message(&*message).with("moment", at).with("is", "");
        text.key = "why.message-sent".into();
        let mut answer = Findings::new(text);
        answer.says.extend(MessageFate::of(id, at, self.past).answer(self.past).says);
        Ok(answer.shown(at))
    }

    /// The event that violated a guarantee, and the earlier event that it contradicts.
    fn about_guarantee(&mut self, id: &'static str) -> Result<Findings, Diagnostic> {
        let known = self.facts.ledger.violations.iter().find(|violation| violation.guarantee == id);
        let holds = || Diagnostic::plain("why.holds").with("guarantee", String::from(id));
        let violation = known.ok_or_else(holds)?;

        let mut answer = Findings::default().shown(violation.step);
        if let Some(culprit) = self.past.culprit(violation) {
            let text = UiText::plain("why.bug-acted").with("name", String::from(culprit.bug.name));
            let deed = culprit.reason.text(self.facts.profile.name);
            answer = answer.with(self.past.tells(text, culprit.step)).and(deed);
        }
        let when = UiText::plain("why.broken-at").with("moment", violation.step);
        let answer = answer.and(violation.text()).and(when);
        Ok(answer.with_evidence_from(self.past.contradicted(violation)))
    }
}

/// Reads the chosen values from a safety history, if the protocol chooses values.
pub(super) fn chosen_values(profile: &Profile) -> Option<fn(&SafetyHistory) -> Datum> {
    let fact = profile.facts.iter().find(|fact| fact.name.name == "chosen")?;
    if let Reading::Outcome(read) = fact.read { Some(read) } else { None }
}

/// Parses a 1-based log index.
pub(super) fn index(word: Word<'_>) -> Result<u64, Diagnostic> {
    number(word.text).filter(|index| *index > 0).ok_or_else(|| wrong("error.count", word))
}

/// Finds a message by number or address: one in flight, otherwise the newest sent one.
fn message(first: Word<'_>, address: Address, past: &Past<'_>) -> Result<Subject, Diagnostic> {
    let (from, to, kind, nth) = match address {
        Address::Number(id) => return Ok(Subject::Message(id)),
        Address::Route { from, to, kind, nth } => (from, to, kind, nth),
    };
    let in_flight = past.history.event_of(&ScriptCommand::Message(Verb::Drop, address)).and_then(Result::ok);
    let sent = || sent(past, |message| address.fits(message)).filter(|_| nth == 1);
    let found = in_flight.and_then(|event| event.message()).or_else(|| Some(sent()?.1.id()));
    found.map(Subject::Message).ok_or_else(|| {
        let what = UiText::plain("why.never-sent").with("from", from).with("to", to);
        Diagnostic::new(what.with("kind", kind.map_or("", |kind| kind.line))).at(first.column)
    })
}
