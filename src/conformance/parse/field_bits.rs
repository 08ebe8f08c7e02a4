//! Sets of the fields of a JSON object, stored as the bits of a `u32`.
//!
//! Each kind of object in a trace has a list of field names, and the field at position `i` of that list has the bit
//! `1 << i`. The parser uses such sets to note which fields an object contains, without allocating.

/// The bit of the field with this name. If it is used in a constant, a wrong name fails the build.
pub(crate) const fn bit(names: &[&str], name: &str) -> u32 {
    let mut index = 0;
    while index < names.len() {
        // A constant function cannot use `==` on strings. All names are in lower case.
        if names[index].eq_ignore_ascii_case(name) {
            return 1 << index;
        }
        index += 1;
    }
    panic!("there is no such field")
}

/// The bits of all `wanted` fields.
pub(super) const fn bits_of(names: &[&str], mut wanted: &[&str]) -> u32 {
    let mut bits = 0;
    while let [name, rest @ ..] = wanted {
        bits |= bit(names, name);
        wanted = rest;
    }
    bits
}

/// Whether a set contains the field with this name.
pub(super) fn has_field(names: &[&str], bits: u32, name: &str) -> bool {
    let position = names.iter().position(|known| *known == name);
    position.is_some_and(|index| bits & (1 << index) != 0)
}
