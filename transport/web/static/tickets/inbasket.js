import { button, fold } from '../elements/controls.js';
import { h } from '../elements/dom.js';
import { TicketsView } from './view.js';

/** The buyer's tickets in the basket, for pages that show no <usher-tickets>. */
export class BasketTickets {
  #open = false;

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

  /** Scrolls the page to the tickets, and gives them the focus. */
  #show() {
    const { basket } = this;
    const elsewhere = this.#visibleTicketsElement;
    this.#open ||= !elsewhere;
    basket.render();
    basket.sheet.open(false);
    const start = elsewhere?.shadowRoot.querySelector('h2') ?? basket.host.querySelector('[data-key=tickets]');
    start?.focus({ preventScroll: true });
    (elsewhere ?? start)?.scrollIntoView();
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
    const show = () => {
      this.#open = true;
      this.basket.render();
      sheet.open();
    };
    return sheet.docked && c.sale.state !== 'open' && this.any && this.others.count > 0 && button('primary.when-closed', 'open', words.text('sheet.tickets'), show, { icon: 'ticket' });
  }

  /** Returns the row that opens to the tickets of earlier bookings. Their codes are loaded when it does. */
  earlier() {
    const { words, checkout: c } = this.basket;
    if (!this.any) return null;
    const { count } = this.others;
    const ontoggle = ({ target }) => {
      if (target.open === this.#open || !target.isConnected) return;
      this.#open = target.open;
      this.basket.render();
      if (this.#open) this.basket.host.querySelector('.tickets')?.scrollIntoView({ block: 'nearest' });
    };
    const title = count ? words.text(c.booked ? 'booking.other_tickets' : 'booking.all_tickets', { count }) : words.text('basket.title.tickets');
    return fold('tickets', 'tickets', title, { open: this.#open, ontoggle }, this.#open && h('div.folded', {}, this.others.render()));
  }
}
