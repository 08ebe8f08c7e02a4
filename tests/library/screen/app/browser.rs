//! What the web page needs: addresses, saved settings, screen reader text, files, clicks and narrow windows.

use crate::common::tier::Thin;
use crate::screen::driver::press;
use crate::screen::harness::{new_state, rows, session};
use crossterm::event::{KeyModifiers, MouseButton, MouseEvent, MouseEventKind};
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use synod::i18n::Language;
use synod::model::NodeId;
use synod::storage::settings::Settings;
use synod::teaching::lesson::markup::Text;
use synod::teaching::lesson::runner::Page;
use synod::teaching::lesson::sheet::{Compactness, SheetItem, TextRole, lay_out};
use synod::teaching::progress::record::Progress;
use synod::tui::action::UiCommand;
use synod::tui::app::lab_host;
use synod::tui::app::{State, address, files, screen_reader, update, view};
use synod::tui::home::Section;
use synod::tui::home::navigation;
use synod::tui::theme::ThemeName;

/// The home screen of a user whose files are in this folder.
pub fn home(folder: &tempfile::TempDir) -> State {
    let settings = Settings::read(Some(folder.path().into()));
    let mut state = State { reduced_motion: true, ..new_state(Language::En, settings) };
    navigation::show_home(&mut state);
    state
}

