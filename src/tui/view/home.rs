//! The home screen: the next lesson, the Paxos and Raft labs, and sections that open in place.

use super::cluster_diagram::{self, Scene};
use super::pixels::Canvas;
use super::{Painter, article, below, course, cut, review, to_area, width, wrap};
use crate::diagram::Diagram;
use crate::diagram::placement::Placement;
use crate::lesson::course::{lessons_of, route, section_title};
use crate::lesson::library::{LessonCard, library};
use crate::lesson::{index, tracks};
use crate::practice::placement::MAX_QUESTIONS;
use crate::practice::{CASES, all_rules};
use crate::progress::status::LessonStatus;
use crate::tui::state::home::{ARTICLE, CHOICE, CLOSING, HomeItem, INCIDENTS, LABS, PRACTICE, REVIEW, SHORT};
use crate::tui::state::{Home, State, UiCommand};
use crate::tui::terminal::IN_BROWSER;
use ratatui::{layout::Rect, style::Style};

const LOW: u16 = 18; // rows of a screen without empty rows in the list
const HIGH: u16 = 30; // minimum height at which the next lesson is separated from the list
/// The name of the program in pixels, and its width.
const LOGO: (&str, usize) =
    ("###.#.#.##..###.##.#...#.#.#.#.#.#.#.####.###.#.#.#.#.#.#..#..#..#.#.#.#.#.####..#..#.#.###.##.", 19);
/// The minimum width for showing the list beside the animation, and the width of the list.
const SIDE_BY_SIDE: (u16, u16) = (100, 52);
const LOGO_ROWS: u16 = 7; // including the empty rows around it
const NARROW: u16 = 60; // columns below which descriptions need more rows than usual
const DESCRIPTION_ROWS: usize = 2; // usual rows of a description
const MIN_RING_ROWS: u16 = 8; // minimum rows of a ring

#[derive(Default)]
pub struct HomeLine {
    item: Option<usize>, // `None` for an empty line
    pub inset: u16,      // indentation
    pub text: String,
    pub detail: String,
    pub description: Vec<String>, // a description in a few sentences
}

pub fn draw(painter: &mut Painter<'_>, area: Rect, state: &State) {
    let (theme, catalog, home) = (painter.theme, painter.catalog, &state.home);
    if home.open == Some(ARTICLE) && home.filter.is_none() {
        return article::draw(painter, area, state);
    }
    if home.open == Some(REVIEW) && home.filter.is_none() {
        return review::draw(painter, area, state);
    }
    if home.course_page().is_some() {
        let choices = lines(state, true);
        let list = course::draw(painter, area, state, choices.len());
        return items(painter, list, &choices, home.selected);
    }
    painter.put(area, (1, 0), "synod", theme.dim);
    draw_settings(painter, area);
    let (low, is_wide) = (area.height < LOW, area.width >= SIDE_BY_SIDE.0);
    let columns = if is_wide { SIDE_BY_SIDE.1 } else { area.width.min(72).saturating_sub(2) };
    let head = head(state, columns);
    let lines = lines(state, area.height < HIGH);
    let inner = Rect { y: 1, height: area.height.saturating_sub(2 + u16::from(!low)), ..area };
    // On a narrow screen, the animation leaves room for the longest description.
    let longest = || lines.iter().map(|line| description(&line.description, columns, u16::MAX).len()).max();
    let about_rows = if area.width < NARROW { longest().unwrap_or(0) } else { DESCRIPTION_ROWS };
    let needed = (1 + about_rows + head.len() + lines.len()) as u16;
    let left = if is_wide { area.width - columns - 2 } else { (area.width - columns) / 2 };
    let mut top = inner.y + 1 - u16::from(low);
    if is_wide {
        if inner.height > needed + LOGO_ROWS {
            let mut canvas = Canvas::new(Rect::new(left, top, columns, LOGO_ROWS), theme);
            canvas.stamp((left, top * 2 + 2), LOGO, 2, theme.pixel_color());
            canvas.render(painter.buffer);
            top += LOGO_ROWS;
        }
        draw_animation(painter, Rect::new(1, inner.y + 1, left - 3, inner.height.saturating_sub(2)), home);
    } else {
        let free = inner.height.saturating_sub(needed + 1);
        let rows = if free >= MIN_RING_ROWS { free } else { free.min(1) };
        draw_animation(painter, Rect { height: rows, ..inner }, home);
        top = inner.y + rows + u16::from(rows > 0 && !low);
    }
    let list = Rect::new(left, top, columns, inner.bottom().saturating_sub(top));
    for ((text, style), row) in head.iter().zip(list.rows()) {
        painter.put(row, (row.x, row.y), text, *style);
    }
    if let Some(filter) = &home.filter {
        painter.hit_map.cursor = Some((list.x + 2 + filter.column() as u16, list.y));
    }
    let list = below(list, head.len() as u16);
    let rows = (lines.len() as u16).min(list.height);
    items(painter, Rect { height: rows, ..list }, &lines, home.selected);
    let (selected, rest) =
        (lines.iter().filter(|line| line.item == Some(home.selected)), below(list, rows + 1));
    for (line, row) in
        selected.flat_map(|line| description(&line.description, columns, rest.height)).zip(rest.rows())
    {
        painter.put(row, (row.x, row.y), &line, theme.dim);
    }
    if lines.is_empty() {
        painter.put(list, (list.x, list.y), catalog.get("home.none"), theme.dim);
    }
}

