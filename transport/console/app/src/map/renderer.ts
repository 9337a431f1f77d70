// The buyers' renderer, with what only staff see painted over its tiles.
import { BLOCKED } from '../../../../web/static/client/packed.js';
import { SEAT_RADIUS } from '../../../../web/static/event/units.js';
import { css, parse } from '../../../../web/static/map/colour.js';
import { FONT } from '../../../../web/static/map/drawings/painter.js';
import type { Floor, Sale } from '../../../../web/static/map/floor.js';
import { contains } from '../../../../web/static/map/layout/polygon.js';
import { SeatMap, type MapEvents } from '../../../../web/static/map/map.js';
import { Marks } from '../../../../web/static/map/marks.js';
import type { Theme } from '../../../../web/static/map/theme.js';
import type { Viewport } from '../../../../web/static/map/viewport.js';
import { t } from '../text/t';
import type { House } from './house';

export type Point = [x: number, y: number];

/** Below this radius a seat is painted as a square, which is several times as quick as a disc, CSS pixels. */
const ROUND_FROM = 2.6;
/** From this radius on, a selected seat has room for its number, CSS pixels. */
const NUMBER_FROM = 8;
/** With more changes of seats than this in a second, none gets a ring. On a slow computer, animating them leaves no time for input. */
const MAX_ANIMATED_PER_SECOND = 20;

/** Returns what the renderer needs to know of a sale. Staff have no price filter, and the console has texts of its own. */
export function saleOf({ chart, seats, heat, cancelled }: House): Sale {
  const range = { outside: new Uint8Array(chart.n), left: (section: number) => seats.left(section), excludes: () => false, hasArea: () => true, omitsArea: () => false, omitsRows: () => false };
  const texts: Record<string, (values: { what: string }) => string> = {
    'map.stage': () => t('Stage'),
    'area.title': () => t('Standing'),
    'area.standing': ({ what }) => t('Standing, {what}', { what }),
  };
  const words = {
    dir: document.dir || 'ltr',
    text: (key: string, values: { what: string }) => texts[key]?.(values) ?? '',
    left: (n: number) => (n > 0 && !cancelled.peek() ? t('{n} available', { n }) : t('None available')),
  };
  return { chart, seats, heat, range, words, counts: true, cancelled: false } as unknown as Sale;
}

/** Paints channels and the selection. A buyer marks a few seats, but staff may select a stadium, so it visits only a tile's seats. */
class StaffMarks extends Marks {
  selected: ReadonlySet<number> = new Set();
  channelColour = 0;

  constructor(readonly house: House) {
    super(house.chart);
  }

  override draw(g: OffscreenCanvasRenderingContext2D, view: Viewport, dpr: number, theme: Theme, floor: Floor) {
    const { house, selected } = this;
    const far = view.pitch < floor.layout.seatsFrom; // sections stand for their seats
    const layers = { blocked: [] as number[], channel: [] as number[], selected: [] as number[] };
    floor.layout.grid.runs(view.visible(), (items: Int32Array, from: number, to: number) => {
      for (let k = from; k < to; k++) {
        const seat = items[k];
        if (selected.has(seat)) layers.selected.push(seat);
        if (house.seats.state[seat] !== BLOCKED) continue;
        if (house.blockOf(seat)?.channel) layers.channel.push(seat);
        else if (far) layers.blocked.push(seat);
      }
    });
    const r = far ? view.pitch * 0.6 : SEAT_RADIUS * view.scale;
    const paint = (seats: number[], colour: number, shape: (x: number, y: number, seat: number) => void) => {
      g.fillStyle = g.strokeStyle = css(colour);
      const each = r < ROUND_FROM ? (x: number, y: number) => g.fillRect(x - r, y - r, 2 * r, 2 * r) : shape;
      for (const seat of seats) each(house.chart.x[seat] * view.scale + view.tx, house.chart.y[seat] * view.scale + view.ty, seat);
    };
    const disc = (x: number, y: number, radius = r + 0.5) => {
      g.beginPath();
      g.arc(x, y, radius, 0, 2 * Math.PI);
    };
    g.setTransform(dpr, 0, 0, dpr, 0, 0);
    paint(layers.blocked, theme.blocked, () => {});
    // A channel's seats are diamonds, since a category may have the same colour.
    if (r >= ROUND_FROM) paint(layers.channel, theme.ground, (x, y) => (disc(x, y, r + 0.8), g.fill()));
    paint(layers.channel, this.channelColour, (x, y) => {
      g.beginPath();
      for (const [dx, dy] of [[0, -1.1], [1.1, 0], [0, 1.1], [-1.1, 0]]) g.lineTo(x + dx * r, y + dy * r);
      g.fill();
    });
    // A seat that is not free gets a ring, so that its state stays visible.
    g.lineWidth = Math.max(1.5, r * 0.22);
    paint(layers.selected, theme.selected, (x, y, seat) => (disc(x, y), house.kindOf(seat) === 'free' ? g.fill() : g.stroke()));
    if (far && layers.blocked.length + layers.channel.length + layers.selected.length > 0) this.#outlineLabels(g, view, dpr, theme, floor);
    if (r < NUMBER_FROM) return;
    Object.assign(g, { font: `600 ${Math.round(Math.min(18, view.pitch * 0.38))}px ${FONT}`, textAlign: 'center', textBaseline: 'middle' });
    paint(layers.selected, theme.selectedInk, (x, y, seat) => house.kindOf(seat) === 'free' && g.fillText(house.chart.numbers[seat], x, y + 0.5, 1.8 * r));
  }

