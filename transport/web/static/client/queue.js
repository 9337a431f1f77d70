import { pollDelay } from './backoff.js';
import { UsherError, isUnknown } from './errors.js';
import { browserStorage } from './kept.js';
import { isEstimate } from './progress.js';

/** The polling interval while there is no websocket, in milliseconds. */
const POLL_EVERY = 5000;

/** Fields that belong to the ticket itself. They stay when a message for the whole lobby, which lacks them, replaces the place. */
const TICKET_FIELDS = ['ticket', 'entrant', 'tier', 'event_id', 'events', 'channel', 'line_id'];
/** These stay too, but a message about the ticket that lacks them removes them. */
const CHANGING_FIELDS = ['request', 'has_email'];

/**
 * @typedef {import('../../types/api').components['schemas']['Place'] & {milestone?: 'next_1000'|'next_100'|'next_10'|'next'}} Place  a buyer's place
 *   in the queue. `milestone` is in messages of the websocket only: one that was just reached
 */

/**
 * One buyer's place in a waiting room's queue, for a custom page. It joins, tracks and leaves the queue, and renders nothing itself:
 *
 *     const queue = new Queue({ usher, eventId, holderId, onChange: () => show(queue) });
 *     await queue.restore();                          // the place that this browser has already
 *     if (queue.state === 'none') await queue.join();
 *     // later, when queue.state is 'admitted':
 *     await queue.begin();
 *     await usher.reserve({ event_id: eventId, seat_ids, holder_id: holderId }, { admissionToken: queue.token });
 *
 * The ticket is stored in the browser, and all tabs share it: it survives a closed tab, and another tab has the same place. Invariant:
 * only the stored ticket is followed, and without a stored ticket nothing is.
 *
 * Its methods do not reject with an UsherError; they store it in `error`.
 */
export class Queue {
  /**
   * @param {object} o
   * @param {import('../usher.js').Usher} o.usher
   * @param {import('./live.js').Live} [o.live]  default: `usher.live()`
   * @param {string} o.eventId
   * @param {string} [o.holderId]   whose place it is; absent if the client has a buyer's token, which names them
   * @param {string} [o.room]       the key under which the place is stored, the same for all events of a series; default: `eventId`
   * @param {import('./kept.js').Store} [o.store]     default: `localStorage`
   * @param {string} [o.returnUrl]  where an admitted buyer is sent, if the event's `return_urls` allow it
   * @param {() => void} o.onChange called after every state change
   * @param {number} [o.pollEvery]  the polling interval while there is no websocket, in milliseconds; default 5,000
   */
  constructor(o) {
    /** @internal */
    this.usher = o.usher;
    /** @internal */
    this.live = o.live ?? o.usher.live();
    /** @internal */
    this.eventId = o.eventId;
    /** @internal */
    this.holderId = o.holderId;
    /** @internal */
    this.room = o.room ?? o.eventId;
    /** @internal */
    this.store = o.store ?? browserStorage('localStorage');
    /** @internal */
    this.returnUrl = o.returnUrl;
    /** @internal */
    this.onChange = o.onChange;
    /** @internal */
    this.pollEvery = o.pollEvery ?? POLL_EVERY;
    /** The place, as last reported by the server or computed from its progress document; null if there is none. @type {Place|null} */
    this.place = null;
    /** @internal The first position that was seen. Progress is measured from here. */
    this.first = 0;
    /** The last milestone reached: `next_1000`, `next_100`, `next_10`, `next`, or ''. */
    this.milestone = '';
    /** Whether a request that the buyer is waiting for is in flight. */
    this.busy = false;
    /** Why the last request failed; null if it did not. @type {UsherError|null} */
    this.error = null;
    /** @internal @type {import('./live.js').Watch|null} */
    this.watch = null;
    /** @internal @type {ReturnType<typeof setTimeout>|undefined} */
    this.timer = undefined;
    /** @internal */
    this.key = `usher.queue.${this.room}`;
    /** @internal What is stored. */
    this.written = '';
    /** @internal */
    this.onStorage = (/** @type {StorageEvent} */ e) => e.key?.endsWith(this.key) && this.#changedInOtherTab(); // the store may add a prefix
    globalThis.addEventListener?.('storage', this.onStorage);
  }

  /** Where the buyer is: `none` → `lobby` → `waiting` → `admitted` → `left` or `expired`. @returns {"none"|Place["state"]} */
  get state() {
    return this.place?.state ?? 'none';
  }

  /** Whether the buyer is in the lobby, in line, or `deferred`. */
  get waits() {
    return this.state === 'lobby' || this.state === 'waiting';
  }

  /** Whether the buyer waits without a position, because the guests of their network have their share of the queue. One comes by itself. */
  get deferred() {
    return this.state === 'waiting' && !this.place?.position;
  }

  /** The admission token, for the `admissionToken` option of `reserve`; '' until admitted. */
  get token() {
    return (this.state === 'admitted' && this.place?.admission_token) || '';
  }

  /** The organizer's message to everybody who waits, as plain text; '' if there is none, or the buyer does not wait. @returns {string} */
  get message() {
    return (this.waits && this.place?.message) || '';
  }

