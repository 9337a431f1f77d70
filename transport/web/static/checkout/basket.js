import { button, icon } from '../elements/controls.js';
import { Countdown, HURRY, untilSalesOpen } from '../elements/countdown.js';
import { every, fill, focusAgain, focusedKey, h, watchPress } from '../elements/dom.js';
import { venueFacts } from '../elements/venue.js';
import { signOut } from '../guests/signout.js';
import { HOUR } from '../texts/words.js';
import { BasketTickets } from '../tickets/inbasket.js';
import { WaitlistView } from '../waitlist/view.js';
import { actions } from './actions.js';
import { confirmation } from './confirmation.js';
import { Finder } from './finder.js';
import { Lines } from './lines.js';
import { displacedNotice } from './precedence.js';
import { problemView } from './problem.js';
import { VoucherField } from './voucherfield.js';

/** How much of the payment form a sheet shows when it opens, in CSS pixels. */
const PAYMENT_PEEK_PX = 120;

/**
 * The basket panel: shows the state of a Checkout and passes the buyer's actions on to it. It is rebuilt at every change, which is
 * rare. Only the countdown is updated in place. On a narrow screen it is a bottom sheet (`sheet.docked`), which shows only `head` and
 * `foot` while it is closed. A buyer's "turn" is their admission from the waiting room.
 */
export class Basket {
  /** @type {Countdown|null} */
  #countdown = null;
  /** @type {import('../queue/turn.js').Leave|undefined} */
  #leave;
  /** The phase and the notice at the last render, and whether a request or a claim has run since the one before. */
  #lastRender = { phase: '', notice: null, busy: false, holding: false };

