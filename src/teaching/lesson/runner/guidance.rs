//! Guidance in the learner's turn: the notice that the exercise is lost, and hints that start from the learner's state.
//!
//! After each move, [`assess`] runs in the background. It either finds a run that begins with the learner's moves and
//! solves the exercise, or it names the move after which it knows none. The exercise is then *lost* until the learner
//! undoes that move. A hint names the next event of the run that was found.

use super::{LearnerRun, Page, Runner};
use crate::diagram::contents::ShownMessage;
use crate::model::{Event, NodeNames, PartitionGroups, UiText, labels};
use crate::session::isolate::heals_a_cut;
use crate::sim::Simulation;
use crate::sim::history::Moment;
use crate::sim::script::ScriptCommand;
use crate::sim::script::resolve::command_of;
use crate::teaching::lesson::markup::{Block, Span, Style, paragraph};
use crate::teaching::lesson::solver::moves::verb_of_event;
use crate::teaching::lesson::solver::{Assessment, Exercise, Loss, assess, find_losing_move};
use crate::util::background::Background;
use crate::util::background::spawn;
use crate::util::tasks::block_on;
use std::mem::take;
use std::sync::Arc;

/// What is known about the learner's attempt at one exercise.
#[derive(Debug)]
pub(super) struct Guidance {
    exercise: Arc<Exercise>,
    /// The latest run that is known to solve the exercise.
    known_solution: Vec<Event>,
    /// The latest of those runs that needed only the moves which the task offers.
    offered_solution: Vec<Event>,
    /// Whether the author's solution still won after the last moves that were assessed.
    can_follow_author: bool,
    /// The latest loss. It applies for as long as the learner's moves begin with it.
    loss: Option<Loss>,
    /// The moves that were or are being assessed.
    assessed_moves: Vec<Event>,
    /// The assessment that is still running, if any.
    search: Option<Background<Option<Assessment>>>,
    /// Whether the learner has asked for a hint since the last move.
    wants_hint: bool,
    /// Whether the learner has asked for the next move since the last written hint.
    has_asked: bool,
    /// Whether a hint has shown a way with other keys than the task's, since the learner was last at the start. Such ways
    /// then count as offered, so that no blame contradicts the hint.
    has_shown_other_keys: bool,
}

impl Guidance {
    /// Forgets the hint and the running assessment, which were for other moves.
    fn reset_for(&mut self, moves: Vec<Event>) {
        let has_shown_way = self.wants_hint && self.search.is_none();
        if moves.is_empty() {
            self.can_follow_author = true;
            if take(&mut self.has_shown_other_keys) {
                self.offered_solution = self.exercise.solution.clone();
            }
        } else if has_shown_way && self.known_solution != self.offered_solution {
            self.has_shown_other_keys = true;
            self.offered_solution = self.known_solution.clone();
        }

        self.assessed_moves = moves;
        self.wants_hint = false;
        self.search = None;
    }

    fn run(&mut self, work: impl Future<Output = Assessment> + Send + 'static, wait: bool) {
        if wait {
            self.take_result(block_on(work));
        } else {
            self.search = Some(spawn(work));
        }
    }

    fn take_result(&mut self, assessment: Assessment) {
        self.search = None;
        self.loss = None;
        match assessment {
            Assessment::Winnable(way) => {
                if way.uses_only_offered_moves || self.has_shown_other_keys {
                    self.offered_solution = way.run.clone();
                }
                self.can_follow_author = way.author_solution_still_wins;
                self.known_solution = way.run;
            }
            Assessment::Lost(mut loss) => {
                // The learner goes back to where the task's own moves win, so the hints should use those.
                self.known_solution = self.offered_solution.clone();
                loss.counts_all_keys = self.has_shown_other_keys;
                self.loss = Some(loss);
            }
        }
    }
}

impl Runner {
    /// The learner's moves. Empty unless it is their turn and the exercise is not solved yet.
    fn moves_to_assess(&self) -> Vec<&Moment> {
        if self.page != Page::Exercise || self.is_solved() || self.is_mission() {
            return Vec::new();
        }
        self.learner_run().map_or_default(LearnerRun::moves)
    }

    fn events_to_assess(&self) -> Vec<Event> {
        self.moves_to_assess().into_iter().map(|moment| moment.event.clone()).collect()
    }

