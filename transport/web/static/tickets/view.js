import { button, iconButton } from '../elements/controls.js';
import { focusAgain, h } from '../elements/dom.js';
import { card, whereIs } from './card.js';
import { printAlone } from './print.js';
import { refundsOf, refundWords, resoldWords, returnedWords } from './receipt.js';
import { ReturnForm } from './returnform.js';
import { isSeason, walletOf } from './wallet.js';

/** @typedef {import('../usher.js').Booking} Booking */
/** @typedef {import('../usher.js').EventInfo & {booking_id: string}} SeasonNight  one event of one booking. It has only what a calendar tells */

/** A finger that moves this far sideways turns to another ticket, in CSS pixels. */
const SWIPE = 40;

/**
 * The tickets of some bookings, with what was given back or cancelled. Where it is narrow it shows one ticket at a time, so that a
 * scanner sees one code. Its owner calls render() again on the topic `tickets`.
 */
export class TicketsView {
  /** The index of the ticket that a narrow view shows. */
  #currentIndex = 0;
  /** What was rendered last. @type {HTMLElement|undefined} */
  #shown;

  /**
   * @param {import('../elements/visit.js').Visit} visit
   * @param {object} o
   * @param {HTMLElement} o.element  has the attribute `resale`
   * @param {HTMLElement} o.frame  takes dialogs, which must outlast a render
   * @param {(text: string, kind: "info"|"warn") => void} o.say
   * @param {(booking: Booking) => boolean} [o.only]
   */
  constructor(visit, { element, frame, say, only = () => true }) {
    this.visit = visit;
    this.wallet = walletOf(visit);
    this.element = element;
    this.frame = frame;
    this.say = say;
    this.only = only;
  }

