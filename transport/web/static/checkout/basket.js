import { focusAgain, focusedKey, h } from '../elements/dom.js';
import { minutes } from '../event/clock.js';
import { CancelForm } from './cancelform.js';
import { Finder } from './finder.js';
import { show, sum } from '../event/money.js';
import { countPlaces, placesOf } from './standing.js';
import { countdown } from '../queue/queuewords.js';
import { countWord, flagWords, together } from '../texts/words.js';

/** A countdown with less time left than this is highlighted, milliseconds. */
const HURRY = 60_000;

/**
 * The basket panel: shows the state of a Checkout and passes on what is pressed. It is rebuilt at every change, which is
 * rare. Only the countdown is updated in place.
 */
export class Basket {
  /**
   * @param {HTMLElement} host
   * @param {import('./checkout.js').Checkout} checkout
   * @param {(seat: number) => void} onShow
   */
  constructor(host, checkout, onShow) {
    this.host = host;
    this.checkout = checkout;
    this.onShow = onShow;
    this.payment = 'succeed';
    this.finder = new Finder(checkout);
    this.cancelling = new CancelForm(checkout, () => this.render());
    this.due = false; // something changed while a button was pressed
    setInterval(() => {
      if (this.due) this.render();
      this.#tick();
    }, 250);
  }

  render() {
    const { checkout: c } = this;
    // A button that is replaced while it is pressed gets no click.
    this.due = this.host.querySelector(':is(button, input, summary):active') !== null;
    if (this.due) return;
    const focused = focusedKey(this.host);
    this.host.dataset.phase = c.phase;
    this.host.setAttribute('aria-busy', String(c.busy));
    this.host.replaceChildren(
      ...[this.#title(), this.#counts() && this.#countdown(), this.#opening(), this.#notice(), this.#instead(), this.#seats(), this.#lost(), this.#alternatives(), this.#again(), this.#total(), this.#payment(), this.#actions(), this.#routing(), this.#finder(), this.#tickets()].filter(Boolean),
    );
    focusAgain(this.host, focused);
    this.#tick();
  }

  #title() {
    const { checkout: c } = this;
    if (c.phase === 'choosing' && !c.isOpen() && c.sale.state !== 'cancelled') return h('h2', { id: 'basket-title' }, 'Your tickets');
    const text = { choosing: c.choice.total ? `Your choice: ${countWord(c.choice.selection.size, c.choice.standing.total)}` : c.sale.title(), holding: 'Holding your seats…', held: `Held for you: ${c.held.word()}`, paying: c.busy ? 'Paying…' : 'Waiting for your payment', late: c.held.stage === 'returning' ? 'Your money is on its way back' : 'Looking for your payment', booked: 'You are going!' }[c.phase];
    return h('h2', { id: 'basket-title' }, text);
  }

  /** Updates the panel if the state of the sale has changed, and announces the new state if nothing is chosen yet. */
  saleChanged() {
    const { checkout: c } = this;
    const now = c.sale.state;
    if (this.saleShown === now + c.sale.hint()) return;
    if (c.phase === 'choosing' && c.choice.total === 0 && this.saleState !== now && this.saleState) c.announce(now === 'open' ? 'There are seats to choose from.' : `${c.sale.title()}.`);
    this.render();
  }

