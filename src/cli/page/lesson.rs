//! A lesson as the steps of a page: all texts and all answers. Where the learner acts, the page shows the lesson's own
//! solution.
//!
//! The lesson is played once, and each of its pages becomes a step. [`lesson_text`](super::lesson_text) writes the text
//! of a step, and an [`Illustration`] draws its diagram.
//!
//! A lesson consists of *tasks*. The pages of a task are its text or question, its animations, the learner's *turn*,
//! and the answer. A *board* is the picture of a cluster: its nodes, and an *overview* with the current rounds and a
//! table of their state. A *twin* is a second run that is shown beside the first for comparison.

use super::lesson_text::{StepInfo, page_text};
use super::picture::{BoardAnimation, BoardSpace, DiagramRenderer, PictureMarkup, fit_board};
use super::playable::PlayableTask;
use super::sheet::{Heading, Sheet, Solution, StepContent};
use crate::cli::learn::load_lesson;
use crate::cli::report::Failure;
use crate::diagram::Diagram;
use crate::diagram::animation::AnimationStart;
use crate::diagram::board::BoardState;
use crate::diagram::board::ShownParts;
use crate::diagram::board::layout::BoardLayout;
use crate::diagram::board::sizes::ReservedRows;
use crate::i18n::MessageCatalog;
use crate::teaching::lesson::format::TaskKind;
use crate::teaching::lesson::{Lesson, Page, Runner};
use crate::tui::widgets::board::Scene;
use std::path::Path;
use std::sync::Arc;

/// Plays a lesson to its end. The solutions of a handout are on its last page.
pub fn sheet(
    source: &str,
    renderer: &mut DiagramRenderer,
    is_handout: bool,
    with_detail: bool,
) -> Result<Sheet, Failure> {
    let loaded = load_lesson(source)?;
    let mut runner = loaded.runner(loaded.lesson.languages[0])?;
    let mut sheet = empty_sheet(&mut runner, with_detail);

    // Readers have the lesson in a folder of their own, and need not know the author's.
    let path = loaded.name();
    let name = Path::new(&path).file_name().unwrap_or_default().to_string_lossy().into_owned();
    let quoted_name = if name.contains(' ') { format!("\"{name}\"") } else { name };

    let mut current_task = None;
    loop {
        // The text cites the results of searches, so they must be finished.
        let wait = true;
        runner.start_searches(wait);

        let position = runner.position();
        if current_task != Some(position.task) {
            current_task = Some(position.task);
            sheet.begin_section(|catalog| task_title(&runner, catalog));
        }

        if is_handout && reveals_solution(&runner) {
            add_solution(&mut sheet, &mut runner);
        } else {
            let command = format!("synod learn {quoted_name} --task {}", runner.task().id.get_ref());
            add_step(&mut sheet, &mut runner, renderer, &command, is_handout);
        }

        let has_advanced = match position.page {
            Page::End => false,
            Page::Exercise => runner.show_solution() || go_to_next_task(&mut runner),
            // A question needs no answer: all options are printed, and the lesson continues alike after each.
            _ => runner.advance_without_answer().is_ok(),
        };
        if !has_advanced {
            return Ok(sheet);
        }
    }
}

/// Leaves a task that has no solution. Returns false if it is the last.
fn go_to_next_task(runner: &mut Runner) -> bool {
    let position = runner.position();
    runner.go_to(position.task + 1);
    runner.position().task > position.task
}

/// A sheet with the lesson's title in each of its languages.
fn empty_sheet(runner: &mut Runner, with_detail: bool) -> Sheet {
    let lesson = runner.lesson().clone();
    let languages = lesson.languages.iter().map(|language| language.with_detail(with_detail));
    Sheet::new(languages, |language| {
        runner.language = language;
        // The objective would give away a secret bug.
        let subtitle = if lesson.setup.config.hides_bugs { String::new() } else { runner.objective() };
        Heading { title: runner.title(), subtitle }
    })
}

fn task_title(runner: &Runner, catalog: &MessageCatalog) -> String {
    let position = runner.position();
    catalog
        .fill("story.place", &[("task", (position.task + 1).into()), ("tasks", position.task_count.into())])
}

/// Whether the current page would give away the solution of a task or the answer to the exam question.
fn reveals_solution(runner: &Runner) -> bool {
    match runner.position().page {
        Page::Text | Page::Exercise | Page::Exam => false,
        Page::End if runner.lesson().exam.is_some() => true,
        _ => runner.task().kind != TaskKind::Read,
    }
}

/// Adds the text of the current page to the solutions of a handout.
fn add_solution(sheet: &mut Sheet, runner: &mut Runner) {
    // Without an exam question, the last page has no answer to show.
    let is_last_page = runner.position().page == Page::End;
    if is_last_page && runner.lesson().exam.is_none() {
        return;
    }

    sheet.add_solution(|catalog| {
        runner.language = catalog.language;
        let title = if is_last_page { catalog.get("exam.title").into() } else { task_title(runner, catalog) };
        Solution { title, text: page_text(runner, &StepInfo { is_handout: true, ..StepInfo::default() }) }
    });
}

