//! `synod play`: runs a script and describes each event as plain text.

use super::args::{ClusterArguments, PlayArguments};
use super::external_server::{self, ServerPrograms};
use super::report::{self, CommandResult, Failure, Output};
use crate::account::{Account, AccountReader};
use crate::catalog::{self, Recording, Setup};
use crate::i18n::MessageCatalog;
use crate::judge::{input, verdict};
use crate::model::{Diagnostic, UiText, text};
use crate::session::migrate::{migrate, suggest_format};
use crate::session::{Listener, Outcome, Session, Stop, compare, describe, incidents};
use crate::sim::parse;
use crate::sim::script::ScriptCommand;
use crate::storage::files::{self, AtomicFile};
use crate::why::health;
use std::io::{BufRead, Cursor, ErrorKind, IsTerminal, Read, Take};
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

pub fn play(arguments: &PlayArguments, catalog: &'static MessageCatalog) -> CommandResult {
    let (protocol, script) = protocol_and_script(&arguments.what)?;
    let trace = target(script.as_deref(), arguments.trace.as_deref())?;
    if !arguments.run.cluster.servers.is_empty() {
        external_server::kill_on_signal(|_| false);
        external_server::show_errors();
    }
    let mut lines = LineReader::open(script.as_deref())?;
    lines.notice.iter().for_each(|notice| report::notice(notice, catalog));
    let (quiet, traced) = (arguments.quiet, trace.is_some());
    let mut player = ScriptPlayer { words: catalog, out: Output::new(), quiet, traced };
    let mut session = lines.start(protocol, &arguments.run.cluster)?;
    start_twin(&mut session, arguments.run.twin.as_deref())?;
    let played = player.lines(&mut session, &mut lines);
    if let Some(trace) = trace {
        let export = if arguments.compact { crate::trace::compact_trace } else { crate::trace::trace };
        let text = export(session.history(), session.history().cursor());
        trace.write(&text, true)?;
    }
    played?;
    let done = player.out.end()?;
    external_server::check(session.setup().program.as_ref(), catalog)?;
    Ok(done)
}

/// Opens the output file, which must not be the script itself.
pub fn target(script: Option<&str>, file: Option<&Path>) -> Result<Option<AtomicFile>, Failure> {
    if let Some(file) = file.filter(|file| is_script(script, file)) {
        let file = file.display().to_string();
        return Err(Diagnostic::plain("error.same-file").with("file", file).into());
    }
    Ok(file.map(AtomicFile::open).transpose()?)
}

/// Whether a file is the one that lines are read from, even under another name. Standard input may be a file.
#[cfg(unix)]
fn is_script(script: Option<&str>, file: &Path) -> bool {
    use std::os::unix::fs::MetadataExt;
    let read = std::fs::metadata(script.filter(|script| *script != "-").unwrap_or("/dev/stdin"));
    let same = |(read, written): (std::fs::Metadata, std::fs::Metadata)| {
        read.is_file() && (read.dev(), read.ino()) == (written.dev(), written.ino())
    };
    read.ok().zip(file.metadata().ok()).is_some_and(same)
}

#[cfg(not(unix))]
fn is_script(script: Option<&str>, file: &Path) -> bool {
    let script = script.and_then(|script| Path::new(script).canonicalize().ok());
    script.is_some_and(|script| script.is_file() && file.canonicalize().ok() == Some(script))
}

/// Determines which positional argument is the protocol and which is the script.
pub fn protocol_and_script(what: &[String]) -> Result<(Option<&str>, Option<String>), Failure> {
    let known = |name: &str| catalog::protocol(name).is_ok();
    match what {
        [_, _, ..] if what.iter().all(|file| input::is_record(file)) => Ok((None, Some(what.join(",")))),
        [_, _, more, ..] => Err(Diagnostic::word("error.too-much", more).into()),
        [] => Ok((None, None)),
        [one] if known(one) => Ok((Some(one), None)),
        [one] if incidents::script(one).is_some() => Ok((None, Some(one.clone()))),
        [one]
            if one != "-"
                && !Path::new(one).exists()
                && text::nearest(one, catalog::shown_names()).is_some() =>
        {
            Ok(catalog::protocol(one).map(|_| (None, None))?)
        }
        [one] => Ok((None, Some(one.clone()))),
        [protocol, script, ..] => Ok((Some(protocol), Some(script.clone()))),
    }
}

