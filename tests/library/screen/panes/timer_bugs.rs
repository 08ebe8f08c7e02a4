//! Bugs in timers, beside a correct run with its own clock.

use crate::common::tier::Thin;
use crate::screen::driver::{labels, press};
use crate::screen::harness::{
    App, NARROW, app, assert_shows, assert_text_snapshot, home_lab, lab, screen, session,
};
use synod::i18n::Language;
use synod::model::Facts;

const BUGS: [&str; 2] = ["refusal-resets-timer", "old-heartbeat"];
const WITHOUT_BUG: &str = "v [Compar] [Without the bug]";

fn has_new_leader(facts: &Facts) -> bool {
    facts.nodes.iter().any(|node| node.epoch > 1 && node.field("role") == Some("leader".into()))
}

fn twin(app: &App) -> Facts {
    lab(app).run.session().twin().unwrap().facts()
}

#[track_caller]
fn assert_only_twin_elects(app: &mut App) {
    let shown = screen(app, NARROW);
    assert!(!has_new_leader(lab(app).run.facts()) && has_new_leader(&twin(app)), "{shown}");
    assert!(twin(app).injected_bugs.is_empty());
}

#[test]
fn a_few_phases_show_that_only_correct_raft_elects_a_leader() {
    for (bug, language) in BUGS.into_iter().zip([Language::En, Language::Zh]) {
        let mut app = home_lab("raft", &format!("`:break {bug}` enter g"));
        app.language = language;
        let start = screen(&mut app, NARROW);
        press(&mut app, "→*5");
        assert_only_twin_elects(&mut app);
        assert_text_snapshot(&format!("timer-bug-{bug}"), &[start, screen(&mut app, NARROW)].join("\n\n"));

        press(&mut app, "→*10");
        assert_only_twin_elects(&mut app);
    }
}

#[test]
fn the_run_can_be_watched_again_and_undone() {
    let mut app = home_lab("raft", "→ b ↓*8 g → k → g →*5");
    assert_only_twin_elects(&mut app);

    let app = home_lab("raft", "→ b ↓*8 g u");
    assert!(lab(&app).run.session().twin().is_none() && lab(&app).run.facts().injected_bugs.is_empty());
    assert_eq!(lab(&app).run.facts().step, 1);
}

#[test]
fn a_bug_that_is_injected_during_a_comparison_or_before_it_stays_out_of_the_twin() {
    let lines = ["given n1 1,1; n2 1; n3 1,1", "timeouts n2=100..110", "break refusal-resets-timer"];
    let mut app = app(session("raft", &[], &lines), Language::En);
    press(&mut app, &format!("{WITHOUT_BUG} `:break old-heartbeat` enter `:run 1s` enter"));
    assert_only_twin_elects(&mut app);
}

#[test]
fn a_bug_that_never_acts_makes_no_difference() {
    let mut app = home_lab("raft", &format!("`:break old-heartbeat` enter {WITHOUT_BUG}"));
    for keys in ["→*4", "c enter →*3", "k →*5"] {
        press(&mut app, keys);
        let mut pairs = lab(&app).run.facts().nodes.iter().zip(twin(&app).nodes);
        assert!(pairs.all(|(own, other)| own.has_same_state(&other)), "{keys}");
    }
}

#[test]
fn forced_timeouts_hit_both_sides() {
    for keys in ["k 2 t 4 t → →", "→*4 3 t → →", "→*4 1 t → 2 t 5 t →"].thin(3) {
        let app = home_lab("raft", &format!("`:break old-heartbeat` enter {WITHOUT_BUG} {keys}"));
        let mut pairs = lab(&app).run.facts().nodes.iter().zip(twin(&app).nodes);
        assert!(pairs.all(|(own, other)| own.has_same_state(&other)), "{keys}");
    }
}

#[test]
fn a_twin_with_the_bug_says_that_its_timeouts_are_copied() {
    let mut app = home_lab("raft", "v [Compar] [With a bug] `stale leader reset` enter");
    assert_shows(&mut app, "The timeouts were copied");
    press(&mut app, "g →*5");
    assert_only_twin_elects(&mut app);
}

#[test]
fn a_granted_vote_keeps_its_usual_reason() {
    let [correct, buggy] = [&[][..], &BUGS].map(|bugs| {
        let app = app(session("raft", bugs, &["timeout n1", "deliver n1>n2"]), Language::En);
        lab(&app).run.explanation_texts()
    });
    assert_eq!(correct, buggy);
}

#[test]
fn the_palette_finds_the_bug_by_its_symptom_and_by_its_cause() {
    for query in ["no leader is elected", "reset election timer", "选不出 Leader", "重置选举定时器"].thin(3)
    {
        let mut app = home_lab("raft", &format!("f `{query}`"));
        assert!(screen(&mut app, NARROW).contains(BUGS[0]), "{query}: {:?}", labels(&app));
    }
}
