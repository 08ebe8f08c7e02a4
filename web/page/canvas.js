// @ts-check
// Draws cells on the canvas. Each has a character, a foreground, a background and modifiers.

const FONT = 'ui-monospace, Menlo, Consolas, "DejaVu Sans Mono", "Noto Sans Mono CJK SC", monospace';
const BOLD = 1, DIM = 2, ITALIC = 4, UNDERLINED = 8, CROSSED = 256;
/** How many numbers describe one cell. */
const CELL = 4;
/** The columns that the lab needs. In a narrower picture, the font shrinks. */
const MIN_COLUMNS = 40;

const canvas = /** @type {HTMLCanvasElement} */ (document.getElementById("screen"));
const pen = /** @type {CanvasRenderingContext2D} */ (canvas.getContext("2d", { alpha: false }));

/** The number of cells, the cell size in device pixels, and the font size. */
const grid = { columns: 0, rows: 0, wide: 1, high: 1, size: 1, dots: 1 };
/** The cells on the canvas, so that only changed rows are redrawn. */
let shown = new Uint32Array(0);
/** The measured widths of non-ASCII characters. @type {Map<number, number>} */
const widths = new Map();

/**
 * Fits as many cells as possible. A cell is a whole number of device pixels wide, so that nothing blurs.
 * @param {number} width @param {number} height in pixels
 */
function measure(width, height) {
  // A smaller font leaves a laptop the 30 rows that the ring of nodes needs.
  const isLow = width >= 1100 && height < 620;
  const dots = devicePixelRatio, size = width < 600 ? 13 : isLow ? 14.5 : 16;
  pen.font = `100px ${FONT}`;
  const ratio = pen.measureText("M").width / 100;
  const wide = Math.max(5, Math.min(Math.round(size * dots * ratio), Math.floor(width * dots / MIN_COLUMNS)));
  const high = Math.round(wide / ratio * 1.25 / 2) * 2;
  canvas.width = Math.round(width * dots);
  canvas.height = Math.round(height * dots);
  canvas.style.width = `${width}px`;
  canvas.style.height = `${height}px`;
  const columns = Math.max(1, Math.floor(canvas.width / wide)), rows = Math.max(1, Math.floor(canvas.height / high));
  Object.assign(grid, { columns, rows, wide, high, size: wide / ratio, dots });
  app.style.setProperty("--row-height", `${Math.ceil(high / dots * 4) / 4}px`);
  shown = new Uint32Array(columns * rows * CELL);
  widths.clear();
}

/** @param {number} value */
const color = (value) => "#" + value.toString(16).padStart(6, "0");

/**
 * Draws the rows that differ, and the cursor.
 * @param {Uint32Array} cells @param {{ column: number, row: number } | null} cursor
 */
function paint(cells, cursor) {
  const length = grid.columns * CELL;
  for (let row = 0; row < grid.rows; row++) {
    const from = row * length, end = from + length;
    let at = from;
    while (at < end && cells[at] === shown[at]) at++;
    if (at < end) paintRow(cells.subarray(from, end), row * grid.high);
  }
  shown.set(cells);
  // Fill the space below the last row.
  pen.fillStyle = color(cells[2]);
  pen.fillRect(0, grid.rows * grid.high, canvas.width, grid.high);
  if (cursor) {
    const from = (cursor.row * grid.columns + cursor.column) * CELL;
    pen.fillStyle = color(cells[from + 1]);
    pen.fillRect(cursor.column * grid.wide, cursor.row * grid.high, Math.max(1, grid.wide / 6), grid.high);
    shown[cursor.row * length] = 0; // redraw this row next time
  }
}

/** @param {Uint32Array} cells @param {number} top */
function paintRow(cells, top) {
  const { columns, wide, high } = grid;
  for (let column = 0, from = 0; column <= columns; column++) {
    if (column < columns && cells[column * CELL + 2] === cells[from * CELL + 2]) continue;
    pen.fillStyle = color(cells[from * CELL + 2]);
    // The last cell extends to the edge.
    pen.fillRect(from * wide, top, column < columns ? (column - from) * wide : canvas.width, high);
    from = column;
  }
  for (let column = 0; column < columns; column++) {
    const at = column * CELL, ch = cells[at], modifiers = cells[at + 3], width = Math.max(1, modifiers >> 16);
    const left = column * wide;
    if (ch !== 32) {
      pen.fillStyle = color(cells[at + 1]);
      pen.globalAlpha = modifiers & DIM ? 0.6 : 1;
      if (!paintShape(ch, left, top)) write(ch, left, top, modifiers, width);
      pen.globalAlpha = 1;
    }
    if (modifiers & UNDERLINED) pen.fillRect(left, top + high - 2 * Math.ceil(grid.dots), wide * width, Math.ceil(grid.dots));
    if (modifiers & CROSSED) pen.fillRect(left, top + high / 2, wide * width, Math.ceil(grid.dots));
    column += width - 1;
  }
}

