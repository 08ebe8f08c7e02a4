//! A page shows the events and the messages that it is about, and a lesson can leave out or add parts of its picture.

use crate::common::tier::Thin;
use crate::screen::app::touch;
use crate::screen::course::lesson::{NORMAL, lesson_after, screen};
use crate::screen::course::lesson_pages::open_source;
use crate::screen::driver::press;
use crate::screen::harness::assert_text_snapshot;
use synod::i18n::Language;
use synod::teaching::lesson::{Lesson, lesson};

const HEAD: &str = "schema = 2\nid = 'own'\nchapter = 'raft'\norder = 9\nlevel = 'easy'\nminutes = 1\n\
                    languages = ['en']\ntitle.en = 'Own'\nobjective.en = 'Look.'\n";
const RAFT: &str = "protocol = 'raft'\nfocused = true\nshow = ['role', 'term', 'log', 'clients']\n\
                    start = ['timeout n1', 'settle']\n";
/// Two proposers have each sent three Prepare messages.
const PAXOS: &str = "protocol = 'paxos'\nfocused = true\nnodes = 5\noptions = { acceptors = '3' }\n\
                     show = ['promised', 'accepted']\nstart = ['request n4 X', 'request n5 Y']\n";
const PROMISE: &str = "beat = [{ do = ['deliver n4>n1 prepare'], say.en = 'One.' }]\n";
const WRITE: &str = "start = ['request n1 x=1', 'settle']\n";

fn source(cluster: &str, task: &str) -> String {
    format!("{HEAD}[cluster]\n{cluster}\n[[task]]\nid = 'first'\ntext.en = 'Look.'\n{task}")
}

fn page(cluster: &str, task: &str, keys: &str) -> String {
    let mut state = open_source(&source(cluster, task));
    press(&mut state, keys);
    screen(&mut state, NORMAL).join("\n")
}

#[track_caller]
fn assert_has(seen: &str, present: &[&str], absent: &[&str]) {
    for part in present {
        assert!(seen.contains(part), "no {part}\n{seen}");
    }
    for part in absent {
        assert!(!seen.contains(part), "{part}\n{seen}");
    }
}

#[test]
fn bands_and_twins_match_their_snapshots() {
    for language in Language::all() {
        let task = lesson("paxos-adopt").unwrap().task_index("two-reports").unwrap();
        let bands = screen(&mut lesson_after("paxos-adopt", task, "", language), NORMAL);
        assert_text_snapshot(&format!("lesson-bands-80x24-{}", language.code()), &bands.join("\n"));

        let twins = screen(&mut lesson_after("paxos-stable-leader", 1, "3 space", language), NORMAL);
        assert_text_snapshot(&format!("lesson-twins-80x24-{}", language.code()), &twins.join("\n"));
    }
}

#[test]
fn only_the_messages_that_a_task_will_deliver_or_a_page_has_sent_are_in_flight() {
    let before = page(PAXOS, PROMISE, "");
    assert_has(&before, &["Prepare(1.n4)"], &["Prepare(1.n5)"]);
    assert_eq!(before.matches('◁').count(), 1, "{before}");

    assert_has(&page(PAXOS, PROMISE, "space"), &["◀", "Promise(1.n4)", "▷"], &["◁"]);
}

#[test]
fn a_lesson_without_the_key_keeps_its_leftovers_its_table_and_its_last_picture() {
    let unfocused = PAXOS.replace("focused = true", "");

    let seen = page(&unfocused, PROMISE, "");
    assert_eq!(seen.matches('◁').count(), 6, "{seen}");
    assert!(seen.lines().any(|row| row.contains("accepted") && row.contains("ballot 1.n4")), "{seen}");

    assert_has(&page(&unfocused, "", "space"), &["n1 acceptor"], &[]);
    assert_has(&page(PAXOS, "", "space"), &[], &["n1"]);
}

