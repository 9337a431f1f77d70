import { middleOf, union } from '../event/box.js';
import { SEAT_PITCH } from '../event/chart.js';
import { parse } from './colour.js';
import { Flashes } from './flashes.js';
import { Floor, SEATS_ABOVE } from './floor.js';
import { gestures } from './gestures.js';
import { Marks } from './marks.js';
import { Pointed } from './pointed.js';
import { SEAT_RADIUS } from './seatlayer.js';
import { readTheme, reducedMotion } from './theme.js';
import { Tiles } from './tiles.js';
import { Viewport } from './viewport.js';

/** Seat distances from which a mouse, and a finger, can hit a single seat, CSS pixels. */
const CLICKABLE = 7;
const TOUCHABLE = 13;
/** Seat distance after a zoom to a seat, and the least one after a zoom to a section. */
const COMFORTABLE = 26;
const SECTION_PITCH = COMFORTABLE / 2.2;
const MOVE_MS = 420;
/** More than two device pixels for each CSS pixel cannot be seen, and cost time. */
const MAX_DPR = 2;
/** For how long a frame may begin to paint tiles, milliseconds. The last tile and the browser need the rest of the 16. */
const PAINT_MS = 2.5;
/** A zoom by wheel or fingers counts as over after this idle time, milliseconds. */
const ZOOM_PAUSE = 150;
/** The map counts as moving for this long after the buyer has moved it, milliseconds. */
const MOVE_PAUSE = 500;
/** With more changes than this, it is cheaper to paint all tiles again than to find those that have one. */
const MANY = 300;

