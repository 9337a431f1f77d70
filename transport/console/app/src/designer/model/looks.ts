// Finds seats that a ticket does not tell apart, although their labels are written differently.
import type { Seat, Section } from './design';
import { groupBy } from './group';
import { memo } from './memo';

/** Texts with the same result look alike: they differ at most in case, white space, or punctuation at the end. The server has the same rule. */
export function lookOf(text: string): string {
  if (/^[\da-z]*$/.test(text)) return text;
  return text.normalize('NFKC').replace(/[ .,;:]+$/, '').trim().replace(/\s+/g, ' ').toLowerCase();
}

export interface LabelledSeat {
  section: Section;
  row: string;
  seat: Seat;
}

const labelOf = ({ section, row, seat }: LabelledSeat) => JSON.stringify([section.name, row, seat.number]);

function lookalikesIn(sections: readonly Section[]): LabelledSeat[][] {
  const rows = sections.flatMap((section) => section.rows.map((row) => ({ section, row })));
  return [...groupBy(rows, ({ row }) => lookOf(row.name)).values()].flatMap((parts) => {
    const seats = parts.flatMap(({ section, row }) => row.seats.filter(({ number }) => number !== '').map((seat) => ({ section, row: row.name, seat })));
    return [...groupBy(seats, ({ seat }) => lookOf(seat.number)).values()].filter((group) => group.length > 1 && new Set(group.map(labelOf)).size > 1);
  });
}

const lookalikesInOne = memo((section: Section) => lookalikesIn([section]));

/** Returns the groups of seats whose floor, section, row and number look alike. `doublesOf` has those whose labels are equal. */
export function lookalikeSeats(sections: readonly Section[]): LabelledSeat[][] {
  const alike = groupBy(sections, ({ floor, name }) => JSON.stringify([lookOf(floor), lookOf(name)]));
  return [...alike.values()].flatMap((group) => (group.length === 1 ? lookalikesInOne(group[0]) : lookalikesIn(group)));
}
