import { pollDelay } from '../client/backoff.js';
import { button } from '../elements/controls.js';
import { fill, focusAgain, focusedKey, h, watchPress } from '../elements/dom.js';
import { findTickets } from '../guests/find.js';
import { KeptGuests } from '../guests/keptguests.js';
import { sendsMail } from '../guests/mail.js';
import { askToForget } from '../guests/signout.js';
import { cancelledNotice } from '../tickets/panel.js';
import { receiptView } from '../tickets/receiptview.js';
import { TicketsView } from '../tickets/view.js';
import { isSeason } from '../tickets/wallet.js';
import { addressOf, openSurface, showTitle, showVenue } from './frame.js';
import { Night } from './night.js';
import { Order } from './order.js';

/** How often a visible order is read again, and how often after an error, in milliseconds. */
const [POLL_MS, RETRY_MS] = [60_000, 10_000];

/** The page of an order's link, or of the tickets that this browser has saved. */
export class OrderPage {
  /** @type {WeakMap<Night, TicketsView>} */
  #views = new WeakMap();
  /** The result of the buyer's last action. @type {HTMLElement|undefined} */
  #notice;
  /** @type {HTMLElement|undefined} */
  #find;
  /** Of the venues whose tickets have been shown, by venue_id. @type {Map<string, KeptGuests>} */
  #guests = new Map();

