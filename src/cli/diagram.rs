//! `synod diagram`: runs a script and draws it as a sequence diagram, or draws its logs.

use super::args::DiagramArguments;
use super::external_server;
use super::play::{LineReader, protocol_and_script, target};
use super::report::{self, CommandResult};
use crate::diagram::export::{Export, Format};
use crate::i18n::MessageCatalog;
use crate::model::text::number;
use crate::model::{Diagnostic, UiText};
use std::ops::RangeInclusive;
use std::process::ExitCode;

/// The default of Mermaid's `maxTextSize`, which GitHub uses.
const MAX_MERMAID_LENGTH: usize = 50_000;

pub fn diagram(arguments: &DiagramArguments, ascii: bool, catalog: &MessageCatalog) -> CommandResult {
    let (protocol, script) = protocol_and_script(&arguments.what)?;
    let steps = arguments.steps.as_deref().map(parse_steps).transpose()?;
    let output = target(script.as_deref(), arguments.output.as_deref())?;
    if !arguments.cluster.servers.is_empty() {
        external_server::kill_on_signal(|_| false);
        external_server::show_errors();
    }

    let mut lines = LineReader::open(script.as_deref())?;
    lines.notice.iter().for_each(|notice| report::notice(notice, catalog));
    let mut session = lines.start(protocol, &arguments.cluster)?;
    while let Some(line) = lines.next()? {
        session.read(&line, &mut |_| {}).map_err(|stop| lines.fail(stop))?;
    }

    let count = session.present().step();
    if steps.as_ref().is_some_and(|steps| *steps.start() > count) {
        let word = arguments.steps.as_deref().unwrap_or_default();
        return Err(Diagnostic::word("sequence.no-such-steps", word).with("count", count).into());
    }

    let named = Format::ALL.iter().find(|(name, _)| Some(*name) == arguments.format.as_deref());
    let format = named.map(|(_, format)| *format).or(arguments.output.as_deref().map(Format::of_file));
    let export = Export { format: format.unwrap_or_default(), logs: arguments.logs, steps, ascii };
    let text = export.write(&session, catalog);
    external_server::check(session.setup().program.as_ref(), catalog)?;

    // JavaScript measures a string in UTF-16 units.
    let length = text.encode_utf16().count();
    if export.format == Format::Mermaid && length > MAX_MERMAID_LENGTH {
        let warning =
            UiText::plain("kept.long-mermaid").with("count", length).with("most", MAX_MERMAID_LENGTH);
        report::notice(&warning, catalog);
    }

    match output {
        Some(file) => Ok(file.write(&text, true).map(|()| ExitCode::SUCCESS)?),
        None => report::print(text),
    }
}

/// Parses `10..19`, `10..`, `..19` or `19`. Both ends are included.
fn parse_steps(text: &str) -> Result<RangeInclusive<u64>, Diagnostic> {
    let end = |text: &str, open: u64| if text.is_empty() { Some(open) } else { number(text) };
    // A diagram itself writes a range with a dash.
    let ends = match ["..=", "..", "–", "-"].iter().find_map(|separator| text.split_once(separator)) {
        Some((first, last)) => end(first.trim(), 0).zip(end(last.trim(), u64::MAX)),
        None => number(text).map(|step| (step, step)),
    };
    let steps = ends.map(|(first, last)| first..=last).filter(|steps| !steps.is_empty());
    steps.ok_or_else(|| Diagnostic::word("sequence.bad-steps", text))
}
