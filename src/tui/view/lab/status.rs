//! The status line, and the row for notices and hints.

use super::{events, timeline_legend};
use crate::model::{NodeSet, ProtocolOption, UiText, text::join};
use crate::session::{Stop, describe};
use crate::tui::state::lab::Notice;
use crate::tui::state::pane::Pane;
use crate::tui::state::{Action, UiCommand};
use crate::tui::view::node_table::TableView;
use crate::tui::view::{Context, Painter, cut, shortened, width};
use ratatui::layout::{Margin, Rect};
use ratatui::style::Style;

/// The maximum number of rows of a notice.
const MAX_NOTICE_ROWS: usize = 3;
const GAP: usize = 3;
/// The facts that a narrow status line leaves out, in this order. The map and the table show them too.
const MINOR_FACTS: [&str; 8] = [
    "status.ballots",
    "status.up",
    "status.term",
    "status.view",
    "table.ballot",
    "status.partitioned",
    "status.links-down",
    "status.coordinator",
];

/// Draws the protocol and the main facts at the left, and the guarantees and the step at the right.
pub fn draw(painter: &mut Painter<'_>, area: Rect, cx: Context<'_>) {
    let (theme, catalog, facts) = (cx.theme, cx.catalog, &cx.lab.facts);
    let protocol = format!("protocol.{}", facts.profile.name);
    let protocol = if catalog.has(&protocol) { catalog.get(&protocol) } else { facts.profile.name };
    let step = catalog.fill("status.step", &[("step", facts.step.into())]);
    let is_safe = facts.ledger.violations.is_empty();
    let row = |(short_summary, short_verdict, dropped): (bool, bool, usize)| {
        // The step goes first, then the protocol, and then the minor facts.
        let (verdict, bugs) = (verdict(cx, short_verdict), injected_bugs(cx, short_verdict));
        let name = if dropped > 1 { "" } else { protocol };
        let step = if dropped > 0 { "" } else { step.as_str() };
        let texts =
            [name.into(), summary(cx, short_summary, dropped.saturating_sub(2)), bugs, verdict, step.into()];
        let needed: usize = texts.iter().filter(|text| !text.is_empty()).map(|text| width(text) + GAP).sum();
        let spare = (usize::from(area.width) + GAP).checked_sub(needed);
        // The room of an omitted fact is not for the seed.
        (texts, spare.map(|spare| if dropped > 2 { 0 } else { spare }))
    };
    let most = 2 + MINOR_FACTS.len();
    let forms =
        [(false, false, 0), (true, false, 0)].into_iter().chain((0..=most).map(|it| (true, true, it)));
    let fitting = forms.map(row).find(|(_, spare)| spare.is_some());
    let ([name, summary, bugs, verdict, step], spare) = fitting.unwrap_or_else(|| row((true, true, most)));
    let setup = Some(setup(cx)).filter(|setup| spare.is_some_and(|spare| width(setup) + GAP <= spare));
    let mut end = area.right();
    let verdict_style = if is_safe { theme.good() } else { theme.bad };
    let right = [
        (step, theme.dim),
        (verdict, verdict_style),
        (bugs, theme.warn),
        (setup.unwrap_or_default(), theme.dim),
    ];
    for (text, style) in right.into_iter().filter(|(text, _)| !text.is_empty()) {
        let text = cut(&text, usize::from(end - area.x), theme.glyphs.more);
        end -= width(&text) as u16;
        painter.put(area, (end, area.y), &text, style);
        end = end.saturating_sub(GAP as u16).max(area.x);
    }
    let toggle = UiCommand::Action(Action::TogglePane(Pane::Guarantees));
    painter.click(Rect { x: end, width: area.right() - end, ..area }, Some(toggle));
    let x = painter.put(area, (area.x, area.y), &name, theme.strong)
        + if name.is_empty() { 0 } else { GAP as u16 };
    painter.put(
        area,
        (x, area.y),
        &cut(&summary, end.saturating_sub(x).into(), theme.glyphs.more),
        theme.text,
    );
}

