//! The data model of lessons.
//!
//! A lesson is a list of [`Task`]s, the last of which may be its [`Goal`]. A task consists of [`Beat`]s: a few commands
//! and the sentence that explains them. `docs/reference/lesson-format.md` describes the file format.
//! [`read`](super::read) parses it, [`check`](super::check) verifies a lesson, and a [`Runner`](super::Runner) presents
//! it.

mod mission;

use super::file::LessonFile;
use super::{article::Excerpt, exam::Exam};
use crate::catalog::Setup;
use crate::diagram::Visibility;
use crate::diagram::board::filter::PicturePart;
use crate::diagram::board::labels::CardLabel;
use crate::diagram::board::notes::NamedNodeGroup;
use crate::diagram::board::shards::Resharding;
use crate::diagram::board::story::LessonStory;
use crate::experiments::measure::Plan;
use crate::i18n::Language;
use crate::model::Facts;
use crate::search::Bounds;
use serde::Deserialize;
use std::ops::RangeInclusive;
use std::sync::Arc;
use strum::{IntoStaticStr, VariantArray};
use toml::Spanned;

pub use super::spanned::{Prose, SpannedCommand, SpannedExpr, Translated};
pub(crate) use mission::{LosingCondition, Mission, MissionGoal};

/// The ids of the chapters, in curriculum order.
pub const CHAPTERS: [&str; 8] =
    ["agree", "raft", "reading", "work", "paxos", "groups", "broken", "challenges"];

/// A parsed lesson.
#[derive(Debug)]
pub struct Lesson {
    /// The stable identifier, used in commands and saved progress.
    pub id: Spanned<String>,
    /// One of [`CHAPTERS`].
    pub chapter: &'static str,
    /// The sort key within the chapter.
    pub order: u32,
    /// What it demands of the learner.
    pub level: Level,
    /// The estimated duration in minutes.
    pub minutes: u32,
    /// The ids of the prerequisite lessons.
    pub requires: Vec<Spanned<String>>,
    /// The misconceptions that it corrects.
    pub misconceptions: Vec<Spanned<String>>,
    /// The languages that it is written in. The first is the fallback.
    pub languages: Vec<Language>,
    /// The name by which lists show the lesson.
    pub title: Translated<Prose>,
    /// What the learner should learn from it.
    pub objective: Translated<Prose>,
    /// The protocol and configuration of its cluster.
    pub setup: Setup,
    /// The commands that run before the first task.
    pub setup_commands: Vec<SpannedCommand>,
    /// What the diagram shows at the start.
    pub visibility: Visibility,
    /// The twin run for tasks that do not define their own.
    pub twin: Option<TwinSpec>,
    /// The tutorial excerpt for tasks that do not name their own.
    pub excerpt: Option<ExcerptReference>,
    /// The books and papers that its texts cite.
    pub sources: Vec<CitedSource>,
    /// The tasks in order. The goal, if there is one, is the last.
    pub tasks: Vec<Task>,
    /// The searches that prove its *always* and *never* claims.
    pub proof_searches: Vec<ProofSearch>,
    /// The subject of the lesson, as a standard technical term.
    pub(crate) topic: Translated<Prose>,
    /// What the learner should remember, in a sentence or two. It may be empty.
    pub(crate) takeaway_rule: Translated<Prose>,
    /// The exam question at its end.
    pub(crate) exam: Option<Exam>,
    /// The words for the clients and the stored number, if the picture tells a story.
    pub(crate) story: Option<Arc<LessonStory>>,
    /// Whether the pages have the lab's cards and bands, and leave out what their texts are not about.
    pub(crate) hides_unrelated_parts: bool,
    /// The settings of the picture in all tasks.
    pub(crate) picture: PictureSpec,
    /// The source text, for locating errors.
    pub file: Arc<LessonFile>,
    /// Whether all values in the file were valid.
    pub is_valid: bool,
    /// The lines of each task in the file.
    pub(super) task_lines: Vec<RangeInclusive<usize>>,
    /// The line of each expression that was left out because it is invalid.
    pub(super) invalid_expressions: Vec<usize>,
}

/// The difficulty of a lesson.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, IntoStaticStr, VariantArray)]
#[serde(rename_all = "lowercase")]
#[strum(serialize_all = "lowercase")]
pub enum Level {
    /// Recall.
    Easy,
    /// Application.
    Medium,
    /// Combination of several ideas.
    Hard,
}

