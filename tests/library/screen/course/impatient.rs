//! Every exercise and mission of the course, played by a learner who holds one key or presses only what the screen names.

use crate::common::tier::{Thin, in_parallel};
use crate::screen::course::lesson::{NORMAL, lesson_after, screen};
use crate::screen::course::lost_task::{after, moves, open, page};
use crate::screen::course::missions::solutions;
use crate::screen::driver::{Input, key, parse, press, send};
use synod::i18n::Language;
use synod::model::Event;
use synod::teaching::lesson::course;
use synod::teaching::lesson::format::TaskKind;
use synod::teaching::lesson::library::LessonCard;
use synod::teaching::lesson::markup::plain_lines;
use synod::tui::app::State;
use synod::tui::lab::mission::MissionStage;

const LOSS: &str = "Press u to go back";
/// How often a key is held.
const PRESSES: usize = 24;

/// The exercises and missions of the course, each with the index of its task.
fn tasks() -> Vec<(&'static LessonCard, usize)> {
    let mut all = Vec::new();
    for card in course::course_lessons() {
        let lesson = card.lesson();
        let indexes = (0..lesson.tasks.len()).filter(|index| lesson.tasks[*index].kind == TaskKind::Exercise);
        all.extend(indexes.map(|index| (card, index)));
    }
    all
}

fn is_all_ticked(state: &State) -> bool {
    page(state).runner.conditions_with_status().iter().all(|(_, is_met)| *is_met)
}

/// Presses keys, and returns whether the screen then reports a loss. All goals must be ticked exactly after a win.
#[track_caller]
fn loses(state: &mut State, keys: &str) -> bool {
    let seen = after(state, keys);
    let stage = state.screens.lab().and_then(|lab| lab.run.mode().mission()).map(|mission| mission.stage);
    let is_lost = seen.contains(LOSS) || stage == Some(MissionStage::GoalMissed);

    assert_eq!(is_all_ticked(state), page(state).is_task_solved(), "{seen}");
    assert!(!(is_all_ticked(state) && is_lost), "{seen}");
    is_lost
}