/// The main facts of the cluster, or the subject of the run if it has one. Leaves out this many [`MINOR_FACTS`].
fn summary(cx: Context<'_>, short: bool, omitted: usize) -> String {
    let (catalog, facts) = (cx.catalog, &cx.lab.facts);
    if !cx.lab.title.is_empty() {
        return describe::sentences(cx.lab.title.iter().map(|text| catalog.format(text)));
    }
    let (all, up) = (facts.nodes.len(), facts.nodes.len() - facts.down().len());
    let up = UiText::plain("status.up").with("count", up).with("all", all);
    let is_cut = facts.cuts.iter().any(|cut| !cut.is_empty());
    let network = match cx.lab.diagram.cut_off() {
        cut_off if cut_off.is_empty() => UiText::plain("status.links-down"),
        cut_off => {
            let names = |nodes: &NodeSet| join(nodes.iter(), ",");
            let groups = join(cx.lab.diagram.rooms.iter().map(names), " | ");
            UiText::plain("status.partitioned").with("groups", groups).with("names", names(&cut_off))
        }
    };
    let unsaved = cx.lab.commands.journal.is_behind().then(|| UiText::plain("kept.not-saved"));
    let qualified = |part: &UiText| crate::why::given::qualify(part.clone(), cx.lab.session.history());
    let parts = unsaved.into_iter().chain(cx.lab.overview.summary.iter().map(qualified));
    let parts = parts.chain([up]).chain(is_cut.then_some(network));
    let parts = parts.filter(|part| !MINOR_FACTS[..omitted].contains(&&*part.key));
    join(parts.map(|part| catalog.format_as(&part, short)), &format!(" {} ", cx.theme.glyphs.dot))
}

/// Whether the guarantees hold, or the name of the first violated one.
pub fn verdict(cx: Context<'_>, short: bool) -> String {
    let (catalog, glyphs) = (cx.catalog, cx.theme.glyphs);
    let [first, others @ ..] = &cx.lab.facts.ledger.violations[..] else {
        return catalog
            .format_as(&UiText::plain("status.safe").with("mark", String::from(glyphs.yes)), short);
    };
    let name = UiText::plain("status.violated").with("kind", format!("guarantee.{}.name", first.guarantee));
    let more = if others.is_empty() { String::new() } else { format!(" +{}", others.len()) };
    format!("{} {}{more}", glyphs.no, catalog.format_as(&name, short))
}

fn injected_bugs(cx: Context<'_>, short: bool) -> String {
    let facts = &cx.lab.facts;
    let names = join(facts.broken.iter().map(|bug| bug.name), ", ");
    let text = UiText::plain(if facts.config.secret { "status.secret-bug" } else { "status.bugs" });
    let text = text.with("names", names).with("count", facts.broken.len());
    if facts.config.secret || !facts.broken.is_empty() {
        cx.catalog.format_as(&text, short)
    } else {
        String::new()
    }
}

/// The options that differ from their defaults, and the seed or the names in a recorded run.
fn setup(cx: Context<'_>) -> String {
    let facts = &cx.lab.facts;
    // The members can change, and the table shows them.
    let is_set =
        |option: &&&ProtocolOption| !facts.config.is(option, option.usual) && option.name != "members";
    let options = facts.profile.choices.iter().filter(is_set);
    let mut parts: Vec<String> =
        options.map(|option| format!("{}={}", option.name, option.get(&facts.config))).collect();
    parts.extend(match &cx.lab.session.setup().recording {
        // Names that cannot be typed are replaced by `n1` and so on.
        Some(recording) => recording.own_names.is_none().then(|| recording.describe_renaming().join("  ")),
        None => Some(cx.catalog.fill("lab.seed", &[("seed", facts.config.seed.into())])),
    });
    parts.join(&format!(" {} ", cx.theme.glyphs.dot))
}

