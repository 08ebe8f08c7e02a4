//! A learner who goes astray in an exercise is either told that it is lost, or led to the goal by hints.

use crate::common::tier::{Thin, by_tier};
use crate::screen::course::lesson::{NORMAL, home, lesson_after, screen};
use crate::screen::driver::press;
use crate::screen::harness::render;
use std::sync::Arc;
use std::time::Duration;
use synod::i18n::Language;
use synod::teaching::lesson::format::TaskKind;
use synod::teaching::lesson::markup::plain_lines;
use synod::teaching::lesson::{Lesson, Page, course, lesson};
use synod::tui::app::{State, update};
use synod::tui::lesson::LessonScreen;

const PROVED: &str = "with this task’s moves. The mistake was to ";
const UNPROVED: &str = "synod found no way to the goal after this move: ";
const OFFER: &str = "Press u to go back to before that move";
const HINT: &str = "Your next move could be to ";

pub fn open(id: &str, task: &str) -> State {
    lesson_after(id, lesson(id).unwrap().task_index(task).unwrap(), "", Language::En)
}

pub fn page(state: &State) -> &LessonScreen {
    state.screens.lesson().unwrap()
}

pub fn moves(state: &State) -> u64 {
    page(state).runner.learner_run().unwrap().attempt.event_count()
}

/// Presses keys and waits for the background work. Returns the words of an 80x24 screen on one line.
pub fn after(state: &mut State, keys: &str) -> String {
    press(state, keys);
    while synod::tui::lesson::update::time_to_next_tick(page(state)).is_some() {
        update::tick(state, Duration::ZERO);
    }
    let rows = screen(state, NORMAL).join(" ");
    rows.split_whitespace().filter(|word| *word != "┃").collect::<Vec<_>>().join(" ")
}

/// The screen with the last hint, after which the key would offer the solution.
fn hint(state: &mut State) -> String {
    while page(state).runner.has_unshown_hint() {
        press(state, "H");
    }
    after(state, "")
}

/// Solves the task with nothing but the hints on the screen.
fn follow_hints(state: &mut State) {
    for _ in 0..60 {
        if page(state).is_task_solved() {
            return;
        }
        if moves(state) == 0 {
            // No move is left to continue from, and `synod check` proves the author's solution.
            return;
        }
        let text = hint(state);
        let (_, hint) = text.split_once(HINT).unwrap_or_else(|| panic!("no hint in: {text}"));
        let key = match hint.split(' ').next() {
            Some("deliver") => "space",
            Some("kill") => "k",
            Some("restart") => "r",
            Some("make") => "t",
            Some("send") => "c",
            Some("drop") => "d",
            Some("heal" | "isolate") => "x",
            _ => panic!("no key for: {hint}"),
        };
        // The hint may be older than the last choice of a node, so the node is taken from its text.
        if "krtc".contains(key) || hint.starts_with("isolate") {
            let (_, from_number) = hint.split_once(" n").unwrap();
            press(state, &from_number[..1]);
        }
        let text = after(state, key);
        assert!(!text.contains(OFFER), "a hint lost the task: {text}");
    }
    panic!("the hints lead nowhere");
}

/// One random move with the keys that the task offers.
fn random_move(state: &mut State, random: &mut impl FnMut(usize) -> usize) -> String {
    let nodes = page(state).diagram.cards.len();
    press(state, &(1 + random(nodes)).to_string());

    let mut choices: Vec<String> = page(state).needed_verbs().map(String::from).collect();
    let messages = page(state).deliverable().count();
    if messages > 0 {
        choices.extend(std::iter::repeat_n(format!("↓*{} space", random(messages)), 3));
    }
    if choices.is_empty() { String::new() } else { choices.swap_remove(random(choices.len())) }
}

