// Edits that name sections, and move seats between them. Seats keep their ids, numbers and places.
// A section or a row is "complete" if all its seats are selected.
import { mapDrawings, mapSections, withFields, type Design, type Key, type Row, type Section } from '../model/design';
import { newKey } from '../model/ids';
import { namesOfRows } from '../model/names';
import { pick, type PickedRow, type Selection } from '../model/selection';
import { tidy } from './edit';

/**
 * Puts the selected seats into the section of this name. If there is none, the first complete section takes the name, or else a new
 * one is made. Complete sections bring their outlines along. A table goes with all its chairs, and any other row may be split.
 */
export function assignSection(design: Design, selection: Selection, name: string): Design {
  const picked = pick(design, selection);
  const first = picked.rows[0]?.section ?? picked.sections[0];
  if (!first) return design;
  const known = design.sections.find((section) => section.name === name) ?? picked.sections[0];
  // Whoever types a name wants buyers to see it.
  const target: Section = !known ? { key: newKey(), name, floor: first.floor, rows: [] } : known.name === name ? known : { ...known, name, unnamed: undefined };
  const leaving = picked.rows.filter(({ section }) => section !== known).map((one) => (one.row.kind === 'table' ? { ...one, seats: one.row.seats, complete: true } : one));
  const merged = new Set<Key | undefined>(picked.sections.filter((section) => section !== known).map(({ key }) => key));
  if (target === known && leaving.length + merged.size === 0) return design;

  const left = new Map(leaving.map(({ row, seats }) => [row, new Set(seats)]));
  const remainder = (row: Row): Row => (left.has(row) ? { ...row, seats: row.seats.filter((seat) => !left.get(row)!.has(seat)) } : row);
  const grown = { ...target, rows: [...target.rows, ...incomingRows(target, leaving)] };
  const sections = design.sections.flatMap((section) => {
    if (section === known) return grown;
    if (merged.has(section.key)) return [];
    const rest = section.rows.some((row) => left.has(row)) ? { ...section, rows: section.rows.map(remainder) } : section;
    return !known && section === first ? [rest, grown] : rest;
  });
  return tidy(design, mapDrawings({ ...design, sections }, (drawing) => (merged.has(drawing.owner) ? { ...drawing, owner: target.key } : drawing)));
}

/** Returns the rows to add to `target`. A row whose name is taken there joins that row if `canJoin` allows it, or else is renamed. */
function incomingRows(target: Section, leaving: PickedRow[]): Row[] {
  const names = namesOfRows(target.rows);
  /** The rows that may be joined, by name. */
  const joinable = new Map<string, Row[]>();
  const offer = (row: Row) => joinable.set(row.name, [...(joinable.get(row.name) ?? []), row]);
  target.rows.forEach(offer);

  const partsByRow = new Map<string, Row[]>();
  for (const { section, row, seats, complete } of leaving) {
    const view = row.view ?? (section.view === target.view ? undefined : section.view);
    const id = `${section.key} ${row.name}`;
    partsByRow.set(id, [...(partsByRow.get(id) ?? []), withFields(complete ? row : { ...row, key: newKey(), seats }, { view })]);
  }
  return [...partsByRow.values()].flatMap((parts) => {
    const wanted = parts[0].name;
    const name = joinable.has(wanted) && canJoin(joinable.get(wanted)!, parts) ? wanted : names.take(wanted);
    if (name === wanted) parts.forEach(offer);
    return parts.map((part) => withFields(part, { name }));
  });
}

/** Reports whether rows can be parts of one: they are alike, they are no tables, and they have no seat number in common. */
export function canJoin(some: readonly Row[], others: readonly Row[]): boolean {
  const numbers = new Set(some.flatMap(({ seats }) => seats.map(({ number }) => number)));
  const alike = (a: Row, b: Row) => a.kind !== 'table' && a.kind === b.kind && !a.whole === !b.whole && a.view === b.view;
  return others.every((row) => some.every((known) => alike(known, row)) && row.seats.every(({ number }) => !numbers.has(number)));
}

/** Changes the complete sections. One cannot both be unnamed and have a name for buyers, so setting either drops the other. */
export function setSectionFields(design: Design, selection: Selection, fields: Partial<Pick<Section, 'display_name' | 'unnamed' | 'view'>>): Design {
  const complete = new Set(pick(design, selection).sections);
  const all = { ...fields, ...(fields.unnamed && { display_name: undefined }), ...(fields.display_name && { unnamed: undefined }) };
  return mapSections(design, (section) => (complete.has(section) ? withFields<Section>(section, all) : section));
}
