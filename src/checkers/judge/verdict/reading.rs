//! Chooses the *reading* of a trace: the [`ClockAlignment`] of its files on the clock, and the [`LineOrder`].
//!
//! The files are read in the order given, and the first reading that passes counts. A saved run relies on that choice.
//!
//! But some faulty traces look like correct ones whose files were given newest first, or whose clock has stepped back.
//! So a verdict that rests on an [`AssumedOrder`] of a node's own lines is withheld, and the run is inconclusive.

use super::{JudgeError, JudgeOptions, Judgement, Purpose, VerdictKind, index_of_worst, judge_runs};
use crate::checkers::judge::clock_alignment::ClockAlignment;
use crate::checkers::judge::file::LineOrder;
use crate::checkers::judge::input::TraceFiles;
use crate::conformance::{AssumedOrder, Guess};

/// The runs of one reading. Several files always hold a single run.
pub(super) type Judged = Result<Vec<Judgement>, JudgeError>;

/// Checks all runs of a trace.
pub(super) fn choose(mut input: TraceFiles, options: &JudgeOptions) -> Judged {
    let mut runs = with_best_placement(&mut input, options)?;

    // A harness's file has no place in the given order. At equal times, it logs a crash after the node's last line.
    if let [run] = &runs[..]
        && !run.is_right()
        && input.can_reread()
        && let Some(mut reordered) = input.with_files_moved_last(&run.recording.harness_files())
        && let other = with_best_placement(&mut reordered, options)
        && passes(&other)
    {
        (input, runs) = (reordered, other?);
    }

    for run in &mut runs {
        run.assumed_order = assumed_order(run);
    }
    if !input.can_reread() {
        return Ok(runs);
    }

    for placement in [ClockAlignment::ShortestRun, ClockAlignment::NearPrevious] {
        if runs.iter().all(|run| run.assumed_order.is_none()) {
            break;
        }
        let as_given = judge_once(&mut input, placement, LineOrder::ByFile, options).unwrap_or_default();
        if as_given.len() == runs.len() {
            for (run, as_given) in runs.iter_mut().zip(as_given) {
                settle_order(run, as_given, options.purpose);
            }
        }
    }

    // A shell lists `raft.log` before the older `raft.log.1`.
    if let [run] = &mut runs[..]
        && run.verdict().is_failure()
        && let Some(change) = run.recording.unproven_file_order()
        && passes(&with_best_placement(&mut input.reversed(), options))
    {
        run.assumed_order = Some(change);
    }

    if let [run] = &mut runs[..] {
        note_reliance_on_clocks(run, &mut input, options);
    }
    Ok(runs)
}

/// Notes a guess if a run would get a milder verdict with the lines of different nodes in another order.
fn note_reliance_on_clocks(run: &mut Judgement, input: &mut TraceFiles, options: &JudgeOptions) {
    let Some((step, _)) = run.opening_step() else { return };
    if !run.recording.infers_indexes_across_files() {
        return;
    }

    let options = JudgeOptions { distrusts_clocks: true, ..options.clone() };
    let in_any_order = with_best_placement(input, &options).unwrap_or_default();
    if in_any_order.first().is_some_and(|other| other.verdict() < run.verdict()) {
        let location = run.recording.steps()[step as usize - 1].location;
        run.recording_mut().guesses.insert(Guess::Clocks, location);
    }
}

/// Where the reading of a run departs from what the trace says about the order of a node's lines.
fn assumed_order(run: &Judgement) -> Option<AssumedOrder> {
    if run.verdict() == VerdictKind::Unchecked {
        return None;
    }

    let reordering = run.recording.unproven_reordering();
    if run.verdict().is_failure() {
        reordering.or_else(|| run.recording.file_change_back_in_time())
    } else {
        reordering
    }
}

/// Gives a verdict to a run with an assumed order, if the reading that keeps the given order of each node's lines
/// agrees with it or passes.
fn settle_order(run: &mut Judgement, as_given: Judgement, purpose: Purpose) {
    if run.assumed_order.is_none() || assumed_order(&as_given).is_some() {
        return;
    }

    // What looks like a pause may be a file that was placed in the wrong day or hour.
    let is_merged_reliably =
        !as_given.recording.reads_clock_jump_as_pause || as_given.recording.are_files_sequential();
    let (assumed, given) = (run.outcome_as_read(), as_given.verdict());
    let both_fail = assumed.is_failure() && given.is_failure();
    let both_pass = assumed.max(given) <= VerdictKind::PartlyChecked;
    if both_pass || (assumed == given && run.rule_as_read() == as_given.rule()) {
        run.assumed_order = None;
    } else if as_given.is_right() && !as_given.recording.file_order_contradicts_dates() {
        *run = as_given;
    } else if both_fail && purpose == Purpose::Report && is_merged_reliably {
        // The assumed order blames another step.
        *run = Judgement { has_same_order_as_lab: false, ..as_given };
    }
}

/// Checks a trace with the first placement, or with the second if only that passes.
fn with_best_placement(input: &mut TraceFiles, options: &JudgeOptions) -> Judged {
    let shortest = with_placement(input, ClockAlignment::ShortestRun, options);
    if passes(&shortest) || !input.has_two_clock_alignments() {
        return shortest;
    }

    let near_previous = with_placement(input, ClockAlignment::NearPrevious, options);
    if passes(&near_previous) { near_previous } else { shortest }
}

/// Checks a trace whose lines are first taken as they are written.
///
/// If merging the files by their terms gives a milder verdict, that counts, and so does a pass with the lines sorted by
/// time.
fn with_placement(input: &mut TraceFiles, placement: ClockAlignment, options: &JudgeOptions) -> Judged {
    if !input.can_reread() {
        return judge_once(input, placement, LineOrder::ByTerm, options);
    }

    let mut runs = judge_once(input, placement, LineOrder::AsWritten, options)?;
    if input.has_several_files() && !runs.iter().all(Judgement::is_right) {
        let by_term = judge_once(input, placement, LineOrder::ByTerm, options)?;
        if by_term[index_of_worst(&by_term)].rank() < runs[index_of_worst(&runs)].rank() {
            runs = by_term;
        }
    }

    let may_be_due_to_order = runs.iter().any(|run| !run.is_right() && run.may_have_lines_out_of_order());
    if may_be_due_to_order {
        let by_time = judge_once(input, placement, LineOrder::ByTime, options)?;
        if by_time.iter().all(Judgement::is_right) {
            return Ok(by_time);
        }
    }
    Ok(runs)
}

fn judge_once(
    input: &mut TraceFiles,
    placement: ClockAlignment,
    order: LineOrder,
    options: &JudgeOptions,
) -> Judged {
    let runs = input.runs(order, placement).map_err(JudgeError::InLine)?;
    judge_runs(runs, options).map_err(JudgeError::Other)
}

pub(super) fn passes(judged: &Judged) -> bool {
    judged.as_ref().is_ok_and(|runs| runs.iter().all(Judgement::is_right))
}
