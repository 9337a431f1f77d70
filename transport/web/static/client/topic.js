import { fromBase64 } from './frames.js';
import { HeatMap } from './heat.js';
import { PackedMap } from './packed.js';
import { CROWD } from './progress.js';

/**
 * @typedef {{code: string, message: string}} Refusal      why the server ended the subscription. `code` is an API error code, and `message` is for developers
 * @typedef {{reason: string, final: boolean}} Interruption  `reason` is for developers. With `final` the client does not reconnect
 * @typedef {{from: number, to: number, seats?: [number, number][], areas?: [number, number][]}} Change
 */

/** One subscription on the websocket, with the handlers ("watchers") that share it. Live keeps it across reconnects. */
export class Topic {
  /** @param {"event_id"|"stock_id"|"hold_id"|"entry_id"|"ticket"} field @param {string} value */
  constructor(field, value) {
    this.field = field;
    this.value = value;
    this.name = `${field.replace('_id', '')} ${value}`;
    this.id = 0; // the id in its frames, assigned by Live
    this.awaiting = false;
    /**
     * Whether a rejection after a successful response is temporary: true of events, and of holds, which are reported for a day after
     * they end.
     */
    this.lasts = field !== 'ticket';
    /** Whether it needs no token. */
    this.public = false;
    /** Whether the server has ever answered this subscription. */
    this.served = false;
    /** Rejections since the last successful response. */
    this.refusals = 0;
    /** @type {Set<any>} */
    this.watchers = new Set();
  }

  answered() {
    this.awaiting = false;
    this.served = true;
    this.refusals = 0;
  }

  /** Returns the fields that identify the topic to the server. @returns {Record<string, unknown>} */
  subject() {
    return { [this.field]: this.value };
  }

  /** @returns {Record<string, unknown>} */
  request() {
    return this.subject();
  }

  /** @param {any} body */
  handle(body) {
    this.answered();
    this.notify('onMessage', body);
  }

  /** @param {Refusal} error */
  refused(error) {
    this.awaiting = false;
    this.notify('onError', error);
  }

  /** @param {Interruption} _why */
  stale(_why) {
    this.awaiting = true;
  }

  /** Calls one handler of every watcher. An exception in a watcher is reported and does not stop the others. @param {string} what @param {unknown} argument */
  notify(what, argument) {
    for (const watcher of [...this.watchers]) {
      try {
        watcher[what]?.(argument);
      } catch (error) {
        (globalThis.reportError ?? console.error)(error);
      }
    }
  }
}

/** An event's settings, or what a holder has there. */
export class SideTopic extends Topic {
  /** @param {string} eventId @param {{topic: "settings"|"holder", holder_id?: string}} about */
  constructor(eventId, about) {
    super('event_id', eventId);
    this.about = about;
    this.name = [about.topic, eventId, about.holder_id].filter(Boolean).join(' ');
    this.public = about.topic === 'settings';
    /** The last message, for later watchers. @type {any} */
    this.last = null;
  }

  subject() {
    return { event_id: this.value, ...this.about };
  }

  /** @param {any} body */
  handle(body) {
    this.last = body;
    super.handle(body);
  }
}

/** The free units of a stock's items. */
export class CountsTopic extends Topic {
  /** @param {string} stockId */
  constructor(stockId) {
    super('stock_id', stockId);
    this.public = true;
    /** @type {Record<string, number>|null} */
    this.last = null;
  }

  /** @param {{id?: number, counts: Record<string, number>}} frame  has all items if it has an id, and otherwise the changed ones */
  handle({ id, counts }) {
    if (!id && this.awaiting) return; // of an earlier subscription
    this.last = id ? counts : { ...this.last, ...counts };
    super.handle(this.last);
  }
}

/** @type {[number, string][]} positions, from the front */
const MILESTONES = [[1, 'next'], [10, 'next_10'], [100, 'next_100'], [1000, 'next_1000']];

