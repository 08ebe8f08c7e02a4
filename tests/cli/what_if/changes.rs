//! Changes to the solved Python servers, each with what it breaks. The benchmark uses them too.

/// What a change breaks.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Harm {
    Unsafe,
    /// Safe, but without progress.
    Stuck,
    Nothing,
}

#[derive(Clone, Copy, Debug)]
pub struct Change {
    pub protocol: &'static str,
    pub name: &'static str,
    pub harm: Harm,
    /// Texts that occur exactly once in the server, each with its replacement.
    pub edits: &'static [(&'static str, &'static str)],
}

impl Change {
    pub fn apply(&self, solved: &str) -> String {
        self.edits.iter().fold(solved.into(), |text: String, (old, new)| {
            assert_eq!(text.matches(old).count(), 1, "{}: {old}", self.name);
            text.replace(old, new)
        })
    }
}

type Edits = &'static [(&'static str, &'static str)];

const fn raft(name: &'static str, harm: Harm, edits: Edits) -> Change {
    Change { protocol: "raft", name, harm, edits }
}

const fn paxos(name: &'static str, harm: Harm, edits: Edits) -> Change {
    Change { protocol: "paxos", name, harm, edits }
}

const fn two_phase(name: &'static str, harm: Harm, edits: Edits) -> Change {
    Change { protocol: "two-phase-commit", name, harm, edits }
}

use Harm::{Nothing, Stuck, Unsafe};

const OWN_TERM: &str = r#" and term_at(state, index) == state["current_term"]"#;
const COMPARISON: &str =
    r#"(message["last_log_term"], message["last_log_index"]) >= (term_at(state, last), last)"#;
