import { signal } from '@preact/signals';
import { boxAt } from '../../../../../web/static/event/box.js';
import { SEAT_PITCH } from '../../../../../web/static/event/units.js';
import type { Overlay } from '../editor';
import type { Box } from '../geometry/plane';
import type { Design } from '../model/design';
import { NOTHING } from '../model/selection';
import type { Board, Input } from './board';
import type { Drag } from './drags';
import { drawGuides, drawSight } from './draw';
import { paintFrame } from './frame';
import { hitAt, nearestSeat } from './parts';
import { beginDrag, click, cursorAt, reachOf } from './selecting';
import { targetsOn, type Guide } from './snap';
import type { Pointer, Tool } from './tool';

/** A tool's point lines up with the nearest seat within this distance, in the design's units. */
const SEAT_REACH = 2.5 * SEAT_PITCH;

/** Hands presses, moves and releases to the tool or, without one, selects and drags. */
export class Pointing {
  /** Rises after each call of the tool, whose hint may have changed. */
  readonly calls = signal(0);
  /** Where the pointer or the keyboard's cursor is, while it is on the canvas. */
  last: Input | undefined;
  #press: { from: Input; dragged: boolean; drag?: Drag } | undefined;
  #guides: Guide[] = [];
  #targets: { design: Design; floor: string; boxes: Box[] } | undefined;
  #toolName: string | undefined;

  constructor(readonly board: Board) {}

  get pressed(): boolean {
    return this.#press !== undefined;
  }

  down(at: Input): void {
    this.board.editor.status.value = '';
    this.#press = { from: at, dragged: false };
    this.#tell(at, (tool, pointer) => tool.down?.(pointer));
  }

  /** @param far  it has left the place of the press, which is thus no click */
  move(at: Input, far = true): void {
    const press = this.#press;
    if (press && !far && !press.dragged) return;
    if (press) press.dragged = true;
    if (this.#tell(at, (tool, pointer) => tool.move?.(pointer, this.pressed))) return;
    if (!press) return void (this.board.host.style.cursor = cursorAt(this.board, at));
    (press.drag ??= beginDrag(this.board, press.from)).move(at);
    this.board.surface.invalidate();
  }

  up(at: Input): void {
    const press = this.#press;
    this.#press = undefined;
    if (!press || this.#tell(press.dragged ? at : press.from, (tool, pointer) => tool.up?.(pointer, press.dragged))) return;
    if (press.dragged) press.drag?.end(true);
    else click(this.board, press.from);
    this.board.surface.invalidate();
  }

  leave(): void {
    this.last = undefined;
    this.#guides = [];
    this.board.surface.invalidate();
  }

  /** Drops what has been begun, and reports whether there was anything. */
  cancel(): boolean {
    const press = this.#press;
    this.#press = undefined;
    press?.drag?.end(false);
    const begun = this.board.editor.tool.peek()?.cancel?.();
    this.#called();
    return Boolean(press || begun);
  }

  /** Offers a key to the tool, and reports whether that has used it. */
  key(event: KeyboardEvent): boolean {
    const used = this.board.editor.tool.peek()?.key?.(event) ?? false;
    if (used) this.#called();
    return used;
  }

  /** Cancels a drag in progress, since it refers to the previous design. This happens on an undo during the drag. */
  designChanged(): void {
    if (this.#press?.drag) this.cancel();
  }

  toolChanged(): void {
    const name = this.board.editor.tool.peek()?.name;
    if (name === this.#toolName) return;
    this.#toolName = name;
    this.#press?.drag?.end(false);
    this.#press = undefined;
    this.#guides = [];
    this.board.host.style.cursor = '';
  }

  overlays(): Overlay[] {
    const { board, last } = this;
    const tool = board.editor.tool.value;
    if (tool) return [(g, view) => tool.paint?.(g, view), (g, view) => drawGuides(g, view, this.#guides), (g, view) => last?.by === 'keyboard' && drawSight(g, view, this.#snapped(last).at, 'ink')];
    if (this.#press?.drag) return [this.#press.drag.paint];
    const frame = board.frame.value;
    return frame ? [(g, view) => paintFrame(g, view, frame, frame.handles[board.handle.value ?? -1])] : [];
  }

  /** Calls the tool, and reports whether there is one. */
  #tell(input: Input, call: (tool: Tool, pointer: Pointer) => void): boolean {
    const { board } = this;
    const tool = board.editor.tool.peek();
    this.last = input;
    if (!tool) return false;
    const { at, guides } = this.#snapped(input);
    this.#guides = guides;
    call(tool, { x: at.x, y: at.y, unsnapped: { x: input.x, y: input.y }, hit: hitAt(board.plan, input, reachOf(input) / board.view.scale), shift: input.shift, view: board.view });
    this.#called();
    return true;
  }

  #snapped(input: Input) {
    const { plan } = this.board;
    if (this.board.editor.tool.peek()?.unsnapped) return { at: input, guides: [] };
    if (this.#targets?.design !== plan.design || this.#targets.floor !== plan.floor) this.#targets = { design: plan.design, floor: plan.floor, boxes: targetsOn(plan, NOTHING) };
    const seat = nearestSeat(plan, input, SEAT_REACH);
    return this.board.snapped(input, seat ? [boxAt(seat.x, seat.y), ...this.#targets.boxes] : this.#targets.boxes);
  }

  #called(): void {
    this.calls.value++;
    this.board.surface.invalidate();
  }
}
