//! An examinee who knows the protocols from their papers, and sees only what a question displays.
//!
//! For each question, the examinee lists the beginnings of all answers that are true. Nothing here uses the library.

use super::shown::{Shown, ballot, names, numbers};
use std::collections::BTreeSet;

/// The beginnings of the true answers.
pub type Truths = Vec<String>;

pub fn truths<const N: usize>(answers: [(&str, bool); N]) -> Truths {
    answers.into_iter().filter(|(_, is_true)| *is_true).map(|(answer, _)| answer.into()).collect()
}

pub fn true_answers(shown: &Shown) -> Truths {
    let has = |heading: &str| shown.headings.iter().any(|it| it == heading);
    match () {
        () if !shown.intro.starts_with("You are") => super::clusters::true_answers(shown),
        () if has("term") => raft(shown),
        () if has("applied up to") => multi_paxos(shown),
        () if has("promised") => paxos(shown),
        () => two_phase_commit(shown),
    }
}

fn own_number(shown: &Shown, heading: &str) -> u64 {
    numbers(shown.own(heading))[0]
}

fn term_at(log: &[u64], index: u64) -> Option<u64> {
    if index == 0 { Some(0) } else { log.get(index as usize - 1).copied() }
}

fn raft(shown: &Shown) -> Truths {
    if shown.says("asks:") {
        return raft_request(shown);
    }
    let (own, term) = (own_number(shown, "term"), shown.number_after("(term"));
    match shown.text.split(" (").next().unwrap() {
        "RequestVote" => request_vote(shown, own, term),
        "RequestVote reply" => vote_reply(shown, own, term),
        "AppendEntries reply" => append_reply(shown, own, term),
        _ => append_entries(shown, own, term),
    }
}

fn request_vote(shown: &Shown, own: u64, term: u64) -> Truths {
    let last = |node| shown.log(node).last().map(|term| (*term, shown.log(node).len()));
    let is_newer = last(shown.me()) > last(shown.sender());
    let vote = Some(shown.own("votedFor")).filter(|vote| term == own && vote.starts_with('n'));
    let voted_for_another = vote.is_some_and(|vote| vote != shown.sender());
    let grants = term >= own && !voted_for_another && !is_newer;
    if shown.asks.contains("persist") {
        return truths([
            (&format!("Term {term} and my vote"), grants),
            (&format!("Term {term}, with no vote"), term >= own && !grants && vote.is_none()),
            ("Nothing.", term <= own && (!grants || vote.is_some())),
        ]);
    }
    truths([
        ("Grant.", grants),
        ("Deny. I voted for another", voted_for_another),
        ("Deny. My log is more", is_newer),
        ("Deny. Its term is lower", term < own),
    ])
}

fn vote_reply(shown: &Shown, own: u64, term: u64) -> Truths {
    let (votes, is_candidate) = (names(shown.after("Votes so far:")), shown.own("role") == "candidate");
    let is_duplicate = shown.says("granted") && votes.contains(&shown.sender());
    let counts = is_candidate && term == own && shown.says("granted") && !is_duplicate;
    truths([
        ("I count the vote and become", counts && votes.len() + 1 >= shown.majority()),
        ("I count the vote and remain", counts && votes.len() + 1 < shown.majority()),
        ("Nothing. I have already counted", term <= own && is_duplicate),
        ("Nothing. I am already the leader", term <= own && shown.own("role") == "leader"),
        ("Nothing. This reply is from an earlier", term < own),
        ("I become a follower", term > own),
    ])
}

fn append_entries(shown: &Shown, own: u64, term: u64) -> Truths {
    if shown.asks.contains("You are a candidate") {
        return truths([
            ("I become a follower", term >= own),
            ("I remain a candidate. Its term", term < own),
        ]);
    }
    let (log, sent) = (shown.log(shown.me()), shown.log(shown.sender()));
    let previous = if shown.says("after entry") { shown.number_after("after entry") } else { 0 };
    let matches = term_at(&log, previous) == term_at(&sent, previous);
    let accepts = term >= own && matches;
    if shown.asks.contains("leaderCommit") {
        let (leader, old) = (numbers(&shown.asks)[1], own_number(shown, "commitIndex"));
        let new = if accepts { leader.min(sent.len() as u64).max(old) } else { old };
        let sender = shown.asks.split('\'').next().unwrap();
        return truths([
            (&format!("The same as {sender}'s: {new}."), true),
            (&format!("The last index that this message covers: {new}."), true),
            ("It stays the same", new == old),
        ]);
    }
    let conflicts = log.iter().zip(&sent).skip(previous as usize).any(|(own, new)| own != new);
    truths([
        (
            "Success. I append the new entries and delete nothing",
            accepts && !conflicts && sent.len() > log.len(),
        ),
        ("Success. I delete", accepts && conflicts),
        ("Success. My log does not change", accepts && !conflicts && sent.len() <= log.len()),
        ("Reject. My log does not contain", !matches),
        ("Reject. Its term is lower", term < own),
    ])
}

