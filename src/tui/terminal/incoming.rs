//! Reads what the terminal sends, and separates the user's input from the answers to synod's two queries.
//!
//! At the start, synod asks for the background color and for the position of the cursor. It does not wait for an answer,
//! because a terminal need not give one, and keys may arrive first. The libraries that detect the background do wait,
//! and discard those keys.
//!
//! crossterm knows neither answer as an event. It reports the color as a series of keys, which are collected here. It
//! keeps the position to itself, so that answer is noticed as bytes that yield no event.

use crossterm::event::{self, Event, KeyCode, KeyEvent, KeyEventKind, KeyModifiers, MouseEventKind};
use ratatui::style::Color;
use std::collections::VecDeque;
use std::io;
use std::time::{Duration, Instant};

/// Asks for the background color (OSC 11).
pub(crate) const BACKGROUND_QUERY: &[u8] = b"\x1b]11;?\x07";
/// How the answer begins. Three hexadecimal numbers follow, as in `ffff/ffff/dddd`.
const ANSWER_PREFIX: &str = "11;rgb";

/// The shortest wait for input, which delays the frame after a key. With a timeout of zero, crossterm does not look for any.
const MIN_WAIT: Duration = Duration::from_micros(10);
/// A terminal that has not reported its cursor after this time is taken to be silent.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(2);
/// Until then, the longest wait. That wait sees neither resizes nor the events that crossterm has already read.
const MAX_WAIT_FOR_BYTES: Duration = Duration::from_millis(20);
/// While answers are due, how long an ESC is held back to see whether it begins one.
const ESCAPE_WAIT: Duration = Duration::from_millis(300);
/// Nobody types two keys within this time, so a character that follows an `esc` so soon was sent with it.
const SEQUENCE_WAIT: Duration = Duration::from_millis(5);
/// The longest delay of quitting while answers are due.
const QUIT_WAIT: Duration = Duration::from_millis(500);
/// The length of the shortest answer. Fewer bytes without an event are a key that crossterm does not know, such as keypad 5.
const SHORTEST_ANSWER: u64 = b"\x1b[1;2R".len() as u64;

/// Something that the terminal has sent.
#[derive(Debug, PartialEq)]
pub(crate) enum Incoming {
    /// Input that can change the screen.
    Input(Event),
    /// The color of the terminal's background.
    BackgroundColor(Color),
    /// The terminal answers queries, so asking for its cursor will not block.
    AnswersQueries,
}

/// The source of everything [`Incoming`]. Create it when the queries have been written.
pub(crate) struct Reader {
    /// Whether moving the pointer counts as input. It does only while a menu is open.
    pub(super) reports_motion: bool,
    is_multiplexed: bool,
    asked_at: Instant,
    /// Until when an answer may still arrive.
    answers_due: Instant,
    /// Whether the cursor was asked for, and nothing like an answer has arrived yet.
    expects_cursor: bool,
    /// When an ESC arrived that may be part of an answer. crossterm takes it for a key if the next byte is late.
    escape_at: Option<Instant>,
    /// The keys that may turn out to be the answer about the background.
    held: Vec<KeyEvent>,
    ready: VecDeque<Incoming>,
}

impl Reader {
    pub(crate) fn new(expects_background: bool, expects_cursor: bool) -> Reader {
        let now = Instant::now();
        Reader {
            reports_motion: false,
            is_multiplexed: is_multiplexed(),
            asked_at: now,
            answers_due: if expects_background || expects_cursor { now + ANSWER_TIMEOUT } else { now },
            expects_cursor,
            escape_at: None,
            held: Vec::new(),
            ready: VecDeque::new(),
        }
    }

    /// Waits at most this long for the next thing. It may return `None` earlier. Fails if the terminal is closed.
    pub(crate) fn next(&mut self, mut timeout: Duration) -> io::Result<Option<Incoming>> {
        if let Some(time) = self.escape_at {
            timeout = timeout.min(ESCAPE_WAIT.saturating_sub(time.elapsed()));
        }

        if self.ready.is_empty() && self.expects_cursor && self.are_answers_due() {
            let byte_count = wait_for_bytes(timeout.min(MAX_WAIT_FOR_BYTES));
            self.read(Duration::ZERO)?;
            let is_input = matches!(self.ready.front(), Some(Incoming::Input(_)));
            if byte_count >= SHORTEST_ANSWER && !is_input {
                self.expects_cursor = false;
                self.ready.push_back(Incoming::AnswersQueries);
            }
        } else {
            self.read(timeout)?;
        }

        if self.ready.is_empty() && super::is_closed() {
            return Err(io::ErrorKind::UnexpectedEof.into());
        }
        if self.escape_at.take_if(|time| time.elapsed() >= ESCAPE_WAIT).is_some() {
            self.accept_key(KeyCode::Esc.into());
        }
        Ok(self.ready.pop_front())
    }

