//! Handles commands and elapsed time in practice.
//!
//! A *case* is one question, usually about what a node should do with a message. There are three games: a *round* of
//! questions with feedback, which also serves as the placement test; a *night shift*, in which the learner answers for
//! one node of a running cluster; and *sabotage*, in which the learner looks for the harmful answer.
//!
//! Each question moves through the [`Phase`]s: it is asked, answered and explained. The *outcome* of a wrong answer
//! is what it leads to, in the case that was asked or else in another one. Finding a case or an outcome takes a
//! search. That runs in the background, and [`tick`] collects its result.

use super::{AnsweredQuestion, Mistake, MistakeSource, Phase, Practice, PracticeMode};
use crate::model::{Diagnostic, Event, UiText};
use crate::session::Session;
use crate::sim::script::ScriptCommand;
use crate::teaching::lesson::cards::card;
use crate::teaching::lesson::course::NextInCourse;
use crate::teaching::practice::{
    Consequence, LessonCases, MasteryByRule, NightShift, PracticeCase, PracticeRound, PracticeRule,
    SABOTAGE_CASES, Sabotage, WrongAnswerOutcome, all_rules, one_node_rule,
};
use crate::teaching::progress::status::lesson_of_rule;
use crate::tui::action::UiCommand;
use crate::tui::app::screens::Screen;
use crate::tui::app::{State, store};
use crate::tui::home::navigation::{leave_practice, show_home};
use crate::tui::lab::mode::Mode;
use crate::tui::lab::{Lab, Notice};
use crate::tui::lesson;
use crate::tui::lesson::update::FRAME_INTERVAL;
use crate::tui::list::{first_selection, step_wrapping};
use crate::tui::widgets::playback::Playback;
use crate::util::background::{IS_OPTIMIZED, run_or_spawn, spawn};
use std::sync::Arc;
use std::time::Duration;

/// How many random runs to try before the search for a case moves to the background. Most cases need fewer. Without
/// optimization, even one can delay a key noticeably.
const FOREGROUND_RUNS: usize = if IS_OPTIMIZED { 30 } else { 0 };
/// In a lesson, `space` confirms the answer that a digit has selected. Here the digit answers, so a `space` that follows
/// this soon is that habit, and not the wish to leave a verdict unread.
const CONFIRMATION_TIME: Duration = Duration::from_secs(1);

/// Begins a round about these rules, or about all of Raft. An interrupted round continues.
pub fn open_round(state: &mut State, about: Vec<PracticeRule>) {
    let rules = if about.is_empty() { all_rules(crate::catalog::DEFAULT_PROTOCOL).collect() } else { about };
    if !resume(state, |paused| paused.is_about(&rules)) {
        let mastery = store(state).progress().practice_mastery();
        let seed = seed(&mastery, state.today);
        begin_round(state, PracticeRound::for_rules_deferred(seed, rules, &mastery, state.today));
    }
}

/// Begins the placement test.
pub fn open_placement_test(state: &mut State) {
    state.paused_practice = None;
    let seed = seed(&store(state).progress().practice_mastery(), state.today);
    begin_round(state, PracticeRound::placement_test(seed));
}

/// Pauses the open lesson for the cases that follow it, and begins after the `skipped` ones, or where it was left.
pub(crate) fn open_lesson_cases(state: &mut State, cases: &'static LessonCases, skipped: usize) {
    state.paused_lesson = state.screens.close_lesson();
    if !resume(state, |paused| paused.lesson_cases() == Some(cases)) {
        begin_round(state, PracticeRound::after_lesson(cases, skipped));
    }

    // The rule's own lesson may be an optional one, or the learner may have come by a link.
    let of_rule = one_node_rule(&cases.rule).and_then(lesson_of_rule);
    let taken = of_rule.filter(|card| !store(state).progress().status(&card.id).is_still_to_take());
    if let (Some(practice), Some(lesson)) = (state.screens.practice_mut(), &state.paused_lesson) {
        practice.lesson_to_review = taken.or(card(lesson.id()));
    }
}

/// Begins a night shift, or continues an interrupted one.
pub fn open_night_shift(state: &mut State) {
    if !resume(state, |paused| matches!(paused.mode, PracticeMode::NightShift(_))) {
        let night = NightShift::new(game_seed(state));
        begin(state, night.map(|night| PracticeMode::NightShift(night.into())));
    }
}

