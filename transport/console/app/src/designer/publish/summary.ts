// Describes the differences between two versions of a chart in words, grouped by section and row: "row A, seats 1–12". A `Change`
// is one seat or standing area before (`from`) and after (`to`). For an area, `section` holds the area's own name.
import { formatNumber } from '../../text/format';
import { plural, t } from '../../text/t';
import type { Change, Kind } from './diff';
import { isArea, listed, rowLabel, type Place } from './places';

/** At most this many ranges of seat numbers are written for a row. The rest becomes "…". */
const MAX_RANGES = 6;

/** Shortens a row's numbers, in their order: "1–12", "12–1", "1, 3 … 23", "1–4, 7". */
export function numberRanges(numbers: readonly string[]): string {
  const values = numbers.map((number) => (/^\d{1,9}$/.test(number) ? Number(number) : NaN));
  const runs: string[] = [];
  for (let first = 0; first < numbers.length; ) {
    if (runs.length === MAX_RANGES) return `${runs.join(', ')} …`;
    const step = values[first + 1] - values[first];
    let last = first;
    while ([1, 2].includes(Math.abs(step)) && values[last + 1] - values[last] === step) last++;
    // A range needs three numbers in steps of 1, or four in steps of 2. Fewer are written one by one.
    if (last - first < (Math.abs(step) === 1 ? 2 : 3)) last = first;
    runs.push(last === first ? numbers[first] || '?' : Math.abs(step) === 1 ? `${numbers[first]}–${numbers[last]}` : `${numbers[first]}, ${numbers[first + 1]} … ${numbers[last]}`);
    first = last + 1;
  }
  return runs.join(', ');
}

const ascending = new Intl.Collator('en', { numeric: true }).compare;

/** Names some seats of one row: "row A, seats 1–12". Sorted, the odd and even numbers of a row are one range. */
function seatsText(seats: readonly Place[], sorted: boolean): string {
  const all = seats.map(({ number }) => number);
  const numbers = numberRanges(sorted ? all.sort(ascending) : all);
  return listed(rowLabel(seats[0]), seats.length === 1 ? t('seat {number}', { number: numbers }) : t('seats {numbers}', { numbers }));
}

const arrow = (from: string, to: string) => t('{from} → {to}', { from, to });

/** Returns the line of text for changes of one kind, in one row or one area. */
function describeChanges(kind: Kind, changes: readonly Change[]): string {
  const [{ from, to }] = changes;
  const [before, after] = (['from', 'to'] as const).map((side) => (isArea(from) ? '' : seatsText(changes.map((change) => change[side]), kind !== 'renamed')));
  if (kind === 'renamed') return isArea(from) ? arrow(from.section, to.section) : arrow(before, listed(from.section !== to.section && to.section, after));
  if (kind === 'recategorised') return [after, arrow(from.category, to.category)].filter(Boolean).join(': ');
  if (kind === 'resized') return t('{from} → {to} places', { from: formatNumber(from.capacity!), to: formatNumber(to.capacity!) });
  return after || plural('{n} standing place', '{n} standing places', to.capacity!);
}

function grouped(changes: readonly Change[], keyOf: (change: Change) => string): Change[][] {
  const groups = new Map<string, Change[]>();
  for (const change of changes) {
    const key = keyOf(change);
    if (groups.has(key)) groups.get(key)!.push(change);
    else groups.set(key, [change]);
  }
  return [...groups.values()];
}

export interface SectionSummary {
  name: string;
  changes: Change[];
  /** A line of text for each of the first `mostRows` rows. `moreRows` counts the others. */
  lines: string[];
  moreRows: number;
}

/** Groups changes of one kind by section. Renamed seats are listed under their old section name, which people know. */
export function summarise(kind: Kind, changes: readonly Change[], mostRows: number): SectionSummary[] {
  const home = ({ from, to }: Change) => (kind === 'renamed' ? from : to);
  // Seats share a line if they are in one row and changed in the same way. Names have no newline, so it separates the parts.
  const rowKey = ({ from, to }: Change) => `${to.row}\n${to.kind}\n${kind === 'renamed' ? `${from.row}\n${to.section}` : kind === 'recategorised' ? `${from.category}\n${to.category}` : ''}`;
  // Each area is a group of its own. The leading newline keeps its key apart from the names of sections.
  return grouped(changes, (change) => (isArea(change.to) ? `\n${change.to.id}` : home(change).section)).map((section) => {
    const rows = grouped(section, rowKey);
    return { name: home(section[0]).section || t('Seats'), changes: section, lines: rows.slice(0, mostRows).map((row) => describeChanges(kind, row)), moreRows: Math.max(0, rows.length - mostRows) };
  });
}

/** Returns "12 seats, 1 standing area". */
export function countText(changes: readonly Change[]): string {
  const areas = changes.filter(({ to }) => isArea(to)).length;
  const seats = changes.length - areas;
  return listed(seats > 0 && plural('{n} seat', '{n} seats', seats), areas > 0 && plural('{n} standing area', '{n} standing areas', areas));
}
