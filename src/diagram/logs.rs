//! The logs of all nodes as a figure like Figure 7 of the Raft paper: a row for each node and a box for each entry.
//!
//! The figure is the lab's node table, so in Paxos its columns are ballots, and in two-phase commit transactions.

use super::export::canvas::{self, Anchor, Canvas, Point, text_width};
use super::export::spelling::{ascii_punctuation, mermaid_diagram, mermaid_text, padded, with_short_values};
use super::overview;
use crate::i18n::MessageCatalog;
use crate::model::overview::{CardKind, NodeRow, NodeTable, ReplacedEntry, Tile};
use crate::model::{NodeId, UiText};
use crate::sim::Step;
use crate::sim::history::History;
use crate::sim::history::reader::HistoryReader;
use crate::sim::history::timeline::Timeline;
use crate::util::text::{escape_controls, join};
use crate::util::text_layout::width;

/// The columns of the node table that are shown before the entries.
const STATE_COLUMNS: [&str; 6] = ["role", "term", "view", "promise", "accepted", "balance"];
/// A grid has at least this many columns after its anchor, if the log is that long.
const GRID_REACH: u64 = 32;
const COMMITTED: &str = "✓";
/// Sizes in the SVG, in pixels.
const MARGIN: f32 = 16.0;
const ROW_HEIGHT: f32 = 40.0;
/// The share of a row's height that a box takes.
const BOX_SHARE: f32 = 0.85;
/// More overwritten entries of one node are only counted.
const MAX_NAMED_ENTRIES: usize = 3;

/// A table of texts and boxes, which can be written as text, SVG or Mermaid.
#[derive(Clone, Debug)]
pub(crate) struct LogFigure {
    title: String,
    /// The headings, and then a row for each node. All rows have the same length.
    rows: Vec<Vec<Cell>>,
    /// The lines below the figure.
    pub notes: Vec<String>,
}

#[derive(Clone, Debug, Default)]
struct Cell {
    text: String,
    /// The hue of the box around an entry; `None` for a text without a box.
    hue: Option<u64>,
    /// Whether it tells of a rejection or a loss.
    is_setback: bool,
}

impl Cell {
    fn new(text: &str) -> Cell {
        Cell { text: escape_controls(text).into_owned(), ..Cell::default() }
    }

    /// The box of an entry, with its term and its commit mark.
    fn of_tile(tile: &Tile, catalog: &MessageCatalog) -> Cell {
        let text = with_short_values(&catalog.format(&tile.text), catalog.names());
        let mark = if tile.committed { COMMITTED } else { "" };
        let parts = [tile.epoch_label.as_str(), &text, mark];
        let label = join(parts.iter().filter(|part| !part.is_empty()), " ");
        Cell { hue: Some(tile.hue), is_setback: tile.is_rejection, ..Cell::new(&label) }
    }

    /// Names the entries that a node has overwritten, if there are any.
    fn of_replaced(node: NodeId, replaced: &[ReplacedEntry], catalog: &MessageCatalog) -> Cell {
        let own = replaced.iter().filter(|entry| entry.node == node);
        let names: Vec<String> = own.map(|entry| Cell::of_tile(&entry.tile, catalog).text).collect();
        if names.is_empty() {
            return Cell::default();
        }

        let text = UiText::plain("table.replaced")
            .with("text", names.join(&catalog.comma()))
            .with("count", names.len());
        let is_short = names.len() > MAX_NAMED_ENTRIES;
        Cell { is_setback: true, ..Cell::new(&catalog.format_as(&text, is_short)) }
    }

    fn svg_width(&self) -> f32 {
        text_width(&self.text) + MARGIN
    }
}

impl LogFigure {
    /// The logs after this step, or after the current one if that is earlier.
    pub fn of(history: &History, step: u64, catalog: &MessageCatalog) -> LogFigure {
        let step = step.min(Timeline::of(history).current_step_number());
        LogFigure::of_table(&table_after(history, step), step, catalog)
    }

    /// The logs at the end of a part of a run, with the entries that were overwritten from its first step on.
    pub fn with_overwrites_since(first_step: u64, history: &History, catalog: &MessageCatalog) -> LogFigure {
        let step = Timeline::of(history).current_step_number();
        let table = table_after(history, step);
        let mut figure = LogFigure::of_table(&table, step, catalog);
        let heading = UiText::plain("sequence.logs-at-end").with("text", table.title.clone());
        figure.rows[0][0] = Cell::new(&catalog.format(&heading));

        let replaced = replaced_since(first_step, history, &table);
        if !replaced.is_empty() {
            figure.rows[0].push(Cell::default());
            for (row, node) in figure.rows[1..].iter_mut().zip(shown_nodes(&table)) {
                row.push(Cell::of_replaced(node.id, &replaced, catalog));
            }
        }
        figure
    }

