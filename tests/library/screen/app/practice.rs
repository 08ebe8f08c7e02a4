//! Practice on the screen: the learner is a server, answers with a digit, and sees the consequences.

use crate::common::tier::{by_tier, sample};
use crate::screen::app::touch;
use crate::screen::course::lesson::{home, screen};
use crate::screen::driver::press;
use crate::screen::harness::assert_text_snapshot;
use std::collections::BTreeSet;
use std::time::Duration;
use synod::i18n::Language;
use synod::teaching::practice::{
    Consequence, MasteryByRule, PracticeRound, QUESTIONS_PER_ROUND, all_rules, one_node_rule,
};
use synod::tui::app::{State, update};
use synod::tui::practice::{self, Phase, Practice};

const SIZES: [(u16, u16); 4] = [(160, 45), (120, 36), (80, 24), (40, 12)];

/// A new round without animations.
fn begin(language: Language) -> State {
    let mut state = State { reduced_motion: true, ..home(language) };
    practice::update::open_round(&mut state, Vec::new());
    wait(&mut state);
    state
}

fn practice(state: &State) -> &Practice {
    state.screens.practice().unwrap_or_else(|| panic!("practice has ended: {:?}", state.notice))
}

fn wait(state: &mut State) {
    while practice(state).is_finding_case() {
        update::tick(state, Duration::ZERO);
    }
}

/// Advances to the next case.
fn next(state: &mut State) {
    read_and_continue(state);
    wait(state);
}

fn read_and_continue(state: &mut State) {
    update::tick(state, Duration::from_secs(2));
    press(state, "space");
}

