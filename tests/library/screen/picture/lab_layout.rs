//! Tests of the parts of the lab that open on request.

use crate::common::tier::Thin;
use crate::screen::controls::lab::{SIZES, WIDE, click, column, led};
use crate::screen::driver::press;
use crate::screen::harness::{
    App, NARROW, app, assert_screen_snapshot, home_lab, lab, new_state, screen, session,
};
use crate::screen::picture::busy_map;
use ratatui::layout::Rect;
use synod::catalog::PROTOCOLS;
use synod::i18n::Language;
use synod::sim::script::LocatedText;
use synod::storage::settings::Settings;
use synod::teaching::lesson::lesson;
use synod::tui::app::State;

/// A new lab without the timeline.
fn fresh(lines: &[&str]) -> App {
    let mut app = led(lines);
    app.screens.lab_mut().unwrap().panes.has_timeline = false;
    let _ = screen(&mut app, WIDE);
    app
}

#[test]
fn the_timeline_opens_and_closes_from_the_menu() {
    let mut app = fresh(&["request n1 x"]);
    press(&mut app, "f [Timeline]");
    assert!(screen(&mut app, WIDE).lines().any(|row| row.starts_with(" main")));
    press(&mut app, "f [Timeline]");
    assert!(!lab(&app).panes.has_timeline);
}

#[test]
fn each_heading_says_what_it_means() {
    let mut app = led(&["request n1 x"]);
    press(&mut app, "tab tab");
    for column in lab(&app).run.cache().overview.table.columns.clone() {
        let about = app.catalog().format(&column.description);
        assert!(screen(&mut app, WIDE).contains(&about), "{about}");
        press(&mut app, "↓");
    }
    click(&mut app, WIDE, "votedFor");
    assert_eq!(lab(&app).run.cache().overview.table.columns[lab(&app).table.selected_heading].id, "vote");
}

#[test]
fn a_run_begins_with_logs_from_a_form() {
    let mut app = fresh(&["request n1 x"]);
    press(&mut app, "`:given` enter");
    press(&mut app, "`1 1 2` ↓ `1 1 3` ↓ tab ` 4`");
    for size in [WIDE, (40, 12)] {
        assert!(screen(&mut app, size).contains("Start from given logs"));
    }
    press(&mut app, "enter");
    let facts = lab(&app).run.facts();
    let length = |node: usize| facts.nodes[node].log().unwrap().last_index();
    assert_eq!((length(0), length(1), facts.step), (3, 3, 0));
    // After an error, the form stays open.
    press(&mut app, "`:given` enter");
    press(&mut app, "` 1` enter");
    assert!(app.screens.overlay().is_some() && screen(&mut app, WIDE).contains("never decrease"));
    press(&mut app, "esc `:switch run-1` enter");
    assert_eq!(lab(&app).run.facts().leaders().count(), 1);
}

#[test]
fn likely_questions_come_first() {
    let first = |app: &App| {
        column(app).split("Ask why ▸1").last().unwrap().split('?').next().unwrap().trim().to_string()
    };
    let refused = ["fire n2 election", "fire n3 election", "deliver n2>n4 vote", "deliver n3>n4 vote"];
    for (lines, asks) in [
        (&refused[..], "Why did n4 refuse to vote for n3"),
        (&["crash n1"], "Why is there no leader"),
        (&["cut n1 | n2,n3,n4,n5", "request n1 x"], "Why is n1's client still waiting"),
    ] {
        let mut app = fresh(lines);
        press(&mut app, "w");
        assert!(first(&app).starts_with(asks), "{}", column(&app));
        press(&mut app, "enter");
        assert!(column(&app).contains(asks), "{}", column(&app));
    }
    // n2 has accepted A, and reports it.
    let lines = [
        "request n1 A",
        "deliver n1>n2 prepare",
        "deliver n1>n1 prepare",
        "deliver n2>n1 promise",
        "deliver n1>n1 promise",
        "deliver n1>n2 propose",
        "request n3 B",
        "deliver n3>n3 prepare",
        "deliver n3>n2 prepare",
        "deliver n3>n3 promise",
        "deliver n2>n3 promise",
    ];
    let mut app = app(session("paxos", &[], &lines), Language::En);
    press(&mut app, "w");
    assert!(first(&app).starts_with("Why did n3 propose A and not B"), "{}", column(&app));
}

#[test]
fn notable_states_are_marked_on_the_timeline() {
    let lines =
        ["cut n1 | n2,n3,n4,n5", "request n1 x", "fire n2 election", "settle", "request n2 y", "settle"];
    let mut app = led(&[&lines[..], &["heal", "fire n2 heartbeat", "settle"]].concat());
    let time = screen(&mut app, WIDE).lines().find(|row| row.starts_with(" main")).unwrap().to_string();
    assert!(['●', '✓', '≠'].iter().all(|mark| time.contains(*mark)), "{time}");
}

