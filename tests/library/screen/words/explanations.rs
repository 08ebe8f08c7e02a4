//! What the lab says about a step or a phase.

use crate::common::random::Rng;
use crate::common::tier::{Thin, by_tier};
use crate::screen::driver::press;
use crate::screen::harness::{assert_shows, five_node_lab, home_lab, lab, screen, screen_prose};
use std::collections::BTreeSet;
use synod::catalog::PROTOCOLS;
use synod::tui::app::screen_reader::screen_reader_lines;

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn an_explanation_never_repeats_a_sentence() {
    let mut random = Rng(13);
    for entry in PROTOCOLS.iter().cycle().take(by_tier(6, 120)) {
        let mut app = home_lab(entry.profile.name, "→ →");
        for _ in 0..by_tier(8, 30) {
            press(
                &mut app,
                random.one_of(&[
                    "c enter c enter → x [in the minority]",
                    "c enter",
                    "k",
                    "r",
                    "2",
                    "x enter",
                    "→",
                ]),
            );
            press(&mut app, "→");
            let texts = lab(&app).run.explanation_texts();
            let sentences: BTreeSet<String> = texts.iter().map(|text| app.catalog().format(text)).collect();
            assert_eq!(sentences.len(), texts.len(), "{}", lab(&app).run.session().script());
        }
    }
}

#[test]
fn an_entry_that_an_earlier_leader_committed_is_not_in_doubt() {
    let mut app =
        home_lab("raft", "<elect-leader> <commit-write> x [in the minority] c enter →*5 x [Heal] → →");
    assert_shows(&mut app, "The entry is already committed, but to know that, n4 must first get an entry");
    press(&mut app, "c enter");
    assert!(screen_reader_lines(&app)[0].starts_with("n4 appends x=3 at index 2."));

    // In Figure 8, nobody has committed the entry.
    assert_shows(&mut home_lab("raft", "N [Figure 8] →*9"), "n5 cannot mark entry 2 committed yet.");
}

#[test]
fn a_label_names_the_entry_that_repairs_a_log() {
    let mut app = home_lab("raft", "N [Log repair] →*4");
    assert_shows(&mut app, "● Append y=2,z=3 ·");
    press(&mut app, "tab");
    assert!(screen_reader_lines(&app).join(" ").contains("n1 sends AppendEntries [y=2,z=3] to n3."));
    let app = home_lab("raft", "<elect-leader> c enter c enter c enter c enter tab");
    assert!(screen_reader_lines(&app).join(" ").contains("AppendEntries [x=1,…,x=4]"));
    let mut app = home_lab("raft", "N [Log repair] →*5 a");
    assert!(
        screen_prose(&mut app, (160, 45)).contains("y=2,z=3 at indexes 2–3"),
        "{}",
        screen(&mut app, (160, 45))
    );
}

#[test]
fn a_leader_that_learns_a_term_from_a_reply_is_not_said_to_ignore_it() {
    let script = "`:cluster nodes=3` enter `:fire n1 election` enter `:settle` enter `:fire n1 heartbeat` enter `:fire n2 election` enter `:deliver n1>n2 append` enter `:deliver n2>n1 append-reply` enter";
    for (keys, part) in [("", "n1 steps down"), ("s", "n1 steps down"), ("tab", "uses only the term")].thin(3)
    {
        let shown = screen_prose(&mut home_lab("raft", &format!("{script} {keys}")), (160, 45));
        assert!(shown.contains(part) && !shown.contains("ignores n2"), "{shown}");
    }
}

#[test]
fn nodes_that_act_alike_share_the_sentences_of_a_phase() {
    let paxos_after_crash = "<send-proposal> `:deliver n1>n2 propose` enter `:deliver n1>n3 propose` enter 1 k `:settle` enter 4 c enter →";
    for (protocol, keys, sentences) in [
        (
            "paxos",
            "5 k 1 → →",
            "n1, n2, n3 and n4 promise to reject ballots below 1.n1. They have no accepted value to report.",
        ),
        (
            "paxos",
            "3 k 4 k 5 k 1 → →",
            "n1's Prepare(1.n1) is lost on the way to n3, n4 and n5, which are down.",
        ),
        ("paxos", "5 k 1 →*3", "n1 proposes its own value, X. The promises of n"),
        ("paxos", "5 k 1 →*3", "are a majority and report no value."),
        ("paxos", paxos_after_crash, "They also report that they accepted X in ballot 1.n1."),
        (
            "paxos",
            "N [Two proposers compete] →*4",
            "n1, n2 and n3 reject X in ballot 1.n1. They have already promised a higher ballot, 1.n3.",
        ),
        ("raft", "→ →", "n2, n3, n4 and n5 vote for n1. They had not yet voted in term 1."),
        (
            "raft",
            "<elect-leader> c enter →",
            "n2, n3, n4 and n5 append x=1 at index 1. n1 sent its log from the beginning",
        ),
        ("raft", "N [Figure 8] →*8", "n2 and n3 replace "),
        (
            "raft",
            "<elect-leader> <commit-write> →",
            "n2, n3, n4 and n5 mark entries up to index 1 committed.",
        ),
        (
            "multi-paxos",
            "→ →",
            "n1, n2, n3, n4 and n5 promise to reject ballots below 1.n1. Their promises cover every slot, and they have no",
        ),
        ("passive", "→ →", "n2, n3, n4 and n5 copy version 1 from n1."),
        ("active", "→ →", "n1, n2, n3, n4 and n5 apply x=1. They apply each command on arrival"),
        ("two-phase-commit", "→ →", "n2 and n3 vote Yes on transaction 1."),
    ].thin(3) {
        let heard = screen_reader_lines(&five_node_lab(protocol, keys)).join(" ");
        assert!(heard.contains(sentences), "{protocol} {keys:?}: {heard}");
    }
}

