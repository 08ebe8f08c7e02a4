//! `synod measure`: runs a script a thousand times, and prints the distribution of a value.
//!
//! Each run has another seed. With `--vary`, the runs are repeated for each *variant*, which is one combination of the
//! varied settings. [`Plan::variants`] lists them, and [`Values`] has one result for each run. A result is a number, or a
//! *flag* if the expression is true or false. A run that a command stops is *unfinished*: it is left out of the
//! results, and the first one is reported as the error.

use super::args::MeasureArguments;
use super::external_server;
use super::report::{self, CommandResult, Failure, ProgressLine};
use super::script::{self, LineReader};
use crate::diagram::chart;
use crate::experiments::measure::{Measurement, Plan, Values, VariantError};
use crate::i18n::MessageCatalog;
use crate::model::{ABSENT_TEXT, Diagnostic, Distribution, UiText};
use crate::search;
use crate::tui::theme::{ASCII, Glyphs, UNICODE};
use crate::util::text::parse_number;
use crate::util::text_layout::{self, Alignment, width};
use serde_json::{Map, Value, json};
use std::ops::Range;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

/// The width if the terminal's is unknown.
const COLUMNS: u16 = 100;
/// The width of the progress bar.
const BAR_WIDTH: usize = 30;
/// The limits for the width of the bars in the table.
const MIN_CHART_WIDTH: usize = 10;
const MAX_CHART_WIDTH: usize = 60;
/// The spaces after each column of the table.
const COLUMN_GAP: usize = 2;
/// Time between two updates of the progress bar.
const POLL_INTERVAL: Duration = Duration::from_millis(20);

/// Measures the expression, and prints the result as a table, as JSON or as CSV.
pub fn measure(arguments: &MeasureArguments, ascii: bool, catalog: &'static MessageCatalog) -> CommandResult {
    let (protocol, file) = script::protocol_and_script(&arguments.protocol_and_script)?;
    let mut reader = LineReader::open(file.as_deref())?;
    let setup = reader.start_session(protocol, &arguments.cluster)?.setup().clone();
    report::print_notices(&reader.old_format_notice, catalog);

    let mut lines = Vec::new();
    let mut line_numbers = Vec::new();
    while let Some(line) = reader.next_line()? {
        lines.push(line);
        line_numbers.push(reader.line_number);
    }

    let vary: Vec<&str> = arguments.vary.iter().map(String::as_str).collect();
    let plan = Plan::new(&setup, &vary, parse_runs(&arguments.runs)?)?;
    let glyphs = if ascii { &ASCII } else { &UNICODE };
    let result = play_with_progress(&plan, &lines, &arguments.value, glyphs);
    external_server::check_responds(setup.program.as_ref(), catalog)?;
    let measurement = result.map_err(|stop| report_stop(stop, &reader.name, &line_numbers, catalog))?;

    let status = if arguments.json {
        report::print_json(&json(&plan, &measurement, &arguments.value))?
    } else if arguments.csv {
        report::print(csv(&plan, &measurement))?
    } else {
        report::print(table(&plan, &measurement, &arguments.value, glyphs, catalog))?
    };

    let Some(stop) = measurement.first_error else { return Ok(status) };
    let counts = UiText::plain("measure.unfinished").with("count", measurement.unfinished_runs.len());
    report::print_notice(&counts.with("runs", plan.total_runs()), catalog);
    Err(report_stop(stop, &reader.name, &line_numbers, catalog))
}

/// Names a run that has stopped, and returns its failure. `line_numbers` has the number in `file` of each line that was
/// played.
fn report_stop(stop: VariantError, file: &str, line_numbers: &[usize], catalog: &MessageCatalog) -> Failure {
    let VariantError { settings, error } = stop;
    if let Some(seed) = error.seed {
        let key = if settings.is_empty() { "measure.stopped" } else { "measure.stopped-variant" };
        report::print_notice(&UiText::plain(key).with("seed", seed).with("settings", settings), catalog);
    }

    match error.line.and_then(|index| line_numbers.get(index)) {
        Some(&line) => Failure::at(file, line, error.cause),
        None => Failure { location: None, error: error.cause, advice: String::new() },
    }
}

