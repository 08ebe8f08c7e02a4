//! `synod diagram`: the sequence diagram and the logs, in each format.

use crate::common::program::{ProcessOutput, assert_in_order, run};
use std::collections::BTreeSet;
use synod::catalog::PROTOCOLS;

/// n3 adopts the value that n1 proposed before it crashed.
const ADOPTS: &str = "cluster paxos nodes=3
request n1 X
deliver n1>n1 prepare
deliver n1>n2 prepare
drop n1>n3 prepare
deliver n1>n1 promise
deliver n2>n1 promise
deliver n1>n2 propose
drop n1>n1 propose
hold n1>n3 propose
crash n1
request n3 Y
deliver n3>n3 prepare
deliver n3>n2 prepare
deliver n3>n3 promise
deliver n2>n3 promise
release n1>n3 propose
deliver n1>n3 propose
deliver n3>n2 propose
deliver n3>n3 propose
";
const REPAIR: &str = "cluster raft nodes=3
given n1 1,3,3 term=3; n2 1,2 term=2; n3 1,3,3 term=3
fire n1 election
settle
";
const FORMATS: [&str; 3] = ["text", "svg", "mermaid"];

pub fn attempt(language: &str, script: &str, options: &[&str]) -> ProcessOutput {
    let folder = tempfile::tempdir().unwrap();
    run(folder.path(), folder.path(), language, &[&["diagram", "-"], options].concat(), script)
}

pub fn diagram(script: &str, options: &[&str]) -> String {
    let output = attempt("en", script, options);
    assert_eq!((output.code, output.err.as_str()), (Some(0), ""));
    output.out
}

/// The step numbers that the rows of a text diagram cover, in order.
fn steps(text: &str) -> Vec<u64> {
    let numbers = text.lines().filter_map(|line| line.split_whitespace().next());
    let ends = numbers.map(|number| number.split_once('–').unwrap_or((number, number)));
    ends.filter_map(|(first, last)| Some(first.parse().ok()?..=last.parse().ok()?)).flatten().collect()
}

