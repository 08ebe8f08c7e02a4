//! The program without a terminal: opening a lab, letting time pass, and reading the screen. `driver.rs` presses the
//! keys.

use crate::common::sessions::session_after;
use crate::screen::driver::press;
use crossterm::event::{KeyEvent, MouseEvent};
use ratatui::Terminal;
use ratatui::backend::TestBackend;
use ratatui::buffer::{Buffer, CellWidth};
use ratatui::layout::Rect;
use std::ops::{Deref, DerefMut};
use std::time::Duration;
use synod::catalog;
use synod::i18n::Language;
use synod::model::{Event, NodeId};
use synod::session::Session;
use synod::storage::settings::Settings;
use synod::tui::app::lab_host;
use synod::tui::app::{LoopRequest, State, update, view};
use synod::tui::lab::Lab;
use synod::tui::lab::keys::ACTION_ROWS;
use synod::tui::theme::{ColorDepth, Theme, ThemeName};
use synod::tui::widgets::torn::forbid_torn_text;

pub const NARROW: (u16, u16) = (80, 24);
pub const WIDE: (u16, u16) = (120, 36);

/// The program without its event loop.
pub struct App(pub State);

impl Deref for App {
    type Target = State;

    fn deref(&self) -> &State {
        &self.0
    }
}

impl DerefMut for App {
    fn deref_mut(&mut self) -> &mut State {
        &mut self.0
    }
}

impl App {
    pub fn key(&mut self, key: KeyEvent) -> LoopRequest {
        update::key(self, key);
        render(self);
        std::mem::take(&mut self.loop_request)
    }

    /// Performs an action of the lab by its name.
    pub fn perform(&mut self, name: &str) -> LoopRequest {
        let row = ACTION_ROWS
            .iter()
            .find(|row| row.action.name() == name)
            .unwrap_or_else(|| panic!("there is no {name}"));
        match row.command(lab(self)) {
            Ok(command) => update::perform(self, command),
            Err(why) => panic!("{name}: {why:?}"),
        }
        render(self);
        std::mem::take(&mut self.loop_request)
    }

    pub fn tick(&mut self, time: Duration) -> bool {
        update::tick(self, time)
    }

    pub fn time_to_next_tick(&self) -> Option<Duration> {
        update::time_to_next_tick(self)
    }

    pub fn paste(&mut self, text: &str) {
        update::paste(self, text);
    }

    pub fn resize(&mut self, area: Rect) {
        self.size = (area.width, area.height);
        render(self);
    }

    pub fn mouse(&mut self, mouse: MouseEvent, area: Rect) -> LoopRequest {
        self.resize(area);
        update::mouse(self, mouse);
        render(self);
        std::mem::take(&mut self.loop_request)
    }
}

/// Draws a frame and stores what was drawn where. A torn text fails the test.
pub fn render(state: &mut State) -> Buffer {
    forbid_torn_text();
    synod::i18n::require_arguments();
    let mut buffer = Buffer::empty(Rect::new(0, 0, state.size.0, state.size.1));
    view::render(state, &mut buffer);
    buffer
}

/// The state with which every screen test starts. Searches and long commands then advance only with `update::tick`.
pub fn new_state(language: Language, settings: Settings) -> State {
    forbid_torn_text();
    synod::tui::make_deterministic();
    State::new(theme(), language, settings)
}

/// The dark theme in all colours.
pub fn theme() -> Theme {
    Theme::new(ThemeName::Dark, ColorDepth::True, false)
}

/// Three nodes with these bugs injected, after these commands.
pub fn session(protocol: &str, broken: &[&str], lines: &[&str]) -> Session {
    synod::i18n::require_arguments();
    let mut settings = vec![("nodes", "3")];
    settings.extend(broken.iter().map(|name| ("break", *name)));
    session_after(protocol, &settings, lines)
}

pub fn app(session: Session, language: Language) -> App {
    let mut state = State { size: WIDE, ..new_state(language, Settings::default()) };
    lab_host::open_session(&mut state, session, None);
    // With the timeline open. `picture/lab_layout.rs` tests how the lab opens.
    state.screens.lab_mut().unwrap().panes.has_timeline = true;
    let mut app = App(state);
    render(&mut app);
    app
}

pub fn lab(app: &App) -> &Lab {
    app.screens.lab().unwrap()
}

/// Lets time pass until nothing moves.
pub fn until_quiet(app: &mut App) {
    for _ in 0..20_000 {
        if app.time_to_next_tick().is_none() {
            return;
        }
        app.tick(Duration::from_millis(1));
    }
    panic!("it never ends");
}

/// The text of a screen of this size.
pub fn screen(app: &mut App, size: (u16, u16)) -> String {
    app.size = size;
    rows(&render(app)).join("\n") + "\n"
}

/// A screen of this size.
pub fn screen_buffer(app: &App, (columns, rows): (u16, u16)) -> Buffer {
    let mut terminal = Terminal::new(TestBackend::new(columns, rows)).unwrap();
    terminal.draw(|frame| drop(view::draw(app, frame.buffer_mut()))).unwrap();
    terminal.backend().buffer().clone()
}

/// The rows of a screen as a terminal shows them: a wide character hides the next cell.
pub fn rows(buffer: &Buffer) -> Vec<String> {
    let row = |y: u16| {
        let (mut text, mut x) = (String::new(), 0);
        while x < buffer.area.width {
            let cell = &buffer[(x, y)];
            text.push_str(cell.symbol());
            x += cell.cell_width().max(1);
        }
        text.trim_end().to_string()
    };
    (0..buffer.area.height).map(row).collect()
}

