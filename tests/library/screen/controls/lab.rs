//! The lab on the screen: keys and clicks in, text out.

use crate::common::tier::{Thin, sample};
use crate::screen::driver::press;
use crate::screen::harness::{
    App, app, assert_screen_snapshot, lab, new_state, rows, screen, screen_buffer, session,
};
use crate::screen::picture::busy_map::layout;
use crossterm::event::{KeyModifiers, MouseButton, MouseEvent, MouseEventKind};
use ratatui::layout::Rect;
use std::assert_matches;
use synod::catalog::{self, Setup};
use synod::i18n::Language;
use synod::model::Event;
use synod::session::{Session, show::VIEWS};
use synod::sim::script::LocatedText;
use synod::storage::settings::Settings;
use synod::teaching::lesson::lesson;
use synod::tui::app::State;
use synod::tui::lab::overlay::Overlay;
use synod::tui::lab::panes::{Pane, Target};

pub const WIDE: (u16, u16) = (120, 36);
pub const SIZES: [(u16, u16); 5] = [(160, 45), WIDE, (100, 30), (80, 24), (40, 12)];

/// Five servers with n1 as leader, after these commands.
pub fn led(lines: &[&str]) -> App {
    let mut setup = Setup::new(catalog::protocol("raft").unwrap());
    setup.config.nodes = 5;
    let mut session = Session::new(setup).unwrap();
    for line in ["fire n1 election", "settle"].iter().chain(lines) {
        session.read(line, &mut |_| {}).unwrap();
    }
    app(session, Language::En)
}

fn first(app: &App) -> String {
    rows(&screen_buffer(app, WIDE)).remove(0)
}

/// Whether a character at the end of a row belongs to a frame, or is blank.
pub fn is_frame(ch: char) -> bool {
    " │─╭╮╰╯".contains(ch)
}

/// The text of the open pane or menu in one line, or else of the whole screen.
pub fn column(app: &App) -> String {
    let (rows, panes) = (rows(&screen_buffer(app, WIDE)), &lab(app).panes);
    let layout = layout(app, Rect::new(0, 0, WIDE.0, WIDE.1));
    let area = match app.screens.overlay() {
        Some(Overlay::Menu(_)) => layout.overlay_window,
        Some(_) => Rect::new(layout.side_pane.x, 1, layout.side_pane.width, WIDE.1 - 2),
        None if panes.side_pane().is_some() || panes.focus() == Pane::Explanation => layout.side_pane,
        None => Rect::new(0, 0, WIDE.0, WIDE.1),
    };
    let text = area.rows().map(|row| rows[usize::from(row.y)].chars().skip(row.x.into()).collect::<String>());
    text.map(|row| row.trim_matches(is_frame).to_string())
        .filter(|row| !row.is_empty())
        .collect::<Vec<_>>()
        .join(" ")
}

/// Clicks on a text.
pub fn click(app: &mut App, size: (u16, u16), text: &str) {
    let rows = rows(&screen_buffer(app, size));
    let found =
        rows.iter().enumerate().find_map(|(y, row)| Some((y, row[..row.find(text)?].chars().count())));
    let (y, x) = found.unwrap_or_else(|| panic!("no {text} in {rows:#?}"));
    let kind = MouseEventKind::Down(MouseButton::Left);
    let mouse = MouseEvent { kind, column: x as u16, row: y as u16, modifiers: KeyModifiers::NONE };
    let _ = app.mouse(mouse, Rect::new(0, 0, size.0, size.1));
}

