//! What the help says about each command besides its texts: its group, its usage, its global options and examples.
//!
//! For example, the entry of `play` puts it under the heading for experiments, and gives it the usage line `synod play
//! [PROTOCOL] [SCRIPT]`. Its page lists `--detail` among the global options, and its first example is `synod play
//! run.synod`. An empty example is the command without arguments.

/// The help page of a command.
pub struct Page {
    /// The words after `synod`.
    pub name: &'static str,
    /// The catalog key of its heading in `synod --help`.
    pub group: &'static str,
    /// Its arguments, as the usage line shows them.
    pub usage: &'static str,
    /// The global options that affect it. `--lang` affects every command.
    pub global_options: &'static [&'static str],
    /// Each is what follows `synod NAME`. A test runs them.
    pub examples: &'static [&'static str],
}

const LEARN: &str = "usage.group-learn";
const EXPERIMENT: &str = "usage.group-experiment";
const TEST: &str = "usage.group-test";
/// The group that lists only the names of its commands.
pub const MORE_GROUP: &str = "usage.group-more";
/// The groups that list each command with its purpose.
pub const GROUPS: [&str; 3] = [LEARN, EXPERIMENT, TEST];
/// The group of pages that `synod --help` leaves out.
const UNLISTED: &str = "";

/// The global options of the commands that open the terminal UI.
const SCREEN: &[&str] = &["detail", "theme", "no-color", "ascii", "no-motion", "mouse", "state-dir"];

/// All pages, in the order of `synod --help`.
pub static PAGES: &[Page] = &[
    // Learning.
    Page {
        name: "learn",
        group: LEARN,
        usage: "[LESSON]",
        global_options: SCREEN,
        examples: &["", "raft-election", "quorum --plain"],
    },
    Page {
        name: "lessons",
        group: LEARN,
        usage: "[WORD]...",
        global_options: &["state-dir"],
        examples: &["", "split brain"],
    },
    Page {
        name: "practice",
        group: LEARN,
        usage: "[TOPIC]...",
        global_options: SCREEN,
        examples: &["", "votes,commit", "raft --sheet 3 -o exam.html"],
    },
    Page {
        name: "progress",
        group: LEARN,
        usage: "[PATH]...",
        global_options: &["state-dir"],
        examples: &["", "import progress.toml", "class --csv"],
    },
    Page {
        name: "progress import",
        group: UNLISTED,
        usage: "FILE",
        global_options: &["state-dir"],
        examples: &["progress.toml", "class/student.toml"],
    },
    Page {
        name: "progress reset",
        group: UNLISTED,
        usage: "[LESSON]",
        global_options: &["state-dir"],
        examples: &["kill-a-leader", ""],
    },
    // Experiments.
    Page {
        name: "lab",
        group: EXPERIMENT,
        usage: "[PROTOCOL] [SCRIPT]",
        global_options: SCREEN,
        examples: &["paxos --nodes 5", "raft --bug forget-vote", "run.synod"],
    },
    Page {
        name: "what-if",
        group: EXPERIMENT,
        usage: "[PROTOCOL]",
        global_options: &["detail", "ascii"],
        examples: &["raft --bug forget-vote --steps 20000", "raft --server \"python3 raft.py\" --steps 1000"],
    },
    Page {
        name: "play",
        group: EXPERIMENT,
        usage: "[PROTOCOL] [SCRIPT]",
        global_options: &["detail"],
        examples: &["run.synod", "run.synod --nodes 5 --detail", "run.synod --trace run.jsonl"],
    },
    Page {
        name: "search",
        group: EXPERIMENT,
        usage: "[PROTOCOL]",
        global_options: &[],
        examples: &[
            "raft --bug forget-vote",
            "raft --until \"leaders|length == 2\"",
            "--from run.synod --dead-end",
        ],
    },
    Page {
        name: "diagram",
        group: EXPERIMENT,
        usage: "[PROTOCOL] [SCRIPT]",
        global_options: &["ascii"],
        examples: &["run.synod --phases", "run.synod --steps 1..5 -o run.svg", "run.synod --logs"],
    },
    // Testing one's own implementation.
    Page {
        name: "write",
        group: TEST,
        usage: "LANGUAGE [PROTOCOL]",
        global_options: &[],
        examples: &["python paxos", "go raft --solved"],
    },
    Page {
        name: "try",
        group: TEST,
        usage: "\"COMMAND\" [PROTOCOL]",
        global_options: SCREEN,
        examples: &["\"python3 raft.py\"", "\"python3 raft.py\" --once --steps 1000"],
    },
    Page {
        name: "judge",
        group: TEST,
        usage: "FILE...",
        global_options: &["detail"],
        examples: &["run.jsonl", "run.jsonl --allow commit-own-term --json"],
    },
    Page {
        name: "linearizable",
        group: TEST,
        usage: "FILE",
        global_options: &["ascii"],
        examples: &["operations.txt", "operations.txt --initial 0 --seconds 60"],
    },
    // Everything else.
    Page {
        name: "page",
        group: MORE_GROUP,
        usage: "FILE...",
        global_options: &["detail", "theme"],
        examples: &["run.synod -o run.html", "quorum --handout -o handout.html"],
    },
    Page {
        name: "check",
        group: MORE_GROUP,
        usage: "[PATH]...",
        global_options: &["no-color"],
        examples: &["my-lesson.toml", "my-lesson.toml --draft"],
    },
    Page {
        name: "new-lesson",
        group: MORE_GROUP,
        usage: "ID",
        global_options: &[],
        examples: &["my-election", "my-ballots --protocol paxos"],
    },
    Page {
        name: "measure",
        group: MORE_GROUP,
        usage: "[PROTOCOL] [SCRIPT] --value EXPR",
        global_options: &["ascii"],
        examples: &["run.synod --value time --runs 100", "run.synod --value sent --vary nodes=3,5 --runs 20"],
    },
    Page {
        name: "rules",
        group: MORE_GROUP,
        usage: "[PROTOCOL]",
        global_options: &[],
        examples: &["", "paxos --json"],
    },
    Page {
        name: "facts",
        group: MORE_GROUP,
        usage: "[PROTOCOL]",
        global_options: &[],
        examples: &["", "paxos --json"],
    },
    Page {
        name: "trace-lines",
        group: MORE_GROUP,
        usage: "TARGET",
        global_options: &[],
        examples: &["go > trace.go", "python > trace.py"],
    },
    Page {
        name: "completions",
        group: MORE_GROUP,
        usage: "SHELL",
        global_options: &[],
        examples: &["bash > synod.bash", "zsh > _synod"],
    },
    Page {
        name: "man",
        group: MORE_GROUP,
        usage: "",
        global_options: &[],
        examples: &["> synod.1", "--lang zh > synod.zh.1"],
    },
    Page {
        name: "help",
        group: UNLISTED,
        usage: "[WORD]",
        global_options: &[],
        examples: &["lab", "kill", "bugs"],
    },
];

impl Page {
    pub fn find(name: &str) -> Option<&'static Page> {
        PAGES.iter().find(|page| page.name == name)
    }

    /// Its command with these arguments.
    pub fn command_line(&self, arguments: &str) -> String {
        format!("synod {} {arguments}", self.name).trim_end().into()
    }
}
