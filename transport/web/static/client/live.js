import { jitter } from './backoff.js';
import { Calls } from './calls.js';
import { ENTRY_ID, EVENT_ID, FUNCTION, HANDLERS, HOLD_ID, OBJECT, PRIORITY, TEXT, TICKET, check, maybe } from './check.js';
import { decodeFrame } from './frames.js';
import { PackedMap } from './packed.js';
import { Priorities } from './priority.js';
import { Standby } from './standby.js';
import { UsherError } from './errors.js';
import { CountsTopic, EventTopic, SideTopic, TicketTopic, Topic } from './topic.js';

/** @import { Interruption, Refusal } from './topic.js' */

/**
 * The callbacks of `watchEvent`. All are optional.
 *
 * @typedef {object} EventHandlers
 * @property {(snapshot: Snapshot) => void} [onSnapshot]  the whole map: initially, and again after too many missed changes
 * @property {(delta: Delta) => void} [onDelta]           each change, in order, without gaps or duplicates
 * @property {(areas: AreaReport) => void} [onAreas]      the free places of the standing areas, after each change
 * @property {(live: {event_id: string, version: number}) => void} [onLive]  the map is up to date again: after each snapshot, and after
 *   each reconnect
 * @property {(why: Interruption) => void} [onStale]      the connection was lost: the map may be stale until `onLive`
 * @property {(delay: Delay) => void} [onDelayed]         the server has lost or regained contact with the leader
 * @property {(error: Refusal) => void} [onError]         the server rejected the subscription. `onStale` follows
 * @property {boolean} [heat]                             set to true to receive `onHeat`
 * @property {(heat: HeatReport) => void} [onHeat]        how contested seats and sections are, at most one report for each second
 *
 * @typedef {object} Snapshot
 * @property {string} event_id
 * @property {string} epoch     the epoch of `version`; a restore, another chart or a cancellation changes it
 * @property {number} version
 * @property {PackedMap} map    the state of every seat. This is your own copy; update it in `onDelta`
 * @property {number[]} [areas] the free places in each standing area, in the order of the chart
 *
 * @typedef {object} Delta
 * @property {string} event_id
 * @property {number} from      the version before the change
 * @property {number} to        the version after the change
 * @property {[number, number][]} seats    pairs of a seat's number in the chart and its new state: `STATES` has the names
 * @property {[number, number][]} [areas]  pairs of an area's number in the chart and its free places
 *
 * @typedef {object} AreaReport
 * @property {string} event_id
 * @property {number[]} areas   the free places in each standing area, in the order of the chart
 *
 * @typedef {object} Delay
 * @property {string} event_id
 * @property {boolean} delayed  false: the data is fresh again
 * @property {number} seconds   how old the data may be. It keeps ageing until the next callback
 *
 * @typedef {object} HeatReport
 * @property {string} event_id
 * @property {Uint8Array} classes   the class of each seat, 0 (quiet) to `MAX_CLASS`, in the order of the chart. All watchers share it, so do not modify it
 * @property {Uint8Array} sections  the class of each section
 * @property {number} viewers       how many connections are viewing the event
 * @property {{viewers: number, chance: number}|null} focus  for the target of `focus()`: its viewers, and the chance of getting it,
 *   0…1. Null while unknown
 * @property {{seats: number[], sections: number[]}|null} changed  the indexes whose class changed; null if all may have changed
 *
 * @typedef {Pick<import('../usher.js').Hold, 'hold_id'|'status'|'server_time'> & {expires_at?: string, payment?: import('../usher.js').HoldPayment}} HoldNews
 * @typedef {Omit<import('./queue.js').Place, 'ticket'|'entrant'> & {ticket?: string, entrant?: string}} PlaceNews
 *
 * @typedef {object} SettingsNews
 * @property {string} event_id
 * @property {string} epoch
 * @property {number} settings_version
 * @property {boolean} [cancelled]
 * @property {Record<string, "upcoming"|"on_sale"|"sold_out"|"ended">} [limited_types]  the status of each ticket type that has dates or a cap, and is not reserved
 * @property {import('../usher.js').EventInfo} [event]  absent in the first message, and if the event is long or differs between callers
 * @property {number} [spread_seconds]  without `event`: if you lack this version, read the event at a random time within so many seconds
 *
 * @typedef {object} HolderNews  revisions by id. Read what has a new revision, and what you know but is missing here
 * @property {string} event_id
 * @property {string} holder_id
 * @property {Record<string, string>} holds     the active ones
 * @property {Record<string, string>} bookings  including cancelled ones
 * @property {Record<string, string>} entries   the newest entry of the waiting list
 * @property {boolean} [truncated]              there were more than 100 of a kind, and older ones are missing
 *
 * @typedef {{close: () => void}} Watch  `close()` ends it
 *
 * @typedef {'idle'|'connecting'|'live'|'reconnecting'|'closed'} LiveState
 */

