import { AVAILABLE } from '../client/packed.js';
import { ACCESSIBLE, COMPANION } from '../event/chart.js';
import { countTypes } from './standing.js';

/**
 * A search for the best available seats. Draws nothing.
 *
 * The seats that it finds are selected and not held, so that the buyer sees them and their price first. In a rush many buyers are
 * shown the same seats. Whoever loses them can call hold(), with which the server finds and holds the next best seats in one step.
 */
export class Best {
  quantity = 2;
  /** The name of a category; '' for any. */
  category = '';
  together = true;
  /** False if the party can only get standing places. */
  seated = true;
  /** How many of the seats must be wheelchair places, and how many must be companion seats. */
  accessible = 0;
  companion = 0;
  /** @type {Map<string, number>} how many of the seats are of each ticket type */
  types = new Map();
  /** Ticket types that are neither offered nor preselected. @type {string[]} */
  barred = [];
  /** Whether the last search found no seats. */
  failed = false;
  /** @type {number[]} the seats that it found */
  #found = [];
  /** @type {string[]} their ticket types at that time */
  #foundTypes = [];

  /** @param {import('./checkout.js').Checkout} checkout */
  constructor(checkout) {
    this.checkout = checkout;
    const { chart } = checkout;
    // Plain loops, here and in cheapest(): a stadium has 40,000 seats, and both run before a phone's first paint.
    const used = new Uint8Array(chart.categories.length);
    let flags = 0;
    for (let i = 0; i < chart.n; i++) {
      used[chart.category[i]] = 1;
      flags |= chart.flags[i];
    }
    this.categories = chart.categories.filter((_, k) => used[k]);
    this.hasAccessible = (flags & ACCESSIBLE) > 0;
    this.hasCompanion = (flags & COMPANION) > 0;
  }

