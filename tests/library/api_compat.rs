//! A program written against the library of version 0.2.0, which must compile. If you rename a public item, keep a
//! deprecated alias, and only add to this file.

#![allow(deprecated)] // it uses old names on purpose

mod recap;
mod version_0_2;

use std::sync::Arc;
use std::sync::atomic::AtomicUsize;
use synod::catalog::{self, Setup};
use synod::history::{History, MomentId};
use synod::lesson::{self, Lesson, Page, Runner, Stand, check, library};
use synod::measure::{Plan, Stopped, Values};
use synod::model::{Event, Facts, NodeId, Question, Saying, Spread, Trouble};
use synod::progress::journal::{self, Journal};
use synod::progress::record::{Answer, Progress, Record};
use synod::progress::settings::Settings;
use synod::progress::store::Store;
use synod::progress::{files, save};
use synod::search::{self, Bounds, Search, Verdict};
use synod::session::{Disappointment, OtherRun, Outcome, Session, Stop, complete, tell};
use synod::sim::line::{Line, Placed};
use synod::sim::parse::Grammar;
use synod::sim::{Simulation, Step};
use synod::story::{Film, Picture, Show};
use synod::trace::trace;
use synod::why::{Answer as Told, Past, Subject};
use synod::words::{Language, Words};

fn session(protocol: &str) -> Result<Session, Trouble> {
    let mut setup = Setup::new(catalog::protocol(protocol)?);
    setup.set("nodes", "3")?;
    Session::new(setup)
}

#[test]
fn a_run_is_created_queried_explained_and_saved() {
    let words: &'static Words = Language::find("en").unwrap().words();
    let mut session = session("raft").unwrap();
    let mut told: Vec<String> = Vec::new();
    let profile = session.setup().profile();
    let mut listener = |step: &Arc<Step>| told.push(tell::line(1, step, profile, words));
    let outcome: Result<Outcome, Stop> = session.read("fire n1 election", &mut listener);
    assert!(matches!(outcome, Ok(Outcome::Done)) && told[0].contains("n1"));
    session.run(Line::Settle, &mut |_| {}).unwrap();
    let leaders = Question::new("leaders|length == 1", profile, 3).unwrap();
    let facts: Facts = session.facts();
    assert!(leaders.holds(&facts).unwrap());
    match session.read("expect n2.role == 'leader'", &mut |_| {}) {
        Err(Stop::False(Disappointment { what, parts })) => {
            assert!(!words.say(&what).is_empty() && !parts.is_empty())
        }
        other => panic!("{other:?}"),
    }
    let history: &History = session.history();
    let here: MomentId = history.cursor();
    let present: &dyn Simulation = session.present();
    assert_eq!((present.time(), history.moment(here).is_some()), (session.now(), true));
    assert_eq!(trace(history, here).lines().count(), here + 1);
    let grammar: Grammar = session.grammar();
    let (mut past, pane) = (Past::new(history), Placed { text: "logs".into(), column: 6 });
    let subject = Subject::read(synod::sim::parse::Words::new("n1", 1), &grammar, &past).unwrap();
    let why: Told = subject.answer(&mut past, &facts).unwrap();
    assert!(!why.says.is_empty() && session.show(Some(&pane), words).is_ok());
    assert!(!complete::complete(&session, "crash ", 6).choices.is_empty());
    let show = Show::usual(profile, 3);
    assert!(Picture::of(&facts, &show).card(NodeId::all(3).next().unwrap()).is_some());
    assert!(!Film::between(history, 0, here, &show).rounds.is_empty());
    let other = OtherRun::read("forget-vote", profile, &facts.broken).unwrap();
    session.compare(Some(other)).unwrap();
    assert!(session.beside().is_some());
    let (again, stop) = Session::scripted(&session.script()).unwrap();
    assert!(stop.is_none() && again.history().len() == here);
}

