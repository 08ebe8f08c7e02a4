//! Golden transcripts: commands and their results, one file for each behavior.
//!
//! They are in `tests/golden/<protocol>/`. Commands begin with `> `. The results follow `---`: rules
//! with their values, without sentences. Those are in `tests/golden/sentences`, each once, with the values of its first
//! use. `UPDATE_GOLDENFILES=1 cargo test --test library transcripts` writes all files, and creates those of new
//! injected bugs. Read every difference before you commit it.

use crate::common::folders::paths_in;
use crate::protocol::new_transcripts::write_missing;
use std::collections::{BTreeMap, BTreeSet};
use std::error::Error;
use std::path::{Path, PathBuf};
use std::sync::{LazyLock, OnceLock};
use synod::catalog::{self, PROTOCOLS, Setup};
use synod::explain::why::{CausalHistory, NonEvent, Subject};
use synod::i18n::{Language, MessageCatalog};
use synod::model::{Diagnostic, InjectedBug, Profile, UiText};
use synod::session::{CommandError, Outcome, Session, describe};
use synod::sim::script::resolve::message_address;
use synod::sim::{Step, parse};

/// A catalog that shows each sentence as its key and values. Only joining words are real; for rules in explanations,
/// the name is enough.
fn words() -> &'static MessageCatalog {
    static WORDS: LazyLock<MessageCatalog> = LazyLock::new(|| {
        let mut source = String::from(JOINS);
        for profile in PROTOCOLS.iter().map(|entry| entry.profile) {
            source.push_str(&format!("[rule.{}]\n{}", profile.name, short_parts(profile.name)));
        }
        MessageCatalog::from_entries(source.leak())
    });
    &WORDS
}

/// Entries that reduce each wording of a protocol's rules to its name, and each special case to the name of that case.
fn short_parts(protocol: &str) -> String {
    let mut entries = String::new();
    for (key, _) in Language::En.with_detail(true).catalog().all() {
        let Some(name) = key.strip_prefix(&format!("rule.{protocol}.")) else { continue };
        let text = match name.split_once('.') {
            Some((wording, "outcome")) => wording,
            Some((_, "cause" | "consequence")) => "",
            Some(_) => name,
            None => continue,
        };
        entries.push_str(&format!("{name} = '{text}'\n"));
    }
    entries
}

const JOINS: &str = "
[event]
deliver = '{{ message }}'
drop = 'drop {{ message }}'
[picture]
command = '{{ text }}'
[why]
citation = '[{{ cite }}, rule {{ name }}]'
source = '{{ place }}'
source-phase = '{{ place }}, phase {{ phase }}'
source-and-phase = '{{ place }} and phase {{ phase }}'
source-omits = '{{ paper }} omits this; see {{ place }}'
back = 'led to {{ moment }}:'
line = '{{ moment }} {{ happened }} [{{ said }}]'
message = '{{ message }}'
for = '{{ what }} → {{ moments }}'
and = '{{ one }}; {{ other }}'
forth = 'caused by {{ moment }}:'
effect = '{{ moment }} {{ happened }} [{{ said }}]'
";

#[derive(Default)]
struct Player {
    /// Whether commands may be rejected, because that is what the transcript tests.
    refuses: bool,
    /// Whether the previous cluster had an injected bug. If so, the same commands follow without the bug, and may be
    /// rejected.
    twin: bool,
    session: Option<Session>,
    known: Coverage,
}

/// Everything that the transcripts have used.
#[derive(Clone, Default)]
struct Coverage {
    /// Rules that were followed.
    fired: BTreeSet<&'static str>,
    /// Rules in the output of `show why` or `show why-not`.
    explained: BTreeSet<&'static str>,
    /// Message fields, by the names of the trace format.
    said: BTreeSet<&'static str>,
    /// Each sentence in all languages, by key.
    sentences: BTreeMap<String, String>,
}

impl Coverage {
    /// Records a sentence.
    fn hear(&mut self, sentence: &UiText) {
        self.sentences.entry(sentence.key.to_string()).or_insert_with(|| {
            Language::all().map(|language| format!("  {}\n", language.catalog().format(sentence))).collect()
        });
    }

    fn step(&mut self, step: &Step, protocol: &str) {
        for reason in &step.reasons {
            self.fired.extend(reason.bug.is_none().then_some(reason.rule.name));
            self.hear(&reason.text(protocol));
        }
        let about = step.message.as_ref().map_or("", |message| message.kind().script_name);
        let event = step.event.to_string();
        let verb = event.split(' ').next().unwrap_or_default();
        let happened =
            Language::all().map(|language| format!("  {}\n", describe::event(step, language.catalog())));
        self.sentences
            .entry(format!("event.{verb} {about}").trim_end().into())
            .or_insert_with(|| happened.collect());
        step.violations.iter().for_each(|violation| self.hear(&violation.text()));
        self.said.extend(step.sent.iter().flat_map(|message| message.fields()).map(|(name, _)| name));
    }

