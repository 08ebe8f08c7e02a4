//! `isolate` adds to the cuts of a run, except in a lesson file.

use crate::common::random::Rng;
use crate::common::sessions::session_from_script;
use std::sync::Arc;
use std::sync::atomic::AtomicUsize;
use synod::experiments::measure::Plan;
use synod::model::NodeId;
use synod::teaching::lesson::{Lesson, check};

#[test]
fn isolate_cuts_the_links_of_its_nodes_and_changes_no_other() {
    let others = ["heal", "cut n1>n2", "cut n3-n4", "heal n1-n2", "partition n1,n4 | n2 | n3"];
    let lists = ["n1", "n2", "n3", "n4", "n1,n2", "n2,n3,n4", "n1,n2,n3,n4"];
    let mut random = Rng(1);
    let mut session = session_from_script("cluster raft nodes=4");
    for _ in 0..100 {
        // Healing a link that works is refused.
        let _ = session.read(random.one_of(&others), &mut |_| {});
        let before = session.facts();
        let list = random.one_of(&lists);
        session.read(&format!("{} {list}", random.one_of(&["isolate", ":Isolate"])), &mut |_| {}).unwrap();

        let after = session.facts();
        for (from, to) in NodeId::all(4).flat_map(|from| NodeId::all(4).map(move |to| (from, to))) {
            let crosses = list.contains(from.name()) != list.contains(to.name());
            assert_eq!(after.is_cut(from, to), crosses || before.is_cut(from, to), "{list}: {from}>{to}");
        }
    }

    let saved = session.script();
    assert!(!saved.contains("isolate"));
    assert_eq!(session_from_script(&saved).facts().cut_links, session.facts().cut_links);
}

#[test]
fn a_script_that_names_its_format_replays_as_it_ran() {
    let cuts = |script: &str| {
        session_from_script(&format!("cluster raft nodes=3 format=5\n{script}")).facts().cut_links.clone()
    };
    assert_eq!(cuts("isolate n3\nisolate n1"), cuts("partition n1 | n2,n3"));
}

#[test]
fn a_measurement_keeps_the_earlier_cuts() {
    let lines = ["timeout n1", "settle", "isolate n2", "isolate n3", "write n1 x=1", "settle"];
    let plan = Plan::new(session_from_script("cluster raft nodes=3").setup(), &[], 2).unwrap();
    let values = plan.play(&lines, "n1.commitIndex", 1, &AtomicUsize::new(0)).unwrap();
    assert_eq!(plan.distributions(&values)[0].quantiles, Some([0.0; 4]));
}

/// The claims of the lesson held in 0.16, where the second `isolate` healed the first.
#[test]
fn a_lesson_keeps_the_old_meaning_and_gets_a_warning_where_that_differs() {
    let source = include_str!("../../fixtures/v0.16.0/isolate-lesson.toml");
    let (lesson, proof) = check::check_file(source.as_bytes(), 1);
    assert!(proof.problems.is_empty(), "{:?}", proof.problems);

    let warnings = check::warnings(&lesson.unwrap());
    let lines: Vec<&str> =
        warnings.iter().map(|warning| source.lines().nth(warning.line - 1).unwrap()).collect();
    assert!(
        matches!(lines[..], ["  \"isolate n3\",", measured] if measured.contains("timeout")),
        "{lines:?}"
    );
    assert!(warnings[0].to_string().contains("`partition n3 | n1,n2`"), "{}", warnings[0]);

    let explicit = source.replace("isolate n3", "partition n3 | n1,n2").replace("nodes=3,5", "nodes=3");
    assert!(check::warnings(&Arc::new(Lesson::parse(explicit.as_bytes()).unwrap())).is_empty());
}
