import { UsherError, isUnknown } from '../client/errors.js';
import { currentHold } from '../client/kept.js';
import { Bookings } from './bookings.js';
import { Changing } from './changing.js';
import { Choice } from './choice.js';
import { Choosing } from './choosing.js';
import { Contents } from './contents.js';
import { Held } from './held.js';
import { KeptChoice } from './keptchoice.js';
import { Memory } from './memory.js';
import { Paying } from './paying.js';
import { NO_MAIL } from '../guests/mail.js';
import { Details } from '../order/details.js';
import { Prices } from '../event/prices.js';
import { Quoting } from './quoting.js';
import { Recovery } from './recovery.js';
import { Rise } from './rise.js';
import { Sale } from '../event/sale.js';
import { Types } from './types.js';
import { Voucher } from './voucher.js';
import { changeWords } from '../event/settings.js';
import { Visitor } from '../event/visitor.js';

/** @typedef {{kind: "info"|"warn", text: string, ifWarned?: Notice|null, intent?: Intent, payment?: string}} Notice  `payment` is the part of `text` that says how a payment went. `ifWarned` takes its place beside the warning of a rise. `intent` is what a network's share has prevented */
/** @typedef {import('../guests/confirming.js').Intent} Intent */

/** The most seats in one order, unless the event allows fewer, or its smallest claim or a whole table has more. */
const DEFAULT_MAX_SEATS = 8;
/** The longest time that a hold can be extended to, seconds. */
const MAX_HOLD_SECONDS = 3600;

/** Errors after which the hold does not exist any more. */
const HOLD_ENDED_ERRORS = new Set(['hold_expired', 'unknown_hold', 'stale_fencing_token', 'payment_declined']);
/** Errors that the page could have foreseen, if it had the event's current settings. */
const STALE_SETTINGS_ERRORS = new Set(['event_cancelled', 'not_on_sale', 'unknown_package', 'claim_size', 'limit_exceeded', 'confirmation_required', 'admission_required']);

/**
 * One buyer's purchase, from choosing seats to the booking. Draws nothing.
 *
 *     choosing → holding → held ⇄ paying → booked      (⇄ the payment failed)
 *        ↑___________________|_______|        ↑          (released, expired, declined)
 *        ↑__________________________late______|          (the hold ran out before the payment was decided; or the payment is refunded)
 *
 * Reservations and payments are stored in the browser with their idempotency key before they are sent. If a response is
 * lost, the retry sends the same key; after a reload, the page retries the request automatically. So nothing is done twice, and no hold
 * is lost. All tabs show the same hold.
 *
 * `choice` has what the buyer wants (`choosing` changes it), `quoting` prices it, `held` has the hold, `changing` changes that, `paying` pays for it, and `bookings`
 * has what was booked. Invariant: nothing is chosen in the phases held, paying, late and booked.
 */
export class Checkout {
  /** Whether the hold may have changed during the current request, so that the server must be asked afterwards. */
  #holdInDoubt = false;
  /** The lost seats that the current claim for the best seats is to replace. @type {[number, number][]} */
  #lost = [];
  /** The last claim, or join of the waiting list. @type {Intent} */
  intent = {};

