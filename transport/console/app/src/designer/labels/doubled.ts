// The labels that a change of labels would double.
import type { Design, Seat, Section } from '../model/design';
import { groupBy } from './groups';

export interface Doubled {
  section: Section;
  row: string;
  number: string;
  /** At least two. */
  seats: Seat[];
}

/** Returns the labels that several seats have after `relabel`, if one of these seats has not had it before. */
export function doubledBy(before: Design, after: Design): Doubled[] {
  return after.sections.flatMap((section, i) => (section === before.sections[i] ? [] : doubledIn(before.sections[i], section)));
}

function doubledIn(before: Section, after: Section): Doubled[] {
  return [...groupBy(after.rows.keys(), (j) => after.rows[j].name)].flatMap(([row, parts]) => {
    const seats = parts.length === 1 ? after.rows[parts[0]].seats : parts.flatMap((j) => after.rows[j].seats);
    if (new Set(seats.map(({ number }) => number)).size === seats.length) return [];
    const unchanged = new Set(parts.flatMap((j) => (before.rows[j].name === row ? before.rows[j].seats : [])));
    const shared = [...groupBy(seats, ({ number }) => number)].filter(([, same]) => same.length > 1 && !same.every((seat) => unchanged.has(seat)));
    return shared.map(([number, same]) => ({ section: after, row, number, seats: same }));
  });
}
