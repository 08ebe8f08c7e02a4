//! The items for the options of a protocol.

use super::{MenuItem, item};
use crate::model::config::ACCEPTOR_COUNT;
use crate::model::{ProtocolOption, UiText};
use crate::tui::action::LabCommand;
use crate::tui::lab::run::LabRun;

/// How the command that sets an option begins.
pub const SET_OPTION_PREFIX: &str = "cluster option=";

/// The keywords that an option could have instead of its value.
fn other_values(option: &ProtocolOption, run: &LabRun) -> Vec<&'static str> {
    let current = option.get(&run.facts().config);
    option.keywords.iter().copied().filter(|word| *word != current).collect()
}

pub fn label(option: &ProtocolOption, value: &str) -> UiText {
    UiText::plain("menu.option").with("name", String::from(option.name)).with("text", String::from(value))
}

fn description(option: &ProtocolOption, run: &LabRun) -> UiText {
    UiText::plain("menu.option-about")
        .with("kind", UiText::plain(format!("option.{}", option.name)))
        .with("text", option.get(&run.facts().config))
}

/// A new number or range with which the cluster can start, if the option takes one.
fn example(option: &ProtocolOption, run: &LabRun) -> Option<&'static str> {
    let counts_voters = [ACCEPTOR_COUNT.name, "members"].contains(&option.name);
    let examples: &[&str] = if option.accepts_range {
        &["100..200", "300..600"]
    } else if counts_voters {
        &["3", "4", "2", "1"]
    } else {
        &["1", "2"]
    };

    examples.iter().copied().filter(|example| *example != option.get(&run.facts().config)).find(|example| {
        let mut setup = run.session().setup().clone();
        setup.given_state.clear();
        option.set(&mut setup.config, example).is_some() && setup.start().is_ok()
    })
}

/// An item for each keyword, and one that asks for a number. Each starts a new run.
pub fn items(run: &LabRun) -> Vec<MenuItem> {
    let mut items = Vec::new();
    for option in run.facts().profile.options {
        let command = format!("{SET_OPTION_PREFIX}{}=", option.name);
        let mut add = |value, action| {
            items.push(item(label(option, value), action).described(description(option, run)))
        };

        for value in other_values(option, run) {
            add(value, LabCommand::RunText(format!("{command}{value}")));
        }
        if let Some(example) = example(option, run) {
            add("…", LabCommand::OpenPrompt { prefix: command, text: example.into() });
        }
    }
    items
}
