import { h } from '../elements/dom.js';
import { parse } from './colour.js';
import { Floor, SEATS_ABOVE } from './floor.js';
import { gestures } from './gestures.js';
import { NUMBERS_FROM } from './labels.js';
import { Marks } from './marks.js';
import { SEAT_RADIUS } from './seatlayer.js';
import { apartFrom, readTheme, reducedMotion } from './theme.js';
import { Tiles } from './tiles.js';
import { Viewport } from './viewport.js';

/** Seat distance from which a mouse, or a finger, can hit a single seat. */
const CLICKABLE = 7;
const TOUCHABLE = 13;
/** Seat distance after a zoom to a section or to a seat of the list. */
const COMFORTABLE = 26;
const MOVE_MS = 420;
/** More than two device pixels for each CSS pixel cannot be seen, and cost time. */
const MAX_DPR = 2;
/** For how long a frame may begin to paint tiles, milliseconds. The last tile, the marks and the browser need the rest of the 16. */
const PAINT_MS = 2.5;
/** A zoom by wheel or fingers counts as over after this pause, milliseconds. */
const ZOOM_PAUSE = 150;
/** With more changes than this, it is cheaper to paint all tiles again than to find those that have one. */
const MANY = 300;

/**
 * The seat map: one floor of the chart in tiles, and a canvas with the marks on top. It follows the buyer's gestures, and paints what has
 * changed in the next animation frames.
 *
 * @typedef {object} MapEvents
 * @property {(seat: number) => void} onSeat
 * @property {(area: number) => void} onArea
 * @property {(target: {seat: number, section: number, x: number, y: number}|null) => void} onHover
 * @property {(floor: number) => void} onFloor  another floor is shown
 * @property {() => boolean} greedy  see gestures.js
 * @property {(by: 'wheel'|'finger') => void} onScrolled
 */
export class SeatMap {
  /** Made when they are first shown. @type {Floor[]} */
  #floors = [];
  #zoomedAt = -Infinity;
  /** Seat distances that are painted once in advance. The first time takes ten times as long: fonts are loaded, and code is compiled. */
  #rehearsals = [COMFORTABLE, TOUCHABLE, SEATS_ABOVE];
  /** `view`: the map is not yet painted sharp where it now is. */
  dirty = { view: true, marks: true };

  /** @param {HTMLElement} host  focusable, positioned; gets the canvases @param {import('./floor.js').Sale} sale @param {MapEvents} events */
  constructor(host, sale, events) {
    this.host = host;
    this.sale = sale;
    this.chart = sale.chart;
    this.seats = sale.seats;
    this.heat = sale.heat;
    this.events = events;
    this.floor = this.#floors[0] = new Floor(sale, 0);
    this.view = new Viewport(this.floor.ground.box);
    this.tiles = new Tiles(host, (g, view, dpr) => this.floor.paint(g, view, dpr, this.look));
    this.marks = new Marks(host.appendChild(h('canvas.marks', { 'aria-hidden': 'true' })), sale.chart, sale.seats);
    this.dress();
    new ResizeObserver(() => this.#resize()).observe(host);
    this.#resize();
    gestures(host, this.#gestures());
  }

  /** Reads the colours and the person's system settings. */
  dress() {
    const categories = this.chart.categories.map((c) => parse(c.color));
    const box = this.host.closest('section'); // the key and the list are in it too
    const theme = apartFrom(readTheme(box), categories, box);
    /** @type {import('./floor.js').Look} */
    this.look = { theme, categories: this.heat.categories(theme, categories), still: reducedMotion() };
    this.repaint();
  }

  #resize() {
    const { clientWidth: width, clientHeight: height } = this.host;
    if (width === 0 || height === 0) return;
    this.dpr = Math.min(MAX_DPR, window.devicePixelRatio || 1);
    if (this.move) this.view.set(this.move.goal); // its middle is that of the former size
    this.move = null;
    this.view.resize(width, height);
    this.#invalidate();
  }

  // ---- updates

  /** Paints all of the map again. */
  repaint() {
    this.tiles.spoil();
    this.#invalidate();
  }

  /** Shows or hides the heat. @param {boolean} on */
  showHeat(on) {
    this.heat.on = on;
    this.dress();
  }

  /** Paints seats again that have changed, and their sections if these show how many are left. @param {number[]} changed */
  patch(changed) {
    const { x, y, section, sections } = this.chart;
    if (changed.length > MANY) this.tiles.spoil(this.floor.ground.box);
    else if (this.view.pitch >= NUMBERS_FROM) for (const i of changed) this.tiles.spoil({ left: x[i], top: y[i], right: x[i], bottom: y[i] });
    else for (const s of new Set(changed.map((i) => section[i]))) this.tiles.spoil(sections[s].box);
    this.#schedule();
  }

  /** Paints seats again whose heat has changed. @param {number[]|null} changed  null: all may have changed */
  warm(changed) {
    if (!changed || this.view.pitch < SEATS_ABOVE) this.repaint(); // a section's class may change without that of a seat
    else this.patch(changed);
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
    for (const { box } of this.floor.ground.areas) this.tiles.spoil(box);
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

  /** Shows all of a floor, unless that floor is shown already. @param {number} index */
  showFloor(index) {
    if (index === this.floor.index) return;
    this.floor = this.#floors[index] ??= new Floor(this.sale, index);
    this.move = null;
    this.view.box = this.floor.ground.box;
    this.view.set(this.view.fitted(this.view.box));
    this.tiles.clear();
    this.#hover(NaN, NaN);
    this.#invalidate();
    this.events.onFloor(index);
  }

  showAll() {
    this.#moveTo(this.view.fitted(this.view.box));
  }

  /** @param {number} s @param {{x: number, y: number}} [middle]  the point of the chart to go to if the section is too large to be shown whole */
  showSection(s, middle = this.chart.sections[s]) {
    const { box, floor } = this.chart.sections[s];
    if (!box) return;
    this.showFloor(floor);
    const target = this.view.fitted(box, 40);
    const enough = COMFORTABLE / 10;
    if (target.scale >= enough / 2.2) this.#moveTo(target);
    else this.#moveTo(this.view.around(middle.x, middle.y, enough / 2.2));
  }

  /** Goes to a seat's floor, and zooms in until single seats can be told apart. Does nothing if the seat can be seen that well already. */
  showSeat(i) {
    this.showFloor(this.chart.sections[this.chart.section[i]].floor);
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
        this.#moved();
      },
      zoom: (x, y, factor, smooth) => {
        const target = this.view.zoomed(x, y, factor);
        if (smooth) return this.#moveTo(target);
        this.move = null;
        this.#zoomedAt = performance.now();
        this.view.set(target);
        this.#moved();
      },
      tap: (x, y, touch) => this.#tap(x, y, touch),
      twice: (x, y) => {
        if (this.#hit(x, y).seat < 0) this.#moveTo(this.view.zoomed(x, y, 2));
      },
      hover: (x, y) => this.#hover(x, y),
      leave: () => this.#hover(NaN, NaN),
      all: () => this.showAll(),
      greedy: this.events.greedy,
      scrolled: this.events.onScrolled,
    };
  }

  /** @returns {{seat: number, section: number}} −1 where there is none */
  #hit(x, y, touch = false) {
    const w = this.view.toWorld(x, y);
    const near = this.floor.grid.nearest(w.x, w.y, Math.max(14, 8 / this.view.scale));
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
    const w = this.view.toWorld(x, y);
    if (this.view.pitch < SEATS_ABOVE) return this.showSection(section, w);
    if (this.view.pitch >= COMFORTABLE * 0.8) return;
    this.#moveTo(this.view.around(w.x, w.y, COMFORTABLE / 10));
  }

