// Edits that reshape the rows that have a selected seat. Seats that remain keep their ids and labels. A value that is not a finite number
// changes nothing.
// They work on blocks of parallel or concentric rows, in the coordinates of edits/flat.ts: u along a row, v from front to back.
import { ROW_PITCH, SEAT_PITCH } from '../../../../../web/static/event/units.js';
import { circleAt, depthOf } from '../geometry/arc';
import { AISLE_FROM, frontLength, linesOf, possibleBend, rowSpacingOf, spacingOf, spread, stepsOf, THICKNESS } from '../geometry/block';
import { degrees, radians } from '../geometry/plane';
import type { Design, Row, Section } from '../model/design';
import { newKey } from '../model/ids';
import { memo } from '../model/memo';
import { continueNumbers, namesOfRows, numbersForCopies, sharedNumbers } from '../model/names';
import type { Selection } from '../model/selection';
import { newSeat, type BlockPlan } from './add';
import type { Edited } from './edit';
import { blocksOf, changeBlocks, flatsOf, frontOf, properRows, type FlatBlock, type FlatRow, type FlatSeat } from './flat';

/** Returns the plan of the first selected block. Tables, and rows that run along no arc, have none. */
export function measureRows(design: Design, selection: Selection): Omit<BlockPlan, 'widen'> | undefined {
  const [block] = blocksOf(design, selection);
  if (!block) return undefined;
  const flats = flatsOf(block);
  const spacing = spacingOf(flats) ?? SEAT_PITCH;
  const steps = stepsOf(frontOf(block).seats);
  const aisles = [...steps.keys()].filter((i) => steps[i] > AISLE_FROM * spacing);
  return {
    rows: linesOf(flats).length,
    seats: steps.length + 1,
    spacing,
    rowSpacing: rowSpacingOf(flats) ?? ROW_PITCH,
    curve: degrees(block.frame.bend * frontLength(flats)),
    aisles: aisles.map((i) => i + 1),
    aisleWidth: aisles.length > 0 ? steps[aisles[0]] - spacing : 1.5 * spacing,
  };
}

/** Moves a block's seats within its frame, and opens its curve if they no longer fit. */
function moved(block: FlatBlock, change: (seats: FlatSeat[]) => FlatSeat[], bend = block.frame.bend): Partial<FlatBlock> {
  const rows = block.rows.map((row) => ({ ...row, seats: change(row.seats) }));
  const isStill = ({ seats }: FlatRow, i: number) => seats.every(({ u, v }, k) => Math.hypot(u - block.rows[i].seats[k].u, v - block.rows[i].seats[k].v) < 1e-6);
  if (Math.abs(bend - block.frame.bend) < 1e-12 && rows.every(isStill)) return {};
  return { rows, frame: { ...block.frame, bend: possibleBend(flatsOf({ ...block, rows }), bend) } };
}

/** Sets the distance between the middles of neighbouring seats. Aisles grow in proportion. */
export function setSpacing(design: Design, selection: Selection, spacing: number): Edited {
  if (!(spacing > 0 && spacing < Infinity)) return { design, selection };
  return changeBlocks(design, selection, (block) => {
    const factor = spacing / (spacingOf(flatsOf(block)) ?? spacing);
    return moved(block, (seats) => seats.map(({ u, v, seat }) => ({ u: u * factor, v, seat })), block.frame.bend / factor);
  });
}

/** Sets the distance between rows. It stays above THICKNESS, since closer rows would be taken for one line of seats. */
export function setRowSpacing(design: Design, selection: Selection, rowSpacing: number): Edited {
  if (!Number.isFinite(rowSpacing)) return { design, selection };
  return changeBlocks(design, selection, (block) => {
    const wanted = Math.max(rowSpacing, 1.001 * THICKNESS);
    const growth = wanted / (rowSpacingOf(flatsOf(block)) ?? wanted) - 1;
    return moved(block, (seats) => {
      const by = depthOf(seats) * growth;
      return seats.map(({ u, v, seat }) => ({ u, v: v + by, seat }));
    });
  });
}

/** Sets the angle that the front row spans. The rows behind it run around the same centre. It takes three seats in a row to show a curve. */
export function setCurve(design: Design, selection: Selection, curve: number): Edited {
  if (!Number.isFinite(curve)) return { design, selection };
  return changeBlocks(design, selection, (block) => {
    const length = frontLength(flatsOf(block));
    return length > 1e-6 && block.rows.some(({ seats }) => seats.length > 2) ? moved(block, (seats) => seats, radians(curve) / length) : {};
  });
}

