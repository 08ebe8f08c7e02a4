// @ts-check
// Keeps the program's files in the browser's local storage, which all tabs share.
//
// The program works on files in memory. What it changes stays *unsaved* until the storage has taken it. What another tab has
// stored is always passed to the program before the same name is written, so that the program can merge the two.
//
// A run is stored only beside a *reserve*, which progress takes when it needs the room. Nothing else is deleted unasked, except
// for copies of continued runs.

/** Files in this folder are saved in the browser. Other files are downloaded. */
const STORAGE_PREFIX = "synod/";
/** Precedes the name of a run, in the key of the time at which it was written. */
const TIME_PREFIX = "synod-written/";
/** The key with which free room is measured. */
const PROBE = "synod-probe";
/** The key of the reserve, and its text, which is longer than the progress of the whole course. */
const RESERVE = "synod-reserve", RESERVE_TEXT = " ".repeat(200_000);

/** Each file as this tab last saw it in the storage. @type {Map<string, string>} */
const seenFiles = new Map();
/** The changes that the storage lacks, in the order of writing. A deleted file is `null`. @type {Map<string, string | null>} */
const unsaved = new Map();
/** The highest time of any run, which keeps the order if the clock is set back. */
let latestTime = 0;
/** The ids of the banner's texts that were true after the last use of the storage. @type {Set<string>} */
let storageProblems = new Set();

/** @param {string} name */
const isRun = (name) => name.endsWith(".synod");

/** @param {string} name */
const isProgress = (name) => name.startsWith(`${STORAGE_PREFIX}progress`);

/** The names of the files that the storage has refused. */
const refusedNames = () => [...unsaved].filter(([, text]) => text !== null).map(([name]) => name);

/** Runs of versions that stored no times count as the oldest. @param {string} name */
const timeOf = (name) => Number(localStorage.getItem(TIME_PREFIX + name)) || 0;

/** The names of the stored files and of those that were stored, from the oldest. The browser's own order is arbitrary. */
function namesByAge() {
  const names = new Set([...Object.keys(localStorage).filter((name) => name.startsWith(STORAGE_PREFIX)), ...seenFiles.keys()]);
  const files = [...names].map((name) => ({ name, time: timeOf(name) })), { compare } = new Intl.Collator("en", { numeric: true });
  return files.sort((one, other) => one.time - other.time || compare(one.name, other.name)).map(({ name }) => name);
}

/** Reads a file, and notes that this tab has seen it. @param {string} name */
function readFile(name) {
  const text = localStorage.getItem(name);
  if (text === null) seenFiles.delete(name);
  else seenFiles.set(name, text);
  latestTime = Math.max(latestTime, timeOf(name));
  return text;
}

/** Passes all files to the program, before it starts. */
function loadFiles() {
  withStorage(() => namesByAge().forEach((name) => put(name, readFile(name))));
}

/** Takes the changes that the program has made, and downloads the files that are not for the storage. */
function collectChanges() {
  program.changes();
  for (const { name, text } of /** @type {{ name: string, text: string | null }[]} */ (JSON.parse(returned()))) {
    if (name.startsWith(STORAGE_PREFIX)) {
      unsaved.delete(name);
      unsaved.set(name, text);
    } else if (text !== null) {
      download(name, text);
      put(name, null);
    }
  }
}

/** Passes those of these files to the running program that have changed in the storage. @param {string[]} names */
function receive(names) {
  for (const name of names) {
    const before = seenFiles.get(name) ?? null, text = readFile(name);
    if (text === before || (text === null && unsaved.has(name))) continue;
    giveFile(name, text);
    timed("storage", () => program.receive(unsaved.delete(name)));
    collectChanges();
  }
}

/**
 * Takes in what other tabs have changed of these files, and stores the program's changes.
 * @param {() => string[]} names @param {boolean} mayDeleteRuns Whether the user has agreed to that.
 */
function synchronize(names = () => [], mayDeleteRuns = false) {
  collectChanges();
  withStorage(() => {
    receive([...names(), ...unsaved.keys()]);
    for (const [name, text] of unsaved) {
      if (text !== null && (storeFile(name, text) || storeInPlaceOfRuns(name, text, mayDeleteRuns))) unsaved.delete(name);
    }

    // A file that was renamed keeps its old name until it is stored under the new one.
    if (refusedNames().length) return;
    unsaved.forEach((_, name) => (removeFile(name), seenFiles.delete(name)));
    unsaved.clear();
  });
}

/** Returns whether there was room. @param {string} key @param {string} text */
function trySet(key, text, storage = localStorage) {
  try {
    storage.setItem(key, text);
    return true;
  } catch (error) {
    if (error instanceof DOMException && error.name === "QuotaExceededError") return false;
    throw error;
  }
}

/** Stores a file, and a run's time. Returns whether there was room. @param {string} name @param {string} text */
function storeFile(name, text) {
  const time = String(latestTime = Math.max(Date.now(), latestTime + 1));
  if (isRun(name) && !(RESERVE in localStorage) && !trySet(RESERVE, RESERVE_TEXT)) return false;
  // The first time reserves the room for all later ones.
  if (isRun(name) && !timeOf(name) && !trySet(TIME_PREFIX + name, time)) return false;
  if (!trySet(name, text)) {
    if (!isProgress(name) || !(RESERVE in localStorage)) return false;
    localStorage.removeItem(RESERVE);
    return storeFile(name, text);
  }
  if (isRun(name)) trySet(TIME_PREFIX + name, time);
  seenFiles.set(name, text);
  return true;
}

