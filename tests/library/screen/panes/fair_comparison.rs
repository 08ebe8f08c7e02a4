//! A comparison shows no difference that the protocols do not have: a fault meets both sides at the same point of a
//! request.

use crate::common::random::Rng;
use crate::common::tier::{Thin, by_size, by_tier, in_parallel};
use crate::screen::driver::{press, press_without_frames};
use crate::screen::harness::{App, assert_shows, home_lab, lab, narrow_screen, screen};
use synod::model::{AnyInFlight, Event, Facts, NodeId, RequestStatus};
use synod::session::compare::Variation;
use synod::session::{Comparison, OtherRun};

/// Raft beside Multi-Paxos, after x=1 is confirmed.
const START: &str = "N [beside Multi-Paxos] →*4 c enter →*3";

pub(super) fn both(app: &App) -> [Facts; 2] {
    let session = lab(app).run.session();
    [session.facts(), session.twin().unwrap().facts()]
}

/// What each client knows, the oldest first.
pub(super) fn answers(facts: &Facts) -> Vec<&'static str> {
    let answers = facts.clients.newest_first().rev().map(|(_, request)| match request.status {
        RequestStatus::Pending => "waiting",
        RequestStatus::Refused(_) => "refused",
        RequestStatus::Acknowledged(_) => "confirmed",
        RequestStatus::Unknown => "unknown",
    });
    answers.collect()
}

/// The running nodes whose logs have a command.
fn holders(facts: &Facts, command: &str) -> Vec<NodeId> {
    let running = facts.nodes.iter().filter(|node| node.up);
    let holding = running.filter(|node| {
        node.log().unwrap().entries().iter().any(|(_, entry)| entry.command_text() == Some(command))
    });
    holding.map(|node| node.id).collect()
}

// ---------------------------------------------------------------------------------------------- experiments

#[test]
fn a_leader_that_crashes_in_a_broadcast_leaves_the_write_with_the_same_follower() {
    let mut app = home_lab("raft", &format!("{START} c enter space k k"));
    let [raft, paxos] = both(&app).map(|facts| holders(&facts, "x=2"));
    assert_eq!(raft.len(), 1);
    assert_eq!(raft, paxos);

    press(&mut app, "→*4 c enter →*3");
    assert_eq!(both(&app).map(|facts| holders(&facts, "x=2")), [[], []]);
}

#[test]
fn a_deposed_leaders_surplus_entry_does_not_leave_multi_paxos_waiting() {
    let app = home_lab("raft", &format!("{START} x [in the minority] c enter →*6 x [Heal] →*13"));
    assert_eq!(both(&app).map(|facts| answers(&facts)), [["confirmed", "unknown"]; 2]);
}

/// An increment is committed without a reply, and its client sends it again and then reads.
const RETRY: &str = "c `x+=1` enter → k →*5 `:retry 2 n3` enter →*4 `:read n3 x` enter →*4";

#[test]
fn both_sides_of_a_new_comparison_apply_a_retried_write_once() {
    let mut app = home_lab("raft", &format!("{START} {RETRY}"));
    let text = screen(&mut app, (120, 36));
    assert!(text.matches("got 2").count() >= 2 && !text.contains("got 3"), "{text}");
    assert!(!text.contains("serials is off"), "{text}");
}

#[test]
fn a_raft_without_serial_numbers_says_why_a_retry_counts_twice() {
    let mut app = home_lab("raft", "v [Compare runs] [Multi-Paxos] →*4 c enter →*3");
    assert!(!narrow_screen(&mut app).contains("serials"));
    press(&mut app, RETRY);
    assert_shows(&mut app, "may apply a retry twice");
}

#[test]
fn a_read_that_only_one_side_logs_is_explained() {
    for (mode, is_explained) in [("", true), ("log", false), ("local", false)].thin(2) {
        let mut app = home_lab("raft", &format!("{START} `:read n1 x {mode}` enter"));
        assert_eq!(narrow_screen(&mut app).contains("Only this side logs reads"), is_explained, "{mode}");
    }
}

#[test]
fn multi_paxos_gets_the_timeouts_of_the_users_raft() {
    let keys = "`:cluster option=timeouts=1000..2000` enter v [Compare runs] [Multi-Paxos] →*4 k";
    let mut app = home_lab("raft", keys);
    for facts in both(&app) {
        let waits = facts.nodes.iter().flat_map(|node| &node.timers).map(|(_, due)| due - facts.time);
        assert!(waits.min().is_some_and(|wait_ms| wait_ms > 900), "{}", facts.profile.name);
    }

    press(&mut app, "→*4");
    let [raft, paxos] = both(&app).map(|facts| facts.newest_leader().map(|leader| leader.id));
    assert!(raft.is_some() && raft == paxos);
}

