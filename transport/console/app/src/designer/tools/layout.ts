// Computes the positions of the seats that a click or a drag adds. Angles are in degrees: at 0 the seats face the top, and at 90
// the right. In a `Frame`, u runs along the rows and v from front to back.
import { boxAt, middleOf, union } from '../../../../../web/static/event/box.js';
import { SEAT_PITCH } from '../../../../../web/static/event/units.js';
import { layBlock, type BlockPlan, type Shape } from '../edits/add';
import { stageOn } from '../edits/focus';
import { flatten, place, type Frame } from '../geometry/block';
import { boxOfDrawing } from '../geometry/bounds';
import { boxAround, distance, radians, type Box } from '../geometry/plane';
import { layTable, type TablePlan } from '../geometry/table';
import type { Design, Point } from '../model/design';
import { MOST, type Facing } from './settings';

const ANGLES = { up: 0, right: 90, down: 180, left: 270 };
/** Between the lines of a box, and from the middle of a chair to the wall. */
const BOX_LINE = 1.3 * SEAT_PITCH;
const BOX_WALL = 0.8 * SEAT_PITCH;
/** Between the middles of the chairs of two tables, back to back. */
const TABLE_GAP = 2.4 * SEAT_PITCH;

export const straight = ({ x, y }: Point, angle: number): Frame => ({ x, y, angle: radians(angle), bend: 0 });

/** Returns how many things stand along a length, with one at each end. */
export const along = (length: number, step: number, most: number) => Math.min(most, Math.round(Math.abs(length) / step) + 1);

function boxOfStage(design: Design, floor: string): Box | undefined {
  const [stage, { focalPoints }] = [stageOn(design, floor), design];
  return stage ? boxOfDrawing(stage) : focalPoints[0] && boxAt(focalPoints[0].x, focalPoints[0].y);
}

const sideways = ({ left, right }: Box, { x }: Point) => (x < left ? ANGLES.right : x > right ? ANGLES.left : undefined);

/** Returns the angle of rows at a place. They turn sideways only beside the stage, so the wings of the stalls face as their middle does. */
export function angleOfRows(design: Design, floor: string, facing: Facing, at: Point): number {
  if (facing !== 'stage') return ANGLES[facing];
  const stage = boxOfStage(design, floor);
  if (!stage || at.y > stage.bottom) return ANGLES.up;
  return at.y < stage.top ? ANGLES.down : (sideways(stage, at) ?? ANGLES.up);
}

/** Returns the angle of a box. One that is to the left or right of all rows and the stage faces across the house. */
export function angleOfBox(design: Design, floor: string, facing: Facing, at: Point): number {
  const rows = design.sections.flatMap((section) => section.rows).filter(({ kind, seats }) => !kind && seats.length > 0);
  const house = boxAround(rows.flatMap(({ seats }) => [seats[0], seats.at(-1)!]));
  const across = facing === 'stage' && rows.length > 0 ? sideways(union(house, boxOfStage(design, floor) ?? house), at) : undefined;
  return across ?? angleOfRows(design, floor, facing, at);
}

/** Returns the block that fills a rectangle. Its longest row and its number of rows are measured from the corner `from`. */
export function blockIn(plan: BlockPlan, from: Point, to: Point, angle: number): Point[][] {
  const frame = straight(from, angle);
  const { u, v } = flatten(frame, to);
  const rows = along(v, plan.rowSpacing, MOST.rows);
  const wider = 2 * Math.max(0, Math.trunc(plan.widen * (rows - 1)));
  const lengthOf = (seats: number) => (seats + wider - 1) * plan.spacing + plan.aisles.filter((after) => after < seats).length * plan.aisleWidth;
  let seats = 1;
  while (seats < MOST.seats && lengthOf(seats + 1) <= Math.abs(u) + plan.spacing / 2) seats++;
  const filling = { ...plan, rows, seats };
  const bulge = -layBlock({ ...filling, rows: 1 }, { x: 0, y: 0 })[0][0].y; // how far the ends of a curved row reach forward
  const front = { u: (Math.sign(u) * lengthOf(seats)) / 2, v: (v < 0 ? (1 - rows) * plan.rowSpacing : 0) + Math.max(0, bulge) };
  return layBlock(filling, place(frame, front), angle);
}

/** Returns a row that begins at `from`, and whose seats are `spacing` apart. */
export function rowAlong(from: Point, to: Point, spacing: number): Point[] {
  const length = distance(from, to);
  const seats = along(length, spacing, MOST.seats);
  if (seats === 1) return [from];
  const step = spacing / length;
  return Array.from({ length: seats }, (_, i) => ({ x: from.x + i * step * (to.x - from.x), y: from.y + i * step * (to.y - from.y) }));
}

export interface LaidBox {
  /** Line by line, from the front. */
  lines: Point[][];
  wall: Shape;
}

export function layBox(lines: number, chairs: number, middle: Point, angle: number): LaidBox {
  const frame = straight(middle, angle);
  const chair = (line: number, i: number) => place(frame, { u: (i - (chairs - 1) / 2) * SEAT_PITCH, v: (line - (lines - 1) / 2) * BOX_LINE });
  const [length, depth] = [(chairs - 1) * SEAT_PITCH + 2 * BOX_WALL, (lines - 1) * BOX_LINE + 2 * BOX_WALL];
  const [width, height] = angle % 180 === 0 ? [length, depth] : [depth, length];
  return {
    lines: Array.from({ length: lines }, (_, line) => Array.from({ length: chairs }, (_, i) => chair(line, i))),
    wall: { kind: 'rect', role: 'table', x: middle.x, y: middle.y, width, height, corner_radius: BOX_WALL / 2 },
  };
}

/** Returns the box whose wall comes nearest to a rectangle. */
export function boxIn(from: Point, to: Point, angle: number): LaidBox {
  const { u, v } = flatten(straight(from, angle), to);
  const inner = (length: number) => Math.max(0, Math.abs(length) - 2 * BOX_WALL);
  return layBox(along(inner(v), BOX_LINE, MOST.boxLines), along(inner(u), SEAT_PITCH, MOST.boxChairs), middleOf(boxAround([from, to])), angle);
}

/** Returns the middles of a grid of tables, in reading order. One is at `from`, and the grid grows towards `to`. */
export function tableGrid(plan: TablePlan, from: Point, to: Point): Point[] {
  const { width, height, chairs } = layTable(plan);
  const reach = (axis: 'x' | 'y', top: number) => Math.max(top / 2, ...chairs.map((chair) => (plan.shape === 'round' ? Math.hypot(chair.x, chair.y) : Math.abs(chair[axis]))));
  const line = (axis: 'x' | 'y', top: number) => {
    const [step, length] = [2 * reach(axis, top) + TABLE_GAP, to[axis] - from[axis]];
    return Array.from({ length: along(length, step, MOST.tablesInLine) }, (_, i) => from[axis] + Math.sign(length) * i * step).sort((a, b) => a - b);
  };
  return line('y', height).flatMap((y) => line('x', width).map((x) => ({ x, y })));
}
