/**
 * Usher's client, without dependencies, for browsers and for Node 26 or later:
 *
 *     import { Usher, UsherError } from 'https://tickets.example.com/usher.js';
 *
 *     const usher = new Usher({ base: 'https://tickets.example.com' });
 *     const hold = await usher.reserve({ event_id, seat_ids: ['west-1-1-1'], holder_id });
 *     const booking = await usher.book({ hold_id: hold.hold_id, payment: { method: 'sandbox' } });
 *
 * docs/reference/javascript-api.md describes all of it.
 */
import { ADMISSION, BOOKING_ID, CHART, CHART_ID, CHECKIN_ID, CLIENT, ENTRY_ID, EVENT_ID, HOLD, HOLD_ID, HOLDER, LINK, OBJECT, OPTIONS, ORDER, PACKAGE, PARTY, SCAN, SEAT_IDS, SECONDS, TEXT, TICKET, TICKET_ID, TOKEN, VENUE_ID, check, maybe } from './client/check.js';
import { expandChart } from './client/chart.js';
import { Http, PACKED, noAddress, seatsIn, segment } from './client/http.js';
import { Live } from './client/live.js';
import { Polls } from './client/polls.js';
import { Token } from './client/token.js';
import { UsherError } from './client/errors.js';
import { withHolder } from './client/holder.js';

export { UsherError } from './client/errors.js';
export { Live } from './client/live.js';
export { HeatMap, MAX_CLASS } from './client/heat.js';
export { KeptHolds } from './client/kept.js';
export { Spans } from './client/spans.js';
export { Queue } from './client/queue.js';
export { PackedMap, STATES, AVAILABLE, HELD, BOOKED, BLOCKED } from './client/packed.js';
export { decodeFrame } from './client/frames.js';
export { newKey } from './client/backoff.js';

/**
 * The API's request and response types, generated from its OpenAPI description. docs/api and your editor show what each field means.
 *
 * @typedef {import('../types/api').components['schemas']} Api
 * @typedef {import('../types/api').operations} Operations
 *
 * @typedef {Api['Money']} Money
 * @typedef {Api['Chart']} Chart
 * @typedef {Api['ChartReport']} ChartReport
 * @typedef {Api['Event']} EventInfo
 * @typedef {Api['EventSpec']} EventRequest
 * @typedef {Api['EventChange']} EventChange
 * @typedef {NonNullable<Operations['events']['parameters']['query']>} EventsQuery
 * @typedef {Api['Calendar']} Calendar
 * @typedef {Api['Package']} Package
 * @typedef {Api['SeatList']} SeatList
 * @typedef {Api['BlockResult']} SeatsChanged
 * @typedef {Api['BlockList']} BlockList
 * @typedef {Api['HeatReport']} Heat
 * @typedef {Omit<Api['FeedPage'], 'items'> & {items: FeedItem[]}} Feed
 * @typedef {Api['FeedItem']} FeedItem
 * @typedef {Api['HoldRequest']} HoldRequest
 * @typedef {Api['ItemRequest']} Wanted  seats and places of one of several events
 * @typedef {Api['Hold']} Hold
 * @typedef {Api['HoldChange']} HoldChange
 * @typedef {Api['QuoteRequest']} QuoteRequest
 * @typedef {Api['Quote']} Quote
 * @typedef {Api['HoldItem']} HoldItem
 * @typedef {Api['HoldPayment']} HoldPayment
 * @typedef {NonNullable<Operations['holds']['parameters']['query']>} HoldsQuery
 * @typedef {Api['Fence']} Fence
 * @typedef {Api['BookRequest']} BookRequest
 * @typedef {Api['Booking']} Booking
 * @typedef {Api['Ticket']} Ticket
 * @typedef {Omit<NonNullable<Operations['bookings']['parameters']['query']>, 'format'>} BookingsQuery
 * @typedef {Api['OrderChange']} OrderChange
 * @typedef {Api['MoveRequest']} MoveRequest
 * @typedef {Api['Resale']} Resale
 * @typedef {Api['WaitRequest']} WaitRequest
 * @typedef {Api['WaitlistEntry']} WaitlistEntry
 * @typedef {Api['SignedTicket']} SignedTicket
 * @typedef {Api['Pass']} Pass
 * @typedef {Api['TicketKey']} TicketKey
 * @typedef {Api['CheckinRequest']} CheckinRequest
 * @typedef {Api['Checkin']} Checkin
 * @typedef {Api['JoinRequest']} JoinRequest
 * @typedef {NonNullable<JoinRequest['request']>} SeatRequest
 * @typedef {import('./client/progress.js').Stock} QueueStock
 * @typedef {Api['VerifyRequest']} VerifyRequest
 * @typedef {Api['VerifiedAdmission']} VerifiedAdmission
 * @typedef {Api['Room']} Room
 * @typedef {Api['RoomChange']} RoomChange
 * @typedef {Api['Draw']} Draw
 * @typedef {Api['Caller']} Caller
 * @typedef {Api['VenueProfile']} Venue
 * @typedef {Api['GuestRequest']} GuestRequest
 * @typedef {Api['GuestToken']} Guest
 * @typedef {Api['GuestCodeRequest']} CodeRequest
 * @typedef {Api['LinkToken']} OpenedLink
 */

/**
 * Types specific to the client.
 *
 * @typedef {object} ClientOptions
 * @property {string} [base]       the server's URL, such as `https://tickets.example.com`; default: the page's own server
 * @property {string} [holderId]   the holder for whom all calls are made. They then see only that holder's bookings, and a client without a key is then only that buyer
 * @property {string|(() => string|Promise<string>)} [token]  a buyer's token, or a function that returns a fresh one. The function is
 *   called again before the token expires, and after a rejection. The token determines the holder
 * @property {(error: UsherError) => void} [onTokenEnd]  called when the token has expired and `token` returns no fresh one
 * @property {(method: string, path: string) => Promise<void>} [beforeWrite]  is awaited before a call other than a GET is sent. If it
 *   rejects, so does the call
 * @property {() => Record<string, string>} [headers]  returns headers for every call, such as `Authorization`. All calls then go over HTTP
 * @property {string} [reads]      where charts, events and seats are read: the origin of `--api-listen`, or of a cache in front of it; default: `base`
 * @property {number} [attempts]   the maximum number of attempts per call, including the first; default 5
 * @property {number} [timeout]    milliseconds per attempt; default 20,000 (a payment may take 10,000)
 * @property {{base?: number, cap?: number, random?: () => number}} [backoff]  retry backoff in milliseconds: a random delay up to
 *   `base` (250), which doubles with each attempt up to `cap` (8,000)
 * @property {(check: import('./client/solve.js').Check) => Promise<string>} [check]  shows the widget of the server's bot protection
 *   service, if it has one, and returns the widget's token. Without a service, the client solves a proof-of-work challenge
 *   automatically
 * @property {typeof fetch} [fetch]          replaces the global `fetch`
 * @property {typeof WebSocket} [WebSocket]  replaces the global `WebSocket`, for example with the one from the ws package
 *
 * @typedef {object} ReadOptions
 * @property {AbortSignal} [signal]  aborts the call, which then rejects with the signal's reason
 * @property {number} [attempts]     overrides the client's setting
 * @property {"stale"|"leader"|"linearizable"} [consistency]  for the reads that have a consistency level; default `stale`
 *
 * @typedef {object} WriteOptions
 * @property {AbortSignal} [signal]  aborts the call, which then rejects with the signal's reason. It may have taken effect
 * @property {number} [attempts]     overrides the client's setting
 * @property {string} [idempotencyKey]  makes a retry safe; by default, each call gets a new key
 * @property {string} [admissionToken]  for `reserve`, `quote` and `changeHold`, if the event has a waiting room: `token` of a `Queue`,
 *   or `admission_token` of a place
 *
 * @typedef {object} PackedSeats
 * @property {Uint8Array} packed  for `new PackedMap(n, packed)`
 * @property {number} version
 * @property {string} epoch       the epoch of `version`; a restore, another chart or a cancellation changes it
 * @property {string} etag        for the option `etag` of the next call
 * @property {number} stale       for how many seconds the server has had no contact with the cluster's leader, else 0
 *
 * @typedef {{hold_id: string, fencing_token?: number, fencing_tokens?: Record<string, number>}} HeldBy  a hold, or just the fields that
 *   prove ownership. `fencing_tokens` has one token per event of a multi-event hold
 * @typedef {Partial<Hold> & {status: "paying", hold_id: string}} PendingHold  a hold whose payment is in progress
 */

