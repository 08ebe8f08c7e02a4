//! An exam does not give away its answers, and no answer key is lost.

use super::shown::between;
use crate::commands::Place;
use crate::common::program::ProcessOutput;
use crate::common::tier::Thin;

fn exam(place: &Place, options: &[&str]) -> ProcessOutput {
    place.synod(&[&["practice", "--sheet", "2", "electable"], options].concat())
}

fn seed_on(key: &str) -> &str {
    between(key, "--seed ", " ")[0]
}

fn edition(page: &str) -> &str {
    between(page, "<p class=\"edition dim\">", "</p>")[0]
}

fn has_solutions(page: &str) -> bool {
    page.contains("class=\"solution\"")
}

#[test]
fn each_exam_gets_a_new_seed_which_only_its_key_and_standard_error_show() {
    let place = Place::new();
    let seeds = ["a", "b"].map(|name| {
        let done = exam(&place, &["-o", &format!("{name}.html")]);
        let key_file = format!("{name}-key.html");
        let (questions, key) = (place.read(&format!("{name}.html")), place.read(&key_file));
        let seed = seed_on(&key);

        assert!(done.code == Some(0) && done.err.contains(seed) && done.err.contains(&key_file), "{done:?}");
        assert!(has_solutions(&key) && !has_solutions(&questions) && !questions.contains(seed));
        assert_eq!(edition(&questions), edition(&key));
        seed.to_string()
    });
    assert_ne!(seeds[0], seeds[1]);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn only_a_given_seed_replaces_a_key() {
    for (options, key_file) in
        [(&["-o", "e.html"][..], "e-key.html"), (&["-o", "e.html", "--key", "k"], "k")].thin(2)
    {
        let place = Place::new();
        exam(&place, options);
        let files = || (place.read("e.html"), place.read(key_file));
        let first = files();

        let refusal = exam(&place, options).refused();
        assert!(refusal.contains(key_file) && refusal.contains("--seed"), "{refusal}");
        assert!(files() == first);

        place.write("e.html", "");
        assert_eq!(exam(&place, &[options, &["--seed", seed_on(&first.1)]].concat()).code, Some(0));
        assert!(files() == first);
    }
}

#[test]
fn a_printed_exam_comes_with_the_command_that_writes_its_key() {
    let place = Place::new();
    let printed = exam(&place, &[]);
    assert!(!has_solutions(&printed.out) && place.names().is_empty(), "{printed:?}");

    let (_, command) = printed.err.trim_end().split_once("run: synod ").unwrap();
    let command = command.replace(" --lang en", "");
    let words: Vec<&str> = command.split(' ').collect();
    place.synod(&words).good();

    let key = place.read(words[words.len() - 1]);
    assert!(has_solutions(&key) && edition(&key) == edition(&printed.out));
}

#[test]
#[cfg(unix)]
fn no_key_is_written_beside_a_device() {
    let done = exam(&Place::new(), &["-o", "/dev/null"]);
    assert!(done.code == Some(0) && done.err.contains("--key"), "{done:?}");
}
