//! The diagrams of a page: the terminal's cluster diagram in two themes, for the screen and for paper.

use crate::diagram::areas::Area;
use crate::diagram::board::layout::{BoardLayout, BoardSizes};
use crate::diagram::placement::Form;
use crate::diagram::{Animation, Diagram};
use crate::i18n::MessageCatalog;
use crate::i18n::text_layout::width;
use crate::model::overview::{Overview, Round};
use crate::model::text::{escape_markup, join};
use crate::tui::state::HitMap;
use crate::tui::svg::{self, CELL, Rows};
use crate::tui::theme::{Depth, Theme, ThemeName};
use crate::tui::view::cluster_diagram::{self, Scene};
use crate::tui::view::paint::{Painter, to_rect};
use crate::tui::view::{board, tracker};
use ratatui::buffer::{Buffer, Cell};
use ratatui::layout::Rect;
use serde::Serialize;

/// Sizes of a diagram in columns and rows. The smallest one that fits is used, to be readable on phones.
const SIZES: [(u16, u16); 5] = [(42, 16), (50, 19), (60, 23), (72, 27), (88, 28)];
/// The minimum width of a board with a table.
const MIN_TABLE_COLUMNS: u16 = 70;
/// The width at which the lines of a quoted article wrap on a slide.
const ARTICLE_COLUMNS: usize = 70;
/// The rows that a board keeps beside a long article.
const MIN_ROWS: u16 = 12;
/// The width of bar charts.
const BARS: u16 = 60;
/// In milliseconds.
const FRAME: usize = 80;

/// Paints diagrams. Equal rows are stored only once in the file.
pub struct DiagramRenderer {
    themes: [Theme; 2],
    /// Whether the page follows the reader's preference for a light theme.
    follows: bool,
    pub rows: Rows<2>,
}

/// Diagrams for a step, with names if there are several, or the last diagram of an animation.
#[derive(Default, Serialize)]
pub struct PictureMarkup {
    pub sides: Vec<(Option<String>, String)>,
    /// For each frame, its time and the numbers of the rows that change.
    pub frames: String,
}

/// The most columns and rows of a board whose text is at least 16 pixels high on a slide of 1280 by 720 pixels.
#[derive(Clone, Copy)]
pub(super) struct Room {
    columns: u16,
    rows: u16,
    /// Whether the board takes all of it, so that two boards have the same scale.
    is_filled: bool,
}

impl Room {
    /// One board beside the text.
    pub const SINGLE: Room = Room { columns: 88, rows: 28, is_filled: false };
    /// Each of two boards, above the text.
    pub const HALF: Room = Room { columns: 62, rows: 18, is_filled: true };

    /// The room that is left by a quoted article.
    pub fn beside_article<'a>(self, lines: impl Iterator<Item = &'a str>) -> Room {
        let lines: usize = lines.map(|line| width(line.trim_end()).div_ceil(ARTICLE_COLUMNS)).sum();
        // Its lines are a quarter higher than the rows of a board, and it has a margin.
        let taken = if lines == 0 { 0 } else { lines * 5 / 4 + 2 };
        Room { rows: self.rows - taken.min(usize::from(self.rows - MIN_ROWS)) as u16, ..self }
    }
}

