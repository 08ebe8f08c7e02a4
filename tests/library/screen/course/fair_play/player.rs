//! Presses keys in a lesson, and notes each rule that a key or a screen breaks.

use super::rule::Rule;
use super::{hints, keys, mission_ways, own_moves, visible};
use crate::screen::course::lesson::{NORMAL, lesson_after, screen};
use crate::screen::course::lost_task::{moves, page};
use crate::screen::course::true_labels;
use crate::screen::driver::{Input, key, labels_in, menu, parse, send};
use std::collections::BTreeMap;
use std::time::Duration;
use synod::diagram::Diagram;
use synod::i18n::Language;
use synod::model::Event;
use synod::tui::app::{State, update};
use synod::tui::lab::mission::MissionStage;
use synod::tui::lesson::LessonScreen;
use synod::tui::lesson::update::time_to_next_tick;

#[derive(Default)]
pub struct Outcome {
    /// The lesson and the task at which the run began.
    pub place: String,
    pub is_won: bool,
    pub has_lost: bool,
    pub has_followed_hints: bool,
    /// The first finding for each rule, with its keys and its screen.
    pub findings: BTreeMap<Rule, String>,
}

pub struct Player {
    pub state: State,
    pub screen: String,
    pub outcome: Outcome,
    /// Whether the learner has made a move, even one that is undone.
    pub has_moved: bool,
    pressed: Vec<String>,
}

/// A text without the blanks and bars that wrapping adds, and without the backticks around keys.
pub fn squeezed(text: &str) -> String {
    text.chars().filter(|ch| !ch.is_whitespace() && !"┃`".contains(*ch)).collect()
}

/// Whether a text has the fixed words of a catalog message, in their order.
pub fn has_words_of(template: &str, text: &str) -> bool {
    let text = squeezed(text);
    let mut rest = Some(text.as_str());
    for part in template.split("}}") {
        let words = squeezed(part.split("{{").next().unwrap());
        rest = rest.and_then(|rest| Some(rest.split_once(&words)?.1));
    }
    rest.is_some()
}

impl Player {
    pub fn open(id: &str, task: usize, language: Language) -> Player {
        let state = lesson_after(id, task, "", language);
        let place = format!("{id}/{}", page(&state).runner.task().id.get_ref());
        let outcome = Outcome { place, ..Outcome::default() };

        let mut player =
            Player { state, screen: String::new(), outcome, has_moved: false, pressed: Vec::new() };
        player.look();
        player
    }

    pub fn page(&self) -> &LessonScreen {
        page(&self.state)
    }

    pub fn stage(&self) -> Option<MissionStage> {
        Some(self.state.screens.lab()?.run.mode().mission()?.stage)
    }

    /// The learner's moves in the current task.
    pub fn moves(&self) -> Vec<Event> {
        let history = self.page().runner.learner_run().unwrap().run.history();
        let path = history.path(history.cursor());
        let own = &path[path.len() - moves(&self.state) as usize..];
        own.iter().map(|id| history.moment(*id).unwrap().event.clone()).collect()
    }

    pub fn shows(&self, text: &str) -> bool {
        squeezed(&self.screen).contains(&squeezed(text))
    }

    /// Whether the screen has the catalog message with this key.
    pub fn says(&self, key: &str) -> bool {
        let catalog = self.state.catalog();
        catalog.has(key) && has_words_of(catalog.get(key), &self.screen)
    }

    pub fn is_lost(&self) -> bool {
        ["way.lost", "way.lost-somewhere", "way.none-found"].iter().any(|key| self.says(key))
    }

    pub fn require(&mut self, rule: Rule, holds: bool, fault: &str) {
        if !holds {
            let keys = self.pressed.join(" ");
            let finding = format!("{rule:?}: {} `{keys}`: {fault}\n{}", self.outcome.place, self.screen);
            self.outcome.findings.entry(rule).or_insert(finding);
        }
    }

    pub fn press(&mut self, keys: &str) {
        self.pressed.push(keys.into());
        for input in parse(keys) {
            self.send(input);
        }
    }

    /// Presses keys in a mission. A menu that lacks the wanted item is closed.
    pub fn press_until_solved(&mut self, keys: &str) {
        self.pressed.push(keys.into());
        for input in parse(keys) {
            match input {
                _ if self.page().is_task_solved() => return,
                Input::MenuItem(label) if !self.has_menu_item(label) => {
                    self.send(Input::Key(key("esc").unwrap()))
                }
                _ => self.send(input),
            }
        }
    }

    fn has_menu_item(&self, label: &str) -> bool {
        labels_in(Language::En, menu(&self.state)).iter().any(|item| item.contains(label))
    }

    fn send(&mut self, input: Input<'_>) {
        let before = keys::Before::of(self, input);
        send(&mut self.state, input);
        self.look();
        if let Some(before) = before {
            before.check(self);
        }
    }

