//! The tests of the program pass in any shell, because they inherit no variable that it reads.

use crate::source::{library_sources, sources};

#[test]
fn tests_remove_every_variable_that_the_program_reads() {
    let helper = include_str!("../common/program.rs");
    let is_variable =
        |word: &&str| word.len() > 1 && word.chars().all(|ch| ch.is_ascii_uppercase() || ch == '_');

    let mut count = 0;
    for (file, text) in library_sources() {
        let lines = text.lines().filter(|line| line.contains("env_var"));
        for name in lines.flat_map(|line| line.split('"')).filter(is_variable) {
            assert!(helper.contains(&format!("\"{name}\",")), "{file}: add {name} to `program::VARIABLES`");
            count += 1;
        }
    }
    assert!(count > 10, "{count}");
}

#[test]
fn tests_start_the_program_only_in_isolation() {
    for (file, text) in sources("tests/cli").into_iter().chain(sources("tests/library")) {
        for start in ["Command::new(env!(", "Command::new(\"sh\")"] {
            assert!(!text.contains(start), "{file}: use `program::isolated_command`");
        }
    }
}
