//! Seeded students who take a built-in lesson and a teacher's own: on the screen, with `--plain` and from a link.
//!
//! Each student notes what they do in a [`Notebook`], which owes nothing to the stored progress.

use crate::common::program::run;
use crate::common::random::Rng;
use crate::screen::course::mission_goals::home_with_progress;
use crate::screen::driver::press_without_frames;
use crate::screen::harness::{App, lab, until_quiet};
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::sync::{Arc, LazyLock};
use synod::i18n::Language;
use synod::teaching::lesson::format::TaskKind;
use synod::teaching::lesson::{Lesson, Page, Runner, lesson};
use synod::teaching::progress::record::Progress;
use synod::tui::app::address;
use synod::tui::lab::Notice;
use synod::tui::lesson::update;

mod class_report;
mod merging;

const OWN_FILE: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/fixtures/every-task.toml");
/// No task has more pages, and no mission needs more hints.
const MAX_KEYS: usize = 40;

/// A lesson with one mission, and what a student must know to solve it.
struct Homework {
    lesson: Arc<Lesson>,
    /// Its name on the command line.
    name: &'static str,
    mission: &'static str,
    /// The commands that reach each goal of the mission.
    goals: &'static [&'static [&'static str]],
    guesses: &'static [&'static str],
    /// The index of the right option of each task that is a question.
    right_options: Vec<Option<usize>>,
}

static HOMEWORK: LazyLock<[Homework; 2]> = LazyLock::new(|| {
    let built_in = lesson("raft-commit").unwrap();
    let own = Arc::new(Lesson::parse(&std::fs::read(OWN_FILE).unwrap()).unwrap());
    [
        Homework {
            right_options: right_options(&built_in),
            lesson: built_in,
            name: "raft-commit",
            mission: "both-sides",
            goals: &[
                &["cut n1 | n2,n3"],
                &["request n1 x=1"],
                &["settle", "fire n3 election", "settle", "request n3 x=2", "settle"],
                &["heal", "fire n3 heartbeat", "settle"],
            ],
            guesses: &[],
        },
        Homework {
            right_options: right_options(&own),
            lesson: own,
            name: OWN_FILE,
            mission: "rolling",
            goals: &[&["crash n2"], &["restart n2"], &["crash n3"]],
            guesses: &["hunch"],
        },
    ]
});

fn right_options(lesson: &Arc<Lesson>) -> Vec<Option<usize>> {
    let runner = Runner::new(lesson.clone(), Language::En).unwrap();
    let played = runner.playthrough().played_tasks.iter();
    played.zip(&lesson.tasks).map(|(played, task)| played.correct_option(task)).collect()
}

impl Homework {
    fn task_id(&self, task: usize) -> &str {
        self.lesson.tasks[task].id.get_ref()
    }

    fn mission_index(&self) -> usize {
        self.lesson.task_index(self.mission).unwrap()
    }
}

/// What a student does in one task.
#[derive(Clone, Debug)]
enum Deed {
    Read,
    Answer(usize),
    /// Skips a question, or watches the solution.
    Skip,
    /// Asks for hints, and solves the exercise by crashing these nodes.
    Exercise {
        hints: usize,
        crashes: &'static [u8],
    },
    /// Reaches the first goals of the mission from its start. Each is `true` if the student asks for its hint first.
    Goals(Vec<bool>),
    /// Lets synod play the moves of the mission.
    PlayedWin {
        turns_page: bool,
    },
    Leave,
}

#[derive(Clone, Copy, Debug)]
struct Answer {
    is_right: bool,
    is_corrected: bool,
}

/// What a student has done in one lesson.
#[derive(Clone, Debug, Default)]
struct Notebook {
    is_begun: bool,
    is_finished: bool,
    answers: BTreeMap<String, Answer>,
    exercises: BTreeSet<String>,
    has_solved_mission: bool,
    /// The most goals that were reached by hand since the mission was last won.
    open_goals: usize,
    /// Whether the student has left the lesson at a win by synod's moves. They do not come back.
    has_given_up: bool,
    hints: BTreeMap<String, usize>,
}

impl Notebook {
    fn note(&mut self, homework: &Homework, task: usize, deed: &Deed) {
        let id = homework.task_id(task).to_string();
        match deed {
            Deed::Read | Deed::Skip | Deed::Leave => return,
            Deed::Answer(option) => {
                let is_right = homework.right_options[task] == Some(*option);
                let first = self.answers.entry(id).or_insert(Answer { is_right, is_corrected: false });
                first.is_corrected |= is_right && !first.is_right;
            }
            Deed::Exercise { hints, .. } => {
                self.add_hints(&id, *hints);
                self.exercises.insert(id);
            }
            Deed::Goals(hints) => {
                self.add_hints(&id, hints.iter().filter(|asks| **asks).count());
                let is_won = hints.len() == homework.goals.len();
                self.has_solved_mission |= is_won;
                self.open_goals = if is_won { 0 } else { self.open_goals.max(hints.len()) };
            }
            Deed::PlayedWin { turns_page } => {
                self.open_goals = 0;
                self.has_given_up = !turns_page;
            }
        }
        self.is_begun = true;
    }

