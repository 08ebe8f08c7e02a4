//! The clients of a run: a writer, and possibly a reader.
//!
//! A client does not know who leads, and sends each request to its *current node*. A dead node refuses at once, and so
//! does a node that does not lead. The first request that is refused becomes the *probe*: it tries the nodes in turn and
//! follows redirects. Other refused requests wait until a node takes the probe, so an outage causes no flood of retries.
//!
//! A request that a node has taken is sent again after a timeout. After another one it is *stalled*: it keeps waiting
//! there, and is resent only once the client has had a reply to something else.
//!
//! A partition never separates a client from a node.

use super::{DISTANCE_MS, DURATION_MS, Design, FIRST_REQUEST_MS, INTERVAL_MS, TIMEOUT_MS};
use crate::model::{Command, Datum, Event, NodeId, ReadMode, RequestStatus};
use crate::session::Session;
use crate::sim::history::MomentId;
use std::collections::BTreeMap;

/// If there is a reader, each request comes this much later in its interval than the one before. Otherwise writes, reads
/// and heartbeats would keep their distances, and those would decide how many reads from a follower are stale.
const WRITE_SHIFT_MS: u64 = 7;
const READ_SHIFT_MS: u64 = 18;

/// The kind of a request, and so the client that makes it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    Write,
    Read,
}

/// A request as its client experiences it.
#[derive(Clone, Debug)]
pub struct Request {
    pub kind: Kind,
    /// The command of a write, or the key of a read.
    pub command: Command,
    /// When the client first sent it.
    pub first_sent_ms: u64,
    /// The node of each attempt.
    pub tried_nodes: Vec<NodeId>,
    pub reply: Option<Reply>,
    /// Whether it is a confirmed write that was lost, or a stale read.
    pub is_lost_or_stale: bool,
    /// The moment of the run just after the first attempt arrived.
    pub(super) moment: MomentId,
    /// Its number in the cluster's history of requests, once it has reached a running node.
    number: Option<u64>,
    has_timed_out: bool,
}

#[derive(Clone, Copy, Debug)]
pub struct Reply {
    pub from: NodeId,
    /// When the client received it.
    pub received_ms: u64,
}

impl Reply {
    /// When the node sent it.
    pub(super) fn sent(self) -> u64 {
        self.received_ms - DISTANCE_MS
    }
}

impl Request {
    /// When the first attempt arrived. This is its place on the time axis.
    pub fn first_arrival_ms(&self) -> u64 {
        self.first_sent_ms + DISTANCE_MS
    }

    /// The time until the reply, including all retries.
    pub fn latency(&self) -> Option<u64> {
        self.reply.map(|reply| reply.received_ms - self.first_sent_ms)
    }

    /// Copies the reply from the cluster's history, if a node has sent one.
    fn collect_reply(&mut self, session: &Session) {
        let Some(known) = self.number.and_then(|number| session.history().clients().get(number)) else {
            return;
        };
        let Some(reply) = known.reply() else { return };

        self.reply = Some(Reply { from: known.node, received_ms: reply.received_at.time + DISTANCE_MS });
        // The reader only asks for keys whose write was confirmed before.
        self.is_lost_or_stale = self.kind == Kind::Read && *reply.value() == Datum::Nothing;
    }
}

/// Something that is due at a time. Requests are identified by their index.
#[derive(Clone, Copy, Debug)]
enum Task {
    Begin(Kind),
    Arrive {
        request: usize,
        node: NodeId,
    },
    /// A refusal reaches the client. It may name the leader.
    Refused {
        request: usize,
        node: NodeId,
        leader: Option<NodeId>,
    },
    /// A refusal of the probe would have reached the client by now.
    Taken {
        request: usize,
    },
    Timeout {
        request: usize,
        node: NodeId,
    },
}

/// Where a client sends its requests.
#[derive(Debug)]
struct Route {
    current: NodeId,
    /// The last node that was tried in turn. Redirects leave it alone, or else they could lead in a circle forever.
    turn: NodeId,
    nodes: u8,
    /// The probe, and then the requests that wait for it.
    refused: Vec<usize>,
}

impl Route {
    fn new(first: NodeId, nodes: u8) -> Route {
        Route { current: first, turn: first, nodes, refused: Vec::new() }
    }

