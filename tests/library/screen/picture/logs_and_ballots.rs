//! What the lab shows between the lanes and the words: entries and their fates, bands of ballots, and overlaps.

use crate::common::random::Rng;
use crate::common::tier::{Thin, by_tier};
use crate::screen::driver::press;
use crate::screen::harness::{App, NARROW, WIDE, app, home_lab, lab, screen, screen_prose, session};
use crate::screen::picture::busy_map::layout;
use ratatui::layout::Rect;
use synod::i18n::Language;
use synod::model::overview::Tone;
use synod::sim::script::LocatedText;
use synod::tui::theme::{ColorDepth, Theme, ThemeName};

const ELECTED: &str = "cluster raft nodes=5; timeout n1; settle";
/// X is chosen by n1, n2 and n3, of which only n3 is left.
const CHOSEN: &str = "cluster paxos nodes=5; partition n1,n2,n3 | n4,n5; propose n1 X; \
                      run until chosen|length > 0; kill n1,n2; settle; heal";
const SEPARATE: &str = "cluster paxos nodes=5 option=acceptors=3";

fn open(script: &str, language: Language) -> App {
    let mut app = app(session("raft", &[], &script.split("; ").collect::<Vec<_>>()), language);
    app.screens.lab_mut().unwrap().panes.has_timeline = false;
    app
}

/// The screen, with single blanks between words.
fn seen_at(script: &str, size: (u16, u16)) -> String {
    let seen = screen(&mut open(script, Language::En), size);
    seen.lines().map(|line| line.split_whitespace().collect::<Vec<_>>().join(" ") + "\n").collect()
}

#[track_caller]
fn assert_shows_once(script: &str, texts: &[&str]) {
    let seen = seen_at(script, (80, 24));
    for text in texts {
        assert_eq!(seen.matches(text).count(), 1, "{text}\n{seen}");
    }
}

fn writes(count: usize) -> String {
    (1..=count).map(|value| format!("write n1 x={value}; settle; ")).collect::<String>()
        + "fire n1 heartbeat; settle"
}

#[test]
fn each_fate_stands_once_beside_its_entry() {
    let script = format!(
        "{ELECTED}; {}; partition n1,n2 | n3,n4,n5; write n1 x=5; settle; timeout n4; settle; write n4 x=6; \
         deliver n4>n3; deliver n4>n5",
        writes(4)
    );
    assert_shows_once(
        &script,
        &[
            "Log index 1 index 2 index 3 index 4 index 5 ✓ known committed\n",
            "t1 x=5 ✗ can never commit\n",
            "t2 x=6 ◂ committed, but no\n",
            "t2 x=6 ◂ node knows it\n",
        ],
    );
}

#[test]
fn an_entry_that_its_own_leader_replicated_stays_committed_under_the_next() {
    let script = format!("{ELECTED}; write n1 x=1; kill n1; settle; timeout n2; settle");
    assert_shows_once(&script, &["t1 x=1 ◂ committed, but no node knows it"]);
    assert!(!seen_at(&script, (150, 42)).contains("may still commit"));
}

#[test]
fn the_same_logs_are_not_committed_if_a_later_leader_made_the_copies() {
    let script = format!(
        "{ELECTED}; partition n1,n2 | n3,n4,n5; write n1 x=1; settle; kill n1; heal; timeout n2; settle"
    );
    assert_shows_once(&script, &["t1 x=1 not committed: no majority within its own term"]);
}

#[test]
fn figure_8_shows_both_entries_that_can_win() {
    let (start, _) =
        include_str!("../../../../assets/situations/figure-8.synod").split_once("# The learner").unwrap();
    let script = start.lines().filter(|line| !line.starts_with('#')).collect::<Vec<_>>().join("; ");
    assert_shows_once(
        &script,
        &["t2 y=2 not committed: no majority within its own term", "t3 y=3 may still commit"],
    );
}

