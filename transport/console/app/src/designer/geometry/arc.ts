// Fits a line or an arc to a row of seats. A `Frame` is a curved coordinate system in which concentric rows are straight. A `Flat`
// is a point in it: u is the distance along the row from the frame's axis, and v the depth behind the frame's origin.
import { SEAT_PITCH } from '../../../../../web/static/event/units.js';
import type { Point } from '../model/design';
import { memo } from '../model/memo';
import { distance, heading, median } from './plane';

/** In a block, its origin is the middle of the front row. */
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

/** A smaller bend counts as straight, since adding v to so large a radius would lose precision. */
const LEAST_BEND = 1e-8;
/** How far a seat may be from its row's own arc, in the map's units. */
export const ON_ARC = SEAT_PITCH / 5;
/** The share of a row's seats that must be on its arc. The others may have been moved one by one. */
const MIN_SHARE_ON_ARC = 0.8;
/** The most that a row turns from one seat to the next, in radians. The corners of a box lie on a circle too, but on a tighter one. */
export const SHARPEST_TURN = 1;

/** Converts a point from a frame's coordinates to the design's. */
export function place({ x, y, angle, bend }: Frame, { u, v }: Flat): Point {
  const radius = 1 / bend + v;
  const [along, back] = Math.abs(bend) < LEAST_BEND || radius === 0 ? [u, v] : [radius * Math.sin(u / radius), radius * Math.cos(u / radius) - 1 / bend];
  const [cos, sin] = [Math.cos(angle), Math.sin(angle)];
  return { x: x + along * cos - back * sin, y: y + along * sin + back * cos };
}

/** The inverse of `place`. Its u is at most half a circle from the axis. */
export const flatten = (frame: Frame, point: Point): Flat => flattenBy(frame, Math.cos(frame.angle), Math.sin(frame.angle), point);

function flattenBy({ x, y, bend }: Frame, cos: number, sin: number, point: Point): Flat {
  const along = (point.x - x) * cos + (point.y - y) * sin;
  const back = (point.y - y) * cos - (point.x - x) * sin;
  if (Math.abs(bend) < LEAST_BEND) return { u: along, v: back };
  const sign = Math.sign(bend);
  const radius = sign * Math.sqrt(along ** 2 + (back + 1 / bend) ** 2);
  return { u: radius * Math.atan2(sign * along, sign * (back + 1 / bend)), v: radius - 1 / bend };
}

/** Returns the length of the whole circle at a depth, which is infinite in a straight frame. */
export const circleAt = ({ bend }: Frame, v: number): number => (Math.abs(bend) < LEAST_BEND ? Infinity : 2 * Math.PI * Math.abs(1 / bend + v));

/** Flattens a row, so that its u does not jump where the row passes behind the centre. */
export function flattenRow(frame: Frame, row: readonly Point[]): Flat[] {
  const [cos, sin] = [Math.cos(frame.angle), Math.sin(frame.angle)];
  const flats = row.map((seat) => flattenBy(frame, cos, sin, seat));
  if (frame.bend === 0) return flats;
  const follow = (i: number, neighbour: number) => {
    const { u, v } = flats[i];
    const circle = circleAt(frame, v);
    const turns = Math.round((flats[neighbour].u - u) / circle);
    if (turns && circle > 0) flats[i] = { u: u + turns * circle, v };
  };
  for (let i = (row.length >> 1) + 1; i < row.length; i++) follow(i, i - 1);
  for (let i = (row.length >> 1) - 1; i >= 0; i--) follow(i, i + 1);
  return flats;
}

/** Returns the v of a row, whatever a few of its seats have. */
export const depthOf = (row: readonly Flat[]): number => median(row.map(({ v }) => v))!;

/** Returns the steps between the neighbours of a row. */
export const stepsOf = (row: readonly Flat[]): number[] => row.slice(1).map(({ u }, i) => Math.abs(u - row[i].u));

/** Reports whether a row runs in one direction along an arc of a frame, with most of its seats within a distance of it. */
export function follows(frame: Frame, row: readonly Point[], within: number): boolean {
  const flats = flattenRow(frame, row);
  const [depth, direction] = [depthOf(flats), Math.sign(flats.at(-1)!.u - flats[0].u) || 1];
  return (
    flats.filter(({ v }) => Math.abs(v - depth) < within).length >= MIN_SHARE_ON_ARC * row.length &&
    flats.every(({ u }, i) => i === 0 || direction * (u - flats[i - 1].u) > -ON_ARC) &&
    Math.max(1, median(stepsOf(flats)) ?? 0) < 1.05 * SHARPEST_TURN * (circleAt(frame, depth) / (2 * Math.PI))
  );
}

const lineThrough = (a: Point, b: Point): Frame => ({ x: a.x, y: a.y, angle: heading(a, b), bend: 0 });

/** Returns the frame of the arc from a through b to c, whose u rises along it. */
function arcThrough(a: Point, b: Point, c: Point): Frame {
  const cross = (b.x - a.x) * (c.y - b.y) - (b.y - a.y) * (c.x - b.x);
  const bend = (-2 * cross) / (distance(a, b) * distance(b, c) * distance(a, c));
  return Math.abs(bend) >= LEAST_BEND ? { x: b.x, y: b.y, angle: heading(a, b) + heading(b, c) - heading(a, c), bend } : lineThrough(a, c);
}

/** Returns how far a row's seats are from a frame's own arc, on average. One that is off the arc counts as on its border. */
const misfit = (frame: Frame, row: readonly Point[]) => row.reduce((sum, seat) => sum + Math.min(ON_ARC, Math.abs(flatten(frame, seat).v)), 0) / row.length;

/** What the rounding of coordinates adds to a misfit, in the map's units. */
const ROUNDING_ERROR = 0.01;

/**
 * Returns the arc that a row runs along. A horseshoe with straight sides, a box with several lines or scattered seats have none: they get
 * the arc through their ends and their middle, and are not `regular`.
 */
export const arcOf = memo((row: readonly Point[]): { frame: Frame; regular: boolean } => {
  const [middle, last] = [row.length >> 1, row.length - 1];
  // Any one seat may be out of place, so each is missing from one of the choices.
  const choices = [[0, middle, last], [1, middle, last - 1], [0, middle - 1, last]].slice(0, row.length < 5 ? 1 : 3);
  const best = (frames: Frame[]) => frames.map((frame) => ({ frame, off: misfit(frame, row) })).reduce((a, b) => (b.off < a.off - 1e-9 ? b : a));
  const line = best(choices.map(([a, , c]) => lineThrough(row[a], row[c])));
  if (line.off <= ROUNDING_ERROR) return { frame: line.frame, regular: follows(line.frame, row, ON_ARC) };
  const arcs = choices.map(([a, b, c]) => arcThrough(row[a], row[b], row[c]));
  const arc = best(arcs);
  // An arc always fits coarse coordinates a little better than a line does.
  const frame = (line.off <= 1.5 * arc.off ? [line.frame, arc.frame] : [arc.frame]).find((one) => follows(one, row, ON_ARC));
  return { frame: frame ?? arcs[0], regular: frame !== undefined };
});
