//! The message column of a sequence diagram: a message, a client's request or a timer.

use crate::explain::why::causal_history::message_reference;
use crate::i18n::MessageCatalog;
use crate::model::overview::Tile;
use crate::model::{AnyEnvelope, Datum, Event, NodeNames, UiText};
use crate::protocol::classify::has_misleading_term;
use crate::session::describe;
use crate::sim::Step;
use crate::util::text::{clip, escape_controls};

/// The maximum number of characters of a label.
const MAX_CHARS: usize = 56;
/// The fields that tell the messages of one type apart, with the text that adds each to a label.
const QUALIFIERS: [(&str, &str); 4] = [
    ("term", "sequence.in-term"),
    ("view", "sequence.in-view"),
    ("slot", "sequence.in-slot"),
    ("transaction", "sequence.in-transaction"),
];

/// The label of a step's message, request or timer; empty for other events.
pub(super) fn of_step(step: &Step, catalog: &MessageCatalog) -> String {
    if let Some(message) = step.message.as_deref() {
        return of_message(message, catalog);
    }
    let Some(text) = of_request_or_timer(&step.event, catalog.names()) else { return String::new() };
    clip(&catalog.format(&text), MAX_CHARS).into_owned()
}

/// The label of a client's request or of a timer; `None` for other events.
pub(crate) fn of_request_or_timer(event: &Event, names: &NodeNames) -> Option<UiText> {
    Some(match event {
        Event::Request(_, command) => {
            UiText::plain("sequence.request").with("text", Tile::named_label(Some(command.as_str()), names))
        }
        Event::Read(_, key, _) => UiText::plain("sequence.read").with("text", key.clone()),
        Event::Retry(number, _) => UiText::plain("sequence.retry").with("number", *number),
        Event::Timeout(_, timer, _) => UiText::plain("sequence.timer").with("timer", timer.name),
        _ => return None,
    })
}

/// The label of a message, with its term, view, slot or transaction.
pub(super) fn of_message(message: &dyn AnyEnvelope, catalog: &MessageCatalog) -> String {
    let Some(text) = catalog_label(message, catalog) else {
        // A protocol of another crate may have no labels.
        let text =
            format!("{} {}", message.kind().paper_name, describe::message_contents(message, catalog.names()));
        return clip(&escape_controls(text.trim_end()), MAX_CHARS).into_owned();
    };

    let mut label = clip(&text, MAX_CHARS).into_owned();
    if has_misleading_term(message) {
        return label;
    }
    for (field, key) in QUALIFIERS {
        if let Some(number) = message.field(field) {
            label = catalog.fill(key, &[("text", label.into()), ("number", number)]);
        }
    }
    label
}

/// The label that the catalog has for a message, if it has one.
fn catalog_label(message: &dyn AnyEnvelope, catalog: &MessageCatalog) -> Option<String> {
    let text = message_reference(message, catalog.names());
    let Datum::Nested(label) = text.argument("kind") else { return None };
    let key = label.key;
    let mut values = text.arguments;

    // The catalog returns a missing key as its own text.
    if catalog.get(&key) == key {
        return None;
    }

    // A row has room for all entries, and for the whole store. The first value with a name is the one that is used, so
    // this store replaces the short one of the map.
    if let Some(entries) = message.field("entries") {
        values.push(("all", entries));
    }
    if let Some(store) = message.field("store") {
        values.insert(0, ("store", store));
    }

    // The `-whole` form of a label has more fields. It is used unless it is written as a quotation.
    let whole_key = format!("{key}-whole");
    let is_quotation = catalog.has(&format!("{whole_key}-unquoted"));
    Some(catalog.fill(if is_quotation { &key } else { &whole_key }, &values))
}

/// The color of a message's ballot, or else of its term, view or transaction.
pub(super) fn hue(message: &dyn AnyEnvelope) -> u64 {
    match (message.field("ballot"), message.field("transaction")) {
        (Some(Datum::Ballot(ballot)), _) => ballot.hue(),
        (_, Some(Datum::Number(transaction))) => transaction,
        _ => message.epoch(),
    }
}
