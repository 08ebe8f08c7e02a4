// @ts-check
// The dialog that offers a link, or says what is wrong with one. `web/src/link.rs` supplies its texts.
// On a touch screen, Back closes it, and any menu or form.

/**
 * @typedef {{ address: string, copy: string, copied: string, not_copied: string, if_local: string }} Link
 * @typedef {{ title: string, text: string, close: string, link?: Link }} Dialog
 */

const dialog = /** @type {HTMLDialogElement} */ (byId("dialog"));

/** @param {Dialog} contents */
function showDialog({ title, text, close, link }) {
  const closeButton = element("button", "", close), buttons = element("div", "row", closeButton);
  closeButton.onclick = () => dialog.close();
  dialog.setAttribute("aria-label", title);
  dialog.replaceChildren(element("h2", "", title), element("p", "", text), buttons);

  if (link) {
    const url = document.createElement("input"), copyButton = element("button", "main", link.copy);
    const refusal = element("p", "warning", link.not_copied);
    Object.assign(url, { readOnly: true, ariaLabel: title, value: location.href.split("#")[0] + hashOf(link.address) });
    url.onfocus = () => url.select();
    copyButton.autofocus = true;
    copyButton.onclick = async () => {
      url.select();
      if (await copyText(url.value)) copyButton.textContent = link.copied;
      else url.after(refusal);
    };
    if (location.protocol === "file:") buttons.before(element("p", "warning", link.if_local));
    buttons.before(url);
    buttons.append(copyButton);
  }
  if (!dialog.open) dialog.showModal();
  queueMicrotask(keepMenuEntry);
}

/**
 * The history entry that an open menu adds, while it is the current one. It is a copy of the entry before it, and the URL
 * waits until it has been left. @type {{ hash: string, isBeingLeft: boolean } | null}
 */
let menuEntry = null;

/** Adds the entry when a menu has opened, and leaves it when the menu has closed. */
function keepMenuEntry() {
  const isOpen = panel !== null && (dialog.open || panel.screen === "menu");
  if (isOpen && !menuEntry && !history.state?.isMenu) {
    writeAddress();
    if (isGoingBack) return;
    history.pushState({ ...history.state, isMenu: true }, "");
  }
  // Forward or a reload may also have led to such an entry.
  if (history.state?.isMenu && !menuEntry) [menuEntry, isGoingBack] = [{ hash: location.hash, isBeingLeft: false }, true];
  if (!isOpen && menuEntry?.isBeingLeft === false) {
    menuEntry.isBeingLeft = true;
    history.back();
  }
}

/** Lets the URL change again when a menu's entry has been left, and closes the menu if Back has done that. */
function leaveMenuEntry() {
  setTimeout(keepMenuEntry);
  if (!menuEntry) return;
  const { hash, isBeingLeft } = menuEntry;
  [menuEntry, isGoingBack] = [null, false];

  if (!isBeingLeft) {
    // A link to another address closes the menu by itself.
    if (hash !== location.hash) return;
    if (dialog.open) dialog.close();
    else act("back", () => (give("close"), program.press()));
  }
  writeAddress();
}

function listenToBack() {
  addEventListener("popstate", leaveMenuEntry);
  dialog.addEventListener("close", keepMenuEntry);
}

/** Returns whether the text was copied. @param {string} text */
async function copyText(text) {
  try {
    await navigator.clipboard.writeText(text);
    return true;
  } catch {
    // A page that is served without HTTPS has no `navigator.clipboard`.
    /** @param {ClipboardEvent} event */
    const supply = (event) => (event.clipboardData?.setData("text/plain", text), event.preventDefault());
    document.addEventListener("copy", supply);
    const isCopied = document.execCommand("copy");
    document.removeEventListener("copy", supply);
    return isCopied;
  }
}
