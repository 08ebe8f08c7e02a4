//! Two protocols, or two values of an option, under the user's requests and faults.

use crate::common::random::Rng;
use crate::common::tier::{Thin, by_tier, in_parallel};
use crate::screen::driver::{press, press_without_frames};
use crate::screen::harness::{
    App, NARROW, assert_screen_snapshot, assert_shows, home_lab, lab, narrow_screen, pass_quarters, screen,
    screen_prose,
};
use synod::model::{Facts, NodeId};
use synod::session::compare::Variation;
use synod::session::{Comparison, OtherRun, Session};

const OPEN: &str = "N [beside Multi-Paxos]";

fn twin(app: &App) -> Facts {
    lab(app).run.session().twin().unwrap().facts()
}

fn leader(facts: &Facts) -> NodeId {
    facts.newest_leader().unwrap().id
}

fn is_last_write_confirmed(facts: &Facts) -> bool {
    facts.clients.newest_first().next().unwrap().1.reply().is_some()
}

/// Raft without an option and with it after these keys, once with each as the user's run.
fn without_and_with(option: &str, name: &str, keys: &str) -> [[Facts; 2]; 2] {
    let play = |opening: String| {
        let mut app = home_lab("raft", "");
        press_without_frames(&mut app, &format!("{opening} v [Compare runs] [{name}] {keys}"));
        [lab(&app).run.session().facts(), twin(&app)]
    };
    let [with, without] = play(format!("N [Options] [{option}]"));
    [play(String::new()), [without, with]]
}

#[test]
fn a_narrow_screen_has_the_fate_of_a_write_on_both_sides() {
    let mut app = home_lab("raft", &format!("{OPEN} <elect-leader> → c enter k"));
    let shown = screen(&mut app, NARROW);
    assert!(shown.contains("may still commit") && shown.contains("may be chosen"), "{shown}");
}

#[test]
fn both_protocols_cope_with_a_killed_leader_and_a_partition() {
    let mut app = home_lab("paxos", OPEN);
    assert_shows(&mut app, "and forced timeouts are copied");
    press(&mut app, "<elect-leader> <commit-write> → k <elect-leader>");
    assert_eq!(leader(&twin(&app)), leader(lab(&app).run.facts()));
    assert_screen_snapshot("protocols", &app, NARROW);

    press(&mut app, "<commit-write> r →*4 x [in the minority] c enter →*6 <commit-write> x [Heal] →*6");
    assert!(is_last_write_confirmed(&twin(&app)));
    assert_screen_snapshot("protocols", &app, (120, 30));
    press(&mut app, "L");
    assert_screen_snapshot("protocols", &app, NARROW);
    assert_screen_snapshot("protocols", &app, (40, 12));
}

#[test]
fn undo_and_play_move_both_runs() {
    let mut app = home_lab("raft", "f `raft beside` enter <elect-leader> <commit-write>");
    let step = twin(&app).step;
    press(&mut app, "k → u u");
    assert!(twin(&app).step == step && twin(&app).down().is_empty());

    press(&mut app, "p");
    pass_quarters(&mut app, 80);
    assert!(twin(&app).clients.get(1).unwrap().reply().is_some());
}

#[test]
fn the_comparison_outlasts_other_views_and_starting_over_but_not_esc() {
    let mut app = home_lab("raft", OPEN);
    for keys in
        ["→ a esc", "i esc", "s esc", "w enter esc", "N [Start over]", "N [number of nodes] [3 nodes]"]
    {
        press(&mut app, keys);
        assert_shows(&mut app, "Multi-Paxos no leader");
    }
    assert_eq!(twin(&app).nodes.len(), 3);
    press(&mut app, "esc");
    assert!(!narrow_screen(&mut app).contains("Multi-Paxos"));
}

#[test]
fn a_fault_of_the_leader_hits_the_twins_own_leader() {
    let mut app = home_lab("raft", "v [Compare runs] [CheckQuorum] <elect-leader> <commit-write> → 2 t →*3");
    let own_leader = leader(&twin(&app));
    assert_ne!(own_leader, leader(lab(&app).run.facts()));

    press(&mut app, "x [Isolate]");
    assert_eq!(twin(&app).connected_to(own_leader).len(), 1);
    press(&mut app, "u k");
    assert_eq!(Vec::from_iter(twin(&app).down().iter()), [own_leader]);
    press(&mut app, "r");
    assert!(twin(&app).down().is_empty());
}

