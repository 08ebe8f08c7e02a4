//! Raft: questions about elections and the log.

use super::AnswerEffect::{self, Nothing, WithBugs};
use super::{Objective, PossibleAnswer, PracticeQuestion, Setting, Trap, UNSIMULATED, always};
use crate::model::{Activity, Datum, Event, NodeFacts};
use crate::practice::rng::leader;
use crate::practice::view::number;

mod conditions;
mod table;

#[allow(clippy::wildcard_imports, reason = "the question tables use nearly every condition")]
use conditions::*;
pub(super) use conditions::{LIST, names, sender_log};
pub(super) use table::givens;

/// Violations that clients notice now or later.
pub(super) const HARM: &str = "'election_safety' in violated or 'leader_completeness' in violated \
    or 'state_machine_safety' in violated or 'durability' in violated or 'log_matching' in violated";

pub(super) static SETTING: Setting = Setting {
    protocol: "raft",
    rules: &["terms", "votes", "up-to-date", "entries", "commit"],
    nodes: &[3, 5],
    // With one entry per message, a message may confirm less than the leader has committed.
    options: &["", "batch=1"],
    plants: super::disks::disks,
    random_request: |rng, sim| {
        let amount = 10 * (1 + rng.below(9));
        Some(Event::Request(leader(rng, sim)?, format!("balance+={amount}").into()))
    },
    questions: &[VOTE, PERSIST, VOTE_REPLY, YIELD, APPEND, FOLLOWER_COMMIT, APPEND_SUCCESS, APPEND_REJECTED],
    names,
    sender_log,
    givens,
    hidden_rules: &["stale-refusal"],
    harm: HARM,
    immediate_harm: "",
};

const VOTE: PracticeQuestion = PracticeQuestion {
    name: "vote",
    about: "vote",
    when: |_| true,
    heard: &[],
    objective: LEADER,
    answers: &[
        PossibleAnswer::new("yes", grants, &["grant-vote", "vote-again"], WithBugs(&["vote-for-all"])),
        PossibleAnswer::new("voted", has_voted, &["one-vote"], WithBugs(&["refuse-all"])),
        PossibleAnswer::new("newer", own_log_is_newer, &["up-to-date"], WithBugs(&["refuse-all"])),
        PossibleAnswer::new("old", is_stale_term, &["stale-vote"], WithBugs(&["refuse-all"])),
    ],
    traps: &[
        Trap::new("terms", "old-candidate", is_stale_term),
        Trap::new("votes", "asks-again", is_repeated_request),
        Trap::new("votes", "older-vote", |view| {
            grants(view) && is_newer_term(view) && ![None, view.from()].contains(&vote(view))
        }),
        Trap::new("votes", "own-vote", |view| has_voted(view) && vote(view) == Some(view.me.id)),
        Trap::new("votes", "other-vote", |view| has_voted(view) && vote(view) != Some(view.me.id)),
        Trap::new("up-to-date", "longer-log", |view| {
            log_decides(view) && own_log_is_newer(view) && length(view) < last_index(view)
        }),
        Trap::new("up-to-date", "shorter-log", |view| {
            log_decides(view) && own_log_is_newer(view) && last_term(view) == own_last_term(view)
        }),
        Trap::new("up-to-date", "newer-entry", |view| {
            log_decides(view) && !own_log_is_newer(view) && length(view) > last_index(view)
        }),
        Trap::new("up-to-date", "equal-logs", |view| {
            let last = (last_term(view), last_index(view));
            log_decides(view) && length(view) > 0 && last == (own_last_term(view), length(view))
        }),
    ],
};

