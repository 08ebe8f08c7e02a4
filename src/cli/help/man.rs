//! `synod man`: one manual page with all commands and help topics.
//!
//! `clap_mangen` writes a separate page for each command, so this module cuts their sections out and puts them together.
//! The page is in roff, where a line that begins with a period is a formatting request:
//!
//! - `.TH` is the title, `.SH` a heading and `.SS` a subheading;
//! - `.PP` begins a paragraph, and `.TP` a term with its meaning;
//! - the lines between `.nf` ("no fill") and `.fi` ("fill") are not wrapped.

use super::layout::HelpItem;
use super::pages::Page;
use super::topics;
use crate::cli::usage;
use crate::i18n::MessageCatalog;
use crate::util::text_layout::wrap;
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
        text += &command_section(command);
    }

    // The settings are the options at the top of the page.
    text += &format!(".SH {}\n", catalog.get("usage.man-topics"));
    for name in topics::names().filter(|name| *name != "settings") {
        let body: String = topics::find(name, catalog).iter().flatten().map(to_roff).collect();
        text += &format!(".SS {name}\n{}", body.trim_start_matches(".PP\n"));
    }
    wrap_prose(&text)
}

/// The synopsis, description, options and examples of a command.
fn command_section(command: &Command) -> String {
    // The global options are listed once, at the top of the page.
    let command = command.clone().mut_args(|argument| {
        let is_own = usage::is_command_specific(&argument);
        argument.hide(!is_own)
    });

    let mut text = format!(".SS {}\n", escaped(command.get_name()));
    text += &section(&command, Man::render_synopsis_section);
    text += ".PP\n";
    text += &section(&command, Man::render_description_section);
    text += &section(&command, Man::render_options_section);

    if let Some(page) = Page::find(command.get_name()) {
        let examples: Vec<String> =
            page.examples.iter().map(|example| format!("  {}", page.command_line(example))).collect();
        text += &to_roff(&HelpItem::Text(examples.join("\n")));
    }
    text
}

/// Removes empty paragraphs, and wraps the lines that are neither roff requests nor code.
fn wrap_prose(text: &str) -> String {
    let text = text.replace(".PP\n.PP\n", ".PP\n").replace(".PP\n.S", ".S");

    let mut lines = Vec::new();
    let mut is_code = false;
    for line in text.lines() {
        match line {
            ".nf" => is_code = true,
            ".fi" => is_code = false,
            _ => {}
        }

        if is_code || line.starts_with('.') {
            lines.push(line.to_string());
        } else {
            lines.extend(wrap_source(line));
        }
    }
    lines.into_iter().map(|line| line + "\n").collect()
}

/// Wraps a line of roff source. An option is not split, and its `\-` counts as one character.
fn wrap_source(line: &str) -> Vec<String> {
    const NON_BREAKING_HYPHEN: &str = "\u{2011}";

    let lines = wrap(&line.replace("\\-", NON_BREAKING_HYPHEN), COLUMNS);
    lines.into_iter().map(|line| line.replace(NON_BREAKING_HYPHEN, "\\-")).collect()
}

/// A method of `clap_mangen` that writes one section.
type Render = fn(&Man, &mut dyn io::Write) -> io::Result<()>;

/// A section of a command without its heading and macro definitions.
fn section(command: &Command, render: Render) -> String {
    let mut bytes = Vec::new();
    render(&Man::new(command.clone()), &mut bytes).expect("writing to memory does not fail");

    // The definition of the apostrophe `Aq` is cut off below, so use roff's built-in one.
    let text = String::from_utf8_lossy(&bytes).replace("\\*(Aq", "\\(aq");

    let Some((_definitions, section)) = text.split_once(".SH") else { return String::new() };
    let Some((_heading, body)) = section.split_once('\n') else { return String::new() };
    body.lines().map(|line| format!("{}\n", line.trim_end())).collect()
}

fn to_roff(item: &HelpItem) -> String {
    match item {
        HelpItem::Row(term, meaning) => format!(".TP\n{}\n{}\n", escaped(term), escaped(meaning)),
        HelpItem::Text(text) => paragraphs_to_roff(text),
    }
}

/// Converts paragraphs. Lines that begin with spaces are code, and are not wrapped.
fn paragraphs_to_roff(text: &str) -> String {
    let mut roff = String::from(".PP\n");
    for line in text.lines() {
        if line.is_empty() {
            roff += ".PP\n";
        } else if line.starts_with(' ') {
            roff += &format!(".nf\n{}\n.fi\n", escaped(line));
        } else {
            roff += &format!("{}\n", escaped(line));
        }
    }

    // Consecutive lines of code form one block.
    roff.replace(".fi\n.nf\n", "")
}

/// Escapes roff control characters.
fn escaped(line: &str) -> String {
    let line = line.replace('\\', "\\e").replace('-', "\\-").replace('\'', "\\(aq");
    if line.starts_with('.') { format!("\\&{line}") } else { line }
}
