//! `synod learn --plain` and `synod lessons` in the real program: a whole lesson from the first text to the end.

use crate::common::program::{assert_in_order, run, synod, synod_in};
use crate::common::tier::sample;
use std::path::Path;
use synod::i18n::Language;
use synod::teaching::lesson::format::TaskKind;
use synod::teaching::lesson::library::{LessonCard, library};

/// A learner's input in `kill-a-leader`: two hands-on tasks, and a wrong answer.
const LEADER: &str = "crash n3
fire n5 election
settle
crash n5
crash n1
crash n3
fire n2 election
settle
1
";

#[test]
fn a_lesson_is_reported_in_sentences_and_a_line_for_each_server_that_changed() {
    let done = synod("en", &["learn", "kill-a-leader", "--plain"], LEADER);
    assert_eq!((done.code, done.err.as_str()), (Some(0), ""), "{}", done.out);
    assert_in_order(
        &done.out,
        &[
            "Electing a leader\n",
            "1 of 9",
            "The bank switches to Raft",
            "n3 becomes leader.",
            "n3  leader",
            "6 of 9",
            "A node cannot promote itself",
            "You chose: “It fails, because the previous leader is down.”",
            "An election does not need the previous leader",
            "Any three of the five nodes can elect a leader",
        ],
    );
    assert!(!done.out.contains("[[") && !done.out.contains("{{"), "{}", done.out);
}

#[test]
fn an_exercise_shows_par_explains_moves_and_starts_over() {
    let input = "timeout n1\nrewind\ntimeout n1\ntimeout n2\ntimeout n3\n";
    let done = synod("en", &["learn", "golf-three-candidates", "--plain", "--task", "goal"], input);
    assert_in_order(
        &done.out,
        &["Steps: 0 (par: 3)", "starts an election", "back at the start", "Solved in 3"],
    );
}

#[test]
fn a_script_gets_the_exam_question_without_a_line_for_it() {
    let done =
        synod("en", &["learn", "one-server", "--plain", "--task", "you-decide"], "hint\nhint\nhint\n1\n");
    assert_in_order(&done.out, &["Answer this exam question", "Lesson complete"]);
}

#[test]
fn a_message_is_selected_in_the_way_that_the_task_describes() {
    let done = synod("en", &["learn", "one-server", "--plain", "--task", "you-decide"], "deliver n1>n2\n");
    assert_in_order(&done.out, &["Use `FROM>TO` to select a message", "n2 applies +20"]);
}

#[test]
fn the_input_may_end_early() {
    for input in ["", "crash n3\n", "quit\n"] {
        let done = synod("en", &["learn", "kill-a-leader", "--plain", "--task", "successor"], input);
        assert_eq!(done.code, Some(0), "{done:?}");
    }
}

#[test]
fn an_unknown_lesson_or_task_suggests_the_closest_match() {
    for (arguments, said) in [
        (["learn", "raft-electon", "--plain"].as_slice(), "Did you mean `raft-election`?"),
        (&["learn", "quorum", "--plain", "--task", "room"], "Did you mean `rooms`?"),
        (&["learn", "none.toml", "--plain"], "Cannot read none.toml"),
    ] {
        let done = synod("en", arguments, "");
        assert_eq!((done.code, done.out.as_str()), (Some(2), ""));
        assert!(done.err.starts_with("synod: ") && done.err.contains(said), "{}", done.err);
    }
}

#[test]
fn a_lesson_can_be_played_from_a_file() {
    let folder = tempfile::tempdir().unwrap();
    let text = include_str!("../../lessons/agree/quorum.toml");
    std::fs::write(folder.path().join("my.toml"), text.replace("Why a majority is needed", "My own"))
        .unwrap();
    let done = synod_in(folder.path(), &["learn", "my.toml", "--plain"]);
    assert!(done.code == Some(0) && done.out.starts_with("My own\n"), "{done:?}");
    std::fs::write(folder.path().join("my.toml"), text.replace("fire n5", "fier n5")).unwrap();
    let done = synod_in(folder.path(), &["learn", "my.toml", "--plain"]);
    assert_eq!(done.code, Some(2), "{done:?}");
    assert!(done.err.starts_with("my.toml:") && done.err.contains("Did you mean `fire`?"), "{}", done.err);
}

#[test]
fn progress_of_the_plain_mode_is_stored() {
    let state = tempfile::tempdir().unwrap();
    let run = |arguments: &[&str], input| run(state.path(), Path::new("."), "en", arguments, input);
    assert_in_order(&run(&["lessons"], "").out, &["kill-a-leader", "not started"]);
    run(&["learn", "--plain", "kill-a-leader"], "crash n3\n");
    assert_in_order(
        &run(&["lessons"], "").out,
        &["kill-a-leader", ") in progress", "raft-election", "not started"],
    );
    assert_eq!(run(&["learn", "kill-a-leader", "--plain"], LEADER).code, Some(0));
    assert_in_order(&run(&["lessons"], "").out, &["kill-a-leader", "finished"]);
    // Without a name, it is the next unfinished lesson.
    assert_in_order(&run(&["learn", "--plain"], "").out, &["Why replicas must agree on an order"]);
}

