//! The comments of a script as captions. Each lasts from the command below it until the next comment.
//!
//! A comment above `show` makes a *pause* for a question, in which the lab hides what would answer it.
//!
//! A script that goes back makes several branches. `→` follows them in the order of the script.

use super::LabRun;
use crate::model::{Diagnostic, UiText};
use crate::session::{CommandError, Session};
use crate::sim::history::MomentId;
use crate::sim::parse;
use crate::sim::script::ScriptCommand;
use crate::teaching::lesson::from_script;
use crate::util::text::{escape_controls, join};
use serde::{Deserialize, Serialize};
use std::ops::Not;
use std::sync::Arc;

/// Begins a comment at the end of an address that holds a [`Passage`]. An ordinary comment would also caption the steps
/// that the user has added.
const STORED_PASSAGE: &str = "# caption=";

/// Consecutive steps with one caption. If its commands took no step, `first` is greater than `last`.
#[derive(Debug)]
struct Passage {
    text: String,
    /// The moment before its first step.
    from: MomentId,
    first: MomentId,
    last: MomentId,
    is_pause: bool,
}

/// A [`Passage`] in an address. Releases up to 0.18 did not mark pauses.
#[derive(Serialize, Deserialize)]
struct StoredPassage(
    MomentId,
    MomentId,
    MomentId,
    String,
    #[serde(default, skip_serializing_if = "Not::not")] bool,
);

impl Passage {
    fn to_comment(&self) -> String {
        let stored = StoredPassage(self.from, self.first, self.last, self.text.clone(), self.is_pause);
        format!("{STORED_PASSAGE}{}\n", serde_json::json!(stored))
    }

    /// Reads a stored passage, if it lies within a run of this many steps.
    fn from_comment(comment: &str, steps: usize) -> Option<Passage> {
        let json = comment.strip_prefix(STORED_PASSAGE)?;
        let StoredPassage(from, first, last, text, is_pause) = serde_json::from_str(json).ok()?;
        let text = join(text.lines().map(escape_controls), "\n");
        (from <= last && last <= steps).then_some(Passage { text, from, first, last, is_pause })
    }

    /// The part that lies on a path, with the numbers that its steps have in a run without other branches.
    fn on_path(&self, path: &[MomentId]) -> Option<Passage> {
        let step_at = |moment: MomentId| path.partition_point(|id| *id <= moment);
        let anchor = if self.has_steps() { self.first } else { self.from };
        let is_on_path = anchor == 0 || path.binary_search(&anchor).is_ok();

        let from = step_at(self.from);
        is_on_path.then(|| Passage {
            text: self.text.clone(),
            from,
            first: from + 1,
            last: step_at(self.last),
            is_pause: self.is_pause,
        })
    }

    fn has_steps(&self) -> bool {
        self.first <= self.last
    }

    fn has(&self, moment: MomentId) -> bool {
        moment == self.last || (self.first..self.last).contains(&moment)
    }
}

/// The captions of a script's last run.
#[derive(Debug, Default)]
pub(crate) struct Captions {
    passages: Vec<Passage>,
    /// The comments since the last command.
    comments: Vec<String>,
    /// The caption that is in effect.
    text: String,
    /// How many runs the session had started after the last command, and how many steps the run had.
    runs: usize,
    steps: usize,
}

impl Captions {
    /// Runs a script as [`Session::from_script`] does, and collects its captions.
    pub fn of_script(script: &str) -> Result<(Session, Option<CommandError>, Captions), Diagnostic> {
        let mut captions = Captions::default();
        let (session, stop) =
            Session::from_script_with(script, |line, session| captions.record_line(line, session))?;

        let steps = session.history().len();
        let stored: Vec<Passage> =
            captions.comments.iter().filter_map(|comment| Passage::from_comment(comment, steps)).collect();
        if !stored.is_empty() {
            captions.passages = stored;
        }
        Ok((session, stop, captions))
    }

    /// The lines that restore these captions if they follow the saved run.
    pub fn to_comments(&self) -> String {
        self.passages.iter().map(Passage::to_comment).collect()
    }

    /// Likewise, for a script that has only this path.
    pub fn to_comments_on(&self, path: &[MomentId]) -> String {
        let passages = self.passages.iter().filter_map(|passage| passage.on_path(path));
        passages.map(|passage| passage.to_comment()).collect()
    }

    /// Takes note of a line that the session has just run.
    pub fn record_line(&mut self, line: &str, session: &Session) {
        if parse::is_blank(line) {
            return self.comments.push(line.into());
        }
        let history = session.history();
        if self.runs != session.run_generation() {
            self.runs = session.run_generation();
            self.steps = 0;
            // A title stays when `given` replaces the empty run.
            if self.passages.iter().any(Passage::has_steps) {
                self.passages.clear();
            }
        }

        let remarks = paragraphs(&std::mem::take(&mut self.comments));
        let has_new_caption = !remarks.is_empty();
        if has_new_caption {
            self.text = remarks.join("\n");
        }

        let first = self.steps + 1;
        self.steps = history.len();
        let text = self.text.clone();
        if let Some(step) = history.moment(first) {
            self.add(Passage { text, from: step.parent, first, last: history.len(), is_pause: false });
        } else if has_new_caption {
            let here = history.cursor();
            let is_pause = matches!(session.parse(line), Ok(Some(ScriptCommand::Show(_))));
            self.passages.push(Passage { text, from: here, first: here + 1, last: here, is_pause });
        }

        // The comment above `cluster` is about the whole run, and is shown only at its start.
        if matches!(parse::parse_cluster(line), Ok(Some(_))) {
            self.text.clear();
        }
    }

