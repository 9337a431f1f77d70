import { UsherError } from '../client/errors.js';

/** Errors which say that a code is of no use, whatever is selected. */
const INVALID_CODE_ERRORS = new Set(['unknown_voucher', 'voucher_used_up', 'voucher_expired']);

/** The buyer's voucher: what is typed into the field, and the code that is applied to the selection or the hold. */
export class Voucher {
  /** @param {import('./checkout.js').Checkout} checkout */
  constructor(checkout) {
    this.checkout = checkout;
    /** What is in the field. */
    this.text = '';
    /** What is wrong with the code, in words. */
    this.error = '';
    this.checking = false;
  }

  /** The code that is applied; '' if none is. */
  get code() {
    const { held, changing, choice } = this.checkout;
    return held.hold ? changing.draft?.voucher ?? held.voucher : choice.voucher;
  }

  /** Whether the buyer can enter or remove a voucher now. */
  get offered() {
    const { checkout: c } = this;
    const open = c.phase === 'choosing' ? c.isOpen() && (c.choice.total > 0 || c.sale.state === 'open') : c.changing.possible;
    return open && Boolean(c.event.has_vouchers || this.code || this.text);
  }

  /** Whether the field has a code that was not tried yet. */
  get untried() {
    return this.text.trim() !== '' && !this.error && !this.code;
  }

  /** @param {string} text */
  type(text) {
    this.text = text;
    this.error = '';
  }

  /** Checks what is typed, and applies it. */
  async apply() {
    const { checkout: c } = this;
    const code = this.text.trim();
    if (!code || this.checking) return;
    this.error = '';
    this.checking = true;
    c.onChange();
    try {
      // Quote the code without the selection, whose errors would hide the code's. With a hold, the change request checks the code.
      const result = c.held.hold ? null : await c.quoting.request({ voucher: code });
      if (this.text.trim() !== code) return;
      if (result instanceof UsherError && (INVALID_CODE_ERRORS.has(result.code) || result.status === 429)) return this.#fail(result);
      this.use(code);
      await (c.held.hold ? c.changing.settle() : c.quoting.ask());
      if (this.code && !this.error) c.announce(c.words.sentences(c.words.text('basket.voucher', { code }), this.saving()));
    } finally {
      this.checking = false;
      c.onChange();
    }
  }

  /** Applies a code without a check; '' removes the voucher. @param {string} code */
  use(code) {
    const { checkout: c } = this;
    const choice = c.held.hold ? c.changing.edit() : c.choice;
    if (!choice) return;
    choice.voucher = code;
    this.type('');
    c.onChange();
  }

  /** Returns what the applied voucher is worth, as a sentence. */
  saving() {
    const { bill, words, quoting } = this.checkout;
    const off = bill?.discounts[0];
    return off?.amount || (off && quoting.expectsPrice) ? words.text('voucher.saves', { amount: words.due(off.amount) }) : words.text('basket.voucher_hint');
  }

  /** Notes that the server has accepted the applied code. */
  accepted() {
    if (this.code) this.error = '';
  }

  /** Shows an error at the field if it is about the voucher. A rejected code stays in the field, to be corrected. @param {UsherError} error @returns {boolean} whether it is */
  rejected(error) {
    const { choice, changing, held } = this.checkout;
    if (!INVALID_CODE_ERRORS.has(error.code) && error.code !== 'voucher_too_small') return false;
    const from = changing.draft ?? choice;
    // Go back to the hold's own voucher, if any. Only the buyer removes that one, because doing so raises the price.
    if (INVALID_CODE_ERRORS.has(error.code) && from.voucher !== held.voucher) {
      this.text = from.voucher;
      from.voucher = held.voucher;
    }
    this.#fail(error);
    return true;
  }

  #fail(error) {
    this.error = this.checkout.words.explain(error);
    this.checkout.announce(this.error, true);
  }
}
