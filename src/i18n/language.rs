//! Languages, and the catalog files of each.
//!
//! A [`Language`] is an index, so that it is cheap to copy. The first indexes are the languages that have a catalog. A
//! lesson may be written in any other language too, which gets the next free index when it is first seen.

use super::MessageCatalog;
use crate::util::source_files::is_source;
use include_dir::{Dir, include_dir};
use std::collections::BTreeMap;
use std::sync::{OnceLock, RwLock};

static FILES: Dir<'static> = include_dir!("$CARGO_MANIFEST_DIR/assets/i18n");

/// The languages that have a catalog. To add one, add its code here, a folder in `assets/i18n`, and lesson texts.
const CODES: &[&str] = cfg_select! {
    not(test) => &["en", "zh"],
    test => &["en", "zh", super::tests::THIRD],
};

/// The codes of languages that only lessons use, in order of appearance.
static LESSON_ONLY: RwLock<Vec<&'static str>> = RwLock::new(Vec::new());
/// The limit keeps the index of a language within a byte, and the table of catalogs at a fixed size.
const MAX_LESSON_ONLY: usize = 64;

/// Catalog files that replace the embedded ones, by language code.
static REPLACED: OnceLock<BTreeMap<&'static str, Vec<&'static str>>> = OnceLock::new();

/// Replaces the embedded catalog files, by language code. Call it before the first text is looked up.
#[cfg(feature = "terminal")]
pub(crate) fn replace_sources(sources: BTreeMap<&'static str, Vec<&'static str>>) {
    REPLACED.get_or_init(|| sources);
}

/// The contents of the catalog files of a language.
pub(super) fn sources(code: &str) -> Vec<&'static str> {
    #[cfg(test)]
    if code == super::tests::THIRD {
        return super::tests::third_language_sources();
    }
    if let Some(sources) = REPLACED.get().and_then(|replaced| replaced.get(code)) {
        return sources.clone();
    }

    let Some(folder) = FILES.get_dir(code) else { return Vec::new() };
    folder
        .files()
        .filter(|file| is_source(file.path(), "toml"))
        .filter_map(|file| file.contents_utf8())
        .collect()
}

/// Whether a code has the form of a lowercase language tag: two or three characters, and optional subtags after
/// hyphens.
fn is_valid_code(code: &str) -> bool {
    let primary = code.split('-').next().unwrap_or_default();
    primary.len() <= 3 && code.split('-').all(is_valid_subtag)
}

fn is_valid_subtag(subtag: &str) -> bool {
    (2..=8).contains(&subtag.len())
        && subtag.bytes().all(|byte| byte.is_ascii_lowercase() || byte.is_ascii_digit())
}

/// The index of a code in [`LESSON_ONLY`], to which it is added if it is new. Returns `None` if the list is full.
fn intern_lesson_only(code: &str) -> Option<usize> {
    let mut codes = LESSON_ONLY.write().ok()?;
    if let Some(index) = codes.iter().position(|known| *known == code) {
        return Some(index);
    }
    if codes.len() == MAX_LESSON_ONLY {
        return None;
    }

    codes.push(String::leak(code.into()));
    Some(codes.len() - 1)
}

/// A language, together with the level of detail that `--words` selects, and with whether its texts are for a touch
/// screen.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Language {
    /// An index into `CODES`; higher ones are languages that only lessons use.
    index: u8,
    detailed: bool,
    touch: bool,
}

#[allow(non_upper_case_globals, reason = "they read like variants")]
impl Language {
    /// English.
    pub const En: Language = Language::at(0);
    /// Simplified Chinese.
    pub const Zh: Language = Language::at(1);

    const fn at(index: u8) -> Language {
        Language { index, detailed: false, touch: false }
    }

    /// The same language at the detailed level (`--words field`) or the default level (`--words plain`).
    pub fn with_detail(self, detailed: bool) -> Language {
        Language { detailed, ..self }
    }

    /// Whether texts include message fields, compared values and citations.
    pub fn is_detailed(self) -> bool {
        self.detailed
    }

    /// The same language for a touch screen, whose texts name buttons, or for a keyboard.
    pub fn with_touch(self, touch: bool) -> Language {
        Language { touch, ..self }
    }

    /// Whether texts name buttons instead of keys.
    pub fn is_touch(self) -> bool {
        self.touch
    }

    /// The language alone: at the default level of detail, and for a keyboard.
    pub(crate) fn base(self) -> Language {
        Language::at(self.index)
    }

    /// Another language, at the same level of detail and for the same kind of screen.
    pub(crate) fn switched_to(self, other: Language) -> Language {
        Language { index: other.index, ..self }
    }

    /// The languages that have a catalog.
    pub fn all() -> impl Iterator<Item = Language> {
        (0..).take(CODES.len()).map(Language::at)
    }

    /// The codes of the languages that have a catalog.
    pub fn codes() -> impl Iterator<Item = &'static str> {
        CODES.iter().copied()
    }

    /// The language's code, such as `en`.
    pub fn code(self) -> &'static str {
        let index = usize::from(self.index);
        if let Some(code) = CODES.get(index) {
            return code;
        }

        let Ok(lesson_only) = LESSON_ONLY.read() else { return "" };
        lesson_only.get(index - CODES.len()).copied().unwrap_or_default()
    }

    /// The language of a lesson by its code, such as `de` or `pt-br`; `None` for an invalid code. It need not have a
    /// catalog.
    pub fn of_lesson(code: &str) -> Option<Language> {
        if let Some(language) = Language::all().find(|language| language.code() == code) {
            return Some(language);
        }
        if !is_valid_code(code) {
            return None;
        }

        let index = CODES.len() + intern_lesson_only(code)?;
        Some(Language::at(index as u8))
    }

    /// Whether the language has a catalog of its own.
    pub fn has_catalog(self) -> bool {
        usize::from(self.index) < CODES.len()
    }

    /// Finds a language by its code, or by a locale such as `zh_CN.UTF-8`.
    pub fn find(code: &str) -> Option<Language> {
        let code = code.to_lowercase();
        Language::all().find(|language| {
            let Some(rest) = code.strip_prefix(language.code()) else { return false };
            rest.is_empty() || rest.starts_with(['_', '-', '.', '@'])
        })
    }

    /// The next language with a catalog, at the same level of detail. The first follows the last.
    pub fn next(self) -> Language {
        let next = Language::all().nth(usize::from(self.index) + 1).unwrap_or_default();
        self.switched_to(next)
    }

    /// The catalog of this language, or of the nearest one that has a catalog. It has the standard names for nodes.
    pub fn catalog(self) -> &'static MessageCatalog {
        // Each language has a catalog for each of the two levels of detail and the two kinds of screen.
        const COUNT: usize = 4 * (CODES.len() + MAX_LESSON_ONLY);
        static CATALOGS: [OnceLock<MessageCatalog>; COUNT] = [const { OnceLock::new() }; COUNT];

        let slot = 4 * usize::from(self.index) + 2 * usize::from(self.touch) + usize::from(self.detailed);
        CATALOGS[slot].get_or_init(|| {
            let nearest =
                if self.has_catalog() { self } else { Language::find(self.code()).unwrap_or_default() };
            MessageCatalog::new(self, &sources(nearest.code()))
        })
    }
}
