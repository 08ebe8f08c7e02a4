//! Slow and lossy links under `→`, and healing them.

use super::{home_lab, shown};
use crate::common::random::Numbers;
use crate::common::tier::by_tier;
use crate::screen::harness::{App, lab, press, screen};
use crate::screen::touch::tap;
use synod::catalog::PROTOCOLS;
use synod::i18n::Language;
use synod::model::Event;

/// Checks that no message escaped a slow or lossy link. Returns the number of slow ones that arrived.
fn check_deliveries(app: &App, context: &str) -> usize {
    let history = lab(app).session.history();
    let mut cluster = history.start();
    let mut slow_arrivals = 0;

    for moment in history.path(history.cursor()).into_iter().map(|id| history.moment(id).unwrap()) {
        if let Event::Deliver(id) = moment.event {
            assert!(!cluster.will_lose(id), "{context}: step {}", moment.step);

            let facts = cluster.facts();
            let flight = facts.messages.iter().find(|flight| flight.letter.id() == id).unwrap();
            if flight.due - flight.sent > 15 {
                let mut timers = facts.nodes.iter().filter(|node| node.up).flat_map(|node| &node.timers);
                assert!(moment.time >= flight.due, "{context}: step {} is early", moment.step);
                assert!(timers.all(|(_, due)| *due >= flight.due), "{context}: a timer was passed over");
                slow_arrivals += 1;
            }
        }
        cluster.apply(&moment.event, moment.time).unwrap();
    }
    slow_arrivals
}

#[test]
fn a_slow_link_makes_a_follower_time_out_and_depose_the_leader() {
    let mut app = home_lab("raft", "→→→→x5h\u{1b}c\r→");
    assert!(shown(&mut app).contains("n3, n4 and n5 append"), "{}", shown(&mut app));

    press(&mut app, "→→→");
    assert!(shown(&mut app).contains("n2 starts an election"), "{}", shown(&mut app));
    assert!(shown(&mut app).contains("The timer ran out first: the next slow message is still"));
    press(&mut app, "→");
    assert_eq!(lab(&app).facts.leaders().count(), 0);
}

#[test]
fn a_slow_message_arrives_when_it_is_due_and_after_earlier_timers() {
    const SLOW: [&str; 4] = ["n2 30..200ms", "n1>n2 400ms", "n1 400ms", "n1-n3 60ms"];
    const KEYS: [&str; 8] = ["→", "→", "→→", "→→", "  ", "c\r", "5k1", ":loss 10%\r"];
    for entry in PROTOCOLS {
        let mut slow_arrivals = 0;
        for seed in 0..by_tier(1, 24) {
            let mut random = Numbers(seed);
            let mut keys = format!(":slow {}\r→→→→", SLOW[seed as usize % SLOW.len()]);
            keys.extend((0..by_tier(6, 20)).map(|_| random.one_of(&KEYS)));

            let name = entry.profile.name;
            slow_arrivals += check_deliveries(&home_lab(name, &keys), &format!("{name} {keys:?}"));
        }
        assert!(slow_arrivals > 0, "{}", entry.profile.name);
    }
}

#[test]
fn the_menu_makes_the_network_lossy_and_a_phase_says_what_was_lost() {
    for entry in PROTOCOLS {
        let mut app = home_lab(entry.profile.name, "x7");
        assert!(shown(&mut app).contains("The network now loses 20% of new messages"));

        press(&mut app, ":loss 100%\r");
        press(&mut app, if entry.profile.name == "raft" { "→→" } else { "c\r→" });
        assert!(shown(&mut app).contains("The network loses n1's"), "{}", shown(&mut app));
        app.language = Language::Zh;
        assert!(shown(&mut app).contains("网络丢包"), "{}", shown(&mut app));
    }
}

#[test]
fn the_menu_heals_cut_slow_and_lossy_links_but_the_command_only_cut_ones() {
    let faults = |app: &App| (super::is_cut(app), lab(app).facts.slow.len(), lab(app).loss());
    for entry in PROTOCOLS {
        let mut app = home_lab(entry.profile.name, "x6x7x2:slow n2>n3 90ms\r");
        for (keys, left) in [("x\r", (false, 0, 0)), ("xa\u{1b}", (false, 0, 0)), (":heal\r", (false, 9, 20))]
        {
            assert_eq!(faults(&app), (true, 9, 20));
            press(&mut app, keys);
            assert_eq!(faults(&app), left, "{keys:?}");
            press(&mut app, "u");
        }
    }

    let mut app = home_lab("raft", "");
    tap(&mut app, &["links", "option-5", "links", "option-7"]);
    assert_eq!(faults(&app), (false, 8, 20));
    tap(&mut app, &["links", "option-0"]);
    assert_eq!(faults(&app), (false, 0, 0));
}

#[test]
fn a_phase_stops_at_a_lost_heartbeat() {
    let mut app = home_lab("raft", "→→→→x7→");
    assert!(shown(&mut app).contains("The network loses n"), "{}", shown(&mut app));
    for size in [(80, 24), (120, 36)] {
        let text = screen(&mut app, size);
        assert!(text.contains("20%"), "{text}");
    }
}

#[test]
fn a_phase_finds_a_timeout_that_is_far_off_or_up_to_chance() {
    for fault in [
        ":timeouts n3=1500..1600\r:isolate n3\r",
        ":timeouts n3=30..110\r",
        ":timeouts n3=20..300\r",
        ":cut n1>n3\r",
    ] {
        let text = shown(&mut home_lab("raft", &format!("→→→→{fault}→")));
        assert!(text.contains("n3 starts an election"), "{fault:?}: {text}");
    }
}