  /**
   * @param {object} o
   * @param {import('../usher.js').Usher} o.usher
   * @param {import('../client/live.js').Live} o.live
   * @param {import('../usher.js').EventInfo} o.event
   * @param {import('../event/chart.js').Chart} o.chart
   * @param {import('../event/seats.js').Seats} o.seats
   * @param {import('../event/clock.js').ServerClock} o.clock
   * @param {import('../texts/words.js').Words} o.words
   * @param {string} o.holderId
   * @param {import('../event/mine.js').Mine} o.mine
   * @param {() => boolean} [o.asks]  whether the page shows the checkout, which asks the buyer to accept a higher price. Default: yes
   * @param {() => Promise<void>|undefined} [o.confirmBuyer]  rejects if another user has logged in
   * @param {Visitor} [o.visitor]  default: one who may do everything
   * @param {import('../guests/guest.js').Guest} [o.guest]
   * @param {import('../guests/confirming.js').Confirming} [o.confirming]
   * @param {import('../guests/mail.js').Mail} [o.mail]
   * @param {import('../onsale/channel.js').Channel} [o.channel]
   * @param {import('../season/season.js').PackageSale} [o.season]
   * @param {Storage} o.session  storage of this tab
   * @param {Storage} o.store    storage of all tabs, which outlasts them
   * @param {() => void} o.onChange
   * @param {(name: string, detail: unknown, identity?: string) => void} [o.report]  tells the shop's page: see Group
   * @param {AbortSignal} [o.signal]  ends all timers and listeners
   * @param {(code?: string) => void} [o.onDoubt]  called after something that a change of the event would explain, with the code if that is an error
   * @param {(text: string, urgent?: boolean) => void} o.announce
   * @param {import('../queue/waiting.js').WaitingRoom|null} [o.admission]  only for an event with a waiting room
   */
  constructor(o) {
    this.usher = o.usher;
    this.live = o.live;
    this.event = o.event;
    this.chart = o.chart;
    this.seats = o.seats;
    this.clock = o.clock;
    this.words = o.words;
    this.holderId = o.holderId;
    this.mine = o.mine;
    this.guest = o.guest;
    this.channel = o.channel;
    this.season = o.season;
    this.confirming = o.confirming;
    this.mail = o.mail ?? NO_MAIL;
    this.confirmBuyer = o.confirmBuyer;
    this.onChange = () => {
      for (const part of [this.changing, this.quoting, this.rise, this.keptChoice, this.details]) part.sync();
      o.onChange();
    };
    this.onDoubt = o.onDoubt ?? (() => {});
    this.report = o.report ?? (() => {});
    /** Whether the page has a checkout. If not, the shop shows its own basket. */
    this.asks = o.asks ?? (() => true);
    this.signal = o.signal;
    this.announce = o.announce;
    this.admission = o.admission ?? null;
    /** @type {"choosing"|"holding"|"held"|"paying"|"late"|"booked"} */
    this.phase = 'choosing';
    this.busy = false;
    this.recovery = new Recovery(this);
    this.memory = new Memory({ usher: o.usher, event: o.event, session: o.session, store: o.store, signal: o.signal, onHolds: () => this.recovery.look() });
    this.choice = new Choice(o.chart, o.seats, this.most);
    this.choosing = new Choosing(this);
    this.held = new Held({ chart: o.chart, clock: o.clock, live: o.live, memory: this.memory, words: o.words, onTold: (hold) => this.#applyHold(hold) });
    /** @type {Notice|null} */
    this.notice = null;
    this.paying = new Paying(this);
    this.bookings = new Bookings(o.mine, o.event.event_id);
    this.prices = new Prices(o.event, o.chart);
    this.types = new Types(this);
    this.rise = new Rise(this, this.asks);
    this.visitor = o.visitor ?? new Visitor();
    this.visitor.onEnd = () => this.#tokenEnded();
    this.sale = new Sale({ ...o, visitor: this.visitor });
    this.quoting = new Quoting(this);
    this.changing = new Changing(this);
    this.contents = new Contents(this);
    this.voucher = new Voucher(this);
    this.details = new Details(this, o.session);
    this.keptChoice = new KeptChoice(this, o.session);
    this.keptChoice.restore();
  }

  /** The fewest seats and places in one order. */
  get least() {
    return this.event.limits?.min_per_claim ?? 1;
  }

  /** The most seats and places in one order. */
  get most() {
    const { per_holder = Infinity, max_per_claim = Infinity } = this.event.limits ?? {};
    return Math.min(per_holder, max_per_claim, this.mostOfTour, this.chart.rows.reduce((n, row) => Math.max(n, row.whole ? row.count : 0), Math.max(DEFAULT_MAX_SEATS, this.least)));
  }

  /** The most seats that the waiting room's limit allows. A package's seat counts for each night. If none fits, the claim's error says why. */
  get mostOfTour() {
    const limit = this.event.waiting_room?.per_holder || Infinity;
    return Math.max(1, Math.floor(limit / (this.season?.offered?.nights.length ?? 1)));
  }

  /** The fields that every claim and quote has. */
  get claimant() {
    return { event_id: this.event.event_id, holder_id: this.holderId, ...this.channel?.claim, ...this.season?.claim };
  }

  /** Reports whether a hold or a request is for what this page sells: its package, or else the single event. @param {{package?: string}} claim */
  sells(claim) {
    return claim.package === this.season?.claim.package;
  }

  /** What the selection or the hold costs; null if nothing does. */
  get bill() {
    return this.quoting.bill;
  }

  /** Why the selection cannot be held as it is, as a sentence; '' if it can. */
  get problem() {
    return this.phase === 'choosing' ? this.quoting.problem : this.changing.problem;
  }

  /** Reports whether the server has priced a place otherwise than the page's settings do. @param {Pick<import('../usher.js').Hold, "price">} priced */
  differsFromPrices({ price }) {
    return Boolean(price?.places.some((p) => p.price.amount !== (this.prices.listed(p)?.amount ?? 0)));
  }

  /** Tells the buyer what has changed about the event. @param {import('../usher.js').EventInfo} before */
  eventChanged(before) {
    this.choice.most = this.most;
    if (this.sale.state === 'cancelled') {
      this.choice.empty();
      if (this.phase === 'booked' || !this.notice?.payment) this.notice = null;
      if (this.phase === 'booked') this.phase = 'choosing';
      return this.changed(this.words.sentences(this.sale.title(), this.sale.hint()), true);
    }
    const choosing = this.phase === 'choosing'; // a claim in flight may itself have sold a type out
    const retyped = this.types.prune(choosing);
    const earlier = new Prices(before, this.chart);
    const switched = this.prices.types.filter((type) => earlier.isOnSale(type) !== this.prices.isOnSale(type));
    for (const type of switched) if (this.prices.isOnSale(type)) this.types.left.delete(type);
    if (choosing) this.types.upgrade();
    // The end of the buyer's hold can bring a type back, and the notice of that end matters more.
    const repriced = choosing && !this.notice && switched.some((type) => this.prices.isPreselected(type));
    this.rise.sync();
    const keeps = this.differsFromPrices(this.held.hold ?? {});
    const [text, rest] = [retyped || Boolean(this.rise.text), true].map((warned) => changeWords(this.words, before, this.event, { keeps, warned, repriced }));
    if (!text) return this.onChange();
    // The warning about higher prices may appear only after the next quote. Rise then swaps in `ifWarned`, which does not repeat it.
    const { kind, payment } = this.notice ?? {};
    /** @type {(change: string) => Notice|null} */
    const noticeOf = (change) => (payment ? { kind, payment, text: this.words.sentences(payment, change) } : change ? { kind: 'info', text: change } : null);
    this.notice = { ...noticeOf(text), ifWarned: noticeOf(rest) };
    this.changed(text);
  }

  /** Follows what the server says that the buyer has: it may have changed on another device, or at the box office. */
  mineChanged() {
    this.bookings.sync();
    if (this.phase === 'booked' && !this.booking) {
      this.phase = 'choosing';
      this.notice = null;
    }
    this.recovery.look();
    this.onChange();
  }

  /** The waiting list entry whose offer is the hold; null for another hold. */
  get offer() {
    return this.mine.entries.find((e) => e.hold_id && e.hold_id === this.held.hold?.hold_id) ?? null;
  }

  /** The place in the queue, if the hold was made for its request; null for another hold. */
  get requested() {
    const place = this.admission?.queue?.place;
    return place?.hold_id && place.hold_id === this.held.hold?.hold_id ? place : null;
  }

  get tickets() {
    return this.bookings.tickets;
  }

  /** The booking just made, which the confirmation shows. */
  get booking() {
    return this.bookings.last;
  }

  /** The booking just made while the phase is booked; null in other phases. */
  get booked() {
    return this.phase === 'booked' ? this.booking : null;
  }

  /** Carries over the selection and the booking from the previous visit, as after a language change. */
  resume(choice, booking) {
    this.choice.restore(choice);
    if (!booking) return;
    this.bookings.last = booking;
    this.phase = 'booked';
  }

  /** Reports whether this buyer may hold seats now. */
  isOpen() {
    return this.admission === null || this.held.hold?.renewal || this.admission.isOpen();
  }

  /** Whether the buyer is picking seats, for a new hold or for a change of one. */
  get isChoosing() {
    return Boolean(this.changing.pending) || (this.isOpen() && (this.phase === 'choosing' || this.phase === 'holding'));
  }

  /** @param {number} i @returns {boolean} whether changes of this seat come from this buyer */
  isOwn(i) {
    return this.held.seats.includes(i) || ((this.phase === 'holding' || this.changing.pending) && this.choosing.choice.selection.has(i)) || this.tickets.some((t) => t.seats.includes(this.chart.ids[i]));
  }

  /** @returns {Map<number, import('../map/marks.js').Mark>} */
  marks() {
    const marks = new Map();
    for (const t of this.tickets) for (const id of t.seats) marks.set(this.chart.indexOf(id), 'booked');
    for (const i of this.choice.lost.keys()) marks.set(i, 'lost');
    for (const i of this.choice.selection) marks.set(i, 'selected');
    if (this.changing.pending) for (const i of this.held.seats) marks.set(i, 'dropped'); // the next line overrides those that the draft keeps
    if (this.phase === 'held' || this.phase === 'paying') for (const i of this.contents.seats) marks.set(i, this.held.seats.includes(i) ? 'mine' : 'selected');
    marks.delete(-1);
    return marks;
  }

  // ---- holding

  async holdSeats() {
    if (this.phase !== 'choosing' || this.choice.total === 0 || this.busy) return;
    await this.#claim(this.choice.request());
  }

  /** @param {import('../usher.js').HoldRequest['best']} best */
  async holdBest(best) {
    if (this.phase !== 'choosing' || this.busy) return;
    await this.#claim({ best });
  }

  async #claim(wanted) {
    this.#lost = wanted.best ? [...this.choice.lost] : [];
    this.choice.forget();
    if (this.voucher.untried) this.voucher.use(this.voucher.text.trim());
    this.intent = { claim: this.choice.withVoucher(wanted) };
    if (this.confirming?.needed) return void this.confirming.open(this.intent);
    await this.#reserve(this.memory.record('reserve', { ...this.claimant, ...this.intent.claim }));
  }

  async #reserve(pending) {
    this.phase = 'holding';
    await this.act(pending, async () => {
      this.#enterHeld(await this.usher.reserve(pending.body, { idempotencyKey: pending.key, admissionToken: this.admission?.token() }));
      this.announce(this.words.sentences(this.words.text('hold.held', { what: this.held.word() }), ...this.held.instead(), this.held.minutes()));
    });
    if (this.phase === 'holding') this.#backToChoosing();
    this.onChange();
  }

