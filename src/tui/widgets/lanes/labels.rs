//! Words the messages in the lanes.
//!
//! A label names the kind of message, and has in parentheses the fields that decide what it does. Besides a message's
//! usual label, the catalog may have these forms:
//!
//! | Ending | Contents |
//! |---|---|
//! | `-lane` | The label without its details, such as `Propose X` |
//! | `-field` | A detail that always matters, such as a Promise's report |
//! | `-deciding` | A detail that matters only if the receiver's state differs, such as a candidate's last entry |
//! | `-gist` | A label for a short arrow |

use super::Lanes;
use super::rows::{Arrow, Fan, Fate};
use super::texts::{Label, LabelForm};
use crate::diagram::contents::ShownMessage;
use crate::diagram::sequence::lanes::Symbol;
use crate::i18n::text_layout::{cut, width};
use crate::model::text::camel_case;
use crate::model::text::join;
use crate::model::{MessageId, UiText};
use crate::protocol::news::{Qualifiers, have_same_contents};
use crate::tui::widgets::map::message_name;

/// The room that a written row keeps for its hub and its label. To keep it, all peers but one are only counted.
const HUB_AND_LABEL_COLUMNS: usize = 12;

impl Lanes<'_, '_> {
    pub(super) fn label(&self, fan: &Fan<'_>, qualifiers: Qualifiers) -> Label {
        let catalog = self.painter.catalog;
        let message = fan.first().message;
        let usual = message.label();
        let variant = |ending: &str| {
            let key = format!("{}-{ending}", usual.key);
            catalog.has(&key).then(|| catalog.fill(&key, &usual.values))
        };

        let text = variant("lane").unwrap_or_else(|| self.label_text(usual));
        let authority = if qualifiers.is_outdated { self.authority(message) } else { None };
        let has_empty_log =
            || usual.values.iter().any(|(name, index)| *name == "last_log_index" && index.to_string() == "0");
        let deciding = || {
            if has_empty_log() { Some(catalog.get("lanes.empty-log").into()) } else { variant("deciding") }
        };
        let mut fields: Vec<String> = variant("field")
            .into_iter()
            .chain(qualifiers.has_deciding_field.then(deciding).flatten())
            .collect();
        if self.scene.is_compared && self.scene.map.diagram.columns.is_empty() {
            // The details are about logs and ballots, which these pictures lack.
            fields.clear();
        }

        let sign = if message.is_rejection() {
            format!("{} ", self.character(Symbol::Refused))
        } else {
            String::new()
        };
        let ending = self.ending(fan);
        let form = |text: &str, fields: &[String], authority: Option<&String>| {
            let details = join(
                authority.into_iter().filter(|name| !text.contains(*name)).chain(fields),
                &catalog.comma(),
            );
            let details = if details.is_empty() { details } else { format!("({details})") };
            LabelForm { text: format!("{sign}{text}{ending}"), details }
        };

        // Rather than lose a field that a lesson explains, the row is written out.
        let explained = self.explained_fields(usual);
        if !explained.is_empty() {
            // The reason for a rejection would seem to be about these fields.
            let names = [&self.label_text(usual), &text, message_name(&text)];
            let names = if message.is_rejection() { &names[2..] } else { &names };

            let mut forms: Vec<LabelForm> = names.iter().map(|name| form(name, &explained, None)).collect();
            if self.explains_only_deciding_fields(usual) {
                forms.extend(deciding().map(|field| form(&text, &[field], None)));
            }
            return Label { forms };
        }

        // The text of a lesson calls a message by its usual label.
        let mut forms = Vec::new();
        if self.scene.facts.is_none() && !self.scene.is_compared {
            forms.push(form(&self.label_text(usual), &[], authority.as_ref()));
        }
        forms.push(form(&text, &fields, authority.as_ref()));
        if authority.is_some() && !fields.is_empty() {
            forms.push(form(&text, &fields, None));
        }
        if qualifiers.has_deciding_field {
            forms.extend(variant("deciding-short").map(|field| form(&text, &[field], None)));
        }
        forms.extend(variant("gist").map(|gist| form(&gist, &[], None)));
        forms.push(form(&text, &[], None));

        // A label without a name is only a value.
        let name = message_name(&text);
        if !name.is_empty() && name != text {
            forms.push(form(name, &[], None));
        }
        Label { forms }
    }

    /// The fields of a message that the page spells out, as in `leaderCommit 1`.
    fn explained_fields(&self, label: &UiText) -> Vec<String> {
        let explained = label.values.iter().filter(|(name, _)| self.scene.message_fields.contains(name));
        explained.map(|(name, value)| format!("{} {value}", self.field_name(name))).collect()
    }

    /// A name of one word is translated. The others are those of the papers.
    fn field_name(&self, name: &str) -> String {
        let catalog = self.painter.catalog;
        let key = format!("field.{name}");
        if !name.contains('_') && catalog.has(&key) { catalog.get(&key).into() } else { camel_case(name) }
    }

