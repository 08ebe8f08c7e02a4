//! Help topics such as `synod help lines`, from the program's own tables; and `synod man`, a manual page with all
//! topics and commands.

use super::report::{self, CommandResult};
use super::usage;
use crate::catalog::PROTOCOLS;
use crate::history::MAX_MOMENTS;
use crate::i18n::MessageCatalog;
use crate::i18n::text_layout::wrap;
use crate::model::Diagnostic;
use crate::model::text::join;
use crate::session::show::{VIEW_NAMES, shown_view, verb_purpose};
use crate::sim::script::FORMS;
use crate::tui::state::keys::help_lines;
use clap::Command;
use clap::builder::Resettable;
use clap_mangen::Man;
use std::io;

/// The width of the left column.
const WIDTH: usize = 34;
/// The date of the last change to the commands.
const DATE: &str = "2026-12-24";
/// The width of text in the manual page.
const COLUMNS: usize = 58;

/// A synonym for the topic `lines`.
const COMMANDS: &str = "commands";

/// The name of a topic, and its contents.
type Topic = (&'static str, fn(&MessageCatalog) -> Vec<HelpItem>);

enum HelpItem {
    /// Paragraphs. Lines that begin with spaces are not wrapped.
    Text(String),
    /// A syntax and its meaning.
    Row(String, String),
}

static TOPICS: [Topic; 8] = [
    ("lines", lines),
    ("show", views),
    ("keys", keys),
    ("options", options),
    ("expressions", |catalog| vec![HelpItem::Text(catalog.get("topic.expressions").into())]),
    ("traces", |catalog| {
        let own =
            ["topic.traces", "topic.judge"].map(|key| HelpItem::Text(format!("{}\n", catalog.get(key))));
        own.into()
    }),
    ("histories", |catalog| vec![HelpItem::Text(catalog.get("topic.histories").into())]),
    ("programs", |catalog| vec![HelpItem::Text(catalog.get("topic.programs").into())]),
];

/// Prints the help of a topic or a command. Without a name, that of the program.
pub fn help(about: Option<&str>, catalog: &'static MessageCatalog) -> CommandResult {
    let mut program = usage::command(catalog).after_help(more(catalog));
    let Some(name) = about else { return report::print(program.render_help().to_string()) };
    let name = if name == COMMANDS { "lines" } else { name };
    if let Some((_, text)) = TOPICS.iter().find(|(topic, _)| *topic == name) {
        return report::print(text(catalog).iter().map(plain).collect::<String>());
    }
    if let Some(command) = program.find_subcommand_mut(name) {
        return report::print(command.render_long_help().to_string());
    }
    let topics = TOPICS.iter().map(|(topic, _)| *topic);
    let right = topics.chain([COMMANDS]).chain(program.get_subcommands().map(Command::get_name));
    Err(Diagnostic::unknown("error.topic", name, right).into())
}

/// The list of topics.
pub fn more(catalog: &MessageCatalog) -> String {
    let names: Vec<&str> = TOPICS.iter().map(|(topic, _)| *topic).collect();
    catalog.fill("topic.more", &[("topics", names.join(", ").into())])
}

/// Formats an item as plain text. A long term has its explanation on the next line.
fn plain(part: &HelpItem) -> String {
    let (what, about) = match part {
        HelpItem::Text(text) => return format!("{text}\n"),
        HelpItem::Row(what, about) => (what, about),
    };
    let gap = if what.chars().count() < WIDTH { String::new() } else { format!("\n{:WIDTH$}  ", "") };
    format!("  {what:WIDTH$}{gap}{about}\n")
}

fn row(what: &str, about: &str) -> HelpItem {
    HelpItem::Row(what.into(), about.into())
}

fn lines(catalog: &MessageCatalog) -> Vec<HelpItem> {
    let rows = FORMS.iter().map(|(verb, form)| row(form, &verb_purpose(verb, catalog)));
    rows.chain([HelpItem::Text(catalog.fill("topic.lines", &[("most", MAX_MOMENTS.into())]))]).collect()
}

/// The views of `show`, and the questions that `show why-not` takes in each protocol.
fn views(catalog: &MessageCatalog) -> Vec<HelpItem> {
    let mut parts = vec![HelpItem::Text(catalog.get("topic.show").into())];
    let about = |name: &&'static str| {
        row(&format!("show {}", shown_view(name)), catalog.get(&format!("complete.show-{name}")))
    };
    parts.extend(VIEW_NAMES.iter().map(about));
    parts.push(HelpItem::Text(format!("\n{}", catalog.get("topic.why-not"))));
    for profile in PROTOCOLS.iter().map(|entry| entry.profile).filter(|profile| !profile.why_not.is_empty()) {
        parts.push(HelpItem::Text(format!("\n{}", profile.name)));
        for question in profile.why_not {
            let names = question.blanks.iter().map(|blank| blank.name());
            let values: Vec<_> = names.clone().map(|name| (name, name.to_uppercase().into())).collect();
            let values = [values, vec![("other", String::from("OTHER").into())]].concat();
            let form = format!("show why-not {} {}", question.word, join(names, " ").to_uppercase());
            parts.push(row(&form, &catalog.fill(&format!("why-not.ask-{}", question.word), &values)));
        }
    }
    parts
}

fn keys(catalog: &MessageCatalog) -> Vec<HelpItem> {
    let text = format!("{}\n\n{}", catalog.get("topic.keys-story"), catalog.get("topic.keys-lab"));
    let rows = help_lines().map(|line| row(line.label, catalog.get(&line.description)));
    std::iter::once(HelpItem::Text(text)).chain(rows).collect()
}

fn options(catalog: &MessageCatalog) -> Vec<HelpItem> {
    let mut parts = vec![HelpItem::Text(catalog.get("topic.options").into())];
    for profile in PROTOCOLS.iter().map(|entry| entry.profile).filter(|profile| !profile.choices.is_empty()) {
        parts.push(HelpItem::Text(format!("\n{}", profile.name)));
        parts.extend(profile.choices.iter().map(|choice| {
            let form = format!("{}={}", choice.name, choice.valid_values().replace(", ", "|"));
            row(&form, catalog.get(&format!("option.{}", choice.name)))
        }));
    }
    parts
}

/// The manual page in roff format.
pub fn manual(catalog: &'static MessageCatalog) -> String {
    let program = usage::command(catalog).mut_args(|argument| argument.help_heading(Resettable::Reset));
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
            argument.hide(!is_own).help_heading(Resettable::Reset)
        });
        text += &format!(
            ".SS {}\n{}.PP\n",
            escaped(command.get_name()),
            section(&own, Man::render_synopsis_section)
        );
        text += &section(&own, Man::render_description_section);
        text += &section(&own, Man::render_options_section);
    }
    for (name, parts) in &TOPICS {
        let body: String = parts(catalog).iter().map(for_man).collect();
        text += &format!(".SH {}\n{}", name.to_uppercase(), body.trim_start_matches(".PP\n"));
    }
    let mut is_code = false;
    let text = text.replace(".PP\n.PP\n", ".PP\n").replace(".PP\n.SH", ".SH");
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
