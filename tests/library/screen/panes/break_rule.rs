//! Breaking a rule, and watching the run that then fails.

use crate::common::folders::paths_in;
use crate::common::tier::sample;
use crate::screen::app::touch::{open, panel, picture, tap, text};
use crate::screen::driver::{labels, menu, press};
use crate::screen::harness::{
    App, NARROW, WIDE, assert_shows, assert_text_snapshot, home_lab, lab, pass_quarters, screen,
    screen_prose, wait_for_failing_run,
};
use crate::screen::picture::busy_map::layout;
use ratatui::layout::Rect;
use std::time::Duration;
use synod::catalog::PROTOCOLS;
use synod::i18n::Language;
use synod::tui::action::MenuKind;
use synod::tui::app::update;
use synod::tui::lab::demo::featured;
use synod::tui::widgets::touch::PictureSize;

#[test]
fn two_keys_find_a_violation() {
    let mut app = home_lab("raft", "N [number of nodes] [3 nodes] `:break lead-at-once` enter / enter");
    wait_for_failing_run(&mut app, "Unsafe: another run");
    press(&mut app, "enter p");
    while lab(&app).run.session().history().has_future() {
        press(&mut app, "→");
    }
    assert!(!lab(&app).run.facts().safety.violations.is_empty());
}

/// Plays until the run pauses.
fn play_on(app: &mut App) {
    press(app, "g");
    while lab(app).playback.playing {
        pass_quarters(app, 1);
    }
}

/// Plays a story to its end, past the step of its bug.
fn play_to_the_end(app: &mut App) {
    play_on(app);
    if lab(app).run.session().history().has_future() {
        play_on(app);
    }
    assert!(!lab(app).run.session().history().has_future(), "two stops at most");
}

fn from_home(language: Language, keys: &str) -> App {
    let mut app = App(open("", language));
    crate::screen::app::home::open(&mut app, &["break"]);
    press(&mut app, keys);
    app
}

#[test]
fn the_menu_the_failure_and_the_replay_match_their_snapshots() {
    for (name, language, keys) in [("raft-en", Language::En, "↓ ↓ ↓"), ("paxos-zh", Language::Zh, "tab")]
    {
        let mut app = from_home(language, keys);
        let mut pictures = vec![screen(&mut app, NARROW)];
        for _ in 0..3 {
            play_on(&mut app);
            pictures.push(screen(&mut app, NARROW));
        }
        assert_text_snapshot(&format!("failure-{name}"), &pictures.join("\n\n"));
    }
}

#[test]
fn from_the_home_screen_enter_alone_shows_the_bug_the_harm_the_replay_and_the_next_bug() {
    for keys in ["", "tab"] {
        let [mut by_enter, mut by_g] = [keys; 2].map(|keys| from_home(Language::En, keys));
        while by_g.screens.overlay().is_none() || menu(&by_g).selected == 0 {
            play_on(&mut by_g);
            press(&mut by_enter, "enter");
            while lab(&by_enter).playback.playing {
                pass_quarters(&mut by_enter, 1);
            }
            assert_eq!(screen(&mut by_enter, NARROW), screen(&mut by_g, NARROW));
        }
        assert_shows(&mut by_enter, "enter watch it fail t try it yourself");
    }
}

#[test]
fn t_and_a_digit_inject_a_bug_in_every_lab_and_enter_fixes_it() {
    let from_home = |keys| from_home(Language::En, keys);
    for mut app in [from_home("t"), from_home("1"), home_lab("raft", "b t"), home_lab("raft", "b enter")] {
        assert!(lab(&app).run.bug_demo().is_none() && lab(&app).run.facts().injected_bugs.len() == 1);
        press(&mut app, "b t");
        assert_shows(&mut app, "enter fix it");
        press(&mut app, "enter");
        assert!(lab(&app).run.facts().injected_bugs.is_empty());
    }
}

#[test]
fn in_a_story_enter_still_serves_a_selected_message_a_pane_and_other_labs() {
    let from_home = |keys| from_home(Language::En, keys);
    for mut app in [from_home("enter p space ↓"), home_lab("raft", "b g p space")] {
        let step = lab(&app).run.facts().step;
        press(&mut app, "enter");
        assert!(lab(&app).run.facts().step == step + 1 && !lab(&app).playback.playing);
    }

    let mut app = from_home("enter p space a b enter");
    assert!(!lab(&app).playback.playing, "{}", screen(&mut app, NARROW));
}

