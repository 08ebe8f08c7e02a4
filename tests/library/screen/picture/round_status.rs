//! What the tracker, the table, the stall notice, the hint and the answers say about an open round.

use crate::screen::driver::press;
use crate::screen::harness::{App, app, lab, screen, session};
use std::assert_matches;
use synod::explain::why::CausalHistory;
use synod::explain::why::question::{self, ScreenContext};
use synod::i18n::Language;
use synod::model::UiText;
use synod::sim::script::LocatedText;
use synod::tui::lab::Notice;

const ELECTED: &str = "timeout n1; settle";

/// The lab after some commands, which are separated by semicolons.
fn after(cluster: &str, commands: &str) -> App {
    let script = format!("cluster {cluster}; {commands}");
    let lines: Vec<&str> = script.split("; ").collect();
    app(session("raft", &[], &lines), Language::En)
}

fn english(texts: &[UiText]) -> String {
    let sentences: Vec<String> = texts.iter().map(|text| Language::En.catalog().format(text)).collect();
    sentences.join(" ")
}

fn hint(app: &App) -> String {
    english(lab(app).hint.as_slice())
}

fn explanation(app: &App) -> String {
    english(&lab(app).run.explanation_texts())
}

fn shown(app: &mut App) -> String {
    screen(app, (170, 42))
}

fn printed(app: &App, view: &str) -> String {
    lab(app).run.session().show(Some(&LocatedText { text: view.into(), column: 1 }), app.catalog()).unwrap()
}

/// Plays phases until a round stalls, and returns the notice.
fn stall(app: &mut App) -> String {
    for _ in 0..4 {
        press(app, "→");
        if let Some(Notice::Stall(stall)) = &lab(app).notice {
            return english(&Vec::from_iter(stall.texts().cloned()));
        }
    }
    panic!("no round stalls:\n{}", lab(app).run.session().script());
}

/// The answer to the first question of `w` that contains these words.
fn answer(app: &App, words: &str) -> String {
    let lab = lab(app);
    let history = lab.run.session().history();
    let focus = ScreenContext {
        first_explained_step: lab.run.facts().step,
        selected_node: lab.selection.node,
        selected_message: None,
    };

    let questions = question::all(history, lab.run.facts(), focus);
    let asked = questions.iter().find(|question| app.catalog().format(&question.text).contains(words));
    english(&asked.expect(words).answer(&mut CausalHistory::new(history), lab.run.facts()).sentences)
}

#[track_caller]
fn assert_says(text: &str, words: &str) {
    assert!(text.contains(words), "{words}\n{text}");
}

#[test]
fn the_lab_gives_a_verdict_on_a_race_and_only_a_script_forecasts() {
    let app = after("paxos", "propose n1 X; step 6; propose n2 Y");
    let said = answer(&app, "waiting for X");
    assert!(said.ends_with("Any one of X and Y can still be chosen.") && !said.contains("will"), "{said}");
    assert_says(&printed(&app, "why-not choose X"), "If you continue with `run`, Y will be chosen");
}

#[test]
fn a_request_is_not_blamed_for_a_leader_that_steps_down() {
    let app = after("raft", &format!("{ELECTED}; write n1 x=1; deliver n1>n2; drop n2>n1; timeout n2"));
    let said = answer(&app, "waiting for");
    assert!(said.contains("from n2 was lost") && !said.contains("simulation"), "{said}");
    assert_says(&printed(&app, "why answer 1"), "n1 went on to learn that entry 1 is committed");
}

#[test]
fn a_proposer_has_only_the_acceptances_that_have_reached_it() {
    let mut app = after("paxos nodes=5", "propose n1 X; step 10; deliver n1>n2 propose; isolate n1");
    stall(&mut app);
    assert_says(&explanation(&app), "n1 has 1 acceptance and needs 2 more");
    assert_says(&shown(&mut app), "n1  [  ] [  ] cannot win");
}

/// For each protocol that counts replies: the commands after which n1's requests to n2 and n3 are in flight.
const OPEN_ROUNDS: [(&str, &str); 9] = [
    ("raft", "timeout n1"),
    ("raft option=prevote=on", "timeout n1"),
    ("raft", "timeout n1; settle; write n1 x=1"),
    ("raft nodes=5 option=members=3", "timeout n1; settle; write n1 x=1"),
    ("paxos", "propose n1 X"),
    ("multi-paxos", "write n1 x=1"),
    ("multi-paxos", "write n1 x=1; settle; write n1 x=2"),
    ("primary-backup", "write n1 x=1"),
    ("two-phase-commit", "request n1 n2-=30 n3+=30"),
];

