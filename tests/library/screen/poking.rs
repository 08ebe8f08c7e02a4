//! Killing and driving: requests, playback, branches, the palette, saved runs, and breaking a rule.

use crate::common::in_own_process;
use crate::common::random::Numbers;
use crate::common::tier::{by_tier, sample};
use crate::screen::algorithm::wait_for;
use crate::screen::driving::{home_lab, labels};
use crate::screen::harness::{App, app, lab, press, screen, session, theme};
use crate::screen::touch::{open, panel, tap};
use std::collections::BTreeSet;
use std::time::Duration;
use synod::catalog::PROTOCOLS;
use synod::i18n::Language;
use synod::model::{Answer, Event, NodeId};
use synod::session::Session;
use synod::storage::settings::Settings;
use synod::tui::overlay::Overlay;
use synod::tui::state::touch::Picture;
use synod::tui::state::{Action, Lab, State, UiCommand, keys};
use synod::tui::update;

const SMALL: (u16, u16) = (80, 24);
const NORMAL: (u16, u16) = (120, 36);

fn node(number: u8) -> NodeId {
    NodeId::new(number).unwrap()
}

fn last_event(app: &App) -> Event {
    lab(app).session.history().last().unwrap().event.clone()
}

fn words(app: &mut App, size: (u16, u16)) -> String {
    screen(app, size).split_whitespace().collect::<Vec<_>>().join(" ")
}

/// Lets this many quarters of a second pass.
fn play(app: &mut App, quarters: usize) {
    for _ in 0..quarters {
        app.pass(Duration::from_millis(250));
    }
}

fn confirmed(app: &App) -> usize {
    lab(app).facts.clients.newest().filter(|(_, request)| matches!(request.answer, Answer::Told(_))).count()
}

#[test]
fn a_second_k_leaves_a_proposal_with_one_acceptor() {
    let mut app = home_lab("paxos", "→→→ kk→→");
    assert!(lab(&app).facts.messages.is_empty());
    press(&mut app, ":expect nodes|rejectattr('accepted_value', 'none')|list|length == 1\r");
    assert!(screen(&mut app, NORMAL).contains("True:"));

    let mut state = open("lab=cluster raft nodes=5\nfire n1 election", Language::En);
    tap(&mut state, &["crash", "drop-sent"]);
    assert!(state.screens.lab().unwrap().facts.messages.is_empty());
}

#[test]
fn a_request_goes_to_the_leader_unless_the_user_insists() {
    for (protocol, keys) in [("raft", "→→→"), ("passive", ""), ("two-phase-commit", "")] {
        let mut app = home_lab(protocol, &format!("{keys}3c"));
        assert!(screen(&mut app, SMALL).contains("n3 would reject a request now, so this one goes to n1."));
        press(&mut app, "\r");
        assert!(matches!(last_event(&app), Event::Request(to, _) if to == node(1)), "{protocol}");
        assert!(screen(&mut app, SMALL).contains("The request went to n1, because n3"), "{protocol}");
        press(&mut app, "c\t\r");
        assert!(matches!(last_event(&app), Event::Request(to, _) if to == node(3)), "{protocol}");

        press(&mut app, "kc\t");
        assert!(screen(&mut app, SMALL).contains("n3 is down, so this request goes to n1."));
    }
    assert!(words(&mut home_lab("raft", "→→→kc"), SMALL).contains("no other node would take a request"));

    let mut state = open("lab=cluster raft nodes=3\nfire n1 election\nsettle", Language::En);
    tap(&mut state, &["node-2", "request", "other-node", "next"]);
    assert!(state.screens.lab().unwrap().session.script().ends_with("request n2 x=1\n"));
}

