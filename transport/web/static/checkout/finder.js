import { h } from '../elements/dom.js';
import { countTypes } from './standing.js';

/** The form "Best available": how many seats, at which price, of which ticket types, together or not. Keeps its input when the basket is rebuilt. */
export class Finder {
  /** @param {import('./checkout.js').Checkout} checkout */
  constructor(checkout) {
    this.checkout = checkout;
    this.quantity = Math.min(2, checkout.most);
    this.category = '';
    this.together = true;
    /** @type {Map<string, number>} how many of the seats are of each ticket type */
    this.types = new Map();
    const used = new Set(checkout.chart.category);
    this.categories = checkout.chart.categories.filter((_, k) => used.has(k));
  }

  /** @returns {import('../usher.js').HoldRequest['best']} */
  wish() {
    const types = this.checkout.prices.types.flatMap((type) => Array(this.types.get(type) ?? 0).fill(type));
    return { quantity: this.quantity, ...countTypes(types), ...(this.category ? { category: this.category } : {}), ...(this.together ? {} : { adjacent: false }) };
  }

  /** @returns {HTMLElement} */
  form() {
    const { checkout: c } = this;
    const { words } = c;
    this.quantity = Math.min(Math.max(this.quantity, c.least), c.most);
    const numbers = Array.from({ length: c.most - c.least + 1 }, (_, k) => k + c.least);
    const quantity = this.#select('best-quantity', numbers.map((n) => [String(n), words.text('best.seats', { count: n })]), String(this.quantity), (v) => this.#count(() => (this.quantity = Number(v))));
    const priced = (name) => words.facts([name, words.money(c.event.prices?.[name])]);
    const category = this.categories.length > 1 && this.#select('best-category', [['', words.text('best.any_category')], ...this.categories.map(({ name }) => [name, priced(name)])], this.category, (v) => (this.category = v));
    const together = h('input', { type: 'checkbox', id: 'best-together', 'data-key': 'best-together', checked: this.together, onchange: () => (this.together = together.checked) });
    return h('form.finder', { 'aria-label': words.text('best.title'), onsubmit: (e) => this.#submit(e) },
      h('h3', {}, words.text('best.title')),
      h('div.wish', {}, this.#labelled('best-quantity', words.text('best.quantity'), quantity), category && this.#labelled('best-category', words.text('best.category'), category), h('label', { for: 'best-together' }, together, ' ', words.text('best.together'))),
      c.prices.types.length > 0 && h('div.wish', {}, ...this.#typeCounts()),
      h('button.quiet', { type: 'submit', 'data-key': 'best', disabled: c.busy }, words.text('best.find')),
    );
  }

  /** Returns a list of numbers for each ticket type. Together they offer no more than the seats that are wanted. */
  #typeCounts() {
    const { words, prices } = this.checkout;
    let left = this.quantity;
    return prices.types.map((type, k) => {
      const options = Array.from({ length: left + 1 }, (_, n) => [String(n), words.number(n)]);
      this.types.set(type, Math.min(this.types.get(type) ?? 0, left));
      left -= this.types.get(type);
      const select = this.#select(`best-type-${k}`, options, String(this.types.get(type)), (v) => this.#count(() => this.types.set(type, Number(v))));
      return h('label', {}, words.text('best.of_type', { type: words.name('type', type) }), ' ', select);
    });
  }

  /** Changes a number, on which the other lists depend. @param {() => void} change */
  #count(change) {
    change();
    this.checkout.onChange();
  }

  #submit(event) {
    event.preventDefault();
    this.checkout.holdBest(this.wish());
  }

  #labelled(id, text, control) {
    return h('span', {}, h('label.visually-hidden', { for: id }, text), control);
  }

  #select(id, options, value, set) {
    const select = h('select', { id, 'data-key': id, onchange: () => set(select.value) }, ...options.map(([v, text]) => h('option', { value: v, selected: v === value }, text)));
    return select;
  }
}
