// The drags that work without a tool: select by rectangle, move, rotate and reshape. None changes the design before the drop.
import { boxAt, middleOf } from '../../../../../web/static/event/box.js';
import { t } from '../../text/t';
import type { Overlay } from '../editor';
import { duplicate } from '../edits/copy';
import { withFocalPoints } from '../edits/focus';
import { move, reshape } from '../edits/move';
import { apply, boxAround, degrees, heading, rotation, shift, type Motion } from '../geometry/plane';
import { focalKey, type Drawing, type Point } from '../model/design';
import { NOTHING } from '../model/selection';
import { summaryOf } from '../properties/summary';
import { paintCaption } from '../tools/ghost';
import { sizeText } from '../tools/metres';
import type { Board, Input } from './board';
import { cornersOf, drawGuides, drawLine, drawSight, FOCAL_RADIUS, tint } from './draw';
import type { Frame } from './frame';
import { Ghost } from './ghost';
import { dragged, type Handle } from './handles';
import { keysWithin, nearestSeat, shapeOf } from './parts';
import { shifted, snap, targetsOn, type Guide } from './snap';
import { ROW, toggled } from './units';

/** The step of a rotation with Shift or by keyboard, degrees. */
export const TURN_STEP = 15;
/** Without Shift, a rotation snaps to a right angle within this many degrees. */
const RIGHT_ANGLE_REACH = 2;

export interface Drag {
  move(to: Input): void;
  /** `dropped` is false if the drag is cancelled. */
  end(dropped: boolean): void;
  paint: Overlay;
}

export function marquee(board: Board, from: Input): Drag {
  const { editor } = board;
  let box = boxAround([from]);
  return {
    move: (to) => (box = boxAround([from, to])),
    end(dropped) {
      if (dropped) editor.select(toggled(from.shift ? editor.selection.peek() : NOTHING, keysWithin(board.plan, box, board.level.peek() === ROW)));
    },
    paint(g, view) {
      drawLine(g, view, cornersOf(box));
      tint(g, view);
    },
  };
}

/** Shows the selection in motion. */
function dragPreview({ editor, surface }: Board, frame: Frame) {
  const design = editor.design.peek();
  const keys = withFocalPoints(design, editor.selection.peek());
  const ghost = new Ghost(surface, keys, frame.box);
  let lifted = false;
  const lift = (wanted: boolean) => lifted !== wanted && surface.lift((lifted = wanted), frame.box);
  return {
    keys,
    paint(...[g, view, motion, copy]: [...Parameters<Overlay>, Motion, boolean]) {
      lift(!copy);
      ghost.place(motion);
      drawLine(g, view, frame.corners.map((corner) => apply(motion, corner)));
      for (const i of editor.picked.peek().focalPoints) drawSight(g, view, apply(motion, design.focalPoints[i]), 'accent', FOCAL_RADIUS);
    },
    end() {
      lift(false);
      ghost.remove();
    },
  };
}

export function moving(board: Board, from: Input, frame: Frame): Drag {
  const { editor, plan } = board;
  const carried = dragPreview(board, frame);
  const targets = targetsOn(plan, carried.keys);
  // `anchor` is the point that snaps to the grid: a selected seat if there is one, or else the corner of the box.
  const grabbed = nearestSeat(plan, from, 2 * plan.seatRadius);
  const anchor: Point = (grabbed && carried.keys.has(grabbed.seat_id) ? grabbed : editor.picked.peek().seats[0]) ?? { x: frame.box.left, y: frame.box.top };
  let [motion, guides, copy] = [shift(0, 0), [] as Guide[], false];
  return {
    move(to) {
      const fixed = to.shift ? (Math.abs(to.x - from.x) > Math.abs(to.y - from.y) ? 'y' : 'x') : undefined;
      const [dx, dy] = [fixed === 'x' ? 0 : to.x - from.x, fixed === 'y' ? 0 : to.y - from.y];
      const more = board.snaps(to) ? snap(shifted(frame.box, dx, dy), { x: anchor.x + dx, y: anchor.y + dy }, board.magnets(targets), fixed) : { dx: 0, dy: 0, guides: [] };
      [motion, guides, copy] = [shift(dx + more.dx, dy + more.dy), more.guides, to.alt];
      editor.draggedFocus.value = carried.keys.has(focalKey(0)) && !copy ? apply(motion, plan.design.focalPoints[0]) : undefined;
    },
    end(dropped) {
      editor.draggedFocus.value = undefined;
      carried.end();
      if (!dropped || Math.hypot(motion.dx, motion.dy) < 1e-6) return;
      const what = summaryOf(editor.picked.peek());
      if (copy) board.edit(t('Duplicate'), (design, selection) => duplicate(design, selection, motion), t('Copied {what}. The copy is selected.', { what }));
      else board.edit(t('Move'), (design) => move(design, carried.keys, motion), t('Moved {what}.', { what }));
    },
    paint(g, view) {
      carried.paint(g, view, motion, copy);
      drawGuides(g, view, guides);
    },
  };
}

export function turning(board: Board, from: Input, frame: Frame): Drag {
  const carried = dragPreview(board, frame);
  const centre = middleOf(frame.box);
  /** Degrees. `angle` includes what a single shape was turned by before. */
  let [angle, at] = [frame.angle, from];
  return {
    move(to) {
      // Normalized to the range from −180 to 180.
      const exact = ((frame.angle + degrees(heading(centre, to) - heading(centre, from)) + 900) % 360) - 180;
      const square = board.snaps(to) && Math.abs(exact - Math.round(exact / 90) * 90) <= RIGHT_ANGLE_REACH;
      const step = to.shift ? TURN_STEP : square ? 90 : 1;
      [angle, at] = [Math.round(exact / step) * step + 0, to];
    },
    end(dropped) {
      carried.end();
      const [turn, what] = [angle - frame.angle, summaryOf(board.editor.picked.peek())];
      if (dropped && turn !== 0) board.edit(t('Rotate'), (design) => move(design, carried.keys, rotation(centre, turn)), t('Rotated {what} by {degrees}°.', { what, degrees: turn }));
    },
    paint(g, view) {
      carried.paint(g, view, rotation(centre, angle - frame.angle), false);
      paintCaption(g, view, at, [`${angle.toLocaleString()}°`]);
    },
  };
}

export function reshaping(board: Board, from: Input, shape: Drawing, handle: Handle): Drag {
  const others = (shape.points ?? []).filter((_, i) => handle.kind !== 'point' || i !== handle.index);
  const targets = [...targetsOn(board.plan, board.editor.selection.peek()), ...others.map(({ x, y }) => boxAt(x, y))];
  let [fields, guides, at] = [{} as ReturnType<typeof dragged>, [] as Guide[], handle as Point];
  return {
    move(to) {
      ({ at, guides } = board.snapped({ ...to, x: handle.x + to.x - from.x, y: handle.y + to.y - from.y }, targets));
      fields = dragged(shape, handle, at, to.shift);
    },
    end(dropped) {
      if (dropped) board.edit(t('Change shape'), (design) => reshape(design, shape.key, fields), t('Changed the shape.'));
    },
    paint(g, view) {
      const { points, width, height } = shapeOf({ ...shape, ...fields });
      drawLine(g, view, points.map(([x, y]) => ({ x, y })), { closed: shape.kind !== 'line', width: 2 });
      if (shape.kind !== 'line') tint(g, view);
      drawGuides(g, view, guides);
      if (handle.kind === 'size') paintCaption(g, view, at, [sizeText(width, height)]);
    },
  };
}
