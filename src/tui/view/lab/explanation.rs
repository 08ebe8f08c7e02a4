//! Explains the last step: in two lines above the map, and in full, with its causes and effects, in a pane.

use super::with_keys;
use crate::i18n::text_layout::wrap_looks;
use crate::model::{Event, Reason, rule::EXPECTED};
use crate::protocol::news::newly_chosen;
use crate::session::describe;
use crate::sim::Step;
use crate::tui::state::lab::{Related, Relation};
use crate::tui::state::pane::{Pane, Target};
use crate::tui::view::{Context, Painter, TextRow, TextRows};
use ratatui::{layout::Rect, style::Style};

mod phase;
mod statement;

use statement::{OWN_TERM, Statement, statements};

type Spans = Vec<(String, Style)>;

/// Draws as many of the last step's reasons as fit, or at the start what to press.
pub fn draw(painter: &mut Painter<'_>, area: Rect, cx: Context<'_>) {
    let (columns, rows) = (usize::from(area.width), usize::from(area.height));
    let sentences = sentences(cx);
    let mut lines = wrap_looks(&sentences.concat(), columns);
    if lines.len() > rows {
        lines = wrap_looks(&fitting(&sentences, |spans| wrap_looks(spans, columns).len() <= rows), columns);
    }
    for (line, row) in lines.iter().zip(area.rows()) {
        let end = line
            .iter()
            .fold(row.x, |x, (text, style)| painter.write((x, row.y), text, row.right() - x, *style));
        if row.bottom() == area.bottom() && lines.len() > rows {
            let more = cx.theme.glyphs.more;
            let x = end.min(row.right() - 2);
            painter.clear(Rect { x, width: row.right() - x, ..row }, cx.theme.background);
            painter.put(row, (x, row.y), more, cx.theme.dim);
        }
    }
    super::record_click(painter, area, Pane::Now, None);
}

/// The first reason, then what else happened, and then why, as far as the text fits.
fn fitting(reasons: &[Spans], fits: impl Fn(&Spans) -> bool) -> Spans {
    let mut shown: Vec<Spans> = reasons.iter().take(1).cloned().collect();
    for reason in reasons.iter().skip(1) {
        shown.push(first_sentence(reason));
        if !fits(&shown.concat()) {
            shown.pop();
            break;
        }
    }
    for (index, reason) in reasons.iter().enumerate().take(shown.len()).skip(1) {
        let short = std::mem::replace(&mut shown[index], reason.clone());
        if !fits(&shown.concat()) {
            shown[index] = short;
        }
    }
    shown.concat()
}

fn first_sentence(spans: &Spans) -> Spans {
    let mut first = Vec::new();
    for (text, style) in spans {
        let end = [". ", "。"].iter().filter_map(|mark| Some(text.find(mark)? + mark.len())).min();
        first.push((text[..end.unwrap_or(text.len())].into(), *style));
        if end.is_some() {
            break;
        }
    }
    first
}

/// The sentences about the last step, the most important first.
pub fn sentences(cx: Context<'_>) -> Vec<Spans> {
    let (theme, catalog) = (cx.theme, cx.catalog);
    let with_point = |text: &str, style: Style| {
        let (result, why) = text.split_at(describe::point(text));
        [vec![(result.into(), style)], with_keys(&spaced(why), theme.text, theme)].concat()
    };
    if let Some(text) = cx.lab.introduction() {
        return vec![with_point(&catalog.format(&text), theme.strong)];
    }
    if let Some(phase) = cx.lab.explained_phase() {
        let sentences = phase::sentences(phase, cx.lab, catalog).into_iter();
        let first = |is_bug| if is_bug { theme.bad } else { theme.strong };
        let style = |index, is_bug| if index == 0 { first(is_bug) } else { theme.text };
        return sentences
            .enumerate()
            .map(|(index, (text, is_bug))| with_point(&text, style(index, is_bug)))
            .collect();
    }
    let Some(step) = cx.lab.session.history().last() else {
        return vec![with_point(&start(cx), theme.strong)];
    };
    let protocol = cx.lab.facts.profile.name;
    let sentence = |(index, statement): (usize, &Statement<'_>)| {
        let text = statement.text(protocol, catalog);
        let first = if statement.reason.broken.is_some() { theme.bad } else { theme.strong };
        with_point(&text, if index == 0 { first } else { theme.text })
    };
    let mut all: Vec<Spans> =
        statements(main_reasons(step), protocol, Some(cx.lab)).iter().enumerate().map(sentence).collect();
    if all.is_empty() {
        all.push(with_point(&describe::event(step, catalog), theme.strong));
    }
    all.splice(..0, chosen(cx).map(|text| with_point(&text, theme.good().bold())));
    all.extend(describe::sent(step, catalog).map(|sent| vec![(spaced(&sent), theme.dim)]));
    all
}

