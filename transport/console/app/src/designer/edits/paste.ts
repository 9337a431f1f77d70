import type { Motion } from '../geometry/plane';
import { mapAreas, mapDrawings, mapSeats, mapSections, withFields, type Design } from '../model/design';
import { copyInto } from './copy';
import type { Edited } from './edit';

/** Adds copies of what was selected in an earlier design, on a floor, and selects them. They lose a category that has gone since. */
export function paste(design: Design, floor: string, copied: Edited, motion: Motion): Edited {
  const known = new Set(design.categories.map(({ name }) => name));
  const categorised = <T extends { category: string }>(part: T): T => (known.has(part.category) ? part : { ...part, category: '' });
  let source = mapSections(mapSeats(copied.design, categorised), (section) => withFields(section, { floor }));
  source = mapAreas(source, (area) => withFields(categorised(area), { floor }));
  source = mapDrawings(source, (drawing) => withFields(drawing, { floor }));
  return copyInto(design, source, copied.selection, motion);
}
