//! A trace with its own node names has them on every screen and in every file that the lab writes.
//!
//! A *tour* opens such a trace, goes to a moment, and reads everything that the lab can show there. The keys in this
//! file name the nodes `q2` to `q6`, and a tour may put another letter in place of the `q`.

use crate::common::sessions::session_from_script;
use crate::common::tier::{Thin, by_tier, in_parallel};
use crate::screen::driver::{menu, press_without_frames};
use crate::screen::harness::{App, NARROW, lab, new_state, screen};
use crate::screen::walk::sweep::{Opening, openings, visit};
use std::path::Path;
use synod::catalog;
use synod::checkers::judge::verdict;
use synod::i18n::Language;
use synod::session::show::view_names;
use synod::session::trace::trace;
use synod::storage::settings::Settings;
use synod::tui::action::{LabCommand, MenuKind, UiCommand};
use synod::tui::app::toolbar::Toolbar;
use synod::tui::app::{files, screen_reader, touch, update};

const SIZES: [(u16, u16); 2] = [NARROW, (200, 60)];

/// The recorded run: an election, a write, and a leader that is cut off and replaced.
const RUN: &str = "cluster raft nodes=5 seed=1 option=members=5
    fire n1 election
    settle
    write n1 x=1
    settle
    partition n1,n2 | n3,n4,n5
    write n1 x=2
    fire n3 election
    settle
    write n3 x=3";

/// The keys from the end of the trace to each moment.
const MOMENTS: [&str; 9] = [
    "",
    "`:goto 4` enter 1",
    "`:goto 0` enter → → → →",
    "`:heal` enter `:kill q6` enter `:slow q4>q5 200ms` enter `:pause q3` enter → →",
    "`:heal` enter `:settle` enter `:members q3,q4,q5,q6,q2:learner` enter →",
    "`:heal` enter `:settle` enter `:write q4 members=q3,q4,q5,q6` enter → → →",
    "`:cut q4>q5` enter `:timeout q6` enter space space `:read q4 x` enter",
    "`:inject vote-for-all` enter `:timeout q2` enter `:heal` enter `:timeout q2` enter → → → →",
    "`:kill q4` enter `:force q4 members=q4` enter `:restart q4` enter `:timeout q4` enter →",
];

/// What is typed at the prompt, besides `show` with each view. A line that ends with a space asks for suggestions.
const TYPED: [&str; 20] = [
    "show why q4",
    "show why log q2",
    "show why vote q5",
    "show why-not lead q2",
    "show why-not commit q2 2",
    "show why-not vote q2 q4",
    "show why ",
    "show why-not ",
    "kill ",
    "kill nobody",
    "timeout ",
    "deliver q2>q6 vote",
    "drop ",
    "cut q2,q3 | q4",
    "heal ",
    "slow ",
    "transfer ",
    "members ",
    "force ",
    "restart q2",
];

/// The ways to texts that rightly have standard names.
const WITH_STANDARD_NAMES: [&str; 9] = [
    // Fixed examples, in the help and in errors.
    r#"Keys("?")"#,
    r#"Command(LabCommand(OpenPrompt { prefix: ":", text: "" }))"#,
    "show why-not",
    "kill nobody",
    "cut q2,q3 | q4",
    // Expressions, which know no other names.
    r#"Command(LabCommand(OpenPrompt { prefix: ":", text: "expect " }))"#,
    r#"Command(LabCommand(OpenPrompt { prefix: ":", text: "run until " }))"#,
    // A new cluster, which no longer follows the trace.
    "Command(LabCommand(OpenLogForm))",
    "run.toml",
];

/// The nodes in a text that have this letter before their number.
fn names_in(text: &str, letter: char) -> impl Iterator<Item = usize> {
    let is_in_word = |ch: char| ch.is_ascii_alphanumeric();
    text.match_indices(letter).map(|(start, _)| start).filter(move |&start| {
        let mut rest = text[start + 1..].chars();
        let has_number = rest.next().is_some_and(|ch| ch.is_ascii_digit());
        has_number && !rest.next().is_some_and(is_in_word) && !text[..start].ends_with(is_in_word)
    })
}

/// Gives the nodes in a text another letter, and adds to their numbers.
fn renamed(text: &str, from: char, to: char, added: u8) -> String {
    let mut bytes = Vec::from(text);
    for start in names_in(text, from) {
        bytes[start] = to as u8;
        bytes[start + 1] += added;
    }
    String::from_utf8(bytes).unwrap()
}