/// The smallest board on which all these states fit, or else one that takes the whole room.
pub(super) fn board(
    has_table: bool,
    diagrams: Vec<&Diagram>,
    overviews: &[Overview],
    Room { columns: max_columns, rows: max_rows, is_filled }: Room,
    catalog: &MessageCatalog,
) -> BoardLayout {
    let clients = diagrams.iter().map(|diagram| diagram.clients.len()).max().unwrap_or(0);
    let sizes = BoardSizes::new(has_table, diagrams, overviews, catalog);
    let layout = |(columns, rows): (u16, u16)| {
        sizes.layout(Area { columns: columns.min(max_columns), rows: rows.min(max_rows), ..Area::default() })
    };
    if is_filled {
        return layout((max_columns, max_rows));
    }
    let is_ring = |board: &BoardLayout| board.placement.form == Form::Ring && board.is_complete;
    if has_table {
        let columns = (sizes.table_width() + 2).max(MIN_TABLE_COLUMNS);
        let mut boards = (sizes.min_rows()..max_rows).map(|rows| layout((columns, rows)));
        let found = boards.find(|board| is_ring(board) && board.row_height > 1);
        return found.unwrap_or_else(|| layout((columns, max_rows)));
    }
    let is_whole = |board: &BoardLayout| is_ring(board) && board.placement.clients.len() == clients;
    let large = SIZES.into_iter().map(layout).find(|board| is_whole(board) && board.placement.scale > 0);
    let ring = || SIZES.into_iter().map(layout).find(is_whole);
    large.or_else(ring).unwrap_or_else(|| layout((max_columns, max_rows)))
}

impl DiagramRenderer {
    pub fn new(tone: Option<ThemeName>) -> DiagramRenderer {
        let themes =
            [tone.unwrap_or_default(), ThemeName::Light].map(|tone| Theme::new(tone, Depth::True, false));
        let ground = themes.map(|theme| theme.colors.background);
        DiagramRenderer { themes, follows: tone.is_none(), rows: Rows::new(ground) }
    }

    /// An empty frame in each theme.
    fn blank(&self, area: Rect) -> [Buffer; 2] {
        self.themes.map(|theme| {
            let mut cell = Cell::EMPTY;
            cell.set_style(theme.background);
            Buffer::filled(area, cell)
        })
    }

