import { button, fold, icon } from '../elements/controls.js';
import { h } from '../elements/dom.js';

/** The basket's field for a voucher. It is built once, and so keeps what is being typed, and the caret. */
export class VoucherField {
  /** @param {import('./checkout.js').Checkout} checkout */
  constructor(checkout) {
    const { voucher, words } = checkout;
    this.checkout = checkout;
    /** @type {HTMLElement|null} */
    this.shown = null;
    this.input = h('input', {
      type: 'text', 'data-key': 'voucher', 'aria-label': words.text('basket.voucher_code'), 'aria-describedby': 'voucher-error', dir: 'auto',
      autocomplete: 'off', autocapitalize: 'characters', spellcheck: false, enterKeyHint: 'done', maxLength: 128,
      oninput: () => {
        const corrected = voucher.error;
        voucher.type(this.input.value);
        if (corrected) checkout.onChange();
      },
    });
    this.error = h('span.error', { id: 'voucher-error' });
    this.apply = button('quiet', 'voucher-apply', words.text('voucher.apply'), undefined, { type: 'submit' });
    const onsubmit = (e) => {
      e.preventDefault();
      voucher.apply();
    };
    this.box = fold('voucher', 'voucher-open', words.text('basket.have_voucher'), {}, h('form', { onsubmit }, this.input, this.apply, this.error));
  }

  /** @returns {HTMLElement|null} */
  view() {
    const { voucher } = this.checkout;
    const before = this.shown;
    this.shown = !voucher.offered ? null : voucher.code && !voucher.checking ? this.#applied() : this.#update();
    // The focus goes from Apply to Remove, and from there to the closed field.
    if (before?.matches(':focus-within') && (before === this.box) !== (this.shown === this.box)) {
      this.box.open = false;
      queueMicrotask(() => /** @type {HTMLElement} */ (this.shown?.querySelector('summary, button'))?.focus({ preventScroll: true }));
    }
    return this.shown;
  }

  #applied() {
    const { voucher, words, bill } = this.checkout;
    const name = words.text('basket.voucher', { code: bill?.discounts[0]?.voucher ?? voucher.code });
    return h('div.voucher.applied', {}, icon('tag'),
      h('span', {}, h('strong', {}, name), h(voucher.error ? 'span.error' : 'small', {}, voucher.error || voucher.saving())),
      button('link', 'voucher-remove', words.text('voucher.remove'), () => voucher.use('')));
  }

  #update() {
    const { text, code, error, checking } = this.checkout.voucher;
    if (this.input.value !== (text || code)) this.input.value = text || code;
    this.input.setAttribute('aria-invalid', String(error !== ''));
    this.apply.setAttribute('aria-disabled', String(checking)); // a disabled button would lose the focus
    this.box.open ||= text !== '' && error !== this.error.textContent;
    this.error.textContent = error;
    this.error.hidden = !error;
    return this.box;
  }
}
