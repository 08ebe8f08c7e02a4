//! CSV for progress reports. It contains text from students' files, which must not be able to make a spreadsheet or a
//! terminal do anything.

use crate::model::lookalike::fold_char;
use crate::util::text::{escape_controls, join};

/// Adds a byte order mark to non-ASCII text, which spreadsheets need to recognize UTF-8.
pub fn with_byte_order_mark(table: String) -> String {
    if table.is_ascii() { table } else { format!("\u{feff}{table}") }
}

/// A CSV field. Spreadsheets must not read any part of it as a formula.
pub fn csv_field(text: &str) -> String {
    // Some spreadsheets split a row at `;`, even inside our quotes. So each part may become a cell of its own.
    let text = join(escape_controls(text).split(';').map(marked_as_text), ";");

    let needs_quotes = text.contains([',', ';', '"']);
    if needs_quotes { format!("\"{}\"", text.replace('"', "\"\"")) } else { text }
}

/// Puts an apostrophe before a cell that would be a formula.
fn marked_as_text(cell: &str) -> String {
    let content = cell.trim_start_matches(|ch: char| ch.is_whitespace() || ch == '"');
    let first = content.chars().next().map(fold_char);

    let is_formula = matches!(first, Some('=' | '+' | '-' | '@'));
    if is_formula { format!("'{cell}") } else { cell.into() }
}
