//! The text below the charts, for the terminal, the touch screen and screen readers.

use super::Tradeoffs;
use crate::experiments::tradeoffs::{Design, Figures, seconds, with_commas};
use crate::i18n::MessageCatalog;
use crate::model::{Datum, ReadMode, UiText};
use crate::util::text::distinct;

pub(super) struct Paragraph {
    /// Its first words, which stand out.
    pub lead_in: String,
    pub text: String,
    pub role: Role,
}

#[derive(Clone, Copy)]
pub(super) enum Role {
    Plain,
    /// It is about the design with this index.
    Design {
        index: usize,
    },
    Warning,
    Caveat,
}

impl Paragraph {
    fn new(role: Role, text: impl Into<String>) -> Paragraph {
        Paragraph { lead_in: String::new(), text: text.into(), role }
    }

    /// The lead with the space that follows it. Chinese punctuation needs none.
    pub fn lead_in_with_space(&self) -> String {
        let space = if self.lead_in.ends_with(|last: char| last.is_ascii_graphic()) { " " } else { "" };
        format!("{}{space}", self.lead_in)
    }

    pub fn full_text(&self) -> String {
        self.lead_in_with_space() + &self.text
    }
}

/// What happened to the selected design at the cursor.
pub(super) fn at_cursor(screen: &Tradeoffs, catalog: &MessageCatalog) -> Option<Paragraph> {
    let moment = screen.at_cursor().filter(|_| screen.describes_cursor)?;
    let lead_in = catalog.format(&UiText::plain("tradeoffs.at").with("time", seconds(screen.cursor_ms())));
    Some(Paragraph { lead_in, text: moment.describe(catalog), role: Role::Design { index: screen.design } })
}

/// The conclusion. A changed experiment has its risks, its impossible faults and the limits of the model instead.
pub(super) fn summary(screen: &Tradeoffs, catalog: &MessageCatalog) -> Vec<Paragraph> {
    let Tradeoffs { question, experiment, .. } = screen;
    let Some(records) = screen.results() else {
        let is_first = screen.records.is_none() || screen.growth.is_some();
        let text =
            if is_first { question.about.get(catalog.language) } else { catalog.get("tradeoffs.running") };
        return vec![Paragraph::new(Role::Plain, text)];
    };
    if let Some(conclusion) = question.conclusion(experiment, records, catalog.language) {
        return vec![
            Paragraph { lead_in: conclusion.headline, text: conclusion.explanation, role: Role::Plain },
            Paragraph::new(Role::Caveat, conclusion.caveat),
        ];
    }

    let mut warnings = Vec::new();
    for fault in distinct(records.iter().flat_map(|record| &record.partitions_that_healed_links)) {
        let text = UiText::plain("tradeoffs.heals-earlier").with("name", fault.label(catalog));
        warnings.push(catalog.format(&text.with("time", seconds(fault.at))));
    }
    for (index, key) in ["tradeoffs.upper", "tradeoffs.lower"].into_iter().enumerate() {
        let record = &records[index];
        let about_design = |text: UiText| catalog.format(&text.with("design", UiText::plain(key)));
        warnings.extend(risk(&experiment.designs[index], &record.figures).map(about_design));
        if experiment.designs[index].times_out_within(experiment.slow_round_trip_ms()) {
            warnings.push(about_design("tradeoffs.risk-timeouts".into()));
        }
        for (fault, reason) in &record.skipped_faults {
            let skipped = UiText::plain("tradeoffs.skipped").with("name", fault.label(catalog));
            warnings.extend([about_design(skipped.with("time", seconds(fault.at))), catalog.format(reason)]);
        }
    }

    let lead = catalog.format(&UiText::plain("tradeoffs.changed").with("seed", experiment.seed));
    vec![
        Paragraph { lead_in: lead, text: catalog.join_sentences(warnings.into_iter()), role: Role::Warning },
        Paragraph::new(Role::Caveat, experiment.model_limitations(records, catalog)),
    ]
}

/// What can go wrong in a design, whether or not it did in this run.
fn risk(design: &Design, figures: &Figures) -> Option<UiText> {
    let critical_sites = design.sites().needed_for_majority();
    let key = if design.can_lose_writes() {
        if figures.lost_writes > 0 { "tradeoffs.risk-lost" } else { "tradeoffs.risk-lost-unseen" }
    } else if design.can_read_stale() {
        if figures.stale_reads > 0 { "tradeoffs.risk-stale" } else { "tradeoffs.risk-stale-unseen" }
    } else if design.read_mode() == Some(ReadMode::Lease) {
        "tradeoffs.risk-lease"
    } else if critical_sites.is_empty() {
        return None;
    } else {
        "tradeoffs.risk-site"
    };
    Some(UiText::plain(key).with("names", Datum::texts(critical_sites)))
}

/// The figures of each design and what the clients do, for a screen that has no room for them beside the charts.
pub(super) fn figures(screen: &Tradeoffs, catalog: &MessageCatalog) -> Vec<Paragraph> {
    let Some(records) = screen.results() else { return Vec::new() };
    let shown = screen.question.shown_figures(&screen.experiment);

    let mut paragraphs = Vec::new();
    for (design, name) in screen.question.design_names(&screen.experiment, catalog).into_iter().enumerate() {
        let figures = &records[design].figures;
        let parts: Vec<String> = shown
            .iter()
            .map(|figure| format!("{} {}", figure.label(figures, catalog), figure.value(figures)))
            .collect();
        let text = with_commas(parts, catalog);
        paragraphs.push(Paragraph {
            lead_in: format!("{name} – "),
            text,
            role: Role::Design { index: design },
        });
    }
    paragraphs.push(Paragraph::new(Role::Caveat, catalog.format(&screen.experiment.workload())));
    paragraphs
}

/// All of the text, in reading order.
pub(super) fn all(screen: &Tradeoffs, catalog: &MessageCatalog) -> impl Iterator<Item = Paragraph> {
    at_cursor(screen, catalog).into_iter().chain(summary(screen, catalog)).chain(figures(screen, catalog))
}

pub(crate) fn screen_reader_lines(screen: &Tradeoffs, catalog: &MessageCatalog) -> Vec<String> {
    if let Some(menu) = screen.open_menu(catalog) {
        let entry = &menu.entries[menu.selected];
        return vec![menu.title, format!("{} {}", entry.label, entry.right_text), entry.note.clone()];
    }

    let mut lines = vec![screen.question.title.get(catalog.language).to_string()];
    for fault in &screen.experiment.faults {
        lines.push(format!("{} s: {}", seconds(fault.at), screen.fault_label(&[*fault], catalog)));
    }
    lines.push(screen.question.design_names(&screen.experiment, catalog)[screen.design].clone());
    lines.extend(all(screen, catalog).map(|paragraph| paragraph.full_text()));
    lines
}
