//! The texts of lessons: simple Markdown with values, and the positions of their parts in the file.

use crate::common::sessions::session;
use serde::Deserialize;
use std::sync::Arc;
use synod::model::Diagnostic;
use synod::teaching::lesson::file::LessonFile;
use synod::teaching::lesson::markup::{Block, Text, plain_lines};
use toml::Spanned;

fn read(source: &str) -> Result<Text, Diagnostic> {
    Text::parse(source, &session("raft", &[]).grammar(), &[])
}

fn filled(source: &str, lines: &[&str]) -> Vec<Block> {
    let mut session = session("raft", &[]);
    for line in lines {
        session.read(line, &mut |_| {}).unwrap();
    }
    let keys = |name: &str| (name == "crash").then(|| String::from("k"));
    read(source).unwrap().fill(&Arc::new(session.facts()), &keys, &|_| None).unwrap()
}

#[test]
fn a_text_becomes_blocks_of_styled_spans() {
    let blocks = filled("One *two* **three** `four`.\n\n- a\n- b\n  1. c\n\nEnd", &[]);
    assert_eq!(plain_lines(&blocks), ["One two three four.", "- a", "- b", "  1. c", "End"]);
    let looks = blocks[0].spans.iter().map(|span| (span.style.emphasis, span.style.strong, span.style.code));
    let no = (false, false, false);
    let right = [no, (true, false, false), no, (false, true, false), no, (false, false, true), no];
    assert!(looks.eq(right));
    let blocks = filled("请**注意：**这里说**“好”**了", &[]);
    assert_eq!((plain_lines(&blocks), blocks[0].spans.len()), (vec!["请注意：这里说“好”了".into()], 5));
}

#[test]
fn values_and_keys_are_substituted_and_never_parsed_as_markup() {
    let source =
        "Term {{ n1.current_term }}, `{{ n1.log[0].command }}`: {{ key(\"crash\") }}, {{ key('x') }}.";
    let blocks = filled(source, &["plant n1 term=7 log=7:*a*[[b|c]]"]);
    assert_eq!(plain_lines(&blocks), ["Term 7, *a*[[b|c]]: k, x."]);
    let spans = &blocks[0].spans;
    assert!(
        spans[1].style.is_placeholder_value
            && spans[3].style.is_placeholder_value
            && spans[3].style.code
            && spans[5].style.is_key_name
    );
    let blocks = filled("**{{ n1.current_term }}**, *{{ n2.current_term }}*x {{ n1.current_term }}\n二", &[]);
    assert_eq!(plain_lines(&blocks), ["0, 0x 0二"], "a value is a word");
}

#[test]
fn claims_and_sources_are_listed_with_their_locations() {
    let source = "一 [[a|n1 {{ n1.current_term }}]] b [[src:pms]].";
    let text = read(source).unwrap();
    let marks = text
        .references
        .iter()
        .map(|mark| (mark.id.as_str(), mark.is_source, &source[mark.byte_range.clone()]));
    assert!(marks.eq([("a", false, "[[a|n1 {{ n1.current_term }}]]"), ("pms", true, "[[src:pms]]")]));
    assert_eq!(plain_lines(&filled(source, &[])), ["一 n1 0 b."], "a source is behind a key");
}

#[test]
fn a_table_has_a_block_for_each_row_with_its_cells() {
    let blocks = filled(
        "So:\n\n| | who |\n|---|---|\n| *a* | {{ n1.current_term }} b [[src:x]] |",
        &["plant n1 term=7"],
    );
    assert_eq!(plain_lines(&blocks), ["So:", " | who", "a | 7 b"]);
    let cells = |row: &Block| serde_json::to_value(row).unwrap()["cells"].clone();
    let [head, row] = [cells(&blocks[1]), cells(&blocks[2])];
    assert!(row[0][0]["style"]["emphasis"] == true && row[1][0]["style"]["value"] == true);
    assert!(head[1][0]["style"]["strong"] == true && row.as_array().unwrap().len() == 2);
}

#[test]
fn a_line_break_becomes_a_space_only_between_words() {
    assert_eq!(plain_lines(&filled("one\ntwo\n一\n二", &[])), ["one two一二"]);
}

#[test]
fn complex_markdown_is_rejected_with_its_location() {
    for (source, key, column) in [
        ("ab # c\n\n# d", "lesson.markup", 9),
        ("{{ n1.up }} <b>c</b>", "lesson.markup", 13),
        ("[a](http://b)", "lesson.markup", 1),
        ("    code", "lesson.markup", 5),
        ("一 {{ n1.rol }}", "error.fact", 9),
        ("a {% if x %}", "lesson.statement", 3),
        ("a {{ n1.role", "lesson.braces", 3),
        ("a \u{e000}", "lesson.private-letter", 3),
        ("{{ nodes|tojson }}", "error.filter", 10),
    ] {
        let error = read(source).unwrap_err();
        assert_eq!((&*error.message.key, error.column), (key, Some(column)), "{source}");
    }
    assert!(read(&"a".repeat(8_001)).is_err());
}

#[derive(Deserialize)]
struct One {
    text: Spanned<String>,
}

#[test]
fn a_position_in_a_text_maps_back_to_the_file() {
    for written in [
        "text = \"一 a\\u00e9b @\"",
        "text = '''\n一 aéb @'''",
        "text = \"\"\"\n一 \\\n   aéb @\"\"\"",
        "text = '一 aéb @'",
    ] {
        let One { text } = toml::from_str(written).unwrap();
        let at = text.get_ref().find('@').unwrap();
        let found = LessonFile::new(written.into()).file_offset_in_string(&text, at);
        assert_eq!(found, written.find('@').unwrap(), "{written}");
    }
}

#[test]
fn lines_and_columns_count_characters_from_one() {
    let file = LessonFile::new("ab\n一二三".into());
    assert_eq!((file.position(0), file.position(3), file.position(6)), ((1, 1), (2, 1), (2, 2)));
    assert_eq!((file.line(1), file.line(2), file.line(3)), (Some("ab"), Some("一二三"), None));
    let long = format!("一\n{}@{}\nend", "二a".repeat(5_000), "三".repeat(3_000));
    let file = LessonFile::new(long.clone());
    assert_eq!(file.position(long.find('@').unwrap()), (2, 10_001));
    assert_eq!(file.position(usize::MAX), (3, 4));
    assert_eq!(file.excerpt_around(2, 10_001, 2), Some(("二a@三".into(), 3)));
    assert_eq!(file.excerpt_around(2, 1, 1), Some(("二".into(), 1)));
    assert_eq!(file.excerpt_around(1, 1, 9), Some(("一".into(), 1)));
}

#[test]
fn a_timeline_draws_the_requests_of_the_run() {
    let run =
        ["fire n1 election", "settle", "request n1 x=1", "read n2 x local", "settle", "request n1 y+=2"];
    let bars =
        ["A write x=1 | ├───────────┤", "B read x=nil | ····├───┤", "C write y+=2 | ················├╌?"];
    assert_eq!(plain_lines(&filled("{{ timeline() }}", &run)), bars);
    let marked = plain_lines(&filled("Before\n\n{{ timeline('order') }}\n\nAfter", &run));
    assert_eq!(
        marked,
        ["Before", "A write x=1 | ├───────●───┤", "B read x=nil | ····├─●─┤", bars[2], "After"]
    );
    let stale = [&run[..], &["read n2 x local"]].concat();
    assert_eq!(filled("{{ timeline('order') }}", &stale), filled("{{ timeline() }}", &stale));
    assert_eq!(read("See {{ timeline() }}").unwrap_err().column, Some(5));
}