#[test]
fn raft_beside_multi_paxos_has_the_same_first_leader_and_replaces_it_unasked() {
    let mut app = home_lab("multi-paxos", "v [Compare runs] [Raft] 3 <commit-write> →*2");
    assert_eq!(leader(&twin(&app)), leader(lab(&app).run.facts()));
    assert!(is_last_write_confirmed(&twin(&app)));
    press(&mut app, "k");
    assert!(twin(&app).newest_leader().is_some() && lab(&app).run.facts().newest_leader().is_none());
    assert_shows(&mut app, "Multi-Paxos without elections");
    assert_shows(&mut app, "The next request starts a ballot.");
}

#[test]
fn multi_paxos_with_elections_can_be_the_users_side() {
    let mut app =
        home_lab("multi-paxos", "N [Options] [elections=on] v [Compare runs] [Raft] →*4 c enter →*3");
    press(&mut app, "k 3 t →*3 c enter →*3");
    assert_eq!([leader(lab(&app).run.facts()).number(), leader(&twin(&app)).number()], [3, 3]);
    assert!(is_last_write_confirmed(&twin(&app)) && !narrow_screen(&mut app).contains("without elections"));
}

#[test]
fn a_script_in_which_no_time_passes_is_followed_too() {
    let mut app = home_lab("raft", ":");
    app.paste(&format!("timeout n1\nsettle\n{}", "write n1 k=7\nsettle\n".repeat(8)));
    press(&mut app, "enter");
    for other in ["Multi-Paxos", "PreVote"] {
        press(&mut app, &format!("v [Compare runs] [{other}]"));
        assert_eq!(
            twin(&app).clients.newest_first().filter(|(_, request)| request.reply().is_some()).count(),
            8
        );
        assert!(!screen(&mut app, NARROW).contains("not shown"));
    }
}

#[test]
fn a_returning_node_deposes_the_leader_only_without_prevote() {
    for [without, with] in without_and_with("prevote=on", "PreVote", "→*6 2 x [Isolate] →*3 x [Heal] →*8")
    {
        assert!(without.clients.availability.leaderships().next().unwrap().end_ms.is_some());
        assert!(with.nodes.iter().all(|node| node.epoch == 1) && with.newest_leader().is_some());
    }
}

#[test]
fn an_isolated_leader_steps_down_only_with_check_quorum() {
    for [without, with] in without_and_with("check_quorum=on", "CheckQuorum", "→*4 x [Isolate] →*8") {
        assert_eq!((without.leaders().count(), with.leaders().count()), (2, 1));
    }
}

#[test]
fn equal_timeouts_split_the_first_vote() {
    for [random, equal] in without_and_with("timeouts=equal", "timeouts", "→*5") {
        assert_eq!(random.newest_leader().unwrap().epoch, 1);
        assert!(equal.nodes.iter().all(|node| node.epoch > 1));
        assert!(equal.clients.availability.leaderships().all(|leadership| leadership.term > 1));
    }
}

const MOVES: [&str; 14] = [
    "→",
    "→*3",
    "space",
    "c enter",
    "c enter →*2",
    "k",
    "r",
    "d",
    "t",
    "u",
    "←",
    "x [in the minority]",
    "x [Isolate]",
    "x [Heal|Slow down]",
];