/**
 * @typedef {object} LiveOptions
 * @property {string} url            such as `wss://tickets.example.com/v1/live`
 * @property {typeof globalThis.WebSocket} [WebSocket]  default: the runtime's own
 * @property {string[]} [protocols]  in order of preference
 * @property {number} [idleMs]       milliseconds of silence after which the connection is probed, since browsers hide the server's pings;
 *   default 45,000
 * @property {number} [answerMs]     the timeout of a probe or a connection attempt, in milliseconds; default 10,000
 * @property {{base?: number, cap?: number, random?: () => number}} [backoff]  reconnection backoff in milliseconds: a random delay up
 *   to `base`, which doubles with each attempt up to `cap`. By default it also depends on what is watched: buyers reconnect first
 */

const PROTOCOLS = ['usher.v1.bin', 'usher.v1.json'];

const NO_WEBSOCKET = `usher: this runtime has no WebSocket (browsers and Node have one). Pass one in the WebSocket option, for example from the ws package: import { WebSocket } from 'ws'; new Usher({ base, WebSocket })`;

/** After a connection has lasted this long, the backoff is reset. */
const STABLE_MS = 5000;

/**
 * The range of the extra delay before the first reconnect, in milliseconds, by the client's #rank. All of a server's clients lose it
 * at once, and buyers should get back first.
 */
const STAGGER = { buyer: [0, 0], near: [500, 2000], watcher: [2000, 10_000] };

/** The prefix of a subprotocol that carries a queue ticket. A full server reserves websockets for those admitted or near the front. */
const TICKET_PROTOCOL = 'usher.ticket.';

/** The most requests that a server takes in one frame. */
const MAX_BATCH = 64;

/** Transient errors: a subscription that was rejected with one of these is retried. */
const TRANSIENT_ERRORS = new Set(['starting', 'no_quorum', 'overloaded', 'closing']);

/** Close codes from 4500 to 4999 mean: do not reconnect. After all others, the network's own included, the client reconnects. */
const isFinal = (/** @type {number} */ code) => code >= 4500 && code <= 4999;

/**
 * One websocket that carries subscriptions to many events, holds and queue places. `usher.live()` returns it:
 *
 *     const map = usher.live().watchEvent(event_id, { onSnapshot: ({ map }) => draw(map), onDelta: ({ seats }) => repaint(seats) });
 *     const hold = usher.live().watchHold(hold_id, ({ status }) => show(status));
 *     map.close(); // no longer needed
 *
 * It connects on the first subscription. After a disconnect it keeps reconnecting, and fetches only what it missed. Watching the same
 * thing twice is free: a second watcher of an event gets the map that is already loaded. While all that it watches is a place far back
 * in a queue, it closes the websocket and polls.
 */
export class Live {
  // Subscriptions are kept here, not in the connection: a new connection subscribes to all of them again, to events with `since`.

