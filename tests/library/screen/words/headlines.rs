//! What the headline is about after a key, and how long it stays during playback.

use crate::common::tier::Thin;
use crate::screen::driver::press;
use crate::screen::harness::{App, five_node_lab, home_lab, lab, narrow_screen, screen};
use std::time::Duration;
use synod::catalog::PROTOCOLS;
use synod::i18n::Language;

const TICK_MS: u64 = 250;

/// Lets this many seconds pass. Returns how long each headline stayed before it was replaced, in milliseconds.
fn headline_times(app: &mut App, seconds: u64) -> Vec<u64> {
    app.tick(Duration::ZERO);
    let mut times = Vec::new();
    let mut age = 0;
    for _ in 0..seconds * 1000 / TICK_MS {
        let headline = lab(app).run.explanation_texts();
        app.tick(Duration::from_millis(TICK_MS));
        age += TICK_MS;
        if lab(app).run.explanation_texts() != headline {
            times.push(std::mem::take(&mut age));
        }
    }
    times
}

#[test]
fn at_the_usual_speed_each_headline_stays_for_two_seconds() {
    for entry in PROTOCOLS.thin(3) {
        let times = headline_times(&mut home_lab(entry.profile.name, "p"), 20);
        assert!(times.len() >= 5, "{}: {times:?}", entry.profile.name);
        assert!(times.iter().all(|time| (2000..=4000).contains(time)), "{}: {times:?}", entry.profile.name);
    }
}

#[test]
fn playback_tells_the_phases_that_the_arrow_tells_and_pausing_keeps_the_last() {
    let mut app = home_lab("paxos", "p");
    headline_times(&mut app, 2);
    press(&mut app, "p");
    assert_eq!(lab(&app).run.explanation_texts(), lab(&home_lab("paxos", "→ →")).run.explanation_texts());
}

#[test]
fn a_key_during_playback_gets_its_two_seconds() {
    let mut app = home_lab("raft", "<elect-leader> p");
    headline_times(&mut app, 1);
    press(&mut app, "3 k");
    assert!(narrow_screen(&mut app).contains("n3 crashes"));
    assert!(headline_times(&mut app, 6)[0] >= 2000);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn automatic_writes_do_not_keep_timers_from_firing() {
    let mut app = home_lab("raft", "<elect-leader> → `:isolate n5` enter p");
    headline_times(&mut app, 120);
    assert!(lab(&app).run.facts().nodes[4].epoch > 1 && lab(&app).run.facts().clients.len() > 3);
}

#[test]
fn idle_heartbeats_play_on_under_the_last_headline() {
    let mut app = home_lab("raft", "<elect-leader>");
    app.perform("writes");
    press(&mut app, "p");
    assert!(headline_times(&mut app, 10).is_empty());
    assert!(lab(&app).playback.playing && lab(&app).run.facts().step > 50);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn after_a_key_the_headline_is_about_that_key() {
    for protocol in ["raft", "passive"].thin(2) {
        let mut app = home_lab(protocol, "→*4 5 k");
        let crash = lab(&app).run.explanation_texts();
        for keys in ["space", "space*3", "space →", "space n", "space space ←", "`:step 20` enter"] {
            let mut app = home_lab(protocol, &format!("→*4 5 k {keys}"));
            assert_ne!(lab(&app).run.explanation_texts(), crash, "{keys:?}: {}", narrow_screen(&mut app));
        }

        for _ in 0..20 {
            let before = lab(&app).run.explanation_texts();
            press(&mut app, "space");
            assert_ne!(lab(&app).run.explanation_texts(), before, "{}", narrow_screen(&mut app));
        }
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn sentences_name_links_and_messages_in_words() {
    let has_sign = |text: &str| {
        let is_number = |word: &str| word.strip_prefix('m').is_some_and(|rest| rest.parse::<u64>().is_ok());
        text.contains(">n")
            || text.contains("-n")
            || text.split(|ch: char| !ch.is_ascii_alphanumeric()).any(is_number)
    };

    for entry in PROTOCOLS {
        let mut app = home_lab(entry.profile.name, "→*3 c enter");
        for keys in
            ["space", "tab", "esc d tab", "esc x h esc", "`:slow n2-n3 9..20ms` enter", "x [Heal]", "w enter"]
        {
            press(&mut app, keys);
            for language in [Language::Zh, Language::En] {
                app.language = language;
                let text = screen(&mut app, (120, 36));
                assert!(!has_sign(&text), "{text}");
            }
        }
    }
}

#[test]
fn the_messages_of_a_phase_travel_together() {
    let mut app = five_node_lab("paxos", "p");
    headline_times(&mut app, 1);
    let motion = lab(&app).flight_animation().unwrap();
    let progress: Vec<_> =
        lab(&app).run.facts().messages.iter().map(|flight| motion.progress(flight.message.id())).collect();
    assert_eq!(progress, [Some(0.5); 5]);
}
