//! The state of the practice screen: the current round, night shift or sabotage, and the consequence of the
//! last answer.

use super::lesson::Playback;
use crate::diagram::Show;
use crate::diagram::board::Parts;
use crate::i18n::MessageCatalog;
use crate::lesson::course::Next;
use crate::lesson::sheet::{Click, SheetItem, Tone};
use crate::model::overview::Overview;
use crate::model::{Datum, NodeId, PictureSlot, UiText};
use crate::practice::{
    Aftermath, Case, Consequence, ExampleRun, NightShift, Question, Round, Rule, SABOTAGE_CASES, Sabotage,
};
use crate::search::background::Background;
use crate::session::describe;
use std::sync::Arc;
use std::time::Duration;

#[derive(Debug)]
pub struct Practice {
    pub mode: PracticeMode,
    pub is_test: bool, // whether this is the test of what the learner already knows
    pub(crate) start: Option<Next>, // where to start the course, once the test is over
    pub selected: Option<usize>,
    pub phase: Phase,
    pub last_mistake: Option<Mistake>, // the last harmful answer, for the end of the round
    pub scroll: usize,                 // rows scrolled
}

/// The source of the cases.
#[derive(Clone, Debug)]
pub enum PracticeMode {
    Round(Box<Round>),
    Night(Box<NightShift>),
    Sabotage(Box<Sabotage>),
}

/// The phase of the current question.
#[derive(Debug)]
pub enum Phase {
    Asking, // no answer yet
    Correct,
    Incorrect, // a wrong answer about a whole cluster, which is only explained
    FindingConsequence(Background<Option<Arc<Aftermath>>>), // the consequences of a wrong answer are being searched for
    Simulating(Background<Option<Box<NightShift>>>),        // the cluster continues in the background
    FindingCase(Background<Option<Result<PracticeMode, UiText>>>), // the next case is being searched for
    Harmless(Arc<Aftermath>), // a wrong answer without harm; a case in which it does harm may come next
    Consequence(Box<Mistake>),
    End, // the round or the night is over
}

/// A wrong answer and the animation of its consequences.
#[derive(Debug)]
pub struct Mistake {
    pub source: MistakeSource,
    pub playback: Playback,
    /// The rounds and the table at the start of the animation and after each of its steps.
    pub overviews: Vec<Overview>,
    /// Whether the nodes' state is in a table. Otherwise it is on their cards.
    pub has_table: bool,
    pub node: NodeId,   // the learner's node
    pub answer: UiText, // the learner's answer
    pub takeaway: UiText,
}

#[derive(Debug)]
pub enum MistakeSource {
    Answer(Arc<Aftermath>),
    Night(Arc<ExampleRun>),
}

impl MistakeSource {
    fn example_run(&self) -> Option<&ExampleRun> {
        match self {
            MistakeSource::Answer(after) => after.consequence().example_run(),
            MistakeSource::Night(example) => Some(example),
        }
    }
}

impl Practice {
    pub fn new(mode: PracticeMode, test: bool) -> Practice {
        Practice {
            mode,
            is_test: test,
            start: None,
            selected: None,
            phase: Phase::Asking,
            last_mistake: None,
            scroll: 0,
        }
    }

    /// The current question.
    pub fn case(&self) -> Question {
        match &self.mode {
            PracticeMode::Round(round) => round.question().clone(),
            PracticeMode::Night(night) => Question::Node(night.shared()),
            PracticeMode::Sabotage(game) => Question::Node(game.case().clone()),
        }
    }

    /// The index of the expected answer.
    fn expected_answer(&self) -> usize {
        if let PracticeMode::Sabotage(game) = &self.mode { game.harmful() } else { self.case().right() }
    }

    /// Whether there is no case to show yet.
    pub fn is_finding_case(&self) -> bool {
        matches!(self.phase, Phase::FindingCase(_))
    }

    pub fn round(&self) -> Option<&Round> {
        if let PracticeMode::Round(round) = &self.mode { Some(round) } else { None }
    }

    /// Whether it is a round about these rules.
    pub fn is_about(&self, rules: &[Rule]) -> bool {
        self.round().is_some_and(|round| round.rules() == rules)
    }