/// What must be on disk before the answer to a candidate.
const PERSIST: PracticeQuestion = PracticeQuestion {
    name: "kept",
    about: "vote",
    // Otherwise, writing the same data again would also be right.
    when: |view| {
        grants(view) && !is_repeated_request(view)
            || is_newer_term(view)
            || is_stale_term(view)
            || has_voted(view)
    },
    heard: &[],
    objective: LEADER,
    answers: &[
        PossibleAnswer::new("vote", grants, &["grant-vote"], WithBugs(&["vote-for-all"])).done(
            |view, step| persisted_term_and_vote(view, step) == (view.message_number("term"), view.from()),
        ),
        PossibleAnswer::new(
            "term",
            |view| is_newer_term(view) && own_log_is_newer(view),
            &["newer-term", "step-down", "up-to-date"],
            FORGETS,
        )
        .done(|view, step| persisted_term_and_vote(view, step) == (view.message_number("term"), None)),
        PossibleAnswer::new(
            "same",
            |view| is_stale_term(view) || has_voted(view),
            &["stale-vote", "one-vote"],
            AnswerEffect::NotPersisted,
        )
        .done(|view, step| persisted_term_and_vote(view, step) == (term(view), vote(view))),
    ],
    traps: &[
        Trap::new("terms", "refused-raises-term", |view| is_newer_term(view) && own_log_is_newer(view)),
        Trap::new("votes", "vote-on-disk", grants),
        Trap::new("votes", "refused-changes-nothing", |view| is_stale_term(view) || has_voted(view)),
    ],
};

const FORGETS: AnswerEffect = AnswerEffect::LosesData(&["forget-vote"]);

const COUNTS_OLD_VOTE: AnswerEffect = WithBugs(&["late-vote"]);

const VOTE_REPLY: PracticeQuestion = PracticeQuestion {
    name: "voted",
    about: "vote-reply",
    // Other nodes have several reasons to do nothing.
    when: |view| view.is("candidate") || is_same_term(view) && view.is("leader"),
    heard: &[("heard-votes", always)],
    objective: LEADER,
    answers: &[
        PossibleAnswer::new(
            "lead",
            |view| counts(view) && wins(view),
            &["majority-of-votes"],
            WithBugs(&["lead-at-once"]),
        )
        .instead(|view| (is_stale_term(view) && wins(view)).then_some(COUNTS_OLD_VOTE)),
        PossibleAnswer::new(
            "wait",
            |view| counts(view) && view.message_flag("vote_granted") && !is_counted(view) && !wins(view),
            &["votes-missing"],
            Nothing,
        )
        .instead(|view| (is_stale_term(view) && !wins(view)).then_some(COUNTS_OLD_VOTE)),
        PossibleAnswer::new("same", |view| !is_newer_term(view) && is_counted(view), &["same-vote"], Nothing),
        PossibleAnswer::new("over", |view| view.is("leader"), &["not-candidate"], Nothing),
        PossibleAnswer::new("old", is_stale_term, &["stale-reply"], Nothing),
        PossibleAnswer::new("follow", is_newer_term, &["step-down", "newer-term"], WithBugs(&["give-up"])),
    ],
    traps: &[
        Trap::new("votes", "won-already", |view| view.is("leader")),
        Trap::new("terms", "late-yes", |view| {
            is_stale_term(view) && view.is("candidate") && view.message_flag("vote_granted")
        }),
        Trap::new("terms", "newer-no", is_newer_term),
        Trap::new("votes", "enough-votes", |view| view.node_count == 5 && counts(view) && wins(view)),
        Trap::new("votes", "one-vote-short", |view| {
            view.node_count == 5
                && counts(view)
                && view.message_flag("vote_granted")
                && votes(view) + 1 == view.majority()
        })
        .only_for("wait"),
        Trap::new("votes", "same-vote", |view| counts(view) && is_counted(view)),
    ],
};

/// How a candidate reacts to a leader.
const YIELD: PracticeQuestion = PracticeQuestion {
    name: "yield",
    about: "append",
    when: |view| view.is("candidate"),
    heard: &[],
    objective: FOLLOWS,
    answers: &[
        PossibleAnswer::new(
            "follow",
            |view| !is_stale_term(view),
            &["candidate-yields", "newer-term"],
            AnswerEffect::Described("practice.described.follows-old-leader"),
        )
        .done(|_, step| is_follower(step)),
        PossibleAnswer::new("old", is_stale_term, &["stale-append"], Nothing),
        // The leader has won this term, so it is no rival.
        PossibleAnswer::new("rival", |_| false, &[], Nothing),
    ],
    traps: &[
        Trap::new("terms", "yields", |view| !is_stale_term(view)),
        Trap::new("terms", "old-rival", is_stale_term),
    ],
};

