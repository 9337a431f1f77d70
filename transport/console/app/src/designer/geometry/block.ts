// Rows that run behind each other, straight or around one centre, form a block. In a block's frame they are all straight: u runs
// along a row from the block's axis, and v from the front row backwards. Every change of rows is made there.
import { SEAT_PITCH } from '../../../../../web/static/event/units.js';
import type { Point } from '../model/design';
import { distance, heading, median } from './plane';

/** Its origin is the middle of the front row. */
export interface Frame extends Point {
  /** The direction of u at the origin, in radians. At 0 the rows run from left to right, and the front is at the top. */
  readonly angle: number;
  /** 1 ÷ the front row's radius. It is positive if the centre lies in front, and 0 for straight rows. */
  readonly bend: number;
}

export interface Flat {
  readonly u: number;
  readonly v: number;
}

/** A row that leaves its chord by less than this is straight, in the map's units. Rounded coordinates stray that far. */
const STRAIGHT = 0.15;
/** How much the v of one row's seats may differ. */
const THICKNESS = SEAT_PITCH / 2;
/** A step along a row that is longer than the usual one by this factor is an aisle. The server has the same rule for adjacent seats. */
export const AISLE_FROM = 1.5;

export function place({ x, y, angle, bend }: Frame, { u, v }: Flat): Point {
  const radius = 1 / bend + v;
  const [along, back] = bend === 0 || radius === 0 ? [u, v] : [radius * Math.sin(u / radius), radius * Math.cos(u / radius) - 1 / bend];
  return { x: x + along * Math.cos(angle) - back * Math.sin(angle), y: y + along * Math.sin(angle) + back * Math.cos(angle) };
}

/** The inverse of `place`. */
export function flatten({ x, y, angle, bend }: Frame, point: Point): Flat {
  const [dx, dy] = [point.x - x, point.y - y];
  const [along, back] = [dx * Math.cos(angle) + dy * Math.sin(angle), dy * Math.cos(angle) - dx * Math.sin(angle)];
  if (bend === 0) return { u: along, v: back };
  const sign = Math.sign(bend);
  const radius = sign * Math.hypot(along, back + 1 / bend);
  return { u: radius * Math.atan2(sign * along, sign * (back + 1 / bend)), v: radius - 1 / bend };
}

/** Returns the same arcs with their origin at another point. */
function movedTo(frame: Frame, to: Flat): Frame {
  const bend = frame.bend / (1 + frame.bend * to.v);
  return { ...place(frame, to), angle: frame.angle - to.u * bend, bend };
}

/** Returns the frame in which front and back, and left and right, are exchanged. */
const turnedAround = (frame: Frame): Frame => ({ ...frame, angle: frame.angle + Math.PI, bend: -frame.bend + 0 });

/** Returns the frame of the arc through the ends and the middle of a row. Its u rises along the row. */
function arcThrough(row: readonly Point[]): Frame {
  const [first, middle, last] = [row[0], row[row.length >> 1], row.at(-1)!];
  const chord = distance(first, last);
  const cross = (middle.x - first.x) * (last.y - middle.y) - (middle.y - first.y) * (last.x - middle.x);
  if (chord === 0 || Math.abs(cross) / chord < STRAIGHT) return { x: first.x, y: first.y, angle: heading(first, last), bend: 0 };
  const bend = (-2 * cross) / (distance(first, middle) * distance(middle, last) * chord);
  const halfTurn = Math.asin(Math.max(-1, Math.min(1, (distance(first, middle) * bend) / 2)));
  return { x: middle.x, y: middle.y, angle: heading(first, middle) - halfTurn, bend };
}

/** Reports whether a row runs along a frame's arcs. */
function follows(frame: Frame, row: readonly Point[]): boolean {
  const { v } = flatten(frame, row[0]);
  return row.every((seat) => Math.abs(flatten(frame, seat).v - v) < THICKNESS);
}

export interface Block {
  frame: Frame;
  /** Indexes of its rows. */
  rows: number[];
}

/**
 * Groups rows, none of them empty, into blocks. A block's front is the side of its first row. If all its rows are in one line, it is the
 * side that faces `focus`, or else the top.
 */
