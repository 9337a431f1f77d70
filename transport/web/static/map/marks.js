import { union } from '../event/chart.js';
import { css, inkOn, mix } from './colour.js';
import { RIM } from './ground.js';
import { SEAT_RADIUS } from './seatlayer.js';

const FLASH_MS = 900;
/** The largest number of rings at once: more are a blur, and cost time. From afar there are fewer, so that the labels stay readable. */
const MAX_FLASHES = 500;
const MAX_FAR = 80;
const FAR_PITCH = 4;
/** How far a mark reaches from the middle of its seat, CSS pixels. */
const REACH = 44;
/** The canvas grows and shrinks in steps of so many device pixels. */
const SIZE_STEP = 128;

/** What changes often: the shopper's seats, what is under the pointer, and rings around seats that others just took or gave back. */
export class Marks {
  /** @param {HTMLCanvasElement} canvas */
  constructor(canvas, chart, seats) {
    this.g = canvas.getContext('2d');
    this.canvas = canvas;
    this.chart = chart;
    this.seats = seats;
    /** @type {Map<number, "selected"|"mine"|"booked"|"lost">} */
    this.marked = new Map();
    this.hover = -1;
    this.hoverSection = -1;
    this.focus = -1;
    /** @type {{i: number, from: number, state: number}[]} oldest first */
    this.flashes = [];
  }

  flash(changed, now) {
    for (const i of changed.length > MAX_FLASHES ? changed.slice(-MAX_FLASHES) : changed) {
      this.flashes.push({ i, from: now, state: this.seats.state[i] });
    }
    if (this.flashes.length > MAX_FLASHES) this.flashes.splice(0, this.flashes.length - MAX_FLASHES);
  }

  /**
   * @param {import('./viewport.js').Viewport} view
   * @param {number} dpr
   * @param {import('./floor.js').Look} look
   * @param {import('./floor.js').Floor} floor  the one that is shown
   * @returns {boolean} whether it needs another frame
   */
  draw(view, dpr, { theme, categories, still }, floor) {
    const { g, chart } = this;
    const now = performance.now();
    while (this.flashes.length && now - this.flashes[0].from > FLASH_MS) this.flashes.shift();
    const seen = view.visible(REACH / view.scale);
    const shown = (i) => i >= 0 && chart.sections[chart.section[i]].floor === floor.index && this.#near(i, seen, 0);
    const far = view.pitch < FAR_PITCH;
    const clear = (i) => !floor.labels.taken.some((label) => this.#near(i, label, 3 / view.scale));
    const flashes = (far ? this.flashes.slice(-MAX_FAR) : this.flashes).filter(({ i }) => shown(i) && (!far || clear(i)));
    const marked = [...this.marked].filter(([i]) => shown(i));
    const outline = floor.ground.paths.get(this.hoverSection);
    const pointed = [this.hover, this.focus].filter(shown);
    const seats = [...pointed, ...marked.map(([i]) => i), ...flashes.map(({ i }) => i)];
    const box = seats.reduce((all, i) => union(all, { left: chart.x[i], top: chart.y[i], right: chart.x[i], bottom: chart.y[i] }), outline && { ...chart.sections[this.hoverSection].box });
    this.canvas.hidden = !box;
    if (box) {
      const part = this.#cover(box, view, dpr);
      if (outline) this.#outline(outline, part, dpr, theme);
      g.setTransform(dpr, 0, 0, dpr, 0, 0);
      for (const f of flashes) this.#flash(f, part, theme, categories, now, still);
      const r = Math.max(4.5, SEAT_RADIUS * view.scale);
      for (const [i, kind] of marked) this.#seat(i, kind, part, r, theme);
      if (shown(this.hover)) this.#ring(this.hover, part, r + 2, theme.ink, 2);
      if (shown(this.focus)) this.#ring(this.focus, part, r + 4, theme.focus, 3);
    }
    return this.flashes.length > 0;
  }

  /** Clears the canvas, and lays it over a box of the chart: one as large as the map would cost milliseconds a frame. Returns the view within it. */
  #cover(box, view, dpr) {
    const { canvas, g } = this;
    const [from, to] = [view.toScreen(box.left, box.top), view.toScreen(box.right, box.bottom)];
    const [left, top] = [from.x, from.y].map((at) => Math.floor(Math.max(0, at - REACH) * dpr) / dpr);
    const [width, height] = [Math.min(view.width, to.x + REACH) - left, Math.min(view.height, to.y + REACH) - top].map((side) => Math.max(1, Math.ceil((side * dpr) / SIZE_STEP)) * SIZE_STEP);
    if (canvas.width !== width || canvas.height !== height) Object.assign(canvas, { width, height });
    Object.assign(canvas.style, { width: `${width / dpr}px`, height: `${height / dpr}px`, transform: `translate(${left}px, ${top}px)` });
    g.resetTransform();
    g.clearRect(0, 0, width, height);
    return Object.assign(view.copy(), { tx: view.tx - left, ty: view.ty - top });
  }

