//! The rules of passive replication.
//!
//! [`rules!`] explains the clauses of this table, whose texts are in the message catalog under `rule.passive`.
//!
//! [`rules!`]: macro@crate::protocol::macros::rules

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
