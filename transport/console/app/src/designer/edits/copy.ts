// Edits that copy and remove what is selected.
import type { Motion } from '../geometry/plane';
import { focalKey, mapAreas, mapDrawings, mapSeats, mapSections, mapShared, withFields, type Design, type Key, type Row, type Seat, type Section } from '../model/design';
import { newId, newKey } from '../model/ids';
import { namesOf, numbersOf, successor } from '../model/names';
import { pick, type PickedRow, type Selection } from '../model/selection';
import { tidy, type Edited } from './edit';
import { move } from './move';

export function remove(design: Design, selection: Selection): Design {
  const gone = new Set(pick(design, selection).sections);
  let next = mapSections(design, (section) => (gone.has(section) ? undefined : section));
  next = mapSeats(next, (seat) => (selection.has(seat.seat_id) ? undefined : seat));
  next = mapAreas(next, (area) => (selection.has(area.area_id) ? undefined : area));
  next = mapDrawings(next, (drawing) => (selection.has(drawing.key) ? undefined : drawing));
  return tidy(design, withFields(next, { focalPoints: mapShared(design.focalPoints, (point, i) => (selection.has(focalKey(i)) ? undefined : point)) }));
}

/**
 * Copies what is selected, moves the copy and selects it. No label is doubled: a section gets the next free name, a row the next free
 * name in its section, and a seat the next free number in its row.
 */
export function duplicate(design: Design, selection: Selection, motion: Motion): Edited {
  const picked = pick(design, selection);
  /** The keys of the copies, by those of their originals. */
  const copies = new Map<Key | undefined, Key>();
  const keyFor = (original: Key, make = newKey) => copies.set(original, make()).get(original)!;
  const copySeat = (seat: Seat): Seat => ({ ...seat, seat_id: keyFor(seat.seat_id, newId) });
  const copyRow = (row: Row): Row => ({ ...row, key: keyFor(row.key), seats: row.seats.map(copySeat) });

  const [sectionNames, areaNames] = [namesOf(design.sections), namesOf(design.areas)];
  const sections = picked.sections.map(({ display_name: _, unnamed: __, ...section }): Section => ({ ...section, key: keyFor(section.key), name: sectionNames.take(section.name), rows: section.rows.map(copyRow) }));
  const grown = mapSections(design, (section) => (picked.sections.includes(section) ? section : withCopies(section, picked.rows.filter((row) => row.section === section), copyRow, copySeat)));
  const areas = picked.areas.map((area) => ({ ...area, area_id: keyFor(area.area_id, newId), name: areaNames.take(area.name) }));
  const shapes = new Set([...picked.drawings, ...picked.followers]);
  const drawings = design.drawings.filter((drawing) => shapes.has(drawing)).map((drawing) => ({ ...drawing, key: keyFor(drawing.key), ...(copies.has(drawing.owner) && { owner: copies.get(drawing.owner) }) }));

  const copied = new Set([...selection].flatMap((key) => copies.get(key) ?? []));
  if (copied.size === 0) return { design, selection };
  const next = { ...grown, sections: [...grown.sections, ...sections], areas: [...design.areas, ...areas], drawings: [...design.drawings, ...drawings] };
  return { design: move(next, copied, motion), selection: copied };
}

/** Copies of seats are a part of their own row, so that the shape of the first part stays editable. */
function withCopies(section: Section, rows: PickedRow[], copyRow: (row: Row) => Row, copySeat: (seat: Seat) => Seat): Section {
  if (rows.length === 0) return section;
  const names = namesOf(section.rows);
  const renamed = new Map<string, string>();
  const all = [...section.rows];
  for (const { row, seats, complete } of rows) {
    if (complete) {
      if (!renamed.has(row.name)) renamed.set(row.name, names.take(successor(row.name)));
      all.push({ ...copyRow(row), name: renamed.get(row.name)! });
      continue;
    }
    const numbers = numbersOf({ ...section, rows: all }, row);
    all.push({ ...row, key: newKey(), seats: seats.map((seat) => ({ ...copySeat(seat), number: numbers.take(seat.number) })) });
  }
  return { ...section, rows: all };
}
