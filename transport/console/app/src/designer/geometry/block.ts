// Finds and measures blocks: groups of parallel or concentric rows. A block's frame is a coordinate system in which all its rows
// are straight, with u along a row and v from front to back (see arc.ts). Rows are edited in that frame.
import { SEAT_PITCH } from '../../../../../web/static/event/units.js';
import type { Point } from '../model/design';
import { arcOf, depthOf, flatten, flattenRow, follows, ON_ARC, place, SHARPEST_TURN, stepsOf, type Flat, type Frame } from './arc';
import { distance, median } from './plane';

export { flatten, place, stepsOf, type Flat, type Frame };

type Rows<Seat> = readonly (readonly Seat[])[];

/** How much the v of one line's seats may differ, in the map's units. */
export const THICKNESS = SEAT_PITCH / 2;
/** A step along a row that is longer than the usual one by this factor is an aisle. The server has the same rule for adjacent seats. */
export const AISLE_FROM = 1.5;

/** Returns the same arcs with their origin at another point. */
function movedTo(frame: Frame, to: Flat): Frame {
  const bend = frame.bend / (1 + frame.bend * to.v);
  return { ...place(frame, to), angle: frame.angle - to.u * bend, bend };
}

/** Returns the frame in which front and back, and left and right, are exchanged. */
const turnedAround = (frame: Frame): Frame => ({ ...frame, angle: frame.angle + Math.PI, bend: -frame.bend + 0 });

export interface Block {
  frame: Frame;
  /** Indexes of its rows, ascending. */
  rows: number[];
  /** False for a single row that follows no line or arc. Its frame then says only roughly where it faces. */
  regular: boolean;
}

/**
 * Groups rows, none of them empty, into blocks. A block's front is the side of its first row. If all its rows are in one line, it is the
 * side that faces `focus`, or else the top. Single seats have no direction: they join the nearest block, and have no say in its frame.
 */
export function findBlocks(rows: Rows<Point>, focus?: Point): Block[] {
  const long = [...rows.keys()].filter((i) => rows[i].length > 1);
  const singles = [...rows.keys()].filter((i) => rows[i].length === 1);
  const blocks: Block[] = [];
  const rest = new Set(long);
  const add = (arc: Frame, members: number[], regular: boolean) => {
    blocks.push({ frame: frameOf(arc, members.map((i) => rows[i]), focus), rows: members, regular });
    for (const i of members) rest.delete(i);
  };
  for (const longest of long.toSorted((a, b) => rows[b].length - rows[a].length)) {
    if (!rest.has(longest) || !arcOf(rows[longest]).regular) continue;
    const { frame } = arcOf(rows[longest]);
    // Two seats are within THICKNESS of an arc even if they cross it at 30°.
    add(frame, [...rest].filter((i) => i === longest || follows(frame, rows[i], rows[i].length > 2 ? THICKNESS : ON_ARC)), true);
  }
  const hosts = blocks.map((block) => ({ block, seats: singles.length > 0 && blocks.length > 1 ? block.rows.flatMap((i) => rows[i]) : [] }));
  if (hosts.length === 0 && singles.length > 0) add(arcOf(rows[singles[0]]).frame, singles, true);
  for (const i of hosts.length > 0 ? singles : []) {
    const gaps = hosts.map(({ seats }) => seats.reduce((least, seat) => Math.min(least, distance(seat, rows[i][0])), Infinity));
    hosts[gaps.reduce((best, gap, k) => (gap < gaps[best] ? k : best), 0)].block.rows.push(i);
  }
  for (const i of [...rest]) add(arcOf(rows[i]).frame, [i], false);
  for (const block of blocks) block.rows.sort((a, b) => a - b);
  return blocks.sort((a, b) => a.rows[0] - b.rows[0]);
}