#[test]
fn writes_keep_arriving_while_the_run_plays() {
    for entry in PROTOCOLS {
        let mut app = home_lab(entry.profile.name, "p");
        play(&mut app, 130);
        let takes_one = entry.profile.purpose.one;
        assert_eq!(lab(&app).clock.playing, !takes_one, "{}", entry.profile.name);
        assert!(
            if takes_one { confirmed(&app) == 1 } else { confirmed(&app) >= 3 },
            "{}",
            entry.profile.name
        );
        assert!(screen(&mut app, SMALL).contains(if takes_one { "paused" } else { "playing" }));
    }
}

#[test]
fn the_logs_move_while_nodes_are_killed_restarted_and_cut_off() {
    for protocol in ["raft", "multi-paxos"] {
        let mut app = home_lab(protocol, "p");
        for keys in ["", "k", "1r", "x2", "x\r"] {
            let before = confirmed(&app);
            press(&mut app, keys);
            play(&mut app, 70);
            assert!(confirmed(&app) > before, "{protocol} after {keys:?}");
        }
        assert!(lab(&app).facts.ledger.violations.is_empty());
    }
}

#[test]
fn automatic_writes_can_be_turned_off_and_never_enter_a_replay() {
    let mut app = home_lab("raft", "→→→");
    app.act("writes");
    press(&mut app, "p");
    play(&mut app, 30);
    assert!(lab(&app).facts.clients.is_empty());

    app.act("writes");
    press(&mut app, ":back 20\r");
    assert!(!lab(&app).clock.playing, "going back pauses");
    press(&mut app, "p");
    play(&mut app, 30);
    assert!(!lab(&app).facts.clients.is_empty() && lab(&app).session.history().branches().len() == 1);
}

#[test]
fn a_new_branch_is_named_and_shown_beside_the_one_that_was_left() {
    for size in [SMALL, NORMAL] {
        let mut app = home_lab("raft", "→→→k←c\r→→←←tv3");
        let shown = screen(&mut app, size);
        assert!(shown.lines().next().unwrap().contains("branch-3"), "{shown}");
        let has_row =
            |name: &str| shown.lines().any(|row| row.chars().skip(1).collect::<String>().starts_with(name));
        assert!(has_row("branch-2") && has_row("branch-3") && shown.contains(":switch branch-2"), "{shown}");
    }

    let mut state = open("lab=cluster raft nodes=3\nfire n1 election", Language::En);
    tap(&mut state, &["crash", "more", "back", "skip", "switch"]);
    assert_eq!(state.screens.lab().unwrap().facts.down().len(), 1);
}

#[test]
fn a_message_that_cannot_arrive_is_not_selected_while_another_can() {
    for victim in ["2", "3", "4", "5"] {
        let mut app = home_lab("raft", &format!("→{victim}k"));
        for _ in 0..6 {
            let selected = lab(&app).selected_message().unwrap().clone();
            assert!(lab(&app).arrives(&selected));
            press(&mut app, " ");
            assert_eq!(last_event(&app), Event::Deliver(selected.letter.id()));
        }
    }
}

#[test]
fn the_ready_made_partitions_keep_neighbors_together() {
    for nodes in 3..=9_u8 {
        for keys in ["x1", "x2", "3x1", "3x2", "2k3x1"] {
            let app = home_lab("raft", &format!(":cluster nodes={nodes}\r{keys}"));
            let is_border = |number: &u8| lab(&app).facts.is_cut(node(*number), node(number % nodes + 1));
            assert_eq!((1..=nodes).filter(is_border).count(), 2, "{nodes} nodes, {keys}");
        }
    }
}

fn first_found(protocol: &str, keys: &str, query: &str) -> (App, String) {
    let mut app = home_lab(protocol, keys);
    let _ = app.key(keys::key("ctrl-p").0);
    app.paste(query);
    let Some(Overlay::Menu(menu)) = app.screens.overlay() else { panic!("the palette is not open") };
    let first = menu.visible_items().first().map(|item| app.catalog().format(&item.label));
    (app, first.unwrap_or_else(|| panic!("nothing matches {query}")))
}

