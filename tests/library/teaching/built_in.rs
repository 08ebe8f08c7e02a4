//! The built-in lessons: their claims are proved, and each can be played from the first page to the last in every
//! language, with the solutions and with wrong answers first.

use crate::common::tier::sample;
use std::sync::Arc;
use synod::i18n::Language;
use synod::session::incidents::incidents;
use synod::teaching::lesson::format::{CHAPTERS, TaskKind};
use synod::teaching::lesson::library::{self, LessonCard};
use synod::teaching::lesson::markup::plain_lines;
use synod::teaching::lesson::{Lesson, Page, Runner, check, from_script};

#[test]
fn the_claims_of_all_lessons_are_proved() {
    for (name, bytes) in library::files() {
        // `.ci/run soak-lessons` proves the searches with an optimized program.
        let problems = check::check_file(bytes, 0).1.problems.into_iter().map(|problem| {
            let said = Language::En.catalog().diagnostic(&problem.diagnostic);
            format!("{name}:{}: {said} {:?}", problem.line, problem.evidence)
        });
        assert_eq!(problems.collect::<Vec<_>>(), Vec::<String>::new());
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn the_claims_of_all_incidents_are_proved() {
    for name in incidents() {
        let file = format!("{}/assets/incidents/{name}.synod", env!("CARGO_MANIFEST_DIR"));
        let written = from_script::lesson_toml(name, &std::fs::read_to_string(file).unwrap());
        // A title includes the year.
        let texts = written.lines().position(|line| line == "[objective]").unwrap();
        let problems = check::check_file(written.as_bytes(), 0).1.problems.into_iter();
        let problems = problems.filter(|problem| problem.line > texts).map(|problem| {
            let said = Language::En.catalog().diagnostic(&problem.diagnostic);
            let line = written.lines().nth(problem.line - 1).unwrap_or_default();
            format!("{name}: {said} {:?}\n{line}", problem.evidence)
        });
        assert_eq!(problems.collect::<Vec<_>>(), Vec::<String>::new());
    }
}

/// Plays a whole lesson.
fn learn(lesson: &Arc<Lesson>, language: Language) -> (Runner, String) {
    let name = lesson.id.get_ref();
    let mut runner =
        Runner::new(lesson.clone(), language).unwrap_or_else(|problem| panic!("{name}: {problem:?}"));
    let mut read = String::new();
    while runner.position().page != Page::End {
        let text = runner.text();
        read.extend(text.iter().map(|part| plain_lines(&part.blocks).join("\n") + "\n"));
        let options = runner.answer_options().len();
        if options > 0 {
            assert!(runner.advance().is_err() && runner.choose(options - 1), "{name}: nothing is chosen yet");
        }
        if runner.position().page == Page::Exercise {
            assert!(runner.advance().is_err(), "{name}: it is the learner's turn");
            let lines = runner.task().beats.iter().flat_map(|beat| &beat.commands);
            let lines: Vec<String> = lines.map(|line| line.source.get_ref().clone()).collect();
            for line in lines {
                runner
                    .run_command(&line, &mut |_| {})
                    .unwrap_or_else(|stop| panic!("{name}: {line}: {stop:?}"));
            }
            assert!(runner.conditions_with_status().iter().all(|(_, met)| *met), "{name}");
        }
        runner.advance().unwrap_or_else(|why| panic!("{name}: {why:?}"));
    }
    (runner, read)
}

#[test]
fn every_lesson_can_be_learned_in_every_language() {
    let lessons = sample(library::library(), 8).map(LessonCard::lesson);
    for lesson in lessons.chain(sample(incidents(), 4).filter_map(from_script::incident_lesson)) {
        for language in &lesson.languages {
            let (mut runner, read) = learn(&lesson, *language);
            assert!(!read.contains("{{") && !read.contains("[["), "{read}");
            let record = runner.progress_record();
            assert!(record.finished && record.task.as_deref() == Some("end"), "{record:?}");
            let asked = lesson.tasks.iter().filter(|task| task.kind == TaskKind::Predict).count();
            assert_eq!(record.answers.len(), asked);
            let par = lesson.goal().and_then(|goal| goal.par_events.as_ref()).map(|par| *par.get_ref());
            assert_eq!(record.fewest_events, par, "{}", lesson.id.get_ref());
            let secret = lesson.setup.injected_bugs.first().filter(|_| lesson.setup.config.hides_bugs);
            assert!(secret.is_none_or(|rule| !read.contains(rule.name)), "a secret has no name");
            let mut pages = 1;
            while runner.back() {
                pages += 1;
            }
            assert!(pages > lesson.tasks.len() && runner.position().task == 0, "and all the way back");
        }
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn each_card_agrees_with_its_lesson() {
    let (cards, mut places) = (library::library(), Vec::new());
    assert_eq!(cards.len(), library::files().len(), "every file has a card");
    for card in cards {
        let (lesson, id) = (card.lesson(), &card.id);
        let said = (lesson.id.get_ref(), lesson.chapter, lesson.level, lesson.minutes);
        assert_eq!((id, card.chapter, card.level, card.minutes), said);
        assert!(card.requires.iter().eq(lesson.requires.iter().map(|id| id.get_ref())), "{id}");
        let par = lesson.goal().and_then(|goal| goal.par_events.as_ref());
        assert_eq!(card.par_events(), par.map(|par| *par.get_ref()), "{id}");
        for (language, title) in lesson.title.all() {
            assert_eq!(card.title(language), title.source.get_ref().trim());
        }
        places.push((CHAPTERS.iter().position(|chapter| *chapter == card.chapter), lesson.order));
    }
    assert!(places.is_sorted(), "{places:?}");
}

/// Otherwise each solved case would rule out a suspect of the later ones.
#[test]
fn no_two_mysteries_share_a_suspect() {
    let mut suspects = std::collections::BTreeSet::new();
    for card in library::library().iter().filter(|card| card.id.starts_with("mystery-")) {
        let lesson = synod::teaching::lesson::lesson(&card.id).unwrap();
        let question = lesson.task_index("name-it").unwrap();
        let mut runner = Runner::new(lesson, Language::En).unwrap();
        runner.go_to(question);

        for option in runner.answer_options() {
            let suspect = plain_lines(&option).concat();
            assert!(suspects.insert(suspect.clone()), "{}: {suspect}", card.id);
        }
    }
    assert_eq!(suspects.len(), 6 * 4);
}

#[test]
fn no_text_names_the_arrow_where_the_footer_has_undo() {
    for (name, bytes) in library::files() {
        let source = String::from_utf8_lossy(bytes).replace('\'', "\"");
        assert!(!source.contains("key(\"back\")"), "{name}");
    }
}
