//! Links that contain a lesson, and the dialogs that offer a link or say what is wrong with one.
//!
//! The library calls a teacher's lesson [`OWN_LESSON`]. In a URL, `lesson=` and the lesson's text take the place of that
//! word. The text is a zlib stream in unpadded base64url, so its checksum reveals a link that was cut off.

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use miniz_oxide::deflate::compress_to_vec_zlib;
use miniz_oxide::inflate::{TINFLStatus, decompress_to_vec_zlib_with_limit};
use serde_json::{Value, json};
use synod::model::Diagnostic;
use synod::teaching::lesson::read::MAX_BYTES;
use synod::tui::app::address::{self, OWN_LESSON};
use synod::tui::app::{State, own_lesson};
use synod::tui::widgets::touch::capitalized;

const PREFIX: &str = "lesson=";
/// The most characters that a lesson may take in a new link.
const MAX_LENGTH: usize = 60_000;
const COMPRESSION_LEVEL: u8 = 9;

/// What a URL has after its `#`, for an address of the current screen.
pub fn fragment(state: &State, address: &str) -> Result<String, Diagnostic> {
    let Some(place) = address.strip_prefix(OWN_LESSON).filter(|_| own_lesson::is_open(state)) else {
        return Ok(address.into());
    };

    let text = own_lesson::text_for_link(state)?;
    let packed = URL_SAFE_NO_PAD.encode(compress_to_vec_zlib(text.as_bytes(), COMPRESSION_LEVEL));
    if packed.len() > MAX_LENGTH {
        return Err(Diagnostic::from_key("browser.no-lesson-link"));
    }
    Ok(format!("{PREFIX}{packed}{place}"))
}

/// Opens what a URL has after its `#`. Returns a dialog if that is a lesson that cannot be opened.
pub fn open(state: &mut State, fragment: &str) -> Option<Value> {
    let Some(rest) = fragment.strip_prefix(PREFIX) else {
        address::open(state, fragment);
        return None;
    };

    let rest = address::without_full_stop(rest);
    let (packed, place) = rest.split_once('/').unwrap_or((rest, ""));
    let error = unpack(packed).and_then(|bytes| address::open_lesson_link(state, &bytes, place)).err()?;
    Some(dialog(state, "browser.bad-link", &state.catalog().format(&error.message)))
}

/// Stops at the size limit of a lesson file, however much the link would unpack to.
fn unpack(packed: &str) -> Result<Vec<u8>, Diagnostic> {
    let cut_off = || Diagnostic::from_key("browser.cut-off");
    let compressed = URL_SAFE_NO_PAD.decode(packed).map_err(|_| cut_off())?;

    decompress_to_vec_zlib_with_limit(&compressed, MAX_BYTES).map_err(|error| match error.status {
        TINFLStatus::HasMoreOutput => {
            Diagnostic::from_key("browser.large-link").with("most", MAX_BYTES / 1024 / 1024)
        }
        _ => cut_off(),
    })
}

/// The dialog with a link to the current screen, or with the reason why there is none.
pub fn share(state: &State) -> Value {
    let catalog = state.catalog();
    let fragment = match address::to_share(state).and_then(|address| fragment(state, &address)) {
        Ok(fragment) => fragment,
        Err(error) => return dialog(state, "browser.no-link", &catalog.format(&error.message)),
    };

    let about = if own_lesson::is_open(state) { "browser.about-lesson-link" } else { "browser.about-link" };
    let mut dialog = dialog(state, "browser.share", catalog.get(about));
    dialog["link"] = json!({
        "address": fragment,
        "copy": catalog.get("browser.copy"),
        "copied": catalog.get("browser.copied"),
        "not_copied": catalog.get("browser.not-copied"),
        "if_local": catalog.get("browser.local-link"),
    });
    dialog
}

fn dialog(state: &State, title_key: &str, text: &str) -> Value {
    let catalog = state.catalog();
    json!({ "title": catalog.get(title_key), "text": text, "close": capitalized(catalog.get("keys.close")) })
}
