import type { Edited } from '../edits/edit';
import { moveParts } from '../edits/move';
import type { Motion } from '../geometry/plane';
import type { Design, Drawing, Key, Row, Section } from '../model/design';
import { newId, newKey } from '../model/ids';
import { namesOf } from '../model/names';
import { keysOfRow, type Picked, type PickedRow } from '../model/selection';

/**
 * Adds copies of what was picked, on a floor, and selects them. The originals may have changed or gone since. Rows join their section if
 * that is on the floor and was not copied whole. Every name is a free one.
 */
export function paste(design: Design, floor: string, copied: Picked, motion: Motion): Edited {
  /** The keys of the copies, by those of their originals. */
  const copies = new Map<Key | undefined, Key>();
  const keyFor = (original: Key, make = newKey) => copies.set(original, make()).get(original)!;
  const category = (name: string) => (design.categories.some((known) => known.name === name) ? name : '');
  const selection = new Set<Key>();

  function withRows(section: Section, rows: PickedRow[]): Section {
    const [names, renamed] = [namesOf(section.rows), new Map<string, string>()];
    const added = rows.map(({ row, seats }): Row => {
      if (!renamed.has(row.name)) renamed.set(row.name, names.take(row.name));
      return { ...row, key: keyFor(row.key), name: renamed.get(row.name)!, seats: seats.map((seat) => ({ ...seat, seat_id: newId(), category: category(seat.category) })) };
    });
    for (const key of added.flatMap(keysOfRow)) selection.add(key);
    return { ...section, rows: [...section.rows, ...added] };
  }

  const [sections, sectionNames, areaNames] = [[...design.sections], namesOf(design.sections), namesOf(design.areas)];
  for (const section of new Set([...copied.rows.map((row) => row.section), ...copied.sections])) {
    const rows = copied.rows.filter((row) => row.section === section);
    const home = copied.sections.includes(section) ? -1 : sections.findIndex((other) => other.key === section.key && other.floor === floor);
    if (home >= 0) sections[home] = withRows(sections[home], rows);
    else sections.push(withRows({ key: keyFor(section.key), name: sectionNames.take(section.name), floor, rows: [] }, rows));
  }
  const areas = copied.areas.map((area) => ({ ...area, area_id: keyFor(area.area_id, newId), name: areaNames.take(area.name), category: category(area.category), floor }));
  const drawings = [...copied.followers, ...copied.drawings].map(({ owner, role, ...drawing }): Drawing => ({
    ...drawing,
    key: keyFor(drawing.key),
    floor,
    ...(copies.has(owner) ? { role, owner: copies.get(owner) } : !owner && role && { role }),
  }));
  for (const key of [...copied.areas.map(({ area_id }) => area_id), ...copied.drawings.map((drawing) => drawing.key)]) selection.add(copies.get(key)!);
  if (selection.size === 0) return { design, selection };
  return { design: moveParts({ ...design, sections, areas: [...design.areas, ...areas], drawings: [...design.drawings, ...drawings] }, selection, motion), selection };
}
