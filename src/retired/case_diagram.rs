//! The diagram of a case: the sender, with only what its message reveals, above the learner's node.
//!
//! A *case* asks how the learner's node handles a message. The diagram has a *card* for each node, with lines for its
//! state and a row of cells for its log.

use crate::diagram::contents::{Card, CardLine, TableColumn};
use crate::diagram::{Diagram, Show, hue};
use crate::model::{AnyEnvelope, Facts, NodeId, PictureSlot};
use crate::practice::Case as PracticeCase;

impl PracticeCase {
    /// Both nodes, the sender first. Their logs share columns, so that gaps and conflicts are visible.
    pub fn diagram(&self) -> Diagram {
        let facts = self.session().facts();
        let show = show_only(self.me(), &facts);

        let mut diagram = Diagram::of(&facts, &show);
        diagram.notes.clear();
        for card in &mut diagram.cards {
            card.tally = None;
        }
        let Some(message) = self.message() else { return diagram };

        // The sender's log may be longer than that of the learner's node.
        let sender_log = (self.setting().sender_log)(&self.view(), &show);
        if facts.profile.log.is_some() {
            let heading = diagram.columns.first().map_or("", |column| column.word);
            let count = sender_log.len().max(diagram.columns.len());
            diagram.columns =
                (1..=count).map(|index| TableColumn { word: heading, index: Some(index) }).collect();
        }

        let sender = Card {
            id: message.from(),
            up: true,
            paused: false,
            status: None,
            lines: sender_lines(&**message, &show),
            row: sender_log,
            hue: hue::of_message(&**message, &facts, &show),
            tally: None,
        };
        diagram.cards.insert(0, sender);
        diagram
    }
}

/// The settings for a diagram of one node, without what it has heard from others or what follows from its log.
fn show_only(node: NodeId, facts: &Facts) -> Show {
    let mut show = Show::all(facts.profile, facts.nodes.len() as u8);
    show.nodes = [node].into_iter().collect();
    show.clients = false;
    show.fields.retain(|field| match field.spot {
        PictureSlot::Votes(_) | PictureSlot::Members(..) => false,
        // A field that is shown without its name is left out unless it is persistent.
        PictureSlot::Bare => field.is_on_disk(),
        _ => true,
    });
    show
}

/// The sender's term or ballot, from its message.
fn sender_lines(message: &dyn AnyEnvelope, show: &Show) -> Vec<CardLine> {
    let mut lines = Vec::new();
    for name in ["term", "ballot"] {
        if let Some(value) = message.field(name) {
            lines.push(CardLine { word: name, bare: false, value: show.brief(&value) });
        }
    }
    lines
}

old_names!(practice::case_diagram);
