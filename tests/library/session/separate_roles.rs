//! Paxos as exercises pose it: separate proposers, given ballots, and several messages in one command.

use crate::common::tier::{Thin, by_tier};
use crate::explain::explanations::{output, play, run, shows};
use synod::search::{self, Search, SearchEnd};
use synod::session::{CommandError, Session};

const CLUSTER: &str = "paxos nodes=5 option=acceptors=3";

fn search_end(session: &Session, query: &str) -> Option<SearchEnd> {
    let request = search::parse(query, session.cluster()).unwrap();
    Search::begin(session.cluster(), &request, 1).unwrap().advance(u64::MAX).unwrap().end
}

#[test]
fn an_impossible_command_gives_its_reason_and_changes_nothing() {
    let mut session = play(&format!("{CLUSTER}; ballot n4 7; propose n4 plum; kill n3"));
    let before = session.script();
    for (command, key) in [
        ("propose n1 pear", "refusal.acceptor"),
        ("retry 1 n1", "refusal.acceptor"),
        ("ballot n1 9", "refusal.acceptor"),
        ("ballot n4 7", "refusal.round-used"),
        ("ballot n5 0", "error.round"),
        ("ballot n5 9.n4", "error.round"),
        ("ballot n5 99999999999", "error.round"),
        ("deliver n4>n1,n3 prepare", "refusal.down"),
        ("drop n4>n1,n5 prepare", "refusal.nothing-of-kind"),
        ("deliver n4>n1,n6", "error.node"),
        ("given n4 5:red", "given.not-acceptor"),
        ("given n1 5.2:red", "given.not-proposer"),
        ("cluster nodes=3", "error.no-proposer"),
        ("cluster option=acceptors=259", "error.many-acceptors"),
        ("cluster option=acceptors", "error.option-value"),
    ] {
        let Err(CommandError::Invalid(error)) = session.read(command, &mut |_| {}) else {
            panic!("{command}")
        };
        assert_eq!(error.message.key, key, "{command}");
        assert_eq!(session.script(), before, "{command}");
    }
}

#[test]
fn a_given_round_applies_once_even_below_a_promise_and_is_saved() {
    let mut session =
        play("paxos nodes=3; ballot n1 9; propose n1 a; deliver n1>n2; ballot n2 4.2; propose n2 b");
    run(
        &mut session,
        "expect n2.proposer.ballot == '4.n2'; timeout n2; expect n2.proposer.ballot == '10.n2'",
    );
    let (mut reopened, _) = Session::from_script(&session.script()).unwrap();
    run(&mut reopened, "expect n2.proposer.ballot == '10.n2'");
}

#[test]
fn messages_arrive_in_the_written_order() {
    let mut session = play(&format!("{CLUSTER}; propose n4 a; Deliver N4 → n1, n2，n3"));
    let line = "deliver n3,n2,n1>n4 promise";
    assert_eq!(session.parse(line).unwrap().unwrap().to_string(), line);
    run(&mut session, &format!("{line}; expect n4.promises == ['n2', 'n3']"));
}

#[test]
fn the_name_of_a_switch_turns_it_on() {
    assert_eq!(play("raft option=prevote").setup(), play("raft option=prevote=on").setup());
}

#[test]
fn logs_tell_the_ballots_of_one_round_apart() {
    let mut session = play("multi-paxos nodes=3; given n1 1.1:a; given n2 1.2:a");
    shows(&mut session, "logs", &["n1 1=1.n1:a", "n2 1=1.n2:a"]);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn the_model_checker_finds_a_violation_only_with_a_bug() {
    let query = by_tier("violated|length > 0 --timeouts 0", "violated|length > 0 --timeouts 0 --drops any");
    assert_eq!(search_end(&play(CLUSTER), query), Some(SearchEnd::Exhausted));
    assert_eq!(search_end(&play(&format!("{CLUSTER} bug=own-value")), query), Some(SearchEnd::Found));
}

#[test]
fn a_search_allows_a_given_round_and_asks_no_acceptor() {
    let session = play(&format!("{CLUSTER}; ballot n4 70"));
    assert_eq!(search_end(&session, "n1.promised == '70.n4' --timeouts 0"), Some(SearchEnd::Found));

    let request = search::parse("chosen|length > 0 --ask n1", session.cluster()).unwrap();
    assert_eq!(Search::begin(session.cluster(), &request, 1).unwrap_err().message.key, "refusal.acceptor");
}

#[test]
fn given_states_have_the_same_verdicts_as_with_combined_roles() {
    let proposals = ["promised=4", "1:red", "2:blue", "3:red", "4:blue"];
    for number in (0..125).thin(7) {
        let [first, second, third] = [1, 5, 25].map(|place| proposals[number / place % 5]);
        let given = format!("given n1 {first}; n2 {second}; n3 {third}");
        let [mut combined, mut separate] = ["paxos nodes=3", CLUSTER]
            .map(|cluster| Session::from_script(&format!("cluster {cluster}\n{given}")).unwrap().0);
        assert_eq!(
            combined.given_contradiction().is_some(),
            separate.given_contradiction().is_some(),
            "{given}"
        );
        if separate.given_contradiction().is_some() {
            continue;
        }

        assert_eq!(
            output(&mut combined, "show outcomes").replace(".n1", ".n4"),
            output(&mut separate, "show outcomes")
        );
        let (reached, stop) = Session::from_script(&output(&mut separate, "show given")).unwrap();
        assert!(stop.is_none(), "{given}: {stop:?}");
        for (reached, wanted) in reached.facts().nodes.iter().zip(&separate.facts().nodes) {
            assert_eq!(reached.field("accepted_ballot"), wanted.field("accepted_ballot"), "{given}");
            assert_eq!(reached.field("accepted_value"), wanted.field("accepted_value"), "{given}");
        }
    }
}

#[test]
fn the_words_of_textbooks_are_understood() {
    let mut session = play(&format!("{CLUSTER}; propose n4 a; deliver n4>n1,n2; deliver n1,n2>n4"));
    run(&mut session, "deliver n4>n1,n3 accept; expect chosen == ['a']");
    assert_eq!(session.parse("ballot P2 7").unwrap_err().suggestion.as_deref(), Some("n5"));
}
