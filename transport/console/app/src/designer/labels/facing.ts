// Which way seats face. Left and right are those of the people who sit in them.
import { middleOf } from '../../../../../web/static/event/box.js';
import { SEAT_PITCH } from '../../../../../web/static/event/units.js';
import { stageOn } from '../edits/focus';
import { findBlocks, flatten } from '../geometry/block';
import { boxOfDrawing } from '../geometry/bounds';
import { boxAround } from '../geometry/plane';
import type { Design, Point, Seat } from '../model/design';
import { cluster } from './groups';

/** Seats whose depths differ by less than this are in one line, in the map's units. */
export const LEVEL = SEAT_PITCH / 2;
/** Rows with more room than this between them are not behind each other. */
export const ROW_REACH = 4 * SEAT_PITCH;

/** Returns the direction from a to b, with length 1, or 0 if they coincide. */
export function direction(a: Point, b: Point): Point {
  const length = Math.sqrt((b.x - a.x) ** 2 + (b.y - a.y) ** 2) || 1;
  return { x: (b.x - a.x) / length, y: (b.y - a.y) / length };
}

export const dot = (a: Point, b: Point) => a.x * b.x + a.y * b.y;

/** These return how far b is to the right of a, and behind it, for somebody whose right hand points in the direction `right`. */
export const rightOf = (right: Point, a: Point, b: Point) => (b.x - a.x) * right.x + (b.y - a.y) * right.y;
export const behind = (right: Point, a: Point, b: Point) => (b.y - a.y) * right.x - (b.x - a.x) * right.y;

/** A focal point among the seats is taken for the stage only if no seat is nearer to it than this. */
const CLEARING = 8 * SEAT_PITCH;

/**
 * Returns what the audience on a floor looks at: the stage or pitch, or else the focal point. A focal point among the seats says nothing
 * of the stage: it marks the best seats, or the server has put it in the middle of a chart that had none.
 */
export function stageOf(design: Design, floor: string): Point | undefined {
  const stage = stageOn(design, floor);
  if (stage) return middleOf(boxOfDrawing(stage));
  const [focus] = design.focalPoints;
  if (!focus) return undefined;
  const boxes = design.sections.flatMap(({ rows }) => rows.map(({ seats }) => boxAround(seats)));
  const isBeyond = boxes.every(({ left }) => focus.x < left) || boxes.every(({ right }) => focus.x > right) || boxes.every(({ top }) => focus.y < top) || boxes.every(({ bottom }) => focus.y > bottom);
  const isNear = ({ x, y }: Point) => (x - focus.x) ** 2 + (y - focus.y) ** 2 < CLEARING ** 2;
  return isBeyond || !design.sections.some(({ rows }) => rows.some(({ seats }) => seats.some(isNear))) ? focus : undefined;
}

export interface Faced {
  /** From left to right. */
  seats: readonly Seat[];
  /** The direction to the right, in the middle of the seats. */
  right: Point;
}

/** Turns rows, each listed from one end to the other, towards the stage. Without one, a block's front is where its first row is. */
export function faceStage(rows: readonly (readonly Seat[])[], stage: Point | undefined): Faced[] {
  const faced: Faced[] = [];
  for (const { frame, rows: members } of findBlocks(rows, stage)) {
    const depthOf = (i: number) => flatten(frame, rows[i][0]).v;
    const stageDepth = stage ? flatten({ ...frame, bend: 0 }, stage).v : -Infinity;
    // Parallel rows on both sides of the stage are one block, but face each other.
    for (const bank of cluster(members, depthOf, ROW_REACH)) {
      const sign = stageDepth > (depthOf(bank[0]) + depthOf(bank.at(-1)!)) / 2 + LEVEL ? -1 : 1;
      for (const i of bank) {
        const half = (rows[i].length - 1) >> 1;
        const [{ u, v }, next] = [flatten(frame, rows[i][half]), rows[i][half + 1]];
        const angle = frame.angle - (u * frame.bend) / (1 + frame.bend * v);
        const right = { x: sign * Math.cos(angle), y: sign * Math.sin(angle) };
        faced[i] = { seats: next && rightOf(right, rows[i][half], next) < 0 ? rows[i].toReversed() : rows[i], right };
      }
    }
  }
  return faced;
}
