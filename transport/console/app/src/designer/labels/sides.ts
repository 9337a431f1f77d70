// Where a line of seats divides into a left and a right side.
import { AISLE_FROM } from '../geometry/block';
import { distance, median } from '../geometry/plane';
import type { Point } from '../model/design';
import { least } from '../model/least';

/** Returns how far along a line each seat is, and the indexes of the seats that follow an aisle. */
export function measure(seats: readonly Point[]): { way: number[]; aisles: number[] } {
  const steps = seats.slice(1).map((seat, i) => distance(seats[i], seat));
  const usual = median(steps.filter((step) => step > 0)) ?? 0;
  const way = [0];
  for (const step of steps) way.push(way.at(-1)! + step);
  return { way, aisles: [...way.keys()].filter((i) => i > 0 && steps[i - 1] > AISLE_FROM * usual) };
}

/** An aisle is a middle one if it is within this share of the line's length from its middle. */
const CENTRAL = 1 / 6;
/** A seat this near to the middle is on it, in the map's units. */
const ON_MIDDLE = 1;

/**
 * Returns how many seats are left of the middle. That is the middle aisle, or else the middle of the middle block, so that wings of
 * different lengths do not shift it. A seat on the middle belongs to the side `tie`.
 */
export function leftHalf(seats: readonly Point[], tie: 'left' | 'right'): number {
  const { way, aisles } = measure(seats);
  const length = way.at(-1)!;
  const [before, after] = [aisles[(aisles.length - 1) >> 1], aisles[aisles.length >> 1]];
  if (aisles.length % 2 === 1 && Math.abs(way[after - 1] + way[after] - length) / 2 <= CENTRAL * length) return after;
  const inBlock = before < after && way[before - 1] < length / 2 && length / 2 < way[after];
  const middle = inBlock ? (way[before] + way[after - 1]) / 2 : length / 2;
  return seats.filter((_, i) => way[i] < middle + (tie === 'left' ? ON_MIDDLE : -ON_MIDDLE)).length;
}

/**
 * Returns the range of the seats between a line's wings, which begin at its two widest aisles. One aisle divides two wings or, if one
 * side is much longer, a wing from the centre.
 */
export function centreOf(seats: readonly Point[]): [from: number, to: number] {
  const { way, aisles } = measure(seats);
  if (aisles.length === 0) return [0, seats.length];
  if (aisles.length === 1) {
    const [left, right] = [aisles[0], seats.length - aisles[0]];
    return left > 1.5 * right ? [0, left] : right > 1.5 * left ? [left, seats.length] : [left, left];
  }
  const narrowness = (i: number) => Math.round(way[i - 1] - way[i]);
  const first = least(aisles.slice(0, -1), narrowness); // of equal aisles, the outermost
  return [first, least(aisles.filter((i) => i > first).reverse(), narrowness)];
}
