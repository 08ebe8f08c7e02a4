// @ts-check
// Keeps the URL in step with the screen. Leaving the home screen adds one history entry, so Back returns to it.

/** The least time between two changes of the URL, in milliseconds. WebKit refuses more than 100 in 10 or 30 seconds. */
const URL_INTERVAL = 350;

/** The address that the URL should show, or `null` if it does. @type {string | null} */
let pendingAddress = null;
/** The timer that runs while the URL must not change, and whether the page itself is going back to the home screen. */
let urlTimer = 0, isGoingBack = false;

/** @param {string} address */
function showAddress(address) {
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
    if (!location.hash) history.pushState("from home", "", hash);
    else if (hash !== "#" || history.state !== "from home") history.replaceState(history.state, "", hash);
    else {
      isGoingBack = true;
      history.back();
    }
    pendingAddress = null;
  } catch {
    // The browser's limit was reached. The timer tries again.
  }
}

/** Opens the address in the URL. */
function follow() {
  if (isGoingBack) {
    isGoingBack = false;
    writeAddress();
    return;
  }
  dialog.close();
  // A shortened link may end in the middle of an escape. Unlike `decodeURIComponent`, this parser accepts any text.
  const hash = location.hash.slice(1).replace(/%[0-9a-f]?$/i, "").replaceAll("&", "%26");
  const address = new URLSearchParams(`address=${hash}`).get("address") ?? "";
  act(`#${address}`, () => (give(address), program.open_address()));
}
