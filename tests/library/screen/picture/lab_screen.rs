//! The lab's default screen: what it shows without a key, where it puts it, and where its suggestions lead.

use crate::common::tier::Thin;
use crate::screen::driver::press;
use crate::screen::harness::{App, lab, new_state, rows, screen, screen_buffer, session};
use crate::screen::picture::busy_map::layout;
use crate::screen::picture::whole::check_regions;
use ratatui::layout::Rect;
use synod::catalog::PROTOCOLS;
use synod::i18n::Language;
use synod::model::Activity;
use synod::storage::settings::Settings;
use synod::tui::app::{State, update};
use synod::tui::theme::{ColorDepth, Theme, ThemeName};

/// A new leader replicates an entry while the old one is down with a conflicting log.
const RAFT: &str = "cluster raft nodes=5; fire n3 election; settle; request n3 x=1; settle; fire n3 heartbeat; \
    settle; request n3 x=2; drop n3>n4; settle; fire n3 heartbeat; drop n3>n4; settle; request n3 x=9; \
    drop n3>n1; drop n3>n2; drop n3>n4; drop n3>n5; crash n3; fire n5 election; deliver n5>n1; deliver n5>n2; \
    deliver n5>n4; drop n5>n3; deliver n1>n5; deliver n2>n5; deliver n4>n5; deliver n5>n1; deliver n5>n2; \
    drop n5>n3; drop n5>n4; settle; request n5 y=7; deliver n5>n1; deliver n1>n5; deliver n5>n2";
/// A second proposer adopts the value of the first.
const PAXOS: &str = "cluster paxos nodes=3; request n1 X; deliver n1>n1; deliver n1>n2; drop n1>n3; \
    deliver n1>n1; deliver n2>n1; deliver n1>n1; drop n1>n3; drop n1>n1; request n3 Y; deliver n3>n3; \
    deliver n3>n2; deliver n3>n1; deliver n3>n3; deliver n1>n3";

fn opened(script: &str, language: Language) -> App {
    let lines: Vec<&str> = script.split("; ").collect();
    let mut state = State { size: (80, 24), ..new_state(language, Settings::default()) };
    synod::tui::app::lab_host::open_session(&mut state, session("raft", &[], &lines), None);
    App(state)
}

/// Asserts that each text is on the screen, ignoring the amount of space between words.
fn assert_shows(app: &mut App, texts: &[&str]) {
    assert_shows_at(app, &[(120, 36), (80, 24)], texts);
}

fn assert_shows_at(app: &mut App, sizes: &[(u16, u16)], texts: &[&str]) {
    for &size in sizes {
        let seen = screen(app, size);
        let squeezed = seen.split_whitespace().collect::<Vec<_>>().join(" ");
        for text in texts {
            assert!(squeezed.contains(text), "{text}\n{seen}");
        }
    }
}

#[test]
fn the_raft_screen_shows_votes_commits_and_the_phase() {
    let english = [
        "term 2 · leader n5",
        "n4 follower",
        "t1 x=1 ✓",
        "committed, but no node knows it",
        "awaits 1 ack",
        "Append y=7",
        "k kill n5",
    ];
    assert_shows(&mut opened(RAFT, Language::En), &english);
    let with_room = ["n1 and n2 append y=7 at index 3 ", "c write"];
    assert_shows_at(&mut opened(RAFT, Language::En), &[(120, 36)], &with_room);
    assert_shows_at(&mut opened(RAFT, Language::En), &[(80, 24)], &["c write"]);

    let chinese = ["任期 2 · Leader n5", "n4 Follower", "已得知提交", "等待 1 个确认", "c 写入"];
    assert_shows(&mut opened(RAFT, Language::Zh), &chinese);
}

#[test]
fn the_paxos_screen_shows_both_ballots_and_their_acceptors() {
    let english = [
        "no value chosen yet",
        "preempted",
        "Propose X",
        "proposes X instead of Y",
        "accepted X",
        "reported X",
        "Propose X (1.n1)",
    ];
    assert_shows(&mut opened(PAXOS, Language::En), &english);
    let chinese = ["尚未选定值", "抢占", "Propose X", "报告 X", "Propose X (1.n1)"];
    assert_shows(&mut opened(PAXOS, Language::Zh), &chinese);
}

