// The order in which "best available" sells a chart's seats to buyers who each ask for one, while the event allows orphans.
//
// It follows shard/seating.Best and engine/internal/core/catalog: the seat nearest to the first focal point, on any floor, and of seats
// that are equally near the first in the chart. Distances are compared on the server's grid, whose rounding decides near ties.
import type { Api } from '../../api/types';
import { boxAround } from '../geometry/plane';
import { smoothLine } from '../labels/within';
import { publishedUnit, toChart } from '../model/chart';
import type { Design, Point, Seat } from '../model/design';
import { memo } from '../model/memo';

/** The size of the server's grid. */
const GRID = 2 ** 20;

/** `x` and `y` are in the design's units. */
export interface OfferedSeat extends Point {
  /** As it is published. */
  seat: Seat;
  section: Api['ChartSection'];
  row: string;
  /** Wheelchair and companion seats go only to those who ask for them, and a whole table only to a party that fills it. */
  withheld: boolean;
}

export interface SaleOrder {
  /** All, in the order of the published chart. */
  seats: OfferedSeat[];
  /** For each seat, when it is sold, from 1. It is 0 if the seat is withheld, or in another category. */
  ranks: Uint32Array;
  /** The number of seats that are sold. */
  count: number;
}

const offeredIn = memo((section: Api['ChartSection'], unit: number) => {
  const seats = section.rows.flatMap(({ name, whole, seats: listed }) => arranged(listed as Seat[]).map((seat): OfferedSeat => {
    return { seat, section, row: name, x: seat.x * unit, y: seat.y * unit, withheld: Boolean(seat.accessible || seat.companion || (whole && listed.length > 1)) };
  }));
  return { seats, box: boxAround(seats.map(({ seat }) => seat)) };
});

/** The server sorts a row whose parts are out of order, in the direction in which most of its seats are listed (chart.Arrange). */
function arranged(listed: readonly Seat[]): readonly Seat[] {
  const line = smoothLine(listed) ?? listed;
  if (line === listed) return listed;
  const places = line.map((seat) => listed.indexOf(seat));
  const rising = places.slice(1).reduce((sum, place, i) => sum + Math.sign(place - places[i]), 0) || places.at(-1)! - places[0];
  return rising < 0 ? line.toReversed() : line;
}

/** Returns the chart's extent, and the point that the server measures from, in the chart's units. */
function survey(design: Design) {
  const [chart, unit] = [toChart(design), publishedUnit(design)];
  const sections = chart.sections.map((section) => offeredIn(section, unit));
  const corners = sections.filter(({ seats }) => seats.length > 0).flatMap(({ box }) => [{ x: box.left, y: box.top }, { x: box.right, y: box.bottom }]);
  const focalPoints = chart.focal_points ?? [];
  const box = boxAround([...corners, ...(chart.areas as Point[]), ...focalPoints]);
  const middle = (a: number, b: number) => (a > b ? 0 : (Math.sign(a + b) * Math.round(Math.abs((a + b) / 2) * 100)) / 100 + 0);
  return { sections, box, unit, focus: focalPoints[0] ?? { x: middle(box.left, box.right), y: middle(box.top, box.bottom) } };
}

/** Returns the first focal point, or else the one that the server would add: the middle of all seats and areas. */
export function focusOf(design: Design): Point {
  const { focus, unit } = survey(design);
  return design.focalPoints[0] ?? { x: focus.x * unit, y: focus.y * unit };
}

/** @param category  the one that buyers ask for, if any */
export function saleOrder(design: Design, category?: string): SaleOrder {
  const { sections, box, focus } = survey(design);
  const seats = ([] as OfferedSeat[]).concat(...sections.map((section) => section.seats));
  const factor = GRID / (Math.max(box.right - box.left, box.bottom - box.top) || 1);
  const onGrid = (length: number) => Math.min(Math.round(length * factor), GRID);
  const [x, y] = [onGrid(focus.x - box.left), onGrid(focus.y - box.top)];
  const distances = new Float64Array(seats.length);
  seats.forEach(({ seat, withheld }, i) => {
    const [dx, dy] = [onGrid(seat.x - box.left) - x, onGrid(seat.y - box.top) - y];
    distances[i] = withheld || (category !== undefined && seat.category !== category) ? Infinity : dx * dx + dy * dy;
  });
  // Sorting plain numbers is several times faster than sorting seats, and this runs in every frame while the focal point is dragged.
  const sorted = distances.slice().sort();
  const [ranks, tied] = [new Uint32Array(seats.length), new Uint32Array(seats.length)];
  distances.forEach((distance, i) => {
    if (distance === Infinity) return;
    const nearer = countBelow(sorted, distance);
    ranks[i] = nearer + ++tied[nearer];
  });
  return { seats, ranks, count: countBelow(sorted, Infinity) };
}

function countBelow(sorted: Float64Array, value: number): number {
  let [low, high] = [0, sorted.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (sorted[middle] < value) low = middle + 1;
    else high = middle;
  }
  return low;
}
