// Edits that reshape the rows that have a selected seat. Seats that remain keep their ids and labels.
import { ROW_PITCH, SEAT_PITCH } from '../../../../../web/static/event/units.js';
import { AISLE_FROM, findBlocks, flatten, frontLength, linesOf, place, possibleBend, spacingOf, spread, stepsOf, type Flat, type Frame } from '../geometry/block';
import { degrees, distance, median, radians } from '../geometry/plane';
import { mapSections, type Design, type Key, type Row, type Seat, type Section } from '../model/design';
import { newKey } from '../model/ids';
import { continueNumbers, namesOf, numbersOf, successor } from '../model/names';
import { keysOfRow, pick, type Selection } from '../model/selection';
import { newSeat, type BlockPlan } from './add';
import { tidy, type Edited } from './edit';

type FlatSeat = Flat & { seat: Seat };

/** A row in its block's frame. Its seats are from left to right, seen from behind. */
interface FlatRow {
  row: Row;
  seats: FlatSeat[];
  /** The row lists them from right to left. */
  reversed: boolean;
}

interface FlatBlock {
  section: Section;
  frame: Frame;
  /** In the order of the section. */
  rows: FlatRow[];
}

function blocksOf(design: Design, selection: Selection): FlatBlock[] {
  const picked = pick(design, selection).rows.filter(({ row }) => row.kind !== 'table');
  return [...new Set(picked.map(({ section }) => section))].flatMap((section) => {
    const rows = picked.filter((one) => one.section === section).map(({ row }) => row);
    return findBlocks(rows.map(({ seats }) => seats), design.focalPoints[0]).map(({ frame, rows: members }) => ({ section, frame, rows: members.map((i) => flatRow(frame, rows[i])) }));
  });
}

function flatRow(frame: Frame, row: Row): FlatRow {
  const seats = row.seats.map((seat) => ({ ...flatten(frame, seat), seat }));
  const reversed = seats.at(-1)!.u < seats[0].u;
  return { row, seats: reversed ? seats.reverse() : seats, reversed };
}

const flatsOf = ({ rows }: FlatBlock) => rows.map(({ seats }) => seats);
const frontOf = ({ rows }: FlatBlock) => rows.reduce((front, row) => (row.seats[0].v < front.seats[0].v - 1 ? row : front));

function rowSpacingOf(block: FlatBlock): number | undefined {
  const lines = linesOf(flatsOf(block));
  return median(lines.slice(1).map((v, i) => v - lines[i]));
}

/** Returns the plan of the first selected block, as far as it has one. */
export function measureRows(design: Design, selection: Selection): Omit<BlockPlan, 'widen'> | undefined {
  const [block] = blocksOf(design, selection);
  if (!block) return undefined;
  const spacing = spacingOf(flatsOf(block)) ?? SEAT_PITCH;
  const steps = stepsOf(frontOf(block).seats);
  const aisles = [...steps.keys()].filter((i) => steps[i] > AISLE_FROM * spacing);
  return {
    rows: linesOf(flatsOf(block)).length,
    seats: steps.length + 1,
    spacing,
    rowSpacing: rowSpacingOf(block) ?? ROW_PITCH,
    curve: degrees(block.frame.bend * frontLength(flatsOf(block))),
    aisles: aisles.map((i) => i + 1),
    aisleWidth: aisles.length > 0 ? steps[aisles[0]] - spacing : 1.5 * spacing,
  };
}

/** Changes each selected block, and selects its rows. A block may drop rows and append new ones. */
function changeBlocks(design: Design, selection: Selection, change: (block: FlatBlock) => Partial<FlatBlock>): Edited {
  let next = design;
  const selected = new Set(selection);
  for (const block of blocksOf(design, selection)) {
    const section = next.sections.find(({ key }) => key === block.section.key)!; // with the names that earlier blocks have taken
    const changed = { ...block, ...change({ ...block, section }) };
    const frame = { ...changed.frame, bend: possibleBend(flatsOf(changed), changed.frame.bend) };
    const rows = new Map<Key, Row>(changed.rows.map((row) => [row.row.key, placedRow(frame, row)]));
    const old = new Set(block.rows.map(({ row }) => row.key));
    const added = [...rows.values()].filter(({ key }) => !old.has(key));
    const last = block.rows.at(-1)!.row.key;
    const all = section.rows.flatMap((row) => [(old.has(row.key) ? rows.get(row.key) : row) ?? [], row.key === last ? added : []].flat());
    if (all.length !== section.rows.length || all.some((row, i) => row !== section.rows[i])) next = mapSections(next, (other) => (other === section ? { ...section, rows: all } : other));
    for (const { row } of block.rows) for (const key of keysOfRow(row)) selected.delete(key);
    for (const row of rows.values()) for (const key of keysOfRow(row)) selected.add(key);
  }
  return { design: tidy(design, next), selection: selected };
}

/** A seat that would move by less than this stays exactly where it is. */
const UNMOVED = 1e-6;