/**
 * The seat map: one floor of the chart in tiles, with rings on top. It follows the buyer's gestures, and paints what has changed in the
 * next animation frames.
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
  #movedAt = -Infinity;
  /** Seat distances that are painted once as a warm-up. The first time takes ten times as long: fonts are loaded, and code is compiled. */
  #rehearsals = [COMFORTABLE, TOUCHABLE, SEATS_ABOVE];
  /** `view`: the map is not yet painted sharp where it now is. `pointed`: its rings are out of date. */
  dirty = { view: true, pointed: true };

  /**
   * @param {HTMLElement} host  focusable, positioned; gets the canvases. Its padding stays free when all of a floor is shown
   * @param {import('./floor.js').Sale} sale
   * @param {MapEvents} events
   * @param {AbortSignal} signal  ends the painting
   */
  constructor(host, sale, events, signal) {
    this.signal = signal;
    this.host = host;
    this.sale = sale;
    this.chart = sale.chart;
    this.seats = sale.seats;
    this.heat = sale.heat;
    this.events = events;
    this.floor = this.#floors[0] = new Floor(sale, 0);
    this.view = new Viewport(this.floor.ground.box);
    this.marks = new Marks(sale.chart);
    this.tiles = new Tiles(host, (g, view, dpr) => {
      this.floor.paint(g, view, dpr, this.look);
      this.marks.draw(g, view, dpr, this.look.theme, this.floor);
    });
    this.flashes = new Flashes(host, sale);
    this.pointed = new Pointed(host, sale.chart);
    this.readLook();
    const observer = new ResizeObserver(() => this.#resize());
    observer.observe(host);
    signal.addEventListener('abort', () => observer.disconnect());
    this.#resize();
    this.#followDensity();
    gestures(host, this.#gestures());
  }

  /** Reads the colours, and paints with them. */
  readLook() {
    const categories = this.chart.categories.map((c) => parse(c.color));
    const theme = readTheme(this.host, categories);
    /** @type {import('./floor.js').Look} */
    this.look = { theme, categories: this.heat.categories(theme, categories) };
    this.repaint();
  }

  #resize() {
    const { clientWidth: width, clientHeight: height } = this.host;
    this.hidden = width === 0 || height === 0;
    if (this.hidden) return;
    if (this.move) this.view.set(this.move.goal); // its middle is that of the former size
    this.move = null;
    const { paddingTop, paddingLeft, paddingBottom } = getComputedStyle(this.host);
    this.view.resize(width, height, { top: parseFloat(paddingTop), side: parseFloat(paddingLeft), bottom: parseFloat(paddingBottom) });
    this.#invalidate();
  }

  /** A window that is dragged to another monitor keeps its size, but may get another density. */
  #followDensity() {
    this.dpr = Math.min(MAX_DPR, devicePixelRatio);
    matchMedia(`(resolution: ${devicePixelRatio}dppx)`).addEventListener('change', () => this.#followDensity(), { once: true, signal: this.signal });
    this.#invalidate();
  }

  // ---- updates

  /** Paints all of the map again. */
  repaint() {
    this.tiles.spoil(null, true);
    this.#invalidate();
  }

  /** Shows or hides the heat. @param {boolean} on */
  showHeat(on) {
    this.heat.on = on;
    this.readLook();
  }

  /** Paints again what shows the state of these seats. @param {number[]} changed */
  showStates(changed) {
    this.#spoil(changed.length > MANY ? null : this.floor.changedBy(changed, this.tiles.pitch));
  }

  /** Paints seats again whose heat has changed. @param {number[]|null} changed  null: all may have changed */
  showHeatOf(changed) {
    if (!changed || this.tiles.pitch < SEATS_ABOVE) this.#spoil(null); // a section's class may change without that of a seat
    else this.showStates(changed);
  }

  /** Paints the counts of the standing areas again. A count may be wider than its area. */
  showPlaces() {
    this.#spoil(this.floor.ground.areas.map(({ box }) => ({ ...box, left: -Infinity, right: Infinity })));
  }

  /** Draws rings around seats that others just took or gave back. A map that moves has none, because its tiles need the time. @param {number[]} changed */
  flash(changed) {
    if (!this.#moving && !this.hidden && !document.hidden) this.flashes.add(changed, this.view, this.look, this.floor);
  }

  /** Shows the buyer's own seats. @param {Map<number, import('./marks.js').Mark>} marked */
  mark(marked) {
    this.#spoil(this.marks.replace(marked).map((i) => this.floor.boxOf(i)), true);
  }

  /** Shows which seat has the keyboard's focus in the list. @param {number} seat  −1: none */
  showFocus(seat) {
    this.pointed.focused = seat;
    this.dirty.pointed = true;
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
    this.#point(null);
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
    const whole = this.view.fitted(box);
    this.#moveTo(whole.scale * SEAT_PITCH >= SECTION_PITCH ? whole : this.view.around(middle.x, middle.y, SECTION_PITCH / SEAT_PITCH));
  }

  /** @param {number} i */
  showSeat(i) {
    this.showSeats([i]);
  }

  /** Goes to the first seat's floor, and zooms in on the seats there until they can be told apart. Does nothing if they can be seen that well already. @param {number[]} seats */
  showSeats(seats) {
    const { view, chart } = this;
    this.showFloor(chart.sections[chart.section[seats[0]]].floor);
    const box = seats.filter((i) => this.floor.has(i)).map((i) => this.floor.boxOf(i)).reduce(union, null);
    const [from, to] = [view.toScreen(box.left, box.top), view.toScreen(box.right, box.bottom)];
    const { width, height, margins: { top, side, bottom } } = view;
    if (from.x > side && from.y > top && to.x < width - side && to.y < height - bottom && view.pitch >= TOUCHABLE) return;
    const { x, y } = middleOf(box);
    this.#moveTo(view.around(x, y, Math.min(view.fitScale(box), Math.max(view.scale, COMFORTABLE / SEAT_PITCH))));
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
      leave: () => this.#point(null),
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
    this.#moveTo(this.view.around(w.x, w.y, COMFORTABLE / SEAT_PITCH));
  }

  #tapArea(x, y) {
    const w = this.view.toWorld(x, y);
    const inside = ({ box }) => w.x >= box.left && w.x <= box.right && w.y >= box.top && w.y <= box.bottom;
    const area = this.floor.ground.areas.find(inside);
    if (area) this.events.onArea(area.k);
  }

  #hover(x, y) {
    if (this.move) return;
    const hit = this.#hit(x, y);
    this.#point(hit.seat >= 0 || (hit.section >= 0 && this.view.pitch < CLICKABLE) ? { ...hit, x, y } : null);
  }

  /** @param {{seat: number, section: number, x: number, y: number}|null} target  what is under the pointer */
  #point(target) {
    const { pointed } = this;
    const [seat, section] = [target?.seat ?? -1, target?.seat === -1 ? target.section : -1];
    const changed = seat !== pointed.seat || section !== pointed.section;
    if (changed) {
      Object.assign(pointed, { seat, section });
      this.host.classList.toggle('over', target !== null);
      this.dirty.pointed = true;
      this.#schedule();
    }
    if (changed || target) this.events.onHover(target);
  }

  // ---- drawing

  #moveTo(target) {
    const { view } = this;
    const goal = view.copy();
    goal.set(target);
    if (reducedMotion()) view.set(goal);
    else this.move = { from: view.copy(), goal, start: performance.now() };
    this.#moved();
  }

  #moved() {
    this.#rehearsals.length = 0; // too late
    this.#point(null); // what was under the pointer moves away
    this.#movedAt = performance.now();
    this.#invalidate();
  }

  get #moving() {
    return performance.now() - this.#movedAt < MOVE_PAUSE;
  }

  /** See Tiles.spoil. @param {import('../event/chart.js').Box[]|null} boxes */
  #spoil(boxes, urgent = false) {
    if (boxes?.length === 0) return;
    this.tiles.spoil(boxes, urgent);
    this.#schedule();
  }

  #invalidate() {
    this.flashes.clear();
    this.dirty.view = this.dirty.pointed = true;
    this.#schedule();
  }

  #schedule() {
    this.frame ??= requestAnimationFrame((now) => {
      this.frame = null;
      this.#draw(now);
    });
  }

  #draw(now) {
    // A map is painted when it is shown again, and when the first states come.
    if (this.hidden || !this.seats.known || this.signal.aborted) return;
    const { view, dpr, dirty } = this;
    const start = performance.now();
    if (this.move) this.#step(now);
    // An animation to another scale paints where it will end. One at the same scale paints what it passes.
    const goal = this.move && this.move.goal.scale !== view.scale ? this.move.goal : view;
    const zooming = !this.move && start - this.#zoomedAt < ZOOM_PAUSE;
    const { sharp, more } = this.tiles.show({ view, goal, dpr, moving: this.#moving, zooming, until: start + PAINT_MS });
    if (dirty.pointed) this.pointed.draw(view, dpr, this.look.theme, this.floor);
    Object.assign(dirty, { view: !sharp, pointed: false });
    if (this.move || more) this.#schedule();
    if (sharp && this.#rehearsals.length > 0) this.#rehearse();
  }

  #rehearse() {
    const { x, y, n } = this.chart;
    const scale = this.#rehearsals.pop() / SEAT_PITCH;
    this.tiles.rehearse(this.dpr, (g, view) => this.floor.rehearse(g, Object.assign(view, view.around(x[n >> 1] ?? 0, y[n >> 1] ?? 0, scale)), this.dpr, this.look));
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