    fn add_hints(&mut self, task: &str, count: usize) {
        *self.hints.entry(task.into()).or_default() += count;
    }
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum Way {
    Screen,
    Plain,
    LessonLink,
    MissionLink,
}

/// A student with one state folder.
struct Student {
    folder: PathBuf,
    rng: Rng,
    /// One for each lesson of the [`HOMEWORK`].
    notebooks: [Notebook; 2],
    /// Everything that was done, for the message of a failure.
    log: String,
}

impl Student {
    fn new(folder: &Path, seed: u64) -> Student {
        Student { folder: folder.into(), rng: Rng(seed), notebooks: Default::default(), log: String::new() }
    }

    fn progress(&self) -> Progress {
        let (progress, warning) = Progress::read_from(Some(&self.folder));
        assert_eq!(warning, None);
        progress
    }

    /// Opens lessons this many times, each time in a new window.
    fn study(&mut self, visits: usize) {
        for _ in 0..visits {
            // The own lesson has more kinds of task, and is quicker to play.
            let lesson = self.rng.one_of(&[0, 1, 1]);
            let way = self.rng.one_of(&[Way::Screen, Way::Plain, Way::LessonLink, Way::MissionLink]);
            if self.notebooks[lesson].has_given_up {
                continue;
            }

            self.log += &format!("\n{way:?} {}:", HOMEWORK[lesson].lesson.record_name());
            match way {
                Way::Plain => self.visit_in_plain_text(lesson),
                Way::Screen | Way::LessonLink | Way::MissionLink => self.visit_on_screen(lesson, way),
            }
        }
    }

    /// Decides what to do in a task, and notes it.
    fn decide(&mut self, lesson: usize, task: usize, way: Way) -> Deed {
        let homework = &HOMEWORK[lesson];
        let id = homework.task_id(task);
        let notebook = &mut self.notebooks[lesson];
        let rng = &mut self.rng;
        let is_on_screen = way != Way::Plain;

        let deed = match (homework.lesson.tasks[task].kind, rng.below(8)) {
            (TaskKind::Read, _) => Deed::Read,
            (_, 0) if way != Way::MissionLink => Deed::Leave,
            (_, 1) if is_on_screen && way != Way::MissionLink => Deed::Skip,
            (TaskKind::Predict, _) => Deed::Answer(rng.below(homework.lesson.tasks[task].options.len())),
            (TaskKind::Exercise, choice @ (2 | 3)) if id == homework.mission && is_on_screen => {
                Deed::PlayedWin { turns_page: choice == 2 }
            }
            (TaskKind::Exercise, _) if id == homework.mission => {
                let goals = (1 + rng.below(homework.goals.len() + 1)).min(homework.goals.len());
                Deed::Goals((0..goals).map(|_| rng.below(2) == 0).collect())
            }
            (TaskKind::Exercise, _) => {
                let crashes = if id == "stop" { &[3][..] } else { rng.one_of(&[&[2][..], &[3, 2]]) };
                let hints = if notebook.exercises.contains(id) { 0 } else { rng.below(3) };
                Deed::Exercise { hints, crashes }
            }
        };

        notebook.note(homework, task, &deed);
        self.log += &format!(" {id} {deed:?};");
        deed
    }

    fn visit_in_plain_text(&mut self, lesson: usize) {
        let homework = &HOMEWORK[lesson];
        let tasks = homework.lesson.tasks.len();
        let first = self.rng.one_of(&[0, 0, homework.mission_index()]);
        self.notebooks[lesson].is_begun = true;

        let mut lines: Vec<String> = Vec::new();
        let mut has_left = false;
        for task in first..tasks {
            let deed = self.decide(lesson, task, Way::Plain);
            lines.extend(typed_lines(homework, &deed));
            has_left = ends_visit(homework, &deed);
            if has_left {
                break;
            }
        }
        self.notebooks[lesson].is_finished |= !has_left;

        let language = self.rng.one_of(&["en", "zh"]);
        let arguments = ["learn", "--plain", homework.name, "--task", homework.task_id(first)];
        let input: String = lines.iter().map(|line| format!("{line}\n")).collect();
        let done = run(&self.folder, Path::new("."), language, &arguments, &input);
        assert_eq!(done.code, Some(0), "{done:?}");
    }

