// Where a traced picture lies, and how two points scale and level it.
import { middleOf } from '../../../../../web/static/event/box.js';
import { SEAT_PITCH } from '../../../../../web/static/event/units.js';
import { apply, degrees, distance, heading, leastAngle, rotation as turning, type Box } from '../geometry/plane';
import type { Point, Tracing } from '../model/design';
import { METRE } from '../tools/metres';

export type Placement = Pick<Tracing, 'x' | 'y' | 'width' | 'height' | 'rotation'>;

export interface Size {
  width: number;
  height: number;
}

export type Unit = 'seats' | 'metres';

/** Returns a length in the map's units. Seats count from the middle of the first to the middle of the last. */
export const lengthOf = (amount: number, unit: Unit): number => (unit === 'seats' ? (amount - 1) * SEAT_PITCH : amount * METRE);

/** Places a picture in the middle of a box, with a margin. */
export function fitted({ width, height }: Size, box: Box): Placement {
  const factor = 0.9 * Math.min((box.right - box.left) / width, (box.bottom - box.top) / height);
  return { ...middleOf(box), width: factor * width, height: factor * height, rotation: 0 };
}

/** Converts a place on the picture, in parts of its width from its centre, to one in the design. */
export function fromPicture(placement: Placement, { x, y }: Point): Point {
  return apply(turning(placement, placement.rotation), { x: placement.x + x * placement.width, y: placement.y + y * placement.width });
}

export function toPicture(placement: Placement, point: Point): Point {
  const { x, y } = apply(turning(placement, -placement.rotation), point);
  return { x: (x - placement.x) / placement.width, y: (y - placement.y) / placement.width };
}

export function cornersOf(placement: Placement): Point[] {
  const half = placement.height / placement.width / 2;
  return [[-0.5, -half], [0.5, -half], [0.5, half], [-0.5, half]].map(([x, y]) => fromPicture(placement, { x, y }));
}

/**
 * Scales a picture so that what is now at two different points is `length` apart. The middle between them stays in place.
 * With `level`, the picture also makes the smallest turn that brings them to the same height.
 */
export function scaledBy(placement: Placement, a: Point, b: Point, length: number, level: boolean): Placement {
  const [factor, pivot] = [length / distance(a, b), { x: (a.x + b.x) / 2, y: (a.y + b.y) / 2 }];
  const turn = level ? -leastAngle(degrees(heading(a, b)), 180) : 0;
  const centre = { x: pivot.x + factor * (placement.x - pivot.x), y: pivot.y + factor * (placement.y - pivot.y) };
  return { ...apply(turning(pivot, turn), centre), width: factor * placement.width, height: factor * placement.height, rotation: leastAngle(placement.rotation + turn, 360) };
}
