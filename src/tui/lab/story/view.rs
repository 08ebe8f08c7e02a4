//! The words at the end of a story: the verdict and the marked step.

use super::{BugStory, StoryVersion};
use crate::experiments::what_if::wording;
use crate::model::UiText;
use crate::tui::lab::context::Context;
use crate::tui::lab::panes::Pane;
use crate::tui::lab::panes::drawing::register_click;
use crate::tui::lab::status::safety;
use crate::tui::widgets::lanes::{RowTag, WholeRunView};
use crate::tui::widgets::paint::Painter;
use crate::tui::widgets::touch::capitalized;
use crate::util::text_layout::wrap_styled;
use ratatui::layout::Rect;
use ratatui::style::Style;

/// The words at the end of a story.
pub struct StoryEnding {
    pub verdict: String,
    pub has_failed: bool,
    tag: RowTag,
    /// What happened in the marked step. Empty if there is none.
    pub reason: String,
}

impl BugStory {
    fn tag(&self) -> RowTag {
        if self.is_failing() { RowTag::BugActs } else { RowTag::RulePreventsHarm }
    }

    pub(crate) fn whole_run_view(&self) -> WholeRunView {
        WholeRunView { tagged_step: self.decisive_step.map(|step| (step, self.tag())) }
    }
}

impl StoryEnding {
    /// `None` unless the picture shows the last step of a story.
    pub fn of(cx: Context<'_>) -> Option<StoryEnding> {
        let Context { catalog, lab, .. } = cx;
        let story = lab.pictured_story().filter(|story| story.last_step == lab.run.facts().step)?;

        let verdict = match (story.version, &story.subject.failing_run, safety::violation(cx.for_pane())) {
            (StoryVersion::WithBugs, Some(finding), _) if story.subject.violated_guarantee.is_none() => {
                capitalized(&wording::describe_failure(finding, catalog))
            }
            (StoryVersion::WithBugs, _, violation) => violation?,
            (StoryVersion::WithoutBugs { .. }, _, Some(violation)) => {
                catalog.fill("algorithm.baseline", &[("verdict", violation.into())])
            }
            (StoryVersion::WithoutBugs { impossible_moves }, _, None) => catalog
                .join_sentences(correct_verdict(story, impossible_moves).map(|text| catalog.format(&text))),
        };
        Some(StoryEnding {
            verdict,
            has_failed: story.is_failing() || lab.run.shown_violation().is_some(),
            tag: story.tag(),
            reason: catalog
                .join_sentences(story.marked_sentences.iter().map(|sentence| sentence.render(catalog))),
        })
    }

    /// The rows in an area of this width, each as its styled parts.
    pub fn lines(&self, columns: usize, cx: Context<'_>) -> Vec<Vec<(String, Style)>> {
        let theme = cx.theme;
        let style = if self.has_failed { theme.bad } else { theme.good().bold() };
        let mut lines = wrap_styled(&[(self.verdict.clone(), style)], columns);
        if !self.reason.is_empty() {
            let tag = (self.tag.word(cx.catalog).to_string(), self.tag.style(theme).reversed());
            lines.extend(wrap_styled(&[tag, (format!(" {}", self.reason), theme.text)], columns));
        }
        lines
    }

    pub fn draw(&self, painter: &mut Painter<'_>, area: Rect, cx: Context<'_>) {
        for (line, row) in self.lines(area.width.into(), cx).iter().zip(area.rows()) {
            let mut x = row.x;
            for (text, style) in line {
                x = painter.write((x, row.y), text, row.right() - x, *style);
            }
        }
        register_click(painter, area, Pane::Explanation, None);
    }
}

/// The sentences about a replay without a violation. Progress and linearizability are not checked in it.
fn correct_verdict(story: &BugStory, skipped: u64) -> impl Iterator<Item = UiText> {
    let verdict = match story.subject.violated_guarantee {
        Some(guarantee) => {
            UiText::plain("failure.holds").with("kind", UiText::plain(format!("guarantee.{guarantee}.name")))
        }
        None => UiText::plain("failure.same-moves"),
    };
    let skipped = (skipped > 0).then(|| UiText::plain("failure.skipped").with("count", skipped));
    std::iter::once(verdict).chain(skipped)
}
