//! `synod trace-lines`: prints an adapter that writes traces for `synod judge`.

use super::report::{self, CommandResult};

/// The adapters, by language or library.
pub const ADAPTERS: [(&str, &str); 7] = [
    ("go", include_str!("../../assets/templates/trace/trace.go")),
    ("etcd", include_str!("../../assets/templates/trace/etcd.go")),
    ("hashicorp", include_str!("../../assets/templates/trace/hashicorp.go")),
    ("rust", include_str!("../../assets/templates/trace/trace.rs")),
    ("python", include_str!("../../assets/templates/trace/trace.py")),
    ("java", include_str!("../../assets/templates/trace/Trace.java")),
    ("javascript", include_str!("../../assets/templates/trace/trace.js")),
];

pub fn print_adapter(name: &str) -> CommandResult {
    let (_, text) = ADAPTERS
        .iter()
        .find(|(known, _)| *known == name)
        .expect("the argument parser accepts only these names");
    report::print(text)
}