/// Compares a scene with its snapshot in `snapshots`.
pub fn assert_screen_snapshot(name: &str, app: &App, size: (u16, u16)) {
    let language = app.catalog().language.code();
    assert_text_snapshot(
        &format!("{name}-{}x{}-{language}", size.0, size.1),
        &rows(&screen_buffer(app, size)).join("\n"),
    );
}

/// Compares a text with the snapshot of this name.
pub fn assert_text_snapshot(name: &str, picture: &str) {
    let mut settings = insta::Settings::clone_current();
    settings.set_prepend_module_to_snapshot(false);
    settings.set_snapshot_path(concat!(env!("CARGO_MANIFEST_DIR"), "/tests/golden/screens"));
    settings.set_omit_expression(true);
    settings.bind(|| insta::assert_snapshot!(name, picture));
}

/// A text without the frames of panes.
pub fn unframed(text: &str) -> String {
    text.replace(['│', '─', '╭', '╮', '╰', '╯'], " ")
}

/// A lab as the home screen opens it, after these keys.
pub fn home_lab(protocol: &str, keys: &str) -> App {
    let mut app = App(State { size: NARROW, ..new_state(Language::En, Settings::default()) });
    lab_host::open(&mut app, catalog::protocol(protocol).unwrap());
    press(&mut app, keys);
    app
}

/// Like [`home_lab`], but in Paxos all five nodes have both roles.
pub fn five_node_lab(protocol: &str, keys: &str) -> App {
    let mut app = home_lab(protocol, "");
    if protocol == "paxos" {
        let mut setup = lab(&app).run.session().setup().clone();
        setup.set("option", "acceptors=all").unwrap();
        app = App(State { size: NARROW, ..new_state(Language::En, Settings::default()) });
        lab_host::open_session(&mut app, Session::new(setup).unwrap(), None);
    }
    press(&mut app, keys);
    app
}

/// The screen at 80x24.
pub fn narrow_screen(app: &mut App) -> String {
    screen(app, NARROW)
}

pub fn holds(app: &App, expression: &str) -> bool {
    let (_, stop) =
        Session::from_script(&format!("{}expect {expression}", lab(app).run.session().script())).unwrap();
    assert!(!matches!(stop, Some(synod::session::CommandError::Invalid(_))), "{stop:?}");
    stop.is_none()
}

pub fn is_cut(app: &App) -> bool {
    lab(app).run.facts().cut_links.iter().any(|cut| !cut.is_empty())
}

pub fn node(number: u8) -> NodeId {
    NodeId::new(number).unwrap()
}

pub fn last_event(app: &App) -> Event {
    lab(app).run.session().history().last_step().unwrap().event.clone()
}

/// Lets this many quarters of a second pass.
pub fn pass_quarters(app: &mut App, quarters: usize) {
    for _ in 0..quarters {
        app.tick(Duration::from_millis(250));
    }
}

/// The screen as running text.
pub fn screen_prose(app: &mut App, size: (u16, u16)) -> String {
    screen(app, size).split_whitespace().collect::<Vec<_>>().join(" ")
}

#[track_caller]
pub fn assert_shows(app: &mut App, text: &str) {
    assert!(screen_prose(app, NARROW).contains(text), "{text}\n{}", screen(app, NARROW));
}

/// Lets the search work until the screen shows this text. The lab's clock stands still, so its time limit is not met.
pub fn wait_for(app: &mut App, text: &str) {
    while !screen(app, WIDE).contains(text) {
        assert!(
            app.time_to_next_tick().is_some(),
            "the search ended without `{text}`:\n{}",
            screen(app, WIDE)
        );
        app.tick(Duration::ZERO);
    }
}

/// Lets the search go on until it shows this verdict and has shrunk the run behind it.
pub fn wait_for_failing_run(app: &mut App, verdict: &str) {
    wait_for(app, verdict);
    while lab(app).hint.as_ref().is_none_or(|hint| hint.key != "hint.watch-failure") {
        assert!(app.time_to_next_tick().is_some(), "the search ended without a run");
        app.tick(Duration::ZERO);
    }
}

/// The first row of a picture whose messages are written as text, such as `n1 ·▷ n2 n3`, instead of drawn as arrows.
pub fn written_row(picture: &str) -> Option<&str> {
    let has_route = |row: &str, arrow: &str| {
        let mut parts = row.split(arrow).skip(1);
        parts.any(|rest| rest.trim_start_matches('[').starts_with('n') && rest.contains(char::is_numeric))
    };
    picture.lines().find(|row| has_route(row, " ·▷ ") || has_route(row, " ─▶ "))
}

/// Records these deliveries, separated by commas, as the future of the run. `→` then replays them in this order.
pub fn record_deliveries(app: &mut App, deliveries: &str) {
    let lab = app.screens.lab_mut().unwrap();
    let deliveries: Vec<&str> = deliveries.split(',').collect();
    for message in &deliveries {
        lab.run.session_ahead_of_picture().read(&format!("deliver {message}"), &mut |_| {}).unwrap();
    }
    lab.run.session_ahead_of_picture().read(&format!("back {}", deliveries.len()), &mut |_| {}).unwrap();
    lab.refresh();
}