  /** @param {LiveOptions} o */
  constructor(o) {
    check('new Live(o)', [o, OBJECT]);
    /** @internal */
    this.o = { protocols: PROTOCOLS, idleMs: 45_000, answerMs: 10_000, backoff: { base: 500, cap: 30_000 }, ...o, WebSocket: o.WebSocket ?? globalThis.WebSocket };
    /**
     * The connection's current state. `onState` reports changes.
     *
     * @type {LiveState}
     */
    this.state = 'idle';
    /** @internal @type {Map<string, Topic>} by name; a topic keeps its id on every new connection */
    this.topics = new Map();
    /** @internal @type {Map<number, Topic>} */
    this.byId = new Map();
    /** @internal @type {Set<(state: LiveState) => void>} */
    this.listeners = new Set();
    /** @internal @type {Map<string, {id: number, body: object, answered: boolean}>} by event: this client's focus */
    this.foci = new Map();
    /** @internal */
    this.nextId = 1;
    /** @internal Calls of the API that this connection carries. */
    this.calls = new Calls((frame) => this.#send(frame), () => this.nextId++, () => this.#probe());
    /** @internal */
    this.failures = 0;
    /** @internal @type {WebSocket|null} */
    this.socket = null;
    /** @internal @type {Partial<Record<'answer'|'good'|'idle'|'retry', ReturnType<typeof setTimeout>>>} */
    this.timers = {};
    /** @internal The token that the server has for this connection, and the id of the request that sent it. */
    this.proof = { id: 0, token: '' };
    /** @internal @type {import('./token.js').Token|undefined} */
    this.token = undefined;
    /** @internal Without it, tickets always use the websocket. @type {import('./polls.js').Polls|undefined} */
    this.polls = undefined;
    this.#staggers = !o.backoff;
    this.#listenToTheDevice();
  }

  #staggers;
  #mapsCanWait = false;
  #priorities = new Priorities((frame) => this.#send(frame), () => this.nextId++);
  /** Whether the reconnect is waiting for a Retry-After. */
  #awaitsRetryAfter = false;
  /** The rank with which the client last connected or began to wait. */
  #lastRank = '';
  /** The requests of a connection's first frame, while they are gathered. @type {object[]|null} */
  #batch = null;

  /**
   * Subscribes to an event's seats: `onSnapshot` receives the whole map, and `onDelta` each change.
   *
   *     const watch = usher.live().watchEvent(event_id, {
   *       onSnapshot: ({ map }) => draw(map.unpack()),
   *       onDelta: ({ seats }) => seats.forEach(([index, state]) => repaint(index, STATES[state])),
   *       onStale: () => dim(),
   *       onLive: () => brighten(),
   *     });
   *
   * @param {string} eventId
   * @param {EventHandlers} handlers
   * @returns {Watch}
   */
  watchEvent(eventId, handlers) {
    check('watchEvent(eventId, handlers)', [eventId, EVENT_ID], [handlers, HANDLERS]);
    const topic = this.#topic(`event ${eventId}`, () => new EventTopic(eventId));
    if (topic.map) handlers.onSnapshot?.(topic.snapshot(topic.map));
    if (topic.map && topic.areas.length) handlers.onAreas?.(topic.areasReport());
    if (topic.map && topic.current) handlers.onLive?.({ event_id: eventId, version: topic.version });
    if (topic.map && topic.delayed) handlers.onDelayed?.(topic.delay());
    if (handlers.heat && topic.heat?.known) handlers.onHeat?.(topic.heatReport(topic.heat, null));
    return this.#watch(topic, handlers);
  }

  /**
   * Tells the server which seats the buyer is viewing. The buyer then counts as a viewer in everyone's heat, and `focus` in `onHeat`
   * gives the buyer's chance of getting these seats. There is one focus per event, which the next call replaces.
   *
   * @param {string} eventId
   * @param {{seat_ids?: string[], section?: string}|null} [at]  up to 64 seats, or a section; null: nothing
   */
  focus(eventId, at = null) {
    check('focus(eventId, at)', [eventId, EVENT_ID], [at, maybe(OBJECT)]);
    const topic = /** @type {EventTopic|undefined} */ (this.topics.get(`event ${eventId}`));
    if (topic?.heat) topic.heat.focus = null;
    const focus = { id: this.nextId++, body: { event_id: eventId, ...at }, answered: false };
    if (at) this.foci.set(eventId, focus);
    else if (!this.foci.delete(eventId)) return;
    this.#send({ id: focus.id, focus: focus.body });
  }

  /**
   * Says how much an event's map is needed: `low` while the buyer waits or pays, and `normal` while they choose seats. A crowded server
   * updates maps with a low priority less often. In a hidden tab, the priority is always low.
   *
   * @param {string} eventId
   * @param {'normal'|'low'} level
   */
  setPriority(eventId, level) {
    check('setPriority(eventId, level)', [eventId, EVENT_ID], [level, PRIORITY]);
    if (this.#priorities.set(eventId, level) && this.topics.has(`event ${eventId}`)) this.#priorities.send(eventId);
  }

  /** @internal Sends the priorities of all maps, which brings them up to date. */
  refreshMaps() {
    for (const topic of this.topics.values()) if (topic instanceof EventTopic) this.#priorities.send(topic.value);
  }

  /**
   * Subscribes to a hold and its payment. The subscription continues after the hold has ended, because a payment may still be in
   * progress.
   *
   * @param {string} holdId
   * @param {(hold: HoldNews) => void} onHold  called immediately, and whenever `status`, `expires_at` or `payment` changes
   * @param {(error: Refusal) => void} [onError]  called if the hold does not exist
   * @returns {Watch}
   */
  watchHold(holdId, onHold, onError) {
    check('watchHold(holdId, onHold, onError)', [holdId, HOLD_ID], [onHold, FUNCTION], [onError, maybe(FUNCTION)]);
    const topic = this.#topic(`hold ${holdId}`, () => new Topic('hold_id', holdId));
    return this.#watch(topic, { onMessage: onHold, onError });
  }

  /**
   * Subscribes to a waiting list entry. When its `status` is `offered`, `hold_id` identifies the hold with the offered seats.
   *
   * @param {string} entryId
   * @param {(entry: import('../usher.js').WaitlistEntry) => void} onEntry  called immediately, and whenever `status` changes
   * @param {(error: Refusal) => void} [onError]  called if the entry does not exist
   * @returns {Watch}
   */
  watchEntry(entryId, onEntry, onError) {
    check('watchEntry(entryId, onEntry, onError)', [entryId, ENTRY_ID], [onEntry, FUNCTION], [onError, maybe(FUNCTION)]);
    const topic = this.#topic(`entry ${entryId}`, () => new Topic('entry_id', entryId));
    return this.#watch(topic, { onMessage: onEntry, onError });
  }

  /**
   * Subscribes to an event's settings: its prices, date and rules, which ticket types are sold out, and its cancellation.
   *
   * @param {string} eventId
   * @param {(settings: SettingsNews) => void} onSettings  called immediately, after each reconnect, and at each change
   * @param {(error: Refusal) => void} [onError]  called if the event does not exist
   * @returns {Watch}
   */
  watchSettings(eventId, onSettings, onError) {
    check('watchSettings(eventId, onSettings, onError)', [eventId, EVENT_ID], [onSettings, FUNCTION], [onError, maybe(FUNCTION)]);
    return this.#watchSide(new SideTopic(eventId, { topic: 'settings' }), onSettings, onError);
  }

  /**
   * Subscribes to a holder's holds, bookings and waiting list entry at an event. Messages have only their revisions, by id, so read
   * those that have a new one.
   *
   * @param {string} eventId
   * @param {string} holderId  with a buyer's token, the holder whom it names
   * @param {(holder: HolderNews) => void} onHolder  called immediately, after each reconnect, and at each change
   * @param {(error: Refusal) => void} [onError]  called if the holder is not the caller's, or with `bad_request` by a server with `--no-calls`
   * @returns {Watch}
   */
  watchHolder(eventId, holderId, onHolder, onError) {
    check('watchHolder(eventId, holderId, onHolder, onError)', [eventId, EVENT_ID], [holderId, TEXT], [onHolder, FUNCTION], [onError, maybe(FUNCTION)]);
    return this.#watchSide(new SideTopic(eventId, { topic: 'holder', holder_id: holderId }), onHolder, onError);
  }

  /**
   * Subscribes to the free units of a stock's items.
   *
   *     usher.live().watchCounts('shop', (counts) => show(counts.socks));
   *
   * @param {string} stockId
   * @param {(counts: Readonly<Record<string, number>>) => void} onCounts  gets all items: immediately, after each reconnect, and at each change
   * @param {(error: Refusal) => void} [onError]  called if the stock does not exist
   * @returns {Watch}
   */
  watchCounts(stockId, onCounts, onError) {
    check('watchCounts(stockId, onCounts, onError)', [stockId, TEXT], [onCounts, FUNCTION], [onError, maybe(FUNCTION)]);
    return this.#watchSide(new CountsTopic(stockId), onCounts, onError);
  }

  /** @param {SideTopic|CountsTopic} wanted @param {(body: any) => void} onMessage @param {(error: Refusal) => void} [onError] */
  #watchSide(wanted, onMessage, onError) {
    const topic = this.#topic(wanted.name, () => wanted);
    if (topic.last) onMessage(topic.last);
    return this.#watch(topic, { onMessage, onError });
  }

  /**
   * Subscribes to a queue place until the buyer is admitted, and then to the session until it ends. `Queue` does more: it also stores
   * the place for the next visit, and polls over HTTP while there is no websocket. Far back in a queue, and in a large lobby, the place is
   * computed from the waiting room's progress document, and needs no websocket.
   *
   *     const place = await usher.joinQueue(event_id, { holder_id });
   *     usher.live().watchTicket(place.ticket, ({ state, position }) => show(state, position));
   *
   * @param {string} ticket
   * @param {(place: PlaceNews) => void} onQueue  called immediately, and at each change. In the lobby all buyers get the same message,
   *   which lacks `ticket`, `entrant`, `tier` and `request`
   * @param {(error: Refusal) => void} [onError]  called if the ticket does not exist
   * @param {(stock: import('./progress.js').Stock|null) => void} [onStock]  called when prices or what is left change while the buyer
   *   waits, and with null if they are no longer known
   * @returns {Watch}
   */
  watchTicket(ticket, onQueue, onError, onStock) {
    check('watchTicket(ticket, onQueue, onError, onStock)', [ticket, TICKET], [onQueue, FUNCTION], [onError, maybe(FUNCTION)], [onStock, maybe(FUNCTION)]);
    const topic = this.#topic(`ticket ${ticket}`, () => new TicketTopic(ticket));
    this.#standBy(topic);
    if (topic.stock) onStock?.(topic.stock);
    return this.#watch(topic, { onMessage: onQueue, onError, onStock });
  }

  /**
   * Subscribes to the connection's state: `idle` while nothing needs the websocket, then `connecting`, `live`, and `reconnecting` after a
   * disconnect. `closed` is final.
   *
   * @param {(state: LiveState) => void} fn  called immediately, and at every change
   * @returns {() => void} unsubscribes
   */
  onState(fn) {
    check('onState(fn)', [fn, FUNCTION]);
    this.listeners.add(fn);
    fn(this.state);
    return () => this.listeners.delete(fn);
  }

  /** Permanently closes the connection and ends all subscriptions. The next `usher.live()` creates a new one. */
  close() {
    this.#setState('closed');
    this.#forgetTheDevice?.();
    this.#hangUp();
  }

  // ---- waiting without a websocket

  /** @internal While `on`, maps, settings and holders use the websocket only if something else needs it. Their watchers poll while it is `idle`. @param {boolean} on */
  letMapsWait(on) {
    this.#mapsCanWait = on;
    this.#openOrClose();
  }

  /** @internal Takes a place that a call has returned. @param {import('./queue.js').Place} place */
  notePlace(place) {
    this.#ticket(place.ticket)?.note(place);
    this.#openOrClose();
  }

  /** @internal @param {string} ticket  that a call has taken out of the queue */
  noteLeft(ticket) {
    this.#ticket(ticket)?.standby?.doubt();
  }

  /** @internal Reports whether the progress document keeps a ticket's place current. @param {string} ticket */
  isFar(ticket) {
    return Boolean(this.#ticket(ticket)?.standby?.far);
  }

  /** @param {string} ticket */
  #ticket(ticket) {
    return /** @type {TicketTopic|undefined} */ (this.topics.get(`ticket ${ticket}`));
  }

  get #allTickets() {
    return [...this.topics.values()].filter((t) => t instanceof TicketTopic);
  }

