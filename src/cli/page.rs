//! `synod page`: runs and lessons as one HTML file that works offline. Several form a course with a table of contents.
//!
//! The file contains the text and diagram of every step in every language, so it can be printed and read without
//! scripts. A script from `assets/templates/html` shows one step at a time, plays animations and asks questions.
//!
//! [`lesson`] and [`run`] turn each source into a [`Sheet`], and this file passes the sheets to the template.

use super::args::PageArguments;
use super::check::lessons_in;
use super::outputs::OutputKind;
use super::report::{self, CommandResult};
use super::script::open_output;
use crate::i18n::{Language, MessageCatalog};
use crate::model::{Diagnostic, UiText};
use crate::session::incidents;
use crate::teaching::lesson::cards::card;
use crate::teaching::lesson::groups;
use crate::tui::svg::{FONT_SIZE, FONTS};
use crate::tui::theme::ThemeName;
use crate::util::text::{escape_controls, escape_markup};
use minijinja::syntax::SyntaxConfig;
use minijinja::{Environment, Value, context};
use picture::DiagramRenderer;
use sheet::{Heading, Sheet};
use std::collections::BTreeSet;
use std::ffi::OsStr;
use std::path::Path;

mod lab_picture;
mod lesson;
mod lesson_text;
mod picture;
mod playable;
mod revise;
mod run;
mod sheet;

const HEAD: &str = include_str!("../../assets/templates/html/head.html");
const PAGE: &str = include_str!("../../assets/templates/html/page.html");
const STYLE: &str = include_str!("../../assets/templates/html/page.css");
const SCRIPT: &str = include_str!("../../assets/templates/html/page.js");

/// Writes the page for these scripts, lessons and folders of lessons, or the revision page.
pub fn page(arguments: &PageArguments, theme: Option<ThemeName>, catalog: &MessageCatalog) -> CommandResult {
    let status = write_page(arguments, theme, catalog)?;

    let is_html =
        |extension: &OsStr| ["html", "htm"].iter().any(|known| extension.eq_ignore_ascii_case(known));
    if let Some(file) = arguments.output.as_ref().filter(|file| !file.extension().is_none_or(is_html)) {
        report::print_notice(
            &UiText::plain("page.is-html").with("file", file.display().to_string()),
            catalog,
        );
    }
    Ok(status)
}

fn write_page(
    arguments: &PageArguments,
    theme: Option<ThemeName>,
    catalog: &MessageCatalog,
) -> CommandResult {
    let mut renderer = DiagramRenderer::new(theme);
    if arguments.revise {
        let output = open_output(None, arguments.output.as_deref(), OutputKind::Page)?;
        let page = revise::revision_page(&renderer, catalog.language);
        return report::write_or_print(output, &OutputKind::Page.with_checksum_comment(&page));
    }

    let sources = expand_groups(&arguments.files)?;

    // Opening the output once for each source checks that it is none of them.
    let mut output = None;
    for source in &sources {
        output = open_output(Some(source), arguments.output.as_deref(), OutputKind::Page)?;
    }

    let with_detail = catalog.language.is_detailed();
    let mut sheets = Vec::new();
    for (source, number) in sources.iter().zip(1..) {
        let mut sheet = if source.to_ascii_lowercase().ends_with(".toml") || is_built_in_lesson(source) {
            lesson::sheet(source, &mut renderer, arguments.handout, with_detail)?
        } else {
            run::sheet(source, &mut renderer, arguments.handout, catalog)?
        };
        if sources.len() > 1 {
            sheet.number_in_course = Some(number);
        }
        sheets.push(sheet);
    }
    let page = render_file(&sheets, &renderer, catalog.language, arguments.handout);
    report::write_or_print(output, &OutputKind::Page.with_checksum_comment(&page))
}

/// Replaces each folder or chapter with the lessons in it.
fn expand_groups(names: &[String]) -> Result<Vec<String>, Diagnostic> {
    let mut sources = Vec::new();
    for name in names {
        if Path::new(name).is_dir() && !is_built_in_lesson(name) {
            sources.extend(lessons_in(Path::new(name))?);
        } else if !Path::new(name).exists()
            && let Some(ids) = groups::lesson_ids(name)
        {
            sources.extend(ids);
        } else {
            sources.push(name.clone());
        }
    }
    Ok(sources)
}

/// Whether a name is the id of a built-in lesson. An incident is one too, unless a file has its name.
fn is_built_in_lesson(name: &str) -> bool {
    let is_incident = incidents::script(name).is_some() && !Path::new(name).exists();
    is_incident || card(name).is_some()
}

/// The whole file. The language `first` is shown first. A handout is for printing and has no scripts.
fn render_file(sheets: &[Sheet], renderer: &DiagramRenderer, first: Language, is_handout: bool) -> String {
    let mut articles = Vec::new();
    if sheets.len() > 1 {
        let contents = table_of_contents(sheets);
        for edition in &contents.editions {
            articles.push((edition.language, contents.article_values(edition, sheets)));
        }
    }
    for sheet in sheets {
        for edition in &sheet.editions {
            articles.push((edition.language, sheet.article_values(edition, &[])));
        }
    }

    // `false` sorts first, so this puts `first` before the other languages.
    articles.sort_by_key(|(language, _)| (*language != first, *language));
    let articles: Vec<Value> = articles.into_iter().map(|(_, article)| article).collect();
    let script = if is_handout { "" } else { SCRIPT };
    render(PAGE, context! { articles, style => style(renderer), script, rows => renderer.rows.defs() })
}

/// The first sheet of a course, in every language that one of its lessons has.
fn table_of_contents(sheets: &[Sheet]) -> Sheet {
    let editions = sheets.iter().flat_map(|sheet| &sheet.editions);
    let languages: BTreeSet<Language> = editions.map(|edition| edition.language).collect();
    Sheet::new(languages, |language| Heading {
        title: language.catalog().get("page.contents").into(),
        subtitle: String::new(),
    })
}

fn style(renderer: &DiagramRenderer) -> String {
    format!(":root{{--mono:{FONTS};--size:{FONT_SIZE}px}}\n{STYLE}{}", renderer.style_sheet())
}

/// All languages of the program at the level of detail of `first`, beginning with that one.
pub fn languages_starting_with(first: Language) -> Vec<Language> {
    let mut languages: Vec<Language> =
        Language::all().map(|language| language.with_detail(first.is_detailed())).collect();
    languages.sort_by_key(|language| *language != first);
    languages
}

/// Renders a template from `assets/templates/html` after the shared head. Values are escaped unless marked as safe.
pub fn render(template: &str, values: Value) -> String {
    let syntax =
        SyntaxConfig::builder().trim_blocks(true).lstrip_blocks(true).keep_trailing_newline(true).build();
    let mut environment = Environment::new();
    environment.set_syntax(syntax.expect("the delimiters are the usual ones"));
    environment.add_filter("css_string", css_string);
    environment.set_formatter(|out, _, value| {
        let text = value.to_string();
        let markup = if value.is_safe() { text } else { escape_markup(&text) };
        Ok(out.write_str(&markup)?)
    });

    let page = [HEAD, template].concat();
    environment.render_named_str("whole.html", &page, values).expect("the template is part of the program")
}

/// Escapes text for a quoted string in a `<style>` element, which a `<` could close.
fn css_string(text: &str) -> String {
    escape_controls(text).replace('\\', r"\5c ").replace('"', r"\22 ").replace('<', r"\3c ")
}
