// Handles clicks and starts drags while no tool is active, depending on the part or handle under the pointer.
import { t } from '../../text/t';
import { reshape } from '../edits/move';
import { distance } from '../geometry/plane';
import type { Key } from '../model/design';
import type { Board, Input } from './board';
import { marquee, moving, reshaping, turning, type Drag } from './drags';
import { FOCAL_RADIUS, TURN_RADIUS } from './draw';
import { roomyHandles, turnHandleOf } from './frame';
import { dragged, handleAt, withoutPoint, type Handle } from './handles';
import { focalAt, hitAt, liesUnderSeats } from './parts';
import { clicked, SECTION } from './units';

/** How far a mouse, and a finger, may be beside a part or a handle, CSS pixels. */
export const reachOf = ({ by }: Input): number => (by === 'finger' ? 14 : 4);

type Target = { turn: true } | { handle: Handle } | { key: Key } | undefined;

/** @param dragging  a click has no use for the handle that turns, which may cover a seat */
function targetAt(board: Board, at: Input, dragging = true): Target {
  const { scale } = board.view;
  const [frame, reach] = [board.frame.peek(), reachOf(at) / scale];
  const turn = frame?.turnable && distance(turnHandleOf(frame, scale), at) <= reach + (TURN_RADIUS - 3) / scale;
  const handle = frame && handleAt(roomyHandles(frame, scale), at, reach + 3 / scale);
  const key = focalAt(board.editor.design.peek(), at, reach + (FOCAL_RADIUS - 3) / scale) ?? hitAt(board.plan, at, reach);
  if (turn && (dragging || !key)) return { turn: true };
  return handle ? { handle } : key ? { key } : undefined;
}

function isSelected({ editor }: Board, key: Key): boolean {
  return editor.selection.peek().has(key) || editor.picked.peek().followers.some((drawing) => drawing.key === key);
}

/** Returns the CSS cursor that tells what a drag would do. */
export function cursorAt(board: Board, at: Input): string {
  const target = targetAt(board, at);
  if (!target) return '';
  if ('turn' in target) return 'grab';
  if ('key' in target) return isSelected(board, target.key) ? 'move' : 'pointer';
  const { handle } = target;
  if (handle.kind !== 'size') return handle.kind === 'gap' ? 'copy' : 'crosshair';
  const eighths = Math.round(Math.atan2(handle.v, handle.u) / (Math.PI / 4) + board.frame.peek()!.angle / 45);
  return `${['ew', 'nwse', 'ns', 'nesw'][eighths & 3]}-resize`;
}

export function click(board: Board, at: Input): void {
  const { editor } = board;
  const target = targetAt(board, at, false);
  if (!target) editor.select(at.shift ? editor.selection.peek() : []);
  else if ('handle' in target) clickHandle(board, target.handle, at);
  else if ('key' in target) editor.select(clicked(editor.design.peek(), editor.selection.peek(), target.key, board.level.peek(), at.shift));
}

function clickHandle(board: Board, handle: Handle, { alt }: Input): void {
  if (handle.kind === 'gap') addPoint(board, handle);
  else if (handle.kind === 'point' && alt) removePoint(board, handle.index);
  else board.handle.value = board.frame.peek()!.handles.indexOf(handle);
}

export function addPoint(board: Board, gap: Handle & { index: number }): void {
  const shape = board.frame.peek()!.shape!;
  board.edit(t('Add point'), (design) => reshape(design, shape.key, dragged(shape, gap, gap)), t('Added a point.'));
  board.handle.value = gap.index;
}

export function removePoint(board: Board, index: number): void {
  const shape = board.frame.peek()!.shape!;
  const fields = withoutPoint(shape, index);
  if (!fields) return void (board.editor.status.value = t('The shape needs all its points.'));
  board.edit(t('Delete point'), (design) => reshape(design, shape.key, fields), t('Deleted a point.'));
  board.handle.value = Math.max(0, index - 1);
}

export function beginDrag(board: Board, from: Input): Drag {
  const { editor, plan } = board;
  const target = targetAt(board, from);
  if (!target) return marquee(board, from);
  if ('turn' in target) return turning(board, from, board.frame.peek()!);
  if ('handle' in target) {
    board.handle.value = undefined;
    return reshaping(board, from, board.frame.peek()!.shape!, target.handle);
  }
  if (!isSelected(board, target.key)) {
    // On a shape that seats stand on, and among seats that are chosen singly or by rows, a drag is meant to select.
    const shape = plan.design.drawings.find(({ key }) => key === target.key);
    if (from.shift || board.level.peek() !== SECTION || (shape && liesUnderSeats(plan, shape))) return marquee(board, from);
    editor.select(clicked(plan.design, editor.selection.peek(), target.key, SECTION, false));
  }
  return moving(board, from, board.frame.peek()!);
}