const APPEND: PracticeQuestion = PracticeQuestion {
    name: "append",
    about: "append",
    when: |view| !view.is("candidate"),
    heard: &[],
    objective: REPLICATED,
    answers: &[
        PossibleAnswer::new(
            "write",
            |view| accepts_entries(view) && !conflicts(view) && !has_all(view),
            &["append-entries"],
            WithBugs(&["append-at-end"]),
        ),
        PossibleAnswer::new(
            "replace",
            |view| accepts_entries(view) && conflicts(view),
            &["delete-conflict"],
            WithBugs(&["replace-all"]),
        ),
        PossibleAnswer::new(
            "have",
            |view| accepts_entries(view) && has_all(view),
            &["already-there", "nothing-new"],
            WithBugs(&["confirm-unwritten"]),
        ),
        PossibleAnswer::new(
            "lack",
            |view| !prev_entry_matches(view),
            &["entry-missing", "entry-differs"],
            WithBugs(&["refuse-all"]),
        ),
        PossibleAnswer::new("old", is_stale_term, &["stale-append"], WithBugs(&["refuse-all"])),
    ],
    traps: &[
        Trap::new("terms", "old-leader", is_stale_term),
        Trap::new("entries", "new-entry", |view| accepts_entries(view) && !conflicts(view) && !has_all(view)),
        Trap::new("entries", "gap", |view| !is_stale_term(view) && prev_log_index(view) > length(view)),
        Trap::new("entries", "other-term", |view| {
            !is_stale_term(view) && !prev_entry_matches(view) && prev_log_index(view) <= length(view)
        }),
        Trap::new("entries", "empty-is-checked", |view| {
            !is_stale_term(view) && !prev_entry_matches(view) && view.entries().is_empty()
        }),
        Trap::new("entries", "conflict", |view| accepts_entries(view) && conflicts(view)),
        Trap::new("entries", "all-there", |view| {
            accepts_entries(view) && has_new(view) && last_new(view) == length(view)
        }),
        Trap::new("entries", "only-beginning", |view| {
            accepts_entries(view) && has_new(view) && last_new(view) < length(view)
        }),
    ],
};

/// How far a follower commits.
const FOLLOWER_COMMIT: PracticeQuestion = PracticeQuestion {
    name: "follow",
    about: "append",
    // Each answer must name another entry.
    when: |view| {
        let (leader, own) = (view.message_number("leader_commit"), view.own_number("commit_index"));
        accepts_entries(view) && leader > 0 && leader != own && ![0, leader, own].contains(&last_new(view))
    },
    heard: &[],
    objective: COMMITTED,
    answers: &[
        PossibleAnswer::new(
            "leader",
            |view| commits_to(view) == view.message_number("leader_commit"),
            &["follow-commit"],
            UNBOUNDED,
        )
        .done(|view, step| committed(view, step) == view.message_number("leader_commit")),
        PossibleAnswer::new(
            "proven",
            |view| commits_to(view) == last_new(view),
            &["follow-commit"],
            WithBugs(&["commit-all-sent"]),
        )
        .done(|view, step| committed(view, step) == last_new(view)),
        PossibleAnswer::new("stay", |view| commits_to(view) == 0, &[], WithBugs(&["commit-never"]))
            .done(|view, step| committed(view, step) == view.own_number("commit_index")),
    ],
    traps: &[
        Trap::new("commit", "proves-less", |view| commits_to(view) > 0 && commits_to(view) == last_new(view)),
        Trap::new("commit", "nothing-newer", |view| commits_to(view) == 0 && !view.entries().is_empty()),
        Trap::new("commit", "leader-knows-less", |view| {
            commits_to(view) > 0 && commits_to(view) < last_new(view) && !view.entries().is_empty()
        }),
    ],
};

const UNBOUNDED: AnswerEffect = WithBugs(&["follower-commit-unbounded"]);

