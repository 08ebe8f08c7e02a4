//! Saved runs replay as they ran. Each fixture was saved by the release of its format, and the JSON file beside it
//! has what that release computed: the number of messages sent, the steps that answered a read, and the last state of
//! each node. Never regenerate them.

use crate::commands::Place;
use crate::common::folders::paths_in;
use crate::common::tier::Thin;
use serde_json::{Map, Value, json};
use synod::i18n::Language;
use synod::session::Session;
use synod::teaching::lesson::playthrough::Playthrough;
use synod::teaching::lesson::{Lesson, template};

/// A fixture's name, its format, its script and its result.
fn fixtures() -> Vec<(String, String, String, Value)> {
    let paths = paths_in("tests/fixtures/saved_runs").into_iter();
    let scripts = paths.filter(|path| path.extension().unwrap() == "synod");
    let read = |path: std::path::PathBuf| {
        let name = path.file_stem().unwrap().to_str().unwrap().to_string();
        let format = name.split('-').nth(1).unwrap().to_string();
        let result = serde_json::from_slice(&std::fs::read(path.with_extension("json")).unwrap()).unwrap();
        (name, format, std::fs::read_to_string(path).unwrap(), result)
    };
    let fixtures: Vec<_> = scripts.map(read).collect();
    assert!(!fixtures.is_empty());
    fixtures
}

/// The result of a script that must replay completely, and what synod printed to standard error.
fn replay(script: &str) -> (Value, String) {
    let place = Place::new();
    let output = place.play(script, &["--quiet", "--trace", "trace.jsonl"]);
    assert_eq!(output.code, Some(0), "{output:?}");
    let (mut sent, mut reads, mut states) = (0, Vec::new(), Map::new());
    for line in place.read("trace.jsonl").lines().skip(1) {
        let step: Value = serde_json::from_str(line).unwrap();
        sent += step["sent"].as_array().unwrap().len();
        if step["rules"].as_array().unwrap().contains(&json!("read-after-round")) {
            reads.push(step["step"].clone());
        }
        states.extend(step["states"].as_object().unwrap().clone());
    }
    (json!({"sent": sent, "reads_answered_in": reads, "states": states}), output.err)
}

fn with_format(script: &str, format: &str) -> String {
    script.replacen('\n', &format!(" format={format}\n"), 1)
}

#[test]
fn a_run_with_a_version_replays_as_it_ran() {
    for (name, format, script, result) in fixtures() {
        assert_eq!(replay(&with_format(&script, &format)), (result, String::new()), "{name}");
    }
}

#[test]
fn a_run_without_a_version_replays_as_it_ran_or_offers_that_version() {
    for (name, format, script, result) in fixtures() {
        for script in [script.clone(), format!("\u{feff}# Notes\r\n{}", script.replace('\n', "\r\n"))].thin(2)
        {
            let (replayed, notice) = replay(&script);
            let is_offered = format == "1" && notice.contains("`format=1`");
            assert!(replayed == result || is_offered, "{name}: {notice}");
        }
    }
}

#[test]
fn a_run_that_replays_in_two_ways_says_so() {
    let script = "cluster raft nodes=3 seed=1\nfire n1 election\nsettle\nread n1 x index\nsettle\n";
    let (replayed, notice) = replay(script);
    assert!(notice.contains("`format=1`"), "{notice}");
    assert_eq!(replayed, replay(&with_format(script, "2")).0);
    assert_ne!(replayed, replay(&with_format(script, "1")).0);
    // No notice is printed for a run that replays identically in every release.
    assert_eq!(replay(&script.replace("index", "local")).1, "");
}

#[test]
fn a_piped_run_that_replays_in_two_ways_says_so() {
    let script = "cluster raft nodes=3 seed=1\nfire n1 election\nsettle\nread n1 x index\nsettle\n";
    for command in ["play", "diagram"] {
        let piped = Place::new().fed(&[command, "-"], script);
        assert!(piped.code == Some(0) && piped.err.contains("`format=1`"), "{piped:?}");
        assert_eq!(Place::new().fed(&[command, "-"], &script.replace("index", "local")).err, "");
    }
}

