// The lines and handles that are painted over the map. Points are the design's, and lengths are CSS pixels.
import type { View } from '../editor';
import type { Box } from '../geometry/plane';
import type { Point } from '../model/design';
import type { Handle } from './handles';
import type { Guide } from './snap';

type Context = CanvasRenderingContext2D;

export const FOCAL_RADIUS = 7;
export const TURN_RADIUS = 9;

export const cornersOf = ({ left, top, right, bottom }: Box): Point[] => [{ x: left, y: top }, { x: right, y: top }, { x: right, y: bottom }, { x: left, y: bottom }];

/** Strokes a line, and leaves it as the current path. */
export function drawLine(g: Context, view: View, points: readonly Point[], { closed = true, colour = 'accent', width = 1 } = {}): void {
  g.beginPath();
  for (const { x, y } of points.map(view.toScreen)) g.lineTo(x, y);
  if (closed) g.closePath();
  Object.assign(g, { strokeStyle: view.colour(colour), lineWidth: width }).stroke();
}

/** Tints the current path. */
export function tint(g: Context, view: View): void {
  Object.assign(g, { fillStyle: view.colour('accent'), globalAlpha: 0.12 }).fill();
  g.globalAlpha = 1;
}

export function drawGuides(g: Context, view: View, guides: readonly Guide[]): void {
  for (const guide of guides) drawLine(g, view, guide, { closed: false, colour: 'series-2' });
}

export function drawHandle(g: Context, view: View, handle: Handle, active = false): void {
  const { x, y } = view.toScreen(handle);
  const r = { size: 4, point: 5, gap: 3 }[handle.kind] + (active ? 1.5 : 0);
  g.beginPath();
  g.roundRect(x - r, y - r, 2 * r, 2 * r, handle.kind === 'size' ? 1.5 : r);
  Object.assign(g, { fillStyle: view.colour(active || handle.kind === 'gap' ? 'accent' : 'surface'), strokeStyle: view.colour(handle.kind === 'gap' ? 'surface' : 'accent'), lineWidth: 1.5 }).fill();
  g.stroke();
}

/** Draws a round arrow on a disc. */
export function drawTurnHandle(g: Context, view: View, at: Point): void {
  const { x, y } = view.toScreen(at);
  g.beginPath();
  g.arc(x, y, TURN_RADIUS, 0, 2 * Math.PI);
  Object.assign(g, { fillStyle: view.colour('accent') }).fill();
  g.beginPath();
  g.arc(x, y, 4.5, 0.2 * Math.PI, 1.85 * Math.PI);
  g.moveTo(x + 4.8, y - 5);
  g.lineTo(x + 4.6, y - 1.6);
  g.lineTo(x + 1.3, y - 1.8);
  Object.assign(g, { strokeStyle: view.colour('on-accent'), lineWidth: 1.4, lineCap: 'round', lineJoin: 'round' }).stroke();
}

/** Draws four ticks that point at a place, and a ring if it has a radius. A halo keeps them visible on any colour. */
export function drawSight(g: Context, view: View, at: Point, colour: string, ring = 0): void {
  const { x, y } = view.toScreen(at);
  g.beginPath();
  if (ring) g.arc(x, y, ring, 0, 2 * Math.PI);
  for (const [dx, dy] of [[1, 0], [0, 1], [-1, 0], [0, -1]]) {
    g.moveTo(x + 3.5 * dx, y + 3.5 * dy);
    g.lineTo(x + 11 * dx, y + 11 * dy);
  }
  for (const [name, lineWidth] of [['surface', 3.5], [colour, 1.5]] as const) Object.assign(g, { strokeStyle: view.colour(name), lineWidth, lineCap: 'round' }).stroke();
}
