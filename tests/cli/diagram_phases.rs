//! `synod diagram --phases`: the lab's trail as text and as SVG.

use crate::common::program::assert_in_order;
#[cfg(unix)]
use crate::common::pty::{Terminal, folder};
use crate::common::random::Rng;
use crate::common::tier::{Thin, by_tier};
use crate::diagram::{attempt, diagram, svg_parts};
use std::collections::BTreeSet;
use std::ops::Range;
use synod::catalog::PROTOCOLS;
use synod::session::Session;

/// A saved run in which the leader crashes during its second write.
const FAILOVER: &str = include_str!("../fixtures/failover.synod");
const DUEL: &str = include_str!("../../examples/scripts/duel.synod");
const FIGURE_8: &str = include_str!("../fixtures/figure-8.synod");
const SPLIT_BRAIN: &str = include_str!("../fixtures/split-brain.synod");
const SEPARATE_DUEL: &str = include_str!("../../assets/situations/dueling-proposers-separate.synod");
const PARTITION: &str = "cluster raft nodes=3\ntimeout n1\nsettle\ncut n1,n2 | n3\nrequest n1 x=1\nsettle\n";
const AS_SVG: [&str; 3] = ["--phases", "--format", "svg"];
const WITH_LOGS: [&str; 4] = ["--phases", "--logs", "--format", "svg"];

/// The symbols in the row that has this text, without its lines.
fn symbols(figure: &str, text: &str) -> String {
    let row = figure.lines().find(|row| row.contains(text)).unwrap_or_else(|| panic!("{text}:\n{figure}"));
    row.chars().filter(|ch| !ch.is_ascii() && !"─│–".contains(*ch)).collect()
}

#[test]
fn a_broadcast_and_its_replies_have_one_row_each() {
    let text = diagram(FAILOVER, &["--phases"]);
    assert_eq!(symbols(&text, "vote for n1"), "◷▶▶▶▶");
    assert_eq!(symbols(&text, "n1 becomes leader"), "◀●●●●");
    assert_eq!(symbols(&text, "crashed"), "⊗");
    assert_eq!(symbols(&text, "43–"), "◀◀✗◀◷");
    assert_in_order(&text, &["x=1", "x=2", "crashed", "n5 becomes leader", "x=3", "✗ refused"]);
}

#[test]
fn a_message_is_lost_at_the_wall_also_in_ascii() {
    assert_eq!(symbols(&diagram(PARTITION, &["--phases"]), "Append x=1"), "◆▶╳┃");
    let ascii = diagram(PARTITION, &["--phases", "--ascii"]);
    assert!(ascii.is_ascii() && ascii.contains("-x#"), "{ascii}");
    assert_eq!(diagram(PARTITION, &[&AS_SVG[..], &["--ascii"]].concat()), diagram(PARTITION, &AS_SVG));
}

#[test]
fn steps_limits_the_rows_and_their_results() {
    let text = diagram(FAILOVER, &["--phases", "--steps", "3..6"]);
    assert_in_order(&text, &["3–5", "n2, n3 and n5 vote for n1", "vote granted"]);
    assert!(!text.contains("leader") && !text.contains('◷'), "{text}");
    assert_eq!(diagram(FAILOVER, &["--phases", "--steps", "0"]).lines().count(), 1);
}

#[test]
fn the_classic_stories_fit_a_slide_at_full_size_with_their_logs() {
    for script in [FAILOVER, FIGURE_8, SPLIT_BRAIN, DUEL, SEPARATE_DUEL].thin(3) {
        for language in ["en", "zh"] {
            let svg = attempt(language, script, &WITH_LOGS).out;
            let size: Vec<u32> = svg.split('"').filter_map(|value| value.parse().ok()).take(2).collect();
            assert!(size[0] <= 1280 && size[1] <= 720, "{language}: {size:?}\n{script}");
        }
    }
}

