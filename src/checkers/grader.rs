//! The grader behind `synod try`, which tests a learner's server program.
//!
//! [`levels`] lists the tests. Each level has generated [`cases`], including the traps used in practice mode. The
//! [`runner`] sends each case to the server, the protocol's adapter checks the response, and [`explain`] describes the
//! smallest failing case. If the server adds fields to its messages, [`extra_fields`] supplies them in the cases.
//! Finally, the server runs every node of a small [`cluster`], which must make progress and keep its guarantees.

pub(crate) mod cases;
pub(crate) mod cluster;
pub(crate) mod explain;
mod extra_fields;
pub(crate) mod levels;
mod recording;
pub(crate) mod runner;
pub(crate) mod server_under_test;

#[cfg(test)]
mod tests;
