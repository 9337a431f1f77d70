import { h } from '../elements/dom.js';
import { StripeForm } from './stripe.js';

/** @typedef {import('../../types/elements').Pay} Pay */
/** @typedef {import('../../types/elements').Payment} Payment */
/** @typedef {import('../usher.js').Hold} Hold */

/**
 * The part of the checkout in which a buyer says how to pay.
 *
 * @typedef {object} PayForm
 * @property {HTMLElement} element
 * @property {Pay} collect  is called when Book is pressed. It returns nothing if the
 *   shop has booked the hold. If it throws an Error, its message is shown to the buyer
 * @property {boolean} [redirects]  whether it may send the buyer to another site
 * @property {boolean} [mayBook]  whether the shop may book the hold in `collect`
 * @property {(hold: Hold|null) => void} [show]  is called at each change, with the hold that can be paid
 * @property {(next: NonNullable<import('../usher.js').HoldPayment['next']>) => Promise<boolean>} [next]  lets the buyer do what the
 *   provider asks for. It resolves with false if that could not be shown, and should be retried
 */

/** How long the sandbox's slow card takes, milliseconds. */
const SLOW_CARD = 12_000;

/**
 * Returns a key that changes whenever the element needs another payment form.
 *
 * @param {import('../elements.js').UsherCheckout} element
 */
export function payFormName(element) {
  return `${element.pay ? 'own' : methodOf(element)} ${element.stripeKey} ${element.stripeMethods}`;
}

const hasStripeKey = (element) => element.stripeKey.trim().startsWith('pk_');
const methodOf = (element) => element.payment.trim().toLowerCase() || (element.stripeKey ? 'stripe' : 'sandbox');

/** @param {import('../elements.js').UsherCheckout} element @param {import('../texts/words.js').Words} words @returns {PayForm} */
export function payForm(element, words) {
  if (element.pay) return ownForm(element, words);
  const method = methodOf(element);
  if (method === 'sandbox') return sandboxForm(words);
  if (method === 'none') return freeForm(words);
  if (method === 'stripe' && hasStripeKey(element)) return new StripeForm(element, words);
  return brokenForm(words, method === 'stripe' ? 'payment="stripe" needs stripe-key with the publishable key, pk_…' : `payment="${element.payment}" is neither sandbox nor stripe. For a custom payment method, set the pay property`);
}

/**
 * Returns the form that shows a bank's authentication challenge. That may be Stripe's even if another form is chosen, because the
 * page may have switched the payment method after a reload.
 *
 * @param {import('../elements.js').UsherCheckout} element @param {import('../texts/words.js').Words} words @param {PayForm} chosen @returns {PayForm}
 */
export function questionForm(element, words, chosen) {
  return !chosen.next && hasStripeKey(element) ? new StripeForm(element, words) : chosen;
}

/** @returns {PayForm} */
function sandboxForm(words) {
  const select = h('select', { id: 'payment' }, ...['succeed', 'decline', 'late'].map((value) => h('option', { value }, words.text(`sandbox.card.${value}`))));
  return {
    element: h('div.pay', {}, h('label', { for: 'payment' }, words.text('sandbox.label')), select, h('small', {}, words.text('sandbox.hint'))),
    collect: () => /** @type {Payment} */ ({ method: 'sandbox', ...(select.value !== 'succeed' && { outcome: select.value }), ...(select.value === 'late' && { delay_ms: SLOW_CARD }) }),
  };
}

/** Books only what is free, for which Usher accepts the sandbox from anybody. @returns {PayForm} */
function freeForm(words) {
  return {
    element: h('div'),
    collect(hold) {
      if (hold.amount?.amount > 0) throw new Error(words.text('payment.unavailable'));
      return { method: 'sandbox' };
    },
  };
}

/** The shop's own form and function. @returns {PayForm} */
function ownForm(element, words) {
  return {
    element: h('slot', { name: 'payment' }),
    mayBook: true,
    async collect(hold, details) {
      try {
        return await element.pay(structuredClone(hold), details);
      } catch (error) {
        // Only a plain Error was written for buyers: not a TypeError of fetch, nor a SyntaxError of a malformed response.
        if (error?.name === 'Error' && error.message) throw error;
        reportError(error);
        throw new Error(error?.name === 'UsherError' ? words.explain(error, true) : words.text('payment.unsure'), { cause: error });
      }
    },
  };
}

/** A placeholder for a form that the page has misconfigured. */
function brokenForm(words, mistake) {
  console.error(`usher-checkout: ${mistake}`);
  return {
    element: h('div'),
    collect() {
      throw new Error(words.text('payment.unavailable'));
    },
  };
}
