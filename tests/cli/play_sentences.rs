//! What `synod play` says about steps for which a rule's usual sentence would be false.

use crate::common::program::synod;
use crate::common::tier::Thin;

fn play(language: &str, script: &str) -> String {
    let done = synod(language, &["play", "-"], &script.replace("; ", "\n"));
    assert_eq!(done.code, Some(0), "{}", done.err);
    done.out
}

#[test]
fn a_node_that_is_alone_is_not_said_to_send_anything() {
    let english = ["asks the", "asks for", " sends ", "resends", " tell", "They ", "replicating"];
    let chinese = ["请求投票", "告知", "表明", "开始复制", "并发送", "发给", "重发", "n1 发送"];
    for cluster in [
        "raft nodes=1",
        "raft nodes=3 option=members=1",
        "raft nodes=1 option=prevote=on option=check_quorum=on option=leader_noop=on",
        "multi-paxos nodes=1 option=elections=on",
        "passive nodes=1",
    ]
    .thin(3)
    {
        let reads = if cluster.starts_with("raft") { "read n1 x; read n1 x lease" } else { "" };
        let script = format!("cluster {cluster}; run 400ms; write n1 x=1; run 100ms; {reads}");
        let [in_english, in_chinese] = ["en", "zh"].map(|language| play(language, &script));
        assert_eq!(in_english.lines().count(), in_chinese.lines().count());

        // Multi-Paxos does send messages to itself.
        let lines = in_english.lines().zip(in_chinese.lines()).filter(|(line, _)| !line.ends_with(" to n1."));
        for (line, translation) in lines {
            let line = line.replace("A client sends", "");
            assert!(!english.iter().any(|claim| line.contains(claim)), "{line}");
            assert!(
                !chinese.iter().any(|claim| translation.replace("向 n1 发送请求", "").contains(claim)),
                "{translation}"
            );
        }
        assert!(in_english.contains("n1 has nobody to send a heartbeat to."), "{in_english}");
    }
}

#[test]
fn the_only_voter_asks_no_learner_for_its_vote() {
    let script = "cluster raft nodes=2; timeout n1; settle; write n1 x=1; settle; members n1,n2:learner; settle; \
                  kill n1; restart n1; timeout n1";
    let output = play("en", script);
    let election = output.lines().last().unwrap();
    assert!(election.contains("has no other voter to ask") && election.ends_with("to n2."), "{output}");
}

#[test]
fn a_rejection_of_what_a_follower_has_confirmed_is_outdated() {
    let late = "cluster raft; given n1 1,1 leader next_index=3;n2 1;n3 1,1; timeout n1; timeout n1; deliver n1>n2; \
                deliver n1>n2; deliver n2>n1; deliver n1>n2; deliver n2>n1 #2; deliver n2>n1; \
                expect n1.next_index.n2 == 2";
    for (language, outdated, searching) in
        [("en", "is outdated", "further back"), ("zh", "已经过时", "往回查找")]
    {
        let output = play(language, late);
        let (earlier, last) = output.trim_end().rsplit_once('\n').unwrap();
        assert!(earlier.contains(searching) && !earlier.contains(outdated), "{output}");
        assert!(last.contains(outdated) && !last.contains(searching), "{output}");
    }

    let wiped = "cluster raft; timeout n1; settle; write n1 x=1; settle; kill n2; wipe n2; restart n2; timeout n1; settle";
    let output = play("en", wiped);
    assert!(output.contains("further back") && !output.contains("outdated"), "{output}");
}
