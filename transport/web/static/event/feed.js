import { pollDelay } from '../client/backoff.js';
import { later } from '../elements/dom.js';
import { isSameSale } from './epoch.js';

/** @typedef {"live"|"connecting"|"reconnecting"|"polling"|"stale"|"closed"} Link  how the seats are kept current */

/** The polling interval for the map while there is no websocket, in milliseconds. The requests are conditional and cacheable. */
const POLL_INTERVAL_MS = 2500;
/** The polling interval for visitors of a crowded waiting room, who cannot choose seats yet, in milliseconds. */
const CROWD_POLL_INTERVAL_MS = 45_000;
/** How long to wait for a new live connection before the map is fetched, milliseconds. */
const CONNECT_WAIT_MS = 1500;

/**
 * Keeps the event's map current: over the live connection or, without one, by polling. So if a proxy breaks websockets, the map is a
 * few seconds old, but the page works. The crowd in a waiting room has no connection, and polls rarely.
 *
 * @param {object} o
 * @param {import('../usher.js').Usher} o.usher
 * @param {import('../client/live.js').Live} o.live
 * @param {import('../usher.js').EventInfo} o.event
 * @param {AbortSignal} o.signal  ends the polling
 * @param {Promise<import('../usher.js').PackedSeats|null>} o.first  the seats over HTTP, which are here before a live connection can be
 * @param {boolean} [o.resting]  whether to begin without a subscription
 * @param {(packed: Uint8Array, version: number) => void} o.onMap
 * @param {() => void} o.onEpoch  the event has another epoch than `o.event`, and perhaps another chart: nothing more is reported
 * @param {(changes: [number, number][], version: number) => void} o.onDelta
 * @param {(left: number[]) => void} o.onAreas  places left in each standing area
 * @param {(delayed: boolean) => void} o.onDelayed  whether the server has no contact with the cluster's leader
 * @param {(state: Link) => void} o.onState
 * @param {(error: {code: string, message?: string}) => void} o.onError
 * @returns {{rest: (on: boolean) => void}} a map that rests has no subscription, and is polled as rarely as in a crowd
 */
export function feed(o) {
  let current = false; // whether the websocket is keeping the map up to date
  let timer = null;
  let watch = null;
  let { resting = false } = o;
  let etag = '';
  let known = false; // whether a map has been reported
  let over = false; // whether the epoch has changed
  /** The seats and areas as the live connection knows them. It resumes from these, whatever was polled meanwhile. */
  const streamed = { map: null, version: 0, areas: null, shown: true };

  const live = () => {
    current = true;
    etag = '';
    if (!streamed.shown && !over) {
      o.onMap(streamed.map.bytes, streamed.version);
      if (streamed.areas) o.onAreas(streamed.areas);
    }
    streamed.shown = true;
    clearTimeout(timer);
    o.onState('live');
  };
  const inCrowd = () => resting || o.live.state === 'idle'; // the client has closed its websocket on purpose
  const pollIn = (ms, error) => {
    clearTimeout(timer);
    timer = later(poll, pollDelay(inCrowd() && known ? CROWD_POLL_INTERVAL_MS : ms, error), o.signal);
  };
  const notLive = (state) => {
    current = false;
    o.onState(inCrowd() ? 'polling' : state);
    pollIn(CONNECT_WAIT_MS);
  };
  const poll = async () => {
    if (inCrowd() && known && document.visibilityState === 'hidden') return pollIn(POLL_INTERVAL_MS);
    let failure;
    try {
      // From another origin, an ETag costs a preflight. Without one the browser revalidates its own copy.
      const seats = await o.usher.seats(o.event.event_id, { etag: inCrowd() ? '' : etag, attempts: 1 });
      if (current) return;
      if (seats && (!etag || seats.etag !== etag)) {
        ({ etag } = seats);
        streamed.shown = false;
        show(seats);
        o.onDelayed(seats.stale > 0);
        const event = o.event.areas?.length && (await o.usher.event(o.event.event_id, { attempts: 1 }));
        if (current) return;
        if (event) o.onAreas(event.areas.map((a) => a.free));
        if (event && event.version < seats.version) etag = ''; // a cache had an older one, so the next poll reads it again
      }
      o.onState('polling');
    } catch (error) {
      failure = error;
      if (!current) o.onState('stale');
    }
    if (!current) pollIn(POLL_INTERVAL_MS, failure);
  };

  const show = ({ packed, version, epoch }) => {
    if (over) return;
    if (epoch && !isSameSale(epoch, o.event.epoch)) {
      over = true;
      o.onEpoch();
      return;
    }
    known = true;
    o.onMap(packed, version);
  };

  if (o.event.areas?.length) o.onAreas(o.event.areas.map((a) => a.free));
  o.first.then((seats) => {
    if (!seats || known) return;
    show(seats);
    if (inCrowd()) pollIn(POLL_INTERVAL_MS);
  });
  /** @type {import('../client/live.js').EventHandlers} */
  const handlers = {
    onSnapshot: ({ map, version, epoch }) => {
      Object.assign(streamed, { map, version, shown: true });
      show({ packed: map.bytes, version, epoch });
    },
    onDelta: ({ seats, to }) => {
      for (const [index, state] of seats) streamed.map.set(index, state);
      streamed.version = to;
      if (!over) o.onDelta(seats, to);
    },
    onAreas: ({ areas }) => {
      streamed.areas = areas;
      if (!over) o.onAreas([...areas]);
    },
    onDelayed: (d) => o.onDelayed(d.delayed),
    onLive: live,
    onStale: (why) => notLive(why.final ? 'closed' : 'reconnecting'),
    onError: o.onError,
  };
  const follow = () => {
    watch?.close();
    current = false;
    watch = resting ? null : o.live.watchEvent(o.event.event_id, handlers);
    if (!current) notLive('connecting');
  };
  follow();
  o.live.onState((state) => (state === 'idle' || state === 'connecting') && notLive('connecting'));
  return {
    rest(on) {
      if (on === resting || o.live.state === 'closed') return;
      resting = on;
      follow();
    },
  };
}
