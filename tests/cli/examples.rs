//! Examples that users copy: scripts run to completion and meet their expectations, and commands in the help are valid.

use crate::common::folders::paths_in;
use crate::common::program::{isolated_command, run};

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn every_script_meets_its_expectations() {
    let (examples, incidents) = (paths_in("examples/scripts"), paths_in("assets/incidents"));
    assert!(!examples.is_empty() && incidents.len() >= 10);
    for incident in &incidents {
        let text = std::fs::read_to_string(incident).unwrap();
        assert!(
            text.starts_with("# Source: https://") && text.contains("\nexpect "),
            "{}",
            incident.display()
        );
    }
    let state = tempfile::tempdir().unwrap();
    for script in examples.into_iter().chain(incidents) {
        let output = isolated_command(env!("CARGO_BIN_EXE_synod"))
            .args(["--lang", "en", "play", "--quiet"])
            .env("SYNOD_STATE_DIR", state.path())
            .arg(&script)
            .output()
            .unwrap();
        let said = String::from_utf8_lossy(&output.stderr).into_owned();
        assert!(output.status.success() && said.is_empty(), "{}: {said}", script.display());
    }
}

#[test]
fn the_log_in_the_help_is_judged() {
    for language in ["en", "zh"] {
        let folder = tempfile::tempdir().unwrap();
        let synod = |arguments| run(&folder.path().join("state"), folder.path(), language, arguments, "").out;
        let help = synod(&["help", "traces"]);
        let lines: Vec<&str> = help.lines().filter(|line| line.starts_with("  {\"")).collect();
        std::fs::write(folder.path().join("run"), lines.join("\n")).unwrap();
        let said = synod(&["judge", "run", "--json"]);
        assert!(lines.len() == 4 && said.contains(r#""right": true"#), "{said}");
    }
}
