import { icon } from '../elements/controls.js';
import { focusedBeside, h } from '../elements/dom.js';
import { followDrags } from './drag.js';
import { suitsSheet } from './fit.js';
import { arrange, join } from './page.js';

/**
 * @typedef {object} SheetView  what the queue and the checkout tell about themselves
 * @property {() => number} rank  the element with the highest is the sheet; 0 if there is nothing to show
 * @property {() => string} status  for the tab's title; '' for none
 * @property {boolean} [yields]  whether the element is hidden while another one is the sheet
 * @property {() => void} [onDock]  is called when `docked` has changed
 * @property {() => void} [onClose]  is called when the open sheet closes
 */

/** With less room than this, in CSS pixels, the whole sheet scrolls and not only its details. That is the case above a keyboard. */
const CRAMPED = 460;

/**
 * Makes the frame of an element a bottom sheet whenever page.js says so. Nothing moves in the DOM, so slots and Stripe's frame stay
 * alive. The view has a `.head` and a `.foot`, which are always in sight, and `.details` between them.
 *
 * The sheet is not modal. Closed, its details are clipped but not hidden: screen readers reach them, and it opens when they get the focus.
 * It is not in the top layer either, where it would cover a bank's challenge and the page's own dialogs.
 */
export class Sheet {
  /** @type {"page"|"bottom"|"behind"} */
  #place = 'page';
  #open = false;
  #closedHeight = 0;
  /** The layout in which the element was found to suit a sheet. */
  #fitsIn = '';
  /** @type {Animation|undefined} */
  #slide;
  #draggedAt = -Infinity;

