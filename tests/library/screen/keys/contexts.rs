//! The table of every *context*: each screen, menu, prompt and help, with the keys that lead there.
//!
//! The table is also an exhaustive `match`, so a new screen, overlay, menu, page or pane does not compile without a row.

use crate::screen::course::lesson::{NORMAL, home};
use crate::screen::driver::{parse, send};
use crate::screen::harness::render;
use Habits::{Field, Filter, Kills, List, Menu, Pager, Pages};
use std::time::Duration;
use synod::i18n::Language;
use synod::teaching::lesson::runner::Page;
use synod::tui::action::MenuKind;
use synod::tui::app::screens::Screen;
use synod::tui::app::{State, address, update};
use synod::tui::lab::overlay::Overlay;
use synod::tui::lab::panes::Pane;
use synod::tui::tradeoffs::command::MenuKind as TradeoffMenu;

/// The habits that a user brings to a context.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Habits {
    /// `j` and `k` move, and the footer names `esc`.
    List,
    /// Like a list, and `space` confirms.
    Menu,
    /// `ctrl-n` and `ctrl-p` move in a list that is filtered by typing.
    Filter,
    /// Letters are typed.
    Field,
    /// `k` kills, so `j` names the arrows.
    Kills,
    /// There is nothing to select, and the footer names `esc`.
    Pages,
    /// The help.
    Pager,
}

pub struct Context {
    pub habits: Habits,
    /// The keys from a fresh home screen to the place from which it is opened.
    pub outside: &'static str,
    /// The keys that open it, and that one `esc` takes back.
    pub inside: &'static str,
}

/// What has the keys.
#[derive(Debug)]
pub enum Kind {
    Home,
    Lesson(Page),
    Practice,
    Tradeoffs(Option<TradeoffMenu>),
    Lab(Pane),
    LabMenu(MenuKind),
    Links,
    Form,
    Prompt,
    Help,
}

impl Kind {
    pub fn of(state: &State) -> Kind {
        match state.screens.top() {
            Screen::Home => Kind::Home,
            Screen::Lesson(screen) => Kind::Lesson(screen.page()),
            Screen::Practice(_) => Kind::Practice,
            Screen::Tradeoffs(screen) => Kind::Tradeoffs(screen.menu.map(|(kind, _)| kind)),
            Screen::Lab(lab) => Kind::Lab(lab.panes.focus()),
            Screen::Overlay(overlay) => match overlay.as_ref() {
                Overlay::Menu(menu) => Kind::LabMenu(menu.kind),
                Overlay::Links(_) => Kind::Links,
                Overlay::Form(_) => Kind::Form,
                Overlay::Prompt(_) => Kind::Prompt,
            },
            Screen::Help { .. } => Kind::Help,
        }
    }
}

macro_rules! contexts {
    ($($kind:pat => $(($habits:expr, $outside:expr, $inside:expr))+,)*) => {
        pub const CONTEXTS: &[Context] =
            &[$($(Context { habits: $habits, outside: $outside, inside: $inside },)+)*];

        /// The keys of the rows that are listed for a kind.
        pub fn rows_for(kind: &Kind) -> &'static [(&'static str, &'static str)] {
            match kind {
                $($kind => &[$(($outside, $inside),)+],)*
            }
        }
    };
}

/// A Raft lab with votes in flight.
const LAB: &str = "↓ ↓ enter → →";
/// The first trade-off.
const TRADEOFF: &str = "↓*4 enter enter";

