//! A screen for fingers, as plain values. The host shows its text and buttons with its own widgets, which wrap, scroll
//! and are large enough to tap. Only the picture is drawn in cells.
//!
//! ```text
//! leave   title, position   more
//! picture
//! input, body                      scrolls
//! notice
//! controls                         always in reach of a thumb
//! ```

use crate::i18n::MessageCatalog;
use crate::teaching::lesson::markup::{Block, Span};
use crate::tui::action::{Binding, UiCommand};
use serde::{Serialize, Serializer};

pub mod text;

/// Everything that a touch screen shows. The sketch above says where each part goes.
///
/// The host, a web page, lays out the text and the buttons itself from this description.
#[derive(Debug, Default, Serialize)]
pub struct Panel {
    pub screen: ScreenKind,
    /// Identifies the page. The body scrolls back to its top when this changes.
    #[serde(rename = "page")]
    pub page_id: String,
    pub title: String,
    /// How far the learner has come.
    #[serde(rename = "position")]
    pub progress_text: String,
    /// The button that leaves the screen.
    pub leave: Option<Item>,
    /// The button that opens the menu of further actions.
    pub more: Option<Item>,
    pub picture: PictureSize,
    /// The rows of a picture that is [fitted](PictureSize::Fitted).
    pub picture_rows: u16,
    /// What a tap anywhere on the picture does.
    #[serde(skip)]
    pub on_picture_tap: Option<UiCommand>,
    /// The contents of the text field, if there is one.
    pub input: Option<String>,
    /// Whether those contents are only a suggestion, which typing replaces.
    pub is_input_suggested: bool,
    /// Whether the keyboard should open at once.
    pub needs_typing: bool,
    /// Rows of items.
    pub body: Vec<Vec<Item>>,
    /// What the host shows while a button of the body is below its edge.
    #[serde(rename = "more_below")]
    pub more_below_label: String,
    pub notice: Option<Item>,
    /// Rows of buttons at the bottom.
    pub controls: Vec<Vec<Item>>,
    /// Names and their CSS colors.
    pub node_colors: Vec<(String, String)>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum ScreenKind {
    #[default]
    Menu,
    Home,
    Lesson,
    Practice,
    Tradeoffs,
    Lab,
}

/// How much of the screen the picture takes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum PictureSize {
    #[default]
    Hidden,
    /// As many rows as its contents need.
    Fitted,
    Small,
    Half,
    Tall,
    Full,
}

/// The style of an item. The host decides what each looks like.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Look {
    #[default]
    Plain,
    Strong,
    Dim,
    Heading,
    /// What the user's last move has done.
    Outcome,
    Conclusion,
    Hint,
    Warning,
    Right,
    Wrong,
    Preformatted,
    /// An answer, a message or a row of a list.
    Choice,
    Button,
    /// The button that continues.
    Main,
}

/// A text, or a button if it has a name.
#[derive(Clone, Debug, Default, Serialize)]
pub struct Item {
    /// Identifies a button. It is unique on its screen, and the same in every language.
    pub name: String,
    pub look: Look,
    /// A symbol before the text, such as a check mark.
    pub mark: &'static str,
    pub blocks: Vec<Block>,
    /// A text at the right.
    pub aside: String,
    /// A text below, in small print.
    pub note: String,
    pub indent: u16,
    pub selected: bool,
    /// Whether it only moves on through a text, so that quick presses are meant even if its label changes.
    #[serde(rename = "reads_on")]
    pub allows_quick_presses: bool,
    /// What a tap performs, in order. A button without commands is disabled.
    #[serde(rename = "enabled", serialize_with = "has_any")]
    pub commands: Vec<UiCommand>,
}

/// Serializes the commands of a button as whether it is enabled, which is all that the host needs to know.
fn has_any<S: Serializer>(commands: &[UiCommand], serializer: S) -> Result<S::Ok, S::Error> {
    serializer.serialize_bool(!commands.is_empty())
}

impl Panel {
    /// Every text and button of the screen.
    pub fn items(&self) -> impl Iterator<Item = &Item> {
        let rows = self.body.iter().chain(&self.controls).flatten();
        self.leave.iter().chain(&self.more).chain(&self.notice).chain(rows)
    }

    /// The enabled button with this name.
    pub fn button(&self, name: &str) -> Option<&Item> {
        self.items().find(|item| item.name == name && !item.commands.is_empty())
    }

    /// Adds items to the body, each on its own row.
    pub fn add(&mut self, items: impl IntoIterator<Item = Item>) {
        self.body.extend(items.into_iter().map(|item| vec![item]));
    }
}

impl Item {
    pub fn text(look: Look, text: impl Into<String>) -> Item {
        let spans = vec![Span { text: text.into(), ..Span::default() }];
        Item { look, blocks: vec![Block { spans, ..Block::default() }], ..Item::default() }
    }

    /// A row of a list, with its label as it is.
    pub fn choice(
        name: impl Into<String>,
        label: &str,
        commands: impl IntoIterator<Item = UiCommand>,
    ) -> Item {
        Item {
            name: name.into(),
            commands: commands.into_iter().collect(),
            ..Item::text(Look::Choice, label)
        }
    }

    /// A button whose label begins with a capital letter.
    pub fn button(
        name: impl Into<String>,
        label: &str,
        commands: impl IntoIterator<Item = UiCommand>,
    ) -> Item {
        Item { look: Look::Button, ..Item::choice(name, &capitalized(label), commands) }
    }

    /// The button for what a key does now. If it does nothing, the button is disabled and shows the entry `otherwise`.
    pub fn for_binding(
        name: &str,
        binding: Option<Binding>,
        otherwise: &str,
        catalog: &MessageCatalog,
    ) -> Item {
        match binding {
            Some((label, command)) => Item::button(name, &catalog.format(&label), [command]),
            None => Item::button(name, catalog.get(otherwise), []),
        }
    }

    /// The button that continues or confirms. It is at the bottom right on every screen.
    pub fn main_button(label: &str, commands: impl IntoIterator<Item = UiCommand>) -> Item {
        Item { look: Look::Main, ..Item::button("next", label, commands) }
    }
}

/// A label with a capital first letter, unless it begins with a name such as `n1`.
pub fn capitalized(label: &str) -> String {
    let mut chars = label.chars();
    let Some(first) = chars.next() else { return String::new() };

    let is_name = chars.as_str().starts_with(|ch: char| ch.is_ascii_digit());
    if is_name { label.into() } else { first.to_uppercase().chain(chars).collect() }
}
