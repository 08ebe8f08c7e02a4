//! No files import each other in a cycle, so each can be read after those that it imports. A child may import its
//! parent.

use crate::source::{library_sources, without_tests};
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::LazyLock;

/// The path of a file's module.
type Module = Vec<String>;

fn module(file: &str) -> Module {
    let path = file.trim_start_matches("src/").trim_end_matches(".rs");
    path.split('/').filter(|name| !["lib", "main"].contains(name)).map(String::from).collect()
}

/// The tokens of a file, without comments and strings.
fn tokens(text: &str) -> Vec<String> {
    let lines = text.lines().map(|line| if line.trim_start().starts_with("//") { "" } else { line });
    let code = lines.collect::<Vec<_>>().join("\n");
    // These quotes begin and end no string.
    let code = code.replace(r"\\", "").replace("\\\"", "").replace("'\"'", "");
    let code: String = code.split('"').step_by(2).collect::<Vec<_>>().join(" ");
    let mut tokens: Vec<String> = Vec::new();
    let mut joins = false;
    for letter in code.chars() {
        let is_word = letter.is_alphanumeric() || letter == '_';
        match tokens.last_mut().filter(|_| joins && is_word) {
            Some(last) => last.push(letter),
            None if !letter.is_whitespace() => tokens.push(letter.into()),
            None => {}
        }
        joins = is_word;
    }
    tokens
}

/// A path, and the name that an import of it binds.
struct Named {
    path: Module,
    name: String,
}

/// Parses a path or a tree of paths; returns the position after it.
fn read(tokens: &[String], mut place: usize, before: &Module, found: &mut Vec<Named>) -> usize {
    let mut path = before.clone();
    let is = |place: usize, sign: &str| tokens.get(place).is_some_and(|token| token == sign);
    loop {
        if is(place, "{") {
            place += 1;
            while !is(place, "}") && place < tokens.len() {
                place = read(tokens, place, &path, found);
                place += usize::from(is(place, ","));
            }
            return place + 1;
        }
        path.extend(tokens.get(place).cloned());
        place += 1;
        if !(is(place, ":") && is(place + 1, ":")) {
            let is_renamed = is(place, "as");
            path.retain(|name| name != "self");
            let name = if is_renamed { tokens.get(place + 1) } else { path.last() };
            found.push(Named { name: name.cloned().unwrap_or_default(), path });
            return if is_renamed { place + 2 } else { place };
        }
        place += 2;
    }
}

/// The paths in a file. One that begins with an imported name continues the path of that import.
fn paths(text: &str) -> Vec<Module> {
    let tokens = tokens(text);
    let is_separator = |place: usize| tokens.get(place..place + 2).is_some_and(|pair| pair == [":", ":"]);

    let mut imported = Vec::new();
    let mut others = Vec::new();
    let mut place = 0;
    while place < tokens.len() {
        let is_word = tokens[place].chars().all(|letter| letter.is_alphanumeric() || letter == '_');
        place = if tokens[place] == "use" {
            read(&tokens, place + 1, &Module::new(), &mut imported)
        } else if is_word && is_separator(place + 1) {
            read(&tokens, place, &Module::new(), &mut others)
        } else {
            place + 1
        };
    }

    let continued = others.iter().map(|Named { path, .. }| {
        match imported.iter().find(|import| Some(&import.name) == path.first()) {
            Some(import) => [&import.path, &path[1..]].concat(),
            None => path.clone(),
        }
    });
    continued.chain(imported.iter().map(|import| import.path.clone())).collect()
}

fn imports(own: &Module, text: &str, files: &BTreeMap<Module, String>) -> BTreeSet<Module> {
    let whole = |path: Module| -> Module {
        let mut here = own.clone();
        let ups = path.iter().take_while(|name| *name == "super").count();
        match path.first().map(String::as_str) {
            Some("crate") => return path[1..].into(),
            Some("super") => here.truncate(own.len().saturating_sub(ups)),
            _ => {}
        }
        let rest = path.into_iter().skip(ups);
        here.into_iter().chain(rest).collect()
    };
    let file = |path: Module| {
        let lengths = (1..=path.len()).rev();
        lengths.map(|length| path[..length].to_vec()).find(|module| files.contains_key(module))
    };
    paths(text).into_iter().filter_map(|path| file(whole(path))).collect()
}

