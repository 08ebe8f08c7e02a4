//! Questions about what did happen, each with the subject that answers it.

use crate::history::History;
use crate::model::{Activity, AnyEnvelope, Datum, Facts, FieldPart, NOTHING, NodeFacts, NodeId, UiText};
use crate::why::past::about_message;
use crate::why::subject::chosen_values;
use crate::why::{Place, Subject};

/// The number of a log's newest entries that are asked about.
const MAX_ENTRIES: usize = 5;

pub(super) type Question = (Subject, UiText);

pub(crate) fn violations(facts: &Facts) -> Vec<Question> {
    let ask = |guarantee: &'static str| {
        let name = format!("guarantee.{guarantee}.name");
        (Subject::Guarantee(guarantee), UiText::plain("question.violation").with("kind", name))
    };
    facts.ledger.violations.iter().map(|violation| ask(violation.guarantee)).collect()
}

/// What the cluster has achieved: its chosen values, its leader and the leader's commits. Then the last step.
pub(crate) fn results(facts: &Facts, history: &History) -> Vec<Question> {
    let mut all = Vec::new();
    let chosen = chosen_values(facts.profile).map(|read| read(&facts.ledger)).filter(|it| it.length() > 0);
    all.extend(chosen.map(|values| match facts.profile.purpose.one {
        true => (Subject::Chosen, UiText::plain("question.chosen").with("values", values)),
        false => (Subject::Chosen, UiText::plain("question.chosen-slots")),
    }));
    if let Some(leader) = facts.newest_leader().filter(|leader| leader.up && facts.has_leaders()) {
        let fields = facts.profile.office.into_iter().chain(facts.profile.committed);
        all.extend(fields.filter_map(|field| about_field(leader, field.whole())));
    }
    let last = history.last().map(|_| history.cursor());
    all.extend(last.map(|moment| (Subject::Moment(moment), "question.last-step".into())));
    all
}

/// The selected message, the state of the selected node, and the other nodes.
pub(crate) fn details(facts: &Facts, node: NodeId, message: Option<&dyn AnyEnvelope>) -> Vec<Question> {
    let mut all = Vec::new();
    all.extend(message.map(|it| {
        (Subject::Message(it.id()), UiText { key: "question.message".into(), ..about_message(it) })
    }));
    if let Some(node) = facts.node(node) {
        all.extend(node.profile.questions().filter_map(|field| about_field(node, field.whole())));
        for log in node.profile.log.into_iter() {
            let newest = (1..=node.read(log.whole()).last_index()).rev().take(MAX_ENTRIES);
            for index in newest.filter(|index| is_set(&node.read(log.index(*index)))) {
                let text = UiText::plain("question.entry").with("node", node.id).with("index", index);
                all.push((Subject::Part(node.id, log.index(index)), text));
            }
        }
    }
    let nodes = std::iter::once(node).chain(facts.config.all().filter(|other| *other != node));
    all.extend(nodes.map(|node| (Subject::Node(node), UiText::plain("question.node").with("node", node))));
    all
}

fn is_set(value: &Datum) -> bool {
    value.to_string() != NOTHING
}

/// The question about a field, if it has a value.
fn about_field(node: &NodeFacts, part: FieldPart) -> Option<Question> {
    let value = Some(node.read(part)).filter(is_set)?;
    let names_leader = node.profile.follows == Some(part.field);
    let key = match part.field.word {
        "role" if node.status.doing == Activity::Leads => "question.office",
        "role" => "question.role",
        "term" => "question.term",
        "view" => "question.view",
        "vote" if value == node.id.into() => "question.own-vote",
        "vote" => "question.vote",
        _ if names_leader && value == node.id.into() => return None,
        _ if names_leader => "question.leader",
        "commit" if value == Datum::Number(0) => return None,
        "commit" => "question.commit",
        "promise" => "question.promise",
        "decided" if node.profile.purpose.one => "question.decided",
        _ => {
            let phrase = Place::Of(node.id, part).text(Some(node));
            let text = UiText { key: "question.field".into(), values: phrase.values };
            return Some((Subject::Part(node.id, part), text.with("kind", phrase.key.into_owned())));
        }
    };
    let text = UiText::plain(key).with("node", node.id).with("value", value);
    Some((Subject::Part(node.id, part), text))
}
