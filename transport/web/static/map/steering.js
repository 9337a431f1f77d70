import { gestures } from './gestures.js';

/** How long the tooltip stays after a tap, in milliseconds. */
const TAP_TOOLTIP_MS = 2500;
/** A drag released above the speed `least` glides on, at no more than `most`. In CSS pixels per millisecond. */
const FLING = { least: 0.25, most: 4 };
/** What a double tap changes the size by. */
const DOUBLE_ZOOM = 2;

/** @typedef {import('./layout/layout.js').Hit & {x: number, y: number}} Target  with its place on the map, CSS pixels */

/** What the buyer's gestures do to a SeatMap: move it, point at things, and pick them. */
export class Steering {
  /** What the last tap hit, and where in the chart. @type {{hit: import('./layout/layout.js').Hit, at: {x: number, y: number}}|undefined} */
  #tapped;
  /** Hides the tooltip of the last tap; undefined if none is shown. */
  #timer;

  /** @param {import('./map.js').SeatMap} map */
  constructor(map) {
    this.map = map;
    const { view, events } = map;
    gestures(map.host, {
      grab: () => map.stopGlide(),
      pan: (dx, dy) => map.jumpTo({ scale: view.scale, tx: view.tx + dx, ty: view.ty + dy }),
      fling: (vx, vy) => {
        const speed = Math.hypot(vx, vy);
        const factor = Math.min(1, FLING.most / speed);
        if (speed > FLING.least) map.glide(vx * factor, vy * factor);
      },
      zoom: (x, y, factor, smooth) => (smooth ? map.moveTo(view.zoomed(x, y, factor)) : map.jumpTo(view.zoomed(x, y, factor))),
      tap: (x, y, touch, second) => this.#tap(x, y, touch, second),
      hover: (x, y) => map.move || this.point({ ...this.#hit(x, y, false), x, y }),
      leave: () => this.point(null),
      all: () => map.showAll(),
      greedy: events.greedy,
      scrolled: events.onScrolled,
    });
  }

  #hit(x, y, touch) {
    const { floor, view } = this.map;
    return floor.layout.hit(view.toWorld(x, y), view.scale, touch);
  }

  #tap(x, y, touch, second) {
    const { map } = this;
    const { view, events, chart } = map;
    if (map.move) return; // the map is being animated, so the tap would hit something by chance
    const hit = this.#hit(x, y, touch);
    const { seat, section, area } = hit;
    const at = seat < 0 ? view.toWorld(x, y) : { x: chart.x[seat], y: chart.y[seat] };
    // A tap toggles its seat at once, so a double tap toggles it back before zooming. Quick taps on two seats select both.
    const double = second && area < 0 && seat === this.#tapped?.hit.seat && (touch || seat < 0);
    this.#tapped = { hit, at };
    if (seat >= 0) {
      map.watch(seat);
      events.onSeat(seat);
    } else if (area >= 0) events.onArea(area);
    if (double) map.moveTo(view.zoomed(x, y, DOUBLE_ZOOM));
    else if (seat >= 0 || area >= 0) this.#showTapTooltip(touch);
    else if (section < 0) this.point(null);
    else if (view.pitch < map.floor.layout.seatsFrom) map.showSection(section, at);
    else map.showAround(at);
  }

  /** Shows the tooltip for what was tapped, because a finger cannot hover. */
  #showTapTooltip(touch) {
    if (!touch) return;
    const { hit, at } = this.#tapped;
    this.point({ ...hit, ...this.map.view.toScreen(at.x, at.y) });
    this.#timer = setTimeout(() => this.point(null), TAP_TOOLTIP_MS);
  }

  /** Repositions the tooltip of a tap after the map has been resized. */
  follow() {
    this.#showTapTooltip(this.#timer !== undefined);
  }

  /** @param {Target|null} target  what is under the pointer */
  point(target) {
    const { pointed, host, events } = this.map;
    clearTimeout(this.#timer);
    this.#timer = undefined;
    const any = target !== null && Math.max(target.seat, target.section, target.area) >= 0;
    const [seat, section] = [target?.seat ?? -1, target?.seat === -1 ? target.section : -1];
    if (seat !== pointed.seat || section !== pointed.section) {
      Object.assign(pointed, { seat, section });
      this.map.showPointed();
    }
    if (any || host.classList.contains('over')) events.onHover(any ? target : null);
    host.classList.toggle('over', any);
  }
}
