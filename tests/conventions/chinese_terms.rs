//! Each term has one Chinese name, and a pronoun has one meaning.

use crate::folders::paths_in;
use std::collections::BTreeSet;
use std::path::Path;
use synod::i18n::Language;

/// A rejected spelling, and the one to use.
const REJECTED: [(&str, &str); 6] = [
    ("末尾条目", "最后一个条目"),
    ("更新的任期", "更高的任期"),
    ("计时器", "定时器"),
    ("空缺", "空洞"),
    ("已知已提交", "已得知提交"),
    ("一致同意", "协定性"),
];

fn check(path: &Path) {
    if path.is_dir() {
        return paths_in(path).iter().for_each(|path| check(path));
    }

    // The search and the lesson checker must recognize what other people write.
    if path.ends_with("vocabulary.txt") {
        return;
    }
    let bytes = std::fs::read(path).unwrap();
    for line in String::from_utf8_lossy(&bytes).lines().filter(|line| !line.starts_with("timer-names")) {
        for (rejected, term) in REJECTED {
            assert!(!line.contains(rejected), "{}: write {term} in {line}", path.display());
        }
    }
}

#[test]
fn no_text_has_a_rejected_spelling() {
    for name in ["assets", "lessons", "docs/reference/glossary.md", "README.zh.md"] {
        check(&Path::new(env!("CARGO_MANIFEST_DIR")).join(name));
    }
}

#[test]
fn agreement_is_named_as_in_the_glossary() {
    let name = Language::Zh.catalog().get("guarantee.agreement.name");
    assert!(
        include_str!("../../docs/reference/glossary.md").contains(&format!("| agreement | {name} |")),
        "{name}"
    );
}

/// For each pronoun of a text, the part of its sentence that precedes it.
fn before_each<'t>(text: &'t str, pronoun: &str) -> Vec<&'t str> {
    let mut beginnings = Vec::new();
    for sentence in text.split(['。', '？', '！', '"']) {
        beginnings.extend(sentence.match_indices(pronoun).map(|(position, _)| &sentence[..position]));
    }
    beginnings
}

/// Readers take 它 for the node that was named last.
#[test]
fn no_pronoun_for_the_acting_node_follows_the_name_of_the_sender() {
    let catalog = Language::Zh.with_detail(true).catalog();
    for (key, entry) in catalog.all() {
        assert!(before_each(entry, "{{ node | 它").iter().all(|text| !text.contains("{{ from")), "{key}");
    }
}

#[test]
fn no_pronoun_of_the_course_follows_the_names_of_two_nodes() {
    for card in synod::teaching::lesson::course::course_lessons() {
        let path = format!("{}/lessons/{}/{}.toml", env!("CARGO_MANIFEST_DIR"), card.chapter, card.id);
        let source = std::fs::read_to_string(path).unwrap().replace("它们", "").replace('\n', "。");
        for text in before_each(&source, "它") {
            // In a placeholder, the name of a node is followed by a period.
            let words = text.split(|ch: char| !ch.is_ascii_alphanumeric() && ch != '.');
            let nodes: BTreeSet<_> = words.filter(|word| word.len() == 2 && word.starts_with('n')).collect();
            assert!(nodes.len() < 2, "{}: {text}它", card.id);
        }
    }
}
