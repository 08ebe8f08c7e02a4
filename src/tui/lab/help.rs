//! The rows of the lab's help.

use super::context::Context;
use super::keys::{self, DIGITS_LABEL, HelpGroup, LabAction};
use crate::model::UiText;
use crate::tui::action::Binding;
use crate::tui::terminal::{IN_BROWSER, KeyEvent};
use crate::tui::widgets::paint::HelpRow;
use strum::VariantArray;

/// The label of a key. The digits end at the last node.
fn label(label: &str, cx: Context<'_>) -> String {
    let Context { theme, lab, .. } = cx;
    match label {
        DIGITS_LABEL if lab.run.facts().nodes.len() == 1 => "1".into(),
        DIGITS_LABEL => format!("1-{}", lab.run.facts().nodes.len()),
        "↓" => theme.key_label("↑↓").into_owned(),
        "→" | "←" => theme.spell_arrows(label).to_string(),
        _ => theme.key_label(label).into_owned(),
    }
}

/// All keys of the lab, grouped by purpose. If `is_short`, the descriptions fit into half of 80 columns.
pub fn rows(is_short: bool, binding: impl Fn(KeyEvent) -> Option<Binding>, cx: Context<'_>) -> Vec<HelpRow> {
    let Context { catalog, lab, .. } = cx;
    let mut rows = Vec::new();
    for &group in HelpGroup::VARIANTS {
        let heading = catalog.get(group.title_key()).into();
        rows.push(HelpRow { label: String::new(), description: heading, command: None });

        for line in group.lines(keys::KeySet::of(lab)) {
            let (key, _) = keys::key_by_label(line.key_label);
            let command = binding(key).map(|(_, command)| command);
            // A web page cannot quit, and always has the mouse.
            if !(IN_BROWSER && matches!(line.key_label, "q" | "f mouse")) {
                let watches = line.key_label == "enter" && lab.enter_advances_bug_demo();
                let description = if watches { LabAction::Watch.help_key() } else { line.description_key };
                let description = catalog.format_as(&UiText::plain(description), is_short);
                rows.push(HelpRow { label: label(line.key_label, cx), description, command });
            }
        }
    }
    rows
}
