//! Shows the description of the last key: its explanation below the picture, and all of it, with its causes and
//! effects, in a pane.
//!
//! A [`StepDescription`] lists what a node did in one step, as *statements*, each with the rule of the paper that it
//! followed. The *explanation* is a few sentences chosen from it. The pane can also show the answer to a question that
//! the user has asked, with *links* to the steps that are its evidence, causes or effects.

use super::{ExplanationPane, RelatedEvent, Relation};
use crate::explain::step::{Explanation, Statement, StepDescription, Weight};
use crate::i18n::MessageCatalog;
use crate::protocol::classify::{can_campaign, elects_by_ballot};
use crate::session::describe;
use crate::sim::{Simulation, Step};
use crate::tui::lab::panes::drawing::{PaneContext, register_click, spans_with_styled_keys};
use crate::tui::lab::panes::{Pane, Target};
use crate::tui::widgets::paint::{Painter, TextRow, TextRows};
use crate::util::text_layout::wrap_styled;
use ratatui::layout::Rect;
use ratatui::style::Style;
use ratatui::text::Line;
use std::borrow::Cow;

/// The parts of a text, each with its style.
type Spans = Vec<(String, Style)>;

/// Draws as many sentences of the explanation as fit, or at the start what to press.
/// A violation is left out if it has rows of its own.
pub fn draw(painter: &mut Painter<'_>, area: Rect, omits_violation: bool, cx: PaneContext<'_>) {
    let mut lines = caption_lines(cx, area.width.into());
    let height = usize::from(area.height).saturating_sub(lines.len()) as u16;
    if lines.is_empty() || (height > 0 && cx.run.shown_explanation().is_some()) {
        lines.extend(fitting_lines(cx, Rect { height, ..area }, omits_violation));
    }
    let is_cut_off = lines.len() > usize::from(area.height);

    for (line, row) in lines.iter().zip(area.rows()) {
        let mut x = row.x;
        for (text, style) in line {
            x = painter.write((x, row.y), text, row.right() - x, *style);
        }

        // An ellipsis after the last visible line says that the text continues.
        if is_cut_off && row.bottom() == area.bottom() {
            let x = x.min(row.right() - 2);
            painter.clear(Rect { x, width: row.right() - x, ..row }, cx.theme.background);
            painter.put(row, (x, row.y), cx.theme.glyphs.more, cx.theme.dim);
        }
    }
    register_click(painter, area, Pane::Explanation, None);
}

/// The rows that the whole explanation takes, even while it waits for its messages.
pub(crate) fn height(cx: PaneContext<'_>, columns: usize) -> usize {
    let spans = match cx.run.shown_explanation().filter(|_| cx.run.situation_introduction().is_none()) {
        Some(explanation) => [styled(explanation, None, cx), undrawn_messages(cx)].concat(),
        None => sentences(cx),
    };
    caption_lines(cx, columns).len() + wrap_styled(&spans.concat(), columns).len()
}

/// Whether the explanation has to name messages that the trail lacks, and these rows are too few for that.
pub(crate) fn lacks_room(columns: usize, rows: u16, cx: PaneContext<'_>) -> bool {
    !cx.run.cache().trail.undrawn_message_sentences.is_empty() && height(cx, columns) > usize::from(rows)
}

/// The caption that a script gives the step. It gets its rows before the explanation does.
fn caption_lines(cx: PaneContext<'_>, columns: usize) -> Vec<Spans> {
    let caption = cx.run.caption().unwrap_or_default();
    caption.lines().flat_map(|line| wrap_styled(&[(line.to_string(), cx.theme.accent)], columns)).collect()
}

