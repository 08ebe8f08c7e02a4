//! Suggestions are valid: in random states, every suggested command runs, and every possible event is reachable.

use crate::common::sessions::{session, session_after};
use crate::common::stopwatch::Stopwatch;
use crate::common::tier::{Thin, by_tier, is_in_time};
use proptest::collection::vec;
use proptest::prelude::*;
use synod::session::complete::{Suggestion, complete};
use synod::session::{CommandError, Session};
use synod::sim::script::resolve::command_of;

/// The number of random moves that lead to a state.
const MOVES: usize = 30;

/// A copy of the run.
fn fork(session: &Session) -> Session {
    let (fork, stop) = Session::from_script(&session.script()).unwrap();
    assert!(stop.is_none(), "{stop:?}");
    assert_eq!(fork.cluster().fingerprint(), session.cluster().fingerprint());
    fork
}

fn run(session: &mut Session, line: &str) -> Result<(), CommandError> {
    session.read(line, &mut |_| {}).map(drop)
}

fn offered(session: &Session, text: &str) -> Vec<Suggestion> {
    let completion = complete(session, text, text.len());
    assert!(completion.start <= text.len() && completion.end == text.len(), "{text:?}: {completion:?}");
    completion.suggestions
}

/// Every complete command that can be reached from this text, with numbers that only users can add.
fn lines(session: &Session, text: &str) -> Vec<String> {
    let mut all = Vec::new();
    for choice in offered(session, text) {
        let start = complete(session, text, text.len()).start;
        let line = format!("{}{}", &text[..start], choice.text);
        let verb = line.split(' ').next().unwrap();
        let disk = if session.setup().profile().name == "raft" { "term=3" } else { "promised=3.n1" };
        match (verb, choice.needs_more) {
            ("branch", _) => all.push(format!("branch mine-{}", session.history().branches().len())),
            ("save", _) => all.push(String::from("save file")),
            ("write", true) if line.contains(' ') => all.push(format!("{line} x")),
            ("plant", true) if line.contains(' ') => all.push(format!("{line} {disk}")),
            (_, true) => all.extend(lines(session, &format!("{line} "))),
            ("run", false) if line.contains("until") => all.push(format!("{line} within 9")),
            (_, false) => all.push(line),
        }
    }
    all
}

/// All such commands, also after verbs that are complete by themselves.
fn all_lines(session: &Session) -> Vec<String> {
    let mut all = lines(session, "");
    for text in ["heal ", "show ", "expect n1.", "expect n3.promised.", "expect n2.proposer.", "expect not "]
    {
        all.extend(lines(session, text));
    }
    // Only the lab writes files, and the fields of disks differ between protocols.
    all.retain(|line| !line.starts_with("save") && !line.starts_with("cluster"));
    all
}

fn has_bug(session: &Session) -> bool {
    !session.facts().injected_bugs.is_empty()
}

/// Whether a command has run. With a bug, two nodes may reply to each other forever, and `settle` then stops and says so.
fn has_run(done: &Result<(), CommandError>, session: &Session) -> bool {
    let Err(CommandError::Invalid(error)) = done else { return true };
    error.message.key == "refusal.settle" && has_bug(session)
}

/// Goes to a random state: most moves follow the schedule, and the others run any suggested command.
fn wander(session: &mut Session, moves: &[u16]) {
    for number in moves {
        let mut all = if number % 4 == 0 { all_lines(session) } else { vec![String::from("step")] };
        // An endless exchange would make every later copy of the run very slow.
        all.retain(|line| line != "settle" || !has_bug(session));
        let line = &all[usize::from(*number / 4) % all.len()];
        let done = run(session, line);
        let dry = line == "step" && session.cluster().next_event().is_none();
        assert!(dry || !matches!(done, Err(CommandError::Invalid(_))), "{line}: {done:?}");
    }
}