  get #bookings() {
    return this.wallet.bookings.filter(this.only);
  }

  /** The number of tickets. */
  get count() {
    return this.#bookings.flatMap((booking) => this.wallet.cardsOf(booking) ?? []).length;
  }

  /** Whether there is nothing to show. */
  get empty() {
    return this.count === 0 && !this.#bookings.some((booking) => this.#hasEnded(booking) || isSeason(booking) || this.wallet.listedOf(booking).length > 0);
  }

  /** @param {import('./wallet.js').Way} way @param {SeasonNight} [night]  without it, the tickets of all bookings but seasons */
  returnable(way, night) {
    const off = way === 'resale' && this.element.getAttribute('resale')?.trim().toLowerCase() === 'off';
    return off ? [] : this.#bookings.filter((booking) => (night ? booking.booking_id === night.booking_id : !isSeason(booking))).flatMap((booking) => this.wallet.returnable(way, booking, night));
  }

  /** Returns the button that opens the ReturnForm, if there is anything to return. @param {import('./wallet.js').Way} way @param {string} key @param {SeasonNight} [night] */
  opener(way, key, night) {
    const { words } = this.visit;
    return this.returnable(way, night).length > 0 && button('link', key, words.text(way === 'cancel' ? 'cancel.open' : 'resale.open'), () => new ReturnForm(this, way, key, night), { disabled: this.wallet.busy, 'aria-description': night && words.when(night) });
  }

  render() {
    const { wallet, visit: { words } } = this;
    const cards = this.#cards();
    this.#currentIndex = Math.max(0, Math.min(this.#currentIndex, cards.length - 1));
    cards[this.#currentIndex]?.classList.add('current');
    const listed = this.#bookings.flatMap((booking) => (isSeason(booking) ? [] : this.resaleRows(booking)));
    return this.#replace(h('div.wallet', {}, h('div.stack', {},
      cards.length > 1 && this.#pager(cards.length),
      cards.length > 0 && this.#withSwipe(h('ul.ticket-list', {}, ...cards)),
      cards.length > 0 && wallet.cards.length > 0 && h('div.ticket-tools', {},
        button('chip', 'print', words.text('tickets.print'), () => this.print(), { icon: 'print', disabled: !this.#printable(cards) }),
        this.opener('resale', 'give-back'),
        this.opener('cancel', 'cancel')),
      ...this.#bookings.filter(isSeason).map((booking) => (wallet.cardsOf(booking) ? wallet.seasons?.nights(this, booking) : h('p.hint', {}, words.text('tickets.loading')))),
      listed.length > 0 && h('div.given-back', {}, h('h3', {}, words.text('resale.list')), h('ul', {}, ...listed)),
      ...this.#bookings.filter((booking) => this.#hasEnded(booking)).map((booking) => this.#cancelled(booking)))));
  }

  /**
   * Gives a new view the previous one's height for one frame. Otherwise the page would shrink during the swap, and scroll up.
   *
   * @param {HTMLElement} view
   */
  #replace(view) {
    view.style.minHeight = `${this.#shown?.offsetHeight ?? 0}px`;
    requestAnimationFrame(() => (view.style.minHeight = ''));
    return (this.#shown = view);
  }

  /** Prints the tickets, unless a code is still missing. @returns {boolean} whether the browser was asked to print */
  print() {
    const cards = this.#cards();
    if (this.#printable(cards)) printAlone(this.frame, cards, this.visit.signal);
    return this.#printable(cards);
  }

  /** Returns the focus to a button that was rebuilt while a dialog was open, or else to the heading. @param {string} key */
  refocus(key) {
    focusAgain(this.frame.querySelector('section'), key);
  }

  #cards() {
    return this.#bookings.flatMap((booking) => this.wallet.cardsOf(booking)?.map((ticket) => card(this.wallet, booking, ticket)) ?? []);
  }

  /** @param {HTMLElement[]} cards */
  #printable(cards) {
    return cards.length > 0 && cards.every((each) => each.querySelector('svg.qr'));
  }

  /** @param {number} total */
  #pager(total) {
    const { words } = this.visit;
    const step = (way, by) => iconButton(way, `ticket-${way}`, words.text(`tickets.${way}`), () => this.#turn(by));
    return h('div.ticket-pager', {}, step('back', -1), h('span', {}, words.text('tickets.nth', { number: this.#currentIndex + 1, total })), step('next', 1));
  }

  /** @param {number} by  the last ticket is followed by the first */
  #turn(by) {
    const { count: total, visit } = this;
    this.#currentIndex = (this.#currentIndex + by + total) % total;
    visit.announce(visit.words.text('tickets.nth', { number: this.#currentIndex + 1, total }));
    this.wallet.changed();
  }

  /** @param {HTMLElement} list */
  #withSwipe(list) {
    let from = NaN;
    list.onpointerdown = (e) => (from = e.pointerType === 'touch' && e.isPrimary ? e.clientX : NaN);
    list.onpointerup = (e) => Math.abs(e.clientX - from) > SWIPE && this.#turn(e.clientX < from === (this.visit.words.dir === 'ltr') ? 1 : -1);
    return list;
  }

  /** Returns a row for each ticket of an event that a booking has given back. @param {Booking} booking */
  resaleRows(booking, event = this.visit.event) {
    return this.wallet.listedOf(booking, event).map((item) => this.#resaleRow(booking, item, event));
  }

  /** @param {Booking} booking @param {import('./wallet.js').Listed} item @param {import('../usher.js').EventInfo} event */
  #resaleRow(booking, item, event) {
    const { wallet, visit, visit: { words } } = this;
    const seat = whereIs(visit, item);
    const sold = item.status === 'sold';
    const cancelled = event.status === 'cancelled';
    const held = !cancelled && event.event_id === visit.event.event_id && wallet.isHeld(item);
    const waiting = words.sentences(words.text('resale.on_sale'), item.amount?.amount > 0 && !booking.ledger?.charged_back && words.text('resale.when_sold', { amount: words.money(item.amount) }));
    const status = sold ? words.sentences(words.text('resale.sold'), resoldWords(words, booking, event.event_id, item.amount?.amount)) : held ? words.text('resale.held') : wallet.saleOver(event) ? words.text('resale.unsold') : waiting;
    const takeBack = async () => {
      const error = await wallet.takeBack(booking, item);
      if (error) this.say(error.code === 'seats_unavailable' ? words.sentences(seat, words.text('resale.held')) : words.explain(error), 'warn');
      else this.say(words.text('resale.taken_back', { seat }), 'info');
    };
    return h('li.spread', { 'data-status': item.status },
      h('span.where', {}, h('strong', {}, seat), h('small', {}, status)),
      !sold && !held && !cancelled && visit.visitor.mayBuy && button('chip', `take-back-${item.ticket_id ?? item.seat_id ?? item.area_id}`, words.text('resale.take_back'), takeBack, { disabled: wallet.busy, 'aria-description': seat }));
  }

  /** Reports whether a booking is cancelled, or its part in this event is. A season lists its nights itself. @param {Booking} booking */
  #hasEnded(booking) {
    return booking.status === 'cancelled' || (!isSeason(booking) && booking.items?.some(({ event_id, status }) => status && event_id === this.visit.event.event_id));
  }

  /** Says what has become of the money of a booking that #hasEnded. @param {Booking} booking */
  #cancelled(booking) {
    const { words, event } = this.visit;
    const { code, booking_id } = booking;
    if (booking.status === 'booked') return h('p.hint.refund', {}, words.sentences(words.text('tickets.none'), ...refundsOf(booking, event.event_id).map((entry) => refundWords(words, booking, entry))));
    return h('p.hint', {}, words.sentences(words.text('tickets.cancelled', { id: code ?? booking_id }), returnedWords(words, booking)));
  }
}
