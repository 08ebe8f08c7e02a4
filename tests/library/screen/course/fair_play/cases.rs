//! Ways of playing that once broke a rule.

use super::mission_ways::reach_goal;
use super::own_moves::{THOROUGH, win_after};
use super::player::Player;
use crate::common::tier::Thin;
use synod::i18n::Language;
use synod::teaching::lesson::lesson;
use synod::tui::app::bindings::footer_keys;

/// Presses keys at `lesson/task`.
fn after(place: &str, keys: &str) -> Player {
    after_in(Language::En, place, keys)
}

fn after_in(language: Language, place: &str, keys: &str) -> Player {
    let (id, task) = place.split_once('/').unwrap();
    let mut player = Player::open(id, lesson(id).unwrap().task_index(task).unwrap_or(0), language);
    player.press(keys);
    player
}

#[track_caller]
fn assert_fair(player: &Player) {
    let findings: Vec<&str> = player.outcome.findings.values().map(String::as_str).collect();
    assert!(findings.is_empty(), "{}", findings.join("\n"));
}

/// Presses keys, and then wins by the hints.
#[track_caller]
fn finish(place: &str, keys: &str) -> Player {
    let mut player = after(place, keys);
    player.finish_exercise();
    assert_fair(&player);
    player
}

#[test]
fn the_footer_offers_the_arrows_only_while_there_is_more_to_select() {
    let offers_arrows = |keys| {
        let player = after("paxos-four-messages/one-down", keys);
        footer_keys(&player.state).iter().any(|(_, label)| *label == "↑↓")
    };
    assert!(!offers_arrows("space"));
    assert!(offers_arrows("space c enter"));
}

