import { h } from '../elements/dom.js';
import { refundOf, sizeOf } from './refund.js';

/** The form to cancel seats of one booking: which ones, and the refund. Its input is kept when the basket is rebuilt. */
export class CancelForm {
  /** @param {import('./checkout.js').Checkout} checkout @param {() => void} onChange */
  constructor(checkout, onChange) {
    this.checkout = checkout;
    this.words = checkout.words;
    this.onChange = onChange;
    this.#close();
  }

  #close() {
    this.id = '';
    /** @type {Set<string>} */
    this.seats = new Set();
    /** @type {Map<string, number>} by area */
    this.places = new Map();
  }

  /** Returns the form if it is open for this ticket, else the button that opens it; null if the buyer may not cancel. @param {import('./refund.js').Ticket} ticket @returns {HTMLElement|null} */
  of(ticket) {
    if (!this.checkout.visitor.mayCancel) return null;
    return this.id === ticket.booking_id ? this.#form(ticket) : this.#button(`cancel-${ticket.booking_id}`, this.words.text('cancel.open'), 'link', () => this.#open(ticket));
  }

  #open(ticket) {
    this.#close();
    this.checkout.notice = null;
    this.id = ticket.booking_id;
    if (ticket.seats.length === 1 && !ticket.areas) this.seats.add(ticket.seats[0]); // nothing to choose
    this.onChange();
    this.form?.querySelector('input')?.focus();
  }

  /** @returns {import('./refund.js').Part} */
  part(ticket) {
    const areas = (ticket.areas ?? []).map(({ area_id }) => ({ area_id, quantity: this.places.get(area_id) ?? 0 })).filter((a) => a.quantity > 0);
    return { seatIds: ticket.seats.filter((id) => this.seats.has(id)), areas };
  }

  #form(ticket) {
    const { checkout: c, words } = this;
    const part = this.part(ticket);
    const { seats, places } = sizeOf(part);
    const amount = words.money(refundOf(c.prices, ticket, part));
    const text = seats + places ? words.text(amount ? 'cancel.submit_refund' : 'cancel.submit_some', { what: words.count(seats, places), amount }) : words.text('cancel.submit');
    const all = ticket.seats.length + (ticket.areas?.length ?? 0) > 1 && this.#button('cancel-all', words.text('cancel.all'), 'link', () => this.#all(ticket));
    this.form = h('form.cancel-form', { id: 'cancel-form', 'aria-label': words.text('cancel.title'), onsubmit: (e) => this.#submit(e, ticket) },
      h('fieldset', {}, h('legend', {}, words.text('cancel.which')), ...ticket.seats.map((id) => this.#seat(id)), ...(ticket.areas ?? []).map((a) => this.#area(a)), all),
      h('div.actions', {}, h('button.primary', { type: 'submit', 'data-key': 'cancel-now', disabled: c.busy || seats + places === 0 }, text), this.#button('cancel-not', words.text('cancel.keep'), 'quiet', () => this.#leave())),
    );
    return this.form;
  }

  #seat(id) {
    const { chart, words } = this.checkout;
    const i = chart.indexOf(id);
    const box = h('input', { type: 'checkbox', 'data-key': `cancel-seat-${id}`, checked: this.seats.has(id), onchange: () => this.#tick(id, box.checked) });
    return h('label', {}, box, ' ', i < 0 ? id : words.place(chart, i), i >= 0 && h('span.price', {}, words.money(this.checkout.prices.seat(i))));
  }

  #area({ area_id, quantity }) {
    const { chart, words } = this.checkout;
    const name = chart.areas.find((a) => a.id === area_id)?.name ?? area_id;
    const options = Array.from({ length: quantity + 1 }, (_, n) => h('option', { value: String(n), selected: n === (this.places.get(area_id) ?? 0) }, n === 0 ? words.text('cancel.no_places') : words.number(n)));
    const select = h('select', { 'data-key': `cancel-area-${area_id}`, onchange: () => { this.places.set(area_id, Number(select.value)); this.onChange(); } }, ...options);
    return h('label', {}, h('bdi', {}, name), ' ', select);
  }

  #tick(id, on) {
    if (on) this.seats.add(id);
    else this.seats.delete(id);
    this.onChange();
  }

  #all(ticket) {
    this.seats = new Set(ticket.seats);
    this.places = new Map((ticket.areas ?? []).map((a) => [a.area_id, a.quantity]));
    this.onChange();
  }

  #leave() {
    this.#close();
    this.onChange();
  }

  async #submit(event, ticket) {
    event.preventDefault();
    if (await this.checkout.cancel(ticket, this.part(ticket))) this.#leave();
  }

  #button(key, text, kind, onclick) {
    return h(`button.${kind}`, { type: 'button', 'data-key': key, disabled: this.checkout.busy, onclick }, text);
  }
}
