//! Slowing, cutting and healing links in the link matrix.

use crate::screen::driver::press;
use crate::screen::harness::{App, app, lab, session};
use std::assert_matches;
use synod::i18n::Language;

fn fresh() -> App {
    app(session("raft", &[], &[]), Language::En)
}

#[test]
fn messages_on_a_slow_link_take_longer_until_the_link_is_reset() {
    let mut app = fresh();
    let travels = |app: &App| {
        lab(app).run.facts().messages.iter().map(|flight| flight.due - flight.sent_at).collect::<Vec<_>>()
    };
    press(&mut app, "x h esc 1 t");
    assert_matches!(travels(&app)[..], [400, 5..=15], "{:?}", travels(&app));
    assert!(lab(&app).run.session().script().ends_with("slow n1>n2 400ms\nfire n1 election\n"));
    press(&mut app, "← x h esc 1 t");
    assert_matches!(travels(&app)[..], [5..=15, 5..=15], "{:?}", travels(&app));
}

#[test]
fn a_link_is_cut_and_healed_in_one_direction_or_in_both() {
    let mut app = fresh();
    let cuts = |app: &App| {
        let [one, other] = [1, 2].map(|node| synod::model::id::NodeId::new(node).unwrap());
        (lab(app).run.facts().is_cut(one, other), lab(app).run.facts().is_cut(other, one))
    };
    for (key, seen) in [
        ("x [Single links] enter", (true, false)),
        ("x", (true, true)),
        ("x", (false, false)),
        ("x", (true, true)),
        ("enter", (false, true)),
    ] {
        press(&mut app, key);
        assert_eq!(cuts(&app), seen, "{key}");
    }
}