    fn visit_on_screen(&mut self, lesson: usize, way: Way) {
        let homework = &HOMEWORK[lesson];
        let mut app = home_with_progress(&self.folder);
        let place = if way == Way::MissionLink { homework.mission } else { "" };
        if way == Way::Screen {
            update::open(&mut app, homework.lesson.clone(), None).unwrap();
        } else if homework.name == OWN_FILE {
            address::open_lesson_link(&mut app, homework.lesson.file.text().as_bytes(), place).unwrap();
        } else {
            address::open(&mut app, format!("{}/{place}", homework.name).trim_end_matches('/'));
        }
        self.notebooks[lesson].is_begun |= way != Way::MissionLink;

        while let Some(task) = current_task(&app) {
            let deed = self.decide(lesson, task, way);
            let hints = press_keys(&mut app, homework, &deed);
            self.notebooks[lesson].add_hints(homework.task_id(task), hints);
            if ends_visit(homework, &deed) {
                return;
            }

            for _ in 0..MAX_KEYS {
                if current_task(&app) == Some(task) {
                    press_without_frames(&mut app, "space");
                }
            }
            assert_ne!(current_task(&app), Some(task), "{}", self.log);
        }
        // A mission that was opened alone closes at its end.
        self.notebooks[lesson].is_finished |= app.screens.lesson().is_some();
    }
}

fn ends_visit(homework: &Homework, deed: &Deed) -> bool {
    match deed {
        Deed::Goals(goals) => goals.len() < homework.goals.len(),
        Deed::PlayedWin { turns_page } => !turns_page,
        Deed::Leave => true,
        Deed::Read | Deed::Answer(_) | Deed::Skip | Deed::Exercise { .. } => false,
    }
}

/// `None` once the lesson has ended or closed.
fn current_task(app: &App) -> Option<usize> {
    let position = app.screens.lesson()?.runner.position();
    (position.page != Page::End).then_some(position.task)
}

fn typed_lines(homework: &Homework, deed: &Deed) -> Vec<String> {
    let mut lines = Vec::new();
    match deed {
        Deed::Read | Deed::Leave => {}
        Deed::Answer(option) => lines.push((option + 1).to_string()),
        Deed::Exercise { hints, crashes } => {
            lines.extend(vec!["hint".into(); *hints]);
            lines.extend(crashes.iter().map(|node| format!("crash n{node}")));
        }
        Deed::Goals(hints) => {
            lines.push("rewind".into());
            for (asks, commands) in hints.iter().zip(homework.goals) {
                lines.extend(asks.then(|| "hint".into()));
                lines.extend(commands.iter().map(|command| command.to_string()));
            }
        }
        Deed::Skip | Deed::PlayedWin { .. } => unreachable!("only the screen has keys for {deed:?}"),
    }
    lines
}

/// Returns the number of hints that were shown beyond those that the deed names.
fn press_keys(app: &mut App, homework: &Homework, deed: &Deed) -> usize {
    let mut hints = 0;
    match deed {
        Deed::Read | Deed::Leave => {}
        Deed::Answer(option) => press_without_frames(app, &(option + 1).to_string()),
        Deed::Skip => press_without_frames(app, "pgdn"),
        Deed::Exercise { hints, crashes } => {
            press_without_frames(app, &format!("H*{hints}"));
            crashes.iter().for_each(|node| press_without_frames(app, &format!("{node} k")));
        }
        Deed::Goals(hints) => {
            press_without_frames(app, "tab R");
            for (asks, commands) in hints.iter().zip(homework.goals) {
                if *asks {
                    ask_for_hint(app);
                }
                commands.iter().for_each(|command| press_without_frames(app, &format!("`:{command}` enter")));
            }
        }
        Deed::PlayedWin { .. } => {
            press_without_frames(app, "tab R");
            while !is_won(app) {
                ask_for_hint(app);
                hints += 1;
                assert!(hints < MAX_KEYS, "the hints do not win");
                if matches!(lab(app).notice, Some(Notice::HintOffer(_))) {
                    press_without_frames(app, "enter");
                }
            }
        }
    }

    if app.screens.lab().is_some() && !ends_visit(homework, deed) {
        assert!(is_won(app), "{deed:?}");
        press_without_frames(app, "esc");
    }
    hints
}

fn ask_for_hint(app: &mut App) {
    press_without_frames(app, "H");
    until_quiet(app);
}

fn is_won(app: &App) -> bool {
    app.screens.lesson().unwrap().is_task_solved()
}
