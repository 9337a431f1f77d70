/** @typedef {{left: number, top: number, right: number, bottom: number}} Box  a rectangle along the axes */

/** Grows `a` to contain `b`. @param {Box|null} a @param {Box} b @returns {Box} `a`, or without it a copy of `b` */
export function union(a, b) {
  if (!a) return { ...b };
  a.left = Math.min(a.left, b.left);
  a.top = Math.min(a.top, b.top);
  a.right = Math.max(a.right, b.right);
  a.bottom = Math.max(a.bottom, b.bottom);
  return a;
}

/** @param {Box} a @param {Box} b */
export function overlaps(a, b) {
  return a.left <= b.right && a.right >= b.left && a.top <= b.bottom && a.bottom >= b.top;
}

/** Returns the box that reaches `w` to each side of a point, and `h` up and down. @returns {Box} */
export function boxAt(x, y, w = 0, h = w) {
  return { left: x - w, top: y - h, right: x + w, bottom: y + h };
}

/** @param {Box} box @param {number} by @returns {Box} */
export function grown({ left, top, right, bottom }, by) {
  return { left: left - by, top: top - by, right: right + by, bottom: bottom + by };
}

/** @param {[number, number][]} points @returns {Box} */
export function boxAround(points) {
  return points.map(([x, y]) => boxAt(x, y)).reduce(union, null);
}

/** @param {Box} box */
export function middleOf({ left, top, right, bottom }) {
  return { x: (left + right) / 2, y: (top + bottom) / 2 };
}
