//! The part of the help that explains the marks in the lab's picture.

use crate::diagram::sequence::lanes::Symbol;
use crate::i18n::MessageCatalog;
use crate::tui::theme::Theme;
use crate::tui::widgets::paint::HelpRow;

/// The marks of nodes and logs, and those of messages, each below a heading.
pub(crate) fn help_sections(theme: Theme, catalog: &MessageCatalog) -> [Vec<HelpRow>; 2] {
    let glyphs = theme.glyphs;
    let symbol = |symbol: Symbol| symbol.character(!glyphs.is_unicode).to_string();
    let arrow = |tail, line, head| symbol(tail) + &symbol(line).repeat(3) + &symbol(head);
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
    let messages = vec![
        (String::new(), "map.mark-messages"),
        ("[  ]".into(), "map.mark-slot"),
        (arrow(Symbol::Sender, Symbol::Line, Symbol::Right), "map.mark-arrived"),
        (arrow(Symbol::SentEarlier, Symbol::Line, Symbol::Right), "map.mark-sent-earlier"),
        (symbol(Symbol::Right) + &symbol(Symbol::Refused), "map.mark-refused"),
        (arrow(Symbol::Sender, Symbol::Line, Symbol::Dropped), "map.mark-blocked"),
        (arrow(Symbol::Sender, Symbol::InFlight, Symbol::InFlightRight), "map.mark-in-flight"),
        (arrow(Symbol::Sender, Symbol::InFlight, Symbol::Waiting), "map.mark-waiting"),
        (symbol(Symbol::ToSelf), "map.mark-to-itself"),
        (symbol(Symbol::Client), "map.mark-request"),
        (symbol(Symbol::Timer), "map.mark-timer"),
        (symbol(Symbol::Wall), "map.mark-wall"),
        ("A B".into(), "map.mark-groups"),
    ];

    let row = |(label, key)| HelpRow { label, description: catalog.get(key).into(), command: None };
    [nodes, messages].map(|marks| marks.into_iter().map(row).collect())
}