  #tapArea(x, y) {
    const w = this.view.toWorld(x, y);
    const inside = ({ box }) => w.x >= box.left && w.x <= box.right && w.y >= box.top && w.y <= box.bottom;
    const area = this.floor.ground.areas.find(inside);
    if (area) this.events.onArea(area.k);
  }

  #hover(x, y) {
    const hit = Number.isNaN(x) ? { seat: -1, section: -1 } : this.#hit(x, y);
    const section = this.view.pitch < CLICKABLE ? hit.section : -1;
    const over = hit.seat >= 0 || section >= 0;
    if (hit.seat !== this.marks.hover || section !== this.marks.hoverSection) {
      Object.assign(this.marks, { hover: hit.seat, hoverSection: section });
      this.dirty.marks = true;
      this.#schedule();
    }
    this.host.classList.toggle('over', over);
    this.events.onHover(over ? { ...hit, x, y } : null);
  }

  // ---- drawing

  #moveTo(target) {
    const { view } = this;
    this.#hover(NaN, NaN); // what was under the pointer moves away
    const goal = view.copy();
    goal.set(target);
    if (reducedMotion()) view.set(goal);
    else this.move = { from: view.copy(), goal, start: performance.now() };
    this.#invalidate();
  }

  #moved() {
    this.#rehearsals.length = 0;
    this.marks.flashes.length = 0; // they spread over all of the map, and the tiles need the time
    this.#invalidate();
  }

  #invalidate() {
    this.dirty.view = this.dirty.marks = true;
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
    const { view, dpr, dirty } = this;
    const start = performance.now();
    if (this.move) this.#step(now);
    // A flight to another scale paints where it will end. One at the same scale paints what it passes.
    const goal = this.move && this.move.goal.scale !== view.scale ? this.move.goal : view;
    const { sharp, more } = this.tiles.show({ view, goal, dpr, zooming: !this.move && start - this.#zoomedAt < ZOOM_PAUSE, until: start + PAINT_MS });
    if (dirty.marks) dirty.marks = this.marks.draw(view, dpr, this.look, this.floor);
    dirty.view = !sharp;
    if (this.move || more || dirty.marks) this.#schedule();
    if (sharp && this.#rehearsals.length > 0) this.#rehearse();
  }

  #rehearse() {
    const [view, { x, y, n }] = [this.view.copy(), this.chart];
    this.tiles.rehearse(Object.assign(view, view.around(x[n >> 1] ?? 0, y[n >> 1] ?? 0, this.#rehearsals.pop() / 10)));
    this.#schedule();
  }

  #step(now) {
    const { from, goal, start } = this.move;
    const t = Math.min(1, (now - start) / MOVE_MS);
    this.view.set(t >= 1 ? goal : this.view.between(from, goal, Math.max(0, t)));
    this.#moved();
    if (t >= 1) this.move = null;
  }
}
