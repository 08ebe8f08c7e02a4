//! Exports a run as a script that reproduces its moments, numbers, branches and times.
//!
//! Every event is saved with its time (`at`), including those that the scheduler chose. A saved run therefore
//! stays the same even if a later version draws different random times.

use super::Session;
use super::runs::{RUN_PREFIX, StoredRun};
use crate::catalog::Setup;
use crate::history::{Branch, History, Moment, MomentId};
use crate::sim::script::ScriptCommand;

/// How much of a run has been saved: its newest moment, the current moment, and the virtual time.
#[derive(Clone, Copy, Debug)]
pub struct SavedPosition {
    start: usize,
    moment: MomentId,
    cursor: MomentId,
    time: u64,
}

impl Session {
    /// The position that marks everything so far as saved.
    pub fn saved_position(&self) -> SavedPosition {
        let (history, time) = (self.history(), self.now());
        SavedPosition { start: self.starts(), moment: history.len(), cursor: history.cursor(), time }
    }

    /// The commands since `saved`, which is then updated. Empty if the session has jumped to another moment
    /// or run.
    pub fn lines_since(&self, saved: &mut SavedPosition) -> Vec<String> {
        let before = std::mem::replace(saved, self.saved_position());
        let has_moved = before.moment == saved.moment && before.cursor != saved.cursor;
        if has_moved || before.start != saved.start {
            return Vec::new();
        }
        self.lines_of(before.moment + 1..=saved.moment, before.time)
    }

    /// The script of the whole session: every run, with all its branches.
    pub fn script(&self) -> String {
        // When the script is read, the next `cluster` command replaces a blank run. So only the last run can be blank.
        let is_current_blank = is_blank(&self.setup, &self.history);
        let newest = self.others.iter().map(|other| other.number).max().unwrap_or(0);
        let mut others: Vec<&StoredRun> = Vec::new();
        for other in &self.others {
            let comes_last = other.number == newest && newest > self.number && !is_current_blank;
            if comes_last || !is_blank(&other.setup, &other.history) {
                others.push(other);
            }
        }
        others.sort_by_key(|other| other.number);
        let position = if is_current_blank {
            others.len()
        } else {
            others.partition_point(|it| it.number < self.number)
        };

        let mut script = Script::default();
        for other in &others[..position] {
            script.run(&other.setup, &other.history, other.now());
        }
        script.run(&self.setup, &self.history, self.now());
        for other in &others[position..] {
            script.run(&other.setup, &other.history, other.now());
        }

        // The runs of a script are numbered by their order in it.
        if position < others.len() {
            script.line(ScriptCommand::Switch(format!("{RUN_PREFIX}{}", position + 1)));
        }
        script.text()
    }

    /// The commands of the current run after its `cluster` command.
    pub(super) fn lines(&self) -> Vec<ScriptCommand> {
        let mut script = Script::default();
        script.moments(&self.history, self.now());
        script.lines
    }

    /// The commands of the path to the current moment, without other branches.
    pub fn path_lines(&self) -> Vec<String> {
        let past = self.past(self.history().cursor());
        past.lines_of(1..=past.history().len(), 0)
    }

    /// The commands of consecutive moments and of the wait after them. `before` is the time of the moment
    /// before.
    fn lines_of(&self, moments: impl IntoIterator<Item = MomentId>, before: u64) -> Vec<String> {
        let mut script = Script::default();
        let mut now = before;
        for moment in moments.into_iter().filter_map(|id| self.history().moment(id)) {
            script.moment(moment, now);
            now = moment.time;
        }
        script.at(self.now(), now);
        script.lines.iter().map(ScriptCommand::to_string).collect()
    }
}

/// Whether a run has neither events nor given disks.
fn is_blank(setup: &Setup, history: &History) -> bool {
    history.is_empty() && setup.plants.is_empty()
}

#[derive(Default)]
struct Script {
    text: String,              // previous runs
    lines: Vec<ScriptCommand>, // the last run
}

impl Script {
    fn text(self) -> String {
        self.lines.iter().fold(self.text, |text, line| text + &format!("{line}\n"))
    }

    fn run(&mut self, setup: &Setup, history: &History, now: u64) {
        self.text = format!("{}{}\n", std::mem::take(self).text(), setup.versioned_line());
        for (node, fields) in &setup.plants {
            self.line(ScriptCommand::Plant(*node, fields.clone()));
        }
        self.moments(history, now);
    }

    fn moments(&mut self, history: &History, now: u64) {
        let branches = history.branches();
        let (mut cursor, mut branch) = (0, 0);
        for id in 1..=history.len() {
            let Some(moment) = history.moment(id) else { continue };
            if moment.branch != branch {
                let Branch { name, from, .. } = &branches[moment.branch];
                if moment.branch > 0 && *from == moment.parent {
                    self.fork(*from, cursor, name);
                } else {
                    self.line(ScriptCommand::Switch(name.clone()));
                }
            }
            self.moment(moment, history.moment(moment.parent).map_or(0, |parent| parent.time));
            (cursor, branch) = (id, moment.branch);
        }
        for empty in branches.iter().skip(1).filter(|branch| branch.tip == branch.from) {
            self.fork(empty.from, cursor, &empty.name);
            cursor = empty.from;
        }
        let here = history.branch();
        if branches.len() > 1 {
            self.line(ScriptCommand::Switch(here.name.clone()));
            cursor = here.tip;
        }
        if cursor != history.cursor() {
            self.line(ScriptCommand::Back(history.ahead().len() as u64));
        }
        self.at(now, history.present().time());
    }

    fn fork(&mut self, from: MomentId, cursor: MomentId, name: &str) {
        if from != cursor {
            self.line(ScriptCommand::Goto(from as u64));
        }
        self.line(ScriptCommand::Branch(name.into()));
    }

    /// The command of a moment. `before` is the time of the moment before.
    fn moment(&mut self, moment: &Moment, before: u64) {
        self.at(moment.time, before);
        self.line(moment.line.clone());
    }

    /// Adds an `at` command if the time has advanced.
    fn at(&mut self, time: u64, before: u64) {
        if time > before {
            self.line(ScriptCommand::At(time));
        }
    }

    fn line(&mut self, line: ScriptCommand) {
        self.lines.push(line);
    }
}

old_names!(session::export);