function placedRow(frame: Frame, { row, seats, reversed }: FlatRow): Row {
  const placed = (reversed ? seats.toReversed() : seats).map((flat) => {
    const at = place(frame, flat);
    return distance(at, flat.seat) < UNMOVED ? flat.seat : { ...flat.seat, ...at };
  });
  return placed.length === row.seats.length && placed.every((seat, i) => seat === row.seats[i]) ? row : { ...row, seats: placed };
}

const mapFlats = ({ rows }: FlatBlock, change: (seats: FlatSeat[], row: Row) => FlatSeat[]) => ({ rows: rows.map((row) => ({ ...row, seats: change(row.seats, row.row) })) });

/** Sets the distance between the middles of neighbouring seats. Aisles grow in proportion. */
export function setSpacing(design: Design, selection: Selection, spacing: number): Edited {
  return changeBlocks(design, selection, (block) => {
    const factor = spacing / (spacingOf(flatsOf(block)) ?? spacing);
    return { frame: { ...block.frame, bend: block.frame.bend / factor }, ...mapFlats(block, (seats) => seats.map((seat) => ({ ...seat, u: seat.u * factor }))) };
  });
}

export function setRowSpacing(design: Design, selection: Selection, rowSpacing: number): Edited {
  return changeBlocks(design, selection, (block) => {
    const factor = rowSpacing / (rowSpacingOf(block) ?? rowSpacing);
    return mapFlats(block, (seats) => seats.map((seat) => ({ ...seat, v: seat.v * factor })));
  });
}

/** Sets the angle that the front row spans. The rows behind it run around the same centre. */
export function setCurve(design: Design, selection: Selection, curve: number): Edited {
  return changeBlocks(design, selection, (block) => {
    const length = frontLength(flatsOf(block));
    return { frame: { ...block.frame, bend: length > 0 ? radians(curve) / length : 0 } };
  });
}

/** Replaces all gaps in the rows by aisles after these seats of the front row. In a longer row they keep their distance from its middle. */
export function setAisles(design: Design, selection: Selection, aisles: readonly number[], width: number): Edited {
  return changeBlocks(design, selection, (block) => {
    const [spacing, front] = [spacingOf(flatsOf(block)) ?? SEAT_PITCH, frontOf(block).seats.length];
    return mapFlats(block, (seats) => {
      const middle = (seats[0].u + seats.at(-1)!.u) / 2;
      const places = spread(seats.length, spacing, aisles.map((after) => after + Math.trunc((seats.length - front) / 2)), width);
      return seats.map((seat, i) => ({ ...seat, u: middle + places[i] }));
    });
  });
}

export type End = 'left' | 'right' | 'both';

/** Gives the front row so many seats, and changes every other row by as many. Seats come and go at the ends; the others stay in place. */
export function setSeatCount(design: Design, selection: Selection, count: number, end: End): Edited {
  return changeBlocks(design, selection, (block) => {
    const [spacing, more] = [spacingOf(flatsOf(block)) ?? SEAT_PITCH, count - frontOf(block).seats.length];
    const numbersByName = new Map(block.rows.map(({ row }) => [row.name, numbersOf(block.section, row)]));
    return mapFlats(block, (old, row) => {
      const seats = [...old];
      for (const wanted = Math.max(1, old.length + more); seats.length !== wanted; ) {
        // By the parity of the length, so that a seat that is added and removed again is the same one.
        const left = end === 'both' ? (seats.length + Number(more < 0)) % 2 === 0 : end === 'left';
        if (more < 0) {
          seats.splice(left ? 0 : -1, 1);
          continue;
        }
        const [last, before] = left ? seats : [seats.at(-1)!, seats.at(-2)];
        const seat = newSeat(last.seat, continueNumbers(numbersByName.get(row.name)!, before?.seat.number, last.seat.number), last.seat.category);
        seats.splice(left ? 0 : seats.length, 0, { u: last.u + (left ? -spacing : spacing), v: last.v, seat });
      }
      return seats;
    });
  });
}

/** Adds rows like the last one behind a block, or removes its last rows. Rows side by side count as one. */
export function setRowCount(design: Design, selection: Selection, count: number): Edited {
  return changeBlocks(design, selection, (block) => {
    const lines = linesOf(flatsOf(block));
    const from = (line: number) => ({ seats }: FlatRow) => seats[0].v >= lines[line];
    if (count <= lines.length) return { rows: block.rows.filter((row) => !from(Math.max(1, count))(row)) };
    const [last, names, step] = [block.rows.filter(from(lines.length - 1)), namesOf(block.section.rows), rowSpacingOf(block) ?? 1.6 * SEAT_PITCH];
    const added = Array.from({ length: count - lines.length }, (_, k) => {
      const renamed = new Map([...new Set(last.map(({ row }) => row.name))].map((name) => [name, names.take(successor(name))]));
      return last.map(({ row, seats, reversed }): FlatRow => ({
        row: { ...row, key: newKey(), name: renamed.get(row.name)! },
        seats: seats.map(({ u, v, seat }) => ({ u, v: v + (k + 1) * step, seat: newSeat(seat, seat.number, seat.category) })),
        reversed,
      }));
    });
    return { rows: [...block.rows, ...added.flat()] };
  });
}
