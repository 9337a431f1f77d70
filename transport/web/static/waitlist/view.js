import { Finder } from '../checkout/finder.js';
import { button, dialog, field } from '../elements/controls.js';
import { focusAgain, h } from '../elements/dom.js';
import { AddressField } from '../guests/forms.js';
import { Waitlist } from './waitlist.js';

/** The waiting list in the basket: the form to join it, the buyer's place, and the words for an offer. */
export class WaitlistView {
  /** Whether the buyer has opened the form by its link. */
  #opened = false;

  /** @param {import('../checkout/basket.js').Basket} basket @param {HTMLElement} element  has the attribute `waitlist` @param {AbortSignal} signal */
  constructor(basket, element, signal) {
    const { visit, checkout } = basket;
    this.basket = basket;
    this.element = element;
    this.checkout = checkout;
    this.words = checkout.words;
    this.list = new Waitlist(checkout, visit.mine);
    /** A party is described like a search for the best seats. */
    this.finder = new Finder(checkout, () => {});
    this.finder.best.categories = this.list.categories();
    const follow = () => {
      const { entry } = this.list;
      if (entry) checkout.report('waitlist', entry, [entry.entry_id, entry.status, entry.ahead, entry.hold_id].join());
      if (this.list.waits) this.#opened = false;
    };
    visit.on('mine', follow, signal);
    visit.waitlist = this;
    signal.addEventListener('abort', () => visit.waitlist === this && (visit.waitlist = undefined));
    follow();
    /** Where the offer is sent. A shop can reach its buyers without it. */
    this.email = checkout.mail.toBuyer && !checkout.confirming?.needed && new AddressField(this.words, 'wait-email', checkout.guest?.email, Boolean(checkout.guest));
    const { party } = visit.intent;
    delete visit.intent.party;
    if (party) queueMicrotask(() => this.#join(party)); // the basket must be complete first
  }

  /** @param {import('../usher.js').WaitRequest} party */
  #join(party) {
    const email = this.email ? this.email.read() : '';
    if (email !== null) this.list.join({ ...party, ...(email && { email }) });
  }

  /** Returns the field that follows the form. Unlike the form, it is not rebuilt. */
  address() {
    return this.asks && this.email && this.email.element;
  }

