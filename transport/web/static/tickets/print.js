import { h } from '../elements/dom.js';

/** Hides the page while its tickets are printed, and undoes a layout that would cut them off after one sheet. */
const PRINT_CSS = `#usher-print{display:none}@media print{@page{margin:12mm}#usher-print{display:block!important}body>:not(#usher-print),html::after{display:none!important}
html,body{display:block!important;position:static!important;height:auto!important;margin:0!important;padding:0!important;overflow:visible!important;background:none!important;color-scheme:light!important}}`;

/** Ends the printing that is in progress. @type {AbortController|undefined} */
let printing;

/**
 * Prints tickets without the page around them. Phones send `afterprint` before they have rendered anything, so the copies stay, out of
 * sight, until the buyer next touches the page.
 *
 * @param {HTMLElement} frame  has the styles and the language @param {HTMLElement[]} cards @param {AbortSignal} signal
 */
export function printAlone(frame, cards, signal) {
  printing?.abort();
  const done = (printing = new AbortController());
  const host = h('div', { id: 'usher-print' });
  const root = host.attachShadow({ mode: 'open' });
  root.adoptedStyleSheets = /** @type {ShadowRoot} */ (frame.getRootNode()).adoptedStyleSheets;
  root.append(h('div.frame', { lang: frame.lang, dir: frame.dir }, h('ul.ticket-list', {}, ...cards)));
  const alone = new CSSStyleSheet();
  alone.replaceSync(PRINT_CSS);
  document.adoptedStyleSheets = [...document.adoptedStyleSheets, alone];
  document.body.append(host);
  done.signal.onabort = () => {
    host.remove();
    document.adoptedStyleSheets = document.adoptedStyleSheets.filter((sheet) => sheet !== alone);
  };
  for (const name of ['pointerdown', 'keydown']) addEventListener(name, () => done.abort(), { capture: true, signal: done.signal });
  signal.addEventListener('abort', () => done.abort(), { signal: done.signal });
  print();
}
