//! Words the pending events, and the *preview*, which says what the selected one would do before it happens.

use crate::model::overview::Tile;
use crate::model::{AnyInFlight, Blockage, Datum, Event, MessageId, UiText, labels};
use crate::session::describe;
use crate::tui::lab::panes::Target;
use crate::tui::lab::panes::drawing::PaneContext;
use crate::tui::lab::panes::explanation::view::predicted_outcome;
use crate::tui::lab::run::LabRun;
use crate::tui::lab::selection::Selection;

/// The messages by row, and otherwise by due time. A timer is listed only while it is next or selected.
pub fn listed_events(run: &LabRun, selection: &Selection) -> Vec<Target> {
    let current = selection.selected_or_next_event(run);
    let mut targets = run.events_by_row();
    targets.retain(|target| matches!(target, Target::Message(_)) || Some(*target) == current);
    targets
}

/// The route and the label of a message.
pub fn message_text(cx: PaneContext<'_>, flight: &AnyInFlight) -> String {
    let message = &*flight.message;
    let names = cx.catalog.names();
    format!(
        "{} {} {}  {}",
        names.of(message.from()),
        cx.theme.glyphs.arrow,
        names.of(message.to()),
        message_label(cx, flight)
    )
}

/// The label of a message with all its entries, and with a plain explanation unless the detailed level is on.
fn message_label(cx: PaneContext<'_>, flight: &AnyInFlight) -> String {
    let catalog = cx.catalog;
    let message = &*flight.message;
    let MessageId(number) = message.id();
    let shown = cx.run.cache().diagram.messages.iter().find(|shown| shown.id == number);
    // A protocol of another crate may have no labels.
    let Some(label) = shown.map(|shown| &shown.label).filter(|label| catalog.has(&label.key)) else {
        let name_in_paper = message.kind().paper_name;
        return format!("{name_in_paper} {}", describe::message_contents(message, catalog.names()));
    };

    // The variant `-whole` of a label lists all entries, where the map shows only some. A list needs no quotation marks.
    let mut whole = UiText::new(format!("{}-whole-unquoted", label.key), label.arguments.clone());
    if let Some(Datum::Entries(entries)) = message.field("entries") {
        let all: Datum = match entries.len() {
            1 => entries.into(),
            _ => labels::list_entries(&entries, &|entry| catalog.names().text(entry)).into(),
        };
        whole = whole.with("all", all);
    }

    let detail_key = format!("{}-detail", label.key);
    if !catalog.has(&detail_key) || catalog.language.is_detailed() {
        return catalog.format(&whole);
    }
    let detail = UiText::new(detail_key, label.arguments.clone());
    catalog.fill("lab.label-detail", &[("label", whole.into()), ("detail", detail.into())])
}

/// Why a message cannot arrive.
pub fn why_undeliverable(cx: PaneContext<'_>, flight: &AnyInFlight) -> Option<UiText> {
    let from = flight.message.from();
    let to = flight.message.to();
    let key = match cx.run.facts().blockage(from, to) {
        _ if flight.held => "lab.delayed",
        Some(Blockage::Down) => "lab.receiver-down",
        Some(Blockage::Cut) => "lab.link-down",
        Some(Blockage::Paused) => "lab.receiver-paused",
        None => return None,
    };
    Some(UiText::plain(key).with("node", to))
}

/// Says which timer fires next, and when.
pub(crate) fn describe_timer(run: &LabRun, target: Target) -> Option<UiText> {
    let Target::Timer { node, index } = target else { return None };
    let (timer, due) = run.facts().node(node)?.timers.get(index)?;
    let time = due.saturating_sub(run.facts().time);
    let key = match timer.is_heartbeat {
        // `→` does not wait for it, so its time would stand still.
        true if run.phases().idle_at == Some(run.cache().moment) => "lab.idle-heartbeat",
        true => "lab.heartbeat",
        false => "lab.timer",
    };
    Some(UiText::plain(key).with("node", node).with("timer", timer.name).with("time", time))
}

/// What `space` does in an idle cluster. The text names the key unless `→` does the same.
pub(crate) fn idle_action_text(cx: PaneContext<'_>, event: &Event) -> String {
    let PaneContext { catalog, run, selection, .. } = cx;
    let text = match event {
        Event::Request(_, command) => {
            let key = if run.automatic_first_request(selection.node).is_some() {
                "lab.next-request"
            } else {
                "lab.idle-request"
            };
            UiText::plain(key).with("value", Tile::named_label(Some(command.as_str()), &run.facts().names))
        }
        Event::Restart(_) => UiText::plain("lab.next-restart"),
        _ => UiText::plain("lab.next-resume"),
    };
    catalog.format(&text.with("node", event.node()))
}

/// The effect of the event that the user has selected, or of crashing the node just selected.
pub fn selected_event_preview(cx: PaneContext<'_>) -> Option<String> {
    let PaneContext { run, selection, panes, .. } = cx;
    if selection.previews_node_crash && run.facts().node(selection.node)?.up {
        return crash_preview(cx);
    }

    let event = run.event_for(selection.event?)?;
    if panes.is_inspecting() && event.message().is_some() {
        // The inspector says the same.
        return None;
    }
    let (step, after) = run.preview(&event)?;
    Some(cx.catalog.fill("lab.preview", &[("effect", predicted_outcome(&step, &*after, cx).into())]))
}

/// Whether a majority would remain after a crash of the selected node, if the protocol needs one.
fn crash_preview(cx: PaneContext<'_>) -> Option<String> {
    let node = cx.selection.node;
    let (_, after) = cx.run.preview(&Event::Crash(node)).filter(|_| cx.run.facts().decides_by_majority())?;
    let after = after.facts();

    // Separate acceptors are a majority even while no proposer is up.
    let acceptors = after.config.acceptors();
    let has_acceptors = after.config.has_separate_roles()
        && acceptors.iter().any(|node| after.connected_to(node).is_majority_of(acceptors));
    let key = if has_acceptors || after.first_recovery_step().is_none() {
        "lab.preview-crash"
    } else {
        "lab.preview-outage"
    };
    Some(cx.catalog.fill(key, &[("node", node.into())]))
}
