// Paints problems over the map. Errors and warnings differ in shape as well as colour: an octagon with a cross and solid rings, or a
// triangle with an exclamation mark and broken rings.
import { grown, overlaps } from '../../../../../web/static/event/box.js';
import type { Overlay, View } from '../editor';
import { boxAround, inside, type Box } from '../geometry/plane';
import type { Point } from '../model/design';
import type { DesignProblem } from './finding';

/** CSS pixels: the radius of a sign, and the least radius of a seat that gets a ring. */
const [SIGN, RINGED_FROM] = [10, 3];
/** The most rings in a frame. A problem whose rings would exceed that shows only its sign. */
const RINGS = 1500;

const within = (box: Box) => (point: Point) => inside(box, point);

/** Returns the overlay for some problems, errors first. Each has a sign at its first place in view, and from close up a ring around each seat. */
export function marksOf(problems: readonly DesignProblem[]): Overlay {
  const marked = problems.filter(({ marks }) => marks.length > 0).map((problem) => ({ problem, box: boxAround(problem.marks) }));
  return (g, view) => {
    const visible = grown(view.visible(), -SIGN / view.scale);
    const colours = { error: view.colour('bad'), warning: view.colour('warn'), ground: view.colour('surface') };
    /** By the cell of the screen, so that signs do not pile up. */
    const signs = new Map<string, { at: Point; severity: DesignProblem['severity'] }>();
    let rings = view.seatRadius >= RINGED_FROM ? RINGS : 0;
    g.save();
    for (const { problem: { marks, severity, keys, part }, box } of marked) {
      const first = overlaps(box, visible) ? marks.find(within(visible)) : undefined;
      if (!first) continue;
      const ofSeats = part === 'section' && marks.length === keys.length;
      const seats = ofSeats && rings > 0 ? marks.filter(within(grown(visible, (2 * SIGN) / view.scale))) : [];
      if (seats.length <= rings) {
        rings -= seats.length;
        paintRings(g, view, seats, colours[severity], severity === 'warning');
      }
      const { x, y } = view.toScreen(first);
      const aside = ofSeats ? Math.min(view.seatRadius, 4 * SIGN) + SIGN / 2 : 0;
      const cell = `${Math.round(x / (2 * SIGN))} ${Math.round(y / (2 * SIGN))}`;
      if (!signs.has(cell)) signs.set(cell, { at: { x: x - aside, y: y - aside }, severity });
    }
    for (const { at, severity } of [...signs.values()].reverse()) paintSign(g, at, severity, colours[severity], colours.ground);
    g.restore();
  };
}

function paintRings(g: CanvasRenderingContext2D, view: View, seats: readonly Point[], colour: string, broken: boolean): void {
  const radius = view.seatRadius * 1.1 + 0.5;
  // Arcs instead of a dash pattern, which is slow.
  const [arcs, angle] = broken ? [4, Math.PI / 3.2] : [1, 2 * Math.PI];
  g.beginPath();
  for (const seat of seats) {
    const { x, y } = view.toScreen(seat);
    for (let k = 0; k < arcs; k++) {
      const from = (k * Math.PI) / 2 + Math.PI / 4 - angle / 2;
      g.moveTo(x + radius * Math.cos(from), y + radius * Math.sin(from));
      g.arc(x, y, radius, from, from + angle);
    }
  }
  g.strokeStyle = colour;
  g.lineWidth = Math.min(2.5, Math.max(1, view.seatRadius / 5));
  g.stroke();
}

const OCTAGON = Array.from({ length: 8 }, (_, k) => [Math.cos(((k + 0.5) * Math.PI) / 4), Math.sin(((k + 0.5) * Math.PI) / 4)]);

/** An outline, and the ends of the strokes in it, in radii of a sign. */
const SIGNS = {
  error: { outline: OCTAGON, strokes: [[-0.33, -0.33, 0.33, 0.33], [-0.33, 0.33, 0.33, -0.33]] },
  warning: { outline: [[0, -1.1], [1.1, 0.8], [-1.1, 0.8]], strokes: [[0, -0.4, 0, 0.1], [0, 0.47, 0, 0.48]] },
};

function paintSign(g: CanvasRenderingContext2D, { x, y }: Point, severity: DesignProblem['severity'], colour: string, ground: string): void {
  const { outline, strokes } = SIGNS[severity];
  g.lineJoin = g.lineCap = 'round';
  g.strokeStyle = ground;
  g.fillStyle = colour;
  g.beginPath();
  for (const [u, v] of outline) g.lineTo(x + u * SIGN, y + v * SIGN);
  g.closePath();
  g.lineWidth = 3;
  g.stroke();
  g.fill();
  g.beginPath();
  for (const [u0, v0, u1, v1] of strokes) {
    g.moveTo(x + u0 * SIGN, y + v0 * SIGN);
    g.lineTo(x + u1 * SIGN, y + v1 * SIGN);
  }
  g.lineWidth = 2;
  g.stroke();
}
