//! The program in a pseudo-terminal: keys in, screen out. A second parser reads the terminal's input.
//!
//! Every wait is for something that must appear. After some seconds it fails, and prints the screen.

use portable_pty::{Child, CommandBuilder, MasterPty, PtySize, native_pty_system};
use std::io::{Read, Write};
use std::num::NonZeroU16;
use std::path::Path;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};
use std::thread::JoinHandle;
use std::time::{Duration, Instant};
use unicode_width::UnicodeWidthChar;

/// The longest wait.
const TIMEOUT: Duration = Duration::from_secs(30);
/// The time between two checks.
const PAUSE: Duration = Duration::from_millis(5);

pub const UP: &str = "\x1b[A";
pub const DOWN: &str = "\x1b[B";
pub const RIGHT: &str = "\x1b[C";
pub const LEFT: &str = "\x1b[D";
pub const ENTER: &str = "\r";
pub const ESCAPE: &str = "\x1b";
pub const TAB: &str = "\t";
pub const CTRL_C: &str = "\x03";
pub const CTRL_P: &str = "\x10";
pub const CTRL_U: &str = "\x15";
pub const CTRL_Z: &str = "\x1a";

/// The sequences that switch the mouse on and off.
pub const MOUSE: [&str; 2] = ["\x1b[?1000h", "\x1b[?1000l"];

/// Everything that the terminal has received.
struct Observed {
    parser: vt100::Parser,
    bytes: Vec<u8>,
}

impl Observed {
    /// Shows a part of the output. The parser takes every ambiguous character for narrow, so a blank widens it.
    fn receive(&mut self, part: &[u8], is_widened: Option<fn(char) -> bool>) {
        let Some(is_widened) = is_widened else {
            self.parser.process(part);
            self.bytes.extend(part);
            return;
        };

        for byte in part {
            self.parser.process(&[*byte]);
            self.bytes.push(*byte);
            let tail = String::from_utf8_lossy(&self.bytes[self.bytes.len().saturating_sub(4)..]);
            if tail.ends_with(|last| last != char::REPLACEMENT_CHARACTER && is_widened(last)) {
                self.parser.process(b" ");
            }
        }
    }
}

/// Whether a character takes two columns in `xterm -cjk_width`, and one elsewhere.
pub fn is_ambiguous(character: char) -> bool {
    character.width() != character.width_cjk()
}

/// Whether a character takes two columns in a Chinese Windows console, which keeps box drawing narrow.
fn is_widened_by_windows(character: char) -> bool {
    is_ambiguous(character) && !('─'..='▟').contains(&character)
}

/// The program's input; `None` once the terminal is closed.
type Keyboard = Arc<Mutex<Option<Box<dyn Write + Send>>>>;

fn type_into(keyboard: &Keyboard, keys: &str) -> std::io::Result<()> {
    let mut keyboard = keyboard.lock().unwrap();
    let Some(keyboard) = keyboard.as_mut() else { return Ok(()) };
    keyboard.write_all(keys.as_bytes()).and_then(|()| keyboard.flush())
}

pub struct Terminal {
    master: Option<Box<dyn MasterPty + Send>>,
    writer: Keyboard,
    child: Box<dyn Child + Send + Sync>,
    seen: Arc<Mutex<Observed>>,
    /// The thread that reads the output, and whether it must stop.
    reader: Option<(JoinHandle<()>, Arc<AtomicBool>)>,
    /// The settings of the terminal before the program started.
    cooked: String,
}

fn least(number: u16) -> NonZeroU16 {
    NonZeroU16::new(number.max(1)).unwrap()
}

fn size((cols, rows): (u16, u16)) -> PtySize {
    PtySize { rows, cols, pixel_width: 0, pixel_height: 0 }
}

/// The settings of a terminal: echo, line buffering and so on.
fn modes(master: &dyn MasterPty) -> String {
    let modes = master.get_termios().unwrap();
    // macOS sets this flag by itself when a program leaves raw mode.
    let local_flags = modes.local_flags.bits() & !libc::PENDIN;
    format!("{:?} {:?} {local_flags:x}", modes.input_flags, modes.output_flags)
}

/// Makes the lab open with its table and timeline.
pub fn open_all(state: &Path) {
    std::fs::write(state.join("settings.toml"), "lab = \"time\"\n").unwrap();
}

