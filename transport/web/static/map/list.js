import { AVAILABLE, STATES } from '../client/packed.js';
import { icon } from '../elements/controls.js';
import { focusedBeside, h, throttled } from '../elements/dom.js';
import { ACCESSIBLE } from '../event/chart.js';

/** Returns what buyers call a floor: a bare number gets a word. @param {{name: string}} floor @param {import('../texts/words.js').Words} words */
export function floorName({ name }, words) {
  return /^-?\d+$/.test(name) ? words.text('map.floor_number', { number: name }) : name;
}

/** Normalizes a name for search by removing case, accents, spaces and punctuation. It uses upper case, which maps ß to SS. */
function searchable(name) {
  return name.normalize('NFKD').toUpperCase().replace(/[\p{M}\p{P}\s]/gu, '');
}

/**
 * The seats as a list of sections, rows and seats. The content of a section or row is made when it is opened and removed when it is
 * closed, so that 90,000 seats are never 90,000 elements. Within a row the arrow keys move the focus, and Tab reaches one seat.
 */
export class SeatList {
  /**
   * @param {HTMLElement} host
   * @param {import('./floor.js').Sale} sale
   * @param {object} on
   * @param {(seat: number) => void} on.toggle
   * @param {(seat: number) => void} on.focus   −1 when the focus leaves
   * @param {(section: number) => void} on.show
   * @param {(seat: number) => import('../event/money.js').Money|undefined} on.price
   * @param {(seat: number) => void} on.view  shows the view from a seat
   */
  constructor(host, sale, on) {
    const { chart, seats, range, words } = sale;
    this.sale = sale;
    this.host = host;
    this.chart = chart;
    this.seats = seats;
    this.range = range;
    this.on = on;
    /** @type {Map<number, HTMLButtonElement>} by seat, for the seats that are shown */
    this.buttons = new Map();
    this.marks = new Map();
    this.stale = new Set();
    this.rowSummaries = new Map();
    this.words = words;
    this.refresh = throttled(() => this.#refreshCounts(), 400);
    this.sections = chart.sections.map((_, s) => this.#section(s));
    this.#layOut();
    if (this.sections.length === 1) this.sections[0].details.open = true;
  }

  #layOut() {
    const filter = h('input', { type: 'search', id: 'find', placeholder: this.words.text('list.find'), autocomplete: 'off', oninput: () => this.#filter(filter.value) });
    this.none = h('p.hint', { hidden: true }, this.words.text('list.none_found'));
    const { floors, sections } = this.chart;
    this.floors = floors.map((floor, f) => h('div', {}, floors.length > 1 && h('h2.floor', {}, floorName(floor, this.words)), ...this.sections.filter((_, s) => sections[s].floor === f).map((s) => s.details)));
    this.#filter('');
    this.host.replaceChildren(h('label.visually-hidden', { for: 'find' }, this.words.text('list.find_label')), filter, this.none, ...this.floors);
  }

  #filter(text) {
    const wanted = searchable(text);
    let any = false;
    this.sections.forEach(({ details }, s) => {
      details.hidden = wanted !== '' && !searchable(this.chart.sections[s].label).includes(wanted);
      any ||= !details.hidden;
    });
    for (const floor of this.floors) floor.hidden = !floor.querySelector('.section:not([hidden])');
    this.none.hidden = any || !wanted;
  }

  // ---- sections

  #section(s) {
    const section = this.chart.sections[s];
    const left = h('span.left');
    const bar = h('span.bar', { 'aria-hidden': 'true' }, h('span.fill'));
    const swatch = h('span.swatch', { 'aria-hidden': 'true' });
    swatch.style.backgroundColor = this.chart.categories[section.category]?.color ?? '';
    const body = h('div.rows');
    const details = h('details.section', {}, h('summary', {}, swatch, h('span.name', {}, h('bdi', {}, section.title || this.words.text('list.seats'))), this.#access(section.rows), left, icon('down'), bar), body);
    details.addEventListener('toggle', () => this.#openSection(s, details.open, body));
    const entry = { details, left, fill: bar.firstChild };
    this.#count(s, entry);
    return entry;
  }

  /** Returns the wheelchair symbol if one of these rows has such a place. @param {number[]} rows */
  #access(rows) {
    const { chart } = this;
    const any = rows.map((r) => chart.rows[r]).some(({ first, count }) => chart.flags.subarray(first, first + count).some((flags) => flags & ACCESSIBLE));
    return any && h('span.access', { role: 'img', 'aria-label': this.words.text('seat.accessible') }, icon('wheelchair'));
  }

  #count(s, { left, fill, details }) {
    const n = this.range.left(s);
    const { seats: total, rows } = this.chart.sections[s];
    left.textContent = this.range.excludes(s) ? this.words.text('filter.outside') : this.sale.counts || n === 0 ? this.words.left(n, this.range.omitsRows(rows)) : '';
    fill.style.width = `${total ? (100 * n) / total : 0}%`;
    details.classList.toggle('none-left', n === 0);
  }

  #openSection(s, open, body) {
    if (!open) return this.#empty(body);
    if (body.hasChildNodes()) return;
    const section = this.chart.sections[s];
    if (section.title) body.append(h('button.link', { type: 'button', onclick: () => this.on.show(s) }, this.words.text('list.show_section', { section: section.label })));
    for (const r of section.rows) body.append(this.#row(r));
    if (section.rows.length === 1) body.querySelector('details').open = true;
  }

  // ---- rows

  #row(r) {
    const name = this.words.rowName(this.chart.rows[r]);
    const left = h('span.left');
    const body = h('div.seats', { role: 'group', 'aria-label': name, onkeydown: (e) => this.#keys(e, body) });
    const details = h('details.row', {}, h('summary', {}, name, this.#access([r]), left, icon('down')), body, h('button.link', { type: 'button', 'data-key': 'row-view', hidden: true }));
    details.addEventListener('toggle', () => this.#openRow(r, details.open, body));
    this.rowSummaries.set(r, left);
    this.#countRow(r, left);
    return details;
  }

  #countRow(r, left) {
    const { first, count } = this.chart.rows[r];
    const free = this.range.leftInRow(r);
    const others = this.seats.state.subarray(first, first + count).includes(AVAILABLE);
    const none = others ? 'filter.outside' : this.range.omitsRows([r]) ? 'map.omitted' : 'map.sold_out';
    left.textContent = free && !this.sale.counts ? '' : this.words.text(free ? 'map.left_of' : none, { count: free, total: count });
  }

  #openRow(r, open, body) {
    if (!open) return this.#empty(body);
    if (body.hasChildNodes()) return;
    const { first, count } = this.chart.rows[r];
    for (let i = first; i < first + count; i++) body.append(this.#seat(i));
    const entry = body.querySelector('[aria-disabled=false]:not(.outside)') ?? body.querySelector('[aria-disabled=false]') ?? body.firstChild;
    if (entry) this.#enter(entry, first + [...body.children].indexOf(entry));
  }

  /** Removes the content of a closed section or row, and forgets its elements. */
  #empty(body) {
    for (const [i, button] of this.buttons) if (body.contains(button)) this.buttons.delete(i);
    for (const [r, left] of this.rowSummaries) if (body.contains(left)) this.rowSummaries.delete(r);
    body.replaceChildren();
  }

  // ---- seats

  #seat(i) {
    const button = h('button.seat', {
      type: 'button',
      tabIndex: -1,
      onclick: () => {
        this.#enter(button, i); // Safari does not focus a button that is clicked
        this.on.toggle(i);
      },
      onfocus: () => this.#focused(button, i),
      onblur: () => this.on.focus(-1),
    }, (this.chart.flags[i] & ACCESSIBLE) > 0 && icon('wheelchair'), this.chart.numbers[i]);
    this.buttons.set(i, button);
    this.#paint(i, button);
    return button;
  }

  #paint(i, button) {
    const mark = this.marks.get(i);
    const state = this.seats.state[i];
    const own = mark === 'selected' || mark === 'mine' || mark === 'booked';
    button.className = `seat is-${mark ?? STATES[state]}`;
    button.classList.toggle('outside', this.range.outside[i] === 1 && !own);
    button.setAttribute('aria-pressed', String(own));
    button.setAttribute('aria-disabled', String(state !== AVAILABLE && !own && mark !== 'dropped'));
    button.setAttribute('aria-label', this.#describe(i, mark, STATES[state]));
  }

  #describe(i, mark, state) {
    const { words } = this;
    const said = words.text(mark ? `seat.mark.${mark}` : `seat.state.${state}`);
    const price = words.price(this.on.price(i));
    const category = this.chart.categories[this.chart.category[i]].label;
    return words.list([words.text('seat.number', { number: this.chart.numbers[i] }), said, category, price, this.range.outside[i] === 1 && words.text('filter.outside'), ...words.flags(this.chart.flags[i])]);
  }

  /** Sets an additional description of a seat, for screen readers. @param {number} i @param {string} text */
  describe(i, text) {
    this.buttons.get(i)?.setAttribute('aria-description', text);
  }

  #focused(button, i) {
    this.#enter(button, i);
    this.on.focus(i);
  }

  /** Makes a seat the one of its row that Tab reaches. The next stop after it is the button for its view. */
  #enter(button, i) {
    const row = button.parentElement;
    for (const sibling of row.children) sibling.tabIndex = sibling === button ? 0 : -1;
    Object.assign(row.nextSibling, { hidden: !this.chart.viewOf(i), textContent: this.words.text('view.button', { number: this.chart.numbers[i] }), onclick: () => this.on.view(i) });
  }

