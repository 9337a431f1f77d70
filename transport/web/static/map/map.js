import { parse } from './colour.js';
import { gestures } from './gestures.js';
import { Grid } from './grid.js';
import { Ground } from './ground.js';
import { Labels } from './labels.js';
import { Marks } from './marks.js';
import { SEAT_RADIUS, SeatLayer } from './seatlayer.js';
import { apartFrom, readTheme, reducedMotion } from './theme.js';
import { Viewport } from './viewport.js';

/** Seat distance (CSS pixels) below which sections are drawn, and above which seats are. They cross-fade in between. */
const SECTIONS_BELOW = 2.6;
const SEATS_ABOVE = 4.2;
/** Seat distance from which a mouse, or a finger, can hit a single seat. */
const CLICKABLE = 7;
const TOUCHABLE = 13;
/** Seat distance after a zoom to a section or to a seat of the list. */
const COMFORTABLE = 26;
/** Section fills and counts are redrawn at most this often, milliseconds. */
const GROUND_EVERY = 200;
const MOVE_MS = 420;
/** More than two device pixels for each CSS pixel cannot be seen, and cost time. */
const MAX_DPR = 2;

/**
 * The seat map: four canvases on top of each other (ground, seats, labels, marks). Each is redrawn only when its content has
 * changed, and all in one animation frame.
 *
 * @typedef {object} MapEvents
 * @property {(seat: number) => void} onSeat
 * @property {(section: number) => void} [onSection]
 * @property {(area: number) => void} [onArea]
 * @property {(target: {seat: number, section: number, x: number, y: number}|null) => void} [onHover]
 */
