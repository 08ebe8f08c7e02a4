//! Settings and options that are unknown, or typed with an input method.

use crate::common::program::run;
use synod::i18n::Language;
use synod::storage::settings::Settings;

#[test]
fn a_setting_with_an_unknown_value_is_reported_with_its_line() {
    let folder = tempfile::tempdir().unwrap();
    let warnings = |settings: &str| {
        std::fs::write(folder.path().join("settings.toml"), settings).unwrap();
        run(folder.path(), folder.path(), "en", &["rules"], "").err
    };
    assert!(
        warnings("# mine\nwords = \"plain\"\ntheme = \"pink\"")
            .contains("settings.toml:3: `pink` is not a value of `theme`")
    );
    assert_eq!(warnings("lang ＝ “ｚｈ”"), "");
}

#[test]
fn an_option_may_have_the_dash_of_a_word_processor() {
    let folder = tempfile::tempdir().unwrap();
    let output = |arguments: &[&str]| run(folder.path(), folder.path(), "en", arguments, "A 0 1 read x 0");
    let pasted = output(&["ｌｉｎｅａｒｉｚａｂｌｅ", "-", "–json", "——initial", "０"]);
    assert_eq!(
        (pasted.code, pasted.out),
        (Some(0), output(&["linearizable", "-", "--json", "--initial", "0"]).out)
    );
}

#[test]
fn an_unreadable_file_is_reported_with_its_line_and_cause() {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("settings.toml");
    for (settings, expected) in [
        (&b"lang = \"en\"\ntheme = [\n"[..], "settings.toml:2: This line is not valid TOML (unclosed array"),
        (b"lang = \"en\"\n\nlang = \"zh\"", "settings.toml:3: This line is not valid TOML (duplicate key"),
        (b"\n# caf\xe9\n", "settings.toml:2: This line is not valid UTF-8"),
    ] {
        std::fs::write(&path, settings).unwrap();
        let warning = run(folder.path(), folder.path(), "en", &["rules"], "").err;
        assert!(warning.contains(expected), "{warning}");
    }
}

#[test]
fn a_setting_that_cannot_be_saved_has_a_warning() {
    let file = tempfile::NamedTempFile::new().unwrap();
    let mut settings = Settings::read(Some(file.path().join("state")));
    assert_eq!(settings.take_warning(), None);

    settings.remember_theme("light");
    let warning = Language::En.catalog().format(&settings.take_warning().unwrap());
    assert!(warning.starts_with("The new setting lasts only until you quit. Cannot write"), "{warning}");
    assert_eq!(settings.theme(), Some("light"));
}