  /** Goes back to choosing. This tab has no hold any more, but another tab may have one. */
  #backToChoosing() {
    this.phase = 'choosing';
    this.recovery.look();
  }

  /** Shows a hold that the buyer already had, here or elsewhere. @param {import('../usher.js').Hold} hold @param {boolean} open  whether the hold or its payment can still change */
  adopt(hold, open) {
    if (open) this.#enterHeld(hold);
    else this.held.show(hold);
    if (hold.status === 'held' && !hold.payment) this.announce(this.words.sentences(this.words.text('basket.title.held', { what: this.held.word() }), this.held.minutes()));
    else this.#applyHold(hold);
    this.onChange();
  }

  #enterHeld(hold) {
    this.choice.empty();
    this.choice.voucher = '';
    this.types.left.clear();
    this.notice = null;
    this.phase = 'held';
    this.held.follow(hold);
    this.#reportHold();
    if (this.differsFromPrices(hold)) this.onDoubt();
  }

  /** Shows the hold that a change has put in place of the shown one. @param {import('../usher.js').Hold} hold */
  replaceHold(hold) {
    this.dropHold();
    this.#enterHeld(hold);
  }

  #reportHold() {
    const { hold } = this.held;
    if (hold.status === 'held') this.report('hold', hold, `${hold.hold_id} ${Date.parse(hold.expires_at)}`);
  }

  /**
   * Handles an update of the hold, from the websocket or from ask(). An update received during a request may be older than its
   * response, so act() polls again afterwards.
   */
  #applyHold(hold) {
    if (hold.hold_id !== this.held.hold?.hold_id) return;
    this.#holdInDoubt = this.busy;
    if (this.busy) return;
    if (hold.replaced_by) return void this.ask();
    this.held.renew(hold);
    this.#reportHold();
    this.paying.handleHold(hold);
    this.onChange();
  }

  /** Called when the countdown reaches zero on this device. Checks with the server, whose clock is authoritative. */
  async ranOut() {
    if ((this.phase !== 'held' && this.phase !== 'paying') || this.busy) return;
    await this.ask();
  }

  /** Fetches the state of the hold from the server. */
  async ask() {
    const id = this.held.hold?.hold_id;
    if (!id) return;
    try {
      const hold = await currentHold(this.usher, id);
      if (this.held.hold?.hold_id !== id) return;
      if (hold.hold_id !== id && this.busy) return this.recheck();
      if (hold.hold_id !== id) { // another tab or device has changed it, or this one before a reload
        this.changing.draft = null;
        this.replaceHold(hold);
      }
      this.#applyHold(hold);
    } catch (error) {
      if (isUnknown(error) && this.held.hold?.hold_id === id) this.ended(this.words.text('error.hold_expired'));
    }
  }

  /** Has the hold fetched again when the current request has ended. */
  recheck() {
    this.#holdInDoubt = true;
  }

  /** Ends a hold without a booking. Its seats can be chosen again if they are still free. @param {string} text @param {boolean} [declined]  whether a payment's response has ended it */
  ended(text, declined) {
    const byPayment = declined || Boolean(this.held.hold.payment);
    this.#giveUp(declined);
    this.#backToChoosing();
    if (byPayment) this.sayOfPayment({ kind: 'warn', text });
    else if (this.sale.state === 'cancelled') this.onChange(); // the title has the true reason
    else this.say(text, 'warn', true);
    this.onDoubt();
  }

  /** Forgets a hold that has ended without a booking, and tells the page. */
  #giveUp(released = this.held.hold.status === 'released') {
    const { hold, seats } = this.held;
    this.report(released ? 'release' : 'expire', { ...hold, status: released ? 'released' : 'expired' }, hold.hold_id);
    this.choice.again = { seats, areas: Choice.ofHold(this.chart, this.seats, this.most, this.held).standing.request() };
    this.choice.voucher = this.held.voucher;
    for (const i of seats) if (hold.price) this.choice.types.set(i, this.held.typeOf(i));
    this.dropHold();
  }

  /** Forgets the hold and stops polling its payment. */
  dropHold() {
    this.paying.stop();
    this.paying.question.forget(this.held.hold?.hold_id);
    this.held.drop();
  }

  async extend() {
    if (this.phase !== 'held') return; // the hold may have ended while the button was pressed; other methods check this too
    await this.act(null, async () => {
      const hold = await this.usher.extend(this.held.hold, Math.min(MAX_HOLD_SECONDS, this.event.hold_seconds ?? 480)).catch((error) => {
        // The organizer has lowered the limit since the hold was read.
        if (error.code === 'not_extendable' && this.held.hold) this.held.renew({ extendable_until: error.expires_at });
        throw error;
      });
      this.held.renew({ extendable_until: undefined, ...hold });
      this.#reportHold();
      this.announce(this.words.sentences(this.words.text('hold.extended'), this.held.minutes(), !this.held.extendable && this.words.text('error.not_extendable')));
    });
  }

  /** Releases the hold. If a payment is in progress, tracks its outcome. */
  async release() {
    const paying = this.phase === 'paying';
    if (!paying && this.phase !== 'held') return;
    const done = await this.act(null, async () => {
      await this.usher.release(this.held.hold);
      if (paying) return;
      const what = this.held.word();
      this.#giveUp(true);
      this.phase = 'choosing';
      this.say(this.words.text('hold.released', { what }), 'info');
    });
    if (done && paying) await this.ask();
    else this.recovery.look();
  }

  // ---- booking

  /** @param {import('../usher.js').BookRequest['payment']} payment @param {import('../order/details.js').OrderDetails} [given]  by the shop's page, besides what the buyer has typed */
  async book(payment, given) {
    if (this.changing.pending) await this.changing.settle();
    if (this.phase !== 'held' || this.busy || this.changing.pending || this.rise.blocks()) return;
    const { hold_id, fencing_token } = this.held.hold;
    const details = this.details.check(given);
    if (details) await this.paying.pay(this.memory.record('book', { hold_id, fencing_token, payment, ...(this.mail.enabled && { language: this.words.lang }) }, details));
  }

  /** Leaves a purchase whose money is being refunded, to choose other seats. */
  leave() {
    if (this.phase !== 'late') return;
    this.#giveUp();
    this.notice = null;
    this.#backToChoosing();
    this.onChange();
  }

  /** Goes from a booking back to choosing. */
  chooseMore() {
    this.#backToChoosing();
    this.choosing.clear();
  }

  // ---- after a reload

  /** @param {import('../usher.js').HoldRequest} [claim]  what a guest wanted to hold before they confirmed their address */
  async restore(claim) {
    await this.recovery.restore();
    if (!claim || this.phase !== 'choosing' || this.busy || this.signal?.aborted) return;
    this.choice.restore(claim);
    await this.#claim(claim);
  }

  /** Retries a stored reservation that got no response before the reload. @param {import('./memory.js').Pending} pending */
  async replay(pending) {
    this.choice.restore(pending.body);
    await this.#reserve(pending);
  }

  /**
   * Runs a write. Does nothing if another one is running.
   *
   * @param {import('./memory.js').Pending|null} pending  its stored request
   * @param {() => Promise<void>} fn
   * @param {boolean} [paying]  whether the write is a payment
   * @returns {Promise<boolean>} whether the write succeeded
   */
  async act(pending, fn, paying = false) {
    if (this.busy) return false;
    this.busy = true;
    this.notice = null;
    this.onChange();
    try {
      await fn();
      if (pending && !pending.keptForQuestion) this.memory.deleteRequest(pending);
      return true;
    } catch (error) {
      if (pending && error.outcome !== 'unknown') this.memory.deleteRequest(pending);
      if (!(error instanceof UsherError)) throw error;
      this.#failed(error, paying);
      return false;
    } finally {
      this.busy = false;
      if (this.#holdInDoubt) this.ask();
      this.#holdInDoubt = false;
      if (this.recovery.due) this.recovery.look();
      this.onChange();
    }
  }

  /** Tells the buyer what happens to their seats now that their token has expired. */
  #tokenEnded() {
    const { words } = this;
    const key = { held: 'sale.ended_held', paying: 'sale.ended_paying', late: 'sale.ended_paying' }[this.phase];
    const kept = key ? words.text(key) : this.choice.total > 0 && this.sale.hint();
    this.paying.stop();
    if (kept) this.say(words.sentences(words.text('sale.title.ended'), kept), 'warn', true);
    else this.changed(words.sentences(this.sale.title(), this.sale.hint()), true);
  }

  #failed(error, paying) {
    this.report('error', error);
    if (this.visitor.state === 'ended') return this.#tokenEnded();
    const text = this.words.explain(error, paying);
    const over = HOLD_ENDED_ERRORS.has(error.code) && !error.still_held;
    if (error.code === 'already_booked' || error.outcome === 'unknown') this.#holdInDoubt = true;
    if (STALE_SETTINGS_ERRORS.has(error.code)) this.onDoubt(error.code);
    if (error.code.startsWith('admission_')) this.admission?.refused();
    if (error.code === 'admission_required' && this.admission && !this.held.hold) return this.changed(text, true); // a notice would still be there at the turn
    if (over && this.held.hold) return this.ended(text, error.code === 'payment_declined');
    if (error.code === 'payment_in_progress' && this.held.hold) return this.paying.wait(); // by another tab, or by this one before a reload
    if (this.phase === 'holding' && this.voucher.rejected(error)) return this.onChange();
    const byType = this.phase === 'holding' && error.code.startsWith('ticket_type_');
    if (byType) this.choice.lost = new Map(this.#lost); // so that the next best seats are offered again
    if (this.details.rejected(error) || this.types.rejected(error)) return undefined;
    if (byType) return this.say(this.words.sentences(text, this.words.text('choice.type_rest')), 'warn', true);
    if (error.code === 'seats_unavailable') return this.#conflict(error, text);
    if (error.code === 'network_limit') return this.#pastShare(text);
    if (!paying) return this.say(text, 'warn', true);
    this.held.failure = text; // the websocket reports the same later, and must not overwrite a newer update
    this.sayOfPayment({ kind: 'warn', text });
  }

  /** Says that the guests of the buyer's network have their share. @param {string} text */
  #pastShare(text) {
    const listing = this.phase === 'choosing' && this.intent.party;
    this.notice = { kind: 'warn', text: listing ? this.words.text('waitlist.network_limit') : text, intent: this.intent };
    this.changed(this.notice.text, true);
  }

  #conflict(error, text) {
    this.choice.refused(error);
    const { words } = this;
    const gone = error.conflicts.length || error.areas.length ? text : words.text('choice.none_together');
    const kept = this.choice.total > 0 && words.text('choice.rest', { what: this.choosing.word() });
    this.say(words.sentences(gone, kept), 'warn', true);
  }

  // ---- announcements

  /** Announces a text and shows it in the basket. @param {string} text @param {"info"|"warn"} kind @param {boolean} [urgent] */
  say(text, kind, urgent = false) {
    this.notice = { kind, text };
    this.changed(text, urgent);
  }

  /** Like say(), for how a payment went. @param {Notice} notice */
  sayOfPayment({ kind, text }) {
    this.notice = { kind, text, payment: text };
    this.changed(text, true);
  }

  /** @param {string} text @param {boolean} [urgent] */
  changed(text, urgent) {
    this.announce(text, urgent);
    this.onChange();
  }
}
