//! The sweep: at some moments of the guides, it opens everything that can be opened, on screens of all shapes.
//!
//! The painter's guard checks each frame for torn text. The [`rules`] check what the guard cannot see, such as a menu
//! that covers whole rows. The openings come from the lab's table of actions and from its menus, so a new one is swept
//! without being listed here.

use super::findings::{Example, Findings};
use crate::common::seeds::Kind;
use crate::common::tier::{Thin, in_parallel};
use crate::screen::course::{lost_task, missions};
use crate::screen::driver::{press, press_without_frames};
use crate::screen::harness::{App, lab, render};
use crate::screen::keys::help_pages;
use crate::screen::picture::torn_text::{RAFT_WRITE, from_home};
use picture::Picture;
use synod::i18n::Language;
use synod::tui::action::{LabCommand, UiCommand};
use synod::tui::app::{State, update};
use synod::tui::lab::keys::ACTION_ROWS;
use synod::tui::lab::overlay::Overlay;

mod picture;
mod rules;

const SIZES: [(u16, u16); 8] =
    [(80, 24), (100, 30), (120, 30), (120, 36), (160, 45), (200, 50), (240, 65), (180, 14)];
const LANGUAGES: [Language; 2] = [Language::En, Language::Zh];

/// The keys from the home screen to each moment. `R` stands for [`RAFT_WRITE`].
const MOMENTS: [&str; 11] = [
    // The Raft guide.
    "↓ ↓ enter → →",
    "R",
    "R c enter space k k →*4 c enter → →",
    "R c enter space k k →*4 c enter → → r →",
    "↓ ↓ enter →*4 c enter → → k →*4 c enter",
    // The Paxos guide.
    "↓ enter →*3 space space k k c enter → →",
    "↓ enter →*3 space space k k c enter →*5",
    // Partitions, slow links and a comparison.
    "R c enter space x enter →*3",
    "↓ enter →*3 x 1 → → 5 c enter →*6",
    "R x [Slow down] c enter →*8",
    "↓ ↓ enter N v →*4 c enter →*3",
];

/// What no single command opens: lists after typing, errors, focused panes, and windows beside or over panes.
const LONGER_OPENINGS: [&str; 11] = [
    "`:deliver `",
    "`/x ==` enter",
    "f `kill`",
    "f `qqqq`",
    "x [Single links]",
    "tab",
    "tab tab",
    "a `/`",
    "a x",
    "i x",
    "i c",
];

/// What an exercise opens on its page.
const EXERCISE_OPENINGS: [&str; 4] = ["", "i", "h", "space w"];

#[derive(Debug)]
pub enum Opening {
    Command(UiCommand),
    Keys(&'static str),
}

/// Whether a command only shows something, and leaves the run alone.
fn is_opening(command: &UiCommand) -> bool {
    use LabCommand::{
        Menu, OpenLinkMatrix, OpenLogForm, OpenPartitionEditor, OpenPrompt, PromptForRequest, ToggleHistory,
        ToggleMap, TogglePane, TogglePrintedView, ToggleSequence, ToggleTimeline,
    };
    let UiCommand::LabCommand(action) = command else { return false };
    matches!(
        action,
        Menu(_)
            | OpenPrompt { .. }
            | PromptForRequest
            | OpenLinkMatrix
            | OpenPartitionEditor
            | OpenLogForm
            | TogglePane(_)
            | TogglePrintedView(_)
    ) || matches!(action, ToggleSequence | ToggleMap | ToggleTimeline | ToggleHistory)
}

/// Runs something in the lab, and then closes what it has opened.
pub fn visit(app: &mut App, opening: &Opening, look: impl FnOnce(&mut App)) {
    let panes = lab(app).panes;
    match opening {
        Opening::Command(command) => update::perform(app, command.clone()),
        Opening::Keys(keys) => press_without_frames(app, keys),
    }
    look(app);

    while app.screens.overlay().is_some() {
        press_without_frames(app, "esc");
    }
    let lab = app.screens.lab_mut().unwrap();
    lab.panes = panes;
    lab.notice = None;
}

/// Everything that the lab's actions open, and the items of its menus.
pub fn openings(app: &mut App) -> Vec<Opening> {
    let mut candidates: Vec<UiCommand> =
        ACTION_ROWS.iter().filter_map(|row| row.command(lab(app)).ok()).collect();
    let mut commands = Vec::new();
    while let Some(command) = candidates.pop() {
        if !is_opening(&command) || commands.contains(&command) {
            continue;
        }
        visit(app, &Opening::Command(command.clone()), |app| {
            if let Some(Overlay::Menu(menu)) = app.screens.overlay() {
                candidates
                    .extend(menu.items.iter().filter(|item| !item.disabled).map(|item| item.command.clone()));
            }
        });
        commands.push(command);
    }
    commands.into_iter().map(Opening::Command).chain(LONGER_OPENINGS.map(Opening::Keys)).collect()
}

/// Sweeps one moment. Of its frames, it checks every `stride`th.
struct Sweep {
    moment: String,
    stride: usize,
    frames: usize,
    findings: Findings,
}

impl Sweep {
    fn new(moment: &str, stride: usize) -> Sweep {
        Sweep { moment: moment.into(), stride, frames: 0, findings: Findings::default() }
    }

