//! The mysteries: a solution breaks neither the correct protocol nor another mystery, so it identifies the hidden bug.
//! Their clusters and solutions are in the lesson files.

use std::assert_matches;
use std::collections::BTreeSet;
use std::sync::Arc;
use synod::catalog::Setup;
use synod::session::{CommandError, Session};
use synod::teaching::lesson::format::{Lesson, TaskKind};
use synod::teaching::lesson::library::{LessonCard, files, library};

/// The lessons with a hidden injected bug.
fn mysteries() -> Vec<Arc<Lesson>> {
    library().iter().map(LessonCard::lesson).filter(|lesson| lesson.setup.config.hides_bugs).collect()
}

#[derive(Debug, Default)]
struct Ran {
    broke: BTreeSet<&'static str>,
    /// The number of impossible commands.
    impossible: usize,
}

/// Plays the start of a lesson and its solution on a cluster, skipping impossible commands.
fn ran(lesson: &Lesson, setup: &Setup) -> Ran {
    let (mut session, mut ran) = (Session::new(setup.clone()).unwrap(), Ran::default());
    let act = lesson.tasks.iter().find(|task| task.kind == TaskKind::Exercise).unwrap();
    let way = act.beats.iter().flat_map(|beat| &beat.commands);
    for line in lesson.setup_commands.iter().chain(way) {
        let done = session.read(line.source.get_ref(), &mut |step| {
            ran.broke.extend(step.violations.iter().map(|broken| broken.guarantee));
        });
        match done {
            Ok(_) => {}
            Err(CommandError::Invalid(_)) => ran.impossible += 1,
            Err(CommandError::ExpectationFailed(failed_expectation)) => {
                panic!("{line:?}: {failed_expectation:?}")
            }
        }
    }
    ran
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn the_schedule_of_a_mystery_breaks_its_own_cluster_but_not_a_correct_one() {
    let mysteries = mysteries();
    assert_eq!(mysteries.len(), 6);
    for lesson in &mysteries {
        let own = ran(lesson, &lesson.setup);
        assert!(!own.broke.is_empty() && own.impossible == 0, "{}: {own:?}", lesson.id.get_ref());
        let mut right = lesson.setup.clone();
        right.injected_bugs.clear();
        let right = ran(lesson, &right);
        assert!(right.broke.is_empty(), "{}: {right:?}", lesson.id.get_ref());
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn the_schedule_of_a_mystery_breaks_no_other_mystery() {
    let mysteries = mysteries();
    let names: BTreeSet<&str> = mysteries.iter().map(|lesson| lesson.setup.injected_bugs[0].name).collect();
    assert_eq!(names.len(), mysteries.len(), "each has a rule of its own, and only one");
    for lesson in &mysteries {
        assert_eq!(lesson.setup.injected_bugs.len(), 1);
        for other in mysteries.iter().filter(|other| other.id != lesson.id) {
            let names = (lesson.id.get_ref(), other.id.get_ref());
            if other.setup.profile().name == lesson.setup.profile().name {
                // The other cluster itself, and this one with the other's bug.
                for config in [lesson.setup.config, other.setup.config] {
                    let mut setup = other.setup.clone();
                    setup.config = config;
                    let ran = ran(lesson, &setup);
                    assert!(ran.broke.is_empty(), "{names:?}: {ran:?}");
                }
            } else {
                let refused =
                    lesson.setup.clone().set("break", other.setup.injected_bugs[0].name).unwrap_err();
                assert_eq!(refused.message.key, "error.bug-elsewhere", "{names:?}");
                let ran = ran(lesson, &other.setup);
                assert!(ran.broke.is_empty() && ran.impossible > 0, "{names:?}: {ran:?}");
            }
        }
    }
}

#[test]
fn each_golf_task_says_whether_its_par_is_proved() {
    let golfs: Vec<(&str, toml::Table)> = files()
        .into_iter()
        .map(|(name, bytes)| (name, std::str::from_utf8(bytes).unwrap().parse().unwrap()))
        .filter(|(_, file): &(&str, toml::Table)| file["id"].as_str().unwrap().starts_with("golf-"))
        .collect();
    assert!(golfs.len() >= 7);
    for (name, file) in golfs {
        let goal = &file["goal"];
        // The checker plays the solution and counts its events. A par without a kind is the best known one.
        let kind = goal.get("par_kind").and_then(|kind| kind.as_str());
        assert_matches!(kind, Some("proven" | "best-known"), "{name}: {kind:?}");
        assert!(goal["par"].as_integer().is_some(), "{name}");
    }
}
