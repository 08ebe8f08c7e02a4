//! The ways into and out of a lesson: along the course, for a single task, and from practice.
//!
//! A *lone task* is a mission or a missed question that is opened without the rest of its lesson.

use super::{continue_on_exam_track, new_screen, open, show};
use crate::catalog::{self, Setup};
use crate::session::Session;
use crate::teaching::lesson::course::NextInCourse;
use crate::teaching::lesson::library::LessonCard;
use crate::teaching::lesson::runner::{Page, Runner};
use crate::teaching::lesson::{Lesson, lesson};
use crate::teaching::progress::course::next_after_lesson;
use crate::tui::app::screens::Screen;
use crate::tui::app::{State, store};
use crate::tui::home::Section;
use crate::tui::home::navigation::{leave_lesson, show_home};
use crate::tui::lab::Lab;
use crate::tui::lab::mode::Mode;
use crate::tui::lesson::LessonScreen;
use std::sync::Arc;

/// Opens what follows the lesson.
pub fn open_next(state: &mut State) {
    let Some(screen) = state.screens.lesson() else { return };
    let is_on_track = screen.is_on_exam_track;
    let Some(next) = screen.runner.next_in_course else { return leave(state) };

    // The page of the course that has led to this lesson is now out of date.
    if matches!(state.home.course_page(), Some(Section::PartScore | Section::PartChoice | Section::Closing)) {
        show_home(state);
    }
    open_in_course(state, next);
    if is_on_track {
        continue_on_exam_track(state);
    }
}

/// Opens a built-in lesson or an incident where it was left, or shows why that fails.
pub(crate) fn open_by_id(state: &mut State, id: &str) {
    let opened = lesson(id).and_then(|lesson| open(state, lesson, None).map_err(|fault| fault.diagnostic));
    if let Err(error) = opened {
        state.notice = Some(error.message);
    }
}

/// Opens a lesson, or one of the course's pages on the home screen.
pub(crate) fn open_in_course(state: &mut State, next: NextInCourse) {
    match next {
        NextInCourse::Lesson(card) => open_by_id(state, &card.id),
        // Practice opens those itself.
        NextInCourse::Cases(_) => {}
        NextInCourse::PartScore(part) => {
            open_page(state, Section::PartScore);
            state.home.scored_part = part;
        }
        NextInCourse::PartChoice => open_page(state, Section::PartChoice),
        NextInCourse::ClosingPage => open_page(state, Section::Closing),
    }
}

/// Records that the cases after the open or paused lesson are answered or skipped, so that it leads straight on.
pub(crate) fn pass_cases(state: &mut State) {
    let Some(screen) = state.screens.lesson_mut().or(state.paused_lesson.as_deref_mut()) else { return };
    screen.runner.next_in_course = next_after_lesson(screen.runner.lesson());

    let name = screen.runner.lesson().record_name();
    let warning = store(state).update_lesson(&name, |record| record.has_passed_cases = true);
    state.notice = warning.or(state.notice.take());
}

fn open_page(state: &mut State, page: Section) {
    leave_lesson(state);
    state.home.open_section(page);
}

/// Plays the stored demo of the bug that breaks the lesson's rule.
pub(super) fn break_rule(state: &mut State) {
    let Some(screen) = state.screens.lesson() else { return };
    let Some(bug) = screen.rule_bug() else { return };

    // The lesson's own cluster may have options that the demo is not made for.
    let protocol = catalog::protocol(screen.runner.lesson().setup.profile().name);
    match protocol.map(Setup::new).and_then(Session::new) {
        Ok(session) => {
            let mut lab = Lab::with_side_journal(session, &state.settings);
            lab.run.set_mode(Mode::AfterLesson);
            lab.keeping_resumable_run(|lab| lab.play_bug_demo(bug));
            state.screens.open(Screen::Lab(Box::new(lab)));
        }
        Err(error) => state.notice = Some(error.message),
    }
}

/// Opens Raft beside Multi-Paxos over the lesson.
pub(super) fn compare_protocols(state: &mut State) {
    match Lab::with_raft_beside_multi_paxos(&state.settings) {
        Ok(mut lab) => {
            lab.run.set_mode(Mode::AfterLesson);
            state.screens.open(Screen::Lab(Box::new(lab)));
        }
        Err(error) => state.notice = Some(error.message),
    }
}

/// Pauses practice for a lesson.
pub(crate) fn open_from_practice(state: &mut State, card: &'static LessonCard) {
    state.paused_practice = state.screens.close_practice();
    open_in_course(state, NextInCourse::Lesson(card));

    if let Some(screen) = state.screens.lesson_mut() {
        screen.is_from_practice = true;
        screen.runner.next_in_course = None;
    }
}

/// Opens a lone task. The learner's place in the course stays as it is.
pub(crate) fn open_standalone_task(state: &mut State, lesson: Arc<Lesson>, task_id: &str) {
    match Runner::new(lesson, state.language) {
        Ok(mut runner) => {
            let task = runner.lesson().task_index(task_id).unwrap_or_default();
            let warning = store(state).adopt_results_of_old_title(runner.lesson());
            state.notice = state.notice.take().or(warning);
            if let Some(record) = store(state).lesson(&runner.lesson().record_name()) {
                runner.resume_missions(record);
            }
            runner.go_to(task);
            show(state, LessonScreen { standalone_task: Some(task), ..new_screen(runner) });
        }
        Err(fault) => state.notice = Some(fault.diagnostic.message),
    }
}

/// Asks the missed questions of a part one after another, or with `None` those of the whole course.
pub(crate) fn retry_missed(state: &mut State, part: Option<&str>) {
    state.home.questions_to_retry = state.home.scores.total(part).missed_questions.into();
    retry_next(state);
}

fn retry_next(state: &mut State) {
    if let Some((card, task)) = state.home.questions_to_retry.pop_front() {
        return open_standalone_task(state, card.lesson(), &task);
    }

    leave(state);
    // Otherwise the key that has ended the last question would ask them all again.
    if matches!(state.home.course_page(), Some(Section::PartScore | Section::Closing)) {
        state.home.selected = 0;
    }
}

/// Closes a lone task once the learner has turned its last page.
pub(super) fn close_lone_task(state: &mut State) {
    let Some(screen) = state.screens.lesson() else { return };
    let Some(task) = screen.standalone_task else { return };
    let current = screen.runner.position().task;
    let belongs_to_task = current == task || screen.runner.lesson().replayed_mission(current) == Some(task);
    if !belongs_to_task || matches!(screen.page(), Page::Exam | Page::End) {
        retry_next(state);
    }
}

/// Returns to where the lesson was opened: a trade-off, practice or the home screen.
pub(super) fn leave(state: &mut State) {
    if let Some(paused) = state.screens.lesson_mut().and_then(|screen| screen.paused_tradeoffs.take()) {
        return state.screens.open(Screen::Tradeoffs(paused));
    }

    let Some(screen) = state.screens.lesson() else { return };
    if screen.is_from_practice
        && let Some(practice) = state.paused_practice.take()
    {
        return state.screens.open(Screen::Practice(practice));
    }

    leave_lesson(state);
}