/// Checks what the notice and the answer say about n2 after a fault, while n3 is down.
fn check_standing(fault: &str, in_notice: &str, in_answer: &str) {
    for (cluster, commands) in OPEN_ROUNDS {
        let mut app = after(cluster, &format!("{commands}; kill n3; {fault}"));
        let notice = stall(&mut app);
        assert_says(&notice, in_notice);
        assert_says(&notice, "n3 is down.");

        let said = answer(
            &app,
            if lab(&app).run.facts().clients.is_empty() { "no leader" } else { "still waiting" },
        );
        assert_says(&said, in_answer);
        assert_says(&said, "n3 has been down");
        assert!(!(notice + &said).contains("n4"), "{cluster}: {said}");
    }
}

#[test]
fn a_lost_request_is_named_beside_a_crash() {
    check_standing("drop n1>n2", "The message to n2 was lost.", "lost on the way to n2");
}

#[test]
fn a_lost_reply_is_not_a_lost_request() {
    check_standing("deliver n1>n2; drop n2>n1", "The reply from n2 was lost.", "from n2 was lost");
}

#[test]
fn a_delayed_request_is_not_lost() {
    check_standing("delay n1>n2", "The message to n2 is delayed.", "to n2 is being delayed");
}

#[test]
fn a_cut_of_the_replies_leaves_the_voter_in_reach() {
    check_standing("cut n2>n1", "Replies from n2 cannot reach n1.", "kept n2 from reaching n1");
}

#[test]
fn a_cut_of_the_requests_is_named_with_its_direction() {
    check_standing("cut n1>n2", "n1's messages cannot reach n2.", "kept n1 from reaching n2");
}

#[test]
fn a_waiting_read_names_every_missing_voter() {
    for (mode, count) in [("index", "1 of the 2 nodes"), ("log", "1 of the 2 copies")] {
        let commands =
            format!("{ELECTED}; write n1 x=1; settle; kill n3; cut n2>n1; read n1 x {mode}; settle");
        let said = answer(&after("raft", &commands), "waiting to read");
        for words in [count, "kept n2 from reaching n1", "n3 has been down"] {
            assert_says(&said, words);
        }
    }
}

#[test]
fn a_refusal_has_its_recorded_reason() {
    let mut app = after("raft", "kill n3; timeout n2; drop n2>n1; timeout n1; deliver n1>n2");
    assert_says(&answer(&app, "n1 not the leader"), "voted for itself");
    assert_says(&stall(&mut app), "n3 is down.");
}

#[test]
fn news_that_nobody_confirms_names_who_lacks_it() {
    let mut app = after("active", "write n1 x=1; drop n1>n2; kill n3");
    let said = stall(&mut app);
    assert_says(&said, "n2 and n3 are missing x=1");
    assert_says(&said, "The message to n2 was lost. n3 is down.");
}

#[test]
fn the_partition_story_needs_a_leader_with_a_majority() {
    let story = format!("{ELECTED}; isolate n1; write n1 x=1; timeout n2; settle");
    assert_says(&hint(&after("raft nodes=5", &story)), "n2 leads the majority");

    let split = after("raft nodes=5", &format!("{story}; partition n1 | n2 | n3,n4,n5"));
    assert_says(&hint(&split), "see if the majority elects a leader");

    let one_way = after("raft", &format!("{ELECTED}; cut n2>n1; cut n3>n1"));
    assert!(!hint(&one_way).contains("minority"));
}

#[test]
fn the_offered_repair_leads_to_a_majority() {
    for protocol in ["raft", "paxos", "multi-paxos"] {
        for (faults, offer) in [
            ("partition n1,n2 | n3,n4,n5; kill n2; kill n5", "to restart n5"),
            ("partition n1,n2 | n3,n4 | n5; kill n2", "to heal"),
            ("partition n1,n2 | n3,n4,n5; kill n1; pause n4", "to resume n4"),
        ] {
            assert_says(&hint(&after(&format!("{protocol} nodes=5"), faults)), offer);
        }
    }
}

