//! The requests and answers of clients in a run.

use std::assert_matches;
use std::sync::Arc;
use synod::catalog::{Setup, protocol};
use synod::i18n::Language;
use synod::model::{Clients, Datum, LinearizabilityViolation, NodeId, RequestStatus};
use synod::session::Session;
use synod::session::incidents::incidents;
use synod::sim::script::LocatedText;

fn clients(name: &str, broken: &[&str], lines: &[&str]) -> (Session, Arc<Clients>) {
    let mut setup = Setup::new(protocol(name).unwrap());
    setup.config.nodes = 3;
    broken.iter().for_each(|name| setup.set("break", name).unwrap());
    let mut session = Session::new(setup).unwrap();
    for line in lines {
        session.read(line, &mut |_| {}).unwrap_or_else(|stop| panic!("{line}: {stop:?}"));
    }
    let clients = session.history().clients().clone();
    (session, clients)
}

#[test]
fn a_leader_answers_and_followers_refuse() {
    let lines = ["fire n1 election", "settle", "request n2 a", "request n1 b", "settle", "request n1 c"];
    let (mut session, clients) = clients("raft", &[], &lines);
    let told = |number| {
        clients.get(number).unwrap().reply().map(|told| (told.result.command.clone(), told.result.index))
    };
    assert!(
        matches!(&clients.get(0).unwrap().status, RequestStatus::Refused(Some(reason)) if reason.rule.name == "not-leader")
    );
    assert_eq!((told(1), told(2)), (Some(("b".into(), Some(1))), None));
    assert!(clients.violation.is_none());
    session.read("goto 0", &mut |_| {}).unwrap();
    assert!(session.history().clients().is_empty(), "nobody had asked yet");
    session.read("forward 6", &mut |_| {}).unwrap();
    assert!(session.history().clients().len() <= 1, "the moment has its own state");
}

#[test]
fn a_proposer_tells_its_client_what_is_decided_whatever_it_asked_for() {
    let lines = ["request n1 X", "settle", "request n2 Y", "request n2 Z", "settle"];
    let (_, clients) = clients("paxos", &[], &lines);
    let first = clients.get(0).unwrap().reply().unwrap();
    assert_eq!((first.result.command.as_str(), first.result.index), ("X", None));
    assert_matches!(&clients.get(1).unwrap().status, RequestStatus::Refused(Some(_)));
    assert!(clients.violation.is_none() && clients.has_replies());
}

#[test]
fn a_read_misses_a_lost_write() {
    let lines = [
        "fire n1 election",
        "settle",
        "cut n1>n2",
        "cut n1>n3",
        "request n1 a",
        "fire n2 election",
        "settle",
        "request n2 b",
        "settle",
    ];
    let (_, right) = clients("raft", &[], &lines);
    // n1 is deposed, so its clients get no answer.
    assert_matches!(right.get(0).unwrap().status, RequestStatus::Unknown);
    assert!(right.get(1).unwrap().reply().is_some() && right.violation.is_none());
    let lines = [
        "fire n1 election",
        "settle",
        "crash n2",
        "crash n3",
        "request n1 x=1",
        "settle",
        "crash n1",
        "restart n2",
        "restart n3",
        "fire n2 election",
        "settle",
        "request n2 y=1",
        "settle",
        "read n2 x leader",
    ];
    let (_, broken) = clients("raft", &["majority-of-live"], &lines);
    assert_eq!(broken.violation, Some(LinearizabilityViolation::StaleRead { newer: 0, read: 2 }));
}

/// The first row of `show clients`.
fn first(session: &Session) -> String {
    let pane = LocatedText { text: "clients".into(), column: 1 };
    let shown = session.show(Some(&pane), Language::En.catalog()).unwrap();
    shown.lines().nth(1).unwrap().into()
}

