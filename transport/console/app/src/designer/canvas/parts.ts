// Bounding boxes and hit testing for the parts of a floor: sections, seats, areas, drawings and focal points.
import { boxAt, overlaps, union } from '../../../../../web/static/event/box.js';
import { geometry } from '../../../../../web/static/event/drawings.js';
import { contains, crosses } from '../../../../../web/static/map/layout/polygon.js';
import { boxOfSeats } from '../geometry/bounds';
import { boxAround, distance, inside, type Box } from '../geometry/plane';
import { focalKey, hasSeats, type Design, type Drawing, type Key, type Point, type Seat, type Section } from '../model/design';
import { memo } from '../model/memo';

/** A floor of a design. */
export interface Plan {
  design: Design;
  floor: string;
  /** The blocks that stand for areas without a shape. */
  blocks: ReadonlyMap<Key, Box>;
  seatRadius: number;
}

export const shapeOf = memo((drawing: Drawing): { points: [number, number][]; box: Box; x: number; y: number; width: number; height: number } => geometry(drawing, 1));

/** The box of a section without seats is empty, and overlaps nothing. */
export const boxOfSection = memo(({ rows }: Section): Box => rows.map(({ seats }) => boxOfSeats(seats)).reduce(union, boxAround([])));

export const sectionsOn = ({ design, floor }: Plan): Section[] => design.sections.filter((section) => section.floor === floor);

export const drawingsOn = ({ design, floor }: Plan): Drawing[] => design.drawings.filter((drawing) => drawing.floor === floor || drawing.floor === '');

const sectionsIn = (plan: Plan, box: Box) => sectionsOn(plan).filter((section) => overlaps(boxOfSection(section), box));

/** An area is selected by its shape. */
export const keyOf = (drawing: Drawing): Key => (drawing.role === 'area' && drawing.owner) || drawing.key;

/** Returns the box around all that is on a floor, with its tracing. */
export function boxOfFloor(plan: Plan): Box | undefined {
  const { focalPoints, tracings } = plan.design;
  const traced = tracings.filter(({ floor }) => floor === plan.floor).map(({ x, y, width, height, rotation }) => geometry({ x, y, width, height, rotation }, 1).box);
  const boxes = [...sectionsOn(plan).map(boxOfSection), ...drawingsOn(plan).map((drawing) => shapeOf(drawing).box), ...plan.blocks.values(), ...traced, ...focalPoints.map(({ x, y }) => boxAt(x, y))];
  const all = boxes.reduce(union, boxAround([]));
  return all.left <= all.right ? all : undefined;
}

export function nearestSeat(plan: Plan, at: Point, reach: number): Seat | undefined {
  let [best, least]: [Seat | undefined, number] = [undefined, reach ** 2];
  for (const { rows } of sectionsIn(plan, boxAt(at.x, at.y, reach))) {
    for (const { seats } of rows) {
      for (const seat of seats) {
        const squared = (seat.x - at.x) ** 2 + (seat.y - at.y) ** 2;
        if (squared <= least) [best, least] = [seat, squared];
      }
    }
  }
  return best;
}

/** Reports whether seats stand on a shape, as on the outline of a section or of the hall. */
export function liesUnderSeats(plan: Plan, drawing: Drawing): boolean {
  const { points, box } = shapeOf(drawing);
  const covered = (seat: Seat) => inside(box, seat) && contains(points, seat.x, seat.y);
  return drawing.kind !== 'line' && sectionsIn(plan, box).some(({ rows }) => rows.some(({ seats }) => seats.some(covered)));
}

function touches(drawing: Drawing, { x, y }: Point, reach: number): boolean {
  const { points, box } = shapeOf(drawing);
  const near = boxAt(x, y, reach + (drawing.stroke_width ?? 0) / 2);
  if (!overlaps(box, near)) return false;
  if (drawing.kind === 'line') return points.some((point, i) => i > 0 && crosses([points[i - 1], point], near));
  const hollow = drawing.stroke && !drawing.fill && !drawing.role && !drawing.text;
  return crosses(points, near) || (!hollow && contains(points, x, y));
}

/**
 * Returns the seat, area or drawing at a point. Of several shapes it takes the smallest, so that none hides another.
 *
 * @param reach  how far the point may be beside it
 */
export function hitAt(plan: Plan, at: Point, reach: number): Key | undefined {
  const seat = nearestSeat(plan, at, Math.max(reach, 2 * plan.seatRadius));
  if (seat && distance(seat, at) <= plan.seatRadius) return seat.seat_id;
  const size = (drawing: Drawing) => (drawing.kind === 'line' ? 0 : shapeOf(drawing).width * shapeOf(drawing).height);
  const [shape] = drawingsOn(plan).filter((drawing) => touches(drawing, at, reach)).reverse().sort((a, b) => size(a) - size(b));
  const block = [...plan.blocks].find(([, box]) => inside(box, at))?.[0];
  return block ?? (seat && (!shape || liesUnderSeats(plan, shape)) ? seat.seat_id : shape && keyOf(shape));
}

export function focalAt({ focalPoints }: Design, at: Point, reach: number): Key | undefined {
  const index = focalPoints.findLastIndex((point) => distance(point, at) <= reach);
  return index < 0 ? undefined : focalKey(index);
}

/** Returns what a marquee selects: the seats in it, or all of their rows, and whatever else it encloses. */
export function keysWithin(plan: Plan, box: Box, wholeRows: boolean): Key[] {
  const encloses = (other: Box) => inside(box, { x: other.left, y: other.top }) && inside(box, { x: other.right, y: other.bottom });
  const seats = sectionsIn(plan, box).flatMap(({ rows }) => rows).flatMap((row) => {
    const within = row.seats.filter((seat) => inside(box, seat));
    return wholeRows && within.length > 0 ? row.seats : within;
  });
  // A table's top and a section's outline follow their seats.
  const seated = new Set<Key | undefined>(sectionsOn(plan).filter(hasSeats).map(({ key }) => key));
  const shapes = drawingsOn(plan).filter((drawing) => !(drawing.role === 'table' && drawing.owner) && !seated.has(drawing.owner) && encloses(shapeOf(drawing).box));
  return [
    ...seats.map(({ seat_id }) => seat_id),
    ...shapes.map(keyOf),
    ...[...plan.blocks].filter(([, block]) => encloses(block)).map(([key]) => key),
    ...plan.design.focalPoints.flatMap((point, i) => (inside(box, point) ? [focalKey(i)] : [])),
  ];
}
