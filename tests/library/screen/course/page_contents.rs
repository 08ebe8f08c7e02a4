//! Pages show what their text says, and reveal nothing too early.

use crate::common::tier::Thin;
use crate::screen::course::lesson::{NORMAL, lesson_after, screen};
use std::collections::BTreeMap;
use std::collections::BTreeSet;
use synod::diagram::Diagram;
use synod::i18n::Language;
use synod::teaching::lesson::library;
use synod::teaching::lesson::runner::Page;
use synod::tui::lesson::update::{enter_page, refresh};

/// Colours for terms and ballots, which then repeat.
const COLOURS: u64 = 5;

#[test]
fn secrets_are_not_revealed_early() {
    let mut state = lesson_after("mystery-b", 0, "esc", Language::En);
    let home = screen(&mut state, (120, 36)).join("\n");
    assert!(home.contains("Case B") && !home.contains("heartbeat"), "{home}");
}

#[test]
fn a_lesson_ends_with_the_run_of_the_learner() {
    let lesson = synod::teaching::lesson::lesson("golf-two-leaders").unwrap();
    let mut state = lesson_after("golf-two-leaders", lesson.tasks.len() - 1, "", Language::En);
    let story = state.screens.lesson_mut().unwrap();
    for line in lesson.tasks.last().unwrap().commands() {
        story.runner.run_command(&line.command.to_string(), &mut |_| {}).unwrap();
    }
    let own = story.runner.learner_run().unwrap().facts().time;
    while story.page() != Page::End {
        story.runner.advance().unwrap();
        enter_page(story, true);
    }
    assert_eq!(story.runner.facts().time, own);
}

#[test]
fn a_new_node_is_not_shown_as_restarted() {
    let first = synod::teaching::lesson::lesson("one-server").unwrap();
    let (head, _) = first.file.text().split_once("[[task]]").unwrap();
    let mut state = crate::screen::course::lesson_pages::open_source(&format!(
        "{head}[[task]]\nid = 'new'\nshow = ['store']\nbeat = [{{ do = ['restart n3'], say.en = 'New.' }}]"
    ));
    crate::screen::driver::press(&mut state, "w");
    let seen = screen(&mut state, (120, 36)).join("\n");
    assert!(seen.contains("n3 starts up") && !seen.contains("n3 restarts"), "{seen}");
}

#[test]
fn reached_conditions_are_ticked() {
    let mut state = lesson_after("quorum", 3, "", Language::En);
    let seen = screen(&mut state, (120, 36));
    let aim = seen.iter().find(|row| row.contains("not start a new election")).unwrap();
    assert!(aim.contains('✓'), "{aim}");
}

#[test]
fn the_line_in_question_is_visible() {
    let mut state = lesson_after("broken-request-vote", 2, "", Language::En);
    for size in [(120, 36), (160, 45)] {
        let seen = screen(&mut state, size).join("\n");
        assert!(seen.contains("on RequestVote(") && seen.contains("grant the vote"), "{seen}");
    }
}

#[test]
fn charts_are_centered() {
    let mut state = lesson_after("raft-split-vote", 5, "2 space", Language::En);
    refresh(state.screens.lesson_mut().unwrap());
    let seen = screen(&mut state, (120, 36));
    let row = seen.iter().position(|row| row.contains("150..155")).unwrap();
    assert!((8..20).contains(&row), "{}", seen.join("\n"));
    assert!(screen(&mut state, NORMAL).join("\n").contains("150..300"));
}

#[test]
fn the_ballots_of_two_proposers_have_two_colors() {
    let mut wrong = Vec::new();
    for card in library().iter().filter(|card| card.chapter == "paxos") {
        let mut state = lesson_after(&card.id, 0, "", Language::En);
        let runner = &mut state.screens.lesson_mut().unwrap().runner;
        for task in 0..runner.position().task_count {
            runner.go_to(task);
            for picture in runner.diagrams().iter().flatten() {
                let ballots = ballots(picture);
                let mut colours: Vec<u64> = ballots.values().map(|hue| (hue - 1) % COLOURS).collect();
                colours.sort_unstable();
                colours.dedup();
                let proposers: BTreeSet<_> = ballots.keys().map(|ballot| ballot.split('.').nth(1)).collect();
                if colours.len() != proposers.len() {
                    wrong.push(format!("{} {}: {ballots:?}", card.id, task + 1));
                }
            }
        }
    }
    wrong.dedup();
    assert!(wrong.is_empty(), "{wrong:#?}");
}

/// The ballots in a diagram, each with its colour.
fn ballots(picture: &Diagram) -> BTreeMap<String, u64> {
    let is_ballot =
        |text: &str| text.contains(".n") && text.starts_with(|letter: char| letter.is_ascii_digit());
    let promised =
        picture.cards.iter().flat_map(|card| card.lines.iter().map(|line| (line.value.clone(), card.hue)));
    let cells = picture.cards.iter().flat_map(|card| &card.table_row);
    let accepted =
        cells.map(|cell| (cell.text.split([':', ' ']).next().unwrap_or_default().into(), cell.hue));
    promised.chain(accepted).filter(|(text, hue)| *hue > 0 && is_ballot(text)).collect()
}

#[test]
fn the_pictures_of_the_bad_night_have_the_elections_and_the_step_down_of_their_texts() {
    for (keys, rows) in [
        ("space", &["RequestVote", "vote granted", "AppendEntries [t2 +20]", "⊗ crashed"][..]),
        ("space space", &["stale term", "RequestVote", "vote granted", "AppendEntries [t1 +50]"]),
    ]
    .thin(2)
    {
        let seen = screen(&mut lesson_after("raft-figure-8", 0, keys, Language::En), NORMAL);
        let mut lines = seen.iter();
        assert!(rows.iter().all(|row| lines.any(|line| line.contains(row))), "{seen:#?}");
    }
}
