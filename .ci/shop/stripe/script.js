// A fake of the part of Stripe.js that the checkout uses. As at Stripe, the card is typed into a frame of another origin, and a wrong
// call throws. Such an error is also written to the console, because the checkout may catch it.
(() => {
  const ORIGIN = 'https://js.stripe.com';
  const [, RELEASE] = new URL(document.currentScript.src).pathname.split('/');

  /** https://docs.stripe.com/changelog/endive/2026-09-30/remove-elements-deferred-intent-payment-method-types */
  const METHODS = RELEASE === 'endive' ? 'allowedPaymentMethodTypes' : 'paymentMethodTypes';

  /** Stripe's test cards, and the tokens that package fakestripe knows them by. */
  const CARDS = { 4242424242424242: 'ctoken_card_visa', 4000000000009995: 'ctoken_card_chargeDeclinedInsufficientFunds', 4000002760003184: 'ctoken_card_authenticationRequired' };

  /** The capture method of Usher's payment intent, by the method's type. */
  const CAPTURE = { card: 'manual', klarna: 'manual', ideal: 'automatic', bancontact: 'automatic' };

  function need(holds, rule) {
    if (holds) return;
    console.error(`Stripe.js: ${rule}`);
    throw Object.assign(new Error(rule), { name: 'IntegrationError' });
  }

  function only(options, ...names) {
    for (const name of Object.keys(options)) need(names.includes(name), `there is no option ${name}`);
  }

  function frame(page, title, style) {
    const made = Object.assign(document.createElement('iframe'), { src: `${ORIGIN}/${page}`, title });
    made.style.cssText = `border: 0; color-scheme: light; ${style}`;
    return made;
  }

  /** Resolves with the next message of a frame. */
  function heardFrom(from) {
    return new Promise((resolve) => {
      addEventListener('message', function hear({ source, data }) {
        if (source !== from.contentWindow) return;
        removeEventListener('message', hear);
        resolve(data);
      });
    });
  }

  class PaymentElement {
    handlers = { ready: [], loaderror: [], change: [] };

    constructor(method) {
      this.method = method;
    }

    on(name, handler) {
      need(name in this.handlers && typeof handler === 'function', `cannot listen to ${name}`);
      this.handlers[name].push(handler);
      return this;
    }

    mount(node) {
      need(!this.destroyed && !this.frame, 'the element is destroyed, or mounted already');
      need(node instanceof HTMLElement && node.getRootNode() === document, 'an element must be mounted in the document, and not in a shadow root');
      if (this.method === window.stripeHasNotActivated) return this.handlers.loaderror.forEach((handler) => handler({ error: { message: 'not activated' } }));
      if (this.method !== 'card') return node.replaceChildren(`A fake of Stripe's form for ${this.method}`);
      this.frame = frame('card.html', 'Secure payment input frame', 'display: block; width: 100%; height: 96px');
      heardFrom(this.frame).then(() => {
        this.ready = true;
        this.handlers.ready.forEach((handler) => handler({ elementType: 'payment' }));
      });
      node.replaceChildren(this.frame);
    }

    destroy() {
      need(!this.destroyed, 'the element is destroyed already');
      this.destroyed = true;
      this.frame?.remove();
    }

    /** A frame that was moved in the page has reloaded, and lost what was typed. */
    number() {
      need(this.ready && this.frame.isConnected, 'the element is not mounted, or not ready');
      this.frame.contentWindow.postMessage('number', ORIGIN);
      return heardFrom(this.frame);
    }
  }

  class Elements {
    constructor(options) {
      only(options, 'mode', 'amount', 'currency', 'captureMethod', METHODS, 'appearance');
      need(options.mode === 'payment', 'mode must be payment');
      need(Number.isInteger(options.amount) && options.amount > 0, 'amount must be a whole number above 0');
      need(/^[a-z]{3}$/.test(options.currency), 'currency must be three letters in lower case');
      this.method = String(options[METHODS]);
      need(this.method in CAPTURE, `${METHODS} must be those of the payment intent, which has one`);
      need(options.captureMethod === CAPTURE[this.method], 'captureMethod must be that of the payment intent');
      only(options.appearance ?? {}, 'theme', 'variables', 'rules', 'labels');
      need([undefined, 'stripe', 'night', 'flat'].includes(options.appearance?.theme), 'there is no such theme');
    }

    update(options) {
      only(options, 'amount', 'currency');
      need(Number.isInteger(options.amount) && options.amount > 0, 'amount must be a whole number above 0');
      window.stripeWasAskedFor = { ...window.stripeWasAskedFor, ...options };
    }

    create(type) {
      need(type === 'payment', 'only a payment element can be made');
      need(!this.element || this.element.destroyed, 'there is a payment element already');
      return (this.element = new PaymentElement(this.method));
    }

    async submit() {
      need(this.element, 'there is no payment element');
      this.token = this.method === 'card' ? CARDS[(await this.element.number()).replaceAll(' ', '')] : `ctoken_${this.method}`;
      return this.token ? {} : { error: { type: 'validation_error', code: 'incomplete_number', message: 'Your card number is incomplete.' } };
    }
  }

  window.Stripe = (key, settings = {}) => {
    need(/^pk_test_\w+$/.test(key), 'the key must be a publishable one');
    only(settings, 'locale');
    need([undefined, 'auto', 'en', 'de', 'fr', 'es', 'ar'].includes(settings.locale), 'there is no such locale');
    let redirects = false;
    return {
      elements(options) {
        window.stripeWasAskedFor = { amount: options.amount, currency: options.currency };
        return new Elements(options);
      },

      async createConfirmationToken(options) {
        only(options, 'elements', 'params');
        const { elements } = options;
        need(elements instanceof Elements, 'elements must be what stripe.elements() returned');
        need(elements.token, 'elements.submit() must succeed first');
        need(!elements.element.destroyed, 'the element is destroyed');
        const id = elements.token;
        elements.token = undefined;
        redirects = elements.method !== 'card';
        return { confirmationToken: { id } };
      },

      async handleNextAction(options) {
        only(options, 'clientSecret');
        const [, intent] = /^(pi_\w+)_secret_\w+$/.exec(options.clientSecret) ?? [];
        need(intent, 'clientSecret must be that of a payment intent');
        if (redirects) return new Promise(() => location.assign(`${ORIGIN}/bank.html#${intent}`));
        const bank = frame(`bank.html#${intent}`, 'Your bank', 'position: fixed; z-index: 99; inset: 0; width: 100%; height: 100%');
        document.body.append(bank);
        const approved = await heardFrom(bank);
        bank.remove();
        if (approved) return { paymentIntent: { id: intent, status: 'requires_capture' } };
        return { error: { type: 'invalid_request_error', code: 'payment_intent_authentication_failure', message: 'We are unable to authenticate your payment method.' } };
      },
    };
  };
  window.Stripe.version = RELEASE === 'v3' ? 3 : RELEASE;
})();