  /** The topics that a websocket is kept for, unless the only one is a ticket far back. */
  get #essential() {
    return [...this.topics.values()].filter((t) => !(this.#mapsCanWait && t.field === 'event_id'));
  }

  /** @param {TicketTopic} topic */
  #standBy(topic) {
    if (!this.polls || topic.standby || this.state === 'closed') return;
    topic.standby = new Standby({ topic, polls: this.polls, connected: () => this.state === 'live', alone: () => this.#essential.length === 1, onChange: () => this.#openOrClose() });
    topic.standby.start();
  }

  /** Opens or closes the websocket, as the topics require. Without topics it stays as it is, and carries calls. */
  #openOrClose() {
    if (this.state === 'closed' || this.topics.size === 0) return;
    const [first, second] = this.#essential;
    const needed = second || (first && !this.isFar(first.value));
    if (!needed) {
      if (this.state === 'idle') return;
      this.#hangUp();
      this.failures = 0;
      this.#setState('idle');
      for (const topic of this.topics.values()) topic.stale({ reason: 'waiting without a connection', final: false });
    } else if (this.state === 'idle' || (this.timers.retry && this.#rank !== this.#lastRank && this.#rank !== 'watcher')) {
      this.#connect(); // the client has become urgent, so it skips the rest of its reconnect delay
    }
  }

  #hangUp() {
    this.#clearTimers();
    const { socket } = this;
    this.socket = null;
    socket?.close(1000);
    this.calls.closed();
  }

  // ---- subscriptions

  /** @template {Topic} T @param {string} name @param {() => T} make @returns {T} */
  #topic(name, make) {
    // Not in the constructor: a page that is rendered on a server makes its client there, and watches only in the browser.
    if (typeof this.o.WebSocket !== 'function') throw new TypeError(NO_WEBSOCKET);
    const known = this.topics.get(name);
    if (known) return /** @type {T} */ (known);
    const topic = make();
    topic.id = this.nextId++;
    this.topics.set(name, topic);
    this.byId.set(topic.id, topic);
    return topic;
  }

