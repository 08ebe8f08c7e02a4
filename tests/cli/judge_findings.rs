//! Tests what `synod judge` permits, how it ranks what it finds, and how it treats names and fields that it lacks.

use crate::judge;
use crate::judge_blame::{THREE, Trace, append, follower, merged, message, request_vote, vote};
use serde_json::{Value, json};

fn entries(terms: &[u64]) -> Value {
    terms.iter().map(|term| json!({"term": term, "command": "x"})).collect()
}

fn success(from: &str, to: &str, term: u64, index: u64) -> Value {
    message("append_entries_response", from, to, term, &json!({"success": true, "match_index": index}))
}

fn indexes(next: [u64; 2], matched: [u64; 2]) -> Value {
    json!({"next_index": {"b": next[0], "c": next[1]}, "match_index": {"b": matched[0], "c": matched[1]}})
}

/// a leads term 1 and has two entries. b has stored one and then both, and a has received only the later reply.
fn replicated() -> Trace {
    let mut trace = Trace::new(THREE);
    let leads = merged(json!({"role": "leader"}), &indexes([1, 1], [0, 0]));
    trace.campaign("a", 1, &["b"]).deliver(&vote("b", "a", 1), &leads, &[]);
    for log in [entries(&[1]), entries(&[1, 1])] {
        let length = log.as_array().unwrap().len() as u64;
        trace.line("a", json!({"kind": "client_request"}), &json!({"log": log}));
        trace.deliver(&append("a", "b", 1, &log), &json!({"log": log}), &[success("b", "a", 1, length)]);
    }
    let commits = merged(json!({"commit_index": 2}), &indexes([3, 1], [2, 0]));
    trace.deliver(&success("b", "a", 1, 2), &commits, &[]).clone()
}

/// The exit status and the JSON verdict of a trace that has no missing line.
fn verdict(trace: &Trace, more: &[&str]) -> (Option<i32>, Value) {
    let text = trace.numbered(|index| index).text().join("\n");
    let done = judge::judge(&[("run", text)], &[&["--json", judge::AS_PART], more].concat());
    (done.code, serde_json::from_str(&done.out).unwrap_or_else(|_| panic!("{}", done.err)))
}

#[track_caller]
fn assert_allowed(trace: &Trace) {
    let (code, json) = verdict(trace, &[]);
    assert!(code == Some(0) && json["severity"].is_null() && json["missing"] == json!([]), "{json:#}");
}

#[test]
fn a_late_success_may_lower_next_index_but_not_match_index() {
    assert_allowed(replicated().deliver(&success("b", "a", 1, 1), &indexes([2, 1], [2, 0]), &[]));
    let (code, json) =
        verdict(replicated().deliver(&success("b", "a", 1, 1), &indexes([2, 1], [1, 0]), &[]), &[]);
    assert_eq!((code, &json["verdict"], &json["severity"]), (Some(1), &json!("wrong"), &json!("departs")));
}

#[test]
fn a_follower_may_vote_for_its_leader_and_trust_entries_of_the_leaders_term() {
    assert_allowed(replicated().deliver(&append("a", "c", 1, &json!([])), &follower(1, Some("a")), &[]));
    let heartbeat = merged(append("a", "b", 1, &json!([])), &json!({"leader_commit": 2}));
    assert_allowed(replicated().deliver(&heartbeat, &json!({"commit_index": 2}), &[success("b", "a", 1, 2)]));
}

#[test]
fn an_older_entry_is_committed_only_once_every_node_stores_it() {
    let mut trace = Trace::new(THREE);
    let log = json!({"log": entries(&[1])});
    trace.campaign("a", 1, &["b"]).lead(&vote("b", "a", 1)).line(
        "a",
        json!({"kind": "client_request"}),
        &log,
    );
    trace.line("a", json!({"kind": "restart"}), &json!({"role": "follower"})).campaign("a", 2, &[]);
    let request = merged(request_vote("a", "b", 2), &json!({"last_log_index": 1, "last_log_term": 1}));
    trace.deliver(&request, &follower(2, Some("a")), &[vote("b", "a", 2)]).lead(&vote("b", "a", 2));
    trace.deliver(&append("a", "b", 2, &entries(&[1])), &log, &[success("b", "a", 2, 1)]);
    trace.deliver(
        &append("a", "c", 2, &entries(&[1])),
        &merged(follower(2, None), &log),
        &[success("c", "a", 2, 1)],
    );
    let commits = json!({"commit_index": 1});
    let (_, json) = verdict(trace.clone().deliver(&success("b", "a", 2, 1), &commits, &[]), &[]);
    assert_eq!((&json["wrong"]["rule"], &json["severity"]), (&json!("commit-own-term"), &json!("unsafe")));
    trace.deliver(&success("b", "a", 2, 1), &json!({}), &[]);
    assert_allowed(trace.deliver(&success("c", "a", 2, 1), &commits, &[]));
}

