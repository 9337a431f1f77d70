// Edits that change which drawing covers which. Seats are always on top of all drawings.
import { overlaps } from '../../../../../web/static/event/box.js';
import { boxOfDrawing } from '../geometry/bounds';
import { mapShared, withFields, type Design, type Drawing } from '../model/design';
import { pick, type Selection } from '../model/selection';

export type Direction = 'forward' | 'backward';

const overlapOnSameFloor = (a: Drawing, b: Drawing) => (a.floor === b.floor || !a.floor || !b.floor) && overlaps(boxOfDrawing(a), boxOfDrawing(b));

/** Moves the selected drawings past the next one that they overlap, so that every step shows. They keep their order among themselves. */
export function reorder(design: Design, selection: Selection, direction: Direction): Design {
  const { drawings, followers } = pick(design, selection);
  const moving = new Set([...drawings, ...followers]);
  const along = (list: readonly Drawing[]) => (direction === 'forward' ? list : list.toReversed());
  const all = along(design.drawings);
  const [carried, passed]: Drawing[][] = [[], []];
  for (const [i, drawing] of all.entries()) {
    (moving.has(drawing) ? carried : passed).push(drawing);
    if (moving.has(drawing) || !carried.some((other) => overlapOnSameFloor(drawing, other))) continue;
    const ordered = along([...passed, ...carried, ...all.slice(i + 1)]);
    return withFields(design, { drawings: mapShared(design.drawings, (_, k) => ordered[k]) });
  }
  return design;
}