  /** Returns the countdown until sales open. Null if it is not needed, or if the waiting room shows one. */
  #opening() {
    const { checkout: c } = this;
    this.saleState = c.sale.state;
    this.saleShown = this.saleState + c.sale.hint();
    this.opens = null;
    if (c.phase !== 'choosing' || !c.isOpen() || this.saleState !== 'before') return null;
    this.opens = h('span.timer', { role: 'timer', 'aria-label': 'Until sales open' });
    return h('p.countdown.opening', {}, this.opens, h('span', {}, 'until sales open'));
  }

  /** Reports whether a countdown runs: the time left to book, or for the payment. */
  #counts() {
    const { phase, busy, held: { hold } } = this.checkout;
    return phase === 'held' || (phase === 'paying' && !busy && Boolean(hold?.expires_at));
  }

  #countdown() {
    const paying = this.checkout.phase === 'paying';
    this.timer = h('span.timer', { role: 'timer', 'aria-label': paying ? 'Time left for your payment' : 'Time left to book' });
    this.fill = h('span');
    const extend = !paying && this.checkout.visitor.mayBuy && this.#button('extend', 'More time', () => this.checkout.extend(), 'quiet');
    return h('div.countdown', {}, this.timer, h('span', {}, paying ? 'left for your payment' : 'left to book'), extend, h('span.meter', { 'aria-hidden': 'true' }, this.fill));
  }

  #tick() {
    const { checkout: c } = this;
    if (c.sale.over && this.saleState && this.saleState !== c.sale.state) return this.saleChanged();
    if (this.opens) {
      if (c.sale.opensIn === 0) return this.saleChanged();
      this.opens.textContent = countdown(c.sale.opensIn);
    }
    if (!this.#counts() || !this.timer) return;
    const left = c.clock.left(c.held.hold.expires_at);
    this.timer.textContent = minutes(left);
    this.timer.classList.toggle('hurry', left < HURRY);
    this.fill.style.width = `${Math.min(100, (100 * left) / ((c.event.hold_seconds ?? 480) * 1000))}%`;
    if (c.phase === 'held' && left < HURRY && this.warned !== c.held.hold.expires_at) {
      this.warned = c.held.hold.expires_at;
      if (left > 0) c.announce('Less than a minute left to book your seats.', true);
    }
    // The server should report the end first, over the live connection: so wait half a second.
    if (left === 0 && this.asked !== c.held.hold.expires_at) {
      this.asked = c.held.hold.expires_at;
      setTimeout(() => c.ranOut(), 500);
    }
  }

  #notice() {
    const { notice } = this.checkout;
    return notice && h(`p.notice.${notice.kind}`, {}, notice.text);
  }

  /** Lists the seats that replaced wanted ones. */
  #instead() {
    const lines = this.checkout.phase === 'held' ? this.checkout.held.instead() : [];
    return lines.length > 0 && h('div.notice.info.instead', {}, ...lines.map((text) => h('p', {}, text)));
  }

  /** Shows the allocation pattern that the server's router chose, and the reason. */
  #routing() {
    const { held: { hold }, phase } = this.checkout;
    return phase === 'held' && hold.routing && h('p.routing', {}, `${hold.routing.pattern.replaceAll('_', ' ')}: ${hold.routing.because}`);
  }

  #finder() {
    const { checkout: c } = this;
    return c.phase === 'choosing' && c.isOpen() && c.choice.total === 0 && c.sale.state === 'open' && this.finder.categories.length > 0 && this.finder.form();
  }

  #seats() {
    const { checkout: c } = this;
    if (c.phase === 'booked') return this.#confirmation();
    const [seats, standing] = c.choice.total ? [[...c.choice.selection], c.choice.standing.chosen] : [c.held.seats, c.held.places];
    if (seats.length === 0 && standing.size === 0) {
      return c.phase === 'choosing' && (c.isOpen() || c.sale.state === 'cancelled') && c.choice.lost.size === 0 && !c.choice.again.length && h('p.hint', {}, c.sale.hint() || `Pick a section to come closer, then ${this.#howMany()}. Prefer a list? It is just below.`);
    }
    return h('ul.chosen', {}, ...seats.map((i) => this.#line(i, c.choice.selection.has(i))), ...this.#places(standing, c.choice.total > 0));
  }

  #howMany() {
    const { least, most } = this.checkout;
    if (least === most) return most === 1 ? 'your seat' : `${most} seats`;
    return `${least > 1 ? least : 'up'} to ${most} seats`;
  }

  /** @param {Map<number, number>} standing */
  #places(standing, removable) {
    const { checkout: c } = this;
    return [...standing].map(([k, n]) => {
      const { name, category } = c.chart.areas[k];
      const swatch = h('span.swatch', { 'aria-hidden': 'true' });
      swatch.style.backgroundColor = c.chart.categories[category].color;
      const price = c.priceIn(k);
      return h('li', {},
        swatch,
        h('span.where', {}, h('strong', {}, name), h('small', {}, `standing, ${countWord(0, n)}`)),
        h('span.price', {}, show(price && { ...price, amount: price.amount * n })),
        removable && h('button.remove', { type: 'button', 'data-key': `fewer-${k}`, 'aria-label': `One place fewer in ${name}`, disabled: c.busy, onclick: () => c.choosing.addPlaces(k, -1) }, '−'),
      );
    });
  }

  #line(i, removable) {
    const { checkout: c } = this;
    const { chart } = c;
    const category = chart.categories[chart.category[i]];
    const swatch = h('span.swatch', { 'aria-hidden': 'true' });
    swatch.style.backgroundColor = category.color;
    const where = `${chart.sections[chart.section[i]].name} · row ${chart.rows[chart.row[i]].name} · seat ${chart.numbers[i]}`;
    const details = [category.name, ...flagWords(chart.flags[i])].join(', ');
    return h('li', {},
      swatch,
      h('button.where', { type: 'button', 'data-key': `show-${i}`, title: 'Show on the map', onclick: () => this.onShow(i) }, h('strong', {}, where), h('small', {}, details)),
      h('span.price', {}, show(c.priceOf(i))),
      removable && h('button.remove', { type: 'button', 'data-key': `remove-${i}`, 'aria-label': `Remove ${where}`, disabled: c.busy, onclick: () => c.choosing.toggle(i) }, '×'),
    );
  }

  #lost() {
    const { checkout: c } = this;
    if (c.choice.lost.size === 0) return null;
    const { chart } = c;
    const line = (i) => h('li', {}, h('s', {}, `${chart.sections[chart.section[i]].name} · row ${chart.rows[chart.row[i]].name} · seat ${chart.numbers[i]}`), ' ', h('small', {}, 'taken by someone else'));
    return h('div.lost', {}, h('h3', {}, 'No longer available'), h('ul', {}, ...[...c.choice.lost.keys()].map(line)));
  }

  #alternatives() {
    const { checkout: c } = this;
    const offers = c.choice.alternatives.filter((a) => a.length > 0);
    if (offers.length === 0 && c.choice.suggested.length === 0) return null;
    const name = (ids) => together(c.chart, c.chart.seatsOf(ids));
    const instead = c.choice.suggested.length > 0 && this.#button('suggested', `Take ${name(c.choice.suggested.map((s) => s.got))} instead of ${name(c.choice.suggested.map((s) => s.wanted))}`, () => c.choosing.takeSuggested(), 'quiet');
    return h('div.offers', {}, h('h3', {}, 'Free seats nearby'), instead, ...offers.map((ids, k) => this.#button(`offer-${k}`, `Take ${name(ids)}`, () => c.choosing.takeAlternative(ids), 'quiet')));
  }

  #again() {
    const { checkout: c } = this;
    if (c.phase !== 'choosing' || c.choice.again.length === 0 || c.choice.total > 0 || c.sale.over) return null;
    return this.#button('again', 'Choose the same seats again', () => c.choosing.choose(c.choice.again), 'quiet');
  }

  #total() {
    const { checkout: c } = this;
    const [seats, standing] = c.choice.total ? [[...c.choice.selection], c.choice.standing.chosen] : c.phase === 'booked' ? [[], new Map()] : [c.held.seats, c.held.places];
    if (seats.length === 0 && standing.size === 0) return null;
    const { amount, price } = (!c.choice.total && c.held.hold) || {};
    const part = (name, text) => h('p.part', {}, h('span', {}, name), h('span', {}, text));
    if (amount) {
      return h('div', {},
        ...(price?.fees ?? []).map((fee) => part(fee.name, show(fee.amount))),
        ...(price?.discounts ?? []).map((off) => part(`Voucher ${off.voucher}`, `− ${show(off.amount)}`)),
        h('p.total', {}, h('span', {}, 'Total'), h('strong', {}, show(amount))),
      );
    }
    const total = sum([...seats.map((i) => c.prices.seat(i)), ...[...standing].flatMap(([k, n]) => Array(n).fill(c.prices.area(k)))]);
    return total && h('p.total', {}, h('span', {}, c.event.fees ? 'Total before fees' : 'Total'), h('strong', {}, total.map(show).join(' + ')));
  }

  #payment() {
    if (this.checkout.phase !== 'held' || !this.checkout.visitor.mayBuy) return null;
    const option = (value, text) => h('option', { value, selected: this.payment === value }, text);
    const select = h('select', { id: 'payment', 'data-key': 'payment', onchange: () => (this.payment = select.value) }, option('succeed', 'Test card that works'), option('decline', 'Test card that is declined'), option('late', 'Test card that takes its time'));
    return h('div.pay', {}, h('label', { for: 'payment' }, 'Pay with'), select, h('small', {}, 'No real money moves here.'));
  }

  #actions() {
    const { checkout: c } = this;
    if (!c.visitor.mayBuy) return null;
    const box = (...buttons) => h('div.actions', {}, ...buttons);
    // In a long basket the total is out of sight, and with fees it is not the sum of the prices.
    if (c.phase === 'held') return box(this.#button('book', c.held.hold.price?.fees ? `Book for ${show(c.held.hold.amount)}` : 'Book now', () => c.book(this.#method()), 'primary'), this.#button('release', 'Release', () => c.release(), 'quiet'));
    if (c.phase === 'choosing' && c.choice.total) return box(this.#button('hold', `Hold ${countWord(c.choice.selection.size, c.choice.standing.total)}`, () => c.holdSeats(), 'primary'), this.#button('clear', 'Clear', () => c.choosing.clear(), 'quiet'));
    if (c.phase === 'paying' && !c.busy) return box(h('button.primary', { type: 'button', disabled: true }, 'Paying…'), this.#button('release', 'Stop and release', () => c.release(), 'quiet'));
    if (c.phase === 'late') return c.held.stage === 'returning' && box(this.#button('leave', 'Choose other seats', () => c.leave(), 'primary'));
    if (c.phase === 'holding' || c.phase === 'paying') return box(h('button.primary', { type: 'button', disabled: true }, c.phase === 'paying' ? 'Paying…' : 'Holding…'));
    if (c.phase === 'booked' && c.isOpen() && !this.cancelling.id) return box(this.#button('more', 'Choose more seats', () => c.chooseMore(), 'quiet'));
    return null;
  }

  #method() {
    return this.payment === 'succeed' ? { method: 'sandbox' } : { method: 'sandbox', outcome: this.payment, ...(this.payment === 'late' ? { delay_ms: 12_000 } : {}) };
  }

  #confirmation() {
    const { booking, chart, tickets } = this.checkout;
    const seats = chart.seatsOf(booking.seat_ids);
    const ticket = tickets.find((t) => t.booking_id && t.booking_id === booking.booking_id);
    return h('div.confirmation', {},
      h('ul.chosen', {}, ...seats.map((i) => this.#line(i, false)), ...this.#places(placesOf(chart, booking.areas), false)),
      booking.amount && h('p.total', {}, h('span', {}, 'Paid'), h('strong', {}, show(booking.amount))),
      booking.refunded && h('p.total.back', {}, h('span', {}, 'Refunded'), h('strong', {}, show(booking.refunded))),
      booking.booking_id && h('p.reference', {}, 'Booking ', h('code', {}, booking.booking_id)),
      this.#numbers(booking.tickets ?? []),
      ticket && this.cancelling.of(ticket),
    );
  }

  /** Lists the numbers that are printed on the tickets. */
  #numbers(tickets) {
    const { chart } = this.checkout;
    const where = (t) => (t.seat_id ? together(chart, chart.seatsOf([t.seat_id])) || t.seat_id : chart.areas.find((a) => a.id === t.area_id)?.name ?? t.area_id);
    return tickets.length > 0 && h('details.numbers', { open: this.numbersOpen, ontoggle: (e) => (this.numbersOpen = e.target.open) }, h('summary', {}, tickets.length === 1 ? 'One ticket' : `${tickets.length} tickets`), h('ul', {}, ...tickets.map((t) => h('li', {}, h('span', {}, where(t)), ' ', h('code', {}, t.ticket_id)))));
  }

  #tickets() {
    const { checkout: c } = this;
    const shown = c.phase === 'booked' ? c.booking?.booking_id : '';
    const others = c.tickets.filter((t) => !t.booking_id || t.booking_id !== shown);
    if (others.length === 0 || c.event.refunds) return null; // all bookings of such an event are cancelled
    const standing = (t) => (t.areas ?? []).map((a) => `${a.area_id} × ${a.quantity}`);
    const line = (t) => h('li', {}, h('span', {}, [...t.seats, ...standing(t)].join(', ')), t.booking_id && this.cancelling.of(t));
    return h('details.tickets', { open: this.ticketsOpen, ontoggle: (e) => (this.ticketsOpen = e.target.open) }, h('summary', {}, `Your ${shown ? 'other ' : ''}tickets for this event (${others.reduce((n, t) => n + t.seats.length + countPlaces(placesOf(c.chart, t.areas)), 0)})`), h('ul', {}, ...others.map(line)));
  }

  #button(key, text, onclick, kind) {
    return h(`button.${kind}`, { type: 'button', 'data-key': key, disabled: this.checkout.busy, onclick }, text);
  }
}