impl Level {
    /// The name used in files. Its catalog key is `level.<name>`.
    pub fn name(self) -> &'static str {
        self.into()
    }
}

/// The claims that texts can refer to, each with its id.
pub type Claims = Vec<(Spanned<String>, SpannedExpr)>;

/// A reference to a tutorial excerpt.
#[derive(Debug)]
pub struct ExcerptReference {
    /// The excerpt that the name refers to.
    pub excerpt: &'static Excerpt,
    /// The source text of its name, with its span.
    pub spanned_name: Spanned<String>,
}

/// A book or paper that a lesson cites.
#[derive(Debug)]
pub struct CitedSource {
    /// The id used in `[[src:id]]`.
    pub id: Spanned<String>,
    /// The citation in each language.
    pub reference: Translated<Spanned<String>>,
}

/// A twin: a second run of the same commands, shown on the right for comparison.
#[derive(Debug)]
pub struct TwinSpec {
    /// The protocol and configuration of the twin's cluster.
    pub setup: Setup,
    /// The names of the two runs, left and right.
    pub run_names: Translated<Vec<Prose>>,
}

/// What a picture leaves out and adds.
#[derive(Debug, Default)]
pub(crate) struct PictureSpec {
    pub hidden: Vec<PicturePart>,
    /// The messages that are shown in flight in any case.
    pub always_shown_in_flight: Vec<PicturePart>,
    pub fields_in_labels: Vec<&'static str>,
    /// The number of rows that the trail keeps from before the task's first page.
    pub earlier_trail_rows: Option<usize>,
    pub card_labels: Vec<Arc<CardLabel>>,
}

/// One section of a lesson: something to read, predict or do.
#[derive(Debug)]
pub struct Task {
    /// The id, unique within the lesson.
    pub id: Spanned<String>,
    /// What the learner does.
    pub kind: TaskKind,
    /// What the diagram shows from here on, if that changes.
    pub visibility: Option<Visibility>,
    /// The twin run, or `None` to use the lesson's.
    pub twin: Option<TwinSpec>,
    /// The tutorial excerpt, or `None` to use the lesson's.
    pub excerpt: Option<ExcerptReference>,
    /// The introduction, question or instructions.
    pub text: Translated<Prose>,
    /// The beats to play. In an exercise, they are the solution shown after the last hint.
    pub beats: Vec<Beat>,
    /// The options of a prediction. Empty for other tasks.
    pub options: Vec<AnswerOption>,
    /// The conditions that the learner must reach in an exercise.
    pub win_conditions: Arc<[SpannedExpr]>,
    /// A sentence for each condition of `win_conditions`.
    pub condition_texts: Translated<Vec<Prose>>,
    /// What the learner reads once the task is over.
    pub conclusion: Translated<Prose>,
    /// The hints, from the most general to the most specific.
    pub hints: Translated<Vec<Prose>>,
    /// Claims of its texts, except for those of its beats.
    pub claims: Claims,
    /// Whether its pages show the timers.
    pub(crate) shows_timeouts: bool,
    pub(crate) picture: PictureSpec,
    pub(crate) node_groups: Vec<NamedNodeGroup>,
    pub(crate) shards: Option<Resharding>,
    /// The full argument behind the task's text, which is shown on request.
    pub(crate) full_argument: Translated<Prose>,
    /// The commands that run before the task's first page.
    pub(crate) setup_commands: Vec<SpannedCommand>,
    /// Whether the task is a question that comes before its rule is taught.
    pub(crate) is_unscored_guess: bool,
    pub(crate) mission: Option<Arc<Mission>>,
    /// The `avoid` condition, which loses an exercise if it holds before or when that is solved.
    pub(crate) losing_condition: Option<SpannedExpr>,
    /// The verbs to which an exercise is limited. If empty, the defaults of [`Task::allows_verb`] apply.
    pub(crate) allowed_verbs: Vec<&'static str>,
    /// The rules of the goal, if this task is the goal.
    pub goal: Option<Goal>,
}

