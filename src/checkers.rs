//! Tests of other people's work. Only the front ends use them.
//!
//! [`judge`] checks the trace of a Raft implementation, [`grader`] tests a learner's server, and [`client_log`] checks
//! whether the operations of clients are linearizable.

pub(crate) mod client_log;
pub(crate) mod grader;
pub mod judge;