  #at(i, view) {
    return view.toScreen(this.chart.x[i], this.chart.y[i]);
  }

  /** Reports whether a seat is in a box, or within `rim` of it. */
  #near(i, { left, top, right, bottom }, rim) {
    const { x, y } = this.chart;
    return x[i] > left - rim && x[i] < right + rim && y[i] > top - rim && y[i] < bottom + rim;
  }

  /** Draws a line around a section: a wide stroke, of which the section itself is cut out. */
  #outline(path, view, dpr, theme) {
    const { g } = this;
    g.setTransform(view.scale * dpr, 0, 0, view.scale * dpr, view.tx * dpr, view.ty * dpr);
    g.lineJoin = g.lineCap = 'round';
    g.strokeStyle = g.fillStyle = css(theme.ink);
    g.lineWidth = RIM + 5 / view.scale;
    g.stroke(path);
    g.globalCompositeOperation = 'destination-out';
    g.lineWidth = RIM;
    g.stroke(path);
    g.fill(path);
    g.globalCompositeOperation = 'source-over';
  }

  #ring(i, view, r, colour, width) {
    const { x, y } = this.#at(i, view);
    this.g.strokeStyle = css(colour);
    this.g.lineWidth = width;
    this.g.beginPath();
    this.g.arc(x, y, r, 0, Math.PI * 2);
    this.g.stroke();
  }

  #flash({ i, from, state }, view, theme, categories, now, still) {
    const t = (now - from) / FLASH_MS;
    const { x, y } = this.#at(i, view);
    const seat = SEAT_RADIUS * view.scale;
    const { g } = this;
    const colour = state === 0 ? categories[this.chart.category[i]] : state === 1 ? theme.held : theme.ink;
    g.globalAlpha = still ? 0.7 : (1 - t) ** 1.5;
    g.strokeStyle = css(colour);
    g.lineWidth = view.pitch < FAR_PITCH ? 1.5 : 2;
    g.beginPath();
    g.arc(x, y, still ? seat + 2 : seat + 1 + t * (view.pitch < FAR_PITCH ? 3.5 : Math.max(7, seat * 0.9)), 0, Math.PI * 2);
    g.stroke();
    g.globalAlpha = 1;
  }

  /** Marks a seat by shape as well as colour: a tick for chosen, a dot in a ring for held, a star for bought, a crossed ring for lost. */
  #seat(i, kind, view, r, theme) {
    const { g } = this;
    const { x, y } = this.#at(i, view);
    if (kind === 'lost') {
      this.#ring(i, view, r, theme.ink, 1.5);
      g.beginPath();
      g.moveTo(x - r, y - r);
      g.lineTo(x + r, y + r);
      g.moveTo(x + r, y - r);
      g.lineTo(x - r, y + r);
      g.stroke();
      return;
    }
    const fill = kind === 'selected' ? theme.selected : theme.mine;
    disc(g, x, y, r * 1.16 + 2.5, theme.ground);
    disc(g, x, y, r * 1.16, fill);
    const ink = css(kind === 'selected' ? theme.selectedInk : inkOn(fill));
    g.strokeStyle = g.fillStyle = ink;
    if (kind === 'mine') {
      this.#ring(i, view, r * 0.86, mix(fill, inkOn(fill), 0.9), Math.max(1.2, r * 0.12));
      disc(g, x, y, r * 0.3, inkOn(fill));
    } else if (kind === 'booked') star(g, x, y, r * 0.85);
    else tick(g, x, y, r);
  }
}

function disc(g, x, y, r, colour) {
  g.fillStyle = css(colour);
  g.beginPath();
  g.arc(x, y, r, 0, Math.PI * 2);
  g.fill();
}

function tick(g, x, y, r) {
  g.lineWidth = Math.max(1.5, r * 0.22);
  g.lineCap = g.lineJoin = 'round';
  g.beginPath();
  g.moveTo(x - r * 0.48, y + r * 0.04);
  g.lineTo(x - r * 0.12, y + r * 0.4);
  g.lineTo(x + r * 0.5, y - r * 0.36);
  g.stroke();
}

function star(g, x, y, r) {
  g.beginPath();
  for (let k = 0; k < 10; k++) {
    const a = -Math.PI / 2 + (k * Math.PI) / 5;
    const d = k % 2 ? r * 0.45 : r;
    g.lineTo(x + d * Math.cos(a), y + d * Math.sin(a));
  }
  g.fill();
}