#[test]
fn a_client_without_an_answer_can_see_the_result() {
    let raft = [
        "fire n1 election",
        "settle",
        "request n1 x=1",
        "deliver n1>n2 append",
        "crash n1",
        "fire n2 election",
        "settle",
        "request n2 y=1",
        "settle",
    ];
    let passive = ["request n1 x=1", "deliver n1>n2 update", "crash n1", "fire n2 takeover", "settle"];
    let passive =
        [&passive[..], &["restart n1", "fire n2 heartbeat", "settle", "request n2 y=1", "settle"]].concat();
    let paxos = ["request n1 X", "deliver n1>n1", "deliver n1>n2", "deliver n1>n1", "deliver n2>n1"];
    let paxos = [&paxos[..], &["deliver n1>n1 propose", "crash n1", "deliver n1>n2 propose"]].concat();
    let cases =
        [("raft", &raft[..], "committed"), ("passive", &passive, "committed"), ("paxos", &paxos, "chosen")];
    for (protocol, lines, truth) in cases {
        let row = first(&clients(protocol, &[], lines).0);
        assert!(row.contains("no reply  ") && row.ends_with(&format!("  {truth}")), "{row}");
    }
    // The same if no other server has it, or no client was told about something that depends on it.
    let raft = ["fire n1 election", "settle", "request n1 x=1", "crash n1"];
    let passive = [&passive[..5], &["fire n2 heartbeat", "settle"]].concat();
    for (protocol, lines, truth) in
        [("raft", &raft[..], "may still commit"), ("passive", &passive, "n2 has it")]
    {
        let row = first(&clients(protocol, &[], lines).0);
        assert!(row.contains("no reply  ") && row.ends_with(truth), "{row}");
    }
}

#[test]
fn a_stale_read_contradicts_an_earlier_answer() {
    let lines =
        ["fire n1 election", "settle", "request n1 x=1", "settle", "read n1 x leader", "read n2 x local"];
    let (_, clients) = clients("raft", &[], &lines);
    assert_eq!(clients.violation, Some(LinearizabilityViolation::StaleRead { newer: 0, read: 2 }));
}

#[test]
fn responses_are_checked_rather_than_log_indexes() {
    let leads = ["fire n1 election", "settle"];
    // The second write changes nothing, so a server with only the first one answers correctly.
    let again = [
        "request n1 x=1",
        "settle",
        "run 60ms",
        "cut n1>n3",
        "request n1 x=1",
        "run 30ms",
        "read n3 x local",
    ];
    let (mut session, clients) = clients("raft", &[], &[&leads[..], &again].concat());
    assert!(clients.violation.is_none() && !clients.get(2).unwrap().is_stale_read);
    session.read("expect linearizable and told|length == 1", &mut |_| {}).unwrap();
    // Two primaries, each with a write at the same index.
    let two = [
        "cut n1 | n2,n3",
        "request n1 x=5",
        "run until primaries|length == 2 within 3000",
        "request n2 x=6",
        "run 40ms",
        "read n2 x",
        "run 20ms",
        "read n1 x",
        "run 20ms",
        "expect linearizable",
        "read n2 x",
        "expect linearizable == false and (clients|last).stale",
    ];
    assert_eq!(
        self::clients("passive", &[], &two).1.violation,
        Some(LinearizabilityViolation::StaleRead { newer: 3, read: 4 })
    );
    // Two keys are independent, in whatever order servers write them.
    let keys =
        ["request n1 x=1", "request n2 y=1", "settle", "read n1 x", "read n2 y", "expect linearizable"];
    self::clients("active", &[], &keys);
}

#[test]
fn a_write_executed_twice_is_found_by_a_read() {
    let lines = [
        "fire n1 election",
        "settle",
        "request n1 x+=1",
        "deliver n1>n2 append",
        "crash n1",
        "fire n2 election",
        "settle",
        "again 1 n2",
        "settle",
        "read n2 x leader",
    ];
    assert_eq!(
        clients("raft", &[], &lines).1.violation,
        Some(LinearizabilityViolation::ExecutedTwice { request: 0, first_index: 1, second_index: 2 })
    );
}

