//! What the receiver of a message would do with it now. The real handler runs on a copy of the cluster.

use crate::explain::step::{Sentence, SentenceLength, StepDescription, Weight};
use crate::i18n::MessageCatalog;
use crate::model::{AnyInFlight, Event, Rule, UiText};
use crate::protocol::classify::is_rejection;
use crate::sim::history::History;
use crate::sim::{Refusal, Simulation, Step};

/// The result of delivering a message now.
#[derive(Clone, Debug)]
pub struct DeliveryPrediction {
    /// The description of the delivery, or why the message cannot arrive.
    result: Result<Box<StepDescription>, UiText>,
    /// The milliseconds until the message is due, if its link is slow.
    delay_ms: Option<u64>,
}

impl DeliveryPrediction {
    pub(super) fn of(flight: &AnyInFlight, history: &History) -> DeliveryPrediction {
        let mut copy = history.cluster().fork();
        let result = match deliver(flight, &mut *copy) {
            Ok(step) => Ok(Box::new(StepDescription::of_preview(history, &step, &*copy))),
            Err(_) => Err(obstacle(flight, history.cluster())),
        };

        let facts = history.cluster().facts();
        let is_slow = facts.is_slow(flight.message.from(), flight.message.to());
        let is_waiting = is_slow && !flight.held && flight.due > facts.time;
        DeliveryPrediction { result, delay_ms: is_waiting.then(|| flight.due - facts.time) }
    }

    /// The step that the receiver would take. `None` if the message cannot arrive.
    pub fn step(&self) -> Option<&Step> {
        self.result.as_ref().ok().map(|description| &description.step)
    }

    /// The receiver's main action, or why the message cannot arrive.
    pub fn headline(&self, catalog: &MessageCatalog) -> String {
        match &self.result {
            Ok(description) => {
                let outcome = description.main_statement().outcome(SentenceLength::Full).render(catalog);
                catalog.fill("inspect.if-it-arrives", &[("outcome", outcome.into())])
            }
            Err(obstacle) => catalog.format(obstacle),
        }
    }

    /// The sentences that may follow the headline: its cause, what else the receiver would change, and any delay.
    pub fn details(&self, catalog: &MessageCatalog) -> Vec<String> {
        let Ok(description) = &self.result else { return Vec::new() };
        let main = description.main_statement();

        let mut sentences: Vec<Sentence> = main.cause().into_iter().collect();
        for other in description.statements() {
            if !std::ptr::eq(other, main) && other.weight >= Weight::Change {
                sentences.push(other.outcome(SentenceLength::Brief));
            }
        }

        let texts = sentences.iter().map(|sentence| sentence.render(catalog));
        let delay = self.delay_ms.map(|time| catalog.fill("inspect.slow-link", &[("time", time.into())]));
        texts.chain(delay).filter(|text| !text.is_empty()).collect()
    }

    /// The rule by which the receiver would rightly refuse the request.
    pub(super) fn refusing_rule(&self) -> Option<&'static Rule> {
        let description = self.result.as_ref().ok().filter(|_| !self.breaks_rule_or_guarantee())?;
        let refuses = description.step.sent.iter().any(|reply| is_rejection(&**reply));
        description.actions.last()?.rule.filter(|_| refuses)
    }

    /// Whether the receiver would break a rule or violate a guarantee.
    pub(crate) fn breaks_rule_or_guarantee(&self) -> bool {
        self.step().is_some_and(|step| step.breaks_rule() || !step.is_correct())
    }
}

/// Delivers a message as the lab does, even if it is held.
fn deliver(flight: &AnyInFlight, cluster: &mut dyn Simulation) -> Result<Step, Refusal> {
    let id = flight.message.id();
    if flight.held {
        cluster.apply(&Event::Release(id), cluster.time())?;
    }
    cluster.apply(&Event::Deliver(id), cluster.time())
}

/// Why a message that the cluster refuses to deliver cannot arrive.
fn obstacle(flight: &AnyInFlight, cluster: &dyn Simulation) -> UiText {
    let message = &*flight.message;
    let receiver = cluster.node(message.to());
    let key = if !receiver.up {
        "inspect.receiver-down"
    } else if receiver.paused {
        "inspect.receiver-paused"
    } else {
        "inspect.link-cut"
    };
    UiText::plain(key).with("from", message.from()).with("node", message.to())
}
