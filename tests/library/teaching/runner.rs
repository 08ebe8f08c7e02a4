//! A learner's progress through a lesson, with runs of the learner's own.

use std::sync::Arc;
use synod::i18n::Language;
use synod::teaching::lesson::markup::plain_lines;
use synod::teaching::lesson::playthrough::Playthrough;
use synod::teaching::lesson::runner::{Page, ParagraphKind};
use synod::teaching::lesson::{Lesson, Runner};

/// A story with a wait, a jump back, an act, a twin and a goal.
const STORY: &str = r#"
schema = 2
id = "story"
chapter = "raft"
order = 1
level = "easy"
minutes = 1
languages = ["en"]
title.en = "Story"
objective.en = "None"
[cluster]
protocol = "raft"
start = ["plant n1 term=1", "fire n3 election"]
[[task]]
id = "watch"
text.en = "Step {{ step }}"
[[task.beat]]
do = ["settle", "run 1ms", "expect leaders|length == 1", "crash n3"]
say.en = "Then {{ step }}"
[[task.beat]]
do = ["back 2"]
say.en = "Back at {{ step }}"
[[task]]
id = "turn"
kind = "act"
expect = ["not n2.up"]
text.en = "Step {{ step }}"
aim.en = ["n2 is down."]
hint.en = ["First", "Second"]
so.en = "[[alone|Down: {{ down|join }}]]"
claims.alone = "down == ['n2']"
[[task.beat]]
do = ["crash n2"]
say.en = "n2 stops."
[[task]]
id = "after"
twin = "cluster raft nodes=3 seed=9 option=leader_noop=on"
[[task.beat]]
do = ["fire n3 heartbeat"]
say.en = "{{ n3.log|length }} and {{ twin.n3.log|length }}"
[goal]
from = "current"
reach = "n2.up"
avoid = "n1.current_term > 3"
allow = ["restart", "fire", "settle"]
par = 1
solution = ["restart n2"]
text.en = "Step {{ step }}"
"#;

fn story() -> Runner {
    Runner::new(Arc::new(Lesson::parse(STORY.as_bytes()).unwrap()), Language::En).unwrap()
}

fn at(task: usize) -> Runner {
    let mut runner = story();
    runner.go_to(task);
    runner
}

/// The text of the page, a line for each paragraph.
fn page_text(runner: &Runner) -> String {
    runner.text().iter().map(|part| plain_lines(&part.blocks).join("/")).collect::<Vec<_>>().join("\n")
}

fn act(runner: &mut Runner, line: &str) -> Result<(), String> {
    runner.run_command(line, &mut |_| {}).map_err(|stop| format!("{stop:?}"))
}

#[test]
fn a_solution_may_refer_to_a_state_of_another_story() {
    let twin = "twin = \"cluster raft nodes=3 seed=9 option=leader_noop=on\"\n";
    let text = STORY.replace(twin, "").replace("from = \"current\"\n", "");
    let text = text
        .replace("[cluster]\n", &format!("[cluster]\n{twin}"))
        .replace("n2.up\"\navoid", "not n2.up\"\navoid");
    let text = text.replace("[\"restart n2\"]", "[\"goto 5\", \"crash n2\"]");
    let lesson = Arc::new(Lesson::parse(text.as_bytes()).unwrap());
    assert!(lesson.twin.is_some());
    let (mut play, _) = Playthrough::play(&lesson).unwrap();
    assert!(play.try_solution(&lesson, lesson.tasks.last().unwrap().commands()).is_err());
}

#[test]
fn a_task_is_read_page_by_page_and_each_text_keeps_its_values() {
    let mut runner = story();
    assert_eq!(page_text(&runner), "Step 1");
    runner.advance().unwrap();
    let then = page_text(&runner);
    assert!(then.starts_with("Step 1\nThen "), "{then}");
    let animation = runner.animation_range().unwrap();
    assert!(animation.history.depth(animation.to) > animation.history.depth(animation.from));
    runner.advance().unwrap();
    assert!(page_text(&runner).starts_with(&format!("{then}\nBack at ")), "{}", page_text(&runner));
    assert_eq!(runner.text().last().unwrap().kind, ParagraphKind::BeatExplanation { newest: true });
    let before = runner.facts_before().unwrap();
    assert_eq!(before.step, runner.facts().step + 2);
    assert!(runner.back() && runner.back() && !runner.back(), "to the very first page");
}

#[test]
fn learners_act_on_their_own_run_without_later_states() {
    let mut runner = at(1);
    let here = runner.facts().step;
    assert_eq!(runner.copy_of_run().history().len() as u64, here);
    assert!(act(&mut runner, "step").unwrap_err().contains("by-hand"));
    assert!(act(&mut runner, "break forget-vote").unwrap_err().contains("not-allowed"));
    act(&mut runner, "crash n1").unwrap();
    assert!(runner.advance().is_err() && !runner.conditions_with_status()[0].1);
    assert!(runner.undo() && !runner.undo(), "no further than where he began");
    assert_eq!(runner.facts().step, here);
    act(&mut runner, "crash n2").unwrap();
    assert!(runner.conditions_with_status()[0].1);
    runner.advance().unwrap();
    assert_eq!((runner.position().page, page_text(&runner).as_str()), (Page::Answer, "Down: n2"));
    assert!(runner.back() && runner.position().page == Page::Exercise, "as he left it");
}