#[test]
fn a_rejection_deletes_nothing_before_the_conflicting_entry() {
    let mut trace = Trace::new(THREE);
    trace.lines[0]["initial"] = json!({"b": merged(follower(2, None), &json!({"log": entries(&[1, 2])}))});
    let request = merged(append("a", "b", 3, &json!([])), &json!({"prev_log_index": 2, "prev_log_term": 3}));
    let keeping = |terms| {
        let state = merged(follower(3, None), &json!({"log": entries(terms)}));
        verdict(trace.clone().deliver(&request, &state, &[]), &["--strict"])
    };
    assert_eq!(keeping(&[1]).0, Some(0));
    assert_eq!(keeping(&[]).1["wrong"]["rule"], "entry-differs");
}

/// a has replaced its first entry with a snapshot, which it sends to c.
fn with_snapshot() -> (Trace, Value) {
    let mut trace = replicated();
    let compacted = json!({"snapshot": {"index": 1, "term": 1}, "log": entries(&[1])});
    trace.line("a", json!({"kind": "compact"}), &compacted);
    (
        trace,
        message("install_snapshot", "a", "c", 1, &json!({"last_included_index": 1, "last_included_term": 1})),
    )
}

#[test]
fn the_reply_to_a_stale_snapshot_accepts_nothing() {
    let (mut trace, install) = with_snapshot();
    let reply = message("InstallSnapshotReply", "c", "a", 2, &json!({}));
    assert_allowed(trace.campaign("c", 1, &[]).campaign("c", 2, &[]).deliver(&install, &json!({}), &[reply]));
}

#[test]
fn a_restarted_node_has_applied_its_snapshot_before_it_commits() {
    let restarted = json!({"role": "follower", "commit_index": 0, "last_applied": 1});
    assert_allowed(with_snapshot().0.line("a", json!({"kind": "restart"}), &restarted));
}

#[test]
fn a_deleted_committed_entry_is_reported_once_and_is_no_lack_of_progress() {
    let mut trace = replicated();
    let heartbeat = merged(append("a", "b", 1, &json!([])), &json!({"leader_commit": 2}));
    trace.deliver(&heartbeat, &json!({"commit_index": 2}), &[]).deliver(&heartbeat, &json!({"log": []}), &[]);
    (0..4).for_each(|_| _ = trace.deliver(&heartbeat, &json!({}), &[]));
    let (_, json) = verdict(&trace, &[]);
    assert_eq!((&json["wrong"]["count"], json["all_wrong"].as_array().unwrap().len()), (&json!(1), 1));
    assert_eq!((&json["severity"], &json["found"]), (&json!("violates"), &json!([])));
}

#[test]
fn a_missing_field_is_named_and_never_invented() {
    let (mut trace, _) = with_snapshot();
    let install = message("InstallSnapshotArgs", "a", "c", 1, &json!({"LastLogIndex": 1, "LastLogTerm": 1}));
    let installed = json!({"snapshot": {"index": 1, "term": 1}, "commit_index": 1});
    trace.deliver(&install, &merged(follower(1, None), &installed), &[]);
    let (code, json) = verdict(&trace, &[]);
    assert!(
        code == Some(2) && json["notes"][0].as_str().unwrap().contains("`last_included_index`"),
        "{json:#}"
    );
    let renames = "install_snapshot.LastLogIndex=last_included_index,InstallSnapshotArgs.LastLogTerm=last_included_term";
    assert_eq!(verdict(&trace, &["--rename", renames]).0, Some(0));

    // b commits, which would be wrong if leaderCommit were 0.
    let mut heartbeat = append("a", "b", 1, &json!([]));
    heartbeat.as_object_mut().unwrap().remove("leader_commit");
    let mut trace = replicated();
    trace.deliver(&heartbeat, &json!({"commit_index": 2}), &[]);
    assert_eq!(verdict(&trace, &[]).0, Some(1), "other requests have the field, so this one omits a zero");
    for message in trace.lines.iter_mut().filter_map(|line| line.get_mut("message")?.as_object_mut()) {
        message.remove("leader_commit");
    }
    let (code, json) = verdict(&trace, &[]);
    assert!(code == Some(2) && json["notes"][0].as_str().unwrap().contains("`leader_commit`"), "{json:#}");
}

