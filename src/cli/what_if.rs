//! `synod what-if`: whether a changed protocol is still safe, and whether it still makes progress.

use super::args::WhatIfArguments;
use super::report::{CommandResult, Failure, Output, ProgressLine};
use super::{external_server, play};
use crate::catalog::Setup;
use crate::i18n::MessageCatalog;
use crate::session::{Session, what_if};
use crate::storage::files::AtomicFile;
use crate::what_if::{Budget, Report, WhatIf, has_retries};
use signal_hook::consts::SIGINT;
use std::process::ExitCode;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};
use text::Printer;

mod json;
mod table;
mod text;

pub use table::Table;

/// Steps between two checks for the time limit and for ctrl-c.
const SLICE: u64 = 64;
/// The exit status after ctrl-c, if nothing was found.
const INTERRUPTED: u8 = 130;

pub fn run(arguments: &WhatIfArguments, ascii: bool, catalog: &'static MessageCatalog) -> CommandResult {
    let interrupted = Arc::new(AtomicBool::new(false));
    // If this fails, ctrl-c ends the program as usual.
    let _ = signal_hook::flag::register(SIGINT, interrupted.clone());
    external_server::kill_on_signal(|signal| signal == SIGINT);
    let (session, _) = play::play_silently(Some(&arguments.protocol), &arguments.cluster, None)?;
    let setup = session.setup();
    let file = arguments.output.as_deref().map(AtomicFile::open).transpose()?;
    let nodes = arguments.cluster.nodes.as_ref().map(|_| setup.config.nodes);
    let retries = has_retries(setup, &arguments.cluster.options);
    let budget =
        Budget { seed: setup.config.seed, steps: arguments.steps, nodes, retries, checks_steps: false };
    let mut search = WhatIf::new(setup, budget)?;
    let mut printer = (!arguments.json).then(|| Printer::new(arguments, ascii, catalog));
    let (start, mut progress_line) = (Instant::now(), ProgressLine::begin());
    let is_late = || arguments.seconds.is_some_and(|seconds| start.elapsed() >= Duration::from_secs(seconds));
    while !search.advance(SLICE) && !interrupted.load(Ordering::Relaxed) && !is_late() {
        let report = search.report();
        if let Some(printer) = printer.as_mut().filter(|printer| printer.has_news(&report)) {
            // The old line erases itself.
            progress_line = ProgressLine::begin();
            printer.print_final_verdicts(&report)?;
        }
        if progress_line.is_visible() {
            progress_line.update(&catalog.fill("what-if.searching", &what_if::counts(&report.safety)));
        }
    }
    drop(progress_line);
    let (mut report, is_interrupted) = (search.report(), interrupted.load(Ordering::Relaxed));
    // Ctrl-c also stops the server, which is not its fault.
    let failure = || setup.program.as_ref()?.failure();
    report.error = if is_interrupted { None } else { report.error.take().or_else(failure) };
    let error = server_error(&report, setup, &arguments.cluster.servers, catalog);
    let script =
        report.finding().map(|finding| Session::of_finding(finding)).transpose()?.map(|run| run.script());
    if let Some((file, script)) = file.zip(script.as_ref()) {
        file.write(script, true)?;
    }
    match printer {
        Some(printer) => printer.finish(&report)?,
        None if error.is_some() && script.is_none() => {}
        None => {
            let mut out = Output::new();
            out.json(&json::of(&report, setup, catalog)?.to_string());
            out.end()?;
        }
    }
    match (error, script) {
        (Some(error), _) => Err(error),
        (None, Some(_)) => Ok(ExitCode::FAILURE),
        (None, None) if is_interrupted => Ok(ExitCode::from(INTERRUPTED)),
        (None, None) => Ok(ExitCode::SUCCESS),
    }
}

fn server_error(
    report: &Report,
    setup: &Setup,
    commands: &[String],
    catalog: &MessageCatalog,
) -> Option<Failure> {
    let error = report.error.clone()?;
    let missing = external_server::check(setup.program.as_ref(), catalog).err();
    Some(missing.unwrap_or_else(|| external_server::invalid_response(error, commands, catalog)))
}
