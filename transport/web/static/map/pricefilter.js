import { icon } from '../elements/controls.js';
import { h } from '../elements/dom.js';

/** The controls of a PriceRange: a button that unfolds the lowest and the highest price. It is hidden while all prices are the same. */
export class PriceFilter {
  /** @param {HTMLDetailsElement} host @param {import('./floor.js').Sale} sale @param {() => void} onChange */
  constructor(host, sale, onChange) {
    const { chart, range, words } = sale;
    this.sale = sale;
    this.host = host;
    this.chart = chart;
    this.range = range;
    this.words = words;
    this.onChange = onChange;
    this.summary = h('summary.chip', { 'data-key': 'prices' });
    // The one that was changed wins: the other gives way if it would leave no price between them.
    this.low = h('select', { id: 'price-low', onchange: () => this.#set(Number(this.low.value), Number(this.low.value) > range.high ? Infinity : range.high) });
    this.high = h('select', { id: 'price-high', onchange: () => this.#set(Number(this.high.value) < range.low ? -Infinity : range.low, Number(this.high.value)) });
    this.found = h('p.hint', { role: 'status' });
    this.reset = h('button.link', { type: 'button', 'data-key': 'all-prices', onclick: () => this.#showAll() }, words.text('filter.reset'));
    host.append(this.summary, h('div.drop', {},
      h('label', { for: 'price-low' }, words.text('filter.low')), this.low,
      h('label', { for: 'price-high' }, words.text('filter.high')), this.high,
      this.found, this.reset));
    host.addEventListener('toggle', () => this.#count());
    this.render();
  }

  #set(low, high) {
    this.range.set(low, high);
    this.render();
    this.onChange();
  }

  #showAll() {
    this.#set(-Infinity, Infinity);
    this.summary.focus();
    this.host.open = false;
  }

  /** Shows the range, and the prices to choose from. */
  render() {
    const { range, words } = this;
    const money = (amount) => words.money({ amount, currency: range.currency });
    const fill = (select, any, chosen) => {
      const amounts = [...new Set([...range.steps, chosen])].filter(Number.isFinite).sort((a, b) => a - b); // the chosen one may no longer be a price
      select.replaceChildren(h('option', { value: any }, words.text('filter.any')), ...amounts.map((amount) => h('option', { value: amount }, money(amount))));
      select.value = chosen;
    };
    fill(this.low, -Infinity, range.low);
    fill(this.high, Infinity, range.high);
    const [low, high] = [range.low, range.high].map((amount) => Number.isFinite(amount) && money(amount));
    const key = low && high ? 'filter.between' : low ? 'filter.from' : high ? 'filter.up_to' : 'filter.button';
    this.summary.replaceChildren(icon('filter'), h('span', {}, low && low === high ? low : words.text(key, { low: low || '', high: high || '' })));
    this.host.classList.toggle('active', range.active);
    this.host.hidden = range.steps.length < 2 && !range.active;
    this.reset.hidden = !range.active;
    this.#count();
  }

  /** Shows how many free seats are in the range. It is not updated at each sale, because screen readers announce every update. */
  #count() {
    const { chart, range, words } = this;
    const count = chart.sections.reduce((n, _, s) => n + range.left(s), 0);
    this.found.textContent = words.facts([...range.notes(words), range.active && chart.n > 0 && this.sale.counts && words.text('filter.found', { count })]);
  }
}
