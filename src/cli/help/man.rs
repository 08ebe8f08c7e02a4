//! `synod man`: one manual page with all commands and help topics.

use super::layout::HelpItem;
use super::pages::Page;
use super::topics;
use crate::cli::usage;
use crate::i18n::MessageCatalog;
use crate::i18n::text_layout::wrap;
use clap::Command;
use clap_mangen::Man;
use std::io;

/// The date of the last change to the commands.
const DATE: &str = "2026-12-26";
/// The width of text in the manual page.
const COLUMNS: usize = 58;

/// The manual page in roff format.
pub fn manual(catalog: &'static MessageCatalog) -> String {
    let program = usage::command(catalog);
    let mut text = format!(".TH SYNOD 1 {DATE} \"synod {}\"\n", env!("CARGO_PKG_VERSION"));
    let sections: [(&str, Render); 3] = [
        ("usage.man-name", Man::render_name_section),
        ("usage.man-synopsis", Man::render_synopsis_section),
        ("usage.man-options", Man::render_options_section),
    ];
    for (heading, render) in sections {
        text += &format!(".SH {}\n{}", catalog.get(heading), section(&program, render));
    }
    text += &format!(".SH {}\n", catalog.get("usage.man-commands"));
    for command in program.get_subcommands() {
        // Options of all commands are listed once, above.
        let own = command.clone().mut_args(|argument| {
            let is_own = !argument.is_global_set() && argument.get_id() != "help";
            argument.hide(!is_own)
        });
        text += &format!(
            ".SS {}\n{}.PP\n",
            escaped(command.get_name()),
            section(&own, Man::render_synopsis_section)
        );
        text += &section(&own, Man::render_description_section);
        text += &section(&own, Man::render_options_section);
        if let Some(page) = Page::find(command.get_name()) {
            let examples: Vec<String> =
                page.examples.iter().map(|it| format!("  {}", page.command_line(it))).collect();
            text += &for_man(&HelpItem::Text(examples.join("\n")));
        }
    }

    // The settings are the options at the top of the page.
    text += &format!(".SH {}\n", catalog.get("usage.man-topics"));
    for name in topics::names().filter(|name| *name != "settings") {
        let body: String = topics::find(name, catalog).iter().flatten().map(for_man).collect();
        text += &format!(".SS {name}\n{}", body.trim_start_matches(".PP\n"));
    }
    wrap_prose(&text)
}

/// Removes empty paragraphs, and wraps the lines that are neither requests nor code.
fn wrap_prose(text: &str) -> String {
    let mut is_code = false;
    let text = text.replace(".PP\n.PP\n", ".PP\n").replace(".PP\n.S", ".S");
    let lines = text.lines().flat_map(|line| {
        is_code = if is_code { line != ".fi" } else { line == ".nf" };
        if is_code || line.starts_with('.') { vec![line.into()] } else { wrap_source(line) }
    });
    lines.map(|line| line + "\n").collect()
}

/// Wraps a line of roff source. An option is not split, and its `\-` counts as one character.
fn wrap_source(line: &str) -> Vec<String> {
    let lines = wrap(&line.replace("\\-", "\u{2011}"), COLUMNS);
    lines.into_iter().map(|line| line.replace('\u{2011}', "\\-")).collect()
}

type Render = fn(&Man, &mut dyn io::Write) -> io::Result<()>;

/// A section of a command without its heading and macro definitions.
fn section(command: &Command, render: Render) -> String {
    let mut bytes = Vec::new();
    render(&Man::new(command.clone()), &mut bytes).expect("memory takes all that is written");
    let text = String::from_utf8_lossy(&bytes).replace("\\*(Aq", "\\(aq");
    let body = text.split_once(".SH").and_then(|(_, section)| section.split_once('\n'));
    body.map_or("", |(_, body)| body).lines().map(|line| format!("{}\n", line.trim_end())).collect()
}

/// A part of a topic in roff format. Lines that begin with spaces are not filled.
fn for_man(part: &HelpItem) -> String {
    match part {
        HelpItem::Row(what, about) => format!(".TP\n{}\n{}\n", escaped(what), escaped(about)),
        HelpItem::Text(text) => {
            let lines = text.lines().map(|line| match line {
                "" => String::from(".PP\n"),
                line if line.starts_with(' ') => format!(".nf\n{}\n.fi\n", escaped(line)),
                line => escaped(line) + "\n",
            });
            format!(".PP\n{}", lines.collect::<String>()).replace(".fi\n.nf\n", "")
        }
    }
}

/// Escapes roff control characters.
fn escaped(line: &str) -> String {
    let line = line.replace('\\', "\\e").replace('-', "\\-").replace('\'', "\\(aq");
    if line.starts_with('.') { format!("\\&{line}") } else { line }
}