#[test]
fn the_status_line_names_the_leader_and_a_violation() {
    let mut app = led(&[]);
    assert!(first(&app).starts_with(" Raft   term 1 · leader n1  "), "{}", first(&app));
    press(&mut app, "k");
    assert!(first(&app).contains("term 1 · no leader  "), "{}", first(&app));
    let old = led(&["fire n3 election"]);
    assert!(first(&old).contains("term 2 · n1 still leads term 1"), "{}", first(&old));
    let broken = led(&["break vote-for-all", "fire n2 election", "fire n3 election", "settle"]);
    let name = format!("guarantee.{}.name", lab(&broken).run.facts().safety.violations[0].guarantee);
    assert!(first(&broken).contains(broken.catalog().get(&name)), "{}", first(&broken));
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_predicted_effect_is_the_real_one() {
    let mut app = led(&["request n1 x"]);
    for _ in 0..12 {
        press(&mut app, "↓ ↑");
        let seen = screen(&mut app, (400, 36));
        let predicted =
            seen.lines().find_map(|row| row.strip_prefix(" If it goes next: ")).unwrap().to_string();
        let explained = lab(&app).run.explanation_texts();
        press(&mut app, "space");

        // An idle heartbeat leaves the last explanation in place, but `play` describes it.
        if lab(&app).run.explanation_texts() == explained {
            let step = lab(&app).run.session().history().last_step().unwrap();
            let profile = lab(&app).run.facts().profile;
            let line = synod::session::describe::line(0, step, profile, Language::En.catalog());
            assert!(line.contains(&predicted), "{predicted}\n{line}");
            continue;
        }
        let after = screen(&mut app, (400, 36));
        assert!(after.lines().any(|row| row.trim().starts_with(&predicted)), "{predicted}\n{after}");
    }
}

#[test]
fn selecting_a_node_previews_its_crash() {
    let mut app = led(&[]);
    press(&mut app, "1");
    let expected_text = column(&app);
    assert!(
        expected_text.contains("If you kill n1 with k, a connected majority remains."),
        "{expected_text}"
    );
    press(&mut app, "k");
    assert!(column(&app).contains("n1, the leader of term 1, crashes") && column(&app).contains("r restart"));
}

#[test]
fn space_performs_the_selected_event() {
    let mut app = led(&["request n1 x"]);
    press(&mut app, "↓ ↓");
    let id = lab(&app).selection.message(&lab(&app).run).unwrap().message.id();
    press(&mut app, "space");
    let last = |app: &App| lab(app).run.session().history().last_step().unwrap().event.clone();
    assert_eq!(last(&app), Event::Deliver(id));
    // Timers follow the messages.
    while lab(&app).selection.event != lab(&app).run.pending_events().last().copied() {
        press(&mut app, "↓");
    }
    assert!(column(&app).contains("'s election timeout in "), "{}", column(&app));
    press(&mut app, "space");
    assert_matches!(last(&app), Event::Timeout(_, timer, _) if timer.name == "election");
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn rare_panes_open_over_the_right_column_and_close_with_esc() {
    for language in [Language::En, Language::Zh] {
        for size in SIZES {
            for pane in Pane::with_fixed_title().filter(|pane| pane.is_side_pane()) {
                let mut app =
                    app(session("raft", &[], &["fire n1 election", "settle", "request n1 x"]), language);
                let _ = app.perform(pane.name());
                let seen = screen(&mut app, size);
                // The algorithm is titled with its protocol and paper.
                let title =
                    if pane == Pane::Algorithm { "pseudocode.raft.title".into() } else { pane.title_key() };
                assert!(seen.contains(app.catalog().get(&title)), "{size:?} {pane:?}\n{seen}");
                press(&mut app, "↓ ↓ esc");
                assert!(lab(&app).panes.side_pane().is_none() && app.screens.lab().is_some());
            }
        }
    }
}

#[test]
fn tab_visits_every_pane() {
    for size in SIZES.thin(3) {
        let mut app = led(&["request n1 x"]);
        let _ = screen(&mut app, size);
        for pane in [Pane::Explanation, Pane::Nodes, Pane::Timeline, Pane::InFlight] {
            press(&mut app, "tab");
            assert_eq!(lab(&app).panes.focus(), pane);
            let seen = screen(&mut app, size);
            let shown = if pane == Pane::Explanation { app.catalog().get("pane.now") } else { "index 1" };
            assert!(seen.contains(shown), "{size:?} {pane:?}\n{seen}");
        }
    }
}

#[test]
fn two_keys_explain_a_missing_vote() {
    let lines = ["fire n3 election", "fire n2 election", "deliver n3>n1 vote", "deliver n2>n1 vote"];
    let mut app = app(session("raft", &[], &lines), Language::En);
    press(&mut app, "1 w");
    assert!(column(&app).contains("Why did n1 refuse to vote for n2 in term 1?"), "{}", column(&app));
    press(&mut app, "enter");
    assert!(column(&app).contains("already voted for n3 in term 1"), "{}", column(&app));
    // It returns to where the question came from, and the arrows select what `space` delivers.
    press(&mut app, "esc");
    assert_eq!(lab(&app).panes.focus(), Pane::InFlight);
    let before = lab(&app).selection.selected_or_next_event(&lab(&app).run);
    press(&mut app, "↓");
    assert_ne!(lab(&app).selection.selected_or_next_event(&lab(&app).run), before);
    press(&mut app, "space");
    assert!(
        !lab(&app).run.pending_events().contains(&lab(&app).selection.event.unwrap())
            || lab(&app).run.facts().step > 4
    );
}

#[test]
fn skipping_continues_or_says_what_is_missing() {
    for (lines, expected_text) in [
        (&["request n1 x", "step 3"][..], "The cluster is idle. Press c"),
        (&["crash n2,n3,n4"][..], "3 of 5 nodes, and at most 2 are connected"),
        (&["request n1 x", "hold n1>n2 append"][..], "Select it and press space to deliver it"),
    ]
    .thin(3)
    {
        let mut app = led(lines);
        for _ in 0..20 {
            let (step, notice) = (lab(&app).run.facts().step, lab(&app).run.facts().messages.len());
            press(&mut app, "n");
            let seen = screen(&mut app, WIDE);
            if seen.contains(expected_text) {
                break;
            }
            assert!(lab(&app).run.facts().step > step, "{notice} on their way, and nothing happens\n{seen}");
        }
        let seen = screen(&mut app, WIDE);
        assert!(seen.contains(expected_text), "{seen}");
        assert!(lab(&app).run.facts().messages.iter().all(|flight| flight.held), "{seen}");
    }
}

#[test]
fn the_list_wraps_around_and_a_delivery_keeps_the_position() {
    let mut app = led(&["request n1 x"]);
    press(&mut app, "↑");
    assert_eq!(lab(&app).selection.event, lab(&app).run.pending_events().last().copied());
    press(&mut app, "↓ ↓");
    let due = lab(&app).run.pending_events();
    assert_eq!(lab(&app).selection.event, Some(due[1]));
    press(&mut app, "space");
    assert_eq!(lab(&app).selection.event, Some(due[2]), "the next one stands there now");
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn restarting_a_run_keeps_the_old_one() {
    for words in ["start over", "three nodes", "five nodes", "another protocol"] {
        let mut app = led(&["request n1 x"]);
        press(&mut app, "ctrl-p");
        press(&mut app, &format!("`{words}` enter"));
        if words == "another protocol" {
            press(&mut app, "[Paxos]");
            assert_eq!(lab(&app).run.facts().profile.name, "paxos");
        }
        let nodes = if words.contains("three") { 3 } else { 5 };
        assert_eq!((lab(&app).run.facts().nodes.len(), lab(&app).run.facts().step), (nodes, 0), "{words}");
        press(&mut app, "n `:switch run-1` enter");
        assert!(lab(&app).run.facts().newest_leader().is_some() && lab(&app).run.facts().step > 3, "{words}");
    }
    let mut app = led(&[]);
    press(&mut app, "`:help` enter");
    assert!(column(&app).contains("next phase"), "{}", column(&app));
    press(&mut app, "esc `:reset` enter");
    assert_eq!(lab(&app).run.facts().step, 0);
}

#[test]
fn the_map_names_each_node_once() {
    let mut app = led(&[]);
    app.perform("map");
    let map = layout(&app, Rect::new(0, 0, 160, 45)).map;
    let seen = screen(&mut app, (160, 45));
    let rows = seen.lines().skip(map.y.into()).take(map.height.into());
    let text: String = rows.flat_map(|row| row.chars().take(map.right().into())).collect();
    assert!(
        text.contains("[n1] leader")
            && (1..=5).all(|node| text.replace("voted n1", "").matches(&format!("n{node}")).count() == 1)
    );
}

#[test]
fn a_refusal_of_an_older_term_names_the_stale_term() {
    let first = ["request n1 x", "hold n1>n3 append", "settle", "fire n2 election", "settle"];
    let then = ["fire n1 election", "settle", "release n1>n3 append", "deliver n1>n3 append"];
    let mut app = led(&[&first[..], &then].concat());
    assert_eq!(lab(&app).run.facts().newest_leader().unwrap().id.to_string(), "n1");
    let seen = screen(&mut app, (160, 45));
    assert!(seen.contains("✗ rejected: stale term ●"), "{seen}");
}

#[test]
fn a_new_branch_is_announced_with_the_way_back() {
    let mut app = led(&["request n1 x", "step 2"]);
    press(&mut app, "← ← 3 k");
    let seen = screen(&mut app, WIDE);
    assert!(seen.contains("kept as “main”; press B to see them"), "{seen}");
    press(&mut app, "v [Compare runs] enter");
    assert!(column(&app).contains("main  leader n1"), "{}", column(&app));
    press(&mut app, "esc tab*3 ↑");
    assert_eq!(lab(&app).run.session().history().branch().name, "main");
}

#[test]
fn a_server_is_cut_off_with_two_keys() {
    let mut app = led(&[]);
    press(&mut app, "x o");
    let moments = lab(&app).run.session().history().len();
    press(&mut app, "o esc");
    assert_eq!(lab(&app).run.session().history().len(), moments, "once more changes nothing");
    assert!(screen(&mut app, WIDE).contains("minority"));
    // Links that are already cut stay cut, even if only in one direction.
    press(&mut app, "5 x o esc");
    let is_alone = |app: &App, node: usize| lab(app).run.facts().cut_links[node].len() == 4;
    assert!(
        is_alone(&app, 0) && is_alone(&app, 4) && !is_alone(&app, 1),
        "{:?}",
        lab(&app).run.facts().cut_links
    );
    let mut one_way = led(&["cut n1>n2"]);
    press(&mut one_way, "5 x o esc");
    assert!(lab(&one_way).run.facts().cut_links[0].len() == 2 && is_alone(&one_way, 4));
    press(&mut app, "x a esc");
    assert!(!screen(&mut app, WIDE).contains("minority"));
}

#[test]
fn the_lab_shows_the_nodes_of_a_lesson() {
    let mut state =
        State { size: WIDE, reduced_motion: true, ..new_state(Language::En, Settings::default()) };
    synod::tui::lesson::update::open(&mut state, lesson("kill-a-leader").unwrap(), Some(4)).unwrap();
    let mut app = App(state);
    let nodes = app.screens.lesson().unwrap().runner.facts().nodes.clone();
    press(&mut app, "tab");
    let seen = screen(&mut app, WIDE).replace("● ", "").replace(['[', ']'], "");
    for node in nodes {
        assert!(seen.contains(&format!("{} {}", node.id, app.catalog().get(node.status.role_key))), "{seen}");
    }
    press(&mut app, "esc");
    assert!(app.screens.lab().is_none() && app.screens.lesson().is_some());
}

#[test]
fn the_palette_finds_every_action() {
    let mut app = led(&[]);
    press(&mut app, "ctrl-p");
    press(&mut app, "`时序`");
    assert!(column(&app).contains("Switch between the picture and the"), "{}", column(&app));
    press(&mut app, "enter");
    assert!(lab(&app).panes.has_sequence);
    press(&mut app, "ctrl-p");
    press(&mut app, "`crash n2` enter");
    assert!(!lab(&app).run.facts().nodes[1].up, "lines are found, too");
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_click_selects_and_a_second_one_opens() {
    for size in [WIDE, (80, 24)] {
        let mut app = led(&["request n1 x"]);
        let Target::Message(second) = lab(&app).run.pending_events()[1] else {
            panic!("four messages are on their way")
        };
        let (id, step) = (second.to_string(), lab(&app).run.facts().step);
        let click_second = |app: &mut App| {
            let labels = crate::screen::picture::busy_map::map(app, size).labels;
            let (_, area) = labels.iter().find(|(id, _)| *id == second).unwrap();
            let kind = MouseEventKind::Down(MouseButton::Left);
            let mouse = MouseEvent { kind, column: area.x, row: area.y, modifiers: KeyModifiers::NONE };
            let _ = app.mouse(mouse, Rect::new(0, 0, size.0, size.1));
        };
        click_second(&mut app);
        assert_eq!(lab(&app).selection.message(&lab(&app).run).unwrap().message.id().to_string(), id);
        click_second(&mut app);
        assert_eq!(lab(&app).run.facts().step, step + 1, "{size:?}");
        click(&mut app, size, "n4 follower");
        assert_eq!(lab(&app).selection.node.to_string(), "n4");
        let mut app = led(&[]);
        click(&mut app, size, "no violation");
        assert_eq!(lab(&app).panes.side_pane(), Some(Pane::Guarantees));
        let cells = (0..size.0).step_by(7).flat_map(|x| (0..size.1).map(move |y| (x, y)));
        for (x, y) in sample(cells, 23) {
            let kind = MouseEventKind::Down(MouseButton::Left);
            let mouse = MouseEvent { kind, column: x, row: y, modifiers: KeyModifiers::NONE };
            let mut app = led(&[]);
            (0..2).for_each(|_| drop(app.mouse(mouse, Rect::new(0, 0, size.0, size.1))));
        }
    }
}

#[test]
fn the_run_matches_snapshots() {
    let mut raft = led(&["request n1 x=1", "settle", "crash n4", "request n1 x=2", "step 3"]);
    press(&mut raft, "s ↑ ↑");
    assert_screen_snapshot("sequence", &raft, WIDE);
    assert_screen_snapshot("sequence", &raft, (40, 12));
    let mut app = app(session("raft", &["commit-old-term"], &["fire n1 election", "settle"]), Language::Zh);
    press(&mut app, "v [Compare runs] [Without the bug]");
    assert_screen_snapshot("beside", &app, (160, 45));
    assert_screen_snapshot("beside", &app, (80, 24));
}

#[test]
fn views_of_show_open_from_the_menu() {
    for (page, view) in VIEWS.iter().filter(|view| view.is_in_lab_menu).enumerate() {
        let mut app = led(&[]);
        app.screens.lab_mut().unwrap().panes.has_timeline = false;
        press(&mut app, &format!("v [Timeline] tab*{page}"));
        assert!(lab(&app).panes.has_timeline);
        assert_eq!(lab(&app).panes.side_pane(), Some(Pane::Printed));
        let printed = lab(&app)
            .run
            .session()
            .show(Some(&LocatedText { text: view.name.into(), column: 1 }), app.catalog());
        let seen = screen(&mut app, SIZES[0]);
        assert!(seen.contains(printed.unwrap().lines().next().unwrap()), "{}\n{seen}", view.name);
        press(&mut app, "esc");
        assert!(lab(&app).panes.side_pane().is_none());
    }
}
