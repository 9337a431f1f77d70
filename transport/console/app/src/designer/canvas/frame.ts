// The box around the selection, with its handles.
import type { View } from '../editor';
import { boxOfPicked } from '../geometry/bounds';
import { distance, radians, type Box } from '../geometry/plane';
import type { Design, Drawing, Point } from '../model/design';
import type { Picked } from '../model/selection';
import { cornersOf, drawHandle, drawLine, drawTurnHandle } from './draw';
import { handlesOf, pointOn, soleShape, type Handle } from './handles';
import { shapeOf } from './parts';

/** From the frame's top right corner to the handle that turns it, CSS pixels. Above the middle, it would cover a section's name. */
const TURN_HANDLE_OFFSET = 26;
/** A side or an edge that is shorter has no handle in its middle, CSS pixels. */
const SHORTEST = 36;

export interface Frame {
  box: Box;
  /** Clockwise from the top left. A single shape's frame is turned with it, by `angle` degrees. */
  corners: Point[];
  angle: number;
  /** False for a single seat or focal point, which would look the same. */
  turnable: boolean;
  shape?: Drawing;
  handles: Handle[];
}

export function frameOf(design: Design, picked: Picked): Frame | undefined {
  const box = boxOfPicked(design, picked);
  if (!box) return undefined;
  const shape = soleShape(picked);
  const turnable = picked.drawings.length + picked.followers.length > 0 || picked.seats.length + picked.areas.length + picked.focalPoints.length > 1;
  const frame = { box, corners: cornersOf(box), angle: 0, turnable, shape, handles: shape ? handlesOf(shape) : [] };
  if (!shape || shape.points) return frame;
  const { width, height } = shapeOf(shape);
  return { ...frame, angle: shape.rotation ?? 0, corners: [[-1, -1], [1, -1], [1, 1], [-1, 1]].map(([u, v]) => pointOn(shape, (u * width) / 2, (v * height) / 2)) };
}

export function turnHandleOf({ corners: [, { x, y }], angle }: Frame, scale: number): Point {
  return { x: x + (Math.sin(radians(angle + 45)) * TURN_HANDLE_OFFSET) / scale, y: y - (Math.cos(radians(angle + 45)) * TURN_HANDLE_OFFSET) / scale };
}

/** Returns the handles that have room at a scale. A small shape would otherwise be all handles, and could not be moved. */
export function roomyHandles({ handles, shape, corners }: Frame, scale: number): Handle[] {
  const long = (a: Point, b: Point) => distance(a, b) * scale >= SHORTEST;
  const [wide, high] = [long(corners[0], corners[1]), long(corners[1], corners[2])];
  return handles.filter((handle) => {
    if (handle.kind !== 'size') return handle.kind === 'point' || long(shape!.points![handle.index], shape!.points!.at(handle.index - 1)!);
    // A corner has both u and v. The bottom right one (1, 1) is always shown, so that a tiny shape can be resized.
    return handle.u && handle.v ? wide || high || handle.u + handle.v === 2 : handle.u ? high : wide;
  });
}

/** @param active  the handle that the keys move */
export function paintFrame(g: CanvasRenderingContext2D, view: View, frame: Frame, active?: Handle): void {
  if (!frame.shape?.points) drawLine(g, view, frame.corners);
  if (frame.turnable) drawTurnHandle(g, view, turnHandleOf(frame, view.scale));
  for (const handle of roomyHandles(frame, view.scale)) drawHandle(g, view, handle);
  if (active) drawHandle(g, view, active, true);
}
