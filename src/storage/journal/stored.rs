//! Reads the journals in the folder without replaying them, and finds the copies among them.
//!
//! A run that is resumed and continued gets a new journal, which begins with the text of the old one. The old one is then
//! a *continued copy*, unless the newer journal replaces its run without marking that place, as older releases did.

use super::{has_command, is_side, newest_first, read_commands};
use crate::catalog;
use crate::model::{MAX_NODES, Profile};
use crate::sim::parse::{Grammar, parse, parse_cluster};
use crate::sim::script::{ClusterCommand, ScriptCommand};
use crate::storage::files;
use std::path::{Path, PathBuf};

/// A journal as it was when it was read.
#[derive(Clone, Debug)]
pub(super) struct StoredJournal {
    pub path: PathBuf,
    /// Its complete lines, without the last line break.
    pub commands: String,
}

/// Whether a journal is a continued copy.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Standing {
    /// A newer journal has all its commands, and lists its run.
    Continued,
    /// No other journal opens at its run.
    Unique,
}

/// The journals that no window holds, in the order in which they can best be spared: continued copies before the others,
/// and of each kind the oldest first. This reads all of them.
pub fn least_needed_first(folder: &Path) -> Vec<(PathBuf, Standing)> {
    let newest_first: Vec<_> = newest_first(folder).filter_map(|path| read(path, None)).collect();
    let mut journals = Vec::new();
    for (index, journal) in newest_first.iter().enumerate() {
        journals.push((journal.path.clone(), journal.standing(&newest_first[..index])));
    }

    journals.reverse();
    journals.sort_by_key(|(_, standing)| *standing);
    journals
}

/// Reads a journal, unless another window holds it. `open` is the journal that this window holds, if any.
pub(super) fn read(path: PathBuf, open: Option<&StoredJournal>) -> Option<StoredJournal> {
    if has_command(&path) && files::is_unlocked(&path) {
        let commands = read_commands(&path).ok()?;
        return Some(StoredJournal { path, commands });
    }

    // Windows does not let a locked file be read.
    open.filter(|open| open.path == path).cloned()
}

impl StoredJournal {
    /// Its beginnings that open at a run which the user has left, the longest first.
    #[cfg(feature = "screen")]
    pub fn left_runs(&self) -> impl Iterator<Item = StoredJournal> {
        let ends = self.commands.rmatch_indices("\n\n").map(|(end, _)| end);
        ends.map(|end| StoredJournal { path: self.path.clone(), commands: self.commands[..end].into() })
    }

    pub fn standing(&self, newer_journals: &[StoredJournal]) -> Standing {
        // Only a replay would tell which of the journal's runs is the current one.
        let grammars: Vec<Grammar> =
            self.protocols().into_iter().map(|profile| Grammar::new(profile, MAX_NODES)).collect();

        // A side journal cannot be resumed in the place of this one.
        let substitutes = newer_journals.iter().filter(|newer| is_side(&self.path) || !is_side(&newer.path));
        // The oldest of them has the fewest further commands to parse.
        let mut continuations = substitutes.rev().filter_map(|newer| newer.commands_after(self));
        let is_continued = continuations.any(|rest| !rest.lines().any(|line| replaces_run(line, &grammars)));
        if is_continued { Standing::Continued } else { Standing::Unique }
    }

    /// If this journal begins with the whole of another one, its further commands until that run is left.
    fn commands_after(&self, other: &StoredJournal) -> Option<&str> {
        let rest = self.commands.strip_prefix(&other.commands)?;
        let until_left = rest.split_once("\n\n").map_or(rest, |(before, _)| before);
        (rest.is_empty() || rest.starts_with('\n')).then_some(until_left)
    }

    /// The different protocols that its `cluster` commands name.
    pub fn protocols(&self) -> Vec<&'static Profile> {
        let names = clusters(&self.commands).filter_map(|cluster| cluster.protocol);
        let entries = names.filter_map(|(name, _)| catalog::protocol(&name).ok());

        let mut profiles: Vec<&'static Profile> = entries.map(|entry| entry.profile).collect();
        profiles.sort_by_key(|profile| profile.name);
        profiles.dedup_by_key(|profile| profile.name);
        profiles
    }
}

/// Whether a line begins another run or changes the initial state, in any of these grammars.
fn replaces_run(line: &str, grammars: &[Grammar]) -> bool {
    let mut readings = grammars.iter().filter_map(|grammar| parse(line, grammar).ok().flatten());
    readings.any(|command| command.begins_run() || matches!(command, ScriptCommand::Plant(..)))
}

/// The `cluster` commands among these.
pub(super) fn clusters(commands: &str) -> impl Iterator<Item = ClusterCommand> {
    commands.lines().filter_map(|line| parse_cluster(line).ok().flatten())
}
