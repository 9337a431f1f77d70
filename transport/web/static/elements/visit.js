import { Checkout } from '../checkout/checkout.js';
import { pollDelay } from '../client/backoff.js';
import { browserStorage, memoryStorage } from '../client/kept.js';
import { readChart } from '../event/chart.js';
import { ServerClock } from '../event/clock.js';
import { feed } from '../event/feed.js';
import { Mine } from '../event/mine.js';
import { isStandalone } from '../event/sale.js';
import { Seats } from '../event/seats.js';
import { Settings } from '../event/settings.js';
import { Visitor } from '../event/visitor.js';
import { Confirming } from '../guests/confirming.js';
import { Guest } from '../guests/guest.js';
import { NO_MAIL, mailAt } from '../guests/mail.js';
import { guestStore } from '../guests/store.js';
import { loadWords } from '../texts/words.js';
import { PackedMap, Queue, Usher, UsherError } from '../usher.js';
import { browserHolder, forgetOtherBuyer } from './buyer.js';
import { later } from './dom.js';
import { Identity } from './identity.js';
import { loadOnsale, loadSeason } from './lazy.js';
import { Topics } from './topics.js';

/** @typedef {{holderId: string, choice: import('../usher.js').HoldRequest, booking: import('../usher.js').Booking|null}} Progress */

/**
 * What Usher's own page adds to the elements' options.
 *
 * @typedef {object} OwnPage
 * @property {(eventId: string) => string} offer  returns the link of the offer or renewal that the tab was opened with, or ''
 * @property {(eventId: string) => void} dropOffer
 * @property {(visit: Visit) => void} onVisit
 */

/** The delay before retrying a server that is not responding, in milliseconds. */
const RETRY_MS = 3000;
/** The window over which pages spread their reloads when an event gets another chart, in milliseconds. */
const RELOAD_SPREAD_MS = 3000;

/** @type {Partial<Record<"localStorage"|"sessionStorage", Storage>>} */
const storages = {};

/** Where the browser forbids storage, all visits share one replacement: else a new visit would lose the hold. @param {keyof typeof storages} name */
const pageStorage = (name) => (storages[name] ??= browserStorage(name));

/**
 * One buyer's visit to one event: the connection, the event, the waiting room and the sale. It draws nothing; the elements listen to it.
 * A page that has only the queue loads no chart and follows no seats.
 *
 * | topic      | when                                                              |
 * |------------|-------------------------------------------------------------------|
 * | change     | the checkout or the place in the queue has changed                |
 * | seats      | seats have another state: their indexes, and whether first seen   |
 * | areas      | standing areas have more or fewer places                          |
 * | event      | the event's settings have changed                                 |
 * | room       | a waiting room has been added, and `knowsRoom` is set             |
 * | reach      | the buyer's channel opens other seats, as when its presale ends   |
 * | mine       | the buyer's holds, bookings or waiting list entry have changed    |
 * | tickets    | what a view of the tickets shows has changed                      |
 * | link       | `link`, `delayed` or `trouble` has changed                        |
 * | show       | the buyer wants to see this seat on the map                       |
 * | covered    | the bottom sheet covers another height of the window              |
 * | waiting    | the buyer has tried something that has to wait for their turn     |
 * | to-tickets | the buyer wants to see their tickets                              |
 * | venue      | the venue's profile is loaded                                     |
 * | sign-out   | the guest wants this browser to forget them                       |
 */