#[test]
fn a_client_of_a_leader_that_is_cut_off_waits_on_both_sides() {
    let mut app = home_lab("raft", &format!("{START} x [in the minority] c enter →*6 c enter →*3"));
    let text = screen(&mut app, (120, 36));
    assert_eq!(text.matches("x=2 to n1  waiting").count(), 2, "{text}");
}

#[test]
fn a_request_is_not_redirected_across_a_partition() {
    let keys = "→*4 c enter →*3 v [Compare runs] [CheckQuorum] x [in the minority] →*4 1 c enter →*3";
    let [without, with] = both(&home_lab("raft", keys));
    assert_eq!((answers(&without)[1], answers(&with)[1]), ("waiting", "refused"));
}

#[test]
fn no_remark_promises_a_first_ballot_while_a_proposer_in_the_minority_runs_one() {
    let mut app = home_lab("multi-paxos", "v [Compare runs] [Raft] 1 x [Isolate] c enter →*3");
    assert!(!narrow_screen(&mut app).contains("The next request"));
    assert_shows(&mut app, "A request to an idle node");
}

#[test]
fn raft_does_not_replicate_a_write_whose_proposer_crashed_before_it_could_propose() {
    let app = home_lab("multi-paxos", "v [Compare runs] [Raft] c enter → 1 k →*3");
    assert_eq!(both(&app).map(|facts| holders(&facts, "x=1")), [[], []]);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn after_lost_acknowledgments_a_crash_finds_both_sides_waiting_or_both_confirmed() {
    let mut seen = Vec::new();
    for steps in (0..12).step_by(by_size(11, 1)) {
        let spaces = "space ".repeat(steps);
        let mut app = home_lab("raft", &format!("{START} c enter → d d d d {spaces}"));
        let [raft, paxos] = both(&app).map(|facts| answers(&facts));
        assert_eq!(raft, paxos, "after {steps} steps");
        seen.push(raft[1]);

        press_without_frames(&mut app, "1 k →*6");
        let [raft, paxos] = both(&app).map(|facts| answers(&facts));
        assert_eq!(raft, paxos, "after {steps} steps and a crash");
    }
    assert_eq!((seen[0], *seen.last().unwrap()), ("waiting", "confirmed"));
}

#[test]
fn random_loss_leaves_a_write_with_the_same_followers() {
    let keys =
        "`:cluster seed=131` enter v [Compare runs] [Multi-Paxos] →*5 x [Lose] 1 c enter space*4 1 k k";
    let [raft, paxos] = both(&home_lab("raft", keys)).map(|facts| holders(&facts, "x=1"));
    assert_eq!(raft.len(), 3);
    assert_eq!(raft, paxos);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_deposed_leaders_higher_commit_index_does_not_leave_multi_paxos_waiting() {
    repair_all(153);
}

#[test]
fn healing_is_one_event_if_only_a_node_was_slow() {
    let mut app =
        home_lab("multi-paxos", "v [Compare runs] [Raft] 1 c enter →*5 5 x [Slow down] 1 c enter →*7");
    let before = lab(&app).run.facts().step;
    press(&mut app, "x [Heal]");
    assert!(lab(&app).run.facts().slow_links.is_empty());
    assert_eq!(lab(&app).run.facts().step, before + 1);
}

#[test]
fn both_rows_of_nodes_have_the_wall_of_a_partition() {
    let screen = screen(&mut home_lab("raft", &format!("{START} x [in the minority]")), (120, 30));
    assert_eq!(screen.lines().nth(2).unwrap().matches('┃').count(), 2, "{screen}");
}

#[test]
fn denied_votes_have_a_row_whether_or_not_runs_are_compared() {
    let mut app = home_lab("raft", &format!("{START} 5 k 1 c enter →*3 1 k 5 r 5 t →*2 5 c enter"));
    for keys in ["", "esc", "v [Compare runs] [Multi-Paxos]"] {
        press(&mut app, keys);
        assert_shows(&mut app, "✗ denied");
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_lost_write_is_named_only_in_the_list_of_requests() {
    let keys = format!("{START} x [in the minority] c enter →*12 c enter →*4 x [Heal] →*12");
    let screen = screen(&mut home_lab("raft", &keys), (120, 30));
    assert!(screen.contains("can never commit") && !screen.contains("is lost"), "{screen}");
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn replies_to_a_leader_that_is_about_to_be_deposed_arrive_in_the_same_order() {
    let faults = "5 k →*3 2 c enter →*3 1 k →*2 4 c enter →*3 `:isolate n3` enter →*4 3 c enter →*2";
    let mut app = home_lab("raft", "");
    press_without_frames(&mut app, &format!("{START} {faults} `:heal` enter 5 r 1 r →*4"));
    let [raft, paxos] = both(&app).map(|facts| answers(&facts));
    assert_eq!((raft[3], &raft), ("confirmed", &paxos));
}

/// Checks that after these keys, the twin's trail ends with one row for each label, which reaches that many nodes.
fn assert_trail_ends_with(keys: &str, labels: &[&str], nodes: usize) {
    let screen = screen(&mut home_lab("raft", &format!("{START} {keys}")), (120, 50));
    let right_half = screen.lines().map(|line| line.chars().skip(60).collect::<String>());
    let rows: Vec<String> = right_half.filter(|row| row.contains(['◀', '▶', '↺'])).collect();

    for (row, label) in rows.iter().rev().zip(labels.iter().rev()) {
        assert!(
            row.contains(label) && row.matches(['◀', '▶', '●', '○', '◆', '◷']).count() == nodes,
            "{screen}"
        );
    }
    assert!(rows.len() > labels.len(), "{screen}");
}

#[test]
fn after_a_failover_each_broadcast_of_the_twin_has_one_full_row() {
    assert_trail_ends_with("k →*4 c enter →*3", &["Prepare", "Promise", "Propose", "Accepted", "Decide"], 4);
}

#[test]
fn two_writes_at_once_do_not_tangle_the_twins_trail() {
    let labels =
        ["Propose x=2", "Propose x=3", "Accepted (slot 2)", "Accepted (slot 3)", "Decide x=2", "Decide x=3"];
    assert_trail_ends_with("c enter c enter →*4", &labels, 5);
}

// ---------------------------------------------------------------------------------------------- properties

/// A lab with a seed, which remembers its keys for the message of a failure.
pub(super) struct Player {
    pub app: App,
    pub random: Rng,
    pub keys: String,
}

impl Player {
    pub fn new(protocol: &str, seed: u64) -> Player {
        let mut player =
            Player { app: home_lab(protocol, ""), random: Rng(seed), keys: format!("{protocol}:") };
        player.press(&format!("`:cluster seed={seed}` enter"));
        player
    }

    pub fn press(&mut self, keys: &str) {
        press_without_frames(&mut self.app, keys);
        self.keys += &format!(" {keys}");
        // A prompt or a menu stays open if its action is impossible.
        if self.app.screens.overlay().is_some() {
            self.press("esc");
        }
    }

    /// Selects a random node, and makes one of these moves.
    fn make_move(&mut self, moves: &[&str]) {
        let keys = format!("{} {}", 1 + self.random.below(5), self.random.one_of(moves));
        self.press(&keys);
    }

    /// Heals the network, restarts all nodes, and waits.
    pub fn repair_all(&mut self) {
        self.press("x [Isolate] x [Heal] r*5");
        self.play_until_idle();
    }

    pub fn play_until_idle(&mut self) {
        for _ in 0..100 {
            let step = lab(&self.app).run.facts().step;
            self.press("→");
            if lab(&self.app).run.facts().step == step {
                return;
            }
        }
        panic!("it never comes to rest: {}", self.keys);
    }
}

const HOLD: &str = "f `delay` enter";
pub(super) const LOSS: &str = "x [Lose|Heal]";
pub(super) const SLOW: &str = "x [Slow down|Heal]";

/// What is copied to every twin.
const MOVES: [&str; 16] = [
    "→",
    "→*3",
    "space",
    "space*3",
    "c enter",
    "c enter space",
    "c enter →*2",
    "k",
    "k k",
    "r",
    "d",
    HOLD,
    LOSS,
    SLOW,
    "x [in the minority]",
    "x [Isolate]",
];

fn seeds() -> impl Iterator<Item = u64> {
    1..=by_tier(6, 200)
}

/// Kills the leader at a random point of a write, before either protocol repairs what was lost.
fn crash_during_write(protocol: &str, other: &str, seed: u64) {
    let mut player = Player::new(protocol, seed);
    player.press(&format!("v [Compare runs] [{other}]"));
    if protocol == "raft" {
        player.play_until_idle();
    }
    for _ in 0..player.random.below(2) {
        player.press("c enter");
        player.play_until_idle();
    }
    let leader = lab(&player.app).run.facts().newest_leader().map_or(1, |leader| leader.id.number());
    let follower = 1 + (leader + player.random.below(4) as u8) % 5;
    let fault = player.random.one_of(&["", "", LOSS, SLOW]);
    player.press(&format!("{follower} {fault} {leader} c enter"));

    let command = lab(&player.app).run.facts().clients.newest_first().next().unwrap().1.command.clone();
    let phase_1 = if lab(&player.app).run.facts().newest_leader().is_none() { 9 } else { 0 };
    for _ in 0..phase_1 + player.random.below(8) {
        let is_timer_next =
            matches!(lab(&player.app).run.session().cluster().next_event(), Some((Event::Timeout(..), _)));
        let facts = lab(&player.app).run.facts();
        let is_slow = |flight: &AnyInFlight| flight.due > flight.sent_at + 100;
        let in_transit = facts.messages.iter().filter(|flight| !flight.held && !is_slow(flight)).count();
        if is_timer_next || in_transit < 2 || answers(facts).ends_with(&["confirmed"]) {
            break;
        }
        let key = player.random.one_of(&["space", "space", "space", "space", "d", HOLD]);
        player.press(key);
    }
    player.press(&format!("{leader} k k"));

    let [own, twin] = both(&player.app).map(|facts| holders(&facts, command.as_str()));
    assert_eq!(own, twin, "{}", player.keys);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn after_a_crash_the_same_followers_hold_the_write() {
    in_parallel(seeds(), |seed| {
        crash_during_write("raft", "Multi-Paxos", seed);
        crash_during_write("multi-paxos", "Raft", seed);
    });
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn after_all_repairs_no_request_of_the_twin_waits() {
    in_parallel(seeds(), repair_all);
}

fn repair_all(seed: u64) {
    for (protocol, other) in [("raft", "Multi-Paxos"), ("multi-paxos", "Raft"), ("raft", "PreVote")] {
        let mut player = Player::new(protocol, seed);
        player.press(&format!("v [Compare runs] [{other}] →*4"));
        (0..12).for_each(|_| player.make_move(&MOVES));
        player.repair_all();

        let [_, twin] = both(&player.app);
        assert!(!answers(&twin).contains(&"waiting"), "{}", player.keys);
        assert!(twin.safety.violations.is_empty(), "{}", player.keys);
    }
}

/// Slows down a leader until Raft has replaced it, and then heals the network.
fn heal_slow_leader(seed: u64) {
    let mut player = Player::new("multi-paxos", seed);
    player.press(&format!("v [Compare runs] [Raft] 1 c enter →*5 {SLOW} c enter →*{}", 12 + seed % 3));
    let [_, before] = both(&player.app);

    player.press("x [Heal]");
    player.play_until_idle();
    let [_, after] = both(&player.app);
    let leader = |facts: &Facts| facts.newest_leader().map(|leader| (leader.id, leader.epoch));
    let is_replaced = leader(&before).is_some_and(|(_, term)| term > 1);
    let has_candidate =
        before.nodes.iter().any(|node| Some(node.epoch) > leader(&before).map(|(_, term)| term));
    assert!(leader(&after).is_some(), "{}", player.keys);
    if is_replaced && !has_candidate {
        assert_eq!(leader(&after), leader(&before), "{}", player.keys);
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn healing_a_slow_node_does_not_depose_its_successor() {
    in_parallel(seeds(), heal_slow_leader);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn raft_beside_raft_gives_the_same_answers() {
    in_parallel(seeds(), compare_with_itself);
}

fn compare_with_itself(seed: u64) {
    let mut player = Player::new("raft", seed);
    player.press("→*4");
    (0..16).for_each(|_| player.make_move(&MOVES));
    player.repair_all();

    // The twin of a run that is said to have PreVote has none, just like this run.
    let session = lab(&player.app).run.session();
    let mut setup = session.setup().clone();
    setup.set("option", "prevote=on").unwrap();
    let twin = Comparison::new(OtherRun::SameFaults(Variation::PreVote), &setup, session.history()).unwrap();
    assert_eq!(twin.facts().config, session.facts().config);
    assert_eq!(answers(&twin.facts()), answers(&session.facts()), "{}", player.keys);
}

#[test]
fn both_sides_keep_the_fate_of_a_first_attempt_after_a_retry() {
    let crashed = "N [beside Multi-Paxos] →*4 c `x+=1` enter → k";
    // The second retry goes to a node that is no leader, and is refused.
    for keys in ["→*4 `:retry 1 n4` enter →*3", "`:retry 1 n2` enter →*5"].thin(2) {
        let mut app = home_lab("raft", &format!("{crashed} {keys}"));
        assert_shows(&mut app, "x+=1 to n1 no reply · committed x+=1 to n1 no reply · chosen");
    }
}
