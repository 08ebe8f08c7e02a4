//! Compares two runs: the same commands with different injected bugs or on another cluster, or another
//! branch.
//!
//! Each moment of the run has a counterpart in the other run. The counterpart comes from the same command
//! rather than the same event, because message numbers differ. A command that is impossible in the other run
//! is skipped, and the reason is recorded. In another branch, the counterpart is the moment with the same
//! step number.
//!
//! The other run has its own history, so comparing roughly doubles the cost of each event and each jump.

use crate::catalog::{self, Setup};
use crate::history::{History, HistoryReader, Moment, MomentId};
use crate::model::{Datum, Diagnostic, Event, Facts, InjectedBug, Profile, UiText};
use crate::sim::script::ScriptCommand;
use crate::sim::script::resolve;
use crate::sim::{Refusal, Simulation, Step, parse};
use std::sync::Arc;

pub mod difference;
pub mod text;

pub use difference::{Aspect, Difference, First, FirstDifferences};

/// The name for a run without injected bugs.
pub const RIGHT: &str = "right";
/// The other run stops following once it has this many more messages in flight than the main run, because no
/// command delivers them.
const MAX_EXTRA_IN_FLIGHT: usize = 1_000;

/// The run to compare with.
#[derive(Clone, Debug, PartialEq)]
pub enum OtherRun {
    /// The same commands with these bugs fixed on or off. Other bugs follow the `break` and `mend` commands.
    Rules(Vec<(&'static InjectedBug, bool)>),
    /// The same commands on another cluster, where they are possible.
    Cluster(Box<Setup>),
    /// Another branch of the same run, by its index.
    Branch(usize),
}

impl OtherRun {
    /// The same commands with exactly these bugs injected.
    pub fn exactly(on: &[&'static InjectedBug], profile: &Profile) -> OtherRun {
        let fixed = profile.bugs().map(|bug| (bug, on.contains(&bug)));
        OtherRun::Rules(fixed.collect())
    }

    /// The same commands with these bugs toggled, relative to the main run's `enabled` bugs.
    pub fn toggled(
        bugs: impl IntoIterator<Item = &'static InjectedBug>,
        enabled: &[&'static InjectedBug],
    ) -> OtherRun {
        OtherRun::Rules(bugs.into_iter().map(|bug| (bug, !enabled.contains(&bug))).collect())
    }

    /// Parses `right`, a comma-separated list of bug names, or a complete `cluster` command.
    pub fn read(
        text: &str,
        profile: &'static Profile,
        enabled: &[&'static InjectedBug],
    ) -> Result<OtherRun, Diagnostic> {
        if text.trim() == RIGHT {
            return Ok(OtherRun::exactly(&[], profile));
        }
        if let Some(line) = parse::parse_cluster(text)? {
            let entry = match &line.protocol {
                Some((name, column)) => catalog::protocol(name).map_err(|error| error.at(*column))?,
                None => catalog::protocol(profile.name)?,
            };
            let mut setup = Setup::new(entry);
            setup.take(&line)?;
            return Ok(OtherRun::Cluster(Box::new(setup)));
        }
        let bug = |name: &str| {
            let names = profile.bugs().map(|bug| bug.name).chain([RIGHT]);
            let unknown = || Diagnostic::unknown("error.twin", name.trim(), names);
            profile.bug(name.trim()).ok_or_else(|| crate::sim::parse::with_bugs(unknown(), profile))
        };
        let bugs = text.split(',').map(bug).collect::<Result<Vec<_>, _>>()?;
        Ok(OtherRun::toggled(bugs, enabled))
    }

    /// The setup of the other run, given that of this one.
    fn setup(&self, run: &Setup) -> Setup {
        let mut own = run.clone();
        match self {
            OtherRun::Cluster(other) => {
                let plants = if other.profile() == run.profile() { own.plants } else { Vec::new() };
                own = Setup::clone(other);
                own.plants = plants;
            }
            OtherRun::Rules(fixed) => {
                own.broken.retain(|bug| self.fixed(bug).is_none());
                own.broken.extend(fixed.iter().filter(|(_, on)| *on).map(|(bug, _)| *bug));
                // A secret bug stays secret unless the comparison fixes every bug.
                own.config.secret &= run.profile().bugs().any(|bug| self.fixed(bug).is_none());
            }
            OtherRun::Branch(_) => {}
        }
        own
    }

    fn fixed(&self, bug: &InjectedBug) -> Option<bool> {
        let OtherRun::Rules(fixed) = self else { return None };
        fixed.iter().find(|(other, _)| *other == bug).map(|(_, on)| *on)
    }

    /// The event to apply in the other run. Bugs that are fixed on or off stay that way.
    fn event(&self, event: Event) -> Event {
        let (Event::Break(bug) | Event::Mend(bug)) = event else { return event };
        match self.fixed(bug) {
            Some(true) => Event::Break(bug),
            Some(false) => Event::Mend(bug),
            None => event,
        }
    }
}

/// A second run that follows the main run, and the differences between them.
#[derive(Debug)]
pub struct Comparison {
    other: OtherRun,
    branch: usize, // the run's branch when last checked
    history: History,
    sides: Vec<Counterpart>, // the counterpart of each moment, the start first
    /// New differences at each moment since the last call of [`Comparison::take_differences`].
    news: Option<Vec<NewDifferences>>,
}

#[derive(Clone, Debug)]
struct Counterpart {
    moment: MomentId,
    refusal: Option<Arc<UiText>>,   // why the line was impossible there
    outcomes: Arc<Vec<Difference>>, // differences in the outcomes of both runs
    firsts: Arc<FirstDifferences>,  // the first differences on the way here
}

/// The differences that first appeared at one moment.
#[derive(Clone, Debug)]
pub struct NewDifferences {
    /// The moment in the main run.
    pub moment: MomentId,
    /// Why the command was impossible in the other run, if it was.
    pub refusal: Option<Arc<UiText>>,
    /// The new differences.
    pub differences: Vec<Difference>,
}

impl Comparison {
    /// Starts a comparison and replays the run so far.
    pub fn new(other: OtherRun, setup: &Setup, run: &History) -> Result<Comparison, Diagnostic> {
        let start = other.setup(setup).start()?;
        Ok(Comparison::begin(other, start, run))
    }

    fn begin(other: OtherRun, start: Box<dyn Simulation>, run: &History) -> Comparison {
        let history = History::new(start);
        let outcome_differences = Arc::new(difference::result_differences(&*run.start(), history.present()));
        let start =
            Counterpart { moment: 0, refusal: None, outcomes: outcome_differences, firsts: Arc::default() };
        let mut all =
            Comparison { other, branch: run.branch_index(), history, sides: vec![start], news: None };
        let mut reader = HistoryReader::new(run, 0);
        for id in 1..=run.len() {
            if let Some(step) = reader.read(run, id) {
                all.take(run, id, reader.sim(), &Arc::new(step));
            }
        }
        all.go(run);
        all
    }

    /// What the main run is compared with.
    pub fn other(&self) -> &OtherRun {
        &self.other
    }

    /// The history of the other run. Its cursor is at the counterpart of the main run's current moment.
    pub fn history(&self) -> &History {
        &self.history
    }

    /// The facts of the other run's current state.
    pub fn facts(&self) -> Facts {
        self.history.present().facts()
    }

    /// The counterpart of a moment: the last one that could be reached.
    pub fn moment(&self, of: MomentId) -> Option<MomentId> {
        self.sides.get(of).map(|side| side.moment)
    }

    /// The other run's step at the current moment, if the command was possible there.
    pub fn last(&self, run: &History) -> Option<&Arc<Step>> {
        self.history.last().filter(|_| run.cursor() > 0 && self.refusal(run.cursor()).is_none())
    }

    /// Why the command of a moment was impossible in the other run.
    pub fn refusal(&self, moment: MomentId) -> Option<&UiText> {
        self.sides.get(moment)?.refusal.as_deref()
    }

    /// The first differences on the way to a moment.
    pub fn firsts(&self, moment: MomentId) -> &FirstDifferences {
        &self.sides.get(moment).unwrap_or(&self.sides[0]).firsts
    }

    /// Takes the differences found since the last call. Collection starts with the first call.
    pub fn take_differences(&mut self) -> Vec<NewDifferences> {
        self.news.replace(Vec::new()).unwrap_or_default()
    }

    /// Repeats the run's newest event.
    pub(super) fn follow(&mut self, run: &History, step: &Arc<Step>) {
        self.branch = run.branch_index();
        if run.cursor() == self.sides.len() {
            self.take(run, run.cursor(), run.present(), step);
        }
    }

    /// Goes to the counterpart of the run's current moment.
    pub(super) fn go(&mut self, run: &History) {
        let from = std::mem::replace(&mut self.branch, run.branch_index());
        if self.other == OtherRun::Branch(self.branch) && from != self.branch {
            // After a switch to the compared branch, compare with the branch that was left.
            *self = Comparison::begin(OtherRun::Branch(from), run.start(), run);
        }
        self.go_to(self.moment(run.cursor()).unwrap_or(0));
    }

    fn go_to(&mut self, target: MomentId) {
        if self.history.cursor() != target {
            self.history.goto(target).expect("its moments are in its own history");
        }
    }

    /// Adds the counterpart of a new moment, and its differences.
    fn take(&mut self, run: &History, id: MomentId, here: &dyn Simulation, step: &Arc<Step>) {
        let Some(moment) = run.moment(id) else { return };
        let before = self.sides[moment.parent].clone();
        self.go_to(before.moment);
        let done = self.act(run, moment, here).map_err(Arc::new);
        let (refusal, there) = (done.as_ref().err().cloned(), done.ok());
        let mut side =
            Counterpart { moment: self.history.cursor(), refusal: refusal.clone(), ..before.clone() };
        // Branches are compared until one of them ends.
        if refusal.is_some() && self.is_branch() {
            return self.sides.push(side);
        }
        let outcome_differences = difference::result_differences(here, self.history.present());
        let mut new: Vec<Difference> = self.line(moment, there.as_deref()).into_iter().collect();
        new.extend(changes([here, self.history.present()], [Some(step), there.as_deref()]));
        new.extend(outcome_differences.iter().filter(|other| !before.outcomes.contains(other)).cloned());
        if new.iter().any(|other| side.firsts.get(other.aspect).is_none()) {
            Arc::make_mut(&mut side.firsts).take(&new, |difference| First {
                moments: (id, side.moment),
                difference: difference.clone(),
                refusal: refusal.as_deref().cloned(),
            });
        }
        if *side.outcomes != outcome_differences {
            side.outcomes = Arc::new(outcome_differences);
        }
        self.sides.push(side);
        if let Some(news) = self.news.as_mut().filter(|_| !new.is_empty()) {
            news.push(NewDifferences { moment: id, refusal, differences: new });
        }
    }

    fn is_branch(&self) -> bool {
        matches!(self.other, OtherRun::Branch(_))
    }

    fn act(&mut self, run: &History, moment: &Moment, here: &dyn Simulation) -> Result<Arc<Step>, Refusal> {
        if let OtherRun::Branch(branch) = self.other {
            let next = self.history.cursor() + 1;
            let event = run.moment_at(branch, next as u64).and_then(|id| run.moment(id));
            let event = event.ok_or_else(|| UiText::plain("compare.ended"))?;
            // Another branch is a single sequence, so one of its moments can be the counterpart of several.
            if next > self.history.len() {
                return self.history.act(&event.event, event.time, event.scheduled);
            }
            self.go_to(next);
            return Ok(self.history.last().expect("an event has made this moment").clone());
        }
        let there = self.history.present();
        let event = match &moment.line {
            ScriptCommand::Restore(node, moment) => {
                self.history.restore(*node, self.moment(*moment).unwrap_or(0))?
            }
            line => resolve::event_of(line, there).expect("the line of a moment makes an event")?,
        };
        let event = self.other.event(event);
        if there.in_flight() > here.in_flight() + MAX_EXTRA_IN_FLIGHT {
            there.check(&event)?;
            return Err(UiText::plain("refusal.twin-left").with("most", MAX_EXTRA_IN_FLIGHT));
        }
        self.history.act(&event, moment.time, false)
    }

    /// The difference when the commands differ or only the main run could execute its command.
    fn line(&self, moment: &Moment, there: Option<&Step>) -> Option<Difference> {
        let line = moment.line.to_string();
        let (what, here, there) = if there.is_none() {
            let what = UiText::plain("compare.line").with("line", line);
            (what, Datum::Word("performed"), Datum::Word("refused"))
        } else {
            let own = self.history.moment(self.history.cursor()).filter(|_| self.is_branch())?;
            (UiText::plain("compare.nth"), line.into(), own.line.to_string().into())
        };
        (here != there).then_some(Difference { aspect: Aspect::Line, what, here, there })
    }
}

/// New differences in the state of nodes and in sent messages.
fn changes(sims: [&dyn Simulation; 2], steps: [Option<&Step>; 2]) -> Vec<Difference> {
    let changes = steps.map(|step| step.and_then(|step| step.change.as_ref()));
    let mut nodes: Vec<_> = changes.iter().flatten().map(|(_, after)| after.id).collect();
    nodes.dedup();
    // The other cluster may be smaller or larger.
    nodes.retain(|id| sims.iter().all(|sim| id.number() <= sim.config().nodes));
    let mut new = Vec::new();
    for id in nodes {
        let [here, there] = [0, 1].map(|side| {
            let change = changes[side].filter(|(_, after)| after.id == id).cloned();
            change.unwrap_or_else(|| (sims[side].node(id), sims[side].node(id)))
        });
        let other = difference::nodes(&here.0, &there.0);
        new.extend(difference::nodes(&here.1, &there.1).into_iter().filter(|now| !other.contains(now)));
    }
    let sent = |step: Option<&Step>| -> Vec<difference::SentMessage> {
        step.iter().flat_map(|step| &step.sent).map(|message| (message.clone(), false)).collect()
    };
    let [here, there] = steps.map(sent);
    new.extend(difference::message_differences(&here, &there));
    new
}

old_names!(session::compare);