/** A place in a queue. Messages to the whole lobby name the event and no ticket. */
export class TicketTopic extends Topic {
  /** @param {string} ticket */
  constructor(ticket) {
    super('ticket', ticket);
    this.eventId = '';
    this.state = '';
    /** The best position that the watchers have seen; Infinity before the first. */
    this.best = Infinity;
    /** The latest position, which can grow again; Infinity before the first. */
    this.position = Infinity;
    /** Follows the ticket while it is far back. @type {import('./standby.js').Standby|undefined} */
    this.standby = undefined;
    /** The latest place from a server. @type {any} */
    this.place = null;
    /** @type {import('./progress.js').Stock|null} */
    this.stock = null;
  }

  /**
   * Whether the ticket may use the websockets that a full server reserves for buyers who are admitted or near the front. Other
   * tickets are not offered, because the server limits how many it looks up.
   */
  get urgent() {
    return this.state === 'admitted' || (this.state === 'waiting' && (this.position <= CROWD || Boolean(this.standby?.passed)));
  }

  /** @param {any} body */
  handle(body) {
    this.answered();
    this.note(body);
    this.report(body);
  }

  /** Reports whether a frame to everybody in a state is for this ticket. @param {string} state @param {{event_id: string, line_id?: string}} to */
  isAmong(state, { event_id, line_id }) {
    return this.state === state && this.eventId === event_id && this.place.line_id === line_id;
  }

  /** @param {import('./progress.js').Stock|null} stock */
  reportStock(stock) {
    if (JSON.stringify(stock) !== JSON.stringify(this.stock)) this.notify('onStock', (this.stock = stock));
  }

  /** Takes the operator's new message, which everybody in an event's line gets in one frame. @param {{event_id: string, line_id?: string, message: string, server_time: string}} news */
  announce({ message, server_time, ...to }) {
    if (!this.isAmong('waiting', to)) return;
    const { message: _, milestone, ...place } = this.place;
    this.note({ ...place, ...(message && { message }), server_time });
    this.report(this.place);
  }

  /** Takes a place from a server, over the websocket or HTTP. @param {any} place */
  note(place) {
    this.place = place;
    this.eventId = place.event_id ?? this.eventId;
    this.state = place.state;
    this.position = place.position ?? this.position;
    this.standby?.note(place);
  }

  /** Tells the watchers. Servers report only the milestones that are reached during a subscription, so the others are added. @param {any} place */
  report(place) {
    const { best } = this;
    this.position = place.position ?? this.position;
    this.best = Math.min(best, place.position ?? Infinity);
    const reached = best < Infinity && MILESTONES.find(([position]) => this.best <= position && position < best);
    if (reached) place.milestone ??= reached[1];
    this.notify('onMessage', place);
  }
}

/**
 * An event's map. Invariant while `current`: `map` is exactly the event's state at `version` of `epoch`.
 */
export class EventTopic extends Topic {
  /** @param {string} eventId */
  constructor(eventId) {
    super('event_id', eventId);
    this.public = true;
    this.epoch = '';
    this.version = 0;
    this.current = false;
    /** Whether the server says that it has no contact with the leader, and since when (unix milliseconds of this device's clock). */
    this.delayed = false;
    this.delayedSince = 0;
    /** @type {PackedMap|null} */
    this.map = null;
    /** @type {number[]} places left in each standing area, in chart order */
    this.areas = [];
    /** @type {HeatMap|null} only while a watcher wants it */
    this.heat = null;
  }

  get wantsHeat() {
    return [...this.watchers].some((w) => w.heat);
  }

  /** Returns the subscription request. It has `since` only if there is a map that the server's deltas can change. */
  request() {
    const body = this.subject();
    if (this.wantsHeat) body.heat = true;
    this.heat = this.wantsHeat ? this.heat ?? new HeatMap() : null;
    if (this.map) body.since = { epoch: this.epoch, version: this.version };
    return body;
  }

  /** @param {PackedMap} map  this one @returns {import('./live.js').Snapshot} */
  snapshot(map) {
    return { event_id: this.value, epoch: this.epoch, version: this.version, map: map.clone(), areas: [...this.areas] };
  }

