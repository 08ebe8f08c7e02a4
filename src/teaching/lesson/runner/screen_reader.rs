//! The diagram of a page as text for screen readers.
//!
//! A lesson may show a *twin* beside its own run: a second run of the same commands, for comparison.

use super::Runner;
use crate::diagram::{Diagram, Visibility, change, chart};
use crate::model::{Distribution, Facts, UiText};

// The positions of the two runs in a twin's list of names.
const MAIN_RUN: usize = 0;
const TWIN_RUN: usize = 1;

impl Runner {
    /// One line for each node that has changed since the state `before`. With a twin, each run gets a heading.
    pub(crate) fn changed_node_lines(&self, before: &Facts) -> Vec<String> {
        let after = self.facts();
        let show = self.lesson.visibility(self.task_index);

        let mut lines = self.changes_in_run(MAIN_RUN, before, &after, &show.for_twin(&after, &after));
        if let (Some(twin_before), Some(twin_after)) = (&before.twin, &after.twin) {
            let twin_show = show.for_twin(&after, twin_after);
            lines.extend(self.changes_in_run(TWIN_RUN, twin_before, twin_after, &twin_show));
        }
        lines
    }

    /// The changes between two states of one run, below its name if it has one. Empty if nothing has changed.
    fn changes_in_run(&self, run: usize, before: &Facts, after: &Facts, show: &Visibility) -> Vec<String> {
        let catalog = self.language.catalog();
        let mut lines =
            change::changed_node_lines(&Diagram::of(before, show), &Diagram::of(after, show), catalog);
        if !lines.is_empty()
            && let Some(name) = self.run_name(run)
        {
            lines.insert(0, format!("{name}:"));
        }
        lines
    }

    /// The violations, injected bugs and groups that the picture names. With a twin, each follows the name of its run.
    pub(crate) fn note_lines(&self) -> Vec<String> {
        if !self.draws_nodes() {
            return Vec::new();
        }

        let mut lines = Vec::new();
        for (run, view) in self.run_views().iter().enumerate() {
            let prefix = self.run_name(run).map_or_default(|name| format!("{name}: "));
            let notes = view.board_state.notes.describe(self.language.catalog());
            lines.extend(notes.iter().map(|note| format!("{prefix}{note}")));
        }
        lines
    }

    /// The name that the lesson gives to one of two compared runs.
    fn run_name(&self, run: usize) -> Option<&str> {
        let twin = self.lesson.twin_of_task(self.task_index)?;
        let names = twin.run_names.get(self.language.catalog().language)?;
        Some(names.get(run)?.source.get_ref())
    }

    /// The results of a measurement, one line per option.
    pub(crate) fn measurement_lines(&self) -> Vec<String> {
        let facts = self.facts();
        let Some(shown_measurement) = &facts.shown_measurement else { return Vec::new() };
        let distributions = &shown_measurement.distributions;
        distributions.iter().map(|distribution| self.distribution_line(distribution)).collect()
    }

    /// The median and the 99th percentile of a number. Any other result is worded as in the chart.
    fn distribution_line(&self, distribution: &Distribution) -> String {
        let catalog = self.language.catalog();
        let text = match distribution.quantiles.map(|ranks| ranks.map(chart::format_number)) {
            Some([_min, median, p99, _max]) if !distribution.is_flag => {
                UiText::plain("measure.plain").with("median", median).with("p99", p99)
            }
            _ => chart::bar_label(distribution),
        };

        let name = chart::variant_name(distribution, catalog);
        let result = catalog.format(&text);
        if name.is_empty() { result } else { format!("{name}: {result}") }
    }
}
