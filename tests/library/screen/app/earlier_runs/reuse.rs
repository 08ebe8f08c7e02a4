//! Which file a new journal takes: no run is deleted while a copy could go instead.

use super::{list, play, start, write_journals};
use crate::common::random::Numbers;
use crate::common::tier::by_tier;
use crate::screen::app::home::open;
use crate::screen::driver::press_without_frames;
use crate::screen::harness::{App, WIDE, lab, screen};
use std::fs;
use std::path::Path;
use synod::tui::app::screen_reader::screen_reader_lines;
use synod::tui::home::navigation::show_home;

/// The most rows with which no run is deleted.
const MAX_SAFE_ROWS: usize = 19;

/// Keys that continue a run, go back in it, or replace it.
const KEYS: [&str; 12] = [
    "space",
    "→",
    "→ ←",
    "2 k u",
    "space u space",
    "← t",
    "N enter space",
    "N enter u",
    "N [another protocol] enter `:crash n3` enter",
    "`:given n1 1,1; n2 1` enter",
    "`:add n6` enter",
    "`:switch run-1` enter",
];

/// Waits until a file that is written now counts as newer than all others, however coarse the file system's clock is.
fn wait_for_next_tick(folder: &Path) {
    let probe = folder.join("clock");
    let now = || {
        fs::write(&probe, "tick").unwrap();
        probe.metadata().unwrap().modified().unwrap()
    };
    let before = now();
    while now() == before {}
}

fn restart(app: App, folder: &Path) -> App {
    drop(app);
    wait_for_next_tick(folder);
    start(folder)
}

/// The script of each listed run as it opens, the newest first.
fn listed_scripts(app: &mut App) -> Vec<String> {
    (0..list(app).len()).map(|index| look_at_row(app, index)).collect()
}

fn look_at_row(app: &mut App, index: usize) -> String {
    open_row(app, index);
    assert!(lab(app).notice.is_none(), "row {index}: {:?}", lab(app).notice);
    let script = lab(app).session.script();
    let header = screen(app, WIDE).lines().next().unwrap().to_string();
    let step = format!("step {}, ", lab(app).facts.step);
    leave(app);

    // The row says what the header does.
    let row = screen_reader_lines(app);
    assert!(row[1].contains(&step) && header.contains(&row[2]), "{row:?}\n{header}");
    script
}

fn open_row(app: &mut App, index: usize) {
    wait_for_next_tick(app.settings.folder().unwrap());
    show_home(app);
    open(app, &["more", "earlier-runs"]);
    app.home.selected = index;
    press_without_frames(app, "enter");
}

fn leave(app: &mut App) {
    while app.screens.lab().is_some() {
        press_without_frames(app, "esc");
    }
}

/// Takes a step that no other run has, so that this one is recorded and is no copy of another.
fn mark(app: &mut App, number: usize) {
    press_without_frames(app, &format!("`:slow n1 {}ms` enter", 20 + number));
}

