//! A cluster for many short, random runs.
//!
//! It differs from an ordinary one in two ways. A delivered message stays in flight, so that it can arrive again at
//! any time. And the steps of an external program are cached as effects, so that a repeated step needs no JSON.
//!
//! An *external program* is a learner's server, which gets a JSON request for each step. The request can be
//! *announced* before the step is taken, so that the program works on it while other runs continue.

use super::Cluster;
use crate::model::{Event, MessageAction, NodeId, Reason};
use crate::protocol::external::{ProgramDisk, Stimulus};
use crate::protocol::{Effect, Effects, Input, Protocol};
use crate::sim::network::Envelope;
use siphasher::sip128::{Hasher128, SipHasher13};
use std::collections::BTreeMap;
use std::hash::Hash;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

/// The number of steps in one generation of the cache. It limits the memory.
const GENERATION_SIZE: usize = 20_000;

/// The result of one step of an external program.
#[derive(Debug)]
struct CachedStep<P: Protocol> {
    node: Arc<P>,
    restart_handler: Option<ProgramDisk>,
    own_fields: Option<Arc<str>>,
    effects: Box<[Effect<P>]>,
    /// The fields that the program added to each message.
    extra_fields: Box<[Option<Arc<str>>]>,
}

/// The cached steps, by the hash of their input.
///
/// When the new generation is full, it replaces the old one. A step that is found in the old generation moves to the
/// new one, so only steps that have not been used for a while are dropped.
#[derive(Debug)]
struct Generations<P: Protocol> {
    new: BTreeMap<u128, Arc<CachedStep<P>>>,
    old: BTreeMap<u128, Arc<CachedStep<P>>>,
    /// The requests that were sent ahead, until their steps are taken.
    announced: BTreeMap<u128, String>,
}

/// The cache that all forks of a sandbox share.
#[derive(Debug)]
pub(super) struct StepCache<P: Protocol>(Mutex<Generations<P>>);

impl<P: Protocol> StepCache<P> {
    pub(super) fn new() -> Self {
        StepCache(Mutex::new(Generations {
            new: BTreeMap::new(),
            old: BTreeMap::new(),
            announced: BTreeMap::new(),
        }))
    }

    fn lock(&self) -> MutexGuard<'_, Generations<P>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn get(&self, key: u128) -> Option<Arc<CachedStep<P>>> {
        let mut steps = self.lock();
        if let Some(step) = steps.new.get(&key) {
            return Some(step.clone());
        }

        let step = steps.old.remove(&key)?;
        steps.new.insert(key, step.clone());
        Some(step)
    }

    fn insert(&self, key: u128, step: CachedStep<P>) {
        let mut steps = self.lock();
        if steps.new.len() >= GENERATION_SIZE {
            steps.old = std::mem::take(&mut steps.new);
        }
        steps.new.insert(key, Arc::new(step));
    }
}

impl<P: Protocol> Cluster<P> {
    /// The cache, if this is a sandbox and an external program runs the node.
    fn cache_for(&self, id: NodeId) -> Option<&Arc<StepCache<P>>> {
        let cache = self.sandbox.as_ref()?;
        if self.is_external(id) { Some(cache) } else { None }
    }

    /// Hashes everything on which a program's step depends. The time does not advance in a sandbox.
    fn step_key(&self, id: NodeId, cause: Option<&Envelope<P::Message>>, stimulus: &Stimulus<P>) -> u128 {
        let host = self.host(id);
        let mut hasher = SipHasher13::new();
        (id, &host.node, &host.own_fields, host.program_disk.is_some()).hash(&mut hasher);

        // The first number tells the kinds of stimulus apart.
        match stimulus {
            Stimulus::Input(Input::Receive { from, message }) => (0_u8, from, message).hash(&mut hasher),
            Stimulus::Input(Input::Timeout(timer, choice)) => (1_u8, timer.index, choice).hash(&mut hasher),
            Stimulus::Input(Input::Request(command, number)) => (2_u8, command, number).hash(&mut hasher),
            Stimulus::Restart => (3_u8, &host.program_disk).hash(&mut hasher),
        }

        let extra_fields = cause.and_then(|envelope| self.network.extra_fields.get(&envelope.id));
        extra_fields.hash(&mut hasher);
        hasher.finish128().as_u128()
    }

    /// Passes an input to a node, or repeats its cached step.
    pub(super) fn handle_input(
        &mut self,
        id: NodeId,
        cause: Option<&Envelope<P::Message>>,
        input: Input<P>,
    ) -> Effects<P> {
        self.take_step(id, cause, Stimulus::Input(input))
    }

