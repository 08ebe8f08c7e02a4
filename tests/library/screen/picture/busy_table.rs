//! Long logs and log repairs in the node table and the round tracker.

use crate::common::random::Rng;
use crate::common::tier::by_tier;
use crate::screen::driver::press;
use crate::screen::harness::{App, app, assert_screen_snapshot, lab, screen, session};
use synod::catalog::PROTOCOLS;
use synod::diagram::overview;
use synod::i18n::Language;
use synod::model::overview::RoundState;
use synod::model::{Datum, NodeFacts, NodeId};
use synod::session::Session;
use synod::tui::theme::{ColorDepth, Theme, ThemeName};

/// Five of the logs of Figure 7 in the Raft paper.
const FIGURE_7: [&str; 3] = [
    "cluster raft nodes=5",
    "given n1 1,1,1,4,4,5,5,6,6,6; n2 1,1,1,4,4,5,5,6,6; n3 1,1,1,4; n4 1,1,1,4,4,4,4; n5 1,1,1,2,2,2,3,3,3,3,3",
    "fire n1 election",
];

fn opened(session: Session, language: Language) -> App {
    let mut app = app(session, language);
    app.screens.lab_mut().unwrap().panes.has_timeline = false;
    app.theme = Theme::new(ThemeName::Dark, ColorDepth::None, false);
    app
}

fn run(lines: &[&str]) -> Session {
    session("raft", &[], lines)
}