/// The seed of the first run of each variant. The following runs count up from it.
fn first_seed(plan: &Plan) -> u64 {
    let first_variant = &plan.variants[0];
    first_variant.setup.config.seed
}

/// The positions of a variant's runs among all results, in the order of their seeds.
fn runs_of(variant_index: usize, plan: &Plan) -> Range<usize> {
    variant_index * plan.runs_per_variant..(variant_index + 1) * plan.runs_per_variant
}

/// The distribution of each variant's finished runs.
fn distributions(plan: &Plan, measurement: &Measurement) -> Vec<Distribution> {
    let mut distributions = plan.distributions(&measurement.values);
    for (index, distribution) in distributions.iter_mut().enumerate() {
        distribution.runs -= measurement.unfinished_runs.range(runs_of(index, plan)).count();
    }
    distributions
}

fn parse_runs(text: &str) -> Result<usize, Diagnostic> {
    let runs = parse_number(text).and_then(|runs| usize::try_from(runs).ok());
    runs.ok_or_else(|| Diagnostic::from_key("measure.runs-word").with("word", text.to_string()))
}

/// Plays all runs. Shows the progress on a terminal if it takes long.
fn play_with_progress(
    plan: &Plan,
    lines: &[String],
    expression: &str,
    glyphs: &Glyphs,
) -> Result<Measurement, VariantError> {
    let Glyphs { full, empty, .. } = glyphs;
    let total_runs = plan.total_runs();
    let finished_runs = AtomicUsize::new(0);
    let mut progress_line = ProgressLine::begin();
    std::thread::scope(|scope| {
        let runs =
            scope.spawn(|| plan.play_variants(lines, expression, search::processors(), &finished_runs));
        while progress_line.is_visible() && !runs.is_finished() {
            std::thread::sleep(POLL_INTERVAL);
            let filled = finished_runs.load(Ordering::Relaxed) * BAR_WIDTH / total_runs;
            progress_line.update(&format!("{}{}", full.repeat(filled), empty.repeat(BAR_WIDTH - filled)));
        }
        runs.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic))
    })
}

/// One row per variant, with its numbers and a bar.
fn table(
    plan: &Plan,
    measurement: &Measurement,
    expression: &str,
    glyphs: &Glyphs,
    catalog: &MessageCatalog,
) -> String {
    let distributions = distributions(plan, measurement);
    let headings: &[&str] = if measurement.values.are_booleans {
        &["measure.true-runs", "measure.share"]
    } else {
        &["measure.count", "measure.least", "measure.median", "measure.p99", "measure.most"]
    };
    let mut header = vec![plan.varied_options.join(" ")];
    header.extend(headings.iter().map(|key| catalog.get(key).to_string()));
    let mut rows: Vec<Vec<String>> = std::iter::once(header).chain(distributions.iter().map(cells)).collect();

    // The bars are the last column, and get the rest of the line.
    rows.iter_mut().for_each(|row| row.push(String::new()));
    let used = width(&text_layout::table(&rows, Alignment::Numbers)[0]) + COLUMN_GAP;
    let columns = crossterm::terminal::size().map_or(COLUMNS, |(columns, _)| columns);
    let bar_width = usize::from(columns).saturating_sub(used).clamp(MIN_CHART_WIDTH, MAX_CHART_WIDTH);

    let seed = first_seed(plan);
    let title = [
        ("runs", plan.runs_per_variant.into()),
        ("seed", seed.into()),
        ("value", String::from(expression).into()),
    ];
    // A bar is solid up to the median, and shaded from there to the 99th percentile.
    for (row, (to_median, to_p99)) in rows[1..].iter_mut().zip(chart::bar_lengths(&distributions, bar_width))
    {
        row.pop();
        row.push(glyphs.full.repeat(to_median) + &glyphs.empty.repeat(to_p99));
    }
    let lines = text_layout::table(&rows, Alignment::Numbers);
    let mut text = format!("{}\n\n{}\n", catalog.fill("measure.head", &title), lines.join("\n"));

    let legend = chart::legend(&distributions, (glyphs.full, glyphs.empty), catalog);
    if !legend.is_empty() {
        text += &format!("\n{}\n", legend.join("\n"));
    }
    text
}

