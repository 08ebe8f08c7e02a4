//! A given state in the lab: typing it, reading and watching the run to it, and resuming it.

use crate::common::folders::paths_in;
use crate::common::random::Rng;
use crate::common::tier::by_tier;
use crate::screen::driver::press;
use crate::screen::harness::{App, NARROW, assert_shows, home_lab, lab, new_state, node, screen};
use synod::i18n::Language;
use synod::session::Session;
use synod::sim::script::LocatedText;
use synod::storage::journal;
use synod::storage::settings::Settings;
use synod::tui::action::{LabCommand, UiCommand};
use synod::tui::app::{LoopRequest, State, update};

const FIGURE_7: [&str; 7] = [
    "S1: 1 1 1 4 4 5 5 6 6 6",
    "S2: 1 1 1 4 4 5 5 6 6",
    "S3: 1 1 1 4",
    "S4: 1 1 1 4 4 5 5 6 6 6 6",
    "S5: 1 1 1 4 4 5 5 6 6 6 7 7",
    "S6: 1 1 1 4 4 4 4",
    "S7: 1 1 1 2 2 2 3 3 3 3 3",
];

fn run(app: &mut App, line: &str) {
    update::perform(app, UiCommand::LabCommand(LabCommand::RunText(line.into())));
}

fn answer(app: &App) -> String {
    let view = LocatedText { text: "given".into(), column: 1 };
    lab(app).run.session().show(Some(&view), app.language.catalog()).unwrap()
}

/// A text without the spaces and signs that wrapping and scrolling add.
fn letters(text: &str) -> String {
    text.chars().filter(|ch| ch.is_alphanumeric()).collect()
}

