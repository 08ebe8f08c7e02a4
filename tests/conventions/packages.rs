//! `cargo install --git URL` reads every manifest in the repository, and fails if more than one package has a program.

use crate::folders::paths_in;
use crate::source::root;
use std::path::{Path, PathBuf};

/// The folders that have a manifest, at any depth. Build output is left out.
fn packages_in(folder: &Path) -> Vec<PathBuf> {
    let subfolders = paths_in(folder).into_iter().filter(|path| path.is_dir() && !path.ends_with("target"));
    let mut packages: Vec<PathBuf> = subfolders.flat_map(|subfolder| packages_in(&subfolder)).collect();

    if folder.join("Cargo.toml").exists() {
        packages.push(folder.to_owned());
    }
    packages
}

fn has_program(package: &Path) -> bool {
    let manifest: toml::Table = std::fs::read_to_string(package.join("Cargo.toml")).unwrap().parse().unwrap();
    let discovers_programs = manifest["package"].get("autobins") != Some(&false.into());
    let has_usual_files = ["src/main.rs", "src/bin"].iter().any(|path| package.join(path).exists());

    manifest.contains_key("bin") || (discovers_programs && has_usual_files)
}

#[test]
fn only_synod_has_a_program() {
    let mut packages = packages_in(&root());
    packages.retain(|package| has_program(package));
    assert_eq!(packages, [root()]);
}