#[test]
fn the_notice_names_every_format_with_each_result() {
    let (_, notice) =
        replay("cluster raft nodes=3 seed=1\nfire n1 election\nsettle\nread n1 x index\nsettle\n");
    assert!(notice.contains("as in formats 2, 3, 4 and 5. For the result of format 1,"), "{notice}");
}

/// A run that replays only in format 2, and the lesson that release 0.3 saved from it.
const OLD_RUN: &str = include_str!("../fixtures/saved_runs/format-2-lesson.txt");
const OLD_LESSON: &str = include_str!("../fixtures/saved_runs/format-2-lesson.toml");

#[test]
fn an_old_run_with_a_show_command_replays_and_on_standard_input_names_its_format() {
    let (replayed, notice) = replay(&format!("{OLD_RUN}show logs\n"));
    assert_eq!(replayed, replay(&with_format(OLD_RUN, "2")).0);
    assert!(notice.contains("as in format 2."), "{notice}");
    let piped = Place::new().fed(&["play", "--quiet", "-"], OLD_RUN);
    assert!(piped.code == Some(2) && piped.err.contains("`format=2`"), "{piped:?}");
    let mistyped = Place::new().fed(&["play", "-"], "cluster raft nodes=3 seed=1\nread n7 x\n");
    assert!(mistyped.code == Some(2) && !mistyped.err.contains("format"), "{mistyped:?}");
}

#[test]
fn a_lesson_without_a_format_opens_in_the_one_that_fits() {
    let place = Place::new();
    let check = |text: &str| {
        place.write("a-lesson.toml", text);
        place.synod(&["check", "a-lesson.toml"])
    };
    check(OLD_LESSON).good();
    let in_format = |format: u64| OLD_LESSON.replace("seed = 1\n", &format!("seed = 1\nformat = {format}\n"));
    check(&in_format(2)).good();
    assert_ne!(check(&in_format(4)).code, Some(0));
    let newer = check(&in_format(6));
    assert!(format!("{}{}", newer.out, newer.err).contains("newer version"), "{newer:?}");
}

/// A lesson that release 0.4 saved. n1 becomes leader in format 3, and nobody does in format 4.
const LESSON_WITH_CORRECTED_BUG: &str = include_str!("../fixtures/saved_runs/format-3-lesson.toml");

fn elects_a_leader(lesson: &str) -> bool {
    let lesson = Lesson::parse(lesson.as_bytes()).unwrap();
    Playthrough::play(&lesson).unwrap().0.run.facts().newest_leader().is_some()
}

#[test]
fn a_lesson_whose_format_cannot_be_told_plays_in_format_3_and_says_so() {
    assert!(elects_a_leader(LESSON_WITH_CORRECTED_BUG));

    let place = Place::new();
    place.write("lead.toml", LESSON_WITH_CORRECTED_BUG);
    let learned = place.synod(&["learn", "lead.toml", "--plain"]);
    let checked = place.synod(&["check", "lead.toml"]);
    for output in [learned, checked] {
        assert!(
            output.err.contains("It is played in format 3. To choose, add `format = 3` or `format = 5`"),
            "{output:?}"
        );
    }

    let named = LESSON_WITH_CORRECTED_BUG.replace("seed = 1\n", "seed = 1\nformat = 5\n");
    assert!(!elects_a_leader(&named));
    place.write("lead.toml", named);
    assert!(!place.synod(&["check", "lead.toml"]).err.contains("names no format"));
}

