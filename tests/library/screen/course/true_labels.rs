//! The labels and notes of a lesson's picture agree with the raw run.
//!
//! Each of the [`CHECKS`] takes the program and its screen, on a page or in a mission, and in either language.

use crate::common::options::acceptors;
use crate::screen::course::lesson::home;
use crate::screen::driver::press;
use crate::screen::harness::{App, NARROW, assert_shows, home_lab, narrow_screen};
use crate::screen::picture::overview::voter_sets;
use crate::screen::picture::whole::played;
use std::sync::Arc;
use synod::diagram::show;
use synod::i18n::Language;
use synod::model::overview::Tile;
use synod::model::{
    AnyEnvelope, Ballot, Datum, Event, Facts, NodeFacts, NodeId, NodeNames, NodeSet, Request, UiText,
};
use synod::sim::Step;
use synod::teaching::lesson::lesson;
use synod::tui::app::State;
use synod::tui::lesson::update::open;

/// Returns what is wrong with a screen.
pub type Check = fn(&State, &str) -> Option<String>;

pub const CHECKS: [(&str, Check); 6] = [
    ("a promise is marked unless it was counted", misjudged_promise),
    ("the proposal is the highest unmarked report", ignored_report),
    ("a client's label never returns to an answered request", outdated_client),
    ("a side counts only running members", miscounted_side),
    ("no note cites a check that a bug has replaced", note_on_replaced_check),
    ("a card that says “learned” names the learned value", unnamed_learned_value),
];

/// The bugs with which a voter does not compare logs as Raft does.
const LOG_COMPARISON_BUGS: [&str; 6] = [
    "no-up-to-date",
    "length-only",
    "up-to-date-strict",
    "witness-votes-blind",
    "article-request-vote",
    "vote-for-all",
];

fn facts(app: &State) -> Option<Arc<Facts>> {
    match app.screens.lab() {
        Some(lab) => Some(Arc::new(lab.run.session().facts())),
        None => Some(app.screens.lesson()?.runner.facts()),
    }
}

/// Replays the run up to the state on the screen.
fn steps(app: &State) -> Vec<Step> {
    let run = match app.screens.lab() {
        Some(lab) => lab.run.session().copy_until(lab.run.session().history().cursor()),
        None => app.screens.lesson().unwrap().runner.copy_of_run(),
    };
    let history = run.history();
    let mut cluster = history.initial_cluster();
    let moments = history.path(history.cursor()).into_iter().filter_map(|id| history.moment(id));
    moments.map(|moment| cluster.apply(&moment.event, moment.time).unwrap()).collect()
}

fn is_shown(text: &UiText, app: &State, screen: &str) -> bool {
    let catalog = app.catalog();
    let keys = [text.key.to_string(), format!("{}-short", text.key)];
    keys.iter().any(|key| catalog.has(key) && screen.contains(&catalog.fill(key, &text.arguments)))
}

/// The tiles of the table of ballots whose texts are on the screen.
fn replies<'a>(app: &'a State, screen: &str) -> Vec<(Ballot, NodeId, &'a Tile)> {
    let table = match (app.screens.lab(), app.screens.lesson()) {
        (Some(lab), _) => &lab.run.cache().overview.table,
        (None, Some(page)) => &page.board_state.table,
        (None, None) => return Vec::new(),
    };

    let mut replies = Vec::new();
    for column in &table.grid.columns {
        let Some(ballot_summary) = &column.ballot_summary else { continue };
        let tiles = table.rows.iter().zip(&column.tiles);
        replies.extend(tiles.filter_map(|(row, tile)| Some((ballot_summary.ballot, row.id, tile.as_ref()?))));
    }
    replies.retain(|(.., tile)| is_shown(&tile.text, app, screen));
    replies
}