/// Holds a key until the task is won, or for long enough. It does not wait for the search that finds a loss.
fn hold(key: &str, card: &LessonCard, index: usize) -> State {
    let mut state = lesson_after(&card.id, index, "", Language::En);
    for _ in 0..PRESSES {
        press(&mut state, key);
        assert_eq!(is_all_ticked(&state), page(&state).is_task_solved(), "{} {index}: {key}", card.id);
        if page(&state).is_task_solved() {
            break;
        }
    }
    state
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn holding_one_key_ticks_all_goals_only_by_winning() {
    in_parallel(tasks(), |(card, index)| {
        hold("space", card, index);
        hold("→", card, index);
    });
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn heavy_one_undo_ends_the_loss_that_holding_a_key_has_caused() {
    in_parallel(tasks(), |(card, index)| {
        for key in ["space", "→"] {
            let mut state = hold(key, card, index);
            assert!(!(loses(&mut state, "") && loses(&mut state, "u")), "{} {index}: {key}", card.id);
        }
    });
}

/// A learner who asks for no hint, and knows only the keys that the task, its goals and the footer have shown.
struct Learner {
    state: State,
    known_keys: Vec<Input<'static>>,
}

impl Learner {
    fn read_screen(&mut self) {
        let footer = screen(&mut self.state, NORMAL).pop().unwrap();
        let offers = footer.split("  ").filter_map(|offer| offer.split_whitespace().next());
        let mut names: Vec<String> = offers.map(String::from).collect();

        if let Some(lab) = self.state.screens.lab() {
            names.extend(
                lab.run.mode().mission().unwrap().goal_text.split('`').skip(1).step_by(2).map(String::from),
            );
        } else {
            let blocks = page(&self.state).runner.page_items().into_iter().flat_map(|item| item.blocks);
            let spans = blocks.flat_map(|block| block.spans);
            names.extend(spans.filter(|span| span.style.is_key_name).map(|span| span.text));
        }

        self.known_keys.extend(names.iter().filter_map(|name| key(name)).map(Input::Key));
        for (group, keys) in [("1-", "1 2 3 4 5"), ("↓", "↓")] {
            if footer.contains(group) {
                self.known_keys.extend(parse(keys));
            }
        }
    }

    fn press(&mut self, keys: &str) {
        for input in parse(keys) {
            self.read_screen();
            let is_known = matches!(input, Input::MenuItem(_)) || self.known_keys.contains(&input);
            assert!(is_known, "nothing names {input:?}:\n{}", screen(&mut self.state, NORMAL).join("\n"));
            send(&mut self.state, input);
        }
    }

    fn make_move(&mut self, event: &Event) {
        match event {
            Event::Deliver(id) => {
                let ids: Vec<u64> = page(&self.state).deliverable().map(|message| message.id).collect();
                assert!(ids.contains(&id.0), "{event:?} is not on the screen");
                while page(&self.state).selected_message().unwrap().id != id.0 {
                    self.press("↓");
                }
                self.press("space");
            }
            // These messages cannot arrive, so the learner leaves them in flight.
            Event::Drop(_) => {}
            Event::Crash(node) => self.press(&format!("{} k", node.number())),
            Event::Restart(node) => self.press(&format!("{} r", node.number())),
            Event::Timeout(node, ..) => self.press(&format!("{} t", node.number())),
            Event::Request(node, _) => self.press(&format!("{} c", node.number())),
            Event::Partition(groups) => {
                let isolated = groups.0.iter().find(|group| group.len() == 1).unwrap();
                self.press(&format!("{} x", isolated.iter().next().unwrap().number()));
            }
            _ => panic!("no key makes the move {event:?}"),
        }
    }

    fn solve_exercise(&mut self, index: usize) {
        let playthrough = page(&self.state).runner.playthrough();
        let (played, history) = (&playthrough.played_tasks[index], playthrough.run.history());
        let path =
            history.path(played.end_state().moment).split_off(history.path(played.start_state.moment).len());
        let events: Vec<Event> = path.iter().map(|id| history.moment(*id).unwrap().event.clone()).collect();

        for event in events {
            if !page(&self.state).is_task_solved() {
                self.make_move(&event);
            }
        }
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn no_solution_needs_a_key_that_only_a_hint_names() {
    in_parallel(tasks(), |(card, index)| {
        let lesson = card.lesson();
        for language in Language::all() {
            let mut learner =
                Learner { state: lesson_after(&card.id, index, "", language), known_keys: Vec::new() };
            if lesson.is_mission(index) {
                // The first page is skipped unread.
                press(&mut learner.state, "space");
                learner.press(&solutions(lesson.tasks[index].id.get_ref())[0]);
            } else {
                learner.solve_exercise(index);
            }
            assert!(page(&learner.state).is_task_solved(), "{} {index}", card.id);
        }
    });
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn one_habitual_space_loses_no_exercise_of_the_first_part() {
    for (card, index) in tasks().into_iter().filter(|(card, _)| card.chapter == "agree") {
        assert!(!loses(&mut lesson_after(&card.id, index, "", Language::En), "space"), "{} {index}", card.id);
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn whoever_achieves_the_title_wins_in_any_order() {
    for (id, task, keys) in [
        ("kill-a-leader", "successor", "5 t 3 k → →"),
        ("raft-replicate", "stop-writes", "space →*3 c enter →*3 2 k 4 k 5 k c enter r r r →*4"),
        ("raft-commit", "both-sides", "x [Isolate] 3 t → → c enter →*3 1 c enter x [Heal] →*6"),
        ("raft-figure-8", "mid-write", "d d k →*3 c enter →*3 R k →*5 c enter →*3"),
        ("paxos-four-messages", "every-value", "→ → 5 c →"),
        ("paxos-four-messages", "every-value", "5 c →*4"),
        ("paxos-four-messages", "one-down", "4 c enter → → 3 k →"),
        ("paxos-adopt", "two-names", "space → 5 c enter →*5"),
        ("paxos-adopt", "two-names", "→*6 5 c enter →*5"),
    ] {
        let mut state = open(id, task);
        for input in parse(keys) {
            if !page(&state).is_task_solved() {
                send(&mut state, input);
                assert!(!loses(&mut state, ""), "{task}: {}", after(&mut state, ""));
            }
        }
        assert!(page(&state).is_task_solved(), "{task}: {}", after(&mut state, ""));
    }
}

/// A text may say what a key does. Which keys to press, and in what order, belongs in a hint.
#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn no_task_or_goal_reads_as_a_list_of_steps() {
    for (card, index) in tasks() {
        let state = lesson_after(&card.id, index, "", Language::En);
        let items = page(&state).runner.page_items();
        let text = items.iter().flat_map(|item| plain_lines(&item.blocks)).collect::<Vec<_>>().join(" ");
        for words in ["Press ", "Select ", "Then ", "nly then", "until "] {
            assert!(!text.contains(words), "{}: {text}", card.id);
        }
    }
}

#[test]
fn no_goal_is_ticked_by_a_forbidden_move_or_after_it() {
    for (id, task, keys, goals) in [
        ("raft-election", "step-down", "5 k", "○ Make n5 a follower"),
        ("raft-election", "step-down", "5 k r", "○ Make n5 a follower"),
        (
            "raft-election-restriction",
            "anyway",
            "1 r k 2 t →*6 3 t → →",
            "○ Get n3 elected. (done, but after the mistake) ✗ Leave n1",
        ),
    ]
    .thin(3)
    {
        let mut state = open(id, task);
        assert!(loses(&mut state, keys));
        let seen = screen(&mut state, (120, 36)).join(" ");
        assert!(seen.split_whitespace().collect::<Vec<_>>().join(" ").contains(goals), "{seen}");
    }
}

#[test]
fn a_move_on_the_first_page_of_a_mission_is_made_in_the_lab() {
    for (id, task, keys) in
        [("raft-commit", "both-sides", "x [in the minority]"), ("paxos-four-messages", "one-down", "3 k")]
    {
        let mut state = open(id, task);
        let seen = after(&mut state, keys);
        assert!(seen.contains("Goal 1 reached") && moves(&state) == 1, "{seen}");
    }
}