    fn of_table(table: &NodeTable, step: u64, catalog: &MessageCatalog) -> LogFigure {
        let mut legend = table.legend.clone().with("mark", String::from(COMMITTED));
        let mut tiles = table.grid.columns.iter().flat_map(|column| column.tiles.iter().flatten());
        if let Some(key) = table.legend_without_commits
            && !tiles.any(|tile| tile.committed)
        {
            legend.key = key.into();
        }

        let mut notes = vec![catalog.format(&legend)];
        let first = table.grid.columns.first().map_or(1, |column| column.position);
        if first > 1 {
            notes.push(catalog.format(&UiText::plain("sequence.logs-omitted").with("count", first - 1)));
        }

        let title = UiText::plain("sequence.logs-title").with("text", table.title.clone()).with("step", step);
        LogFigure { title: catalog.format(&title), rows: cells(table, catalog), notes }
    }

    /// Whether any node has an entry, or has answered a ballot.
    pub fn has_entries(&self) -> bool {
        self.rows.iter().flatten().any(|cell| cell.hue.is_some())
    }

    /// The number of rows of the table, with its headings.
    pub fn row_count(&self) -> usize {
        self.rows.len()
    }

    fn column_count(&self) -> usize {
        self.rows.first().map_or(0, Vec::len)
    }

    /// The width of each column, which is that of its widest cell.
    fn widths<T: Copy + Default + PartialOrd>(&self, measure: impl Fn(&Cell) -> T) -> Vec<T> {
        let mut widths = vec![T::default(); self.column_count()];
        for row in &self.rows {
            for (widest, cell) in widths.iter_mut().zip(row) {
                let width = measure(cell);
                if width > *widest {
                    *widest = width;
                }
            }
        }
        widths
    }

    /// The figure as text, with each entry in brackets.
    pub fn text(&self, ascii: bool) -> String {
        let widths = self.widths(|cell| width(&spell(&cell.text, ascii)));

        let mut lines = Vec::new();
        for row in &self.rows {
            let mut line = String::new();
            for (cell, width) in row.iter().zip(&widths) {
                let text = padded(&spell(&cell.text, ascii), *width);
                line += &if cell.hue.is_some() { format!("[{text}]") } else { format!(" {text} ") };
            }
            lines.push(line);
        }
        lines.extend(self.notes.iter().map(|note| format!(" {}", spell(note, ascii))));

        lines.iter().map(|line| format!("{}\n", line.trim_end())).collect()
    }

    pub fn svg(&self, catalog: &MessageCatalog) -> String {
        let notes_width = self.notes.iter().map(|note| text_width(note) + MARGIN).fold(0.0, f32::max);
        let width = self.table_width().max(notes_width) + 2.0 * MARGIN;
        let height = row_middle(self.row_count() + self.notes.len()) - ROW_HEIGHT / 2.0;
        let mut canvas = Canvas::new((width, height), &self.title, catalog);

        self.draw_table(&mut canvas, (MARGIN, MARGIN / 2.0), ROW_HEIGHT);
        for (index, note) in (self.row_count()..).zip(&self.notes) {
            canvas.text((MARGIN * 1.5, row_middle(index)), Anchor::Start, note, canvas::DIM_COLOR);
        }
        canvas.finish()
    }

    /// The width of the drawn table in pixels.
    pub fn table_width(&self) -> f32 {
        self.widths(Cell::svg_width).iter().sum()
    }

    /// Draws the table without its notes, from its top left corner.
    pub fn draw_table(&self, canvas: &mut Canvas, (left, top): Point, row_height: f32) {
        let widths = self.widths(Cell::svg_width);
        let box_height = row_height * BOX_SHARE;
        for (index, row) in self.rows.iter().enumerate() {
            let mut x = left;
            let y = top + row_height * (index as f32 + 0.5);
            let usual_color = if index == 0 { canvas::DIM_COLOR } else { canvas::TEXT_COLOR };
            for (cell, width) in row.iter().zip(&widths) {
                if let Some(hue) = cell.hue {
                    let fill = if cell.is_setback {
                        canvas::BACKGROUND_COLOR
                    } else {
                        canvas::background_color(hue)
                    };
                    canvas.rectangle(
                        (x, y - box_height / 2.0),
                        (*width, box_height),
                        fill,
                        canvas::TEXT_COLOR,
                    );
                }
                let color = if cell.is_setback { canvas::BAD_COLOR } else { usual_color };
                canvas.text((x + width / 2.0, y), Anchor::Middle, &cell.text, color);
                x += width;
            }
        }
    }

