//! One lesson or script on a page, as the values that the template needs.
//!
//! A [`Sheet`] has one [`LanguageEdition`] for each language. An edition consists of sections, and a section of steps,
//! each with a text and a diagram. All editions grow together, so the methods take a function that is called once for
//! each language.
//!
//! A run can go back and continue differently, so its steps form a tree. The page draws that tree as the *map* of the
//! run, with one row for each branch. A *moment* is the id of a state in the run's history.

use super::picture::PictureMarkup;
use crate::i18n::{Language, MessageCatalog};
use crate::sim::history::{History, MomentId};
use minijinja::value::Serde;
use minijinja::{Value, context};
use serde::Serialize;

/// One lesson or script, in all its languages.
pub struct Sheet {
    /// The position in a course, from 1. A course is a page with several sheets.
    pub number_in_course: Option<usize>,
    pub editions: Vec<LanguageEdition>,
    /// The position of each step in the map of the run.
    map: Vec<BranchMapPosition>,
}

/// The text of a sheet in one language.
pub struct LanguageEdition {
    pub language: Language,
    heading: Heading,
    sections: Vec<Section>,
    /// The solutions on the last page of a handout.
    solutions: Vec<Solution>,
}

pub struct Heading {
    pub title: String,
    /// The text below the title.
    pub subtitle: String,
}

struct Section {
    title: String,
    steps: Vec<Value>,
}

pub struct StepContent {
    pub text: Value,
    pub picture: PictureMarkup,
}

pub struct Solution {
    pub title: String,
    pub text: Value,
}

/// The position of a step in the map of the run, which has one row per branch.
#[derive(Serialize)]
pub struct BranchMapPosition {
    moment: MomentId,
    row: usize,
    column: usize,
    /// For the first step of a branch: how many rows higher its parent is. Otherwise 0.
    up: usize,
}

impl Sheet {
    /// A sheet without steps.
    pub fn new(
        languages: impl IntoIterator<Item = Language>,
        mut heading: impl FnMut(Language) -> Heading,
    ) -> Sheet {
        let editions = languages.into_iter().map(|language| LanguageEdition {
            language,
            heading: heading(language),
            sections: Vec::new(),
            solutions: Vec::new(),
        });
        Sheet { number_in_course: None, editions: editions.collect(), map: Vec::new() }
    }

    /// Begins a section, to which the following steps belong.
    pub fn begin_section(&mut self, title: impl Fn(&'static MessageCatalog) -> String) {
        for edition in &mut self.editions {
            edition.sections.push(Section { title: title(edition.language.catalog()), steps: Vec::new() });
        }
    }

    /// Adds a step to the current section.
    pub fn add_step(
        &mut self,
        position: BranchMapPosition,
        mut content: impl FnMut(&'static MessageCatalog) -> StepContent,
    ) {
        self.map.push(position);
        for edition in &mut self.editions {
            let StepContent { text, picture } = content(edition.language.catalog());
            if let Some(section) = edition.sections.last_mut() {
                section.steps.push(context! { number => self.map.len(), text, shown => Serde(picture) });
            }
        }
    }

    /// Adds a solution to the last page of a handout.
    pub fn add_solution(&mut self, mut solution: impl FnMut(&'static MessageCatalog) -> Solution) {
        for edition in &mut self.editions {
            edition.solutions.push(solution(edition.language.catalog()));
        }
    }

    /// Where the next step goes in the map, if it shows this moment.
    ///
    /// Its parent is the latest step that leads to the moment. It continues the last row if the parent is the step just
    /// before it, and otherwise begins a new row at the bottom.
    pub fn next_map_position(&self, moment: MomentId, history: &History) -> BranchMapPosition {
        let last_row = self.map.last().map_or(0, |step| step.row);
        let Some(parent_index) = self.map.iter().rposition(|step| history.is_ancestor(step.moment, moment))
        else {
            return BranchMapPosition { moment, row: last_row + 1, column: 1, up: 0 };
        };

        let parent = &self.map[parent_index];
        let follows_last_step = parent_index + 1 == self.map.len();
        let row = if follows_last_step { last_row } else { last_row + 1 };
        BranchMapPosition { moment, row, column: parent.column + 1, up: row - parent.row }
    }

    /// The values for one `<article>` of the page: an edition, the map of the run, and links to the sheets of `course`.
    pub fn article_values(&self, edition: &LanguageEdition, course: &[Sheet]) -> Value {
        let language = edition.language;
        let other_editions = self.editions.iter().filter(|other| other.language != language);
        let others: Vec<Value> = other_editions.map(|other| self.link(other)).collect();
        let contents: Vec<Value> = course.iter().map(|sheet| sheet.link_in(language)).collect();

        // The template unpacks these as pairs.
        let parts: Vec<_> = edition.sections.iter().map(|section| (&section.title, &section.steps)).collect();
        let answers: Vec<_> =
            edition.solutions.iter().map(|solution| (&solution.title, &solution.text)).collect();

        // The template looks up its own texts in `words`.
        let words = Value::from_pairs(language.catalog().all());
        context! { parts => Serde(parts), answers => Serde(answers), places => Serde(&self.map), words, others, contents, ..self.link(edition) }
    }

    /// Links to the edition in this language, or else to the first.
    fn link_in(&self, language: Language) -> Value {
        let edition = self.editions.iter().find(|edition| edition.language == language);
        self.link(edition.unwrap_or(&self.editions[0]))
    }

    /// What the template needs to link to an edition.
    fn link(&self, edition: &LanguageEdition) -> Value {
        let LanguageEdition { language, heading, .. } = edition;
        let code = language.code();
        let anchor = match self.number_in_course {
            Some(number) => format!("{code}-{number}"),
            None => code.into(),
        };
        // The template expects 0 outside a course.
        let number = self.number_in_course.unwrap_or(0);

        // A language that only some lessons have has no catalog to give its name.
        let label = if language.has_catalog() {
            language.catalog().get("page.language").into()
        } else {
            code.to_uppercase()
        };
        context! { code, name => anchor, number, title => &heading.title, about => &heading.subtitle, label }
    }
}
