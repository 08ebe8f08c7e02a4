//! Splits a stream into lines of limited length. It reads the same encodings and line ends as [`crate::model::decoding`].

use encoding_rs_io::DecodeReaderBytesBuilder;
use std::io::{self, BufRead, BufReader, ErrorKind, Read};

/// The maximum length of a line in a stream, in bytes of UTF-8.
pub(crate) const MAX_LINE_BYTES: usize = 64 << 20;
/// How much of a stream is read at once, in bytes.
const BLOCK_BYTES: usize = 1 << 16;

/// The lines of a stream. It never waits for more than the next line, because the writer may be waiting for an answer.
pub(crate) struct Lines {
    stream: BufReader<Box<dyn Read + Send>>,
    /// Whether the last line ended with a CR, so that an LF after it ends no further line.
    is_after_cr: bool,
}

impl Lines {
    /// The lines of a file or a pipe. Bytes that are not UTF-8 stay as they are, so that the caller can tell.
    pub fn new(stream: impl Read + Send + 'static) -> Lines {
        Lines::of_utf8(DecodeReaderBytesBuilder::new().utf8_passthru(true).strip_bom(true).build(stream))
    }

    /// The lines of a terminal, where looking for a byte order mark would swallow a first ctrl-d.
    pub fn of_utf8(stream: impl Read + Send + 'static) -> Lines {
        Lines { stream: BufReader::with_capacity(BLOCK_BYTES, Box::new(stream)), is_after_cr: false }
    }

    /// Replaces `line` with the next line, without its end. Returns false at the end of the stream. If the line is
    /// longer than [`MAX_LINE_BYTES`], only slightly more than that is read.
    pub fn read_line(&mut self, line: &mut Vec<u8>) -> io::Result<bool> {
        line.clear();
        while line.len() <= MAX_LINE_BYTES && self.fill()? {
            let block = self.stream.buffer();
            if let Some(end) = memchr::memchr2(b'\n', b'\r', block) {
                line.extend_from_slice(&block[..end]);
                self.is_after_cr = block[end] == b'\r';
                self.stream.consume(end + 1);
                return Ok(true);
            }

            // The line continues in the next block.
            let length = block.len();
            line.extend_from_slice(block);
            self.stream.consume(length);
        }
        Ok(!line.is_empty())
    }

    pub fn is_at_end(&mut self) -> bool {
        self.fill().is_ok_and(|has_text| !has_text)
    }

    /// Reads on if the buffer is empty, and skips the LF of a CRLF. Returns whether there is text.
    fn fill(&mut self) -> io::Result<bool> {
        loop {
            let first = match self.stream.fill_buf() {
                Err(error) if error.kind() == ErrorKind::Interrupted => continue,
                block => block?.first().copied(),
            };
            let ends_crlf = std::mem::take(&mut self.is_after_cr) && first == Some(b'\n');
            if !ends_crlf {
                return Ok(first.is_some());
            }
            self.stream.consume(1);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::{BLOCK_BYTES, Lines, MAX_LINE_BYTES};
    use crate::model::decoding::decode;
    use std::io::{Cursor, repeat};

    fn lines(bytes: &[u8]) -> Vec<String> {
        let mut lines = Lines::new(Cursor::new(bytes.to_vec()));
        let mut line = Vec::new();
        let mut texts = Vec::new();
        while lines.read_line(&mut line).unwrap() {
            texts.push(String::from_utf8(line.clone()).unwrap());
        }
        texts
    }

    #[test]
    fn files_and_streams_have_the_same_lines_wherever_a_block_ends() {
        for length in [BLOCK_BYTES / 2, BLOCK_BYTES].into_iter().flat_map(|bytes| bytes - 8..=bytes) {
            let long = "x".repeat(length) + "😀";
            let text = format!("{long}\r\nnext\r\r\nlast\r\n");
            let marked = format!("\u{feff}{text}");
            let utf16 = |unit: fn(u16) -> [u8; 2]| marked.encode_utf16().flat_map(unit).collect::<Vec<u8>>();

            let expected = [&*long, "next", "", "last"];
            for bytes in
                [utf16(u16::to_le_bytes), utf16(u16::to_be_bytes), marked.clone().into(), text.into()]
            {
                assert_eq!(lines(&bytes), expected);
                assert_eq!(decode(&bytes).into_valid_text().unwrap(), expected.join("\n") + "\n");
            }
        }
    }

    #[test]
    fn an_endless_line_is_not_read_to_its_end() {
        let mut line = Vec::new();
        assert!(Lines::new(repeat(b'x')).read_line(&mut line).unwrap());
        assert!((MAX_LINE_BYTES + 1..=MAX_LINE_BYTES + BLOCK_BYTES).contains(&line.len()));
    }
}
