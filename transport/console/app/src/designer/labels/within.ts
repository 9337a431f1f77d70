// The order of the seats within one row, box or table.
import { middleOf } from '../../../../../web/static/event/box.js';
import { boxAround, distance, heading, median } from '../geometry/plane';
import type { Point, Seat } from '../model/design';
import { least } from '../model/least';
import { behind, direction, dot, faceStage, LEVEL, rightOf } from './facing';
import { cluster } from './groups';

/** Reports whether a path turns by more than 60° at some seat. */
function hasCorner(seats: readonly Point[]): boolean {
  for (let i = 2; i < seats.length; i++) {
    const [a, b, c] = [seats[i - 2], seats[i - 1], seats[i]];
    const [ax, ay, bx, by] = [b.x - a.x, b.y - a.y, c.x - b.x, c.y - b.y];
    if (ax * bx + ay * by < Math.sqrt((ax * ax + ay * ay) * (bx * bx + by * by)) / 2) return true;
  }
  return false;
}

/** Returns seats from one end to the other, if they form a single line without corners. */
export function smoothLine(seats: readonly Seat[]): readonly Seat[] | undefined {
  if (!hasCorner(seats)) return seats;
  const farthestFrom = (from: Point) => least(seats, (seat) => -distance(from, seat));
  const end = farthestFrom(seats[0]);
  const along = direction(end, farthestFrom(end));
  const sorted = seats.toSorted((a, b) => rightOf(along, b, a));
  return hasCorner(sorted) ? undefined : sorted;
}

/** Reports whether a path doubles back, so that most of its seats are near one that is much farther away along it. A horseshoe does not. */
function isFolded(seats: readonly Point[]): boolean {
  const steps = seats.slice(1).map((seat, i) => distance(seats[i], seat));
  const reach = 2.5 * median(steps)!;
  const way = [0];
  for (const step of steps) way.push(way.at(-1)! + step);
  const hasShortcut = (seat: Point, i: number) => seats.some((other, j) => distance(seat, other) < Math.min(reach, 0.6 * Math.abs(way[j] - way[i])));
  return 2 * seats.filter(hasShortcut).length >= seats.length;
}

/** Returns a row's seats from one end to the other, or undefined if they stand in several lines. */
export const singleLine = (seats: readonly Seat[]): readonly Seat[] | undefined => smoothLine(seats) ?? (isFolded(seats) ? undefined : seats);

/** Returns the lines of a box from front to back, each from left to right. Without a stage, the front is at the top. */
export function linesOfBox(seats: readonly Seat[], stage: Point | undefined): (readonly Seat[])[] {
  const line = smoothLine(seats);
  if (line) return [faceStage([line], stage)[0].seats];
  const middle = middleOf(boxAround(seats));
  const ahead = stage ?? { x: middle.x, y: middle.y - 1 };
  // Seats are nearer to their neighbours than to the seats behind them. In a square grid, the lines are those that face the stage.
  const pairs = seats.flatMap((a, i) => seats.slice(0, i).map((b) => ({ a, b, gap: distance(a, b) }))).filter(({ gap }) => gap > 0);
  const shortest = least(pairs, ({ gap }) => gap).gap;
  const along = least(pairs.filter(({ gap }) => gap < 1.05 * shortest).map(({ a, b }) => direction(a, b)), (step) => Math.abs(dot(step, direction(middle, ahead))));
  const right = behind(along, middle, ahead) > 0 ? { x: -along.x, y: -along.y } : along;
  return cluster(seats, (seat) => behind(right, middle, seat), LEVEL).map((level) => level.sort((a, b) => rightOf(right, b, a)));
}

/** Returns a table's chairs clockwise, from the leftmost of those at the top. Chairs along one side only begin at their end. */
export function clockwise(chairs: readonly Seat[], centre: Point): Seat[] {
  const around = chairs.toSorted((a, b) => heading(centre, a) - heading(centre, b) || a.x - b.x);
  const gapBefore = (i: number) => heading(centre, around[i]) - heading(centre, around.at(i - 1)!) + (i === 0 ? 2 * Math.PI : 0);
  const afterOpenSide = around.findIndex((_, i) => gapBefore(i) > 1.01 * Math.PI);
  const { top } = boxAround(chairs);
  const first = afterOpenSide >= 0 ? afterOpenSide : around.indexOf(least(around, ({ x, y }) => (y < top + 1 ? x : Infinity)));
  return [...around.slice(first), ...around.slice(0, first)];
}