#[test]
fn nodes_that_are_no_longer_members_promise_no_election() {
    let changes = "timeout n3; settle; write n3 x=1; settle; promote n4; settle; remove n1; settle";
    let app =
        after("raft nodes=5 option=members=3", &format!("{changes}; kill n2,n3,n4; restart n3; run 1s"));
    assert_says(&hint(&app), "to restart n2");
    assert!(answer(&app, "no leader").starts_with("No majority of the voters"));
}

#[test]
fn a_proposer_that_has_forgotten_the_decision_waits_for_its_own_ballot() {
    let app = after("paxos", "propose n1 X; settle; kill n2; restart n2; isolate n2; propose n2 Y; settle");
    let said = answer(&app, "waiting for Y");
    assert!(said.starts_with("n2 is waiting: it has 1 of the 2 promises"), "{said}");
    assert_says(&said, "kept n2 from reaching n1 and n3");
}

#[test]
fn only_members_get_an_entry_and_count_as_its_copies() {
    let cluster = "raft nodes=5 option=members=3";
    let app = after(cluster, &format!("{ELECTED}; write n1 x=1; run 100ms"));
    assert_says(&answer(&app, "not marked entry 1 committed"), "n4 and n5 are not in n1's configuration");

    let mut app = after(cluster, &format!("{ELECTED}; write n1 x=1; deliver n1>n2; kill n1"));
    assert_says(&shown(&mut app), "committed, but no node knows it");
}

#[test]
fn a_round_of_pre_votes_is_an_election() {
    let said =
        answer(&after("raft option=prevote=on", "timeout n1; deliver n1>n2; deliver n1>n3"), "no leader");
    assert!(said.starts_with("n1 has only 1 of the 2 pre-votes"), "{said}");
    assert_says(&said, "from n2 and n3 are still on the way");
}

#[test]
fn a_candidate_has_not_lost_while_its_winning_vote_is_in_flight() {
    let overtaken = "timeout n1; deliver n1>n2; timeout n2; deliver n2>n3; deliver n3>n2";
    assert!(!shown(&mut after("raft", overtaken)).contains("lost:"));

    let app = after("raft", &format!("{overtaken}; drop n2>n1 vote-reply"));
    assert_matches!(
        lab(&app).run.cache().overview.rounds[0].state,
        synod::model::overview::RoundState::Stuck(_)
    );
}

#[test]
fn a_primary_that_needs_no_ack_replies_before_it_updates() {
    let mut app = after("primary-backup option=ack=none", "isolate n1; write n1 x=1; settle");
    assert_says(&shown(&mut app), "Reply to client ▸  Update backups");
}

#[test]
fn an_entry_is_committed_even_if_its_leader_does_not_know() {
    let mut app = after("raft", &format!("{ELECTED}; write n1 x=1; settle; kill n1; timeout n2; settle"));
    press(&mut app, "→");
    assert_says(&shown(&mut app), "Entry 1 is committed, but n2 does not know it.");
}

#[test]
fn a_chosen_value_is_counted_by_its_acceptances_and_not_by_its_copies() {
    let mut app = after("paxos", "kill n3; propose n1 X; settle; kill n2; wipe n2; restart n2");
    assert_says(&shown(&mut app), "✓ chosen");
}

#[test]
fn the_messages_of_a_crashed_node_are_not_promised_to_arrive() {
    let mut app = after("raft", &format!("{ELECTED}; kill n3; write n1 x=1"));
    press(&mut app, "1 k");
    assert!(hint(&app).ends_with("to drop them, or `→` to continue."), "{}", hint(&app));
}

#[test]
fn a_promoted_learner_counts_before_it_knows() {
    let promotion = "members n1,n2,n3:learner; settle; isolate n3; promote n3; settle; kill n1; heal";
    let app = after("raft option=members=2 option=leader_noop=on", &format!("{ELECTED}; {promotion}"));
    let said = printed(&app, "why-not lead n3");
    assert_says(&said, "a learner according to its own log");
    assert_says(&said, "n1 and n2 use a configuration in which n3's vote counts");
}

#[test]
fn the_list_of_leaders_marks_one_that_is_superseded() {
    for (cluster, commands) in [
        ("multi-paxos", "write n1 a=1; settle; isolate n1; write n3 b=2; settle"),
        ("raft", "timeout n1; settle; isolate n1; timeout n3; settle"),
        ("primary-backup", "isolate n1; timeout n2; settle"),
    ] {
        let said = printed(&after(cluster, commands), "leaders");
        assert!(said.contains("n1 is superseded") && said.matches("superseded").count() == 1, "{said}");
    }
}

