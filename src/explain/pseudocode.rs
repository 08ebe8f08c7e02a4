//! Each protocol as pseudocode: one handler for each event, in the words and the order of its paper.
//!
//! The pseudocode is data in `assets/pseudocode`, and is never executed. A [`Line`] names the rules that it stands for,
//! so the reasons of a step tell [which lines ran](Pseudocode::trace), and it lists the injected bugs that
//! [change](BugChange) it. The texts are in the message catalog under `pseudocode.<protocol>`.

use crate::model::{Config, Profile};
use crate::util::source_files::is_source;
use include_dir::{Dir, File, include_dir};
use serde::Deserialize;
use std::sync::LazyLock;

mod changed_checks;
mod trace;

pub(crate) use changed_checks::CheckChangedByBug;
pub use trace::{ExecutedLine, StepTrace};

static FILES: Dir<'static> = include_dir!("$CARGO_MANIFEST_DIR/assets/pseudocode");

/// The pseudocode of one protocol.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Pseudocode {
    #[serde(skip)]
    protocol: &'static str,
    /// The handlers, with those of the basic algorithm first.
    pub handlers: Vec<Handler>,
}

/// What a node does on one kind of event, or a procedure that several handlers use.
#[derive(Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Handler {
    /// The name in its catalog key.
    pub id: String,
    /// The sections of the paper.
    pub cite: String,
    /// Its events, in the words of scripts: `receive KIND`, `fire TIMER`, `request`, `read`, `restart` and so on.
    #[serde(rename = "on")]
    pub events: Vec<String>,
    /// Whether its lines also run during other events.
    #[serde(rename = "shared")]
    pub runs_in_other_events: bool,
    /// Rules that its events record without doing anything that a line describes.
    #[serde(rename = "ignores")]
    pub rules_without_line: Vec<String>,
    /// As [`Line::option`], for the whole handler.
    pub option: String,
    /// Whether the whole handler belongs to an extension without an option, or to a case that the paper's summary
    /// omits.
    rare: bool,
    /// Its lines, without the first one, which names the event.
    pub lines: Vec<Line>,
}

/// One line of a handler. The same line may be in several handlers.
#[derive(Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Line {
    /// The name in its catalog key.
    pub id: String,
    /// The rules that it stands for. It ran if a step recorded one of them, unless it names a message.
    pub rules: Vec<String>,
    /// If not empty, it ran when its handler sent this type of message. `KIND yes` needs a positive answer.
    #[serde(rename = "sends")]
    pub sent_message: String,
    /// If set, it ran when its handler answered a client.
    #[serde(rename = "answers")]
    pub answers_client: bool,
    /// If set, it ran only if its handler's reply was granted (`true`) or refused (`false`).
    granted: Option<bool>,
    /// Whether it ends its handler. That matters for a procedure that one step may run twice.
    stops: bool,
    /// Whether it depends on the condition above it.
    pub indented: bool,
    /// `NAME` if it applies only when this option is set, or `NAME=VALUE`.
    pub option: String,
    /// Whether it belongs to an extension without an option, or to a case that Figure 2 and its like leave out.
    rare: bool,
    /// How injected bugs change it.
    #[serde(rename = "changes")]
    pub bug_changes: Vec<BugChange>,
}

/// What an injected bug does to a line. It is written `-BUG`, `~BUG` or `+BUG`.
#[derive(Debug, Deserialize)]
#[serde(try_from = "String")]
pub struct BugChange {
    /// The name of the bug.
    pub bug: String,
    /// Whether the line no longer runs: `-` and `~`.
    pub removes_line: bool,
    /// Whether a new line follows it: `~` and `+`.
    pub adds_line: bool,
}

impl TryFrom<String> for BugChange {
    type Error = String;