    fn paint(
        &self,
        mut frame: [Buffer; 2],
        catalog: &'static MessageCatalog,
        paint: impl Fn(&mut Painter<'_>),
    ) -> [Buffer; 2] {
        for (buffer, theme) in frame.iter_mut().zip(self.themes) {
            paint(&mut Painter { buffer, theme, catalog, hit_map: HitMap::default() });
        }
        frame
    }

    /// Paints a state, with the messages of an animation frame or those that stay visible after one.
    pub(super) fn scene(
        &mut self,
        layout: &BoardLayout,
        scene: &Scene<'_>,
        overview: &Overview,
        catalog: &'static MessageCatalog,
    ) -> Vec<usize> {
        let blank = self.blank(to_rect(layout.area));
        self.rows.add(self.paint(blank, catalog, |paint| board::draw(paint, layout, scene.clone(), overview)))
    }

    /// A diagram without animation, or a chart.
    pub(super) fn still(
        &mut self,
        layout: &BoardLayout,
        (diagram, overview): (&Diagram, &Overview),
        catalog: &'static MessageCatalog,
    ) -> String {
        let spreads = &diagram.spreads;
        if spreads.is_empty() {
            let rows = self.scene(layout, &Scene::of_diagram(diagram), overview, catalog);
            return image(to_rect(layout.area), &rows, &alt_text(diagram, &overview.rounds, catalog));
        }
        let area = Rect::new(0, 0, BARS, cluster_diagram::chart_rows(spreads) as u16);
        let chart =
            self.paint(self.blank(area), catalog, |paint| cluster_diagram::draw_chart(paint, area, spreads));
        let rows = self.rows.add(chart);
        image(area, &rows, &alt_text(diagram, &[], catalog))
    }

    /// An animation with one frame for each change. Without animation, only its last frame.
    pub(super) fn animation(
        &mut self,
        layout: &BoardLayout,
        (animation, overviews): &(Animation, Vec<Overview>),
        plays: bool,
        catalog: &'static MessageCatalog,
    ) -> PictureMarkup {
        let (mut frames, mut shown) = (Vec::new(), Vec::new());
        let times: Vec<u64> = (0..animation.ends()).step_by(FRAME).filter(|_| plays).collect();
        // The tracker and the table are painted once for all frames between two steps.
        for times in times.chunk_by(|one, next| animation.steps_done(*one) == animation.steps_done(*next)) {
            let overview = &overviews[animation.steps_done(times[0])];
            let mut scenes: Vec<_> =
                times.iter().map(|time| (*time, Scene::of_frame(animation.at(*time)))).collect();
            scenes.dedup_by(|(_, next), (_, scene)| scene.is_at_rest() && next.is_at_rest());
            let blank = self.blank(to_rect(layout.area));
            let state =
                self.paint(blank, catalog, |paint| board::draw_state(paint, layout, &scenes[0].1, overview));
            for (time, scene) in &scenes {
                let draw =
                    |paint: &mut Painter<'_>| board::draw_network(paint, layout, scene.clone(), overview);
                let rows = self.rows.add(self.paint(state.clone(), catalog, draw));
                if rows != shown {
                    frames.push(frame(*time, &shown, &rows));
                    shown = rows;
                }
            }
        }
        let last = animation.rounds.last().map_or(&animation.start, |round| &round.picture);
        // Lost and refused messages stay visible.
        let moves = animation.rounds.last().into_iter().flat_map(|round| &round.moves);
        let passed = moves.filter(|moved| moved.lost || moved.note.is_rejection()).collect();
        let overview = &overviews[overviews.len() - 1];
        let rows = self.scene(
            layout,
            &Scene { past_messages: passed, ..Scene::of_diagram(last) },
            overview,
            catalog,
        );
        frames.push(frame(animation.ends(), &shown, &rows));
        let diagram = image(to_rect(layout.area), &rows, &alt_text(last, &overview.rounds, catalog));
        PictureMarkup {
            sides: vec![(None, diagram)],
            frames: if plays { frames.join(";") } else { String::new() },
        }
    }

    pub fn style(&self) -> String {
        let [screen, paper] = [0, 1].map(|index| colours(self.themes[index]) + &self.rows.colors(index));
        let light = if self.follows { ", (prefers-color-scheme: light)" } else { "" };
        format!("{screen}\n@media print{light} {{\n{paper}\n}}\n")
    }
}

/// A frame without the rows that stay the same.
fn frame(time: u64, before: &[usize], rows: &[usize]) -> String {
    let changed = rows.iter().enumerate().map(|(index, row)| match before.get(index) == Some(row) {
        true => String::new(),
        false => row.to_string(),
    });
    format!("{time}:{}", join(changed, " ").trim_end())
}

fn image(area: Rect, numbers: &[usize], label: &str) -> String {
    let (wide, high) = (u32::from(area.width) * CELL.0, u32::from(area.height) * CELL.1);
    let (uses, label) = (svg::uses(numbers), escape_markup(label));
    let size = format!("--columns:{};--rows:{}", area.width, area.height);
    format!(
        "<svg class=\"diagram\" viewBox=\"0 0 {wide} {high}\" style=\"{size}\" role=\"img\" \
         aria-label=\"{label}\">{uses}</svg>\n"
    )
}

fn colours(theme: Theme) -> String {
    let palette = theme.colors;
    let named = [
        ("ground", palette.background),
        ("raised", palette.raised),
        ("text", palette.text),
        ("dim", palette.dim),
        ("line", palette.faint),
        ("accent", palette.accent),
        ("good", palette.good),
        ("bad", palette.bad),
    ];
    let named = named.map(|(name, color)| format!("--{name}:{};", svg::color(color).unwrap_or_default()));
    format!(":root{{{}}}\n", named.concat())
}

/// A diagram for screen readers.
fn alt_text(diagram: &Diagram, rounds: &[Round], catalog: &MessageCatalog) -> String {
    let cards = diagram.cards.iter().map(|card| {
        let written = card.entries().into_iter().map(|slip| format!("{} {}", slip.head, slip.text));
        let text = [card.id.to_string(), card.role_text(catalog)].into_iter().chain(card.facts(catalog));
        join(text.chain(written).filter(|part| !part.trim().is_empty()), " ")
    });
    let messages = diagram.notes.iter().map(|note| note.description(catalog));
    join(cards.chain(messages).chain(tracker::describe(rounds, catalog)), "; ")
}
