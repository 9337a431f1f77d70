// Edits that move, turn and mirror what is selected. Labels stay with their seats.
import { middleOf } from '../../../../../web/static/event/box.js';
import { boxOfDrawing, boxOfPicked } from '../geometry/bounds';
import { apply, shift, type Box, type Motion } from '../geometry/plane';
import { focalKey, mapAreas, mapDrawings, mapSeats, mapSections, mapShared, withFields, type Design, type Drawing, type Key, type Point } from '../model/design';
import { keysOfSection, pick, type Selection } from '../model/selection';

export function move(design: Design, selection: Selection, motion: Motion): Design {
  const picked = pick(design, selection);
  const shapes = new Set([...picked.drawings, ...picked.followers]);
  const sections = new Set(picked.sections.map(({ key }) => key));
  const moved = <T extends Point>(part: T): T => ({ ...part, ...apply(motion, part) });
  let next = mapSeats(design, (seat) => (selection.has(seat.seat_id) ? moved(seat) : seat));
  next = mapSections(next, (section) => (section.anchor && sections.has(section.key) ? { ...section, anchor: moved(section.anchor) } : section));
  next = mapAreas(next, (area) => (selection.has(area.area_id) ? moved(area) : area));
  next = mapDrawings(next, (drawing) => (shapes.has(drawing) ? moveDrawing(drawing, motion) : drawing));
  return withFields(next, { focalPoints: mapShared(design.focalPoints, (point, i) => (selection.has(focalKey(i)) ? moved(point) : point)) });
}

function moveDrawing(drawing: Drawing, motion: Motion): Drawing {
  if (drawing.points) return { ...drawing, points: drawing.points.map((point) => apply(motion, point)) };
  const { rotation = 0 } = drawing;
  // A mirrored shape looks the same half a turn further, so its text or icon can stay upright.
  const turned = motion.mirrored ? within(motion.turn - rotation, 180) : motion.turn === 0 ? rotation : within(rotation + motion.turn, 360);
  return { ...drawing, ...apply(motion, drawing as Point), rotation: turned };
}

/** Returns the equivalent of an angle that is nearest to 0. */
const within = (angle: number, period: number) => angle - period * Math.round(angle / period) + 0;

interface Piece {
  keys: Selection;
  box: Box;
}

/** Splits a selection into what aligning moves as one: sections if that gives several pieces, else rows, else seats. */
export function piecesOf(design: Design, selection: Selection): Piece[] {
  const { seats, rows, sections, areas, drawings, focalPoints } = pick(design, selection);
  const ids = (some: typeof seats | readonly (typeof seats)[number][]) => some.map(({ seat_id }) => seat_id);
  const shapesOf = (owner: Key) => drawings.filter((drawing) => drawing.owner === owner).map(({ key }) => key);
  const owners = new Set<Key | undefined>([...sections.map(({ key }) => key), ...rows.filter(({ complete }) => complete).map(({ row }) => row.key), ...areas.map(({ area_id }) => area_id)]);
  const others = [
    ...areas.map(({ area_id }) => [area_id, ...shapesOf(area_id)]),
    ...drawings.filter(({ owner }) => !owners.has(owner)).map(({ key }) => [key]),
    ...focalPoints.map((i) => [focalKey(i)]),
  ];
  const bySection = [...sections.map((section) => keysOfSection(design, section)), ...rows.filter(({ section }) => !sections.includes(section)).map((row) => ids(row.seats))];
  const levels = [() => bySection, () => rows.map((row) => ids(row.seats)), () => seats.map(({ seat_id }) => [seat_id])];
  const groups = [...(levels.find((level) => level().length + others.length > 1) ?? levels[0])(), ...others];
  return groups.map((keys) => new Set(keys)).map((keys) => ({ keys, box: boxOfPicked(design, pick(design, keys))! }));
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
  const all = boxOfPicked(design, pick(design, selection));
  const across = ['left', 'centre', 'right'].includes(edge);
  return all ? slide(design, piecesOf(design, selection), across, ({ box }) => EDGES[edge](all) - EDGES[edge](box)) : design;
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
  return pieces.reduce((next, piece) => {
    const length = by(piece);
    return Math.abs(length) < 1e-9 ? next : move(next, piece.keys, across ? shift(length, 0) : shift(0, length));
  }, design);
}

/** Changes a drawing. An area stays in the middle of its shape. */
export function reshape(design: Design, key: Key, fields: Partial<Omit<Drawing, 'key' | 'owner'>>): Design {
  const next = mapDrawings(design, (drawing) => (drawing.key === key ? withFields<Drawing>(drawing, fields) : drawing));
  const shape = next === design ? undefined : next.drawings.find((drawing) => drawing.key === key);
  return mapAreas(next, (area) => (area.area_id === shape?.owner ? withFields(area, middleOf(boxOfDrawing(shape))) : area));
}
