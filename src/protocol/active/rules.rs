//! The rules of active replication.
//!
//! [`rules!`] explains the clauses of this table, whose texts are in the message catalog under `rule.active`.
//!
//! [`rules!`]: macro@crate::protocol::macros::rules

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
