import { h } from '../elements/dom.js';

/** Tells a buyer who waits what the tickets cost, and how many are left. It states facts, and promises nothing. */
export class StockView {
  /** The categories that have had tickets while the buyer waited. @type {Set<string>} */
  #seen = new Set();

  /** @param {import('../elements/visit.js').Visit} visit */
  constructor(visit) {
    this.visit = visit;
    this.words = visit.words;
    this.queue = visit.room.queue;
  }

  /** The stock of the nights that the buyer waits for. It says nothing about a package's seats or prices. */
  get nights() {
    const { stock, place } = this.queue;
    if (this.visit.season || this.visit.room.standalone || place?.sale_over) return [];
    const nights = stock?.nights.filter((night) => !place.events?.length || place.events.includes(night.event_id)) ?? [];
    // The place says that nothing is left some seconds before the stock does.
    return place?.nothing_left ? nights.map((night) => ({ ...night, categories: night.categories.map((c) => ({ ...c, left: 0 })) })) : nights;
  }

  /** Returns each category's sum and range of prices over those nights; none if the stock is unknown. */
  categories() {
    const all = this.nights.flatMap(({ currency, categories }) => categories.map((c) => ({ ...c, currency })));
    return [...new Set(all.map((c) => c.name))].map((name) => {
      const same = all.filter((c) => c.name === name);
      const priced = same.filter((c) => c.currency === same[0].currency);
      const onSale = priced.some((c) => c.left > 0) ? priced.filter((c) => c.left > 0) : priced;
      if (same.length === 1) return same[0];
      // Each night has its own cap, so the prices after a cap become a part of the range.
      const highest = priced.flatMap((c) => [c.max_price ?? c.price, c.later_max_price ?? c.later_price ?? 0]);
      return { ...same[0], type_left: undefined, left: same.reduce((n, c) => n + c.left, 0), price: Math.min(...onSale.map((c) => c.price)), max_price: Math.max(...highest) };
    });
  }

  /** @param {string} name  of a category */
  label(name) {
    return this.visit.chart?.categories.find((c) => c.name === name)?.label ?? name;
  }

  /** @param {Partial<import('../../types/api').components['schemas']['ProgressCategory']> & {currency?: string}} category */
  price({ price, max_price, currency, plus_tax, ticket_type, type_left, later_price = 0, later_max_price }) {
    if (!currency) return '';
    const { words } = this;
    const money = (amount) => words.money({ amount, currency });
    const range = (low, high) => (high > low ? words.text('filter.between', { low: money(low), high: money(high) }) : money(low));
    const notes = words.priceNotes({ amount: price, currency, plusTax: plus_tax, type: ticket_type }, !type_left);
    if (!type_left) return words.list([range(price, max_price), ...notes]);
    const type = words.typeUntil(ticket_type) || words.name('type', ticket_type);
    return words.list([words.text('stock.capped', { type, price: range(price, max_price), count: type_left, later: range(later_price, later_max_price) }), ...notes]);
  }

  /** Whether nothing is left that the buyer's request accepts. */
  get exhausted() {
    const { nothing_left, request } = this.queue.place ?? {};
    const wanted = this.categories().filter((c) => request?.categories?.includes(c.name) ?? true);
    return Boolean(nothing_left) || (wanted.length > 0 && wanted.every((c) => c.left === 0));
  }

  /** Returns the sentence that names the categories that have gone, or that the buyer wants and are empty; '' if there are none. */
  news() {
    const { words, queue: { place, waits } } = this;
    if (!waits || place.sale_over) return '';
    if (place.nothing_left) return words.text('queue.nothing_left');
    const all = this.categories();
    for (const { name, left } of all) if (left > 0) this.#seen.add(name);
    const gone = all.filter(({ name, left }) => left === 0 && (this.#seen.has(name) || place.request?.categories?.includes(name)));
    return gone.length > 0 ? words.text('stock.gone', { categories: words.list(gone.map((c) => this.label(c.name))) }) : '';
  }

  /** Returns the sentence that compares the requests ahead with what is left; '' if there are none. */
  odds() {
    const { words, queue: { stock, place } } = this;
    if (!stock?.requestedAhead || place.nothing_left || place.sale_over || this.visit.season) return '';
    return words.text('stock.ahead', { count: stock.requestedAhead, left: words.text('stock.left', { count: stock.left }) });
  }

  /** Whether several rows of a table count the same capped tickets. */
  get #sharesCap() {
    return this.nights.some(({ categories }) => categories.some((c) => c.type_left && categories.some((other) => other !== c && other.ticket_type === c.ticket_type)));
  }

  /** Returns a table for each night. */
  tables() {
    const { words, visit: { room }, queue: { stock } } = this;
    const row = (c) => h(c.left > 0 ? 'tr' : 'tr.gone', {}, h('th', { scope: 'row' }, h('bdi', {}, this.label(c.name))), h('td', {}, this.price(c)), h('td', {}, c.left > 0 ? words.left(c.left) : words.text('stock.none')));
    const tables = this.nights.map(({ event_id, currency, categories }) => {
      const night = room.nights.length > 1 && room.nights.find((e) => e.event_id === event_id);
      return h('table', {}, night && h('caption', {}, words.when(night)), h('tbody', {}, ...categories.map((c) => row({ ...c, currency }))));
    });
    return tables.length > 0 && h('div.stock', {}, h('h3', {}, words.text('stock.title')), ...tables,
      h('p.hint', {}, words.sentences(words.text('stock.hint'), this.#sharesCap && words.text('stock.shared_cap'), this.odds() && words.text(stock.nights.length > 1 ? 'stock.counted_nights' : 'stock.counted'))));
  }
}
