// What buttons, menus and shortcuts do to the selection. Each command is one undo step, and reports its result in the status line.
import { batch } from '@preact/signals';
import { middleOf } from '../../../../../web/static/event/box.js';
import { SEAT_PITCH } from '../../../../../web/static/event/units.js';
import { t } from '../../text/t';
import type { Change, Editor } from '../editor';
import { duplicate, remove } from '../edits/copy';
import type { Edited } from '../edits/edit';
import { moveToFloor, setDrawingsFloor } from '../edits/floors';
import { align, distribute, move, type Edge } from '../edits/move';
import { reorder, type Direction } from '../edits/order';
import { boxOfPicked } from '../geometry/bounds';
import { mirror, rotation, shift, type Box, type Motion } from '../geometry/plane';
import type { Design } from '../model/design';
import { keysOnFloor, NOTHING, pick, type Selection } from '../model/selection';
import { withOwners } from './subject';
import { summaryOf } from './summary';

/** Between a copy and its original: the width of an aisle. */
const GAP = 1.5 * SEAT_PITCH;

interface Command {
  /** For the undo button. */
  label: string;
  /** @param box  the one around the selection */
  change: (box: Box) => Change;
  /** @param what  the selection in words */
  done: (what: string) => string;
  unchanged?: string;
}

/** Returns whether the design has changed. */
function run(editor: Editor, { label, change, done, unchanged = t('Nothing has changed.') }: Command): boolean {
  const [before, picked] = [editor.design.peek(), editor.picked.peek()];
  const box = boxOfPicked(before, picked);
  return batch(() => {
    if (box) editor.edit(label, change(box));
    const changed = editor.design.peek() !== before;
    editor.status.value = changed ? done(summaryOf(picked)) : box ? unchanged : t('Nothing is selected.');
    return changed;
  });
}

export function removeSelected(editor: Editor): void {
  run(editor, { label: t('Delete'), change: () => (design, selection) => ({ design: remove(design, selection), selection: NOTHING }), done: (what) => t('Deleted {what}.', { what }) });
}

function copy(editor: Editor, label: string, motion: (box: Box, design: Design) => Motion): void {
  batch(() => {
    const copied = run(editor, {
      label,
      change: (box) => (design, selection) => duplicate(design, selection, motion(box, design)),
      done: (what) => t('Copied {what}. The copy is selected.', { what }),
      unchanged: t('A focal point cannot be copied.'),
    });
    if (copied) editor.reveals.value++;
  });
}

/** Puts a copy to the right of the selection. */
export function duplicateSelected(editor: Editor): void {
  copy(editor, t('Duplicate'), (box) => shift(box.right - box.left + GAP, 0));
}

/** Returns the x of the chart's middle axis: that of the focal point, or else of the middle of the floor. */
function middleAxis(design: Design, floor: string): number {
  if (design.focalPoints.length > 0) return design.focalPoints[0].x;
  const all = boxOfPicked(design, pick(design, new Set(keysOnFloor(design, floor))));
  return all ? middleOf(all).x : 0;
}

/** Puts a mirrored copy on the other side of the chart's middle axis. What lies on the axis would cover itself, so its copy goes beside it. */
export function mirrorCopySelected(editor: Editor): void {
  copy(editor, t('Mirrored copy'), (box, design) => {
    const axis = middleAxis(design, editor.floor.peek());
    const onAxis = Math.abs(middleOf(box).x - axis) <= (box.right - box.left) / 4;
    return mirror({ x: onAxis ? box.right + GAP / 2 : axis, y: 0 }, 'left-right');
  });
}

/** Mirrors the selection in its place. */
export function mirrorSelected(editor: Editor, exchange: 'left-right' | 'top-bottom'): void {
  run(editor, { label: t('Mirror'), change: (box) => (design, selection) => move(design, selection, mirror(middleOf(box), exchange)), done: (what) => t('Mirrored {what}.', { what }) });
}

/** Turns the selection clockwise about its middle. */
export function rotateSelected(editor: Editor, degrees: number): void {
  run(editor, {
    label: t('Rotate'),
    change: (box) => (design, selection) => (degrees % 360 === 0 ? design : move(design, selection, rotation(middleOf(box), degrees))),
    done: (what) => t('Rotated {what} by {degrees}°.', { what, degrees }),
  });
}

export function alignSelected(editor: Editor, edge: Edge): void {
  run(editor, { label: t('Align'), change: () => (design, selection) => align(design, selection, edge), done: (what) => t('Aligned {what}.', { what }), unchanged: t('The selection is aligned already.') });
}

export function distributeSelected(editor: Editor, axis: 'x' | 'y'): void {
  run(editor, {
    label: t('Distribute'),
    change: () => (design, selection) => distribute(design, selection, axis),
    done: (what) => t('Distributed {what}.', { what }),
    unchanged: t('Select three or more parts whose gaps differ.'),
  });
}

export function reorderSelected(editor: Editor, direction: Direction): void {
  const forward = direction === 'forward';
  run(editor, {
    label: forward ? t('Bring forward') : t('Send backward'),
    change: () => (design, selection) => reorder(design, selection, direction),
    done: () => (forward ? t('Brought forward.') : t('Sent backward.')),
    unchanged: forward ? t('No drawing covers the selection.') : t('The selection covers no drawing.'),
  });
}

/** Shows another floor. The selection is dropped, so that no command acts on what cannot be seen. */
export function showFloor(editor: Editor, floor: string): void {
  if (floor === editor.floor.peek()) return;
  batch(() => {
    editor.select([]);
    editor.floor.value = floor;
  });
}

/** Moves the selected sections, areas and drawings to a floor, and shows it. What cannot go, such as a part of a section, is deselected. */
export function toFloor(design: Design, selection: Selection, floor: string): Edited {
  const drawings = new Set(design.drawings.filter((drawing) => selection.has(drawing.key) && drawing.floor !== '').map(({ key }) => key));
  const moved = setDrawingsFloor(moveToFloor(design, withOwners(design, selection), floor), drawings, floor);
  const shown = new Set([...keysOnFloor(moved, floor), ...moved.drawings.filter((drawing) => drawing.floor === floor).map(({ key }) => key)]);
  return { design: moved, selection: new Set([...selection].filter((key) => shown.has(key))), floor };
}
