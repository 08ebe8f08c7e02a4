//! Fits the words and options of a mistaken line to one command.
//!
//! Each option is corrected, each word goes where the command takes its kind, and missing arguments are
//! added. For example, `--n 5 forget-vote raft` fitted to `lab` is `lab raft --nodes 5 --bug forget-vote`.
//!
//! A word's *kind* says what it is, such as a protocol, a bug or a script, and a `RecognizedWord` is a word with its
//! kind. An [`ArgumentPosition`] is where a word stands: a positional argument, or the value of a certain
//! option.

use super::kind::{self, RecognizedWord, WordKind};
use super::line::{TypedLine, TypedOption, find_option, takes_separate_value};
use super::position::{ArgumentPosition, accepts_kind, position_for};
use super::synonyms::{is_flag_for_positional, options_with_synonym};
use crate::catalog::{self, DEFAULT_PROTOCOL, PROTOCOLS};
use crate::i18n::Language;
use crate::model::Profile;
use crate::teaching::lesson::{course, library};
use crate::util::text::{nearest, parse_number};
use clap::Command;
use std::path::Path;

/// The commands that take any word as an argument, and not only words of a known kind.
const TAKE_ANY_WORD: [&str; 3] = ["lessons", "new-lesson", "completions"];

/// The error for a line that cannot be made into the command.
pub struct DoesNotFit;

/// A command line under construction.
pub struct DraftCommandLine<'a> {
    command: &'a Command,
    /// The positional arguments.
    arguments: Vec<RecognizedWord>,
    options: Vec<TypedOption>,
    /// The words that have not been given a position yet.
    unplaced: Vec<String>,
    /// Whether the draft differs from the typed line in a way that matters.
    pub is_changed: bool,
}

impl<'a> DraftCommandLine<'a> {
    /// Fits a line to a command. `words` are the line's words, without the synonym of a command if there was one.
    /// `language` is the one in which words may describe a lesson.
    pub fn fit_to_command(
        command: &'a Command,
        line: &TypedLine,
        words: &[String],
        language: Language,
    ) -> Result<DraftCommandLine<'a>, DoesNotFit> {
        let is_typed_command = line.command.as_deref() == Some(command.get_name());
        let had_command_synonym = words.len() < line.positional_words.len();
        // Arbitrary words fit only if the user has asked for a command, or else any line would fit some command.
        let allows_free_text = is_typed_command || had_command_synonym;

        let mut draft = DraftCommandLine {
            command,
            arguments: Vec::new(),
            options: Vec::new(),
            unplaced: words.to_vec(),
            is_changed: line.is_rearranged || !is_typed_command,
        };

        // 1. Add the options. They come first because they may add or claim unplaced words.
        for option in &line.options {
            draft.add_option(option.clone())?;
        }

        // 2. Add the remaining words.
        if draft.name() == "learn" && allows_free_text {
            draft.look_up_lesson(language);
        }
        let takes_any_word = allows_free_text && TAKE_ANY_WORD.contains(&draft.name());
        for word in std::mem::take(&mut draft.unplaced) {
            match draft.add_word(&word) {
                Err(DoesNotFit) if takes_any_word => draft.add_free_word(word),
                result => result?,
            }
        }