/// Two leaders on both sides of a partition.
const PARTITION: &str =
    "cluster raft nodes=5; fire n1 election; settle; cut n1,n2 | n3,n4,n5; fire n5 election; settle";

#[test]
fn a_partition_and_the_leader_that_counts_are_named() {
    let mut app = opened(&format!("{PARTITION}; request n5 x=1"), Language::En);
    assert!(screen(&mut app, (120, 36)).contains("minority"));
    assert!(screen(&mut app, (80, 30)).contains("minority"));
    // The old leader's entry matters more than one that nobody has requested.
    assert_shows(&mut opened(&format!("{PARTITION}; request n1 x=1"), Language::En), &["ntry 1"]);
}

#[test]
fn the_links_pane_names_the_node_that_it_would_isolate() {
    let mut app = opened("cluster raft nodes=5", Language::En);
    press(&mut app, "x [Single links] ↓ ↓");
    assert!(screen(&mut app, (120, 36)).contains("isolate n3"));
    press(&mut app, "o esc");
    assert!(screen(&mut app, (80, 24)).contains("┃╭n3 follower──╮┃"));
}

#[test]
fn the_explanation_names_everything_that_a_step_changed() {
    let script = format!(
        "{PARTITION}; request n1 x=1; request n5 x=2; settle; heal; fire n5 heartbeat; deliver n5>n1"
    );
    let seen = screen(&mut opened(&script, Language::En), (120, 36));
    let explanation = seen.rsplit('╯').next().unwrap().split_whitespace().collect::<Vec<_>>().join(" ");
    let positions = ["n1 steps down", "n1 replaces x=1", "with x=2"].map(|part| explanation.find(part));
    assert!(positions[0].is_some() && positions.is_sorted(), "{seen}");
}

#[test]
fn narrow_screens_still_say_what_is_missing_and_who_is_down() {
    let mut app = opened(RAFT, Language::En);
    let narrow = screen(&mut app, (40, 12));
    assert!(narrow.contains("[  ]"), "{narrow}");
    press(&mut app, "↓ ↓");
    assert!(screen(&mut app, (80, 24)).contains(" ╳·"));
}

#[test]
fn a_ballot_without_a_proposal_shows_the_value_that_it_wants() {
    let script = "cluster paxos nodes=3; request n1 X; deliver n1>n2; deliver n2>n1";
    assert_shows(&mut opened(script, Language::En), &["has 1 promise", "promised 1.n1 wants X"]);
}

#[test]
fn the_map_has_room_for_the_longest_roles() {
    let mut app = opened("cluster two-phase-commit nodes=5", Language::En);
    let seen = screen(&mut app, (80, 24));
    let map = seen.lines().find(|row| row.contains("[n1]")).unwrap();
    assert!(map.contains("[n1] coordinator") && map.matches(" participant").count() == 4, "{seen}");
}

