//! A learner's progress through a lesson, independent of the user interface.
//!
//! The TUI, the plain mode, the tests and the checker all use a [`Runner`]. It is on one [`Page`] of a task, and
//! [`Runner::advance`] and [`Runner::back`] move it. Front ends read the page's [text](Runner::text), the
//! [facts](Runner::facts) for the diagram, and the [animation](Runner::animation_range) from it.
//!
//! The whole lesson is played in advance ([`Playthrough`]), so a page is a played state and moving is fast. In their
//! [turn](Page::Exercise), learners get their own run, which starts from the lesson's current state. It stays as they left
//! it, while the lesson continues from its own run.
//!
//! This file holds the runner's state and moves between the pages. The submodules add the other methods of [`Runner`],
//! one topic each. Key handling, animation playback and selection belong to the front end.

use super::course::NextInCourse;
use super::explore::SearchNumbers;
use super::format::{Lesson, Task, TaskKind};
use super::mission::saved::SavedMission;
use super::playthrough::{PlayedState, PlayedTask, Playthrough, TaskAttempt};
use super::record::{LearnerAnswer, LessonRecord};
use super::{file::LessonProblem, library, markup};
use crate::diagram::board::sizes::ReservedRows;
use crate::explain::step::StepDescription;
use crate::i18n::Language;
use crate::model::{Facts, UiText};
use crate::sim::history::{History, MomentId};
use crate::util::background::Background;
use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::{Arc, OnceLock};

mod background_work;
mod board;
#[cfg(feature = "screen")]
mod bookmark;
mod continuation;
mod displayed_state;
mod exam;
mod guidance;
mod hints;
mod items;
mod kept_moves;
mod key_moves;
mod known_terms;
mod layout;
mod learner_run;
mod mission;
mod mission_hints;
mod page_text;
mod phases;
mod replay;
mod reveal;
mod saved_mission;
mod screen_reader;
mod subject;
mod verdict;

#[cfg(feature = "screen")]
pub(crate) use board::RunView;
#[cfg(feature = "screen")]
pub(crate) use bookmark::Bookmark;
#[cfg(feature = "screen")]
pub(crate) use kept_moves::SavedExerciseMoves;
pub use layout::PageLayout;
pub(super) use layout::overflow::TextMeasurer;
#[cfg(feature = "screen")]
pub(crate) use layout::{TaskLayout, frame::TextRows, frame::text_columns};
pub use learner_run::LearnerRun;
#[cfg(feature = "screen")]
pub(crate) use mission_hints::Suggestion;
pub use page_text::{Paragraph, ParagraphKind};

/// A page of a task.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Page {
    /// The task's text, with the options if it is a question.
    Text,
    /// The animation of a beat.
    Animation {
        /// The index of the beat.
        beat: usize,
    },
    /// The learner's turn in an exercise or the goal.
    Exercise,
    /// The correct answer, if any, and the conclusion.
    Answer,
    /// The exam question, to be answered aloud or silently.
    Exam,
    /// The next lesson, after the model answer if the exam question was asked.
    End,
}

/// The learner's position in a lesson.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LessonPosition {
    /// The index of the current task. At the end, that of the last task.
    pub task: usize,
    /// The number of tasks, including the goal.
    pub task_count: usize,
    /// The current page.
    pub page: Page,
}

/// A part of a run to animate.
#[derive(Clone, Copy, Debug)]
pub struct AnimationRange<'a> {
    /// The history of the run.
    pub history: &'a History,
    /// The first state.
    pub from: MomentId,
    /// The last state. If it does not follow `from`, the animation first rewinds.
    pub to: MomentId,
}