/// A lab with the trace of [`RUN`], after these keys.
fn open_trace(folder: &Path, letter: char, language: Language, keys: &str) -> App {
    catalog::set_trace_loader(verdict::read_single_run);
    let run = session_from_script(RUN);
    let file = folder.join("run.jsonl");
    std::fs::write(&file, renamed(&trace(run.history(), run.history().cursor()), 'n', letter, 1)).unwrap();

    let mut app = App(new_state(language, Settings::default()));
    app.size = NARROW;
    files::open(&mut app, &[file.display().to_string()]);
    press_without_frames(&mut app, &renamed(keys, 'q', letter, 0));
    app
}

/// The screen in each size, for a screen reader and for a touch screen.
fn read_screen(app: &mut App) -> String {
    let mut texts = Vec::from(SIZES.map(|size| screen(app, size)));
    texts.extend(screen_reader::screen_reader_lines(app));
    texts.push(
        serde_json::to_string_pretty(&(touch::panel(app), Toolbar::of(app))).unwrap().replace("\\n", "\n"),
    );
    texts.join("\n")
}

/// Everything that can be read at a moment, each with the way to it.
fn tour(folder: &Path, letter: char, language: Language, moment: &str) -> Vec<(String, String)> {
    let mut app = open_trace(folder, letter, language, moment);
    let mut texts = vec![("the lab".into(), read_screen(&mut app))];

    for opening in openings(&mut app).into_iter().chain(["w", "?"].map(Opening::Keys)).thin(8) {
        visit(&mut app, &opening, |app| texts.push((format!("{opening:?}"), read_screen(app))));
    }
    press_without_frames(&mut app, "esc");

    let views = view_names().filter(|view| *view != "help").map(|view| format!("show {view}"));
    for line in views.chain(TYPED.map(String::from)).thin(8) {
        let mut app = open_trace(folder, letter, language, moment);
        let end = if line.ends_with(' ') { "" } else { "enter" };
        press_without_frames(&mut app, &format!("`:{}` {end}", renamed(&line, 'q', letter, 0)));
        texts.push((line, read_screen(&mut app)));
    }

    for name in ["run.synod", "run.svg", "run.toml"] {
        let mut app = open_trace(folder, letter, language, moment);
        let file = folder.join(name);
        press_without_frames(&mut app, &format!("`:save! {}` enter", file.display()));
        texts.push((name.into(), std::fs::read_to_string(file).unwrap()));
    }
    texts
}

/// Each moment in one language, and in the full tier in both.
fn cases() -> impl Iterator<Item = (&'static str, Language)> {
    let languages = [Language::En, Language::Zh];
    let rounds = 0..by_tier(1, languages.len());
    let all =
        rounds.flat_map(move |round| MOMENTS.into_iter().zip(languages.into_iter().cycle().skip(round)));
    all.thin(MOMENTS.len())
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn no_screen_or_file_of_a_trace_has_a_standard_name() {
    let found = in_parallel(cases(), |(moment, language)| {
        let folder = tempfile::tempdir().unwrap();
        let mut faults = Vec::new();
        let texts = tour(folder.path(), 'q', language, moment).into_iter();
        for (way, text) in texts.filter(|(way, _)| !WITH_STANDARD_NAMES.contains(&way.as_str())) {
            let lines = text.lines().filter(|line| names_in(line, 'n').next().is_some());
            faults.extend(lines.map(|line| format!("{moment} + {way}: {line}")));
        }
        faults
    });
    assert!(found.iter().all(Vec::is_empty), "{}", found.concat().join("\n"));
}

/// The trace calls its first node `n2`. So a name that is translated twice, or not at all, is that of another node.
#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn names_that_look_like_standard_ones_are_treated_like_any_others() {
    let found = in_parallel(cases(), |(moment, language)| {
        let folder = tempfile::tempdir().unwrap();
        let [plain, confusing] = ['q', 'n'].map(|letter| tour(folder.path(), letter, language, moment));

        let is_checksum = |line: &str| line.starts_with("<!-- synod ");
        let mut faults = Vec::new();
        for ((way, plain), (_, confusing)) in plain.iter().zip(&confusing) {
            // A line may be cut between the letter and the number of a name.
            let [expected, confusing] =
                [&renamed(plain, 'q', 'n', 0), confusing].map(|text| text.replace("q…", "n…"));
            if let Some((right, wrong)) =
                expected.lines().zip(confusing.lines()).find(|(one, two)| one != two && !is_checksum(one))
            {
                faults.push(format!("{moment} + {way}:\n{right}\n{wrong}"));
            }
        }
        faults
    });
    assert!(found.iter().all(Vec::is_empty), "{}", found.concat().join("\n"));
}

