//! The web page shows and shares what the user sees: in a link, after a reload, and after Back.

use super::browser::home;
use crate::common::random::Rng;
use crate::common::tier::{Thin, by_tier, sample};
use crate::screen::driver::press_without_frames;
use crate::screen::harness::{App, WIDE, lab, pass_quarters, screen};
use crate::screen::keys::contexts::play;
use synod::i18n::Language;
use synod::session::Session;
use synod::tui::app::reload::SavedTabState;
use synod::tui::app::{address, lab_host};
use synod::tui::lab::demo::featured;
use tempfile::{TempDir, tempdir};

const PAXOS: &str = "lab=cluster paxos nodes=3 seed=1 format=5";
const RAFT: &str = "lab=cluster raft nodes=3 seed=1 format=5\nfire n1 election";

fn open(folder: &TempDir, address: &str, keys: &str) -> App {
    let mut app = App(home(folder));
    address::open(&mut app, address);
    press_without_frames(&mut app, keys);
    app
}

fn link(app: &App) -> String {
    address::to_share(app).unwrap()
}

fn linked_session(app: &App) -> Session {
    let (session, stop) = Session::from_script(link(app).strip_prefix("lab=").unwrap()).unwrap();
    assert!(stop.is_none(), "{stop:?}");
    session
}

fn note(app: &App) -> String {
    serde_json::to_string(&SavedTabState::of(app, true)).unwrap()
}

fn restore(app: &mut App, note: &str) {
    serde_json::from_str::<SavedTabState>(note).unwrap().restore(app);
}

fn reload(app: App, folder: &TempDir) -> App {
    let (note, language) = (note(&app), app.language);
    drop(app);
    let mut reloaded = App(home(folder));
    reloaded.language = language;
    restore(&mut reloaded, &note);
    reloaded
}

/// Goes Back to the home screen, and resumes the run.
fn back_and_resume(app: &mut App) {
    address::open(app, "");
    lab_host::resume(app);
}

/// Lets a demo play up to its next stop.
fn watch(app: &mut App) {
    while lab(app).playback.playing {
        pass_quarters(app, 4);
    }
}

#[test]
fn a_link_has_no_request_that_was_undone_or_left_on_another_branch() {
    let folder = tempdir().unwrap();
    for keys in ["u", "→ → u u u", "← 2 k", "u 2 k B B"].thin(2) {
        let app = open(&folder, PAXOS, &format!("`:request n1 private` enter {keys}"));
        assert!(!link(&app).contains("private"), "{keys}: {}", link(&app));
        assert!(!address::current_address(&app).contains("private"), "{keys}");
    }

    // After a reload, `u` goes back by phase, and a journal does not tell what has led to its step.
    let mut app = reload(open(&folder, PAXOS, "`:request n1 private` enter"), &folder);
    press_without_frames(&mut app, "u");
    let app = reload(app, &folder);
    assert_eq!(link(&app), format!("{PAXOS}\n"));

    let folder = tempdir().unwrap();
    let shared = link(&open(&folder, PAXOS, "`:request n1 A` enter → u"));
    let mut app = App(home(&folder));
    lab_host::resume(&mut app);
    assert_eq!(link(&app), shared);
}

#[test]
fn undoing_a_long_stretch_gives_the_earlier_link_again() {
    let folder = tempdir().unwrap();
    let mut app = open(&folder, RAFT, "→");
    let short = link(&app);
    press_without_frames(&mut app, "`:step 300` enter");
    while lab(&app).is_command_running() {
        pass_quarters(&mut app, 1);
    }
    assert!(address::to_share(&app).is_err());

    press_without_frames(&mut app, "u");
    assert_eq!(link(&app), short);
}

#[test]
fn a_link_keeps_the_steps_ahead_unless_they_are_taken_back() {
    let folder = tempdir().unwrap();
    for (keys, steps) in [
        ("space*4 `:goto 0` enter", 5),
        ("space*4 `:back 2` enter `:back 1` enter u", 5),
        ("space*4 u u `:goto 0` enter", 3),
        ("space*4 u u space `:goto 0` enter", 4),
        ("space*4 u u space*3 `:goto 0` enter", 6),
    ] {
        let app = open(&folder, RAFT, keys);
        let linked = linked_session(&app);
        assert_eq!(linked.history().len(), steps, "{keys}");
        assert_eq!(linked.facts().step, lab(&app).run.facts().step, "{keys}");
    }
}

