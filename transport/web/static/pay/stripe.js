import { h } from '../elements/dom.js';
import { CARD, methodsFor } from './methods.js';
import { expectReturn } from './returning.js';

/** Stripe allows its script to be loaded only from here. */
const SCRIPT = 'https://js.stripe.com/v3/';

/** What an amount is multiplied by where Stripe does not count in the minor units of ISO 4217. engine/payment/stripe/units.go does the same. */
const UNITS = { ISK: 100, UGX: 100, MGA: 0.01 };

/** @param {import('../event/money.js').Money} money */
const inStripeUnits = ({ amount, currency }) => ({ amount: Math.round(amount * (UNITS[currency] ?? 1)), currency: currency.toLowerCase() });

/**
 * Returns the name of the Elements option that limits the payment methods. From the Stripe.js release "Endive" on, the old name
 * throws.
 * @param {number|string} version  of Stripe.js: 3, or the name of a release. Those are in alphabetical order
 */
const methodsOption = (version) => (typeof version === 'string' && version >= 'endive' ? 'allowedPaymentMethodTypes' : 'paymentMethodTypes');

/** Errors whose messages Stripe writes for buyers, in their language. */
const FOR_BUYERS = ['card_error', 'validation_error'];

/** @type {Promise<void>|undefined} */
let loading;

/** Returns Stripe's function: the page's own, or that of the script, which is loaded when it is first needed. */
async function loadStripe() {
  const page = /** @type {any} */ (globalThis);
  if (page.Stripe) return page.Stripe;
  loading ??= new Promise((resolve, reject) => {
    const script = h('script', { src: SCRIPT, onload: () => resolve(), onerror: () => {
      script.remove();
      loading = undefined;
      reject(new Error(`${SCRIPT} cannot be loaded`));
    } });
    document.head.append(script);
  });
  await loading;
  return page.Stripe;
}

/**
 * Stripe's Payment Element. The card goes from its frame to Stripe, and Usher gets a confirmation token. Stripe's script cannot work in a
 * shadow root, so the form is a child of the element, and is shown in a slot.
 *
 * Each method gets an Element of its own. An Element has one capture method for all its types, and Stripe requires both to match the
 * payment. A method that the account cannot use then also leaves the others working.
 */
export class StripeForm {
  /** @param {import('../elements.js').UsherCheckout} host @param {import('../texts/words.js').Words} words */
  constructor(host, words) {
    this.host = host;
    this.words = words;
    this.key = host.stripeKey.trim();
    /** What Stripe's script returns for the key. @type {any} */
    this.stripe = undefined;
    this.trouble = h('p.notice.warn', { hidden: true });
    this.method = CARD;
    this.redirects = Boolean(host.stripeMethods.trim());
    this.choices = h('fieldset.ways', { hidden: true });
    this.element = h('div', {}, this.choices, this.trouble, h('slot', { name: 'stripe' }));
    /** The form, for as long as a hold can be paid. @type {{due: import('../event/money.js').Money, place: HTMLElement, mounted?: Promise<void>, elements?: any, card?: any, failed?: boolean}|null} */
    this.form = null;
  }

  /** Shows the form for a hold. When the hold is changed, the card stays as it was typed. @param {import('../usher.js').Hold|null} hold */
  show(hold) {
    const due = hold?.amount?.amount > 0 ? hold.amount : null;
    if (due && this.form) {
      if (due.amount !== this.form.due.amount) this.form.elements?.update(inStripeUnits(due));
      this.form.due = due;
      return;
    }
    this.#offer(due ? methodsFor(this.host.stripeMethods, due.currency) : []);
    this.#replaceForm(due);
  }

