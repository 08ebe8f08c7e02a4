//! What a reload of the web page keeps of missions, and of a lesson from a link or a file.

use crate::common::tier::Thin;
use crate::screen::app::browser::home;
use crate::screen::app::touch::tap;
use crate::screen::driver::press;
use synod::teaching::progress::record::Progress;
use synod::tui::app::{State, address, files, own_lesson};
use synod::tui::home::missions;
use tempfile::{TempDir, tempdir};

const HOMEWORK: &str = include_str!("../../../fixtures/homework.toml");

fn reload(state: &State, folder: &TempDir) -> State {
    let mut reloaded = home(folder);
    address::open(&mut reloaded, &address::current_address(state));
    assert_eq!(address::current_address(&reloaded), address::current_address(state));
    reloaded
}

fn progress(state: &State) -> &Progress {
    state.progress_store.as_ref().unwrap().progress()
}

#[test]
fn a_reload_stays_in_a_mission_and_keeps_the_place_in_the_course() {
    let folder = tempdir().unwrap();
    let mut state = home(&folder);
    address::open(&mut state, "one-server");
    for mission in missions().thin(3) {
        let page = format!("{}/{}", mission.lesson.id, mission.task);
        address::open(&mut state, &page);
        press(&mut state, "tab");
        state = reload(&state, &folder);

        assert!(state.screens.lab().unwrap().run.mode().mission().is_some(), "{page}");
        assert_eq!(address::to_share(&state).unwrap(), page);
        assert_eq!(progress(&state).latest.as_deref(), Some("one-server"));
        assert!(progress(&state).lessons.get(&mission.lesson.id).is_none_or(|record| record.task.is_none()));
    }
}

#[test]
fn a_mission_that_was_reached_in_its_lesson_stays_a_part_of_it() {
    let folder = tempdir().unwrap();
    let mut state = home(&folder);
    address::open_lesson_link(&mut state, HOMEWORK.as_bytes(), "").unwrap();
    while !state.screens.lesson().unwrap().awaits_mission() {
        press(&mut state, "pgdn");
    }

    let state = reload(&state, &folder);
    assert_eq!(address::current_address(&state), "file/vanish");
    assert_eq!(state.screens.lesson().unwrap().standalone_task, None);
    assert_eq!(address::to_share(&state).unwrap(), "file");
}

#[test]
fn a_question_that_is_asked_again_stays_alone() {
    let folder = tempdir().unwrap();
    let mut state = home(&folder);
    address::open_lesson_link(&mut state, HOMEWORK.as_bytes(), "commit/alone").unwrap();
    let state = reload(&state, &folder);
    assert!(state.screens.lesson().unwrap().is_question());
    assert_eq!(progress(&state).latest, None);
}

#[test]
fn the_home_screen_offers_the_last_valid_lesson() {
    let folder = tempdir().unwrap();
    let mut state = home(&folder);
    address::open_lesson_link(&mut state, HOMEWORK.as_bytes(), "").unwrap();
    let too_large = format!("{HOMEWORK}{}", "\n".repeat(1 << 20));
    for invalid in [&HOMEWORK[..200], &too_large, &HOMEWORK.replace("nodes = 5", "nodes = 200")] {
        assert!(address::open_lesson_link(&mut state, invalid.as_bytes(), "").is_err());
    }

    let mut state = home(&folder);
    tap(&mut state, &["own-lesson-8"]);
    assert_eq!(own_lesson::text_for_link(&state).unwrap(), HOMEWORK);
}

#[test]
fn a_lesson_with_a_built_in_id_opens_as_a_file_but_has_no_link() {
    let folder = tempdir().unwrap();
    let mut state = home(&folder);
    address::open(&mut state, "quorum");
    let before = progress(&state).clone();

    let namesake = HOMEWORK.replace("lost-write", "quorum");
    let error = address::open_lesson_link(&mut state, namesake.as_bytes(), "").unwrap_err();
    assert!(state.catalog().format(&error.message).contains("already has the ID quorum"));
    assert_eq!(progress(&state).to_toml(), before.to_toml());

    let file = folder.path().join("namesake.toml");
    std::fs::write(&file, namesake).unwrap();
    files::open(&mut state, &[file.display().to_string()]);
    let mut state = reload(&state, &folder);
    assert!(own_lesson::is_open(&state) && own_lesson::text_for_link(&state).is_err());
    assert_eq!(progress(&state).lessons["quorum"], before.lessons["quorum"]);

    address::open(&mut state, "quorum");
    assert_eq!(state.screens.lesson().unwrap().runner.lesson().record_name(), "quorum");
}

#[test]
fn a_chapter_or_the_course_opens_at_its_first_unfinished_lesson() {
    let folder = tempdir().unwrap();
    let (mut store, _) = Progress::open(Some(folder.path()));
    store.update_lesson("one-server", |record| record.finished = true);

    let mut state = home(&folder);
    for (group, lesson) in [("agree", "one-decides"), ("raft", "raft-election"), ("course", "one-decides")] {
        address::open(&mut state, group);
        assert_eq!(address::current_address(&state), lesson);
    }
}

#[test]
fn a_link_to_a_mission_that_does_not_exist_says_so() {
    let folder = tempdir().unwrap();
    for (link, is_wrong) in [("raft-commit/bothsides", true), ("raft-commit/", false), ("raft-commit", false)]
    {
        let mut state = home(&folder);
        address::open(&mut state, link);
        let notice = state.notice.as_ref().map(|notice| state.catalog().format(notice));
        assert_eq!(
            notice.is_some_and(|text| text.contains("no mission named “bothsides”")),
            is_wrong,
            "{link}"
        );
        assert_eq!(address::current_address(&state), "raft-commit");
    }
}

#[test]
fn a_full_stop_after_a_link_is_ignored_unless_it_belongs_to_the_run() {
    let folder = tempdir().unwrap();
    let opened = |link: &str| {
        let mut state = home(&folder);
        address::open(&mut state, link);
        assert_eq!(state.notice, None, "{link}");
        state
    };

    let request = "lab=cluster paxos nodes=3\nrequest n1 A";
    let shared = address::to_share(&opened(request)).unwrap();
    let run = "lab=cluster raft nodes=3\nfire n1 election";
    for link in ["quorum", "raft-commit/both-sides", "wait-or-not", "find", run, &shared] {
        for full_stop in [".", "。"] {
            assert_eq!(
                address::current_address(&opened(&format!("{link}{full_stop}"))),
                address::current_address(&opened(link))
            );
        }
    }
    assert!(address::current_address(&opened(&format!("{request}."))).ends_with("A."));
}
