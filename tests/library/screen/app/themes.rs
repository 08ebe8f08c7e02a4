//! The colors: text is readable on every background, and color-blind users can tell meaningful colors apart.
//! This is checked with all colours and with 256. Sixteen colours depend on the terminal: see
//! `assets/themes/dark.toml`.

use crate::common::folders::paths_in;
use crate::screen::driver::press;
use crate::screen::harness::{App, app, home_lab, screen_buffer, session};
use ratatui::buffer::Cell;
use ratatui::style::{Color, Style};
use std::collections::BTreeSet;
use std::path::Path;
use synod::i18n::Language;
use synod::tui::theme::{ColorDepth, Theme, ThemeName};
use unicode_width::UnicodeWidthChar;

/// Depths at which colours are known.
const KNOWN: [ColorDepth; 2] = [ColorDepth::True, ColorDepth::Indexed];
/// Minimum contrast of text: WCAG 2.2, success criterion 1.4.3; for high contrast 1.4.6.
const TEXT: f64 = 4.5;
const HIGH: f64 = 7.0;
/// Minimum contrast of meaningful lines and symbols: success criterion 1.4.11.
const LINES: f64 = 3.0;
/// The frames of panes carry no meaning, and only need to be visible. The high-contrast theme treats them as lines.
const FRAMES: f64 = 1.6;
/// Minimum distance between two colours for terms, in OKLab, where black and white are 1 apart.
const TERMS_APART: f64 = 0.05;
/// Minimum distance between the colors for "holds", "violated" and "needs attention".
const STATES_APART: f64 = 0.06;

/// Linear red, green and blue from 0 to 1, without the gamma of sRGB.
type Light = [f64; 3];

/// The linear value of a colour.
fn light(colour: Color) -> Light {
    let bytes = match colour {
        Color::Rgb(red, green, blue) => [red, green, blue],
        Color::Indexed(place @ 16..=231) => {
            let step = |digit: u8| [0, 95, 135, 175, 215, 255][usize::from(digit % 6)];
            let place = place - 16;
            [step(place / 36), step(place / 6), step(place)]
        }
        Color::Indexed(place @ 232..) => [8 + 10 * (place - 232); 3],
        other => panic!("nobody knows what {other} looks like"),
    };
    bytes.map(|byte| {
        let part = f64::from(byte) / 255.0;
        if part <= 0.040_45 { part / 12.92 } else { ((part + 0.055) / 1.055).powf(2.4) }
    })
}

fn times(matrix: [[f64; 3]; 3], vector: [f64; 3]) -> [f64; 3] {
    matrix.map(|row| row.iter().zip(vector).map(|(one, other)| one * other).sum())
}

/// The contrast by WCAG 2, from 1 to 21.
fn contrast(one: Color, other: Color) -> f64 {
    let luminance = |colour| times([[0.2126, 0.7152, 0.0722]; 3], light(colour))[0];
    let (one, other) = (luminance(one), luminance(other));
    (one.max(other) + 0.05) / (one.min(other) + 0.05)
}

/// Normal vision, and the three kinds of colour blindness, after Machado, Oliveira and Fernandes (2009), severity 1.
const EYES: [(&str, [[f64; 3]; 3]); 4] = [
    ("usual", [[1.0, 0.0, 0.0], [0.0, 1.0, 0.0], [0.0, 0.0, 1.0]]),
    (
        "protanopia",
        [
            [0.152_286, 1.052_583, -0.204_868],
            [0.114_503, 0.786_281, 0.099_216],
            [-0.003_882, -0.048_116, 1.051_998],
        ],
    ),
    (
        "deuteranopia",
        [
            [0.367_322, 0.860_646, -0.227_968],
            [0.280_085, 0.672_501, 0.047_413],
            [-0.011_820, 0.042_940, 0.968_881],
        ],
    ),
    (
        "tritanopia",
        [
            [1.255_528, -0.076_749, -0.178_779],
            [-0.078_411, 0.930_809, 0.147_602],
            [0.004_733, 0.691_367, 0.303_900],
        ],
    ),
];

