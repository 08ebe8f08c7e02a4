//! Results only grow, whatever windows, imports and reloads come between them, and no merge gains credit.

use crate::common::program::run;
use crate::screen::course::mission_goals::home_with_progress;
use crate::screen::course::missions::is_solved;
use crate::screen::driver::press_without_frames;
use crate::screen::harness::{App, lab, until_quiet};
use serde_json::{Value, json};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use synod::storage::settings::Settings;
use synod::teaching::lesson::{Lesson, Page};
use synod::teaching::progress::record::Progress;
use synod::tui::app::reload::SavedTabState;
use synod::tui::app::{address, files};
use synod::tui::lab::Notice;
use synod::tui::lesson::update;

mod dividing;

const OWN_LESSON: &str = include_str!("../../../fixtures/every-task.toml");
const OWN_RECORD: &str = "every-task/week-1";

const MID_WRITE: &str = "raft-figure-8/mid-write";
const SURVIVES: &str = "crash n1; settle; timeout n2; settle; request n2 x=1; settle";
const VANISHES: &str = "drop n1>n2,n3; crash n1; timeout n2; settle; request n2 x=1; settle";

const BOTH_SIDES: &str = "raft-commit/both-sides";
const TWO_GOALS: &str = "cut n1 | n2,n3; request n1 x=1";
const LAST_GOALS: &str =
    "settle; timeout n3; settle; request n3 x=2; settle; heal; fire n3 heartbeat; settle";

/// A state folder.
pub struct Profile(tempfile::TempDir);

impl Profile {
    pub fn new() -> Profile {
        Profile(tempfile::tempdir().unwrap())
    }

    fn folder(&self) -> &Path {
        self.0.path()
    }

    fn file(&self) -> PathBuf {
        self.folder().join("progress.toml")
    }

    pub fn window(&self, link: &str) -> App {
        let mut app = home_with_progress(self.folder());
        address::open(&mut app, link);
        app
    }

    fn in_lab(&self, mission: &str) -> App {
        self.window(&format!("{mission}/lab"))
    }

    /// A window at a task of a teacher's lesson.
    fn in_own_lesson(&self, text: &str, task: &str) -> App {
        let mut app = self.window("");
        let lesson = Arc::new(Lesson::parse(text.as_bytes()).unwrap());
        update::open(&mut app, lesson.clone(), lesson.task_index(task)).unwrap();
        app
    }

    /// A new profile in which these commands were typed in a mission.
    fn after(mission: &str, commands: &str) -> Profile {
        let profile = Profile::new();
        type_all(&mut profile.in_lab(mission), commands);
        profile
    }

    /// Imports in a window of its own.
    fn import(&self, other: &Profile) {
        files::open(&mut self.window(""), &[other.file().display().to_string()]);
    }

    pub fn synod(&self, arguments: &[&str]) -> String {
        let done = run(self.folder(), self.folder(), "en", arguments, "");
        assert_eq!(done.code, Some(0), "{done:?}");
        done.out
    }

    pub fn records(&self) -> Value {
        json!(Progress::read_from(Some(self.folder())).0.lessons)
    }

    fn has_won(&self, mission: &str) -> bool {
        let (lesson, task) = mission.split_once('/').unwrap();
        self.records()[lesson][format!("solved-{task}")] == true
    }

    /// The goals with which a mission opens.
    fn goals(&self, mission: &str) -> String {
        ticks(&self.in_lab(mission))
    }
}

fn type_all(app: &mut App, commands: &str) {
    for command in commands.split("; ") {
        let keys = if command == "rewind" { "R".into() } else { format!("`:{command}` enter") };
        press_without_frames(app, &keys);
    }
}

fn ticks(app: &App) -> String {
    let goals = app.screens.lesson().unwrap().runner.conditions_with_status();
    goals.iter().map(|(_, is_reached)| if *is_reached { '✓' } else { '○' }).collect()
}