  /** @param {any} topic @param {object} handlers @returns {Watch} */
  #watch(topic, handlers) {
    topic.watchers.add(handlers);
    if (topic.watchers.size === 1 || (topic.wantsHeat && !topic.heat)) this.#subscribe(topic);
    this.#openOrClose();
    return {
      close: () => {
        if (!topic.watchers.delete(handlers)) return;
        if (topic.watchers.size > 0) {
          if (topic.heat && !topic.wantsHeat) this.#subscribe(topic); // again, without heat
          return;
        }
        this.topics.delete(topic.name);
        if (topic instanceof EventTopic) this.foci.delete(topic.value); // unsubscribing ends the focus at the server too
        this.byId.delete(topic.id);
        this.#send({ id: topic.id, unsubscribe: topic.subject() });
        topic.standby?.close();
        queueMicrotask(() => this.#openOrClose()); // the caller may watch something else at once
      },
    };
  }

  /** @param {Topic} topic */
  #subscribe(topic) {
    topic.awaiting = true;
    this.#send({ id: topic.id, subscribe: topic.request() });
    if (topic instanceof EventTopic && this.#priorities.of(topic.value) === 'low') this.#priorities.send(topic.value);
  }

  /** @param {object} message */
  #send(message) {
    if (this.#batch) this.#batch.push(message);
    else if (this.socket?.readyState === 1) this.socket.send(JSON.stringify(message));
  }

