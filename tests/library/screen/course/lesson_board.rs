//! Lessons show the lab's round tracker and node table, one part at a time, and give no answer away.

use crate::common::tier::{Thin, sample};
use crate::screen::course::lesson::{NORMAL, lesson_after, screen};
use crate::screen::driver::press;
use std::time::Duration;
use synod::i18n::Language;
use synod::model::overview::RoundState;
use synod::teaching::lesson::format::TaskKind;
use synod::teaching::lesson::{lesson, library};
use synod::tui::app::screen_reader::screen_reader_lines;
use synod::tui::app::{State, update};
use synod::tui::lesson::update::enter_page;

const WIDE: (u16, u16) = (120, 36);
const PHONE: (u16, u16) = (43, 38);

fn open(id: &str, task: &str, keys: &str) -> State {
    lesson_after(id, lesson(id).unwrap().task_index(task).unwrap(), keys, Language::En)
}

fn text(id: &str, task: &str, keys: &str, size: (u16, u16)) -> String {
    screen(&mut open(id, task, keys), size).join("\n")
}

/// The screen columns at which a text starts.
fn columns_of(seen: &str, wanted: &str) -> Vec<usize> {
    seen.lines().filter_map(|row| Some(row[..row.find(wanted)?].chars().count())).collect()
}

#[test]
fn the_first_lesson_has_no_tracker_and_no_table() {
    let seen = screen(&mut lesson_after("one-server", 1, "", Language::En), WIDE).join("\n");
    assert!(!seen.contains('▸') && !seen.contains("Nodes"), "{seen}");
}

#[test]
fn an_election_is_tracked_with_its_term() {
    let seen = text("kill-a-leader", "vote", "space", NORMAL);
    assert!(seen.contains("term 1") && seen.contains("Votes  n3  [  ] [  ] awaits 2 votes"), "{seen}");
    assert_eq!(seen.matches("n5").count(), 1, "{seen}");
}

#[test]
fn logs_are_aligned_by_index() {
    for size in [NORMAL, WIDE] {
        let seen = text("raft-commit", "two-down", "space", size);
        let (first, second) = (columns_of(&seen, "index 1")[0], columns_of(&seen, "index 2")[0]);
        assert_eq!(columns_of(&seen, "t1 +20"), [first; 3], "{seen}");
        // The map, above the table or beside it, has a message with the second entry.
        let table = seen.lines().filter(|row| row.contains("t1 +20")).collect::<Vec<_>>().join("\n");
        assert_eq!(columns_of(&table, "t1 +50"), [second; 2], "{seen}");
    }
}

