//! Weakens answers that might be false in a run that began in a given state, as in an exam question.
//!
//! Such a state shows each acceptor's last proposal, but not those that it has overwritten. A value may therefore have
//! been chosen before the run, and "no value is chosen" must become "no value is known to be chosen".

use crate::model::{Datum, UiText};
use crate::search::exact::reachability::{has_accepted, may_have_chosen_earlier};
use crate::sim::history::History;

/// Replaces a sentence that the time before the run could contradict.
pub(crate) fn hedge_for_given_state(text: UiText, history: &History) -> UiText {
    match cautious_key(&text, history) {
        Some(key) => text.reworded(key),
        None => text,
    }
}

/// The catalog key of a wording that claims less than this text, if the given state calls for one.
fn cautious_key(text: &UiText, history: &History) -> Option<&'static str> {
    if text.key == "why-not.few-accepted" && has_accepted(&history.initial_cluster().facts()) {
        return Some("why-not.few-known");
    }

    // These sentences all say that no value is chosen.
    let key = match &*text.key {
        "why-not.nothing-chosen" => "given.chosen-unknown",
        "why-not.slot-open" | "why-not.slot-abandoned" => "given.slot-unknown",
        "pane.chosen-none" => "given.none-known",
        "status.none-chosen" => "status.none-known",
        _ => return None,
    };
    let slot = text.arguments.iter().find_map(|value| match value {
        ("slot", Datum::Number(slot)) => Some(*slot),
        _ => None,
    });
    if may_have_chosen_earlier(&history.initial_cluster().facts(), slot) { Some(key) } else { None }
}