#[test]
fn the_logs_follow_the_trail_and_name_the_entries_that_were_overwritten() {
    let text = diagram(FIGURE_8, &["--phases", "--logs"]);
    let logs = text.strip_prefix(&diagram(FIGURE_8, &["--phases"])).unwrap();
    let losers = |logs: &str, entry: &str| -> String {
        let rows = logs.lines().filter(|row| row.ends_with(&format!("replaced {entry}")));
        rows.map(|row| &row[..3]).collect()
    };
    assert_in_order(logs, &["at the end", "n1", "crashed", "[t2 2b", "[t4 x=1", "n5", "leader", "[t3 2c"]);
    assert_eq!(losers(logs, "t2 2b"), " n2 n3");
    assert_eq!(losers(&diagram(SPLIT_BRAIN, &["--phases", "--logs"]), "t1 x=2"), " n1 n2");

    for steps in ["..56", "60.."] {
        let part = diagram(FIGURE_8, &["--phases", "--logs", "--steps", steps]);
        assert!(part.contains("[t2 2b") && !part.contains("replaced"), "{part}");
    }
}

#[test]
fn the_table_of_acceptors_leaves_out_the_proposers() {
    let text = diagram(SEPARATE_DUEL, &["--phases", "--logs"]);
    let (_, table) = text.split_once("\n\n").unwrap();
    assert_in_order(table, &["n3", "[rejected X", "[rejected Y", "[accepted X"]);
    assert!(!table.contains("\n n4"), "{table}");
}

#[test]
fn a_drawing_has_no_step_numbers_and_names_the_roles_if_they_differ() {
    let duel = diagram(SEPARATE_DUEL, &AS_SVG);
    assert_in_order(&duel, &[">n1 acceptor<", ">n4 proposer<"]);
    assert!(!duel.contains(">step<") && !duel.contains('–'), "{duel}");

    assert!(diagram(FAILOVER, &AS_SVG).contains(">n1<"));
    assert!(diagram(FAILOVER, &[&AS_SVG[..], &["--steps", "20.."]].concat()).contains(">n1 leader<"));
}

/// The elements of a drawing that have this name.
fn elements<'a>(svg: &'a str, name: &str) -> Vec<&'a str> {
    svg.lines().filter(|line| line.starts_with(&format!("<{name} "))).collect()
}

/// The numbers in an attribute of an element.
fn numbers(element: &str, attribute: &str) -> Vec<f32> {
    let (_, rest) = element.split_once(&format!(" {attribute}=\"")).unwrap();
    rest.split('"').next().unwrap().split([' ', ',']).map(|number| number.parse().unwrap()).collect()
}

/// A run with partitions, crashes and long values, in which every command is possible.
fn random_script(protocol: &str, random: &mut Rng) -> String {
    let mut script = format!("cluster {protocol} nodes={}\n", 3 + random.below(5));
    let mut session = Session::from_script(&script).unwrap().0;
    for _ in 0..14 {
        let node = 1 + random.below(3);
        let request = format!("request n{node} x={}", "7".repeat(1 + random.below(40)));
        let commands =
            ["timeout nN", "timeout nN", "isolate nN", "heal", "kill nN", "restart nN", &request, &request];
        for command in [&random.one_of(&commands).replace('N', &node.to_string()), "step 8"] {
            if session.read(command, &mut |_| {}).is_ok() {
                script += &format!("{command}\n");
            }
        }
    }
    script
}

#[test]
fn in_random_runs_every_row_keeps_its_arrows_and_has_its_label_above_them() {
    let mut random = Rng(11);
    let mut arrows = 0;
    for protocol in ["raft", "paxos", "multi-paxos"].repeat(by_tier(1, 30)) {
        let script = random_script(protocol, &mut random);
        let text = diagram(&script, &["--phases"]);
        assert!(!text.contains(" ─▶ n"), "a row is written out:\n{text}");

        let svg = attempt(random.one_of(&["en", "zh"]), &script, &AS_SVG).out;
        let labels: Vec<&str> = svg.lines().filter(|line| line.contains("aria-hidden")).collect();
        for line in elements(&svg, "polyline").into_iter().filter(|line| !line.contains("dasharray")) {
            let [left, y, right, end_y] = numbers(line, "points")[..] else { continue };
            let is_above = |label: &&str| {
                (left..right).contains(&numbers(label, "x")[0])
                    && (y - 10.0..y).contains(&numbers(label, "y")[0])
            };
            if y == end_y {
                assert!(labels.iter().any(is_above), "{line}\n{script}");
                arrows += 1;
            }
        }
    }
    assert!(arrows > 20, "{arrows}");
}