/// What has become of an acceptor's promises for a ballot, as the ending of a tile's key. It is empty if one has entered
/// the proposer's count, and `None` if the run has sent none.
pub fn fate_of_promise(
    ballot: Ballot,
    acceptor: NodeId,
    steps: &[Step],
    now: &Facts,
) -> Option<&'static str> {
    let is_for_ballot = |message: &dyn AnyEnvelope| {
        message.kind().script_name == "promise" && message.field("ballot") == Some(ballot.into())
    };
    let is_promise = |message: &dyn AnyEnvelope| is_for_ballot(message) && message.from() == acceptor;
    steps.iter().flat_map(|step| &step.sent).find(|sent| is_promise(&***sent))?;

    let counts = |node: &NodeFacts, from| matches!(node.field("promises"), Some(Datum::Nodes(set)) if set.contains(from));
    let (mut counted, mut has_arrived) = (synod::model::NodeSet::default(), false);
    for step in steps.iter().filter(|step| matches!(step.event, Event::Deliver(_))) {
        let Some(promise) = step.message.as_deref().filter(|message| is_for_ballot(*message)) else {
            continue;
        };
        let Some((before, after)) = &step.before_and_after else { continue };
        if !counts(before, promise.from()) && counts(after, promise.from()) {
            counted.insert(promise.from());
        } else if promise.from() == acceptor {
            has_arrived = true;
        }
    }

    Some(if counted.contains(acceptor) {
        ""
    } else if has_arrived {
        "-late"
    } else if now.messages.iter().any(|flight| is_promise(&*flight.message)) {
        "-in-flight"
    } else {
        "-lost"
    })
}

fn misjudged_promise(app: &State, screen: &str) -> Option<String> {
    let replies = replies(app, screen);
    replies.first()?;
    let (now, steps) = (facts(app)?, steps(app));

    replies.into_iter().find_map(|(ballot, acceptor, tile)| {
        let mark = match &*tile.text.key {
            "table.promised" | "table.reported" | "table.older-report" => "",
            key => key.strip_prefix("table.promise").or(key.strip_prefix("table.report"))?,
        };
        let fate = fate_of_promise(ballot, acceptor, &steps, &now)?;
        (mark != fate)
            .then(|| format!("{acceptor}'s promise{fate} for {ballot} is shown as {}", tile.text.key))
    })
}

fn ignored_report(app: &State, screen: &str) -> Option<String> {
    let mut reports = replies(app, screen);
    reports.retain(|(.., tile)| tile.text.key == "table.reported");
    reports.first()?;
    let steps = steps(app);
    if facts(app)?.config.hides_bugs
        || steps.iter().flat_map(|step| &step.reasons).any(|reason| reason.bug.is_some())
    {
        return None;
    }

    let sent = |kind: &'static str, ballot: Ballot| {
        let all = steps.iter().flat_map(|step| &step.sent);
        all.filter(move |sent| sent.kind().script_name == kind && sent.field("ballot") == Some(ballot.into()))
    };
    reports.iter().find_map(|&(ballot, ..)| {
        let proposed = sent("propose", ballot).next()?.field("value")?;
        let unmarked = sent("promise", ballot).filter(|promise| {
            reports.iter().any(|&(other, node, _)| (other, node) == (ballot, promise.from()))
        });
        let highest = unmarked.max_by_key(|promise| match promise.field("accepted_ballot") {
            Some(Datum::Ballot(accepted)) => Some(accepted),
            _ => None,
        })?;
        let reported = highest.field("accepted_value")?;
        (reported != proposed).then(|| format!("{ballot} proposes {proposed} beside a report of {reported}"))
    })
}

/// The request that the label above a node stands for.
fn labeled_request<'a>(node: NodeId, app: &State, facts: &'a Facts) -> Option<&'a Request> {
    if let Some(lab) = app.screens.lab() {
        let (number, _) = lab.client_status_at(node, app.catalog())?;
        return facts.clients.get(number - 1);
    }
    let label = app.screens.lesson()?.diagram.clients.iter().find(|client| client.node == node)?;
    let mut requests = facts.clients.newest_first().map(|(_, request)| request);
    requests.find(|request| {
        request.node == node && show::describe_request(request, NodeNames::STANDARD) == label.command
    })
}