    /// Waits for the verdict on the last move, and checks the screen.
    pub fn look(&mut self) {
        while self.page().awaits_action() && time_to_next_tick(self.page()).is_some() {
            update::tick(&mut self.state, Duration::ZERO);
        }
        self.has_moved |= self.page().has_acted();
        self.screen = screen(&mut self.state, NORMAL).join("\n");
        for (name, check) in true_labels::CHECKS {
            if let Some(fault) = check(&self.state, &self.screen) {
                self.require(Rule::Labels, false, &format!("{name}: {fault}"));
            }
        }
        visible::check(self);
        hints::check_written(self);
    }

    /// Goes back if the exercise is lost, wins it, and reads on.
    pub fn finish_exercise(&mut self) {
        if self.is_lost() {
            self.win_from_before_blamed_move();
        } else {
            hints::follow(self);
        }

        if self.page().is_task_solved() {
            self.outcome.is_won = true;
            let runner = &self.page().runner;
            let has_credit = runner.progress_record().exercises.contains(runner.task().id.get_ref());
            self.require(Rule::ComputedHint, has_credit, "the win earns no credit");
            self.read_on();
        }
    }

    /// Presses the key that the notice of a loss names.
    pub fn undo_loss(&mut self) {
        if self.is_lost() {
            self.outcome.has_lost = true;
            self.press("u");
            self.require(Rule::Blame, !self.is_lost(), "the exercise is still lost");
        }
    }

    fn win_from_before_blamed_move(&mut self) {
        self.outcome.has_lost = true;
        if self.page().runner.has_unshown_hint() {
            self.press("H");
        }
        let lost_run = self.moves();
        self.press("←");
        let kept_moves = self.moves().len();
        for length in kept_moves + 1..=lost_run.len() {
            let has_win = own_moves::win_after(self, &lost_run[..length], own_moves::BRIEF);
            let fault = format!("move {} is blamed, but there is a win after move {length}", kept_moves + 1);
            self.require(Rule::Blame, !has_win, &fault);
        }

        hints::follow(self);
        self.require(Rule::Blame, self.page().is_task_solved(), "no win from before the blamed move");

        let mut solution = self.page().runner.task().commands().map(|command| command.command.to_string());
        let offers_only_deliveries = solution.all(|line| line.starts_with("deliver") || line == "settle");
        drop(solution);
        let starts_round = |event: &Event| matches!(event, Event::Timeout(..) | Event::Request(..));
        let has_new_round = self.moves()[kept_moves..].iter().any(starts_round);
        if offers_only_deliveries && has_new_round {
            let has_way = own_moves::win_after(self, &lost_run[..kept_moves], own_moves::THOROUGH);
            self.require(
                Rule::Blame,
                has_way,
                "no deliveries were found that win from before the blamed move",
            );
        }
    }

    pub fn undo_missed_goal(&mut self) {
        if self.stage() == Some(MissionStage::GoalMissed) {
            self.outcome.has_lost = true;
            self.press("H");
            self.require(
                Rule::WrittenHint,
                self.says("mission.searching"),
                "`H` does not look for a way back",
            );

            self.press("u");
            self.require(
                Rule::Blame,
                self.stage() != Some(MissionStage::GoalMissed),
                "the goal is still missed",
            );
            let has_way = mission_ways::reach_goal(self.replayed(), mission_ways::MAX_ATTEMPTS);
            self.require(Rule::Blame, has_way, "the search found no win from before the blamed move");
        }
    }

    /// A second player at the start of the current task.
    pub fn reopened(&self) -> Player {
        let runner = &self.page().runner;
        let (id, _) = self.outcome.place.split_once('/').unwrap();
        Player::open(id, runner.position().task, runner.language)
    }

    /// A second copy of the open mission, after the same keys.
    fn replayed(&self) -> State {
        let mut copy = self.reopened();
        for keys in &self.pressed {
            copy.press_until_solved(keys);
        }
        copy.state
    }

    /// Turns from a solved task to the next page with a picture, and compares that with the last one that was seen.
    pub fn read_on(&mut self) {
        let task = self.page().runner.position().task;
        let mut seen = self.page().runner.facts();
        while !self.page().is_last_page() && self.page().runner.position().task == task {
            seen = self.page().runner.facts();
            self.press("pgdn");
        }
        while !self.page().is_last_page()
            && self.page().cached_layout.as_ref().unwrap().layout.diagrams.is_empty()
        {
            self.press("pgdn");
        }

        let page = self.page();
        let solution = page.runner.playthrough().played_tasks[task].end_state();
        let path = page.runner.playthrough().run.history().path(page.runner.played_state().moment);
        let continues = !page.is_last_page() && path.contains(&solution.moment);
        let nodes = |facts| -> Vec<_> {
            let cards = Diagram::of(facts, &page.visibility).cards.into_iter();
            cards.map(|card| (card.role_key(), card.lines, card.table_row)).collect()
        };

        let is_due = continues && nodes(&seen) != nodes(&solution.facts);
        let fault = if is_due { "the nodes change in silence" } else { "there is nothing to announce" };
        self.require(Rule::Continuation, self.says("exercise.continues") == is_due, fault);
    }
}