/// The rows above the list: the search, or the tagline.
fn head(state: &State, columns: u16) -> Vec<(String, Style)> {
    let (theme, catalog, home) = (state.theme, state.catalog(), &state.home);
    let mut head: Vec<(String, Style)> = Vec::new();
    if let Some(filter) = &home.filter {
        head.push((format!("/ {}▏", filter.text()), theme.accent));
        let absent =
            index::absent(&filter.text()).map(|name| catalog.fill("home.absent", &[("name", name.into())]));
        let message = absent.iter().flat_map(|message| wrap(message, columns.into()));
        head.extend(message.map(|line| (line, theme.strong)));
    } else if !home.show_all && home.open != Some(PRACTICE) {
        let welcome = wrap(&course::headline(state), columns.into());
        head.extend(welcome.into_iter().map(|line| (line, theme.strong)));
    }
    head.extend((!head.is_empty()).then(Default::default));
    head
}

/// Wraps as many whole sentences of a description as fit into `rows`.
fn description(paragraphs: &[String], columns: u16, rows: u16) -> Vec<String> {
    let text = paragraphs.join("\n");
    let is_end =
        |(index, mark): &(usize, &str)| !mark.is_ascii() || text[index + 1..].starts_with([' ', '\n']);
    let ends =
        text.rmatch_indices(['.', '?', '。', '？']).filter(is_end).map(|(index, mark)| index + mark.len());
    let wrapped =
        |end: usize| text[..end].lines().flat_map(|line| wrap(line, columns.into())).collect::<Vec<_>>();
    std::iter::once(text.len())
        .chain(ends)
        .map(wrapped)
        .find(|lines| lines.len() <= rows.into())
        .unwrap_or_default()
}

/// An animated cluster that goes through a crash and a partition.
pub fn draw_animation(painter: &mut Painter<'_>, area: Rect, home: &Home) {
    let Some(playback) = home.playback.as_ref().filter(|_| area.height > 0) else { return };
    let mut diagrams: Vec<&Diagram> = vec![&playback.animation.start];
    diagrams.extend(playback.animation.rounds.iter().map(|round| &round.picture));
    let placement = Placement::new(to_area(area), &diagrams, painter.catalog);
    cluster_diagram::draw(painter, &placement, &Scene::of_frame(playback.frame()));
}

/// As much of the list as fits around the selected item.
fn items(painter: &mut Painter<'_>, area: Rect, lines: &[HomeLine], selected: usize) {
    let theme = painter.theme;
    let is_long = lines.len() > usize::from(area.height);
    let room = usize::from(area.height).saturating_sub(usize::from(is_long));
    let index = lines.iter().position(|line| line.item == Some(selected)).unwrap_or(0);
    let first = (index + 2).saturating_sub(room).min(lines.len().saturating_sub(room));
    for (line, row) in lines.iter().skip(first).take(room).zip(area.rows()) {
        let Some(item) = line.item else { continue };
        let (mut style, mut dim) = (theme.text, theme.dim);
        if item == selected {
            (style, dim) = (theme.highlight, theme.highlight);
            painter.clear(row, style);
        }
        let start = area.x + 1 + line.inset;
        // A text at the right that does not fit is reduced to its symbol.
        let has_room = |beside: &str| {
            usize::from(start) + width(&line.text) + width(beside) + 1 < usize::from(row.right())
        };
        let sign =
            || line.detail.split_whitespace().next().filter(|word| width(word) <= 2).unwrap_or_default();
        let beside = if has_room(&line.detail) { &line.detail } else { sign() };
        let second = row.right().saturating_sub(width(beside) as u16 + 1);
        // The name of an item has priority over the text at the right.
        let text = cut(&line.text, usize::from(row.right().saturating_sub(start)), theme.glyphs.more);
        painter.put(row, (start, row.y), &text, style);
        if usize::from(start) + width(&text) < usize::from(second) {
            painter.put(row, (second, row.y), beside, dim);
        }
        painter.click(row, Some(UiCommand::SelectIndex(item)));
    }
    if is_long && lines.len() > first + room {
        let text = format!("{} {}", theme.glyphs.scroll.1, painter.catalog.get("home.more"));
        painter.put(area, (area.x + 1, area.bottom() - 1), &text, theme.dim);
    }
}