/// Gives a right or a wrong answer, and waits for its consequences.
fn answer(state: &mut State, right: bool) {
    let (truth, count) = (
        practice(state).current_question().correct_index(),
        practice(state).current_question().answers().count(),
    );
    let place = if right { truth } else { (truth + 1) % count };
    press(state, &(place + 1).to_string());
    while matches!(practice(state).phase, Phase::FindingConsequence(_)) {
        update::tick(state, Duration::ZERO);
    }
    if matches!(&practice(state).phase, Phase::HarmlessMistake(after) if after.in_other_case.is_some()) {
        assert!(
            !screen(state, (80, 24)).join("\n").contains("Here is another case."),
            "its own case comes first"
        );
        read_and_continue(state);
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn heavy_no_case_of_any_protocol_shows_the_key_of_a_sentence() {
    for rule in all_rules("") {
        let mut state = State { reduced_motion: true, ..home(Language::En) };
        practice::update::open_round(&mut state, vec![rule]);
        wait(&mut state);
        for _ in 0..3 {
            let seen = screen(&mut state, (120, 36)).join("\n");
            assert!(
                ["field.", "practice.", "diagram.", "{{"].iter().all(|key| !seen.contains(key)),
                "{seen}"
            );
            answer(&mut state, true);
            next(&mut state);
        }
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_rule_is_mastered_only_after_all_of_its_traps() {
    let mut round =
        PracticeRound::for_rules(1, vec![one_node_rule("commit").unwrap()], &MasteryByRule::default(), 0)
            .unwrap();
    while !round.mastery().is_mastered("commit") {
        assert!(round.asked().len() < 20, "{:?}", round.mastery());
        round.advance().unwrap();
        round.record_answer(true);
    }
    assert!(round.asked().iter().any(|asked| asked.trap == "older-term"), "Figure 8 is among them");
}

/// Compares the screen with its snapshots in all sizes and both languages.
fn look(name: &str, state: &mut State) {
    for language in [Language::En, Language::Zh] {
        state.language = language;
        for size in SIZES {
            let picture = screen(state, size).join("\n");
            assert_text_snapshot(&format!("{name}-{}x{}-{}", size.0, size.1, language.code()), &picture);
        }
    }
}

#[test]
fn a_case_matches_its_snapshots() {
    look("practice-asks", &mut begin(Language::En));
}

#[test]
fn the_harm_of_a_wrong_answer_matches_its_snapshots() {
    let mut state = State { reduced_motion: true, ..home(Language::En) };
    practice::update::open_round(&mut state, vec![one_node_rule("up-to-date").unwrap()]);
    wait(&mut state);
    // Granting a vote that must be denied is the mistake that does harm.
    loop {
        let is_trap =
            ["longer-log", "shorter-log"].contains(&practice(&state).current_question().trap_name());
        answer(&mut state, !is_trap);
        if practice(&state).mistake().is_some() {
            break;
        }
        next(&mut state);
    }
    look("practice-harm", &mut state);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_round_ends_with_the_mastered_rules() {
    let mut state = begin(Language::En);
    let mut count = 0;
    while !practice(&state).is_over() {
        assert!(practice(&state).is_asking());
        answer(&mut state, count != 2);
        next(&mut state);
        count += 1;
    }
    assert_eq!(count, QUESTIONS_PER_ROUND);
    let seen = screen(&mut state, (80, 24)).join("\n");
    assert!(seen.contains(&format!("You answered {} of {count} correctly.", count - 1)), "{seen}");
    press(&mut state, "esc");
    assert!(state.screens.practice().is_none(), "home again");
    assert!(state.home.reviews_due > 0, "what was wrong waits to be asked again");
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn heavy_the_saboteur_finds_one_harmful_answer_in_each_case() {
    let mut state = State { reduced_motion: true, ..home(Language::En) };
    practice::update::open_sabotage(&mut state);
    for number in 0..5 {
        wait(&mut state);
        let case = practice(&state).current_question().case().unwrap().clone();
        let harms = |place: &usize| matches!(case.consequence_of_answer(*place), Consequence::Harm(_));
        let harmful: Vec<usize> = (0..case.answers().count()).filter(harms).collect();
        assert_eq!(harmful.len(), 1);
        let (place, expected_text) = match number {
            0 | 1 => (case.correct_index(), "so it is harmless"),
            _ => (harmful[0], "You found it."),
        };
        press(&mut state, &(place + 1).to_string());
        let seen = screen(&mut state, (80, 24)).join("\n");
        assert!(seen.contains(expected_text) && practice(&state).mistake().unwrap().is_harmful(), "{seen}");
        assert_eq!(state.hit_map.text_rows_shown_and_below.1, 0, "more than fits\n{seen}");
        next(&mut state);
    }
    let seen = screen(&mut state, (80, 24)).join("\n");
    assert!(seen.contains("in 3 of 5 cases"), "{seen}");
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn heavy_every_case_fits_the_smallest_supported_screen() {
    for language in Language::all() {
        let mut state = begin(language);
        for place in 0..QUESTIONS_PER_ROUND {
            for right in [true, false] {
                let seen = screen(&mut state, (80, 24)).join("\n");
                assert_eq!(state.hit_map.text_rows_shown_and_below.1, 0, "more than fits\n{seen}");
                if right {
                    answer(&mut state, place % 2 == 0);
                }
            }
            next(&mut state);
        }
    }
}

/// Plays a round, and returns the rule and the screen of each question, without the title and the answers.
fn play_round(topic: &str, today: u64, right: bool) -> Vec<(&'static str, Vec<String>)> {
    let mut state = State { reduced_motion: true, today, ..home(Language::En) };
    println!("{topic}, day {today}");
    let about = all_rules("").filter(|rule| [rule.protocol, rule.name].contains(&topic));
    practice::update::open_round(&mut state, about.collect());
    wait(&mut state);
    let mut asked = Vec::new();
    while !practice(&state).is_over() {
        let lines = screen(&mut state, (120, 36)).into_iter().skip(1);
        let question = lines.take_while(|line| !line.trim_start().starts_with("1  ")).collect();
        let case = practice(&state).current_question();
        asked.push((case.rule().name, question));
        // Going on at once skips the search for consequences.
        press(
            &mut state,
            &(1 + (case.correct_index() + usize::from(!right)) % case.answers().count()).to_string(),
        );
        press(&mut state, "space space");
        wait(&mut state);
    }
    asked
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn heavy_a_round_has_ten_different_questions_about_at_least_four_rules() {
    for topic in ["raft", "paxos", "multi-paxos", "two-phase-commit"] {
        for today in 0..8 {
            let (rules, questions): (BTreeSet<_>, Vec<_>) =
                play_round(topic, today, today % 2 == 0).into_iter().unzip();
            assert!(rules.len() >= 4, "{topic}: {rules:?}");
            assert_eq!(
                (questions.len(), BTreeSet::from_iter(&questions).len()),
                (QUESTIONS_PER_ROUND, QUESTIONS_PER_ROUND),
                "{questions:#?}"
            );
        }
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn heavy_a_round_about_one_rule_repeats_no_question() {
    for rule in all_rules("") {
        let questions: BTreeSet<_> = play_round(rule.name, 0, true).into_iter().collect();
        assert_eq!(questions.len(), QUESTIONS_PER_ROUND, "{}", rule.name);
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn the_table_has_rows_only_for_the_learner_and_the_sender() {
    for rule in sample(synod::teaching::practice::one_node_rules(""), 7) {
        let mut state = State { reduced_motion: true, ..home(Language::En) };
        practice::update::open_round(&mut state, vec![rule]);
        wait(&mut state);
        let case = practice(&state).current_question().case().unwrap().clone();
        let known = [Some(case.learner_node()), case.message().map(|letter| letter.from())]
            .map(|it| it.map(|it| it.name()));
        let seen = screen(&mut state, (120, 36));
        let names = seen.iter().map(|line| line.trim_start_matches(|ch: char| !ch.is_alphanumeric()));
        let rows: Vec<&str> = names.filter_map(|line| line.split_once("  ")).map(|(name, _)| name).collect();
        let rows: Vec<&str> =
            rows.into_iter().filter(|name| name.len() == 2 && name.starts_with('n')).collect();
        assert!(rows.contains(&case.learner_node().name()), "{}", seen.join("\n"));
        assert!(rows.iter().all(|name| known.contains(&Some(name))), "{}", seen.join("\n"));
        assert!(!seen.join("\n").contains("needed"), "a count could reveal the answer");
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn heavy_every_rule_fits_80_by_24_with_its_explanation() {
    for (rule, language) in all_rules("").flat_map(|rule| Language::all().map(move |it| (rule, it))) {
        let mut state = State { reduced_motion: true, ..home(language) };
        practice::update::open_round(&mut state, vec![rule]);
        wait(&mut state);
        for _ in 0..by_tier(2, 4) {
            // Wrong answers about one node lead to an animation, which has another layout.
            let right = practice(&state).current_question().case().is_some();
            answer(&mut state, right);
            let seen = screen(&mut state, (80, 24)).join("\n");
            assert_eq!(state.hit_map.text_rows_shown_and_below.1, 0, "more than fits\n{seen}");
            next(&mut state);
        }
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn heavy_a_wrong_answer_is_marked_in_words_and_replayed_only_if_it_does_harm() {
    let (mut state, mut replays) = (begin(Language::En), 0);
    for _ in 0..QUESTIONS_PER_ROUND {
        let wrong = (practice(&state).current_question().correct_index() + 1)
            % practice(&state).current_question().answers().count();
        press(&mut state, &(wrong + 1).to_string());
        let seen = screen(&mut state, (80, 24)).join("\n");
        assert!(seen.contains("Wrong. "), "{seen}");
        while matches!(practice(&state).phase, Phase::FindingConsequence(_)) {
            update::tick(&mut state, Duration::ZERO);
        }
        if screen(&mut state, (120, 36)).join(" ").contains("In another case") {
            read_and_continue(&mut state);
            assert!(practice(&state).mistake().is_some(), "the promised case follows");
        }
        assert!(practice(&state).mistake().is_none_or(|mistake| mistake.is_harmful()));
        replays += usize::from(practice(&state).mistake().is_some());
        next(&mut state);
    }
    assert!((1..QUESTIONS_PER_ROUND).contains(&replays), "{replays}");
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_first_round_of_raft_reaches_commits_and_sets_no_trap_twice() {
    for seed in 0..6 {
        let mut round = PracticeRound::new(seed, "raft", &MasteryByRule::default()).unwrap();
        round.record_answer(true);
        while !round.is_over() {
            round.advance().unwrap();
            round.record_answer(true);
        }
        let traps: BTreeSet<_> = round.asked().iter().map(|asked| asked.trap).collect();
        let count = |rule: &str| round.asked().iter().filter(|asked| asked.rule == rule).count();
        assert!(
            traps.len() == QUESTIONS_PER_ROUND && count("commit") > 0 && count("terms") <= 3,
            "{:?}",
            round.asked()
        );
    }
}

/// Checks that the screen says what the question's rule protects, and names a lesson.
fn assert_explains_rule(state: &mut State) {
    let key = format!("practice.purpose.{}", practice(state).current_question().rule().name);
    for language in Language::all() {
        state.language = language;
        let seen = screen(state, (80, 24)).join("\n");
        let letters = |text: &str| text.chars().filter(|ch| ch.is_alphanumeric()).collect::<String>();
        let catalog = language.catalog();
        assert!(catalog.has(&key) && letters(&seen).contains(&letters(catalog.get(&key))), "{seen}");
        assert!(seen.contains(&format!("l {}", catalog.get("keys.lesson-short"))), "{seen}");
        assert_eq!(state.hit_map.text_rows_shown_and_below.1, 0, "more than fits\n{seen}");
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_wrong_answer_says_what_its_rule_protects_and_leads_to_its_lesson_and_back() {
    for rule in sample(all_rules(""), 7) {
        let mut state = State { reduced_motion: true, ..home(Language::En) };
        practice::update::open_round(&mut state, vec![rule]);
        wait(&mut state);
        press(&mut state, "l");
        assert!(practice(&state).is_asking(), "the lesson would give the answer away");

        let case = practice(&state).current_question();
        press(&mut state, &(1 + (case.correct_index() + 1) % case.answers().count()).to_string());
        while matches!(practice(&state).phase, Phase::FindingConsequence(_)) {
            update::tick(&mut state, Duration::ZERO);
        }
        assert_explains_rule(&mut state);

        press(&mut state, "l");
        assert!(state.screens.lesson().is_some(), "{}", rule.name);
        assert!(screen(&mut state, (80, 24))[23].contains("esc"), "the footer names the way back");
        press(&mut state, "esc");
        touch::tap(&mut state, &["lesson", "leave"]);
        assert_explains_rule(&mut state);
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn proposing_the_other_reported_value_is_not_said_to_change_nothing() {
    let mut pool = synod::teaching::practice::CasePool::new(
        1,
        vec![synod::teaching::practice::one_node_rule("adopts").unwrap()],
    );
    let (case, own_value) = (0..200)
        .find_map(|_| {
            let case = pool.next_case().unwrap();
            let own_value = case.answers().position(|answer| answer.key.ends_with("-mine"))?;
            (case.trap_name() == "two-values" && own_value != case.correct_index())
                .then_some((case, own_value))
        })
        .unwrap();

    if let Consequence::Harmless(example) = case.consequence_of_answer(own_value) {
        assert_ne!(example.sentences[0].key, "practice.lucky.same");
    }
    assert!(!case.explanation(Language::Zh.catalog()).contains("phase"));
}

#[test]
fn the_space_that_follows_a_digit_by_habit_leaves_the_verdict_on_the_screen() {
    for confirm in ["space", "enter"] {
        let mut state = begin(Language::En);
        answer(&mut state, true);
        let verdict = screen(&mut state, (80, 24));

        update::tick(&mut state, Duration::from_millis(400));
        press(&mut state, confirm);
        assert_eq!(screen(&mut state, (80, 24)), verdict);

        press(&mut state, confirm);
        wait(&mut state);
        assert!(practice(&state).is_asking());
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_verdict_can_be_read_again_and_the_same_question_follows_it() {
    let mut state = begin(Language::En);
    for is_right in [true, false] {
        answer(&mut state, is_right);
        let verdict = screen(&mut state, (80, 24));
        next(&mut state);
        let question = screen(&mut state, (80, 24));

        press(&mut state, "← 1 2");
        assert!(state.notice.take().is_some(), "a digit says that it does nothing here");
        assert_eq!(screen(&mut state, (80, 24)), verdict);
        next(&mut state);
        assert_eq!(screen(&mut state, (80, 24)), question);
    }
}
