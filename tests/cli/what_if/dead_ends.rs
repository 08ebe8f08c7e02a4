//! `show dead-end` and `--dead-end` try the recovery of what-if before they search.

use crate::commands::Place;

const COMMITTED: &str = "fire n1 election\nsettle\nrequest n1 x=1\nsettle\n";

fn answer(script: &str) -> String {
    Place::new().play(format!("{script}show dead-end\n"), &["--quiet"]).good()
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn heavy_a_cluster_that_has_lost_its_leader_is_no_dead_end() {
    for (nodes, fault) in
        [(5, "crash n1"), (3, "crash n1\nrestart n1"), (5, "cut n1,n2 | n3,n4,n5"), (3, "pause n1")]
    {
        let script = format!("cluster raft nodes={nodes}\n{COMMITTED}{fault}\n");
        let answer = answer(&script);
        let (verdict, run) = answer.split_once('\n').unwrap();
        assert!(verdict.starts_with("Not a dead end"), "{script}{answer}");
        let place = Place::new();
        place.play(format!("{script}{run}expect committed|length == 2\n"), &[]).good();
        place.write("start", script);
        assert!(
            place.synod(&["search", "--from", "start", "--dead-end"]).good().contains("# Not a dead end")
        );
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_cluster_that_can_elect_nobody_is_not_called_idle() {
    let answer = answer("cluster raft nodes=3 break=up-to-date-strict\nrun 1s\n");
    assert!(answer.starts_with("Dead end"), "{answer}");
    let output = Place::new().synod(&["search", "raft", "--break", "up-to-date-strict", "--dead-end"]);
    assert!(output.code == Some(1) && output.out.starts_with("# Dead end"), "{output:?}");
}

#[test]
fn a_joint_configuration_whose_new_members_are_down_blocks_everything() {
    let cluster = "cluster raft nodes=5 option=members=3 option=joint=on";
    let answer = answer(&format!(
        "{cluster}\n{COMMITTED}crash n4,n5\nmembers n4,n5\nsettle\nrequest n1 x=2\nrun 200ms\n"
    ));
    assert!(answer.contains("no more entries can be committed while n4 and n5 are down"), "{answer}");
    assert!(answer.contains("no connected group has both"), "{answer}");
}