#[test]
fn old_entries_shrink_first() {
    assert_shows_once(
        &format!("{ELECTED}; {}", writes(6)),
        &["n5 t1✓ t1✓ t1 x=3 ✓ t1 x=4 ✓ t1 x=5 ✓ t1 x=6 ✓"],
    );
}

#[test]
fn a_snapshot_is_one_bar() {
    let mut app = open(&format!("{ELECTED}; {}; snapshot n2", writes(3)), Language::En);
    let seen = screen(&mut app, (80, 24));
    assert!(seen.contains("t1 x=1 ✓   t1 x=2 ✓   t1 x=3 ✓\n n2   t1 snapshot                  ✓"), "{seen}");
}

#[test]
fn columns_show_only_what_the_cards_do_not() {
    let written = format!("{ELECTED}; request n1 x=1");
    assert!(!seen_at(ELECTED, (100, 24)).contains("index 1"), "empty logs take no rows");
    assert!(!seen_at(&written, (99, 24)).contains("commitIndex index"));
    let wide = seen_at(&written, (100, 24));
    assert!(wide.contains("commitIndex index 1") && !wide.contains("votedFor"), "{wide}");
    assert_shows_once("cluster raft nodes=9; timeout n1; settle", &["term votedFor index 1"]);
}

#[test]
fn the_voters_with_a_committed_entry_are_marked() {
    let script =
        format!("{ELECTED}; kill n4,n5; write n1 x=1; settle; kill n1,n2; restart n4,n5; timeout n5; settle");
    assert_shows_once(&script, &["n3 t1 x=1 ◂ no vote: n5's log is empty"]);
}

#[test]
fn a_denied_vote_has_the_reason_that_all_its_voters_share() {
    // n5 has the entry of term 1, but misses x=2.
    let behind = format!("{ELECTED}; write n1 x=1; settle; kill n5");
    let same_term = format!("{behind}; write n1 x=2; settle");
    let later_term = format!("{behind}; timeout n2; settle; write n2 x=2; settle");
    let mixed = format!("{same_term}; kill n4; timeout n2; settle; write n2 x=3; settle; restart n4");
    let stands = "restart n5; timeout n5; settle; timeout n5; settle";

    let shorter_log = "no vote: n5's last entry has the same term, but its log is shorter";
    for (script, size, reason) in [
        (&same_term, WIDE, shorter_log),
        (&later_term, NARROW, "no vote: n5's last entry has an older term"),
        (&mixed, NARROW, "no vote: n5's last entry is older"),
        // One voter has too little room for the exact reason.
        (&format!("{same_term}; kill n1,n2,n3"), (70, 24), "no vote: n5's last entry is older"),
    ] {
        let seen = seen_at(&format!("{script}; {stands}"), size);
        assert!(seen.contains(reason) && !seen.contains(": no vote"), "{reason}\n{seen}");
    }
}

#[test]
fn the_acceptor_in_both_majorities_is_marked() {
    let script =
        format!("{CHOSEN}; propose n5 Y; deliver n5>n3; deliver n5>n4; deliver n5>n5; deliver n3,n4,n5>n5");
    let bands = "Ballot 1.n1 proposes X ✓ chosen\naccepted X accepted X accepted X\n┃ n3 is in both majorities\n\
                 Ballot 1.n5 proposes X instead of Y ┃\nreported X promised promised\n";
    assert_shows_once(&script, &[bands]);
    assert!(seen_at(&script, (150, 42)).contains("reported X promised promised"));
}

#[test]
fn only_acceptors_count_toward_the_majorities_of_separate_proposers() {
    let script = "cluster paxos nodes=5 option=acceptors=3; kill n3; propose n4 X; settle; kill n1; restart n3; \
                  propose n5 Y; deliver n5>n2,n3; deliver n2,n3>n5";
    assert_shows_once(
        script,
        &[
            "accepted X accepted X 1.n4 proposes X ✓ chosen\n┃ n2 is in both majorities\nreported X promised 1.n5",
        ],
    );
}