#[test]
fn the_palette_finds_questions_situations_and_lessons_before_bugs() {
    for (query, start) in [
        ("no leader", "Why is there no leader?"),
        ("figure 8", "Figure 8"),
        ("split brain", "Split brain"),
        ("quorum", "Lesson: "),
        ("random-leader", "inject random-leader"),
        ("forget vote", "inject forget-vote"),
    ] {
        let (_, first) = first_found("raft", "", query);
        assert!(first.starts_with(start), "{query}: {first}");
    }
    for query in ["no leader", "leader", "vote", "commit", "forget", "log", "term", "majority"] {
        let (mut app, first) = first_found("raft", "→→→", query);
        press(&mut app, "\r");
        assert!(app.screens.lab().is_none_or(|lab| lab.facts.broken.is_empty()), "{query}: {first}");
    }

    let (mut app, _) = first_found("raft", "→→→", "quorum");
    press(&mut app, "\r");
    assert!(app.screens.lesson().is_some() && app.previous_lab.is_some());
}

/// Saves the run, opens the file, and compares the two.
fn assert_replays(app: &mut App, typed: &str) {
    update::perform(app, UiCommand::Action(Action::RunText("save! run.synod".into())));
    assert!(words(app, NORMAL).contains("in the shell with `synod lab run.synod`"), "{typed}");

    let script = std::fs::read_to_string("run.synod").unwrap();
    let (opened, stop) = Session::from_script(&script).unwrap();
    assert!(stop.is_none(), "{typed:?}: {}\n{script}", stop.unwrap());
    let session = &lab(app).session;
    assert_eq!(opened.present().fingerprint(), session.present().fingerprint(), "{typed:?}\n{script}");
    assert_eq!(opened.history().cursor(), session.history().cursor(), "{typed:?}\n{script}");
    assert_eq!(opened.history().branch().name, session.history().branch().name, "{typed:?}\n{script}");
    assert_eq!(opened.script(), script, "{typed:?}");
}

#[test]
fn every_run_that_is_saved_after_random_keys_replays() {
    const KEYS: [&str; 32] = [
        "→",
        "→",
        "→→→",
        "→→",
        " ",
        "  ",
        "←",
        "←←←",
        "n",
        "k",
        "kk",
        "r",
        "c\r",
        "c\t\r",
        "t",
        "1",
        "2",
        "4",
        "d",
        "↓\r",
        "x1",
        "x2",
        "x3",
        "xx",
        "xh",
        "b1",
        "N1",
        "N23",
        "N6",
        ":switch main\r",
        ":switch run-1\r",
        ":branch mine\r",
    ];
    const ACTIONS: [&str; 10] =
        ["add", "add", "promote", "remove", "hold", "duplicate", "compact", "transfer", "first", "play"];

    in_own_process(|| {
        let mut app = home_lab("raft", "x\r");
        app.act("add");
        assert_replays(&mut app, "a partition, and then a new node");

        for keys in ["→N23:switch run-1\rN1→:switch run-1\r", "→N23:switch run-1\rN1→:switch run-2\r"]
        {
            assert_replays(&mut home_lab("raft", keys), keys);
        }

        let mut random = Numbers(11);
        // Every other run is Raft, which has the most actions.
        let protocols = PROTOCOLS.iter().flat_map(|entry| [entry.profile.name, "raft"]);
        for protocol in protocols.cycle().take(by_tier(12, 600)) {
            let mut app = home_lab(protocol, "");
            let mut typed = format!("{protocol}:");
            for _ in 0..by_tier(12, 40) {
                if random.below(4) == 0 {
                    let name = random.one_of(&ACTIONS);
                    typed += &format!(" <{name}>");
                    if let Ok(command) = keys::by_name(name).unwrap().command(lab(&app)) {
                        update::perform(&mut app, command);
                    }
                } else {
                    let keys = random.one_of(&KEYS);
                    typed += &format!("|{keys}");
                    press(&mut app, keys);
                }
                app.screens.close_overlay();
                play(&mut app, 2);
            }
            assert_replays(&mut app, &typed);
        }
    });
}