proptest! {
    #![proptest_config(ProptestConfig { cases: by_tier(4, 64), failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
    fn every_suggested_command_is_accepted(moves in vec(any::<u16>(), 0..MOVES), raft in any::<bool>()) {
        let mut session = session(if raft { "raft" } else { "paxos" }, &[("nodes", "3")]);
        wander(&mut session, &moves);
        for line in all_lines(&session).thin(3) {
            let done = run(&mut fork(&session), &line);
            prop_assert!(has_run(&done, &session), "{}: {:?}\n{}", line, done, session.script());
        }
    }

    #[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
    fn every_event_that_is_possible_is_offered(moves in vec(any::<u16>(), 0..MOVES), raft in any::<bool>()) {
        let mut session = session(if raft { "raft" } else { "paxos" }, &[("nodes", "3")]);
        wander(&mut session, &moves);
        let stored = |line: &String| session.parse(line).unwrap().unwrap().to_string();
        let all: Vec<String> = all_lines(&session).iter().map(stored).collect();
        for event in session.cluster().enabled_events().thin(3) {
            let line = command_of(&event, session.cluster()).to_string();
            prop_assert!(all.contains(&line), "{} is not among {:?}", line, all);
        }
    }
}

#[test]
fn completion_is_quick_with_many_messages_in_flight() {
    let mut session = session("raft", &[("nodes", "3")]);
    for _ in 0..100 {
        run(&mut session, "fire n1 election").unwrap();
    }
    let stopwatch = Stopwatch::start();
    for _ in 0..by_tier(2, 100) {
        assert_eq!(offered(&session, "drop ").len(), 200);
        assert!(offered(&session, "").len() > 10);
    }
    let took = stopwatch.used();
    // Much more than needed, for slow machines.
    assert!(is_in_time(took, std::time::Duration::from_secs(2)), "{took:?}");
}

// ---------------------------------------------------------------------------------------------- what is offered

fn played(name: &str, lines: &[&str]) -> Session {
    session_after(name, &[("nodes", "3")], lines)
}

/// The suggestions at the cursor, which `|` marks.
fn offers(session: &Session, text: &str) -> Vec<String> {
    let cursor = text.find('|').unwrap();
    let text = text.replacen('|', "", 1);
    complete(session, &text, cursor).suggestions.into_iter().map(|choice| choice.text).collect()
}

/// The line with the first suggestion.
fn taken(session: &Session, text: &str) -> String {
    let cursor = text.find('|').unwrap();
    let mut text = text.replacen('|', "", 1);
    let completion = complete(session, &text, cursor);
    text.replace_range(completion.start..completion.end, &completion.suggestions[0].text);
    text
}

#[test]
fn only_verbs_that_can_do_something_are_offered() {
    let calm = played("paxos", &[]);
    let verbs = offers(&calm, "|");
    for absent in
        ["deliver", "drop", "release", "timeout", "restart", "heal", "fix", "settle", "back", "goto", "read"]
    {
        assert!(!verbs.contains(&absent.into()), "{absent} in {verbs:?}");
    }
    for present in ["plant", "write", "kill", "partition", "inject", "branch", "expect", "show", "save"] {
        assert!(verbs.contains(&present.into()), "{present} not in {verbs:?}");
    }
    let busy = played("paxos", &["request n1 x", "hold n1>n2 prepare", "crash n3", "cut n1>n3"]);
    assert_eq!(offers(&busy, "  re|"), ["release", "request", "retry", "restart", "restore", "reset"]);
    assert_eq!(offers(&busy, "de|"), ["deliver", "delay"]);
    assert!(!offers(&busy, "|").contains(&"plant".into()));
    assert!(offers(&busy, "# de|").is_empty());
}

#[test]
fn messages_are_offered_with_their_position_and_the_oldest_first() {
    let lines = ["fire n1 election", "fire n1 election", "hold n1>n3 vote", "crash n2"];
    let session = played("raft", &lines);
    assert!(offers(&session, "deliver n1>n2|").is_empty(), "n2 is down");
    assert_eq!(offers(&session, "deliver |"), ["n1>n3 vote"]);
    assert_eq!(offers(&session, "release |"), ["n1>n3 vote"]);
    assert_eq!(offers(&session, "drop |"), ["n1>n2 vote", "n1>n3 vote", "n1>n2 vote #2", "n1>n3 vote #2"]);
    assert_eq!(offers(&session, "drop n1>n2  vote |"), ["n1>n2 vote #2"]);
    assert_eq!(offers(&session, "drop m|"), ["m1", "m2", "m3", "m4"]);
}

