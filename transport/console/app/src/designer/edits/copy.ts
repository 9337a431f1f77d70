// Edits that copy and remove what is selected.
import type { Motion } from '../geometry/plane';
import { focalKey, hasSeats, mapAreas, mapDrawings, mapSeats, mapSections, mapShared, withFields, type Design, type Drawing, type Key, type Row, type Seat, type Section } from '../model/design';
import { groupBy } from '../model/group';
import { newId, newKey } from '../model/ids';
import { namesOf, numbersForCopies, numbersOf, partsOf, successor } from '../model/names';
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

/**
 * Copies what is selected, moves the copy and selects it. No label is doubled: a section gets the next free name, a row the next free
 * name in its section, and a seat the next free number in its row. A section without a name for buyers gets more rows instead of a copy.
 */
export function duplicate(design: Design, selection: Selection, motion: Motion): Edited {
  const shapedAreas = design.drawings.flatMap(({ key, role, owner }) => (role === 'area' && selection.has(key) && owner) || []);
  const picked = pick(design, shapedAreas.length > 0 ? new Set([...selection, ...shapedAreas]) : selection);
  const copier = new Copier();
  const [sectionNames, areaNames] = [namesOf(design.sections), namesOf(design.areas)];
  const whole = new Set(picked.sections.filter((section) => !hasSeats(section) || !isUnnamed(design, section)));
  const sections = [...whole].map((section): Section => {
    const [{ display_name: _, unnamed: __, ...rest }, numberOf] = [section, numbersForCopies(section)];
    return { ...rest, key: copier.keyFor(section.key), name: sectionNames.take(section.name), rows: section.rows.map((row) => copier.row(row, row.name, numberOf)) };
  });
  const [rows, shaped] = [groupBy(picked.rows, ({ section }) => section), new Set(design.drawings.map(({ owner }) => owner))];
  const grown = mapSections(design, (section) => (rows.has(section) && !whole.has(section) ? withCopies(section, rows.get(section)!, shaped, copier) : section));
  const areas = picked.areas.map((area) => ({ ...area, area_id: copier.keyFor(area.area_id, newId), name: areaNames.take(area.name) }));
  const drawings = design.drawings.filter(({ key, owner }) => selection.has(key) || copier.keys.has(owner)).map((drawing) => copier.drawing(drawing));

  const copied = new Set([...selection, ...shapedAreas].flatMap((key) => copier.keys.get(key) ?? []));
  if (copied.size === 0) return { design, selection };
  const next = withFields(grown, { sections: joined(grown.sections, sections), areas: joined(design.areas, areas), drawings: joined(design.drawings, drawings) });
  return { design: moveParts(next, copied, motion), selection: copied };
}

const joined = <T>(list: readonly T[], more: readonly T[]) => (more.length > 0 ? [...list, ...more] : list);

/** The buyers' map also hides the name that importers make up, while its section is the only one. */
const isUnnamed = ({ sections }: Design, { unnamed, name, display_name }: Section) => unnamed || (name === 'Main' && !display_name && sections.length === 1);

/** Copies of seats are a new part of their row, so that the shape of the first part stays editable. Those of chairs join their table. */
function withCopies(section: Section, picked: PickedRow[], shaped: ReadonlySet<Key | undefined>, copier: Copier): Section {
  const [names, numberOf] = [namesOf(section.rows), numbersForCopies(section)];
  const added: Row[] = [];
  const chairs = new Map<Row, Seat[]>();
  for (const [name, parts] of groupBy(picked, ({ row }) => row.name)) {
    const complete = parts.filter((part) => part.complete).map(({ row }) => row);
    const isRow = complete.length === partsOf(section).get(name)!.filter(({ seats }) => seats.length > 0).length || complete.some(({ key }) => shaped.has(key));
    const [newName, numbers] = [isRow ? names.take(successor(name)) : name, numbersOf(section, parts[0].row)];
    for (const part of parts) {
      if (isRow && part.complete) {
        added.push(copier.row(part.row, newName, numberOf));
        continue;
      }
      const seats = part.seats.map((seat) => copier.seat(seat, numbers.take(seat.number)));
      if (part.row.kind === 'table') chairs.set(part.row, seats);
      else added.push({ ...part.row, key: newKey(), seats });
    }
  }
  return { ...section, rows: [...section.rows.map((row) => (chairs.has(row) ? { ...row, seats: [...row.seats, ...chairs.get(row)!] } : row)), ...added] };
}
