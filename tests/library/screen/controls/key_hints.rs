//! On every scene, each key that is shown is pressed, and must do what its label says.

use crate::common::tier::{by_tier, sample};
use crate::screen::driver::press;
use crate::screen::harness::{App, app, lab, new_state, screen, session, until_quiet, wait_for_failing_run};
use crossterm::event::{KeyCode, KeyEvent, KeyModifiers};
use strum::VariantArray;
use synod::i18n::Language;
use synod::model::Event;
use synod::storage::settings::Settings;
use synod::teaching::lesson::lesson;
use synod::tui::action::{MenuKind, UiCommand};
use synod::tui::app::bindings::{binding, help_keys};
use synod::tui::app::{LoopRequest, State};
use synod::tui::home::navigation;
use synod::tui::lab::Lab;
use synod::tui::lab::keys::{self, KeySet, help_lines};
use synod::tui::lab::overlay::Overlay;
use synod::tui::lab::panes::Pane;

/// The state of the lab that is compared before and after a key.
struct Observed {
    cursor: usize,
    moments: usize,
    focus: Pane,
    told: Option<usize>,
    down: usize,
    branches: usize,
    sequence: bool,
}

impl Observed {
    fn of(lab: &Lab) -> Observed {
        let history = lab.run.session().history();
        Observed {
            cursor: history.cursor(),
            moments: history.len(),
            focus: lab.panes.focus(),
            told: lab.explanation.explained().moment,
            down: lab.run.facts().down().len(),
            branches: history.branches().len(),
            sequence: lab.panes.has_sequence,
        }
    }
}

/// Whether the last event is of this kind.
fn last(app: &App, is: fn(&Event) -> bool) -> bool {
    lab(app).run.session().history().last_step().is_some_and(|step| is(&step.event))
}

fn asks(app: &App, ask: MenuKind) -> bool {
    matches!(app.screens.overlay(), Some(Overlay::Menu(menu)) if menu.kind == ask)
}

fn types(app: &App, before: &str) -> bool {
    matches!(app.screens.overlay(), Some(Overlay::Prompt(prompt)) if prompt.prefix.starts_with(before))
}

/// Whether the lab did what this action's label says.
fn did(name: &str, before: &Observed, app: &App) -> bool {
    let now = Observed::of(lab(app));
    match name {
        "enter" => last(app, |event| matches!(event, Event::Deliver(_))) && now.cursor != before.cursor,
        "step" | "change" => now.cursor > before.cursor,
        "phase" => now.cursor > before.cursor || lab(app).notice.is_some(),
        "back" | "phase-back" => now.cursor < before.cursor,
        "undo" | "other-branch" => now.cursor != before.cursor && now.moments == before.moments,
        "go-there" => now.cursor != before.cursor && now.moments == before.moments,
        "walk" => now.told != before.told && now.cursor == before.cursor,
        "play-found" => now.branches == before.branches + 1,
        "time-out" => {
            last(app, |event| matches!(event, Event::Timeout(..))) || asks(app, MenuKind::LeaderToName)
        }
        "crash" => now.down == before.down + 1,
        "restart" => now.down + 1 == before.down,
        "drop-sent" => last(app, |event| matches!(event, Event::Drop(_))) && now.down == before.down,
        "watch" => lab(app).playback.playing && lab(app).run.session().history().has_future(),
        "drop" => last(app, |event| matches!(event, Event::Drop(_))),
        "request" => types(app, "request n"),
        "search" => types(app, "/"),
        "line" => types(app, ":"),
        "why" => {
            asks(app, MenuKind::Why) || lab(app).selected_step().is_some() && now.focus == Pane::Explanation
        }
        "view" => asks(app, MenuKind::View),
        "algorithm" => (now.focus == Pane::Algorithm) != (before.focus == Pane::Algorithm),
        "break" if before.focus == Pane::Algorithm => {
            !lab(app).algorithm.listing(&lab(app).run).bugs_of_selected_line().is_empty()
        }
        "break" => asks(app, MenuKind::FeaturedBugs),
        "change-line" => {
            asks(app, MenuKind::LineBugs) || last(app, |event| matches!(event, Event::FixBug(_)))
        }
        "find-bug" => asks(app, MenuKind::FindBug),
        "palette" => asks(app, MenuKind::Palette),
        "links" => asks(app, MenuKind::Network),
        "new-run" => asks(app, MenuKind::NewRun),
        "faster" => lab(app).playback.speed_level == 1,
        "slower" => lab(app).playback.speed_level == -1,
        "next-pane" | "next-page" => now.focus != before.focus,
        "sequence" => now.moments == before.moments && now.sequence != before.sequence,
        "inspect" => lab(app).panes.has_inspector && now.moments == before.moments,
        "play" => lab(app).playback.playing,
        // These select something, which is impossible at the end of a list.
        "node" | "up" | "down" => now.moments == before.moments && app.screens.overlay().is_none(),
        other => panic!("nobody knows what {other} is"),
    }
}

