//! What the lab says after a key that a newcomer may have expected more of, and how it names the next one.

use crate::common::tier::Thin;
use crate::screen::driver::{press, press_without_frames};
use crate::screen::harness::{App, NARROW, WIDE, holds, home_lab, lab, new_state, screen, until_quiet};
use synod::i18n::Language;
use synod::storage::settings::Settings;
use synod::tui::app::State;
use synod::tui::home::navigation::show_home;

/// The program at 80x24, after these keys on a fresh home screen.
pub fn from_home(keys: &str) -> App {
    let mut app = App(State { size: NARROW, ..new_state(Language::En, Settings::default()) });
    show_home(&mut app);
    press_without_frames(&mut app, keys);
    app
}

/// Asserts that the screen has a text in English, and another in Chinese.
#[track_caller]
pub fn assert_says(app: &mut App, size: (u16, u16), [english, chinese]: [&str; 2]) {
    for (language, text) in [(Language::Zh, chinese), (Language::En, english)] {
        app.language = language;
        let shown = screen(app, size);
        assert!(shown.contains(text), "{text}\n{shown}");
    }
}

#[track_caller]
fn assert_lacks(app: &mut App, text: &str) {
    let shown = screen(app, NARROW);
    assert!(!shown.contains(text), "{text}\n{shown}");
}

#[test]
fn after_a_step_back_the_hint_names_the_key_for_a_phase() {
    for keys in ["→*3 ←", "→*3 k ← ←"] {
        let mut app = home_lab("raft", keys);
        assert_says(&mut app, NARROW, ["shift-← goes back a whole phase. → replays", "shift-← 可后退"]);
        press(&mut app, "shift-←");
        assert_lacks(&mut app, "shift-←");
    }
    assert_lacks(&mut home_lab("raft", "→ ←"), "shift-←");
}

#[test]
fn the_idle_hint_offers_a_failing_run_until_the_user_does_more_than_step() {
    for keys in ["↓ enter →*4 b t →", "↓ enter →*4 b t space*3 →*2", "enter b t →*6", "enter b t →*7"].thin(4)
    {
        let mut app = from_home(&format!("↓ {keys}"));
        assert_says(&mut app, NARROW, ["Press g to look for a", "按 g "]);
    }

    let mut app = from_home("↓ ↓ enter →*4 b t c enter →*4");
    assert_says(&mut app, NARROW, ["Only heartbeats remain. Press c", "按 c "]);
}

#[test]
fn a_run_is_called_yours_only_after_a_step_of_your_own() {
    for (keys, is_own) in [
        ("↓*3 enter g", false),
        ("↓*3 enter t g", false),
        ("↓ ↓ enter b g", false),
        ("↓*3 enter t k g", true),
        ("↓ ↓ enter → b g", true),
    ]
    .thin(3)
    {
        let mut app = from_home(keys);
        for _ in 0..2 {
            until_quiet(&mut app);
            let words = if is_own { ["u your run", "u 回到原运行"] } else { ["u leave", "u 离开"] };
            assert_says(&mut app, NARROW, words);
            assert_eq!(screen(&mut app, NARROW).contains("your run"), is_own, "{keys}");
            press_without_frames(&mut app, "g");
        }
    }
}

#[test]
fn the_header_names_a_branch_once_the_user_works_with_branches() {
    let header = |app: &mut App| screen(app, WIDE).lines().next().unwrap().to_string();
    for (protocol, keys) in [("raft", "→ k u"), ("raft", "→ → ← k u u u"), ("paxos", "N 5 5 k")] {
        let mut app = home_lab(protocol, keys);
        let name = lab(&app).run.branch_name();
        assert!(lab(&app).run.session().history().branches().len() > 1, "{keys}");
        assert!(!header(&mut app).contains(&name), "{keys}");
    }

    for (keys, name) in [
        ("B", "main"),
        ("B B", "branch-2"),
        ("`:switch main` enter", "main"),
        ("`:branch mine` enter", "mine"),
        ("v [Timeline]", "branch-2"),
    ] {
        let mut app = home_lab("raft", "→ k u");
        press_without_frames(&mut app, keys);
        assert!(header(&mut app).contains(name), "{keys}");
    }
}

#[test]
fn a_heartbeat_that_the_arrow_does_not_wait_for_has_no_countdown() {
    let mut app = from_home("↓ ↓ enter →*4 c enter → → 2 k 3 k 4 k c enter →*4");
    assert_says(&mut app, NARROW, ["n1 keeps sending heartbeats", "n1 持续发送心跳"]);
    assert_says(&mut app, NARROW, ["Press r to restart n4.", "按 r 重启 n4。"]);

    press(&mut app, "r");
    assert_says(&mut app, NARROW, ["next heartbeat in", "后发送心跳"]);
}

#[test]
fn a_hint_names_a_digit_only_if_the_key_would_act_on_another_node() {
    let mut app = home_lab("two-phase-commit", "→ → 1 k →*3");
    assert_says(&mut app, WIDE, ["restarts. Press r to restart n1.", "按 r 重启 n1。"]);
    press(&mut app, "2 k →");
    assert_says(&mut app, WIDE, ["Press 1, then r, to restart n1.", "按 1 再按 r，重启 n1。"]);
}

#[test]
fn esc_is_labeled_home_only_if_it_leads_to_the_main_list() {
    for keys in [
        "enter space",
        "↓ enter →",
        "/ `paxos` enter space",
        "/ `raft lab` enter →",
        "end enter enter enter enter",
        "end enter ↓*3 enter enter space",
        "end enter : esc",
        "end enter : esc →",
        "end ↑ enter enter",
    ]
    .thin(3)
    {
        let mut app = from_home(keys);
        app.reduced_motion = true;
        until_quiet(&mut app);
        let footer = screen(&mut app, WIDE).lines().last().unwrap().to_string();

        press_without_frames(&mut app, "esc");
        assert!(app.is_home(), "{keys}");
        let is_main_list = app.home.section.is_none() && app.home.search.is_none();
        assert!(footer.contains(if is_main_list { "esc home" } else { "esc close" }), "{keys}: {footer}");
    }
}

#[test]
fn an_acceptor_that_has_missed_the_decision_restarts_before_the_next_proposal() {
    let mut app = from_home("↓ enter 1 k →*7");
    assert_says(&mut app, NARROW, ["Press r to restart n1.", "r 重启 n1"]);
}

#[test]
fn figure_8_names_its_panels_and_its_keys_lead_to_them() {
    let start = "↓ ↓ enter N [Figure 8]";
    let mut app = from_home(start);
    assert_says(&mut app, NARROW, ["As in Figure 8 (c)", "如 Figure 8 (c) 所示"]);
    assert_says(&mut app, NARROW, ["new write (e).", "(e)。"]);

    while lab(&app).run.session().history().has_future() {
        press(&mut app, "→");
    }
    assert_says(&mut app, NARROW, ["Figure 8 (d): n5 overwrote", "Figure 8 (d)：n5 覆盖了"]);
    assert!(holds(&from_home(&format!("{start} c enter → →")), "n1.commit_index == 3"));
}
