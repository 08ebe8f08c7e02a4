//! The walk's rules for the lines that the algorithm pane ticks.
//!
//! What a line does is read from its English text, whatever the language of the screen.

use super::frame::{Frame, is_refusal};
use super::rule::{MULTI_PAXOS, PAXOS, RAFT, Rule, Verdict, each, rule};
use synod::explain::pseudocode::LineId;
use synod::i18n::Language;

pub const RULES: &[Rule] = &[
    rule("Algorithm: it ticks a line after one that stops", &[RAFT, PAXOS, MULTI_PAXOS], stops_are_last),
    rule("Algorithm: it ticks the line for a grant, although the reply refuses", &[RAFT], grants_are_real),
];

/// The last words of the lines that end their handler.
const EXITS: [&str; 6] = [" stop", " deny", " reject", " refuse", " ignore", " wait"];
const CONDITIONS_OF_GRANTS: [&str; 2] = ["if granted", "if successful"];

/// The lines of the handlers that ran, each with its text and whether it is ticked.
fn lines(frame: &Frame<'_>) -> Vec<(LineId, String, bool)> {
    let listing = frame.lab.algorithm.listing(&frame.lab.run);
    let lines = listing.code.lines().filter(|((handler, _), _)| listing.trace.ran_handler(*handler));
    lines
        .map(|(id, line)| {
            let text = Language::En.catalog().get(&listing.code.line_key(line)).to_string();
            (id, text, listing.trace.executed_lines.iter().any(|mark| mark.line == id))
        })
        .collect()
}

fn stops_are_last(frame: &Frame<'_>) -> Verdict {
    let mut ticked = lines(frame);
    ticked.retain(|(_, _, is_ticked)| *is_ticked);
    let exits = ticked.iter().filter(|(_, text, _)| EXITS.iter().any(|exit| text.ends_with(exit)));
    each(exits, |(exit, ..)| ticked.iter().all(|(line, ..)| line.0 != exit.0 || line <= exit))
}

fn grants_are_real(frame: &Frame<'_>) -> Verdict {
    frame.explained().delivered().filter(|reply| is_refusal(*reply))?;
    let mut conditions = lines(frame);
    conditions.retain(|(_, text, _)| CONDITIONS_OF_GRANTS.iter().any(|start| text.starts_with(start)));
    each(conditions, |(_, _, is_ticked)| !is_ticked)
}
