//! The English form of citations, for JSON and for lists. It is here, and not in `model`, because its words come from
//! the catalog.

use super::Language;
use crate::model::{BugSource, Citation};
use std::fmt;

impl fmt::Display for Citation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.text().fmt(f)
    }
}

impl From<Citation> for String {
    fn from(citation: Citation) -> String {
        citation.to_string()
    }
}

impl From<BugSource> for String {
    fn from(source: BugSource) -> String {
        Language::En.catalog().format_value(&source.to_datum(), &[])
    }
}
