//! A screen of the lab, with the raw steps that have led to it.
//!
//! What a step changed is read from the node's state before and after it, and never from an account or an overview.

use super::steadiness::{Footer, KeyPress};
use crate::screen::course::fair_play::player::has_words_of;
use crate::screen::harness::{App, lab, rows, unframed};
use ratatui::buffer::{Buffer, CellWidth};
use ratatui::layout::Rect;
use ratatui::style::Modifier;
use std::sync::Arc;
use synod::i18n::Language;
use synod::model::overview::Overview;
use synod::model::{AnyEnvelope, Datum, Event, Facts, NodeFacts, NodeId, NodeSet, UiText};
use synod::sim::history::History;
use synod::sim::{Simulation, Step};
use synod::tui::lab::Lab;
use synod::tui::lab::context::Context;
use synod::tui::lab::layout::LabLayout;
use synod::tui::lab::run::cache::ShownTrail;

/// A step, and how it changed its node.
pub struct RawStep {
    pub step: Step,
    /// The changes that the picture has a place for: of the disk, the role, the commit index and the decision.
    pub changes: Vec<(&'static str, String)>,
    /// Whether any variable changed.
    pub has_effect: bool,
    pub sends_refusal: bool,
    /// The type and the fields of the message that it delivered or dropped.
    pub contents: String,
}

/// A second cluster, which follows the lab's.
pub struct RawRun {
    cluster: Box<dyn Simulation>,
    steps: Vec<RawStep>,
}

/// What the lab showed at some time.
pub struct Shown {
    pub facts: Arc<Facts>,
    pub overview: Arc<Overview>,
    pub words: Vec<UiText>,
    pub hint: Option<UiText>,
    pub trail: ShownTrail,
}

pub struct Frame<'a> {
    pub app: &'a App,
    pub lab: &'a Lab,
    pub layout: LabLayout,
    pub buffer: Buffer,
    /// The whole run.
    pub steps: &'a [RawStep],
    /// The screen before the last key.
    pub before: &'a Shown,
    /// The sentence that is printed in bold, if the words are visible.
    pub outcome: Option<UiText>,
    /// The key that has led here, unless playback has.
    pub key: Option<&'a KeyPress>,
    /// The footer of the screen that was checked last.
    pub earlier_footer: Option<&'a Footer>,
}

pub fn is_refusal(message: &dyn AnyEnvelope) -> bool {
    ["refuse", "no"].contains(&message.kind().script_name)
        || message.field(message.kind().outcome_field) == Some(Datum::Flag(false))
}

pub fn is_reply(message: &dyn AnyEnvelope) -> bool {
    let kind = message.kind().script_name;
    kind.ends_with("-reply") || ["promise", "accepted", "refuse", "yes", "no", "done"].contains(&kind)
}

pub fn argument(text: &UiText, name: &str) -> Datum {
    text.arguments.iter().find(|(key, _)| *key == name).map_or(Datum::Nothing, |(_, value)| value.clone())
}

/// Whether a text has this catalog key. A key that has left the catalog fails the test.
#[track_caller]
pub fn has_key(text: &UiText, key: &str) -> bool {
    assert!(Language::En.catalog().has(key), "the catalog has no {key}");
    text.key == key
}

/// A text without spaces and frames, so that it does not matter where its lines break.
fn letters(text: &str) -> String {
    unframed(text).replace([' ', '\n', '`'], "")
}

/// The nodes in an argument of a text.
pub fn named(text: &UiText, name: &str) -> NodeSet {
    match argument(text, name) {
        Datum::Node(node) => NodeSet::from_iter([node]),
        Datum::Nodes(nodes) => nodes,
        _ => NodeSet::default(),
    }
}

/// The writes of a backup, if it has discarded some of them. Its variables alone do not show that.
fn writes_before_loss(before: &NodeFacts, after: &NodeFacts) -> Option<Datum> {
    let field = after.profile.fields.iter().find(|field| field.name == "writes")?;
    let (old, new) = (before.read(field.whole()), after.read(field.whole()));
    (old.log()?.common_prefix_len(new.log()?) < old.log()?.last_index()).then_some(old)
}

