//! What `synod check` prints.

use crate::common::tier::Thin;
use crate::teaching::edits::{changed, run};
use synod::i18n::Language;
use synod::session::Session;
use synod::teaching::lesson::Lesson;
use synod::util::text_layout::width;

const BASE: &str = include_str!("../../fixtures/lesson.toml");

fn lesson(id: &str) -> String {
    BASE.replacen("id = \"base\"", &format!("id = \"{id}\""), 1)
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn lessons_are_reported_in_the_order_of_their_files() {
    let ids: Vec<String> = (0..12).map(|id| format!("l{id:02}")).collect();
    let files: Vec<(String, String)> = ids.iter().map(|id| (format!("{id}.toml"), lesson(id))).collect();
    let files: Vec<(&str, &str)> = files.iter().map(|(name, text)| (name.as_str(), text.as_str())).collect();
    let (code, out, err) = run(&files, &["."]);
    assert_eq!((code, err.as_str()), (Some(0), ""));
    let told: Vec<&str> =
        out.lines().filter_map(|line| line.split_once(" passed (").map(|(id, _)| id.trim())).collect();
    assert_eq!(told, ids);
    assert!(out.ends_with("12 of 12 lessons passed.\n"), "{out}");
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_proof_says_what_was_searched() {
    let (code, out, err) = run(&[("a.toml", &lesson("right"))], &["a.toml"]);
    assert_eq!((code, err.as_str()), (Some(0), ""));
    let searches: Vec<&str> =
        out.lines().filter(|line| line.contains(": explored ") && line.contains(" states with --")).collect();
    assert!(searches.len() == 2 && searches[0].contains("par: ") && searches[1].contains("safe: "), "{out}");
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_text_may_be_missing_in_a_draft_but_an_unreadable_file_is_an_error() {
    let draft = BASE.replacen("zh = \"一个任期只投一票\"\n", "", 1);
    let (code, out, err) = run(&[("a.toml", &draft)], &["a.toml", "--draft"]);
    assert!(code == Some(0) && out.starts_with("base") && err.contains("allowed in a draft"), "{out}{err}");
    let (code, _, err) = run(&[], &["none.toml"]);
    assert!(code == Some(2) && err.contains("none.toml"), "{err}");
}

#[test]
fn the_caret_is_aligned_after_wide_characters_and_in_long_lines() {
    for before in [String::new(), "当选了".into(), "一".repeat(200)].thin(2) {
        let value = format!("任期 {before}{{{{ n1.rol }}}}{}，", "b".repeat(200));
        let text = changed("任期 {{ n1.current_term }}，", &value);
        let (_, _, err) = run(&[("a.toml", &text)], &["a.toml"]);
        let mut lines = err.lines().skip_while(|line| !line.contains(" | ") || !line.contains("rol"));
        let (line, mark) = (lines.next().unwrap(), lines.next().unwrap());
        assert_eq!(mark.find('^'), line.find("rol").map(|at| width(&line[..at])), "{err}");
        assert!(width(line) <= 100 && line.ends_with("..."), "{err}");
    }
}

/// The error about a command at the start of a Raft lesson.
fn error_of_command(command: &str) -> Option<String> {
    let source = format!(
        "schema = 2\nid = 'one'\nchapter = 'raft'\norder = 1\nlevel = 'easy'\nminutes = 1\nlanguages = ['en']\n\
         title.en = 'One'\nobjective.en = 'One.'\ncluster.protocol = 'raft'\n\
         [[task]]\nid = 'only'\ntext.en = 'Look.'\nstart = ['{command}']\n"
    );
    let problems = Lesson::parse(source.as_bytes()).err()?;
    Some(Language::En.catalog().diagnostic(&problems[0].diagnostic))
}

#[test]
fn a_command_that_leaves_out_its_nodes_is_told_to_name_them() {
    let commands = [
        "kill all",
        "Kill ALL",
        "restart all",
        "pause all",
        "kill leader",
        "write leader x=1",
        "cut leader>n2",
        "transfer n2",
    ];
    for command in commands {
        let error = error_of_command(command).unwrap();
        assert!(error.starts_with(&format!("A lesson must name the nodes. `{command}`")), "{error}");
    }
    for command in ["kill n9", "heal all", "kill everyone"] {
        assert!(!error_of_command(command).unwrap().contains("must name"), "{command}");
    }
}

#[test]
fn only_a_command_that_a_script_accepts_is_said_to_work_there() {
    let script = Session::from_script("cluster raft nodes=3\nfire n1 election\nsettle").unwrap().0;
    for verb in ["transfer", "kill", "restart", "timeout", "write", "cut", "isolate"] {
        for argument in ["n1", "all", "leader", "leader>n2"] {
            for rest in ["", "n2", "x=1", "| n2,n3", "# why"] {
                let command = format!("{verb} {argument} {rest}");
                let Some(error) = error_of_command(&command) else { continue };
                assert_eq!(
                    error.contains("only in scripts"),
                    script.parse(&command).is_ok(),
                    "{command}: {error}"
                );
            }
        }
    }
}

#[test]
fn the_examples_in_an_error_work_in_a_lesson() {
    for command in ["kill all", "kill everyone", "kil n1", "restart all", "write", "transfer", "transfer n2"]
    {
        let error = error_of_command(command).unwrap();
        let (_, examples) = error.split_once("Examples: ").expect(&error);
        for example in examples.trim_end_matches('.').split(", ") {
            assert_eq!(error_of_command(example.trim_matches('`')), None, "{error}");
        }
    }
}