/// Lets synod play the next move of a mission.
fn accept_hint(app: &mut App) {
    for _ in 0..5 {
        press_without_frames(app, "H");
        until_quiet(app);
        if matches!(lab(app).notice, Some(Notice::HintOffer(_))) {
            return press_without_frames(app, "enter");
        }
    }
    panic!("no hint offers a move");
}

/// Turns the pages that are left of the current task.
fn read_on(app: &mut App) {
    let task = |app: &App| {
        let position = app.screens.lesson()?.runner.position();
        (position.page != Page::End).then_some(position.task)
    };
    let current = task(app);
    for _ in 0..20 {
        if task(app) != current {
            return;
        }
        press_without_frames(app, "space");
    }
    panic!("the task does not end");
}

pub fn reload(closed: &App, profile: &Profile, is_stored: bool) -> App {
    let note = serde_json::to_string(&SavedTabState::of(closed, is_stored)).unwrap();
    let mut opened = profile.window("");
    serde_json::from_str::<SavedTabState>(&note).unwrap().restore(&mut opened);
    opened
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn the_endings_of_two_profiles_win_the_mission_and_a_replay_starts_with_none() {
    for endings in [[SURVIVES, VANISHES], [VANISHES, SURVIVES]] {
        let [here, there] = endings.map(|ending| Profile::after(MID_WRITE, ending));
        here.import(&there);
        there.import(&here);
        for profile in [&here, &there] {
            assert!(profile.has_won(MID_WRITE));
            assert_eq!(profile.goals(MID_WRITE), "✓✓✓");
        }

        read_on(&mut here.window(MID_WRITE));
        let mut replay = here.in_lab(MID_WRITE);
        assert_eq!(ticks(&replay), "○○○");
        type_all(&mut replay, SURVIVES);
        assert_eq!(here.goals(MID_WRITE), "✓✓○");
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn an_ending_outlasts_the_bookmark_of_its_mission() {
    for (ending, goals, other) in [(SURVIVES, "✓✓○", VANISHES), (VANISHES, "○○✓", SURVIVES)] {
        let profile = Profile::after(MID_WRITE, ending);
        let text = std::fs::read_to_string(profile.file()).unwrap();
        std::fs::write(profile.file(), text.replace("mission-mid-write", "lost")).unwrap();

        let mut app = profile.in_lab(MID_WRITE);
        assert_eq!(ticks(&app), goals);
        type_all(&mut app, other);
        assert!(is_solved(&app) && profile.has_won(MID_WRITE));
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn an_import_never_stops_an_open_window_from_saving() {
    for has_read_conclusion in [true, false] {
        let (here, there) =
            (Profile::new(), Profile::after(BOTH_SIDES, &format!("{TWO_GOALS}; {LAST_GOALS}")));
        if has_read_conclusion {
            read_on(&mut there.window(BOTH_SIDES));
        }

        let mut open = here.in_lab(BOTH_SIDES);
        here.import(&there);
        type_all(&mut open, TWO_GOALS);
        assert_eq!(here.goals(BOTH_SIDES), "✓✓○○");
        assert!(here.has_won(BOTH_SIDES));
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_first_goal_by_hand_and_the_others_after_a_played_one_make_no_win() {
    for (mission, first_goal, rest) in [
        (BOTH_SIDES, "cut n1 | n2,n3", format!("request n1 x=1; {LAST_GOALS}")),
        (MID_WRITE, "crash n1", format!("{}; rewind; {VANISHES}", &SURVIVES["crash n1; ".len()..])),
    ] {
        let (by_hand, played) = (Profile::after(mission, first_goal), Profile::new());
        let mut app = played.in_lab(mission);
        accept_hint(&mut app);
        type_all(&mut app, &rest);
        assert!(is_solved(&app), "{mission}");

        by_hand.import(&played);
        played.import(&by_hand);
        for profile in [by_hand, played] {
            let mut app = profile.window(mission);
            if is_solved(&app) {
                read_on(&mut app);
            }
            assert!(!profile.has_won(mission), "{mission}");
        }
    }
}

#[test]
fn the_goals_of_a_mission_that_is_not_chained_do_not_add_up() {
    let unchained = OWN_LESSON.replace("chained = true", "");
    let (by_hand, played) = (Profile::new(), Profile::new());
    press_without_frames(&mut by_hand.in_own_lesson(&unchained, "rolling"), "tab 2 k");

    let mut app = played.in_own_lesson(&unchained, "rolling");
    press_without_frames(&mut app, "tab");
    accept_hint(&mut app);
    type_all(&mut app, "rewind; crash n3");
    assert!(is_solved(&app));

    by_hand.import(&played);
    assert!(by_hand.records()[OWN_RECORD]["solved-rolling"].is_null());
}

#[test]
fn a_later_right_answer_only_corrects_the_stored_one() {
    let profile = Profile::new();
    let [mut first, mut second] = [(); 2].map(|()| profile.in_own_lesson(OWN_LESSON, "majority"));
    press_without_frames(&mut first, "1 space");
    press_without_frames(&mut second, "2 space");
    press_without_frames(&mut profile.in_own_lesson(OWN_LESSON, "majority"), "2 space");

    let answer = json!({ "option": "no", "right": false, "guess": false, "corrected": true });
    assert_eq!(profile.records()[OWN_RECORD]["answers"]["majority"], answer);
}

#[test]
fn a_tab_whose_answer_was_not_stored_does_not_take_the_place_of_the_first() {
    let (stored, unsaved) = (Profile::new(), Profile::new());
    press_without_frames(&mut stored.in_own_lesson(OWN_LESSON, "majority"), "1 space");
    let mut tab = unsaved.in_own_lesson(OWN_LESSON, "majority");
    press_without_frames(&mut tab, "2 space");

    tab.settings = Settings::read(Some(stored.folder().into()));
    files::reload_progress(&mut tab, true);
    let answer = &stored.records()[OWN_RECORD]["answers"]["majority"];
    assert_eq!(json!([answer["right"], answer["corrected"]]), json!([false, true]));
}

#[test]
fn a_reload_without_room_keeps_the_results_with_the_place() {
    let (in_memory, stored) = (Profile::new(), Profile::new());
    let mut tab = in_memory.window("one-server/good-year");
    press_without_frames(&mut tab, "1 space");
    assert!(in_memory.records()["one-server"]["answers"].is_object());

    reload(&tab, &stored, false);
    assert_eq!(stored.records(), in_memory.records());
}

/// A window at the exercise of the teacher's lesson, after it has saved an answer and a hint.
fn window_with_results(profile: &Profile) -> App {
    let mut app = profile.in_own_lesson(OWN_LESSON, "majority");
    press_without_frames(&mut app, "2");
    read_on(&mut app);
    press_without_frames(&mut app, "H");
    app
}

#[test]
fn a_reset_removes_results_beside_an_open_window() {
    for is_reopened in [false, true] {
        let profile = Profile::new();
        let mut open = window_with_results(&profile);
        if is_reopened {
            open = profile.in_own_lesson(OWN_LESSON, "stop");
        }
        let mut at_home = profile.window("");
        profile.synod(&["progress", "reset"]);

        press_without_frames(&mut open, "H 3 k");
        let record = &profile.records()[OWN_RECORD];
        let results = json!([record["answers"], record["hints"], record["exercise-stop"]]);
        assert_eq!(results, json!([null, { "stop": 1 }, true]));

        profile.synod(&["progress", "reset"]);
        update::open(&mut at_home, open.screens.lesson().unwrap().runner.lesson().clone(), None).unwrap();
        assert_eq!(profile.records()[OWN_RECORD]["task"], "welcome");
    }
}

#[test]
fn a_new_title_takes_the_results_from_an_open_window_too() {
    let (profile, renamed) = (Profile::new(), OWN_LESSON.replace("Week 1", "Majorities"));
    let mut open = window_with_results(&profile);
    profile.in_own_lesson(&renamed, "stop");

    press_without_frames(&mut open, "3 k");
    let earlier = &profile.records()[OWN_RECORD];
    assert_eq!(json!([earlier["answers"], earlier["exercise-stop"]]), json!([null, true]));

    profile.in_own_lesson(&renamed, "stop");
    let records = profile.records();
    let record = &records["every-task/majorities"];
    assert_eq!(json!([record["answers"]["majority"]["right"], record["exercise-stop"]]), json!([true, true]));
    assert!(records[OWN_RECORD].is_null());
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_lesson_is_known_until_it_is_begun_and_the_reports_say_so() {
    let profile = Profile::new();
    let (mut store, _) = Progress::open(Some(profile.folder()));
    store.update_lesson("raft-figure-8", |record| record.known_from_test = true);
    let statuses = || {
        let report = profile.synod(&["progress", "--lessons", "quorum,raft-commit,raft-figure-8", "--json"]);
        let lessons = &serde_json::from_str::<Value>(&report).unwrap()["students"][0]["lessons"];
        json!([0, 1, 2].map(|index| &lessons[index]["status"]))
    };
    assert_eq!(statuses(), json!(["known", "known", "known"]));

    type_all(&mut profile.in_lab(BOTH_SIDES), &format!("{TWO_GOALS}; {LAST_GOALS}"));
    press_without_frames(&mut profile.window("quorum/rooms/alone"), "1 space");
    assert!(profile.has_won(BOTH_SIDES) && profile.records()["quorum"]["answers"].is_object());
    assert_eq!(statuses(), json!(["known", "known", "known"]));
    for arguments in [&["progress"][..], &["progress", "progress.toml"]] {
        assert!(!profile.synod(arguments).contains("in progress"), "{arguments:?}");
    }

    profile.window("raft-figure-8");
    assert_eq!(statuses(), json!(["known", "known", "begun"]));
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn the_address_of_a_lessons_mission_returns_to_the_lesson_after_another_was_opened() {
    let profile = Profile::new();
    let mut first = super::mission_goals::reopen(profile.folder(), "raft-commit", "both-sides");
    type_all(&mut first, TWO_GOALS);
    press_without_frames(&mut profile.window("quorum"), "space");

    let mut reopened = profile.window(&address::current_address(&first));
    type_all(&mut reopened, LAST_GOALS);
    press_without_frames(&mut reopened, "esc");
    read_on(&mut reopened);
    assert!(!profile.window("raft-commit").screens.lesson().unwrap().awaits_mission());
}

#[test]
fn other_json_is_not_imported() {
    let profile = Profile::new();
    for text in [r#"{"name":"x","version":"1.0.0"}"#, "{}", r#"{"course":{"lessons":{}}}"#] {
        std::fs::write(profile.folder().join("package.json"), text).unwrap();
        for language in ["en", "zh"] {
            let import = ["progress", "import", "package.json"];
            let done = run(profile.folder(), profile.folder(), language, &import, "");
            assert!(done.code == Some(2) && done.err.contains("package.json"), "{done:?}");
        }

        let mut app = profile.window("");
        files::open(&mut app, &[profile.folder().join("package.json").display().to_string()]);
        assert_ne!(app.notice.as_ref().unwrap().key, "browser.taken-in", "{text}");
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_reload_takes_no_played_move_from_another_tab() {
    let profile = Profile::after(MID_WRITE, SURVIVES);
    let [mut helped, mut alone] = [(); 2].map(|()| profile.in_lab(MID_WRITE));
    type_all(&mut helped, "rewind");
    while !is_solved(&helped) {
        accept_hint(&mut helped);
    }
    assert!(!profile.has_won(MID_WRITE));

    type_all(&mut alone, "rewind");
    type_all(&mut reload(&alone, &profile, true), VANISHES);
    assert!(profile.has_won(MID_WRITE));
}
