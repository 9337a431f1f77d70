// Converts the selected rows to flat coordinates and back, for edits/rows.ts. A block is a group of parallel or concentric rows. In
// its frame (coordinate system) every row is straight: u runs along the row, and v from front to back. Rows that follow neither a
// line nor an arc are left alone.
import { depthOf, flattenRow } from '../geometry/arc';
import { findBlocks, place, THICKNESS, type Flat, type Frame } from '../geometry/block';
import { ownersOf } from '../geometry/bounds';
import { distance } from '../geometry/plane';
import { mapSections, type Design, type Key, type Row, type Seat, type Section } from '../model/design';
import { groupBy } from '../model/group';
import { pick, type Selection } from '../model/selection';
import { tidy, type Edited } from './edit';

export type FlatSeat = Flat & { seat: Seat };

/** A row in its block's frame. Its seats are from left to right, seen from behind. */
export interface FlatRow {
  row: Row;
  seats: FlatSeat[];
  /** The row lists them from right to left. */
  reversed: boolean;
}

export interface FlatBlock {
  section: Section;
  frame: Frame;
  /** In the order of the section. */
  rows: FlatRow[];
}

/** False for a table and for a row with its own drawing, such as a box's wall: the seats would move out of the drawing. */
export const canReshape = ({ drawings }: Design, { key, kind }: Row): boolean => kind !== 'table' && !ownersOf(drawings).has(key);

/** Yields the blocks of the rows that have a selected seat. */
export function* blocksOf(design: Design, selection: Selection): Generator<FlatBlock, undefined> {
  for (const [section, picked] of groupBy(pick(design, selection).rows, (one) => one.section)) {
    const rows = picked.map(({ row }) => row).filter((row) => canReshape(design, row));
    for (const { frame, rows: members, regular } of findBlocks(rows.map(({ seats }) => seats), design.focalPoints[0])) {
      if (regular) yield { section, frame, rows: members.map((i) => flatRow(frame, rows[i])) };
    }
  }
  return undefined;
}

function flatRow(frame: Frame, row: Row): FlatRow {
  const seats = flattenRow(frame, row.seats).map(({ u, v }, i) => ({ u, v, seat: row.seats[i] }));
  const reversed = seats.at(-1)!.u < seats[0].u;
  return { row, seats: reversed ? seats.reverse() : seats, reversed };
}

/** Returns the rows that are counted and measured. Single seats among longer rows only move along. */
export function properRows({ rows }: FlatBlock): FlatRow[] {
  const long = rows.filter(({ seats }) => seats.length > 1);
  return long.length > 0 ? long : rows;
}

export const flatsOf = (block: FlatBlock) => properRows(block).map(({ seats }) => seats);

/** Returns the first row of the front line. */
export const frontOf = (block: FlatBlock): FlatRow => properRows(block).find(({ seats }) => depthOf(seats) < THICKNESS) ?? block.rows[0];

/** Changes each selected block, and selects its rows. A block may drop rows and append new ones. */
export function changeBlocks(design: Design, selection: Selection, change: (block: FlatBlock) => Partial<FlatBlock>): Edited {
  const selected = new Set(selection);
  /** What takes the place of a row. */
  const replaced = new Map<Key, Row[]>();
  for (const block of blocksOf(design, selection)) {
    const changed = { ...block, ...change(block) };
    for (const { row } of block.rows) replaced.set(row.key, []);
    const last = replaced.get(properRows(block).at(-1)!.row.key)!;
    for (const row of changed.rows.map((flat) => placedRow(changed.frame, flat))) {
      (replaced.get(row.key) ?? last).push(row);
      for (const { seat_id } of row.seats) selected.add(seat_id);
    }
    for (const { row } of block.rows) {
      const { seats = [] } = replaced.get(row.key)!.find(({ key }) => key === row.key) ?? {};
      if (seats.length >= row.seats.length) continue;
      const kept = new Set(seats.map(({ seat_id }) => seat_id));
      for (const { seat_id } of row.seats) if (!kept.has(seat_id)) selected.delete(seat_id);
    }
  }
  const next = mapSections(design, (section) => {
    const rows = section.rows.flatMap((row) => replaced.get(row.key) ?? row);
    return isSame(rows, section.rows) ? section : { ...section, rows };
  });
  return { design: tidy(design, next), selection: selected };
}

const isSame = <T>(a: readonly T[], b: readonly T[]) => a.length === b.length && a.every((item, i) => item === b[i]);

/** A seat that would move by less than this stays exactly where it is. */
const UNMOVED = 1e-6;

function placedRow(frame: Frame, { row, seats, reversed }: FlatRow): Row {
  const placed = (reversed ? seats.toReversed() : seats).map((flat) => {
    const at = place(frame, flat);
    return distance(at, flat.seat) < UNMOVED ? flat.seat : { ...flat.seat, x: at.x, y: at.y };
  });
  return isSame(placed, row.seats) ? row : { ...row, seats: placed };
}
