import { pollDelay } from '../client/backoff.js';
import { fold } from '../elements/controls.js';
import { every, h, later } from '../elements/dom.js';
import { packageFeed } from './feed.js';
import { pricesOf } from './prices.js';
import { Renewal } from './renewal.js';
import { addStyles, spanOf } from './shared.js';

/** @typedef {import('../usher.js').Package} Package @typedef {import('../usher.js').EventInfo} EventInfo */

/** How often the package is read again, since no message tells of its other nights, in milliseconds. */
const POLL_MS = 60_000;
/** The window over which pages spread their reads after a change of the event, in milliseconds. */
const SPREAD_MS = 2000;

/** Makes a visit sell a package. The visit's event is the package's next night, with the package's prices in place of its own. */
export class PackageSale {
  /** Absent if the package is not on sale. @type {Package|undefined} */
  offered;
  /** The event's own values of the settings that the package has replaced. @type {Partial<EventInfo>} */
  single = {};
  /** The `prices` that the event was last given. */
  #prices;
  #datesOpen = false;

  /** @param {import('../elements/visit.js').Visit} visit @param {Package[]} packages @param {(before: EventInfo) => void} onChange */
  constructor(visit, packages, onChange) {
    this.visit = visit;
    this.words = visit.words;
    this.onChange = onChange;
    /** The fields for a claim or a quote. */
    this.claim = { package: visit.o.package };
    this.renewal = new Renewal(visit);
    this.offered = this.#find(packages);
    // The tab may have the link of another season, whose package has the same name.
    if (this.renewal.link && this.offered?.event_ids.includes(this.renewal.link.event_id) === false) this.renewal.dropLink();
    this.#setPrices();
    every(() => document.visibilityState === 'visible' && visit.checkout?.isOpen() && this.ask(), pollDelay(POLL_MS), visit.signal);
  }

  /** @param {Parameters<typeof packageFeed>[1]} o */
  feed = (o) => packageFeed(this.visit, o);

  /** @param {Package[]} packages */
  #find(packages) {
    return packages.find(({ name, status }) => name === this.claim.package && status === 'open');
  }

  /** Turns to the package's next night, if that is another, unless the buyer is paying or has just paid. @returns {boolean} whether it does */
  leaves() {
    const { o, checkout } = this.visit;
    const next = this.offered?.nights[0].event_id ?? o.eventId;
    const leaves = next !== o.eventId && (checkout?.phase ?? 'choosing') === 'choosing';
    if (leaves) o.openEvent(next, o.package);
    return leaves;
  }

  #setPrices() {
    const { offered, visit: { event } } = this;
    if (event.prices === this.#prices) Object.assign(event, this.single);
    const settings = offered ? { ...pricesOf(event, offered), onsale_at: offered.onsale_at } : { prices: {}, seat_prices: undefined, fees: undefined };
    this.single = Object.fromEntries(Object.keys(settings).map((name) => [name, event[name]]));
    this.#prices = Object.assign(event, settings).prices;
  }

  /** Must be called before anything else hears of a change of the event. */
  eventChanged() {
    if (this.visit.event.prices === this.#prices) return;
    this.#setPrices();
    later(() => this.ask(), Math.random() * SPREAD_MS, this.visit.signal);
  }

  /** Reads the package again. Without a response the page continues with what it has. */
  async ask() {
    const { usher, event, signal } = this.visit;
    const was = this.offered;
    this.offered = await usher.packages(event.event_id, { attempts: 1, signal }).then(({ items }) => this.#find(items), () => this.offered);
    if (signal.aborted || this.leaves() || JSON.stringify(was) === JSON.stringify(this.offered)) return;
    if (!was && !this.visit.checkout?.held.hold) this.visit.o.renew(); // a visit that begins without a package has no waiting room
    const before = { ...event };
    this.#setPrices();
    this.onChange(before);
  }

  get name() {
    return this.offered ? this.offered.display_name || this.offered.name : this.words.text('season.pass');
  }

  get dates() {
    return this.offered ? spanOf(this.words, this.offered.nights) : this.words.text('run.dates');
  }

  /** Whether the visitor can choose no seats. A renewal's link opens only its hold. */
  get closed() {
    return !this.offered || (Boolean(this.renewal.link) && !this.visit.checkout?.held.hold);
  }

  /** Why it is closed; '' if it is not. */
  get hint() {
    return this.closed ? this.renewal.hint || this.words.text('error.unknown_package') : '';
  }

  /** Returns what the basket's seats are for. @param {import('../checkout/basket.js').Basket} basket */
  summary(basket) {
    const { words, offered } = this;
    if (this.closed || basket.checkout.phase === 'booked') return null;
    addStyles(basket.host);
    const ontoggle = ({ target }) => target.isConnected && (this.#datesOpen = target.open);
    return h('div.season', {},
      h('p.hint', {}, words.sentences(this.renewal.terms || words.text('season.same_seats'), offered.nights.length < offered.event_ids.length && words.text('season.begun'))),
      fold('tickets', 'season-dates', words.facts([this.name, words.text('run.count', { count: offered.nights.length })]), { open: this.#datesOpen, ontoggle },
        h('ul.season-nights.hint', {}, ...offered.nights.map((night) => h('li', {}, words.facts([words.when(night), night.name]))))));
  }
}