#[test]
fn a_task_can_keep_or_hide_the_messages_in_flight() {
    assert_eq!(page(PAXOS, "in_flight = ['prepare']", "").matches('◁').count(), 6);
    assert_has(&page(PAXOS, &format!("hide = ['in-flight']\n{PROMISE}"), "space"), &["◀"], &["▷"]);
    assert_has(&page(PAXOS, &format!("hide = ['prepare']\n{PROMISE}"), "space"), &["▷"], &["◀"]);
}

#[test]
fn an_exercise_shows_every_message_whatever_its_lesson_hides() {
    let exercise = format!(
        "kind = 'act'\nhide = ['cluster', 'in-flight', 'prepare']\nexpect = ['n1.promised is not none']\n\
         aim.en = ['A promise.']\n{PROMISE}"
    );
    let seen = page(PAXOS, &exercise, "");
    assert_eq!(seen.matches('◁').count(), 6, "{seen}");
}

#[test]
fn the_trail_begins_with_the_last_episode_of_the_start_unless_a_task_says_otherwise() {
    let start = "start = ['request n1 x=1', 'settle', 'request n1 x=2', 'settle']\n";
    let replies = |keys: &str| page(RAFT, &format!("{start}{keys}"), "").matches("success").count();
    assert_eq!(["trail = 0", "", "trail = 4"].map(replies), [0, 1, 2]);
}

#[test]
fn a_trail_forgets_the_branch_that_a_beat_has_left() {
    let beats = "beat = [{ do = ['deliver n4>n1 prepare'], say.en = 'One.' }, \
                 { do = ['back 1', 'deliver n5>n1 prepare'], say.en = 'Two.' }]";
    assert_has(&page(PAXOS, beats, "space space"), &["Prepare(1.n5)"], &["Prepare(1.n4)"]);
}

#[test]
fn a_twin_has_its_own_trail_and_its_own_labels() {
    let task = format!(
        "{WRITE}show = ['role', 'term']\ntwin = 'cluster multi-paxos nodes=3'\nsides.en = ['A', 'B']\n\
         label = [{{ nodes = ['n1'], text.en = 'other', twin = true }}]"
    );
    let seen = page(RAFT, &task, "");
    let right: String = seen.lines().flat_map(|row| row.chars().skip(40).chain(['\n'])).collect();

    assert_has(&right, &["Propose", "Accepted", "other"], &["success"]);
    assert_eq!((seen.matches("other").count(), seen.matches("success").count()), (1, 1), "{seen}");
}

#[test]
fn a_twin_with_a_timer_bug_says_that_forced_timeouts_are_copied() {
    let task = |bug| format!("start = ['timeout n2']\ntwin = ['{bug}']\nsides.en = ['A', 'B']");
    assert_has(&page(RAFT, &task("old-heartbeat"), ""), &["timeouts copied"], &[]);
    assert_has(&page(RAFT, &task("vote-once"), ""), &[], &["timeouts copied"]);
}

#[test]
fn a_client_stands_above_its_node_and_a_finished_round_has_no_count() {
    let seen = page(RAFT, &format!("{WRITE}show = ['role', 'store', 'clients']"), "");
    let mut rows = seen.lines().skip_while(|row| !row.contains("▾ client: x=1 ✓ confirmed"));

    assert!(rows.nth(1).is_some_and(|row| row.contains("n1 leader")), "{seen}");
    assert_has(&seen, &[], &["Client", "■"]);
}

#[test]
fn a_label_follows_the_state_of_each_node_even_without_room_on_the_cards() {
    let task = "start = ['request n1 x=1', 'deliver n1>n2 append']\n\
                label = [{ nodes = ['n1', 'n2', 'n3'], text.en = 'has {}', value = 'node.log|length', \
                when = \"node.role == 'follower'\" }]";
    for size in [NORMAL, (40, 14)] {
        let seen = screen(&mut open_source(&source(RAFT, task)), size).join("\n");
        assert_eq!(["has 0", "has 1"].map(|label| seen.matches(label).count()), [1, 1], "{seen}");
    }
}