/// A colour in OKLab (Ottosson 2020), where equal distances look about equally different.
fn oklab(light: Light) -> [f64; 3] {
    let cones = times(
        [
            [0.412_221_470_8, 0.536_332_536_3, 0.051_445_992_9],
            [0.211_903_498_2, 0.680_699_545_1, 0.107_396_956_6],
            [0.088_302_461_9, 0.281_718_837_6, 0.629_978_700_5],
        ],
        light,
    );
    times(
        [
            [0.210_454_255_3, 0.793_617_785_0, -0.004_072_046_8],
            [1.977_998_495_1, -2.428_592_205_0, 0.450_593_709_9],
            [0.025_904_037_1, 0.782_771_766_2, -0.808_675_766_0],
        ],
        cones.map(f64::cbrt),
    )
}

/// How different two colours look with this vision.
fn distance(one: Color, other: Color, eyes: [[f64; 3]; 3]) -> f64 {
    let seen = |colour| oklab(times(eyes, light(colour)).map(|part| part.clamp(0.0, 1.0)));
    let square = |(one, other): (f64, f64)| (one - other).powi(2);
    seen(one).into_iter().zip(seen(other)).map(square).sum::<f64>().sqrt()
}

fn themes() -> impl Iterator<Item = (String, Theme)> {
    let all = ThemeName::all().flat_map(|tone| KNOWN.map(|depth| (tone, depth)));
    all.map(|(tone, depth)| (format!("{} {depth:?}", tone.name()), Theme::new(tone, depth, false)))
}

fn ink(style: Style) -> Color {
    style.fg.unwrap()
}

