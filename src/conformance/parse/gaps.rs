//! Fields that a message should have, but lacks.
//!
//! Some JSON libraries omit a field that is 0, `false` or empty. A trace shows that its library does so if other
//! messages of the same type have the field. Otherwise the value is unknown, which this file calls a *gap*. No node is
//! blamed for a step whose verdict may depend on a gap.
//!
//! For example, if some `append_entries` has a `leader_commit`, one without it means 0. If none has it, each of them
//! has a gap. A `u32` here is a set of a message's fields, with one bit for each, and a *part* is the index of the
//! message's type in [`PARTS`].

use super::field_bits::{bit, bits_of};
use super::line::TraceMessage;
use super::parts::{MESSAGE_TYPES, PARTS};
use super::values::Number;
use crate::conformance::{Location, Recording};
use crate::model::Diagnostic;

/// For each type of message, the bits of the fields that it must have. A missing term is reported elsewhere.
pub(super) const REQUIRED: [u32; MESSAGE_TYPES] = {
    let mut bits = [0; MESSAGE_TYPES];
    let mut part = 0;
    while part < MESSAGE_TYPES {
        bits[part] =
            bits_of(TraceMessage::NAMES, PARTS[part].required_fields) & !bit(TraceMessage::NAMES, "term");
        part += 1;
    }
    bits
};

/// A message with fields whose values are unknown.
#[derive(Clone, Copy, Debug)]
pub(crate) struct UnknownFields {
    pub location: Location,
    /// The index of the message's type in [`PARTS`].
    part: u8,
    /// The bits of the fields whose values are unknown.
    unknown: u32,
    /// The bits of those among them that are present, but invalid.
    invalid: u32,
}

impl UnknownFields {
    pub(super) fn new(location: Location, part: usize, unknown: u32, invalid: u32) -> UnknownFields {
        UnknownFields { location, part: part as u8, unknown, invalid: invalid & unknown }
    }

    /// The gap that remains at the end of the trace. `seen` has, for each of the [`PARTS`], the fields that have
    /// occurred in it. Where such a field is omitted, it is zero.
    pub(super) fn remaining(self, seen: &[u32]) -> Option<UnknownFields> {
        let never_seen = self.unknown & !seen[usize::from(self.part)];
        let unknown = never_seen | self.invalid;
        if unknown == 0 { None } else { Some(UnknownFields { unknown, ..self }) }
    }

    /// Whether a field is omitted, and not only invalid.
    pub(super) fn is_omitted(&self) -> bool {
        self.unknown != self.invalid
    }

    fn message_type(&self) -> &'static str {
        PARTS[usize::from(self.part)].name
    }

    /// A sentence with this key that names the type and the fields.
    pub(crate) fn describe(&self, key: &'static str) -> Diagnostic {
        let mut names = TraceMessage::NAMES.to_vec();
        names.retain(|name| self.unknown & bit(TraceMessage::NAMES, name) != 0);
        Diagnostic::about_word(key, &names.join(", ")).with("part", String::from(self.message_type()))
    }
}

/// The gaps of a whole trace.
#[derive(Debug, Default)]
pub(crate) struct AllUnknownFields {
    /// All gaps, sorted by their locations.
    by_location: Vec<UnknownFields>,
    /// The first gap that was read in a reply.
    first_in_reply: Option<UnknownFields>,
}

impl FromIterator<UnknownFields> for AllUnknownFields {
    fn from_iter<I: IntoIterator<Item = UnknownFields>>(gaps: I) -> AllUnknownFields {
        let mut gaps: Vec<UnknownFields> = gaps.into_iter().collect();
        let first_in_reply = gaps.iter().copied().find(|gap| gap.message_type().ends_with("_response"));
        gaps.sort_by_key(|gap| gap.location);
        AllUnknownFields { by_location: gaps, first_in_reply }
    }
}

impl Recording {
    /// A message with an unknown field on which the verdict on this step may rest: one of its own messages, or an
    /// earlier reply, since a node counts replies over several steps.
    pub(crate) fn unknown_fields_affecting(&self, step: u64) -> Option<UnknownFields> {
        let step_index = (step as usize).checked_sub(1)?;
        let location = self.steps.get(step_index)?.location;
        if let Ok(index) = self.gaps.by_location.binary_search_by_key(&location, |gap| gap.location) {
            return Some(self.gaps.by_location[index]);
        }

        // A line of another file may be earlier, whatever its number is.
        let reply = self.gaps.first_in_reply?;
        let may_be_earlier =
            reply.location.file_index != location.file_index || reply.location.line < location.line;
        if may_be_earlier { Some(reply) } else { None }
    }
}

/// Returns an error if a request omits an index or a term that cannot be 0.
///
/// Only an empty log has 0 for both. So if one of them is above 0, the other one is too, and a snapshot is never empty.
pub(super) fn check_entry_fields(
    message: &TraceMessage<'_>,
    message_type: &'static str,
) -> Result<(), Diagnostic> {
    // The two fields that name an entry, and the start of their names.
    let (index, term, prefix) = match message_type {
        "request_vote" => (message.last_log_index, message.last_log_term, "last_log"),
        "append_entries" => (message.prev_log_index, message.prev_log_term, "prev_log"),
        "install_snapshot" => (message.last_included_index, message.last_included_term, "last_included"),
        _ => return Ok(()),
    };
    let needs_index = term.or_zero() > 0 || message_type == "install_snapshot";
    let needs_term = index.or_zero() > 0;

    let missing = if needs_index && index == Number::Missing {
        format!("{prefix}_index")
    } else if needs_term && term == Number::Missing {
        format!("{prefix}_term")
    } else {
        return Ok(());
    };
    Err(Diagnostic::about_word("error.record-missing", &missing).with("part", String::from(message_type)))
}
