//! Finds out whether a verdict rests on a guess about the file.
//!
//! Where the file does not settle a choice, the reader records a [`Rival`]. Each rival is an option that the user could
//! have given, so it is tested by reading the file again with that option. That reading has rivals of its own, which
//! covers a file that is misread in several ways at once.

use super::check::{Verdict, check};
use super::notes::Rival;
use super::operation::History;
use super::parse::Overrides;
use std::collections::{BTreeSet, VecDeque};

/// The most readings that are tested. Five independent rivals have 31 combinations.
const MAX_READINGS: usize = 32;

/// The rivals that are accepted together.
type Reading = BTreeSet<Rival>;

/// A reading that keeps a verdict from being given.
pub(crate) struct Dispute {
    pub rivals: Reading,
    /// Whether the history is linearizable when it is read this way. `None` if a limit was reached first.
    pub passes: Option<bool>,
}

/// Tests the rivals of a history that `passes` or does not, with the smallest combinations first. If all agree with
/// that verdict, returns those that were tested alone.
///
/// `read` reads the file again. A rival with which it cannot be read is refuted.
pub(crate) fn check_rivals(
    history: &History,
    passes: bool,
    given: &Overrides,
    read: &dyn Fn(&Overrides) -> Option<History>,
    is_expired: &dyn Fn() -> bool,
) -> Result<Vec<Rival>, Dispute> {
    let mut pending = VecDeque::from(extensions(&Reading::new(), history, given, passes));
    let mut tested = BTreeSet::new();
    let mut agreeing = Vec::new();

    while let Some(rivals) = pending.pop_front() {
        if !tested.insert(rivals.clone()) {
            continue;
        }
        if tested.len() > MAX_READINGS || is_expired() {
            return Err(Dispute { rivals, passes: None });
        }

        let overrides = given.with(rivals.iter().map(|rival| rival.accept.clone()));
        let Some(other) = read(&overrides) else { continue };
        let other_passes = check(&other.operations, &other.initial, is_expired).passes();
        if other_passes != Some(passes) {
            return Err(Dispute { rivals, passes: other_passes });
        }

        pending.extend(extensions(&rivals, &other, &overrides, passes));
        if rivals.len() == 1 {
            agreeing.extend(rivals);
        }
    }
    Ok(agreeing)
}

/// The readings that accept one more rival than `reading`, which has produced `history`.
fn extensions(reading: &Reading, history: &History, overrides: &Overrides, passes: bool) -> Vec<Reading> {
    let is_open = |rival: &&Rival| rival.can_change(passes) && !overrides.settles(&rival.accept);
    let open = history.notes.rivals.iter().filter(is_open);
    open.map(|rival| reading.iter().chain([rival]).cloned().collect()).collect()
}

impl Verdict {
    /// Whether the history is linearizable, if that is known.
    pub(crate) fn passes(&self) -> Option<bool> {
        match self {
            Verdict::Linearizable(_) => Some(true),
            Verdict::NotLinearizable(_) => Some(false),
            Verdict::Undecided(_) => None,
        }
    }
}
