// Where the chairs of a table stand.
import { REACH, SEAT_PITCH } from '../../../../../web/static/event/units.js';
import type { Point } from '../model/design';

/** The depth of a rectangular table, and the least diameter of a round one. */
const DEPTH = 1.8 * SEAT_PITCH;

export interface TablePlan {
  shape: 'round' | 'rectangular';
  chairs: number;
  /** A rectangular table has a chair at each end, if it has at least four. */
  ends?: boolean;
}

/** Returns the size of a table's top, and its chairs, clockwise, around the origin. Neighbours are SEAT_PITCH apart where the top allows. */
export function layTable({ shape, chairs, ends }: TablePlan): { width: number; height: number; chairs: Point[] } {
  if (shape === 'round') {
    const radius = Math.max(DEPTH / 2 + REACH, SEAT_PITCH / 2 / Math.sin(Math.PI / Math.max(2, chairs)));
    const around = Array.from({ length: chairs }, (_, i) => (2 * Math.PI * i) / chairs).map((angle) => ({ x: radius * Math.sin(angle), y: -radius * Math.cos(angle) }));
    return { width: 2 * (radius - REACH), height: 2 * (radius - REACH), chairs: around };
  }
  const atEnds = ends && chairs >= 4 ? 2 : 0;
  const [above, below] = [Math.ceil((chairs - atEnds) / 2), Math.floor((chairs - atEnds) / 2)];
  const width = Math.max(DEPTH, above * SEAT_PITCH);
  const side = (count: number, sign: number) => Array.from({ length: count }, (_, i) => ({ x: sign * (i - (count - 1) / 2) * SEAT_PITCH, y: -sign * (DEPTH / 2 + REACH) }));
  const end = (sign: number) => (atEnds ? [{ x: sign * (width / 2 + REACH), y: 0 }] : []);
  return { width, height: DEPTH, chairs: [...side(above, 1), ...end(1), ...side(below, -1), ...end(-1)] };
}
