//! `synod --help`, the help page of each command, and `synod help WORD`.
//!
//! Clap supplies the arguments and [`pages`] the rest. The pages are laid out here, because clap can neither group
//! commands nor wrap Chinese.

use super::report::{self, CommandResult};
use super::usage;
use crate::i18n::MessageCatalog;
use crate::model::{Datum, Diagnostic, UiText};
use crate::util::text::join;
use clap::{Arg, Command};
use layout::{HelpItem, plain_text};
use pages::{GROUPS, MORE_GROUP, PAGES, Page};

mod layout;
pub mod man;
pub mod pages;
pub mod topics;

/// Prints the help of the program, a command, a topic or a word of the script language.
pub fn help(words: &[String], catalog: &'static MessageCatalog) -> CommandResult {
    report::print(plain_text(&find_help(words, catalog)?))
}

/// The help that the words after `synod help` ask for.
fn find_help(words: &[String], catalog: &'static MessageCatalog) -> Result<Vec<HelpItem>, Diagnostic> {
    let program = usage::command(catalog);
    if words.is_empty() {
        return Ok(overview(&program, catalog));
    }
    if let Some((page, command)) = find_command(&program, words) {
        return Ok(command_page(page, command, catalog));
    }

    let name = words.join(" ");
    if let Some(items) = topics::find(&name, catalog) {
        return Ok(items);
    }

    // The other words may be the command's arguments, as in `synod help lab raft`.
    if let Some((page, command)) = find_command(&program, &words[..1]) {
        return Ok(command_page(page, command, catalog));
    }

    let valid_names = topics::names().chain(PAGES.iter().map(|page| page.name));
    let error = Diagnostic::about_word("error.topic", &name).with("right", Datum::texts(topics::names()));
    Err(error.suggest_nearest(&name, valid_names))
}

/// The command that these words name, such as `progress import`.
fn find_command<'a>(program: &'a Command, words: &[String]) -> Option<(&'static Page, &'a Command)> {
    let mut command = program;
    let mut names = Vec::new();
    for word in words {
        command = command.find_subcommand(word)?;
        names.push(command.get_name());
    }
    Some((Page::find(&names.join(" "))?, command))
}

fn about(command: &Command) -> String {
    command.get_about().map_or_default(ToString::to_string)
}

fn heading(key: &str, catalog: &MessageCatalog) -> HelpItem {
    let title = UiText::plain(key.to_string());
    HelpItem::text(format!("\n{}", catalog.fill("usage.heading", &[("title", title.into())])))
}

/// The commands by purpose, on one screen.
fn overview(program: &Command, catalog: &MessageCatalog) -> Vec<HelpItem> {
    let mut items =
        vec![HelpItem::text(about(program)), HelpItem::text(format!("\n{}", catalog.get("usage.start")))];

    for group in GROUPS {
        items.push(heading(group, catalog));
        let pages = PAGES.iter().filter(|page| page.group == group);
        let commands = pages.filter_map(|page| program.find_subcommand(page.name));
        items.extend(commands.map(|command| HelpItem::row(command.get_name(), about(command))));
    }

    // The remaining commands and the topics are listed only by name.
    let other_names = PAGES.iter().filter(|page| page.group == MORE_GROUP).map(|page| page.name);
    let other_commands = catalog.fill(MORE_GROUP, &[("right", Datum::texts(other_names))]);
    let topic_list = catalog.fill("topic.more", &[("topics", join(topics::names(), ", ").into())]);
    items.push(HelpItem::text(format!("\n{other_commands}\n\n{topic_list}")));
    items
}

/// The purpose, usage, arguments and examples of a command.
fn command_page(page: &Page, command: &Command, catalog: &MessageCatalog) -> Vec<HelpItem> {
    let mut items = introduction(page, command, catalog);

    let own_arguments = command.get_arguments().filter(|argument| usage::is_command_specific(argument));
    let (positionals, options): (Vec<&Arg>, Vec<&Arg>) =
        own_arguments.partition(|argument| argument.is_positional());

    let sections: [(&str, Vec<HelpItem>); 5] = [
        ("usage.commands", subcommand_rows(command, catalog)),
        ("usage.arguments", positionals.into_iter().map(argument_row).collect()),
        ("usage.options", options.into_iter().map(argument_row).collect()),
        ("usage.all", global_option_rows(page, command)),
        ("usage.examples", example_lines(page)),
    ];
    for (title_key, rows) in sections {
        if !rows.is_empty() {
            items.push(heading(title_key, catalog));
            items.extend(rows);
        }
    }
    items
}

/// The purpose of a command, its usage line, and the rest of its description.
fn introduction(page: &Page, command: &Command, catalog: &MessageCatalog) -> Vec<HelpItem> {
    let usage = format!("{} {}", page.command_line(page.usage), catalog.get("usage.any-option"));
    let mut items = vec![
        HelpItem::text(about(command)),
        HelpItem::text(format!("\n{} {usage}", catalog.get("usage.usage"))),
    ];

    // The first paragraph of the description is the purpose.
    let description = command.get_long_about().map_or_default(ToString::to_string);
    if let Some((_, details)) = description.split_once("\n\n") {
        items.push(HelpItem::text(format!("\n{details}")));
    }
    items
}

fn subcommand_rows(command: &Command, catalog: &MessageCatalog) -> Vec<HelpItem> {
    let mut rows = Vec::new();
    for subcommand in command.get_subcommands() {
        let purpose = usage::with_aliases(about(subcommand), subcommand.get_visible_aliases(), catalog);
        rows.push(HelpItem::row(subcommand.get_name(), purpose));
    }
    rows
}

/// The global options that affect a command, which always include `--lang`.
fn global_option_rows(page: &Page, command: &Command) -> Vec<HelpItem> {
    let mut rows = Vec::new();
    for name in page.global_options.iter().chain(&["lang"]) {
        if let Some(option) = command.get_arguments().find(|argument| argument.get_long() == Some(*name)) {
            rows.push(argument_row(option));
        }
    }
    rows
}

fn example_lines(page: &Page) -> Vec<HelpItem> {
    page.examples.iter().map(|example| HelpItem::text(format!("  {}", page.command_line(example)))).collect()
}

/// An argument as it is typed, such as `-o, --output FILE`, and its purpose.
fn argument_row(argument: &Arg) -> HelpItem {
    let value = match argument.get_value_names() {
        Some([name, ..]) => name.to_string(),
        _ => argument.get_id().as_str().to_uppercase(),
    };
    let short = argument.get_short().map_or_default(|letter| format!("-{letter}, "));

    let term = match argument.get_long() {
        None => value,
        Some(long) if !argument.get_action().takes_values() => format!("{short}--{long}"),
        Some(long) if argument.is_require_equals_set() => format!("{short}--{long}[={value}]"),
        Some(long) => format!("{short}--{long} {value}"),
    };
    HelpItem::row(term, argument.get_help().map_or_default(ToString::to_string))
}
