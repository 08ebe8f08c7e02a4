//! The screen of a trade-off, by keys and by touch.

use crate::common::random::Rng;
use crate::common::tier::{by_tier, in_parallel, sample};
use crate::screen::app::touch::{self, panel, picture, tap};
use crate::screen::driver::press;
use crate::screen::harness::{
    App, NARROW, assert_screen_snapshot, assert_shows, holds, lab, narrow_screen, screen,
};
use std::time::Duration;
use synod::experiments::tradeoffs::questions;
use synod::i18n::Language;
use synod::session::Session;
use synod::tui::app::screen_reader::screen_reader_lines;
use synod::tui::app::screens::Screen;
use synod::tui::app::{address, update};
use synod::tui::home::HomeItem;
use synod::tui::theme::{ColorDepth, Theme, ThemeName};
use synod::tui::widgets::touch::ScreenKind;

const CONCLUSION: &str = "Not waiting was faster";

/// Ticks until both runs are computed.
fn compute(app: &mut App) {
    for _ in 0..10_000 {
        if !matches!(app.screens.top(), Screen::Tradeoffs(_))
            || app.time_to_next_tick() != Some(Duration::ZERO)
        {
            return;
        }
        app.tick(Duration::ZERO);
    }
    panic!("the runs never end");
}

fn play(app: &mut App, keys: &str) {
    press(app, keys);
    compute(app);
}

fn open(id: &str, keys: &str) -> App {
    let mut app = App(touch::open(id, Language::En));
    app.notice = None;
    play(&mut app, keys);
    app
}

/// Looks at the whole text, whatever its lines and pages.
fn assert_says(app: &App, text: &str) {
    let all = screen_reader_lines(app).join("\n");
    assert!(all.contains(text), "{all}");
}