  // ---- connection

  #connect() {
    if (this.state === 'closed') return;
    this.#clearTimers();
    this.#setState(this.state === 'idle' ? 'connecting' : 'reconnecting');
    this.#lastRank = this.#rank;
    /** @type {WebSocket} */
    let socket;
    try {
      socket = new this.o.WebSocket(this.o.url, this.#protocols());
    } catch (error) {
      // The browser rejects this URL (mixed content, a bad address). A retry would not help.
      this.#end(String(error), true);
      return;
    }
    socket.binaryType = 'arraybuffer';
    this.socket = socket;
    // Late events of an old socket must not count.
    const ours = (/** @type {(event: any) => void} */ fn) => (/** @type {Event} */ event) => {
      if (this.socket === socket) fn(event);
    };
    socket.addEventListener('open', ours(() => this.#opened()));
    socket.addEventListener('message', ours((event) => this.#received(event.data)));
    socket.addEventListener('close', ours((event) => this.#closed(event.code, event.reason)));
    this.timers.answer = setTimeout(() => this.#drop('the connection attempt timed out'), this.o.answerMs);
  }

  #protocols() {
    const { protocols } = this.o;
    const urgent = this.#allTickets.filter((t) => t.urgent);
    const ticket = urgent.find((t) => t.state === 'admitted') ?? urgent[0];
    return ticket && protocols?.length ? [protocols, TICKET_PROTOCOL + ticket.value].flat() : protocols;
  }

  /**
   * How urgently the client needs a connection: `buyer` if admitted or holding, `near` if near the front, otherwise `watcher`.
   *
   * @returns {keyof typeof STAGGER}
   */
  get #rank() {
    const tickets = this.#allTickets;
    if (tickets.some((t) => t.state === 'admitted') || this.#essential.some((t) => t.field === 'hold_id')) return 'buyer';
    return tickets.some((t) => t.urgent) ? 'near' : 'watcher';
  }

  #opened() {
    clearTimeout(this.timers.answer);
    this.timers.good = setTimeout(() => (this.failures = 0), STABLE_MS);
    this.#setState('live');
    const batch = (this.#batch = this.token?.value ? [] : null);
    this.#requestAll();
    this.#batch = null;
    if (batch) for (const frame of [{ id: this.nextId++, batch: batch.splice(0, MAX_BATCH) }, ...batch]) this.#send(frame);
    this.#resetIdleTimer();
  }

  /** Tells a new connection who the client is, and what it watches. */
  #requestAll() {
    this.#authenticate();
    for (const topic of this.topics.values()) if (topic.public || !this.token) this.#subscribe(topic); // the others follow the token
    for (const [eventId, { body }] of [...this.foci]) this.focus(eventId, body);
    if (!this.token) this.calls.opened();
  }

  // ---- authentication

  /** @internal Sends this token on every connection, and each that replaces it. @param {import('./token.js').Token} token */
  identify(token) {
    this.token = token;
    token.onFresh = (fresh) => this.#sendToken(fresh);
  }

  /** Authenticates a new connection. If the token must be fetched first, the requests that need it are sent afterwards. */
  #authenticate() {
    const { token } = this;
    this.proof = { id: 0, token: '' };
    if (!token) return;
    if (token.value) this.#sendToken(token.value, true);
    else token.get().then((value) => value && this.proof.token !== value && this.#sendToken(value));
  }

  /** Sends the token. Subscriptions that were rejected without it, or with an older one, are retried. @param {string} token @param {boolean} [callsWait]  calls use HTTP until the server has accepted the token */
  #sendToken(token, callsWait = false) {
    if (this.socket?.readyState !== 1) return;
    this.proof = { id: this.nextId++, token };
    this.#send({ id: this.proof.id, auth: { token } });
    for (const topic of this.topics.values()) if (topic.awaiting && !topic.public) this.#subscribe(topic);
    if (!this.calls.open && !callsWait) this.calls.opened();
  }

  /** Handles an error in response to the token. @param {Refusal} error */
  #tokenRejected(error) {
    if (error.code === 'unauthenticated') return void this.#renew(error);
    if (!TRANSIENT_ERRORS.has(error.code)) return;
    const { proof } = this;
    this.calls.open = false;
    setTimeout(() => this.proof === proof && this.#sendToken(proof.token, true), 200 + jitter(2 + this.failures++, this.o.backoff));
  }

  /** Fetches and sends a new token. @param {Refusal} [refusal]  why the old one was rejected; absent if it is still valid */
  async #renew(refusal) {
    const { socket } = this;
    const { token } = this.proof;
    const error = refusal && new UsherError({ code: refusal.code, status: 401, detail: refusal.message });
    if (await this.token?.renew(token, error)) return;
    if (!refusal || this.socket !== socket || this.proof.token !== token) return;
    for (const topic of this.topics.values()) if (topic.awaiting && !topic.public) topic.refused(refusal);
  }

  /** Handles the server's warning that the token is expiring or has expired. Renewal is jittered, since many tokens may expire together. @param {{status: string, ends_in?: number, reason?: string}} auth */
  #tokenEnds({ status, ends_in = 0, reason = '' }) {
    if (status === 'ended') this.#renew({ code: 'unauthenticated', message: reason });
    else setTimeout(() => this.#renew(), Math.random() * Math.min(ends_in / 2, 20) * 1000);
  }

  /** @param {number} code @param {string} reason */
  #closed(code, reason) {
    this.socket = null;
    this.#end(reason || `connection closed (${code})`, isFinal(code));
  }

  /** Closes the connection without waiting for its close handshake, which a dead peer never finishes. @param {string} reason */
  #drop(reason) {
    const { socket } = this;
    this.socket = null;
    socket?.close();
    this.#end(reason, false);
  }

  /** @param {string} reason @param {boolean} final */
  #end(reason, final) {
    const wasLive = this.state === 'live';
    this.#clearTimers();
    this.calls.closed();
    for (const topic of this.topics.values()) topic.stale({ reason, final });
    if (final) {
      this.#setState('closed');
      return;
    }
    if (this.state === 'idle') return; // a watcher no longer needs the connection
    this.#setState('reconnecting');
    this.#reconnect(wasLive);
  }

