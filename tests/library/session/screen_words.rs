//! Every word that the screen uses for a column, a view, a protocol, a message or an action can be typed.

use crate::explain::explanations::{output, play};
use synod::catalog::{self, PROTOCOLS};
use synod::expr::CompiledExpr;
use synod::i18n::{Language, MessageCatalog};
use synod::session::show::VIEWS;
use synod::session::{Outcome, Session};
use synod::tui::lab::panes::Pane;

const BUSY: &str = "raft nodes=3; fire n2 election; settle; request n2 k=1";

fn english() -> &'static MessageCatalog {
    Language::En.catalog()
}

fn show(session: &mut Session, view: &str) -> Result<String, String> {
    let Ok(Outcome::Show(view)) = session.read(&format!("show {view}"), &mut |_| {}) else {
        panic!("{view}")
    };
    session.show(view.as_ref(), english()).map_err(|error| error.message.key.into())
}

#[test]
fn the_title_of_each_protocol_names_it() {
    for entry in PROTOCOLS {
        let key = format!("protocol.{}", entry.profile.name);
        let title = english().get(&key).replace(' ', "-");
        assert_eq!(catalog::protocol(&title).unwrap().profile.name, entry.profile.name);
    }
    assert!(play("raft; cluster 2PC").script().contains("cluster two-phase-commit"));
}

#[test]
fn the_heading_of_each_column_is_a_fact() {
    for profile in PROTOCOLS.iter().map(|entry| entry.profile) {
        let facts = play(&format!("{} nodes=3", profile.name)).facts();
        let columns = profile.columns(&facts.config).into_iter().map(|column| column.field);
        for field in columns.chain(profile.fact_fields()) {
            let heading = english().field(field).replace(' ', "_");
            for node in ["n1", "nodes[0]"] {
                let expression = CompiledExpr::new(&format!("{node}.{heading}"), profile, 3);
                let value = expression.and_then(|expression| expression.value(&facts));
                assert!(value.is_ok(), "{heading} in {}: {value:?}", profile.name);
            }
        }
    }
}

#[test]
fn a_heading_has_the_value_of_its_field() {
    let mut session = play(&format!("{BUSY}; settle"));
    for condition in [
        "n2.term == 1 and leaders[0].term == 1 and n2.log[0].term == 1",
        "n2.commitIndex == 1 and n1.votedFor == 'n2' and n2.nextIndex == n2.next_index",
        "nodes|selectattr('votedFor', 'eq', 'n2')|map(attribute='term')|list == [1, 1, 1]",
    ] {
        session.read(&format!("expect {condition}"), &mut |_| {}).unwrap();
    }
    let never = session.read("expect n1.votedFor == 'two'", &mut |_| {}).unwrap_err();
    assert!(never.to_string().contains("can never be `two`"), "{never}");
}

#[test]
fn the_title_of_each_view_can_be_shown() {
    // The verdicts are the result of a long search, which `synod what-if` prints.
    let panes = Pane::with_fixed_title().filter(|pane| *pane != Pane::Verdicts).map(Pane::title_key);
    let printed = VIEWS.iter().filter(|view| view.is_in_lab_menu).map(|view| format!("pane.{}", view.name));

    let mut session = play(&format!("{BUSY}; back; branch other"));
    for key in panes.chain(printed).chain([String::from("keys.sequence")]) {
        let title = english().get(&key);
        assert!(show(&mut session, title).is_ok(), "{title}: {:?}", show(&mut session, title));
    }
    assert_eq!(output(&mut session, "show possible outcomes"), output(&mut session, "show outlook"));
}

#[test]
fn the_space_time_view_is_the_sequence_diagram() {
    let mut session = play(BUSY);
    let diagram = show(&mut session, "space-time").unwrap();
    assert!(diagram.contains("RequestVote") && diagram.contains('│'), "{diagram}");
    assert_eq!(show(&mut session, "sequence").unwrap(), diagram);
}

#[test]
fn the_label_of_each_action_is_its_command() {
    // The label's key, what follows its verb, and the command that a saved run contains.
    let actions = [
        ("keys.crash", "n1", "crash n1"),
        ("keys.restart", "n1", "restart n1"),
        ("keys.request", "n2 k=2", "request n2 k=2"),
        ("keys.time-out", "n1", "fire n1 election"),
        ("keys.time-out-of", "n2", "fire n2 heartbeat"),
        ("keys.deliver", "n2>n1", "deliver n2>n1"),
        ("keys.drop", "n2>n1", "drop n2>n1"),
        ("keys.duplicate", "n2>n1", "duplicate n2>n1"),
        ("keys.hold", "n2>n1", "hold n2>n1"),
        ("keys.links", "n1 | n2,n3", "cut n1 | n2,n3"),
        ("keys.cut-off", "n1", "cut n1 | n2,n3"),
        ("keys.delay", "n1 80ms", "slow n1 80ms"),
        ("keys.compact", "n2", "compact n2"),
        ("keys.start-over", "", "reset"),
    ];
    let session = play(BUSY);
    for (key, arguments, stored) in actions {
        let verb = english().get(key).split("{{").next().unwrap().trim().to_lowercase();
        let command = session.parse(&format!("{verb} {arguments}")).unwrap().unwrap();
        assert_eq!(command.to_string(), stored, "{key}");
    }
}

#[test]
fn a_saved_run_keeps_the_stored_names() {
    for (shown, stored) in [
        ("kill leader; restart all; kill all", "crash n2; restart n2; crash n1,n2,n3"),
        ("Write leader K=2", "request n2 K=2"),
        ("propose n2 k=2; retry 2 n1", "request n2 k=2; again 2 n1"),
        ("delay n2>n1 AppendEntries #1", "hold n2>n1 append"),
        ("delay n2>n1 80 – 120 ms", "slow n2>n1 80..120ms"),
        ("timeout leader", "fire n2 heartbeat"),
        ("inject forget-vote", "break forget-vote"),
        ("cluster primary-backup", "cluster passive"),
        ("cluster bug=forget-vote", "cluster break=forget-vote"),
    ] {
        let [shown, stored] = [shown, stored].map(|commands| play(&format!("{BUSY}; {commands}")).script());
        assert_eq!(shown, stored);
    }
}
