//! Returns to the home screen from the others, with a fitting item selected.

use super::{ARTICLE, Home, HomeItem, PRACTICE, TRADEOFFS};
use crate::storage::journal;
use crate::tui::app::{State, own_lesson, store};
use crate::tui::lab::Lab;

/// Goes from the lab to the home screen. If the lab has a run, the item that resumes it is selected.
pub(crate) fn leave_lab(state: &mut State, lab: Option<Box<Lab>>) {
    if lab.as_deref().is_some_and(Lab::is_fact_check) {
        return;
    }

    // A lab in which nothing has happened does not replace the last one.
    let has_run = lab.as_deref().is_some_and(is_worth_resuming);
    if has_run {
        state.previous_lab = lab;
    }

    let earlier = rebuild_home(state);
    if has_run {
        select(state, |item| matches!(item, HomeItem::PreviousLab));
    } else if is_list(&earlier) {
        return_to_list(state, &earlier);
    }
}

/// Whether a lab has any steps, a given initial state, or other runs.
fn is_worth_resuming(lab: &Lab) -> bool {
    let session = &lab.session;
    !session.history().is_empty() || !session.setup().plants.is_empty() || session.other_runs().count() > 0
}

/// Whether the home screen showed a list that it can return to, as opposed to a search or a page of the course.
fn is_list(home: &Home) -> bool {
    // If the program started on another screen, the home screen was never built, and has no statuses.
    let was_shown = !home.statuses.is_empty();
    was_shown && home.filter.is_none() && home.course_page().is_none_or(|page| page == ARTICLE)
}

/// Shows the list from which a screen was opened, with the same selection.
fn return_to_list(state: &mut State, earlier: &Home) {
    state.home.open = earlier.open;
    state.home.rules_of = earlier.rules_of;
    let last = state.home.items(state.language).len().saturating_sub(1);
    state.home.selected = earlier.selected.min(last);
}

/// Goes from practice to the home screen, with practice selected.
pub(crate) fn leave_practice(state: &mut State) {
    state.screens.close_practice();
    show_home(state);
    select(state, |item| matches!(item, HomeItem::Section(PRACTICE)));
}

/// Goes from a trade-off to the list of all, with that one selected.
pub(crate) fn leave_tradeoffs(state: &mut State) {
    let Some(screen) = state.screens.close_tradeoffs() else { return };
    show_home(state);
    state.home.open = Some(TRADEOFFS);
    select(state, |item| matches!(item, HomeItem::Tradeoff(question) if question.id == screen.question().id));
}

/// Rebuilds the home screen from the learner's progress.
pub fn show_home(state: &mut State) {
    rebuild_home(state);
}

/// Returns the home screen as it was. Only the fact-check is carried over.
fn rebuild_home(state: &mut State) -> Home {
    let earlier = std::mem::take(&mut state.home);
    let has_previous_lab = state.previous_lab.is_some() || journal::last(&state.settings).is_some();
    let own_lesson = own_lesson::stored_title(state);
    let today = state.today;
    state.home = Home {
        has_previous_lab,
        own_lesson,
        fact_check: earlier.fact_check.clone(),
        needs_animation: true,
        ..Home::of(store(state).progress(), today)
    };

    // A learner who comes back most likely wants to continue with the course.
    if !state.home.is_new() {
        select_course(state);
    }
    earlier
}

/// Selects the item that continues the course, which is the first one apart from those that reopen something else.
fn select_course(state: &mut State) {
    select(state, |item| !matches!(item, HomeItem::PreviousLab | HomeItem::OwnLesson));
}

/// Goes from a lesson to the section that it was opened from, or else to the course in the main list.
pub(crate) fn go_home(state: &mut State) {
    state.screens.close_lesson();
    let earlier = rebuild_home(state);

    if is_list(&earlier) {
        return_to_list(state, &earlier);
    }
    if state.home.open.is_none() {
        select_course(state);
    }
}

/// Selects the first item that is wanted, or else the first of all.
pub fn select(state: &mut State, is_wanted: impl Fn(&HomeItem) -> bool) {
    state.home.selected = state.home.items(state.language).iter().position(is_wanted).unwrap_or(0);
}