#[test]
fn nodes_links_and_rules_are_offered_as_they_are_now() {
    let session = played("raft", &["crash n2", "cut n1>n3", "break commit-old-term"]);
    assert_eq!(offers(&session, "crash |"), ["n1", "n3"]);
    assert_eq!(offers(&session, "restart |"), ["n2"]);
    assert_eq!(offers(&session, "fire |"), ["n1 election", "n3 election"]);
    assert_eq!(offers(&session, "request |"), ["n1", "n3"]);
    assert_eq!(offers(&session, "heal |"), ["n1>n3"]);
    assert_eq!(offers(&session, "cut n1>|"), ["n1>n2"]);
    assert_eq!(offers(&session, "cut n1 |"), ["n1 | n2,n3"]);
    assert!(!offers(&session, "break |").contains(&"commit-old-term".into()));
    assert_eq!(offers(&session, "break len|"), ["length-only", "length-confirm-1", "length-confirm-3"]);
    assert_eq!(offers(&session, "mend |"), ["commit-old-term"]);
    assert_eq!(offers(&session, "show in|"), ["in-flight"]);
    assert_eq!(offers(&session, "run |"), ["until", "100ms"]);
}

#[test]
fn the_tree_of_states_is_offered() {
    let session = played("raft", &["step 3", "goto 1", "branch other", "crash n2"]);
    assert_eq!(offers(&session, "switch |"), ["main"]);
    assert_eq!(offers(&session, "goto |"), ["0", "1", "3"]);
}

#[test]
fn facts_are_offered_where_an_expression_needs_one() {
    let raft = played("raft", &[]);
    assert_eq!(offers(&raft, "expect leaders|"), ["leaders", "leaders|length", "leaders_of(1)"]);
    assert_eq!(offers(&raft, "run until n2.vot|"), ["n2.votedFor", "n2.votes", "n2.votes|length"]);
    assert!(offers(&raft, "expect step == |").contains(&"n3".into()));
    assert!(offers(&raft, "expect step == n3.role |").is_empty());
    assert!(offers(&raft, "expect n3.role == 'le|").is_empty());
    assert!(offers(&raft, "run until step == 3 within |").is_empty());
    let paxos = played("paxos", &[]);
    assert_eq!(offers(&paxos, "expect n1.promised.|"), ["n1.promised.round", "n1.promised.proposer"]);
    assert_eq!(offers(&paxos, "expect ba|"), ["ballot('1.n1')"]);
}

#[test]
fn a_word_in_the_middle_is_replaced_whole() {
    let session = played("raft", &["fire n1 election"]);
    assert_eq!(taken(&session, " cra|zy n1"), " crash n1");
    assert_eq!(taken(&session, "crash |n3"), "crash n1");
    assert_eq!(taken(&session, "deliver n1>n3| append"), "deliver n1>n3 vote");
    assert_eq!(taken(&session, "request n2| x=1"), "request n2 x=1");
    assert_eq!(taken(&session, "expect n1.ro|se == 'leader'"), "expect n1.role == 'leader'");
    assert_eq!(taken(&session, "cr| "), "crash ");
    for (text, cursor) in [("领导 n1", 1), ("crash 领", 7), ("expect 领.", 99), ("", 3), ("  ", 1)] {
        let completion = complete(&session, text, cursor);
        assert!(text.get(completion.start..completion.end).is_some(), "{text:?} {completion:?}");
    }
}

#[test]
fn a_branch_is_offered_with_the_step_at_which_it_ends() {
    let mut session = session("raft", &[("nodes", "3")]);
    for line in ["step 5", "back 3", "branch other", "crash n1", "switch main"] {
        run(&mut session, line).unwrap();
    }
    let choices = complete(&session, "switch ", 7).suggestions;
    let other = choices.iter().find(|choice| choice.text == "other").unwrap();
    assert_eq!(other.description.arguments, [("moment", 3_u64.into())]);
}

#[test]
fn a_change_of_members_is_offered_only_while_the_leader_can_take_it() {
    let verbs_after = |fault: &[&str]| {
        let commands = [&["fire n1 election", "settle", "add n4"], fault].concat();
        let verbs = offers(&played("raft", &commands), "|");
        ["members", "promote", "remove"].map(|verb| verbs.iter().any(|offer| offer == verb))
    };
    assert_eq!(verbs_after(&[]), [true; 3]);
    assert_eq!(verbs_after(&["pause n1"]), [false; 3]);
    assert_eq!(verbs_after(&["crash n1"]), [false; 3]);
}