#[test]
fn lessons_are_listed_by_chapter() {
    let done = synod("en", &["lessons"], "");
    assert_in_order(
        &done.out,
        &["Why nodes must agree\n", "one-server", "Raft\n", "raft-election", "Paxos\n"],
    );
    let done = synod("zh", &["lessons", "--json"], "");
    let list: serde_json::Value = serde_json::from_str(&done.out).unwrap();
    assert_eq!((&list[0]["id"], &list[0]["chapter"]), (&"one-server".into(), &"agree".into()));
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn every_lesson_is_reported_from_its_first_text_to_its_end() {
    for lesson in sample(library(), 30).map(LessonCard::lesson) {
        let mut input = String::new();
        for (index, task) in lesson.tasks.iter().enumerate() {
            match task.kind {
                TaskKind::Exercise if lesson.is_mission(index) => {
                    input.extend(task.commands().map(|command| format!("{}\n", command.command)));
                }
                TaskKind::Predict => input.push_str("1\n"),
                // After the last hint, the solution is shown.
                TaskKind::Exercise => {
                    let hints = task.hints.get(Language::En).map_or(0, Vec::len);
                    input.push_str(&"hint\n".repeat(hints + 1));
                }
                TaskKind::Read => {}
            }
        }
        for (language, over) in [("en", "Lesson complete."), ("zh", "本课已完成。")] {
            let done = synod(language, &["learn", "--plain", lesson.id.get_ref()], &input);
            assert_eq!(
                (done.code, done.err.as_str()),
                (Some(0), ""),
                "{}: {}",
                lesson.id.get_ref(),
                done.out
            );
            assert!(done.out.contains(over), "{}: {}", lesson.id.get_ref(), done.out);
        }
    }
}

#[test]
fn the_exam_question_is_printed_once_before_its_answer() {
    let out = synod("en", &["learn", "kill-a-leader", "--plain"], LEADER).out;
    let question = "How does Raft elect a leader";
    assert_eq!(out.matches(question).count(), 1, "{out}");
    assert_in_order(&out, &[question, "By majority vote."]);
}

#[test]
fn without_a_terminal_plain_lessons_are_recommended() {
    for language in ["en", "zh"] {
        let done = synod(language, &["learn"], "");
        assert!(done.code == Some(2) && done.err.contains("--plain"), "{done:?}");
    }
}

#[test]
#[cfg(target_os = "linux")]
fn ctrl_c_ends_a_plain_lesson_in_process_1() {
    let options = ["--map-root-user", "--pid", "--kill-child"];
    let probe = std::process::Command::new("unshare").args(options).arg("true").output();
    if !probe.is_ok_and(|output| output.status.success()) {
        eprintln!("Skipped, because this system allows no process namespace.");
        return;
    }

    let state = tempfile::tempdir().unwrap();
    let command = [env!("CARGO_BIN_EXE_synod"), "--state-dir", ".", "--lang", "en", "learn", "--plain"];
    let arguments = [&options[..], &command].concat();
    let mut terminal = crate::common::pty::Terminal::of("unshare", state.path(), &arguments, &[]);
    terminal.wait_for("1 of ");
    terminal.press("\x03");
    assert_eq!(terminal.end(), 130);
}

#[test]
fn a_trade_off_prints_its_figures_and_its_conclusion() {
    let printed = synod("en", &["learn", "all-or-majority", "--plain"], "").out;
    let parts = [
        "4 s  n3 killed",
        "All: sync",
        "until the run ends",
        "A majority: Raft",
        "delay every write",
        "learn quorum",
    ];
    assert_in_order(&printed, &parts);

    assert!(synod("en", &["learn", "all-or-majority", "--task", "x"], "").err.contains("Leave out --task"));
    assert!(synod("en", &["learn", "all-or-majorty"], "").err.contains("all-or-majority"));
}

#[test]
fn a_lesson_says_so_only_if_it_continues_from_other_nodes_than_the_learners() {
    let says_so = |input| {
        let done = synod("en", &["learn", "paxos-learn", "--plain", "--task", "riddle"], input);
        assert!(done.out.contains("Solved in"), "{}", done.out);
        done.out.contains("continues from synod’s solution")
    };
    assert!(says_so("deliver n2>n1,n2,n3 propose\ncrash n2\n"));
    assert!(!says_so("deliver n2>n3,n1 propose\ncrash n2\n"));
}

#[test]
fn an_exercise_takes_the_words_of_a_mission() {
    let input = "undo\ncrash n3\nphase\nfire n5 election\nphase\nundo\nphase\nback\nphase\nphase\n";
    let done = synod("en", &["learn", "kill-a-leader", "--plain", "--task", "successor"], input);
    assert_in_order(
        &done.out,
        &["nothing to undo", "only if you fire it", "Took back 3 moves.", "Took back 1 move.", "n5  leader"],
    );
}

#[test]
fn undo_takes_back_a_rewind_in_an_exercise() {
    let input = "crash n3\nfire n5 election\nrewind\nundo\nphase\nphase\n";
    let done = synod("en", &["learn", "kill-a-leader", "--plain", "--task", "successor"], input);
    assert_in_order(&done.out, &["back at the start", "before you rewound", "n5  leader"]);
}
