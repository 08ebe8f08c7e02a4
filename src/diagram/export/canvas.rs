//! The shapes and colors of standalone SVG drawings.
//!
//! A drawing has no style sheet, script or external reference, because slide and office programs ignore those.

use crate::i18n::MessageCatalog;
use crate::util::text::{escape_markup, join};
use crate::util::text_layout::width;

/// A position or a size in pixels.
pub(crate) type Point = (f32, f32);

pub(crate) const BACKGROUND_COLOR: &str = "#ffffff";
pub(crate) const STRIPE_COLOR: &str = "#f6f7f9";
pub(crate) const TEXT_COLOR: &str = "#1c2028";
pub(crate) const DIM_COLOR: &str = "#575e6b";
pub(crate) const LANE_COLOR: &str = "#8a909c";
pub(crate) const GOOD_COLOR: &str = "#00704e";
pub(crate) const BAD_COLOR: &str = "#b3122f";
/// The first two candidates for a term that nobody has won.
#[cfg(feature = "screen")]
pub(crate) const RIVAL_CANDIDATE_COLORS: [&str; 2] = ["#9911ee", "#006c8c"];
/// The dash pattern of a solid line.
pub(crate) const SOLID_LINE: &str = "";

/// The colors of a hue.
#[derive(Clone, Copy)]
struct HueColors {
    /// For lines and text.
    ink: &'static str,
    /// For backgrounds.
    pale: &'static str,
}

/// The colors of the hues from 1, after which they repeat. They follow the light theme.
const HUES: [HueColors; 5] = [
    HueColors { ink: "#2d3fbf", pale: "#c3e2f5" },
    HueColors { ink: "#8a5200", pale: "#f9dfa8" },
    HueColors { ink: "#b21c79", pale: "#f0d0e2" },
    HueColors { ink: "#516029", pale: "#f3eda0" },
    HueColors { ink: "#266d52", pale: "#b9e5d8" },
];
const NO_HUE: HueColors = HueColors { ink: TEXT_COLOR, pale: "#eceef2" };

const FONTS: &str = "Helvetica, Arial, 'Liberation Sans', 'Noto Sans CJK SC', sans-serif";
const FONT_SIZE: f32 = 14.0;

fn colors(hue: u64) -> HueColors {
    match hue.checked_sub(1) {
        Some(index) => HUES[(index % HUES.len() as u64) as usize],
        None => NO_HUE,
    }
}

/// The color of lines and text for a term or ballot.
pub(crate) fn line_color(hue: u64) -> &'static str {
    colors(hue).ink
}

/// The background for a term or ballot.
pub(crate) fn background_color(hue: u64) -> &'static str {
    colors(hue).pale
}

/// A generous estimate of a text's width in pixels. The real width depends on the reader's fonts.
pub(crate) fn text_width(text: &str) -> f32 {
    FONT_SIZE * text.chars().map(relative_width).sum::<f32>()
}

/// The width of a character as a share of the font size.
fn relative_width(ch: char) -> f32 {
    match ch {
        ' ' | 'f' | 'i' | 'j' | 'l' | 't' | '.' | ',' | ':' | ';' | '(' | ')' | '[' | ']' | '\'' => 0.35,
        'm' | 'w' | 'M' | 'W' | '@' | '%' => 1.05,
        'A'..='Z' | '&' => 0.8,
        _ if ch.is_ascii() => 0.6,
        // Any other character is wide, unless it takes no room at all.
        _ => 1.05 * width(ch.encode_utf8(&mut [0; 4])).min(1) as f32,
    }
}

/// Which point of a text is at the given position.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Anchor {
    Start,
    Middle,
    End,
}

/// An SVG drawing to which shapes are added, from the back to the front.
#[derive(Debug)]
pub(crate) struct Canvas {
    svg: String,
}

impl Canvas {
    /// An empty drawing of this size.
    pub fn new((width, height): Point, title: &str, catalog: &MessageCatalog) -> Canvas {
        let width = width.ceil();
        let height = height.ceil();
        let language = escape_markup(catalog.language.code());
        let header = format!(
            "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"{width}\" height=\"{height}\" \
             viewBox=\"0 0 {width} {height}\" font-family=\"{FONTS}\" font-size=\"{FONT_SIZE}\" \
             xml:lang=\"{language}\">\n<title>{}</title>\n",
            escape_markup(title)
        );

        let mut canvas = Canvas { svg: header };
        canvas.rectangle((0.0, 0.0), (width, height), BACKGROUND_COLOR, "none");
        canvas
    }

