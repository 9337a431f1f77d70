/**
 * Charts come in metres, in pixels or in steps of one. The drawing code expects neighbouring seats about SEAT_PITCH apart, so a
 * chart's coordinates are scaled to that.
 */

/** The distances of seats and of rows in chart units, as the server's layout sets them. */
export const SEAT_PITCH = 10;
export const ROW_PITCH = 12;
/** A seat's radius in chart units; neighbours at SEAT_PITCH keep a visible gap. */
export const SEAT_RADIUS = SEAT_PITCH * 0.42;

/** A chart keeps its scale if its seat distance differs from SEAT_PITCH by less than this factor. */
const NEAR_ENOUGH = 1.3;
/** The seat distance is the median of about this many pairs of neighbours. */
const PAIRS = 5000;

/**
 * Returns the factor for a chart's coordinates: 1 if the seat distance is already correct, or cannot be measured.
 *
 * @param {{n: number, x: Float32Array, y: Float32Array, row: Int32Array}} chart
 * @returns {number}
 */
export function unitOf({ n, x, y, row }) {
  const distances = [];
  const step = Math.max(1, Math.floor(n / PAIRS));
  for (let i = 1; i < n; i += step) {
    const d = row[i] === row[i - 1] ? Math.hypot(x[i] - x[i - 1], y[i] - y[i - 1]) : 0;
    if (d > 0) distances.push(d);
  }
  if (distances.length === 0) return 1;
  distances.sort((a, b) => a - b);
  const factor = SEAT_PITCH / distances[distances.length >> 1];
  return factor < NEAR_ENOUGH && factor > 1 / NEAR_ENOUGH ? 1 : factor;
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
