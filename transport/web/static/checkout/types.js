import { entry } from '../event/prices.js';
import { typeText } from '../texts/errorwords.js';

const countOf = (/** @type {import('./bill.js').Place[]} */ places, /** @type {string} */ type) => places.filter((p) => p.ticket_type === type).length;

/**
 * Gives new tickets their preselected type, and replaces the types that the buyer cannot have. The event's `left` may be old, so
 * only the rejection of a quote or a claim says how many a party gets.
 */
export class Types {
  /** How many tickets were left of the types that the server has rejected. @type {Map<string, number>} */
  left = new Map();

  /** @param {import('./checkout.js').Checkout} checkout */
  constructor(checkout) {
    this.checkout = checkout;
  }

  get #held() {
    return this.checkout.held.hold?.price?.places ?? [];
  }

  /** Returns the type of a new ticket. A buyer who swaps a held seat keeps its type, even after its end. @param {import('../event/prices.js').Spot} spot */
  initial(spot) {
    const { prices, choosing } = this.checkout;
    const chosen = choosing.choice.places();
    return prices.preselected(spot, prices.types.filter((type) => countOf(this.#held, type) > countOf(chosen, type)))[0] ?? '';
  }

  /** Replaces the selection's types that the event no longer has. @param {boolean} [offSale]  also those that are not on sale @returns {boolean} whether there were any */
  prune(offSale) {
    const { prices, choice, event } = this.checkout;
    const gone = [...new Set(choice.places().map((p) => p.ticket_type))].filter((type) => type && (!prices.types.includes(type) || (offSale && !prices.isOnSale(type))));
    for (const type of gone) this.#reduce(type, entry(event.ticket_type_states, type)?.status === 'sold_out' ? 0 : undefined);
    return gone.length > 0;
  }

  /** Corrects the selection or the draft after an error about a type. @param {import('../client/errors.js').UsherError} error @returns {boolean} whether it has changed */
  rejected({ code, ticket_type, left }) {
    if (!code.startsWith('ticket_type_')) return false;
    this.left.set(ticket_type, left ?? 0);
    if (!left) this.checkout.onDoubt();
    return this.#reduce(ticket_type, left);
  }

  /** Returns a party's types without the tickets that the server has rejected, for a claim that has no selection. @param {string[]} types */
  within(types) {
    return types.map((type, k) => (types.slice(0, k).filter((t) => t === type).length >= this.left.get(type) ? '' : type));
  }

  /** Lets the buyer have only `left` more tickets of a type than they hold, and tells them. @param {string} type @param {number} [left] */
  #reduce(type, left) {
    const { checkout: c } = this;
    const { choice } = c.choosing;
    let excess = countOf(choice.places(), type) - countOf(this.#held, type) - (left ?? 0);
    if (excess <= 0) return false;
    const replace = (chosen, spot, held) => {
      if (chosen !== type || held === type || excess-- <= 0) return chosen;
      const tiers = c.prices.preselected(spot); // only a later one, or two scarce types would replace each other forever
      return held ?? tiers[tiers.indexOf(type) + 1] ?? '';
    };
    const text = typeText(c.words, type, left);
    c.rise.retype(text, () => {
      const { selection, types, standing } = choice;
      for (const area of standing.chosen.keys()) standing.types.set(area, standing.typesIn(area).map((t, k) => replace(t, { area }, c.held.typesIn(area)[k])));
      for (const seat of [...selection].reverse()) types.set(seat, replace(types.get(seat), { seat }, choice.held.has(seat) ? c.held.typeOf(seat) : undefined));
    });
    c.notice = { kind: 'warn', text, ifWarned: null };
    c.announce(text, true);
    return true;
  }
}
