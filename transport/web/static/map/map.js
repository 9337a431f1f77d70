import { boxAt, middleOf, union } from '../event/box.js';
import { SEAT_PITCH } from '../event/chart.js';
import { parse } from './colour.js';
import { Pictures } from './drawings/pictures.js';
import { Flashes } from './flashes.js';
import { Floor } from './floor.js';
import { Inset } from './inset.js';
import { TOUCHABLE } from './layout/layout.js';
import { Marks } from './marks.js';
import { Pointed } from './pointed.js';
import { Steering } from './steering.js';
import { readTheme, reducedMotion } from './theme.js';
import { Tiles } from './tiles.js';
import { Viewport } from './viewport.js';

/** The pitch (the distance between neighbouring seats, in CSS pixels) after a zoom to a seat, and the least after one to a section. */
const SEAT_ZOOM_PITCH = 26;
const SECTION_PITCH = TOUCHABLE + 1;
/** The duration and easing of the two animations: a flight to a target, and the glide after a drag. */
const FLIGHT = { ms: 420, ease: (t) => (t < 0.5 ? 4 * t ** 3 : 1 - (2 - 2 * t) ** 3 / 2) };
const GLIDE = { ms: 650, ease: (t) => 1 - (1 - t) ** 3 };
/** More than two device pixels for each CSS pixel cannot be seen, and cost time. */
const MAX_DPR = 2;
/** For how long a frame may begin to paint tiles, milliseconds. The last tile and the browser need the rest of the 16. */
const PAINT_MS = 2.5;
/** A zoom by wheel or fingers counts as over after this idle time, milliseconds. */
const ZOOM_PAUSE = 150;
/** The map counts as moving for this long after the buyer has moved it, milliseconds. */
const MOVE_PAUSE = 500;
/** With more changes than this, it is cheaper to paint all tiles again than to find those that have one. */
const MAX_TRACKED_CHANGES = 300;

/**
 * The seat map: one floor of the chart in tiles, with rings on top. It moves as it is told, and paints what has changed in the
 * next animation frames.
 *
 * @typedef {object} MapEvents
 * @property {(seat: number) => void} onSeat
 * @property {(area: number) => void} onArea
 * @property {(target: import('./steering.js').Target|null) => void} onHover  also for a while after a tap
 * @property {(floor: number) => void} onFloor  another floor is shown
 * @property {() => number} covered  how much of the map's bottom lies under something else now, CSS pixels
 * @property {() => boolean} greedy  see gestures.js
 * @property {(by: 'wheel'|'finger') => void} onScrolled
 */
export class SeatMap {
  /** Made when they are first shown. @type {Floor[]} */
  #floors = [];
  #zoomedAt = -Infinity;
  #movedAt = -Infinity;
  /** Seat distances that are painted once as a warm-up. The first time takes ten times as long: fonts are loaded, and code is compiled. */
  #warmUpPitches = [SEAT_ZOOM_PITCH, TOUCHABLE, 4];
  /** The seats that the buyer has last turned to, until they move the map. @type {number[]} */
  #seatsKeptInView = [];
  #pictures = new Pictures(() => this.repaint());
  /** `view`: the map is not yet painted sharp where it now is. `pointed`: its rings are out of date. */
  dirty = { view: true, pointed: true };