#[test]
fn starting_over_leaves_an_older_format_behind() {
    let mut state = open("lab=cluster raft nodes=3 format=3\nfire n1 election", Language::En);
    tap(&mut state, &["new-run", "option-0"]);
    let script = state.screens.lab().unwrap().session.script();
    assert!(
        script.starts_with("cluster raft") && !script.lines().last().unwrap().contains("format=3"),
        "{script}"
    );
}

/// Plays until the run pauses.
fn play_on(app: &mut App) {
    press(app, "g");
    while lab(app).clock.playing {
        play(app, 1);
    }
}

#[test]
fn four_keys_break_a_rule_and_show_the_step_that_does_the_harm() {
    let mut app = App(open("", Language::En));
    super::home::open(&mut app, &["break"]);
    assert!(lab(&app).facts.newest_leader().is_some());
    assert!((8..=10).contains(&labels(&app).len()), "{:?}", labels(&app));

    press(&mut app, "\r");
    wait_for(&mut app, "Unsafe: another run elects two leaders");
    assert!(screen(&mut app, NORMAL).lines().next().unwrap().contains("this run"));

    play_on(&mut app);
    let acted = lab(&app).session.history().last().unwrap().clone();
    assert!(acted.reasons.iter().any(|reason| reason.broken.is_some()));
    assert!(screen(&mut app, NORMAL).contains(&format!("the bug acts here, in step {}", acted.number)));

    play_on(&mut app);
    assert!(lab(&app).facts.ledger.violations.iter().any(|it| it.guarantee == "election_safety"));
    let shown = words(&mut app, NORMAL);
    assert!(shown.contains(&format!("The bug acted in step {}", acted.number)), "{shown}");
    assert!(!shown.contains("another run") && !shown.contains("stale"), "{shown}");

    // The next phase would hide the violation, so only a single step leads past it.
    let violated_at = lab(&app).facts.step;
    press(&mut app, "→");
    let shown = words(&mut app, NORMAL);
    assert!(shown.contains(&format!("The bug acted in step {}", acted.number)), "{shown}");
    assert_eq!(lab(&app).facts.step, violated_at);
    press(&mut app, " ");
    assert_eq!(lab(&app).facts.step, violated_at + 1);

    press(&mut app, ":switch run-1\r");
    assert!(lab(&app).facts.ledger.violations.is_empty());
}

#[test]
fn g_waits_for_the_search_and_works_after_the_algorithm_is_closed() {
    for keys in ["b1g", "b1\u{1b}g"] {
        let mut app = home_lab("raft", keys);
        assert!(words(&mut app, NORMAL).contains("Searching for a failing run"));
        while !lab(&app).clock.playing {
            assert!(app.wake_in().is_some());
            std::thread::sleep(Duration::from_millis(20));
            app.pass(Duration::ZERO);
        }
        assert_eq!(lab(&app).session.other_runs().count(), 1);
    }
}

#[test]
fn r_restarts_the_killed_leader_after_the_selection_has_moved_on() {
    let app = home_lab("raft", "→→→kk:run until leaders|length == 1\rr");
    assert_eq!(last_event(&app), Event::Restart(node(1)));
}

#[test]
fn every_instructive_bug_leads_to_a_violation() {
    for entry in PROTOCOLS.iter().filter(|entry| entry.profile.bugs().next().is_some()) {
        let bugs = labels(&home_lab(entry.profile.name, "b")).len() - 2;
        assert!((1..=8).contains(&bugs), "{}", entry.profile.name);
        for digit in sample(1..=bugs, 8) {
            let mut app = home_lab(entry.profile.name, &format!("b{digit}"));
            wait_for(&mut app, "Unsafe: another run");
            play_on(&mut app);
            if lab(&app).session.history().has_future() {
                play_on(&mut app);
            }
            assert!(!lab(&app).session.history().has_future(), "two stops at most");
            assert!(!lab(&app).facts.ledger.violations.is_empty(), "{} {digit}", entry.profile.name);
        }
    }
}

