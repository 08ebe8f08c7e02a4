//! The roles that a column with an unknown name could have, among those that no other column fills.
//!
//! Such a column is never read on that ground. Each role is only a [`Rival`].

use super::call::SUCCESS;
use super::columns::Column;
use super::hints;
use super::is_number;
use super::layout::Layout;
use super::outcome::{NOTHING, Outcome, truth};
use super::words::is_one_of;
use crate::linearizability::notes::{Challenges, Rival};
use crate::linearizability::operation::{Action, Operation};
use std::collections::{BTreeMap, BTreeSet};

const HTTP_STATUSES: [&str; 13] =
    ["200", "201", "204", "400", "404", "408", "409", "412", "429", "500", "502", "503", "504"];
/// The most different words that are kept for a column.
const MAX_WORDS: usize = 1_000;
/// The most columns that are tried together as the key. Their combinations multiply.
const MAX_KEY_PARTS: usize = 3;

/// The operation beside which a word stands.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Beside {
    Unanswered,
    /// A read of `nil` or `0`, which may be the default of a field that was never set.
    EmptyRead,
    ReadOfValue,
    /// A write of this very word.
    Echo,
    SuccessfulCas,
    OtherWrite,
}

const READS: [Beside; 2] = [Beside::EmptyRead, Beside::ReadOfValue];
const WRITES: [Beside; 3] = [Beside::Echo, Beside::SuccessfulCas, Beside::OtherWrite];

/// The words in a column.
#[derive(Default)]
pub(super) struct UnknownColumn {
    words: BTreeMap<String, BTreeSet<Beside>>,
}

impl UnknownColumn {
    pub(super) fn add(&mut self, word: String, operation: &Operation) {
        let beside = match &operation.action {
            _ if operation.end.is_none() => Beside::Unanswered,
            action if has_read_a_value(action) => Beside::ReadOfValue,
            Action::Read(_) | Action::OpenRead(_) => Beside::EmptyRead,
            Action::Write(Some(value)) if *value == word => Beside::Echo,
            Action::Cas { succeeded: true, .. } => Beside::SuccessfulCas,
            _ => Beside::OtherWrite,
        };
        if self.words.len() < MAX_WORDS || self.words.contains_key(&word) {
            self.words.entry(word).or_default().insert(beside);
        }
    }

    pub(super) fn rivals(&self, heading: &str, layout: &Layout, operations: &[Operation]) -> Vec<Rival> {
        let name = last_name(heading);
        let is_incidental = is_incidental(heading);

        let mut roles = Vec::new();
        if !layout.has_status() {
            roles.extend(self.as_status(name, is_incidental));
        }
        if let Some(role) = self.as_answer(layout, operations) {
            roles.push((role, if is_incidental { Challenges::Violation } else { Challenges::Both }));
        } else if self.is_filled_for_reads() && lacks_results(operations) {
            roles.extend(
                self.as_only_result(is_incidental, operations).map(|challenges| (Column::Read, challenges)),
            );
        }

        if self.may_be_written(layout, operations) {
            roles.push((Column::New, Challenges::Violation));
        }

        let has_key = operations.first().is_some_and(|operation| !operation.key.is_empty());
        let key_parts = layout.roles().filter(|role| *role == Column::Key).count();
        if key_parts < MAX_KEY_PARTS && self.may_be_key(name, is_incidental) {
            // Splitting a correct history by an arbitrary column breaks it, so a log that passes with its keys stands.
            let spares_pass = has_key && !hints::SCOPE.fits(name);
            roles.push((Column::Key, if spares_pass { Challenges::Violation } else { Challenges::Both }));
        }
        roles
            .into_iter()
            .map(|(role, challenges)| Rival::column(heading, role, Column::Ignored, challenges))
            .collect()
    }