    /// Shows the comments after the last command at the end, unless the script has no captions.
    fn conclude(&mut self, end: MomentId) {
        if !self.text.is_empty() {
            let text = paragraphs(&self.comments).join("\n");
            self.passages.push(Passage { text, from: end, first: end + 1, last: end, is_pause: false });
        }
    }

    fn add(&mut self, passage: Passage) {
        // A caption that has waited for its first step would otherwise appear a step early.
        self.passages
            .pop_if(|last| !last.has_steps() && !last.is_pause && last.from > 0 && last.text == passage.text);
        match self.passages.last_mut() {
            Some(last) if last.has_steps() && last.text == passage.text && last.last == passage.from => {
                last.last = passage.last;
            }
            _ => self.passages.push(passage),
        }
    }

    fn with_steps(&self) -> impl DoubleEndedIterator<Item = &Passage> {
        self.passages.iter().filter(|passage| passage.has_steps())
    }

    /// The moments before and after the steps that the script takes after this one, up to its next jump.
    pub fn scripted_steps_after(&self, moment: MomentId) -> Option<(MomentId, MomentId)> {
        let mut passages = self.with_steps().skip_while(|passage| passage.first != moment + 1).peekable();
        let from = passages.peek()?.from;
        let mut last = from;
        while let Some(next) = passages.next_if(|next| next.from == last) {
            last = next.last;
        }
        Some((from, last))
    }
}

/// The paragraphs in some lines of comments. An empty line or comment ends a paragraph.
pub(crate) fn paragraphs(comments: &[String]) -> Vec<String> {
    // Translations and directives are meant for lessons that are made from the script.
    let comments = comments.iter().filter(|comment| !from_script::is_lesson_directive(comment));
    let texts: Vec<&str> = comments.map(|comment| comment.trim().trim_start_matches('#').trim()).collect();
    let paragraphs = texts.split(|text| text.is_empty()).filter(|paragraph| !paragraph.is_empty());
    paragraphs.map(|paragraph| escape_controls(&paragraph.join(" ")).into_owned()).collect()
}

impl LabRun {
    /// Notes that a script has made the run. Returns whether it has any captions.
    pub(crate) fn set_captions(&mut self, mut captions: Captions) -> bool {
        if captions.steps > 0 || self.session.setup().recording.is_some() {
            self.opened_run = Some(self.session.run_name());
        }

        captions.conclude(self.cache.moment);
        let has_text = captions.passages.iter().any(|passage| !passage.text.is_empty());
        if has_text {
            self.replace_captions(Some(Arc::new(captions)));
        }
        has_text
    }

    /// Shows these captions, with their pauses.
    pub(super) fn replace_captions(&mut self, captions: Option<Arc<Captions>>) {
        let passages = captions.iter().flat_map(|captions| &captions.passages);
        self.pause_at(passages.filter(|passage| passage.is_pause).map(|passage| passage.last));
        self.phases.captions = captions;
    }

    /// Hides the verdicts at these moments.
    pub(crate) fn pause_at(&mut self, moments: impl Iterator<Item = MomentId>) {
        self.phases.pauses.extend(moments);
        if self.hides_verdicts() {
            self.update_overview();
        }
    }

    /// Whether a script pauses here for a question.
    pub(crate) fn hides_verdicts(&self) -> bool {
        self.phases.pauses.contains(&self.cache.moment)
    }

    /// Whether the current run comes from a script or a trace.
    pub(crate) fn is_from_script_or_trace(&self) -> bool {
        self.phases.captions.is_some() || self.opened_run == Some(self.session.run_name())
    }

    /// The caption of the current step. Steps that the user has added have none.
    pub(crate) fn caption(&self) -> Option<String> {
        let moment = self.cache.transition_end.unwrap_or(self.cache.moment);
        let passages = self.phases.captions.as_ref()?.passages.iter();
        let captioned = passages.filter(|passage| passage.has(moment) && !passage.text.is_empty());
        let texts: Vec<&str> = captioned.map(|passage| passage.text.as_str()).collect();
        if texts.is_empty() { None } else { Some(texts.join("\n")) }
    }

    /// At the end of a script, the way to its start, or back to the fact-check.
    pub(crate) fn end_of_script_hint(&self) -> Option<UiText> {
        let last = self.phases.captions.as_ref()?.with_steps().next_back()?.last;
        let key = if self.mode.is_fact_check() { "hint.claim-end" } else { "hint.script-end" };
        (self.cache.moment == last).then(|| key.into())
    }

    /// The number of recorded steps that one phase may take, so that it passes over no caption.
    pub(crate) fn steps_until_next_caption(&self) -> u64 {
        let history = self.session.history();
        let passages = self.phases.captions.iter().flat_map(|captions| captions.with_steps());
        let ends = passages
            .map(|passage| passage.last)
            .filter(|last| history.is_ancestor(*last, history.branch().tip));
        let distances = ends.map(|last| history.depth(last).saturating_sub(self.facts.step));
        distances.filter(|steps| *steps > 0).min().unwrap_or_else(|| self.steps_to_replay())
    }
}
