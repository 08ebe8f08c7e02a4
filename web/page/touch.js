// @ts-check
// The text and the buttons of a touch screen, as `src/tui/widgets/touch.rs` describes them, and the desktop's toolbar.

/**
 * @typedef {{ text: string, style: { emphasis: boolean, strong: boolean, code: boolean, key: boolean } }} Span
 * @typedef {{ bullet: string | null, spans: Span[], cells: Span[][] }} Block
 * @typedef {{ name: string, look: string, mark: string, blocks: Block[], aside: string, note: string, indent: number,
 *   selected: boolean, reads_on: boolean, enabled: boolean }} Item
 * @typedef {{ screen: string, page: string, title: string, position: string, leave: Item | null, more: Item | null,
 *   picture: string, picture_rows: number, input: string | null, is_input_suggested: boolean, needs_typing: boolean, body: Item[][],
 *   notice: Item | null, controls: Item[][], more_below: string, node_colors: [string, string][] }} Panel
 * @typedef {{ left: Item[], middle: Item[], right: Item[], is_before_focus: boolean }} Toolbar
 */

/** @param {string} id */
const byId = (id) => /** @type {HTMLElement} */ (document.getElementById(id));
const app = byId("app"), textArea = byId("text"), touchInput = /** @type {HTMLInputElement} */ (byId("input"));
const cue = byId("cue"), cueLabel = byId("cue-label");
/** The least height of a text that can spare the cue's strip, in pixels. A lower one only fades. */
const MIN_HEIGHT_FOR_CUE = 150;
/** The looks of the texts that answer what the user has just done. */
const NOTICES = ["outcome", "hint", "conclusion", "warning", "right", "wrong"];

/** The panel on the screen. @type {Panel | null} */
let panel = null;
/** The toolbar on the screen. @type {Toolbar | null} */
let shownToolbar = null;

/** Creates an element. Strings become text, never markup. @param {string} tag @param {string} classes @param {(Node | string)[]} children */
function element(tag, classes, ...children) {
  const created = document.createElement(tag);
  if (classes) created.className = classes;
  created.append(...children);
  return created;
}

/** A text in which the names of nodes have the colors of their cards. @param {string} text @returns {(Node | string)[]} */
function withNodeColors(text) {
  return text.split(/\b(n[1-9])\b/).map((part) => {
    const found = panel?.node_colors.find(([name]) => name === part);
    if (!found) return part;
    const name = element("span", "", part);
    name.style.color = found[1];
    return name;
  });
}

/** @param {Span[]} spans @returns {(Node | string)[]} */
function inline(spans) {
  return spans.flatMap(({ text, style }) => {
    if (style.key) return [element("kbd", "", text)];
    const tag = style.code ? "code" : style.strong ? "strong" : style.emphasis ? "em" : "";
    return tag ? [element(tag, "", ...withNodeColors(text))] : withNodeColors(text);
  });
}

/** Paragraphs, and a card for each row of a table. @param {Block[]} blocks @returns {HTMLElement[]} */
function paragraphs(blocks) {
  /** @type {Span[][]} */
  let headings = [];
  return blocks.flatMap(({ bullet, spans, cells }) => {
    if (cells.length && headings.length) {
      const pairs = cells.slice(1).flatMap((cell, at) => [element("dt", "", ...inline(headings[at + 1])), element("dd", "", ...inline(cell))]);
      return [element("dl", "", element("dt", "", ...inline(cells[0])), ...pairs)];
    }
    headings = cells;
    if (cells.length) return [];
    return [bullet ? element("p", "bullet", `${bullet.replace("-", "•")} `, ...inline(spans)) : element("p", "", ...inline(spans))];
  });
}

/** @param {Item} item */
function itemElement({ name, look, mark, blocks, aside, note, indent, selected, reads_on, enabled }) {
  const content = element("div", "content", ...paragraphs(blocks));
  const created = element(name ? "button" : "div", `item ${look}${selected ? " selected" : ""}`, content);
  if (mark) created.prepend(element("span", "mark", mark));
  if (aside) created.append(element("span", "aside", aside));
  if (note) created.append(element("small", "", note));
  if (indent) created.style.setProperty("--indent", String(indent));
  if (name) created.setAttribute("name", name);
  if (selected) created.setAttribute("aria-current", "true");
  created.toggleAttribute("data-reads-on", reads_on);
  created.toggleAttribute("disabled", Boolean(name) && !enabled);
  return created;
}

/** @param {Item[]} items */
const rowElement = (items) => element("div", "row", ...items.map(itemElement));

/**
 * Gives an element these children, but changes the existing ones in place. A button that is replaced between the start
 * and the end of a tap, as during an animation, would lose the tap. @param {Node} parent @param {Node[]} children
 */
function patch(parent, children) {
  children.forEach((child, at) => {
    const old = parent.childNodes[at];
    if (!old) parent.appendChild(child);
    else if (old instanceof Element && child instanceof Element && old.tagName === child.tagName) {
      for (const name of old.getAttributeNames()) if (!child.hasAttribute(name)) old.removeAttribute(name);
      for (const { name, value } of child.attributes) if (old.getAttribute(name) !== value) old.setAttribute(name, value);
      patch(old, [...child.childNodes]);
    } else if (!old.isEqualNode(child)) old.replaceWith(child);
  });
  while (parent.childNodes.length > children.length) parent.lastChild?.remove();
}

