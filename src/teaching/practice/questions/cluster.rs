//! Questions about a whole cluster or a history of its clients, as exams ask them.
//!
//! The states come from random runs of a simplified protocol, so they can occur unless a question is about that. The
//! answers come from [`search::exact`](crate::search::exact) and the [linearizability](crate::model::linearizability)
//! checker. The texts are in the catalog under `practice.cluster`.

use super::PracticeRule;
use crate::model::{Diagnostic, UiText};
use crate::teaching::practice::given_state::GivenState;
use crate::teaching::practice::rng::{Rng, shuffle};
use crate::util::tasks::yield_now;
use crate::util::text::distinct;

mod acceptors;
mod histories;
mod logs;

/// The maximum number of random states tried for one question.
const MAX_ATTEMPTS: usize = 5_000;
/// The number of attempts between two pauses. An attempt is much cheaper than a run of the simulator.
const ATTEMPTS_PER_PAUSE: usize = 50;
/// The maximum number of wrong answers.
const MAX_WRONG: usize = 3;

/// A question about all nodes of a cluster, or about a history of its clients.
#[derive(Clone, Debug)]
pub struct ClusterQuestion {
    pub(crate) rule: PracticeRule,
    pub(crate) trap_name: &'static str,
    pub(crate) intro: UiText,
    pub(crate) given_state: GivenState,
    /// What the answer depends on besides the table.
    pub(crate) extra_facts: Vec<UiText>,
    /// The question itself.
    pub(crate) question_text: UiText,
    /// The answers in the order shown.
    pub(crate) answers: Vec<UiText>,
    /// The index of the right answer.
    pub(crate) correct_index: usize,
    /// The sentences that explain the right answer.
    pub(crate) explanation: Vec<UiText>,
}

/// A random state with its answers.
struct Draft {
    trap: &'static str,
    given_state: GivenState,
    right: UiText,
    /// Other answers, the most tempting first. They may include the right one and duplicates.
    other_answers: Vec<UiText>,
    why: Vec<UiText>,
}

/// A rule, and how its questions are generated.
struct Kind {
    rule: PracticeRule,
    traps: &'static [&'static str],
    /// Returns `None` if the random state makes no good question.
    draft: fn(&mut Rng) -> Option<Draft>,
}

const fn raft_rule(name: &'static str) -> PracticeRule {
    PracticeRule { name, protocol: "raft" }
}

/// One row for each rule that has such questions. A *trap* is a situation that invites a common mistake. For example,
/// `logs::electable` drafts questions on which nodes can win an election, and in those with the trap `longest-loses`
/// a node with the longest log cannot.
static KINDS: [Kind; 5] = [
    Kind {
        rule: raft_rule("electable"),
        traps: &["behind-but-electable", "longest-loses"],
        draft: logs::electable,
    },
    Kind {
        rule: raft_rule("safe-entries"),
        traps: &["majority-at-risk", "safe-prefix"],
        draft: logs::safe_entries,
    },
    Kind {
        rule: raft_rule("possible-logs"),
        traps: &["logs-possible", "logs-impossible"],
        draft: logs::possible,
    },
    Kind {
        rule: raft_rule("histories"),
        traps: &["overlap-allows", "real-time-forbids"],
        draft: histories::draft,
    },
    Kind {
        rule: PracticeRule { name: "choosable", protocol: "paxos" },
        traps: &["one-value-left", "several-values-left", "any-value"],
        draft: acceptors::draft,
    },
];

/// The rules of a protocol that have such questions.
pub(super) fn rules(protocol: &str) -> impl Iterator<Item = PracticeRule> {
    KINDS.iter().map(|kind| kind.rule).filter(move |rule| rule.protocol == protocol)
}

/// The names of a rule's traps.
pub(super) fn traps(rule: &str) -> impl Iterator<Item = &'static str> {
    KINDS.iter().filter(move |kind| kind.rule.name == rule).flat_map(|kind| kind.traps).copied()
}

/// A random question with this trap.
pub(crate) async fn random_question(
    rng: &mut Rng,
    rule: &str,
    trap: &str,
) -> Result<ClusterQuestion, Diagnostic> {
    let kind = KINDS.iter().find(|kind| kind.rule.name == rule);
    let kind = kind.ok_or_else(|| Diagnostic::from_key("practice.trouble.nothing"))?;
    for attempt in 1..=MAX_ATTEMPTS {
        if let Some(draft) = (kind.draft)(rng)
            && draft.trap == trap
        {
            return Ok(build_question(kind.rule, draft, rng));
        }
        if attempt % ATTEMPTS_PER_PAUSE == 0 {
            yield_now().await;
        }
    }
    Err(Diagnostic::from_key("practice.trouble.none"))
}

/// Picks the most tempting wrong answers of a draft, and shuffles them with the right one.
fn build_question(rule: PracticeRule, draft: Draft, rng: &mut Rng) -> ClusterQuestion {
    let mut answers = distinct([draft.right.clone()].into_iter().chain(draft.other_answers));
    answers.truncate(1 + MAX_WRONG);
    shuffle(rng, &mut answers);

    let node_count = draft.given_state.table.rows.len();
    ClusterQuestion {
        rule,
        trap_name: draft.trap,
        intro: rule_text(rule, "intro", node_count),
        given_state: draft.given_state,
        extra_facts: vec![rule_text(rule, "facts", node_count)],
        question_text: rule_text(rule, "asks", node_count),
        correct_index: answers.iter().position(|answer| *answer == draft.right).unwrap_or_default(),
        answers,
        explanation: draft.why,
    }
}

/// One of the texts that all questions of a rule share.
fn rule_text(rule: PracticeRule, part: &str, node_count: usize) -> UiText {
    text(&format!("{}-{part}", rule.name)).with("count", node_count)
}

/// The catalog text with this name under `practice.cluster`.
fn text(name: &str) -> UiText {
    UiText::plain(format!("practice.cluster.{name}"))
}
