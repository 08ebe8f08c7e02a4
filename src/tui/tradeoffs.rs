//! The screen of a trade-off: a chart for each of two designs, with a cursor at which faults are added and the lab opens.
//!
//! The time axis has [`SLOTS`] *slots* at every size of the screen, and the cursor moves by one of them. After a change,
//! both runs are recomputed in slices, one on each tick, so keys never wait and a web page needs no thread.

use crate::experiments::tradeoffs::time_window::TimeWindow;
use crate::experiments::tradeoffs::{DURATION_MS, Experiment, Fault, FinishedRun, Question, Run};
use crate::i18n::MessageCatalog;
use crate::session::Session;
use crate::sim::script::ScriptCommand;
use command::{Command, MenuKind};
use std::ops::Range;
use std::time::Duration;

mod charts;
pub mod command;
pub(crate) mod keys;
mod menu;
pub(crate) mod text;
pub(crate) mod touch;
pub mod update;
pub(crate) mod view;

const SLOTS: u64 = 48;
const SLOT_MS: u64 = DURATION_MS / SLOTS;
/// The steps of each run in one slice, which takes a few milliseconds.
const SLICE_STEPS: usize = if cfg!(debug_assertions) { 40 } else { 400 };
/// The real time in which the charts grow by one slot.
const SLOT_GROWTH: Duration = Duration::from_millis(60);

#[derive(Debug)]
pub struct Tradeoffs {
    question: &'static Question,
    experiment: Experiment,
    /// The experiment before each change.
    undo: Vec<Experiment>,
    /// The runs that are being computed.
    runs: Option<[Run; 2]>,
    /// The last results. They stay on the screen until new ones are ready.
    records: Option<[FinishedRun; 2]>,
    are_records_current: bool,
    /// The finished runs. The lab takes one without copying it, and they are computed again when it closes.
    sessions: Option<[Session; 2]>,
    /// Whether the lab opens as soon as the runs are ready.
    wants_lab: bool,
    /// For how long the charts have grown, until they are whole.
    growth: Option<Duration>,
    /// The slot of the cursor.
    cursor: u64,
    /// The index of the selected design.
    design: usize,
    /// Whether the text begins with what happened at the cursor. It does once the cursor has moved.
    describes_cursor: bool,
    /// How often the text was paged since it last changed.
    page: usize,
    /// The open menu, and the index of its selected entry.
    pub menu: Option<(MenuKind, usize)>,
}

impl Tradeoffs {
    fn new(question: &'static Question) -> Tradeoffs {
        let experiment = question.experiment();
        Tradeoffs {
            question,
            experiment,
            undo: Vec::new(),
            runs: None,
            records: None,
            are_records_current: false,
            sessions: None,
            wants_lab: false,
            growth: Some(Duration::ZERO),
            cursor: SLOTS / 2,
            design: 0,
            describes_cursor: false,
            page: 0,
            menu: None,
        }
    }

    pub(crate) fn question(&self) -> &'static Question {
        self.question
    }

    pub(crate) fn link(&self) -> String {
        self.question.link(&self.experiment)
    }

    fn cursor_ms(&self) -> u64 {
        self.cursor * SLOT_MS
    }

    fn is_changed(&self) -> bool {
        self.undo.first().is_some_and(|original| *original != self.experiment)
    }

    /// The results of the present experiment, once the charts show all of them.
    fn results(&self) -> Option<&[FinishedRun; 2]> {
        self.records.as_ref().filter(|_| self.are_records_current && self.growth.is_none())
    }

    /// One label for faults of the experiment. It names the leader once the results tell who that was.
    fn fault_label(&self, faults: &[Fault], catalog: &MessageCatalog) -> String {
        Fault::joint_label(faults, self.results().map_or(&[], |records| records.as_slice()), catalog)
    }

    fn grown_slots(&self) -> u64 {
        self.growth.map_or(SLOTS, |time| (time.as_millis() / SLOT_GROWTH.as_millis()) as u64)
    }

    fn moment<'a>(&self, run: &'a FinishedRun, slots: Range<u64>) -> TimeWindow<'a> {
        TimeWindow {
            run,
            span: slots.start * SLOT_MS..slots.end * SLOT_MS,
            request_kind: self.experiment.measured_request_kind(),
        }
    }

    fn at_cursor(&self) -> Option<TimeWindow<'_>> {
        Some(self.moment(&self.results()?[self.design], self.cursor..self.cursor + 1))
    }

    pub(crate) fn finish_chart_animation(&mut self) {
        self.growth = None;
    }

    fn perform(&mut self, command: Command) {
        match command {
            Command::MoveCursor { design, time_slot } => {
                self.design = design;
                self.cursor = time_slot.min(SLOTS - 1);
                self.describes_cursor = true;
                self.page = 0;
            }
            Command::ShowMenu { kind, selected } => self.menu = Some((kind, selected)),
            Command::SetExperiment(experiment) => {
                self.menu = None;
                if *experiment != self.experiment {
                    self.undo.push(self.experiment.clone());
                    self.recompute(*experiment);
                }
            }
            Command::Undo => {
                if let Some(earlier) = self.undo.pop() {
                    self.recompute(earlier);
                }
            }
        }
    }

    fn recompute(&mut self, experiment: Experiment) {
        self.experiment = experiment;
        self.runs = None;
        self.sessions = None;
        self.are_records_current = false;
        self.describes_cursor = false;
        self.page = 0;
    }

    /// Computes a slice of the runs, or else lets the charts grow. Returns true if the screen must be redrawn.
    fn tick(&mut self, time: Duration) -> bool {
        if self.sessions.is_none() {
            return self.compute_slice();
        }

        let Some(grown) = &mut self.growth else { return false };
        *grown += time;
        if self.grown_slots() >= SLOTS {
            self.finish_chart_animation();
        }
        true
    }

    /// Returns whether both runs are complete.
    fn compute_slice(&mut self) -> bool {
        let mut runs = self.runs.take().unwrap_or_else(|| self.experiment.start());
        if runs.each_mut().map(|run| run.advance(SLICE_STEPS)).contains(&false) {
            self.runs = Some(runs);
            return false;
        }

        let [(first_record, first_session), (second_record, second_session)] = runs.map(Run::finish);
        self.records = Some([first_record, second_record]);
        self.sessions = Some([first_session, second_session]);
        self.are_records_current = true;
        true
    }

    pub(crate) fn time_to_next_tick(&self) -> Option<Duration> {
        if self.sessions.is_none() { Some(Duration::ZERO) } else { self.growth.map(|_| SLOT_GROWTH) }
    }

    /// The selected run at the cursor, if the lab was asked for and the run is ready. Its later steps lie ahead.
    fn take_run_for_lab(&mut self) -> Option<Session> {
        let sessions = self.sessions.take_if(|_| self.wants_lab)?;
        self.wants_lab = false;

        let mut session = sessions.into_iter().nth(self.design)?;
        let step = self.at_cursor()?.most_telling_moment(session.history());
        session.run(ScriptCommand::Goto(step), &mut |_| {}).ok()?;
        // If nothing happened in the slot, only the clock has reached it.
        session
            .run(ScriptCommand::SetClock { time_ms: session.now().max(self.cursor_ms()) }, &mut |_| {})
            .ok()?;
        Some(session)
    }
}
