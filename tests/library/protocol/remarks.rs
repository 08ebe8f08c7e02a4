//! Short remarks on how a server's log differs from the leader's.

use synod::catalog::{Setup, protocol};
use synod::i18n::Language;
use synod::session::Session;

/// The remark on each server after n1 has become leader of term 3 and these commands have run.
fn said(lines: &str) -> Vec<String> {
    let mut session = Session::new(Setup::new(protocol("raft").unwrap())).unwrap();
    let first = "plant n1 term=2 log=1:x,2:y; plant n3 term=2 log=2:q; fire n1 election; deliver n1>n2 vote; \
                 deliver n2>n1 vote-reply; ";
    for line in format!("{first}{lines}").split("; ") {
        session.read(line, &mut |_| {}).unwrap();
    }
    let facts = session.facts();
    let remarks = (facts.profile.log_remarks)(&facts);
    remarks.iter().map(|forms| Language::En.with_detail(true).catalog().format(&forms[0])).collect()
}

#[test]
fn a_remark_explains_why_a_log_differs_from_the_leaders() {
    for (lines, node, expected_text) in [
        ("", 1, "commitIndex 0, lastApplied 0"),
        ("", 3, "index 1 conflicts with n1"),
        ("cut n1>n2", 2, "n1 cannot reach it"),
        ("cut n2>n1", 2, "cannot reach n1"),
        ("deliver n1>n2 append", 2, "rejection in flight (m"),
        ("deliver n1>n2 append; deliver n2>n1 append-reply", 2, "entries up to index 2 in flight (m"),
        ("settle; request n1 z; fire n1 heartbeat", 2, "entries up to index 3 in flight (m17)"),
        ("settle; request n1 z; drop n1>n2 append", 2, "1 entry behind n1"),
    ] {
        let said = said(lines);
        assert!(said[node - 1].starts_with(expected_text), "{lines}: {said:?}");
    }
}

#[test]
fn without_a_leader_there_is_nothing_to_compare_with() {
    let session = Session::new(Setup::new(protocol("raft").unwrap())).unwrap();
    assert!((session.facts().profile.log_remarks)(&session.facts()).is_empty());
}