#[test]
fn a_run_is_searched_and_measured() {
    let mut setup = Setup::new(catalog::protocol("raft").unwrap());
    setup.set("break", "forget-vote").unwrap();
    let from = setup.start().unwrap();
    let bounds: Bounds = search::usual(setup.profile());
    let mut search = Search::new(&*from, "leaders|length == 1", &bounds, 1).unwrap();
    while search.progress().end.is_none() {
        search.advance(10_000).unwrap();
    }
    let found: Vec<Event> = search.found().unwrap();
    assert!(
        matches!(search.report().verdict, Verdict::Alive(_)) && !search::lines(&*from, &found).is_empty()
    );
    let plan = Plan::new(&setup, &["nodes=3,5"], 2).unwrap();
    let values: Result<Values, Stopped> = plan.play(&["run 100ms"], "time", 1, &AtomicUsize::new(0));
    let spreads: Vec<Spread> = plan.spreads(&values.unwrap());
    assert_eq!(spreads.iter().map(|spread| spread.count).collect::<Vec<_>>(), [2, 2]);
}

#[test]
fn a_lesson_is_loaded_narrated_and_its_progress_stored() {
    let first = &library()[0];
    let own: Arc<Lesson> = lesson::lesson(&first.id).unwrap();
    let mut runner = Runner::new(own, Language::default()).unwrap();
    runner.go_on().unwrap();
    let stand: Stand = runner.stand();
    assert!(stand.page != Page::End && !runner.text().is_empty());
    let (read, proof) = check::read(include_bytes!("../fixtures/v0.2.0/my-own.toml"), 1);
    assert!(read.is_some() && proof.faults.is_empty());

    let folder = tempfile::tempdir().unwrap();
    let mut settings = Settings::read(Some(folder.path().into()));
    settings.remember(Language::default());
    settings.remember_theme("dark");
    let (mut store, said): (Store, Option<Saying>) = Progress::open(settings.folder());
    assert!(said.is_none() && store.keep(&first.id, runner.record()).is_none());
    store.change(&first.id, |record: &mut Record| record.answer("a", "b", true));
    let answer: &Answer = &store.lesson(&first.id).unwrap().answers["a"];
    assert!(answer.right);
    let run = session("paxos").unwrap();
    let file = folder.path().join("run.synod");
    save::run(&run, &file.to_string_lossy(), false, Language::default().words()).unwrap();
    assert!(files::read(&file.to_string_lossy()).unwrap().starts_with(b"cluster paxos"));
    let mut journal = Journal::start(&settings, &run.script());
    journal.line("crash n1");
    drop(journal);
    let again: Session = journal::resume(&settings).unwrap();
    assert_eq!(again.history().len(), 1);
}

/// Checks that each of these names can be imported; a line for each module.
macro_rules! are_offered {
    ($($($module:ident)::+: $($name:ident)+;)*) => {
        $({
            #[allow(unused_imports, reason = "that they are found is all that is asked")]
            use synod::$($module)::+::{$($name as _),+};
        })*
    };
}

#[test]
fn previously_public_names_still_resolve() {
    are_offered! {
        catalog: Entry Place Reader;
        history: Reader course touch;
        history::cone: Tie ties;
        history::message_path: Course End courses;
        history::reader: Reader;
        history::trail: Mark Touch;
        lesson: attempt score statements;
        lesson::article: Kind Verdict;
        lesson::explore: Proof beside;
        lesson::format: Kind;
        lesson::library: Card;
        lesson::markup: Mark Names;
        lesson::playthrough: Scene Score Stop;
        lesson::record: Answer Record;
        lesson::runner: Part Places;
        lesson::sheet: Item Row;
        measure: Choice;
        model: Choice Flight Home Kind Letter Name Part Row Shelf Span Spot State availability ballot card
            column guarantee kind latency node purpose shards shelf shortest spread trouble;
        model::config: Choice Span;
        model::event: Kind;
        model::facts: Flight Letter view;
        model::field: Home Part Spot;
        model::profile: Name;
        model::rule: Look Row;
        model::service: State;
        model::shared_map: Shelf;
        model::why_not: Test;
        progress::path: Question Standing;
        progress::record: Answer Record;
        progress::store: Store;
        progress::traces: Note;
        protocol: Script;
        protocol::multi_paxos: Proposal Value;
        protocol::passive: poll;
        protocol::paxos::told::purpose: poll;
        protocol::paxos: acceptor learner breakages proposer wrong;
        protocol::raft: check_quorum lease reads breakages serials wrong;
        protocol::raft::recorded: Place Reader State;
        protocol::raft::recorded::read: Reader;
        protocol::two_phase_commit: why_not;
        protocol::two_phase_commit::coordinator: Open;
        search: Asked Beside End Goal Progress beside;
        search::background: Beside;
        search::outlook: Standing;
        search::written: Asked;
        session::complete: Choice;
        sim::explore: End Explore Goal Progress;
        sim::line::parse: Words;
        story::film: Move Sight;
        story::page: Page Part;
        story::picture: Column Entry Note;
        why: Answer Link Question fate place;
        why::not: Question;
        why::past: Fate Link;
    }
}