  get #basketEmpty() {
    return this.checkout.phase === 'choosing' && this.checkout.choice.total === 0;
  }

  get joinable() {
    return this.#basketEmpty && this.list.mayJoin && this.element.getAttribute('waitlist')?.trim().toLowerCase() !== 'off';
  }

  /** Whether the form is shown, in place of the search for the best seats. A buyer who has tickets has come for those, and gets only a link. */
  get asks() {
    return this.joinable && (this.#opened || (this.checkout.sale.state === 'out' && this.checkout.tickets.length === 0));
  }

  /** Whether the waiting list is all that the buyer can do here. */
  get leads() {
    return this.checkout.sale.state === 'out' && (this.asks || (this.#basketEmpty && this.list.waits));
  }

  /** Whether the waiting list is shown even to a buyer whom the waiting room has not admitted. */
  get matters() {
    const queue = this.checkout.admission?.queue;
    const wanted = queue?.place?.events?.includes(this.checkout.event.event_id) ?? true;
    if (queue?.waits && queue.place.request && wanted && !this.list.waits && this.list.invitation === null) return false; // the queue has listButton()
    return this.list.waits || (this.joinable && this.checkout.sale.state === 'out');
  }

  /** @returns {string} the basket's title; '' if the waiting list has no say in it */
  title() {
    const { checkout: c, words } = this;
    if (c.phase === 'held' && (c.offer || c.requested)) return words.text('waitlist.offer', { what: c.held.word() });
    if (this.leads) return words.text(this.list.waits ? 'waitlist.waiting' : 'sale.title.out');
    return this.#basketEmpty && this.matters && !c.isOpen() && !this.basket.tickets.any ? words.text('waitlist.title') : '';
  }

  /** Returns the warning of an offer that lacks ticket types that the party asked for. */
  droppedTypes() {
    const { phase, offer, requested } = this.checkout;
    return phase === 'held' && (offer?.pricing ?? requested)?.types_dropped && h('p.notice.warn', {}, this.words.text('waitlist.types_dropped'));
  }

  /** Returns the buyer's position, for the head of the basket. */
  position() {
    return this.leads && this.list.waits && this.#position();
  }

  /** Returns the form, or the link that opens it. */
  form() {
    const { list, words, basket: { finder } } = this;
    if (this.asks) return this.#fields();
    const short = () => finder.offered && (finder.best.failed || list.categories(true).length < this.finder.best.categories.length);
    return this.joinable && (this.checkout.sale.state === 'out' || short()) && button('link', 'wait-open', words.text('waitlist.join'), () => this.#open(true), { icon: 'clock' });
  }

  /** Returns the buttons of the form. */
  buttons() {
    const { checkout: c, words } = this;
    return [
      button('primary.when-open', 'wait-join', words.text('waitlist.join'), () => this.#join(this.finder.best.party()), { disabled: c.busy }),
      this.#opened && button('quiet', 'wait-close', words.text('view.close'), () => this.#open(false)),
    ];
  }

  /** Returns the button that declines an offer. */
  decline() {
    const { checkout: c, words } = this;
    return button('quiet', 'decline', words.text('waitlist.decline'), () => this.confirm('decline', 'waitlist.decline', 'waitlist.decline_warning', 'cancel.keep', () => c.release()), { disabled: c.busy });
  }

  /** @param {boolean} open */
  #open(open) {
    const { quantity, category, together, accessible, companion, types } = this.basket.finder.best;
    this.finder.best.set({ quantity, category, together, accessible, companion, types });
    this.#opened = open;
    this.checkout.notice = null;
    this.checkout.onChange();
    this.basket.host.querySelector('.waitlist')?.scrollIntoView({ block: 'nearest' });
  }

  #fields() {
    const { list, words, finder } = this;
    const invitation = list.invitation !== null && h('input', { type: 'text', 'data-key': 'wait-invitation', value: list.invitation, autocomplete: 'off', spellcheck: false, oninput: (e) => (list.invitation = e.target.value) });
    return h('div.waitlist.finder', { role: 'group', 'aria-labelledby': 'wait-title' },
      h('h3', { id: 'wait-title' }, words.text('waitlist.title')),
      h('p.hint', {}, words.text(list.entry?.status === 'lapsed' ? 'waitlist.lapsed' : 'waitlist.hint')),
      ...finder.fields(list.most, this.checkout.chart.n > 0),
      invitation && field(words.text('queue.invitation'), invitation));
  }

  #position() {
    const { words, checkout: { chart }, list: { entry } } = this;
    const wanted = words.facts([words.text('booking.tickets', { count: entry.quantity }), chart.categories.find((c) => c.name === entry.category)?.label]);
    return h('p.countdown', {}, h('span.timer', {}, words.text('waitlist.position', { position: (entry.ahead ?? 0) + 1 })), h('span', {}, wanted));
  }

  /** Returns the explanation for a buyer who is on the list, and the button to leave it. */
  entry() {
    const { checkout: c, words, list } = this;
    if (!list.waits) return null;
    const time = new Intl.NumberFormat([words.lang, 'en'], { style: 'unit', unit: 'minute', unitDisplay: 'long', maximumFractionDigits: 1 }).format((c.event.hold_seconds ?? 480) / 60);
    return h(this.leads ? 'div.waitlist.stack' : 'div.waitlist.stack.card', {},
      !this.leads && h('h3', {}, words.text('waitlist.waiting')),
      !this.leads && this.#position(),
      h('p.hint', {}, words.sentences(words.text(c.mail.toBuyer && list.entry.email ? 'waitlist.how_mail' : 'waitlist.how', { time, email: list.entry.email }), c.event.waiting_room && words.text('waitlist.after_queue'))),
      c.visitor.mayBuy && h('div.leave', {}, button('link', 'wait-leave', words.text('waitlist.leave'), () => this.confirm('wait-leave', 'waitlist.leave', 'queue.leave_warning', 'queue.stay', () => list.waits && list.leave()), { disabled: c.busy })));
  }

  /**
   * Asks for confirmation, and then calls `act`. `key` identifies the button to refocus. `action`, `warning` and `keep` are text
   * keys.
   *
   * @param {string} key
   * @param {string} action
   * @param {string} warning
   * @param {string} keep
   * @param {() => unknown} act
   */
  confirm(key, action, warning, keep, act) {
    const { words, basket: { host } } = this;
    const box = dialog(host.parentElement, words, words.text(action), h('p', {}, words.text(warning)), h('div.actions', {},
      button('primary', 'keep', words.text(keep), () => box.close()),
      button('quiet.danger', 'confirm', words.text(action), () => {
        box.close();
        act();
      })));
    box.addEventListener('close', () => focusAgain(host, key));
  }
}
