//! Help, lists and errors of the command line in the user's language.

use crate::commands::Place;
use crate::common::program::{assert_in_order, run_to_end};
use crate::common::tier::{Thin, in_parallel};
use std::collections::BTreeSet;
use synod::i18n::Language;
use synod::util::text_layout::width;

/// The commands that `synod --help` lists, with or without their purpose.
pub fn commands(place: &Place) -> Vec<String> {
    let help = place.synod(&["--help"]).good();
    let described =
        help.lines().filter_map(|line| line.strip_prefix("  ")?.split_once("  ")).map(|(name, _)| name);
    let more = help.split("\n\n").find_map(|paragraph| paragraph.strip_prefix("More: ")).unwrap();
    described.chain(more.split(',').map(str::trim)).map(String::from).collect()
}

/// The words after `synod help` that name a command.
fn page_names(place: &Place) -> Vec<String> {
    [commands(place), ["progress import", "progress reset", "help"].map(String::from).into()].concat()
}

/// Splits a line as a shell would, without its redirection.
pub fn arguments(line: &str) -> Vec<String> {
    let mut words = Vec::new();
    for (index, part) in line.split('"').enumerate() {
        if index % 2 == 1 {
            words.push(part.to_string());
        } else {
            words.extend(part.split_whitespace().take_while(|word| *word != ">").map(String::from));
        }
    }
    words
}

/// A folder with the files that the examples mention.
pub fn readers_folder() -> Place {
    let place = Place::new();
    let progress = include_str!("../fixtures/v0.2.0/progress.toml");
    place.write("run.synod", "cluster raft\ntimeout n1\nsettle\nwrite n1 x=1\nsettle\n");
    place.write("operations.txt", "A 0 1 write x 1\n");
    place.write("progress.toml", progress);
    std::fs::create_dir(place.path("class")).unwrap();
    place.write("class/student.toml", progress);

    place.synod(&["play", "run.synod", "--trace", "run.jsonl"]).good();
    place.synod(&["write", "python", "--solved"]).good();
    place.synod(&["new-lesson", "my-lesson"]).good();
    assert_eq!(place.synod(&["progress", "import", "progress.toml"]).code, Some(0));
    place
}

/// All help pages in a language.
fn help(place: &Place, language: &str) -> Vec<String> {
    let names = [page_names(place), vec![String::new(), String::from("settings")]].concat();
    in_parallel(names, |name| {
        let mut command = place.bare();
        command.arg("help").args(name.split_whitespace()).args(["--lang", language]);
        run_to_end(command, "").good()
    })
}

#[test]
fn the_main_help_fits_on_one_screen_and_lists_every_command() {
    let place = Place::new();
    for language in Language::codes() {
        let mut command = place.bare();
        command.args(["--help", "--lang", language]);
        let help = run_to_end(command, "").good();
        assert!(help.lines().count() <= 30 && help.lines().all(|line| width(line) <= 80), "{help}");
    }

    let manual = place.synod(&["man"]).good().replace("\\-", "-");
    let (about_commands, _) = manual.split_once(".SH TOPICS").unwrap();
    let all: BTreeSet<&str> = about_commands.lines().filter_map(|line| line.strip_prefix(".SS ")).collect();
    let listed = commands(&place);
    assert_eq!(listed.iter().map(String::as_str).chain(["help"]).collect::<BTreeSet<_>>(), all);
}

#[test]
fn a_commands_help_has_its_own_options_and_the_global_ones_that_affect_it() {
    let place = Place::new();
    let help = place.synod(&["diagram", "run.synod", "--help"]).good();
    assert_in_order(
        &help,
        &["Usage: synod diagram [PROTOCOL] [SCRIPT]", "-o, --output FILE", "[alias: --break]", "--ascii"],
    );
    assert!(!help.contains("--mouse") && help.lines().all(|line| width(line) <= 80), "{help}");
    assert_eq!(place.synod(&["help", "diagram"]).good(), help);
}

