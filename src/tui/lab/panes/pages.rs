//! The views that have several pages. The frame of such a view names the others, and `tab` turns to the next.

use super::drawing::PaneContext;
use super::{Pane, Panes, given_run, verdicts};
use crate::i18n::MessageCatalog;
use crate::session::show::history_views;
use crate::tui::action::{LabCommand, UiCommand};
use crate::tui::lab::keys::actions::{ActionResult, refuse};
use crate::tui::lab::run::LabRun;
use crate::tui::widgets::paint::Painter;
use crate::tui::widgets::touch::Item;
use crate::util::text::join;
use ratatui::layout::Rect;

/// What holds in this run, what holds in any run, and what can still happen.
pub(crate) const GUARANTEE_PAGES: [Pane; 3] = [Pane::Guarantees, Pane::Verdicts, Pane::Outlook];

pub(crate) struct Page {
    /// The catalog key of its title.
    title: String,
    open: LabCommand,
}

/// The names of the printed views that come with the timeline.
pub(crate) fn history_pages(run: &LabRun) -> impl Iterator<Item = &'static str> + use<> {
    history_views(run.facts().profile).map(|view| view.name)
}

/// The other pages of the open view that this run allows, from the next one.
pub(crate) fn other_pages(run: &LabRun, panes: &Panes) -> Vec<Page> {
    let is_allowed = |pane: &Pane| match pane {
        Pane::Verdicts => verdicts::check_applicable(run).is_ok(),
        Pane::Outlook => run.mode().allows_searches_and_bugs(),
        _ => true,
    };

    let mut pages: Vec<Page> = match panes.side_pane() {
        Some(Pane::Printed) if !given_run::is_open(panes) => history_pages(run)
            .map(|name| Page { title: format!("pane.{name}"), open: LabCommand::TogglePrintedView(name) })
            .collect(),
        Some(side) if GUARANTEE_PAGES.contains(&side) => {
            let allowed = GUARANTEE_PAGES.into_iter().filter(is_allowed);
            allowed.map(|pane| Page { title: pane.title_key(), open: LabCommand::TogglePane(pane) }).collect()
        }
        _ => Vec::new(),
    };

    let title = panes.side_pane_title_key();
    if let Some(open) = pages.iter().position(|page| Some(&page.title) == title.as_ref()) {
        pages.remove(open);
        pages.rotate_left(open);
    }
    pages
}

/// Opens the next page, or the first after the last.
pub(crate) fn next(others: Vec<Page>) -> ActionResult {
    let Some(page) = others.into_iter().next() else { return refuse("notice.unknown-key") };
    Ok(page.open)
}

/// What `backtab` does: it opens the previous page, or in a view without pages, focuses the previous pane.
pub(crate) fn previous_page_or_pane(mut others: Vec<Page>) -> LabCommand {
    others.pop().map_or(LabCommand::MoveFocus { by: -1 }, |page| page.open)
}

/// A button for each other page, for a touch screen.
pub(crate) fn buttons(others: Vec<Page>, catalog: &MessageCatalog) -> Vec<Item> {
    let button =
        |page: Page| Item::button(&page.title, catalog.get(&page.title), [UiCommand::LabCommand(page.open)]);
    others.into_iter().map(button).collect()
}

/// Names the other pages in the frame of a pane.
pub(crate) fn draw_page_names(painter: &mut Painter<'_>, area: Rect, pages: &[Page], cx: PaneContext<'_>) {
    if let Some(title) = cx.panes.side_pane_title_key().filter(|_| !pages.is_empty()) {
        let titles = join(pages.iter().map(|page| cx.catalog.get(&page.title)), &cx.catalog.comma());
        painter.pane_key_hints(area, cx.catalog.get(&title), &format!("`tab` {titles}"));
    }
}