    /// A block diagram, which is Mermaid's only kind of grid.
    pub fn mermaid(&self) -> String {
        let mut lines = vec![format!("columns {}", self.column_count())];
        let mut styles = Vec::new();
        for (index, row) in self.rows.iter().enumerate() {
            let mut blocks = Vec::new();
            for (column, cell) in row.iter().enumerate() {
                if cell.text.is_empty() {
                    blocks.push(String::from("space"));
                    continue;
                }
                let id = format!("r{index}c{column}");
                blocks.push(format!("{id}[\"{}\"]", mermaid_text(&cell.text)));
                styles.push(match cell.hue {
                    Some(hue) => format!(
                        "style {id} fill:{},color:{}",
                        canvas::background_color(hue),
                        canvas::TEXT_COLOR
                    ),
                    None => format!("style {id} fill:none,stroke:none"),
                });
            }
            lines.push(blocks.join(" "));
        }

        lines.extend(styles);
        mermaid_diagram("block-beta", &lines)
    }
}

/// The node table after a step of the current path.
fn table_after(history: &History, step: u64) -> NodeTable {
    let moment = Timeline::of(history).moment_id(step).unwrap_or(0);
    let (sim, _) = history.replay(moment);
    let facts = sim.facts();

    // A grid has only the columns around its anchor, so the anchor is moved to show the end of a long log.
    let grid_len = overview::after_step_from_facts(history, moment, None, &facts, None).table.grid.len;
    let anchor = grid_len.saturating_sub(GRID_REACH).max(1);
    overview::after_step_from_facts(history, moment, None, &facts, Some(anchor)).table
}

/// The entries in the columns of the final table that were overwritten in this step or later.
fn replaced_since(first_step: u64, history: &History, table: &NodeTable) -> Vec<ReplacedEntry> {
    let timeline = Timeline::of(history);
    let first_position = table.grid.columns.first().map_or(1, |column| column.position);
    let first_step = first_step.max(1);
    let mut reader = HistoryReader::new(history, timeline.moment_id(first_step - 1).unwrap_or(0));

    let mut replaced = Vec::new();
    for moment in (first_step..=timeline.current_step_number()).filter_map(|step| timeline.moment_id(step)) {
        if let Some(step) = reader.move_to(history, moment)
            && may_overwrite(&step, first_position)
        {
            let before = history.replay(timeline.moment_id(step.number - 1).unwrap_or(0)).0.facts();
            let after = reader.cluster().facts();
            let overview = overview::after_step_from_facts(
                history,
                moment,
                Some(&before),
                &after,
                Some(table.grid.anchor),
            );
            replaced.extend(overview.table.grid.replaced);
        }
    }
    replaced.retain(|entry| entry.position >= first_position);
    replaced
}

/// Whether a step does more than append to a log that reaches this position. Comparing two tables costs far more.
fn may_overwrite(step: &Step, first_position: u64) -> bool {
    let logs = step.before_and_after.as_ref().and_then(|(before, after)| before.log().zip(after.log()));
    logs.is_some_and(|(old, new)| {
        old.last_index() >= first_position && old.common_prefix_len(&new) < old.last_index()
    })
}

/// A proposer that is no acceptor has nothing to show.
fn shown_nodes(table: &NodeTable) -> impl Iterator<Item = &NodeRow> {
    table.rows.iter().filter(|node| node.kind != CardKind::OnlyProposer)
}

fn spell(text: &str, ascii: bool) -> String {
    if ascii { ascii_punctuation(text) } else { text.into() }
}

/// The vertical middle of a row of the SVG.
fn row_middle(row: usize) -> f32 {
    MARGIN / 2.0 + ROW_HEIGHT * (row as f32 + 0.5)
}

/// The headings, and a row for each node: its name, its state and its entries.
fn cells(table: &NodeTable, catalog: &MessageCatalog) -> Vec<Vec<Cell>> {
    let state: Vec<_> = table.columns.iter().filter(|column| STATE_COLUMNS.contains(&column.id)).collect();
    let has_role = state.iter().any(|column| column.id == "role");

    let mut headings = vec![Cell::default()];
    headings.extend(state.iter().map(|column| Cell::new(&catalog.format(&column.heading))));
    headings.extend(table.grid.columns.iter().map(|column| Cell::new(&catalog.format(&column.heading))));

    let mut rows = vec![headings];
    for node in shown_nodes(table) {
        let index = node.id.index();
        // Without a column of roles, the name says that a node is down.
        let name = if node.up || has_role {
            catalog.names().of(node.id).into()
        } else {
            catalog.format(&UiText::plain("sequence.logs-down").with("node", node.id))
        };

        let mut row = vec![Cell::new(&name)];
        row.extend(state.iter().map(|column| Cell::new(&catalog.format(&column.cells[index].text))));
        for column in &table.grid.columns {
            let tile = column.tiles.get(index).and_then(Option::as_ref);
            row.push(tile.map_or_else(Cell::default, |tile| Cell::of_tile(tile, catalog)));
        }
        rows.push(row);
    }
    rows
}
