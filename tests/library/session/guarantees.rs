//! A guarantee that several protocols share is stated in the terms of the protocol that runs.

use crate::common::sessions::{session, session_from_script};
use synod::i18n::Language;
use synod::session::{Outcome, Session};

/// The line that `show guarantees` prints for a guarantee that holds.
fn statement(session: &mut Session, id: &str, language: Language) -> String {
    let Ok(Outcome::Show(view)) = session.read("show guarantees", &mut |_| {}) else { panic!() };
    let shown = session.show(view.as_ref(), language.catalog()).unwrap();
    shown.lines().find(|line| line.starts_with(&format!("✓ {id} "))).unwrap().into()
}

#[test]
fn multi_paxos_speaks_of_slots_and_allows_no_ops() {
    let mut log = session_from_script(
        "cluster multi-paxos nodes=3
        write n1 x=1
        settle
        write n1 x=2
        drop n1>n1,n2,n3 propose
        write n1 x=3
        settle
        kill n1
        write n2 x=4
        settle
        expect chosen|length == 4",
    );
    let mut single = session("paxos", &[]);

    for (language, slot, no_op) in [(Language::En, "slot", "no-op"), (Language::Zh, "槽位", "空操作")] {
        for id in ["agreement", "validity", "one_value_per_ballot"] {
            assert!(statement(&mut log, id, language).contains(slot), "{id}");
            assert!(!statement(&mut single, id, language).contains(slot), "{id}");
        }
        assert!(statement(&mut log, "validity", language).contains(no_op));
    }
}

#[test]
fn durability_speaks_of_terms_in_raft_and_of_views_in_primary_backup() {
    for (protocol, words) in [("raft", "every later term"), ("passive", "every later view")] {
        assert!(statement(&mut session(protocol, &[]), "durability", Language::En).contains(words));
    }
}