#[test]
fn an_arrow_spells_out_the_fields_that_the_text_explains() {
    let task =
        "start = ['request n1 x=1', 'settle', 'fire n1 heartbeat']\nmessage_fields = ['leader_commit']";
    assert_has(&page(RAFT, task, ""), &["(leaderCommit 1)"], &[]);

    // Two fields do not fit between two lanes.
    let task = "start = ['fire n3 election', 'settle']\nmessage_fields = ['last_log_index', 'last_log_term']";
    assert_has(&page(RAFT, task, ""), &["RequestVote", "(empty log)", "◷"], &[]);
}

#[test]
fn faulty_links_are_drawn_between_their_lanes() {
    let task = "start = ['cut n1>n2', 'slow n2>n3 200ms']\n";
    assert_has(&page(RAFT, task, ""), &["╌╳ cut: n1 → n2", "slow: n2 → n3 ●╌"], &[]);
    assert_has(&page(RAFT, &format!("{task}hide = ['links']"), ""), &[], &["cut", "slow"]);
}

#[test]
fn a_bug_appears_by_its_title_or_not_at_all() {
    let title = Language::En.catalog().get("bug.forget-vote.title");
    let task = "start = ['break forget-vote']\n";

    assert_has(&page(RAFT, task, ""), &[title], &["forget-vote"]);
    assert_has(&page(RAFT, &format!("{task}hide = ['bug']"), ""), &[], &[title, "bug"]);
}

#[test]
fn a_page_about_something_else_has_only_its_text() {
    assert_has(&page(RAFT, "hide = ['cluster']", ""), &["Look."], &["n1", "│"]);
}

#[test]
fn mistakes_in_these_keys_are_reported() {
    for (keys, error) in [
        ("hide = ['traker']", "tracker"),
        ("in_flight = ['cluster']", "cluster"),
        ("message_fields = ['leader_comit']", "leader_commit"),
        ("label = [{ nodes = ['n4'], text.en = 'x' }]", "n4"),
        ("label = [{ nodes = ['n1'], text.en = 'x', value = 'node.term' }]", "must contain"),
        ("label = [{ nodes = ['n1'], text.en = 'x', when = 'node.trem > 1' }]", "trem"),
    ] {
        let faults = Lesson::parse(source(RAFT, keys).as_bytes()).unwrap_err();
        assert!(faults[0].to_string().contains(error), "{keys}: {}", faults[0]);
    }
}

#[test]
fn the_client_of_a_value_that_has_lost_is_not_shown_as_confirmed() {
    let task = "start = ['settle']\nshow = ['promised', 'accepted', 'clients']";
    let cluster = PAXOS.replace("'request n4 X', ", "'request n4 X', 'settle', ");
    assert_has(&page(&cluster, task, ""), &["X ✓", "Y → got X"], &["Y ✓"]);
}

#[test]
fn the_trail_words_the_commands_of_an_operator() {
    let task = "start = ['request n1 x=1', 'settle', 'transfer n1>n2']";
    assert_has(&page(RAFT, task, ""), &["asked to transfer to n2"], &["n1>n2"]);
}

#[test]
fn a_follower_of_its_own_leader_is_not_called_removed() {
    let task = lesson("last-resort").unwrap().task_index("return").unwrap();
    let mut state = lesson_after("last-resort", task, "", Language::En);
    while state.screens.lesson().unwrap().runner.position().task == task {
        assert_has(&screen(&mut state, NORMAL).join("\n"), &[], &["n1 removed", "n2 removed"]);
        if !crate::screen::course::one_picture::turn_page(&mut state) {
            break;
        }
    }
}

#[test]
fn compared_runs_both_show_their_cut_links() {
    let task = "start = ['cut n1-n3']\ntwin = 'cluster raft nodes=4'\nsides.en = ['A', 'B']";
    for size in [NORMAL, (100, 30), (120, 36)] {
        let seen = screen(&mut open_source(&source(RAFT, task)), size).join("\n");
        assert_eq!(seen.matches("cut").count(), 2, "{seen}");
    }
}