// `@ADDRESS` opens what a link would.
contexts! {
    Kind::Home =>
        (List, "end", "enter")
        (List, "end enter ↓*3", "enter")
        (List, "↓*6 enter end", "enter")
        (List, "end enter ↓*5", "enter")
        (List, "end enter ↓*5 enter end", "enter")
        (List, "end enter ↓ enter end", "enter")
        (Filter, "↓*3", "/ `raft`"),
    Kind::Lesson(Page::Text) =>
        (Pages, "", "@quorum/guarantees")
        (List, "", "@quorum/rooms ↓"),
    Kind::Lesson(Page::Animation { .. }) =>
        (Pages, "", "@quorum/petty")
        (Pages, "", "@quorum/petty space")
        (Pages, "@paxos-duel/nearly space", "w"),
    Kind::Lesson(Page::Exercise) =>
        (Kills, "", "@golf-two-leaders t")
        (Kills, "@golf-two-leaders t", "i")
        (Pages, "", "@paxos-duel/duel"),
    Kind::Lesson(Page::Answer) => (Pages, "", "@quorum/witness pgdn*3"),
    Kind::Lesson(Page::Exam) => (Pages, "", "@quorum/guarantees pgdn e"),
    Kind::Lesson(Page::End) => (Pages, "", "@quorum/guarantees pgdn"),
    Kind::Practice =>
        (List, "↓*6 enter ↓", "enter ↓")
        (Pages, "↓*6 enter", "enter 1")
        (List, "end enter ↓*4", "enter ↓"),
    Kind::Tradeoffs(None) => (Kills, "↓*4 enter ↓", "enter"),
    Kind::Tradeoffs(Some(TradeoffMenu::FaultTargets(_))) => (Menu, TRADEOFF, "k"),
    Kind::Tradeoffs(Some(TradeoffMenu::NetworkFaults)) => (Menu, TRADEOFF, "x"),
    Kind::Tradeoffs(Some(TradeoffMenu::PartitionSide(_))) => (Menu, "↓*4 enter enter x ↓", "enter"),
    Kind::Tradeoffs(Some(TradeoffMenu::RemoveFault)) => (Menu, "↓*4 enter enter k 1 k 2", "d"),
    Kind::Tradeoffs(Some(TradeoffMenu::Settings)) => (Menu, TRADEOFF, "o"),
    Kind::Tradeoffs(Some(TradeoffMenu::SettingValues { .. })) => (Menu, "↓*4 enter enter o ↓", "enter"),
    Kind::Tradeoffs(Some(TradeoffMenu::Seeds)) => (Menu, "↓*4 enter enter o end", "enter"),
    Kind::Lab(Pane::InFlight) =>
        (Kills, "↓", "enter")
        (Kills, LAB, "i")
        (Kills, LAB, "s")
        (Kills, "@paxos-duel/duel", "space → →")
        (Kills, "@golf-two-leaders t", "tab"),
    Kind::Lab(Pane::Explanation) => (Kills, LAB, "tab"),
    Kind::Lab(Pane::Nodes) => (Kills, LAB, "tab tab"),
    Kind::Lab(Pane::Timeline) => (Kills, "↓ ↓ enter → → u k v [Timeline]", "tab*3"),
    Kind::Lab(Pane::Inspector) => (Kills, "↓ ↓ enter → → i", "tab"),
    Kind::Lab(Pane::Algorithm) => (Kills, LAB, "a"),
    Kind::Lab(Pane::Guarantees) => (Kills, LAB, "v [Guarantees]"),
    Kind::Lab(Pane::Verdicts) => (Kills, LAB, "v [Guarantees] tab"),
    Kind::Lab(Pane::Outlook) => (Kills, LAB, "v [Guarantees] tab tab"),
    Kind::Lab(Pane::Clients) => (Kills, LAB, "v [Clients]"),
    Kind::Lab(Pane::Printed) => (Kills, "↓ ↓ enter →*3 v [Timeline] esc", "v [Timeline] v [Timeline]"),
    Kind::LabMenu(MenuKind::Palette) => (Filter, LAB, "f `node`"),
    Kind::LabMenu(MenuKind::View) => (Menu, LAB, "v"),
    Kind::LabMenu(MenuKind::NewRun) => (Menu, LAB, "N"),
    Kind::LabMenu(MenuKind::Options) => (Menu, "↓ ↓ enter N end", "enter"),
    Kind::LabMenu(MenuKind::ClusterSize) => (Menu, "↓ ↓ enter N ↓", "enter"),
    Kind::LabMenu(MenuKind::Protocol) => (Menu, "↓ ↓ enter N ↓ ↓", "enter"),
    Kind::LabMenu(MenuKind::Network) => (Menu, LAB, "x"),
    Kind::LabMenu(MenuKind::FeaturedBugs) => (Menu, LAB, "b"),
    Kind::LabMenu(MenuKind::FindBug) => (Filter, "↓ ↓ enter b end", "enter `vote`"),
    Kind::LabMenu(MenuKind::LineBugs) => (Menu, "↓ ↓ enter b end ↑ enter", "enter"),
    Kind::LabMenu(MenuKind::LeaderToName) => (Menu, "↓ ↓ enter `:break random-leader` enter", "t"),
    Kind::LabMenu(MenuKind::Compare) => (Menu, "↓ ↓ enter v end ↑", "enter"),
    Kind::LabMenu(MenuKind::CompareBug) => (Filter, "↓ ↓ enter v end ↑ enter end", "enter `vote`"),
    Kind::LabMenu(MenuKind::Why) => (Menu, LAB, "w"),
    Kind::LabMenu(MenuKind::FindQuestion) => (Filter, "↓ ↓ enter → → w end", "enter `n1`"),
    Kind::Links =>
        (Menu, LAB, "x [Single links]")
        (Pages, LAB, "x [Choose groups]")
        (Pages, "↓ ↓ enter x [Single links]", "g"),
    Kind::Form => (Field, LAB, "N [given logs] `1 2`"),
    Kind::Prompt =>
        (Field, LAB, "`:re`")
        (Field, LAB, "c `x=1`")
        (Filter, LAB, "/ `lead`"),
    Kind::Help =>
        (Pager, "↓", "?")
        (Pager, "@quorum/rooms", "?")
        (Pager, "@golf-two-leaders t", "?")
        (Pager, "@paxos-duel/duel space", "?")
        (Pager, "↓*6 enter enter", "?")
        (Pager, TRADEOFF, "?")
        (Pager, LAB, "?"),
}