export class Visit extends Topics {
  #ending = new AbortController();
  /** @type {Promise<boolean>|undefined} */
  #saleLoaded;
  /** @type {Promise<boolean>|undefined} */
  #mineLoaded;
  /** @type {Promise<void>|undefined} */
  #chartLoaded;
  #askedForVenue = false;
  /** Whether the event has a waiting room, and `room` is set for a visitor who may join it. */
  knowsRoom = false;
  /** @type {import('../queue/waiting.js').WaitingRoom|null} */
  room = null;
  /** @type {Promise<void>|undefined} */
  roomStarted;
  /** @type {import('../queue/crowd.js').Crowd|undefined} */
  crowd;
  /** The shop's last token. */
  #token = '';
  #mapWanted = false;
  /** @type {ReturnType<typeof feed>|undefined} */
  #feed;
  /** Only for an event with a waiting room or a presale, like `channel`. @type {typeof import('../onsale/onsale.js')|undefined} */
  onsale;
  /** @type {import('../onsale/channel.js').Channel|undefined} */
  channel;
  /** Set while a package is sold instead of the single event. @type {import('../season/season.js').PackageSale|undefined} */
  season;
  /** Set while the page has a checkout. @type {import('../waitlist/view.js').WaitlistView|undefined} */
  waitlist;
  #session = pageStorage('sessionStorage');
  /** Set if the buyer's token comes from Usher and not from a shop. @type {Guest|undefined} */
  guest;
  /** @type {Confirming|undefined} */
  confirming;
  /** What the guest was about to do when the last visit asked for an address. @type {import('../guests/confirming.js').Intent} */
  intent = {};
  mail = NO_MAIL;
  /** @type {import('../usher.js').Venue|undefined} */
  venue;
  /** What the chart called the seats of saved tickets. Only a Night has it. @type {Record<string, any>|undefined} */
  savedNames;