#[test]
fn the_answer_for_the_whole_cluster_comes_before_that_for_each_node() {
    let said = printed(&after("raft nodes=5", "kill n1,n2,n4"), "why-not lead");
    assert!(
        said.starts_with("No majority of the voters is up and connected.\nA majority is 3 of 5"),
        "{said}"
    );
}

#[test]
fn a_value_that_a_faulty_leader_decides_alone_is_not_called_chosen() {
    let mut app = after("multi-paxos bug=quorum-half", "write n1 x=1; settle; isolate n1; write n1 x=2");
    assert_says(&stall(&mut app), "n1 has decided on x=2, but n2 and n3 do not know it.");
}

#[test]
fn requests_that_the_logs_cannot_tell_apart_share_a_round() {
    let mut app = after("active", "kill n3; write n1 x=1; settle; restart n3; write n2 x=1; settle");
    assert_eq!(stall(&mut app), "x=1 was requested 2 times, but n3 has applied it less often.");
    assert_eq!(lab(&app).run.cache().overview.rounds.len(), 1);
}

#[test]
fn a_second_write_with_the_same_number_can_be_confirmed_too() {
    let commands = "write n1 x=1; settle; kill n1; wipe n1; restart n1; write n1 x=2; settle";
    let app = after("primary-backup", commands);
    let last_write = lab(&app).run.cache().overview.table.grid.columns.last().unwrap();
    assert!(last_write.tiles[0].as_ref().unwrap().committed);
}

#[test]
fn a_doomed_entry_is_not_said_to_need_more_copies() {
    let overtaken = "isolate n1; write n1 x=1; timeout n2; settle; write n2 x=2; settle; kill n2";
    let seen = shown(&mut after("raft", &format!("{ELECTED}; {overtaken}")));
    assert!(seen.contains("can never commit") && !seen.contains("awaits"), "{seen}");
}

#[test]
fn a_read_in_the_minority_is_not_called_a_write() {
    let story = format!(
        "{ELECTED}; isolate n1; read n1 x; timeout n2; settle; write n2 x=2; settle; fire n2 heartbeat; settle"
    );
    assert_says(&hint(&after("raft", &story)), "what becomes of n1's request");
}

#[test]
fn an_earlier_choice_is_not_the_obstacle_once_the_disks_are_lost() {
    let app = after("paxos", "propose n1 X; settle; kill all; wipe n1; wipe n2; wipe n3; restart all");
    assert!(printed(&app, "why-not choose Y").starts_with("No node is proposing Y now."));
}

#[test]
fn a_removed_node_that_has_not_heard_so_makes_no_majority() {
    let app = after("raft option=members=3", &format!("{ELECTED}; remove n3; settle; kill n1"));
    assert_says(&hint(&app), "to restart n1");

    let said = answer(&app, "no leader");
    assert!(said.starts_with("No majority of the voters") && !said.contains("n3"), "{said}");
}

#[test]
fn a_missing_majority_is_not_blamed_if_a_bug_needs_none() {
    let said = answer(&after("raft bug=majority-of-live", &format!("{ELECTED}; kill n1,n2")), "no leader");
    assert!(said.contains("n3 can win") && !said.contains("No majority"), "{said}");
}

#[test]
fn a_candidate_that_cannot_win_is_not_said_to_wait() {
    let mut app = after("raft", &format!("{ELECTED}; isolate n3; write n1 x=1; settle; heal; timeout n3"));
    press(&mut app, "→ →");
    assert_says(&explanation(&app), "n3 cannot win term 2 n1 and n2 refused");
    assert_says(&shown(&mut app), "Election of n3, term 2: n1 and n2 refused.");
    assert_says(&shown(&mut app), "[  ] cannot win");
}

#[test]
fn the_hint_offers_to_heal_a_slow_link() {
    let mut app = after("raft", &format!("{ELECTED}; slow n1>n2 400ms"));
    assert_says(&hint(&app), "Some links are slow");
    press(&mut app, "x enter");
    assert!(lab(&app).run.facts().slow_links.is_empty());
}

#[test]
fn the_status_line_says_that_the_coordinator_is_down() {
    assert_says(&shown(&mut after("two-phase-commit", "kill n1")), "coordinator n1 is down");
}