impl RawStep {
    fn of(step: Step) -> RawStep {
        let mut changes = Vec::new();
        let mut has_effect = false;
        if let Some((before, after)) = &step.before_and_after {
            for field in after.profile.fields {
                let (old, new) = (before.read(field.whole()), after.read(field.whole()));
                has_effect |= old != new;
                if old != new && (field.is_on_disk() || field.name == "decided") {
                    // Logs that end up equal may have gained different entries.
                    let value = if new.log().is_some() { format!("{old} to {new}") } else { new.to_string() };
                    changes.push((field.name, value));
                }
            }
            // Nodes that end up equal may have lost different writes.
            if let Some(writes) = writes_before_loss(before, after) {
                changes.push(("loss", writes.to_string()));
            }
            if before.status.activity != after.status.activity {
                changes.push(("role", after.status.role_key.into()));
            }
            if before.commit_progress() != after.commit_progress() {
                changes.push(("commit", format!("{:?}", after.commit_progress())));
            }
        }

        let contents = step.message.as_ref().map(|message| {
            let values = message.fields().into_iter().map(|(_, value)| format!(" {value}"));
            message.kind().script_name.to_string() + &values.collect::<String>()
        });
        let sends_refusal = step.sent.iter().any(|reply| is_refusal(&**reply));
        RawStep { step, changes, has_effect, sends_refusal, contents: contents.unwrap_or_default() }
    }

    /// The message that it delivered or dropped.
    pub fn message(&self) -> Option<&dyn AnyEnvelope> {
        self.step.message.as_deref().filter(|_| matches!(self.step.event, Event::Deliver(_) | Event::Drop(_)))
    }

    pub fn delivered(&self) -> Option<&dyn AnyEnvelope> {
        self.message().filter(|_| matches!(self.step.event, Event::Deliver(_)))
    }

    /// The node that handled the event.
    pub fn node(&self) -> Option<NodeId> {
        self.step.before_and_after.as_ref().map(|(node, _)| node.id)
    }

    pub fn is_at(&self, nodes: NodeSet) -> bool {
        self.node().is_some_and(|node| nodes.contains(node))
    }

    /// The names of the protocol's rules that its node followed.
    pub fn rules(&self) -> Vec<&'static str> {
        self.step.reasons.iter().map(|reason| reason.rule.name).collect()
    }

    pub fn has_changed(&self, name: &str) -> bool {
        self.changes.iter().any(|(changed, _)| *changed == name)
    }

    /// Whether its node did what a message asked, and visibly changed.
    pub fn is_grant(&self) -> bool {
        self.delivered().is_some() && !self.changes.is_empty() && !self.sends_refusal
    }
}

impl RawRun {
    pub fn new(history: &History) -> RawRun {
        RawRun { cluster: history.initial_cluster(), steps: Vec::new() }
    }

    pub fn follow(&mut self, history: &History) {
        let path = history.path(history.cursor());
        if path.len() < self.steps.len() {
            self.steps.truncate(path.len());
            (self.cluster, _) = history.replay(history.cursor());
        }
        for moment in path[self.steps.len()..].iter().map(|id| history.moment(*id).unwrap()) {
            self.steps.push(RawStep::of(self.cluster.apply(&moment.event, moment.time).unwrap()));
        }
    }
}

impl Shown {
    pub fn by(lab: &Lab) -> Shown {
        Shown {
            facts: lab.run.facts().clone(),
            overview: lab.run.cache().overview.clone(),
            words: lab.run.explanation_texts(),
            hint: lab.hint.clone(),
            trail: lab.run.cache().trail.clone(),
        }
    }

    pub fn is_same_as(&self, other: &Shown) -> bool {
        self.words == other.words
            && self.overview == other.overview
            && self.trail.rows == other.trail.rows
            && self.trail.recent_after_step == other.trail.recent_after_step
    }
}

