//! Missions from the command line: the manual's example is checked, played in plain text and exported.

use crate::commands::Place;
use crate::common::program::{ProcessOutput, run};
use crate::common::tier::Thin;
use crate::progress_class::own_lesson;

const MANUAL: &str = include_str!("../../docs/write-a-mission.md");

/// The manual's lesson, with its mission as the only task.
pub fn example() -> String {
    let mut blocks = MANUAL.split("```toml\n").skip(1).filter_map(|rest| rest.split("```").next());
    let (head, _) = own_lesson().split_once("[[task]]").unwrap();
    let mission = blocks.find(|block| block.contains("kind = \"mission\"")).unwrap();
    format!("{head}{mission}")
}

fn synod(lesson: &str, arguments: &[&str], input: &str) -> ProcessOutput {
    let folder = tempfile::tempdir().unwrap();
    std::fs::write(folder.path().join("own.toml"), lesson).unwrap();
    run(folder.path(), folder.path(), "en", &[arguments, &["own.toml"]].concat(), input)
}

#[test]
fn the_mission_in_the_manual_passes_the_check() {
    let checked = synod(&example(), &["check"], "");
    assert_eq!(checked.code, Some(0), "{}", checked.err);
}

/// Checks that these replacements cause an error with this advice, on the line that has `place`.
#[track_caller]
fn assert_reported(changes: &[(&str, &str)], place: &str, advice: &str) {
    let lesson = changes.iter().fold(example(), |lesson, (old, new)| lesson.replace(old, new));
    let line = lesson.lines().position(|line| line.contains(place)).unwrap() + 1;

    let errors = synod(&lesson, &["check"], "").err;
    let is_wanted = |error: &str| error.starts_with(&format!("own.toml:{line}:")) && error.contains(advice);
    assert!(errors.lines().any(is_wanted), "no {advice:?} on line {line}:\n{errors}");
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_mistake_in_a_mission_gets_its_file_line_and_fix() {
    let task = "id = \"depose\"";
    let (first, second) = ("'n1' in cut_off", "ever(leaders|length == 2) and n1.term > before.n1.term");

    assert_reported(&[("\"mission\"", "\"misson\"")], "misson", "Did you mean `mission`?");
    assert_reported(&[("\"mission\"", "\"act\"")], task, "Write kind = \"mission\"");
    assert_reported(&[("[[task.goal", "[[task.gaol")], task, "[[task.goal]] tables");
    assert_reported(&[("\"mission\"", "\"mission\"\nexpect = [\"n2.up\"]")], task, "Write them as `reach`");
    assert_reported(&[(first, "'n1' in cut_of")], "cut_of", "Did you mean `cut_off`?");
    assert_reported(&[("\"mission\"", "\"mission\"\nreplay = true")], task, "`replay` needs a bug");
    assert_reported(&[("chained = true", "")], second, "Write `chained = true`");
    assert_reported(&[("before.n1.term", "before.n1.trem")], "trem", "Did you mean");
    assert_reported(&[("ever(leaders|length == 2)", "ever(n2.role == 'leder')")], "leder", "Did you mean");
    assert_reported(&[("n1 is no longer", &"Very long. ".repeat(5))], "Very long", "room for 50");
    assert_reported(&[(first, "n3.up")], "n3.up", "Change `reach`");
    assert_reported(&[(second, "not n3.up")], "n3.up", "does not reach goal 2");
    assert_reported(&[(first, "step > 12"), (second, "step > 13")], task, "Add a goal that needs an action");
    assert_reported(&[("n1.role != 'leader'", "n3.up")], "n3.up", "Make `missed` stricter");
    assert_reported(&[("\"isolate n1\"", "\"back 2\"")], "back 2", "Go back fewer steps");
    assert_reported(&[("\"heal\"", "\"inject forget-vote\", \"heal\"")], "inject", "task's `start`");
    assert_reported(&[("Cut n1 off", &"Very long. ".repeat(7))], "Very long", "Move the details");
}

#[test]
fn a_mission_is_played_in_plain_text() {
    let input = "back 3\nreset\nkill n1\nundo\nisolate n1\nrewind\nisolate n1\nhint\ntimeout n2\nsettle\nheal\nfire n2 heartbeat\nphase\n";
    let out = synod(&example(), &["learn", "--plain"], input).out;

    let mut rest = out.as_str();
    for text in [
        "Mission: Depose a leader",
        "Goal 1/2",
        "The mission starts here.",
        "In a mission, you cannot",
        "no longer the leader",
        "Goal 1 reached.",
        "Goal 1/2",
        "Goal 2/2",
        "a higher term",
        "Solved!",
        "Lesson complete.",
    ] {
        (_, rest) = rest.split_once(text).unwrap_or_else(|| panic!("no {text:?} in its place:\n{out}"));
    }
}

#[test]
fn an_exported_page_has_the_goals_the_hints_and_the_solution() {
    let page = synod(&example(), &["page"], "").out;
    for text in
        ["Mission: Depose a leader", "Cut n1 off with", "a higher term", "steps down", "--task depose"]
    {
        assert!(page.contains(text), "{text}");
    }
}

fn play_both_sides(place: &Place, input: &str) -> String {
    place.fed(&["learn", "--plain", "raft-commit", "--task", "both-sides"], input).good()
}

#[test]
fn a_hint_in_plain_text_names_a_move_only_after_the_learner_has_moved() {
    let play = |input: &str| synod(&example(), &["learn", "--plain"], input).out;
    let unmoved = play("hint\nhint\n");
    assert!(!unmoved.contains("Your next move") && unmoved.contains("steps down"), "{unmoved}");

    let asked_twice = play("isolate n1\nhint\nhint\nhint\n");
    let (_, rest) = asked_twice.split_once("Your next move could be to make n2 time out.").unwrap();
    assert!(rest.contains("steps down") && !rest.contains("Solved!"), "{asked_twice}");
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn typing_what_the_hints_say_wins_in_plain_text_and_earns_credit() {
    for language in ["en", "zh"] {
        let mut input = String::from("phase\nphase\nphase\n");
        let is_won = (0..30).any(|_| {
            let folder = tempfile::tempdir().unwrap();
            input += "hint\n";
            let arguments = ["learn", "--plain", "raft-figure-8", "--task", "mid-write"];
            let out = run(folder.path(), folder.path(), language, &arguments, &input).out;

            // The last line says where the input has ended, and the one before it is the hint.
            let hint = out.trim_end().lines().nth_back(1).unwrap();
            input += &format!("{}\n", hint.split('`').nth(1).unwrap_or_default());
            std::fs::read_to_string(folder.path().join("progress.toml")).unwrap().contains("solved-mid-write")
        });
        assert!(is_won, "{input}");
    }
}

#[test]
fn a_written_hint_in_plain_text_names_a_whole_command_or_none() {
    let arguments = ["learn", "--plain", "paxos-four-messages", "--task", "one-down"];
    let out = Place::new().fed(&arguments, "hint\nkill n1\nhint\n").good();
    let (_, hints) = out.split_once("Any of the three will do.\n").unwrap();

    let hints = hints.lines().filter(|line| !line.starts_with("Goal") && !line.contains("synod learn"));
    let commands: Vec<&str> = hints.flat_map(|line| line.split('`').skip(1).step_by(2)).collect();
    assert_eq!(commands, ["crash n3", "request n4 Momo"], "{out}");
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn plain_text_names_the_other_ending_and_one_of_two_messages_on_a_route() {
    let play = |lesson, task, input: &str| {
        Place::new().fed(&["learn", "--plain", lesson, "--task", task], input).good()
    };
    let out = play("raft-figure-8", "mid-write", "timeout n3\ntimeout n2\nhint\n");
    assert!(out.contains("For the other ending: Your next move could be to make n2 time out."), "{out}");

    let out = play("paxos-four-messages", "overtake", "timeout n5\nhint\nhint\n");
    let (_, hint) = out.split_once("Your next move could be to deliver “Prepare(2.n5)”").unwrap();
    let command = hint.split('`').nth(1).unwrap();
    let out = play("paxos-four-messages", "overtake", &format!("timeout n5\n{command}\n"));
    assert!(out.contains("promises to reject ballots below 2.n5"), "{out}");
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn plain_text_says_that_a_played_ending_earns_no_credit_and_starts_afresh() {
    let place = Place::new();
    let play = |input| place.fed(&["learn", "--plain", "raft-figure-8", "--task", "mid-write"], input).good();
    play("");
    place.write("state/progress.toml", include_str!("../fixtures/v0.14.0/played-missions.toml"));

    let out = play("rewind\nrewind\n");
    let mut rest = out.as_str();
    for text in
        ["type `rewind` twice", "Type `rewind` to start afresh", "Goal 3/3", "starts afresh", "Goal 1/3"]
    {
        (_, rest) = rest.split_once(text).unwrap_or_else(|| panic!("no {text:?} in its place:\n{out}"));
    }
    assert!(!play("").contains("resumes"));
}

#[test]
fn plain_text_gives_a_later_hint_of_a_built_in_lesson_only_before_the_first_move() {
    const LATER: &str = "Deliver n1’s RequestVote to n3.";
    let play = |input| Place::new().fed(&["learn", "--plain", "quorum", "--task", "witness"], input).good();
    assert!(play("hint\nhint\n").contains(LATER));

    let out = play("deliver n1>n3\nhint\nhint\n");
    assert!(
        out.contains("reaches it first") && out.contains("Your next move") && !out.contains(LATER),
        "{out}"
    );

    let before_third_goal = "isolate n1\nrequest n1 mine=1\n";
    let out = play_both_sides(&Place::new(), &format!("{before_third_goal}hint\nhint\n"));
    assert!(out.contains("until the majority has a leader"), "{out}");
    let out = play_both_sides(&Place::new(), &format!("{before_third_goal}timeout n3\nhint\nhint\n"));
    assert!(out.contains("Your next move") && !out.contains("until the majority has a leader"), "{out}");
}

#[test]
fn plain_text_counts_each_hint_once_even_if_the_learner_leaves_at_once() {
    // A hint with a key that is no whole command gets a move in its place.
    let with_key = example().replace("Choose a partition that", "{{ key('links') }} offers a partition that");
    for lesson in [example(), with_key] {
        let place = Place::new();
        place.write("own.toml", lesson);
        for (input, count) in [("hint\nisolate n1\nhint\nquit\n", 2), ("hint\nhint\n", 4)] {
            place.fed(&["learn", "--plain", "own.toml"], input).good();
            assert!(place.synod(&["progress"]).good().contains(&format!("{count} hints used")), "{input}");
        }
    }
}

#[test]
fn a_hint_in_plain_text_does_not_ask_to_select_a_node() {
    let out = play_both_sides(&Place::new(), "isolate n1\nhint\n");
    assert!(out.contains("Type `request n1") && !out.contains("Select"), "{out}");
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_hint_in_plain_text_does_not_repeat_a_value_that_a_log_holds() {
    let arguments = ["learn", "--plain", "raft-election-restriction", "--task", "lose-a-write"];
    let input = "kill n3\nrequest n1 balance+=20\nsettle\nrestart n3\ntimeout n3\nsettle\nhint\n";
    let out = Place::new().fed(&arguments, input).good();
    assert!(out.contains("Type `request n3 balance+=50`"), "{out}");
}

#[test]
fn a_long_run_resumes_in_plain_text_and_can_be_undone() {
    let place = Place::new();
    play_both_sides(&place, "step 2100\nisolate n1\nrequest n1 mine=1\n");
    assert!(place.read("state/progress.toml").len() < 1_000);

    let shown = play_both_sides(&place, "undo\n");
    let (restored, undone) = shown.split_once("Goal 3/4").unwrap();
    assert!(restored.contains("mine") && undone.contains("Goal 2/4"), "{shown}");
}

#[test]
fn an_import_keeps_the_mission_that_has_come_further() {
    let inputs = ["isolate n1\n", "isolate n1\nrequest n1 mine=1\n"];
    for (own, imported) in [(inputs[0], inputs[1]), (inputs[1], inputs[0])].thin(2) {
        let (here, there) = (Place::new(), Place::new());
        play_both_sides(&here, own);
        play_both_sides(&there, imported);
        here.write("other.toml", there.read("state/progress.toml"));
        here.synod(&["progress", "import", "other.toml"]).good();

        let shown = play_both_sides(&here, "");
        assert!(shown.contains("Goal 3/4") && shown.contains("mine"), "{shown}");
    }
}
