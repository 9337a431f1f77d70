import { button } from '../elements/controls.js';
import { h } from '../elements/dom.js';
import { countPlaces } from '../checkout/standing.js';

/** @typedef {import('../checkout/basket.js').Basket} Basket */

/** What the basket says and does about a renewal. Its hold comes from a mailed link, or is found for a shop's buyer. */
export class Renewal {
  /** Whether the checkout has had the hold, and whether the link has been read again after its end. */
  #adopted = false;
  #asked = false;

  /** @param {import('../elements/visit.js').Visit} visit */
  constructor(visit) {
    this.visit = visit;
    this.words = visit.words;
    /** What the link says; absent without one. @type {import('../guests/guest.js').Guest['renewal']} */
    this.link = visit.guest?.renewal;
    if (this.link) visit.on('change', () => this.#follow(), visit.signal);
  }

  get #hold() {
    const hold = this.visit.checkout?.held.hold;
    return hold?.renewal ? hold : undefined;
  }

  /** Finds out how the hold has ended. */
  async #follow() {
    const { usher, guest, checkout, mine } = this.visit;
    this.#adopted ||= Boolean(this.#hold);
    if (!checkout || this.#hold || this.link.status !== 'held' || this.#asked || !(this.#adopted || (mine.known && mine.holds.length === 0))) return;
    this.#asked = true;
    checkout.choice.again = null;
    this.link = { ...this.link, status: checkout.booked ? 'renewed' : 'not_held' };
    this.link = await usher.openLink(guest.offer).then(({ renewal }) => ({ ...this.link, ...renewal }), () => this.link);
    checkout.onChange();
  }

  /** The basket's title; '' if the renewal has no say in it. */
  get title() {
    const { phase } = this.visit.checkout;
    const status = phase === 'held' && this.#hold ? 'held' : phase === 'choosing' && this.link?.status;
    return status ? this.words.text(status === 'not_held' ? 'season.pass' : `renewal.title.${status}`) : '';
  }

  /** What a link says while there is no hold. */
  get hint() {
    return this.link ? this.words.text({ held: 'tickets.loading', renewed: 'renewal.paid' }[this.link.status] ?? 'renewal.gone') : '';
  }

  /** The deadline, and how to get other seats. A deadline at midnight is shown as the last minute of the day before. */
  get terms() {
    const { words } = this;
    return this.#hold ? words.sentences(words.text('renewal.until', { time: words.moment(Date.parse(this.#hold.expires_at) - 1) }), this.visit.has('map') && words.text('renewal.swap')) : '';
  }

  /** The number of seats and places that are held. */
  get #size() {
    const { seats, places } = this.visit.checkout.held;
    return seats.length + countPlaces(places);
  }

  /**
   * Returns why a change is not sent yet; '' if it can be. One stray tap must not put a seat on sale that the subscriber has had for years.
   *
   * @param {import('../checkout/choice.js').Choice} draft
   */
  problem({ total }) {
    if (!this.#hold || total === 0) return '';
    if (total < this.#size) return this.words.text('renewal.fewer');
    return total > Math.max(this.#size, this.link?.places ?? 0) ? this.words.text('renewal.too_many') : '';
  }

  /** Lets the buyer continue as any visitor, because the link's token cannot claim. */
  dropLink() {
    const { o, checkout } = this.visit;
    o.options.ownPage.dropOffer(o.eventId);
    checkout?.chooseMore();
    o.renew();
  }

  /** @param {Basket} basket */
  decline({ checkout: c, waitlist }) {
    return button('quiet', 'decline', this.words.text('waitlist.decline'), () => waitlist.confirm('decline', 'waitlist.decline', 'renewal.warning', 'cancel.keep', () => c.release()), { disabled: c.busy });
  }

  /** Returns buttons in place of the basket's own; null if those apply. @param {Basket} basket */
  actions({ checkout: c, tickets, sheet }) {
    const { words, link } = this;
    if (c.changing.problem === words.text('renewal.fewer')) {
      return h('div.actions', {}, button('quiet', 'keep-fewer', words.text('renewal.keep_fewer', { what: c.choosing.word() }), () => c.changing.accept(false)));
    }
    if (!link || link.status === 'held' || c.held.hold) return null;
    const opener = c.booked ? sheet.docked && button('primary.when-closed', 'open', words.text('sheet.tickets'), () => sheet.open()) : tickets.opener();
    return h('div.actions', {}, opener, button('quiet', 'more', words.text(link.status === 'renewed' ? 'basket.choose_more' : 'basket.choose_other'), () => this.dropLink()));
  }
}
