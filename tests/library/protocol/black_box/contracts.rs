//! Correct protocols meet their contract with clients, and protocols with an injected bug do not.

use super::{Contract, EVENTS, MULTI_PAXOS, PASSIVE, RAFT, TWO_PHASE_COMMIT, fault};

fn holds(contract: &'static Contract) {
    let wanted = std::env::var("JUDGED_EVENTS").map_or(EVENTS, |events| events.parse().unwrap());
    let found = fault(contract, wanted, 20_000);
    assert!(found.is_none(), "{}", found.unwrap_or_default());
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn an_injected_bug_leads_to_wrong_answers() {
    static BROKEN: [Contract; 5] = [
        Contract { broken: Some("leader-local-read"), ..RAFT },
        Contract { broken: Some("majority-of-live"), ..RAFT },
        Contract { broken: Some("own-value"), ..MULTI_PAXOS },
        Contract { options: &[&["ack=none"]], ..PASSIVE },
        Contract { broken: Some("abort-alone"), ..TWO_PHASE_COMMIT },
    ];
    for contract in &BROKEN {
        let found = fault(contract, 240_000, 0).unwrap_or_default();
        println!("{:?}: {}", contract.broken, found.lines().next().unwrap_or_default());
        // It must be a wrong answer, and not just a missing one.
        assert!(
            !found.is_empty() && !found.contains("these wait"),
            "{} {:?}",
            contract.protocol,
            contract.broken
        );
    }
}

#[test]
fn raft_serves_every_client_correctly() {
    holds(&RAFT);
}

#[test]
fn multi_paxos_serves_every_client_correctly() {
    holds(&MULTI_PAXOS);
}

#[test]
fn multi_paxos_with_elections_keeps_the_same_contract() {
    const WITH_ELECTIONS: Contract = Contract { options: &[&["elections=on"]], ..MULTI_PAXOS };
    holds(&WITH_ELECTIONS);
}

#[test]
fn passive_replication_serves_every_client_correctly() {
    holds(&PASSIVE);
}

#[test]
fn two_phase_commit_serves_every_client_correctly() {
    holds(&TWO_PHASE_COMMIT);
}