function frameOf(arc: Frame, rows: Rows<Point>, focus?: Point): Frame {
  const centred = centreOn(arc, rows.slice(0, 1));
  const depths = rows.map((row) => depthOf(flattenRow(centred, row)));
  const farthest = depths.reduce((a, b) => (Math.abs(b) > Math.abs(a) ? b : a));
  const sign = (Math.abs(farthest) > THICKNESS ? farthest < 0 : facesAway(centred, focus)) ? -1 : 1;
  const front = depths.reduce((least, depth) => Math.min(least, sign * depth), Infinity);
  return centreOn(sign < 0 ? turnedAround(centred) : centred, rows.filter((_, i) => sign * depths[i] < front + THICKNESS));
}

function facesAway(frame: Frame, focus?: Point): boolean {
  const towards = focus ? flatten({ ...frame, bend: 0 }, focus).v : 0;
  return Math.abs(towards) > THICKNESS ? towards > 0 : Math.cos(frame.angle) < -1e-9;
}

/** Moves a frame's origin to the middle of a line of rows. */
function centreOn(frame: Frame, rows: Rows<Point>): Frame {
  const flats = rows.flatMap((row) => flattenRow(frame, row)).sort((a, b) => a.u - b.u);
  return movedTo(frame, { u: (flats[0].u + flats.at(-1)!.u) / 2, v: depthOf(flats) });
}

/** Returns the usual step between neighbours, or undefined if no row has two seats. */
export const spacingOf = (rows: Rows<Flat>): number | undefined => median(rows.flatMap(stepsOf).filter((step) => step > 1e-6));

/** Returns the v of each line of rows, ascending. Rows side by side are one line. */
export function linesOf(rows: Rows<Flat>): number[] {
  return rows.map(depthOf).sort((a, b) => a - b).filter((v, i, all) => i === 0 || v - all[i - 1] > THICKNESS);
}

/** Returns the usual distance from a row to the one in front of it, or undefined if all are in one line. */
export function rowSpacingOf(rows: Rows<Flat>): number | undefined {
  const spans = rows.map((row) => ({ v: depthOf(row), from: Math.min(row[0].u, row.at(-1)!.u), to: Math.max(row[0].u, row.at(-1)!.u) })).sort((a, b) => b.v - a.v);
  // Rows beside each other may be staggered, so the next line is not always the next row.
  const gaps = spans.flatMap(({ v, from, to }, i) => {
    for (let k = i + 1; k < spans.length; k++) {
      if (v - spans[k].v > THICKNESS && spans[k].from < to + THICKNESS && spans[k].to > from - THICKNESS) return v - spans[k].v;
    }
    return [];
  });
  const lines = gaps.length > 0 ? [] : linesOf(rows);
  return median(gaps) ?? median(lines.slice(1).map((v, i) => v - lines[i]));
}

/** Returns the length of the front line, from the middle of its first seat to that of its last. */
export function frontLength(rows: Rows<Flat>): number {
  return rows.filter((row) => depthOf(row) < THICKNESS).flat().reduce((most, { u }) => Math.max(most, 2 * Math.abs(u)), 0);
}

/** Returns the bend nearest to the wanted one at which no row closes into a circle, or turns too sharply to be a row. */
export function possibleBend(rows: Rows<Flat>, wanted: number): number {
  const sign = Math.sign(wanted);
  const leastRadius = rows.reduce((least, row) => {
    const half = (Math.max(Math.abs(row[0].u), Math.abs(row.at(-1)!.u)) + SEAT_PITCH / 2) / Math.PI;
    return Math.max(least, Math.max(half, (median(stepsOf(row)) ?? 0) / SHARPEST_TURN) - sign * depthOf(row));
  }, 0);
  return sign * Math.min(Math.abs(wanted), 1 / leastRadius) || 0;
}

/** Returns the u of a row's seats, centred on 0. An aisle follows each of the seats in `aisles`, which count from 1. */
export function spread(seats: number, spacing: number, aisles: readonly number[], aisleWidth: number): number[] {
  const within = [...new Set(aisles)].filter((after) => Number.isInteger(after) && after > 0 && after < seats);
  const length = (seats - 1) * spacing + within.length * aisleWidth;
  return Array.from({ length: seats }, (_, i) => i * spacing + within.filter((after) => after <= i).length * aisleWidth - length / 2);
}