/// The answer to the last key or command, if there is one.
pub fn notice(cx: Context<'_>) -> Option<(String, Style)> {
    let (theme, catalog) = (cx.theme, cx.catalog);
    Some(match cx.lab.notice.as_ref()? {
        Notice::Info(text) => (catalog.format(text), theme.warn),
        Notice::Success(text) => (format!("{} {}", theme.glyphs.yes, catalog.format(text)), theme.good()),
        Notice::Stopped(Stop::Trouble(error)) => (describe::diagnostic(error, catalog), theme.warn),
        Notice::Stopped(Stop::False(failed)) => {
            (describe::failed_expectation(failed, catalog).replace('\n', " "), theme.bad)
        }
        Notice::Text(_) => return None,
    })
}

/// What the focused pane shows, the effect of the selection, the evidence of a violation, or what to try next.
pub fn hint(cx: Context<'_>, short: bool) -> Option<(String, Style)> {
    let suggestion = || Some((cx.catalog.format_as(cx.lab.hint.as_ref()?, short), cx.theme.dim));
    remark(cx, short).or_else(suggestion)
}

/// A hint that takes priority over the suggestion of what to try next.
pub fn remark(cx: Context<'_>, short: bool) -> Option<(String, Style)> {
    let (theme, catalog, lab) = (cx.theme, cx.catalog, cx.lab);
    let about = match lab.panes.focus {
        Pane::Servers => Some(match lab.overview.table.columns.get(lab.panes.heading) {
            Some(column) => catalog.format(&column.about),
            None => {
                let legend = TableView::new(&lab.overview.table).legend(short, theme, catalog);
                catalog.fill("table.about-grid", &[("legend", legend.into())])
            }
        }),
        Pane::Time => Some(timeline_legend::text(cx, short)),
        _ => events::preview(cx),
    };
    let violation =
        lab.facts.ledger.violations.first().map(|first| (describe::broken(first, catalog), theme.bad));
    about.map(|text| (text, theme.text)).or(violation)
}

/// The rows of the notice on this screen.
pub fn notice_lines(cx: Context<'_>, screen: Rect) -> Vec<String> {
    let columns = usize::from(screen.width) - 2;
    notice(cx)
        .map_or(Vec::new(), |(text, _)| shortened(&text, columns, MAX_NOTICE_ROWS, cx.theme.glyphs.more))
}

/// Draws a notice, or else a hint if there is a row for it. A long notice covers the rows next to it.
pub fn draw_notice(painter: &mut Painter<'_>, row: Rect, explanation: Rect, cx: Context<'_>) {
    let (theme, screen) = (cx.theme, painter.buffer.area);
    let columns = usize::from(screen.width) - 2;
    let Some((_, style)) = notice(cx) else {
        // The backticks around keys are not drawn.
        let fits = |text: &str| width(&theme.spell_arrows(text)) - text.matches('`').count() <= columns;
        let fitting = hint(cx, false).filter(|(text, _)| fits(text)).or_else(|| hint(cx, true));
        if let Some((text, style)) = fitting.filter(|_| !row.is_empty()) {
            painter.clear(row, theme.background);
            let text = if fits(&text) { text } else { cut(&text, columns, theme.glyphs.more) };
            let spans = super::with_keys(&text, style, theme);
            let line: ratatui::text::Line<'_> =
                spans.into_iter().map(|(text, style)| ratatui::text::Span::styled(text, style)).collect();
            painter.lines(row.inner(Margin::new(1, 0)), [&line]);
        }
        return;
    };
    let lines = notice_lines(cx, screen);
    let (height, top) = (lines.len() as u16, if row.is_empty() { explanation.y } else { row.y });
    let area = Rect { y: top.min(screen.bottom() - 1 - height), height, ..screen };
    painter.clear(area, if height > 1 { theme.raised } else { theme.background });
    for (line, row) in lines.iter().zip(area.rows()) {
        painter.put(row, (row.x + 1, row.y), line, style);
    }
}
