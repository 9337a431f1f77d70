import { button, checkbox, dialog } from '../elements/controls.js';
import { focusAgain, focusedKey, h } from '../elements/dom.js';
import { whereIs } from './card.js';
import { refundsOf, refundWords } from './receipt.js';
import { refundView } from './receiptview.js';

/** The dialog that asks which tickets to give back or to cancel, and says what that means for the buyer's money. */
export class ReturnForm {
  #body = h('form.stack.return-form', { onsubmit: (e) => this.#submit(e) });
  #error = '';
  /** The server's previews of a cancellation, once they have arrived. `of` stands for the tickets and their bookings. @type {{of?: string, bookings?: Awaited<ReturnType<import('./wallet.js').Wallet['previewCancel']>>}} */
  #preview = {};

  /**
   * @param {import('./view.js').TicketsView} view
   * @param {import('./wallet.js').Way} way
   * @param {string} key  of the button that gets the focus back
   * @param {import('./view.js').SeasonNight} [night]
   */
  constructor(view, way, key, night) {
    const { visit } = view;
    this.view = view;
    this.wallet = view.wallet;
    this.words = visit.words;
    this.way = way;
    this.night = night;
    const tickets = view.returnable(way, this.night);
    /** @type {Set<string>} by ticket_id. A single ticket need not be chosen. */
    this.chosen = new Set(tickets.length === 1 ? [tickets[0].ticket_id] : []);
    this.dialog = dialog(view.frame, this.words, this.words.text(way === 'cancel' ? 'cancel.title' : 'resale.title'), night && h('p', {}, this.words.event(night)), this.#body);
    const closed = new AbortController();
    this.dialog.addEventListener('close', () => {
      closed.abort();
      view.refocus(key);
    });
    visit.on('tickets', () => this.#render(), closed.signal);
    this.#render();
    this.#body.querySelector('input').focus();
  }

  /** @returns {string} e.g. `2 seats and one place` */
  #what() {
    const seats = this.view.returnable(this.way, this.night).filter((t) => t.seat_id && this.chosen.has(t.ticket_id)).length;
    return this.words.count(seats, this.chosen.size - seats);
  }

  #render() {
    const { wallet, words, view, way } = this;
    if (wallet.busy) return this.#body.querySelectorAll('button, input').forEach((control) => control.toggleAttribute('disabled', true));
    const tickets = view.returnable(way, this.night);
    if (tickets.length === 0 && !this.#error) return this.dialog.close();
    this.chosen = new Set(tickets.map((t) => t.ticket_id).filter((id) => this.chosen.has(id)));
    const { chosen } = this;
    const choose = (some) => (on) => {
      for (const { ticket_id } of some) chosen[on ? 'add' : 'delete'](ticket_id);
      this.#error = '';
      this.#render();
    };
    const line = (t) => checkbox(`return-${t.ticket_id}`, h('span.spread', {}, h('span.where', {}, whereIs(view.visit, t), h('small', {}, words.facts([t.name, words.name('type', t.ticket_type)]))), h('span.price', {}, words.money(t.price))), chosen.has(t.ticket_id), choose([t]));
    const [terms, submit] = way === 'cancel' ? this.#cancelWords() : this.#resaleWords(tickets);
    const focused = focusedKey(this.#body);
    this.#body.replaceChildren(...[
      h('fieldset', {}, h('legend', {}, words.text(way === 'cancel' ? 'cancel.which' : 'resale.which')), ...tickets.map(line),
        tickets.length > 1 && checkbox('return-all', words.text('cancel.all'), chosen.size === tickets.length, choose(tickets))),
      h('ul.notice.info.terms', {}, ...terms.filter(Boolean).map((text) => h('li', {}, text))),
      this.#error && h('p.notice.warn', { role: 'alert' }, this.#error),
      h('div.actions', {},
        button('primary', way === 'cancel' ? 'cancel-now' : 'give-back-now', submit, null, { type: 'submit', disabled: chosen.size === 0 }),
        button('quiet', 'return-not', words.text('cancel.keep'), () => this.dialog.close())),
    ].filter(Boolean));
    return focusAgain(this.#body, focused);
  }

  /** @returns {[terms: (string|Node)[], button: string]} */
  #cancelWords() {
    const { words, chosen } = this;
    this.#updatePreview();
    const { bookings = [] } = this.#preview;
    const refund = bookings.length === 1 && bookings[0].refund > 0 ? { amount: bookings[0].refund, currency: bookings[0].currency } : null; // each booking has its own
    const key = chosen.size === 0 ? 'cancel.submit' : refund ? 'cancel.submit_refund' : 'cancel.submit_some';
    const refunds = bookings.map((preview) => refundView(words, preview, bookings.length > 1 ? preview.booking.code : ''));
    return [[words.text('cancel.final'), ...refunds], words.text(key, { what: this.#what(), amount: words.money(refund) })];
  }

  /** Asks for a new preview if the choice or a booking has changed. Without a preview the form names no amount, and still works. */
  async #updatePreview() {
    const of = JSON.stringify(this.wallet.byBooking(this.chosen));
    if (of === this.#preview.of) return;
    this.#preview = { of };
    const bookings = await this.wallet.previewCancel(this.chosen).catch(() => []);
    if (of !== this.#preview.of || bookings.length === 0 || !this.dialog.open) return;
    this.#preview = { of, bookings };
    this.#render();
  }

  /** @param {import('../usher.js').Ticket[]} tickets @returns {[terms: string[], button: string]} */
  #resaleWords(tickets) {
    const { words, chosen, wallet } = this;
    const ledgers = wallet.byBooking(new Set(tickets.map((t) => t.ticket_id))).map(([booking]) => booking.ledger);
    const paid = tickets.some((t) => t.price?.amount > 0);
    const fees = ledgers.some((ledger) => ledger?.balance?.fees > 0);
    const inFull = !ledgers.some((ledger) => ledger?.charged_back); // a chargeback may replace the refund
    return [
      [words.text('resale.terms'), paid && words.sentences(words.text('resale.refund'), inFull && words.text('resale.its_price'), fees && words.text('resale.fees'))],
      words.text(chosen.size ? 'resale.submit' : 'resale.title', { what: this.#what() }),
    ];
  }

  /** @param {SubmitEvent} event */
  async #submit(event) {
    event.preventDefault();
    const { wallet, words, way, chosen } = this;
    if (wallet.busy) return;
    const what = this.#what();
    const earlier = wallet.bookings.flatMap((booking) => refundsOf(booking)).map((entry) => entry.at);
    const error = await wallet.giveUp(way, chosen);
    if (error) this.#error = words.explain(error);
    if (error && this.dialog.open) {
      this.#render();
      return focusAgain(this.#body, 'return-not');
    }
    this.dialog.close();
    if (error) return this.view.say(this.#error, 'warn');
    const refunds = wallet.bookings.flatMap((booking) => refundsOf(booking).filter((entry) => !earlier.includes(entry.at)).map((entry) => refundWords(words, booking, entry)));
    return this.view.say(way === 'cancel' ? words.sentences(words.text('cancel.done', { what }), ...refunds) : words.text('resale.done', { what }), 'info');
  }
}
