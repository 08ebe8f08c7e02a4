//! What a screen of 40x12 keeps.

use crate::screen::course::missions;
use crate::screen::driver::press;
use crate::screen::harness::{home_lab, screen, screen_prose};
use synod::i18n::Language;

const SMALLEST: (u16, u16) = (40, 12);

#[test]
fn the_footer_has_the_key_for_the_selected_node() {
    for keys in ["→*3 k", "→*3 k →*3"] {
        let mut app = home_lab("raft", keys);
        for language in [Language::En, Language::Zh] {
            app.language = language;
            let shown = screen(&mut app, SMALLEST);
            let footer: Vec<&str> = shown.lines().last().unwrap().split_whitespace().collect();
            assert!(["→", "1-5", "k", "?"].iter().all(|key| footer.contains(key)), "{shown}");
        }
    }
}

#[test]
fn a_hint_is_whole() {
    let mut mission = missions::open("stop-writes", Language::En);
    press(&mut mission, "→*3 c enter →*2 k H");
    let seen = screen_prose(&mut mission, SMALLEST);
    assert!(seen.contains("that leader must stay up."), "{seen}");
}

#[test]
fn a_violation_that_the_goal_covers_ends_with_an_ellipsis() {
    let mut mission = missions::open("lose-a-write", Language::Zh);
    press(&mut mission, "c enter →*2 3 k c enter →*2 r t →*4 c enter →");
    let shown = screen(&mut mission, SMALLEST);
    assert!(shown.lines().any(|row| row.contains("违反了") && row.trim_end().ends_with('…')), "{shown}");
}
