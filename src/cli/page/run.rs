//! A script as slides, one for each command with an effect. A slide has the latest comment as its caption, the command,
//! and what happened. Single events without a caption, such as those of a saved run, get one slide for each phase. In a
//! handout, the slides of one caption become a single step, with the picture of the last.
//!
//! The script may also be a trace of another Raft implementation, of which only the steps around its first mistake are
//! shown.

use super::lab_picture;
use super::picture::{DiagramRenderer, PictureMarkup};
use super::sheet::{Heading, Sheet, StepContent};
use crate::catalog::Recording;
use crate::cli::args::ClusterArguments;
use crate::cli::report::{self, Failure};
use crate::cli::script::LineReader;
use crate::explain::step::{Explanation, StepDescriber, StepDescription};
use crate::i18n::{Language, MessageCatalog};
use crate::model::{NodeNames, UiText};
use crate::session::{CommandError, Session, describe};
use crate::sim::Step;
use crate::sim::history::MomentId;
use crate::sim::history::timeline::Timeline;
use crate::sim::script::{LocatedText, ScriptCommand};
use crate::tui::lab::playback::transition::EarlierView;
use crate::tui::lab::run::captions;
use crate::tui::lab::{Lab, slide};
use crate::util::text_layout::width;
use minijinja::{Value, context};
use std::collections::BTreeMap;
use std::path::Path;
use std::sync::Arc;

/// The maximum number of animated steps. An animation takes about ten times as long to render as its last frame.
const MAX_ANIMATIONS: usize = 200;
/// The number of steps of a trace that are shown before the wrong one. Only the wrong one has an animation.
const STEPS_BEFORE_WRONG: u64 = 9;
/// The number of steps that are shown from the wrong one on.
const STEPS_FROM_WRONG: u64 = 6;
/// The maximum number of events on a page.
const MAX_EVENTS: u64 = 5000;
const MAX_TITLE_COLUMNS: usize = 50;

#[derive(Default)]
struct Slide {
    /// What its run calls the nodes.
    names: NodeNames,
    /// The paragraphs of the caption.
    remarks: Vec<String>,
    /// Whether the caption is still that of the previous slide.
    continues_caption: bool,
    lines: Vec<String>,
    views: Vec<View>,
    /// The descriptions of the events that the lines caused.
    steps: Vec<StepDescription>,
    /// What the lab says about those events together.
    explanation: Option<Explanation>,
    /// Whether the lines went back in the run.
    is_back: bool,
    /// The state after the lines, as [`LabRun::step_id`](crate::tui::lab::run::LabRun::step_id) gives it.
    origin: (MomentId, usize),
    pictures: BTreeMap<Language, PictureMarkup>,
}

/// A `show` command, and what it prints in each language.
struct View {
    line: String,
    printed: BTreeMap<Language, String>,
}

/// Runs commands in a lab, and collects the slides.
struct Deck<'a> {
    lab: Lab,
    renderer: &'a mut DiagramRenderer,
    languages: Vec<Language>,
    is_handout: bool,
    /// The trace, if the script is one.
    recording: Option<Arc<Recording>>,
    slides: Vec<Slide>,
    /// The caption that is in effect.
    caption: Vec<String>,
    events_left: u64,
    /// The number of steps by which the session is ahead of the last slide.
    steps_without_slide: u64,
}

