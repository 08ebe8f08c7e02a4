//! Parses the tasks of a lesson with their beats, options and measurements, and the goal, which becomes its last task.
//!
//! A *beat* is a few commands (`do`) with the sentence that explains them (`say`). A task ends with a conclusion
//! (`so`). An exercise lists the conditions to reach (`expect`), and describes each of them to the learner (`aim`).

use super::fields::{SpannedText, TomlFields};
use super::{LessonReader, Limit};
use crate::experiments::measure::Plan;
use crate::expr::CompiledExpr;
use crate::model::UiText;
use crate::sim::parse::{Grammar, verb_names};
use crate::sim::script::ALL_VERBS;
use crate::teaching::lesson::format::{
    AnswerOption, Beat, Goal, MeasurementSpec, SpannedExpr, StartPoint, Task, TaskKind,
};
use crate::teaching::lesson::playthrough::MAX_MEASURED;
use std::ops::RangeInclusive;
use toml::Spanned;

/// How many options a question may have.
const OPTION_COUNTS: RangeInclusive<usize> = 2..=4;
/// The number of runs of a measurement that does not name one.
const DEFAULT_RUNS: usize = 1_000;
const MEASURES: Limit = Limit { error_key: "lesson.measures", max: 6 };
/// The values of `par_kind`, and whether each asks for a proof.
const PAR_KINDS: [(&str, bool); 2] = [("proven", true), ("best-known", false)];
const MISSION: &str = "mission";
const TASK_KINDS: [(&str, TaskKind); 4] = [
    ("read", TaskKind::Read),
    ("predict", TaskKind::Predict),
    ("act", TaskKind::Exercise),
    (MISSION, TaskKind::Exercise),
];

impl LessonReader {
    pub(super) fn read_task(&mut self, fields: &mut TomlFields<'_>) -> Task {
        let id = self.read_id(fields);
        let kind: Option<SpannedText> = fields.optional("kind");
        let is_mission = kind.as_ref().is_some_and(|name| name.get_ref() == MISSION);
        let kind = match kind {
            Some(name) => self.look_up(&name, &TASK_KINDS),
            None => Some(TaskKind::Read),
        };

        let text = self.read_text(fields.optional("text"));
        let expect: Vec<SpannedText> = fields.optional("expect");
        let conditions: Vec<String> = expect.iter().map(|condition| condition.get_ref().clone()).collect();
        let show: Option<Vec<SpannedText>> = fields.optional("show");
        let mut task = Task {
            shows_timeouts: fields.optional("timeouts"),
            ..Task::new(id, kind.unwrap_or_default(), text)
        };
        self.read_extras(&mut task, fields);

        let options = self.read_tables(fields.tables("option"), LessonReader::read_option);
        let option_count = options.len();
        task.visibility = show.map(|names| self.read_show(names));
        task.twin = self.read_twin(fields);
        task.excerpt = self.read_quote(fields);
        task.options = options.into_iter().flatten().collect();
        task.condition_texts = self.read_aims(fields.optional("aim"), &conditions);
        task.win_conditions =
            expect.into_iter().filter_map(|condition| self.read_expression(condition)).collect();
        self.read_common_fields(&mut task, fields);
        self.check_unique(task.options.iter().map(|choice| &choice.id));

        let measures = self.read_tables(fields.tables("measure"), LessonReader::read_measurement);
        task.beats.extend(measures.into_iter().flatten());

        if is_mission {
            task.mission = Some(self.read_mission(&mut task, fields));
        } else if !fields.tables("goal").is_empty() {
            self.report(&task.id, UiText::plain("mission.only-mission"));
        }
        if task.is_unscored_guess && kind.is_some_and(|kind| kind != TaskKind::Predict) {
            self.report(&task.id, UiText::plain("lesson.guess-predict"));
        }
        if task.losing_condition.is_some() && conditions.is_empty() {
            self.report(&task.id, UiText::plain("lesson.avoid-act"));
        }
        if !task.allowed_verbs.is_empty() && conditions.is_empty() {
            self.report(&task.id, UiText::plain("lesson.allow-act"));
        }

        // An unknown kind has been reported, and says nothing about the fields that the task needs.
        if kind.is_some() {
            self.check_fits_kind(&task, option_count, is_mission || !conditions.is_empty());
        }
        task
    }

    /// Checks that a task has the fields that its kind requires, and none of another kind. The options and conditions
    /// are those in the file, including invalid ones.
    fn check_fits_kind(&mut self, task: &Task, option_count: usize, has_conditions: bool) {
        let error_key = match task.kind {
            TaskKind::Predict if !OPTION_COUNTS.contains(&option_count) => Some("lesson.options"),
            TaskKind::Read | TaskKind::Exercise if option_count > 0 => Some("lesson.only-predict"),
            TaskKind::Exercise if !has_conditions => Some("lesson.act-expect"),
            TaskKind::Read | TaskKind::Predict if has_conditions => Some("lesson.only-act"),
            TaskKind::Predict | TaskKind::Exercise if task.text.is_empty() => Some("lesson.no-text"),
            TaskKind::Read if task.text.is_empty() && task.beats.is_empty() => Some("lesson.no-text"),
            _ => None,
        };
        if let Some(key) = error_key {
            self.report(&task.id, UiText::plain(key));
        }

        if task.kind == TaskKind::Exercise
            && let Some(measure) = task.measurements().next()
        {
            self.report(&measure.id, UiText::plain("lesson.measure-act"));
        }
    }

