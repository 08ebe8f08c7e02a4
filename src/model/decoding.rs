//! Turns the bytes of a file into text. `storage::lines` does that for a stream.
//!
//! Text is UTF-8, unless a byte order mark says that it is UTF-16. A line ends with LF, CRLF or CR.

use super::Diagnostic;
use encoding_rs::UTF_8;

/// The text of a file.
#[derive(Debug)]
pub(crate) struct Decoded {
    /// Its lines end with LF. U+FFFD stands for bytes that are not text.
    pub text: String,
    pub has_invalid_bytes: bool,
}

/// The position of the first bytes that are not text, counted from 1.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct InvalidBytes {
    pub line: usize,
    pub column: usize,
}

pub(crate) fn decode(bytes: &[u8]) -> Decoded {
    let (text, _, has_invalid_bytes) = UTF_8.decode(bytes);
    let text = if text.contains('\r') { text.replace("\r\n", "\n").replace('\r', "\n") } else { text.into() };
    Decoded { text, has_invalid_bytes }
}

impl Decoded {
    /// The text, if all of the file is text.
    pub fn into_valid_text(self) -> Result<String, InvalidBytes> {
        if !self.has_invalid_bytes {
            return Ok(self.text);
        }

        let before = self.text.split(char::REPLACEMENT_CHARACTER).next().unwrap_or_default();
        let line_start = before.rsplit('\n').next().unwrap_or_default();
        Err(InvalidBytes { line: before.matches('\n').count() + 1, column: line_start.chars().count() + 1 })
    }
}

impl InvalidBytes {
    /// The error for a caller that names the file and the line itself.
    pub fn error(self) -> Diagnostic {
        Diagnostic::from_key("error.utf8").at_column(self.column)
    }

    /// The same error with the file and the line in its text.
    pub fn error_in(self, file: &str) -> Diagnostic {
        Diagnostic::from_key("error.utf8-at").with("file", String::from(file)).with("line", self.line)
    }
}

#[cfg(test)]
mod tests {
    use super::{InvalidBytes, decode};

    #[test]
    fn invalid_bytes_are_located_in_characters() {
        let bytes = ["one\r\ntwo\r领导 ".as_bytes(), b"\xfc"].concat();
        assert_eq!(decode(&bytes).into_valid_text(), Err(InvalidBytes { line: 3, column: 4 }));
    }
}