impl Task {
    /// A task that has only a text.
    pub(super) fn new(id: Spanned<String>, kind: TaskKind, text: Translated<Prose>) -> Task {
        Task {
            id,
            kind,
            visibility: None,
            twin: None,
            excerpt: None,
            text,
            beats: Vec::new(),
            options: Vec::new(),
            win_conditions: Arc::default(),
            condition_texts: Translated::default(),
            conclusion: Translated::default(),
            hints: Translated::default(),
            claims: Claims::new(),
            shows_timeouts: false,
            picture: PictureSpec::default(),
            node_groups: Vec::new(),
            shards: None,
            full_argument: Translated::default(),
            setup_commands: Vec::new(),
            is_unscored_guess: false,
            mission: None,
            losing_condition: None,
            allowed_verbs: Vec::new(),
            goal: None,
        }
    }

    /// The commands of all its beats.
    pub fn commands(&self) -> impl Iterator<Item = &SpannedCommand> {
        self.beats.iter().flat_map(|beat| &beat.commands)
    }

    /// Whether all conditions of the exercise hold in a state.
    pub(crate) fn is_solved_in(&self, facts: &Facts) -> bool {
        self.win_conditions.iter().all(|condition| condition.is_true(facts))
    }

    /// Whether the `avoid` condition holds in a state.
    pub(super) fn is_spoiled_in(&self, facts: &Facts) -> bool {
        self.losing_condition.as_ref().is_some_and(|avoid| avoid.is_true(facts))
    }

    /// The measurements in its beats.
    pub fn measurements(&self) -> impl Iterator<Item = &MeasurementSpec> {
        self.beats.iter().filter_map(|beat| beat.measurement.as_ref())
    }
}

/// What the learner does in a task.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum TaskKind {
    /// Reads the text and watches the beats.
    #[default]
    Read,
    /// Answers a multiple-choice question before the beats reveal the result.
    Predict,
    /// Exercise: drives the cluster until the expected conditions hold.
    Exercise,
}

/// A few commands, and the sentence that explains them.
#[derive(Debug, Default)]
pub struct Beat {
    /// The commands to run.
    pub commands: Vec<SpannedCommand>,
    /// The explanation. May be empty only if the diagram does not change.
    pub explanation: Translated<Prose>,
    /// The claims that the explanation can refer to.
    pub claims: Claims,
    /// A measurement that runs instead of commands. Its chart replaces the nodes in the diagram.
    pub measurement: Option<MeasurementSpec>,
}

/// A measurement: commands that run many times on a fresh cluster, and an expression evaluated after each run.
#[derive(Debug)]
pub struct MeasurementSpec {
    /// Texts refer to it as `measured.ID`.
    pub id: Spanned<String>,
    /// The configurations to compare and the number of runs.
    pub plan: Plan,
    /// The commands of each run.
    pub commands: Vec<SpannedCommand>,
    /// The expression to measure.
    pub value: SpannedExpr,
    /// The settings to vary, as written in the file.
    pub varied_settings: Vec<Spanned<String>>,
}

/// One option of a multiple-choice question.
#[derive(Debug)]
pub struct AnswerOption {
    /// The id, unique within the task.
    pub id: Spanned<String>,
    /// The condition that makes this option correct, evaluated after the last beat.
    pub correct_when: SpannedExpr,
    /// The text of the option.
    pub text: Translated<Prose>,
    /// Explains a wrong answer; empty for the right one.
    pub why_wrong: Translated<Prose>,
    /// The id of the misconception that leads to this option, such as `M07`.
    pub misconception: Option<Spanned<String>>,
}

/// The final exercise of a lesson.
#[derive(Debug)]
pub struct Goal {
    /// The state in which the learner starts.
    pub start_point: StartPoint,
    /// The condition to reach. [`Task::win_conditions`] lists its conjuncts.
    pub win_condition: SpannedExpr,
    /// The number of events of the best known solution.
    pub par_events: Option<Spanned<u64>>,
    /// Whether the checker must prove that no solution is shorter than the par.
    pub must_prove_par: bool,
    /// Whether events are counted, so that learners look for a short solution.
    pub scores_by_event_count: bool,
    /// Wrong solutions: command sequences that must not reach the goal.
    pub wrong_solutions: Vec<Vec<SpannedCommand>>,
}

