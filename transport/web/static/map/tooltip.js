import { STATES } from '../client/packed.js';
import { h } from '../elements/dom.js';

/** Describes what is under the pointer. The seat list describes the same for people without a pointer. */
export class Tooltip {
  /** @param {HTMLElement} host positioned; the tip is placed within it @param {import('./floor.js').Sale} sale */
  constructor(host, { chart, seats, range }, checkout, focus) {
    this.range = range;
    this.host = host;
    this.chart = chart;
    this.seats = seats;
    this.checkout = checkout;
    this.focus = focus;
    this.tip = h('div.tip', { hidden: true, 'aria-hidden': 'true' });
    host.append(this.tip);
  }

  /** @param {{seat: number, section: number, x: number, y: number}|null} target */
  show(target) {
    this.target = target;
    this.refresh();
  }

  /** Updates the text, which may change while the pointer rests. */
  refresh() {
    const { target } = this;
    this.tip.hidden = !target;
    if (!target) return;
    this.tip.replaceChildren(...(target.seat >= 0 ? this.#seat(target.seat) : this.#section(target.section)).filter(Boolean));
    const { offsetWidth: w, offsetHeight: h } = this.tip;
    const x = Math.max(6, Math.min(this.host.clientWidth - w - 6, target.x - w / 2));
    const above = target.y - h - 18;
    this.tip.style.transform = `translate(${Math.round(x)}px, ${Math.round(above > 6 ? above : target.y + 22)}px)`;
  }

  #seat(i) {
    const { chart, seats, checkout } = this;
    const { words } = checkout;
    const category = chart.categories[chart.category[i]];
    const mark = checkout.marks().get(i);
    const state = words.text(mark ? `tooltip.${mark}` : `seat.state.${STATES[seats.state[i]]}`);
    const extra = [...words.flags(chart.flags[i]), chart.rows[chart.row[i]].whole && words.text('seat.whole')];
    const contested = words.look(this.focus.at(i));
    return [
      h('strong', {}, words.text('seat.section', { section: chart.sections[chart.section[i]].label })),
      h('span', {}, words.facts([words.text('seat.row', { row: chart.rows[chart.row[i]].name }), words.text('seat.number', { number: chart.numbers[i] })])),
      h('span', {}, words.facts([category.label, words.money(checkout.priceOf(i))])),
      h('em', {}, words.facts([state, ...extra])),
      contested && h('span.contested', {}, contested),
    ];
  }

  #section(s) {
    const { chart, range, checkout: { words } } = this;
    const section = chart.sections[s];
    const left = words.text(range.excludes(s) ? 'filter.outside' : 'map.left_of', { count: range.left(s), total: section.seats });
    return [h('strong', {}, words.text('seat.section', { section: section.label })), h('span', {}, left), h('em', {}, chart.categories[section.category]?.label ?? '')];
  }
}
