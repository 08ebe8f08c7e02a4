//! `synod search`: prints the shortest run that leads to a fact, and how much was searched.

use super::args::{SearchArguments, TIME_LIMIT_OPTION};
use super::external_server::{self, HandledSignals};
use super::report::{self, CommandResult, EXIT_INTERRUPTED, EXIT_UNDECIDED, Failure, ProgressLine};
use super::script;
use crate::i18n::MessageCatalog;
use crate::model::Diagnostic;
use crate::search::{self, DeadEndVerdict, Search, SearchReport, SearchRequest};
use crate::session::complete::ANY_VIOLATION;
use crate::sim::Simulation;
use crate::util::text::parse_number;
use clap::ArgMatches;
use signal_hook::consts::SIGINT;
use std::process::ExitCode;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

/// States between two updates of the progress line.
const STATES_PER_UPDATE: u64 = 50_000;

/// Runs the search. The run that it finds is printed as a script, followed by a summary in comments.
pub fn search(arguments: &SearchArguments, matches: &ArgMatches, catalog: &MessageCatalog) -> CommandResult {
    if !arguments.cluster.servers.is_empty() {
        external_server::kill_on_signal(HandledSignals::CtrlC);
    }
    let (mut session, notice) =
        script::play_silently(arguments.protocol.as_deref(), &arguments.cluster, arguments.from.as_deref())?;
    report::print_notices(&notice, catalog);

    let catalog = &catalog.with_names(session.names());
    let request = request(arguments, matches, session.cluster())?;
    let time_limit = option_value(matches, TIME_LIMIT_OPTION).map(parse_seconds).transpose()?;
    let mut search = Search::begin(session.cluster(), &request, search::processors())?;
    let start = Instant::now();
    let Some(result) = run(&mut search, time_limit, catalog)? else {
        return Ok(ExitCode::from(EXIT_INTERRUPTED));
    };
    external_server::check_responds(session.setup().program.as_ref(), catalog)?;

    let mut summary = String::new();
    for line in result.summary(catalog, start.elapsed().as_secs_f64()) {
        summary += &format!("# {line}\n");
    }

    // Any other verdict means that no run was found.
    let DeadEndVerdict::CanProgress(events) = &result.verdict else {
        report::emit(summary)?;
        return Ok(if result.is_undecided() { ExitCode::from(EXIT_UNDECIDED) } else { ExitCode::FAILURE });
    };
    for event in events {
        let replayed = session.apply(event, &mut |_| {});
        assert!(replayed.is_ok(), "a run that was found can be replayed: {replayed:?}");
    }
    report::print(session.script() + &summary)
}

/// What to search for, and the bounds to try.
fn request(
    arguments: &SearchArguments,
    matches: &ArgMatches,
    from: &dyn Simulation,
) -> Result<SearchRequest, Failure> {
    // A search for a dead end has no condition.
    let until = match &arguments.until {
        Some(condition) => Some(condition.clone()),
        None if arguments.dead_end => None,
        None => Some(String::from(ANY_VIOLATION)),
    };

    let mut given_bounds = Vec::new();
    for name in search::parse::all_option_names() {
        if let Some(value) = option_value(matches, name) {
            given_bounds.push((name, value));
        }
    }

    // If the user sets no bound, several sets of bounds are tried in turn.
    if let Some(condition) = &until
        && given_bounds.is_empty()
    {
        let bounds_to_try = search::bounds_to_try(from, condition);
        return Ok(SearchRequest { goal: until, bounds_to_try });
    }

    let mut bounds =
        if until.is_some() { search::default_bounds_from(from) } else { search::dead_end_bounds_from(from) };
    for (name, value) in given_bounds {
        search::set_option(&mut bounds, name, value, from.profile(), from.config().nodes, from.names())?;
    }
    Ok(SearchRequest { goal: until, bounds_to_try: vec![bounds] })
}

/// The value of an option of `synod search`. The bounds come from a table, so the arguments have no field for them.
fn option_value<'a>(matches: &'a ArgMatches, name: &str) -> Option<&'a str> {
    let (_, search_matches) = matches.subcommand()?;
    search_matches.get_one::<String>(name).map(String::as_str)
}

fn parse_seconds(word: &str) -> Result<Duration, Failure> {
    let seconds = parse_number(word).filter(|seconds| (1..=u64::from(u32::MAX)).contains(seconds));
    seconds.map(Duration::from_secs).ok_or_else(|| Diagnostic::about_word("error.seconds", word).into())
}

/// Searches until the end, the time limit or ctrl-c, and shows the progress. Returns `None` after ctrl-c.
fn run(
    search: &mut Search,
    time_limit: Option<Duration>,
    catalog: &MessageCatalog,
) -> Result<Option<SearchReport>, Failure> {
    let stop = Arc::new(AtomicBool::new(false));
    search.stop_on(stop.clone());

    let interrupted = Arc::new(AtomicBool::new(false));
    for flag in [&interrupted, &stop] {
        // If this fails, ctrl-c ends the program as usual.
        let _ = signal_hook::flag::register(SIGINT, flag.clone());
    }
    crate::tui::terminal::process_one::release_signals(&[SIGINT]);

    if let Some(limit) = time_limit {
        let stop = stop.clone();
        std::thread::spawn(move || {
            std::thread::sleep(limit);
            stop.store(true, Ordering::Relaxed);
        });
    }

    let mut progress_line = ProgressLine::begin();
    loop {
        let progress = search.advance(STATES_PER_UPDATE)?;
        let values = [("states", progress.states.into()), ("depth", u64::from(progress.depth).into())];
        progress_line.suggest_release_build(catalog);
        progress_line.update(&catalog.fill("search.progress", &values));

        if progress.end.is_some() || stop.load(Ordering::Relaxed) {
            break;
        }
    }

    // The verdict may take a further search.
    let report = search.report();
    Ok(if interrupted.load(Ordering::Relaxed) { None } else { Some(report) })
}
