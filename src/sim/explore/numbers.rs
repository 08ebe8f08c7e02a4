//! The numbers by which a search refers to node states, messages, safety histories, outcomes and events.
//!
//! A search *interns* these things: it stores each distinct one once, in a list of its kind, and from then on uses
//! only its index in that list. Each kind of number has its own type, so that they cannot be mixed up.

/// The number of a node's state. It is a plain word, because the numbers of all nodes are read in place, as a slice
/// of an encoded state.
pub type HostNumber = u32;

/// Defines the type of an index into one list.
macro_rules! number_type {
    ($(#[$doc:meta])* $name:ident) => {
        $(#[$doc])*
        #[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
        pub struct $name {
            /// The number, as it is stored in an encoded state or a key.
            pub word: u32,
        }

        impl $name {
            /// The number of the item with this index.
            #[inline]
            pub fn at(index: usize) -> $name {
                $name { word: index as u32 }
            }

            /// The index of the item in its list.
            #[inline]
            pub fn index(self) -> usize {
                self.word as usize
            }
        }
    };
}

number_type! {
    /// The number of a message. Equal messages have the same number, whenever they were sent.
    MessageNumber
}

number_type! {
    /// The number of a safety history: what the guarantees need to know about the past of a run.
    HistoryNumber
}

number_type! {
    /// The number of an outcome: the new state of a node after one step, and the messages that it sent.
    OutcomeNumber
}

number_type! {
    /// The number of a timeout, request, read, crash or restart at one node.
    EventNumber
}
