// Outlines and bounding boxes of the parts of a design.
import { boxAt, grown, union } from '../../../../../web/static/event/box.js';
import { readChart } from '../../../../../web/static/event/chart.js';
import { geometry } from '../../../../../web/static/event/drawings.js';
import { SEAT_PITCH } from '../../../../../web/static/event/units.js';
import type { Area, Design, Drawing, Key, Point } from '../model/design';
import { memo } from '../model/memo';
import type { Picked } from '../model/selection';
import { boxAround, type Box } from './plane';

/** Returns a drawing's outline as the map has it, rotated. */
export const outlineOf = (drawing: Drawing): [number, number][] => geometry(drawing, 1).points;

export const boxOfDrawing = (drawing: Drawing): Box => geometry(drawing, 1).box;

const blocksOf = memo((areas: readonly Area[]) => new Map(readChart({ areas }).areas.map(({ id, box }) => [id, box])));
export const ownersOf = memo((drawings: readonly Drawing[]) => new Set<Key | undefined>(drawings.map(({ owner }) => owner)));

/** Returns the block that the map draws for an area without a shape, or undefined if the area has a shape. */
export const blockOfArea = (design: Design, { area_id }: Area): Box | undefined => (ownersOf(design.drawings).has(area_id) ? undefined : blocksOf(design.areas).get(area_id));

/** A seat takes a square of SEAT_PITCH. */
export const boxOfSeats = (seats: readonly Point[]): Box => grown(boxAround(seats), SEAT_PITCH / 2);

export const boxOfBoxes = (boxes: readonly Box[]): Box | undefined => boxes.reduce(union, null as Box | null) ?? undefined;

/** Returns the box around what is picked, with its shapes. */
export function boxOfPicked(design: Design, { seats, areas, drawings, followers, focalPoints }: Picked): Box | undefined {
  return boxOfBoxes([
    ...[...drawings, ...followers].map(boxOfDrawing),
    ...areas.flatMap((area) => blockOfArea(design, area) ?? []),
    ...focalPoints.map((i) => boxAt(design.focalPoints[i].x, design.focalPoints[i].y)),
    ...(seats.length > 0 ? [boxOfSeats(seats)] : []),
  ]);
}
