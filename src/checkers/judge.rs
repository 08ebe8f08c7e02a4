//! The log judge: reads the traces of another Raft implementation ([`input`]) and reports the steps that Raft does
//! not allow, with the worst first ([`verdict`]). What Raft allows is stated in [`crate::conformance`].

mod clock_alignment;
pub(crate) mod doubts;
pub(crate) mod file;
pub mod input;
mod merge;
pub(crate) mod problems;
mod report;
pub(crate) mod settlement;
pub mod verdict;
