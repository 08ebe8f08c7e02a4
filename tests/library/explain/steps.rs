//! A step has one account: `synod play`, `synod page`, the lab and its answers give the same cause, in the order of
//! events, and name the rule that prevents something.

use crate::common::program;
use crate::screen::harness::{app, lab, screen, session};
use synod::catalog::PROTOCOLS;
use synod::explain::why::CausalHistory;
use synod::explain::why::question::{self, AnswerPart, ScreenContext};
use synod::i18n::Language;
use synod::model::{Event, InjectedBug, NodeId, UiText};
use synod::session::{Outcome, Session};
use synod::sim::script::ScriptCommand;

/// The run of commands that are separated by semicolons. The first is the rest of a `cluster` command.
fn run(script: &str) -> Session {
    let protocol = script.split([' ', ';']).next().unwrap();
    session(protocol, &[], &format!("cluster {script}").split("; ").collect::<Vec<_>>())
}

fn english(texts: &[UiText]) -> Vec<String> {
    texts.iter().map(|text| Language::En.catalog().format(text)).collect()
}

fn show(mut session: Session, view: &str) -> String {
    let Ok(Outcome::Show(view)) = session.read(&format!("show {view}"), &mut |_| {}) else {
        panic!("{view}")
    };
    session.show(view.as_ref(), Language::En.catalog()).unwrap()
}

/// What the lab says about the last step alone.
fn headline(session: Session) -> Vec<UiText> {
    let mut app = app(session, Language::En);
    for command in [ScriptCommand::Back(1), ScriptCommand::Forward(1)] {
        app.screens.lab_mut().unwrap().run_command(command);
    }
    lab(&app).run.explanation_texts()
}

/// The answers of `w` about the last step.
fn answers(session: &Session) -> String {
    let facts = session.facts();
    let focus = ScreenContext {
        first_explained_step: facts.step,
        selected_node: NodeId::FIRST,
        selected_message: None,
    };
    let is_about_step =
        |part: &AnswerPart| matches!(part, AnswerPart::WhyAction { step, .. } if *step == facts.step);

    let mut sentences = Vec::new();
    for question in question::all(session.history(), &facts, focus) {
        if question.answer_parts.iter().any(is_about_step) {
            sentences.extend(english(
                &question.answer(&mut CausalHistory::new(session.history()), &facts).sentences,
            ));
        }
    }
    sentences.join(" ")
}

/// What a command of the program prints for the script of a run, with the characters that HTML escapes.
fn printed(command: &str, session: &Session) -> String {
    let folder = tempfile::tempdir().unwrap();
    std::fs::write(folder.path().join("run.synod"), session.script()).unwrap();
    let output = program::run(folder.path(), folder.path(), "en", &[command, "run.synod"], "");
    assert_eq!(output.code, Some(0), "{}", output.err);

    let entities = [("&#x27;", "'"), ("&#39;", "'"), ("&#x2f;", "/"), ("&lt;", "<"), ("&gt;", ">")];
    entities.iter().fold(output.out, |text, (entity, sign)| text.replace(entity, sign))
}

/// Checks that `play`, `page` and `w` have these sentences of the lab.
fn assert_told_everywhere(session: Session, is_wanted: impl Fn(&UiText, &str) -> bool) {
    let script = session.script();
    let views =
        [("play", printed("play", &session)), ("page", printed("page", &session)), ("w", answers(&session))];

    let mut texts = headline(session);
    texts.retain(|text| is_wanted(text, &Language::En.catalog().format(text)));
    assert!(!texts.is_empty(), "the lab does not say it after\n{script}");

    for sentence in english(&texts) {
        for (view, text) in &views {
            assert!(text.contains(&sentence), "{view} does not say “{sentence}” after\n{script}");
        }
    }
}

/// The transcript of an injected bug, up to the first step in which the bug acts.
fn until_it_acts(protocol: &str, bug: &'static InjectedBug) -> Session {
    let file =
        format!("{}/tests/golden/{protocol}/{}", env!("CARGO_MANIFEST_DIR"), bug.name.replace('-', "_"));
    let transcript = std::fs::read_to_string(file).unwrap();

    let mut session = session(protocol, &[], &[]);
    for line in transcript.lines().filter_map(|line| line.strip_prefix("> ")).chain(["settle"]) {
        let mut steps = Vec::new();
        session.read(line, &mut |step| steps.push(step.clone())).unwrap();

        if let Some(step) = steps.iter().find(|step| step.reasons.iter().any(|it| it.bug == Some(bug))) {
            session.read(&format!("goto {}", step.number), &mut |_| {}).unwrap();
            return session;
        }
    }
    panic!("{} does not act in its transcript", bug.name);
}

