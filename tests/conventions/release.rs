//! The script that creates a release on GitHub, run with a stand-in for `gh`.

use std::fs;
use std::process::Command;

/// Finds no release, and prints the arguments of any other call.
const GH: &str = r#"gh() { [ "$2" != view ] && printf '<%s>' "$@"; }; export -f gh"#;

#[test]
fn a_draft_has_a_title_and_the_notes_of_its_version() {
    let folder = tempfile::tempdir().unwrap();
    let root = folder.path();
    fs::create_dir(root.join(".ci")).unwrap();
    fs::write(root.join(".ci/release-upload"), include_str!("../../.ci/release-upload")).unwrap();
    fs::write(root.join("CHANGELOG.md"), "## 1.2.3\nNew.\n## 1.2.2\nOld.\n").unwrap();

    let output = Command::new("bash")
        .args(["-c", &format!("{GH}; bash .ci/release-upload draft v1.2.3")])
        .env("GITHUB_REPOSITORY", "owner/synod")
        .current_dir(root)
        .output()
        .unwrap();
    let call = String::from_utf8_lossy(&output.stdout);
    let (changes, advice) = call.split_once("\n\n").unwrap();
    assert_eq!(
        changes,
        "<release><create><v1.2.3><--draft><--verify-tag><--title><synod 1.2.3><--notes><New."
    );
    assert!(
        advice.ends_with("`xattr -d com.apple.quarantine synod`.>") && !advice.contains("Old."),
        "{advice}"
    );
}