#[test]
fn a_long_message_of_an_isolated_node_to_itself_stays_between_its_walls() {
    let figure = diagram(include_str!("../fixtures/isolated-proposer.synod"), &["--phases"]);
    assert!(!figure.contains(" ─▶ n"), "a row is written out:\n{figure}");

    let row = figure.lines().find(|row| row.trim_start().starts_with("84 ")).unwrap();
    let between_walls = row.split('┃').nth(1).unwrap();
    assert!(between_walls.contains('↺') && between_walls.contains("Propose x=7"), "{figure}");
}

/// The pixels that a label covers from left to right, at 6 for a character, and its baseline.
fn extent_of(label: &str) -> (Range<f32>, f32) {
    let text = label.split(['>', '<']).nth(2).unwrap();
    let width = 6.0 * text.chars().count() as f32;
    let shares = [("anchor=\"middle", 0.5), ("anchor=\"end", 1.0)];
    let share_before =
        shares.iter().find(|(anchor, _)| label.contains(anchor)).map_or(0.0, |(_, share)| *share);

    let left = numbers(label, "x")[0] - share_before * width;
    (left..left + width, numbers(label, "y")[0])
}

#[test]
fn no_two_labels_overlap() {
    const FONT_SIZE: f32 = 14.0;
    let mut random = Rng(12);
    let mut scripts = vec![include_str!("../fixtures/crowded-labels.synod").to_string()];
    for protocol in ["raft", "paxos", "multi-paxos"].repeat(by_tier(1, 30)) {
        scripts.push(random_script(protocol, &mut random));
    }

    for script in scripts.thin(2) {
        let svg = diagram(&script, &WITH_LOGS);
        let labels: Vec<_> = svg.lines().filter(|line| line.contains("aria-hidden")).map(extent_of).collect();
        assert!(!labels.is_empty(), "{script}");
        for (index, (lower, lower_y)) in labels.iter().enumerate() {
            for (upper, upper_y) in &labels[..index] {
                let is_beside = upper.end <= lower.start || lower.end <= upper.start;
                assert!(is_beside || lower_y - upper_y > FONT_SIZE, "at y = {lower_y}:\n{script}");
            }
        }
    }
}

#[test]
fn the_label_of_a_crash_stays_on_its_side_of_the_wall() {
    let svg = diagram("cluster raft nodes=5\ncut n1 | n2,n3,n4,n5\nkill n1\n", &AS_SVG);
    let wall = elements(&svg, "rect").into_iter().find(|rect| rect.contains("width=\"2.0\"")).unwrap();
    let label = svg.lines().find(|line| line.contains(">crashed<")).unwrap();
    // The word is about 55 pixels wide.
    assert!(numbers(label, "x")[0] + 55.0 < numbers(wall, "x")[0], "{svg}");
}

#[test]
fn a_long_value_is_shortened() {
    let script = format!("cluster paxos nodes=5\npropose n1 {}\nsettle\n", "Whiskers".repeat(12));
    assert_eq!(symbols(&diagram(&script, &["--phases"]), "Propose Whisk"), "↺●…▶▶▶▶…");
    assert!(!diagram(&script, &WITH_LOGS).contains(&"Whiskers".repeat(6)));
}

#[test]
fn a_run_that_is_longer_than_any_screen_keeps_all_its_rows() {
    let text = diagram(
        &format!("cluster raft\n{}", "kill n1\nkill n2\nrestart n1\nrestart n2\n".repeat(20)),
        &["--phases"],
    );
    assert_eq!(text.matches("crashed").count(), 40);
}

