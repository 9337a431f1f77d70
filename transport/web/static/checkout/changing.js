import { UsherError } from '../client/errors.js';
import { later } from '../elements/dom.js';
import { Choice } from './choice.js';
import { BY_SELECTION } from './quoting.js';

/** A change is sent when the buyer has changed nothing for this time, milliseconds. Two quick taps then swap a seat in one step. */
const DEBOUNCE_MS = 400;

/**
 * Changes the hold. The buyer edits a draft, which is sent when they pause. The hold keeps its seats until the server has accepted
 * the draft, so one that breaks a rule can wait for the next tap. Invariant: there is a draft only in the phase held.
 */
export class Changing {
  /** The draft's keyOf() at the last sync, to detect edits. */
  #draftKey = '';
  /** @type {Promise<void>|null} */
  #sending = null;
  #timer;

  /** @param {import('./checkout.js').Checkout} checkout */
  constructor(checkout) {
    this.checkout = checkout;
    /** The edited contents of the hold; null if the buyer has made no change. @type {Choice|null} */
    this.draft = null;
    /** Whether the server has rejected the draft as it is. */
    this.stuck = false;
    /** The message that explains the rejection; '' if the voucher field shows it. */
    this.problem = '';
    /** Whether the draft was rejected only because prices have risen. accept() agrees to the new prices. */
    this.risen = false;
  }

  /** Whether the hold differs from what the buyer sees. */
  get pending() {
    return this.draft !== null;
  }

  /** Whether this page may change the hold. Without <usher-checkout> it may not: the shop's own basket may rely on the hold as it is. */
  get possible() {
    const { phase, held, visitor, sale } = this.checkout;
    return phase === 'held' && this.checkout.asks() && Boolean(held.hold.package || !(held.hold.items?.length > 1)) && visitor.mayBuy && !sale.over;
  }

  /** Returns the draft, for changing it; null if that is not possible now. */
  edit() {
    if (!this.possible || (this.checkout.busy && !this.#sending)) return null;
    return (this.draft ??= this.#holdAsChoice());
  }

  #holdAsChoice() {
    const { chart, seats, choice, held } = this.checkout;
    return Choice.ofHold(chart, seats, choice.most, held);
  }

  /** Drops a draft that is obsolete, and schedules an edited one to be sent. Checkout calls it after each change. */
  sync() {
    if (this.draft && (!this.possible || (!this.#sending && keyOf(this.draft) === keyOf(this.#holdAsChoice())))) this.draft = null;
    const key = this.draft ? keyOf(this.draft) : '';
    if (key === this.#draftKey) return;
    this.#draftKey = key;
    this.#setStuck(false);
    this.stop();
    const problem = this.draft && (this.checkout.season?.renewal.problem(this.draft) || (this.draft.total === 0 && this.checkout.words.text('change.empty')));
    if (problem) this.#setStuck(true, problem);
    else if (this.draft) this.#sendLater();
  }

  #setStuck(stuck, problem = '', risen = false) {
    Object.assign(this, { stuck, problem, risen });
  }

  #sendLater() {
    this.stop();
    this.#timer = later(() => this.settle(), DEBOUNCE_MS, this.checkout.signal);
  }

  stop() {
    clearTimeout(this.#timer);
  }

  /** Gives up the draft. */
  undo() {
    this.draft = null;
    this.checkout.voucher.accepted();
    this.checkout.changed(this.checkout.words.text('hold.held', { what: this.checkout.held.word() }));
  }

  /** Sends a draft that was stuck, by default at the event's new prices. */
  accept(reprice = true) {
    this.#setStuck(false);
    return this.settle(reprice);
  }

  /** Sends the draft now, and waits until the hold has it or the server has rejected it. @param {boolean} [reprice] */
  async settle(reprice = false) {
    const { checkout: c } = this;
    while (this.#sending || (this.draft && !this.stuck)) {
      if (!this.#sending && c.busy) return this.#sendLater();
      await (this.#sending ??= this.#send(reprice).finally(() => {
        this.#sending = null;
        c.onChange();
      }));
    }
    return undefined;
  }

  async #send(reprice) {
    const { checkout: c, draft } = this;
    const sent = keyOf(draft);
    const { seats, areas, voucher } = changeOf(draft);
    this.stop();
    await null; // edit() must see #sending while the checkout is busy
    await c.act(null, async () => {
      try {
        const change = { seats, areas, ...c.channel?.claim, ...(voucher !== c.held.voucher && { voucher }), ...(reprice && { reprice }) };
        const hold = await c.usher.changeHold(c.held.hold, change, { admissionToken: c.admission?.token() });
        if (keyOf(draft) === sent) this.draft = null;
        c.replaceHold(hold);
        this.draft?.own(c.held);
        c.voucher.accepted();
        c.announce(c.words.sentences(c.words.text('hold.held', { what: c.held.word() }), hold.amount && c.words.facts([c.words.text('basket.total'), c.words.money(hold.amount)])));
      } catch (error) {
        if (error instanceof UsherError && this.#canBeCorrected(error, sent)) return;
        // Drop the whole draft. Otherwise a buyer who swaps a seat for one that is taken would lose both.
        this.draft = null;
        if (error.code === 'stale_fencing_token' || error.code === 'hold_released') c.recheck(); // another tab may have changed it
        else if (error.code === 'seats_unavailable') c.say(c.words.sentences(c.words.explain(error), c.words.text('change.kept')), 'warn', true);
        else throw error;
      }
    });
  }

  /** Keeps a rejected draft if the buyer can correct it. @param {UsherError} error @param {string} sent */
  #canBeCorrected(error, sent) {
    const { checkout: c, draft } = this;
    if (!draft || keyOf(draft) !== sent) return error.outcome === 'not_applied'; // the draft has been edited or dropped since
    if (c.voucher.rejected(error)) {
      this.#setStuck(keyOf(draft) === sent);
      return true;
    }
    if (c.types.rejected(error)) return true; // the draft is sent again, and Rise asks before the payment
    const risen = error.code === 'prices_changed';
    if (!risen && !BY_SELECTION.has(error.code)) return false;
    this.#setStuck(true, c.words.explain(error), risen);
    c.announce(this.problem, true);
    if (risen) c.onDoubt();
    return true;
  }
}

/** Returns all that a draft has, in a fixed order. @param {Choice} draft */
function changeOf(draft) {
  const seats = /** @type {{seat_id: string}[]} */ (draft.places().filter((p) => p.seat_id));
  const areas = draft.standing.request().map((area) => ({ ticket_types: {}, ...area })); // an area that omits them keeps its types
  return { seats, areas: areas.sort((a, b) => (a.area_id < b.area_id ? -1 : 1)), voucher: draft.voucher };
}

const keyOf = (/** @type {Choice} */ draft) => JSON.stringify(changeOf(draft));
