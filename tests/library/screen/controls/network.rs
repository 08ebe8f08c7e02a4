//! The network menu: partitions, slow and lossy links, and healing them.

use crate::common::options;
use crate::common::random::Rng;
use crate::common::tier::{Thin, by_tier};
use crate::screen::app::touch::tap;
use crate::screen::driver::{labels, press};
use crate::screen::harness::{
    self, App, five_node_lab, home_lab, is_cut, lab, narrow_screen, node, screen, screen_prose,
};
use synod::catalog::PROTOCOLS;
use synod::i18n::Language;
use synod::model::{Event, NodeSet};
use synod::tui::lab::overlay::Overlay;

/// Checks that no message escaped a slow or lossy link. Returns the number of slow ones that arrived.
fn check_deliveries(app: &App, context: &str) -> usize {
    let history = lab(app).run.session().history();
    let mut cluster = history.initial_cluster();
    let mut slow_arrivals = 0;

    for moment in history.path(history.cursor()).into_iter().map(|id| history.moment(id).unwrap()) {
        if let Event::Deliver(id) = moment.event {
            assert!(!cluster.will_lose(id), "{context}: step {}", moment.step);

            let facts = cluster.facts();
            let flight = facts.messages.iter().find(|flight| flight.message.id() == id).unwrap();
            if flight.due - flight.sent_at > 15 {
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
    let mut app = home_lab("raft", "<elect-leader> → x [Single links] h esc c enter →");
    assert!(narrow_screen(&mut app).contains("n3, n4 and n5 append"), "{}", narrow_screen(&mut app));

    press(&mut app, "→*3");
    assert!(narrow_screen(&mut app).contains("n2 starts an election"), "{}", narrow_screen(&mut app));
    assert!(narrow_screen(&mut app).contains("The timer ran out first: the next slow message is still"));
    press(&mut app, "→");
    assert_eq!(lab(&app).run.facts().leaders().count(), 0);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_slow_message_arrives_when_it_is_due_and_after_earlier_timers() {
    const SLOW: [&str; 4] = ["n2 30..200ms", "n1>n2 400ms", "n1 400ms", "n1-n3 60ms"];
    const KEYS: [&str; 8] = ["→", "→", "→ →", "→ →", "space space", "c enter", "5 k 1", "`:loss 10%` enter"];
    for entry in PROTOCOLS {
        let mut slow_arrivals = 0;
        for seed in 0..by_tier(1, 24) {
            let mut random = Rng(seed);
            let mut keys = format!("`:slow {}` enter →*4", SLOW[seed as usize % SLOW.len()]);
            keys.extend((0..by_tier(6, 20)).map(|_| format!(" {}", random.one_of(&KEYS))));

            let name = entry.profile.name;
            slow_arrivals += check_deliveries(&home_lab(name, &keys), &format!("{name} {keys:?}"));
        }
        assert!(slow_arrivals > 0, "{}", entry.profile.name);
    }
}

#[test]
fn the_menu_makes_the_network_lossy_and_a_phase_says_what_was_lost() {
    for entry in PROTOCOLS.thin(5) {
        let mut app = five_node_lab(entry.profile.name, "x [Lose 20%]");
        assert!(narrow_screen(&mut app).contains("The network now loses 20% of new messages"));

        press(&mut app, "`:loss 100%` enter");
        press(&mut app, if entry.profile.name == "raft" { "→ →" } else { "c enter →" });
        assert!(
            harness::screen_prose(&mut app, (200, 55)).contains("The network loses n1's"),
            "{}",
            narrow_screen(&mut app)
        );
        app.language = Language::Zh;
        assert!(
            harness::screen_prose(&mut app, (200, 55)).contains("网络丢包"),
            "{}",
            narrow_screen(&mut app)
        );
    }
}

#[test]
fn the_menu_heals_cut_slow_and_lossy_links_but_the_command_only_cut_ones() {
    let faults =
        |app: &App| (is_cut(app), lab(app).run.facts().slow_links.len(), lab(app).run.loss_percent());
    for entry in PROTOCOLS.thin(5) {
        let mut app = home_lab(
            entry.profile.name,
            "x [Slow down] x [Lose 20%] x [in the majority] `:slow n2>n3 90ms` enter",
        );
        for (keys, left) in
            [("x [Heal]", (false, 0, 0)), ("x a esc", (false, 0, 0)), ("`:heal` enter", (false, 9, 20))]
        {
            assert_eq!(faults(&app), (true, 9, 20));
            press(&mut app, keys);
            assert_eq!(faults(&app), left, "{keys:?}");
            press(&mut app, "u");
        }
    }

    let mut app = home_lab("raft", "");
    tap(&mut app, &["links", "[Slow down]", "links", "[Lose 20%]"]);
    assert_eq!(faults(&app), (false, 8, 20));
    tap(&mut app, &["links", "[Heal]"]);
    assert_eq!(faults(&app), (false, 0, 0));
}

#[test]
fn a_phase_stops_at_a_lost_heartbeat() {
    let mut app = home_lab("raft", "<elect-leader> → x [Lose 20%] →");
    assert!(narrow_screen(&mut app).contains("The network loses n"), "{}", narrow_screen(&mut app));
    for size in [(80, 24), (120, 36)] {
        let text = screen(&mut app, size);
        assert!(text.contains("20%"), "{text}");
    }
}

#[test]
fn a_phase_finds_a_timeout_that_is_far_off_or_up_to_chance() {
    for fault in [
        "`:timeouts n3=1500..1600` enter `:isolate n3` enter",
        "`:timeouts n3=30..110` enter",
        "`:timeouts n3=20..300` enter",
        "`:cut n1>n3` enter",
    ]
    .thin(3)
    {
        let text = narrow_screen(&mut home_lab("raft", &format!("<elect-leader> → {fault} →")));
        assert!(text.contains("n3 starts an election"), "{fault:?}: {text}");
    }
}

#[test]
fn two_keys_put_the_driver_in_the_minority_and_two_more_heal() {
    for (protocol, label) in [
        ("raft", "Leader n1"),
        ("paxos", "Proposer n1"),
        ("multi-paxos", "Leader n1"),
        ("passive", "Primary n1"),
        ("active", "n1"),
        ("two-phase-commit", "Coordinator n1"),
    ]
    .thin(3)
    {
        // The selected node is another one.
        let mut app = five_node_lab(protocol, "→*3 3 x");
        let first = labels(&app).remove(0);
        assert_eq!(first, format!("{label} in the minority"));
        press(&mut app, "enter");
        let facts = lab(&app).run.facts();
        let sides: Vec<NodeSet> = facts.config.node_ids().map(|node| facts.connected_to(node)).collect();
        assert!(sides[0].len() == 2 && sides.iter().any(|side| side.len() == 3), "{protocol}: {sides:?}");
        assert!(app.screens.overlay().is_none());
        press(&mut app, "x enter");
        assert!(!is_cut(&app) && app.screens.overlay().is_none(), "{protocol}");
    }
}

#[test]
fn the_second_item_puts_the_leader_in_the_majority() {
    let app = home_lab("raft", "<elect-leader> x 2");
    assert_eq!(
        lab(&app).run.facts().connected_to(lab(&app).run.facts().newest_leader().unwrap().id).len(),
        3
    );
}

#[test]
fn the_letters_of_the_matrix_work_in_the_network_menu() {
    for (keys, command) in [
        ("2 x o esc", "cut n1,n3,n4,n5 | n2"),
        ("x x esc", "cut n1-n2"),
        ("x h esc", "slow n1>n2 400ms"),
        ("x g 4 5 enter esc", "cut n1,n2,n3 | n4,n5"),
        ("x [in the minority] x a esc", "heal"),
    ] {
        let app = home_lab("raft", keys);
        assert_eq!(lab(&app).run.session().script().lines().last(), Some(command));
        assert!(app.screens.overlay().is_none());
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn the_ready_made_partitions_keep_neighbors_together() {
    for nodes in 3..=9_u8 {
        for keys in [
            "x [in the minority]",
            "x [in the majority]",
            "3 x [in the minority]",
            "3 x [in the majority]",
            "2 k 3 x [in the minority]",
        ] {
            let app = home_lab("raft", &format!("`:cluster nodes={nodes}` enter {keys}"));
            let is_border =
                |number: &u8| lab(&app).run.facts().is_cut(node(*number), node(number % nodes + 1));
            assert_eq!((1..=nodes).filter(is_border).count(), 2, "{nodes} nodes, {keys}");
        }
    }
}

#[test]
fn one_ready_made_partition_separates_the_proposers_and_the_other_needs_one_wall() {
    for (item, walls_after) in [("in the minority", vec![2, 4]), ("in the majority", vec![1])] {
        let app = home_lab("paxos", &format!("→ x [{item}]"));
        let is_wall = |number: &u8| lab(&app).run.facts().is_cut(node(*number), node(number + 1));
        assert_eq!((1..5).filter(is_wall).collect::<Vec<_>>(), walls_after, "{item}");
    }
}

#[test]
fn the_items_of_the_network_menu_keep_their_digits() {
    let digits = |keys| {
        let app = home_lab("raft", keys);
        let Some(Overlay::Menu(menu)) = app.screens.overlay() else { panic!("no menu after {keys}") };
        menu.items.iter().map(|item| (item.key, item.label.key.to_string())).collect::<Vec<_>>()
    };
    for keys in ["1 x [in the minority] x", "1 x [Isolate] x"] {
        assert_eq!(digits(keys)[1..], digits("1 x"), "{keys}");
    }
}

#[test]
fn a_side_is_not_called_a_majority_if_too_few_of_its_nodes_are_up() {
    let mut app = home_lab("raft", "<elect-leader> x [in the minority]");
    app.perform("map");
    assert!(screen_prose(&mut app, (120, 36)).contains("majority: 3 of 5"));
    press(&mut app, "4 k");
    let shown = screen_prose(&mut app, (120, 36));
    assert!(shown.contains("only 2 of 5 up here") && !shown.contains("majority: 3"), "{shown}");
}

#[test]
fn space_loses_the_messages_that_the_user_did_not_pick() {
    let lines = ["timeout n1", "settle", "loss 100%", "write n1 x=1"];
    let mut app = harness::app(harness::session("raft", &[], &lines), Default::default());
    press(&mut app, "↓ space*4");
    let copies =
        harness::lab(&app).run.facts().nodes.iter().filter(|node| node.log().unwrap().last_index() == 1);
    assert_eq!(copies.count(), 2, "only the selected message arrives");
    assert!(!harness::lab(&app).run.facts().nodes[0].knows_committed(1));
}

#[test]
fn a_reopened_run_explains_the_loss_at_which_it_was_left() {
    let lines = ["timeout n1", "settle", "loss 20%"];
    let mut app = harness::app(harness::session("raft", &[], &lines), Default::default());
    for _ in 0..4 {
        press(&mut app, "→");
        let open = harness::lab(&app);
        let (saved, _) = synod::session::Session::from_script(&open.run.session().script()).unwrap();
        let mut reopened = synod::tui::lab::Lab::new(saved, Default::default());
        reopened.explain_last_phase();

        // A file does not say which heartbeats its user saw in flight.
        let words = |lab: &synod::tui::lab::Lab| {
            let mut texts = lab.run.explanation_texts();
            texts.retain(|text| !text.key.starts_with("undrawn."));
            texts
        };
        assert_eq!(words(&reopened), words(open));
    }
}

#[test]
fn one_group_in_a_whole_network_adds_no_step() {
    let mut app = home_lab("raft", "x [Choose groups] enter");
    assert_eq!(lab(&app).run.facts().step, 0);

    press(&mut app, "1 enter");
    assert_eq!(lab(&app).run.facts().step, 1);
}

#[test]
fn a_ready_made_partition_leaves_a_running_majority_if_enough_nodes_are_up() {
    let raft = ["2 k", "3 k", "4 k", "5 k"].map(|keys| ("raft", keys));
    let paxos = ["1 k", "2 k", "3 k"].map(|keys| ("paxos", keys));
    for (protocol, keys) in raft.into_iter().chain(paxos).thin(3) {
        let mut app = home_lab(protocol, &format!("→*3 {keys}"));
        let driver = node(if protocol == "raft" { 1 } else { 4 });
        for (item, has_driver) in [("in the minority", false), ("in the majority", true)] {
            press(&mut app, &format!("x [{item}]"));
            let facts = lab(&app).run.facts();
            let is_majority =
                |side: &NodeSet| side.intersection(options::acceptors(facts)).len() >= facts.config.quorum();
            let running = facts.nodes.iter().filter(|node| node.up);
            let majority = running.map(|node| facts.connected_to(node.id)).find(is_majority);
            let majority = majority.filter(|side| side.intersection(facts.down()).is_empty());
            assert_eq!(
                majority.map(|side| side.contains(driver)),
                Some(has_driver),
                "{protocol}: {keys}, {item}"
            );
            press(&mut app, "u");
        }
    }
}
