// @ts-check
// Passes input, files and time to the WebAssembly module, and handles its requests.

/**
 * The functions that `web/src/lib.rs` exports.
 * @typedef {object} Program
 * @property {WebAssembly.Memory} memory
 * @property {(length: number) => number} room
 * @property {() => number} text
 * @property {() => number} text_length
 * @property {() => void} put
 * @property {(hasUnsaved: boolean) => void} receive
 * @property {() => void} changes
 * @property {() => void} least_needed_runs
 * @property {(isStored: boolean) => void} reload_note
 * @property {() => number} restore
 * @property {(columns: number, rows: number, chinese: boolean, dark: boolean, still: boolean, today: number) => void} start
 * @property {(columns: number, rows: number) => void} resize
 * @property {(isTouch: boolean) => void} use_touch
 * @property {() => void} frame
 * @property {() => void} press
 * @property {() => void} set_text
 * @property {(code: number, shift: boolean, control: boolean, alt: boolean) => void} key
 * @property {(column: number, row: number, finger: boolean) => void} click
 * @property {(column: number, row: number, down: boolean) => void} scroll
 * @property {(column: number, row: number) => number} is_target
 * @property {(column: number, row: number) => number} is_menu_item
 * @property {(column: number, row: number) => void} hover
 * @property {() => void} paste
 * @property {(milliseconds: number) => number} pass
 * @property {() => number} wake_in
 * @property {() => void} open_address
 * @property {() => void} take
 * @property {(withHeard: boolean) => void} news
 * @property {() => number} draw
 * @property {() => number} cursor
 */

/**
 * What the program asks for: `news` in `web/src/lib.rs`.
 * @typedef {{ copy?: string, choose?: boolean, heard?: string[], address?: string, dialog?: Dialog }} News
 */

/**
 * What surrounds the cells: `frame` in `web/src/lib.rs`.
 * @typedef {{ language: string, colors: [string, number][], panel: Panel | null, toolbar: Toolbar | null }} Frame
 */

/** The keys of the program's `reload_note` in the storage of this tab: for a reload, and before the id of a history entry. */
const RELOAD_NOTE = "synod-reload", ENTRY_NOTE = "synod-entry/";
/** How long a change without input waits to be saved, in milliseconds. With `URL_INTERVAL`, it stays below a second. */
const SAVE_DELAY = 500;
const NAMED = ["Backspace", "Enter", "ArrowLeft", "ArrowRight", "ArrowUp", "ArrowDown", "Home", "End", "PageUp", "PageDown",
  "Tab", "BackTab", "Delete", "Escape"];
/** The code of the first named key. */
const FIRST_NAMED_KEY = 0x110000;
/** How many screen reader announcements stay on the page. */
const MAX_ANNOUNCEMENTS = 30;
const DAY = 24 * 60 * 60 * 1000;
/** The digits in which `web/build` writes the program. */
const BASE_85 = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz!#$%&()*+-;,=>?@^_`{|}~";

const told = /** @type {HTMLElement} */ (document.getElementById("told"));
const chooser = /** @type {HTMLInputElement} */ (document.getElementById("files"));

/** @type {Program} */
let program;
/** When time was last advanced, and the timers for the next update and the next save. */
let last = 0, timer = 0, saveTimer = 0;
/** The longest blocking operation so far, and its duration. */
const longest = { milliseconds: 0, what: "" };
/** The last frame, and the size for which the cells were measured. */
let shownFrame = "", shownSize = "";
/** The message of a panic, and whether the program has stopped. */
let panic = "", hasStopped = false;

/** @param {number} at @param {number} length */
const bytes = (at, length) => new Uint8Array(program.memory.buffer, at, length);

/** The string that the last call returned. */
const returned = () => new TextDecoder().decode(bytes(program.text(), program.text_length()));

/** Replaces the program with the reason why it cannot run. @param {"missing" | "failed"} problem @param {string} reason */
function stopProgram(problem, reason) {
  hasStopped = true;
  clearTimeout(timer);
  [app.hidden, byId("status").hidden, byId("status").dataset.problem, byId("reason").textContent] = [true, false, problem, reason];
  // The address may be what caused the error.
  byId("restart").onclick = () => (history.replaceState(null, "", "#"), location.reload());
}

/** Passes a string to the module, optionally with a file's contents. @param {string} text @param {Uint8Array} [more] */
function give(text, more = new Uint8Array()) {
  const head = new TextEncoder().encode(text), at = program.room(head.length + more.length);
  bytes(at, head.length).set(head);
  bytes(at + head.length, more.length).set(more);
}

/** @param {string} name @param {string | null} text */
function giveFile(name, text) {
  give(text === null ? name : `${name}\0${text}`);
}

/** @param {string} name @param {string | null} text */
function put(name, text) {
  giveFile(name, text);
  program.put();
}