#[test]
fn after_any_keys_a_link_opens_the_same_cluster_in_one_branch_which_ends_where_undo_has_led() {
    const KEYS: [&str; 10] =
        ["space", "→", "←", "u", "u", "B", "2 k", "3 t", "c enter", "`:restore n1 1` enter"];
    for seed in 0..by_tier(2, 30) {
        let folder = tempdir().unwrap();
        let (mut app, mut random) = (open(&folder, RAFT, ""), Rng(seed));
        let mut pressed = Vec::new();
        for _ in 0..25 {
            let (keys, left) = (random.one_of(&KEYS), lab(&app).run.session().history().cursor());
            press_without_frames(&mut app, keys);
            app.screens.close_overlay();
            pressed.push(keys);

            let (session, linked) = (lab(&app).run.session(), linked_session(&app));
            assert_eq!(linked.cluster().fingerprint(), session.cluster().fingerprint(), "{pressed:?}");
            assert_eq!((linked.history().branches().len(), linked.now()), (1, session.now()), "{pressed:?}");

            let has_left_step =
                left > 0 && !session.history().path(session.history().cursor()).contains(&left);
            assert!(!(keys == "u" && has_left_step && linked.history().has_future()), "{pressed:?}");
        }
    }
}

#[test]
fn a_link_and_a_reload_note_of_version_0_18_open_with_all_branches() {
    let script =
        "cluster paxos nodes=3 seed=1 format=5\nrequest n1 A\ngoto 0\nbranch branch-2\nswitch branch-2\n";
    let folder = tempdir().unwrap();
    let mut app = open(&folder, &format!("lab={script}"), "");
    assert_eq!(lab(&app).run.session().script(), script);

    let journal = serde_json::json!({ "script": script, "last_work": null });
    let work =
        serde_json::json!({ "Lab": { "journal": journal, "captions": "", "is_worth_resuming": true } });
    address::open(&mut app, RAFT);
    restore(&mut app, &serde_json::json!({ "address": "lab", "work": work }).to_string());
    assert_eq!(lab(&app).run.session().script(), script);
}

/// Everything but the explanation of the last key, the hints and `u`, which a reload forgets.
fn purpose(app: &App) -> String {
    let run = &lab(app).run;
    let demo = run.bug_demo().map(|demo| {
        (
            demo.last_step,
            demo.decisive_step,
            demo.version,
            &demo.subject.bugs,
            demo.subject.violated_guarantee,
        )
    });
    format!("{demo:?} {:?} {:?}\n{}", run.phases().situation, run.mode(), run.session().script())
}

fn header(app: &mut App) -> Vec<String> {
    screen(app, WIDE).lines().take(2).map(String::from).collect()
}

/// Makes the same moves in two tabs, of which one is reloaded after each.
fn assert_reloads_change_nothing(begin: impl Fn(&mut App), moves: &[&str], language: Language) {
    let folders = [tempdir().unwrap(), tempdir().unwrap()];
    let [mut kept, mut reloaded] = folders.each_ref().map(|folder| App(home(folder)));
    for app in [&mut kept, &mut reloaded] {
        app.language = language;
        begin(app);
    }

    for keys in moves {
        for app in [&mut kept, &mut reloaded] {
            press_without_frames(app, keys);
            watch(app);
        }
        reloaded = reload(reloaded, &folders[1]);
        assert_eq!(purpose(&reloaded), purpose(&kept), "{keys} of {moves:?}");
        assert_eq!(header(&mut reloaded), header(&mut kept), "{keys} of {moves:?}");
    }
}

