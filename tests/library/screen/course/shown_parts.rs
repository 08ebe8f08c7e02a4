//! At 80x24, every page of every lesson shows what its `show` asks for and what its text names, in both languages.

use crate::common::tier::{in_parallel, sample};
use crate::screen::course::lesson::{NORMAL, lesson_after};
use crate::screen::course::one_picture::turn_page;
use crate::screen::driver::press_without_frames;
use crate::screen::harness::{render, rows};
use ratatui::buffer::Buffer;
use synod::diagram::Diagram;
use synod::diagram::areas::Area;
use synod::diagram::contents::Card;
use synod::i18n::{Language, MessageCatalog};
use synod::model::overview::NodeTable;
use synod::model::overview::StateColumn;
use synod::model::{ABSENT_TEXT, UiText};
use synod::teaching::lesson::library;
use synod::tui::lesson::LessonScreen;

/// Something that a picture must show in one of these forms.
type Forms = Vec<String>;

/// The rows of an area, without blanks.
fn lines(buffer: &Buffer, area: Area) -> Vec<String> {
    let line =
        |y| (area.column..area.column + area.columns).map(|x| buffer[(x, y)].symbol().trim()).collect();
    (area.row..area.row + area.rows).map(line).collect()
}

fn forms(text: &UiText, catalog: &MessageCatalog) -> Forms {
    vec![catalog.format(text), catalog.fill(&format!("{}-short", text.key), &text.arguments)]
}

/// What must be on a node's card or in its row of the table.
fn node_parts(card: &Card, table: &NodeTable, catalog: &MessageCatalog) -> Vec<Forms> {
    let mut parts = vec![vec![card.id.to_string()]];
    if card.status.is_some() {
        let mut roles = forms(&table.rows[card.id.index()].role, catalog);
        roles.push(card.role_text(catalog));
        parts.push(roles);
    }
    // A node with ballots has the lines of its card in the lab.
    let own_lines = &table.rows[card.id.index()].card_lines;
    let values = card.lines.iter().filter(|line| line.value != ABSENT_TEXT);
    parts.extend(values.flat_map(|line| line.value.split([' ', '/'])).map(|word| vec![word.into()]));
    if has_bands(table) {
        parts.extend(own_lines.iter().map(|line| forms(&line.text, catalog)));
        return parts;
    }

    let cells = leader_columns(table).map(|column| forms(&column.cells[card.id.index()].text, catalog));
    parts.extend(cells.filter(|forms| forms[0] != ABSENT_TEXT));

    // Logs are shown whole.
    for tile in table.grid.columns.iter().filter_map(|column| column.tiles[card.id.index()].as_ref()) {
        parts.push(forms(&tile.text, catalog));
    }
    parts
}

fn has_bands(table: &NodeTable) -> bool {
    table.grid.columns.iter().any(|column| column.ballot_summary.is_some())
}

/// The columns that no card stands for.
fn leader_columns(table: &NodeTable) -> impl Iterator<Item = &StateColumn> {
    table.columns.iter().filter(|column| ["next", "match"].contains(&column.id))
}

/// What must be anywhere in the picture of a run.
fn shared_parts(diagram: &Diagram, table: &NodeTable, catalog: &MessageCatalog) -> Vec<Forms> {
    let mut parts: Vec<Forms> = leader_columns(table).map(|column| forms(&column.heading, catalog)).collect();

    // Older ballots may scroll away, because the accepted proposal is on the card.
    if has_bands(table) {
        let replies = table.grid.columns.iter().rev().take(3).flat_map(|column| &column.tiles).flatten();
        parts.extend(replies.map(|tile| forms(&tile.text, catalog)));
    }

    for client in &diagram.clients {
        // A story has its own words for a request, above an arrow.
        parts.push(vec![catalog.format(&client.command), "▼".into()]);
    }
    parts
}

fn missing_in(text: &str, parts: Vec<Forms>) -> Vec<String> {
    let is_shown = |forms: &Forms| forms.iter().any(|form| text.contains(&form.replace(' ', "")));
    parts.iter().filter(|forms| !is_shown(forms)).map(|forms| forms[0].clone()).collect()
}

