//! No journal is deleted or overwritten, and the list has the most recent runs.

use super::{list, play, start, write_journals};
use crate::common::random::Rng;
use crate::common::tier::by_tier;
use crate::screen::app::home::open;
use crate::screen::driver::press_without_frames;
use crate::screen::harness::{App, NARROW, WIDE, lab, screen};
use crate::screen::words::next_key::assert_says;
use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use synod::session::Session;
use synod::storage::journal::stored::{Standing, least_needed_first};
use synod::tui::app::lab_host::resume;
use synod::tui::app::screen_reader::screen_reader_lines;
use synod::tui::home::navigation::show_home;

/// Keys that continue a run, go back in it, or replace it.
const KEYS: [&str; 13] = [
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
    "`:given n1 1` enter `:given n2 1,1` enter",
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
    let script = lab(app).run.session().script();
    let header = screen(app, WIDE).lines().next().unwrap().to_string();
    let step = format!("step {}", lab(app).run.facts().step);
    leave(app);

    // The row says what the header does.
    let row = screen_reader_lines(app);
    assert!(row[1].split(", ").any(|part| part == step) && header.contains(&row[2]), "{row:?}\n{header}");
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

/// The length of each journal. Windows does not let an open one be read.
fn lengths(folder: &Path) -> BTreeMap<PathBuf, u64> {
    let paths = fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path());
    let journals = paths.filter(|path| path.extension().is_some_and(|extension| extension == "synod"));
    journals.map(|path| (path.clone(), path.metadata().unwrap().len())).collect()
}

/// Whether a script is an earlier state of a session's current run: it opens at that run, and the session has its marks.
fn is_continued_by(script: &str, session: &Session) -> bool {
    let current = session.script();
    let mut marks = script.lines().filter(|line| line.starts_with("slow n1"));
    marks.all(|mark| current.lines().any(|line| line == mark))
        && Session::from_script(script).unwrap().0.run_name() == session.run_name()
}

/// Makes or resumes a run, changes it and leaves it. Returns its script, and updates the scripts that must be listed.
fn use_lab(app: &mut App, sitting: usize, random: &mut Rng, to_list: &mut Vec<String>) -> String {
    // The listed run that a new journal continues, if any. The one that is still open goes on in its own journal.
    let mut resumed = None;
    let rows = list(app).len();
    if rows < 3 || random.below(8) == 0 {
        wait_for_next_tick(app.settings.folder().unwrap());
        show_home(app);
        open(app, &[random.one_of(&["raft", "paxos"])]);
    } else {
        // Most users go on with a recent run, which leaves the others to grow old.
        let range = random.one_of(&[1, 2, rows]);
        let had_open_lab = app.previous_lab.is_some();
        open_row(app, random.below(range));

        let continued = lab(app).run.session().script();
        let was_open = had_open_lab && app.previous_lab.is_none();
        let index = to_list.iter().position(|script| *script == continued);
        resumed = index.map(|index| to_list.remove(index)).filter(|_| !was_open);
    }

    let choices = if random.below(3) == 0 { &KEYS[..] } else { &KEYS[..6] };
    mark(app, 2 * sitting);
    let (keys, starts) = (random.one_of(choices), lab(app).run.session().run_generation());
    let (earlier_run, earlier_script) = (lab(app).run.session().run_name(), lab(app).run.session().script());
    press_without_frames(app, keys);
    let has_begun_run = lab(app).run.session().run_generation() > starts && !keys.contains("switch");
    if lab(app).run.session().run_name() != earlier_run {
        // A run to which the user returns is listed as it is afterward.
        to_list.retain(|left| !is_continued_by(left, lab(app).run.session()));
        to_list.push(earlier_script);
    } else {
        to_list.extend(resumed.filter(|_| has_begun_run));
    }

    mark(app, 2 * sitting + 1);
    press_without_frames(app, random.one_of(&["", "←", "u"]));
    let script = lab(app).run.session().script();
    to_list.push(script.clone());
    leave(app);
    script
}

