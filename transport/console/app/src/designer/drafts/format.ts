// A design as drafts store it. The server does not interpret it, so it may come from another release or from another application.
import type { Design, Section } from '../model/design';

/** Raise it when an earlier release would misread a design, or would lose a part of it. */
export const FORMAT = 1;

/** Identifies a state of the work. After a lost response, an editor uses it to check whether the stored draft is its own. */
export interface Stamp {
  /** Random, for each opening of the designer. */
  writer: string;
  /** Rises with each change. */
  serial: number;
}

export class UnreadableDesign extends Error {
  /** @param newer  a later release has written it */
  constructor(readonly newer: boolean) {
    super(newer ? 'the design has a newer format' : 'the design is malformed');
  }
}

type Check = (value: unknown) => boolean;

const text: Check = (value) => typeof value === 'string';
const number: Check = Number.isFinite;
const optional = (check: Check): Check => (value) => value === undefined || check(value);
const listOf = (check: Check): Check => (value) => Array.isArray(value) && value.every(check);
const oneOf = (...checks: Check[]): Check => (value) => checks.some((check) => check(value));
const among = (...values: unknown[]): Check => (value) => values.includes(value);
const nonEmpty = (check: Check): Check => (value) => check(value) && (value as unknown[]).length > 0;

function fields(checks: Record<string, Check>): Check {
  const entries = Object.entries(checks);
  return (value) => typeof value === 'object' && value !== null && entries.every(([name, check]) => check((value as Record<string, unknown>)[name]));
}

// These check what the designer relies on. Whether a design can be published is for problems/ to say.
const [maybeText, maybeNumber] = [optional(text), optional(number)];
const POINT = { x: number, y: number };
const BOX = { ...POINT, width: number, height: number };
const DRAWING = {
  key: text, floor: text, owner: maybeText, role: maybeText, text: maybeText, fill: maybeText, stroke: maybeText, text_color: maybeText,
  rotation: maybeNumber, opacity: maybeNumber, corner_radius: maybeNumber, stroke_width: maybeNumber, text_size: maybeNumber,
};
const seat = fields({ ...POINT, seat_id: text, number: text, category: text, view: maybeText });
const row = fields({ key: text, name: text, kind: among(undefined, 'table', 'booth', 'box'), view: maybeText, seats: listOf(seat) });
const drawing = oneOf(
  fields({ ...DRAWING, ...BOX, kind: among('rect', 'ellipse', 'icon', 'image'), icon: maybeText, url: maybeText }),
  fields({ ...DRAWING, kind: among('polygon', 'line'), points: nonEmpty(listOf(fields(POINT))) }),
  fields({ ...DRAWING, ...POINT, kind: among('text') }),
);
const isDesign = fields({
  name: text,
  unit: (value) => number(value) && (value as number) > 0,
  floors: nonEmpty(listOf(text)),
  categories: listOf(fields({ name: text, display_name: maybeText, color: maybeText })),
  sections: listOf(fields({ key: text, name: text, display_name: maybeText, floor: text, view: maybeText, anchor: optional(fields(POINT)), rows: listOf(row) })),
  areas: listOf(fields({ ...POINT, area_id: text, name: text, category: text, capacity: number, floor: text })),
  drawings: listOf(drawing),
  focalPoints: listOf(fields(POINT)),
  tracings: listOf(fields({ ...BOX, picture: text, floor: text, rotation: number, opacity: number })),
  storedDoubles: optional(listOf(text)),
});
const isStamp = fields({ writer: text, serial: number });

/** Returns the design in a draft's field `design`, or throws an `UnreadableDesign`. */
export function readDesign(stored: Record<string, unknown>): Design {
  const { format, stamp: _, ...design } = stored;
  if (format !== FORMAT || !isDesign(design)) throw new UnreadableDesign(typeof format === 'number' && format > FORMAT);
  return design as unknown as Design;
}

export const readStamp = ({ stamp }: Record<string, unknown>) => (isStamp(stamp) ? (stamp as Stamp) : undefined);

const utf8 = (json: string) => new TextEncoder().encode(json);

/** A stadium has 5 MB of JSON, of which an edit changes a few sections. */
const encoded = new WeakMap<Section, Uint8Array>();

function bytesOf(section: Section): Uint8Array {
  if (!encoded.has(section)) encoded.set(section, utf8(JSON.stringify(section)));
  return encoded.get(section)!;
}

/** Does the slow part of `writeDesign` for about so many milliseconds, and reports whether it is complete. */
export function prepareDesign({ sections }: Design, milliseconds: number): boolean {
  const end = performance.now() + milliseconds;
  return sections.every((section) => encoded.has(section) || (bytesOf(section) && performance.now() < end));
}

/** Returns the JSON of an object that has the fields of `around`, and the design as its field `design`. */
export function writeDesign({ sections, ...rest }: Design, stamp: Stamp, around: object): Uint8Array {
  const closing = ']}}';
  const head = JSON.stringify({ ...around, design: { format: FORMAT, stamp, ...rest, sections: [] } }).slice(0, -closing.length);
  const comma = utf8(',');
  const parts = [utf8(head), ...sections.flatMap((section, i) => (i > 0 ? [comma, bytesOf(section)] : [bytesOf(section)])), utf8(closing)];
  const all = new Uint8Array(parts.reduce((size, part) => size + part.length, 0));
  parts.reduce((at, part) => (all.set(part, at), at + part.length), 0);
  return all;
}
