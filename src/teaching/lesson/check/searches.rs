//! Checks the searches for *always* and *never*: each must run to completion and prove its claim, and its text must
//! state the bounds.
//!
//! A [`ProofSearch`] is one such search, as the lesson file describes it. Its text may use the numbers of the search as
//! placeholders, as in "No run with up to {{ crashes }} crashes does this ({{ states }} states)".

use super::{Checker, CompletedSearch};
use crate::model::{Datum, Diagnostic, UiText};
use crate::search::Search;
use crate::search::parse::SearchOption;
use crate::sim::script::ScriptCommand;
use crate::teaching::lesson::explore::{option_of, run_search, search_number_names};
use crate::teaching::lesson::format::{ProofSearch, SearchProperty};
use crate::teaching::lesson::playthrough::Playthrough;
use crate::teaching::lesson::{file::LessonProblem, markup::PlaceholderContent};
use toml::Spanned;

/// The maximum number of states for all searches of a lesson together.
const MAX_TOTAL_STATES: u64 = 5_000_000;
/// The maximum number of commands that are shown of a counterexample.
const MAX_SHOWN_COMMANDS: usize = 40;

pub(super) fn check_searches(checker: &mut Checker<'_>, playthrough: &Playthrough) {
    let mut states_left = MAX_TOTAL_STATES;
    for proof in &checker.lesson.proof_searches {
        check_search_text(checker, proof);
        if !checker.runs_searches() {
            continue;
        }

        let Some(played_state) = playthrough.state_at(proof.start_point, checker.lesson) else { continue };
        let start = playthrough.run.history().cluster_at(played_state.moment);
        match run_search(proof, &*start, checker.threads, states_left) {
            Ok((search, is_proved)) => {
                states_left = states_left.saturating_sub(search.progress().states);
                record_result(checker, proof, &search, is_proved);
            }
            Err(error) => {
                checker.report_inside(error_location(proof), 0, Diagnostic { column: None, ..error })
            }
        }
    }
}

/// Notes a search that has proved its claim, and reports any other. `is_proved` is `None` if it was inconclusive.
fn record_result(checker: &mut Checker<'_>, proof: &ProofSearch, search: &Search, is_proved: Option<bool>) {
    let states = search.progress().states;
    let bounds = search.bounds_as_options();
    let error_key = match (is_proved, &proof.property) {
        (Some(true), _) => {
            let id = Some(proof.id.get_ref().clone());
            checker.searches.push(CompletedSearch { id, states, bounds });
            return;
        }
        (None, _) => "check.explore-unfinished",
        (Some(false), SearchProperty::Never(_)) => "check.explore-never",
        (Some(false), SearchProperty::Always(_)) => "check.explore-always",
        (Some(false), SearchProperty::DeadEnd) => "check.explore-alive",
    };

    let counterexample = search.found_commands();
    let error = Diagnostic::from_key(error_key)
        .with("states", states)
        .with("count", counterexample.len())
        .with("bounds", bounds);
    let evidence = counterexample.iter().take(MAX_SHOWN_COMMANDS).map(ScriptCommand::to_string).collect();
    checker.push(|lesson| LessonProblem {
        evidence,
        ..lesson.file.problem_in_string(error_location(proof), 0, error)
    });
}

/// What an error about a search points at: its expression, or its id if it has none.
fn error_location(proof: &ProofSearch) -> &Spanned<String> {
    proof.expression().map_or(&proof.id, |expr| &expr.source)
}

/// Checks that the text of a search states the number of states and at least one bound, and mentions no bound that is
/// unlimited.
fn check_search_text(checker: &mut Checker<'_>, proof: &ProofSearch) {
    let mut has_states = false;
    let mut has_bound = false;
    for (_, prose) in proof.text.all() {
        for placeholder in &prose.text.placeholders {
            let PlaceholderContent::SearchNumber(name) = &placeholder.content else { continue };
            let option = option_of(name);
            if option == SearchOption::States {
                has_states = true;
                continue;
            }

            // A search always has a depth, even without a bound on it.
            has_bound = true;
            if option != SearchOption::Depth && option.limit(&proof.bounds).is_none() {
                let error = Diagnostic::about_word("check.explore-any", name);
                checker.report_inside(&prose.source, placeholder.byte_range.start, error);
            }
        }
    }

    // If the number is missing in only one language, another check reports it.
    if has_states && has_bound {
        return;
    }
    let Some((_, first)) = proof.text.all().next() else { return };
    let names = search_number_names(checker.lesson.setup.profile());
    let is_bounded =
        |option: SearchOption| option != SearchOption::States && option.limit(&proof.bounds).is_some();
    let bounded = names.filter(|name| is_bounded(option_of(name)));
    let message = UiText::plain("check.explore-numbers").with("right", Datum::texts(bounded));
    checker.report(&first.source.span(), message);
}
