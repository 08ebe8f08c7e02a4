//! `u`, and the future that is kept after going back.

use crate::common::random::Rng;
use crate::common::tier::{Thin, by_tier};
use crate::screen::app::touch::{open, panel, tap, text};
use crate::screen::driver::press;
use crate::screen::harness::{
    App, NARROW, WIDE, five_node_lab, home_lab, lab, narrow_screen, new_state, screen,
};
use std::time::Duration;
use synod::catalog::PROTOCOLS;
use synod::i18n::Language;
use synod::session::Session;
use synod::storage::journal;
use synod::storage::settings::Settings;
use synod::tui::app::State;
use synod::tui::lab::Lab;

/// Each of these changes the run at most once.
const ACTIONS: [&str; 29] = [
    "→",
    "→",
    "→",
    "→",
    "space",
    "space",
    "↓ enter",
    "n",
    "p",
    "←",
    "B",
    "c enter",
    "d",
    "t",
    "k",
    "2 k",
    "r",
    "x enter",
    "x [Slow down|Restore the speed]",
    "x [Lose 20%|Stop losing]",
    "x h",
    "N [Start over]",
    "N [number of nodes] [3 nodes]",
    "N [another protocol] enter",
    "N 5",
    "`:loss 50%` enter",
    "`:slow n2 20..90ms` enter",
    "`:run 30ms` enter",
    "`:add n6` enter",
];

/// Everything that determines how a session's run goes on.
fn state(session: &Session) -> String {
    let cluster = session.cluster();
    format!(
        "{} {:?} {:?} {}",
        session.setup().cluster_command(),
        session.path_commands(),
        cluster.next_event(),
        cluster.fingerprint()
    )
}

/// The state, and where in the session it is.
fn place(app: &App) -> (String, String) {
    (state(lab(app).run.session()), lab(app).run.branch_name())
}

/// Checks that `u` has returned to a place. After an intervention, a newer branch without it takes the old one's place.
fn assert_returned(app: &App, (expected_state, branch): &(String, String), context: &str) {
    assert_eq!(&state(lab(app).run.session()), expected_state, "{context:?}");
    let history = lab(app).run.session().history();
    let earlier = history.branches().iter().position(|known| known.name == *branch).unwrap();
    let has_replaced_it = history.branch_index() > earlier
        && history.depth(history.fork_point(earlier, history.branch_index())) >= lab(app).run.facts().step;
    assert!(history.branch_index() == earlier || has_replaced_it, "{context:?}");
}