fn grounds(theme: Theme) -> [(&'static str, Color); 3] {
    [("ground", theme.background), ("raised", theme.window_background), ("selected", theme.selected)]
        .map(|(name, style)| (name, style.bg.unwrap()))
}

fn least(theme: Theme) -> f64 {
    if theme.name == ThemeName::Contrast { HIGH } else { TEXT }
}

#[test]
fn all_text_is_readable_on_every_background() {
    for (name, theme) in themes() {
        let named = [
            ("text", theme.text),
            ("dim", theme.dim),
            ("accent", theme.accent),
            ("key", theme.key),
            ("bad", theme.bad),
            ("warn", theme.warn),
        ];
        let terms = (0..=5).map(|term| ("term", theme.term_style(term)));
        let rivals = theme.colors.rivals.iter().map(|color| ("rival", Style::new().fg(*color)));
        for (what, style) in named.into_iter().chain(terms).chain(rivals) {
            for (ground, colour) in grounds(theme) {
                let contrast = contrast(ink(style), colour);
                assert!(contrast >= least(theme), "{name}: {what} on {ground} has {contrast:.2}");
            }
        }
    }
}

#[test]
fn lines_are_visible_on_their_backgrounds() {
    for (name, theme) in themes() {
        let all = grounds(theme);
        for (ground, colour) in all {
            let contrast = contrast(ink(theme.faint), colour);
            assert!(contrast >= LINES, "{name}: lines on {ground} have {contrast:.2}");
        }
    }
}

#[test]
fn colour_blind_users_distinguish_terms_and_states() {
    for (name, theme) in themes().filter(|(_, theme)| theme.name != ThemeName::Mono) {
        let terms: Vec<Color> = (1..=5).map(|term| ink(theme.term_style(term))).collect();
        let states = [theme.bad, theme.warn].map(ink);
        for (what, colours, least) in [("terms", &terms[..], TERMS_APART), ("states", &states, STATES_APART)]
        {
            for (place, one) in colours.iter().enumerate() {
                for other in &colours[..place] {
                    for (eyes, cones) in EYES {
                        let apart = distance(*one, *other, cones);
                        assert!(
                            apart >= least,
                            "{name}, {eyes}: {what} {one} and {other} are {apart:.3} apart"
                        );
                    }
                }
            }
        }
    }
}

#[test]
fn rivals_differ_for_all_eyes_and_have_no_color_of_a_term() {
    let (_, usual_eyes) = EYES[0];
    for (name, theme) in themes().filter(|(_, theme)| theme.name != ThemeName::Mono) {
        let [first, second] = theme.colors.rivals[..] else { panic!("{name} needs two colors") };
        for (eyes, cones) in EYES {
            assert!(distance(first, second, cones) >= TERMS_APART, "{name}, {eyes}");
        }
        for other in theme.colors.terms.into_iter().chain([theme.colors.bad, theme.colors.dim]) {
            for rival in [first, second] {
                assert!(distance(rival, other, usual_eyes) >= TERMS_APART, "{name}: {rival} and {other}");
            }
        }
    }
}

/// Normal vision and red-green blindness, which affects one man in twelve.
const RED_GREEN: [usize; 3] = [0, 1, 2];
/// Minimum distance between consecutive background colours, strong and pale. A number is next to them.
const GROUNDS_APART: [f64; 2] = [0.08, 0.03];

#[test]
fn colour_blind_users_distinguish_consecutive_backgrounds() {
    for (name, theme) in themes().filter(|(_, theme)| theme.name != ThemeName::Mono) {
        for term in 1..=5 {
            let next = term % 5 + 1;
            let full = (theme.term_background(term), theme.term_background(next), GROUNDS_APART[0]);
            let pale = (theme.pale_term_background(term), theme.pale_term_background(next), GROUNDS_APART[1]);
            for ((one, other, least), (eyes, cones)) in
                [full, pale].into_iter().flat_map(|pair| RED_GREEN.map(|eyes| (pair, EYES[eyes])))
            {
                let apart = distance(one, other, cones);
                assert!(
                    apart >= least,
                    "{name}, {eyes}: {one} and {other} of terms {term} and {next}: {apart:.3}"
                );
            }
        }
    }
}

#[test]
fn text_is_readable_on_the_diagram_backgrounds() {
    for (name, theme) in themes() {
        let terms = (1..=5).flat_map(|term| [theme.term_background(term), theme.pale_term_background(term)]);
        for ground in terms.chain([theme.colors.card, theme.colors.lost]) {
            let style = theme.text_on(ground);
            let contrast = contrast(ink(style), ground);
            assert!(contrast >= TEXT, "{name}: {} on {ground} has {contrast:.2}", ink(style));
        }
    }
}

#[test]
fn the_mono_theme_has_only_greys() {
    let theme = Theme::new(ThemeName::Mono, ColorDepth::True, false);
    let styles = [theme.text, theme.accent, theme.key, theme.bad, theme.warn];
    for style in styles.into_iter().chain((0..=5).map(|term| theme.term_style(term))) {
        let [red, green, blue] = light(ink(style));
        assert!(red == green && green == blue, "{style:?}");
    }
}

/// A node down, a held message, two terms, an uncommitted entry, and a violated guarantee.
const BUSY: &[&str] = &[
    "fire n1 election",
    "settle",
    "request n1 x",
    "hold n1>n2 append",
    "deliver n1>n3 append",
    "cut n1>n2",
    "crash n1",
    "fire n2 election",
    "deliver n2>n3 vote",
];

/// Many screens with all kinds of content.
fn scenes() -> Vec<(&'static str, App)> {
    let lab = |keys: &str| {
        let mut app = app(session("raft", &["forget-vote"], BUSY), Language::En);
        press(&mut app, keys);
        app
    };
    let mut paxos =
        app(session("paxos", &[], &["request n1 A", "settle", "crash n2", "request n3 B"]), Language::En);
    press(&mut paxos, "tab");
    vec![
        ("lab", lab("")),
        ("paxos", paxos),
        ("past", lab("← ←")),
        ("sequence", lab("s ↑ ↑")),
        ("sequence in the past", lab("← ← s")),
        ("algorithm", lab("b enter a ↓ enter")),
        ("twin", lab("v [Compare runs] enter")),
        ("why", lab("tab ↓")),
        ("links", lab("x [Single links] ↓")),
        ("menu", lab("b enter b ↓")),
        ("help", lab("?")),
        ("prompt", lab("`:deliver `")),
        ("search", lab("/")),
        ("outlook", lab("f [possible outcomes]")),
        ("doomed entries", home_lab("raft", "N [Figure 7]")),
        ("log repair", home_lab("raft", "N [Log repair] → →")),
    ]
}

/// Whether a cell has a letter, and not a line, a symbol or nothing.
fn is_text(cell: &Cell) -> bool {
    cell.symbol().chars().any(char::is_alphanumeric)
}

/// Whether a cell has a part of a line or of a frame, and not a letter or a mark.
fn is_line(cell: &Cell) -> bool {
    cell.symbol().chars().all(|ch| matches!(ch, '─'..='╰' | '╾' | '·' | '⠀'..='⣿'))
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn all_drawn_text_is_readable() {
    let mut faults = BTreeSet::new();
    for (scene, mut app) in scenes() {
        for (name, theme) in themes() {
            app.theme = theme;
            for size in [(160, 45), (80, 24)] {
                let buffer = screen_buffer(&app, size);
                // Half blocks are pixels of a picture.
                for cell in buffer.content().iter().filter(|cell| ![" ", "▀"].contains(&cell.symbol())) {
                    assert!(
                        ![cell.fg, cell.bg].contains(&Color::Reset),
                        "{scene}, {name}, {size:?}: {cell:?}"
                    );
                    let contrast = contrast(cell.fg, cell.bg);
                    let is_frame = theme.name != ThemeName::Contrast && Some(cell.fg) == theme.border.fg;
                    let least_of_line = if is_frame { FRAMES } else { LINES };
                    let least_of_mark = if is_text(cell) { least(theme) } else { TEXT };
                    let least = if is_line(cell) || (is_frame && !is_text(cell)) {
                        least_of_line
                    } else {
                        least_of_mark
                    };
                    let what = cell.symbol();
                    let (ink, ground) = (cell.fg, cell.bg);
                    if contrast < least {
                        faults.insert(format!("{scene}, {name}: {what} is {ink} on {ground}: {contrast:.2}"));
                    }
                }
            }
        }
    }
    assert!(faults.is_empty(), "{faults:#?}");
}

#[test]
fn ascii_mode_has_a_stand_in_for_every_symbol_that_a_chinese_terminal_widens() {
    let theme = Theme::new(ThemeName::Dark, ColorDepth::True, true);
    let in_ascii = |text: &str| theme.ascii_fallback(&theme.spell_arrows(text)).into_owned();
    // Users' own symbols have none, and their letters need none.
    assert_eq!(in_ascii("∞ für 中文"), "? für 中文");

    let root = Path::new(env!("CARGO_MANIFEST_DIR"));
    let mut paths = vec![root.join("assets"), root.join("lessons")];
    let mut symbols = BTreeSet::new();
    while let Some(path) = paths.pop() {
        if path.is_dir() {
            paths.extend(paths_in(&path));
        } else if path.extension().is_some_and(|extension| extension == "toml" || extension == "synod") {
            let text = std::fs::read_to_string(path).unwrap();
            symbols.extend(text.chars().filter(|symbol| symbol.width() != symbol.width_cjk()));
        }
    }

    assert!(symbols.contains(&'§'));
    for symbol in symbols {
        let stand_in = in_ascii(&symbol.to_string());
        assert!(stand_in.is_ascii() && stand_in != "?", "{symbol} becomes {stand_in}");
    }
}
