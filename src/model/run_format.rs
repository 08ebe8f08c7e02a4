//! The formats of saved runs, and the behaviors that differ between them.
//!
//! A protocol never compares formats. It asks for a behavior by name, so this file lists all that old runs depend on.

use strum::VariantArray;

/// The format version of a saved run. A protocol's behavior may change only together with this version, so that
/// older runs replay as they ran.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, VariantArray)]
pub(crate) enum RunFormat {
    /// Saved by synod 0.1 and 0.2.
    V1 = 1,
    /// Saved by synod 0.3. A new Raft leader appends a no-op when a read or a membership change requires one. Membership
    /// changes work without an option. PreVote respects leases, and a node that may not campaign ignores TimeoutNow.
    V2,
    /// Saved by synod 0.4, which is the first to write the version. A Raft node that is elected after its own removal
    /// commits a no-op and steps down. A leader that is a majority by itself answers a ReadIndex read at once.
    V3,
    /// Saved by synod 0.5 to 0.7, in which an injected bug changes only the rule that it names.
    ///
    /// `append-at-end`, `replace-all` and `confirm-unwritten` check the term and advance commitIndex, and the last two
    /// also check the previous entry. `lead-at-once` acts only on a candidate, for a reply in its term.
    /// `leader-local-read` waits until the leader has committed an entry of its term. `lock-on-prepare` does not refuse
    /// Propose messages.
    V4,
    /// Saved since synod 0.8, in which a Multi-Paxos node asks for missed decisions only after a Decide for a new
    /// highest slot, and is sent only those that it lacks.
    V5,
}

impl RunFormat {
    pub(crate) const CURRENT: RunFormat = RunFormat::V5;
    /// The injected bugs that also changed other rules before [`RunFormat::V4`].
    const CORRECTED_BUGS: &[&str] = &[
        "append-at-end",
        "confirm-unwritten",
        "lead-at-once",
        "leader-local-read",
        "lock-on-prepare",
        "replace-all",
    ];

    /// Returns the formats in which a run with these commands behaves differently, newest first. Of formats that
    /// behave alike, only the newest is listed, so a single result means that the format does not matter.
    pub(crate) fn distinct_for<'a>(commands: impl IntoIterator<Item = &'a str>) -> Vec<RunFormat> {
        // Formats 1 to 3 differ only in runs with a read, a membership change, a transfer or an option.
        const EXTENSIONS: [&str; 8] =
            ["read", "members", "add", "remove", "promote", "force", "transfer", "option"];

        let mut has_corrected_bug = false;
        let mut has_extension = false;
        let mut has_multi_paxos = false;
        for word in commands.into_iter().flat_map(|command| command.split([' ', '\t', '=', ','])) {
            has_corrected_bug |= RunFormat::CORRECTED_BUGS.contains(&word);
            has_extension |= EXTENSIONS.contains(&word);
            has_multi_paxos |= word == "multi-paxos";
        }

        let differs_from_next = |format: &RunFormat| match format {
            RunFormat::V1 | RunFormat::V2 => has_extension,
            RunFormat::V3 => has_corrected_bug,
            RunFormat::V4 => has_multi_paxos,
            RunFormat::V5 => true,
        };
        RunFormat::VARIANTS.iter().copied().rev().filter(differs_from_next).collect()
    }

    pub(crate) fn from_number(number: u64) -> Option<RunFormat> {
        RunFormat::VARIANTS.iter().copied().find(|format| format.number() == number)
    }

    pub(crate) fn number(self) -> u64 {
        self as u64
    }
}

/// The behaviors that depend on the format, in the order in which they changed.
impl RunFormat {
    /// Whether a leader appends a no-op when a read or a membership change needs one. Otherwise they wait for a client's
    /// command.
    pub(crate) fn appends_noop_on_demand(self) -> bool {
        self >= RunFormat::V2
    }

    /// Whether the first membership change sets the option `members`.
    pub(crate) fn changes_members_without_option(self) -> bool {
        self >= RunFormat::V2
    }

    /// Whether a lease prevents a pre-vote.
    pub(crate) fn refuses_prevote_during_lease(self) -> bool {
        self >= RunFormat::V2
    }

    /// Whether the pre-vote of a server ends once it may no longer campaign.
    pub(crate) fn ends_prevote_of_nonvoter(self) -> bool {
        self >= RunFormat::V2
    }

    /// Whether the election timer of a witness still runs after its removal.
    pub(crate) fn keeps_timer_of_removed_witness(self) -> bool {
        self >= RunFormat::V2
    }

    /// Whether a server that may not campaign ignores TimeoutNow.
    pub(crate) fn ignores_timeout_now_at_nonvoter(self) -> bool {
        self >= RunFormat::V2
    }

    /// Whether the contact with a leader also ends with a new term or an election, and not only by a timeout.
    pub(crate) fn ends_leader_contact_early(self) -> bool {
        self >= RunFormat::V2
    }

    /// Whether a server that is elected after its own removal appends a no-op, so that it can step down.
    pub(crate) fn commits_own_removal(self) -> bool {
        self >= RunFormat::V3
    }

    /// Whether a leader answers a read that gains its majority without a further reply: by a new configuration, or
    /// because the leader alone is one.
    pub(crate) fn confirms_reads_without_reply(self) -> bool {
        self >= RunFormat::V3
    }

    /// Whether `lock-on-prepare` also refuses Propose messages.
    pub(crate) fn lock_refuses_proposals(self) -> bool {
        self < RunFormat::V4
    }

    /// Whether `refuse-all` does not affect a server with a snapshot.
    pub(crate) fn refuse_all_spares_snapshots(self) -> bool {
        self < RunFormat::V4
    }

    /// Whether `append-at-end`, `replace-all` and `confirm-unwritten` also skip other parts of AppendEntries.
    pub(crate) fn append_bugs_skip_checks(self) -> bool {
        self < RunFormat::V4
    }

    /// Whether `lead-at-once` also affects followers, and replies from earlier terms.
    pub(crate) fn leads_at_any_reply(self) -> bool {
        self < RunFormat::V4
    }

    /// Whether `leader-local-read` does not wait until the leader has committed an entry of its term.
    pub(crate) fn reads_locally_before_first_commit(self) -> bool {
        self < RunFormat::V4
    }

    /// Whether the injected bug with this name also changes other rules than the one that it names.
    #[cfg(feature = "screen")]
    pub(crate) fn widens_bug(self, name: &str) -> bool {
        self < RunFormat::V4 && RunFormat::CORRECTED_BUGS.contains(&name)
    }

    /// Whether a Multi-Paxos node asks only for the decisions that it lacks, and only after one for a new highest slot.
    pub(crate) fn asks_only_for_missing_decisions(self) -> bool {
        self >= RunFormat::V5
    }
}
