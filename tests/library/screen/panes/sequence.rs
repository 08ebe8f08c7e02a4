//! The lab's sequence diagram.

use crate::common::random::Rng;
use crate::common::tier::{Thin, by_tier};
use crate::screen::controls::lab::click;
use crate::screen::driver::press;
use crate::screen::harness::{App, app, lab, screen, session};
use std::assert_matches;
use synod::catalog::PROTOCOLS;
use synod::i18n::Language;
use synod::model::Event;
use synod::tui::theme::{ColorDepth, Theme, ThemeName};

const WIDE: (u16, u16) = (120, 36);
const NARROW: (u16, u16) = (80, 24);

fn open(protocol: &str, lines: &[&str], language: Language) -> App {
    let mut app = app(session(protocol, &[], lines), language);
    app.screens.lab_mut().unwrap().panes.has_timeline = false;
    press(&mut app, "s");
    app
}

/// n1 has proposed X, and n3 has promised without n1 knowing.
fn proposed() -> App {
    let lines = ["n1>n1 prepare", "n1>n2 prepare", "n1>n3 prepare", "n1>n1 promise", "n2>n1 promise"];
    let lines = lines.map(|message| format!("deliver {message}"));
    let lines: Vec<&str> = ["request n1 X"].into_iter().chain(lines.iter().map(String::as_str)).collect();
    open("paxos", &lines, Language::En)
}

fn line_with(seen: &str, text: &str) -> String {
    seen.lines().rfind(|line| line.contains(text)).unwrap_or_else(|| panic!("no {text}:\n{seen}")).into()
}

#[test]
fn s_switches_the_diagram_with_the_picture() {
    let mut app = proposed();
    let seen = screen(&mut app, WIDE);
    assert!(line_with(&seen, "n2 promises").contains("─▶│"), "{seen}");
    assert!(
        seen.contains("Ballot 1.n1") && seen.contains("ballot 1.n1") && !seen.contains("╭ Cluster"),
        "{seen}"
    );
    press(&mut app, "s");
    assert!(screen(&mut app, WIDE).contains("╭ Cluster"));
    press(&mut app, "s esc");
    assert!(screen(&mut app, WIDE).contains("╭ Cluster"), "esc closes the diagram, not the lab");
}

#[test]
fn messages_in_flight_are_selected_delivered_and_dropped_in_the_diagram() {
    let mut app = proposed();
    click(&mut app, WIDE, "in flight to n2");
    assert!(line_with(&screen(&mut app, WIDE), "in flight to n2").contains('▸'));
    press(&mut app, "enter");
    assert!(line_with(&screen(&mut app, WIDE), "Propose(1.n1, X)  ").contains("in flight to"));
    assert!(screen(&mut app, WIDE).contains("n2 accepts X (1 of 3)"));
    click(&mut app, WIDE, "in flight to n3");
    press(&mut app, "d");
    assert!(line_with(&screen(&mut app, WIDE), "dropped on its way to n3").contains("─╳"));
}

#[test]
fn an_earlier_row_shows_its_causes_and_can_be_explained_and_visited() {
    let mut app = proposed();
    press(&mut app, "↑");
    let seen = screen(&mut app, WIDE);
    assert!(seen.contains("Step 6, Promise(1.n1): n1 proposes X"), "{seen}");
    assert!(line_with(&seen, "n2 promises").contains('∵') && !line_with(&seen, "n3 promises").contains('∵'));
    press(&mut app, "d");
    assert_eq!(lab(&app).run.facts().step, 6, "no message is selected");
    press(&mut app, "↑*3 w");
    assert_eq!(lab(&app).explanation.explained().moment, Some(3));
    let seen = screen(&mut app, WIDE);
    assert!(line_with(&seen, "client request X").contains('∵') && seen.contains('∴'), "{seen}");
    press(&mut app, "esc enter");
    assert_eq!(lab(&app).run.facts().step, 3);
    let seen = screen(&mut app, WIDE);
    assert!(!seen.contains("n3 promises") && seen.contains("in flight to n3"), "{seen}");
    press(&mut app, "↑ ↓ enter");
    assert_matches!(lab(&app).run.session().history().last_step().unwrap().event, Event::Deliver(_));
    assert_eq!(lab(&app).run.facts().step, 4);
}

