//! A sequence diagram in the language of Mermaid, which GitHub and many note-taking programs render.
//!
//! Mermaid has no slanted arrows, so a message is drawn at the step at which it arrives or is dropped.

use super::{Arrow, Fate, Row, RowEvent, Sequence};
use crate::diagram::export::spelling::{mermaid_diagram, mermaid_text};
use crate::model::NodeId;

impl Sequence {
    pub fn mermaid(&self) -> String {
        let mut lines = Vec::new();
        for (number, name) in (1..).zip(&self.lane_names) {
            lines.push(format!("participant n{number} as {}", mermaid_text(name)));
        }

        let all_lanes = format!("n1,n{}", self.lane_names.len());
        for row in &self.rows {
            lines.extend(statements(row, &all_lanes));
        }
        mermaid_diagram("sequenceDiagram", &lines)
    }
}

/// The participant of a node. A recorded run may have names that are not identifiers.
fn participant(node: NodeId) -> String {
    format!("n{}", node.number())
}

/// The arrow or the note of a row. `all_lanes` names the first and the last participant.
fn statements(row: &Row, all_lanes: &str) -> Vec<String> {
    let number = if row.steps.is_some() { format!("[{}] ", row.step_label()) } else { String::new() };
    let label = mermaid_text(&format!("{number}{}", row.label));
    let result = mermaid_text(&row.result);
    let label_and_result = if row.label.is_empty() {
        mermaid_text(&(number + &row.result))
    } else {
        format!("{label}<br>{result}")
    };

    match row.event {
        RowEvent::Node(node, _) => vec![format!("Note over {}: {label_and_result}", participant(node))],
        RowEvent::ClusterWide | RowEvent::IdleHeartbeats => {
            vec![format!("Note over {all_lanes}: {label_and_result}")]
        }
        // The result of a delivery is what the receiver does, so it is a note on the receiver's lane.
        RowEvent::Message(arrow) if matches!(arrow.fate, Fate::Delivered | Fate::DeliveredLate) => {
            vec![arrow_statement(arrow, &label), format!("Note over {}: {result}", participant(arrow.to))]
        }
        RowEvent::Message(arrow) => vec![arrow_statement(arrow, &label_and_result)],
    }
}

/// An arrow whose line and head show the fate of its message.
fn arrow_statement(arrow: Arrow, text: &str) -> String {
    let shape = match arrow.fate {
        Fate::Delivered => "->>",
        Fate::DeliveredLate => "-->>",
        Fate::Dropped => "-x",
        Fate::Delayed | Fate::Released | Fate::Duplicated => "-->",
        Fate::InFlight => "--)",
    };
    format!("{}{shape}{}: {text}", participant(arrow.from), participant(arrow.to))
}
