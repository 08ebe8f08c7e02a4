// @ts-check
// The dialog that offers a link, or says what is wrong with one. `web/src/link.rs` supplies its texts.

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