#[test]
fn the_menu_of_a_line_quotes_the_line() {
    let mut app = home_lab("raft", "ab\r");
    assert!(
        words(&mut app, (160, 45)).contains("“if my (last term, length) is"),
        "{}",
        screen(&mut app, (160, 45))
    );
}

#[test]
fn on_a_phone_the_failing_run_plays_with_the_cluster_in_view() {
    let mut state = open("lab=cluster raft nodes=3", Language::En);
    tap(&mut state, &["more", "break", "option-0"]);
    while panel(&state).button("watch").is_none() {
        std::thread::sleep(Duration::from_millis(20));
        update::tick(&mut state, Duration::ZERO);
    }
    tap(&mut state, &["watch"]);
    assert!(state.screens.lab().unwrap().clock.playing && panel(&state).picture == Picture::Tall);
}

#[test]
fn no_successor_is_suggested_without_a_majority() {
    let app = home_lab("paxos", "→→→→1k2k3k");
    assert_eq!(lab(&app).hint.as_ref().unwrap().key, "hint.no-majority");
}

#[test]
fn a_blocked_transaction_names_the_participants_that_wait() {
    for (keys, blocked) in [("→→→1kk→", "n2 and n3 are"), ("→→→ 1kk→→", "n2 is")] {
        let shown = words(&mut home_lab("two-phase-commit", keys), NORMAL);
        assert!(
            shown.contains(&format!(
                "{blocked} blocked at least until the coordinator restarts. Press 1, then r"
            )),
            "{shown}"
        );
    }
}

#[test]
fn an_idle_leader_says_what_would_commit_an_entry_of_an_earlier_term() {
    let lines = ["fire n1 election", "settle", "request n1 x=1", "crash n1", "settle", "fire n2 election"];
    let mut app = app(session("raft", &[], &lines), Language::En);
    press(&mut app, &"→".repeat(10));
    let shown = words(&mut app, NORMAL);
    assert!(shown.contains("Entry 1, from an earlier term, is not committed. Press c"), "{shown}");
}

#[test]
fn participants_that_all_abort_a_committed_transaction_violate_atomicity() {
    let lines = ["request n1 n2-=30 n3+=30", "step 4", "cut n1 | n2,n3", "run 1s"];
    let mut app = app(session("two-phase-commit", &["abort-alone"], &lines), Language::En);
    let shown = words(&mut app, NORMAL);
    assert!(shown.contains("✗ Atomicity"), "{shown}");
    assert!(shown.contains("Commit ▸ ✗ n2 and n3 cannot commit it"), "{shown}");
}

#[test]
fn a_ballot_that_its_own_proposer_replaced_is_not_called_preempted() {
    let lines = ["request n1 X", "step 3", "fire n1 retry", "deliver n1>n2 prepare", "deliver n1>n3 prepare"];
    let shown = words(&mut app(session("paxos", &[], &lines), Language::En), NORMAL);
    assert!(shown.contains("abandoned by n1") && !shown.contains("preempted"), "{shown}");
}

#[test]
fn the_tracker_shows_no_abort_that_no_node_has_seen() {
    let mut app = home_lab("two-phase-commit", "→→1k");
    let shown = words(&mut app, NORMAL);
    assert!(shown.contains("Vote ▸ ✗ blocked"), "{shown}");
}