    /// Whether the label's deciding detail has all of those fields, and so can stand for them.
    fn explains_only_deciding_fields(&self, label: &UiText) -> bool {
        let key = format!("{}-deciding", label.key);
        let pattern = self.painter.catalog.get(&key);
        let mut explained = label.values.iter().filter(|(name, _)| self.scene.message_fields.contains(name));
        explained.all(|(name, _)| pattern.contains(&format!(" {name} ")))
    }

    /// A protocol of another crate may have no labels. The last part of their keys is the kind of message.
    fn label_text(&self, label: &UiText) -> String {
        let catalog = self.painter.catalog;
        let key: &str = &label.key;
        if catalog.get(key) == key {
            key.rsplit('.').next().unwrap_or(key).into()
        } else {
            catalog.format(label)
        }
    }

    /// The term or the ballot of a message, if the picture shows those.
    fn authority(&self, message: &ShownMessage) -> Option<String> {
        if let Some((field, term)) = &message.from_term {
            return Some(format!("{} {term}", self.painter.catalog.get(&format!("field.{field}"))));
        }
        let ballot = message.label().values.iter().find(|(name, _)| *name == "ballot");
        self.scene.facts.and(ballot).map(|(_, ballot)| ballot.to_string())
    }

    /// What the label of messages in flight needs, for their receivers and to tell them from others of their kind.
    pub(super) fn qualifiers_in_flight(&self, fan: &Fan<'_>) -> Qualifiers {
        let message = fan.first().message;
        let mut others = self.scene.map.messages.iter().map(|flight| flight.message);
        let is_lookalike = |other: &ShownMessage| {
            (other.from, other.to, other.hue) == (message.from, message.to, message.hue)
                && other.is_of_kind(message)
                && !have_same_contents(&other.label().values, &message.label().values)
        };
        let among_others = Qualifiers {
            is_outdated: others.clone().any(|other| other.hue != message.hue && other.is_of_kind(message)),
            has_deciding_field: message.is_reply() && others.any(is_lookalike),
        };

        // The messages are alike, so the first stands for all.
        let Some(facts) = self.scene.facts else { return among_others };
        let Some(first) = facts.messages.iter().find(|flight| flight.message().id().0 == message.id) else {
            return among_others;
        };
        let receivers = fan
            .arrows
            .iter()
            .filter(|arrow| !arrow.fate.is_loss())
            .filter_map(|arrow| facts.node(arrow.message.to));
        receivers.map(|receiver| Qualifiers::of(first.message(), receiver)).fold(among_others, Qualifiers::or)
    }

    /// What the arrows cannot say: the receiver behind a wall, and the number that a typed command needs.
    fn ending(&self, fan: &Fan<'_>) -> String {
        let single = if let [only] = &fan.arrows[..] { Some(only) } else { fan.selected() };
        let Some(arrow) = single.filter(|arrow| !arrow.fate.is_past()) else { return String::new() };

        let mut ending = String::new();
        if self.wall_before(arrow).is_some() {
            ending =
                format!(" {}", self.painter.catalog.fill("lanes.to", &[("node", arrow.message.to.into())]));
        }
        if self.scene.has_numbers && fan.arrows.len() == 1 {
            ending = format!("{ending} {}", MessageId(arrow.message.id));
        }
        ending
    }

    /// The messages of a row as text of at most this width: their routes with their fates, and their label.
    pub(super) fn written_out(&self, fan: &Fan<'_>, label: &Label, columns: usize) -> String {
        let glyphs = self.painter.theme.glyphs;
        let mut arrows = fan.arrows.clone();
        arrows.sort_by_key(|arrow| fan.peer(arrow));
        let mut peers = join(arrows.iter().map(|arrow| self.peer_text(fan, arrow)), " ");
        if arrows.len() > 2 && !self.scene.has_numbers && width(&peers) + HUB_AND_LABEL_COLUMNS > columns {
            let named = fan.selected().unwrap_or(&arrows[0]);
            peers = format!("{} +{}", self.peer_text(fan, named), arrows.len() - 1);
        }

        let [stroke, head] = match fan.first().fate {
            Fate::Past(_) => [Symbol::Line, Symbol::Right],
            _ => [Symbol::InFlight, Symbol::InFlightRight],
        }
        .map(|symbol| self.character(symbol));
        let hub = fan.hub();
        let route = if fan.has_one_sender() {
            format!("{hub} {stroke}{head} {peers}")
        } else {
            format!("{peers} {stroke}{head} {hub}")
        };

        let room = columns.saturating_sub(width(&route) + 1);
        let texts: Vec<String> = label.forms.iter().map(LabelForm::whole).collect();
        let text = texts.iter().find(|text| width(text) <= room).unwrap_or(&texts[texts.len() - 1]);
        format!("{route} {}", cut(text, room, glyphs.more))
    }

    /// The node that stands for a message in a written row.
    fn peer_text(&self, fan: &Fan<'_>, arrow: &Arrow<'_>) -> String {
        let mut text = fan.peer(arrow).to_string();
        text.extend(arrow.fate.symbol().map(|symbol| self.character(symbol)));
        if fan.arrows.len() == 1 || arrow.fate.is_past() {
            text
        } else if self.scene.has_numbers {
            format!("{text} ({})", MessageId(arrow.message.id))
        } else if arrow.is_selected {
            format!("[{text}]")
        } else {
            text
        }
    }
}
