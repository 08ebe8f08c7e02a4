//! Runs TiKV's `raft` crate with crashes, snapshots, partitions and lost messages, and prints a trace for `synod judge`. With
//! `late`, messages are also duplicated and reordered.
//!
//! ```text
//! cargo run --manifest-path examples/tikv/Cargo.toml --example trace -- SEED STEPS [late] > run.jsonl
//! synod judge run.jsonl
//! ```
//!
//! The crate deliberately differs from the paper in three ways:
//!
//! - A heartbeat is a separate message type. It is written as an empty AppendEntries that starts at its commit index.
//! - A node adopts a commit index that it finds in a vote request or reply. Such a step is written without its message.
//! - With `late`, a delayed rejection can lower nextIndex below matchIndex. That only costs time, and
//!   `synod judge --allow back-up` continues past it.

use raft::eraftpb::{Entry, Message, MessageType};
use raft::storage::MemStorage;
use raft::{Config, RawNode, SnapshotStatus, StateRole};
use serde_json::{Value, json};

type Server = Option<RawNode<MemStorage>>;

struct Run {
    disks: Vec<MemStorage>,
    servers: Vec<Server>,
    in_flight: Vec<(u64, Message)>,
    /// Whether messages are reordered and duplicated. Otherwise each link keeps their order, as TCP does.
    late: bool,
    /// The isolated node, or 0.
    isolated: u64,
    ids: u64,
    rng: u64,
    time: u64,
}

fn name(id: u64) -> String {
    format!("tikv-{id}")
}

fn start(id: u64, disk: &MemStorage) -> RawNode<MemStorage> {
    let config = Config { id, election_tick: 10, heartbeat_tick: 3, ..Default::default() };
    let logger = slog::Logger::root(slog::Discard, slog::o!());
    RawNode::new(&config, disk.clone(), &logger).expect("the configuration is valid")
}

fn entry(entry: &Entry) -> Value {
    let command = (!entry.data.is_empty()).then(|| String::from_utf8_lossy(&entry.data).into_owned());
    json!({"term": entry.term, "index": entry.index, "command": command})
}

/// Converts a message to the paper's names, using this node's log.
fn message(id: u64, message: &Message, server: &RawNode<MemStorage>) -> Option<Value> {
    let Message { term, index, log_term, commit, reject, .. } = *message;
    let mut packet = match message.get_msg_type() {
        MessageType::MsgRequestVote => {
            json!({"type": "request_vote", "last_log_index": index, "last_log_term": log_term})
        }
        MessageType::MsgRequestVoteResponse => {
            json!({"type": "request_vote_response", "vote_granted": !reject})
        }
        MessageType::MsgAppend => json!({
            "type": "append_entries", "prev_log_index": index, "prev_log_term": log_term, "leader_commit": commit,
            "entries": message.entries.iter().map(entry).collect::<Vec<_>>(),
        }),
        MessageType::MsgHeartbeat => {
            // The term is unknown if a snapshot has replaced the entry.
            let term = server.raft.raft_log.term(commit).unwrap_or(0);
            json!({
                "type": "append_entries", "leader_commit": commit, "entries": [],
                "prev_log_index": if term > 0 { commit } else { 0 }, "prev_log_term": term,
            })
        }
        MessageType::MsgSnapshot => {
            let last = message.get_snapshot().get_metadata();
            json!({"type": "install_snapshot", "last_included_index": last.index, "last_included_term": last.term})
        }
        MessageType::MsgAppendResponse => {
            json!({"type": "append_entries_response", "success": !reject, "match_index": index})
        }
        MessageType::MsgHeartbeatResponse => {
            json!({"type": "append_entries_response", "success": true, "match_index": 0})
        }
        _ => return None,
    };
    packet["id"] = json!(id);
    packet["term"] = json!(term);
    (packet["from"], packet["to"]) = (json!(name(message.from)), json!(name(message.to)));
    Some(packet)
}

fn state(server: &RawNode<MemStorage>) -> Value {
    let raft = &server.raft;
    let role = match raft.state {
        StateRole::Leader => "leader",
        StateRole::Candidate => "candidate",
        StateRole::Follower | StateRole::PreCandidate => "follower",
    };
    let log: Vec<Value> = raft.raft_log.all_entries().iter().map(entry).collect();
    let vote = (raft.vote > 0).then(|| name(raft.vote));
    let mut state = json!({
        "up": true, "role": role, "current_term": raft.term, "voted_for": vote, "log": log,
        "commit_index": raft.raft_log.committed, "snapshot": {"index": raft.raft_log.first_index() - 1},
    });
    if raft.state == StateRole::Leader {
        let of = |number: fn(&raft::Progress) -> u64| -> Value {
            raft.prs().iter().map(|(id, progress)| (name(*id), json!(number(progress)))).collect()
        };
        state["next_index"] = of(|progress| progress.next_idx);
        state["match_index"] = of(|progress| progress.matched);
    }
    state
}

/// Persists, sends and applies, in the order that the crate requires.
fn settle(server: &mut RawNode<MemStorage>, disk: &MemStorage) -> Vec<Message> {
    let mut sent = Vec::new();
    while server.has_ready() {
        let mut ready = server.ready();
        sent.extend(ready.take_messages());
        if !ready.snapshot().is_empty() {
            disk.wl().apply_snapshot(ready.snapshot().clone()).expect("it is newer than the log");
        }
        disk.wl().append(ready.entries()).expect("the entries are consecutive");
        if let Some(hard) = ready.hs() {
            disk.wl().set_hardstate(hard.clone());
        }
        sent.extend(ready.take_persisted_messages());
        let mut light = server.advance(ready);
        if let Some(commit) = light.commit_index() {
            disk.wl().mut_hard_state().set_commit(commit);
        }
        sent.extend(light.take_messages());
        server.advance_apply();
    }
    sent
}