#[test]
fn a_saved_run_opens_at_the_prompt_and_the_run_that_was_left_is_kept() {
    in_own_process(|| {
        // The file has two runs. The current one is the first, and has two branches.
        let mut app = home_lab("raft", "→→→k←c\rN23→:switch run-1\r:save my run\r");
        let saved = lab(&app).session.script();
        let state = |app: &App| lab(app).session.present().fingerprint();

        let mut blank = home_lab("paxos", ":load my run\r");
        assert_eq!(lab(&blank).session.script(), saved);
        press(&mut blank, "B");
        assert_eq!(lab(&blank).branch(), "main");

        let mut busy = home_lab("paxos", "→→");
        let left = state(&busy);
        press(&mut busy, ":open my run\r");
        assert_eq!(state(&busy), state(&app));
        assert!(words(&mut busy, NORMAL).contains("`:switch run-1` returns"));
        assert_replays(&mut busy, "open");
        press(&mut busy, ":switch run-1\r");
        assert_eq!(state(&busy), left);

        let mut home = App(State::new(theme(), Language::En, Settings::default()));
        press(&mut home, ":open my run\r");
        assert_eq!(lab(&home).session.script(), saved);

        std::fs::write("broken", "cluster raft\ncrash n9\n").unwrap();
        for (file, answer) in [
            ("missing", "No such file"),
            ("broken", "`synod play broken` shows why"),
            ("lesson.toml", "`synod learn lesson.toml`"),
            ("", "Name the file"),
        ] {
            press(&mut app, &format!(":open {file}\r"));
            let shown = words(&mut app, NORMAL);
            assert!(shown.contains(answer), "{shown}");
            assert_eq!(lab(&app).session.script(), saved);
        }
    });
}

#[test]
fn a_decision_is_a_reply_to_a_client_that_asked_for_another_value() {
    // The client of X gives up when n1 crashes. The client of Y is then told X.
    let script = ":request n1 X\r:deliver n1>n2\r:deliver n1>n3\r:deliver n1>n4\r:deliver n2>n1\r:deliver n3>n1\r\
        :deliver n4>n1\r:crash n1\r:settle\r:restart n1\r:request n1 Y\r:settle\r";
    let app = home_lab("paxos", script);
    let history: Vec<String> = lab(&app).recap.lines().map(|line| line.text(app.catalog())).collect();
    assert!(history.iter().any(|line| line.starts_with("n1") && line.contains("replies")), "{history:?}");
}

#[test]
fn a_reply_to_a_client_that_has_given_up_is_not_reported() {
    // n1 sends x=1 to itself, crashes, and applies it after its restart.
    let mut app = home_lab("active", "→1kk1r:deliver n1>n1\r");
    let shown = words(&mut app, NORMAL);
    assert!(shown.contains("n1 applies x=1") && shown.contains("no reply"), "{shown}");
    assert!(!shown.contains("replies"), "{shown}");

    // The history is rebuilt after going back.
    press(&mut app, "2k←");
    assert!(!words(&mut app, NORMAL).contains("replies"));
    assert!(
        words(&mut home_lab("active", "→:deliver n1>n1\r"), NORMAL).contains("n1 applies x=1 and replies")
    );
}

#[test]
fn a_restarted_primary_does_not_mark_a_write_that_was_never_confirmed() {
    let shown = words(&mut home_lab("passive", "→1kk1r"), NORMAL);
    assert!(shown.contains("not confirmed") && !shown.contains("x=1 ✓"), "{shown}");
    let shown = words(&mut home_lab("passive", "→→→1k1r"), NORMAL);
    assert!(shown.contains("x=1 ✓"), "{shown}");
}

#[test]
fn a_write_that_reached_one_follower_has_a_question_about_its_chances() {
    let mut app = home_lab("raft", "→→→c\r kkw");
    let key = super::driving::digit(&app, "Can x=1 still commit?");
    press(&mut app, &key);
    let answer = lab(&app).explanation.explained.answer.iter().map(|text| app.catalog().format(text));
    let answer = answer.collect::<Vec<_>>().join(" ");
    assert!(
        answer.starts_with(
            "Yes, as long as a node that has the entry leads or can be elected. It is on n1 and "
        ),
        "{answer}"
    );
    assert!(answer.contains("can win with the votes of"), "{answer}");
}