  /** Paints the sections' names again, with a halo, where the marks have covered them. */
  #outlineLabels(g: OffscreenCanvasRenderingContext2D, view: Viewport, dpr: number, theme: Theme, floor: Floor) {
    const { fillText } = g;
    g.fillText = (text, x, y) => {
      Object.assign(g, { strokeStyle: css(theme.ground), fillStyle: css(theme.ink), lineWidth: 3, lineJoin: 'round' }).strokeText(text, x, y);
      fillText.call(g, text, x, y);
    };
    floor.labels.draw(g, view, dpr, { theme, categories: this.house.chart.categories.map(() => theme.ground) });
    g.fillText = fillText;
  }
}

export interface RendererEvents extends Pick<MapEvents, 'onSeat' | 'onArea' | 'onHover' | 'onFloor' | 'greedy'> {
  /** A click on seats that are too small to hit, with the nearest one. Unless it returns true, the map zooms in. */
  onAfar(seat: number): boolean;
}

export class Renderer extends SeatMap {
  readonly #marks: StaffMarks;
  readonly #events: RendererEvents;
  /** About how many seats changed in the second before `at`. */
  #pace = { seats: 0, at: 0 };

  constructor(host: HTMLElement, house: House, events: RendererEvents, signal: AbortSignal) {
    super(host, saleOf(house), { ...events, covered: () => 0, onScrolled: () => {} }, signal);
    this.marks = this.#marks = new StaffMarks(house);
    this.#events = events;
    this.readColours();
    signal.addEventListener('abort', house.listen((change) => {
      if (change.of === 'places') this.showPlaces();
      else if (change.of === 'heat') this.showHeatOf(change.seats);
      else if (!change.seats) this.repaint();
      else {
        this.showStates(change.seats);
        if (!this.#isRush(change.seats.length)) this.flash(change.seats);
      }
    }));
  }

  #isRush(changed: number): boolean {
    const at = performance.now();
    this.#pace = { seats: changed + this.#pace.seats * Math.exp((this.#pace.at - at) / 1000), at };
    return this.#pace.seats > MAX_ANIMATED_PER_SECOND;
  }

  /** Reads the colours of the console's theme. */
  readColours(): void {
    this.#marks.channelColour = parse(getComputedStyle(this.host).getPropertyValue('--series-4'));
    this.readLook();
    // All tiles at once, or the map would be a patchwork of both themes for some frames.
    const { view, dpr } = this;
    for (let more = this.tiles.pitch > 0; more; ) ({ more } = this.tiles.show({ view, goal: view, dpr: dpr!, moving: false, zooming: false, until: Infinity }));
  }

  select(seats: ReadonlySet<number>): void {
    this.#marks.selected = seats;
    this.repaint();
  }

  /** Returns the seat at a point on the screen, or −1. */
  seatAt([x, y]: Point): number {
    return this.floor.layout.hit(this.view.toWorld(x, y), this.view.scale).seat;
  }

  /** Returns the seats of the shown floor inside a polygon on the screen. */
  seatsWithin(outline: Point[]): number[] {
    const points = outline.map(([x, y]) => this.view.toWorld(x, y)).map(({ x, y }): Point => [x, y]);
    const [xs, ys] = [points.map(([x]) => x), points.map(([, y]) => y)];
    const inside: number[] = [];
    this.floor.layout.grid.runs({ left: Math.min(...xs), top: Math.min(...ys), right: Math.max(...xs), bottom: Math.max(...ys) }, (items: Int32Array, from: number, to: number) => {
      for (const seat of items.subarray(from, to)) if (contains(points, this.chart.x[seat], this.chart.y[seat])) inside.push(seat);
    });
    return inside;
  }

  override showSection(section: number, at?: { x: number; y: number }): void {
    if (!at || !this.#pickedFromAfar(at, section)) super.showSection(section, at);
  }

  override showAround(at: { x: number; y: number }): void {
    if (!this.#pickedFromAfar(at)) super.showAround(at);
  }

  #pickedFromAfar({ x, y }: { x: number; y: number }, section?: number): boolean {
    const { chart } = this;
    const near = this.floor.layout.grid.nearest(x, y, 40 / this.view.scale);
    const seat = section === undefined || chart.section[near] === section ? near : chart.rows[chart.sections[section].rows[0]].first;
    return seat >= 0 && this.#events.onAfar(seat);
  }
}
