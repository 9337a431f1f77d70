import { button, fold } from '../elements/controls.js';
import { h } from '../elements/dom.js';
import { TicketsView } from './view.js';

/** The part of the first ticket that the door needs. */
const CODE = '.ticket.current .ticket-stub';

/** The buyer's tickets in the basket, for pages that show no <usher-tickets>. */
export class BasketTickets {
  #open = false;
  /** The selector of the tickets whose code is to be brought into sight, once they are rendered; '' for none. */
  #awaited = '';
  /** Whether the buyer has asked for their tickets. The checkout is then the sheet, even without a turn: the queue's would cover them. */
  inFront = false;

  /** @param {import('../checkout/basket.js').Basket} basket @param {HTMLElement} element  the checkout @param {AbortSignal} signal */
  constructor(basket, element, signal) {
    const { visit, checkout: c, host } = basket;
    const isNew = (booking) => booking.booking_id === c.booked?.booking_id;
    const shared = { element, frame: host.parentElement, say: (text, kind) => c.say(text, kind) };
    this.basket = basket;
    this.newest = new TicketsView(visit, { ...shared, only: isNew });
    this.others = new TicketsView(visit, { ...shared, only: (booking) => !isNew(booking) });
    visit.on('to-tickets', () => this.#show(), signal);
  }

  /** The page's own <usher-tickets>, unless it is hidden, as in a closed dialog. */
  get #visibleTicketsElement() {
    // Prefer checkVisibility: the content of a closed <details> still has client rects.
    return [...this.newest.wallet.elements].find((element) => element.checkVisibility?.() ?? element.getClientRects().length > 0);
  }

  /** Whether there is anything to show of earlier bookings. */
  get any() {
    return !this.others.empty && !this.#visibleTicketsElement;
  }

  /** Brings the buyer's tickets into sight, and gives them the focus. */
  #show() {
    const { basket } = this;
    const elsewhere = this.#visibleTicketsElement;
    if (!elsewhere) return this.#showEarlier();
    basket.sheet.open(false);
    elsewhere.shadowRoot.querySelector('h2')?.focus({ preventScroll: true });
    elsewhere.scrollIntoView();
    return elsewhere.shadowRoot.querySelector(CODE)?.scrollIntoView({ block: 'nearest' }); // the page's scroll padding keeps it above the sheet
  }

  async #showEarlier() {
    const { basket } = this;
    this.#open = true;
    this.inFront = true;
    basket.render();
    this.inFront = basket.sheet.docked;
    await basket.sheet.open();
    basket.host.querySelector('.tickets')?.querySelector('summary')?.focus({ preventScroll: true });
    basket.host.querySelector('.tickets')?.scrollIntoView({ block: 'nearest' });
    this.#awaited = '.tickets';
    this.reveal();
  }

  /** Scrolls to the code that the buyer waits for, if it is there. The basket calls it after each render. @param {boolean} [justBooked] */
  async reveal(justBooked) {
    const { host, sheet, checkout: c } = this.basket;
    if (justBooked) this.#awaited = '.confirmation';
    if (!(this.#awaited === '.tickets' ? this.#open : c.booked)) this.#awaited = '';
    const selector = this.#awaited && `${this.#awaited} ${CODE}`;
    if (!selector || !host.querySelector(selector)) return;
    this.#awaited = '';
    await sheet.atRest();
    host.querySelector(selector)?.scrollIntoView({ block: 'nearest' });
  }

  /** Gives the sheet back to the queue, or to the sale. */
  sheetClosed() {
    if (!this.inFront) return;
    this.inFront = false;
    this.#open = false;
    this.basket.render();
  }

  /** Returns the tickets that were just booked, or a button that leads to the page's <usher-tickets>. */
  booked() {
    const { words } = this.basket;
    const show = () => (this.#visibleTicketsElement ? this.#show() : this.basket.render()); // the page may have hidden it since
    return this.#visibleTicketsElement ? button('quiet', 'to-tickets', words.text('sheet.tickets'), show, { icon: 'ticket' }) : this.newest.render();
  }

  /** Returns the button that opens the bottom sheet at the buyer's tickets. It is shown when there is nothing to buy. */
  opener() {
    const { sheet, words, checkout: c } = this.basket;
    return sheet.docked && c.sale.state !== 'open' && this.any && this.others.count > 0 && button('primary.when-closed', 'open', words.text('sheet.tickets'), () => this.#showEarlier(), { icon: 'ticket' });
  }

  /** Returns the row that opens to the tickets of earlier bookings. Their codes are loaded when it does. */
  earlier() {
    const { words, checkout: c } = this.basket;
    if (!this.any) return null;
    const { count } = this.others;
    const ontoggle = ({ target }) => {
      if (target.open === this.#open || !target.isConnected) return;
      if (target.open) return void this.#showEarlier();
      this.#open = false;
      this.inFront = false;
      this.basket.render();
    };
    const title = count ? words.text(c.booked ? 'booking.other_tickets' : 'booking.all_tickets', { count }) : words.text('basket.title.tickets');
    return fold('tickets', 'tickets', title, { open: this.#open, ontoggle }, this.#open && h('div.folded', {}, this.others.render()));
  }
}