  /**
   * @param {HTMLElement} host  focusable, positioned; gets the canvases, and its parent the inset. Its padding stays free when all of a floor is shown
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
    this.floor = this.#floors[0] = new Floor(sale, 0, this.#pictures);
    this.view = new Viewport(this.floor.layout.box);
    this.marks = new Marks(sale.chart);
    this.tiles = new Tiles(host, (g, view, dpr) => {
      this.floor.paint(g, view, dpr, this.look);
      this.marks.draw(g, view, dpr, this.look.theme, this.floor);
    });
    this.flashes = new Flashes(host, sale);
    this.pointed = new Pointed(host, sale.chart);
    this.inset = new Inset(host.parentElement, (x, y) => this.moveTo(this.view.around(x, y, this.view.scale)));
    this.steering = new Steering(this);
    this.readLook();
    const observer = new ResizeObserver(() => this.#resize());
    observer.observe(host);
    signal.addEventListener('abort', () => observer.disconnect());
    this.#resize();
    this.#followDensity();
  }

  /** Reads the colours, and paints with them. */
  readLook() {
    const categories = this.chart.categories.map((c) => parse(c.color));
    const theme = readTheme(this.host, categories);
    /** @type {import('./floor.js').Look} */
    this.look = { theme, categories: this.sale.cancelled ? categories.map(() => theme.sold) : this.heat.categories(theme, categories) };
    this.repaint();
  }

