/**
 * Defines Usher's web components. docs/reference/components.md describes them.
 *
 *     <script type="module" src="https://tickets.example.com/elements.js"></script>
 *     <usher-seat-map server="https://tickets.example.com" event="metalist:2030-05-01:19:30"></usher-seat-map>
 */
import checkoutStyle from './checkout/checkout.css';
import { CheckoutPanel } from './checkout/panel.js';
import { UsherElement } from './elements/element.js';
import mapStyle from './map/map.css';
import { MapPanel } from './map/panel.js';
import queueStyle from './queue/queue.css';
import { queuePanel } from './queue/panel.js';
import sheetStyle from './sheet/sheet.css';
import { TicketsPanel } from './tickets/panel.js';
import ticketStyle from './tickets/tickets.css';

/** @typedef {import('./elements/visit.js').Visit} Visit */

export class UsherSeatMap extends UsherElement {
  static observedAttributes = [...UsherElement.observedAttributes, 'heat', 'counters'];

  /** @type {MapPanel|undefined} */
  #panel;

  constructor() {
    super('map', mapStyle);
  }

  get heat() {
    return this.getAttribute('heat') ?? '';
  }

  set heat(value) {
    this.reflect('heat', value);
  }

  get counters() {
    return this.getAttribute('counters') ?? '';
  }

  set counters(value) {
    this.reflect('counters', value);
  }

  connectedCallback() {
    this.upgrade('heat', 'counters');
    super.connectedCallback();
  }

  /** @param {string} name */
  attributeChangedCallback(name) {
    super.attributeChangedCallback(name);
    if (name === 'heat' || name === 'counters') this.#panel?.readSwitches();
  }

  /** @param {HTMLElement} frame @param {Visit} visit @param {AbortSignal} signal */
  build(frame, visit, signal) {
    this.#panel = new MapPanel(this, frame, visit, signal);
    signal.addEventListener('abort', () => (this.#panel = undefined));
  }
}

export class UsherQueue extends UsherElement {
  constructor() {
    super('queue', sheetStyle + queueStyle);
  }

  /** @param {HTMLElement} frame @param {Visit} visit @param {AbortSignal} signal */
  build(frame, visit, signal) {
    queuePanel(this, frame, visit, signal);
  }
}

export class UsherCheckout extends UsherElement {
  static observedAttributes = [...UsherElement.observedAttributes, 'payment', 'stripe-key', 'stripe-methods', 'resale', 'waitlist'];

  /** @type {import('./pay/forms.js').Pay|undefined} */
  #pay;
  /** @type {CheckoutPanel|undefined} */
  #panel;

  constructor() {
    super('checkout', sheetStyle + checkoutStyle + ticketStyle);
  }

  get payment() {
    return this.getAttribute('payment') ?? '';
  }

  set payment(name) {
    this.reflect('payment', name);
  }

  get stripeKey() {
    return this.getAttribute('stripe-key') ?? '';
  }

  set stripeKey(key) {
    this.reflect('stripe-key', key);
  }

  get stripeMethods() {
    return this.getAttribute('stripe-methods') ?? '';
  }

  set stripeMethods(list) {
    this.reflect('stripe-methods', list);
  }

  get stripeReturnUrl() {
    return this.getAttribute('stripe-return-url') ?? '';
  }

  set stripeReturnUrl(url) {
    this.reflect('stripe-return-url', url);
  }

  get pay() {
    return this.#pay;
  }

  set pay(fn) {
    this.#pay = fn;
    this.#panel?.choosePayForm();
  }

  get resale() {
    return this.getAttribute('resale') ?? '';
  }

  set resale(value) {
    this.reflect('resale', value);
  }

  get waitlist() {
    return this.getAttribute('waitlist') ?? '';
  }

  set waitlist(value) {
    this.reflect('waitlist', value);
  }

  connectedCallback() {
    this.upgrade('payment', 'stripeKey', 'stripeMethods', 'stripeReturnUrl', 'pay', 'resale', 'waitlist');
    super.connectedCallback();
  }

  /** @param {string} name */
  attributeChangedCallback(name) {
    super.attributeChangedCallback(name);
    queueMicrotask(() => this.#panel?.choosePayForm()); // payment and stripe-key often change together
    if (name === 'resale' || name === 'waitlist') this.#panel?.visit.tell('change');
  }

  /** @param {HTMLElement} frame @param {Visit} visit @param {AbortSignal} signal */
  build(frame, visit, signal) {
    this.#panel = new CheckoutPanel(this, frame, visit, signal);
    signal.addEventListener('abort', () => (this.#panel = undefined));
  }
}

export class UsherTickets extends UsherElement {
  static observedAttributes = [...UsherElement.observedAttributes, 'resale'];

  /** @type {TicketsPanel|undefined} */
  #panel;

  constructor() {
    super('tickets', ticketStyle);
  }

  get resale() {
    return this.getAttribute('resale') ?? '';
  }

  set resale(value) {
    this.reflect('resale', value);
  }

  print() {
    return this.#panel?.view?.print() ?? false;
  }

  connectedCallback() {
    this.upgrade('resale');
    super.connectedCallback();
  }

  /** @param {string} name */
  attributeChangedCallback(name) {
    super.attributeChangedCallback(name);
    if (name === 'resale') this.#panel?.render();
  }

  /** @param {HTMLElement} frame @param {Visit} visit @param {AbortSignal} signal */
  build(frame, visit, signal) {
    this.#panel = new TicketsPanel(this, frame, visit, signal);
    signal.addEventListener('abort', () => (this.#panel = undefined));
  }
}

// A server that renders pages has no registry, and a page may load this module twice.
for (const [tag, type] of Object.entries({ 'usher-seat-map': UsherSeatMap, 'usher-queue': UsherQueue, 'usher-checkout': UsherCheckout, 'usher-tickets': UsherTickets })) {
  if (globalThis.customElements && !customElements.get(tag)) customElements.define(tag, type);
}
