import baseStyle from './base.css';
import { h } from './dom.js';

/** The `color-scheme` for each value of the attribute `theme`. */
const SCHEMES = { light: 'light', dark: 'dark', auto: 'light dark' };

/** @type {Map<string, CSSStyleSheet>} by their text. All elements share them, and a page's policy need not allow inline styles. */
const sheets = new Map();

function sheetOf(text) {
  if (!sheets.has(text)) {
    sheets.set(text, new CSSStyleSheet());
    sheets.get(text).replaceSync(text);
  }
  return sheets.get(text);
}

/** Adds the styles of a bundle that is loaded on demand to an element. @param {HTMLElement} element @param {string} text */
export function addStyle({ shadowRoot }, text) {
  shadowRoot.adoptedStyleSheets = [...new Set([...shadowRoot.adoptedStyleSheets, sheetOf(text)])];
}

/**
 * Gives an element its styles, light or dark, and sends `change` when its colours may have changed, because a canvas must then be
 * redrawn.
 *
 * Browsers send no event when a page changes its `color-scheme` or a CSS variable. So a hidden probe element uses these colours with
 * a CSS transition, and its `transitionend` event signals the change.
 */
export class Looks extends EventTarget {
  #probe = h('i.probe');

  /** @param {HTMLElement} element @param {string} style */
  constructor(element, style) {
    super();
    this.element = element;
    this.theme = '';
    this.dark = false;
    element.shadowRoot.adoptedStyleSheets = [sheetOf(baseStyle), sheetOf(style)];
    this.#probe.addEventListener('transitionend', () => this.#read(true));
  }

  /** @param {string} [theme]  the attribute; without it the page's `color-scheme` counts */
  use(theme = '') {
    this.theme = SCHEMES[theme.trim().toLowerCase()] ?? '';
    if (this.frame) this.frame.style.colorScheme = this.theme;
  }

  /** @param {HTMLElement} frame @param {AbortSignal} signal */
  follow(frame, signal) {
    this.frame = frame;
    frame.style.colorScheme = this.theme;
    frame.append(this.#probe);
    this.#read();
    const shownAgain = new ResizeObserver(() => this.#read()); // a hidden probe has no transitions
    shownAgain.observe(this.element);
    signal.addEventListener('abort', () => shownAgain.disconnect());
    matchMedia('(prefers-color-scheme: dark)').addEventListener('change', () => this.#read(), { signal });
  }

  #read(changed = false) {
    // The probe has the browser's default text colour, which is light in a dark scheme.
    const dark = Number(/\d+/.exec(getComputedStyle(this.#probe).color)?.[0]) > 127;
    if (dark === this.dark && !changed) return;
    this.dark = dark;
    this.frame.classList.toggle('dark', dark);
    this.dispatchEvent(new Event('change'));
  }
}