#[test]
fn the_first_question_in_both_languages_in_ascii_and_on_a_small_screen() {
    let mut app = open("wait-or-not", "");
    assert_screen_snapshot("tradeoffs", &app, NARROW);
    assert_screen_snapshot("tradeoffs-small", &app, (40, 12));
    press(&mut app, "L ↓ pgup");
    assert_screen_snapshot("tradeoffs-zh", &app, NARROW);

    press(&mut app, "L");
    app.theme = Theme::new(ThemeName::Dark, ColorDepth::None, true);
    for keys in ["", "x", "esc o"] {
        press(&mut app, keys);
        assert!(narrow_screen(&mut app).is_ascii(), "{}", narrow_screen(&mut app));
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn every_conclusion_and_the_clients_timeout_fit_at_80x24() {
    in_parallel(sample(questions(), 4), |question| {
        let mut app = open(&question.id, "");
        for (timeout, without_more_text) in
            [("retry after 250 ms", "l lesson"), ("250 ms 无响应则重发", "l 相关课程")]
        {
            let text = narrow_screen(&mut app);
            assert!(text.contains(timeout) && text.contains(without_more_text), "{text}");
            press(&mut app, "L");
        }
    });
}

#[test]
fn the_charts_grow_before_the_conclusion_appears() {
    let mut app = App(touch::open("wait-or-not", Language::En));
    app.reduced_motion = false;
    compute(&mut app);
    app.tick(Duration::from_millis(1500));
    let halfway = narrow_screen(&mut app);
    app.tick(Duration::from_millis(1500));
    let whole = narrow_screen(&mut app);

    assert!((1..whole.matches('✗').count()).contains(&halfway.matches('✗').count()));
    assert!(!halfway.contains(CONCLUSION) && whole.contains(CONCLUSION));
    assert_eq!(app.time_to_next_tick(), None);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_lost_write_is_traced_to_its_step_in_the_lab() {
    let mut app = open("wait-or-not", "→ ←");
    assert_shows(&mut app, "n1 confirms x=57 after 10 ms. The write is lost: at 4.0");

    press(&mut app, "enter");
    assert!(narrow_screen(&mut app).lines().next().unwrap().trim_end().ends_with(" 3 s"));
    assert!(holds(&app, "n1.store.x == 57 and n2.store.x == 36 and primaries|length == 2"));
    press(&mut app, "w enter");
    for text in
        ["Why is x=57 lost", "a partition separates n1 from n2", "At 3 s, n1 confirms x=57 without waiting"]
    {
        assert_shows(&mut app, text);
    }
    press(&mut app, "esc");
    let (saved, stop) = Session::from_script(&lab(&app).run.session().script()).unwrap();
    assert!(stop.is_none());
    assert_eq!(saved.cluster().fingerprint(), lab(&app).run.session().cluster().fingerprint());

    // The keys do not wait for the runs, which the lab had taken.
    press(&mut app, "esc pgdn enter");
    assert_shows(&mut app, "discards 42 confirmed writes");
    compute(&mut app);
    assert!(holds(&app, "n1.store.x == 36 and n1.role == 'backup'"));
    press(&mut app, "w");
    assert_shows(&mut app, "Why is x=77 lost");
}

#[test]
fn a_change_replaces_the_conclusion_until_it_is_undone() {
    let mut app = open("wait-or-not", "");
    let original = narrow_screen(&mut app);

    press(&mut app, "o 2 2");
    assert!(!narrow_screen(&mut app).contains("writes lost"), "the old figures are still shown");
    compute(&mut app);
    assert_shows(&mut app, "Primary-backup, 3 nodes, ack=majority");
    assert_says(&app, "The upper design can lose confirmed writes, although this run lost none.");
    assert_shows(&mut app, "CPU, disks and bandwidth are free");
    assert!(!narrow_screen(&mut app).contains(CONCLUSION));

    play(&mut app, "u");
    assert_eq!(narrow_screen(&mut app), original);
}

#[test]
fn faults_are_added_and_removed_and_an_impossible_one_is_reported() {
    let mut app = open("wait-or-not", "d enter d enter x 2 2 3 4 pgup*3 k enter pgdn r 1");
    assert_shows(&mut app, "n2,n3 cut off");
    assert_says(&app, "The lower run skipped “leader killed” at 0 s. There is no leader.");
    assert_says(&app, "n1 is already running.");
    let text = narrow_screen(&mut app);
    assert!(!text.contains("healed") && !text.contains("upper run"), "{text}");
}

#[test]
fn the_sites_are_shown_and_another_one_can_fail_instead() {
    let mut app = open("data-centers", "");
    assert_screen_snapshot("tradeoffs-sites", &app, NARROW);

    play(&mut app, "k enter");
    let text = narrow_screen(&mut app);
    assert!(
        text.contains("site B killed") && !text.contains("site A killed") && !text.contains("no majority"),
        "{text}"
    );
    assert_says(&app, "The upper design needs site A for a majority.");
}

#[test]
fn faults_at_one_time_share_a_label_that_names_the_leader() {
    let mut app = open("three-or-four", "o 1 7 pgup*2 k enter k 4 k 5");
    assert_shows(&mut app, "Raft, 7 nodes");
    assert_shows(&mut app, "▼ leader n1,n4,n5 killed");
}

#[test]
fn a_design_that_allows_stale_reads_says_so_without_one() {
    let app = open("leader-reads", "d 1 d 1 ↓ o 2 5");
    assert_says(&app, "The upper design allows stale reads, although this run had none.");
    assert_says(&app, "The lower design allows stale reads if clocks drift");
}

#[test]
fn prevote_does_not_make_too_short_timeouts_look_safe() {
    let app = open("short-or-long", "o ↓*2 enter ↑ enter");
    assert_says(&app, "prevote=on");
    assert_says(&app, "In the upper design, an election over the slow links times out");
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn an_edited_design_says_who_answers_its_reads_and_what_is_read() {
    assert_says(&open("follower-reads", "o ↓ enter ↑ enter"), "read=index at the leader");
    assert_says(&open("follower-reads", "d enter"), "The reader always asks for the newest write.");
}

#[test]
fn edits_stay_until_they_are_reset_and_are_in_the_link() {
    let mut app = App(touch::open("wait-or-not", Language::En));
    press(&mut app, "o 2 2 d 2 esc enter");
    let link = "wait-or-not/seed=2/a.ack=majority/2000=isolate-n1/end";
    assert_eq!(address::to_share(&app).unwrap(), link);
    assert_says(&open(link, ""), "ack=majority");

    // Somebody else's link leaves the user's own experiment alone.
    address::open(&mut app, "wait-or-not");
    assert_eq!(address::current_address(&app), "wait-or-not");
    press(&mut app, "esc enter");
    assert_eq!(address::current_address(&app), link);
    press(&mut app, "R esc enter");
    assert_eq!(address::current_address(&app), "wait-or-not");

    address::open(&mut app, "wait-or-not/seed=2/a.ack=maj");
    assert_shows(&mut app, "The link to this trade-off is cut off.");
}

#[test]
fn a_question_and_its_lesson_lead_to_each_other() {
    for question in sample(questions(), 4) {
        // A lesson leads to the first of its questions.
        let question = questions().iter().find(|first| first.lesson == question.lesson).unwrap();
        let mut app = App(touch::open(&question.lesson, Language::En));
        press(&mut app, "T k 3 l");
        assert_eq!(address::current_address(&app), question.lesson);
        press(&mut app, "esc");
        assert!(address::current_address(&app).starts_with(&question.id));
        assert_shows(&mut app, "u undo");
    }
}

#[test]
fn the_search_finds_each_question() {
    for question in questions() {
        for language in Language::all() {
            let mut app = App(touch::open("find", language));
            app.paste(question.title.get(language));
            let is_it =
                |item: &HomeItem| matches!(item, HomeItem::Tradeoff(found) if found.id == question.id);
            assert!(app.home.items().iter().take(3).any(is_it), "{}", narrow_screen(&mut app));
        }
    }
}

#[test]
fn taps_move_the_cursor_change_the_experiment_and_open_the_lab() {
    let mut app = App(touch::open("", Language::En));
    let says = |app: &App, text: &str| panel(app).items().any(|item| touch::text(item).contains(text));
    tap(&mut app, &["tradeoffs-4", "question-0"]);
    compute(&mut app);
    assert!(says(&app, CONCLUSION) && says(&app, "writes lost 42"));

    let charts = picture(&mut app, (48, 18));
    let (row, line) = charts.lines().enumerate().find(|(_, line)| line.contains('✗')).unwrap();
    let column = line.chars().position(|mark| mark == '✗').unwrap();
    let command = app.hit_map.command_at(column as u16 + 1, row as u16).unwrap().clone();
    update::perform(&mut app, command);
    assert!(says(&app, "The write is lost"));

    tap(&mut app, &["next"]);
    assert_eq!(panel(&app).screen, ScreenKind::Lab);
    assert!(panel(&app).progress_text.ends_with(" s"));
    tap(&mut app, &["leave", "crash", "option-1", "options", "option-0", "option-3"]);
    compute(&mut app);
    assert!(says(&app, "Primary-backup, 5 nodes") && picture(&mut app, (48, 18)).contains("n2 killed"));

    tap(&mut app, &["leave"]);
    assert!(panel(&app).button("question-9").is_some());
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn random_keys_at_random_sizes_cause_no_panic() {
    let keys: Vec<&str> = "← → pgup pgdn ↑ ↓ k r x d o u 1 2 3 4 9 space space L ?".split(' ').collect();
    in_parallel(0..by_tier(1, 10), |seed| {
        let mut random = Rng(seed);
        let id = &questions()[seed as usize % questions().len()].id;
        let mut app = open(id, "");
        for round in 1..=by_tier(60, 120) {
            press(&mut app, random.one_of(&keys));
            if round % 25 == 0 {
                compute(&mut app);
            }
            let size = (18 + random.below(110) as u16, 5 + random.below(32) as u16);
            picture(&mut app, size);
            screen(&mut app, size);
            assert!(!screen_reader_lines(&app).is_empty());
        }
        assert!(address::current_address(&app).starts_with(id));
    });
}

#[test]
fn the_cuts_of_the_menu_add_up() {
    let mut app = open("follower-reads", "x enter enter");
    let link = address::current_address(&app);
    assert!(link.contains("=isolate-n3/") && link.contains("=cut-leader/"), "{link}");
    assert_shows(&mut app, "no majority");
}

#[test]
fn a_stored_partition_says_that_it_heals_an_earlier_cut() {
    let mut app = open("follower-reads/seed=1/1000=isolate-n3/2000=isolate-n1/end", "");
    assert_says(&app, "s replaces the earlier partition");
    assert!(!narrow_screen(&mut app).contains("no majority"));
}