  #resize() {
    const { clientWidth: width, clientHeight: height } = this.host;
    this.hidden = width === 0 || height === 0;
    if (this.hidden) return;
    const { view } = this;
    const { paddingTop, paddingLeft, paddingBottom } = getComputedStyle(this.host);
    const margins = { top: parseFloat(paddingTop), side: parseFloat(paddingLeft), bottom: parseFloat(paddingBottom) };
    if (width === view.width && this.#seatsKeptInView.length > 0) {
      // Only the height has changed, as when the basket grows. The chart stays put, because the buyer may be about to tap the next
      // seat.
      Object.assign(view, { height, margins, covered: this.#covered() });
      this.#keepSeatsInView();
    } else {
      if (this.move) view.set(this.move.next ?? this.move.goal); // finish the animation first: its target assumes the old size
      this.move = null;
      view.resize(width, height, margins, this.#covered());
    }
    this.inset.spoil();
    this.steering.follow();
    this.#invalidate();
  }

  #covered() {
    return Math.min(this.events.covered(), this.host.clientHeight / 2);
  }

  /** Keeps what is shown in sight after something has begun to cover the map's bottom, or has changed its height. */
  uncover() {
    if (this.#covered() !== this.view.covered) this.#resize();
  }

  /** Aims again at the seats that the map is flying to, or moves up just enough to keep them above the buttons. */
  #keepSeatsInView() {
    const { view, chart } = this;
    const seats = this.#seatsKeptInView;
    const lowest = view.toScreen(0, Math.max(...seats.map((i) => chart.y[i]))).y;
    const edge = view.height - view.covered;
    if (this.move) this.showSeats(seats);
    else if (lowest > edge - view.pitch) this.moveTo({ scale: view.scale, tx: view.tx, ty: view.ty + edge - view.margins.bottom - view.pitch - lowest });
    this.#seatsKeptInView = seats;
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
    this.inset.spoil();
    this.#invalidate();
  }

  /** Shows or hides the heat. @param {boolean} on */
  showHeat(on) {
    this.heat.on = on;
    this.readLook();
  }

  /** Paints again what shows the state of these seats. @param {number[]} changed */
  showStates(changed) {
    this.#spoil(changed.length > MAX_TRACKED_CHANGES ? null : this.floor.changedBy(changed, this.tiles.pitch));
  }

  /** Paints seats again whose heat has changed. @param {number[]|null} changed  null: all may have changed */
  showHeatOf(changed) {
    if (!changed || this.tiles.pitch < this.floor.layout.seatsFrom) this.#spoil(null); // a section's class may change without that of a seat
    else this.showStates(changed);
  }

  /** Paints the standing areas again. @param {boolean} [urgent]  see Tiles.spoil */
  showPlaces(urgent) {
    this.#spoil(this.floor.layout.areas.map(({ box }) => box), urgent);
  }

  /** Draws rings around seats that others just took or gave back. A map that moves has none, because its tiles need the time. @param {number[]} changed */
  flash(changed) {
    if (!this.#moving && !this.hidden && !document.hidden) this.flashes.add(changed, this.view, this.look, this.floor);
  }

  /** Shows the buyer's own seats. @param {Map<number, import('./marks.js').Mark>} marked @param {Map<number, number>} [places]  how many in each standing area */
  mark(marked, places = new Map()) {
    if (String([...places]) !== String([...this.marks.places])) this.showPlaces(true);
    this.marks.places = new Map(places);
    this.#spoil(this.marks.replace(marked).map((i) => this.floor.boxOf(i)), true);
  }

  /** Shows which seat has the keyboard's focus in the list. @param {number} seat  −1: none */
  showFocus(seat) {
    this.pointed.focused = seat;
    this.showPointed();
  }

  /** Shows all of a floor, unless that floor is shown already. @param {number} index */
  showFloor(index) {
    if (index === this.floor.index) return;
    this.floor = this.#floors[index] ??= new Floor(this.sale, index, this.#pictures);
    this.move = null;
    this.view.box = this.floor.layout.box;
    this.view.set(this.view.fitted(this.view.box));
    this.tiles.clear();
    this.inset.spoil();
    this.#seatsKeptInView = [];
    this.steering.point(null);
    this.#invalidate();
    this.events.onFloor(index);
  }

  showAll() {
    this.view.covered = this.#covered();
    this.moveTo(this.view.fitted(this.view.box));
  }

  /** @param {number} s @param {{x: number, y: number}} [middle]  the point of the chart to go to if the section is too large to be shown whole */
  showSection(s, middle = this.chart.sections[s]) {
    const { view } = this;
    const { box, floor } = this.chart.sections[s];
    if (!box) return;
    this.showFloor(floor);
    view.covered = this.#covered();
    const pitch = view.fitScale(box) * SEAT_PITCH;
    const { x, y } = pitch >= SECTION_PITCH ? middleOf(box) : middle;
    this.moveTo(pitch >= SECTION_PITCH && pitch < 1.4 * SEAT_ZOOM_PITCH ? view.fitted(box) : view.around(x, y, (pitch < SECTION_PITCH ? SEAT_ZOOM_PITCH * 0.85 : SEAT_ZOOM_PITCH * 1.4) / SEAT_PITCH));
  }

  /** Zooms in on a point of the chart until its seats are easy to hit. @param {{x: number, y: number}} at */
  showAround({ x, y }) {
    this.moveTo(this.view.around(x, y, SEAT_ZOOM_PITCH / SEAT_PITCH));
  }

  /** @param {number} i */
  showSeat(i) {
    this.showSeats([i]);
  }

  /** Goes to the first seat's floor, and zooms in on the seats there until they can be told apart. Does nothing if they can be seen that well already. @param {number[]} seats */
  showSeats(seats) {
    const { view, chart } = this;
    this.showFloor(chart.sections[chart.section[seats[0]]].floor);
    view.covered = this.#covered();
    const here = seats.filter((i) => this.floor.has(i));
    const box = here.map((i) => this.floor.boxOf(i)).reduce(union, null);
    if (this.move || !this.#inSight(box)) {
      const { x, y } = middleOf(box);
      const goal = view.around(x, y, Math.min(view.fitScale(box), Math.max(view.scale, SEAT_ZOOM_PITCH / SEAT_PITCH)));
      // For a distant target, zoom out first, so that the buyer sees where the map goes.
      const both = union(boxAt(view.middle.x, view.middle.y), box);
      if (view.fitScale(both) < view.scale / 3 && !reducedMotion()) this.moveTo(view.fitted(both), FLIGHT, goal);
      else this.moveTo(goal);
    }
    this.#seatsKeptInView = here;
  }

  /** Reports whether the seats in a box can be told apart, and are clear of the buttons, the inset and what covers the map. */
  #inSight(box) {
    const { view, inset: { element: inset } } = this;
    const [from, to] = [view.toScreen(box.left, box.top), view.toScreen(box.right, box.bottom)];
    const { top, side, bottom } = view.margins;
    const underInset = !inset.hidden && from.y < inset.offsetTop + inset.offsetHeight + 10 && to.x > inset.offsetLeft - 10 && from.x < inset.offsetLeft + inset.offsetWidth + 10;
    return view.pitch >= TOUCHABLE && !underInset && from.x > side && from.y > top && to.x < view.width - side && to.y < view.height - view.covered - bottom;
  }

  /** Keeps a seat in sight if something comes to cover it. @param {number} i */
  watch(i) {
    this.#seatsKeptInView = [i];
  }

  zoom(factor) {
    const { view } = this;
    this.moveTo(view.zoomed(view.width / 2, (view.height - view.covered) / 2, factor));
  }

  /** Moves the map at once, as it follows a pointer. @param {{scale: number, tx: number, ty: number}} to */
  jumpTo(to) {
    if (to.scale !== this.view.scale) this.#zoomedAt = performance.now();
    this.move = null;
    this.#seatsKeptInView = [];
    this.view.set(to);
    this.#moved();
  }

  /** Lets the map glide on from a speed, CSS pixels a millisecond. */
  glide(vx, vy) {
    const { scale, tx, ty } = this.view;
    if (!reducedMotion()) this.moveTo({ scale, tx: tx + (vx * GLIDE.ms) / 3, ty: ty + (vy * GLIDE.ms) / 3 }, GLIDE); // GLIDE begins at three times its mean speed
  }

  /** Stops a glide, and reports whether that was still fast. */
  stopGlide() {
    if (this.move?.way !== GLIDE) return false;
    const fast = performance.now() - this.move.start < GLIDE.ms / 2;
    this.move = null;
    return fast;
  }

  /** Flies to a view, and then on to `next`. @param {{scale: number, tx: number, ty: number}} target @param {typeof FLIGHT} [way] @param {typeof target} [next] */
  moveTo(target, way = FLIGHT, next = undefined) {
    const { view } = this;
    const goal = view.copy();
    goal.set(target);
    this.#seatsKeptInView = [];
    if (reducedMotion()) view.set(goal);
    else this.move = { from: view.copy(), goal, start: performance.now(), way, next };
    this.#moved();
  }

  /** Draws the rings of `pointed` again. */
  showPointed() {
    this.dirty.pointed = true;
    this.#schedule();
  }

  // ---- drawing

  #moved() {
    this.#warmUpPitches.length = 0; // a warm-up would now only delay real frames
    this.steering.point(null); // what was under the pointer moves away
    this.#movedAt = performance.now();
    this.#invalidate();
  }