#[test]
fn regions_are_dropped_in_order_and_never_overlap() {
    for (protocol, nodes) in (1..=9).flat_map(|nodes| [("raft", nodes), ("paxos", nodes)]).thin(5) {
        let app = opened(&format!("cluster {protocol} nodes={nodes}"), Language::En);
        for (width, height) in
            (40..=200).step_by(8).flat_map(|width| (12..=60).map(move |height| (width, height)))
        {
            let area = Rect::new(0, 0, width, height);
            let it = layout(&app, area);
            check_regions(&it, area, &format!("{nodes} {area}"));
            assert!(it.map.height >= 2, "{nodes} {area}");
        }
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn during_a_run_the_cards_and_the_table_give_up_at_most_a_blank_row() {
    let places = |app: &mut App| {
        // A long notice covers the row below it.
        app.screens.lab_mut().unwrap().notice = None;
        screen(app, (80, 24));
        let panes: Vec<_> = app.hit_map.panes.iter().map(|pane| (pane.area.column, pane.area.row)).collect();
        let cards = app
            .hit_map
            .click_regions
            .iter()
            .filter(|(_, it)| matches!(it, Some(synod::tui::action::UiCommand::SelectNode(_))));
        (panes, cards.map(|(area, _)| *area).collect::<Vec<_>>())
    };
    for entry in PROTOCOLS {
        let mut app = opened(&format!("cluster {} nodes=5", entry.profile.name), Language::En);
        let (mut earlier_panes, first_cards) = places(&mut app);
        assert_eq!(first_cards.len(), 5);
        for keys in ["n n", "c enter space", "k space", "`:cut n1,n2 | n3,n4,n5` enter", "← ← 2 k", "n"] {
            press(&mut app, keys);
            let (panes, cards) = places(&mut app);
            let case = format!("{} after {keys}", entry.profile.name);
            for (card, first) in cards.iter().zip(&first_cards) {
                assert_eq!(
                    (card.column, card.columns, card.rows),
                    (first.column, first.columns, first.rows),
                    "{case}"
                );
                assert!(card.row.abs_diff(first.row) <= 1, "{case}");
            }
            // The table appears with its first entry.
            assert!(
                panes
                    .iter()
                    .zip(&earlier_panes)
                    .all(|(new, old)| new.0 == old.0 && new.1.abs_diff(old.1) <= 1),
                "{case}"
            );
            earlier_panes = panes;
        }
    }
}

#[test]
fn space_always_advances() {
    for entry in PROTOCOLS.thin(3) {
        let mut app =
            opened(&format!("cluster {} nodes=2; crash n1; crash n2", entry.profile.name), Language::En);
        for step in 3..30 {
            update::key(&mut app, crossterm::event::KeyCode::Char(' ').into());
            assert_eq!(lab(&app).run.facts().step, step, "{}", entry.profile.name);
        }
    }
}

#[test]
fn space_alone_decides_a_value_and_the_saved_run_replays() {
    let mut app = opened("cluster paxos nodes=3", Language::En);
    press(&mut app, "space*15");
    assert!(lab(&app).run.facts().nodes.iter().all(|node| node.status.activity == Activity::Decided));
    let script = lab(&app).run.session().script();
    let replayed = session("raft", &[], &script.lines().collect::<Vec<_>>());
    assert_eq!(replayed.cluster().fingerprint(), lab(&app).run.session().cluster().fingerprint());
}

#[test]
fn a_long_log_shows_its_newest_entries_and_one_cell_for_a_snapshot() {
    let log = vec!["1"; 1000].join(",");
    let mut app = opened(
        &format!(
            "cluster raft nodes=1; given n1 {log}; fire n1 election; request n1 x=1; compact n1; request n1 x=2"
        ),
        Language::En,
    );
    let seen = screen(&mut app, (120, 36));
    assert!(seen.contains("index 1002") && !seen.contains("index 1000"), "{seen}");
    assert_eq!(seen.matches("t2 snapshot ✓").count(), 1, "{seen}");
}

#[test]
fn every_cluster_is_drawn_in_ascii_at_every_size() {
    for (entry, nodes) in PROTOCOLS.iter().flat_map(|entry| [1, 4, 9].map(|nodes| (entry, nodes))).thin(4) {
        let mut app = opened(&format!("cluster {} nodes={nodes}", entry.profile.name), Language::En);
        app.theme = Theme::new(ThemeName::Dark, ColorDepth::None, true);
        press(&mut app, "n n space");
        for size in [(200, 60), (80, 24), (72, 18), (40, 12)] {
            let seen = rows(&screen_buffer(&app, size)).join("\n");
            assert!(seen.is_ascii() && seen.contains("-> phase"), "{seen}");
        }
    }
}

#[test]
fn messages_show_their_numbers_while_a_command_is_typed() {
    let mut app = opened(PAXOS, Language::En);
    let number = lab(&app).selection.message(&lab(&app).run).unwrap().message.id().to_string();
    assert!(!screen(&mut app, (120, 36)).contains(&number));
    press(&mut app, ":");
    assert!(screen(&mut app, (120, 36)).contains(&number));
}

#[test]
fn the_clients_of_neighbors_both_fit() {
    let script = "cluster paxos nodes=5; request n1 X; step 12; crash n1; request n2 Y";
    let mut app = opened(script, Language::En);
    app.screens.lab_mut().unwrap().panes.has_timeline = false;
    let seen = screen(&mut app, (80, 24));
    assert!(seen.contains("no reply"), "{seen}");
    assert!(seen.contains("Y waiting"), "{seen}");
}