    /// Parses the fields that both a task and the goal have.
    fn read_common_fields(&mut self, task: &mut Task, fields: &mut TomlFields<'_>) {
        task.beats = self.read_tables(fields.tables("beat"), LessonReader::read_beat);
        task.conclusion = self.read_text(fields.optional("so"));
        task.hints = self.read_text_list(fields.optional("hint"));
        task.claims = self.read_claims(fields);
    }

    fn read_beat(&mut self, beat: &mut TomlFields<'_>) -> Beat {
        let commands = self.read_commands(beat.required("do"));
        let explanation = self.read_text(beat.optional("say"));
        Beat { commands, explanation, claims: self.read_claims(beat), measurement: None }
    }

    /// Parses a measurement, which becomes a beat after the task's other beats.
    fn read_measurement(&mut self, measure: &mut TomlFields<'_>) -> Option<Beat> {
        let id = self.read_id(measure);
        self.count_toward(MEASURES, 1, id.span().start);
        let commands = self.read_commands(measure.required("do"));
        let value = self.read_expression(measure.required_string("value"));
        let explanation = self.read_required_text(measure.optional("say"), &id, &[]);
        let claims = self.read_claims(measure);

        let runs: Option<usize> = measure.optional("runs");
        let varied_settings: Vec<SpannedText> = measure.optional("vary");
        let varied: Vec<&str> = varied_settings.iter().map(|setting| setting.get_ref().as_str()).collect();
        let result = Plan::new(&self.setup, &varied, runs.unwrap_or(DEFAULT_RUNS));
        let error_offset = varied_settings.first().unwrap_or(&id).span().start;
        let mut plan = self.ok_or_report(error_offset, result)?;
        // All runs share the events of a measurement equally.
        let total_runs = plan.total_runs() as u64;
        plan.max_events = MAX_MEASURED / total_runs;

        let measure = MeasurementSpec { id, plan, commands, value: value?, varied_settings };
        Some(Beat { commands: Vec::new(), explanation, claims, measurement: Some(measure) })
    }

    /// Parses an option of a question. `None` if its condition is invalid.
    fn read_option(&mut self, choice: &mut TomlFields<'_>) -> Option<AnswerOption> {
        let id = self.read_id(choice);
        let holds = self.read_expression(choice.required_string("holds"));
        let text = self.read_required_text(choice.required("text"), &id, &[]);
        let why_wrong = self.read_text(choice.optional("why"));
        let misconception = choice.optional("misconception");
        Some(AnswerOption { id, correct_when: holds?, text, why_wrong, misconception })
    }

    /// Parses the goal: an exercise whose beats are the solution. `None` if its condition is invalid.
    pub(super) fn read_goal(&mut self, fields: &mut TomlFields<'_>) -> Option<Task> {
        // The goal has no id of its own, so errors about it point at its condition.
        let reach = fields.required_string("reach");
        let id = Spanned::new(reach.span(), String::from("goal"));
        let text = self.read_required_text(fields.optional("text"), &reach, &[]);
        let mut task = Task::new(id, TaskKind::Exercise, text);
        self.read_common_fields(&mut task, fields);
        self.add_solution(&mut task, fields.optional("solution"));

        let avoid: Option<SpannedText> = fields.optional("avoid");
        let from: Option<SpannedText> = fields.optional("from");
        let par_kind: Option<SpannedText> = fields.optional("par_kind");
        let wrong_solutions: Vec<Vec<SpannedText>> = fields.optional("wrong");
        let allowed_verbs: Vec<SpannedText> = fields.optional("allow");
        let reach = self.read_expression(reach);
        let aims = fields.optional("aim");

        let start_point = from.and_then(|name| self.look_up(&name, &StartPoint::FIXED)).unwrap_or_default();
        task.losing_condition = avoid.and_then(|source| self.read_expression(source));
        let must_prove_par = par_kind.and_then(|name| self.look_up(&name, &PAR_KINDS)).unwrap_or_default();
        let wrong_solutions = wrong_solutions.into_iter().map(|lines| self.read_commands(lines)).collect();
        task.allowed_verbs = self.read_verbs(&allowed_verbs);

        let goal = Goal {
            start_point,
            par_events: fields.optional("par"),
            must_prove_par,
            scores_by_event_count: fields.optional("golf"),
            wrong_solutions,
            // Return early only here, after all fields have been read.
            win_condition: reach?,
        };

        // The learner sees each part of `a and b` as a condition of its own.
        let conditions = goal.win_condition.compiled.condition_texts();
        task.condition_texts = self.read_aims(aims, &conditions);
        let Grammar { profile, nodes, .. } = self.grammar;
        let compiled = conditions.iter().filter_map(|text| CompiledExpr::new(text, profile, nodes).ok());
        let source = &goal.win_condition.source;
        task.win_conditions =
            compiled.map(|compiled| SpannedExpr { compiled, source: source.clone() }).collect();
        Some(Task { goal: Some(goal), ..task })
    }

    /// The solution to the goal is given either as beats or as these commands, which become its only beat.
    fn add_solution(&mut self, task: &mut Task, commands: Vec<SpannedText>) {
        let has_beats = !task.beats.is_empty();
        let has_commands = !commands.is_empty();
        if has_beats == has_commands {
            self.report(&task.id, UiText::plain("lesson.solution"));
        }
        if !has_beats {
            task.beats.push(Beat { commands: self.read_commands(commands), ..Beat::default() });
        }
    }

    /// Parses script verbs, each of which may be given by any of its names.
    pub(super) fn read_verbs(&mut self, names: &[SpannedText]) -> Vec<&'static str> {
        let mut known = Vec::new();
        for &verb in ALL_VERBS {
            known.extend(verb_names(verb).iter().map(|name| (*name, verb)));
        }
        names.iter().filter_map(|name| self.look_up(name, &known)).collect()
    }
}
