import { holderIn } from './buyer.js';
import { later } from './dom.js';
import { Pace } from './identity.js';
import { Visit } from './visit.js';

/** @typedef {import('./element.js').UsherElement} UsherElement */

/** @type {Map<string, Group>} by server and event */
const groups = new Map();

/** The element from which an event bubbles, if the page has it. Other events bubble from the checkout. */
const SOURCE = { select: 'map', admit: 'queue', tickets: 'tickets' };

/**
 * The elements of a page that have the same server and event. They share one Visit. Another buyer, language, text or URL
 * begins a new one. Invariant: a group without elements has no visit, and so no connection and no timer.
 */
export class Group {
  #pace = new Pace();
  /** Whether the token function that is yet to be checked came from an element that replaced a removed one. */
  #remounted = false;
  /** The element whose token was applied last, and its `tokenNumber` then. @type {{element?: UsherElement, number?: number}} */
  #applied = {};

  /** @param {string} server @param {string} eventId */
  static of(server, eventId) {
    const [base, event] = [server.trim().replace(/\/+$/, ''), eventId.trim()];
    const key = `${base} ${event}`;
    if (!groups.has(key)) groups.set(key, new Group(key, base, event));
    return groups.get(key);
  }

  /** @param {string} key @param {string} base @param {string} eventId */
  constructor(key, base, eventId) {
    this.key = key;
    this.base = base;
    this.eventId = eventId;
    /** @type {UsherElement[]} */
    this.elements = [];
    /** @type {Visit|null} */
    this.visit = null;
    /** The settings that the visit was made with, as text. */
    this.madeWith = '';
    /** The last value reported to the page, by DOM event name. A new visit finds the same hold, and must not report it again. */
    this.reported = { select: JSON.stringify({ event_id: eventId }) };
    if (!/^(https?:\/\/|\/|$)/i.test(base)) console.error(`usher: server="${base}" must begin with https:// or http://`);
    this.pageLanguage = new MutationObserver(() => this.update());
    this.pageLanguage.observe(document.documentElement, { attributeFilter: ['lang'] });
  }

  /** @param {UsherElement} element */
  add(element) {
    this.elements.push(element);
    if (this.visit) element.show(this.visit);
    this.update();
  }

  /** @param {UsherElement} element */
  remove(element) {
    this.elements = this.elements.filter((e) => e !== element);
    element.show(null);
    this.update();
  }

  /** Applies the elements' settings when the page's script is done, because it may set several. */
  update() {
    if (this.due) return;
    this.due = true;
    queueMicrotask(() => {
      this.due = false;
      this.#apply();
    });
  }

