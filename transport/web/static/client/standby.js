import { pollDelay } from './backoff.js';
import { chunkOf } from './draw.js';
import { isUnknown } from './errors.js';
import { CROWD, estimate, outlookOf, stockOf } from './progress.js';

/** @typedef {import('./queue.js').Place} Place */

/** The interval between steps while no document sets one, in milliseconds. */
const DEFAULT_STEP_MS = 5000;
/** How much older than its polling interval a document may be, in milliseconds. */
const CACHE_SLACK = 5000;
/** How late a hidden tab may act, in seconds: browsers run its timers once a minute, and the requests take time too. */
const HIDDEN_LAG_SECONDS = 80;
/** The least `first_use_seconds` with which polling notices a turn in time, even if a cache gets stuck. */
const MIN_FIRST_USE = { visible: 20, hidden: 120 };
/** The least interval between polls that are only for the stock, in milliseconds. `slow` is for crowds, and servers that report none. */
const STOCK_EVERY = { fast: 6000, slow: 25_000 };
/** The age at which a stock is no longer shown, in milliseconds. */
const STOCK_MAX_AGE = 90_000;

const isHidden = () => globalThis.document?.visibilityState === 'hidden';
const waits = (/** @type {Place} */ place) => place.state === 'lobby' || place.state === 'waiting';
const identityOf = (/** @type {import('./progress.js').Progress} */ doc) => [doc.epoch, ...doc.nights.map((n) => n.event_id)].join();

/**
 * Follows a queue ticket without a websocket while its turn is far off, by polling the waiting room's progress document.
 * Only that document has the stock, so it is also polled beside a websocket if a watcher wants that.
 *
 * Invariant: steps are at most `poll_seconds` apart, and after each one either a recent document shows that admission has not reached the
 * place, or the place itself has been requested. So a turn is noticed however fast the line moves: nothing depends on the estimated wait.
 *
 * Times are in milliseconds on the server's clock.
 */
export class Standby {
  /** The place as a server reported it last, or as the published draw has it. @type {Place|null} */
  #place = null;
  /** @type {import('./progress.js').Progress|null} */
  #doc = null;
  /** The newest document with a stock. @type {import('./progress.js').Progress|null} */
  #stocked = null;
  #polledAt = 0;
  /** The server's clock minus this device's. The monotonic clock would stop while a phone sleeps, and old documents would look recent. */
  #offset = 0;
  /** Until when the ticket is known not to have been admitted. */
  #checkedAt = 0;
  /** When to read a place that may have changed, as by a restore. */
  #rereadAt = Infinity;
  /** When a document first had no estimate for the place; 0 until then. */
  #unmeasuredSince = 0;
  /** When each request's Retry-After ends. */
  #notBefore = { progress: 0, place: 0 };
  /** This buyer's random share of a delay, 0…1. It spreads the requests that a whole crowd would otherwise make at once. */
  #jitter = Math.random();
  /** Whether the ticket counts as `far` before the first document has arrived. It does only if no websocket was open at the start. */
  #optimistic = false;
  #unsupported = false;
  #busy = false;
  #closed = false;
  /** @type {ReturnType<typeof setTimeout>[]} */
  #timers = [];

  /**
   * @param {object} o
   * @param {import('./topic.js').TicketTopic} o.topic  receives the places
   * @param {import('./polls.js').Polls} o.polls
   * @param {() => boolean} o.connected
   * @param {() => boolean} o.alone    whether nothing else needs the websocket
   * @param {() => void} o.onChange    `far` may have changed
   */
  constructor(o) {
    this.o = o;
    /** Whether the turn is near. It stays set, so that a wavering position does not open and close websockets. */
    this.near = false;
    /** Whether the document says that the turn has come, and no server has sent the place since. */
    this.passed = false;
  }

  /** Starts from the place that the client has just read, if any; else the websocket brings it. */
  start() {
    const { polls, topic, connected } = this.o;
    const place = polls.recent(topic.value);
    this.#optimistic = Boolean(place) && !connected();
    if (place) topic.note(place);
    queueMicrotask(() => {
      if (place && this.far) this.#report(place);
      this.step();
    });
  }

  close() {
    this.#closed = true;
    this.#timers.forEach(clearTimeout);
  }

