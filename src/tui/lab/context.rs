//! What the frame around the panes reads while it is drawn: the layout, the status line and the footer.

use super::Lab;
use super::panes::drawing::PaneContext;
use crate::i18n::MessageCatalog;
use crate::tui::theme::Theme;

/// The whole lab, and how it looks. A pane or an overlay gets only a [`PaneContext`].
#[derive(Clone, Copy, Debug)]
pub struct Context<'a> {
    pub theme: Theme,
    /// The texts, with the names of the run's nodes.
    pub catalog: &'a MessageCatalog,
    pub lab: &'a Lab,
}

impl<'a> Context<'a> {
    pub fn for_pane(self) -> PaneContext<'a> {
        let Context { theme, catalog, lab } = self;
        PaneContext { theme, catalog, run: &lab.run, selection: &lab.selection, panes: &lab.panes }
    }
}