/// Presses the keys of an action, and waits until it is over.
fn act(app: &mut App, keys: &str) {
    press(app, keys);
    while lab(app).is_command_running() {
        app.tick(Duration::from_millis(1));
    }
    if lab(app).playback.playing {
        app.tick(Duration::from_secs(2));
    }
    while app.screens.overlay().is_some() || lab(app).is_anything_open() {
        press(app, "esc");
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn random_keys_are_undone_one_by_one_and_the_saved_run_and_the_journal_replay() {
    for (index, entry) in (0..).zip(PROTOCOLS) {
        for seed in 0..by_tier(1, 30) {
            let folder = tempfile::tempdir().unwrap();
            let settings = || Settings::read(Some(folder.path().into()));
            let mut app = App(State { size: (40, 12), ..new_state(Language::En, settings()) });
            synod::tui::app::lab_host::open(&mut app, entry);

            let mut random = Rng(seed * 6 + index);
            let mut context = format!("{} →", entry.profile.name);
            let mut earlier = vec![place(&app)];
            press(&mut app, "→");
            for _ in 0..by_tier(25, 80) {
                if random.below(3) == 0
                    && let Some(expected) = earlier.pop()
                {
                    context += " u";
                    press(&mut app, "u");
                    assert_returned(&app, &expected, &context);
                    continue;
                }

                let keys = random.one_of(&ACTIONS);
                let (before, run) = (place(&app), lab(&app).run.session().run_name());
                context += &format!(" {keys}");
                act(&mut app, keys);
                if place(&app) != before || lab(&app).run.session().run_name() != run {
                    earlier.push(before);
                }
            }

            // A new run replaces the recorded one only with its first step.
            act(&mut app, "`:loss 10%` enter");
            let expected = state(lab(&app).run.session());
            let (saved, stop) = Session::from_script(&lab(&app).run.session().script()).unwrap();
            assert!(stop.is_none(), "{context:?}: {stop:?}");
            assert_eq!(state(&saved), expected, "{context:?}");

            drop(app);
            let journal::ReopenedRun { session: resumed, warning, .. } =
                journal::reopen_last(&settings()).unwrap();
            assert_eq!((state(&resumed), warning), (expected, None), "{context:?}");
        }
    }
}

#[test]
fn every_kind_of_key_is_undone_with_its_headline() {
    let mut app = home_lab("raft", "<elect-leader> c enter");
    let before = (place(&app), lab(&app).run.explanation_texts());
    for keys in [
        "→",
        "←",
        "p",
        "k",
        "d",
        "x [Lose 20%]",
        "b enter",
        "N [Start over]",
        "N [Log repair]",
        "`:run 30ms` enter",
        "`:add n6` enter",
        "`:given n1 1,2` enter",
    ] {
        act(&mut app, keys);
        assert_ne!(place(&app).0, before.0.0, "{keys:?}");
        press(&mut app, "2 u 1");
        assert_returned(&app, &before.0, keys);
        assert_eq!(lab(&app).run.explanation_texts(), before.1, "{keys:?}");
    }

    press(&mut app, "u*5");
    assert_eq!(lab(&app).run.facts().step, 0);
    assert!(narrow_screen(&mut app).contains("There is nothing to undo."));
}

#[test]
fn an_undone_kill_is_not_replayed() {
    for keys in ["k u → →", "k u space space", "k u u →*3", "k u n", "k u p"].thin(3) {
        let mut app = five_node_lab("paxos", "→ →");
        act(&mut app, keys);
        assert!(lab(&app).run.facts().step > 6 && lab(&app).run.facts().down().is_empty(), "{keys:?}");
        press(&mut app, "B");
        assert_eq!(lab(&app).run.facts().down().len(), 1, "{keys:?}: the kill is kept");
    }
    assert_eq!(
        lab(&five_node_lab("paxos", "→ → k ← →")).run.facts().down().len(),
        1,
        "after ←, it is replayed"
    );
}

#[test]
fn an_undone_phase_is_played_again_without_a_branch() {
    assert_eq!(
        lab(&home_lab("raft", "<elect-leader> u u → →")).run.session().script(),
        lab(&home_lab("raft", "<elect-leader>")).run.session().script()
    );
}

#[test]
fn the_old_future_has_a_name_only_where_the_status_line_has_one() {
    for (keys, has_name) in [("", false), ("v [Timeline]", true), ("← 3 k B", true)] {
        let mut app = home_lab("raft", &format!("→*3 {keys} ← 2 k"));
        let seen = screen(&mut app, WIDE);
        assert!(seen.contains("The former next steps are kept"), "{keys}\n{seen}");
        assert_eq!(seen.contains("kept as “main”"), has_name, "{keys}\n{seen}");
    }
}

#[test]
fn a_sentence_says_that_the_old_future_is_kept_and_its_key_shows_it() {
    for entry in PROTOCOLS.thin(4) {
        let mut app = home_lab(entry.profile.name, "→ →");
        let old_future = place(&app);
        press(&mut app, "← k");
        let new_future = place(&app);

        assert!(
            narrow_screen(&mut app).contains("are kept; press B to see them")
                && !lab(&app).panes.has_timeline
        );
        app.language = Language::Zh;
        assert!(narrow_screen(&mut app).contains("仍然保留，按 B 查看"));

        press(&mut app, "B");
        assert_eq!(place(&app), old_future);
        press(&mut app, "B");
        assert_eq!(place(&app), new_future);
    }
}

#[test]
fn taps_undo_and_show_the_old_future() {
    let mut app = home_lab("raft", "");
    tap(&mut app, &["phase", "phase", "new-run", "[Start over]", "back", "back", "crash"]);
    app.language = app.language.with_touch(true);
    assert!(text(&panel(&app).notice.unwrap()).contains("tap “Switch to main”"));
    tap(&mut app, &["switch"]);
    assert_eq!(place(&app), place(&home_lab("raft", "→ →")));
}

#[test]
fn the_notice_says_what_was_undone() {
    for (keys, said) in [
        ("→", "Took back 4 steps"),
        ("2 k", "Undid the crash of n2"),
        ("2 k r", "Undid the restart of n2"),
        ("c enter", "Undid the request to n1"),
        ("x [Lose 20%]", "Undid the change to the network"),
        ("N [Start over]", "back in the earlier run"),
        ("←", "back at step 1"),
    ] {
        let text = narrow_screen(&mut home_lab("raft", &format!("→ {keys} u")));
        assert!(text.contains(said), "{keys:?}: {text}");
    }
}

#[test]
fn a_saved_run_keeps_its_last_wait_after_a_later_run_was_undone() {
    let app = home_lab("raft", "→ N [Start over] → u u `:run 2ms` enter");
    let (saved, _) = Session::from_script(&lab(&app).run.session().script()).unwrap();
    assert_eq!(saved.now(), lab(&app).run.session().now());
}

#[test]
fn a_new_branch_is_named_and_shown_beside_the_one_that_was_left() {
    for size in [NARROW, WIDE].thin(2) {
        let mut app = home_lab("raft", "<elect-leader> k ← c enter → → ← ← t f [Timeline]");
        let shown = screen(&mut app, size);
        assert!(shown.lines().next().unwrap().contains("branch-3"), "{shown}");
        let has_row =
            |name: &str| shown.lines().any(|row| row.chars().skip(1).collect::<String>().starts_with(name));
        assert!(has_row("branch-2") && has_row("branch-3") && shown.contains(":switch branch-2"), "{shown}");
    }

    let mut state = open("lab=cluster raft nodes=3\nfire n1 election", Language::En);
    tap(&mut state, &["crash", "more", "back", "skip", "switch"]);
    assert_eq!(state.screens.lab().unwrap().run.facts().down().len(), 1);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_step_forward_shows_the_same_as_a_jump_to_that_step() {
    let mut random = Rng(5);
    for entry in PROTOCOLS.iter().cycle().take(by_tier(6, 120)) {
        let mut app = home_lab(entry.profile.name, "");
        for _ in 0..by_tier(15, 60) {
            press(
                &mut app,
                random.one_of(&[
                    "space", "space", "space", "space", "c enter", "k", "r", "t", "2", "3", "x enter",
                ]),
            );
            if app.screens.overlay().is_some() {
                press(&mut app, "esc");
            }
            let (session, _) = Session::from_script(&lab(&app).run.session().script()).unwrap();
            let mut opened = Lab::new(session, Default::default());
            // A run opens at its latest news, whereas going back tells of the step itself.
            for line in ["loss 1%", "back 1"] {
                opened.run_text(line.into(), app.catalog());
            }
            assert_eq!(lab(&app).run.cache().overview.table, opened.run.cache().overview.table);
            assert_eq!(lab(&app).run.cache().diagram, opened.run.cache().diagram);
        }
    }
}

#[test]
fn a_reopened_run_continues_as_the_open_one() {
    for keys in ["k u", "k u u", "c enter → k u*3", "x [in the minority] u", "k ←", "← k u"].thin(3) {
        let mut open = home_lab("raft", &format!("<elect-leader> → {keys}"));
        let (saved, _) = Session::from_script(&lab(&open).run.session().script()).unwrap();
        let mut reopened = crate::screen::harness::app(saved, Language::En);

        press(&mut open, "→*3");
        press(&mut reopened, "→*3");
        assert_eq!(place(&reopened), place(&open), "{keys}");
        assert_eq!(lab(&open).run.facts().down().is_empty(), keys != "k ←", "{keys}");
    }
}
