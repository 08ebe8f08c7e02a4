//! What a protocol says about a state: the open question with each node's answer, the questions for `why-not`, and
//! results.

use synod::catalog::{Setup, protocol};
use synod::model::Selector;
use synod::session::Session;
use synod::sim::parse;

/// The question of a node: its name, its subject, the majority needed, and the answer of each node.
fn poll(session: &Session, node: usize) -> String {
    let facts = session.facts();
    let Some(poll) = (facts.profile.vote_collection)(&facts.nodes[node - 1], &facts) else {
        return "nothing".into();
    };
    let (name, about) = (poll.question.key.trim_start_matches("meter."), &poll.question.arguments[0].1);
    format!("{name} {about}, {} of {:?}", poll.needed, poll.votes)
}

/// All questions for `why-not`.
fn open(session: &Session) -> String {
    let facts = session.facts();
    let known = facts.profile.why_not.iter();
    let questions = known
        .flat_map(|known| (known.applicable_arguments)(&facts).into_iter().map(|with| (known.name, with)));
    let written = questions.map(|(word, with)| {
        with.iter().fold(String::from(word), |question, value| format!("{question} {value}"))
    });
    written.collect::<Vec<_>>().join(", ")
}

/// A field of the first node.
fn kept(session: &Session, name: &str) -> String {
    let facts = session.facts();
    let field = facts.profile.fields.iter().find(|field| field.name == name).unwrap();
    (field.read)(&*facts.nodes[0].state, Selector::All).to_string()
}

/// The results of a run, and whether each is as intended.
fn conclusions(session: &Session) -> String {
    let facts = session.facts();
    let conclusions = (facts.profile.run_results)(&facts).into_iter();
    let said = conclusions.map(|conclusion| {
        let saying = &conclusion.texts[0];
        let name = String::from(saying.key.trim_start_matches("pane."));
        saying.arguments.iter().fold(name, |said, (_, value)| format!("{said} {value}"))
    });
    said.collect::<Vec<_>>().join("; ")
}

/// The nodes that would refuse a client's request.
fn refusing(session: &Session) -> String {
    let facts = session.facts();
    let refusing = facts.nodes.iter().filter(|node| (facts.profile.refuses_requests)(node));
    refusing.map(|node| node.id.to_string()).collect::<Vec<_>>().join(" ")
}

/// Runs commands, and compares the text of `says` after each of them.
pub fn check(cluster: &str, says: impl Fn(&Session) -> String, steps: &[(&str, &str)]) {
    let parsed = parse::parse_cluster(cluster).unwrap().unwrap();
    let mut setup = Setup::new(protocol(&parsed.protocol.as_ref().unwrap().0).unwrap());
    setup.apply_command(&parsed).unwrap();
    let mut session = Session::new(setup).unwrap();
    for (line, right) in steps {
        session.read(line, &mut |_| {}).unwrap();
        assert_eq!(says(&session), *right, "{cluster}: {line}");
    }
}

#[test]
fn a_candidate_knows_who_has_voted_for_it_and_who_will_not() {
    check(
        "cluster raft nodes=5 seed=1",
        |session| poll(session, 1),
        &[
            ("plant n5 log=1:a", "nothing"),
            ("crash n3", "nothing"),
            (
                "fire n1 election",
                "votes 1, 3 of [Yes, RequestInFlight, Undeliverable, RequestInFlight, RequestInFlight]",
            ),
            (
                "deliver n1>n2 vote",
                "votes 1, 3 of [Yes, YesInFlight, Undeliverable, RequestInFlight, RequestInFlight]",
            ),
            (
                "deliver n2>n1 vote-reply",
                "votes 1, 3 of [Yes, Yes, Undeliverable, RequestInFlight, RequestInFlight]",
            ),
            ("fire n4 election", "votes 1, 3 of [Yes, Yes, Undeliverable, RequestInFlight, RequestInFlight]"),
            ("deliver n1>n4 vote", "votes 1, 3 of [Yes, Yes, Undeliverable, No, RequestInFlight]"),
            ("deliver n4>n1 vote-reply", "votes 1, 3 of [Yes, Yes, Undeliverable, No, RequestInFlight]"),
            ("deliver n1>n5 vote", "votes 1, 3 of [Yes, Yes, Undeliverable, No, No]"),
            ("deliver n5>n1 vote-reply", "votes 1, 3 of [Yes, Yes, Undeliverable, No, NothingInFlight]"),
        ],
    );
}