#[test]
fn a_lesson_takes_the_format_with_the_fewest_faults_even_if_it_has_some() {
    let place = Place::new();
    for (role, has_leader) in [("leader", true), ("candidate", false)] {
        // The unused claim is a fault in every format.
        let beat = format!(
            "[[task.beat]]\ndo = [\"crash n3\"]\nsay.en = \"[[role|See.]]\"\n\
             claims.role = \"n1.role == '{role}'\"\nclaims.unused = \"n1.up\"\n"
        );
        let lesson = format!("{LESSON_WITH_CORRECTED_BUG}\n{beat}");
        assert_eq!(elects_a_leader(&lesson), has_leader);

        place.write("lead.toml", lesson);
        let checked = place.synod(&["check", "lead.toml"]);
        assert!(checked.code == Some(1) && !checked.err.contains("names no format"), "{checked:?}");
    }
}

#[test]
fn a_lesson_that_plays_alike_in_all_formats_has_no_notice() {
    let place = Place::new();
    let one_election =
        LESSON_WITH_CORRECTED_BUG.replace("\"fire n1 election\", \"deliver n2", "\"deliver n2");
    place.write("lead.toml", one_election);
    assert!(!place.synod(&["learn", "lead.toml", "--plain"]).err.contains("format"));
}

#[test]
fn a_new_lesson_records_its_format() {
    let place = Place::new();
    place.synod(&["new-lesson", "mine"]).good();
    assert!(place.read("mine.toml").contains("\nformat = 5\n"));
}

#[test]
fn an_edited_run_that_replays_in_two_ways_says_so() {
    let script = "cluster raft nodes=3 seed=1 break=lead-at-once\nfire n1 election\ndeliver n1>n2 vote\n\
        fire n1 election\ndeliver n2>n1 vote-reply\nshow logs\n";
    let (replayed, notice) = replay(script);
    assert_eq!(replayed, replay(&with_format(script, "4")).0);
    assert!(
        notice.contains("as in formats 4 and 5. For the result of formats 2 and 3, add `format=3`"),
        "{notice}"
    );
}

#[test]
fn a_saved_lesson_records_its_format() {
    let place = Place::new();
    for format in ["2", "4"] {
        let (run, _) =
            Session::from_script(&format!("cluster raft format={format}\nfire n1 election")).unwrap();
        place.write("saved.toml", template::of_run(&run, "saved", Language::En.catalog()));
        assert!(place.read("saved.toml").contains(&format!("\nformat = {format}\n")));
        place.synod(&["check", "saved.toml"]).good();
    }
}

#[test]
fn a_corrected_bug_keeps_its_old_behavior_in_older_formats() {
    // n2 leads term 2 and receives a heartbeat of term 1.
    let run = "cluster raft nodes=3 seed=1 break=replace-all\nfire n1 election\ndeliver n1>n2 vote\n\
        deliver n2>n1 vote-reply\nfire n2 election\ndeliver n2>n1 vote\ndeliver n1>n2 vote-reply\nrequest n2 X\n\
        deliver n1>n2 append\n";
    let entries = |script: &str| replay(script).0["states"]["n2"]["log"].as_array().unwrap().len();
    assert_eq!(["1", "2", "3", "4"].map(|format| entries(&with_format(run, format))), [0, 0, 0, 1]);
    assert_eq!(entries(run), 0);
    assert!(replay(run).1.contains("`format=5`"));
}

#[test]
fn a_run_is_saved_with_the_version_that_it_ran_with() {
    let place = Place::new();
    let first_line =
        |script: &str| place.play(script, &["--quiet"]).good().lines().next().unwrap().to_string();
    assert_eq!(first_line("cluster raft\nshow run\n"), "cluster raft nodes=3 seed=1 format=5");
    assert_eq!(first_line("cluster raft format=1\nshow run\n"), "cluster raft nodes=3 seed=1 format=1");
    let new_cluster = "cluster raft format=1\ncluster nodes=5\nshow run\n";
    assert_eq!(first_line(new_cluster), "cluster raft nodes=5 seed=1 format=5");
}

