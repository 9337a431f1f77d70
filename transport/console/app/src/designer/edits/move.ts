// Edits that move, turn and mirror what is selected. Labels stay with their seats.
import { middleOf } from '../../../../../web/static/event/box.js';
import { boxOfBoxes, boxOfDrawing } from '../geometry/bounds';
import { apply, leastAngle, shift, type Box, type Motion } from '../geometry/plane';
import { focalKey, mapAreas, mapDrawings, mapSeats, mapSections, mapShared, withFields, type Design, type Drawing, type Key, type Point } from '../model/design';
import { pick, type Selection } from '../model/selection';
import { focusKept, withFocalPoints } from './focus';
import { piecesOf, type Piece } from './pieces';

/** A stage or a pitch takes its focal points along. */
export function move(design: Design, selection: Selection, motion: Motion): Design {
  return moveParts(design, withFocalPoints(design, selection), motion);
}

/** Like `move`, but unselected focal points stay, as they must when a stage is copied. An area and its shape move together. */
export function moveParts(design: Design, selection: Selection, motion: Motion): Design {
  const { mirrored, turn, dx, dy } = motion;
  if (!Number.isFinite(turn + dx + dy) || !(mirrored || turn || dx || dy)) return design;
  const { sections, drawings, followers } = pick(design, selection);
  const along = new Set([...[...sections, ...followers].map(({ key }) => key), ...drawings.flatMap(({ role, owner }) => (role === 'area' ? owner : []))]);
  return moveEach(design, (key) => (selection.has(key) || along.has(key) ? motion : undefined));
}

/** Moves each part that has a motion. That of a section moves only its anchor. */
function moveEach(design: Design, motionOf: (key: Key) => Motion | undefined): Design {
  const moved = <T extends Point>(part: T, key: Key): T => {
    const motion = motionOf(key);
    if (!motion) return part;
    const { x, y } = apply(motion, part);
    return { ...part, x, y }; // a second spread takes several times as long
  };
  let next = mapSeats(design, (seat) => moved(seat, seat.seat_id));
  next = mapSections(next, (section) => (section.anchor ? withFields(section, { anchor: moved(section.anchor, section.key) }) : section));
  next = mapAreas(next, (area) => moved(area, area.area_id));
  next = mapDrawings(next, (drawing) => (motionOf(drawing.key) ? moveDrawing(drawing, motionOf(drawing.key)!) : drawing));
  return withFields(next, { focalPoints: mapShared(design.focalPoints, (point, i) => moved(point, focalKey(i))) });
}

function moveDrawing(drawing: Drawing, motion: Motion): Drawing {
  if (drawing.points) return { ...drawing, points: drawing.points.map((point) => apply(motion, point)) };
  const { rotation = 0 } = drawing;
  // A mirrored shape looks the same half a turn further, so its text or icon can stay upright.
  const turned = motion.mirrored ? leastAngle(motion.turn - rotation, 180) : motion.turn === 0 ? rotation : leastAngle(rotation + motion.turn, 360);
  return { ...drawing, ...apply(motion, drawing as Point), rotation: turned };
}

export type Edge = 'left' | 'centre' | 'right' | 'top' | 'middle' | 'bottom';

const EDGES: Record<Edge, (box: Box) => number> = {
  left: (box) => box.left,
  centre: (box) => middleOf(box).x,
  right: (box) => box.right,
  top: (box) => box.top,
  middle: (box) => middleOf(box).y,
  bottom: (box) => box.bottom,
};

/** Lines up the selected pieces on an edge, or the middle, of the box around them all. */
export function align(design: Design, selection: Selection, edge: Edge): Design {
  const pieces = piecesOf(design, selection);
  const all = boxOfBoxes(pieces.map(({ box }) => box));
  const across = ['left', 'centre', 'right'].includes(edge);
  return all ? slide(design, pieces, across, ({ box }) => EDGES[edge](all) - EDGES[edge](box)) : design;
}

/** Gives the selected pieces equal gaps. The outermost stay where they are. */
export function distribute(design: Design, selection: Selection, axis: 'x' | 'y'): Design {
  const [from, to] = axis === 'x' ? (['left', 'right'] as const) : (['top', 'bottom'] as const);
  const pieces = piecesOf(design, selection).sort((a, b) => middleOf(a.box)[axis] - middleOf(b.box)[axis]);
  if (pieces.length < 3) return design;
  const filled = pieces.reduce((sum, { box }) => sum + box[to] - box[from], 0);
  const gap = (pieces.at(-1)!.box[to] - pieces[0].box[from] - filled) / (pieces.length - 1);
  let next = pieces[0].box[from];
  return slide(design, pieces, axis === 'x', ({ box }) => {
    const by = next - box[from];
    next += box[to] - box[from] + gap;
    return by;
  });
}

function slide(design: Design, pieces: Piece[], across: boolean, by: (piece: Piece) => number): Design {
  const motions = new Map<Key, Motion>();
  for (const piece of pieces) {
    const length = by(piece);
    const motion = across ? shift(length, 0) : shift(0, length);
    if (Math.abs(length) > 1e-9) for (const key of [...piece.keys, ...piece.along]) motions.set(key, motion);
  }
  return moveEach(design, (key) => motions.get(key));
}

/** Changes a drawing. An area stays in the middle of its shape. */
export function reshape(design: Design, key: Key, fields: Partial<Omit<Drawing, 'key' | 'owner'>>): Design {
  const next = mapDrawings(design, (drawing) => (drawing.key === key ? withFields<Drawing>(drawing, fields) : drawing));
  const shape = next === design ? undefined : next.drawings.find((drawing) => drawing.key === key);
  return mapAreas(focusKept(design, next), (area) => (area.area_id === shape?.owner && shape.points?.length !== 0 ? withFields(area, middleOf(boxOfDrawing(shape))) : area));
}
