// Moves the selection by keyboard, from one section, row, seat or drawing to another.
import { middleOf } from '../../../../../web/static/event/box.js';
import { distance } from '../geometry/plane';
import { focalKey, type Key, type Point, type Row } from '../model/design';
import { least } from '../model/least';
import { keysOfRow, type Selection } from '../model/selection';
import { boxOfSection, drawingsOn, keyOf, sectionsOn, shapeOf, type Plan } from './parts';
import { isSame, ROW, SEAT, SECTION, type Level } from './units';

/** A part that the keyboard can navigate to: its position, and the keys that select it. */
export interface Stop {
  at: Point;
  keys: Key[];
}

/** A step sideways counts this much more than one in the wanted direction. */
const SIDEWAYS = 2.5;

function stopOfRow(row: Row): Stop {
  const { seats } = row;
  const [a, b] = row.kind ? [seats[0], seats[seats.length >> 1]] : [seats[(seats.length - 1) >> 1], seats[seats.length >> 1]];
  return { at: { x: (a.x + b.x) / 2, y: (a.y + b.y) / 2 }, keys: keysOfRow(row) };
}

/** Returns the units of a level, in the order of the design. Tables and all that has no seats are on the level of sections. */
export function stopsOn(plan: Plan, level: Level): Stop[] {
  const sections = sectionsOn(plan);
  const rows = sections.flatMap((section) => section.rows).filter(({ seats }) => seats.length > 0);
  if (level === SEAT) return rows.flatMap(({ seats }) => seats.map((seat) => ({ at: seat, keys: [seat.seat_id] })));
  if (level === ROW) return rows.map(stopOfRow);
  return [
    ...sections.filter((section) => section.rows.some(({ kind, seats }) => !kind && seats.length > 0)).map((section) => ({ at: middleOf(boxOfSection(section)), keys: section.rows.flatMap(keysOfRow) })),
    ...rows.filter(({ kind }) => kind).map(stopOfRow),
    ...drawingsOn(plan).map((drawing) => ({ at: middleOf(shapeOf(drawing).box), keys: [keyOf(drawing)] })),
    ...[...plan.blocks].map(([key, box]) => ({ at: middleOf(box), keys: [key] })),
    ...plan.design.focalPoints.map((at, i) => ({ at, keys: [focalKey(i)] })),
  ];
}

/** A stop whose cost is infinite is out of reach. */
function cheapest(stops: readonly Stop[], cost: (stop: Stop) => number): Stop | undefined {
  const reachable = stops.filter((stop) => cost(stop) < Infinity);
  return reachable.length > 0 ? least(reachable, cost) : undefined;
}

export const nearestStop = (plan: Plan, at: Point): Stop | undefined => cheapest(stopsOn(plan, SECTION), (stop) => distance(stop.at, at));

const isIn = (selection: Selection) => (stop: Stop) => stop.keys.every((key) => selection.has(key));

/** Returns the stop next to the selected ones, in a direction of length 1. */
export function neighbour(stops: readonly Stop[], selection: Selection, { x, y }: Point): Stop | undefined {
  const from = cheapest(stops.filter(isIn(selection)), ({ at }) => -(at.x * x + at.y * y))?.at;
  return from && cheapest(stops, ({ at }) => {
    const [dx, dy] = [at.x - from.x, at.y - from.y];
    const [ahead, aside] = [dx * x + dy * y, Math.abs(dx * y - dy * x)];
    return ahead > 0.5 && ahead > aside / 4 ? ahead + SIDEWAYS * aside : Infinity;
  });
}

/** Returns the stop after the selected ones, or before them. It also reaches what lies in the middle of something else. */
export function following(stops: readonly Stop[], selection: Selection, step: 1 | -1): Stop | undefined {
  const exact = (stop: Stop) => isSame(stop.keys, selection);
  const from = stops.some(exact) ? exact : isIn(selection); // a selected section has its tables in it too
  const index = step > 0 ? stops.findLastIndex(from) : Math.max(0, stops.findIndex(from));
  return stops.at((index + step) % stops.length);
}
