//! Questions about the latest log repairs: the deletions, the rejections and the leader's steps back.

use super::subjects::Question;
use crate::history::timeline::Landmark;
use crate::model::{Facts, UiText};
use crate::protocol::news::is_mismatch;
use crate::why::{Past, Subject};

/// The number of steps that are searched, and the number of questions.
const MAX_STEPS: u64 = 200;
const MAX_QUESTIONS: usize = 6;
/// A repair is recent for this many steps per node, which is two rounds of requests and replies,
/// or until a client sends a request.
const RECENT_STEPS_PER_NODE: u64 = 4;

/// Each rule of a repair, and the question that it answers.
const QUESTIONS: [(&str, &str); 4] = [
    ("delete-conflict", "question.deleted"),
    ("entry-missing", "question.rejected"),
    ("entry-differs", "question.rejected"),
    ("back-up", "question.backed-up"),
];

/// The questions about repairs, the newest first: those of a recent repair, or else those of an earlier one.
pub(crate) fn repairs(past: &mut Past<'_>, facts: &Facts) -> (Vec<Question>, Vec<Question>) {
    let (here, mut newest, mut all) = (past.here(), None, Vec::<Question>::new());
    for number in (here.saturating_sub(MAX_STEPS) + 1..=here).rev() {
        if all.len() < MAX_QUESTIONS
            && may_repair(past, number)
            && let Some(text) = question(past, number, facts)
            && all.iter().all(|(_, known)| *known != text)
        {
            newest = newest.or(Some(number));
            all.push((Subject::Moment(past.id(number)), text));
        }
    }
    let recent = RECENT_STEPS_PER_NODE * facts.nodes.len() as u64;
    let last_request = facts.clients.newest().next().map_or(0, |(_, request)| request.asked.step);
    if newest.is_some_and(|number| here - number < recent && last_request < number) {
        (all, Vec::new())
    } else {
        (Vec::new(), all)
    }
}

/// Whether a step is worth replaying.
fn may_repair(past: &Past<'_>, number: u64) -> bool {
    past.trail.mark(number).is_some_and(|mark| {
        mark.touch.landmark() == Some(Landmark::Overwritten)
            || mark.sent.iter().chain(past.trail.message(number)).any(|message| is_mismatch(&**message))
    })
}

fn question(past: &mut Past<'_>, number: u64, facts: &Facts) -> Option<UiText> {
    let step = past.step(number)?;
    // A reason with a bug has other values, and a secret one must not be given away.
    step.reasons.iter().filter(|reason| reason.broken.is_none() && !reason.is_secret()).find_map(|reason| {
        let (rule, key) = QUESTIONS.iter().find(|(rule, _)| *rule == reason.rule.name)?;
        let mut text = reason.text(facts.profile.name);
        // Only the values that a question names, so that equal questions compare equal.
        text.values.retain(|(name, _)| ["node", "from", "index", "prev", "lower"].contains(name));
        text.key.ends_with(rule).then(|| UiText { key: (*key).into(), ..text })
    })
}
