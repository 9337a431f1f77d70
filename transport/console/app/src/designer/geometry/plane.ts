// Points, boxes and rigid motions. y grows downwards, so positive angles turn clockwise on the screen.
import type { Box } from '../../../../../web/static/event/box.js';
import type { Point } from '../model/design';

export type { Box };

export const radians = (degrees: number) => (degrees * Math.PI) / 180;
export const degrees = (angle: number) => (angle * 180) / Math.PI;
export const distance = (a: Point, b: Point) => Math.hypot(b.x - a.x, b.y - a.y);

/** Returns the direction from a to b, in radians. */
export const heading = (a: Point, b: Point) => Math.atan2(b.y - a.y, b.x - a.x);

/** Returns the equivalent of an angle that is nearest to 0. */
export const leastAngle = (angle: number, period: number) => angle - period * Math.round(angle / period) + 0;

export const inside = (box: Box, { x, y }: Point): boolean => x >= box.left && x <= box.right && y >= box.top && y <= box.bottom;

export function median(values: readonly number[]): number | undefined {
  return values.toSorted((a, b) => a - b)[(values.length - 1) >> 1];
}

/** Returns the box around some points. Without points, its left is to the right of its right. */
export function boxAround(points: Iterable<Point>): Box {
  const box = { left: Infinity, top: Infinity, right: -Infinity, bottom: -Infinity };
  for (const { x, y } of points) {
    box.left = Math.min(box.left, x);
    box.top = Math.min(box.top, y);
    box.right = Math.max(box.right, x);
    box.bottom = Math.max(box.bottom, y);
  }
  return box;
}

/** A motion that keeps distances: first the mirror, which negates x, then the turn about the origin, then the shift. */
export interface Motion {
  mirrored: boolean;
  /** Degrees. */
  turn: number;
  dx: number;
  dy: number;
}

export function apply({ mirrored, turn, dx, dy }: Motion, { x, y }: Point): Point {
  const [cos, sin, u] = [Math.cos(radians(turn)), Math.sin(radians(turn)), mirrored ? -x : x];
  return { x: u * cos - y * sin + dx, y: u * sin + y * cos + dy };
}

export const shift = (dx: number, dy: number): Motion => ({ mirrored: false, turn: 0, dx, dy });

function about(centre: Point, mirrored: boolean, turn: number): Motion {
  const moved = apply({ mirrored, turn, dx: 0, dy: 0 }, centre);
  return { mirrored, turn, dx: centre.x - moved.x, dy: centre.y - moved.y };
}

export const rotation = (centre: Point, turn: number): Motion => about(centre, false, turn);

/** Exchanges left and right, or top and bottom, about a line through a point. */
export const mirror = (centre: Point, exchange: 'left-right' | 'top-bottom'): Motion => about(centre, true, exchange === 'left-right' ? 0 : 180);
