//! Measures a value over many runs of one script, with different seeds and options, in parallel.
//!
//! A [`Plan`] has one [`Variant`] for each combination of the options that vary. Each variant is run a number of times,
//! and an expression is evaluated at the end of each run. The seeds count up from the cluster's seed and the runs are
//! independent, so the result is the same on every machine.
//!
//! For example, varying `nodes=3,5` and `option=ack=none,all` gives four variants. With 100 runs each, the result is
//! 400 values, which are summarized as four [`Distribution`]s.

use crate::catalog::Setup;
use crate::expr::{CompiledExpr, Value};
use crate::model::{Diagnostic, Distribution, UiText};
use crate::session::isolate::is_isolate;
use crate::session::{CommandError, Session};
use crate::sim::script::ScriptCommand;
use crate::util::text::join;
use crate::util::threads::for_each_parallel;
use std::collections::BTreeSet;
use std::fmt;
use std::sync::atomic::{AtomicUsize, Ordering};

/// The maximum number of runs, over all variants.
const MAX_RUNS: usize = 10_000_000;
/// The maximum number of combinations of options.
const MAX_VARIANTS: usize = 100;
/// If no variant finishes any of its first runs, as many as this, the script is at fault and the rest is not tried.
const TRIAL_RUNS: usize = 20;

/// The runs that make up a measurement.
#[derive(Clone, Debug)]
pub struct Plan {
    /// The options that vary, by their last name: `ack` for `option=ack=none,all`.
    pub varied_options: Vec<String>,
    /// The variants: every combination of the varied options. There is at least one.
    pub variants: Vec<Variant>,
    /// The number of runs for each variant.
    pub runs_per_variant: usize,
    /// The maximum number of events in one run.
    pub max_events: u64,
    /// Whether `isolate` keeps the earlier cuts. In a lesson file, it does not.
    pub isolate_keeps_cuts: bool,
}

/// One combination of options. Its runs differ only in their seeds.
#[derive(Clone, Debug)]
pub struct Variant {
    /// The option values, in the order of [`Plan::varied_options`].
    pub values: Vec<String>,
    /// The cluster setup with those options applied.
    pub setup: Setup,
}

/// The error that stopped a measurement.
#[derive(Debug)]
pub struct MeasureError {
    /// The index of the failing script line; `None` if the setup or the measured expression failed.
    pub line: Option<usize>,
    /// The seed of the failing run; `None` if the error does not depend on a run.
    pub seed: Option<u64>,
    /// The cause.
    pub cause: CommandError,
}

impl fmt::Display for MeasureError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if let Some(index) = self.line {
            write!(f, "line {}: ", index + 1)?;
        }
        if let Some(seed) = self.seed {
            write!(f, "seed {seed}: ")?;
        }
        write!(f, "{}", self.cause)
    }
}

impl std::error::Error for MeasureError {}

/// A [`MeasureError`] with the variant in which it happened.
pub(crate) struct VariantError {
    /// Such as `nodes=3 ack=all`. Empty if nothing varies.
    pub settings: String,
    pub error: Box<MeasureError>,
}

/// The results of a measurement in which a command may have stopped some runs.
pub(crate) struct Measurement {
    pub values: Values,
    /// The positions in [`Values::all`] of the runs that did not finish, which have no value.
    pub unfinished_runs: BTreeSet<usize>,
    /// What stopped the first of them.
    pub first_error: Option<VariantError>,
}

/// The results of all runs.
#[derive(Clone, Debug, PartialEq)]
pub struct Values {
    /// The values, ordered by variant and then by seed; `None` if a run's value is missing or false.
    pub all: Vec<Option<f64>>,
    /// Whether the values are booleans.
    pub are_booleans: bool,
    /// Whether they are times in milliseconds.
    pub are_times: bool,
}

/// The value of the measured expression at the end of a run.
#[derive(Clone, Copy)]
enum Sample {
    Flag(bool),
    Number(f64),
}

impl Sample {
    /// The entry in [`Values::all`]. True counts as 1.
    fn number(self) -> Option<f64> {
        match self {
            Sample::Flag(is_true) => is_true.then_some(1.0),
            Sample::Number(number) => Some(number),
        }
    }
}

/// The error is boxed because there may be millions of results.
type RunResult = Result<Option<Sample>, Box<MeasureError>>;