fn heard(state: &State) -> String {
    screen_reader::screen_reader_lines(state).join("\n")
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn every_screen_has_an_address_and_the_empty_one_leads_home() {
    let folder = tempfile::tempdir().unwrap();
    let mut state = home(&folder);
    let run = "lab=cluster raft nodes=3 seed=1 format=5\nfire n1 election";
    for address in ["raft-figure-8", run, "practice=paxos", "find", "article", "claims", "revise"] {
        address::open(&mut state, address);
        assert_eq!(address::current_address(&state), address);
        address::open(&mut state, "");
        assert_eq!(address::current_address(&state), "");
        assert!(state.is_home());
    }
    address::open(&mut state, "no-such-lesson");
    assert!(state.is_home() && state.notice.is_some());
}

#[test]
fn screen_readers_get_the_text_of_a_course_page_once() {
    for section in [Section::PartChoice, Section::Closing, Section::FactCheck] {
        let folder = tempfile::tempdir().unwrap();
        let mut state = home(&folder);
        state.home.section = Some(section);

        let lines = screen_reader::screen_reader_lines(&state);
        assert!(lines.len() > 3, "{lines:#?}");
        assert!(
            lines.iter().all(|line| lines.iter().filter(|other| *other == line).count() == 1),
            "{lines:#?}"
        );
    }
}

#[test]
fn screen_readers_get_the_lesson_text_and_the_diagram_changes() {
    let folder = tempfile::tempdir().unwrap();
    let mut state = home(&folder);
    address::open(&mut state, "one-server");
    assert!(heard(&state).contains("This is n1, your bank’s only computer."), "{}", heard(&state));
    update::perform(&mut state, UiCommand::Continue);
    assert!(
        heard(&state).contains("no record of your money.\nn1 ") && heard(&state).contains("100 → "),
        "{}",
        heard(&state)
    );
}

#[test]
fn imported_progress_counts_and_undoes_nothing() {
    let (there, here) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
    let mut state = home(&there);
    address::open(&mut state, "quorum");
    address::open(&mut state, "");
    let file = there.path().join("progress.toml").display().to_string();
    let mut state = home(&here);
    address::open(&mut state, "one-server");
    files::open(&mut state, &[file]);
    let lessons = &state.progress_store.as_ref().unwrap().progress().lessons;
    assert!(lessons.contains_key("quorum") && lessons.contains_key("one-server"), "{lessons:?}");
    assert!(state.is_home());
}

#[test]
fn a_click_on_a_row_of_the_help_does_what_it_says() {
    let folder = tempfile::tempdir().unwrap();
    let mut state = home(&folder);
    address::open(&mut state, "one-server");
    update::perform(&mut state, UiCommand::Help);
    let mut buffer = Buffer::empty(Rect::new(0, 0, 80, 24));
    view::render(&mut state, &mut buffer);
    let row = state.hit_map.click_regions.iter().find(|(_, meaning)| *meaning == Some(UiCommand::Close));
    let (area, _) = row.expect("the help has a row for the way home");
    let kind = MouseEventKind::Down(MouseButton::Left);
    let click = MouseEvent { kind, column: area.column, row: area.row, modifiers: KeyModifiers::NONE };
    update::mouse(&mut state, click);
    assert!(state.is_home() && state.screens.help_page().is_none());
}

#[test]
fn the_language_and_the_level_of_detail_are_restored() {
    let folder = tempfile::tempdir().unwrap();
    let mut state = home(&folder);
    update::perform(&mut state, UiCommand::ToggleDetail);
    update::perform(&mut state, UiCommand::NextLanguage);
    let restored = State::restored(Settings::read(Some(folder.path().into())), ThemeName::Dark, Language::En);
    assert_eq!(restored.language, Language::Zh.with_detail(true));
}

#[test]
fn a_description_on_the_home_screen_never_ends_mid_sentence() {
    let folder = tempfile::tempdir().unwrap();
    let mut state = home(&folder);
    for (size, selected) in
        [(46, 42), (46, 17), (46, 15)].into_iter().flat_map(|size| (1..6).map(move |it| (size, it)))
    {
        state.home.selected = selected;
        let mut buffer = Buffer::empty(Rect::new(0, 0, size.0, size.1));
        view::render(&mut state, &mut buffer);
        let is_item = |command: &Option<UiCommand>| matches!(command, Some(UiCommand::OpenIndex(_)));
        let (last, _) = state.hit_map.click_regions.iter().rfind(|(_, command)| is_item(command)).unwrap();
        let below = &rows(&buffer)[usize::from(last.row) + 1..usize::from(size.1) - 1];
        let shown = below.iter().flat_map(|row| row.split_whitespace()).collect::<Vec<_>>().join(" ");
        assert!(shown.is_empty() || shown.ends_with(['.', '?']), "{size:?}: {shown}");
        assert!(size.1 < 42 || screen_reader::screen_reader_lines(&state).contains(&shown), "{shown}");
    }
}

#[test]
fn a_table_is_stacked_rather_than_breaking_a_word() {
    let source = "| | Leader | Number |\n|---|---|---|\n| Multi-Paxos | any proposer | ballot |";
    let run = session("raft", &[], &[]);
    let (text, facts) = (Text::parse(source, &run.grammar(), &[]).unwrap(), run.facts());
    let items = [SheetItem::new(TextRole::Important, text.fill(&facts, &|_| None, &|_| None).unwrap())];
    let lines = |columns| -> Vec<String> {
        let rows = lay_out(&items, columns, Compactness::NoEmptyRows).into_iter();
        rows.map(|row| row.spans.into_iter().map(|(words, _)| words).collect::<String>().trim().into())
            .collect()
    };
    assert_eq!(lines(29)[1..], ["Multi-Paxos  any       ballot", "proposer"]);
    assert_eq!(lines(28), ["Multi-Paxos", "- Leader: any proposer", "- Number: ballot"]);
}

#[test]
fn a_recorded_run_keeps_its_own_node_names_until_it_is_closed() {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("run.jsonl");
    let lines = [
        r#"{"schema":"consensus-trace/1","protocol":"raft","nodes":["alpha","beta","gamma"]}"#,
        r#"{"kind":"timeout","node":"beta","states":{"beta":{"role":"candidate","current_term":1,"voted_for":"beta"}}}"#,
    ];
    std::fs::write(&file, lines.join("\n")).unwrap();
    let (mut recorded, mut simulated) = (home(&folder), home(&folder));
    files::open(&mut recorded, &[file.display().to_string()]);
    recorded.screens.lab_mut().unwrap().notice = None;
    lab_host::open_session(&mut simulated, session("raft", &[], &["fire n2 election"]), None);
    for _ in 0..2 {
        let (own, standard) = (heard(&recorded), heard(&simulated));
        assert!(own.contains("beta") && !own.contains("n2"), "{own}");
        assert!(standard.contains("n2") && !standard.contains("beta"), "{standard}");
    }
    heard(&recorded);
    assert_eq!(NodeId::FIRST.to_string(), "n1");
}

fn drop_file(state: &mut State, folder: &tempfile::TempDir, name: &str, text: &str) {
    let file = folder.path().join(name);
    std::fs::write(&file, text).unwrap();
    files::open(state, &[file.display().to_string()]);
}

#[test]
fn exports_are_merged_together_and_a_bad_one_says_what_is_wrong() {
    let export = |lesson: &str| {
        let mut progress = Progress::default();
        progress.lessons.entry(lesson.into()).or_default().finished = true;
        progress.to_toml()
    };
    let damaged = export("one-server").replace("true", "tr");
    let newer = export("one-server").replace("schema = 1", "schema = 2");
    let cut_off = export("one-server").replace("# The end", "# The");
    let cases = [
        (vec![cut_off, export("quorum")], 2, "0.toml seems to be cut off"),
        (vec![export("quorum"), export("one-server")], 2, "Progress imported."),
        (vec![damaged.clone(), export("quorum")], 1, "0.toml is corrupted at line"),
        (vec![damaged], 0, "0.toml is corrupted at line"),
        (
            vec![newer],
            0,
            "0.toml was written by a newer version of synod (format 2), so this version cannot read",
        ),
    ];

    for (texts, lessons, message) in cases {
        let folder = tempfile::tempdir().unwrap();
        let mut state = home(&folder);
        let name = |index| folder.path().join(format!("{index}.toml")).display().to_string();
        let names: Vec<String> = (0..texts.len()).map(name).collect();
        names.iter().zip(&texts).for_each(|(name, text)| std::fs::write(name, text).unwrap());

        files::open(&mut state, &names);
        assert!(heard(&state).contains(message), "{}", heard(&state));
        assert_eq!(state.progress_store.as_ref().unwrap().progress().lessons.len(), lessons);
    }
}

#[test]
fn a_run_that_was_only_watched_stays_so_at_its_address_but_not_in_a_link() {
    let folder = tempfile::tempdir().unwrap();
    let mut state = home(&folder);
    lab_host::open_with_bug_menu(&mut state, "raft");
    press(&mut state, "g g");
    let (watched, shared) = (address::current_address(&state), address::to_share(&state).unwrap());

    for (address, keys, is_resumed) in
        [(&watched, "← space g", false), (&watched, "2 k", true), (&shared, "", true)]
    {
        let folder = tempfile::tempdir().unwrap();
        let mut state = home(&folder);
        address::open(&mut state, address);
        press(&mut state, keys);
        address::open(&mut state, "");
        assert_eq!(state.previous_lab.is_some(), is_resumed, "{keys}");
    }
}

#[test]
fn a_link_has_only_the_run_on_the_screen() {
    let folder = tempfile::tempdir().unwrap();
    let mut state = home(&folder);
    address::open(&mut state, "lab=cluster paxos nodes=3 seed=1 format=5\nrequest n1 secret");
    press(&mut state, "N [Start over] 2 k");
    assert_eq!(address::to_share(&state).unwrap(), "lab=cluster paxos nodes=3 seed=1 format=5\ncrash n2\n");
}

#[test]
fn a_link_that_is_cut_off_anywhere_opens_what_is_left_or_names_that_cause() {
    let link = "lab=cluster raft nodes=3 format=5\nfire n1 election\nat 12ms\ndeliver n1>n2 vote\n";
    let folder = tempfile::tempdir().unwrap();
    let mut state = home(&folder);
    for end in ("lab=c".len()..link.len()).thin(5) {
        address::open(&mut state, "");
        address::open(&mut state, &link[..end]);
        let has_notice = state.notice.is_some() || state.screens.lab().unwrap().notice.is_some();
        assert_eq!(
            heard(&state).contains("seems to be cut off"),
            has_notice,
            "{}: {}",
            &link[..end],
            heard(&state)
        );
        state.notice = None;
    }

    address::open(&mut state, &link.replace("fire", "fly"));
    assert!(heard(&state).contains("fly") && !heard(&state).contains("cut off"), "{}", heard(&state));
}

#[test]
fn a_dropped_script_closes_the_open_screen() {
    for place in ["raft-replicate/stop-writes/lab", "one-server", "practice=paxos"] {
        let folder = tempfile::tempdir().unwrap();
        let mut state = home(&folder);
        address::open(&mut state, place);
        drop_file(&mut state, &folder, "run.synod", "cluster raft nodes=3\ntimeout n1\n");
        assert!(address::current_address(&state).starts_with("lab=cluster raft nodes=3"), "{place}");
        press(&mut state, "→ esc");
        assert!(state.screens.lesson().is_none());
    }
}

#[test]
fn the_last_task_finishes_a_lesson_and_the_last_page_offers_the_export() {
    let folder = tempfile::tempdir().unwrap();
    let mut state = home(&folder);
    let lesson =
        include_str!("../../../../lessons/agree/quorum.toml").replacen("id = \"quorum\"", "id = \"mine\"", 1);
    drop_file(&mut state, &folder, "mine.toml", &lesson);

    let mut finished_pages = 0;
    for _ in 0..100 {
        if state.screens.lesson().unwrap().runner.position().page == Page::End {
            break;
        }
        let records = state.progress_store.as_ref().unwrap().progress().lessons.values();
        finished_pages += records.filter(|record| record.finished).count();
        update::perform(&mut state, UiCommand::SkipPage);
    }
    assert_eq!(finished_pages, 1);
    let mut buffer = Buffer::empty(Rect::new(0, 0, 80, 24));
    view::render(&mut state, &mut buffer);
    let shown = rows(&buffer).join("\n").to_lowercase();
    assert!(shown.contains("export progress"), "{shown}");
}

#[test]
fn solving_the_last_exercise_finishes_a_lesson_before_its_conclusion() {
    let folder = tempfile::tempdir().unwrap();
    let mut state = home(&folder);
    let lesson = "schema = 2\nid = 'mine'\nchapter = 'raft'\norder = 9\nlevel = 'easy'\nminutes = 1\n\
                  languages = ['en']\ntitle.en = 'Mine'\nobjective.en = 'Kill a node.'\n\
                  [cluster]\nprotocol = 'raft'\n\
                  [[task]]\nid = 'kill'\nkind = 'act'\ntext.en = 'Kill n1.'\nexpect = ['not n1.up']\n\
                  aim.en = ['n1 is down.']\nbeat = [{ do = ['crash n1'], say.en = 'Like this.' }]\nso.en = 'Done.'";
    drop_file(&mut state, &folder, "mine.toml", lesson);
    let is_finished = |state: &State| {
        state.progress_store.as_ref().unwrap().progress().lessons.values().any(|record| record.finished)
    };
    assert!(!is_finished(&state));

    press(&mut state, "1 k");
    assert_eq!(state.screens.lesson().unwrap().page(), Page::Exercise);
    assert!(is_finished(&state));
}
