// Snapping: to the edges and middles of what is near, or else to the grid.
import { boxAt } from '../../../../../web/static/event/box.js';
import { boxOfSeats } from '../geometry/bounds';
import type { Box } from '../geometry/plane';
import { focalKey, type Point } from '../model/design';
import { pick, type Selection } from '../model/selection';
import { boxOfSection, drawingsOn, keyOf, sectionsOn, shapeOf, type Plan } from './parts';

/** The least distance of grid lines, CSS pixels. */
const GRID_GAP = 12;
/** Only so many of the nearest targets count. In a stadium, some edge would otherwise be in line with every pixel. */
const NEAREST = 8;
/** Lines that differ by less than this are the same. */
const EPSILON = 1e-6;

/** Returns the distance of grid lines at a scale: 1, 2, 5, 10, 20 … units. */
export function gridStep(scale: number): number {
  let step = 1;
  for (let k = 0; step * scale < GRID_GAP; k++) step *= k % 3 === 1 ? 2.5 : 2;
  return step;
}

/** A line that shows what has been lined up. */
export type Guide = [from: Point, to: Point];

export interface Snapped {
  dx: number;
  dy: number;
  guides: Guide[];
}

export interface Magnets {
  targets: readonly Box[];
  /** The distance within which an edge or a middle snaps to a target. */
  reach: number;
  /** The distance of the grid's lines. */
  step: number;
}

const linesOf = (box: Box, axis: 'x' | 'y') => (axis === 'x' ? [(box.left + box.right) / 2, box.left, box.right] : [(box.top + box.bottom) / 2, box.top, box.bottom]);

const gapBetween = (a: Box, b: Box) => Math.hypot(Math.max(0, a.left - b.right, b.left - a.right), Math.max(0, a.top - b.bottom, b.top - a.bottom));

export const shifted = (box: Box, dx: number, dy: number): Box => ({ left: box.left + dx, top: box.top + dy, right: box.right + dx, bottom: box.bottom + dy });

/**
 * Returns how far to move a box so that an edge or its middle is in line with that of a target. On an axis with none in reach, `anchor`
 * goes to the grid.
 *
 * @param fixed  an axis on which it must not move
 */
export function snap(box: Box, anchor: Point, { targets, reach, step }: Magnets, fixed?: 'x' | 'y'): Snapped {
  const near = targets.map((target) => ({ target, gap: gapBetween(box, target) })).sort((a, b) => a.gap - b.gap).slice(0, NEAREST).map(({ target }) => target);
  const [x, y] = (['x', 'y'] as const).map((axis) => {
    if (axis === fixed) return { by: 0 };
    const matches = near.flatMap((target) => linesOf(target, axis).flatMap((line) => linesOf(box, axis).map((own) => ({ by: line - own, line, target }))));
    const best = matches.filter(({ by }) => Math.abs(by) <= reach).reduce<(typeof matches)[number] | undefined>((a, b) => (a && Math.abs(a.by) <= Math.abs(b.by) + EPSILON ? a : b), undefined);
    return best ?? { by: Math.round(anchor[axis] / step) * step - anchor[axis] };
  });
  const moved = shifted(box, x.by, y.by);
  const guides: Guide[] = [];
  if ('line' in x) guides.push([{ x: x.line, y: Math.min(moved.top, x.target.top) }, { x: x.line, y: Math.max(moved.bottom, x.target.bottom) }]);
  if ('line' in y) guides.push([{ x: Math.min(moved.left, y.target.left), y: y.line }, { x: Math.max(moved.right, y.target.right), y: y.line }]);
  return { dx: x.by, dy: y.by, guides };
}

/**
 * Returns the boxes that a moving selection can snap to. A section is one box, unless some of its seats are moving: then each of
 * its rows is one. Each table also has its own box.
 */
export function targetsOn(plan: Plan, moving: Selection): Box[] {
  const picked = pick(plan.design, moving);
  const [touched, followers] = [new Set(picked.rows.map(({ section }) => section)), new Set(picked.followers)];
  const seats = sectionsOn(plan).flatMap((section) => {
    if (touched.has(section)) return section.rows.map((row) => boxOfSeats(row.seats.filter(({ seat_id }) => !moving.has(seat_id))));
    const tables = section.rows.filter(({ kind }) => kind);
    return [...(tables.length < section.rows.length ? [boxOfSection(section)] : []), ...tables.map((row) => boxOfSeats(row.seats))];
  });
  return [
    ...seats.filter(({ left, right }) => left <= right),
    ...drawingsOn(plan).filter((drawing) => drawing.role !== 'table' && !moving.has(drawing.key) && !moving.has(keyOf(drawing)) && !followers.has(drawing)).map((drawing) => shapeOf(drawing).box),
    ...[...plan.blocks].filter(([key]) => !moving.has(key)).map(([, box]) => box),
    ...plan.design.focalPoints.filter((_, i) => !moving.has(focalKey(i))).map(({ x, y }) => boxAt(x, y)),
  ];
}