fn check_featured_bugs(count: usize, moves: &[&str]) {
    let bugs = ["raft", "paxos"].into_iter().flat_map(|protocol| {
        let bug_count = featured::of(synod::catalog::protocol(protocol).unwrap().profile).count();
        (0..bug_count).map(move |index| (protocol, index))
    });
    for ((protocol, index), language) in
        sample(bugs.take(count), 4).zip([Language::En, Language::Zh].into_iter().cycle())
    {
        let begin = |app: &mut App| {
            lab_host::open_with_bug_menu(app, protocol);
            press_without_frames(app, &format!("↓*{index}"));
        };
        assert_reloads_change_nothing(begin, moves, language);
    }
}

#[test]
fn a_reload_keeps_a_trial_and_its_goal() {
    check_featured_bugs(1, &["t", "2 k"]);

    let folder = tempdir().unwrap();
    let mut app = App(home(&folder));
    lab_host::open_with_bug_menu(&mut app, "raft");
    press_without_frames(&mut app, "t 2 k");
    let mut app = reload(app, &folder);
    assert!(screen(&mut app, WIDE).contains("Try to cause this"), "{}", screen(&mut app, WIDE));

    press_without_frames(&mut app, "b ↓ t");
    assert_eq!(lab(&app).run.facts().injected_bugs.len(), 1);
}

#[test]
fn a_reload_keeps_a_demo_with_its_bug_and_without() {
    check_featured_bugs(1, &["g", "g", "g"]);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_reload_keeps_the_trial_and_the_demo_of_any_featured_bug() {
    check_featured_bugs(usize::MAX, &["t", "→", "2 k"]);
    check_featured_bugs(usize::MAX, &["g", "g", "←", "g", "g"]);
}

#[test]
fn after_a_reload_in_a_demo_a_bug_is_still_tried_in_the_own_run() {
    let begin = |app: &mut App| address::open(app, RAFT);
    assert_reloads_change_nothing(begin, &["→", "b g", "b ↓ t"], Language::En);
    assert_reloads_change_nothing(begin, &["→", "b g", "u"], Language::En);
}

#[test]
fn a_reload_keeps_the_demo_after_a_lesson() {
    let begin = |app: &mut App| {
        address::open(app, "quorum");
        while !app.screens.lesson().unwrap().is_last_page() {
            play(app, "pgdn");
        }
    };
    assert_reloads_change_nothing(begin, &["b"], Language::En);
}

#[test]
fn a_note_brings_back_a_run_that_is_too_long_for_a_link() {
    let folder = tempdir().unwrap();
    let mut app = open(&folder, &format!("{RAFT}\nstep 300"), "2 k");
    assert_eq!(address::current_address(&app), "lab");
    let (noted, own) = (note(&app), lab(&app).run.session().script());

    // Only the lab that was left last is still in memory.
    for other_links in [&[RAFT][..], &[RAFT, PAXOS]] {
        other_links.iter().for_each(|link| address::open(&mut app, link));
        restore(&mut app, &noted);
        assert_eq!(lab(&app).run.session().script(), own);
    }
}

#[test]
fn the_run_to_resume_is_never_one_that_was_only_looked_at() {
    let cases = ["b g g", "b g g b ↓ g", "b ↓*8 g", "N 7", "N [Start over]", "N [Start over] b g", "N v"];
    for (index, looking) in cases.into_iter().enumerate().thin(2) {
        // The run is the user's through their keys, or because they have opened it.
        for work in ["→ 2 k", ""] {
            let folder = tempdir().unwrap();
            let mut app = open(&folder, RAFT, work);
            let own = link(&app);
            press_without_frames(&mut app, looking);
            if index % 4 == 0 {
                app = reload(app, &folder);
            }
            assert_ne!(link(&app), own, "{looking}");

            back_and_resume(&mut app);
            assert_eq!(link(&app), own, "{work}, then {looking}");
            assert!(!lab(&app).playback.playing, "{looking}");
        }
    }
}

#[test]
fn a_move_in_a_demo_makes_it_the_run_to_resume() {
    let folder = tempdir().unwrap();
    let mut app = open(&folder, RAFT, "→ b g g 2 k");
    let own = link(&app);
    back_and_resume(&mut app);
    assert_eq!(link(&app), own);
}