#[test]
fn help_answers_for_script_commands_bugs_and_protocols() {
    let place = Place::new();
    for (word, part) in [
        ("kill", "(alias: crash)"),
        ("crash", "kill leader"),
        ("bugs", "forget-vote"),
        ("own-value", "synod what-if paxos --bug own-value"),
        ("2pc", "synod lab two-phase-commit"),
        ("programs", "`what-if`"),
    ]
    .thin(3)
    {
        let help = place.synod(&["help", word]).good();
        assert!(help.contains(part), "{word}: {help}");
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn heavy_every_command_has_examples_that_run() {
    let needs_terminal =
        ["error.terminal", "error.lesson-terminal"].map(|key| Language::En.catalog().get(key));
    in_parallel(page_names(&Place::new()), |name| {
        let place = readers_folder();
        let help = place.synod(&[vec!["help"], name.split(' ').collect()].concat()).good();
        let examples: Vec<&str> = help.split_once("Examples:\n").unwrap().1.lines().collect();
        assert!((2..=3).contains(&examples.len()), "{help}");

        for example in examples {
            let mut command = place.bare();
            command.args(arguments(example).iter().skip(1));
            let done = run_to_end(command, "");
            // An interactive command gets as far as it can without a user, and finding a bug is a verdict.
            let is_verdict = done.code == Some(1) && name == "what-if" && example.contains("--bug");
            assert!(
                done.code == Some(0)
                    || is_verdict
                    || needs_terminal.iter().any(|text| done.err.contains(text)),
                "{example}: {done:?}"
            );
        }
    });
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn help_is_complete_in_every_language() {
    let place = Place::new();
    for words in Language::all().map(Language::catalog) {
        let pages = help(&place, words.language.code());
        let all = pages.concat();
        let without_spaces = |text: &str| text.split_whitespace().collect::<String>();
        let unwrapped = without_spaces(&all);
        for (key, text) in
            words.all().filter(|(key, _)| key.starts_with("argument.") || key.starts_with("command."))
        {
            let said = text.split("\n\n").all(|part| unwrapped.contains(&without_spaces(part)));
            assert!(said, "{key} in {} is said nowhere", words.language.code());
        }
        // A missing translation would appear as its key.
        assert!(!all.contains(" argument.") && !all.contains("command."), "{all}");
    }
    let chinese = help(&place, "zh").concat();
    for english in
        ["Usage", "Options", "Arguments", "Commands", "OPTIONS", "default", "possible", "Print", " the "]
    {
        assert!(!chinese.contains(english), "{english}: {chinese}");
    }
}

#[test]
fn argument_errors_are_reported_in_the_users_language() {
    let place = Place::new();
    std::fs::create_dir(place.path("state")).unwrap();
    place.write("state/settings.toml", "lang = \"zh\"\n");
    for (arguments, said) in [
        (&["palay"][..], "未知命令 `palay`。是不是想写 `play`？"),
        (&["--theme", "pink"], "`--theme` 的值不能是 `pink`。可用的值：dark、light、contrast、mono。"),
        (
            &["measure", "raft"],
            "缺少必需的参数：--value <EXPR>。\n  例如：synod measure run.synod --value time",
        ),
        (&["lab", "--theme"], "`--theme` 需要一个值。\n  --theme: 设置配色主题"),
        (&["learn", "--plain", "--plain"], "`--plain` 只能指定一次。\n  --plain: 使用纯文本交互"),
        (&["--lang", "en", "measure", "--json", "--csv"], "`--json` cannot be used with `--csv`."),
    ]
    .thin(3)
    {
        let mut command = place.bare();
        let refused = run_to_end(
            {
                command.args(arguments);
                command
            },
            "",
        )
        .refused();
        assert!(refused.starts_with(&format!("synod: {said}")), "{refused}");
    }
}

#[test]
fn an_invalid_number_is_reported_with_its_option_and_the_valid_range() {
    let place = Place::new();
    for (arguments, message) in [
        ("practice --sheet 101", "`--sheet` must be between 1 and 100, not 101."),
        ("practice --sheet 0", "`--sheet` must be between 1 and 100, not 0."),
        ("practice --sheet -1", "`--sheet` must be between 1 and 100, not -1."),
        ("practice --sheet 1.5", "`--sheet` must be a whole number, not `1.5`."),
        ("practice --sheet=", "`--sheet` needs a value."),
        ("practice --json --count 0", "`--count` must be at least 1, not 0."),
        ("practice --seed -1", "`--seed` must be at least 0, not -1."),
        ("practice --seed 18446744073709551616", "`--seed` must be between 0 and 18446744073709551615,"),
        ("try program --steps many", "`--steps` must be a whole number, not `many`."),
        ("practice --sheet 101 --lang zh", "`--sheet` 必须在 1 到 100 之间，不能是 101。"),
    ]
    .thin(3)
    {
        let mut command = place.bare();
        command.args(arguments.split(' '));
        let refused = run_to_end(command, "").refused();
        assert!(refused.starts_with(&format!("synod: {message}")), "{arguments}: {refused}");
    }
}

#[test]
fn commands_is_a_synonym_for_the_topic_lines() {
    let place = Place::new();
    let [commands, lines] = ["commands", "lines"].map(|topic| {
        let mut command = place.bare();
        command.args(["help", topic]);
        run_to_end(command, "").good()
    });
    assert!(commands.contains("deliver"), "{commands}");
    assert_eq!(commands, lines);
}

#[test]
fn lists_are_in_the_readers_language() {
    let place = Place::new();
    let list = |arguments: &[&str]| {
        let mut command = place.bare();
        command.args(arguments).args(["--lang", "zh"]);
        run_to_end(command, "").good()
    };
    let facts = list(&["facts"]);
    for kind in ["节点列表", "数字或 none", "布尔值", "'follower', 'candidate' 或 'leader'"] {
        assert!(facts.contains(kind), "{kind}: {facts}");
    }
    for english in [" or ", "list of", "true"] {
        assert!(!facts.contains(english), "{english}: {facts}");
    }
    assert!(list(&["rules"]).contains("一篇教程, 3.1.2 (1, 2)"));
}

#[test]
fn a_placeholder_in_a_question_is_singular() {
    let help = Place::new().synod(&["help", "show"]).good();
    assert!(help.contains("Why has NODE not voted for FROM?"), "{help}");
    for plural in ["have NODE", "are NODE", "do NODE"] {
        assert!(!help.contains(plural), "{help}");
    }
}

#[test]
fn paxos_and_multi_paxos_each_have_their_own_question_about_deciding() {
    let help = Place::new().synod(&["help", "show"]).good();
    assert!(help.contains("Why has NODE not learned the chosen value?"), "{help}");
    assert!(help.contains("Why has NODE not learned the value of slot"), "{help}");
}

#[test]
fn every_command_that_takes_a_link_says_which_direction_it_means() {
    let session = crate::common::sessions::session_from_script("cluster raft");
    let mut verbs = BTreeSet::new();
    for (verb, forms) in synod::sim::script::ALL_FORMS.iter() {
        // Only a link can also be written with a hyphen.
        let takes_link =
            |form: &str| form.contains("n1>n2") && session.parse(&form.replace('>', "-")).is_ok();
        if forms.split(" · ").any(takes_link) {
            verbs.insert(*verb);
        }
    }
    assert_eq!(verbs, ["cut", "heal", "slow"].into());

    for verb in verbs {
        for (language, one_way) in [("en", "`n1>n2` is one direction"), ("zh", "`n1>n2` 表示单向")] {
            let help = crate::common::program::synod(language, &["help", verb], "").out;
            let squeezed = |text: &str| text.replace([' ', '\n'], "");
            assert!(squeezed(&help).contains(&squeezed(one_way)), "{help}");
        }
    }
}
