// The room that the parts of a design take.
import { boxAt, grown, union } from '../../../../../web/static/event/box.js';
import { geometry } from '../../../../../web/static/event/drawings.js';
import { SEAT_PITCH } from '../../../../../web/static/event/units.js';
import type { Design, Drawing, Point } from '../model/design';
import type { Picked } from '../model/selection';
import { boxAround, type Box } from './plane';

/** Returns a drawing's outline as the map has it, rotated. */
export const outlineOf = (drawing: Drawing): [number, number][] => geometry(drawing, 1).points;

export const boxOfDrawing = (drawing: Drawing): Box => geometry(drawing, 1).box;

/** Returns the box around what is picked, with its shapes. A seat takes a square of SEAT_PITCH. */
export function boxOfPicked(design: Design, { seats, areas, drawings, followers, focalPoints }: Picked): Box | undefined {
  const points: Point[] = [...areas, ...focalPoints.map((i) => design.focalPoints[i])];
  const boxes = [...[...drawings, ...followers].map(boxOfDrawing), ...points.map(({ x, y }) => boxAt(x, y))];
  if (seats.length > 0) boxes.push(grown(boxAround(seats), SEAT_PITCH / 2));
  return boxes.reduce(union, null as Box | null) ?? undefined;
}