/// What the current page should show and does not.
fn missing_parts(screen: &LessonScreen, buffer: &Buffer) -> Vec<String> {
    let catalog = screen.runner.language.catalog();
    let layout = &screen.cached_layout.as_ref().unwrap().layout;
    let picture = lines(buffer, layout.diagram_area).concat();
    // A chart or a picture of shards takes the place of the nodes.
    if !screen.diagram.distributions.is_empty()
        || picture
            .contains(&catalog.fill("board.shard", &[("name", String::from("A").into())]).replace(' ', ""))
    {
        return Vec::new();
    }

    let mut runs = vec![(&screen.diagram, &screen.board_state)];
    runs.extend(screen.twin.iter().map(|twin| (&twin.diagram, &twin.board_state)));

    let mut missing = Vec::new();
    for ((diagram, overview), stage) in runs.into_iter().zip(&layout.diagrams) {
        let whole = lines(
            buffer,
            Area { row: layout.diagram_area.row, rows: layout.diagram_area.rows, ..stage.area },
        );
        missing.extend(missing_in(&whole.concat(), shared_parts(diagram, &overview.table, catalog)));

        let below_network = &whole[usize::from(stage.area.row + stage.area.rows - layout.diagram_area.row)..];
        for card in &diagram.cards {
            let card_area = stage.card_areas.iter().find(|(node, _)| *node == card.id);
            let mut text =
                card_area.map(|(_, card_area)| lines(buffer, *card_area).concat()).unwrap_or_default();
            let is_own = |row: &&String| {
                row.trim_start_matches(|ch: char| !ch.is_alphanumeric()).starts_with(card.id.name())
            };
            text.extend(below_network.iter().filter(is_own).cloned());

            let parts = missing_in(&text, node_parts(card, &overview.table, catalog));
            missing.extend(parts.iter().map(|part| format!("{}: {part}", card.id)));
        }

        if stage.card_areas.iter().any(|(_, card_area)| card_area.rows < 3) {
            missing.push("the frames of the cards".into());
        }

        // The lanes count the messages that they have no row for.
        if overview.in_flight(diagram).next().is_some() {
            let lanes = lines(buffer, stage.area).concat();
            if lanes.contains(['↑', '↓']) || !lanes.contains(['·', '▷', '◁', '╌', '↺']) {
                missing.push("rows for the messages in flight".into());
            }
        }
    }
    missing
}

/// The parts that the text of the page names and the picture lacks. `synod check` covers columns and timers.
fn missing_named_parts(screen: &LessonScreen, buffer: &Buffer) -> Vec<String> {
    let layout = &screen.cached_layout.as_ref().unwrap().layout;
    let picture = lines(buffer, layout.diagram_area);
    let text = lines(buffer, layout.text_area).concat().to_lowercase();

    let has = |marks: &[char]| picture.iter().any(|row| row.contains(marks));
    let parts = [
        (["topline", "最上面一行"], picture.first().is_some_and(|row| row.contains('▸'))),
        (["thetable", "表格"], layout.diagrams.iter().any(|stage| stage.has_table)),
        (["clientrow", "“客户端”"], false),
        (["thearrows", "箭头"], has(&['●'])),
        (["checkmark", "对勾"], has(&['✓'])),
        (["thebars", "进度条"], has(&['━'])),
        (["inthelist", "消息列表"], false),
    ];
    let absent = parts.into_iter().filter(|(_, is_shown)| !is_shown).flat_map(|(names, _)| names);
    absent.filter(|name| text.contains(name)).map(String::from).collect()
}

fn faults_of(id: &str, size: (u16, u16)) -> Vec<String> {
    let mut faults = Vec::new();
    for language in Language::all() {
        let mut state = lesson_after(id, 0, "", language);
        state.size = size;
        loop {
            let buffer = render(&mut state);
            let screen = state.screens.lesson().unwrap();
            let missing = [missing_parts(screen, &buffer), missing_named_parts(screen, &buffer)].concat();
            if !missing.is_empty() {
                let task = screen.runner.task().id.get_ref();
                faults.push(format!(
                    "{id} {task} {:?} lacks {missing:?}\n{}",
                    screen.page(),
                    rows(&buffer).join("\n")
                ));
            }
            if state.hit_map.text_rows_shown_and_below.1 > 0 {
                press_without_frames(&mut state, "space");
            } else if !turn_page(&mut state) {
                break;
            }
        }
    }
    faults
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn every_page_shows_what_it_asks_for() {
    let faults = in_parallel(sample(library(), 30), |card| faults_of(&card.id, NORMAL)).concat();
    assert!(faults.is_empty(), "{} pages:\n{}", faults.len(), faults.join("\n"));
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn parts_that_a_tiny_screen_lacks_are_noticed() {
    assert!(!faults_of("raft-replicate", (40, 12)).is_empty());
}
