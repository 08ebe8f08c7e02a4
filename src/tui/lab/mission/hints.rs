//! Answers `H` in a mission, and plays what it offers.
//!
//! An [`Offer`] is the lab's notice. So `enter` can only accept one that is visible, and whatever ends the notice also
//! ends its search.

use super::update::with_backticks;
use super::{Offer, OfferState};
use crate::lesson::Runner;
use crate::lesson::runner::Suggestion;
use crate::search::background::spawn;
use crate::tui::app::State;
use crate::tui::lab::{Lab, Notice};
use crate::tui::lesson::update::save_progress;

/// Shows the next written hint for the current goal, or else offers what the kept way or a new one asks for.
pub(crate) fn show(state: &mut State) {
    let Some((screen, lab)) = state.screens.lesson_and_lab() else { return };
    let runner = &mut screen.runner;
    lab.pause();

    if runner.has_goal_hint(&lab.session) || runner.follows_way(&lab.session) {
        lab.notice = Some(next_hint(runner, lab));
        save_progress(state);
    } else if let Some(search) = runner.search_for_way(&lab.session) {
        let text = runner.language.catalog().get("mission.searching").into();
        lab.notice = Some(Notice::Offer(Offer { text, state: OfferState::Searching(spawn(search)) }));
    }
}

/// Shows the result of the search if it has one, and returns whether it had.
pub(crate) fn poll_search(state: &mut State) -> bool {
    let Some((screen, lab)) = state.screens.lesson_and_lab() else { return false };
    let Some(OfferState::Searching(search)) = lab.offer_state() else { return false };
    let (Some(way), _) = search.poll() else { return false };

    screen.runner.keep_way(way);
    lab.notice = Some(next_hint(&mut screen.runner, lab));
    save_progress(state);
    true
}

/// The hint that needs no further search. If there is none, the notice says where the solution is.
fn next_hint(runner: &mut Runner, lab: &Lab) -> Notice {
    let catalog = runner.language.catalog();
    if runner.has_goal_hint(&lab.session) {
        runner.ask_for_goal_hint();
        let hint = runner.goal_hint(&lab.session).unwrap_or_default();
        return Notice::GoalHint(catalog.fill("mission.hint", &[("text", with_backticks(&hint).into())]));
    }
    let Some(suggestion) = runner.suggestion(&lab.session) else {
        runner.repeat_goal_hints();
        return Notice::GoalHint(catalog.get("mission.no-hint").into());
    };

    runner.count_hint();
    let text = match &suggestion {
        Suggestion::Move(_, phrase) => catalog.fill("mission.offer-move", &[("move", phrase.clone().into())]),
        Suggestion::GoBack(moment) => {
            catalog.fill("mission.offer-back", &[("step", lab.session.history().depth(*moment).into())])
        }
    };
    Notice::Offer(Offer { text, state: OfferState::Ready(suggestion) })
}

/// Does what the last notice has offered. While its search runs, only says to wait.
pub(crate) fn accept(state: &mut State, last_notice: Option<Notice>) {
    let Some((screen, lab)) = state.screens.lesson_and_lab() else { return };
    let Some(Notice::Offer(offer)) = last_notice else { return };

    match offer.state {
        OfferState::Searching(_) => {
            let text = screen.runner.language.catalog().get("mission.wait").into();
            lab.notice = Some(Notice::Offer(Offer { text, ..offer }));
        }
        OfferState::Ready(Suggestion::Move(command, _)) => {
            let first_new = lab.session.history().len() + 1;
            lab.run(command);
            if lab.session.history().moment(first_new).is_some() {
                screen.runner.note_played_move(first_new);
            }
        }
        OfferState::Ready(Suggestion::GoBack(moment)) => lab.branch_off_at(moment),
    }
}