    pub fn is_asking(&self) -> bool {
        matches!(self.phase, Phase::Asking)
    }

    pub fn is_over(&self) -> bool {
        matches!(self.phase, Phase::End)
    }

    pub fn mistake(&self) -> Option<&Mistake> {
        match &self.phase {
            Phase::Consequence(mistake) => Some(mistake),
            Phase::End => self.last_mistake.as_ref(),
            _ => None,
        }
    }

    /// All text beside the nodes.
    pub fn items(&self, catalog: &MessageCatalog) -> Vec<SheetItem> {
        match self.is_over() {
            true => self.summary(catalog),
            false => self.question(catalog).into_iter().chain(self.feedback(catalog)).collect(),
        }
    }

    /// The question with its answers. Its height stays the same after an answer.
    pub fn question(&self, catalog: &MessageCatalog) -> Vec<SheetItem> {
        if let Some(mistake) = self.mistake()
            && let Some(other) = mistake.other_case()
        {
            let arrives = describe_arrival(other, ["round.elsewhere", "round.elsewhere-asked"], catalog);
            let answer = SheetItem::plain(Tone::Answer(false), catalog.format(&mistake.answer))
                .keyed(" ", Click::None);
            return vec![SheetItem::plain(Tone::Tell, arrives), answer];
        }
        let case = self.case();
        let facts = case.facts().into_iter().map(|fact| SheetItem::plain(Tone::Tell, catalog.format(&fact)));
        let asks = SheetItem::plain(Tone::Say, catalog.format(&case.asks()));
        let answers =
            case.answers().enumerate().map(|(index, answer)| self.answer(index, catalog.format(&answer)));
        let plots = matches!(self.mode, PracticeMode::Sabotage(_));
        let plots = plots.then(|| SheetItem::plain(Tone::Say, catalog.get("saboteur.asks")));
        facts.chain([asks]).chain(plots).chain(answers).collect()
    }

    /// The feedback on the answer.
    pub fn feedback(&self, catalog: &MessageCatalog) -> Vec<SheetItem> {
        let case = self.case();
        // The verdict is in words, because the marks beside the answers are easy to miss.
        let why = || {
            let key = if self.selected == Some(case.right()) { "round.correct" } else { "round.wrong" };
            catalog.fill(key, &[("why", case.why(catalog).into())])
        };
        match &self.phase {
            Phase::Incorrect => vec![
                SheetItem::plain(Tone::Tell, why()),
                SheetItem::plain(Tone::Keep, catalog.format(&case.remember())),
            ],
            // The animation appears when it is ready.
            Phase::Correct | Phase::FindingConsequence(_) => vec![SheetItem::plain(Tone::Tell, why())],
            Phase::Harmless(after) => {
                let here = after.here.example_run().and_then(|example| example.says.last());
                let elsewhere = after.elsewhere.as_ref().map(|_| catalog.get("round.not-always").into());
                let text =
                    describe::sentences(here.map(|text| catalog.format(text)).into_iter().chain(elsewhere));
                vec![SheetItem::plain(Tone::Tell, why()), SheetItem::plain(Tone::Say, text)]
            }
            Phase::Consequence(mistake) => {
                let first = match (&self.mode, self.selected) {
                    (PracticeMode::Sabotage(game), Some(selected)) => {
                        Some(sabotage_feedback(game, selected, catalog))
                    }
                    _ => mistake.other_case().is_none().then(why),
                };
                let mut items = Vec::from_iter(first.map(|first| SheetItem::plain(Tone::Tell, first)));
                items.push(SheetItem::plain(Tone::Say, mistake.feedback(catalog)));
                items.push(SheetItem::plain(Tone::Keep, catalog.format(&mistake.takeaway)));
                items
            }
            Phase::Asking | Phase::Simulating(_) | Phase::FindingCase(_) | Phase::End => Vec::new(),
        }
    }

