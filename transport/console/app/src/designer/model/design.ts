// What the designer edits: a chart in the map's units, whose parts refer to each other by keys instead of names.
//
// A design is immutable. An edit returns a new one that shares every section and row that it has not changed, so undo is a list of
// designs, and whatever is computed from a section can be cached by its identity. It has no recipes: geometry/block.ts recovers a
// row's spacing and curve from its seats, so the straight and curved rows of an imported chart are as editable as drawn ones.
import type { Api } from '../../api/types';

/** Identifies a part of a design. The key of a seat or an area is its id. Other keys begin with #, which no id does. */
export type Key = string;

export interface Point {
  readonly x: number;
  readonly y: number;
}

export type Category = Readonly<Api['ChartCategory']>;

/** Its category is '' until it has one. */
export type Seat = Readonly<Api['ChartSeat']> & Point;

export interface Row {
  readonly key: Key;
  /** Rows of a section with the same name are parts of one row, and are published as such. */
  readonly name: string;
  readonly kind?: 'table' | 'booth' | 'box';
  readonly whole?: boolean;
  readonly view?: string;
  /** From one end to the other. */
  readonly seats: readonly Seat[];
}

export interface Section {
  readonly key: Key;
  readonly name: string;
  readonly display_name?: string;
  readonly unnamed?: boolean;
  readonly floor: string;
  readonly view?: string;
  /** Where its name stands. Without it, the server takes the middle of its seats. */
  readonly anchor?: Point;
  readonly rows: readonly Row[];
}

export type Area = Readonly<Api['ChartArea']> & Point & { readonly floor: string };

export interface Drawing extends Readonly<Omit<Api['ChartDrawing'], 'section' | 'row' | 'area_id' | 'floor' | 'points'>> {
  readonly key: Key;
  /** The section, row or area that it is the shape of, by its role. */
  readonly owner?: Key;
  /** '': every floor. A drawing with an owner is on the owner's floor. */
  readonly floor: string;
  readonly points?: readonly Point[];
}

/** A picture of the venue's plan to draw over. It is never published. `x` and `y` are its centre. */
export interface Tracing extends Point {
  /** The name of the picture in the draft. */
  readonly picture: string;
  readonly floor: string;
  readonly width: number;
  readonly height: number;
  /** Degrees, clockwise. */
  readonly rotation: number;
  readonly opacity: number;
}

export interface Design {
  readonly name: string;
  /** The factor from the chart's coordinates to the map's units, in which neighbouring seats are about SEAT_PITCH apart. */
  readonly unit: number;
  /** At least one. The only floor of a chart without floors is ''. */
  readonly floors: readonly string[];
  readonly categories: readonly Category[];
  readonly sections: readonly Section[];
  readonly areas: readonly Area[];
  /** In the order of painting. */
  readonly drawings: readonly Drawing[];
  readonly focalPoints: readonly Point[];
  /** At most one for each floor. */
  readonly tracings: readonly Tracing[];
  /** The seats that shared their label with another in the stored chart. The server accepts that, so it must not prevent publishing. */
  readonly storedDoubles?: readonly Key[];
}

export function emptyDesign(name = ''): Design {
  return { name, unit: 1, floors: [''], categories: [], sections: [], areas: [], drawings: [], focalPoints: [], tracings: [] };
}

export const focalKey = (index: number): Key => `#focal-${index}`;

/** Like `map`, but it returns the list itself if no item changes, and leaves out items that become undefined. */
export function mapShared<T>(list: readonly T[], change: (item: T, index: number) => T | undefined): readonly T[] {
  const changed = list.map(change);
  return changed.every((item, i) => item === list[i]) ? list : changed.filter((item) => item !== undefined);
}

/** Returns an object with some fields replaced, or the object itself if they have these values. */
export function withFields<T extends object>(object: T, fields: Partial<T>): T {
  return Object.entries(fields).every(([name, value]) => object[name as keyof T] === value) ? object : { ...object, ...fields };
}

export function mapSections(design: Design, change: (section: Section) => Section | undefined): Design {
  return withFields(design, { sections: mapShared(design.sections, change) });
}

export function mapRows(design: Design, change: (row: Row, section: Section) => Row | undefined): Design {
  return mapSections(design, (section) => withFields(section, { rows: mapShared(section.rows, (row) => change(row, section)) }));
}

export function mapSeats(design: Design, change: (seat: Seat) => Seat | undefined): Design {
  return mapRows(design, (row) => withFields(row, { seats: mapShared(row.seats, change) }));
}

export function mapAreas(design: Design, change: (area: Area) => Area | undefined): Design {
  return withFields(design, { areas: mapShared(design.areas, change) });
}

export function mapDrawings(design: Design, change: (drawing: Drawing) => Drawing | undefined): Design {
  return withFields(design, { drawings: mapShared(design.drawings, change) });
}

export const seatsOf = (section: Section): Seat[] => section.rows.flatMap((row) => row.seats);

export const hasSeats = (section: Section): boolean => section.rows.some(({ seats }) => seats.length > 0);

export const countSeats = (design: Design): number => design.sections.reduce((n, { rows }) => rows.reduce((m, row) => m + row.seats.length, n), 0);