#[test]
fn a_reply_with_an_old_term_is_blamed_on_the_voter_alone() {
    let mut trace = Trace::new(THREE);
    let reply = vote("b", "a", 0);
    trace.campaign("a", 1, &[]).deliver(
        &request_vote("a", "b", 1),
        &follower(1, Some("a")),
        std::slice::from_ref(&reply),
    );
    trace.deliver(&reply, &json!({}), &[]);
    let leads = trace.clone().line("a", json!({}), &json!({"role": "leader"})).clone();
    for trace in [&leads, trace.campaign("a", 2, &[])] {
        let (_, json) = verdict(trace, &[]);
        let blamed: Vec<_> =
            json["all_wrong"].as_array().unwrap().iter().map(|it| json!([it["node"], it["line"]])).collect();
        assert_eq!((blamed, &json["found"]), (vec![json!(["b", 3])], &json!([])));
    }
}

/// matchIndex falls, which is harmless. Later b forgets its vote, and then gives it to a second candidate.
fn harmless_then_harmful() -> [Trace; 3] {
    let mut trace = replicated();
    let harmless = trace.deliver(&success("b", "a", 1, 1), &indexes([2, 1], [1, 0]), &[]).clone();
    let forgets = trace.line("b", json!({"kind": "restart"}), &json!({"voted_for": null})).clone();
    trace.campaign("c", 1, &[]).line("b", json!({}), &json!({"voted_for": "c"}));
    [harmless, forgets, trace]
}

#[test]
fn the_worst_finding_comes_first() {
    let [_, forgets, votes_twice] = harmless_then_harmful();
    for (trace, severity, expected_text) in
        [(forgets, "unsafe", "shows no violation"), (votes_twice, "violates", "violates a guarantee")]
    {
        let (_, json) = verdict(&trace, &[]);
        let ranked: Vec<_> = json["all_wrong"]
            .as_array()
            .unwrap()
            .iter()
            .map(|it| json!([it["line"], it["severity"]]))
            .collect();
        assert_eq!(ranked, [json!([11, severity]), json!([10, "departs"])]);
        assert_eq!((&json["wrong"]["rule"], &json["severity"]), (&json!("restart"), &json!(severity)));
        let report = judge::judge(&[("run", trace.numbered(|index| index).text().join("\n"))], &[]).out;
        crate::common::program::assert_in_order(
            &report,
            &["run:11: ", expected_text, "run:10: ", "only departs from the paper"],
        );
    }
}

#[test]
fn the_table_of_a_class_names_the_worst_finding() {
    let folder = tempfile::tempdir().unwrap();
    for (student, trace) in ["ada", "bob", "eve"].into_iter().zip(harmless_then_harmful()) {
        let own = folder.path().join("class").join(student);
        std::fs::create_dir_all(&own).unwrap();
        std::fs::write(own.join("3C.jsonl"), trace.numbered(|index| index).text().join("\n")).unwrap();
    }
    let done = crate::common::program::run(
        &folder.path().join("state"),
        folder.path(),
        "en",
        &["judge", "class"],
        "",
    );
    let rows = "ada  departs: match-known\nbob  unsafe: restart\neve  violates: one_vote_per_term (restart)\n\nviolates: ";
    assert!(done.code == Some(1) && done.out.contains(rows), "{}", done.out);
}

#[test]
fn common_names_are_read_and_any_other_can_be_mapped() {
    let text = harmless_then_harmful()[2].numbered(|index| index).text().join("\n");
    let report = |words: &[(&str, &str)], more: &[&str]| {
        let renamed =
            words.iter().fold(text.clone(), |text, (old, new)| text.replace(&format!("\"{old}\""), new));
        judge::judge(&[("run", renamed)], &[&["--json"], more].concat())
    };
    let expected = report(&[], &[]).out;
    let common = [
        ("leader_commit", r#""LeaderCommitIndex""#),
        ("append_entries", r#""AppendEntryArgs""#),
        ("append_entries_response", r#""AppendEntryResp""#),
        ("request_vote", r#""VoteRequest""#),
        ("prev_log_index", r#""PreLogIdx""#),
        ("entries", r#""LogEntries""#),
        ("voted_for", r#""voteFor""#),
    ];
    assert_eq!(report(&common, &[]).out, expected);
    let odd = [
        ("prev_log_term", r#""Pt""#),
        ("append_entries", r#""Sync""#),
        ("leader", "2"),
        ("timeout", r#""tick""#),
    ];
    let unread = report(&odd[..1], &[]);
    assert!(unread.code == Some(2) && unread.err.contains("--rename Pt="), "{}", unread.err);
    let pairs = ["Pt=prev_log_term", "Sync=append_entries", "role.2=leader", "tick=timeout"];
    assert_eq!(report(&odd, &["--rename", &pairs.join(",")]).out, expected);
    let header = format!(r#""rename":{},"nodes""#, json!(pairs));
    assert_eq!(report(&[&odd[..], &[("nodes", header.as_str())]].concat(), &[]).out, expected);
    let invalid = report(&[], &["--rename", "Pt"]);
    assert!(invalid.code == Some(2) && invalid.err.contains("OLD=NEW"), "{}", invalid.err);
}
