//! Short forms and synonyms of commands, and the hints for unknown ones.

use crate::explain::explanations::{output, play, run, shows};
use synod::i18n::MessageCatalog;
use synod::session::{Outcome, Session};

const ELECTED: &str = "raft nodes=3; fire n2 election; settle";

/// The catalog key of the error that a command causes.
fn error(session: &mut Session, command: &str) -> String {
    match session.read(command, &mut |_| {}) {
        Ok(Outcome::Show(view)) => {
            session.show(view.as_ref(), &MessageCatalog::from_entries("")).unwrap_err().message.key.into()
        }
        Err(synod::session::CommandError::Invalid(error)) => error.message.key.into(),
        other => panic!("{command}: {other:?}"),
    }
}

#[test]
fn a_question_without_a_node_is_about_the_leader_or_all_nodes() {
    let each = ["waits node=n1", "waits node=n2", "why-not.down node=n3"];
    shows(&mut play("raft nodes=3; crash n3"), "why-not lead", &each);
    let mut session = play(&format!("{ELECTED}; request n2 k=1"));
    shows(&mut session, "why-not lead", &["did-lead node=n2"]);
    let full = output(&mut session, "show why-not commit n2 1");
    assert_eq!(output(&mut session, "show why-not commit 1"), full);
    assert_eq!(output(&mut session, "show why not commit 1"), full);
}

#[test]
fn the_answer_to_a_request_is_explained() {
    let mut session = play(&format!("{ELECTED}; request n2 k=1; settle; request n1 k=2; request n2 k=3"));
    shows(&mut session, "why answer 1", &["request-answered", "commit-by-majority"]);
    shows(&mut session, "why answer 2", &["request-rejected", "not-leader"]);
    shows(&mut session, "why answer 3", &["no-majority", "in-flight"]);
    run(&mut session, "crash n2");
    shows(&mut session, "why answer 3", &["abandoned-crash node=n2"]);
    assert_eq!(error(&mut session, "show why answer 4"), "why.no-request");
}

#[test]
fn the_chosen_values_are_explained() {
    for protocol in ["paxos", "multi-paxos"] {
        let mut session = play(&format!("{protocol} nodes=3; request n2 tea"));
        shows(&mut session, "why chosen", &["nothing-chosen"]);
        run(&mut session, "run until chosen|length > 0");
        let expected = format!("value=tea moment={}\n", session.history().cursor());
        run(&mut session, "settle");
        shows(&mut session, "why chosen", &["why-not.did-choose", &expected]);
    }
}

#[test]
fn timers_are_listed_in_the_order_in_which_they_expire() {
    let timers = shows(&mut play(&format!("{ELECTED}; pause n1")), "timers", &["timer-paused node=n1"]);
    assert!(timers.starts_with("show.timer node=n2 timer=heartbeat time=50\n"), "{timers}");
    shows(&mut play("active nodes=3"), "timers", &["show.no-timers"]);
}

#[test]
fn short_forms_do_what_the_full_forms_do() {
    let pairs = [
        ("read n1 k stale", "read n1 k local"),
        ("transfer n3", "transfer n2>n3"),
        ("crash n1; crash all # the rest", "crash n1; crash n2,n3"),
        ("crash n1,n3; restart all", "crash n1,n3; restart n1,n3"),
        ("break forget-vote; fix forget-vote", "break forget-vote; mend forget-vote"),
        ("add n4 learner", "add n4; members n1,n2,n3,n4:learner"),
    ];
    for (short, full) in pairs {
        let [short, full] = [short, full].map(|commands| play(&format!("{ELECTED}; {commands}")).script());
        assert_eq!(short, full);
    }
}

#[test]
fn impossible_short_forms_change_nothing() {
    let mut session = play("raft nodes=3");
    assert_eq!(error(&mut session, "transfer n2"), "refusal.nobody-leads");
    assert_eq!(error(&mut session, "add n4 learner"), "refusal.nobody-leads");
    assert_eq!(error(&mut session, "restart all"), "refusal.up");
    assert_eq!(error(&mut session, "add n4 voter"), "error.too-much");
    assert_eq!(error(&mut session, "show members n1"), "error.too-much");
    assert!(session.history().is_empty() && session.setup().config.nodes == 3);
}

#[test]
fn help_explains_one_topic() {
    let mut session = play("raft nodes=3");
    let members = output(&mut session, "help members");
    assert!(
        members.contains(":learner") && members.contains("line.promote") && !members.contains("line.crash")
    );
    assert_eq!(output(&mut session, "help fix"), output(&mut session, "help mend"));
    assert_eq!(error(&mut session, "help weather"), "error.verb");
}

#[test]
fn a_hint_corrects_a_typo_but_never_changes_the_meaning() {
    let session = play("raft nodes=3");
    let hint = |word: &str| session.parse(&format!("{word} n1")).unwrap_err().suggestion;
    for word in ["commit", "demote", "compare", "lead", "replicate", "resend", "rename"] {
        assert_eq!(hint(word), None, "{word}");
    }
    for (word, verb) in [("crahs", "crash"), ("delivr", "deliver"), ("dup", "duplicate"), ("stop", "kill")] {
        assert_eq!(hint(word).as_deref(), Some(verb));
    }
}
