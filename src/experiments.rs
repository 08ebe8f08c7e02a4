//! Questions that take many runs to answer.
//!
//! [`measure`] gives the distribution of a value over seeds. [`tradeoffs`] runs two designs under the same clients and
//! faults. [`what_if`] samples long runs of a changed protocol.

pub mod measure;
#[doc(hidden)]
pub mod tradeoffs;
pub(crate) mod what_if;