impl Context {
    pub fn name(&self) -> String {
        format!("`{}` `{}`", self.outside, self.inside)
    }

    /// The place from which it is opened.
    pub fn outside(&self, language: Language) -> State {
        after(self.outside, language)
    }

    pub fn open(&self, language: Language) -> State {
        let mut state = self.outside(language);
        play(&mut state, self.inside);

        // The charts of a trade-off are computed in the background.
        while matches!(Kind::of(&state), Kind::Tradeoffs(None)) && update::time_to_next_tick(&state).is_some()
        {
            update::tick(&mut state, Duration::ZERO);
        }
        state
    }
}

/// The program at 80x24 and without animations, after these keys on a fresh home screen.
pub fn after(keys: &str, language: Language) -> State {
    let mut state = State { reduced_motion: true, size: NORMAL, ..home(language) };
    play(&mut state, keys);
    state
}

/// Opens the address that the keys may begin with, and presses the rest. Only a page needs a frame after each.
pub fn play(state: &mut State, keys: &str) {
    let mut keys = keys;
    if let Some(rest) = keys.strip_prefix('@') {
        let (link, rest) = rest.split_once(' ').unwrap_or((rest, ""));
        address::open(state, link);
        keys = rest;
    }

    for input in parse(keys) {
        if state.screens.lesson().is_some() {
            render(state);
        }
        send(state, input);
        while state.screens.practice().is_some_and(|practice| practice.is_finding_case()) {
            update::tick(state, Duration::ZERO);
        }
    }

    // Directly after a digit, `space` only confirms the answer.
    if state.screens.practice().is_some() {
        update::tick(state, Duration::from_secs(2));
    }
    render(state);
}
