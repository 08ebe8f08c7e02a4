//! The work that one command may spend on checking a given state.
//!
//! A check may search many slots, and a refusal checks a variant of the state to find what is to blame. All of these
//! searches share one budget. It counts work and not time, so that a verdict is the same on every machine.

/// In an optimized build, this much work takes about half a second.
const UNITS: usize = 500_000;

/// The work that is left. A unit is the effort of trying one ballot of Paxos.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Budget {
    units: usize,
}

/// A search has used up its budget.
pub(super) struct Exhausted;

impl Budget {
    pub fn full() -> Budget {
        Budget { units: UNITS }
    }

    /// A budget for only those checks that need no search.
    pub fn empty() -> Budget {
        Budget { units: 0 }
    }

    pub(super) fn units(self) -> usize {
        self.units
    }

    /// Takes units from the budget. If it has too few, it is empty afterwards.
    pub(super) fn spend(&mut self, units: usize) -> Result<(), Exhausted> {
        let remaining = self.units.checked_sub(units);
        self.units = remaining.unwrap_or(0);
        remaining.map(drop).ok_or(Exhausted)
    }

    /// Runs a search that may spend at most these units of the budget.
    pub(super) fn lend<T>(&mut self, units: usize, search: impl FnOnce(&mut Budget) -> T) -> T {
        let mut share = Budget { units: units.min(self.units) };
        self.units -= share.units;
        let result = search(&mut share);
        self.units += share.units;
        result
    }
}