    /// Starts to assess the learner's moves if they have changed, and waits for the result if `wait` is set.
    pub(crate) fn assess_moves(&mut self, wait: bool) {
        let events = self.events_to_assess();
        let moves: Vec<Moment> = self.moves_to_assess().into_iter().cloned().collect();
        let earlier_loss = self.loss().cloned();

        if self.progress().guidance.is_none() && !moves.is_empty() {
            self.progress_mut().guidance = Some(self.new_guidance());
        }

        let Some(guidance) = &mut self.progress_mut().guidance else { return };
        if guidance.assessed_moves == events {
            return;
        }

        guidance.reset_for(events);
        if moves.is_empty() {
            return;
        }

        let work = assess(guidance.exercise.clone(), moves, guidance.known_solution.clone(), earlier_loss);
        guidance.run(work, wait);
        if wait {
            self.locate_loss(wait);
        }
    }

    /// Starts to look for the move that lost the exercise, if a loss has just been found.
    fn locate_loss(&mut self, wait: bool) {
        let Some(loss) = self.loss().filter(|loss| !loss.is_losing_move_known()).cloned() else { return };
        let moves = self.moves_to_assess().into_iter().cloned().collect();
        let Some(guidance) = &mut self.progress_mut().guidance else { return };

        let solution = guidance.offered_solution.clone();
        guidance.run(find_losing_move(guidance.exercise.clone(), moves, solution, loss), wait);
    }

    /// The events of the author's solution to the current exercise.
    fn author_solution(&self) -> Vec<Event> {
        let history = self.playthrough.run.history();
        let events_before_task = history.path(self.played().start_state.moment).len();
        let moments = history.moments_to(self.played().end_state().moment).skip(events_before_task);
        moments.map(|moment| moment.event.clone()).collect()
    }

    fn new_guidance(&self) -> Guidance {
        let exercise = Exercise {
            lesson: self.lesson.clone(),
            task_index: self.task_index,
            start: self.playthrough.run.history().cluster_at(self.played().start_state.moment),
            solution: self.author_solution(),
        };
        Guidance {
            known_solution: exercise.solution.clone(),
            offered_solution: exercise.solution.clone(),
            can_follow_author: true,
            exercise: Arc::new(exercise),
            loss: None,
            assessed_moves: Vec::new(),
            search: None,
            wants_hint: false,
            has_asked: false,
            has_shown_other_keys: false,
        }
    }

    /// Takes the result of the assessment if it is ready, and returns whether it was.
    pub(crate) fn poll_assessment(&mut self) -> bool {
        let Some(guidance) = &mut self.progress_mut().guidance else { return false };
        let Some(search) = &guidance.search else { return false };
        let (Some(assessment), _) = search.poll() else { return false };

        guidance.take_result(assessment);
        let wait = false;
        self.locate_loss(wait);
        self.count_hinted_move();
        true
    }

    pub(crate) fn is_assessing(&self) -> bool {
        self.progress().guidance.as_ref().is_some_and(|guidance| guidance.search.is_some())
    }

    /// The latest loss, unless the learner has undone the move that caused it.
    fn loss(&self) -> Option<&Loss> {
        let loss = self.progress().guidance.as_ref()?.loss.as_ref()?;
        if self.events_to_assess().starts_with(&loss.moves) { Some(loss) } else { None }
    }

    /// If the task is lost, the number of moves to undo so that it is not.
    pub(crate) fn moves_to_undo_loss(&self) -> Option<u64> {
        let loss = self.loss()?;
        let later_moves = self.moves_to_assess().len() - loss.moves.len();
        Some(1 + later_moves as u64)
    }

    /// Undoes the move that lost the task and all later ones, or else the last move.
    pub(crate) fn undo_losing_move(&mut self) -> bool {
        match self.moves_to_undo_loss() {
            Some(moves) => {
                self.change_learner_run(|run| run.run(ScriptCommand::Back(moves), &mut |_| {})).is_ok()
            }
            None => self.undo(),
        }
    }

    /// Says that the task is lost, and by which move.
    pub(crate) fn describe_loss(&self) -> Option<String> {
        let loss = self.loss()?;
        let losing_move = self.moves_to_assess()[loss.moves.len() - 1];
        let (before, _) = self.learner_run()?.run.history().replay(losing_move.parent);

        let key = match (loss.is_proved, loss.is_proved_after_last_move) {
            (true, _) => "way.lost",
            (false, true) => "way.lost-somewhere",
            (false, false) => "way.none-found",
        };
        let text = UiText::plain(key).with("move", self.move_as_instruction(&losing_move.event, &*before));
        Some(self.language.catalog().format(&text))
    }

