//! A search for any name of a concept, or for a question about it, finds the lesson that teaches it.

use crate::common::program::run;
use crate::common::tier::{Thin, by_tier};
use synod::i18n::Language;
use synod::teaching::lesson::library;

mod screens;

/// What users type, and the lesson that teaches it.
const TAUGHT: &[(&str, &str)] = &[
    ("heartbeat", "kill-a-leader"),
    ("heartbeats", "kill-a-leader"),
    ("心跳", "kill-a-leader"),
    ("RequestVote", "kill-a-leader"),
    ("请求投票", "kill-a-leader"),
    ("领导人", "kill-a-leader"),
    ("选主", "kill-a-leader"),
    ("leader election", "kill-a-leader"),
    ("candidate", "kill-a-leader"),
    ("候选人", "kill-a-leader"),
    ("term", "raft-election"),
    ("任期", "raft-election"),
    ("epoch", "raft-election"),
    ("election timeout", "raft-split-vote"),
    ("选举超时", "raft-split-vote"),
    ("split vote", "raft-split-vote"),
    ("瓜分选票", "raft-split-vote"),
    ("one-way", "raft-one-way"),
    ("one way", "raft-one-way"),
    ("AppendEntries", "raft-replicate"),
    ("log replication", "raft-replicate"),
    ("日志复制", "raft-replicate"),
    ("commitIndex", "raft-replicate"),
    ("已提交", "raft-replicate"),
    ("应用到状态机", "raft-replicate"),
    ("log matching", "raft-log-repair"),
    ("日志匹配", "raft-log-repair"),
    ("nextIndex", "raft-log-repair"),
    ("consistency check", "raft-log-repair"),
    ("一致性检查", "raft-log-repair"),
    ("up-to-date", "raft-election-restriction"),
    ("选举限制", "raft-election-restriction"),
    ("figure 8", "raft-figure-8"),
    ("leader completeness", "raft-figure-8"),
    ("quorum", "quorum"),
    ("多数派", "quorum"),
    ("法定人数", "quorum"),
    ("network partition", "quorum"),
    ("split brain", "one-decides"),
    ("split-brain", "one-decides"),
    ("脑裂", "one-decides"),
    ("failover", "one-decides"),
    ("主从", "one-decides"),
    ("state machine replication", "one-server"),
    ("共识", "one-server"),
    ("CAP", "cap"),
    ("CAP 定理", "cap"),
    ("stable leader", "paxos-stable-leader"),
    ("Byzantine", "consensus-guarantees"),
    ("拜占庭", "consensus-guarantees"),
    ("eventual consistency", "which-design"),
    ("最终一致性", "which-design"),
    ("linearizability", "old-leader"),
    ("线性一致性", "old-leader"),
    ("ReadIndex", "old-leader"),
    ("stale read", "old-leader"),
    ("lease", "three-reads"),
    ("租约", "three-reads"),
    ("exactly once", "raft-retry"),
    ("幂等", "raft-retry"),
    ("asynchronous replication", "price"),
    ("异步复制", "price"),
    ("PreVote", "disturber"),
    ("pre-vote", "disturber"),
    ("预投票", "disturber"),
    ("fsync", "empty-disk"),
    ("持久化", "empty-disk"),
    ("membership change", "raft-membership"),
    ("成员变更", "raft-membership"),
    ("snapshot", "raft-snapshot"),
    ("快照", "raft-snapshot"),
    ("log compaction", "raft-snapshot"),
    ("TimeoutNow", "broken-transfer"),
    ("领导权转移", "broken-transfer"),
    ("paxos", "paxos-four-messages"),
    ("ballot", "paxos-four-messages"),
    ("提案编号", "paxos-four-messages"),
    ("acceptor", "paxos-four-messages"),
    ("FLP", "consensus-guarantees"),
    ("liveness", "paxos-duel"),
    ("活锁", "paxos-duel"),
    ("learner", "paxos-learn"),
    ("multi-paxos", "paxos-multi"),
    ("odd number of servers", "paxos-four-nodes"),
    ("2PC", "all-or-nothing"),
    ("two-phase commit", "all-or-nothing"),
    ("两阶段提交", "all-or-nothing"),
    ("分布式事务", "all-or-nothing"),
    ("sharding", "shards"),
    ("一致性哈希", "shards"),
    ("ZooKeeper", "side-by-side"),
    ("zab", "side-by-side"),
    ("ISR", "side-by-side"),
    ("kafka", "side-by-side"),
    ("viewstamped replication", "side-by-side"),
    ("joint consensus", "raft-joint-consensus"),
    ("what is a quorum", "quorum"),
    ("什么是脑裂", "one-decides"),
    ("backoff", "paxos-duel"),
    ("serializable", "nearest-copy"),
    ("2-node cluster", "paxos-four-nodes"),
    ("no leader", "raft-split-vote"),
    ("figure8", "raft-figure-8"),
    ("how are logs repaired?", "raft-log-repair"),
    ("load balancer", "nearest-copy"),
    ("负载均衡", "nearest-copy"),
    ("scalability", "shards"),
    ("可扩展性", "shards"),
    ("conflictIndex", "raft-log-repair"),
    ("snapshto", "raft-snapshot"),
];

