//! The views that have several pages. The frame of such a view names the others, and `tab` turns to the next.

use super::{Pane, verdicts};
use crate::session::show::history_views;
use crate::tui::action::{LabCommand, UiCommand};
use crate::tui::lab::context::Context;
use crate::tui::lab::keys::actions::{ActionResult, refuse};
use crate::tui::lab::{Lab, Notice};
use crate::tui::widgets::paint::Painter;
use crate::tui::widgets::touch::Item;
use crate::util::text::join;
use ratatui::layout::Rect;

/// What holds in this run, what holds in any run, and what can still happen.
pub(crate) const GUARANTEES: [Pane; 3] = [Pane::Guarantees, Pane::Verdicts, Pane::Outlook];

struct Page {
    /// The catalog key of its title.
    title: String,
    open: LabCommand,
}

/// The names of the printed views that come with the timeline.
fn history_pages(lab: &Lab) -> impl Iterator<Item = &'static str> + use<> {
    history_views(lab.run.facts().profile).map(|view| view.name)
}

/// The other pages of the open view that this run allows, from the next one.
fn other_pages(lab: &Lab) -> Vec<Page> {
    // A search or the output of `show` covers the view.
    if lab.search.is_some() || matches!(lab.notice, Some(Notice::Text(_))) {
        return Vec::new();
    }

    let is_allowed = |pane: &Pane| match pane {
        Pane::Verdicts => verdicts::check_applicable(&lab.run).is_ok(),
        Pane::Outlook => lab.run.mode.mission().is_none(),
        _ => true,
    };

    let mut pages: Vec<Page> = match lab.panes.side() {
        Some(Pane::Printed) if !lab.shows_run_to_given() => history_pages(lab)
            .map(|name| Page { title: format!("pane.{name}"), open: LabCommand::TogglePrintedView(name) })
            .collect(),
        Some(side) if GUARANTEES.contains(&side) => {
            let allowed = GUARANTEES.into_iter().filter(is_allowed);
            allowed.map(|pane| Page { title: pane.title(), open: LabCommand::TogglePane(pane) }).collect()
        }
        _ => Vec::new(),
    };

    let title = lab.panes.title();
    if let Some(open) = pages.iter().position(|page| Some(&page.title) == title.as_ref()) {
        pages.remove(open);
        pages.rotate_left(open);
    }
    pages
}

/// Opens the next page, or the first after the last.
pub(crate) fn next(lab: &Lab) -> ActionResult {
    match other_pages(lab).into_iter().next() {
        Some(page) => Ok(page.open),
        None => refuse("notice.unknown-key"),
    }
}

/// What `backtab` does: it opens the previous page, or in a view without pages, focuses the previous pane.
pub(crate) fn previous_page_or_pane(lab: &Lab) -> LabCommand {
    other_pages(lab).pop().map_or(LabCommand::MoveFocus(-1), |page| page.open)
}

/// A button for each other page, for a touch screen.
pub(crate) fn buttons(cx: Context<'_>) -> Vec<Item> {
    let button = |page: Page| {
        Item::button(&page.title, cx.catalog.get(&page.title), [UiCommand::LabCommand(page.open)])
    };
    other_pages(cx.lab).into_iter().map(button).collect()
}

/// Names the other pages in the frame of a pane.
pub(crate) fn draw_list(painter: &mut Painter<'_>, area: Rect, cx: Context<'_>) {
    let pages = other_pages(cx.lab);
    if let Some(title) = cx.lab.panes.title().filter(|_| !pages.is_empty()) {
        let titles = join(pages.iter().map(|page| cx.catalog.get(&page.title)), &cx.catalog.comma());
        painter.pane_keys(area, cx.catalog.get(&title), &format!("`tab` {titles}"));
    }
}

impl Lab {
    /// Opens the past leaders, if there are any, before the timeline opens, and closes them before it closes.
    pub(crate) fn toggle_history_pages(&mut self) {
        let has_had_leader = self.run.facts().clients.availability.leaderships().next().is_some();
        if self.panes.has_timeline() {
            if self.panes.side() == Some(Pane::Printed) {
                self.focus(Pane::InFlight);
            }
        } else if let Some(name) = history_pages(self).next().filter(|_| has_had_leader) {
            self.panes.set_printed(name);
            self.focus(Pane::Printed);
        }
    }
}
