//! What the picture shows when the user acts in the middle of a round. The walk checks the same rules on seeded keys.

use crate::common::program::isolated_command;
use crate::common::sessions::session;
use crate::common::tier::Thin;
use crate::screen::course::lesson::screen;
use crate::screen::driver::press;
use crate::screen::harness::{App, NARROW, WIDE, app, holds, lab, written_row};
use crate::screen::picture::torn_text::from_home;
use std::assert_matches;
use std::time::Duration;
use synod::i18n::Language;
use synod::model::{Event, UiText};
use synod::tui::lab::Notice;

/// The follower n5 is eight entries behind the new leader n2, and has just restarted.
const EIGHT_BEHIND: &str = "R →*4 W →*3 5 k 1 W W W W W W W W →*4 1 k →*3 5 r";

/// `R` and `P` open the Raft lab and the Paxos lab from the home screen, and `W` writes.
fn spelled_out(keys: &str) -> String {
    keys.replace('R', "↓ ↓ enter").replace('P', "↓ enter").replace('W', "c enter")
}

fn after(keys: &str, size: (u16, u16)) -> App {
    App(from_home(&spelled_out(keys), size, Language::En))
}

fn five_nodes(protocol: &str, keys: &str) -> App {
    let mut app = app(session(protocol, &[("nodes", "5")]), Language::En);
    app.screens.lab_mut().unwrap().panes.has_timeline = false;
    press(&mut app, &spelled_out(keys));
    app
}

fn shown(app: &mut App) -> String {
    let size = app.size;
    screen(app, size).join("\n")
}

/// Each text is in a lower row than the one before it.
#[track_caller]
fn assert_rows(app: &mut App, texts: &[&str]) {
    let shown = shown(app);
    let mut rows = shown.lines();
    for text in texts {
        assert!(rows.any(|row| row.contains(text)), "{text} of {texts:?}\n{shown}");
    }
}

/// The number of arrows in each row that the last key has added to.
fn new_rows(app: &App) -> Vec<usize> {
    let trail = &lab(app).run.cache().trail;
    trail
        .rows
        .iter()
        .filter(|row| row.has_step_after(trail.recent_after_step))
        .map(|row| row.arrows.len())
        .collect()
}

/// The number of presses of `→` until an expression holds.
fn presses_until(app: &mut App, expression: &str) -> usize {
    let presses = (1..=40).find(|_| {
        press(app, "→");
        holds(app, expression)
    });
    presses.unwrap()
}

#[test]
fn a_value_that_is_chosen_after_a_crash_is_drawn_below_it() {
    assert_rows(&mut after("P →*3 space k →", WIDE), &["n3 accepts X", "⊗ crashed", "X is now chosen"]);
}

#[test]
fn a_message_that_was_sent_before_its_receiver_crashed_is_lost_below_the_crash() {
    let mut app = after("R →*4 W 3 k 4 k 5 k →", WIDE);
    let lost = "○─ Append x=1 ──▶───────────────╳───────────────╳───────────────╳";
    assert_rows(&mut app, &["client request x=1", "⊗ crashed", "⊗ crashed", "crashed ⊗", lost]);
}

#[test]
fn a_message_that_was_sent_before_a_partition_has_a_hollow_tail_below_it() {
    let mut app = five_nodes("raft", "→*3 W → space x enter →");
    app.size = WIDE;
    assert_rows(&mut app, &["●─ success ─────▶", "Partition", "◀───── success ─○"]);
}

#[test]
fn a_lost_reply_to_a_heartbeat_is_not_counted_among_the_lost_acknowledgments_of_an_entry() {
    let mut app = five_nodes("raft", "→*3 W → space x enter →");
    app.size = WIDE;
    assert_rows(&mut app, &["on a majority (n2, n3 and n4)", " n1's and n5's acknowledgments are lost"]);
}

#[test]
fn an_exported_trail_keeps_the_crash_in_its_place() {
    let app = after("P →*3 space k →", WIDE);
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("run.synod");
    std::fs::write(&file, lab(&app).run.session().script()).unwrap();

    let arguments = ["--lang", "en", "diagram", "--phases"];
    let output = isolated_command(env!("CARGO_BIN_EXE_synod")).args(arguments).arg(file).output();
    let text = String::from_utf8(output.unwrap().stdout).unwrap();
    assert!(text.find("crashed").unwrap() < text.find("is now chosen").unwrap(), "{text}");
}

#[test]
fn one_broadcast_is_finished_before_the_next() {
    // The first heartbeats are still in flight.
    assert_eq!(new_rows(&after("R →*3 W →", WIDE)), [4, 4]);
    assert_eq!(new_rows(&after("R →*4 W W W →", WIDE)), [4, 4, 4]);
    assert_eq!(new_rows(&after("R →*4 W W W → →", WIDE)), [4, 4, 4]);
}

#[test]
fn slots_that_are_written_at_once_need_no_catching_up() {
    let app = five_nodes("multi-paxos", "W →*5 W W W W →*6");
    assert!(holds(&app, "nodes|map(attribute='last_applied')|min == 5"));
    assert!(!lab(&app).run.session().script().contains("learn"));
}

#[test]
fn rivals_still_split_the_vote() {
    let app = after("R k 2 t 4 t → →", WIDE);
    assert!(holds(&app, "n2.role == 'candidate' and n4.role == 'candidate' and leaders|length == 0"));
}

#[test]
fn active_replication_still_diverges() {
    let app = five_nodes("active", "W W W →");
    assert!(holds(&app, "'same_order' in violated"));
}

