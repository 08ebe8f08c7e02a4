//! Finds each student's progress among the files and directories that a teacher names.

use super::learner_name;
use crate::cli::folders::paths_in;
use crate::model::Diagnostic;
use crate::teaching::progress::record::Progress;
use crate::teaching::progress::store::{FILE, read_progress_file};
use crate::util::text::escape_controls;
use std::path::{Path, PathBuf};

/// How many directories deep a student's own directory is searched.
const MAX_DEPTH: usize = 3;
/// The extensions of progress files. Mail programs and editors may add another one, as in `progress.toml.txt`.
const EXTENSIONS: [&str; 2] = ["toml", "json"];
const ARCHIVES: [&str; 5] = ["zip", "tar", "tgz", "rar", "7z"];

pub struct Student {
    pub name: String,
    pub file: String,
    /// One bad submission must not hide the rest of the class, so it gets a row with its error.
    pub progress: Result<Progress, Diagnostic>,
}

/// The students in these files and directories. A file is one student.
pub fn find(paths: &[String]) -> Result<Vec<Student>, Diagnostic> {
    let mut students = Vec::new();
    for path in paths {
        if Path::new(path).is_dir() {
            students.extend(students_in(path)?);
        } else {
            // A file that the teacher has named must be readable.
            let progress = read_progress_file(path)?;
            students.push(Student { name: learner_name(path), file: path.clone(), progress: Ok(progress) });
        }
    }

    make_names_distinct(&mut students);
    Ok(students)
}

/// The students in a class's directory: every subdirectory, and every file that is or looks like progress.
fn students_in(folder: &str) -> Result<Vec<Student>, Diagnostic> {
    let students: Vec<Student> =
        paths_in(Path::new(folder))?.iter().filter_map(|entry| student(entry)).collect();
    if students.iter().all(|student| student.progress.is_err()) {
        return Err(Diagnostic::from_key("class.no-students").with("file", folder.to_string()));
    }
    Ok(students)
}

/// Names students by their paths if they would otherwise have the same name.
fn make_names_distinct(students: &mut [Student]) {
    let names: Vec<String> = students.iter().map(|student| student.name.clone()).collect();
    for student in students {
        if names.iter().filter(|name| **name == student.name).count() > 1 {
            student.name = escape_controls(&student.file).into_owned();
        }
    }
}

/// The progress of the students whose files could be read.
pub fn readable_progress(students: &[Student]) -> Vec<&Progress> {
    students.iter().filter_map(|student| student.progress.as_ref().ok()).collect()
}

/// The student whose submission this is. `None` for another file, such as the teacher's notes.
fn student(entry: &Path) -> Option<Student> {
    if entry.is_dir() {
        return Some(student_of_directory(entry));
    }
    let file = entry.display().to_string();
    let progress = read(entry);
    if progress.is_err() && !looks_like_progress(entry) {
        return None;
    }
    Some(Student { name: learner_name(&file), file, progress })
}

/// The student who has handed in this directory. The progress is that of the likeliest file in it.
fn student_of_directory(folder: &Path) -> Student {
    let name = escape_controls(&folder.file_name().unwrap_or_default().to_string_lossy()).into_owned();
    let mut candidates = Vec::new();
    collect_candidates(folder, MAX_DEPTH, &mut candidates);

    // A state directory also has backups, which must not stand in for a damaged `progress.toml`.
    let best_file = candidates
        .iter()
        .find(|file| lowercase_name(file) == FILE)
        .or_else(|| candidates.iter().find(|file| lowercase_name(file).starts_with(FILE)))
        .or_else(|| candidates.iter().find(|file| read(file).is_ok()));

    match best_file {
        Some(file) => {
            Student { name, file: file.display().to_string(), progress: read_with_copies(file, &candidates) }
        }
        None => {
            let file = folder.display().to_string();
            let progress = Err(Diagnostic::from_key("class.no-file").with("file", file.clone()));
            Student { name, file, progress }
        }
    }
}

/// Reads a file, and adds the later downloads beside it, which browsers name `progress (1).toml` or `progress-2.toml`.
fn read_with_copies(file: &Path, candidates: &[PathBuf]) -> Result<Progress, Diagnostic> {
    let mut progress = read(file)?;
    for other in candidates.iter().filter(|other| *other != file && other.parent() == file.parent()) {
        let name = lowercase_name(other);
        let is_copy = name.strip_prefix("progress").is_some_and(|rest| !rest.starts_with('.'));
        if is_copy && let Ok(copy) = read(other) {
            progress.merge(copy);
        }
    }
    Ok(progress)
}

fn read(path: &Path) -> Result<Progress, Diagnostic> {
    // Reading a pipe would never end.
    if path.is_file() {
        read_progress_file(path)
    } else {
        Err(Diagnostic::from_key("kept.no-progress").with("file", path.display().to_string()))
    }
}

fn lowercase_name(path: &Path) -> String {
    path.file_name().unwrap_or_default().to_string_lossy().to_lowercase()
}

/// Whether a file's name suggests progress. An archive may hold some, so its student is listed with an error.
fn looks_like_progress(file: &Path) -> bool {
    let name = lowercase_name(file);
    let mut extensions = name.split('.').skip(1);
    name.contains("progress")
        || extensions.any(|extension| EXTENSIONS.contains(&extension) || ARCHIVES.contains(&extension))
}

/// The files in a directory that look like progress, and then those in its subdirectories.
fn collect_candidates(folder: &Path, depth: usize, found: &mut Vec<PathBuf>) {
    let (folders, others): (Vec<_>, Vec<_>) =
        paths_in(folder).unwrap_or_default().into_iter().partition(|entry| entry.is_dir());
    found.extend(others.into_iter().filter(|file| looks_like_progress(file)));

    if depth > 1 {
        for folder in &folders {
            collect_candidates(folder, depth - 1, found);
        }
    }
}
