import { EVENT_ID, HANDLERS, OBJECT, OPTIONS, PACKAGE, check } from './check.js';
import { PACKED, seatsIn, segment } from './http.js';
import { EventTopic } from './topic.js';

// These calls are not methods of Usher or Live, so that a bundler leaves them out of the pages that sell no spans.

/**
 * @typedef {{event_id: string, through: string}} Span  the first and the last event of a stay or a journey
 * @typedef {{event_id: string, package: string}} NamedPackage  any night of a series, and the name of one of its packages
 */

/** The map of a span or a package. Its value is the map's name, which the server's frames have as `event_id`. */
class NightsTopic extends EventTopic {
  /** @param {Span|NamedPackage} nights */
  constructor(nights) {
    const isSpan = 'through' in nights;
    super(isSpan ? `${nights.event_id}/through/${nights.through}` : `${nights.event_id}/packages/${nights.package}`);
    this.nights = isSpan ? { event_id: nights.event_id, through: nights.through } : { event_id: nights.event_id, package: nights.package };
    this.lasts = false; // its sale can end
  }

  subject() {
    return { ...this.nights };
  }

  /** The server has neither heat nor past changes of such a map. */
  request() {
    return this.subject();
  }

  get wantsHeat() {
    return false;
  }
}

/**
 * Reads spans: the consecutive events of a series, such as the nights of a stay. To price, hold or change one, pass `through` to
 * `quote`, `reserve` or `move`.
 *
 *     const stay = { event_id: 'inn:2030-05-03', through: 'inn:2030-05-05' };
 *     const { categories } = await new Spans(usher).availability(stay);
 *     if (categories.double.left) await usher.reserve({ ...stay, best: { quantity: 1, category: 'double' }, holder_id });
 */
export class Spans {
  #usher;

  /** @param {import('../usher.js').Usher} usher */
  constructor(usher) {
    check('new Spans(usher)', [usher, OBJECT]);
    this.#usher = usher;
  }

  /** The client's HTTP, with its retries and its token. Asking for the Live opens no websocket. */
  get #http() {
    return /** @type {import('./polls.js').Polls} */ (this.#usher.live().polls).http;
  }

  /**
   * Returns how many seats and places of each category and area are free throughout a span, and what one costs for the whole span.
   *
   * @param {Span} span
   * @param {import('../usher.js').ReadOptions} [o]
   * @returns {Promise<import('../usher.js').Api['Availability']>}
   */
  async availability(span, o = {}) {
    check('availability(span.event_id, span.through, o)', [span?.event_id, EVENT_ID], [span?.through, EVENT_ID], [o, OPTIONS]);
    return this.#http.json('GET', `/v1/events/${segment(span.event_id)}/series/availability`, { ...o, query: { through: span.through }, shared: true });
  }

  /**
   * Like `Usher.seats`, but a seat is available only if it is free on all events of a span.
   *
   * @param {Span} span
   * @param {import('../usher.js').ReadOptions} [o]
   * @returns {Promise<import('../usher.js').PackedSeats & {areas: number[]}>} `areas`: the free places of each standing area, in the chart's order
   */
  async seats(span, o = {}) {
    check('seats(span.event_id, span.through, o)', [span?.event_id, EVENT_ID], [span?.through, EVENT_ID], [o, OPTIONS]);
    const query = { through: span.through, format: 'packed' };
    const response = await this.#http.send('GET', `/v1/events/${segment(span.event_id)}/seats`, { ...o, overHttp: true, headers: { Accept: PACKED }, query, shared: true });
    const seats = /** @type {import('../usher.js').PackedSeats} */ (await seatsIn(response));
    return { ...seats, areas: JSON.parse(`[${response.headers.get('Usher-Areas') ?? ''}]`) };
  }

  /**
   * Like `Live.watchEvent`, for the map of a span or a package, and without heat. The handlers get the map's name as `event_id`.
   * `onError` is called when the sale ends.
   *
   * @param {Span|NamedPackage} nights
   * @param {import('./live.js').EventHandlers} handlers
   * @returns {import('./live.js').Watch}
   */
  watch(nights, handlers) {
    check('watch(nights, handlers)', [nights, OBJECT], [handlers, HANDLERS]);
    if ('through' in nights) check('watch(nights.event_id, nights.through)', [nights.event_id, EVENT_ID], [nights.through, EVENT_ID]);
    else check('watch(nights.event_id, nights.package)', [nights.event_id, EVENT_ID], [nights.package, PACKAGE]);
    const live = this.#usher.live();
    const topic = new NightsTopic(nights);
    if (!live.topics.has(topic.name)) {
      topic.id = live.nextId++;
      live.topics.set(topic.name, topic);
      live.byId.set(topic.id, topic);
    }
    return live.watchEvent(topic.value, handlers);
  }
}