/// The minimum, the median, the 99th percentile and the maximum. They mean nothing for booleans.
fn statistics(distribution: &Distribution) -> Option<[f64; 4]> {
    if distribution.is_flag { None } else { distribution.quantiles }
}

/// The name of a variant, its number of values, and its statistics.
fn cells(distribution: &Distribution) -> Vec<String> {
    let mut cells = vec![distribution.name.clone(), distribution.count.to_string()];
    match statistics(distribution) {
        Some(ranks) => cells.extend(ranks.map(chart::format_number)),
        None if distribution.is_flag => cells.push(percentage(distribution)),
        None => cells.extend([ABSENT_TEXT; 4].map(String::from)),
    }
    cells
}

/// The share of the runs in which a flag is true. Only none or all of them are shown as 0% or 100%.
fn percentage(distribution: &Distribution) -> String {
    if distribution.runs == 0 {
        return ABSENT_TEXT.into();
    }

    let exact = 100.0 * distribution.count as f64 / distribution.runs as f64;
    let is_mixed = (1..distribution.runs).contains(&distribution.count);
    format!("{}%", chart::format_number(if is_mixed { exact.clamp(0.01, 99.99) } else { exact }))
}

/// The result of one run in JSON. A whole number has no decimal point, and a missing one is `null`.
fn json_value(value: Option<f64>, values: &Values) -> Value {
    // A boolean is stored as `None` if it is false.
    if values.are_booleans {
        return value.is_some().into();
    }

    let Some(number) = value else { return Value::Null };
    let truncated = number as i64;
    if truncated as f64 == number { truncated.into() } else { number.into() }
}

/// The result of the run at this position in JSON. It is `null` if the run did not finish.
fn json_result(position: usize, Measurement { values, unfinished_runs, .. }: &Measurement) -> Value {
    if unfinished_runs.contains(&position) { Value::Null } else { json_value(values.all[position], values) }
}

/// One object, with the statistics and all values of each variant.
fn json(plan: &Plan, measurement: &Measurement, expression: &str) -> String {
    let mut variants = Vec::new();
    for (index, (variant, distribution)) in
        plan.variants.iter().zip(distributions(plan, measurement)).enumerate()
    {
        let settings: Map<String, Value> = plan
            .varied_options
            .iter()
            .zip(&variant.values)
            .map(|(name, value)| (name.clone(), json!(value)))
            .collect();
        let [least, median, p99, most] = match statistics(&distribution) {
            Some(ranks) => ranks.map(|rank| json_value(Some(rank), &measurement.values)),
            None => [const { Value::Null }; 4],
        };
        let runs: Vec<Value> =
            runs_of(index, plan).map(|position| json_result(position, measurement)).collect();

        variants.push(json!({
            "set": settings, "count": distribution.count, "least": least, "median": median, "p99": p99,
            "most": most, "values": runs, "unfinished": plan.runs_per_variant - distribution.runs,
        }));
    }

    let seed = first_seed(plan);
    format!(
        "{}\n",
        json!({ "value": expression, "runs": plan.runs_per_variant, "seed": seed, "choices": variants })
    )
}

/// One row per run.
fn csv(plan: &Plan, measurement: &Measurement) -> String {
    let mut text =
        plan.varied_options.iter().map(|name| format!("{name},")).collect::<String>() + "seed,value\n";
    for (index, variant) in plan.variants.iter().enumerate() {
        let settings: String = variant.values.iter().map(|value| format!("{value},")).collect();
        for (seed_offset, position) in runs_of(index, plan).enumerate() {
            let seed = variant.setup.config.seed.wrapping_add(seed_offset as u64);
            let value = json_result(position, measurement);
            let value = if value.is_null() { String::new() } else { value.to_string() };
            text.push_str(&format!("{settings}{seed},{value}\n"));
        }
    }
    text
}