impl<'a> Frame<'a> {
    pub fn new(app: &'a App, buffer: Buffer, run: &'a RawRun, before: &'a Shown) -> Frame<'a> {
        let lab = lab(app);
        let layout =
            LabLayout::of_lab(buffer.area, Context { theme: app.theme, catalog: app.catalog(), lab });

        let cells = layout.explanation.positions().map(|position| &buffer[position]);
        let bold: String = cells
            .filter(|cell| cell.modifier.contains(Modifier::BOLD))
            .map(|cell| cell.symbol().trim())
            .collect();
        let is_bold = |text: &UiText| bold.starts_with(&app.catalog().format(text).replace(' ', ""));
        let outcome = lab.run.explanation_texts().into_iter().find(is_bold);
        Frame {
            app,
            lab,
            layout,
            buffer,
            steps: &run.steps,
            before,
            outcome,
            key: None,
            earlier_footer: None,
        }
    }

    pub fn step(&self, number: u64) -> &'a RawStep {
        &self.steps[number as usize - 1]
    }

    /// The steps of the last key.
    pub fn new_steps(&self) -> &'a [RawStep] {
        &self.steps[self.before.facts.step as usize..]
    }

    /// The step whose causes the lab would show.
    pub fn explained(&self) -> &'a RawStep {
        self.step(self.lab.explanation.explained().step.as_ref().unwrap().number)
    }

    /// Whether playback has left the words as they were, after heartbeats that changed nothing.
    pub fn keeps_words(&self) -> bool {
        self.lab.playback.playing
            && self.before.words == self.lab.run.explanation_texts()
            && self.new_steps().iter().all(|step| step.changes.is_empty())
    }

    /// The nodes whose agreement a node needs: its members, or else the acceptors, or else all.
    pub fn voters_of(&self, node: NodeId) -> NodeSet {
        let facts = self.lab.run.facts();
        if let Some(Datum::Nodes(members)) = facts.nodes[node.index()].field("members") {
            return members;
        }
        let script = self.lab.run.session().script();
        let acceptors = script.split_once("acceptors=").and_then(|(_, rest)| rest[..1].parse().ok());
        NodeSet::full(acceptors.unwrap_or(facts.config.nodes))
    }

    pub fn sent(&self) -> impl Iterator<Item = &'a dyn AnyEnvelope> + use<'a> {
        self.steps.iter().flat_map(|raw| &raw.step.sent).map(|message| &**message)
    }

    pub fn in_flight(&self) -> impl Iterator<Item = &'a dyn AnyEnvelope> + use<'a> {
        self.lab.run.facts().messages.iter().map(|flight| &*flight.message)
    }

    /// The text in an area, with a line for each row.
    pub fn text(&self, area: Rect) -> String {
        let mut text = String::new();
        for row in area.rows().filter(|row| !row.is_empty()) {
            let mut cells =
                self.buffer.content[self.buffer.index_of(row.x, row.y)..][..row.width.into()].iter();
            while let Some(cell) = cells.next() {
                text += cell.symbol();
                if cell.cell_width() > 1 {
                    cells.next();
                }
            }
            text.push('\n');
        }
        text
    }

    /// The long and the short form of a text, in the language of the screen.
    #[track_caller]
    pub fn forms(&self, text: &UiText) -> Vec<String> {
        let catalog = self.app.catalog();
        assert!(catalog.has(&text.key), "the catalog has no {}", text.key);
        let keys = [text.key.to_string(), format!("{}-short", text.key)];
        keys.iter().filter(|key| catalog.has(key)).map(|key| catalog.fill(key, &text.arguments)).collect()
    }

    /// Whether an area has a text, in either form.
    #[track_caller]
    pub fn shows(&self, area: Rect, text: &UiText) -> bool {
        let shown = letters(&self.text(area));
        self.forms(text).iter().any(|form| shown.contains(&letters(form)))
    }

    /// Whether a row of an area has the fixed words of a text, in either form and with any values. A row that is
    /// visibly cut off states no value.
    pub fn has_row_like(&self, area: Rect, key: &str) -> bool {
        let catalog = self.app.catalog();
        let keys = [key.to_string(), format!("{key}-short")];
        let mut templates = keys.iter().filter(|key| catalog.has(key)).map(|key| catalog.get(key));
        let text = self.text(area);
        templates.any(|template| text.lines().any(|row| !row.contains('…') && has_words_of(template, row)))
    }

    pub fn whole_text(&self) -> String {
        rows(&self.buffer).join("\n")
    }
}
