//! The marks, labels and results of the trail in scripted runs, which the walk's keys do not reach.

use crate::common::tier::Thin;
use crate::screen::course::{lesson, lost_task};
use crate::screen::driver::press;
use crate::screen::harness::{App, NARROW, WIDE, app, home_lab, lab, screen, until_quiet};
use synod::diagram::Visibility;
use synod::diagram::contents::ShownMessage;
use synod::i18n::Language;
use synod::session::Session;

/// Opens a script whose lines are separated by semicolons.
fn open(script: &str) -> App {
    let (session, stop) = Session::from_script(&format!("cluster {}", script.replace("; ", "\n"))).unwrap();
    assert!(stop.is_none(), "{stop:?}");
    let mut app = app(session, Language::En);
    app.screens.lab_mut().unwrap().explain_last_phase();
    app
}

/// Asserts that one row of the screen has all these texts, and returns its number.
#[track_caller]
fn row_with(app: &mut App, texts: &[&str]) -> usize {
    let shown = screen(app, WIDE);
    let row = shown.lines().position(|row| texts.iter().all(|text| row.contains(text)));
    row.unwrap_or_else(|| panic!("{texts:?}\n{shown}"))
}

#[test]
fn a_loss_between_two_walls_is_marked_on_its_lane() {
    row_with(&mut open("raft; isolate n2; timeout n1; settle"), &["RequestVote", "╳─", "▶"]);
}

#[test]
fn a_loss_at_a_crashed_node_is_marked_where_its_lane_is_alive() {
    let mut app = open("raft; timeout n1; settle; write n1 x=1; kill n2; settle");
    row_with(&mut app, &["Append x=1", "╳", "▶"]);
}

#[test]
fn the_request_of_a_candidate_that_has_given_up_has_a_hollow_tail() {
    let mut app = open(
        "raft; timeout n3; timeout n1; deliver n1>n2; deliver n2>n1; deliver n1>n3 append; deliver n3>n2 vote",
    );
    row_with(&mut app, &["RequestVote", "○", "n2 denies n3"]);
}

#[test]
fn a_proposal_of_an_abandoned_ballot_names_that_ballot() {
    let mut app = open(
        "paxos nodes=5 option=acceptors=3; request n4 X; deliver n4>n1,n2; deliver n1,n2>n4; timeout n4; \
         deliver n4>n1,n2 prepare; deliver n1,n2>n4; deliver n4>n1 propose #2; deliver n4>n1 propose",
    );
    row_with(&mut app, &["Propose X (1.n4)", "n1 rejects X"]);
}

#[test]
fn a_row_of_denials_names_every_voter() {
    let mut app =
        open("raft; timeout n1; timeout n2; timeout n3; deliver n1>n2,n3; deliver n2,n3>n1 vote-reply");
    row_with(&mut app, &["denied", "n1 gets no vote from n2 and n3"]);
}

#[test]
fn a_refusal_does_not_hide_the_winning_vote() {
    let mut app = open("raft; timeout n3; timeout n1; deliver n1>n2,n3; deliver n2>n1");
    row_with(&mut app, &["RequestVote", "✗", "n2 votes for n1"]);
}

#[test]
fn a_reply_brings_its_heartbeat_into_view() {
    let mut app = open("raft; timeout n1; settle; write n1 x=1; settle; kill n1; timeout n2; settle");
    let request = row_with(&mut app, &["heartbeat", "n3 now follows n2"]);
    assert_eq!(row_with(&mut app, &["success", "n2 cannot"]), request + 1);
}

#[test]
fn a_silent_refusal_is_marked() {
    row_with(&mut open("primary-backup; timeout n3; write n1 x=1; deliver n1>n2,n3"), &["◆", "▶✗"]);
    let mut app = open("paxos option=refusals=off; request n1 X; request n3 Y; deliver n3>n2; deliver n1>n2");
    row_with(&mut app, &["Prepare(1.n1)", "▶✗"]);
}

#[test]
fn a_separate_proposer_is_not_said_to_have_a_promise() {
    let mut app = open(
        "paxos nodes=4 option=acceptors=3 bug=reuse-number; request n4 X; kill n4; restart n4; request n4 Y",
    );
    let shown = screen(&mut app, (200, 55));
    assert!(shown.contains("only in memory") && !shown.contains("own promise"), "{shown}");
}

#[test]
fn a_story_tags_the_row_in_which_the_correct_rule_would_act() {
    let mut app = home_lab("paxos", "b 5");
    until_quiet(&mut app);
    press(&mut app, "g");
    until_quiet(&mut app);
    row_with(&mut app, &["Promise", " bug "]);
}