/// Makes random moves, and goes back whenever the task is lost. Returns how often it was.
fn go_astray(state: &mut State, seed: u64, length: usize) -> usize {
    let mut number = seed;
    let mut random = |below: usize| {
        number = number.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        (number >> 33) as usize % below
    };

    let mut losses = 0;
    for _ in 0..length {
        let before = moves(state);
        let keys = random_move(state, &mut random);
        let text = after(state, &keys);
        if page(state).is_task_solved() {
            break;
        }
        if text.contains(OFFER) {
            losses += 1;
            assert!(!after(state, "u").contains(OFFER), "still lost after going back from: {text}");
            // An earlier move is blamed if only keys that the task does not offer could have made up for it.
            assert!(moves(state) <= before);
        } else if moves(state) > before {
            let text = hint(state);
            assert!(text.contains(HINT), "neither a notice nor a way: {text}");
        } else if text.contains(HINT) {
            // The keys have selected a blocked message instead of the one that the hint had selected.
            after(state, "u");
        }
    }
    losses
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn heavy_random_moves_in_every_task_of_the_route_always_leave_a_way_on() {
    let mut losses = 0;
    for card in course::course_lessons() {
        let lesson = card.lesson();
        for (index, task) in lesson.tasks.iter().enumerate() {
            if task.kind != TaskKind::Exercise || lesson.is_mission(index) {
                continue;
            }
            for seed in 0..by_tier(2, 12) {
                println!("{}/{}, seed {seed}", card.id, task.id.get_ref());
                let mut state = open(&card.id, task.id.get_ref());
                losses += go_astray(&mut state, seed, by_tier(6, 14));
                follow_hints(&mut state);
            }
        }
    }
    assert!(losses > 0, "the moves never went astray");
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn the_notice_names_the_losing_move_and_one_key_goes_back_to_before_it() {
    let mut state = open("one-server", "you-decide");
    let text = after(&mut state, "space*4");
    assert!(text.contains(&format!("{PROVED}deliver “×2” from n3 to n2. {OFFER}.")), "{text}");
    assert!(!after(&mut state, "←").contains(OFFER));
    assert_eq!(moves(&state), 1);
}

/// The manual's lesson, at an added goal that allows these verbs.
pub fn goal_allowing(verbs: &str) -> State {
    let manual = include_str!("../../../../docs/write-a-lesson.md");
    let example = manual.split("```toml\n").nth(1).unwrap().split("```").next().unwrap();
    let file = format!(
        r#"{example}
[goal]
text.en = "Elect n2."
reach = "n2.role == 'leader'"
solution = ["timeout n2", "settle"]
allow = [{verbs}]
par = 4
"#
    );

    let lesson = Arc::new(Lesson::parse(file.as_bytes()).unwrap());
    let mut state = State { reduced_motion: true, ..home(Language::En) };
    synod::tui::lesson::update::open(&mut state, lesson, Some(usize::MAX)).unwrap();
    state
}

const WITHOUT_RESTART: &str = r#""fire", "deliver", "settle", "crash""#;

#[test]
fn a_condition_on_a_node_that_stays_down_is_proved_impossible() {
    let mut state = goal_allowing(WITHOUT_RESTART);
    let text = after(&mut state, "1 k 2 k 3 t");
    assert!(text.contains(&format!("{PROVED}kill n2.")), "{text}");
    after(&mut state, "←");
    assert_eq!(moves(&state), 1);
    follow_hints(&mut state);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_move_after_which_the_search_fails_is_not_called_a_mistake_and_can_still_win() {
    let index = lesson("mystery-f").unwrap().task_index("again").unwrap();
    for (language, offer, blame) in
        [(Language::En, "or play on.", "mistake"), (Language::Zh, "继续尝试", "问题")]
    {
        let mut state = lesson_after("mystery-f", index, "", language);
        let text = after(&mut state, "↓*4 space").replace(' ', "");
        assert!(text.contains(&offer.replace(' ', "")) && !text.contains(blame), "{text}");

        press(&mut state, "space ↑*2 space 1 t space ↓ space*3 →");
        assert!(page(&state).is_task_solved(), "{}", after(&mut state, ""));
    }
}

#[test]
fn undoing_a_kill_selects_that_node_again() {
    let down_after = |keys: &str| {
        let mut state = open("all-or-nothing", "worst-moment");
        press(&mut state, keys);
        page(&state).runner.facts().down().intersection(page(&state).visibility.nodes).to_string()
    };
    for undo in ["u", "←", "R"].thin(3) {
        assert_eq!(down_after(&format!("→ k {undo} → k")), "n1", "{undo}");
    }
    assert_eq!(down_after("3 k u k"), "n3");
}

#[test]
fn playing_on_is_no_longer_offered_once_the_loss_is_proved() {
    let mut state = goal_allowing(WITHOUT_RESTART);
    after(&mut state, "1 k 3 k");
    let text = after(&mut state, "2 k");
    assert!(
        text.contains(&format!("moves. synod found no way after this move: kill n3. {OFFER}.")),
        "{text}"
    );
}

#[test]
fn a_search_that_proves_nothing_says_so() {
    let text = after(&mut goal_allowing(WITHOUT_RESTART), "1 k 3 k");
    assert!(text.contains(&format!("{UNPROVED}kill n3. {OFFER}, or play on.")), "{text}");
    assert!(!text.contains("Act on a node"), "{text}");
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_mistake_that_another_key_makes_up_for_is_no_loss() {
    for (id, task, keys) in
        [("kill-a-leader", "successor", "5 k"), ("kill-a-leader", "successor", "3 k 1 k 2 k")]
    {
        let mut state = open(id, task);
        let text = after(&mut state, keys);
        assert!(!text.contains(OFFER), "{text}");
        follow_hints(&mut state);
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_late_loss_is_blamed_on_the_move_after_which_only_other_keys_could_win() {
    let lines = include_str!("../../../../lessons/paxos/paxos-adopt.toml").lines();
    let with_all_keys: Vec<&str> = lines.filter(|line| !line.starts_with("allow =")).collect();
    let lesson = Arc::new(Lesson::parse(with_all_keys.join("\n").as_bytes()).unwrap());
    let mut state = State { reduced_motion: true, ..home(Language::En) };
    synod::tui::lesson::update::open(&mut state, lesson.clone(), lesson.task_index("ask-others")).unwrap();

    // A timeout would still let n5 ask other acceptors.
    assert!(!after(&mut state, "→ →").contains(OFFER));
    let text = after(&mut state, "→");
    assert!(text.contains(&format!("{PROVED}deliver “Promise")), "{text}");
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_repair_counts_even_if_the_keys_leave_no_time_to_assess_it() {
    let text = after(&mut open("mystery-d", "again"), "d ↓ space space 3 t 1 t");
    assert!(text.contains(&format!("{PROVED}make n1 time out. {OFFER}.")), "{text}");
}

#[test]
fn the_hint_names_the_key_that_recovers_and_that_key_has_a_button() {
    let mut state = open("kill-a-leader", "successor");
    let text = after(&mut state, "5 k H H");
    assert!(text.contains("restart n5 (r)"), "{text}");
    crate::screen::app::touch::tap(&mut state, &["restart"]);
    assert_eq!(moves(&state), 2);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_lost_task_marks_the_condition_that_was_broken() {
    let mut state = open("paxos-four-messages", "overtake");
    let text = after(&mut state, "space space");
    assert!(text.contains("✗ Keep Momo from being chosen. ○ Get Kiki chosen."), "{text}");

    let text = after(&mut state, "R");
    assert!(text.contains("✓ Keep Momo from being chosen. ○ Get Kiki chosen."), "{text}");
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_lost_task_keeps_its_instructions_and_gives_its_hints_before_the_solution() {
    let mut state = open("one-server", "you-decide");
    after(&mut state, "space space");
    for written in page(&state).runner.every_hint() {
        let text = after(&mut state, "H");
        for part in ["You are the network.", &plain_lines(&written).concat(), OFFER, "u undo"] {
            assert!(text.contains(part), "no {part} in: {text}");
        }
    }
    press(&mut state, "H enter");
    assert_eq!(page(&state).page(), Page::Animation { beat: 0 });
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_slow_check_says_that_it_is_running_until_it_ends() {
    let lesson = Arc::new(Lesson::parse(include_bytes!("../../../fixtures/slow-exercise.toml")).unwrap());
    let mut state = State { reduced_motion: true, ..home(Language::En) };
    synod::tui::lesson::update::open(&mut state, lesson, Some(0)).unwrap();
    press(&mut state, "space");
    update::tick(&mut state, Duration::from_secs(1));
    let text = screen(&mut state, NORMAL).join(" ");
    assert!(text.contains("Checking whether") || text.contains("finds no way"), "{text}");

    let text = after(&mut state, "");
    assert!(text.contains(UNPROVED) && !text.contains("Checking whether"), "{text}");
}

#[test]
fn a_detour_that_the_author_did_not_foresee_still_has_a_way() {
    // n2 has the deposit now, but n3 can take over and overwrite it.
    let mut state = open("one-decides", "thief");
    assert!(!after(&mut state, "space").contains(OFFER));
    follow_hints(&mut state);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn the_last_task_of_raft_is_solved_by_the_keys_that_its_text_suggests() {
    let mut state = open("raft-figure-8", "goal");
    after(&mut state, "1 t space*6 2 r t space*10 t space space");
    assert!(page(&state).is_task_solved(), "{}", after(&mut state, ""));
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn the_exam_question_keeps_the_learners_own_run() {
    let mut state = open("raft-figure-8", "goal");
    after(&mut state, "1 t space*6 2 r t space*10 t space space");
    let own = page(&state).diagram.clone();
    for key in ["space", "space", "e", "space"] {
        press(&mut state, key);
        assert!(page(&state).diagram == own, "{:?}", page(&state).page());
    }
}

#[test]
fn the_first_task_lists_all_its_messages_on_a_small_screen() {
    let text = after(&mut open("one-server", "you-decide"), "");
    assert!(
        text.matches("· ×2 ●").count() == 2 && text.matches("● +20").count() == 2 && text.contains("●↺ ×2"),
        "{text}"
    );
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_lesson_from_a_file_gets_the_same_guidance() {
    for mistake in ["2 k", "2 x", "2 t 2 t"] {
        let mut state = goal_allowing("");
        assert!(!after(&mut state, mistake).contains(OFFER), "{mistake}");
        follow_hints(&mut state);
    }
}

#[test]
fn on_a_detour_the_written_hints_lead_to_one_from_the_learners_state() {
    let mut state = open("kill-a-leader", "successor");
    after(&mut state, "3 k 1 t");
    let first = after(&mut state, "H");
    assert!(!first.contains(HINT), "{first}");
    assert!((0..3).any(|_| after(&mut state, "H").contains(HINT)));
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn after_a_loss_the_highlighted_key_is_undo() {
    let mut state = open("paxos-four-messages", "overtake");
    for (keys, expected) in [("space", "space"), ("space", "u"), ("u", "space")] {
        after(&mut state, keys);
        let buffer = render(&mut state);
        let (columns, rows) = NORMAL;
        let footer = (0..columns).map(|column| &buffer[(column, rows - 1)]);
        let highlighted = footer.filter(|cell| cell.style().patch(state.theme.highlight) == cell.style());
        assert_eq!(highlighted.map(|cell| cell.symbol()).collect::<String>(), expected);
    }
}

#[test]
fn a_low_screen_shows_the_beginning_of_the_notice() {
    let mut state = open("raft-replicate", "thief");
    assert!(after(&mut state, "→").contains(PROVED));

    let text = screen(&mut state, (40, 12)).join("\n");
    assert!(text.contains("You can no longer reach the goal") && text.contains("H hint"), "{text}");
}