fn append_reply(shown: &Shown, own: u64, term: u64) -> Truths {
    let leads = shown.own("role") == "leader";
    if shown.says("Rejected") {
        let retries = term == own
            && shown.says("a request from your current term")
            && shown.number_after("nextIndex is") > shown.number_after("matchIndex is") + 1;
        return truths([
            ("I decrement nextIndex", leads && retries),
            ("Nothing. I am not the leader", term <= own && !leads),
            ("Nothing. This reply is from an earlier", term < own),
            ("I step down", leads && term > own),
        ]);
    }
    assert!(leads && term == own);
    let index = shown.number_after("up to index");
    let has_entry = |it: &&str| names(it)[0] == shown.sender() || numbers(it)[1] >= index;
    let copies = 1 + shown.after("matchIndex so far:").split(',').filter(has_entry).count();
    let (is_own, is_new) =
        (term_at(&shown.log(shown.me()), index) == Some(own), index > own_number(shown, "commitIndex"));
    truths([
        ("Yes.", is_new && is_own && copies >= shown.majority()),
        ("No. I do not know", copies < shown.majority()),
        ("No. The entry is from an earlier term", !is_own),
        ("There is no need", !is_new),
    ])
}

fn raft_request(shown: &Shown) -> Truths {
    let leads = shown.own("role") == "leader";
    let committed = term_at(&shown.log(shown.me()), own_number(shown, "commitIndex"));
    let is_ready = committed == Some(own_number(shown, "term"));
    if shown.says("my balance") {
        assert!(shown.says("with ReadIndex"));
        return truths([
            ("I record my commitIndex now", leads && is_ready),
            ("I first wait", leads && !is_ready),
            ("I reject the read", !leads),
        ]);
    }
    assert!(leads && shown.says("one node at a time") && shown.says("it is committed"));
    let set = |text: &str| names(text).into_iter().map(String::from).collect::<BTreeSet<_>>();
    let new = set(shown.after("configuration to").split('”').next().unwrap());
    let changed = set(shown.after("The configuration is")).symmetric_difference(&new).count();
    truths([
        ("I append the new", is_ready && changed == 1),
        ("I reject it", changed > 1),
        ("I wait", !is_ready),
    ])
}

fn paxos(shown: &Shown) -> Truths {
    let (sent, promised, accepted) =
        (ballot(&shown.text), ballot(shown.own("promised")), shown.own("accepted"));
    if shown.text.starts_with("Promise") {
        return paxos_promise(shown);
    }
    if shown.text.starts_with("Accepted") {
        let has_decided = shown.own("decided").starts_with(char::is_alphabetic);
        if has_decided {
            return truths([("Nothing. I have already decided", true)]);
        }
        let earlier =
            if shown.says("your first Accepted") { Vec::new() } else { names(shown.after("came from")) };
        let mut acceptors: BTreeSet<&str> = earlier.into_iter().chain([shown.sender()]).collect();
        acceptors.extend((ballot(accepted) == sent).then(|| shown.me()));
        let is_chosen = acceptors.len() >= shown.majority();
        return truths([("I decide", is_chosen), ("I wait", !is_chosen)]);
    }
    assert!(shown.says("by round, then by node"));
    let promises = shown.text.starts_with("Prepare") && sent > promised;
    truths([
        ("Promise. I have not accepted", promises && ballot(accepted).is_none()),
        ("Promise. I report", promises && ballot(accepted).is_some()),
        ("I accept", shown.text.starts_with("Propose") && sent >= promised),
        ("Reject. I have promised a higher", sent < promised),
    ])
}