/// One argument of `--vary`: a key of the `cluster` command, and the values to try for it.
struct Variation<'a> {
    key: &'a str,
    /// The name of the protocol option, if the key is `option`.
    option: Option<&'a str>,
    values: Vec<&'a str>,
}

impl<'a> Variation<'a> {
    /// Parses `nodes=3,5` or `option=ack=none,all`.
    fn parse(text: &'a str) -> Variation<'a> {
        let (key, rest) = text.split_once('=').unwrap_or((text, ""));
        let (option, values) = match rest.split_once('=') {
            Some((option, values)) if key == "option" => (Some(option), values),
            _ => (None, rest),
        };
        Variation { key, option, values: values.split(',').collect() }
    }

    /// Combines each variant with each of the values.
    fn expand(&self, variants: &[Variant]) -> Result<Vec<Variant>, Diagnostic> {
        if variants.len() * self.values.len() > MAX_VARIANTS {
            return Err(Diagnostic::from_key("measure.choices").with("most", MAX_VARIANTS));
        }

        let mut expanded = Vec::new();
        for variant in variants {
            for &value in &self.values {
                let mut variant = variant.clone();
                match self.option {
                    Some(option) => variant.setup.set(self.key, &format!("{option}={value}"))?,
                    None => variant.setup.set(self.key, value)?,
                }
                variant.values.push(value.into());
                expanded.push(variant);
            }
        }
        Ok(expanded)
    }
}

impl Plan {
    /// Plans `runs_per_variant` runs for every combination of options such as `option=ack=none,majority,all` and
    /// `nodes=3,5`.
    pub fn new(setup: &Setup, vary: &[&str], runs_per_variant: usize) -> Result<Plan, Diagnostic> {
        let mut variants = vec![Variant { values: Vec::new(), setup: setup.clone() }];
        let mut varied_options = Vec::new();
        for text in vary {
            let variation = Variation::parse(text);
            varied_options.push(variation.option.unwrap_or(variation.key).to_string());
            variants = variation.expand(&variants)?;
        }

        if runs_per_variant == 0 || runs_per_variant.saturating_mul(variants.len()) > MAX_RUNS {
            return Err(Diagnostic::from_key("measure.runs").with("most", MAX_RUNS / variants.len()));
        }
        Ok(Plan {
            varied_options,
            variants,
            runs_per_variant,
            max_events: u64::MAX,
            isolate_keeps_cuts: true,
        })
    }

    /// The varied options with their values in a variant, such as `nodes=3 ack=all`.
    fn settings(&self, variant: &Variant) -> String {
        let pairs = self.varied_options.iter().zip(&variant.values);
        join(pairs.map(|(name, value)| format!("{name}={value}")), " ")
    }

    /// The total number of runs.
    pub fn total_runs(&self) -> usize {
        self.runs_per_variant * self.variants.len()
    }

    /// Executes all runs and counts the finished ones in `done`. If any run fails, returns the error of the
    /// first.
    pub fn play(
        &self,
        lines: &[impl AsRef<str>],
        expression: &str,
        threads: usize,
        done: &AtomicUsize,
    ) -> Result<Values, MeasureError> {
        let scripts = self.parse(lines, expression).map_err(|error| *error.error)?;
        let results = self.run_all(&scripts, threads, done, |_| true);

        let measurement = self.collect(results, expression);
        measurement.first_error.map_or(Ok(measurement.values), |error| Err(*error.error))
    }

    /// Like [`Plan::play`], but goes on after a run that a command has stopped, and an error names its variant.
    pub(crate) fn play_variants(
        &self,
        lines: &[impl AsRef<str>],
        expression: &str,
        threads: usize,
        done: &AtomicUsize,
    ) -> Result<Measurement, VariantError> {
        let scripts = self.parse(lines, expression)?;
        let mut trials = (0..self.runs_per_variant.min(TRIAL_RUNS) as u64).flat_map(|seed_offset| {
            scripts.iter().map(move |script| script.run(seed_offset, self.max_events))
        });
        // An error without a line is one of the measured expression, so the script has finished.
        let can_finish = trials.any(|result| result.err().is_none_or(|stopped| stopped.line.is_none()));

        let is_fatal = |stopped: &MeasureError| !can_finish || stopped.line.is_none();
        let mut results = self.run_all(&scripts, threads, done, is_fatal);
        let failure =
            results.iter().position(|result| result.as_ref().is_err_and(|stopped| is_fatal(stopped)));

        if let Some(index) = failure
            && let Err(stopped) = results.swap_remove(index)
        {
            return Err(self.in_variant(index, stopped));
        }
        Ok(self.collect(results, expression))
    }

