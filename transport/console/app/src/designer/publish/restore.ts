// Puts seats and standing areas of a published version back into a design, with their ids, labels and categories.
import type { Api } from '../../api/types';
import type { Edited } from '../edits/edit';
import { move } from '../edits/move';
import { apply, degrees, distance, heading, shift, type Motion } from '../geometry/plane';
import { fromChart, LENGTHS } from '../model/chart';
import { mapAreas, mapRows, mapSections, seatsOf, type Area, type Design, type Row, type Seat, type Section } from '../model/design';
import { namesOf } from '../model/names';
import { unitBeside } from './places';

/** Smaller angles come from the rounding of published coordinates, degrees. */
const LEAST_TURN = 0.5;

/** An area that the design still has gets at least the capacity that it has in the version. */
export function restore(design: Design, version: Api['Chart'], ids: Iterable<string>): Edited {
  const wanted = new Set(ids);
  const old = inUnit(fromChart(version), unitBeside(design.unit, version));
  const present = new Map(design.sections.flatMap(seatsOf).map((seat) => [seat.seat_id, seat]));
  let next = design;
  for (const section of old.sections) {
    for (const row of section.rows) {
      const missing = row.seats.filter(({ seat_id }) => wanted.has(seat_id) && !present.has(seat_id));
      if (missing.length > 0) next = withCategories(restoreSeats(next, old, section, row, missing, present), old, missing);
    }
  }
  for (const area of old.areas) if (wanted.has(area.area_id)) next = restoreArea(next, old, area);
  return { design: next, selection: wanted };
}

function inUnit(design: Design, unit: number): Design {
  const factor = unit / design.unit;
  return factor === 1 ? design : { ...JSON.parse(JSON.stringify(design), (name, value) => (LENGTHS.some((length) => length === name) ? value * factor : value)), unit };
}

type Present = ReadonlyMap<string, Seat>;

/** Returns how the seats nearest to one have been moved and turned since, so that it can rejoin them. */
function motionNear(seat: Seat, survivors: readonly Seat[], present: Present): Motion {
  const [a, b] = survivors.toSorted((p, q) => distance(p, seat) - distance(q, seat));
  if (!a) return shift(0, 0);
  const now = present.get(a.seat_id)!;
  const turn = b ? degrees(heading(now, present.get(b.seat_id)!) - heading(a, b)) : 0;
  const turned = { mirrored: false, turn: Math.abs(turn) < LEAST_TURN ? 0 : turn, dx: 0, dy: 0 };
  const at = apply(turned, a);
  return { ...turned, dx: now.x - at.x, dy: now.y - at.y };
}

function restoreSeats(design: Design, old: Design, section: Section, row: Row, missing: readonly Seat[], present: Present): Design {
  const survives = ({ seat_id }: Seat) => present.has(seat_id);
  const siblings = row.seats.filter(survives);
  if (siblings.length > 0) return missing.reduce((next, seat) => rejoinRow(next, seat, row, siblings, present), design);

  const neighbours = seatsOf(section).filter(survives);
  const ids = new Set(neighbours.map(({ seat_id }) => seat_id));
  const home = design.sections.find((other) => seatsOf(other).some(({ seat_id }) => ids.has(seat_id))) ?? design.sections.find(({ name }) => name === section.name);
  const [floored, floor] = home ? [design, home.floor] : withFloor(design, section.floor);
  const added = { ...row, seats: missing };
  const sections = home ? mapSections(design, (other) => (other === home ? { ...home, rows: withRow(home, added, section) } : other)).sections : [...design.sections, { ...section, floor, rows: [added] }];
  const shapes = old.drawings.filter(({ owner }) => owner === row.key || (!home && owner === section.key)).map((drawing) => ({ ...drawing, floor }));
  const restored = { ...floored, sections, drawings: shapes.length > 0 ? [...design.drawings, ...shapes] : design.drawings };
  return neighbours.length > 0 ? move(restored, new Set(missing.map(({ seat_id }) => seat_id)), motionNear(missing[0], neighbours, present)) : restored;
}

/** Inserts a restored row before the first row that followed it in the old section, or else at the end. */
function withRow({ rows }: Section, row: Row, old: Section): readonly Row[] {
  const later = new Set(old.rows.slice(old.rows.findIndex(({ key }) => key === row.key) + 1).map(({ name }) => name));
  const at = rows.findIndex(({ name }) => later.has(name));
  return rows.toSpliced(at < 0 ? rows.length : at, 0, row);
}

/** Puts a seat into the row of its nearest sibling, at the place where it lengthens the row least. */
function rejoinRow(design: Design, seat: Seat, old: Row, siblings: readonly Seat[], present: Present): Design {
  const nearest = siblings.reduce((best, other) => (distance(other, seat) < distance(best, seat) ? other : best));
  const placed = { ...seat, ...apply(motionNear(seat, siblings, present), seat) };
  return mapRows(design, (row) => {
    const { seats } = row;
    if (!seats.some(({ seat_id }) => seat_id === nearest.seat_id)) return row;
    const gap = (a?: Seat, b?: Seat) => (a && b ? distance(a, b) : 0);
    const detours = Array.from({ length: seats.length + 1 }, (_, i) => gap(seats[i - 1], placed) + gap(placed, seats[i]) - gap(seats[i - 1], seats[i]));
    const at = seats.length === 1 ? Number(old.seats.indexOf(seat) > old.seats.indexOf(nearest)) : detours.indexOf(Math.min(...detours));
    return { ...row, seats: seats.toSpliced(at, 0, placed) };
  });
}

function restoreArea(design: Design, old: Design, area: Area): Design {
  const isIt = ({ area_id }: Area) => area_id === area.area_id;
  if (design.areas.some(isIt)) return mapAreas(design, (other) => (isIt(other) && other.capacity < area.capacity ? { ...other, capacity: area.capacity } : other));
  const [floored, floor] = withFloor(design, area.floor);
  const shapes = old.drawings.filter(({ owner }) => owner === area.area_id).map((drawing) => ({ ...drawing, floor }));
  const areas = [...design.areas, { ...area, floor, name: namesOf(design.areas).take(area.name) }];
  return withCategories({ ...floored, areas, drawings: [...design.drawings, ...shapes] }, old, [area]);
}

/**
 * Returns the design and the floor for a restored part, and recreates a deleted floor. The unnamed floor '' cannot exist beside
 * named ones, so the first floor is used if the version or the design has no named floors.
 */
function withFloor(design: Design, floor: string): [Design, string] {
  if (design.floors.includes(floor)) return [design, floor];
  return floor && design.floors[0] ? [{ ...design, floors: [...design.floors, floor] }, floor] : [design, design.floors[0]];
}

function withCategories(design: Design, old: Design, places: readonly { category: string }[]): Design {
  const lacking = old.categories.filter(({ name }) => places.some(({ category }) => category === name) && !design.categories.some((other) => other.name === name));
  return lacking.length > 0 ? { ...design, categories: [...design.categories, ...lacking] } : design;
}