/// The selected item with its description.
pub fn screen_reader_lines(state: &State) -> Vec<String> {
    let selected = lines(state, false).into_iter().find(|line| line.item == Some(state.home.selected));
    let query = state.home.filter.as_ref().map(|filter| format!("/ {}", filter.text()));
    let selected =
        selected.map_or(Vec::new(), |line| [vec![line.text, line.detail], line.description].concat());
    query.into_iter().chain(selected).filter(|text| !text.is_empty()).collect()
}

/// Draws the language and detail settings at the right of the first row.
fn draw_settings(painter: &mut Painter<'_>, area: Rect) {
    let mut end = area.right().saturating_sub(1);
    for (key, name, command) in
        [("L", "keys.language", UiCommand::Language), ("F", "keys.words", UiCommand::ToggleDetail)]
    {
        let text = format!("{key} {}", painter.catalog.get(name));
        let start = end.saturating_sub(width(&text) as u16);
        painter.put(area, (start, 0), &text, painter.theme.dim);
        painter.click(Rect::new(start, 0, end - start, 1), Some(command));
        end = start.saturating_sub(2);
    }
}

/// The list, with the contents of open items below them.
#[allow(clippy::too_many_lines, reason = "a row for each sort of entry")]
pub fn lines(state: &State, low: bool) -> Vec<HomeLine> {
    let (home, catalog) = (&state.home, state.catalog());
    let is_found = home.filter.is_some();
    let indent = if is_found { 0 } else { 3 };
    let get = |key: &str| catalog.get(key).to_string();
    let count = |key: &str, count: usize| catalog.fill(key, &[("count", count.into())]);
    let minutes = |card: &LessonCard| count("learn.minutes", card.minutes as usize);
    let lab = || String::from(if is_found { catalog.get("keys.lab") } else { "" });
    let objective = |card: &LessonCard| match home.lesson_status(card) {
        status if card.is_secret() && status != LessonStatus::Finished => Vec::new(),
        _ => vec![get("home.objective"), card.objective(catalog.language).into()],
    };
    let about = |key: &str| vec![get(key)];
    let mut lines = Vec::new();
    for (index, item) in home.items(state.language).into_iter().enumerate() {
        let (inset, text, beside, about) = match item {
            HomeItem::Continue(_) if home.is_new() => {
                (0, get("home.begin"), course::length(route(), catalog), about("course.about"))
            }
            HomeItem::Continue(card) => {
                let title = [("title", card.title(catalog.language).to_string().into())];
                let text = catalog.fill("home.go-on", &title);
                (0, text, task_position(state).unwrap_or_else(|| minutes(card)), objective(card))
            }
            HomeItem::Part(card) => {
                let protocol = [("protocol", get(&format!("chapter.{}", card.chapter)).into())];
                let length = course::length(lessons_of(card.chapter), catalog);
                (0, catalog.fill("course.part-first", &protocol), length, Vec::new())
            }
            HomeItem::Section(CHOICE) => (0, get("course.to-choice"), String::new(), about("course.choose")),
            HomeItem::Section(CLOSING) => (0, get("course.to-closing"), String::new(), Vec::new()),
            HomeItem::Optional => {
                let optional = count("home.lessons", library().len() - route().count());
                (0, get("course.optional-chapters"), optional, Vec::new())
            }
            HomeItem::Lesson(card) => {
                let beside = format!("{}  {}", status_glyph(home.lesson_status(card), state), minutes(card));
                (2 * indent, card.heading(catalog.language), beside, objective(card))
            }
            HomeItem::FeaturedLab(entry) => {
                let name = entry.profile.name;
                let title =
                    catalog.fill("home.lab", &[("protocol", get(&format!("protocol.{name}")).into())]);
                (0, title, get(&format!("home.{name}-topics")), about(&format!("home.about-{name}")))
            }
            HomeItem::Lab(entry) => {
                let about = about(&format!("home.about-{}", entry.profile.name));
                (indent, get(&format!("protocol.{}", entry.profile.name)), lab(), about)
            }
            HomeItem::Incident(name) => {
                let preface = tracks::outage(name).map(|outage| outage.preface(catalog));
                (indent, get(&format!("incident.{name}")), String::new(), Vec::from_iter(preface))
            }
            HomeItem::Judge if IN_BROWSER => {
                (indent, get("home.judge"), get("browser.judge"), about("browser.about-judge"))
            }
            HomeItem::Judge => (indent, get("home.judge"), "synod judge".into(), about("home.about-judge")),
            HomeItem::Write => (0, get("home.write"), "synod write".into(), about("home.about-write")),
            HomeItem::All => {
                let marks = home.show_all.then(|| status_legend(state));
                let about = about("home.about-all").into_iter().chain(marks).collect();
                (0, get("home.all"), count("home.lessons", library().len()), about)
            }
            HomeItem::Practice => {
                let beside =
                    if home.reviews_due > 0 { count("home.waits", home.reviews_due) } else { String::new() };
                (0, get("home.practice"), beside, about("home.about-practice"))
            }
            HomeItem::Round(protocol) => {
                let values = [("protocol", get(&format!("protocol.{protocol}")).into())];
                let rules: Vec<_> = all_rules(protocol).collect();
                let left = state.paused_practice.as_ref().filter(|left| left.is_about(&rules));
                let left = left.and_then(|left| left.round()).map(|round| round.message());
                let takes = left.map_or(get("home.round-takes"), |task| {
                    catalog.fill("story.place", &[("task", task.into()), ("tasks", CASES.into())])
                });
                (indent, catalog.fill("home.round", &values), takes, about("home.about-round"))
            }
            HomeItem::NightShift => (indent, get("night.title"), String::new(), about("night.about")),
            HomeItem::Saboteur => (indent, get("saboteur.title"), String::new(), about("saboteur.about")),
            HomeItem::Rules(protocol) => {
                let values = [("protocol", get(&format!("protocol.{protocol}")).into())];
                (indent, catalog.fill("home.rules", &values), String::new(), about("home.about-rules"))
            }
            HomeItem::Rule(rule) => {
                let mastery = status_glyph(home.rule_status(rule.name), state).into();
                (
                    indent,
                    format!("  {}", get(&format!("practice.rule.{}", rule.name))),
                    mastery,
                    vec![status_legend(state)],
                )
            }
            HomeItem::Test => {
                (indent, get("home.test"), count("home.questions", MAX_QUESTIONS), about("home.about-test"))
            }
            HomeItem::Section(SHORT) => (0, get("exam.short"), String::new(), about("exam.about-short")),
            HomeItem::Section(REVIEW) => {
                (indent, get("exam.revise"), String::new(), about("exam.about-revise"))
            }
            HomeItem::Answer(card) => (0, card.heading(catalog.language), String::new(), Vec::new()),
            HomeItem::Section(LABS) => (0, get("home.labs"), lab(), about("home.about-labs")),
            HomeItem::PreviousLab => (indent, get("home.kept"), String::new(), Vec::new()),
            HomeItem::Section(INCIDENTS) => {
                (0, get("home.incidents"), String::new(), about("home.about-incidents"))
            }
            HomeItem::Section(ARTICLE) | HomeItem::Statement(_) => {
                (indent, get("home.article"), get("home.article-about"), about("home.about-article"))
            }
            HomeItem::Section(chapter) => {
                let title = section_title(chapter, catalog);
                let dots =
                    home.section_statuses(chapter).into_iter().map(|status| status_glyph(status, state));
                (indent, title, dots.collect(), vec![status_legend(state)])
            }
        };
        lines.push(HomeLine { item: Some(index), inset, text, detail: beside, description: about });
        // The next lesson is separated.
        lines.extend((matches!(item, HomeItem::Continue(_)) && !low).then(HomeLine::default));
    }
    lines
}

/// The position in the next lesson, if it was begun.
fn task_position(state: &State) -> Option<String> {
    let (_, task, tasks) = state.home.next.filter(|(_, task, _)| *task > 0)?;
    let values = [("task", (task + 1).into()), ("tasks", tasks.into())];
    Some(state.catalog().fill("story.place", &values))
}

pub fn status_legend(state: &State) -> String {
    let statuses = [LessonStatus::New, LessonStatus::Begun, LessonStatus::Known, LessonStatus::Finished];
    let signs = statuses.map(|status| String::from(status_glyph(status, state)).into());
    let values: Vec<_> = ["new", "begun", "known", "learnt"].into_iter().zip(signs).collect();
    state.catalog().fill("home.marks", &values)
}

fn status_glyph(status: LessonStatus, state: &State) -> &'static str {
    let glyphs = state.theme.glyphs;
    match status {
        LessonStatus::New => glyphs.follower,
        LessonStatus::Begun => glyphs.candidate,
        LessonStatus::Known => glyphs.yes,
        LessonStatus::Finished => glyphs.leader,
    }
}
