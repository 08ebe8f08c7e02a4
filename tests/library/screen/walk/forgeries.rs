//! The rules against false screens fail on a screen that has been tampered with, but not on one that only lacks
//! something.

use super::frame::{Frame, RawRun, Shown};
use super::rule::Verdict;
use super::user::User;
use super::{Setting, tracker, trail, words};
use crate::screen::driver::press;
use crate::screen::harness::{lab, render};
use ratatui::buffer::Buffer;
use ratatui::style::Style;
use synod::model::overview::ReplyBoxesState;

/// Overwrites every occurrence of an ASCII text.
fn replace(buffer: &mut Buffer, old: &str, new: &str) {
    for position in buffer.area.positions() {
        let rest = (position.x..buffer.area.right()).map(|x| buffer[(x, position.y)].symbol());
        if rest.take(old.len()).collect::<String>() == old {
            buffer.set_string(position.x, position.y, new, Style::new());
        }
    }
}

/// The verdict on the screen after n1 has timed out, with one text replaced.
fn verdict(check: fn(&Frame<'_>) -> Verdict, old: &str, new: &str) -> Verdict {
    let mut app = User::after(Setting::large("raft"), &[]).app;
    let before = Shown::by(lab(&app));
    press(&mut app, "→");

    let mut buffer = render(&mut app);
    replace(&mut buffer, old, new);
    let mut run = RawRun::new(lab(&app).run.session().history());
    run.follow(lab(&app).run.session().history());
    check(&Frame::new(&app, buffer, &run, &before))
}

#[test]
fn a_wrong_value_on_a_card_is_false() {
    assert_eq!(verdict(words::cards_are_true, "term 1", "term 7"), Some(false));
    assert_eq!(verdict(words::cards_are_true, "term 1", "term 12"), Some(false));
    assert_eq!(verdict(words::cards_are_true, "voted n1", "no vote "), Some(false));
    assert_eq!(verdict(words::cards_are_true, "voted n1", "        "), Some(true));
    assert_eq!(verdict(words::cards_are_true, "voted n1", "voted…  "), Some(true));
}

#[test]
fn a_wrong_title_of_the_algorithm_is_false() {
    assert_eq!(verdict(words::algorithm_title_is_true, "n1, step 1", "n2, step 1"), Some(false));
    assert_eq!(verdict(words::algorithm_title_is_true, "n1, step 1", "          "), Some(true));
}

#[test]
fn a_dim_row_for_a_change_of_the_last_key_is_false() {
    let mut app = User::after(Setting::large("raft"), &[]).app;
    let start = Shown::by(lab(&app));
    press(&mut app, "→ →");

    // This frame takes both keys for one.
    let buffer = render(&mut app);
    let mut run = RawRun::new(lab(&app).run.session().history());
    run.follow(lab(&app).run.session().history());
    assert_eq!(trail::brightness_is_true(&Frame::new(&app, buffer, &run, &start)), Some(false));
}

#[test]
fn a_ballot_that_awaits_lost_promises_is_false() {
    for (state, is_true) in [(ReplyBoxesState::Unfillable, true), (ReplyBoxesState::Waiting, false)] {
        let mut app = User::after(Setting::large("paxos"), &[]).app;
        press(&mut app, "→ d");
        let before = Shown::by(lab(&app));
        press(&mut app, "d");

        let overview = app.screens.lab_mut().unwrap().run.forge_overview();
        overview.rounds[0].reply_boxes.as_mut().unwrap().state = state;

        let buffer = render(&mut app);
        let mut run = RawRun::new(lab(&app).run.session().history());
        run.follow(lab(&app).run.session().history());
        assert_eq!(tracker::refusals_decide(&Frame::new(&app, buffer, &run, &before)), Some(is_true));
    }
}
