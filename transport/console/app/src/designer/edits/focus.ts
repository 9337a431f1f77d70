// Places a focal point on a stage or a pitch, and keeps it there. "Best available" prefers seats near a focal point.
import { middleOf } from '../../../../../web/static/event/box.js';
import { contains } from '../../../../../web/static/map/layout/polygon.js';
import { boxOfDrawing, outlineOf } from '../geometry/bounds';
import { apply, boxAround, rotation } from '../geometry/plane';
import { focalKey, mapShared, seatsOf, withFields, type Design, type Drawing, type Key, type Point } from '../model/design';
import type { Selection } from '../model/selection';

/** How far the front of a stage is from its middle, as a part of its depth. It is short of the edge, so that the point moves with the stage. */
const FRONT = 0.45;
/** While the design has no seats, a stage that is this many times as wide as deep is assumed to face down. */
const WIDE = 1.5;

/** Reports whether a drawing is something that the audience faces. */
export const isFaced = ({ role }: Drawing): boolean => role === 'stage' || role === 'pitch';

/** Returns the stage or pitch of a floor, or else the first one. */
export function stageOn({ drawings }: Design, floor: string): Drawing | undefined {
  return drawings.find((drawing) => isFaced(drawing) && drawing.floor === floor) ?? drawings.find(isFaced);
}

/** Returns the middle of a stage's front, where the point hides neither its text nor the place to drag it by. A pitch has no front, nor has a stage among the seats. */
function frontOf({ sections }: Design, stage: Drawing): Point {
  const box = boxOfDrawing(stage);
  const [middle, width, height] = [middleOf(box), box.right - box.left, box.bottom - box.top];
  const seats = sections.flatMap(seatsOf);
  const house = boxAround(seats);
  // The direction from the stage to the seats: −1, 0 or 1 on each axis.
  const dy = seats.length === 0 ? Number(width >= WIDE * height) : Number(house.top > middle.y) - Number(house.bottom < middle.y);
  const dx = seats.length === 0 || dy !== 0 ? 0 : Number(house.left > middle.x) - Number(house.right < middle.x);
  const front = { x: middle.x + dx * FRONT * width, y: middle.y + dy * FRONT * height };
  return stage.role === 'stage' && contains(outlineOf(stage), front.x, front.y) ? front : middle;
}

/** Gives a design without a focal point one on this drawing, if that is a stage or a pitch. */
export function focusedOn(design: Design, drawing: Drawing): Design {
  return design.focalPoints.length === 0 && isFaced(drawing) ? { ...design, focalPoints: [frontOf(design, drawing)] } : design;
}

/** Returns the rectangle that a drawing fills. That of a polygon is along the map's axes. */
function rectangleOf(drawing: Drawing) {
  if (!drawing.points) return { x: drawing.x!, y: drawing.y!, width: drawing.width!, height: drawing.height!, turn: drawing.rotation ?? 0 };
  const box = boxOfDrawing(drawing);
  return { ...middleOf(box), width: box.right - box.left, height: box.bottom - box.top, turn: 0 };
}

/** Keeps focal points in their places on the stages and pitches that an edit has resized or turned. The edit keeps the order of the drawings. */
export function focusKept(before: Design, after: Design): Design {
  const focalPoints = mapShared(after.focalPoints, (point) => {
    const at = before.drawings.findIndex((drawing, i) => drawing !== after.drawings[i] && isFaced(drawing) && contains(outlineOf(drawing), point.x, point.y));
    if (at < 0) return point;
    const [from, to] = [rectangleOf(before.drawings[at]), rectangleOf(after.drawings[at])];
    if (withFields(from, to) === from) return point;
    const upright = apply(rotation(from, -from.turn), point);
    const stretched = { x: to.x + ((upright.x - from.x) * to.width) / from.width, y: to.y + ((upright.y - from.y) * to.height) / from.height };
    return withFields(point, apply(rotation(to, to.turn), stretched));
  });
  return withFields(after, { focalPoints });
}

/** Returns the keys of the focal points on a stage or pitch. Left behind by a move, they would make "best available" face an empty spot. */
export function focalPointsOn({ focalPoints }: Design, drawing: Drawing): Key[] {
  return isFaced(drawing) ? focalPoints.flatMap(({ x, y }, i) => (contains(outlineOf(drawing), x, y) ? [focalKey(i)] : [])) : [];
}

/** Adds the focal points on a selected stage or pitch. */
export function withFocalPoints(design: Design, selection: Selection): Selection {
  const carried = design.drawings.flatMap((drawing) => (selection.has(drawing.key) ? focalPointsOn(design, drawing) : [])).filter((key) => !selection.has(key));
  return carried.length > 0 ? new Set([...selection, ...carried]) : selection;
}