/** Shows a panel, or removes the last one. @param {Panel | null} next */
function showPanel(next) {
  const before = panel;
  panel = next;
  app.classList.toggle("touch", next !== null);
  Object.assign(app.dataset, { screen: next?.screen ?? "", picture: next?.picture ?? "" });
  app.style.setProperty("--picture-rows", String(next?.picture_rows));
  queueMicrotask(keepMenuEntry);
  if (!next) return markOverflow();
  /** @param {Item | null} item */
  const optional = (item) => item ? [itemElement(item)] : [];
  const title = element("h1", "", next.title, element("small", "", next.position));
  patch(byId("header"), [...optional(next.leave), title, ...optional(next.more)]);
  patch(byId("body"), next.body.map((row) => row.length === 1 ? itemElement(row[0]) : rowElement(row)));
  patch(byId("controls"), [...optional(next.notice), ...next.controls.map(rowElement)]);
  touchInput.hidden = next.input === null;
  touchInput.setAttribute("aria-label", next.title);
  if (touchInput.value !== (next.input ?? "")) touchInput.value = next.input ?? "";
  if (next.needs_typing && !before?.needs_typing) touchInput.focus();
  const hasNewNotice = JSON.stringify(next.notice) !== JSON.stringify(before?.notice);
  if (hasNewNotice) byId("controls").firstElementChild?.scrollTo(0, 0);
  // The strip decides how far there is to scroll.
  markOverflow();
  // A notice takes its room from the text.
  if (hasNewNotice && next.notice) textArea.querySelector(".outcome")?.scrollIntoView({ block: "nearest" });
  scrollToNews(before, next);
  markOverflow();
}

/** @param {Toolbar | null} bar */
function showToolbar(bar) {
  shownToolbar = bar;
  patch(byId("toolbar"), bar ? [bar.left, bar.middle, bar.right].map(rowElement) : []);
}

/** Starts a new page at its top, and scrolls to a new notice or selection. @param {Panel | null} before @param {Panel} next */
function scrollToNews(before, next) {
  const rows = byId("body").children, known = new Set(before?.body.map((row) => JSON.stringify(row)));
  /** @param {(item: Item) => boolean} isWanted */
  const findNew = (isWanted) => [...next.body.keys()].filter((at) => next.body[at].some(isWanted) && !known.has(JSON.stringify(next.body[at])));
  /** @param {Element | null | undefined} row */
  const reveal = (row) => row?.scrollIntoView({ block: "nearest" });

  if (before?.page !== next.page) {
    textArea.scrollTop = byId("main").scrollTop = 0;
    if (next.screen === "home") reveal(byId("body").querySelector(".selected"));
    // In the lab, every step is a new page, and may violate a guarantee.
    if (next.screen === "lab" && next.picture === before?.picture) reveal(rows[findNew(({ look }) => look === "wrong")[0]]);
    return;
  }
  // The last notice wins if there is no room for all.
  for (const at of [...findNew(({ selected }) => selected), ...findNew(({ look }) => NOTICES.includes(look))]) {
    // What follows it, such as the explanation of an answer, should be visible too.
    [rows[at + 3] ?? rows[rows.length - 1], rows[at]].forEach(reveal);
  }
}

/** Presses a button. A message stays under the finger. @param {HTMLButtonElement} button */
function pressButton(button) {
  const { name } = button, { top } = button.getBoundingClientRect();
  act(name, () => (give(name), program.press()));

  const message = name.startsWith("message-") && document.getElementsByName(name)[0];
  if (message) textArea.scrollBy(0, message.getBoundingClientRect().top - top);
}

/** The element in which the body scrolls. */
const scroller = () => panel?.screen === "home" ? byId("main") : textArea;

/**
 * Fades the bottom of the text while there is more below. A fade can fall between two buttons, so those also get a cue. Its strip
 * stays at the end of the text, where one tap too many would otherwise press a button.
 */
function markOverflow() {
  const area = scroller(), { left, width, top, bottom, height } = area.getBoundingClientRect();
  const lastButton = [...byId("body").querySelectorAll("button")].pop();
  const buttonsEnd = lastButton?.getBoundingClientRect().bottom ?? -Infinity;
  const hasStrip = panel !== null && height >= MIN_HEIGHT_FOR_CUE && buttonsEnd + area.scrollTop > bottom + 1;
  for (const other of [textArea, byId("main")]) other.classList.toggle("has-strip", hasStrip && other === area);
  textArea.classList.toggle("has-more", textArea.scrollTop + textArea.clientHeight < textArea.scrollHeight - 16);

  cue.hidden = !hasStrip;
  cueLabel.hidden = buttonsEnd <= top + area.clientHeight + 1;
  cueLabel.textContent = `↓ ${panel?.more_below}`;
  Object.assign(cue.style, { left: `${left}px`, width: `${width}px`, top: `${bottom}px` });
}

function listenToPanel() {
  app.addEventListener("click", (event) => {
    const button = event.target instanceof Element && event.target.closest("button");
    if (!button || !button.name) return;
    // The note of a button may change with every press, as that of Deliver does.
    const name = button.name, label = button.hasAttribute("data-reads-on") ? "" : button.querySelector(".content")?.textContent;
    if (!isStrayPress(event, `${name} ${label}`)) pressButton(button);
  });
  cue.addEventListener("click", (event) => isStrayPress(event, "cue") || scroller().scrollBy(0, scroller().clientHeight * 2 / 3));
  // The dialog has handlers of its own, which must not see a stray press.
  dialog.addEventListener("click", (event) => isStrayPress(event, "dialog") && event.stopPropagation(), { capture: true });
  // A clicked button must not take the focus, or `space` would press it again.
  byId("toolbar").addEventListener("mousedown", (event) => event.preventDefault());
  touchInput.addEventListener("input", () => act("typed", () => (give(touchInput.value), program.set_text())));
  touchInput.addEventListener("focus", () => panel?.is_input_suggested && touchInput.select());
  for (const area of [textArea, byId("main")]) {
    area.addEventListener("scroll", markOverflow, { passive: true });
    new ResizeObserver(markOverflow).observe(area, { box: "border-box" });
  }
}