const ONE_ENTRY: (&str, &str) = (r#"state["log"][prev:]"#, r#"state["log"][prev:prev + 1]"#);
const DELETE: &str = r#"del log[entry["index"] - 1:]"#;
const WINS: &str = r#"    state["role"] = "leader""#;
const REPLY_TERM: &str = r#"!= "leader" or message["term"] != state["current_term"]"#;
const ACCEPT_CHECK: &str =
    "was promised.\"\"\"\n    if number(message[\"ballot\"]) < number(state[\"promised\"])";
const PROMISE: &str = r#"    state["promised"] = message["ballot"]"#;

const CONFLICT: &str = r#"term_at(state, entry["index"]) != entry["term"]"#;
const LOG_ON_DISK: &str = r#""log": state["log"]}"#;
/// The end of the restart handler's comment.
const RESTART: &str = r#"returned.""""#;
const PHASE_1_QUORUM: &str = r#"not is_majority(len(state["promises"]), nodes)"#;
const PHASE_2_QUORUM: &str = r#"not is_majority(len(state["acceptances"]), nodes)"#;
const PRESUMES_COMMIT: (&str, &str) = (r#"]), "abort")"#, r#"]), "commit")"#);
const ALL_RECORDS_ON_DISK: (&str, &str) = (r#" if status == "commit"}"#, "}");
const APPLIES: &str =
    "        if outcome == \"commit\":\n            state[\"balance\"] += prepared[\"change\"]";

/// The change with this name.
#[allow(dead_code, reason = "the benchmark goes through all of them")]
pub fn named(name: &str) -> &'static Change {
    CHANGES.iter().find(|change| change.name == name).unwrap()
}

pub const CHANGES: &[Change] = &[
    raft("commit-any-term", Unsafe, &[(OWN_TERM, "")]),
    raft("reply-of-earlier-term", Unsafe, &[(REPLY_TERM, r#"!= "leader""#)]),
    raft("compare-last-term", Unsafe, &[(COMPARISON, r#"message["last_log_term"] >= term_at(state, last)"#)]),
    raft(
        "compare-length-first",
        Unsafe,
        &[(
            COMPARISON,
            r#"(message["last_log_index"], message["last_log_term"]) >= (last, term_at(state, last))"#,
        )],
    ),
    raft(
        "always-truncate",
        Unsafe,
        &[("    for entry in message", "    del log[prev:]\n    for entry in message")],
    ),
    raft(
        "commit-to-log-end",
        Unsafe,
        &[
            ONE_ENTRY,
            (r#"min(message["leader_commit"], matched)"#, r#"min(message["leader_commit"], len(log))"#),
        ],
    ),
    raft(
        "match-leader-log-end",
        Unsafe,
        &[(r#"max(state["match_index"][peer], message["match_index"])"#, r#"len(state["log"])"#)],
    ),
    raft("vote-in-memory", Unsafe, &[(r#""voted_for": state["voted_for"]"#, r#""voted_for": None"#)]),
    raft(
        "persist-committed",
        Unsafe,
        &[(r#""log": state["log"]}"#, r#""log": state["log"][:state["commit_index"]]}"#)],
    ),
    raft(
        "vote-of-earlier-term",
        Unsafe,
        &[(r#"!= "candidate" or message["term"] != state["current_term"]"#, r#"!= "candidate""#)],
    ),
    raft(
        "own-vote-unrecorded",
        Unsafe,
        &[(
            r#"state["voted_for"] = me
"#,
            "state[\"voted_for\"] = None\n",
        )],
    ),
    raft(
        "append-of-earlier-term",
        Unsafe,
        &[(r#"if message["term"] < state["current_term"]:"#, "if False:")],
    ),
    raft("overwrite-in-place", Unsafe, &[(DELETE, r#"log[entry["index"] - 1] = entry"#)]),
    raft(
        "new-leader-drops-suffix",
        Unsafe,
        &[(WINS, "    del state[\"log\"][state[\"commit_index\"]:]\n    state[\"role\"] = \"leader\"")],
    ),
    raft(
        "conflict-by-command",
        Unsafe,
        &[(CONFLICT, r#"log[entry["index"] - 1]["command"] != entry["command"]"#)],
    ),
    raft("vote-left-off-disk", Unsafe, &[(r#""voted_for": state["voted_for"], "#, "")]),
    raft("restart-clears-vote", Unsafe, &[(RESTART, "returned.\"\"\"\n    state[\"voted_for\"] = None")]),
    raft(
        "commit-index-on-disk",
        Nothing,
        &[(LOG_ON_DISK, r#""log": state["log"], "commit_index": state["commit_index"]}"#)],
    ),
    raft(
        "restart-in-next-term",
        Nothing,
        &[(RESTART, "returned.\"\"\"\n    observe_term(state, state[\"current_term\"] + 1)")],
    ),
    raft("commit-on-all", Stuck, &[("is_majority(copies, nodes)", "copies == len(nodes)")]),
    raft(
        "commit-loop-stops",
        Stuck,
        &[(
            "        copies = 1",
            "        if term_at(state, index) != state[\"current_term\"]:\n            break\n        copies = 1",
        )],
    ),
    raft("compare-strictly", Stuck, &[(") >= (term_at", ") > (term_at")]),
    raft(
        "next-index-stays",
        Stuck,
        &[(r#"max(1, state["next_index"][peer] - 1)"#, r#"state["next_index"][peer]"#)],
    ),
    raft(
        "candidate-keeps-term",
        Stuck,
        &[(r#"state["current_term"] += 1"#, r#"state["current_term"] += state["role"] != "candidate""#)],
    ),
    raft("reject-on-conflict", Stuck, &[(DELETE, "return [rejection]")]),
    raft("one-entry-per-request", Nothing, &[ONE_ENTRY]),
    raft("next-index-starts-at-one", Nothing, &[(r#"{peer: len(state["log"]) + 1 for"#, "{peer: 1 for")]),
    raft("grant-earlier-term", Nothing, &[("is_current and is_free", "is_free")]),
    raft(
        "commit-earlier-term-on-all",
        Nothing,
        &[(OWN_TERM, r#" and (copies == len(nodes) or term_at(state, index) == state["current_term"])"#)],
    ),
    paxos(
        "adopt-first-report",
        Unsafe,
        &[(
            r#"number(message["accepted_ballot"]) > number(state["reported_ballot"])"#,
            r#"not state["reported_ballot"]"#,
        )],
    ),
    paxos(
        "promise-in-memory",
        Unsafe,
        &[(r#"return {"promised": state["promised"]"#, r#"return {"promised": state["accepted_ballot"]"#)],
    ),
    paxos(
        "accepted-of-earlier-ballot",
        Unsafe,
        &[(
            r#"is not None or message["ballot"] != own["ballot"]"#,
            r#"is not None or own["phase"] != "propose" or message["value"] != own["value"]"#,
        )],
    ),
    paxos(
        "promise-restamps-value",
        Unsafe,
        &[(
            PROMISE,
            "    state[\"accepted_ballot\"] = state[\"accepted_ballot\"] and state[\"promised\"]\n    state[\"promised\"] = message[\"ballot\"]",
        )],
    ),
    paxos("round-in-memory", Unsafe, &[(r#", "highest_round": state["highest_round"]}"#, "}")]),
    paxos("restart-resets-round", Unsafe, &[(RESTART, "returned.\"\"\"\n    state[\"highest_round\"] = 0")]),
    paxos(
        "confirm-same-value-in-any-ballot",
        Unsafe,
        &[(
            ACCEPT_CHECK,
            r#""""
    if number(message["ballot"]) < number(state["promised"]) and message["value"] == state["accepted_value"]:
        return [{"type": "accepted", "to": message["from"], "ballot": message["ballot"], "value": message["value"]}]
    if number(message["ballot"]) < number(state["promised"])"#,
        )],
    ),
    // In Flexible Paxos, a quorum of phase 1 only has to intersect those of phase 2.
    paxos("half-decides", Nothing, &[(PHASE_2_QUORUM, r#"2 * len(state["acceptances"]) < len(nodes)"#)]),
    paxos(
        "one-promises-and-all-accept",
        Stuck,
        &[(PHASE_1_QUORUM, "False"), (PHASE_2_QUORUM, r#"len(state["acceptances"]) < len(nodes)"#)],
    ),
    paxos(
        "accept-one-value",
        Stuck,
        &[(
            ACCEPT_CHECK,
            "\"\"\"\n    if state[\"accepted_value\"] not in (None, message[\"value\"]) or number(message[\"ballot\"]) < number(state[\"promised\"])",
        )],
    ),
    paxos(
        "repeated-prepare-unanswered",
        Nothing,
        &[(
            PROMISE,
            "    if state[\"promised\"] == message[\"ballot\"]:\n        return []\n    state[\"promised\"] = message[\"ballot\"]",
        )],
    ),
    two_phase(
        "unknown-means-commit",
        Unsafe,
        &[(
            r#"status = state["transactions"].get(str(message["transaction"]), "abort")"#,
            r#"status = "commit""#,
        )],
    ),
    two_phase("presumed-commit", Unsafe, &[PRESUMES_COMMIT]),
    two_phase("abort-applies", Unsafe, &[(r#"if outcome == "commit":"#, "if True:")]),
    two_phase(
        "participant-forgets-commits",
        Unsafe,
        &[(
            r#""transactions": state["transactions"]}"#,
            r#""transactions": {number: status for number, status in state["transactions"].items() if status != "commit"}}"#,
        )],
    ),
    two_phase("overdraft", Unsafe, &[(r#" and state["balance"] + amount >= 0"#, "")]),
    two_phase("balance-in-memory", Unsafe, &[(r#""balance": state["balance"], "#, "")]),
    two_phase("commit-in-memory", Unsafe, &[(r#"if status == "commit"}"#, "if False}")]),
    two_phase(
        "presumed-commit-with-begin-records",
        Nothing,
        &[
            PRESUMES_COMMIT,
            ALL_RECORDS_ON_DISK,
            (
                RESTART,
                r#"returned."""
    for number, status in state["transactions"].items():
        state["transactions"][number] = "abort" if status == "open" else status"#,
            ),
        ],
    ),
    two_phase(
        "apply-early-and-undo",
        Nothing,
        &[
            (
                APPLIES,
                "        if outcome == \"abort\":\n            state[\"balance\"] -= prepared[\"change\"]",
            ),
            ("        if can_apply:\n", "        if can_apply:\n            state[\"balance\"] += amount\n"),
        ],
    ),
    two_phase("open-after-restart", Stuck, &[ALL_RECORDS_ON_DISK]),
    two_phase("always-no", Stuck, &[("can_apply = not", "can_apply = False and not")]),
    two_phase(
        "inquiries-ignored",
        Stuck,
        &[(
            r#"status = state["transactions"].get(str(message["transaction"]), "abort")"#,
            r#"status = "open""#,
        )],
    ),
];
