//! The comments of a script as captions in the lab.

use crate::common::tier::Thin;
use crate::screen::app::browser::home;
use crate::screen::driver::press;
use crate::screen::harness::{App, home_lab, lab, screen_prose};
use synod::i18n::Language;
use synod::sim::script::LocatedText;
use synod::tui::action::{LabCommand, UiCommand};
use synod::tui::app::reload::SavedTabState;
use synod::tui::app::{address, update};

const DUEL: &str = include_str!("../../../../examples/scripts/duel.synod");
/// It changes its caption within a phase, has one for mere heartbeats, and goes back.
const BRANCHES: &str = "# Title.\ncluster raft\n# First.\ntimeout n1\ndeliver n1>n2 vote\n# Second.\ndeliver n1>n3 vote\n\
    # Third.\nsettle\n# Quiet.\nrun 120ms\n# Other future.\ngoto 1\nkill n1\n# Conclusion.\nexpect not n1.up\n# Moral.\n";

fn open(script: &str) -> App {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("talk.synod");
    std::fs::write(&file, script).unwrap();

    let mut app = home_lab("raft", "");
    update::perform(&mut app, UiCommand::LabCommand(LabCommand::RunText(format!("open {}", file.display()))));
    app
}

fn captions(script: &str) -> Vec<&str> {
    script.lines().filter_map(|line| line.strip_prefix("# ")).collect()
}

fn shown_captions<'a>(app: &mut App, script: &'a str) -> Vec<&'a str> {
    let shown = screen_prose(app, (80, 24));
    captions(script).into_iter().filter(|caption| shown.contains(caption)).collect()
}

/// Rewinds, and presses a key until the script ends. Returns the captions that appeared.
fn lecture<'a>(app: &mut App, script: &'a str, key: &str) -> Vec<&'a str> {
    let steps = lab(app).run.session().history().len();
    press(app, "f enter");
    let mut seen = shown_captions(app, script);
    for _ in 0..steps {
        press(app, key);
        let shown = shown_captions(app, script);
        assert!(!shown.is_empty(), "{}", screen_prose(app, (80, 24)));
        seen.extend(shown);
        if screen_prose(app, (80, 24)).contains("The script ends here") {
            break;
        }
    }
    assert_eq!(lab(app).run.session().history().len(), steps, "the keys only replay");
    seen.dedup();
    seen
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn every_step_has_its_caption_and_none_is_passed_over() {
    for (script, key) in [(DUEL, "→"), (DUEL, "space"), (BRANCHES, "→")].thin(3) {
        assert_eq!(lecture(&mut open(script), script, key), captions(script));
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn the_lab_confirms_given_logs_and_captions_the_run_that_leads_to_them() {
    let mut app = home_lab("raft", "`:given n1 2,3; n2 2` enter");
    assert!(screen_prose(&mut app, (80, 24)).contains("These logs can occur."));

    let view = LocatedText { text: "given".into(), column: 1 };
    let script = lab(&app).run.session().show(Some(&view), Language::En.catalog()).unwrap();
    let mut seen = lecture(&mut open(&script), &script, "→");

    // The comment on the term without a leader shares its steps with the next one, so the two appear together.
    let mut earlier = std::collections::BTreeSet::new();
    seen.retain(|caption| earlier.insert(*caption));
    assert_eq!(seen, captions(&script));
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn an_experiment_has_no_caption_and_rewinding_returns_to_the_script() {
    let mut app = open(DUEL);
    press(&mut app, "f enter → → k");
    assert!(shown_captions(&mut app, DUEL).is_empty());
    assert_eq!(lecture(&mut app, DUEL, "→"), captions(DUEL));
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_reload_keeps_the_captions() {
    let mut app = open(BRANCHES);
    let folder = tempfile::tempdir().unwrap();
    let mut tab = App(home(&folder));
    address::open(&mut tab, &format!("lab={BRANCHES}"));
    let mut reloaded = home_lab("raft", "");
    SavedTabState::of(&tab, true).restore(&mut reloaded);
    assert_eq!(lecture(&mut reloaded, BRANCHES, "→"), lecture(&mut app, BRANCHES, "→"));
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_link_has_the_captions_of_its_branch() {
    let link = address::current_address(&open(BRANCHES));
    let mut reloaded = home_lab("raft", "");
    address::open(&mut reloaded, &link);
    assert_eq!(address::current_address(&reloaded), link);
    assert_eq!(
        lecture(&mut reloaded, BRANCHES, "→"),
        ["Title.", "First.", "Other future.", "Conclusion.", "Moral."]
    );

    address::open(&mut reloaded, "lab=cluster raft\n# caption=[0,1,99,\"Beyond the run.\"]");
    assert!(!address::current_address(&reloaded).contains("Beyond"));
}

#[test]
fn the_palette_leads_to_the_start_of_an_opened_script_that_has_no_comments() {
    let mut app = open("cluster raft\ntimeout n1\nsettle");
    press(&mut app, "c enter f enter");
    assert!(lab(&app).run.facts().step == 0 && app.screens.overlay().is_none());
}

#[test]
fn a_pause_for_a_question_hides_the_verdicts_also_after_a_reload() {
    let script = "cluster raft nodes=3\ntimeout n1\nsettle\nisolate n1\nwrite n1 seat=Alice\ntimeout n2\nsettle\n\
                  write n2 seat=Bob\nsettle\n# Can it still commit?\n";
    let mut unpaused = open(&format!("{script}expect n1.up"));
    assert!(screen_prose(&mut unpaused, (120, 36)).contains("can never commit"));

    let mut app = open(&format!("{script}show logs"));
    let folder = tempfile::tempdir().unwrap();
    let mut reloaded = App(home(&folder));
    SavedTabState::of(&app, true).restore(&mut reloaded);
    let mut after_demo = open(&format!("{script}show logs"));
    press(&mut after_demo, "b g p u");
    for app in [&mut app, &mut reloaded, &mut after_demo] {
        let seen = screen_prose(app, (120, 36));
        assert!(
            seen.contains("Can it still commit?") && !seen.contains("never") && !seen.contains('✗'),
            "{seen}"
        );
        press(app, "space");
        assert!(screen_prose(app, (120, 36)).contains("can never commit"));
    }
}
