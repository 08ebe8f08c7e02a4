//! Writes cells for a terminal with at most sixteen colors.
//!
//! crossterm writes even the ANSI colors as entries of the 256-color palette (`38;5;n`), which such a terminal ignores
//! or takes for blinking.
//!
//! The Linux console has only eight backgrounds, and shows a bright one as its dark counterpart.

use crossterm::{cursor, queue};
use ratatui::buffer::Cell;
use ratatui::style::{Color, Modifier};
use std::io::{self, Write};

/// The code of a background color is that of the foreground color plus this.
const BACKGROUND_OFFSET: u8 = 10;

const MODIFIER_CODES: [(Modifier, u8); 6] = [
    (Modifier::BOLD, 1),
    (Modifier::DIM, 2),
    (Modifier::ITALIC, 3),
    (Modifier::UNDERLINED, 4),
    (Modifier::REVERSED, 7),
    (Modifier::CROSSED_OUT, 9),
];

/// The backgrounds that a terminal has.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum BackgroundSupport {
    Sixteen,
    LinuxConsole,
}

impl BackgroundSupport {
    pub fn of_terminal() -> BackgroundSupport {
        let is_console = std::env::var("TERM").is_ok_and(|term| term.starts_with("linux"));
        if is_console { BackgroundSupport::LinuxConsole } else { BackgroundSupport::Sixteen }
    }

    /// The colors of the text and of the background for a cell.
    fn colors(self, cell: &Cell) -> (Color, Color) {
        if self == BackgroundSupport::Sixteen {
            return (cell.fg, cell.bg);
        }
        // Each has the text that is more readable on it, in the console's palette.
        match cell.bg {
            Color::Black | Color::DarkGray => (Color::White, Color::Black),
            Color::Red | Color::LightRed => (Color::White, Color::Red),
            Color::Yellow | Color::LightYellow => (Color::White, Color::Yellow),
            Color::Blue | Color::LightBlue => (Color::White, Color::Blue),
            Color::Magenta | Color::LightMagenta => (Color::White, Color::Magenta),
            Color::Green | Color::LightGreen => (Color::Black, Color::Green),
            Color::Cyan | Color::LightCyan => (Color::Black, Color::Cyan),
            Color::Gray | Color::White => (Color::Black, Color::Gray),
            Color::Reset | Color::Indexed(_) | Color::Rgb(..) => (cell.fg, cell.bg),
        }
    }
}

/// Writes each cell at its column and row, and then resets the style.
pub(super) fn write_cells(
    out: &mut Vec<u8>,
    cells: &[(u16, u16, &Cell)],
    backgrounds: BackgroundSupport,
) -> io::Result<()> {
    let mut next_position = None;
    let mut style = None;

    for &(column, row, cell) in cells {
        if next_position != Some((column, row)) {
            queue!(out, cursor::MoveTo(column, row))?;
        }
        next_position = Some((column + 1, row));

        if style != Some(cell.style()) {
            write_style(out, cell, backgrounds)?;
            style = Some(cell.style());
        }
        out.write_all(cell.symbol().as_bytes())?;
    }
    write_style(out, &Cell::EMPTY, backgrounds)
}

fn write_style(out: &mut Vec<u8>, cell: &Cell, backgrounds: BackgroundSupport) -> io::Result<()> {
    let (foreground, background) = backgrounds.colors(cell);
    // These terminals show bold as a brighter color, which turns black into gray.
    let modifiers = if foreground == Color::Black { cell.modifier - Modifier::BOLD } else { cell.modifier };

    write!(out, "\x1b[0")?;
    for (modifier, code) in MODIFIER_CODES {
        if modifiers.contains(modifier) {
            write!(out, ";{code}")?;
        }
    }
    if let Some(code) = foreground_code(foreground) {
        write!(out, ";{code}")?;
    }
    if let Some(code) = foreground_code(background) {
        write!(out, ";{}", code + BACKGROUND_OFFSET)?;
    }
    write!(out, "m")
}

/// The code of an ANSI color. Any other color is left to the terminal's default.
fn foreground_code(color: Color) -> Option<u8> {
    let code = match color {
        Color::Black => 30,
        Color::Red => 31,
        Color::Green => 32,
        Color::Yellow => 33,
        Color::Blue => 34,
        Color::Magenta => 35,
        Color::Cyan => 36,
        Color::Gray => 37,
        Color::DarkGray => 90,
        Color::LightRed => 91,
        Color::LightGreen => 92,
        Color::LightYellow => 93,
        Color::LightBlue => 94,
        Color::LightMagenta => 95,
        Color::LightCyan => 96,
        Color::White => 97,
        Color::Reset | Color::Indexed(_) | Color::Rgb(..) => return None,
    };
    Some(code)
}