/// Wraps the explanation. If it does not fit, the sent messages are left out, then its least important sentence, and
/// then instead the messages that the trail lacks. If even the outcome would be cut off, its short form stands alone.
fn fitting_lines(cx: PaneContext<'_>, area: Rect, omits_violation: bool) -> Vec<Spans> {
    let columns = usize::from(area.width);
    let mut lines = wrap_styled(&sentences(cx).concat(), columns);
    let Some(explanation) = cx.run.shown_explanation().filter(|_| cx.run.situation_introduction().is_none())
    else {
        return lines;
    };

    let undrawn = undrawn_messages(cx);
    let wrapped = |explanation: &Explanation, omitted: Option<usize>, ending: &[Spans]| {
        wrap_styled(&[styled(explanation, omitted, cx).concat(), ending.concat()].concat(), columns)
    };

    let mut explanation = Cow::Borrowed(explanation);
    if omits_violation
        && explanation.ends_with_violation
        && explanation.main_sentence_index + 1 < explanation.sentences.len()
    {
        explanation.to_mut().sentences.pop();
        explanation.to_mut().ends_with_violation = false;
        lines = wrapped(&explanation, None, &undrawn);
    }

    for ending in [&undrawn[..], &[]] {
        for omitted in [None, explanation.droppable_sentence_index] {
            if lines.len() > usize::from(area.height) {
                lines = wrapped(&explanation, omitted, ending);
            }
        }
    }

    if lines.len() > usize::from(area.height)
        && let Some(gist) = &explanation.short_main_sentence
        && is_outcome_cut_off(&explanation, area, cx.catalog)
    {
        return wrap_styled(&[(gist.render(cx.catalog), outcome_style(gist.weight, cx))], columns);
    }

    // In a single row, the start of another sentence would say nothing.
    if area.height == 1
        && lines.len() > 1
        && let Some(outcome) = explanation.sentences.get(explanation.main_sentence_index)
    {
        return wrap_styled(&[(outcome.render(cx.catalog), outcome_style(outcome.weight, cx))], columns);
    }
    lines
}

/// Whether an area ends before the outcome does, even without the least important sentence.
fn is_outcome_cut_off(explanation: &Explanation, area: Rect, catalog: &MessageCatalog) -> bool {
    let kept = (0..=explanation.main_sentence_index)
        .filter(|index| Some(*index) != explanation.droppable_sentence_index);
    let text = catalog.join_sentences(kept.map(|index| explanation.sentences[index].render(catalog)));
    wrap_styled(&[(text, Style::default())], area.width.into()).len() > usize::from(area.height)
}

/// The sentences of the explanation, in the order of events.
pub fn sentences(cx: PaneContext<'_>) -> Vec<Spans> {
    let PaneContext { theme, catalog, run, .. } = cx;
    // The words wait for the messages that they describe.
    if run.cache().frozen_lane_rows.is_some() {
        return Vec::new();
    }
    if let Some(text) = run.situation_introduction() {
        return vec![spans_with_styled_keys(&catalog.format(&text), theme.text, theme)];
    }
    let Some(explanation) = run.shown_explanation() else {
        return vec![spans_with_styled_keys(&start_advice(cx), theme.text, theme)];
    };

    let mut sentences = styled(explanation, None, cx);
    sentences.extend(undrawn_messages(cx));

    // The detailed level also says what the step sent.
    if catalog.language.is_detailed() && explanation.first_step == run.facts().step {
        let description = run.cache().narration.description();
        let sent = description.and_then(|description| description.describe_sent_messages(catalog));
        sentences.extend(sent.map(|sent| vec![(sent, theme.dim)]));
    }
    sentences
}

/// The sentences about the messages that the last key has ended, and that the trail lacks.
fn undrawn_messages(cx: PaneContext<'_>) -> Vec<Spans> {
    let texts = cx.run.cache().trail.undrawn_message_sentences.iter().map(|text| cx.catalog.format(text));
    texts.map(|text| vec![(spaced(&text, cx.catalog), cx.theme.text)]).collect()
}

/// The sentences of an explanation with their styles, except for the one with the index `omitted`.
fn styled(explanation: &Explanation, omitted: Option<usize>, cx: PaneContext<'_>) -> Vec<Spans> {
    let mut sentences = Vec::new();
    for (index, sentence) in explanation.sentences.iter().enumerate() {
        let style = if index == explanation.main_sentence_index {
            outcome_style(sentence.weight, cx)
        } else if explanation.ends_with_violation && index + 1 == explanation.sentences.len() {
            cx.theme.bad
        } else {
            cx.theme.text
        };

        let text = sentence.render(cx.catalog);
        if !text.is_empty() && Some(index) != omitted {
            sentences.push(vec![(spaced(&text, cx.catalog), style)]);
        }
    }
    sentences
}

/// The style of the outcome, which is red if it is about an injected bug.
fn outcome_style(weight: Weight, cx: PaneContext<'_>) -> Style {
    if weight == Weight::Bug { cx.theme.bad } else { cx.theme.strong }
}

/// A sentence with the space that follows it, which Chinese does without.
fn spaced(text: &str, catalog: &MessageCatalog) -> String {
    if catalog.full_stop().is_ascii() { format!("{text} ") } else { text.into() }
}