/** Runs an operation and records its duration if it is the longest. @param {string} what @param {() => void} work */
function timed(what, work) {
  const start = performance.now();
  try {
    work();
  } catch (error) {
    stopProgram("failed", panic || String(error));
    throw error;
  }
  const milliseconds = performance.now() - start;
  if (milliseconds > longest.milliseconds) Object.assign(longest, { milliseconds, what });
}

/** Shows what surrounds the cells. */
function showFrame() {
  program.frame();
  const text = returned();
  if (text !== shownFrame) {
    const frame = /** @type {Frame} */ (JSON.parse(text)), root = document.documentElement;
    shownFrame = text;
    root.lang = frame.language;
    for (const [name, value] of frame.colors) root.style.setProperty(`--${name}`, color(value));
    showPanel(frame.panel);
    showToolbar(frame.toolbar);
  }
}

/** Fits the cells into the room that the frame leaves. */
function layOut() {
  showFrame();
  const { clientWidth, clientHeight } = byId("picture"), size = `${clientWidth} ${clientHeight} ${devicePixelRatio}`;
  if (size === shownSize) return;
  shownSize = size;
  measure(clientWidth, clientHeight);
  program.resize(grid.columns, grid.rows);
}

function draw() {
  layOut();
  const at = program.draw(), place = program.cursor();
  const cells = new Uint32Array(program.memory.buffer, at, grid.columns * grid.rows * CELL);
  const cursor = place < 0 ? null : { column: place >> 12, row: place & 4095 };
  paint(cells, cursor);
  type(cursor);
  // The main button depends on whether the text has fitted.
  if (!panel) showFrame();
}

/** Advances time and schedules the next update. */
function pass() {
  let hasMoved = false;
  timed("time", () => {
    const now = performance.now();
    hasMoved = Boolean(program.pass(now - last));
    last = now;
    if (hasMoved) draw();
  });
  // Changes that happen without input are announced when they end.
  if (hasMoved && program.wake_in() < 0) pollRequests();
  else saveTimer ||= setTimeout(save, SAVE_DELAY);
  wait();
}

/** Saves the files and the address, without interrupting a screen reader. */
function save() {
  saveTimer = 0;
  if (hasStopped) return;
  pollRequests(false);
  // A run plays on in a hidden tab, which the browser may discard at any time.
  if (document.hidden) writeNotes(ENTRY_NOTE + entryId, RELOAD_NOTE);
}

/** Saves everything now, because a hidden page may never run again. */
function leave() {
  if (hasStopped) return;
  pollRequests(false);
  if (pendingAddress) writeAddress();
  writeNotes(ENTRY_NOTE + entryId, RELOAD_NOTE);
}

/** Notes the screen under these keys. The notes of the oldest history entries make room. @param {string[]} keys */
function writeNotes(...keys) {
  program.reload_note(!storageProblems.has("unsaved-progress"));
  const noted = JSON.stringify({ note: returned() });
  withTabStorage(() => {
    for (const key of keys) {
      sessionStorage.removeItem(key);
      const oldest = Object.keys(sessionStorage).filter((other) => other.startsWith(ENTRY_NOTE)).sort();
      while (!trySet(key, noted, sessionStorage) && oldest.length) sessionStorage.removeItem(oldest.shift() ?? "");
    }
  });
}

/** Returns to the screen that is noted under a key, and returns whether it has. @param {string} key */
function restoreNote(key) {
  /** @type {string | undefined} */
  const note = withTabStorage(() => JSON.parse(sessionStorage.getItem(key) ?? "{}").note);
  dropNotes();

  let isRestored = false;
  if (note) act("restore", () => (give(note), isRestored = Boolean(program.restore())));
  return isRestored;
}

/** Deletes the notes of the screen, which would be out of date after the next key. */
const dropNotes = () => withTabStorage(() => [RELOAD_NOTE, ENTRY_NOTE + entryId].forEach((key) => sessionStorage.removeItem(key)));

/** A browser that blocks this storage also blocks the other, about which the page warns. @template T @param {() => T} use */
function withTabStorage(use) {
  try {
    return use();
  } catch {
    return null;
  }
}

function wait() {
  clearTimeout(timer);
  const wake = program.wake_in();
  if (wake >= 0) timer = setTimeout(pass, Math.max(0, wake - (performance.now() - last)));
}

/** Handles a user action and shows its result. @param {string} what @param {() => void} action */
function act(what, action) {
  if (hasStopped) return;
  timed(what, () => {
    const now = performance.now();
    program.pass(now - last);
    last = now;
    action();
    draw();
  });
  pollRequests();
  wait();
}

/** Fetches the module's requests and handles them. */
function pollRequests(withHeard = true) {
  timed("news", () => program.news(withHeard));
  handleRequests(JSON.parse(returned()));
  synchronize();
}

