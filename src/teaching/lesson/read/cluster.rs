//! Parses the settings of a lesson's cluster, and what a task may show beside it: a twin run or a tutorial excerpt.

use super::fields::{ListByLanguage, SpannedText, TomlFields};
use super::{LessonReader, Limit};
use crate::catalog::{self, Setup};
use crate::model::{Diagnostic, UiText};
use crate::sim::parse;
use crate::teaching::lesson::article;
use crate::teaching::lesson::format::{ExcerptReference, TwinSpec};
use std::collections::BTreeMap;
use std::sync::Arc;
use toml::{Spanned, Value};

/// Twins are limited because each replays all commands.
const TWINS: Limit = Limit { error_key: "lesson.twins", max: 16 };

impl LessonReader {
    /// Applies the settings in `[cluster]` other than the protocol, the size and the seed.
    pub(super) fn read_cluster_settings(&mut self, cluster: &mut TomlFields<'_>) {
        if let Some(trace) = cluster.optional::<Option<SpannedText>>("trace") {
            let recording = catalog::TraceReader::parse("trace", trace.get_ref()).map_err(|(_, error)| error);
            let setup = recording.and_then(|recording| Setup::of_recording(Arc::new(recording)));
            if let Some(setup) = self.ok_or_report(trace.span().start, setup) {
                self.setup = setup;
            }
        }
        if let Some(format) = cluster.optional::<Option<Spanned<u64>>>("format") {
            let result = self.setup.set("format", &format.get_ref().to_string());
            self.ok_or_report(format.span().start, result);
        }

        for name in cluster.optional::<Vec<SpannedText>>("broken") {
            if let Err(error) = self.setup.set("break", name.get_ref()) {
                self.report_fatal(|file| file.problem_in_string(&name, 0, error));
            }
        }
        for (name, value) in cluster.optional::<BTreeMap<SpannedText, SpannedText>>("options") {
            let result = self.setup.set("option", &format!("{}={}", name.get_ref(), value.get_ref()));
            self.ok_or_report(name.span().start, result);
        }

        // In a secret lesson, the learner has to find out which bug the cluster has.
        if let Some(secret) = cluster.optional::<Option<Spanned<bool>>>("secret")
            && *secret.get_ref()
        {
            self.setup.config.hides_bugs = true;
            if self.setup.injected_bugs.len() != 1 {
                self.report(&secret, UiText::plain("lesson.secret-one"));
            }
        }
    }

    /// Parses the twin, if the table has one: either a `cluster` command or a list of bugs.
    pub(super) fn read_twin(&mut self, fields: &mut TomlFields<'_>) -> Option<TwinSpec> {
        // Both fields are taken first, so that `sides` never counts as unknown.
        let twin: Option<Spanned<Value>> = fields.optional("twin");
        let sides: ListByLanguage = fields.optional("sides");
        let twin = twin?;

        let sides = self.read_text_list(sides);
        if let Some((language, _)) = sides.all().find(|(_, names)| names.len() != 2) {
            let message = UiText::plain("lesson.sides").with("language", language.code().to_string());
            self.report_recoverable(|file| file.error_at(&twin.span(), message));
        }

        let is_within_limit = self.count_toward(TWINS, 1, twin.span().start);
        if !is_within_limit {
            return None;
        }

        let result = match twin.get_ref() {
            Value::String(command) => self.setup_from_command(command),
            Value::Array(bug_names) => self.setup_with_bugs(bug_names),
            _ => Err(invalid_twin()),
        };
        let setup = self.ok_or_report(twin.span().start, result)?;
        Some(TwinSpec { setup, run_names: sides })
    }

    /// The cluster that a `cluster` command describes. Unless it names a protocol, it has that of the lesson.
    fn setup_from_command(&self, line: &str) -> Result<Setup, Diagnostic> {
        let command = parse::parse_cluster(line)?.ok_or_else(invalid_twin)?;
        let protocol = command.protocol.as_ref().map_or(self.grammar.profile.name, |(name, _)| name);

        let mut setup = Setup::new(catalog::protocol(protocol)?);
        setup.config.format = self.setup.config.format;
        setup.apply_command(&command)?;
        Ok(setup)
    }

    /// The lesson's cluster with exactly these bugs.
    fn setup_with_bugs(&self, bug_names: &[Value]) -> Result<Setup, Diagnostic> {
        let mut setup = self.setup.clone();
        setup.injected_bugs.clear();
        setup.config.hides_bugs = false;
        for name in bug_names {
            setup.set("break", name.as_str().ok_or_else(invalid_twin)?)?;
        }
        Ok(setup)
    }

    /// Parses the name of a tutorial excerpt.
    pub(super) fn read_quote(&mut self, fields: &mut TomlFields<'_>) -> Option<ExcerptReference> {
        let spanned_name = fields.optional::<Option<SpannedText>>("article")?;
        let excerpts: Vec<_> = article::excerpts_about(self.grammar.profile.name).collect();
        let excerpt = self.look_up(&spanned_name, &excerpts)?;
        Some(ExcerptReference { excerpt, spanned_name })
    }
}

fn invalid_twin() -> Diagnostic {
    Diagnostic::from_key("lesson.twin")
}