    /// Names the variant of the run with this index.
    fn in_variant(&self, index: usize, error: Box<MeasureError>) -> VariantError {
        VariantError { settings: self.settings(&self.variants[index / self.runs_per_variant]), error }
    }

    /// Parses the script and the expression for each variant.
    fn parse(
        &self,
        lines: &[impl AsRef<str>],
        expression: &str,
    ) -> Result<Vec<MeasuredScript<'_>>, VariantError> {
        let mut scripts = Vec::new();
        for variant in &self.variants {
            let script = MeasuredScript::parse(self, &variant.setup, lines, expression).map_err(Box::new);
            scripts.push(script.map_err(|error| VariantError { settings: self.settings(variant), error })?);
        }
        Ok(scripts)
    }

    /// Runs each script with each seed, on several threads. The results are complete up to the first fatal error.
    fn run_all(
        &self,
        scripts: &[MeasuredScript<'_>],
        threads: usize,
        done: &AtomicUsize,
        is_fatal: impl Fn(&MeasureError) -> bool + Sync,
    ) -> Vec<RunResult> {
        // Runs are numbered by variant and then by seed. Until one fails, `first_failure` is beyond all of them.
        let run_count = self.total_runs();
        let first_failure = AtomicUsize::new(run_count);
        let results = in_parallel(run_count, threads, |index| {
            // Only later runs are skipped after a failure, so the error does not depend on the order of the threads.
            if index >= first_failure.load(Ordering::Relaxed) {
                return None;
            }

            let script = &scripts[index / self.runs_per_variant];
            let seed_offset = (index % self.runs_per_variant) as u64;
            let result = script.run(seed_offset, self.max_events);
            if result.as_ref().is_err_and(&is_fatal) {
                first_failure.fetch_min(index, Ordering::Relaxed);
            }
            done.fetch_add(1, Ordering::Relaxed);
            Some(result.map_err(Box::new))
        });
        results.into_iter().flatten().collect()
    }

    /// Separates the values of the runs from their errors.
    fn collect(&self, results: Vec<RunResult>, expression: &str) -> Measurement {
        let mut samples = Vec::new();
        let mut unfinished_runs = BTreeSet::new();
        let mut first_error = None;
        for (index, result) in results.into_iter().enumerate() {
            samples.push(result.unwrap_or_else(|stopped| {
                first_error.get_or_insert_with(|| self.in_variant(index, stopped));
                unfinished_runs.insert(index);
                None
            }));
        }

        // If no run has a value, nothing says that the expression is a condition.
        let are_booleans = samples.iter().any(Option::is_some)
            && samples.iter().flatten().all(|sample| matches!(sample, Sample::Flag(_)));
        let are_times = !are_booleans && (expression.ends_with(".latency") || expression == "time");
        let numbers = samples.into_iter().map(|run| run.and_then(Sample::number)).collect();
        Measurement { values: Values { all: numbers, are_booleans, are_times }, unfinished_runs, first_error }
    }

    /// The distribution of the values for each variant.
    pub fn distributions(&self, values: &Values) -> Vec<Distribution> {
        let mut distributions = Vec::new();
        for (variant, runs) in self.variants.iter().zip(values.all.chunks(self.runs_per_variant)) {
            let mut distribution = Distribution::of(variant.values.join(" "), runs, values.are_booleans);
            distribution.setting = self.settings(variant);
            distribution.is_time = values.are_times;
            distributions.push(distribution);
        }
        distributions
    }
}

/// Runs `task` for each index below `count` on several threads, and returns the results in order.
pub fn in_parallel<T: Send>(count: usize, threads: usize, task: impl Fn(usize) -> T + Sync) -> Vec<T> {
    let mut by_thread: Vec<Vec<(usize, T)>> = (0..threads.max(1)).map(|_| Vec::new()).collect();
    for_each_parallel(&mut by_thread, 0..count, |results, index| results.push((index, task(index))));

    let mut results: Vec<(usize, T)> = by_thread.into_iter().flatten().collect();
    results.sort_unstable_by_key(|(index, _)| *index);
    results.into_iter().map(|(_, result)| result).collect()
}

/// The parsed script for one variant, and the expression to evaluate after it.
struct MeasuredScript<'a> {
    setup: &'a Setup,
    /// Each command with the index of its line.
    commands: Vec<(usize, Line)>,
    expression: CompiledExpr,
}