    /// Whether the results of reads may be in here, even if in a form that no rival can read.
    pub(super) fn may_hide_results(&self, heading: &str, layout: &Layout, operations: &[Operation]) -> bool {
        if !self.is_filled_for_reads() || !lacks_results(operations) {
            return false;
        }
        let has_source =
            [Column::Value, Column::Read, Column::Result].into_iter().any(|role| layout.has(role));
        let is_own_text = |(word, places): (&String, &BTreeSet<Beside>)| {
            let is_text = !is_number(word) && truth(word).is_none() && !is_server(word);
            is_text && places.iter().all(|place| READS.contains(place))
        };
        let sets_reads_apart = !self.is_filled(&WRITES) || self.words.iter().any(is_own_text);
        !has_source || (sets_reads_apart && !is_incidental(heading))
    }

    /// If no read has a result, any column may hold them, whatever it holds for other operations.
    fn as_only_result(&self, is_incidental: bool, operations: &[Operation]) -> Option<Challenges> {
        // A number such as that of an attempt may equal a value by chance.
        let words: BTreeSet<&str> =
            self.beside(&READS).filter(|word| !(is_incidental && is_number(word))).collect();
        let has_written_value = operations.iter().any(|operation| match &operation.action {
            Action::Write(Some(value)) | Action::Append(value) | Action::Cas { new: Some(value), .. } => {
                words.contains(value.as_str())
            }
            _ => false,
        });
        if has_written_value { Some(Challenges::Both) } else { (!is_incidental).then_some(Challenges::Pass) }
    }

    /// The role in which it would say how all operations ended.
    fn as_status(&self, name: &str, is_incidental: bool) -> Option<(Column, Challenges)> {
        let is_http =
            self.all(|word| HTTP_STATUSES.contains(&word)) && self.any(|word| word.starts_with('2'));
        let confirms_reads = self.beside(&[Beside::ReadOfValue]).any(|word| is_one_of(word, &["ok"]));
        if self.any(is_error_word) || ((is_http || confirms_reads) && self.words.len() > 1) {
            return Some((Column::Status, Challenges::Both));
        }

        // `timeout_ms` holds an amount, not an error.
        let is_amount = is_incidental && self.all(is_number) && !self.is_boolean();
        let role = if hints::ERROR.fits(name) && !is_amount {
            Column::Error
        } else if is_incidental && !hints::OUTCOME.fits(name) {
            return None;
        } else if self.is_boolean() && self.any(|word| truth(word) == Some(true)) {
            Column::Flag
        } else if self.any(|word| !is_number(word) && truth(word).is_none() && is_error_text(word)) {
            Column::Status
        } else {
            return None;
        };

        // A read that has returned a value did not end in an error.
        let is_error = |word: &str| Outcome::of_cell(word, role) != Some(Outcome::Succeeded);
        let is_plausible =
            self.any(is_error) && !self.beside(&[Beside::ReadOfValue]).any(is_error) && !self.is_setting();
        is_plausible.then_some((role, Challenges::Violation))
    }

    /// The role in which it would say what a read or a compare-and-set has found.
    fn as_answer(&self, layout: &Layout, operations: &[Operation]) -> Option<Column> {
        if self.is_setting() {
            return None;
        }

        let denies = |place| self.beside(&[place]).any(|word| truth(word) == Some(false));
        if !self.is_filled_for_reads() {
            let is_plausible =
                self.is_boolean() && denies(Beside::SuccessfulCas) && !layout.has(Column::Swapped);
            return is_plausible.then_some(Column::Swapped);
        }
        if !self.beside(&[Beside::SuccessfulCas, Beside::OtherWrite]).all(|word| is_one_of(word, &SUCCESS)) {
            return None;
        }

        let has_values = self.beside(&READS).any(|word| !is_one_of(word, &["true", "false", "ok"]));
        if has_values && !operations.iter().any(|operation| has_read_a_value(&operation.action)) {
            return Some(Column::Read);
        }
        let marks_empty_reads =
            self.is_boolean() && denies(Beside::EmptyRead) && !denies(Beside::ReadOfValue);
        (marks_empty_reads && !layout.has(Column::Found)).then_some(Column::Found)
    }

