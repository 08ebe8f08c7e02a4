//! The rules of active replication.
//!
//! A rule is one decision that a node can make. Each step records the rules that it has followed, and is explained
//! with their texts, which are in the message catalog under `rule.active`. The *rule card* is the summary of the
//! protocol that the user sees. Each of its rows stands for one or more rules.
//!
//! For example, `READ = "read", cite "active replication", row "read"` declares a static rule with its name in the
//! catalog, its source, and its row on the card.

crate::protocol::rules! {
    // The user sees this text followed by the `cite` of a rule.
    citation_prefix: "naive ";

    // A restart, and the handling of clients.
    RESTART = "restart", cite "active replication", row "disk";
    SEND_TO_ALL = "send-to-all", cite "active replication", row "send-to-all";
    /// Real active replication (Guerraoui and Schiper 1997) delivers commands everywhere in one order.
    EXECUTE = "execute", cite "active replication", row "execute";
    READ = "read", cite "active replication", row "read";
}
