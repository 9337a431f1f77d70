/** Plane geometry of closed polygons. @typedef {[number, number]} Point */

/** @param {Point[]} points @param {number} x @param {number} y */
export function contains(points, x, y) {
  let inside = false;
  for (let k = 0, j = points.length - 1; k < points.length; j = k++) {
    const [a, b] = [points[k], points[j]];
    if (a[1] > y !== b[1] > y && x < a[0] + ((y - a[1]) * (b[0] - a[0])) / (b[1] - a[1])) inside = !inside;
  }
  return inside;
}

/** Reports whether an edge of a polygon runs through a box. @param {Point[]} points @param {import('../../event/box.js').Box} box */
export function crosses(points, { left, top, right, bottom }) {
  return points.some((a, k) => {
    const b = points.at(k - 1);
    if (Math.max(a[0], b[0]) < left || Math.min(a[0], b[0]) > right || Math.max(a[1], b[1]) < top || Math.min(a[1], b[1]) > bottom) return false;
    // The edge's line meets the box if the middle is no farther from it than a corner reaches.
    return Math.abs(turn(a, b, [(left + right) / 2, (top + bottom) / 2])) <= (Math.abs(b[1] - a[1]) * (right - left) + Math.abs(b[0] - a[0]) * (bottom - top)) / 2;
  });
}

/** Returns a polygon's area and centroid. One without area has no centroid. @param {Point[]} points */
export function measure(points) {
  let [twice, x, y] = [0, 0, 0];
  points.forEach((b, k) => {
    const a = points.at(k - 1);
    const cross = a[0] * b[1] - b[0] * a[1];
    twice += cross;
    x += (a[0] + b[0]) * cross;
    y += (a[1] + b[1]) * cross;
  });
  return { area: Math.abs(twice / 2), x: x / (3 * twice), y: y / (3 * twice) };
}

/** Convex hull, Andrew's monotone chain. @param {Point[]} points @returns {Point[]} */
export function hull(points) {
  const sorted = [...points].sort((p, q) => p[0] - q[0] || p[1] - q[1]);
  if (sorted.length < 3) return sorted;
  const half = (list) => {
    const chain = [];
    for (const p of list) {
      while (chain.length > 1 && turn(chain.at(-2), chain.at(-1), p) <= 0) chain.pop();
      chain.push(p);
    }
    chain.pop();
    return chain;
  };
  return [...half(sorted), ...half(sorted.reverse())];
}

/** Leaves out the points that change a line by less than `tolerance` (Ramer, Douglas and Peucker). @param {Point[]} points @param {number} tolerance @returns {Point[]} */
export function simplified(points, tolerance) {
  if (points.length < 3) return points;
  const [a, b] = [points[0], points.at(-1)];
  const [dx, dy] = [b[0] - a[0], b[1] - a[1]];
  let [farthest, at] = [tolerance, 0];
  points.forEach(([x, y], k) => {
    const along = Math.max(0, Math.min(1, ((x - a[0]) * dx + (y - a[1]) * dy) / (dx * dx + dy * dy) || 0));
    const away = Math.hypot(x - a[0] - along * dx, y - a[1] - along * dy);
    if (away > farthest) [farthest, at] = [away, k];
  });
  return at ? [...simplified(points.slice(0, at + 1), tolerance).slice(0, -1), ...simplified(points.slice(at), tolerance)] : [a, b];
}

function turn(a, b, c) {
  return (b[0] - a[0]) * (c[1] - a[1]) - (b[1] - a[1]) * (c[0] - a[0]);
}
