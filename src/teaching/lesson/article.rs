//! Excerpts of the published tutorial that some lessons execute, and its statements with a verdict on each.
//!
//! An excerpt (`assets/article`) restates some steps or code of the tutorial, and its first line says so. For each
//! injected bug, it maps the reasons that a node gives for a step to lines of the excerpt, so the highlighted lines are
//! derived from the run.
//!
//! The [statements](statements()) are in the tutorial's order, each with its verdict, the correct fact, and the lesson
//! that demonstrates it.
//!
//! The tutorial has no license, so all of this is in our own words. It must not be quoted or translated.

use crate::i18n::Language;
use crate::model::{Event, InjectedBug, Reason};
use crate::session::Session;
use crate::util::source_files::is_source;
use crate::util::text_layout::wrap;
use include_dir::{Dir, include_dir};
use serde::Deserialize;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::OnceLock;
use strum::{IntoStaticStr, VariantArray};

static FILES: Dir<'static> = include_dir!("$CARGO_MANIFEST_DIR/assets/article");

/// The width of the gutter that marks executed lines, in columns.
pub const GUTTER_WIDTH: u16 = 3;
/// The columns that stay empty besides the gutter.
const MARGIN: u16 = 2;
/// The extra indentation of the rows that continue a wrapped line.
const CONTINUATION_INDENT: usize = 2;

/// Whether an excerpt is code or prose.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum ExcerptKind {
    /// Pseudocode.
    Code,
    /// Prose, with one step of the algorithm on each line.
    #[serde(rename = "words")]
    Prose,
}

/// A paraphrase of a part of the tutorial.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Excerpt {
    /// The name of its file, without the extension.
    #[serde(skip)]
    pub name: &'static str,
    /// Whether it is code or prose.
    pub kind: ExcerptKind,
    /// The section of the tutorial that it comes from.
    pub section: String,
    /// The name of the protocol that it describes.
    pub protocol: String,
    /// The text by language code.
    text: BTreeMap<String, String>,
    /// For each injected bug, the 1-based line numbers that belong to each reason a node can give.
    #[serde(rename = "runs")]
    lines_by_bug: BTreeMap<String, BTreeMap<String, Vec<usize>>>,
}

/// All excerpts, sorted by name.
pub fn excerpts() -> &'static [Excerpt] {
    static EXCERPTS: OnceLock<Vec<Excerpt>> = OnceLock::new();
    EXCERPTS.get_or_init(|| {
        let mut excerpts: Vec<Excerpt> = FILES
            .files()
            .filter(|file| is_source(file.path(), "toml"))
            .filter(|file| !file.path().ends_with("statements.toml"))
            .filter_map(Excerpt::read)
            .collect();
        excerpts.sort_by_key(|excerpt| excerpt.name);
        excerpts
    })
}

/// The excerpts about a protocol, each with its name.
pub fn excerpts_about(protocol: &str) -> impl Iterator<Item = (&'static str, &'static Excerpt)> {
    let matching = excerpts().iter().filter(move |excerpt| excerpt.protocol == protocol);
    matching.map(|excerpt| (excerpt.name, excerpt))
}

impl Excerpt {
    fn read(file: &'static include_dir::File<'static>) -> Option<Excerpt> {
        let name = file.path().file_stem()?.to_str()?;
        match toml::from_str::<Excerpt>(file.contents_utf8()?) {
            Ok(excerpt) => Some(Excerpt { name, ..excerpt }),
            Err(error) => unreachable!("a test reads every excerpt; {name}: {error}"),
        }
    }

    /// The lines of the excerpt, including empty ones. Falls back to English.
    pub fn lines(&self, language: Language) -> impl Iterator<Item = &str> {
        let text = self.text.get(language.code()).or_else(|| self.text.get(Language::En.code()));
        text.map_or("", |text| text.trim_matches('\n')).lines()
    }

    /// The excerpt wrapped to this width, which includes the [`GUTTER_WIDTH`] gutter. Each row comes with its line
    /// number.
    pub fn rows(&self, language: Language, columns: u16) -> Vec<(usize, String)> {
        let width = usize::from(columns.saturating_sub(GUTTER_WIDTH + MARGIN));

        let mut rows = Vec::new();
        for (line, line_number) in self.lines(language).zip(1..) {
            let text = line.trim_start();
            if text.is_empty() {
                continue;
            }

            // Halve the indentation to save space, and indent continuation rows a little more.
            let mut indent = (line.len() - text.len()) / 2;
            let continuation_indent = indent + CONTINUATION_INDENT;
            for row in wrap(text, width.saturating_sub(continuation_indent).max(1)) {
                rows.push((line_number, " ".repeat(indent) + &row));
                indent = continuation_indent;
            }
        }
        rows
    }

    /// The [rows](Excerpt::rows) that a question may depend on: all but the comments of code.
    pub(crate) fn rows_without_comments(&self, language: Language, columns: u16) -> Vec<(usize, String)> {
        let lines: Vec<&str> = self.lines(language).collect();
        let is_comment = |line: &str| self.kind == ExcerptKind::Code && line.trim_start().starts_with('#');

        let mut rows = self.rows(language, columns);
        rows.retain(|(number, _)| !is_comment(lines[number - 1]));
        rows
    }

