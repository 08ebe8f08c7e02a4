//! The architecture page, the groups of modules in `lib.rs` and the imports agree.

use crate::source::{LAYERS, library_sources, module, root, without_tests};
use std::collections::{BTreeMap, BTreeSet};

fn read(file: &str) -> String {
    std::fs::read_to_string(root().join(file)).unwrap()
}

/// The group of each module, by the comment above it in `lib.rs`.
fn groups() -> BTreeMap<String, String> {
    let mut groups = BTreeMap::new();
    let mut group = String::new();
    for line in read("src/lib.rs").lines() {
        if let Some((name, _)) = line.strip_prefix("// ").and_then(|comment| comment.split_once(':')) {
            group = name.into();
        } else if let Some((_, name)) = line.strip_prefix("pub").and_then(|rest| rest.split_once(" mod ")) {
            groups.insert(name.trim_end_matches(';').into(), group.clone());
        }
    }
    groups
}

#[test]
fn the_table_of_modules_has_the_groups_of_lib_rs() {
    let page = read("docs/architecture.md");
    let rows = page.lines().skip_while(|line| !line.starts_with("| Module | Group |")).skip(2);

    let mut listed = Vec::new();
    for row in rows.take_while(|line| line.starts_with('|')) {
        let cells: Vec<&str> = row.split('|').map(str::trim).collect();
        listed.push((cells[1].trim_matches('`').to_string(), cells[2].to_string()));
    }
    assert!(listed.iter().rev().map(|(name, _)| name).eq(LAYERS), "the order differs: {listed:?}");
    assert_eq!(BTreeMap::from_iter(listed), groups());
}

#[test]
fn the_first_page_of_the_api_lists_each_module_in_its_group() {
    let source = read("src/lib.rs");
    let rows = source.lines().skip_while(|line| !line.starts_with("//! | Group |")).skip(2);

    let mut listed = Vec::new();
    for row in rows.take_while(|line| line.starts_with("//! |")) {
        let cells: Vec<&str> = row.split('|').map(str::trim).collect();
        for link in cells[3].split(", ") {
            listed.push((link.trim_matches(['[', '`', ']']).to_string(), cells[1].to_string()));
        }
    }
    assert!(listed.iter().map(|(name, _)| name).eq(LAYERS), "the order differs: {listed:?}");
    assert_eq!(BTreeMap::from_iter(listed), groups());
}

#[test]
fn the_table_and_the_diagram_list_the_groups_in_one_order() {
    let page = read("docs/architecture.md");
    let rows = page.lines().skip_while(|line| !line.starts_with("| Module | Group |")).skip(2);
    let mut in_table: Vec<&str> = rows.map_while(|row| row.split(" | ").nth(1)).collect();
    in_table.dedup();

    let boxes = page.lines().filter_map(|line| line.strip_suffix("\"]")?.split_once("[\""));
    let in_diagram: Vec<&str> = boxes.filter_map(|(_, label)| label.split(':').next()).collect();
    assert_eq!(in_table, in_diagram);
}

#[test]
fn the_diagram_is_a_chain_of_imports_and_none_goes_against_it() {
    // The diagram knows a group by the first word of its name.
    let id = |group: &String| group.split(' ').next().unwrap().to_lowercase();
    let groups = groups();
    let page = read("docs/architecture.md");
    let chain: Vec<&str> =
        page.lines().find(|line| line.contains("-->")).unwrap().trim().split(" --> ").collect();
    let position = |module: &str| {
        let group = id(groups.get(module)?);
        Some(chain.iter().position(|known| *known == group).expect("each group is in the diagram"))
    };

    let mut imports = BTreeSet::new();
    for (file, text) in library_sources() {
        let Some(own) = position(module(&file)) else { continue };
        let code = without_tests(&text).lines().filter(|line| !line.trim_start().starts_with("//"));
        for path in code.flat_map(|line| line.split("crate::").skip(1)) {
            let Some(other) = path.split([':', ';']).next().and_then(position) else { continue };
            assert!(own <= other, "{file} imports against the arrows: {path}");
            imports.insert((own, other));
        }
    }
    for (next, group) in chain.iter().enumerate().skip(1) {
        assert!(imports.contains(&(next - 1, next)), "nothing backs the arrow to {group}");
    }
}
