// The handles of a single shape, and what dragging them does to it.
import { apply, distance, rotation } from '../geometry/plane';
import type { Drawing, Point } from '../model/design';
import type { Picked } from '../model/selection';
import { shapeOf } from './parts';

/** The least width, height and text size that a handle can give, in the design's units. */
const SMALLEST = 2;

/**
 * A `size` handle is on a side or a corner: u and v are −1, 0 or 1, across and down the shape. A `point` handle moves the vertex
 * `index` of a polygon or a line. A `gap` handle is on the edge before that vertex, and inserts a new one.
 */
export type Handle = Point & ({ kind: 'size'; u: number; v: number } | { kind: 'point' | 'gap'; index: number });

type Fields = Partial<Omit<Drawing, 'key' | 'owner'>>;

const SIDES = [[1, 1], [0, 1], [-1, 1], [-1, 0], [-1, -1], [0, -1], [1, -1], [1, 0]];

/** Returns the drawing, or the only shape of the area, if nothing else is selected. */
export function soleShape({ seats, areas, drawings, followers, focalPoints }: Picked): Drawing | undefined {
  const shapes = [...drawings, ...followers];
  return seats.length + focalPoints.length === 0 && shapes.length === 1 && areas.every(({ area_id }) => area_id === shapes[0].owner) ? shapes[0] : undefined;
}

/** Converts an offset from a shape's middle, along its own rotated axes, to a point of the design. Not for polygons or lines. */
export function pointOn(drawing: Drawing, across: number, down: number): Point {
  const { x, y } = shapeOf(drawing);
  return apply(rotation({ x, y }, drawing.rotation ?? 0), { x: x + across, y: y + down });
}

const keepsRatio = ({ kind }: Drawing) => kind === 'text' || kind === 'icon';

export function handlesOf(drawing: Drawing): Handle[] {
  const { points } = drawing;
  if (points) {
    const gaps = points.map(({ x, y }, index): Handle => ({ kind: 'gap', index, x: (x + points.at(index - 1)!.x) / 2, y: (y + points.at(index - 1)!.y) / 2 }));
    return [...points.map(({ x, y }, index): Handle => ({ kind: 'point', index, x, y })), ...gaps.slice(drawing.kind === 'line' ? 1 : 0)];
  }
  const { width, height } = shapeOf(drawing);
  return SIDES.filter(([u, v]) => !keepsRatio(drawing) || (u && v)).map(([u, v]) => ({ kind: 'size', u, v, ...pointOn(drawing, (u * width) / 2, (v * height) / 2) }));
}

/** Returns the fields that change when a handle is dragged to a point. The opposite side stays. */
export function dragged(drawing: Drawing, handle: Handle, { x, y }: Point, proportional = false): Fields {
  if (handle.kind !== 'size') return { points: drawing.points!.toSpliced(handle.index, handle.kind === 'point' ? 1 : 0, { x, y }) };
  const { u, v } = handle;
  const shape = shapeOf(drawing);
  const own = apply(rotation(shape, -(drawing.rotation ?? 0)), { x, y });
  let width = u ? Math.max(SMALLEST, u * (own.x - shape.x) + shape.width / 2) : shape.width;
  let height = v ? Math.max(SMALLEST, v * (own.y - shape.y) + shape.height / 2) : shape.height;
  if ((proportional || keepsRatio(drawing)) && shape.width > 0) {
    const [across, down] = [width / shape.width, height / shape.height];
    const factor = Math.max(u && v ? (across * shape.width + down * shape.height) / (shape.width + shape.height) : u ? across : down, SMALLEST / shape.height);
    [width, height] = [shape.width * factor, shape.height * factor];
  }
  const middle = pointOn(drawing, (u * (width - shape.width)) / 2, (v * (height - shape.height)) / 2);
  return drawing.kind === 'text' ? { ...middle, text_size: height } : { ...middle, width, height };
}

/** Returns the points without one, or undefined if the shape needs them all. */
export function withoutPoint({ kind, points }: Drawing, index: number): Fields | undefined {
  return points && points.length > (kind === 'line' ? 2 : 3) ? { points: points.toSpliced(index, 1) } : undefined;
}

export function handleAt(handles: readonly Handle[], at: Point, reach: number): Handle | undefined {
  return handles.filter((handle) => distance(handle, at) <= reach).sort((a, b) => distance(a, at) - distance(b, at))[0];
}
