// @ts-check
// Input from the keyboard, the mouse, touch and input methods, such as those for Chinese.

const field = /** @type {HTMLTextAreaElement} */ (document.getElementById("typed"));
/** Kept in the text field so that a phone's keyboard has something to delete. */
const PLACEHOLDER = "\u200b";
/** The keys that synod handles with `ctrl`: always, and while the user is typing. */
const CTRL_KEYS = "p", CTRL_KEYS_WHILE_TYPING = [..."abdefhkuy", "ArrowLeft", "ArrowRight", "Backspace", "Delete"];
/** How far a finger may move during a tap, in pixels. */
const TAP = 10;
/** The distance of a swipe, on the screen or on a trackpad, that equals one notch of the wheel, in pixels. */
const NOTCH = 24;
/** A slowly turned wheel may report a notch as this few pixels, after a pause. A trackpad begins with fewer. */
const SLOW_NOTCH = { pixels: 4, pauseMilliseconds: 150 };
/** How close the two presses of a double click or a double tap are at most. */
const DOUBLE_PRESS = { milliseconds: 500, pixels: 24 };
/** Whether the main pointer is a finger. */
const TOUCH = matchMedia("(pointer: coarse)");

/** Moves the text field to synod's cursor and focuses it. @param {{ column: number, row: number } | null} cursor */
function type(cursor) {
  if (!cursor) {
    if (document.activeElement === field) canvas.focus();
    return;
  }
  field.style.left = `${cursor.column * grid.wide / grid.dots}px`;
  field.style.top = `${canvas.getBoundingClientRect().top + cursor.row * grid.high / grid.dots}px`;
  if (document.activeElement === field) return;
  field.value = PLACEHOLDER;
  field.focus();
}

/** @param {KeyboardEvent} event */
function press(event) {
  const isTyped = event.isComposing || event.key === "Unidentified" || event.key === "Process";
  // The text field and the buttons of the page handle their own keys.
  const isOwn = event.target === touchInput ? !["Enter", "Escape"].includes(event.key)
    : event.target instanceof HTMLButtonElement && ["Enter", " ", "Tab"].includes(event.key);
  if (event.metaKey || isTyped || isOwn || dialog.open) return;
  const name = event.key === "Tab" && event.shiftKey ? "BackTab" : event.key, named = NAMED.indexOf(name);
  if (named < 0 && [...name].length > 1) return;

  // `AltGr` types characters.
  const [control, alt] = [event.ctrlKey, event.altKey].map((isHeld) => isHeld && !event.getModifierState("AltGraph"));
  // The browser keeps its shortcuts, apart from those that edit a text.
  const isTyping = program.cursor() >= 0, edits = isTyping && CTRL_KEYS_WHILE_TYPING.includes(name);
  if ((control && !edits && !CTRL_KEYS.includes(name)) || (alt && !isTyping)) return;
  event.preventDefault();

  if (moveFocus(name)) return;
  const code = named < 0 ? /** @type {number} */ (name.codePointAt(0)) : FIRST_NAMED_KEY + named;
  act(name, () => program.key(code, event.shiftKey, control, alt));
}

/** Moves the focus to the toolbar or back to the cells. Returns whether the key does only that. @param {string} key */
function moveFocus(key) {
  const buttons = byId("toolbar");
  if (buttons.contains(document.activeElement)) {
    canvas.focus();
    return key === "Escape";
  }
  if (key !== "BackTab" || !shownToolbar?.is_before_focus) return false;
  /** @type {HTMLElement | null} */ (buttons.querySelector("button:enabled"))?.focus();
  return true;
}

/** Passes the contents of the text field to synod. */
function takeTyped() {
  const text = field.value.replace(PLACEHOLDER, ""), isDeleted = !field.value.includes(PLACEHOLDER) && !text;
  field.value = PLACEHOLDER;
  const codes = isDeleted ? [FIRST_NAMED_KEY] : [...text].map((ch) => ch.codePointAt(0) ?? 0);
  act("typed", () => codes.forEach((code) => program.key(code === 10 ? FIRST_NAMED_KEY + 1 : code, false, false, false)));
}

/** The cell below a point of the page. @param {{ clientX: number, clientY: number }} point @returns {[number, number]} */
function cell({ clientX, clientY }) {
  const { left, top } = canvas.getBoundingClientRect();
  return [Math.floor((clientX - left) * grid.dots / grid.wide), Math.floor((clientY - top) * grid.dots / grid.high)];
}

/** The last press that counted. */
let lastPress = { target: "", time: -Infinity, x: 0, y: 0 };

/**
 * Whether a press is the second of a double click or tap, and hits something that has taken the place of its target.
 * @param {MouseEvent} event @param {string} target what is there now
 */
function isStrayPress({ type, detail, timeStamp: time, clientX: x, clientY: y }, target) {
  const isByKeyboard = type === "click" && detail === 0;
  const isSecond = time - lastPress.time < DOUBLE_PRESS.milliseconds && Math.hypot(x - lastPress.x, y - lastPress.y) < DOUBLE_PRESS.pixels;
  if (isSecond && !isByKeyboard && target !== lastPress.target) return true;
  lastPress = { target, time, x, y };
  return false;
}