/** @param {string} name */
function removeFile(name) {
  localStorage.removeItem(name);
  localStorage.removeItem(TIME_PREFIX + name);
}

/** The characters that a key and its text take. @param {string} key @param {string | null} [text] */
const sizeOf = (key, text = localStorage.getItem(key)) => (text === null ? 0 : key.length + text.length);

/** @typedef {{ name: string, is_copy: boolean }} StoredRun */

/** The stored runs, in the order in which they make room for this file. @param {string} name @returns {StoredRun[]} */
function leastNeededRuns(name) {
  timed("runs", program.least_needed_runs);
  const runs = /** @type {StoredRun[]} */ (JSON.parse(returned())).filter((run) => !unsaved.has(run.name));

  // What seems a copy may be all that is stored of a run that goes on in another refused file.
  const areCopiesCertain = refusedNames().every((other) => other === name || !isRun(other));
  return runs.map((run) => ({ ...run, is_copy: run.is_copy && areCopiesCertain }));
}

/** Whether a file would fit if these runs were deleted. @param {string} name @param {string} text @param {StoredRun[]} runs */
function fitsInPlaceOf(name, text, runs) {
  const besideRun = isRun(name) ? sizeOf(TIME_PREFIX + name, String(latestTime)) + sizeOf(RESERVE, RESERVE_TEXT) : 0;
  const needed = sizeOf(name, text) + besideRun - sizeOf(name) - sizeOf(TIME_PREFIX + name) - sizeOf(RESERVE);
  const missing = runs.reduce((rest, run) => rest - sizeOf(run.name) - sizeOf(TIME_PREFIX + run.name), needed);
  const fits = runs.length > 0 && (missing <= 0 || trySet(PROBE, " ".repeat(missing)));
  localStorage.removeItem(PROBE);
  return fits;
}

/**
 * Deletes as few runs as it takes to store progress or a run, and none if it would still not fit. Unless the user has agreed,
 * it deletes only copies. Returns whether the file is stored.
 * @param {string} name @param {string} text @param {boolean} mayDeleteRuns
 */
function storeInPlaceOfRuns(name, text, mayDeleteRuns) {
  if (!isRun(name) && !isProgress(name)) return false;
  const runs = leastNeededRuns(name).filter((run) => run.is_copy || mayDeleteRuns);

  return fitsInPlaceOf(name, text, runs) && runs.some((run) => {
    removeFile(run.name);
    const isWritten = storeFile(name, text);
    receive([run.name]);
    if (!mayDeleteRuns) showWarning("deleted-copies", true);
    return isWritten;
  });
}

/** The ids of the banner's texts about a file that the storage has refused. @param {string} name */
function problemsOf(name) {
  if (!isRun(name) && !isProgress(name)) return [name.endsWith("settings.toml") ? "unsaved-settings" : "unsaved-lesson"];
  const problem = isRun(name) ? "unsaved-run" : "unsaved-progress";
  return fitsInPlaceOf(name, unsaved.get(name) ?? "", leastNeededRuns(name)) ? [problem, "offer-room"] : [problem];
}

/** Says what the storage cannot take, and goes on without it. @param {() => void} use */
function withStorage(use) {
  const earlier = storageProblems;
  try {
    // Where the storage is blocked, even its name fails.
    if (!localStorage) throw new Error("no storage");
    use();
    storageProblems = new Set(refusedNames().flatMap(problemsOf));
  } catch {
    storageProblems = new Set(["unsaved-progress"]);
  }

  // A text that the user has closed returns only if its problem has ended in between.
  for (const id of [...earlier, ...storageProblems]) {
    if (earlier.has(id) !== storageProblems.has(id)) showWarning(id, storageProblems.has(id));
  }
}

/** Shows or hides one text of the banner. @param {string} id @param {boolean} isShown */
function showWarning(id, isShown) {
  const banner = byId("banner");
  byId(id).hidden = !isShown;
  banner.hidden = !banner.querySelector("section:not([hidden])");
}

function listenToStorage() {
  // The banner comes and goes under the pointer.
  byId("make-room").onclick = (event) => isStrayPress(event, "make-room") || act("storage", () => synchronize(namesByAge, true));
  byId("close-banner").onclick = () => byId("banner").querySelectorAll("section").forEach(({ id }) => showWarning(id, false));

  addEventListener("storage", ({ key }) => {
    // Any change may have made room, except for a probe or the reserve, which two tabs would answer without end.
    if (key === null) act("storage", () => synchronize(namesByAge));
    else if (key.startsWith(STORAGE_PREFIX)) act("storage", () => synchronize(() => [key]));
    else if (key !== PROBE && key !== RESERVE && unsaved.size) act("storage", synchronize);
  });
  // A page that the browser has kept for Back has missed those events.
  addEventListener("pageshow", ({ persisted }) => persisted && act("storage", () => synchronize(namesByAge)));
}
