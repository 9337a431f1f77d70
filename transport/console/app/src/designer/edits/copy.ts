// Edits that copy and remove what is selected.
import { ownersOf } from '../geometry/bounds';
import type { Motion } from '../geometry/plane';
import { focalKey, hasSeats, mapAreas, mapDrawings, mapSeats, mapSections, mapShared, withFields, type Design, type Drawing, type Key, type Row, type Seat, type Section } from '../model/design';
import { groupBy } from '../model/group';
import { newId, newKey } from '../model/ids';
import { namesOf, namesOfRows, numbersForCopies, numbersOf, partsOf } from '../model/names';
import { pick, type PickedRow, type Selection } from '../model/selection';
import { tidy, type Edited } from './edit';
import { moveParts } from './move';

export function remove(design: Design, selection: Selection): Design {
  const gone = new Set(pick(design, selection).sections);
  let next = mapSections(design, (section) => (gone.has(section) ? undefined : section));
  next = mapSeats(next, (seat) => (selection.has(seat.seat_id) ? undefined : seat));
  next = mapAreas(next, (area) => (selection.has(area.area_id) ? undefined : area));
  next = mapDrawings(next, (drawing) => (selection.has(drawing.key) ? undefined : drawing));
  return tidy(design, withFields(next, { focalPoints: mapShared(design.focalPoints, (point, i) => (selection.has(focalKey(i)) ? undefined : point)) }));
}

/** Makes copies with new keys and ids. */
class Copier {
  /** The keys of the copies, by those of their originals. */
  readonly keys = new Map<Key | undefined, Key>();

  keyFor(original: Key, make = newKey): Key {
    return this.keys.set(original, make()).get(original)!;
  }

  seat(seat: Seat, number: string): Seat {
    return { ...seat, seat_id: this.keyFor(seat.seat_id, newId), number };
  }

  row(row: Row, name: string, numberOf: (seat: Seat) => string): Row {
    return { ...row, key: this.keyFor(row.key), name, seats: row.seats.map((seat) => this.seat(seat, numberOf(seat))) };
  }

  /** The copy of a table's top or a section's outline, without the table or the section, is a plain shape. */
  drawing(drawing: Drawing): Drawing {
    const { owner, role: _, ...plain } = drawing;
    const key = this.keyFor(drawing.key);
    return owner === undefined ? { ...drawing, key } : this.keys.has(owner) ? { ...drawing, key, owner: this.keys.get(owner) } : { ...plain, key };
  }
}

export const duplicate = (design: Design, selection: Selection, motion: Motion): Edited => copyInto(design, design, selection, motion);

/**
 * Copies what is selected in `source`, moves the copy and selects it. No label is doubled: a section gets the next free name, a row the next
 * free name in its section, and a seat the next free number in its row. A section without a name for buyers gets more rows instead of a copy.
 * Rows whose section the design does not have on their floor get a new one.
 */
export function copyInto(design: Design, source: Design, selection: Selection, motion: Motion): Edited {
  const shapedAreas = source.drawings.flatMap(({ key, role, owner }) => (role === 'area' && selection.has(key) && owner) || []);
  const picked = pick(source, shapedAreas.length > 0 ? new Set([...selection, ...shapedAreas]) : selection);
  const copier = new Copier();
  const [sectionNames, areaNames] = [namesOf(design.sections), namesOf(design.areas)];
  const [rows, complete, shaped] = [groupBy(picked.rows, ({ section }) => section), new Set(picked.sections), ownersOf(source.drawings)];
  const [sections, homes] = [[] as Section[], new Map<Section, Section>()];
  for (const section of source.sections.filter((one) => rows.has(one) || complete.has(one))) {
    const home = design.sections.find(({ key, floor }) => key === section.key && floor === section.floor);
    const unnamed = hasSeats(section) && isUnnamed(source, section);
    if (home && (unnamed || !complete.has(section))) {
      homes.set(home, withCopies(home, rows.get(section)!, shaped, copier));
      continue;
    }
    const { display_name: _, unnamed: __, anchor, ...rest } = section;
    const named = { ...rest, name: sectionNames.take(section.name), ...(unnamed && { unnamed }) };
    const numberOf = numbersForCopies(section);
    if (complete.has(section)) sections.push({ ...named, ...(anchor && { anchor }), key: copier.keyFor(section.key), rows: section.rows.map((row) => copier.row(row, row.name, numberOf)) });
    else sections.push(withCopies({ ...named, key: newKey(), rows: [] }, rows.get(section)!, shaped, copier));
  }
  const grown = mapSections(design, (section) => homes.get(section) ?? section);
  const areas = picked.areas.map(({ units: _unique, ...area }) => ({ ...area, area_id: copier.keyFor(area.area_id, newId), name: areaNames.take(area.name) }));
  const drawings = source.drawings.filter(({ key, owner }) => selection.has(key) || copier.keys.has(owner)).map((drawing) => copier.drawing(drawing));

  const copied = new Set([...selection, ...shapedAreas].flatMap((key) => copier.keys.get(key) ?? []));
  if (copied.size === 0) return { design, selection };
  const next = withFields(grown, { sections: joined(grown.sections, sections), areas: joined(design.areas, areas), drawings: joined(design.drawings, drawings) });
  return { design: moveParts(next, copied, motion), selection: copied };
}

const joined = <T>(list: readonly T[], more: readonly T[]) => (more.length > 0 ? [...list, ...more] : list);

/** The buyers' map also hides the name that importers make up, while its section is the only one. */
const isUnnamed = ({ sections }: Design, { unnamed, name, display_name }: Section) => unnamed || (name === 'Main' && !display_name && sections.length === 1);

/**
 * Returns the section `home` with copies of the picked rows and seats. Seats copied without the rest of their row become a new part
 * of it, so that the original part can still be reshaped. Chairs join their table. `shaped` has the keys that own a drawing.
 */
function withCopies(home: Section, picked: PickedRow[], shaped: ReadonlySet<Key | undefined>, copier: Copier): Section {
  const [{ section }] = picked;
  const [names, numberOf] = [namesOfRows(home.rows), numbersForCopies(section)];
  const added: Row[] = [];
  const chairs = new Map<Row, Seat[]>();
  for (const [name, parts] of groupBy(picked, ({ row }) => row.name)) {
    const complete = parts.filter((part) => part.complete).map(({ row }) => row);
    // The copy is a new row if all parts of the row are selected, or a whole part that has its own drawing.
    const isRow = complete.length === partsOf(section).get(name)!.filter(({ seats }) => seats.length > 0).length || complete.some(({ key }) => shaped.has(key));
    const known = partsOf(home).get(name);
    const [newName, numbers] = [isRow || !known ? names.take(name) : name, numbersOf(home, parts[0].row)];
    for (const part of parts) {
      if (isRow && part.complete) added.push(copier.row(part.row, newName, numberOf));
      else if (!known) added.push({ ...part.row, key: newKey(), name: newName, seats: part.seats.map((seat) => copier.seat(seat, numberOf(seat))) });
      else {
        const row = known.find(({ key }) => key === part.row.key) ?? known[0];
        const seats = part.seats.map((seat) => copier.seat(seat, numbers.take(seat.number)));
        if (row.kind === 'table') chairs.set(row, [...(chairs.get(row) ?? []), ...seats]);
        else added.push({ ...row, key: newKey(), seats });
      }
    }
  }
  return { ...home, rows: [...home.rows.map((row) => (chairs.has(row) ? { ...row, seats: [...row.seats, ...chairs.get(row)!] } : row)), ...added] };
}
