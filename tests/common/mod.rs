//! Helpers shared by the `library` and `cli` test executables.

pub mod options;
pub mod program;
#[cfg(unix)]
pub mod pty;
pub mod random;
pub mod tier;

use std::process::Command;

/// Runs the current test alone in a child process, with a temporary working directory. For tests that depend on state
/// that all threads of a process share.
pub fn in_own_process(body: impl FnOnce()) {
    const CHILD: &str = "SYNOD_TEST_CHILD";
    if std::env::var_os(CHILD).is_some() {
        return body();
    }
    // The test harness names each thread after its test.
    let test = std::thread::current().name().unwrap().to_string();
    let folder = tempfile::tempdir().unwrap();
    let output = Command::new(std::env::current_exe().unwrap())
        .args(["--exact", &test, "--include-ignored", "--show-output"])
        .env(CHILD, "1")
        .current_dir(folder.path())
        .output()
        .unwrap();
    let printed = String::from_utf8_lossy(&output.stdout);
    println!("{printed}{}", String::from_utf8_lossy(&output.stderr));
    assert!(output.status.success(), "{test} failed in its child process");
    assert!(printed.contains("1 passed"), "the child process did not run {test}");
}
