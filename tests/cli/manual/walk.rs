//! Follows a guide key by key. The manual's tests and `tools/gallery` share this file, so a guide's pictures show what
//! its keys do.
//!
//! | In the page | Effect |
//! |---|---|
//! | `<!-- screen: ADDRESS -->` | Opens an address as in a link, or `home`. Keys in backticks may follow. |
//! | `<!-- screen: script -->`, `<!-- screen: lesson/TASK -->` | Opens the script or the lesson above it |
//! | A row of a table that begins with the heading *Press* | Presses its keys. The screen must then show each “quotation”. |
//! | A picture, once a screen is open | Is the screen at that moment |

use crossterm::event::KeyCode;
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use synod::i18n::Language;
use synod::storage::settings::Settings;
use synod::tui::app::{State, address, update, view};
use synod::tui::theme::{ColorDepth, Theme, ThemeName};

const SCREEN: Rect = Rect::new(0, 0, 80, 24);
const LESSON_GUIDE: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/docs/write-a-lesson.md");

/// Follows a page, and returns the name and the screen of each of its pictures.
pub fn follow(page: &str) -> Vec<(&str, Buffer)> {
    let mut pictures = Vec::new();
    let mut state = None;
    let mut script = "";
    let mut lesson = "";

    // Every second part is a code block.
    for part in page.split("```") {
        script = part.strip_prefix("synod\n").unwrap_or(script);
        lesson = part.strip_prefix("toml\n").unwrap_or(lesson);

        for paragraph in part.split("\n\n") {
            if let Some(screen) = between(paragraph, "<!-- screen: ", " -->").next() {
                let (screen, keys) = screen.split_once(' ').unwrap_or((screen, ""));
                let opened = match screen {
                    "home" => open(""),
                    "script" => open(&format!("lab={script}")),
                    place if place.starts_with("lesson") => open_lesson(lesson, place),
                    address => open(address),
                };
                press_all(state.insert(opened), keys);
            } else if paragraph.starts_with("| Press |") {
                let state = state.as_mut().expect("a screen is opened before its keys");
                paragraph.lines().skip(2).for_each(|row| follow_row(state, row));
            } else if let Some(state) = &mut state {
                let names = between(paragraph, "](images/", ".svg)");
                pictures.extend(names.map(|name| (name, draw(state))));
            }
        }
    }
    pictures
}

fn follow_row(state: &mut State, row: &str) {
    let (keys, result) = row.split_once(" | ").unwrap();
    press_all(state, keys);

    let screen = lines(&draw(state)).join("\n");
    let words = screen.split_whitespace().collect::<Vec<_>>().join(" ");
    for quotation in between(result, "“", "”") {
        assert!(words.contains(quotation), "{row}\nThe screen lacks “{quotation}”:\n{screen}");
    }
}

fn between<'a>(text: &'a str, start: &'a str, end: &'a str) -> impl Iterator<Item = &'a str> {
    text.split(start).skip(1).filter_map(move |rest| Some(rest.split_once(end)?.0))
}

pub fn open(address: &str) -> State {
    let theme = Theme::new(ThemeName::Dark, ColorDepth::True, false);
    let mut state = State { reduced_motion: true, ..State::new(theme, Language::En, Settings::default()) };
    address::open(&mut state, address);
    wait(&mut state);
    state
}

/// A block that has only a task continues the lesson of the guide.
fn open_lesson(block: &str, place: &str) -> State {
    let guide = std::fs::read_to_string(LESSON_GUIDE).unwrap();
    let example = between(&guide, "```toml\n", "```").next().unwrap();
    let file = if block.starts_with("[[task]]") { [example, block].concat() } else { block.into() };
    let task = place.split_once('/').map_or("", |(_, task)| task);

    let mut state = open("");
    address::open_lesson_link(&mut state, file.as_bytes(), task).unwrap();
    wait(&mut state);
    state
}

fn press_all(state: &mut State, keys: &str) {
    for key in keys.split('`').skip(1).step_by(2) {
        press(state, key);
    }
}

/// Presses a key, named as in the manual.
fn press(state: &mut State, key: &str) {
    let code = match key {
        "→" => KeyCode::Right,
        "←" => KeyCode::Left,
        "↓" => KeyCode::Down,
        "space" => KeyCode::Char(' '),
        "enter" => KeyCode::Enter,
        "esc" => KeyCode::Esc,
        "tab" => KeyCode::Tab,
        letter => KeyCode::Char(letter.parse().unwrap()),
    };
    update::key(state, code.into());
    wait(state);
}

/// Lets time pass until the screen stands still.
fn wait(state: &mut State) {
    // Some work begins only once the screen knows its size.
    draw(state);
    while let Some(time) = update::time_to_next_tick(state) {
        update::tick(state, time);
    }
}

pub fn draw(state: &mut State) -> Buffer {
    synod::tui::widgets::torn::forbid_torn_text();
    state.notice = None;
    let mut screen = Buffer::empty(SCREEN);
    view::render(state, &mut screen);
    screen
}

pub fn lines(screen: &Buffer) -> Vec<String> {
    let rows = screen.content.chunks(usize::from(screen.area.width));
    rows.map(|row| row.iter().map(|cell| cell.symbol()).collect()).collect()
}