    /// Gives up on a node. Only the current one counts, or else the timeouts of older requests would drive the client
    /// away from a leader that it has just found.
    fn leave(&mut self, failed: NodeId, leader: Option<NodeId>) {
        if self.current != failed {
            return;
        }
        if leader.is_none() {
            let mut following =
                NodeId::all(self.nodes).skip(self.turn.index() + 1).chain(NodeId::all(self.nodes));
            self.turn = following.find(|node| *node != failed).unwrap_or(failed);
        }
        self.current = leader.unwrap_or(self.turn);
    }
}

#[derive(Debug)]
pub(super) struct Clients {
    read_mode: Option<ReadMode>,
    writer: Route,
    reader: Route,
    requests: Vec<Request>,
    /// The stalled requests, each with the time at which it was last sent.
    stalled: Vec<(usize, u64)>,
    /// The tasks by their time, and then in the order in which they were planned.
    agenda: BTreeMap<(u64, usize), Task>,
    planned: usize,
}

impl Clients {
    pub fn new(design: &Design) -> Clients {
        let read_mode = design.read_mode();
        // n1 leads at the start, so a local read goes to another node: n3, which the questions cut off, or else n2.
        let follower =
            NodeId::all(design.nodes()).take(3).last().filter(|_| read_mode == Some(ReadMode::Local));
        let mut clients = Clients {
            read_mode,
            writer: Route::new(NodeId::FIRST, design.nodes()),
            reader: Route::new(follower.unwrap_or(NodeId::FIRST), design.nodes()),
            requests: Vec::new(),
            stalled: Vec::new(),
            agenda: BTreeMap::new(),
            planned: 0,
        };

        for arrival in (FIRST_REQUEST_MS..DURATION_MS).step_by(INTERVAL_MS as usize) {
            let sent = arrival - DISTANCE_MS;
            let shifted = |shift: u64| sent + arrival / INTERVAL_MS * shift % INTERVAL_MS;
            if read_mode.is_some() {
                clients.plan(shifted(WRITE_SHIFT_MS), Task::Begin(Kind::Write));
                clients.plan(shifted(READ_SHIFT_MS), Task::Begin(Kind::Read));
            } else {
                clients.plan(sent, Task::Begin(Kind::Write));
            }
        }
        clients
    }

    fn plan(&mut self, time: u64, task: Task) {
        self.agenda.insert((time, self.planned), task);
        self.planned += 1;
    }

    pub fn next_action_ms(&self) -> Option<u64> {
        self.agenda.first_key_value().map(|((time, _), _)| *time)
    }

    /// Performs the next task. The session's clock must have reached its time.
    pub fn perform_next(&mut self, session: &mut Session) {
        let Some(((now, _), task)) = self.agenda.pop_first() else { return };
        match task {
            Task::Begin(kind) => {
                self.resend_stalled(kind, now, session);
                self.begin(kind, now, session);
            }
            Task::Arrive { request, node } => self.arrive(request, node, now, session),
            Task::Refused { request, node, leader } => {
                let route = self.route_of(request);
                if !route.refused.contains(&request) {
                    route.refused.push(request);
                }
                if route.refused[0] == request {
                    route.leave(node, leader);
                    self.send(request, now);
                }
            }
            Task::Taken { request } => {
                let refused = std::mem::take(&mut self.route_of(request).refused);
                for waiting in refused.into_iter().skip(1) {
                    self.send(waiting, now);
                }
            }
            Task::Timeout { request, node } => self.time_out(request, node, now, session),
        }
    }

    fn time_out(&mut self, index: usize, node: NodeId, now: u64, session: &Session) {
        let request = &mut self.requests[index];
        request.collect_reply(session);
        let is_waiting = request.reply.is_none_or(|reply| reply.received_ms > now);

        if is_waiting && request.has_timed_out {
            self.stalled.push((index, now - TIMEOUT_MS));
        } else if is_waiting {
            request.has_timed_out = true;
            self.route_of(index).leave(node, None);
            self.send(index, now);
        }
        self.resend_stalled(self.requests[index].kind, now, session);
    }

