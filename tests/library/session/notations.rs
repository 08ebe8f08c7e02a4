//! Notations that mean the same as a longer one: an acceptor's pair, and a list of links.

use crate::common::sessions::session_from_script;

/// The saved run, which has the initial state and each event in one standard form.
fn saved(cluster: &str, commands: &str) -> String {
    session_from_script(&format!("cluster {cluster}\n{commands}")).script()
}

/// A pair for the first node, after each of its names and in each kind of brackets.
fn pairs(ballot: &str, value: &str) -> Vec<String> {
    let mut pairs = Vec::new();
    for name in ["n1 ", "n1", "A1: ", "S1：", "N1 "] {
        for (opening, closing) in [("(", ")"), ("[", "]"), ("（", "）"), ("[ ", " ]")] {
            pairs.push(format!("{name}{opening}{ballot}, {value}{closing}"));
        }
    }
    pairs
}

#[test]
fn a_pair_is_a_proposal_after_any_name_and_in_any_brackets() {
    for cluster in ["paxos", "multi-paxos", "paxos format=5"] {
        for (ballot, value) in [("4", "Tea"), ("5.2", "7"), ("4", "x=1")] {
            let meant = saved(cluster, &format!("given n1 accepted={ballot}:{value}; n2 promised=9"));
            for pair in pairs(ballot, value) {
                assert_eq!(saved(cluster, &format!("given {pair}; n2 promised=9")), meant, "{pair}");
            }
        }
    }
    assert_eq!(saved("paxos", "given n1 [4, tea], n2 (5, fig)"), saved("paxos", "given n1 4:tea; n2 5:fig"));
}

#[test]
fn brackets_around_a_list_make_no_pair() {
    for (cluster, typed, meant) in [
        ("raft", "n1 [5, 7]; n2 (5, 7); A3: [5, 7]", "n1 5,7; n2 5,7; n3 5,7"),
        (
            "multi-paxos",
            "n1 [1:a, 1:b, -] chosen=[1, 2]; A2: [-, 1:b, -]",
            "n1 1:a,1:b,- chosen=1,2; n2 -,1:b,-",
        ),
        ("raft", "n1 [1:a, 1:f(x)], n2 (1:a); n3 1:a,2:b)", "n1 1:a,1:f(x); n2 1:a; n3 1:a,2:b)"),
        ("paxos format=5", "n1 [4:tea]", "n1 accepted=4:tea]"),
        ("paxos", "n1 (promised=5, accepted=4:tea)", "n1 promised=5 accepted=4:tea"),
    ] {
        assert_eq!(saved(cluster, &format!("given {typed}")), saved(cluster, &format!("given {meant}")));
    }
}

#[test]
fn a_ballot_without_a_value_is_a_promise_except_in_a_stored_script() {
    for protocol in ["paxos", "multi-paxos"] {
        let promise = saved(protocol, "given n1 promised=5");
        for nothing in ["⊥", "-", "—", "nil", "null", "none", "None", "NULL"] {
            for typed in pairs("5", nothing).into_iter().step_by(3).chain([format!("n1 5:{nothing}")]) {
                assert_eq!(saved(protocol, &format!("given {typed}")), promise, "{typed}");
            }

            let value = format!("plant n1 accepted=5:{nothing}\n");
            assert!(saved(protocol, &value).ends_with(&value));
            let stored = saved(&format!("{protocol} format=5"), &format!("given A1: (5, {nothing})"));
            assert!(stored.ends_with(&value), "{stored}");
        }
    }

    for (protocol, typed, meant) in [
        ("paxos", "A1: (5, tea), A2: (5, ⊥)", "n1 5:tea; n2 promised=5"),
        ("paxos", "n1 (5, ⊥) promised=7", "n1 promised=7"),
        ("paxos", "n1 promised=3 5:⊥", "n1 promised=5"),
        ("paxos", "n1 (5, nothing)", "n1 accepted=5:nothing"),
        ("multi-paxos", "n1 3:⊥,1:a,2:nil", "n1 -,1:a,- promised=3"),
    ] {
        let nodes = |given: &str| {
            let session = session_from_script(&format!("cluster {protocol}\ngiven {given}"));
            assert_eq!(session.given_contradiction(), None, "{given}");
            session.cluster().fingerprint()
        };
        assert_eq!(nodes(typed), nodes(meant), "{typed}");
    }
}

#[test]
fn every_command_for_a_link_takes_lists_of_nodes() {
    for (verb, time) in [("cut", ""), ("heal", ""), ("slow", " 200ms"), ("slow", ""), ("delay", " 80..90ms")]
    {
        for (list, links) in [
            ("n2,n3>n1", &["n2>n1", "n3>n1"][..]),
            ("N3, N2 → N1", &["n3>n1", "n2>n1"]),
            ("n1-n2,n3", &["n1-n2", "n1-n3"]),
            ("n1,n2>n3,n2,n1", &["n1>n3", "n1>n2", "n2>n3", "n2>n1"]),
            ("n1,n2>n1", &["n2>n1"]),
        ] {
            let line = format!("{verb} {list}{time}");
            let one_by_one: Vec<String> = links.iter().map(|link| format!("{verb} {link}{time}")).collect();
            let meant = saved("raft", &one_by_one.join("\n"));
            assert_eq!(saved("raft", &line), meant, "{line}");

            let command = session_from_script("cluster raft").parse(&line).unwrap().unwrap();
            assert_eq!(saved("raft", &command.to_string()), meant, "{line} is written as {command}");
        }
    }
}

#[test]
fn a_list_with_a_mistake_changes_no_link() {
    for (line, message) in [("cut n2,n9>n1", "`n9`"), ("cut n1,n1>n1", "not a link"), ("heal n1,n2", "n1>n2")]
    {
        let mut session = session_from_script("cluster raft");
        let error = session.read(line, &mut |_| {}).unwrap_err().to_string();
        assert!(error.contains(message) && session.history().is_empty(), "{line}: {error}");
    }
}
