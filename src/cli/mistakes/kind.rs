//! Tells what a word on the command line is: the name of a protocol, a lesson or a bug, a file of some type, and so on.

use crate::catalog::{self, DEFAULT_PROTOCOL, PROTOCOLS, SCHEMA};
use crate::cli::external_server::{LANGUAGES, ProgramLanguage};
use crate::model::decoding::decode;
use crate::session::incidents;
use crate::sim::parse::{canonical_verb_of, is_blank};
use crate::storage::files;
use crate::teaching::lesson::library::library;
use crate::util::text::{loose_spelling, nearest, parse_number};
use std::ffi::OsStr;
use std::path::Path;

/// What a word can be. The order is the one in which commands take their arguments.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum WordKind {
    ProgrammingLanguage,
    /// The command that starts a learner's server.
    ServerCommand,
    Protocol,
    Lesson,
    LessonFile,
    /// A script file or a built-in outage.
    Script,
    Trace,
    ClientHistory,
    ProgressFile,
    /// The name of a file that synod could write.
    OutputFile,
    Bug,
    /// A protocol's option, with its value.
    ProtocolOption,
    Expression,
    Number,
}

impl WordKind {
    /// Whether a word of this kind is the name of a file.
    pub fn is_file(self) -> bool {
        matches!(
            self,
            WordKind::LessonFile
                | WordKind::Script
                | WordKind::Trace
                | WordKind::ClientHistory
                | WordKind::ProgressFile
                | WordKind::OutputFile
        )
    }
}

/// A word of a known kind.
#[derive(Clone, Debug)]
pub struct RecognizedWord {
    pub kind: WordKind,
    /// The word as a command takes it, such as `python3 raft.py` for `raft.py`.
    pub text: String,
}

/// The extensions of the files that synod reads, and of those that it writes.
const INPUTS: [&str; 5] = ["synod", "jsonl", "toml", "edn", "txt"];
const OUTPUTS: [&str; 3] = ["svg", "mmd", "html"];
/// Other names of the programming languages.
const LANGUAGE_ALIASES: [(&str, &str); 3] = [("python3", "python"), ("node", "javascript"), ("golang", "go")];
/// How much of a file is read to tell its type.
const PREFIX_BYTES: u64 = 4096;
/// How many files of a folder are compared with a misspelled name.
const MAX_NEIGHBORS: usize = 2000;

impl RecognizedWord {
    fn new(kind: WordKind, text: impl Into<String>) -> RecognizedWord {
        RecognizedWord { kind, text: text.into() }
    }

    /// Recognizes a word. An existing file comes first, then a name, a server, and a file that may have been meant.
    pub fn of(word: &str) -> Option<RecognizedWord> {
        if let Some(kind) = file_kind(word) {
            return Some(RecognizedWord::new(kind, word));
        }
        as_name(word).or_else(|| as_server(word)).or_else(|| as_missing_file(word))
    }
}

/// The type of an existing file, by its contents.
pub fn file_kind(name: &str) -> Option<WordKind> {
    // Reading a pipe would consume it.
    if files::kind(Path::new(name)) != Some(files::Kind::File) || is_source_file(name) {
        return None;
    }
    let start = files::read_prefix(Path::new(name), PREFIX_BYTES).ok()?;
    let start = decode(&start).text;
    let first_line = start.lines().find(|line| !is_blank(line)).unwrap_or_default();
    let extension = Path::new(name).extension().unwrap_or_default();

    // The extension alone is not enough: JSON may be a trace or a history, and TOML a lesson or a progress file.
    // A lesson may contain a trace.
    if extension == "toml" && start.contains("\n[lessons.") {
        Some(WordKind::ProgressFile)
    } else if extension == "toml" && start.contains("\nchapter = ") {
        Some(WordKind::LessonFile)
    } else if start.contains(SCHEMA) || start.contains("\"states\"") {
        Some(WordKind::Trace)
    } else if extension == "synod" || canonical_verb_of(first_line) == "cluster" {
        Some(WordKind::Script)
    } else if start.contains(":invoke") || is_operation(first_line) {
        Some(WordKind::ClientHistory)
    } else {
        None
    }
}

/// Whether a line is an operation of a history, like `A 0 4 write x 1`.
fn is_operation(line: &str) -> bool {
    let words: Vec<&str> = line.split_whitespace().collect();
    let [_client, start, _end, action, ..] = words[..] else { return false };
    start.parse::<f64>().is_ok() && ["read", "write", "cas", "append"].contains(&action)
}

