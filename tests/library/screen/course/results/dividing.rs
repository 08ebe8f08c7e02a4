//! A seeded student's whole plays give the same results in two profiles or two tabs as in one profile.

use super::{
    BOTH_SIDES, LAST_GOALS, MID_WRITE, OWN_LESSON, OWN_RECORD, Profile, SURVIVES, TWO_GOALS, VANISHES,
    accept_hint, read_on, reload, ticks, type_all,
};
use crate::common::random::Rng;
use crate::common::tier::{by_tier, in_parallel};
use crate::screen::course::missions::is_solved;
use crate::screen::driver::press_without_frames;
use crate::screen::harness::App;
use serde_json::{Value, json};
use std::collections::BTreeMap;

const HALF_ACCEPTED: &str = "paxos-adopt/half-accepted";
const ADOPTED: &str = "deliver n4>n1; crash n4; drop n4>n2,n3; crash n3; request n5 Kiki; settle";
const OVERLOOKED: &str = "deliver n4>n1; drop n4>n2,n3; request n5 Kiki; drop n5>n1; settle";
/// The index of the right option of each question in the teacher's lesson.
const QUESTIONS: [(&str, usize); 3] = [("hunch", 0), ("majority", 1), ("alone", 0)];
const PLAYS: usize = 8;

/// What a student does in one window, from opening to closing it.
#[derive(Clone, Debug)]
enum Play {
    Mission {
        address: &'static str,
        commands: String,
        accepts_hint: bool,
        reads_conclusion: bool,
    },
    /// Answers a question of the teacher's lesson.
    Answer {
        task: &'static str,
        option: usize,
        is_right: bool,
    },
    /// Solves an exercise of that lesson. The last one finishes it.
    Exercise {
        task: &'static str,
        keys: &'static str,
    },
}

impl Play {
    fn random(rng: &mut Rng) -> Play {
        let (address, commands) = match rng.below(12) {
            0..=3 => (MID_WRITE, rng.one_of(&[SURVIVES, VANISHES]).into()),
            4..=6 => (HALF_ACCEPTED, rng.one_of(&[ADOPTED, OVERLOOKED]).into()),
            7 => (BOTH_SIDES, rng.one_of(&[TWO_GOALS.into(), format!("{TWO_GOALS}; {LAST_GOALS}")])),
            8 => {
                let (task, keys) = rng.one_of(&[("stop", "3 k"), ("goal", "2 k")]);
                return Play::Exercise { task, keys };
            }
            _ => {
                let ((task, right), option) = (rng.one_of(&QUESTIONS), rng.below(2));
                return Play::Answer { task, option, is_right: option == right };
            }
        };
        Play::Mission {
            address,
            commands,
            accepts_hint: rng.below(5) == 0,
            reads_conclusion: rng.below(2) == 0,
        }
    }

    fn open(&self, profile: &Profile) -> App {
        match self {
            Play::Mission { address, .. } => profile.in_lab(address),
            Play::Answer { task, .. } | Play::Exercise { task, .. } => {
                profile.in_own_lesson(OWN_LESSON, task)
            }
        }
    }

    /// `interrupt` is called before each move in a mission.
    fn perform(&self, mut app: App, mut interrupt: impl FnMut(&mut App)) {
        match self {
            Play::Answer { option, .. } => press_without_frames(&mut app, &format!("{} space", option + 1)),
            Play::Exercise { keys, .. } => {
                press_without_frames(&mut app, keys);
                read_on(&mut app);
            }
            Play::Mission { commands, accepts_hint, reads_conclusion, .. } => {
                press_without_frames(&mut app, "R R");
                if *accepts_hint && !is_solved(&app) {
                    accept_hint(&mut app);
                }
                for command in commands.split("; ") {
                    if !is_solved(&app) {
                        interrupt(&mut app);
                        type_all(&mut app, command);
                    }
                }
                if *reads_conclusion && is_solved(&app) {
                    press_without_frames(&mut app, "esc");
                    read_on(&mut app);
                }
            }
        }
    }
}

/// Each mission's win or else its endings, and the exercises and the end of the teacher's lesson.
fn results(profile: &Profile) -> Value {
    let missions = [MID_WRITE, HALF_ACCEPTED].map(|mission| {
        if profile.has_won(mission) {
            return "won".into();
        }
        let mut app = profile.in_lab(mission);
        press_without_frames(&mut app, "R R");
        ticks(&app)
    });
    let own = &profile.records()[OWN_RECORD];
    let flags = ["exercise-stop", "exercise-goal", "finished"].map(|key| own[key] == true);
    json!([missions, profile.has_won(BOTH_SIDES), flags])
}

/// Divides the plays between two profiles, or between the tabs of one. Returns the results.
fn check_division(seed: u64) -> Value {
    let mut rng = Rng(seed);
    let plays: Vec<Play> = (0..PLAYS).map(|_| Play::random(&mut rng)).collect();
    let single = Profile::new();
    plays.iter().for_each(|play| play.perform(play.open(&single), |_| {}));

    let profiles = [Profile::new(), Profile::new()];
    let has_tabs = seed % 3 == 2;
    let sides = [&profiles[0], &profiles[usize::from(!has_tabs)]];
    let mut first_answers: BTreeMap<&str, [Option<bool>; 2]> = BTreeMap::new();
    let mut story = format!("seed {seed}");

    // Both windows are open before either play begins.
    for pair in plays.chunks(2) {
        let windows = Vec::from_iter(pair.iter().map(|play| {
            let side = rng.below(2);
            (play, side, play.open(sides[side]))
        }));
        for (play, side, app) in windows {
            story += &format!("\nside {side}: {play:?}");
            if let Play::Answer { task, is_right, .. } = play {
                first_answers.entry(task).or_default()[if has_tabs { 0 } else { side }]
                    .get_or_insert(*is_right);
            }
            play.perform(app, |app| match rng.below(16) {
                0 | 1 => *app = reload(app, sides[side], true),
                2 => sides[side].import(sides[1 - side]),
                3 => sides[1 - side].import(sides[side]),
                _ => {}
            });
        }
    }

    let last = rng.below(2);
    sides[last].import(sides[1 - last]);
    let expected = results(&single);
    assert_eq!(results(sides[last]), expected, "{story}");

    let answers = &sides[last].records()[OWN_RECORD]["answers"];
    for (task, firsts) in first_answers {
        let is_right = answers[task]["right"].as_bool().unwrap();
        assert!(firsts.contains(&Some(is_right)), "{task}, {story}");
    }
    expected
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn plays_that_are_divided_between_profiles_or_tabs_give_the_results_of_one_profile() {
    let results = json!(in_parallel(0..by_tier(9, 90), check_division)).to_string();
    assert!(["won", "✓✓○", "○○✓"].iter().all(|state| results.contains(state)), "{results}");
}