impl Terminal {
    /// Starts a program in 120 columns and 36 rows. With the variable `CJK_WIDTH` set to `xterm` or `windows`, the
    /// terminal widens the characters that these do for Chinese users. With `SILENT`, it does not report its cursor.
    pub fn of(program: &str, folder: &Path, arguments: &[&str], names: &[(&str, &str)]) -> Terminal {
        let pair = native_pty_system().openpty(size((120, 36))).unwrap();
        let cooked = modes(&*pair.master);
        let mut command = CommandBuilder::new(program);
        for name in super::program::VARIABLES {
            command.env_remove(name);
        }
        command.env("LANG", super::program::LOCALE);
        command.env("TERM", "xterm-256color");
        names.iter().for_each(|(name, value)| command.env(name, value));
        command.cwd(folder);
        command.args(arguments);
        let child = pair.slave.spawn_command(command).unwrap();
        drop(pair.slave);
        let parser = vt100::Parser::new(least(36), least(120), 0);
        let seen = Arc::new(Mutex::new(Observed { parser, bytes: Vec::new() }));
        let (mut reader, into) = (pair.master.try_clone_reader().unwrap(), seen.clone());
        let closed = Arc::new(AtomicBool::new(false));
        let writer: Keyboard = Arc::new(Mutex::new(Some(pair.master.take_writer().unwrap())));
        let (stop, keyboard) = (closed.clone(), writer.clone());
        let is_widened = names.iter().find_map(|variable| match variable {
            ("CJK_WIDTH", "xterm") => Some(is_ambiguous as fn(char) -> bool),
            ("CJK_WIDTH", "windows") => Some(is_widened_by_windows),
            _ => None,
        });
        let answers = names.iter().all(|(name, _)| *name != "SILENT");
        let reading = std::thread::spawn(move || {
            let mut bytes = [0; 4096];
            while let Ok(read @ 1..) = reader.read(&mut bytes) {
                let mut seen = into.lock().unwrap();
                // The answer is where the cursor was at the query, which ends with an `n`.
                for part in bytes[..read].split_inclusive(|byte| *byte == b'n') {
                    seen.receive(part, is_widened);
                    if answers && seen.bytes.ends_with(b"\x1b[6n") {
                        let (row, column) = seen.parser.screen().cursor_position();
                        // The program may have ended meanwhile.
                        let _ = type_into(&keyboard, &format!("\x1b[{};{}R", row + 1, column + 1));
                    }
                }
                if stop.load(Ordering::Relaxed) {
                    break;
                }
            }
        });
        let reader = Some((reading, closed));
        Terminal { master: Some(pair.master), writer, child, seen, reader, cooked }
    }

    /// Starts synod with its state in a subfolder. The first lab opens with the table and the timeline.
    pub fn start(state: &Path, arguments: &[&str], names: &[(&str, &str)]) -> Terminal {
        let folder = state.join("state");
        if arguments.contains(&"lab") && !folder.is_file() && !folder.join("settings.toml").exists() {
            std::fs::create_dir_all(&folder).unwrap();
            open_all(&folder);
        }
        let folder = folder.to_string_lossy().into_owned();
        let arguments = [&["--state-dir", &folder], arguments].concat();
        Terminal::of(env!("CARGO_BIN_EXE_synod"), state, &arguments, names)
    }

    /// Starts the program on the home screen.
    pub fn home(state: &Path, arguments: &[&str], names: &[(&str, &str)]) -> Terminal {
        Terminal::start(state, arguments, names)
    }

    /// Starts the lab of a protocol in English, and waits for it.
    pub fn lab(state: &Path, arguments: &[&str]) -> Terminal {
        let mut terminal = Terminal::start(state, &[&["--lang", "en", "lab"], arguments].concat(), &[]);
        terminal.wait_for("? help");
        terminal
    }

    /// Starts a lesson in English at a task, and waits for it.
    pub fn lesson(state: &Path, lesson: &str, task: &str, arguments: &[&str]) -> Terminal {
        let place = ["--lang", "en", "learn", lesson, "--task", task];
        let mut terminal = Terminal::start(state, &[&place, arguments].concat(), &[]);
        terminal.wait_for("? help");
        terminal
    }

    pub fn text(&self) -> String {
        self.seen.lock().unwrap().parser.screen().contents()
    }

    pub fn bytes(&self) -> Vec<u8> {
        self.seen.lock().unwrap().bytes.clone()
    }

    /// All output as text.
    pub fn written(&self) -> String {
        String::from_utf8_lossy(&self.bytes()).into_owned()
    }

    /// Reads the screen.
    pub fn screen<T>(&self, ask: impl FnOnce(&vt100::Screen) -> T) -> T {
        ask(self.seen.lock().unwrap().parser.screen())
    }

    /// The row and column of a text on the screen.
    pub fn find(&self, text: &str) -> Option<(u16, u16)> {
        self.screen(|screen| {
            let (rows, columns) = screen.size();
            let (rows, columns) = (rows.get(), columns.get());
            let at = |row: u16, column: u16| screen.contents_between(row, column, row, columns);
            let mut places = (0..rows).flat_map(|row| (0..columns).map(move |column| (row, column)));
            places.find(|(row, column)| at(*row, *column).starts_with(text))
        })
    }