export function findBlocks(rows: readonly (readonly Point[])[], focus?: Point): Block[] {
  const blocks: Block[] = [];
  for (let rest = [...rows.keys()]; rest.length > 0; ) {
    const longest = rest.reduce((best, i) => (rows[i].length > rows[best].length ? i : best));
    const arc = arcThrough(rows[longest]);
    const members = new Set(rest.filter((i) => i === longest || follows(arc, rows[i])));
    blocks.push({ frame: frameOf(arc, [...members].map((i) => rows[i]), focus), rows: [...members] });
    rest = rest.filter((i) => !members.has(i));
  }
  return blocks.sort((a, b) => a.rows[0] - b.rows[0]);
}

function frameOf(arc: Frame, rows: (readonly Point[])[], focus?: Point): Frame {
  const depth = flatten(arc, rows.at(-1)![0]).v - flatten(arc, rows[0][0]).v;
  const centred = centreOn(arc, rows[0]);
  const reversed = Math.abs(depth) > THICKNESS ? depth < 0 : facesAway(centred, focus);
  const facing = reversed ? turnedAround(centred) : centred;
  const depths = rows.map((row) => flatten(facing, row[0]).v);
  const front = depths.reduce((a, b) => Math.min(a, b));
  return centreOn(facing, rows.filter((_, i) => depths[i] < front + THICKNESS).flat());
}

function facesAway(frame: Frame, focus?: Point): boolean {
  const towards = focus ? flatten({ ...frame, bend: 0 }, focus).v : 0;
  return Math.abs(towards) > THICKNESS ? towards > 0 : Math.cos(frame.angle) < -1e-9;
}

function centreOn(frame: Frame, seats: readonly Point[]): Frame {
  const flats = seats.map((seat) => flatten(frame, seat)).sort((a, b) => a.u - b.u);
  return movedTo(frame, { u: (flats[0].u + flats.at(-1)!.u) / 2, v: flats[0].v });
}

/** Returns the steps between the neighbours of a row. */
export const stepsOf = (row: readonly Flat[]): number[] => row.slice(1).map(({ u }, i) => Math.abs(u - row[i].u));

/** Returns the usual step between neighbours, or undefined if no row has two seats. */
export const spacingOf = (rows: readonly (readonly Flat[])[]): number | undefined => median(rows.flatMap(stepsOf).filter((step) => step > 0));

/** Returns the v of each line of rows, ascending. Rows side by side are one line. */
export function linesOf(rows: readonly (readonly Flat[])[]): number[] {
  return rows.map(([{ v }]) => v).sort((a, b) => a - b).filter((v, i, all) => i === 0 || v - all[i - 1] > THICKNESS);
}

/** Returns the length of the front line, from the middle of its first seat to that of its last. */
export function frontLength(rows: readonly (readonly Flat[])[]): number {
  return rows.filter(([{ v }]) => v < THICKNESS).flat().reduce((most, { u }) => Math.max(most, 2 * Math.abs(u)), 0);
}

/** Returns the bend nearest to the wanted one at which no row closes into a circle, or reaches the centre. */
export function possibleBend(rows: readonly (readonly Flat[])[], wanted: number): number {
  const sign = Math.sign(wanted);
  const leastRadius = rows.flat().reduce((least, { u, v }) => Math.max(least, (Math.abs(u) + SEAT_PITCH / 2) / Math.PI - sign * v), 0);
  return sign * Math.min(Math.abs(wanted), 1 / leastRadius) + 0;
}

/** Returns the u of a row's seats, centred on 0. An aisle follows each of the seats in `aisles`, which count from 1. */
export function spread(seats: number, spacing: number, aisles: readonly number[], aisleWidth: number): number[] {
  const within = [...new Set(aisles)].filter((after) => after > 0 && after < seats);
  const length = (seats - 1) * spacing + within.length * aisleWidth;
  return Array.from({ length: seats }, (_, i) => i * spacing + within.filter((after) => after <= i).length * aisleWidth - length / 2);
}
