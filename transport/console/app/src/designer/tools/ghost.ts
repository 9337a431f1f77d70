// Paints what a gesture would add, over the map.
import { SEAT_RADIUS } from '../../../../../web/static/event/units.js';
import { drawIcon } from '../../../../../web/static/map/drawings/icons.js';
import { FONT } from '../../../../../web/static/map/drawings/painter.js';
import type { Shape } from '../edits/add';
import type { View } from '../editor';
import { radians } from '../geometry/plane';
import type { Point } from '../model/design';
import type { Proposal } from './recipe';

type Context = CanvasRenderingContext2D;

/** CSS pixels. Smaller seats are painted as the line of their row. */
const SMALLEST_SEAT = 1.5;
const CAPTION = { size: 13, line: 17, padding: 7, offset: 18 };

function trace(g: Context, view: View, points: readonly Point[]): void {
  for (const [i, { x, y }] of points.map((point) => view.toScreen(point)).entries()) g[i === 0 ? 'moveTo' : 'lineTo'](x, y);
}

function fillAndStroke(g: Context, alpha: number): void {
  g.globalAlpha = alpha;
  g.fill();
  g.globalAlpha = 1;
  g.stroke();
}

function inAccent(g: Context, view: View): void {
  g.fillStyle = g.strokeStyle = view.colour('accent');
  g.lineWidth = 1.5;
  g.lineJoin = 'round';
}

function paintShape(g: Context, view: View, shape: Shape): void {
  g.save();
  g.beginPath();
  if (shape.points) trace(g, view, shape.points);
  else {
    const { x, y } = view.toScreen(shape as Point);
    g.translate(x, y);
    g.rotate(radians(shape.rotation ?? 0));
  }
  const [width, height, radius, size] = [shape.width, shape.height, shape.corner_radius, shape.text_size].map((length = 0) => length * view.scale);
  if (shape.kind === 'rect') g.roundRect(-width / 2, -height / 2, width, height, radius);
  if (shape.kind === 'ellipse') g.ellipse(0, 0, width / 2, height / 2, 0, 0, 2 * Math.PI);
  if (shape.kind === 'polygon') g.closePath();
  if (shape.kind === 'icon') drawIcon(g as never, shape.icon!, 0, 0, width, view.colour('accent'));
  if (shape.kind === 'text') {
    Object.assign(g, { font: `600 ${size}px ${FONT}`, textAlign: 'center', textBaseline: 'middle' });
    g.fillText(shape.text!, 0, 0);
  }
  fillAndStroke(g, shape.kind === 'line' ? 0 : 0.1);
  g.restore();
}

/** The first row is darker, which shows where the front is. */
function paintSeats(g: Context, view: View, rows: readonly (readonly Point[])[], markFront: boolean): void {
  const [radius, { left, top, right, bottom }] = [view.seatRadius, view.visible()];
  const isVisible = ({ x, y }: Point) => x > left - SEAT_RADIUS && x < right + SEAT_RADIUS && y > top - SEAT_RADIUS && y < bottom + SEAT_RADIUS;
  g.lineWidth = 1;
  for (const [i, row] of rows.entries()) {
    const asLine = radius < SMALLEST_SEAT && row.length > 1;
    g.beginPath();
    if (asLine) trace(g, view, row);
    for (const { x, y } of asLine ? [] : row.filter(isVisible).map((seat) => view.toScreen(seat))) {
      g.moveTo(x + radius, y);
      g.arc(x, y, radius, 0, 2 * Math.PI);
    }
    fillAndStroke(g, asLine ? 0 : i === 0 && markFront ? 0.6 : 0.25);
  }
}

export function paintProposal(g: Context, view: View, { seats = [], shapes = [] }: Proposal): void {
  g.save();
  inAccent(g, view);
  for (const shape of shapes) paintShape(g, view, shape);
  paintSeats(g, view, seats, shapes.length <= 1);
  g.restore();
}

/** Paints a mark on each corner, over a line through the points in `joined`. */
export function paintCorners(g: Context, view: View, corners: readonly Point[], joined: readonly Point[] = []): void {
  g.save();
  inAccent(g, view);
  g.beginPath();
  trace(g, view, joined);
  g.stroke();
  g.fillStyle = view.colour('surface');
  for (const [i, corner] of corners.entries()) {
    const { x, y } = view.toScreen(corner);
    g.beginPath();
    g.arc(x, y, i === 0 ? 5 : 3.5, 0, 2 * Math.PI);
    fillAndStroke(g, 1);
  }
  g.restore();
}

/** Paints lines of text beside the pointer, within the canvas. `above` keeps them off what grows downwards from there. */
export function paintCaption(g: Context, view: View, at: Point, lines: readonly string[], above = false): void {
  if (lines.length === 0) return;
  const { size, line, padding, offset } = CAPTION;
  const fontOf = (i: number) => `${i === 0 ? 650 : 400} ${size}px ${FONT}`;
  g.save();
  const widths = lines.map((text, i) => Object.assign(g, { font: fontOf(i) }).measureText(text).width);
  const [width, height] = [Math.max(...widths) + 2 * padding, lines.length * line + padding];
  const seen = view.visible();
  const [pointer, end] = [view.toScreen(at), view.toScreen({ x: seen.right, y: seen.bottom })];
  const x = Math.max(padding, Math.min(pointer.x + offset, end.x - width - padding));
  const [over, under] = [pointer.y - offset - height, pointer.y + offset];
  const y = (above && over > 0) || under + height > end.y ? over : under;
  g.fillStyle = view.colour('ink');
  g.beginPath();
  g.roundRect(x, y, width, height, 6);
  g.fill();
  Object.assign(g, { fillStyle: view.colour('surface'), textAlign: 'left', textBaseline: 'middle' });
  for (const [i, text] of lines.entries()) Object.assign(g, { font: fontOf(i) }).fillText(text, x + padding, y + padding / 2 + (i + 0.5) * line);
  g.restore();
}