    /// Whether it could hold the values of writes, which were taken from their results for lack of a better column.
    fn may_be_written(&self, layout: &Layout, operations: &[Operation]) -> bool {
        if layout.has(Column::Value) || layout.has(Column::New) {
            return false;
        }
        let words: BTreeSet<&str> = self.beside(&[Beside::OtherWrite]).collect();
        let mut actions = operations.iter().map(|operation| &operation.action);
        actions.any(|action| matches!(action, Action::Read(Some(value)) if words.contains(value.as_str())))
    }

    /// Whether it could be the key, or a part of it.
    fn may_be_key(&self, name: &str, is_incidental: bool) -> bool {
        if self.words.len() < 2 {
            return false;
        }
        let is_something_else =
            is_incidental || self.all(is_server) || self.all(|word| is_one_of(word, &["true", "false"]));

        // Unlike the ID of a request, a key is shared by a write and a read.
        let is_shared = self.words.values().any(|places| {
            places.iter().any(|place| READS.contains(place))
                && places.iter().any(|place| !READS.contains(place))
        });
        let is_named = hints::NAME.fits(name) || hints::KEY.fits(name) || hints::SCOPE.fits(name);
        if is_something_else { is_shared && hints::KEY.fits(name) } else { is_shared || is_named }
    }

    pub(super) fn is_filled_for_reads(&self) -> bool {
        self.is_filled(&READS)
    }

    fn beside(&self, wanted: &[Beside]) -> impl Iterator<Item = &str> {
        let words = self.words.iter().filter(|(_, places)| wanted.iter().any(|place| places.contains(place)));
        words.map(|(word, _)| word.as_str())
    }

    fn is_filled(&self, places: &[Beside]) -> bool {
        self.beside(places).next().is_some()
    }

    /// Whether it is the same for all operations.
    fn is_setting(&self) -> bool {
        self.words.len() == 1 && self.is_filled(&READS) && self.is_filled(&WRITES)
    }

    fn is_boolean(&self) -> bool {
        self.all(|word| truth(word).is_some())
    }

    fn all(&self, test: impl Fn(&str) -> bool) -> bool {
        self.words.keys().all(|word| test(word))
    }

    /// Whether an operation that counts as answered has such a word.
    fn any(&self, test: impl Fn(&str) -> bool) -> bool {
        self.beside(&READS).chain(self.beside(&WRITES)).any(test)
    }
}

fn last_name(heading: &str) -> &str {
    heading.rsplit('.').next().unwrap_or(heading)
}

/// Whether a heading sounds like something other than the request and its result.
pub(super) fn is_incidental(heading: &str) -> bool {
    let name = last_name(heading);
    hints::CIRCUMSTANCE.fits(name) || hints::REMARK.fits(name)
}

/// Whether no cell has supplied the result of any read.
fn lacks_results(operations: &[Operation]) -> bool {
    let is_result = |word: &str| !is_one_of(word, &NOTHING) && !is_one_of(word, &["ok", "success"]);
    !operations
        .iter()
        .any(|operation| matches!(&operation.action, Action::Read(Some(word)) if is_result(word)))
}

fn has_read_a_value(action: &Action) -> bool {
    matches!(action, Action::Read(Some(value)) if !is_one_of(value, &["", "0"]) && !is_one_of(value, &SUCCESS))
}

/// Whether a word is like `n2`, `10.0.0.2` or `db:2379`.
fn is_server(word: &str) -> bool {
    let has_port = word.rsplit_once(':').is_some_and(|(_, port)| port.len() >= 4 && is_number(port));
    has_port || word.parse::<std::net::IpAddr>().is_ok() || hints::SERVER.fits(word)
}

fn is_error_text(text: &str) -> bool {
    matches!(Outcome::of_text(text), Outcome::Error | Outcome::TimedOut) || hints::TROUBLE.fits(text)
}

/// `false`, `info` and `unknown` are errors only in a column that is known to hold statuses.
fn is_error_word(word: &str) -> bool {
    let is_error = Outcome::named(word).is_some_and(|outcome| outcome != Outcome::NotFound);
    is_error && truth(word).is_none() && !is_one_of(word, &["info", "unknown"])
}