/// What to press before the first step.
fn start_advice(cx: PaneContext<'_>) -> String {
    let next_node = cx.run.node_of_next_step(cx.selection.node);
    // In a mission, no request is sent unasked.
    if cx.run.mode().mission().is_some() && next_node.is_none() {
        return cx.catalog.get("mission.start").into();
    }

    let protocol_key = if elects_by_ballot(cx.run.facts().profile, &cx.run.facts().config) {
        "lab.start-elections".into()
    } else {
        format!("lab.start-{}", cx.run.facts().profile.name)
    };

    // The protocol's own text is about a cluster that starts with empty disks.
    let setup = cx.run.session().setup();
    let starts_empty = setup.given_state.is_empty() && setup.recording.is_none();
    let uses_protocol_text = starts_empty && next_node.is_some() && cx.catalog.has(&protocol_key);
    let first_to_time_out = cx.run.session().first_to_time_out();
    if uses_protocol_text && cx.run.facts().has_leaders() && first_to_time_out.len() > 1 {
        return cx.catalog.fill("lab.start-together", &[("names", first_to_time_out.into())]);
    }
    let next_facts = next_node.and_then(|node| cx.run.facts().node(node));
    if uses_protocol_text && next_facts.is_some_and(|node| !can_campaign(node)) {
        return cx.catalog.fill("lab.start-electable", &[("names", first_to_time_out.into())]);
    }
    let key = if uses_protocol_text { protocol_key.as_str() } else { "lab.start" };
    cx.catalog.fill(key, &[("node", next_node.into())])
}

/// The whole description of a step: each thing that its node did with the source of the rule, the main one in bold.
fn description_spans(description: &StepDescription, cx: PaneContext<'_>) -> Spans {
    let PaneContext { theme, catalog, .. } = cx;
    let mut spans = Spans::new();
    for violation in &description.step.violations {
        spans.push((spaced(&describe::violation(violation, catalog), catalog), theme.bad));
    }

    let chosen = description.newly_chosen.iter().map(|chosen| &chosen.statement);
    let statements: Vec<&Statement> = description.actions.iter().chain(chosen).collect();
    for (index, statement) in statements.iter().enumerate() {
        let is_main = std::ptr::eq(*statement, description.main_statement());
        for (position, text) in statement.sentences(catalog).iter().enumerate() {
            let style =
                if is_main && position == 0 { outcome_style(statement.weight, cx) } else { theme.text };
            spans.push((spaced(text, catalog), style));
        }

        if let Some(source) = source(statement, statements.get(index + 1).copied(), cx) {
            let citation = catalog.fill("pane.citation", &[("source", source.into())]);
            spans.push((format!("{citation} "), theme.dim));
        }
    }

    if statements.is_empty() {
        spans.push((spaced(&describe::event(&description.step, catalog), catalog), theme.strong));
    }
    spans.extend(description.describe_sent_messages(catalog).map(|sent| (sent, theme.dim)));
    spans
}

/// The source of a statement's rule. Neighbors from one section share it, unless the rules' names are shown too.
fn source(statement: &Statement, next: Option<&Statement>, cx: PaneContext<'_>) -> Option<String> {
    let rule = statement.rule?;
    let source = crate::session::describe::rule_source(rule, cx.catalog);
    if cx.catalog.language.is_detailed() {
        return Some(format!("{source} {} {}", cx.theme.glyphs.dot, rule.name));
    }

    let is_shared = next.and_then(|next| next.rule).is_some_and(|next| next.citation == rule.citation);
    if is_shared { None } else { Some(source) }
}

/// What a step that has not happened yet would do, in one sentence.
pub fn predicted_outcome(step: &Step, after: &dyn Simulation, cx: PaneContext<'_>) -> String {
    let mut summary = StepDescription::of_preview(cx.run.session().history(), step, after).summary_sentence();
    cx.run.mode().reword_without_hidden_fields(&mut summary.text);
    summary.render(cx.catalog)
}

/// The title of the pane with the full explanation.
pub fn title(pane: &ExplanationPane, cx: PaneContext<'_>) -> String {
    let catalog = cx.catalog;
    let shown = &pane.explained;
    let is_other_step = !pane.back_stack.is_empty();
    let title = catalog.get(if is_other_step || shown.question.is_some() { "pane.then" } else { "pane.now" });

    // Some answers refer to no event.
    if shown.moment.is_none() && shown.question.is_some() {
        return title.into();
    }

    let time = shown.step.as_ref().map_or(cx.run.facts().time, |step| step.time);
    let number = shown.step.as_ref().map_or(0, |step| step.number);
    let values = [("moment", number.into()), ("time", time.into())];
    format!("{title}   {}", catalog.fill("show.here", &values))
}

