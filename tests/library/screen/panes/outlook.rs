//! Possible outcomes: five reference states of Paxos, Raft entries, and the outlook pane.

use crate::screen::driver::press;
use crate::screen::harness::{app, assert_text_snapshot, lab, screen, session, until_quiet};
use synod::catalog::{self, Setup};
use synod::i18n::Language;
use synod::model::NodeNames;
use synod::search::outlook::{OutcomeStatus, Outlook, OutlookSearch, VIOLATION_OUTCOME, outlook_bounds};
use synod::search::{self, Bounds, Search};
use synod::session::Session;

const WIDE: (u16, u16) = (120, 36);

/// A proposer asks these acceptors for promises, and receives them.
fn promised(proposer: &str, acceptors: &[&str]) -> Vec<String> {
    let asked = acceptors.iter().map(|acceptor| format!("deliver {proposer}>{acceptor} prepare"));
    let heard = acceptors.iter().map(|acceptor| format!("deliver {acceptor}>{proposer} promise"));
    asked.chain(heard).collect()
}

fn lines(parts: &[&[String]]) -> Vec<String> {
    parts.concat()
}

fn written(lines: &[&str]) -> Vec<String> {
    lines.iter().map(|line| (*line).to_string()).collect()
}

fn paxos(lines: &[String]) -> Session {
    let lines: Vec<&str> = lines.iter().map(String::as_str).collect();
    session("paxos", &[], &lines)
}

/// The complete outlook, computed in slices of this size.
fn outlook(session: &Session, slice: u64) -> Outlook {
    let mut lookout = OutlookSearch::new(session.cluster(), outlook_bounds(session.cluster()), 1);
    while lookout.advance(slice) {}
    lookout.outlook
}

/// The values that are chosen or can still be chosen, and those that cannot.
fn values(session: &Session) -> (Vec<String>, Vec<String>) {
    let outlook = outlook(session, 10_000);
    let (mut can, mut cannot) = (Vec::new(), Vec::new());
    for (place, outcome) in outlook.outcomes.iter().enumerate() {
        assert_eq!(outcome.name, "chosen");
        match outlook.statuses[place] {
            OutcomeStatus::AlreadyTrue | OutcomeStatus::Reachable { .. } => can.push(outcome.subject.clone()),
            OutcomeStatus::Unreachable => cannot.push(outcome.subject.clone()),
            other => panic!("{outcome:?}: {other:?}"),
        }
    }
    (can, cannot)
}

/// The output of `show outlook`.
fn shown(session: &mut Session) -> String {
    told(session, "show outlook")
}

/// The output of a command.
fn told(session: &mut Session, line: &str) -> String {
    let synod::session::Outcome::Show(pane) = session.read(line, &mut |_| {}).unwrap() else {
        panic!("`show` shows something")
    };
    session.show(pane.as_ref(), Language::En.catalog()).unwrap()
}

/// Only n1 has accepted its own X, at 1.n1.
fn once() -> Vec<String> {
    lines(&[
        &written(&["request n1 X"]),
        &promised("n1", &["n1", "n3"]),
        &written(&["deliver n1>n1 propose"]),
    ])
}

/// Drops n1's messages in flight.
fn lost() -> Vec<String> {
    written(&["drop n1>n2 prepare", "drop n1>n2 propose", "drop n1>n3 propose", "drop n1>n1 accepted"])
}

/// n1 tries again, and n2 accepts X at 2.n1.
fn again() -> Vec<String> {
    let begin = written(&["fire n1 retry", "drop n1>n1 prepare"]);
    let end = ["deliver n1>n2 propose", "drop n1>n1 propose", "drop n1>n3 propose", "drop n2>n1 accepted"];
    lines(&[&begin, &promised("n1", &["n2", "n3"]), &written(&end)])
}

#[test]
fn at_the_start_both_values_can_still_be_chosen() {
    let mut session = session("paxos", &[], &["request n1 X", "request n2 Y"]);
    assert_eq!(values(&session), (written(&["X", "Y"]), vec![]));
    let text = shown(&mut session);
    assert!(text.starts_with("X: possible ") && text.contains("\nY: possible "), "{text}");
}

