//! Reads the journals in the folder without replaying them, and finds the copies among them.
//!
//! A run that is resumed and continued gets a new journal, which begins with the text of the old one. The old one is then
//! a *copy*: its whole text begins a newer journal, so deleting it loses no step.

use super::{has_command, newest_first, read_commands};
use crate::catalog;
use crate::model::{MAX_NODES, Profile};
use crate::sim::parse::{Grammar, parse, parse_cluster};
use crate::sim::script::ClusterCommand;
use crate::storage::files;
use std::path::{Path, PathBuf};

/// A journal as it was when it was read.
#[derive(Clone, Debug)]
pub(super) struct StoredJournal {
    pub path: PathBuf,
    /// Its complete lines, without the last line break.
    pub commands: String,
}

/// What the newer journals have of a journal. The kinds are in the order in which their files are reused.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Standing {
    /// A copy whose run a newer journal continues.
    Continued,
    /// A copy after which the newer journals begin another run, so that they open somewhere else.
    Replaced,
    /// It is not a copy.
    Unique,
}

/// The journals in a folder, the newest first, except those that another program still writes to. `open` is the one
/// that this program has open, if any.
pub(super) fn read_all(folder: &Path, open: Option<&StoredJournal>) -> Vec<(StoredJournal, Standing)> {
    let journals: Vec<StoredJournal> = newest_first(folder).filter_map(|path| read(path, open)).collect();

    let standing_at = |index: usize| journals[index].standing(&journals[..index]);
    let standings: Vec<Standing> = (0..journals.len()).map(standing_at).collect();
    journals.into_iter().zip(standings).collect()
}

fn read(path: PathBuf, open: Option<&StoredJournal>) -> Option<StoredJournal> {
    if has_command(&path) && files::is_unlocked(&path) {
        let commands = read_commands(&path).ok()?;
        return Some(StoredJournal { path, commands });
    }

    // Windows does not let a locked file be read.
    open.filter(|open| open.path == path).cloned()
}

impl StoredJournal {
    fn standing(&self, newer_journals: &[StoredJournal]) -> Standing {
        let mut standing = Standing::Unique;
        // The oldest of them has the fewest further commands to parse.
        for newer in newer_journals.iter().rev() {
            let Some(further_commands) = newer.commands_after(self) else { continue };
            if !self.is_replaced_by(further_commands) {
                return Standing::Continued;
            }
            standing = Standing::Replaced;
        }
        standing
    }

    /// The rest of this journal, if it begins with the whole of another one.
    fn commands_after(&self, other: &StoredJournal) -> Option<&str> {
        let rest = self.commands.strip_prefix(&other.commands)?;
        (rest.is_empty() || rest.starts_with('\n')).then_some(rest)
    }

    /// Whether one of these commands begins a run if they follow this journal.
    fn is_replaced_by(&self, further_commands: &str) -> bool {
        // Only a replay would tell which of the journal's runs is the current one.
        let grammars: Vec<Grammar> =
            self.protocols().into_iter().map(|profile| Grammar { profile, nodes: MAX_NODES }).collect();

        further_commands.lines().any(|line| {
            let mut readings = grammars.iter().filter_map(|grammar| parse(line, grammar).ok().flatten());
            readings.any(|command| command.begins_run())
        })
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

/// Whether replaying these commands reads a trace. Its file may be long, or a pipe that never ends.
pub(super) fn reads_trace(commands: &str) -> bool {
    clusters(commands).any(|cluster| cluster.pairs.iter().any(|(key, ..)| key == "trace"))
}

fn clusters(commands: &str) -> impl Iterator<Item = ClusterCommand> {
    commands.lines().filter_map(|line| parse_cluster(line).ok().flatten())
}
