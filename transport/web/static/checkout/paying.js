import { UsherError } from '../client/errors.js';
import { stageOf } from '../client/stage.js';
import { later } from '../elements/dom.js';
import { stageWords } from './payment.js';
import { Question, mayAskBuyer } from './question.js';
import { countPlaces, placesOf } from './standing.js';

/** The polling interval for an unfinished payment, in addition to live updates, in milliseconds. */
const POLL_INTERVAL_MS = 2000;

/** Pays for the hold, and follows the payment until its outcome is known. Invariant: the server is polled only in paying and late. */
export class Paying {
  /** @param {import('./checkout.js').Checkout} checkout */
  constructor(checkout) {
    this.checkout = checkout;
    this.question = new Question(checkout);
    this.timer = null;
    /** @type {"late"|"returning"|null} the stage that was announced last */
    this.lateStage = null;
  }

  /** Asks the form how the buyer pays, and books that way. @param {import('../pay/forms.js').PayForm} form */
  async collect(form) {
    const { checkout: c } = this;
    if (c.phase !== 'held' || c.busy || c.changing.pending || c.rise.blocks()) return undefined;
    // A code was typed but not applied. Apply it and stop, so that the buyer sees the new total before paying.
    if (c.voucher.untried) return c.voucher.apply();
    const details = c.details.check();
    if (!details) return undefined;
    let payment;
    let mistake = '';
    await c.act(null, async () => {
      if (form.mayBook) await c.confirmBuyer?.();
      try {
        payment = await form.collect(c.held.hold, details);
      } catch (error) {
        mistake = error.message;
      }
    });
    if (mistake) c.say(mistake, 'warn', true);
    if (!payment?.method) return c.ask(); // the shop may have booked the hold, even if its function threw
    return c.book(payment, details);
  }

  /**
   * Sends a stored payment request, and then shows the bank's challenge, if there is one.
   *
   * @param {import('./memory.js').Pending} pending
   */
  async pay(pending) {
    const { checkout: c } = this;
    this.stop();
    this.question.next = undefined;
    c.phase = 'paying';
    try {
      await c.act(pending, () => this.#send(pending), true);
    } finally {
      if (c.phase === 'paying' && c.held.hold && !this.timer) c.phase = 'held'; // no payment is in progress to be polled
      c.onChange();
    }
    this.question.show();
  }

  /** @param {import('./memory.js').Pending} pending */
  async #send(pending) {
    const { checkout: c } = this;
    const booking = await c.usher.book(pending.body, { idempotencyKey: pending.key });
    if (booking.status === 'paying') {
      c.held.renew(booking);
      this.question.next = booking.payment?.next;
      pending.keptForQuestion = mayAskBuyer(pending);
      this.wait();
    } else {
      this.#booked(booking);
      c.report('book', booking, booking.booking_id);
    }
  }

  /** Whether the buyer may have left a payment unfinished on another site. */
  get mayCancel() {
    const { busy, held } = this.checkout;
    return !busy && !this.question.isDue && Boolean(this.question.form?.redirects) && held.hold?.payment?.method === 'stripe';
  }

  /** Gives that payment up. Only the buyer can tell whether it is still going on, perhaps in the bank's app. */
  async cancel() {
    const { checkout: c } = this;
    const { hold } = c.held;
    if (!hold) return;
    this.question.forget(hold.hold_id);
    if (await c.act(null, () => c.usher.cancelPayment(hold))) await c.ask();
  }

  /** Handles an update of the hold. @param {{status: string, payment?: import('../usher.js').HoldPayment}} hold */
  handleHold(hold) {
    const { checkout: c } = this;
    const stage = stageOf(hold);
    const notice = stageWords(c.words, stage, hold.payment);
    if (stage === 'held' || stage === 'failed' || stage === 'refused') this.#stillHeld(notice);
    else if (stage === 'paying') this.wait();
    else if (stage === 'booked') this.#bookedBy(c.held.hold, notice);
    else if (stage === 'late' || stage === 'returning') this.#late(stage, notice);
    else c.ended(notice.text);
  }

  /** The seats are still held, and no payment is in progress. */
  #stillHeld(notice) {
    const { checkout: c } = this;
    this.stop();
    const news = c.phase !== 'held' || c.held.failure !== notice?.text;
    c.phase = 'held';
    c.held.failure = notice?.text;
    if (notice && news) c.sayOfPayment(notice);
  }

  /** The provider has not finished the payment. The seats stay held meanwhile. */
  wait() {
    this.#follow('paying', stageWords(this.checkout.words, 'paying'));
    this.question.show();
  }

  /** The hold is over, and its payment is not finished. @param {"late"|"returning"} stage */
  #late(stage, notice) {
    const { checkout: c } = this;
    if (c.phase !== 'late' || this.lateStage !== stage) c.announce(notice.text, true);
    this.lateStage = stage;
    this.#follow('late', notice);
  }

  /** Polls the hold, in addition to live updates. */
  #follow(phase, notice) {
    const { checkout: c } = this;
    c.phase = phase;
    if (notice && c.notice?.payment !== (notice.payment ?? notice.text)) c.notice = { ...notice, payment: notice.text };
    this.stop();
    this.timer = later(async () => {
      await c.ask();
      if (c.phase === phase && c.held.hold) this.#follow(phase, c.notice);
    }, POLL_INTERVAL_MS, c.signal);
  }

  /** Stops polling. */
  stop() {
    clearTimeout(this.timer);
    this.timer = null;
  }

  /** Shows the booking of a hold, then fetches its other fields, which the hold does not have. */
  async #bookedBy(hold, notice) {
    const { checkout: c } = this;
    const { seat_ids = [], areas, payment } = hold;
    const id = hold.booking_id ?? payment?.booking_id ?? '';
    this.#booked({ booking_id: id, seat_ids, areas, amount: payment?.amount }, notice);
    if (!id) return;
    /** @type {import('../usher.js').Booking} */
    let booking = { ...c.booking, hold_id: hold.hold_id, event_id: hold.event_id, status: 'booked' };
    try {
      booking = await c.usher.booking(id, { holderId: c.holderId });
      c.bookings.update(booking);
    } catch (error) {
      if (!(error instanceof UsherError)) throw error; // what is shown is correct, but incomplete
    }
    c.report('book', booking, id);
  }

  #booked(booking, notice = null) {
    const { checkout: c } = this;
    c.bookings.add(booking);
    // A payment whose response was lost is still stored, with the buyer's details.
    for (const pending of c.memory.unanswered) if (pending.kind === 'book' && pending.body.hold_id === c.held.hold?.hold_id) c.memory.deleteRequest(pending);
    c.dropHold();
    c.phase = 'booked';
    c.notice = notice;
    const { words } = c;
    const what = words.count(booking.seat_ids.length, countPlaces(placesOf(c.chart, booking.areas)));
    c.announce(words.sentences(words.text('booking.booked', { what }), notice?.text ?? words.text('booking.enjoy')));
  }
}