    /// Records the sentences of `show why` and `show why-not`.
    fn answer(&mut self, session: &Session, asked: &str) {
        let (mut past, facts, mut words) =
            (CausalHistory::new(session.history()), session.facts(), parse::CommandWords::new(asked, 1));
        let answer = match words.next().map(|word| word.text) {
            Some("why-not") => {
                NonEvent::parse(words, &session.grammar()).map(|asked| asked.answer(&mut past, &facts))
            }
            Some("why") if !words.peek_rest().text.is_empty() => {
                Subject::parse(words, &session.grammar(), &past)
                    .and_then(|asked| asked.answer(&mut past, &facts))
            }
            _ => return,
        };
        let Ok(answer) = answer else { return };
        answer.sentences.iter().for_each(|sentence| self.hear(sentence));
        let links = answer.evidence_steps.first().map(|number| past.transitive_causes(*number, usize::MAX).0);
        links.iter().flatten().flat_map(|(_, links)| links).for_each(|link| self.hear(&link.description));
    }

    fn add(&mut self, other: Coverage) {
        self.fired.extend(other.fired);
        self.explained.extend(other.explained);
        self.said.extend(other.said);
        other.sentences.into_iter().for_each(|(key, sentence)| {
            self.sentences.entry(key).or_insert(sentence);
        });
    }
}

impl goldenscript::Runner for Player {
    type Command = goldenscript::Command;

    fn run(
        &mut self,
        command: &goldenscript::Command,
        _: &goldenscript::Context,
    ) -> Result<String, Box<dyn Error>> {
        let line = command.name.as_str();
        let wrong = |error: Diagnostic| words().format(&error.message);
        if let Some(cluster) = parse::parse_cluster(line).map_err(wrong)? {
            let (name, _) =
                cluster.protocol.as_ref().ok_or("a transcript's cluster line names the protocol")?;
            let mut setup = Setup::new(catalog::protocol(name).map_err(wrong)?);
            setup.apply_command(&cluster).map_err(wrong)?;
            self.twin = self.session.as_ref().is_some_and(|before| !before.setup().injected_bugs.is_empty());
            self.session = Some(Session::new(setup).map_err(wrong)?);
            return Ok(String::new());
        }
        let session = self.session.as_mut().ok_or("a transcript begins with a cluster line")?;
        let (mut text, protocol) = (String::new(), session.setup().profile().name);
        let outcome = session.read(line, &mut |step| {
            self.known.step(step, protocol);
            text.push_str(&told(step));
        });
        let error = match outcome {
            Ok(Outcome::Done) => return Ok(text),
            Ok(Outcome::Show(pane)) => match session.show(pane.as_ref(), words()) {
                Ok(shown) if pane.as_ref().is_some_and(|pane| pane.text.starts_with("why")) => {
                    self.known.answer(session, &pane.unwrap().text);
                    for line in shown.lines() {
                        let rule = explained(line, session.setup().profile());
                        self.known.explained.extend(rule);
                        text.push_str(&rule.map_or(format!("{line}\n"), |rule| format!("  {rule}\n")));
                    }
                    return Ok(text);
                }
                Ok(shown) => return Ok(text + &shown),
                Err(error) => error,
            },
            Err(CommandError::Invalid(error)) => error,
            Err(CommandError::ExpectationFailed(failed_expectation)) => {
                let parts = &failed_expectation.subexpressions;
                return Err(format!("{} {parts:?}", words().format(&failed_expectation.message)).into());
            }
        };
        self.known.hear(&error.message);
        let nearest = error.suggestion.as_ref().map_or(String::new(), |nearest| format!(" ({nearest}?)"));
        text.push_str(&format!("refused: {}{nearest}\n", wrong(error)));
        if self.refuses || self.twin { Ok(text) } else { Err(text.into()) }
    }
}

/// The rule that a line of an explanation is about, unless it was broken.
fn explained(line: &str, profile: &Profile) -> Option<&'static str> {
    let (sentence, name) = line.strip_prefix("  ")?.strip_suffix(']')?.rsplit_once(", rule ")?;
    let rule = profile.rules.iter().find(|rule| rule.name == name)?;
    let cited = sentence.strip_suffix(&format!(" [{}", rule.citation))?;
    (!cited.is_empty()).then_some(rule.name)
}

