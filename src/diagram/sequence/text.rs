//! A sequence diagram as text, with line characters or in ASCII.

use super::Sequence;
use super::lanes::{Lanes, Symbol};
use crate::diagram::export::spelling::{ascii_punctuation, padded};
use crate::i18n::MessageCatalog;
use crate::util::text::{escape_controls, join};
use crate::util::text_layout::{width, wrap};

/// The blank columns between two columns of the table.
const GAP: usize = 2;
/// The widest message column. A longer label pushes its own result to the right.
const MAX_LABEL_WIDTH: usize = 32;
/// Results are not wrapped to fewer columns than this.
const MIN_RESULT_WIDTH: usize = 16;
/// In a terminal with fewer columns, the lanes move together to leave room for the results.
const ROOMY_COLUMNS: usize = 100;
const NARROW_PITCH: usize = 5;

/// The columns of one line of the table.
struct TableLine {
    number: String,
    lanes: String,
    /// The lanes beside the further lines of a wrapped result.
    lanes_below: String,
    label: String,
    result: String,
}

fn column_width(table: &[TableLine], cell: impl Fn(&TableLine) -> &String) -> usize {
    table.iter().map(|line| width(cell(line))).max().unwrap_or(0)
}

fn spell(text: &str, ascii: bool) -> String {
    if ascii { ascii_punctuation(&escape_controls(text)) } else { escape_controls(text).into_owned() }
}

fn characters(symbols: &[Symbol], ascii: bool) -> String {
    symbols.iter().map(|symbol| symbol.character(ascii)).collect()
}

impl Sequence {
    /// The diagram with its headings and its legend. Every line ends with a line break, and nothing is cut. If the width
    /// of a terminal is given, the results are wrapped to it.
    pub fn wrapped_text(&self, columns: Option<usize>, ascii: bool, catalog: &MessageCatalog) -> String {
        let name_width = self.lane_names.iter().map(|name| width(name)).max().unwrap_or(0);
        let mut lanes = Lanes::widely_spaced(self.lane_names.len());
        if columns.is_some_and(|columns| columns < ROOMY_COLUMNS) {
            lanes.columns_per_lane = lanes.columns_per_lane.min(NARROW_PITCH);
        }
        lanes.columns_per_lane = lanes.columns_per_lane.max(name_width + 1);

        let table = self.table(lanes, ascii, catalog);
        let number_width = column_width(&table, |line| &line.number);
        let lanes_width = column_width(&table, |line| &line.lanes) + 1;
        let label_width = column_width(&table, |line| &line.label).min(MAX_LABEL_WIDTH);

        let before_result = |number: &str, lanes: &str, label: &str| {
            let number = " ".repeat(number_width - width(number)) + number;
            let cells = [number, padded(lanes, lanes_width), padded(label, label_width), String::new()];
            join(cells, &" ".repeat(GAP))
        };

        let mut lines = Vec::new();
        for line in table {
            let mut start = before_result(&line.number, &line.lanes, &line.label);
            let room = columns.map(|columns| columns.saturating_sub(width(&start)));
            let parts = match room {
                Some(room) if room >= MIN_RESULT_WIDTH => wrap(&line.result, room),
                _ => vec![line.result],
            };
            for part in parts {
                lines.push(start + &part);
                start = before_result("", &line.lanes_below, "");
            }
        }

        let legend = lanes.legend(&self.rows, ascii, catalog);
        if !legend.is_empty() {
            lines.push(" ".repeat(number_width + GAP) + &legend.join("   "));
        }
        lines.iter().map(|line| format!("{}\n", line.trim_end())).collect()
    }

    /// The headings, and a line for each row.
    fn table(&self, lanes: Lanes, ascii: bool, catalog: &MessageCatalog) -> Vec<TableLine> {
        let names: String = self.lane_names.iter().map(|name| padded(name, lanes.columns_per_lane)).collect();
        let mut table = vec![TableLine {
            number: spell(catalog.get("sequence.step"), ascii),
            lanes: spell(names.trim_end(), ascii),
            lanes_below: String::new(),
            label: spell(catalog.get("sequence.message"), ascii),
            result: spell(catalog.get("sequence.result"), ascii),
        }];

        for row in &self.rows {
            table.push(TableLine {
                number: spell(&row.step_label(), ascii),
                lanes: characters(&lanes.draw(row), ascii),
                lanes_below: characters(&lanes.empty_row(row), ascii),
                label: spell(&row.label, ascii),
                result: spell(&row.result, ascii),
            });
        }
        table
    }
}