  /** @param {boolean} wasLive  false if the handshake failed */
  async #reconnect(wasLive) {
    const { timers } = this;
    this.#lastRank = this.#rank;
    const [least, most] = STAGGER[wasLive && this.#staggers ? this.#rank : 'buyer'];
    const delay = least + Math.random() * (most - least) + jitter(this.failures++, this.o.backoff);
    // A full server's Retry-After is meant for ordinary clients. One whose ticket may use the reserved websockets tries a few times
    // first.
    const asks = !wasLive && (this.failures > 3 || !this.#allTickets.some((t) => t.urgent));
    const retryAfter = asks && this.polls ? await this.polls.retryAfter() : 0;
    if (this.timers !== timers || this.state !== 'reconnecting') return;
    this.#awaitsRetryAfter = retryAfter > 0;
    timers.retry = setTimeout(() => this.#connect(), retryAfter + delay);
  }

  /** @param {LiveState} state */
  #setState(state) {
    if (this.state === state || this.state === 'closed') return;
    this.state = state;
    if (state === 'closed') for (const topic of this.#allTickets) topic.standby?.close();
    for (const fn of this.listeners) fn(state);
  }

  #clearTimers() {
    for (const timer of Object.values(this.timers)) clearTimeout(timer);
    this.timers = {};
  }

  // ---- testing the connection

  #resetIdleTimer() {
    clearTimeout(this.timers.answer);
    clearTimeout(this.timers.idle);
    this.timers.idle = setTimeout(() => this.#probe(), this.o.idleMs);
  }

  /** Tests the connection by resubscribing to something that is already watched, just to get a response. */
  #probe() {
    const topic = [...this.topics.values()].find((t) => t instanceof EventTopic) ?? this.topics.values().next().value;
    if (!topic || this.socket?.readyState !== 1) return;
    this.#subscribe(topic);
    clearTimeout(this.timers.answer);
    this.timers.answer = setTimeout(() => this.#drop('the server stopped responding'), this.o.answerMs);
  }

  /** When a phone wakes or finds its network again, tests the connection or reconnects at once, without waiting for the backoff. */
  #listenToTheDevice() {
    const target = globalThis.window;
    if (!target?.addEventListener) return;
    const wake = () => {
      for (const topic of this.#allTickets) topic.standby?.step();
      this.refreshMaps();
      if (globalThis.document?.visibilityState === 'hidden') return;
      if (this.state === 'live') this.#probe();
      else if (this.state === 'reconnecting' && !this.socket && !this.#awaitsRetryAfter) this.#connect();
    };
    target.addEventListener('online', wake);
    target.document?.addEventListener('visibilitychange', wake);
    this.#forgetTheDevice = () => {
      target.removeEventListener('online', wake);
      target.document?.removeEventListener('visibilitychange', wake);
    };
  }

  /** @type {(() => void)|null} */
  #forgetTheDevice = null;

  // ---- messages from the server

  /** @param {string|ArrayBuffer} data */
  #received(data) {
    this.#resetIdleTimer();
    try {
      if (typeof data === 'string') this.#text(JSON.parse(data));
      else this.#binary(decodeFrame(data));
    } catch (/** @type {any} */ error) {
      this.#drop(`unreadable message: ${error.message}`);
    }
  }