fn outdated_client(app: &State, screen: &str) -> Option<String> {
    let facts = facts(app).filter(|facts| facts.clients.len() > 1 && screen.contains(['▾', '▼']))?;
    steps(app).iter().find_map(|step| {
        let (Event::Request(node, _) | Event::Read(node, ..) | Event::Retry(_, node)) = step.event else {
            return None;
        };
        let labeled = labeled_request(node, app, &facts)?;
        let is_outdated = labeled.reply()?.received_at.step < step.number;
        is_outdated
            .then(|| format!("{node} shows {}, which was answered before `{}`", labeled.command, step.event))
    })
}

/// For each side and each set of voters on which its running nodes agree: how many of them it runs, and their number.
fn true_shares(facts: &Facts) -> Vec<(usize, usize)> {
    let voters_of = |node: &NodeFacts| match facts.profile.name {
        "raft" => voter_sets(node),
        _ => vec![acceptors(facts)],
    };

    let mut shares = Vec::new();
    for node in &facts.nodes {
        let is_linked = |other: NodeId| !facts.is_cut(node.id, other) || !facts.is_cut(other, node.id);
        let running = || facts.nodes.iter().filter(|other| other.up && is_linked(other.id));
        if running().all(|other| voters_of(other) == voters_of(node)) {
            let side: NodeSet = running().map(|other| other.id).collect();
            shares.extend(
                voters_of(node).into_iter().map(|voters| (side.intersection(voters).len(), voters.len())),
            );
        }
    }
    shares
}

fn miscounted_side(app: &State, screen: &str) -> Option<String> {
    // In prose, only one blank follows the word.
    let name = format!(" {}  ", app.catalog().get("map.partition"));
    let row = screen.lines().find(|row| row.contains(&name))?;
    let facts = facts(app)?;
    let mut shares = true_shares(&facts);
    shares.extend(facts.twin.iter().flat_map(|twin| true_shares(twin)));

    let possible = (1..=facts.nodes.len()).flat_map(|all| (0..=all).map(move |count| (count, all)));
    possible.filter(|share| !shares.contains(share)).find_map(|(count, all)| {
        let text = UiText::plain("lanes.share").with("count", count).with("all", all);
        is_shown(&text, app, row).then(|| format!("no side runs {count} of {all} members"))
    })
}

fn note_on_replaced_check(app: &State, screen: &str) -> Option<String> {
    let facts = facts(app).filter(|facts| facts.twin.is_none())?;
    // A secret bug may be any of them.
    let is_replaced = facts.config.hides_bugs
        || facts.injected_bugs.iter().any(|bug| LOG_COMPARISON_BUGS.contains(&bug.name));
    let keys = ["observed.denies", "observed.denies-term", "observed.denies-length", "observed.denies-empty"];
    let mut notes =
        facts.nodes.iter().flat_map(|node| keys.map(|key| UiText::plain(key).with("node", node.id)));
    (is_replaced && notes.any(|note| is_shown(&note, app, screen))).then(|| "a note compares logs".into())
}

fn unnamed_learned_value(app: &State, screen: &str) -> Option<String> {
    let facts = facts(app).filter(|facts| facts.twin.is_none() && app.screens.lab().is_none())?;
    let rows: Vec<&str> = screen.lines().collect();

    for node in &facts.nodes {
        let title = format!("{} {}", node.id, app.catalog().get("diagram.knows"));
        let Some(top) = rows.iter().position(|row| row.contains(&format!("╔{title}"))) else { continue };
        let Some(Datum::Command(learned)) = node.field("decided") else { continue };

        // Each earlier card with a double frame has two edges.
        let (before, _) = rows[top].split_once(&format!("╔{title}"))?;
        let part = 2 * before.matches('╔').count() + 1;
        let mut lines = rows[top + 1..].iter().map_while(|row| row.split('║').nth(part));
        if !lines.any(|line| line.contains(learned.as_str())) {
            return Some(format!("{} has learned {learned}", node.id));
        }
    }
    None
}

fn faults(app: &mut App) -> Vec<String> {
    let screen = narrow_screen(app);
    let found = CHECKS.iter().filter_map(|(rule, check)| Some((rule, check(app, &screen)?)));
    found.map(|(rule, fault)| format!("{rule}: {fault}\n{screen}")).collect()
}