    /// Whether only a limited search speaks for the loss, so that the learner may still win.
    pub(crate) fn is_loss_unproved(&self) -> bool {
        self.loss().is_some_and(|loss| !loss.is_proved_after_last_move)
    }

    /// The [statement](Runner::describe_loss), and the key that goes back.
    pub(super) fn loss_notice(&self) -> Option<Vec<Block>> {
        if !self.loss()?.is_losing_move_known() {
            return Some(paragraph(self.language.catalog().get("way.locating")));
        }

        let wording = if self.is_loss_unproved() { "way.notice-open" } else { "way.notice" };
        let notice = UiText::plain(wording).with("statement", self.describe_loss()?);
        self.text_with_key(&notice, "undo")
    }

    /// A text whose argument `key` is the key of an action.
    fn text_with_key(&self, text: &UiText, action: &str) -> Option<Vec<Block>> {
        let (before, after) = self.language.catalog().format_around("key", text)?;
        let key = Span {
            text: (self.key_of_action)(action)?,
            style: Style { is_key_name: true, ..Style::default() },
        };
        Some(vec![Block::of_spans(vec![Span::plain(before), key, Span::plain(after)])])
    }

    /// Whether the author's solution fails from the learner's state. Their hints may still be of use.
    pub(super) fn has_left_authors_solution(&self) -> bool {
        self.progress().guidance.as_ref().is_some_and(|guidance| !guidance.can_follow_author)
    }

    /// Whether the learner can ask for the next move: they have moved, even if they have since gone back to the start, have
    /// not asked since, and have not lost.
    pub(super) fn offers_next_move(&self) -> bool {
        let guidance = self.progress().guidance.as_ref();
        guidance.is_some_and(|guidance| !guidance.wants_hint) && self.loss().is_none()
    }

    /// Whether the learner has made moves that a hint can start from.
    fn is_guided(&self) -> bool {
        self.progress().guidance.as_ref().is_some_and(|guidance| !guidance.assessed_moves.is_empty())
    }

    pub(super) fn ask_for_next_move(&mut self) {
        let Some(guidance) = &mut self.progress_mut().guidance else { return };
        guidance.wants_hint = true;
        guidance.has_asked = true;

        // The last run that was found begins with the moves that the learner has taken back.
        if guidance.assessed_moves.is_empty() {
            guidance.known_solution = guidance.exercise.solution.clone();
            guidance.offered_solution = guidance.exercise.solution.clone();
        }
        self.count_hinted_move();
    }

    /// Counts the hint that the learner has asked for, unless its search is still running or has found no move.
    fn count_hinted_move(&mut self) {
        if self.hinted_move().is_some() {
            self.record_hint_shown();
        }
    }

    /// Lets the page show a written hint again.
    pub(super) fn forget_hinted_moves(&mut self) {
        if let Some(guidance) = &mut self.progress_mut().guidance {
            guidance.has_asked = false;
        }
    }

    /// Whether the learner is under way, and has been given a hint from their own state.
    pub(super) fn has_hinted_move(&self) -> bool {
        self.is_guided() && self.progress().guidance.as_ref().is_some_and(|guidance| guidance.has_asked)
    }

    /// The next move toward the goal, if the learner has asked for it.
    pub(crate) fn hinted_move(&self) -> Option<&Event> {
        let guidance = self.progress().guidance.as_ref()?;
        if !guidance.wants_hint || guidance.search.is_some() || self.loss().is_some() {
            return None;
        }
        let remaining_moves = guidance.known_solution.strip_prefix(&guidance.assessed_moves[..])?;
        remaining_moves.first()
    }

    /// Whether a way that was found from the learner's state has a move with this verb. After a mistake, that can be a
    /// move which the author's solution lacks.
    pub(crate) fn found_solution_uses(&self, verb: &str) -> bool {
        let Some(guidance) = &self.progress().guidance else { return false };

        // The author's events include drops that need no key, because those messages could not arrive.
        let is_authors = guidance.known_solution == guidance.exercise.solution;
        if is_authors || !self.is_guided() || guidance.loss.is_some() {
            return false;
        }

        let mut remaining_moves = guidance.known_solution.iter().skip(guidance.assessed_moves.len());
        remaining_moves.any(|event| verb_of_event(event) == Some(verb))
    }

