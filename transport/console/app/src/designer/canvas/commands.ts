import { middleOf } from '../../../../../web/static/event/box.js';
import { SEAT_PITCH } from '../../../../../web/static/event/units.js';
import { t } from '../../text/t';
import { move, reshape } from '../edits/move';
import { paste } from '../edits/paste';
import { shift, type Box } from '../geometry/plane';
import type { Design, Key, Point } from '../model/design';
import { keysOnFloor, pick, type Selection } from '../model/selection';
import { duplicateSelected, removeSelected } from '../properties/commands';
import { summaryOf } from '../properties/summary';
import type { Board } from './board';
import { dragged, type Handle } from './handles';
import { addPoint, removePoint } from './selecting';
import { gridStep } from './snap';
import { levelOf, narrowed, widened } from './units';
import { following, nearestStop, neighbour, stopsOn, type Stop } from './walk';

/** How far a key pans, CSS pixels. */
const PAN_STEP = 80;
/** How far each paste lies from the one before, in the design's units. */
const PASTE_STEP = 2 * SEAT_PITCH;

/** What the keys do to the selection. */
export class Commands {
  #copied: { design: Design; selection: Selection; what: string; box: Box; floor: string; pastes: number } | undefined;
  /**
   * The part that the keyboard last navigated to, and the resulting selection. While that selection lasts, navigation continues
   * from `keys`.
   */
  #head: { keys: Selection; selection: Selection } | undefined;

  constructor(readonly board: Board) {}

  get #handle(): Handle | undefined {
    return this.board.frame.peek()?.handles[this.board.handle.peek() ?? -1];
  }

  /** Moves the active handle, or else the selection, or else the view. */
  nudge({ x, y }: Point, far: boolean): void {
    const { board } = this;
    const [frame, handle] = [board.frame.peek(), this.#handle];
    if (!frame) return board.pan(-x * PAN_STEP, -y * PAN_STEP);
    const [dx, dy] = far ? [x * SEAT_PITCH, y * SEAT_PITCH] : [x, y];
    if (handle) {
      const fields = dragged(frame.shape!, handle, { x: handle.x + dx, y: handle.y + dy });
      return board.edit(t('Change shape'), (design) => reshape(design, frame.shape!.key, fields), t('Changed the shape.'), 'nudge handle');
    }
    const done = t('Moved {what}.', { what: summaryOf(board.editor.picked.peek()) });
    board.edit(t('Move'), (design, selection) => move(design, selection, shift(dx, dy)), done, 'nudge');
  }

  walk(direction: Point, extend: boolean): void {
    this.#go((stops, from) => neighbour(stops, from, direction), extend);
  }

  /** Goes to the next or the previous handle if a handle is active, and otherwise to the next or the previous part. */
  step(by: 1 | -1, extend: boolean): void {
    if (this.#handle) this.#stepHandle(by);
    else this.#go((stops, from) => following(stops, from, by), extend);
  }

  #go(find: (stops: Stop[], from: Selection) => Stop | undefined, extend: boolean): void {
    const { editor, plan, surface } = this.board;
    const selection = editor.selection.peek();
    const from = this.#head?.selection === selection ? this.#head.keys : selection;
    const stop = this.board.frame.peek() ? find(stopsOn(plan, levelOf(pick(plan.design, from))), from) : nearestStop(plan, surface.camera.middle);
    if (!stop) return void (editor.status.value = t('There is nothing more in this direction.'));
    this.#select(extend ? [...selection, ...stop.keys] : stop.keys);
    this.#head = { keys: new Set(stop.keys), selection: editor.selection.peek() };
  }

  #select(keys: Key[]): void {
    this.board.editor.select(keys);
    this.board.revealSelection();
  }

  #stepHandle(by: 1 | -1): void {
    const { handle, frame, editor } = this.board;
    const count = frame.peek()!.handles.filter(({ kind }) => kind !== 'gap').length;
    handle.value = ((handle.peek() ?? -1) + by + count) % count;
    editor.status.value = t('Handle {number} of {count}. The arrow keys move it.', { number: handle.peek()! + 1, count });
  }

  /** Goes one level down: to a row, a seat, or the handles of a shape. */
  narrow(): void {
    const [frame, keys] = [this.board.frame.peek(), narrowed(this.board.editor.picked.peek())];
    if (!frame) this.step(1, false);
    else if (frame.shape) this.#stepHandle(1);
    else if (keys.length > 0) this.#select(keys);
  }

  widen(): void {
    const { editor } = this.board;
    this.#select(widened(editor.design.peek(), editor.selection.peek()));
  }

  selectAll(): void {
    const { editor } = this.board;
    editor.select(keysOnFloor(editor.design.peek(), editor.floor.peek()));
  }

  remove(): void {
    const handle = this.#handle;
    if (handle?.kind === 'point') removePoint(this.board, handle.index);
    else removeSelected(this.board.editor);
  }

  /** Duplicates the selection or, while a point is active, adds one beside it. */
  duplicate(): void {
    const handle = this.#handle;
    if (handle?.kind !== 'point') return duplicateSelected(this.board.editor);
    const gaps = this.board.frame.peek()!.handles.filter((other) => other.kind === 'gap') as (Handle & { index: number })[];
    addPoint(this.board, gaps.find(({ index }) => index === handle.index + 1) ?? gaps.find(({ index }) => index === 0) ?? gaps.at(-1)!);
  }

  copy(): void {
    const { editor, frame } = this.board;
    const [what, box] = [summaryOf(editor.picked.peek()), frame.peek()?.box];
    if (box) this.#copied = { design: editor.design.peek(), selection: editor.selection.peek(), what, box, floor: editor.floor.peek(), pastes: 0 };
    editor.status.value = box ? t('Copied {what}.', { what }) : t('Nothing is selected.');
  }

  /** Pastes under the mouse. Without it, a copy lies beside the original, or in its place on another floor. */
  paste(): void {
    const { board } = this;
    const { editor, pointing: { last } } = board;
    const copied = this.#copied;
    if (!copied) return void (editor.status.value = t('Nothing has been copied.'));
    const [floor, middle, step] = [editor.floor.peek(), middleOf(copied.box), gridStep(board.view.scale)];
    const beside = (copied.pastes++ + Number(floor === copied.floor)) * PASTE_STEP;
    const towards = (axis: 'x' | 'y') => (last?.by === 'mouse' ? Math.round((last[axis] - middle[axis]) / step) * step : beside);
    board.edit(t('Paste'), (design) => paste(design, floor, copied, shift(towards('x'), towards('y'))), t('Pasted {what}.', { what: copied.what }));
    board.revealSelection();
  }
}
