/**
 * Charts come in metres, in pixels or in steps of one. The drawing code expects neighbouring seats about SEAT_PITCH apart, so a
 * chart's coordinates are scaled to that.
 */

/** The distances of seats and of rows in chart units, as the server's layout sets them. */
export const SEAT_PITCH = 10;
export const ROW_PITCH = 12;
/** A seat's radius in chart units; neighbours at SEAT_PITCH keep a visible gap. */
export const SEAT_RADIUS = SEAT_PITCH * 0.42;
/** From a table's edge to the middle of a chair. */
export const REACH = SEAT_PITCH * 0.6;

/** A chart keeps its scale if its seat distance differs from SEAT_PITCH by less than this factor. */
const SCALE_TOLERANCE = 1.3;
/** The seat distance is the median of about this many pairs of neighbours. */
const SAMPLE_PAIRS = 5000;

/**
 * Returns the factor for a chart's coordinates: 1 if the seat distance is already correct, or cannot be measured.
 *
 * @param {{n: number, x: Float32Array, y: Float32Array, row: Int32Array}} chart
 * @param {any} json  the same chart in Usher's format
 * @returns {number}
 */
export function unitOf({ n, x, y, row }, json) {
  const tops = tableTops(json);
  const distances = [];
  const step = Math.max(1, Math.floor(n / SAMPLE_PAIRS));
  for (let i = 1; i < n; i += step) {
    const d = row[i] === row[i - 1] ? Math.hypot(x[i] - x[i - 1], y[i] - y[i - 1]) : 0;
    if (d > 0) distances.push(Math.min(d, roomAt(tops[row[i]], x[i], y[i])));
  }
  if (distances.length === 0) return 1;
  distances.sort((a, b) => a - b);
  const factor = SEAT_PITCH / distances[distances.length >> 1];
  return factor < SCALE_TOLERANCE && factor > 1 / SCALE_TOLERANCE ? 1 : factor;
}

/** @typedef {{kind: string, x?: number, y?: number, width: number, height: number, rotation?: number}} Top */

/** Returns the top of each row, if it is a round or rectangular table. @param {any} json @returns {(Top|undefined)[]} */
function tableTops({ sections, drawings }) {
  const tops = new Map(drawings?.filter((d) => d.role === 'table' && d.width).map((d) => [`${d.section}\n${d.row ?? ''}`, d]));
  return tops.size ? (sections ?? []).flatMap(({ name, rows }) => (rows ?? []).map((row) => tops.get(`${name}\n${row.name}`))) : [];
}

/**
 * Returns an upper limit for the seat distance at a table; Infinity if there is none. Seats are sized by their distance, so a few
 * chairs far apart would be drawn large enough to hide the table. The limit follows from the gap between the chair and the table top,
 * and is at least a third of the top's shorter side.
 *
 * @param {Top|undefined} top @param {number} x @param {number} y
 */
function roomAt(top, x, y) {
  if (!top) return Infinity;
  const [dx, dy, angle] = [x - (top.x ?? 0), y - (top.y ?? 0), ((top.rotation ?? 0) * Math.PI) / 180];
  const [u, v] = [dx * Math.cos(angle) + dy * Math.sin(angle), dy * Math.cos(angle) - dx * Math.sin(angle)];
  const [a, b] = [top.width / 2, top.height / 2];
  const gap = top.kind === 'rect' ? Math.max(Math.abs(u) - a, Math.abs(v) - b) : Math.hypot(u, v) * (1 - 1 / Math.hypot(u / a, v / b));
  return gap > 0 ? Math.max((gap * SEAT_PITCH) / REACH, Math.min(top.width, top.height) / 3) : Infinity;
}

/** Multiplies the positions of seats and sections by `unit`. @param {import('./chart.js').Chart} chart @param {number} unit */
export function rescale(chart, unit) {
  if (unit === 1) return;
  for (const all of [chart.x, chart.y]) for (let i = 0; i < all.length; i++) all[i] *= unit;
  for (const place of chart.sections) {
    place.x *= unit;
    place.y *= unit;
  }
}
