// Edits of the outlines of sections. A section is "complete" if all of it is selected.
import { boxAt } from '../../../../../web/static/event/box.js';
import { readChart } from '../../../../../web/static/event/chart.js';
import { SEAT_PITCH } from '../../../../../web/static/event/units.js';
import { outlinesOn } from '../../../../../web/static/map/layout/outlines.js';
import { contains, crosses, hull } from '../../../../../web/static/map/layout/polygon.js';
import { boxOfDrawing } from '../geometry/bounds';
import { distance, type Box } from '../geometry/plane';
import { publishedUnit, toChart } from '../model/chart';
import { hasSeats, mapDrawings, seatsOf, type Design, type Drawing, type Key, type Point } from '../model/design';
import { newKey } from '../model/ids';
import { pick, type Selection } from '../model/selection';

/** From the middles of the outermost seats to the outline. */
const MARGIN = 0.8 * SEAT_PITCH;
/** Half the side of the square around a seat's middle that no outline may cut. */
const CLEARANCE = 0.32 * SEAT_PITCH;

/** Returns the outlines of the complete sections. */
function outlinesOf(design: Design, selection: Selection): Drawing[] {
  const owners = new Set<Key | undefined>(pick(design, selection).sections.map(({ key }) => key));
  return design.drawings.filter(({ owner }) => owners.has(owner));
}

/** Removes the outlines of the complete sections that have seats. Buyers then see the one that their map computes. */
export function removeOutlines(design: Design, selection: Selection): Design {
  const owners = new Set<Key | undefined>(pick(design, selection).rows.map(({ section }) => section.key));
  const gone = new Set(outlinesOf(design, selection).filter(({ owner }) => owners.has(owner)));
  return mapDrawings(design, (drawing) => (gone.has(drawing) ? undefined : drawing));
}

/** Gives each complete section the outline that the buyers' map would compute, in place of those that it has. Their colours stay. */
export function drawOutlines(design: Design, selection: Selection): Design {
  const sections = pick(design, selection).sections.filter(hasSeats);
  if (sections.length === 0) return design;
  const chart = readChart({ sections: toChart(design).sections });
  const computed = new Map(chart.floors.flatMap((_, floor) => [...outlinesOn(chart, floor)].map(([s, { polygons }]) => [chart.sections[s].name, polygons[0]] as const)));
  const scale = publishedUnit(design) / chart.unit;
  const drawings = [...removeOutlines(design, selection).drawings];
  for (const section of sections) {
    const seats = seatsOf(section);
    const traced = widened((computed.get(section.name) ?? []).map(([x, y]) => ({ x: x * scale, y: y * scale })));
    const corners = traced.map(({ x, y }): [number, number] => [x, y]);
    // The map traces the ends of rows, which misses seats if the rows are out of order or bend tightly.
    const clear = seats.every(({ x, y }) => contains(corners, x, y) && !crosses(corners, boxAt(x, y, CLEARANCE)));
    const points = clear ? traced : widened(hull(seats.map(({ x, y }) => [x, y])).map(([x, y]) => ({ x, y })));
    const { fill, stroke, stroke_width, opacity } = design.drawings.find(({ owner }) => owner === section.key) ?? {};
    const outline: Drawing = { key: newKey(), kind: 'polygon', role: 'section', owner: section.key, floor: section.floor, points, fill, stroke, stroke_width, opacity };
    const box = boxOfDrawing(outline);
    const covered = drawings.findIndex((drawing) => within(boxOfDrawing(drawing), box)); // such as a table's top
    drawings.splice(covered < 0 ? drawings.length : covered, 0, outline);
  }
  return { ...design, drawings };
}

const within = (inner: Box, outer: Box) => inner.left >= outer.left && inner.right <= outer.right && inner.top >= outer.top && inner.bottom <= outer.bottom;

/** Below this cosine of the angle by which an outline turns, a pointed corner would reach too far, and is cut off. */
const SHARP = -0.3;

/** Moves every edge of a polygon outwards by the margin. A line becomes a rectangle, and a point a square. */
function widened(polygon: readonly Point[]): Point[] {
  const distinct = polygon.filter((point, i) => distance(point, polygon.at(i - 1)!) > 1e-3);
  if (distinct.length < 2) return polygon.slice(0, 1).flatMap(({ x, y }) => [[-1, -1], [1, -1], [1, 1], [-1, 1]].map(([u, v]) => ({ x: x + u * MARGIN, y: y + v * MARGIN })));
  const clockwise = distinct.reduce((sum, b, i) => sum + distinct.at(i - 1)!.x * b.y - b.x * distinct.at(i - 1)!.y, 0) >= 0;
  const points = clockwise ? distinct : distinct.toReversed();
  const direction = (from: Point, to: Point) => ({ x: (to.x - from.x) / distance(from, to), y: (to.y - from.y) / distance(from, to) });
  return points.flatMap((point, i) => {
    const [a, b] = [direction(points.at(i - 1)!, point), direction(point, points[(i + 1) % points.length])];
    const [cos, sin] = [a.x * b.x + a.y * b.y, a.x * b.y - a.y * b.x];
    const moved = (dx: number, dy: number) => ({ x: point.x + dx * MARGIN, y: point.y + dy * MARGIN });
    if (cos < SHARP && sin > -1e-6) return [moved(a.y + a.x, a.y - a.x), moved(b.y - b.x, -b.x - b.y)];
    const mitre = 1 + Math.max(cos, SHARP);
    return moved((a.y + b.y) / mitre, -(a.x + b.x) / mitre);
  });
}
