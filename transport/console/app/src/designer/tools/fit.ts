// Lays out rows that end exactly at the points of a gesture. Tracing a picture needs that, since its spacing is not known.
import { SEAT_PITCH } from '../../../../../web/static/event/units.js';
import { layBlock, type BlockPlan } from '../edits/add';
import { flatten, place } from '../geometry/block';
import { distance, heading } from '../geometry/plane';
import type { Point } from '../model/design';
import { along, straight } from './layout';
import { MOST } from './settings';

/** A drag that is too short for its rows at this spacing gets fewer, in the map's units. */
const CLOSEST_ROWS = 0.8 * SEAT_PITCH;
/** The most by which the spacing of seats is multiplied or divided. Beyond it, the block falls short of the drag. */
const MOST_STRETCH = 1.25;
/** A row is straightened if it is off an axis by less than both of these. The offset is in the map's units. */
const SKEW_TOLERANCE = { offset: 0.3 * SEAT_PITCH, slope: 0.15 };

/** Returns the straight block that has one end of its front or back row at `from`, and the opposite end of the other at `to`. */
export function blockBetween(plan: BlockPlan, from: Point, to: Point, angle: number): Point[][] {
  const frame = straight(from, angle);
  const { u, v } = flatten(frame, to);
  const rows = Math.min(plan.rows, Math.floor(Math.abs(v) / CLOSEST_ROWS) + 1);
  const moreAtEachEnd = (seats: number) => Math.max(Math.trunc(plan.widen * (rows - 1)), Math.ceil((1 - seats) / 2));
  const aislesIn = (seats: number) => plan.aisles.filter((after) => after < seats).length * plan.aisleWidth;
  const stepsAcross = (seats: number) => seats - 1 + moreAtEachEnd(seats);
  let seats = 1;
  while (seats < MOST.seats && stepsAcross(seats + 1) * plan.spacing + aislesIn(seats + 1) <= Math.abs(u) + plan.spacing / 2) seats++;

  const stretch = (Math.abs(u) - aislesIn(seats)) / (stepsAcross(seats) * plan.spacing) || 1;
  const spacing = plan.spacing * Math.max(1 / MOST_STRETCH, Math.min(MOST_STRETCH, stretch));
  const rowSpacing = rows > 1 ? Math.abs(v) / (rows - 1) : 0;
  const firstLength = (seats - 1 + (v < 0 ? 2 * moreAtEachEnd(seats) : 0)) * spacing + aislesIn(seats);
  const front = { u: (Math.sign(u) * firstLength) / 2, v: v < 0 ? (1 - rows) * rowSpacing : 0 };
  return layBlock({ ...plan, rows, seats, spacing, rowSpacing, curve: 0 }, place(frame, front), angle);
}

/** Returns the ends of a row, made level or upright if they nearly are. Without snapping, no two traced rows would be parallel. */
export function squared(from: Point, to: Point): [Point, Point] {
  const [wide, high] = [Math.abs(to.x - from.x), Math.abs(to.y - from.y)];
  if (Math.min(wide, high) > Math.min(SKEW_TOLERANCE.offset, SKEW_TOLERANCE.slope * Math.max(wide, high))) return [from, to];
  const shared = wide > high ? { y: (from.y + to.y) / 2 } : { x: (from.x + to.x) / 2 };
  return [{ ...from, ...shared }, { ...to, ...shared }];
}

/**
 * Returns a row from `from` to `to`, along the arc through `via`. It is straight if `via` is not abreast of the line between them.
 *
 * @param count  0: the one that comes nearest to `spacing`
 */
export function rowBetween(from: Point, to: Point, via: Point | undefined, spacing: number, count = 0): Point[] {
  const [chord, course] = [distance(from, to), heading(from, to)];
  const { u, v } = flatten({ x: from.x, y: from.y, angle: course, bend: 0 }, via ?? from);
  // A path through any point of an arc turns there by half of the arc's angle.
  const half = u > 0 && u < chord ? -Math.atan(v / u) - Math.atan(v / (chord - u)) : 0;
  const isStraight = Math.abs(half) < 1e-9;
  const seats = chord === 0 ? 1 : count || along(isStraight ? chord : (chord * half) / Math.sin(half), spacing, MOST.seats);
  return Array.from({ length: seats }, (_, i) => {
    const share = i / Math.max(1, seats - 1);
    const [reach, direction] = [chord * (isStraight ? share : Math.sin(half * share) / Math.sin(half)), course - half * (1 - share)];
    return { x: from.x + reach * Math.cos(direction), y: from.y + reach * Math.sin(direction) };
  });
}
