import { overlaps } from '../event/box.js';
import { SEAT_PITCH } from '../event/chart.js';

/** The distance of two seats on the screen at the closest zoom, CSS pixels. */
const CLOSEST_PITCH = 46;
/** The largest seat distance when a small chart is enlarged to fit the window, CSS pixels. */
const LARGEST_PITCH = 64;

/**
 * The part of the chart that is visible: screen = world · scale + (tx, ty), in CSS pixels.
 * Invariants: minScale ≤ scale ≤ maxScale, and the middle of the window's uncovered part never leaves the chart's box.
 */
export class Viewport {
  /** @param {import('../event/chart.js').Box} box */
  constructor(box) {
    this.box = box;
    this.width = 1;
    this.height = 1;
    this.scale = 1;
    this.tx = 0;
    this.ty = 0;
    /** The space around what is shown whole, CSS pixels. Buttons may lie there. */
    this.margins = { top: 0, side: 0, bottom: 0 };
    /** How much of the window's bottom lies under something else, CSS pixels. */
    this.covered = 0;
  }

  /** @returns {Viewport} */
  copy() {
    return Object.assign(new Viewport(this.box), this);
  }

  /** Sets the window's size. What was in the middle stays there, and a view of the whole chart stays one. */
  resize(width, height, margins = this.margins, covered = this.covered) {
    const wasFit = this.width === 1 || this.whole;
    const { middle } = this;
    this.width = Math.max(2, width);
    this.height = Math.max(2, height);
    this.margins = margins;
    this.covered = covered;
    if (wasFit) this.set(this.fitted(this.box));
    else this.set(this.around(middle.x, middle.y, this.scale));
  }

  /** Whether the scale is the one that shows all of the chart. */
  get whole() {
    return Math.abs(this.scale - this.fitScale()) < 1e-6;
  }

  /** The point of the chart in the middle of the window's uncovered part. */
  get middle() {
    return this.toWorld(this.width / 2, (this.height - this.covered) / 2);
  }

  /** Returns the scale at which a box is shown whole. The margins leave it at least a third of the window. */
  fitScale(box = this.box) {
    const { top, side, bottom } = this.margins;
    const w = box.right - box.left + 3 * SEAT_PITCH; // a box has only the middles of seats, and names of rows stand beside them
    const h = box.bottom - box.top + SEAT_PITCH;
    const room = (length, margins) => Math.max(length / 3, length - margins);
    return Math.min(room(this.width, 2 * side) / w, room(this.height, top + bottom + this.covered) / h, LARGEST_PITCH / SEAT_PITCH);
  }

  get minScale() {
    return this.fitScale() * 0.8;
  }

  get maxScale() {
    return Math.max(CLOSEST_PITCH / SEAT_PITCH, this.fitScale());
  }

  /** The distance of neighbouring seats in CSS pixels. It decides how much detail is drawn. */
  get pitch() {
    return this.scale * SEAT_PITCH;
  }

  /** @returns {{scale: number, tx: number, ty: number}} the view that shows the box */
  fitted(box) {
    const view = this.around((box.left + box.right) / 2, (box.top + box.bottom) / 2, this.fitScale(box));
    return { ...view, ty: view.ty + (this.margins.top - this.margins.bottom) / 2 };
  }

  /** Returns the view with a point of the chart in the middle. */
  around(wx, wy, scale) {
    return { scale, tx: this.width / 2 - wx * scale, ty: (this.height - this.covered) / 2 - wy * scale };
  }

  set({ scale, tx, ty }) {
    this.scale = Math.min(this.maxScale, Math.max(this.minScale, scale));
    this.tx = tx;
    this.ty = ty;
    this.#keepInside();
  }

  #keepInside() {
    const { middle } = this;
    const x = Math.min(this.box.right, Math.max(this.box.left, middle.x));
    const y = Math.min(this.box.bottom, Math.max(this.box.top, middle.y));
    this.tx -= (x - middle.x) * this.scale;
    this.ty -= (y - middle.y) * this.scale;
  }

  /** Returns the view after a zoom that keeps the point under (sx, sy) in place. @returns {{scale: number, tx: number, ty: number}} */
  zoomed(sx, sy, factor) {
    const scale = Math.min(this.maxScale, Math.max(this.minScale, this.scale * factor));
    const at = this.toWorld(sx, sy);
    return { scale, tx: sx - at.x * scale, ty: sy - at.y * scale };
  }

  toWorld(sx, sy) {
    return { x: (sx - this.tx) / this.scale, y: (sy - this.ty) / this.scale };
  }

  toScreen(wx, wy) {
    return { x: wx * this.scale + this.tx, y: wy * this.scale + this.ty };
  }

  /** Returns the visible part of the chart, plus a margin for shapes that reach into it. @returns {import('../event/chart.js').Box} */
  visible(rim = SEAT_PITCH) {
    const a = this.toWorld(0, 0);
    const b = this.toWorld(this.width, this.height);
    return { left: a.x - rim, top: a.y - rim, right: b.x + rim, bottom: b.y + rim };
  }

  /** Reports whether a box of the chart is in view, or nearer to it than `rim` units. @param {import('../event/chart.js').Box} box */
  touches(box, rim = SEAT_PITCH) {
    return overlaps(box, this.visible(rim));
  }

  /** Returns the view after the part e (0…1) of a move. The scale changes geometrically; the middle moves so that the target grows steadily. */
  between(from, to, e) {
    const scale = from.scale * (to.scale / from.scale) ** e;
    // Linear in screen space for a pure pan, in 1/scale for a zoom: both ends are exact.
    const f = Math.abs(to.scale - from.scale) < 1e-9 ? e : (1 / scale - 1 / from.scale) / (1 / to.scale - 1 / from.scale);
    const mx = (v) => (this.width / 2 - v.tx) / v.scale;
    const my = (v) => ((this.height - this.covered) / 2 - v.ty) / v.scale;
    return this.around(mx(from) + (mx(to) - mx(from)) * f, my(from) + (my(to) - my(from)) * f, scale);
  }
}