/// The numbers in the row above the first node of the table.
fn visible_indexes(seen: &str) -> Vec<u64> {
    let lines: Vec<&str> = seen.lines().map(|line| line.trim_matches('│')).collect();
    let first =
        lines.windows(2).position(|pair| pair[0].contains("n1") && pair[1].starts_with(" n2 ")).unwrap();
    lines[first - 1].split([' ', '…']).filter_map(|word| word.parse().ok()).collect()
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn long_logs_fit_on_small_screens() {
    for profile in PROTOCOLS.iter().map(|entry| entry.profile).filter(|profile| profile.name != "paxos") {
        let mut lines = vec![format!("cluster {} nodes=5", profile.name)];
        if profile.name == "raft" {
            // Terms with two digits need wider cells.
            lines.extend(std::iter::repeat_n("fire n1 election".into(), 12).chain(["settle".into()]));
        }
        lines.extend((1..=26).flat_map(|number| {
            [format!("request n1 {}", (profile.default_command)(number)), "settle".into()]
        }));
        for language in [Language::En, Language::Zh] {
            let mut app = opened(run(&lines.iter().map(String::as_str).collect::<Vec<_>>()), language);
            for (size, entries) in [((80, 24), 6), ((120, 36), 8)] {
                let seen = screen(&mut app, size);
                assert!(visible_indexes(&seen).ends_with(&Vec::from_iter(27 - entries..=26)), "{seen}");
            }
        }
    }
}

#[test]
fn committed_entries_differ_without_color() {
    let mut lines = vec!["cluster raft nodes=3", "fire n1 election", "settle"];
    lines.extend(["request n1 a"; 10].into_iter().chain(["settle"]).chain(["request n1 b"; 6]));
    let seen = screen(&mut opened(run(&lines), Language::En), (80, 24));
    assert!(seen.contains("t1✓ t1✓ t1  t1  "), "{seen}");
}

#[test]
fn entries_of_an_earlier_leader_do_not_look_lost() {
    let lines =
        ["fire n1 election", "settle", "request n1 x=1", "settle", "crash n1", "fire n2 election", "settle"];
    for size in [(80, 24), (120, 36)] {
        let seen = screen(&mut opened(run(&lines), Language::En), size);
        assert!(seen.contains("committed, but no node knows it"), "{seen}");
    }
    // Copies by a later leader commit nothing.
    let seen = screen(&mut opened(run(&[&FIGURE_7[..], &["settle"]].concat()), Language::En), (120, 36));
    assert!(!seen.contains("committed, but"), "{seen}");
}

#[test]
fn a_repair_shows_in_the_table_the_tracker_and_the_history() {
    let mut lines = vec![
        "cluster raft nodes=3",
        "given n1 1,1,4,4,4,4; n2 1,1,4,4,4,4; n3 1,1,2,2,3",
        "fire n1 election",
    ];
    lines.extend(["deliver n1>n2", "deliver n2>n1", "drop n1>n3 vote"]);
    let back_up = ["deliver n3>n1", "deliver n1>n3"];
    let steps: [(&[&str], &[&str]); 5] = [
        (&back_up[1..], &["index 6", "n3 rejects n1: no entry 6", "t3 5c ✗ ≠ ▸"]),
        (&back_up[..1], &["Retry", "n1 lowers nextIndex for n3 to 6", "t3 5c ✗ ▸≠"]),
        (&back_up[1..], &["n3 rejects n1: entry 5 differs", "t3 5c ≠ ▸"]),
        (&back_up.repeat(3), &["[Copy", "n3 replaces its log from index 3 on", "t4 5d t4 6d"]),
        (&back_up[..1], &["index 6 ✓", "n1 cannot apply entry 6 yet"]),
    ];
    for (commands, texts) in steps {
        lines.extend(commands);
        let seen = screen(&mut opened(run(&lines), Language::En), (80, 36));
        let squeezed = seen.split_whitespace().collect::<Vec<_>>().join(" ");
        assert!(texts.iter().chain(&["Repair"]).all(|text| squeezed.contains(text)), "{texts:?}\n{seen}");
    }
    lines.extend(["settle", "fire n1 heartbeat", "settle"]);
    assert!(!screen(&mut opened(run(&lines), Language::En), (80, 24)).contains("Repair"));
}

fn progress(leader: &NodeFacts, field: &str, follower: NodeId) -> u64 {
    let Some(Datum::PerNode(all)) = leader.field(field) else { panic!("no {field}") };
    all.get(follower)
}

#[test]
fn the_marks_and_rounds_of_repairs_agree_with_the_logs() {
    let (mut marks, mut finished) = (0, 0);
    for seed in 0..by_tier(2, 60) {
        let cluster = format!("cluster raft nodes=5 seed={seed}");
        let (mut run, mut random) = (run(&[&cluster, FIGURE_7[1], FIGURE_7[2]]), Rng(seed));
        for _ in 0..150 {
            // Nothing is scheduled once every node is down.
            let Some((next, _)) = run.cluster().next_event() else { break };
            let event = if random.below(12) == 0 {
                random.pick(&run.cluster().enabled_events()).unwrap()
            } else {
                next
            };
            run.apply(&event, &mut |_| {}).unwrap();
            let (history, facts) = (run.history(), run.facts());
            let shown = overview::after_step_from_facts(history, history.cursor(), None, &facts, None);
            let Some(leader) = facts.newest_leader() else { continue };
            let common = |node: NodeId| {
                facts.nodes[node.index()].log().unwrap().common_prefix_len(&leader.log().unwrap())
            };
            for column in &shown.table.grid.columns {
                assert!(
                    column
                        .next_index_of
                        .iter()
                        .all(|node| progress(leader, "next_index", node) == column.position)
                );
                assert!(
                    column.mismatched_followers.iter().all(|node| common(node) < column.position),
                    "seed {seed}"
                );
                marks += column.mismatched_followers.len();
            }
            for round in shown.rounds.iter().filter(|round| round.title.key == "tracker.repair") {
                let Datum::Node(follower) = round.title.arguments[0].1 else { panic!("{round:?}") };
                if round.state == RoundState::Done {
                    assert_eq!(common(follower), leader.log().unwrap().last_index(), "seed {seed}");
                    finished += 1;
                }
            }
        }
    }
    assert!(marks > 0 && finished > 0);
}

#[test]
fn the_timeline_has_a_legend() {
    let mut app = app(run(&["fire n1 election", "settle"]), Language::En);
    assert!(lab(&app).panes.has_timeline);
    for size in [(80, 24), (120, 36)] {
        let seen = screen(&mut app, size);
        assert!(seen.contains("◆ now  t timeout  c request  k crash"), "{seen}");
    }
}

#[test]
fn matches_snapshots() {
    let repair = [&FIGURE_7[..], &["step 24"]].concat();
    let writes =
        [&["cluster raft nodes=5", "fire n1 election", "settle"][..], &["request n1 x=1"; 8], &["settle"]];
    let writes = [&writes.concat()[..], &["request n1 y=2"; 12], &["step 5"]].concat();
    let ballots = ["cluster paxos nodes=9", "request n1 A", "request n6 B", "step 22"];
    for (name, lines) in [("busy-repair", &repair[..]), ("busy-writes", &writes), ("busy-ballots", &ballots)]
    {
        assert_screen_snapshot(name, &opened(run(lines), Language::En), (120, 36));
        assert_screen_snapshot(name, &opened(run(lines), Language::Zh), (80, 24));
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_long_log_looks_the_same_after_single_steps_as_when_it_is_opened_there() {
    let mut lines = vec!["cluster raft nodes=3", "fire n1 election", "settle"];
    lines.extend(["request n1 a", "settle"].repeat(140));
    lines.extend(["request n1 b"; 20]);
    let mut app = opened(run(&lines), Language::En);

    // The lab keeps the recent messages and the last table from step to step.
    let mut same_rounds = 0;
    for _ in 0..45 {
        press(&mut app, "space");
        let lab = lab(&app);
        let (kept, fresh) =
            (&lab.run.cache().overview, overview::at(lab.run.session().history(), lab.run.cache().moment));
        assert_eq!((&kept.summary, &kept.table), (&fresh.summary, &fresh.table));

        // The lab may track a later entry, if its words are about that one.
        if kept.rounds[0].title == fresh.rounds[0].title {
            assert_eq!(kept.rounds, fresh.rounds);
            same_rounds += 1;
        }
    }
    assert!(same_rounds > 0);
}