  /**
   * @param {object} o
   * @param {import('../usher.js').Usher} o.usher
   * @param {import('../texts/words.js').Words} o.words
   * @param {import('./copies.js').Copies} o.copies
   * @param {import('./copies.js').Copy[]} o.saved  those that the page's address is about
   * @param {string} o.eventId  '' if the address names none
   * @param {string} [o.link]
   */
  constructor(o) {
    const { usher, words, copies, saved, link } = (this.o = o);
    this.surface = openSurface(words);
    this.isPressed = watchPress(this.surface.box);
    const links = link ? [link] : [...new Set(saved.map((copy) => copy.link).filter(Boolean))];
    this.orders = links.map((each) => new Order({ client: { base: usher.base }, link: each, copies, onChange: () => this.#render() }));
    /** The copies that no order of this page keeps up to date. A link begins with its booking's id. */
    this.others = saved.filter((copy) => !links.includes(copy.link) && (!link || link.startsWith(`${copy.booking.booking_id}.`))).map((copy) => new Night(usher, copy));
    for (const night of this.others) night.on('tickets', () => this.#render(), night.signal);
    showTitle(words.text('page.tickets'));
    this.#render();
    this.#poll();
    const { signal } = this.surface;
    addEventListener('online', () => this.#poll(), { signal });
    addEventListener('storage', () => this.#followSignOut(), { signal });
    document.addEventListener('visibilitychange', () => this.#poll(), { signal });
  }

  /** Gives the page back to the elements. */
  close() {
    for (const part of [...this.orders, ...this.others, this.surface]) part.close();
  }

  /** Leaves the page, whose address may have the link, if another tab has signed out. */
  #followSignOut() {
    const [venue] = [...this.#guests].find(([, kept]) => kept.forgotten) ?? [];
    if (venue) location.replace(addressOf({ venue }));
  }

  async #poll() {
    if (document.visibilityState === 'hidden' || this.surface.signal.aborted) return;
    this.#followSignOut(); // a suspended tab may have missed the event
    await Promise.all(this.orders.map((order) => order.refresh()));
    const error = this.orders.find((order) => order.error)?.error;
    clearTimeout(this.timer);
    this.timer = setTimeout(() => this.#poll(), pollDelay(error ? RETRY_MS : POLL_MS, error));
    if (!this.#find && this.#nights.length === 0 && this.orders.every((order) => order.dead)) await this.#offerSearch();
  }

  async #offerSearch() {
    const { usher, words, eventId } = this.o;
    const [venueId] = eventId.split(':');
    if (!venueId) return;
    usher.venue(venueId).then((venue) => showVenue(usher, venue), () => {});
    if (await sendsMail(usher)) this.#find ??= findTickets(usher, words, venueId, true);
    this.#render();
  }

  /** Without a connection, a copy of the order that was saved without this link stands in for it. */
  get #nights() {
    const own = this.orders.flatMap((order) => order.nights);
    return !this.o.link || (own.length === 0 && this.orders[0].error?.retryable) ? [...own, ...this.others] : own;
  }

  #render() {
    const { surface: { box, frame, host }, o: { usher, words } } = this;
    if (this.isPressed()) return void setTimeout(() => this.#render(), 100);
    const nights = this.#nights;
    const [state, ...content] = nights.length > 0 ? [nights.some((night) => night.savedAt) ? 'saved' : 'ready', ...nights.map((night) => this.#night(night))] : this.#whyEmpty();
    const eventId = this.o.eventId || nights[0]?.event.event_id;
    const forget = words.text('guest.forget');
    const focused = focusedKey(box);
    fill(box, h('h2.visually-hidden', {}, words.text('basket.title.tickets')), ...content, ...this.orders.map((order) => receiptView(words, order.nights[0]?.mine.bookings[0])), this.#notice, this.#find, h('div.account', {},
      eventId && !nights[0]?.event.unpublished && h('a.link', { href: addressOf({ event: eventId }), 'data-key': 'to-event' }, words.text('page.to_event')),
      nights.some((night) => night.wallet.cards.length > 0) && button('link', 'forget-order', forget, () => askToForget(frame, words, forget, () => this.#forget(nights)))));
    host.dataset.state = state;
    focusAgain(box, focused);
    showVenue(usher, nights[0]?.venue);
    return undefined;
  }

  /** @returns {[state: string, content: HTMLElement]} */
  #whyEmpty() {
    const { words } = this.o;
    const [order] = this.orders;
    if (!order) return ['none', h('p.hint', {}, words.text('tickets.none'))];
    if (!order.error) return ['loading', h('p.hint', {}, words.text('tickets.loading'))];
    const text = order.dead ? words.text('error.link_invalid') : order.error.status === 0 ? words.text('error.network') : words.explain(order.error);
    return [order.dead ? 'dead' : 'failed', h('p.notice.warn', {}, text)];
  }

  /** @param {Night} night */
  #night(night) {
    const { words } = this.o;
    const { event, savedAt } = night;
    const time = savedAt > 0 && new Date(savedAt).toLocaleString([words.lang, 'en'], { dateStyle: 'medium', timeStyle: 'short' });
    const view = this.#viewOf(night);
    const single = !night.wallet.bookings.some(isSeason) && !night.wallet.cards[0]?.heading; // a saved season has only its cards
    return h('div.stack', { 'data-event': event.event_id },
      single && view.count === 0 && h('h3', {}, words.event(event)),
      time && h('p.notice.info', {}, words.text('saved.copy', { time })),
      single && event.unpublished && h('p.notice.info', {}, words.text('page.unpublished')),
      single && cancelledNotice(words, event, night.wallet.bookings),
      view.empty ? h('p.hint', {}, words.text('tickets.none')) : view.render());
  }

  /** @param {Night} night */
  #viewOf(night) {
    const { host, frame, announce } = this.surface;
    const say = (text, kind) => {
      this.#notice = h(`p.notice.${kind}`, {}, text);
      announce(text, kind === 'warn');
      this.#render();
      this.#notice.scrollIntoView({ block: 'nearest' });
    };
    if (!this.#views.has(night)) {
      const { venue_id } = night.event;
      this.#guests.set(venue_id, new KeptGuests(this.o.copies.store, this.o.usher.base, venue_id));
      Object.assign(night, { announce, words: this.o.words.at(() => night.event) });
      this.#views.set(night, new TicketsView(night.wallet.visit, { element: host, frame, say }));
    }
    return this.#views.get(night);
  }

  /** Forgets the venues' guests too, who would get the tickets again, and the tab's address, which has the link. @param {Night[]} nights */
  #forget(nights) {
    const { copies } = this.o;
    for (const order of this.orders) order.forget();
    for (const night of nights) {
      this.#guests.get(night.event.venue_id).forget();
      copies.remove(({ event }) => event.venue_id === night.event.venue_id);
    }
    location.replace(addressOf({ venue: nights[0].event.venue_id }));
  }
}
