//! Views that take long keep the lab responsive: a search can be stopped, and nothing is worked out twice.

use crate::common::random::Rng;
use crate::common::sessions::session_from_script;
use crate::common::tier::Thin;
use crate::screen::driver::press;
use crate::screen::harness::{App, app, assert_shows, lab, session};
use std::time::Duration;
use synod::i18n::Language;
use synod::session::Session;
use synod::sim::script::LocatedText;
use synod::tui::lab::Notice;

fn printed(session: &Session, view: &str) -> String {
    session.show(Some(&LocatedText { text: view.into(), column: 1 }), Language::En.catalog()).unwrap()
}

fn finish_search(app: &mut App) {
    while app.time_to_next_tick().is_some() {
        app.tick(Duration::from_millis(20));
    }
}

#[test]
fn a_key_stops_the_search_of_a_view_which_otherwise_prints_the_same_as_a_script() {
    for view in ["dead-end", "outcomes"].thin(2) {
        let run = session("paxos", &["own-value"], &["propose n1 X", "settle"]);
        let expected = printed(&run, view);
        let mut app = app(run, Language::En);

        press(&mut app, &format!("`:show {view}` enter"));
        assert_shows(&mut app, "Press any key to stop.");
        press(&mut app, "esc");
        assert_shows(&mut app, &format!("Stopped without a result: show {view}"));
        finish_search(&mut app);
        assert!(!matches!(lab(&app).notice, Some(Notice::PrintedView(_))));

        press(&mut app, &format!("`:show {view}` enter"));
        finish_search(&mut app);
        assert!(
            matches!(&lab(&app).notice, Some(Notice::PrintedView(text)) if *text == expected),
            "{expected}"
        );
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn the_past_leaders_do_not_depend_on_where_they_were_shown_before() {
    let commands = [
        "timeout n1",
        "timeout n2",
        "timeout n3",
        "settle",
        "settle",
        "kill leader",
        "restart all",
        "back 3",
        "back 9",
        "forward 4",
        "switch main",
        "goto 0",
        "given n1 1 leader; n2 1",
        "switch run-1",
    ];
    let mut random = Rng(1);
    let mut run = session_from_script("cluster raft nodes=3\ntimeout n1\nsettle\ntimeout n2\nsettle");
    let mut with_endings = 0;
    for _ in 0..120 {
        // A command that is impossible at this moment is refused.
        let _ = run.read(random.one_of(&commands), &mut |_| {});
        let text = printed(&run, "leaders");
        assert_eq!(text, printed(&session_from_script(&run.script()), "leaders"), "{}", run.script());
        with_endings += usize::from(text.contains(" until "));
    }
    assert!(with_endings > 10, "{with_endings}");
}
