//! Texts for a touch screen. Where they would name a key, they name the button that does the same.
//!
//! For example, a lesson's "press `k`" becomes a reference to the button that crashes a node.

use super::{Item, Look, capitalized};
use crate::diagram::Diagram;
use crate::i18n::MessageCatalog;
use crate::model::NodeNames;
use crate::teaching::lesson::markup::{Block, Span, Style};
use crate::teaching::lesson::sheet::{Click, SheetItem, TextRole};
use crate::tui::action::UiCommand;
use crate::tui::theme::{Theme, UNICODE};

/// The label of each key that a text can name, and the catalog key of the text on its button.
const BUTTONS: [(&str, &str); 30] = [
    // Moving on, going back and selecting.
    ("space", "browser.deliver"),
    ("enter", "browser.send"),
    ("→", "keys.phase"),
    ("←", "keys.back"),
    ("u", "keys.back"),
    ("R", "keys.rewind"),
    ("↓", "keys.choose"),
    ("↑", "keys.choose"),
    ("p", "keys.play"),
    // Acting on a node, a link or a message.
    ("t", "keys.time-out"),
    ("k", "browser.kill"),
    ("r", "browser.restart"),
    ("c", "keys.request"),
    ("x", "keys.links"),
    ("d", "keys.drop"),
    // Asking for help.
    ("H", "keys.hint"),
    ("w", "keys.why"),
    ("?", "browser.more"),
    ("i", "browser.to-fields"),
    // The lab, its views and its bugs.
    ("tab", "browser.to-lab"),
    ("v", "browser.to-views"),
    ("s", "sequence.title"),
    ("a", "browser.to-algorithm"),
    ("tab b", "keys.break"),
    ("tab tab", "browser.to-lab"),
    ("tab v", "browser.to-views"),
    ("tab n", "browser.to-change"),
    ("tab /", "browser.to-search"),
    ("tab :", "browser.to-line"),
    ("tab f", "browser.to-palette"),
];

/// Like [`BUTTONS`], for the keys that only the lab has or that mean something else there.
const LAB_BUTTONS: [(&str, &str); 7] = [
    ("u", "keys.undo"),
    ("esc", "keys.to-lesson"),
    ("←", "browser.to-back"),
    ("space", "keys.step"),
    ("N", "footer.new-run"),
    ("g", "keys.watch"),
    ("b", "browser.to-break"),
];

/// The label of the button that does what a key does. A digit selects a node.
pub fn button_label(key: &str, catalog: &MessageCatalog) -> String {
    if key.starts_with(|ch: char| ch.is_ascii_digit()) {
        // `2` becomes `n2`, and `1-5` becomes `n1–n5`.
        return format!("n{}", key.replace('-', "–n"));
    }
    find_label(&BUTTONS, key, catalog).unwrap_or_else(|| key.into())
}

/// Like [`button_label`], in the lab.
pub fn lab_button_label(key: &str, catalog: &MessageCatalog) -> String {
    find_label(&LAB_BUTTONS, key, catalog).unwrap_or_else(|| button_label(key, catalog))
}

fn find_label(buttons: &[(&str, &str)], key: &str, catalog: &MessageCatalog) -> Option<String> {
    let (_, label) = buttons.iter().find(|(known, _)| *known == key)?;
    Some(capitalized(catalog.get(label)))
}

/// A text of the lab from its parts, each with whether it is a key.
pub fn text_with_button_labels<'t>(
    look: Look,
    parts: impl IntoIterator<Item = (&'t str, bool)>,
    catalog: &MessageCatalog,
) -> Item {
    let mut spans = Vec::new();
    for (text, is_key) in parts {
        let words = if is_key { lab_button_label(text, catalog) } else { text.into() };
        spans.push(Span { text: words, style: Style { is_key_name: is_key, ..Style::default() } });
    }
    Item { look, blocks: vec![Block { spans, ..Block::default() }], ..Item::default() }
}

/// Replaces the keys in the texts of a mission with the lab's buttons.
pub fn replace_keys_with_buttons(items: &mut [SheetItem], catalog: &MessageCatalog) {
    let spans = items.iter_mut().flat_map(|item| &mut item.blocks).flat_map(|block| &mut block.spans);
    for span in spans.filter(|span| is_key(span)) {
        span.text = lab_button_label(&span.text, catalog);
    }
}

/// Whether a span names a key. The separator of table cells is marked as both a key and a value.
pub fn is_key(span: &Span) -> bool {
    span.style.is_key_name && !span.style.is_placeholder_value
}

/// An item of a page. Answers and messages become buttons.
pub fn from_sheet_item(item: SheetItem, catalog: &MessageCatalog) -> Option<Item> {
    if item.blocks.is_empty() {
        return None;
    }

    let (look, mark) = match item.role {
        TextRole::Important => (Look::Strong, ""),
        TextRole::Explanation => (Look::Plain, ""),
        TextRole::EarlierText | TextRole::OtherOption => (Look::Dim, ""),
        TextRole::Conclusion => (Look::Conclusion, ""),
        TextRole::Hint => (Look::Hint, ""),
        TextRole::Condition { is_met } => (Look::Plain, if is_met { UNICODE.yes } else { UNICODE.follower }),
        TextRole::NewRule => (Look::Strong, UNICODE.star),
        TextRole::ConditionNoLongerMet => (Look::Plain, UNICODE.no),
        TextRole::Answer { is_correct: false } => (Look::Wrong, UNICODE.no),
        TextRole::Answer { is_correct: true } | TextRole::CorrectOption => (Look::Right, UNICODE.yes),
        TextRole::OpenOption { .. } | TextRole::Message { .. } => (Look::Choice, ""),
    };
    let (name, commands) = match item.click {
        Click::None => (String::new(), vec![]),
        Click::ChooseOption { index } => (format!("option-{index}"), vec![UiCommand::SelectIndex(index)]),
        Click::ChooseMessage { id } => (format!("message-{id}"), vec![UiCommand::SelectMessage { id }]),
        Click::NextLesson => ("go-on".into(), vec![UiCommand::NextLesson]),
        Click::OpenNamedLesson => ("lesson".into(), vec![UiCommand::OpenSelected]),
        Click::OpenExam => ("exam".into(), vec![UiCommand::OpenExam]),
        Click::LeaveLesson => ("stop".into(), vec![UiCommand::Close]),
    };

    let mut blocks = item.blocks;
    for span in blocks.iter_mut().flat_map(|block| &mut block.spans).filter(|span| is_key(span)) {
        span.text = button_label(&span.text, catalog);
    }

    // The choice to continue is highlighted in a terminal because `space` takes it, but nobody has selected it.
    let is_highlighted = matches!(
        item.role,
        TextRole::OpenOption { is_selected: true } | TextRole::Message { is_selected: true }
    );
    let selected = is_highlighted && item.click != Click::NextLesson;
    Some(Item { name, look, mark, blocks, selected, commands, ..Item::default() })
}

/// The color of each node that has one in a diagram.
pub fn node_colors(diagram: &Diagram, theme: Theme, names: &NodeNames) -> Vec<(String, String)> {
    let mut colors = Vec::new();
    for card in &diagram.cards {
        if card.up
            && card.hue > 0
            && let Some(color) = theme.term_text(card.hue).fg
        {
            colors.push((names.of(card.id).into(), color.to_string()));
        }
    }
    colors
}
