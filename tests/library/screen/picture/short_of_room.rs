//! What a text of the picture keeps where it has too little room.

use crate::screen::driver::press_without_frames;
use crate::screen::harness::{NARROW, WIDE, app, screen, screen_prose};
use crate::screen::words::next_key::{assert_says, from_home};
use synod::i18n::Language;
use synod::session::Session;

#[test]
fn a_result_shortens_its_value_before_it_loses_its_subject() {
    let mut app = from_home("↓ ↓ enter →*4 c `hello world` enter →");
    assert_says(&mut app, WIDE, ["4 nodes append hello wo… at index 1", "4 个节点"]);

    let mut app = from_home("↓ ↓ enter →*4 c `a value that is longer than the whole column` enter →");
    assert_says(&mut app, WIDE, ["4 nodes append a value … at index 1", "4 个节点"]);
}

#[test]
fn every_sender_of_a_shared_row_keeps_a_line() {
    let mut app = from_home("↓ ↓ enter →*4 x 2 c enter → → x enter →");
    for size in [(120, 30), WIDE] {
        let shown = screen(&mut app, size);
        let row = shown.lines().find(|row| row.contains("success") && row.contains('◁')).expect(&shown);
        let (arrows, _) = row.rsplit_once('●').unwrap();
        assert!(arrows.matches('●').count() > 0, "{shown}");
        assert!(arrows.split('●').all(|gap| gap.contains('·')), "{shown}");
    }
}

#[test]
fn the_mark_of_a_role_outranks_the_letter_of_a_side() {
    let mut app = from_home("↓ ↓ enter N v →*4 3 x 3");
    for (key, mark) in [("1", "●"), ("k", "⊗")] {
        press_without_frames(&mut app, key);
        for columns in [80, 100, 110, 120, 140] {
            let shown = screen(&mut app, (columns, 24));
            assert!(shown.replace(' ', "").contains(&format!("[n1]{mark}")), "{shown}");
        }
    }
}

#[test]
fn a_narrow_slot_keeps_its_value_and_a_narrow_entry_its_term() {
    let mut app = from_home(&format!("↓ ↓ enter N v →*4 {}→*4", "c enter ".repeat(7)));
    assert_says(&mut app, WIDE, ["x=5✓ 1.n1 x=6 ✓"; 2]);
    assert_says(&mut app, WIDE, ["t1✓ t1 x=6 ✓"; 2]);
}

#[test]
fn a_narrow_slot_keeps_its_ballots_while_they_compete() {
    let mut script =
        String::from("cluster multi-paxos nodes=5; write n1 x=1; settle; partition n1|n2,n3,n4,n5");
    script += &(2..=9).map(|value| format!("; write n1 x={value}")).collect::<String>();
    script += "; settle; write n2 y=1; run until n2.last_applied == 1; settle; isolate n2";
    script += &(2..=9).map(|value| format!("; write n2 y={value}")).collect::<String>();

    let (session, stop) = Session::from_script(&format!("{script}; settle").replace("; ", "\n")).unwrap();
    assert!(stop.is_none(), "{stop:?}");
    let shown = screen_prose(&mut app(session, Language::En), WIDE);
    assert!(shown.contains("1.n1 1.n1") && shown.contains("2.n2 2.n2"), "{shown}");
}

#[test]
fn a_remark_below_the_table_names_the_node_that_it_is_about() {
    let mut app = from_home(
        "↓ ↓ enter `:cluster multi-paxos nodes=3 seed=1` enter →*5 d → c enter c enter c enter →*3",
    );
    assert_says(&mut app, NARROW, ["slot 2: n2 cannot apply it before slot 1", "n2 须先应用槽位 1"]);
}