  /** @param {import('./methods.js').Method[]} methods */
  #offer(methods) {
    if (!methods.includes(this.method)) this.method = CARD;
    const choose = (method) => {
      this.method = method;
      this.#replaceForm(this.form.due);
    };
    this.choices.hidden = methods.length < 2;
    if (this.choices.hidden) return;
    this.choices.replaceChildren(h('legend', {}, this.words.text('payment.method')), ...methods.map((method) => h('label.check', {},
      h('input', { type: 'radio', name: 'stripe-method', checked: method === this.method, onchange: () => choose(method) }),
      method.name ?? this.words.text('payment.card'))));
  }

  /** @param {import('../event/money.js').Money|null} due */
  #replaceForm(due) {
    this.form?.card?.destroy();
    this.form?.place.remove();
    this.trouble.hidden = true;
    this.form = due && { due, place: this.host.appendChild(h('div', { slot: 'stripe' })) };
    if (due) this.form.mounted = this.#mount(this.form);
  }

  /** @param {string} forCard  the key of the text */
  #whyFailed(forCard) {
    return this.method === CARD ? this.words.text(forCard) : this.words.text('payment.method_unavailable', { name: this.method.name });
  }

  async #load() {
    const Stripe = await loadStripe();
    this.stripe ??= Stripe(this.key, { locale: this.words.lang.split('-')[0] });
    return Stripe;
  }

  async #mount(form) {
    const fail = (error) => {
      console.error('usher-checkout: Stripe:', error?.message);
      form.failed = true;
      if (form !== this.form) return;
      this.trouble.textContent = this.#whyFailed('payment.not_loaded');
      this.trouble.hidden = false;
    };
    try {
      const { version } = await this.#load();
      if (form !== this.form) return;
      // The capture method and payment method types must match those of the payment that Usher creates.
      form.elements = this.stripe.elements({
        mode: 'payment', ...inStripeUnits(form.due), captureMethod: this.method.capture, [methodsOption(version)]: [this.method.type],
        appearance: { theme: this.host.looks.dark ? 'night' : 'stripe' },
      });
      form.card = form.elements.create('payment');
      form.card.on('loaderror', ({ error }) => fail(error));
      form.card.mount(form.place);
    } catch (error) {
      fail(error);
    }
  }

  /** @param {import('../usher.js').Hold} hold @returns {Promise<import('./forms.js').Payment>} */
  async collect(hold) {
    if (!(hold.amount?.amount > 0)) return { method: 'stripe', payment_method: 'pm_none' }; // Usher does not call Stripe for a free booking
    if (this.form?.failed) this.#replaceForm(hold.amount); // another try
    this.show(hold);
    const { form, method } = this;
    if (!form.card) await form.mounted; // no other await: wallets open only in direct response to a click
    if (form.failed) throw new Error(this.#whyFailed('payment.unavailable'));
    await this.#answer(() => form.elements.submit());
    const { confirmationToken } = await this.#answer(() => this.stripe.createConfirmationToken({ elements: form.elements }));
    const redirect = method !== CARD && { payment_method_type: method.type, return_url: expectReturn(hold.event_id, this.host.stripeReturnUrl.trim()) };
    return { method: 'stripe', confirmation_token: confirmationToken.id, ...redirect };
  }

  /** Returns Stripe's result, or throws an Error for the buyer. @param {() => Promise<any>} call */
  async #answer(call) {
    let answer;
    try {
      answer = await call();
    } catch (error) {
      answer = { error };
    }
    if (!answer.error) return answer;
    if (FOR_BUYERS.includes(answer.error.type)) throw new Error(answer.error.message);
    console.error('usher-checkout: Stripe:', answer.error.message);
    throw new Error(this.words.text('payment.unavailable'));
  }

  /** Shows the bank's authentication challenge, or leaves for the bank's site. The outcome comes from Usher. @param {{client_secret?: string}} next */
  async next({ client_secret }) {
    try {
      await this.#load(); // after a reload the script may not be here yet
      if (client_secret) await this.stripe.handleNextAction({ clientSecret: client_secret });
    } catch (error) {
      console.error('usher-checkout: Stripe:', error?.message);
    }
    return Boolean(this.stripe);
  }
}