  /**
   * @param {HTMLElement} host
   * @param {import('../elements/visit.js').Visit} visit
   * @param {object} o
   * @param {HTMLElement} o.element  the checkout
   * @param {HTMLElement} o.payment  the form of the payment. It is never rebuilt: a frame in it would lose the buyer's card
   * @param {import('../sheet/sheet.js').Sheet} o.sheet
   * @param {() => void} o.book
   * @param {AbortSignal} o.signal
   */
  constructor(host, visit, { element, payment, sheet, book, signal }) {
    const { checkout } = visit;
    this.host = host;
    this.visit = visit;
    this.checkout = checkout;
    this.words = checkout.words;
    this.sheet = sheet;
    this.payment = payment;
    this.book = book;
    this.lines = new Lines(checkout, (seat) => this.#show(seat));
    this.finder = new Finder(checkout, (seats) => this.#show(seats));
    this.tickets = new BasketTickets(this, element, signal);
    this.waitlist = new WaitlistView(this, element, signal);
    this.voucher = new VoucherField(checkout);
    this.head = h('div.head');
    this.above = h('div.piece');
    this.below = h('div.piece');
    this.foot = h('div.foot');
    this.details = h('div.details', {}, this.above, payment, this.below);
    host.replaceChildren(this.head, this.details, this.foot);
    this.isPressed = watchPress(host);
    this.due = false; // a render was postponed, because a button was being pressed or a <select> was open
    every(() => {
      if (this.due) this.render();
      this.#tick();
    }, 250, signal);
  }

  render() {
    const { checkout: c } = this;
    this.#lastRender.busy ||= c.busy;
    this.#lastRender.holding ||= c.phase === 'holding';
    // A rebuild would close an open <select>. :is() keeps the selector valid in browsers that lack :open.
    this.due = this.isPressed() || this.host.querySelector(':is(select:open)') !== null;
    if (this.due) return;
    const focused = focusedKey(this.host);
    const nextStep = this.host.dataset.phase !== c.phase && c.phase !== 'paying';
    this.host.dataset.phase = c.phase;
    this.host.setAttribute('aria-busy', String(c.busy));
    this.saleState = c.sale.state;
    this.saleShown = this.#saleKey();
    this.#countdown = this.#newCountdown();
    fill(this.head, this.#title(), this.#countdown?.element ?? this.waitlist.position(), this.#notice(), this.#saleEnded(), ...(this.visit.onsale?.turnNotices(this) ?? []), this.#presale(), this.waitlist.droppedTypes(), c.rise.text && h('p.notice.warn.rise', {}, c.rise.text), problemView(c));
    fill(this.above, c.season?.summary(this), c.phase === 'held' && c.requested && h('p.hint', {}, this.words.text('request.held')), this.#substitutions(), this.#seats(), this.#lost(), this.#alternatives(), this.lines.parts(), this.voucher.view());
    fill(this.below, this.tickets.earlier(), this.waitlist.entry(), this.finder.offered && !this.waitlist.asks && this.finder.form(), this.waitlist.form(), this.waitlist.address(), this.#showsTurn() && this.#endTurn(), ...this.#forGuests());
    fill(this.foot, this.lines.total() || this.#cheapest(), c.season?.renewal.actions(this) || actions(this));
    this.sheet.update();
    focusAgain(this.host, focused, !nextStep || this.sheet.docked);
    this.#reveal(Boolean(focused));
    this.#tick();
  }

  /** Returns the link that ends the buyer's turn. */
  #endTurn() {
    const { onsale, room, announce } = this.visit;
    this.#leave ??= new onsale.Leave(this.words, room.queue, announce, 'turn-');
    return this.#leave.render();
  }

  /** Returns the notice about presales, unless the queue has it. */
  #presale() {
    const { checkout: c, visit } = this;
    return c.isOpen() && c.phase === 'choosing' && (c.choice.total === 0 || c.sale.state === 'before') && visit.onsale?.channelNotice(visit);
  }

  /** Returns who buys, and who sells: a guest has no shop's page to tell them. */
  #forGuests() {
    const { visit, checkout: c } = this;
    if (!c.guest) return [];
    return [c.held.hold ? venueFacts(this.words, visit.venue) : (c.guest.email || c.tickets.length > 0) && signOut(visit)];
  }

  /** Brings the result of the buyer's last step into sight. @param {boolean} hasFocus */
  #reveal(hasFocus) {
    const { checkout: c, sheet } = this;
    const { phase, notice, busy, holding } = this.#lastRender;
    this.#lastRender = { phase: c.phase, notice: c.notice, busy: c.busy, holding: c.phase === 'holding' };
    const justHeld = (holding || (c.requested && (phase === 'choosing' || !phase))) && c.phase === 'held'; // another hold that is found after a reload must not move anything
    const warns = c.notice !== notice && c.notice?.kind === 'warn';
    const justBooked = phase !== c.phase && c.phase === 'booked';
    if (!sheet.docked) {
      if (justBooked) this.head.scrollIntoView({ block: 'nearest' });
      if ((hasFocus && warns) || (c.notice?.payment && c.notice.payment !== notice?.payment)) this.head.querySelector('.notice')?.scrollIntoView({ block: 'nearest' });
      if (justHeld) this.foot.scrollIntoView({ block: 'nearest' });
    } else if (justHeld || justBooked || (warns && (busy || holding))) {
      if (c.phase !== 'held' || justHeld) this.details.scrollTop = 0; // after a failed payment the buyer stays at the form
      if (justHeld) this.showPayment();
      else sheet.open();
    } else if (c.phase === 'choosing' && phase !== 'choosing' && phase !== 'holding' && !c.choice.again) sheet.open(false);
    this.tickets.reveal(justBooked);
  }

  /** Opens the sheet, and scrolls the top of the payment form into view, so that the Book button never appears without its form. */
  async showPayment() {
    await this.sheet.open();
    const form = this.payment.getBoundingClientRect();
    const hidden = form.top + Math.min(form.height, PAYMENT_PEEK_PX) - this.details.getBoundingClientRect().bottom;
    if (hidden > 0) this.details.scrollTop += hidden;
  }

  /** Shows seats on the map, which an open sheet would cover. @param {number|number[]} seats */
  #show(seats) {
    if (!this.visit.has('map')) return;
    if (this.checkout.phase === 'choosing' || typeof seats === 'number') this.sheet.open(false);
    this.visit.tell('show', seats);
  }

  /** Reports whether the basket shows the buyer's turn, because its sheet hides the queue. */
  #showsTurn() {
    return this.sheet.docked && this.checkout.phase === 'choosing' && this.visit.room?.queue.state === 'admitted';
  }

