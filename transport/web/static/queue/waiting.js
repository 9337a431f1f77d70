import { later } from '../elements/dom.js';
import { isOver, isStandalone } from '../event/sale.js';
import { Handover, allowsReturn } from '../onsale/handover.js';

/** @typedef {import('../client/queue.js').Queue} Queue */

/** The delay before a hold is accepted again after an error, in milliseconds. */
const RETRY_MS = 3000;
/** With a longer `first_use_seconds`, the server can announce a turn by mail. */
const BALLOT_ABOVE = 300;

/**
 * Returns the events that share the queue: those of the series. None if the event has a queue of its own. Events without `scope`
 * have their own, too: they were made before series had queues.
 */
export function nightsOf(event, others) {
  const shares = (e) => e.waiting_room?.scope === 'series' && e.series === event.series;
  if (!event.series || !shares(event)) return [];
  const list = others.filter(shares);
  return list.some((e) => e.event_id === event.event_id) ? list : [event, ...list];
}

/**
 * The buyer's place in an event's waiting room. It draws nothing. Until it is the buyer's turn, seats can only be looked at.
 */
export class WaitingRoom {
  /** Whether the place that the browser has stored is yet to be read. */
  restoring = true;
  /** The accepted hold of the buyer's request, until the checkout has looked at it. */
  holdId = '';
  /** The ticket whose hold is being accepted, and the one for which that is done. */
  #accepting = '';
  #accepted = '';
  /** Whether a person is known to be there. Mail scanners open links too, and must not use up a turn. */
  #present;
  #store;
  #mail;
  /** The ticket to which this visit has tried to add the confirmed address. */
  #addressed = '';

