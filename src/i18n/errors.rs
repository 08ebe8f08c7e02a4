//! `Display` and `Error` for the types that report errors. They are here, and not in `model`, because the messages
//! come from the catalog.

use super::{Language, MessageCatalog, arguments};
use crate::model::{Diagnostic, UiText};
use crate::util::text::escape_controls;
use std::error::Error;
use std::fmt;

impl MessageCatalog {
    /// Translates an error, followed by its suggestion, its list of valid words and the right syntax if it has them.
    pub fn diagnostic(&self, error: &Diagnostic) -> String {
        let mut text = self.format(&error.message);

        if let Some(suggestion) = &error.suggestion {
            text.push_str(&self.fill("error.nearest", &[("right", suggestion.to_string().into())]));
        }
        if let Some(valid_words) = arguments::find(&error.message.arguments, "all") {
            text.push_str(&self.fill("error.can-be", &[("right", valid_words.clone())]));
        }
        if let Some(syntax) = arguments::find(&error.message.arguments, "syntax") {
            text.push_str(&self.fill("error.syntax", &[("right", syntax.clone())]));
        }

        // The message may quote the user's input, so control characters are escaped.
        escape_controls(&text).into_owned()
    }
}

/// Formats the English message.
impl fmt::Display for Diagnostic {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(&Language::En.catalog().diagnostic(self))
    }
}

impl Error for Diagnostic {}

/// Formats the English text.
impl fmt::Display for UiText {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(&Language::En.catalog().format(self))
    }
}

/// The simulator returns a [`UiText`] as the reason why an event is impossible.
impl Error for UiText {}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_diagnostic_displays_its_english_message_and_suggestion() {
        let diagnostic =
            Diagnostic::about_word("error.verb", "crsh").suggest_nearest("crsh", ["crash", "heal"]);
        let message = Language::En.catalog().format(&diagnostic.message);
        let error: Box<dyn Error> = Box::new(diagnostic);
        let text = error.to_string();
        assert!(message.contains("crsh") && !message.contains("error.verb"), "{message}");
        assert!(text.strip_prefix(&message).is_some_and(|rest| rest.contains("crash")), "{text}");
    }

    #[test]
    fn a_refusal_displays_its_english_text() {
        let error: Box<dyn Error> = Box::new(UiText::plain("refusal.down").with("node", "n2"));
        let text = error.to_string();
        assert!(text.contains("n2") && !text.contains("refusal.down"), "{text}");
    }
}