  /** @param {ReturnType<typeof decodeFrame>} frame */
  #binary(frame) {
    const topic = this.byId.get(frame.id);
    if (!(topic instanceof EventTopic)) return; // unsubscribed while the frame was on its way
    if (frame.kind === 'snapshot') topic.reset(frame.epoch, frame.version, new PackedMap(frame.n, frame.packed));
    else this.#delta(topic, frame);
  }

  /** @param {any} message */
  #text(message) {
    if (this.calls.take(message)) return;
    const { id, snapshot, recovered, delta, areas, heat, hold, waitlist, settings, holder, queue, announcement, stale, fresh, error, ok, auth } = message;
    if (snapshot) this.#event(id, snapshot)?.resetFrom(snapshot);
    else if (recovered) this.#event(id, recovered)?.resume(recovered);
    else if (delta) this.#delta(this.#event(id, delta), delta);
    else if (areas) this.#areas(this.#event(id, areas), areas);
    else if (heat) this.#heat(this.#event(id, heat), heat);
    else if (hold) (this.byId.get(id) ?? this.topics.get(`hold ${hold.hold_id}`))?.handle(hold);
    else if (waitlist) (this.byId.get(id) ?? this.topics.get(`entry ${waitlist.entry_id}`))?.handle(waitlist);
    else if (settings) this.topics.get(`settings ${settings.event_id}`)?.handle(settings);
    else if (message.counts) this.topics.get(`stock ${message.stock_id}`)?.handle(message);
    else if (holder) this.byId.get(id)?.handle(holder);
    else if (queue) for (const topic of this.#tickets(id, queue)) topic.handle(queue);
    else if (announcement) for (const topic of this.#allTickets) topic.announce(announcement);
    else if (stale) this.#event(id, stale)?.lag(true, stale.seconds);
    else if (fresh) this.#event(id, fresh)?.lag(false);
    else if (auth) this.#tokenEnds(auth);
    else if (error && id && id === this.proof.id) this.#tokenRejected(error);
    else if (error) this.#refused(this.byId.get(id), error);
    else if (ok && id === this.proof.id && !this.calls.open) this.calls.opened();
    else if (ok) this.#answered(id);
  }

  /** @param {Topic|undefined} topic @param {Refusal} error */
  #refused(topic, error) {
    if (!topic) return;
    // The token has expired, or a new one is being fetched. The subscription is retried with the fresh one.
    if (error.code === 'unauthenticated' && this.token) return void (topic.awaiting = true);
    // An event or hold that was served before exists. A node that has just restarted may not know it yet, but soon will.
    // But bad_request is final: a server closes a websocket that keeps repeating such a request.
    if (!TRANSIENT_ERRORS.has(error.code) && !(topic.served && topic.lasts && error.code !== 'bad_request')) return topic.refused(error);
    const { socket } = this;
    setTimeout(() => {
      if (this.socket === socket && this.byId.get(topic.id) === topic) this.#subscribe(topic);
    }, 200 + jitter((topic instanceof SideTopic ? 4 : 2) + topic.refusals++, this.o.backoff)); // longer for side topics: a gateway ends them all at once
  }

  /** Applies area counts that follow a binary frame. They belong to the version that the frame brought. @param {EventTopic|undefined} topic @param {any} body */
  #areas(topic, { to, areas }) {
    if (topic && !topic.awaiting && topic.version === to) topic.applyAreas(areas);
  }

  /** Handles a heat message. Until the server has confirmed a new focus, focus values refer to the previous one and are dropped. @param {EventTopic|undefined} topic @param {any} body */
  #heat(topic, { focus, ...body }) {
    topic?.applyHeat(focus && this.foci.get(topic.value)?.answered ? { ...body, focus } : body);
  }

  /** @param {number} id */
  #answered(id) {
    for (const focus of this.foci.values()) if (focus.id === id) focus.answered = true;
  }

  /** @param {number} id @param {{event_id: string}} body @returns {EventTopic|undefined} */
  #event(id, body) {
    return /** @type {any} */ (this.topics.get(`event ${body.event_id}`) ?? this.byId.get(id));
  }

  /** Returns the ticket topics of a message. Later messages have a ticket and no id; those to the whole lobby name only the event and the line. @param {number} id @param {{ticket?: string, event_id: string}} queue */
  #tickets(id, queue) {
    const named = this.byId.get(id) ?? this.topics.get(`ticket ${queue.ticket}`);
    if (named || queue.ticket) return named ? [named] : [];
    const tickets = this.#allTickets;
    return tickets.length === 1 ? tickets : tickets.filter((t) => t.isAmong('lobby', queue));
  }

  /** @param {EventTopic|undefined} topic @param {import('./topic.js').Change} delta */
  #delta(topic, delta) {
    if (!topic || topic.awaiting) return; // deltas of the old stream: ignored until the new subscription is answered
    if (topic.apply(delta)) return;
    topic.stale({ reason: 'a change was missed', final: false });
    this.#subscribe(topic);
  }
}
