import { iconButton } from '../elements/controls.js';
import { h } from '../elements/dom.js';
import { sum } from '../event/money.js';

/** The basket's lines: seats and places with their ticket types and prices, and the total. */
export class Lines {
  /** @param {import('./checkout.js').Checkout} checkout @param {(seat: number) => void} onShow */
  constructor(checkout, onShow) {
    this.checkout = checkout;
    this.words = checkout.words;
    this.onShow = onShow;
  }

  /** @param {number[]} seats @param {Map<number, number>} places  by area @param {boolean} chosen  whether they are only chosen, and so can be changed */
  list(seats, places, chosen) {
    return h('ul.chosen', {}, ...seats.map((i) => this.#seat(i, chosen)), ...[...places].map(([k, n]) => this.#area(k, n, chosen)));
  }

  #seat(i, chosen) {
    const { checkout: c, words } = this;
    const { chart } = c;
    const category = chart.categories[chart.category[i]];
    const where = words.shortPlace(chart, i);
    const type = !chosen && c.ownPlaces().find((p) => p.seat_id === chart.ids[i])?.ticket_type;
    const details = words.list([category.label, type && words.name('type', type), ...words.flags(chart.flags[i])]);
    return h('li', {},
      swatch(category),
      h('button.where', { type: 'button', 'data-key': `show-${i}`, title: words.text('basket.show'), onclick: () => this.onShow(i) }, h('strong', {}, where), h('small', {}, details)),
      h('span.price', {}, words.money(c.priceOf(i))),
      chosen && this.#remove(`remove-${i}`, words.text('basket.remove', { seat: where }), 'close', () => c.choosing.toggle(i)),
      chosen && c.prices.types.length > 0 && h('div.types', {}, this.#type(`type-${i}`, where, c.choice.types.get(i), (t) => c.prices.seat(i, t), (t) => c.choosing.setType(i, t))),
    );
  }

  #area(k, n, chosen) {
    const { checkout: c, words } = this;
    const { id, label: name, category } = c.chart.areas[k];
    const own = chosen ? [] : c.ownPlaces().filter((p) => p.area_id === id);
    const types = chosen ? c.choice.standing.typesIn(k) : own.length ? own.map((p) => p.ticket_type ?? '') : Array(n).fill('');
    const prices = types.map((type, place) => own[place]?.price ?? c.prices.area(k, type));
    const select = (type, place) => this.#type(`type-area-${k}-${place}`, words.text('area.place', { area: name, number: place + 1 }), type, (t) => c.prices.area(k, t), (t) => c.choosing.setPlaceType(k, place, t));
    const details = words.list([words.text('area.standing', { what: words.count(0, n) }), ...(chosen ? [] : types.map((type) => type && words.name('type', type)))]);
    return h('li', {},
      swatch(c.chart.categories[category]),
      h('span.where', {}, h('strong', {}, name), h('small', {}, details)),
      h('span.price', {}, words.money(sum(prices)?.[0])),
      chosen && this.#remove(`fewer-${k}`, words.text('area.fewer', { area: name }), 'minus', () => c.choosing.addPlaces(k, -1)),
      chosen && c.prices.types.length > 0 && h('div.types', {}, ...types.map(select)),
    );
  }

  #remove(key, label, sign, onclick) {
    return iconButton(sign, key, label, onclick, { disabled: this.checkout.busy });
  }

  /** Returns the list of ticket types for one seat or place. @param {(type: string) => import('../event/money.js').Money|undefined} priceOf @param {(type: string) => void} set */
  #type(key, where, chosen = '', priceOf, set) {
    const { checkout: c, words } = this;
    const option = (type) => h('option', { value: type, selected: type === chosen }, words.facts([type ? words.name('type', type) : words.text('basket.no_type'), words.money(priceOf(type))]));
    return h('select', { 'data-key': key, 'aria-label': words.text('basket.type_of', { seat: where }), disabled: c.busy, onchange: (e) => set(e.target.value) }, ...['', ...c.prices.types].map(option));
  }

  /** Returns the amount of the hold, or the sum of the choice; null if there is neither. */
  total() {
    const { checkout: c, words } = this;
    const total = (key, text) => h('p.total', {}, h('span', {}, words.text(key)), h('strong', {}, text));
    if (c.choice.total > 0) {
      const { selection, types, standing } = c.choice;
      const sums = sum([...[...selection].map((i) => c.prices.seat(i, types.get(i))), ...[...standing.chosen.keys()].flatMap((k) => standing.typesIn(k).map((type) => c.prices.area(k, type)))]);
      return sums && total(c.event.fees ? 'basket.total_before_fees' : 'basket.total', sums.map((money) => words.money(money)).join(' + '));
    }
    const { amount } = c.held.hold ?? {};
    return amount && total('basket.total', words.money(amount));
  }

  /** Returns what the total has besides the seats: fees and discounts. */
  parts() {
    const { checkout: c, words } = this;
    const { fees = [], discounts = [] } = c.held.hold?.price ?? {};
    const part = (name, money) => h('p.part', {}, h('span', {}, name), h('span', {}, words.money(money)));
    return fees.length + discounts.length > 0 && h('div.parts', {},
      ...fees.map((fee) => part(words.name('fee', fee.name), fee.amount)),
      ...discounts.map((off) => part(words.text('basket.voucher', { code: off.voucher }), { ...off.amount, amount: -off.amount.amount })),
    );
  }
}

function swatch({ color }) {
  const dot = h('span.swatch', { 'aria-hidden': 'true' });
  dot.style.backgroundColor = color;
  return dot;
}