/// A lesson or an outage, named `ID` or `ID/TASK`, after these keys.
pub fn visit(place: &str, keys: &str, language: Language) -> App {
    let (id, task) = place.split_once('/').map_or((place, None), |(id, task)| (id, Some(task)));
    let lesson = lesson(id).unwrap();
    let task = task.map_or(0, |task| lesson.task_index(task).unwrap());

    let mut app = App(State { reduced_motion: true, size: NARROW, ..home(language) });
    open(&mut app, lesson, Some(task)).unwrap();
    press(&mut app, keys);
    app
}

/// Applies all checks in both languages, and looks for a text on the English screen.
#[track_caller]
fn assert_true(place: &str, keys: &str, text: &str) {
    let mut apps = [Language::En, Language::Zh].map(|language| visit(place, keys, language));
    let faults: Vec<String> = apps.iter_mut().flat_map(faults).collect();
    assert!(faults.is_empty(), "{}", faults.join("\n"));
    assert_shows(&mut apps[0], text);
}

#[test]
fn a_report_that_arrives_after_the_proposal_is_marked_in_a_mission() {
    let keys = "space space k d d 5 c enter → →";
    assert_true("paxos-adopt/half-accepted", keys, "promised late report promised 1.n5 proposes Kiki");
}

#[test]
fn a_report_that_arrives_after_the_proposal_is_marked_in_an_exercise() {
    assert_true("challenge-unbreakable/goal", "3 t → →", "reported Momo promised late report: Kiki");
}

#[test]
fn a_promise_is_marked_while_in_flight_and_once_it_is_lost_or_outlived() {
    let mut app = home_lab("paxos", "");
    for (commands, row) in [
        ("request n5 Kiki; deliver n5>n1,n2,n3", "promise sent promise sent promise sent 1.n5"),
        ("deliver n1>n5; drop n2>n5", "promised promise lost promise sent 1.n5"),
        ("crash n5; restart n5; deliver n3>n5", "promised promise lost late promise 1.n5"),
    ] {
        for command in commands.split("; ") {
            press(&mut app, &format!("`:{command}` enter"));
            assert_eq!(faults(&mut app), [""; 0]);
        }
        assert_shows(&mut app, row);
    }
}

#[test]
fn a_retry_at_another_node_uncovers_no_older_request() {
    assert_true("raft-retry/number", "3 space", "+10 ✓ confirmed");
}

#[test]
fn a_side_counts_no_crashed_member() {
    assert_true("raft-joint-consensus/crash", "space", "partition old 0 of 3");
    assert_true("last-resort/remove", "", "all down partition");

    let mut app = played(
        "cluster raft nodes=3 option=members=3; cut n3 | n1,n2; crash n1,n2,n3; force n3 members=n3",
        "",
    );
    assert_eq!(faults(&mut app), [""; 0]);
    assert!(crate::screen::harness::screen_prose(&mut app, (80, 30)).contains("all down partition all down"));
}

#[test]
fn a_side_whose_nodes_disagree_on_the_members_has_no_count() {
    assert_true("sofa-jraft-940", "", "partition This is");
}

#[test]
fn a_mystery_has_no_note_on_the_check_that_its_bug_replaces() {
    assert_true("mystery-c/name-it", "1 space", "vote denied");
}

#[test]
fn a_rejection_in_the_lab_uncovers_no_answered_request() {
    let mut app = home_lab("raft", "");
    for command in
        "timeout n1; settle; request n1 x=1; settle; timeout n2; settle; request n1 x=2; timeout n2"
            .split("; ")
    {
        press(&mut app, &format!("`:{command}` enter"));
        assert_eq!(faults(&mut app), [""; 0]);
    }
    assert!(!narrow_screen(&mut app).contains("confirmed"));
}

#[test]
fn a_proposers_card_does_not_know_that_its_value_is_chosen() {
    let mut app = visit("paxos-four-messages/every-value", "space space", Language::En);
    assert!(
        facts(&app)
            .unwrap()
            .nodes
            .iter()
            .filter(|node| node.field("accepted_value") != Some(Datum::Nothing))
            .count()
            > 1
    );
    let shown = crate::screen::harness::narrow_screen(&mut app);
    assert!(shown.contains("wants Momo") && !shown.contains("│Momo chosen"), "{shown}");
}
