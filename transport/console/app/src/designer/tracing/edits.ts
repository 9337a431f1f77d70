// Edits of a floor's tracing and background. The tracing is a picture of the venue's plan to draw over, and is never published. The
// background is an optional image drawing that shows the same picture to buyers.
import { mapDrawings, mapShared, withFields, type Design, type Drawing, type Tracing } from '../model/design';
import { newKey } from '../model/ids';
import { LIMITS } from '../model/rules';
import type { Placement } from './placement';

/** Publishing rounds positions, so a background may differ from its tracing by a little: in the map's units, and in degrees. */
const SAME_PLACE = 0.5;

export const tracingOn = ({ tracings }: Design, floor: string): Tracing | undefined => tracings.find((tracing) => tracing.floor === floor);

/** Returns the image drawing that lies exactly under a floor's tracing. One that has been moved away is an ordinary drawing. */
export function backgroundOn(design: Design, floor: string): Drawing | undefined {
  const tracing = tracingOn(design, floor);
  const isUnder = (drawing: Drawing) => (['x', 'y', 'width', 'height', 'rotation'] as const).every((name) => Math.abs((drawing[name] ?? 0) - tracing![name]) < SAME_PLACE);
  return tracing && design.drawings.find((drawing) => drawing.kind === 'image' && [floor, ''].includes(drawing.floor) && isUnder(drawing));
}

export function setTracing(design: Design, tracing: Tracing): Design {
  return { ...design, tracings: [...design.tracings.filter(({ floor }) => floor !== tracing.floor), tracing] };
}

/** The background follows. */
export function changeTracing(design: Design, floor: string, fields: Partial<Placement & { opacity: number }>): Design {
  const background = backgroundOn(design, floor);
  const tracings = mapShared(design.tracings, (tracing) => (tracing.floor === floor ? withFields<Tracing>(tracing, fields) : tracing));
  return mapDrawings(withFields(design, { tracings }), (drawing) => (drawing === background ? withFields<Drawing>(drawing, fields) : drawing));
}

/** The background stays, since buyers may still need it. */
export function removeTracing(design: Design, floor: string): Design {
  return withFields(design, { tracings: mapShared(design.tracings, (tracing) => (tracing.floor === floor ? undefined : tracing)) });
}

export function removeBackground(design: Design, floor: string): Design {
  const background = backgroundOn(design, floor);
  return mapDrawings(design, (drawing) => (drawing === background ? undefined : drawing));
}

/** Puts an image under all other drawings, where the floor's tracing is. */
export function setBackground(design: Design, floor: string, url: string): Design {
  const tracing = tracingOn(design, floor);
  if (!tracing) return design;
  const { x, y, width, height, rotation, opacity } = tracing;
  return { ...design, drawings: [{ key: newKey(), kind: 'image', floor, x, y, width, height, rotation, opacity, url }, ...removeBackground(design, floor).drawings] };
}

/** Returns how long the data: URL of a floor's background may be. */
export function roomForBackground(design: Design, floor: string): number {
  const images = removeBackground(design, floor).drawings.filter(({ kind }) => kind === 'image');
  return images.length >= LIMITS.images ? 0 : images.reduce((room, { url = '' }) => room - (url.startsWith('data:') ? url.length : 0), LIMITS.imageBytes);
}
