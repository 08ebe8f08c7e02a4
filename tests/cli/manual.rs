//! The manual is true: its examples and keys work, its links lead somewhere, and its reference tables are current.

#[cfg(unix)]
mod examples;
mod reference;
mod walk;

use crate::common::folders::paths_in;
use std::path::{Path, PathBuf};

fn root() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR"))
}

const READMES: [&str; 2] = ["README.md", "README.zh.md"];

/// The path and the text of a page.
type Page = (PathBuf, String);

fn page(path: impl AsRef<Path>) -> Page {
    let path = root().join(path);
    let text = std::fs::read_to_string(&path).unwrap();
    (path, text)
}

fn files_in(folder: &str) -> impl Iterator<Item = PathBuf> {
    paths_in(folder).into_iter().filter(|path| path.is_file())
}

/// The READMEs, the guides and the reference.
fn pages() -> Vec<Page> {
    let manual = files_in("docs").chain(files_in("docs/reference"));
    manual.map(page).chain(READMES.map(page)).collect()
}

/// The text and the target of each link or picture.
fn links(text: &str) -> impl Iterator<Item = (&str, &str)> {
    text.match_indices("](").filter_map(|(at, sign)| {
        let (_, label) = text[..at].rsplit_once('[')?;
        let (target, _) = text[at + sign.len()..].split_once(')')?;
        Some((label, target))
    })
}

fn targets(text: &str) -> impl Iterator<Item = &str> {
    links(text).map(|(_, target)| target)
}

/// The anchor that GitHub gives a heading.
fn anchor(heading: &str) -> String {
    let kept = heading
        .trim_start_matches('#')
        .trim()
        .chars()
        .filter(|ch| ch.is_alphanumeric() || " -_".contains(*ch));
    kept.collect::<String>().to_lowercase().replace(' ', "-")
}

#[test]
fn every_link_leads_to_a_file_and_a_heading() {
    let mut count = 0;
    let others = ["CHANGELOG.md", "CONTRIBUTING.md", "lessons/README.md"].map(page);
    for (page, text) in pages().into_iter().chain(others) {
        for target in targets(&text).filter(|target| !target.starts_with("http")) {
            let (file, heading) = target.split_once('#').unwrap_or((target, ""));
            let path = if file.is_empty() { page.clone() } else { page.with_file_name("").join(file) };
            assert!(path.exists(), "{}: {target}", page.display());
            if !heading.is_empty() {
                let text = std::fs::read_to_string(path).unwrap();
                let mut headings = text.lines().filter(|line| line.starts_with('#'));
                assert!(headings.any(|line| anchor(line) == heading), "{}: {target}", page.display());
            }
            count += 1;
        }
    }
    assert!(count > 50, "{count}");
}

#[test]
fn every_page_is_in_a_table_of_contents() {
    for (contents, folder) in [("README.md", "docs"), ("docs/reference/README.md", "docs/reference")] {
        let (path, text) = page(contents);
        let listed: Vec<PathBuf> = targets(&text).map(|target| path.with_file_name(target)).collect();
        for file in files_in(folder).filter(|file| *file != path) {
            assert!(listed.contains(&file), "{contents} lacks {}", file.display());
        }
    }
}

#[test]
fn both_readmes_have_the_same_links_and_pictures() {
    let [english, chinese] = READMES.map(|name| {
        let (_, text) = page(name);
        targets(&text).filter(|target| !READMES.contains(target)).map(String::from).collect::<Vec<_>>()
    });
    assert_eq!(english, chinese);
}

#[test]
fn the_readmes_lead_to_the_handlers_that_they_name() {
    for (_, text) in READMES.map(page) {
        let handlers: Vec<_> = links(&text).filter(|(_, target)| target.starts_with("src/")).collect();
        assert!(!handlers.is_empty());
        for (name, file) in handlers {
            let source = std::fs::read_to_string(root().join(file)).unwrap();
            assert!(source.contains(&format!("fn {}(", name.trim_matches('`'))), "{file} lacks {name}");
        }
    }
}

#[test]
fn the_readmes_count_what_is_inside() {
    let lessons = synod::teaching::lesson::library().len();
    let course = synod::teaching::lesson::course::course_lessons().count();
    let tradeoffs = synod::experiments::tradeoffs::questions().len();
    for (_, text) in READMES.map(page) {
        let list: String = text.lines().filter(|line| line.starts_with("- **")).collect();
        let counts: Vec<usize> = list.split(|ch: char| !ch.is_ascii_digit()).flat_map(str::parse).collect();
        assert_eq!(counts, [lessons, course, tradeoffs]);
    }
}

#[test]
fn each_subject_leads_to_lessons_that_exist() {
    let (_, text) = page("docs/reference/course.md");
    let (_, table) = text.split_once("| Subject | Lessons |").unwrap();
    for id in table.split("\n\n").next().unwrap().split('`').skip(1).step_by(2) {
        let is_lesson = synod::teaching::lesson::library().iter().any(|card| card.id == id);
        assert!(is_lesson || synod::experiments::tradeoffs::question(id).is_some(), "{id}");
    }
}

#[test]
fn every_picture_is_used() {
    let pages = pages();
    for picture in files_in("docs/images") {
        let link = format!("images/{})", picture.file_name().unwrap().display());
        assert!(pages.iter().any(|(_, text)| text.contains(&link)), "{}", picture.display());
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn the_keys_of_each_guide_do_what_it_says() {
    let pictures: usize = files_in("docs").map(page).map(|(_, text)| walk::follow(&text).len()).sum();
    assert!(pictures > 10, "{pictures}");
}

#[test]
fn the_two_week_unit_assigns_each_lesson_after_its_prerequisites() {
    let (_, rest) =
        include_str!("../../docs/reference/teaching.md").split_once("## A two-week unit").unwrap();
    let (unit, _) = rest.split_once("\n## ").unwrap();

    let mut taken = Vec::new();
    for card in
        unit.split('`').filter_map(|id| synod::teaching::lesson::library().iter().find(|card| card.id == id))
    {
        assert!(card.requires.iter().all(|id| taken.contains(&id)), "{} needs {:?}", card.id, card.requires);
        taken.push(&card.id);
    }
    assert!(synod::teaching::lesson::course::course_lessons().all(|card| taken.contains(&&card.id)));
}