#[test]
fn nine_nodes_have_a_column_for_each_ballot() {
    let script = "cluster paxos nodes=9; propose n1 X; run until chosen|length > 0; kill n1; settle; \
                  propose n9 Y; deliver n9>n2,n3,n4,n5,n6,n7,n8,n9 prepare; deliver n2,n3,n4,n5,n6>n9 promise";
    assert_shows_once(
        script,
        &[
            "n6 2.n9 X in 1.n1 – accepted X reported X ◂",
            "n7 2.n9 X in 1.n1 – accepted X reporting X",
            "◂ in both",
            "1.n1: X",
        ],
    );
}

#[test]
fn the_ballot_that_chose_stays() {
    let script = format!("{CHOSEN}; isolate n5; propose n5 Y{}", "; timeout n5".repeat(40));
    assert_shows_once(
        &script,
        &["Ballot 1.n1 proposes X +", "accepted X accepted X accepted X", "41.n5 wants Y"],
    );
}

#[test]
fn three_proposers_have_three_bands_with_their_rejections() {
    let prepares =
        [3, 2, 1].map(|from| [1, 2, 3].map(|to| format!("; deliver n{from}>n{to} prepare")).concat());
    let script = &format!("cluster paxos; propose n3 Z; propose n2 Y; propose n1 X{}", prepares.concat());
    let rejected = "rejected rejected rejected";
    assert_shows_once(
        script,
        &[
            &format!("{rejected} 1.n1 wants X preempted"),
            &format!("{rejected} 1.n2 wants Y preempted"),
            "promise sent 1.n3 wants Z",
        ],
    );
}

#[test]
fn a_gap_holds_up_the_slot_after_it() {
    let script = "cluster multi-paxos; write n1 x=1; settle; write n1 x=2; drop n1>n2; drop n1>n3; write n1 x=3; settle";
    assert_shows_once(script, &["n3 1.n1 x=1 ✓ gap 1.n1 x=3 ✓", "n1, n2 and n3 cannot apply it"]);
}

#[test]
fn a_restarted_node_waits_for_the_first_decision_that_it_has_forgotten() {
    let script = "cluster multi-paxos; write n1 x=1; settle; kill n3; write n1 x=2; settle; restart n3; \
                  write n1 x=3; run until n1.last_applied == 3; deliver n1>n3 decide";
    assert_shows_once(script, &["n3 cannot apply it before slot 1"]);
}

#[test]
fn an_overwritten_write_and_a_stale_read_take_the_spare_row() {
    let split = format!(
        "{ELECTED}; {}; isolate n1; write n1 x=2; timeout n2; settle; write n2 x=3; settle",
        writes(1)
    );
    assert_shows_once(&format!("{split}; read n1 x local"), &["\n✗ stale read: n1 returned 1 for x"]);
    assert_shows_once(
        &format!("{split}; heal; run 200ms"),
        &["\n✗ the request x=2 to n1 is lost, but was never confirmed"],
    );
}

#[test]
fn the_loss_of_a_confirmed_write_is_never_hidden() {
    for seed in 0..by_tier(8, 80) {
        let mut random = Rng(seed);
        let script = format!(
            "cluster passive nodes={} option=ack=none; isolate n1; write n1 y=7; kill n1; settle; wipe n1; \
             timeout n2{}",
            2 + seed % 8,
            "; write n2 x=1; settle".repeat(random.below(12))
        );
        let language = [Language::En, Language::Zh][random.below(2)];
        let mut app = open(&script, language);
        app.theme = Theme::new(ThemeName::Dark, ColorDepth::None, random.below(2) == 0);

        let loss = lab(&app).run.cache().overview.table.grid.observations[0].clone();
        let text = language.catalog().format(&loss.text);
        assert!(loss.tone == Tone::Bad && text.contains("y=7"), "{text}");
        for size in [(80, 24), (80 + random.below(120) as u16, 24 + random.below(30) as u16)] {
            let seen = screen(&mut app, size);
            assert!(seen.contains(&text), "{seen}");
        }
    }
}