enum Line {
    Parsed(ScriptCommand),
    /// A line such as `kill leader`, which each run parses when it gets there.
    Deferred(String),
}

impl<'a> MeasuredScript<'a> {
    fn parse(
        plan: &Plan,
        setup: &'a Setup,
        lines: &[impl AsRef<str>],
        expression: &str,
    ) -> Result<Self, MeasureError> {
        let session = Session::new(setup.clone()).map_err(|error| invalid_input(None, error))?;

        let mut commands = Vec::new();
        for (index, line) in lines.iter().enumerate() {
            if session.depends_on_state(line.as_ref()) {
                commands.push((index, Line::Deferred(line.as_ref().into())));
                continue;
            }
            let command = session.parse(line.as_ref()).map_err(|error| invalid_input(Some(index), error))?;
            if plan.isolate_keeps_cuts && is_isolate(line.as_ref()) {
                commands.push((index, Line::Deferred(line.as_ref().into())));
            } else if let Some(command) = command {
                commands.push((index, Line::Parsed(command)));
            }
        }

        let expression = CompiledExpr::new(expression, setup.profile(), setup.config.nodes)
            .map_err(|error| invalid_input(None, error))?;
        Ok(MeasuredScript { setup, commands, expression })
    }

    /// Executes the run whose seed has this offset, and evaluates the expression at its end.
    fn run(&self, seed_offset: u64, max_events: u64) -> Result<Option<Sample>, MeasureError> {
        let mut setup = self.setup.clone();
        setup.config.seed = setup.config.seed.wrapping_add(seed_offset);
        let seed = Some(setup.config.seed);

        let mut session =
            Session::new(setup).map_err(|error| MeasureError { line: None, seed, cause: error.into() })?;
        for (index, line) in &self.commands {
            let result = run_line(&mut session, line, max_events);
            result.map_err(|cause| MeasureError { line: Some(*index), seed, cause })?;
        }

        let facts = session.facts();
        match self.expression.evaluate(&facts) {
            Err(error) => Err(MeasureError { line: None, seed, cause: error.into() }),
            Ok(Value::Missing | Value::Nothing) => Ok(None),
            Ok(Value::Flag(is_true)) => Ok(Some(Sample::Flag(is_true))),
            Ok(value) => {
                let number = value.number().ok_or_else(|| self.not_a_number())?;
                Ok(Some(Sample::Number(number)))
            }
        }
    }

    fn not_a_number(&self) -> MeasureError {
        let message = UiText::plain("measure.no-number").with("word", self.expression.text().to_string());
        MeasureError { line: None, seed: None, cause: message.into() }
    }
}

/// An error that is found before the first run, and so has no seed.
fn invalid_input(line: Option<usize>, error: Diagnostic) -> MeasureError {
    MeasureError { line, seed: None, cause: CommandError::Invalid(error) }
}

fn run_line(session: &mut Session, line: &Line, max_events: u64) -> Result<(), CommandError> {
    match line {
        Line::Parsed(command) => run_command(session, command, max_events),
        Line::Deferred(text) => {
            session.parse(text)?.map_or(Ok(()), |command| run_command(session, &command, max_events))
        }
    }
}

/// Executes a command. Fails if the run exceeds `max_events`.
fn run_command(session: &mut Session, command: &ScriptCommand, max_events: u64) -> Result<(), CommandError> {
    let remaining = max_events.saturating_sub(session.history().len() as u64);
    if let Some(mut multi_step) = session.start_multi_step(command)? {
        // One more event than the limit allows shows that the command would exceed it.
        session.continue_multi_step(&mut multi_step, remaining.saturating_add(1), &mut |_| {})?;
    } else {
        session.run(command.clone(), &mut |_| {})?;
    }

    if session.history().len() as u64 > max_events {
        return Err(UiText::plain("measure.long").with("most", max_events).into());
    }
    Ok(())
}