    fn resend_stalled(&mut self, kind: Kind, now: u64, session: &Session) {
        if self.stalled.is_empty() {
            return;
        }
        let Some((last_reply, _)) = self.last_answered(kind, now, session) else { return };

        for (index, sent) in std::mem::take(&mut self.stalled) {
            if self.requests[index].kind == kind && sent < last_reply {
                self.send(index, now);
            } else {
                self.stalled.push((index, sent));
            }
        }
    }

    fn route_of(&mut self, request: usize) -> &mut Route {
        match self.requests[request].kind {
            Kind::Write => &mut self.writer,
            Kind::Read => &mut self.reader,
        }
    }

    fn begin(&mut self, kind: Kind, now: u64, session: &Session) {
        let serial = (now + DISTANCE_MS - FIRST_REQUEST_MS) / INTERVAL_MS + 1;
        let command = match kind {
            Kind::Write if self.read_mode.is_none() => format!("x={serial}").into(),
            // Retries reorder writes, so a read shows that a write is missing only if no other write has its key.
            Kind::Write => format!("k{serial}={serial}").into(),
            Kind::Read => {
                let Some((_, write)) = self.last_answered(Kind::Write, now, session) else { return };
                write.command.written_key().into()
            }
        };

        let tried_nodes = Vec::new();
        self.requests.push(Request {
            kind,
            command,
            first_sent_ms: now,
            tried_nodes,
            reply: None,
            is_lost_or_stale: false,
            moment: 0,
            number: None,
            has_timed_out: false,
        });
        self.send(self.requests.len() - 1, now);
    }

    /// When a client last received a reply, and to which request.
    fn last_answered(&mut self, kind: Kind, now: u64, session: &Session) -> Option<(u64, &Request)> {
        self.collect_replies(session);
        let own = self.requests.iter().filter(|request| request.kind == kind);
        let answered = own.filter_map(|request| Some((request.reply?.received_ms, request)));
        answered.filter(|(at, _)| *at < now).max_by_key(|(at, _)| *at)
    }

    fn send(&mut self, request: usize, now: u64) {
        let node = self.route_of(request).current;
        self.plan(now + DISTANCE_MS, Task::Arrive { request, node });
    }

    fn arrive(&mut self, index: usize, node: NodeId, now: u64, session: &mut Session) {
        let request = &mut self.requests[index];
        request.collect_reply(session);
        if request.reply.is_some() {
            return;
        }

        let event = match (request.number, request.kind, self.read_mode) {
            // Events number requests from 1.
            (Some(number), ..) => Event::Retry(number + 1, node),
            (None, Kind::Read, Some(mode)) => Event::Read(node, request.command.text().clone(), mode),
            (None, ..) => Event::Request(node, request.command.clone()),
        };
        let next_number = session.history().clients().len();
        let refusal = match session.apply(&event, &mut |_| {}) {
            Ok(()) => refusal_of(*request.number.get_or_insert(next_number), session),
            // The node is down.
            Err(_) => Some(Refusal { leader: None }),
        };
        if request.tried_nodes.is_empty() {
            request.moment = session.history().cursor();
        }
        request.tried_nodes.push(node);

        if let Some(Refusal { leader }) = refusal {
            return self.plan(now + DISTANCE_MS, Task::Refused { request: index, node, leader });
        }
        if self.route_of(index).refused.first() == Some(&index) {
            self.plan(now + DISTANCE_MS, Task::Taken { request: index });
        }
        self.plan(now - DISTANCE_MS + TIMEOUT_MS, Task::Timeout { request: index, node });
    }

    fn collect_replies(&mut self, session: &Session) {
        for request in self.requests.iter_mut().filter(|request| request.reply.is_none()) {
            request.collect_reply(session);
        }
    }

    /// All requests, in the order in which they were first sent.
    pub fn finish(mut self, session: &Session) -> Vec<Request> {
        self.collect_replies(session);
        self.requests
    }
}

struct Refusal {
    /// The other node that it names, if any.
    leader: Option<NodeId>,
}

fn refusal_of(number: u64, session: &Session) -> Option<Refusal> {
    let request = session.history().clients().get(number)?;
    let RequestStatus::Refused(Some(reason)) = &request.status else { return None };
    let leader = reason.arguments.iter().find_map(|(_, value)| match value {
        Datum::Node(node) if *node != request.node => Some(*node),
        _ => None,
    });
    Some(Refusal { leader })
}
