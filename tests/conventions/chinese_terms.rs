//! Each term has one Chinese name.

use crate::folders::paths_in;
use std::path::Path;
use synod::i18n::Language;

/// A rejected spelling, and the one to use.
const REJECTED: [(&str, &str); 3] = [("计时器", "定时器"), ("空缺", "空洞"), ("已知已提交", "已得知提交")];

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
