// The box around the selection, with its handles.
import { union } from '../../../../../web/static/event/box.js';
import type { View } from '../editor';
import { boxOfPicked } from '../geometry/bounds';
import { distance, radians, type Box } from '../geometry/plane';
import type { Design, Drawing, Key, Point } from '../model/design';
import type { Picked } from '../model/selection';
import { cornersOf, drawHandle, drawLine } from './draw';
import { handlesOf, pointOn, soleShape, type Handle } from './handles';
import { shapeOf } from './parts';

/** From the top of the frame to the handle that turns it, CSS pixels. */
const STALK = 24;
/** A side or an edge that is shorter has no handle in its middle, CSS pixels. */
const SHORTEST = 36;

export interface Frame {
  box: Box;
  /** Clockwise from the top left. A single shape's frame is turned with it, by `angle` degrees. */
  corners: Point[];
  angle: number;
  /** A single seat or focal point is not. */
  turnable: boolean;
  shape?: Drawing;
  handles: Handle[];
}

export function frameOf(design: Design, picked: Picked, blocks: ReadonlyMap<Key, Box>): Frame | undefined {
  const around = boxOfPicked(design, picked);
  if (!around) return undefined;
  const box = picked.areas.flatMap(({ area_id }) => blocks.get(area_id) ?? []).reduce(union, { ...around });
  const shape = soleShape(picked);
  const turnable = picked.drawings.length + picked.followers.length > 0 || picked.seats.length + picked.areas.length + picked.focalPoints.length > 1;
  const frame = { box, corners: cornersOf(box), angle: 0, turnable, shape, handles: shape ? handlesOf(shape) : [] };
  if (!shape || shape.points) return frame;
  const { width, height } = shapeOf(shape);
  return { ...frame, angle: shape.rotation ?? 0, corners: [[-1, -1], [1, -1], [1, 1], [-1, 1]].map(([u, v]) => pointOn(shape, (u * width) / 2, (v * height) / 2)) };
}

/** Returns the middle of the frame's top, and the handle above it. */
export function stalkOf({ corners: [a, b], angle }: Frame, scale: number): [Point, Point] {
  const top = { x: (a.x + b.x) / 2, y: (a.y + b.y) / 2 };
  return [top, { x: top.x + (Math.sin(radians(angle)) * STALK) / scale, y: top.y - (Math.cos(radians(angle)) * STALK) / scale }];
}

/** Returns the handles that have room at a scale. A small shape would otherwise be all handles, and could not be moved. */
export function roomyHandles({ handles, shape, corners }: Frame, scale: number): Handle[] {
  const long = (a: Point, b: Point) => distance(a, b) * scale >= SHORTEST;
  return handles.filter((handle) => {
    if (handle.kind !== 'size') return handle.kind === 'point' || long(shape!.points![handle.index], shape!.points!.at(handle.index - 1)!);
    return (handle.u > 0 && handle.v > 0) || (long(corners[0], corners[1]) && long(corners[1], corners[2])) || (handle.v === 0 ? long(corners[1], corners[2]) : handle.u !== 0 && long(corners[0], corners[1]));
  });
}

/** @param active  the handle that the keys move */
export function paintFrame(g: CanvasRenderingContext2D, view: View, frame: Frame, active?: Handle): void {
  if (!frame.shape?.points) drawLine(g, view, frame.corners);
  if (frame.turnable) {
    const stalk = stalkOf(frame, view.scale);
    drawLine(g, view, stalk, { closed: false });
    drawHandle(g, view, { kind: 'turn', ...stalk[1] });
  }
  for (const handle of roomyHandles(frame, view.scale)) drawHandle(g, view, handle);
  if (active) drawHandle(g, view, active, true);
}
