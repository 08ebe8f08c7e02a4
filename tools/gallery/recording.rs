//! Plays the script and records every frame, including those of animations.
//!
//! The script supplies the time, so recordings are reproducible. The SVG is a strip of frames that CSS slides
//! past a viewport. Identical rows are drawn once.

use crate::script::{self, Scene};
use crossterm::event::KeyEvent;
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use std::fmt::Write as _;
use std::time::{Duration, Instant};
use synod::i18n::Language;
use synod::session::Session;
use synod::storage::settings::Settings;
use synod::tui::app::lab_host;
use synod::tui::app::{State, update, view};
use synod::tui::svg::{self, CELL_PIXELS, DistinctRows, FONT_SIZE};
use synod::tui::theme::{ColorDepth, Theme, ThemeName};

/// The height in pixels of the caption with the keys, and of the margins.
const CAPTION: u32 = 36;
const EDGE: u32 = 10;
/// The maximum number of keys in the caption.
const KEYS: usize = 12;
/// The time between two frames of an animation.
const FRAME: Duration = Duration::from_millis(125);
/// The real time after which a search counts as hung.
const SEARCH_LIMIT: Duration = Duration::from_secs(300);

/// A frame, the keys pressed so far in its scene, and how many seconds it is shown.
struct Frame {
    screen: Buffer,
    keys: Vec<&'static str>,
    seconds: f64,
}

pub struct Recording {
    screens: Vec<Frame>,
}

fn capture(state: &mut State) -> Buffer {
    let (columns, rows) = script::SIZE;
    let mut buffer = Buffer::empty(Rect::new(0, 0, columns, rows));
    view::render(state, &mut buffer);
    buffer
}

/// Waits for the background searches. No recorded time passes, so the machine's speed does not show.
fn finish_searches(state: &mut State) {
    let started = Instant::now();
    while state.screens.lab().unwrap().is_searching() {
        assert!(started.elapsed() < SEARCH_LIMIT, "a search does not end");
        std::thread::sleep(Duration::from_millis(1));
        update::tick(state, Duration::ZERO);
    }
}

fn open(scene: &Scene) -> State {
    let theme = Theme::new(ThemeName::Dark, ColorDepth::True, false);
    let mut state = State::new(theme, Language::En, Settings::default());
    lab_host::open_session(&mut state, Session::from_script(scene.start).unwrap().0, None);
    update::skip_animations(&mut state);
    state.notice = None;
    state
}

pub fn record() -> Recording {
    let mut recording = Recording { screens: Vec::new() };
    for scene in script::SCENES {
        let mut state = open(scene);
        let mut keys = Vec::new();
        recording.watch(&mut state, &keys, scene.seconds);
        for press in scene.presses {
            update::key(&mut state, KeyEvent::from(press.key));
            keys.push(press.caption);
            recording.watch(&mut state, &keys, press.seconds);
        }
    }

    let seconds = recording.seconds();
    assert!(seconds <= script::MAX_SECONDS, "the recording takes {seconds} s");
    assert!(recording.ends_in_violation(), "the last frame shows no violation");
    recording
}

