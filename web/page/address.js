// @ts-check
// Keeps the URL in step with the screen. Leaving the home screen adds one history entry, so Back returns to it.
//
// A URL does not hold all of a lab. So each entry has an id, under which the tab notes the lab that it leaves there.

/** The least time between two changes of the URL, in milliseconds. WebKit refuses more than 100 in 10 or 30 seconds. */
const URL_INTERVAL = 350;

/** The address that the URL should show, or `null` if it does. @type {string | null} */
let pendingAddress = null;
/** The timer that runs while the URL must not change, and whether the page itself is going back to the home screen. */
let urlTimer = 0, isGoingBack = false;
/** The id of the history entry that the screen belongs to, and whether that screen is a lab. */
let entryId = "", showsLab = false;

/** Sorts after all earlier ids. */
const newEntryId = () => `${Date.now()}-${Math.random()}`;

/** Makes the current history entry that of the screen. */
function enterEntry() {
  entryId = history.state?.id ?? newEntryId();
  try {
    if (!history.state) history.replaceState({ id: entryId }, "");
  } catch {
    // The browser's limit was reached. The next change of the URL adds the id.
  }
}

/** @param {string} address */
function showAddress(address) {
  showsLab = /^lab(=|$)/.test(address);
  pendingAddress = address;
  // A new history entry cannot wait, because Back would leave the page in the meantime.
  if (!urlTimer || (address && !location.hash)) writeAddress();
}

/** The end of the URL for an address. @param {string} address */
function hashOf(address) {
  return `#${encodeURIComponent(address).replaceAll("%20", "+").replaceAll("%3D", "=").replaceAll("%2F", "/")}`;
}

function writeAddress() {
  clearTimeout(urlTimer);
  urlTimer = 0;
  if (pendingAddress === null || isGoingBack) return;
  const hash = hashOf(pendingAddress);
  if (hash === (location.hash || "#")) {
    pendingAddress = null;
    return;
  }
  urlTimer = setTimeout(writeAddress, URL_INTERVAL);
  try {
    if (!location.hash) {
      history.pushState({ id: newEntryId(), isFromHome: true }, "", hash);
      enterEntry();
    } else if (hash !== "#" || !history.state?.isFromHome) {
      history.replaceState({ id: entryId, isFromHome: history.state?.isFromHome }, "", hash);
    } else {
      isGoingBack = true;
      history.back();
    }
    pendingAddress = null;
  } catch {
    // The browser's limit was reached. The timer tries again.
  }
}

/** Goes from the screen's history entry to the one that has become the current. */
function follow() {
  if (hasStopped || history.state?.id === entryId) return;
  if (isGoingBack) {
    isGoingBack = false;
    enterEntry();
    writeAddress();
    return;
  }
  dialog.close();
  if (showsLab) writeNotes(ENTRY_NOTE + entryId);
  enterEntry();
  openEntry(ENTRY_NOTE + entryId);
}

/** Opens the screen that is noted under a key, or else the address in the URL. @param {string} key */
function openEntry(key) {
  if (restoreNote(key)) return;

  // A shortened link may end in the middle of an escape. Unlike `decodeURIComponent`, this parser accepts any text.
  const hash = location.hash.slice(1).replace(/%[0-9a-f]?$/i, "").replaceAll("&", "%26");
  const address = new URLSearchParams(`address=${hash}`).get("address") ?? "";
  act(`#${address}`, () => (give(address), program.open_address()));
}