/// Starts the comparison run for `--twin`, with the named injected bugs toggled.
pub fn start_twin(session: &mut Session, names: Option<&str>) -> Result<(), Failure> {
    let Some(names) = names else { return Ok(()) };
    let rules = compare::OtherRun::read(names, session.setup().profile(), &session.facts().broken);
    rules.and_then(|rules| session.compare(Some(rules)))?;
    // Later differences are collected from here on.
    session.take_differences();
    Ok(())
}

/// A session after a whole script, and any notice about the script. A trace is shown at its first wrong step.
pub fn play_silently(
    protocol: Option<&str>,
    arguments: &ClusterArguments,
    script: Option<&str>,
) -> Result<(Session, Option<UiText>), Failure> {
    let mut lines = match script {
        Some(_) => LineReader::open(script)?,
        None => LineReader::new("-", false, std::io::empty()),
    };
    let is_record = lines.is_record();
    let mut session = lines.start(protocol, arguments)?;
    while let Some(line) = lines.next()? {
        session.read(&line, &mut |_| {}).map_err(|stop| lines.fail(stop))?;
    }
    let recording = session.setup().recording.as_ref().filter(|_| is_record);
    let opens = recording.and_then(|recording| recording.opens);
    if let Some((step, _)) = opens {
        session.read(&format!("goto {step}"), &mut |_| {}).map_err(|stop| lines.fail(stop))?;
    }
    Ok((session, lines.notice))
}

/// The pause before a non-blocking terminal is read again.
const PAUSE: Duration = Duration::from_millis(20);

/// Numbered lines from a file or standard input.
pub struct LineReader {
    pub name: String,
    pub number: usize,
    /// Whether lines are typed at a terminal.
    pub prompts: bool,
    /// Limited, because standard input may be endless or have no line breaks.
    source: Take<Box<dyn BufRead>>,
    /// A line that was peeked at.
    peeked: Option<String>,
    /// Comments and empty lines before the last line.
    pub skipped: Vec<String>,
    /// The trace, if the file is one.
    recording: Option<Arc<Recording>>,
    /// Says that the file is an old saved run that could be replayed in more than one way.
    pub notice: Option<UiText>,
    /// The lines read so far, if they come from a pipe. Unlike a file, a pipe cannot be migrated before it runs.
    piped: Option<String>,
}

impl LineReader {
    /// Opens a file or an incident by name. `-` and `None` mean standard input.
    pub fn open(script: Option<&str>) -> Result<LineReader, Failure> {
        let Some(path) = script.filter(|script| *script != "-") else {
            return Ok(LineReader::new("-", std::io::stdin().is_terminal(), std::io::stdin().lock()));
        };
        if path.split(',').all(input::is_record) {
            let whole = |path: &str| std::path::absolute(path).unwrap_or_else(|_| path.into());
            let files: Vec<String> = path.split(',').map(|path| whole(path).display().to_string()).collect();
            let recording = verdict::open(&files)?;
            let steps = Cursor::new("step\n".repeat(recording.steps().len()));
            return Ok(LineReader {
                recording: Some(Arc::new(recording)),
                ..LineReader::new(path, false, steps)
            });
        }
        if let Some(text) = incidents::script(path).filter(|_| !Path::new(path).exists()) {
            return Ok(LineReader::new(path, false, text.as_bytes()));
        }
        let bytes = text::normalize_text(&files::read(path)?).into_owned();
        // Invalid UTF-8 is reported later, with its line.
        let Ok(script) = std::str::from_utf8(&bytes) else {
            return Ok(LineReader::new(path, false, Cursor::new(bytes)));
        };
        let (script, notice) = migrate(script);
        Ok(LineReader { notice, ..LineReader::new(path, false, Cursor::new(script.into_owned())) })
    }

