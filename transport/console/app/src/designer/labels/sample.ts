// Formats labels as a line of text for the Label panel, since the map does not show them when it is zoomed out.
import type { Key, Seat } from '../model/design';
import type { Part } from './lines';
import { measure } from './sides';

/** Of a long list, so many labels are shown at each end, and on each side of the middle. */
const SHOWN = 7;

function shortened(words: readonly string[], middle: boolean): string {
  if (words.length <= 5 * SHOWN) return words.join(' ');
  const half = words.length >> 1;
  return [words.slice(0, SHOWN), ...(middle ? [words.slice(half - SHOWN, half + SHOWN)] : []), words.slice(-SHOWN)].map((some) => some.join(' ')).join(' … ');
}

/** Returns the names of some lines or tables, in their order. */
export function sampleOfNames(units: readonly { parts: Part[] }[], names: ReadonlyMap<Key, string>): string {
  return shortened(units.map(({ parts }) => names.get(parts[0].row.key)!), false);
}

/** Returns the numbers of a line of seats. */
export function sampleOfNumbers(seats: readonly Seat[], numbers: ReadonlyMap<Key, string>, showAisles: boolean): string {
  const aisles = new Set(showAisles ? measure(seats).aisles : []);
  return shortened(seats.map(({ seat_id }, i) => (aisles.has(i) ? '| ' : '') + numbers.get(seat_id)), true);
}
