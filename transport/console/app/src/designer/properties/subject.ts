import type { Design, Key } from '../model/design';
import { keysOfRow, keysOfSection, type Selection } from '../model/selection';

/** Adds the sections, tables and areas whose shapes are selected without them, so that their fields are at hand too. */
export function withOwners(design: Design, selection: Selection): Selection {
  const owners = new Set<Key | undefined>(design.drawings.filter(({ key, owner }) => owner && selection.has(key)).map(({ owner }) => owner));
  if (owners.size === 0) return selection;
  const groups = [
    ...design.areas.filter(({ area_id }) => owners.has(area_id)).map(({ area_id }) => [area_id]),
    ...design.sections.filter(({ key }) => owners.has(key)).map((section) => keysOfSection(design, section)),
    ...design.sections.flatMap(({ rows }) => rows.filter(({ key }) => owners.has(key)).map(keysOfRow)),
  ];
  const added = groups.filter((keys) => !keys.some((key) => selection.has(key))).flat();
  return added.length > 0 ? new Set([...selection, ...added]) : selection;
}