  /**
   * Changes the criteria, and clamps the numbers of wheelchair places, companion seats and ticket types to the quantity.
   *
   * @param {Partial<Pick<Best, 'quantity'|'category'|'together'|'seated'|'accessible'|'companion'|'types'>>} [change]
   */
  set(change) {
    const { least, most, prices } = this.checkout;
    Object.assign(this, change);
    this.quantity = Math.min(Math.max(this.quantity, least), most);
    this.accessible = Math.min(this.accessible, this.quantity);
    this.companion = this.hasCompanion && this.accessible ? Math.min(this.companion, this.quantity - this.accessible) : 0;
    let left = this.quantity;
    this.types = new Map(this.#offeredTypes().filter((type) => prices.isOnSale(type) && !prices.isPreselected(type) && !this.barred.includes(type)).map((type) => {
      const count = Math.min(this.types.get(type) ?? 0, left);
      left -= count;
      return [type, count];
    }));
    if (change) this.failed = false;
  }

  /**
   * Returns the ticket types that the party can choose. If no area has room, those of all areas count, for the waiting list.
   *
   * @returns {string[]}
   */
  #offeredTypes() {
    const { chart, prices } = this.checkout;
    if (this.seated) return this.category ? prices.typesOfCategory(this.category) : prices.types;
    const areas = this.areas().length > 0 ? this.areas() : [...chart.areas.keys()];
    return prices.types.filter((type) => areas.some((k) => prices.typesOfArea(k).includes(type)));
  }

  /** Returns the ticket type of each seat; '' for those without one, which come first. @returns {string[]} */
  #seatTypes() {
    const named = [...this.types].flatMap(([type, count]) => Array(count).fill(type));
    return [...Array(this.quantity - named.length).fill(''), ...named];
  }

  /** Returns the preselected types for places that are not known yet. Those with a price wherever the party may end up come first. */
  #tiers() {
    const { chart, prices } = this.checkout;
    const names = this.category ? [this.category] : this.categories.map(({ name }) => name);
    const each = this.seated ? names.map((category) => prices.preselected({ category })) : chart.areas.map((_, area) => prices.preselected({ area }));
    return [...each.flat().filter((type) => each.every((types) => types.includes(type))), ...each.flat()].filter((type) => !this.barred.includes(type));
  }

  /** Returns #seatTypes() with the preselected type. */
  #partyTypes() {
    const [preselected = ''] = this.#tiers();
    return this.#seatTypes().map((type) => type || preselected);
  }

  /** @returns {import('../usher.js').HoldRequest['best']} without ticket types */
  #criteria() {
    const { quantity, category, together, accessible, companion } = this;
    return { quantity, ...(category && { category }), ...(!together && { adjacent: false }), ...(accessible > 0 && { accessible }), ...(companion > 0 && { companion }) };
  }

  /** Returns the criteria with their ticket types, as a waiting list takes them. */
  party() {
    return { ...this.#criteria(), ...countTypes(this.#partyTypes()) };
  }

  /** Selects the best seats. @returns {Promise<number[]>} the seats; none if the search failed, and then the checkout's notice says why */
  async find() {
    const { checkout: c } = this;
    if (c.phase !== 'choosing' || c.busy) return [];
    this.set();
    if (c.confirming?.needed) return this.hold(); // a search needs a token too
    /** @type {string[]|undefined} */
    let ids;
    let unsupported = false;
    await c.act(null, async () => {
      try {
        ids = (await c.usher.quote({ ...c.claimant, best: this.#criteria() }, { admissionToken: c.admission?.token() })).seat_ids;
      } catch (error) {
        this.failed = error.code === 'seats_unavailable';
        // An application's own engine has no quotes, or the application admits only claims. The seats are then held at once.
        unsupported = error.code === 'not_found' || error.code === 'admission_required';
        if (!unsupported) throw error;
      }
    });
    if (unsupported) return this.hold();
    if (!ids || c.phase !== 'choosing') return [];
    this.#found = c.chart.seatsOf(ids);
    c.choice.forget();
    this.#seatTypes().forEach((type, k) => c.choice.types.set(this.#found[k], type || c.types.initial({ seat: this.#found[k] })));
    c.choosing.choose(this.#found);
    this.#foundTypes = this.#found.map((i) => c.choice.types.get(i));
    if (c.choice.selection.size === ids.length) c.announce(c.words.text('best.found', { seats: c.words.together(c.chart, this.#found) }));
    else for (const i of this.#found) if (!c.choice.selection.has(i)) c.choice.lost.set(i, c.seats.state[i]);
    c.onChange();
    return this.#found;
  }

  /** Whether others have taken some of the seats that were found, and the buyer has chosen nothing else since. */
  get overtaken() {
    const { selection, lost, standing } = this.checkout.choice;
    return lost.size > 0 && standing.total === 0 && selection.size + lost.size === this.#found.length && this.#found.every((i) => selection.has(i) || lost.has(i));
  }

  /** Holds the best seats that are free at this moment. @returns {Promise<number[]>} the seats; none if that failed */
  async hold() {
    const { checkout: c } = this;
    const types = this.overtaken ? this.#found.map((i) => c.choice.types.get(i)) : this.#partyTypes();
    const asked = c.types.within(types, this.#tiers());
    c.rise.shown = types.map((type, k) => [asked[k], (this.overtaken && c.types.isDefault(type) && this.#foundTypes[k]) || type]);
    await c.holdBest({ ...this.#criteria(), ...countTypes(asked) });
    c.rise.shown = [];
    return c.held.seats;
  }

  /** Whether any seat is free, as far as the page knows. */
  get seatsLeft() {
    return this.checkout.seats.total[AVAILABLE] > 0;
  }

  /** Returns the lowest first price of all that is free. */
  cheapest() {
    const { chart, seats, prices, choice, event } = this.checkout;
    const own = event.seat_prices ?? {};
    /** A free seat at the price of each category, and all free seats that have a price of their own. */
    const [byCategory, special] = [[], []];
    const { state } = seats;
    const hasOwn = Object.keys(own).length > 0;
    for (let i = 0; i < state.length; i++) {
      if (state[i] !== AVAILABLE) continue;
      if (hasOwn && Object.hasOwn(own, chart.ids[i])) special.push(i);
      else byCategory[chart.category[i]] = i;
    }
    const all = [...byCategory.concat(special).map((seat) => prices.first({ seat })), ...chart.areas.map((_, k) => (choice.standing.left(k) > 0 ? prices.first({ area: k }) : undefined))];
    return all.filter(Boolean).sort((a, b) => a.amount - b.amount)[0];
  }

  /** Returns the standing areas to offer in place of seats: those with room for the whole party, if there are no seats for it. @returns {number[]} */
  areas() {
    const { chart, choice } = this.checkout;
    return this.seatsLeft && !this.failed ? [] : [...chart.areas.keys()].filter((k) => choice.standing.left(k) >= this.quantity);
  }

  /** Returns the texts of a place's price in an area. A fee per order is not paid for "each". @param {number} k */
  priceIn(k) {
    const { prices, words } = this.checkout;
    const each = prices.first({ area: k });
    return [each && (each.perOrder ? words.text('best.first', { price: words.money(each) }) : words.text('best.each', { price: words.money(each) })), ...words.priceNotes(each)];
  }

  /** Selects places for the party in an area. @param {number} k */
  stand(k) {
    const { choosing, prices } = this.checkout;
    const types = this.#seatTypes();
    for (let place = 0; place < this.quantity; place++) choosing.addPlaces(k, 1);
    types.forEach((type, place) => prices.typesOfArea(k).includes(type) && choosing.setPlaceType(k, place, type));
  }
}