/// Adds the current page of the lesson as a step. `terminal_command` opens its task in a terminal.
fn add_step(
    sheet: &mut Sheet,
    runner: &mut Runner,
    renderer: &mut DiagramRenderer,
    terminal_command: &str,
    is_handout: bool,
) {
    let illustration = Illustration::of(runner);
    let info = StepInfo {
        terminal_command,
        is_playable: illustration.playable.is_some(),
        begins_with_rewind: illustration.goes_back(),
        is_handout,
    };

    let position = sheet.next_map_position(runner.played_state().moment, runner.playthrough().run.history());
    sheet.add_step(position, |catalog| {
        runner.language = catalog.language;
        let picture = illustration.draw(renderer, catalog);
        StepContent { text: page_text(runner, &info), picture }
    });
}

/// What is needed to draw a page of a lesson in any language.
struct Illustration {
    lesson: Arc<Lesson>,
    /// The index of the current task.
    task: usize,
    /// Which parts of the state the boards show.
    parts: ShownParts,
    /// The lesson's run, followed by its twin if it is compared with one.
    runs: Vec<ShownRun>,
    has_twin: bool,
    playable: Option<PlayableTask>,
    clip: Option<BoardAnimation>,
    reserve: ReservedRows,
}

/// One run on a page.
struct ShownRun {
    diagram: Diagram,
    overview: BoardState,
    has_table: bool,
    /// All diagrams and overviews of the task. The board must fit each of them, so that it keeps its size.
    task_diagrams: Vec<Diagram>,
    task_overviews: Vec<BoardState>,
}

impl ShownRun {
    fn board(&self, room: BoardSpace, catalog: &MessageCatalog) -> BoardLayout {
        fit_board(self.has_table, self.task_diagrams.iter().collect(), &self.task_overviews, room, catalog)
    }
}

impl Illustration {
    fn of(runner: &Runner) -> Illustration {
        let views = if runner.draws_nodes() { runner.run_views() } else { Vec::new() };
        let has_twin = views.len() > 1;

        let mut runs = Vec::new();
        // All three lists have one item for each run.
        let states_in_task = runner.diagrams().into_iter().zip(runner.task_board_states());
        for (view, (task_diagrams, overviews)) in views.into_iter().zip(states_in_task) {
            let (has_table, task_overviews) = overviews;
            runs.push(ShownRun {
                diagram: view.diagram,
                overview: view.board_state,
                has_table,
                task_diagrams,
                task_overviews,
            });
        }

        // Two runs side by side are always shown as still diagrams.
        Illustration {
            lesson: runner.lesson().clone(),
            task: runner.position().task,
            parts: runner.shown_parts(),
            reserve: runner.reserved_rows(),
            runs,
            has_twin,
            playable: if has_twin { None } else { playable_task(runner) },
            clip: if has_twin { None } else { clip(runner) },
        }
    }

    /// Whether the animation begins at an earlier moment of the run.
    fn goes_back(&self) -> bool {
        self.clip.as_ref().is_some_and(|clip| clip.animation.start_point == AnimationStart::EarlierMoment)
    }

    /// Draws a playable cluster if there is one, or else an animation, or else still diagrams.
    fn draw(&self, renderer: &mut DiagramRenderer, catalog: &'static MessageCatalog) -> PictureMarkup {
        let room = self.room(catalog);
        if let Some(playable) = &self.playable {
            playable.draw(renderer, &self.parts, room, catalog)
        } else if let Some(clip) = &self.clip {
            let only_run = &self.runs[0];
            renderer.animation(&only_run.board(room, catalog), clip, catalog)
        } else {
            self.draw_stills(renderer, room, catalog)
        }
    }

    /// The room for each board, which is smaller beside a twin or a quoted article.
    fn room(&self, catalog: &MessageCatalog) -> BoardSpace {
        let room = if self.has_twin { BoardSpace::ONE_OF_TWO_BOARDS } else { BoardSpace::ONE_BOARD };
        let room = room.with_reserved_rows(self.reserve);
        match self.lesson.excerpt_of_task(self.task) {
            Some(quote) => room.beside_article(quote.excerpt.lines(catalog.language)),
            None => room,
        }
    }

    /// Draws each run as it is now. Beside a twin, each gets the name that the lesson gives its side.
    fn draw_stills(
        &self,
        renderer: &mut DiagramRenderer,
        room: BoardSpace,
        catalog: &'static MessageCatalog,
    ) -> PictureMarkup {
        let side_names =
            self.lesson.twin_of_task(self.task).and_then(|twin| twin.run_names.get(catalog.language));
        let mut side_names = side_names.into_iter().flatten().map(|name| name.source.get_ref().clone());

        let mut picture = PictureMarkup::default();
        for run in &self.runs {
            let name = if self.has_twin { Some(side_names.next().unwrap_or_default()) } else { None };
            let scene = Scene::of_diagram(&run.diagram);
            let svg = renderer.still(&run.board(room, catalog), &scene, &run.overview, catalog);
            picture.named_svgs.push((name, svg));
        }
        picture
    }
}

/// The current task, if it is the learner's turn and the task can be solved on the page.
fn playable_task(runner: &Runner) -> Option<PlayableTask> {
    // A mission has too many states for a page, which shows its goals, its hints and its solution instead.
    if runner.position().page != Page::Exercise || runner.is_mission() {
        return None;
    }
    PlayableTask::explore(runner.learner_run()?.run.cluster().fork(), runner.lesson(), runner.position().task)
}

/// The animation of the current page, unless it is empty or a chart takes its place.
fn clip(runner: &Runner) -> Option<BoardAnimation> {
    let (animation, board_states) = runner.animation()?;
    if animation.waves.is_empty() || runner.facts().shown_measurement.is_some() {
        return None;
    }
    Some(BoardAnimation { animation, board_states })
}