        // 3. Add what is missing.
        draft.complete()?;
        Ok(draft)
    }

    /// The words after `synod`.
    pub fn words(&self) -> Vec<String> {
        let mut words = vec![self.name().to_string()];
        words.extend(self.arguments.iter().map(|argument| argument.text.clone()));

        for TypedOption { flag, value, .. } in &self.options {
            let needs_equals =
                find_option(self.command, flag).is_some_and(|option| option.is_require_equals_set());
            match value {
                Some(value) if needs_equals => words.push(format!("{flag}={value}")),
                Some(value) => words.extend([flag.clone(), value.clone()]),
                None => words.push(flag.clone()),
            }
        }
        words
    }

    fn name(&self) -> &'a str {
        self.command.get_name()
    }

    fn accepts_flag(&self, flag: &str) -> bool {
        find_option(self.command, flag).is_some()
    }

    /// Adds a typed option, corrected if necessary.
    fn add_option(&mut self, mut option: TypedOption) -> Result<(), DoesNotFit> {
        let name = option.flag.trim_start_matches('-').to_lowercase().replace('_', "-");

        // In `--protocol raft` or `--lang python`, the flag only labels what should be a positional argument.
        let is_needless_label = is_flag_for_positional(&name) && !self.accepts_flag(&option.flag);
        if is_needless_label || names_programming_language(&name, &option) {
            self.unplaced.extend(option.value);
            self.is_changed = true;
            return Ok(());
        }

        if self.accepts_flag(&option.flag) {
            self.correct_value(&mut option);
            self.options.push(option);
            return Ok(());
        }

        self.is_changed = true;
        match self.intended_flag(&name) {
            Some(flag) => self.add_renamed_option(flag, option),
            None => self.add_flag_as_value(name, option.value),
        }
    }

    /// Completes the value of a valid option, such as the `raft.py` of `--server`, or the `prevote` of `--option`.
    fn correct_value(&mut self, option: &mut TypedOption) {
        let Some(value) = &option.value else { return };
        let Some(known) = RecognizedWord::of(value) else { return };
        let Some(ArgumentPosition::ValueOfFlag(flag)) = position_for(self.name(), known.kind) else { return };

        // The name of a bug is left as it was typed.
        let belongs_to_option = flag == option.flag;
        if belongs_to_option && known.kind != WordKind::Bug && known.text != *value {
            option.value = Some(known.text);
            self.is_changed = true;
        }
    }

    /// The flag of the command's option that has this name or a synonym of it.
    fn intended_flag(&self, name: &str) -> Option<String> {
        let mut flags = vec![format!("--{name}")];
        flags.extend(options_with_synonym(name).into_iter().map(String::from));
        flags.into_iter().find(|flag| self.accepts_flag(flag))
    }

    /// Adds an option under its correct flag. If that needs a value, it takes the word that followed the typed flag.
    fn add_renamed_option(&mut self, flag: String, mut option: TypedOption) -> Result<(), DoesNotFit> {
        let definition = find_option(self.command, &flag).ok_or(DoesNotFit)?;
        if option.value.is_none() && takes_separate_value(definition) {
            let next_word = option.next_word.as_ref().ok_or(DoesNotFit)?;
            let position = self.unplaced.iter().position(|word| word == next_word).ok_or(DoesNotFit)?;
            option.value = Some(self.unplaced.remove(position));
        }

        self.options.push(TypedOption { flag, ..option });
        Ok(())
    }

    /// Adds a flag that is not an option of the command, by taking its name for a value or by dropping it.
    fn add_flag_as_value(&mut self, name: String, value: Option<String>) -> Result<(), DoesNotFit> {
        // It may be the value of another option, as in `--svg` or `--light`.
        for option in self.command.get_arguments() {
            if let Some(long) = option.get_long()
                && option.get_possible_values().iter().any(|possible| possible.get_name() == name)
            {
                self.options.push(TypedOption::new(&format!("--{long}"), name));
                return Ok(());
            }
        }

        // Or it may be a word by itself, as in `--raft`, `--forget-vote` or `--prevote=on`.
        let Some(value) = value else { return self.add_word(&name) };
        let setting = format!("{name}={value}");
        if RecognizedWord::of(&setting).is_some_and(|known| known.kind == WordKind::ProtocolOption) {
            return self.add_word(&setting);
        }

        // Or it may only label an argument, as in `try --server raft.py`.
        let position = RecognizedWord::of(&value).and_then(|known| position_for(self.name(), known.kind));
        if position == Some(ArgumentPosition::Positional) { self.add_word(&value) } else { Err(DoesNotFit) }
    }

    /// Replaces words that describe a lesson, such as `split brain`, with the id of the best match. A number stands for
    /// that lesson of the course.
    fn look_up_lesson(&mut self, language: Language) {
        let query = self.unplaced.join(" ");

        if let Some((_, card)) =
            (1..).zip(course::course_lessons()).find(|(place, _)| parse_number(&query) == Some(*place))
        {
            self.unplaced = vec![card.id.clone()];
            self.is_changed = true;
            return;
        }

        // A misspelled id is left to the error message, which suggests the right spelling.
        let ids = library::library().iter().map(|card| card.id.as_str());
        let questions =
            crate::experiments::tradeoffs::questions().iter().map(|question| question.id.as_str());
        let is_nearly_an_id = nearest(&query, ids.chain(questions)).is_some();
        if self.unplaced.is_empty()
            || is_nearly_an_id
            || self.unplaced.iter().any(|word| is_file_or_number(word))
        {
            return;
        }

        if let Some(card) = library::find(&query, language).first() {
            self.unplaced = vec![card.id.clone()];
            self.is_changed = true;
        }
    }

    /// Puts a word where the command takes its kind.
    fn add_word(&mut self, word: &str) -> Result<(), DoesNotFit> {
        // The word may be an option in the style of a script's `cluster` command: `nodes=5`.
        if let Some((key, value)) = word.split_once('=')
            && self.accepts_flag(&format!("--{key}"))
        {
            self.options.push(TypedOption::new(&format!("--{key}"), value));
            self.is_changed = true;
            return Ok(());
        }

        let known = RecognizedWord::of(word).ok_or(DoesNotFit)?;

        // A trace names its protocol itself, so the word is dropped.
        if self.name() == "judge" && known.kind == WordKind::Protocol {
            self.is_changed = true;
            return Ok(());
        }

        match position_for(self.name(), known.kind).ok_or(DoesNotFit)? {
            ArgumentPosition::Positional => {
                // Another name of a protocol is no mistake.
                self.is_changed |= known.text != word && known.kind != WordKind::Protocol;
                self.arguments.push(known);
            }
            ArgumentPosition::ValueOfFlag(flag) => {
                self.is_changed = true;
                self.options.push(TypedOption::new(flag, known.text));
            }
        }
        Ok(())
    }

    /// Adds a word of any kind as an argument. It is ordered among the others as a lesson would be.
    fn add_free_word(&mut self, word: String) {
        self.arguments.push(RecognizedWord { kind: WordKind::Lesson, text: word });
    }

    fn has_argument(&self, kind: WordKind) -> bool {
        self.arguments.iter().any(|argument| argument.kind == kind)
    }

    fn add_missing_argument(&mut self, kind: WordKind, text: &str) {
        self.arguments.push(RecognizedWord { kind, text: text.into() });
        self.is_changed = true;
    }

    /// Adds the arguments that are missing, and puts all of them in order.
    fn complete(&mut self) -> Result<(), DoesNotFit> {
        // Only `page` takes any number of files of different kinds, in any order.
        let takes_mixed_files = self.name() == "page";
        if !takes_mixed_files && !self.arguments.is_sorted_by_key(|argument| argument.kind) {
            self.is_changed = true;
        }

        if self.name() == "write" && !self.has_argument(WordKind::ProgrammingLanguage) {
            self.add_missing_argument(WordKind::ProgrammingLanguage, "python");
        }
        if accepts_kind(self.name(), WordKind::Bug) {
            self.choose_protocol();
        }

        let servers =
            self.arguments.iter().filter(|argument| argument.kind == WordKind::ServerCommand).count();
        if self.name() == "try" && servers != 1 {
            return Err(DoesNotFit);
        }
        if !takes_mixed_files && self.has_script_among_several_runs() {
            return Err(DoesNotFit);
        }

        self.arguments.sort_by_key(|argument| argument.kind);
        Ok(())
    }

    /// Whether a script is combined with another script or a trace. Several traces alone can form one run.
    fn has_script_among_several_runs(&self) -> bool {
        let runs = self
            .arguments
            .iter()
            .filter(|argument| matches!(argument.kind, WordKind::Script | WordKind::Trace));
        runs.count() > 1 && self.has_argument(WordKind::Script)
    }

    /// Chooses a protocol that has the given bugs and options, unless the line names one that does.
    fn choose_protocol(&mut self) {
        if self.continues_existing_run() {
            return;
        }

        let named = self.arguments.iter().find(|argument| argument.kind == WordKind::Protocol);
        let current = catalog::protocol(named.map_or(DEFAULT_PROTOCOL, |argument| &argument.text)).ok();
        let mut candidates = current.into_iter().chain(PROTOCOLS);
        let Some(fitting) = candidates.find(|entry| self.is_supported_by(entry.profile)) else { return };
        let current_fits = current.is_some_and(|current| std::ptr::eq(current, fitting));

        let must_name_protocol = match (named, self.name()) {
            (Some(_), _) | (None, "lab" | "what-if") => !current_fits,
            // `search` has no default protocol.
            (None, "search") => true,
            // The other commands read the protocol from a script on standard input.
            (None, _) => false,
        };
        if must_name_protocol {
            self.arguments.retain(|argument| argument.kind != WordKind::Protocol);
            self.add_missing_argument(WordKind::Protocol, catalog::shown_name(fitting.profile.name));
        }
    }

    /// Whether the line names a script, a trace or a saved run, which has its own protocol.
    fn continues_existing_run(&self) -> bool {
        self.has_argument(WordKind::Script)
            || self.has_argument(WordKind::Trace)
            || self.options.iter().any(|option| ["--from", "--last"].contains(&option.flag.as_str()))
    }

    fn is_supported_by(&self, profile: &Profile) -> bool {
        self.options.iter().all(|option| supports(profile, option))
    }
}

/// Whether an option is like `--lang python`. The real `--lang` takes a human language.
fn names_programming_language(name: &str, option: &TypedOption) -> bool {
    let value = option.value.as_ref().or(option.next_word.as_ref());
    ["lang", "language"].contains(&name)
        && value.is_some_and(|word| kind::programming_language(word).is_some())
}

fn is_file_or_number(word: &str) -> bool {
    let is_recognized =
        RecognizedWord::of(word).is_some_and(|known| known.kind.is_file() || known.kind == WordKind::Number);
    is_recognized || Path::new(word).exists()
}

/// Whether a protocol has the bug or the option that a flag names. Other flags fit any protocol.
fn supports(profile: &Profile, option: &TypedOption) -> bool {
    let value = option.value.as_deref().unwrap_or_default();
    match &*option.flag {
        "--bug" | "--break" => value.split(',').all(|name| profile.bug(name).is_some()),
        "--option" => profile.options.iter().any(|choice| value.split('=').next() == Some(choice.name)),
        _ => true,
    }
}
