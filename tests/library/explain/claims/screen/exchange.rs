//! The requests and replies of a round, and who has agreed to it, as the raw run shows them.

use super::super::obstacles::transaction_state;
use super::Claim;
use super::raw::{Raw, carries, field, nodes_in, part, peer_number, voter_sets};
use crate::screen::picture::overview::argument;
use synod::model::{AnyEnvelope, Datum, NodeFacts, NodeSet};

/// What the node of a round is collecting or announcing.
#[derive(Clone, Debug)]
pub enum Purpose {
    /// With the number of the PreVote round.
    PreVotes(Datum),
    Votes,
    /// Of the entry at this index.
    Copies(u64),
    Promises(Datum),
    Acceptances {
        ballot: Datum,
        slot: Datum,
    },
    Acks(u64),
    YesVotes(Datum),
    Decision {
        slot: Datum,
    },
    Outcome(Datum),
    Command(Datum),
}

pub struct Exchange<'a> {
    raw: &'a Raw,
    pub owner: &'a NodeFacts,
    pub purpose: Purpose,
}

fn has(message: &dyn AnyEnvelope, name: &str, value: &Datum) -> bool {
    message.field(name).unwrap_or(Datum::Nothing) == *value
}

fn reaches(message: &dyn AnyEnvelope, name: &str, least: u64) -> bool {
    matches!(message.field(name), Some(Datum::Number(number)) if number >= least)
}

pub fn is_refusal(message: &dyn AnyEnvelope) -> bool {
    let is_false = |name| has(message, name, &Datum::Flag(false));
    ["refuse", "no"].contains(&message.kind().script_name) || is_false("vote_granted") || is_false("success")
}

/// The ballot of a round of Paxos or Multi-Paxos. A slot has that of its leader.
pub fn ballot_of(claim: Claim<'_>) -> Datum {
    match claim.value("ballot") {
        Datum::Nothing => part(&field(claim.owner(), "proposer"), "ballot"),
        ballot => ballot,
    }
}

