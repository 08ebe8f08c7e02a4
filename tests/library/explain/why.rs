//! Causes and effects: each link leads from the event that really produced a value, in any run; and well-known stories
//! lead back to their origin.

use crate::common::sessions::session;
use crate::common::tier::by_tier;
use proptest::prelude::*;
use synod::catalog::{Setup, protocol};
use synod::explain::why::non_event::NonEvent;
use synod::explain::why::{CausalHistory, Subject, WhyAnswer};
use synod::i18n::{Language, MessageCatalog};
use synod::model::NodeNames;
use synod::session::Session;
use synod::sim::parse::CommandWords;
use synod::sim::script::LocatedText;

/// The first cluster of a transcript.
fn played(file: &str) -> Session {
    let path = format!("{}/tests/golden/{file}", env!("CARGO_MANIFEST_DIR"));
    let text = std::fs::read_to_string(path).unwrap();
    run(text.lines().filter_map(|line| line.strip_prefix("> ")))
}

/// A run of a `cluster` command followed by other commands.
fn run<'a>(lines: impl IntoIterator<Item = &'a str>) -> Session {
    let mut lines = lines.into_iter();
    let cluster = synod::sim::parse::parse_cluster(lines.next().unwrap()).unwrap().unwrap();
    let mut setup = Setup::new(protocol(&cluster.protocol.as_ref().unwrap().0).unwrap());
    setup.apply_command(&cluster).unwrap();
    let mut session = Session::new(setup).unwrap();
    for line in lines {
        session.read(line, &mut |_| {}).unwrap_or_else(|stop| panic!("{line}: {stop:?}"));
    }
    session
}

fn why(session: &Session, text: &str) -> WhyAnswer {
    let mut past = CausalHistory::new(session.history());
    let subject = Subject::parse(CommandWords::new(text, 1), &session.grammar(), &past).unwrap();
    subject.answer(&mut past, &session.facts()).unwrap()
}

fn why_not(session: &Session, text: &str) -> WhyAnswer {
    let mut past = CausalHistory::new(session.history());
    let question = NonEvent::parse(CommandWords::new(text, 1), &session.grammar()).unwrap();
    question.answer(&mut past, &session.facts())
}