    pub fn wait(&mut self, what: &str, mut come: impl FnMut(&mut Terminal) -> bool) {
        let start = Instant::now();
        while !come(self) {
            if start.elapsed() > TIMEOUT {
                let text = self.text();
                panic!("waited in vain for {what}; the screen shows:\n{text}");
            }
            std::thread::sleep(PAUSE);
        }
    }

    /// Waits until a text is on the screen.
    pub fn wait_for(&mut self, text: &str) {
        self.wait(text, |terminal| terminal.text().contains(text));
    }

    /// Waits until all these texts are on the screen.
    pub fn see_all(&mut self, texts: &[&str]) {
        texts.iter().for_each(|text| self.wait_for(text));
    }

    /// Waits until a text is gone from the screen.
    pub fn miss(&mut self, text: &str) {
        self.wait(&format!("the end of {text}"), |terminal| !terminal.text().contains(text));
    }

    /// Presses `esc` to remove a text, and waits for that. A key that came sooner would form one sequence with `esc`.
    pub fn dismiss(&mut self, text: &str) {
        self.wait_for(text);
        self.press(ESCAPE);
        self.miss(text);
    }

    pub fn press(&mut self, keys: &str) {
        type_into(&self.writer, keys).unwrap();
    }

    /// Presses keys and waits for a text.
    pub fn get(&mut self, keys: &str, text: &str) {
        self.press(keys);
        self.wait_for(text);
    }

    /// Performs the action that the palette finds, and waits for a text.
    pub fn choose(&mut self, words: &str, text: &str) {
        self.get(CTRL_P, "esc close");
        self.get(words, words);
        self.get(ENTER, text);
    }

    /// Waits until there is no more output, so that animations have ended.
    pub fn rest(&mut self) {
        let (mut known, mut since) = (self.bytes().len(), Instant::now());
        self.wait("the end of all motion", |terminal| {
            let now = terminal.bytes().len();
            if now != known {
                (known, since) = (now, Instant::now());
            }
            since.elapsed() > Duration::from_millis(400)
        });
    }

    pub fn resize(&mut self, (cols, rows): (u16, u16)) {
        self.seen.lock().unwrap().parser.screen_mut().set_size(least(rows), least(cols));
        self.master.as_ref().unwrap().resize(size((cols, rows))).unwrap();
    }

    pub fn pid(&self) -> u32 {
        self.child.process_id().unwrap()
    }

    pub fn signal(&self, name: &str) {
        super::program::send_signal(name, self.pid());
    }

    /// The device name of the terminal.
    pub fn name(&self) -> std::path::PathBuf {
        self.master.as_ref().unwrap().tty_name().unwrap()
    }

    /// Closes the terminal, like a broken connection.
    pub fn close(&mut self) {
        self.stall();
        drop(self.writer.lock().unwrap().take());
        drop(self.master.take());
    }

    /// Stops reading the program's output.
    pub fn stall(&mut self) {
        if let Some((reading, closed)) = self.reader.take() {
            closed.store(true, Ordering::Relaxed);
            // The reader checks for a stop when there is output.
            self.press("?");
            reading.join().unwrap();
        }
    }

    /// Waits for the end, and returns the exit status.
    pub fn end(&mut self) -> u32 {
        let mut code = None;
        self.wait("the end of the program", |terminal| {
            code = terminal.child.try_wait().unwrap();
            code.is_some()
        });
        code.unwrap().exit_code()
    }

    pub fn quit(&mut self) {
        self.press("q");
        assert_eq!(self.end(), 0);
        self.given_back();
        assert!(!self.written().contains("panicked"));
    }

    /// Whether the terminal is in raw mode.
    pub fn is_raw(&self) -> bool {
        self.master.as_ref().is_some_and(|master| modes(&**master) != self.cooked)
    }

    /// Waits until the terminal is restored: main screen, cursor, pasting and keys.
    pub fn given_back(&mut self) {
        self.wait("the main screen", |terminal| {
            let raw = terminal.is_raw();
            terminal.screen(|screen| {
                !raw && !screen.alternate_screen() && !screen.hide_cursor() && !screen.bracketed_paste()
            })
        });
        let text = self.written();
        for (last, before) in
            [("\x1b[?1049l", "\x1b[?1049h"), ("\x1b[?25h", "\x1b[?25l"), ("\x1b[?2026l", "\x1b[?2026h")]
        {
            assert!(text.rfind(last) > text.rfind(before), "{last:?} must come last: {text:?}");
        }
        assert!(!text.contains(MOUSE[0]) || text.rfind(MOUSE[1]) > text.rfind(MOUSE[0]), "the mouse is kept");
    }
}

impl Drop for Terminal {
    fn drop(&mut self) {
        // Usually it has ended already.
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

pub fn folder() -> tempfile::TempDir {
    tempfile::tempdir().unwrap()
}