/// Topics that synod does not cover, and the closest lesson.
const ABSENT: &[(&str, &str)] = &[
    ("PBFT", "consensus-guarantees"),
    ("区块链", "consensus-guarantees"),
    ("EPaxos", "paxos-multi"),
    ("CRDT", "which-design"),
    ("3PC", "all-or-nothing"),
    ("Paxos reconfiguration", "raft-membership"),
    ("membership changes in Multi-Paxos", "raft-membership"),
    ("Paxos 如何做成员变更", "raft-membership"),
    ("vector clocks", "which-design"),
];

#[test]
fn a_search_by_any_name_of_a_concept_ranks_its_lesson_first() {
    for (query, lesson) in TAUGHT.iter().chain(ABSENT) {
        assert_eq!(found(query).first(), Some(lesson), "{query}");
    }
}

fn found(query: &str) -> Vec<&'static str> {
    library::find(query, Language::En).iter().map(|card| card.id.as_str()).collect()
}

#[test]
fn an_unknown_word_does_not_discard_the_others() {
    assert_eq!(found("is a leased read trustworthy")[0], "three-reads");
    assert_eq!(found("please explain figure 7")[0], "raft-log-repair");
    assert_eq!(found("qwertz snapshots zzzzzz")[0], "raft-snapshot");
}

#[test]
fn a_question_about_a_deposed_leader_finds_the_lesson_on_terms() {
    assert_eq!(found("why can the old leader not commit new entries")[0], "raft-election");
    assert_eq!(found("why can the new leader not commit entries from old terms")[0], "raft-figure-8");
}

#[test]
fn rare_words_count_most_and_each_word_is_corrected() {
    assert_eq!(found("raft randomized timout")[0], "raft-split-vote");
    assert_eq!(found("raft leader node log compaction")[0], "raft-snapshot");
    assert_eq!(found("cordinator crashs")[0], "all-or-nothing");
}

#[test]
fn a_change_of_script_ends_a_word() {
    assert_eq!(found("什么是raft")[0], "raft-election");
    assert_eq!(found("leader挂了")[0], "kill-a-leader");
    assert_eq!(found("snapshot是什么")[0], "raft-snapshot");
    assert_eq!(found("ｓｎａｐｓｈｏｔ？")[0], "raft-snapshot");
}

#[test]
fn a_question_gets_few_lessons_and_a_name_gets_all_that_have_it() {
    assert_eq!(found("what happens to the log when a leader crashes").len(), 6);
    assert!(found("interview").len() >= 14);
}

#[test]
fn an_unfinished_word_is_completed() {
    assert_eq!(found("snaps")[0], "raft-snapshot");
    assert_eq!(found("joint con")[0], "raft-joint-consensus");
}

#[test]
fn a_query_without_known_words_finds_nothing() {
    for query in ["?!", "🦀", "İß\u{301}", "how does qwertz work", &"z".repeat(5_000)] {
        assert_eq!(found(query), [""; 0], "{query}");
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn every_lesson_is_found_by_its_title_and_its_questions_in_both_languages() {
    let subjects: toml::Table = include_str!("../../../assets/curriculum/index.toml").parse().unwrap();
    assert_eq!(subjects.len(), library().len());

    for card in library().thin(3) {
        for language in Language::all() {
            let questions = subjects[&card.id][language.code()].as_array().unwrap();
            assert!(!questions.is_empty(), "{}", card.id);

            let questions = questions.iter().map(|question| question.as_str().unwrap());
            for query in questions.take(by_tier(1, usize::MAX)).chain([card.title(language)]) {
                let lessons = found(query);
                assert!(lessons.iter().take(3).any(|id| *id == card.id), "{query}: {lessons:?}");
            }
        }
    }
}

#[test]
fn the_pages_of_a_lesson_are_searched_without_their_markup() {
    assert!(found("cats").contains(&"paxos-adopt"));
    assert_eq!(found("selectattr"), [""; 0]);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn most_questions_in_everyday_words_have_a_fitting_lesson_among_the_first_three() {
    let lines = include_str!("../../fixtures/search-questions.txt").lines();
    let mut cases: Vec<(&str, &str)> = lines.filter_map(|line| line.split_once(" | ")).collect();
    let total = cases.len();

    cases.retain(|(query, fitting)| {
        !found(query).iter().take(3).any(|id| fitting.split(' ').any(|wanted| wanted == *id))
    });
    assert!(total > 50 && cases.len() * 10 <= total, "{cases:#?}");
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn the_command_line_finds_lessons_and_says_what_is_absent() {
    let folder = tempfile::tempdir().unwrap();
    let find = |words: &[&str]| {
        let arguments: Vec<&str> = ["lessons"].iter().chain(words).copied().collect();
        run(folder.path(), folder.path(), "en", &arguments, "").out
    };
    let found = find(&["log", "matching"]);
    assert!(found.trim_start().starts_with("raft-log-repair "), "{found}");
    for (sought, lesson) in ABSENT {
        let found = find(&[sought]);
        let (said, rest) = found.split_once('\n').unwrap();
        assert!(
            said.starts_with("synod does not cover ") && rest.trim_start().starts_with(lesson),
            "{found}"
        );
    }
    assert_eq!(find(&["raft", "reconfiguration"]).matches("does not cover").count(), 0);
    assert_eq!(find(&["qwertz"]), "Nothing found.\n");
}
