/** The widest window with a sheet, in CSS pixels: a phone on its side, or a small tablet. */
const WIDEST = 820;
/** In a lower window, such as a desktop at 400 % zoom, a sheet would leave no room for the page. */
const LOWEST = 280;
/** An element that has less of the window's width stands beside something, and is in sight already. */
const STACKED = 0.7;

/** Properties with which an ancestor takes the window's place for `position: fixed`. */
const CAPTURING = ['transform', 'translate', 'rotate', 'scale', 'perspective', 'filter', 'backdrop-filter'];

/** Reports whether an element that is in its place in the page should become a sheet. @param {HTMLElement} element @param {boolean} hasMap */
export function suitsSheet(element, hasMap) {
  if (innerHeight < LOWEST || !matchMedia(`(max-width: ${WIDEST}px)`).matches) return false;
  const { top, width } = element.getBoundingClientRect();
  const isMainContent = !hasMap && top + scrollY < innerHeight / 2; // as a sheet it would leave an empty page behind
  return width >= STACKED * document.documentElement.clientWidth && !isMainContent && !isCaptured(element);
}

/** @param {Element|undefined} element */
function isCaptured(element) {
  if (!element) return false;
  const style = getComputedStyle(element);
  if (CAPTURING.some((name) => (style.getPropertyValue(name) || 'none') !== 'none')) return true;
  if (/layout|paint|strict|content|transform|filter/.test(style.contain + style.willChange) || style.contentVisibility === 'auto') return true;
  return isCaptured(element.assignedSlot ?? element.parentElement ?? /** @type {ShadowRoot} */ (element.getRootNode()).host);
}
