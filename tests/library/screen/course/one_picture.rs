//! Lessons, practice and the home screen use the lab's picture, and it keeps its place throughout a lesson.

use crate::common::tier::{Thin, in_parallel, sample};
use crate::screen::course::lesson::{home, lesson_after, screen};
use crate::screen::driver::press;
use crate::screen::harness::written_row;
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use synod::i18n::Language;
use synod::teaching::lesson::runner::Page;
use synod::teaching::lesson::{Lesson, lesson, library};
use synod::tui::app::{State, screen_reader, view};
use synod::tui::lesson::update::enter_page;

const SIZES: [(u16, u16); 3] = [(80, 24), (100, 30), (120, 36)];

/// A lesson at this page of a task. Questions are skipped, and exercises show their solution.
fn at(id: &str, task: &str, page: Page) -> State {
    turned(lesson_after(id, lesson(id).unwrap().task_index(task).unwrap(), "", Language::En), task, page)
}

/// A lesson at a task, as if it had been written without `focused` and `hide`.
pub fn unfocused(id: &str, task: &str) -> State {
    let built_in = lesson(id).unwrap();
    let lines =
        built_in.file.text().lines().filter(|line| !line.starts_with("focused") && !line.starts_with("hide"));
    let plain = Lesson::parse(lines.collect::<Vec<_>>().join("\n").as_bytes()).unwrap();

    let mut state = State { reduced_motion: true, ..home(Language::En) };
    synod::tui::lesson::update::open(&mut state, plain.into(), built_in.task_index(task)).unwrap();
    state
}

fn unfocused_at(id: &str, task: &str, page: Page) -> State {
    turned(unfocused(id, task), task, page)
}

fn turned(mut state: State, task: &str, page: Page) -> State {
    let open = state.screens.lesson_mut().unwrap();
    // The last beat of a question has its answer.
    let is_merged = page == Page::Answer && open.is_question();
    let page = if is_merged { Page::Animation { beat: open.runner.task().beats.len() - 1 } } else { page };
    while open.page() != page {
        if open.page() == Page::Exercise {
            assert!(open.runner.show_solution());
        } else {
            open.runner.advance_without_answer().unwrap();
        }
    }
    assert_eq!(open.runner.task().id.get_ref(), task);
    enter_page(open, true);
    state
}

/// The rows of the picture, without the text of the page and with single blanks between words.
fn picture(state: &mut State, size: (u16, u16)) -> String {
    let rows = screen(state, size);
    let area = state.screens.lesson().unwrap().cached_layout.as_ref().unwrap().layout.diagram_area;

    let mut text = String::new();
    for row in &rows[area.row.into()..][..area.rows.into()] {
        let cells: String = row.chars().skip(area.column.into()).take(area.columns.into()).collect();
        text += &(cells.split_whitespace().collect::<Vec<_>>().join(" ") + "\n");
    }
    text
}

fn assert_shows(state: &mut State, parts: &[&str]) {
    for size in SIZES {
        let seen = picture(state, size);
        for part in parts {
            assert!(seen.contains(part), "{part} at {size:?}\n{seen}");
        }
    }
}

/// The column and the row at which a text first appears.
fn find(rows: &[String], text: &str) -> (i32, i32) {
    let found =
        rows.iter().zip(0..).find_map(|(row, y)| Some((row[..row.find(text)?].chars().count() as i32, y)));
    found.unwrap_or_else(|| panic!("no {text} in {rows:#?}"))
}

#[test]
fn only_the_home_screen_of_a_large_terminal_has_a_ring() {
    for (mut state, is_lesson) in
        [(home(Language::En), false), (at("kill-a-leader", "vote", Page::Animation { beat: 0 }), true)]
    {
        for (size, has_lanes) in [((80, 24), true), ((120, 35), true), ((119, 50), true), ((120, 36), false)]
        {
            let rows = screen(&mut state, size);
            let [(_, first), (_, last)] = ["n1 follower", "n5 follower"].map(|card| find(&rows, card));
            assert_eq!(first == last, has_lanes || is_lesson, "{rows:#?}");
        }
    }
}