    pub fn finish(self) -> String {
        self.svg + "</svg>\n"
    }

    pub fn rectangle(&mut self, (x, y): Point, (width, height): Point, fill: &str, stroke: &str) {
        self.svg += &format!(
            "<rect x=\"{x:.1}\" y=\"{y:.1}\" width=\"{width:.1}\" height=\"{height:.1}\" fill=\"{fill}\" \
             stroke=\"{stroke}\"/>\n"
        );
    }

    pub fn circle(&mut self, (x, y): Point, radius: f32, fill: &str, stroke: &str) {
        self.svg += &format!(
            "<circle cx=\"{x:.1}\" cy=\"{y:.1}\" r=\"{radius}\" fill=\"{fill}\" stroke=\"{stroke}\" \
             stroke-width=\"1.5\"/>\n"
        );
    }

    pub fn polygon(&mut self, corners: &[Point], fill: &str, stroke: &str) {
        self.svg +=
            &format!("<polygon points=\"{}\" fill=\"{fill}\" stroke=\"{stroke}\"/>\n", points(corners));
    }

    /// A line through the points. `dashes` is [`SOLID_LINE`], or the lengths of a dash and a gap.
    pub fn line(&mut self, through: &[Point], color: &str, dashes: &str) {
        let dashes =
            if dashes == SOLID_LINE { String::new() } else { format!(" stroke-dasharray=\"{dashes}\"") };
        self.svg += &format!(
            "<polyline points=\"{}\" fill=\"none\" stroke=\"{color}\" stroke-width=\"1.5\"{dashes}/>\n",
            points(through)
        );
    }

    pub fn cross(&mut self, (x, y): Point, reach: f32, color: &str) {
        self.line(&[(x - reach, y - reach), (x + reach, y + reach)], color, SOLID_LINE);
        self.line(&[(x - reach, y + reach), (x + reach, y - reach)], color, SOLID_LINE);
    }

    /// The head of an arrow that comes from `tail`.
    pub fn arrowhead(&mut self, tail: Point, tip: Point, fill: &str, stroke: &str) {
        const LENGTH: f32 = 10.0;
        const HALF_WIDTH: f32 = 3.5;

        let (tip_x, tip_y) = tip;
        let (tail_x, tail_y) = tail;
        let distance = (tip_x - tail_x).hypot(tip_y - tail_y).max(1.0);

        // The direction of the arrow, as a vector of length 1.
        let dx = (tip_x - tail_x) / distance;
        let dy = (tip_y - tail_y) / distance;

        let base_x = tip_x - dx * LENGTH;
        let base_y = tip_y - dy * LENGTH;
        let left = (base_x - dy * HALF_WIDTH, base_y + dx * HALF_WIDTH);
        let right = (base_x + dy * HALF_WIDTH, base_y - dx * HALF_WIDTH);
        self.polygon(&[tip, left, right], fill, stroke);
    }

    /// A line of text whose vertical middle is at the point.
    pub fn text(&mut self, at: Point, anchor: Anchor, text: &str, color: &str) {
        self.text_with(at, anchor, text, &format!("fill=\"{color}\""));
    }

    /// A text with a white outline, which keeps it readable on top of lines.
    pub fn outlined_text(&mut self, at: Point, anchor: Anchor, text: &str, color: &str) {
        // `paint-order` would need one element only, but a program that ignores it would paint over the letters.
        let paper = BACKGROUND_COLOR;
        let outline =
            format!("fill=\"{paper}\" stroke=\"{paper}\" stroke-width=\"5\" stroke-linejoin=\"round\"");
        self.text_with(at, anchor, text, &(outline + " aria-hidden=\"true\""));
        self.text(at, anchor, text, color);
    }

    /// A text element. `paint` has its attributes for color.
    fn text_with(&mut self, (x, y): Point, anchor: Anchor, text: &str, paint: &str) {
        if text.is_empty() {
            return;
        }
        let anchor = match anchor {
            Anchor::Start => "",
            Anchor::Middle => " text-anchor=\"middle\"",
            Anchor::End => " text-anchor=\"end\"",
        };
        let baseline = y + FONT_SIZE * 0.35;
        self.svg += &format!(
            "<text x=\"{x:.1}\" y=\"{baseline:.1}\"{anchor} {paint}>{}</text>\n",
            escape_markup(text)
        );
    }
}

fn points(corners: &[Point]) -> String {
    join(corners.iter().map(|(x, y)| format!("{x:.1},{y:.1}")), " ")
}
