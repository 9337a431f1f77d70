/**
 * Picks the element with the highest rank, the queue or the checkout. It becomes the bottom sheet on a phone, and supplies the status
 * in the tab's title. A page has only one sheet and one title, so this state belongs to the module.
 */
import { TabTitle } from './tabtitle.js';

/** @typedef {import('./sheet.js').Sheet} Sheet */

/** How often the title's countdown is written, and the layout checked, in milliseconds. */
const TICK = 500;

/**
 * Adds space at the end of the page, so that its last line can be scrolled above the sheet. The page's own rules override the layer.
 * `--_usher-overflow` is how far the content reaches beyond a body of fixed height.
 */
const BOTTOM_SPACE_CSS = `@layer usher {
  html { scroll-padding-bottom: var(--usher-sheet-height) }
  @media screen { html::after { content: ""; display: block; height: calc(var(--usher-sheet-height) + var(--_usher-overflow)) } }
}`;

/** @type {Set<Sheet>} */
const sheets = new Set();
/** @type {TabTitle|undefined} */
let title;
/** @type {CSSStyleSheet|undefined} */
let room;
let timer;

/** @param {Sheet} sheet @param {AbortSignal} signal  takes it out of the page again */
export function join(sheet, signal) {
  sheets.add(sheet);
  timer ??= setInterval(arrange, TICK);
  addEventListener('resize', () => arrange(), { signal });
  signal.addEventListener('abort', () => {
    sheets.delete(sheet);
    sheet.place('page');
    if (sheets.size === 0) timer = void clearInterval(timer);
    arrange();
  });
}

/** Gives each element its place, and brings the title up to date. */
export function arrange() {
  const all = [...sheets];
  const [leader] = all.filter((s) => s.view.rank() > 0).sort((a, b) => b.view.rank() - a.view.rank());
  const isOff = (name) => all.some((s) => s.element.getAttribute(name)?.trim().toLowerCase() === 'off');
  // The sheets of several events would lie on top of each other.
  const docks = Boolean(leader) && !isOff('sheet') && all.every((s) => s.visit === leader.visit) && leader.fits();
  for (const sheet of all) sheet.place(!docks ? 'page' : sheet === leader ? 'bottom' : sheet.view.yields ? 'behind' : 'page');
  publish(docks ? leader.closedHeight() : 0);
  (title ??= new TabTitle(document)).show(isOff('tab-title') ? '' : leader?.view.status() ?? '');
}

/** Tells the map and the page how much of the window the closed sheet covers. @param {number} height  CSS pixels */
function publish(height) {
  const { body, documentElement: { style } } = document;
  const overflow = height && document.compatMode === 'CSS1Compat' && getComputedStyle(body).overflowY === 'visible' ? body.scrollHeight - body.clientHeight : 0;
  for (const [name, px] of Object.entries({ '--usher-sheet-height': height, '--_usher-overflow': overflow })) style.setProperty(name, height ? `${px}px` : '');
  if (!room) (room = new CSSStyleSheet()).replaceSync(BOTTOM_SPACE_CSS);
  const others = document.adoptedStyleSheets.filter((s) => s !== room);
  if (document.adoptedStyleSheets.includes(room) !== height > 0) document.adoptedStyleSheets = height ? [...others, room] : others;
  for (const { visit } of sheets) {
    if (visit.covered === height) continue;
    visit.covered = height;
    visit.tell('covered', height);
  }
}
