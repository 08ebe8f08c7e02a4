//! The lab's `:show`, which prints a view as the notice.
//!
//! A view that needs a search, such as `dead-end`, is worked out in the background. Any key stops it.

use super::work_status::WorkStatus;
use super::{Lab, Notice};
use crate::i18n::{Language, MessageCatalog};
use crate::model::{Diagnostic, UiText};
use crate::session::show::ViewPrinter;
use crate::sim::history::MomentId;
use crate::sim::script::LocatedText;
use crate::util::background::Background;
use crate::util::background::run_or_spawn;
use std::fmt;

/// A view whose search is running.
pub(super) struct PendingView {
    /// The command as it was typed.
    line: String,
    language: Language,
    /// The step that the view is about, as [`LabRun::step_id`](super::run::LabRun::step_id) gives it.
    origin: (MomentId, usize),
    search: Background<Option<Result<ViewPrinter, Diagnostic>>>,
}

impl fmt::Debug for PendingView {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str(&self.line)
    }
}

impl Lab {
    /// Prints the view that a typed line asks for, or starts its search.
    pub(super) fn show_view(&mut self, view: Option<&LocatedText>, line: &str, catalog: &MessageCatalog) {
        self.pending_view = None;
        let Some(search) = view.and_then(|view| self.run.session().start_view(view, catalog)) else {
            return self.print(self.run.session().show(view, catalog));
        };

        match run_or_spawn(search, 1) {
            Ok(result) => self.print(result.map(|print| print(catalog))),
            Err(search) => {
                self.pause();
                self.notice = Some(about_line("show.searching", line));
                let (language, origin) = (catalog.language, self.run.step_id());
                self.pending_view = Some(PendingView { line: line.into(), language, origin, search });
            }
        }
    }

    /// Prints the pending view if its search has ended. It is dropped if the lab has moved to another step.
    pub(super) fn poll_view(&mut self) -> WorkStatus {
        let Some(view) = self.pending_view.take() else { return WorkStatus::Idle };
        if view.origin != self.run.step_id() {
            return WorkStatus::Finished;
        }

        let (Some(result), _) = view.search.poll() else {
            self.pending_view = Some(view);
            return WorkStatus::Running;
        };
        self.print(result.map(|print| print(&self.catalog(view.language))));
        WorkStatus::Finished
    }

    /// Stops the search for a view. Returns false if there is none.
    pub(super) fn stop_view(&mut self) -> bool {
        let Some(view) = self.pending_view.take() else { return false };
        self.notice = Some(about_line("show.search-stopped", &view.line));
        true
    }

    fn print(&mut self, text: Result<String, Diagnostic>) {
        self.notice =
            Some(text.map_or_else(|error| Notice::CommandFailed(error.into()), Notice::PrintedView));
    }
}

fn about_line(key: &'static str, line: &str) -> Notice {
    Notice::Info(UiText::plain(key).with("line", line.to_string()))
}