#[test]
fn outages_are_reported_although_every_guarantee_holds() {
    let (mut session, _) = clients("raft", &[], &[]);
    for line in [
        "run until leaders|length == 1",
        // Nothing could be committed before there was a leader.
        "expect led|length == 1 and led[0].since == time and led[0].until is none and downtime == time",
        "run 100ms",
        "expect downtime == led[0].since",
        // One server besides the leader is enough, and none is not; a paused leader leads, but commits nothing.
        "crash n1",
        "run 10ms",
        "expect led[0].node == 'n3' and downtime == led[0].since",
        "pause n3",
        "run 10ms",
        "expect downtime == led[0].since + 10 and leaders|length == 1",
        "resume n3",
        "cut n2>n3",
        "run 10ms",
        "expect downtime == led[0].since + 20",
        "heal",
        "crash n3",
        "run 5ms",
        "expect led[0].until == time - 5 and downtime == led[0].since + 25",
        "restart n1",
        "run until leaders|length == 1",
        "expect led|length == 2 and led[1].term > led[0].term and violated == []",
        "expect downtime == led[0].since + 20 + led[1].since - led[0].until",
        "goto 0",
        "expect led == [] and downtime == 0",
    ] {
        session.read(line, &mut |_| {}).unwrap_or_else(|stop| panic!("{line}: {stop:?}"));
    }
}

#[test]
fn clients_are_served_while_a_majority_of_the_members_can() {
    for (name, members, lines, lost) in [
        // n4 and n5 are not members.
        ("raft", "members=3", "fire n1 election; settle; crash n3; crash n4; crash n5", 0),
        ("raft", "members=3", "fire n1 election; settle; crash n2; crash n3", 10),
        // Without a configuration, all servers are members.
        ("passive", "ack=all", "crash n4; crash n5", 0),
        ("passive", "ack=all", "crash n3; crash n4; crash n5", 10),
    ] {
        let mut setup = Setup::new(protocol(name).unwrap());
        setup.config.nodes = 5;
        setup.set("option", members).unwrap();
        let mut session = Session::new(setup).unwrap();
        for line in lines.split("; ").chain(["run 10ms"]) {
            session.read(line, &mut |_| {}).unwrap_or_else(|stop| panic!("{line}: {stop:?}"));
        }
        assert_eq!(session.history().clients().availability.downtime(10).0, lost, "{name}: {lines}");
    }
}

#[test]
fn an_incident_is_opened_at_its_start_with_all_of_it_ahead() {
    for name in incidents() {
        let session = Session::incident(name).unwrap_or_else(|stop| panic!("{name}: {stop:?}"));
        assert!(session.history().cursor() == 0 && session.history().future_moments().len() > 9, "{name}");
    }
}

#[test]
fn pre_votes_prevent_the_outage_of_2020() {
    let leaders = |options: &str| {
        let (mut setup, lines) = (Setup::new(protocol("raft").unwrap()), ["cut n1-n3", "run 3s"]);
        setup.config.nodes = 3;
        options.split_whitespace().for_each(|option| setup.set("option", option).unwrap());
        let mut session = Session::new(setup).unwrap();
        for line in ["fire n3 election", "run 100ms"].into_iter().chain(lines) {
            session.read(line, &mut |_| {}).unwrap();
        }
        assert!(session.facts().safety.violations.is_empty());
        session.history().clients().availability.leaderships().count()
    };
    assert!(leaders("") >= 8);
    assert_eq!(leaders("prevote=on check_quorum=on"), 1);
}

#[test]
fn a_stored_text_is_quoted_as_it_was_written_even_if_it_looks_like_a_command() {
    for text in ["read y", "members=n1,n2", "balance+=20", "n1-=3 n2+=3"] {
        let write = format!("request n1 x={text}");
        let (session, _) =
            clients("raft", &[], &["fire n1 election", "settle", &write, "settle", "read n1 x", "settle"]);

        for catalog in Language::all().map(Language::catalog) {
            let view = LocatedText { text: "clients".into(), column: 1 };
            let shown = session.show(Some(&view), catalog).unwrap();
            let read = shown.lines().find(|line| line.starts_with("✓ 2")).unwrap();
            assert!(read.ends_with(text), "{shown}");

            let value = Datum::from(String::from(text));
            let reply = catalog.fill(
                "rule.raft.read-at-once.outcome",
                &[("node", NodeId::FIRST.into()), ("key", String::from("x").into()), ("value", value)],
            );
            assert!(reply.ends_with(text), "{reply}");
        }
    }
}
