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
  /** The types that the buyer has picked in place of the preselected one. @type {Set<string>} */
  picked = new Set();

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

  /** Records the buyer's own choice of a type. @param {import('../event/prices.js').Spot} spot @param {string} type */
  pick(spot, type) {
    if (type !== this.initial(spot)) this.picked.add(type);
  }

  /** Reports whether the page has chosen a type, and not the buyer. @param {string} type */
  isDefault(type) {
    return (!type || this.checkout.prices.isPreselected(type)) && !this.picked.has(type);
  }

  /** Gives the selection the cheaper preselected types that have come on sale. If it has some of a type, it has had its share. */
  upgrade() {
    const { prices, choice, rise } = this.checkout;
    const chosen = choice.places();
    const cheaper = (type, spot) => this.isDefault(type) && prices.preselected(spot).find((t) => !this.left.has(t) && !countOf(chosen, t) && prices.ticket(spot, t).amount < prices.ticket(spot, type)?.amount);
    let any;
    this.#replace((type, spot) => {
      any ||= cheaper(type, spot);
      return type;
    });
    if (any) rise.retype('', () => this.#replace((type, spot) => cheaper(type, spot) || type));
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

  /** Returns a party's types, with the next of `tiers` for the tickets that it cannot have. @param {string[]} types @param {string[]} tiers */
  within(types, tiers) {
    const { prices } = this.checkout;
    const given = [];
    const isLeft = (type) => prices.types.includes(type) && prices.isOnSale(type) && !(given.filter((t) => t === type).length >= this.left.get(type));
    for (const type of types) given.push((type && [type, ...tiers].find(isLeft)) ?? '');
    return given;
  }

  /** Sets each ticket's type. Lost seats pass theirs on, so they count too. @param {(type: string, spot: import('../event/prices.js').Spot, held?: string) => string} replace */
  #replace(replace) {
    const { held, choosing: { choice } } = this.checkout;
    const { selection, lost, types, standing } = choice;
    for (const area of standing.chosen.keys()) standing.types.set(area, standing.typesIn(area).map((t, k) => replace(t, { area }, held.typesIn(area)[k])));
    for (const seat of [...lost.keys(), ...selection].reverse()) types.set(seat, replace(types.get(seat) ?? '', { seat }, choice.held.has(seat) ? held.typeOf(seat) : undefined));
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
    c.rise.retype(text, () => this.#replace(replace));
    c.notice = { kind: 'warn', text, ifWarned: null };
    c.announce(text, true);
    return true;
  }
}
