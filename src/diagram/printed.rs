//! Defines [`Session::show`]. One of its views is the sequence diagram, which `session` cannot import because it lies
//! in a lower layer.

use super::export::Export;
use crate::i18n::MessageCatalog;
use crate::model::Diagnostic;
use crate::session::Session;
use crate::sim::script::LocatedText;

/// The most steps that `show sequence` draws. `synod diagram` draws a whole run.
const MAX_STEPS: u64 = 40;

impl Session {
    /// Prints a view. The default is the cluster, the logs and the messages in flight.
    pub fn show(&self, view: Option<&LocatedText>, catalog: &MessageCatalog) -> Result<String, Diagnostic> {
        self.print_view(view, catalog, latest_steps)
    }
}

/// The sequence diagram of the newest steps, as text.
fn latest_steps(session: &Session, catalog: &MessageCatalog) -> String {
    let last = session.cluster().step_count();
    let first = last.saturating_sub(MAX_STEPS) + 1;
    Export { steps: Some(first..=u64::MAX), ..Export::default() }.write(session, catalog)
}