impl Recording {
    /// Records the screen for some seconds. A frame that does not change is shown longer.
    fn watch(&mut self, state: &mut State, keys: &[&'static str], seconds: f64) {
        let mut left = seconds;
        while left > 0.0 {
            finish_searches(state);
            let screen = capture(state);
            let shown = left.min(FRAME.as_secs_f64());
            match self.screens.last_mut() {
                Some(last) if last.screen == screen && last.keys == keys => last.seconds += shown,
                _ => self.screens.push(Frame { screen, keys: keys.into(), seconds: shown }),
            }

            update::tick(state, FRAME);
            left -= shown;
        }
    }

    fn seconds(&self) -> f64 {
        self.screens.iter().map(|frame| frame.seconds).sum()
    }

    /// Whether the status line of the last frame has the mark of a violated guarantee.
    fn ends_in_violation(&self) -> bool {
        let screen = &self.screens.last().unwrap().screen;
        (0..screen.area.width).any(|column| screen[(column, 0)].symbol() == "✗")
    }

    /// A looping SVG without JavaScript. With reduced motion it shows the last frame.
    pub fn svg(&self) -> String {
        let (columns, rows) = script::SIZE;
        let (wide, high) = (u32::from(columns) * CELL_PIXELS.0, u32::from(rows) * CELL_PIXELS.1);
        let background = self.screens[0].screen[(0, 0)].bg;
        let mut rows = DistinctRows::new([background]);
        let mut strip = String::new();
        for (index, frame) in self.screens.iter().enumerate() {
            let taken = rows.add_frame([frame.screen.clone()]);
            let _ = writeln!(
                strip,
                "<g transform=\"translate({})\">{}{}</g>",
                wide * index as u32,
                svg::use_elements(&taken),
                caption(&frame.keys, high)
            );
        }
        let last = wide * (self.screens.len() - 1) as u32;
        let (outer, background) = (high + CAPTION, svg::color(background).unwrap_or_default());
        format!(
            "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"-{EDGE} -{EDGE} {} {}\" font-family=\"{}\" \
             font-size=\"{FONT_SIZE}\">\n<rect x=\"-{EDGE}\" y=\"-{EDGE}\" width=\"100%\" height=\"100%\" rx=\"{EDGE}\" \
             fill=\"{background}\"/>\n<style>\npath {{ shape-rendering: crispEdges }} .b {{ font-weight: bold }}\n{}\n{}@media \
             (prefers-reduced-motion: reduce) {{ .frames {{ animation: none; transform: translateX(-{last}px) }} }}\n\
             </style>\n<defs>\n{}</defs>\n<svg width=\"{wide}\" height=\"{outer}\"><g class=\"frames\">\n{strip}</g></svg>\n\
             </svg>\n",
            wide + 2 * EDGE,
            outer + 2 * EDGE,
            svg::FONTS,
            rows.theme_css(0),
            self.keyframes(wide),
            rows.defs(),
        )
    }

    /// The CSS keyframes that move each frame into the viewport.
    fn keyframes(&self, wide: u32) -> String {
        let all = self.seconds();
        let (mut time, mut frames) = (0.0, String::new());
        for (index, frame) in self.screens.iter().enumerate() {
            let (percent, shift) = (100.0 * time / all, wide * index as u32);
            let _ = writeln!(frames, "{percent:.3}% {{ transform: translateX(-{shift}px) }}");
            time += frame.seconds;
        }
        let last = wide * (self.screens.len() - 1) as u32;
        format!(
            "@keyframes frames {{\n{frames}100% {{ transform: translateX(-{last}px) }} }}\n\
             .frames {{ animation: frames {all:.1}s step-end infinite }}\n"
        )
    }
}

/// The keys pressed so far, the newest one in white.
fn caption(keys: &[&str], high: u32) -> String {
    // At the very edge, the outline of the first key would reach into the previous frame.
    let (mut svg, mut x) = (String::new(), CELL_PIXELS.0);
    for (at, name) in keys.iter().enumerate().skip(keys.len().saturating_sub(KEYS)) {
        let wide = CELL_PIXELS.0 * name.chars().count() as u32;
        let (color, line) =
            if at + 1 == keys.len() { ("#eceff5", "#eceff5") } else { ("#8a93a6", "#3a4152") };
        let (top, base) = (high + 8, high + 26);
        let _ = write!(
            svg,
            "<rect x=\"{x}\" y=\"{top}\" width=\"{}\" height=\"26\" rx=\"4\" fill=\"none\" \
             stroke=\"{line}\"/><text x=\"{}\" y=\"{base}\" fill=\"{color}\">{name}</text>",
            wide + 14,
            x + 7,
        );
        x += wide + 24;
    }
    svg
}