  get #moving() {
    return performance.now() - this.#movedAt < MOVE_PAUSE;
  }

  /** Marks the tiles that touch these boxes for repainting; null marks all. @param {import('../event/chart.js').Box[]|null} boxes */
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
    if (dirty.view) this.inset.follow(view, this.floor, dpr, this.look);
    Object.assign(dirty, { view: !sharp, pointed: false });
    if (this.move || more) this.#schedule();
    if (sharp && this.#warmUpPitches.length > 0) this.#warmUp();
  }

  #warmUp() {
    const { x, y, n } = this.chart;
    const scale = this.#warmUpPitches.pop() / SEAT_PITCH;
    if (this.#warmUpPitches.length === 0) this.inset.paint(this.view, this.floor, this.dpr, this.look);
    this.tiles.rehearse(this.dpr, (g, view) => this.floor.rehearse(g, Object.assign(view, view.around(x[n >> 1] ?? 0, y[n >> 1] ?? 0, scale)), this.dpr, this.look));
    this.#schedule();
  }

  #step(now) {
    const { from, goal, start, way, next } = this.move;
    const t = Math.min(1, (now - start) / way.ms);
    this.view.set(t >= 1 ? goal : this.view.between(from, goal, way.ease(Math.max(0, t))));
    this.#moved();
    if (t < 1) return;
    this.move = next ? { from: goal, goal: Object.assign(goal.copy(), next), start: now, way, next: undefined } : null;
  }
}