#[test]
fn a_paxos_run_reads_like_a_textbook() {
    let expected = "
 step  n1        n2        n3   message                    result
    1  ◆         │         │    client request X           n1 starts ballot 1.n1
    2  ↺         │         │    Prepare(1.n1)              n1 promises ballot 1.n1
    3  ●────────▶│         │    Prepare(1.n1)              n2 promises ballot 1.n1
    4  ●───────────────╳   │    Prepare(1.n1)              dropped on its way to n3
    5  ↺         │         │    Promise(1.n1)              n1 has 1 promise and needs 1 more
    6  │◀────────●         │    Promise(1.n1)              n1 proposes X
    7  ●────────▶│         │    Propose(1.n1, X)           n2 accepts X (1 of 3)
    8  ╳         │         │    Propose(1.n1, X)           dropped on its way to n1
    9  ●╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌   │    Propose(1.n1, X)           delayed on its way to n3
   10  ⊗         │         │                               n1 crashes
   11  ┆         │         ◆    client request Y           n3 starts ballot 1.n3
   12  ┆         │         ↺    Prepare(1.n3)              n3 promises ballot 1.n3
   13  ┆         │◀────────●    Prepare(1.n3)              n2 promises ballot 1.n3 and reports X from 1.n1
   14  ┆         │         ↺    Promise(1.n3)              n3 has 1 promise and needs 1 more
   15  ┆         ●────────▶│    Promise(1.n3, accepted X)  n3 must propose X instead of Y
16–17  ┆╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌▶│    Propose(1.n1, X)           arrives late from n1; n3 rejects X, having promised 1.n3
   18  ┆         │◀────────●    Propose(1.n3, X)           n2 accepts X (1 of 3)
   19  ┆         │         ↺    Propose(1.n3, X)           n3 accepts X (2 of 3): X is chosen, though no node knows yet
";
    let text = diagram(ADOPTS, &[]);
    assert!(text.starts_with(&expected[1..]), "{text}");
    assert_in_order(&text, &["in flight to n1, which is down", "↺ to itself   ╳ dropped   ╌ delayed"]);
    assert!(diagram(ADOPTS, &["--ascii"]).is_ascii());
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn every_step_of_every_protocol_is_in_exactly_one_row() {
    for entry in PROTOCOLS {
        let (name, value) = (entry.profile.name, (entry.profile.default_command)(1));
        let script = format!(
            "cluster {name} nodes=4 seed=7\nrun 400ms\nrequest n1 {value}\nduplicate m1\nrun 300ms\ncrash n2\n\
             cut n1,n2 | n3,n4\nrun 700ms\nheal\nrestart n2\nrun 500ms\n"
        );
        // In a protocol with timers, the first message has arrived long ago.
        let has_traffic = entry.profile.timers.iter().any(|timer| timer.is_heartbeat);
        let script = if has_traffic { script.replace("duplicate m1\n", "") } else { script };
        let folder = tempfile::tempdir().unwrap();
        let played = run(folder.path(), folder.path(), "en", &["play", "-"], &script).out;
        for language in ["en", "zh"] {
            let text = attempt(language, &script, &[]).out;
            assert!(steps(&text).len() > 5 && steps(&text) == steps(&played), "{name}:\n{text}");
            // A missing catalog entry shows its key, and a missing argument its name.
            let leaks = ["sequence.", "result.", "message.", "rule.", "{{"];
            assert!(!leaks.iter().any(|leak| text.contains(leak)), "{name}:\n{text}");
        }
    }
}

#[test]
fn idle_heartbeats_are_folded_but_a_log_repair_is_not() {
    let text = diagram(&format!("{REPAIR}run 500ms\n"), &[]);
    let repair = [
        "n2 rejects n1's AppendEntries, because it lacks entry 3",
        "lowers nextIndex for n2",
        "entry 2 is from term 2, not 3",
    ];
    assert_in_order(
        &text,
        &[&repair[..], &["n2 replaces its log from index 2 on with n1's", "nothing changes"]].concat(),
    );
    assert_eq!(text.matches("nothing changes").count(), 1, "{text}");
    // A follower that comes back behind rejects a heartbeat, which changes no state.
    let script = "cluster raft nodes=3\ngiven n1 1,1 term=1; n2 term=1; n3 1,1 term=1\ncrash n2\n\
                  fire n1 election\nrun 200ms\nrestart n2\nrun 100ms\n";
    assert_in_order(
        &diagram(script, &[]),
        &["messages to n2 are dropped", "n2 restarts", "because it lacks entry 2"],
    );
}

#[test]
fn a_stale_read_is_drawn_and_named_as_a_violation() {
    let script = |node| {
        format!(
            "cluster raft nodes=3\ntimeout n1\nsettle\nisolate n1\ntimeout n2\nsettle\nwrite n2 seat=Bob\nsettle\n\
             read {node} seat leader"
        )
    };
    for (options, formats, mark) in
        [(&[][..], &FORMATS[..], "stale read"), (&["--phases"], &["text", "svg"], "violation")]
    {
        for format in formats {
            let draw = |node| diagram(&script(node), &[options, &["--format", format]].concat());
            assert!(draw("n1").contains(mark) && !draw("n2").contains(mark), "{}", draw("n1"));
        }
    }
}

#[test]
fn a_violation_and_its_bug_are_named() {
    let script = ADOPTS
        .replace("nodes=3", "nodes=3 break=own-value")
        .replace("drop n1>n1 propose", "deliver n1>n1 propose");
    assert_in_order(
        &diagram(&script, &[]),
        &["X is chosen", "own value, Y, in ballot 1.n3 (injected bug)", "VIOLATED"],
    );
}

#[test]
fn steps_selects_a_part_and_the_messages_in_flight_after_it() {
    for (range, first, last) in
        [("10..15", 10, 15), ("..3", 1, 3), ("18..", 18, 19), ("7", 7, 7), ("17-99", 17, 19)]
    {
        assert_eq!(steps(&diagram(ADOPTS, &["--steps", range])), Vec::from_iter(first..=last), "{range}");
    }
    assert_eq!(diagram(ADOPTS, &["--steps", "1"]).matches("in flight to").count(), 3);
    for (range, error) in [("9..3", "such as `10..19`"), ("a", "such as `10..19`"), ("20..", "has 19 steps")]
    {
        let output = attempt("en", ADOPTS, &["--steps", range]);
        assert!(
            output.code == Some(2) && output.out.is_empty() && output.err.contains(error),
            "{}",
            output.err
        );
    }
}

#[test]
fn logs_shows_each_nodes_entries_after_the_last_selected_step() {
    let row = |text: &str| text.lines().find(|line| line.starts_with(" n2")).unwrap().to_string();
    let (before, after) =
        (row(&diagram(REPAIR, &["--logs", "--steps", "0"])), row(&diagram(REPAIR, &["--logs"])));
    assert!(before.contains("[t2 ") && before.matches('[').count() == 2, "{before}");
    assert!(!after.contains("[t2 ") && after.matches("[t3 ").count() == 2, "{after}");
    assert_in_order(
        &row(&diagram(ADOPTS, &["--logs"])),
        &["1.n3", "X in 1.n3", "[accepted X", "[accepted X"],
    );
    let writes: String = (1..=80).map(|value| format!("request n1 x={value}\n")).collect();
    let long = diagram(&format!("cluster raft nodes=1\nfire n1 election\n{writes}"), &["--logs"]);
    assert!(long.contains("x=80") && long.contains("columns are not shown"), "{long}");
}

#[test]
fn an_svg_arrow_slants_from_the_row_that_sent_it() {
    let svg = diagram(ADOPTS, &["--format", "svg"]);
    let attribute = |line: &str, name: &str| {
        line.split(&format!(" {name}=\"")).nth(1).unwrap().split('"').next().unwrap().to_string()
    };
    let place = |text: &str, axis| {
        attribute(svg.lines().find(|line| line.contains(&format!(">{text}<"))).unwrap(), axis)
    };
    // A row's number is written a little below its middle.
    let middle = |step| place(step, "y").parse::<f32>().unwrap() - 4.9;
    for (from, sent, to, arrives) in
        [("n1", "1", "n2", "3"), ("n1", "6", "n3", "16–17"), ("n2", "13", "n3", "15")]
    {
        let tail = format!("<polyline points=\"{},{:.1} ", place(from, "x"), middle(sent));
        let head = format!(" {},{:.1}\"", place(to, "x"), middle(arrives));
        assert!(svg.lines().any(|line| line.starts_with(&tail) && line.contains(&head)), "{tail} {head}");
    }
}

#[test]
fn the_extension_chooses_the_format_and_the_script_is_never_overwritten() {
    let folder = tempfile::tempdir().unwrap();
    std::fs::write(folder.path().join("run.synod"), ADOPTS).unwrap();
    let write =
        |file| run(folder.path(), folder.path(), "en", &["diagram", "run.synod", "-o", file], "").code;
    for (file, format) in ["a.txt", "a.svg", "a.mmd"].into_iter().zip(FORMATS) {
        assert_eq!(write(file), Some(0));
        let written = std::fs::read_to_string(folder.path().join(file)).unwrap();
        let mark = written.find("%% synod ");
        let without_mark = &written[..mark.unwrap_or(written.len())];
        assert_eq!(without_mark, diagram(ADOPTS, &["--format", format]));
    }
    assert_eq!(write("run.synod"), Some(2));
    assert_eq!(std::fs::read_to_string(folder.path().join("run.synod")).unwrap(), ADOPTS);
}

/// The names of an SVG's elements, and its text without the markup.
pub fn svg_parts(svg: &str) -> (BTreeSet<&str>, String) {
    let (svg, _checksum) = svg.rsplit_once("<!-- synod ").unwrap();
    let tags = svg.split('<').skip(1).map(|rest| rest.split_once('>').unwrap());
    let names = tags.clone().map(|(tag, _)| tag.trim_start_matches('/').split(' ').next().unwrap()).collect();
    let text: String = tags.map(|(_, text)| text).collect();
    (names, text.replace("&lt;", "<").replace("&gt;", ">").replace("&quot;", "\"").replace("&amp;", "&"))
}

/// A Mermaid text with its entities decoded, and the same text without them.
fn mermaid_parts(text: &str) -> (String, String) {
    let mut pieces = text.split('#');
    let first = pieces.next().unwrap();
    let (mut decoded, mut bare) = (String::from(first), String::from(first));
    for piece in pieces {
        let entity =
            piece.split_once(';').and_then(|(code, rest)| Some((char::from_u32(code.parse().ok()?)?, rest)));
        let (letter, rest) = entity.unwrap_or(('#', piece));
        decoded.extend([letter].into_iter().chain(rest.chars()));
        bare.push_str(rest);
    }
    (decoded, bare)
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn values_stay_text_in_every_format() {
    let values = [
        "<script>a</script>",
        "a&amp;]]>",
        "a;n1->>n2:b",
        "%%{init:{}}%%",
        "$$x$$*b*`c`",
        "a\"]-->b",
        "x. y",
        "{{text}}",
    ];
    for value in values {
        let script = format!("cluster paxos nodes=2\nrequest n1 {value}\nsettle\n");
        for logs in [&[][..], &["--logs"]] {
            let [text, svg, mermaid] =
                FORMATS.map(|format| diagram(&script, &[&["--format", format], logs].concat()));
            let count = text.matches(value).count();
            assert!(count >= 4, "{text}");
            let (elements, shown) = svg_parts(&svg);
            let known = BTreeSet::from(["svg", "title", "rect", "circle", "polygon", "polyline", "text"]);
            assert!(elements.is_subset(&known) && shown.matches(value).count() >= count, "{svg}");
            let (decoded, bare) = mermaid_parts(&mermaid);
            assert_eq!(decoded.matches(value).count(), count, "{mermaid}");
            assert!(
                !bare.replace("<br>", "").contains(['<', '&', ';', '%', '$', '*', '`', '{']),
                "{mermaid}"
            );
            assert!(
                bare.lines().all(|line| line.matches('"').count() == 2 * line.matches("[\"").count()),
                "{mermaid}"
            );
        }
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_diagram_that_is_too_long_for_mermaid_has_a_warning() {
    let script = format!("cluster multi-paxos nodes=9\n{}", "request n1 x=1\nsettle\n".repeat(30));
    let long = attempt("en", &script, &["--format", "mermaid"]);
    let warning = format!("This diagram has {} characters", long.out.encode_utf16().count());
    assert!(long.code == Some(0) && long.err.replace(',', "").contains(&warning), "{}", long.err);

    assert_eq!(attempt("en", &script, &["--format", "mermaid", "--steps", "..50"]).err, "");
}