  /** Prices, what is left, and what is requested ahead; null if that is unknown, or the buyer does not wait. */
  get stock() {
    return this.waits ? this.#stock : null;
  }

  /** The progress through the queue, 0…1: 0 at the first position that was seen, 1 when admitted. */
  get progress() {
    if (this.state === 'admitted') return 1;
    const { position } = this.place ?? {};
    if (!position || this.first < 2) return 0;
    return Math.min(1, Math.max(0, (this.first - position) / this.first));
  }

  /** Continues with the place that the browser has stored, if there is one. */
  async restore() {
    const kept = this.#readStored();
    if (!kept) return;
    this.first = kept.first ?? 0;
    this.#changedAt = kept.changed;
    await this.ask(kept.ticket);
  }

  /**
   * Joins the queue, or resumes the holder's existing place.
   *
   * @param {object} [wish]
   * @param {string} [wish.tier]        the buyer's lane
   * @param {string[]} [wish.nights]    the events of a series, in order of preference
   * @param {string} [wish.invitation]  the code for an invitation-only room
   * @param {import('../usher.js').SeatRequest|null} [wish.request]  what to hold at the buyer's turn. Without it, a place keeps its request
   * @param {string} [wish.channelKey]  joins the line of this key's channel, as for a presale
   * @param {string} [wish.channel]     instead: a channel of the buyer's token, or '' for the general line
   * @param {string} [wish.email]       where a ballot announces the buyer's turn
   * @param {string} [wish.language]    of that mail
   */
  async join({ tier, nights, invitation, request, channelKey, channel, email, language } = {}) {
    await this.#act(async () => {
      const place = await this.usher.joinQueue(this.eventId, {
        holder_id: this.holderId, tier: tier || undefined, nights: nights?.length ? nights : undefined, return_url: this.returnUrl || undefined,
        ...(invitation && { invitation }), ...(request && { request }), ...(email && { email, language }),
        ...(channelKey ? { channel_key: channelKey } : channel !== undefined && { channel }),
      });
      this.#stopFollowing();
      this.first = 0;
      this.#applyWritten(place);
    });
  }

  /** Replaces the request, and keeps the place. @param {import('../usher.js').SeatRequest|null} request  null withdraws it */
  async setRequest(request) {
    const { ticket } = this.place ?? {};
    if (!ticket) return;
    await this.#act(async () => {
      const place = await this.usher.setRequest(ticket, request);
      if (this.place?.ticket === ticket) this.#applyWritten(place);
    });
    if (this.error?.code === 'not_waiting') await this.ask();
  }

  /**
   * Accepts the hold of `place.hold_id`, and begins the session. Call it in place of `begin`, and only while the buyer is present.
   *
   * @returns {Promise<import('../usher.js').Hold|null>} null if there is none, the queue is `busy`, or with an `error`
   */
  async accept() {
    const { hold_id } = this.place ?? {};
    let hold = null;
    if (hold_id) {
      await this.#act(async () => {
        hold = await this.usher.acceptHold(hold_id, { holderId: this.holderId });
        await this.ask(); // for the end of the session
      });
    }
    return hold;
  }

  /** Gives up the place, or ends the admission. */
  async leave() {
    const { ticket } = this.place ?? {};
    if (!ticket) return;
    await this.#act(async () => {
      await this.usher.leaveQueue(ticket);
      this.#forget();
    });
  }

  /** Begins the session of an admission. Otherwise the time to begin it would run out while the buyer chooses seats. */
  async begin() {
    const { place } = this;
    if (place?.state !== 'admitted' || place.session_started || this.busy) return;
    await this.#act(async () => {
      const { ticket } = place;
      const session = await this.usher.verifyAdmission({ event_id: this.eventId, holder_id: this.holderId, admission_token: this.token, start: true });
      if (this.place?.ticket !== ticket || this.state !== 'admitted') return;
      this.place = { ...this.place, session_started: true, expires_at: session.expires_at, server_time: session.server_time ?? this.place.server_time };
      this.#reportedAt = Date.parse(this.place.server_time);
    });
    if (this.error?.status === 403) await this.ask();
  }

  /** Polls the place over HTTP, in case the websocket has missed a change. @param {string} [ticket]  default: that of the place */
  async ask(ticket = this.place?.ticket) {
    if (!ticket) return;
    try {
      const news = await this.usher.queue(ticket, { returnUrl: this.returnUrl, attempts: 2 });
      if (this.#isOurs(ticket)) this.#apply(news);
    } catch (error) {
      if (!(error instanceof UsherError)) throw error;
      if (!this.#isOurs(ticket)) return;
      if (isUnknown(error)) this.#forget();
      else this.#failed(error, ticket);
    }
    this.onChange();
  }

  /** Reports whether a response is about the current place. The place may have been given up while the request was in flight. @param {string} ticket */
  #isOurs(ticket) {
    return !this.place || this.place.ticket === ticket;
  }

  /** Stops following the place. The buyer keeps it. */
  close() {
    this.#stopFollowing();
    globalThis.removeEventListener?.('storage', this.onStorage);
  }

  // ---- messages from the server

  /** @param {Place|import('./live.js').PlaceNews} news  of one ticket, or a message to the whole lobby, which names no ticket */
  #apply(news) {
    const { place } = this;
    const same = place && (!news.ticket || news.ticket === place.ticket);
    // An estimate's time is a guess, and must not make an admission look outdated.
    if (isEstimate(news) ? !this.waits : same && Date.parse(news.server_time) < this.#reportedAt) return; // older than what we have
    if (!isEstimate(news)) this.#reportedAt = Date.parse(news.server_time);
    const own = same ? Object.fromEntries(Object.entries(place).filter(([name]) => TICKET_FIELDS.includes(name) || (!news.ticket && CHANGING_FIELDS.includes(name)))) : {};
    const now = /** @type {Place} */ ({ ...own, ...news });
    this.place = now;
    if (this.error === this.#askError) this.error = null;
    if (news.milestone) this.milestone = news.milestone;
    if (this.state !== 'waiting') this.milestone = '';
    this.first = Math.max(this.first, now.position ?? 0);
    this.#writeStored(now.ticket);
    if (this.waits || this.state === 'admitted') this.#follow(now.ticket);
    else this.#stopFollowing();
    this.onChange();
  }

  /** Takes the response to a write, and makes the other tabs read the place: far back, nothing else tells them. @param {Place} place */
  #applyWritten(place) {
    this.#changedAt = place.server_time;
    // A later message may have been for the whole lobby, and so have kept the old request.
    if (this.waits && this.place?.ticket === place.ticket) this.#reportedAt = 0;
    this.#apply(place);
  }

  /** @param {string} ticket */
  #follow(ticket) {
    if (this.#followed === ticket) return;
    this.#stopFollowing();
    this.#followed = ticket;
    this.watch = this.live.watchTicket(ticket, (news) => this.#followed === ticket && this.#apply(news), () => this.ask(ticket), (stock) => {
      this.#stock = stock;
      this.onChange();
    });
    const poll = async () => {
      if (this.live.state !== 'live' && !this.live.isFar?.(ticket)) await this.ask(ticket);
      if (this.#followed === ticket) this.timer = setTimeout(poll, pollDelay(this.pollEvery, this.error));
    };
    this.timer = setTimeout(poll, pollDelay(this.pollEvery));
  }

  #followed = '';

  /** @type {import('./progress.js').Stock|null} */
  #stock = null;

  /** When a tab of this browser last changed the place. @type {string|undefined} */
  #changedAt;

  /** When a server last reported the place, in milliseconds on its clock. */
  #reportedAt = 0;

  /** Why `ask` failed last. An update of the place clears this error, but not one from an action of the buyer. @type {UsherError|null} */
  #askError = null;

  #stopFollowing() {
    this.#followed = '';
    this.#stock = null;
    clearTimeout(this.timer);
    this.watch?.close();
    this.watch = null;
  }

  /** Keeps the error and, if it is retryable, retries later. A ticket that is already tracked is polled anyway. @param {UsherError} error @param {string} ticket */
  #failed(error, ticket) {
    this.error = this.#askError = error;
    if (this.#followed || !error.retryable) return;
    clearTimeout(this.timer);
    this.timer = setTimeout(() => this.ask(ticket), pollDelay(this.pollEvery, error));
  }

  // ---- storage

  #changedInOtherTab() {
    const kept = this.#readStored();
    if (!kept) {
      this.#stopFollowing();
      this.place = null;
      this.onChange();
    } else if (kept.ticket !== this.place?.ticket) {
      this.#stopFollowing();
      this.place = null;
      this.first = kept.first ?? 0;
      this.ask(kept.ticket);
    } else if (kept.changed !== this.#changedAt) {
      this.ask();
    }
    this.#changedAt = kept?.changed;
  }

  #readStored() {
    try {
      const kept = JSON.parse(this.store.getItem(this.key) ?? 'null');
      return kept?.ticket ? kept : null;
    } catch {
      return null; // not our JSON, or storage is forbidden: treated as nothing stored
    }
  }

  /** @param {string} ticket */
  #writeStored(ticket) {
    const text = JSON.stringify({ ticket, first: this.first, changed: this.#changedAt });
    if (text === this.written) return;
    this.written = text;
    try {
      this.store.setItem(this.key, text);
    } catch {
      // Storage is full or forbidden: the place does not survive the tab. The holder can still find it with join().
    }
  }

  #forget() {
    this.#stopFollowing();
    this.place = null;
    this.first = 0;
    this.written = '';
    try {
      this.store.removeItem(this.key);
    } catch {
      // Storage is forbidden: nothing was stored.
    }
  }

  /** @param {() => Promise<void>} fn */
  async #act(fn) {
    if (this.busy) return;
    this.busy = true;
    this.error = null;
    this.onChange();
    try {
      await fn();
    } catch (error) {
      if (!(error instanceof UsherError)) throw error;
      this.error = error;
      if (error.code === 'unknown_ticket') this.#forget();
    } finally {
      this.busy = false;
      this.onChange();
    }
  }
}
