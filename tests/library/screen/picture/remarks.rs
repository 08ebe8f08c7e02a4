//! A remark in a table cannot be read as being about another entry. The sweep checks that in the lab at all sizes.

use crate::common::tier::Thin;
use crate::screen::course::lesson::screen;
use crate::screen::course::lost_task;
use crate::screen::driver::press;
use crate::screen::harness::{NARROW, WIDE};
use crate::screen::picture::torn_text::from_home;
use synod::i18n::Language;
use synod::tui::app::State;

/// Index 1 is committed, which no node knows, and the new leader has a second entry.
const AFTER_FAILOVER: &str = "→*4 c enter → → k →*4 c enter";
const ADOPTED: &str = "↓ enter →*3 space space k k c enter → →";

/// The heading row of a table, and the row with this text.
fn heading_and_row(state: &mut State, size: (u16, u16), heading: &str, text: &str) -> (String, String) {
    let rows = screen(state, size);
    let find = |text: &str| rows.iter().rfind(|row| row.contains(text) && !row.ends_with('.')).cloned();
    find(heading).zip(find(text)).unwrap_or_else(|| panic!("{}", rows.join("\n")))
}

/// The screen column at which a text begins in a row without wide characters.
fn column_of(row: &str, text: &str) -> usize {
    row[..row.find(text).unwrap()].chars().count()
}

#[test]
fn a_remark_about_an_earlier_entry_names_it_and_stands_beyond_the_last_column() {
    for size in [NARROW, WIDE].thin(2) {
        let mut state = from_home(&format!("↓ ↓ enter {AFTER_FAILOVER}"), size, Language::En);
        let remark = "index 1: committed, but no node knows it";
        let (headings, row) = heading_and_row(&mut state, size, "index 1    index 2", remark);
        assert!(column_of(&row, remark) > column_of(&headings, "index 2") + "index 2".len(), "{row}");
    }
}

#[test]
fn a_remark_directly_after_its_entry_in_the_last_column_needs_no_name() {
    let mut state = from_home("↓ ↓ enter →*4 c enter →", NARROW, Language::En);
    heading_and_row(&mut state, NARROW, "index 1", "t1 x=1   ◂ committed, but no node knows it");
}

#[test]
fn the_remark_about_an_unknown_commit_points_at_every_copy() {
    for language in [Language::En, Language::Zh] {
        let rows = screen(&mut from_home("↓ ↓ enter →*4 5 k c enter →", NARROW, language), NARROW);
        let pointed_at: Vec<&str> =
            rows.iter().filter(|row| row.contains('◂')).map(|row| &row[1..3]).collect();
        assert_eq!(pointed_at, ["n1", "n2", "n3", "n4"], "{}", rows.join("\n"));
    }
}

#[test]
fn a_remark_in_a_lesson_names_its_slot() {
    let mut state = lost_task::open("paxos-multi", "hole");
    press(&mut state, "→");
    let rows = screen(&mut state, NARROW);
    let remark = rows.iter().find(|row| row.contains("chosen")).unwrap();
    assert!(remark.contains("slot "), "{}", rows.join("\n"));
}

#[test]
fn remarks_in_a_comparison_name_their_entries() {
    let size = (200, 50);
    let mut state = from_home(&format!("↓ ↓ enter N v {AFTER_FAILOVER}"), size, Language::En);
    heading_and_row(&mut state, size, "index 2", "index 1: committed");
}

#[test]
fn a_choice_is_not_written_into_a_later_ballot_and_no_pointer_stands_alone() {
    for keys in ["w enter", "i"].thin(2) {
        let rows = screen(&mut from_home(&format!("{ADOPTED} {keys}"), NARROW, Language::En), NARROW);
        for row in rows.iter().filter(|row| row.contains('◂')) {
            assert!(row.contains("in both") && !row.contains("is chosen"), "{}", rows.join("\n"));
        }
    }
}

#[test]
fn six_entries_with_a_rival_term_keep_the_full_remark_at_80x24() {
    let writes = "c enter →*3 ".repeat(4);
    let keys = format!("↓ ↓ enter →*4 {writes} c enter space k k →*4 c enter → → c enter");
    let shown = screen(&mut from_home(&keys, NARROW, Language::En), NARROW).join("\n");
    assert!(shown.contains("index 6") && shown.contains("index 5 (t1):"), "{shown}");
    assert!(shown.contains("can never commit") || shown.contains("never commit"), "{shown}");
}

#[test]
fn a_remark_in_the_edge_of_the_frame_has_blanks_around_it() {
    let mut seen = 0;
    let mut state = from_home("↓ ↓ enter N 8", WIDE, Language::En);
    for _ in 0..6 {
        for edge in
            screen(&mut state, WIDE).iter().filter(|row| row.starts_with('╰') && row.contains("index"))
        {
            seen += 1;
            let chars: Vec<char> = edge.chars().collect();
            let touches = |pair: &[char]| pair.contains(&'─') && pair.iter().any(|ch| ch.is_alphanumeric());
            assert!(!chars.windows(2).any(touches), "{edge}");
        }
        press(&mut state, "→");
    }
    assert!(seen > 0);
}