#[test]
fn a_higher_term_counts_as_a_rejection() {
    check(
        "cluster raft nodes=3 seed=1",
        |session| poll(session, 1),
        &[
            ("fire n2 election", "nothing"),
            ("fire n2 election", "nothing"),
            ("fire n1 election", "votes 1, 2 of [Yes, RequestInFlight, RequestInFlight]"),
            ("deliver n1>n2 vote", "votes 1, 2 of [Yes, No, RequestInFlight]"),
        ],
    );
}

#[test]
fn a_leader_knows_who_holds_its_newest_entry() {
    check(
        "cluster raft nodes=5 seed=1",
        |session| poll(session, 1),
        &[
            (
                "fire n1 election",
                "votes 1, 3 of [Yes, RequestInFlight, RequestInFlight, RequestInFlight, RequestInFlight]",
            ),
            ("settle", "nothing"),
            (
                "request n1 x",
                "entry 1, 3 of [Yes, RequestInFlight, RequestInFlight, RequestInFlight, RequestInFlight]",
            ),
            (
                "deliver n1>n2 append",
                "entry 1, 3 of [Yes, YesInFlight, RequestInFlight, RequestInFlight, RequestInFlight]",
            ),
            (
                "deliver n2>n1 append-reply",
                "entry 1, 3 of [Yes, Yes, RequestInFlight, RequestInFlight, RequestInFlight]",
            ),
            (
                "deliver n1>n3 append",
                "entry 1, 3 of [Yes, Yes, YesInFlight, RequestInFlight, RequestInFlight]",
            ),
            (
                "drop n3>n1 append-reply",
                "entry 1, 3 of [Yes, Yes, NothingInFlight, RequestInFlight, RequestInFlight]",
            ),
            (
                "fire n1 heartbeat",
                "entry 1, 3 of [Yes, Yes, RequestInFlight, RequestInFlight, RequestInFlight]",
            ),
            ("settle", "nothing"),
            // n2 has both entries, but the answer in flight is about the first.
            (
                "request n1 y",
                "entry 2, 3 of [Yes, RequestInFlight, RequestInFlight, RequestInFlight, RequestInFlight]",
            ),
            (
                "request n1 z",
                "entry 3, 3 of [Yes, RequestInFlight, RequestInFlight, RequestInFlight, RequestInFlight]",
            ),
            (
                "deliver n1>n2 append",
                "entry 3, 3 of [Yes, RequestInFlight, RequestInFlight, RequestInFlight, RequestInFlight]",
            ),
            (
                "deliver n1>n2 append",
                "entry 3, 3 of [Yes, YesInFlight, RequestInFlight, RequestInFlight, RequestInFlight]",
            ),
            (
                "drop n2>n1 append-reply #2",
                "entry 3, 3 of [Yes, NothingInFlight, RequestInFlight, RequestInFlight, RequestInFlight]",
            ),
        ],
    );
}

#[test]
fn a_leader_knows_who_has_its_whole_log() {
    check(
        "cluster raft nodes=3 seed=1",
        |session| kept(session, "holders"),
        &[
            ("fire n1 election", "–"),
            ("settle", "–"),
            ("request n1 x=1", "n1"),
            ("deliver n1>n2 append", "n1"),
            ("deliver n2>n1 append-reply", "n1, n2"),
            ("request n1 y=1", "n1"),
        ],
    );
}

