//! The state of the practice screen: the current round, night shift or sabotage, and the consequence of the last
//! answer. The submodule `text` puts this state into words.
//!
//! A *case* is one question about what a node should do with a message. The [`WrongAnswerOutcome`] of a wrong answer is
//! what it leads to: in the case that was asked or, if it does no harm there, `elsewhere`, in a similar case.

use crate::diagram::Visibility;
use crate::diagram::board::{BoardState, ShownParts};
use crate::model::{DiagramPosition, Facts, NodeId, UiText};
use crate::teaching::lesson::course::NextInCourse;
use crate::teaching::lesson::library::LessonCard;
use crate::teaching::practice::{
    Consequence, ExampleRun, LessonCases, NightShift, PracticeCase, PracticeRound, PracticeRule, Question,
    RoundKind, Sabotage, WrongAnswerOutcome,
};
use crate::teaching::progress::status::lesson_of_rule;
use crate::tui::widgets::playback::Playback;
use crate::util::background::Background;
use std::sync::Arc;
use std::time::Duration;

pub(crate) mod keys;
pub(crate) mod text;
pub(crate) mod touch;
pub mod update;
pub mod view;

/// An open round or game.
#[derive(Debug)]
pub struct Practice {
    pub mode: PracticeMode,
    /// The lesson that explains every wrong answer, if that is not the lesson of its rule.
    pub(crate) lesson_to_review: Option<&'static LessonCard>,
    /// Where to start the course, once the test is over.
    pub(crate) recommended_start: Option<NextInCourse>,
    /// The index of the selected answer.
    pub selected_answer: Option<usize>,
    pub phase: Phase,
    /// The last harmful answer, for the end of the round.
    pub last_mistake: Option<Mistake>,
    /// The number of rows that are scrolled out of view.
    pub scroll: usize,
    /// Whether each question also lists the fields of its message.
    pub shows_message_fields: bool,
    /// For how much longer `space` only confirms the answer that a digit has given.
    pub(crate) confirm_time_left: Duration,
    /// The verdict that `←` returns to, until the next answer.
    pub(crate) previous_question: Option<AnsweredQuestion>,
}

/// An answered question, as the learner left it.
#[derive(Debug)]
pub(crate) struct AnsweredQuestion {
    mode: PracticeMode,
    selected: Option<usize>,
    phase: Phase,
}

/// The kind of game, which provides the cases.
#[derive(Clone, Debug)]
pub enum PracticeMode {
    /// Questions about some rules, with feedback on each answer.
    Round(Box<PracticeRound>),
    /// The learner answers for one node of a running cluster, and mistakes are not revealed until the end.
    NightShift(Box<NightShift>),
    /// The learner looks for the answer that does harm.
    Sabotage(Box<Sabotage>),
}

/// The phase of the current question.
#[derive(Debug)]
pub enum Phase {
    /// The learner has not answered yet.
    Asking,
    Correct,
    /// A wrong answer about a whole cluster, which is only explained.
    WrongClusterAnswer,
    /// The consequences of a wrong answer are being searched for.
    FindingConsequence(Background<Option<Arc<WrongAnswerOutcome>>>),
    /// The cluster of a night shift runs on in the background.
    RunningNightShift(Background<Option<Box<NightShift>>>),
    /// The next case is being searched for.
    FindingCase(Background<Option<Result<PracticeMode, UiText>>>),
    /// A wrong answer without harm; a case in which it does harm may come next.
    HarmlessMistake(Arc<WrongAnswerOutcome>),
    /// The consequences of an answer are being shown.
    ShowingConsequence(Box<Mistake>),
    /// The round or the night is over.
    End,
}

/// A wrong answer and the animation of its consequences.
#[derive(Clone, Debug)]
pub struct Mistake {
    pub source: MistakeSource,
    pub playback: Playback,
    /// The rounds and the table at the start of the animation and after each of its steps.
    pub board_states: Vec<BoardState>,
    /// Whether the nodes' state is in a table. Otherwise it is on their cards.
    pub has_table: bool,
    /// The learner's node.
    pub learner_node: NodeId,
    /// The learner's answer.
    pub answer: UiText,
    /// The sentence to remember.
    pub takeaway: UiText,
}

/// Where the run that shows a mistake comes from.
#[derive(Clone, Debug)]
pub enum MistakeSource {
    Answer(Arc<WrongAnswerOutcome>),
    NightShift(Arc<ExampleRun>),
}

impl MistakeSource {
    fn example_run(&self) -> Option<&ExampleRun> {
        match self {
            MistakeSource::Answer(aftermath) => aftermath.consequence().example_run(),
            MistakeSource::NightShift(example) => Some(example),
        }
    }
}

impl Practice {
    pub fn new(mode: PracticeMode) -> Practice {
        Practice {
            mode,
            lesson_to_review: None,
            recommended_start: None,
            selected_answer: None,
            phase: Phase::Asking,
            last_mistake: None,
            scroll: 0,
            shows_message_fields: false,
            confirm_time_left: Duration::ZERO,
            previous_question: None,
        }
    }

    /// The current question.
    pub fn current_question(&self) -> Question {
        match &self.mode {
            PracticeMode::Round(round) => round.question().clone(),
            PracticeMode::NightShift(night) => Question::AsOneNode(night.case().clone()),
            PracticeMode::Sabotage(game) => Question::AsOneNode(game.case().clone()),
        }
    }

