import { button, checkbox, field, select, stepper } from '../elements/controls.js';
import { h } from '../elements/dom.js';
import { Best } from './best.js';

/** The form "Best available", and the standing places that are offered when there are no seats. */
export class Finder {
  /** @param {import('./checkout.js').Checkout} checkout @param {(seats: number[]) => void} show  shows seats on the map */
  constructor(checkout, show) {
    this.checkout = checkout;
    this.words = checkout.words;
    this.best = new Best(checkout);
    this.show = show;
  }

  /** Whether the form is shown. */
  get offered() {
    const { checkout: c } = this;
    return c.phase === 'choosing' && c.isOpen() && c.choice.total === 0 && c.sale.state === 'open' && !this.best.overtaken;
  }

  /** Whether all seats of the chart are gone, and the form offers standing places. */
  get onlyStanding() {
    return this.offered && this.checkout.chart.n > 0 && !this.best.seatsLeft;
  }

  /** @returns {HTMLElement} */
  form() {
    const { checkout: c, best, words } = this;
    return h('div.finder', { role: 'group', 'aria-labelledby': 'best-title' },
      h('h3', { id: 'best-title' }, words.text(best.seatsLeft ? 'best.title' : 'area.title')),
      ...this.fields(c.most, best.seatsLeft),
      this.#standingOffers());
  }

  /** Returns the controls that describe a party. @param {number} most @param {boolean} seated  whether it may get seats, and not only standing places @param {boolean} [priced]  whether it chooses a category here */
  fields(most, seated, priced = true) {
    const { checkout: c, best, words } = this;
    best.quantity = Math.min(best.quantity, most);
    best.seated = seated;
    best.set();
    const typed = [...best.types.values()].reduce((a, b) => a + b, 0);
    const ofType = ([type, value], k) => this.#stepperRow(`best-type-${k}`, words.text('best.of_type', { type: words.name('type', type) }), { value, max: value + best.quantity - typed }, (n) => ({ types: new Map(best.types).set(type, n) }));
    const text = seated ? words.text('best.seats', { count: best.quantity }) : words.count(0, best.quantity);
    return [
      this.#stepperRow('best-quantity', words.text('best.quantity'), { value: best.quantity, min: c.least, max: most, text }, (quantity) => ({ quantity })),
      ...[...best.types].map(ofType),
      ...(seated ? this.#criteria(priced) : []),
    ];
  }

  /** Returns the button that searches; null if there are no seats. @param {string} kind */
  button(kind) {
    return this.best.seatsLeft ? button(kind, 'best', this.words.text('best.find'), () => this.#showResult(this.best.find()), { disabled: this.checkout.busy }) : null;
  }

  /** Returns the button for a buyer whose seats somebody else got first; else null. */
  nextBest() {
    return this.best.overtaken ? button('primary', 'next-best', this.words.text('best.hold_next'), () => this.#showResult(this.best.hold()), { disabled: this.checkout.busy }) : null;
  }

  /** @param {Promise<number[]>} search */
  async #showResult(search) {
    const seats = await search;
    if (seats.length > 0) this.show(seats);
  }

  /** @param {boolean} withCategory */
  #criteria(withCategory) {
    const { checkout: c, best, words } = this;
    const priced = ({ name, label }) => /** @type {[string, string]} */ ([name, words.facts([label, words.price(c.prices.first({ category: name }))])]);
    return [
      withCategory && best.categories.length > 1 && field(words.text('best.category'), select('best-category', [['', words.text('best.any_category')], ...best.categories.map(priced)], best.category, (category) => this.#set({ category }), { id: 'best-category' })),
      h('div.wish', {},
        best.quantity > 1 && checkbox('best-together', words.text('best.together'), best.together, (together) => this.#set({ together }), { id: 'best-together' }),
        best.hasAccessible && checkbox('best-wheelchair', words.text('best.wheelchair'), best.accessible > 0, (on) => this.#set({ accessible: Number(on), companion: 1 }))),
      best.accessible > 0 && this.#stepperRow('best-accessible', words.text('best.accessible'), { value: best.accessible, min: 1, max: best.quantity }, (accessible) => ({ accessible })),
      best.accessible > 0 && best.hasCompanion && this.#stepperRow('best-companion', words.text('best.companion'), { value: best.companion, max: best.quantity - best.accessible }, (companion) => ({ companion })),
    ];
  }

  #standingOffers() {
    const { checkout: c, best, words } = this;
    const areas = best.areas();
    const offer = (k) => {
      const text = words.text('area.places', { area: c.chart.areas[k].label, what: words.count(0, best.quantity) });
      return button(best.seatsLeft || areas.length > 1 ? 'quiet' : 'primary', `best-area-${k}`, words.facts([text, ...best.priceIn(k)]), () => best.stand(k), { disabled: c.busy });
    };
    if (areas.length === 0) return !best.seatsLeft && h('p.hint', {}, words.text('best.no_room'));
    return h('div.offers', {}, best.seatsLeft && h('p', {}, words.text('best.also_standing')), ...areas.map(offer));
  }

  /**
   * Returns a labelled stepper. `change` turns its new value into a change of the criteria.
   *
   * @param {string} key
   * @param {string} label
   * @param {{value: number, min?: number, max: number, text?: string}} range
   * @param {(value: number) => object} change
   */
  #stepperRow(key, label, range, change) {
    return h('div.spread', {}, h('span', {}, label), stepper({ key, label, ...range, words: this.words, set: (value) => this.#set(change(value)) }));
  }

  #set(change) {
    this.best.set(change);
    this.checkout.onChange();
  }
}