#[test]
fn a_pre_candidate_knows_who_would_vote() {
    check(
        "cluster raft nodes=5 seed=1 option=prevote=on",
        |session| poll(session, 1),
        &[
            ("plant n1 term=1", "nothing"),
            ("plant n3 log=1:a", "nothing"),
            (
                "fire n1 election",
                "prevotes 2, 3 of [Yes, RequestInFlight, RequestInFlight, RequestInFlight, RequestInFlight]",
            ),
            (
                "deliver n1>n2 prevote",
                "prevotes 2, 3 of [Yes, YesInFlight, RequestInFlight, RequestInFlight, RequestInFlight]",
            ),
            (
                "deliver n2>n1 prevote-reply",
                "prevotes 2, 3 of [Yes, Yes, RequestInFlight, RequestInFlight, RequestInFlight]",
            ),
            ("deliver n1>n3 prevote", "prevotes 2, 3 of [Yes, Yes, No, RequestInFlight, RequestInFlight]"),
            (
                "deliver n3>n1 prevote-reply",
                "prevotes 2, 3 of [Yes, Yes, NothingInFlight, RequestInFlight, RequestInFlight]",
            ),
        ],
    );
}

#[test]
fn a_proposer_knows_who_has_promised_and_who_has_accepted() {
    check(
        "cluster paxos nodes=3 seed=1",
        |session| poll(session, 1),
        &[
            ("request n1 X", "promises 1.n1, 2 of [RequestInFlight, RequestInFlight, RequestInFlight]"),
            ("deliver n1>n2 prepare", "promises 1.n1, 2 of [RequestInFlight, YesInFlight, RequestInFlight]"),
            ("deliver n2>n1 promise", "promises 1.n1, 2 of [RequestInFlight, Yes, RequestInFlight]"),
            ("request n3 Y", "promises 1.n1, 2 of [RequestInFlight, Yes, RequestInFlight]"),
            ("deliver n3>n3 prepare", "promises 1.n1, 2 of [RequestInFlight, Yes, RequestInFlight]"),
            ("deliver n1>n1 prepare", "promises 1.n1, 2 of [YesInFlight, Yes, RequestInFlight]"),
            (
                "deliver n1>n1 promise",
                "accepted 1.n1:X, 2 of [RequestInFlight, RequestInFlight, RequestInFlight]",
            ),
            (
                "deliver n1>n2 propose",
                "accepted 1.n1:X, 2 of [RequestInFlight, YesInFlight, RequestInFlight]",
            ),
            ("deliver n1>n1 propose", "accepted 1.n1:X, 2 of [YesInFlight, YesInFlight, RequestInFlight]"),
            ("deliver n1>n1 accepted", "accepted 1.n1:X, 2 of [Yes, YesInFlight, RequestInFlight]"),
            ("settle", "nothing"),
        ],
    );
    check(
        "cluster multi-paxos nodes=3 seed=1",
        |session| poll(session, 1),
        &[
            ("request n1 x=1", "promises 1.n1, 2 of [RequestInFlight, RequestInFlight, RequestInFlight]"),
            ("request n1 x=2", "promises 1.n1, 2 of [RequestInFlight, RequestInFlight, RequestInFlight]"),
            ("deliver n1>n2 prepare", "promises 1.n1, 2 of [RequestInFlight, YesInFlight, RequestInFlight]"),
            ("deliver n2>n1 promise", "promises 1.n1, 2 of [RequestInFlight, Yes, RequestInFlight]"),
            ("deliver n1>n1 prepare", "promises 1.n1, 2 of [YesInFlight, Yes, RequestInFlight]"),
            (
                "deliver n1>n1 promise",
                "accepted 1, 1.n1:x=1, 2 of [RequestInFlight, RequestInFlight, RequestInFlight]",
            ),
            (
                "deliver n1>n2 propose #2",
                "accepted 1, 1.n1:x=1, 2 of [RequestInFlight, RequestInFlight, RequestInFlight]",
            ),
            (
                "deliver n1>n2 propose",
                "accepted 1, 1.n1:x=1, 2 of [RequestInFlight, YesInFlight, RequestInFlight]",
            ),
            (
                "deliver n1>n1 propose",
                "accepted 1, 1.n1:x=1, 2 of [YesInFlight, YesInFlight, RequestInFlight]",
            ),
        ],
    );
}

