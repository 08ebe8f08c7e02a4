//! Parses an `[[explore]]` table: a search that proves what always or never happens.

use super::LessonReader;
use super::fields::{SpannedText, TomlFields};
use crate::expr::CompiledExpr;
use crate::model::{Diagnostic, UiText};
use crate::search::{self, Bounds};
use crate::sim::parse::Grammar;
use crate::teaching::lesson::explore::{MAX_STATES, SEARCH_NUMBERS, search_number_names};
use crate::teaching::lesson::format::{ProofSearch, SearchProperty, SpannedExpr, StartPoint};
use crate::util::text::join;
use toml::{Spanned, Value};

/// The bounds that are not among the [`SEARCH_NUMBERS`], each with its name in the file and its command-line option.
const NON_NUMERIC_BOUNDS: [(&str, &str); 2] = [("grain", "grain"), ("ask", "ask")];

impl LessonReader {
    /// Parses a search. It may start after any of the tasks with these ids.
    pub(super) fn read_search(
        &mut self,
        fields: &mut TomlFields<'_>,
        task_ids: &[&str],
    ) -> Option<ProofSearch> {
        let id = self.read_id(fields);
        let from: Option<SpannedText> = fields.optional("from");
        let from = match from {
            Some(name) => self.look_up(&name, &starting_points(task_ids)),
            None => Some(StartPoint::BeforeFirstTask),
        };

        let is_dead_end = fields.optional("dead_end");
        let profile = self.grammar.profile;
        let defaults =
            if is_dead_end { search::dead_end_bounds(profile) } else { search::default_bounds(profile) };
        let defaults = search::move_requests_to_proposers(defaults, &self.setup.config);
        let bounds = self.read_bounds(fields, Bounds { states: Some(MAX_STATES), ..defaults });
        let number_names: Vec<&str> = search_number_names(profile).collect();
        let text = self.read_required_text(fields.optional("text"), &id, &number_names);

        // A search proves exactly one property.
        let property = match (fields.optional("never"), fields.optional("always"), is_dead_end) {
            (Some(never), None, false) => self.read_expression(never).map(SearchProperty::Never),
            (None, Some(always), false) => self.read_always(always).map(SearchProperty::Always),
            (None, None, true) => Some(SearchProperty::DeadEnd),
            _ => {
                self.report(&id, UiText::plain("lesson.explore-one"));
                None
            }
        };
        Some(ProofSearch { id, start_point: from?, property: property?, bounds, text })
    }

    /// Parses an `always` expression, and checks that its longer negation, which the search uses, also compiles.
    fn read_always(&mut self, spanned: SpannedText) -> Option<SpannedExpr> {
        let negation = format!("not ({})", spanned.get_ref());
        let expr = self.read_expression(spanned)?;
        if let Err(error) = CompiledExpr::new(&negation, self.grammar.profile, self.grammar.nodes) {
            // The column refers to the negation, which is not in the file.
            let error = Diagnostic { column: None, ..error };
            self.report_fatal(|file| file.problem_in_string(&expr.source, 0, error));
        }
        Some(expr)
    }

    /// Parses the bounds, which are named as in texts or on the command line. The others keep their defaults.
    fn read_bounds(&mut self, fields: &mut TomlFields<'_>, mut bounds: Bounds) -> Bounds {
        let Grammar { profile, nodes, .. } = self.grammar;
        for (name, option) in SEARCH_NUMBERS.into_iter().chain(NON_NUMERIC_BOUNDS) {
            let by_name: Option<Spanned<Value>> = fields.optional(name);
            let by_option: Option<Spanned<Value>> = fields.optional(option);
            let Some(value) = by_name.or(by_option) else { continue };

            let argument = as_argument(value.get_ref());
            let mut result =
                search::set_option(&mut bounds, option, &argument, profile, nodes, &self.grammar.names);
            // A lesson may lower the limit on states, but not raise or remove it.
            if bounds.states.is_none_or(|states| states > MAX_STATES) {
                result = Err(Diagnostic::from_key("lesson.bound-states").with("most", MAX_STATES));
            }
            self.ok_or_report(value.span().start, result);
        }
        bounds
    }
}

/// The valid values of `from`, each with its meaning.
fn starting_points<'a>(task_ids: &[&'a str]) -> Vec<(&'a str, StartPoint)> {
    let mut points = StartPoint::FIXED.to_vec();
    for (index, id) in task_ids.iter().enumerate() {
        points.push((id, StartPoint::AfterTask { index }));
    }
    points
}

/// A TOML value as it would be typed on the command line, where commas separate the items of a list.
fn as_argument(value: &Value) -> String {
    match value {
        Value::Array(items) => join(items.iter().map(unquoted), ","),
        single => unquoted(single),
    }
}

fn unquoted(value: &Value) -> String {
    value.as_str().map_or_else(|| value.to_string(), String::from)
}