/// Begins a sabotage game, and starts to look for its first case.
pub fn open_sabotage(state: &mut State) {
    let game = Sabotage::new(game_seed(state));
    begin(state, game.map(|game| PracticeMode::Sabotage(game.into())));
    next_case(state);
}

/// Continues whatever was interrupted if it is wanted, and otherwise discards it. Returns whether it continues.
fn resume(state: &mut State, is_wanted: impl Fn(&Practice) -> bool) -> bool {
    let Some(paused) = state.paused_practice.take().filter(|paused| is_wanted(paused)) else { return false };
    state.screens.open(Screen::Practice(paused));
    true
}

fn begin_round(state: &mut State, round: Result<PracticeRound, Diagnostic>) {
    begin(state, round.map(|round| PracticeMode::Round(round.into())));
    next_case(state);
}

/// Advances to the next case, in the background if it is hard to find.
fn next_case(state: &mut State) {
    let Some(practice) = state.screens.practice_mut() else { return };
    // The saboteur's cases always need long searches, so those start in the background.
    let foreground_runs = if practice.round().is_some() { FOREGROUND_RUNS } else { 0 };

    match run_or_spawn(draw_case(practice.mode.clone()), foreground_runs) {
        Ok(drawn) => set_case(practice, drawn, &mut state.notice),
        Err(search) => practice.phase = Phase::FindingCase(search),
    }
}

/// Returns the game with its next case. A night shift brings its own cases.
async fn draw_case(mut mode: PracticeMode) -> Result<PracticeMode, UiText> {
    let drawn = match &mut mode {
        PracticeMode::Round(round) => round.advance_async().await,
        PracticeMode::Sabotage(game) => game.find_next_case().await,
        PracticeMode::NightShift(_) => Ok(()),
    };
    drawn.map(|()| mode).map_err(|error| error.message)
}

/// Asks the case that was drawn, or ends the round if there is none.
fn set_case(practice: &mut Practice, drawn: Result<PracticeMode, UiText>, notice: &mut Option<UiText>) {
    match drawn {
        Ok(mode) => {
            practice.mode = mode;
            practice.phase = Phase::Asking;
        }
        Err(reason) => {
            *notice = Some(reason);
            practice.phase = Phase::End;
        }
    }
}

/// The seed of a game. Games do not change the learner's progress, so their number makes each seed a new one.
fn game_seed(state: &mut State) -> u64 {
    state.games_started += 1;
    seed(&store(state).progress().practice_mastery(), state.today) + state.games_started
}

/// A seed that changes with the day and with every answer, so that there are always new cases.
fn seed(mastery: &MasteryByRule, today: u64) -> u64 {
    let questions_asked: u64 = mastery.rules.values().map(|rule| u64::from(rule.asked)).sum();
    (today << 16) | questions_asked
}

/// Opens a new round or game, or says why it could not be created.
fn begin(state: &mut State, mode: Result<PracticeMode, Diagnostic>) {
    match mode {
        Ok(mode) => state.screens.open(Screen::Practice(Box::new(Practice::new(mode)))),
        Err(error) => state.notice = Some(error.message),
    }
}

/// Performs a command in practice. Except for scrolling, each one returns to the top of the text.
pub fn perform(state: &mut State, command: &UiCommand) {
    let Some(practice) = state.screens.practice_mut() else { return };
    let scrolled = std::mem::take(&mut practice.scroll);
    let is_confirmation = !std::mem::take(&mut practice.confirm_time_left).is_zero();
    match command {
        UiCommand::Continue | UiCommand::ScrollDown if is_confirmation => {}
        UiCommand::OpenIndex(index) if practice.is_asking() => {
            practice.confirm_time_left = CONFIRMATION_TIME;
            answer(state, *index);
        }
        UiCommand::Back => return_to_verdict(practice),
        UiCommand::ScrollDown => practice.scroll = scrolled + state.hit_map.rows_shown(),
        UiCommand::SelectIndex(index) if practice.is_asking() => answer(state, *index),
        UiCommand::MoveSelection { by } if practice.is_asking() => {
            let count = practice.current_question().answers().count();
            let next = practice
                .selected_answer
                .map_or(first_selection(*by, count), |selected| step_wrapping(selected, *by, count));
            practice.selected_answer = Some(next);
        }
        UiCommand::Continue | UiCommand::NextLesson => advance(state),
        UiCommand::ReplayAnimation => {
            if let Some(mistake) = mistake_mut(practice) {
                mistake.playback.time = Duration::ZERO;
            }
        }
        UiCommand::ToggleMessageFields => practice.shows_message_fields = !practice.shows_message_fields,
        UiCommand::OpenSelected => {
            if let Some(card) = practice.related_lesson() {
                lesson::update::open_from_practice(state, card);
            }
        }
        UiCommand::OpenLab => open_lab(state),
        UiCommand::Close => match running_animation(practice) {
            Some(playback) => playback.finish(),
            None => leave(state),
        },
        _ => {}
    }
}

