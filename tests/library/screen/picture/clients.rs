//! The requests and answers of clients, on the screen and as text.

use crate::screen::driver::press;
use crate::screen::harness::{
    NARROW, app, assert_screen_snapshot, assert_shows, home_lab, lab, screen, session,
};
use std::assert_matches;
use synod::i18n::Language;
use synod::model::{LinearizabilityViolation, RequestStatus};
use synod::session::Session;
use synod::sim::script::LocatedText;
use synod::tui::lab::panes::Pane;

/// A majority of the nodes that are up commits an entry, which is confirmed and lost; then a client reads its key.
const LOST: [&str; 15] = [
    "fire n1 election",
    "settle",
    "request n2 early",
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

fn lost() -> Session {
    session("raft", &["majority-of-live"], &LOST)
}

fn shown(session: &Session, language: Language) -> String {
    let pane = LocatedText { text: "clients".into(), column: 1 };
    session.show(Some(&pane), language.catalog()).unwrap()
}

#[test]
fn clients_match_snapshots() {
    let mut broken = app(lost(), Language::En);
    press(&mut broken, "v [Clients]");
    assert_screen_snapshot("clients-broken", &broken, (120, 36));
    assert_screen_snapshot("clients-broken", &broken, (40, 12));
    let duel = ["request n1 X", "request n3 Y", "settle", "request n2 Z"];
    let mut paxos = app(session("paxos", &[], &duel), Language::Zh);
    press(&mut paxos, "v [Clients]");
    assert_screen_snapshot("clients-paxos", &paxos, (80, 24));
}

#[test]
fn the_clients_key_toggles_the_clients_pane() {
    let mut app = app(lost(), Language::En);
    press(&mut app, "v [Clients]");
    assert_eq!(lab(&app).panes.side_pane(), Some(Pane::Clients));
    press(&mut app, "v [Clients]");
    assert_eq!(lab(&app).panes.side_pane(), None);
    press(&mut app, "v [Clients] esc");
    assert_eq!(lab(&app).panes.side_pane(), None);
}

#[test]
fn show_clients_lists_each_request_and_the_two_that_contradict_each_other() {
    let text = shown(&lost(), Language::En);
    let lines: Vec<&str> = text.lines().collect();
    assert_eq!(lines.len(), 7, "{text}");
    assert!(lines[1].starts_with("✗ 1  early") && lines[2].contains("redirects the client to n1"), "{text}");
    assert!(lines[3].starts_with("✗ 2  x=1") && lines[3].contains("confirmed (index 1)"), "{text}");
    assert!(
        lines[6].starts_with(
            "✗ Not linearizable: n2's client requested x and got no value, although x=1 had already been confirmed"
        ),
        "{text}"
    );
    let right =
        shown(&session("raft", &[], &["fire n1 election", "settle", "request n1 a", "settle"]), Language::En);
    assert!(right.contains("Linearizable: a single order"), "{right}");
}

#[test]
fn client_responses_rewind_with_the_state_and_belong_to_their_branch() {
    let mut session = lost();
    let told = |session: &Session| {
        let clients = session.history().clients();
        (
            clients.len(),
            (0..clients.len()).filter(|number| clients.get(*number).unwrap().reply().is_some()).count(),
        )
    };
    assert_eq!(told(&session), (4, 3));
    assert_eq!(
        session.history().clients().violation,
        Some(LinearizabilityViolation::StaleRead { newer: 1, read: 3 })
    );
    let asked = session.history().clients().get(2).unwrap().made_at.step;
    for line in [format!("goto {asked}"), "branch other".into(), "crash n2".into()] {
        session.read(&line, &mut |_| {}).unwrap();
    }
    assert_eq!(told(&session), (3, 1));
    // The server is down, so there will be no answer.
    assert_matches!(session.history().clients().get(2).unwrap().status, RequestStatus::Unknown);
    assert!(session.history().clients().violation.is_none());
    session.read("switch main", &mut |_| {}).unwrap();
    assert_eq!(told(&session), (4, 3));
}

#[test]
fn a_client_sends_a_request_that_was_not_sent_before() {
    for (protocol, lines, next) in [
        ("paxos", &[][..], "X"),
        ("paxos", &["request n1 X", "request n2 Y", "request n3 Z"], "V4"),
        ("two-phase-commit", &[], "n2-=30 n3+=30"),
        ("raft", &[], "x=1"),
    ] {
        assert_eq!(lab(&app(session(protocol, &[], lines), Language::En)).run.next_unused_value(), next);
    }
}

/// A partition in which the old leader has x=2, and the new one has committed x=3 at the same index.
const WRITES_ON_BOTH_SIDES: [&str; 11] = [
    "fire n1 election",
    "settle",
    "request n1 x=1",
    "settle",
    "cut n1 | n2,n3",
    "request n1 x=2",
    "settle",
    "fire n2 election",
    "settle",
    "request n2 x=3",
    "settle",
];

#[test]
fn the_default_screen_shows_a_doomed_write_in_the_list_and_in_the_log() {
    let mut app = app(session("raft", &[], &WRITES_ON_BOTH_SIDES), Language::En);
    for size in [(160, 45), (120, 36), (80, 24)] {
        let text = screen(&mut app, size);
        assert!(text.contains("can never commit"), "{text}");
        assert_eq!(text.matches("x=2 ✗").count(), 1, "{text}");
    }
    assert_screen_snapshot("clients-partition", &app, (120, 36));
    assert_screen_snapshot("clients-partition", &app, (80, 24));
}

#[test]
fn an_entry_that_only_conflicts_with_the_leader_is_not_marked() {
    let lines = [&WRITES_ON_BOTH_SIDES[..9], &["request n2 x=3"]].concat();
    let text = screen(&mut app(session("raft", &[], &lines), Language::En), (160, 45));
    assert!(!text.contains("x=2 !") && !text.contains("never commit"), "{text}");
}

#[test]
fn the_value_that_a_client_got_instead_fits_above_the_last_card() {
    let keys = "`:request n4 Momo` enter `:settle` enter `:request n5 Kiki` enter `:settle` enter";
    let mut app = home_lab("paxos", keys);
    for language in [Language::En, Language::Zh] {
        app.language = language;
        let text = screen(&mut app, NARROW);
        let row = text.lines().find(|row| row.contains('▾')).unwrap();
        assert!(row.contains("Kiki") && row.ends_with("Momo"), "{text}");
    }
}

#[test]
fn of_several_waiting_writes_the_oldest_stays_in_view_with_their_number() {
    let mut app = home_lab("raft", "→*4 c enter");
    for (keys, client) in [
        ("c enter", "x=1 waiting, and 1 more"),
        ("→", "x=1 waiting, and 1 more"),
        ("c enter", "x=1 waiting, and 2 more"),
        ("k", "x=1 no reply, and 2 more"),
    ] {
        press(&mut app, keys);
        assert_shows(&mut app, client);
    }
}
