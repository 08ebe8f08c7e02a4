//! In a learner's turn the title row says so, and the footer has the keys that are needed.

use crate::common::tier::sample;
use crate::screen::course::lesson::{NORMAL, lesson_after, screen};
use crate::screen::driver::press;
use synod::i18n::Language;
use synod::teaching::lesson::format::TaskKind;
use synod::teaching::lesson::library;
use synod::teaching::lesson::markup::plain_lines;
use synod::teaching::lesson::sheet::TextRole;
use synod::tui::app::State;
use synod::tui::lab::keys::lesson_actions;
use synod::tui::lesson::update::refresh;

/// Whether a key is in the footer. `1-` stands for the digits of the servers.
fn named(foot: &str, key: &str) -> bool {
    foot.split(' ').any(|word| word == key || key == "1-" && word.starts_with(key))
}

/// The footer in a language where it lacks one of these keys, and the task's text does not name it either.
fn missing(state: &mut State, keys: &[&str]) -> Option<String> {
    Language::all().into_iter().find_map(|language| {
        state.language = language;
        let foot = screen(state, NORMAL).pop()?;
        let blocks = state.screens.lesson()?.runner.page_items().into_iter().flat_map(|item| item.blocks);
        let spans = blocks.flat_map(|block| block.spans).filter(|span| span.style.is_key_name);
        let in_text: String = spans.map(|span| span.text + " ").collect();
        let key = keys.iter().find(|key| !named(&foot, key) && !named(&in_text, key))?;
        Some(format!("no {key} in {foot}"))
    })
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn the_footer_has_every_key_that_the_task_needs() {
    let mut wrong = Vec::new();
    for card in sample(library(), 8) {
        let lesson = card.lesson();
        for (place, task) in
            lesson.tasks.iter().enumerate().filter(|(_, task)| task.kind == TaskKind::Exercise)
        {
            // A mission is played with the footer of the lab.
            if lesson.is_mission(place) {
                continue;
            }
            let mut state = lesson_after(&card.id, place, "", Language::En);
            for line in task.beats.iter().flat_map(|beat| &beat.commands).map(|line| line.command.to_string())
            {
                let mut words = line.split(' ');
                let verb = words.next().unwrap();
                let story = state.screens.lesson().unwrap();
                if story.is_task_solved() {
                    break;
                }
                let (node, messages) = (story.selected_node.to_string(), story.deliverable().count());
                let mut keys = vec!["?", "H"];
                if let Some(key) = lesson_actions()
                    .find(|action| action.script_verb == verb)
                    .and_then(|action| action.key_label())
                {
                    let other = words.next().filter(|other| other.len() == 2 && **other != node);
                    if let Some(other) = other {
                        wrong.extend(missing(&mut state, &["1-", "?"]));
                        press(&mut state, &other[1..]);
                    }
                    keys.push(key);
                } else if verb == "deliver" || verb == "settle" && messages > 0 {
                    keys.push("space");
                }
                wrong.extend(missing(&mut state, &keys).map(|why| format!("{} {line}: {why}", card.id)));
                let story = state.screens.lesson_mut().unwrap();
                story.runner.run_command(&line, &mut |_| {}).unwrap();
                refresh(story);
            }
            assert!(state.screens.lesson().unwrap().is_task_solved(), "{} {place}", card.id);
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}

/// Requires "Your turn" only in an open exercise, and `pgdn` only on the page of a mission.
fn assert_marks_turn(id: &str, task: usize) {
    let mut state = lesson_after(id, task, "", Language::En);
    let page = state.screens.lesson().unwrap();
    let (is_exercise, is_mission) = (page.awaits_action(), page.awaits_mission());

    for language in Language::all() {
        state.language = language;
        let rows = screen(&mut state, NORMAL);
        let (title, foot) = (&rows[0], &rows[rows.len() - 1]);

        let catalog = language.catalog();
        assert_eq!(title.contains(catalog.get("exercise.your-turn")), is_exercise, "{id}: {title}");
        let tiny_title = screen(&mut state, (40, 12)).remove(0);
        assert_eq!(tiny_title.contains(catalog.get("exercise.your-turn")), is_exercise, "{id}: {tiny_title}");
        assert!(!is_exercise || !title.contains('…'), "{id}: {title}");
        assert_eq!(foot.contains(&format!("pgdn {}", catalog.get("keys.skip"))), is_mission, "{id}: {foot}");
    }
}

#[test]
fn an_exercise_says_that_it_is_your_turn_and_a_mission_how_to_skip_it() {
    let lesson = synod::teaching::lesson::lesson("raft-replicate").unwrap();
    for task in [Some(0), lesson.task_index("thief"), lesson.task_index("stop-writes")] {
        assert_marks_turn("raft-replicate", task.unwrap());
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn every_exercise_and_mission_marks_the_learners_turn() {
    for card in library() {
        let lesson = card.lesson();
        for (index, _) in lesson.tasks.iter().enumerate().filter(|(_, task)| task.kind == TaskKind::Exercise)
        {
            assert_marks_turn(&card.id, index);
        }
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn r_prefers_a_node_that_need_not_stay_down() {
    let id = "raft-election-restriction";
    let task = synod::teaching::lesson::lesson(id).unwrap().task_index("anyway").unwrap();
    for keys in ["2 k r", "2 k 3 r"] {
        let state = lesson_after(id, task, keys, Language::En);
        assert_eq!(state.screens.lesson().unwrap().runner.facts().down().to_string(), "n1", "{keys}");
    }
}

#[test]
fn the_text_of_an_exercise_of_the_course_describes_its_start_in_words_that_stay_true() {
    let of_the_present =
        ["so far", "has yet to", "needs one more", "is in flight", "already in flight", " lacks "];
    for card in synod::teaching::lesson::course::course_lessons() {
        let lesson = card.lesson();
        for index in (0..lesson.tasks.len()).filter(|index| !lesson.is_mission(*index)) {
            let task = &lesson.tasks[index];
            let texts = task.text.all().filter(|_| task.kind == TaskKind::Exercise);
            for text in texts.map(|(_, text)| text.source.get_ref()) {
                assert!(!of_the_present.iter().any(|words| text.contains(words)), "{text}");
            }
        }
    }
}

#[test]
fn a_move_ends_every_hint_and_only_the_first_can_return() {
    let lesson = synod::teaching::lesson::lesson("kill-a-leader").unwrap();
    let hint_after = |keys| {
        let state =
            lesson_after("kill-a-leader", lesson.task_index("successor").unwrap(), keys, Language::En);
        let items = state.screens.lesson().unwrap().runner.page_items();
        items.into_iter().find(|item| item.role == TextRole::Hint).map(|item| plain_lines(&item.blocks))
    };
    assert!(hint_after("H").is_some() && hint_after("H H") != hint_after("H"));
    assert_eq!([hint_after("H 3 k"), hint_after("H H 3 k")], [None, None]);
    assert_eq!(hint_after("H 3 k H"), hint_after("H"));
    assert!(![hint_after("H"), hint_after("H H")].contains(&hint_after("H H 3 k H")));
}