#[test]
fn accepted_once_a_value_is_not_safe_yet() {
    let session = paxos(&lines(&[&once(), &written(&["request n2 Y"])]));
    assert_eq!(values(&session), (written(&["X", "Y"]), vec![]));
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_value_can_be_inevitable_before_it_is_chosen() {
    let asked = ["request n2 Y", "drop n2>n1 prepare", "drop n2>n2 prepare", "drop n2>n3 prepare"];
    let mut session = paxos(&lines(&[&once(), &lost(), &written(&asked), &again()]));
    let facts = session.facts();
    assert!(
        facts.messages.is_empty() && synod::protocol::paxos::paxos_record(&facts.safety).chosen.is_empty()
    );
    assert_eq!(values(&session), (written(&["X"]), written(&["Y"])));
    let text = shown(&mut session);
    assert!(text.starts_with("X: possible ") && text.contains("\nY: impossible "), "{text}");
}

#[test]
fn two_old_promises_keep_the_other_value_possible() {
    let old = lines(&[&written(&["request n2 Y"]), &once(), &lost(), &promised("n2", &["n2", "n3"])]);
    let left = written(&["drop n2>n1 prepare", "drop n2>n2 propose", "drop n2>n3 propose"]);
    let session = paxos(&lines(&[&old, &left, &again()]));
    let facts = session.facts();
    let flying: Vec<_> = facts
        .messages
        .iter()
        .map(|flight| synod::sim::script::resolve::message_address(&*flight.message, NodeNames::STANDARD))
        .collect();
    assert_eq!(
        (flying, synod::protocol::paxos::paxos_record(&facts.safety).chosen.len()),
        (written(&["n2>n1 propose"]), 0)
    );
    assert_eq!(values(&session), (written(&["X", "Y"]), vec![]));
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn once_a_value_is_chosen_no_other_can_be() {
    let asked = ["request n2 Y", "drop n2>n1 prepare", "drop n2>n2 prepare", "drop n2>n3 prepare"];
    let chosen =
        ["deliver n1>n3 propose", "drop n1>n1 accepted", "drop n3>n1 accepted", "drop n1>n2 propose"];
    let rest = written(&["drop n1>n2 prepare"]);
    let mut session = paxos(&lines(&[&once(), &written(&chosen), &rest, &written(&asked)]));
    assert_eq!(values(&session), (written(&["X"]), written(&["Y"])));
    let text = shown(&mut session);
    assert!(text.starts_with("X: chosen ") && text.contains("\nY: impossible  X is chosen\n"), "{text}");
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn distances_agree_with_separate_searches() {
    let session = paxos(&lines(&[&once(), &written(&["request n2 Y"])]));
    let all = outlook(&session, 777);
    for (place, value) in ["X", "Y"].into_iter().enumerate() {
        let until = format!("'{value}' in chosen");
        let mut search =
            Search::new(session.cluster(), &until, &outlook_bounds(session.cluster()), 1).unwrap();
        while search.advance(50_000).unwrap().end.is_none() {}
        let alone = search.found_events().unwrap();
        assert_eq!(all.statuses[place], OutcomeStatus::Reachable { run_length: alone.len() as u64 });
        let mut other = paxos(&lines(&[&once(), &written(&["request n2 Y"])]));
        for line in search::to_commands(&*all.start, &all.shortest_runs[place]) {
            other.read(&line.to_string(), &mut |_| {}).unwrap();
        }
        other.read(&format!("expect {until}"), &mut |_| {}).unwrap();
    }
}

/// For each entry, whether it can be committed and lost, or that it is safe.
fn entries(outlook: &Outlook) -> Vec<(String, OutcomeStatus, OutcomeStatus)> {
    let pair = |place: usize| match &outlook.outcomes[place..place + 2] {
        [one, other]
            if one.name == "committed"
                && ["lost", "safe"].contains(&other.name)
                && one.subject == other.subject =>
        {
            (one.subject.clone(), outlook.statuses[place], outlook.statuses[place + 1])
        }
        other => panic!("{other:?}"),
    };
    (0..outlook.outcomes.len() / 2).map(|row| pair(2 * row)).collect()
}

#[test]
fn an_entry_of_the_leader_alone_can_be_committed_or_lost_and_a_committed_one_cannot_be_lost() {
    let elected = ["fire n1 election", "deliver n1>n2 vote", "deliver n2>n1 vote-reply", "request n1 x"];
    let mut run = session("raft", &[], &elected);
    let rows = entries(&outlook(&run, 10_000));
    let [
        (
            name,
            OutcomeStatus::Reachable { run_length: committed },
            OutcomeStatus::Reachable { run_length: lost },
        ),
    ] = rows.as_slice()
    else {
        panic!("{rows:?}")
    };
    assert!(name == "1  1:x" && committed < lost, "{rows:?}");
    run.read("settle", &mut |_| {}).unwrap();
    assert_eq!(synod::protocol::raft::raft_record(&run.facts().safety).longest_applied.last_index(), 1);
    let rows = entries(&outlook(&run, 10_000));
    assert_eq!(rows, [("1  1:x".into(), OutcomeStatus::AlreadyTrue, OutcomeStatus::AlreadyTrue)]);
    assert!(shown(&mut run).starts_with("index 1, term 1: safe\n"));
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn heavy_committed_entries_are_safe_unless_a_disk_was_erased() {
    let elected = ["fire n1 election", "settle", "request n1 x"];
    let stored = [
        "deliver n1>n2 append",
        "deliver n1>n3 append",
        "deliver n2>n1 append-reply",
        "deliver n3>n1 append-reply",
    ];
    let mut run = five([&elected[..], &stored].concat());
    // Two servers do not know it, so no search is needed.
    let outlook = self::outlook(&run, 10_000);
    assert!(outlook.outcomes[1].name == "safe" && outlook.explored_states < 10_000, "{outlook:?}");
    for line in ["crash n3", "wipe n3", "restart n3"] {
        run.read(line, &mut |_| {}).unwrap();
    }
    assert_eq!(self::outlook(&run, 10_000).outcomes[1].name, "lost");
}

/// The English text of a verdict about an outage.
fn during(key: &str, outage: &str) -> String {
    Language::En.catalog().get(key).replace("{{ outage }}", outage)
}

fn five(lines: Vec<&str>) -> Session {
    let mut setup = Setup::new(catalog::protocol("raft").unwrap());
    setup.config.nodes = 5;
    let mut session = Session::new(setup).unwrap();
    lines.into_iter().for_each(|line| drop(session.read(line, &mut |_| {}).unwrap()));
    session
}

#[test]
fn outages_do_not_make_a_prospect_impossible() {
    let lines = ["fire n1 election", "settle", "crash n2", "crash n3", "request n1 a", "settle"];
    let mut run = session("raft", &[], &lines);
    let text = shown(&mut run);
    assert!(text.starts_with("index 1, term 1: at risk "), "{text}");
    let bounded = outlook(&run, 10_000);
    let text = [0, 1]
        .map(|row| synod::session::outlook::describe_outcome(&bounded, row, Language::En.catalog()))
        .join("\n");
    for part in [
        "no way to apply entry 1 (a from term 1) while n2 and n3 are down",
        "no way to lose entry 1 (a from term 1) while n2 and n3 are down",
    ] {
        assert!(text.contains(part), "{part} is not in\n{text}");
    }
    run.read("restart n2", &mut |_| {}).unwrap();
    run.read("fire n1 heartbeat", &mut |_| {}).unwrap();
    run.read("settle", &mut |_| {}).unwrap();
    // A majority has it, whether n3 comes back or not.
    let text = shown(&mut run);
    assert!(text.starts_with("index 1, term 1: safe\n"), "{text}");
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_cluster_that_waits_for_its_links_is_not_a_dead_end() {
    let lines = ["fire n1 election", "settle", "cut n1 | n2,n3", "request n1 a", "settle"];
    let mut run = session("raft", &[], &lines);
    let text = told(&mut run, "show dead-end");
    assert!(
        text.starts_with(&during("search.no-progress-raft", Language::En.catalog().get("outage.cut"))),
        "{text}"
    );
    let mut few =
        session("raft", &[], &["crash n2", "crash n3", "fire n1 election", "settle", "request n1 x=1"]);
    let text = told(&mut few, "show dead-end");
    assert!(text.starts_with(&during("search.closed-raft", "n2 and n3 are down")), "{text}");
    let mut split =
        session("paxos", &["lock-on-prepare"], &["request n1 X", "deliver n1>n2 prepare", "crash n1"]);
    split.read("request n2 Y", &mut |_| {}).unwrap();
    split.read("settle", &mut |_| {}).unwrap();
    let text = told(&mut split, "show dead-end");
    assert!(text.starts_with(Language::En.catalog().get("search.dead-paxos")), "{text}");
}

#[test]
fn an_exhausted_bound_reports_how_far_the_search_went() {
    let session = session("paxos", &[], &["request n1 X", "request n2 Y"]);
    let bounds = Bounds { states: Some(300), ..outlook_bounds(session.cluster()) };
    let mut lookout = OutlookSearch::new(session.cluster(), bounds, 1);
    while lookout.advance(100) {}
    let outlook = lookout.outlook;
    let OutcomeStatus::NotWithin { depth: events } = outlook.statuses[0] else {
        panic!("{:?}", outlook.statuses[0])
    };
    let deep = Bounds { depth: Some(events.into()), ..outlook_bounds(session.cluster()) };
    let mut search = Search::new(session.cluster(), "chosen|length > 0", &deep, 1).unwrap();
    while search.advance(1_000).unwrap().end.is_none() {}
    assert!(events > 0 && search.found_events().is_none(), "in {events} events nothing is chosen");
}

#[test]
fn with_an_injected_bug_the_outlook_asks_about_violations() {
    let end = ["deliver n1>n3 propose", "request n2 Y"];
    let before = lines(&[&once(), &written(&end), &promised("n2", &["n2", "n3"])]);
    let before: Vec<&str> = before.iter().map(String::as_str).collect();
    let session = session("paxos", &["own-value"], &before);
    let outlook = outlook(&session, 10_000);
    let place = outlook.outcomes.iter().position(|outcome| outcome.name == VIOLATION_OUTCOME).unwrap();
    let OutcomeStatus::Reachable { run_length: events } = outlook.statuses[place] else {
        panic!("{:?}", outlook.statuses[place])
    };
    let mut other = self::session("paxos", &["own-value"], &before);
    let way = &outlook.shortest_runs[place];
    search::to_commands(&*outlook.start, way)
        .into_iter()
        .for_each(|line| drop(other.run(line, &mut |_| {}).unwrap()));
    assert!(way.len() as u64 == events && !other.cluster().safety().violations.is_empty());
}

#[test]
fn an_unfinished_outlook_is_open() {
    // Three competing proposers have hundreds of thousands of states.
    let mut app = app(
        session("paxos", &["own-value"], &["request n1 X", "request n2 Y", "request n3 Z"]),
        Language::En,
    );
    press(&mut app, "f [possible outcomes]");
    let _ = app.tick(std::time::Duration::from_millis(1));
    let seen = screen(&mut app, WIDE);
    assert!(seen.contains("Z: …") && app.time_to_next_tick().is_some(), "{seen}");
}

#[test]
fn the_pane_is_computed_while_it_is_open_and_thrown_away_when_the_state_changes() {
    let mut app = app(session("paxos", &[], &["request n1 X", "request n2 Y"]), Language::En);
    assert!(app.time_to_next_tick().is_none(), "nothing is looked at before the pane is open");
    press(&mut app, "f [possible outcomes]");
    assert!(app.time_to_next_tick().is_some());
    until_quiet(&mut app);
    let seen = screen(&mut app, WIDE);
    assert!(["X", "Y"].iter().all(|value| seen.contains(&format!("{value}: possible"))), "{seen}");
    press(&mut app, "space");
    assert!(lab(&app).outlook.exact_outlook(&lab(&app).run).is_none() && app.time_to_next_tick().is_some());
    press(&mut app, "u");
    until_quiet(&mut app);
    // Closing the pane stops the search.
    press(&mut app, "space f [possible outcomes]");
    assert!(app.time_to_next_tick().is_none());
}

#[test]
fn enter_plays_the_path_to_the_selected_row() {
    let mut app = app(session("paxos", &[], &["request n1 X", "request n2 Y"]), Language::En);
    press(&mut app, "f [possible outcomes]");
    until_quiet(&mut app);
    press(&mut app, "↓ enter");
    let history = lab(&app).run.session().history();
    assert_eq!(
        (history.branch().name.as_str(), history.cursor(), history.future_moments().len()),
        ("search", 2, 6)
    );
    press(&mut app, "f [last step]");
    let chosen: Vec<_> = synod::protocol::paxos::paxos_record(&lab(&app).run.facts().safety)
        .chosen
        .iter()
        .map(ToString::to_string)
        .collect();
    assert_eq!(chosen, ["Y"]);
}

/// Selects a row of the outlook and plays its run to the end.
fn play_row(lines: &[&str], row: usize) -> Session {
    let mut app = app(session("raft", &[], lines), Language::En);
    press(&mut app, "f [possible outcomes]");
    until_quiet(&mut app);
    press(&mut app, &format!("↓*{row} enter f [last step]"));
    let (session, stop) = Session::from_script(&lab(&app).run.session().script()).unwrap();
    assert!(stop.is_none(), "{stop:?}");
    session
}

fn has_entry(session: &Session, index: u64, term: u64) -> bool {
    session.facts().nodes.iter().any(|node| node.log().unwrap().term_at(index) == Some(term))
}

#[test]
fn enter_plays_the_run_that_loses_an_entry() {
    let session = play_row(&["cluster nodes=5", "given n1 1,2,4; n2 1,2; n3 1,2; n4 1; n5 1,3"], 1);
    assert!(!has_entry(&session, 2, 2) && has_entry(&session, 2, 3));
    assert_eq!((session.run_name().as_str(), session.history().branch().name.as_str()), ("run-1", "search"));
}

#[test]
fn a_loss_that_needs_single_entries_is_played_in_a_new_run() {
    // n4 can win only after n1 has sent its entry of term 2 to n2 without the one of term 4.
    let session = play_row(&["cluster nodes=5", "given n1 1,2,4; n2 1,5; n3 1,5; n4 3"], 0);
    assert!(!has_entry(&session, 1, 1) && has_entry(&session, 1, 3));
    assert!(session.setup().cluster_command().contains("batch=1") && session.other_runs().count() == 1);
}

#[test]
fn the_prompt_does_not_resize_the_cluster_and_warns_of_impossible_logs() {
    let mut app = app(session("raft", &[], &[]), Language::En);
    press(&mut app, "`:given n1 1; n5 1` enter");
    assert!(screen(&mut app, WIDE).contains("cluster nodes=5") && lab(&app).run.facts().nodes.len() == 3);
    let mut app = self::app(session("raft", &[], &[]), Language::En);
    press(&mut app, "`:given n1 1,1,2; n2 1,2` enter");
    assert!(screen(&mut app, WIDE).contains("cannot occur") && has_entry(lab(&app).run.session(), 3, 2));
}

#[test]
fn matches_snapshots() {
    let elected = [
        "fire n1 election",
        "deliver n1>n2 vote",
        "deliver n2>n1 vote-reply",
        "request n1 x",
        "request n1 y",
    ];
    for (name, language, size) in
        [("outlook-80x24-en", Language::En, (80, 24)), ("outlook-120x36-zh", Language::Zh, WIDE)]
    {
        let mut app = app(session("raft", &[], &elected), language);
        press(&mut app, "f [possible outcomes]");
        until_quiet(&mut app);
        press(&mut app, "↓");
        let picture = screen(&mut app, size);
        assert_text_snapshot(name, &picture);
    }
}

#[test]
fn a_pane_without_rows_says_why() {
    for (protocol, language, said) in
        [("paxos", Language::En, "No value has been proposed"), ("raft", Language::Zh, "所有日志都还是空的")]
    {
        let mut app = app(session(protocol, &[], &[]), language);
        press(&mut app, "f [possible outcomes]");
        until_quiet(&mut app);
        for size in [WIDE, (80, 24), (40, 12)] {
            let seen = screen(&mut app, size);
            assert!(seen.contains(said), "{size:?}\n{seen}");
        }
        press(&mut app, "enter");
        assert!(lab(&app).notice.is_some());
    }
}
