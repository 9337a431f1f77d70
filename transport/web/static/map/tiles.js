import { h } from '../elements/dom.js';
import { overlaps } from '../event/box.js';
import { SEAT_PITCH } from '../event/chart.js';
import { Viewport } from './viewport.js';

/** The side of a tile, device pixels. The fullest one takes about 2 ms to paint. */
const TILE = 384;
/** A tile overlaps its neighbours by this many device pixels. Otherwise scaled tiles show seams. */
const OVERLAP = 2;
/** The browser needs about a millisecond to take over each tile, which the frame's time budget cannot measure. */
const MAX_TILES_PER_FRAME = 2;
/** The most canvases that are kept for reuse. Each keeps its 0.6 MB, because to empty it takes as long as to paint it. */
const MAX_SPARE = 48;
/** How far beyond the window tiles are painted in advance, device pixels. */
const AHEAD = TILE / 2;
/** How far beyond the chart's box there may be names of rows, CSS pixels. */
const BEYOND = 160;
/** A tile is painted again for other buyers' changes at most this often, milliseconds: while the map rests, and while it moves. */
const REPAINT_AT_REST = 200;
const REPAINT_IN_MOTION = 1000;
/** During a zoom, tiles are stretched by up to this factor before new ones are painted, or by its square while some are missing. */
const STRETCH = 1.3;

/**
 * @typedef {import('../event/chart.js').Box} Box
 * @typedef {{canvas: HTMLCanvasElement, view: Viewport, stale: boolean, paintedAt: number}} Tile  `paintedAt` is 0 if it must not wait
 * @typedef {{scale: number, dpr: number, element: HTMLElement, tiles: Map<string, Tile>, whole: boolean}} Sheet  the tiles of one scale
 */

/**
 * Shows a picture as square canvases, so that no frame has to paint all of it. The browser moves and scales them, which costs the main
 * thread nothing. A pan paints only the tiles that come into view. A zoom paints a new sheet of tiles, a few in each frame, while the
 * sheets before it fill the gaps.
 */
export class Tiles {
  /** The oldest first. @type {Sheet[]} */
  #sheets = [];
  /** Canvases for reuse: new ones would keep the garbage collector busy. @type {HTMLCanvasElement[]} */
  #spare = [];
  /**
   * Tiles are painted here, and handed over as bitmaps: Chromium without a GPU copies each 2D canvas of the page in every frame, changed or
   * not. willReadFrequently keeps the work on this thread, where the clock sees it.
   */
  #offscreen = new OffscreenCanvas(TILE + OVERLAP, TILE + OVERLAP).getContext('2d', { willReadFrequently: true });

  /** @param {HTMLElement} host @param {(g: OffscreenCanvasRenderingContext2D, view: Viewport, dpr: number) => void} paint  fills a tile; `view` is its part of the chart */
  constructor(host, paint) {
    this.element = h('div.tiles', { 'aria-hidden': 'true' });
    this.paint = paint;
    host.append(this.element);
  }

  /** Removes all tiles. */
  clear() {
    this.#keep([]);
  }

