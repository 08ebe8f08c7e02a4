//! Looking around costs no work: the run to resume stays, and so do the moves of an exercise.

use super::contexts::{after, play};
use crate::common::tier::Thin;
use crate::screen::course::lost_task::{moves, page};
use crate::screen::harness::{new_state, render, rows};
use std::time::Duration;
use synod::i18n::Language;
use synod::storage::journal;
use synod::storage::settings::Settings;
use synod::tui::action::UiCommand;
use synod::tui::app::{State, address, update};
use synod::tui::home::{HomeItem, navigation};
use synod::tui::lab::demo::featured;

/// The keys of the user's own run, which is the only one of Paxos with a crash in its second step.
const OWN_RUN: &str = "↓ enter → 2 k";

/// A program that keeps its runs in a folder.
struct Program {
    state: State,
    folder: tempfile::TempDir,
    own_run: String,
}

impl Program {
    fn with_own_run() -> Program {
        let folder = tempfile::tempdir().unwrap();
        let settings = Settings::read(Some(folder.path().into()));
        let mut state = State { reduced_motion: true, ..new_state(Language::En, settings) };
        navigation::show_home(&mut state);
        play(&mut state, OWN_RUN);

        let own_run = state.screens.lab().unwrap().run.session().script();
        Program { state, folder, own_run }
    }

    /// Plays a story up to its next stop.
    fn watch(&mut self) {
        while self.state.screens.lab().unwrap().playback.playing {
            update::tick(&mut self.state, Duration::from_secs(1));
        }
    }

    /// The script of the run that *Resume your run* opens.
    fn resumed(&mut self) -> String {
        update::perform(&mut self.state, UiCommand::Home);
        self.state.home.select(|item| matches!(item, HomeItem::PreviousLab));
        play(&mut self.state, "enter");
        self.state.screens.lab().unwrap().run.session().script()
    }

    /// Ends the program, and returns the script of the run that `lab --last` opens.
    fn last(self) -> String {
        drop(self.state);
        journal::reopen_last(&Settings::read(Some(self.folder.path().into()))).unwrap().session.script()
    }

    #[track_caller]
    fn assert_keeps_own_run(mut self, context: &str) {
        let own_run = self.own_run.clone();
        assert_eq!(self.resumed(), own_run, "{context}");
        assert_eq!(self.last(), own_run, "{context}");
    }
}

#[test]
fn opening_a_lab_keeps_the_run_to_resume() {
    for keys in
        ["↓ ↓ enter", "↓*3 enter q", "↓*3 enter tab q", "↓*3 enter q a ↓ i", "/ `split vote raft` enter"]
    {
        let mut program = Program::with_own_run();
        play(&mut program.state, &format!("esc home {keys}"));
        assert!(program.state.screens.lab().is_some(), "{keys}");
        program.assert_keeps_own_run(keys);
    }
}

#[track_caller]
fn assert_shows(state: &mut State, text: &str) {
    let screen = rows(&render(state)).join("\n");
    assert!(screen.contains(text), "{screen}");
}

/// The keys that begin a new run in the lab.
const NEW_RUNS: [&str; 8] = [
    "N ↓ enter ↓ enter",
    "N ↓ ↓ enter enter",
    "N end enter enter",
    "N [Start over]",
    "N v",
    "N 7",
    "N 7 N ↓ enter ↓ enter",
    "`:cluster raft nodes=7` enter",
];