  /**
   * @param {object} o
   * @param {typeof import('../client/queue.js').Queue} o.Queue  the client's own class, and not a copy: see onsale/onsale.js
   * @param {import('../usher.js').Usher} o.usher
   * @param {import('../client/live.js').Live} o.live
   * @param {import('../usher.js').EventInfo} o.event
   * @param {import('../usher.js').EventInfo[]} o.others
   * @param {string} o.holderId
   * @param {Storage} o.store
   * @param {import('../event/clock.js').ServerClock} o.clock
   * @param {string} [o.returnUrl]
   * @param {boolean} o.isOwnPage  whether the page is Usher's, and not a shop's
   * @param {import('../texts/words.js').Words} o.words
   * @param {import('../onsale/channel.js').Channel} o.channel
   * @param {import('../guests/guest.js').Guest} [o.guest]
   * @param {unknown} [o.season]  set if the page sells a package
   * @param {import('../guests/mail.js').Mail} o.mail
   * @param {boolean} o.begins  whether the page may begin an admitted buyer's session; else the first hold does.
   * @param {AbortSignal} o.signal
   * @param {(name: string, detail: unknown, identity?: string) => void} o.report  tells the shop's page
   * @param {(eventId: string) => void} o.openEvent  shows another night of the series instead
   * @param {() => void} o.onRefused  the buyer has tried something that has to wait for their turn
   * @param {() => void} o.onChange
   */
  constructor(o) {
    this.usher = o.usher;
    this.event = o.event;
    this.clock = o.clock;
    this.holderId = o.holderId;
    this.#store = o.store;
    this.#mail = o.mail;
    this.standalone = isStandalone(o.event);
    // Usher's own page has nothing to show after a standalone queue, so it leads to the shop even if the link names none.
    this.returnUrl = o.returnUrl || (this.standalone && o.isOwnPage ? o.event.waiting_room.return_urls?.find((url) => url.startsWith('http')) : undefined);
    this.handover = this.returnUrl || this.standalone ? new Handover(o.store, o.event.event_id) : undefined;
    this.begins = o.begins;
    this.signal = o.signal;
    this.report = o.report;
    this.openEvent = o.openEvent;
    this.showWhyClosed = o.onRefused;
    this.onChange = o.onChange;
    this.nights = nightsOf(o.event, o.others);
    /** @type {import('../usher.js').Draw|null} */
    this.draw = null;
    this.words = o.words;
    this.channel = o.channel;
    this.guest = o.guest;
    this.season = o.season;
    /** What the waiting list need not ask for again. @type {{email?: string, invitation?: string}} */
    this.given = { email: o.guest?.email || o.guest?.mailedTo };
    this.#present = !o.guest?.ticket;
    const room = this.nights.length > 0 ? `series/${o.event.series}` : `event/${o.event.event_id}`;
    const line = (own) => new o.Queue({ ...o, returnUrl: this.returnUrl, eventId: o.event.event_id, room: own ? `${room}/${o.channel.name}` : room, onChange: () => this.#changed() });
    this.queue = line(o.channel.inLine);
    /** A buyer with a channel can wait in two lines, and must not miss their turn in the one that is not shown. */
    this.other = o.channel.name && this.#present ? line(!o.channel.inLine) : null;
    document.addEventListener('visibilitychange', () => this.#enter(), { signal: o.signal });
    o.guest?.kept.watch(() => this.#addAddress(), o.signal);
    o.signal.addEventListener('abort', () => this.#changed());
  }

  /** Finds the buyer's place, or joins for them. @param {Parameters<Queue['join']>[0]} [wish]  of a guest who had to confirm an address first */
  async start(wish) {
    const given = this.guest?.ticket || this.handover?.ticket;
    await Promise.all([given ? this.queue.ask(given) : this.queue.restore(), this.other?.restore(), this.#fetchDraw()]);
    const hasTakenOver = (this.queue.waits || this.queue.token) && !this.handover?.ticket;
    if (!this.signal.aborted && ((wish && !hasTakenOver) || this.#joinsByItself)) await this.join(wish ?? {});
    this.restoring = false;
    this.#changed();
  }

  /** A visitor of a standalone queue has nothing else to do, unless a form is needed or they must be told of a missed turn. */
  get #joinsByItself() {
    const { queue, event, guest } = this;
    if (!this.standalone || this.handover.ticket || event.waiting_room.invited_only || guest?.mustConfirm || this.isOver()) return false;
    return !queue.error && !queue.waits && queue.state !== 'admitted' && queue.place?.reason !== 'not_used';
  }

  /** Whether only the shop can give the visitor another place. */
  get joinsAtShop() {
    return Boolean(this.handover?.ticket && this.returnUrl);
  }

  /** The address at which the shop does that; '' if the event does not allow it, since anybody can write one into a link. */
  get shopUrl() {
    return allowsReturn(this.returnUrl, this.event.waiting_room.return_urls) ? this.returnUrl : '';
  }

  /** Whether the buyer can be told of their turn by mail. */
  get mails() {
    const { mail_to, waiting_room } = this.event;
    const isRecipient = mail_to === 'everyone' || (Boolean(this.guest) && mail_to !== 'nobody');
    return this.#mail.enabled && isRecipient && waiting_room.first_use_seconds > BALLOT_ABOVE && !this.handover?.ticket;
  }

  /** The address that this browser has confirmed at the venue, even if its guest stays anonymous at this event; '' without one. */
  get confirmedEmail() {
    const { guest } = this;
    return guest?.email || (!guest?.offer && guest?.kept.get('confirmed')?.email) || '';
  }

  /** Gives a place the address that was confirmed after the join. Joining again keeps the place. */
  async #addAddress() {
    const { queue, queue: { place } } = this;
    if (!queue.waits || !this.mails || this.#addressed === place.ticket) return;
    // A place that has had an address loses it only by an erasure, which must not be undone.
    const key = `${queue.key}.addressed`;
    try {
      if (place.has_email) this.#store.setItem(key, place.ticket);
      if (!this.confirmedEmail || this.#store.getItem(key) === place.ticket) return;
      this.#addressed = place.ticket;
      const { channel, channelKey } = this.channel.join();
      await this.usher.joinQueue(this.event.event_id, {
        holder_id: this.holderId, tier: place.tier, nights: place.events, invitation: this.given.invitation, email: this.confirmedEmail, language: this.words.lang,
        ...(channelKey ? { channel_key: channelKey } : { channel }),
      });
      await queue.ask();
    } catch {
      // The page promises no mail then, and the next visit tries again.
    }
  }

  /** @param {Parameters<Queue['join']>[0]} wish */
  async join(wish) {
    this.handover?.forget();
    const email = this.confirmedEmail || wish.email; // the server takes no other from a confirmed guest
    this.given = { email, invitation: wish.invitation };
    const fields = { ...wish, ...this.channel.join(), email: this.mails ? email : '', language: this.words.lang };
    const request = this.season ? undefined : wish.request ?? this.channel.strandedPlace?.request;
    await this.queue.join({ ...fields, request });
    if (request && this.queue.error?.status === 400) await this.queue.join({ ...fields, request: null }); // it may not suit these nights
  }

  /** What the buyer waits for, as join() takes it; undefined if they do not wait. */
  get currentWish() {
    const { waits, place } = this.queue;
    return waits ? { tier: place.tier, nights: place.events, request: place.request, invitation: this.given.invitation } : undefined;
  }

  /** Whether the buyer has a turn, or a place in a lobby or a line. */
  get hasPlace() {
    return [this.queue, this.other].some((queue) => queue?.token || (queue?.waits && !queue.deferred));
  }

  /** Whether a shop has got the place for its visitor. The page's guest is not its holder then, and can only watch it. */
  get onlyWatches() {
    return Boolean(this.guest && this.handover?.ticket) && this.handover.ticket === this.queue.place?.ticket;
  }

  /** Stops waiting with such a place, which no guest can take over. It ends at its turn. */
  abandonShopsPlace() {
    if (!this.onlyWatches || !this.queue.waits) return;
    this.queue.close();
    this.handover.forget();
    this.#store.removeItem(this.queue.key);
  }

  /** When the line that is shown opens. */
  get opensAt() {
    return this.channel.opensAt;
  }

  /** Whether the admission has made a hold that the checkout does not have yet. */
  get expectsHold() {
    const { place, state } = this.queue;
    return state === 'admitted' && Boolean(place.hold_id) && (this.#accepted !== place.ticket || this.holdId !== '');
  }

  /** Whether that hold is accepted only after tapped(). */
  get needsTap() {
    return this.expectsHold && !this.#present && !this.queue.place.session_started;
  }

  tapped() {
    this.#present = true;
    this.#changed();
  }

  /** Reports whether the sale of all events of the queue has ended. */
  isOver() {
    return (this.nights.length > 0 ? this.nights : [this.event]).every((e) => isOver(e, this.clock.now()));
  }

  // ---- called by the checkout

  isOpen() {
    return this.queue.token !== '' && !this.needsTap;
  }

  token() {
    return this.queue.token;
  }

  /** The server rejected the token, so fetch the place's current state. */
  refused() {
    this.queue.ask();
  }

  // ---- changes of the queue

  #changed() {
    if (this.signal.aborted) return [this.queue, this.other].forEach((queue) => queue?.close()); // a late response would otherwise be tracked
    this.#syncClock();
    this.#addAddress();
    if (this.queue.state === 'admitted') this.report('admit', this.queue.place, this.queue.place.ticket);
    if (this.queue.place && this.queue.place.phase !== this.phase) {
      this.phase = this.queue.place.phase;
      // The draw changes only when the line has formed, and its response is not cacheable before then.
      if (!this.draw || this.phase === 'line') this.#fetchDraw();
    }
    this.onChange();
    return this.#enter();
  }

  /** Applies each server timestamp to the clock only once. Applying it again later would set all countdowns back. */
  #syncClock() {
    const time = this.queue.place?.server_time;
    if (time !== this.syncedTo) this.clock.sync(time);
    this.syncedTo = time;
  }

  /** Takes an admitted buyer to the shop, but only while the tab is visible: otherwise the session would run with nobody there. */
  #enter() {
    const { queue, event } = this;
    const { place } = queue;
    if (queue.state !== 'admitted' || this.gone || document.visibilityState === 'hidden') return;
    if (this.returnUrl) return this.#redirectToShop();
    if (place.session_started && !this.expectsHold) return;
    const stays = !place.hold_id && (this.season || this.channel.hasChosenNight);
    if (place.event_id && (this.season || place.event_id !== event.event_id) && !stays) return this.#openNight(place);
    if (queue.busy) return; // begin() would be ignored. The end of the request leads here again
    if (place.hold_id && this.#accepted !== place.ticket) return this.needsTap || this.#accept(place.ticket);
    if (!this.begins || this.begun === place.ticket) return; // the request is in flight or has completed; an error is shown
    this.begun = place.ticket;
    queue.begin();
  }

  /** Shows the night of the admission, unless its hold has ended. @param {import('../client/queue.js').Place} place */
  async #openNight({ ticket, event_id, hold_id, session_started }) {
    this.gone = true;
    const hold = session_started && await this.usher.reservation(hold_id).catch(() => null); // before the session, a read would accept it
    if (this.signal.aborted) return;
    if (!hold || hold.status === 'held' || hold.status === 'paying') return this.openEvent(event_id);
    this.gone = false;
    this.#accepted = ticket;
    this.#changed();
  }

  /** Accepts the hold of the request. That is safe to repeat, as after a reload. @param {string} ticket */
  async #accept(ticket) {
    if (this.#accepting === ticket) return;
    this.#accepting = ticket;
    const hold = await this.queue.accept();
    if (!hold && this.queue.error?.retryable) {
      later(() => {
        this.#accepting = '';
        this.#enter();
      }, RETRY_MS, this.signal);
      return;
    }
    if (!hold) this.queue.ask(); // the place says why
    this.#accepted = ticket;
    this.holdId = hold?.hold_id ?? '';
    this.#changed();
  }

  /** Sends the buyer back to the shop. The server makes the URL with the token, because it knows which URLs are allowed. */
  #redirectToShop() {
    const { place } = this.queue;
    if (place.redirect_url) {
      this.gone = true;
      // Such a page would send the visitor forward again, so Back must skip it.
      if (this.standalone || this.handover.ticket) return location.replace(place.redirect_url);
      return location.assign(place.redirect_url);
    }
    if (this.asked === place.ticket) return;
    this.asked = place.ticket;
    this.queue.ask();
  }

  async #fetchDraw() {
    const line = this.queue.place?.line_id;
    if (this.channel.inLine && !line) return; // only a place names the line of a channel
    if (!this.event.waiting_room.lobby || !this.opensAt || this.draw?.seed) return; // without an opening time there is no draw
    try {
      const options = { attempts: 2, shared: true, line }; // the whole lobby asks, and a token would cost each buyer a preflight
      this.draw = await this.usher.draw(this.event.event_id, options);
      this.onChange();
    } catch (error) {
      if (error.name !== 'UsherError') throw error; // the page works without the draw's data
    }
  }
}
