//! An inverted index: for each word, the passages that contain it.
//!
//! A *document* is something that can be found, such as a lesson or an action. It has several *passages*, such as its
//! title or a question that it answers. Words are stored as they are written, so that building an index needs no
//! stemming, and so that a query can be completed and corrected with them.

use super::words;
use std::borrow::Cow;
use std::collections::BTreeMap;

/// What a passage is to its document.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Role {
    /// A title, a label, or a name of the topic.
    Name,
    /// A question that the document answers.
    Question,
    /// A sentence that describes it.
    Summary,
    /// All of its other text.
    Body,
}

impl Role {
    const ALL: [Role; 4] = [Role::Name, Role::Question, Role::Summary, Role::Body];
}

/// The passages of a document.
pub(crate) type Document = Vec<(Role, String)>;

#[derive(Clone, Copy, Debug)]
pub(super) struct Passage {
    pub document: usize,
    pub role: Role,
    /// The number of its words, without fillers.
    pub word_count: usize,
}

/// A word, and where it occurs.
#[derive(Debug)]
pub(super) struct Postings {
    pub word: Cow<'static, str>,
    /// One [encoded](encode) number of a passage for each occurrence.
    occurrences: Cow<'static, str>,
}

impl Postings {
    pub fn passages(&self) -> impl Iterator<Item = usize> {
        self.occurrences.chars().map(decode)
    }
}

/// An index of documents, which are known by their positions.
#[derive(Debug)]
pub(super) struct Index {
    /// The number of documents.
    pub(super) documents: usize,
    pub(super) passages: Vec<Passage>,
    /// In alphabetical order.
    words: Vec<Postings>,
}

/// Numbers are stored as the characters from this one on. That is compact, and the embedded index needs no decoding.
const ZERO: usize = '!' as usize;
/// The code points after this number's are no characters. An index ignores any further passages.
const MAX_NUMBER: usize = 0xd7ff - ZERO;

fn encode(number: usize) -> char {
    char::from_u32((ZERO + number.min(MAX_NUMBER)) as u32).expect("the code point precedes the surrogates")
}

fn decode(ch: char) -> usize {
    ch as usize - ZERO
}

impl Index {
    pub fn new(documents: impl IntoIterator<Item = Document>) -> Index {
        // Many items of a menu share a description, which is split only once.
        let mut owners: BTreeMap<(Role, String), Vec<usize>> = BTreeMap::new();
        for (document, passages) in documents.into_iter().enumerate() {
            for passage in passages {
                owners.entry(passage).or_default().push(document);
            }
        }

        let mut passages = Vec::new();
        let mut occurrences: BTreeMap<String, String> = BTreeMap::new();
        for ((role, text), mut documents) in owners {
            documents.dedup();
            documents.truncate(MAX_NUMBER - passages.len());
            let numbers: String = (passages.len()..).take(documents.len()).map(encode).collect();

            let mut word_count = 0;
            for word in words::split(&text) {
                let is_filler = words::is_filler(&word);
                word_count += usize::from(!is_filler);
                // Fillers tell similar names and questions apart, and are useless elsewhere.
                if !is_filler || matches!(role, Role::Name | Role::Question) {
                    occurrences.entry(word).or_default().push_str(&numbers);
                }
            }
            passages.extend(documents.into_iter().map(|document| Passage { document, role, word_count }));
        }

        let words = occurrences.into_iter();
        let words = words.map(|(word, numbers)| Postings { word: word.into(), occurrences: numbers.into() });
        Index::of_parts(passages, words.collect())
    }

    fn of_parts(passages: Vec<Passage>, words: Vec<Postings>) -> Index {
        let documents = passages.iter().map(|passage| passage.document + 1).max().unwrap_or(0);
        Index { documents, passages, words }
    }

    /// The words that begin with a prefix, in alphabetical order.
    pub(super) fn words(&self, prefix: &str) -> &[Postings] {
        let rest = &self.words[self.words.partition_point(|postings| &*postings.word < prefix)..];
        &rest[..rest.partition_point(|postings| postings.word.starts_with(prefix))]
    }

    pub(super) fn postings(&self, word: &str) -> Option<&Postings> {
        let position = self.words.binary_search_by(|postings| (*postings.word).cmp(word)).ok()?;
        Some(&self.words[position])
    }

    /// The index as text: a line with three numbers for each passage, and then a line for each word.
    #[allow(dead_code, reason = "only the build script writes an index")]
    pub(super) fn write(&self) -> String {
        let mut text = String::new();
        for passage in &self.passages {
            text.extend([passage.document, passage.role as usize, passage.word_count].map(encode));
        }
        for Postings { word, occurrences } in &self.words {
            text += &format!("\n{word} {occurrences}");
        }
        text
    }

    /// Reads what [`Self::write`] wrote.
    pub(super) fn read(text: &'static str) -> Index {
        let mut lines = text.split('\n');
        let numbers: Vec<usize> = lines.next().unwrap_or_default().chars().map(decode).collect();
        let (triples, _) = numbers.as_chunks();
        let passages = triples.iter().map(|&[document, role, word_count]| Passage {
            document,
            role: Role::ALL[role],
            word_count,
        });

        let words = lines.filter_map(|line| line.split_once(' '));
        let words = words.map(|(word, numbers)| Postings { word: word.into(), occurrences: numbers.into() });
        Index::of_parts(passages.collect(), words.collect())
    }
}
