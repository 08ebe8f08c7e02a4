//! `synod what-if`: whether a changed protocol is still safe, and whether it still makes progress.

use super::args::WhatIfArguments;
use super::external_server::{self, HandledSignals};
use super::outputs::OutputKind;
use super::report::{
    CommandResult, EXIT_INTERRUPTED, EXIT_UNDECIDED, Failure, ProgressLine, emit_json, replace_file,
};
use super::script;
use crate::catalog::Setup;
use crate::experiments::what_if::wording;
use crate::experiments::what_if::{Budget, WhatIf, WhatIfReport, clients_retry};
use crate::i18n::MessageCatalog;
use crate::session::Session;
use signal_hook::consts::SIGINT;
use std::process::ExitCode;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};
use text::Printer;

mod json;
mod table;
mod text;

pub use table::PrintableRun;

/// Steps between two checks for the time limit and for ctrl-c.
const STEPS_PER_CHECK: u64 = 64;

/// Searches for failures and reports them. The exit status is 1 if one is found.
pub fn run(arguments: &WhatIfArguments, ascii: bool, catalog: &'static MessageCatalog) -> CommandResult {
    let interrupted = Arc::new(AtomicBool::new(false));
    // If this fails, ctrl-c ends the program as usual.
    let _ = signal_hook::flag::register(SIGINT, interrupted.clone());
    crate::tui::terminal::process_one::release_signals(&[SIGINT]);
    external_server::kill_on_signal(HandledSignals::CtrlC);

    let (session, _) = script::play_silently(Some(&arguments.protocol), &arguments.cluster, None)?;
    let setup = session.setup();
    let file = script::open_output(None, arguments.output.as_deref(), OutputKind::Script)?;
    let mut printer = if arguments.json { None } else { Some(Printer::new(arguments, ascii, catalog)) };

    let mut report = search(arguments, setup, &interrupted, printer.as_mut(), catalog)?;
    let is_interrupted = interrupted.load(Ordering::Relaxed);
    if is_interrupted {
        // Ctrl-c also stops the server, which is not its fault.
        report.error = None;
    } else if report.error.is_none() {
        report.error = setup.program.as_ref().and_then(|program| program.first_error());
    }
    let error = server_error(&report, setup, &arguments.cluster.servers, catalog);

    if let Some(file) = file
        && let Some(finding) = report.failing_run_to_show()
    {
        replace_file(
            file,
            OutputKind::Script.with_checksum_comment(&Session::of_failing_run(finding)?.script()),
        )?;
    }

    // After an error, JSON is printed only if it has a failure to report, or says how far the server has come.
    let has_finding = report.failing_run_to_show().is_some();
    if let Some(printer) = printer {
        printer.finish(&report)?;
    } else if error.as_ref().is_none_or(|error| error.timeout_error().is_some()) || has_finding {
        emit_json(&format!("{}\n", json::of(&report, setup, catalog)?))?;
    }

    match error {
        Some(error) if has_finding => {
            // The failing run was replayed, so it counts whatever the server did afterward.
            error.print(catalog);
            Ok(ExitCode::FAILURE)
        }
        Some(error) => Err(error),
        None if has_finding => Ok(ExitCode::FAILURE),
        None if is_interrupted => Ok(ExitCode::from(EXIT_INTERRUPTED)),
        None if report.is_incomplete() => Ok(ExitCode::from(EXIT_UNDECIDED)),
        None => Ok(ExitCode::SUCCESS),
    }
}

/// Searches until the budget or the time is used up, or ctrl-c is pressed. A failure is printed as soon as it is final.
fn search(
    arguments: &WhatIfArguments,
    setup: &Setup,
    interrupted: &AtomicBool,
    mut printer: Option<&mut Printer<'_>>,
    catalog: &MessageCatalog,
) -> Result<WhatIfReport, Failure> {
    // Unless `--nodes` is given, the search chooses the sizes of its clusters.
    let has_fixed_size = arguments.cluster.nodes.is_some();
    let budget = Budget {
        seed: setup.config.seed,
        steps: arguments.steps,
        only_cluster_size: if has_fixed_size { Some(setup.config.nodes) } else { None },
        forces_client_retries: clients_retry(setup, &arguments.cluster.options),
        checks_server_steps: false,
    };
    let mut search = WhatIf::new(setup, budget)?;
    let time_limit = arguments.seconds.map_or(Duration::MAX, Duration::from_secs);
    let start = Instant::now();
    let mut progress_line = ProgressLine::begin();

    loop {
        let is_finished = search.advance(STEPS_PER_CHECK);
        if is_finished || interrupted.load(Ordering::Relaxed) || start.elapsed() >= time_limit {
            return Ok(search.report());
        }

        let report = search.report();
        if let Some(printer) = &mut printer
            && printer.has_final_failure(&report)
        {
            // Dropping the old progress line erases it, which makes room for the verdict.
            progress_line = ProgressLine::begin();
            printer.print_final_failures(&report)?;
        }
        if progress_line.is_visible() {
            progress_line.suggest_release_build(catalog);
            progress_line
                .update(&catalog.fill("what-if.searching", &wording::run_and_step_counts(&report.safety)));
        }
    }
}

/// The error for a server that gave no response or an invalid one.
fn server_error(
    report: &WhatIfReport,
    setup: &Setup,
    commands: &[String],
    catalog: &MessageCatalog,
) -> Option<Failure> {
    let error = report.error.clone()?;
    match external_server::check_responds(setup.program.as_ref(), catalog) {
        Err(no_response) => Some(no_response),
        Ok(()) => Some(external_server::invalid_response(error, commands, catalog)),
    }
}