/// The rules that an event followed.
fn rules(past: &mut CausalHistory<'_>, number: u64) -> Vec<&'static str> {
    let step = past.step(number);
    step.map_or(Vec::new(), |step| step.reasons.iter().map(|reason| reason.rule.name).collect())
}

#[test]
fn the_overwritten_entry_of_figure_8_goes_back_to_the_election_that_made_it_possible() {
    let session = played("raft/why_figure_8");
    let overwrites = why(&session, "entry n3 2").evidence_steps[0];
    let elected = why(&session, "role n5").evidence_steps[0];
    let mut past = CausalHistory::new(session.history());
    assert!(rules(&mut past, overwrites).contains(&"delete-conflict"));
    assert_eq!(rules(&mut past, elected), ["majority-of-votes"]);
    // The first cause of each event leads from refusal to refusal, each of which caused the next attempt.
    let first = |past: &mut CausalHistory<'_>, number: u64| past.causes(number)[0].cause_step;
    let mut walked = vec![overwrites];
    while *walked.last().unwrap() != elected {
        let next = first(&mut past, *walked.last().unwrap());
        walked.push(next);
    }
    let followed: Vec<_> = walked.iter().map(|number| rules(&mut past, *number)).collect();
    assert_eq!(walked.len(), 4, "{followed:?}");
    assert_eq!((followed[1][0], followed[2][0]), ("back-up", "entry-differs"));
    // The election depends on votes for the more up-to-date log, and that on the entry of term 3.
    let (chain, more) = past.transitive_causes(overwrites, 100);
    assert_eq!(more, 0);
    let numbers: Vec<u64> = chain.iter().map(|(number, _)| *number).collect();
    let of = |rule: &'static str, past: &mut CausalHistory<'_>| {
        numbers.iter().filter(|number| rules(past, **number).contains(&rule)).count()
    };
    assert_eq!(of("majority-of-votes", &mut past), 4, "the leaders of the terms 2 to 5");
    assert_eq!(of("append-request", &mut past), 2, "both clients");
    assert!(numbers.contains(&elected) && numbers.is_sorted_by(|one, other| one > other));
}

#[test]
fn answers_hold_at_every_earlier_state() {
    let mut session = played("raft/why_figure_8");
    let newest = session.history().len();
    assert_eq!(why_not(&session, "lead n5").sentences[0].key, "why-not.did-lead");
    let elected = why(&session, "role n5").evidence_steps[0];
    session.read(&format!("goto {}", elected - 1), &mut |_| {}).unwrap();
    assert_eq!(why_not(&session, "lead n5").sentences[0].key, "why-not.votes-missing");
    session.read("goto 0", &mut |_| {}).unwrap();
    assert_eq!(why_not(&session, "lead n5").sentences[0].key, "why-not.waits");
    assert_eq!(why(&session, "role n5").sentences[0].key, "why.role-start");
    session.read(&format!("goto {newest}"), &mut |_| {}).unwrap();
    assert_eq!(why(&session, "role n5").evidence_steps, [elected]);
}

/// Asks every possible question in the current state: nothing panics, and all answers refer to events that happened.
fn ask_all(session: &Session) {
    let (facts, mut past) = (session.facts(), CausalHistory::new(session.history()));
    for node in facts.nodes.iter().map(|node| Some(node.id)).chain([None]) {
        for question in NonEvent::applicable(&facts, node) {
            let written = question.to_string();
            let read = NonEvent::parse(CommandWords::new(&written, 1), &session.grammar()).unwrap();
            assert_eq!(read.to_string(), written);
            let answer = read.answer(&mut past, &facts);
            assert!(!answer.sentences.is_empty(), "{written}");
            assert!(
                answer.evidence_steps.iter().all(|number| *number <= past.current_step()),
                "{written} {answer:?}"
            );
        }
    }
    for word in Subject::first_words(facts.profile) {
        for node in ["n1", "n2"] {
            let text = if word == "entry" { format!("{word} {node} 1") } else { format!("{word} {node}") };
            let Ok(subject) = Subject::parse(CommandWords::new(&text, 1), &session.grammar(), &past) else {
                continue;
            };
            if let Ok(answer) = subject.answer(&mut past, &facts) {
                assert!(
                    answer.evidence_steps.iter().all(|number| *number <= past.current_step()),
                    "{text} {answer:?}"
                );
            }
        }
    }
}

/// Checks that each link of a run leads from the event that sent the message, or was the last to write the value.
fn links_are_true(session: &Session) {
    let mut past = CausalHistory::new(session.history());
    for number in 1..=past.current_step() {
        for link in past.causes(number) {
            assert!(link.cause_step < number && link.effect_step == number, "{link:?}");
            match link.location {
                _ if link.cause_step == 0 => {}
                None => {
                    let message = past.step(number).unwrap().message.clone().unwrap();
                    let sent = past.step(link.cause_step).unwrap().sent.clone();
                    assert!(sent.iter().any(|other| other.id() == message.id()), "{link:?}");
                }
                Some(place) => {
                    assert!(past.wrote(link.cause_step, place), "{link:?}");
                    let later = (link.cause_step + 1..number).find(|later| past.wrote(*later, place));
                    assert!(later.is_none(), "{link:?} but {later:?}");
                }
            }
            let back = past.effects(link.cause_step);
            assert!(
                link.cause_step == 0 || number - link.cause_step > 256 || back.contains(&link),
                "{link:?}"
            );
        }
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(by_tier(4, 24)))]

    #[test]
    fn every_link_of_every_run_is_true(
        raft in any::<bool>(),
        seed in 0..1_000_u64,
        lines in prop::collection::vec((0..16_u8, any::<prop::sample::Index>()), 1..60),
    ) {
        let mut session = session(if raft { "raft" } else { "paxos" }, &[("nodes", "3")]);
        let value = ["x", "y", "z"][seed as usize % 3];
        for (place, (kind, which)) in lines.into_iter().enumerate() {
            let enabled = session.cluster().enabled_events();
            let deliveries: Vec<_> = enabled
                .iter()
                .filter(|event| matches!(event, synod::model::event::Event::Deliver(_)))
                .collect();
            let event = match kind {
                0..10 if !deliveries.is_empty() => Some((*which.get(&deliveries)).clone()),
                10 => {
                    let node = which.index(3) + 1;
                    let line = format!("request n{node} {value}{place}");
                    session.read(&line, &mut |_| {}).ok();
                    None
                }
                _ if !enabled.is_empty() => Some(which.get(&enabled).clone()),
                _ => None,
            };
            if let Some(event) = event {
                session.apply(&event, &mut |_| {}).unwrap();
            }
        }
        links_are_true(&session);
        ask_all(&session);
    }
}