  /** Returns the text for the tab's title: the time left for the hold or the turn; '' if there is neither. @returns {string} */
  status() {
    const { checkout: c, words } = this;
    if (this.#hasHoldCountdown()) return words.facts([(c.offer || c.requested) && words.text('waitlist.offer_tab'), this.#countdown?.status]);
    const turn = c.phase !== 'booked' && this.visit.room?.queue.state === 'admitted';
    return turn ? words.facts([words.text('queue.title.admitted'), this.visit.onsale.turnCountdown(words, this.visit.room.queue, c.clock)?.time]) : '';
  }

  #title() {
    const { checkout: c, words } = this;
    const turn = this.#showsTurn() && c.choice.total === 0 && c.sale.state === 'open' && !this.finder.onlyStanding;
    const good = turn || c.phase === 'booked' || (c.phase === 'held' && (c.offer || c.requested));
    return h(good ? 'h2.good' : 'h2', { id: 'basket-title' }, good && icon('check'), turn ? words.text('queue.title.admitted') : c.season?.renewal.title || this.waitlist.title() || this.#titleText());
  }

  #titleText() {
    const { checkout: c, words } = this;
    switch (c.phase) {
      case 'holding': return words.text('basket.title.holding');
      case 'held': return words.text('basket.title.held', { what: c.held.word() });
      case 'paying': return words.text(c.busy ? 'basket.paying' : 'basket.title.waiting');
      case 'late': return words.text(c.held.stage === 'returning' ? 'basket.title.returning' : 'basket.title.late');
      case 'booked': return words.text('basket.title.booked');
      default:
        if ((!c.isOpen() && c.sale.state !== 'cancelled') || (this.tickets.inFront && c.sale.state === 'open' && c.choice.total === 0)) return words.text('basket.title.tickets');
        if (this.finder.onlyStanding) return words.text('best.only_standing');
        return c.choice.total ? words.text('basket.title.choice', { what: c.choosing.word() }) : c.sale.title();
    }
  }

  /** Updates the panel if the state of the sale has changed, and announces the new state if nothing is chosen yet. */
  saleChanged() {
    const { checkout: c } = this;
    const now = c.sale.state;
    if (this.saleShown === this.#saleKey()) return;
    if (c.phase === 'choosing' && c.choice.total === 0 && this.saleState !== now && this.saleState) c.announce(now === 'open' ? this.words.text('sale.opened') : this.words.sentences(c.sale.title()));
    if (this.saleState === now) this.render();
    else c.onChange(); // the state decides whether the queue leads
  }

  /** Returns a fingerprint of all that the basket shows about the sale, to detect changes. */
  #saleKey() {
    const { checkout: { sale }, finder: { best } } = this;
    return [sale.state, sale.hint(), best.seatsLeft, best.areas(), this.checkout.seats.known, this.finder.offered && this.visit.showsSections()].join();
  }