#[test]
fn names_from_before_the_standard_terms_are_found() {
    are_offered! {
        catalog: USUAL open_archive welcome;
        history: MOST_MOMENTS cone trail;
        lesson: skeleton;
        lesson::check: across;
        lesson::explore: MOST_STATES;
        lesson::format: Asked Beside Tongues;
        lesson::markup: Names;
        lesson::read: MOST_BYTES;
        lesson::runner: Reel;
        lesson::sheet: Air;
        model: Blank Breakage BreakageSet Damage Dice Doing Done Ground Held Kept Ledger Names Of Order
            Purpose Question Saying Seen Shortest SoughtRead Spread Stance Told Trouble Value When
            expression guarantee ledger names numbers purpose saying spoken;
        model::clients: Done Seen Told When;
        model::config: MOST_MS;
        model::event: Order;
        model::expression: MOST_BYTES MOST_TOKENS Question;
        model::facts: Doing table;
        model::field: Kept Of;
        model::ledger: Ledger SoughtRead;
        model::names: Names;
        model::numbers: Spread;
        model::poll: Stance;
        model::rule: Breakage BreakageSet Damage Shortest;
        model::saying: Saying Trouble;
        model::store: Dice Held;
        model::why_not: Blank Ground;
    }
}

#[test]
fn names_above_the_model_from_before_the_standard_terms_are_found() {
    are_offered! {
        model::profile: Purpose;
        protocol::passive::fields: NUMBER;
        protocol::paxos: guarantee ledger purpose;
        protocol::raft: guarantee ledger purpose;
        practice: Known Sure Tale;
        progress: files journal path save settings traces verdict;
        progress::files: MOST_BYTES Whole;
        progress::path: Question;
        protocol: written;
        protocol::active: guarantee;
        protocol::multi_paxos: Value guarantee purpose;
        protocol::paxos: told;
        protocol::paxos::told: guarantee ledger purpose;
        protocol::raft: recorded told;
        protocol::raft::message: Append AppendReply Install Vote;
        protocol::raft::recorded: read;
        protocol::raft::told: guarantee ledger purpose;
        protocol::two_phase_commit: Fate Says purpose;
        protocol::two_phase_commit::message: Says;
        protocol::written: WrittenServer;
        search: Asked Beside written;
        search::background: Beside;
        search::outlook: Lookout MOST_STATES;
        search::written: Asked;
        session: Disappointment long script tell;
        session::compare: Firsts;
        session::compare::difference: Firsts;
        session::long: LongLine;
        session::script: Written;
        sim: line resolve;
        sim::line: ClusterLine Line MOST_EVENTS;
        sim::line::parse: LineWords Words;
        story: Film Picture film page picture stage;
        story::film: Film FilmMessage FilmStep Shot;
        story::picture: Picture;
        story::stage: Slip;
        why: Question not wonder;
        why::not: Question;
        why::past: Fate;
        words: Words lines;
    }
}

#[test]
fn the_arrays_of_verbs_keep_their_types() {
    let verbs: [&str; 45] = synod::sim::script::VERBS;
    let forms: [(&str, &str); 45] = synod::sim::parse::FORMS;

    assert_eq!(forms.map(|(verb, _)| verb), verbs);
    assert_eq!((verbs[0], verbs[44]), ("cluster", "save"));
}

// `.ci/release` compares no item of `tui` and `cli`, so the signatures of the two that are promised are pinned here.
const _: fn(&mut synod::tui::app::State, bool) -> std::io::Result<synod::tui::Ended> = synod::tui::run;
const _: fn(Vec<std::ffi::OsString>) -> std::process::ExitCode = synod::cli::run;
