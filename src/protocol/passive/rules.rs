//! The rules of passive replication.
//!
//! A rule is one decision that a node can make. Each step records the rules that it has followed, and is explained
//! with their texts, which are in the message catalog under `rule.passive`. The *rule card* is the summary of the
//! protocol that the user sees. Each of its rows stands for one or more rules.
//!
//! For example, `READ = "read", cite "primary-backup", row "execute"` declares a static rule with its name in the
//! catalog, its source, and its row on the card. The other clauses are:
//!
//! - `first in row`: The rule comes before the others of its row.

crate::protocol::rules! {
    // The user sees this text followed by the `cite` of a rule.
    citation_prefix: "naive ";

    // Restarts and client requests.
    RESTART = "restart", cite "primary-backup", row "disk";
    EXECUTE = "execute", cite "primary-backup", row "execute";
    READ = "read", cite "primary-backup", row "execute";
    NOT_PRIMARY = "not-primary", cite "primary-backup", row "execute";

    // The primary sends its state, and a backup adopts or ignores it.
    HEARTBEAT = "heartbeat", cite "primary-backup", row "heartbeat";
    TAKE_STATE = "take-state", cite "primary-backup", row "take-state";
    STATE_KNOWN = "state-known", cite "primary-backup", row "take-state";
    OLD_VIEW = "old-view", cite "primary-backup", row "take-state";
    DEPOSED = "deposed", cite "primary-backup", row "take-over";

    // The primary counts confirmations, and tells the client or waits.
    BACKUP_HAS = "backup-has", cite "primary-backup", row "tell";
    OLD_REPLY = "old-reply", cite "primary-backup", row "tell";
    TELL = "tell", cite "primary-backup", row "tell";
    WAIT = "wait", cite "primary-backup", row "tell";

    // A backup starts a new view.
    TAKE_OVER = "take-over", cite "primary-backup", row "take-over";
}