/// Returns to where practice was opened. An unfinished round can be resumed later.
fn leave(state: &mut State) {
    let has_more = |practice: &Practice| match practice.lesson_cases() {
        Some(_) => practice.round().is_some_and(|round| !round.is_over()),
        None => !practice.is_over() && !practice.is_placement_test(),
    };
    let paused = state.screens.close_practice().filter(|practice| has_more(practice));
    leave_practice(state);

    if let Some(round) = paused.as_ref().and_then(|practice| practice.round()) {
        let question_number = round.question_number().max(1);
        state.notice = Some(
            UiText::plain("round.left").with("task", question_number).with("tasks", round.question_count()),
        );
    }
    state.paused_practice = paused;
}

/// Gives the answer with this index. In an ordinary round, it is recorded in the learner's progress.
fn answer(state: &mut State, index: usize) {
    let reduced_motion = state.reduced_motion;
    let Some(practice) = state.screens.practice_mut() else { return };
    let correct_index = practice.current_question().correct_index();
    let is_right = index == correct_index;
    // The placement test does not count as practice of a rule.
    let to_record = if practice.is_placement_test() {
        None
    } else {
        practice.round().and_then(|round| round.unanswered_rule_and_trap())
    };

    practice.previous_question = None;
    practice.selected_answer = Some(index);
    practice.phase = match &mut practice.mode {
        PracticeMode::NightShift(night) => {
            let night = NightShift::clone(night);
            Phase::RunningNightShift(spawn(async move { Box::new(night.answer_async(index).await) }))
        }
        PracticeMode::Sabotage(game) => {
            // Whichever answer was chosen, the animation shows the harmful one.
            game.answer(index);
            let harmful = game.harmful_answer_index();
            let Some(aftermath) = game.consequences(harmful).cloned() else { return };
            consequence_phase(aftermath, game.case(), harmful, reduced_motion)
        }
        PracticeMode::Round(round) => {
            round.record_answer(is_right);
            if is_right { Phase::Correct } else { find_consequence(round, index) }
        }
    };

    let ends_lesson_cases =
        practice.lesson_cases().is_some() && practice.round().is_some_and(PracticeRound::is_over);
    if ends_lesson_cases {
        lesson::update::pass_cases(state);
    }
    if let Some((rule, trap)) = to_record {
        let today = state.today;
        let warning = store(state).record_answer(rule, trap, is_right, today);
        state.notice = warning.or(state.notice.take());
    }
}

/// Starts the search for what a wrong answer leads to. Only a question about one node has a run to continue.
fn find_consequence(round: &PracticeRound, index: usize) -> Phase {
    let Some(case) = round.question().case().cloned() else { return Phase::WrongClusterAnswer };
    Phase::FindingConsequence(spawn(
        async move { Arc::new(WrongAnswerOutcome::of_async(&case, index).await) },
    ))
}

/// Does what `space` does in the current phase.
fn advance(state: &mut State) {
    let reduced_motion = state.reduced_motion;
    let Some(practice) = state.screens.practice_mut() else { return };

    match &practice.phase {
        Phase::RunningNightShift(_) | Phase::FindingCase(_) => {}
        Phase::Asking => {
            if let Some(index) = practice.selected_answer {
                answer(state, index);
            }
        }
        Phase::HarmlessMistake(aftermath) if aftermath.in_other_case.is_some() => {
            practice.phase = selected_consequence_phase(aftermath.clone(), practice, reduced_motion);
        }
        Phase::End if practice.is_placement_test() => {
            let start = practice.recommended_start.unwrap_or(NextInCourse::ClosingPage);
            leave(state);
            // The test has led into the course, so that is where its lessons return to.
            show_home(state);
            lesson::update::open_in_course(state, start);
        }
        Phase::End => match &practice.mode {
            PracticeMode::Round(round) => {
                let rules = round.rules().to_vec();
                open_round(state, rules);
            }
            PracticeMode::NightShift(_) => open_night_shift(state),
            PracticeMode::Sabotage(_) => open_sabotage(state),
        },
        Phase::Correct
        | Phase::WrongClusterAnswer
        | Phase::FindingConsequence(_)
        | Phase::HarmlessMistake(_)
        | Phase::ShowingConsequence(_) => leave_feedback(state),
    }
}

