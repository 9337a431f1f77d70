// Warns of seats that overlap, seats on a stage or in a standing area, and companion seats without a wheelchair place.
import { boxAt, grown, overlaps } from '../../../../../web/static/event/box.js';
import { SEAT_PITCH } from '../../../../../web/static/event/units.js';
import { Grid } from '../../../../../web/static/map/layout/grid.js';
import { contains } from '../../../../../web/static/map/layout/polygon.js';
import { blockOfArea, boxOfDrawing, outlineOf } from '../geometry/bounds';
import { boxAround, distance, type Box } from '../geometry/plane';
import type { Design, Drawing, Point, Seat, Section } from '../model/design';
import { groupBy } from '../model/group';
import { memo } from '../model/memo';
import { ofSeats, warning, type DesignProblem } from './finding';
import { allSeats } from './seats';

/** Seats that are closer than this overlap visibly, in the buyers' units. The map itself lets neighbours come as close as 0.77 × SEAT_PITCH. */
const OVERLAP = 0.75 * SEAT_PITCH;
/** How far a companion may sit from a wheelchair place, in the buyers' units: one other seat may be between them. */
const BESIDE = 2.1 * SEAT_PITCH;

/** Finds seats by their position. */
class Places {
  readonly box: Box;
  readonly seats: readonly Seat[];
  readonly #grid: Grid;

  constructor(seats: readonly Seat[]) {
    this.seats = seats.filter(({ x, y }) => Number.isFinite(x - y));
    this.box = boxAround(this.seats);
    const [x, y] = [Float32Array.from(this.seats, (seat) => seat.x), Float32Array.from(this.seats, (seat) => seat.y)];
    const cell = Math.max(2 * SEAT_PITCH, (this.box.right - this.box.left) / 100, (this.box.bottom - this.box.top) / 100);
    this.#grid = new Grid(x, y, this.seats.length > 0 ? this.box : boxAt(0, 0), [...this.seats.keys()], cell);
  }

  /** Reports whether one of the first `count` seats is within reach of a point. */
  hasNear(point: Point, reach: number, count = Infinity): boolean {
    const around = boxAt(point.x, point.y, reach);
    let found = false;
    if (!overlaps(around, this.box)) return false;
    this.#grid.runs(around, (items: Int32Array, from: number, to: number) => {
      for (let k = from; k < to && !found; k++) found = items[k] < count && distance(point, this.seats[items[k]]) < reach;
    });
    return found;
  }
}

const placesOf = memo((section: Section) => new Places(allSeats(section)));

/** Of two seats that overlap it reports the later one, so that moving or deleting the reported seats solves the problem. */
const overlapProblems = memo((section: Section, reach: number, ...earlier: Section[]): DesignProblem[] => {
  const { seats } = placesOf(section);
  return [section, ...earlier].flatMap((other) => {
    const below = placesOf(other);
    const above = seats.filter((seat, i) => below.hasNear(seat, reach, other === section ? i : Infinity));
    return ofSeats(section, above, (subject) => warning('overlap', subject, other === section ? {} : { other: other.name }));
  });
});

/** A companion seat needs a wheelchair place within `reach`, or as its direct neighbour in the row at any distance. */
const companionProblems = memo((section: Section, reach: number): DesignProblem[] => {
  const alone = section.rows.flatMap(({ seats }) => seats.filter(({ companion }, i) => companion && !seats[i - 1]?.accessible && !seats[i + 1]?.accessible));
  if (alone.length === 0) return [];
  const wheelchairs = new Places(allSeats(section).filter(({ accessible }) => accessible));
  return ofSeats(section, alone.filter((seat) => !wheelchairs.hasNear(seat, reach)), (seats) => warning('lone-companion', seats));
});

/** A region that should have no seats: a stage or a standing area. */
interface Ground {
  kind: 'on-stage' | 'in-area';
  name: string;
  floor: string;
  box: Box;
  covers(point: Point): boolean;
}

const shapeOf = memo((drawing: Drawing) => {
  const outline = outlineOf(drawing);
  return { floor: drawing.floor, box: boxOfDrawing(drawing), covers: ({ x, y }: Point) => contains(outline, x, y) };
});

function groundsOf(design: Design): Ground[] {
  const names = new Map(design.areas.map(({ area_id, name }) => [area_id, name]));
  const shapes = design.drawings.filter(({ role, points }) => (role === 'stage' || role === 'area') && points?.length !== 0);
  return [
    ...shapes.map((drawing): Ground => ({ kind: drawing.role === 'stage' ? 'on-stage' : 'in-area', name: names.get(drawing.owner ?? '') ?? '', ...shapeOf(drawing) })),
    ...design.areas.flatMap((area): Ground[] => {
      const box = blockOfArea(design, area);
      return box ? [{ kind: 'in-area', name: area.name, floor: area.floor, box, covers: ({ x, y }) => overlaps(box, boxAt(x, y)) }] : [];
    }),
  ];
}

function groundProblems(section: Section, grounds: readonly Ground[]): DesignProblem[] {
  const { seats, box } = placesOf(section);
  return grounds
    .filter((ground) => [section.floor, ''].includes(ground.floor) && overlaps(ground.box, box))
    .flatMap(({ kind, name, covers }) => ofSeats(section, seats.filter(covers), (subject) => warning(kind, subject, { other: name })));
}

/** Returns for each box the indexes of the earlier ones within reach. It sweeps from left to right. */
function earlierNeighbours(boxes: readonly Box[], reach: number): number[][] {
  const earlier = boxes.map((): number[] => []);
  const order = [...boxes.keys()].filter((i) => boxes[i].left <= boxes[i].right).sort((a, b) => boxes[a].left - boxes[b].left);
  order.forEach((i, at) => {
    const around = grown(boxes[i], reach);
    for (let k = at + 1; k < order.length && boxes[order[k]].left <= around.right; k++) {
      if (overlaps(around, boxes[order[k]])) earlier[Math.max(i, order[k])].push(Math.min(i, order[k]));
    }
  });
  return earlier.map((indexes) => indexes.sort((a, b) => a - b));
}

/** @param scale  the design's units in one of the buyers' units. Their map enlarges or shrinks a chart until its seats have the usual distance. */
export function placeProblems(design: Design, scale: number): DesignProblem[] {
  const grounds = groundsOf(design);
  return [...groupBy(design.sections, ({ floor }) => floor).values()].flatMap((sections) => {
    const earlier = earlierNeighbours(sections.map((section) => placesOf(section).box), OVERLAP * scale);
    return sections.flatMap((section, i) => [
      ...overlapProblems(section, OVERLAP * scale, ...earlier[i].map((j) => sections[j])),
      ...groundProblems(section, grounds),
      ...companionProblems(section, BESIDE * scale),
    ]);
  });
}