/// Plays a script. The first step shows the initial cluster with the comments before the first line.
pub fn sheet(
    script: &str,
    renderer: &mut DiagramRenderer,
    is_handout: bool,
    catalog: &MessageCatalog,
) -> Result<Sheet, Failure> {
    let with_detail = catalog.language.is_detailed();
    let mut lines = LineReader::open_reading_pipe_to_end(Some(script))?;
    let is_trace = lines.is_trace();
    let mut session = lines.start_session(None, &ClusterArguments::default())?;
    report::print_notices(&lines.old_format_notice, catalog);

    // Of a trace, only the steps around the first wrong one are shown.
    let recording = if is_trace { session.setup().recording.clone() } else { None };
    let wrong_step = recording.as_deref().map(step_of_interest);
    let mut max_commands = u64::MAX;
    if let Some(wrong_step) = wrong_step {
        skip_steps(&mut session, &mut lines, wrong_step.saturating_sub(STEPS_BEFORE_WRONG + 1))?;
        max_commands = STEPS_BEFORE_WRONG.min(wrong_step) + STEPS_FROM_WRONG;
    }

    let mut deck = Deck {
        lab: slide::open(session),
        renderer,
        languages: Language::all().map(|language| language.with_detail(with_detail)).collect(),
        is_handout,
        recording,
        slides: Vec::new(),
        caption: Vec::new(),
        events_left: MAX_EVENTS,
        steps_without_slide: 0,
    };
    let opening = take_remarks(&mut lines);
    let title = title(script, &opening);
    deck.add(Slide { remarks: opening, ..Slide::default() });
    for _ in 0..max_commands {
        let Some(line) = lines.next_command()? else { break };
        deck.run(line, take_remarks(&mut lines)).map_err(|stop| lines.error_at_last_line(stop))?;
    }
    deck.add_phases().map_err(|stop| lines.error_at_last_line(stop))?;

    // In a script without captions, such as the result of a search, the last comments are no conclusion.
    let conclusion = take_remarks(&mut lines);
    if !conclusion.is_empty() && !deck.caption.is_empty() {
        deck.add(Slide { remarks: conclusion, ..Slide::default() });
    }
    Ok(deck.into_sheet(&title))
}

/// The first paragraph of the opening comment if it is short, or else the name of the file.
fn title(script: &str, opening: &[String]) -> String {
    match opening.first() {
        Some(first) if width(first) <= MAX_TITLE_COLUMNS => first.clone(),
        _ => Path::new(script).file_stem().unwrap_or_default().to_string_lossy().into_owned(),
    }
}

/// The step of a trace that the page is about: the first wrong one, or the start if the trace is correct.
fn step_of_interest(recording: &Recording) -> u64 {
    recording.opening_step.map_or(0, |(wrong_step, _)| wrong_step)
}

/// Replays the first steps of a trace without showing them.
fn skip_steps(session: &mut Session, lines: &mut LineReader, count: u64) -> Result<(), Failure> {
    for _ in 0..count {
        lines.next_command()?;
        session.advance(&mut |_| {}).map_err(|refusal| lines.error_at_last_line(refusal.into()))?;
    }
    Ok(())
}

