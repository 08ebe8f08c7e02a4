//! Shortens a [`Sentence`] for a narrow column, by changing its arguments as far as its entry [allows](Adjustment).

use super::{Sentence, adjustable_nodes, has_nodes, nodes, nodes_in, set};
use crate::i18n::{Adjustment, MessageCatalog};
use crate::model::{Command, Datum, UiText, labels};
use crate::util::text::escape_controls;
use crate::util::text_layout::{cut, width};

/// The least width to which a client's value is cut, with its ellipsis.
const MIN_VALUE_COLUMNS: usize = 5;

impl Sentence {
    /// The clause without details. While it is wider than `columns`, it gives up its addition, the members in a change of
    /// members, the names in a list of nodes, the ends of its values, and then its subject instead of those. At last it
    /// takes the wording whose key ends in `-narrow`, if there is one.
    pub fn shortened_to(&self, columns: usize, catalog: &MessageCatalog) -> String {
        let catalog = &catalog.without_detail();
        let whole = self.clause(catalog);
        if width(&whole) <= columns {
            return whole;
        }

        let named = without_members(self.text.clone());
        let named_clause = catalog.format(&named);
        if width(&named_clause) <= columns {
            return named_clause;
        }

        let counted = with_nodes_counted(named.clone(), catalog);
        let counted_clause = catalog.format(&counted);
        if width(&counted_clause) <= columns {
            return counted_clause;
        }

        let excess = width(&counted_clause) - columns;
        let mut shorter_clauses = Vec::new();
        if let Some(text) = with_values_cut(counted.clone(), excess, catalog) {
            shorter_clauses.push(catalog.format(&text));
        }
        shorter_clauses.extend(predicates(&named, &counted, catalog));
        if let Some(clause) = shorter_clauses.into_iter().find(|clause| width(clause) <= columns) {
            return clause;
        }

        let narrow_key = format!("{}-narrow", named.key);
        if !catalog.has(&narrow_key) {
            return counted_clause;
        }
        catalog.format(&with_nodes_counted(named.reworded(narrow_key), catalog))
    }
}

/// A text in which no change of members lists them.
fn without_members(mut text: UiText) -> UiText {
    for (_, value) in &mut text.arguments {
        if let Datum::Command(command) = value
            && labels::describe_configuration(command.as_str()).is_some()
        {
            *value = UiText::plain("account.change").into();
        }
    }
    text
}

/// A text with a number in place of its longest list of nodes.
fn with_nodes_counted(mut text: UiText, catalog: &MessageCatalog) -> UiText {
    let names = adjustable_nodes(&text, Adjustment::Count, catalog).into_iter();
    let lengths = names.map(|name| (name, nodes(&text.arguments, name).len()));

    if let Some((name, length)) = lengths.max_by_key(|(_, length)| *length)
        && length > 1
    {
        let count = UiText::plain("trail.counted-nodes").with("count", length);
        set(&mut text.arguments, name, count.into());
    }
    text
}

/// A text whose values are `excess` columns narrower in all; `None` if they are too short for that.
fn with_values_cut(mut text: UiText, mut excess: usize, catalog: &MessageCatalog) -> Option<UiText> {
    let names = catalog.adjustable(&text.key, Adjustment::Cut);

    for (_, value) in text.arguments.iter_mut().filter(|(name, _)| names.contains(name)) {
        let Some(whole) = value.text() else { continue };
        let whole = escape_controls(whole);
        let saved = excess.min(width(&whole).saturating_sub(MIN_VALUE_COLUMNS));

        let beginning = cut(&whole, width(&whole) - saved, "…");
        *value = match value {
            Datum::Command(_) => Command::from(beginning).into(),
            _ => beginning.into(),
        };

        excess -= saved;
        if excess == 0 {
            return Some(text);
        }
    }
    None
}

/// Both forms of a text without the nodes with which it begins, or none if it begins otherwise.
fn predicates(named: &UiText, counted: &UiText, catalog: &MessageCatalog) -> Vec<String> {
    for (subject, value) in named.arguments.iter().filter(|(_, value)| has_nodes(value)) {
        let Some(with_names) = catalog.format_after(subject, named) else { continue };
        let Some(with_count) = catalog.format_after(subject, counted) else { continue };

        // An arrow shows a single node, but a plural verb without its subject would look like a fault.
        let mark = if nodes_in(value).len() > 1 { "… " } else { "" };
        return vec![format!("{mark}{with_names}"), format!("{mark}{with_count}")];
    }
    Vec::new()
}