    /// Notes that the cursor has been reported. Reading it asks once more, and that answer takes about as long again.
    pub(crate) fn note_cursor_reported(&mut self) {
        self.answers_due = Instant::now() + self.asked_at.elapsed();
    }

    /// Reads the answers that are still due, which the shell would otherwise take for typed text.
    pub(crate) fn discard_query_replies(&mut self) {
        let start = Instant::now();
        while self.are_answers_due() && start.elapsed() < QUIT_WAIT {
            if self.next(MAX_WAIT_FOR_BYTES).is_err() {
                return;
            }
        }
    }

    fn are_answers_due(&self) -> bool {
        Instant::now() < self.answers_due
    }

    /// Reads events until something is ready or none is left. It waits only for the first.
    fn read(&mut self, mut timeout: Duration) -> io::Result<()> {
        while self.ready.is_empty() && event::poll(timeout.max(MIN_WAIT))? {
            let event = event::read()?;
            let is_escape = event == Event::Key(KeyCode::Esc.into());
            if is_escape && cfg!(unix) {
                read_after_escape(self.is_multiplexed)?.into_iter().for_each(|event| self.accept(event));
            } else {
                self.accept(event);
            }
            timeout = Duration::ZERO;
        }
        Ok(())
    }

    fn accept(&mut self, event: Event) {
        match event {
            // Neither can change the screen.
            Event::Key(key) if key.kind == KeyEventKind::Release => {}
            Event::Mouse(mouse) if mouse.kind == MouseEventKind::Moved && !self.reports_motion => {}
            Event::Key(key) => self.join_escape(without_caps_lock(key)),
            other => {
                if self.escape_at.take().is_some() {
                    self.accept_key(KeyCode::Esc.into());
                }
                self.ready.push_back(Incoming::Input(other));
            }
        }
    }

    /// Puts an ESC together with the next key, if the two begin or end the answer about the background.
    fn join_escape(&mut self, mut key: KeyEvent) {
        if self.escape_at.take().is_some() {
            let expected = if self.held.is_empty() { ']' } else { '\\' };
            if key.code == KeyCode::Char(expected) {
                key = alt(expected);
            } else {
                self.accept_key(KeyCode::Esc.into());
            }
        }

        if key.code == KeyCode::Esc && (self.are_answers_due() || !self.held.is_empty()) {
            self.escape_at = Some(Instant::now());
        } else {
            self.accept_key(key);
        }
    }

    /// Holds keys back for as long as they spell the answer about the background.
    fn accept_key(&mut self, key: KeyEvent) {
        let ends_answer = key == alt('\\') || key == KeyEvent::new(KeyCode::Char('g'), KeyModifiers::CONTROL);
        if ends_answer && let Some(text) = answer_text(&self.held) {
            self.held.clear();
            self.ready.extend(parse_color(&text).map(Incoming::BackgroundColor));
            return;
        }

        self.held.push(key);
        if answer_text(&self.held).is_none() {
            self.ready.extend(self.held.drain(..).map(|key| Incoming::Input(Event::Key(key))));
        }
    }
}

/// Whether the terminal is tmux or GNU screen. Through ssh, only `TERM` tells.
fn is_multiplexed() -> bool {
    let term = std::env::var("TERM").unwrap_or_default();
    let is_tmux = std::env::var_os("TMUX").is_some_and(|socket| !socket.is_empty());
    is_tmux || term.starts_with("tmux") || term.starts_with("screen")
}

/// The events for an `esc` and what has arrived together with it. Of two ESC bytes, crossterm makes one `esc`, and it takes
/// the rest of the second one's sequence for typed characters.
///
/// A Mac sends Option with an arrow that way. A multiplexer sends the same for `esc` and a quick arrow, and there the
/// `esc` must cancel. What has followed it, be it a key or a report of the mouse, is discarded.
fn read_after_escape(is_multiplexed: bool) -> io::Result<Vec<Event>> {
    let escape = Event::Key(KeyCode::Esc.into());

    let mut events = vec![escape.clone()];
    let mut text = String::new();
    while event::poll(SEQUENCE_WAIT)? {
        let event = event::read()?;
        let character = event.as_key_event().and_then(|key| key.code.as_char());
        events.push(event);

        let Some(character) = character else { break };
        if let Some(arrow) = arrow_of(character).filter(|_| text == "[" && !is_multiplexed) {
            return Ok(vec![Event::Key(KeyEvent::new(arrow, KeyModifiers::ALT))]);
        }
        match (text.as_bytes(), character) {
            // The oldest form of a mouse report has three characters after its `M`.
            ([b'['], 'M') => return skip_events(3).map(|()| vec![escape]),
            // A control sequence has parameters, and then a final character.
            ([], '[' | 'O') | ([b'[', ..], '0'..='?') => text.push(character),
            ([b'[', ..] | [b'O'], '@'..='~') => return Ok(vec![escape]),
            _ => break,
        }
    }
    Ok(events)
}

