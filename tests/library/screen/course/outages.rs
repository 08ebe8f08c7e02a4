//! Outages keep the meaning of stored answers, although their titles, pages and the order of their answers have changed.

use crate::screen::course::lesson::{NORMAL, lesson_after, screen};
use crate::screen::driver::press;
use synod::i18n::Language;
use synod::session::incidents::incidents;
use synod::teaching::lesson::{Runner, lesson};
use synod::teaching::progress::record::Progress;

/// Version 0.9 wrote this file. With `--plain`, the outages got the answers 1 and 2 in turn.
const ANSWERED: &str = include_str!("../../../fixtures/v0.9.0/outages-progress.toml");

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn every_stored_answer_keeps_its_meaning_on_the_screen_and_in_plain_mode() {
    let stored = Progress::parse(ANSWERED).unwrap().lessons;
    let mut right_is_last = 0;
    for (number, (name, record)) in stored.iter().enumerate() {
        let (id, _) = name.split_once('/').unwrap();
        let outage = lesson(id).unwrap();
        let task = outage.task_index(record.answers.keys().next().unwrap()).unwrap();

        // A new answer also says that it was no guess.
        let mut answers = record.answers.clone();
        answers.values_mut().for_each(|answer| answer.was_unscored_guess = Some(false));

        let mut plain = Runner::new(outage, Language::En).unwrap();
        plain.go_to(task);
        let answer = plain.answer_options().remove(number % 2);
        plain.choose(number % 2);
        plain.advance().unwrap();
        assert_eq!(plain.progress_record().answers, answers, "{id}");

        let mut state = lesson_after(id, task, "", Language::En);
        let runner = &state.screens.lesson().unwrap().runner;
        let options = runner.answer_options();
        let right = runner.playthrough().played_tasks[task].correct_option(runner.task());
        right_is_last += usize::from(right == Some(options.len() - 1));

        let place = options.iter().position(|option| *option == answer).unwrap();
        press(&mut state, &format!("{} space", place + 1));
        assert_eq!(state.progress_store.as_ref().unwrap().progress().lessons[name].answers, answers, "{id}");
    }
    assert!((stored.len() / 3..=stored.len() / 2).contains(&right_is_last), "{right_is_last}");
}

#[test]
fn every_outage_finds_its_stored_record() {
    for name in Progress::parse(ANSWERED).unwrap().lessons.keys() {
        let (id, _) = name.split_once('/').unwrap();
        assert_eq!(lesson(id).unwrap().record_name(), *name);
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn the_advice_the_simplifications_and_the_sources_share_one_screen() {
    for id in incidents() {
        for (language, advice, model) in
            [(Language::En, "your own cluster", "model simplifies"), (Language::Zh, "自己的集群", "简化之处")]
        {
            let seen = screen(&mut lesson_after(id, usize::MAX, "", language), NORMAL).join("\n");
            assert!([advice, model, "https://"].iter().all(|part| seen.contains(part)), "{seen}");
        }
    }
}

/// etcd refuses a timeout of ten round trips on a LAN, and a leader that is stopped transfers its leadership by itself.
#[test]
fn no_outage_advises_what_etcd_refuses_or_already_does() {
    for name in incidents() {
        for line in synod::session::incidents::script(name).unwrap().lines() {
            assert!(
                !line.contains("ten times the round-trip") || line.contains("On slow links"),
                "{name}: {line}"
            );
            assert!(!(line.contains("stop") && line.contains("move-leader")), "{name}: {line}");
        }
    }
}