#[test]
fn a_run_of_a_newer_version_is_refused() {
    let output = Place::new().play("cluster raft nodes=3 seed=1 format=6\nstep\n", &[]);
    assert_eq!((output.code, output.out.as_str()), (Some(2), ""));
    assert!(output.err.starts_with("s:1:36: ") && output.err.contains("newer version"), "{output:?}");
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_compact_trace_grows_linearly_and_is_judged_like_the_full_one() {
    let place = Place::new();
    let size = |requests: usize, more: &[&str]| {
        let writes = "request leader x+=1\nsettle\n".repeat(requests);
        // The first leader's last entry is overwritten, and the second leader takes a snapshot.
        let script = format!(
            "cluster raft\nfire n1 election\nsettle\n{writes}cut n1 | n2,n3\nrequest n1 y=1\nfire n2 election\nsettle\n\
             request n2 y=2\nsettle\nheal\nrun 120ms\ncompact n2\nrequest n2 y=3\nsettle\ncrash n2\nrestart n2\n"
        );
        place.play(script, &[&["--quiet", "--trace", "trace.jsonl"], more].concat()).good();
        (place.read("trace.jsonl").len(), place.synod(&["judge", "trace.jsonl"]).good())
    };
    let (short, long, full) = (size(20, &["--compact"]), size(60, &["--compact"]), size(60, &[]));
    assert!(long.0 < 3 * short.0 && long.0 < full.0 / 2, "{} {} {}", short.0, long.0, full.0);
    assert_eq!(long.1, full.1);
}

#[test]
fn a_written_script_runs_in_format_4_only_if_it_says_so() {
    let script = include_str!("../fixtures/catch-up.synod");
    let place = Place::new();
    for output in [place.play(script, &["-q"]), place.fed(&["play", "-q"], script)] {
        assert!(output.code == Some(1) && output.err.contains("n3.store.x == 4"), "{output:?}");
    }
    place.play(script.replace("nodes=3", "nodes=3 format=4"), &["-q"]).good();
}

#[test]
fn a_format_that_is_older_than_an_option_or_a_bug_is_tried_last() {
    let missed_write = "run until leaders|length == 1\nwrite leader x=1\nrun 60ms\nkill leader\n\
        run until leaders|length == 1\nwrite leader x=2\nrun 60ms\nrestart all\nrun 120ms\n";
    let late_vote = "fire n1 election\ndeliver n1>n2 vote\nfire n1 election\ndeliver n2>n1 vote-reply\n";

    for script in [
        format!("cluster multi-paxos nodes=3 seed=5 option=elections=on\n{missed_write}"),
        format!("cluster raft nodes=3 seed=1 break=lead-at-once\ninject refusal-resets-timer\n{late_vote}"),
    ]
    .thin(3)
    {
        let [in_format_3, in_format_5] = ["3", "5"].map(|format| replay(&with_format(&script, format)));
        assert_ne!(in_format_3, in_format_5);
        assert_eq!(replay(&script), in_format_5);
    }
}

#[test]
fn a_script_with_a_new_bug_still_plays_if_it_needs_an_old_format() {
    let script = "cluster raft nodes=3 seed=1 break=lead-at-once\nbreak refusal-resets-timer\nfire n1 election\n\
        deliver n1>n2 vote\nfire n1 election\ndeliver n2>n1 vote-reply\nexpect n1.role == 'leader'\n";
    assert_eq!(replay(script).0, replay(&with_format(script, "3")).0);
}

#[test]
fn a_value_that_spells_an_option_does_not_change_the_format() {
    let script = "cluster raft nodes=3 seed=1 break=lead-at-once\nfire n1 election\ndeliver n1>n2 vote\n\
        fire n1 election\ndeliver n2>n1 vote-reply\nrequest n1 elections=on\n";
    assert_eq!(replay(script).0, replay(&with_format(script, "3")).0);
}

#[test]
fn a_lesson_with_a_new_bug_plays_in_a_format_that_has_it() {
    let lesson =
        LESSON_WITH_CORRECTED_BUG.replace("\"lead-at-once\"", "\"lead-at-once\", \"refusal-resets-timer\"");
    assert!(!elects_a_leader(&lesson));
}