/// What the learner has done in one task.
#[derive(Debug, Default)]
struct TaskProgress {
    /// The index of the selected option.
    chosen: Option<usize>,
    /// The learner's own run, once they have entered an exercise.
    turn: Option<LearnerRun>,
    /// Whether the exercise can still be solved, and how. It is created after the first move.
    guidance: Option<guidance::Guidance>,
    /// How many written hints of the exercise were shown.
    shown_hints: usize,
    /// The [step](Runner::learner_step) at which the last of them was asked for. It is on the page only there.
    hint_asked_at: Option<MomentId>,
    /// The moves of the exercise that were played as [`phases`], by their indexes.
    phases: Vec<Range<u64>>,
    /// The moves that each start from the beginning has taken back, the latest last.
    rewound: Vec<kept_moves::SavedExerciseMoves>,
    /// Whether the learner has asked to see the solution of the exercise.
    shows_solution: bool,
    /// The last step, if the task [replays](replay) the learner's moves.
    replay_end: Option<StepDescription>,
    /// Where this play of the mission would resume.
    saved_mission: SavedMission,
    mission_hints: mission_hints::MissionHints,
}

/// Leads a learner through the pages of a lesson.
#[derive(Debug)]
pub struct Runner {
    lesson: Arc<Lesson>,
    /// The language of the texts. Can be changed at any time.
    pub language: Language,
    /// Looks up the key for an action, for `key("…")` placeholders.
    pub key_of_action: fn(&str) -> Option<String>,
    /// What follows the lesson.
    pub(crate) next_in_course: Option<NextInCourse>,
    playthrough: Playthrough,
    task_index: usize,
    page: Page,
    exam_place: exam::ExamPlace,
    /// Whether the lesson is played on a screen, and not printed. Moves are then made with keys, and the [`verdict`] on
    /// an answer shares the page of the question's last beat.
    pub(crate) is_in_tui: bool,
    /// The progress in each task.
    progress: Vec<TaskProgress>,
    /// The part of the progress that is saved.
    record: LessonRecord,
    /// The record as it was when its changes were last [taken](Runner::take_changes).
    taken_record: LessonRecord,
    /// The results of the searches that were started, by their index in the lesson.
    searches: BTreeMap<usize, SearchNumbers>,
    /// The searches and measurements that run in the background.
    background: Vec<Background<()>>,
    /// Whether this runner belongs to a [`TextMeasurer`], and gives each page its longest possible text.
    is_measuring_layout: bool,
    /// The room that the boards of all tasks keep. It is measured for the first layout.
    reserve: OnceLock<ReservedRows>,
    /// The division of the screen, with the size and the language that it is for.
    frame: Option<((u16, u16), Language, layout::frame::ScreenDivision)>,
}

impl Runner {
    /// Plays the lesson once, so that all errors are found at the start.
    pub fn new(lesson: Arc<Lesson>, language: Language) -> Result<Runner, LessonProblem> {
        let (playthrough, stopped) = Playthrough::play(&lesson)?;
        if let Some(problem) = stopped {
            return Err(problem);
        }

        let mut runner = Runner::from_playthrough(lesson, language, playthrough);
        runner.start_measurements();
        Ok(runner)
    }

    /// Creates a runner from an existing, possibly incomplete playthrough.
    pub(super) fn from_playthrough(
        lesson: Arc<Lesson>,
        language: Language,
        playthrough: Playthrough,
    ) -> Runner {
        let mut runner = Runner {
            language,
            key_of_action: markup::key_of_action,
            next_in_course: library::next_lesson(lesson.id.get_ref()).map(NextInCourse::Lesson),
            playthrough,
            task_index: 0,
            page: Page::Text,
            exam_place: exam::ExamPlace::OnPath,
            is_in_tui: false,
            progress: lesson.tasks.iter().map(|_| TaskProgress::default()).collect(),
            record: LessonRecord::default(),
            taken_record: LessonRecord::default(),
            searches: BTreeMap::new(),
            background: Vec::new(),
            is_measuring_layout: false,
            reserve: OnceLock::new(),
            frame: None,
            lesson,
        };
        runner.record.offer(&runner.lesson.tasks);
        runner.enter(0);
        runner
    }

    /// The lesson that is being played.
    pub fn lesson(&self) -> &Arc<Lesson> {
        &self.lesson
    }

    /// The precomputed run of the lesson.
    pub fn playthrough(&self) -> &Playthrough {
        &self.playthrough
    }

