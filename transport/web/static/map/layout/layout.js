import { boxAt, grown, middleOf, overlaps, union } from '../../event/box.js';
import { ACCESSIBLE } from '../../event/chart.js';
import { SEAT_PITCH, SEAT_RADIUS } from '../../event/units.js';
import { Boxes } from './boxes.js';
import { Grid } from './grid.js';
import { outlinesOn } from './outlines.js';
import { contains } from './polygon.js';

/** The seat distance from which seats are drawn in place of their sections, CSS pixels. */
const SEATS_FROM = 3.8;
/** A floor with at most this many seats draws them at every zoom if it has only one section, or if its sections overlap. */
const FEW_SEATS = 4000;
/** The room that the block of a standing area leaves to seats and the names of their rows, chart units. */
const BESIDE_SEATS = 2 * SEAT_PITCH;
/** Seat distances from which a mouse, and a finger, can hit a single seat, CSS pixels. */
export const CLICKABLE = 7;
export const TOUCHABLE = 13;

/**
 * @typedef {import('../../event/box.js').Box} Box
 * @typedef {{k: number, box: Box, polygons: import('./polygon.js').Point[][], drawn: boolean}} AreaShape  `drawn`: by the chart; else it is a block
 * @typedef {{seat: number, section: number, area: number}} Hit  −1 where there is none. `section` without `seat`: its seats are too small to pick
 */

/** @param {{box: Box, polygons: import('./polygon.js').Point[][]}} shape */
function covers({ box, polygons }, x, y) {
  return overlaps(box, boxAt(x, y)) && polygons.some((points) => contains(points, x, y));
}

/** Where things are on one floor of a chart. It needs no browser, and knows nothing of a sale. */
export class Layout {
  /** @param {import('../../event/chart.js').Chart} chart @param {number} floor  index in the chart's floors */
  constructor(chart, floor) {
    this.chart = chart;
    const seats = [];
    /** @type {number[]} */
    this.wheelchairs = [];
    for (let i = 0; i < chart.n; i++) {
      if (chart.sections[chart.section[i]].floor !== floor) continue;
      seats.push(i);
      if (chart.flags[i] & ACCESSIBLE) this.wheelchairs.push(i);
    }
    /** All that is drawn. */
    this.box = chart.floors[floor].box;
    this.grid = new Grid(chart.x, chart.y, this.box, seats);
    this.outlines = outlinesOn(chart, floor);
    this.drawings = chart.drawings.filter((d) => d.floor < 0 || d.floor === floor);
    /** The top of each table, by row. */
    this.tables = new Map(this.drawings.filter(({ role }) => role === 'table').map((d) => [d.row, d]));
    this.areas = chart.areas.flatMap((area, k) => (area.floor === floor ? [this.#shapeOf(k)] : []));
    this.seatsFrom = seats.length > FEW_SEATS || (this.outlines.size > 1 && !this.#entangled(seats)) ? SEATS_FROM : 0;
    /**
     * The shapes that labels must not cover.
     *
     * @type {Boxes<{box: Box, points: import('./polygon.js').Point[], role?: string, section?: number}>}
     */
    this.obstacles = new Boxes(200);
    for (const d of this.drawings) if (d.kind === 'text' || d.kind === 'icon' || d.text || (d.role && d.role !== 'section' && d.role !== 'area')) this.obstacles.add(d);
    /** The largest font size of each text that the chart draws, by the text in lower case. @type {Map<string, number>} */
    this.written = new Map(this.drawings.filter((d) => d.text).sort((a, b) => a.textSize - b.textSize).map((d) => [d.text.toLowerCase(), d.textSize]));
    for (const { box, polygons } of this.areas) for (const points of polygons) this.obstacles.add({ box, points, role: 'area' });
    for (const [section, { box, polygons }] of this.outlines) for (const points of polygons) this.obstacles.add({ box, points, role: 'section', section });
  }

  /** Reports whether more than a tenth of the seats lie within the outline of another section. @param {number[]} seats */
  #entangled(seats) {
    const { x, y, section } = this.chart;
    const sample = seats.filter((_, k) => k % Math.ceil(seats.length / 100) === 0);
    return sample.filter((i) => [...this.outlines].some(([s, outline]) => s !== section[i] && covers(outline, x[i], y[i]))).length > sample.length / 10;
  }

  /** @returns {AreaShape} */
  #shapeOf(k) {
    const drawn = this.drawings.filter((d) => d.role === 'area' && d.area === k);
    if (drawn.length > 0) return { k, box: drawn.map((d) => d.box).reduce(union, null), polygons: drawn.map((d) => d.points), drawn: true };
    let { box } = this.chart.areas[k];
    const { x, y } = middleOf(box);
    for (let step = 0; step < 10 && this.grid.hasAny(grown(box, BESIDE_SEATS)); step++) box = boxAt(x, y, (box.right - x) * 0.85, (box.bottom - y) * 0.85);
    return { k, box, polygons: [[[box.left, box.top], [box.right, box.top], [box.right, box.bottom], [box.left, box.bottom]]], drawn: false };
  }

  /**
   * Returns what a pointer means: the nearest seat, also from between the seats or a little beside them, else an area or a section.
   *
   * @param {{x: number, y: number}} at  in the chart
   * @param {number} scale  CSS pixels in a chart unit
   * @param {boolean} [touch]
   * @returns {Hit}
   */
  hit({ x, y }, scale, touch = false) {
    const { chart, grid } = this;
    const under = (shape) => covers(shape, x, y);
    const area = this.areas.find(under);
    const near = grid.nearest(x, y, area ? SEAT_RADIUS : Math.max(SEAT_PITCH, (touch ? 22 : 10) / scale));
    if (near < 0 && area) return { seat: -1, section: -1, area: area.k };
    if (scale * SEAT_PITCH >= (touch ? TOUCHABLE : CLICKABLE)) return { seat: near, section: chart.section[near] ?? -1, area: -1 };
    const inside = [...this.outlines].filter(([, outline]) => under(outline)).map(([s]) => s);
    return { seat: -1, section: inside.length === 1 ? inside[0] : chart.section[near] ?? inside[0] ?? -1, area: -1 };
  }
}