/// Goes from the feedback on an answer to the next case, or to the result after the last one.
fn leave_feedback(state: &mut State) {
    let Some(practice) = state.screens.practice_mut() else { return };
    let phase = std::mem::replace(&mut practice.phase, Phase::Asking);
    if let Phase::ShowingConsequence(mistake) = &phase {
        practice.last_mistake = Some(Mistake::clone(mistake));
    }
    practice.previous_question = Some(AnsweredQuestion {
        mode: practice.mode.clone(),
        selected: practice.selected_answer.take(),
        phase,
    });

    match &practice.mode {
        PracticeMode::Round(round) if !round.is_over() => next_case(state),
        PracticeMode::Sabotage(game) if game.case_number() < SABOTAGE_CASES => next_case(state),
        PracticeMode::Round(_) if practice.lesson_cases().is_some() => {
            leave(state);
            lesson::update::open_next(state);
        }
        PracticeMode::Round(_) | PracticeMode::Sabotage(_) => end(state),
        PracticeMode::NightShift(_) => {}
    }
}

/// Shows the last verdict again. Cases are drawn from the game's seed, so the same question follows it.
fn return_to_verdict(practice: &mut Practice) {
    let Some(AnsweredQuestion { mode, selected, phase }) = practice.previous_question.take() else { return };
    practice.mode = mode;
    practice.selected_answer = selected;
    practice.phase = phase;
}

/// Shows the result, with the animation of the mistake.
fn end(state: &mut State) {
    let reduced_motion = state.reduced_motion;
    let Some(practice) = state.screens.practice_mut() else { return };
    practice.phase = Phase::End;
    if !reduced_motion && let Some(mistake) = &mut practice.last_mistake {
        mistake.playback.time = Duration::ZERO;
    }
    if practice.is_placement_test() {
        mark_known_lessons(state);
    }
}

/// Marks the lessons that the test showed to be known, unless they were begun, and finds the first one to take.
fn mark_known_lessons(state: &mut State) {
    let Some(round) = state.screens.practice().and_then(|practice| practice.round()) else { return };
    for lesson in round.known_lessons() {
        let notice =
            store(state).update_lesson(lesson, |record| record.known_from_test |= record.task.is_none());
        state.notice = notice.or(state.notice.take());
    }

    let first = store(state).progress().course().remaining().next();
    if let Some(practice) = state.screens.practice_mut() {
        practice.recommended_start = Some(first.map_or(NextInCourse::ClosingPage, NextInCourse::Lesson));
        // The last page is about where to start.
        practice.last_mistake = None;
    }
}

/// Opens the run with the answer's consequence at the step of the answer, with an explanation on top.
fn open_lab(state: &mut State) {
    let Some(mistake) = state.screens.practice().and_then(|practice| practice.mistake()) else { return };
    let Some(example) = mistake.example_run() else { return };
    let mut session = example.session.copy_until(example.session.history().cursor());
    let answered = answer_moment(&session, example.before_wrong_answer);
    let result = session.run(ScriptCommand::Goto(answered), &mut |_| {});
    debug_assert!(result.is_ok(), "the run has been there");

    let heading = UiText::plain("round.lab").with("node", mistake.learner_node);
    let mut lab = Lab::with_side_journal(session, &state.settings);
    lab.selection.choose_node(mistake.learner_node);
    lab.run.set_mode(Mode::Free { title: vec![heading, mistake.answer.clone()] });
    lab.notice = Some(Notice::Info(UiText::plain("round.lab-keys")));
    state.screens.open(Screen::Lab(Box::new(lab)));
}

/// The first step after `begin` that is not a bug being toggled.
fn answer_moment(session: &Session, begin: usize) -> usize {
    let history = session.history();
    for moment in history.path(history.cursor()) {
        let event = history.moment(moment).map(|moment| &moment.event);
        if moment > begin && !matches!(event, Some(Event::InjectBug(_) | Event::FixBug(_))) {
            return moment;
        }
    }
    begin
}

