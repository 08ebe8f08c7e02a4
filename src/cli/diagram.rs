//! `synod diagram`: runs a script and draws it as a sequence diagram, by events or by phases, and draws its logs.

use super::args::DiagramArguments;
use super::external_server::{self, HandledSignals};
use super::outputs::OutputKind;
use super::report::{self, CommandResult};
use super::script::{LineReader, open_output, protocol_and_script};
use crate::diagram::export::{Export, Format};
use crate::i18n::MessageCatalog;
use crate::model::{Diagnostic, UiText};
use crate::sim::script::ScriptCommand;
use crate::tui::lab::picture::figure;
use crate::util::text::parse_number;
use std::ops::RangeInclusive;

/// The default of Mermaid's `maxTextSize`, which GitHub uses.
const MAX_MERMAID_LENGTH: usize = 50_000;

/// Runs the script, and writes its diagram to the output file or to standard output.
pub fn diagram(arguments: &DiagramArguments, ascii: bool, catalog: &MessageCatalog) -> CommandResult {
    let (protocol, script) = protocol_and_script(&arguments.protocol_and_script)?;
    let steps = arguments.steps.as_deref().map(parse_steps).transpose()?;
    let format = choose_format(arguments);
    if arguments.phases && format == Format::Mermaid {
        return Err(Diagnostic::from_key("sequence.no-mermaid-phases").into());
    }
    if !arguments.cluster.servers.is_empty() {
        external_server::kill_on_signal(HandledSignals::None);
        external_server::enable_stderr_forwarding();
    }

    let mut lines = LineReader::open_reading_pipe_to_end(script.as_deref())?;
    let mut session = lines.start_session(protocol, &arguments.cluster)?;
    report::print_notices(&lines.old_format_notice, catalog);
    lines.run_to_end(&mut session)?;
    lines.warn_if_older_format_differs(catalog);

    let step_count = session.cluster().step_count();
    if steps.as_ref().is_some_and(|steps| *steps.start() > step_count) {
        let typed = arguments.steps.as_deref().unwrap_or_default();
        return Err(Diagnostic::about_word("sequence.no-such-steps", typed).with("count", step_count).into());
    }

    let text = if arguments.phases {
        let (first, last) = steps.map_or((0, step_count), RangeInclusive::into_inner);
        if last < step_count {
            session
                .run(ScriptCommand::Back(step_count - last), &mut |_| {})
                .map_err(|stop| lines.error_at_last_line(stop))?;
        }
        let mut figure =
            figure::phase_figure_since(first, &session, ascii && format == Format::Text, catalog);
        figure.logs = arguments.logs.then(|| figure::log_figure_since(first, &session, catalog));
        if format == Format::Svg { figure.svg(catalog) } else { figure.text(catalog) }
    } else {
        Export { format, draws_logs: arguments.logs, steps, ascii }.write(&session, catalog)
    };
    external_server::check_responds(session.setup().program.as_ref(), catalog)?;

    let content = match format {
        Format::Text => OutputKind::Text(&text),
        Format::Svg => OutputKind::Svg,
        Format::Mermaid => OutputKind::Mermaid,
    };
    let output = open_output(script.as_deref(), arguments.output.as_deref(), content)?;
    // Printed Mermaid is pasted into other files.
    let text =
        if output.is_some() || format == Format::Svg { content.with_checksum_comment(&text) } else { text };

    // JavaScript measures a string in UTF-16 units.
    let length = text.encode_utf16().count();
    if format == Format::Mermaid && length > MAX_MERMAID_LENGTH {
        let warning =
            UiText::plain("kept.long-mermaid").with("count", length).with("most", MAX_MERMAID_LENGTH);
        report::print_notice(&warning, catalog);
    }

    report::write_or_print(output, &text)
}

/// The format that `--format` names, or else the one that the extension of the output file implies.
fn choose_format(arguments: &DiagramArguments) -> Format {
    let named = arguments.format.as_deref().and_then(|name| name.parse().ok());
    named.unwrap_or_else(|| arguments.output.as_deref().map_or_default(Format::of_file))
}

/// Parses `10..19`, `10..`, `..19` or `19`. Both ends are included.
fn parse_steps(text: &str) -> Result<RangeInclusive<u64>, Diagnostic> {
    let steps = parse_range(text).filter(|steps| !steps.is_empty());
    steps.ok_or_else(|| Diagnostic::about_word("sequence.bad-steps", text))
}

fn parse_range(text: &str) -> Option<RangeInclusive<u64>> {
    // Dashes are accepted because a diagram itself writes a range with one.
    let separators = ["..=", "..", "–", "-"];
    let Some((first, last)) = separators.iter().find_map(|separator| text.split_once(separator)) else {
        return parse_number(text).map(|step| step..=step);
    };

    let first = if first.trim().is_empty() { 0 } else { parse_number(first.trim())? };
    let last = if last.trim().is_empty() { u64::MAX } else { parse_number(last.trim())? };
    Some(first..=last)
}
