//! Trade-offs: two designs under the same clients and faults, and what the clients experience.
//!
//! A [`Question`] is a file in `assets/tradeoffs`. It describes an [`Experiment`]: two [`Design`]s and a list of
//! [`Fault`]s. Each design gets a [`Run`] of its own, because clients react to what their cluster does. A finished run
//! leaves an ordinary session for the lab, and a [`FinishedRun`] from which the [`Figures`] and all sentences are
//! computed.
//!
//! All times are simulated milliseconds. There is no model of CPU, disks or bandwidth, so there is no throughput.
//!
//! This module is internal. It is public only for the tests and benchmarks, and may change in any release.

mod clients;
mod design;
mod fault;
mod figures;
mod finished_run;
mod link;
mod loss;
mod question;
mod run;
mod sites;
pub(crate) mod time_window;

pub use clients::{Kind, Reply, Request};
pub use design::{Design, Setting};
pub use fault::{Fault, FaultAction, Target};
pub(crate) use figures::Figure;
pub use figures::{Figures, Period, TimeSpan};
pub use finished_run::{FinishedRun, Outage};
pub use question::{Question, Variation, question, questions};
pub use run::Run;
pub use sites::Site;

use crate::i18n::MessageCatalog;
use crate::model::UiText;

/// For how long the clients make new requests.
pub const DURATION_MS: u64 = 6_000;
/// When the first request reaches the cluster.
const FIRST_REQUEST_MS: u64 = 200;
/// The time between two requests of a client. It does not wait for replies, because waiting would hide slowness.
const INTERVAL_MS: u64 = 50;
/// The time from a client to any node, and back from it.
const DISTANCE_MS: u64 = 5;
/// How long a client waits for a node that has not refused its request.
const TIMEOUT_MS: u64 = 250;
/// When a run ends. The last request has had a whole timeout by then.
const END_MS: u64 = DURATION_MS + TIMEOUT_MS;

/// Everything that determines a pair of runs.
#[derive(Clone, Debug, PartialEq)]
pub struct Experiment {
    pub designs: [Design; 2],
    /// In order of time.
    pub faults: Vec<Fault>,
    pub seed: u64,
}

impl Experiment {
    /// Adds a fault, after any others at the same time.
    pub fn add_fault(&mut self, fault: Fault) {
        let index = self.faults.partition_point(|earlier| earlier.at <= fault.at);
        self.faults.insert(index, fault);
    }

    /// Starts the run of each design.
    pub fn start(&self) -> [Run; 2] {
        self.designs.each_ref().map(|design| Run::new(design, &self.faults, self.seed))
    }

    /// Runs both designs to the end.
    pub fn run_both(&self) -> [FinishedRun; 2] {
        self.start().map(|run| run.finish().0)
    }

    /// The requests that the experiment is about. Either both designs have a reader, or neither.
    pub(crate) fn measured_request_kind(&self) -> Kind {
        self.designs[0].subject()
    }

    /// What the clients do.
    pub(crate) fn workload(&self) -> UiText {
        let key = match self.measured_request_kind() {
            Kind::Write => "tradeoffs.writer",
            Kind::Read => "tradeoffs.reader",
        };
        UiText::plain(key).with("interval", INTERVAL_MS).with("timeout", TIMEOUT_MS)
    }

    /// The shortest possible round trip over the slowest links, or 0 if none is slowed.
    pub(crate) fn slow_round_trip_ms(&self) -> u64 {
        let latencies = self.faults.iter().filter_map(|fault| match fault.action {
            fault::FaultAction::Slow { low, .. } => Some(low),
            _ => None,
        });
        2 * latencies.max().unwrap_or(0)
    }

    /// What the model leaves out, as far as it can matter in these runs.
    pub(crate) fn model_limitations(&self, records: &[FinishedRun; 2], catalog: &MessageCatalog) -> String {
        let mut keys = vec![String::from("tradeoffs.limits")];
        keys.extend(self.designs.iter().map(|design| format!("tradeoffs.limits-{}", design.protocol())));
        keys.dedup();
        if self.designs.iter().any(|design| !design.sites().is_empty()) {
            keys.push("tradeoffs.limits-sites".into());
        }
        if self.designs.iter().any(Design::reads_at_follower) {
            keys.insert(0, "tradeoffs.limits-reader".into());
        }
        let had_election =
            |record: &FinishedRun| record.outages.iter().any(|(outage, _)| *outage == Outage::NoLeader);
        if self
            .designs
            .iter()
            .zip(records)
            .any(|(design, record)| design.delays_elections() && had_election(record))
        {
            keys.insert(0, "tradeoffs.limits-elections".into());
        }
        catalog.join_sentences(keys.iter().filter(|key| catalog.has(key)).map(|key| catalog.get(key).into()))
    }
}

/// A time in seconds, without trailing zeros: `2` or `2.125`.
pub(crate) fn seconds(time_ms: u64) -> String {
    (time_ms as f64 / 1000.0).to_string()
}

pub(crate) fn with_commas(parts: Vec<String>, catalog: &MessageCatalog) -> String {
    let join =
        |one, other| catalog.format(&UiText::plain("tradeoffs.comma").with("one", one).with("other", other));
    parts.into_iter().reduce(join).unwrap_or_default()
}