    /// Passes an input or a restart to a node, or repeats its cached step.
    pub(super) fn take_step(
        &mut self,
        id: NodeId,
        cause: Option<&Envelope<P::Message>>,
        stimulus: Stimulus<P>,
    ) -> Effects<P> {
        let Some(cache) = self.cache_for(id).cloned() else {
            return self.take_uncached_step(id, cause, stimulus);
        };
        let key = self.step_key(id, cause, &stimulus);
        if let Some(step) = cache.get(key) {
            return self.repeat_step(id, cause, &step);
        }

        let before = self.host(id).node.clone();
        let mut out = self.take_uncached_step(id, cause, stimulus.clone());

        // A failure is reported with its request, and is not cached. The node is unchanged, so the request is the same.
        if let Some(failure) = program_failure(&mut out) {
            if let Some(request) = self.build_request(id, cause, &stimulus) {
                failure.with("request", request);
            }
            return out;
        }

        self.shrink_result(id, before, &mut out);
        cache.insert(key, self.result_of_step(id, &out));
        out
    }

    /// Saves memory in the cache: an unchanged node shares its old state, and only violated rules keep their reasons.
    fn shrink_result(&mut self, id: NodeId, before: Arc<P>, out: &mut Effects<P>) {
        if self.host(id).node == before {
            self.host_mut(id).node = before;
        }
        out.list.retain(|effect| !matches!(effect, Effect::Because(reason) if reason.bug.is_none()));
    }

    /// Captures the step that a node has just taken, before its effects are executed.
    fn result_of_step(&self, id: NodeId, out: &Effects<P>) -> CachedStep<P> {
        let host = self.host(id);
        CachedStep {
            node: host.node.clone(),
            restart_handler: host.program_disk.clone(),
            own_fields: host.own_fields.clone(),
            effects: out.list.as_slice().into(),
            extra_fields: self.network.attached_to_next().into(),
        }
    }

    /// Gives a node the state that a cached step led to, and returns the effects of that step.
    fn repeat_step(
        &mut self,
        id: NodeId,
        cause: Option<&Envelope<P::Message>>,
        step: &CachedStep<P>,
    ) -> Effects<P> {
        let host = self.host_mut(id);
        host.node = step.node.clone();
        host.program_disk = step.restart_handler.clone();
        host.own_fields = step.own_fields.clone();
        self.network.attach_to_next(step.extra_fields.iter().cloned());

        let mut out = Effects::new(id, cause.map(|envelope| envelope.from), self.world());
        out.list = step.effects.to_vec();
        out
    }

    /// Tells an external program about an upcoming event, so that it can start working on the response.
    pub(super) fn announce_request(&self, event: &Event) {
        match event {
            Event::Deliver(message) => {
                let Some(index) = self.network.target_index(MessageAction::Deliver, *message) else { return };
                let envelope = &*self.network.in_flight[index].envelope;
                let input = Input::Receive { from: envelope.from, message: envelope.body.clone() };
                self.announce_step(envelope.to, Some(envelope), &Stimulus::Input(input));
            }
            Event::Timeout(id, timer, choice) => {
                self.announce_step(*id, None, &Stimulus::Input(Input::Timeout(timer, *choice)));
            }
            Event::Request(id, command) => {
                let input = Input::Request(command.clone(), self.clients.len() + 1);
                self.announce_step(*id, None, &Stimulus::Input(input));
            }
            Event::Restart(id) => self.announce_step(*id, None, &Stimulus::Restart),
            _ => {}
        }
    }

    /// Sends the request for a step ahead, unless it has been sent already or the step is cached.
    fn announce_step(&self, id: NodeId, cause: Option<&Envelope<P::Message>>, stimulus: &Stimulus<P>) {
        let Some(program) = &self.program else { return };
        let Some(cache) = self.cache_for(id) else { return };

        let key = self.step_key(id, cause, stimulus);
        let is_announced = cache.lock().announced.contains_key(&key);
        if is_announced || cache.get(key).is_some() {
            return;
        }

        if let Some(request) = self.build_request(id, cause, stimulus) {
            program.prefetch(id, &request);
            cache.lock().announced.insert(key, request);
        }
    }

    /// Removes and returns the request for a step, if it was sent ahead and so need not be built again.
    pub(super) fn remove_announced(
        &self,
        id: NodeId,
        cause: Option<&Envelope<P::Message>>,
        stimulus: &Stimulus<P>,
    ) -> Option<String> {
        let cache = self.cache_for(id)?;
        let key = self.step_key(id, cause, stimulus);
        cache.lock().announced.remove(&key)
    }
}

/// Returns the reason that reports an invalid or missing response, if the step failed.
fn program_failure<P: Protocol>(out: &mut Effects<P>) -> Option<&mut Reason> {
    let Effect::Because(reason) = out.list.first_mut()? else { return None };
    if reason.program_error.is_some() { Some(reason) } else { None }
}