  /**
   * @param {object} o
   * @param {string} o.base
   * @param {string} o.eventId
   * @param {string} [o.package]
   * @param {string} o.lang
   * @param {import('../../types/elements').Texts} [o.texts]
   * @param {import('../../types/elements').Options & {ownPage?: OwnPage}} [o.options]
   * @param {() => import('./buyer.js').TokenSource|undefined} [o.token]  returns the page's setting as it is now; absent without a token
   * @param {string} [o.returnUrl]
   * @param {string} [o.loginUrl]
   * @param {Progress} [o.before]  of the visit that this one replaces
   * @param {(text: string, urgent?: boolean) => void} o.announce
   * @param {(name: string, detail: unknown, identity?: string) => void} o.report  tells the page
   * @param {(kind: string) => boolean} o.has  whether the page has such an element
   * @param {() => HTMLElement} o.frame  returns the parent for a dialog
   * @param {() => void} o.renew  replaces this visit with a new one
   * @param {(eventId: string, name?: string) => void} o.openEvent  shows another event instead, or the package of that name
   */
  constructor(o) {
    super();
    this.o = o;
    this.announce = o.announce;
    this.has = o.has;
    this.signal = this.#ending.signal;
    this.store = pageStorage('localStorage');
    this.clock = new ServerClock();
    this.visitor = new Visitor();
    this.identity = o.token && new Identity({ source: o.token, onOther: (asked) => (asked ? o.renew() : this.#buyerChanged()), signal: this.signal });
    const token = o.token && (async () => (this.#token = await this.identity.token()));
    const beforeWrite = o.token && ((method, path) => this.identity.beforeWrite(method, path));
    this.usher = new Usher({ ...o.options, base: o.base, token, beforeWrite, onTokenEnd: () => this.visitor.end() });
    /** @type {import('../event/feed.js').Link} */
    this.link = 'connecting';
    /** Whether the server has no contact with the cluster's leader. */
    this.delayed = false;
    /** How much of the window's bottom the closed sheet covers, in CSS pixels. */
    this.covered = 0;
    /** Reports whether the map is so far out that a click picks a section and not a seat. The map sets it. */
    this.showsSections = () => false;
    /** Why nothing can be shown; `final` if it is not retried. @type {{title: string, text: string, final: boolean}|null} */
    this.trouble = null;
    // Requests run in parallel where possible, because on a phone each round trip takes half a second.
    this.whenWorded = loadWords(o.lang, o.texts, () => this.event).then((words) => (this.words = words));
    this.whenLoaded = this.#retry(() => this.usher.event(o.eventId, { signal: this.signal }));
    /** Resolves with true once `event`, `holderId` and `room` are available, and with false if they cannot be loaded. */
    this.whenOpen = this.#loadStep(() => this.#open());
    o.options?.ownPage?.onVisit(this);
  }

  /** Whether the seats come neither over the websocket nor by polling. */
  get lost() {
    return this.link === 'stale';
  }

  /** Loads the chart and follows the seats. @returns {Promise<boolean>} whether `chart`, `seats` and `checkout` are there */
  openSale() {
    if (this.mine?.holds.length) this.checkout?.recovery.look(); // a checkout may have joined the page
    return (this.#saleLoaded ??= this.#loadStep(() => this.#openSale()));
  }

  /** Loads `chart`, and nothing else. It rejects if a retry cannot help. */
  openChart() {
    return (this.#chartLoaded ??= this.whenLoaded.then(async ({ chart_id, chart_sha256 }) => {
      this.chart = readChart(await this.#retry(() => this.usher.chart(chart_id, { sha256: chart_sha256, signal: this.signal })));
    }));
  }

  /** Follows the buyer's holds, bookings and waiting list entry, without loading the chart. @returns {Promise<boolean>} whether `mine` is there */
  openMine() {
    return (this.#mineLoaded ??= this.#loadStep(() => this.#openMine()));
  }

  /** Keeps `event` up to date from now on. */
  followSettings() {
    if (this.settings) return;
    const { usher, event, signal } = this;
    this.settings = new Settings({ usher, event, signal, onChange: (before) => this.#eventChanged(before), onEpoch: () => this.#loadAnew() });
    this.settings.follow(this.live, () => this.#isLookedAt());
  }

  /** Loads `venue`. Everything works without it. */
  openVenue() {
    if (this.#askedForVenue) return;
    this.#askedForVenue = true;
    this.usher.venue(this.event.venue_id, { signal: this.signal }).then((venue) => {
      this.venue = venue;
      if (Object.keys(venue).length > 1) for (const topic of ['venue', 'tickets']) this.tell(topic);
    }, () => {});
  }

  /** Notes whether the buyer has turned to the map. @param {boolean} wanted */
  wantMap(wanted) {
    this.#mapWanted = wanted;
    this.#feed?.rest(this.#mapRests);
  }

  /** A buyer whose seats the waiting room chooses needs no live map, which is the main cost of a large sale. */
  get #mapRests() {
    const { room } = this;
    if (!room || this.#mapWanted) return false;
    const { request, hold_id } = room.queue.place ?? {};
    return room.restoring || room.expectsHold || (Boolean(request || hold_id) && !this.checkout.isChoosing);
  }

  /** Makes this browser forget the guest, and begins a new visit. */
  signOut() {
    this.tell('sign-out');
    this.checkout?.details.draft.clear();
    this.checkout?.choosing.clear();
    this.guest.leavePlaces(this.usher);
    forgetOtherBuyer(this.store, this.event, '');
    this.guest.kept.forget();
    this.o.renew();
  }

  /** Returns what the browser does not store, for the visit that replaces this one. @returns {Progress|undefined} */
  progress() {
    const { checkout: c } = this;
    return c ? { holderId: this.holderId, choice: c.choice.withVoucher(c.choice.request()), booking: c.booked } : this.o.before;
  }

  /** Ends the connection and all timers. The buyer keeps holds and the place in the queue. */
  close() {
    this.#ending.abort();
    this.live?.close();
  }

  /** Restarts for the other buyer, unless the server rejects the tokens: a function that invents holders would loop forever. */
  async #buyerChanged() {
    if ((await this.whenOpen) && this.visitor.state !== 'ended') this.o.renew();
  }

  async #open() {
    const { usher, visitor, store, o, signal } = this;
    const [event] = await Promise.all([this.whenLoaded, this.#retry(() => visitor.learn(usher, o.eventId, () => Boolean(this.identity?.holder))), this.whenWorded]);
    const clientWith = (/** @type {string} */ token) => new Usher({ ...o.options, base: o.base, token });
    const guest = new Guest({ usher, event, store, clientWith, offer: o.options?.ownPage?.offer(o.eventId) });
    if (this.#mayBeGuest && guest.possible) this.guest = guest;
    const [others, mail, onsale, season] = await Promise.all([
      this.#readSeries(event),
      mailAt(usher, event, Boolean(this.guest)),
      event.waiting_room || event.presale_at ? loadOnsale() : undefined,
      o.package ? Promise.all([loadSeason(), this.#retry(() => usher.packages(o.eventId, { signal }))]) : undefined,
      this.guest && this.#startGuest(),
      o.token && visitor.holderId && this.#retry(() => guest.passPlacesTo(usher, visitor.holderId, store)),
    ]);
    signal.throwIfAborted();
    this.event = event;
    this.mail = mail;
    this.season = season && new season[0].PackageSale(this, season[1].items, (before) => this.#eventChanged(before));
    if (this.season?.leaves()) return false;
    if (this.guest || isStandalone(event)) this.openVenue();
    this.live = this.usher.live();
    if (visitor.holderId) forgetOtherBuyer(this.store, event, visitor.holderId);
    this.holderId = visitor.holderId || browserHolder(store);
    if (onsale) await this.#openChannel(onsale);
    this.#reportEvent();
    if (event.waiting_room) onsale.openRoom(this, Queue, others);
    if (this.confirming) Promise.all([this.#saleLoaded, this.roomStarted]).then(() => later(() => this.confirming.open(), 0, signal)); // once the elements have content
    // The user may have logged in or out in another tab.
    document.addEventListener('visibilitychange', () => this.#isLookedAt() && this.identity?.check(), { signal });
    return true;
  }

  /** Returns the events that may share an event's waiting room. @param {import('../usher.js').EventInfo} event */
  async #readSeries({ waiting_room, series }) {
    if (waiting_room?.scope !== 'series' || !series) return [];
    const events = [];
    /** @type {import('../usher.js').EventsQuery} */
    const query = { series, limit: 100 };
    do { // A page of large events is short.
      const { items, next } = await this.#retry(() => this.usher.events(query, { signal: this.signal }));
      events.push(...items);
      query.after = next;
    } while (query.after && events.length < 100);
    return events;
  }

  /** @param {Visit['onsale']} onsale */
  #openChannel(onsale) {
    this.onsale = onsale;
    return this.#retry(() => onsale.openChannel(this, pageStorage('sessionStorage'), this.#token));
  }

  /** Takes in a waiting room that was added during the sale. A new visit would empty a payment form, and make a whole rush reconnect. */
  async #addRoom() {
    const [onsale, others] = await Promise.all([loadOnsale(), this.#readSeries(this.event)]);
    if (!this.channel) await this.#openChannel(onsale);
    onsale.addRoom(this, Queue, others);
    return true;
  }

  /** A shop's token wins, even one that is rejected, and so does an application's own authentication. */
  get #mayBeGuest() {
    return !this.o.token && (Boolean(this.guest) || this.visitor.state === 'guest' || this.visitor.state === 'free');
  }

  /** Makes the visitor a guest. If the server refuses, they can still look at the seats. */
  async #startGuest() {
    const { guest, visitor, o, signal } = this;
    try {
      await this.#retry(() => guest.start());
    } catch (error) {
      if (!(error instanceof UsherError)) throw error;
      o.report('error', error);
      visitor.refusal = this.words.explain(error);
      return;
    }
    signal.throwIfAborted();
    this.confirming = new Confirming(this, pageStorage('sessionStorage'));
    if (guest.holderId) {
      Object.assign(visitor, { state: 'buyer', holderId: guest.holderId });
      this.store = guest.store;
      this.usher = new Usher({ ...o.options, base: o.base, token: () => guest.token(), onTokenEnd: () => visitor.end() });
      if (!guest.mustConfirm) this.intent = this.confirming.finish();
      else if (guest.staysAnonymous) this.confirming.finish(); // what was intended has to wait for the end of the hold
    } else if (guest.event.guest_checkout) {
      visitor.state = 'unconfirmed';
      this.store = memoryStorage(); // the browser's holds and places in queues belong to somebody with a token
    } else return;
    this.#session = guestStore(this.#session);
    guest.watch(() => {
      if (guest.offer) this.tell('sign-out'); // in another tab; this one must drop its link
      o.renew();
    }, signal);
  }

  async #openMine() {
    if (!(await this.whenOpen)) return false;
    const { visitor, signal, o } = this;
    signal.throwIfAborted();
    this.onsale?.watchCrowd(this);
    this.followSettings();
    this.mine = new Mine({ ...this.shared(), onChange: () => this.#mineChanged() });
    if (!visitor.isHolder) return true;
    this.mine.follow(() => visitor.isHolder);
    if (this.guest?.offer || !['map', 'queue', 'checkout'].some(o.has)) this.mine.refresh(); // the page is about the offer or the tickets, so it must not wait for a websocket
    return true;
  }

  /** Reports whether the tab is visible, and the buyer is admitted or needs no admission. */
  #isLookedAt() {
    return document.visibilityState === 'visible' && (!this.room || this.room.isOpen());
  }

  #mineChanged() {
    if (this.mine.bookings.length > 0) this.openVenue(); // tickets show it
    this.checkout?.mineChanged();
    this.tell('mine');
  }

  #loadAnew() {
    later(this.o.renew, Math.random() * RELOAD_SPREAD_MS, this.signal);
  }

  async #openSale() {
    const { usher, signal, o } = this;
    const first = !o.package && usher.seats(o.eventId, { attempts: 1, signal }).catch(() => null); // arrives before a websocket could connect
    if (isStandalone(await this.whenLoaded)) return false;
    await this.openChart();
    if (!(await this.openMine())) return false;
    signal.throwIfAborted();
    this.seats = new Seats(this.chart);
    if (this.channel?.access) this.seats.setReach(this.channel.reach());
    this.checkout = new Checkout({ ...this.shared(), chart: this.chart, seats: this.seats, session: this.#session, admission: this.room, visitor: this.visitor, confirming: this.confirming, mine: this.mine, onDoubt: (code) => this.#readAgain(code), asks: () => o.has('checkout'), confirmBuyer: () => this.identity?.beforeWrite('POST', '/v1/bookings') });
    if (o.before?.holderId === this.holderId) this.checkout.resume(o.before.choice, o.before.booking);
    if (this.guest?.offerEnded) this.checkout.say(this.words.text('error.link_invalid'), 'warn');
    this.#followSeats(first);
    this.#changed();
    Promise.resolve(this.roomStarted).then(() => (signal.aborted ? undefined : this.checkout.restore(this.intent.claim))); // the request for a hold may need the admission
    return true;
  }

  /** Reads the event and the package after a sign that they have changed. @param {string} [code]  of an error */
  #readAgain(code) {
    if (code === 'admission_required') this.settings.awaitRoom();
    else this.settings.ask();
    this.season?.ask();
  }

  /** What the waiting room and the checkout both need. */
  shared() {
    const { usher, live, event, words, holderId, store, clock, signal, guest, mail, channel, season, o: { announce, report } } = this;
    return { usher, live, event, words, holderId, store, clock, signal, guest, mail, channel, season, announce, report, onChange: () => this.#changed() };
  }

  #changed() {
    this.crowd?.update();
    if (this.checkout && !this.signal.aborted) {
      if (this.room?.holdId) this.checkout.recovery.takeRequested();
      this.#feed?.rest(this.#mapRests);
      this.live.setPriority(this.event.event_id, this.checkout.isChoosing ? 'normal' : 'low');
      const { seat_ids, ...chosen } = this.checkout.choice.request();
      const request = { event_id: this.o.eventId, ...this.season?.claim, ...(seat_ids && { seats: seat_ids.map((seat_id) => ({ seat_id })) }), ...chosen };
      this.o.report('select', request, JSON.stringify({ ...request, package: undefined }));
    }
    this.tell('change');
  }

  /** @param {import('../usher.js').EventInfo} before */
  #eventChanged(before) {
    this.season?.eventChanged();
    this.#reportEvent();
    this.tell('event');
    this.checkout?.eventChanged(before);
    if (this.event.waiting_room && !before.waiting_room) this.#loadStep(() => this.#addRoom());
    // A guest who has a token may be paying, and keeps it.
    const differs = before.guest_checkout !== this.event.guest_checkout || before.confirm_email !== this.event.confirm_email;
    if ((differs && this.#mayBeGuest && !this.guest?.holderId) || (this.event.presale_at && !this.channel)) this.#loadAnew();
  }

  #reportEvent() {
    const { event } = this;
    this.o.report('event', { ...event, ...this.season?.single }, [this.season?.name, this.season?.dates, event.epoch, event.settings_version, event.status, JSON.stringify(event.ticket_type_states)].join());
  }

  #followSeats(first) {
    const { usher, live, event, signal, chart, seats, checkout: { choosing } } = this;
    const changed = (indexes, isFirst) => {
      choosing.seatsChanged();
      this.tell('seats', indexes, isFirst);
    };
    this.on('reach', () => {
      changed(seats.setReach(this.channel.reach()), false);
      this.tell('areas');
      this.#changed();
    }, signal);
    this.#feed = (this.season?.feed ?? feed)({
      usher, live, event, signal, first, resting: this.#mapRests,
      onMap: (packed, version) => {
        const isFirst = !seats.known;
        const moved = seats.replace(new PackedMap(chart.n, packed.slice(0, Math.ceil(chart.n / 4))), version);
        changed(isFirst ? Array.from(seats.state.keys()) : moved, isFirst);
      },
      onEpoch: () => this.#loadAnew(),
      onDelta: (changes, version) => changed(seats.apply(changes, version), false),
      onAreas: (left) => {
        choosing.areasChanged(left);
        this.tell('areas');
      },
      onDelayed: (delayed) => {
        if (delayed === this.delayed) return;
        this.delayed = delayed;
        this.announce(this.words.text(delayed ? 'status.delayed_spoken' : 'status.current'));
        this.tell('link');
      },
      onState: (link) => {
        const wasLost = this.lost;
        this.link = link;
        if (this.lost !== wasLost) this.announce(this.words.text(this.lost ? 'status.lost' : 'status.current'));
        this.tell('link');
      },
      onError: ({ code, message }) => seats.known || this.#showError(new UsherError({ code, detail: message })),
    });
  }

  /** Retries a call for as long as that can help, and tells the buyer meanwhile. @template T @param {() => Promise<T>} call @returns {Promise<T>} */
  async #retry(call) {
    for (;;) {
      try {
        const answer = await call();
        if (!this.trouble?.final) this.#setTrouble(null);
        return answer;
      } catch (error) {
        if (!error.retryable || this.signal.aborted) throw error;
        await this.#showError(error);
        await new Promise((resolve) => later(resolve, pollDelay(RETRY_MS, error), this.signal));
      }
    }
  }

  /** Runs a step of loading, and shows why it failed. @param {() => Promise<boolean>} step */
  async #loadStep(step) {
    try {
      return await step();
    } catch (error) {
      if (!this.signal.aborted) await this.#showError(error);
      return false;
    }
  }

  async #showError(error) {
    const words = await this.whenWorded;
    if (this.trouble?.final) return;
    if (!(error instanceof UsherError)) {
      reportError(error);
      return this.#setTrouble({ title: words.text('load.failed'), text: words.text('failure.page'), final: true });
    }
    // To a script, a CORS rejection looks like a network that is down.
    if (error.code === 'network' && !this.trouble && this.o.base) console.warn(`usher: ${this.o.base} cannot be reached. If it is running, it needs --allowed-origin ${location.origin}`);
    this.o.report('error', error);
    return this.#setTrouble({ title: words.text(error.retryable ? 'load.no_answer' : 'load.failed'), text: words.explain(error), final: !error.retryable });
  }

  #setTrouble(trouble) {
    this.trouble = trouble;
    this.tell('link');
  }
}
