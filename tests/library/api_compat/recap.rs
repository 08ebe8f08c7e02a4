//! `Recap`, which only other programs use.

use crate::common::random::Numbers;
use crate::common::tier::by_tier;
use synod::diagram::recap::Recap;
use synod::i18n::Language;
use synod::session::Session;

fn run(script: &str) -> Session {
    let (session, stop) = Session::from_script(script).unwrap();
    assert!(stop.is_none(), "{stop:?}");
    session
}

/// The recap of some commands, which are separated by semicolons.
fn recap(commands: &str) -> String {
    let recap = Recap::of(run(&commands.replace("; ", "\n")).history());
    recap.lines().map(|line| line.text(Language::En.catalog())).collect::<Vec<_>>().join("\n")
}

#[test]
fn heartbeats_share_one_line_until_something_else_happens() {
    let partition = "cluster raft nodes=5; timeout n1; settle; cut n1,n2 | n3,n4,n5; timeout n5; settle";
    let beats = format!("{partition}{}", "; fire n1 heartbeat; fire n5 heartbeat; settle".repeat(3));
    assert!(recap(&beats).ends_with("n1 and n5 send heartbeats (3 times)"));

    let seen = recap(&format!("{beats}; crash n3"));
    assert!(seen.contains("n3 crashes") && !seen.contains("heartbeats"), "{seen}");
}

#[test]
fn refusals_of_different_terms_stay_apart() {
    let seen = recap(
        "cluster raft nodes=3; timeout n1; settle; isolate n3; write n1 x=1; settle; heal; timeout n3; timeout n3; \
         deliver n3>n2; deliver n3>n2",
    );
    assert!(seen.ends_with("n2 denies n3 a vote in term 2\nn2 denies n3 a vote in term 3"), "{seen}");
}

#[test]
fn pushing_each_step_gives_the_lines_of_the_whole_run() {
    let logs = "given n1 1,1,1,4,4,5,5,6,6,6; n2 1,1,1,4,4,5,5,6,6; n3 1,1,1,4; n4 1,1,1,4,4,4,4; n5 1,1,1,2,2,2,3,3,3,3,3";
    for seed in 0..by_tier(2, 60) {
        let mut run = run(&format!("cluster raft nodes=5 seed={seed}\n{logs}\ntimeout n1"));
        let mut random = Numbers(seed);
        let mut recap = Recap::of(run.history());
        for _ in 0..150 {
            // Nothing is scheduled once every node is down.
            let Some((next, _)) = run.present().next() else { break };
            let event =
                if random.below(12) == 0 { random.pick(&run.present().enabled()).unwrap() } else { next };
            run.act(&event, &mut |step| recap.push(step)).unwrap();
        }

        let newest = |recap: &Recap| recap.lines().rev().take(20).cloned().collect::<Vec<_>>();
        assert_eq!(newest(&Recap::of(run.history())), newest(&recap), "seed {seed}");
    }
}

#[test]
fn a_decision_for_another_value_is_a_reply() {
    let seen = recap(
        "cluster paxos nodes=5; request n1 X; deliver n1>n2,n3,n4; deliver n2,n3,n4>n1; crash n1; settle; restart n1; \
         request n1 Y; settle",
    );
    assert!(seen.lines().any(|line| line.starts_with("n1") && line.contains("replies")), "{seen}");
}
