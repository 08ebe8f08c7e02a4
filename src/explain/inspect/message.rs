//! The fields of a message, each beside the receiver's value that it is compared with.

use super::{DeliveryPrediction, Guide, ValueWriter, Variable};
use crate::i18n::MessageCatalog;
use crate::model::{AnyEnvelope, AnyInFlight, Datum, NodeSet, Profile, UiText};
use crate::protocol::classify::is_heartbeat;
use crate::sim::history::History;
use crate::util::text::join;
use crate::util::text::{camel_case, capitalized};
use std::sync::Arc;

/// The name of the row that has the rule by which the sender is refused.
const SENDER: &str = "sender";

/// The inside of a message in flight.
#[derive(Clone, Debug)]
pub struct MessageReport {
    /// The inspected message, with its sender and receiver.
    pub message: Arc<dyn AnyEnvelope>,
    /// Its fields, in the paper's order.
    pub fields: Vec<FieldRow>,
    /// What the receiver would do. `None` if that is for the learner to say.
    pub prediction: Option<DeliveryPrediction>,
}

/// One field of a message.
#[derive(Clone, Debug)]
pub struct FieldRow {
    /// The paper's name, which is the same in every language.
    pub name: String,
    /// The value in the message.
    pub value: Datum,
    /// The receiver's side, if it has one.
    pub comparison: Option<Comparison>,
}

/// What the receiver has, and how a field relates to that.
#[derive(Clone, Debug)]
pub struct Comparison {
    /// The receiver's value.
    pub receiver_variable: Variable,
    /// The relation of the two values. It never says what the receiver does, since a bug may skip the check.
    pub result: Option<(CheckResult, UiText)>,
}

/// What a comparison means to a correct node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CheckResult {
    /// The message passes a check.
    Passes,
    /// It fails one, so a correct node rejects or ignores it.
    Fails,
    /// The relation matters, but it is not a check.
    NotACheck,
}

impl Comparison {
    pub(super) fn with(label: impl Into<UiText>, value: impl Into<Datum>) -> Comparison {
        Comparison { receiver_variable: Variable::new(label, value), result: None }
    }

    pub(super) fn passes(self, relation: impl Into<UiText>) -> Comparison {
        Comparison { result: Some((CheckResult::Passes, relation.into())), ..self }
    }

    pub(super) fn fails(self, relation: impl Into<UiText>) -> Comparison {
        Comparison { result: Some((CheckResult::Fails, relation.into())), ..self }
    }

    pub(super) fn notes(self, relation: impl Into<UiText>) -> Comparison {
        Comparison { result: Some((CheckResult::NotACheck, relation.into())), ..self }
    }
}

impl MessageReport {
    /// Inspects a message that is in flight at the history's current moment.
    pub fn of(flight: &AnyInFlight, history: &History) -> MessageReport {
        let message = &*flight.message;
        let receiver = history.cluster().node(message.to());
        let guide = Guide::of(receiver.profile);

        let mut fields = Vec::new();
        for (name, value) in (guide.fields)(message) {
            let comparison = if receiver.up { (guide.compare)(name, message, &receiver) } else { None };
            fields.push(FieldRow { name: camel_case(name), value, comparison });
        }

        // A rule may look at something that no field is compared with, such as a lease.
        let prediction = DeliveryPrediction::of(flight, history);
        let mut results = fields.iter().filter_map(|field| field.comparison.as_ref()?.result.as_ref());
        if !results.any(|(mark, _)| *mark == CheckResult::Fails)
            && let Some(rule) = prediction.refusing_rule()
        {
            let check =
                Comparison::with("inspect.name.rule", String::from(rule.name)).fails("inspect.check.refuses");
            fields.push(FieldRow {
                name: SENDER.into(),
                value: message.from().into(),
                comparison: Some(check),
            });
        }
        MessageReport { message: flight.message.clone(), fields, prediction: Some(prediction) }
    }

    /// Removes everything that tells what the receiver will do.
    pub(crate) fn hide_predictions(&mut self) {
        self.prediction = None;
        self.fields.retain(|field| field.name != SENDER);
        for field in &mut self.fields {
            field.comparison = None;
        }
    }

    /// The type, the sender and the receiver.
    pub(crate) fn title(&self, catalog: &MessageCatalog) -> String {
        title(&*self.message, NodeSet::from_iter([self.message.to()]), catalog)
    }
}

/// The fields of a message that was sent to these nodes, as one line for an exercise.
pub(crate) fn fields_line(
    message: &dyn AnyEnvelope,
    receivers: NodeSet,
    profile: &Profile,
    catalog: &MessageCatalog,
) -> String {
    let writer = ValueWriter::with_default_limit(catalog);
    let fields = (Guide::of(profile).fields)(message);
    let texts = fields.iter().map(|(name, value)| format!("{} {}", camel_case(name), writer.value(value)));

    writer.labeled(title(message, receivers, catalog), join(texts, " · "))
}

fn title(message: &dyn AnyEnvelope, receivers: NodeSet, catalog: &MessageCatalog) -> String {
    // Scripts name the reply to `vote` `vote-reply`.
    let script_name = message.kind().script_name;
    let (key, request) = match script_name.strip_suffix("-reply") {
        Some(request) => ("inspect.reply-title", request),
        None if is_heartbeat(message) && script_name != "heartbeat" => {
            ("inspect.heartbeat-title", script_name)
        }
        None => ("inspect.message-title", script_name),
    };

    let name = match request {
        "vote" | "append" | "snapshot" => message.kind().paper_name.trim_end_matches(" result").into(),
        "prevote" => "PreVote".into(),
        "refuse" => "Reject".into(),
        "learn" => "CatchUp".into(),
        other => join(other.split('-').map(capitalized), ""),
    };
    catalog.format(&UiText::plain(key).with("name", name).with("from", message.from()).with("to", receivers))
}

/// The fields of a message, of which some get another name than they have in traces.
pub(super) fn renamed(
    message: &dyn AnyEnvelope,
    names: &[(&str, &'static str)],
) -> Vec<(&'static str, Datum)> {
    let mut fields = message.fields();
    for (name, _) in &mut fields {
        if let Some((_, shown)) = names.iter().find(|(traced, _)| traced == name) {
            *name = shown;
        }
    }
    fields
}

/// The field of this name, if it is a number.
pub(super) fn number(message: &dyn AnyEnvelope, name: &str) -> Option<u64> {
    if let Datum::Number(number) = message.field(name)? { Some(number) } else { None }
}
