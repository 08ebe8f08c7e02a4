//! The menu for a new run: starting over, other clusters, and the prepared situations.

use crate::common::folders::paths_in;
use crate::common::tier::{Thin, sample};
use crate::screen::app::touch::{open, tap};
use crate::screen::driver::{item_index, item_key, labels, press};
use crate::screen::harness::{NARROW, five_node_lab, home_lab, lab, screen, screen_prose};
use synod::catalog::PROTOCOLS;
use synod::i18n::Language;
use synod::model::Event;
use synod::session::Session;

#[test]
fn two_keys_start_over() {
    for entry in PROTOCOLS.thin(3) {
        let fresh = home_lab(entry.profile.name, "");
        let app = home_lab(entry.profile.name, "→*3 N enter");
        assert!(
            lab(&app).run.session().history().is_empty()
                && lab(&app).run.session().setup() == lab(&fresh).run.session().setup()
        );
        assert_eq!(lab(&app).run.session().other_runs().count(), 1, "the old run is kept");
    }
}

#[test]
fn the_four_classic_situations_take_two_keys_in_every_lab() {
    for entry in sample(PROTOCOLS, 2).thin(2) {
        for label in ["Split vote", "Log repair", "Figure 8", "Two proposers compete"] {
            let mut app = home_lab(entry.profile.name, "→ N");
            let digit = item_key(&app, label).unwrap();
            app.key(digit);
            assert!(
                lab(&app).run.situation_introduction().is_some()
                    && lab(&app).run.session().history().has_future(),
                "{label}"
            );
        }
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn every_situation_shows_what_its_script_expects_and_ends_with_a_conclusion() {
    for path in paths_in("assets/situations") {
        let (expected, stop) = Session::from_script(&std::fs::read_to_string(&path).unwrap()).unwrap();
        assert!(stop.is_none(), "{path:?}: {stop:?}");
        let key = format!("situation.{}", path.file_stem().unwrap().to_string_lossy());
        let open = if key.ends_with("-separate") { home_lab } else { five_node_lab };
        let mut app = open(expected.setup().profile().name, "N");
        if let [bug] = expected.setup().injected_bugs[..] {
            press(&mut app, &format!("esc `:break {}` enter g", bug.name));
        } else {
            let label = app.catalog().get(key.trim_end_matches("-separate")).split(" (").next().unwrap();
            press(&mut app, &format!("[{label}]"));
        }
        while lab(&app).run.session().history().has_future() {
            press(&mut app, "→");
        }
        assert_eq!(
            lab(&app).run.session().cluster().fingerprint(),
            expected.cluster().fingerprint(),
            "{key}"
        );
        assert_eq!(lab(&app).hint.as_ref().unwrap().key, format!("{key}-end"));
    }
}

#[test]
fn a_log_repair_stops_at_each_rejection_retry_and_deletion() {
    let mut app = home_lab("raft", "N");
    press(&mut app, "[Log repair]");
    // The second time, nothing is recorded.
    for is_live in [false, true] {
        if is_live {
            let start = lab(&app).run.phases().situation.as_ref().unwrap().learner_joins_at;
            press(&mut app, &format!("`:goto {start}` enter `:branch live` enter"));
            assert!(!lab(&app).run.session().history().has_future());
        }
        for expected_text in [
            "n3 rejects n1's AppendEntries",
            "n1 lowers nextIndex for n3 to 3",
            "n3 rejects n1's AppendEntries",
            "n1 lowers nextIndex for n3 to 2",
            "n3 replaces its log from index 2 on with n1's",
        ] {
            press(&mut app, "→");
            let shown = screen(&mut app, NARROW);
            assert!(shown.contains(expected_text), "{expected_text}\n{shown}");
        }
    }
}

#[test]
fn the_list_of_protocols_opens_at_the_one_that_was_named() {
    for entry in PROTOCOLS {
        let mut app = home_lab(entry.profile.name, "N");
        let label = labels(&app).remove(item_index(&app, "another protocol"));
        press(&mut app, "[another protocol] enter");
        let opened = lab(&app).run.facts().profile.name;
        assert_ne!(opened, entry.profile.name);
        assert!(label.contains(app.catalog().get(&format!("protocol.{opened}"))), "{label}: {opened}");
    }
}

#[test]
fn a_new_run_can_have_any_size() {
    for entry in PROTOCOLS.thin(4) {
        let mut app = home_lab(entry.profile.name, "");
        for nodes in sample([1, 9, 2, 3, 4, 5, 6, 7, 8], 3) {
            press(&mut app, &format!("N [number of nodes] [{nodes} node] → →"));
            let facts = lab(&app).run.facts();
            assert_eq!((facts.profile.name, facts.nodes.len()), (entry.profile.name, nodes));
            assert!(facts.step > 0);
        }
        tap(&mut app, &["new-run", "[number of nodes]", "[7 nodes]"]);
        assert_eq!(lab(&app).run.facts().nodes.len(), 7);
    }
}

#[test]
fn the_situations_of_this_protocol_come_first() {
    for entry in PROTOCOLS {
        let mut app = home_lab(entry.profile.name, "N");
        let mut situations = labels(&app).split_off(4);
        situations.retain(|label| !label.starts_with("Raft beside") && label != "Options…");
        assert!(situations.is_sorted_by_key(|label| label.contains("switches to")), "{situations:?}");
        press(&mut app, "5");
        assert_eq!(lab(&app).run.facts().profile.name, entry.profile.name);
    }
    assert!(labels(&home_lab("raft", "N"))[7].starts_with("Figure 7"));
}

#[test]
fn starting_over_leaves_an_older_format_behind() {
    let mut state = open("lab=cluster raft nodes=3 format=3\nfire n1 election", Language::En);
    tap(&mut state, &["new-run", "[Start over]"]);
    let script = state.screens.lab().unwrap().run.session().script();
    assert!(
        script.starts_with("cluster raft") && !script.lines().last().unwrap().contains("format=3"),
        "{script}"
    );
}

#[test]
fn the_digits_of_new_run_mean_the_same_in_every_lab() {
    const FIRST: [&str; 3] = ["Start over", " nodes", "or another protocol"];
    for entry in PROTOCOLS.thin(3) {
        for keys in ["N", "N [number of nodes] [3 nodes] N", "`:cluster nodes=4` enter N"] {
            let labels = labels(&home_lab(entry.profile.name, keys));
            assert!(labels.iter().zip(FIRST).all(|(label, part)| label.contains(part)), "{labels:?}");
            let is_raft = entry.profile.name == "raft";
            assert_eq!(labels[3].contains("given logs"), is_raft);
            let repair = if is_raft { "Log repair (Raft)" } else { "Log repair (switches to Raft)" };
            assert!(labels.iter().any(|label| label == repair), "{labels:?}");
        }
    }
}

#[test]
fn a_situation_opens_with_one_instruction() {
    assert_eq!(screen_prose(&mut home_lab("raft", "N [Log repair]"), NARROW).matches("Press →").count(), 1);
}

#[test]
fn in_a_situation_that_shows_timers_they_fire_when_they_expire() {
    for (protocol, keys) in
        [("raft", "N [Split vote]"), ("raft", "N [Figure 8]"), ("passive", "N [Split brain]")].thin(3)
    {
        let (mut app, mut fired) = (home_lab(protocol, keys), 0);
        while lab(&app).run.session().history().has_future() {
            let before = lab(&app).run.facts().clone();
            press(&mut app, "space");
            let step = lab(&app).run.session().history().last_step().unwrap();
            if let Event::Timeout(node, timer, _) = step.event {
                let due = before.node(node).unwrap().timers.iter().find(|(it, _)| it.name == timer.name);
                assert_eq!(due.unwrap().1, step.time, "{protocol} {keys}: {}", step.event);
                fired += 1;
            }
        }
        assert!(fired > 0);
    }
}

#[test]
fn a_situation_may_have_more_nodes_than_the_run_that_it_is_compared_with() {
    let mut app = home_lab("raft", "");
    let smaller = synod::session::OtherRun::Cluster(Box::new(lab(&app).run.session().setup().clone()));
    app.screens.lab_mut().unwrap().compare(Some(smaller));

    press(&mut app, "N [Figure 7]");
    assert_eq!(lab(&app).run.facts().nodes.len(), 7);
}

#[test]
fn a_bare_given_opens_the_form_only_for_logs_and_otherwise_shows_an_example_that_works() {
    assert!(home_lab("raft", "`:given` enter").screens.overlay().is_some());
    for protocol in ["paxos", "multi-paxos"] {
        let mut app = home_lab(protocol, "`:given` enter");
        assert!(app.screens.overlay().is_none(), "{protocol}");

        let text = Language::En.catalog().get(&format!("given.empty-{protocol}")).to_string();
        let example = text.split('`').nth(3).unwrap();
        assert!(screen_prose(&mut app, NARROW).contains(example), "{}", screen(&mut app, NARROW));
        assert!(Session::from_script(&format!("cluster {protocol}\n{example}")).is_ok(), "{example}");
    }
}