#[test]
fn a_bug_and_its_violation_are_named() {
    let text = diagram(include_str!("../../examples/scripts/own-value.synod"), &["--phases"]);
    assert_in_order(&text, &[" bug ", "(violation)"]);
}

#[test]
fn every_protocol_has_a_drawing_with_one_node_or_nine() {
    for entry in PROTOCOLS.thin(3) {
        for nodes in [1, 9] {
            let script =
                format!("cluster {} nodes={nodes}\nrequest n1 n1+=1\nsettle\nkill n1\n", entry.profile.name);
            assert!(diagram(&script, &AS_SVG).contains(">crashed<"), "{script}");
        }
    }
}

#[test]
fn a_value_is_neither_markup_nor_a_symbol() {
    for value in ["<a>&amp;", "●─▶╳", "{{text}}", "茶", "a:(b"] {
        let svg = diagram(&format!("cluster paxos nodes=2\nrequest n1 {value}\nsettle\n"), &WITH_LOGS);
        let (elements, text) = svg_parts(&svg);
        let known = BTreeSet::from(["svg", "title", "rect", "circle", "polygon", "polyline", "text"]);
        assert!(elements.is_subset(&known) && text.contains(&format!("Propose {value}")), "{svg}");
    }
}

#[test]
fn mermaid_is_refused() {
    let output = attempt("en", "", &["--phases", "--format", "mermaid"]);
    assert!(output.code == Some(2) && output.err.contains("--phases"), "{output:?}");
}

#[test]
fn the_picture_in_the_guide_is_what_the_program_draws() {
    let file = concat!(env!("CARGO_MANIFEST_DIR"), "/docs/images/phases.svg");
    let svg = diagram(FAILOVER, &WITH_LOGS);
    if std::env::var_os("UPDATE_GOLDENFILES").is_some() {
        std::fs::write(file, &svg).unwrap();
    }
    assert!(std::fs::read_to_string(file).unwrap() == svg, "{file} is old; renew it: tests/regenerate");
}

#[test]
#[cfg(unix)]
fn the_lab_saves_the_same_drawing_and_replaces_no_file() {
    let state = folder();
    let read = |name: &str| std::fs::read_to_string(state.path().join(name)).unwrap();
    std::fs::write(state.path().join("raft.phases-1.svg"), "mine").unwrap();

    let mut terminal = Terminal::lab(state.path(), &["raft", "--nodes", "3"]);
    terminal.get("3k", "n3 crashes");
    terminal.choose("save as a picture", "Saved as raft.phases-2.svg.");
    terminal.get(":save pic.png\r", "Saved pic.png as a synod script.");
    terminal.get(":timeout n1\r:settle\r:write n1 x=1\r", "x=1");
    terminal.choose("save as a picture", "Saved as raft.phases-3.svg.");
    terminal.get(":save later.synod\r", "later.synod");
    terminal.quit();

    assert_eq!(read("raft.phases-1.svg"), "mine");
    assert_eq!(read("raft.phases-2.svg"), diagram(&read("pic.png"), &AS_SVG));
    assert_eq!(read("raft.phases-3.svg"), diagram(&read("later.synod"), &WITH_LOGS));
}

#[test]
fn figure_8_names_the_term_of_each_election_and_the_majority_but_no_unused_mark() {
    let svg = diagram(FIGURE_8, &WITH_LOGS);
    let elections = [3, 4, 4, 5].map(|term| format!("RequestVote (term {term},"));
    assert_in_order(
        &svg,
        &[&elections[0], &elections[1], "entry 2 is on a majority", &elections[2], &elections[3]],
    );
    assert!(svg.contains("written in term 1") && !svg.contains('✓'), "{svg}");
    assert!(diagram(FAILOVER, &WITH_LOGS).contains("✓ = this node knows"));
}
