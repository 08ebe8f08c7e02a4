//! Finds the format version of a run that was saved before saved runs had one.
//!
//! The run is replayed with the behavior of each release. The file itself is never changed: the version is added to
//! the text that is executed.

use super::Session;
use crate::model::config::RunFormat;
use crate::model::{Datum, UiText};
use crate::sim::parse;
use siphasher::sip::SipHasher13;
use std::borrow::Cow;
use std::hash::{Hash, Hasher};

/// The formats in order of preference for a saved run. A file without a version is most likely from the last release
/// that wrote none, and it may also be a new script that only looks like a saved run.
const FOR_SAVED_RUNS: [RunFormat; 4] = [RunFormat::V2, RunFormat::V1, RunFormat::V3, RunFormat::V4];

/// A script's complete run in one format.
#[derive(Clone, Copy)]
struct Replay {
    format: RunFormat,
    fingerprint: u64,
}

/// Returns the script to execute, and a notice if its meaning depends on the release that saved it.
pub(crate) fn migrate(script: &str) -> (Cow<'_, str>, Option<UiText>) {
    if !may_be_old_run(script) {
        return (script.into(), None);
    }
    let replays = replays(script);

    // synod never saves a `show` command, so somebody has edited this script, perhaps today.
    let is_edited = commands(script).any(|line| verb(line) == "show");
    let newest = replays.iter().find(|replay| replay.format == RunFormat::CURRENT);
    let chosen = if is_edited { newest.or(replays.first()) } else { replays.first() };
    let Some(chosen) = chosen else { return (script.into(), None) };
    let same = formats_like(chosen, &replays);

    let notice = if let Some(rival) = replays.iter().find(|it| it.fingerprint != chosen.fingerprint) {
        let others = formats_like(rival, &replays);
        let other = newest_of(&others).number();
        Some(UiText::plain("kept.run-format").with("others", numbers(&others)).with("other", other))
    } else if is_edited && newest.is_none() {
        Some(UiText::plain("kept.old-run-format"))
    } else {
        None
    };

    // Of the formats that give the same run, the newest is best for continuing it.
    let script = with_format(script, newest_of(&same));
    (script.into(), notice.map(|notice| notice.with("formats", numbers(&same))))
}

/// The formats that give the same run as this replay, oldest first.
fn formats_like(replay: &Replay, replays: &[Replay]) -> Vec<RunFormat> {
    let same = replays.iter().filter(|other| other.fingerprint == replay.fingerprint);
    let mut formats: Vec<RunFormat> = same.map(|other| other.format).collect();
    formats.sort();
    formats
}

fn newest_of(formats: &[RunFormat]) -> RunFormat {
    formats.iter().copied().max().unwrap_or(RunFormat::CURRENT)
}

fn numbers(formats: &[RunFormat]) -> Vec<Datum> {
    formats.iter().map(|format| format.number().into()).collect()
}

/// For a script that fails in the newest format: advice to name an older one, if the script runs to its end there.
#[cfg(feature = "terminal")]
pub(crate) fn suggest_format(script: &str) -> Option<UiText> {
    if !may_be_old_run(script) || fingerprint(script).is_some() {
        return None;
    }
    let format = replays(script).first()?.format;
    Some(UiText::plain("kept.try-run-format").with("format", format.number()))
}

/// The replays in the formats in which a script runs to its end, in order of preference.
fn replays(script: &str) -> Vec<Replay> {
    let replay = |format| Some(Replay { format, fingerprint: fingerprint(&with_format(script, format))? });
    FOR_SAVED_RUNS.into_iter().filter_map(replay).collect()
}

fn commands(script: &str) -> impl Iterator<Item = &str> {
    script.lines().filter(|line| !parse::is_blank(line)).map(str::trim)
}

/// Whether a script begins with the exact `cluster` command that synod used to save, and could depend on the format.
fn may_be_old_run(script: &str) -> bool {
    let is_unversioned = |first: &&str| !first.contains(" format=") && !first.contains(" trace=");
    let Some(first) = commands(script).next().filter(is_unversioned) else { return false };
    RunFormat::candidates(commands(script)).len() > 1
        && Session::from_script(first).is_ok_and(|(session, _)| session.setup().line() == first)
}

fn verb(line: &str) -> &str {
    line.split_whitespace().next().unwrap_or_default()
}

/// Adds the version to every `cluster` command. Line numbers and columns stay the same.
fn with_format(script: &str, format: RunFormat) -> String {
    let versioned = |line: &str| {
        let (command, comment) = line.split_at(line.find(" #").unwrap_or(line.len()));
        match verb(line) == "cluster" && !command.contains(" format=") {
            true => format!("{command} format={}{comment}\n", format.number()),
            false => format!("{line}\n"),
        }
    };
    script.lines().map(versioned).collect()
}

/// A hash of the rules that each step applied and the messages that it sent; `None` if a command fails.
fn fingerprint(script: &str) -> Option<u64> {
    let mut commands = commands(script);
    let (mut session, _) = Session::from_script(commands.next()?).ok()?;
    let mut hasher = SipHasher13::new();
    for command in commands {
        let done = session.read(command, &mut |step| {
            (step.time, step.node, step.sent.len()).hash(&mut hasher);
            for reason in &step.reasons {
                (reason.rule.name, reason.broken.is_some()).hash(&mut hasher);
            }
        });
        done.ok()?;
    }
    Some(hasher.finish())
}