/// The arrow whose control sequence ends with this character.
fn arrow_of(character: char) -> Option<KeyCode> {
    match character {
        'A' => Some(KeyCode::Up),
        'B' => Some(KeyCode::Down),
        'C' => Some(KeyCode::Right),
        'D' => Some(KeyCode::Left),
        _ => None,
    }
}

/// Discards up to this many events, as long as they follow at once.
fn skip_events(count: usize) -> io::Result<()> {
    for _ in 0..count {
        if event::poll(SEQUENCE_WAIT)? {
            event::read()?;
        }
    }
    Ok(())
}

/// With Caps Lock, Windows reports `ctrl-c` as Ctrl with a capital, but without Shift.
fn without_caps_lock(mut key: KeyEvent) -> KeyEvent {
    if key.modifiers == KeyModifiers::CONTROL
        && let KeyCode::Char(letter) = &mut key.code
    {
        letter.make_ascii_lowercase();
    }
    key
}

/// What crossterm makes of ESC and this character.
fn alt(character: char) -> KeyEvent {
    KeyEvent::new(KeyCode::Char(character), KeyModifiers::ALT)
}

/// The text that these keys spell, if the answer about the background can begin with them.
fn answer_text(keys: &[KeyEvent]) -> Option<String> {
    let keys = keys.strip_prefix(&[alt(']')])?;
    let text: String = keys.iter().map(|key| key.code.as_char()).collect::<Option<_>>()?;

    let fits = match text.strip_prefix(ANSWER_PREFIX) {
        Some(rest) => rest.chars().all(|character| character.is_ascii_hexdigit() || ":/".contains(character)),
        None => ANSWER_PREFIX.starts_with(&text),
    };
    fits.then_some(text)
}

/// Reads `11;rgb:R/G/B` or `11;rgba:R/G/B/A`.
fn parse_color(answer: &str) -> Option<Color> {
    let (_, numbers) = answer.split_once(':')?;
    let mut channels = numbers.split('/').map(parse_channel);
    Some(Color::Rgb(channels.next()??, channels.next()??, channels.next()??))
}

/// Scales one to four hexadecimal digits to a byte: `f`, `ff` and `ffff` are all 255.
fn parse_channel(digits: &str) -> Option<u8> {
    u8::from_str_radix(digits.repeat(2).get(..2)?, 16).ok()
}

/// Waits until the terminal has sent something, and counts the bytes without reading them.
#[cfg(unix)]
fn wait_for_bytes(timeout: Duration) -> u64 {
    use rustix::event::{PollFd, PollFlags, Timespec, poll};

    let input = io::stdin();
    let mut polled = [PollFd::new(&input, PollFlags::IN)];
    let result = poll(&mut polled, Some(&Timespec::try_from(timeout).unwrap_or_default()));
    // macOS cannot poll `/dev/tty`, and returns at once.
    if result.is_err() || polled[0].revents().contains(PollFlags::NVAL) {
        std::thread::sleep(timeout);
    }
    rustix::io::ioctl_fionread(&input).unwrap_or(0)
}

/// A Windows console reports its cursor through a system call, so there is nothing to wait for.
#[cfg(not(unix))]
fn wait_for_bytes(_: Duration) -> u64 {
    SHORTEST_ANSWER
}

#[cfg(test)]
mod tests {
    use super::{Incoming, Reader, alt};
    use crossterm::event::{Event, KeyCode, KeyEvent, KeyModifiers, MouseButton, MouseEvent, MouseEventKind};

    fn accepted(events: &[Event]) -> Vec<Incoming> {
        let mut reader = Reader::new(false, false);
        events.iter().for_each(|event| reader.accept(event.clone()));
        reader.ready.into()
    }

    #[test]
    fn moving_the_pointer_draws_no_frame() {
        let mouse =
            |kind| Event::Mouse(MouseEvent { kind, column: 3, row: 4, modifiers: KeyModifiers::NONE });
        let click = mouse(MouseEventKind::Down(MouseButton::Left));
        assert_eq!(accepted(&[mouse(MouseEventKind::Moved), click.clone()]), [Incoming::Input(click)]);
    }

    #[test]
    fn caps_lock_does_not_change_a_key_with_ctrl() {
        let key = |letter, modifiers| Event::Key(KeyEvent::new(KeyCode::Char(letter), modifiers));
        let control = KeyModifiers::CONTROL;
        assert_eq!(accepted(&[key('C', control)]), [Incoming::Input(key('c', control))]);

        let others = [key('C', control | KeyModifiers::SHIFT), key('C', KeyModifiers::NONE)];
        assert_eq!(accepted(&others), others.map(Incoming::Input));
    }

    #[test]
    fn keys_that_only_begin_like_an_answer_are_all_passed_on() {
        let keys = [alt(']'), KeyCode::Char('1').into(), KeyCode::Char('k').into()].map(Event::Key);
        assert_eq!(accepted(&keys), keys.map(Incoming::Input));
    }
}
