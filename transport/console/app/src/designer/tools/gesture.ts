// Collects the points of one gesture from presses and moves. Every gesture can be made by clicks alone.
import { signal } from '@preact/signals';
import type { Pointer } from '../canvas/tool';
import { distance, heading } from '../geometry/plane';
import type { Point } from '../model/design';

/**
 * - `place`: a click gives one point, a drag two.
 * - `span`: two points, by a drag or by two clicks.
 * - `arc`: two points as in a span, and a third by a click.
 * - `line` and `polygon`: a point for each click, until the last one is clicked again. A click on the first one closes a polygon too.
 */
export type GestureKind = 'place' | 'span' | 'arc' | 'line' | 'polygon';

/** What Shift keeps: equal width and height, or a multiple of 15°. */
export type Constraint = 'square' | 'angle';

/** A press that has moved farther shows as a drag, and a click that is nearer to a corner hits it, CSS pixels. */
const SLOP = 5;
const ANGLE_STEP = Math.PI / 12;

function constrained(from: Point, to: Point, constraint: Constraint): Point {
  const [dx, dy] = [to.x - from.x, to.y - from.y];
  if (constraint === 'square') {
    const side = Math.max(Math.abs(dx), Math.abs(dy));
    return { x: from.x + (dx < 0 ? -side : side), y: from.y + (dy < 0 ? -side : side) };
  }
  const [angle, length] = [Math.round(heading(from, to) / ANGLE_STEP) * ANGLE_STEP, distance(from, to)];
  return { x: from.x + length * Math.cos(angle), y: from.y + length * Math.sin(angle) };
}

/** A point of the gesture, with the pointer that has set it. */
interface Corner {
  point: Point;
  pointer: Pointer;
}

const cornerAt = (pointer: Pointer): Corner => ({ point: { x: pointer.x, y: pointer.y }, pointer });

function hits(at: Pointer, { point, pointer }: Corner): boolean {
  return distance(at, pointer) === 0 || Math.min(distance(at.unsnapped, point), distance(at.unsnapped, pointer.unsnapped)) * at.view.scale <= SLOP;
}

export class Gesture {
  readonly #corners = signal<readonly Corner[]>([]);
  readonly #pointer = signal<Pointer | undefined>(undefined);
  readonly #press = signal<Pointer | undefined>(undefined);

  constructor(readonly kind: GestureKind, readonly constraint?: Constraint) {}

  /** The points that clicks have set. */
  get fixed(): Point[] {
    return this.#corners.value.map(({ point }) => point);
  }

  get pointer(): Pointer | undefined {
    return this.#pointer.value;
  }

  /** The points as they would be if the pointer were released or clicked now. */
  get points(): Point[] {
    const [at, press] = [this.#pointer.value, this.#press.value];
    return (at ? this.#with(at, press !== undefined && !hits(at, cornerAt(press))) : this.#corners.value).map(({ point }) => point);
  }

  /** A line or a polygon has enough points to end. */
  get canFinish(): boolean {
    return this.#corners.value.length >= (this.kind === 'polygon' ? 3 : 2);
  }

  down(at: Pointer): void {
    this.#press.value = this.#pointer.value = at;
  }

  move(at: Pointer, pressed: boolean): void {
    this.#pointer.value = at;
    if (!pressed) this.#press.value = undefined;
  }

  /** Returns the points if this completes the gesture. */
  up(at: Pointer, dragged: boolean): Point[] | undefined {
    if (!this.#press.value) return undefined; // it was cancelled while the button was down
    const before = this.#corners.value;
    const corners = this.#with(at, dragged);
    this.#corners.value = corners;
    this.#pointer.value = at;
    this.#press.value = undefined;
    const enough = { place: 1, span: 2, arc: 3, line: before.length === 0 ? 2 : Infinity, polygon: Infinity }[this.kind];
    if (corners.length >= enough || (corners === before && this.canFinish)) return this.finish();
    return undefined;
  }

  /** Ends the gesture with the points that are set. */
  finish(): Point[] {
    const points = this.fixed;
    this.#corners.value = [];
    this.#pointer.value = undefined;
    return points;
  }

  /** Drops the last point, and reports whether there was one. */
  back(): boolean {
    const corners = this.#corners.value;
    this.#corners.value = corners.slice(0, -1);
    return corners.length > 0;
  }

  /** Reports whether anything was begun. */
  cancel(): boolean {
    const begun = this.#corners.value.length > 0 || this.#press.value !== undefined;
    this.#corners.value = [];
    this.#press.value = undefined;
    return begun;
  }

  /** Returns the corners after a release at a place: the same list if it hits the last one, or closes the polygon. */
  #with(at: Pointer, dragged: boolean): readonly Corner[] {
    const [set, press] = [this.#corners.value, this.#press.value];
    const corners = set.length === 0 && dragged && press ? [cornerAt(press)] : set;
    const last = corners.at(-1);
    if (!last) return [cornerAt(at)];
    if (hits(at, last) || (this.kind === 'polygon' && hits(at, corners[0]))) return corners;
    return [...corners, at.shift && this.constraint ? { point: constrained(last.point, at, this.constraint), pointer: at } : cornerAt(at)];
  }
}