    /// The hint that names the next move, if the learner has asked for it.
    pub(super) fn next_move_hint(&self) -> Option<Vec<Block>> {
        let catalog = self.language.catalog();
        if self.is_assessing() && self.loss().is_none() && self.progress().guidance.as_ref()?.wants_hint {
            return Some(paragraph(catalog.get("way.searching")));
        }

        let event = self.hinted_move()?;
        let cluster = self.learner_run()?.run.cluster();
        let phrase = if self.is_in_tui && !self.has_key_for(event) {
            catalog.fill("way.command-in-lab", &[("command", command_of(event, cluster).to_string().into())])
        } else {
            self.move_as_instruction(event, cluster)
        };

        if let Some(action) = self.action_of_move(event) {
            return self.text_with_key(&UiText::plain("way.next-with-key").with("move", phrase), action);
        }

        // The screen selects the message. In plain text, only the command tells it from others on its route.
        let text = if !self.is_in_tui && shares_route(event, cluster) {
            UiText::plain("mission.move-plain").with("command", command_of(event, cluster).to_string())
        } else {
            UiText::plain("way.next")
        };
        Some(paragraph(catalog.format(&text.with("move", phrase))))
    }

    /// The action whose key makes a move other than a delivery. The footer may have no room for that key.
    fn action_of_move(&self, event: &Event) -> Option<&'static str> {
        Some(match verb_of_event(event).filter(|_| self.is_in_tui && self.has_key_for(event))? {
            "fire" => "time-out",
            "cut" => "links",
            same => same,
        })
    }

    /// A move as an instruction, in the words of the diagram.
    pub(crate) fn move_as_instruction(&self, event: &Event, before: &dyn Simulation) -> String {
        // In plain text, the learner types the command `isolate`, which heals no link.
        let is_isolation = |groups: &PartitionGroups| {
            let has_one_apart = groups.0.len() == 2 && groups.0[0].len() == 1;
            has_one_apart && (self.is_in_tui || !heals_a_cut(groups, &before.facts()))
        };
        let text = match event {
            Event::Crash(node) => UiText::plain("way.crash").with("node", *node),
            Event::Restart(node) => UiText::plain("way.restart").with("node", *node),
            Event::Partition(groups) if is_isolation(groups) => {
                UiText::plain("way.isolate").with("node", groups.0[0].iter().next())
            }
            Event::Heal(None) => UiText::plain("way.heal"),
            Event::Timeout(node, timer, None) => {
                let is_heartbeat = timer.is_heartbeat;
                let key = if is_heartbeat { "way.heartbeat" } else { "way.time-out" };
                UiText::plain(key).with("node", *node)
            }
            Event::Timeout(node, _, Some(other)) => {
                UiText::plain("way.appoint").with("node", *node).with("other", *other)
            }
            Event::Request(node, command) => UiText::plain("way.request")
                .with("node", *node)
                .with("command", labels::short_command(command.as_str(), NodeNames::STANDARD)),
            _ => match self.message_phrase(event, before) {
                Some(phrase) => phrase,
                None => UiText::plain("way.command").with("command", command_of(event, before).to_string()),
            },
        };
        self.language.catalog().format(&text)
    }

    /// The instruction to deliver or drop a message. `None` for other events.
    fn message_phrase(&self, event: &Event, before: &dyn Simulation) -> Option<UiText> {
        let (Event::Deliver(id) | Event::Drop(id)) = event else { return None };
        let facts = before.facts();
        let flight = facts.messages.iter().find(|flight| flight.message.id() == *id)?;
        let message = ShownMessage::of(&*flight.message, &facts, self.lesson.visibility(self.task_index));

        let is_drop = matches!(event, Event::Drop(_));
        let key =
            if is_drop { "way.drop" } else { message.key_for_self_or_peer("way.deliver-own", "way.deliver") };
        Some(
            UiText::plain(key)
                .with("message", message.label)
                .with("from", message.from)
                .with("node", message.to),
        )
    }
}

/// Whether an event is about one of several messages from one node to another.
fn shares_route(event: &Event, sim: &dyn Simulation) -> bool {
    let flights = sim.messages_in_flight();
    let messages = flights.iter().map(|flight| &*flight.message);
    let Some(named) = messages.clone().find(|message| Some(message.id()) == event.message()) else {
        return false;
    };
    messages.filter(|message| message.from() == named.from() && message.to() == named.to()).count() > 1
}