#[test]
fn an_overwritten_entry_is_named_with_its_fate_until_the_next_key() {
    let mut app = home_lab("raft", "→*4 c enter →*4 x 1 c enter →*7 c enter →*4 x enter →*3");
    let seen = screen_prose(&mut app, NARROW);
    assert_eq!(seen.matches("t2 x=3 ✓ ◂ replaced t1 x=2").count(), 2, "{seen}");
    assert!(seen.contains("t1 x=2 lost, but never confirmed") && !seen.contains("is lost"), "{seen}");

    press(&mut app, "space");
    assert!(!screen_prose(&mut app, NARROW).contains("◂ replaced"));
}

#[test]
fn entries_that_are_cut_off_are_named_too() {
    let script = format!(
        "{ELECTED}; isolate n1; write n1 x=1; write n1 x=2; settle; timeout n2; settle; heal; write n2 x=1; deliver n2>n1"
    );
    assert_shows_once(&script, &["replaced t1 x=1, t1 x=2"]);
}

#[test]
fn a_band_is_one_row_beside_separate_proposers() {
    let seen = screen_prose(&mut home_lab("paxos", "→*2 5 c enter →*3"), NARROW);
    assert!(
        seen.contains(
            "rejected X 1.n4 proposes X preempted promise sent promise sent promise sent 1.n5 wants Y"
        ),
        "{seen}"
    );
}

#[test]
fn the_overlap_has_only_the_promises_that_the_proposer_has_counted() {
    let asked =
        format!("{SEPARATE}; kill n3; propose n4 X; settle; restart n3; propose n5 Y; deliver n5>n1,n2,n3");
    assert_shows_once(
        &format!("{asked}; drop n1>n5; deliver n2,n3>n5"),
        &["┃ n2 is in both majorities", "report lost reported X promised"],
    );
    for script in [format!("{asked}; drop n1,n2>n5; deliver n3>n5"), asked] {
        assert!(!seen_at(&script, NARROW).contains("in both"), "{script}");
    }
}

#[test]
fn two_chosen_values_do_not_look_like_failed_ballots() {
    let script = format!("{SEPARATE} bug=skip-prepare; propose n4 X; settle; propose n5 Y; settle");
    assert_shows_once(&script, &["proposes X chosen", "proposes Y chosen"]);
}

#[test]
fn a_given_ballot_is_preempted_only_if_it_cannot_have_chosen() {
    for (second, is_preempted) in [("7.n5:red", false), ("promised=7.n5", true)] {
        let given = format!("given n1 5.n4:red;n2 {second};n3 promised=7.n5");
        let seen = seen_at(&format!("{SEPARATE}; {given}"), NARROW);
        assert_eq!(seen.contains("preempted"), is_preempted, "{seen}");
    }
}

#[test]
fn a_lost_request_is_told_apart_from_a_confirmed_one_with_the_same_command() {
    let script = format!(
        "{ELECTED}; isolate n1; write n1 x=1; settle; timeout n2; settle; write n2 x=1; settle; heal; run 200ms"
    );
    assert_shows_once(&script, &["x=1 to n1 is lost"]);
}

#[test]
fn futile_ballots_are_hidden_before_one_with_an_acceptance() {
    for timeouts in [2, 40].thin(2) {
        let mut app = home_lab("paxos", &format!("→*3 space d d d t*{timeouts}"));
        for size in [NARROW, (120, 36)] {
            let seen = screen_prose(&mut app, size);
            let newest = format!("{}.n4 wants X", timeouts + 1);
            assert!(seen.contains("accepted X 1.n4 proposes X") && seen.contains(&newest), "{seen}");
        }
    }
}