    fn try_from(text: String) -> Result<BugChange, String> {
        match text.split_at_checked(1) {
            Some(("-", bug)) => Ok(BugChange { bug: bug.into(), removes_line: true, adds_line: false }),
            Some(("~", bug)) => Ok(BugChange { bug: bug.into(), removes_line: true, adds_line: true }),
            Some(("+", bug)) => Ok(BugChange { bug: bug.into(), removes_line: false, adds_line: true }),
            _ => Err(format!("`{text}` does not begin with -, ~ or +")),
        }
    }
}

/// The position of a line: the index of its handler, and its index there.
pub type LineId = (usize, usize);

impl Pseudocode {
    /// The pseudocode of a protocol. That of a protocol from outside synod has no handlers.
    pub fn of(profile: &Profile) -> &'static Pseudocode {
        static NONE: Pseudocode = Pseudocode { protocol: "", handlers: Vec::new() };
        static ALL: LazyLock<Vec<Pseudocode>> = LazyLock::new(|| {
            FILES
                .files()
                .filter(|file| is_source(file.path(), "toml"))
                .filter_map(Pseudocode::parse)
                .collect()
        });
        ALL.iter().find(|code| code.protocol == profile.name).unwrap_or(&NONE)
    }

    /// Parses a file of `assets/pseudocode`, which is named after its protocol.
    fn parse(file: &'static File<'static>) -> Option<Pseudocode> {
        let mut code: Pseudocode = match toml::from_str(file.contents_utf8()?) {
            Ok(code) => code,
            Err(error) => panic!("a test parses all pseudocode: {error}"),
        };
        code.protocol = file.path().file_stem()?.to_str()?;
        Some(code)
    }

    /// All lines in order, with their positions.
    pub fn lines(&self) -> impl Iterator<Item = (LineId, &Line)> {
        self.handlers.iter().enumerate().flat_map(|(index, handler)| {
            handler.lines.iter().enumerate().map(move |(number, line)| ((index, number), line))
        })
    }

    /// The catalog key of the title.
    pub fn title_key(&self) -> String {
        format!("pseudocode.{}.title", self.protocol)
    }

    /// The catalog key of a handler's first line.
    pub fn handler_key(&self, handler: &Handler) -> String {
        format!("pseudocode.{}.on-{}", self.protocol, handler.id)
    }

    /// The catalog key of a line.
    pub fn line_key(&self, line: &Line) -> String {
        format!("pseudocode.{}.{}", self.protocol, line.id)
    }

    /// The catalog key of the few words that say what a line did. Not every line has them.
    pub fn note_key(&self, line: &Line) -> String {
        format!("{}-note", self.line_key(line))
    }

    /// The catalog key of the line that a change [adds](BugChange::adds_line).
    pub fn change_key(&self, line: &Line, change: &BugChange) -> String {
        format!("{}-{}", self.line_key(line), change.bug)
    }
}

impl Handler {
    /// Whether it is part of the algorithm that a cluster with this configuration usually runs.
    pub fn applies_to_config(&self, profile: &Profile, config: &Config) -> bool {
        !self.rare && is_option_set(&self.option, profile, config)
    }
}

impl Line {
    /// Like [`Handler::applies_to_config`].
    pub fn applies_to_config(&self, profile: &Profile, config: &Config) -> bool {
        !self.rare && is_option_set(&self.option, profile, config)
    }

    /// Whether it stands for the rule with this name.
    pub fn has_rule(&self, name: &str) -> bool {
        self.rules.iter().any(|rule| rule == name)
    }

    /// The change that the bug with this name makes to it, if any.
    pub fn change_by_bug(&self, bug: &str) -> Option<&BugChange> {
        self.bug_changes.iter().find(|change| change.bug == bug)
    }
}

/// Whether `NAME=VALUE` holds, or the option `NAME` differs from its default. An empty condition always holds.
pub(crate) fn is_option_set(condition: &str, profile: &Profile, config: &Config) -> bool {
    let (name, value) = condition.split_once('=').unwrap_or((condition, ""));
    let Some(option) = profile.options.iter().find(|option| option.name == name) else { return true };

    let default = option.default_value;
    if value.is_empty() { !config.option_is(option, default) } else { config.option_is(option, value) }
}