/** Clicks on the cells. The keys in the footer replace each other as buttons do. @param {MouseEvent} event @param {boolean} isFinger */
function clickCell(event, isFinger) {
  const [column, row] = cell(event), isInFooter = !panel && row === grid.rows - 1;
  const nearbyText = [-2, -1, 0, 1, 2].map((by) => shown[(row * grid.columns + column + by) * CELL]);
  if (!isStrayPress(event, isInFooter ? `footer ${nearbyText}` : "cells")) act("click", () => program.click(column, row, isFinger));
}

/** Where a touch started, and how far it has scrolled. */
const finger = { x: 0, y: 0, from: 0, isDragging: false, isDown: false };

/** @param {PointerEvent} event */
function down(event) {
  finger.isDown = event.pointerType !== "mouse" && event.isPrimary;
  if (event.pointerType === "mouse" && event.button === 0) clickCell(event, false);
  Object.assign(finger, { x: event.clientX, y: event.clientY, from: event.clientY, isDragging: false });
}

/** The cell below the mouse, and whether it belongs to the item of a menu. */
const hovered = { cell: "", isMenuItem: false };

/** Shows what can be clicked, and describes the item of a menu until the pointer leaves it. @param {[number, number]} at */
function hover(at) {
  if (hasStopped || String(at) === hovered.cell) return;
  const wasMenuItem = hovered.isMenuItem;
  Object.assign(hovered, { cell: String(at), isMenuItem: Boolean(program.is_menu_item(...at)) });
  canvas.style.cursor = program.is_target(...at) ? "pointer" : "";
  if (wasMenuItem || hovered.isMenuItem) act("hover", () => program.hover(...at));
}

/** @param {PointerEvent} event */
function move(event) {
  if (event.pointerType === "mouse") hover(cell(event));
  // Where the page itself scrolls, a swipe does not reach the program.
  if (!finger.isDown || (panel && panel.picture !== "full")) return;
  finger.isDragging ||= Math.hypot(event.clientX - finger.x, event.clientY - finger.y) > TAP;
  while (finger.isDragging && Math.abs(event.clientY - finger.from) >= NOTCH) {
    const isUp = event.clientY < finger.from;
    finger.from += isUp ? -NOTCH : NOTCH;
    // Swiping up scrolls down.
    act("scroll", () => program.scroll(...cell({ clientX: finger.x, clientY: finger.y }), isUp));
  }
}

/** Handles a tap. Acting as early as `pointerup` would let the same tap press a button of the next screen. @param {MouseEvent} event */
function tap(event) {
  if (finger.isDown && !finger.isDragging) clickCell(event, true);
}

/** How far the wheel has turned since its last notch, in pixels. */
let wheelDistance = 0;
let lastWheelTime = -Infinity;

/** A trackpad reports many small distances, and a pinch as the wheel with `ctrl`. @param {WheelEvent} event */
function wheel(event) {
  const { ctrlKey, deltaMode, deltaX, deltaY } = event;
  if (ctrlKey || Math.abs(deltaX) >= Math.abs(deltaY)) return;
  const hasTurnedBack = wheelDistance * deltaY < 0;
  wheelDistance = (hasTurnedBack ? 0 : wheelDistance) + deltaY;
  const isSlowNotch = event.timeStamp - lastWheelTime > SLOW_NOTCH.pauseMilliseconds && Math.abs(deltaY) >= SLOW_NOTCH.pixels;
  lastWheelTime = event.timeStamp;
  if (deltaMode === WheelEvent.DOM_DELTA_PIXEL && Math.abs(wheelDistance) < NOTCH && !isSlowNotch) return;

  // One notch of a mouse's wheel is several times as long, and still counts once.
  wheelDistance = 0;
  act("wheel", () => program.scroll(...cell(event), deltaY > 0));
}

function listen() {
  addEventListener("keydown", press);
  field.addEventListener("compositionstart", () => field.classList.add("composes"));
  field.addEventListener("compositionend", () => (field.classList.remove("composes"), takeTyped()));
  field.addEventListener("input", (event) => /** @type {InputEvent} */ (event).isComposing || takeTyped());
  addEventListener("paste", (event) => {
    if (event.target === touchInput) return;
    const text = event.clipboardData?.getData("text") ?? "";
    event.preventDefault();
    act("paste", () => (give(text), program.paste()));
  });
  canvas.addEventListener("pointerdown", down);
  canvas.addEventListener("pointermove", move);
  canvas.addEventListener("pointerleave", () => hover([grid.columns, grid.rows]));
  canvas.addEventListener("click", tap);
  canvas.addEventListener("wheel", wheel, { passive: true });
  addEventListener("hashchange", () => history.state?.isMenu || follow());
  addEventListener("dragover", (event) => event.preventDefault());
  addEventListener("drop", (event) => (event.preventDefault(), openFiles(event.dataTransfer?.files ?? [])));
  chooser.addEventListener("change", () => openFiles(chooser.files ?? []).then(() => (chooser.value = "")));
  window.visualViewport?.addEventListener("resize", function () {
    // An on-screen keyboard shrinks the viewport. So does zooming, which must not change the layout.
    const height = this.height * this.scale;
    app.style.height = height < innerHeight - 1 ? `${height}px` : "";
  });
  // The panel may depend on the width at which the picture was last drawn.
  new ResizeObserver(() => act("resize", () => (draw(), markOverflow()))).observe(byId("picture"));
  TOUCH.addEventListener("change", () => act("touch", () => program.use_touch(TOUCH.matches)));
  listenToPanel();
  listenToBack();
  canvas.focus();
}
