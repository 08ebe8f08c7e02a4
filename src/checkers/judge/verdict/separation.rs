//! Decides whether several files hold one run or separate ones.
//!
//! Files that pass as one run are one run. Otherwise they are also checked as separate runs, if more than one of them
//! may begin a cluster. Any other file continues the run before it.

use super::reading::{self, Judged};
use super::{JudgeError, JudgeOptions, Judgement, VerdictKind};
use crate::catalog::Setup;
use crate::checkers::judge::doubts::{Assumption, Doubt};
use crate::checkers::judge::file::NamedPath;
use crate::checkers::judge::input::TraceFiles;
use crate::conformance::Guess;
use crate::model::NodeSet;
use std::sync::Arc;

/// Checks the files as one run, or else as separate ones.
pub(super) fn choose(files: &[NamedPath], options: &JudgeOptions) -> Judged {
    let input = TraceFiles::open(files, &options.renames).map_err(JudgeError::InLine)?;
    if !input.has_several_files() || !input.can_reread() {
        return reading::choose(input, options);
    }

    let mut joined = reading::choose(input.subset(0..files.len()), options);
    if reading::passes(&joined) {
        return joined;
    }
    let starts = later_starts(&input, files.len());
    let Some(&second_start) = starts.first() else { return joined };

    if options.accepts(&Assumption::Guess(Guess::OneRun)) {
        // The lab opens one of the separate runs.
        joined.iter_mut().flatten().for_each(|run| run.has_same_order_as_lab = false);
        return joined;
    }
    let Some(mut runs) = separate_runs(&input, &starts, files.len(), options) else { return joined };

    let has_failure = |runs: &[Judgement]| runs.iter().any(|run| run.verdict().is_failure());
    let fails_either_way = has_failure(&runs) && joined.as_deref().ok().is_none_or(has_failure);
    if !fails_either_way && !options.accepts(&Assumption::SeparateRuns) {
        let doubt = Doubt::SeparateRuns { file: files[second_start].name.clone() };
        runs.iter_mut().for_each(|run| run.doubts.push(doubt.clone()));
    }
    Ok(runs)
}

/// The indexes of the files that may begin another run. Such a file begins a cluster with a node that has already begun
/// one, or with other names. Two files with different nodes of one cluster may be written side by side.
fn later_starts(input: &TraceFiles, file_count: usize) -> Vec<usize> {
    let mut starts = Vec::new();
    let mut names = Vec::new();
    let mut begun = NodeSet::default();
    for file in 0..file_count {
        let Some(run) = input.subset(file..file + 1).first_run().map(Arc::new) else { continue };
        let Ok(setup) = Setup::of_recording(run.clone()) else { continue };
        let Some(nodes) = run.nodes_of_new_cluster(setup.config) else { continue };

        let shares_node = !begun.intersection(nodes).is_empty();
        if shares_node || (!begun.is_empty() && run.node_names != names) {
            starts.push(file);
            begun = NodeSet::default();
        }
        begun = begun.union(nodes);
        names.clone_from(&run.node_names);
    }
    starts
}

/// Checks the files between these starts by themselves. Returns `None` if some of them cannot be read in that way.
fn separate_runs(
    input: &TraceFiles,
    starts: &[usize],
    file_count: usize,
    options: &JudgeOptions,
) -> Option<Vec<Judgement>> {
    let mut runs = Vec::new();
    let mut start = 0;
    for end in starts.iter().copied().chain([file_count]) {
        runs.extend(reading::choose(input.subset(start..end), options).ok()?);
        start = end;
    }

    let is_read = runs.iter().all(|run| run.verdict() != VerdictKind::Unchecked);
    is_read.then_some(runs)
}
