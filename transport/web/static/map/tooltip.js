import { STATES } from '../client/packed.js';
import { h } from '../elements/dom.js';

/** Describes what is under the pointer, or what a finger has tapped. The seat list describes the same for people without a pointer. */
export class Tooltip {
  /** @param {HTMLElement} host positioned; the tip is placed within it @param {import('./floor.js').Sale} sale */
  constructor(host, sale, checkout, focus) {
    this.host = host;
    this.sale = sale;
    this.checkout = checkout;
    this.focus = focus;
    this.tip = h('div.tip', { hidden: true, 'aria-hidden': 'true' });
    host.append(this.tip);
  }

  /** @param {import('./steering.js').Target|null} target */
  show(target) {
    this.target = target;
    this.refresh();
  }

  /** Updates the text, which may change while the pointer rests. */
  refresh() {
    const { target } = this;
    this.tip.hidden = !target || this.sale.cancelled;
    if (this.tip.hidden) return;
    const { seat, section, area } = target;
    this.tip.replaceChildren(...(seat >= 0 ? this.#seat(seat) : area >= 0 ? this.#area(area) : this.#section(section)).filter((line) => line && line.textContent));
    const { offsetWidth: w, offsetHeight: h } = this.tip;
    const x = Math.max(6, Math.min(this.host.clientWidth - w - 6, target.x - w / 2));
    const above = target.y - h - 24;
    this.tip.style.transform = `translate(${Math.round(x)}px, ${Math.round(above > 6 ? above : target.y + 26)}px)`;
  }

  /** Returns the lines with a category and a price. */
  #price(c, price, lowest = false) {
    const { chart, words } = this.sale;
    const low = words.money(price);
    const { label, color } = chart.categories[c];
    const swatch = h('span.swatch');
    swatch.style.backgroundColor = color;
    return [h('span.cost', {}, swatch, h('bdi', {}, label), h('b.price', {}, low && lowest ? words.text('filter.from', { low }) : low)), ...words.priceNotes(price).map((note) => h('em', {}, note))];
  }

  #seat(i) {
    const { checkout, sale: { chart, seats, words } } = this;
    const row = chart.rows[chart.row[i]];
    const section = chart.sections[row.section];
    const mark = checkout.marks().get(i);
    const state = words.text(mark ? `tooltip.${mark}` : `seat.state.${STATES[seats.state[i]]}`);
    return [
      h('em', {}, section.label === words.rowName(row) ? '' : this.#name(chart.section[i])),
      h('strong', {}, words.facts([words.rowName(row), row.kind !== 'booth' && words.text('seat.number', { number: chart.numbers[i] })])),
      ...this.#price(chart.category[i], checkout.contents.priceOf(i, true)),
      h('em', {}, words.facts([state, ...words.flags(chart.flags[i]), row.whole && words.text('seat.whole')])),
      h('span.contested', {}, words.look(this.focus.at(i))),
    ];
  }

  #area(k) {
    const { chart, seats, range, words, counts } = this.sale;
    const { label, category, capacity } = chart.areas[k];
    const free = seats.free[k] ?? capacity;
    return [h('strong', {}, label), ...this.#price(category, range.prices.first({ area: k })), h('em', {}, words.facts([words.text('area.title'), (counts || free === 0) && words.left(free, range.omitsArea(k))]))];
  }

  #section(s) {
    const { chart, range, words, counts } = this.sale;
    const { seats: total, category, rows } = chart.sections[s];
    const count = range.left(s);
    const left = range.excludes(s) ? words.text('filter.outside') : count === 0 ? words.left(0, range.omitsRows(rows)) : counts && words.text('map.left_of', { count, total });
    const cheapest = range.cheapestIn(s);
    return [
      h('strong', {}, this.#name(s)),
      ...this.#price(cheapest ? chart.category[cheapest.seat] : category, cheapest?.price, !cheapest?.only),
      h('em', {}, left),
    ];
  }

  /** A name with a word in it, such as `Stalls`, needs no “Section” before it. */
  #name(s) {
    const { title, label } = this.sale.chart.sections[s];
    return title && !/\p{L}{3}/u.test(title) ? this.sale.words.sectionName(label) : label;
  }
}