#[test]
fn the_indexes_that_a_text_names_are_columns() {
    let seen = text("raft-commit", "match-index", "", NORMAL);
    assert!(seen.lines().any(|row| row.contains("matchIndex") && row.contains("index 1")), "{seen}");

    for (keys, next) in [("", "3"), ("space space", "2"), ("space*3", "3")].thin(3) {
        let seen = text("raft-log-repair", "indexes", keys, NORMAL);
        let headings = seen.lines().find(|row| row.contains("index 1")).unwrap();
        let column = columns_of(headings, "nextIndex")[0];
        let row = seen.lines().find(|row| row.contains("n3 ") && row.contains("t1 +20")).unwrap();
        let cell: String = row.chars().skip(column).take("nextIndex".len()).collect();
        assert_eq!(cell.trim(), next, "{seen}");
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn the_board_of_a_paxos_lesson_has_the_same_area_in_every_task() {
    for id in ["paxos-four-messages", "paxos-adopt", "paxos-duel"] {
        let mut areas = Vec::new();
        for task in 0..lesson(id).unwrap().tasks.len() {
            let mut state = lesson_after(id, task, "", Language::En);
            screen(&mut state, (100, 30));
            let area = state.screens.lesson().unwrap().cached_layout.as_ref().unwrap().layout.diagram_area;
            areas.push((area.column, area.row, area.columns));
        }
        assert!(areas.iter().all(|area| *area == areas[0]), "{id}: {areas:?}");
    }
}

#[test]
fn a_legend_without_room_is_not_drawn_over_the_table() {
    // The Chinese model answer leaves just enough rows for the table.
    let last = lesson("paxos-adopt").unwrap().task_index("rule").unwrap();
    let seen =
        screen(&mut lesson_after("paxos-adopt", last, "space e space", Language::Zh), NORMAL).join("\n");
    let headings = seen.lines().find(|row| row.contains("1.n4")).unwrap();
    assert!(!headings.contains(['<', '=']), "{seen}");
}

#[test]
fn a_joint_configuration_has_a_count_for_each_side() {
    for size in [NORMAL, WIDE] {
        let seen = text("raft-joint-consensus", "which-side", "", size);
        assert!(seen.contains("old 1 of 3") && seen.contains("new 3 of 3"), "{seen}");
    }
}

#[test]
fn the_election_lesson_shows_the_timers_running_down() {
    for (keys, left) in [("", "│163 ms"), ("space", "│3 ms")] {
        let seen = text("kill-a-leader", "timers", keys, NORMAL);
        assert!(columns_of(&seen, left).contains(&columns_of(&seen, "╭n3 follower")[0]), "{seen}");
    }
}

#[test]
fn a_question_about_a_history_shows_its_timeline_instead_of_the_nodes() {
    let seen = text("client-histories", "after", "", WIDE);
    assert!(seen.contains(&"─".repeat(16)) && !seen.contains("n1"), "{seen}");
}

#[test]
fn a_caption_does_not_outlive_its_picture() {
    let mut state = open("paxos-four-messages", "when", "2 space");
    state.reduced_motion = false;
    let (caption, mut frames) = ("could still agree", 0);
    assert!(screen(&mut state, WIDE).join("\n").contains(caption));
    while state.screens.lesson().unwrap().runner.task().id.get_ref() != "one-down" {
        press(&mut state, "space");
        while state.screens.lesson().unwrap().playback.is_some() {
            let seen = screen(&mut state, WIDE).join("\n");
            assert!(!(seen.contains(caption) && seen.contains(", chosen")), "{seen}");
            update::tick(&mut state, Duration::from_millis(400));
            frames += 1;
        }
    }
    assert!(frames > 2, "{frames}");
}

#[test]
fn a_lost_message_does_not_look_like_one_in_flight() {
    let seen = text("raft-commit", "two-down", "space", WIDE);
    assert_eq!(seen.lines().filter(|row| row.contains("╳─") && row.contains("success")).count(), 1, "{seen}");
}

#[test]
fn commits_and_timers_appear_when_they_are_taught() {
    let (early, late) =
        (text("raft-replicate", "entry", "", NORMAL), text("raft-replicate", "news", "", NORMAL));
    for part in ["commitIndex", "✓", "Replicate ▸ Mark committed"] {
        assert!(!early.contains(part) && late.contains(part), "{part}\n{early}\n{late}");
    }
    assert_eq!(text("raft-split-vote", "timers", "", NORMAL).matches(" ms").count(), 5);
}

#[test]
fn paxos_lessons_show_phases_and_ballots() {
    let seen = text("paxos-four-messages", "decide", "", NORMAL);
    for part in
        ["Prepare ▸ Promise ▸ Propose Momo", "Decide Momo", "ballot 1.n4", "accepted Momo", "Momo   ✓ chosen"]
    {
        assert!(seen.contains(part), "{part}\n{seen}");
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_phone_stacks_two_runs_and_keeps_their_balances() {
    // The run with the bug gets the correct one as its twin.
    let file = include_str!("../../../../lessons/raft/raft-figure-8.toml")
        .replace("id = \"two-banks\"", "id = \"two-banks\"\ntwin = []\nsides.en = [\"bug\", \"Raft\"]");
    let lesson = synod::teaching::lesson::Lesson::parse(file.as_bytes()).unwrap();
    let task = lesson.task_index("two-banks");
    let mut state = State { reduced_motion: true, ..crate::screen::course::lesson::home(Language::En) };
    synod::tui::lesson::update::open(&mut state, lesson.into(), task).unwrap();

    press(&mut state, "space");
    let seen = screen(&mut state, PHONE).join("\n");
    assert!(seen.contains("Left: ") && seen.contains("Right: "), "{seen}");
    assert_eq!((columns_of(&seen, "balance").len(), columns_of(&seen, "index 2").len()), (2, 2), "{seen}");
}

#[test]
fn an_open_question_shows_no_count_and_no_verdict() {
    let ids = sample(library().iter().map(|card| card.id.to_string()), 16).chain(["paxos-learn".into()]);
    for id in ids {
        let mut state = lesson_after(&id, 0, "", Language::En);
        let (page, lesson) = (state.screens.lesson_mut().unwrap(), lesson(&id).unwrap());
        for (index, _) in lesson.tasks.iter().enumerate().filter(|(_, task)| task.kind == TaskKind::Predict) {
            page.runner.go_to(index);
            enter_page(page, true);
            let twin = page.twin.as_ref().map(|twin| &twin.board_state);
            for overview in [&page.board_state].into_iter().chain(twin) {
                for round in &overview.rounds {
                    assert!(
                        round.quorum_progress.is_none() && !matches!(round.state, RoundState::Stuck(_)),
                        "{id} {index}"
                    );
                }
                assert!(overview.table.grid.observations.is_empty(), "{id} {index}");
            }
        }
    }
}

#[test]
fn the_page_before_a_question_does_not_count_for_the_learner() {
    // The next task asks how many acceptances make a value final.
    let mut state = crate::screen::course::one_picture::unfocused("paxos-four-messages", "name");
    press(&mut state, "space space");
    let before = screen(&mut state, WIDE).join("\n");
    assert!(before.contains("Propose Momo") && !before.contains("need"), "{before}");
    press(&mut state, "space 1 space");
    let after = screen(&mut state, WIDE).join("\n");
    assert!(after.contains("awaits 2 replies") && after.contains("accepted Momo"), "{after}");
}

#[test]
fn the_table_agrees_with_the_map_in_every_frame() {
    let mut state = open("raft-commit", "match-index", "space");
    let page = state.screens.lesson_mut().unwrap();
    enter_page(page, false);
    let mut totals = Vec::new();
    for time in (0..page.playback.as_ref().unwrap().animation.duration_ms()).step_by(50) {
        page.playback.as_mut().unwrap().time = Duration::from_millis(time);
        let cards = &page.playback.as_ref().unwrap().frame().diagram.cards;
        let entries: usize = cards.iter().map(|card| card.table_row.len()).sum();
        let tiles =
            page.shown_board_state().table.grid.columns.iter().flat_map(|column| &column.tiles).flatten();
        assert_eq!(tiles.count(), entries, "at {time} ms");
        totals.push(entries);
    }
    totals.dedup();
    assert_eq!(totals, [5, 6]);
}

#[test]
fn screen_readers_get_the_current_phase() {
    let lines = screen_reader_lines(&open("kill-a-leader", "vote", "space"));
    assert!(lines.contains(&"Election of n3, term 1: RequestVote".into()), "{lines:#?}");
}
