//! The programming languages in which learners can write a server: how its file is named, and how it is run.

use crate::util::text::{camel_case, capitalized};
/// A language with its name on the command line.
#[derive(Debug)]
pub struct ProgramLanguage {
    pub name: &'static str,
    /// The extension of its source files.
    pub extension: &'static str,
    /// The command to run a file. `FILE` is the file name, `NAME` the name without its extension.
    run: &'static str,
    /// The same on Windows, if it differs.
    run_on_windows: Option<&'static str>,
    /// How to print to standard error.
    pub debug_print_example: &'static str,
    /// Whether file names are written like classes: `Raft.java`.
    is_class: bool,
}

pub static LANGUAGES: &[ProgramLanguage] = &[
    ProgramLanguage {
        name: "python",
        extension: "py",
        run: "python3 FILE",
        run_on_windows: Some("python FILE"),
        debug_print_example: r#"print("here", file=sys.stderr)"#,
        is_class: false,
    },
    ProgramLanguage {
        name: "javascript",
        extension: "js",
        run: "node FILE",
        run_on_windows: None,
        debug_print_example: r#"console.error("here")"#,
        is_class: false,
    },
    ProgramLanguage {
        name: "go",
        extension: "go",
        run: "go run FILE",
        run_on_windows: None,
        debug_print_example: r#"fmt.Fprintln(os.Stderr, "here")"#,
        is_class: false,
    },
    ProgramLanguage {
        name: "rust",
        extension: "rs",
        run: "rustc -O FILE && ./NAME",
        run_on_windows: Some(r"rustc -O FILE && .\NAME.exe"),
        debug_print_example: r#"eprintln!("here")"#,
        is_class: false,
    },
    ProgramLanguage {
        name: "java",
        extension: "java",
        run: "java FILE",
        run_on_windows: None,
        debug_print_example: r#"System.err.println("here")"#,
        is_class: true,
    },
];

impl ProgramLanguage {
    /// The language of the file in a command. The default is the first one.
    pub fn of(command: &str) -> &'static ProgramLanguage {
        LANGUAGES.iter().find(|language| language.has_file_in(command)).unwrap_or(&LANGUAGES[0])
    }

    fn has_file_in(&self, command: &str) -> bool {
        let suffix = format!(".{}", self.extension);
        command.split([' ', ';', '&', '"', '\'']).any(|word| word.ends_with(&suffix))
    }

    /// The file name of a protocol's server without its extension.
    fn stem(&self, protocol: &str) -> String {
        if !self.is_class {
            return protocol.replace('-', "_");
        }
        protocol.split('-').map(capitalized).collect()
    }

    /// The file name of a protocol's server, such as `multi_paxos.py` or `MultiPaxos.java`.
    pub fn server_file_name(&self, protocol: &str) -> String {
        format!("{}.{}", self.stem(protocol), self.extension)
    }

    /// The command that runs a protocol's server on this platform.
    pub fn run_command(&self, protocol: &str) -> String {
        let command = if cfg!(windows) { self.run_on_windows.unwrap_or(self.run) } else { self.run };
        self.fill(command, protocol)
    }

    /// Replaces the Unix command that a starter template mentions with the one for this platform.
    pub fn with_platform_command(&self, template: &str, protocol: &str) -> String {
        template.replace(&self.fill(self.run, protocol), &self.run_command(protocol))
    }

    /// Replaces `FILE` and `NAME` in a command.
    fn fill(&self, command: &str, protocol: &str) -> String {
        command.replace("FILE", &self.server_file_name(protocol)).replace("NAME", &self.stem(protocol))
    }

    /// Converts the snake-case handler names in a text, such as `on_request_vote`, to this language's style.
    pub fn with_handler_name_style(&self, text: &str) -> String {
        let uses_snake_case = ["py", "rs"].contains(&self.extension);
        if uses_snake_case {
            return text.into();
        }

        let words = text.split_inclusive(|ch: char| !ch.is_ascii_alphanumeric() && ch != '_');
        words.map(|word| if word.starts_with("on_") { camel_case(word) } else { word.into() }).collect()
    }
}
