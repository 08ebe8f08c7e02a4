//! The actions of a coordinator or participant.

use super::{Actions, Weight, receivers, sends};
use crate::model::{AnyEnvelope, UiText};
use crate::protocol::two_phase_commit::Server;
use crate::sim::Step;

pub fn actions(before: &Server, after: &Server, step: &Step, actions: &mut Actions) {
    let old = before.words();
    let new = after.words();

    for (number, word) in new.iter().filter(|(number, word)| old.get(number) != Some(word)) {
        let (key, weight) = match *word {
            "commit" => ("what-if.commits-transaction", Weight::Main),
            "abort" => ("what-if.aborts-transaction", Weight::Main),
            "open" => ("what-if.opens-transaction", Weight::Detail),
            "yes" => ("what-if.records-yes", Weight::Detail),
            _ => ("what-if.records-no", Weight::Detail),
        };
        actions.add(weight, UiText::plain(key).with("transaction", *number));
    }
    for number in old.keys().filter(|number| !new.contains_key(number)) {
        actions.main(UiText::plain("what-if.deletes-record").with("transaction", *number));
    }

    if after.balance() != before.balance() {
        actions.main(
            UiText::plain("what-if.sets-balance").with("old", before.balance()).with("new", after.balance()),
        );
    }
    if after.lock() != before.lock() {
        let key = if after.lock().is_some() { "what-if.locks" } else { "what-if.unlocks" };
        actions.detail(UiText::plain(key).with("transaction", after.lock()));
    }

    for number in new.keys() {
        let counted = before.yes_votes(*number);
        for voter in after.yes_votes(*number).iter().filter(|voter| !counted.contains(*voter)) {
            actions.main(UiText::plain("what-if.counts-yes").with("node", voter));
        }
    }

    for message in &step.sent {
        send(&**message, step, actions);
    }
}

fn send(message: &dyn AnyEnvelope, step: &Step, actions: &mut Actions) {
    let key = match message.kind().trace {
        "prepare" => return actions.main(sends("Prepare", step, message)),
        "yes" => "what-if.votes-yes",
        "no" => "what-if.votes-no",
        "commit" => "what-if.tells-commit",
        "abort" => "what-if.tells-abort",
        "inquire" => "what-if.inquires",
        _ => return actions.add(Weight::Choice, sends("Done", step, message)),
    };

    let text = UiText::plain(key).with("transaction", message.field("transaction"));
    actions.main(text.with("nodes", receivers(step, message)));
}

/// What a crash loses. With presumed abort, the coordinator may lose any transaction that has not committed.
pub fn losses(before: &Server, after: &Server, actions: &mut Actions) {
    let kept = after.words();
    for (number, word) in before.words() {
        let is_optional = before.coordinates() && word != "commit";
        let key = match word {
            _ if kept.get(&number) == Some(&word) || is_optional && kept.contains_key(&number) => continue,
            "commit" => "what-if.loses-commit",
            "yes" => "what-if.loses-yes",
            _ => "what-if.loses-record",
        };

        let weight = if is_optional { Weight::Choice } else { Weight::Main };
        actions.add(weight, UiText::plain(key).with("transaction", number));
    }

    if after.balance() != before.balance() {
        actions.main(
            UiText::plain("what-if.loses-balance").with("old", before.balance()).with("new", after.balance()),
        );
    }
}
