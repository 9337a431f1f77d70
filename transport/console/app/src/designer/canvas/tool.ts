// What the canvas expects of a tool. It turns mouse, touch and keyboard into the same calls, so a tool that works by clicks also works
// by keyboard: the arrow keys move a cursor, and Enter clicks.
import type { Overlay, View } from '../editor';
import type { Key, Point } from '../model/design';

/** A place in the design. `x` and `y` are snapped. */
export interface Pointer extends Point {
  unsnapped: Point;
  /** The seat, area or drawing there. */
  hit?: Key;
  shift: boolean;
  view: View;
}

export interface Tool {
  /** Tells tools apart, for the buttons that show which is in use. */
  readonly name: string;
  /** It has no use for snapping, as a brush has not, and gets no guide lines. */
  readonly unsnapped?: boolean;
  /** What to do next, for the status line. */
  hint(): string;
  down?(at: Pointer): void;
  move?(at: Pointer, pressed: boolean): void;
  /** `dragged` is false for a click. */
  up?(at: Pointer, dragged: boolean): void;
  /** Drops what has been begun, and reports whether there was anything. If not, Escape leaves the tool. */
  cancel?(): boolean;
  /** Returns whether it has used the key. */
  key?(event: KeyboardEvent): boolean;
  /** The canvas calls it again after each of the calls above, and when a signal changes that it has read. */
  paint?: Overlay;
}