/// The lines of all events that led to the answer of a question.
fn led_to(session: &Session, question: &str) -> Vec<String> {
    let number = why(session, question).evidence_steps[0];
    let mut past = CausalHistory::new(session.history());
    let chain = past.transitive_causes(number, 100).0;
    let line = |(number, _): &(u64, _)| Some(past.timeline.moment(*number)?.command.to_string());
    chain.iter().filter_map(line).collect()
}

#[test]
fn an_entry_leads_back_to_its_client() {
    let resent = ["request n1 x=1", "request n1 x+=2", "cut n1>n2", "settle", "heal", "fire n1 heartbeat"];
    let raft = ["cluster raft nodes=3 seed=1", "fire n1 election", "settle"];
    let raft = run(raft.into_iter().chain(resent).chain(["settle"]));
    let passive = run(["cluster passive nodes=3 seed=1"].into_iter().chain(resent).chain(["settle"]));
    for (session, question) in [(raft, "entry n2 2"), (passive, "store n2")] {
        let led = led_to(&session, question);
        for line in &resent[..2] {
            assert!(led.contains(&String::from(*line)), "{question}: {led:?}");
        }
    }
}

#[test]
fn a_missing_entry_leads_to_its_deletion() {
    let lost = run([
        "cluster raft nodes=3 seed=1 break=forget-suffix",
        "fire n1 election",
        "settle",
        "request n1 x=1",
        "drop n1>n3 append",
        "settle",
        "crash n2",
        "restart n2",
        "fire n3 election",
        "deliver n3>n2 vote",
        "settle",
    ]);
    assert_eq!(lost.facts().safety.violations[0].guarantee, "leader_completeness");
    for question in ["leader_completeness", "role n3"] {
        let led = led_to(&lost, question);
        assert!(led.contains(&String::from("crash n2")), "{question}: {led:?}");
    }
}

#[test]
fn entries_of_an_older_term_wait_for_one_of_this_term() {
    let lines = ["fire n1 election", "settle", "request n1 a", "deliver n1>n2 append", "crash n1"];
    let elects = ["fire n2 election", "deliver n2>n3 vote", "deliver n3>n2 vote-reply"];
    let session = run([&["cluster raft nodes=3"], &lines[..], &elects].concat());
    let says: Vec<_> = why_not(&session, "commit n2 1").sentences.into_iter().map(|says| says.key).collect();
    assert_eq!(says, ["why-not.commit-known", "why-not.older-term", "why-not.tried-request"]);
    // For a leader one can still ask who has not voted for it.
    let open = NonEvent::applicable(&session.facts(), None);
    let open: Vec<String> = open.iter().map(NonEvent::to_string).collect();
    let asked = |question: &str| open.iter().any(|open| open == question);
    assert!(asked("vote n1 n2") && !asked("vote n3 n2"), "{open:?}");
}

/// The output of `show`, with each sentence as its key and arguments.
fn shown(session: &Session, pane: &str) -> String {
    let pane = LocatedText { text: pane.into(), column: 1 };
    session.show(Some(&pane), &MessageCatalog::from_entries("")).unwrap()
}

#[test]
fn a_deposed_leader_leads_to_the_event_that_ended_it() {
    let cluster = "cluster raft nodes=3 seed=1 option=members=3";
    let removed =
        ["fire n1 election", "settle", "request n1 x=1", "run 100ms", "request n1 members=n2,n3", "run 1s"];
    let removed = run([cluster].into_iter().chain(removed));
    let leaders = shown(&removed, "leaders");
    assert!(leaders.contains("rule.because.raft.leader-removed"), "{leaders}");
}