/// Recognizes a word that is not a file, such as the name of a protocol, a bug or a lesson.
fn as_name(word: &str) -> Option<RecognizedWord> {
    if let Ok(entry) = catalog::protocol(word) {
        return Some(RecognizedWord::new(WordKind::Protocol, catalog::shown_name(entry.profile.name)));
    }
    if let Some(language) = programming_language(word) {
        return Some(RecognizedWord::new(WordKind::ProgrammingLanguage, language));
    }

    let hyphenated = word.to_lowercase().replace(['_', ' '], "-");
    if PROTOCOLS.iter().any(|entry| entry.profile.bug(&hyphenated).is_some()) {
        return Some(RecognizedWord::new(WordKind::Bug, hyphenated));
    }
    if library().iter().any(|card| card.id == hyphenated) {
        return Some(RecognizedWord::new(WordKind::Lesson, hyphenated));
    }
    if let Some(setting) = as_setting(word) {
        return Some(setting);
    }

    if incidents::script(word).is_some() {
        Some(RecognizedWord::new(WordKind::Script, word))
    } else if parse_number(word).is_some() {
        Some(RecognizedWord::new(WordKind::Number, word))
    } else if ["==", "|", ">", "<", " in "].iter().any(|sign| word.contains(sign)) {
        Some(RecognizedWord::new(WordKind::Expression, word))
    } else {
        None
    }
}

/// Recognizes an option of a protocol, such as `pre-vote` for `prevote=on`.
fn as_setting(word: &str) -> Option<RecognizedWord> {
    let (key, value) = word.split_once('=').unwrap_or((word, "on"));
    let key = loose_spelling(key);

    let mut options = PROTOCOLS.iter().flat_map(|entry| entry.profile.options);
    let option = options.find(|option| loose_spelling(option.name) == key)?;
    Some(RecognizedWord::new(WordKind::ProtocolOption, format!("{}={value}", option.name)))
}

/// The programming language with this name, alias or file extension.
pub fn programming_language(word: &str) -> Option<&'static str> {
    let word = word.to_lowercase();
    let name = match LANGUAGE_ALIASES.into_iter().find(|(alias, _)| *alias == word) {
        Some((_, name)) => name,
        None => &word,
    };

    let language = LANGUAGES.iter().find(|language| language.name == name || language.extension == name)?;
    Some(language.name)
}

pub fn is_source_file(word: &str) -> bool {
    let extension = Path::new(word).extension();
    LANGUAGES.iter().any(|language| extension.is_some_and(|extension| extension == language.extension))
}

/// Recognizes a command that runs a source file. The file alone is completed to such a command.
fn as_server(word: &str) -> Option<RecognizedWord> {
    if !word.split(' ').any(is_source_file) {
        return None;
    }

    let is_whole_command = word.contains([' ', '=']);
    let command = if is_whole_command { word.into() } else { command_to_run(word)? };
    Some(RecognizedWord::new(WordKind::ServerCommand, command))
}

/// The command that runs a source file: the one for the template in its language, with the names replaced.
fn command_to_run(file: &str) -> Option<String> {
    let language = ProgramLanguage::of(file);
    let template_command = language.run_command(DEFAULT_PROTOCOL);
    let template_file = language.server_file_name(DEFAULT_PROTOCOL);

    // A compiled language also names its executable after the file, as in `rustc -O raft.rs && ./raft`.
    let stem = Path::new(file).file_stem()?.to_str()?;
    let around_file = template_command.split(&template_file);
    let parts: Vec<String> = around_file.map(|part| part.replace(DEFAULT_PROTOCOL, stem)).collect();
    Some(parts.join(file))
}

/// Recognizes a file to write, or an existing file whose name was typed without its extension or with a typo.
fn as_missing_file(word: &str) -> Option<RecognizedWord> {
    let path = Path::new(word);
    if path.extension().is_some_and(|extension| OUTPUTS.iter().any(|known| extension == *known)) {
        return Some(RecognizedWord::new(WordKind::OutputFile, word));
    }
    if path.exists() {
        return None;
    }

    let with_extensions = INPUTS.iter().map(|extension| format!("{word}.{extension}"));
    for name in with_extensions.chain(similar_file(word)) {
        if let Some(kind) = file_kind(&name) {
            return Some(RecognizedWord::new(kind, name));
        }
    }
    None
}

/// The file in the same folder and with the same extension whose name is nearly this one.
fn similar_file(word: &str) -> Option<String> {
    let path = Path::new(word);
    let extension = path.extension()?;
    let folder = path.parent().filter(|folder| !folder.as_os_str().is_empty()).unwrap_or(Path::new("."));

    let mut stems: Vec<String> = Vec::new();
    for entry in std::fs::read_dir(folder).ok()?.flatten().take(MAX_NEIGHBORS) {
        let neighbor = entry.path();
        if neighbor.extension() == Some(extension)
            && let Some(stem) = neighbor.file_stem().and_then(OsStr::to_str)
        {
            stems.push(stem.into());
        }
    }
    stems.sort();

    let typed_stem = path.file_stem()?.to_str()?;
    let stem = nearest(typed_stem, stems.iter().map(String::as_str))?;
    let file = path.with_file_name(format!("{stem}.{}", extension.to_str()?));
    file.to_str().map(String::from)
}