  /** The seat distance on the tiles that are being painted, CSS pixels. During an animation, it is the final value. */
  get pitch() {
    return (this.#sheets.at(-1)?.scale ?? 0) * SEAT_PITCH;
  }

  /**
   * Marks tiles as stale, so that they are repainted.
   *
   * @param {Box[]|null} boxes  what has changed; null: all
   * @param {boolean} [urgent]  the buyer has caused the change, and waits for it
   */
  spoil(boxes, urgent = false) {
    for (const tile of this.#sheets.at(-1)?.tiles.values() ?? []) {
      const seen = tile.view.visible(SEAT_PITCH + 16 / tile.view.scale); // a label may be a little larger than its section
      if (boxes && !boxes.some((box) => overlaps(box, seen))) continue;
      tile.stale = true;
      if (urgent) tile.paintedAt = 0;
    }
  }

  /**
   * Moves the tiles to a view, and paints some of those that are missing or out of date, at least one.
   *
   * @param {object} o
   * @param {Viewport} o.view
   * @param {Viewport} o.goal  what to paint: where a flight will end, else `view`
   * @param {boolean} o.moving  whether the map moves, or has just moved
   * @param {boolean} o.zooming  whether the buyer is still changing the scale
   * @param {number} o.dpr
   * @param {number} o.until  no tile is begun after this time of performance.now()
   * @returns {{sharp: boolean, more: boolean}} whether all of `goal` is painted at its scale, and whether another frame is needed
   */
  show({ view, goal, moving, zooming, dpr, until }) {
    const sheet = this.#sheetFor(goal.scale, zooming, dpr);
    const wanted = tilesOf(sheet, goal);
    // Missing tiles come first, then the oldest: during a busy sale all are out of date all the time.
    const paintedAt = ({ key }) => sheet.tiles.get(key)?.paintedAt ?? -1;
    const unpainted = ({ key }) => sheet.tiles.get(key)?.stale ?? true;
    const oldEnough = Math.max(0, performance.now() - (moving ? REPAINT_IN_MOTION : REPAINT_AT_REST));
    const due = wanted.filter((t) => unpainted(t) && paintedAt(t) <= oldEnough).sort((a, b) => paintedAt(a) - paintedAt(b));
    for (const { key, column, line } of due.slice(0, MAX_TILES_PER_FRAME)) {
      this.#paint(sheet.tiles.get(key) ?? this.#add(sheet, key, column, line), sheet.dpr);
      if (performance.now() > until) break;
    }
    sheet.whole = wanted.every(({ key, ahead }) => ahead || sheet.tiles.has(key));
    if (goal === view) {
      if (sheet.whole) this.#keep([sheet]);
      const near = new Set(wanted.map(({ key }) => key));
      for (const key of sheet.tiles.keys()) if (!near.has(key)) this.#remove(sheet, key);
    }
    for (const each of this.#sheets) place(each, view);
    const sharp = sheet.whole && sheet.scale === goal.scale && sheet.dpr === dpr;
    return { sharp, more: !sharp || wanted.some(unpainted) };
  }

  /** Paints an offscreen tile and discards it, as a warm-up. */
  rehearse(dpr, paint) {
    paint(this.#offscreen, Object.assign(new Viewport(null), { width: TILE / dpr, height: TILE / dpr }));
    this.#offscreen.canvas.transferToImageBitmap().close();
  }

  /** Returns the sheet to paint on. During a zoom a new one is coarse, which is up to four times as quick. */
  #sheetFor(scale, zooming, dpr) {
    const last = this.#sheets.at(-1);
    if (last) {
      const stretch = Math.max(scale / last.scale, last.scale / scale);
      if (zooming ? stretch < (last.whole ? STRETCH : STRETCH ** 2) : stretch === 1 && last.dpr === dpr) return last;
      this.#keep([this.#sheets[0], last]);
    }
    const sheet = { scale, dpr: zooming ? Math.min(1, dpr) : dpr, element: h('div.sheet'), tiles: new Map(), whole: false };
    sheet.element.style.zIndex = String(Math.round(100 * Math.log(scale * sheet.dpr))); // the finest on top
    this.element.append(sheet.element);
    this.#sheets.push(sheet);
    return sheet;
  }

  /** @param {Sheet} sheet @returns {Tile} */
  #add(sheet, key, column, line) {
    const side = TILE + OVERLAP;
    const canvas = this.#spare.pop() ?? h('canvas', { width: side, height: side });
    const [left, top, size] = [column * TILE, line * TILE, side].map((pixels) => pixels / sheet.dpr);
    Object.assign(canvas.style, { left: `${left}px`, top: `${top}px`, width: `${size}px`, height: `${size}px` });
    sheet.element.append(canvas);
    const tile = { canvas, view: Object.assign(new Viewport(null), { scale: sheet.scale, tx: -left, ty: -top, width: size, height: size }), stale: true, paintedAt: 0 };
    sheet.tiles.set(key, tile);
    return tile;
  }

  /** @param {Tile} tile */
  #paint(tile, dpr) {
    this.paint(this.#offscreen, tile.view, dpr);
    tile.canvas.getContext('bitmaprenderer').transferFromImageBitmap(this.#offscreen.canvas.transferToImageBitmap());
    tile.stale = false;
    tile.paintedAt = performance.now();
  }

  /** @param {Sheet} sheet */
  #remove(sheet, key) {
    const { canvas } = sheet.tiles.get(key);
    canvas.remove();
    if (this.#spare.length < MAX_SPARE) this.#spare.push(canvas);
    sheet.tiles.delete(key);
  }

  /** Removes all sheets but these. @param {Sheet[]} kept */
  #keep(kept) {
    for (const sheet of this.#sheets.filter((s) => !kept.includes(s))) {
      for (const key of sheet.tiles.keys()) this.#remove(sheet, key);
      sheet.element.remove();
    }
    this.#sheets = [...new Set(kept)];
  }
}

/** Lists the tiles of a sheet that a view shows, from its middle outwards, and then those `ahead`. Empty ones around the chart are left out. @param {Sheet} sheet @param {Viewport} view */
function tilesOf(sheet, view) {
  const perUnit = (sheet.scale * sheet.dpr) / TILE;
  const inTiles = ({ left, top, right, bottom }, rim) => [left * perUnit - rim, top * perUnit - rim, right * perUnit + rim, bottom * perUnit + rim];
  const [x0, y0, x1, y1] = inTiles(view.visible(0), 0);
  const [left, top, right, bottom] = inTiles(view.box, (BEYOND * sheet.dpr) / TILE);
  const rim = AHEAD / TILE;
  const list = [];
  for (let line = Math.floor(Math.max(top, y0 - rim)); line < Math.min(bottom, y1 + rim); line++) {
    for (let column = Math.floor(Math.max(left, x0 - rim)); column < Math.min(right, x1 + rim); column++) {
      const ahead = column + 1 <= x0 || column >= x1 || line + 1 <= y0 || line >= y1;
      list.push({ key: `${column} ${line}`, column, line, ahead, away: Math.hypot(2 * column + 1 - x0 - x1, 2 * line + 1 - y0 - y1) });
    }
  }
  return list.sort((a, b) => Number(a.ahead) - Number(b.ahead) || a.away - b.away);
}

/** Puts a sheet where the view has the chart, on whole pixels so that it is not blurred. @param {Sheet} sheet @param {Viewport} view */
function place({ element, scale }, view) {
  const whole = (css) => Math.round(css * devicePixelRatio) / devicePixelRatio;
  element.style.transform = `translate(${whole(view.tx)}px, ${whole(view.ty)}px) scale(${view.scale / scale})`;
}
