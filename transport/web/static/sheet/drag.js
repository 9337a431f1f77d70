/** A pointer that moves less than this has tapped, in CSS pixels. */
const SLOP = 8;

/**
 * Lets a finger or a mouse drag the bottom sheet up and down. A drag cannot start in its `.details`, which scroll instead.
 *
 * @param {HTMLElement} frame
 * @param {object} o
 * @param {() => boolean} o.enabled
 * @param {(height: number) => void} o.onMove  with the height that the frame should have
 * @param {(up: boolean) => void} o.onEnd  with the direction of the last movement
 * @param {AbortSignal} o.signal
 */
export function followDrags(frame, { enabled, onMove, onEnd, signal }) {
  /**
   * `y` and `height` are from the start of the drag. `turn` is the y at which the direction `up` was last measured.
   *
   * @type {{id: number, y: number, height: number, turn: number, up?: boolean}|null}
   */
  let drag = null;
  const end = () => {
    if (drag?.up !== undefined) onEnd(drag.up);
    drag = null;
  };
  frame.addEventListener('pointerdown', ({ target, pointerId: id, clientY: y, button }) => {
    // A target outside the frame is the page's slotted content, which counts as details.
    const inDetails = !frame.contains(/** @type {Node} */ (target)) || /** @type {Element} */ (target).closest('.details, dialog');
    if (enabled() && button === 0 && !inDetails) drag = { id, y, turn: y, height: frame.offsetHeight };
  }, { signal });
  addEventListener('pointermove', ({ pointerId, clientY: y }) => {
    if (pointerId !== drag?.id) return;
    if (Math.abs(y - drag.turn) >= SLOP) Object.assign(drag, { up: y < drag.turn, turn: y });
    if (drag.up === undefined) return;
    frame.setPointerCapture(pointerId); // the button under the pointer gets no click
    onMove(drag.height + drag.y - y);
  }, { signal });
  for (const name of ['pointerup', 'pointercancel']) addEventListener(name, end, { signal });
}