fn logs(app: &App) -> Vec<Vec<u64>> {
    let logs = lab(app).run.facts().nodes.iter().map(|node| node.log().unwrap().entries());
    logs.map(|entries| entries.iter().map(|(_, entry)| entry.term).collect()).collect()
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn figure_7_is_typed_read_and_watched_on_a_small_screen() {
    for language in [Language::En, Language::Zh] {
        let mut app = home_lab("raft", "`:cluster nodes=7` enter");
        app.language = language;
        for row in FIGURE_7 {
            press(&mut app, &format!("`:given {row}` enter"));
        }
        let (script, given_logs) = (answer(&app), logs(&app));
        let comments: Vec<String> =
            script.lines().filter(|line| line.starts_with('#')).map(letters).collect();
        assert!(comments.len() > 14, "{script}");

        press(&mut app, "`:show given` enter");
        let mut pages = String::new();
        for _ in 0..3 {
            pages += &letters(&screen(&mut app, NARROW));
            press(&mut app, "pgdn");
        }
        assert_eq!(comments.iter().find(|comment| !pages.contains(*comment)), None);

        press(&mut app, "`:open given` enter");
        assert_eq!(lab(&app).run.facts().step, 0);
        let mut frames = letters(&screen(&mut app, NARROW));
        while lab(&app).run.session().history().has_future() {
            press(&mut app, "→");
            frames += &letters(&screen(&mut app, NARROW));
        }
        assert_eq!(comments.iter().find(|comment| !frames.contains(*comment)), None);
        assert_eq!(logs(&app), given_logs);
    }
}

#[test]
fn the_script_in_the_pane_is_copied_and_its_run_is_left_for_the_given_state() {
    let mut app = home_lab("raft", "`:given n1 1,2; n2 1` enter");
    let copy = |app: &mut App| match app.perform("copy") {
        LoopRequest::SendClipboardPayload(sequence) => sequence,
        other => panic!("{other:?}"),
    };
    let saved_run = copy(&mut app);
    press(&mut app, "`:show given` enter");
    assert_shows(&mut app, "Term 1: n1 is elected by n2 and n3.");
    assert!(copy(&mut app).len() > answer(&app).len().max(saved_run.len()));

    press(&mut app, "`:open given` enter");
    assert_shows(&mut app, "`:switch run-1` returns");
    press(&mut app, "`:open given` enter");
    assert_shows(&mut app, "This run began with empty disks.");
    press(&mut app, "`:switch run-1` enter");
    assert_eq!(logs(&app), [vec![1, 2], vec![1], vec![], vec![], vec![]]);
}

#[test]
fn a_row_of_the_form_may_begin_with_its_own_name_only() {
    let mut app = home_lab("raft", "`:given` enter");
    app.paste("S1: 1 1 2\nn2 1 1\nS3：");
    press(&mut app, "enter");
    assert_eq!(logs(&app), [vec![1, 1, 2], vec![1, 1], vec![], vec![], vec![]]);

    let mut app = home_lab("raft", "`:given` enter");
    app.paste("S1: 1 1 2\nS3: 1");
    press(&mut app, "enter");
    assert_shows(&mut app, "The row of n2 begins with the name of n3.");
    assert_shows(&mut app, "S1: 1 1 2");
}

#[test]
fn a_path_opens_as_a_file_manager_quotes_it() {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("my run (2).synod").display().to_string();
    std::fs::write(&file, "cluster raft\ntimeout n1\n").unwrap();

    let escaped = file.replace('\\', "/").replace(' ', "\\ ").replace('(', "\\(").replace(')', "\\)");
    for typed in [format!("\"{file}\""), format!("'{file}' "), escaped] {
        let mut app = home_lab("raft", "");
        run(&mut app, &format!("open {typed}"));
        assert_eq!(lab(&app).run.facts().step, 1, "{typed}");
    }
}

/// Runs lines in a lab that continues this script, and checks that its journal leads to the same runs.
fn assert_resumes(script: &str, lines: &[&str]) -> Session {
    let folder = tempfile::tempdir().unwrap();
    let settings = || Settings::read(Some(folder.path().into()));
    let mut app = App(State { size: NARROW, ..new_state(Language::En, settings()) });
    synod::tui::app::lab_host::open_session(&mut app, Session::from_script(script).unwrap().0, None);
    for line in lines {
        match *line {
            "u" => press(&mut app, "u"),
            line => run(&mut app, line),
        }
    }
    run(&mut app, "loss 10%");

    let state =
        |session: &Session| (session.run_name(), session.history().len(), session.cluster().fingerprint());
    let expected = state(lab(&app).run.session());
    drop(app);
    let journal::ReopenedRun { session: resumed, warning, .. } = journal::reopen_last(&settings()).unwrap();
    assert_eq!((state(&resumed), warning), (expected, None), "{lines:?}");
    resumed
}

#[test]
fn a_resumed_run_has_the_state_that_was_filled_in_afresh() {
    let stored = "cluster raft nodes=3 format=5";
    for lines in [
        &["given n1 1", "given n2 1,1,2", "given n3 1,1,4"][..],
        &["given n1 1:x=3; n2 1"],
        &["given n1 1:x=3; n2 1", "plant n1 log=1:1a"],
        &["given S1: 1 1, S2: 1"],
        &["given n1 1,3", "given n2 1,3,3", "given n3 1,2"],
        &["given n1 1 term=1 vote=n2; n2 1; n3 1"],
        &["given n1 1,1 vote=n1", "given n2 - vote=n1", "given n3 1,1 vote=n1"],
        &["given n1 1,2; n2 1 leader; n3 1,2"],
    ] {
        assert_eq!(assert_resumes(stored, lines).given_contradiction(), None, "{lines:?}");
    }
    assert_resumes("cluster paxos format=5", &["given A1: (4, fig), A2: ⊥, A3: (6, lime)"]);
}

#[test]
fn a_resumed_run_has_the_promises_and_links_that_were_typed() {
    let lines = ["given A1: (5, ⊥)", "given n2 [4, tea], n3 (5, none)", "cut n2,n3>n1", "heal n1-n2,n3", "u"];
    let saved = assert_resumes("cluster paxos format=5", &lines).script();
    assert!(saved.contains("n1 promised=5\n") && saved.contains("n3 promised=5\n"), "{saved}");
    assert!(saved.contains("cut n2>n1\ncut n3>n1\n"), "{saved}");

    // What the earlier part of a journal has set keeps its meaning.
    let saved = assert_resumes("cluster paxos format=5\ngiven A1: (5, ⊥)", &["given A2: (5, ⊥)"]).script();
    assert!(saved.contains("n1 accepted=5:⊥\n") && saved.contains("n2 promised=5\n"), "{saved}");
}

#[test]
fn a_value_in_quotes_or_brackets_is_resumed_and_saved() {
    for (protocol, line, condition) in [
        ("raft", r#"given n1 1:"add 4; #5",1:put(k,4); n2 1"#, "n2.log[0].command == 'add 4; #5'"),
        ("raft", r#"given n1 1:"tea""#, "n1.log[0].command == 'tea'"),
        ("paxos", r#"given n1 (4, "nil")"#, "n1.accepted_value == 'nil'"),
        ("multi-paxos", "given n1 1.1:put(k, 4),-,2.2:b", "n1.accepted['1'].value == 'put(k, 4)'"),
    ] {
        let saved = assert_resumes(&format!("cluster {protocol} format=5"), &[line]).script();
        let (_, error) = Session::from_script(&format!("{saved}expect {condition}\n")).unwrap();
        assert!(error.is_none(), "{saved}: {error:?}");
    }
}

/// Release 0.16 wrote each journal, and saved the run beside it in the same session. Never regenerate them.
#[test]
fn the_journals_of_0_16_resume_in_the_state_that_it_reached() {
    let mut journals = paths_in("tests/fixtures/v0.16.0/given");
    journals.retain(|path| path.extension().unwrap() == "journal");
    assert!(!journals.is_empty());
    for path in journals {
        let folder = tempfile::tempdir().unwrap();
        std::fs::copy(&path, folder.path().join("lab-1.synod")).unwrap();
        let journal::ReopenedRun { session: resumed, warning, .. } =
            journal::reopen_last(&Settings::read(Some(folder.path().into()))).unwrap();

        let saved = std::fs::read_to_string(path.with_extension("synod")).unwrap();
        assert_eq!((resumed.script(), warning), (saved.clone(), None), "{path:?}");
        assert_eq!(Session::from_script(&saved).unwrap().0.script(), saved);
    }
}

#[test]
fn a_resumed_run_keeps_the_cuts_that_isolate_has_kept() {
    let lines =
        ["isolate n1", "isolate n2", "heal", "cut n1>n2", "isolate n3", "isolate n3", "isolate n1,n2,n3"];
    let resumed = assert_resumes("cluster raft nodes=3", &lines);
    assert!(resumed.facts().is_cut(node(1), node(2)) && !resumed.facts().is_cut(node(2), node(1)));
}

#[test]
fn runs_keep_their_names_in_a_journal_that_begins_beside_a_blank_run() {
    let blank_second_run = ["timeout n1", "reset", "switch run-1"];
    let opened = ["given n1 1; n2 1", "open given", "switch run-2", "switch run-4"];
    assert_resumes("cluster raft nodes=3", &[&blank_second_run[..], &opened].concat());
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn any_sequence_of_given_states_is_resumed_as_it_ran() {
    const LINES: [&str; 19] = [
        "given n1 1",
        "given n2 1,1,2",
        "given n3 1,1,4",
        "given n1 1:x=3, n3 1",
        "given n2 1:1a,1:y",
        "given n1 1,1 leader",
        "given n3 1,3 term=5 vote=n2",
        "given n2 -",
        "given n2 1 commit=1 down",
        "plant n3 log=1:1a,2:2b term=2 role=leader",
        "plant n1 log=1:1a",
        "plant n2 term=9",
        "reset",
        "timeout n1",
        "add n4",
        "switch run-1",
        "switch run-3",
        "open given",
        "u",
    ];
    let mut random = Rng(3);
    for _ in 0..by_tier(150, 2_000) {
        let lines: Vec<&str> = (0..2 + random.below(7)).map(|_| random.one_of(&LINES)).collect();
        assert_resumes("cluster raft nodes=3", &lines);
    }
}