    /// Whether there is no case to show yet.
    pub fn is_finding_case(&self) -> bool {
        matches!(self.phase, Phase::FindingCase(_))
    }

    pub fn round(&self) -> Option<&PracticeRound> {
        if let PracticeMode::Round(round) = &self.mode { Some(round) } else { None }
    }

    /// Whether it is an ordinary round about these rules.
    pub fn is_about(&self, rules: &[PracticeRule]) -> bool {
        self.round().is_some_and(|round| round.kind() == RoundKind::Ordinary && round.rules() == rules)
    }

    /// Whether this is the test of what the learner already knows.
    pub fn is_placement_test(&self) -> bool {
        self.round().is_some_and(|round| round.kind() == RoundKind::PlacementTest)
    }

    /// The cases that follow a lesson, if the round consists of those.
    pub(crate) fn lesson_cases(&self) -> Option<&'static LessonCases> {
        if let RoundKind::AfterLesson { cases, .. } = self.round()?.kind() { Some(cases) } else { None }
    }

    pub fn is_asking(&self) -> bool {
        matches!(self.phase, Phase::Asking)
    }

    /// Whether the open question is about a message, whose fields can be shown.
    pub(crate) fn has_message_fields(&self) -> bool {
        self.is_asking() && self.current_question().case().is_some_and(|case| case.message().is_some())
    }

    pub fn is_over(&self) -> bool {
        matches!(self.phase, Phase::End)
    }

    /// Whether the animation of a mistake is playing.
    pub(crate) fn is_animating(&self) -> bool {
        self.mistake().is_some_and(|mistake| !mistake.playback.is_over())
    }

    /// The rule of the wrong answer that is being explained. A night shift reveals only its fatal answer, at the end.
    fn missed_rule(&self) -> Option<PracticeRule> {
        match (&self.mode, &self.phase) {
            (PracticeMode::NightShift(night), Phase::End) if night.violating_run().is_some() => {
                night.harmful_mistake().map(|(case, _)| case.rule())
            }
            (PracticeMode::Sabotage(game), Phase::ShowingConsequence(_))
                if self.selected_answer == Some(game.harmful_answer_index()) =>
            {
                None
            }
            (
                _,
                Phase::WrongClusterAnswer
                | Phase::FindingConsequence(_)
                | Phase::HarmlessMistake(_)
                | Phase::ShowingConsequence(_),
            ) => Some(self.current_question().rule()),
            _ => None,
        }
    }

    /// The lesson that teaches the rule of a wrong answer.
    pub(crate) fn related_lesson(&self) -> Option<&'static LessonCard> {
        self.missed_rule().and_then(|rule| self.lesson_to_review.or(lesson_of_rule(rule)))
    }

    /// The mistake that is shown, if any.
    pub fn mistake(&self) -> Option<&Mistake> {
        match &self.phase {
            Phase::ShowingConsequence(mistake) => Some(mistake),
            Phase::End => self.last_mistake.as_ref(),
            _ => None,
        }
    }
}

impl Mistake {
    /// Animates the run that follows a node's answer, and goes to its end at once with `reduced_motion`. Returns `None`
    /// if there is no such run.
    pub fn new(
        source: MistakeSource,
        (learner_node, answer): (NodeId, UiText),
        takeaway: UiText,
        reduced_motion: bool,
    ) -> Option<Mistake> {
        let example = source.example_run()?;
        let parts =
            ShownParts { allows_lab_style: true, ..ShownParts::new(shown_state(&example.session.facts())) };

        let history = example.session.history();
        // There is no caption to reveal step by step, so every step reveals all of it.
        let (animation, board_states) =
            parts.animate(history, (example.before_wrong_answer, history.cursor()), &|_| usize::MAX);

        let mut playback = Playback { animation, time: Duration::ZERO };
        if reduced_motion {
            playback.finish();
        }
        Some(Mistake {
            source,
            playback,
            board_states,
            has_table: parts.has_table(),
            learner_node,
            answer,
            takeaway,
        })
    }

    /// The run that the animation shows.
    pub fn example_run(&self) -> Option<&ExampleRun> {
        self.source.example_run()
    }

    pub fn is_harmful(&self) -> bool {
        match &self.source {
            MistakeSource::Answer(aftermath) => matches!(aftermath.consequence(), Consequence::Harm(_)),
            MistakeSource::NightShift(_) => true,
        }
    }

    /// The case shown instead, if the answer was harmless in the original case.
    pub fn other_case(&self) -> Option<&PracticeCase> {
        match &self.source {
            MistakeSource::Answer(aftermath) => aftermath.in_other_case.as_ref().map(|(case, _)| case),
            MistakeSource::NightShift(_) => None,
        }
    }
}

/// What the animation of a mistake shows: the state of every node, without clients, snapshots and members.
fn shown_state(facts: &Facts) -> Visibility {
    let mut show =
        Visibility { shows_clients: false, ..Visibility::all(facts.profile, facts.nodes.len() as u8) };
    show.fields.retain(|field| match field.diagram {
        DiagramPosition::Card => field.why_name != "snapshot",
        DiagramPosition::CardWithoutName | DiagramPosition::Members(..) => false,
        _ => true,
    });
    show
}
