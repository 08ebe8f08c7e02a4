//! What the status line says about the bugs of a run and about its guarantees.

use crate::model::clients::LinearizabilityViolation;
use crate::model::{Datum, InjectedBug, UiText};
use crate::session::describe;
use crate::tui::lab::demo::BugDemo;
use crate::tui::lab::panes::drawing::PaneContext;
use crate::tui::widgets::paint::Wording;
use crate::util::text::join;
use ratatui::style::Style;

/// Names the bugs of the demo, if one is open.
pub(super) fn demo_title(cx: PaneContext<'_>) -> Option<(String, Style)> {
    let PaneContext { theme, catalog, run, .. } = cx;
    let demo = run.bug_demo()?;
    let names = match &demo.subject.bugs[..] {
        [] => return None,
        [bug] => catalog.get(&format!("bug.{}.title", bug.name)).to_string(),
        bugs => join(bugs.iter().map(|bug| bug.name), ", "),
    };
    let (key, style) = if demo.is_failing() {
        ("failure.title", theme.warn)
    } else {
        ("failure.title-correct", theme.good())
    };
    Some((catalog.fill(key, &[("name", names.into())]), style))
}

/// Whether the guarantees hold, or the name of the first violated one.
pub fn guarantee_status(cx: PaneContext<'_>, wording: Wording) -> String {
    if cx.run.hides_verdicts() {
        return String::new();
    }
    let catalog = cx.catalog;
    let glyphs = cx.theme.glyphs;
    let violations = match cx.run.shown_violation() {
        Some(named) if cx.run.is_in_bug_demo() => std::slice::from_ref(named),
        _ => &cx.run.facts().safety.violations[..],
    };
    let [first, others @ ..] = violations else {
        // Linearizability is none of the protocol's guarantees, but a check mark would seem to vouch for it.
        if let Some(violation) = cx.run.facts().clients.violation {
            let is_stale = matches!(violation, LinearizabilityViolation::StaleRead { .. });
            return format!(
                "{} {}",
                glyphs.no,
                catalog.get(if is_stale { "status.stale-read" } else { "status.not-linearizable" })
            );
        }

        // With an injected bug, other runs may well be unsafe, so the text says that it is only about this one.
        let key = if cx.run.bug_demo().is_some_and(BugDemo::is_failing) {
            "status.safe-so-far"
        } else if cx.run.facts().injected_bugs.is_empty() {
            "status.safe"
        } else {
            "status.safe-here"
        };
        return wording.format(&UiText::plain(key).with("mark", String::from(glyphs.yes)), catalog);
    };
    let name = UiText::plain("status.violated")
        .with("kind", UiText::plain(format!("guarantee.{}.name", first.guarantee)));
    let name = format!("{} {}", glyphs.no, wording.format(&name, catalog));
    if others.is_empty() {
        return name;
    }
    wording
        .format(&UiText::plain("status.and-others").with("name", name).with("count", others.len()), catalog)
}

/// The names of the injected bugs, unless they are secret; empty if there are none.
pub(crate) fn injected_bugs(cx: PaneContext<'_>, wording: Wording) -> String {
    let facts = cx.run.facts();
    if !facts.config.hides_bugs && facts.injected_bugs.is_empty() {
        return String::new();
    }

    // The list of featured bugs has only their titles.
    let name = |bug: &&InjectedBug| {
        if cx.run.bug_trial().is_some() { cx.catalog.format(&bug.title()) } else { bug.name.into() }
    };
    let key = if facts.config.hides_bugs { "status.secret-bug" } else { "status.bugs" };
    let names = Datum::texts(facts.injected_bugs.iter().map(name));
    let text = UiText::plain(key).with("names", names).with("count", facts.injected_bugs.len());
    wording.format(&text, cx.catalog)
}

/// The violation that the screen names, with its evidence.
pub fn violation(cx: PaneContext<'_>) -> Option<String> {
    Some(describe::violation(cx.run.shown_violation()?, cx.catalog))
}

/// Says that the goal of a trial is reached, if it is.
pub(crate) fn trial_success(cx: PaneContext<'_>, wording: Wording) -> Option<String> {
    let is_reached = cx.run.bug_trial()?.open_goal(cx.run.facts()).is_none();
    let text = wording.format(&"failure.goal-reached".into(), cx.catalog);
    is_reached.then(|| format!("{} {text}", cx.theme.glyphs.yes))
}