const TOKENLESS = { tokenless: true, overHttp: true };
/** Errors that the API calls retryable, but that `book` and `move` do not retry: only the buyer may decide to pay again. */
const NOT_RETRIED_BY_BOOK = new Set(['payment_failed', 'payment_in_progress']);
const mayPayAgain = (/** @type {UsherError} */ error) => !NOT_RETRIED_BY_BOOK.has(error.code);

/**
 * The API client.
 *
 * All methods are asynchronous. A failed call is retried, up to `attempts` in total, if that could help, and then rejects with an
 * `UsherError`. All attempts of a write share one idempotency key, so it takes effect at most once. An invalid argument is a bug in the
 * caller: nothing is sent, and the call rejects with a `TypeError` that names the argument.
 *
 * The last argument, `o`, holds per-call options.
 */
export class Usher {
  #http;
  /** @type {Live|null} */
  #live = null;
  #options;
  #polls;
  /** @type {Token|undefined} */
  #token;

  /** @param {ClientOptions} [o] */
  constructor(o = {}) {
    check('new Usher(o)', [o, CLIENT]);
    this.#options = o;
    /** The server's URL, without a trailing slash; '' means the page's own origin. */
    this.base = (o.base ?? '').replace(/\/+$/, '');
    if (o.token) this.#token = new Token(o.token, o.onTokenEnd);
    this.#http = new Http({
      token: this.#token,
      base: this.base,
      reads: o.reads?.replace(/\/+$/, ''),
      fetch: o.fetch ?? ((url, init) => globalThis.fetch(url, init)),
      attempts: o.attempts ?? 5,
      timeout: o.timeout ?? 20_000,
      headers: () => withHolder(o.headers?.() ?? {}, o.holderId),
      backoff: o.backoff ?? {},
      check: o.check,
      beforeWrite: o.beforeWrite,
      afterHttpWrite: () => this.#live?.refreshMaps(), // it may have reached another server than the websocket
      // A proxy that needs the application's own headers, such as Authorization, cannot see calls on the websocket.
      calls: () => (o.headers ? undefined : this.#live?.calls),
    });
    this.#polls = new Polls(this.#http);
  }

  /** Where this client reads: the option `reads`, or the origin that the server advertises to its own page; '' if that is `base`. */
  get reads() {
    return this.#http.reads;
  }

  // ---- charts

  /**
   * Returns a chart: the seat map of a venue, with its sections, rows, seats and standing areas.
   *
   * @param {string} chartId  `chart_id` of the event
   * @param {ReadOptions & {sha256?: string}} [o]  with `sha256`, the event's `chart_sha256`, browsers cache the chart indefinitely
   * @returns {Promise<Chart>}
   */
  async chart(chartId, o = {}) {
    check('chart(chartId, o)', [chartId, CHART_ID], [o, OPTIONS]);
    const { sha256, ...rest } = o;
    const query = { sha256, format: 'compact' };
    return expandChart(await this.#http.json('GET', `/v1/charts/${segment(chartId)}`, { ...rest, overHttp: true, query, shared: true, immutable: Boolean(sha256) }));
  }

  /**
   * Stores a chart. For operators.
   *
   * @param {string} chartId
   * @param {Chart|string} chart  in Usher's own format, or text in the format that `format` names
   * @param {WriteOptions & {format?: "usher"|"csv"|"pretix"|"seatsio"}} [o]
   * @returns {Promise<ChartReport>} a summary of the import; check its `warnings`
   */
  async putChart(chartId, chart, o = {}) {
    check('putChart(chartId, chart, o)', [chartId, CHART_ID], [chart, CHART], [o, OPTIONS]);
    const { format, ...rest } = o;
    const type = format === 'csv' ? 'text/csv' : 'application/json';
    return this.#http.json('PUT', `/v1/charts/${segment(chartId)}`, { ...rest, overHttp: true, body: chart, query: { format }, headers: { 'Content-Type': type } });
  }

  // ---- events

  /**
   * Lists events, by date.
   *
   *     let after;
   *     do {
   *       const page = await usher.events({ venue_id: 'metalist', after });
   *       page.items.forEach(show);
   *       after = page.next;
   *     } while (after);
   *
   * @param {EventsQuery} [query]
   * @param {ReadOptions} [o]
   * @returns {Promise<{items: EventInfo[], next?: string}>} `next` is the next page's `after`
   */
  async events(query = {}, o = {}) {
    check('events(query, o)', [query, OBJECT], [o, OPTIONS]);
    return this.#http.json('GET', '/v1/events', { ...o, query, shared: true });
  }

  /**
   * Returns the current state of an event, including how many seats are free.
   *
   * @param {string} eventId
   * @param {ReadOptions} [o]
   * @returns {Promise<EventInfo>}
   */
  async event(eventId, o = {}) {
    check('event(eventId, o)', [eventId, EVENT_ID], [o, OPTIONS]);
    return this.#http.json('GET', `/v1/events/${segment(eventId)}`, { ...o, shared: true, ownWrites: true });
  }

  /**
   * Returns what a channel opens to its buyers: its presale and its seats. A wrong key rejects with `channel_key_refused`.
   *
   * @param {string} eventId
   * @param {{channel_key?: string}} [proof]  without a key: a channel of the buyer's token
   * @param {WriteOptions} [o]
   * @returns {Promise<Api['ChannelAccess']>}
   */
  async channel(eventId, proof = {}, o = {}) {
    check('channel(eventId, proof, o)', [eventId, EVENT_ID], [proof, OBJECT], [o, OPTIONS]);
    return this.#http.json('POST', `/v1/events/${segment(eventId)}/channel`, { ...o, body: proof });
  }

  /**
   * Puts an event on sale. For operators.
   *
   *     await usher.createEvent({
   *       venue_id: 'metalist', event_date: '2030-05-01', show_time: '19:30', timezone: 'Europe/Kyiv',
   *       chart_id: 'metalist',
   *       prices: { premium: { amount: 12000, currency: 'EUR' }, side: { amount: 6500, currency: 'EUR' }, end: { amount: 3000, currency: 'EUR' } },
   *     });
   *
   * @param {EventRequest} event
   * @param {WriteOptions} [o]
   * @returns {Promise<EventInfo>}
   */
  async createEvent(event, o = {}) {
    check('createEvent(event, o)', [event, OBJECT], [o, OPTIONS]);
    return this.#http.json('POST', '/v1/events', { ...o, body: event });
  }

  /**
   * Updates an event's settings, even during a sale. Omitted fields are unchanged, and `null` removes a setting. For operators.
   *
   *     await usher.changeEvent(event_id, { event_date: '2030-05-08', channels: { fanclub: null } });
   *
   * @param {string} eventId
   * @param {EventChange} change
   * @param {WriteOptions} [o]
   * @returns {Promise<EventInfo>}
   */
  async changeEvent(eventId, change, o = {}) {
    check('changeEvent(eventId, change, o)', [eventId, EVENT_ID], [change, OBJECT], [o, OPTIONS]);
    return this.#http.json('PATCH', `/v1/events/${segment(eventId)}`, { ...o, body: change });
  }

  /**
   * Permanently cancels an event, and refunds all bookings unless `refund` is false. For operators.
   *
   * @param {string} eventId
   * @param {{reason: string, refund?: boolean}} why
   * @param {WriteOptions} [o]
   * @returns {Promise<EventInfo>} refunds continue in the background; `event` reports their progress in `refunds`
   */
  async cancelEvent(eventId, why, o = {}) {
    check('cancelEvent(eventId, why, o)', [eventId, EVENT_ID], [why, OBJECT], [o, OPTIONS]);
    return this.#http.json('POST', `/v1/events/${segment(eventId)}/cancel`, { ...o, body: why });
  }

  /**
   * Returns the states of all seats, two bits each. Decode them with `PackedMap`, or use `watchEvent` to receive every change as well.
   *
   * @param {string} eventId
   * @param {ReadOptions & {etag?: string, minVersion?: number, format?: "packed"}} [o]  `etag` of an earlier response: null is returned
   *   if nothing has changed since; `minVersion`: waits until the event has this version; `format` is the default
   * @returns {Promise<PackedSeats|null>}
   */
  async seats(eventId, o = {}) {
    check('seats(eventId, o)', [eventId, EVENT_ID], [o, OPTIONS]);
    const { etag, minVersion, format = 'packed', ...rest } = o;
    /** @type {Record<string, string>} */
    const headers = { Accept: PACKED };
    if (etag) headers['If-None-Match'] = etag;
    const query = { min_version: minVersion, format };
    const response = await this.#http.send('GET', `/v1/events/${segment(eventId)}/seats`, { ...rest, overHttp: true, headers, query, shared: !minVersion });
    return seatsIn(response);
  }

  /**
   * Returns the seats by name, and the standing areas.
   *
   * @param {string} eventId
   * @param {ReadOptions & {section?: string, minVersion?: number, versions?: boolean}} [o]  `section`: only that one, without areas; `minVersion`:
   *   waits until the event has this version; `versions`: with the version of each seat, for reservations in the mode `optimistic`
   * @returns {Promise<SeatList>}
   */
  async seatList(eventId, o = {}) {
    check('seatList(eventId, o)', [eventId, EVENT_ID], [o, OPTIONS]);
    const { section, minVersion, versions, ...rest } = o;
    const query = { section, min_version: minVersion, versions: versions ? 1 : undefined };
    return this.#http.json('GET', `/v1/events/${segment(eventId)}/seats`, { ...rest, overHttp: true, query });
  }

  /**
   * Takes seats off sale, atomically: nothing changes if any of them is held or booked. For operators.
   *
   * @param {string} eventId
   * @param {string[]} seatIds
   * @param {string} [reason]  `blocks` lists it
   * @param {WriteOptions} [o]
   * @returns {Promise<SeatsChanged>}
   */
  async block(eventId, seatIds, reason, o = {}) {
    check('block(eventId, seatIds, reason, o)', [eventId, EVENT_ID], [seatIds, SEAT_IDS], [reason, maybe(TEXT)], [o, OPTIONS]);
    return this.#http.json('POST', `/v1/events/${segment(eventId)}/seats`, { ...o, body: { action: 'block', seat_ids: seatIds, reason } });
  }

  /**
   * Puts blocked seats on sale again. For operators.
   *
   * @param {string} eventId
   * @param {string[]} seatIds
   * @param {string} [reason]
   * @param {WriteOptions} [o]
   * @returns {Promise<SeatsChanged>}
   */
  async unblock(eventId, seatIds, reason, o = {}) {
    check('unblock(eventId, seatIds, reason, o)', [eventId, EVENT_ID], [seatIds, SEAT_IDS], [reason, maybe(TEXT)], [o, OPTIONS]);
    return this.#http.json('POST', `/v1/events/${segment(eventId)}/seats`, { ...o, body: { action: 'unblock', seat_ids: seatIds, reason } });
  }

  /**
   * Reserves seats for buyers who know a key, such as a fan club. They pass it to `reserve` as `channel_key`; to everyone else, the
   * seats are blocked. For operators.
   *
   * @param {string} eventId
   * @param {string[]} seatIds
   * @param {{channel: string, channel_key: string, reason?: string}} to
   * @param {WriteOptions} [o]
   * @returns {Promise<SeatsChanged>}
   */
  async allot(eventId, seatIds, to, o = {}) {
    check('allot(eventId, seatIds, to, o)', [eventId, EVENT_ID], [seatIds, SEAT_IDS], [to, OBJECT], [o, OPTIONS]);
    return this.#http.json('POST', `/v1/events/${segment(eventId)}/seats`, { ...o, body: { action: 'allot', seat_ids: seatIds, ...to } });
  }

  /**
   * Lists the seats that are blocked or kept for a channel. For operators.
   *
   * @param {string} eventId
   * @param {ReadOptions} [o]
   * @returns {Promise<BlockList>}
   */
  async blocks(eventId, o = {}) {
    check('blocks(eventId, o)', [eventId, EVENT_ID], [o, OPTIONS]);
    return this.#http.json('GET', `/v1/events/${segment(eventId)}/blocks`, o);
  }

  /**
   * Returns how contested each section is, and the most contested seats. `onHeat` of `watchEvent` reports changes.
   *
   * @param {string} eventId
   * @param {ReadOptions & {seats?: number}} [o]  `seats`: how many, at most 200
   * @returns {Promise<Heat>}
   */
  async heat(eventId, o = {}) {
    check('heat(eventId, o)', [eventId, EVENT_ID], [o, OPTIONS]);
    const { seats, ...rest } = o;
    return this.#http.json('GET', `/v1/events/${segment(eventId)}/heat`, { ...rest, query: { seats } });
  }

  // ---- runs and seasons

  /**
   * Returns the calendar of an event's series: its nights by date, each with its status, what is left and the lowest price.
   *
   * @param {string} eventId  any night
   * @param {{from?: string, to?: string, limit?: number, after?: string}} [query]  without `from`, past nights are left out
   * @param {ReadOptions} [o]
   * @returns {Promise<Calendar>} `next` is the next page's `after`
   */
  async series(eventId, query = {}, o = {}) {
    check('series(eventId, query, o)', [eventId, EVENT_ID], [query, OBJECT], [o, OPTIONS]);
    return this.#http.json('GET', `/v1/events/${segment(eventId)}/series`, { ...o, query, shared: true });
  }

  /**
   * Lists the packages of an event's series, with the nights and prices that a buyer gets now.
   *
   *     const { items: [season] } = await usher.packages(event_id);
   *     await usher.reserve({ event_id, package: season.name, best: { quantity: 2 }, holder_id });
   *
   * @param {string} eventId  any night
   * @param {ReadOptions} [o]
   * @returns {Promise<{items: Package[]}>}
   */
  async packages(eventId, o = {}) {
    check('packages(eventId, o)', [eventId, EVENT_ID], [o, OPTIONS]);
    return this.#http.json('GET', `/v1/events/${segment(eventId)}/packages`, { ...o, shared: true });
  }

  /**
   * Like `seats`, but a seat is available only if it is free on all remaining nights of a package. `Spans.watch` has live updates.
   *
   * @param {string} eventId  any night
   * @param {string} name
   * @param {ReadOptions & {channel?: {channel_key?: string}}} [o]  `channel` adds the seats of that key's channel or, without a key, those
   *   of the token's channels. Caches do not keep that response
   * @returns {Promise<PackedSeats & {areas: number[]}>} `areas`: the free places of each standing area, in the chart's order
   */
  async packageSeats(eventId, name, o = {}) {
    check('packageSeats(eventId, name, o)', [eventId, EVENT_ID], [name, PACKAGE], [o, OPTIONS]);
    const { channel, ...rest } = o;
    const path = `/v1/events/${segment(eventId)}/packages/${segment(name)}/seats`;
    if (channel) {
      const { epoch, version, packed, areas = [] } = await this.#http.json('POST', path, { ...rest, body: channel });
      return { epoch, version, etag: '', stale: 0, packed: Uint8Array.from(atob(packed), (c) => c.charCodeAt(0)), areas: areas.map((/** @type {{free: number}} */ area) => area.free) };
    }
    const response = await this.#http.send('GET', path, { ...rest, overHttp: true, headers: { Accept: PACKED }, query: { format: 'packed' }, shared: true });
    return { .../** @type {PackedSeats} */ (await seatsIn(response)), areas: JSON.parse(`[${response.headers.get('Usher-Areas') ?? ''}]`) };
  }

  // ---- reservations

  /**
   * Holds seats for a few minutes while the buyer pays. You get everything you requested, or nothing.
   *
   *     await usher.reserve({ event_id, seat_ids: ['west-1-1-1', 'west-1-1-2'], holder_id });   // these
   *     await usher.reserve({ event_id, best: { quantity: 4, category: 'premium' }, holder_id }); // the best that are free
   *     await usher.reserve({ items: [{ event_id: friday, best }, { event_id: saturday, best }], holder_id }); // both nights, or none
   *     await usher.reserve({ event_id, best: { quantity: 2, ticket_types: { child: 1 } }, voucher: 'SUMMER', holder_id }); // `amount` is what it costs
   *
   * If seats are unavailable, it rejects with the code `seats_unavailable`. `error.conflicts` lists them, and `error.alternatives`
   * suggests others.
   *
   * @param {HoldRequest} reservation
   * @param {WriteOptions} [o]
   * @returns {Promise<Hold>} run its countdown from `server_time` to `expires_at`: the device's clock may be wrong
   */
  async reserve(reservation, o = {}) {
    check('reserve(reservation, o)', [reservation, OBJECT], [o, OPTIONS]);
    return this.#http.json('POST', '/v1/reservations', { ...withAdmission(o), body: reservation });
  }

  /**
   * Returns what a hold would cost, to the cent, and checks its ticket types and voucher. It holds nothing.
   *
   *     await usher.quote({ event_id, seat_ids, voucher: 'SUMMER' }); // `amount` and `price`, as in a hold
   *     await usher.quote({ event_id, best: { quantity: 2 } });       // also the best `seat_ids`
   *     await usher.quote({ event_id, voucher: 'SUMMER' });           // only checks the code
   *
   * @param {QuoteRequest} selection
   * @param {WriteOptions} [o]  behind a waiting room, `voucher`, `channel_key` and `best` need the `admissionToken`
   * @returns {Promise<Quote>}
   */
  async quote(selection, o = {}) {
    check('quote(selection, o)', [selection, OBJECT], [o, OPTIONS]);
    return this.#http.json('POST', '/v1/quotes', { ...withAdmission(o), body: selection });
  }

  /**
   * Changes a hold's seats, places, ticket types or voucher, all or nothing. What `change` leaves out stays. If the change is
   * rejected, the hold is as it was.
   *
   *     hold = await usher.changeHold(hold, { seat_ids: [...hold.seat_ids, 'west-1-1-3'], voucher: 'SUMMER' });
   *
   * @param {HeldBy} hold  as `reserve` returned it
   * @param {HoldChange} change
   * @param {WriteOptions} [o]  behind a waiting room, more seats need the `admissionToken`
   * @returns {Promise<Hold>} a new hold in place of the old one, with its own `hold_id` and `fencing_token`, and the same `expires_at`
   */
  async changeHold(hold, change, o = {}) {
    check('changeHold(hold, change, o)', [hold, HOLD], [change, OBJECT], [o, OPTIONS]);
    return this.#http.json('PATCH', `/v1/reservations/${segment(hold.hold_id)}`, { ...withAdmission(o), body: { fencing_token: hold.fencing_token, ...change } });
  }

  /**
   * Returns a hold, until 24 hours after it ended.
   *
   * @param {string} holdId
   * @param {ReadOptions} [o]
   * @returns {Promise<Hold>}
   */
  async reservation(holdId, o = {}) {
    check('reservation(holdId, o)', [holdId, HOLD_ID], [o, OPTIONS]);
    return this.#http.json('GET', `/v1/reservations/${segment(holdId)}`, o);
  }

  /**
   * Lists a holder's active holds, so that a buyer can find them again on another device.
   *
   * @param {HoldsQuery} [query]  with `holder_id`, unless the client's token or `holderId` names the holder
   * @param {ReadOptions} [o]
   * @returns {Promise<{items: Hold[], next?: string}>} `next` is the next page's `after`
   */
  async holds(query = {}, o = {}) {
    check('holds(query, o)', [query, OBJECT], [o, OPTIONS]);
    return this.#http.json('GET', '/v1/reservations', { ...o, query });
  }

  /**
   * Checks that the holder still has the seats, for another system that acts for them, such as a door or a printer. If not, it rejects with the code
   * `stale_fencing_token` or `hold_expired`.
   *
   * @param {string} holdId
   * @param {number} token  `fencing_token` of the hold
   * @param {ReadOptions} [o]
   * @returns {Promise<Fence>}
   */
  async fence(holdId, token, o = {}) {
    check('fence(holdId, token, o)', [holdId, HOLD_ID], [token, TOKEN], [o, OPTIONS]);
    return this.#http.json('GET', `/v1/reservations/${segment(holdId)}/fence`, { ...o, query: { token } });
  }

  /**
   * Accepts the hold that a waiting room has made for a request, and begins the session. Call it only while the buyer is present:
   * seats that nobody accepts go to the next in line.
   *
   * @param {string} holdId  `hold_id` of the place
   * @param {WriteOptions & {holderId?: string}} [o]  `holderId`: who has joined the queue; not needed with a buyer's token
   * @returns {Promise<Hold>}
   */
  async acceptHold(holdId, o = {}) {
    check('acceptHold(holdId, o)', [holdId, HOLD_ID], [o, OPTIONS]);
    const { holderId = this.#options.holderId, ...rest } = o;
    return this.#http.json('POST', `/v1/reservations/${segment(holdId)}/accept`, { ...rest, body: { holder_id: holderId } });
  }

  /**
   * Extends a hold to expire `ttlSeconds` from now, or at its `extendable_until` if that is earlier. A hold that already expires then
   * is rejected with `not_extendable`, and stays held.
   *
   * @param {HeldBy} hold  as `reserve` returned it
   * @param {number} ttlSeconds  at most 3,600, or 45 days with permission to run sales
   * @param {WriteOptions} [o]
   * @returns {Promise<Hold>}
   */
  async extend(hold, ttlSeconds, o = {}) {
    check('extend(hold, ttlSeconds, o)', [hold, HOLD], [ttlSeconds, SECONDS], [o, OPTIONS]);
    const body = { ...tokens(hold), ttl_seconds: ttlSeconds };
    return this.#http.json('POST', `/v1/reservations/${segment(hold.hold_id)}/extend`, { ...o, body });
  }

  /**
   * Releases a hold's seats. Releasing it again succeeds.
   *
   * @param {HeldBy} hold  as `reserve` returned it
   * @param {WriteOptions} [o]
   * @returns {Promise<null>}
   */
  async release(hold, o = {}) {
    check('release(hold, o)', [hold, HOLD], [o, OPTIONS]);
    const each = Object.entries(hold.fencing_tokens ?? {}).map(([eventId, n]) => [`fencing_tokens[${eventId}]`, n]);
    const query = each.length ? Object.fromEntries(each) : { fencing_token: hold.fencing_token };
    return this.#http.json('DELETE', `/v1/reservations/${segment(hold.hold_id)}`, { ...o, query });
  }

  /**
   * Gives up a payment that waits for the buyer, and keeps the hold. The result shows in the hold's `payment`.
   *
   * @param {HeldBy} hold  as `reserve` returned it
   * @param {WriteOptions} [o]
   * @returns {Promise<null>}
   */
  async cancelPayment(hold, o = {}) {
    check('cancelPayment(hold, o)', [hold, HOLD], [o, OPTIONS]);
    return this.#http.json('DELETE', `/v1/reservations/${segment(hold.hold_id)}/payment`, o);
  }

  // ---- bookings

  /**
   * Pays for a hold and books its seats.
   *
   *     const result = await usher.book({ hold_id: hold.hold_id, payment: { method: 'stripe', payment_method: 'pm_…' } });
   *     if (result.status === 'paying') usher.live().watchHold(result.hold_id, follow); // the payment is in progress
   *     else showTickets(result.tickets);
   *
   * If the provider is slow or the buyer has to act first, the result is the hold, with `status: "paying"` and possibly `payment.next`.
   *
   * A failed payment (`payment_failed`) is not retried: nothing was charged, the seats are still held, and the buyer decides whether to
   * pay again. After `payment_declined`, the seats are back on sale unless the error has `still_held`.
   *
   * @param {BookRequest} order  with the hold's `fencing_token` if its `mode` is `lease`. It can have the shop's `order_reference`, `names`, `email` and `metadata`
   * @param {WriteOptions} [o]
   * @returns {Promise<Booking|PendingHold>}
   */
  async book(order, o = {}) {
    check('book(order, o)', [order, ORDER], [o, OPTIONS]);
    const response = await this.#http.send('POST', '/v1/bookings', { ...o, body: order, again: mayPayAgain });
    if (response.status === 202) return { ...(await response.json().catch(() => ({}))), status: 'paying', hold_id: order.hold_id };
    return bookingIn(response);
  }

  /**
   * Returns a booking.
   *
   * @param {string} bookingId
   * @param {ReadOptions & {holderId?: string}} [o]  `holderId`: only if it is theirs
   * @returns {Promise<Booking>}
   */
  async booking(bookingId, o = {}) {
    check('booking(bookingId, o)', [bookingId, BOOKING_ID], [o, OPTIONS]);
    const { holderId, ...rest } = o;
    return this.#http.json('GET', `/v1/bookings/${segment(bookingId)}`, { ...rest, query: { holder_id: holderId } });
  }

  /**
   * Cancels all or part of a booking. The refund is automatic.
   *
   * @param {string} bookingId
   * @param {WriteOptions & {seatIds?: string[], areas?: {area_id: string, quantity: number}[], ticketIds?: string[], eventIds?: string[], holderId?: string}} [o]  `seatIds`, `areas`,
   *   `ticketIds`: only these; `eventIds`: only on these nights; `holderId`: only if the booking is theirs
   * @returns {Promise<Booking>} with its remaining seats
   */
  async cancel(bookingId, o = {}) {
    check('cancel(bookingId, o)', [bookingId, BOOKING_ID], [o, OPTIONS]);
    const { seatIds, areas, ticketIds, eventIds, holderId, ...rest } = o;
    const path = `/v1/bookings/${segment(bookingId)}`;
    const query = { holder_id: holderId };
    if (!seatIds?.length && !areas?.length && !ticketIds?.length && !eventIds?.length) return this.#http.json('DELETE', path, { ...rest, query });
    return this.#http.json('POST', `${path}/cancel`, { ...rest, query, body: partOf(seatIds, areas, ticketIds, eventIds) });
  }

  /**
   * Returns what `cancel` would refund and keep, and changes nothing.
   *
   * @param {string} bookingId
   * @param {WriteOptions & {seatIds?: string[], areas?: {area_id: string, quantity: number}[], ticketIds?: string[], eventIds?: string[], holderId?: string}} [o]  as for `cancel`
   * @returns {Promise<Api['ChangePreview']>}
   */
  async previewCancel(bookingId, o = {}) {
    check('previewCancel(bookingId, o)', [bookingId, BOOKING_ID], [o, OPTIONS]);
    const { seatIds, areas, ticketIds, eventIds, holderId, ...rest } = o;
    return this.#http.json('POST', `/v1/bookings/${segment(bookingId)}/cancel/preview`, { ...rest, query: { holder_id: holderId }, body: partOf(seatIds, areas, ticketIds, eventIds) });
  }

  /**
   * Updates a booking's order details. Omitted fields are unchanged, and `null` removes a field. For operators.
   *
   * @param {string} bookingId
   * @param {OrderChange} change
   * @param {WriteOptions} [o]
   * @returns {Promise<Booking>}
   */
  async changeOrder(bookingId, change, o = {}) {
    check('changeOrder(bookingId, change, o)', [bookingId, BOOKING_ID], [change, OBJECT], [o, OPTIONS]);
    return this.#http.json('PATCH', `/v1/bookings/${segment(bookingId)}`, { ...o, body: change });
  }

  /**
   * Moves a booking to other seats, atomically. For operators.
   *
   *     await usher.move(booking_id, { seats: { 'A-1': 'C-7' }, payment: { method: 'sandbox' } });
   *     await usher.move(booking_id, { event_id: saturday }); // the same seats on another night of the series
   *
   * If they cost more and there is no `payment`, it rejects with the code `payment_required`, and `error.amount` is the difference. If
   * they cost less, the difference is refunded.
   *
   * @param {string} bookingId
   * @param {MoveRequest} to
   * @param {WriteOptions} [o]
   * @returns {Promise<Booking & {pending?: true}>} with `pending` the payment is in progress, and the booking still has its old seats
   */
  async move(bookingId, to, o = {}) {
    check('move(bookingId, to, o)', [bookingId, BOOKING_ID], [to, OBJECT], [o, OPTIONS]);
    const response = await this.#http.send('POST', `/v1/bookings/${segment(bookingId)}/move`, { ...o, body: to, again: mayPayAgain });
    const booking = await bookingIn(response);
    return response.status === 202 ? { ...booking, pending: true } : booking;
  }

  /**
   * Lists the bookings of an event or of a holder.
   *
   * @param {BookingsQuery} query  with `event_id` or `holder_id`
   * @param {ReadOptions} [o]
   * @returns {Promise<{items: Booking[], next?: string}>} `next` is the next page's `after`
   */
  async bookings(query, o = {}) {
    check('bookings(query, o)', [query, OBJECT], [o, OPTIONS]);
    return this.#http.json('GET', '/v1/bookings', { ...o, query });
  }

  /**
   * Returns the changes to all bookings, oldest first. For operators. Store `next`, and pass it as `after` next time.
   *
   * @param {{after?: string, limit?: number, wait_seconds?: number}} [query]  `wait_seconds`: how long to wait if there is nothing new. It must be
   *   shorter than the client's `timeout`
   * @param {ReadOptions} [o]
   * @returns {Promise<Feed>}
   */
  async feed(query = {}, o = {}) {
    check('feed(query, o)', [query, OBJECT], [o, OPTIONS]);
    return this.#http.json('GET', '/v1/feed', { ...o, query });
  }

  // ---- the waiting list, and resale

  /**
   * Adds a party to the waiting list of an event that has no seats for it. When matching seats become free, they are held for the
   * party.
   *
   *     const entry = await usher.joinWaitlist(event_id, { quantity: 2, holder_id });
   *     usher.live().watchEntry(entry.entry_id, ({ status, hold_id }) => status === 'offered' && offer(hold_id));
   *
   * If matching seats are available, it rejects with the code `seats_left`. If the event's waiting room is `invited_only`, the
   * party needs an `invitation`.
   *
   * @param {string} eventId
   * @param {WaitRequest} party
   * @param {WriteOptions} [o]
   * @returns {Promise<WaitlistEntry>}
   */
  async joinWaitlist(eventId, party, o = {}) {
    check('joinWaitlist(eventId, party, o)', [eventId, EVENT_ID], [party, PARTY], [o, OPTIONS]);
    return this.#http.json('POST', `/v1/events/${segment(eventId)}/waitlist`, { ...o, body: party });
  }

  /**
   * Returns a party's waiting list entry.
   *
   * @param {string} entryId
   * @param {ReadOptions & {holderId?: string}} [o]  `holderId`: only if it is theirs
   * @returns {Promise<WaitlistEntry>}
   */
  async waitlistEntry(entryId, o = {}) {
    check('waitlistEntry(entryId, o)', [entryId, ENTRY_ID], [o, OPTIONS]);
    const { holderId, ...rest } = o;
    return this.#http.json('GET', `/v1/waitlist/${segment(entryId)}`, { ...rest, query: { holder_id: holderId } });
  }

  /**
   * Returns a holder's newest entry of an event's waiting list, so that a buyer can find it again on another device.
   *
   * @param {{event_id: string, holder_id?: string}} query  with `holder_id`, unless the client's token or `holderId` names the holder
   * @param {ReadOptions} [o]
   * @returns {Promise<{items: WaitlistEntry[]}>} one entry, or none
   */
  async waitlistEntries(query, o = {}) {
    check('waitlistEntries(query, o)', [query, OBJECT], [o, OPTIONS]);
    return this.#http.json('GET', '/v1/waitlist', { ...o, query });
  }

  /**
   * Replaces the ticket types and the voucher of a party. If it has an offer, pay for the `hold_id` of the result, which is new.
   *
   * @param {string} entryId
   * @param {Api['OfferTickets']} tickets
   * @param {WriteOptions} [o]
   * @returns {Promise<WaitlistEntry>}
   */
  async changeWaitlistEntry(entryId, tickets, o = {}) {
    check('changeWaitlistEntry(entryId, tickets, o)', [entryId, ENTRY_ID], [tickets, OBJECT], [o, OPTIONS]);
    return this.#http.json('PUT', `/v1/waitlist/${segment(entryId)}/tickets`, { ...o, body: tickets });
  }

  /**
   * Takes a party off the waiting list. Seats that it was offered go to the next one.
   *
   * @param {string} entryId
   * @param {WriteOptions & {holderId?: string}} [o]  `holderId`: only if it is theirs
   * @returns {Promise<null>}
   */
  async leaveWaitlist(entryId, o = {}) {
    check('leaveWaitlist(entryId, o)', [entryId, ENTRY_ID], [o, OPTIONS]);
    const { holderId, ...rest } = o;
    return this.#http.json('DELETE', `/v1/waitlist/${segment(entryId)}`, { ...rest, query: { holder_id: holderId } });
  }

  /**
   * Lists a booking's tickets for resale. Each seat is refunded when someone else buys it.
   *
   * @param {string} bookingId
   * @param {WriteOptions & {seatIds?: string[], areas?: {area_id: string, quantity: number}[], ticketIds?: string[], eventIds?: string[], holderId?: string}} [o]  as for `cancel`
   * @returns {Promise<Resale>}
   */
  async giveBack(bookingId, o = {}) {
    check('giveBack(bookingId, o)', [bookingId, BOOKING_ID], [o, OPTIONS]);
    const { seatIds, areas, ticketIds, eventIds, holderId, ...rest } = o;
    return this.#http.json('POST', `/v1/bookings/${segment(bookingId)}/resale`, { ...rest, query: { holder_id: holderId }, body: partOf(seatIds, areas, ticketIds, eventIds) });
  }

  /**
   * Returns the tickets that a booking has listed for resale, with their status.
   *
   * @param {string} bookingId
   * @param {ReadOptions & {holderId?: string}} [o]  `holderId`: only if it is theirs
   * @returns {Promise<Resale>}
   */
  async resale(bookingId, o = {}) {
    check('resale(bookingId, o)', [bookingId, BOOKING_ID], [o, OPTIONS]);
    const { holderId, ...rest } = o;
    return this.#http.json('GET', `/v1/bookings/${segment(bookingId)}/resale`, { ...rest, query: { holder_id: holderId } });
  }

  /**
   * Withdraws tickets from resale, provided that nobody is holding their seats.
   *
   * @param {string} bookingId
   * @param {WriteOptions & {seatId?: string, areaId?: string, ticketId?: string, eventId?: string, holderId?: string}} [o]  only this seat, one place in this area, or this ticket;
   *   `eventId`: only on this night
   * @returns {Promise<Resale>}
   */
  async takeBack(bookingId, o = {}) {
    check('takeBack(bookingId, o)', [bookingId, BOOKING_ID], [o, OPTIONS]);
    const { seatId, areaId, ticketId, eventId, holderId, ...rest } = o;
    return this.#http.json('DELETE', `/v1/bookings/${segment(bookingId)}/resale`, { ...rest, query: { seat_id: seatId, area_id: areaId, ticket_id: ticketId, event_id: eventId, holder_id: holderId } });
  }

  // ---- the door

  /**
   * Returns the tickets of a booking. `ticket` is the signed text for the QR code, and `ticketCode` returns its image.
   *
   * @param {string} bookingId
   * @param {ReadOptions & {holderId?: string}} [o]  `holderId`: only if it is theirs
   * @returns {Promise<{items: SignedTicket[], passes?: Pass[]}>} a package has `passes`: one code for all nights of each place
   */
  async tickets(bookingId, o = {}) {
    check('tickets(bookingId, o)', [bookingId, BOOKING_ID], [o, OPTIONS]);
    const { holderId, ...rest } = o;
    return this.#http.json('GET', `/v1/bookings/${segment(bookingId)}/tickets`, { ...rest, query: { holder_id: holderId } });
  }

  /**
   * Returns a ticket's QR code as the text of an SVG image, with its quiet zone.
   *
   * @param {string} ticket  its `ticket_id`, a `pass_id`, or the signed text of either
   * @param {ReadOptions} [o]
   * @returns {Promise<string>}
   */
  async ticketCode(ticket, o = {}) {
    check('ticketCode(ticket, o)', [ticket, TICKET_ID], [o, OPTIONS]);
    return (await this.#http.send('GET', `/v1/tickets/${segment(ticket)}/code`, { ...o, overHttp: true, immutable: true, headers: { Accept: 'image/svg+xml' } })).text();
  }

  /**
   * Returns the public keys that a scanner uses to verify an event's tickets offline.
   *
   * @param {string} eventId
   * @param {ReadOptions} [o]
   * @returns {Promise<{keys: TicketKey[]}>}
   */
  async ticketKeys(eventId, o = {}) {
    check('ticketKeys(eventId, o)', [eventId, EVENT_ID], [o, OPTIONS]);
    return this.#http.json('GET', `/v1/events/${segment(eventId)}/ticket-keys`, o);
  }

  /**
   * Checks a ticket in. For door staff. A second check-in rejects with the code `already_checked_in`; `error.checked_in_at` and
   * `error.door` say when and where.
   *
   * @param {CheckinRequest} scan
   * @param {WriteOptions} [o]
   * @returns {Promise<Checkin>}
   */
  async checkIn(scan, o = {}) {
    check('checkIn(scan, o)', [scan, SCAN], [o, OPTIONS]);
    return this.#http.json('POST', '/v1/checkins', { ...o, body: scan });
  }

  /**
   * Undoes a check-in, so that its ticket can be used again. For door staff.
   *
   * @param {string} checkinId
   * @param {WriteOptions} [o]
   * @returns {Promise<Checkin>}
   */
  async undoCheckIn(checkinId, o = {}) {
    check('undoCheckIn(checkinId, o)', [checkinId, CHECKIN_ID], [o, OPTIONS]);
    return this.#http.json('DELETE', `/v1/checkins/${segment(checkinId)}`, o);
  }

  // ---- the waiting room

  /**
   * Joins a waiting room's queue. A holder who already has a place keeps it.
   *
   *     const place = await usher.joinQueue(event_id, { holder_id });
   *     const watch = usher.live().watchTicket(place.ticket, ({ state, position, admission_token }) => {
   *       if (state !== 'admitted') return show(position);
   *       watch.close();
   *       shop(admission_token); // the option admissionToken of reserve
   *     });
   *
   * `Queue` does this, and also keeps the place for the next visit.
   *
   * @param {string} eventId
   * @param {JoinRequest} who
   * @param {WriteOptions} [o]
   * @returns {Promise<import('./client/queue.js').Place>}
   */
  async joinQueue(eventId, who, o = {}) {
    check('joinQueue(eventId, who, o)', [eventId, EVENT_ID], [who, this.#token ? OBJECT : HOLDER], [o, OPTIONS]);
    return this.#notePlace(await this.#http.json('POST', `/v1/events/${segment(eventId)}/queue`, { ...o, body: who }));
  }

  /**
   * Gives the places of an anonymous guest to the holder that they have become, by confirming an address or by signing in. Returns that
   * holder's places, which have new tickets. It rejects with `admission_in_use` if the guest has got seats with the turn.
   *
   * @param {string} eventId
   * @param {{refresh_token: string, holder_id?: string}} who  the guest's refresh token, and the new holder if no buyer's token names them
   * @param {WriteOptions} [o]
   * @returns {Promise<{items: import('./client/queue.js').Place[]}>}
   */
  async takeOverPlaces(eventId, who, o = {}) {
    check('takeOverPlaces(eventId, who, o)', [eventId, EVENT_ID], [who, this.#token ? OBJECT : HOLDER], [o, OPTIONS]);
    return this.#http.json('POST', `/v1/events/${segment(eventId)}/queue/takeover`, { ...o, body: who });
  }

  /**
   * Returns a place in the queue.
   *
   * @param {string} ticket  of the place
   * @param {ReadOptions & {returnUrl?: string}} [o]  `returnUrl`: an admitted place then has `redirect_url`, which leads there with its token
   * @returns {Promise<import('./client/queue.js').Place>}
   */
  async queue(ticket, o = {}) {
    check('queue(ticket, o)', [ticket, TICKET], [o, OPTIONS]);
    const { returnUrl, ...rest } = o;
    return this.#notePlace(await this.#http.json('GET', `/v1/queue/${segment(ticket)}`, { ...rest, query: { return_url: returnUrl } }));
  }

  /**
   * Replaces or withdraws the request of a buyer who waits, and who keeps the place. After their turn it rejects with `not_waiting`.
   *
   * @param {string} ticket  of the place
   * @param {SeatRequest|null} request  null withdraws it
   * @param {WriteOptions} [o]
   * @returns {Promise<import('./client/queue.js').Place>}
   */
  async setRequest(ticket, request, o = {}) {
    check('setRequest(ticket, request, o)', [ticket, TICKET], [request, request === null ? maybe(PARTY) : PARTY], [o, OPTIONS]);
    return this.#notePlace(await this.#http.json(request ? 'PUT' : 'DELETE', `/v1/queue/${segment(ticket)}/request`, { ...o, body: request ?? undefined }));
  }

  /** Lets `watchTicket` know a place without a websocket. @param {import('./client/queue.js').Place} place */
  #notePlace(place) {
    this.#polls.last = { place, at: Date.now() };
    this.#live?.notePlace(place);
    return place;
  }

  /**
   * Gives up a place in the queue, or ends the session of an admitted buyer. Leaving again succeeds.
   *
   * @param {string} ticket  of the place
   * @param {WriteOptions} [o]
   * @returns {Promise<null>}
   */
  async leaveQueue(ticket, o = {}) {
    check('leaveQueue(ticket, o)', [ticket, TICKET], [o, OPTIONS]);
    await this.#http.json('DELETE', `/v1/queue/${segment(ticket)}`, o);
    this.#polls.last = null;
    this.#live?.noteLeft(ticket);
    return null;
  }

  /**
   * Verifies an admission, for your own shop behind the waiting room. If it is invalid, the call rejects with a code such as
   * `admission_expired`.
   *
   * @param {VerifyRequest} shown  with `start`, the buyer's session begins
   * @param {WriteOptions} [o]
   * @returns {Promise<VerifiedAdmission>}
   */
  async verifyAdmission(shown, o = {}) {
    check('verifyAdmission(shown, o)', [shown, ADMISSION], [o, OPTIONS]);
    return this.#http.json('POST', '/v1/admissions', { ...o, body: shown });
  }

  /**
   * Returns the statistics and settings of a waiting room. For operators.
   *
   * @param {string} eventId
   * @param {ReadOptions & {line?: string}} [o]  `line`: the `line_id` of a channel's line
   * @returns {Promise<Room>}
   */
  async room(eventId, o = {}) {
    check('room(eventId, o)', [eventId, EVENT_ID], [o, OPTIONS]);
    return this.#http.json('GET', `/v1/events/${segment(eventId)}/room`, { ...o, query: { line: o.line } });
  }

  /**
   * Changes the settings of a waiting room. For operators.
   *
   *     await usher.setRoom(event_id, { state: 'paused', reason: 'The shop will be back in a minute.' });
   *
   * @param {string} eventId
   * @param {RoomChange} change
   * @param {WriteOptions & {line?: string}} [o]  `line`: the `line_id` of a channel's line
   * @returns {Promise<Room>}
   */
  async setRoom(eventId, change, o = {}) {
    check('setRoom(eventId, change, o)', [eventId, EVENT_ID], [change, OBJECT], [o, OPTIONS]);
    return this.#http.json('PATCH', `/v1/events/${segment(eventId)}/room`, { ...o, query: { line: o.line }, body: change });
  }

  /**
   * Returns what is public about the draw: `commitment` from the beginning, `seed` and `entropy` once it is done.
   *
   * @param {string} eventId
   * @param {ReadOptions & {line?: string}} [o]  `line`: the `line_id` of a channel's line
   * @returns {Promise<Draw>}
   */
  async draw(eventId, o = {}) {
    check('draw(eventId, o)', [eventId, EVENT_ID], [o, OPTIONS]);
    return this.#http.json('GET', `/v1/events/${segment(eventId)}/room/draw`, { ...o, query: { line: o.line } });
  }

  /**
   * Returns the identity that the server has authenticated: what the token or key allows, and until when. `trusted` callers have full
   * access without one.
   *
   * @param {ReadOptions} [o]
   * @returns {Promise<Caller>}
   */
  async caller(o = {}) {
    check('caller(o)', [o, OPTIONS]);
    return this.#http.json('GET', '/v1/caller', o);
  }

  // ---- venues, guests and mail

  /**
   * Returns a venue's public profile. Without one, the result has only the `venue_id`.
   *
   * @param {string} venueId
   * @param {ReadOptions} [o]
   * @returns {Promise<Venue>}
   */
  async venue(venueId, o = {}) {
    check('venue(venueId, o)', [venueId, VENUE_ID], [o, OPTIONS]);
    return this.#http.json('GET', `/v1/venues/${segment(venueId)}`, { ...o, overHttp: true, shared: true });
  }

  /**
   * Returns a buyer's token for an event with `guest_checkout`. The client's own `token` function may call it.
   *
   *     await usher.guest({ event_id });                         // a new guest
   *     await usher.guest({ event_id, refresh_token });          // the same guest again
   *     await usher.guest({ event_id, email, challenge, code }); // the guest with this address, after `sendCode`
   *
   * @param {GuestRequest} who
   * @param {WriteOptions} [o]
   * @returns {Promise<Guest>} keep its `refresh_token` in place of the last one
   */
  async guest(who, o = {}) {
    check('guest(who, o)', [who, OBJECT], [o, OPTIONS]);
    return this.#http.json('POST', '/v1/guests', { ...o, ...TOKENLESS, body: who });
  }

  /**
   * Mails the code with which a guest confirms an address. By default it is not retried, because each attempt sends a message.
   *
   * @param {CodeRequest} to
   * @param {WriteOptions} [o]
   * @returns {Promise<{challenge: string, expires_at: string}>} `guest` takes the `challenge` with the code
   */
  async sendCode(to, o = {}) {
    check('sendCode(to, o)', [to, OBJECT], [o, OPTIONS]);
    return this.#http.json('POST', '/v1/guests/codes', { attempts: 1, ...o, ...TOKENLESS, body: to });
  }

  /**
   * Returns a token for the order, the waiting list offer or the renewal that a mail links to. Call it again to renew the token.
   *
   * @param {string} link  what follows `#order=` or `#offer=`
   * @param {WriteOptions} [o]
   * @returns {Promise<OpenedLink>}
   */
  async openLink(link, o = {}) {
    check('openLink(link, o)', [link, LINK], [o, OPTIONS]);
    return this.#http.json('POST', '/v1/guests/links', { ...o, ...TOKENLESS, body: { link } });
  }

  /**
   * Mails an address the links to its orders at a venue. The result does not tell whether it has any. By default it is not retried.
   *
   * @param {string} venueId
   * @param {{email: string, language?: string}} to
   * @param {WriteOptions} [o]
   * @returns {Promise<null>}
   */
  async sendOrderLinks(venueId, to, o = {}) {
    check('sendOrderLinks(venueId, to, o)', [venueId, VENUE_ID], [to, OBJECT], [o, OPTIONS]);
    await this.#http.json('POST', `/v1/venues/${segment(venueId)}/order-links`, { attempts: 1, ...o, ...TOKENLESS, body: to });
    return null;
  }

  /**
   * Reports whether the server sends mail.
   *
   * @param {ReadOptions} [o]
   * @returns {Promise<{enabled: boolean}>}
   */
  async mailStatus(o = {}) {
    check('mailStatus(o)', [o, OPTIONS]);
    return this.#http.json('GET', '/v1/mail', { ...o, ...TOKENLESS });
  }

  // ---- live

  /**
   * Returns this client's websocket, which follows events, holds and queues. It opens when something is watched for the first time. While it is open
   * it also carries this client's calls.
   *
   * @returns {Live}
   */
  live() {
    if (this.#live && this.#live.state !== 'closed') return this.#live;
    const url = addressOf(`${this.base}/v1/live`);
    url.protocol = url.protocol === 'https:' ? 'wss:' : 'ws:';
    /** @type {import('./client/live.js').LiveOptions} */
    const options = { url: url.href };
    if (this.#options.WebSocket) options.WebSocket = this.#options.WebSocket;
    this.#live = new Live(options);
    this.#live.polls = this.#polls;
    if (this.#token) this.#live.identify(this.#token);
    return this.#live;
  }
}

/** @param {string} url relative to the page, if there is one */
function addressOf(url) {
  try {
    return new URL(url, globalThis.location?.href);
  } catch (cause) {
    throw noAddress(url, cause);
  }
}

/** @param {Pick<Response, 'json'|'status'>} response  to a write that has succeeded @returns {Promise<Booking>} */
function bookingIn(response) {
  return response.json().catch((cause) => {
    throw new UsherError({ code: 'bad_answer', status: response.status, outcome: 'applied', detail: 'the response was not JSON', cause });
  });
}

/** Returns the body that names a part of a booking; an empty one names all of it. @param {string[]} [seatIds] @param {{area_id: string, quantity: number}[]} [areas] @param {string[]} [ticketIds] @param {string[]} [eventIds] */
function partOf(seatIds, areas, ticketIds, eventIds) {
  return { ...(seatIds?.length ? { seat_ids: seatIds } : {}), ...(areas?.length ? { areas } : {}), ...(ticketIds?.length ? { ticket_ids: ticketIds } : {}), ...(eventIds?.length ? { event_ids: eventIds } : {}) };
}

/** Returns the fields that prove the hold is the caller's: one token for each event if the hold covers several, else a single one. @param {HeldBy} hold */
function tokens(hold) {
  return hold.fencing_tokens ? { fencing_tokens: hold.fencing_tokens } : { fencing_token: hold.fencing_token };
}

/** Turns the option `admissionToken` into its header. @param {WriteOptions} o */
function withAdmission({ admissionToken, ...rest }) {
  /** @type {Record<string, string>} */
  const headers = admissionToken ? { 'Admission-Token': admissionToken } : {};
  return { ...rest, headers };
}
