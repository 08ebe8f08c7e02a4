//! `synod diagram --phases`: the lab's trail as text and as SVG.

use crate::common::program::assert_in_order;
#[cfg(unix)]
use crate::common::pty::{Terminal, folder};
use crate::diagram::{attempt, diagram, svg_parts};
use std::collections::BTreeSet;
use synod::catalog::PROTOCOLS;

/// A saved run in which the leader crashes during its second write.
const FAILOVER: &str = include_str!("../fixtures/failover.synod");
const DUEL: &str = include_str!("../../examples/scripts/duel.synod");
const PARTITION: &str = "cluster raft nodes=3\ntimeout n1\nsettle\ncut n1,n2 | n3\nrequest n1 x=1\nsettle\n";
const AS_SVG: [&str; 3] = ["--phases", "--format", "svg"];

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
fn a_failover_and_a_duel_each_fit_a_slide_at_full_size() {
    for (script, language) in [(FAILOVER, "en"), (FAILOVER, "zh"), (DUEL, "en"), (DUEL, "zh")] {
        let svg = attempt(language, script, &AS_SVG).out;
        let size: Vec<u32> = svg.split('"').filter_map(|value| value.parse().ok()).take(2).collect();
        assert!(size[0] <= 1280 && size[1] <= 720, "{language}: {size:?}");
    }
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
    for entry in PROTOCOLS {
        for nodes in [1, 9] {
            let script =
                format!("cluster {} nodes={nodes}\nrequest n1 n1+=1\nsettle\nkill n1\n", entry.profile.name);
            assert!(diagram(&script, &AS_SVG).contains(">crashed<"), "{script}");
        }
    }
}

#[test]
fn a_value_is_neither_markup_nor_a_symbol() {
    for value in ["<a>&amp;", "●─▶╳", "{{text}}", "茶"] {
        let svg = diagram(&format!("cluster paxos nodes=2\nrequest n1 {value}\nsettle\n"), &AS_SVG);
        let (elements, text) = svg_parts(&svg);
        let known = BTreeSet::from(["svg", "title", "rect", "circle", "polygon", "polyline", "text"]);
        assert!(elements.is_subset(&known) && text.contains(&format!("Propose {value}")), "{svg}");
    }
}

#[test]
fn mermaid_and_logs_are_refused() {
    for options in [&["--phases", "--logs"][..], &["--phases", "--format", "mermaid"]] {
        let output = attempt("en", "", options);
        assert!(output.code == Some(2) && output.err.contains("--phases"), "{output:?}");
    }
}

#[test]
fn the_picture_in_the_guide_is_what_the_program_draws() {
    let file = concat!(env!("CARGO_MANIFEST_DIR"), "/docs/images/phases.svg");
    let svg = diagram(FAILOVER, &AS_SVG);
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
    terminal.quit();

    assert_eq!(read("raft.phases-1.svg"), "mine");
    assert_eq!(read("raft.phases-2.svg"), diagram(&read("pic.png"), &AS_SVG));
}
