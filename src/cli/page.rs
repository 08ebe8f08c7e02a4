//! `synod page`: runs and lessons as one HTML file that works offline. Several form a course with a table of contents.
//!
//! The file contains the text and diagram of every step in every language, so it can be printed and read without
//! scripts. A script from `assets/templates/html` shows one step at a time, plays animations and asks questions.

use super::args::PageArguments;
use super::check::lessons_in;
use super::play::target;
use super::report::{self, CommandResult};
use crate::history::{History, MomentId};
use crate::i18n::{Language, MessageCatalog};
use crate::lesson::library;
use crate::model::text::escape_markup;
use crate::session::incidents;
use crate::storage::files::AtomicFile;
use crate::tui::svg::{FONTS, SIZE};
use crate::tui::theme::ThemeName;
use minijinja::{Environment, Value, context};
use picture::{DiagramRenderer, PictureMarkup};
use serde::Serialize;
use std::collections::BTreeSet;
use std::path::Path;
use std::process::ExitCode;

mod lesson;
mod picture;
mod revise;
mod run;

const HEAD: &str = include_str!("../../assets/templates/html/head.html");
const PAGE: &str = include_str!("../../assets/templates/html/page.html");
const STYLE: &str = include_str!("../../assets/templates/html/page.css");
const SCRIPT: &str = include_str!("../../assets/templates/html/page.js");

pub fn page(arguments: &PageArguments, tone: Option<ThemeName>, catalog: &MessageCatalog) -> CommandResult {
    let PageArguments { files, output, handout, revise } = arguments;
    if *revise {
        let output = target(None, output.as_deref())?;
        return put(output, revise::page(&DiagramRenderer::new(tone), catalog.language));
    }
    // An incident is also a lesson.
    let is_incident = |file: &str| incidents::script(file).is_some() && !Path::new(file).exists();
    let is_known = |file: &str| library().iter().any(|card| card.id == file) || is_incident(file);
    let mut sources = Vec::new();
    for file in files {
        match Path::new(file).is_dir() && !is_known(file) {
            true => sources.extend(lessons_in(Path::new(file))?),
            false => sources.push(file.clone()),
        }
    }
    let outputs = sources.iter().map(|source| target(Some(source), output.as_deref()));
    let output = outputs.collect::<Result<Vec<_>, _>>()?.pop().flatten();
    let mut renderer = DiagramRenderer::new(tone);
    let steps = |file: &String| match file.ends_with(".toml") || is_known(file) {
        true => lesson::steps(file, &mut renderer, *handout, catalog.language.is_detailed()),
        false => run::steps(file, &mut renderer, catalog.language.is_detailed()),
    };
    let mut sheets = sources.iter().map(steps).collect::<Result<Vec<_>, _>>()?;
    for (sheet, number) in sheets.iter_mut().zip(1..).filter(|_| sources.len() > 1) {
        sheet.number = number;
    }
    let text = whole(&sheets, &renderer, catalog.language, *handout);
    put(output, text)
}

fn put(output: Option<AtomicFile>, text: String) -> CommandResult {
    match output {
        Some(output) => Ok(output.write(&text, true).map(|()| ExitCode::SUCCESS)?),
        None => report::print(text),
    }
}

/// The position of a step in the map of the run, which has one row per branch.
#[derive(Serialize)]
struct MapPosition {
    moment: MomentId,
    row: usize,
    column: usize,
    /// For the first step of a branch: how many rows higher its parent is. Otherwise 0.
    up: usize,
}

struct Edition {
    language: Language,
    title: String,
    /// The text below the title.
    about: String,
    /// Steps in sections, each with its title.
    parts: Vec<(String, Vec<Value>)>,
    /// The solutions on the last page of a handout, each with its title.
    answers: Vec<(String, Value)>,
}

pub struct Sheet {
    /// The position in a course, from 1. 0 outside a course.
    number: usize,
    editions: Vec<Edition>,
    places: Vec<MapPosition>,
}

impl Sheet {
    /// A sheet without steps.
    pub fn new(
        languages: impl IntoIterator<Item = Language>,
        mut heading: impl FnMut(Language) -> (String, String),
    ) -> Sheet {
        let editions = languages.into_iter().map(|language| {
            let (title, about) = heading(language);
            Edition { language, title, about, parts: Vec::new(), answers: Vec::new() }
        });
        Sheet { number: 0, editions: editions.collect(), places: Vec::new() }
    }

