//! A script whose expectation is false does not exit with 0.

use crate::common::program::{self, ProcessOutput};
use crate::common::tier::Thin;
use synod::session::Session;

fn play(script: &str) -> ProcessOutput {
    let folder = tempfile::tempdir().unwrap();
    program::run(folder.path(), folder.path(), "en", &["play", "-"], script)
}

#[test]
fn a_condition_in_quotes_is_refused() {
    for command in [
        "expect \"step == 2\"",
        "expect “step == 2”",
        "expect step == 0 and 'n1.up'",
        "run until 'leaders'",
        "expect step == 2 or 'step == 3'",
        "expect n1.up and not (n2.up and not 'step == 2')",
        "expect 'step == 2' if n1.up else false",
    ] {
        let done = play(&format!("cluster raft\n{command}\n"));
        assert_eq!(done.code, Some(2), "{command}");
        assert!(done.err.contains("Remove the quotes"), "{}", done.err);
    }
}

#[test]
fn a_string_may_be_a_value_within_a_condition() {
    for condition in [
        "'follower' == n1.role",
        "(n1.role or 'leader') == 'follower'",
        "n1.role == ('follower' if n1.up else 'leader')",
    ] {
        let done = play(&format!("cluster raft\nexpect {condition}\n"));
        assert_eq!(done.code, Some(0), "{}", done.err);
    }
}

#[test]
fn a_stored_run_with_a_condition_in_quotes_opens_whole() {
    let (session, stop) = Session::from_script("cluster raft\nexpect 'step == 2'\ncrash n1\n").unwrap();
    assert!(stop.is_none());
    assert_eq!(session.history().len(), 1);
}

#[test]
fn every_kind_of_line_break_ends_a_piped_comment() {
    for line_break in ["\n", "\r\n", "\r"] {
        let done = play(&["cluster raft", "", "# a comment", "expect step == 2", ""].join(line_break));
        assert_eq!(done.code, Some(1), "{line_break:?}");
        assert!(done.err.starts_with("-:4:"), "{}", done.err);
    }
}

#[test]
fn syntax_inside_a_value_stays_there_and_gets_a_note() {
    for (value, advice) in [
        ("plum ballot=7", Some("`ballot n1 7`")),
        ("plum --round 12", Some("`ballot n1 12`")),
        ("x=1; expect false", Some("To run `expect false`")),
        ("x=1 && settle", Some("To run `settle`")),
        ("\"plum\"", Some("The quotes")),
        ("n=7", None),
        ("tea; milk", None),
        ("a round table", None),
    ]
    .thin(3)
    {
        let done =
            play(&format!("cluster paxos\npropose n1 {value}\nsettle\nexpect chosen == ['{value}']\n"));
        assert_eq!(done.code, Some(0), "{}", done.err);
        assert!(
            advice.map_or(done.err.is_empty(), |advice| done.err.contains(advice)),
            "{value}: {}",
            done.err
        );
    }
}