/// The animation of a mistake, while it is playing.
fn running_animation(practice: &mut Practice) -> Option<&mut Playback> {
    let playback = &mut mistake_mut(practice)?.playback;
    if playback.is_over() { None } else { Some(playback) }
}

fn mistake_mut(practice: &mut Practice) -> Option<&mut Mistake> {
    match &mut practice.phase {
        Phase::ShowingConsequence(mistake) => Some(mistake),
        Phase::End => practice.last_mistake.as_mut(),
        _ => None,
    }
}

/// Collects the result of a search, or advances the animation. Returns true if the screen must be redrawn.
pub fn tick(
    practice: &mut Practice,
    time: Duration,
    reduced_motion: bool,
    notice: &mut Option<UiText>,
) -> bool {
    practice.confirm_time_left = practice.confirm_time_left.saturating_sub(time);
    match &practice.phase {
        Phase::FindingConsequence(search) => {
            let (Some(aftermath), _) = search.poll() else { return false };
            let harms_in_this_case = matches!(aftermath.in_this_case, Consequence::Harm(_));
            practice.phase = if harms_in_this_case {
                selected_consequence_phase(aftermath, practice, reduced_motion)
            } else {
                Phase::HarmlessMistake(aftermath)
            };
        }
        Phase::FindingCase(search) => {
            let (Some(drawn), _) = search.poll() else { return false };
            set_case(practice, drawn, notice);
        }
        Phase::RunningNightShift(search) => {
            let (Some(night), _) = search.poll() else { return false };
            resume_night(practice, night, reduced_motion);
        }
        _ => {
            let Some(playback) = running_animation(practice) else { return false };
            playback.time += time;
        }
    }
    true
}

/// The consequences of the selected answer as an animation.
fn selected_consequence_phase(
    aftermath: Arc<WrongAnswerOutcome>,
    practice: &Practice,
    reduced_motion: bool,
) -> Phase {
    let index = practice.selected_answer.unwrap_or_default();
    match practice.current_question().case() {
        Some(case) => consequence_phase(aftermath, case, index, reduced_motion),
        None => Phase::WrongClusterAnswer,
    }
}

/// The animation of what the answer with this index leads to. If it does no harm in the case that was asked, the
/// outcome has another case in which it does.
fn consequence_phase(
    aftermath: Arc<WrongAnswerOutcome>,
    asked: &PracticeCase,
    index: usize,
    reduced_motion: bool,
) -> Phase {
    let shown = aftermath.in_other_case.as_ref().map_or(asked, |(case, _)| case);
    let learners_node = shown.learner_node();
    let answer = asked.same_answer_in(shown, index).unwrap_or_default();
    // The other case may teach a different point.
    let index_in_shown = asked.same_answer_index_in(shown, index).unwrap_or(index);
    let takeaway = shown.takeaway_for_wrong_answer(index_in_shown);

    match Mistake::new(MistakeSource::Answer(aftermath), (learners_node, answer), takeaway, reduced_motion) {
        Some(mistake) => Phase::ShowingConsequence(Box::new(mistake)),
        None => Phase::Correct,
    }
}

/// The next message of the night shift, or its end.
fn resume_night(practice: &mut Practice, night: Box<NightShift>, reduced_motion: bool) {
    practice.selected_answer = None;
    practice.phase = if night.is_over() { Phase::End } else { Phase::Asking };
    practice.last_mistake = fatal_mistake(&night, reduced_motion);
    practice.mode = PracticeMode::NightShift(night);
}

/// The answer that has ended a night shift, if one has.
fn fatal_mistake(night: &NightShift, reduced_motion: bool) -> Option<Mistake> {
    let source = MistakeSource::NightShift(night.violating_run()?.clone());
    let (case, index) = night.harmful_mistake()?;
    let answer = case.answers().nth(index).unwrap_or_default();
    Mistake::new(source, (case.learner_node(), answer), case.takeaway_for_wrong_answer(index), reduced_motion)
}

/// The time until the next tick is needed.
pub fn time_to_next_tick(practice: &Practice) -> Option<Duration> {
    let is_searching = matches!(
        practice.phase,
        Phase::FindingConsequence(_) | Phase::RunningNightShift(_) | Phase::FindingCase(_)
    );
    if is_searching || practice.is_animating() || !practice.confirm_time_left.is_zero() {
        Some(FRAME_INTERVAL)
    } else {
        None
    }
}
