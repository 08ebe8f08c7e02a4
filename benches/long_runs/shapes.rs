//! Scripts whose cost should grow in proportion to their steps.

/// A script with a repeated part. Semicolons separate its lines.
pub struct Shape {
    pub name: &'static str,
    start: &'static str,
    /// In this part, `{number}` counts from 1, and `{node}` is n1, n2 and n3 in turn.
    repeated: &'static str,
    end: &'static str,
    /// The number of repetitions in the long run.
    pub size: usize,
    /// The same for a trace. It is lower if the messages grow, because a trace has every message in full.
    pub traced_size: usize,
}

const RAFT: &str = "cluster raft; timeout n1; settle";
const RAFT_WITH_SERIALS: &str = "cluster raft option=serials=on; timeout n1; settle";
const MULTI_PAXOS: &str = "cluster multi-paxos";
const TWO_PHASE_COMMIT: &str = "cluster two-phase-commit";

const SAME_KEY: &str = "write n1 x={number}; settle";
const NEW_KEY: &str = "write n1 k{number}=1; settle";
const WRITE_AND_RESTART: &str = "write n1 x={number}; settle; kill n3; restart n3";
const WRITE_AND_OLD_READ: &str = "write n1 x={number}; settle; read n1 old; settle";

pub const SHAPES: &[Shape] = &[
    Shape::new("one-key-raft", RAFT, SAME_KEY),
    Shape::new("one-key-multi-paxos", MULTI_PAXOS, SAME_KEY),
    Shape::new("new-keys-raft", RAFT, NEW_KEY),
    Shape::new("new-keys-multi-paxos", MULTI_PAXOS, NEW_KEY),
    Shape { traced_size: 1_000, ..Shape::new("new-keys-primary-backup", "cluster primary-backup", NEW_KEY) },
    Shape::new("new-keys-active", "cluster active", NEW_KEY),
    Shape::new("serials", RAFT_WITH_SERIALS, SAME_KEY),
    Shape::new("retries", RAFT_WITH_SERIALS, "write n1 x+=1; retry {number} n1; settle"),
    Shape::new("members", "cluster raft option=members=3; timeout n1; settle", SAME_KEY),
    Shape::new("snapshots", RAFT, "write n1 k{number}=1; settle; compact n1"),
    Shape::new(
        "old-key-raft",
        "cluster raft; timeout n1; settle; write n1 old=1; settle",
        WRITE_AND_OLD_READ,
    ),
    Shape::new("old-key-multi-paxos", "cluster multi-paxos; write n1 old=1; settle", WRITE_AND_OLD_READ),
    Shape {
        traced_size: 1_000,
        ..Shape::new("multi-paxos-in-turn", MULTI_PAXOS, "write {node} x={number}; settle")
    },
    Shape::new("restarts-raft", RAFT, WRITE_AND_RESTART),
    // A node learns all decisions again after each restart, so the steps themselves grow quadratically.
    Shape::new("restarts-multi-paxos", MULTI_PAXOS, WRITE_AND_RESTART).up_to(300),
    Shape::new("transactions", TWO_PHASE_COMMIT, "write n1 n2+=1 n3+=1; settle"),
    Shape::new(
        "elections",
        "cluster raft",
        "timeout {node} election; settle; write {node} x={number}; settle",
    ),
    Shape::new("branches", RAFT, "branch b{number}; write n1 x={number}; back"),
    // The limit of `settle` sets the size of a burst.
    Shape { size: 2_000, traced_size: 1_000, ..Shape::burst("write-burst", RAFT, "write n1 x={number}") },
    Shape::burst("write-burst-multi-paxos", MULTI_PAXOS, "write n1 x={number}").up_to(1_000),
    Shape::burst("read-burst", "cluster raft; timeout n1; settle; write n1 x=1; settle", "read n1 x")
        .up_to(2_000),
    Shape::burst("transaction-burst", TWO_PHASE_COMMIT, "write n1 n2+=1 n3+=1").up_to(1_000),
];

/// One key is written over and over, in each protocol.
pub const PROTOCOLS: &[Shape] = &[
    Shape::new("raft", RAFT, SAME_KEY),
    Shape::new("paxos", "cluster paxos", SAME_KEY),
    Shape::new("multi-paxos", MULTI_PAXOS, SAME_KEY),
    Shape::new("passive", "cluster passive", SAME_KEY),
    Shape::new("active", "cluster active", SAME_KEY),
    Shape::new("two-phase-commit", TWO_PHASE_COMMIT, "write n1 n2+=1 n3+=1; settle"),
];

impl Shape {
    const fn new(name: &'static str, start: &'static str, repeated: &'static str) -> Shape {
        Shape { name, start, repeated, end: "", size: 10_000, traced_size: 10_000 }
    }

    /// All requests are made before any message arrives.
    const fn burst(name: &'static str, start: &'static str, request: &'static str) -> Shape {
        Shape { end: "settle", ..Shape::new(name, start, request) }
    }

    const fn up_to(self, size: usize) -> Shape {
        Shape { size, traced_size: size, ..self }
    }

    pub fn script(&self, size: usize) -> String {
        let mut parts = vec![String::from(self.start)];
        for index in 0..size {
            let numbered = self.repeated.replace("{number}", &(index + 1).to_string());
            parts.push(numbered.replace("{node}", &format!("n{}", index % 3 + 1)));
        }
        parts.push(self.end.into());
        parts.join("\n").replace("; ", "\n")
    }
}
