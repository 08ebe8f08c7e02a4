//! Runs the code blocks of each page in order, in one folder, as a reader would.
//!
//! A block is saved as a file if the sentence before it says "as `NAME`". Shell lines that do not start with `synod`
//! build or test the project, which `.ci/run` covers.

use super::{pages, root};
use crate::commands::Place;
use crate::common::program::{ProcessOutput, isolated_command, run_to_end};
use crate::common::pty::{CTRL_C, Terminal};
use crate::common::tier::{FULL, in_parallel};
use crate::progress_class::own_lesson;
use std::path::Path;
use std::process::Stdio;

/// Commands whose exit status 1 is a verdict and not an error.
const VERDICTS: [&str; 5] = ["judge", "linearizable", "search", "try", "what-if"];
const JEPSEN_HISTORY: &str =
    "{:type :invoke, :f :write, :value 1, :process 0}\n{:type :ok, :f :write, :value 1, :process 0}\n";

struct Block<'a> {
    language: &'a str,
    code: &'a str,
    /// The paragraph before the block.
    introduction: &'a str,
}

fn blocks(page: &str) -> Vec<Block<'_>> {
    let parts: Vec<&str> = page.split("```").collect();
    let (pairs, _) = parts.as_chunks::<2>();
    pairs
        .iter()
        .map(|[before, block]| (before.trim_end(), block.split_once('\n').unwrap()))
        .map(|(before, (language, code))| Block {
            language,
            code,
            introduction: before.rsplit("\n\n").next().unwrap(),
        })
        .collect()
}

/// A folder with the files that the manual assumes its reader has.
fn readers_folder() -> Place {
    let place = Place::new();
    std::os::unix::fs::symlink(root().join("examples"), place.path("examples")).unwrap();
    for name in ["progress.toml", "other.toml"] {
        place.write(name, include_str!("../../fixtures/v0.2.0/progress.toml"));
    }
    std::fs::create_dir(place.path("submissions")).unwrap();
    place.write("submissions/student.toml", include_str!("../../fixtures/v0.2.0/progress.toml"));
    std::fs::create_dir_all(place.path("store/latest")).unwrap();
    place.write("store/latest/history.edn", JEPSEN_HISTORY);
    place
}

fn environment(place: &Place) -> [(&'static str, String); 3] {
    let folder = Path::new(env!("CARGO_BIN_EXE_synod")).parent().unwrap().display();
    [
        ("PATH", format!("{folder}:{}", std::env::var("PATH").unwrap())),
        ("SYNOD_STATE_DIR", place.path("state").display().to_string()),
        ("LC_ALL", "C.UTF-8".into()),
    ]
}

fn shell(place: &Place, line: &str) -> ProcessOutput {
    let mut command = isolated_command("sh");
    command.args(["-c", line]).current_dir(place.path("")).envs(environment(place));
    command.stdout(Stdio::piped()).stderr(Stdio::piped());
    run_to_end(command, "")
}

/// Opens a full-screen command, takes one step and quits.
fn open_in_terminal(place: &Place, line: &str) {
    let variables = environment(place);
    let variables: Vec<_> = variables.iter().map(|(name, value)| (*name, value.as_str())).collect();
    let mut terminal = Terminal::of("sh", &place.path(""), &["-c", &format!("exec {line}")], &variables);
    terminal.wait_for("? help");
    terminal.press(" ");
    terminal.press(CTRL_C);
    assert_eq!(terminal.end(), 0, "{line}");
}

fn run_command(place: &Place, line: &str) {
    let subcommand = line.split_whitespace().nth(1).unwrap_or_default();
    let prints = ["--plain", "--sheet", "--json"].iter().any(|flag| line.contains(flag));
    if ["lab", "learn", "practice"].contains(&subcommand) && !prints {
        return open_in_terminal(place, line);
    }
    let output = shell(place, line);
    let is_verdict = output.code == Some(1) && VERDICTS.contains(&subcommand);
    assert!(output.code == Some(0) || is_verdict, "{line}: {output:?}");
}

/// Puts a handler into the starter template, which must then pass the first level.
fn check_handler(place: &Place, handler: &str) {
    let template = place.read("raft.py");
    let start = template.find(handler.split('(').next().unwrap()).unwrap();
    let end = start + template[start..].find("\n\n\n").unwrap();
    place.write("raft.py", [&template[..start], handler, &template[end..]].concat());
    let output = shell(place, "synod try 'python3 raft.py'");
    assert!(output.out.contains("✓  1 ") && output.out.contains("✕  2 "), "{output:?}");
}

fn run_block(place: &Place, block: &Block<'_>) {
    let name = block.introduction.split(" as `").nth(1).and_then(|rest| rest.split('`').next());
    let name = name.filter(|name| name.contains('.') && !name.contains(' ')).unwrap_or("example");
    place.write(name, block.code);
    let succeeds = |line: String| {
        let output = shell(place, &line);
        assert_eq!(
            (output.code, output.err.as_str()),
            (Some(0), ""),
            "{line}: {}\n{}",
            output.out,
            block.code
        );
    };
    match block.language {
        "synod" => succeeds(format!("synod play --quiet {name}")),
        "jsonl" => succeeds(format!("synod judge {name}")),
        "json" => assert!(serde_json::from_str::<serde_json::Value>(block.code).is_ok(), "{}", block.code),
        "console" => {
            let (line, expected) = block.code.strip_prefix("$ ").unwrap().split_once('\n').unwrap();
            assert_eq!(shell(place, line).out, expected, "{line}");
        }
        // A further task continues the lesson of the guide.
        "toml" if FULL && block.code.starts_with("[[task]]") => {
            place.write("lesson.toml", [own_lesson(), block.code].concat());
            succeeds("synod check lesson.toml".into());
        }
        "toml" if FULL => succeeds(format!("cp {name} lesson.toml && synod check lesson.toml")),
        "sh" if FULL => block
            .code
            .lines()
            .filter(|line| line.starts_with("synod "))
            .for_each(|line| run_command(place, line)),
        "python" if FULL => check_handler(place, block.code),
        "toml" | "sh" | "python" | "text" | "rust" | "mermaid" => {}
        other => panic!("no test runs a block in `{other}`:\n{}", block.code),
    }
}

#[test]
fn every_example_runs() {
    let counts = in_parallel(pages(), |(_, page)| {
        let place = readers_folder();
        blocks(&page).iter().map(|block| run_block(&place, block)).count()
    });
    assert!(counts.iter().sum::<usize>() > 30);
}
