import { t } from '../../text/t';
import { inside } from '../geometry/plane';
import type { Point } from '../model/design';
import { lengthText } from '../tools/metres';
import type { Board, Input } from './board';
import { heldKeys } from './gestures';
import { gridStep } from './snap';

/** Shift multiplies the length of a step by this. */
const FAR = 5;

/** The keyboard's pointer, for tools. It starts where the mouse is, or else in the middle. */
export class Cursor {
  /** Whether a drag is in progress. Space acts as the mouse button. */
  #dragging = false;

  constructor(readonly board: Board) {}

  #here(event: KeyboardEvent): Input {
    const { pointing: { last }, view, surface } = this.board;
    const held = { ...heldKeys(event), by: 'keyboard' as const };
    if (last?.by === 'keyboard' && inside(view.visible(), last)) return { ...last, ...held, free: last.free };
    const step = gridStep(view.scale);
    const { x, y } = last && inside(view.visible(), last) ? last : surface.camera.middle;
    return { x: Math.round(x / step) * step, y: Math.round(y / step) * step, ...held };
  }

  /** Appears for a tool that has no pointer on the canvas. */
  show(event: KeyboardEvent): void {
    const { editor, pointing } = this.board;
    if (editor.tool.peek() && !pointing.last) pointing.move(this.#here(event));
  }

  /** Moves by one line of the grid, far with Shift, and by one unit with Ctrl. While Space is held, it drags. */
  move(direction: Point, event: KeyboardEvent): void {
    const { board } = this;
    const from = { ...this.#here(event), shift: false };
    if ('space' in board.host.dataset && !this.#dragging) {
      this.#dragging = true;
      board.pointing.down(from);
    }
    const { free } = heldKeys(event);
    const length = (free ? 1 : gridStep(board.view.scale)) * (event.shiftKey ? FAR : 1);
    const to = { ...from, x: from.x + direction.x * length, y: from.y + direction.y * length, free };
    board.surface.camera.follow(to);
    board.pointing.move(to);
    board.editor.status.value = t('Cursor at {x}, {y}', { x: lengthText(to.x), y: lengthText(to.y) });
  }

  click(event: KeyboardEvent): void {
    const { pointing } = this.board;
    const at = this.#here(event);
    if (this.#dragging) return this.release(event);
    pointing.move(at);
    pointing.down(at);
    pointing.up(at);
  }

  /** Ends a drag. Without an event, it is cancelled. */
  release(event?: KeyboardEvent): void {
    if (!this.#dragging) return;
    this.#dragging = false;
    if (event) this.board.pointing.up(this.#here(event));
    else this.board.pointing.cancel();
  }
}
