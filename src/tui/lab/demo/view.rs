//! The words at the end of a demo: the verdict and the marked step.

use super::{BugDemo, DemoVersion};
use crate::experiments::what_if::wording;
use crate::model::UiText;
use crate::tui::lab::context::Context;
use crate::tui::lab::panes::Pane;
use crate::tui::lab::panes::drawing::register_click;
use crate::tui::lab::status::safety;
use crate::tui::widgets::lanes::{RowTag, WholeRunView};
use crate::tui::widgets::paint::{Painter, TextRows};
use crate::tui::widgets::touch::capitalized;
use ratatui::layout::Rect;
use ratatui::text::Line;

/// The words at the end of a demo.
pub struct DemoEnding {
    pub verdict: String,
    pub has_failed: bool,
    tag: RowTag,
    /// What happened in the marked step. Empty if there is none.
    pub reason: String,
}

impl BugDemo {
    fn tag(&self) -> RowTag {
        if self.is_failing() { RowTag::BugActs } else { RowTag::RulePreventsHarm }
    }

    pub(crate) fn whole_run_view(&self) -> WholeRunView {
        WholeRunView { tagged_step: self.decisive_step.map(|step| (step, self.tag())) }
    }
}

impl DemoEnding {
    /// `None` unless the picture shows the last step of a demo.
    pub fn of(cx: Context<'_>) -> Option<DemoEnding> {
        let Context { catalog, lab, .. } = cx;
        let demo = lab.pictured_demo().filter(|demo| demo.last_step == lab.run.facts().step)?;

        let verdict = match (demo.version, &demo.subject.failing_run, safety::violation(cx.for_pane())) {
            (DemoVersion::WithBugs, Some(finding), _) if demo.subject.violated_guarantee.is_none() => {
                capitalized(&wording::describe_failure(finding, catalog))
            }
            (DemoVersion::WithBugs, _, violation) => violation?,
            (DemoVersion::WithoutBugs { .. }, _, Some(violation)) => {
                catalog.fill("algorithm.baseline", &[("verdict", violation.into())])
            }
            (DemoVersion::WithoutBugs { impossible_moves }, _, None) => catalog
                .join_sentences(correct_verdict(demo, impossible_moves).map(|text| catalog.format(&text))),
        };
        Some(DemoEnding {
            verdict,
            has_failed: demo.is_failing() || lab.run.shown_violation().is_some(),
            tag: demo.tag(),
            reason: catalog
                .join_sentences(demo.marked_sentences.iter().map(|sentence| sentence.render(catalog))),
        })
    }

    /// The rows in an area of this width.
    pub fn lines(&self, columns: usize, cx: Context<'_>) -> Vec<Line<'static>> {
        let theme = cx.theme;
        let style = if self.has_failed { theme.bad } else { theme.good().bold() };
        let mut rows = TextRows::new(columns);
        rows.spans(&[(self.verdict.clone(), style)]);
        if !self.reason.is_empty() {
            let tag = (self.tag.word(cx.catalog).to_string(), self.tag.style(theme).reversed());
            rows.spans(&[tag, (format!(" {}", self.reason), theme.text)]);
        }
        rows.into_lines()
    }

    pub fn draw(&self, painter: &mut Painter<'_>, area: Rect, cx: Context<'_>) {
        painter.lines(area, &self.lines(area.width.into(), cx));
        register_click(painter, area, Pane::Explanation, None);
    }
}

/// The sentences about a replay without a violation. Progress and linearizability are not checked in it.
fn correct_verdict(demo: &BugDemo, skipped: u64) -> impl Iterator<Item = UiText> {
    let verdict = match demo.subject.violated_guarantee {
        Some(guarantee) => {
            UiText::plain("failure.holds").with("kind", UiText::plain(format!("guarantee.{guarantee}.name")))
        }
        None => UiText::plain("failure.same-moves"),
    };
    let skipped = (skipped > 0).then(|| UiText::plain("failure.skipped").with("count", skipped));
    std::iter::once(verdict).chain(skipped)
}