impl Deck<'_> {
    /// Runs a line that has these comments above it.
    fn run(&mut self, line: String, remarks: Vec<String>) -> Result<(), CommandError> {
        let Some(command) = self.lab.run.session().parse(&line)? else { return Ok(()) };
        let has_caption = !remarks.is_empty() || !self.caption.is_empty();
        let is_shown = !matches!(command, ScriptCommand::SetClock { .. } | ScriptCommand::Expect(_));
        if !has_caption && (!is_shown || names_its_events(&command)) {
            self.steps_without_slide +=
                play(self.lab.run.session_ahead_of_picture(), command, &mut self.events_left)?;
            return Ok(());
        }
        self.add_phases()?;
        if let ScriptCommand::Show(request) = &command {
            return self.show(line, request.as_ref(), remarks);
        }

        let (from, earlier_run) = self.lab.run.step_id();
        let earlier = self.lab.view_before_key();
        let count = play(self.lab.run.session_ahead_of_picture(), command, &mut self.events_left)?;
        let (to, run) = self.lab.run.step_id();
        slide::refresh(&mut self.lab, if run == earlier_run { count as usize } else { 0 });
        let lines = Vec::from_iter(is_shown.then(|| self.location(to).unwrap_or(line)));

        let continues_caption = has_caption && remarks.is_empty();
        if !remarks.is_empty() {
            self.caption = remarks;
        } else if (from, earlier_run) == (to, run)
            && let Some(slide) = self.slides.last_mut()
        {
            slide.lines.extend(lines);
            return Ok(());
        }

        // Without a title, the empty cluster that `given` has replaced is not worth a slide.
        if run != earlier_run {
            self.slides.pop_if(|slide| slide.is_blank());
        }

        let is_back = run == earlier_run && !self.lab.run.session().history().is_ancestor(from, to);
        let steps = self.last_descriptions(count as usize);
        let explanation = if run == earlier_run && count > 0 { self.explain(earlier) } else { None };
        let remarks = self.caption.clone();
        self.add(Slide {
            remarks,
            continues_caption,
            lines,
            steps,
            explanation,
            is_back,
            ..Slide::default()
        });
        Ok(())
    }

    /// Adds what a `show` command prints to the last slide, or to a new one if the command has a caption of its own.
    fn show(
        &mut self,
        line: String,
        request: Option<&LocatedText>,
        remarks: Vec<String>,
    ) -> Result<(), CommandError> {
        let mut printed = BTreeMap::new();
        for &language in &self.languages {
            printed.insert(language, self.lab.run.session().show(request, language.catalog())?);
        }

        if !remarks.is_empty() {
            self.caption.clone_from(&remarks);
            slide::refresh(&mut self.lab, 0);
            self.pause(remarks);
        }
        if let Some(slide) = self.slides.last_mut() {
            slide.views.push(View { line, printed });
        }
        Ok(())
    }

    /// Adds the slide of a question, without verdicts. The slides that have led to the same state lose theirs too.
    fn pause(&mut self, remarks: Vec<String>) {
        let origin = self.lab.run.step_id();
        self.lab.run.pause_at([origin.0].into_iter());
        self.add(Slide { remarks, ..Slide::default() });

        let Some((pause, earlier)) = self.slides.split_last_mut() else { return };
        for slide in earlier.iter_mut().rev().take_while(|slide| slide.origin == origin) {
            slide.pictures.clone_from(&pause.pictures);
            slide.explanation = None;
            slide.steps.clear();
        }
        // A later slide of this state has the answer.
        self.lab.change_run(|editor| editor.end_pauses());
    }

    /// Goes back over the steps that have no slide yet, and adds one for each of their phases.
    fn add_phases(&mut self) -> Result<(), CommandError> {
        if self.steps_without_slide == 0 {
            return Ok(());
        }
        let session = self.lab.run.session_ahead_of_picture();
        let (last_step, now) = (session.cluster().step_count(), session.now());
        session.run(ScriptCommand::Back(std::mem::take(&mut self.steps_without_slide)), &mut |_| {})?;

        while self.lab.run.facts().step < last_step {
            let earlier = self.lab.view_before_key();
            let recorded = last_step - self.lab.run.facts().step;
            let count = slide::replay_phase(&mut self.lab, recorded)?;
            let explanation = self.explain(earlier);
            self.add(Slide { steps: self.last_descriptions(count), explanation, ..Slide::default() });
        }

        // Going back has forgotten any wait after the last step.
        if now > self.lab.run.session().now() {
            let session = self.lab.run.session_ahead_of_picture();
            session.run(ScriptCommand::SetClock { time_ms: now }, &mut |_| {})?;
        }
        Ok(())
    }

    /// The words about the last steps. The picture begins to show those steps.
    fn explain(&mut self, earlier: Option<EarlierView>) -> Option<Explanation> {
        if let Some(view) = earlier.filter(|_| self.is_animated(self.lab.run.cache().moment)) {
            self.lab.start_transition(view);
        }
        self.lab.run.shown_explanation().cloned()
    }

    fn last_descriptions(&self, count: usize) -> Vec<StepDescription> {
        let history = self.lab.run.session().history();
        let timeline = Timeline::of(history);
        let steps =
            timeline.current_step_number().saturating_sub(count as u64) + 1..=timeline.current_step_number();

        let mut reader = StepDescriber::new(history);
        steps.filter_map(|step| reader.describe(timeline.moment_id(step)?)).collect()
    }

    fn is_animated(&self, moment: MomentId) -> bool {
        match &self.recording {
            _ if self.is_handout => false,
            Some(recording) => step_of_interest(recording) == moment as u64,
            None => self.slides.len() <= MAX_ANIMATIONS,
        }
    }

    /// A step of a trace is labeled with its location, because its command is always `step`.
    fn location(&self, moment: MomentId) -> Option<String> {
        let (file, number) = self.recording.as_ref()?.location(moment as u64);
        Some(format!("{}:{number}", Path::new(file).file_name().unwrap_or_default().to_string_lossy()))
    }

    /// Adds a slide that shows the lab as it is now.
    fn add(&mut self, slide: Slide) {
        let pictures = lab_picture::draw(&mut self.lab, &self.languages, self.renderer);
        self.slides.push(Slide {
            pictures,
            names: self.lab.run.session().names().clone(),
            origin: self.lab.run.step_id(),
            ..slide
        });
    }

    fn into_sheet(self, title: &str) -> Sheet {
        let mut sheet =
            Sheet::new(self.languages, |_| Heading { title: title.into(), subtitle: String::new() });
        let session = self.lab.run.session();

        for slides in self.slides.chunk_by(|_, next| self.is_handout && next.continues_caption) {
            let Some(last) = slides.last() else { continue };
            let (moment, run) = last.origin;
            // The map has the branches of the last run. Earlier runs lead up to its start.
            let mapped_moment = if run == session.run_generation() { moment } else { 0 };

            sheet.begin_section(|catalog| catalog.fill("page.moment", &[("moment", moment.into())]));
            sheet.add_step(sheet.next_map_position(mapped_moment, session.history()), |catalog| {
                let passages: Vec<Value> = slides.iter().map(|slide| slide.text(catalog)).collect();
                StepContent {
                    text: context! { remarks => last.remarks.clone(), passages },
                    picture: last.pictures.get(&catalog.language).cloned().unwrap_or_default(),
                }
            });
        }
        sheet
    }
}

