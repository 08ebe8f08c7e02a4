//! `InjectedBug::bit` is public, so a released bug keeps its bit. A new one is added to the end of its list.

use synod::catalog::protocol;

const RAFT: &str = "forget-vote forget-suffix forget-term give-up random-leader article-request-vote no-up-to-date \
    length-only witness-votes-blind vote-by-list vote-for-all refuse-all vote-once late-vote \
    lead-at-once majority-of-live old-heartbeat append-at-end truncate-on-heartbeat replace-all \
    keep-tail confirm-unwritten article-append follower-commit-unbounded follower-commit-backwards \
    commit-all-sent match-log-end commit-at-once commit-never length-confirm-1 length-confirm-3 \
    commit-own-length clear-log count-learners commit-old-term leader-local-read transfer-keeps-serving \
    direct-reconfig reconfig-no-barrier append-clears-vote up-to-date-strict snapshot-discards-log \
    leave-joint-early never-leave-joint step-down-early refusal-resets-timer";
const PAXOS: &str = "forget-promise forget-all reuse-number lock-on-prepare no-promise report-nothing quorum-half \
    adopt-nothing own-value adopt-lowest adopt-if-majority adopt-most-common refuse-numbers \
    first-come-vote accept-strict accept-keeps-promise no-ballots count-values promise-as-accepted \
    count-old-promise skip-prepare";
const TWO_PHASE_COMMIT: &str = "forget-yes yes-always commit-early tell-before-write abort-alone";

#[test]
fn every_bug_keeps_its_bit() {
    for (name, expected) in [("raft", RAFT), ("paxos", PAXOS), ("two-phase-commit", TWO_PHASE_COMMIT)] {
        // Through the rules, because `Profile::bugs` would hide a bug that shares its bit with another.
        let bugs = protocol(name).unwrap().profile.rules.iter().flat_map(|rule| rule.breakages);
        let mut actual: Vec<(u8, &str)> = bugs.map(|bug| (bug.bit, bug.name)).collect();
        actual.sort_unstable();
        actual.dedup();
        assert_eq!(actual, (0..).zip(expected.split_whitespace()).collect::<Vec<_>>(), "{name}");
    }
}