#[test]
fn matches_snapshots() {
    let mut app = fresh(&["request n1 x=1", "step 3"]);
    for size in [(160, 45), WIDE, (80, 24), (40, 12)] {
        assert_screen_snapshot("opens", &app, size);
    }
    press(&mut app, "`:given` enter `1 1 2`");
    assert_screen_snapshot("form", &app, WIDE);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn another_protocol_can_follow_a_lesson() {
    let mut state =
        State { size: WIDE, reduced_motion: true, ..new_state(Language::En, Settings::default()) };
    synod::tui::lesson::update::open(&mut state, lesson("kill-a-leader").unwrap(), Some(2)).unwrap();
    let mut app = App(state);
    press(&mut app, "tab");
    for entry in PROTOCOLS {
        press(&mut app, &format!("`:cluster {} nodes=4` enter", entry.profile.name));
        press(&mut app, "c enter space space v enter w enter v enter");
        assert_eq!(lab(&app).run.facts().profile.name, entry.profile.name);
        for size in SIZES {
            let _ = screen(&mut app, size);
        }
    }
}

fn typed(lines: &[&str]) -> App {
    let mut app = app(session("raft", &[], &[]), Language::En);
    app.screens.lab_mut().unwrap().panes.has_timeline = false;
    lines.iter().for_each(|line| press(&mut app, &format!("`:{line}` enter")));
    app
}

#[test]
fn a_hint_explains_how_to_select_another_node() {
    let mut app = typed(&["fire n1 election", "settle"]);
    for (keys, expected_text) in [
        ("4", "`:add n4` to add one"),
        ("`:add n1` enter", "n1 is already a member"),
        ("`:add n4` enter", "`:promote n4` to add it"),
    ] {
        press(&mut app, keys);
        let seen = screen(&mut app, WIDE);
        assert!(seen.contains(expected_text), "{keys}\n{seen}");
    }
    press(&mut app, "4");
    press(&mut app, "f");
    press(&mut app, "`member`");
    let seen = screen(&mut app, WIDE);
    assert!(seen.contains("make n4 a member") && seen.contains("Add a node"), "{seen}");
    press(&mut app, "esc `:promote n4` enter `:settle` enter");
    assert!(!screen(&mut app, WIDE).contains("members 3"));
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_deletion_is_reported_with_the_entry_that_replaces_it() {
    let mut app = typed(&["cluster nodes=5", "given n1 1,2; n2 1,2; n3 1,2; n4 1; n5 1,3"]);
    press(&mut app, "5 t t");
    for _ in 0..200 {
        press(&mut app, "space");
        let seen = column(&app);
        if let Some(replacement) = seen.find(" replaces ") {
            return assert!(seen[replacement..].contains("index 2"), "{seen}");
        }
    }
    panic!("nothing was overwritten");
}

#[test]
fn questions_start_with_the_violation_and_assume_nothing_false() {
    let mut app = typed(&["break vote-for-all", "fire n1 election", "fire n2 election", "settle"]);
    assert!(!lab(&app).run.facts().safety.violations.is_empty());
    press(&mut app, "w");
    let menu = column(&app);
    assert!(menu.contains("Ask why ▸1  Why was “Election Safety” violated?"), "{menu}");
    for place in 0..4 {
        press(&mut app, &format!("↓*{place} enter"));
        assert!(!column(&app).contains(" granted n"), "{}", column(&app));
        press(&mut app, "w");
    }
}

#[test]
fn the_logs_of_an_exam_paper_come_with_who_can_win() {
    let mut app = typed(&[
        "cluster nodes=5",
        "given S1 1 1 2 4 term 4 leader; S2 1 1 2 vote S1; S3 1 1 2; S4 1 1; S5 1 1 3 term 3 down",
    ]);
    press(&mut app, "w enter");
    let answer = column(&app);
    for expected_text in [
        "Only n1, n2, n3 and n5 can.",
        "n2 and n3 can each win with the votes of n2, n3 and n4",
        "n4 cannot win: even with all nodes up, it would get only 1 of the 3 votes",
        "n5 can win with the votes of n2, n3, n4 and n5",
    ] {
        assert!(answer.contains(expected_text), "{answer}");
    }
    let shown = |view: &str| {
        let view = LocatedText { text: view.into(), column: 1 };
        lab(&app).run.session().show(Some(&view), Language::En.catalog()).unwrap()
    };
    assert!(shown("leaders").starts_with("n1 has been the leader of term 4"), "{}", shown("leaders"));
}

#[test]
fn members_without_a_list_shows_them() {
    let mut app = led(&["request n1 x", "settle", "remove n3", "settle"]);
    press(&mut app, "`:members` enter");
    let seen = screen(&mut app, WIDE);
    assert!(seen.contains("Members: n1, n2, n4, n5.") && seen.contains("Non-members: n3."), "{seen}");
}

#[test]
fn a_client_that_still_waits_is_named_when_nothing_changes() {
    let mut app = led(&["cut n1 | n2,n3,n4,n5", "request n1 x"]);
    press(&mut app, "n*8");
    let seen = screen(&mut app, WIDE);
    assert!(seen.contains("n1's client is still waiting"), "{seen}");
}

#[test]
fn a_menu_hides_the_logs_only_if_it_needs_their_rows() {
    // The last column has the keys of the menus that are taller than the rows above the logs.
    for (nodes, size, too_tall) in [
        (5, NARROW, "N"),
        (9, NARROW, "Nxv"),
        (5, (120, 36), ""),
        (9, (120, 30), "N"),
        (3, (40, 12), "Nxwv"),
        (5, (40, 12), "Nxwv"),
    ]
    .thin(3)
    {
        let mut app =
            home_lab("raft", &format!("`:cluster nodes={nodes}` enter <elect-leader> <commit-write>"));
        let plain = screen(&mut app, size);
        let is_row = |row: &&str| row.contains("t1 x=1");
        let table: Vec<&str> = plain.lines().rev().filter(is_row).take(nodes - 1).collect();
        assert_eq!(table.len(), nodes - 1, "{plain}");
        for key in ["N", "x", "w", "v"] {
            press(&mut app, key);
            let covered = screen(&mut app, size);
            let shown = covered.lines().filter(is_row).count().min(table.len());
            assert_eq!(shown, if too_tall.contains(key) { 0 } else { table.len() }, "{key}\n{covered}");
            press(&mut app, "esc");
        }
    }
}

#[test]
fn a_pane_names_no_keys_while_a_menu_or_a_prompt_takes_them() {
    let mut app = home_lab("raft", "<elect-leader> c enter i");
    for key in ["x", "N", "c", ":"] {
        assert!(screen(&mut app, (200, 50)).contains("↑↓ message"));
        press(&mut app, key);
        let covered = screen(&mut app, (200, 50));
        assert!(covered.contains("In the message") && !covered.contains("↑↓ message"), "{key}\n{covered}");
        press(&mut app, "esc");
    }
}

#[test]
fn a_long_title_of_the_algorithm_ends_before_its_step() {
    let mut app = home_lab("active", "→ a");
    let shown = screen(&mut app, (40, 12));
    let title = shown.lines().nth(1).unwrap();
    assert!(title.contains("Active replication, with…") && title.contains(" n1, step 1"), "{shown}");
}

#[test]
fn a_narrow_home_screen_names_only_the_settings_that_fit() {
    let mut app = App(new_state(Language::En, Settings::default()));
    let shown = screen(&mut app, (22, 40));
    let words: Vec<&str> = shown.lines().next().unwrap().split_whitespace().take(2).collect();
    assert_eq!(words, ["synod", "L"], "{shown}");
}

#[test]
fn the_lanes_above_the_inspector_keep_a_row_for_its_message() {
    let mut app = home_lab("paxos", "→ i");
    app.screens.lab_mut().unwrap().panes.has_timeline = true;

    let layouts = (12..=30).map(|rows| busy_map::layout(&app, Rect::new(0, 0, 80, rows)));
    let with_lanes: Vec<_> = layouts.filter(|layout| !layout.map.is_empty()).collect();
    assert!(with_lanes.iter().any(|layout| layout.map.height == 2));
    for layout in with_lanes {
        assert!(layout.map.height > layout.lane_rows.clients + layout.lane_rows.cards, "{layout:?}");
    }
}

#[test]
fn a_result_takes_its_narrow_wording_before_it_is_cut() {
    let mut app = home_lab("paxos", "→ → → space space k k c ctrl-u `Wolfgang` enter → →");
    let shown = screen(&mut app, (200, 50));
    let result = shown.lines().find(|row| row.contains("n5 must propose")).unwrap();
    assert!(result.contains("n5 must propose X  "), "{shown}");

    let roomy = screen(&mut app, (160, 45));
    assert!(roomy.lines().any(|row| row.contains('▶') && row.contains("X instead of Wolfgang")), "{roomy}");
}

#[test]
fn esc_closes_the_timeline_before_it_leaves_the_lab() {
    let mut app = home_lab("raft", "→ v");
    press(&mut app, "[Timeline]");
    assert!(lab(&app).panes.has_timeline);
    press(&mut app, "esc");
    assert!(!lab(&app).panes.has_timeline);
}

#[test]
fn a_long_notice_leaves_the_map_whole() {
    let shown = screen(&mut home_lab("raft", "<elect-leader> x [in the minority] c enter → →"), NARROW);
    assert!(
        ["are cut off from n1", "[n1] leader", "──╳┃"].iter().all(|part| shown.contains(part)),
        "{shown}"
    );
}