#[test]
fn servers_that_never_or_later_can_win_are_explained() {
    let alone = ["fire n1 election", "settle", "crash n1", "crash n2", "run 2s"];
    let witness = run(["cluster raft nodes=3 seed=1 option=witnesses=1"].into_iter().chain(alone));
    assert_eq!(why_not(&witness, "lead n3").sentences[0].key, "why-not.witness");
    let hears = ["fire n1 election", "settle", "run 100ms", "crash n1", "fire n2 election", "settle"];
    let waits = run(["cluster raft nodes=3 seed=1 option=prevote=on"].into_iter().chain(hears));
    let said = shown(&waits, "cluster");
    assert!(said.contains("health.can-win-later names=n2, n3"), "{said}");
    assert!(!said.contains("health.nobody-now"), "{said}");
}

#[test]
fn a_proposal_is_as_old_as_its_value_and_names_its_origin() {
    let session = run(["cluster paxos nodes=3 seed=1", "request n1 X", "settle"]);
    let proposed = why(&session, "proposer n1");
    let mut past = CausalHistory::new(session.history());
    assert_eq!(rules(&mut past, proposed.evidence_steps[0]), ["free-choice"]);
    // n1's X was accepted once, so n3 has to adopt it.
    let adopted = run([
        "cluster paxos nodes=3 seed=1",
        "request n1 X",
        "deliver n1>n1 prepare",
        "deliver n1>n2 prepare",
        "deliver n1>n1 promise",
        "deliver n2>n1 promise",
        "deliver n1>n2 propose",
        "request n3 Y",
        "deliver n3>n2 prepare",
        "deliver n3>n3 prepare",
        "deliver n2>n3 promise",
        "deliver n3>n3 promise",
        "settle",
    ]);
    let open = NonEvent::applicable(&adopted.facts(), None);
    let asked = open.iter().find(|question| question.to_string() == "propose n3 Y").unwrap();
    assert_eq!(
        Language::En.catalog().format(&asked.question_text(NodeNames::STANDARD)),
        "Why did n3 propose X and not Y?"
    );
    let answer = why_not(&adopted, "propose n3 Y");
    let mut past = CausalHistory::new(adopted.history());
    assert_eq!(answer.sentences[0].key, "rule.because.paxos.adopt-highest");
    assert_eq!(rules(&mut past, answer.evidence_steps[0]), ["adopt-highest"]);
}

#[test]
fn a_field_can_be_asked_about_by_the_names_of_the_screen_and_of_expressions() {
    let answer = |session: &mut Session, question: &str| {
        let command = session.parse(&format!("show why {question}")).unwrap().unwrap();
        let synod::sim::script::ScriptCommand::Show(view) = command else { panic!("{question}") };
        session.show(view.as_ref(), Language::En.catalog()).map_err(|error| error.message.key)
    };

    for entry in synod::catalog::PROTOCOLS.iter() {
        let mut session = session(entry.profile.name, &[]);
        for field in entry.profile.why_fields() {
            let expected = answer(&mut session, &format!("{} n2", field.why_name));
            for question in
                [format!("{} n2", field.name), format!("n2.{}", field.name), format!("n2.{}", field.why_name)]
            {
                assert_eq!(answer(&mut session, &question), expected, "{}: {question}", entry.profile.name);
            }
        }
    }

    let mut raft = run(["cluster raft", "timeout n2", "settle", "write n2 x=1", "settle"]);
    let mut paxos = run(["cluster paxos", "propose n1 A", "settle"]);
    for (question, word) in [
        ("n2.commitIndex", "commit n2"),
        ("commitIndex n2", "commit n2"),
        ("S2.commitIndex 1", "commit n2 1"),
        ("n2.lastApplied", "commit n2"),
        ("votedFor n1", "vote n1"),
        ("n2.currentTerm", "term n2"),
        ("n2.nextIndex", "next n2"),
        ("data n2", "store n2"),
    ] {
        assert_eq!(answer(&mut raft, question).unwrap(), answer(&mut raft, word).unwrap(), "{question}");
    }
    assert_eq!(answer(&mut paxos, "n2.accepted_value").unwrap(), answer(&mut paxos, "accepted n2").unwrap());
    assert_eq!(answer(&mut raft, "n2.colour").unwrap_err(), "error.subject");
    assert!(answer(&mut raft, "n9.term").is_err());
}