fn bugs() -> impl Iterator<Item = (&'static str, &'static InjectedBug)> {
    PROTOCOLS.iter().flat_map(|entry| entry.profile.bugs().map(|bug| (entry.profile.name, bug)))
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn heavy_every_view_gives_the_same_cause_for_each_injected_bug() {
    for (protocol, bug) in bugs() {
        assert_told_everywhere(until_it_acts(protocol, bug), |text, _| {
            text.key.starts_with("bug.") || text.key == "rule.raft.grant-vote.despite"
        });
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn every_view_says_that_a_bug_has_changed_a_check() {
    let script =
        "raft bug=append-at-end; timeout n1; settle; write n1 x=1; settle; write n1 x=2; deliver n1>n2";
    assert!(!answers(&run(script)).contains("check passed"));
    assert_told_everywhere(run(script), |_, sentence| sentence.contains("changes the usual check"));
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn every_view_says_that_a_vote_was_lost_with_a_disk() {
    let script = "raft; timeout n1; deliver n1>n3; kill n3; wipe n3; restart n3; timeout n2; deliver n2>n3";
    assert!(!answers(&run(script)).contains("no other vote"));
    assert_told_everywhere(run(script), |_, sentence| sentence.contains("lost that vote with its disk"));
}

#[test]
fn a_leader_steps_down_before_it_replaces_its_entry() {
    let script = "raft; timeout n1; settle; isolate n1; write n1 x=1; timeout n2; settle; write n2 x=2; settle; heal; \
                  timeout n2; deliver n2>n1";
    let text = english(&headline(run(script))).join(" ");
    program::assert_in_order(&text, &["n1 steps down", "n1 replaces x=1 with x=2", "conflicted"]);

    // The smallest screen has room for one sentence, which is the outcome.
    let shown = screen(&mut app(run(script), Language::En), (40, 12));
    assert!(shown.contains("n1 replaces x=1 with x=2"), "{shown}");
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_crash_in_which_a_bug_acts_is_not_told_as_a_restart() {
    let mut crashes = 0;
    for (protocol, bug) in bugs() {
        let session = until_it_acts(protocol, bug);
        if !matches!(session.history().last_step().unwrap().event, Event::Crash(_)) {
            continue;
        }

        crashes += 1;
        for text in headline(session) {
            for sentence in Language::all().map(|language| language.catalog().format(&text)) {
                assert!(!sentence.contains("restart") && !sentence.contains("重启"), "{sentence}");
            }
        }
    }
    assert!(crashes >= 6, "{crashes}");
}

#[test]
fn a_lease_read_that_falls_back_says_why() {
    for (lease, events, expected) in [
        ("on", "transfer n1>n2; delay n1>n2; run 600ms; settle", "gave up its lease"),
        ("on", "isolate n1; run 400ms", "no majority has acknowledged a recent heartbeat"),
        ("off", "settle", "the option lease is off"),
    ] {
        let script = format!(
            "raft option=lease={lease} option=leader_noop=on; timeout n1; settle; {events}; read n1 x lease"
        );
        for text in [english(&headline(run(&script))).join(" "), show(run(&script), "why answer 1")] {
            assert!(text.contains(expected), "{text}");
        }
    }
}

#[test]
fn a_leader_that_hands_over_is_not_promised_to_stay_in_office() {
    // CheckQuorum ends this leadership although no higher term arrives.
    let script = "raft option=check_quorum=on; timeout n1; settle; isolate n1; transfer n1>n2";
    assert!(run(&format!("{script}; run 1s")).facts().leaders().all(|leader| leader.id != NodeId::FIRST));

    let text = show(run(script), "why");
    assert!(text.contains("For now, n1 is still the leader") && !text.contains("until"), "{text}");
}

#[test]
fn a_timeout_names_the_slow_link_that_holds_up_the_heartbeat() {
    for start in ["raft; timeout n1; settle", "raft option=prevote=on; timeout n1; settle", "passive"] {
        let slow = format!("{start}; slow n1>n2 400ms; timeout n1; timeout n2");
        for text in [english(&headline(run(&slow))).join(" "), answers(&run(&slow))] {
            assert!(text.contains("n1, whose message takes 400 ms on the slow link"), "{text}");
        }

        let slowed_later = format!("{start}; timeout n1; slow n1>n2 400ms; timeout n2");
        assert!(!answers(&run(&slowed_later)).contains("slow link"));
    }
}

#[test]
fn a_candidate_that_restarts_keeps_its_vote_and_loses_its_election() {
    let restarted = "raft; timeout n1; deliver n1>n2; kill n1; restart n1";
    for (script, expected) in [
        (restarted.into(), "its vote for itself, but not its role"),
        (format!("{restarted}; deliver n2>n1"), "n1 ignores n2's vote, because its crash ended its election"),
    ] {
        let text = english(&headline(run(&script))).join(" ");
        assert!(text.contains(expected), "{text}");
    }
}

#[test]
fn a_follower_that_keeps_later_entries_says_why() {
    let elected = "raft nodes=2; timeout n1; settle";
    for (overtaken, expected) in
        [("write n1 a=1", "It keeps entry 2, because"), ("timeout n1", "It keeps entry 1, because")]
    {
        let script = format!("{elected}; {overtaken}; write n1 b=2; deliver n1>n2 #2; deliver n1>n2");
        let text = show(run(&script), "why");
        assert!(text.contains(expected), "{text}");
    }
}

#[test]
fn a_chain_of_causes_quotes_the_action_that_set_the_value() {
    let cases = [
        (
            "raft nodes=2 option=leader_noop=on option=check_quorum=on; timeout n1; settle; kill n2; \
             run until n1.role != 'leader'",
            "n1's role (leader)",
            "n1 becomes the leader of term 1",
        ),
        ("raft; timeout n1; deliver n1>n2; timeout n2", "n2's term", "n2 moves to term 1"),
        ("multi-paxos; write n1 x=1; settle; write n1 x=2", "promise", "n1 becomes the leader"),
    ];
    for (script, value, action) in cases {
        let text = show(run(script), "why");
        assert!(text.lines().any(|line| line.contains(value) && line.contains(action)), "{text}");
    }
}

#[test]
#[should_panic(expected = "lacks the argument `term`")]
fn a_text_that_lacks_an_argument_fails_a_test() {
    synod::i18n::require_arguments();
    english(&[UiText::plain("rule.raft.election-timeout.outcome").with("node", NodeId::FIRST)]);
}