export class SeatMap {
  /**
   * @param {HTMLElement} host  focusable, positioned; gets the canvases
   * @param {import('../event/chart.js').Chart} chart
   * @param {import('../event/seats.js').Seats} seats
   * @param {MapEvents} events
   * @param {import('./heatlayer.js').HeatLayer} heat
   * @param {import('../texts/words.js').Words} words
   */
  constructor(host, chart, seats, events, heat, words) {
    this.host = host;
    this.chart = chart;
    this.seats = seats;
    this.events = events;
    this.heat = heat;
    this.grid = new Grid(chart.x, chart.y, chart.box);
    const [ground, seat, label, mark] = ['ground', 'seats', 'labels', 'marks'].map((name) => this.#canvas(name));
    this.canvases = [ground, seat, label, mark];
    this.ground = new Ground(ground, chart, seats, this.grid, heat);
    this.view = new Viewport(this.ground.box);
    this.seatLayer = new SeatLayer(seat, chart, seats, this.grid, heat);
    this.labels = new Labels(label, chart, seats, this.grid, this.ground, words);
    this.marks = new Marks(mark, chart, seats);
    /** How long the last draws took (milliseconds), and how many seats they drew. For browser tests and measurements. */
    this.timing = { full: 0, patch: 0, drawn: 0, patched: 0 };
    this.dirty = { view: true, ground: false, marks: true };
    this.changed = [];
    this.groundAt = 0;
    this.hoverSection = -1;
    this.dress();
    new ResizeObserver(() => this.#resize()).observe(host);
    this.#resize();
    gestures(host, this.#gestures());
  }

  #canvas(name) {
    const canvas = document.createElement('canvas');
    canvas.className = `layer layer-${name}`;
    canvas.setAttribute('aria-hidden', 'true');
    this.host.append(canvas);
    return canvas;
  }

  /** Reads the colours and the person's system settings. */
  dress() {
    const categories = this.chart.categories.map((c) => parse(c.color));
    const box = this.host.closest('section'); // the key and the list are in it too
    const theme = apartFrom(readTheme(box), categories, box);
    const shown = this.heat.categories(theme, categories);
    this.look = { theme, categories: shown, heat: this.heat, still: reducedMotion(), hover: -1 };
    this.seatLayer.reset(theme, shown);
    this.#invalidate();
  }

  #resize() {
    const { clientWidth: w, clientHeight: h } = this.host;
    if (w === 0 || h === 0) return;
    this.dpr = Math.min(MAX_DPR, window.devicePixelRatio || 1);
    for (const canvas of this.canvases) {
      canvas.width = Math.round(w * this.dpr);
      canvas.height = Math.round(h * this.dpr);
    }
    this.view.resize(w, h);
    this.#invalidate();
  }

  // ---- updates

  /** Shows or hides the heat. @param {boolean} on */
  showHeat(on) {
    this.heat.on = on;
    this.dress();
  }

  /** Redraws seats that have changed. @param {number[]} changed */
  patch(changed) {
    if (changed.length === 0) return;
    for (const i of changed) this.changed.push(i);
    this.dirty.ground = true;
    this.#schedule();
  }

  /** Redraws seats whose heat has changed, and the sections. @param {number[]|null} changed  null: all may have changed */
  warm(changed) {
    if (!changed) return this.#invalidate();
    for (const i of changed) this.changed.push(i);
    this.dirty.ground = true; // a section's class may change without that of a seat
    this.#schedule();
  }

  /** Draws rings around seats that others just took or gave back. @param {number[]} changed */
  flash(changed) {
    if (changed.length === 0) return;
    this.marks.flash(changed, performance.now());
    this.dirty.marks = true;
    this.#schedule();
  }

  /** Redraws the counts of the standing areas. */
  areas() {
    this.dirty.ground = true;
    this.#schedule();
  }

  /** @param {Map<number, "selected"|"mine"|"booked"|"lost">} marked */
  mark(marked) {
    this.marks.marked = marked;
    this.dirty.marks = true;
    this.#schedule();
  }

  /** Marks the seat that has the keyboard's focus in the list. */
  point(seat) {
    this.marks.focus = seat;
    this.dirty.marks = true;
    this.#schedule();
  }

  showAll() {
    this.#moveTo(this.view.fitted(this.ground.box));
  }

  showSection(s) {
    const { box } = this.chart.sections[s];
    if (!box) return;
    const target = this.view.fitted(box, 40);
    const enough = COMFORTABLE / 10;
    if (target.scale >= enough / 2.2) this.#moveTo(target);
    else this.#moveTo(this.view.around(this.chart.sections[s].x, this.chart.sections[s].y, enough / 2.2));
  }

  /** Zooms in until single seats can be told apart. Does nothing if the seat can be seen that well already. */
  showSeat(i) {
    const p = this.view.toScreen(this.chart.x[i], this.chart.y[i]);
    const inside = p.x > 30 && p.y > 30 && p.x < this.view.width - 30 && p.y < this.view.height - 30;
    if (inside && this.view.pitch >= TOUCHABLE) return;
    this.#moveTo(this.view.around(this.chart.x[i], this.chart.y[i], Math.max(this.view.scale, COMFORTABLE / 10)));
  }

  zoom(factor) {
    this.#moveTo(this.view.zoomed(this.view.width / 2, this.view.height / 2, factor));
  }

  // ---- gestures

  #gestures() {
    return {
      pan: (dx, dy) => {
        this.move = null;
        this.view.panBy(dx, dy);
        this.#invalidate();
      },
      zoom: (x, y, factor, smooth) => {
        const target = this.view.zoomed(x, y, factor);
        if (smooth) return this.#moveTo(target);
        this.move = null;
        this.view.set(target);
        this.#invalidate();
      },
      tap: (x, y, touch) => this.#tap(x, y, touch),
      twice: (x, y) => {
        if (this.#hit(x, y).seat < 0) this.#moveTo(this.view.zoomed(x, y, 2));
      },
      hover: (x, y) => this.#hover(x, y),
      leave: () => this.#hover(NaN, NaN),
      all: () => this.showAll(),
    };
  }

  /** @returns {{seat: number, section: number}} −1 where there is none */
  #hit(x, y, touch = false) {
    const w = this.view.toWorld(x, y);
    const near = this.grid.nearest(w.x, w.y, Math.max(14, 8 / this.view.scale));
    if (near < 0) return { seat: -1, section: -1 };
    const distance = Math.hypot(this.chart.x[near] - w.x, this.chart.y[near] - w.y);
    const reach = Math.max(SEAT_RADIUS, (touch ? 12 : 5) / this.view.scale);
    const clear = this.view.pitch >= (touch ? TOUCHABLE : CLICKABLE);
    return { seat: clear && distance <= reach ? near : -1, section: this.chart.section[near] };
  }