    fn answer(&self, index: usize, text: String) -> SheetItem {
        let (is_selected, is_right) = (self.selected == Some(index), self.expected_answer() == index);
        let (tone, click) = match self.phase {
            Phase::Asking => (Tone::Open(is_selected), Click::Option(index)),
            // A night shift does not reveal mistakes.
            Phase::Simulating(_) => (Tone::Open(is_selected), Click::None),
            _ if is_selected => (Tone::Answer(is_right), Click::None),
            _ => (if is_right { Tone::Right } else { Tone::Past }, Click::None),
        };
        SheetItem::plain(tone, text).keyed((index + 1).to_string(), click)
    }

    /// The result, and what to remember.
    pub fn summary(&self, catalog: &MessageCatalog) -> Vec<SheetItem> {
        if let Some((round, start)) = self.round().zip(self.start) {
            return placement_summary(round, start, catalog);
        }
        let mut items = match &self.mode {
            PracticeMode::Round(round) => score(round, catalog),
            PracticeMode::Night(night) => night_summary(night, catalog),
            PracticeMode::Sabotage(game) => {
                let values = [("right", game.won().into()), ("all", SABOTAGE_CASES.into())];
                vec![SheetItem::plain(Tone::Say, catalog.fill("saboteur.end", &values))]
            }
        };
        if let Some(mistake) = &self.last_mistake {
            items.push(SheetItem::plain(Tone::Tell, mistake.feedback(catalog)));
            items.push(SheetItem::plain(Tone::Keep, catalog.format(&mistake.takeaway)));
        }
        let again = if matches!(self.mode, PracticeMode::Night(_)) { "night.again" } else { "round.again" };
        items.push(SheetItem::plain(Tone::Open(true), catalog.get(again)).keyed("space", Click::Next));
        items.push(
            SheetItem::plain(Tone::Open(false), catalog.get("diagram.enough")).keyed("esc", Click::Leave),
        );
        items
    }
}

/// Feedback on the answer in a sabotage game.
fn sabotage_feedback(game: &Sabotage, selected: usize, catalog: &MessageCatalog) -> String {
    if selected == game.harmful() {
        return catalog.get("saboteur.found").into();
    }
    let key = match game.comes(selected).map(|aftermath| &aftermath.here) {
        Some(Consequence::Right) => "saboteur.right",
        Some(Consequence::Slower(_)) => "saboteur.slower",
        _ => "saboteur.lucky",
    };
    catalog.get(key).into()
}

/// The result of the placement test, and where to start.
fn placement_summary(round: &Round, start: Next, catalog: &MessageCatalog) -> Vec<SheetItem> {
    let right = round.asked().iter().filter(|asked| asked.right == Some(true)).count();
    let result = catalog.fill("round.end", &[("right", right.into()), ("all", round.asked().len().into())]);
    let advice = match start {
        Next::Lesson(card) => {
            catalog.fill("placement.start", &[("title", card.title(catalog.language).to_string().into())])
        }
        Next::Choice | Next::Closing => catalog.get("placement.all-known").into(),
    };
    vec![
        SheetItem::plain(Tone::Tell, result),
        SheetItem::plain(Tone::Say, advice),
        SheetItem::plain(Tone::Open(true), start.announcement(catalog)).keyed("space", Click::Next),
        SheetItem::plain(Tone::Open(false), catalog.get("diagram.enough")).keyed("esc", Click::Leave),
    ]
}

/// One line per rule.
fn score(round: &Round, catalog: &MessageCatalog) -> Vec<SheetItem> {
    let score = round.score();
    let (right, all) = score.iter().fold((0, 0), |sum, (_, right, all)| (sum.0 + right, sum.1 + all));
    let values = [("right", right.into()), ("all", all.into())];
    let mut items = vec![SheetItem::plain(Tone::Say, catalog.fill("round.end", &values))];
    items.extend(score.into_iter().map(|(rule, right, all)| {
        let name = catalog.get(&format!("practice.rule.{rule}")).to_string();
        let values: [(&str, Datum); 3] =
            [("rule", name.into()), ("right", right.into()), ("all", all.into())];
        SheetItem::plain(Tone::Aim(right == all), catalog.fill("round.score", &values))
            .keyed("-", Click::None)
    }));
    items
}

