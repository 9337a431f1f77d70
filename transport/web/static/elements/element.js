import { announcer, h } from './dom.js';
import { Group } from './group.js';
import { Looks } from './looks.js';

/** A server that renders pages has no HTMLElement, and must be able to import this module. */
const Base = globalThis.HTMLElement ?? /** @type {typeof HTMLElement} */ (/** @type {unknown} */ (class {}));

/** Counts the tokens that have been set, on all elements. */
let tokensSet = 0;

/** A double click on Hold must not press Book, which has taken its place by the second click. @param {MouseEvent} click */
function ignoreSecondClick(click) {
  const button = /** @type {Element} */ (click.target).closest('.primary, .quiet');
  if (click.detail < 2 || button?.getRootNode() !== /** @type {Element} */ (click.currentTarget).getRootNode()) return; // leaves the shop's slotted buttons alone
  click.preventDefault();
  click.stopPropagation();
}

/**
 * The base class of Usher's custom elements: their settings and shadow root. Elements with the same server and event join one Group,
 * which gives them a shared Visit (the connection and the buyer's state) to show.
 */
export class UsherElement extends Base {
  static observedAttributes = ['server', 'event', 'package', 'token', 'lang', 'theme', 'return-url', 'login-url'];

  /** @type {Group|undefined} */
  #group;
  /** @type {import('./buyer.js').TokenSource|undefined} */
  #token;
  /** @type {import('../../types/elements').Texts|undefined} */
  #texts;
  /** @type {import('../../types/elements').Options|undefined} */
  #options;
  /** Aborts everything that the current panel is doing. */
  #panelAbort;
  /** The live regions. @type {HTMLElement[]} */
  #liveRegions;
  #frame = h('div.frame');

  /** @param {"map"|"queue"|"checkout"|"tickets"} kind @param {string} style */
  constructor(kind, style) {
    super();
    this.kind = kind;
    const [polite, urgent] = [h('div.visually-hidden', { id: 'polite', role: 'status' }), h('div.visually-hidden', { id: 'urgent', role: 'alert' })];
    this.#liveRegions = [polite, urgent];
    this.attachShadow({ mode: 'open' }).append(this.#frame, polite, urgent);
    if (kind !== 'map') this.#frame.addEventListener('click', ignoreSecondClick, { capture: true });
    this.announce = announcer(polite, urgent);
    this.looks = new Looks(this, style);
  }

  // ---- settings

  get server() {
    return this.getAttribute('server') ?? '';
  }

  set server(url) {
    this.reflect('server', url);
  }

  get event() {
    return this.getAttribute('event') ?? '';
  }

  set event(id) {
    this.reflect('event', id);
  }

  get package() {
    return this.getAttribute('package') ?? '';
  }

  set package(name) {
    this.reflect('package', name);
  }

  get theme() {
    return this.getAttribute('theme') ?? '';
  }

  set theme(name) {
    this.reflect('theme', name);
  }

  /** The property is not written to the attribute, where tools that record pages would see it. Of the two, the one set last wins. */
  get token() {
    return this.#token;
  }

  set token(token) {
    this.removeAttribute('token');
    this.#setToken(token);
    this.#group?.update();
  }

  /** @param {import('./buyer.js').TokenSource|null|undefined} token */
  #setToken(token) {
    this.#token = token || undefined;
    /** Of the elements of a group, the one that was given a token last counts. */
    this.tokenNumber = ++tokensSet;
  }

  get texts() {
    return this.#texts;
  }

  set texts(texts) {
    this.#texts = texts;
    this.#group?.update();
  }

  get options() {
    return this.#options;
  }

  set options(options) {
    this.#options = options;
    this.#group?.update();
  }

  /** @param {string} name @param {string|undefined} value */
  reflect(name, value) {
    if (value) this.setAttribute(name, value);
    else this.removeAttribute(name);
  }

  /** Upgrades properties that the page set before this element was defined, which would otherwise shadow the accessors. @param {string[]} names */
  upgrade(...names) {
    for (const name of names.filter((n) => Object.hasOwn(this, n))) {
      const value = this[name];
      delete this[name];
      this[name] = value;
    }
  }

  // ---- lifecycle

  connectedCallback() {
    this.upgrade('server', 'event', 'package', 'theme', 'token', 'texts', 'options');
    this.#regroup();
  }

  disconnectedCallback() {
    this.#regroup();
  }

  /** @param {string} name */
  attributeChangedCallback(name) {
    if (name === 'token') this.#setToken(this.getAttribute('token'));
    this.#regroup();
  }

  /**
   * Joins the Group for the current server and event. It waits for a microtask, because frameworks set attributes one by one, and
   * move an element by removing it first.
   */
  #regroup() {
    queueMicrotask(() => {
      const group = this.isConnected && this.event.trim() ? Group.of(this.server, this.event) : undefined;
      if (group === this.#group) return group?.update();
      this.#group?.remove(this);
      this.#group = group;
      return group?.add(this);
    });
  }

  /** Shows a visit, or nothing. @param {import('./visit.js').Visit|null} visit */
  async show(visit) {
    this.#panelAbort?.abort();
    this.#frame.replaceChildren();
    if (!visit) return;
    const { signal } = (this.#panelAbort = new AbortController());
    const { lang, dir } = await visit.whenWorded;
    if (signal.aborted) return;
    for (const part of [this.#frame, ...this.#liveRegions]) Object.assign(part, { lang, dir });
    this.looks.follow(this.#frame, signal);
    this.build(this.#frame, visit, signal);
  }

  /**
   * Fills the frame. Each subclass overrides it.
   *
   * @param {HTMLElement} _frame
   * @param {import('./visit.js').Visit} _visit
   * @param {AbortSignal} _signal  is aborted when the content is removed
   */
  build(_frame, _visit, _signal) {}

  // ---- for the page's own buttons

  async hold() {
    const checkout = await this.#checkout();
    await checkout?.holdSeats();
    return checkout?.held.hold ?? null;
  }

  async release() {
    await (await this.#checkout())?.release();
  }

  /** @param {import('../usher.js').BookRequest['payment']} payment @param {import('../../types/elements').OrderDetails} [details] */
  async book(payment, details) {
    const checkout = await this.#checkout();
    if (checkout?.phase !== 'held') return null;
    await checkout.book(payment, details);
    return checkout.booked;
  }

  /** Starts again with a fresh token from the `token` function. The same buyer keeps their selection. */
  async refreshToken() {
    await null; // an element joins its group after the page's script
    await this.#group?.refresh();
  }

  async #checkout() {
    const visit = this.#group?.visit;
    return visit && (await visit.openSale()) ? visit.checkout : undefined;
  }
}