#[test]
fn the_lessons_run_is_shown_if_the_conclusion_is_false_for_the_learners() {
    let mut runner = at(1);
    act(&mut runner, "crash n1").unwrap();
    act(&mut runner, "crash n2").unwrap();
    runner.advance().unwrap();
    assert!(runner.shows_authors_solution());
    assert!(page_text(&runner).ends_with("\nDown: n2"), "{}", page_text(&runner));
    assert!(runner.facts().nodes[0].up);
    runner.advance().unwrap();
    assert!(runner.facts().nodes[0].up, "the story goes on from its own moment");
}

#[test]
fn the_solution_plays_after_the_last_hint() {
    let mut runner = at(1);
    for hint in ["First", "Second"] {
        assert!(runner.show_next_hint() && page_text(&runner).ends_with(hint));
    }
    assert!(runner.show_next_hint());
    assert_eq!(
        (runner.position().page, page_text(&runner).as_str()),
        (Page::Animation { beat: 0 }, "n2 stops.")
    );
    runner.advance().unwrap();
    assert_eq!(runner.position().page, Page::Answer);
    assert!(runner.back() && runner.back() && runner.position().page == Page::Exercise);
    assert_eq!(runner.progress_record().hints["turn"], 2);
}

#[test]
fn the_twin_has_run_the_same_commands() {
    let runner = at(2);
    assert_eq!(page_text(&runner), "0 and 1");
    assert!(!runner.facts().twin.as_ref().unwrap().nodes[1].up);
}

#[test]
fn a_goal_counts_events_and_checks_what_to_avoid() {
    let mut runner = at(3);
    assert_eq!(runner.position().task_count, 4);
    assert!(act(&mut runner, "crash n1").unwrap_err().contains("not-allowed"));
    for _ in 0..3 {
        act(&mut runner, "fire n3 heartbeat").unwrap();
    }
    act(&mut runner, "restart n2").unwrap();
    assert_eq!(runner.progress_record().fewest_events, Some(4));
    for _ in 0..4 {
        assert!(runner.undo());
    }
    act(&mut runner, "restart n2").unwrap();
    assert_eq!(runner.progress_record().fewest_events, Some(1));
    runner.advance().unwrap();
    assert_eq!(runner.position().page, Page::End);
    assert!(runner.advance().is_err() && runner.progress_record().finished);

    let mut runner = at(3);
    for _ in 0..3 {
        act(&mut runner, "fire n1 election").unwrap();
    }
    act(&mut runner, "restart n2").unwrap();
    assert!(runner.learner_run().unwrap().attempt.is_lost && runner.advance().is_err());
}

#[test]
fn golf_compares_with_par_once_solved_and_keeps_the_best_score() {
    let golf = STORY.replace("par = 1", "par = 1\ngolf = true\nso.en = \"Why\"");
    let begin = || Runner::new(Arc::new(Lesson::parse(golf.as_bytes()).unwrap()), Language::En).unwrap();
    let mut runner = begin();
    runner.go_to(3);
    act(&mut runner, "fire n3 heartbeat").unwrap();
    assert!(
        !runner.offers_best_solution() && !page_text(&runner).contains("solved in"),
        "nobody is told before"
    );
    act(&mut runner, "restart n2").unwrap();
    runner.advance().unwrap();
    assert!(
        page_text(&runner).contains("used 2 steps. The task can be solved in 1."),
        "{}",
        page_text(&runner)
    );
    assert!(runner.show_next_hint(), "the best way is an animation");
    assert_eq!(runner.position().page, Page::Animation { beat: 0 });
    while runner.advance().is_ok() {}
    let mut again = begin();
    again.resume(&runner.progress_record());
    assert_eq!(
        (again.position().task, again.progress_record().fewest_events),
        (0, Some(2)),
        "it begins anew, and the best stays"
    );
}

#[test]
fn a_lesson_continues_where_it_was_left() {
    let mut runner = at(1);
    runner.show_next_hint();
    let mut again = story();
    again.resume(&runner.progress_record());
    assert_eq!((again.position(), page_text(&again)), (runner.position(), page_text(&runner)));
    let mut record = runner.progress_record();
    record.task = Some(String::from("gone"));
    again = story();
    again.resume(&record);
    assert_eq!(again.position().task, 0, "what the lesson has no longer is forgotten");
}

#[test]
fn an_exam_question_says_when_its_picture_shows_a_bug() {
    for (name, has_bug) in [("raft-commit", true), ("raft-log-repair", false)] {
        // A focused lesson has no picture on that page.
        let file = synod::teaching::lesson::lesson(name).unwrap().file.text().replace("focused = true", "");
        let lesson = Arc::new(Lesson::parse(file.as_bytes()).unwrap());
        let mut runner = Runner::new(lesson.clone(), Language::En).unwrap();
        runner.go_to(lesson.tasks.len() - 1);
        while runner.position().page != Page::Exam {
            runner.advance_without_answer().unwrap();
        }

        let first_line = plain_lines(&runner.page_items()[0].blocks).concat();
        assert_eq!(first_line.contains("injected bug"), has_bug, "{name}: {first_line}");
    }
}
