//! The labels in the lanes: no mark divides one, and none has a misleading term.

use crate::common::random::Rng;
use crate::common::tier::{Thin, by_tier};
use crate::screen::course::lesson::{lesson_after, screen};
use crate::screen::driver::press;
use crate::screen::harness::{App, NARROW, app, home_lab, session};
use crate::screen::picture::busy_map::{busy_run, map};
use ratatui::layout::Rect;
use synod::catalog::PROTOCOLS;
use synod::i18n::Language;

const SIZES: [(u16, u16); 5] = [(40, 12), (80, 24), (120, 30), (120, 36), (200, 55)];
/// What an arrow, a mark or a wall consists of. A label contains none of these.
const SYMBOLS: &str = "●○▶◀▷◁─↺╳‖◆◷⊗⊕┃";

/// Asserts that every parenthesis is whole, and stands with its label. Returns their number.
fn count_parentheses(app: &mut App, size: (u16, u16), case: &str) -> usize {
    let map = map(app, size);
    let top = map.cards[0].1.bottom();
    let lanes = map.text(Rect { y: top, height: map.area.bottom() - top, ..map.area });
    let rows = lanes.lines().filter(|row| row.contains(['●', '○', '▶', '◀']));

    let mut count = 0;
    for text in rows.flat_map(|row| row.split(|ch| SYMBOLS.contains(ch))) {
        let Some((label, rest)) = text.split_once('(') else { continue };
        let is_whole = label.contains(char::is_alphanumeric) && rest.contains([')', '…']);
        assert!(is_whole, "`{text}` in {case} at {size:?}\n{lanes}");
        count += 1;
    }
    count
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn in_random_runs_no_mark_divides_a_label() {
    let mut random = Rng(7);
    for language in Language::all() {
        let mut count = 0;
        for entry in PROTOCOLS {
            for seed in 0..by_tier(5, 40) {
                let (protocol, nodes) = (entry.profile.name, 3 + random.below(5));
                let mut app = app(busy_run(protocol, nodes, seed, 6), language);
                for keys in 0..by_tier(2, 8) {
                    press(&mut app, random.one_of(&["→", "→ →", "space", "2 t →"]));
                    let case = format!("{protocol} nodes={nodes} seed={seed}, key {keys}");
                    count += SIZES.map(|size| count_parentheses(&mut app, size, &case)).iter().sum::<usize>();
                }
            }
        }
        assert!(count > 20, "{language:?}: only {count} labels had a parenthesis");
    }
}

#[test]
fn a_label_between_two_marks_gives_up_its_parenthesis() {
    for (keys, label) in
        [("→*4 c enter →*3 c enter space k k 4 t →*3", "heartbeat"), ("→*4 c enter c enter →", "success")]
            .thin(2)
    {
        let mut app = home_lab("raft", keys);
        for size in SIZES {
            count_parentheses(&mut app, size, keys);
        }
        assert!(map(&mut app, NARROW).whole().contains(label), "{keys}");
    }
}

#[test]
fn a_lesson_keeps_both_the_arrows_and_the_field_that_it_explains() {
    let tasks = &synod::teaching::lesson::lesson("raft-election").unwrap().tasks;
    let task = tasks.iter().position(|task| task.id.get_ref() == "step-down").unwrap();
    let rows = screen(&mut lesson_after("raft-election", task, "", Language::En), NARROW);
    let heartbeats: Vec<&String> =
        rows.iter().filter(|row| row.contains("heartbeat") && row.contains("(term 2)")).collect();
    assert!(!heartbeats.is_empty() && heartbeats.iter().all(|row| row.contains('●')), "{rows:#?}");
}

#[test]
fn a_reply_to_a_prevote_has_no_term() {
    for (language, granted) in [(Language::En, "granted"), (Language::Zh, "同意")] {
        let run = session("raft", &[], &["cluster raft nodes=3 option=prevote=on", "timeout n3", "settle"]);
        let mut app = app(run, language);
        for size in [NARROW, (200, 55)] {
            let lanes = map(&mut app, size).whole();
            let row = lanes.lines().skip_while(|row| !row.contains("PreVote")).nth(1).unwrap();
            assert!(row.contains(granted) && row.contains('●') && !row.contains('0'), "{lanes}");
        }
    }
}