#[test]
fn the_cards_keep_their_style_and_their_columns_throughout_a_lesson() {
    for card in sample(library(), 30).thin(2) {
        let lesson = card.lesson();
        let mut state = lesson_after(&card.id, 0, "", Language::En);
        for size in SIZES {
            let mut places = std::collections::BTreeMap::new();
            for task in (0..lesson.tasks.len()).filter(|task| lesson.twin_of_task(*task).is_none()) {
                let runner = &mut state.screens.lesson_mut().unwrap().runner;
                runner.go_to(task);
                let layout = runner.page_layout(size, &synod::tui::lesson::page_items);
                let Some(stage) = layout.diagrams.first().filter(|stage| !stage.card_areas.is_empty()) else {
                    continue;
                };

                let columns: Vec<u16> =
                    stage.card_areas.iter().map(|(_, card_area)| card_area.column).collect();
                let first = places.entry(stage.card_areas.len()).or_insert(columns.clone());
                assert_eq!(*first, columns, "{} {task} at {size:?}", card.id);
            }
        }
    }
}

#[test]
fn a_long_question_takes_no_part_from_the_picture() {
    assert_shows(
        &mut at("raft-commit", "lost-answer", Page::Animation { beat: 0 }),
        &["AppendEntries", "committed, but", "+50 waiting"],
    );
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_violation_is_named_and_nothing_in_it_is_green() {
    for (id, task, parts) in [
        (
            "raft-commit",
            "disk",
            ["✗ violated: a term has two leaders (Election Safety)", "bug.forget-vote.title"],
        ),
        ("paxos-adopt", "own-value", ["✗ violated: two values have won (Agreement)", "bug.own-value.title"]),
    ]
    .thin(3)
    {
        let bug = format!("injected bug: {}", Language::En.catalog().get(parts[1]));
        assert!(screen_reader::screen_reader_lines(&unfocused_at(id, task, Page::Answer)).contains(&bug));

        let mut state = at(id, task, Page::Answer);
        assert_shows(&mut state, &[parts[0]]);
        for size in SIZES {
            let (x, y) = find(&screen(&mut state, size), parts[0]);
            let mut buffer = Buffer::empty(Rect::new(0, 0, size.0, size.1));
            view::render(&mut state, &mut buffer);

            let colors = state.theme.colors;
            assert_eq!(buffer[(x as u16, y as u16)].fg, colors.bad);
            assert!(
                Rect::new(0, 0, 80, y as u16).positions().all(|cell| buffer[cell].fg != colors.good),
                "{id}"
            );
        }
    }
}

#[test]
fn the_smallest_cards_keep_their_balances() {
    let seen = picture(&mut at("one-server", "you-decide", Page::Exercise), (40, 12));
    assert!(seen.contains("│ $120 │ │ $100 │"), "{seen}");
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_question_does_not_name_the_bug() {
    assert_shows(&mut unfocused_at("paxos-adopt", "own-value", Page::Text), &["1 injected bug\n"]);
}

#[test]
fn two_majorities_are_shown_with_the_node_in_both() {
    assert_shows(&mut at("quorum", "witness", Page::Answer), &["n1 n2 [n3]", "[n3] n4 n5 in both: n3"]);
}

#[test]
fn a_heartbeat_refills_every_timer() {
    let mut pages = [0, 1].map(|beat| at("kill-a-leader", "phases", Page::Animation { beat }));
    assert_shows(&mut pages[0], &["heartbeat", "━━"]);

    for size in SIZES.thin(3) {
        let [before, after] = pages.each_mut().map(|page| {
            let seen = picture(page, size);
            seen.split(" ms")
                .filter_map(|text| text.rsplit([' ', '│']).next()?.parse().ok())
                .collect::<Vec<u32>>()
        });
        assert_eq!((before.len(), after.len()), (4, 4));
        assert!(before.iter().zip(&after).all(|(old, new)| old < new), "{before:?} {after:?}");
    }
}

#[test]
fn a_denied_vote_is_shown_with_both_logs() {
    let mut state = at("raft-election-restriction", "rule", Page::Animation { beat: 0 });
    assert_shows(&mut state, &["vote denied", "RequestVote", "◷", "n2 t1 +50", "n3 candidate", "n3\n"]);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn the_overlap_below_a_table_names_its_nodes() {
    let seen = screen(&mut unfocused_at("paxos-adopt", "protected", Page::Animation { beat: 0 }), (80, 24))
        .join("\n");
    assert!(seen.contains("ballot 1.n5: n2 and n3 are in both majorities") && !seen.contains('◂'), "{seen}");
}

#[test]
fn an_induction_is_one_key_behind_its_idea() {
    for (id, task, overlap) in
        [("raft-election-restriction", "complete", "in both: n2"), ("paxos-adopt", "rule", "in both: n3")]
            .thin(2)
    {
        let mut state = at(id, task, Page::Text);
        assert_shows(&mut state, &[overlap]);
        let idea = state.screens.lesson().unwrap().runner.task().text.get(Language::En).unwrap();
        assert!(idea.text.source().split_whitespace().count() <= 40, "{id}");

        for size in SIZES {
            let closed = screen(&mut state, size).join("\n");
            assert!(closed.contains("w proof") && !closed.contains("lowest"), "{closed}");
            press(&mut state, "w");
            let open = screen(&mut state, size).join("\n");
            assert!(open.contains("lowest") && open.contains("between"), "{open}");
            press(&mut state, "w");
        }
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn the_rejections_and_promises_of_a_text_are_shown() {
    assert_shows(
        &mut at("paxos-duel", "nearly", Page::Animation { beat: 1 }),
        &["preempted", "promised 2.n3 │ │ promised 2.n3", "Reject"],
    );
    assert_shows(
        &mut at("broken-first-come", "beside", Page::Animation { beat: 0 }),
        &["promised 3.n3 │ │ promised 3.n3", "Reject"],
    );
    assert_shows(
        &mut at("broken-repair-ladder", "numbers", Page::Animation { beat: 0 }),
        &["promised 2.n2", "Reject"],
    );
    assert_shows(&mut at("paxos-crash", "reboot", Page::Animation { beat: 0 }), &["promised 2.n3", "Reject"]);
}

#[test]
fn a_log_is_compared_with_the_slots_of_multi_paxos() {
    assert_shows(
        &mut at("paxos-stable-leader", "number", Page::Animation { beat: 0 }),
        &["t1 +20", "1.n3 +20"],
    );
}

#[test]
fn a_question_about_code_shows_the_faulty_line() {
    let mut state = at("broken-commit-clears-log", "append-code", Page::Text);
    assert_shows(&mut state, &["add that entry to the end of log"]);
}

#[test]
fn each_side_of_a_partition_has_its_own_label() {
    let state = at("paxos-duel", "next-cat", Page::Animation { beat: 0 });
    assert_wall_separates(state, &["n1 proposer", "minority"], &["n2 acceptor", "majority"]);
}

#[test]
fn a_side_is_not_called_a_minority_if_its_nodes_count_other_members() {
    let mut state = at("raft-joint-consensus", "which-side", Page::Text);
    for size in SIZES.thin(2) {
        assert!(!picture(&mut state, size).contains("minority"));
    }
    assert_wall_separates(state, &["n1 follower", "old 2 of 3"], &["n4 follower", "old 1 of 3, new 3 of 3"]);
    assert_shows(
        &mut at("raft-membership", "old-room", Page::Exercise),
        &["2 of 3 members", "3 of 5 members"],
    );
}

/// The first text of each side is the title of a card.
fn assert_wall_separates(mut state: State, first_side: &[&str], second_side: &[&str]) {
    for size in SIZES {
        let rows = screen(&mut state, size);
        let wall = find(&rows, " partition ");

        // The wall is upright between lanes, and runs across both of these rings.
        let is_upright = find(&rows, first_side[0]).1 == find(&rows, second_side[0]).1;
        let is_before_wall = |text: &&str| {
            let (x, y) = find(&rows, text);
            if is_upright { x < wall.0 } else { y < wall.1 }
        };
        assert!(
            first_side.iter().all(is_before_wall) && !second_side.iter().any(is_before_wall),
            "{rows:#?}"
        );
    }
}

#[test]
fn keys_move_between_shards_only_after_the_question() {
    for size in SIZES.thin(3) {
        let question = picture(&mut at("shards", "ring", Page::Text), size);
        assert!(question.contains("Shard D\n") && !question.contains(['□', '╭']), "{question}");

        let answer = picture(&mut at("shards", "ring", Page::Answer), size);
        let arrived = answer.lines().find(|row| row.starts_with("Shard D")).unwrap().matches('■').count();
        assert!(answer.contains(&format!("moved: {arrived} of these 32 keys")), "{answer}");
    }
}

#[test]
fn mistakes_in_groups_and_shards_are_reported() {
    for (id, right, wrong, error) in [
        ("shards", "from = 10", "from = 11", "between 1 and 10"),
        ("shards", "to = 9", "to = 0", "between 1 and 10"),
        ("shards", "by = \"ring\"", "by = \"rung\"", "rung"),
        ("quorum", "nodes = [\"n1\"", "nodes = [\"n7\"", "n7"),
        (
            "quorum",
            "[[task.group]]",
            "[[task.group]]\nnodes = []\nname.en = 'x'\n[[task.group]]",
            "at most 2",
        ),
    ] {
        let source = lesson(id).unwrap().file.text().replace(right, wrong);
        let faults = Lesson::parse(source.as_bytes()).unwrap_err();
        assert!(faults[0].to_string().contains(error), "{}", faults[0]);
    }
}

#[test]
fn a_stale_read_is_named_only_after_the_question() {
    assert!(!picture(&mut at("old-leader", "morning", Page::Text), SIZES[0]).contains("stale"));
    assert_shows(&mut at("old-leader", "morning", Page::Answer), &["▼ stale"]);
}

#[test]
fn optional_lessons_show_what_their_texts_argue_from() {
    for (id, task, page, part) in [
        ("old-leader", "late", Page::Text, "success"),
        ("raft-retry", "number", Page::Answer, "│ balance 110"),
        ("price", "takeover", Page::Animation { beat: 0 }, "lacks a confirmed write"),
        ("disturber", "with-write", Page::Animation { beat: 1 }, "n2 t1 +20"),
        ("raft-membership", "overlap", Page::Text, "in both: n2"),
    ]
    .thin(3)
    {
        assert_shows(&mut at(id, task, page), &[part]);
    }
}

#[test]
fn a_run_that_a_lesson_calls_safe_shows_no_violation_and_no_bug() {
    for (id, task) in [("empty-disk", "ill"), ("raft-membership", "which-side")].thin(2) {
        let seen = picture(&mut unfocused_at(id, task, Page::Answer), SIZES[0]);
        assert!(!seen.contains("violated") && !seen.contains("bug"), "{seen}");
    }
}

#[test]
fn a_side_without_a_running_node_is_called_down() {
    assert_shows(&mut at("last-resort", "remove", Page::Text), &["all down"]);
}

#[test]
fn a_violation_is_named_however_tight_the_page_is() {
    let mut ids = vec!["mystery-b", "broken-request-vote", "raft-membership"];
    ids.extend(sample(library(), 30).map(|card| &*card.id));

    let mut checked = 0;
    for id in ids.thin(3) {
        let mut state = lesson_after(id, 0, "", Language::En);
        while turn_page(&mut state) {
            let spoken = screen_reader::screen_reader_lines(&state);
            let Some((_, violation)) = spoken.iter().find_map(|line| line.split_once("violated: ")) else {
                continue;
            };
            // Half of the narrowest screen has room only for the first words.
            let plain_words = &violation[..10];
            let is_named = |rows: &[String]| rows.iter().any(|row| row.contains(plain_words));
            for size in [(40, 12), (107, 10), (80, 24), (120, 36)] {
                let rows = screen(&mut state, size);
                let layout = &state.screens.lesson().unwrap().cached_layout.as_ref().unwrap().layout;
                assert!(is_named(&rows) || layout.diagrams.is_empty(), "{id}: {rows:#?}");
                checked += 1;
            }
        }
    }
    assert!(checked > 0);
}

/// Goes to the next page, and returns whether the lesson had one.
pub fn turn_page(state: &mut State) -> bool {
    let open = state.screens.lesson_mut().unwrap();
    if open.page() == Page::End {
        return false;
    }
    if open.page() != Page::Exercise || !open.runner.show_solution() {
        open.runner.advance_without_answer().unwrap();
    }
    enter_page(open, true);
    true
}

#[test]
fn a_ballot_is_preempted_once_the_bug_is_removed() {
    assert_shows(&mut at("broken-first-come", "beside", Page::Animation { beat: 0 }), &["preempted"]);
}

#[test]
fn a_read_is_shown_as_an_entry_or_with_its_heartbeats() {
    assert_shows(&mut at("three-reads", "two-ways", Page::Animation { beat: 0 }), &["t1 read"]);

    let seen = picture(&mut at("three-reads", "two-ways", Page::Animation { beat: 1 }), SIZES[0]);
    assert_eq!(seen.lines().find(|row| row.contains("heartbeat")).unwrap().matches('▶').count(), 2, "{seen}");
}

#[test]
fn compared_runs_keep_their_borders() {
    let seen = picture(&mut at("paxos-stable-leader", "two-banks", Page::Animation { beat: 0 }), SIZES[0]);
    assert!(seen.contains("n2 follower╮"), "{seen}");
    assert_eq!(seen.matches('╭').count(), seen.matches('╮').count(), "{seen}");
}

#[test]
fn the_legend_explains_the_term_of_a_snapshot() {
    let mut state = unfocused_at("raft-snapshot", "empty-log", Page::Text);
    assert_shows(&mut state, &["t1 snapshot", "t1 = written in term 1"]);
}

#[test]
fn a_balance_keeps_its_name_during_a_membership_change() {
    assert_shows(&mut at("raft-membership", "list", Page::Animation { beat: 0 }), &["balance 100"]);
}

#[test]
fn an_aborted_transaction_is_not_called_finished() {
    assert_shows(&mut at("all-or-nothing", "veto", Page::Animation { beat: 0 }), &["Aborted"]);
}

/// The pages of a lesson on which a row of messages is written as text.
fn pages_with_written_rows(id: &str, language: Language) -> Vec<String> {
    let mut state = lesson_after(id, 0, "", language);
    let mut pages = Vec::new();
    loop {
        for size in [(80, 24), (120, 36)] {
            let shown = screen(&mut state, size).join("\n");
            if written_row(&shown).is_some() {
                let task = state.screens.lesson().unwrap().runner.task().id.get_ref();
                pages.push(format!("{id}/{task}\n{shown}"));
            }
        }
        if !turn_page(&mut state) {
            return pages;
        }
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn no_page_of_a_lesson_writes_its_messages_as_text() {
    let readings = library().iter().flat_map(|card| [(card, Language::En), (card, Language::Zh)]);
    let pages =
        in_parallel(readings, |(card, language)| pages_with_written_rows(&card.id, language)).concat();
    assert!(pages.is_empty(), "{}", pages.join("\n"));
}