/** @param {News} news */
function handleRequests(news) {
  if (news.copy !== undefined) copyText(news.copy).then((isCopied) => showWarning("not-copied", !isCopied));
  if (news.choose) chooser.click();
  if (news.dialog) showDialog(news.dialog);
  if (news.heard) tell(news.heard);
  if (news.address !== undefined) showAddress(news.address);
  // A run that has outgrown the address gets a notice.
  if (news.address === "lab") timed("notice", draw);
}

/** @param {string} name @param {string} text */
function download(name, text) {
  const link = document.createElement("a");
  link.href = URL.createObjectURL(new Blob([text]));
  link.download = name.split("/").pop() ?? name;
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), 60_000);
}

/** @type {string[]} */
let heard = [];

/** Announces new lines to a screen reader. Earlier lines stay readable. @param {string[]} lines */
function tell(lines) {
  const said = document.createElement("p");
  said.textContent = lines.filter((line) => !heard.includes(line)).join("\n");
  heard = lines;
  if (said.textContent) told.append(said);
  while (told.childElementCount > MAX_ANNOUNCEMENTS) told.firstElementChild?.remove();
}

/** Opens the user's files. They never leave this page. @param {Iterable<File>} files */
async function openFiles(files) {
  /** @type {string[]} */
  const names = [];
  // The browser may empty the list of a drop while the first file is being read.
  for (const file of Array.from(files)) {
    // Files from different folders may have the same name.
    const name = names.includes(file.name) ? file.name.replace(/(\.[^.]*)?$/, ` (${names.length + 1})$1`) : file.name;
    // A folder cannot be read. The program then says so.
    const contents = await file.arrayBuffer().catch(() => null);
    if (contents) give(`${name}\0`, new Uint8Array(contents));
    else give(name);
    program.put();
    names.push(name);
  }
  act("files", () => (give(names.join("\n")), program.take()));
}

/** Five digits make four bytes. A shorter last group is padded with the highest digit. @param {string} text */
function fromBase85(text) {
  const values = new Uint8Array(128);
  [...BASE_85].forEach((digit, value) => (values[digit.charCodeAt(0)] = value));

  const groups = Math.ceil(text.length / 5), padded = text.padEnd(groups * 5, "~");
  const decoded = new DataView(new ArrayBuffer(groups * 4));
  for (let group = 0; group < groups; group++) {
    let number = 0;
    for (let digit = 0; digit < 5; digit++) number = number * 85 + values[padded.charCodeAt(group * 5 + digit)];
    decoded.setUint32(group * 4, number);
  }
  return new Uint8Array(decoded.buffer, 0, text.length - groups);
}

async function load() {
  const packed = byId("program"), whole = fromBase85(packed.textContent ?? "");
  packed.remove();
  const unpacked = new Blob([whole]).stream().pipeThrough(new DecompressionStream("gzip"));
  const answer = new Response(unpacked, { headers: { "Content-Type": "application/wasm" } });
  /** @param {number} at @param {number} length */
  const failed = (at, length) => console.error(panic = new TextDecoder().decode(bytes(at, length)));
  const loaded = await WebAssembly.instantiateStreaming(answer, { page: { failed, now: () => performance.now() } });
  return /** @type {Program} */ (/** @type {unknown} */ (loaded.instance.exports));
}

async function begin() {
  const missing = ["WebAssembly", "DecompressionStream", "ResizeObserver"].filter((name) => !Reflect.get(window, name));
  if (missing.length) return stopProgram("missing", missing.join(", "));
  program = await load();
  loadFiles();
  /** @param {string} what */
  const wants = (what) => matchMedia(what).matches;
  const isChinese = navigator.language.startsWith("zh"), isDark = !wants("(prefers-color-scheme: light)");
  const today = Math.floor(Date.now() / DAY), isStill = wants("(prefers-reduced-motion: reduce)");
  program.start(1, 1, isChinese, isDark, isStill, today);
  program.use_touch(TOUCH.matches);
  [app.hidden, byId("status").hidden, last] = [false, true, performance.now()];
  draw();
  performance.mark("first picture");
  listen();
  listenToStorage();
  addEventListener("pagehide", leave);
  document.addEventListener("visibilitychange", () => (document.hidden ? leave() : dropNotes()));
  // Two entries may have the same URL, and then there is no `hashchange`.
  addEventListener("popstate", ({ state }) => state?.id && follow());

  const [navigation] = /** @type {PerformanceNavigationTiming[]} */ (performance.getEntriesByType("navigation"));
  enterEntry();
  openEntry(navigation?.type === "reload" ? RELOAD_NOTE : ENTRY_NOTE + entryId);
}

begin().catch((error) => stopProgram("failed", panic || String(error)));