  /** Reports whether a countdown runs: the time left to book, or for the payment. */
  #hasHoldCountdown() {
    const { phase, busy, held: { hold } } = this.checkout;
    return phase === 'held' || (phase === 'paying' && !busy && Boolean(hold?.expires_at));
  }

  /** Returns the countdown of the hold, of the payment, of the opening of sales, or of the turn; null if none runs. */
  #newCountdown() {
    const { checkout: c, words } = this;
    if (c.phase === 'choosing' && c.isOpen() && c.sale.state === 'before') return untilSalesOpen(words, () => c.sale.opensIn);
    if (!this.#hasHoldCountdown()) return this.#showsTurn() ? this.visit.onsale.turnCountdown(words, this.visit.room.queue, c.clock, true) : null;
    const paying = c.phase === 'paying';
    const { expires_at } = c.held.hold;
    return new Countdown(words, {
      text: words.text(paying ? 'payment.timer' : 'hold.timer'), label: words.text(paying ? 'payment.timer_label' : 'hold.timer_label'),
      left: () => c.clock.left(c.held.hold?.expires_at ?? expires_at), // the hold may be extended while a render has to wait
      deadline: true, whole: (c.event.hold_seconds ?? 480) * 1000,
      button: !paying && c.visitor.mayBuy && c.held.extendable && !c.held.hold.renewal && c.clock.left(expires_at) <= HOUR && this.#button('extend', words.text('hold.extend'), () => c.extend(), 'link'),
    });
  }

  #tick() {
    const { checkout: c } = this;
    this.#countdown?.tick();
    if (this.saleState) this.saleChanged(); // time and the map's zoom change it without a message
    if (!this.#hasHoldCountdown()) return;
    const left = c.clock.left(c.held.hold.expires_at);
    if (c.phase === 'held' && left < HURRY && this.warned !== c.held.hold.expires_at) {
      this.warned = c.held.hold.expires_at;
      if (left > 0) c.announce(this.words.text('hold.last_minute'), true);
    }
    // The server should report the end first, over the live connection: so wait half a second.
    if (left === 0 && this.asked !== c.held.hold.expires_at) {
      this.asked = c.held.hold.expires_at;
      setTimeout(() => c.ranOut(), 500);
    }
  }

  #notice() {
    const { checkout: c, words } = this;
    if (displacedNotice(this.visit) && !this.tickets.inFront) return false; // open tickets hide the queue
    if (c.notice?.intent && c.confirming?.offered) {
      return h('div.notice.warn.problem', {}, h('p', {}, words.sentences(c.notice.text, words.text('guest.may_help'))),
        this.#button('confirm-open', words.text('guest.confirm'), () => c.confirming.open(c.intent), 'link'));
    }
    if (c.notice && !(c.changing.stuck && c.notice.kind === 'info')) return h(`p.notice.${c.notice.kind}`, {}, c.notice.text);
    return c.choice.lost.size > 0 && this.sheet.docked && h('p.notice.warn.when-closed', {}, words.text('choice.taken', { seats: words.together(c.chart, [...c.choice.lost.keys()]) }));
  }

  /** Says that sales have ended, or that the event is cancelled, while the title is about the buyer's seats. */
  #saleEnded() {
    const { phase, choice, sale, booked } = this.checkout;
    const matters = sale.state === 'cancelled' ? phase !== 'choosing' && !booked : sale.state === 'over' && choice.total > 0;
    return matters && h('p.notice.warn', {}, this.words.sentences(sale.title()));
  }

  /** Returns the lowest price, which a closed sheet shows where the total will be. */
  #cheapest() {
    const price = this.sheet.docked && this.finder.offered && !this.waitlist.asks && !this.checkout.choice.again && this.finder.best.cheapest();
    return price && h('p.cheapest.when-closed', {}, h('span', {}, ...this.words.marked('filter.from', { low: this.words.money(price) }, (low) => h('strong', {}, low)), ...this.words.priceNotes(price, false).map((note) => h('span', {}, note))));
  }

  /** Lists the seats that replaced wanted ones. */
  #substitutions() {
    const lines = this.checkout.phase === 'held' ? this.checkout.held.instead() : [];
    return lines.length > 0 && h('div.notice.info.instead', {}, ...lines.map((text) => h('p', {}, text)));
  }

  #seats() {
    const { checkout: c } = this;
    if (c.phase === 'booked') return confirmation(c, this.lines, this.tickets.booked());
    const { seats, places: standing, editable } = c.contents;
    if (seats.length === 0 && standing.size === 0) {
      const hint = c.phase === 'choosing' && !this.waitlist.leads && !this.waitlist.asks && (c.isOpen() || c.sale.state === 'cancelled') && c.choice.lost.size === 0 && !c.choice.again && (c.sale.hint() || this.#howToChoose());
      return hint && h('p.hint', {}, hint);
    }
    return this.lines.list(seats, standing, editable);
  }

  #howToChoose() {
    const { words, checkout: { least, most } } = this;
    if (!this.visit.has('map') || !this.finder.best.seatsLeft) return '';
    const range = least === most ? 'exactly' : least > 1 ? 'between' : 'up_to';
    return words.sentences(words.text(this.visit.showsSections() ? `basket.hint.${range}` : `basket.pick.${range}`, { least, count: most }), words.text('basket.hint.list'),
      this.checkout.event.pair_companions && this.finder.best.hasCompanion && words.text('error.companion_needs_accessible'));
  }

  #lost() {
    const { checkout: c, words } = this;
    if (c.choice.lost.size === 0) return null;
    const { chart } = c;
    const line = (i) => h('li', {}, h('s', {}, words.shortPlace(chart, i)), ' ', h('small', {}, words.text('seat.mark.lost')));
    return h('div.lost', {}, h('h3', {}, words.text('basket.lost')), h('ul', {}, ...[...c.choice.lost.keys()].map(line)));
  }

  #alternatives() {
    const { checkout: c, words } = this;
    const offers = c.choice.alternatives.filter((a) => a.length > 0);
    if (offers.length === 0 && c.choice.suggested.length === 0) return null;
    const name = (ids) => words.together(c.chart, c.chart.seatsOf(ids));
    const take = (choose) => () => {
      choose();
      this.#show([...c.choice.selection]);
    };
    const instead = c.choice.suggested.length > 0 && this.#button('suggested', words.text('basket.take_instead', { seats: name(c.choice.suggested.map((s) => s.got)), wanted: name(c.choice.suggested.map((s) => s.wanted)) }), take(() => c.choosing.takeSuggested()), 'quiet');
    return h('div.offers', {}, h('h3', {}, words.text('basket.offers')), instead, ...offers.map((ids, k) => this.#button(`offer-${k}`, words.text('basket.take', { seats: name(ids) }), take(() => c.choosing.takeAlternative(ids)), 'quiet')));
  }

  #button(key, text, onclick, kind) {
    return button(kind, key, text, onclick, { disabled: this.checkout.busy });
  }
}