/// Created again for each key.
type Scene = (&'static str, fn() -> App);

const ASKED: &[&str] =
    &["fire n1 election", "deliver n1>n2 vote", "deliver n2>n1 vote-reply", "request n1 x"];

fn raft(keys: &str) -> App {
    let mut app = app(session("raft", &[], ASKED), Language::En);
    press(&mut app, keys);
    app
}

const SCENES: [Scene; 15] = [
    ("a fresh lab", || app(session("raft", &[], &[]), Language::En)),
    ("an election", || raft("")),
    ("a node is down", || raft("2 k")),
    ("the leader is down", || raft("1 k")),
    ("a bug fails", || {
        let mut app = raft("b `/vote-for-all` enter");
        wait_for_failing_run(&mut app, "Unsafe: another run");
        app
    }),
    ("the past", || raft("← ←")),
    ("a branch", || raft("← 2 k")),
    ("why", || raft("tab")),
    ("a way of why", || raft("tab ↓")),
    ("the whole run", || raft("s ↑ ↑")),
    ("the algorithm", || raft("a b")),
    ("another run beside", || raft("v [Compare runs] enter")),
    ("the servers", || raft("tab tab")),
    ("what can still happen", || {
        let mut app = raft("f [possible outcomes]");
        until_quiet(&mut app);
        app
    }),
    ("something is found", || {
        let mut app = app(session("raft", &[], &[]), Language::En);
        press(&mut app, "`/leaders|length > 0` enter");
        until_quiet(&mut app);
        app
    }),
];

#[test]
fn each_key_of_the_lab_does_what_its_label_says() {
    let mut pressed = std::collections::BTreeSet::new();
    for (scene, at) in sample(SCENES, 15) {
        let app = at();
        for (key, label) in help_keys(&app) {
            let Some((_, UiCommand::LabCommand(_))) = binding(&app, key) else { continue };
            let (action, _) = keys::resolve(lab(&app), key).unwrap();
            let name = action.name();
            let (mut app, before) = (at(), Observed::of(lab(&app)));
            let _ = app.key(key);
            assert!(did(name, &before, &app), "{scene}: {label} is called {name}, and does something else");
            pressed.insert(name);
        }
    }
    assert!(pressed.len() >= by_tier(8, 22), "{pressed:?}");
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn every_key_that_the_help_lists_does_something() {
    for line in help_lines() {
        let key = keys::key_by_label(line.key_label).0;
        let mut scenes = SCENES.iter().skip(1).map(|(_, scene)| scene());
        let mut app = scenes.find(|app| binding(app, key).is_some()).expect(line.key_label);
        // The node that `1` selects must not be selected already.
        if line.key_label == keys::DIGITS_LABEL {
            press(&mut app, "2");
        }

        let before = screen(&mut app, (120, 36));
        let flow = app.key(key);
        assert!(flow == LoopRequest::Quit || screen(&mut app, (120, 36)) != before, "{}", line.key_label);
    }
}

#[test]
fn the_help_lists_every_key_once() {
    for &mode in KeySet::VARIANTS {
        for key in mode.rows().filter_map(|row| row.key_label()) {
            let covers = |label: &&str| {
                *label == key
                    || ["↑↓", "+ -"].contains(label) && label.contains(key)
                    || (*label, key) == ("f ctrl-p", "f")
            };
            assert_eq!(mode.help_lines().map(|line| line.key_label).filter(covers).count(), 1, "{key}");
        }
    }
}

#[test]
fn lessons_name_the_keys_of_the_table() {
    for (name, label) in synod::teaching::lesson::markup::ACTION_KEYS {
        // In a lesson, `tab` opens the lab first.
        let label = label.strip_prefix("tab ").unwrap_or(label);
        let row = keys::ACTION_ROWS.iter().find(|row| row.action.name() == name);
        assert!(row.is_none_or(|row| row.key_label() == Some(label)), "{name}");
    }
}

#[test]
fn shift_makes_no_difference_to_the_phase_key() {
    let mut shifted = raft("");
    let _ = shifted.key(KeyEvent::new(KeyCode::Right, KeyModifiers::SHIFT));
    assert_eq!(lab(&shifted).run.session().script(), lab(&raft("→")).run.session().script());
}

#[test]
fn a_key_that_does_nothing_says_why() {
    for (scene, at) in sample(SCENES, 15) {
        let app = at();
        for (key, label) in help_keys(&app) {
            if binding(&app, key).is_none() {
                let mut app = at();
                let _ = app.key(key);
                let known = keys::resolve(lab(&app), key).is_some();
                assert!(!known || lab(&app).notice.is_some(), "{scene}: {label} says nothing");
            }
        }
    }
}

#[test]
fn esc_closes_the_innermost_thing_and_the_run_is_found_again() {
    let mut app = raft("tab s");
    press(&mut app, "`:show logs` enter");
    let moments = lab(&app).run.session().history().len();
    let mut pressed = 0;
    while app.screens.lab().is_some() {
        press(&mut app, "esc");
        pressed += 1;
    }
    assert!((3..8).contains(&pressed), "{pressed}");
    press(&mut app, "enter");
    assert_eq!(lab(&app).run.session().history().len(), moments, "home goes on with the lab as it was left");
}

/// A lesson at a task.
fn learn(id: &str, task: usize) -> App {
    let mut state = State { reduced_motion: true, ..new_state(Language::En, Settings::default()) };
    navigation::show_home(&mut state);
    synod::tui::lesson::update::open(&mut state, lesson(id).unwrap(), Some(task)).unwrap();
    App(State { notice: None, ..state })
}

/// Whether the lesson did what the key means.
fn told(meaning: &UiCommand, before: &App, now: &App) -> bool {
    let events = |app: &App| {
        app.screens.lesson().and_then(|story| Some(story.runner.learner_run()?.attempt.event_count()))
    };
    let position = |app: &App| app.screens.lesson().map(|story| (story.runner.position().task, story.page()));
    match meaning {
        UiCommand::Continue | UiCommand::SkipPage | UiCommand::Back => {
            position(now) != position(before) || now.notice.is_some()
        }
        UiCommand::Deliver | UiCommand::ApplyVerb(_) => events(now) > events(before) || now.notice.is_some(),
        UiCommand::DeliverPhase => events(now) > events(before),
        UiCommand::UndoLastKey | UiCommand::UndoLastMove => events(now) < events(before),
        UiCommand::SelectIndex(option) => {
            now.screens.lesson().unwrap().runner.chosen_option() == Some(*option)
        }
        UiCommand::SelectNode(node) => now.screens.lesson().unwrap().selected_node == *node,
        UiCommand::Why | UiCommand::ToggleInspector | UiCommand::ToggleMessageFields => {
            now.screens.lesson().unwrap().why_explanation.is_some() || now.notice.is_some()
        }
        UiCommand::AutoplayLesson => now.screens.lesson().unwrap().time_to_next_page.is_some(),
        UiCommand::OpenLab => now.screens.lab().is_some(),
        UiCommand::OpenTradeoff => {
            matches!(now.screens.top(), synod::tui::app::screens::Screen::Tradeoffs(_))
        }
        UiCommand::Help => now.screens.help_page().is_some(),
        UiCommand::NextLanguage | UiCommand::ToggleDetail => now.language != before.language,
        UiCommand::ToggleMouse => now.is_mouse_on != before.is_mouse_on,
        UiCommand::NextTheme => now.theme.name != before.theme.name,
        UiCommand::Close => now.screens.lesson().is_none(),
        UiCommand::Quit | UiCommand::MoveSelection { .. } | UiCommand::Hint => true,
        other => panic!("{other:?} is not known here"),
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn each_key_of_a_lesson_does_what_its_label_says() {
    for (id, task) in sample([("kill-a-leader", 2), ("kill-a-leader", 5), ("quorum", 1)], 3) {
        let before = learn(id, task);
        for (key, label) in help_keys(&before) {
            let Some((_, meant)) = binding(&before, key) else { continue };
            let mut now = learn(id, task);
            let _ = now.key(key);
            assert!(told(&meant, &before, &now), "{id} {task}: {label} means {meant:?}");
        }
    }
}

#[test]
fn the_next_change_skips_heartbeats() {
    let lines = ["run until leaders|length == 1", "settle", "request n1 x", "run 100ms"];
    let mut app = app(session("raft", &[], &lines), Language::En);
    let leader = lab(&app).run.facts().newest_leader().unwrap().id;
    press(&mut app, &format!("{} k", leader.index() + 1));
    let mut keys = 0;
    while lab(&app).run.facts().leaders().count() == 0 {
        press(&mut app, "n");
        keys += 1;
    }
    assert!(keys <= 6, "{keys} keys until another server leads");
}

#[test]
fn the_next_change_skips_votes() {
    let mut app = app(session("raft", &[], &["fire n1 election"]), Language::En);
    press(&mut app, "n");
    assert_eq!((lab(&app).run.facts().leaders().count(), lab(&app).run.facts().step > 2), (1, true));
}

#[test]
fn the_next_change_walks_the_known_future_and_says_when_nothing_is_left_to_change() {
    let lines = ["run until leaders|length == 1", "settle", "run 100ms"];
    let mut app = app(session("raft", &[], &lines), Language::En);
    let branches = lab(&app).run.session().history().branches().len();
    press(&mut app, "n");
    assert!(lab(&app).run.facts().messages.is_empty() && lab(&app).notice.is_some());
    press(&mut app, "←*3 n");
    assert_eq!(lab(&app).run.session().history().branches().len(), branches, "nobody has changed the past");
}
