// Edits are pure functions from a design to the next one, except that new parts get new ids. None changes the id of a seat.
import { hasSeats, mapDrawings, mapRows, mapSections, type Design, type Key } from '../model/design';
import type { Selection } from '../model/selection';

/** The result of an edit that also says what to select, such as what it has added. */
export interface Edited {
  design: Design;
  selection: Selection;
  /** The floor to show, if it is another one. */
  floor?: string;
}

/**
 * Finishes an edit that takes seats or rows away. It removes the rows and sections that the edit has emptied, and the shapes whose
 * owners are gone. What was empty before stays, such as an outline that waits for its seats.
 */
export function tidy(before: Design, after: Design): Design {
  const wasEmpty = new Set(before.sections.flatMap((section) => [...(hasSeats(section) ? [] : [section]), ...section.rows.filter(({ seats }) => seats.length === 0)].map(({ key }) => key)));
  const rowsKept = mapRows(after, (row) => (row.seats.length > 0 || wasEmpty.has(row.key) ? row : undefined));
  const design = mapSections(rowsKept, (section) => (hasSeats(section) || wasEmpty.has(section.key) ? section : undefined));
  const floors = floorsOfOwners(design);
  return mapDrawings(design, (drawing) => {
    const floor = drawing.owner ? floors.get(drawing.owner) : drawing.floor;
    return floor === drawing.floor ? drawing : floor === undefined ? undefined : { ...drawing, floor };
  });
}

function floorsOfOwners({ sections, areas }: Design): Map<Key, string> {
  return new Map([
    ...sections.flatMap(({ key, floor, rows }) => [key, ...rows.map((row) => row.key)].map((owner) => [owner, floor] as const)),
    ...areas.map(({ area_id, floor }) => [area_id, floor] as const),
  ]);
}
