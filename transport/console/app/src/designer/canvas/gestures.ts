// Turns mouse, pen and touch events into presses and moves, pans and zooms.
import { local, spread, wheel } from '../../../../../web/static/map/gestures.js';
import { distance } from '../geometry/plane';
import type { Point } from '../model/design';
import type { Board, Input } from './board';

/** How far a mouse, and a finger, may move during a click, CSS pixels. */
const SLOP = { mouse: 4, finger: 10 };
/** A drag beyond the canvas pans by this part of its distance in each frame, up to `most` CSS pixels. */
const EDGE_PAN = { part: 0.25, most: 20 };
const MIDDLE_BUTTON = 1;

type Modifiers = Pick<KeyboardEvent, 'shiftKey' | 'altKey' | 'ctrlKey' | 'metaKey'>;

export const heldKeys = (event: Modifiers) => ({ shift: event.shiftKey, alt: event.altKey, free: event.ctrlKey || event.metaKey });

export class Gestures {
  /** The pointers that are down, on the screen. */
  readonly #down = new Map<number, Point>();
  /** `waiting`: a finger is down, and a second may follow. `view`: the pointers pan and zoom. */
  #mode: 'press' | 'waiting' | 'view' | undefined;
  #start = { screen: { x: 0, y: 0 }, input: undefined as Input | undefined };
  /** The last event of a pointer on the canvas. */
  #latest: { screen: Point; by: 'mouse' | 'finger'; held: ReturnType<typeof heldKeys> } | undefined;
  #edgeFrame = 0;

  constructor(readonly board: Board, stop: AbortSignal) {
    const { host } = board;
    host.addEventListener('pointerdown', (event) => this.#pressed(event));
    host.addEventListener('pointermove', (event) => this.#moved(event));
    host.addEventListener('pointerup', (event) => this.#released(event));
    host.addEventListener('pointercancel', (event) => this.#released(event));
    host.addEventListener('pointerleave', () => this.#mode || board.pointing.leave());
    host.addEventListener('mousedown', (event) => event.button === MIDDLE_BUTTON && event.preventDefault()); // it would start the browser's own scrolling
    for (const type of ['keydown', 'keyup'] as const) host.addEventListener(type, (event) => this.#modified(event));
    wheel(host, { greedy: () => true, zoom: (x: number, y: number, factor: number) => board.surface.zoom(x, y, factor, true) });
    stop.addEventListener('abort', () => cancelAnimationFrame(this.#edgeFrame));
  }

  #note(event: PointerEvent): Point {
    this.#latest = { screen: local(this.board.host, event), by: event.pointerType === 'touch' ? 'finger' : 'mouse', held: heldKeys(event) };
    return this.#latest.screen;
  }

  get #input(): Input {
    const { screen, by, held } = this.#latest!;
    return { ...this.board.surface.camera.toWorld(screen.x, screen.y), ...held, by };
  }

  #pressed(event: PointerEvent): void {
    const { host, pointing } = this.board;
    if (event.button > MIDDLE_BUTTON || this.#mode === 'press') return;
    host.setPointerCapture(event.pointerId);
    const screen = this.#note(event);
    this.#down.set(event.pointerId, screen);
    this.#start = { screen, input: this.#input };
    if (this.#down.size > 1 || event.button === MIDDLE_BUTTON || 'space' in host.dataset) this.#mode = 'view';
    else this.#mode = event.pointerType === 'touch' ? 'waiting' : 'press';
    host.classList.toggle('dragging', this.#mode === 'view');
    if (this.#mode === 'press') pointing.down(this.#input);
  }

  #moved(event: PointerEvent): void {
    const { board } = this;
    const was = this.#down.get(event.pointerId);
    if (this.#mode && !was) return;
    const here = this.#note(event);
    if (this.#mode === 'view') return this.#steer(event.pointerId, here);
    const far = distance(here, this.#start.screen) > SLOP[this.#latest!.by];
    if (was) this.#down.set(event.pointerId, here);
    if (this.#mode === 'waiting' && !far) return;
    this.#stopWaiting();
    board.pointing.move(this.#input, far);
    if (this.#mode) this.#edgeFrame ||= requestAnimationFrame(() => this.#panAtEdge());
  }

  #steer(pointer: number, here: Point): void {
    const middle = () => (this.#down.size > 1 ? spread(this.#down) : { ...this.#down.get(pointer)!, d: 0 });
    const before = middle();
    this.#down.set(pointer, here);
    const after = middle();
    this.board.pan(after.x - before.x, after.y - before.y);
    if (before.d > 0) this.board.surface.zoom(after.x, after.y, after.d / before.d, true);
  }

  #stopWaiting(): void {
    if (this.#mode !== 'waiting') return;
    this.#mode = 'press';
    this.board.pointing.move(this.#start.input!); // a finger has not hovered there
    this.board.pointing.down(this.#start.input!);
  }

  #released(event: PointerEvent): void {
    const { host, pointing } = this.board;
    if (!this.#down.delete(event.pointerId) || this.#down.size > 0) return;
    if (event.type === 'pointerup') {
      this.#note(event);
      this.#stopWaiting();
      if (this.#mode === 'press') pointing.up(this.#input);
    } else if (this.#mode === 'press') pointing.cancel();
    this.#mode = undefined;
    host.classList.remove('dragging');
  }

  /** Shift, Alt and Ctrl act on a drag at once, not at the pointer's next move. */
  #modified(event: KeyboardEvent): void {
    if (this.#mode !== 'press' || !['Shift', 'Alt', 'Control', 'Meta'].includes(event.key)) return;
    event.preventDefault(); // Alt would open the browser's menu
    this.#latest!.held = heldKeys(event);
    this.board.pointing.move(this.#input, false);
  }

  #panAtEdge(): void {
    this.#edgeFrame = 0;
    const { board } = this;
    const { width, height } = board.surface.camera;
    const { x, y } = this.#latest!.screen;
    const pull = (at: number, length: number) => Math.max(-EDGE_PAN.most, Math.min(EDGE_PAN.most, (Math.max(0, Math.min(length, at)) - at) * EDGE_PAN.part));
    const [dx, dy] = [pull(x, width), pull(y, height)];
    if (!board.pointing.pressed || (dx === 0 && dy === 0)) return;
    board.pan(dx, dy);
    board.pointing.move(this.#input);
    this.#edgeFrame = requestAnimationFrame(() => this.#panAtEdge());
  }
}
