//! The rules of two-phase commit, and the bugs that can be injected into them.
//!
//! [`rules!`] explains the clauses of this table, whose texts are in the message catalog under `rule.two-phase-commit`.
//!
//! [`rules!`]: macro@crate::protocol::macros::rules

crate::protocol::rules! {
    // Each rule names its source in full.
    citation_prefix: "";

    // A node restarts with its disk.
    RESTART = "restart", cite "Gray 1978", row "disk", broken by {
        FORGET_YES = "forget-yes" => breaks "atomicity" in 7 events within ["crashes": "1"];
    };

    // The coordinator begins a transaction, or the request is rejected.
    BEGIN = "begin", cite "Gray 1978", row "begin";
    NOT_COORDINATOR = "not-coordinator", cite "Gray 1978", row "begin";
    NO_TRANSACTION = "no-transaction", cite "Gray 1978", row "begin";

    // Phase 1: a participant votes yes, or no because it is locked or its balance is too low.
    YES = "yes", cite "Gray 1978", row "yes";
    LOCKED = "locked", cite "Gray 1978", row "no", also broken by YES_ALWAYS;
    TOO_LITTLE = "too-little", cite "Gray 1978", row "no", broken by {
        YES_ALWAYS = "yes-always", texts ["locked"], breaks no guarantee;
    };

    // Phase 2: the coordinator decides, and a participant applies or discards its change.
    YES_MISSING = "yes-missing", cite "Gray 1978", row "commit";
    COMMIT = "commit", cite "Gray 1978", row "commit", broken by {
        COMMIT_EARLY = "commit-early" => breaks "atomicity" in 4 events;
        TELL_BEFORE_WRITE = "tell-before-write" => breaks "atomicity" in 10 events
                   within ["drops": "any", "crashes": "1"];
    };
    ABORT = "abort", cite "Gray 1978", row "abort";
    DO = "do", cite "Gray 1978", row "commit";
    UNDO = "undo", cite "Gray 1978", row "abort";

    // A participant in doubt asks for the outcome, and the coordinator tells it.
    IN_DOUBT = "in-doubt", cite "Gray 1978", row "in-doubt", broken by {
        ABORT_ALONE = "abort-alone" => breaks "atomicity" in 6 events;
    };
    TELL_COMMIT = "tell-commit", cite "Mohan & Lindsay 1983", row "outcome";
    RESEND_COMMIT = "resend-commit", cite "Mohan & Lindsay 1983", row "outcome";
    PRESUME_ABORT = "presume-abort", cite "Mohan & Lindsay 1983", row "outcome";

    // Acknowledgments, and repeated messages.
    DONE = "done", cite "Mohan & Lindsay 1983", row "commit";
    ONCE = "once", cite "Gray 1978", row "disk";
}