fn paxos_promise(shown: &Shown) -> Truths {
    if shown.says("no ballot in progress") || ballot(shown.after("You sent Prepare")) != ballot(&shown.text) {
        return truths([("Nothing. I am not collecting", true)]);
    }
    let earlier = names(shown.after("Promises so far:"));
    assert!(earlier.iter().all(|node| *node == shown.me()), "another node's report is not shown");
    let has_promised = !earlier.is_empty() || ballot(shown.own("promised")) == ballot(&shown.text);
    let has_majority = usize::from(has_promised) + 1 >= shown.majority();
    let proposal =
        |text: &str| ballot(text).map(|ballot| (ballot, text.split(' ').next().unwrap().to_string()));
    let theirs = shown.says("I accepted").then(|| shown.after("I accepted ")).and_then(proposal);
    let mine = proposal(shown.own("accepted"));
    let highest = theirs.clone().max(mine.clone()).map(|(_, value)| value);
    let is_proposed =
        |it: Option<(_, String)>| has_majority && it.is_some_and(|(_, value)| Some(value) == highest);
    truths([
        ("My own value", has_majority && highest.is_none()),
        (&format!("The value {} accepted", shown.sender()), is_proposed(theirs)),
        ("The value I accepted", is_proposed(mine)),
        ("Nothing yet", !has_majority),
    ])
}

fn multi_paxos(shown: &Shown) -> Truths {
    let (sent, promised) = (ballot(&shown.text), ballot(shown.own("promised")));
    match shown.text.split([' ', ':', '(']).next().unwrap() {
        "Prepare" => {
            truths([("Promise. I report the", sent > promised), ("Reject. I have promised", sent < promised)])
        }
        "Propose" => truths([("I accept", sent >= promised), ("Reject. I have promised", sent < promised)]),
        "Decide" => {
            let (slot, cells) = (shown.number_after("for slot") as usize, shown.cells(shown.me(), "slot "));
            let is_known =
                |index: &usize| *index == slot || cells.get(index - 1).is_some_and(|it| it.ends_with('✓'));
            let last = (1..).take_while(is_known).count();
            assert!(!cells[slot - 1].ends_with('✓'));
            truths([("Only slot", last == slot), ("Slot", last > slot), ("None", last < slot)])
        }
        "Promise" => {
            assert!(shown.says("only your own Promise") && shown.majority() == 2 && promised == sent);
            let slot = format!("slot {}", numbers(&shown.asks)[0]);
            let [mine, theirs] = [shown.me(), shown.sender()].map(|node| {
                let (ballot_text, value) = shown.cell(node, &slot).split_once(' ')?;
                Some((ballot(ballot_text).unwrap(), value))
            });
            let highest = mine.max(theirs).map(|(_, value)| value);
            truths([
                ("The value I accepted", mine.is_some_and(|(_, value)| Some(value) == highest)),
                (
                    &format!("The value {}", shown.sender()),
                    theirs.is_some_and(|(_, value)| Some(value) == highest),
                ),
                ("A value of my choice", highest.is_none_or(|value| value == "no-op")),
            ])
        }
        _ => truths([
            ("I send Propose", shown.says("A majority has promised")),
            ("I start phase 1", shown.says("do not forward") && shown.says("no ballot in progress")),
            ("I keep the request", shown.says("no promises from a majority yet")),
        ]),
    }
}

fn two_phase_commit(shown: &Shown) -> Truths {
    if shown.says("timer expires") {
        return truths([("I ask for the decision", shown.says("resent only on request"))]);
    }
    let record = shown.cells(shown.me(), "txn ")[0];
    if shown.own("role") == "coordinator" {
        let is_open = record == "collecting";
        let earlier = if is_open && !shown.says("no earlier vote") {
            names(shown.after("so far:"))
        } else {
            Vec::new()
        };
        let has_voted = |node: &&str| *node == shown.sender() || earlier.contains(node);
        let is_unanimous = names(shown.after("participants are")).iter().all(has_voted);
        return truths([
            ("Everyone voted yes", is_open && is_unanimous),
            ("I wait", is_open && !is_unanimous),
            ("I reply Commit", record == "committed"),
            ("I reply Abort", record == "aborted"),
        ]);
    }
    let is_in_doubt = record == "voted yes";
    if !shown.text.starts_with("Prepare") {
        return truths([
            ("I apply", is_in_doubt && shown.text.starts_with("Commit")),
            ("I discard", is_in_doubt && shown.text.starts_with("Abort")),
            ("Nothing", !is_in_doubt),
        ]);
    }
    assert!(shown.says("must not become negative"));
    let is_short = shown.says("commit −") && shown.number_after("commit −") > own_number(shown, "balance");
    let is_taken = !numbers(shown.own("locked")).is_empty() && !is_in_doubt;
    truths([
        ("Yes.", record == "no record" && !is_short && !is_taken),
        ("No. My balance", is_short),
        ("No. Another transaction", is_taken),
        ("The same as before", record != "no record"),
    ])
}
