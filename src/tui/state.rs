//! The UI state: what is open, selected, typed and scrolled, as plain values.
//!
//! [`update`](super::update) changes it and [`view`](super::view) draws it. Each key resolves to a
//! [`UiCommand`], which the footer and the help describe and a key press performs.

use super::theme::{Depth, Theme, ThemeName};
use crate::diagram::areas;
use crate::i18n::{Language, MessageCatalog};
use crate::model::UiText;
use crate::progress::store::ProgressStore;
use crate::storage::settings::Settings;

pub mod action;
pub mod bindings;
pub mod hit_map;
pub mod home;
pub mod keys;
pub mod lab;
pub mod lesson;
pub mod pane;
pub mod practice;
pub mod screens;
pub mod touch;

pub use action::{Action, MenuKind, UiCommand};
pub use bindings::binding;
pub use hit_map::{HitMap, ShownPane};
pub use home::Home;
pub use lab::Lab;
pub use lesson::LessonScreen;
pub use practice::Practice;
pub use screens::{Screen, Screens};

/// The complete UI state.
#[derive(Debug)]
pub struct State {
    pub theme: Theme,
    pub language: Language,
    pub size: (u16, u16),     // how large the screen is, in columns and rows
    pub reduced_motion: bool, // whether animations are disabled
    pub today: u64,           // days since 1970, for spaced repetition
    pub home: Home,
    pub screens: Screens,                       // what is open above the home screen
    pub paused_practice: Option<Box<Practice>>, // an interrupted round or night shift
    pub games_started: u64, // counts night shifts and sabotages, since each has other cases
    pub previous_lab: Option<Box<Lab>>, // the previous lab, for resuming
    pub notice: Option<UiText>, // a footer message, until the next key
    pub hit_map: HitMap,
    pub flow: Flow,
    /// The last click, unless a key was pressed since. A second click opens its target.
    pub clicked: Option<UiCommand>,
    pub settings: Settings,
    pub store: Option<ProgressStore>, // the learner's progress, loaded on first use
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum Flow {
    #[default]
    Continue,
    Quit,
    Suspend,
    Copy(String), // gives the terminal a text for its clipboard
    ChooseFile,
}

impl State {
    /// Creates a state with nothing open and no progress loaded.
    pub fn new(theme: Theme, language: Language, settings: Settings) -> State {
        State {
            theme,
            language,
            size: areas::MIN_SCREEN_SIZE,
            reduced_motion: false,
            today: 0,
            home: Home::default(),
            screens: Screens::default(),
            paused_practice: None,
            games_started: 0,
            previous_lab: None,
            notice: None,
            hit_map: HitMap::default(),
            flow: Flow::Continue,
            clicked: None,
            settings,
            store: None,
        }
    }

    /// Creates a state with the saved theme, language and level of detail, or otherwise these.
    pub fn restored(settings: Settings, theme: ThemeName, language: Language) -> State {
        let theme =
            Theme::new(settings.theme().and_then(ThemeName::find).unwrap_or(theme), Depth::True, false);
        let language =
            settings.language().unwrap_or(language).with_detail(settings.detail_level() == Some(true));
        State::new(theme, language, settings)
    }

    /// Whether the home screen is visible.
    pub fn is_home(&self) -> bool {
        matches!(self.screens.full(), Screen::Home)
    }

    pub fn catalog(&self) -> &'static MessageCatalog {
        self.language.catalog()
    }
}