/// The number of survived messages, and the fatal answer with the right one.
fn night_summary(night: &NightShift, catalog: &MessageCatalog) -> Vec<SheetItem> {
    let say = |tone, text: String| SheetItem::plain(tone, text);
    let values = [("count", night.survived().into()), ("wrong", night.mistakes().into())];
    let key = match night.harm() {
        Some(_) => "night.lost",
        None if night.mistakes() > 0 => "night.lucky",
        None => "night.morning",
    };
    let mut items = vec![say(Tone::Say, catalog.fill(key, &values))];
    let Some((case, index)) = night.wrong().filter(|_| night.harm().is_some()) else { return items };
    let answer =
        |index: usize| case.answers().nth(index).map_or(String::new(), |answer| catalog.format(&answer));
    items.push(say(Tone::Tell, describe_arrival(case, ["night.began"; 2], catalog)));
    items.push(say(Tone::Answer(false), answer(index)).keyed(" ", Click::None));
    items.push(say(Tone::Right, answer(case.correct_index())).keyed(" ", Click::None));
    items.push(say(Tone::Tell, case.why(catalog)));
    items
}

/// Describes who sends what to whom. The second key is for events without a sender.
fn describe_arrival(case: &Case, [written, question]: [&str; 2], catalog: &MessageCatalog) -> String {
    let text = ("message", catalog.format(&case.message_text()).into());
    let node = ("node", case.me().into());
    match case.message() {
        Some(message) => catalog.fill(written, &[node, text, ("from", message.from().into())]),
        None => catalog.fill(question, &[node, text]),
    }
}

impl Mistake {
    /// Animates the run that follows a node's answer, and goes to its end at once with `reduced_motion`. Returns `None`
    /// if there is no such run.
    pub fn new(
        source: MistakeSource,
        (node, answer): (NodeId, UiText),
        takeaway: UiText,
        reduced_motion: bool,
    ) -> Option<Mistake> {
        let example = source.example_run()?;
        let (facts, history) = (example.session.facts(), example.session.history());
        let mut show = Show { clients: false, ..Show::all(facts.profile, facts.nodes.len() as u8) };
        show.fields.retain(|field| match field.spot {
            PictureSlot::Card => field.word != "snapshot",
            PictureSlot::Bare | PictureSlot::Members(..) => false,
            _ => true,
        });
        let parts = Parts::new(show);
        let (animation, overviews) =
            parts.animate(history, (example.begin, history.cursor()), &|_| usize::MAX);
        let time = if reduced_motion { Duration::from_millis(animation.ends()) } else { Duration::ZERO };
        let (playback, has_table) = (Playback { animation, time }, parts.has_table());
        Some(Mistake { source, playback, overviews, has_table, node, answer, takeaway })
    }

    /// The run that the animation shows.
    pub fn example_run(&self) -> Option<&ExampleRun> {
        self.source.example_run()
    }

    pub fn is_harmful(&self) -> bool {
        match &self.source {
            MistakeSource::Answer(after) => matches!(after.consequence(), Consequence::Harm(_)),
            MistakeSource::Night(_) => true,
        }
    }

    /// The case shown instead, if the answer was harmless in the original case.
    pub fn other_case(&self) -> Option<&Case> {
        match &self.source {
            MistakeSource::Answer(after) => after.elsewhere.as_ref().map(|(case, _)| case),
            MistakeSource::Night(_) => None,
        }
    }

    /// Describes the harm, and after how many steps it occurs.
    pub fn feedback(&self, catalog: &MessageCatalog) -> String {
        let Some(example) = self.example_run() else { return String::new() };
        let text = example.says.last().map_or_else(String::new, |text| catalog.format(text));
        let steps = example.steps();
        let key = match steps {
            0 => "round.at-once",
            1 => "round.next-step",
            _ => "round.later",
        };
        let broke = catalog.fill(key, &[("steps", steps.into()), ("broke", text.into())]);
        // Some guarantees mean little to a client, so they are explained.
        let guarantee = example.says.last().and_then(|text| text.key.split('.').nth(1)).unwrap_or_default();
        let cost = format!("practice.cost.{guarantee}");
        let cost = catalog.has(&cost).then(|| catalog.get(&cost).into());
        describe::sentences(std::iter::once(broke).chain(cost))
    }
}