    /// The current position.
    pub fn position(&self) -> LessonPosition {
        LessonPosition { task: self.task_index, task_count: self.lesson.tasks.len(), page: self.page }
    }

    /// The current task.
    pub fn task(&self) -> &Task {
        &self.lesson.tasks[self.task_index]
    }

    /// The played states of the current task.
    fn played(&self) -> &PlayedTask {
        &self.playthrough.played_tasks[self.task_index]
    }

    /// The facts at the start of the current task.
    fn initial_facts(&self) -> &Facts {
        &self.played().start_state.facts
    }

    fn progress(&self) -> &TaskProgress {
        &self.progress[self.task_index]
    }

    fn progress_mut(&mut self) -> &mut TaskProgress {
        &mut self.progress[self.task_index]
    }

    /// The current state of the lesson's own run.
    pub fn played_state(&self) -> &PlayedState {
        match self.page {
            Page::Text | Page::Exercise => &self.played().start_state,
            Page::Animation { beat } => &self.played().after_beats[beat],
            Page::Answer | Page::Exam | Page::End => self.played().end_state(),
        }
    }

    /// Selects the option with this index. Returns false if no question is open or there is no such option.
    pub fn choose(&mut self, option: usize) -> bool {
        if self.page != Page::Text || option >= self.task().options.len() {
            return false;
        }
        self.progress_mut().chosen = Some(option);
        true
    }

    /// The index of the selected option.
    pub fn chosen_option(&self) -> Option<usize> {
        self.progress().chosen
    }

    /// The index of the correct option, if the task is a question.
    fn correct_option(&self) -> Option<usize> {
        self.played().correct_option(self.task())
    }

    /// Goes to the next beat, page or task, or returns why that is not possible yet.
    pub fn advance(&mut self) -> Result<(), UiText> {
        if self.page == Page::Text && self.task().kind == TaskKind::Predict {
            let chosen = self.chosen_option().ok_or_else(|| UiText::plain("lesson.choose-first"))?;
            self.record_answer(chosen);
        }
        self.go_to_next_page()
    }

    fn has_recorded_answer(&self) -> bool {
        self.record.answers.contains_key(self.task().id.get_ref())
    }

    fn record_answer(&mut self, option: usize) {
        let is_right = self.correct_option() == Some(option);
        let task = &self.lesson.tasks[self.task_index];
        let option = task.options[option].id.get_ref().clone();
        let answer = LearnerAnswer { option, right: is_right, ..LearnerAnswer::default() };
        self.record.add_answer(task.id.get_ref(), &answer);
    }

    /// Like [`Runner::advance`], but without requiring or recording an answer, for a teacher who presents the lesson.
    pub fn advance_without_answer(&mut self) -> Result<(), UiText> {
        if !self.has_recorded_answer() {
            self.progress_mut().chosen = None;
        }
        self.go_to_next_page()
    }

    /// The pages of the current task, in order. An exercise includes its solution only if the learner asked for it.
    fn pages(&self) -> Vec<Page> {
        let task = self.task();
        let mut pages = Vec::new();
        match task.kind {
            TaskKind::Exercise => pages.push(Page::Exercise),
            // Without an introduction, the task begins with its first beat.
            TaskKind::Read if task.text.is_empty() && !task.beats.is_empty() => {}
            TaskKind::Read | TaskKind::Predict => pages.push(Page::Text),
        }

        if task.kind != TaskKind::Exercise || self.progress().shows_solution {
            pages.extend((0..task.beats.len()).map(|beat| Page::Animation { beat }));
        }
        let has_result = task.kind == TaskKind::Predict || !task.conclusion.is_empty();
        if has_result && self.verdict_beat().is_none() {
            pages.push(Page::Answer);
        }
        if self.is_last_task() && self.asked_exam().is_some() {
            pages.push(Page::Exam);
        }
        pages
    }

    fn is_last_task(&self) -> bool {
        self.task_index + 1 == self.lesson.tasks.len()
    }

