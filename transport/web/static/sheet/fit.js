/** The widest window that gets a bottom sheet, in CSS pixels: a phone on its side, or a small tablet. */
const MAX_WINDOW_WIDTH = 820;
/** In a lower window, such as a desktop at 400 % zoom, a sheet would leave no room for the page. */
const MIN_WINDOW_HEIGHT = 280;
/** An element that has less of the window's width stands beside something, and is in sight already. */
const MIN_WIDTH_SHARE = 0.7;

/** CSS properties that make an ancestor, instead of the window, the containing block for `position: fixed`. */
const CONTAINING_BLOCK_PROPERTIES = ['transform', 'translate', 'rotate', 'scale', 'perspective', 'filter', 'backdrop-filter'];

/**
 * Reports whether an element should become a sheet fixed to the bottom of the window. Call it while the element is in the page's
 * flow.
 *
 * @param {HTMLElement} element
 * @param {boolean} hasMap
 */
export function suitsSheet(element, hasMap) {
  if (innerHeight < MIN_WINDOW_HEIGHT || !matchMedia(`(max-width: ${MAX_WINDOW_WIDTH}px)`).matches) return false;
  const { top, width } = element.getBoundingClientRect();
  const isMainContent = !hasMap && top + scrollY < innerHeight / 2; // as a sheet it would leave an empty page behind
  return width >= MIN_WIDTH_SHARE * document.documentElement.clientWidth && !isMainContent && !isCaptured(element);
}

/**
 * Reports whether the element or an ancestor keeps `position: fixed` from being relative to the window.
 *
 * @param {Element|undefined} element
 */
function isCaptured(element) {
  if (!element) return false;
  const style = getComputedStyle(element);
  if (CONTAINING_BLOCK_PROPERTIES.some((name) => (style.getPropertyValue(name) || 'none') !== 'none')) return true;
  if (/layout|paint|strict|content|transform|filter/.test(style.contain + style.willChange) || style.contentVisibility === 'auto') return true;
  return isCaptured(element.assignedSlot ?? element.parentElement ?? /** @type {ShadowRoot} */ (element.getRootNode()).host);
}
