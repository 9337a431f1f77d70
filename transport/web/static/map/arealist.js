import { icon } from '../elements/controls.js';
import { focusedBeside, h } from '../elements/dom.js';

/** The standing areas as a list: how many places are left, and buttons to choose some. Hidden if the event has none. */
export class AreaList {
  /**
   * @param {HTMLElement} host
   * @param {import('./floor.js').Sale} sale
   * @param {import('../checkout/checkout.js').Checkout} checkout
   */
  constructor(host, sale, checkout) {
    const { chart, range } = sale;
    this.sale = sale;
    this.range = range;
    this.host = host;
    this.chart = chart;
    this.checkout = checkout;
    this.words = checkout.words;
    this.lines = chart.areas.map((_, k) => this.#line(k));
    host.hidden = this.lines.length === 0;
    host.replaceChildren(h('h2', { id: 'areas-title' }, this.words.text('area.title')), h('ul', {}, ...this.lines.map((l) => l.item)));
    this.render();
  }

  #line(k) {
    const area = this.chart.areas[k];
    const swatch = h('span.swatch', { 'aria-hidden': 'true' });
    swatch.style.backgroundColor = this.chart.categories[area.category]?.color ?? '';
    const left = h('small');
    const wanted = h('output', { 'aria-label': this.words.text('area.chosen', { area: area.label }), 'aria-live': 'polite', tabIndex: -1 });
    const button = (sign, by, key) => h('button.step', { type: 'button', 'aria-label': this.words.text(key, { area: area.label }), onclick: () => this.checkout.choosing.addPlaces(k, by) }, icon(sign));
    const [fewer, more] = [button('minus', -1, 'area.fewer'), button('plus', 1, 'area.more')];
    const price = h('span.price');
    const item = h('li.area', {}, swatch, h('span.where', {}, h('strong', {}, area.label), h('span.facts', {}, price, left)), h('span.stepper', {}, fewer, wanted, more));
    return { item, left, price, wanted, fewer, more };
  }

  render() {
    const { choice: { standing }, phase, busy } = this.checkout;
    this.lines.forEach((line, k) => {
      const left = standing.left(k);
      const n = standing.chosen.get(k) ?? 0;
      const price = this.checkout.prices.first({ area: k });
      const omitted = this.range.omitsArea(k);
      line.left.textContent = this.words.facts([...this.words.priceNotes(price), (this.sale.counts || left === 0) && this.words.left(left, omitted), !omitted && !this.range.hasArea(k) && this.words.text('filter.outside')]);
      line.price.textContent = this.words.money(price);
      const count = this.words.number(n);
      if (line.wanted.textContent !== count) line.wanted.textContent = count; // screen readers announce whatever is written there
      line.item.classList.toggle('none-left', left === 0 || !this.range.hasArea(k));
      const focused = [line.fewer, line.more].find((button) => button === focusedBeside(button));
      line.fewer.disabled = busy || phase !== 'choosing' || n === 0;
      line.more.disabled = busy || phase !== 'choosing' || n >= left;
      if (focused?.disabled) line.wanted.focus({ preventScroll: true }); // a disabled button would lose the focus to the page
    });
  }
}