#[test]
fn messages_that_cannot_arrive_share_a_row_in_a_full_list() {
    let shown = words(&mut home_lab("raft", "→→→x\rc\rc\r"), NORMAL);
    assert!(shown.contains("messages to n3, n4, n5 link down"), "{shown}");
}

#[test]
fn an_explanation_never_repeats_a_sentence() {
    let mut random = Numbers(13);
    for entry in PROTOCOLS.iter().cycle().take(by_tier(6, 120)) {
        let mut app = home_lab(entry.profile.name, "→→");
        for _ in 0..by_tier(8, 30) {
            press(&mut app, random.one_of(&["c\rc\r→x1", "c\r", "k", "r", "2", "x\r", "→"]));
            press(&mut app, "→");
            let texts = lab(&app).explanation_texts();
            let sentences: BTreeSet<String> = texts.iter().map(|text| app.catalog().format(text)).collect();
            assert_eq!(sentences.len(), texts.len(), "{}", lab(&app).session.script());
        }
    }
}

#[test]
fn questions_are_offered_even_when_nothing_is_open() {
    let app = home_lab("two-phase-commit", "→→→→→1kw");
    assert!(labels(&app)[0].starts_with("Why did"), "{:?}", labels(&app));
}

#[test]
fn the_history_counts_the_messages_that_a_second_k_drops() {
    let shown = words(&mut home_lab("raft", "→→→c\rkk"), NORMAL);
    assert!(shown.contains("of n1's messages are dropped"), "{shown}");
}

#[test]
fn a_step_forward_shows_the_same_as_a_jump_to_that_step() {
    let mut random = Numbers(5);
    for entry in PROTOCOLS.iter().cycle().take(by_tier(6, 120)) {
        let mut app = home_lab(entry.profile.name, "");
        for _ in 0..by_tier(15, 60) {
            press(&mut app, random.one_of(&[" ", " ", " ", " ", "c\r", "k", "r", "t", "2", "3", "x\r"]));
            if app.screens.overlay().is_some() {
                press(&mut app, "\u{1b}");
            }
            let (session, _) = Session::from_script(&lab(&app).session.script()).unwrap();
            let opened = Lab::new(session, Default::default());
            assert_eq!(lab(&app).overview.table, opened.overview.table);
            assert_eq!(lab(&app).diagram, opened.diagram);
        }
    }
}

#[test]
fn the_footer_does_not_say_that_the_network_menu_heals() {
    let mut app = home_lab("raft", ":isolate n1\r");
    let shown = words(&mut app, NORMAL);
    assert!(shown.contains("x network") && !shown.contains("x heal"), "{shown}");
}

#[test]
fn the_items_of_the_network_menu_keep_their_digits() {
    let digits = |keys| {
        let app = home_lab("raft", keys);
        let Some(Overlay::Menu(menu)) = app.screens.overlay() else { panic!("no menu after {keys}") };
        menu.items.iter().map(|item| (item.key, item.label.key.to_string())).collect::<Vec<_>>()
    };
    for keys in ["1x1x", "1x3x"] {
        assert_eq!(digits(keys)[1..], digits("1x"), "{keys}");
    }
}

#[test]
fn cards_keep_a_spent_vote_and_show_a_newer_promise() {
    assert!(words(&mut home_lab("raft", "1t→k"), SMALL).contains("voted n1"));

    let seen = words(&mut home_lab("paxos", "1c\r→→→k3c\r:deliver n3>n2 prepare\r"), NORMAL);
    assert!(seen.contains("X; promised 2.n3"), "{seen}");
}

#[test]
fn the_cards_of_nine_nodes_show_their_terms() {
    let seen = words(&mut home_lab("raft", ":cluster raft nodes=9\r1t→"), SMALL);
    assert!(seen.contains("(n9 t1)"), "{seen}");
}
