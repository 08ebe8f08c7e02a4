//! Hands out the rows of an area to its parts, the most important first.

/// The rows that are still free. Each way of taking rows returns how many it took.
pub(crate) struct FreeRows {
    pub remaining: u16,
    /// Whether a part has not got the rows that it asked for.
    pub has_run_out: bool,
}

impl FreeRows {
    pub fn new(rows: u16) -> FreeRows {
        FreeRows { remaining: rows, has_run_out: false }
    }

    /// Takes up to this many rows.
    pub fn take(&mut self, rows: u16) -> u16 {
        self.take_leaving(rows, 0)
    }

    pub fn take_all_or_none(&mut self, rows: u16) -> u16 {
        if rows > self.remaining {
            self.has_run_out = true;
            return 0;
        }
        self.take(rows)
    }

    /// Takes up to this many rows, but leaves `kept` rows free.
    pub fn take_leaving(&mut self, rows: u16, kept: u16) -> u16 {
        let taken = rows.min(self.remaining.saturating_sub(kept));
        self.remaining -= taken;
        self.has_run_out |= taken < rows;
        taken
    }

    /// Makes a part this high, as far as there are free rows.
    pub fn grow(&mut self, part: &mut u16, rows: u16) {
        *part += self.take(rows.saturating_sub(*part));
    }
}