impl Slide {
    /// Whether it has nothing but its picture.
    fn is_blank(&self) -> bool {
        self.remarks.is_empty() && self.lines.is_empty() && self.views.is_empty() && self.steps.is_empty()
    }

    /// The template's values for the text below the caption. Several events are summed up, and listed only on request.
    fn text(&self, catalog: &MessageCatalog) -> Value {
        let catalog = &catalog.with_names(&self.names);
        let mut events: Vec<String> = self.steps.iter().map(|step| step.paragraph(catalog)).collect();
        let only_event = if events.len() == 1 { events.pop() } else { None };
        // A single command is explained in full, and a phase as briefly as in the lab.
        let summary = only_event.filter(|_| !self.lines.is_empty()).or_else(|| self.summary(catalog));
        let all_events = catalog.fill("page.all-events", &[("count", events.len().into())]);

        let violations = self.steps.iter().flat_map(|description| &description.step.violations);
        let broken: Vec<String> =
            violations.map(|violation| describe::violation(violation, catalog)).collect();

        let mut views = Vec::new();
        for View { line, printed } in &self.views {
            let rows: Vec<String> = printed[&catalog.language].lines().map(String::from).collect();
            views.push(context! { line, rows });
        }
        context! { is_back => self.is_back, lines => self.lines.clone(), summary, broken, all_events, events, views }
    }

    /// The explanation without a violation, which has a paragraph of its own.
    fn summary(&self, catalog: &MessageCatalog) -> Option<String> {
        let explanation = self.explanation.as_ref()?;
        let count = explanation.sentences.len() - usize::from(explanation.ends_with_violation);
        Some(
            catalog.join_sentences(
                explanation.sentences[..count].iter().map(|sentence| sentence.render(catalog)),
            ),
        )
    }
}

/// Takes the comments that were skipped since the last call, as paragraphs.
fn take_remarks(lines: &mut LineReader) -> Vec<String> {
    captions::paragraphs(&std::mem::take(&mut lines.skipped_lines))
}

/// Whether a command spells out what happens, as those of a saved run do, and does not leave that to the scheduler.
fn names_its_events(command: &ScriptCommand) -> bool {
    matches!(
        command,
        ScriptCommand::Event(_)
            | ScriptCommand::AtEachNode(_)
            | ScriptCommand::Message(..)
            | ScriptCommand::Messages(..)
    )
}

/// Runs a command and returns the number of its steps. Fails if the page would get too many events.
fn play(session: &mut Session, command: ScriptCommand, events_left: &mut u64) -> Result<u64, CommandError> {
    let mut count = 0;
    let listener = &mut |_: &Arc<Step>| count += 1;
    let is_finished = match session.start_multi_step(&command)? {
        Some(mut multi_step) => session.continue_multi_step(&mut multi_step, *events_left, listener)?,
        None => {
            session.run(command, listener)?;
            true
        }
    };

    if !is_finished || count > *events_left {
        return Err(UiText::plain("page.long").with("most", MAX_EVENTS).into());
    }
    *events_left -= count;
    Ok(count)
}
