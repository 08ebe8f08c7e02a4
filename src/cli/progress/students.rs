//! Finds each student's progress among the files and directories that a teacher names.

use super::learner_name;
use crate::cli::folders::paths_in;
use crate::model::Diagnostic;
use crate::model::decoding::decode;
use crate::storage::files;
use crate::teaching::progress::record::{Progress, looks_like_progress};
use crate::teaching::progress::store::{FILE, read_progress_file};
use crate::util::text::escape_controls;
use std::collections::{BTreeSet, VecDeque};
use std::path::{Path, PathBuf};

/// How much of a file is read to tell whether it is progress.
const SEARCHED_BYTES: u64 = 4096;
/// How many levels of directories are searched behind a link, which may lead to a large tree.
const LINKED_LEVELS: usize = 3;
const EXTENSIONS: [&str; 2] = ["toml", "json"];
/// What mail programs and editors may add to the name of a file that they save.
const ADDED_EXTENSION: &str = ".txt";
const ARCHIVES: [&str; 5] = ["zip", "tar", "tgz", "rar", "7z"];
/// How the names of the copies begin that synod keeps in its state folder.
const BACKUPS: [&str; 2] = ["progress.backup-", "progress.damaged-"];

pub struct Student {
    pub name: String,
    pub file: String,
    /// `None` if no file could be read.
    pub progress: Option<Progress>,
    /// One bad file must not hide the rest of the class, nor the student's other files, so the row shows its error.
    pub error: Option<Diagnostic>,
}

impl Student {
    pub fn of_file(name: String, file: String, contents: Result<Progress, Diagnostic>) -> Student {
        let mut student = Student { name, file, progress: None, error: None };
        student.add(contents);
        student
    }

    /// Adds the contents of another file.
    fn add(&mut self, contents: Result<Progress, Diagnostic>) {
        match contents {
            Ok(progress) => self.progress.get_or_insert_default().merge(progress),
            Err(error) => self.error = self.error.take().or(Some(error)),
        }
    }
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
            students.push(Student::of_file(learner_name(path), path.clone(), Ok(progress)));
        }
    }

    make_names_distinct(&mut students);
    Ok(students)
}

/// The students in a class's directory: every subdirectory, and every file that is or looks like progress.
fn students_in(folder: &str) -> Result<Vec<Student>, Diagnostic> {
    let students: Vec<Student> =
        paths_in(Path::new(folder))?.iter().filter_map(|entry| student(entry)).collect();
    if students.iter().all(|student| student.progress.is_none()) {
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
    students.iter().filter_map(|student| student.progress.as_ref()).collect()
}

/// The student whose submission this is. `None` for another file, such as the teacher's notes.
fn student(entry: &Path) -> Option<Student> {
    if entry.is_dir() {
        return Some(student_of_directory(entry));
    }
    let file = entry.display().to_string();
    let progress = read(entry);
    if progress.is_err() && !may_be_submission(entry) {
        return None;
    }
    Some(Student::of_file(learner_name(&file), file, progress))
}

/// The student who has handed in this directory. The report names their main file.
fn student_of_directory(folder: &Path) -> Student {
    let name = escape_controls(&folder.file_name().unwrap_or_default().to_string_lossy()).into_owned();
    let mut files = progress_files_under(folder);
    files.sort_by_cached_key(|file| {
        let is_main = lowercase_name(file) == FILE;
        let is_at_top = is_main && file.parent() == Some(folder);
        (!is_at_top, !is_main, file.clone())
    });

    let Some((first, later)) = files.split_first() else {
        let file = folder.display().to_string();
        let error = Diagnostic::from_key("class.no-file").with("file", file.clone());
        return Student::of_file(name, file, Err(error));
    };
    let mut student = Student::of_file(name, first.display().to_string(), read(first));
    for file in later {
        student.add(read(file));
    }
    student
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
fn may_be_submission(file: &Path) -> bool {
    lowercase_name(file).contains("progress")
        || has_extension(file, &EXTENSIONS)
        || has_extension(file, &ARCHIVES)
}

fn has_extension(file: &Path, extensions: &[&str]) -> bool {
    lowercase_name(file).split('.').skip(1).any(|extension| extensions.contains(&extension))
}

/// The progress files at any depth, and in the first [`LINKED_LEVELS`] behind a link. Each directory is searched once.
fn progress_files_under(student: &Path) -> Vec<PathBuf> {
    // A link to the class's directory, or to one above it, would add the other students.
    let class = student.parent().and_then(|class| class.canonicalize().ok()).unwrap_or_default();
    let mut searched: BTreeSet<PathBuf> = class.ancestors().map(PathBuf::from).collect();

    // Each directory with the levels that are left, if it lies behind a link. Those come last, the nearest first.
    let mut folders = VecDeque::from([(student.to_path_buf(), None::<usize>)]);
    let mut files = Vec::new();
    while let Some((folder, levels)) = folders.pop_front() {
        if levels == Some(0) || !folder.canonicalize().is_ok_and(|real| searched.insert(real)) {
            continue;
        }

        let (subfolders, others): (Vec<_>, Vec<_>) =
            paths_in(&folder).unwrap_or_default().into_iter().partition(|entry| entry.is_dir());
        files.extend(others.into_iter().filter(|file| is_progress_file(file)));
        for subfolder in subfolders {
            match levels {
                Some(levels) => folders.push_back((subfolder, Some(levels - 1))),
                None if subfolder.is_symlink() => folders.push_back((subfolder, Some(LINKED_LEVELS))),
                None => folders.push_front((subfolder, None)),
            }
        }
    }
    files
}

/// Whether a file is meant as progress, by its name or its contents. A backup is not, because it has what the student
/// has reset, and would hide that `progress.toml` is damaged.
fn is_progress_file(file: &Path) -> bool {
    let name = lowercase_name(file);
    if BACKUPS.iter().any(|backup| name.starts_with(backup)) {
        return false;
    }

    let extension = name.trim_suffix(ADDED_EXTENSION).rsplit_once('.').map(|(_, extension)| extension);
    if name.starts_with("progress") && extension.is_some_and(|extension| EXTENSIONS.contains(&extension)) {
        return true;
    }
    file.is_file()
        && files::read_prefix(file, SEARCHED_BYTES)
            .is_ok_and(|start| looks_like_progress(&decode(&start).text))
}
