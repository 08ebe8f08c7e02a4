//! The part of the help that explains the marks in the lab's picture.

use crate::diagram::sequence::lanes::Symbol;
use crate::i18n::MessageCatalog;
use crate::model::{Activity, Facts, Profile};
use crate::tui::theme::Theme;
use crate::tui::widgets::paint::HelpRow;

/// The marks of nodes and logs, below a heading.
pub(crate) fn node_legend(profile: &Profile, theme: Theme, catalog: &MessageCatalog) -> Vec<HelpRow> {
    let glyphs = theme.glyphs;
    let (timer_bar, _) = glyphs.gauge;

    let nodes = vec![
        (String::new(), "map.mark-nodes"),
        ("[n1]".into(), "map.mark-selected"),
        (timer_bar.repeat(3), "map.mark-timer-bar"),
        (glyphs.leader.into(), "map.mark-leader"),
        (glyphs.candidate.into(), "map.mark-candidate"),
        (glyphs.down.into(), "map.mark-down"),
        (glyphs.client.into(), "map.mark-client"),
        ("2.n1".into(), "map.mark-ballot"),
        ("t2 x=1".into(), "map.mark-entry"),
        (glyphs.yes.into(), "map.mark-committed"),
        (glyphs.no.into(), "map.mark-doomed"),
        (glyphs.selected.into(), "map.mark-next-index"),
        (glyphs.overwritten.into(), "map.mark-mismatch"),
    ];
    nodes.into_iter().map(|(label, key)| row(label, key, profile, catalog)).collect()
}

/// The marks of a lesson's picture, below a heading: those of messages, and a filled card if there is one.
pub(crate) fn lesson_legend(facts: &Facts, theme: Theme, catalog: &MessageCatalog) -> Vec<HelpRow> {
    let mut rows = message_legend(facts.profile, theme, catalog);
    if facts.nodes.iter().any(|node| node.up && node.status.activity == Activity::Leading) {
        rows[0].description = catalog.get("map.mark-picture").into();
        // Among the arrows, the leader's dot would be taken for a sender.
        let card = if theme.has_backgrounds() && theme.glyphs.is_unicode {
            "███"
        } else {
            theme.glyphs.leader
        };
        rows.insert(1, row(card.into(), "map.mark-leader", facts.profile, catalog));
    }
    rows
}

/// The marks of messages, below a heading.
pub(crate) fn message_legend(profile: &Profile, theme: Theme, catalog: &MessageCatalog) -> Vec<HelpRow> {
    let symbol = |symbol: Symbol| symbol.character(!theme.glyphs.is_unicode).to_string();
    let arrow = |tail, line, head| symbol(tail) + &symbol(line).repeat(3) + &symbol(head);

    let messages = vec![
        (String::new(), "map.mark-messages"),
        ("[  ]".into(), "map.mark-slot"),
        (arrow(Symbol::ArrowTail, Symbol::ArrowLine, Symbol::ArrowheadRight), "map.mark-arrived"),
        (arrow(Symbol::TailSentEarlier, Symbol::ArrowLine, Symbol::ArrowheadRight), "map.mark-sent-earlier"),
        (symbol(Symbol::ArrowheadRight) + &symbol(Symbol::Refused), "map.mark-refused"),
        (arrow(Symbol::ArrowTail, Symbol::ArrowLine, Symbol::Dropped), "map.mark-blocked"),
        (arrow(Symbol::ArrowTail, Symbol::InFlight, Symbol::InFlightRight), "map.mark-in-flight"),
        (arrow(Symbol::ArrowTail, Symbol::InFlight, Symbol::Waiting), "map.mark-waiting"),
        (symbol(Symbol::ToSelf), "map.mark-to-itself"),
        (symbol(Symbol::ClientRequest), "map.mark-request"),
        (symbol(Symbol::Timer), "map.mark-timer"),
        (symbol(Symbol::PartitionWall), "map.mark-wall"),
        ("A B".into(), "map.mark-groups"),
    ];
    messages.into_iter().map(|(label, key)| row(label, key, profile, catalog)).collect()
}

/// Where a mark means something else in a protocol, the catalog has its key with the protocol's name appended.
fn row(label: String, key: &str, profile: &Profile, catalog: &MessageCatalog) -> HelpRow {
    let own_key = format!("{key}-{}", profile.name);
    let description = catalog.get(if catalog.has(&own_key) { &own_key } else { key });
    HelpRow { label, description: description.into(), command: None }
}