impl Run {
    fn draw(&mut self, below: usize) -> usize {
        self.rng ^= self.rng << 13;
        self.rng ^= self.rng >> 7;
        self.rng ^= self.rng << 17;
        (self.rng >> 16) as usize % below
    }

    /// Prints a node's step, and puts its messages in flight.
    fn print(&mut self, index: usize, mut line: Value) {
        line["time"] = json!(self.time);
        line["node"] = json!(name(index as u64 + 1));
        if let Some(server) = &mut self.servers[index] {
            let messages = settle(server, &self.disks[index]);
            let mut sent = Vec::new();
            for packet in messages {
                self.ids += 1;
                sent.extend(message(self.ids, &packet, server));
                self.in_flight.push((self.ids, packet));
            }
            line["states"] = json!({name(index as u64 + 1): state(server)});
            line["sent"] = json!(sent);
        }
        println!("{line}");
    }

    fn tick(&mut self, index: usize) {
        let Some(server) = &mut self.servers[index] else { return };
        let term = server.raft.term;
        server.tick();
        let campaigns = server.raft.term > term;
        if campaigns || server.has_ready() {
            self.print(
                index,
                json!({"kind": "timeout", "timer": if campaigns { "election" } else { "heartbeat" }}),
            );
        }
    }

    fn deliver(&mut self) {
        if self.in_flight.is_empty() {
            return;
        }
        let near = self.in_flight.len().min(6);
        let any = self.draw(near);
        let link = |(_, packet): &(u64, Message)| (packet.from, packet.to);
        let first = self.in_flight.iter().position(|in_flight| link(in_flight) == link(&self.in_flight[any]));
        let chosen = first.filter(|_| !self.late).unwrap_or(any);
        let copies = self.late && self.draw(25) == 0;
        let (id, packet) = if copies { self.in_flight[chosen].clone() } else { self.in_flight.remove(chosen) };
        let is_cut = [packet.from, packet.to].contains(&self.isolated) || self.draw(20) == 0;
        let index = packet.to as usize - 1;
        if packet.get_msg_type() == MessageType::MsgSnapshot
            && (is_cut || self.servers[index].is_none())
            && let Some(sender) = &mut self.servers[packet.from as usize - 1]
        {
            sender.report_snapshot(packet.to, SnapshotStatus::Failure);
        }
        let (Some(server), false) = (&mut self.servers[index], is_cut) else { return };
        let committed = server.raft.raft_log.committed;
        let mut line = json!({"kind": "deliver", "message": message(id, &packet, server)});
        // A late message for a former leader is rejected with an error.
        let _ = server.step(packet.clone());
        let votes = [MessageType::MsgRequestVote, MessageType::MsgRequestVoteResponse];
        if server.raft.raft_log.committed > committed && votes.contains(&packet.get_msg_type()) && packet.commit > committed
        {
            line = json!({});
        }
        self.print(index, line);
    }

    fn step(&mut self) {
        self.time += 5;
        let index = self.draw(self.servers.len());
        match self.draw(400) {
            0 if self.servers[index].take().is_some() => self.print(index, json!({"kind": "crash"})),
            1..=20 if self.servers[index].is_none() => {
                self.servers[index] = Some(start(index as u64 + 1, &self.disks[index]));
                self.print(index, json!({"kind": "restart"}));
            }
            21 => self.isolated = index as u64 + 1,
            22..=25 => self.isolated = 0,
            26..=60 => {
                let command = format!("x={}", self.time);
                let Some(server) = &mut self.servers[index] else { return };
                if server.raft.state == StateRole::Leader
                    && server.propose(vec![], command.clone().into()).is_ok()
                {
                    self.print(index, json!({"kind": "client_request", "command": command}));
                }
            }
            61..=130 => self.tick(index),
            131..=135 => {
                let Some(server) = &self.servers[index] else { return };
                self.disks[index].wl().compact(server.raft.raft_log.applied).expect("applied entries are in the log");
                self.print(index, json!({"kind": "compact"}));
            }
            _ => self.deliver(),
        }
    }
}

fn main() {
    let late = std::env::args().nth(3).is_some_and(|word| word == "late");
    let numbers = std::env::args().skip(1).take(2);
    let mut numbers = numbers.map(|text| text.parse::<u64>().expect("two numbers: seed and steps"));
    let (seed, steps) = (numbers.next().unwrap_or(1), numbers.next().unwrap_or(10_000));
    let ids = 1..=5;
    let disk = |_| MemStorage::new_with_conf_state((ids.clone().collect::<Vec<u64>>(), vec![]));
    let disks: Vec<MemStorage> = ids.clone().map(disk).collect();
    let servers = ids.clone().zip(&disks).map(|(id, disk)| Some(start(id, disk))).collect();
    let names: Vec<String> = ids.map(name).collect();
    println!("{}", json!({"schema": "consensus-trace/1", "protocol": "raft", "nodes": names}));
    let rng = seed.wrapping_mul(0x9E37_79B9_7F4A_7C15) | 1;
    let mut run = Run { disks, servers, in_flight: Vec::new(), late, isolated: 0, ids: 0, rng, time: 0 };
    (0..steps).for_each(|_| run.step());
}
