//! Presses the keys that a hint names, and checks that they do what it says.

use super::raw::{Raw, has_cuts};
use super::{Audit, hints};
use crate::common::random::Rng;
use crate::screen::harness::lab;
use crate::screen::picture::overview::argument;
use synod::i18n::Language;
use synod::model::{Datum, Event, NodeId, RequestStatus, UiText};

/// An action that a hint offers. Most are about the hint's node.
#[derive(Clone, Copy, Debug)]
pub enum Offer {
    Advance,
    Back,
    Request,
    Kill,
    DropLeft,
    Restart,
    Resume,
    Heal,
    Switch,
}

impl Offer {
    /// The keys for this offer, as far as the sentence names them.
    fn keys(self, sentence: &str) -> Option<String> {
        let (name, keys) = match self {
            Offer::Advance => ("→", "→"),
            Offer::Back => ("←", "←"),
            Offer::Request => ("c", "c enter"),
            Offer::Kill | Offer::DropLeft => ("k", "k"),
            Offer::Restart => ("r", "r"),
            Offer::Heal => ("x", "x enter"),
            Offer::Resume | Offer::Switch => {
                return Some(format!("`{}` enter", sentence.split('`').find(|part| part.starts_with(':'))?));
            }
        };

        // A digit between "Press" and the key selects the node.
        let instruction = sentence.split_once("Press").map_or(sentence, |(_, rest)| rest);
        let words = |text: &'_ str| text.split([' ', '`', ',', '.']).map(String::from).collect::<Vec<_>>();
        words(sentence).iter().find(|word| *word == name)?;
        let digit = words(instruction)
            .into_iter()
            .take_while(|word| word != name)
            .find(|word| word.parse::<u8>().is_ok());
        Some(format!("{} {keys}", digit.unwrap_or_default()))
    }

    /// Whether the run has changed as a hint has said.
    fn is_fulfilled(self, hint: &UiText, before: &Raw, after: &Raw) -> bool {
        let node = match argument(hint, "node") {
            Datum::Node(node) => node,
            // Such a text is about the leader or the coordinator.
            _ => before.now.newest_leader().map_or(NodeId::FIRST, |leader| leader.id),
        };
        let steps = after.steps.get(before.steps.len()..).unwrap_or_default();
        let is_only = |event: Event| matches!(steps, [step] if step.event == event);

        match self {
            Offer::Advance => !steps.is_empty(),
            Offer::Back => after.steps.len() < before.steps.len(),
            Offer::Kill => is_only(Event::Crash(node)),
            Offer::Restart => is_only(Event::Restart(node)),
            Offer::Resume => is_only(Event::Resume(node)),
            Offer::Heal => has_cuts(&before.now) && !has_cuts(&after.now),
            Offer::Switch => after.branch == argument(hint, "other").to_string(),
            Offer::DropLeft => {
                after.now.messages.iter().all(|it| it.message.from() != node || it.message.to() == node)
            }
            Offer::Request => {
                let newest = after.now.clients.newest_first().next().filter(|_| steps.len() == 1);
                newest
                    .is_some_and(|(_, it)| it.node == node && !matches!(it.status, RequestStatus::Refused(_)))
            }
        }
    }
}

impl Audit<'_> {
    pub(super) fn follow_advice(&mut self, random: &mut Rng) {
        self.follow_offer(random.below(2));
    }

    /// Carries out an offer of the advice on the screen, or its last one if it has fewer. Without any, presses `→`.
    pub(super) fn follow_offer(&mut self, index: usize) {
        let advice = self.advice().unwrap_or_default();
        let offers = hints::offers(&advice.key);
        let Some(&offer) = offers.get(index).or(offers.last()) else { return self.press("→") };

        let before = self.raw();
        let keys = offer.keys(&Language::En.catalog().format(&advice));
        self.press(&keys.unwrap_or_default());

        // `→` may also answer that there is nothing to wait for.
        let is_answered = matches!(offer, Offer::Advance) && lab(&self.app).notice.is_some();
        let is_fulfilled = is_answered || offer.is_fulfilled(&advice, &before, &self.raw());
        let name = format!("{}: {offer:?}", advice.key.replace("select-", ""));
        self.record(&name, &[advice], Some(is_fulfilled));
    }
}