/// Makes random moves, repairs everything, and writes.
fn play_with_faults(protocol: &str, other: &str, seed: u64) {
    let mut random = Rng(seed);
    let mut app = home_lab(protocol, "");
    let mut keys = format!("`:cluster seed={seed}` enter v [Compare runs] [{other}] →*4");
    press_without_frames(&mut app, &keys);

    let state = |twin: &Comparison| (twin.history().cluster().fingerprint(), twin.facts().time);
    let mut seen = Vec::new();
    for _ in 0..16 {
        let next = format!(" {} {}", 1 + random.below(5), random.one_of(&MOVES));
        press_without_frames(&mut app, &next);
        keys += &next;
        seen.push((
            lab(&app).run.session().history().cursor(),
            state(lab(&app).run.session().twin().unwrap()),
        ));
    }

    press_without_frames(&mut app, "x [Isolate] x [Heal] r*5 `:run 1500ms` enter");
    while lab(&app).is_command_running() {
        pass_quarters(&mut app, 1);
    }
    press_without_frames(&mut app, "c enter →*10");
    assert!(twin(&app).safety.violations.is_empty(), "{protocol}: {keys}");
    assert!(is_last_write_confirmed(&twin(&app)) || other == "timeouts", "{protocol}: {keys}");

    // A jump, and a comparison that begins only at that step, give the twin that the keys gave.
    let session: &mut Session = app.screens.lab_mut().unwrap().run.session_ahead_of_picture();
    for (moment, expected) in seen {
        session.read(&format!("goto {moment}"), &mut |_| {}).unwrap();
        let mut past = session.copy_until(moment);
        past.compare(Some(session.twin().unwrap().other().clone())).unwrap();
        assert_eq!(
            [state(session.twin().unwrap()), state(past.twin().unwrap())],
            [expected; 2],
            "{protocol}: {keys}"
        );
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn under_random_faults_the_twin_is_safe_recovers_and_depends_only_on_the_step() {
    let pairs = [
        ("raft", "Multi-Paxos"),
        ("multi-paxos", "Raft"),
        ("raft", "PreVote"),
        ("raft", "CheckQuorum"),
        ("raft", "timeouts"),
    ];
    in_parallel(pairs, |(protocol, other)| {
        (1..=by_tier(4, 40)).for_each(|seed| play_with_faults(protocol, other, seed));
    });
}

#[test]
fn a_request_before_the_first_election_is_rejected_on_both_sides() {
    let mut app = home_lab("raft", &format!("{OPEN} c enter →"));
    assert!(!narrow_screen(&mut app).contains("bar under a card"));
    press(&mut app, "→*5");
    assert_eq!(narrow_screen(&mut app).matches("no known leader").count(), 2);
    assert_eq!(twin(&app).newest_leader().unwrap().status.epoch, 1);
    assert_shows(&mut app, "Your side has nothing left to do.");
}

#[test]
fn a_bug_that_the_other_protocol_lacks_is_not_copied() {
    let mut app = home_lab("raft", OPEN);
    press(&mut app, "<elect-leader> b enter");
    assert_shows(&mut app, "This step was not copied.");

    press(&mut app, "<commit-write> →*2");
    assert!(twin(&app).injected_bugs.is_empty() && is_last_write_confirmed(&twin(&app)));
}

#[test]
fn a_narrow_screen_shows_the_point_of_each_option() {
    for (keys, texts) in [
        ("[CheckQuorum] →*4 x [Isolate] →*4", ["Without CheckQuorum", "old leader n1", "steps down"]),
        (
            "[PreVote] →*4 3 x [Isolate] →*4",
            ["Without PreVote", "With PreVote", "highest term 3 leader n1 n1"],
        ),
        ("[Equal timeouts] →*4", ["Random timeouts", "Equal timeouts", "no leader, highest term"]),
    ]
    .thin(3)
    {
        let mut app = home_lab("raft", &format!("v [Compare runs] {keys}"));
        for text in texts {
            assert_shows(&mut app, text);
        }
    }
}

#[test]
fn a_narrow_card_has_its_symbol_if_it_is_selected_but_not_if_its_leader_is_stale() {
    let mut app = home_lab("raft", &format!("{OPEN} <elect-leader>"));
    assert_shows(&mut app, "[n1]●");
    press(&mut app, "x [Isolate] →*4 2 k");
    assert_shows(&mut app, "n1 ┃[n2]⊗ n3 n4● n5");
}

#[test]
fn a_broadcast_that_is_lost_at_a_partition_fits_in_one_row() {
    let mut app = home_lab("raft", "v [Compare runs] [PreVote] →*4 3 x [Isolate] →*4");
    // A long error leaves the words one row.
    press(&mut app, "`:kil n1` enter");
    assert_shows(&mut app, "n3's RequestVote does not reach n1, n2, n4 and n5.");
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn both_halves_keep_their_logs_at_120x30_however_many_requests_there_are() {
    let mut app = home_lab("raft", &format!("{OPEN} <elect-leader>"));
    for _ in 0..8 {
        press_without_frames(&mut app, "c enter →*3");
        let screen = screen(&mut app, (120, 30));
        let logs =
            screen.lines().filter(|row| row.matches("x=").count() >= 2 && row.trim_start().starts_with('n'));
        assert_eq!(logs.count(), 5, "{screen}");
    }
}

#[test]
fn the_status_line_leaves_the_leader_to_the_title() {
    let mut app = home_lab("raft", &format!("{OPEN} <elect-leader>"));
    let screen = narrow_screen(&mut app);
    assert!(screen.matches("leader n1").count() == 2 && screen.contains("term 1"), "{screen}");
    press(&mut app, "esc");
    assert_shows(&mut app, "term 1 · leader n1");
}

#[test]
fn a_bug_that_has_done_no_harm_says_how_to_see_some() {
    let mut app = home_lab(
        "raft",
        "<elect-leader> <commit-write> v [Compare runs] [With a bug] [Vote without comparing]",
    );
    assert_shows(&mut app, "No violation so far. Press g");

    press(&mut app, "g");
    let story = &lab(&app).run.facts().injected_bugs;
    assert!(story.len() == 1 && story[0].name == "no-up-to-date" && lab(&app).playback.playing);

    press(&mut app, "u");
    assert!(lab(&app).run.facts().injected_bugs.is_empty() && is_last_write_confirmed(lab(&app).run.facts()));
}

#[test]
fn a_bug_that_has_violated_a_guarantee_gets_no_remark_and_no_check_mark() {
    let script =
        "cluster raft nodes=3\ntimeout n1\ntimeout n2\ndeliver n1>n3 vote\ndeliver n2>n3 vote\nsettle\n";
    let mut app = home_lab("raft", ":");
    app.paste(script);
    press(&mut app, "enter");
    let bug = lab(&app).run.facts().profile.bug("vote-for-all").unwrap();
    app.screens.lab_mut().unwrap().compare(Some(OtherRun::with_toggled_bugs([bug], &[])));
    assert!(!twin(&app).safety.violations.is_empty());
    assert!(!narrow_screen(&mut app).contains("No violation so far."));
    assert!(!narrow_screen(&mut app).contains("✓ no violation"));

    press(&mut app, "esc");
    assert_shows(&mut app, "✓ no violation");
}

/// Opens a script of Raft, after its first election, while the lab compares.
fn open_while_comparing(other: &str, commands: &str) -> App {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("run.synod");
    std::fs::write(&file, format!("cluster raft nodes=5 format=5\ntimeout n1\nsettle\n{commands}")).unwrap();

    let mut app = home_lab("raft", &format!("v [Compare runs] [{other}] :"));
    app.paste(&format!("open {}", file.display()));
    press(&mut app, "enter");
    app
}

fn writes(count: usize) -> String {
    "write n1 x=1\n".repeat(count)
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn many_writes_at_once_to_a_healthy_cluster_are_compared() {
    for (other, count) in [("Multi-Paxos", 21), ("PreVote", 21), ("Multi-Paxos", 200)] {
        let twin = twin(&open_while_comparing(other, &format!("{}run 200ms", writes(count))));
        assert_eq!(
            twin.clients.newest_first().filter(|(_, request)| request.reply().is_some()).count(),
            count
        );
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn only_a_comparison_that_resends_too_much_ends_and_says_why() {
    let commands = format!("isolate n1\n{}run 8s", writes(100));
    assert_eq!(twin(&open_while_comparing("PreVote", &commands)).clients.len(), 100);

    let mut app = open_while_comparing("Multi-Paxos", &commands);
    assert!(lab(&app).run.facts().clients.len() == 100 && lab(&app).run.session().twin().is_none());
    assert!(screen_prose(&mut app, NARROW).contains("would take too much time and memory"));

    let session = app.screens.lab_mut().unwrap().run.session_ahead_of_picture();
    session.compare(Some(OtherRun::SameFaults(Variation::Protocol))).unwrap();
    assert!(
        session.twin().unwrap().facts().time >= session.cluster().time() - 50,
        "the library has no limit"
    );
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn heavy_a_long_comparison_goes_on_if_it_is_healthy_or_only_twenty_requests_wait() {
    let healthy = format!("{}run 100ms\n", writes(25)).repeat(200);
    assert!(is_last_write_confirmed(&twin(&open_while_comparing("Multi-Paxos", &healthy))));

    let waiting = format!("kill n2,n3,n4\n{}run 60s", writes(20));
    assert!(twin(&open_while_comparing("Multi-Paxos", &waiting)).time > 59_000);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn the_playing_client_stops_while_three_writes_wait() {
    let mut app = home_lab("raft", &format!("{OPEN} <elect-leader> 2 k 3 k 4 k +*4 p"));
    pass_quarters(&mut app, 24);
    assert!(lab(&app).run.facts().time > 1_500, "{}", lab(&app).run.facts().time);
    assert_eq!((lab(&app).run.facts().clients.len(), twin(&app).clients.len()), (3, 3));

    press(&mut app, "r");
    pass_quarters(&mut app, 6);
    assert!(lab(&app).run.facts().clients.len() > 3);
}

#[test]
fn saving_a_picture_says_that_it_has_only_the_users_side() {
    let folder = tempfile::tempdir().unwrap();
    let mut app = home_lab("raft", &format!("{OPEN} <elect-leader>"));
    for (name, keys, is_said) in
        [("both.svg", "", true), ("run.synod", "", false), ("alone.svg", "esc", false)]
    {
        press(&mut app, &format!("{keys} :"));
        app.paste(&format!("save {}", folder.path().join(name).display()));
        press(&mut app, "enter");

        let words = screen_prose(&mut app, (300, 24));
        assert!(words.contains("Saved") && words.contains("only your side") == is_said, "{words}");
    }
}
