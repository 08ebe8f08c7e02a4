//! Outages, bugs and what-ifs, as embedded scripts. Each names its source and tells its story in comments.

use super::{Session, Stop};
use crate::catalog::{self, Setup};
use crate::model::Diagnostic;
use crate::sim::parse;
use crate::sim::script::ScriptCommand;
use include_dir::{Dir, include_dir};

static FILES: Dir<'static> = include_dir!("$CARGO_MANIFEST_DIR/assets/incidents");

/// The names of all incidents. Their titles are in the catalog under `incident.<name>`.
pub fn incidents() -> impl Iterator<Item = &'static str> {
    FILES.files().filter_map(|file| file.path().file_stem()?.to_str())
}

/// The script of an incident.
pub fn script(name: &str) -> Option<&'static str> {
    FILES.get_file(format!("{name}.synod"))?.contents_utf8()
}

impl Session {
    /// Runs an incident's script and rewinds to its start.
    pub fn incident(name: &str) -> Result<Session, Stop> {
        let (mut session, stop) = Session::from_script(script(name).unwrap_or_default())?;
        stop.map_or(Ok(()), Err)?;
        session.run(ScriptCommand::Goto(0), &mut |_| {})?;
        Ok(session)
    }

    /// Runs a script up to the first failing command. Returns the session and that error, if any.
    pub fn from_script(script: &str) -> Result<(Session, Option<Stop>), Diagnostic> {
        let mut lines = script.lines();
        let mut session = begin(&mut lines)?;
        let stop = lines.find_map(|line| session.read(line, &mut |_| {}).err());
        Ok((session, stop))
    }

    /// Whether a text consists only of commands, like a script that the program has saved.
    pub fn is_saved_run(script: &str) -> bool {
        let mut lines = script.lines();
        let Ok(first) = begin(&mut lines) else { return false };
        // Each command is parsed against the cluster of its own run, whose nodes may differ from the previous
        // run's.
        let mut runs = vec![first];
        lines.all(|line| {
            let read = runs.iter().rev().find_map(|run| Some((run, run.parse(line).ok()??)));
            let Some((run, line)) = read else { return false };
            if line.begins_run() {
                let begun = Session::new(run.setup().clone()).ok();
                runs.extend(begun.and_then(|mut run| run.run(line, &mut |_| {}).map(|_| run).ok()));
            }
            true
        })
    }
}

fn begin(lines: &mut std::str::Lines<'_>) -> Result<Session, Diagnostic> {
    let first = lines.find(|line| !parse::is_blank(line));
    let cluster = first.map(parse::parse_cluster).transpose()?.flatten().unwrap_or_default();
    let protocol = cluster.protocol.as_ref().map_or("", |(name, _)| name);
    let mut setup = Setup::new(catalog::protocol(protocol)?);
    setup.take(&cluster)?;
    Session::new(setup)
}

old_names!(session::incidents);
