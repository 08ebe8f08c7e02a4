//! Wrapping and cutting text, in both languages.

use synod::util::text_layout::{cut, pad, width, wrap};

#[test]
fn english_breaks_between_words() {
    assert_eq!(wrap("n2 votes for n1 in term 2", 10), ["n2 votes", "for n1 in", "term 2"]);
    assert_eq!(wrap("message by message", 15), ["message by", "message"]);
    assert_eq!(wrap("an append-reply", 12), ["an", "append-reply"]);
    assert_eq!(wrap("currentTerm", 7), ["current", "Term"]);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn no_chinese_line_begins_with_closing_punctuation() {
    let text = "n2 投票给 n1：它在这个任期里还没有投过票，而且 n1 的日志不落后。（Raft §5.4.1）";
    for columns in 10..60 {
        for line in wrap(text, columns) {
            assert!(!line.starts_with(['，', '。', '：', '）']), "{columns}: {line}");
            assert!(width(&line) <= columns, "{columns}: {line}");
        }
    }
}

#[test]
fn a_chinese_line_may_end_beside_the_quotation_marks_of_a_word() {
    assert_eq!(wrap("（违反“状态机安全性”）的后果", 8), ["（违反", "“状态机", "安全", "性”）的", "后果"]);
    assert_eq!(wrap("说“是”的节点", 6), ["说“是”", "的节点"]);
    assert_eq!(wrap("it is called “safe” here", 12), ["it is called", "“safe” here"]);
}

#[test]
fn wide_characters_are_never_cut() {
    assert_eq!(cut("领导者完备性", 7, "…"), "领导者…");
    assert_eq!(cut("领导者完备性", 6, "…"), "领导…");
    assert_eq!(width(&pad("领导", 7, "…")), 7);
    assert_eq!(cut("abc", 0, "…"), "");
}