#[test]
fn another_size_replaces_the_last_run_only_with_its_first_step() {
    assert_replace_with_first_step(&NEW_RUNS[..1]);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn any_new_run_replaces_the_last_one_only_with_its_first_step() {
    assert_replace_with_first_step(&NEW_RUNS);
}

fn assert_replace_with_first_step(new_runs: &[&str]) {
    for keys in new_runs {
        let mut program = Program::with_own_run();
        play(&mut program.state, &format!("esc home ↓ ↓ enter {keys}"));
        assert!(program.state.screens.overlay().is_none(), "{keys}");
        program.assert_keeps_own_run(keys);

        let mut program = Program::with_own_run();
        play(&mut program.state, keys);
        assert_eq!(program.own_run.clone(), program.last(), "{keys} in the same lab");

        let mut program = Program::with_own_run();
        play(&mut program.state, &format!("{keys} →"));
        let run = program.state.screens.lab().unwrap().run.session().script();
        assert_eq!(program.last(), run, "{keys} with a step");
    }
}

#[test]
fn a_win_in_the_lab_is_stored_when_it_is_shown() {
    let mut program = Program::with_own_run();
    play(&mut program.state, "@paxos-crash/two-names tab `:deliver n1>n2 propose` enter");
    let progress_file = program.folder.path().join("progress.toml");
    let is_stored = || std::fs::read_to_string(&progress_file).unwrap().contains("exercise-two-names");
    assert!(!is_stored());

    play(&mut program.state, "`:deliver n3>n2 propose` enter");
    assert_shows(&mut program.state, "Solved!");
    assert!(is_stored());
}

fn watch_story(protocol_key: &str, index: usize) {
    let mut program = Program::with_own_run();
    play(&mut program.state, &format!("esc home ↓*3 enter {protocol_key} ↓*{index} g"));
    for _ in 0..3 {
        program.watch();
        play(&mut program.state, "← g");
    }
    program.watch();
    play(&mut program.state, "u");
    program.assert_keeps_own_run(&format!("{protocol_key} {index}"));
}

#[test]
fn watching_a_story_keeps_the_run_to_resume() {
    watch_story("tab", 0);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn watching_any_featured_story_keeps_the_run_to_resume() {
    for (protocol, key) in [("raft", ""), ("paxos", "tab")] {
        let profile = synod::catalog::protocol(protocol).unwrap().profile;
        (0..featured::of(profile).count()).for_each(|index| watch_story(key, index));
    }
}

#[test]
fn a_story_over_the_own_run_does_not_become_the_last_run() {
    let mut program = Program::with_own_run();
    play(&mut program.state, "b g");
    program.watch();
    let own_run = program.own_run.clone();
    assert_eq!(program.last(), own_run);
}

#[test]
fn any_other_step_replaces_the_run_to_resume() {
    for keys in [
        "↓ ↓ enter →",
        "↓*3 enter q k",
        "↓*3 enter t →",
        "↓*3 enter g p k",
        "↓*3 enter q N [given logs] `1 2` enter",
        "/ `split vote raft` enter →",
    ]
    .thin(3)
    {
        let mut program = Program::with_own_run();
        play(&mut program.state, &format!("esc home {keys}"));
        let run = program.state.screens.lab().unwrap().run.session().script();

        assert_eq!(program.resumed(), run, "{keys}");
        assert_eq!(program.last(), run, "{keys}");
    }
}

#[test]
fn a_look_at_the_bugs_of_the_other_protocol_keeps_the_run() {
    let mut state = after("↓*3 enter q k", Language::En);
    let run = state.screens.lab().unwrap().run.session().script();
    play(&mut state, "b tab esc end enter");
    assert_eq!(state.screens.lab().unwrap().run.session().script(), run);
}

fn exercise_run(state: &State) -> String {
    page(state).runner.learner_run().unwrap().run.path_commands().join("\n")
}

#[test]
fn an_exercise_keeps_its_moves_until_it_starts_over() {
    let mut state = after("@golf-two-leaders t → space", Language::En);
    let (run, count) = (exercise_run(&state), moves(&state));
    play(&mut state, "esc enter");
    assert_eq!((exercise_run(&state), moves(&state)), (run.clone(), count));

    // Another lesson does not displace them, and `u` still takes back whole keys.
    play(&mut state, "@one-server");
    play(&mut state, "@golf-two-leaders");
    assert_eq!(exercise_run(&state), run);
    play(&mut state, "u u");
    assert_eq!(moves(&state), 1);

    play(&mut state, "R esc enter");
    assert_eq!(moves(&state), 0);
}

#[test]
fn moves_in_the_lab_of_an_exercise_are_kept_too() {
    let mut state = after("@golf-two-leaders t tab space", Language::En);
    address::open(&mut state, "");
    play(&mut state, "@golf-two-leaders");
    assert_eq!(moves(&state), 2);
}