#[test]
fn a_primary_knows_which_backups_have_its_state() {
    check(
        "cluster passive nodes=3 seed=1",
        |session| poll(session, 1),
        &[
            ("request n1 x=1", "state 1, 3 of [Yes, RequestInFlight, RequestInFlight]"),
            ("deliver n1>n2 update", "state 1, 3 of [Yes, YesInFlight, RequestInFlight]"),
            ("deliver n2>n1 update-reply", "state 1, 3 of [Yes, Yes, RequestInFlight]"),
            ("request n1 x=2", "state 2, 3 of [Yes, RequestInFlight, RequestInFlight]"),
            ("deliver n1>n3 update", "state 2, 3 of [Yes, RequestInFlight, RequestInFlight]"),
            ("settle", "nothing"),
        ],
    );
    check(
        "cluster passive nodes=3 seed=1",
        |session| poll(session, 2),
        &[
            ("fire n2 takeover", "nothing"),
            ("request n2 x=1", "state 1, 3 of [RequestInFlight, Yes, RequestInFlight]"),
            ("deliver n2>n3 update #2", "state 1, 3 of [RequestInFlight, Yes, YesInFlight]"),
        ],
    );
}

#[test]
fn a_coordinator_knows_who_can_do_its_part() {
    check(
        "cluster two-phase-commit nodes=4 seed=1",
        |session| poll(session, 1),
        &[
            (
                "request n1 n2-=200 n3+=200",
                "transaction 1, 2 of [NothingInFlight, RequestInFlight, RequestInFlight, NothingInFlight]",
            ),
            (
                "deliver n1>n3 prepare",
                "transaction 1, 2 of [NothingInFlight, RequestInFlight, YesInFlight, NothingInFlight]",
            ),
            (
                "deliver n3>n1 yes",
                "transaction 1, 2 of [NothingInFlight, RequestInFlight, Yes, NothingInFlight]",
            ),
            ("deliver n1>n2 prepare", "transaction 1, 2 of [NothingInFlight, No, Yes, NothingInFlight]"),
            ("settle", "nothing"),
        ],
    );
}

#[test]
fn why_not_offers_questions_about_missing_events() {
    check(
        "cluster raft nodes=3 seed=1",
        open,
        &[
            ("crash n3", "lead n1, lead n2"),
            ("fire n1 election", "lead n1, vote n2 n1, vote n3 n1"),
            ("deliver n1>n2 vote", "lead n1, vote n2 n1, vote n3 n1"),
            ("deliver n2>n1 vote-reply", "vote n3 n1"),
            ("request n1 x", "commit n1 1, vote n3 n1, append n2 n1, append n3 n1"),
            ("deliver n1>n2 append #2", "commit n1 1, vote n3 n1, append n3 n1"),
            ("deliver n2>n1 append-reply", "commit n2 1, vote n3 n1, append n3 n1"),
            ("settle", "commit n2 1, vote n3 n1, append n3 n1"),
        ],
    );
    check(
        "cluster raft nodes=3 seed=1 option=prevote=on",
        open,
        &[("fire n1 election", "lead n1, lead n2, lead n3, prevote n2 n1, prevote n3 n1")],
    );
    check("cluster multi-paxos nodes=3 seed=1", open, &[("request n1 x=1", "choose x=1"), ("settle", "")]);
    check(
        "cluster two-phase-commit nodes=3 seed=1",
        open,
        &[
            ("request n1 n2-=30 n3+=30", "outcome n1 1"),
            ("deliver n1>n2 prepare", "outcome n1 1, outcome n2 1"),
            ("settle", ""),
        ],
    );
}

