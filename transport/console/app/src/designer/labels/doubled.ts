// Finds the duplicate labels that relabelling would create: seats with the same section, row and number.
import type { Design, Seat, Section } from '../model/design';
import { doublesOf } from '../model/names';

export interface Doubled {
  section: Section;
  row: string;
  number: string;
  /** At least two. */
  seats: readonly Seat[];
}

/** Returns the labels that several seats have after `relabel`, if one of these seats has not had it before. */
export function doubledBy(before: Design, after: Design): Doubled[] {
  return after.sections.flatMap((section, i) => (section === before.sections[i] ? [] : doubledIn(before.sections[i], section)));
}

function doubledIn(before: Section, after: Section): Doubled[] {
  const doubles = doublesOf(after);
  if (doubles.length === 0) return [];
  const unchanged = new Set(before.rows.flatMap(({ name, seats }, i) => (name === after.rows[i].name ? seats : [])));
  return doubles.filter(({ seats }) => !seats.every((seat) => unchanged.has(seat))).map(({ row, seats }) => ({ section: after, row, number: seats[0].number, seats }));
}