impl<'a> Exchange<'a> {
    /// The exchange of the round that a claim is about.
    pub fn of(claim: Claim<'a>) -> Option<Exchange<'a>> {
        let Claim { raw, round, .. } = claim;
        let owner = claim.owner();
        let index = claim.value("index");

        // The claim's own term may be that of another node.
        let is_for_later_term =
            matches!(argument(&round?.title, "term"), Datum::Number(term) if term > owner.epoch);

        let purpose = match round?.title.key.strip_prefix("tracker.")? {
            "election-of" if is_for_later_term => {
                let request =
                    raw.sent().rfind(|it| it.from() == owner.id && it.kind().script_name == "prevote")?;
                Purpose::PreVotes(request.field("question")?)
            }
            "election-of" => Purpose::Votes,
            "entry" | "entry-at" | "write" => {
                return Some(Exchange::of_entry(owner, claim.number("index"), raw));
            }
            "ballot" | "ballot-wants" | "slot" => purpose_of_ballot(claim),
            "transaction" => {
                let state = transaction_state(&raw.now, owner.id, claim.number("index"));
                if state == "open" { Purpose::YesVotes(index) } else { Purpose::Outcome(index) }
            }
            "command" => Purpose::Command(claim.value("value")),
            _ => return None,
        };
        Some(Exchange { raw, owner, purpose })
    }

    /// The exchange that the slots beside a phase count, whether or not that phase is over.
    pub fn of_phase(claim: Claim<'a>, phase: usize) -> Option<Exchange<'a>> {
        let owner = claim.owner();
        let purpose = match claim.round?.phases[phase].key.strip_prefix("tracker.")? {
            "pre-vote" => {
                let request = claim
                    .raw
                    .sent()
                    .rfind(|it| it.from() == owner.id && it.kind().script_name == "prevote")?;
                Purpose::PreVotes(request.field("question")?)
            }
            "votes" => Purpose::Votes,
            "replicate" => Purpose::Copies(claim.number("index")),
            "update" => Purpose::Acks(claim.number("index")),
            "promise" => Purpose::Promises(ballot_of(claim)),
            "propose" | "propose-value" => {
                Purpose::Acceptances { ballot: ballot_of(claim), slot: claim.value("index") }
            }
            "vote" => Purpose::YesVotes(claim.value("index")),
            _ => return None,
        };
        Some(Exchange { raw: claim.raw, owner, purpose })
    }

    /// The replication of a leader's entry or a primary's write.
    pub fn of_entry(owner: &'a NodeFacts, index: u64, raw: &'a Raw) -> Exchange<'a> {
        let is_passive = raw.now.profile.name == "passive";
        Exchange {
            raw,
            owner,
            purpose: if is_passive { Purpose::Acks(index) } else { Purpose::Copies(index) },
        }
    }

    pub fn is_request(&self, message: &dyn AnyEnvelope) -> bool {
        let is_current = message.epoch() == self.owner.epoch;
        message.from() == self.owner.id
            && match (&self.purpose, message.kind().script_name) {
                (Purpose::PreVotes(number), "prevote") => has(message, "question", number),
                (Purpose::Votes, "vote") => is_current,
                (Purpose::Copies(index), "append") => {
                    is_current && message.field("entries").unwrap().last_index() >= *index
                }
                (Purpose::Copies(index), "snapshot") => {
                    is_current && reaches(message, "last_included_index", *index)
                }
                (Purpose::Promises(ballot), "prepare") => has(message, "ballot", ballot),
                (Purpose::Acceptances { ballot, slot }, "propose") => {
                    has(message, "ballot", ballot) && has(message, "slot", slot)
                }
                (Purpose::Acks(write), "update") => is_current && reaches(message, "number", *write),
                (Purpose::YesVotes(number), "prepare") | (Purpose::Outcome(number), "commit" | "abort") => {
                    has(message, "transaction", number)
                }
                (Purpose::Decision { slot }, "decide") => has(message, "slot", slot),
                (Purpose::Command(text), "command") => carries(message, "text", text),
                _ => false,
            }
    }

    /// Whether a message is a reply that agrees.
    pub fn is_grant(&self, message: &dyn AnyEnvelope) -> bool {
        let is_current = message.epoch() == self.owner.epoch;
        message.to() == self.owner.id
            && !is_refusal(message)
            && match (&self.purpose, message.kind().script_name) {
                (Purpose::PreVotes(number), "prevote-reply") => has(message, "question", number),
                (Purpose::Votes, "vote-reply") => is_current,
                (Purpose::Copies(index), "append-reply") => {
                    is_current && reaches(message, "match_index", *index)
                }
                (Purpose::Promises(ballot), "promise") => has(message, "ballot", ballot),
                (Purpose::Acceptances { ballot, slot }, "accepted") => {
                    has(message, "ballot", ballot) && has(message, "slot", slot)
                }
                (Purpose::Acks(write), "update-reply") => is_current && reaches(message, "number", *write),
                (Purpose::YesVotes(number), "yes") => has(message, "transaction", number),
                _ => false,
            }
    }

    /// The nodes whose agreement the owner knows of.
    pub fn counted(&self) -> NodeSet {
        let Exchange { raw, owner, .. } = *self;
        match self.purpose {
            Purpose::PreVotes(_) => nodes_in(&field(owner, "prevotes")),
            Purpose::Votes => nodes_in(&field(owner, "votes_granted")),
            Purpose::Promises(_) => nodes_in(&field(owner, "promises")),
            Purpose::Copies(index) => {
                raw.those(|node| node.id == owner.id || peer_number(owner, "match_index", node.id) >= index)
            }
            Purpose::Acks(write) => raw.those(|node| peer_number(owner, "heard", node.id) >= write),
            _ => raw.remembered_by(owner.id).filter(|it| self.is_grant(*it)).map(|it| it.from()).collect(),
        }
    }

    /// The nodes whose agreement counts: one set, or the old and the new voters.
    pub fn voters(&self) -> Vec<NodeSet> {
        match self.purpose {
            Purpose::Acks(_) => vec![self.raw.those(|node| node.id != self.owner.id)],
            Purpose::YesVotes(_) => {
                vec![self.raw.sent().filter(|it| self.is_request(*it)).map(|it| it.to()).collect()]
            }
            _ => voter_sets(self.owner, &self.raw.now),
        }
    }

    /// The voters that are not counted.
    pub fn missing(&self) -> NodeSet {
        let counted = self.counted();
        self.voters().into_iter().flat_map(NodeSet::iter).filter(|voter| !counted.contains(*voter)).collect()
    }

    /// How many of these voters must agree.
    pub fn needed(&self, voters: NodeSet) -> usize {
        let Raw { now, .. } = self.raw;
        let acks_are =
            |value| now.profile.options.iter().any(|it| it.name == "ack" && now.config.option_is(it, value));
        match self.purpose {
            Purpose::Acks(_) if acks_are("none") => 0,
            Purpose::Acks(_) if acks_are("majority") => now.nodes.len() / 2,
            Purpose::Acks(_) | Purpose::YesVotes(_) => voters.len(),
            _ => voters.len() / 2 + 1,
        }
    }

    /// Whether a text has the owner's own count.
    pub fn is_counted_by(&self, claim: Claim<'_>) -> bool {
        let have = |voters| self.counted().intersection(voters).len();
        match self.voters()[..] {
            [voters] => claim.is("have", have(voters)) && claim.is("needed", self.needed(voters)),
            [old, new] => {
                let is_old_right = claim.is("have", have(old)) && claim.is("all", old.len());
                is_old_right && claim.is("new_have", have(new)) && claim.is("new_all", new.len())
            }
            _ => false,
        }
    }
}

/// A proposer asks for promises, then for acceptances, and then announces the decision.
fn purpose_of_ballot(claim: Claim<'_>) -> Purpose {
    let ballot = ballot_of(claim);
    let slot = claim.value("index");
    let proposer = field(claim.owner(), "proposer");
    let phase = part(&proposer, "phase").to_string();

    let is_decided = matches!(slot, Datum::Number(slot) if claim.owner().knows_committed(slot));
    if part(&proposer, "ballot") != ballot || phase == "done" || is_decided {
        Purpose::Decision { slot }
    } else if phase == "prepare" {
        Purpose::Promises(ballot)
    } else {
        Purpose::Acceptances { ballot, slot }
    }
}
