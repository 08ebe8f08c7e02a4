//! Parses the strings of a lesson that are not texts for the learner: ids, keywords, commands and expressions.

use super::fields::{SpannedText, TomlFields};
use super::{LessonReader, Limit, is_id, named_nodes};
use crate::diagram::Visibility;
use crate::expr::CompiledExpr;
use crate::model::{Diagnostic, Profile, TimeRange, UiText};
use crate::sim::parse::{self, Grammar};
use crate::sim::script::{MAX_EVENTS, RunLimit, ScriptCommand};
use crate::teaching::lesson::format::{Claims, SpannedCommand, SpannedExpr};
use std::collections::{BTreeMap, BTreeSet};

/// The longest wait of one command, in virtual milliseconds.
const MAX_WAIT_MS: u64 = 60_000;
/// Verbs that a lesson cannot use.
const FORBIDDEN_VERBS: [&str; 11] =
    ["forward", "branch", "switch", "show", "save", "save!", "cluster", "reset", "given", "add", "help"];

/// The commands in all tasks and solutions together.
const COMMANDS: Limit = Limit { error_key: "lesson.lines", max: 10_000 };
/// The expressions, including those in texts.
pub(super) const EXPRESSIONS: Limit = Limit { error_key: "lesson.asked", max: 2_000 };

impl LessonReader {
    pub(super) fn read_id(&mut self, fields: &mut TomlFields<'_>) -> SpannedText {
        let id = fields.required_string("id");
        if !is_id(id.get_ref()) {
            self.report(&id, UiText::plain("lesson.id").with("word", id.get_ref().clone()));
        }
        id
    }

    /// Reports each id that repeats an earlier one.
    pub(super) fn check_unique<'a>(&mut self, ids: impl Iterator<Item = &'a SpannedText>) {
        let mut seen = BTreeSet::new();
        for id in ids {
            let is_new = seen.insert(id.get_ref().as_str());
            if !is_new {
                self.report(id, UiText::plain("lesson.twice").with("word", id.get_ref().clone()));
            }
        }
    }

    /// Looks a word up among the valid ones, and reports it if it is not there.
    pub(super) fn look_up<T: Copy>(&mut self, word: &SpannedText, known: &[(&str, T)]) -> Option<T> {
        if let Some((_, value)) = known.iter().find(|(name, _)| name == word.get_ref()) {
            return Some(*value);
        }
        let unknown =
            Diagnostic::unknown_word("lesson.word", word.get_ref(), known.iter().map(|(name, _)| *name));
        self.report_fatal(|file| file.problem_in_string(word, 0, unknown));
        None
    }

    /// Parses the names of what a diagram shows. Without a valid name, it shows the defaults.
    pub(super) fn read_show(&mut self, names: Vec<SpannedText>) -> Visibility {
        let Grammar { profile, nodes, .. } = self.grammar;

        // Each name is read alone first, so that an error points at it.
        let mut valid_names = Vec::new();
        for name in &names {
            let result = Visibility::parse([name.get_ref().as_str()], profile, nodes);
            if self.ok_or_recover(name, result).is_some() {
                valid_names.push(name.get_ref().as_str());
            }
        }

        match Visibility::parse(valid_names.iter().copied(), profile, nodes) {
            Ok(show) if !valid_names.is_empty() => show,
            _ => Visibility::default_for(profile, nodes),
        }
    }

    pub(super) fn read_commands(&mut self, lines: Vec<SpannedText>) -> Vec<SpannedCommand> {
        lines.into_iter().filter_map(|line| self.read_command(line)).collect()
    }

    /// Parses a script command. `None` for an invalid line, and also for a blank line or a comment.
    fn read_command(&mut self, line: SpannedText) -> Option<SpannedCommand> {
        let verb = line.get_ref().split_whitespace().next().unwrap_or_default();
        if FORBIDDEN_VERBS.contains(&verb) {
            self.report_fatal(|file| {
                file.problem_in_string(&line, 0, Diagnostic::about_word("lesson.verb", verb))
            });
            return None;
        }
        self.count_toward(COMMANDS, 1, line.span().start);

        let error = match parse::parse(line.get_ref(), &self.grammar) {
            Ok(None) => return None,
            Ok(Some(command)) if runs_too_long(&command) => Diagnostic::from_key("lesson.line-long")
                .with("most", MAX_EVENTS)
                .with("longest", MAX_WAIT_MS)
                .at_column(1),
            Ok(Some(command)) => return Some(SpannedCommand { command, source: line }),
            Err(error) => named_nodes::adapt_error(error, line.get_ref(), &self.grammar),
        };
        self.report_fatal(|file| file.problem_in_string(&line, 0, error));
        None
    }

    /// Parses the `claims` of a table, and leaves out the invalid ones.
    pub(super) fn read_claims(&mut self, fields: &mut TomlFields<'_>) -> Claims {
        let sources_by_id: BTreeMap<SpannedText, SpannedText> = fields.optional("claims");
        let mut claims = Claims::new();
        for (id, source) in sources_by_id {
            if let Some(expr) = self.read_expression(source) {
                claims.push((id, expr));
            }
        }
        claims
    }

    pub(super) fn read_expression(&mut self, source: SpannedText) -> Option<SpannedExpr> {
        self.read_expression_with(source, CompiledExpr::new)
    }

    pub(super) fn read_expression_with(
        &mut self,
        source: SpannedText,
        compile: fn(&str, &'static Profile, u8) -> Result<CompiledExpr, Diagnostic>,
    ) -> Option<SpannedExpr> {
        let is_within_limit = self.count_toward(EXPRESSIONS, 1, source.span().start);
        if !is_within_limit {
            return None;
        }

        let result = compile(source.get_ref(), self.grammar.profile, self.grammar.nodes);
        if result.is_err() {
            let (line, _) = self.file.position(source.span().start);
            self.invalid_expressions.push(line);
        }
        let compiled = self.ok_or_recover(&source, result)?;
        Some(SpannedExpr { compiled, source })
    }
}

/// Whether a command asks for more events or more time than a lesson may.
fn runs_too_long(command: &ScriptCommand) -> bool {
    match command {
        ScriptCommand::Step(events) | ScriptCommand::RunUntil(_, RunLimit::Events(events)) => {
            *events > MAX_EVENTS
        }
        ScriptCommand::RunFor(TimeRange(_, time))
        | ScriptCommand::RunUntil(_, RunLimit::Milliseconds(time)) => *time > MAX_WAIT_MS,
        _ => false,
    }
}
