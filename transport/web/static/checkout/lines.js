import { iconButton } from '../elements/controls.js';
import { h } from '../elements/dom.js';
import { entry } from '../event/prices.js';
import { part, total } from '../tickets/receiptview.js';

/** The basket's lines: seats and places with their ticket types and prices, and the total. */
export class Lines {
  /** @param {import('./checkout.js').Checkout} checkout @param {(seat: number) => void} onShow */
  constructor(checkout, onShow) {
    this.checkout = checkout;
    this.words = checkout.words;
    this.onShow = onShow;
  }

  /** @param {number[]} seats @param {Map<number, number>} places  by area @param {boolean} chosen  whether they are only chosen, and so can be changed @param {boolean} [priced] */
  list(seats, places, chosen, priced = true) {
    const { contents } = this.checkout;
    return h('ul.chosen', {},
      ...seats.map((i) => this.#seat(i, chosen, priced && this.#price([contents.priceOf(i)]))),
      ...[...places].map(([k, n]) => this.#area(k, n, chosen, priced && this.#price(contents.pricesIn(k)))));
  }

  /** Returns the prices of a line's places, such as `2 × €20.00`. @param {import('./bill.js').Money[]} prices */
  #price(prices) {
    const { checkout: { bill, quoting }, words } = this;
    if (bill?.discounts.length > 0 && !bill.settled && quoting.expectsPrice) return h('span.price', {}, words.due()); // the list price would flash up
    const texts = prices.filter(Boolean).map((price) => words.money(price));
    const times = (text) => (prices.length > 1 ? `${words.number(texts.filter((other) => other === text).length)} × ${text}` : text);
    return h('span.price', {}, ...[...new Set(texts)].map((text) => h('span', {}, times(text))));
  }

  #seat(i, chosen, price) {
    const { checkout: c, words } = this;
    const { chart } = c;
    const category = chart.categories[chart.category[i]];
    const where = words.shortPlace(chart, i);
    const type = chosen ? !c.held.hold && words.typeUntil(c.contents.typeOf(i)) : words.name('type', c.contents.typeOf(i));
    const offered = c.prices.typesOfSeat(i, c.contents.typeOf(i));
    const details = words.list([category.label, type, ...words.flags(chart.flags[i])]);
    return h('li', {},
      swatch(category),
      h('button.where', { type: 'button', 'data-key': `show-${i}`, title: words.text('basket.show'), onclick: () => this.onShow(i) }, h('strong', {}, where), h('small', {}, details)),
      price,
      chosen && !c.offer && this.#button(`remove-${i}`, words.text('basket.remove', { seat: where }), 'close', () => c.choosing.toggle(i)),
      chosen && offered.length > 0 && h('div.types', {}, this.#typeSelect(`type-${i}`, where, c.contents.typeOf(i), offered, { seat: i }, (t) => c.choosing.setType(i, t))),
    );
  }

  #area(k, n, chosen, price) {
    const { checkout: c, words } = this;
    const { label: name, category } = c.chart.areas[k];
    const types = c.contents.typesIn(k);
    const select = (type, place) => this.#typeSelect(`type-area-${k}-${place}`, words.text('area.place', { area: name, number: place + 1 }), type, c.prices.typesOfArea(k, type), { area: k }, (t) => c.choosing.setPlaceType(k, place, t));
    const details = words.list([words.text('area.standing', { what: words.count(0, n) }), ...(chosen ? [] : types.map((type) => words.name('type', type)))]);
    return h('li', {},
      swatch(c.chart.categories[category]),
      h('span.where', {}, h('strong', {}, name), h('small', {}, details)),
      price,
      chosen && !c.offer && this.#button(`fewer-${k}`, words.text('area.fewer', { area: name }), 'minus', () => c.choosing.addPlaces(k, -1)),
      chosen && !c.offer && this.#button(`more-${k}`, words.text('area.more', { area: name }), 'plus', () => c.choosing.addPlaces(k, 1)),
      chosen && (types.some(Boolean) || c.prices.typesOfArea(k).length > 0) && h('div.types', {}, ...types.map(select)),
    );
  }

  #button(key, label, sign, onclick) {
    return iconButton(sign, key, label, onclick, { disabled: this.checkout.busy });
  }

  /** Returns the list of ticket types for one seat or place. @param {import('../event/prices.js').Spot} spot @param {(type: string) => void} set */
  #typeSelect(key, where, chosen, offered, spot, set) {
    const { checkout: c, words } = this;
    // The line has the chosen type's price without the fees per booking, and a second amount beside it would confuse.
    const priceOf = (type) => (type !== chosen || !c.bill?.fees.length) && words.price(c.prices.first(spot, type), false);
    const option = (type) => h('option', { value: type, selected: type === chosen }, words.facts([words.name('type', type) || words.text('basket.no_type'), priceOf(type)]));
    return h('select', { 'data-key': key, 'aria-label': words.text('basket.type_of', { seat: where }), disabled: c.busy, onchange: (e) => set(e.target.value) }, ...['', ...offered].map(option));
  }

  /** Returns the total of the choice or the hold; falsy if there is none, and none is about to come. */
  total() {
    const { checkout: { bill, quoting }, words } = this;
    return bill && (bill.settled || quoting.expectsPrice) && total(words.text('basket.total'), words.due(bill.amount));
  }

  /** Returns the lines that explain the total: the fees included in the seats' prices, each fee and tax that is added, and the included taxes. */
  parts() {
    const { checkout: { bill, event, quoting, phase, problem }, words } = this;
    if (!bill) return false;
    const { included, fees, taxes } = bill;
    const once = (fee) => fee?.per === 'booking' && fee.amount && words.text('basket.once');
    const parts = [
      ...included.map(({ name, amount }) => part(words.text(included.length > 1 ? 'basket.fee_included' : 'basket.fees_included', { name: words.name('fee', name), amount: words.due(amount) }))),
      ...fees.map(({ name, amount }) => part(words.list([words.name('fee', name), once(entry(event.fees, name))]), words.due(amount))),
      ...taxes.map(({ name, percent, amount, included: inPrice }) => !inPrice && part(words.text('price.tax', { name, percent }), words.due(bill.amount && { ...bill.amount, amount }))),
      ...words.taxes(taxes.filter((tax) => tax.included), bill.amount).map((text) => part(text)),
      phase === 'choosing' && !problem && !bill.settled && !quoting.expectsPrice && part(words.text('basket.total_later')),
    ];
    return parts.some(Boolean) && h('div.parts', {}, ...parts);
  }
}

function swatch({ color }) {
  const dot = h('span.swatch', { 'aria-hidden': 'true' });
  dot.style.backgroundColor = color;
  return dot;
}