/** @param {number} ch @param {number} left @param {number} top @param {number} modifiers @param {number} width in cells */
function write(ch, left, top, modifiers, width) {
  const sign = String.fromCodePoint(ch), { wide, high, size } = grid;
  const font = `${modifiers & ITALIC ? "italic " : ""}${modifiers & BOLD ? "bold " : ""}${size}px ${FONT}`;
  if (pen.font !== font) pen.font = font;
  const base = top + high / 2 + size * 0.33;
  if (ch < 127) {
    pen.fillText(sign, left, base);
    return;
  }
  const own = widths.get(ch) ?? pen.measureText(sign).width;
  widths.set(ch, own);
  // A glyph from a fallback font may be too wide or too narrow for its cell.
  const room = wide * width, scale = Math.min(width > 1 ? 1.2 : 1, room / own);
  pen.setTransform(scale, 0, 0, scale, left + (room - own * scale) / 2, top + high / 2 + size * 0.33 * scale);
  pen.fillText(sign, 0, 0);
  pen.setTransform(1, 0, 0, 1, 0, 0);
}

// The directions in which a line leaves the center of its cell: left 1, right 2, up 4, down 8.
const LINES = { "─": 3, "│": 12, "╭": 10, "╮": 9, "╰": 6, "╯": 5, "┌": 10, "┐": 9, "└": 6, "┘": 5, "├": 14, "┤": 13, "┬": 11,
  "┴": 7, "┼": 15, "┃": 12, "━": 3, "╎": 12, "║": 12 };
const SIDES = new Map(Object.entries(LINES).map(([sign, sides]) => [sign.charCodeAt(0), sides]));
const THICK = "┃━", DOUBLE = "║".charCodeAt(0), BROKEN = "╎".charCodeAt(0);

/**
 * Draws lines, blocks and dots to fill their cells, regardless of the font. Returns false for other characters.
 * @param {number} ch @param {number} left @param {number} top
 */
function paintShape(ch, left, top) {
  const { wide, high } = grid;
  if (ch >= 0x2580 && ch <= 0x2590) {
    const eighths = ch - 0x2580;
    if (ch === 0x2580) pen.fillRect(left, top, wide, high / 2);
    else if (ch === 0x2590) pen.fillRect(left + wide / 2, top, wide / 2, high);
    else if (eighths <= 8) pen.fillRect(left, top + high * (1 - eighths / 8), wide, high * eighths / 8);
    else pen.fillRect(left, top, wide * (16 - eighths) / 8, high);
    return true;
  }
  if (ch >= 0x2800 && ch < 0x2900) {
    const dot = Math.max(1, Math.round(wide / 5));
    for (let bit = 0; bit < 8; bit++) {
      if (!(ch >> bit & 1)) continue;
      const [x, y] = bit < 6 ? [Math.floor(bit / 3), bit % 3] : [bit - 6, 3];
      pen.fillRect(left + Math.round(wide * (x + 0.5) / 2 - dot / 2), top + Math.round(high * (y + 0.5) / 4 - dot / 2), dot, dot);
    }
    return true;
  }
  const sides = SIDES.get(ch);
  if (!sides) return false;
  const thin = Math.max(1, Math.round(wide / 9)), thick = THICK.includes(String.fromCharCode(ch)) ? thin * 3 : thin;
  const x = left + Math.floor((wide - thick) / 2), y = top + Math.floor((high - thick) / 2);
  if (ch === DOUBLE) {
    pen.fillRect(x - thin, top, thin, high);
    pen.fillRect(x + thin, top, thin, high);
  } else if (ch === BROKEN) {
    pen.fillRect(x, top + high / 8, thin, high / 4);
    pen.fillRect(x, top + high * 5 / 8, thin, high / 4);
  } else {
    if (sides & 1) pen.fillRect(left, y, x - left + thick, thick);
    if (sides & 2) pen.fillRect(x, y, left + wide - x, thick);
    if (sides & 4) pen.fillRect(x, top, thick, y - top + thick);
    if (sides & 8) pen.fillRect(x, y, thick, top + high - y);
  }
  return true;
}
