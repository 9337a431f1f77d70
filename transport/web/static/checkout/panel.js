import { h } from '../elements/dom.js';
import { OrderForm } from '../order/form.js';
import { payForm, payFormName, questionForm } from '../pay/forms.js';
import { explainReturn } from '../pay/returning.js';
import { Sheet } from '../sheet/sheet.js';
import { Basket } from './basket.js';
import { waitsForTurn } from './precedence.js';

/** The inside of <usher-checkout>: the basket, and in it the form of the payment. */
export class CheckoutPanel {
  /** @param {import('../elements.js').UsherCheckout} element @param {HTMLElement} frame @param {import('../elements/visit.js').Visit} visit @param {AbortSignal} signal */
  constructor(element, frame, visit, signal) {
    this.element = element;
    this.frame = frame;
    this.visit = visit;
    this.signal = signal;
    this.box = frame.appendChild(h('section.panel.basket', { id: 'basket', 'aria-labelledby': 'basket-title' }));
    this.payment = h('div.payment');
    this.methods = h('slot', { name: 'payment-methods' });
    /** @type {import('../pay/forms.js').PayForm|undefined} */
    this.form = undefined;
    visit.on('link', () => this.#showTrouble(), signal);
    this.#showTrouble();
    signal.addEventListener('abort', () => {
      this.form?.show?.(null);
      delete element.dataset.phase;
      delete element.dataset.returned;
    });
    explainReturn(frame, visit, signal, (open) => element.toggleAttribute('data-returned', open));
    visit.openSale().then((open) => open && !signal.aborted && this.#open(signal));
  }

  /** Says why there is no basket, unless the map does. */
  #showTrouble() {
    if (this.basket) return;
    const trouble = !this.visit.has('map') && this.visit.trouble;
    this.element.toggleAttribute('data-empty', !trouble);
    if (trouble) this.box.replaceChildren(h('h2', { id: 'basket-title' }, trouble.title), h('p.hint', {}, trouble.text));
  }

  #open(signal) {
    const { visit } = this;
    const sheet = new Sheet(this.element, this.frame, visit, {
      rank: () => (waitsForTurn(visit) && !this.basket?.tickets.inFront ? 0 : 2),
      status: () => this.basket.status(),
      onDock: () => signal.aborted || this.#render(),
      onClose: () => this.basket.tickets.sheetClosed(),
    }, signal);
    this.order = new OrderForm(visit.checkout);
    this.basket = new Basket(this.box, visit, { element: this.element, payment: this.payment, sheet, signal, book: () => visit.checkout.paying.collect(this.form) });
    for (const topic of ['change', 'tickets']) visit.on(topic, () => this.#render(), signal);
    for (const topic of ['seats', 'areas']) visit.on(topic, () => this.basket.saleChanged(), signal);
    this.choosePayForm();
  }

  /** Applies the element's `payment`, `stripe-key`, `stripe-methods` and `pay`. */
  choosePayForm() {
    const name = payFormName(this.element);
    if (!this.basket || name === this.formName) return;
    this.formName = name;
    this.form?.show?.(null);
    this.form = payForm(this.element, this.visit.words);
    this.visit.checkout.paying.question.form = questionForm(this.element, this.visit.words, this.form);
    this.payment.replaceChildren(this.order.element, this.methods, this.form.element);
    this.#render();
  }

  #render() {
    const { checkout: c } = this.visit;
    const payable = (c.phase === 'held' || c.phase === 'paying') && c.visitor.mayBuy;
    this.element.dataset.phase = c.phase;
    if (waitsForTurn(this.visit)) this.visit.onsale.ensureQueue(this.visit, this.element, this.signal);
    this.element.toggleAttribute('data-empty', waitsForTurn(this.visit) && !this.basket.tickets.any && !this.basket.waitlist.matters);
    this.payment.hidden = !payable || (c.phase === 'paying' && !c.busy);
    this.form.show?.(payable ? c.held.hold : null); // it stays while a payment is in progress, for another attempt
    this.order.render(); // first, because the basket scrolls by the form's height
    this.basket.render();
  }
}