  /** Whether the ticket can do without a websocket. */
  get far() {
    if (!this.#inCrowd) return false;
    if (!this.#doc) return this.#optimistic;
    return Boolean(this.#outlook) && this.#doc.first_use_seconds >= MIN_FIRST_USE[isHidden() ? 'hidden' : 'visible'];
  }

  /** Takes a place from a server. @param {Place} news  a message to the whole lobby lacks the ticket's own fields */
  note(news) {
    const at = Date.parse(news.server_time);
    if (this.#place && waits(news) && at < Date.parse(this.#place.server_time)) return;
    this.#place = news.ticket ? news : { ...this.#place, ...news };
    this.#offset = at - Date.now();
    this.#checkedAt = at;
    this.#rereadAt = Infinity;
    this.passed = false;
    this.near ||= (news.position ?? Infinity) <= CROWD;
  }

  /** Reads the place at the next step: it has changed in a way that the document does not show. */
  doubt() {
    this.#rereadAt = 0;
    this.#timers.push(setTimeout(() => this.step(), 0)); // by then a Queue has stopped watching
  }

  /** Polls what is due, and schedules the next step. */
  async step() {
    if (this.#busy || this.#closed) return;
    this.#busy = true;
    const { connected, alone, onChange } = this.o;
    const began = Date.now();
    const polling = this.#inCrowd && (!connected() || (alone() && !this.#doc)); // with a document, `far` decides
    if (polling) await this.#readProgress();
    else this.#readStock(); // not awaited: it must not delay a turn
    if (polling) await this.#lookUpDraw();
    if (!connected() && !this.#closed && this.#needsPlace()) await this.#readPlace();
    this.#busy = false;
    if (this.#closed) return;
    this.#noteStock();
    if (!this.#place || waits(this.#place)) this.#schedule(polling, Math.max(0, Date.now() - began));
    onChange();
  }

  get #now() {
    return Date.now() + this.#offset;
  }

  /** Whether the buyer waits far back in a long line, or in a large lobby, on a server that has progress documents. */
  get #inCrowd() {
    const place = this.#place;
    return place !== null && waits(place) && !this.near && !this.#unsupported && (place.position ?? place.in_lobby ?? 0) > CROWD;
  }

  get #outlook() {
    return this.#doc && this.#place && outlookOf(this.#doc, this.#place);
  }

  get #pollEvery() {
    return this.#doc ? this.#doc.poll_seconds * 1000 : DEFAULT_STEP_MS;
  }

  /** This buyer's delay when the whole crowd has to read its places. */
  get #spread() {
    const { spread_seconds = 0, first_use_seconds = 0 } = this.#doc ?? {};
    return 1000 * this.#jitter * (isHidden() ? Math.max(0, Math.min(spread_seconds, first_use_seconds - HIDDEN_LAG_SECONDS)) : spread_seconds);
  }

  /** When the lobby ends; Infinity for a buyer who is in line. */
  get #opensAt() {
    return this.#place?.state === 'lobby' && this.#doc ? Date.parse(this.#doc.opens_at ?? '') || 0 : Infinity;
  }

  /**
   * When to stop waiting for the published draw and read the place instead, because admissions begin while the draw runs. It is a
   * quarter to a half of `first_use_seconds` after the opening. A place without an epoch is from a server that publishes no draw.
   */
  get #drawDeadline() {
    const firstUse = this.#place?.epoch ? this.#doc?.first_use_seconds ?? 0 : 0;
    return this.#opensAt + 500 * (1 + this.#jitter) * Math.min(firstUse / 2, isHidden() ? firstUse - HIDDEN_LAG_SECONDS : Infinity);
  }

  /** Takes the drawn place from its chunk. If that fails, the ticket stays in the lobby, so its place is read. */
  async #lookUpDraw() {
    const [doc, place] = [this.#doc, this.#place];
    if (!doc || !place || !this.far || this.#closed || this.#rereadAt < Infinity || this.#now < this.#opensAt + this.#spread) return;
    const where = chunkOf(doc, place);
    const drawn_place = where && (await this.o.polls.drawnPlace(where));
    const outlook = drawn_place && outlookOf(doc, { ...place, drawn_place });
    if (!outlook || place !== this.#place) return;
    this.#place = { ...place, state: 'waiting', drawn_place, position: outlook.position, in_lobby: undefined, epoch: undefined };
    this.o.topic.state = 'waiting';
    this.#noteTurn(outlook);
    if (!outlook.passed) this.#reportEstimate();
  }

  /** @param {import('./progress.js').Outlook} outlook */
  #noteTurn({ passed, near, position }) {
    this.passed = passed;
    this.near ||= near || (position > 0 && position <= CROWD);
    if (passed) this.#checkedAt = 0;
  }

  /** Reads the document, unless the server has asked for a pause. */
  async #poll() {
    if (!this.#place || this.#now < this.#notBefore.progress) return null;
    this.#polledAt = this.#now;
    try {
      const response = await this.o.polls.progress(this.#place);
      const { doc } = response;
      // The stock changes without a new version.
      const older = Date.parse(doc.server_time) < Date.parse(this.#stocked?.server_time ?? '');
      if (!older && response.age < STOCK_MAX_AGE && doc.nights.some((n) => n.stock)) this.#stocked = doc;
      return response;
    } catch (/** @type {any} */ error) {
      this.#notBefore.progress = this.#now + (error.retryAfter ?? 0);
      throw error;
    }
  }

  #readStock() {
    const wanted = this.#place && waits(this.#place) && !this.#unsupported && !isHidden() && [...this.o.topic.watchers].some((w) => w.onStock);
    const every = STOCK_EVERY[this.#stocked && !this.#inCrowd ? 'fast' : 'slow'];
    if (wanted && this.#now - this.#polledAt >= every) this.#poll().then(() => this.#noteStock(), () => {});
  }

  #noteStock() {
    const [doc, place] = [this.#stocked, this.#place];
    if (doc && place && !this.#closed) this.o.topic.reportStock(this.#now - Date.parse(doc.server_time) < STOCK_MAX_AGE ? stockOf(doc, place) : null);
  }

  async #readProgress() {
    try {
      const response = await this.#poll();
      if (response) this.#accept(response);
    } catch (/** @type {any} */ error) {
      if (this.#doc) return;
      // A proxy may want credentials. To a page of another origin, that can look like a network error.
      this.#unsupported = !error.retryable;
      this.#optimistic &&= error.status > 0;
    }
  }

  /** @param {{doc: import('./progress.js').Progress, age: number}} response */
  #accept({ doc, age }) {
    const old = this.#doc;
    if (old?.epoch === doc.epoch && doc.version < old.version) return; // from a cache or a replica that is behind
    const at = Date.parse(doc.server_time);
    this.#doc = doc;
    this.#offset = Math.max(this.#offset, at - Date.now());
    if (old && identityOf(old) !== identityOf(doc)) this.#rereadAt = Math.min(this.#rereadAt, this.#now + this.#spread);
    const outlook = this.#outlook;
    if (!outlook || this.#rereadAt < Infinity) return;
    this.#checkedAt = Math.max(this.#checkedAt, Math.min(at, this.#now - age));
    this.#noteTurn(outlook);
    if (!outlook.passed && at > Date.parse(this.#place?.server_time ?? '')) this.#reportEstimate();
  }

  /** Reports whether the place must be read from the server, because the document is too old or cannot show what has changed. */
  #needsPlace() {
    const [place, doc, now] = [this.#place, this.#doc, this.#now];
    if (!place || !waits(place) || now < this.#notBefore.place) return false;
    if (!this.far) return Boolean(doc) && now - this.#checkedAt > 2 * DEFAULT_STEP_MS; // the websocket may be hard to get back
    if (now >= this.#rereadAt || now - this.#checkedAt > this.#pollEvery + CACHE_SLACK) return true;
    return now >= this.#opensAt + this.#spread && (doc?.phase === 'line' || (doc?.phase === 'drawing' && place.phase === 'before' && now >= this.#drawDeadline));
  }

  async #readPlace() {
    const { polls, topic } = this.o;
    try {
      const place = await polls.place(topic.value);
      topic.note(place);
      this.#report(place);
    } catch (/** @type {any} */ error) {
      this.#notBefore.place = this.#now + (error.retryable ? error.retryAfter : this.#pollEvery);
      if (isUnknown(error) && !this.#closed) topic.refused({ code: error.code, message: error.message });
    }
  }

  #reportEstimate() {
    const [doc, place, outlook] = [this.#doc, this.#place, this.#outlook];
    if (doc && place && outlook && waits(place)) this.#report(estimate(doc, place, outlook, this.#now));
  }

  /** @param {Place} place */
  #report(place) {
    if (!this.#closed && !this.o.connected()) this.o.topic.report(place);
  }

  /** Returns how soon to poll for the sake of the wait that is shown. @param {number} now */
  #intervalForWait(now) {
    const doc = this.#doc;
    const outlook = this.#outlook;
    if (this.#place?.state !== 'waiting' || !doc || !outlook) return Infinity;
    if (outlook.eta) return Math.max(outlook.eta.low * 1000 / 20, 3000); // about 20 polls within the shortest expected wait
    if (doc.paused || outlook.night.nothing_left) return Infinity;
    // The pace is being measured, which takes seconds in a fast line, and many minutes in a slow one. So back off.
    this.#unmeasuredSince ||= now;
    return Math.max((now - this.#unmeasuredSince) / 2, DEFAULT_STEP_MS);
  }

  /** @param {boolean} polling  whether this step has polled the document @param {number} spent  the milliseconds that it took */
  #schedule(polling, spent) {
    const now = this.#now;
    const interval = polling && this.#inCrowd ? Math.min(Math.max(this.#pollEvery, DEFAULT_STEP_MS), this.#intervalForWait(now)) : DEFAULT_STEP_MS;
    const due = polling ? Math.min(this.#rereadAt, this.#opensAt + this.#spread) - now : Infinity;
    const overdue = (1000 - due / 4) * (1 + Math.random()); // backs off while the draw or the server takes its time
    const limit = polling && this.#drawDeadline > now ? Math.ceil(this.#drawDeadline - now) : Infinity;
    const delay = Math.min(Math.max(pollDelay(interval) - spent, 1000), due > 0 ? Math.ceil(due) : Math.min(overdue, limit));
    this.#timers.forEach(clearTimeout);
    this.#timers = [setTimeout(() => this.step(), delay)];
    // A countdown that stood at zero until the next poll would make people reload.
    const opensIn = this.#opensAt - now;
    if (opensIn > 0 && opensIn < delay) this.#timers.push(setTimeout(() => this.#reportEstimate(), opensIn + 1));
  }
}