/// The news that the last step made a value chosen, which is no node's reason.
fn chosen(cx: Context<'_>) -> Option<String> {
    Some(cx.catalog.format(&newly_chosen(cx.lab.facts_before.as_ref()?, &cx.lab.facts)?))
}

/// A sentence with the space that follows it, which Chinese does without.
fn spaced(text: &str) -> String {
    if text.ends_with('。') { text.into() } else { format!("{text} ") }
}

/// What to press before the first step.
fn start(cx: Context<'_>) -> String {
    let (facts, next) = (&cx.lab.facts, cx.lab.next_node());
    let key = format!("lab.start-{}", facts.profile.name);
    // The protocol's own text is about a cluster that starts with empty disks.
    let is_new = cx.lab.session.setup().plants.is_empty() && cx.lab.session.setup().recording.is_none();
    let key = if is_new && next.is_some() && cx.catalog.has(&key) { key.as_str() } else { "lab.start" };
    cx.catalog.fill(key, &[("node", next.into())])
}

/// The reasons of a step that are worth a sentence, the most important first.
fn main_reasons(step: &Step) -> Vec<&Reason> {
    let mut reasons = reasons(step);
    reasons.retain(|reason| reason.broken.is_some() || !is_redundant(reason, step));
    reasons
}

/// Whether another reason of the step already says enough.
fn is_redundant(reason: &Reason, step: &Step) -> bool {
    step.reasons.iter().any(|other| reason.rule.beside.iter().any(|rule| rule.name == other.rule.name))
}

/// The reasons of a step, the most important first.
fn reasons(step: &Step) -> Vec<&Reason> {
    // That an older entry still waits is not the result of a request.
    let is_aside = |reason: &Reason| {
        matches!(step.event, Event::Request(..)) && reason.rule.name == OWN_TERM && reason.broken.is_none()
    };
    let is_reported =
        |reason: &&Reason| reason.says != EXPECTED && !is_redundant(reason, step) && !is_aside(reason);
    let log = step.change.as_ref().and_then(|(_, after)| after.profile.log);
    let is_loss = |reason: &&Reason| reason.looks.iter().any(|it| it.before && Some(it.part.field) == log);
    // Deleted entries matter most, and otherwise the last reason does. The others stay in the order of events.
    let mut reasons: Vec<_> = step.reasons.iter().collect();
    if let Some(index) = reasons.iter().position(is_loss).or_else(|| reasons.iter().rposition(is_reported)) {
        reasons[..=index].rotate_right(1);
    }
    reasons
}

/// The explanation of a step: its result in bold, then the reasoning and its source.
fn explanation_spans(step: &Step, cx: Context<'_>) -> Spans {
    let (theme, catalog, protocol) = (cx.theme, cx.catalog, cx.lab.facts.profile.name);
    let broke =
        step.broke.iter().map(|broken| (format!("{} ", describe::broken(broken, catalog)), theme.bad));
    let mut spans: Spans = broke.collect();
    let all = statements(reasons(step), protocol, Some(cx.lab).filter(|lab| step.number == lab.facts.step));
    for (index, statement) in all.iter().enumerate() {
        let (text, reason) = (statement.text(protocol, catalog), statement.reason);
        let (result, why) = text.split_at(if index == 0 { describe::point(&text) } else { 0 });
        spans.push((result.into(), if reason.broken.is_some() { theme.bad } else { theme.strong }));
        spans.push((spaced(why), theme.text));
        // Sentences from one section share a citation. Scripts know a rule by its name, which is a detail.
        let source = match all.get(index + 1) {
            _ if reason.is_secret() => continue,
            _ if catalog.language.is_detailed() => {
                format!("{} {} {}", reason.rule.cite, theme.glyphs.dot, reason.rule.name)
            }
            Some(next) if next.reason.rule.cite == reason.rule.cite && !next.reason.is_secret() => continue,
            _ => reason.rule.cite.into(),
        };
        spans.push((spaced(&catalog.fill("pane.citation", &[("source", source.into())])), theme.dim));
    }
    if step.reasons.is_empty() {
        spans.push((format!("{} ", describe::event(step, catalog)), theme.strong));
    }
    spans.extend(describe::sent(step, catalog).map(|sent| (sent, theme.dim)));
    spans
}