  /** Begins a new visit. @param {Visit} visit  the one that is out of date */
  #renew(visit) {
    if (visit !== this.visit) return;
    this.madeWith = '';
    this.update();
  }

  /** Begins a new visit, and waits until it knows its buyer. */
  async refresh() {
    const { visit } = this;
    if (visit) {
      this.#renew(visit);
      await new Promise((resolve) => visit.signal.addEventListener('abort', resolve));
    }
    await this.visit?.whenOpen;
  }

  /** The element whose token counts. */
  get #tokenElement() {
    return this.elements.filter((e) => e.token).sort((a, b) => b.tokenNumber - a.tokenNumber)[0];
  }

  /** Has the visit check a token function that is new, or that a new element has brought: it may be for another user. */
  #checkTokenFunction() {
    const { visit } = this;
    const [before, element] = [this.#applied, this.#tokenElement];
    this.#applied = { element, number: element?.tokenNumber };
    if (!visit || typeof element?.token !== 'function' || element.tokenNumber === before.number) return;
    const mounted = element !== before.element && !before.element?.isConnected;
    visit.identity.replaced();
    this.#remounted ||= mounted;
    this.#pace.run(async () => {
      const anew = this.#remounted;
      this.#remounted = false;
      const found = await visit.identity.check();
      // A remount may mean another user. Start a new visit unless a valid token proves that the user is the same.
      if (anew && (found === 'unknown' || found === 'unreachable' || visit.identity.holder === '' || visit.visitor.state === 'ended')) this.#renew(visit);
    }, this.#remounted, visit.signal);
  }

  #apply() {
    if (this.elements.length === 0) return this.#end();
    for (const element of this.elements) element.looks.use(this.#setting((e) => e.theme));
    const token = this.#tokenElement?.token;
    const settings = {
      lang: this.#setting((e) => e.lang) || this.elements[0].closest('[lang]')?.getAttribute('lang') || document.documentElement.lang || navigator.language,
      texts: this.#setting((e) => e.texts),
      package: this.#setting((e) => e.package.trim()),
      returnUrl: this.#setting((e) => e.getAttribute('return-url')),
      loginUrl: this.#setting((e) => e.getAttribute('login-url')),
    };
    // A fresh token of the same buyer is applied without a new visit, unless the old one has already expired.
    const buyer = typeof token === 'string' ? holderIn(token) : typeof token;
    const madeWith = JSON.stringify([settings, buyer]);
    const replacesEnded = this.visit?.visitor.state === 'ended' && typeof token === 'string' && token !== this.token;
    if (madeWith === this.madeWith) this.#checkTokenFunction();
    if (this.visit?.checkout?.busy && madeWith !== this.madeWith) return void later(() => this.update(), 100, this.visit.signal); // a request is in flight, and its result must be shown
    this.token = token;
    if (madeWith === this.madeWith && !replacesEnded) return;
    this.madeWith = madeWith;
    this.#begin(settings);
  }

  /** @template T @param {(element: UsherElement) => T} read @returns {T|undefined} of the first element that has it */
  #setting(read) {
    return this.elements.map(read).find(Boolean);
  }

  #begin(settings) {
    const before = this.visit?.o.package === settings.package ? this.visit?.progress() : undefined;
    this.visit?.close();
    this.#applied = { element: this.#tokenElement, number: this.#tokenElement?.tokenNumber };
    const visit = new Visit({
      ...settings, base: this.base, eventId: this.eventId, before,
      options: this.#setting((e) => e.options),
      token: this.token && (() => this.#tokenElement?.token),
      announce: (text, urgent) => (this.elements.find((e) => e.offsetHeight > 0) ?? this.elements[0])?.announce(text, urgent),
      report: (name, detail, identity) => this.#report(name, detail, identity),
      has: (kind) => this.elements.some((e) => e.kind === kind),
      frame: () => this.#dialogFrame(),
      renew: () => this.#renew(visit),
      openEvent: (event, name) => this.elements.forEach((e) => Object.assign(e, { event, package: name })),
    });
    this.visit = visit;
    for (const element of this.elements) element.show(visit);
  }

  /** Returns where a dialog can be seen. The map comes first, because the queue and the checkout hide each other. */
  #dialogFrame() {
    const visible = this.elements.filter((e) => e.offsetHeight > 0);
    return (visible.find((e) => e.kind === 'map') ?? visible[0] ?? this.elements[0]).looks.frame;
  }

  #end() {
    this.visit?.close();
    this.visit = null;
    this.pageLanguage.disconnect();
    groups.delete(this.key);
  }

  /**
   * Sends an event to every element. It bubbles from one of them only, so that a listener above them hears it once.
   *
   * @param {string} name  without `usher-`
   * @param {unknown} detail
   * @param {string} [identity]  the event is not sent if the last one of its name had the same
   */
  #report(name, detail, identity) {
    if (identity !== undefined && identity === this.reported[name]) return;
    this.reported[name] = identity;
    const copy = detail instanceof Error ? detail : structuredClone(detail); // listeners may keep or change it
    // Later: a listener may call hold() or book(), and must find the change complete.
    queueMicrotask(() => {
      const source = this.elements.find((e) => e.kind === (SOURCE[name] ?? 'checkout')) ?? this.elements[0];
      for (const e of this.elements) e.dispatchEvent(new CustomEvent(`usher-${name}`, { detail: copy, bubbles: e === source, composed: e === source }));
    });
  }
}
