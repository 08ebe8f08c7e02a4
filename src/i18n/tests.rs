//! Tests of the catalog syntax, and of a made-up third language that exists only in this build.

use super::template::{self, Format};
use super::{Adjustment, Language, MessageCatalog, language};
use crate::model::{Command, Datum, NodeId, NodeSet, UiText};
use crate::teaching::lesson::markup::plain_lines;
use crate::teaching::lesson::{Page, Runner, check, library};
use std::collections::BTreeSet;
use toml::{Table, Value};

/// The code of a language that does not exist.
pub(super) const THIRD: &str = "qq";

/// The catalog of the third language: every English entry in brackets.
pub(super) fn third_language_sources() -> Vec<&'static str> {
    language::sources("en").into_iter().map(bracket_catalog_file).collect()
}

fn bracket_catalog_file(source: &'static str) -> &'static str {
    let mut text = String::new();
    for (name, section) in super::catalog::split_sections(source) {
        text += &format!("[{name}]\n");
        for (key, mut value) in section.parse::<Table>().unwrap() {
            // Clauses get the full stop after their brackets.
            if key != "full-stop" {
                bracket(&mut value);
            }
            text += &format!("\"{key}\" = {value}\n");
        }
    }
    text.leak()
}

/// Puts every text of a value into brackets.
fn bracket(value: &mut Value) {
    match value {
        Value::String(text) => *text = format!("⟦{}⟧", text.trim()),
        Value::Array(list) => list.iter_mut().for_each(bracket),
        Value::Table(table) => table.iter_mut().for_each(|(_, value)| bracket(value)),
        _ => {}
    }
}

/// Two small catalog files that share the section `a`.
const SAMPLE: [&str; 2] = [
    "[list]\ntwo = '{{ one }}, {{ other }}'\nand = '{{ one }} and {{ other }}'\n[a]\nterm = 'It wins{+ in term {{ term }}+}.'",
    "[a]\nvotes = '{{ count }} {{ count | vote | votes }}'\nvoters = '{{ names | and }} {{ names | votes | vote }}'",
];

#[test]
fn nouns_and_verbs_agree_with_counts_and_lists() {
    let catalog = MessageCatalog::new(Language::En, &SAMPLE);
    let votes = |count: u64| catalog.fill("a.votes", &[("count", count.into())]);
    assert_eq!([0, 1, 2].map(votes), ["0 votes", "1 vote", "2 votes"]);

    let voters = |names: &[&str]| {
        let nodes: NodeSet = names.iter().map(|name| name.parse::<NodeId>().unwrap()).collect();
        catalog.fill("a.voters", &[("names", Datum::Nodes(nodes))])
    };
    assert_eq!(voters(&["n2"]), "n2 votes");
    assert_eq!(voters(&["n1", "n2"]), "n1 and n2 vote");
    assert_eq!(voters(&["n1", "n2", "n4"]), "n1, n2 and n4 vote");
}

#[test]
fn detail_appears_only_at_the_detailed_level() {
    let text = |detailed| {
        MessageCatalog::new(Language::En.with_detail(detailed), &SAMPLE)
            .fill("a.term", &[("term", 2_u64.into())])
    };
    assert_eq!([false, true].map(text), ["It wins.", "It wins in term 2."]);
}

#[test]
fn syntax_inside_an_argument_stays_text() {
    let catalog = MessageCatalog::new(Language::En, &SAMPLE);
    let typed = "{+x+} {{ count }}";
    assert_eq!(catalog.fill("a.votes", &[("count", String::from(typed).into())]), format!("{typed} votes"));
}

#[test]
fn a_list_is_not_split_at_the_commas_of_its_items() {
    let catalog = MessageCatalog::new(Language::En, &SAMPLE);
    let voters = |names: &[&str]| catalog.fill("a.voters", &[("names", Datum::texts(names))]);
    assert_eq!(voters(&["a, b"]), "a, b votes");
    assert_eq!(voters(&["a", "b, c"]), "a and b, c vote");
}

#[test]
fn the_filter_decides_how_a_value_is_printed_and_not_its_name() {
    let catalog = MessageCatalog::from_entries(
        "[a]\nplain = '{{ value }}'\nshort = '{{ x | label }}'\n[picture]\ncommand = '{{ text }}'",
    );
    let command = Datum::from(Command::from("balance+=20"));
    assert_eq!(catalog.fill("a.plain", &[("value", command.clone())]), "balance+=20");
    assert_eq!(catalog.fill("a.short", &[("x", command)]), "+20");
}

#[test]
fn only_a_nested_text_is_looked_up_and_it_sees_the_outer_arguments() {
    let catalog = MessageCatalog::from_entries("[a]\nouter = '({{ kind }})'\ninner = '{{ one }} {{ two }}'");
    let outer = UiText::plain("a.outer").with("one", 1_u64).with("two", 2_u64);
    let format = |kind: Datum| catalog.format(&outer.clone().with("kind", kind));
    assert_eq!(format(UiText::plain("a.inner").with("two", 3_u64).into()), "(1 3)");
    assert_eq!(format(String::from("a.inner").into()), "(a.inner)");
}

#[test]
fn the_filter_decides_how_a_value_can_be_adjusted_and_not_its_name() {
    let catalog = MessageCatalog::from_entries(
        "[a]\nb = '{{ x | whose }} {{ y | and }} {{ z | label }} {{ node | and fixed }} {{ value | label fixed }}'",
    );
    assert_eq!(catalog.adjustable("a.b", Adjustment::Extend), ["x", "y"]);
    assert_eq!(catalog.adjustable("a.b", Adjustment::Count), ["y"]);
    assert_eq!(catalog.adjustable("a.b", Adjustment::Cut), ["z"]);
}

#[test]
fn a_text_is_formatted_around_a_placeholder() {
    let notice = UiText::plain("way.notice").with("statement", String::from("{{ key }}."));
    for catalog in Language::all().map(Language::catalog) {
        let (before, after) = catalog.format_around("key", &notice).unwrap();
        assert_eq!(
            format!("{before}u{after}"),
            catalog.format(&notice.clone().with("key", String::from("u")))
        );
    }
}

/// A misspelled filter is ignored, so only this test reports it.
#[test]
fn all_languages_ask_for_known_filters_and_for_the_same_phrases() {
    let phrases = |entry: &str| {
        let mut phrases = BTreeSet::new();
        for (placeholder, _) in entry.split("{{").filter_map(|rest| rest.split_once("}}")) {
            let (_, format) = template::placeholder(placeholder);
            if placeholder.contains(" | ") && format.prints() {
                assert_ne!(format, Format::Value, "`{placeholder}` has an unknown filter");
                phrases.insert(String::from(placeholder));
            }
        }
        phrases
    };

    let english = Language::En.with_detail(true).catalog();
    for language in Language::all() {
        for (key, entry) in language.with_detail(true).catalog().all() {
            assert_eq!(phrases(entry), phrases(english.get(&key)), "{key} in {}", language.code());
        }
    }
}

#[test]
fn a_quoted_label_has_the_same_form_without_its_quotation_marks() {
    for catalog in Language::all().map(|language| language.with_detail(true).catalog()) {
        let labels = catalog.all().filter(|(key, _)| key.starts_with("message.") && key.ends_with("-whole"));
        for (key, entry) in labels {
            assert_eq!(catalog.get(&format!("{key}-unquoted")), entry.replace(['“', '”'], ""), "{key}");
        }
    }
}

/// Adds a copy in brackets to each English text.
fn translate(value: &mut Value) {
    match value {
        Value::Array(list) => list.iter_mut().for_each(translate),
        Value::Table(table) => {
            table.iter_mut().for_each(|(_, value)| translate(value));
            if let Some(mut text) = table.get("en").cloned() {
                bracket(&mut text);
                table.insert(THIRD.into(), text);
            }
        }
        _ => {}
    }
}

/// A built-in lesson with texts in the third language.
fn lesson() -> Table {
    let (_, bytes) =
        library::files().into_iter().find(|(name, _)| name.ends_with("raft-one-way.toml")).unwrap();
    let mut file = Value::Table(std::str::from_utf8(bytes).unwrap().parse().unwrap());

    translate(&mut file);
    file["languages"].as_array_mut().unwrap().push(THIRD.into());
    file.as_table().unwrap().clone()
}

#[test]
fn a_third_language_is_a_folder_and_a_row() {
    let third = Language::find("qq_XX.UTF-8").unwrap();
    assert_eq!(third.code(), THIRD);
    assert_eq!(Language::Zh.next(), third);
    assert_eq!(third.next(), Language::En);
    assert_eq!(Language::codes().collect::<Vec<_>>(), ["en", "zh", THIRD]);

    // An entry that is all detail exists only at the detailed level.
    let keys = |language: Language| {
        language.with_detail(true).catalog().all().map(|(key, _)| key).collect::<BTreeSet<_>>()
    };
    assert_eq!(keys(third), keys(Language::En));

    let filled = third.catalog().fill("learn.minutes", &[("count", 7_u64.into())]);
    assert_eq!(filled, "⟦7 min⟧");
}

#[test]
fn a_lesson_in_a_third_language_passes_the_check_and_shows_only_that_language() {
    let third = Language::find(THIRD).unwrap();
    let (lesson, mut proof) = check::check_file(toml::to_string(&lesson()).unwrap().as_bytes(), 0);
    // The brackets make texts longer.
    proof.problems.retain(|fault| fault.diagnostic.message.key != "check.page-long");
    assert!(proof.problems.is_empty(), "{:?}", proof.problems);

    let lesson = lesson.unwrap();
    assert_eq!(lesson.languages, [Language::En, Language::Zh, third]);

    let mut runner = Runner::new(lesson, third).unwrap();
    let mut paragraphs_seen = 0;
    for task in 0..runner.position().task_count {
        runner.go_to(task);
        while runner.position().task == task && runner.position().page != Page::End {
            let text = runner.text();

            let lines: Vec<String> = text.iter().map(|part| plain_lines(&part.blocks).join("\n")).collect();
            assert!(lines.iter().all(|line| line.contains('⟦') && line.ends_with('⟧')), "{lines:?}");
            paragraphs_seen += lines.len();

            // Any answer will do. A page that asks for more is passed by showing its solution.
            runner.choose(0);
            if runner.advance().is_err() && !runner.show_solution() {
                break;
            }
        }
    }
    assert!(paragraphs_seen > 10, "{paragraphs_seen}");
}