/// Makes, resumes, undoes and replaces runs in a random order, beside a model of the runs that must be listed.
fn check_random_use(seed: u64, sittings: usize) {
    let folder = tempfile::tempdir().unwrap();
    let folder = folder.path();
    let mut random = Numbers(seed);
    let mut app = start(folder);
    // The scripts of the runs that were left and not continued.
    let mut kept: Vec<String> = Vec::new();

    for sitting in 0..sittings {
        let rows = list(&mut app).len();
        if rows > MAX_SAFE_ROWS {
            break;
        }

        // The run that a new journal continues, if any. The one that is still open goes on in its own journal.
        let mut resumed = None;
        if rows < 3 || random.below(8) == 0 {
            wait_for_next_tick(folder);
            show_home(&mut app);
            open(&mut app, &[random.one_of(&["raft", "paxos"])]);
        } else {
            // Most users go on with a recent run, which leaves the others to grow old.
            let range = random.one_of(&[1, 2, rows]);
            let had_open_lab = app.previous_lab.is_some();
            open_row(&mut app, random.below(range));
            let continued = lab(&app).session.script();
            kept.retain(|script| *script != continued);
            let was_open = had_open_lab && app.previous_lab.is_none();
            resumed = Some(continued).filter(|_| !was_open);
        }

        // Replacing a run leaves a row, so it is rare enough for copies to fill the folder before rows do.
        let choices = if random.below(3) == 0 { &KEYS[..] } else { &KEYS[..6] };
        mark(&mut app, 2 * sitting);
        let (keys, starts) = (random.one_of(choices), lab(&app).session.starts());
        press_without_frames(&mut app, keys);
        let has_begun_run = lab(&app).session.starts() > starts && !keys.contains("switch");
        kept.extend(resumed.filter(|_| has_begun_run));

        mark(&mut app, 2 * sitting + 1);
        press_without_frames(&mut app, random.one_of(&["", "←", "u"]));
        kept.push(lab(&app).session.script());
        leave(&mut app);

        if random.below(3) == 0 {
            app = restart(app, folder);
        }
    }

    let listed = listed_scripts(&mut app);
    for script in &kept {
        assert!(listed.contains(script), "seed {seed}: this run is lost or has changed:\n{script}");
    }
    assert!(folder.join("lab-20.synod").exists(), "seed {seed} did not fill the folder");
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_listed_run_stays_until_it_is_continued_and_opens_as_it_was_left() {
    for seed in 0..by_tier(2, 40) {
        check_random_use(seed, 60);
    }
}

/// Resumes the last run after each of many restarts, and returns the rows of the list.
fn resume_often(keys: &str, count: usize) -> Vec<String> {
    let folder = tempfile::tempdir().unwrap();
    let folder = folder.path();
    let mut app = start(folder);
    let paxos = play(&mut app, "paxos", "→");
    wait_for_next_tick(folder);
    play(&mut app, "raft", "→");

    for _ in 0..count {
        app = restart(app, folder);
        synod::tui::lab::update::resume(&mut app);
        press_without_frames(&mut app, keys);
    }

    app = restart(app, folder);
    let rows = list(&mut app);
    assert_eq!(look_at_row(&mut app, rows.len() - 1), paxos, "{keys}");
    rows
}

#[test]
fn resuming_a_run_again_and_again_deletes_no_other() {
    assert_eq!(resume_often("t ←", 21).len(), 2);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn replacing_a_resumed_run_again_and_again_deletes_no_unrelated_run() {
    assert_eq!(resume_often("N enter space", 30).len(), 20);
    assert_eq!(resume_often("t u t", 30).len(), 2);
}

/// Fills the folder with these journals, the newest first, and with different older ones.
fn fill(folder: &Path, newest: &[&str]) {
    let others = (newest.len()..20).map(|seed| format!("cluster paxos seed={seed} format=5\ncrash n1\n"));
    let texts: Vec<String> = newest.iter().map(|text| String::from(*text)).chain(others).collect();
    let names: Vec<String> = (1..=20).map(|number| format!("lab-{number}.synod")).collect();

    let journals: Vec<_> = names.iter().zip(&texts).map(|(name, text)| (&**name, &**text)).collect();
    write_journals(folder, &journals);
}

/// The numbers of the files that were written in the last hour.
fn rewritten(folder: &Path) -> Vec<usize> {
    let is_new = |number: &usize| {
        let written = folder.join(format!("lab-{number}.synod")).metadata().unwrap().modified().unwrap();
        written.elapsed().unwrap_or_default().as_secs() < 3000
    };
    (1..=20).filter(is_new).collect()
}

#[test]
fn hidden_copies_are_reused_first_then_listed_ones_and_then_the_oldest_run() {
    let folder = tempfile::tempdir().unwrap();
    let folder = folder.path();
    let replaced = "cluster raft format=5\ncrash n1\n";
    let continued = format!("{replaced}reset\ncrash n2\n");
    fill(folder, &[&format!("{continued}crash n3\n"), &continued, replaced]);
    assert_eq!(list(&mut start(folder)).len(), 19);

    for (keys, files) in [("1 k", vec![2]), ("2 k", vec![2, 3]), ("3 k", vec![2, 3, 20])] {
        play(&mut start(folder), "raft", keys);
        assert_eq!(rewritten(folder), files);
    }
}

#[test]
fn the_resumed_file_is_kept_until_it_is_a_copy_of_the_open_journal() {
    let folder = tempfile::tempdir().unwrap();
    let folder = folder.path();
    fill(folder, &[]);

    let mut app = start(folder);
    open_row(&mut app, 19);
    press_without_frames(&mut app, "2 k esc");
    assert_eq!(rewritten(folder), [19]);

    play(&mut app, "raft", "k");
    drop(app);
    assert_eq!(rewritten(folder), [19, 20]);
}

#[test]
fn a_journal_that_is_edited_old_or_damaged_is_continued_by_the_script_of_its_run() {
    for journal in [
        "cluster raft format=5\n# look here\ncrash n1\n",
        "cluster raft\ncrash n1\n",
        "cluster raft format=5\ncrash n1\ncrash n1\n",
    ] {
        let folder = tempfile::tempdir().unwrap();
        write_journals(folder.path(), &[("lab-1.synod", journal)]);
        let mut app = start(folder.path());
        synod::tui::lab::update::resume(&mut app);
        press_without_frames(&mut app, "2 k");

        let script = lab(&app).session.script();
        drop(app);
        assert_eq!(fs::read_to_string(folder.path().join("lab-2.synod")).unwrap(), script);
        assert_eq!(fs::read_to_string(folder.path().join("lab-1.synod")).unwrap(), journal);
    }
}