#[test]
fn a_saved_run_of_a_trace_replays_as_it_ran() {
    for (moment, letter) in MOMENTS.into_iter().flat_map(|moment| [(moment, 'q'), (moment, 'n')]).thin(5) {
        let folder = tempfile::tempdir().unwrap();
        let file = folder.path().join("run.synod");
        let app = open_trace(
            folder.path(),
            letter,
            Language::En,
            &format!("{moment} `:save {}` enter", file.display()),
        );
        let fingerprint = lab(&app).run.session().cluster().fingerprint();
        drop(app);

        let replay = session_from_script(&std::fs::read_to_string(file).unwrap());
        assert_eq!(replay.cluster().fingerprint(), fingerprint, "{moment} with {letter}");
    }
}

#[test]
fn a_menu_is_searched_by_the_names_that_it_shows() {
    let folder = tempfile::tempdir().unwrap();
    let mut app = open_trace(folder.path(), 'q', Language::En, "");
    update::perform(&mut app, UiCommand::LabCommand(LabCommand::Menu(MenuKind::FindQuestion)));
    press_without_frames(&mut app, "`q3`");
    assert!(!menu(&app).visible_items().is_empty());
}

#[test]
fn the_inspector_lists_members_by_their_own_names() {
    let folder = tempfile::tempdir().unwrap();
    let keys = "`:heal` enter `:members q3,q4,q5,q6` enter `:timeout q4` enter `:settle` enter 3";
    let text = screen(&mut open_trace(folder.path(), 'q', Language::En, keys), (200, 60));
    assert!(text.contains("members=q3,q4,q5,q6") && !text.contains("members=n"), "{text}");
}

/// Earlier releases saved such runs.
#[test]
fn without_the_option_members_a_list_of_own_names_is_a_write() {
    catalog::set_trace_loader(verdict::read_single_run);
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("run.jsonl");
    let run = session_from_script("cluster raft nodes=3\nfire n1 election\nsettle");

    for (letter, members) in [('q', 3), ('n', 2)] {
        std::fs::write(&file, renamed(&trace(run.history(), run.history().cursor()), 'n', letter, 1))
            .unwrap();
        let commands = renamed("fire q2 election\nsettle\nrequest q2 members=q2,q3\nsettle", 'q', letter, 0);
        let saved = format!("cluster raft format=5 trace={}\n{commands}", file.display());
        assert_eq!(session_from_script(&saved).members().unwrap().len(), members);
    }
}

#[test]
fn without_the_option_members_a_change_takes_effect_and_is_saved() {
    catalog::set_trace_loader(verdict::read_single_run);
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("run.jsonl");
    let run = session_from_script("cluster raft nodes=3\nfire n1 election\nsettle");
    let standard_trace = renamed(&trace(run.history(), run.history().cursor()), 'n', 'q', 0);

    for [first, second, third] in [["ash", "elm", "oak"], ["n0", "n1", "n2"], ["ash", "n0", "oak"]] {
        let own_trace = standard_trace.replace("q1", first).replace("q2", second).replace("q3", third);
        std::fs::write(&file, own_trace).unwrap();
        let start = format!("cluster raft format=5 trace={}\nfire {first} election\nsettle", file.display());

        let changes = [
            format!("remove {third}"),
            format!("members {first},{second}"),
            format!("write {first} members=n1,n3"),
        ];
        for change in changes {
            let mut position = session_from_script(&start).saved_position();
            let changed = session_from_script(&format!("{start}\n{change}\nsettle"));
            assert_eq!(changed.members().unwrap().len(), 2, "{change}");

            let journal = format!("{start}\n{}", changed.lines_since(&mut position).join("\n"));
            for saved in [changed.script(), journal] {
                let replay = session_from_script(&saved);
                assert_eq!(replay.cluster().fingerprint(), changed.cluster().fingerprint(), "{saved}");
            }
        }
    }
}