    fn new(name: &str, prompts: bool, source: impl BufRead + 'static) -> LineReader {
        let source = (Box::new(source) as Box<dyn BufRead>).take(files::MAX_BYTES + 1);
        let piped = (name == "-" && !prompts).then(String::new);
        let (name, skipped) = (name.into(), Vec::new());
        let (peeked, recording, notice) = (None, None, None);
        LineReader { name, number: 0, prompts, source, peeked, skipped, recording, notice, piped }
    }

    /// Whether the file is a trace and not a script.
    pub fn is_record(&self) -> bool {
        self.recording.is_some()
    }

    /// Starts a session from the script's `cluster` command, which command-line options override. If the first command
    /// is a different one, it is read again later.
    pub fn start(&mut self, protocol: Option<&str>, cluster: &ClusterArguments) -> Result<Session, Failure> {
        if let Some(recording) = self.recording.take() {
            if !cluster.servers.is_empty() {
                return Err(Diagnostic::plain("written.recorded").into());
            }
            return Ok(Session::new(Setup::of_recording(recording)?)?);
        }
        let named = protocol.map(catalog::protocol).transpose()?;
        let first = if named.is_some() && self.prompts { None } else { self.next_command()? };
        let failed = |error: Diagnostic| self.fail(error.into());
        let line = first.as_deref().map(parse::parse_cluster).transpose().map_err(failed)?.flatten();
        let entry = match (named, line.as_ref().and_then(|line| line.protocol.as_ref())) {
            (Some(entry), _) => entry,
            (None, Some((name, column))) => catalog::protocol(name).map_err(|it| failed(it.at(*column)))?,
            (None, None) => {
                let key = if self.name == "-" { "error.no-protocol" } else { "error.no-script" };
                let right = text::join(catalog::shown_names(), ", ");
                return Err(Diagnostic::word(key, &self.name).with("right", right).into());
            }
        };
        let mut setup = Setup::new(entry);
        line.iter().try_for_each(|line| setup.take(line)).map_err(failed)?;
        let ClusterArguments { nodes, seed, broken, options, servers } = cluster;
        let given =
            [("nodes", nodes.as_slice()), ("seed", seed.as_slice()), ("break", broken), ("option", options)];
        for (key, values) in given {
            values.iter().try_for_each(|value| setup.set(key, value))?;
        }
        if !servers.is_empty() {
            setup.program = Some(ServerPrograms::for_setup(&setup, servers)?);
        }
        self.peeked = first.filter(|_| line.is_none());
        Ok(Session::new(setup)?)
    }

    /// The next line that is not empty or a comment.
    pub fn next_command(&mut self) -> Result<Option<String>, Failure> {
        while let Some(line) = self.next()? {
            if !parse::is_blank(&line) {
                return Ok(Some(line));
            }
            self.skipped.push(line);
        }
        Ok(None)
    }

    /// An error with the location of the last line.
    pub fn fail(&self, stop: Stop) -> Failure {
        Failure::at(&self.name, self.number, stop)
    }

    /// After a piped command has failed, says so if the script works in an older format.
    fn suggest_format(&self, catalog: &MessageCatalog) {
        if let Some(advice) = self.piped.as_deref().and_then(suggest_format) {
            report::notice(&advice, catalog);
        }
    }

    pub fn next(&mut self) -> Result<Option<String>, Failure> {
        if self.peeked.is_some() {
            return Ok(self.peeked.take());
        }
        let mut bytes = Vec::new();
        while let Err(error) = self.source.read_until(b'\n', &mut bytes) {
            if error.kind() != ErrorKind::WouldBlock {
                return Err(files::io_error("error.read", &self.name, &error).into());
            }
            std::thread::sleep(PAUSE);
        }
        if self.source.limit() == 0 {
            return Err(files::too_large(&self.name).into());
        }
        if bytes.is_empty() {
            return Ok(None);
        }
        self.number += 1;
        let line = String::from_utf8(text::normalize_text(&bytes).into_owned()).map_err(|error| {
            let good = &error.as_bytes()[..error.utf8_error().valid_up_to()];
            let column = String::from_utf8_lossy(good).chars().count() + 1;
            self.fail(Diagnostic::plain("error.utf8").at(column).into())
        })?;
        if let Some(piped) = &mut self.piped {
            piped.push_str(&line);
        }
        Ok(Some(line.trim_end_matches('\n').into()))
    }
}