    pub fn part(&mut self, title: &dyn Fn(&'static MessageCatalog) -> String) {
        for Edition { language, parts, .. } in &mut self.editions {
            parts.push((title(language.catalog()), Vec::new()));
        }
    }

    /// Adds a step with its text and diagram.
    fn step(
        &mut self,
        place: MapPosition,
        leaf: &mut dyn FnMut(&'static MessageCatalog) -> (Value, PictureMarkup),
    ) {
        self.places.push(place);
        for Edition { language, parts, .. } in &mut self.editions {
            let (text, shown) = leaf(language.catalog());
            if let Some((_, steps)) = parts.last_mut() {
                steps.push(context! { number => self.places.len(), text, shown });
            }
        }
    }

    /// A step continues the row of the step before it if it follows from that one, and otherwise begins a new row.
    fn place_of(&self, moment: MomentId, history: &History) -> MapPosition {
        // A new row is always the lowest, and only the lowest is continued.
        let lowest = self.places.last().map_or(0, |place| place.row);
        let Some(index) = self.places.iter().rposition(|place| history.leads_to(place.moment, moment)) else {
            return MapPosition { moment, row: lowest + 1, column: 1, up: 0 };
        };

        let parent = &self.places[index];
        let row = if index + 1 == self.places.len() { lowest } else { lowest + 1 };
        MapPosition { moment, row, column: parent.column + 1, up: row - parent.row }
    }

    /// Adds a solution to the last page of a handout.
    pub fn answer(&mut self, write: &mut dyn FnMut(&'static MessageCatalog) -> (String, Value)) {
        for Edition { language, answers, .. } in &mut self.editions {
            answers.push(write(language.catalog()));
        }
    }

    fn link(&self, Edition { language, title, about, .. }: &Edition) -> Value {
        let (code, number) = (language.code(), self.number);
        let name = if number == 0 { code.into() } else { format!("{code}-{number}") };
        let label = match language.has_catalog() {
            true => language.catalog().get("page.language").into(),
            false => code.to_uppercase(),
        };
        context! { code, name, number, title, about, label }
    }

    /// One edition with the map of the run, and links to all lessons of the course.
    fn article(&self, edition: &Edition, course: &[Sheet]) -> Value {
        let Edition { language, parts, answers, .. } = edition;
        let others = self.editions.iter().filter(|other| other.language != *language);
        let lesson = |sheet: &Sheet| {
            let own = sheet.editions.iter().find(|edition| edition.language == *language);
            sheet.link(own.unwrap_or(&sheet.editions[0]))
        };
        context! {
            parts, answers, places => self.places, words => Value::from_iter(language.catalog().all()),
            others => others.map(|other| self.link(other)).collect::<Vec<_>>(),
            contents => course.iter().map(lesson).collect::<Vec<_>>(), ..self.link(edition)
        }
    }
}

/// The whole file. The language `first` is shown first. A handout is for printing and has no scripts.
fn whole(sheets: &[Sheet], renderer: &DiagramRenderer, first: Language, is_handout: bool) -> String {
    let editions = sheets.iter().flat_map(|sheet| &sheet.editions);
    let languages: BTreeSet<Language> = editions.map(|edition| edition.language).collect();
    let contents = Sheet::new(languages.into_iter().filter(|_| sheets.len() > 1), |language| {
        (language.catalog().get("page.contents").into(), String::new())
    });
    let all = std::iter::once((&contents, sheets)).chain(sheets.iter().map(|sheet| (sheet, &[][..])));
    let mut articles = Vec::new();
    for (sheet, course) in all {
        articles.extend(sheet.editions.iter().map(|edition| (edition, sheet.article(edition, course))));
    }
    articles.sort_by_key(|(edition, _)| (edition.language != first, edition.language));
    let articles: Vec<Value> = articles.into_iter().map(|(_, article)| article).collect();
    let script = if is_handout { "" } else { SCRIPT };
    render(PAGE, context! { articles, style => style(renderer), script, rows => renderer.rows.defs() })
}

fn style(renderer: &DiagramRenderer) -> String {
    format!(":root{{--mono:{FONTS};--size:{SIZE}px}}\n{STYLE}{}", renderer.style())
}

/// Renders a template from `assets/templates/html` after the shared head. Values are escaped unless marked as safe.
pub fn render(template: &str, values: Value) -> String {
    let mut pages = Environment::new();
    pages.set_trim_blocks(true);
    pages.set_lstrip_blocks(true);
    pages.set_keep_trailing_newline(true);
    pages.set_formatter(|out, _, value| {
        let text = value.to_string();
        Ok(out.write_str(&if value.is_safe() { text } else { escape_markup(&text) })?)
    });
    let page = [HEAD, template].concat();
    pages.render_named_str("whole.html", &page, values).expect("the template is part of the program")
}