/** Replaces all gaps in the rows by aisles after these seats of the front row. In a longer row they keep their distance from its middle. */
export function setAisles(design: Design, selection: Selection, aisles: readonly number[], width: number): Edited {
  if (!(width >= 0 && width < Infinity)) return { design, selection };
  return changeBlocks(design, selection, (block) => {
    const [spacing, front] = [spacingOf(flatsOf(block)) ?? SEAT_PITCH, frontOf(block).seats.length];
    return moved(block, (seats) => {
      const middle = (seats[0].u + seats.at(-1)!.u) / 2;
      const places = spread(seats.length, spacing, aisles.map((after) => after + Math.trunc((seats.length - front) / 2)), width);
      return seats.map((seat, i) => ({ ...seat, u: middle + places[i] }));
    });
  });
}

export type End = 'left' | 'right' | 'both';

/**
 * Gives the front row so many seats, and changes every other row by as many. Seats come and go at the ends; the others stay in place.
 * So a curved row grows only until it would close into a circle.
 */
export function setSeatCount(design: Design, selection: Selection, count: number, end: End): Edited {
  if (!Number.isFinite(count)) return { design, selection };
  const numbersOf = sharedNumbers();
  return changeBlocks(design, selection, (block) => {
    const [spacing, more] = [spacingOf(flatsOf(block)) ?? SEAT_PITCH, Math.max(1, Math.round(count)) - frontOf(block).seats.length];
    const proper = new Set(properRows(block));
    const resized = ({ row, seats: old }: FlatRow) => {
      const seats = [...old];
      const room = Math.floor((circleAt(block.frame, depthOf(old)) - (old.at(-1)!.u - old[0].u)) / spacing + 1e-6) - 1;
      for (const wanted = Math.max(1, old.length + Math.min(more, Math.max(0, room))); seats.length !== wanted; ) {
        // With 'both', the ends alternate by the parity of the length, so that shrinking removes the seat that was added last.
        const left = end === 'both' ? (seats.length + Number(more < 0)) % 2 === 0 : end === 'left';
        if (more < 0) {
          seats.splice(left ? 0 : -1, 1);
          continue;
        }
        const [last, before] = left ? seats : [seats.at(-1)!, seats.at(-2)];
        const number = continueNumbers(numbersOf(block.section, row), before?.seat.number, last.seat.number);
        seats.splice(left ? 0 : seats.length, 0, { u: last.u + (left ? -spacing : spacing), v: last.v, seat: newSeat(last.seat, number, last.seat.category) });
      }
      return seats;
    };
    return { rows: block.rows.map((row) => (proper.has(row) ? { ...row, seats: resized(row) } : row)) };
  });
}

/**
 * Adds rows like the last one behind a block, or removes its last rows. Rows side by side count as one. The other rows stay in place, so a
 * block that curves around its back grows only while there is room.
 */
export function setRowCount(design: Design, selection: Selection, count: number): Edited {
  if (!Number.isFinite(count)) return { design, selection };
  const labelsIn = memo(labelsOfNewRows);
  return changeBlocks(design, selection, (block) => {
    const [lines, wanted] = [linesOf(flatsOf(block)), Math.max(1, Math.round(count))];
    const from = (line: number) => properRows(block).filter(({ seats }) => depthOf(seats) >= lines[line]);
    if (wanted <= lines.length) {
      const gone = new Set(from(wanted));
      return { rows: block.rows.filter((row) => !gone.has(row)) };
    }
    const [rows, step, { nameOf, numberOf }] = [[...block.rows], rowSpacingOf(flatsOf(block)) ?? ROW_PITCH, labelsIn(block.section)];
    const last = from(lines.length - 1);
    for (let k = 1; k <= wanted - lines.length; k++) {
      const line = last.map(({ seats }) => seats.map((seat) => ({ ...seat, v: seat.v + k * step })));
      if (block.frame.bend < 0 && possibleBend(line, block.frame.bend) !== block.frame.bend) break;
      last.forEach(({ row, reversed }, i) => {
        const seats = line[i].map(({ u, v, seat }) => ({ u, v, seat: newSeat(seat, numberOf(seat), seat.category) }));
        rows.push({ row: { ...row, key: newKey(), name: nameOf(row, k) }, seats, reversed });
      });
    }
    return { rows };
  });
}

/** Returns functions that label new rows. Rows added behind the parts of one row share a name, even in different blocks. */
function labelsOfNewRows(section: Section) {
  const [names, given] = [namesOfRows(section.rows), new Map<string, string>()];
  const nameOf = ({ name }: Row, behind: number) => {
    const key = `${behind} ${name}`;
    return given.get(key) ?? given.set(key, names.take(names.after(name))).get(key)!;
  };
  return { nameOf, numberOf: numbersForCopies(section) };
}