/// An event with its rules and values, messages and violations.
fn told(step: &Step) -> String {
    let message = step
        .message
        .as_ref()
        .map_or(String::new(), |message| format!(" {}", message_address(&**message, &step.names)));
    let lost = step.describe_drop().map_or(String::new(), |lost| format!(" {}", lost.key));
    let time = if step.time > 0 { format!(" @{}ms", step.time) } else { String::new() };
    let mut text = format!("{}{time} {}{message}{lost}\n", step.number, step.event);
    for reason in &step.reasons {
        let broken =
            reason.bug.map_or(String::new(), |bug| format!(" BROKEN {} {}", bug.name, reason.text_name));
        text.push_str(&format!("  {}{broken}", reason.rule.name));
        // These two are in the first line.
        for (name, value) in reason.arguments.iter().filter(|(name, _)| !["node", "from"].contains(name)) {
            text.push_str(&format!(" {name}={}", value.to_string().replace(", ", ",")));
        }
        text.push('\n');
    }
    if !step.sent.is_empty() {
        let sent: Vec<String> =
            step.sent.iter().map(|message| message_address(&**message, &step.names)).collect();
        text.push_str(&format!("  -> {}\n", sent.join(", ")));
    }
    for (told, _) in &step.acknowledged {
        text.push_str(&format!("  client is told: {told}\n"));
    }
    for violation in &step.violations {
        text.push_str(&format!("  BROKEN {}\n", words().format(&violation.text())));
    }
    text
}

/// Plays every transcript of a protocol. Each rule must be followed and explained in some transcript, and each message
/// field used.
fn play_all(profile: &'static Profile) -> Coverage {
    synod::i18n::require_arguments();
    let (mut known, protocol) = (Coverage::default(), profile.name);
    if writes() {
        write_missing(profile);
    }
    for file in paths_in(folder().join(protocol)) {
        println!("{}", file.display());
        let name = file.file_name().unwrap().to_string_lossy();
        // The commands of a bug's transcript may be impossible without the bug.
        let kept = |bug: &InjectedBug| name == format!("{}_kept", bug.name.replace('-', "_"));
        let refuses =
            ["impossible", "misspelt"].iter().any(|word| name.starts_with(word)) || profile.bugs().any(kept);
        let mut player = Player { refuses, ..Player::default() };
        goldenscript::run(&mut player, &file).unwrap();
        known.add(player.known);
    }
    assert_eq!(known.said, profile.message_fields.iter().map(|field| field.name).collect(), "{protocol}");
    for (known, does) in [(&known.fired, "fires"), (&known.explained, "asks why of")] {
        let silent: Vec<&str> =
            profile.rules.iter().map(|rule| rule.name).filter(|name| !known.contains(name)).collect();
        assert!(silent.is_empty(), "no transcript {does} these rules of {protocol}: {silent:?}");
    }
    for rule in profile.rules {
        let sentence = known.sentences.get_mut(&format!("rule.{protocol}.{}", rule.name)).unwrap();
        sentence.insert_str(0, &format!("  {}\n", rule.citation));
    }
    known
}

pub(crate) fn folder() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/golden")
}

fn writes() -> bool {
    std::env::var_os("UPDATE_GOLDENFILES").is_some()
}

/// Plays the transcripts of a protocol once, however many tests need the result.
fn played(protocol: &str) -> &'static Coverage {
    static PLAYED: LazyLock<Vec<OnceLock<Coverage>>> =
        LazyLock::new(|| PROTOCOLS.iter().map(|_| OnceLock::new()).collect());
    let place = PROTOCOLS.iter().position(|entry| entry.profile.name == protocol).unwrap();
    PLAYED[place].get_or_init(|| play_all(PROTOCOLS[place].profile))
}

#[test]
fn raft_transcripts_match_and_use_every_rule() {
    played("raft");
}

#[test]
fn paxos_transcripts_match_and_use_every_rule() {
    played("paxos");
}

#[test]
fn transcripts_of_all_protocols_match_and_produce_the_golden_sentences() {
    let mut known = Coverage::default();
    // In reverse, to start with the protocols that have no test of their own.
    for entry in PROTOCOLS.iter().rev() {
        played(entry.profile.name);
    }
    PROTOCOLS.iter().for_each(|entry| known.add(played(entry.profile.name).clone()));
    let told: String = known.sentences.iter().map(|(key, sentence)| format!("{key}\n{sentence}")).collect();
    let file = folder().join("sentences");
    if writes() {
        std::fs::write(&file, &told).unwrap();
    }
    let golden = std::fs::read_to_string(&file).unwrap_or_default();
    let differs = told.lines().zip(golden.lines()).find(|(is, was)| is != was);
    assert!(told == golden, "{}: {differs:?}", file.display());
}