    /// Whether an injected bug makes nodes execute this excerpt. Otherwise it is only displayed.
    pub fn is_executed_by_bug(&self) -> bool {
        !self.lines_by_bug.is_empty()
    }

    /// The sorted, 1-based numbers of the lines that these reasons execute while these bugs are enabled.
    pub fn executed_lines(&self, reasons: &[Reason], enabled_bugs: &[&'static InjectedBug]) -> Vec<usize> {
        let mut executed = BTreeSet::new();
        for lines_by_reason in enabled_bugs.iter().filter_map(|bug| self.lines_by_bug.get(bug.name)) {
            for reason in reasons {
                if let Some(lines) = lines_by_reason.get(&reason_key(reason)) {
                    executed.extend(lines.iter().copied());
                }
            }
        }
        executed.into_iter().collect()
    }
}

/// The key of a reason in an excerpt: the name of the rule, of the injected bug, or of one of the bug's messages.
fn reason_key(reason: &Reason) -> String {
    let Some(bug) = reason.bug else { return reason.rule.name.into() };
    let message_name = reason.text_name;
    let is_default_message = message_name == "explanation";
    if is_default_message { bug.name.into() } else { format!("{}.{message_name}", bug.name) }
}

/// The 1-based numbers of the lines executed most recently on the path to the current state. Empty if no enabled bug
/// makes nodes execute the excerpt.
pub fn executed_lines(excerpt: &Excerpt, session: &Session) -> Vec<usize> {
    let history = session.history();
    let mut moment = history.cursor();
    let mut enabled_bugs = session.cluster().facts().injected_bugs.to_vec();

    // Walk backward. A replay returns only the last stretch of steps, so it may take several.
    while moment > 0 && enabled_bugs.iter().any(|bug| excerpt.lines_by_bug.contains_key(bug.name)) {
        let (_, steps) = history.replay(moment);
        for (id, step) in steps.into_iter().rev() {
            let lines = excerpt.executed_lines(&step.reasons, &enabled_bugs);
            if !lines.is_empty() {
                return lines;
            }

            // Undo the step's effect on the enabled bugs.
            match step.event {
                Event::InjectBug(bug) => enabled_bugs.retain(|enabled| *enabled != bug),
                Event::FixBug(bug) => enabled_bugs.push(bug),
                _ => {}
            }
            moment = history.moment(id).map_or(0, |moment| moment.parent);
        }
    }
    Vec::new()
}

/// The verdict on a statement. Its catalog key is `article.<name>`. A vague statement never counts as wrong.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, IntoStaticStr, VariantArray)]
#[serde(rename_all = "lowercase")]
#[strum(serialize_all = "lowercase")]
pub enum StatementVerdict {
    /// Incorrect.
    Wrong,
    /// Partly right, or misleading.
    Half,
    /// Correct.
    Right,
    /// Too imprecise to judge.
    Vague,
}

impl StatementVerdict {
    /// The name used in files and catalog keys.
    pub fn name(self) -> &'static str {
        self.into()
    }
}

/// A statement made by the tutorial, with a verdict.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Statement {
    /// The section of the tutorial that makes it.
    pub section: String,
    /// Whether it is correct.
    pub verdict: StatementVerdict,
    summary: BTreeMap<String, String>,
    fact: BTreeMap<String, String>,
    /// The source for the fact; empty if nothing is claimed.
    pub source: String,
    /// The id of the lesson that demonstrates the fact, if any.
    pub lesson: Option<String>,
    /// The name of the script that settles it, if any.
    run: Option<String>,
}

impl Statement {
    /// The text of the statement. Empty if it has no translation into this language.
    pub fn text(&self, language: Language) -> &str {
        self.summary.get(language.code()).map_or("", String::as_str)
    }

    /// The correct fact. Empty if it has no translation into this language.
    pub fn correct_fact(&self, language: Language) -> &str {
        self.fact.get(language.code()).map_or("", String::as_str)
    }

    /// The script that settles the statement, with its comments in this language if it has them.
    pub(crate) fn demonstration_script(&self, language: Language) -> Option<String> {
        let script = FILES.get_file(format!("runs/{}.synod", self.run.as_ref()?))?.contents_utf8()?;
        let tag = format!("#{} ", language.code());
        if !script.contains(&tag) {
            return Some(script.into());
        }

        let without_english: Vec<&str> = script.lines().filter(|line| !line.starts_with("# ")).collect();
        Some(without_english.join("\n").replace(&tag, "# "))
    }

    /// Its index among the [`statements_with_runs`], if it is one.
    pub(crate) fn claim_index(&self) -> Option<usize> {
        statements_with_runs().iter().position(|claim| claim.run == self.run)
    }
}

/// The statements that a run settles, in the order in which the learner judges them.
pub(crate) fn statements_with_runs() -> Vec<&'static Statement> {
    let mut claims: Vec<_> = statements().iter().filter(|statement| statement.run.is_some()).collect();
    claims.sort_by_key(|claim| &claim.run);
    claims
}

/// All statements, in the tutorial's order.
pub fn statements() -> &'static [Statement] {
    static ALL: OnceLock<Vec<Statement>> = OnceLock::new();
    ALL.get_or_init(|| {
        let file: BTreeMap<String, Vec<Statement>> =
            toml::from_str(include_str!("../../../assets/article/statements.toml")).expect("a test reads it");
        file.into_values().flatten().collect()
    })
}
