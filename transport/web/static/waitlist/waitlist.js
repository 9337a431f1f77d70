import { AVAILABLE } from '../client/packed.js';

/** A buyer's place on an event's waiting list: joining and leaving. Draws nothing. The checkout takes an offer over as its hold. */
export class Waitlist {
  /** The code for a waiting room that is by invitation; null until the server has asked for one. @type {string|null} */
  invitation = null;

  /** @param {import('../checkout/checkout.js').Checkout} checkout @param {import('../event/mine.js').Mine} mine */
  constructor(checkout, mine) {
    this.checkout = checkout;
    this.mine = mine;
  }

  /** The buyer's newest entry, in any status. @returns {import('../usher.js').WaitlistEntry|undefined} */
  get entry() {
    return this.mine.entries[0];
  }

  /** Whether the buyer is waiting for seats that may still come. */
  get waits() {
    return this.entry?.status === 'waiting' && !this.checkout.sale.over;
  }

  /** The most seats that the buyer may wait for: those that they have count against the limit per holder. */
  get most() {
    const { most, mostOfTour, event } = this.checkout;
    const has = this.mine.bookings.flatMap((b) => (b.status === 'booked' && b.tickets) || []).filter((t) => t.event_id === event.event_id).length;
    return Math.min(most, mostOfTour - has, (event.limits?.per_holder ?? Infinity) - has);
  }

  /** Whether the server would take an entry of this buyer, if it has no seats for them. */
  get mayJoin() {
    const { sale, least, channel, season } = this.checkout;
    return !season && !channel?.early && (sale.state === 'out' || sale.state === 'open') && !this.waits && this.entry?.status !== 'offered' && this.most >= least;
  }

  /** Returns the categories that have seats or places. With `free`, only those that have a free one. @param {boolean} [free] */
  categories(free) {
    const { chart, seats, choice } = this.checkout;
    const used = new Set(free ? chart.category.filter((_, i) => seats.state[i] === AVAILABLE) : chart.category);
    chart.areas.forEach(({ category }, k) => (!free || choice.standing.left(k) > 0) && used.add(category));
    return chart.categories.filter((_, k) => used.has(k));
  }

  /** @param {import('../usher.js').WaitRequest} party */
  join(party) {
    const { checkout: c } = this;
    c.intent = { party };
    if (c.confirming?.needed) return c.confirming.open(c.intent);
    const invitation = this.invitation?.trim();
    return this.#write(async () => {
      this.mine.note('entries', await c.usher.joinWaitlist(c.event.event_id, { ...party, holder_id: c.holderId, ...(invitation && { invitation }), ...(c.mail.enabled && { language: c.words.lang }) }));
      c.announce(c.words.text('waitlist.waiting'));
    });
  }

  leave() {
    const { checkout: c, entry } = this;
    return this.#write(async () => {
      await c.usher.leaveWaitlist(entry.entry_id, { holderId: c.holderId });
      this.mine.note('entries', { ...entry, status: 'left' });
      c.say(c.words.text('waitlist.left'), 'info');
    });
  }

  /**
   * Runs a write. Its request is not stored for a retry, because a holder has only one entry, which the page fetches after a reload.
   *
   * @param {() => Promise<void>} call
   */
  #write(call) {
    return this.checkout.act(null, () => call().catch((error) => {
      if (error.code?.startsWith('invitation_')) this.invitation ??= '';
      this.mine.refresh(); // another device may have been first, or only the response was lost
      throw error;
    }));
  }
}
