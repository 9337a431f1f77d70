import { AVAILABLE, BLOCKED } from '../client/packed.js';
import { every, later } from '../elements/dom.js';
import { takeToken } from '../event/visitor.js';

/** The window over which pages spread their reads after a change of the event, in milliseconds. */
const REREAD_SPREAD_MS = 5000;

/** The admission during which the buyer has turned to another night. It outlasts the visit. */
let roamingTicket = '';

/** Reports whether a line has made a hold that is not accepted yet. @param {import('../client/queue.js').Queue} queue */
const hasPendingHold = ({ token, place }) => Boolean(token && place.hold_id) && !place.session_started;

/**
 * The channel that a buyer's code or token opens, if any: when its presale runs, which seats they can have, and which line of the
 * waiting room they use. Draws nothing. Another code or line begins a new visit.
 */
export class Channel {
  /** Absent without a channel. @type {Awaited<ReturnType<import('../usher.js').Usher['channel']>>|undefined} */
  access;
  /** Whether the page shows the channel's line, and not the general one. */
  inLine = false;
  /** Whether the stored code opens nothing at this event. */
  rejected = false;
  #code = '';
  #key;
  /** The channel that the stored code has last opened at this event. */
  #lastName = '';
  /** Whether the buyer's channel has changed during this visit. */
  #stale = false;

  /** @param {import('../elements/visit.js').Visit} visit @param {Storage} session  has the code until the visitor has a token */
  constructor(visit, session) {
    const { event } = visit;
    this.visit = visit;
    this.session = session;
    this.#key = `usher.channel.${event.series ? `series/${event.series}` : event.event_id}`;
  }