#[test]
fn heartbeats_and_their_replies_share_a_row_among_other_messages() {
    for language in [Language::En, Language::Zh] {
        let mut app = App(from_home(&spelled_out("R →*3 W"), WIDE, language));
        for key in ["message.raft.append-no", "message.raft.append-reply-yes"] {
            let shown = shown(&mut app);
            // The replies to the write name their index.
            let rows =
                shown.lines().filter(|row| row.contains(language.catalog().get(key)) && !row.contains(" 1)"));
            assert_eq!(rows.count(), 1, "{shown}");
            assert!(!shown.contains("index 0"), "{shown}");
            press(&mut app, "→");
        }
    }
}

#[test]
fn space_delivers_a_message_before_a_heartbeat_timer_doubles_it() {
    let mut app = after("R →*4 W → → W → → W", WIDE);
    assert_matches!(lab(&app).run.session().cluster().next_event(), Some((Event::Timeout(..), _)));

    press(&mut app, "space");
    assert_matches!(lab(&app).run.session().history().last_step().unwrap().event, Event::Deliver(_));
}

#[test]
fn a_label_without_room_keeps_its_last_entry_and_then_the_start_of_its_value() {
    assert_rows(&mut after("R →*4 W → W W", NARROW), &["Append x=1,x=2▷", "Append …,x=3 ·▷"]);

    let mut app = after("R →*4 c `name=alexandria` enter c `city=constantinople` enter", NARROW);
    assert_rows(&mut app, &["Append name=al…▷", "Append …,city=…▷"]);
    assert_eq!(written_row(&shown(&mut app)), None);
}

#[test]
fn a_request_is_not_drawn_on_the_message_to_a_dead_node() {
    // The running nodes get other entries in the first run, and the same Prepare in a lower row in the second.
    for keys in ["R →*4 5 k 1 W → → W → W → → W →*3", "P → 1 k space 2 k → 1 r 5 W →*3"].thin(2)
    {
        let shown = shown(&mut after(keys, (120, 60)));
        assert!(!shown.lines().any(|row| row.contains('◆') && row.contains('╳')), "{shown}");
    }
}

#[test]
fn a_folded_row_of_several_slots_names_none() {
    let mut app = five_nodes("multi-paxos", "5 k 1 W →*5 W W W");
    app.size = (120, 60);
    let shown = shown(&mut app);
    let folded = shown.lines().find(|row| row.contains(",… ×3")).unwrap_or_else(|| panic!("{shown}"));
    assert!(!folded.contains("slot"), "{shown}");
}

#[test]
fn repeated_messages_are_folded_on_a_small_screen() {
    assert_rows(&mut after("R →*4 W t*5", NARROW), &["heartbeat timer", "in flight", "Append x=1 ×6"]);
}

#[test]
fn a_long_repair_shows_the_backing_up_and_the_match_in_seven_presses() {
    let mut app = after(&format!("{EIGHT_BEHIND} →*4"), NARROW);
    assert_rows(&mut app, &["lowers nextIndex for n5 to 8"]);

    press(&mut app, "→");
    assert_rows(&mut app, &["Append x=2,…,x=9", "▸", "lowers nextIndex for n5 to 2", "played 6 rejections"]);
    press(&mut app, "→");
    assert_rows(&mut app, &["n5 appends entries 2–9. The consistency check passes"]);
    press(&mut app, "→");
    assert_rows(&mut app, &["n5 confirms n2's log up to index 9"]);
}

#[test]
fn the_count_of_rejections_is_that_of_the_run() {
    let mut app = after("R →*4 x 6", WIDE);
    let mut reports = 0;
    for _ in 0..12 {
        let first = lab(&app).run.facts().step as usize;
        press(&mut app, "→");
        let Some(Notice::SkippedEventsReport(text)) = &lab(&app).notice else { continue };

        let history = lab(&app).run.session().history();
        let mut cluster = history.initial_cluster();
        let mut rejections = std::collections::BTreeSet::new();
        for (index, moment) in history.path(history.cursor()).into_iter().enumerate() {
            let moment = history.moment(moment).unwrap();
            let step = cluster.apply(&moment.event, moment.time).unwrap();
            let messages = step.message.iter().chain(&step.sent).filter(|_| index >= first);
            rejections
                .extend(messages.filter(|it| it.field("success") == Some(false.into())).map(|it| it.id()));
        }
        assert_eq!(*text, UiText::plain("notice.rejections").with("count", rejections.len()));
        reports += 1;
    }
    assert!(reports > 0);
}

#[test]
fn an_action_of_the_user_makes_rejections_worth_a_stop_again() {
    let mut app = after(&format!("{EIGHT_BEHIND} →*4 1 r →"), NARROW);
    assert_rows(&mut app, &["no", "entry at index 7"]);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_replay_stops_at_every_rejection() {
    let mut app = after(&format!("{EIGHT_BEHIND} →*5"), NARROW);
    let end = lab(&app).run.facts().step;
    press(&mut app, "←*12 →");
    assert_eq!(lab(&app).run.facts().step, end - 11);
    assert_eq!(presses_until(&mut app, "n2.next_index.n5 == 2"), 11);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn playback_stops_at_every_rejection() {
    let mut app = after(&format!("{EIGHT_BEHIND} f `automatic writes off` enter →*4 p"), NARROW);
    let mut seen = std::collections::BTreeSet::new();
    while !holds(&app, "n5.log|length == 9") {
        // `holds` replays the run, so it is asked only once about each step that playback stops at.
        let shown_step = lab(&app).run.facts().step;
        while lab(&app).run.facts().step == shown_step {
            assert!(lab(&app).playback.playing);
            app.tick(Duration::from_millis(200));
        }
        seen.extend((2..=8).filter(|index| holds(&app, &format!("n2.next_index.n5 == {index}"))));
    }
    assert_eq!(seen.len(), 7);
}