#[test]
fn a_message_keeps_its_color_when_its_sender_follows_another_leader() {
    let hue_after = |script: &str| {
        let app = open(script);
        let facts = lab(&app).run.facts();
        let show = Visibility { colors_by_term: false, ..Visibility::all(facts.profile, facts.config.nodes) };
        let reply =
            facts.messages.iter().find(|flight| flight.message.kind().script_name == "append-reply").unwrap();
        ShownMessage::of(&*reply.message, facts, &show).hue
    };
    let sent = "raft; timeout n1; settle; fire n1 heartbeat; deliver n1>n3";
    assert_eq!(hue_after(sent), hue_after(&format!("{sent}; timeout n2; deliver n2>n3")));
}

#[test]
fn the_status_line_has_no_check_mark_after_a_stale_read() {
    let mut app = open("raft; timeout n1; settle; write n1 x=1; settle; read n2 x local");
    assert_eq!(row_with(&mut app, &["✗ stale read"]), 0);
}

#[test]
fn two_elections_that_cannot_be_won_are_called_a_split_vote() {
    let mut app = home_lab("raft", "N 5 → →");
    row_with(&mut app, &["Election of n1", "split vote"]);
    row_with(&mut app, &["Election of n2", "split vote"]);
    row_with(&mut home_lab("raft", "2 t 4 t →"), &["Election of n2", "cannot win"]);
}

#[test]
fn a_short_trail_does_not_begin_with_lost_replies() {
    let shown = screen(&mut home_lab("raft", "→*4 c enter space*2 k k →*3"), (80, 24));
    assert!(shown.contains("vote granted") && !shown.contains("success"), "{shown}");
}

/// The part of the row with this symbol that lies between the same walls.
fn side_with(symbol: char, shown: &str) -> &str {
    let mut sides = shown.lines().flat_map(|row| row.split('┃'));
    sides.find(|side| side.contains(symbol)).unwrap_or_else(|| panic!("{symbol}\n{shown}"))
}

#[test]
fn the_label_of_a_mark_stays_on_its_side_of_a_partition() {
    for (script, labels) in [
        ("raft nodes=3; cut n3 | n1,n2; crash n3; restart n3; timeout n3", ["restart", "重启"]),
        ("raft nodes=5; isolate n5; crash n5; restart n5", ["resta", "重启"]),
        ("raft nodes=5; isolate n3; crash n3; restart n3", ["resta", "重启"]),
    ] {
        let mut app = open(script);
        for (language, label) in [Language::En, Language::Zh].into_iter().zip(labels) {
            app.language = language;
            let shown = screen(&mut app, NARROW);
            assert!(side_with('⊕', &shown).contains(label), "{shown}");
        }
    }
}

#[test]
fn a_request_without_room_beside_a_wall_keeps_its_command() {
    let mut app = open("raft nodes=5; timeout n5; settle; isolate n5; write n5 x=7");
    for language in [Language::En, Language::Zh] {
        app.language = language;
        let shown = screen(&mut app, NARROW);
        assert_eq!(side_with('◆', &shown).trim(), "◆ x=7", "{shown}");
    }
}

#[test]
fn the_page_that_forces_a_configuration_has_room_for_its_labels() {
    let mut state = lost_task::open("last-resort", "force");
    press(&mut state, "space");
    let shown = lesson::screen(&mut state, NARROW).join("\n");
    assert!(side_with('⊕', &shown).contains("restarted, timeout"), "{shown}");
    assert!(side_with('■', &shown).contains("members forced to n3"), "{shown}");
}

#[test]
fn the_reply_to_a_heartbeat_has_one_name_in_flight_after_its_arrival_and_when_it_is_lost() {
    let runs = ["→*3 c enter →", "→*3 c enter → d", "→*4 c enter space k →*6 c enter →*2 r →*2"];
    for (keys, language) in runs.into_iter().flat_map(|it| [(it, Language::En), (it, Language::Zh)]).thin(3) {
        let mut app = home_lab("raft", keys);
        app.language = language;
        let name = language.catalog().get("message.raft.append-reply-yes");

        for shown in [NARROW, (200, 55)].map(|size| screen(&mut app, size)) {
            assert!(shown.contains(&format!(" {name} ")), "{keys}\n{shown}");
        }
    }

    // Where there is room, the label also says what is answered.
    let with_room = screen(&mut home_lab("raft", "→*3 c enter → d"), (200, 55));
    assert!(with_room.contains(" success (heartbeat) "), "{with_room}");

    let after_write = screen(&mut home_lab("raft", "→*4 c enter → d"), (200, 55));
    assert!(after_write.contains("success") && !after_write.contains("(heartbeat)"), "{after_write}");
}