  /** It may be called again after an error. @param {boolean} byToken  whether the buyer's token names channels */
  async start(byToken) {
    const { visit, visit: { store, signal, guest, event } } = this;
    const given = takeToken(this.session, 'presale', this.#key).trim();
    if (!visit.visitor.isHolder) return;
    this.#code = (!guest?.hasChannel && (given || store.getItem(`${this.#key}.code`))) || '';
    if (this.#code) this.access = await this.#read(this.#code);
    this.rejected = Boolean(given) && !this.access;
    if (!this.access) this.#code = '';
    else if (given) this.#store('code', given);
    if (!this.access && byToken) this.access = await this.#read('');
    this.session.removeItem(this.#key);
    signal.throwIfAborted();
    if (this.#code) this.#store(`name.${event.event_id}`, this.name);
    this.#lastName = store.getItem(`${this.#key}.name.${event.event_id}`) ?? '';
    this.chooseLine();
    this.#follow();
  }

  /** Sets `inLine`. Call it again when the event gets a waiting room. */
  chooseLine() {
    const { store, guest, event } = this.visit;
    const line = this.name && store.getItem(`${this.#key}.line.${this.name}`);
    // The token of a mailed turn names the channel of its line.
    this.inLine = Boolean(event.waiting_room) && (guest?.ticket ? guest.hasChannel : line ? line === 'own' : this.early);
  }

  /** Returns what a code opens, or without one the token; undefined if nothing. @param {string} code */
  #read(code) {
    const { usher, event } = this.visit;
    return usher.channel(event.event_id, code ? { channel_key: code } : {}).catch((error) => (error.retryable ? Promise.reject(error) : undefined));
  }

  #follow() {
    const { visit, visit: { signal } } = this;
    let { phase } = this;
    let version = visit.event.settings_version;
    every(() => {
      const changed = phase !== this.phase;
      ({ phase } = this);
      if (changed) visit.tell('reach');
      if (this.inLine && this.#isLineOver(changed)) this.useLine(false);
      if (this.#stale && !this.#isBuying) visit.o.renew();
    }, 500, signal);
    visit.on('change', () => this.#followPlaces(), signal);
    visit.on('event', () => {
      if (!this.access || version === visit.event.settings_version) return;
      version = visit.event.settings_version;
      later(async () => {
        const { access } = this;
        this.access = await this.#read(this.#code).catch(() => access);
        if (this.access?.channel === access?.channel) visit.tell('reach');
        else this.#stale = true;
      }, Math.random() * REREAD_SPREAD_MS, signal);
    }, signal);
  }

  /** Whether the buyer has a hold, or is about to. A new visit would empty the payment form. */
  get #isBuying() {
    const { checkout } = this.visit;
    return Boolean(checkout?.held.hold || checkout?.busy);
  }

  /** Shows the other line if the buyer's place is in it, or if it has more for them. */
  #followPlaces() {
    const { room, store, checkout } = this.visit;
    if (!room?.other || room.restoring || this.#isBuying) return;
    const { queue, other } = room;
    const hasNothing = !room.expectsHold && !hasPendingHold(queue) && checkout?.recovery.restored;
    if (this.inLine && queue.place && !queue.place.channel) { // a channel without free seats sends its buyers to the general line
      store.removeItem(queue.key);
      store.setItem(other.key, JSON.stringify({ ticket: queue.place.ticket }));
      this.useLine(false);
    } else if (queue.token ? hasNothing && hasPendingHold(other) : other.token) this.useLine(!this.inLine);
  }

  /** The buyer's place in a presale that has ended before their turn, until they join the general line. */
  get strandedPlace() {
    const { room } = this.visit;
    return !this.inLine && room?.other?.place?.sale_over && !room.restoring && !room.queue.place && !room.isOver() ? room.other.place : undefined;
  }

  /** Whether the organizer has replaced or removed the buyer's code. Their place in its line remains. */
  get outdated() {
    return !this.access && this.#lastName !== '' && (this.inLine || this.phase !== 'general');
  }

  /** Shows another night of the series. @param {string} eventId */
  chooseNight(eventId) {
    const { room: { queue }, o } = this.visit;
    roamingTicket = queue.token && queue.place.ticket;
    o.openEvent(eventId);
  }

  /** Whether the buyer has done that during their turn. */
  get hasChosenNight() {
    return roamingTicket === this.visit.room.queue.place?.ticket;
  }

  /** Reports whether the channel's line is of no more use to the buyer. @param {boolean} changed  whether the phase has just changed */
  #isLineOver(changed) {
    const { room, guest } = this.visit;
    if (!room || room.restoring || room.queue.token || guest?.ticket) return false;
    return room.queue.waits ? room.queue.place.sale_over : !this.early && (changed || !this.hasSeats);
  }

  /** Whether the channel has seats or places of its own. */
  get hasSeats() {
    return this.access?.seat_ids.length > 0 || this.access?.areas?.length > 0;
  }

  get name() {
    return this.access?.channel ?? this.#lastName;
  }

  /** @param {string} [time] */
  #isAhead(time) {
    return Boolean(time) && this.visit.clock.left(time) > 0;
  }

  /** The state of the buyer's presale; `none` if they have none, and `general` once the general sale has opened. @returns {"general"|"none"|"before"|"open"|"over"} */
  get phase() {
    const { onsale_at } = this.visit.event;
    const { from, until } = this.access?.presale ?? {};
    if (!this.#isAhead(onsale_at)) return 'general';
    if (!(Date.parse(from) < Date.parse(onsale_at))) return 'none';
    if (this.#isAhead(from)) return 'before';
    return !until || this.#isAhead(until) ? 'open' : 'over';
  }

  /** Whether the buyer's presale runs, or is yet to. */
  get early() {
    return this.phase === 'before' || this.phase === 'open';
  }

  /** When the sale that the page shows opens. */
  get opensAt() {
    const { event } = this.visit;
    return ((event.waiting_room ? this.inLine : this.early) && this.access?.presale?.from) || event.onsale_at;
  }

  /** Whether the buyer cannot have the seats of the general sale. */
  get only() {
    return (this.visit.event.waiting_room ? this.inLine : this.early) && !(this.early && this.access.presale.all_seats);
  }

  /** A channel may start after the general sale. Until then, its key would fail every claim. */
  get #usable() {
    return Boolean(this.access) && (this.early || !this.#isAhead(this.access.presale?.from));
  }

  /** The fields for a claim or a quote. */
  get claim() {
    return this.#code && this.#usable ? { channel_key: this.#code } : {};
  }

  /** Returns the fields for a join, and keeps the page at this line from now on. */
  join() {
    if (!this.access) return {};
    this.#store(`line.${this.name}`, this.inLine ? 'own' : 'general');
    return this.inLine ? { channel: this.name, channelKey: this.#code } : { channel: '' };
  }

  /** Returns what turns the public states of seats and areas into this buyer's. @returns {import('../event/seats.js').Reach|undefined} */
  reach() {
    if (this.visit.season) return undefined; // the server does that for a package
    const { only, visit: { chart } } = this;
    const { seat_ids = [], areas = [] } = this.#usable ? this.access : {};
    const own = new Set(chart.seatsOf(seat_ids));
    return {
      seat: (i, state) => (state === BLOCKED && own.has(i) ? AVAILABLE : state === AVAILABLE && only ? BLOCKED : state),
      area: (k, left) => (only ? 0 : left) + (areas.find((a) => a.area_id === chart.areas[k].id)?.quantity ?? 0),
    };
  }

  /** Shows the channel's line or the general one. The buyer keeps a place in the other. @param {boolean} own */
  useLine(own) {
    if (this.#isBuying) return;
    if (this.#store(`line.${this.name}`, own ? 'own' : 'general')) this.visit.o.renew();
  }

  /** Uses a code. It rejects if the code is wrong. @param {string} code */
  async enter(code) {
    const { usher, event, confirming, o } = this.visit;
    if (!confirming?.needed) await usher.channel(event.event_id, { channel_key: code });
    this.session.setItem(this.#key, code);
    if (confirming?.needed) confirming.open({});
    else o.renew();
  }

  /** Hands the code to the next visit. That is another holder's after a confirmation, and forgets what this one has stored. */
  passOnCode() {
    try {
      if (this.#code) this.session.setItem(this.#key, this.#code);
    } catch {
      // Storage is full: the buyer has to enter the code again.
    }
  }

  /** @param {string} name @param {string} value @returns {boolean} false if storage is full */
  #store(name, value) {
    try {
      this.visit.store.setItem(`${this.#key}.${name}`, value);
      return true;
    } catch {
      return false;
    }
  }
}