    /// Whether the learner has solved the last task, or has reached its last page.
    fn is_last_task_done(&self) -> bool {
        let last_page = self.pages().into_iter().rfind(|page| *page != Page::Exam);
        let is_done =
            if self.page == Page::Exercise { self.is_solved() } else { last_page == Some(self.page) };
        self.is_last_task() && is_done
    }

    fn go_to_next_page(&mut self) -> Result<(), UiText> {
        let pages = self.pages();
        let Some(index) = pages.iter().position(|page| *page == self.page) else {
            // The page that ends the lesson belongs to no task.
            return Err(UiText::plain("lesson.last"));
        };
        if self.page == Page::Exercise && !self.is_solved() {
            return Err(UiText::plain("lesson.your-turn"));
        }

        if matches!(pages.get(index + 1), None | Some(Page::Exam)) {
            self.complete_mission();
        }
        match pages.get(index + 1) {
            Some(next) => self.page = *next,
            None if self.is_last_task() => self.page = Page::End,
            None => self.enter(self.task_index + 1),
        }

        if self.is_past_tasks() {
            self.record.finished = true;
        }
        Ok(())
    }

    /// Goes back by one beat, page or task, as it was left. Returns false at the start.
    pub fn back(&mut self) -> bool {
        if self.page == Page::Exam && self.exam_place == exam::ExamPlace::Opened {
            self.leave_out_exam();
            return true;
        }

        let pages = self.pages();
        match pages.iter().position(|page| *page == self.page) {
            Some(0) if self.task_index == 0 => return false,
            Some(0) => {
                self.task_index -= 1;
                self.page = self.page_to_return_to();
            }
            Some(index) => self.page = pages[index - 1],
            // The learner is at the end of the lesson.
            None => self.page = self.page_to_return_to(),
        }

        if self.page == Page::Exercise {
            self.progress_mut().shows_solution = false;
        }
        true
    }

    /// Goes to a task, as if everything before had been seen.
    pub fn go_to(&mut self, task: usize) {
        self.enter(task.min(self.lesson.tasks.len() - 1));
    }

    pub(crate) fn is_past_tasks(&self) -> bool {
        matches!(self.page, Page::Exam | Page::End)
    }

    /// Whether the current page is the exam question, its answer, or the page that offers them.
    fn is_exam_page(&self) -> bool {
        self.lesson.exam.is_some() && self.is_past_tasks()
    }

    /// An id for the page's layout. The pages of a task share one; each exam page has its own.
    pub(crate) fn layout_id(&self) -> usize {
        let has_exam = self.lesson.exam.is_some();
        match self.page {
            Page::Exam if has_exam => self.task_index + 1,
            Page::End if self.offers_exam() => self.task_index + 3,
            Page::End if has_exam => self.task_index + 2,
            _ => self.task_index,
        }
    }

    /// Where going back into the current task leads: to its last page if the learner has done it, or else to its first.
    fn page_to_return_to(&self) -> Page {
        let is_done = match self.task().kind {
            TaskKind::Read => true,
            TaskKind::Predict => self.chosen_option().is_some(),
            TaskKind::Exercise => self.progress().shows_solution || self.is_solved(),
        };
        let pages = self.pages();
        if is_done { pages[pages.len() - 1] } else { pages[0] }
    }

    /// Whether the learner's own run has reached the conditions of the exercise.
    fn is_solved(&self) -> bool {
        self.learner_run().is_some_and(|turn| turn.attempt.solved_after_events.is_some())
    }

    /// Starts a task, or returns to it as it was left.
    fn enter(&mut self, task: usize) {
        self.task_index = task;
        self.prepare_replay();
        self.progress_mut().shows_solution = false;
        self.page = self.pages()[0];

        if self.page == Page::Exercise && self.progress().turn.is_none() {
            self.progress_mut().turn = Some(self.new_turn(task));
        }
    }

    /// A run for the learner, at the start of the task with this index.
    fn new_turn(&self, task: usize) -> LearnerRun {
        let run = self.playthrough.run.copy_until(self.playthrough.played_tasks[task].start_state.moment);
        let attempt = TaskAttempt::begin(&self.lesson, task, &run);
        LearnerRun { run, attempt }
    }
}