    /// The indexes of the sizes at which the next screen is checked.
    fn next_sizes(&mut self) -> Vec<usize> {
        let first = self.frames;
        self.frames += SIZES.len();
        (0..SIZES.len()).filter(|index| (first + index).is_multiple_of(self.stride)).collect()
    }

    fn check(&mut self, opening: &str, picture: &Picture<'_>) {
        let language = picture.catalog.language.code();
        self.findings.frames += 1;
        for (fault, check) in rules::RULES {
            let Some(passes) = check(picture) else { continue };
            self.findings.count((fault, language), 1);
            if !passes {
                self.findings.faulty_frames += 1;
                let keys = vec![format!("{} + {opening} at {}", self.moment, picture.buffer.area)];
                self.findings.add(
                    (fault, language),
                    Example { kind: Kind::Untidy, count: 1, keys, screen: picture.whole_text() },
                );
            }
        }
    }

    fn sweep_lab(mut self, mut app: App) -> Findings {
        let mut resting = Vec::new();
        for size in SIZES {
            let picture = Picture::of(&mut app, size, None);
            self.check("nothing", &picture);
            resting.push(picture.outline());
        }

        for opening in openings(&mut app) {
            let name = match &opening {
                Opening::Command(command) => format!("{command:?}"),
                Opening::Keys(keys) => keys.to_string(),
            };
            let sizes = self.next_sizes();
            visit(&mut app, &opening, |app| {
                for index in sizes {
                    self.check(&name, &Picture::of(app, SIZES[index], Some(resting[index])));
                }
            });
        }
        self.turn_help(&mut app);
        self.findings.into_run()
    }

    /// Checks each page of the help.
    fn turn_help(&mut self, state: &mut State) {
        for index in self.next_sizes() {
            help_pages::check_pages(state, SIZES[index]);
        }
    }

    fn sweep_exercise(mut self, language: Language) -> Findings {
        for keys in EXERCISE_OPENINGS {
            let mut state = lost_task::open("paxos-adopt", "half-accepted");
            if state.language != language {
                press(&mut state, "L");
            }
            press(&mut state, keys);
            for index in self.next_sizes() {
                state.size = SIZES[index];
                render(&mut state);
                self.findings.frames += 1;
            }
            self.turn_help(&mut state);
        }
        self.findings.into_run()
    }
}

fn sweep_moment(moment: &str, language: Language, stride: usize) -> Findings {
    let mut app = App(from_home("", SIZES[0], language));
    press_without_frames(&mut app, &moment.replace('R', RAFT_WRITE));
    Sweep::new(moment, stride).sweep_lab(app)
}

#[test]
fn a_sample_of_the_sweep_is_drawn_whole() {
    let mut findings = Findings::default();
    for (moment, language) in
        [(MOMENTS[4], Language::En), (MOMENTS[5], Language::Zh), (MOMENTS[7], Language::En)].thin(3)
    {
        findings.merge(sweep_moment(moment, language, 11));
    }
    findings.assert_none("sweep");
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn whatever_the_sweep_opens_is_drawn_whole() {
    let cases = LANGUAGES.into_iter().flat_map(|language| MOMENTS.map(|moment| (moment, language)));
    let mut findings = Findings::default();
    for found in in_parallel(cases, |(moment, language)| sweep_moment(moment, language, 1)) {
        findings.merge(found);
    }
    for language in LANGUAGES {
        findings.merge(Sweep::new("an exercise", 1).sweep_exercise(language));
        findings.merge(Sweep::new("a mission", 1).sweep_lab(missions::open("duel", language)));
    }

    findings.assert_none("sweep");
    let places =
        rules::RULES.iter().flat_map(|(fault, _)| LANGUAGES.map(|language| (*fault, language.code())));
    let unused: Vec<_> = places.filter(|place| !findings.has_applied(*place)).collect();
    assert!(unused.is_empty(), "these rules never applied: {unused:#?}");
}
