//! The key that leads through a demo.

use crate::tui::action::{LabCommand, MenuKind};
use crate::tui::lab::Lab;
use crate::tui::lab::keys::actions::{ActionResult, allow_if, reason_not_to_deliver};
use crate::tui::lab::panes::verdicts;

/// Opens a failing run, plays on, replays it without the bug, and finally offers the next bug.
pub fn advance_bug_demo(lab: &Lab) -> ActionResult {
    if let Some(demo) = lab.run.bug_demo() {
        if lab.run.facts().step < demo.last_step || demo.has_correct_version() {
            return Ok(LabCommand::AdvanceBugDemo);
        }
        return allow_if(!demo.is_failing(), LabCommand::Menu(MenuKind::FeaturedBugs), "algorithm.watched");
    }
    if let Some(bug) = lab.run.bug_only_in_other_run() {
        return Ok(LabCommand::PlayBugDemo(bug));
    }
    if !lab.run.facts().injected_bugs.is_empty() {
        crate::experiments::what_if::check_supported(lab.run.facts().profile, &lab.run.facts().config)?;
    }
    let can_search =
        !lab.run.facts().injected_bugs.is_empty() && verdicts::check_applicable(&lab.run).is_ok();
    let reason =
        if lab.run.has_injectable_bugs() { "algorithm.nothing-to-watch" } else { "algorithm.no-bugs" };
    allow_if(
        can_search || lab.verdicts.failing_run(&lab.run, &lab.panes).is_some(),
        LabCommand::AdvanceBugDemo,
        reason,
    )
}

impl Lab {
    /// Whether `g` plays more of the demo, and does not just offer the next bug.
    pub(crate) fn can_play_on_demo(&self) -> bool {
        advance_bug_demo(self) == Ok(LabCommand::AdvanceBugDemo)
    }

    /// Whether `enter` does what `g` does. It gives way to a selected message, and to a pane that has a use for it.
    pub(crate) fn enter_advances_bug_demo(&self) -> bool {
        let has_other_use =
            self.selection.event.is_some() || self.search.is_some() || reason_not_to_deliver(self).is_some();
        self.is_opened_for_bug_demos() && self.run.is_in_bug_demo() && !has_other_use
    }
}

/// The catalog key of the words for what [`advance_bug_demo`] does.
pub fn advance_label_key(lab: &Lab) -> &'static str {
    match lab.run.bug_demo() {
        None => "keys.watch",
        Some(_) if lab.playback.playing => "footer.pause",
        Some(demo) if demo.has_correct_version() && lab.run.facts().step == demo.last_step => {
            "failure.key-replay"
        }
        Some(demo) if demo.is_failing() || lab.run.facts().step < demo.last_step => "keys.go-on",
        Some(_) => "failure.key-another",
    }
}
