//! Writes the sequence diagram or the logs of a run as text, SVG or Mermaid, for `synod diagram` and `save FILE.svg`.

use super::logs::LogFigure;
use super::sequence::Sequence;
use crate::i18n::MessageCatalog;
use crate::session::Session;
use crate::sim::history::History;
use std::ops::RangeInclusive;
use std::path::Path;
use strum::{EnumString, VariantNames};

pub(crate) mod canvas;
#[cfg(feature = "screen")]
#[cfg_attr(not(feature = "terminal"), allow(dead_code, reason = "only the command line prints text"))]
pub(crate) mod phases;
pub(crate) mod spelling;

/// The file format of an exported diagram.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, EnumString, VariantNames)]
#[strum(serialize_all = "lowercase")]
pub(crate) enum Format {
    #[default]
    Text,
    Svg,
    Mermaid,
}

impl Format {
    /// The format that a file's extension stands for.
    pub fn of_file(path: &Path) -> Format {
        match path.extension().unwrap_or_default().to_string_lossy().to_lowercase().as_str() {
            "svg" => Format::Svg,
            "mmd" | "mermaid" => Format::Mermaid,
            _ => Format::Text,
        }
    }
}

/// What to draw, and how.
#[derive(Clone, Debug, Default)]
pub(crate) struct Export {
    pub format: Format,
    /// Whether to draw the logs after the last step instead of the sequence.
    pub draws_logs: bool,
    /// `None` for the whole path to the current step.
    pub steps: Option<RangeInclusive<u64>>,
    /// Whether text uses ASCII in place of line characters.
    pub ascii: bool,
}

impl Export {
    /// The diagram of a session's run, as the contents of a file.
    pub fn write(&self, session: &Session, catalog: &MessageCatalog) -> String {
        let catalog = &catalog.with_names(session.names());
        if self.draws_logs {
            self.write_logs(session.history(), catalog)
        } else {
            self.write_sequence(session.history(), catalog)
        }
    }

    fn write_logs(&self, history: &History, catalog: &MessageCatalog) -> String {
        let last_step = self.steps.as_ref().map_or(u64::MAX, |steps| *steps.end());
        let figure = LogFigure::of(history, last_step, catalog);
        match self.format {
            Format::Text => figure.text(self.ascii),
            Format::Svg => figure.svg(catalog),
            Format::Mermaid => figure.mermaid(),
        }
    }

    fn write_sequence(&self, history: &History, catalog: &MessageCatalog) -> String {
        let steps = self.steps.clone().unwrap_or(1..=u64::MAX);
        let sequence = Sequence::of_steps(history, steps, catalog);
        match self.format {
            Format::Text => sequence.wrapped_text(None, self.ascii, catalog),
            Format::Svg => sequence.svg(catalog),
            Format::Mermaid => sequence.mermaid(),
        }
    }
}
