//! Saving the lab's run, and opening it again.

use crate::common::random::Rng;
use crate::common::tier::by_tier;
use crate::screen::app::touch::{open, panel, tap, text};
use crate::screen::driver::press;
use crate::screen::harness::{App, WIDE, home_lab, lab, new_state, pass_quarters, screen_prose};
use synod::catalog::PROTOCOLS;
use synod::i18n::Language;
use synod::session::Session;
use synod::storage::settings::Settings;
use synod::tui::action::{LabCommand, UiCommand};
use synod::tui::app::{address, update};
use synod::tui::lab::keys::LabAction;

/// A screen on which a notice with the path of a temporary file is not wrapped.
const ROOM_FOR_PATHS: (u16, u16) = (300, 24);

/// The words on the screen. Whether a path is quoted for the shell depends on the name of the temporary folder.
fn without_quotes(app: &mut App) -> String {
    screen_prose(app, ROOM_FOR_PATHS).replace(['"', '\''], "")
}

/// Saves the run, opens the file, and compares the two.
fn assert_replays(app: &mut App, typed: &str) {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("run.synod").display().to_string();
    update::perform(app, UiCommand::LabCommand(LabCommand::RunText(format!("save! {file}"))));
    assert!(without_quotes(app).contains(&format!("in the shell with `synod lab {file}`")), "{typed}");
    app.size = WIDE;

    let script = std::fs::read_to_string(file).unwrap();
    let (opened, stop) = Session::from_script(&script).unwrap();
    assert!(stop.is_none(), "{typed:?}: {}\n{script}", stop.unwrap());
    let session = lab(app).run.session();
    assert_eq!(opened.cluster().fingerprint(), session.cluster().fingerprint(), "{typed:?}\n{script}");
    assert_eq!(opened.history().cursor(), session.history().cursor(), "{typed:?}\n{script}");
    assert_eq!(opened.history().branch().name, session.history().branch().name, "{typed:?}\n{script}");
    assert_eq!(opened.script(), script, "{typed:?}");
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn every_run_that_is_saved_after_random_keys_replays() {
    const KEYS: [&str; 32] = [
        "→",
        "→",
        "→*3",
        "→ →",
        "space",
        "space space",
        "←",
        "←*3",
        "n",
        "k",
        "k k",
        "r",
        "c enter",
        "c tab enter",
        "t",
        "1",
        "2",
        "4",
        "d",
        "↓ enter",
        "x 1",
        "x 2",
        "x 3",
        "x x",
        "x h",
        "b 1",
        "N [Start over]",
        "N [number of nodes] [3 nodes]",
        "N [Log repair]",
        "`:switch main` enter",
        "`:switch run-1` enter",
        "`:branch mine` enter",
    ];
    const ACTIONS: [LabAction; 10] = [
        LabAction::AddNode,
        LabAction::AddNode,
        LabAction::Promote,
        LabAction::Remove,
        LabAction::Hold,
        LabAction::Duplicate,
        LabAction::Compact,
        LabAction::Transfer,
        LabAction::FirstStep,
        LabAction::Play,
    ];

    let mut app = home_lab("raft", "x [in the minority]");
    app.perform("add");
    assert_replays(&mut app, "a partition, and then a new node");

    for keys in [
        "→ N [number of nodes] [3 nodes] `:switch run-1` enter N [Start over] → `:switch run-1` enter",
        "→ N [number of nodes] [3 nodes] `:switch run-1` enter N [Start over] → `:switch run-2` enter",
    ] {
        assert_replays(&mut home_lab("raft", keys), keys);
    }

    let mut random = Rng(11);
    // Every other run is Raft, which has the most actions.
    let protocols = PROTOCOLS.iter().flat_map(|entry| [entry.profile.name, "raft"]);
    for protocol in protocols.cycle().take(by_tier(12, 600)) {
        let mut app = home_lab(protocol, "");
        let mut typed = format!("{protocol}:");
        for _ in 0..by_tier(12, 40) {
            if random.below(4) == 0 {
                let action = random.one_of(&ACTIONS);
                typed += &format!(" <{}>", action.name());
                if let Ok(command) = action.row().command(lab(&app)) {
                    update::perform(&mut app, command);
                }
            } else {
                let keys = random.one_of(&KEYS);
                typed += &format!("|{keys}");
                press(&mut app, keys);
            }
            app.screens.close_overlay();
            pass_quarters(&mut app, 2);
        }
        assert_replays(&mut app, &typed);
    }
}

#[test]
fn a_saved_run_opens_at_the_prompt_and_the_run_that_was_left_is_kept() {
    let folder = tempfile::tempdir().unwrap();
    let path = |name: &str| folder.path().join(name).display().to_string();
    let file = path("my run");

    // The file has two runs. The current one is the first, and has two branches.
    let mut app =
        home_lab("raft", "<elect-leader> k ← c enter N [number of nodes] [3 nodes] → `:switch run-1` enter");
    press(&mut app, &format!("`:save {file}` enter"));
    let saved = lab(&app).run.session().script();
    let state = |app: &App| lab(app).run.session().cluster().fingerprint();

    let mut blank = home_lab("paxos", &format!("`:load {file}` enter"));
    assert_eq!(lab(&blank).run.session().script(), saved);
    press(&mut blank, "B");
    assert_eq!(lab(&blank).run.branch_name(), "main");

    let mut busy = home_lab("paxos", "→ →");
    let left = state(&busy);
    press(&mut busy, &format!("`:open {file}` enter"));
    assert_eq!(state(&busy), state(&app));
    assert!(screen_prose(&mut busy, ROOM_FOR_PATHS).contains("`:switch run-1` returns"));
    assert_replays(&mut busy, "open");
    press(&mut busy, "`:switch run-1` enter");
    assert_eq!(state(&busy), left);

    let mut home = App(new_state(Language::En, Settings::default()));
    press(&mut home, &format!("`:open {file}` enter"));
    assert_eq!(lab(&home).run.session().script(), saved);

    std::fs::write(path("broken"), "cluster raft\ncrash n9\n").unwrap();
    for (file, answer) in [
        (path("missing"), "No such file".into()),
        (path("broken"), format!("`synod play {}` shows why", path("broken"))),
        ("lesson.toml".into(), "`synod learn lesson.toml`".into()),
        (String::new(), "Name the file".into()),
    ] {
        press(&mut app, &format!("`:open {file}` enter"));
        let shown = without_quotes(&mut app);
        assert!(shown.contains(&answer), "{shown}");
        assert_eq!(lab(&app).run.session().script(), saved);
    }
}

#[test]
fn a_run_that_outgrows_its_link_says_so_once() {
    let mut state = open("lab=cluster raft nodes=3 seed=1 format=5\nfire n1 election", Language::En);
    let shown = address::update_shown_address(&mut state, None);
    assert!(shown.starts_with("lab="), "{shown}");
    assert!(state.screens.lab().unwrap().notice.is_none());
    tap(&mut state, &["more", "line"]);
    synod::tui::app::update::touch::set_text(&mut state, "step 800");
    tap(&mut state, &["next"]);
    while state.screens.lab().unwrap().is_command_running() {
        synod::tui::app::update::tick(&mut state, std::time::Duration::from_millis(10));
    }
    assert_eq!(address::update_shown_address(&mut state, Some(&shown)), "lab");
    assert!(text(&panel(&state).notice.unwrap()).contains("too long for a link"));
    tap(&mut state, &["next"]);
    assert_eq!(address::update_shown_address(&mut state, Some("lab")), "lab");
    assert!(panel(&state).notice.is_none());
}
