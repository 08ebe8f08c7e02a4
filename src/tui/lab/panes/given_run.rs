//! The run that leads to a given state: `show given` opens its script in a pane, and `open given` opens the run itself.

use super::Pane;
use crate::i18n::MessageCatalog;
use crate::model::UiText;
use crate::tui::lab::context::Context;
use crate::tui::lab::run::captions::Captions;
use crate::tui::lab::{Lab, Notice};
use crate::tui::widgets::paint::TextRows;

/// The name of the run in both commands.
pub(crate) const GIVEN: &str = "given";

impl Lab {
    pub(crate) fn show_run_to_given(&mut self) {
        self.panes.set_printed(GIVEN);
        self.panes.reset_scroll(Pane::Printed);
        self.focus(Pane::Printed);
    }

    /// Whether the pane with the script is open.
    pub(crate) fn shows_run_to_given(&self) -> bool {
        self.panes.side() == Some(Pane::Printed) && self.panes.printed() == GIVEN
    }

    /// The text that the user would copy: the printed one that the last key has closed, or else the script in the pane.
    pub(crate) fn printed_text(&self, last: Option<Notice>, catalog: &MessageCatalog) -> Option<Notice> {
        if self.shows_run_to_given() && !matches!(last, Some(Notice::Text(_))) {
            return Some(Notice::Text(self.run.session().show_given(catalog)));
        }
        last
    }

    /// Opens the run at its start. If none is known, says why.
    pub(crate) fn open_run_to_given(&mut self, catalog: &MessageCatalog) {
        let script = self.run.session().show_given(catalog);
        let Ok((run, None, captions)) = Captions::of_script(&script) else {
            self.notice = Some(Notice::Text(script));
            return;
        };

        let earlier_run = self.run.session().run_name();
        if let Err(stop) = self.show_opened(run, captions) {
            return self.refuse(stop);
        }
        self.focus(Pane::InFlight);

        // The new run may have ended a comparison, and the reason is the greater news.
        let refusal = if self.has_refused() { self.notice.take() } else { None };
        self.rewind();
        let confirmation = Notice::Info(UiText::plain("given.opened").with("name", earlier_run));
        self.notice = Some(refusal.unwrap_or(confirmation));
    }
}

/// The comments of the script, which tell its story, and then the whole script.
pub(crate) fn add_script(cx: Context<'_>, rows: &mut TextRows) {
    let script = cx.lab.run.session().show_given(cx.catalog);
    if cx.lab.run.session().script_to_given().is_some() {
        for comment in script.lines().filter_map(|line| line.strip_prefix("# ")) {
            rows.paragraph(comment, cx.theme.text);
        }
        rows.paragraph(cx.catalog.get("given.watch"), cx.theme.strong);
    }

    for line in script.lines() {
        rows.paragraph(line, if line.starts_with('#') { cx.theme.dim } else { cx.theme.text });
    }
}