#[test]
fn the_arrow_delivers_no_message_of_another_sender() {
    assert!(!finish("one-server/you-decide", "↓*3 →").outcome.has_lost);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn the_arrow_leaves_older_heartbeats_in_flight() {
    for place in ["mystery-b/again", "golf-kept/goal"] {
        let player = after(place, "c →");
        assert_fair(&player);
        assert_eq!(player.moves().len(), 3, "{}", player.screen);
    }
}

#[test]
fn a_second_arrow_delivers_the_replies() {
    let player = after("raft-election/step-down", "↓*4 → →");
    assert_fair(&player);
    assert!(player.page().is_task_solved(), "{}", player.screen);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn keys_and_hints_work_beside_cut_links() {
    finish("raft-one-way/keep", "3 x x d");
    finish("all-or-nothing/worst-moment", "→ → x k d");
    finish("one-decides/cable", "1 x");
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_timeout_that_names_a_leader_needs_no_typing_and_loses_nothing() {
    for keys in ["t", "t t"].thin(2) {
        assert!(!finish("broken-random-leader/prevent", keys).outcome.has_lost, "{keys}");
    }

    let player = after("broken-random-leader/prevent", "t t 2 t");
    assert!(player.shows("The mistake was to make n2 time out and appoint n2."), "{}", player.screen);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_learner_who_follows_a_hint_in_another_way_is_not_told_to_go_back() {
    for (place, keys) in [("golf-figure-8/goal", "→ H t → →"), ("one-decides/cable", "3 t → → x h")]
    {
        for language in Language::all() {
            let player = after_in(language, place, keys);
            assert_fair(&player);
            assert!(!player.is_lost() && !player.says("way.hint-passed"), "{}", player.screen);
        }
    }
}

#[test]
fn obeying_the_hint_gets_the_reported_name_chosen() {
    let mut player = after("paxos-adopt/half-accepted", "space space k h h");
    assert!(player.shows("deliver the Promise that reports Momo first"), "{}", player.screen);

    player.press("d d 5 c enter → ↓ ↓ space →*3");
    assert!(player.says("mission.one-ending") && player.shows("Momo is chosen"), "{}", player.screen);
}

#[test]
fn the_written_hints_for_a_second_ending_wait_until_the_learner_has_rewound() {
    let mut player = after("raft-figure-8/mid-write", "space space → k d k space 2 t →*3 c enter →*6 H");
    assert!(player.says("mission.one-ending") && player.says("mission.searching"), "{}", player.screen);

    player.press("R H");
    assert!(player.shows("Hint: The $50 is lost only if a node without it"), "{}", player.screen);
    player.press("H");
    assert!(player.shows("drop both messages"), "{}", player.screen);
    assert_fair(&player);
}

#[test]
fn the_first_key_that_an_exercise_names_does_not_lose_it() {
    let mut player = after("raft-figure-8/goal", "");
    assert!(player.shows("t starts an election, and r restarts a node."), "{}", player.screen);
    player.press("t");
    assert!(!player.is_lost(), "{}", player.screen);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_new_deposit_does_not_look_like_the_one_that_a_goal_names() {
    let player = after("raft-log-repair/save", "3 t → → c →");
    assert!(player.screen.matches("+60").count() >= 4, "{}", player.screen);
}

#[test]
fn goals_stay_below_many_messages() {
    assert_fair(&after("golf-vanished/goal", "c 2 t ↓ space ↓ space c space"));
}

#[test]
fn a_question_shows_all_of_its_code() {
    let mut player = after("broken-request-vote/", "");
    while !player.page().is_question() {
        player.press("space");
    }
    player.press("1");
    assert_fair(&player);
    assert!(player.shows("grant the vote"), "{}", player.screen);
}

#[test]
fn the_lesson_says_when_it_leaves_the_learners_run() {
    assert!(finish("paxos-learn/riddle", "→ 2 k").says("exercise.continues"));
}

#[test]
fn a_loss_is_blamed_on_the_promise_and_not_on_its_consequences() {
    let player = after("paxos-adopt/ask-others", "→*3");
    assert!(player.shows("The mistake was to deliver “Promise"), "{}", player.screen);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_win_follows_from_before_the_blamed_move() {
    assert!(finish("paxos-adopt/ask-others", "→*3").outcome.has_lost);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_long_way_with_the_lessons_own_request_is_found() {
    assert!(!finish("raft-retry/twice", "t").outcome.has_lost);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_missed_chance_is_no_loss_if_the_same_idea_works_again() {
    for (place, keys) in
        [("mystery-a/again", "3 t → →"), ("mystery-b/again", "→"), ("mystery-c/again", "3 t")]
    {
        assert!(!finish(place, keys).outcome.has_lost, "{place}");
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_missed_chance_is_no_loss_if_the_round_in_flight_can_go_on_without_one_node() {
    for keys in ["1 t ↓ →", "1 t → →", "1 t → 1 t → →", "1 t 1 t ↓ → ↓ →"] {
        assert!(!finish("mystery-e/again", keys).outcome.has_lost, "{keys}");
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_way_with_other_leaders_or_another_bug_is_found() {
    let runs = [
        ("golf-vanished/goal", "3 t →*3 ↓ space 2 c 2 t"),
        ("broken-repair-ladder/goal", "2 c → 2 t"),
        ("mystery-b/again", "3 t →"),
        ("mystery-c/again", "2 c 1 t →*3"),
        ("mystery-c/again", "2 c 3 c →"),
    ];
    let lost: Vec<_> = runs.iter().filter(|(place, keys)| finish(place, keys).outcome.has_lost).collect();
    assert!(lost.is_empty(), "{lost:?}");
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_node_that_the_solution_never_asks_gets_the_deposit_that_the_text_names() {
    for place in ["golf-figure-8/goal", "golf-vanished/goal"] {
        let player = after(place, "3 c");
        assert!(player.shows("$20 at another node") && player.shows("(+20)"), "{}", player.screen);
    }
}

#[test]
fn a_stray_move_after_the_win_unticks_no_goal() {
    let player = after("one-decides/cable", "3 x t x k");
    assert!(player.page().is_task_solved() && !player.shows("○ The network"), "{}", player.screen);
    assert_eq!(player.moves().len(), 2);
}

#[test]
fn a_goal_that_does_not_count_says_why() {
    for (place, keys, label) in [
        ("kill-a-leader/successor", "5 t → →", "○ Get n5 elected. (done, but after the mistake)"),
        ("broken-random-leader/prevent", "space space", "appointment in flight. (reached the wrong way)"),
        ("raft-replicate/thief", "→ →", "○ Make n1 confirm the deposit. (done, but after the mistake)"),
    ]
    .thin(3)
    {
        let player = after(place, keys);
        assert!(player.shows(label), "{}", player.screen);
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn the_last_hint_of_figure_8_can_be_followed_from_a_near_win() {
    for language in Language::all() {
        let mut player = after_in(language, "raft-figure-8/goal", "1 t →*5 2 r t → → H H");
        assert!(player.says("way.time-out"), "{}", player.screen);
        player.press("t → →");
        assert!(player.page().is_task_solved(), "{}", player.screen);
    }
}

#[test]
fn a_card_names_a_learned_value_that_differs_from_the_accepted_one() {
    for (language, label) in [(Language::En, "learned Kiki"), (Language::Zh, "已获知 Kiki")].thin(2) {
        let player = after_in(language, "paxos-four-messages/every-value", "5 c →*4");
        assert_eq!(player.screen.matches(label).count(), 2, "{}", player.screen);
        assert_fair(&player);
    }
}

#[test]
fn the_written_hint_for_a_missed_goal_waits_until_the_goal_can_be_reached_again() {
    let mut player = after("paxos-four-messages/one-down", "space 4 c enter →*3");
    player.undo_missed_goal();
    assert!(player.outcome.has_lost);
    assert_fair(&player);

    player.press("H");
    assert!(player.shows("Hint: Any of the three"), "{}", player.screen);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_missed_goal_that_needs_a_new_round_can_be_reached_after_going_back() {
    let runs = [
        (
            "paxos-adopt/half-accepted",
            "space space 4 k d d 1 k k space 5 c enter →*4 R d space d d d 2 k space 5 c enter →*4",
        ),
        (
            "paxos-adopt/half-accepted",
            "space d space d k u space 4 k 2 k 5 t c enter H →*5 R d d k d d space d 3 space k 5 k u c enter →*5",
        ),
        ("raft-replicate/stop-writes", "space →*3 c enter H →*3 2 2 t k d 4 space k space 5 space k"),
        ("paxos-adopt/half-accepted", "space H d d d k space 4 k 2 k 5 t c enter t →*5"),
        ("raft-figure-8/mid-write", "space space k H k 2 t →*3 t c enter →*5 R 2 x [Isolate] k 3 →"),
        ("raft-figure-8/mid-write", "space k →*6 c enter d →*3 R d 2 d space k →"),
    ];
    for (place, keys) in runs {
        let mut player = after(place, keys);
        player.undo_missed_goal();
        assert!(player.outcome.has_lost, "{}", player.screen);
        assert_fair(&player);
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn the_search_finds_no_way_to_a_goal_that_is_lost_for_good() {
    for place in ["paxos-adopt/half-accepted", "raft-figure-8/mid-write"] {
        assert!(reach_goal(after(place, "space").state, 300), "{place}");
        // The value is now chosen, or the entry committed.
        assert!(!reach_goal(after(place, "space → →").state, 300), "{place}");
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_mistake_that_was_made_up_for_is_not_blamed() {
    // The new heartbeat replaces the dropped one.
    for (keys, can_win) in [("3 d", false), ("3 d 3 t ↓ →", true), ("3 d 3 t ↓ → 1 t", false)] {
        let player = after("mystery-d/again", keys);
        assert_eq!(win_after(&player, &player.moves(), THOROUGH), can_win, "{keys}");
    }

    for keys in ["3 d 3 t ↓ → 1 t", "d ↓ space space 3 t 1 t"] {
        assert!(finish("mystery-d/again", keys).outcome.has_lost);
        let player = after("mystery-d/again", keys);
        assert!(player.shows("to make n1 time out."), "{}", player.screen);
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn no_hint_heals_a_partition_that_was_undone() {
    for (place, keys) in
        [("raft-retry/twice", "1 t 1 space 1 k u 2 t 1 x u"), ("golf-vanished/goal", "→ 2 t 3 t 2 d → 2 x u")]
    {
        assert!(finish(place, keys).outcome.is_won, "{place}");
    }
}

#[test]
fn the_footer_offers_to_rewind_a_mission_only_after_its_start() {
    for (keys, is_offered) in
        [("", false), ("k", true), ("k u", false), ("k R", false), ("k R k", true)].thin(3)
    {
        let player = after("raft-figure-8/mid-write", &format!("space {keys}"));
        let has_rewind = footer_keys(&player.state).iter().any(|(_, label)| *label == "R");
        assert_eq!(has_rewind, is_offered, "{keys}");
    }
}

#[test]
fn a_hint_names_a_move_that_wins_at_once() {
    let mut player = after("one-decides/cable", "1 x H H");
    assert!(player.says("way.time-out"), "{}", player.screen);
    player.press("t");
    assert!(player.page().is_task_solved(), "{}", player.screen);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn no_hint_delivers_a_message_that_a_later_ballot_makes_needless() {
    let mut player = after("paxos-four-messages/overtake", "space H H → → H t");
    let mut hints = String::new();
    while !player.page().is_task_solved() {
        player.press("H");
        assert!(player.says("way.next"), "{}", player.screen);
        hints += player.screen.split_once("Your next move").unwrap().1;
        player.press("space");
    }
    assert!(hints.contains("Kiki") && !hints.contains("Momo”"), "{hints}");
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn no_move_is_blamed_after_which_a_hint_has_shown_a_way() {
    let mut player = after("paxos-four-messages/overtake", "space H H → → H");
    assert!(player.says("way.time-out"), "{}", player.screen);
    let hinted = player.moves();
    player.press("→");
    assert!(player.is_lost(), "{}", player.screen);
    player.press("←");
    assert!(player.moves().starts_with(&hinted), "{}", player.screen);

    // Back at the start, only the task's own moves count again.
    player.press(&format!("←*{} space → → →", player.moves().len()));
    assert!(player.is_lost(), "{}", player.screen);
    player.press("←");
    assert!(player.moves().len() < hinted.len(), "{}", player.screen);
}