#[test]
fn on_a_phone_the_list_from_the_home_screen_has_a_button_that_injects() {
    let mut app = from_home(Language::En, "");
    tap(&mut app, &["try"]);
    assert!(lab(&app).run.bug_demo().is_none() && lab(&app).run.facts().injected_bugs.len() == 1);
}

/// Plays both versions of a featured bug's story. Returns whether they fit 80x24 whole.
fn check_story(app: &mut App, featured: &featured::FeaturedBug) -> bool {
    let name = featured.bug.name;
    play_on(app);
    let story = lab(app).run.bug_demo().expect(name);
    let guarantee = story.subject.violated_guarantee.expect(name);
    let marked = lab(app).run.session().history().last_step().unwrap();
    assert_eq!(Some(marked.number), story.decisive_step, "{name}");
    assert!(marked.reasons.iter().any(|reason| reason.bug == Some(featured.bug)), "{name}");
    assert_eq!(lab(app).run.facts().injected_bugs, [featured.bug]);

    if lab(app).run.session().history().has_future() {
        play_on(app);
    }
    assert!(featured.script.contains(&format!("'{guarantee}' in violated")), "{name}");
    let title = Language::En.catalog().get(&format!("guarantee.{guarantee}.name")).to_string();
    let failure = screen(app, (120, 36));
    assert!(
        failure.contains(&format!("✗ violated: {title}")) && failure.contains(&format!("VIOLATED: {title}")),
        "{failure}"
    );
    let failure_fits = check_picture(app, " bug ");

    play_on(app);
    assert!(!lab(app).run.session().history().has_future(), "{name}");
    assert!(
        lab(app).run.facts().injected_bugs.is_empty() && lab(app).run.facts().safety.violations.is_empty(),
        "{name}"
    );
    check_picture(app, " rule ") && failure_fits
}