/// A search for what always or never happens, and the sentence that it proves.
#[derive(Debug)]
pub struct ProofSearch {
    /// The id used in `[[id|…]]`.
    pub id: Spanned<String>,
    /// The state in which the search starts.
    pub start_point: StartPoint,
    /// The property to prove.
    pub property: SearchProperty,
    /// The bounds of the search.
    pub bounds: Bounds,
    /// The text that reports the result.
    pub text: Translated<Prose>,
}

impl ProofSearch {
    /// The expression of its property, if it has one.
    pub(super) fn expression(&self) -> Option<&SpannedExpr> {
        match &self.property {
            SearchProperty::Never(expr) | SearchProperty::Always(expr) => Some(expr),
            SearchProperty::DeadEnd => None,
        }
    }
}

/// Where a search or the goal starts.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum StartPoint {
    /// Before the first task.
    #[default]
    BeforeFirstTask,
    /// After the last task; the goal may start there.
    AfterLastTask,
    /// After the beats of a task.
    AfterTask {
        /// The index of the task.
        index: usize,
    },
}

impl StartPoint {
    /// The starting points that do not name a task.
    pub(super) const FIXED: [(&'static str, StartPoint); 2] =
        [("start", StartPoint::BeforeFirstTask), ("current", StartPoint::AfterLastTask)];
}

/// The property that a search proves.
#[derive(Debug)]
pub enum SearchProperty {
    /// The expression is false in every reachable state.
    Never(SpannedExpr),
    /// The expression is true in every reachable state.
    Always(SpannedExpr),
    /// No value can be chosen, or no entry committed, from here on.
    DeadEnd,
}

impl Lesson {
    /// Whether the task with this id is a question that comes before its rule is taught.
    pub(crate) fn is_unscored_guess(&self, id: &str) -> bool {
        self.task_index(id).is_some_and(|task| self.tasks[task].is_unscored_guess)
    }

    /// The settings of the picture in the task with this index: its own, and then those of the whole lesson.
    pub(super) fn picture_specs(&self, task: usize) -> impl Iterator<Item = &PictureSpec> {
        [&self.tasks[task].picture, &self.picture].into_iter()
    }

    /// The measurements of all tasks.
    pub fn measurements(&self) -> impl Iterator<Item = &MeasurementSpec> {
        self.tasks.iter().flat_map(Task::measurements)
    }

    /// All commands that the lesson plays: at the start, in its tasks, and in measurements.
    pub fn commands(&self) -> impl Iterator<Item = &SpannedCommand> {
        let task_starts = self.tasks.iter().flat_map(|task| &task.setup_commands);
        let played =
            self.setup_commands.iter().chain(task_starts).chain(self.tasks.iter().flat_map(Task::commands));
        played.chain(self.measurements().flat_map(|measure| &measure.commands))
    }

    /// The book or paper of `[[src:id]]` in a language.
    pub fn citation(&self, id: &str, language: Language) -> Option<&str> {
        let source = self.sources.iter().find(|source| source.id.get_ref() == id)?;
        source.reference.get(language).map(|reference| reference.get_ref().as_str())
    }

    /// What the diagram shows in the task with this index.
    pub fn visibility(&self, task: usize) -> &Visibility {
        let latest_change = self.tasks[..=task].iter().rev().find_map(|task| task.visibility.as_ref());
        latest_change.unwrap_or(&self.visibility)
    }

    /// The twin run of the task with this index, if any.
    pub fn twin_of_task(&self, task: usize) -> Option<&TwinSpec> {
        self.tasks[task].twin.as_ref().or(self.twin.as_ref())
    }

    /// The tutorial excerpt shown in the task with this index, if any.
    pub fn excerpt_of_task(&self, task: usize) -> Option<&ExcerptReference> {
        self.tasks[task].excerpt.as_ref().or(self.excerpt.as_ref())
    }

    /// The final exercise, if the lesson has one.
    pub fn goal(&self) -> Option<&Goal> {
        self.tasks.last()?.goal.as_ref()
    }

    /// The index of the task with this id.
    pub fn task_index(&self, id: &str) -> Option<usize> {
        self.tasks.iter().position(|task| task.id.get_ref() == id).or_else(|| {
            let (_, index) =
                self.file.released_names.get()?.merged_tasks.iter().find(|(old, _)| old == id)?;
            Some(*index)
        })
    }
}