/// Makes, resumes, undoes and replaces runs in a random order, in two windows.
fn check_random_use(seed: u64, sittings: usize) {
    let folder = tempfile::tempdir().unwrap();
    let folder = folder.path();
    let mut random = Rng(seed);
    let mut windows = vec![start(folder), start(folder)];
    let mut to_list = Vec::new();
    // The script of the run that was left in each journal.
    let mut left = BTreeMap::new();
    // The text that each journal had when its window was closed.
    let mut closed = BTreeMap::new();

    for sitting in 0..sittings {
        let mut app = windows.remove(random.below(2));
        let before = lengths(folder);
        let script = use_lab(&mut app, sitting, &mut random, &mut to_list);

        let mut written = lengths(folder);
        written.retain(|path, length| before.get(path) != Some(length));
        assert_eq!(written.len(), 1, "seed {seed}, sitting {sitting}");
        left.extend(written.into_keys().map(|path| (path, script.clone())));

        windows.push(if random.below(3) == 0 { restart(app, folder) } else { app });
        for (path, _) in least_needed_first(folder) {
            closed.entry(path).or_insert_with_key(|path| fs::read_to_string(path).unwrap());
        }
    }
    drop(windows);

    assert!(left.len() > sittings / 2, "seed {seed} wrote only {} journals", left.len());
    for (path, script) in &left {
        let text = &fs::read_to_string(path).unwrap();
        assert!(closed.get(path).is_none_or(|closed| closed == text), "seed {seed}: {path:?} has changed");
        let (session, stop) = Session::from_script(text).unwrap();
        assert!(stop.is_none(), "seed {seed}: {path:?} stops at {stop:?}");
        assert_eq!(session.script(), *script, "seed {seed}: {path:?}");
    }

    let listed = listed_scripts(&mut start(folder));
    for script in &to_list {
        assert!(listed.contains(script), "seed {seed}: this run is not listed:\n{script}");
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn every_journal_stays_unchanged_and_opens_as_it_was_left() {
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
        resume(&mut app);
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
    assert_eq!(resume_often("N enter space", 30).len(), 32);
    assert_eq!(resume_often("t u t", 30).len(), 2);
}

#[test]
fn a_given_state_stays_in_the_list_if_the_resumed_run_changes_it() {
    for command in ["given n1 1,2; n3 1", "plant n3 term=4"] {
        let folder = tempfile::tempdir().unwrap();
        let mut app = start(folder.path());
        let first = play(&mut app, "raft", "`:given n1 1,1; n2 1` enter");

        let mut app = restart(app, folder.path());
        resume(&mut app);
        press_without_frames(&mut app, &format!("`:{command}` enter"));
        let second = lab(&app).run.session().script();

        let mut app = restart(app, folder.path());
        assert_eq!(listed_scripts(&mut app), [second, first], "{command}");
    }
}

/// Writes journals with these texts, the newest first. Their numbers begin at 1.
fn write_texts(folder: &Path, texts: &[String]) {
    let names: Vec<String> = (1..=texts.len()).map(|number| format!("lab-{number}.synod")).collect();
    let journals: Vec<_> = names.iter().zip(texts).map(|(name, text)| (&**name, &**text)).collect();
    write_journals(folder, &journals);
}

fn paxos_run(seed: usize) -> String {
    format!("cluster paxos seed={seed} format=5\ncrash n1\n")
}

#[test]
fn the_list_has_fifty_runs_of_the_newest_two_hundred_journals_and_says_where_older_ones_are() {
    let distinct = |count: usize| (0..count).map(paxos_run).collect::<Vec<_>>();
    let after_copies = |count: usize| [vec![paxos_run(0); count], vec![paxos_run(1)]].concat();

    for (texts, rows, has_older) in [
        (distinct(50), 50, false),
        (distinct(51), 50, true),
        (after_copies(199), 2, false),
        (after_copies(200), 1, true),
    ] {
        let folder = tempfile::tempdir().unwrap();
        write_texts(folder.path(), &texts);
        let mut app = start(folder.path());
        open(&mut app, &["more", "earlier-runs"]);

        assert_eq!(app.home.items().len(), rows + usize::from(has_older));
        if has_older {
            press_without_frames(&mut app, "end enter");
            assert_says(&mut app, NARROW, ["Older runs are in", "更早的运行保存在"]);
            let shown = screen(&mut app, WIDE);
            assert!(shown.contains(folder.path().file_name().unwrap().to_str().unwrap()), "{shown}");
        }
    }
}

#[test]
fn runs_from_lessons_do_not_push_the_users_own_out_of_the_list() {
    let folder = tempfile::tempdir().unwrap();
    let side: Vec<_> = (0..51).map(|seed| (format!("side-{}.synod", 100 - seed), paxos_run(seed))).collect();
    let mut journals: Vec<_> = side.iter().map(|(name, text)| (&**name, &**text)).collect();
    journals.push(("lab-21.synod", "cluster raft format=5\ncrash n1\n"));
    write_journals(folder.path(), &journals);

    let mut app = start(folder.path());
    open(&mut app, &["more", "earlier-runs"]);
    press_without_frames(&mut app, "end ↑");
    assert!(screen(&mut app, WIDE).contains("Raft"));
    assert_eq!(app.home.items().len(), 50 + 1 + 1);
}

#[test]
fn continued_copies_are_needed_least_and_then_the_oldest_runs() {
    let folder = tempfile::tempdir().unwrap();
    let replaced = String::from("cluster raft format=5\ncrash n1\n");
    let continued = format!("{replaced}reset\ncrash n2\n");
    write_texts(folder.path(), &[format!("{continued}crash n3\n"), continued, replaced, paxos_run(0)]);

    let expected =
        [(2, Standing::Continued), (4, Standing::Unique), (3, Standing::Unique), (1, Standing::Unique)];
    let expected = expected.map(|(number, kind)| (folder.path().join(format!("lab-{number}.synod")), kind));
    assert_eq!(least_needed_first(folder.path()), expected);
}

#[test]
fn a_typed_cluster_command_may_end_with_a_full_stop() {
    let folder = tempfile::tempdir().unwrap();
    let journal = "cluster raft nodes=3 seed=1 format=5\ncluster raft nodes=5。\ncrash n5\n";
    write_journals(folder.path(), &[("lab-1.synod", journal)]);
    let mut app = start(folder.path());
    resume(&mut app);
    assert_eq!(lab(&app).run.facts().down().to_string(), "n5");
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_state_folder_of_version_0_16_opens_whole_and_keeps_its_order() {
    let fixture = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/fixtures/v0.16.0");
    let stored = |name: &str| fs::read_to_string(fixture.join(name)).unwrap();
    // The order in which that version wrote them, the last first. Two windows were open.
    let names = [1, 5, 4, 3, 2].map(|number| format!("lab-{number}.synod"));
    let texts = names.each_ref().map(|name| stored(&format!("state/{name}")));
    // What it saved from each row of its own list.
    let rows = [1, 2, 3, 4].map(|row| stored(&format!("earlier-run-{row}.synod")));

    let folder = tempfile::tempdir().unwrap();
    let journals: Vec<_> = names.iter().zip(&texts).map(|(name, text)| (&**name, &**text)).collect();
    write_journals(folder.path(), &journals);
    let mut app = start(folder.path());
    resume(&mut app);
    assert_eq!(lab(&app).run.session().script(), rows[0]);

    let mut app = restart(app, folder.path());
    assert_eq!(listed_scripts(&mut app), rows);

    let new_run = play(&mut app, "raft", "→");
    let mut app = restart(app, folder.path());
    assert_eq!(listed_scripts(&mut app), [&[new_run], &rows[..]].concat());
    for (name, text) in journals {
        assert_eq!(fs::read_to_string(folder.path().join(name)).unwrap(), text);
    }
}

#[test]
fn a_journal_that_is_old_or_damaged_is_continued_by_the_script_of_its_run_and_an_edited_one_by_its_text() {
    for (journal, keeps_text) in [
        ("cluster raft format=5\n# look here\ncrash n1\n", true),
        ("cluster raft\ncrash n1\n", false),
        ("cluster raft format=5\ncrash n1\ncrash n1\n", false),
    ] {
        let folder = tempfile::tempdir().unwrap();
        write_journals(folder.path(), &[("lab-1.synod", journal)]);
        let mut app = start(folder.path());
        resume(&mut app);
        press_without_frames(&mut app, "2 k");

        let expected =
            if keeps_text { format!("{journal}crash n2\n") } else { lab(&app).run.session().script() };
        drop(app);
        assert_eq!(fs::read_to_string(folder.path().join("lab-21.synod")).unwrap(), expected);
        assert_eq!(fs::read_to_string(folder.path().join("lab-1.synod")).unwrap(), journal);
    }
}