/// n1 has accepted tea=1 in slot 2, and has then learned that jam=1 is chosen there.
const LOSING_VALUE: &str = "cluster multi-paxos option=elections=on; timeout n1; settle; write n1 a=1; settle; \
                            isolate n1; write n1 tea=1; settle; timeout n2; settle; write n2 jam=1; settle; heal; \
                            run until n1.last_applied == 2";

#[test]
fn a_value_that_is_only_learned_has_no_ballot_and_replaces_nothing() {
    for (language, replaced) in [(Language::En, "replaced"), (Language::Zh, "覆盖")] {
        let mut app = open(LOSING_VALUE, language);
        press(&mut app, "← space");
        let seen = screen_prose(&mut app, NARROW);
        assert!(seen.contains("n1 1.n1 a=1 ✓ jam=1 ✓ n2 1.n1 a=1 ✓ 2.n2 jam=1 ✓"), "{seen}");
        assert!(!seen.contains(replaced), "{seen}");

        press(&mut app, "1 k");
        assert!(screen_prose(&mut app, NARROW).contains("n1 1.n1 a=1 1.n1 tea=1"));
    }
}

#[test]
fn the_printed_logs_tick_only_the_chosen_value() {
    let session = session("raft", &[], &LOSING_VALUE.split("; ").collect::<Vec<_>>());
    let view = LocatedText { text: "logs".into(), column: 1 };
    let logs = session.show(Some(&view), Language::En.catalog()).unwrap();
    let expected = ["n1 1=1.n1:a=1✓ 2=1.n1:tea=1 (jam=1✓)", "n2 1=1.n1:a=1✓ 2=2.n2:jam=1✓"];
    assert_eq!(logs.lines().take(2).collect::<Vec<_>>(), expected);
}

/// The ballots that have a band on a screen of this size.
fn ballots_with_bands(app: &mut App, size: (u16, u16)) -> Vec<String> {
    let text = screen(app, size);
    let table = layout(app, Rect::new(0, 0, size.0, size.1)).table;

    let rows = text.lines().skip(table.y.into()).take(table.height.into());
    // The sentence about two majorities may name their ballots.
    let words = rows.flat_map(|row| row.split(' ').take_while(|word| *word != "both"));
    words.filter(|word| word.contains(".n")).map(String::from).collect()
}

#[test]
fn the_table_grows_to_eight_ballots_while_the_lanes_keep_their_height() {
    let mut app = home_lab("paxos", "→ 1 k 2 k 4");
    for ballots in 2..=10 {
        press(&mut app, "t");
        assert_eq!(ballots_with_bands(&mut app, (200, 50)).len(), ballots.min(8));
        assert_eq!(ballots_with_bands(&mut app, NARROW).len(), ballots.min(3));
        assert!(layout(&app, Rect::new(0, 0, 120, 30)).map.height >= 16);
    }
}

#[test]
fn a_reported_ballot_keeps_its_band_and_is_the_one_that_an_answer_cites() {
    let mut app = home_lab("paxos", "→*4 k 5 c enter →*3 k 4 r c enter → →");
    for size in [NARROW, (120, 30), WIDE] {
        assert_eq!(ballots_with_bands(&mut app, size), ["1.n4", "1.n5", "2.n4"], "{size:?}");
    }

    press(&mut app, "w enter");
    let text = screen_prose(&mut app, WIDE);
    assert!(text.contains("reported X from ballot 1.n5") && text.contains("· 22 n3 accepts X"), "{text}");
    press(&mut app, "esc `:goto 22` enter");
    assert!(screen(&mut app, WIDE).contains("has X in 1.n5"));
}

#[test]
fn a_reported_ballot_outranks_the_newer_ones_that_have_achieved_nothing() {
    let mut app = home_lab("paxos", "→*3 space k k 5 c enter t t t t →*9");
    let bands = ballots_with_bands(&mut app, NARROW);
    assert!(
        bands.len() <= 4 && bands.contains(&"1.n4".into()) && bands.contains(&"5.n5".into()),
        "{bands:?}"
    );
}
