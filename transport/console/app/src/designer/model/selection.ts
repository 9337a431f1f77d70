// A selection has the keys of seats, areas, drawings and focal points. A row or a section counts as selected when all its seats are.
import { focalKey, hasSeats, seatsOf, type Area, type Design, type Drawing, type Key, type Row, type Seat, type Section } from './design';
import { memo } from './memo';

/** Never mutate a selection: `pick` caches its results by the set's identity. */
export type Selection = ReadonlySet<Key>;

export const NOTHING: Selection = new Set();

export interface PickedRow {
  section: Section;
  row: Row;
  /** Those of its seats that are selected. */
  seats: readonly Seat[];
  /** Whether all seats of the row are selected. */
  complete: boolean;
}

/** What a selection stands for, in the order of the design. */
export interface Picked {
  seats: Seat[];
  /** Those with a selected seat. */
  rows: PickedRow[];
  /** Those whose seats are all selected. One without seats is selected with its outline. */
  sections: Section[];
  areas: Area[];
  /** Those that are selected themselves. */
  drawings: Drawing[];
  /** Drawings that are not selected, but belong to a fully selected section, row or area, and so move with it. */
  followers: Drawing[];
  /** Indexes into `Design.focalPoints`. */
  focalPoints: number[];
}

/** Resolves the keys of a selection to the parts of the design. */
export function pick(design: Design, selection: Selection): Picked {
  const drawings = design.drawings.filter(({ key }) => selection.has(key));
  const areas = design.areas.filter(({ area_id }) => selection.has(area_id));
  const [rows, seats] = [[] as PickedRow[], [] as Seat[]];
  const sections = selection.size === 0 ? [] : design.sections.filter((section) => {
    const here = pickRows(section, selection);
    for (const row of here.rows) {
      rows.push(row);
      for (const seat of row.seats) seats.push(seat); // flatMap takes many times as long
    }
    return hasSeats(section) ? here.complete : drawings.some(({ owner }) => owner === section.key);
  });
  const owners = new Set<Key | undefined>([...sections.map(({ key }) => key), ...rows.filter(({ complete }) => complete).map(({ row }) => row.key), ...areas.map(({ area_id }) => area_id)]);
  return {
    seats,
    rows,
    sections,
    areas,
    drawings,
    followers: design.drawings.filter(({ key, owner }) => owners.has(owner) && !selection.has(key)),
    focalPoints: [...design.focalPoints.keys()].filter((i) => selection.has(focalKey(i))),
  };
}

/** It is remembered, because the canvas, the panels and an edit all ask about the same selection. */
const pickRows = memo((section: Section, selection: Selection) => {
  const all = section.rows.map((row): PickedRow => {
    const seats = row.seats.filter(({ seat_id }) => selection.has(seat_id));
    const complete = seats.length === row.seats.length;
    return { section, row, seats: complete ? row.seats : seats, complete };
  });
  return { rows: all.filter(({ seats }) => seats.length > 0), complete: all.every(({ complete }) => complete) };
});

export const keysOfRow = (row: Row): Key[] => row.seats.map(({ seat_id }) => seat_id);

/** Returns the keys that select a section: those of its seats or, if it has none, of its outlines. */
export function keysOfSection(design: Design, section: Section): Key[] {
  const seats = seatsOf(section).map(({ seat_id }) => seat_id);
  return seats.length > 0 ? seats : design.drawings.filter(({ owner }) => owner === section.key).map(({ key }) => key);
}

/** Returns the keys of everything on a floor. A focal point is on all floors. */
export function keysOnFloor(design: Design, floor: string): Key[] {
  return [
    ...design.sections.filter((section) => section.floor === floor).flatMap((section) => keysOfSection(design, section)),
    ...design.areas.filter((area) => area.floor === floor).map(({ area_id }) => area_id),
    ...design.drawings.filter((drawing) => !drawing.owner && [floor, ''].includes(drawing.floor)).map(({ key }) => key),
    ...design.focalPoints.map((_, i) => focalKey(i)),
  ];
}

/** Returns the floor of the first selected part that is on a single one. */
export function floorOf({ rows, areas, drawings }: Picked): string | undefined {
  return rows[0]?.section.floor ?? areas[0]?.floor ?? drawings.find(({ floor }) => floor)?.floor;
}
