// What a click selects. Each further click on the selection goes one level down: section, row, seat.
// A "unit" is the list of keys that are selected together on one of these levels.
import type { Design, Key } from '../model/design';
import { keysOfRow, keysOfSection, pick, type Picked, type Selection } from '../model/selection';

export const [SECTION, ROW, SEAT] = [0, 1, 2] as const;
export type Level = typeof SECTION | typeof ROW | typeof SEAT;

export const isSame = (keys: readonly Key[], selection: Selection): boolean => keys.length === selection.size && keys.every((key) => selection.has(key));

/** Returns what a key stands for on each level. A table, a booth or a box is never taken for its section. */
function unitsOf(design: Design, key: Key): Key[][] {
  const { rows: [picked], drawings: [drawing] } = pick(design, new Set([key]));
  if (picked) return [picked.row.kind ? keysOfRow(picked.row) : keysOfSection(design, picked.section), keysOfRow(picked.row), [key]];
  const section = design.sections.find((other) => other.key === drawing?.owner);
  const row = drawing?.owner && design.sections.flatMap(({ rows }) => rows).find((other) => other.key === drawing.owner && other.seats.length > 0);
  return [section ? keysOfSection(design, section) : row ? keysOfRow(row) : [key], [key], [key]];
}

/** Returns the highest level whose units make up a selection. */
export function levelOf({ rows, sections }: Picked): Level {
  const whole = new Set(sections);
  return rows.some(({ complete }) => !complete) ? SEAT : rows.some(({ row, section }) => !row.kind && !whole.has(section)) ? ROW : SECTION;
}

/**
 * Returns the selection after a click on a part. Within the section of what is selected, a click stays on the selection's level.
 *
 * @param highest  the level of a first click
 * @param toggle  the unit is added or removed, and the rest stays
 */
export function clicked(design: Design, selection: Selection, key: Key, highest: Level, toggle: boolean): Key[] {
  const units = unitsOf(design, key);
  const picked = pick(design, selection);
  const section = pick(design, new Set([key])).rows[0]?.section;
  const related = toggle || picked.rows.some((row) => row.section === section);
  const level = section ? Math.max(highest, related ? levelOf(picked) : SECTION) : SECTION;
  if (toggle) return toggled(selection, units[level]);
  const current = units.findLastIndex((unit) => isSame(unit, selection));
  return units[current < 0 ? level : Math.min(SEAT, Math.max(level, current + 1))];
}

/** Adds keys to a selection or, if it has them all, removes them. */
export function toggled(selection: Selection, keys: readonly Key[]): Key[] {
  const unit = new Set(keys);
  return keys.every((key) => selection.has(key)) ? [...selection].filter((key) => !unit.has(key)) : [...selection, ...keys];
}

/** Returns the first row of the selection or, if that is all of it, the first seat. */
export function narrowed({ rows, seats }: Picked): Key[] {
  return (rows.length > 1 ? rows[0].seats : seats.slice(0, 1)).map(({ seat_id }) => seat_id);
}

/** Completes the selected rows or, if they are complete, their sections. */
export function widened(design: Design, selection: Selection): Key[] {
  const { rows } = pick(design, selection);
  const sections = [...new Set(rows.map(({ section }) => section))];
  return [...selection, ...(rows.every(({ complete }) => complete) ? sections.flatMap((section) => keysOfSection(design, section)) : rows.flatMap(({ row }) => keysOfRow(row)))];
}
