//! A small protocol defined outside synod: nodes that echo. It must work with every command and pane, as nothing
//! above the protocols knows any of them.

use std::process::ExitCode;
use synod::catalog::{self, ProtocolEntry, Setup};
use synod::cli;
use synod::i18n::Language;
use synod::model::profile::EpochKind;
use synod::model::{Activity, Datum, Fact, Family, MessageKind, NodeId, Profile, RoleStatus};
use synod::protocol::{self, Effects, Input, Protocol};
use synod::session::Session;
use synod::session::show::view_names;
use synod::sim::script::LocatedText;

static CALL: MessageKind = MessageKind::new("call");
static ECHO: MessageKind = MessageKind::new("echo");
static PROFILE: Profile =
    Profile { name: "echo", message_kinds: &[&CALL, &ECHO], ..Profile::defaults(Family::Leaderless) };
static ENTRY: ProtocolEntry = ProtocolEntry::of::<Echo>();

/// A node that sends back what it receives.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Echo(NodeId);

/// A call or its echo.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Sound(bool);

impl protocol::Message for Sound {
    fn kind(&self) -> &'static MessageKind {
        if self.0 { &CALL } else { &ECHO }
    }

    fn fields(&self) -> Vec<(&'static str, Datum)> {
        Vec::new()
    }
}

impl Protocol for Echo {
    type Message = Sound;
    type Disk = ();
    type Record = ();

    const PROFILE: &'static Profile = &PROFILE;

    fn boot(id: NodeId, (): (), _: &mut Effects<Echo>) -> Echo {
        Echo(id)
    }

    fn step(&mut self, input: Input<Echo>, out: &mut Effects<Echo>) {
        match input {
            Input::Request(..) => out.send_each(out.world.config.others(self.0), &Sound(true)),
            Input::Receive { from, message: Sound(true) } => out.send(from, Sound(false)),
            Input::Receive { .. } | Input::Timeout(..) => {}
        }
    }

    fn status(&self) -> RoleStatus {
        RoleStatus::new(Activity::Following, "word.node", 0)
    }
}

#[test]
fn an_external_protocol_works_in_every_command_and_pane() {
    catalog::register(&ENTRY);
    let folder = tempfile::tempdir().unwrap();
    let script = folder.path().join("script");
    let lines =
        "request n1 hello\nsettle\ncrash n2\nexpect sent == 4 and n1.up and violated == []\nshow\nshow run\n";
    std::fs::write(&script, lines).unwrap();
    let script = script.to_str().unwrap();
    for command in [
        &["play", "echo", script][..],
        &["play", "echo", script, "--twin", "cluster raft nodes=3"],
        &["search", "echo", "--until", "sent == 3", "--requests", "1"],
        &["rules", "echo"],
        &["facts", "echo"],
    ] {
        let arguments = ["synod", "--lang", "en"].iter().chain(command).map(Into::into);
        assert_eq!(cli::run(arguments), ExitCode::SUCCESS, "{command:?}");
    }
    let mut session = Session::new(Setup::new(&ENTRY)).unwrap();
    for line in ["request n1 hello", "step 2", "crash n3", "branch other"] {
        session.read(line, &mut |_| {}).unwrap();
    }
    for language in [Language::En, Language::Zh] {
        for pane in view_names() {
            let placed = LocatedText { text: pane.into(), column: 1 };
            let shown = session.show(Some(&placed), language.catalog());
            assert!(
                shown.is_ok() || ["twin", "compare", "why-not", "members"].contains(&pane),
                "{pane}: {shown:?}"
            );
        }
    }
}

#[test]
fn an_external_protocol_has_leaders_if_it_records_them_and_counts_no_rounds() {
    static LED: [Fact; 1] = [Fact::from_state("led", "list", |_| Datum::Nothing)];
    let session = Session::new(Setup::new(&ENTRY)).unwrap();
    let has_leaders = |facts: &'static [Fact], epoch_kind| {
        let mut state = session.facts();
        state.profile =
            Box::leak(Box::new(Profile { facts, epoch_kind, ..Profile::defaults(Family::Leaderless) }));
        state.has_leaders()
    };

    for kind in [Some(EpochKind::Term), Some(EpochKind::View), None] {
        assert!(has_leaders(&LED, kind), "{kind:?}");
        assert!(!has_leaders(&[], kind), "{kind:?}");
    }
    assert!(!has_leaders(&LED, Some(EpochKind::Round)));
}
