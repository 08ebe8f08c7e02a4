//! Recognizes numbers that refer to a document, a course or a date, as in "Figure 8", and so say nothing about a run.

use std::ops::Range;

/// The words before such a number, in lower case and in the singular.
const LABELS: &str = "figure fig table section sec chapter ch page p pp appendix theorem lemma algorithm slide part \
    week lecture lesson unit lab exercise problem question homework assignment quiz phase \
    january february march april june july august september october november december \
    abbildung abschnitt kapitel seite woche";
/// Chinese puts a label before the number, or counts with 第 and one of these units.
const CHINESE_LABELS: [&str; 6] = ["图", "表", "实验", "作业", "练习", "阶段"];
const CHINESE_UNITS: [&str; 8] = ["章", "节", "页", "周", "讲", "课", "题", "阶段"];
/// The numbers that can be the year of a publication.
const YEARS: Range<u32> = 1950..2100;

/// Whether the number at this byte range is part of a citation.
pub(super) fn is_cited(text: &str, number: Range<usize>) -> bool {
    if is_year(text, number.clone()) || is_time_of_day(text, number.start) {
        return true;
    }

    let before = text[..number.start].trim_end_matches(is_in_number).trim_end();
    let after = text[number.end..].trim_start_matches(is_in_number).trim_start();
    if before.ends_with('第') {
        return CHINESE_UNITS.iter().any(|unit| after.starts_with(unit));
    }
    CHINESE_LABELS.iter().any(|label| before.ends_with(label))
        || is_label(last_word(before))
        || continues_list(before)
}

/// Whether a number is a year, as in "(2014)", "Ongaro, 2014", "in 2014" and "2014 年".
fn is_year(text: &str, number: Range<usize>) -> bool {
    let after = text[number.end..].trim_start();
    let word_before = last_word(text[..number.start].trim_end_matches([' ', ',', '\n']));
    let is_introduced = word_before.starts_with(char::is_uppercase) || ["in", "al."].contains(&word_before);

    let is_in_range = text[number].parse().is_ok_and(|year| YEARS.contains(&year));
    is_in_range && (after.starts_with([')', '）', '年']) || (is_introduced && !after.starts_with("ms")))
}

/// Whether the number at this byte offset is a part of a time such as "17:00".
fn is_time_of_day(text: &str, offset: usize) -> bool {
    let is_in_time = |ch: char| ch.is_ascii_digit() || ch == ':';
    let start = text[..offset].trim_end_matches(is_in_time).len();
    let time = text[start..].split(|ch| !is_in_time(ch)).next().unwrap_or_default();
    time.split_once(':').is_some_and(|(hour, minute)| (1..=2).contains(&hour.len()) && minute.len() == 2)
}

/// Whether a character can be part of a number such as "5.4.2" or "3–5".
fn is_in_number(ch: char) -> bool {
    ch.is_ascii_digit() || ['.', '-', '–'].contains(&ch)
}

fn last_word(text: &str) -> &str {
    text.rsplit(|ch: char| !ch.is_ascii_alphabetic() && ch != '.').next().unwrap_or_default()
}

fn is_label(word: &str) -> bool {
    // After a whole word, a period ends the sentence.
    let word = word.strip_suffix('.').filter(|short| short.len() <= 3).unwrap_or(word);
    LABELS.split(' ').any(|label| label.eq_ignore_ascii_case(word))
}

/// Whether a text ends in a list after a plural, as in "Figures" or "Figures 6, 7 and".
fn continues_list(before: &str) -> bool {
    let is_listed = |word: &str| ["and", "or", "to"].contains(&word) || word.chars().all(is_in_number);
    let mut words = before.rsplit([' ', '\n', ',']);
    let head = words.find(|word| !is_listed(word) || word.ends_with('.')).unwrap_or_default();
    last_word(head).strip_suffix('s').is_some_and(is_label)
}