/// The main reason of a step, or its event.
pub fn result(step: &Step, cx: Context<'_>) -> String {
    match reasons(step).first() {
        Some(reason) => cx.catalog.reason(cx.lab.facts.profile.name, reason),
        None => describe::event(step, cx.catalog),
    }
}

/// The title of the pane with the full explanation.
pub fn title(cx: Context<'_>) -> String {
    let (catalog, shown) = (cx.catalog, &cx.lab.explanation.explained);
    let is_away = shown.moment.is_some_and(|moment| moment != cx.lab.session.history().cursor());
    let title = catalog.get(if is_away || shown.question.is_some() { "pane.then" } else { "pane.now" });
    // Some answers refer to no event.
    if shown.moment.is_none() && shown.question.is_some() {
        return title.into();
    }
    let time = shown.step.as_ref().map_or(cx.lab.facts.time, |step| step.time);
    let values = [("moment", shown.moment.unwrap_or_default().into()), ("time", time.into())];
    format!("{title}   {}", catalog.fill("show.here", &values))
}

/// The full explanation: the question and its answer, the event, and its causes and effects.
pub fn full(cx: Context<'_>, columns: usize) -> Vec<TextRow> {
    let (theme, catalog, explanation) = (cx.theme, cx.catalog, &cx.lab.explanation);
    let (shown, mut rows) = (&explanation.explained, TextRows::new(columns));
    shown.question.iter().for_each(|question| rows.paragraph(&catalog.format(question), theme.strong));
    shown.answer.iter().for_each(|text| rows.paragraph(&catalog.format(text), theme.text));
    match &shown.step {
        Some(step) => {
            if !shown.answer.is_empty() {
                let moment = shown.moment.unwrap_or_default();
                rows.paragraph(
                    &catalog.fill("pane.evidence-step", &[("moment", moment.into())]),
                    theme.accent,
                );
            }
            if let Some(text) = chosen(cx).filter(|_| shown.moment == Some(cx.lab.moment)) {
                rows.paragraph(&text, theme.good().bold());
            }
            rows.spans(&explanation_spans(step, cx));
            if !step.reasons.is_empty() {
                rows.paragraph(&describe::event(step, catalog), theme.dim);
            }
        }
        None if shown.question.is_some() => {}
        None if explanation.back_stack.is_empty() => rows.spans(&with_keys(&start(cx), theme.text, theme)),
        None => rows.paragraph(catalog.get("show.start"), theme.text),
    }
    for (position, link) in shown.links.iter().enumerate() {
        if position == 0 || shown.links[position - 1].relation != link.relation {
            let heading = match link.relation {
                Relation::Cause => "pane.causes",
                Relation::Evidence => "pane.evidence",
                Relation::Effect => "pane.effects",
            };
            rows.target = None;
            rows.paragraph(catalog.get(heading), theme.accent);
        }
        rows.target = Some(Target::Related(position));
        let style = if explanation.selected == Some(position) { theme.highlight } else { theme.dim };
        related(cx, link, style, &mut rows);
    }
    rows.all
}

/// A link to another event: `← 36 n5>n3 vote (m30)`.
fn related(cx: Context<'_>, link: &Related, style: Style, rows: &mut TextRows) {
    let (glyphs, catalog) = (cx.theme.glyphs, cx.catalog);
    let arrow = match link.relation {
        Relation::Cause => glyphs.arrows[4],
        Relation::Evidence => glyphs.selected,
        Relation::Effect => glyphs.arrow,
    };
    let what = match &link.step {
        Some(step) => describe::event(step, catalog),
        None => describe::together(link.what.iter().map(|text| catalog.format(text)), catalog),
    };
    let moment =
        if link.moment == 0 { catalog.get("pane.timeline-start").into() } else { link.moment.to_string() };
    rows.hanging(&format!("{arrow} {moment} "), &what, style);
}