  #tap(x, y, touch) {
    const { seat, section } = this.#hit(x, y, touch);
    if (seat >= 0) return this.events.onSeat(seat);
    if (section < 0) return this.#tapArea(x, y);
    this.events.onSection?.(section);
    if (this.view.pitch < SEATS_ABOVE) return this.showSection(section);
    if (this.view.pitch >= COMFORTABLE * 0.8) return;
    const w = this.view.toWorld(x, y);
    this.#moveTo(this.view.around(w.x, w.y, COMFORTABLE / 10));
  }

  #tapArea(x, y) {
    const w = this.view.toWorld(x, y);
    const inside = ({ box }) => w.x >= box.left && w.x <= box.right && w.y >= box.top && w.y <= box.bottom;
    const area = this.ground.areas.findIndex(inside);
    if (area >= 0) this.events.onArea?.(area);
  }

  #hover(x, y) {
    const hit = Number.isNaN(x) ? { seat: -1, section: -1 } : this.#hit(x, y);
    const far = this.view.pitch < CLICKABLE;
    if (hit.seat !== this.marks.hover) {
      this.marks.hover = hit.seat;
      this.dirty.marks = true;
    }
    const section = far ? hit.section : -1;
    if (section !== this.look.hover) {
      this.look.hover = section;
      this.dirty.ground = true;
      this.groundAt = 0;
    }
    this.host.classList.toggle('over', hit.seat >= 0 || section >= 0);
    this.events.onHover?.(hit.seat >= 0 || section >= 0 ? { ...hit, x, y } : null);
    this.#schedule();
  }

  // ---- drawing

  #moveTo(target) {
    const { view } = this;
    this.#hover(NaN, NaN); // what was under the pointer moves away
    const goal = { ...target };
    const from = { scale: view.scale, tx: view.tx, ty: view.ty };
    view.set(goal); // clamps
    Object.assign(goal, { scale: view.scale, tx: view.tx, ty: view.ty });
    if (reducedMotion()) return this.#invalidate();
    view.set(from);
    this.move = { from, goal, start: performance.now() };
    this.#invalidate();
  }

  #invalidate() {
    this.dirty.view = true;
    this.#schedule();
  }

  #schedule() {
    this.frame ??= requestAnimationFrame((now) => {
      this.frame = null;
      this.#draw(now);
    });
  }

  #draw(now) {
    if (!this.dpr) return; // not laid out yet: the observer will call again
    if (this.move) this.#step(now);
    if (this.dirty.view) this.#drawAll();
    else if (this.changed.length) this.#drawChanges();
    const late = this.dirty.ground && now - this.groundAt >= GROUND_EVERY;
    if (this.dirty.view || late) this.#drawGround(now);
    if (this.dirty.view || this.dirty.marks) this.dirty.marks = this.marks.draw(this.view, this.dpr, this.look, performance.now(), this.labels.taken);
    this.dirty.view = false;
    this.changed.length = 0;
    if (this.move) this.dirty.view = true;
    if (this.move || this.dirty.marks || this.dirty.ground) this.#schedule();
  }

  #step(now) {
    const { from, goal, start } = this.move;
    const t = Math.min(1, (now - start) / MOVE_MS);
    this.view.set(t >= 1 ? goal : this.view.between(from, goal, Math.max(0, t)));
    if (t >= 1) this.move = null;
  }

  #drawAll() {
    const start = performance.now();
    const fade = 1 - this.#solid();
    this.canvases[1].style.opacity = String(fade);
    this.timing.drawn = fade > 0 ? this.seatLayer.draw(this.view, this.dpr) : 0;
    this.seatsDrawn = fade > 0;
    this.timing.full = performance.now() - start;
  }

  #drawChanges() {
    if (!this.seatsDrawn) return; // from afar, sections are drawn instead of seats
    const start = performance.now();
    this.seatLayer.patch(this.changed);
    this.timing.patch = performance.now() - start;
    this.timing.patched = this.changed.length;
  }

  #drawGround(now) {
    const solid = this.#solid();
    this.ground.draw(this.view, this.dpr, solid, this.look);
    this.labels.draw(this.view, this.dpr, solid, this.look);
    this.dirty.ground = false;
    this.groundAt = now;
  }

  /** Returns 1 while sections are drawn instead of seats, 0 when only seats are, and a value between in the cross-fade. */
  #solid() {
    const t = (this.view.pitch - SECTIONS_BELOW) / (SEATS_ABOVE - SECTIONS_BELOW);
    return 1 - Math.min(1, Math.max(0, t));
  }

  /** Measures how long it takes on average to draw all seats, a patch of some, and a whole frame. For measurements only. @returns {{full: number, patch: number, frame: number}} milliseconds */
  measure(times = 20, patched = 100) {
    const seats = Array.from({ length: patched }, (_, k) => Math.floor((k * 7919) % Math.max(1, this.chart.n)));
    const time = (fn) => {
      const start = performance.now();
      for (let k = 0; k < times; k++) fn();
      return (performance.now() - start) / times;
    };
    this.seatLayer.draw(this.view, this.dpr);
    const result = {
      full: time(() => this.seatLayer.draw(this.view, this.dpr)),
      patch: time(() => this.seatLayer.patch(seats)),
      frame: time(() => {
        this.seatLayer.draw(this.view, this.dpr);
        this.#drawGround(performance.now());
        this.marks.draw(this.view, this.dpr, this.look, performance.now(), this.labels.taken);
      }),
    };
    this.#invalidate();
    return result;
  }
}