/// The full explanation: the question and its answer, the event, and its causes and effects.
pub fn full_explanation(pane: &ExplanationPane, cx: PaneContext<'_>, columns: usize) -> Vec<TextRow> {
    let PaneContext { theme, catalog, .. } = cx;
    let shown = &pane.explained;
    let mut rows = TextRows::new(columns);

    if let Some(question) = &shown.question {
        rows.paragraph(&catalog.format(question), theme.strong);
    }
    for text in &shown.answer {
        rows.paragraph(&catalog.format(text), theme.text);
    }

    match &shown.step {
        Some(step) => add_step(pane, cx, step, &mut rows),
        // An answer need not be about any step.
        None if shown.question.is_some() => {}
        None => add_start(pane, cx, &mut rows),
    }

    add_links(pane, cx, &mut rows);
    rows.rows
}

/// Adds the text for the start of the run. If the user is there, and has not just followed a link, it says what to press.
fn add_start(pane: &ExplanationPane, cx: PaneContext<'_>, rows: &mut TextRows) {
    let has_followed_link = !pane.back_stack.is_empty();
    if has_followed_link {
        rows.paragraph(cx.catalog.get("show.start"), cx.theme.text);
    } else {
        rows.spans(&spans_with_styled_keys(&start_advice(cx), cx.theme.text, cx.theme));
    }
}

/// Adds the description of the explained step. After an answer, the step is its evidence.
fn add_step(pane: &ExplanationPane, cx: PaneContext<'_>, step: &Step, rows: &mut TextRows) {
    let PaneContext { theme, catalog, run, .. } = cx;
    let shown = &pane.explained;
    if !shown.answer.is_empty() {
        add_heading(cx, &catalog.fill("pane.evidence-step", &[("moment", step.number.into())]), rows);
    }

    // The description of the explained step is cached.
    let Some(description) = shown.step_description.as_ref().or(run.cache().narration.description()) else {
        return;
    };
    if !description.actions.is_empty()
        && let Some(event) = description.event_in_full(catalog)
    {
        rows.paragraph(&event, theme.dim);
    }
    rows.spans(&description_spans(description, cx));
}

/// Begins a new part of the pane.
fn add_heading(cx: PaneContext<'_>, heading: &str, rows: &mut TextRows) {
    rows.push(Line::default());
    rows.paragraph(heading, cx.theme.accent);
}

/// Adds the links to related steps, with a heading for each kind of relation.
fn add_links(pane: &ExplanationPane, cx: PaneContext<'_>, rows: &mut TextRows) {
    let links = &pane.explained.related_events;
    for (index, link) in links.iter().enumerate() {
        if index == 0 || links[index - 1].relation != link.relation {
            let heading = match link.relation {
                Relation::Cause => "pane.causes",
                Relation::Evidence => "pane.evidence",
                Relation::Effect => "pane.effects",
            };
            rows.click_target = None;
            add_heading(cx, cx.catalog.get(heading), rows);
        }

        rows.click_target = Some(Target::RelatedEvent { index });
        let style = if pane.selected == Some(index) { cx.theme.highlight } else { cx.theme.dim };
        add_link(cx, link, style, rows);
    }
}

/// A link to another event: `← 36 n5>n3 vote (m30)`.
fn add_link(cx: PaneContext<'_>, link: &RelatedEvent, style: Style, rows: &mut TextRows) {
    let catalog = cx.catalog;
    let glyphs = cx.theme.glyphs;
    let left_arrow = cx.theme.arrow(-1.0, 0.0);
    let arrow = match link.relation {
        Relation::Cause => left_arrow,
        Relation::Evidence => glyphs.dot,
        Relation::Effect => glyphs.arrow,
    };
    let description = match &link.step_description {
        Some(description) => description.describe_changes(catalog),
        None => describe::join_with_and(link.description.iter().map(|text| catalog.format(text)), catalog),
    };
    let step = if link.step_number == 0 {
        catalog.get("pane.timeline-start").into()
    } else {
        link.step_number.to_string()
    };
    rows.hanging_paragraph(&format!("{arrow} {step} "), &description, style);
}