/// Whether a leader commits.
const APPEND_SUCCESS: PracticeQuestion = PracticeQuestion {
    name: "copied",
    about: "append-reply",
    when: |view| {
        view.node_count == 5
            && view.is("leader")
            && is_same_term(view)
            && view.message_number("match_index") > 0
    },
    heard: &[("heard-copies", always)],
    objective: COMMITTED,
    answers: &[
        PossibleAnswer::new(
            "yes",
            |view| is_uncommitted(view) && has_majority(view) && is_own_entry(view),
            &["commit-by-majority"],
            WithBugs(&["commit-at-once"]),
        )
        .done(commits),
        PossibleAnswer::new(
            "few",
            |view| !has_majority(view),
            &["no-new-majority"],
            WithBugs(&["commit-never"]),
        )
        .done(|view, step| !commits(view, step)),
        PossibleAnswer::new(
            "older",
            |view| !is_own_entry(view),
            &["commit-own-term"],
            WithBugs(&["commit-never"]),
        )
        .done(|view, step| !commits(view, step)),
        PossibleAnswer::new(
            "known",
            |view| !is_uncommitted(view),
            &["match-known", "match"],
            WithBugs(&["commit-never"]),
        )
        .done(commits),
    ],
    traps: &[
        Trap::new("commit", "with-oneself", |view| {
            is_uncommitted(view) && holders(view).len() == view.majority() && is_own_entry(view)
        }),
        Trap::new("commit", "one-copy-short", |view| {
            is_uncommitted(view) && holders(view).len() + 1 == view.majority()
        }),
        Trap::new("commit", "older-term", |view| {
            is_uncommitted(view) && has_majority(view) && !is_own_entry(view)
        }),
        Trap::new("commit", "old-answer", |view| !is_uncommitted(view)),
    ],
};

/// How a leader reacts to a rejection of entries.
const APPEND_REJECTED: PracticeQuestion = PracticeQuestion {
    name: "refused",
    about: "append-reply",
    when: |view| {
        view.message_field("success") == Datum::Flag(false) && (is_same_term(view) || view.is("leader"))
    },
    heard: &[("heard-mismatch", is_same_term), ("heard-next", always)],
    objective: REPLICATED,
    answers: &[
        PossibleAnswer::new(
            "back",
            |view| is_same_term(view) && view.is("leader") && can_back_up(view),
            &["back-up"],
            Nothing,
        )
        .instead(|view| (!is_newer_term(view)).then_some(UNSIMULATED)),
        PossibleAnswer::new(
            "over",
            |view| is_same_term(view) && !view.is("leader"),
            &["not-leading"],
            Nothing,
        ),
        PossibleAnswer::new("old", is_stale_term, &["stale-reply"], Nothing),
        PossibleAnswer::new("follow", is_newer_term, &["step-down", "newer-term"], WithBugs(&["give-up"])),
    ],
    traps: &[
        Trap::new("terms", "leader-hears-newer", |view| is_newer_term(view) && view.is("leader")),
        Trap::new("entries", "no-gap", |view| is_same_term(view) && view.is("leader")),
    ],
};

/// There is a leader.
const LEADER: Objective = Objective {
    reached: |run, _, message| {
        let leads = |node: &NodeFacts| node.up && node.status.doing == Activity::Leads;
        let term = message.map_or(0, |message| message.epoch());
        run.config().all().map(|node| run.node(node)).any(|node| leads(&node) && node.epoch >= term)
    },
    text_key: "practice.slower.leader",
};

/// The node follows the leader of the newest term.
const FOLLOWS: Objective = Objective {
    reached: |run, me, _| {
        let nodes: Vec<NodeFacts> = run.config().all().map(|node| run.node(node)).collect();
        let newest = nodes.iter().map(|node| node.epoch).max();
        let leads = |node: &NodeFacts| node.up && node.status.doing == Activity::Leads;
        let follows = |node: &NodeFacts| node.id == me && node.status.doing != Activity::Asks;
        let mut current = nodes.iter().filter(|node| Some(node.epoch) == newest);
        current.clone().any(follows) && current.any(leads)
    },
    text_key: "practice.slower.follows",
};

/// The node has all entries of its leader.
const REPLICATED: Objective = Objective {
    reached: |run, me, message| {
        let other = message.map_or(me, |message| message.from());
        run.node(me).log() == run.node(other).log()
    },
    text_key: "practice.slower.copied",
};

/// The node has committed as much as the message allows.
const COMMITTED: Objective = Objective {
    reached: |run, me, message| {
        let message_number = |name: &str| number(message.and_then(|message| message.field(name)));
        number(run.node(me).field("commit_index"))
            >= message_number("match_index").max(message_number("leader_commit"))
    },
    text_key: "practice.slower.committed",
};