/// The modules that each module imports.
type Arrows = BTreeMap<Module, BTreeSet<Module>>;

/// Reading all sources takes a second, so the tests share the result.
static ARROWS_BETWEEN_FILES: LazyLock<Arrows> = LazyLock::new(arrows_between_files);

fn arrows_between_files() -> Arrows {
    let files: BTreeMap<Module, String> = library_sources()
        .into_iter()
        .map(|(file, text)| (module(&file), text))
        .filter(|(own, _)| !own.is_empty())
        .collect();
    let mut arrows = Arrows::new();
    for (own, text) in &files {
        let others = imports(own, without_tests(text), &files).into_iter();
        // Elsewhere, a module may still import from its parents.
        let counts_parents = own.starts_with(&module("src/checkers/client_log.rs"));
        let counts = |other: &Module| other != own && (counts_parents || !own.starts_with(other));
        arrows.insert(own.clone(), others.filter(counts).collect());
    }
    assert!(arrows.values().map(BTreeSet::len).sum::<usize>() > 500, "the imports are not read");
    arrows
}

fn cycles(arrows: &Arrows) -> Vec<String> {
    let cycles: BTreeSet<_> = arrows.keys().filter_map(|own| shortest_cycle(own, arrows)).collect();
    let mut cycles: Vec<String> = cycles.iter().map(|cycle| cycle.join(" -> ")).collect();
    cycles.sort_by_key(String::len);
    cycles
}

/// The arrows between the children of a top-level module, each taken together with the files below it.
fn arrows_within(parent: &str, files: &Arrows) -> Arrows {
    let child = |module: &Module| module.get(..2).filter(|path| path[0] == parent).map(Module::from);
    let mut arrows = Arrows::new();
    for (file, imported) in files {
        let Some(own) = child(file) else { continue };
        let others = imported.iter().filter_map(child).filter(|other| *other != own);
        arrows.entry(own.clone()).or_default().extend(others);
    }
    arrows
}

#[test]
fn no_files_import_each_other_in_a_cycle() {
    let cycles = cycles(&ARROWS_BETWEEN_FILES);
    assert!(cycles.is_empty(), "these files import each other in cycles: {cycles:#?}");
}

#[test]
fn an_import_is_seen_however_it_is_written() {
    let files = ["lab", "lab/story", "lab/story/view"].map(|file| (module(file), String::new())).into();
    for (file, text) in [
        ("lab/status", "use super::story::view::title;"),
        ("lab/status", "use super::{Notice, story}; fn f() { story::view::title() }"),
        ("lab/status", "use crate::lab::story::{self as tale}; fn f() { tale::view::title() }"),
        ("lab/story", "struct Story { ending: view::Ending }"),
        ("lab/story", "fn f() { quote('\"'); view::title() }"),
    ] {
        assert!(imports(&module(file), text, &files).contains(&module("lab/story/view")), "{text}");
    }
}

#[test]
fn protocols_and_their_shared_modules_form_no_cycle() {
    let mut files = ARROWS_BETWEEN_FILES.clone();
    let found = cycles(&arrows_within("protocol", &files));
    assert!(found.is_empty(), "these modules import each other in cycles: {found:#?}");

    // No file imports this one, so it closes a cycle only among whole modules.
    files.insert(module("src/protocol/raft/new.rs"), [module("src/protocol/classify.rs")].into());
    assert_eq!(cycles(&arrows_within("protocol", &files)), ["protocol/classify -> protocol/raft"]);
}

/// The shortest chain of imports from a module back to itself, rotated to start at its first name.
fn shortest_cycle(start: &Module, imports: &Arrows) -> Option<Vec<String>> {
    let (mut seen, mut paths) = (BTreeSet::new(), VecDeque::from([vec![start]]));
    while let Some(path) = paths.pop_front() {
        for next in &imports[path[path.len() - 1]] {
            if next == start {
                let mut names: Vec<String> = path.iter().map(|module| module.join("/")).collect();
                let first = (0..names.len()).min_by_key(|index| &names[*index])?;
                names.rotate_left(first);
                return Some(names);
            }
            if seen.insert(next) {
                paths.push_back([&path[..], &[next]].concat());
            }
        }
    }
    None
}