/// Aligns messages about the comparison with the sentences of events.
const INDENT: &str = "                ";
/// A multi-step command prints its output after this many events.
const EVENTS_PER_FLUSH: u64 = 1_000;

struct ScriptPlayer {
    words: &'static MessageCatalog,
    out: Output,
    quiet: bool,
    traced: bool,
}

impl ScriptPlayer {
    fn lines(&mut self, session: &mut Session, lines: &mut LineReader) -> Result<(), Failure> {
        while !self.out.is_closed() || self.traced {
            if lines.prompts && lines.peeked.is_none() {
                self.out.put(&format!("{} {}> ", session.setup().profile().name, session.history().cursor()));
                self.out.flush();
            }
            let Some(line) = lines.next()? else { break };
            let done = self.line(session, &line);
            if let Some(stop) = done.as_ref().err().filter(|_| lines.prompts) {
                self.out.line(describe::stop(stop, self.words));
            }
            self.out.flush();
            if let Some(stop) = done.err().filter(|_| !lines.prompts) {
                lines.suggest_format(self.words);
                let expected = matches!(stop, Stop::False(_));
                let health =
                    expected.then(|| health::sentence_at(session.present(), session.now(), self.words));
                return Err(Failure { health: health.unwrap_or_default(), ..lines.fail(stop) });
            }
        }
        Ok(())
    }

    fn line(&mut self, session: &mut Session, line: &str) -> Result<(), Stop> {
        let Some(line) = session.parse(line)? else { return Ok(()) };
        if let Some(mut long) = session.start_multi_step(&line)? {
            while !self.narrate(session, |session, listener| {
                session.continue_multi_step(&mut long, EVENTS_PER_FLUSH, listener)
            })? {
                if self.out.is_closed() && !self.traced {
                    break;
                }
            }
            return Ok(());
        }
        let (is_given, nodes) = (matches!(line, ScriptCommand::Given(_)), session.setup().config.nodes);
        if let Outcome::Show(pane) = self.narrate(session, |session, listener| session.run(line, listener))? {
            self.out.put(&session.show(pane.as_ref(), self.words)?);
        }
        if is_given {
            let size = session.note_on_size(nodes).map(|note| self.words.format(&note));
            size.into_iter()
                .chain(session.given_verdict(self.words))
                .for_each(|note| self.out.put(&(note + "\n")));
        }
        Ok(())
    }

    /// Runs `happen`, and prints a sentence for each event and each new difference in the comparison.
    fn narrate<T>(
        &mut self,
        session: &mut Session,
        happen: impl FnOnce(&mut Session, Listener<'_>) -> Result<T, Stop>,
    ) -> Result<T, Stop> {
        let first = session.history().len() + 1;
        let mut steps = Vec::new();
        let outcome = happen(session, &mut |step| {
            if !self.quiet {
                steps.push(step.clone());
            }
        });

        let mut differences = session.take_differences().into_iter().peekable();
        let mut reader = AccountReader::new(session.history());
        for (moment, step) in (first..).zip(steps) {
            // An external program is not asked to take each step twice.
            let replayed = if session.present().has_program() { None } else { reader.read(moment) };
            let account = replayed.unwrap_or_else(|| Account::of(&step));
            self.out.line(describe::account_line(moment, &account, self.words));

            while let Some(new) = differences.next_if(|new| new.moment <= moment) {
                let text = compare::text::describe_differences(&new, self.words);
                self.out.line(format_args!("{INDENT}{text}"));
            }
        }
        outcome
    }
}