  #keys(event, body) {
    const buttons = [...body.children];
    const at = buttons.indexOf(focusedBeside(body));
    const right = this.words.dir === 'rtl' ? -1 : 1;
    const to = { ArrowRight: at + right, ArrowDown: at + 1, ArrowLeft: at - right, ArrowUp: at - 1, Home: 0, End: buttons.length - 1 }[event.key];
    if (to === undefined || at < 0) return;
    event.preventDefault();
    buttons[Math.max(0, Math.min(buttons.length - 1, to))].focus();
  }

  // ---- updates

  /** @param {number[]} changed */
  update(changed) {
    for (const i of changed) {
      const button = this.buttons.get(i);
      if (button) this.#paint(i, button);
      this.stale.add(this.chart.section[i]);
    }
    if (changed.length) this.refresh();
  }

  /** Shows other prices, or another range of them. */
  reprice() {
    for (const [i, button] of this.buttons) this.#paint(i, button);
    this.sections.forEach((_, s) => this.stale.add(s));
    this.#refreshCounts();
  }

  /** @param {Map<number, string>} marks */
  mark(marks) {
    const touched = new Set([...this.marks.keys(), ...marks.keys()]);
    this.marks = marks;
    for (const i of touched) {
      const button = this.buttons.get(i);
      if (button) this.#paint(i, button);
    }
  }

  #refreshCounts() {
    for (const s of this.stale) this.#count(s, this.sections[s]);
    for (const [r, left] of this.rowSummaries) if (this.stale.has(this.chart.rows[r].section)) this.#countRow(r, left);
    this.stale.clear();
  }
}