#[test]
fn an_ack_for_an_earlier_write_is_explained_by_its_own_version() {
    let shown = screen_prose(&mut home_lab("passive", "→ → c enter space"), (120, 36));
    assert!(
        shown.contains("n4 confirms version 1 to n1") && !shown.contains("confirms version 2"),
        "{shown}"
    );
}

/// The words on the screen after these commands, which are separated by semicolons, and then these keys.
fn after_commands(protocol: &str, commands: &str, keys: &str) -> String {
    let typed: String = commands.split("; ").map(|command| format!("`:{command}` enter ")).collect();
    screen_prose(&mut home_lab(protocol, &(typed + keys)), (120, 36))
}

#[test]
fn a_phase_that_commits_an_old_entry_does_not_say_that_it_cannot() {
    let commands =
        "fire n1 election; settle; request n1 x=1; deliver n1>n2; deliver n1>n3; crash n1; fire n2 election";
    let shown =
        after_commands("raft", &format!("{commands}; run until leaders|length == 1; request n2 x=2"), "→ →");
    assert!(
        shown.contains("n2 marks entries up to index 2 committed") && !shown.contains("cannot commit"),
        "{shown}"
    );
}

#[test]
fn a_rejection_keeps_its_reason_when_its_receiver_stops_leading() {
    let commands = "fire n1 election; settle; request n1 x=1; drop n1>n2; fire n1 heartbeat; drop n1>n2";
    let rejected = "crash n2; wipe n2; restart n2; fire n1 heartbeat; deliver n1>n2; crash n1; restart n1";
    let shown =
        after_commands("raft", &format!("{commands}; settle; fire n1 heartbeat; settle; {rejected}"), "");
    assert!(shown.contains("✗ rejected ●") && !shown.contains("stale term"), "{shown}");
}

#[test]
fn a_stale_leader_is_not_credited_with_the_slot_of_its_successor() {
    let commands =
        "request n1 x=1; settle; cut n1 | n2,n3,n4,n5; request n2 x=2; settle; heal; request n2 x=3";
    let decided = "deliver n2>n2; deliver n2>n3; deliver n2>n4; drop n2>n1; settle";
    let shown = after_commands("multi-paxos", &format!("{commands}; {decided}"), "");
    assert!(shown.contains("n2's slot 3") && !shown.contains("n1's slot 3"), "{shown}");
}

#[test]
fn replies_are_told_after_the_commits_that_led_to_them() {
    for (language, commit, reply) in [("", "n1 marks", "n1 replies"), ("L", "标记为已提交", "回复")] {
        let mut app = home_lab("raft", &format!("{language} →*4 c enter c enter c enter → →"));
        let shown = screen(&mut app, (120, 36));
        let explanation = shown.lines().skip(32).collect::<String>();
        let places = explanation.find(commit).zip(explanation.find(reply));
        assert!(places.is_some_and(|(commit, reply)| commit < reply), "{shown}");
    }
}

#[test]
fn a_leader_marks_an_entry_that_is_already_committed() {
    let mut app = home_lab("raft", "→*4 c enter →");
    assert_shows(&mut app, "committed, but no node knows it");
    press(&mut app, "→");
    assert_shows(&mut app, "n1 marks x=1 committed and replies to its client.");
    press(&mut app, "L");
    assert_shows(&mut app, "n1 将 x=1 标记为已提交");
}

#[test]
fn a_new_leader_that_cannot_apply_an_old_entry_says_what_it_must_do_first() {
    let mut app = home_lab("raft", "→*3 c enter → → k →*4");
    for reason in ["n4mustfirstgetanentryfromitsowntermontoamajority", "n4必须先把当前任期的条目复制到多数派"]
    {
        for size in [(80, 24), (120, 36)] {
            let shown = screen(&mut app, size);
            assert!(shown.replace([' ', '\n'], "").contains(reason), "{shown}");
        }
        press(&mut app, "L");
    }
}
