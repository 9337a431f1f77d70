// Numbers seats by a pattern. A line is one row as the audience sees it, and may consist of several rows side by side.
import { middleOf } from '../../../../../web/static/event/box.js';
import { boxAround, distance } from '../geometry/plane';
import type { Key, Point, Seat } from '../model/design';
import { groupBy } from '../model/group';
import type { Layout, Table } from './layout';
import type { Line } from './lines';
import { COUNTING, labelsOf, type Sequence } from './sequence';
import { centreOf, leftHalf } from './sides';

/**
 * | pattern    | forwards                | reversed                |
 * |------------|-------------------------|-------------------------|
 * | `along`    | 1 2 3 4 5 6             | 6 5 4 3 2 1             |
 * | `odd-even` | 5 3 1 2 4 6             | 1 3 5 6 4 2             |
 * | `marked`   | 3L 2L 1L 1R 2R 3R       | 1L 2L 3L 3R 2R 1R       |
 * | `sections` | 3 2 1, 1 2 3            | 1 2 3, 3 2 1            |
 * | `wings`    | 3 1, 101 102 103, 2 4   | 3 1, 103 102 101, 2 4   |
 *
 * In `sections`, each section's part of a line counts from its end that is nearer to the middle of the selection.
 */
export type Pattern = 'along' | 'odd-even' | 'marked' | 'sections' | 'wings';

export interface SeatScheme extends Sequence {
  /** Tables and boxes have no sides, so they are always numbered `along`: clockwise, or line by line. */
  pattern: Pattern;
  reversed: boolean;
  /** For `odd-even` and `wings`. */
  oddSide: 'left' | 'right';
  /** For `marked`: what follows the numbers on each side. */
  leftMark: string;
  rightMark: string;
  /** For `wings`: the first number between them. */
  centreStart: number;
  /** What the next row does: begin again, run on from the same end, or run on from where the last row has ended. */
  nextRow: 'restart' | 'run-on' | 'snake';
}

export const SEATS: SeatScheme = { ...COUNTING, pattern: 'along', reversed: false, oddSide: 'left', leftMark: 'L', rightMark: 'R', centreStart: 101, nextRow: 'restart' };

type Count = (seats: readonly Seat[], backwards: boolean) => void;

/** Returns the numbers of a layout's seats, by their ids. */
export function numberSeats({ lines, tables }: Layout, scheme: SeatScheme): Map<Key, string> {
  const { pattern, reversed, oddSide, nextRow } = scheme;
  const numbers = new Map<Key, string>();
  /** Returns a function that numbers a list of seats. Its next call continues the count, unless each row restarts. */
  function counter(changes: Partial<Sequence>): Count {
    const labelAt = labelsOf({ ...scheme, ...changes });
    let next = 0;
    return (seats, backwards) => {
      seats.forEach(({ seat_id }, i) => numbers.set(seat_id, labelAt(next + (backwards ? seats.length - 1 - i : i))));
      if (nextRow !== 'restart') next += seats.length;
    };
  }
  const plain = counter({});
  const centre = counter({ alphabet: 'numbers', start: String(scheme.centreStart), only: 'all' });
  const [left, right] = (['left', 'right'] as const).map((side) => {
    return counter(pattern === 'marked' ? { suffix: scheme[`${side}Mark`] + scheme.suffix } : { only: side === oddSide ? 'odd' : 'even' });
  });
  const middle = middleOf(boxAround(pattern === 'sections' ? lines.flatMap(({ seats }) => seats) : []));

  lines.forEach((line, i) => {
    const { seats } = line;
    if (pattern === 'along') {
      plain(seats, reversed !== (nextRow === 'snake' && i % 2 === 1));
    } else if (pattern === 'sections') {
      for (const part of bySection(line)) plain(part, endsInside(part, middle) !== reversed);
    } else if (pattern === 'wings') {
      const [from, to] = centreOf(seats);
      left(seats.slice(0, from), true);
      centre(seats.slice(from, to), reversed);
      right(seats.slice(to), false);
    } else {
      const half = leftHalf(seats, oddSide);
      left(seats.slice(0, half), !reversed);
      right(seats.slice(half), reversed);
    }
  });
  for (const table of tables) plain(seatsOfTable(table, reversed && pattern === 'along'), false);
  return numbers;
}

function bySection({ parts, seats }: Line): (readonly Seat[])[] {
  if (parts.length === 1) return [seats];
  const sections = new Map(parts.flatMap(({ section, row }) => row.seats.map((seat) => [seat, section])));
  return [...groupBy(seats, (seat) => sections.get(seat)).values()];
}

/** Reports whether a row's right end is clearly the one nearer to a point. */
const endsInside = (seats: readonly Seat[], middle: Point) => distance(seats.at(-1)!, middle) < distance(seats[0], middle) - 1;

/** In reverse, a table keeps its first chair, and a box its front line. */
function seatsOfTable({ lines, round }: Table, reversed: boolean): Seat[] {
  if (!reversed) return lines.flat();
  return lines.flatMap((line) => (round ? [...line.slice(0, 1), ...line.slice(1).reverse()] : line.toReversed()));
}
