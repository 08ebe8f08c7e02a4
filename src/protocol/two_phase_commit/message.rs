//! The messages of two-phase commit, each about one transaction.

use crate::model::{Datum, MessageKind};
use crate::protocol;

/// All message types, in the order of [`MessageBody`].
pub static KINDS: &[&MessageKind] = &[&PREPARE, &YES, &NO, &COMMIT, &ABORT, &DONE, &INQUIRE];

pub(super) static PREPARE: MessageKind = MessageKind::new("prepare");
pub(super) static YES: MessageKind = MessageKind::new("yes");
pub(crate) static NO: MessageKind = MessageKind::new("no");
pub(super) static COMMIT: MessageKind = MessageKind::new("commit");
pub(super) static ABORT: MessageKind = MessageKind::new("abort");
static DONE: MessageKind = MessageKind::new("done");
static INQUIRE: MessageKind = MessageKind::new("inquire");

/// A two-phase commit message.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Message {
    /// The number of the transaction.
    pub transaction: u64,
    /// The type of the message.
    pub says: MessageBody,
    /// The change of the receiver's balance.
    pub change: i64,
}

/// The type of a message, in the order of [`KINDS`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum MessageBody {
    /// The coordinator asks a participant to vote.
    Prepare,
    /// The participant votes to commit.
    Yes,
    /// The participant votes to abort.
    No,
    /// The coordinator has decided to commit.
    Commit,
    /// The coordinator has decided to abort.
    Abort,
    /// The participant acknowledges the commit.
    Done,
    /// A participant in doubt asks for the outcome.
    Inquire,
}

impl protocol::Message for Message {
    fn kind(&self) -> &'static MessageKind {
        KINDS[self.says as usize]
    }

    fn fields(&self) -> Vec<(&'static str, Datum)> {
        let mut fields = vec![("transaction", self.transaction.into())];
        if self.says == MessageBody::Prepare {
            fields.push(("text", balance_command(self.change).into()));
        }
        fields
    }

    const LABEL: &'static [(&'static str, &'static str)] = &[("transaction", " "), ("text", " ")];
}

/// A change of a balance as a command: `balance-=30`.
pub fn balance_command(change: i64) -> String {
    format!("balance{}={}", if change < 0 { '-' } else { '+' }, change.unsigned_abs())
}

/// The change of a balance in a text such as `+=10`.
pub(super) fn change(text: &str) -> Option<i64> {
    let amount = text.strip_prefix("balance")?;
    let lowers =
        amount.strip_prefix("-=").and_then(|amount| amount.parse::<i64>().ok()).map(|amount| -amount);
    lowers.or_else(|| amount.strip_prefix("+=")?.parse().ok())
}

old_names!(protocol::two_phase_commit::message);
