import { checkbox } from '../elements/controls.js';
import { h } from '../elements/dom.js';
import { entry } from '../event/prices.js';
import { isOver } from '../event/sale.js';
import { CheckedField } from '../guests/forms.js';
import { amountIn, amountText } from './amount.js';

/** The server's limits on a request. */
const MOST = { tickets: 15, categories: 4, types: 3, accessible: 7 };

/** The form of a request: a party as in a search for the best seats, with ranked categories and a maximum price. */
export class RequestForm {
  /**
   * @param {import('../checkout/finder.js').Finder} finder  a new one
   * @param {import('./stockview.js').StockView} stock
   * @param {Partial<import('../usher.js').SeatRequest>} [request]  to change
   */
  constructor(finder, stock, { quantity = 2, apart, accessible = 0, companion = 0, ticket_types = {}, categories = [], max_price } = {}) {
    const { words } = finder;
    this.finder = finder;
    this.stock = stock;
    this.words = words;
    /** The categories of the chart that have seats. */
    this.seated = finder.best.categories;
    /** The wanted categories, in the order in which they were ticked. */
    this.ranked = categories;
    finder.best.barred = finder.checkout.prices.types.filter((type) => !this.#isRequestable(type));
    finder.best.set({ quantity, together: !apart, accessible, companion, types: new Map(Object.entries(ticket_types)) });
    const currencies = [...new Set([...stock.nights, ...this.#categories()].map((c) => c.currency).filter(Boolean))];
    /** Of the maximum price; '' if the nights have none, or several. */
    this.currency = currencies.length === 1 ? currencies[0] : '';
    this.limit = new CheckedField(words, 'request-price', words.text('order.optional', { label: words.text('request.max_price', { currency: this.currency }) }), {
      type: 'text', inputMode: 'decimal', autocomplete: 'off', maxLength: 24, value: max_price ? amountText(max_price, words.lang) : '',
    });
  }

  /** Reports whether all of the buyer's nights sell a ticket type to their line, as the server requires. @param {string} type */
  #isRequestable(type) {
    const { event, clock, admission: { nights, queue: { place } } } = this.finder.checkout;
    const others = nights.filter((e) => e.event_id !== event.event_id && !isOver(e, clock.now()) && (place.events?.includes(e.event_id) ?? true));
    return [event, ...others].every((e) => {
      const reserved = entry(e.reserved_types, type);
      return entry(e.ticket_types, type) && (!reserved || reserved.channels?.includes(place.channel));
    });
  }

  /** Returns the categories to choose from. Without a stock, they have the prices of the page's event. */
  #categories() {
    const known = this.stock.categories();
    const { chart, prices } = this.finder.checkout;
    return known.length > 0 ? known : chart.categories.map(({ name }) => {
      const { amount, currency, plusTax, type } = prices.first({ category: name }) ?? {};
      return { name, left: NaN, price: amount, currency, plus_tax: plusTax, ticket_type: type };
    });
  }

  get #hasTooManyTypes() {
    return Object.keys(this.finder.best.party().ticket_types ?? {}).length > MOST.types;
  }

  /** Returns all controls but `limit`, which is not rebuilt. */
  fields() {
    const { finder, finder: { best, checkout: c }, words } = this;
    best.set({ accessible: Math.min(best.accessible, MOST.accessible), companion: Math.min(best.companion, MOST.accessible) });
    best.categories = this.ranked.length > 0 ? c.chart.categories.filter(({ name }) => this.ranked.includes(name)) : this.seated; // they decide the preselected type
    return h('div.finder', { role: 'group', 'aria-labelledby': 'request-title' },
      h('h3', { id: 'request-title' }, words.text('request.title')),
      h('p.hint', {}, words.text('request.how')),
      ...finder.fields(Math.min(c.most, MOST.tickets), c.chart.n > 0, false),
      this.#hasTooManyTypes && h('p.error', { role: 'alert' }, words.text('request.most_types', { most: MOST.types })),
      this.#ranking());
  }

  #ranking() {
    const { words, stock, ranked } = this;
    const all = this.#categories();
    const choice = (category, k) => {
      const rank = ranked.indexOf(category.name) + 1;
      const label = h('span.spread', {},
        h('span.where', {}, h('strong', {}, stock.label(category.name)), ' ', h('small', {}, words.facts([stock.price(category), category.left === 0 && words.text('stock.none')]))), ' ',
        rank > 0 && h('span.badge.info', {}, words.text('request.rank', { rank })));
      return checkbox(`request-category-${k}`, label, rank > 0, (on) => {
        this.ranked = on ? [...ranked, category.name] : ranked.filter((name) => name !== category.name);
        this.finder.checkout.onChange();
      }, { disabled: !rank && ranked.length >= MOST.categories });
    };
    return all.length > 1 && h('fieldset.ranking', {}, h('legend', {}, words.text('request.categories')), h('p.hint', {}, words.text('request.categories_hint', { most: Math.min(all.length, MOST.categories) })), ...all.map(choice));
  }

  /** Returns the request. If something is wrong, the form says so, and it returns null. @returns {import('../usher.js').SeatRequest|null} */
  read() {
    const { limit, currency, ranked } = this;
    const typed = currency && limit.input.value.trim();
    const amount = typed ? amountIn(typed, currency) : 0;
    if (amount === undefined) limit.complain(this.words.text('request.bad_price'));
    if (amount === undefined || this.#hasTooManyTypes) return null;
    return { ...this.finder.best.party(), ...(ranked.length > 0 && { categories: ranked }), ...(typed && { max_price: { amount, currency } }) };
  }
}