#[test]
fn tight_lanes_show_the_newest_message() {
    let requests: Vec<String> = (1..=12).map(|value| format!("request n1 x={value}")).collect();
    let task = format!("start = {:?}", [&requests[..], &["fire n3 election".into()]].concat());
    assert_has(&page(RAFT, &task, ""), &["RequestVote", "↑"], &["↓"]);
}

#[test]
fn a_long_label_is_wrapped() {
    let task = "label = [{ nodes = ['n2'], text.en = 'the copy that is kept in the cellar' }]";
    assert_has(&page(RAFT, task, ""), &["the copy", "cellar"], &["…"]);
}

#[test]
fn a_story_keeps_its_value_its_tiles_and_every_line_of_a_label() {
    let words = ["grants", "nobody", "anything", "whatever"];
    for count in (1..=words.len()).thin(3) {
        let task = format!(
            "start = ['request n1 balance+=20', 'settle']\nshow = ['role', 'store']\n\
             label = [{{ nodes = ['n1'], text.en = '{}' }}]\n[story]\nvalue.en = '${{}}'",
            words[..count].join(" ")
        );
        for size in [(44, 14), (60, 14), (80, 14)] {
            let seen = touch::picture(&mut open_source(&source(RAFT, &task)), size);
            let cards: Vec<&str> = seen.lines().take_while(|row| !row.contains("Append")).collect();
            assert_has(&cards.join("\n"), &[&words[..count], &["$20", "+20"]].concat(), &[]);
        }
    }
}

#[test]
fn a_client_names_its_node_if_that_has_no_card() {
    let task = format!("{WRITE}show = ['n2', 'n3', 'role', 'clients']");
    for cluster in [RAFT, &RAFT.replace("focused = true", "")] {
        assert_has(&page(cluster, &task, ""), &["client of n1: x=1 confirmed"], &["n1 leader", "▾"]);
    }
}

#[test]
fn a_touch_screen_colors_a_name_only_if_it_means_one_card() {
    let colors = |task: &str| touch::panel(&open_source(&source(RAFT, task))).node_colors.len();
    let twin = "twin = 'cluster raft nodes=4'\nsides.en = ['A', 'B']";
    assert_eq!(["", twin, "hide = ['cluster']"].map(colors), [3, 0, 0]);
}

#[test]
fn the_timers_of_compared_runs_have_one_scale() {
    let task = lesson("raft-split-vote").unwrap().task_index("thousand").unwrap();
    let state = lesson_after("raft-split-vote", task, "", Language::En);
    let page = state.screens.lesson().unwrap();

    let [left, right] = [&page.board_state, &page.twin.as_ref().unwrap().board_state].map(|overview| {
        let cells = overview.table.columns.iter().flat_map(|column| &column.cells);
        cells.filter_map(|cell| cell.timer_progress).map(|(_, total_ms)| total_ms).collect::<Vec<_>>()
    });
    assert!(!left.is_empty());
    assert_eq!(left, right);
}

#[test]
fn a_mystery_opens_no_lab_with_the_moves_that_its_exercise_asks_for() {
    for letter in ('a'..='f').thin(3) {
        let id = format!("mystery-{letter}");
        let failure = lesson(&id).unwrap().task_index("failure").unwrap();
        assert!(lesson_after(&id, failure, "tab", Language::En).screens.lab().is_none(), "{id}");
        assert!(lesson_after(&id, failure + 1, "tab", Language::En).screens.lab().is_some(), "{id}");
    }
}

#[test]
fn a_proposal_that_is_shut_out_is_marked_as_rejected() {
    let mut state = crate::screen::course::lost_task::open("paxos-four-messages", "overtake");
    press(&mut state, "↑ → ↑ →");
    let rows = screen(&mut state, (120, 30));
    let proposal = rows.iter().find(|row| row.contains("Propose(1.n4, Momo)")).unwrap();
    assert_eq!(proposal.matches('✗').count(), 3, "{}", rows.join("\n"));
}