#[test]
fn with_less_room_the_lanes_narrow_and_then_the_results_and_the_table_go() {
    let lines = |nodes| [format!("cluster raft nodes={nodes}"), "fire n1 election".into(), "step 2".into()];
    let cluster = |nodes| open("raft", &lines(nodes).each_ref().map(String::as_str), Language::En);
    for (size, pitch) in [((160, 45), 13), ((120, 36), 9)] {
        let names = format!("{:pitch$}{:pitch$}n3", "n1", "n2");
        let seen = screen(&mut cluster(5), size);
        assert!(seen.contains(&names), "{seen}");
    }
    let seen = screen(&mut cluster(5), NARROW);
    assert!(seen.contains("n1 n2 n3 n4 n5") && seen.contains("result") && seen.contains("role"), "{seen}");
    let mut app = cluster(9);
    press(&mut app, "↑");
    let seen = screen(&mut app, NARROW);
    assert!(seen.contains("n9") && !seen.contains("result") && !seen.contains("role"), "{seen}");
    assert!(line_with(&seen, "Step 3, RequestVote t1").contains("votes for n1"), "{seen}");
}

#[test]
fn a_long_run_scrolls_to_its_first_row() {
    let mut app = open("raft", &["fire n1 election", "settle", "request n1 x=1", "run 5000ms"], Language::En);
    let seen = screen(&mut app, NARROW);
    assert!(seen.contains("nothing changes") && !seen.contains("election timer"), "{seen}");
    press(&mut app, "↑*30");
    assert!(line_with(&screen(&mut app, NARROW), "  election timer").contains('▸'));
}

/// The diagram keeps rows between frames. It must look as if it were computed again.
#[test]
fn after_any_keys_the_diagram_equals_that_of_a_new_lab() {
    let commands =
        ["step 5", "step 9", "back 3", "back 7", "forward 2", "crash n2", "restart n2", "hold n1>n2"];
    let more =
        ["release n1>n2", "duplicate n1>n3", "cut n1 | n2,n3", "heal", "switch main", "goto 4", "reset"];
    let mut random = Rng(65);
    for (index, entry) in PROTOCOLS.iter().enumerate().thin(3) {
        let (name, language) = (entry.profile.name, [Language::En, Language::Zh][index % 2]);
        let request = format!("request n1 {}", (entry.profile.default_command)(1));
        let choices = [&commands[..], &more, &[request.as_str(); 3]].concat();
        let mut app = open(name, &[&request], language);
        for _ in 0..by_tier(6, 150) {
            let line = random.pick(&choices).unwrap();
            app.screens.lab_mut().unwrap().run_text(line.into(), language.catalog());
            let size = (40 + random.below(120) as u16, 12 + random.below(34) as u16);
            let kept = screen(&mut app, size);
            app.screens.lab_mut().unwrap().sequence = Default::default();
            app.screens.lab_mut().unwrap().refresh();
            assert_eq!(kept, screen(&mut app, size), "{name} after {line}");
        }
    }
}

#[test]
fn the_diagram_has_an_ascii_form() {
    let lines =
        ["fire n1 election", "hold n1>n2", "settle", "run 300ms", "crash n3", "cut n1 | n2,n3", "restart n3"];
    let mut app = open("raft", &lines, Language::En);
    app.theme = Theme::new(ThemeName::Dark, ColorDepth::None, true);
    press(&mut app, "↑");
    let seen = screen(&mut app, (160, 45));
    assert!(seen.is_ascii() && seen.contains("->|") && seen.contains("nothing changes"), "{seen}");
}

#[test]
fn save_writes_the_diagram_to_an_svg_file() {
    let (folder, mut app) = (tempfile::tempdir().unwrap(), proposed());
    let file = folder.path().join("run.svg");
    app.screens.lab_mut().unwrap().run_text(format!("save {}", file.display()), Language::En.catalog());
    let svg = std::fs::read_to_string(file).unwrap();
    assert!(svg.starts_with("<svg xmlns=") && svg.contains(">n1 proposes X<"), "{svg}");
}
