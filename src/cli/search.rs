//! `synod search`: prints the shortest run that leads to a fact, and how much was searched.

use super::args::{SECONDS, SearchArguments};
use super::report::{self, CommandResult, Failure, ProgressLine};
use super::{external_server, play};
use crate::i18n::MessageCatalog;
use crate::model::{Diagnostic, text::number};
use crate::search::{self, Search, SearchRequest, Verdict};
use crate::session::complete::ANY_VIOLATION;
use crate::sim::Simulation;
use clap::ArgMatches;
use std::process::ExitCode;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

/// States between two checks for the time limit and for ctrl-c.
const SLICE: u64 = 50_000;
/// The exit status after ctrl-c.
const INTERRUPTED: u8 = 130;

pub fn search(
    arguments: &SearchArguments,
    matches: &ArgMatches,
    catalog: &'static MessageCatalog,
) -> CommandResult {
    let (protocol, from) = (arguments.protocol.as_deref(), arguments.from.as_deref());
    if !arguments.cluster.servers.is_empty() {
        external_server::kill_on_signal(|signal| signal == signal_hook::consts::SIGINT);
    }
    let (mut session, notice) = play::play_silently(protocol, &arguments.cluster, from)?;
    notice.iter().for_each(|notice| super::report::notice(notice, catalog));
    let request = request(arguments, matches, session.present())?;
    let within = given(matches, SECONDS).map(seconds).transpose()?;
    let mut search = Search::begin(session.present(), &request, search::processors())?;
    let start = Instant::now();
    if !run(&mut search, within, catalog)? {
        return Ok(ExitCode::from(INTERRUPTED));
    }
    external_server::check(session.setup().program.as_ref(), catalog)?;
    let (report, seconds) = (search.report(), start.elapsed().as_secs_f64());
    let found = if let Verdict::Alive(events) = &report.verdict { Some(events) } else { None };
    for event in found.into_iter().flatten() {
        let acted = session.act(event, &mut |_| {});
        assert!(acted.is_ok(), "what was found can be done again: {acted:?}");
    }
    let script = if found.is_some() { session.script() } else { String::new() };
    let text = report.summary(catalog, seconds).into_iter().map(|line| format!("# {line}\n"));
    report::print(script + &text.collect::<String>())?;
    Ok(if found.is_some() { ExitCode::SUCCESS } else { ExitCode::FAILURE })
}

/// The search condition and its bounds. Omitted bounds have defaults, which are widened if no bound is given.
fn request(
    arguments: &SearchArguments,
    matches: &ArgMatches,
    from: &dyn Simulation,
) -> Result<SearchRequest, Failure> {
    let bounds = search::parse::every().into_iter().filter_map(|name| Some((name, given(matches, name)?)));
    let written: Vec<(&str, &str)> = bounds.collect();

    let until = match &arguments.until {
        None if !arguments.dead_end => Some(String::from(ANY_VIOLATION)),
        until => until.clone(),
    };
    let mut tries = match &until {
        Some(until) if written.is_empty() => search::tries(from, until),
        Some(_) => vec![search::default_bounds_from(from)],
        None => vec![search::dead_end_bounds_from(from)],
    };
    for (name, value) in written {
        search::put(&mut tries[0], name, value, from.profile(), from.config().nodes)?;
    }
    Ok(SearchRequest { until, tries })
}

fn given<'a>(matches: &'a ArgMatches, name: &str) -> Option<&'a str> {
    matches.subcommand()?.1.get_one::<String>(name).map(String::as_str)
}

fn seconds(word: &str) -> Result<Duration, Failure> {
    let seconds = number(word).filter(|seconds| (1..=u64::from(u32::MAX)).contains(seconds));
    seconds.map(Duration::from_secs).ok_or_else(|| Diagnostic::word("error.seconds", word).into())
}

/// Searches until the end or the time limit. Returns false after ctrl-c.
fn run(
    search: &mut Search,
    within: Option<Duration>,
    catalog: &'static MessageCatalog,
) -> Result<bool, Failure> {
    let stopped = Arc::new(AtomicBool::new(false));
    // If this fails, ctrl-c ends the program as usual.
    let _ = signal_hook::flag::register(signal_hook::consts::SIGINT, stopped.clone());
    let (start, mut progress_line) = (Instant::now(), ProgressLine::begin());
    loop {
        let progress = search.advance(SLICE)?;
        let values = [("states", progress.states.into()), ("depth", u64::from(progress.depth).into())];
        progress_line.update(&catalog.fill("search.progress", &values));
        let is_stopped = stopped.load(Ordering::Relaxed);
        if progress.end.is_some() || is_stopped || within.is_some_and(|within| start.elapsed() >= within) {
            return Ok(!is_stopped);
        }
    }
}
