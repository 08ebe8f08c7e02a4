//! Positions in the files of a trace, which steps and remarks refer to.

/// A line in one of the files of a trace.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Location {
    /// The index of the file among those of the trace.
    pub file_index: u16,
    /// Counted from 1. A step that was inferred has line 0.
    pub line: u32,
}

impl Location {
    /// The first line of the first file.
    pub const START: Location = Location { file_index: 0, line: 1 };

    /// Whether this is a real line, and not the location of an inferred step.
    pub fn has_line(self) -> bool {
        self.line > 0
    }

    /// The location of a step that is inferred in the same file.
    pub fn without_line(self) -> Location {
        Location { file_index: self.file_index, line: 0 }
    }
}