/// The picture has its tag, and is whole at 120x36. Returns whether it is whole at 80x24 too.
fn check_picture(app: &mut App, tag: &str) -> bool {
    let [large, small] = [(120, 36), NARROW].map(|size| screen(app, size));
    for shown in [&large, &small] {
        let mut trail = shown.lines().filter(|row| row.contains(['◀', '▶', '◷', '⊕', '↺']));
        assert!(trail.any(|row| format!("{row} ").contains(tag)), "{shown}");
    }
    assert!(!large.contains("not shown"), "{large}");
    !small.contains("not shown")
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn every_featured_bug_violates_its_guarantee_and_the_same_moves_without_it_violate_none() {
    for entry in PROTOCOLS.iter().filter(|entry| entry.profile.bugs().next().is_some()) {
        // `timer_bugs.rs` has the one that violates nothing.
        let bugs: Vec<_> =
            featured::of(entry.profile).filter(|it| it.bug.name != "refusal-resets-timer").collect();
        let folder = format!("{}/assets/demos/{}", env!("CARGO_MANIFEST_DIR"), entry.profile.name);
        assert_eq!(paths_in(folder).len(), bugs.len());

        let mut app = home_lab(entry.profile.name, "b");
        assert_eq!(labels(&app).len(), featured::of(entry.profile).count() + 2);
        let mut fitting = 0;
        for bug in &bugs {
            fitting += usize::from(check_story(&mut app, bug));
            // The menu opens at the next bug.
            press(&mut app, "g");
        }
        assert!(2 * fitting > bugs.len(), "{}: {fitting}", entry.profile.name);
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn the_words_of_no_story_are_cut_at_80x24() {
    let mut cut = Vec::new();
    for entry in PROTOCOLS {
        for featured in featured::of(entry.profile) {
            let title = Language::En.catalog().get(&format!("bug.{}.title", featured.bug.name)).to_string();
            let mut app = home_lab(entry.profile.name, &format!("b [{title}] g"));

            // `g` leads through the story and its replay without the bug, and then to the menu.
            while app.screens.overlay().is_none() && lab(&app).run.bug_demo().is_some() {
                cut.extend(cut_words(&mut app));
                let step = lab(&app).run.facts().step;
                while lab(&app).playback.playing && lab(&app).run.facts().step == step {
                    pass_quarters(&mut app, 1);
                }
                if lab(&app).run.facts().step == step {
                    press(&mut app, "g");
                }
            }
            cut.extend(cut_words(&mut app));

            // Single steps have other words than whole phases.
            let mut app = home_lab(entry.profile.name, &format!("b [{title}] g"));
            while lab(&app).run.bug_demo().is_some() && lab(&app).run.session().history().has_future() {
                press(&mut app, "space");
                cut.extend(cut_words(&mut app));
            }
        }
    }
    cut.dedup();
    assert!(cut.is_empty(), "{}", cut.join("\n"));
}

/// The screens at 80x24, of both languages, whose words end in an ellipsis.
fn cut_words(app: &mut App) -> Vec<String> {
    let mut cut = Vec::new();
    for language in [Language::Zh, Language::En] {
        app.language = language;
        let shown = screen(app, NARROW);
        let parts = layout(app, Rect::new(0, 0, NARROW.0, NARROW.1));
        let rows: Vec<&str> = shown.lines().collect();
        let mut words = [parts.violation, parts.explanation, parts.hint_row].into_iter().flat_map(Rect::rows);
        if words.any(|row| rows[usize::from(row.y)].trim_end().ends_with('…')) {
            cut.push(shown);
        }
    }
    cut
}

#[test]
fn a_story_that_is_too_long_keeps_its_bug_and_its_end() {
    let mut app = home_lab("raft", "b [Do not persist the vote]");
    play_to_the_end(&mut app);
    let shown = screen(&mut app, (80, 14));
    for text in [" bug ", "n3 becomes leader", "not shown"] {
        assert!(shown.contains(text), "{shown}");
    }
}

#[test]
fn only_a_single_step_leads_past_the_violation() {
    let mut app = from_home(Language::En, "t");
    play_to_the_end(&mut app);
    let violated_at = lab(&app).run.facts().step;
    press(&mut app, "→");
    assert_eq!(lab(&app).run.facts().step, violated_at);
    press(&mut app, "space");
    assert!(lab(&app).run.facts().step == violated_at + 1 && lab(&app).run.bug_demo().is_none());
    press(&mut app, "u");
    assert!(lab(&app).run.bug_demo().is_some());
}

#[test]
fn one_undo_leads_from_any_story_to_the_own_run_and_a_repeated_story_adds_no_run() {
    for own_keys in ["", "<elect-leader> k"] {
        let mut app = home_lab("raft", own_keys);
        let own_picture = |app: &App| (lab(app).run.facts().step, lab(app).run.session().setup().clone());
        let before = own_picture(&app);
        for _ in 0..2 {
            press(&mut app, "b");
            play_to_the_end(&mut app);
            play_on(&mut app);
            press(&mut app, "← ← u");
            assert_eq!(own_picture(&app), before);
        }
        assert!(lab(&app).run.session().other_runs().count() <= 3);
    }
}

#[test]
fn leaving_a_bug_that_was_opened_from_the_home_screen_leads_to_the_list_at_that_bug() {
    for keys in ["↓ enter u", "↓ t u", "tab ↓ enter u", "tab ↓ t → u u", "↓ t g u u"] {
        let app = from_home(Language::En, keys);
        assert_eq!((menu(&app).kind, menu(&app).selected), (MenuKind::FeaturedBugs, 1), "{keys}");
    }
    for mut app in [home_lab("raft", "b g"), from_home(Language::En, "q k b enter")] {
        press(&mut app, "u");
        assert!(app.screens.overlay().is_none());
    }
}

#[test]
fn a_trial_starts_on_the_cluster_of_its_story_with_a_goal_and_the_keys_for_its_moves() {
    for (protocol, tab) in [("raft", ""), ("paxos", "tab")] {
        let profile = synod::catalog::protocol(protocol).unwrap().profile;
        let mut app = from_home(Language::En, tab);
        for (digit, featured) in
            (1..).zip(featured::of(profile)).filter(|(_, it)| it.script.contains("in violated"))
        {
            press(&mut app, &digit.to_string());
            let facts = lab(&app).run.facts();
            assert!(featured.script.contains(&format!("nodes={}", facts.nodes.len())));
            assert_eq!((facts.step, &facts.injected_bugs[..]), (0, &[featured.bug][..]));

            let shown = screen(&mut app, NARROW);
            assert!(shown.contains("Try to cause this: "), "{shown}");
            let wide = screen(&mut app, WIDE);
            assert!(!wide.contains(featured.bug.name), "{wide}");

            let verbs = [("timeout", "t"), ("kill", "k"), ("write", "c"), ("request", "c"), ("restart", "r")];
            let footer: Vec<&str> = shown.lines().last().unwrap().split_whitespace().collect();
            for (verb, key) in verbs {
                assert!(
                    !featured.script.contains(&format!("\n{verb} ")) || footer.contains(&key),
                    "{key}\n{shown}"
                );
            }
            press(&mut app, "b");
        }
    }
}

#[test]
fn a_trial_says_when_its_goal_is_reached() {
    let mut app = from_home(Language::En, "t → 3 t");
    assert!(!screen(&mut app, NARROW).contains("reached"));
    press(&mut app, "→*3");
    let violations = &lab(&app).run.facts().safety.violations;
    assert!(violations.iter().any(|violation| violation.guarantee == "election_safety"));
    assert!(!screen(&mut app, NARROW).contains("Try to cause"));
    assert_shows(&mut app, "✓ You have reached the goal.");
    assert_eq!(text(&panel(&app).notice.unwrap()), "✓ Goal reached.");
    app.language = Language::Zh;
    assert_shows(&mut app, "✓ 目标已达成。");

    let mut timer_bug = from_home(Language::En, "↓*8 t");
    while screen(&mut timer_bug, NARROW).contains("no leader before term 3") {
        press(&mut timer_bug, "→");
    }
    assert_shows(&mut timer_bug, "✓ You have reached the goal.");
    assert!(!screen(&mut from_home(Language::En, "↓*8 t g"), NARROW).contains("reached"));
}

#[test]
fn the_trial_of_the_timer_bug_has_a_goal_until_it_is_reached_or_watched() {
    for (language, goal) in [(Language::En, "no leader before term 3"), (Language::Zh, "任期 3 之前")] {
        let has_goal = |keys| screen(&mut from_home(language, keys), NARROW).contains(goal);
        assert!(has_goal("↓*8 t") && has_goal("↓*8 t →") && has_goal("↓*8 t 1 t →*2"));
        assert!(!has_goal("↓*8 t →*5") && !has_goal("↓*8 t g"));
    }
}

#[test]
fn the_smallest_screen_shows_the_goal_of_a_trial_until_the_first_move() {
    for (language, goal) in [(Language::En, "Try to cause"), (Language::Zh, "试着让")] {
        let has_goal = |keys| screen(&mut from_home(language, keys), (40, 12)).contains(goal);
        assert!(has_goal("t") && has_goal("↓*8 t") && !has_goal("t →"));
    }
}

#[test]
fn a_played_trial_takes_its_own_bug_back_and_says_when_another_bug_leaves_it() {
    let app = from_home(Language::En, "t →*3 b 1 → b 1");
    assert!(lab(&app).run.facts().step > 3 && lab(&app).run.facts().injected_bugs.len() == 1);

    let mut app = from_home(Language::En, "t →*3");
    let step = lab(&app).run.facts().step;
    press(&mut app, "b 2");
    assert!(screen(&mut app, NARROW).contains("This bug starts in a new run."));
    press(&mut app, "u");
    assert_eq!(lab(&app).run.facts().step, step);
}

#[test]
fn after_a_story_a_bug_is_tried_in_the_own_run() {
    let mut app = from_home(Language::En, "q c enter b");
    play_to_the_end(&mut app);
    press(&mut app, "b");
    assert_eq!((lab(&app).run.facts().profile.name, menu(&app).selected), ("raft", 1));
    press(&mut app, "t");
    let facts = lab(&app).run.facts();
    assert_eq!(
        (facts.nodes.len(), facts.injected_bugs.len(), facts.injected_bugs[0].name),
        (5, 1, "forget-vote")
    );
}

#[test]
fn other_bugs_several_bugs_and_other_options_get_their_story_from_the_search() {
    let ways = ["`:break lead-at-once` enter g", "b 1 b 2 g", "`:cluster option=leader_noop=on` enter b g"];
    for keys in sample(ways, 3) {
        let mut app = home_lab("raft", keys);
        assert!(screen_prose(&mut app, WIDE).contains("Searching for a failing run"));
        while !lab(&app).playback.playing {
            assert!(app.time_to_next_tick().is_some());
            app.tick(Duration::ZERO);
        }
        press(&mut app, "p");
        play_to_the_end(&mut app);
        check_picture(&mut app, " bug ");
        play_on(&mut app);
        assert!(screen_prose(&mut app, WIDE).contains("Without the bug, the same moves do not violate"));
    }
}

#[test]
fn a_script_that_ends_in_a_violation_opens_as_a_story() {
    let script = "cluster raft nodes=3;at 5ms;break vote-for-all;timeout n1;timeout n3;deliver n1,n3>n2 vote";
    let mut app = App(open(&format!("lab={}", script.replace(';', "\n")), Language::En));
    check_picture(&mut app, " bug ");
    play_on(&mut app);
    assert!(screen_prose(&mut app, WIDE).contains("do not violate One vote per term"));
}

#[test]
fn a_run_of_what_if_opens_under_the_guarantee_that_its_report_names() {
    // The last step violates Durability too.
    let script = "cluster raft nodes=3 break=no-up-to-date;isolate n1;timeout n3;settle;write n3 x=1;settle;heal;\
                  timeout n1;settle;timeout n1;deliver n1>n2 vote;deliver n2>n1";
    let mut app = App(open(&format!("lab={}", script.replace(';', "\n")), Language::En));
    let shown = screen_prose(&mut app, WIDE);
    assert!(shown.contains("VIOLATED: Leader Completeness") && !shown.contains("Durability"), "{shown}");
}

#[test]
fn a_search_for_a_condition_that_ends_in_a_violation_is_a_story() {
    let mut app =
        home_lab("raft", "N [number of nodes] [3 nodes] b 1 `/'one_vote_per_term' in violated` enter");
    while !lab(&app).search.as_ref().unwrap().has_found() {
        assert!(app.time_to_next_tick().is_some());
        app.tick(Duration::ZERO);
    }
    press(&mut app, "enter");
    play_to_the_end(&mut app);
    check_picture(&mut app, " bug ");
    play_on(&mut app);
    assert!(screen_prose(&mut app, WIDE).contains("do not violate One vote per term"));
    press(&mut app, "u");
    assert!(lab(&app).run.bug_demo().is_none() && lab(&app).run.facts().step == 1);
}

#[test]
fn the_menu_and_a_story_are_drawn_at_every_size() {
    let mut app = from_home(Language::Zh, "↑ ↑ ↑ ↑");
    for _ in 0..4 {
        for size in [(40, 12), (41, 13), (60, 16), (200, 12), (40, 60), (200, 60)] {
            assert!(screen(&mut app, size).contains(['g', 'b']));
        }
        play_on(&mut app);
    }
}

#[test]
fn two_runs_are_compared_by_their_trails() {
    let mut app = home_lab("raft", "b");
    play_to_the_end(&mut app);
    press(&mut app, "v [Compare runs] [Without the bug]");
    for size in [NARROW, (120, 36)] {
        let shown = screen(&mut app, size);
        let (trails, _) = shown.split_once("in flight").unwrap();
        assert_eq!(trails.matches("RequestVote").count(), 4, "{shown}");
        assert!(shown.contains("denied") && !shown.contains("voted_for"), "{shown}");
    }
}

#[test]
fn the_menu_of_a_line_quotes_the_line() {
    let mut app = home_lab("raft", "a b enter");
    assert!(
        screen_prose(&mut app, (160, 45)).contains("“if my (last term, length) is"),
        "{}",
        screen(&mut app, (160, 45))
    );
}

#[test]
fn on_a_phone_one_button_leads_through_the_failure_and_the_replay() {
    let mut state = open("lab=cluster raft nodes=5", Language::En);
    tap(&mut state, &["more", "break", "[Vote without comparing logs]"]);
    assert!(panel(&state).items().any(|item| text(item).starts_with("− if my (last term, length)")));

    for (words, tag) in
        [("n2 votes for n1", " bug"), ("VIOLATED: Durability", " bug"), ("Without the bug", " rule")]
    {
        tap(&mut state, &["watch"]);
        while state.screens.lab().unwrap().playback.playing {
            update::tick(&mut state, Duration::from_millis(250));
        }
        assert_eq!(panel(&state).picture, PictureSize::Tall);
        assert!(panel(&state).items().any(|item| text(item).contains(words)), "{words}");
        let shown = picture(&mut state, (46, 20));
        assert!(shown.lines().skip(1).any(|row| row.contains(tag)), "{shown}");
    }
    tap(&mut state, &["undo"]);
    assert_eq!(state.screens.lab().unwrap().run.facts().nodes.len(), 5);
}

#[test]
fn a_quick_g_waits_for_the_shrunk_run() {
    let mut app = home_lab("raft", "<elect-leader> b / `late-vote` enter g");
    while !lab(&app).playback.playing {
        assert!(app.time_to_next_tick().is_some(), "the search has found nothing");
        app.tick(std::time::Duration::ZERO);
    }
    let steps = lab(&app).run.session().history().len();
    assert!(steps < 20, "{steps}");
}