#[test]
fn why_not_offers_questions_about_missing_paxos_events() {
    check(
        "cluster paxos nodes=3 seed=1",
        open,
        &[
            ("crash n3", ""),
            ("request n1 X", "choose X, promise n1 n1, promise n2 n1, promise n3 n1"),
            ("deliver n1>n2 prepare", "choose X, promise n1 n1, promise n2 n1, promise n3 n1"),
            ("deliver n2>n1 promise", "choose X, promise n1 n1, promise n3 n1"),
            ("deliver n1>n1 prepare", "choose X, promise n1 n1, promise n3 n1"),
            ("deliver n1>n1 promise", "choose X, accept n1 n1, accept n2 n1, accept n3 n1"),
            ("deliver n1>n2 propose", "choose X, accept n1 n1, accept n3 n1"),
            ("deliver n1>n1 propose", "accept n3 n1, decide n1, decide n2"),
            ("deliver n1>n1 accepted", "accept n3 n1, decide n1, decide n2"),
            ("deliver n2>n1 accepted", "decide n2"),
            ("settle", ""),
        ],
    );
    // No one requests the losing value any more.
    check(
        "cluster paxos nodes=3 seed=1",
        |session| {
            let questions = open(session);
            questions
                .split(", ")
                .filter(|question| question.starts_with("choose"))
                .collect::<Vec<_>>()
                .join(", ")
        },
        &[("request n1 X", "choose X"), ("request n2 Y", "choose X, choose Y"), ("settle", "")],
    );
}

#[test]
fn a_chosen_value_is_reported_with_the_first_ballot_that_has_a_majority() {
    check(
        "cluster paxos nodes=3 seed=1",
        conclusions,
        &[
            ("plant n2 accepted=1.n2:X", "chosen-none"),
            ("request n3 X", "chosen-none"),
            ("deliver n3>n3 prepare", "chosen-none"),
            ("deliver n3>n3 promise", "chosen-none"),
            ("deliver n3>n1 prepare", "chosen-none"),
            ("deliver n1>n3 promise", "chosen-none"),
            ("deliver n3>n3 propose", "chosen-none"),
            ("deliver n3>n1 propose", "chosen X 1.n3 n1, n3"),
        ],
    );
}

#[test]
fn status_shows_leaders_candidates_and_nodes_in_doubt() {
    let activity = |session: &Session| {
        let facts = session.facts();
        facts.nodes.iter().map(|node| format!("{:?}", node.status.activity)).collect::<Vec<_>>().join(" ")
    };
    check(
        "cluster two-phase-commit nodes=3 seed=1",
        activity,
        &[
            ("request n1 n2-=1 n3+=1", "Leading Following Following"),
            ("deliver n1>n2 prepare", "Leading Campaigning Following"),
            ("settle", "Leading Following Following"),
        ],
    );
    check(
        "cluster paxos nodes=3 seed=1",
        activity,
        &[
            ("request n1 X", "Campaigning Following Following"),
            ("settle", "Decided Decided Decided"),
            ("crash n1", "Down Decided Decided"),
        ],
    );
}

#[test]
fn only_a_node_that_can_serve_a_request_accepts_it() {
    check("cluster raft nodes=3 seed=1", refusing, &[("fire n1 election", "n1 n2 n3"), ("settle", "n2 n3")]);
    check("cluster paxos nodes=3 seed=1", refusing, &[("crash n3", "n3"), ("request n1 X", "n1 n3")]);
    check("cluster passive nodes=3 seed=1", refusing, &[("request n1 x=1", "n2 n3")]);
    check("cluster two-phase-commit nodes=3 seed=1", refusing, &[("request n1 n2-=1 n3+=1", "n2 n3")]);
}
