// Sets of seats, as indexes into the chart.
import type { Chart } from '../../../../web/static/event/chart.js';

export type Selection = ReadonlySet<number>;

/** What a click selects. With `lasso`, a drag selects too. */
export type Tool = 'seat' | 'lasso' | 'row' | 'section' | 'category';

export function seatsWhere(chart: Chart, match: (seat: number) => boolean): number[] {
  const seats: number[] = [];
  for (let seat = 0; seat < chart.n; seat++) if (match(seat)) seats.push(seat);
  return seats;
}

/** Returns the seats that a click on one of them means. */
export function groupOf(chart: Chart, seat: number, tool: Tool): number[] {
  return tool === 'seat' || tool === 'lasso' ? [seat] : seatsWhere(chart, (other) => chart[tool][other] === chart[tool][seat]);
}

export function withSeats(selection: Selection, seats: number[], add = true): Selection {
  const next = new Set(selection);
  for (const seat of seats) {
    if (add) next.add(seat);
    else next.delete(seat);
  }
  return next;
}

/** Adds the seats, or removes them if all are selected already. */
export const toggled = (selection: Selection, seats: number[]) => withSeats(selection, seats, !seats.every((seat) => selection.has(seat)));

/** Returns a test for seat numbers from a text such as "3-8, 12, 14a". An empty text accepts all. */
export function numberFilter(text: string): (number: string) => boolean {
  const parts = text.toLowerCase().replace(/\s*[-–]\s*/g, '-').split(/[\s,;]+/).filter(Boolean);
  const ranges = parts.map((part) => /^(\d+)-(\d+)$/.exec(part)?.slice(1).map(Number)).filter((ends) => ends !== undefined);
  return (number) => parts.length === 0 || parts.includes(number.toLowerCase()) || ranges.some(([a, b]) => Math.min(a, b) <= Number(number || NaN) && Number(number) <= Math.max(a, b));
}