  /** @param {HTMLElement} element @param {HTMLElement} frame @param {import('../elements/visit.js').Visit} visit @param {SheetView} view @param {AbortSignal} signal */
  constructor(element, frame, visit, view, signal) {
    this.element = element;
    this.frame = frame;
    this.visit = visit;
    this.view = view;
    this.toggle = h('button.icon-button.toggle', { type: 'button', 'data-key': 'sheet', 'aria-label': visit.words.text('sheet.details'), onclick: () => this.open(!this.#open) }, icon('up'));
    this.#listen(signal);
    join(this, signal);
  }

  /** Whether the element is at the bottom of the window now. */
  get docked() {
    return this.#place === 'bottom';
  }

  /** Call it after the view has changed. */
  update() {
    arrange();
  }

  /** Opens or closes the sheet. Resolves when it is at rest. Does nothing if the element is in the page. */
  async open(open = true) {
    const { frame } = this;
    if (!this.docked || (open === this.#open && !frame.style.height)) return;
    const from = frame.offsetHeight;
    const hadFocus = this.element.matches(':focus-within');
    this.#open = open;
    this.#slide?.cancel();
    frame.style.height = '';
    this.#show();
    // The focus must not stay on what has just gone out of sight.
    const focused = /** @type {HTMLElement|null} */ (focusedBeside(frame));
    if (hadFocus && (focused ? !focused.offsetWidth || (!open && focused.closest('.details')) : !open)) this.toggle.focus({ preventScroll: true });
    if (!open) this.view.onClose?.();
    arrange();
    const style = getComputedStyle(frame);
    this.#slide = frame.animate({ height: [`${from}px`, `${frame.offsetHeight}px`] }, { duration: 1000 * parseFloat(style.getPropertyValue('--_slow')) || 0, easing: style.getPropertyValue('--_ease') || 'ease' });
    await this.#slide.finished.then(arrange, () => {}); // rejects if the sheet is moved again
  }

  /** Resolves when the sheet has stopped moving. */
  async atRest() {
    await this.#slide?.finished.catch(() => {});
  }

  // ---- for page.js

  /**
   * Reports whether the element can be a sheet. A positive result is cached until the window's width changes, because a docked sheet
   * cannot be measured in the page, and an on-screen keyboard must not undock it.
   */
  fits() {
    const hasMap = this.visit.has('map');
    const layout = `${document.documentElement.clientWidth} ${hasMap}`;
    if (this.#fitsIn === layout) return true;
    delete this.element.dataset.sheet;
    this.#fitsIn = suitsSheet(this.element, hasMap) ? layout : '';
    this.#show();
    return this.#fitsIn !== '';
  }

  /** @param {"page"|"bottom"|"behind"} place */
  place(place) {
    if (place === this.#place) return;
    this.#place = place;
    this.#open = false;
    this.#slide?.cancel();
    this.frame.style.height = '';
    if (this.docked) this.frame.prepend(this.toggle);
    else this.toggle.remove();
    this.#show();
    queueMicrotask(() => this.view.onDock?.()); // the view may be in the middle of rendering
  }

  /** Returns the height that the sheet had when it was last closed and at rest, in CSS pixels; 0 if the page hides the element. */
  closedHeight() {
    const height = this.frame.offsetHeight;
    if (height === 0) return 0;
    if (!this.#open && !this.frame.style.height && this.#slide?.playState !== 'running') this.#closedHeight = height;
    return this.#closedHeight;
  }

  #show() {
    const { dataset } = this.element;
    if (this.#place === 'page') delete dataset.sheet;
    else dataset.sheet = !this.docked ? 'behind' : this.#open ? 'open' : 'closed';
    this.frame.classList.toggle('docked', this.docked && 'sheet' in dataset);
    this.toggle.setAttribute('aria-expanded', String(this.#open));
    this.#clearKeyboard();
  }

  /** Keeps the open sheet above the on-screen keyboard, which covers the bottom of the window without making it lower. */
  #clearKeyboard() {
    const { height, offsetTop, scale } = visualViewport;
    const follows = this.docked && this.#open && scale < 1.01; // a pinch makes the visual viewport smaller, too
    this.frame.style.setProperty('--_keyboard', follows ? `${Math.max(0, innerHeight - height - offsetTop)}px` : '');
    this.frame.style.setProperty('--_room', follows ? `${height}px` : '');
    this.frame.classList.toggle('cramped', follows && height < CRAMPED && (height < innerHeight - 1 || innerWidth < 560)); // else sheet.css has two columns
  }

  /** @param {AbortSignal} signal */
  #listen(signal) {
    const { frame, element } = this;
    const on = (target, name, fn) => target.addEventListener(name, fn, { signal });
    // Reports whether an event passed through a matching element, ignoring slotted content. It uses the event's path, because a
    // button's handler may have removed the button from the DOM.
    const passes = (event, selector) => {
      const path = event.composedPath();
      const inside = path.slice(0, path.indexOf(frame));
      return inside.slice(inside.findLastIndex((node) => node.localName === 'slot') + 1).some((node) => node.matches(selector));
    };
    on(frame, 'click', (e) => passes(e, '.head') && !passes(e, 'button, a') && e.timeStamp - this.#draggedAt > 50 && this.open(!this.#open));
    on(frame, 'keydown', (e) => e.key === 'Escape' && !passes(e, 'dialog') && this.open(false));
    on(frame, 'focusin', (e) => passes(e, '.details') && this.open());
    // A frame that gets the focus, such as Stripe's, sends no focusin.
    on(window, 'blur', () => setTimeout(() => element.querySelector('iframe') === focusedBeside(element) && focusedBeside(element) && this.open()));
    for (const name of ['pointerdown', 'focusin']) on(document, name, (e) => e.composedPath().includes(element) || (name === 'focusin' && e.target.localName === 'iframe') || this.open(false));
    on(visualViewport, 'scroll', () => this.#clearKeyboard());
    on(visualViewport, 'resize', () => {
      this.#clearKeyboard();
      if (this.#open && element.matches(':focus-within')) (focusedBeside(frame) ?? focusedBeside(element)).scrollIntoView({ block: 'nearest' });
    });
    followDrags(frame, {
      signal,
      enabled: () => this.docked && !frame.classList.contains('cramped'),
      onMove: (height) => {
        this.#slide?.cancel();
        frame.style.height = `${Math.max(height, this.#closedHeight)}px`;
      },
      onEnd: (up) => {
        this.#draggedAt = performance.now();
        this.open(up);
      },
    });
  }
}
