import { grown, overlaps, union } from '../../event/box.js';
import { ROW_PITCH } from '../../event/chart.js';
import { contains, hull, measure, simplified } from './polygon.js';

/** How far a computed outline reaches beyond the middles of its outermost seats, chart units. */
const RIM = 6;
/** A section is drawn as its convex hull if that is at most so much larger. A curved one is not. */
const HULL_AT_MOST = 1.5;
/** Steps in an outline that are smaller than this are smoothed, chart units. */
const SMOOTH = 2.5;

/**
 * @typedef {object} Outline
 * @property {import('./polygon.js').Point[][]} polygons
 * @property {number} rim  how far the section reaches beyond them; 0 if the chart has drawn them
 * @property {import('../../event/box.js').Box} box  with the rim
 */

/**
 * Returns the outlines of a floor's sections that have seats: as the chart draws them, or else around their seats.
 *
 * @param {import('../../event/chart.js').Chart} chart
 * @param {number} floor
 * @returns {Map<number, Outline>} by section
 */
export function outlinesOn(chart, floor) {
  const shapes = chart.drawings.filter(({ role }) => role === 'section');
  const shaped = new Set(shapes.map(({ section }) => section));
  const here = chart.sections.flatMap((section, s) => (section.box && section.floor === floor ? [{ s, box: section.box, traced: shaped.has(s) ? [] : trace(chart, section) }] : []));
  return new Map(here.map(({ s, box, traced }) => {
    const drawn = shapes.filter(({ section }) => section === s);
    if (drawn.length > 0) return [s, { polygons: drawn.map((d) => d.points), rim: 0, box: drawn.map((d) => d.box).reduce(union, { ...box }) }];
    // Gangways and entrances make the traced line ragged, so the hull is better wherever it covers no neighbour.
    const convex = hull(traced);
    const fits = measure(convex).area <= HULL_AT_MOST * measure(traced).area
      && !here.some((other) => other.s !== s && overlaps(other.box, box) && other.traced.some((p) => p[0] > box.left && p[0] < box.right && p[1] > box.top && p[1] < box.bottom && contains(convex, p[0], p[1])));
    return [s, { polygons: [fits ? simplified(convex, SMOOTH / 4) : simplified(traced, SMOOTH)], rim: RIM, box: grown(box, RIM) }];
  }));
}

/**
 * Traces a section: along its first row, the rows' right ends, the last row and the left ends. Unlike a convex hull it follows
 * curves and steps, so that neighbouring sections stay apart.
 *
 * @param {import('../../event/chart.js').Chart} chart
 * @param {{rows: number[]}} section
 * @returns {[number, number][]}
 */
export function trace(chart, section) {
  const rows = section.rows.map((r) => chart.rows[r]).filter((r) => r.count > 0);
  if (rows.length < 2) return hull(rows.flatMap((r) => seatsOf(chart, r, false))); // the seats of one row may be in several lines
  const ends = aligned(chart, rows);
  if (scattered(ends) || rows.some(({ kind }) => kind === 'table')) return hull(rows.flatMap((r) => [...seatsOf(chart, r, false)]));
  const first = seatsOf(chart, rows[0], ends[0].flipped);
  const last = seatsOf(chart, rows.at(-1), ends.at(-1).flipped);
  const middle = ends.slice(1, -1);
  return [...first, ...middle.map((e) => e.b), ...last.reverse(), ...middle.map((e) => e.a).reverse()];
}

/** @returns {[number, number][]} */
function seatsOf(chart, row, flipped) {
  /** @type {[number, number][]} */
  const points = [];
  for (let i = row.first; i < row.first + row.count; i++) points.push([chart.x[i], chart.y[i]]);
  return flipped ? points.reverse() : points;
}

/** Returns each row's two ends, in the same direction as in the row before. @returns {{a: [number, number], b: [number, number], flipped: boolean}[]} */
function aligned(chart, rows) {
  let dx = 0;
  let dy = 0;
  return rows.map((row) => {
    const last = row.first + row.count - 1;
    /** @type {[number, number]} */
    let a = [chart.x[row.first], chart.y[row.first]];
    /** @type {[number, number]} */
    let b = [chart.x[last], chart.y[last]];
    const flipped = (b[0] - a[0]) * dx + (b[1] - a[1]) * dy < 0;
    if (flipped) [a, b] = [b, a];
    if (row.count > 1) [dx, dy] = [b[0] - a[0], b[1] - a[1]];
    return { a, b, flipped };
  });
}

/** Reports whether the rows do not lie in the order of the chart, for example several in one line. The outline would be a zigzag. */
function scattered(ends) {
  let far = 0;
  for (let k = 1; k < ends.length; k++) {
    const [p, q] = [ends[k - 1], ends[k]];
    const d = Math.hypot((p.a[0] + p.b[0] - q.a[0] - q.b[0]) / 2, (p.a[1] + p.b[1] - q.a[1] - q.b[1]) / 2);
    if (d > ROW_PITCH * 6) far++;
  }
  return far > ends.length / 5;
}
