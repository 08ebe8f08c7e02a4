//! The stack of open screens. The top one gets the keys, and closing it reveals the one below.
//!
//! ```text
//! help
//! overlay               a menu or a prompt of the lab
//! lab
//! lesson, practice or trade-off
//! home                  always there
//! ```

use crate::teaching::lesson::Runner;
use crate::tui::lab::Lab;
use crate::tui::lab::overlay::Overlay;
use crate::tui::lesson::LessonScreen;
use crate::tui::practice::Practice;
use crate::tui::tradeoffs::Tradeoffs;

/// A screen or a window, with its state.
#[derive(Debug)]
pub enum Screen {
    /// The bottom of every stack. Its state outlives the other screens, in [`State::home`](crate::tui::app::State::home).
    Home,
    Lesson(Box<LessonScreen>),
    Practice(Box<Practice>),
    Tradeoffs(Box<Tradeoffs>),
    Lab(Box<Lab>),
    Overlay(Box<Overlay>),
    /// The list of keys, with the index of its visible page.
    Help {
        page: usize,
    },
}

/// Where a screen lies in the stack. There is at most one on each level.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Level {
    Home,
    /// A lesson, practice or a trade-off.
    Study,
    Lab,
    Overlay,
    Help,
}

impl Screen {
    fn level(&self) -> Level {
        match self {
            Screen::Home => Level::Home,
            Screen::Lesson(_) | Screen::Practice(_) | Screen::Tradeoffs(_) => Level::Study,
            Screen::Lab(_) => Level::Lab,
            Screen::Overlay(_) => Level::Overlay,
            Screen::Help { .. } => Level::Help,
        }
    }
}

/// The screens above the home screen, the top one last.
#[derive(Debug, Default)]
pub struct Screens {
    open: Vec<Screen>,
}

/// Defines the two methods that find a kind of screen anywhere in the stack.
macro_rules! finders {
    ($variant:ident, $state:ty, $find:ident, $find_mut:ident) => {
        pub fn $find(&self) -> Option<&$state> {
            self.open.iter().find_map(|screen| match screen {
                Screen::$variant(state) => Some(state.as_ref()),
                _ => None,
            })
        }

        pub fn $find_mut(&mut self) -> Option<&mut $state> {
            self.open.iter_mut().find_map(|screen| match screen {
                Screen::$variant(state) => Some(state.as_mut()),
                _ => None,
            })
        }
    };
}

impl Screens {
    finders!(Lesson, LessonScreen, lesson, lesson_mut);
    finders!(Practice, Practice, practice, practice_mut);
    finders!(Tradeoffs, Tradeoffs, tradeoffs, tradeoffs_mut);
    finders!(Lab, Lab, lab, lab_mut);
    finders!(Overlay, Overlay, overlay, overlay_mut);

    /// The index of the visible page of the help, if it is open.
    pub fn help_page(&self) -> Option<usize> {
        if let Screen::Help { page } = self.top() { Some(*page) } else { None }
    }

    /// The screen that gets the keys.
    pub fn top(&self) -> &Screen {
        self.topmost_up_to(Level::Help)
    }

    /// The screen whose keys the help lists.
    pub fn below_help(&self) -> &Screen {
        self.topmost_up_to(Level::Overlay)
    }

    /// The screen that fills the terminal. An overlay and the help cover only a part of it.
    pub fn full_screen(&self) -> &Screen {
        self.topmost_up_to(Level::Lab)
    }

    /// Like [`full_screen`](Self::full_screen), but `None` for the home screen.
    pub fn full_screen_mut(&mut self) -> Option<&mut Screen> {
        self.open.iter_mut().rfind(|screen| screen.level() <= Level::Lab)
    }

    /// The screen that the lab was opened from, or would be.
    pub fn below_lab(&self) -> &Screen {
        self.topmost_up_to(Level::Study)
    }

    /// The topmost screen that is not above this level.
    fn topmost_up_to(&self, limit: Level) -> &Screen {
        self.open.iter().rfind(|screen| screen.level() <= limit).unwrap_or(&Screen::Home)
    }

    /// The lab and its overlay, if the overlay is on top.
    pub fn lab_and_overlay(&mut self) -> Option<(&mut Lab, &mut Overlay)> {
        match &mut self.open[..] {
            [.., Screen::Lab(lab), Screen::Overlay(overlay)] => Some((lab, overlay)),
            _ => None,
        }
    }

    /// The lab and the lesson that it was opened from.
    pub fn lesson_and_lab(&mut self) -> Option<(&mut LessonScreen, &mut Lab)> {
        match &mut self.open[..] {
            [Screen::Lesson(lesson), Screen::Lab(lab), ..] => Some((lesson, lab)),
            _ => None,
        }
    }

    /// The lab, and the runner of the lesson that it was opened from, if any.
    pub(super) fn lab_and_runner(&mut self) -> Option<(&mut Lab, Option<&mut Runner>)> {
        match self.open.as_mut_slice() {
            [Screen::Lesson(lesson), Screen::Lab(lab), ..] => Some((lab, Some(&mut lesson.runner))),
            [Screen::Lab(lab), ..] | [_, Screen::Lab(lab), ..] => Some((lab, None)),
            _ => None,
        }
    }

    /// Puts a screen on top. It replaces the screen on its level and everything above that.
    pub fn open(&mut self, screen: Screen) {
        self.open.retain(|below| below.level() < screen.level());
        if screen.level() > Level::Home {
            self.open.push(screen);
        }
        self.tell_lab_if_covered();
    }

    fn tell_lab_if_covered(&mut self) {
        let is_covered = self.top().level() > Level::Lab;
        let is_typing_command =
            matches!(self.overlay(), Some(Overlay::Prompt(prompt)) if prompt.is_command());
        if let Some(lab) = self.lab_mut() {
            lab.panes.is_covered_by_overlay = is_covered;
            lab.panes.is_typing_command = is_typing_command;
        }
    }

    /// Removes the screen on a level and everything above it.
    fn close(&mut self, level: Level) -> Option<Screen> {
        let index = self.open.iter().position(|screen| screen.level() == level)?;
        let closed = self.open.drain(index..).next();
        self.tell_lab_if_covered();
        closed
    }

    /// Returns whether the help was open.
    pub fn close_help(&mut self) -> bool {
        self.close(Level::Help).is_some()
    }

    /// Returns whether an overlay was open.
    pub fn close_overlay(&mut self) -> bool {
        self.take_overlay().is_some()
    }

    pub(super) fn take_overlay(&mut self) -> Option<Overlay> {
        if let Screen::Overlay(overlay) = self.close(Level::Overlay)? { Some(*overlay) } else { None }
    }

    pub fn close_lab(&mut self) -> Option<Box<Lab>> {
        if let Screen::Lab(lab) = self.close(Level::Lab)? { Some(lab) } else { None }
    }

    pub fn close_lesson(&mut self) -> Option<Box<LessonScreen>> {
        self.lesson()?;
        if let Screen::Lesson(lesson) = self.close(Level::Study)? { Some(lesson) } else { None }
    }

    pub fn close_tradeoffs(&mut self) -> Option<Box<Tradeoffs>> {
        self.tradeoffs()?;
        if let Screen::Tradeoffs(screen) = self.close(Level::Study)? { Some(screen) } else { None }
    }

    pub fn close_practice(&mut self) -> Option<Box<Practice>> {
        self.practice()?;
        if let Screen::Practice(practice) = self.close(Level::Study)? { Some(practice) } else { None }
    }
}
