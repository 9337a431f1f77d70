/** How far a mouse, and a finger, may move during a tap, CSS pixels. */
const SLOP = 6;
const FINGER_SLOP = 10;
/** The second tap of a double tap follows within so many milliseconds and CSS pixels. */
const DOUBLE_TAP = { ms: 300, apart: 28 };
/** A fling's speed is measured over this many milliseconds before the pointer is released. */
const FLING_WINDOW_MS = 90;
const PAN_STEP = 80;

/**
 * Turns mouse, touch, pen and keyboard events on the map into a few actions. The wheel without Ctrl or ⌘, and one finger that moves
 * up or down, scroll the page instead (`touch-action` in map.css). A map with the attribute `greedy` takes those gestures too.
 *
 * @param {HTMLElement} element
 * @param {object} on
 * @param {(dx: number, dy: number) => void} on.pan
 * @param {(x: number, y: number, factor: number, smooth: boolean) => void} on.zoom
 * @param {() => boolean} on.grab  a pointer is put down; returns whether that has stopped the map, and so is no tap
 * @param {(vx: number, vy: number) => void} on.fling  a drag ends at this speed, CSS pixels a millisecond
 * @param {(x: number, y: number, touch: boolean, second: boolean) => void} on.tap  `second`: of a double tap or click
 * @param {(x: number, y: number) => void} on.hover
 * @param {() => void} on.leave
 * @param {() => void} on.all
 * @param {() => boolean} on.greedy
 * @param {(by: 'wheel'|'finger') => void} on.scrolled  the page has scrolled, where the buyer may have meant the map
 */
export function gestures(element, on) {
  pointers(element, on);
  wheel(element, on);
  keys(element, on);
}

/** Returns where an event is on the element, in the element's own pixels: a page may have scaled it. */
export function local(element, event) {
  const box = element.getBoundingClientRect();
  const scale = box.width / element.offsetWidth;
  return { x: (event.clientX - box.left) / scale, y: (event.clientY - box.top) / scale };
}

function pointers(element, on) {
  /** @type {Map<number, {x: number, y: number}>} */
  const down = new Map();
  /** The gesture: where its first pointer began, and its last positions. `tap` ends with a drag or a second finger. */
  let now = { start: { x: 0, y: 0 }, tap: false, dragging: false, trail: [] };
  let lastTap = { x: 0, y: 0, at: -Infinity };

  element.addEventListener('pointerdown', (event) => {
    if (event.pointerType === 'mouse' && event.button !== 0) return;
    element.setPointerCapture(event.pointerId);
    const here = local(element, event);
    const stopped = on.grab();
    now = { start: here, tap: down.size === 0 && !stopped, dragging: down.size > 0, trail: [] };
    down.set(event.pointerId, here);
  });

  element.addEventListener('pointermove', (event) => {
    const here = local(element, event);
    const was = down.get(event.pointerId);
    if (!was) {
      if (event.pointerType !== 'touch') on.hover(here.x, here.y);
      return;
    }
    const before = down.size > 1 ? spread(down) : null;
    down.set(event.pointerId, here);
    if (before) return pinch(before, spread(down));
    if (!now.dragging && Math.hypot(here.x - now.start.x, here.y - now.start.y) <= (event.pointerType === 'touch' ? FINGER_SLOP : SLOP)) return;
    const from = now.dragging ? was : now.start; // the chart stays under the pointer
    now = { ...now, tap: false, dragging: true, trail: [...now.trail.filter(({ at }) => event.timeStamp - at < FLING_WINDOW_MS), { ...here, at: event.timeStamp }] };
    element.classList.add('dragging');
    on.pan(here.x - from.x, here.y - from.y);
  });

  const pinch = (before, after) => {
    on.pan(after.x - before.x, after.y - before.y);
    if (before.d > 0) on.zoom(after.x, after.y, after.d / before.d, false);
  };

  const tap = ({ pointerType, timeStamp }, { x, y }) => {
    const second = timeStamp - lastTap.at < DOUBLE_TAP.ms && Math.hypot(x - lastTap.x, y - lastTap.y) < DOUBLE_TAP.apart;
    lastTap = { x, y, at: second ? -Infinity : timeStamp };
    on.tap(x, y, pointerType === 'touch', second);
  };

  const up = (event) => {
    const here = down.get(event.pointerId);
    if (!here) return;
    down.delete(event.pointerId);
    element.classList.remove('dragging');
    const first = now.trail.find(({ at }) => event.timeStamp - at < FLING_WINDOW_MS);
    const ms = event.timeStamp - first?.at;
    if (event.type === 'pointerup' && now.tap) tap(event, here);
    else if (event.type === 'pointerup' && down.size === 0 && ms > 0) on.fling((here.x - first.x) / ms, (here.y - first.y) / ms);
    if (event.type === 'pointercancel' && event.pointerType === 'touch' && !on.greedy()) on.scrolled('finger');
  };
  // Otherwise two fingers that move up or down together would scroll the page too.
  element.addEventListener('touchmove', (event) => event.targetTouches.length > 1 && event.cancelable && event.preventDefault(), { passive: false });
  element.addEventListener('pointerup', up);
  element.addEventListener('pointercancel', up);
  element.addEventListener('pointerleave', (event) => event.pointerType === 'touch' || on.leave()); // a finger leaves after every tap
}

/** Returns the middle of two pointers, and their distance. */
export function spread(down) {
  const [a, b] = [...down.values()];
  return { x: (a.x + b.x) / 2, y: (a.y + b.y) / 2, d: Math.hypot(a.x - b.x, a.y - b.y) };
}

export function wheel(element, on) {
  element.addEventListener(
    'wheel',
    (event) => {
      if (!event.ctrlKey && !event.metaKey && !on.greedy()) return on.scrolled('wheel');
      event.preventDefault();
      // Some mice report lines or pages instead of pixels. A trackpad's pinch arrives as small steps with ctrlKey set.
      const pixels = event.deltaY * (event.deltaMode === 1 ? 16 : event.deltaMode === 2 ? 400 : 1);
      const step = Math.max(-240, Math.min(240, pixels));
      const { x, y } = local(element, event);
      on.zoom(x, y, Math.exp(-step * (event.ctrlKey && Math.abs(step) < 40 ? 0.01 : 0.0022)), false);
    },
    { passive: false },
  );
}

function keys(element, on) {
  const pan = { ArrowLeft: [1, 0], ArrowRight: [-1, 0], ArrowUp: [0, 1], ArrowDown: [0, -1] };
  element.addEventListener('keydown', (event) => {
    if (event.ctrlKey || event.metaKey || event.altKey) return;
    const middle = [element.clientWidth / 2, element.clientHeight / 2];
    if (pan[event.key]) on.pan(pan[event.key][0] * PAN_STEP, pan[event.key][1] * PAN_STEP);
    else if (event.key === '+' || event.key === '=') on.zoom(...middle, 1.5, true);
    else if (event.key === '-' || event.key === '_') on.zoom(...middle, 1 / 1.5, true);
    else if (event.key === '0' || event.key === 'Home') on.all();
    else return;
    event.preventDefault();
  });
}