  /** @param {any} body of a snapshot message */
  resetFrom(body) {
    const packed = fromBase64(body.seats);
    // JSON messages may lack N. The byte count gives it to within three seats, and the watcher knows the chart's exact length. In
    // another epoch the event may have another chart.
    const n = body.n ?? (body.epoch === this.epoch ? this.map?.n : undefined) ?? packed.length * 4;
    this.areas = [];
    for (const [index, free] of body.areas ?? []) this.areas[index] = free;
    this.reset(body.epoch, body.version, new PackedMap(Math.ceil(n / 4) === packed.length ? n : packed.length * 4, packed));
  }

  /** @param {string} epoch @param {number} version @param {PackedMap} map */
  reset(epoch, version, map) {
    this.epoch = epoch;
    this.version = version;
    this.map = map;
    this.#markCurrent();
    this.notify('onSnapshot', this.snapshot(map));
    if (this.areas.length) this.notify('onAreas', this.areasReport());
    this.notify('onLive', { event_id: this.value, version });
  }

  /** Applies free places of standing areas. JSON deltas contain them; after a binary frame they come separately. @param {[number, number][]} [counts] */
  applyAreas(counts) {
    const changes = (counts ?? []).filter(([index, free]) => this.areas[index] !== free);
    if (!changes.length) return;
    for (const [index, free] of changes) this.areas[index] = free;
    this.notify('onAreas', this.areasReport());
  }

  areasReport() {
    return { event_id: this.value, areas: [...this.areas] };
  }

  /** Handles `recovered`. The deltas since our version follow, so the version does not change yet. @param {{epoch?: string}} body */
  resume(body) {
    this.epoch = body.epoch ?? this.epoch;
    const wasCurrent = this.current;
    this.#markCurrent();
    if (!wasCurrent) this.notify('onLive', { event_id: this.value, version: this.version });
  }

  /** Marks the map as current. If the server's data is stale, a `stale` message follows its response directly. */
  #markCurrent() {
    this.answered();
    this.current = true;
    this.lag(false);
  }

  /** @param {boolean} delayed @param {number} [seconds] */
  lag(delayed, seconds = 0) {
    if (delayed) this.delayedSince = Date.now() - seconds * 1000;
    if (!delayed && !this.delayed) return;
    this.delayed = delayed;
    this.notify('onDelayed', this.delay());
  }

  delay() {
    const seconds = this.delayed ? Math.round((Date.now() - this.delayedSince) / 1000) : 0;
    return { event_id: this.value, delayed: this.delayed, seconds };
  }

  /** Applies a delta. @param {Change} delta @returns {boolean} false if changes between our version and this delta are missing */
  apply(delta) {
    if (delta.to <= this.version && delta.from < this.version) return true; // seen already
    if (delta.from !== this.version || !this.map) return false;
    for (const [index, state] of delta.seats ?? []) this.map.set(index, state);
    this.version = delta.to;
    this.notify('onDelta', { event_id: this.value, from: delta.from, to: delta.to, seats: delta.seats ?? [], areas: delta.areas });
    this.applyAreas(delta.areas);
    return true;
  }

  /** @param {object} body of a heat message */
  applyHeat(body) {
    const { heat } = this;
    if (!heat) return; // no watcher wants the heat any more
    const changed = heat.apply(body);
    if (heat.known) this.notify('onHeat', this.heatReport(heat, changed));
  }

  /** Returns the argument of onHeat. All watchers share its arrays. @param {HeatMap} heat  this one @param {import('./live.js').HeatReport["changed"]} changed */
  heatReport({ classes, sections, viewers, focus }, changed) {
    return { event_id: this.value, classes, sections, viewers, focus, changed };
  }

  /** @param {Refusal} error */
  refused(error) {
    super.refused(error);
    this.current = false;
    this.notify('onStale', { reason: error.message || error.code, final: true });
  }

  /** @param {Interruption} why */
  stale(why) {
    super.stale(why);
    if (!this.current && !why.final) return; // reported already
    this.current = false;
    this.notify('onStale', why);
  }
}
